//! The certificate format for liveness properties.
//!
//! A fair run that violates the property is either finite or has a *recurrent set*: the steps that fire infinitely
//! often, the states that each component visits infinitely often, and a recurring marking, the *witness*. A safety
//! certificate excludes the finite runs. Recurrent sets are described bottom-up, and none remains at the root.
//! `docs/internals/liveness.md` lists the checked conditions.

use itertools::Itertools;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::live::numbering::{self, Numbering};
use serde::{Deserialize, Serialize};

use super::{Certificate, ParameterSet};

/// A position in one of the [tables](SetTable) of a certificate. The types that refer to sets are generic, because the
/// engine and the checker replace each position by the set itself.
pub type SetId = usize;

/// A table of sets.
#[derive(Clone, Copy, Debug)]
pub enum SetTable {
    /// [`LivenessCertificate::places`].
    Places,
    /// [`LivenessCertificate::moves`].
    Moves,
}

/// A conversion between two representations of the sets of the tables.
pub type Convert<'a, S, T, E> = &'a mut dyn FnMut(SetTable, &S) -> Result<T, E>;

/// A certificate: every instance has the property under this fairness.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LivenessCertificate {
    /// The system's name.
    pub system: String,
    /// The property's name.
    pub live: String,
    /// Its definition, printed.
    pub property: String,
    /// The strength that the proof assumes for each subject of the model's declarations; `None` for `possible`.
    pub fairness: Option<Vec<FairItem>>,
    /// Whether the proof is about the system in which the starving component is marked. Only a proof of `possible` may be.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub marked: bool,
    /// The transitions that the proof drops, written as in `moves`. Only a proof of `possible` may have any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub dropped: Vec<String>,
    /// The safety properties that the proof relies on.
    pub lemmas: Vec<SafetyLemma>,
    /// The proof that no run ends in violation; none for `terminates`.
    pub ending: Option<Certificate>,
    /// The transitions of a named participant that one step comprises.
    pub labels: Labels,
    /// The choice of the witness, if recurrent sets have one.
    pub witness: Option<WitnessChoice<SetId>>,
    /// Sets of states, each written as `Type.state`.
    pub places: Vec<Vec<String>>,
    /// Sets of transitions, each written as `Type.from -port-> to`.
    pub moves: Vec<Vec<String>>,
    /// The facts by which components are counted.
    pub features: Vec<Feature<SetId>>,
    /// The order in which the parts of each rule are joined.
    pub cuts: Vec<Cut>,
    /// The projections of invariants.
    pub sets: Vec<SymbolSet>,
    /// The summaries of the recurrent sets of subtrees.
    pub configurations: Vec<LiveConfiguration>,
}

/// An item of a fairness declaration, with its strength.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FairItem {
    /// The item, such as `each toss` or `*`, as it is printed for the strengths of the certificate.
    pub item: String,
    /// The words that declare its strength: `unfair`, `progress`, `fair weak` or `fair strong`.
    pub strength: String,
}

/// The granularity of steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Labels {
    /// All transitions that the action allows.
    Ports,
    /// One transition.
    Transitions,
}

/// A set of unreachable states, with its proof.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SafetyLemma {
    /// The states.
    pub never: Exclusion,
    /// The proof.
    pub proof: Certificate,
}

/// A set of global states. Each list has states in the form `Type.state`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
pub enum Exclusion {
    /// At some node of a rule, the component of each variable is in one of its states.
    Local {
        /// The rule's label.
        rule: String,
        /// The variables, in the rule's order.
        conditions: Vec<(String, Vec<String>)>,
    },
    /// Some component is in `first`, and another one is in `second`.
    Pair {
        /// The states of one component.
        first: Vec<String>,
        /// The states of the other.
        second: Vec<String>,
        /// Whether the first is left of the second.
        is_ordered: bool,
    },
    /// Some component is in `own`, and all others are in `others`.
    Alone {
        /// The states of the one component; `None` if there need be none.
        own: Option<Vec<String>>,
        /// The states of the others.
        others: Vec<String>,
    },
}

/// The choice of the witness, and the sets that it must mark.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WitnessChoice<S> {
    /// The witness is of the last of these kinds that the recurrent set has. If it has none, it precedes any of its steps.
    pub preferred: Vec<WitnessKind<S>>,
    /// Sets that the witness marks if the recurrent set visits them and its steps preserve them. There are at most 32.
    pub closed: Vec<Closed<S>>,
}

impl<S> WitnessChoice<S> {
    /// Converts the sets.
    ///
    /// # Errors
    /// The first error of `convert`.
    pub fn try_map<T, E>(&self, convert: Convert<'_, S, T, E>) -> Result<WitnessChoice<T>, E> {
        let mut new = WitnessChoice { preferred: Vec::new(), closed: Vec::new() };
        for WitnessKind { moment, labels } in &self.preferred {
            let labels = labels.iter().map(|label| convert(SetTable::Moves, label)).try_collect()?;
            new.preferred.push(WitnessKind { moment: *moment, labels });
        }
        for Closed { is_trap, places } in &self.closed {
            new.closed.push(Closed { is_trap: *is_trap, places: convert(SetTable::Places, places)? });
        }
        Ok(new)
    }
}

/// A kind of witness.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WitnessKind<S> {
    /// Its relation to a step or an action.
    pub moment: Moment,
    /// The transitions of each participant of the step, or of the action's first member.
    pub labels: Vec<S>,
}

/// The relation of a witness to a step or an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Moment {
    /// The step fires infinitely often from it.
    Before,
    /// The step leads to it infinitely often.
    After,
    /// It disables the action, which is weakly fair and idle.
    Disabled,
}

/// The places of all components that are in some states.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Closed<S> {
    /// Whether they are meant as a trap. Otherwise they are meant as a siphon.
    pub is_trap: bool,
    /// The states.
    pub places: S,
}

/// A relation between a component and a set of states.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Test {
    /// It visits one of the states infinitely often.
    Meets,
    /// It eventually stays within the states.
    Within,
    /// It is in one of the states in the witness.
    Witness,
}

/// A fact by which components are counted.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
pub enum Feature<S> {
    /// The component takes one of some transitions infinitely often, or passes a test.
    Atom {
        /// Whether the components are counted that do neither.
        is_negated: bool,
        /// The transitions.
        takes: S,
        /// The test.
        test: Test,
        /// The states of the test.
        places: S,
    },
    /// It takes one of these transitions through a quantifier of a step outside the subtree.
    Need(S),
}

impl<S> Feature<S> {
    /// Converts the sets.
    ///
    /// # Errors
    /// The first error of `convert`.
    pub fn try_map<T, E>(&self, convert: Convert<'_, S, T, E>) -> Result<Feature<T>, E> {
        Ok(match self {
            Feature::Need(moves) => Feature::Need(convert(SetTable::Moves, moves)?),
            &Feature::Atom { is_negated, ref takes, test, ref places } => {
                let takes = convert(SetTable::Moves, takes)?;
                let places = convert(SetTable::Places, places)?;
                Feature::Atom { is_negated, takes, test, places }
            }
        })
    }
}

/// The order in which the parts of a rule are joined, one after the other. Any order is sound.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Cut {
    /// The rule's label.
    pub rule: String,
    /// Each part once.
    pub order: Vec<RulePart>,
}

/// A part of a rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum RulePart {
    /// An atom, by its position from 0.
    Atom(usize),
    /// A borrowed parameter that occurs in no atom, by its position from 0.
    Parameter(usize),
}

/// A nonterminal of the cut grammar, which denotes a class of pieces of instances. Its *slots* are the
/// components that the context may refer to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
pub enum Symbol {
    /// The subtrees of a predicate; the slots are its parameters.
    Predicate(String),
    /// The component of an instance atom, or of a borrowed parameter that no atom has; one slot.
    Leaf {
        /// The rule's label.
        rule: String,
        /// The variable.
        variable: String,
    },
    /// The first parts of a cut. The slots are the variables of these parts that are parameters, occur in a
    /// later part, or occur in an action or an exclusion with a variable outside these parts. They are in the rule's
    /// order.
    Prefix {
        /// The rule's label.
        rule: String,
        /// The number of parts: at least two, and not all.
        parts: usize,
    },
}

/// The projection of an invariant to a symbol.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SymbolSet {
    /// The symbol.
    pub at: Symbol,
    /// The kind of invariant.
    pub kind: String,
    /// Its part at each slot.
    pub slots: Vec<ParameterSet>,
    /// As [`PredicateSet::initial`](super::PredicateSet::initial).
    pub initial: u64,
}

/// The summary of a subtree's recurrent set, as seen by its context.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LiveConfiguration {
    /// The predicate at the subtree's root.
    pub predicate: String,
    /// One slot per parameter.
    pub slots: Vec<Slot<String, SetId>>,
    /// The facts that concern no single component.
    pub flags: Flags,
    /// For each feature, the number of components that have it and are bound to no parameter, capped at 2.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub interior: Vec<u8>,
    /// The requirements on the components outside the subtree.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub pending: Vec<Pending>,
    /// The invariants that may still refute the witness.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub claims: Vec<SetClaim>,
}

/// The facts about a subtree's recurrent set that concern no single component.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Flags {
    /// Whether the starving component may be created in the subtree.
    pub waits: bool,
    /// Whether a step of the subtree may fire infinitely often.
    pub has_steps: bool,
    /// The maximum of 2p + e over the subtree's kinds of witness, or 0. Here p is 2 plus the position in `preferred`, or
    /// 1 for a step of no such kind; e is 1 if the witness is the one that belongs to that step or action.
    pub rank: u32,
    /// One bit for each `closed` set that a step of the subtree may fail to preserve.
    pub opened: u32,
}

/// The demands on one component.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Slot<C, S> {
    /// The component type.
    pub component: C,
    /// It eventually stays within these states.
    pub within: S,
    /// It is in one of these in the witness.
    pub witness: S,
    /// It visits each of these sets infinitely often.
    pub meets: Vec<S>,
    /// The transitions that steps of the subtree may make it take infinitely often.
    pub allowed: S,
    /// It takes a transition of each of these sets infinitely often.
    pub takes: Vec<S>,
    /// For `possible`: states that steps of the subtree can take it to from the witness, while the other parameters end
    /// in their original states.
    pub ahead: S,
}

impl Slot<TypeId, numbering::Set> {
    /// Creates the slot of a component that takes no transition, and has no other demands than these.
    pub fn new(
        numbering: &Numbering,
        component: TypeId,
        within: numbering::Set,
        witness: numbering::Set,
    ) -> Self {
        let allowed = numbering.moves([]);
        let ahead = numbering.places([]);
        Slot { component, within, witness, meets: Vec::new(), allowed, takes: Vec::new(), ahead }
    }
}

impl<C, S> Slot<C, S> {
    /// Converts the sets, and replaces the type.
    ///
    /// # Errors
    /// The first error of `convert`.
    pub fn try_map<D, T, E>(&self, component: D, convert: Convert<'_, S, T, E>) -> Result<Slot<D, T>, E> {
        Ok(Slot {
            component,
            within: convert(SetTable::Places, &self.within)?,
            witness: convert(SetTable::Places, &self.witness)?,
            meets: self.meets.iter().map(|set| convert(SetTable::Places, set)).try_collect()?,
            allowed: convert(SetTable::Moves, &self.allowed)?,
            takes: self.takes.iter().map(|set| convert(SetTable::Moves, set)).try_collect()?,
            ahead: convert(SetTable::Places, &self.ahead)?,
        })
    }
}

/// The part of a requirement that concerns the components outside a subtree.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pending {
    /// The position of the feature. For a need, this entry is no requirement: it lets the components take the
    /// transitions.
    pub feature: usize,
    /// The least number of components that pass, or the greatest number that fail.
    pub count: u8,
    /// Whether the region is on the left of the subtree, or on its right; `None` for both sides.
    pub is_left: Option<bool>,
    /// The predicate whose nearest enclosing node bounds the region.
    pub within: Option<String>,
    /// The positions of the borrowed parameters that are not in the region.
    pub named: Vec<usize>,
}

/// A configuration's claim about a set of its predicate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SetClaim {
    /// A position in [`LivenessCertificate::sets`].
    pub set: usize,
    /// As [`Refuting::marked`](super::Refuting::marked).
    pub marked: i64,
}
