//! Explains why an action is disabled.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_text::source::Span;

use super::Interpreter;
use super::conjuncts::without_constants;
use crate::instance::State;
use crate::model::{Action, ActionId, Expr, ExprKind, ExprOrigin, Relation};

/// The first requirement of an action that is not met.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unmet {
    /// The component is not in a source state of the transition.
    Source,
    /// The arguments are not linked as the guard requires, so the step is disabled in every state.
    Link,
    /// This conjunct of the guard is false.
    Conjunct(Span),
    /// The guard holds.
    Nothing,
}

/// Returns the conjuncts of a guard that a message can quote. The expansion of a definition is not split.
fn quotable_conjuncts(guard: &Expr) -> Vec<&Expr> {
    let ExprKind::And(parts) = &guard.kind else { return vec![guard] };
    let written = parts.iter().filter(|part| part.origin != ExprOrigin::Bound).collect_vec();
    let is_inside = |part: &&Expr| guard.span.start <= part.span.start && part.span.end <= guard.span.end;
    if written.iter().all(is_inside) {
        written.into_iter().flat_map(quotable_conjuncts).collect()
    } else {
        vec![guard]
    }
}

fn is_link_of_arguments(conjunct: &Expr) -> bool {
    matches!(conjunct.kind, ExprKind::Related(Relation::Link(_), _)) && !conjunct.mentions(|_| true)
}

impl Interpreter<'_> {
    /// Returns each choice of arguments for an action that is disabled in `state`, with the reason.
    ///
    /// # Errors
    /// There are too many choices, or the budget is exhausted.
    pub fn unmet(&self, action: ActionId, state: &State) -> Result<Vec<(Vec<i64>, Unmet)>, Stop> {
        let action = &self.instance.protocol.actions[action];
        let types = action.parameters.iter().map(|parameter| &parameter.ty).collect_vec();
        let mut disabled = Vec::new();
        self.choose(&types, &self.known(state), &mut |arguments, _| {
            disabled.push((arguments.to_vec(), self.first_unmet(action, arguments, state)?));
            Ok(())
        })?;
        Ok(disabled)
    }

    fn first_unmet(&self, action: &Action, arguments: &[i64], state: &State) -> Result<Unmet, Stop> {
        let fails = |conjunct: &Expr| -> Result<bool, Stop> {
            Ok(self.holds_for(conjunct, arguments, state)? != Ok(true))
        };
        let guard = &action.body.guard;
        let conjuncts = guard.conjuncts();
        for conjunct in &conjuncts {
            if is_link_of_arguments(conjunct) && fails(conjunct)? {
                return Ok(Unmet::Link);
            }
        }
        if action.arrow.is_some() && fails(conjuncts[0])? {
            return Ok(Unmet::Source);
        }

        // The guard of a transition has the position of the whole transition, which is not worth quoting.
        let quotable = match &guard.kind {
            ExprKind::And(parts) if action.arrow.is_some() => {
                parts.iter().flat_map(quotable_conjuncts).collect()
            }
            _ => quotable_conjuncts(guard),
        };
        for conjunct in quotable {
            if conjunct.origin != ExprOrigin::Bound && fails(conjunct)? {
                return Ok(Unmet::Conjunct(without_constants(conjunct).span));
            }
        }
        Ok(Unmet::Nothing)
    }
}
