//! Bounded model checking of the examples: ESBMC finds the errors that the explorer finds, at the same depth.

use std::collections::BTreeMap;
use std::fs;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::result::Limits;
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_program::triple::{CounterId, LocationId};
use paramcheck_reference::Schedule;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_successors::export::instance::encode;
use paramcheck_rewriting_successors::export::query::query_of_error;
use paramcheck_rewriting_successors::nets::system::search::{
    ErrorReach, NetExploration, Reduction, Until, explore_net, reachable,
};
use paramcheck_rewriting_test_support::{case, errors, system};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold_within;
use paramcheck_test_support::program::bounded::is_reached;
use paramcheck_test_support::program::{Subject, examples};
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{every, is_sampled};

/// Larger instances are left out.
const MAX_COMPONENTS: usize = 4;
/// The size limit for models with quantified interactions, whose programs grow quadratically.
const MAX_WITH_QUANTIFIED_INTERACTIONS: usize = 3;
/// Beyond this depth, only reachable errors are searched for.
const MAX_STEPS: u32 = 12;

/// An instance and the explorer's results for it.
pub(super) struct Explored {
    /// The structure and the queries of the instance.
    pub subject: Subject,
    /// The distance to each query's error, if it is reachable.
    pub distances: Vec<Option<u32>>,
    /// The maximum distance to a reachable marking.
    depth: u32,
    /// The condition that holds only in the last marking at that distance.
    at_last: Condition,
}

/// One instance per example, the largest within the size limits.
pub(super) fn explored() -> Vec<Explored> {
    let mut all = Vec::new();
    for file in every(1, 2, [examples(".rs"), examples(".rws")].concat()).filter(|file| is_sampled(file, 12))
    {
        let path = root().join(&file);
        let model = system(&fs::read_to_string(path).unwrap());
        let smallest = (1..).find(|size| trees(&model, *size).next().is_some()).unwrap();
        let most = if model.has_quantified_interactions() {
            MAX_WITH_QUANTIFIED_INTERACTIONS
        } else {
            MAX_COMPONENTS
        };
        // If all instances exceed the limit, use the smallest.
        let mut sizes = (smallest..=most.max(smallest)).rev();
        let (size, tree) =
            sizes.find_map(|size| Some((size, trees(&model, size).take(size).last()?))).unwrap();
        let net = unfold_within(&model, &tree, 20_000).unwrap();
        all.push(Explored::new(format!("{file}, size {size}"), &model, &net));
    }
    all
}

/// Explores an instance exhaustively.
fn explore(name: &str, model: &System, net: &Net, errors: &[&ErrorFormula]) -> NetExploration {
    let found = explore_net(
        model,
        net,
        errors,
        Reduction::default(),
        &Limits::new(&Budget::unlimited()),
        Until::Exhausted,
    );
    assert_eq!(found.end, End::Exhausted, "{name}");
    assert!(found.errors.iter().all(|error| error.undecided == 0), "{name}");
    found
}

/// The condition that holds only in the last marking visited, which has the maximum distance.
fn at_last(net: &Net) -> Condition {
    let mut last = None;
    assert!(reachable(net, usize::MAX, &Budget::unlimited(), |marking| last = Some(marking.clone())));
    let marking = last.unwrap();
    let states = marking.enumerate();
    let at = states.map(|(component, state)| {
        Condition::At(CounterId::new(component.index()), vec![LocationId::new(state.index())])
    });
    Condition::And(at.collect())
}

impl Explored {
    fn new(name: String, model: &System, net: &Net) -> Explored {
        let errors = errors(model);
        let formulas: Vec<_> = errors.iter().map(|error| &error.formula).collect();
        let found = explore(&name, model, net, &formulas);
        let distance = |error: &ErrorReach| error.trace.as_ref().map(|trace| trace.steps.len() as u32);
        let queries = errors.iter().map(|error| query_of_error(model, net, error).unwrap());
        Explored {
            distances: found.errors.iter().map(distance).collect(),
            depth: found.depth as u32,
            at_last: at_last(net),
            subject: Subject { name, structure: encode(model, net).unwrap(), queries: queries.collect() },
        }
    }

    fn assert_verdict(&self, query: &Query, steps: u32, expected: bool) {
        let found = is_reached(&self.subject, query, Schedule::Any, steps);
        assert_eq!(found, expected, "{}: {query:?} within {steps} steps", self.subject.name);
    }

    /// Asserts that ESBMC finds each reachable error at exactly its distance, and no other error. It must
    /// also reach the explorer's depth, so that a negative result is meaningful.
    fn check(&self) {
        let mut absent: BTreeMap<u32, Vec<Condition>> = BTreeMap::new();
        for (query, distance) in self.subject.queries.iter().zip(&self.distances) {
            let Demand::Never(condition) = &query.demand else { panic!("{query:?}") };
            if let Some(distance) = distance {
                self.assert_verdict(query, *distance, true);
            }
            let within = distance.map_or(Some(self.depth.min(MAX_STEPS)), |found| found.checked_sub(1));
            if let Some(within) = within {
                absent.entry(within).or_default().push(condition.clone());
            }
        }
        // One query covers all conditions that must be unreachable within the same bound.
        for (steps, conditions) in absent {
            self.assert_verdict(&never("absent", Condition::Or(conditions)), steps, false);
        }
        if self.depth <= MAX_STEPS {
            self.assert_verdict(&never("at_last", self.at_last.clone()), self.depth, true);
        }
    }
}

fn never(name: &str, condition: Condition) -> Query {
    Query { name: name.to_owned(), demand: Demand::Never(condition) }
}

#[test]
#[ignore = "runs ESBMC"]
fn esbmc_agrees_on_the_examples() {
    let instances = explored();
    instances.iter().for_each(Explored::check);
    let count = |is_so: fn(&Explored) -> bool| instances.iter().filter(|instance| is_so(instance)).count();
    let violated = count(|instance| instance.distances.iter().any(Option::is_some));
    assert!(violated > 0 && violated < instances.len(), "{violated} of {}", instances.len());
    // In most instances, every marking is within the bound.
    let whole = count(|instance| instance.depth <= MAX_STEPS);
    assert!(whole * 2 > instances.len(), "{whole} of {}", instances.len());
}

#[test]
#[ignore = "runs ESBMC"]
fn esbmc_agrees_on_quantified_interactions() {
    for name in ["coin-toss", "illinois"] {
        let model = case(&format!("quantified/{name}.rws"));
        let net = unfold_within(&model, &trees(&model, 3).next().unwrap(), 20_000).unwrap();
        Explored::new(name.to_owned(), &model, &net).check();
    }
}
