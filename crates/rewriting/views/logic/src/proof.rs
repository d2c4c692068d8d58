//! The contents of a proof by clauses. A *clause* says that no reachable state is in some cube.

use crate::cube::Cube;
use crate::formula::{Atom, Formula, Name};
use crate::least::Least;
use crate::links::Focus;
use crate::theory::{FieldId, StepId};
use crate::threshold::Pigeonhole;

/// A proof that no reachable state is in a goal.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Proof {
    /// The cubes of the clauses. Together, the clauses are an inductive invariant.
    pub clauses: Vec<Cube>,
    /// The cubes that contain no initial state. Each needs a proof by the direct engine.
    pub starts: Vec<Cube>,
    /// The cubes that contain no reachable error state. Each may rely on the earlier ones.
    pub splits: Vec<Split>,
    /// The lemmas that exclude the goal, if the clauses and the splits do not.
    pub induction: Option<Induction>,
}

/// Lemmas that are inductive together, given the clauses, and that exclude a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Induction {
    /// The lemmas.
    pub lemmas: Vec<Lemma>,
    /// A refutation of each case of the goal.
    pub error: Vec<Refutation>,
}

/// A formula that holds in every reachable state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lemma {
    /// The formula, in normal form.
    pub formula: Formula,
    /// Its origin, for explanations.
    pub provenance: Provenance,
    /// Its proof.
    pub justification: Justification,
}

/// The proof of a [`Lemma`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Justification {
    /// It is inductive, given all lemmas.
    Inductive {
        /// The refutation of an initial state that violates it.
        start: Refutation,
        /// A refutation for each step that affects it.
        steps: Vec<Refutation>,
    },
    /// The refutation of a state that violates it, but satisfies the earlier lemmas.
    Derived(Refutation),
}

/// The origin of a [`Lemma`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Provenance {
    /// It is a part of the property at this position.
    Property(usize),
    /// It was inferred, and excludes this cube.
    Clause(Cube),
    /// It excludes the deadlocks in which this set has a least member, and those of the enclosing cases are empty.
    LeastMember(Box<Least>),
    /// It excludes the deadlocks in which these sets are all empty.
    NoMember,
}

/// Inferences whose results contradict an [obligation](super::obligation::Obligation).
///
/// *Quantifiers* are numbered in the order in which they appear outside other quantifiers: in the obligation, and then
/// in each result. A target counts as one. *Constants* are the step's parameters, and then the witnesses.
pub type Refutation = Vec<Inference>;

/// A step of a [`Refutation`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Inference {
    /// Assumes the [axiom](super::theory::Theory::axiom).
    Axiom,
    /// Assumes the [background axiom](super::theory::Theory::background_axioms) at this position.
    Background(usize),
    /// Assumes the clause at this position.
    Clause(usize),
    /// Assumes the lemma at this position.
    Lemma(usize),
    /// Applies a universal quantifier or a target to a constant.
    Instance {
        /// The number of the quantifier.
        quantifier: usize,
        /// The number of the constant.
        constant: usize,
    },
    /// Names the element of this existential quantifier or target by a new constant.
    Skolemize(usize),
    /// Assumes the claim of a split.
    Split(Pigeonhole),
    /// Assumes an instance of the least-element principle.
    Least(Box<Least>),
    /// Ends the refutation: the direct engine refutes an abstraction of the obligation, and of the clauses and the lemmas so far.
    Links(Box<Links>),
}

/// An [induction along links](crate::links).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Links {
    /// The links, for explanations.
    pub along: Vec<FieldId>,
    /// The choices of the abstraction.
    pub focus: Focus,
    /// The number that the direct engine has given to its certificate.
    pub certificate: usize,
}

impl Proof {
    /// Returns the lemmas.
    pub fn lemmas(&self) -> &[Lemma] {
        self.induction.as_ref().map_or(&[], |induction| &induction.lemmas)
    }
}

impl Induction {
    /// Returns the inferences of all refutations.
    pub fn inferences(&self) -> impl Iterator<Item = &Inference> {
        let refutations = self.lemmas.iter().flat_map(|lemma| match &lemma.justification {
            Justification::Inductive { start, steps } => steps.iter().chain([start]),
            Justification::Derived(refutation) => [].iter().chain([refutation]),
        });
        refutations.chain(&self.error).flatten()
    }

    /// Returns the splits of all refutations.
    pub fn splits(&self) -> impl Iterator<Item = &Pigeonhole> {
        self.inferences()
            .filter_map(|inference| if let Inference::Split(split) = inference { Some(split) } else { None })
    }
}

/// A cube that contains no reachable error state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Split {
    /// The cube.
    pub cube: Cube,
    /// The case distinction that shows it.
    pub by: Cases,
}

/// A case distinction. That by a disabled step is exhaustive only in a deadlock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cases {
    /// The reasons why a step is disabled, with these elements as its parameters that are components.
    Disabled(StepId, Vec<Name>),
    /// The values of an atom: the witnesses of a witness variable, or the targets of a reference.
    Values(Atom),
}
