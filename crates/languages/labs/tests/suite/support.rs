//! The language under test, its random systems, and the states of its reference semantics.

use std::collections::BTreeSet;
use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_driver::{Plan, check_all, defaults};
use paramcheck_interface::{self as interface, CheckResult, Failure, Model, Options, PropertyId, Settings};
use paramcheck_labs::LabsModel;
use paramcheck_labs::semantics::initial::{NoValues, initial_values};
use paramcheck_labs::semantics::step::{Fairness, Rules, Schedule, Semantics, State, Stepper};
use paramcheck_labs::semantics::store::Store;
use paramcheck_labs::syntax::Parameters;
use paramcheck_labs::syntax::model::System;
use paramcheck_reference::graph::Graph;
use paramcheck_text::source::SourceFile;

/// The languages under test.
pub(super) static ALL: &[&dyn interface::Language] = &[&paramcheck_labs::Labs];

/// A system with its text.
pub(super) struct Specimen {
    source: Arc<SourceFile>,
    pub(super) system: System,
}

impl std::ops::Deref for Specimen {
    type Target = System;

    fn deref(&self) -> &System {
        &self.system
    }
}

impl Specimen {
    pub(super) fn new(text: &str) -> Self {
        Specimen::with_parameters(text, &Parameters::new())
    }

    pub(super) fn with_parameters(text: &str, parameters: &Parameters) -> Self {
        let loaded = paramcheck_labs::syntax::load(text, parameters);
        let system = loaded.system.unwrap_or_else(|| panic!("{text}\n{:?}", loaded.diagnostics));
        Specimen { source: Arc::new(SourceFile::new("model", text)), system }
    }

    pub(super) fn model(&self, rules: Rules) -> LabsModel {
        self.try_model(rules).unwrap()
    }

    fn try_model(&self, rules: Rules) -> Result<LabsModel, Failure> {
        Ok(LabsModel::new(Arc::clone(&self.source), self.system.clone(), settings(rules))?)
    }
}

fn settings(rules: Rules) -> Settings {
    let schedule = match rules.schedule {
        Schedule::Free => interface::Schedule::Any,
        Schedule::RoundRobin => interface::Schedule::RoundRobin,
        Schedule::StrictTurns => interface::Schedule::StrictTurns,
    };
    let fairness = match rules.fairness {
        Fairness::None => None,
        Fairness::Weak => Some(interface::Fairness::Weak),
        Fairness::Strong => Some(interface::Fairness::Strong),
    };
    let semantics = if rules.semantics == Semantics::Sliver { "sliver" } else { "paper" };
    let options = [
        ("semantics", semantics.to_owned()),
        ("sync", rules.is_sync.to_string()),
        ("int-bits", rules.width.bits().to_string()),
        ("wrap", rules.width.wraps().to_string()),
    ];
    Settings {
        schedule,
        fairness,
        options: options.map(|(name, value)| (name.to_owned(), value)).into(),
        ..Settings::default()
    }
}

/// The results of explicit search.
#[derive(Debug)]
pub(super) struct Findings {
    pub(super) results: Vec<CheckResult>,
    /// The result for runtime errors, if one was found.
    pub(super) fault: Option<CheckResult>,
}

impl Findings {
    pub(super) fn new(
        model: &dyn Model,
        ids: &[PropertyId],
        options: &Options<'_>,
        budget: &Budget,
    ) -> Result<Self, Failure> {
        let all =
            check_all(model, ids, &Plan { engines: &["explicit"], ..Plan::for_truth() }, options, budget)?;
        let mut results = all.into_iter().collect::<Result<Vec<_>, _>>()?;
        Ok(Findings { fault: results.split_off(ids.len()).pop(), results })
    }
}

/// Decides the declared properties by explicit search.
pub(super) fn decide(system: &Specimen, rules: Rules, options: &Options<'_>) -> Result<Findings, Failure> {
    decide_within(system, rules, options, &Budget::unlimited())
}

pub(super) fn decide_within(
    system: &Specimen,
    rules: Rules,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Findings, Failure> {
    let model = system.try_model(rules)?;
    Findings::new(&model, &defaults(&model), options, budget)
}

/// The size of the closed set in which a counterexample ends, and whether it was rechecked.
pub(super) fn closed_set(result: &CheckResult) -> Option<(usize, bool)> {
    let value = &result.details.iter().find(|detail| detail.key == "closed-set")?.value;
    Some((value["states"].as_u64()? as usize, value["rechecked"] == true))
}

/// The states of the reference semantics.
pub(super) struct Space {
    pub(super) graph: Graph<State, ()>,
    /// The stores of the states that have neither a step nor a runtime error.
    pub(super) stuck: BTreeSet<Store>,
    pub(super) has_fault: bool,
}

impl Space {
    /// Explores at most `max_states` states. Those whose store satisfies `ends` have no steps.
    pub(super) fn new(
        system: &System,
        rules: Rules,
        max_states: usize,
        ends: impl Fn(&Store) -> bool,
    ) -> Result<Self, NoValues> {
        let mut stepper = Stepper::new(system, rules);
        let values = initial_values(system, &rules, max_states, &Budget::unlimited())?;
        let initial: Vec<_> = values.into_iter().map(|cells| stepper.initial(cells)).collect();

        let mut stuck = BTreeSet::new();
        let mut has_fault = false;
        let graph = Graph::explore(initial, max_states, |state, each| {
            let successors = if ends(&state.store) { Vec::new() } else { stepper.successors(state) };
            if successors.is_empty() {
                stuck.insert(state.store.clone());
            }
            for (_, outcome) in successors {
                match outcome {
                    Ok(next) => each((), next),
                    Err(_) => has_fault = true,
                }
            }
            stepper.check_complete()
        });
        Ok(Space { graph: graph.map_err(|_| NoValues::TooMany)?, stuck, has_fault })
    }

    pub(super) fn stores(&self) -> BTreeSet<Store> {
        self.graph.states.iter().map(|state| state.store.clone()).collect()
    }
}
