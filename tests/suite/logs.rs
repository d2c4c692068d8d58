//! The check of a log agrees with a brute-force search, on the random models of every language.
//!
//! A log is made from a random run: it is written in ITF, and loses some of its keys. It must be accepted. After one step has
//! been replaced by a step of another run, it must be accepted exactly if trying all enabled steps finds a run.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck::languages::ALL;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_driver::{itf, with_simulator};
use paramcheck_interface::{Halt, LogEnding, Settings, Simulator, Trace};
use paramcheck_rewriting_test_support::random::protocol::Fragment;
use paramcheck_rewriting_test_support::random::{protocol, structure};
use paramcheck_test_support::models::ccs::Generator;
use paramcheck_test_support::models::labs;
use paramcheck_test_support::models::rcheck::Systems;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_test_support::symbolic::model;
use paramcheck_text::source::SourceFile;
use serde_json::Value as Json;

const ACTION: &str = "mbt::actionTaken";
const PICKS: &str = "mbt::nondetPicks";
/// The maximum length of a run.
const STEPS: usize = 5;
/// The number of pairs of logs for each model.
const ROUNDS: usize = 3;
/// The number of steps after which the brute-force search gives up.
const MAX_WORK: usize = 1_000;

fn states(trace: &Trace) -> Vec<Json> {
    let mut document: Json = serde_json::from_str(&itf::write(trace, "model")).unwrap();
    serde_json::from_value(document["states"].take()).unwrap()
}

/// Removes some of the variables and arguments from each state after the first, and sometimes the action.
fn thinned(mut states: Vec<Json>, random: &mut Random) -> Vec<Json> {
    let share = random.below(4);
    for state in &mut states[1..] {
        state[PICKS].as_object_mut().unwrap().retain(|_, _| random.below(3) > 0);
        state.as_object_mut().unwrap().retain(|key, _| match key.as_str() {
            PICKS => true,
            ACTION => random.below(8) > 0,
            _ => random.below(3) < share,
        });
    }
    states
}

/// Whether a `state` has all that an `entry` gives.
fn includes(state: &Json, entry: &Json) -> bool {
    entry.as_object().unwrap().iter().all(|(key, given)| match key.as_str() {
        "#meta" => true,
        PICKS => {
            let mut picks = given.as_object().unwrap().iter();
            picks.all(|(name, pick)| pick["tag"] == "None" || state[PICKS][name] == *pick)
        }
        _ => state[key] == *given,
    })
}

/// Tries all enabled steps, and compares the text of each state with the log.
struct BruteForce<'a> {
    simulator: &'a mut dyn Simulator,
    log: &'a [Json],
    work: usize,
}

impl BruteForce<'_> {
    /// Whether a run through the current state matches the log; `None` if there are too many.
    fn finds_run(&mut self) -> Option<bool> {
        let states = states(&self.simulator.save(None, &Budget::unlimited()).ok()?);
        if !includes(states.last()?, &self.log[states.len() - 1]) {
            return Some(false);
        }
        if states.len() == self.log.len() {
            return Some(true);
        }

        let position = self.simulator.position();
        // One step with a runtime error hides the others.
        for number in 0..self.simulator.enabled(0..0).ok()?.count {
            self.work = self.work.checked_sub(1)?;
            self.simulator.go_to(position).unwrap();
            match self.simulator.take(number) {
                Ok(()) if self.finds_run()? => return Some(true),
                Ok(()) | Err(Halt::Fault(_) | Halt::Rejected(_)) => {}
                Err(_) => return None,
            }
        }
        Some(false)
    }
}

/// The numbers of logs that were compared.
#[derive(Debug, Default)]
struct Tally {
    original: usize,
    changed_and_accepted: usize,
    changed_and_rejected: usize,
}

impl Tally {
    fn compare(&mut self, simulator: &mut dyn Simulator, random: &mut Random, model: &str) -> Option<()> {
        let budget = &Budget::unlimited();
        let mut draw = || {
            simulator.draw(STEPS, random, budget).ok()?;
            simulator.save(None, budget).ok().filter(|trace| !trace.steps.is_empty())
        };
        let other = states(&draw()?);
        let run = draw()?;

        let mut log = thinned(states(&run), random);
        assert!(is_accepted(simulator, &log), "{model}\n{}", log.iter().join("\n"));
        self.original += 1;

        let position = 1 + random.below(log.len() as u64 - 1) as usize;
        let other = thinned(other, random);
        log[position] = random.choose(&other[1..])?.clone();
        // The log gives the whole initial state, which is that of the last run.
        simulator.go_to(simulator.choices()).unwrap();
        let exists = BruteForce { simulator, log: &log, work: MAX_WORK }.finds_run()?;
        assert_eq!(is_accepted(simulator, &log), exists, "{model}\n{}", log.iter().join("\n"));
        *(if exists { &mut self.changed_and_accepted } else { &mut self.changed_and_rejected }) += 1;
        Some(())
    }
}

fn is_accepted(simulator: &mut dyn Simulator, log: &[Json]) -> bool {
    let file = itf::read(&log.iter().join("\n")).unwrap();
    match simulator.follow(&file.log, STEPS, &Budget::unlimited()).unwrap().ending {
        LogEnding::Complete => true,
        LogEnding::Stuck { .. } => false,
        ending => panic!("{ending:?}"),
    }
}

/// Compares both searches on the model that `text` writes for each seed.
fn compare(name: &str, text: impl Fn(u64) -> String) {
    let mut tally = Tally::default();
    for seed in seeds(30, 100) {
        let source = Arc::new(SourceFile::new(name, text(seed)));
        let Some(model) = model(ALL, &source, &Settings::default(), 2 + seed as usize % 2) else { continue };
        let random = &mut Random::new(seed);
        // An instance may have no initial state.
        let _ = with_simulator(&*model, &Budget::unlimited(), |simulator| {
            for _ in 0..ROUNDS {
                tally.compare(simulator, random, &source.text);
            }
        });
    }
    let Tally { original, changed_and_accepted, changed_and_rejected } = tally;
    assert_enough!(original >= 20 && changed_and_accepted >= 3 && changed_and_rejected >= 3, "{tally:?}");
}

#[test]
fn instances() {
    compare("random.rws", |seed| structure::system(seed).0);
}

#[test]
fn protocols() {
    compare("random.rws", |seed| protocol::text(seed, Fragment::Relational));
}

#[test]
fn protocols_with_sets_and_records() {
    compare("random.rws", |seed| protocol::text(seed, Fragment::Notation));
}

#[test]
fn processes() {
    compare("random.ccs", |seed| Generator::new(4 * seed).file());
}

#[test]
fn labs() {
    compare("random.labs", labs::system);
}

#[test]
fn rcheck() {
    compare("random.rcp", |seed| Systems::new(seed).text(1));
}
