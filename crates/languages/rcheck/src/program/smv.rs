//! Translates R-CHECK to one NuSMV module, whose transitions are the steps of the system.
//!
//! The locals and the location of each instance become variables. An input variable selects the step: a send,
//! a pair of a supplier and a getter, or a stutter if nothing is enabled. Each step has one `TRANS`
//! constraint for each instance, following the rules in `docs/reference/rcheck.md`, and NuSMV keeps these
//! constraints separate. (A single disjunction of all steps took NuSMV minutes instead of a second.) The
//! conditions of each command are definitions, so the output grows with the number of commands times the
//! number of instances. Each receive is parenthesized with its own location. Observations and labels are bits
//! of the next state ([`specs`]).
//!
//! A step that exceeds a range has no next state. So every property also requires that `fault$` is always false
//! ([`faults`]), and a state with a fault stutters, since NuSMV ignores finite runs. With [`System::as_rcheck`], such a step is
//! disabled instead. [`steps`] writes the definitions and the steps.
//!
//! The translation rejects an unbounded `int`, [arithmetic] that NuSMV would compute differently, and property
//! variables with too many values.

mod arithmetic;
mod faults;
mod names;
mod observed;
mod specs;
mod steps;
mod terms;

use itertools::Itertools;
use names::Names;
use observed::Observed;
use rustc_hash::FxHashSet;
use specs::Specs;
use terms::{FALSE, Terms, all, any};

use super::values::Values;
use crate::syntax::model::{
    Action, Atom, Command, Expr, InstanceId, LocalId, Moment, Proposition, Spec, StateAtom, System, Type,
};

/// The reason why a system cannot be translated for NuSMV.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotWritten {
    /// A variable may have infinitely many values.
    #[error("`{0}` has no range, but NuSMV requires one")]
    Unbounded(String),
    /// A divisor may be 0.
    #[error("a divisor may be 0, on which NuSMV aborts")]
    Division,
    /// A range is too large.
    #[error("the translation for NuSMV only supports ranges up to {MAX_NUMBER}")]
    Number,
    /// A constant or an intermediate result may be too large.
    #[error("numbers may overflow the 32 bits that NuSMV computes with")]
    Overflow,
    /// An observation of property variables has too many cases.
    #[error("an observation ranges over more than {MAX_CASES} values of property variables")]
    Cases,
}

/// The greatest absolute value of a bound.
pub(crate) const MAX_NUMBER: i64 = 1_000_000;
/// The maximum number of combinations of property variable values that an observation may range over.
pub(crate) const MAX_CASES: u64 = 4_096;

/// A command of an instance, by its position.
type Executed = (InstanceId, usize);

/// Translates a system for NuSMV, with the properties at the positions `specs`.
///
/// # Errors
/// The system or a property uses a construct that the translation does not support.
pub fn smv(system: &System, specs: &[usize]) -> Result<String, NotWritten> {
    let names = Names::new(system);
    let chosen: Vec<(usize, &Spec)> =
        specs.iter().filter_map(|spec| Some((*spec, system.specs.get(*spec)?))).collect();
    let mut labels = FxHashSet::default();
    for atom in chosen.iter().flat_map(|(_, spec)| spec.formula.atoms()) {
        let Proposition::State(term) = atom else { continue };
        labels.extend(term.select(|atom| match atom {
            StateAtom::Label(instance, command, Moment::Before | Moment::After) => Some((instance, command)),
            _ => None,
        }));
    }
    let writer = Writer { system, names: &names, labels, values: Values::new(system) };
    writer.check_ranges()?;
    arithmetic::check(&writer, &chosen)?;
    let observed = Observed::new(&writer, &chosen)?;
    let mut text = String::from("MODULE main\n");
    writer.declare(&chosen, &mut text);
    writer.define(&mut text);
    let fault = any(&writer.faults());
    let may_fault = fault != FALSE;
    writer.steps(&observed, may_fault, &mut text);
    text += &format!("INVARSPEC NAME no_fault := !{};\n", Names::FAULT);
    text += &format!("DEFINE {} := {fault};\n", Names::FAULT);
    let local = |id, local| writer.local(id, local);
    let written = Specs { names: &names, local: &local };
    for (position, spec) in chosen {
        text += &format!("-- {}\n", paramcheck_text::comment::brief_line(&spec.text));
        let mut formula = written.formula(position, &spec.formula);
        if may_fault {
            formula = format!("({formula}) & (G !{})", Names::FAULT);
        }
        text += &format!("LTLSPEC NAME {} := {formula};\n", Names::spec(position));
    }
    Ok(text)
}

/// Returns the name of the property at position `spec` in the output.
pub(crate) fn name_of(spec: usize) -> String {
    Names::spec(spec)
}

/// The writer of the module.
struct Writer<'a> {
    system: &'a System,
    names: &'a Names,
    /// The labels that the properties mention.
    labels: FxHashSet<Executed>,
    values: Values,
}

/// The bindings of the atoms in a term, from the point of view of an instance.
#[derive(Clone, Copy)]
struct View<'a> {
    instance: InstanceId,
    /// The sender and its command, whose data `Message` refers to.
    data: Option<(InstanceId, &'a Command)>,
    /// The instance whose property variables are in scope.
    addressed: Option<InstanceId>,
    /// The channel as a number.
    channel: Option<&'a str>,
}

impl<'a> View<'a> {
    fn of(instance: InstanceId) -> View<'a> {
        View { instance, data: None, addressed: None, channel: None }
    }
}

impl Writer<'_> {
    /// Checks that NuSMV can list the values of every local.
    fn check_ranges(&self) -> Result<(), NotWritten> {
        for (id, instance) in self.system.instances.enumerate() {
            let agent = self.system.agent_of(id);
            for local in &agent.locals {
                let Some((low, high)) = self.system.bounds(local.ty) else {
                    return Err(NotWritten::Unbounded(format!("{}.{}", instance.name, local.name)));
                };
                if low < -MAX_NUMBER || high > MAX_NUMBER {
                    return Err(NotWritten::Number);
                }
            }
        }
        Ok(())
    }

    /// The bounds of a local, a range, or a property variable that an observation or a send guard mentions.
    fn bounds(&self, ty: Type) -> (i64, i64) {
        self.system.bounds(ty).expect("an `int` was rejected")
    }

    /// An atom as a number.
    fn atom(&self, view: View<'_>, atom: Atom) -> String {
        match atom {
            Atom::Local(local) => self.local(view.instance, local),
            Atom::Myself => view.instance.number().to_string(),
            Atom::Channel => view.channel.unwrap_or("0").to_owned(),
            Atom::Message(id) => {
                let sent = view.data.and_then(|(sender, command)| {
                    let (_, term) = command.data.iter().find(|(variable, _)| *variable == id)?;
                    Some(self.number(View::of(sender), term))
                });
                sent.unwrap_or_else(|| "0".to_owned())
            }
            Atom::Property(id) => {
                let relabeled = view.addressed.and_then(|of| {
                    let term = self.system.agent_of(of).relabels.get(id)?.as_ref()?;
                    Some(self.number(View::of(of), term))
                });
                relabeled.unwrap_or_else(|| "0".to_owned())
            }
        }
    }

    /// Writes a local as a number, or as its value if it is constant.
    fn local(&self, id: InstanceId, local: LocalId) -> String {
        match self.constant(id, local) {
            Some(value) if value < 0 => format!("({value})"),
            Some(value) => value.to_string(),
            None => self.names.local(id, local),
        }
    }

    /// Returns the value of a local if it is constant.
    fn constant(&self, id: InstanceId, local: LocalId) -> Option<i64> {
        let values = self.values.of(id, local)?;
        if values.len() == 1 { values.first().copied() } else { None }
    }

    fn number(&self, view: View<'_>, term: &Expr) -> String {
        Terms { number: &|atom| self.atom(view, atom) }.number(term)
    }

    fn condition(&self, view: View<'_>, term: &Expr) -> String {
        Terms { number: &|atom| self.atom(view, atom) }.condition(term)
    }

    fn instances(&self) -> Vec<InstanceId> {
        self.system.instances.indices().collect()
    }

    /// The commands of an instance.
    fn commands(&self, id: InstanceId) -> impl Iterator<Item = (usize, &Command)> {
        self.system.agent_of(id).commands.iter().enumerate()
    }

    /// The commands that send on channels.
    fn sends(&self) -> Vec<(Executed, &Command, &Expr, &Expr)> {
        let of = |id| {
            self.commands(id).filter_map(move |(position, command)| match &command.action {
                Action::Send { channel, to } => Some(((id, position), command, channel, to)),
                _ => None,
            })
        };
        self.instances().into_iter().flat_map(of).collect()
    }

    /// Returns all pairs of a supply and a `GET` that may synchronize.
    fn exchanges(&self) -> Vec<(Executed, &Command, Executed, &Command)> {
        let mut found = Vec::new();
        for supplier in self.instances() {
            for (position, command) in self.commands(supplier) {
                let Action::Supply { is_myself } = command.action else { continue };
                for getter in self.instances().into_iter().filter(|getter| *getter != supplier) {
                    for (other, getting) in self.commands(getter) {
                        let meets = match &getting.action {
                            Action::GetFrom(_) => true,
                            Action::GetBy(_) => !is_myself,
                            _ => false,
                        };
                        // A command is never ready if it needs a variable that its partner does not send.
                        let is_complete = !lacks(command, getting) && !lacks(getting, command);
                        if meets && is_complete {
                            found.push(((supplier, position), command, (getter, other), getting));
                        }
                    }
                }
            }
        }
        found
    }

    fn declare(&self, specs: &[(usize, &Spec)], text: &mut String) {
        let mut initial = Vec::new();
        for id in self.instances() {
            let agent = self.system.agent_of(id);
            let instance = &self.system.instances[id];
            let location = self.names.location(id);
            *text += &format!("VAR {location} : 0..{};\n", agent.locations.max(1) - 1);
            initial.push(format!("({location} = 0)"));
            for (local, variable) in agent.locals.enumerate() {
                if self.constant(id, local).is_some() {
                    continue;
                }
                let (low, high) = self.bounds(variable.ty);
                let values = match self.values.of(id, local) {
                    Some(values) => format!("{{{}}}", values.iter().join(", ")),
                    None => format!("{low}..{high}"),
                };
                let kind = if self.is_frozen(id, local) { "FROZENVAR" } else { "VAR" };
                *text += &format!("{kind} {} : {values};\n", self.names.local(id, local));
            }
            for term in [&agent.init, &instance.init] {
                initial.push(self.condition(View::of(id), term));
            }
        }
        for bit in self.bits(specs) {
            *text += &format!("VAR {bit} : boolean;\n");
            initial.push(format!("!{bit}"));
        }
        *text += &format!("INIT {};\n", all(&initial));
    }

    /// All bits of the last step: labels, and observations.
    fn bits(&self, specs: &[(usize, &Spec)]) -> Vec<String> {
        let mut bits = Vec::new();
        for id in self.instances() {
            let labeled = self.commands(id).filter(|(position, _)| self.labels.contains(&(id, *position)));
            bits.extend(labeled.map(|(position, _)| self.names.label(id, position)));
        }
        for (position, spec) in specs {
            let observations = 0..spec.observations.len();
            bits.extend(observations.map(|observation| self.names.observation(*position, observation)));
        }
        bits
    }

    /// Returns the condition that an instance is at the source location of a command.
    fn at(&self, id: InstanceId, command: &Command) -> String {
        format!("({} = {})", self.names.location(id), command.source)
    }
}

/// Whether a command needs a message variable that another one does not send.
fn lacks(command: &Command, sent: &Command) -> bool {
    command.needs().any(|id| sent.data.iter().all(|(variable, _)| *variable != id))
}
