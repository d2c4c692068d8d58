//! The resolved process model: terms, labels, constants and properties, which refer to each other by id.
//!
//! Only [`lower`](super::lower) creates a [`System`], and it guarantees that the system is well-formed:
//!
//! - Every id is valid.
//! - Every cycle of constants is guarded and in tail position.
//! - The operands of a term precede it in the arena.
//! - Terms are hash-consed, so two terms are structurally equal if and only if their ids are equal.
//!
//! The depth of a term is unbounded: a prefix may be a million actions long, and chains of constants unfold
//! to deep terms too. Traverse terms without recursion, either in the order of their ids or with an explicit
//! stack.

use std::collections::BTreeMap;

use paramcheck_base::index::{Idx, IndexVec};
pub use paramcheck_reference::LabelId;
use paramcheck_text::source::Span;

use crate::syntax::Language;

paramcheck_base::define_index! {
    /// The id of a term.
    pub struct TermId;
    /// The id of a constant.
    pub struct ConstantId;
    /// The id of a synchronization algebra.
    pub struct SynchronizationId;
    /// The id of a set of restricted labels.
    pub struct RestrictionId;
    /// The id of a relabeling.
    pub struct RelabelingId;
    /// The id of a peer of a choreography.
    pub struct PeerId;
}

/// Returns the invisible action, which is the first label of every system.
pub fn tau() -> LabelId {
    LabelId::new(0)
}

/// A resolved, well-formed process model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct System {
    /// The source language.
    pub language: Language,
    /// All labels; the first is `tau`.
    pub labels: IndexVec<LabelId, Label>,
    /// The peers, in the order in which they first act; empty for CCS.
    pub peers: IndexVec<PeerId, Peer>,
    /// All terms; the first is [`Term::Nil`].
    pub terms: IndexVec<TermId, Term>,
    /// All constants, in source order. The projections of a choreography do not refer to any.
    pub constants: IndexVec<ConstantId, Constant>,
    /// All synchronization algebras.
    pub synchronizations: IndexVec<SynchronizationId, Synchronization>,
    /// The labels that each restriction forbids, both actions and co-actions, in ascending order.
    pub restrictions: IndexVec<RestrictionId, Vec<LabelId>>,
    /// The labels that each relabeling changes, both actions and co-actions, with their images. `tau` never
    /// changes.
    pub relabelings: IndexVec<RelabelingId, BTreeMap<LabelId, LabelId>>,
    /// The term of the whole system. For a choreography, it is the parallel composition of the peers.
    pub root: TermId,
    /// The properties, in source order.
    pub checks: Vec<Check>,
    /// The properties that compare two processes, in source order.
    pub comparisons: Vec<Comparison>,
    /// The Hennessy-Milner properties, in source order.
    pub satisfactions: Vec<Satisfaction>,
}

/// The property that a process satisfies a Hennessy-Milner formula.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Satisfaction {
    /// The name, which is unique among all properties.
    pub name: String,
    /// The span of the name.
    pub span: Span,
    /// The property in source syntax.
    pub text: String,
    /// The process.
    pub process: System,
    /// The formula, over the labels of the process.
    pub formula: paramcheck_reference::modal::Formula,
    /// Whether the formula is true only because it names actions that neither this process nor another can perform.
    pub is_vacuous: bool,
}

/// A property that relates two processes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The name, which is unique among all properties.
    pub name: String,
    /// The span of the name.
    pub span: Span,
    /// The required relation.
    pub relation: paramcheck_reference::relation::Relation,
    /// The two processes in source syntax.
    pub texts: [String; 2],
    /// The two processes. A choreography stands for its own behavior, and only `system` for that of the peers.
    pub sides: [System; 2],
}

/// The label of a step.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Label {
    /// The invisible action.
    Tau,
    /// A CCS action or co-action.
    Action {
        /// The name of the action.
        name: String,
        /// Whether this is the co-action `'name`.
        is_co: bool,
    },
    /// A local action, `name@peer`.
    Local {
        /// The name of the action.
        name: String,
        /// The peer that performs the action.
        peer: PeerId,
    },
    /// A communication, `name@[first,second]`.
    Communication {
        /// The name of the action.
        name: String,
        /// Two distinct peers, in the order of the label's first occurrence. No other label has the same name
        /// and the same set of peers.
        peers: [PeerId; 2],
    },
}

/// A peer of a choreography.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peer {
    /// The name of the peer.
    pub name: String,
    /// The behavior of the peer: the natural projection of the choreography.
    pub projection: TermId,
}

/// A process constant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Constant {
    /// The name of the constant.
    pub(crate) name: String,
    /// The process that the constant denotes.
    pub body: TermId,
}

/// A process term. Tables 1 and 2 of Di Stefano, De Nicola and Inverso (TOSEM 2022) define its semantics,
/// except for `;` and choreographies, which are defined in `semantics`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Term {
    /// `0`, the terminated process.
    Nil,
    /// `a.P`. An action of a choreography, such as `a@x`, is a prefix of [`Term::Nil`].
    Prefix(LabelId, TermId),
    /// A reference to a constant.
    Constant(ConstantId),
    /// `P; Q`. Longer sequences associate to the right: `P; Q; R` is `P; (Q; R)`.
    Sequence(TermId, TermId),
    /// `P + Q` in CCS, resolved by the first step of an operand.
    Choice(Vec<TermId>),
    /// `P + Q` in a choreography, resolved by a separate `tau` step.
    InternalChoice(Vec<TermId>),
    /// `*(P)` in a choreography, which takes a `tau` step either to termination or to `P; *(P)`.
    Loop(TermId),
    /// A parallel composition.
    Parallel(SynchronizationId, Vec<TermId>),
    /// `P \ {…}`
    Restrict(TermId, RestrictionId),
    /// `P[…]`
    Relabel(TermId, RelabelingId),
}

impl Term {
    /// Returns the operands of the term, in source order. The body of a constant is not an operand.
    pub(crate) fn parts(&self) -> impl DoubleEndedIterator<Item = TermId> + '_ {
        let (two, many): ([Option<TermId>; 2], &[TermId]) = match self {
            Term::Nil | Term::Constant(_) => ([None, None], &[]),
            Term::Prefix(_, part) | Term::Loop(part) | Term::Restrict(part, _) | Term::Relabel(part, _) => {
                ([Some(*part), None], &[])
            }
            Term::Sequence(first, second) => ([Some(*first), Some(*second)], &[]),
            Term::Choice(parts) | Term::InternalChoice(parts) | Term::Parallel(_, parts) => {
                ([None, None], parts)
            }
        };
        two.into_iter().flatten().chain(many.iter().copied())
    }
}

/// A synchronization algebra, which determines the steps that operands take together and the labels of these
/// joint steps.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Synchronization {
    /// `|`: an operand may take any step alone, and `a` and `'a` of two different operands may synchronize to
    /// `tau`.
    Ccs,
    /// `|[L]|`: all operands take a label in L together, and the joint step keeps the label. Other steps
    /// interleave. L is in ascending order.
    Hoare(Vec<LabelId>),
    /// The composition of the peers of a choreography, with one operand per peer in the order of their ids.
    /// The two peers of a communication take it together, and the joint step keeps the label. Other steps
    /// interleave.
    Rendezvous,
}

/// A property of a system, declared by `check`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Check {
    /// The name, which is unique in the system.
    pub name: String,
    /// The requirement to verify.
    pub goal: Goal,
    /// The span of the name, or of the whole item if it has no name.
    pub span: Span,
}

/// The requirement that a property states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Goal {
    /// Every reachable state has a step or is terminated.
    NoDeadlock,
    /// The formula holds in every reachable state.
    Always(Formula),
    /// The formula holds in some state of every maximal run, possibly the initial state.
    Eventually(Formula),
    /// Every maximal run satisfies the LTL formula. The last state of a finite run repeats forever.
    Ltl(Formula),
}

impl Goal {
    /// Returns the formula, unless the goal is built in.
    pub(crate) fn formula(&self) -> Option<&Formula> {
        match self {
            Goal::NoDeadlock => None,
            Goal::Always(formula) | Goal::Eventually(formula) | Goal::Ltl(formula) => Some(formula),
        }
    }

    /// Whether the goal is met by every system in which the actions that pass `is_impossible` never occur.
    pub(crate) fn is_trivial_without(&self, is_impossible: impl Fn(&[LabelId]) -> bool) -> bool {
        let constant = |atom: &Atom| atom.labels().is_some_and(&is_impossible).then_some(false);
        self.formula().is_some_and(|formula| formula.is_trivial_given(&constant))
    }
}

/// An atom of a temporal formula, evaluated at one position of a run. Label sets are sorted and never empty.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Atom {
    /// The previous step had one of these labels. False at the first position.
    Did(Vec<LabelId>),
    /// A step with one of these labels is enabled.
    Can(Vec<LabelId>),
    /// The state is terminated.
    Terminated,
    /// The next step has one of these labels.
    Takes(Vec<LabelId>),
    /// There is a next step.
    TakesAny,
}

impl Atom {
    /// Returns the labels of the action that the atom names, if any.
    pub(crate) fn labels(&self) -> Option<&[LabelId]> {
        match self {
            Atom::Did(labels) | Atom::Can(labels) | Atom::Takes(labels) => Some(labels),
            Atom::Terminated | Atom::TakesAny => None,
        }
    }
}

/// A formula, whose depth is bounded by the parser. The formula of `always` or `eventually` is a *condition*:
/// it contains only `!`, `&`, `|` and the atoms `did`, `can` and `terminated`.
pub type Formula = paramcheck_temporal::formula::Formula<Atom>;

impl System {
    /// Maps each label to its complement, if the system has such a label.
    pub(crate) fn complements(&self) -> IndexVec<LabelId, Option<LabelId>> {
        let ids: BTreeMap<&Label, LabelId> = self.labels.enumerate().map(|(id, label)| (label, id)).collect();
        let complement = |label: &Label| match label {
            Label::Action { name, is_co } => {
                ids.get(&Label::Action { name: name.clone(), is_co: !is_co }).copied()
            }
            _ => None,
        };
        self.labels.iter().map(complement).collect()
    }

    /// Returns the property called `name`.
    pub fn check_named(&self, name: &str) -> Option<&Check> {
        self.checks.iter().find(|check| check.name == name)
    }
}

/// Computes, for each term, whether it is terminated before taking any step.
///
/// `0` is terminated. A sequence, CCS choice or parallel composition is terminated if all its operands are. A
/// restriction, relabeling or constant is terminated if its body is. This is a least fixpoint, so a constant
/// that only refers to itself is not terminated. It takes linear time, because a term is processed only once
/// its last operand is known to be terminated.
pub fn terminated(
    terms: &IndexVec<TermId, Term>,
    constants: &IndexVec<ConstantId, Constant>,
) -> IndexVec<TermId, bool> {
    let mut waiting: Vec<Vec<TermId>> = vec![Vec::new(); terms.len()];
    let mut missing: Vec<usize> = vec![0; terms.len()];
    let mut ready = Vec::new();
    for (id, term) in terms.enumerate() {
        let needs: Vec<TermId> = match term {
            Term::Prefix(..) | Term::InternalChoice(_) | Term::Loop(_) => continue,
            Term::Constant(constant) => vec![constants[*constant].body],
            _ => term.parts().collect(),
        };
        missing[id.index()] = needs.len();
        if needs.is_empty() {
            ready.push(id);
        }
        for need in needs {
            waiting[need.index()].push(id);
        }
    }
    let mut is_terminated: IndexVec<TermId, bool> = terms.iter().map(|_| false).collect();
    while let Some(id) = ready.pop() {
        is_terminated[id] = true;
        for waiter in std::mem::take(&mut waiting[id.index()]) {
            missing[waiter.index()] -= 1;
            if missing[waiter.index()] == 0 {
                ready.push(waiter);
            }
        }
    }
    is_terminated
}
