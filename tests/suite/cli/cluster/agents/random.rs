//! Random systems, checked through the library: several workers agree with one, and a lost process never
//! causes a wrong verdict.

use std::sync::atomic::{AtomicUsize, Ordering};

use paramcheck_base::cluster::{Checkpoints, Cluster, Parcel, Shape, Stamp};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_checker::Status;
use paramcheck_distributed::Dataflow;
use paramcheck_interface::Options;
use paramcheck_labs_check::verdict as labs;
use paramcheck_labs_model::model::{Modality, Property};
use paramcheck_labs_model::semantics::step::Rules;
use paramcheck_rcheck_check::verdict as rcheck;
use paramcheck_temporal::system::Fairness;
use paramcheck_test_support::scale::seeds;

use super::{ALIKE_RCHECK, FAULTY_LABS, FAULTY_RCHECK, UNDEFINED_RCHECK};
use crate::suite::support::random_rcheck::Systems;

const MAX_STATES: usize = 2_000;
/// Replaces the length of a run that ends in a deadlock.
const STOPS: &str = "stops";

/// The counts and, per property, the verdict or the length of the counterexample. `None` for an unsuitable
/// system.
type Results = Option<(String, Vec<String>)>;

fn labs_results(cluster: Option<&dyn Cluster>, text: &str) -> Results {
    let system = paramcheck_labs_model::load(text, &paramcheck_labs_model::Parameters::new()).system.unwrap();
    let always = system.properties.iter().map(|one| Property { modality: Modality::Always, ..one.clone() });
    let properties: Vec<Property> = system.properties.iter().cloned().chain(always).collect();
    let options = Options { max_states: Some(MAX_STATES), cluster, ..Options::default() };
    let budget = Budget::unlimited();
    let count = || labs::count(&system, Rules::default(), &options, &budget).ok();
    if cluster.is_none() && count()?.incomplete.is_some() {
        return None;
    }
    let goals: Vec<labs::Goal<'_>> = properties.iter().map(labs::Goal::from).collect();
    let found = labs::decide(&system, &goals, Rules::default(), &options, &budget).ok()?;
    let results = found.results.into_iter().map(|finding| match finding.status.expect(text) {
        Status::Proved(_) => "proved".to_owned(),
        Status::Violated(found) => found.run.labels.len().to_string(),
        Status::Unknown(unknown) => format!("{:?}", unknown.reason),
    });
    let labs::Explored { counts, incomplete } = count()?;
    // Of two different runtime errors, either may be named.
    let counts = counts.filter(|_| incomplete.is_none()).map(|mut it| (it.fault.take().is_some(), it));
    let fault = found.fault.map(|faulty| faulty.run.labels.len());
    Some((counts.map(|counts| format!("{counts:?} {fault:?}")).unwrap_or_default(), results.collect()))
}

fn rcheck_results(cluster: Option<&dyn Cluster>, text: &str) -> Results {
    let system =
        paramcheck_rcheck_model::load(text, paramcheck_rcheck_model::parser::Options::default()).system?;
    let options = Options { max_states: Some(MAX_STATES), cluster, ..Options::default() };
    let budget = Budget::unlimited();
    let specs = (0..system.specs.len()).map(|spec| rcheck::Goal::Spec(spec, Fairness::None));
    let goals: Vec<_> = specs.chain([rcheck::Goal::Deadlock, rcheck::Goal::Fault]).collect();
    let outcomes = rcheck::decide(&system, &goals, &options, &budget).ok()?;
    let results = outcomes.into_iter().enumerate().map(|(at, outcome)| match outcome.status.expect(text) {
        Status::Proved(_) => "proved".to_owned(),
        // The length of a bad prefix includes stuttering in a deadlock, but its trace does not.
        Status::Violated(found)
            if at < system.specs.len() && found.run.end == paramcheck_interface::End::Deadlock =>
        {
            STOPS.to_owned()
        }
        Status::Violated(found) => found.run.steps.len().to_string(),
        Status::Unknown(unknown) => format!("{:?}", unknown.reason),
    });
    let counted = rcheck::count(&system, &options, &budget).ok()?;
    let counts = counted.incomplete.is_none().then(|| format!("{:?}", counted.counts));
    Some((counts.unwrap_or_default(), results.collect()))
}

fn assert_same(text: impl Fn(u64) -> String, results: fn(Option<&dyn Cluster>, &str) -> Results) {
    let cluster = Dataflow::local(3);
    let mut compared = 0;
    for seed in seeds(8, 10) {
        let text = text(seed);
        let is_whole = |(counts, all): &(String, Vec<String>)| {
            !counts.is_empty() && all.iter().all(|one| one != "StateLimit")
        };
        let Some(plain) = results(None, &text).filter(is_whole) else { continue };
        let found = results(Some(&cluster), &text).unwrap();
        let is_like = |one: &str, other: &str| one == other || one == STOPS && other.parse::<usize>().is_ok();
        let agree =
            found.1.iter().zip(&plain.1).all(|(one, other)| is_like(one, other) || is_like(other, one));
        assert!(
            agree && found.0 == plain.0 && found.1.len() == plain.1.len(),
            "seed {seed}: {found:?}, alone {plain:?}\n{text}"
        );
        compared += 1;
    }
    assert!(compared > 0);
}

#[test]
fn systems_of_labs_have_the_same_results() {
    assert_same(crate::suite::support::random_labs::system, labs_results);
}

#[test]
fn systems_of_rcheck_have_the_same_results() {
    assert_same(|seed| Systems::new(seed).text(6), rcheck_results);
}

/// A cluster of one worker that fails after the given number of rounds.
#[derive(Debug)]
pub(super) struct Failing(pub(super) AtomicUsize);

impl Cluster for Failing {
    fn shape(&self) -> Shape {
        Shape { process: 0, processes: 1, workers: 1 }
    }

    fn exchange(&self, _: Stamp, parcels: Vec<Vec<Parcel>>, _: &Budget) -> Result<Vec<Vec<Parcel>>, Stop> {
        let left = self.0.load(Ordering::Relaxed).checked_sub(1).ok_or(Stop::Lost)?;
        self.0.store(left, Ordering::Relaxed);
        Ok(parcels)
    }

    fn checkpoints(&self) -> Option<&dyn Checkpoints> {
        None
    }
}

#[test]
fn a_loss_in_any_round_gives_no_wrong_result() {
    for text in [FAULTY_LABS, FAULTY_RCHECK, UNDEFINED_RCHECK, ALIKE_RCHECK] {
        let results = if text == FAULTY_LABS { labs_results } else { rcheck_results };
        let (_, plain) = results(None, text).unwrap();
        for rounds in 0.. {
            let cluster = Failing(rounds.into());
            let (_, found) = results(Some(&cluster), text).unwrap();
            if found == plain {
                assert!(rounds > 10, "{text}");
                break;
            }
            let is_right = found.iter().zip(&plain).all(|(one, plain)| one == plain || one == "LostProcess");
            assert!(is_right && cluster.0.into_inner() == 0, "after {rounds} rounds: {found:?}\n{text}");
        }
    }
}
