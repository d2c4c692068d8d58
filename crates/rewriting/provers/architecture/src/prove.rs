//! Proves a fact on the skeleton of the architecture, and has the certificate checker accept the proof.
//!
//! "A node has one parent" becomes the cube of three distinct nodes with `child(1, 0)` and `child(2, 0)`. The direct engine
//! shows that no rewriting tree has such nodes, just as for the start cubes of a proof by clauses.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_automata::direct::Direct;
use paramcheck_rewriting_automata::outcome::{NoExplorer, Outcome};
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_certificate::check::{Rejection, check};
use paramcheck_rewriting_logic::cube::{Cube, element};
use paramcheck_rewriting_logic::formula::{self, Formula};
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_logic::theory::{Field, Meaning, Range, Sort, SortId, Theory};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_rules::tree::RewritingTree;

use crate::cube::{sort, truth, uses_of_link, uses_of_mark};
use crate::fact::{Atom, Fact, WITNESS, Witness};

/// The work of the direct engine for one fact, in budget checks.
const MAX_WORK: u64 = 20_000;

/// The result of an attempt at a proof.
pub(crate) enum Verdict {
    /// The checker has accepted a proof.
    Accepted,
    /// The instance of this tree may violate the fact.
    Suspect(RewritingTree),
    Unknown,
}

/// A theory that has only the relations of the architecture, with its skeleton.
pub(crate) struct Prover<'a> {
    protocol: &'a Protocol,
    theory: Theory,
    skeleton: Skeleton,
}

fn relation(arguments: Vec<Option<SortId>>, meaning: Meaning) -> Field {
    Field { name: String::new(), arguments, range: Range::boolean(), meaning }
}

impl<'a> Prover<'a> {
    pub(crate) fn new(protocol: &'a Protocol) -> Self {
        let system = &protocol.architecture;
        let mut fields = IndexVec::new();
        let left = fields.push(relation(vec![None; 2], Meaning::Tree(TreeRelation::Left)));
        fields.push(relation(vec![None; 2], Meaning::Tree(TreeRelation::Above)));
        for (link, _) in system.links.enumerate().filter(|(_, link)| link.arity == 2) {
            let edge = fields.push(relation(vec![None; 2], Meaning::Bound(uses_of_link(protocol, link))));
            fields.push(relation(vec![None; 2], Meaning::Closure(edge)));
        }
        for mark in 0..protocol.overrides.len() {
            fields.push(relation(vec![None], Meaning::Bound(uses_of_mark(protocol, mark))));
        }

        let theory = Theory {
            architecture: Arc::clone(system),
            sorts: system.types.iter().map(|ty| Sort { name: ty.name.clone(), order: Some(left) }).collect(),
            fields,
            left,
            initial: Formula::constant(true),
            steps: IndexVec::new(),
            parameters: Vec::new(),
            assumptions: Vec::new(),
        };
        Prover { skeleton: Skeleton::new(&theory), theory, protocol }
    }

    /// Tries to prove that no instance violates `fact`.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn prove(&mut self, fact: &Fact, budget: &Budget) -> Result<Verdict, Stop> {
        let cube = self.violation(fact);
        let error = self.skeleton.error(&self.theory, &cube);
        let system = &self.skeleton.system;

        // The skeleton has no behavior, so no invariant can help.
        let engine = Direct::within(system, budget)?;
        let outcome = budget.bounded(MAX_WORK, |budget| {
            engine.decide(&error, &InvariantChoice::only([]), &mut NoExplorer, budget)
        });
        budget.check()?;

        Ok(match outcome {
            Outcome::Proved { evidence, .. } => {
                match check(system, &error, &evidence, &budget.with_work(u64::MAX)) {
                    Ok(()) => Verdict::Accepted,
                    Err(Rejection::Stopped(stop)) => return Err(stop),
                    Err(_) => Verdict::Unknown,
                }
            }
            Outcome::PotentialCounterexample { tree, .. } => Verdict::Suspect(tree),
            Outcome::Stopped { .. } | Outcome::Unsettled | Outcome::Unsupported(_) => Verdict::Unknown,
        })
    }

    /// Returns the cube of the components that satisfy the literals of `fact`, and have none of its witnesses.
    fn violation(&mut self, fact: &Fact) -> Cube {
        let mut cube = fact.premises(self.protocol, &self.theory).expect("the theory has all relations");
        for witness in &fact.witnesses {
            cube.literals.push((self.define(witness, &fact.types), truth(false)));
        }
        cube
    }

    /// Adds a witness variable to the theory, and applies it to its anchors. These have some of the `types`.
    fn define(&mut self, witness: &Witness, types: &[TypeId]) -> formula::Atom {
        let anchors = witness.anchors();
        let mut sorts = anchors.iter().map(|anchor| sort(types[*anchor])).collect_vec();
        let arguments = sorts.iter().copied().map(Some).collect();
        sorts.push(sort(witness.ty));

        // In the definition, the anchors come first, and the witness last.
        let position = |component: usize| match component {
            WITNESS => anchors.len(),
            _ => anchors.binary_search(&component).expect("it is an anchor"),
        };
        let literals =
            witness.atoms.iter().map(|atom| (self.atom(atom.renamed(position)), truth(true))).collect();
        let field =
            self.theory.fields.push(relation(arguments, Meaning::Witness(vec![Cube { sorts, literals }])));
        formula::Atom::new(field, anchors.iter().copied().map(element))
    }

    fn atom(&self, atom: Atom) -> formula::Atom {
        atom.in_theory(self.protocol, &self.theory).expect("the theory has all relations")
    }
}
