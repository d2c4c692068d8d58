//! The conditions that the simulator's commands `until`, `take` and `list` accept.

use paramcheck_interface::Halt;
use paramcheck_rewriting_protocol::instance::{Instance, signature};
use paramcheck_rewriting_protocol::local_deadlock::{LOCAL_DEADLOCK, LocalDeadlock};
use paramcheck_rewriting_protocol::model::Expr;
use paramcheck_rewriting_protocol::property::{Definitions, Goal, Kind, Temporal, Violation};
use paramcheck_rewriting_protocol::temporal::{Atom, Demand};
use paramcheck_rewriting_rules::error::structure::Relation;
use paramcheck_rewriting_syntax::print::print;
use paramcheck_temporal::formula::Formula;
use paramcheck_text::source::Span;

use crate::model::RewritingModel;

/// The operators that occur in no label. A text that has one is meant as an expression.
const OPERATORS: [&str; 10] = ["==", "!", "<", " > ", ">=", "&", "|", " in ", " #", "."];

/// The words that a label can have although the model does not.
const LABEL_WORDS: &str = "all false int nat none to true with";

/// A test of a step.
pub(super) enum Condition {
    /// The target state satisfies this expression.
    Target(Expr),
    /// Some component is stuck in the target state.
    Stuck(LocalDeadlock),
    /// The label contains the text.
    Label,
}

impl Condition {
    /// Reads `text` as `local_deadlock`, as an expression, or else as a part of a label.
    ///
    /// # Errors
    /// The text is meant as an expression, but is invalid or cannot be evaluated in `instance`. Or no label can
    /// contain it.
    pub(super) fn read(
        model: &RewritingModel,
        instance: &Instance<'_>,
        text: &str,
    ) -> Result<Condition, Halt> {
        if text == LOCAL_DEADLOCK
            && let Some(local) = LocalDeadlock::new(&model.protocol)
        {
            return Ok(Condition::Stuck(local));
        }

        let is_expression = OPERATORS.iter().any(|operator| format!(" {text}").contains(operator));
        let condition = match expression(model, instance, text) {
            Ok(condition) => condition,
            Err(reason) if is_expression => {
                return Err(Halt::Rejected(format!("the condition is invalid: {reason}")));
            }
            Err(reason) => {
                let Some(word) = word_of_no_label(model, text) else { return Ok(Condition::Label) };
                let message = format!("no label contains `{word}`, and the condition is invalid: {reason}");
                return Err(Halt::Rejected(message));
            }
        };

        // The instance has computed only the relations that the model and its properties use.
        let known = model.subject().signature(&model.goals).relations;
        let used = signature(&model.protocol, [&condition]).relations;
        if used.difference(&known).any(|relation| !matches!(relation, Relation::Left | Relation::Above)) {
            let message = "the model does not use this relation; pass the condition to `--error` too";
            return Err(Halt::Rejected(message.to_owned()));
        }
        Ok(Condition::Target(condition))
    }
}

/// Returns a run of letters in `text` that is part of no label, if there is one. Labels take their names from the model.
fn word_of_no_label<'t>(model: &RewritingModel, text: &'t str) -> Option<&'t str> {
    let names = print(&model.syntax);
    let mut words = text.split(|c: char| !c.is_alphabetic());
    words.find(|word| !names.contains(word) && !LABEL_WORDS.contains(word))
}

/// Lowers an error condition, or else an LTL formula about one state, which may name components, as in `Node#1.busy`.
fn expression(model: &RewritingModel, instance: &Instance<'_>, text: &str) -> Result<Expr, String> {
    let definitions = Definitions { protocol: &model.protocol };
    let define = |kind| definitions.define(&format!("simulated_condition = {text}"), Some(kind));
    let (definition, _) = define(Kind::Error).or_else(|_| define(Kind::Ltl)).map_err(|errors| {
        let first = errors.into_iter().find(|error| error.is_error());
        first.map(|error| error.message).unwrap_or_default()
    })?;

    let condition = match definition.goal {
        Goal::Safety(Violation::Condition(condition)) => Some(condition),
        Goal::Temporal(Temporal::Ltl(ltl)) => {
            let obligation = instance.obligation(&ltl).map_err(|_| "the instance has no such component")?;
            match obligation.demand {
                Demand::Formula(formula) => of_state(&formula),
                Demand::Possible(_) => None,
            }
        }
        _ => None,
    };
    condition.ok_or_else(|| "it must combine conditions on one state with `!`, `&` and `|`".to_owned())
}

/// Converts a formula to an expression, if it has only conditions, negations, conjunctions and disjunctions.
fn of_state(formula: &Formula<Atom>) -> Option<Expr> {
    let parts: Vec<Expr> = formula.parts().map(of_state).collect::<Option<_>>()?;
    match formula {
        Formula::Atom(Atom::Condition(condition)) => Some(condition.clone()),
        Formula::And(_) => Some(Expr::all(parts, Span::default())),
        Formula::Not(_) => Some(Expr::all(parts, Span::default()).negated()),
        Formula::Or(_) => Some(Expr::any(parts, Span::default())),
        _ => None,
    }
}
