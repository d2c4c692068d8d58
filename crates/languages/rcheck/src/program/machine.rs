//! A compiled system: the commands of each kind of agent by location, and the send guards of each pair of
//! kinds with the receiver's relabelings substituted.
//!
//! A [`Machine`] is built from the resolved model. Its expressions refer to the locals of two agents, a
//! message and a channel. A state is one vector that holds, for each instance, its location followed by its
//! locals.

use fixedbitset::FixedBitSet;
use paramcheck_base::index::{Idx, IndexVec};

use super::code::{ANY, Bounds, Code, compile};
use crate::semantics::step::Executed;
use crate::syntax::model::{
    Action, Agent, AgentId, Atom, Command, Expr, InstanceId, LocalId, MessageId, PropertyId, System, Type,
};

paramcheck_base::define_index! {
    /// A command of an instance, numbered among those of all instances.
    pub(super) struct CommandId;
    /// The location or a local of an instance, numbered among those of all instances.
    pub(super) struct FieldId;
}

/// The address of a value in an expression.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Place {
    /// A local of the agent.
    Own(LocalId),
    /// A local of the agent that may be addressed.
    Other(LocalId),
    /// A variable of the message.
    Sent(MessageId),
    Channel,
    Myself,
    /// The instance that may be addressed.
    Yourself,
}

/// An assignment to a local or a message variable.
#[derive(Clone, Debug)]
pub(super) struct Assign<I> {
    pub(super) to: I,
    pub(super) value: Code<Place>,
}

/// A value that disables its command if it lies outside the bounds; see [`System::as_rcheck`].
pub(super) type Limit = (Code<Place>, Bounds);

/// The parts that all commands share.
#[derive(Clone, Debug)]
pub(super) struct Edge {
    /// Its position among the commands of the agent.
    pub(super) position: usize,
    pub(super) target: i64,
    pub(super) guard: Code<Place>,
    pub(super) data: Vec<Assign<MessageId>>,
    pub(super) update: Vec<Assign<LocalId>>,
    pub(super) data_limits: Vec<Limit>,
    pub(super) update_limits: Vec<Limit>,
    /// The message variables that it assigns.
    pub(super) gives: FixedBitSet,
    /// The message variables that its guard and its update read.
    pub(super) needs: FixedBitSet,
}

#[derive(Clone, Debug)]
pub(super) struct Send {
    pub(super) edge: Edge,
    pub(super) channel: Code<Place>,
    /// For each kind, the condition that an agent of that kind is addressed.
    pub(super) to: IndexVec<AgentId, Code<Place>>,
}

#[derive(Clone, Debug)]
pub(super) struct Receive {
    pub(super) edge: Edge,
    pub(super) channel: Code<Place>,
}

#[derive(Clone, Debug)]
pub(super) struct Supply {
    pub(super) edge: Edge,
    pub(super) is_myself: bool,
}

/// The supplier that a `GET` asks for.
#[derive(Clone, Debug)]
pub(super) enum Partner {
    Named(Code<Place>),
    /// For each kind, the condition that an agent of that kind qualifies.
    Such(IndexVec<AgentId, Code<Place>>),
}

#[derive(Clone, Debug)]
pub(super) struct Get {
    pub(super) edge: Edge,
    pub(super) partner: Partner,
}

/// The commands at a location, by type, in source order.
#[derive(Clone, Debug, Default)]
pub(super) struct Commands {
    pub(super) sends: Vec<Send>,
    pub(super) receives: Vec<Receive>,
    pub(super) supplies: Vec<Supply>,
    pub(super) gets: Vec<Get>,
}

/// A kind of agents.
#[derive(Clone, Debug)]
pub(super) struct Kind {
    pub(super) receive_guard: Code<Place>,
    /// The commands, by location.
    pub(super) at: Vec<Commands>,
}

/// An instance.
#[derive(Clone, Copy, Debug)]
pub(super) struct Unit {
    pub(super) kind: AgentId,
    /// The field of its location. The fields of its locals follow.
    pub(super) base: FieldId,
    /// Its first command. The others follow.
    pub(super) first_command: CommandId,
}

impl Unit {
    /// The field of a local.
    pub(super) fn local(&self, local: LocalId) -> FieldId {
        FieldId::new(self.base.index() + 1 + local.index())
    }

    /// The command at a position among those of its agent.
    pub(super) fn command(&self, position: usize) -> CommandId {
        CommandId::new(self.first_command.index() + position)
    }
}

/// A compiled system.
#[derive(Clone, Debug)]
pub(super) struct Machine {
    pub(super) kinds: IndexVec<AgentId, Kind>,
    pub(super) units: IndexVec<InstanceId, Unit>,
    /// The range of each field.
    pub(super) bounds: IndexVec<FieldId, Bounds>,
    /// The number of message variables.
    pub(super) messages: usize,
}

impl Machine {
    pub(super) fn new(system: &System) -> Machine {
        let compiler = Compiler { system };
        let kinds = system.agents.enumerate().map(|(id, agent)| compiler.kind(id, agent)).collect();
        let mut units = IndexVec::new();
        let mut bounds = IndexVec::new();
        let mut commands = 0;
        for instance in &system.instances {
            let agent = &system.agents[instance.agent];
            units.push(Unit {
                kind: instance.agent,
                base: FieldId::new(bounds.len()),
                first_command: CommandId::new(commands),
            });
            commands += agent.commands.len();
            bounds.push((0, number(agent.locations.max(1)) - 1));
            for (local, variable) in agent.locals.enumerate() {
                let is_assigned =
                    agent.commands.iter().any(|command| command.update.iter().any(|(to, _)| *to == local));
                let declared = system.bounds(variable.ty).unwrap_or(ANY);
                let initial = instance.bounds.get(local.index()).copied().unwrap_or(declared);
                bounds.push(if is_assigned || initial.0 > initial.1 { declared } else { initial });
            }
        }
        Machine { kinds, units, bounds, messages: system.messages.len() }
    }

    /// The instance of a command.
    pub(super) fn unit_of(&self, command: CommandId) -> InstanceId {
        InstanceId::new(self.units.as_slice().partition_point(|unit| unit.first_command <= command) - 1)
    }

    /// The instance of a command, and the position of the command among those of its agent.
    pub(super) fn locate(&self, command: CommandId) -> Executed {
        let instance = self.unit_of(command);
        (instance, command.index() - self.units[instance].first_command.index())
    }
}

/// A position or a count as a value.
pub(super) fn number(count: usize) -> i64 {
    count as i64
}

/// The bounds of the values of a type.
fn of_type(system: &System, ty: Option<Type>) -> Bounds {
    ty.and_then(|ty| system.bounds(ty)).unwrap_or(ANY)
}

/// Compiles a property variable of `agent`, if it has one. `local` and `myself` supply the places.
pub(super) fn property<A: Copy + PartialEq>(
    system: &System,
    agent: &Agent,
    id: PropertyId,
    local: &impl Fn(LocalId) -> A,
    myself: &Code<A>,
    bounds: &impl Fn(A) -> Bounds,
) -> Option<Code<A>> {
    let relabel = agent.relabels.get(id).and_then(Option::as_ref)?;
    let code = compile(relabel, &|atom| match atom {
        Atom::Local(at) => Code::Atom(local(*at)),
        Atom::Myself => myself.clone(),
        Atom::Message(_) | Atom::Property(_) | Atom::Channel => Code::Nothing,
    });
    Some(code.within(system.properties.get(id).and_then(|property| system.bounds(property.ty)), bounds))
}

struct Compiler<'a> {
    system: &'a System,
}

/// The names that an expression may use besides the agent's own locals.
#[derive(Clone, Copy, Default)]
struct Scope<'a> {
    /// The message variables that were sent.
    sent: Option<&'a FixedBitSet>,
    has_channel: bool,
    /// The kind of the agent whose property variables are in scope.
    other: Option<AgentId>,
}

impl Compiler<'_> {
    /// Returns the bounds of each place, for an agent of kind `own_kind` and a partner of kind `other`.
    fn bounds(&self, own_kind: AgentId, other: Option<AgentId>) -> impl Fn(Place) -> Bounds + '_ {
        let local = |agent: AgentId, at: LocalId| {
            of_type(self.system, self.system.agents[agent].locals.get(at).map(|declared| declared.ty))
        };
        move |place| match place {
            Place::Own(at) => local(own_kind, at),
            Place::Other(at) => other.map_or(ANY, |other| local(other, at)),
            Place::Sent(at) => of_type(self.system, self.system.messages.get(at).map(|declared| declared.ty)),
            Place::Channel => of_type(self.system, Some(Type::Channel)),
            Place::Myself | Place::Yourself => of_type(self.system, Some(Type::Location)),
        }
    }

    fn code(&self, own_kind: AgentId, expr: &Expr, scope: Scope<'_>) -> Code<Place> {
        let bounds = self.bounds(own_kind, scope.other);
        compile(expr, &|atom| match atom {
            Atom::Local(at) => Code::Atom(Place::Own(*at)),
            Atom::Myself => Code::Atom(Place::Myself),
            Atom::Message(id) if scope.sent.is_some_and(|sent| sent.contains(id.index())) => {
                Code::Atom(Place::Sent(*id))
            }
            Atom::Channel if scope.has_channel => Code::Atom(Place::Channel),
            Atom::Property(id) => scope
                .other
                .and_then(|other| {
                    let agent = &self.system.agents[other];
                    let yourself = Code::Atom(Place::Yourself);
                    property(self.system, agent, *id, &Place::Other, &yourself, &bounds)
                })
                .unwrap_or(Code::Nothing),
            Atom::Message(_) | Atom::Channel => Code::Nothing,
        })
    }

    fn kind(&self, id: AgentId, agent: &Agent) -> Kind {
        let of_channel = Scope { has_channel: true, ..Scope::default() };
        let receive_guard = self.code(id, &agent.receive_guard, of_channel);
        let mut at = vec![Commands::default(); agent.locations.max(1)];
        for (position, command) in agent.commands.iter().enumerate() {
            let edge = self.edge(id, position, command);
            let commands = &mut at[command.source];
            match &command.action {
                Action::Send { channel, to } => {
                    let channel = self.plain(id, channel);
                    let to = self.per_kind(id, to, Some(&edge.gives));
                    commands.sends.push(Send { edge, channel, to });
                }
                Action::Receive { channel } => {
                    let channel = self.code(id, channel, Scope::default());
                    commands.receives.push(Receive { edge, channel });
                }
                Action::GetFrom(partner) => {
                    commands.gets.push(Get { edge, partner: Partner::Named(self.plain(id, partner)) });
                }
                Action::GetBy(condition) => {
                    let partner = Partner::Such(self.per_kind(id, condition, None));
                    commands.gets.push(Get { edge, partner });
                }
                Action::Supply { is_myself } => {
                    commands.supplies.push(Supply { edge, is_myself: *is_myself });
                }
            }
        }
        Kind { receive_guard, at }
    }

    fn plain(&self, id: AgentId, expr: &Expr) -> Code<Place> {
        self.code(id, expr, Scope::default())
    }

    /// A condition on the property variables of agents of each kind.
    fn per_kind(
        &self,
        id: AgentId,
        condition: &Expr,
        sent: Option<&FixedBitSet>,
    ) -> IndexVec<AgentId, Code<Place>> {
        let kinds: Vec<AgentId> = self.system.agents.indices().collect();
        let mut codes = IndexVec::new();
        for other in kinds {
            let scope = Scope { sent, has_channel: sent.is_some(), other: Some(other) };
            let code = self.code(id, condition, scope);
            codes.push(code);
        }
        codes
    }

    /// The assignments of values to variables of the given types, and the limits that the values must keep.
    fn assignments<I>(
        &self,
        id: AgentId,
        all: Vec<(I, Code<Place>, Option<Type>)>,
    ) -> (Vec<Assign<I>>, Vec<Limit>) {
        let mut made = Vec::with_capacity(all.len());
        let mut limits = Vec::new();
        for (to, value, declared) in all {
            let wanted = declared.and_then(|ty| self.system.bounds(ty));
            let value = if self.system.as_rcheck {
                if matches!(declared, Some(Type::Range(..)))
                    && let Some(range) = wanted
                {
                    limits.push((value.clone(), range));
                }
                value
            } else {
                value.within(wanted, &self.bounds(id, None))
            };
            made.push(Assign { to, value });
        }
        (made, limits)
    }

    fn edge(&self, id: AgentId, position: usize, command: &Command) -> Edge {
        let needs: FixedBitSet = command.needs().map(Idx::index).collect();
        // The guard and the update of a send cannot read message variables.
        let is_send = matches!(command.action, Action::Send { .. });
        let scope = Scope { sent: (!is_send).then_some(&needs), ..Scope::default() };
        let guard = self.code(id, &command.guard, scope);

        let data = command.data.iter().map(|(to, value)| {
            let declared = self.system.messages.get(*to).map(|declared| declared.ty);
            (*to, self.code(id, value, Scope::default()), declared)
        });
        let data: Vec<_> = data.collect();
        let update = command.update.iter().map(|(to, value)| {
            let declared = self.system.agents[id].locals.get(*to).map(|declared| declared.ty);
            (*to, self.code(id, value, scope), declared)
        });
        let update: Vec<_> = update.collect();

        let (data, data_limits) = self.assignments(id, data);
        let (update, update_limits) = self.assignments(id, update);
        Edge {
            position,
            target: number(command.target),
            guard,
            data,
            update,
            data_limits,
            update_limits,
            gives: command.data.iter().map(|(to, _)| to.index()).collect(),
            needs,
        }
    }
}
