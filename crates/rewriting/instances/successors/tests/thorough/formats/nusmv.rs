//! NuSMV on emitted instances.

use itertools::Itertools;
use paramcheck_rewriting_successors::export::emit::smv;
use paramcheck_rewriting_test_support::formats::nusmv::run;

use super::Explored;

pub(super) fn check(explored: &Explored) {
    let text = smv(&explored.instance()).unwrap();
    let (states, violated) = run(&text);
    let violated = violated.into_iter().map(|(_, is_violated)| is_violated).collect_vec();
    let expected = explored.reached.iter().map(|&reached| reached > 0).collect_vec();
    assert_eq!((states, violated), (explored.states, expected), "{}\n{text}", explored.name);
}
