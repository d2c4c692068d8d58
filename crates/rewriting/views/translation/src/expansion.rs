//! The finite-state expansion of a protocol: an equivalent plain [`System`], whose local states are the valuations of each
//! component's variables. The engines for all sizes work on it, so it is part of the trusted base of their proofs.
//!
//! 1. `cone` selects the variables, and `layout` assigns each to a component type. One hidden component holds the
//!    shared ones. The expansion for a safety property has it only if it is needed.
//! 2. `cases` splits a step or an error condition into *cases*, in each of which the participants move
//!    independently. It does so by running the evaluator of `evaluate` once for each sequence of choices.
//! 3. `rules` turns each case of a step into ports and interactions.
//! 4. `errors` turns the cases of an error condition into counts and patterns.
//! 5. `live` does the same for a liveness property, and carries the fairness assumptions over.
//!
//! `projection` lets an expansion omit variables that steps read, and `start` omits initial conditions.
//! If the steps have no guards or assignments, there
//! is nothing to multiply out, and `trivial` copies them.
//!
//! `docs/internals/expansion.md` describes the construction and the finite fragment, for which it exists.

mod cases;
mod cone;
mod encoding;
mod errors;
mod evaluate;
mod layout;
mod live;
mod projection;
mod rules;
mod start;
mod trivial;
pub mod valuations;

use cases::Splitter;
use cone::Cone;
pub(crate) use encoding::{Encoding, View, originals};
use layout::Layout;
pub use live::LiveExpansion;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeNode};
use rules::Builder;
pub use trivial::{TrivialExpansion, load};
use valuations::Valuations;

use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::model::{Expr, Protocol, Reads};

/// The variables that an expansion keeps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Variables {
    /// All variables. Such an expansion is for exports, and keeps all initial conditions too.
    All,
    /// The cone of influence: those on which a guard, a fault, an `init` condition or a goal depends.
    Cone,
    /// The states, and the variables that a goal reads. For [`SafetyGoal::Fault`], this is the cone of influence.
    Control,
}

/// The reason why a protocol has no expansion.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoExpansion {
    /// The protocol is not in the finite fragment. The text is a clause that names the construct.
    #[error("{0}")]
    Unsupported(String),
    /// The expansion exceeds a size limit. The text is a noun phrase.
    #[error("the expansion of the variables has {0}")]
    TooLarge(String),
    /// The budget is exhausted.
    #[error("{0}")]
    Stopped(Stop),
}

impl From<Stop> for NoExpansion {
    fn from(stop: Stop) -> Self {
        NoExpansion::Stopped(stop)
    }
}

/// The expansion of a protocol.
#[derive(Clone, Debug)]
pub struct Expansion {
    /// The system, with one error condition per goal. Its instances may have a hidden component in addition to those of
    /// the protocol. The protocol's types, predicates and rules keep their ids.
    pub system: System,
    /// Whether it omits a variable of the cone of influence. If not, [`Variables::Control`] and [`Variables::Cone`] give
    /// the same expansion.
    pub is_coarse: bool,
    /// Whether an instance reaches an error condition only if the protocol's instance reaches its goal. The converse
    /// always holds.
    pub is_exact: bool,
    /// The condition for a state to be one of the protocol's. The other states precede the step that establishes
    /// the `init` conditions and the initial references.
    pub started: ErrorFormula,
    /// The meaning of the local states, unless the system has exactly the declared states and ports.
    pub valuations: Option<Valuations>,
    pub(crate) encoding: Encoding,
}

impl Expansion {
    /// Builds the expansion for these goals, each with its name. The result depends on nothing else, so a certificate
    /// can be checked against an expansion that is built again.
    ///
    /// # Errors
    /// The protocol or a goal is not in the finite fragment, the expansion is too large, or the budget is exhausted.
    pub fn new(
        protocol: &Protocol,
        goals: &[(&str, SafetyGoal<'_>)],
        variables: Variables,
        budget: &Budget,
    ) -> Result<Expansion, NoExpansion> {
        match Expansion::with_all_conditions(protocol, goals, variables, budget) {
            Err(reason) if variables != Variables::All => {
                let weakened = start::weakened(protocol, reason, budget)?;
                let expansion = Expansion::with_all_conditions(&weakened, goals, variables, budget)?;
                Ok(Expansion { is_exact: false, ..expansion })
            }
            result => result,
        }
    }

    fn with_all_conditions(
        protocol: &Protocol,
        goals: &[(&str, SafetyGoal<'_>)],
        variables: Variables,
        budget: &Budget,
    ) -> Result<Expansion, NoExpansion> {
        let conditions: Vec<&Expr> = (goals.iter())
            .filter_map(
                |(_, goal)| if let SafetyGoal::Condition(condition) = goal { Some(*condition) } else { None },
            )
            .collect();
        let has_fault = conditions.len() < goals.len();
        let has_deadlock =
            conditions.iter().any(|condition| condition.contains(&|part| part.kind.reads() == Reads::Guards));

        // An unknown value hides the faults that depend on it.
        let mut cone = Cone::new(protocol, &conditions, (variables, &[]), budget)?;
        let omissible = projection::candidates(&cone.protocol, &cone.kept, &conditions);
        let is_coarse = variables == Variables::Control && !has_fault && !omissible.is_empty();
        if is_coarse {
            cone = Cone::new(protocol, &conditions, (variables, &omissible), budget)?;
        }

        // A step that changes nothing can only prevent a deadlock.
        let layout = Layout::new(&cone, &conditions)?;
        let mut splitter = Splitter::new(&layout, budget)?;
        let mut behavior = splitter.behavior(has_deadlock)?;
        if !has_deadlock && variables != Variables::All {
            for cases in &mut behavior.actions {
                cases.regular.retain(|case| !case.is_stuttering());
            }
        }

        let mut builder = Builder::new(splitter, &behavior)?;
        for &(name, goal) in goals {
            let formula = builder.error(goal, &behavior)?;
            builder.system.errors.push(NamedError { name: name.to_owned(), formula });
        }

        Ok(Expansion {
            encoding: Encoding::new(&builder.splitter),
            valuations: Valuations::new(&builder),
            started: builder.started(&behavior),
            is_coarse,
            is_exact: builder.is_exact && !is_coarse && !protocol.has_value_sorts(),
            system: builder.into_smallest_system(),
        })
    }

    /// Returns the instance of the protocol's architecture that corresponds to an instance of the expansion.
    pub fn project(protocol: &Protocol, tree: &RewritingTree) -> RewritingTree {
        let system = &protocol.architecture;
        let added = usize::from(system.rules.get(tree.nodes[0].rule).is_none());
        let nodes = tree.nodes[added..].iter().map(|node| first_start(system, node, |child| child - added));
        RewritingTree::new(nodes.collect())
    }

    /// Returns the instance of the expansion `system` that corresponds to an instance of the protocol's architecture. Each
    /// component starts in the first of its initial states.
    pub fn lift(system: &System, tree: &RewritingTree) -> RewritingTree {
        let mut nodes = Vec::new();
        if system.rules[tree.nodes[0].rule].head != system.root {
            let rule = system.predicates[system.root].rules[0];
            let root = TreeNode { rule, initial: Vec::new(), children: vec![1] };
            nodes.push(first_start(system, &root, |child| child));
        }

        let added = nodes.len();
        nodes.extend(tree.nodes.iter().map(|node| first_start(system, node, |child| child + added)));
        RewritingTree::new(nodes)
    }
}

/// Returns a node of `system` with the rule of `node`, with renumbered children and the first initial states.
fn first_start(system: &System, node: &TreeNode, renumber: impl Fn(usize) -> usize) -> TreeNode {
    TreeNode {
        rule: node.rule,
        initial: system.rules[node.rule].instance_atoms().map(|atom| atom.initial[0]).collect(),
        children: node.children.iter().copied().map(renumber).collect(),
    }
}
