//! Prints formulas in SMT-LIB. A name of the model gets into a script only through [`harmless`].

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::model::{Arithmetic, Quantifier, Type};

use crate::export::Export;
use crate::term::{Head, Operator, SymbolId, Term};

/// The maximum number of characters that are kept of a name.
const MAX_LABEL: usize = 40;

/// Returns a name of the model without the characters that could end a string or a term.
pub(crate) fn harmless(name: &str) -> String {
    let is_kept = |letter: char| letter.is_ascii_alphanumeric() || " ->".contains(letter);
    name.chars().map(|letter| if is_kept(letter) { letter } else { '_' }).take(MAX_LABEL).collect()
}

fn sort(is_boolean: bool) -> &'static str {
    if is_boolean { "Bool" } else { "Int" }
}

fn operator_name(operator: Operator) -> &'static str {
    match operator {
        Operator::Not => "not",
        Operator::And => "and",
        Operator::Or => "or",
        Operator::If => "ite",
        Operator::Equal => "=",
        Operator::Less => "<",
        // For a positive divisor, these round down.
        Operator::Arithmetic(Arithmetic::Divide) => "div",
        Operator::Arithmetic(Arithmetic::Modulo) => "mod",
        Operator::Arithmetic(other) => other.symbol(),
    }
}

impl Export<'_> {
    /// Returns the commands that test whether some `formulas` are satisfiable together. They also declare the symbols
    /// of some `other` terms.
    pub(crate) fn commands(&self, formulas: &[Term], other: &[Term]) -> String {
        let mut script = String::new();
        for id in Export::symbols_in(&[formulas, other].concat()) {
            let symbol = &self.symbols[id];
            let arguments = symbol.arguments.iter().map(|ty| sort(*ty == Type::BOOL)).join(" ");
            script += &format!(
                "(declare-fun {} ({arguments}) {})\n",
                self.symbol_name(id),
                sort(symbol.is_boolean)
            );
        }

        for formula in formulas.iter().filter(|formula| !formula.is(true)) {
            script += "(assert ";
            self.write(formula, &mut script);
            script += ")\n";
        }
        script + "(check-sat)\n"
    }

    /// The prefix makes the name unique, and different from all reserved words and bound names.
    fn symbol_name(&self, id: SymbolId) -> String {
        format!("f{}_{}", id.index(), harmless(&self.symbols[id].label).replace(' ', "_"))
    }

    /// Appends a term to `script`.
    pub(crate) fn write(&self, term: &Term, script: &mut String) {
        let mut operands = &term.operands[..];
        let head = match &term.head {
            Head::Integer(value @ ..0) => format!("(- {})", value.unsigned_abs()),
            Head::Integer(value) => value.to_string(),
            Head::Truth(value) => value.to_string(),
            Head::Name(name) => format!("x{}", name.id),
            Head::Symbol(id) => self.symbol_name(*id),
            Head::Operator(operator) => operator_name(*operator).to_owned(),
            Head::Quantifier(quantifier, first) => {
                let mut names = vec![first];
                while let Head::Quantifier(inner, name) = &operands[0].head
                    && inner == quantifier
                {
                    names.push(name);
                    operands = &operands[0].operands;
                }
                let names = names
                    .iter()
                    .map(|name| format!("(x{} {})", name.id, sort(name.ty == Type::BOOL)))
                    .join(" ");
                format!("{} ({names})", if *quantifier == Quantifier::Forall { "forall" } else { "exists" })
            }
        };
        if operands.is_empty() {
            return script.push_str(&head);
        }

        script.push('(');
        script.push_str(&head);
        for operand in operands {
            script.push(' ');
            self.write(operand, script);
        }
        script.push(')');
    }
}
