//! Lost updates: a block assigns a place, and then updates it with another spelling.

use std::collections::BTreeSet;

use paramcheck_rewriting_syntax::ast::data::{self, Expression, Kind};
use paramcheck_rewriting_syntax::print::one_line;

use crate::declarations::text;
use crate::expression::{Role, Scope};
use crate::state::{Place, Variable};
use crate::value::Type;
use crate::{Halt, Outcome};

/// The left side of an assignment.
pub(crate) struct Target<'a> {
    path: &'a Expression,
    /// The addresses of the declarations of its local names. They tell two loops over `j` apart.
    locals: Vec<usize>,
}

/// The surroundings of a part of a right side.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Position {
    /// The number of the block's bindings that are visible; `None` in a definition.
    visible: Option<usize>,
    /// Whether something is computed from the part. Otherwise it is only copied.
    is_operand: bool,
}

/// The search for an operand that is a variable or a field with the `wanted` name.
struct Search<'a, 's> {
    scope: &'s Scope<'a, 's>,
    wanted: &'a str,
    /// The `let` names and definitions that have been searched.
    expanded: BTreeSet<(&'a str, Position)>,
}

impl Target<'_> {
    fn is_spelled_like(&self, other: &Self) -> bool {
        self.locals == other.locals && have_same_text(self.path, other.path)
    }
}

impl<'a> Scope<'a, '_> {
    /// Records that the block assigns `place`, which is written as `path`. `source` is `None` for `+=` and `-=`.
    ///
    /// # Errors
    /// The assignment is an update that would discard an earlier one.
    pub(crate) fn note_assignment(
        &mut self,
        place: &Place<'a>,
        path: &'a Expression,
        source: Option<&'a Expression>,
    ) -> Outcome<()> {
        let mut target = Target { path, locals: Vec::new() };
        for name in path.names().into_iter().filter(|name| name.text != "self") {
            let binding = self.bindings.iter().rfind(|binding| binding.name == name.text);
            target.locals.extend(binding.map(|binding| binding.name.as_ptr().addr()));
        }

        let mut overlapping = self.assigned.iter().filter(|(earlier, _)| earlier.overlaps(place));
        let discards = self.copied.contains(&self.interpreter.elements[place.element].variable)
            || overlapping.any(|(_, earlier)| !earlier.is_spelled_like(&target));
        let is_update = || match source {
            Some(source) => {
                self.computes_from(source, last_name(path))
                    || self.tested.iter().chain([&source]).any(|read| occurs_in(path, read))
            }
            None => !matches!(place.ty, Type::Set(_)),
        };
        if discards && is_update() {
            return Err(Halt::Fault);
        }

        self.assigned.push((place.clone(), target));
        Ok(())
    }

    fn computes_from(&self, source: &'a Expression, wanted: &'a str) -> bool {
        let mut search = Search { scope: self, wanted, expanded: BTreeSet::new() };
        search.in_expression(source, Position { visible: Some(self.bindings.len()), is_operand: false })
    }
}

impl<'a> Search<'a, '_> {
    fn in_expression(&mut self, expression: &'a Expression, position: Position) -> bool {
        let inside = Position { is_operand: true, ..position };
        let is_found = match &expression.kind {
            Kind::Parenthesized(inner) => return self.in_expression(inner, position),
            Kind::Index(base, indices) => {
                return self.in_expression(base, position)
                    || indices.iter().any(|index| self.in_expression(index, inside));
            }
            Kind::Name(name) => self.in_name(text(name), position),
            Kind::Field(_, name) => position.is_operand && name.text == self.wanted,
            Kind::Call(name, _) => self.in_definition(text(name), position),
            Kind::Count(term) => match &term.component {
                Some(owner) => term.state.text == self.wanted || self.in_name(text(owner), inside),
                None => self.in_name(text(&term.state), inside),
            },
            Kind::Quantified(_, binder, _) | Kind::Cardinality(binder, _) | Kind::Filter(binder, _) => {
                binder.groups().any(|group| match &group.domain {
                    data::Type::Named(name) => self.in_name(text(name), inside),
                    _ => false,
                })
            }
            _ => false,
        };
        is_found || expression.operands().into_iter().any(|operand| self.in_expression(operand, inside))
    }

    fn in_name(&mut self, name: &'a str, position: Position) -> bool {
        let bindings = &self.scope.bindings[..position.visible.unwrap_or(0)];
        if let Some(index) = bindings.iter().rposition(|binding| binding.name == name)
            && let Role::Let(value) = bindings[index].role
        {
            return self.in_body(name, value, Position { visible: Some(index), ..position });
        }

        let is_variable = match position.visible {
            Some(_) => self.scope.variable(name).is_some(),
            None => self.scope.interpreter.has(Variable { owner: None, name }),
        };
        if is_variable {
            position.is_operand && name == self.wanted
        } else {
            self.in_definition(name, position)
        }
    }

    fn in_definition(&mut self, name: &'a str, position: Position) -> bool {
        let Some(definition) = self.scope.interpreter.declarations.definitions.get(name) else {
            return false;
        };
        self.in_body(name, &definition.body, Position { visible: None, ..position })
    }

    fn in_body(&mut self, name: &'a str, body: &'a Expression, position: Position) -> bool {
        self.expanded.insert((name, position)) && self.in_expression(body, position)
    }
}

fn have_same_text(left: &Expression, right: &Expression) -> bool {
    one_line(left).trim_start_matches("self.") == one_line(right).trim_start_matches("self.")
}

fn occurs_in(path: &Expression, expression: &Expression) -> bool {
    let is_path = matches!(expression.kind, Kind::Name(_) | Kind::Field(..) | Kind::Index(..));
    is_path && have_same_text(path, expression)
        || expression.operands().into_iter().any(|operand| occurs_in(path, operand))
}

/// Returns the name of the variable or the field that a target selects.
fn last_name(path: &Expression) -> &str {
    match &path.kind {
        Kind::Name(name) | Kind::Field(_, name) => text(name),
        Kind::Index(inner, _) | Kind::Parenthesized(inner) => last_name(inner),
        _ => unreachable!("a target is a path"),
    }
}
