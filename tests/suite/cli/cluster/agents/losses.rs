//! A lost process never causes a wrong verdict.

use std::sync::atomic::{AtomicUsize, Ordering};

use paramcheck_base::cluster::{Checkpoints, Cluster, Parcel, Shape, Stamp};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{Options, Reason};
use paramcheck_test_support::verdicts::{reason, steps};

use super::{ALIKE_RCHECK, FAULTY_LABS, FAULTY_RCHECK, UNDEFINED_RCHECK, decide, load};

/// Returns for each property the reason for an unknown verdict, and the length of a counterexample.
fn results(cluster: Option<&dyn Cluster>, text: &str) -> Vec<(Option<Reason>, Option<usize>)> {
    let model = &*load(text);
    let names: Vec<_> = model.properties().iter().map(|property| property.name.as_str()).collect();
    let results = decide(model, &names, &Options { cluster, ..Options::default() });
    results.iter().map(|result| (reason(result), steps(result))).collect()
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
        let plain = results(None, text);
        for rounds in 0.. {
            let cluster = Failing(rounds.into());
            let found = results(Some(&cluster), text);
            if found == plain {
                assert!(rounds > 10, "{text}");
                break;
            }
            let is_right = found
                .iter()
                .zip(&plain)
                .all(|(one, plain)| one == plain || one.0 == Some(Reason::LostProcess));
            assert!(is_right && cluster.0.into_inner() == 0, "after {rounds} rounds: {found:?}\n{text}");
        }
    }
}
