//! The reads from which lemmas are guessed, and the text of the expressions that are built from them.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Domain, Expr, ExprKind, Local, LocalId, NONE, Protocol, Quantifier, Relation, Type,
    VariableId, build,
};

/// The maximum number of values of a range that are tried one by one.
const MAX_VALUES: u64 = 8;

/// The maximum number of reads of one variable.
const MAX_ELEMENTS: usize = 32;

/// Returns the values of a small finite type, and no values of any other type.
pub(crate) fn constants(ty: &Type) -> Vec<i64> {
    match &ty.domain {
        Domain::Bool => vec![0, 1],
        Domain::Enumeration(values) => values.to_vec(),
        Domain::Range { low, high } if high.abs_diff(*low) < MAX_VALUES => (*low..=*high).collect(),
        _ => Vec::new(),
    }
}

/// Returns some ways to give each of the `names` one of the `operands`, or a constant.
pub(crate) fn fillings(names: &[Local], operands: &[Expr]) -> Vec<Vec<Expr>> {
    let mut choices = Vec::new();
    for Local { ty, .. } in names {
        let fitting = operands.iter().filter(|operand| operand.ty == *ty).cloned();
        choices.push(
            fitting.chain(constants(ty).into_iter().map(|value| build::constant(value, ty))).collect_vec(),
        );
    }
    choices.into_iter().multi_cartesian_product().take(MAX_ELEMENTS).collect()
}

/// Returns the reads of a variable whose owner and indices are among the `operands`, or are constants.
pub(crate) fn reads(protocol: &Protocol, variable: VariableId, operands: &[Expr]) -> Vec<Expr> {
    let fillings = fillings(&protocol.operand_names(variable), operands);
    fillings.into_iter().map(|operands| build::read(protocol, variable, operands)).collect()
}

/// The strength with which a form binds its operands.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Precedence {
    Binder,
    Or,
    And,
    Comparison,
    Sum,
    Product,
    Atom,
}

/// Writes ideal expressions in the model's language.
pub(crate) struct Printer<'a> {
    protocol: &'a Protocol,
    /// The text of each local name, the innermost last.
    names: Vec<(LocalId, String)>,
}

impl<'a> Printer<'a> {
    pub(crate) fn new(protocol: &'a Protocol, free: &[Local]) -> Self {
        Printer { protocol, names: free.iter().map(|local| (local.id, local.name.clone())).collect() }
    }

    /// Returns the text for a place that needs at least this precedence, or `None` if a form is not supported.
    pub(crate) fn text(&mut self, expression: &Expr, needed: Precedence) -> Option<String> {
        let (text, precedence) = self.form(expression)?;
        Some(if precedence < needed { format!("({text})") } else { text })
    }

    fn texts<'e>(
        &mut self,
        expressions: impl IntoIterator<Item = &'e Expr>,
        needed: Precedence,
    ) -> Option<Vec<String>> {
        expressions.into_iter().map(|expression| self.text(expression, needed)).collect()
    }

    fn form(&mut self, expression: &Expr) -> Option<(String, Precedence)> {
        use Precedence::{And, Atom, Binder, Or, Product, Sum};
        let protocol = self.protocol;
        Some(match &expression.kind {
            ExprKind::Constant(NONE) if expression.ty.is_optional => ("none".to_owned(), Atom),
            ExprKind::Constant(value) => {
                (protocol.constant_name(&expression.ty, *value), if *value < 0 { Sum } else { Atom })
            }
            ExprKind::Local(id) => (self.names.iter().rfind(|(known, _)| known == id)?.1.clone(), Atom),
            ExprKind::Size(ty) => (format!("#{}", protocol.architecture.types[*ty].name), Atom),
            ExprKind::Value(number) => self.form(number)?,
            ExprKind::Read(place) => {
                let owner = self.texts(place.owner.as_deref(), Atom)?.pop();
                let text =
                    protocol.place_text(place.variable, owner.as_deref(), &self.texts(&place.indices, Sum)?);
                (
                    text,
                    if protocol.is_written_as_test(place.variable) { Precedence::Comparison } else { Atom },
                )
            }
            ExprKind::Related(Relation::Link(link), arguments) => (
                format!(
                    "{}({})",
                    protocol.architecture.links[*link].name,
                    self.texts(arguments, Or)?.join(", ")
                ),
                Atom,
            ),
            ExprKind::Not(operand) => match &operand.kind {
                ExprKind::Compare(comparison, sides) => {
                    self.form(&build::condition(ExprKind::Compare(comparison.negated(), sides.clone())))?
                }
                _ => (format!("!{}", self.text(operand, Atom)?), Atom),
            },
            ExprKind::And(operands) if !operands.is_empty() => (self.texts(operands, And)?.join(" & "), And),
            ExprKind::Or(operands) => match operands.split_first()? {
                (Expr { kind: ExprKind::Not(premise), .. }, rest @ [_, ..]) => {
                    (format!("{} => {}", self.text(premise, And)?, self.texts(rest, Or)?.join(" | ")), Binder)
                }
                _ => (self.texts(operands, Or)?.join(" | "), Or),
            },
            ExprKind::Compare(comparison, sides) => {
                let symbol = comparison.symbol();
                (self.texts(&sides[..], Sum)?.join(&format!(" {symbol} ")), Precedence::Comparison)
            }
            ExprKind::Arithmetic(operator, both) => {
                let [own, right] = if matches!(operator, Arithmetic::Add | Arithmetic::Subtract) {
                    [Sum, Product]
                } else {
                    [Product, Atom]
                };
                (
                    format!(
                        "{} {} {}",
                        self.text(&both[0], own)?,
                        operator.symbol(),
                        self.text(&both[1], right)?
                    ),
                    own,
                )
            }
            ExprKind::If(parts) => {
                let parts = self.texts(&parts[..], Or)?;
                (format!("if {} then {} else {}", parts[0], parts[1], parts[2]), Binder)
            }
            ExprKind::Quantified(Quantifier::Forall, ..) => {
                (format!("forall {}", self.binding(expression)?), Binder)
            }
            ExprKind::Quantified(Quantifier::Exists, ..) => {
                (format!("exists {}", self.binding(expression)?), Binder)
            }
            ExprKind::Sum(..) => {
                let word = if expression.is_count() { "count" } else { "sum" };
                (format!("{word}({})", self.binding(expression)?), Atom)
            }
            _ => return None,
        })
    }

    /// Writes the binder and the body of a quantifier or a sum, as in `m in net: m.amount`.
    fn binding(&mut self, expression: &Expr) -> Option<String> {
        let outer = self.names.len();
        let name = self.fresh_name(expression);
        let local = expression.kind.bound_name()?;
        let (range, body) = match self.guarded_range(expression, &name) {
            Some(found) => found,
            None => {
                self.names.truncate(outer);
                self.names.push((local.id, name.clone()));
                (format!("in {}", self.protocol.type_name(&local.ty)), expression.operands()[0].clone())
            }
        };
        let body = self.text(&body, Precedence::Binder);
        self.names.truncate(outer);
        Some(format!("{name} {range}: {}", body?))
    }

    /// If a binder ranges over a stored set or below a number, binds its names, and returns that range and the body.
    fn guarded_range(&mut self, binder: &Expr, name: &str) -> Option<(String, Expr)> {
        let mut locals = Vec::new();
        let mut body = binder;
        while let Some(local) = body.kind.bound_name().filter(|_| is_same_binder(binder, body)) {
            locals.push(local.id);
            body = body.operands()[0];
        }

        let is_universal = matches!(binder.kind, ExprKind::Quantified(Quantifier::Forall, ..));
        let (guard, rest) = match &body.kind {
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

        let range = match &guard.kind {
            ExprKind::Compare(Comparison::Less, sides)
                if locals.len() == 1
                    && sides[0].is_local(locals[0])
                    && matches!(sides[1].kind, ExprKind::Read(_))
                    && self.protocol.natural(&sides[0].ty).is_some() =>
            {
                let end = self.text(&sides[1], Precedence::Atom)?;
                self.names.push((locals[0], name.to_owned()));
                format!("< {end}")
            }
            ExprKind::Read(place) => {
                let fields = self
                    .protocol
                    .member_fields(place.variable)
                    .filter(|fields| fields.len() == locals.len())?;
                let operands = place.operands().collect_vec();
                let (outer, member) = operands.split_at(operands.len() - locals.len());
                if outer.iter().any(|operand| operand.uses(&locals))
                    || !member.iter().zip(&locals).all(|(field, id)| field.is_local(*id))
                {
                    return None;
                }
                self.names
                    .extend(locals.into_iter().zip(fields).map(|(id, path)| (id, format!("{name}{path}"))));
                format!("in {}", self.form(&guard)?.0.split_once(" in ")?.1)
            }
            _ => return None,
        };
        Some((range, rest))
    }

    fn fresh_name(&self, binder: &Expr) -> String {
        let stems = if matches!(binder.kind, ExprKind::Sum(..)) { ["j", "k", "l"] } else { ["x", "y", "z"] };
        let is_taken = |name: &str| {
            self.protocol.declares(name)
                || self.names.iter().any(|(_, text)| text.split('.').next() == Some(name))
        };
        let mut names = (0..).flat_map(|primes| stems.map(|stem| stem.to_owned() + &"'".repeat(primes)));
        names.find(|name| !is_taken(name)).expect("there are infinitely many names")
    }
}

fn is_same_binder(outer: &Expr, inner: &Expr) -> bool {
    match (&outer.kind, &inner.kind) {
        (ExprKind::Quantified(first, ..), ExprKind::Quantified(second, ..)) => first == second,
        (ExprKind::Sum(..), ExprKind::Sum(..)) => true,
        _ => false,
    }
}
