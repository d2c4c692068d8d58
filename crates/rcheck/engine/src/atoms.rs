//! A property as a formula over atoms, and the state space as a [`Labeled`] system with these atoms.
//!
//! Atoms are conditions on states, labels, observations, and whether a step is possible.

use std::ops::ControlFlow;
use std::sync::OnceLock;

use paramcheck_base::index::IndexVec;
use paramcheck_explicit::labeled::{AtomKind, Labeled, Step, Strength};
use paramcheck_explicit::pack::FieldId;
use paramcheck_explicit::system::{Action, Expanded, FaultId, Halt, Hints, Packed, State, TransitionSystem};
use paramcheck_rcheck_model::model::{
    Comparison, Formula, InstanceId, Moment, Observation, Proposition, StateAtom, Term,
};
use paramcheck_temporal::formula::{self, Atom};
use paramcheck_temporal::letter::{self, Letter, set};
use paramcheck_temporal::system::Fairness;

use super::code::{Code, compile};
use super::engine::{Engine, Space};
use super::machine::CommandId;
use super::observed::{Evaluation, Known, Observer, Producer, Scope, Seen};
use super::successors::{self, is_enabled};

/// The fault of a state in which a condition or an observation causes a runtime error.
pub const NO_VALUE: FaultId = FaultId(1);

/// A formula over atoms.
type Ltl = formula::Formula<Atom>;

/// The meaning of an atom.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Meaning {
    State(Code<FieldId>),
    /// The label of a command that sends or supplies.
    Sends(CommandId),
    /// The label of a command that the previous step executed.
    Executed(CommandId),
    /// The label of a send that is enabled.
    Enabled(CommandId),
    Progress,
    /// An observation, by its position in the property.
    Observed(usize),
}

/// The atoms that a step may make true when a certain command sends or supplies, each with its condition.
#[derive(Debug)]
pub(super) struct OfProducer {
    pub(super) observer: Observer,
    pub(super) atoms: Vec<(Atom, Code<Seen>)>,
}

/// A property of a system.
#[derive(Debug)]
pub struct Property<'a> {
    source: &'a Formula,
    observations: &'a [Observation],
    formula: Ltl,
    pub(super) meanings: Vec<Meaning>,
    kinds: Vec<AtomKind>,
    /// The data for each command as a producer, compiled on demand.
    of_producers: IndexVec<CommandId, OnceLock<OfProducer>>,
    /// For each command, the atom of its label if that is true after its step.
    executed: IndexVec<CommandId, Option<Atom>>,
}

impl<'a> Property<'a> {
    /// Compiles a formula over these observations.
    pub fn new(engine: &Engine<'_>, source: &'a Formula, observations: &'a [Observation]) -> Property<'a> {
        let mut property = Property {
            source,
            observations,
            formula: Ltl::True,
            meanings: Vec::new(),
            kinds: Vec::new(),
            of_producers: (0..engine.machine.commands).map(|_| OnceLock::new()).collect(),
            executed: (0..engine.machine.commands).map(|_| None).collect(),
        };
        property.formula = source.substitute(|atom| match atom {
            Proposition::State(term) => property.condition(engine, term),
            Proposition::Observed(at) => Ltl::Atom(property.atom(Meaning::Observed(*at))),
        });
        property
    }

    /// Its formula.
    pub fn formula(&self) -> &Ltl {
        &self.formula
    }

    /// Returns a key that distinguishes this property from all other properties of the system.
    pub(super) fn identity(&self) -> String {
        format!("{:?} {:?}", self.source, self.observations)
    }

    /// Compiles a condition. A condition on the state alone becomes one atom; each label is a separate atom.
    fn condition(&mut self, engine: &Engine<'_>, term: &Term<StateAtom>) -> Ltl {
        let mut is_plain = true;
        term.atoms(&mut |atom| is_plain &= matches!(atom, StateAtom::Local(..) | StateAtom::Location(_)));
        if is_plain {
            return match plain(engine, term) {
                Code::Constant(0) => Ltl::False,
                Code::Constant(_) => Ltl::True,
                code => Ltl::Atom(self.atom(Meaning::State(code))),
            };
        }
        let mut part = |term: &Term<StateAtom>| self.condition(engine, term);
        match term {
            Term::Not(inner) => part(inner).negated(),
            Term::All(all) => Ltl::And(all.iter().map(part).collect()),
            Term::Any(all) => Ltl::Or(all.iter().map(part).collect()),
            Term::Implies(left, right) => Ltl::Implies(Box::new(part(left)), Box::new(part(right))),
            // A comparison that involves a label compares truth values.
            Term::Iff(left, right) | Term::Compare(Comparison::Equal, left, right) => {
                Ltl::Iff(Box::new(part(left)), Box::new(part(right)))
            }
            Term::Compare(Comparison::NotEqual, left, right) => {
                Ltl::Iff(Box::new(part(left)), Box::new(part(right))).negated()
            }
            Term::Atom(StateAtom::Progress) => Ltl::Atom(self.atom(Meaning::Progress)),
            Term::Atom(StateAtom::Label(instance, command, moment)) => {
                let command = engine.machine.units[*instance].command(*command);
                let meaning = match moment {
                    Moment::Before => Meaning::Sends(command),
                    Moment::After => Meaning::Executed(command),
                    Moment::Enabled => Meaning::Enabled(command),
                };
                Ltl::Atom(self.atom(meaning))
            }
            // Type checking rules out arithmetic on labels.
            Term::Constant(_) | Term::Atom(_) | Term::Negative(_) | Term::Compare(..) | Term::Compute(..) => {
                Ltl::Atom(self.atom(Meaning::State(Code::Nothing)))
            }
        }
    }

    fn atom(&mut self, meaning: Meaning) -> Atom {
        if let Some(known) = self.meanings.iter().position(|known| *known == meaning) {
            return Atom(known as u32);
        }
        let atom = Atom(self.meanings.len() as u32);
        self.kinds.push(match meaning {
            Meaning::State(_) | Meaning::Enabled(_) => AtomKind::State,
            Meaning::Sends(_) | Meaning::Progress | Meaning::Observed(_) => AtomKind::Step,
            Meaning::Executed(command) => {
                self.executed[command] = Some(atom);
                AtomKind::Last
            }
        });
        self.meanings.push(meaning);
        atom
    }

    /// The atoms of the steps in which a command sends or supplies.
    pub(super) fn of_producer(&self, engine: &Engine<'_>, id: CommandId) -> &OfProducer {
        self.of_producers[id].get_or_init(|| {
            let Engine { system, machine, .. } = engine;
            let (instance, position) = machine.locate(id);
            let command = &system.agent_of(instance).commands[position];
            let producer = Producer { system, machine, instance, command };
            let mut observer = Observer::default();
            let mut atoms = Vec::new();
            for (atom, meaning) in (0..).map(Atom).zip(&self.meanings) {
                let code = match meaning {
                    Meaning::Progress => Code::Constant(1),
                    Meaning::Sends(one) => Code::Constant(i64::from(*one == id)),
                    Meaning::Observed(at) => observer.code(producer, &self.observations[*at], Scope::Message),
                    Meaning::State(_) | Meaning::Executed(_) | Meaning::Enabled(_) => continue,
                };
                if code != Code::Constant(0) {
                    atoms.push((atom, code));
                }
            }
            OfProducer { observer, atoms }
        })
    }
}

/// A condition on a state, over its fields.
fn plain(engine: &Engine<'_>, term: &Term<StateAtom>) -> Code<FieldId> {
    let units = &engine.machine.units;
    compile(term, &|atom| match atom {
        StateAtom::Location(instance) => Code::Atom(units[*instance].base),
        StateAtom::Local(instance, local) => Code::Atom(units[*instance].local(*local)),
        StateAtom::Label(..) | StateAtom::Progress => Code::Nothing,
    })
}

/// A state space with the atoms of a property. The units of fairness are the instances.
#[derive(Clone, Copy, Debug)]
pub struct Checked<'e> {
    /// The state space.
    pub space: Space<'e>,
    /// A property of its system.
    pub property: &'e Property<'e>,
    /// The fairness that every instance gets.
    pub fairness: Fairness,
}

/// Buffers that are reused from one state to the next.
#[derive(Debug, Default)]
pub struct Scratch {
    successors: successors::Scratch,
    known: Known,
    letter: Letter,
    instances: Vec<InstanceId>,
}

impl Checked<'_> {
    /// Sets the atoms that the step by these commands makes true. Returns `None` if one has no value.
    fn step_atoms(
        &self,
        from: &Packed,
        commands: &[CommandId],
        known: &mut Known,
        letter: &mut [u64],
    ) -> Option<()> {
        let machine = &self.space.engine.machine;
        let producer = commands[0];
        let OfProducer { observer, atoms } = self.property.of_producer(self.space.engine, producer);
        if !atoms.is_empty() {
            let getter = commands.get(1).map(|command| machine.unit_of(*command));
            let layout = &machine.layout;
            let state = from.words();
            let mut evaluation = Evaluation { observer, producer, getter, layout, state, known };
            for (atom, code) in atoms {
                if evaluation.holds(code, &[])? {
                    set(letter, *atom);
                }
            }
        }
        for atom in commands.iter().filter_map(|command| self.property.executed[*command]) {
            set(letter, atom);
        }
        Some(())
    }
}

impl TransitionSystem for Checked<'_> {
    type State = Packed;
    type Scratch = Scratch;

    fn initial(&self) -> Vec<Packed> {
        self.space.initial()
    }

    fn successors(
        &self,
        from: &Packed,
        last: Option<Action>,
        scratch: &mut Scratch,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        self.space.successors(from, last, &mut scratch.successors, each)
    }

    fn hints(&self) -> Hints {
        let hints = self.space.hints();
        Hints { weight: hints.weight + self.property.meanings.len(), ..hints }
    }
}

impl Labeled for Checked<'_> {
    type Unit = InstanceId;

    fn atoms(&self) -> &[AtomKind] {
        &self.property.kinds
    }

    fn strength(&self, _: &InstanceId) -> Strength {
        self.fairness.into()
    }

    fn state_atoms(&self, state: &Packed, scratch: &mut Scratch, letter: &mut [u64]) -> Result<(), Halt> {
        let machine = &self.space.engine.machine;
        let words = state.words();
        for (atom, meaning) in (0..).map(Atom).zip(&self.property.meanings) {
            let holds = match meaning {
                Meaning::State(code) => {
                    let value = code.value(&mut |&field| Some(machine.layout.value(words, field)));
                    value.ok_or(Halt::Fault(None, NO_VALUE))? != 0
                }
                Meaning::Enabled(command) => is_enabled(machine, words, *command, &mut scratch.successors),
                _ => false,
            };
            if holds {
                set(letter, atom);
            }
        }
        Ok(())
    }

    fn steps(
        &self,
        from: &Packed,
        scratch: &mut Scratch,
        each: &mut dyn FnMut(Step<'_, Packed, InstanceId>),
    ) -> Expanded {
        let Scratch { successors, known, letter, instances } = scratch;
        let steps = match self.space.steps(from, successors) {
            Ok(steps) => steps,
            Err(halt) => return Expanded::halted(halt),
        };
        let mut expanded = Expanded::complete(steps.actions().len());
        letter.resize(letter::words(self.property.kinds.len()), 0);
        for action in steps.actions() {
            let commands = steps.commands(action);
            letter.fill(0);
            let target = self
                .step_atoms(from, commands, known, letter)
                .map(|()| Packed::from_words(steps.target(action)));
            if target.is_none() {
                expanded.halt.get_or_insert(Halt::Fault(Some(action), NO_VALUE));
            }
            instances.clear();
            if self.fairness != Fairness::None {
                instances.extend(commands.iter().map(|command| self.space.engine.machine.unit_of(*command)));
            }
            each(Step { action, target: target.as_ref(), atoms: letter, units: instances });
        }
        expanded
    }
}
