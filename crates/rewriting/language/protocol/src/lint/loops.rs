//! The warning about a loop that would have another result if its iterations ran in order.

use paramcheck_rewriting_syntax::ast::data::{self, Binder};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::codes;
use crate::lower::values::sequences::{POSITION, unchecked_position};
use crate::model::{Arithmetic, Expr, ExprKind, FLAG, Local, LocalId, Place, Protocol, Statement};

/// A loop over one name.
pub(crate) struct Loop<'a> {
    pub(crate) protocol: &'a Protocol,
    /// The binder that declares `name`, possibly with others.
    pub(crate) binder: &'a Binder,
    pub(crate) name: &'a Local,
    pub(crate) body: &'a [Statement],
    /// The text before the body whose values lowering may have copied into it. They are meant to be old values.
    pub(crate) preamble: Span,
}

/// An index of the form `name + constant`, or a constant.
#[derive(Clone, Copy)]
struct Offset {
    name: Option<LocalId>,
    constant: i64,
}

impl Loop<'_> {
    /// Warns if the values have an order, and an iteration may read a place that an earlier one assigns.
    pub(crate) fn carried_dependence(&self) -> Option<Diagnostic> {
        if !self.is_ordered() {
            return None;
        }

        let mut writes = Vec::new();
        let mut reads = Vec::new();
        Statement::visit(self.body, &mut |statement| {
            if let Statement::Assign { place, .. } = statement {
                writes.push(place);
            }
            for expression in statement.expressions() {
                expression.visit(&mut |part| {
                    if let ExprKind::Read(place) = &part.kind {
                        reads.push(place);
                    }
                });
            }
        });
        reads.retain(|read| !(self.preamble.start..self.preamble.end).contains(&read.span.start));

        for read in reads {
            if let Some(written) = writes.iter().find(|written| self.may_overlap(written, read)) {
                return Some(self.warning(written, read));
            }
        }
        None
    }

    /// Whether the name ranges over consecutive numbers, or over a sequence.
    fn is_ordered(&self) -> bool {
        let mut binders = std::iter::successors(Some(self.binder), |binder| binder.next.as_deref());
        let declaration = binders.find(|binder| binder.names.iter().any(|name| name.text == self.name.name));
        match declaration.map(|binder| &binder.domain) {
            Some(data::Type::Range(_) | data::Type::Below(..)) => true,
            Some(data::Type::Named(alias)) => {
                self.protocol.names.types.contains_key(&alias.text) && self.name.ty.ends().is_some()
            }
            Some(_) => false,
            None => self.name.name.starts_with(&format!("{POSITION} of ")),
        }
    }

    /// Whether `written` in one iteration may be the same place as `read` in a later one.
    fn may_overlap(&self, written: &Place, read: &Place) -> bool {
        written.variable == read.variable
            && written
                .operands()
                .zip(read.operands())
                .all(|(earlier, later)| self.may_be_equal(earlier, later))
    }

    fn may_be_equal(&self, earlier: &Expr, later: &Expr) -> bool {
        let (Some(earlier), Some(later)) = (self.offset(earlier), self.offset(later)) else { return true };
        let own = Some(self.name.id);
        let distance = later.constant.saturating_sub(earlier.constant);

        if earlier.name == own && later.name == own {
            distance < 0
        } else if earlier.name == own && later.name.is_none() {
            self.name.ty.ends().is_none_or(|[first, last]| (first..last).contains(&distance))
        } else if earlier.name == later.name && earlier.name < own {
            // Both are constants, or use the same name from outside the loop.
            distance == 0
        } else {
            true
        }
    }

    fn offset(&self, index: &Expr) -> Option<Offset> {
        match &unchecked_position(self.protocol, index).unwrap_or(index).kind {
            ExprKind::Constant(constant) => Some(Offset { name: None, constant: *constant }),
            ExprKind::Local(name) => Some(Offset { name: Some(*name), constant: 0 }),
            ExprKind::Value(number) => self.offset(number),
            ExprKind::Arithmetic(operator, both) => {
                let left = self.offset(&both[0])?;
                let right = self.offset(&both[1])?;
                let name = match (left.name, operator, right.name) {
                    (name, Arithmetic::Add | Arithmetic::Subtract, None) | (None, Arithmetic::Add, name) => {
                        name
                    }
                    _ => return None,
                };
                Some(Offset { name, constant: operator.apply(left.constant, right.constant)? })
            }
            _ => None,
        }
    }

    fn warning(&self, written: &Place, read: &Place) -> Diagnostic {
        let name = self.protocol.variables[read.variable].name.replace("[]", "").replace(FLAG, "");
        let message =
            format!("this loop reads the old value of `{name}`, even if an earlier iteration assigns it");
        Diagnostic::new(&codes::CARRIED_DEPENDENCE, message, read.span, "read here")
            .label(written.span, "assigned here")
            .help("the iterations are simultaneous; use `sum`, or take one step for each element")
    }
}
