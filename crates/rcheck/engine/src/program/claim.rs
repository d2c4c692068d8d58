//! Encodes a property in a program as the automaton of its negation, which moves after each step of the
//! system.
//!
//! A step stores its letter in one flag for each atom, and each transition of the automaton is a triple that
//! tests these flags. A safety property is violated when the automaton reaches a state that accepts every
//! continuation. For any other property, the program may save its state once. The property is violated if a
//! fair path that visits all acceptance marks returns to the saved state (Biere, Artho, Schuppan, *Liveness
//! checking as safety checking*, FMICS 2002). So even verifiers without LTL or fairness can decide it.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::automaton::cube::Cube;
use paramcheck_explicit::automaton::normal::Arena;
use paramcheck_explicit::automaton::{Automaton, Rejected};
use paramcheck_program::expression::terms::{FALSE, TRUE, and, equal, is, not, number, or, truth, variable};
use paramcheck_program::expression::{Expression, Reference, VariableId};
use paramcheck_rcheck_model::model::{InstanceId, PropertyId, Spec};
use paramcheck_reference::Schedule;
use paramcheck_temporal::formula::Atom;
use paramcheck_temporal::system::Fairness;

use super::fields::{Value, all, any};
use super::{Builder, Built, Draft, Meaning, NotProgrammed, Phase};
use crate::atoms::Meaning as AtomMeaning;
use crate::code::Code;
use crate::machine::CommandId;
use crate::observed::{AddressedId, Observer, PropertyRange, Seen};
use crate::smv::MAX_CASES;
use crate::{Engine, Property, machine};

/// A property, and the automaton of its negation.
pub(super) struct Claim<'a> {
    property: Property<'a>,
    automaton: Automaton,
    fairness: Fairness,
    /// Whether every violation has a finite counterexample. Fairness is then irrelevant.
    pub(super) is_safety: bool,
}

impl<'a> Claim<'a> {
    pub(super) fn new(
        engine: &Engine<'a>,
        spec: &'a Spec,
        fairness: Fairness,
        budget: &Budget,
    ) -> Built<Self> {
        let property = Property::new(engine, &spec.formula, &spec.observations);
        let mut arena = Arena::new();
        let negation = arena.add_negated(property.formula());
        let automaton = Automaton::new(&arena, negation, budget).map_err(|why| match why {
            Rejected::TooLarge => NotProgrammed::Formula,
            Rejected::Stopped(stop) => NotProgrammed::Stopped(stop),
        })?;
        Ok(Claim { property, automaton, fairness, is_safety: arena.classes(negation).is_guarantee })
    }
}

impl Builder<'_, '_> {
    /// Adds the steps and the automaton. Returns the condition that the property is violated.
    pub(super) fn claim(
        &mut self,
        claim: &Claim<'_>,
        mut steps: Vec<Draft>,
        is_stuck: Expression,
    ) -> Built<Expression> {
        let automaton = &claim.automaton;
        steps.push(Draft {
            label: "stutter".to_owned(),
            guard: is_stuck,
            assignments: Vec::new(),
            meaning: Meaning::Stutter,
        });
        let atoms = 0..claim.property.meanings.len();
        let letter: Vec<VariableId> =
            atoms.map(|atom| self.atom(&claim.property, atom, &mut steps)).try_collect()?;
        // An automaton that accepts nothing has no initial state, so it starts in an extra state without
        // transitions.
        let dead = machine::number(automaton.states.len());
        let initial =
            automaton.initial.iter().map(|state| i64::from(*state)).pad_using(1, |_| dead).collect();
        let state = self.state_variable("claim", (0, dead.max(1)), initial);
        let mut reads = transitions(automaton, state, &letter);
        let violated = if claim.is_safety {
            let lost = (0..automaton.states.len() as u32).filter(|state| automaton.reads_all(*state));
            any(lost.map(|sink| is(state, sink.into())))
        } else {
            self.lasso(claim, state, &mut steps, &mut reads)?
        };
        steps.into_iter().try_for_each(|step| self.add(step, Phase::Step, Phase::Read))?;
        reads.into_iter().try_for_each(|(read, _)| self.add(read, Phase::Read, Phase::Step))?;
        Ok(violated)
    }

    /// Declares the flag in which each step records the value of an atom.
    fn atom(&mut self, property: &Property<'_>, atom: usize, steps: &mut [Draft]) -> Built<VariableId> {
        let flag = self.flag(format!("atom {atom}"));
        let of_state = match &property.meanings[atom] {
            AtomMeaning::State(code) => {
                let holds = sure(self.value(code, &|field| Ok(self.fields[field].clone()))?)?;
                Some(self.named("holds", holds)?)
            }
            AtomMeaning::Enabled(command) => {
                let enabled =
                    |step: &Draft| and(step.guard.clone(), executes(step, |candidate| candidate == *command));
                Some(self.any("enabled", steps.iter().map(enabled).collect())?)
            }
            AtomMeaning::Executed(command) => {
                let received = self.state_variable(&format!("received {atom}"), (0, 1), vec![0]);
                for step in steps.iter_mut() {
                    step.assignments.push((received, executes(step, |candidate| candidate == *command)));
                }
                Some(is(received, 1))
            }
            AtomMeaning::Sends(_) | AtomMeaning::Progress | AtomMeaning::Observed(_) => None,
        };
        for step in steps {
            let holds = of_state.clone().map_or_else(|| self.of_step(property, atom, step), Ok)?;
            if holds != FALSE {
                step.assignments.push((flag, self.named("holds", holds)?));
            }
        }
        Ok(flag)
    }

    /// Returns the condition that a step makes an atom true.
    fn of_step(&self, property: &Property<'_>, atom: usize, step: &Draft) -> Built<Expression> {
        let mut commands = step.commands().iter().map(|(command, _)| *command);
        let Some(producer) = commands.next().map(|command| property.of_producer(self.engine, command)) else {
            return Ok(FALSE);
        };
        let getter = commands.next().map(|command| self.engine.machine.unit_of(command));
        let code = producer.atoms.iter().find(|(own, _)| own.0 as usize == atom);
        code.map_or(Ok(FALSE), |(_, code)| self.observed(&producer.observer, code, getter, &[]))
    }

    /// An observation, where property variables have these values.
    fn observed(
        &self,
        observer: &Observer,
        code: &Code<Seen>,
        getter: Option<InstanceId>,
        properties: &[(PropertyId, i64)],
    ) -> Built<Expression> {
        sure(self.value(code, &|seen| match seen {
            Seen::Field(field) => Ok(self.fields[field].clone()),
            Seen::Getter => Ok(number(machine::number(getter.map_or(0, InstanceId::index)))),
            Seen::Property(id) => {
                let found = properties.iter().find(|(own, _)| *own == id);
                found.map(|(_, value)| number(*value)).ok_or(NotProgrammed::NoValue)
            }
            Seen::Addressed(at) => self.addressed(observer, at),
        })?)
    }

    /// Expands a quantifier over the property variables.
    fn addressed(&self, observer: &Observer, at: AddressedId) -> Built<Expression> {
        let addressed = &observer.addressed[at];
        let ranges = addressed.ranges.as_ref().ok_or(NotProgrammed::TooLarge)?;
        let values = ranges
            .iter()
            .map(|&PropertyRange { property, low, high }| (low..=high).map(move |value| (property, value)));
        let mut cases = Vec::new();
        for case in values.multi_cartesian_product() {
            self.budget.check().map_err(NotProgrammed::Stopped)?;
            if cases.len() as u64 >= MAX_CASES {
                return Err(NotProgrammed::TooLarge);
            }
            let to = self.observed(observer, &addressed.to, None, &case)?;
            let body = self.observed(observer, &addressed.body, None, &case)?;
            cases.push(if addressed.is_universal { or(not(to), body) } else { and(to, body) });
        }
        Ok(if addressed.is_universal { all(cases) } else { any(cases) })
    }

    /// Adds the triple that saves the state. Returns the condition that a fair, accepting loop is closed.
    fn lasso(
        &mut self,
        claim: &Claim<'_>,
        state: VariableId,
        steps: &mut [Draft],
        reads: &mut [(Draft, u64)],
    ) -> Built<Expression> {
        let saved = self.flag("saved".to_owned());
        // Without marks, any nonempty loop is accepting. Use the empty mark, which every transition has.
        let marks = (0..u64::BITS).map(|bit| claim.automaton.marks & 1 << bit).filter(|mark| *mark != 0);
        let marks: Vec<u64> = marks.pad_using(1, |_| 0).collect();
        let has = |own: u64, mark: u64| own & mark == mark;
        let mut closed =
            vec![Expression::Atom(Reference::At(Idx::new(0), vec![Idx::new(Phase::Step as usize)]))];
        for (at, mark) in marks.iter().enumerate() {
            let seen = self.flag(format!("mark {at}"));
            for (read, _) in reads.iter_mut().filter(|(_, own)| has(*own, *mark)) {
                read.assignments.push((seen, variable(saved)));
            }
            closed.push(is(seen, 1));
        }
        closed.push(self.fair(claim.fairness, saved, steps)?);
        let mut assignments = vec![(saved, TRUE)];
        let Some(copies) = self.copies.take() else { unreachable!("a liveness property has copies") };
        for (own, copy) in copies {
            assignments.push((copy, variable(own)));
            closed.push(equal(variable(own), variable(copy)));
        }
        // Every accepting loop passes the first mark, so it may as well begin there.
        let begins = claim
            .automaton
            .states
            .iter()
            .positions(|own| own.iter().any(|transition| has(transition.marks, marks[0])));
        let guard = and(is(saved, 0), any(begins.map(|begin| is(state, machine::number(begin)))));
        self.add(
            Draft { label: "save".to_owned(), guard, assignments, meaning: Meaning::Loop },
            Phase::Step,
            Phase::Step,
        )?;
        Ok(all(closed))
    }

    /// The condition that the steps since the state was saved are fair to every instance.
    fn fair(&mut self, fairness: Fairness, saved: VariableId, steps: &mut [Draft]) -> Built<Expression> {
        let schedule = match fairness {
            Fairness::None => return Ok(TRUE),
            Fairness::Weak => Schedule::WeaklyFair,
            Fairness::Strong => Schedule::StronglyFair,
        };
        self.definitions.structure.order = Some(schedule.words().to_owned());
        let engine = self.engine;
        let mut fair = Vec::new();
        for (id, instance) in engine.system.instances.enumerate() {
            let acts = |step: &Draft| executes(step, |command| engine.machine.unit_of(command) == id);
            let is_able =
                self.any("able", steps.iter().map(|step| and(step.guard.clone(), acts(step))).collect())?;
            let mut once = |what: &str, happens: &dyn Fn(&Draft) -> Expression| {
                let flag = self.flag(format!("{} {what}", instance.name));
                for step in steps.iter_mut() {
                    step.assignments.push((flag, or(is(flag, 1), and(is(saved, 1), happens(step)))));
                }
                is(flag, 1)
            };
            fair.push(match fairness {
                Fairness::Strong => or(once("acted", &acts), not(once("was able", &|_| is_able.clone()))),
                _ => once("was served", &|step| or(acts(step), not(is_able.clone()))),
            });
        }
        Ok(all(fair))
    }
}

/// Returns the transitions of an automaton with their marks. Each clears the letter, which would otherwise
/// add states.
fn transitions(automaton: &Automaton, state: VariableId, letter: &[VariableId]) -> Vec<(Draft, u64)> {
    let mut drafts = Vec::new();
    for (source, transitions) in (0..).zip(&automaton.states) {
        for transition in transitions {
            let literals = (0..).zip(letter).cartesian_product([false, true]);
            let demanded = literals
                .filter(|((atom, _), holds)| transition.cube.implies(&Cube::literal(Atom(*atom), *holds)));
            let guard =
                and(is(state, source), all(demanded.map(|((_, flag), holds)| is(*flag, holds.into()))));
            let assignments = letter
                .iter()
                .map(|flag| (*flag, FALSE))
                .chain([(state, number(transition.target.into()))])
                .collect();
            let label = format!("claim {source} to {}", transition.target);
            drafts.push((Draft { label, guard, assignments, meaning: Meaning::Nothing }, transition.marks));
        }
    }
    drafts
}

/// Returns the condition that a step executes one of the selected commands.
fn executes(step: &Draft, is_meant: impl Fn(CommandId) -> bool) -> Expression {
    any(step.commands().iter().filter(|(command, _)| is_meant(*command)).map(|(_, when)| when.clone()))
}

/// Converts a value to a condition, unless it may cause a runtime error.
fn sure(made: Value) -> Built<Expression> {
    if made.fails == FALSE { Ok(truth(made.value)) } else { Err(NotProgrammed::NoValue) }
}
