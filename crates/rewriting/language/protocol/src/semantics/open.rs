//! The states in which an instance with bounds may lack a step of the model. They are called *open*.
//!
//! Every step of an instance is one of the model. So only a claim that some step is *not* enabled needs this test.

use paramcheck_base::limits::Stop;
use paramcheck_rewriting_unfolding::net::ComponentId;

use super::Interpreter;
use crate::instance::{Instance, State};
use crate::model::{Domain, Expr, ExprKind, NONE, Protocol, Reads, VariableId, build};

impl Expr {
    /// Whether the value depends on which steps are enabled, as that of `deadlock` does.
    pub fn reads_guards(&self) -> bool {
        self.contains(&|part| part.kind.reads() == Reads::Guards)
    }
}

impl Protocol {
    /// Returns the condition under which `error` may hold only because of the bounds: no step is enabled or cut, but a
    /// value beyond the bounds may enable one. Returns `None` if the bounds never affect `error`.
    pub fn doubt_about(&self, error: &Expr) -> Option<Expr> {
        let open = self.value_sorts.open.as_ref()?;
        if !error.reads_guards() {
            return None;
        }
        let mut conjuncts = vec![build::condition(ExprKind::Deadlock), open.clone()];
        conjuncts.extend(self.value_sorts.cut.clone().map(Expr::negated));
        Some(Expr::all(conjuncts, error.span))
    }
}

impl Instance<'_> {
    /// Whether a component is a value of an infinite type.
    pub fn is_value_sort(&self, component: ComponentId) -> bool {
        self.protocol.value_sort(self.type_of(component)).is_some()
    }

    /// Returns `state` with the values that some `variables` have in `other`.
    pub fn with_values_of(&self, mut state: State, variables: &[VariableId], other: &State) -> State {
        for (id, slot) in self.slots.enumerate() {
            if variables.contains(&slot.variable) {
                state[id] = other[id];
            }
        }
        state
    }

    /// Whether a component is a number.
    pub fn is_number(&self, component: ComponentId) -> bool {
        self.protocol.is_unbounded_number(&Domain::Component(self.type_of(component)).into())
    }
}

impl Interpreter<'_> {
    /// Like [`Interpreter::canonical`], but also identifies the states that differ only in `unobserved` variables. The result
    /// is only for comparisons.
    pub fn observation(&self, state: &State, unobserved: &[VariableId]) -> State {
        let mut observed = state.clone();
        for (id, slot) in self.instance.slots.enumerate() {
            if unobserved.contains(&slot.variable) {
                observed[id] = NONE;
            }
        }
        self.canonical(&observed)
    }

    /// Whether the model may have a step from `state` that the instance lacks.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn is_open(&self, state: &State) -> Result<bool, Stop> {
        let Some(open) = &self.instance.protocol.value_sorts.open else { return Ok(false) };
        Ok(self.holds(open, state)? != Ok(false))
    }
}
