//! The runs of a system as the paths of a graph labeled with letters. A node consists of a state, the
//! observable part of the last step, and the next step.

use std::collections::BTreeMap;

use paramcheck_temporal::letter::Letter;

use super::tiny::{OF_LAST, OF_STEP, Tiny};

pub(crate) struct Node {
    pub(crate) letter: Letter,
    /// The units that take the step, and the units that are enabled.
    pub(crate) acts: u64,
    pub(crate) able: u64,
    pub(crate) next: Vec<usize>,
}

pub(crate) struct Graph {
    pub(crate) nodes: Vec<Node>,
    pub(crate) initial: Vec<usize>,
}

/// A state, the bits of the last step, and the number of the next step, if there is one.
type Key = (usize, u64, Option<usize>);

impl Graph {
    pub(crate) fn new(system: &Tiny) -> Graph {
        let choices = |state: usize, last: u64| -> Vec<Key> {
            let steps = system.steps[state].len();
            if steps == 0 {
                vec![(state, last, None)]
            } else {
                (0..steps).map(|step| (state, last, Some(step))).collect()
            }
        };
        let mut numbers: BTreeMap<Key, usize> = BTreeMap::new();
        let mut keys: Vec<Key> = Vec::new();
        let mut number = |key: Key, keys: &mut Vec<Key>| {
            *numbers.entry(key).or_insert_with(|| {
                keys.push(key);
                keys.len() - 1
            })
        };
        let initial = system.initial.iter().flat_map(|state| choices(*state, 0)).collect::<Vec<Key>>();
        let initial = initial.into_iter().map(|key| number(key, &mut keys)).collect();
        let mut nodes = Vec::new();
        while let Some(&(state, last, step)) = keys.get(nodes.len()) {
            let here = &system.steps[state];
            let (bits, acts, next) = match step {
                Some(step) => {
                    let step = here[step];
                    (step.atoms, step.units, choices(step.target.unwrap(), step.atoms & OF_LAST))
                }
                None => (0, 0, choices(state, if system.keeps_last { last } else { 0 })),
            };
            let letter = vec![system.letters[state] | last | bits & OF_STEP];
            let able = here.iter().fold(0, |all, step| all | step.units);
            let next = next.into_iter().map(|key| number(key, &mut keys)).collect();
            nodes.push(Node { letter, acts, able, next });
        }
        Graph { nodes, initial }
    }
}
