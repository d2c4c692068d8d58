//! Constraints on a step, which the user types in the interpreter. A constraint is a condition on the state
//! after the step, or an observation of the step's message.
//!
//! A constraint is parsed as an additional property of the model's file, so it uses the names, guards and
//! syntax of that file.

use paramcheck_text::diagnostic::Diagnostic;

use crate::semantics::evaluate::{NoValue, evaluate};
use crate::semantics::observe::Environment;
use crate::semantics::step::{Message, State, steps};
use crate::syntax::model::{Formula, Observation, Proposition, StateAtom, System, Term};
use crate::syntax::parser::Options;
use crate::syntax::roster::Roster;
use crate::syntax::vocabulary::Syntax;

/// A constraint on a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Constraint {
    /// A condition on the state after the step. A label of any kind is true if the step executes its command.
    State(Term<StateAtom>),
    /// An observation of the step's message.
    Message(Observation),
}

impl Constraint {
    /// Parses the constraint `typed`. `system` must have been loaded from the text `file` with these
    /// `options` and this `roster`.
    ///
    /// # Errors
    /// A message that explains why the constraint is invalid.
    pub(crate) fn read(
        system: &System,
        file: &str,
        options: Options,
        roster: &Roster,
        typed: &str,
    ) -> Result<Constraint, String> {
        let within = |before: &str, after: &str| {
            let head = format!("{file}\nSPEC {before}(");
            let loaded = roster.load(&format!("{head}{typed}\n){after}"), options);
            if let Some(error) = loaded.diagnostics.into_iter().find(Diagnostic::is_error) {
                let at = error.labels.first().map_or(0, |label| label.span.start.saturating_sub(head.len()));
                let help = error.help.map(|help| format!("; {help}")).unwrap_or_default();
                return Err((at, error.message + &help));
            }
            Ok(loaded.system.and_then(|longer| longer.specs.into_iter().nth(system.specs.len())))
        };
        let of_state = match within("", "").map(|spec| spec.map(|spec| spec.formula)) {
            Ok(Some(Formula::Atom(Proposition::State(term)))) => return Ok(Constraint::State(term)),
            Ok(_) => {
                return Err("expected a condition on a state or a message, without temporal \
                     operators or `<< >>`"
                    .to_owned());
            }
            Err(wrong) => wrong,
        };
        let observed = match system.syntax {
            Syntax::Today => within("<<", ">> true"),
            Syntax::Article => within("<", "> TRUE"),
        };
        match observed {
            Ok(spec) => {
                spec.and_then(|mut spec| spec.observations.pop()).map(Constraint::Message).ok_or(of_state.1)
            }
            // Assume that the user meant the interpretation whose error comes later in the text.
            Err(of_message) => Err(if of_message.0 > of_state.0 { of_message.1 } else { of_state.1 }),
        }
    }

    /// Whether the constraint holds for `state` and the `step` that led to it. `step` is the previous state
    /// and the message, or `None` in an initial state. A constraint that cannot be evaluated does not hold.
    pub(crate) fn holds(&self, system: &System, step: Option<(&State, &Message)>, state: &State) -> bool {
        let mut value = |atom| match atom {
            StateAtom::Label(id, command, _) => {
                Ok(i64::from(step.is_some_and(|(_, sent)| sent.executes((id, command)))))
            }
            StateAtom::Progress => Ok(i64::from(steps(system, state).is_ok_and(|all| !all.is_empty()))),
            StateAtom::Local(..) | StateAtom::Location(_) => state.value(atom).ok_or(NoValue::Missing),
        };
        match self {
            Constraint::State(term) => evaluate(term, &mut value).is_ok_and(|value| value != 0),
            Constraint::Message(wanted) => step.is_some_and(|(state, message)| {
                Environment { system, state, message }.satisfies(wanted) == Ok(true)
            }),
        }
    }
}
