//! Explains why an action is disabled.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_text::source::Span;

use super::Interpreter;
use crate::instance::State;
use crate::model::{ActionId, Expr, ExprKind, Relation};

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

/// Returns the conjuncts of a guard as they are written.
fn conjuncts(guard: &Expr) -> Vec<&Expr> {
    let is_inside = |part: &Expr| guard.span.start <= part.span.start && part.span.end <= guard.span.end;
    match &guard.kind {
        ExprKind::And(parts) if parts.iter().all(is_inside) => parts.iter().flat_map(conjuncts).collect(),
        _ => vec![guard],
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
        let conjuncts = match action.arrow {
            Some(_) => action.body.guard.operands().into_iter().flat_map(conjuncts).collect(),
            None => conjuncts(&action.body.guard),
        };
        let mut disabled = Vec::new();
        self.choose(&types, &self.known(state), &mut |arguments, _| {
            let mut unmet = Unmet::Nothing;
            for (position, conjunct) in conjuncts.iter().enumerate() {
                if self.holds_for(conjunct, arguments, state)? != Ok(true) {
                    let is_source = position == 0 && action.arrow.is_some();
                    unmet = if is_source { Unmet::Source } else { Unmet::Conjunct(conjunct.span) };
                    break;
                }
            }
            for conjunct in conjuncts.iter().filter(|conjunct| is_link_of_arguments(conjunct)) {
                if self.holds_for(conjunct, arguments, state)? != Ok(true) {
                    unmet = Unmet::Link;
                }
            }
            disabled.push((arguments.to_vec(), unmet));
            Ok(())
        })?;
        Ok(disabled)
    }
}
