//! The product of labeled transition systems under synchronization vectors (Arnold and Nivat, 1982).

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_reference::graph::Numbering;
use paramcheck_reference::lts::{TAU, Transition};
use paramcheck_reference::product::has_steps;
pub use paramcheck_reference::product::{Part, Vector};
use paramcheck_reference::{LabelId, Lts};

use crate::{Error, Meter, Size};

/// An operand of a product.
#[derive(Clone, Debug, Default)]
pub struct Component {
    /// The states and transitions.
    pub lts: Lts,
    /// The initial states.
    pub initial: Vec<u32>,
    /// For each state, the number of what a property can observe in it.
    pub colors: Vec<u32>,
}

/// A part with the target of its step.
pub type Move = (Part, u32);

/// The vectors with a common prefix.
#[derive(Clone, Debug, Default)]
struct Prefix {
    /// The results of those that end here.
    results: Vec<LabelId>,
    /// The next parts of the others in ascending order, each with its longer prefix.
    next: Vec<(Part, u32)>,
}

/// The reachable part of a product. `tau` steps never synchronize.
#[derive(Clone, Debug, Default)]
pub struct Product {
    /// The states and transitions.
    pub lts: Lts,
    /// The number of initial states, which come first.
    pub initial: usize,
    /// The states, as numbers whose digits are the states of the components.
    states: Numbering<u64>,
    /// For each component, the weight and the base of its digit.
    digits: Vec<(u64, u64)>,
    /// The vectors as a tree, whose root comes first.
    prefixes: Vec<Prefix>,
}

impl Product {
    /// Like [`Product::new`], and compares the result with the definition.
    pub(crate) fn checked(
        components: &[&Component],
        vectors: Vec<Vector>,
        meter: &mut Meter<'_>,
    ) -> Result<Self, Error> {
        let vectors = arranged(components, vectors);
        let product = Product::new(components, &vectors, meter)?;
        let initial = components
            .iter()
            .map(|component| component.initial.iter().copied().unique())
            .multi_cartesian_product();
        let operands = components.iter().map(|component| &component.lts).collect_vec();
        let is_right = initial.eq((0..product.initial as u32).map(|state| product.tuple(state)))
            && has_steps(&product.lts, &|state| product.tuple(state), &operands, &vectors, meter.budget)?;
        if is_right { Ok(product) } else { Err(Error::Rejected("a product")) }
    }

    /// Builds the product under [`arranged`] vectors.
    pub fn new(components: &[&Component], vectors: &[Vector], meter: &mut Meter<'_>) -> Result<Self, Error> {
        let mut product = Product { prefixes: tree(vectors), ..Product::default() };
        let mut weight = 1_u64;
        for base in components.iter().map(|component| component.lts.states().max(1) as u64) {
            product.digits.push((weight, base));
            weight = weight
                .checked_mul(base)
                .ok_or(Error::Unsupported("too many components are composed at once"))?;
        }

        for tuple in components.iter().map(|component| &component.initial).multi_cartesian_product() {
            product.states.insert(
                tuple
                    .iter()
                    .zip(&product.digits)
                    .map(|(state, (weight, _))| u64::from(**state) * weight)
                    .sum(),
            );
            meter.spend(1, Size { states: product.states.len(), transitions: 0 })?;
        }
        product.initial = product.states.len();

        let mut steps = Vec::new();
        while let Some(&code) = product.states.get_index(product.lts.states()) {
            let tuple = product.tuple(product.lts.states() as u32);
            product.each_step(components, &tuple, &mut |label, moves| {
                steps.push((label, product.after(code, &tuple, moves)))
            });
            let work = 1 + steps.len();
            let numbered = steps
                .drain(..)
                .map(|(label, code)| Transition::new(label, product.states.insert_full(code).0 as u32));
            product.lts.push(false, numbered);
            meter.spend(work, Size { states: product.states.len(), ..Size::of(&product.lts) })?;
        }
        Ok(product)
    }

    /// Returns the state of each component.
    pub(crate) fn tuple(&self, state: u32) -> Vec<u32> {
        self.digits
            .iter()
            .map(|(weight, base)| (self.states[state as usize] / weight % base) as u32)
            .collect()
    }

    /// Returns the moves of the components that make up a transition of `state`.
    pub fn moves(&self, components: &[&Component], state: u32, step: &Transition) -> Vec<Move> {
        let tuple = self.tuple(state);
        let mut found = None;
        let [source, target] = [state, step.target].map(|state| self.states[state as usize]);
        self.each_step(components, &tuple, &mut |label, moves| {
            if label == step.label && self.after(source, &tuple, moves) == target {
                found.get_or_insert_with(|| moves.to_vec());
            }
        });
        found.expect("every transition comes from a vector")
    }

    fn after(&self, code: u64, tuple: &[u32], moves: &[Move]) -> u64 {
        moves.iter().fold(code, |code, &(Part { component, .. }, target)| {
            let (weight, _) = self.digits[component as usize];
            code - u64::from(tuple[component as usize]) * weight + u64::from(target) * weight
        })
    }

    fn each_step(&self, components: &[&Component], tuple: &[u32], each: &mut dyn FnMut(LabelId, &[Move])) {
        let offered = components
            .iter()
            .zip(tuple)
            .map(|(component, state)| component.lts.transitions(*state))
            .collect_vec();
        self.extend(0, &offered, &mut Vec::with_capacity(tuple.len()), each);
    }

    /// Reports the enabled vectors that begin with a prefix, for which `moves` have been chosen.
    fn extend(
        &self,
        prefix: u32,
        offered: &[&[Transition]],
        moves: &mut Vec<Move>,
        each: &mut dyn FnMut(LabelId, &[Move]),
    ) {
        let Prefix { results, next } = &self.prefixes[prefix as usize];
        results.iter().for_each(|result| each(*result, moves));
        let mut next = &next[..];
        // Both lists are sorted, so each can skip to the other's next label.
        while let Some(&(part, longer)) = next.first() {
            let steps = offered[part.component as usize];
            let steps = &steps[steps.partition_point(|step| step.label < part.label)..];
            for step in steps.iter().take_while(|step| step.label == part.label) {
                moves.push((part, step.target));
                self.extend(longer, offered, moves, each);
                moves.pop();
            }
            let least = match steps.iter().find(|step| step.label > part.label) {
                Some(step) => Part { label: step.label, ..part },
                None => Part { component: part.component + 1, label: TAU },
            };
            next = &next[next.partition_point(|(part, _)| *part < least)..];
        }
    }
}

/// Adds a vector for the `tau` steps of each component, and sorts them all. The part that is enabled most rarely comes
/// first.
fn arranged(components: &[&Component], mut vectors: Vec<Vector>) -> Vec<Vector> {
    let frequencies = components
        .iter()
        .map(|component| component.lts.all_transitions().iter().counts_by(|step| step.label.index()))
        .collect_vec();
    let rarity = |&Part { component, label }: &Part| {
        let count = frequencies[component as usize].get(&label.index()).copied().unwrap_or(0);
        (count << 20) / components[component as usize].lts.states().max(1)
    };
    let silent = |component| Vector { parts: vec![Part { component, label: TAU }], result: TAU };
    vectors.extend((0..components.len() as u32).map(silent));
    vectors.iter_mut().for_each(|vector| vector.parts.sort_by_key(rarity));
    vectors.sort_unstable_by(|one, other| one.parts.cmp(&other.parts));
    vectors
}

/// Returns the tree of the prefixes of sorted vectors.
fn tree(vectors: &[Vector]) -> Vec<Prefix> {
    let mut prefixes = vec![Prefix::default()];
    for Vector { parts, result } in vectors {
        let mut at = 0;
        for &part in parts {
            if prefixes[at].next.last().is_none_or(|(last, _)| *last != part) {
                let new = prefixes.len() as u32;
                prefixes[at].next.push((part, new));
                prefixes.push(Prefix::default());
            }
            at = prefixes[at].next[prefixes[at].next.len() - 1].1 as usize;
        }
        prefixes[at].results.push(*result);
    }
    prefixes
}
