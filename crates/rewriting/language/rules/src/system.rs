//! Rewriting systems, which combine component types, predicates, rules and properties.

use paramcheck_base::index::IndexVec;

use crate::bounds::{BoundedType, Estimate};
use crate::component::{ComponentType, PortId, StateId, TypeId};
use crate::error::{ErrorFormula, ErrorId, NamedError};
use crate::live::{Fairness, NamedLiveness};
use crate::rule::{
    Atom, Interaction, Link, LinkId, Ownership, PatternGroupId, Predicate, PredicateId, Rule, RuleId,
    VariableId,
};

/// A well-formed rewriting system: the architecture of a protocol, or an expansion, which adds behavior to it.
///
/// Clients may rely on the invariants documented on its types.
/// In particular, every predicate derives a finite tree, the root has no parameters, and all
/// ids are valid.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct System {
    /// The component types.
    pub types: IndexVec<TypeId, ComponentType>,
    /// The port names.
    pub ports: IndexVec<PortId, String>,
    /// The links that conditions can test. Only the architecture of a protocol has any.
    pub links: IndexVec<LinkId, Link>,
    /// The predicates.
    pub predicates: IndexVec<PredicateId, Predicate>,
    /// The rules, including those of unreachable predicates.
    pub rules: IndexVec<RuleId, Rule>,
    /// The root predicate, which generates the system and has no parameters.
    pub root: PredicateId,
    /// The names of the pattern groups. Unnamed patterns form the group `forbidden`.
    pub pattern_groups: IndexVec<PatternGroupId, String>,
    /// The error conditions in source order: `error` items, `critical`, and pattern groups.
    pub errors: IndexVec<ErrorId, NamedError>,
    /// The liveness properties in source order. Their names differ from those of the error conditions.
    pub lives: Vec<NamedLiveness>,
    /// The fairness assumptions from the `fair` and `unfair` declarations.
    pub fairness: Fairness,
    /// The component types that stand for infinite types of values. Only the architecture of a protocol has any.
    pub bounded: Vec<BoundedType>,
    /// For each of these types, an estimate of the greatest initial value that is computed from the sizes, or that an
    /// assumption forces on a parameter.
    pub computed_starts: Vec<Estimate>,
}

impl System {
    /// Returns the position of the atom of `rule` that creates the component of a variable, directly or in its subtree.
    /// There is none if the rule borrows the component.
    pub fn creator(&self, rule: &Rule, variable: VariableId) -> Option<usize> {
        rule.atoms.iter().position(|atom| match atom {
            Atom::Instance(instance) => instance.variable == variable,
            Atom::Predicate(call) => {
                let mut bindings = call.arguments.iter().zip(&self.predicates[call.predicate].parameters);
                bindings.any(|(argument, parameter)| {
                    *argument == variable && parameter.ownership == Ownership::Owned
                })
            }
        })
    }

    /// Returns the name of the system, which is the name of its root predicate.
    pub fn name(&self) -> &str {
        &self.predicates[self.root].name
    }

    /// Looks up an error condition by name. `deadlock` is always defined.
    pub fn error_named(&self, name: &str) -> Option<NamedError> {
        if name == "deadlock" {
            return Some(Self::deadlock());
        }
        self.errors.iter().find(|error| error.name == name).cloned()
    }

    /// Looks up a liveness property by name.
    pub fn live_named(&self, name: &str) -> Option<NamedLiveness> {
        self.lives.iter().find(|live| live.name == name).cloned()
    }

    /// Returns the built-in error condition `deadlock`.
    pub fn deadlock() -> NamedError {
        NamedError { name: "deadlock".to_owned(), formula: ErrorFormula::Deadlock }
    }

    /// Returns the branching degree κ of the rewriting trees: the largest number of predicate atoms in any
    /// rule.
    pub fn kappa(&self) -> usize {
        self.rules.iter().map(|rule| rule.predicate_atoms().count()).max().unwrap_or(0)
    }

    /// Whether some interaction has quantified participants.
    pub fn has_quantified_interactions(&self) -> bool {
        self.rules.iter().flat_map(|rule| &rule.interactions).any(Interaction::is_quantified)
    }

    /// Returns the qualified name of a state, such as `Node.busy`.
    pub fn state_name(&self, component: TypeId, state: StateId) -> String {
        let component = &self.types[component];
        format!("{}.{}", component.name, component.states[state].name)
    }
}
