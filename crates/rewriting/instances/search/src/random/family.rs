//! The instances of a model, by their approximate sizes and their bounds.

use itertools::{Itertools, izip};
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::instance::{Instance, Representation};
use paramcheck_rewriting_rules::bounds::{DEFAULT_BOUND, Population};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::enumerate::Grammar;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::try_unfold;

use crate::sizes::{Counts, counts_of, is_admitted, least_instance};
use crate::subject::Subject;

/// The maximum number of transitions of an instance for random runs.
const MAX_TRANSITIONS: usize = 100_000;

/// The budget checks after which laying out an instance is given up. It checks once for each component and party.
const MAX_LAYOUT_CHECKS: u64 = 20_000;

/// The nodes of a tree that are drawn and unfolded, and the slots and interactions that are laid out, in the time of one
/// budget check of the interpreter.
const NODES_PER_CHECK: usize = 100;
const SLOTS_PER_CHECK: usize = 400;

/// The instances of a model.
pub struct Family<'a> {
    /// The model.
    pub subject: Subject<'a>,
    grammar: Grammar,
    /// The numbers of the user's components in the least instance that the assumptions allow.
    pub least_counts: Counts,
    /// The least bounds that the types and the assumptions allow.
    pub(crate) least_bounds: Vec<usize>,
    /// The positions of the types whose number is not fixed.
    pub growing: Vec<usize>,
}

impl<'a> Family<'a> {
    /// Returns `None` if even the least instance is too large to be built.
    pub fn new(subject: Subject<'a>) -> Option<Self> {
        let system = subject.architecture();
        let grammar = Grammar::new(system.without_bounds().into_owned())?;

        let mut least_counts = grammar.least().to_vec();
        let mut least_bounds = system.bounds_from(0);
        if subject.protocol.parameters.conditions > 0 {
            let least = least_instance(subject.protocol)?;
            least_counts = counts_of(system, &least)[..least_counts.len()].to_vec();
            least_bounds = system.bounds(&least);
        }
        Some(Family { subject, growing: grammar.growing_types(), grammar, least_counts, least_bounds })
    }

    /// Draws the user's components, about as many as `counts` has.
    pub fn components(&self, counts: &[usize], random: &mut Random) -> RewritingTree {
        self.grammar.draw(counts, random)
    }

    /// Returns the numbers of the user's components in `tree`.
    pub(crate) fn counts(&self, tree: &RewritingTree) -> Counts {
        let mut counts = counts_of(self.subject.architecture(), tree);
        counts.truncate(self.least_counts.len());
        counts
    }

    /// Adds values to some `components`. The `wanted` bounds are raised to the initial values, and lowered to what the types
    /// allow. Returns `None` if the assumptions exclude the result.
    pub fn with_bounds(&self, components: RewritingTree, wanted: &[usize]) -> Option<RewritingTree> {
        let system = self.subject.architecture();
        let starts = system.start_bounds(Population::Of(&components));
        let raised = izip!(wanted, &self.least_bounds, starts)
            .map(|(wanted, least, start)| start.max(*wanted).max(*least));

        let tree = system.with_bounds(components, &system.capped(raised));
        is_admitted(self.subject.protocol, &counts_of(system, &tree)).then_some(tree)
    }

    /// Returns the instances in which deep bugs tend to show. The higher the `level`, the less work they deserve.
    ///
    /// Level 0 has three components of one type, the fewest of the others, and numbers up to 2. Level 1 has the same with
    /// numbers up to 3, and the smaller instances with two components. Further levels raise the numbers and the sizes.
    pub fn telling(&self, level: usize, random: &mut Random) -> Vec<RewritingTree> {
        let raised = |types: &[usize], count: usize, base: &[usize]| {
            let mut counts = base.to_vec();
            types.iter().for_each(|ty| counts[*ty] = count.max(counts[*ty]));
            counts
        };
        let each_raised = |count: usize, base: &[usize]| {
            self.growing.iter().map(|ty| raised(&[*ty], count, base)).collect_vec()
        };

        let mut trees = Vec::new();
        for counts in each_raised(3 + level / 3, &self.least_counts) {
            trees.extend(self.with_numbers(&counts, level, random));
        }

        // Without a type that grows, there is nothing else for the first level.
        let earlier = if self.growing.is_empty() { Some(level) } else { level.checked_sub(1) };
        if let Some(earlier) = earlier {
            let few = 2 + earlier / 3;
            let balanced = raised(&self.growing, few, &self.least_counts);
            let mut all_counts = each_raised(few, &self.least_counts);
            if earlier % 3 > 0 {
                all_counts.extend(each_raised(few + 1, &balanced));
            }
            for counts in all_counts.into_iter().chain([balanced]) {
                trees.extend(self.with_numbers(&counts, earlier, random));
            }
        }
        trees.into_iter().unique().collect()
    }

    /// Draws an instance with about these `counts`, and with the numbers of a `level`. If the model has greater constants,
    /// a second one leaves room beyond them.
    fn with_numbers(&self, counts: &[usize], level: usize, random: &mut Random) -> Vec<RewritingTree> {
        let system = self.subject.architecture();
        let components = self.components(counts, random);
        let defaults = system.default_bounds(Population::Of(&components));

        // Each size begins with small numbers again, or the two together would soon be out of reach.
        let extra =
            if self.growing.is_empty() { level } else { level % 3 + (level / 3 + 1).ilog2() as usize };

        let mut small = Vec::new();
        let mut wide = Vec::new();
        for (bounded, default) in system.bounded.iter().zip_eq(defaults) {
            let bound = if bounded.is_numeric() { 2 + extra } else { 2 + extra / 2 };
            let bound = bound.min(bounded.max_searched.max(2));
            let has_constants = bounded.scale >= 2 || bounded.reach > 0 || default > DEFAULT_BOUND;
            let room = ((bounded.scale + 1) * (1 + extra)).min(bounded.max_searched).max(bounded.reach);
            small.push(bound);
            wide.push(if has_constants { room.max(default).max(bound) } else { bound });
        }
        [small, wide].iter().filter_map(|bounds| self.with_bounds(components.clone(), bounds)).collect()
    }

    /// Builds the net of `tree`, unless it is too large or the budget is exhausted.
    pub(crate) fn unfold(&self, tree: &RewritingTree, budget: &Budget) -> Option<Net> {
        budget.spend((tree.nodes.len() / NODES_PER_CHECK) as u64).ok()?;
        try_unfold(self.subject.architecture(), tree, MAX_TRANSITIONS, budget).ok()
    }
}

/// Returns the representation in which random runs are fastest.
pub fn representation(subject: Subject<'_>) -> Representation {
    if subject.can_intern() { Representation::interned() } else { Representation::Flat }
}

/// Lays out the instance of `net`, unless it is too large or the budget is exhausted.
pub(crate) fn lay_out<'a>(
    subject: Subject<'a>,
    net: &'a Net,
    representation: Representation,
    budget: &Budget,
) -> Option<Instance<'a>> {
    let instance = subject.represented(net, Some(representation), &budget.with_work(MAX_LAYOUT_CHECKS));

    let size = match &instance {
        Ok(instance) => instance.slots.len() + instance.interactions.len(),
        Err(_) => MAX_LAYOUT_CHECKS as usize,
    };
    budget.spend((size / SLOTS_PER_CHECK) as u64).ok()?;
    instance.ok()
}
