//! A lowered model with its properties, and the meaning that the settings give them.

use std::collections::BTreeMap;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Fairness as Level, Property, PropertyId};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, Representation, signature};
use paramcheck_rewriting_protocol::model::Initial;
use paramcheck_rewriting_protocol::model::{Expr, Pinned, Protocol};
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use paramcheck_rewriting_protocol::semantics::Fault;
use paramcheck_rewriting_protocol::temporal::Obligation;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::live;
use paramcheck_rewriting_rules::property::Component;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_translation::expansion::TrivialExpansion;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::structure::Signature;

use crate::fairness::{below, granted};
use crate::pinning;

/// A model with its properties.
#[derive(Clone, Copy)]
pub struct Subject<'a> {
    /// The lowered model, which defines the meaning.
    pub protocol: &'a Protocol,
    /// The trivial expansion of the protocol, if it has one.
    pub trivial: Option<&'a TrivialExpansion>,
    /// All properties. Those that are not checked still serve as lemmas.
    pub properties: &'a [Property],
    /// The meaning of each property.
    pub goals: &'a [Goal],
    /// The error conditions of the safety properties before their numbers were encoded, by name.
    pub ideal_errors: &'a BTreeMap<String, Expr>,
    /// The fairness level that the user has chosen, if any.
    pub fairness: Option<Level>,
}

/// A mistake in the input that only an instance reveals.
#[derive(Clone, Debug)]
pub enum Invalid {
    /// An `init` condition has a runtime error. Its details are missing if the budget is exhausted.
    InitialFault(Option<Fault>),
    /// An LTL property names a component that this instance lacks.
    NoComponent(RewritingTree, Component),
}

impl<'a> Subject<'a> {
    /// Returns the rewriting rules and the component types.
    pub fn architecture(self) -> &'a System {
        &self.protocol.architecture
    }

    /// Returns the property with this name. A built-in lemma is none.
    pub fn find(self, name: &str) -> Option<PropertyId> {
        self.properties.iter().position(|property| property.name == name).map(PropertyId::new)
    }

    /// Returns a safety property as an error condition of the trivial expansion, if there is one that can express it.
    pub fn net_error(self, property: &Property, violation: &Violation) -> Option<NamedError> {
        self.trivial?.error(&property.name, violation.goal())
    }

    /// Returns the safety properties that can serve as lemmas, each with its error condition.
    pub fn invariants(self) -> Vec<(PropertyId, &'a Expr)> {
        let mut invariants = Vec::new();
        for (position, goal) in self.goals.iter().enumerate() {
            if let Goal::Safety(Violation::Condition(error)) = goal
                && !error.reads_guards()
            {
                invariants.push((PropertyId::new(position), error));
            }
        }
        invariants
    }

    /// Returns the trivial expansion if its marked nets have exactly the states of the instances.
    pub fn nets(self) -> Option<&'a TrivialExpansion> {
        let protocol = self.protocol;
        let declared = protocol.variables.iter().map(|variable| &variable.initial);
        let given = protocol.overrides.iter().flat_map(|given| &given.values).map(|(_, initial)| initial);
        let has_free_value = declared.chain(given).any(|initial| *initial == Initial::Any);
        self.trivial.filter(|expansion| expansion.has_one_start() && !has_free_value)
    }

    /// Returns the relations of the rewriting tree that the steps and these properties test.
    pub fn signature(self, goals: impl IntoIterator<Item = &'a Goal>) -> Signature {
        signature(self.protocol, goals.into_iter().flat_map(Goal::conditions))
    }

    /// Lays out the flat instance whose architecture is `net`.
    ///
    /// # Errors
    /// The instance is too large, or the budget is exhausted.
    pub fn instance(self, net: &'a Net, budget: &Budget) -> Result<Instance<'a>, NotBuilt> {
        pinning::checked(Instance::new(self.protocol, net, &self.signature(self.goals), budget)?)
    }

    /// Like [`Subject::instance`], in the given representation, or else in [the better one](Representation::of).
    ///
    /// # Errors
    /// The instance is too large, or the budget is exhausted.
    pub fn represented(
        self,
        net: &'a Net,
        representation: Option<Representation>,
        budget: &Budget,
    ) -> Result<Instance<'a>, NotBuilt> {
        let representation = representation.unwrap_or_else(|| Representation::of(self.protocol, net));
        let signature = self.signature(self.goals);
        pinning::checked(Instance::represented(self.protocol, net, &signature, representation, budget)?)
    }

    /// Whether an interned instance may help where a flat one has failed.
    pub fn can_intern(self) -> bool {
        self.trivial.is_none() && !self.protocol.numbers.are_approximated()
    }

    /// Whether no values of the parameters satisfy the assumptions in this instance.
    pub fn excludes(self, net: &'a Net, budget: &Budget) -> bool {
        if self.protocol.parameters.conditions == 0 {
            return false;
        }
        match self.represented(net, None, budget) {
            Ok(instance) => instance.parameter_values().is_empty(),
            // A pinned parameter keeps the least value that the assumptions allow.
            Err(NotBuilt::TooLarge(_)) if self.protocol.parameters.pinned == Pinned::None => {
                Subject { protocol: &self.protocol.with_pinned(Pinned::Large), ..self }.excludes(net, budget)
            }
            Err(_) => false,
        }
    }

    /// Whether `goal` is `fault`, and holds by the types.
    pub fn is_typed(self, goal: &Goal) -> bool {
        matches!(goal, Goal::Safety(Violation::Fault)) && !self.protocol.can_fault()
    }

    /// Returns the fairness assumption of every property, from the declarations and the settings.
    pub fn assumption(self) -> live::Fairness {
        granted(self.fairness, &self.protocol.fairness)
    }

    /// Returns the assumptions under which a property is checked, the weakest first. The last is [`Self::assumption`].
    pub fn assumptions(self, temporal: &Temporal) -> Vec<live::Fairness> {
        let depends_on_fairness = temporal.goal().is_some_and(|goal| !goal.is_possibility());
        let weaker =
            if depends_on_fairness { below(self.fairness, &self.protocol.fairness) } else { Vec::new() };
        weaker.into_iter().chain([self.assumption()]).collect()
    }

    /// Records for the progress display that a counterexample was found, unless it may still turn out to be spurious.
    pub fn announce_violation(self, property: &Property, budget: &Budget) {
        if !self.protocol.numbers.are_approximated() {
            budget.progress.record(&property.name, paramcheck_base::limits::Outcome::Violated);
        }
    }
}

/// Returns the obligations of a temporal property in an instance, unless there are too many.
///
/// # Errors
/// The property names a component that the instance lacks.
pub fn obligations(
    instance: &Instance<'_>,
    temporal: &Temporal,
) -> Result<Result<Vec<Obligation>, NotBuilt>, Invalid> {
    match temporal {
        Temporal::Liveness(live) => Ok(Ok(instance.obligations(&live.form))),
        Temporal::Response(response) => Ok(instance.responses(response)),
        Temporal::LocalDeadlock(local) => Ok(Ok(instance.local_obligations(local))),
        Temporal::Ltl(ltl) => match instance.obligation(ltl) {
            Ok(obligation) => Ok(Ok(vec![obligation])),
            Err(missing) => Err(Invalid::NoComponent(instance.net.tree().clone(), missing)),
        },
    }
}
