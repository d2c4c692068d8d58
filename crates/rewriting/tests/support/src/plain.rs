//! A naive reference implementation of the explorer, which stores every marking unpacked.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, VecDeque};

use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::{Move, Net};
use paramcheck_rewriting_unfolding::quantified_interaction::QuantifiedInteraction;

/// The result of an exploration: every reachable marking with its distance from the initial marking.
pub struct Plain {
    /// The length of a shortest path to each marking.
    pub distances: BTreeMap<Vec<usize>, usize>,
    /// The total number of enabled transitions over all markings.
    pub transitions: u64,
}

/// A marking as numbers, in the order of the components.
pub fn numbers(marking: &Marking) -> Vec<usize> {
    marking.iter().map(|state| paramcheck_base::index::Idx::index(*state)).collect()
}

/// The enabled choices of a quantified interaction, computed directly from the enabled moves.
pub fn enabled_choices(quantified_interaction: &QuantifiedInteraction, marking: &Marking) -> Vec<Vec<Move>> {
    let mut ready = quantified_interaction.clone();
    let members = ready.quantified.iter_mut().flat_map(|covered| &mut covered.members);
    for menu in ready.named.iter_mut().chain(members) {
        menu.moves.retain(|one| marking[one.component] == one.from);
    }
    ready.choices().collect()
}

/// All reachable markings of `net`, or `None` if there are more than `most`. Calls `each` with every one.
pub fn explore(net: &Net, most: usize, mut each: impl FnMut(&Marking)) -> Option<Plain> {
    let mut plain = Plain { distances: BTreeMap::new(), transitions: 0 };
    let initial = net.initial();
    plain.distances.insert(numbers(&initial), 0);
    let mut queue = VecDeque::from([(initial, 0)]);
    while let Some((marking, distance)) = queue.pop_front() {
        each(&marking);
        let listed = net.transitions().indices().filter_map(|transition| net.fire(transition, &marking));
        let choices = net
            .quantified_interactions()
            .iter()
            .flat_map(|quantified_interaction| enabled_choices(quantified_interaction, &marking));
        let chosen = choices.map(|moves| {
            let mut next = marking.clone();
            moves.iter().for_each(|one| next[one.component] = one.to);
            next
        });
        for next in listed.chain(chosen) {
            plain.transitions += 1;
            if let Entry::Vacant(new) = plain.distances.entry(numbers(&next)) {
                new.insert(distance + 1);
                queue.push_back((next, distance + 1));
            }
        }
        if plain.distances.len() > most {
            return None;
        }
    }
    Some(plain)
}
