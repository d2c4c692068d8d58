//! The parts of a protocol that serve its proofs, and change none of its runs.

use super::{Condition, Expr, Initial, Protocol, Statement, VariableId};

/// The names after the `by` of one property, in source order.
#[derive(Clone, Debug, Default)]
pub struct Hints {
    /// The Boolean definitions.
    pub sets: Vec<String>,
    /// The liveness properties. The property itself stands for an induction, and there is no other cycle.
    pub lemmas: Vec<String>,
}

/// A Boolean definition whose parameters are components or elements of value sorts.
#[derive(Clone, Debug)]
pub struct HintedSet {
    /// The name of the definition.
    pub name: String,
    /// Its body.
    pub condition: Condition,
}

/// The history variable that stores a definition by `longer`.
#[derive(Clone, Debug)]
pub struct History {
    /// The variable. It has the name of the definition, and one index for each parameter.
    pub variable: VariableId,
    /// Error conditions that are probably unreachable. A proof that uses one must prove it.
    pub lemmas: Vec<Expr>,
}

impl Protocol {
    /// Whether `variable` stores a definition by `longer`.
    pub fn is_history(&self, variable: VariableId) -> bool {
        self.histories.iter().any(|history| history.variable == variable)
    }

    /// Returns the protocol in which all history variables stay false. It has the same runs, but fewer states.
    #[must_use]
    pub fn without_history(&self) -> Protocol {
        assert!(
            self.counters.eliminated.is_empty(),
            "the count that replaces a counter may read a history variable"
        );
        let mut protocol = self.clone();
        for history in std::mem::take(&mut protocol.histories) {
            protocol.variables[history.variable].initial = Initial::OneOf(vec![0]);
        }

        for initial in [&mut protocol.initial, &mut protocol.value_sorts.ideal_initial] {
            initial.retain(|condition| !condition.mentions(|variable| self.is_history(variable)));
        }
        let ideal = protocol.value_sorts.ideal.iter_mut().flat_map(std::sync::Arc::make_mut);
        for body in protocol.actions.iter_mut().map(|action| &mut action.body).chain(ideal) {
            body.block.retain(|statement| !self.updates_history(statement));
        }
        protocol
    }

    fn updates_history(&self, statement: &Statement) -> bool {
        match statement {
            Statement::Assign { place, .. } => self.is_history(place.variable),
            Statement::For(_, body) => matches!(&body[..], [only] if self.updates_history(only)),
            Statement::Let(..) | Statement::If(..) | Statement::Fail(..) => false,
        }
    }

    /// Returns the [lemmas](History::lemmas) of all history variables.
    pub fn history_lemmas(&self) -> impl Iterator<Item = &Expr> {
        self.histories.iter().flat_map(|history| &history.lemmas)
    }
}
