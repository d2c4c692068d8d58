//! Writes lowered expressions in the model's language: the lemmas that are inferred, and the sets of rankings.
//!
//! An expression may be ideal or encoded. Its text has the same value wherever it has no runtime error. Nothing relies
//! on that: whoever uses a text lowers it again.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;

use super::StoredText;
use crate::model::{
    Arithmetic, Domain, Expr, ExprKind, Local, LocalId, NONE, Place, Protocol, Quantifier, Relation, build,
};

/// Returns the name with this number, which hides no name of the model.
pub fn name(protocol: &Protocol, number: usize) -> String {
    let letters = ["x", "y", "z", "u", "v", "w"].map(str::to_owned);
    let numbered = (letters.len()..).map(|number| format!("x{number}"));
    let mut unused = letters.into_iter().chain(numbered).filter(|name| !protocol.declares(name));
    unused.nth(number).expect("a model declares finitely many names")
}

/// The strength with which a form binds its operands, from the loosest to the tightest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Precedence {
    /// A quantifier, an `if` or an implication.
    Binder,
    /// A disjunction.
    Or,
    /// A conjunction.
    And,
    /// A comparison, a test of membership or a negation.
    Comparison,
    /// A sum or a difference.
    Sum,
    /// A product, a quotient or a remainder.
    Product,
    /// A form that never needs parentheses.
    Atom,
}

/// A text without outer parentheses.
struct Form {
    text: String,
    precedence: Precedence,
}

impl Precedence {
    fn of(self, text: String) -> Form {
        Form { text, precedence: self }
    }
}

/// A binder whose body begins with a test that the language writes as its range, as in `m in net` or `k < #log`.
struct Range {
    /// The text after the name.
    text: String,
    test: Expr,
    /// The rest of the body.
    body: Expr,
}

/// Writes expressions in the model's language.
pub struct Printer<'a> {
    protocol: &'a Protocol,
    /// The text of each local name, the innermost last.
    names: Vec<(LocalId, String)>,
    /// The number of the [name] of the next binder.
    next: usize,
    /// The tests that hold wherever the present subexpression is evaluated.
    known: Vec<String>,
}

impl<'a> Printer<'a> {
    /// Creates a printer for expressions whose `free` names are written as they are declared.
    pub fn new(protocol: &'a Protocol, free: &[Local]) -> Self {
        let names = free.iter().map(|local| (local.id, local.name.clone())).collect();
        Printer { protocol, names, next: 0, known: Vec::new() }
    }

    /// Creates a printer that writes each `free` name as the [name] with a number. Binders are numbered from `next` on.
    pub fn numbered(
        protocol: &'a Protocol,
        free: impl IntoIterator<Item = (LocalId, usize)>,
        next: usize,
    ) -> Self {
        let names = free.into_iter().map(|(id, number)| (id, name(protocol, number))).collect();
        Printer { protocol, names, next, known: Vec::new() }
    }

    /// Writes an expression, in parentheses if it binds more loosely than is `needed`. Returns `None` if it has a name
    /// that is not in scope, or a form that only properties or the encoding of numbers have.
    pub fn text(&mut self, expression: &Expr, needed: Precedence) -> Option<String> {
        let Form { text, precedence } = self.form(expression, needed)?;
        Some(if precedence < needed { format!("({text})") } else { text })
    }

    fn texts(&mut self, expressions: &[Expr], needed: Precedence) -> Option<Vec<String>> {
        expressions.iter().map(|expression| self.text(expression, needed)).collect()
    }

    fn form(&mut self, expression: &Expr, needed: Precedence) -> Option<Form> {
        use Precedence::{And, Atom, Binder, Or};
        let protocol = self.protocol;
        if let Some(number) = self.numeral(expression) {
            return Some(Atom.of(number.to_string()));
        }

        Some(match &expression.kind {
            ExprKind::Constant(value) => self.constant(expression, *value),
            ExprKind::Local(id) => Atom.of(self.names.iter().rfind(|(known, _)| known == id)?.1.clone()),
            ExprKind::Size(ty) => Atom.of(format!("#{}", protocol.architecture.types[*ty].name)),
            ExprKind::Value(number) | ExprKind::Numbered(number) => self.form(number, needed)?,
            ExprKind::Read(place) => self.read(place)?,
            ExprKind::Related(_, sides) if self.is_less(expression) => {
                self.comparison(Comparison::Less, sides)?
            }
            ExprKind::Related(relation, arguments) => self.relation(*relation, arguments)?,
            ExprKind::Compare(comparison, sides) => self.comparison(*comparison, &sides[..])?,
            // Lowering changes the type of a number in this way.
            ExprKind::Arithmetic(Arithmetic::Add, sides)
                if matches!(sides[0].kind, ExprKind::Constant(0)) =>
            {
                self.form(&sides[1], needed)?
            }
            ExprKind::Arithmetic(operator, sides) => self.arithmetic(*operator, sides)?,

            ExprKind::Not(operand) => self.negation(operand)?,
            ExprKind::And(operands) => And.of(self.junction(operands, true)?),
            ExprKind::Or(operands)
                if needed == Binder
                    && let [Expr { kind: ExprKind::Not(premise), .. }, rest @ ..] = &operands[..] =>
            {
                let test = self.text(premise, And)?;
                let conclusion = self.given(premise, true, |printer| printer.junction(rest, false))?;
                Binder.of(format!("{test} => {conclusion}"))
            }
            ExprKind::Or(operands) => Or.of(self.junction(operands, false)?),

            // The text of the operand has the same runtime error.
            ExprKind::If(parts) if self.is_check(parts) => {
                self.given(&parts[0], true, |printer| printer.form(&parts[1], needed))?
            }
            ExprKind::If(parts) => {
                let test = self.text(&parts[0], Or)?;
                let then = self.given(&parts[0], true, |printer| printer.text(&parts[1], Or))?;
                let otherwise = self.given(&parts[0], false, |printer| printer.text(&parts[2], Or))?;
                Binder.of(format!("if {test} then {then} else {otherwise}"))
            }

            ExprKind::Quantified(Quantifier::Forall, ..) => {
                Binder.of(format!("forall {}", self.binding(expression)?))
            }
            ExprKind::Quantified(Quantifier::Exists, ..) => {
                Binder.of(format!("exists {}", self.binding(expression)?))
            }
            ExprKind::Sum(..) if let Some(number) = self.counted_number(expression) => {
                self.form(number, needed)?
            }
            ExprKind::Sum(..) => {
                let function = if expression.is_count() { "count" } else { "sum" };
                Atom.of(format!("{function}({})", self.binding(expression)?))
            }

            ExprKind::Member(_)
            | ExprKind::Present(_)
            | ExprKind::Count(_)
            | ExprKind::Formula(_)
            | ExprKind::Deadlock => return None,
        })
    }

    fn is_number(&self, expression: &Expr) -> bool {
        self.protocol.natural(&expression.ty).is_some()
    }

    /// Returns the natural number that an expression encodes, if it is a constant.
    fn numeral(&self, expression: &Expr) -> Option<usize> {
        let ExprKind::Read(place) = &expression.kind else { return None };
        let natural = self.protocol.natural(&expression.ty)?;
        match &place.owner {
            Some(previous) if place.variable == natural.up => Some(self.numeral(previous)? + 1),
            _ => (place.variable == natural.zero).then_some(0),
        }
    }

    /// Whether an expression encodes `<` on natural numbers.
    fn is_less(&self, expression: &Expr) -> bool {
        matches!(&expression.kind, ExprKind::Related(Relation::Tree(TreeRelation::Left), sides) if self.is_number(&sides[0]))
    }

    /// Returns the natural number that an expression encodes as the count of the smaller ones.
    fn counted_number<'e>(&self, expression: &'e Expr) -> Option<&'e Expr> {
        let ExprKind::Sum(local, body) = &expression.kind else { return None };
        let ExprKind::Related(_, sides) = &body.kind else { return None };
        let is_count = self.is_less(body) && sides[0].is_local(local.id) && !sides[1].uses(&[local.id]);
        is_count.then(|| &sides[1])
    }

    /// Whether lowering has added an `if` only for the runtime error that it has unless its test holds.
    fn is_check(&self, [test, _, otherwise]: &[Expr; 3]) -> bool {
        let reads_through_none = matches!(
            &otherwise.kind,
            ExprKind::Read(Place { owner: Some(owner), .. }) if matches!(owner.kind, ExprKind::Constant(NONE))
        );
        matches!(test.kind, ExprKind::Present(_)) || reads_through_none && self.is_number(otherwise)
    }

    fn constant(&self, constant: &Expr, value: i64) -> Form {
        let ty = &constant.ty;
        let is_reference = matches!(ty.domain, Domain::Component(_) | Domain::Sort(_) | Domain::Empty);
        if value == NONE && (ty.is_optional || is_reference && !self.protocol.is_signed(ty)) {
            return Precedence::Atom.of("none".to_owned());
        }

        let precedence = if value < 0 { Precedence::Sum } else { Precedence::Atom };
        precedence.of(self.protocol.constant_name(ty, value))
    }

    fn comparison(&mut self, comparison: Comparison, sides: &[Expr]) -> Option<Form> {
        // The text of a checked value has the same runtime error.
        if let [Expr { kind: ExprKind::If(parts), .. }, other] = sides
            && self.is_check(parts)
            && parts[1].kind.variable().is_some_and(|variable| self.protocol.is_tag(variable))
        {
            return self.given(&parts[0], true, |printer| {
                printer.comparison(comparison, &[parts[1].clone(), other.clone()])
            });
        }

        // The encoding tests in this way whether a number is within the bound.
        if self.is_number(&sides[0]) && matches!(sides[1].kind, ExprKind::Constant(NONE)) {
            return None;
        }
        if let [Expr { kind: ExprKind::Read(place), .. }, Expr { kind: ExprKind::Constant(tag), .. }] = sides
            && self.protocol.is_tag(place.variable)
        {
            let variants = [self.protocol.symbol(*tag)];
            let test = self.given_position(place, |stored, known| stored.is_among(&variants, known))?;
            let text = if comparison == Comparison::Equal { test } else { format!("!({test})") };
            return Some(Precedence::Comparison.of(text));
        }

        let sides = self.texts(sides, Precedence::Sum)?;
        Some(Precedence::Comparison.of(sides.join(&format!(" {} ", comparison.symbol()))))
    }

    fn arithmetic(&mut self, operator: Arithmetic, [left, right]: &[Expr; 2]) -> Option<Form> {
        let [own, tighter] = match operator {
            Arithmetic::Add | Arithmetic::Subtract => [Precedence::Sum, Precedence::Product],
            _ => [Precedence::Product, Precedence::Atom],
        };
        let left = self.text(left, own)?;
        let right = self.text(right, tighter)?;
        Some(own.of(format!("{left} {} {right}", operator.symbol())))
    }

    fn negation(&mut self, operand: &Expr) -> Option<Form> {
        match &operand.kind {
            ExprKind::Compare(comparison, sides) => self.comparison(comparison.negated(), &sides[..]),
            ExprKind::Related(_, sides) if self.is_less(operand) => {
                self.comparison(Comparison::AtLeast, sides)
            }
            _ => Some(Precedence::Comparison.of(format!("!{}", self.text(operand, Precedence::Atom)?))),
        }
    }

    /// Writes a conjunction or a disjunction. Each operand is evaluated only if the earlier ones have not decided it.
    fn junction(&mut self, operands: &[Expr], is_all: bool) -> Option<String> {
        let (separator, needed) = if is_all { (" & ", Precedence::And) } else { (" | ", Precedence::Or) };
        let outer = self.known.len();
        let mut texts = Vec::new();
        for operand in operands {
            texts.push(self.text(operand, needed));
            self.assume(operand, is_all);
        }
        self.known.truncate(outer);

        let texts: Vec<String> = texts.into_iter().collect::<Option<_>>()?;
        Some(if texts.is_empty() { is_all.to_string() } else { texts.join(separator) })
    }

    fn relation(&mut self, relation: Relation, arguments: &[Expr]) -> Option<Form> {
        let architecture = &self.protocol.architecture;
        let arguments = self.texts(arguments, Precedence::Atom)?;
        let call = |name: String| Precedence::Atom.of(format!("{name}({})", arguments.join(", ")));
        let infix = |words: &str| Precedence::Comparison.of(arguments.join(&format!(" {words} ")));
        Some(match relation {
            Relation::Link(link) => call(architecture.links[link].name.clone()),
            Relation::Closure(link) => call(format!("{}+", architecture.links[link].name)),
            Relation::Tree(TreeRelation::Left) => infix("left of"),
            Relation::Tree(TreeRelation::Above) => infix("above"),
            Relation::Tree(TreeRelation::Within(head)) => {
                infix(&format!("within {}", architecture.predicates[head].name))
            }
            Relation::Tree(TreeRelation::Meets(..) | TreeRelation::Link(_)) => return None,
        })
    }

    /// Runs `write` where `test` is known to have this `truth`.
    fn given<T>(&mut self, test: &Expr, truth: bool, write: impl FnOnce(&mut Self) -> T) -> T {
        let outer = self.known.len();
        self.assume(test, truth);
        let written = write(self);
        self.known.truncate(outer);
        written
    }

    /// Records the flags and the bounds on positions that hold if `test` has this `truth`.
    fn assume(&mut self, test: &Expr, truth: bool) {
        let next = self.next;
        let form = match (&test.kind, truth) {
            (ExprKind::Not(inner), _) => return self.assume(inner, !truth),
            (ExprKind::Present(flag), _) => return self.assume(flag, truth),
            (ExprKind::And(parts), true) | (ExprKind::Or(parts), false) => {
                return parts.iter().for_each(|part| self.assume(part, truth));
            }
            (ExprKind::Read(_) | ExprKind::Compare(..) | ExprKind::Related(..), true) => {
                self.form(test, Precedence::Comparison)
            }
            (ExprKind::Compare(..), false) => self.negation(test),
            _ => None,
        };
        self.known.extend(form.map(|form| form.text));
        self.next = next;
    }

    /// Writes the value that a place stores. In an absent optional value or an unused cell, that is a placeholder, which
    /// the model cannot read.
    fn read(&mut self, place: &Place) -> Option<Form> {
        // The language can test a tag, but has no name for it.
        let protocol = self.protocol;
        if protocol.is_tag(place.variable) {
            return None;
        }

        let (text, is_plain) = self.given_position(place, |stored, known| {
            let text = stored.assuming(known);
            let is_plain = text == stored.place;
            (text, is_plain)
        })?;
        let precedence = if !is_plain {
            Precedence::Atom
        } else if protocol.is_written_as_test(place.variable) {
            Precedence::Comparison
        } else if protocol.is_arithmetic(place.variable) {
            Precedence::Sum
        } else {
            Precedence::Atom
        };
        Some(precedence.of(text))
    }

    /// Runs `write` on the text of a place, and on the tests that hold where it is read. These include the check of its
    /// position in a sequence.
    fn given_position<T>(
        &mut self,
        place: &Place,
        write: impl FnOnce(&StoredText, &[String]) -> T,
    ) -> Option<T> {
        let owner = match &place.owner {
            Some(owner) if self.protocol.is_arithmetic(place.variable) => {
                Some(self.text(owner, Precedence::Sum)?)
            }
            Some(owner) => Some(self.text(owner, Precedence::Atom)?),
            None => None,
        };
        let indices = self.texts(&place.indices, Precedence::Sum)?;
        let stored = self.protocol.guarded_text(place.variable, owner.as_deref(), &indices);

        Some(match place.indices.last().map(|position| &position.kind) {
            Some(ExprKind::If(parts)) if self.is_check(parts) => {
                self.given(&parts[0], true, |printer| write(&stored, &printer.known))
            }
            _ => write(&stored, &self.known),
        })
    }

    /// Writes the binder and the body of a quantifier or a sum, as in `m in net: m.amount`.
    fn binding(&mut self, binder: &Expr) -> Option<String> {
        let local = binder.kind.bound_name()?;
        let name = self.fresh_name();
        let outer = self.names.len();

        let range = self.range(binder, &name).unwrap_or_else(|| {
            self.names.push((local.id, name.clone()));
            let text = format!("in {}", self.protocol.type_name(&local.ty));
            Range { text, test: build::truth(true), body: binder.operands()[0].clone() }
        });
        let body = self.given(&range.test, true, |printer| printer.text(&range.body, Precedence::Binder));
        self.names.truncate(outer);
        Some(format!("{name} {}: {}", range.text, body?))
    }

    fn fresh_name(&mut self) -> String {
        loop {
            let name = name(self.protocol, self.next);
            self.next += 1;
            if self.names.iter().all(|(_, text)| *text != name) {
                return name;
            }
        }
    }

    /// If a binder ranges over a stored set or below a stored number, binds its names, and returns that range.
    fn range(&mut self, binder: &Expr, name: &str) -> Option<Range> {
        let mut locals = Vec::new();
        let mut inner = binder;
        while let Some(local) = inner.kind.bound_name()
            && is_same_binder(binder, inner)
        {
            locals.push(local);
            inner = inner.operands()[0];
        }

        let is_universal = matches!(binder.kind, ExprKind::Quantified(Quantifier::Forall, ..));
        let (test, body) = match &inner.kind {
            ExprKind::Or(parts) if is_universal => {
                (build::not(parts.first()?.clone()), build::any(parts[1..].to_vec()))
            }
            ExprKind::And(parts) if !is_universal => {
                (parts.first()?.clone(), build::all(parts[1..].to_vec()))
            }
            ExprKind::If(parts) if !is_universal && build::is(&parts[2], false) => {
                (parts[0].clone(), parts[1].clone())
            }
            _ => return None,
        };

        let text = match (&test.kind, &locals[..]) {
            (ExprKind::Compare(Comparison::Less, sides), [local]) => self.interval(sides, local, name)?,
            (ExprKind::Read(place), _) => self.members(place, &locals, name)?,
            _ => return None,
        };
        Some(Range { text, test, body })
    }

    /// Binds `local` and writes its range, if it is the first of two natural numbers, and the second is stored.
    fn interval(&mut self, [number, end]: &[Expr; 2], local: &Local, name: &str) -> Option<String> {
        let is_stored = matches!(end.kind, ExprKind::Read(_)) && !end.uses(&[local.id]);
        if !number.is_local(local.id) || !self.is_number(number) || !is_stored {
            return None;
        }

        let end = self.text(end, Precedence::Atom)?;
        self.names.push((local.id, name.to_owned()));
        Some(format!("< {end}"))
    }

    /// Binds the `locals` and writes their range, if `place` tests that they are the fields of a member of a set.
    fn members(&mut self, place: &Place, locals: &[&Local], name: &str) -> Option<String> {
        let protocol = self.protocol;
        let fields = protocol.member_fields(place.variable).filter(|fields| fields.len() == locals.len())?;
        let dimensions = protocol.dimensions(place.variable);
        let (address, member) = place.indices.split_at(dimensions);

        let types = &protocol.variables[place.variable].indices[dimensions..];
        let is_member = itertools::izip!(member, types, locals)
            .all(|(field, ty, local)| field.is_local(local.id) && local.ty == *ty);
        let ids = locals.iter().map(|local| local.id).collect_vec();
        let is_fixed = place.owner.as_deref().into_iter().chain(address).all(|operand| !operand.uses(&ids));
        if !is_member || !is_fixed || protocol.enclosing_flag(place.variable).is_some() {
            return None;
        }

        let owner = match &place.owner {
            Some(owner) => self.text(owner, Precedence::Atom)? + ".",
            None => String::new(),
        };
        let set = protocol.part_text(place.variable, &self.texts(address, Precedence::Sum)?);
        self.names.extend(ids.into_iter().zip(fields).map(|(id, path)| (id, format!("{name}{path}"))));
        Some(format!("in {owner}{set}"))
    }
}

fn is_same_binder(outer: &Expr, inner: &Expr) -> bool {
    match (&outer.kind, &inner.kind) {
        (ExprKind::Quantified(first, ..), ExprKind::Quantified(second, ..)) => first == second,
        (ExprKind::Sum(..), ExprKind::Sum(..)) => true,
        _ => false,
    }
}
