//! Names large values, so that a chain of statements that each use the previous result has a linear size.
//!
//! A portable expression may use the name of a [`Definition`]. That name becomes a `let` only when a statement needs it,
//! since the block in which the value was computed may have ended by then. After
//!
//! ```text
//! if ready { x := LARGE; }
//! ```
//!
//! a read of `x` is `if ready then value else x`, and `let value = if ready then LARGE else 0;` precedes its statement.

use std::collections::BTreeSet;
use std::rc::Rc;

use paramcheck_rewriting_rules::codes::errors;
use paramcheck_text::diagnostic::Diagnostic;
use rustc_hash::FxHashMap;

use super::{Forwarding, Frame};
use crate::lower::values::expression::{Lowering, too_large};
use crate::model::{Domain, Expr, ExprKind, Local, LocalId, Statement, Type, build};

/// The maximum number of subexpressions of a value that cannot be named.
const MAX_SIZE: usize = 20_000;

/// A large portable value. It uses only the definitions with lower ids.
pub(super) struct Definition {
    value: Expr,
    /// The blocks in which the value has no runtime error, outermost first.
    path: Vec<Rc<Frame>>,
}

/// Returns some value of a type, if one can be written as a constant.
pub(super) fn placeholder(ty: &Type) -> Option<Expr> {
    match &ty.domain {
        _ if ty.is_optional => Some(build::none()),
        Domain::Bool => Some(build::truth(false)),
        Domain::Range { low, high } => Some(build::integer(0.clamp(*low, *high))),
        Domain::Enumeration(symbols) => Some(build::constant(*symbols.first()?, ty)),
        Domain::Component(_) | Domain::Sort(_) | Domain::Subset(_) | Domain::Empty => None,
    }
}

/// Rejects a value that has grown too large, before its copies use up the limit of the whole model.
pub(super) fn check_size(value: &Expr) -> Lowering<()> {
    if value.size() > MAX_SIZE { Err(too_large("this value is too large", value.span)) } else { Ok(()) }
}

/// Explains an error about the size of a forwarded value.
pub(super) fn too_long(error: Diagnostic) -> Diagnostic {
    if error.code != &errors::TOO_LARGE {
        return error;
    }
    let message = "this value depends on too many earlier statements of its block";
    let help = "an update of a `nat`, an `int` or a sequence repeats the earlier ones, and so does one in a branch or a loop whose \
        result is read later; combine the updates, as in `n += count(…);`, or split the step";
    Diagnostic::new(error.code, message, error.span(), "").help(help)
}

impl Forwarding<'_, '_> {
    /// Whether a portable value is better named. Once a chain has a name, each further link gets one, since its copies would
    /// multiply. A name would not help for an unbounded type, which the encoding expands.
    pub(super) fn needs_name(&self, value: &Expr) -> bool {
        let is_link = matches!(value.kind, ExprKind::If(_)) && self.uses_definition(value);
        (is_link || value.is_large()) && !self.scope.protocol.is_value_sort(&value.ty)
    }

    fn uses_definition(&self, expression: &Expr) -> bool {
        expression
            .contains(&|part| matches!(part.kind, ExprKind::Local(id) if self.definitions.contains_key(&id)))
    }

    /// Returns a portable value of the current statement, or a name for it.
    pub(super) fn abbreviated(&mut self, value: Expr) -> Expr {
        if !self.needs_name(&value) {
            return value;
        }
        let span = value.span;
        Expr::local(&self.define(value, self.levels.len()), span)
    }

    /// Names a portable value that has no runtime error within the `depth` outermost levels.
    pub(super) fn define(&mut self, value: Expr, depth: usize) -> Local {
        let name = self.scope.fresh("value".to_owned(), value.ty.clone());
        let path = self.levels[..depth].iter().map(|level| Rc::clone(&level.frame)).collect();
        self.definitions.insert(name.id, Definition { value, path });
        name
    }

    /// Returns the number of blocks around a definition that have not ended.
    fn open_levels(&self, definition: &Definition) -> usize {
        let frames = definition.path.iter().zip(&self.levels);
        frames.take_while(|(frame, level)| Rc::ptr_eq(frame, &level.frame)).count()
    }

    /// Returns the number of levels around the definition of `name`, unless one of them has ended.
    pub(super) fn depth_if_open(&self, name: LocalId) -> Option<usize> {
        let definition = &self.definitions[&name];
        (self.open_levels(definition) == definition.path.len()).then_some(definition.path.len())
    }

    /// Returns the number of outermost levels within which a portable expression can use `name`.
    pub(super) fn depth_of(&self, name: LocalId) -> usize {
        if self.quantified.contains(&name) {
            return super::IN_EXPRESSION;
        } else if self.definitions.contains_key(&name) {
            return self.levels.len();
        }
        let is_its_loop = |level: &super::Level| matches!(*level.frame, Frame::Loop(id) if id == name);
        1 + self.levels.iter().position(is_its_loop).unwrap_or(0)
    }

    /// Replaces the names that are defined within one of the `loops` by their values, which differ between iterations.
    pub(super) fn expand_within(&mut self, expression: &mut Expr, loops: &[LocalId]) -> Lowering<()> {
        let is_within = |definition: &Definition| {
            definition.path.iter().any(|frame| matches!(**frame, Frame::Loop(id) if loops.contains(&id)))
        };
        let mut values = FxHashMap::default();
        for name in
            self.needed(expression, |_, definition| is_within(definition).then(|| vec![&definition.value]))
        {
            let mut value = self.definitions[&name].value.clone();
            let span = value.span;
            self.scope.substitute(&mut value, &mut values, span)?;
            check_size(&value)?;
            values.insert(name, value);
        }
        let span = expression.span;
        self.scope.substitute(expression, &mut values, span)
    }

    /// Adds a `let` before the current statement for each definition that `expression` needs, and makes it use these.
    pub(super) fn bind_names(&mut self, expression: &mut Expr) -> Lowering<()> {
        if !self.uses_definition(expression) {
            return Ok(());
        }

        let needed = self.needed(expression, |name, definition| {
            if self.bound(name).is_some() {
                return Some(Vec::new());
            }
            Some(self.ended_conditions(definition).chain([&definition.value]).collect())
        });
        let mut values = FxHashMap::default();
        for name in needed {
            let value = match self.bound(name) {
                Some(local) => local.clone(),
                None => self.bind(name, &mut values).map_err(too_long)?,
            };
            values.insert(name, value);
        }
        let span = expression.span;
        self.scope.substitute(expression, &mut values, span).map_err(too_long)
    }

    /// Returns the definitions that `expression` uses, directly or not. `parts` returns the expressions through which one
    /// uses others, or `None` to leave it out.
    fn needed<'d>(
        &'d self,
        expression: &'d Expr,
        parts: impl Fn(LocalId, &'d Definition) -> Option<Vec<&'d Expr>>,
    ) -> BTreeSet<LocalId> {
        let mut needed = BTreeSet::new();
        let mut open = vec![expression];
        while let Some(next) = open.pop() {
            next.visit(&mut |part| {
                if let ExprKind::Local(name) = part.kind
                    && !needed.contains(&name)
                    && let Some(definition) = self.definitions.get(&name)
                    && let Some(parts) = parts(name, definition)
                {
                    needed.insert(name);
                    open.extend(parts);
                }
            });
        }
        needed
    }

    /// Returns the name that a `let` in scope has given to a definition.
    fn bound(&self, name: LocalId) -> Option<&Expr> {
        self.levels.iter().find_map(|level| level.bound.get(&name))
    }

    /// Returns the conditions of the blocks around a definition that have ended.
    fn ended_conditions<'d>(&self, definition: &'d Definition) -> impl Iterator<Item = &'d Expr> + use<'d> {
        definition.path[self.open_levels(definition)..].iter().map(|frame| match &**frame {
            Frame::Branch(condition) => condition,
            Frame::Loop(_) => unreachable!("the definitions of a loop are expanded once it has ended"),
        })
    }

    /// Adds a `let` for a definition to the innermost block around it that has not ended, and returns the expression that
    /// stands for it. `values` has such an expression for each definition that it uses.
    fn bind(&mut self, name: LocalId, values: &mut FxHashMap<LocalId, Expr>) -> Lowering<Expr> {
        let definition = &self.definitions[&name];
        let depth = self.open_levels(definition);
        let was_evaluated = build::all(self.ended_conditions(definition).cloned());
        let mut value = definition.value.clone();
        let Expr { ty, span, .. } = value.clone();

        // A `let` is evaluated at once, so it must skip a value that the block has not evaluated.
        if depth < definition.path.len() {
            let Some(placeholder) = placeholder(&ty) else {
                self.scope.substitute(&mut value, values, span)?;
                return Ok(value);
            };
            value = build::choice(was_evaluated, value, placeholder, &ty);
        }
        self.scope.substitute(&mut value, values, span)?;

        let local = self.scope.fresh("value".to_owned(), ty);
        let level = &mut self.levels[depth - 1];
        level.bound.insert(name, Expr::local(&local, span));
        level.statements.push(Statement::Let(local, value));
        Ok(level.bound[&name].clone())
    }
}
