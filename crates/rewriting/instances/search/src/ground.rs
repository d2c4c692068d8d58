//! One instance as a translation for the shared checker, which adds bounded runs, random runs and LTL on every engine.
//!
//! The checker knows a property by its position among the [`Task`]s.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Budget;
use paramcheck_checker::Status;
use paramcheck_checker::{Confirmed, Declined, Finding, Translation};
use paramcheck_explicit::result;
use paramcheck_explicit::system::Action;
use paramcheck_interface::{Bug, PropertyId};
use paramcheck_program::command::{Commands, Names, Path, SlotName};
use paramcheck_program::expression::{Expression, VariableId};
use paramcheck_program::goal::{Assumptions, Atom, Claim, Goal, Modality};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_protocol::temporal::{Demand, Obligation, numbered_atoms};
use paramcheck_rewriting_rules::live::Fairness;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_successors::triples::InstanceNames;
use paramcheck_rewriting_successors::{ground, runs};
use paramcheck_temporal::formula::{self, Formula};

use super::bounds::certain;
use super::safety::{Violation, not_built, recheck};
use super::temporal;
use crate::encoded::{Run, Violated};

/// A property of one instance.
pub enum Task {
    /// A safety property. A state that may violate it only because of the bounds does not count, so there are no proofs.
    Safety(Violation),
    /// One obligation of a temporal property.
    Temporal(Box<Obligation>, Fairness),
}

/// The commands of an instance, with some properties.
pub struct Ground<'a> {
    instance: &'a Instance<'a>,
    system: ProtocolSystem,
    commands: Arc<Commands>,
    /// The properties.
    pub tasks: IndexVec<PropertyId, Task>,
}

impl<'a> Ground<'a> {
    /// Grounds an instance, without listing its initial states.
    ///
    /// # Errors
    /// The instance is too large, or the budget is exhausted.
    pub fn new(
        instance: &'a Instance<'a>,
        mut tasks: IndexVec<PropertyId, Task>,
        budget: &Budget,
    ) -> Result<Self, NotBuilt> {
        for task in tasks.iter_mut() {
            if let Task::Safety(violation) = task
                && let Some(part) = certain(instance.protocol, violation)
            {
                *violation = part;
            }
        }
        let system = ProtocolSystem::without_initial_states(instance, budget)?;
        let commands =
            Arc::new(Commands { initial: ground::initial(instance, budget)?, ..(*system.program).clone() });
        Ok(Ground { instance, system, commands, tasks })
    }

    fn names(&self) -> InstanceNames<'_> {
        InstanceNames { instance: self.instance, labels: &self.system.commands }
    }
}

impl Names for &Ground<'_> {
    fn slot(&self, slot: VariableId) -> SlotName {
        self.names().slot(slot)
    }

    fn step(&self, command: usize, choices: &[i64]) -> String {
        self.names().step(command, choices)
    }
}

impl Translation<Violated> for &Ground<'_> {
    fn commands(&self) -> &Arc<Commands> {
        &self.commands
    }

    fn goal(&self, property: PropertyId, budget: &Budget) -> Result<Goal, Declined> {
        let Ground { instance, system, .. } = self;
        Ok(match &self.tasks[property] {
            Task::Safety(Violation::Fault) => Goal::NoFault,
            Task::Safety(Violation::Condition(error)) => {
                let atoms =
                    vec![Atom::State(ground::error_condition(instance, error, budget).map_err(not_built)?)];
                Goal::Runs(
                    Claim { modality: Modality::Never, formula: Formula::Atom(formula::Atom(0)), atoms },
                    Assumptions::default(),
                )
            }
            Task::Temporal(obligation, assumption) if let Demand::Formula(formula) = &obligation.demand => {
                let (formula, atoms) = numbered_atoms(formula);
                let atoms = atoms
                    .iter()
                    .map(|atom| runs::atom(instance, &system.commands, atom, budget).map_err(not_built));
                let claim = Claim { modality: Modality::Ltl, formula, atoms: atoms.try_collect()? };
                Goal::Runs(claim, runs::assumptions(instance, &system.commands, assumption, budget)?)
            }
            Task::Temporal(..) => {
                return Err(Declined::unsupported(
                    "only the engine `explicit` can check this kind of property",
                ));
            }
        })
    }

    fn is_at_bound(&self, budget: &Budget) -> Result<Expression, Declined> {
        Ok(ground::is_at_bound(self.instance, budget).map_err(not_built)?)
    }

    fn confirm(&self, property: PropertyId, path: &Path, budget: &Budget) -> Confirmed<Violated> {
        let Ground { instance, system, .. } = self;
        let mut run = result::Run { positions: Vec::new(), end: path.end };
        for (values, step) in &path.positions {
            let state = system.pack_values(values).ok_or_else(|| Bug::new("a value is out of range"))?;
            run.positions.push((state, step.as_ref().map(|step| step.command as Action)));
        }

        let interpreter = &Interpreter::new(instance, budget);
        let confirmed = match &self.tasks[property] {
            Task::Safety(violation) => Run::Steps(recheck(interpreter, system, &run, violation)??),
            Task::Temporal(obligation, assumption) => {
                match temporal::recheck(interpreter, system, &run, obligation, assumption)?? {
                    Status::Violated(refutation) => Run::Lasso(refutation),
                    Status::Unknown(why) => return Ok(Finding::unknown(why)),
                    Status::Proved(()) => unreachable!("a replay proves nothing"),
                }
            }
        };
        Ok(Finding::violated(Violated::new(instance, confirmed)))
    }
}
