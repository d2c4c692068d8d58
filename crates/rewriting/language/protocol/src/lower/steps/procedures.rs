//! Lowers a call of a procedure to its body, in place. The later passes over a block do not know about procedures.

use paramcheck_rewriting_syntax::ast::data::{Block, Expression, StatementKind};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use crate::codes;
use crate::lower::did_you_mean;
use crate::lower::values::expression::{Lowering, Scope};
use crate::lower::values::value::Value;
use crate::model::names::Global;
use crate::model::{ExprKind, Statement};

impl Scope<'_> {
    /// Lowers the statement `name(arguments)` at `span`. The arguments are evaluated first, as by `let`.
    pub(crate) fn call_statement(
        &mut self,
        name: &Ident,
        arguments: &[Expression],
        span: Span,
    ) -> Lowering<Vec<Statement>> {
        let names = &self.protocol.names;
        let Some((Global::Procedure(procedure), _)) = names.globals.get(&name.text) else {
            return Err(self.no_procedure(name));
        };
        names.check_valid(&name.text)?;

        let call = Ident { text: name.text.clone(), span };
        let mut bindings = self.arguments(&call, &procedure.parameters, arguments)?;
        let mut statements = Vec::new();
        for (binding, argument) in bindings.iter_mut().zip(arguments) {
            // A loop may assign only places that have its name as an operand, and a transition knows its `self`.
            if !has_only_names(&binding.value) {
                binding.value =
                    self.evaluated(&binding.name, binding.value.clone(), argument.span, &mut statements)?;
            }
        }

        let body = &procedure.body;
        statements.extend(self.within(&call, body.span, bindings, |scope| {
            scope.nested(height(body), span, |scope| scope.block(body))
        })?);
        Ok(statements)
    }

    fn no_procedure(&self, name: &Ident) -> Diagnostic {
        let globals = &self.protocol.names.globals;
        if let Some((Global::Definition(_), _)) = globals.get(&name.text) {
            let message =
                format!("`{}` names an expression, so it cannot be called as a statement", name.text);
            let error = Diagnostic::new(&codes::WRONG_TYPE, message, name.span, "");
            return error.help("assign or test its value; a procedure is a `def` with a block");
        }

        let procedures = globals.iter().filter(|(_, (global, _))| matches!(global, Global::Procedure(_)));
        let help = did_you_mean(&name.text, procedures.map(|(name, _)| name.as_str())).unwrap_or_else(|| {
            format!("declare it, as in `def {}(p: Proc) {{ … }}`; an action cannot be called", name.text)
        });
        let message = format!("unknown procedure `{}`", name.text);
        Diagnostic::new(&codes::UNKNOWN_NAME, message, name.span, "not declared").help(help)
    }
}

/// Whether a value consists of local names and constants, which have no fault and do not depend on the state.
fn has_only_names(value: &Value) -> bool {
    match value {
        Value::Scalar(scalar) => matches!(scalar.kind, ExprKind::Local(_) | ExprKind::Constant(_)),
        Value::Record(fields) => fields.iter().all(|(_, field)| has_only_names(field)),
        Value::Set(_) | Value::Sequence(_) | Value::Optional(_) | Value::Variant(_) => false,
    }
}

/// Returns the depth to which a block nests its statements.
fn height(block: &Block) -> usize {
    let mut deepest = 0;
    for statement in &block.statements {
        let blocks = statement.kind.blocks();
        let levels = match &statement.kind {
            StatementKind::For(binder, _) => binder.all_names().count(),
            _ => usize::from(!blocks.is_empty()),
        };
        deepest = deepest.max(levels + blocks.into_iter().map(height).max().unwrap_or(0));
    }
    1 + deepest
}
