//! Generates random rewriting systems with quantified interactions. Each is valid and has a quantified
//! interaction in a reachable rule.
//!
//! The generator extends the basic one with more topologies (recursive roots, clusters), with guards and
//! broadcasts, and with `all` and `some`, either added to interactions or on their own.

use super::{
    Atom, Body, Kind, PORTS, Predicate, Random, call, instance, kinds, known_shape, random_grammar,
    write_system,
};
use crate::NetModel;

/// The random system of `seed`, with its text.
pub fn system(seed: u64) -> (String, NetModel) {
    let mut seeds = Random::new(seed);
    loop {
        let text = attempt(Random::new(seeds.number()));
        let Some(system) = NetModel::load(&text) else { continue };
        let rules = system.rules.iter().filter(|rule| system.predicates[rule.head].is_reachable);
        if rules.flat_map(|rule| &rule.interactions).any(|one| one.is_quantified()) {
            return (text, system);
        }
    }
}

fn attempt(mut random: Random) -> String {
    let mut kinds = kinds(&mut random);
    kinds.iter_mut().for_each(|kind| add_listener(&mut random, kind));
    let predicates = match random.below(10) {
        0..4 => symmetric_group(&mut random, &kinds),
        4..7 => known_shape(&mut random, &kinds),
        _ => random_grammar(&mut random, &kinds),
    };
    write_system(random, &kinds, &predicates, true)
}

/// Adds a guard or the reception of a broadcast: a port that most states have, so that `all` is often enabled.
fn add_listener(random: &mut Random, kind: &mut Kind) {
    let port = random.below(PORTS.len());
    let is_guard = random.chance(50);
    for from in 0..kind.states.len() {
        let transition = (from, Some(port), if is_guard { from } else { random.below(kind.states.len()) });
        if random.chance(if is_guard { 60 } else { 90 }) && !kind.transitions.contains(&transition) {
            kind.transitions.push(transition);
        }
    }
}

/// A topology in which components need not refer to each other. Its atoms are in random order.
fn symmetric_group(random: &mut Random, kinds: &[Kind]) -> Vec<Predicate> {
    let shape = random.below(5);
    // A body that creates the last of its variables, if it has any.
    let mut body = |variables: usize, calls: &[Atom]| {
        let mut atoms = calls.to_vec();
        atoms.extend(variables.checked_sub(1).map(|last| instance(random, kinds, last)));
        let first = random.below(atoms.len());
        atoms.rotate_left(first);
        Body { variables, atoms }
    };
    let predicate = |name: &str, borrowed, bodies| Predicate {
        name: name.to_owned(),
        owned: vec![false; borrowed],
        bodies,
    };
    let root = || call(0, &[]);
    match shape {
        0 | 1 => vec![predicate("Line", 0, vec![body(1, &[]), body(1, &[root()])])],
        2 => vec![predicate("Tree", 0, vec![body(1, &[]), body(1, &[root(), root()])])],
        3 => vec![
            predicate("Machine", 0, vec![body(0, &[call(1, &[])]), body(0, &[call(1, &[]), root()])]),
            predicate("Cluster", 0, vec![body(1, &[call(2, &[0])])]),
            predicate("Members", 1, vec![body(2, &[]), body(2, &[call(2, &[0])])]),
        ],
        // A rule with three predicate atoms, and nested groups.
        _ => vec![
            predicate("Main", 0, vec![body(1, &[call(1, &[]), call(3, &[0]), call(1, &[])])]),
            predicate("Group", 0, vec![body(0, &[call(2, &[])]), body(1, &[call(2, &[])])]),
            predicate("Member", 0, vec![body(1, &[]), body(1, &[call(1, &[])])]),
            predicate("Guest", 1, vec![body(2, &[])]),
        ],
    }
}

/// A rule that is being written.
pub(super) struct Site<'a> {
    pub(super) kinds: &'a [Kind],
    pub(super) predicates: &'a [Predicate],
    pub(super) head: usize,
    pub(super) body: &'a Body,
}

/// The text of a region, and whether it covers the components left of the rule, each atom, and those right of
/// the rule.
type Region = (String, Vec<bool>);

impl Site<'_> {
    /// Adds quantified participants to some interactions, and sometimes an interaction without named
    /// participants.
    pub(super) fn quantify(&self, random: &mut Random, interactions: &mut Vec<String>) {
        if random.chance(20) {
            interactions.push(String::new());
        }
        for interaction in interactions.iter_mut() {
            if interaction.is_empty() || random.chance(55) {
                *interaction = format!("{interaction}{}", self.quantified(random)).trim().to_owned();
            }
        }
        interactions.retain(|interaction| !interaction.is_empty());
    }

    /// Up to three quantified participants; an `all` that would overlap another is left out.
    fn quantified(&self, random: &mut Random) -> String {
        let ports: Vec<usize> =
            self.kinds.iter().flat_map(|kind| &kind.transitions).filter_map(|one| one.1).collect();
        let has = |kind: &Kind, port| kind.transitions.iter().any(|one| one.1 == Some(port));
        let mut text = String::new();
        let mut asked: Vec<(usize, Vec<bool>)> = Vec::new();
        for _ in 0..ports.len().min(*random.pick(&[1, 1, 1, 2, 2, 3])) {
            let port = *random.pick(&ports);
            let (region, covered) = self.region(random);
            let overlaps = |(other, there): &(usize, Vec<bool>)| {
                self.kinds.iter().any(|kind| has(kind, port) && has(kind, *other))
                    && covered.iter().zip(there).any(|(&one, &other)| one && other)
            };
            if random.chance(35) {
                text += &format!(" some {}{region}", PORTS[port]);
            } else if !asked.iter().any(overlaps) {
                text += &format!(" all {}{region}", PORTS[port]);
                asked.push((port, covered));
            }
        }
        text
    }

    fn region(&self, random: &mut Random) -> Region {
        let atoms = &self.body.atoms;
        let chosen = random.below(atoms.len());
        let positions = 0..atoms.len() + 2;
        let (mut text, covered): Region = match &atoms[chosen] {
            _ if random.chance(35) => (String::new(), positions.map(|_| true).collect()),
            Atom::Call { predicate, arguments } => {
                return self.below(*predicate, random.chance(50).then_some(arguments));
            }
            Atom::Instance { variable, .. } if random.chance(50) => {
                (format!(" left of x{variable}"), positions.map(|at| at <= chosen).collect())
            }
            Atom::Instance { variable, .. } => {
                (format!(" right of x{variable}"), positions.map(|at| at > chosen + 1).collect())
            }
        };
        let within = random.below(self.predicates.len());
        let is_near = within == self.head || within == 0;
        if random.chance(if is_near { 25 } else { 90 }) && self.is_always_within(within) {
            text += &format!(" within {}", self.predicates[within].name);
        }
        (text, covered)
    }

    fn below(&self, callee: usize, wanted: Option<&Vec<usize>>) -> Region {
        let list =
            wanted.map(|list| format!("({})", itertools::join(list.iter().map(|v| format!("x{v}")), ", ")));
        let covered = self.body.atoms.iter().map(|atom| match atom {
            Atom::Call { predicate, arguments } => {
                *predicate == callee && wanted.is_none_or(|list| list == arguments)
            }
            Atom::Instance { .. } => false,
        });
        let text = format!(" in {}{}", self.predicates[callee].name, list.unwrap_or_default());
        (text, [false].into_iter().chain(covered).collect())
    }

    fn is_always_within(&self, within: usize) -> bool {
        let mut outside = Vec::new();
        let mut waiting = vec![0];
        while let Some(next) = waiting.pop() {
            if next != within && !outside.contains(&next) {
                outside.push(next);
                for atom in self.predicates[next].bodies.iter().flat_map(|body| &body.atoms) {
                    if let Atom::Call { predicate, .. } = atom {
                        waiting.push(*predicate);
                    }
                }
            }
        }
        !outside.contains(&self.head)
    }
}
