//! Tests that the replay rejects invalid traces.

use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::unfold::unfold;

use super::*;
use crate::nets::tests::token_ring;

#[test]
fn wrong_traces_are_rejected() {
    let system = token_ring();
    let net = unfold(&system, &trees(&system, 3).next().unwrap());
    let listed = net.transitions().as_slice();
    let foreign = NetTransition { moves: listed[0].moves[..1].to_vec(), ..listed[0].clone() };
    let step = |id: usize| listed.get(id).unwrap_or(&foreign).clone();
    let after = |marking: &Marking, id| step(id).after(marking);
    let first = after(&net.initial(), 0);
    let second = after(&first, 1);
    let trace = |steps: &[usize], markings: &[&Marking]| Trace {
        steps: steps.iter().copied().map(step).collect(),
        markings: markings.iter().copied().cloned().collect(),
    };
    let initial = &net.initial();
    assert_eq!(replay(&net, &trace(&[0, 1], &[initial, &first, &second])), Ok(second.clone()));
    let rejected = [
        (trace(&[0], &[&first, &first]), ReplayError::OtherMarking { step: 0 }),
        (trace(&[0, 1], &[initial, &first, &first]), ReplayError::OtherMarking { step: 2 }),
        (trace(&[0, 2], &[initial, &first, &second]), ReplayError::NotEnabled { step: 2 }),
        (trace(&[7], &[initial, &first]), ReplayError::NoTransition { step: 1 }),
        (trace(&[0], &[initial]), ReplayError::OtherMarking { step: 1 }),
        (trace(&[0], &[initial, &first, &second]), ReplayError::OtherMarking { step: 2 }),
    ];
    for (trace, error) in rejected {
        assert_eq!(replay(&net, &trace), Err(error));
    }
}
