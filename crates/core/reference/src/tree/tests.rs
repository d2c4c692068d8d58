use std::ops::ControlFlow::{Break, Continue};

use paramcheck_temporal::system::{End, Run};

use super::Tree;
use crate::graph::depth_first;

/// The steps on the numbers modulo 8: add one, or double.
fn steps(state: u32) -> [(char, u32); 2] {
    [('+', (state + 1) % 8), ('*', state * 2 % 8)]
}

#[test]
fn a_tree_visits_each_state_once_at_its_distance() {
    let mut visited = Vec::new();
    let count = Tree::search([1, 1], |tree, state| {
        visited.push((*state, tree.path().1.len()));
        for (label, next) in steps(*state) {
            tree.add(label, next);
        }
        Continue::<()>(())
    });
    assert_eq!(count, Continue(8));
    assert_eq!(visited, [(1, 0), (2, 1), (3, 2), (4, 2), (6, 3), (5, 3), (0, 3), (7, 4)]);
}

#[test]
fn a_shortest_run_takes_the_first_of_parallel_steps() {
    let run_to = |goal| {
        Tree::shortest_run([1], |state, each| {
            for (label, next) in steps(*state) {
                each(label, next);
            }
            if *state == 7 { Err("seven") } else { Ok(if *state == goal { Break(()) } else { Continue(()) }) }
        })
    };
    let positions = vec![(1, Some('+')), (2, Some('+')), (3, Some('*')), (6, None)];
    assert_eq!(run_to(6), Ok(Some(Run { positions, end: End::Open })));
    assert_eq!(run_to(1), Ok(Some(Run { positions: vec![(1, None)], end: End::Open })));
    assert_eq!(run_to(8), Err("seven"));
    assert_eq!(Tree::<u32, char>::shortest_run([1], |_, _| Ok::<_, ()>(Continue(()))), Ok(None));
}

#[test]
fn depth_first_visits_each_state_once_until_it_breaks() {
    let until = |last| {
        let mut visited = Vec::new();
        let result = depth_first(1, |state, each| {
            visited.push(*state);
            for (_, next) in steps(*state) {
                each(next);
            }
            if *state == last { Break(last) } else { Continue(()) }
        });
        (result, visited)
    };
    assert_eq!(until(8), (Continue(()), vec![1, 2, 4, 0, 5, 6, 7, 3]));
    assert_eq!(until(0), (Break(0), vec![1, 2, 4, 0]));
}
