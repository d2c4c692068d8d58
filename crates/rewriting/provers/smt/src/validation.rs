//! Evaluates the exported formulas in real states, and compares them with the reference semantics.
//!
//! A false axiom, or a step that is missing, would let a solver prove anything.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_protocol::model::ExprKind;
use paramcheck_rewriting_protocol::semantics::{Interpreter, Step};

use crate::export::{Export, Meaning, Moment, NoExport};
use crate::prove::WIDE;
use crate::term::{Head, Term, all, equal, truth};
use crate::unroll::{Finite, Valuation};

/// The number of initial states of an instance from which runs begin.
const INITIAL_STATES: usize = 16;

/// The work of the reference semantics in one instance, in budget checks.
const MAX_WORK: u64 = 200;

/// The number of instances of the sum axiom that are evaluated in one step.
const SUM_AXIOMS: usize = 12;

/// The same for the facts about the architecture.
const FACTS: usize = 6;

/// The reason why a comparison has not succeeded.
#[derive(Clone, Debug)]
pub enum NotValidated {
    /// The export is wrong. The text is a sentence.
    Mismatch(String),
    /// A formula is too large, or the budget is exhausted.
    Incomplete(NoExport),
}

impl From<NoExport> for NotValidated {
    fn from(reason: NoExport) -> Self {
        NotValidated::Incomplete(reason)
    }
}

impl From<Stop> for NotValidated {
    fn from(stop: Stop) -> Self {
        NotValidated::Incomplete(stop.into())
    }
}

impl Export<'_> {
    /// Compares the formulas in up to `length` random steps of each small instance. Returns the number of all those steps.
    ///
    /// # Errors
    /// The export is wrong, or the budget is exhausted.
    pub fn validate(&mut self, length: usize) -> Result<usize, NotValidated> {
        let mut compared = 0;
        for (seed, net) in self.small_nets()?.iter().enumerate() {
            let Some(finite) = &self.finite(net) else { continue };
            let interpreter = &Interpreter::new(&finite.instance, &self.budget.with_work(MAX_WORK));
            let mut walk =
                Walk { export: self, finite, interpreter, random: Random::new(seed as u64), compared: 0 };
            let result = walk.run(length);
            compared += walk.compared;

            if let Err(mismatch @ NotValidated::Mismatch(_)) = result {
                return Err(mismatch);
            }
            self.budget.check()?;
        }
        Ok(compared)
    }
}

/// Random runs of one instance.
struct Walk<'w, 'a> {
    export: &'w mut Export<'a>,
    finite: &'w Finite<'w>,
    interpreter: &'w Interpreter<'w>,
    random: Random,
    compared: usize,
}

impl Walk<'_, '_> {
    fn run(&mut self, length: usize) -> Result<(), NotValidated> {
        // The states that are found before a limit or an error are initial all the same.
        let mut initial = Vec::new();
        let _ = self.interpreter.initial_states(&self.interpreter.partial(), &mut |state| {
            initial.push(state);
            initial.len() < INITIAL_STATES
        });

        let mut current = None;
        for _ in 0..length {
            let Some(state) = current.take().map(|state| self.interpreter.spread(&state)) else {
                let Some(start) = self.random.choose(&initial) else { break };
                self.compare(Moment::Start, &[], start, Some(start))?;
                current = Some(start.clone());
                continue;
            };

            self.compare(Moment::State, &[], &state, Some(&state))?;

            // Each action is equally likely, however many arguments it has.
            let steps = self.interpreter.steps(&state, &self.interpreter.known(&state))?;
            let actions = steps.iter().filter_map(|step| step.origin.action()).dedup().collect_vec();
            let Some(&action) = self.random.choose(&actions) else { continue };
            let steps = steps.iter().filter(|step| step.origin.action() == Some(action)).collect_vec();
            let Some(Step { arguments, target, .. }) = self.random.choose(&steps) else { continue };

            let parameters = &self.export.protocol.actions[action].parameters;
            let arguments =
                arguments.iter().zip_eq(parameters).map(|(value, name)| self.finite.term(*value, &name.ty));
            self.compare(Moment::Step(action), &arguments.collect_vec(), &state, target.as_ref().ok())?;
            current = target.clone().ok();
        }
        Ok(())
    }

    /// Compares a step that leads from `before` to `after`, or else has a runtime error.
    fn compare(
        &mut self,
        moment: Moment,
        arguments: &[Term],
        before: &State,
        after: Option<&State>,
    ) -> Result<(), NotValidated> {
        let step = self.export.steps[&moment].clone();
        let facts = if moment == Moment::State {
            self.state_facts(before)?
        } else {
            self.facts(moment, before, after)?
        };

        // The sum axioms must hold for any witnesses.
        let mut constants = BTreeMap::new();
        for (id, symbol) in self.export.symbols.enumerate() {
            if let Some(position) =
                step.arguments.iter().position(|argument| argument.head == Head::Symbol(id))
            {
                constants.insert(id, arguments[position].clone());
            } else if let Meaning::Constant(ty) = &symbol.meaning {
                let values = self.finite.terms(ty).take(INITIAL_STATES).collect_vec();
                constants.extend(self.random.choose(&values).map(|value| (id, value.clone())));
            }
        }

        // A formula has no truth value if it depends on a value after a runtime error, which can be any.
        let valuation = Valuation { before, after: after.unwrap_or(before), constants };
        for (subject, fact) in facts {
            if self.finite.unrolled(self.export, &fact, Some(&valuation))?.is(false) {
                let time = match moment {
                    Moment::Start => "an initial state".to_owned(),
                    Moment::State => "a reachable state".to_owned(),
                    Moment::Step(action) => {
                        format!("a step of `{}`", self.export.protocol.actions[action].name)
                    }
                };
                return Err(NotValidated::Mismatch(format!(
                    "the export for Z3 is wrong about {subject}, in {time}"
                )));
            }
        }
        self.compared += usize::from(moment != Moment::State);
        Ok(())
    }

    /// Returns formulas that must hold in a reachable state, each with its subject.
    fn state_facts(&mut self, state: &State) -> Result<Vec<(String, Term)>, NotValidated> {
        let Walk { export, interpreter, random, .. } = self;
        let mut facts = vec![
            ("the constants".to_owned(), export.constant_facts.clone()),
            ("the border of a set".to_owned(), all(export.borders.clone())),
            ("an axiom".to_owned(), all(export.axioms(&[]))),
        ];

        let deadlocks = export.obligations.iter().filter(|obligation| obligation.moment == Moment::State);
        let mut deadlocks = deadlocks.map(|obligation| obligation.formula.clone()).collect_vec();
        if !deadlocks.is_empty() {
            deadlocks.extend(export.invariants.values().cloned());
            facts.push(("an extreme value".to_owned(), all(export.extremes(&deadlocks))));
            facts.push(("the architecture".to_owned(), some_facts(export, &deadlocks, random)));
        }

        // A quantifier tries only some arguments, so it may miss a step, but must never invent one.
        for (position, property) in export.properties.iter().enumerate() {
            if let (SafetyGoal::Condition(error), Some(ideal)) = (property.goal, property.ideal)
                && ideal.conjuncts().iter().any(|part| matches!(part.kind, ExprKind::Deadlock))
                && export.declined(position).is_none()
                && interpreter.holds(error, state)? != Ok(false)
                && !interpreter.is_open(state)?
            {
                facts.push((format!("`{}`", property.name), export.violation(ideal, &[])?));
            }
        }
        Ok(facts)
    }

    /// Returns formulas that must hold for such a step, each with its subject.
    fn facts(
        &mut self,
        moment: Moment,
        before: &State,
        after: Option<&State>,
    ) -> Result<Vec<(String, Term)>, NotValidated> {
        let Walk { export, finite, interpreter, random, .. } = self;
        let step = export.steps[&moment].clone();
        let mut facts = vec![
            ("the guard".to_owned(), equal(step.fires.clone(), truth(after.is_some()))),
            ("a runtime error".to_owned(), equal(step.fault.clone(), truth(after.is_none()))),
        ];
        let Some(after) = after else { return Ok(facts) };

        for (slot, address) in finite.addresses().enumerate() {
            let value = export.read(finite.instance.slots[slot].variable, address, &step.writes)?;
            let expected = finite.term(after[slot], finite.instance.slot_type(slot));
            facts.push((format!("`{}`", finite.instance.slot_name(slot)), equal(value, expected)));
        }

        for (position, holds) in export.invariants.clone() {
            let property = export.properties[position];
            let (SafetyGoal::Condition(error), Some(ideal)) = (property.goal, property.ideal) else {
                unreachable!("an invariant has an error condition")
            };
            let has_held = equal(holds, truth(interpreter.holds(error, before)? == Ok(false)));
            let fails = equal(
                export.violation(ideal, &step.writes)?,
                truth(interpreter.holds(error, after)? != Ok(false)),
            );
            facts.push((format!("`{}`", property.name), all([has_held, fails])));
        }

        let obligations =
            export.obligations.iter().positions(|obligation| obligation.moment == moment).collect_vec();
        if let Some(&id) = random.choose(&obligations) {
            let mut formulas = export.with_premises(id, &export.invariants.keys().copied().collect());
            let sum_axioms = export.sum_axioms(&formulas, &[], &step, WIDE);
            let sampled = (0..SUM_AXIOMS).filter_map(|_| random.choose(&sum_axioms).cloned());
            facts.push(("the sum axiom".to_owned(), all(sampled)));

            facts.push(("the architecture".to_owned(), some_facts(export, &formulas, random)));

            formulas.extend(sum_axioms);
            facts.push(("an axiom".to_owned(), all(export.axioms(&formulas))));
        }
        Ok(facts)
    }
}

/// Returns the conjunction of some facts about the architecture that a query about these `formulas` may get.
fn some_facts(export: &mut Export<'_>, formulas: &[Term], random: &mut Random) -> Term {
    let mut instances = export.general_facts(formulas);
    instances.extend(export.witnessed_facts(formulas, &formulas[..1]));
    all((0..FACTS).filter_map(|_| random.choose(&instances)).map(|instance| instance.formula.clone()))
}
