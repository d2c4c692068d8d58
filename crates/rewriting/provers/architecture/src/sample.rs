//! Small instances, reduced to the relations between their components. They only suggest facts.

use fixedbitset::FixedBitSet;
use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::model::{Protocol, Relation};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeNode};
use paramcheck_rewriting_unfolding::enumerate::{Grammar, small_instances};
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_rewriting_unfolding::structure::{Relations, Signature};
use paramcheck_rewriting_unfolding::unfold::try_unfold;

use crate::fact::{Atom, Fact, WITNESS, Witness};

/// The number of sizes that are sampled from the smallest on, and of the instances of each.
const SIZES: usize = 3;
const TREES: usize = 4;

/// The number of instances that are drawn at random, and the number of components of each type that they have.
const DRAWN: usize = 4;
const DRAWN_COUNT: usize = 5;

/// The maximum number of the user's components in a sample, and of its transitions.
const MAX_COMPONENTS: usize = 24;
const MAX_TRANSITIONS: usize = 10_000;

/// One instance. A component is its position in the net.
pub(crate) struct Sample {
    types: Vec<TypeId>,
    /// The position of each component's brackets among the overrides, if it has any.
    marks: Vec<Option<usize>>,
    /// For each relation, the successors of each component.
    relations: Vec<(Relation, Vec<FixedBitSet>)>,
}

/// The instances so far.
pub(crate) struct Samples<'a> {
    protocol: &'a Protocol,
    pub(crate) all: Vec<Sample>,
}

impl<'a> Samples<'a> {
    /// Samples the smallest instances, and a few larger ones.
    pub(crate) fn new(protocol: &'a Protocol, budget: &Budget) -> Result<Self, Stop> {
        let system = &*protocol.architecture;
        let written = system.without_bounds();
        let mut trees = Vec::new();
        for of_size in small_instances(&written, 0, budget).take(SIZES) {
            trees.extend(of_size?.1.take(TREES));
        }
        if let Some(grammar) = Grammar::new(written.as_ref().clone()) {
            let mut wanted = grammar.least().to_vec();
            for ty in grammar.growing_types() {
                wanted[ty] = wanted[ty].max(DRAWN_COUNT);
            }
            let random = &mut Random::new(0);
            trees.extend((0..DRAWN).map(|_| grammar.draw(&wanted, random)));
        }

        let mut all = Vec::new();
        for tree in trees.into_iter().unique() {
            all.extend(Sample::new(protocol, &system.with_bounds(tree, &system.bounds_from(0)), budget)?);
        }
        Ok(Samples { protocol, all })
    }

    /// Adds the instance of a tree of the skeleton if it violates `fact`, and returns whether it does.
    pub(crate) fn add_if_violating(
        &mut self,
        tree: &RewritingTree,
        fact: &Fact,
        budget: &Budget,
    ) -> Result<bool, Stop> {
        // The skeleton has the same rules, but other states.
        let mut tree = tree.clone();
        for TreeNode { rule, initial, .. } in &mut tree.nodes {
            *initial = self.protocol.architecture.rules[*rule]
                .instance_atoms()
                .map(|atom| atom.initial[0])
                .collect();
        }

        let violating = Sample::new(self.protocol, &tree, budget)?.filter(|sample| sample.violates(fact));
        let is_violating = violating.is_some();
        self.all.extend(violating);
        Ok(is_violating)
    }

    /// Whether no sample violates `fact`.
    pub(crate) fn satisfy(&self, fact: &Fact) -> bool {
        !self.all.iter().any(|sample| sample.violates(fact))
    }

    /// Whether the relation joins a component of the first type to one of the second in some sample.
    pub(crate) fn joins(&self, relation: Relation, from: TypeId, to: TypeId) -> bool {
        let literals = vec![Atom::Related(relation, 0, 1).is(true)];
        !self.satisfy(&Fact { types: vec![from, to], literals, witnesses: Vec::new() })
    }

    /// Whether two relations have the same pairs in all samples.
    pub(crate) fn agree(&self, first: Relation, second: Relation) -> bool {
        self.all.iter().all(|sample| sample.successors(first) == sample.successors(second))
    }
}

impl Sample {
    /// Returns `None` if the instance is too large.
    fn new(protocol: &Protocol, tree: &RewritingTree, budget: &Budget) -> Result<Option<Sample>, Stop> {
        let system = &*protocol.architecture;
        let net = match try_unfold(system, tree, MAX_TRANSITIONS, budget) {
            Ok(net) if system.strip_bounds(tree).size() <= MAX_COMPONENTS => net,
            _ => return budget.check().map(|()| None),
        };
        let types = net.components().iter().map(|component| component.component_type).collect_vec();
        let count = types.len();
        let users = (0..count).filter(|component| !system.is_bounded(types[*component])).collect_vec();
        let bindings = net.bindings(system);
        let nodes = || tree.nodes.iter().map(|node| node.rule).zip_eq(&bindings);

        let mut marks = vec![None; count];
        for (mark, brackets) in protocol.overrides.iter().enumerate() {
            for ((rule, bound), (marking, created)) in nodes().cartesian_product(&brackets.atoms) {
                if rule == *marking {
                    marks[bound[*created].index()] = Some(mark);
                }
            }
        }

        let mut relations = Vec::new();
        let empty = vec![FixedBitSet::with_capacity(count); count];
        let of_tree = [TreeRelation::Left, TreeRelation::Above];
        let positions =
            Relations::new(system, &net, &Signature { relations: of_tree.into(), ..Signature::default() });
        for relation in of_tree {
            let mut successors = empty.clone();
            for (&from, &to) in users.iter().cartesian_product(&users) {
                successors[from]
                    .set(to, positions.holds(ComponentId::new(from), relation, ComponentId::new(to)));
            }
            relations.push((Relation::Tree(relation), successors));
        }

        for (link, _) in system.links.enumerate().filter(|(_, link)| link.arity == 2) {
            let mut edges = empty.clone();
            for (rule, bound) in nodes() {
                for ends in system.rules[rule].applications(link) {
                    edges[bound[ends[0]].index()].insert(bound[ends[1]].index());
                }
            }
            let mut paths = empty.clone();
            for &from in &users {
                paths[from].extend(reachable(edges[from].ones(), |next| edges[next].ones()));
            }
            relations.extend([(Relation::Link(link), edges), (Relation::Closure(link), paths)]);
        }
        Ok(Some(Sample { types, marks, relations }))
    }

    fn successors(&self, relation: Relation) -> &[FixedBitSet] {
        &self.relations.iter().find(|(known, _)| *known == relation).expect("a sample has all relations").1
    }

    fn of_type(&self, ty: TypeId) -> impl Iterator<Item = usize> + Clone {
        self.types.iter().positions(move |own| *own == ty)
    }

    /// Lists the tuples of distinct components that have these types.
    pub(crate) fn tuples(&self, types: &[TypeId]) -> impl Iterator<Item = Vec<usize>> {
        let tuples = types.iter().map(|ty| self.of_type(*ty)).multi_cartesian_product();
        tuples.filter(|tuple| tuple.iter().array_combinations().all(|[first, second]| first != second))
    }

    /// Whether an atom holds, if its positions refer to `tuple`.
    pub(crate) fn holds(&self, atom: Atom, tuple: &[usize]) -> bool {
        self.has(atom.renamed(|position| tuple[position]))
    }

    /// Whether an atom holds, whose positions are components.
    fn has(&self, atom: Atom) -> bool {
        match atom {
            Atom::Related(relation, from, to) => self.successors(relation)[from].contains(to),
            Atom::Marked { mark, component } => self.marks[component] == Some(mark),
        }
    }

    /// Whether a witness exists, if the other positions refer to `tuple`.
    pub(crate) fn has_witness(&self, witness: &Witness, tuple: &[usize]) -> bool {
        let anchors = witness.anchors();
        self.of_type(witness.ty).any(|candidate| {
            let component = |position: usize| if position == WITNESS { candidate } else { tuple[position] };
            anchors.iter().all(|anchor| tuple[*anchor] != candidate)
                && witness.atoms.iter().all(|atom| self.has(atom.renamed(component)))
        })
    }

    fn violates(&self, fact: &Fact) -> bool {
        self.tuples(&fact.types).any(|tuple| {
            fact.literals.iter().all(|literal| self.holds(literal.atom, &tuple) == literal.holds)
                && !fact.witnesses.iter().any(|witness| self.has_witness(witness, &tuple))
        })
    }
}
