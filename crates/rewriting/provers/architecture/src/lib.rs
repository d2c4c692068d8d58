//! The table of facts about an architecture. They hold in every instance, whether a shape or rules define it.
//!
//! For `system tree Node[top = true], many Node by child;` the table has the axioms of a tree, such as:
//!
//! ```text
//! forall x, y, z in Node: x != y & … & child(y, x) & child(z, x) => false
//! forall x, y, z in Node: x != y & … & child+(x, y) & child+(y, z) => child+(x, z)
//! forall x in Node: !(x is created as Node[top = true]) => (exists w in Node: child(w, x))
//! ```
//!
//! Nothing here knows what a tree is. `enumerate` lists the small patterns that no `sample` has, and `prove` shows that no
//! instance has them. `linear` does the same for the few patterns that make a link a line or a ring. A candidate
//! enters the table only once the certificate checker has accepted its proof. So `fact`, `cube`, `linear` and `prove` are trusted,
//! but not the choice of candidates.

mod cube;
mod deep;
mod enumerate;
mod fact;
mod linear;
mod print;
mod prove;
mod sample;

use std::collections::{BTreeMap, BTreeSet};

use log::debug;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, LinkId, Protocol, Relation};
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::structure::Signature;

pub use self::fact::{Atom, Fact, Literal, WITNESS, Witness, component_types};
pub use self::linear::Linear;
use self::prove::{Prover, Verdict};
use self::sample::Samples;

/// The work after which the table gets no further facts, in budget checks.
const MAX_WORK: u64 = 200_000;

/// The maximum number of facts. More would only distract a prover.
const MAX_FACTS: usize = 150;

/// Facts that hold in every instance of a protocol.
#[derive(Clone, Debug, Default)]
pub struct Table {
    facts: Vec<Fact>,
    linear: BTreeMap<LinkId, Linear>,
    deep_trees: Vec<RewritingTree>,
}

impl Table {
    /// Finds and proves facts about the links of `protocol`, the initial values in its rules, and the relations `left of` and
    /// `above` if `signature` has them. A large architecture may get only some of its facts.
    ///
    /// # Errors
    /// A limit of the budget other than work is reached.
    pub fn new(protocol: &Protocol, signature: &Signature, budget: &Budget) -> Result<Table, Stop> {
        let mut table = Table::default();
        match budget.bounded(MAX_WORK, |budget| table.fill(protocol, signature, budget)) {
            Ok(()) | Err(Stop::Work) => Ok(table),
            Err(stop) => Err(stop),
        }
    }

    /// Returns the facts. None follows from the others with no more components, as far as a brief test can tell.
    pub fn facts(&self) -> &[Fact] {
        &self.facts
    }

    /// Lists the facts that have no witness.
    pub fn universal_facts(&self) -> impl Iterator<Item = &Fact> {
        self.facts.iter().filter(|fact| fact.witnesses.is_empty())
    }

    /// Returns the way in which a link follows from the order of the components, if it does. The table then has only
    /// those facts about it that say so.
    pub fn linear(&self, link: LinkId) -> Option<Linear> {
        self.linear.get(&link).copied()
    }

    /// Whether some link is a line or a ring.
    pub fn has_linear_link(&self) -> bool {
        !self.linear.is_empty()
    }

    /// Returns the smallest trees, without bounds, that have each kind of short path and fork. The first few instances
    /// often lack these, and many lemmas show only there. Lines and rings need none.
    pub fn deep_trees(&self) -> &[RewritingTree] {
        &self.deep_trees
    }

    fn fill(&mut self, protocol: &Protocol, signature: &Signature, budget: &Budget) -> Result<(), Stop> {
        let mut search = Search {
            protocol,
            samples: Samples::new(protocol, budget)?,
            prover: None,
            unprovable: Vec::new(),
            budget,
        };

        let mut relations = BTreeSet::new();
        for (link, _) in protocol.architecture.links.enumerate().filter(|(_, link)| link.arity == 2) {
            if let Some((linear, facts)) = linear::classify(&mut search, link)? {
                self.linear.insert(link, linear);
                self.facts.extend(facts);
            } else {
                relations.insert(Relation::Link(link));
                relations.insert(Relation::Closure(link));
            }
        }

        if !relations.is_empty() {
            self.deep_trees = deep::trees(protocol, budget)?;
        }

        // On a line, the order says where the marked components and those of each type are.
        for relation in [TreeRelation::Left, TreeRelation::Above] {
            if signature.relations.contains(&relation)
                || relation == TreeRelation::Left && self.has_linear_link()
            {
                relations.insert(Relation::Tree(relation));
            }
        }

        // A query without a closure is harmed by facts about one, so the links need facts of their own.
        let direct = relations.iter().copied().filter(|relation| !is_transitive(*relation)).collect();
        enumerate::extend(&mut self.facts, &mut search, &direct)?;
        if direct != relations {
            enumerate::extend(&mut self.facts, &mut search, &relations)?;
        }
        Ok(())
    }
}

/// Returns the relations of the tree that the model or some `conditions` test between the user's components. Numbers are
/// compared by `left of` too, but that needs no facts.
pub fn tested_relations<'a>(
    protocol: &'a Protocol,
    conditions: impl IntoIterator<Item = &'a Expr>,
) -> Signature {
    let mut signature = Signature::default();
    let mut note = |expression: &Expr| {
        if let ExprKind::Related(Relation::Tree(relation), operands) = &expression.kind
            && operands.iter().all(|operand| protocol.is_actor(&operand.ty))
        {
            signature.relations.insert(*relation);
        }
    };
    protocol.visit(&mut note);
    conditions.into_iter().for_each(|condition| condition.visit(&mut note));
    signature
}

/// Whether a relation is a closure or `above`.
pub fn is_transitive(relation: Relation) -> bool {
    matches!(relation, Relation::Closure(_) | Relation::Tree(TreeRelation::Above))
}

/// The state of the search for facts.
struct Search<'a> {
    protocol: &'a Protocol,
    samples: Samples<'a>,
    /// The prover, once there is a candidate.
    prover: Option<Prover<'a>>,
    /// The candidates that were neither proved nor refuted.
    unprovable: Vec<Fact>,
    budget: &'a Budget,
}

/// The result for one candidate.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Decided {
    Proved,
    /// A new sample violates it.
    Refuted,
    Open,
}

impl Search<'_> {
    /// Tries to prove a candidate that holds in all samples.
    fn decide(&mut self, candidate: &Fact) -> Result<Decided, Stop> {
        if self.unprovable.contains(candidate) {
            return Ok(Decided::Open);
        }

        let prover = self.prover.get_or_insert_with(|| Prover::new(self.protocol));
        let decided = match prover.prove(candidate, self.budget)? {
            Verdict::Accepted => return Ok(Decided::Proved),
            Verdict::Suspect(tree) if self.samples.add_if_violating(&tree, candidate, self.budget)? => {
                Decided::Refuted
            }
            Verdict::Suspect(_) | Verdict::Unknown => {
                self.unprovable.push(candidate.clone());
                Decided::Open
            }
        };
        debug!("architecture: no proof of {}", candidate.text(self.protocol));
        Ok(decided)
    }
}
