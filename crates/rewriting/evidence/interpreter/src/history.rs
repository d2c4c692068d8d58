//! Definitions by `longer`. Their values are part of the state, and are updated from the state after each step.

use paramcheck_rewriting_syntax::ast::data::Kind;

use crate::expression::Scope;
use crate::state::{Element, State, SyntaxInterpreter};
use crate::value::Value;
use crate::{Outcome, undefined, unless_fault};

impl<'a> SyntaxInterpreter<'a> {
    /// Updates the definitions in `state`, which has their previous values unless it `is_initial`.
    pub(crate) fn with_history(&self, mut state: State<'a>, is_initial: bool) -> Outcome<State<'a>> {
        for (position, Element { variable, indices, .. }) in self.elements.iter().enumerate() {
            if variable.owner.is_some() || !self.declarations.recorded.contains(variable.name) {
                continue;
            }
            let definition = self.declarations.definitions[variable.name];
            let operands = match &definition.body.kind {
                Kind::Call(name, operands) if name.text == "longer" => operands,
                _ => return Err(undefined("history of", variable.name)),
            };

            let mut scope = Scope::new(self, &state, None);
            for ((name, _), index) in self.declarations.signature(&definition.parameters)?.iter().zip(indices)
            {
                scope.bind(name, index.clone());
            }
            let first = unless_fault(scope.holds(&operands[0]))? == Some(true);
            let second = unless_fault(scope.holds(&operands[1]))? == Some(true);

            let was_ahead = !is_initial && state[position] == Value::Bool(true);
            state[position] = Value::Bool(first && (!second || was_ahead));
        }
        Ok(state)
    }
}
