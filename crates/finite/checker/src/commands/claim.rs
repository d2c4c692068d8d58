//! Encodes a property in a program as the automaton of its negation, which moves after each step of the
//! system.
//!
//! A step stores its letter in one flag for each atom, and each transition of the automaton is a triple that
//! tests these flags. A safety property is violated when the automaton reaches a state that accepts every
//! continuation. For any other property, the program may save its state once. The property is violated if a
//! fair path that visits all acceptance marks returns to the saved state (Biere, Artho, Schuppan, *Liveness
//! checking as safety checking*, FMICS 2002). So even verifiers without LTL or fairness can decide it.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::automaton::cube::Cube;
use paramcheck_explicit::automaton::normal::Arena;
use paramcheck_explicit::automaton::{Automaton, Rejected};
use paramcheck_explicit::result::Incomplete;
use paramcheck_program::encode::{Draft, Meaning, Shape, Step};
use paramcheck_program::expression::logic::{all, any, not};
use paramcheck_program::expression::terms::{FALSE, TRUE, equal, is, number, variable};
use paramcheck_program::expression::{Expression, Variable, VariableId};
use paramcheck_program::goal::{Assumptions, Atom, Claim, Unit};
use paramcheck_reference::Schedule;
use paramcheck_temporal::formula::Atom as AtomId;
use paramcheck_temporal::system::Fairness;

use super::program::Builder;
use crate::Declined;

/// An automaton in a program.
struct Observer {
    automaton: Automaton,
    /// The variable that holds its state.
    state: VariableId,
    /// The flag that is set while it has yet to read the last step.
    is_due: VariableId,
    /// Its transitions, with their marks.
    reads: Vec<(Draft, u64)>,
}

impl Builder<'_> {
    /// Adds the steps and the automaton. Returns the condition that the property is violated.
    pub(super) fn claim(
        &mut self,
        claim: &Claim,
        assumptions: &Assumptions,
        shape: Shape,
        max_steps: Option<usize>,
        budget: &Budget,
    ) -> Result<Expression, Declined> {
        let mut arena = Arena::new();
        let negation = arena.add_negated(&claim.to_ltl());
        let automaton = Automaton::new(&arena, negation, budget).map_err(|why| match why {
            Rejected::TooLarge => Declined::unsupported(Incomplete::Formula),
            Rejected::Stopped(stop) => stop.into(),
        })?;

        let draft = Draft {
            label: "stutter".to_owned(),
            guard: self.may_end(&assumptions.optional)?,
            assignments: Vec::new(),
            meaning: Meaning::Stutter,
        };
        self.steps.push(Step { draft, fault: FALSE });
        let mut letter = Vec::new();
        for (number, atom) in claim.atoms.iter().enumerate() {
            letter.push(self.atom(number, atom, assumptions)?);
        }
        if !assumptions.optional.is_empty() {
            self.end_for_good();
        }
        // The letter of the last state is read with the step that leaves it. The atoms about that step must not count.
        let is_within = self.bound(max_steps.map(|steps| steps.saturating_add(1)));
        let is_known = |atom: &Atom| if matches!(atom, Atom::Takes(_)) { is_within.clone() } else { TRUE };
        let known = claim.atoms.iter().map(is_known).collect_vec();
        let fault = &mut self.encoder.definitions.structure.fault;
        *fault = fault.take().map(|fault| all([is_within.clone(), fault]));
        let seeks_faults = fault.is_some();

        // An automaton that accepts nothing has no initial state, so it starts in an extra state without transitions.
        let dead = automaton.states.len() as i64;
        let initial =
            automaton.initial.iter().map(|state| i64::from(*state)).pad_using(1, |_| dead).collect();
        let state =
            self.encoder.state_variable(Variable::shared("claim at".to_owned(), (0, dead.max(1)), initial));
        let is_due = self.encoder.flag("claim is due".to_owned());
        let mut observer =
            Observer { reads: transitions(&automaton, state, &letter, &known), automaton, state, is_due };
        let violated = match shape {
            Shape::Lasso => self.lasso(&mut observer, &assumptions.units)?,
            Shape::Prefix => {
                let lost = (0..dead as u32).filter(|state| observer.automaton.reads_all(*state));
                any(lost.map(|sink| is(state, sink.into())))
            }
        };

        // A run that blocks the automaton may still have a runtime error, so it goes on in the extra state.
        if seeks_faults {
            let can_read = any(observer.reads.iter().map(|(read, _)| read.guard.clone()));
            let mut assignments = letter.iter().map(|flag| (*flag, FALSE)).collect_vec();
            assignments.push((state, number(dead)));
            let label = "claim is blocked".to_owned();
            observer
                .reads
                .push((Draft { label, guard: not(can_read), assignments, meaning: Meaning::Nothing }, 0));
        }

        for draft in self.encoder.preferences() {
            self.encoder.add(Draft { guard: all([is(is_due, 0), draft.guard]), ..draft });
        }
        let steps = self.steps.drain(..).map(|step| (step.draft, 0));
        for (mut draft, phase) in steps.chain(observer.reads.into_iter().map(|(read, _)| (read, 1))) {
            draft.assignments.push((is_due, number(1 - phase)));
            self.encoder.add(Draft { guard: all([is(is_due, phase), draft.guard]), ..draft });
        }
        Ok(violated)
    }

    /// Returns the condition that a run may end: there is no fault, and only `optional` commands are enabled.
    fn may_end(&mut self, optional: &[usize]) -> Result<Expression, Declined> {
        if optional.is_empty() {
            return Ok(self.is_dead.clone());
        }
        let mut obstacles = vec![self.fault.clone()];
        for Step { draft, .. } in &self.steps {
            if matches!(&draft.meaning, Meaning::Step(command, _) if optional.binary_search(command).is_err())
            {
                obstacles.push(draft.guard.clone());
            }
        }
        Ok(self.encoder.named("may_end", not(any(obstacles)))?)
    }

    /// Disables all steps once a run has ended.
    fn end_for_good(&mut self) {
        let ended =
            self.encoder.state_variable(Variable::shared("run has ended".to_owned(), (0, 1), vec![0]));
        for Step { draft, .. } in &mut self.steps {
            match draft.meaning {
                Meaning::Stutter => draft.assignments.push((ended, TRUE)),
                _ => draft.guard = all([is(ended, 0), draft.guard.clone()]),
            }
        }
    }

    /// Declares the flag in which each step records the value of an atom.
    fn atom(
        &mut self,
        number: usize,
        atom: &Atom,
        assumptions: &Assumptions,
    ) -> Result<VariableId, Declined> {
        let flag = self.encoder.flag(format!("atom {number}"));
        let count = self.steps.len();
        let values = match atom {
            Atom::Takes(selection) => self.selected(selection)?,
            Atom::State(condition) => vec![self.state_condition(condition)?; count],
            Atom::Enabled(selection) => {
                let cases = self.selected(selection)?.into_iter().zip(&self.steps);
                let enabled = cases.map(|(is_selected, step)| {
                    all([is_selected, any([step.draft.guard.clone(), step.fault.clone()])])
                });
                vec![self.encoder.named("enabled", any(enabled))?; count]
            }
            Atom::Took(selection) => {
                let took =
                    self.encoder.state_variable(Variable::shared(format!("took {number}"), (0, 1), vec![0]));
                for (is_selected, step) in self.selected(selection)?.into_iter().zip(&mut self.steps) {
                    if !(assumptions.keeps_last && matches!(step.draft.meaning, Meaning::Stutter)) {
                        step.draft.assignments.push((took, is_selected));
                    }
                }
                vec![is(took, 1); count]
            }
        };

        for (step, value) in self.steps.iter_mut().zip_eq(values) {
            if value != FALSE {
                step.draft.assignments.push((flag, value));
            }
        }
        Ok(flag)
    }

    /// Adds the triple that saves the state. Returns the condition that a fair, accepting loop is closed.
    fn lasso(&mut self, observer: &mut Observer, units: &[Unit]) -> Result<Expression, Declined> {
        let Observer { automaton, state, is_due, reads } = observer;
        let saved = self.encoder.flag("is saved".to_owned());
        // Without marks, any nonempty loop is accepting. Use the empty mark, which every transition has.
        let marks = (0..u64::BITS).map(|bit| automaton.marks & 1 << bit).filter(|mark| *mark != 0);
        let marks: Vec<u64> = marks.pad_using(1, |_| 0).collect();
        let has = |carried: u64, mark: u64| carried & mark == mark;

        let mut closed = vec![is(*is_due, 0)];
        for (at, mark) in marks.iter().enumerate() {
            let seen = self.encoder.flag(format!("mark {at}"));
            for (read, _) in reads.iter_mut().filter(|(_, carried)| has(*carried, *mark)) {
                read.assignments.push((seen, variable(saved)));
            }
            closed.push(is(seen, 1));
        }
        for unit in units {
            closed.push(self.fair(unit, saved)?);
        }
        self.encoder.definitions.structure.order =
            match units.iter().map(|unit| unit.fairness).all_equal_value() {
                Ok(Fairness::Weak) => Some(Schedule::WeaklyFair.words().to_owned()),
                Ok(Fairness::Strong) => Some(Schedule::StronglyFair.words().to_owned()),
                _ => (!units.is_empty()).then(|| "under the declared fairness".to_owned()),
            };

        let mut assignments = vec![(saved, TRUE)];
        for &(original, copy) in &self.encoder.copies {
            assignments.push((copy, variable(original)));
            closed.push(equal(variable(original), variable(copy)));
        }
        // Every accepting loop passes the first mark, so it may as well begin there.
        let begins = automaton
            .states
            .iter()
            .positions(|transitions| transitions.iter().any(|transition| has(transition.marks, marks[0])));
        let guard = all([is(*is_due, 0), is(saved, 0), any(begins.map(|begin| is(*state, begin as i64)))]);
        self.encoder.add(Draft { label: "save".to_owned(), guard, assignments, meaning: Meaning::Loop });
        Ok(all(closed))
    }

    /// Returns the condition that the steps since the state was saved are fair to a unit.
    fn fair(&mut self, unit: &Unit, saved: VariableId) -> Result<Expression, Declined> {
        let acts = self.selected(&unit.steps)?;
        let chances =
            self.steps.iter().zip(&acts).map(|(step, acts)| all([step.draft.guard.clone(), acts.clone()]));
        let is_able = self.encoder.named("able", any(chances))?;

        // Returns the condition that some step has made an event happen, which depends on whether the unit acts in it.
        let mut once = |event: &str, happens: &dyn Fn(Expression) -> Expression| {
            let flag = self.encoder.flag(format!("{} {event}", unit.name));
            for (step, acts) in self.steps.iter_mut().zip(&acts) {
                let now = all([is(saved, 1), happens(acts.clone())]);
                if now != FALSE {
                    step.draft.assignments.push((flag, any([is(flag, 1), now])));
                }
            }
            is(flag, 1)
        };
        Ok(match unit.fairness {
            Fairness::None => TRUE,
            Fairness::Weak => once("was served", &|acts| any([acts, not(is_able.clone())])),
            Fairness::Strong => {
                any([once("acted", &|acts| acts), not(once("was able", &|_| is_able.clone()))])
            }
        })
    }
}

/// Returns the transitions of an automaton with their marks. Each clears the letter, which would otherwise add states.
/// `known` has, for each atom, the condition under which it may be tested.
fn transitions(
    automaton: &Automaton,
    state: VariableId,
    letter: &[VariableId],
    known: &[Expression],
) -> Vec<(Draft, u64)> {
    let mut drafts = Vec::new();
    for (source, transitions) in (0..).zip(&automaton.states) {
        for transition in transitions {
            let mut guard = vec![is(state, source)];
            for ((atom, flag), holds) in (0..).zip(letter).cartesian_product([false, true]) {
                if transition.cube.implies(&Cube::literal(AtomId(atom), holds)) {
                    guard.extend([is(*flag, holds.into()), known[atom as usize].clone()]);
                }
            }

            let mut assignments = letter.iter().map(|flag| (*flag, FALSE)).collect_vec();
            assignments.push((state, number(transition.target.into())));
            let label = format!("claim {source} to {}", transition.target);
            drafts.push((
                Draft { label, guard: all(guard), assignments, meaning: Meaning::Nothing },
                transition.marks,
            ));
        }
    }
    drafts
}
