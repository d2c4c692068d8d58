//! Verdicts on behavioral equivalences and preorders. The crate `equivalence` checks the evidence as it goes.

use std::borrow::Cow;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
pub use paramcheck_equivalence::compare::classes;
use paramcheck_equivalence::compare::{Outcome, compare, finer};
pub use paramcheck_equivalence::{Error, Size};
use paramcheck_equivalence::{Meter, compositional};
use paramcheck_interface::{Bug, Detail, Failure, Reason, Unknown};
use paramcheck_program::Structure;
use paramcheck_reference::Lts;
use paramcheck_reference::relation::{Equivalence, Relation};
use rustc_hash::FxHashSet;
use serde_json::json;

use crate::{Finding, Proof, Status};

/// The default limit on the states of one graph. Each is stored with its transitions.
const MAX_STATES: usize = 4_000_000;

/// Returns a meter with these limits, or else the default ones.
pub fn meter(max_states: Option<usize>, work: Option<u64>, budget: &Budget) -> Meter<'_> {
    let meter = Meter::new(max_states.unwrap_or(MAX_STATES), budget);
    Meter { work: work.unwrap_or(meter.work), ..meter }
}

/// The result of a computation that has failed. It names the largest graph.
pub fn unknown(error: Error, meter: &Meter<'_>) -> Result<Unknown, Bug> {
    let limit = match error {
        Error::Stopped(Stop::Work) => {
            Unknown::new(Reason::WorkLimit, "the work limit was reached, which grows with --max-states")
        }
        Error::Stopped(stop) => stop.into(),
        Error::States => Unknown::state_limit(meter.max_states),
        Error::Values => {
            let text = format!(
                "the components exchange too many different values; raise --max-states, which is {}",
                meter.max_states
            );
            return Ok(Unknown::new(Reason::StateLimit, text));
        }
        Error::Unsupported(why) => return Ok(Unknown::new(Reason::Unsupported, why)),
        Error::Rejected(what) => return Err(Bug::new(format!("{what} was rejected"))),
    };
    let Size { states, transitions } = meter.largest;
    Ok(limit.quoted("", &format!("; the largest graph had {states} states and {transitions} transitions")))
}

/// Composes the agents of a structure one by one, and minimizes each result as far as `relation` allows.
///
/// # Errors
/// A limit is reached, or a minimization fails its check.
pub fn minimized(structure: &Structure, relation: Relation, meter: &mut Meter<'_>) -> Result<Lts, Error> {
    compositional::reduce(structure, finer(relation.equivalence), meter)
}

/// Returns the bisimilarity for a value of `--modulo`.
pub(crate) fn bisimilarity(name: &str) -> Result<Equivalence, Failure> {
    let allowed = || Equivalence::ALL.into_iter().filter(|equivalence| !equivalence.is_linear());
    allowed().find(|equivalence| equivalence.name() == name).ok_or_else(|| {
        let help = format!("the possible values are {}", allowed().map(Equivalence::name).join(", "));
        Failure::invalid(format!("invalid value `{name}` for --modulo"), help)
    })
}

/// Spells the communications of `lts` as `other` does, since `a@[x,y]` and `a@[y,x]` are the same action.
pub fn respelled<'a>(lts: &'a Lts, other: &Lts) -> Cow<'a, Lts> {
    let swapped = |label: &str| {
        let (name, peers) = label.strip_suffix(']')?.split_once("@[")?;
        let (first, second) = peers.split_once(',')?;
        Some(format!("{name}@[{second},{first}]"))
    };
    let known: FxHashSet<_> = other.labels.iter().collect();
    let mut result = Cow::Borrowed(lts);
    for (id, label) in lts.labels.enumerate().filter(|(_, label)| !known.contains(label)) {
        if let Some(swapped) = swapped(label).filter(|name| known.contains(name)) {
            result.to_mut().labels[id] = swapped;
        }
    }
    result
}

/// Compares two complete graphs. A violation is described by the details, which refer to the graphs by their `names`.
pub fn decide(
    sides: [&Lts; 2],
    names: &[String; 2],
    relation: Relation,
    meter: &mut Meter<'_>,
) -> Finding<()> {
    let violated = |key, shown: String, side: usize, verb: &str, value: serde_json::Value| {
        let name = &names[side];
        let other = &names[1 - side];
        let text = format!("{shown}\n`{name}` {verb} it, and `{other}` does not");
        Finding { details: vec![Detail::new(key, text).with_value(value)], ..Finding::violated(()) }
    };
    let finding = match compare([sides[0], &respelled(sides[1], sides[0])], relation, meter) {
        Ok(Outcome::Bisimilar(classes)) => Finding::new(Ok(Status::Proved(Proof::Bisimulation(classes)))),
        Ok(Outcome::Simulated(pairs)) => Finding::new(Ok(Status::Proved(Proof::Simulation(pairs)))),
        Ok(Outcome::Formula(text)) => {
            violated("distinguishing-formula", text.clone(), 0, "satisfies", text.into())
        }
        Ok(Outcome::Trace { side, actions }) => violated(
            "distinguishing-trace",
            actions.join(" . "),
            side,
            "has",
            json!({ "side": side, "actions": actions }),
        ),
        Err(error) => return Finding::new(unknown(error, meter).map(Status::Unknown)),
    };
    Finding { states: meter.largest.states, ..finding }
}
