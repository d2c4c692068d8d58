//! Makes a lost update a runtime error.
//!
//! An *update*, such as `q.n += 1` or `if q.n == 1 { q.n := 2; }`, depends on the variable that it assigns. If the step
//! has already assigned that place under another name, as in `p.n -= 1`, the update would discard that assignment. So it
//! is followed by one test for each earlier assignment to the same variable, inside a copy of that assignment's
//! conditions and loops.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_syntax::ast::data::{self, Block, Expression, Kind};
use paramcheck_rewriting_syntax::print::one_line;
use paramcheck_text::source::Span;

use super::expression::{Lowering, Scope};
use super::places::Target;
use super::value::Measure;
use crate::model::names::Global;
use crate::model::{Expr, ExprKind, Local, Place, Statement, build, is_same};

/// The runtime error of an update.
const LOST_UPDATE: &str =
    "the step has already assigned this variable, and the update would discard that value";

/// An earlier assignment of the block that is being lowered.
#[derive(Clone)]
pub(super) struct Written {
    place: Place,
    /// The target; `None` for a whole array.
    spelling: Option<Spelling>,
    /// The constructs around the assignment that have ended since, innermost first.
    enclosures: Vec<Rc<Enclosure>>,
}

/// A construct on which an assignment depends.
pub(super) enum Enclosure {
    If(Expr),
    For(Local),
    /// A block with these `let` statements.
    Lets(Vec<Statement>),
}

/// The text of a target, with the declarations of its local names.
#[derive(Clone, PartialEq)]
pub(super) struct Spelling(String, Vec<Span>);

/// The names of the variables and fields in an expression, including those behind a `let` or a `def`.
#[derive(Clone, Default)]
pub(super) struct Mentions {
    /// The last name, if the expression is a path.
    copied: Option<String>,
    /// The names at all other positions.
    operands: BTreeSet<String>,
}

/// The computation of [`Mentions`].
struct Collector<'s, 'a> {
    scope: &'s Scope<'a>,
    is_in_definition: bool,
    /// The results for the definitions so far.
    definitions: BTreeMap<String, Mentions>,
}

impl Written {
    pub(super) fn new(place: Place, spelling: Option<Spelling>) -> Self {
        Written { place, spelling, enclosures: Vec::new() }
    }
}

impl Mentions {
    fn copy_of(name: &str) -> Self {
        Mentions { copied: Some(name.to_owned()), operands: BTreeSet::new() }
    }

    fn add_operand(&mut self, operand: Mentions) {
        self.operands.extend(operand.copied);
        self.operands.extend(operand.operands);
    }
}

impl Collector<'_, '_> {
    fn expression(&mut self, expression: &Expression) -> Mentions {
        let mut operands = expression.operands();
        let mut mentions = Mentions::default();
        match &expression.kind {
            Kind::Parenthesized(_) | Kind::Index(..) => mentions = self.expression(operands.remove(0)),
            Kind::Name(name) => mentions = self.name(&name.text),
            Kind::Call(name, _) => mentions = self.definition(&name.text),
            Kind::Field(_, name) => mentions = Mentions::copy_of(&name.text),
            Kind::Count(term) => match &term.component {
                Some(owner) => {
                    mentions.add_operand(self.name(&owner.text));
                    mentions.operands.insert(term.state.text.clone());
                }
                None => mentions.add_operand(self.name(&term.state.text)),
            },
            Kind::Quantified(_, binder, _) | Kind::Cardinality(binder, _) | Kind::Filter(binder, _) => {
                for group in binder.groups() {
                    if let data::Type::Named(name) = &group.domain {
                        mentions.add_operand(self.name(&name.text));
                    }
                }
            }
            _ => {}
        }

        for operand in operands {
            mentions.add_operand(self.expression(operand));
        }
        mentions
    }

    fn name(&mut self, name: &str) -> Mentions {
        if !self.is_in_definition {
            if let Some((_, mentions)) = self.scope.lets.iter().find(|(bound, _)| bound == name) {
                return mentions.clone();
            }
            if self.scope.own_variable(name).is_some() {
                return Mentions::copy_of(name);
            }
        }
        match self.scope.protocol.names.globals.get(name) {
            Some((Global::Variable(_), _)) => Mentions::copy_of(name),
            _ => self.definition(name),
        }
    }

    fn definition(&mut self, name: &str) -> Mentions {
        let Some((Global::Definition(definition), _)) = self.scope.protocol.names.globals.get(name) else {
            return Mentions::default();
        };
        if !self.definitions.contains_key(name) {
            // This placeholder guards against cycles.
            self.definitions.insert(name.to_owned(), Mentions::default());

            let outer = std::mem::replace(&mut self.is_in_definition, true);
            let mentions = self.expression(&definition.body);
            self.is_in_definition = outer;
            self.definitions.insert(name.to_owned(), mentions);
        }
        self.definitions[name].clone()
    }
}

/// Returns the operands of those conjuncts of `condition` that have the form `a != b`.
fn inequalities(condition: &Expr) -> impl Iterator<Item = &[Expr; 2]> {
    condition.conjuncts().into_iter().filter_map(|conjunct| match &conjunct.kind {
        ExprKind::Compare(Comparison::NotEqual, sides) => Some(&**sides),
        _ => None,
    })
}

/// Returns the text of a path, without the optional `self`.
fn path_text(path: &Expression) -> String {
    one_line(path).trim_start_matches("self.").to_owned()
}

/// Returns the texts of all names, fields and elements in `expression`.
pub(super) fn paths(expression: &Expression) -> Vec<String> {
    let mut texts = expression.operands().into_iter().flat_map(paths).collect_vec();
    if matches!(expression.kind, Kind::Name(_) | Kind::Field(..) | Kind::Index(..)) {
        texts.push(path_text(expression));
    }
    texts
}

impl Scope<'_> {
    pub(super) fn mentions(&self, expression: &Expression) -> Mentions {
        Collector { scope: self, is_in_definition: false, definitions: BTreeMap::new() }
            .expression(expression)
    }

    /// Whether `target := value` is an update.
    pub(super) fn is_update(&self, [target, value]: &[Expression; 2]) -> bool {
        let text = path_text(target);
        if self.tested.contains(&text) || paths(value).contains(&text) {
            return true;
        }
        self.mentions(target).copied.is_some_and(|name| self.mentions(value).operands.contains(&name))
    }

    pub(super) fn spelling(&self, target: &Expression) -> Spelling {
        let names = target.names().into_iter().filter(|name| name.text != "self");
        let locals = names.filter_map(|name| self.binding(&name.text));
        Spelling(path_text(target), locals.map(|local| local.name.span).collect())
    }

    /// Returns the places that the block has assigned so far.
    pub(super) fn written_places(&self) -> impl Iterator<Item = &Place> {
        self.written.iter().map(|written| &written.place)
    }

    /// Lowers a block that runs only if all `conditions` hold.
    pub(super) fn block_under(&mut self, conditions: &[&Expr], block: &Block) -> Lowering<Vec<Statement>> {
        let known = self.distinct.len();
        self.distinct.extend(conditions.iter().copied().flat_map(inequalities).cloned());
        let statements = self.block(block);
        self.distinct.truncate(known);
        statements
    }

    /// Records the end of a construct that contains all assignments but the first `earlier` ones.
    pub(super) fn enclose(&mut self, earlier: usize, enclosure: Enclosure) {
        let enclosure = Rc::new(enclosure);
        for written in &mut self.written[earlier..] {
            written.enclosures.push(Rc::clone(&enclosure));
        }
    }

    /// Returns the statements that fail if the step has already assigned a part of `target` with another spelling.
    pub(super) fn lost_update_tests(
        &mut self,
        target: &Target<'_>,
        spelling: &Spelling,
    ) -> Lowering<Vec<Statement>> {
        let mut tests = Vec::new();
        for Target { first: place, .. } in target.leaves() {
            let others = self.written.iter().filter(|earlier| earlier.spelling.as_ref() != Some(spelling));
            let candidates = others.filter(|earlier| self.may_overlap(earlier, &place));
            for earlier in candidates.cloned().collect_vec() {
                let mut equations = Vec::new();
                for (left, right) in earlier.place.operands().zip(place.operands()) {
                    equations.push(Expr::compare(left.clone(), Comparison::Equal, right.clone(), place.span));
                }

                let overlaps = self.copy(&Expr::all(equations, place.span), place.span)?;
                let test =
                    Statement::If(overlaps, vec![Statement::Fail(place.span, LOST_UPDATE)], Vec::new());
                tests.extend(self.enclosed(test, &earlier, place.span)?);
            }
        }
        Ok(tests)
    }

    /// Whether `earlier` assigns the variable of `place`, and not evidently with another owner or index.
    fn may_overlap(&self, earlier: &Written, place: &Place) -> bool {
        let variable = earlier.place.variable;
        if variable != place.variable && self.protocol.length_of(variable) != Some(place.variable) {
            return false;
        }

        let mut distinct = self.distinct.iter().collect_vec();
        for enclosure in &earlier.enclosures {
            if let Enclosure::If(condition) = &**enclosure {
                distinct.extend(inequalities(condition));
            }
        }
        let is_listed = |left: &Expr, right: &Expr| {
            distinct.iter().any(|[first, second]| is_same(first, left, &[]) && is_same(second, right, &[]))
        };
        !earlier.place.operands().zip(place.operands()).any(|(left, right)| {
            build::is(&build::equal(left.clone(), right.clone()), false)
                || is_listed(left, right)
                || is_listed(right, left)
        })
    }

    /// Returns the statements that run `test` wherever `earlier` has run.
    fn enclosed(&mut self, test: Statement, earlier: &Written, span: Span) -> Lowering<Vec<Statement>> {
        let mut block = vec![test];
        for enclosure in &earlier.enclosures {
            block = match &**enclosure {
                Enclosure::If(condition) => {
                    vec![Statement::If(self.copy(condition, span)?, block, Vec::new())]
                }
                Enclosure::For(local) => vec![Statement::For(local.clone(), block)],
                Enclosure::Lets(lets) => {
                    self.charge_copy(
                        Measure::above(lets.iter().flat_map(Statement::expressions).map(Measure::of)),
                        span,
                    )?;
                    [lets.clone(), block].concat()
                }
            };
        }
        Ok(block)
    }
}
