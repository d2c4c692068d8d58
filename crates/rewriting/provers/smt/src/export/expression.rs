//! Translates ideal expressions, each to its value and to the condition under which it has a runtime error.

use std::rc::Rc;
use std::slice;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_architecture::Linear;
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Domain, Expr, ExprKind, Local, NONE, Place, Quantifier, Reads, Relation, Type, VariableId,
};
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_rules::live::Places;

use super::steps::Write;
use super::{Export, Exported, MAX_SIZE, Meaning, NoExport, Sum, TOO_LARGE, operand_types};
use crate::term::{
    Head, Name, Names, Operator, Term, all, any, arithmetic, at_most, choice, constant, equal, integer,
    junction, less, not, total, truth,
};

/// The greatest number of values of a range or an enumeration for which a binder is unrolled.
const MAX_UNROLLED: usize = 8;

/// The translation of an expression.
pub(crate) struct Evaluated<T = Term> {
    /// The value, unless there is a runtime error.
    pub(crate) value: T,
    pub(crate) fault: Term,
}

/// Returns the values of a type, if it has few.
pub(super) fn few_values(ty: &Type) -> Option<Vec<Term>> {
    let values = match &ty.domain {
        Domain::Bool => vec![0, 1],
        Domain::Range { low, high } => (*low..=*high).take(MAX_UNROLLED + 1).collect(),
        Domain::Enumeration(values) => values.to_vec(),
        Domain::Component(_) | Domain::Sort(_) | Domain::Subset(_) | Domain::Empty => return None,
    };
    (values.len() <= MAX_UNROLLED).then(|| values.into_iter().map(|value| constant(value, ty)).collect())
}

fn compare(left: Term, comparison: Comparison, right: Term) -> Term {
    match comparison {
        Comparison::Equal => equal(left, right),
        Comparison::NotEqual => not(equal(left, right)),
        Comparison::Less => less(left, right),
        Comparison::AtMost => at_most(left, right),
        Comparison::Greater => less(right, left),
        Comparison::AtLeast => at_most(right, left),
    }
}

fn indicator(condition: Term) -> Term {
    choice(condition, integer(1), integer(0))
}

impl Export<'_> {
    /// Whether an expression may read a variable that satisfies `test`.
    pub(super) fn depends_on(&self, expression: &Expr, test: impl Fn(VariableId) -> bool) -> bool {
        expression.contains(&|part| match part.kind.reads() {
            Reads::Nothing => false,
            Reads::Variable(variable) => test(variable),
            Reads::States | Reads::Guards => true,
        })
    }

    /// Translates an expression in the state after some `writes`.
    pub(super) fn evaluate(&mut self, expression: &Expr, writes: &[Write]) -> Exported<Evaluated> {
        self.charge()?;
        let evaluated = match &expression.kind {
            ExprKind::Read(place) => {
                let Evaluated { value: operands, fault } = self.address(place, writes)?;
                Evaluated { value: self.read(place.variable, &operands, writes)?, fault }
            }
            ExprKind::And(operands) => self.junction(true, operands, writes)?,
            ExprKind::Or(operands) => self.junction(false, operands, writes)?,
            ExprKind::If(parts) => self.conditional(parts, writes)?,
            ExprKind::Quantified(quantifier, local, body) => {
                self.quantification(*quantifier, local, body, writes)?
            }
            ExprKind::Sum(..) => self.summation(expression, writes)?,
            _ => self.strict(expression, writes)?,
        };
        if evaluated.value.size.max(evaluated.fault.size) > MAX_SIZE { Err(TOO_LARGE) } else { Ok(evaluated) }
    }

    /// Translates a form that evaluates all its operands once.
    fn strict(&mut self, expression: &Expr, writes: &[Write]) -> Exported<Evaluated> {
        let mut values = Vec::new();
        let mut faults = Vec::new();
        for operand in expression.operands() {
            let Evaluated { value, fault } = self.evaluate(operand, writes)?;
            values.push(value);
            faults.push(fault);
        }

        let operand = |position: usize| values[position].clone();
        let value = match &expression.kind {
            ExprKind::Constant(value) => constant(*value, &expression.ty),
            ExprKind::Local(id) => self.locals[id].clone(),
            ExprKind::Value(_) => operand(0),
            ExprKind::Not(_) => not(operand(0)),
            ExprKind::Compare(comparison, _) => compare(operand(0), *comparison, operand(1)),
            ExprKind::Present(_) => {
                faults.push(not(operand(0)));
                truth(true)
            }
            ExprKind::Arithmetic(operator, _) => {
                faults.extend(operator.divides().then(|| less(operand(1), integer(1))));
                arithmetic(operand(0), *operator, operand(1))
            }

            ExprKind::Size(ty) => self.symbol(Meaning::Size(*ty), Vec::new()),
            ExprKind::Count(places) => self.state_count(places, writes)?,
            ExprKind::Related(relation, _) => self.related(*relation, values),

            ExprKind::Formula(_) => {
                return Err(NoExport::Unsupported("the property is a formula about the architecture"));
            }
            ExprKind::Deadlock => {
                assert!(writes.is_empty(), "a deadlock has no obligation about a step");
                self.deadlock()?
            }
            ExprKind::Member(_) => unreachable!("no step chooses a set"),
            ExprKind::Numbered(_) => unreachable!("the expression is ideal"),
            ExprKind::Read(_)
            | ExprKind::And(_)
            | ExprKind::Or(_)
            | ExprKind::If(_)
            | ExprKind::Quantified(..)
            | ExprKind::Sum(..) => {
                unreachable!("this form has a rule of its own")
            }
        };
        Ok(Evaluated { value, fault: any(faults) })
    }

    /// Translates the owner and the indices of a place.
    pub(super) fn address(&mut self, place: &Place, writes: &[Write]) -> Exported<Evaluated<Vec<Term>>> {
        let mut values = Vec::new();
        let mut faults = Vec::new();
        for (operand, ty) in place.operands().zip_eq(operand_types(self.protocol, place.variable)) {
            let Evaluated { value, fault } = self.checked(operand, &ty, writes)?;
            values.push(value);
            faults.push(fault);
        }
        Ok(Evaluated { value: values, fault: any(faults) })
    }

    /// Translates an expression whose value must be in `ty`.
    pub(super) fn checked(&mut self, expression: &Expr, ty: &Type, writes: &[Write]) -> Exported<Evaluated> {
        let Evaluated { value, fault } = self.evaluate(expression, writes)?;
        let is_outside = if !self.protocol.may_be_outside(expression, ty, &[]) {
            truth(false)
        } else if self.protocol.is_actor(ty) {
            equal(value.clone(), integer(NONE))
        } else {
            not(self.is_in(&value, ty))
        };
        Ok(Evaluated { value, fault: any([fault, is_outside]) })
    }

    /// Translates a conjunction (`is_all`) or a disjunction. An operand is evaluated unless an earlier one decides it.
    fn junction(&mut self, is_all: bool, operands: &[Expr], writes: &[Write]) -> Exported<Evaluated> {
        let mut values = Vec::new();
        let mut faults = Vec::new();
        for operand in operands {
            let Evaluated { value, fault } = self.evaluate(operand, writes)?;
            if !fault.is(false) {
                let earlier = junction(is_all, values.clone());
                faults.push(all([if is_all { earlier } else { not(earlier) }, fault]));
            }
            values.push(value);
        }
        Ok(Evaluated { value: junction(is_all, values), fault: any(faults) })
    }

    fn conditional(&mut self, [test, then, otherwise]: &[Expr; 3], writes: &[Write]) -> Exported<Evaluated> {
        let test = self.evaluate(test, writes)?;
        let then = self.evaluate(then, writes)?;
        let otherwise = self.evaluate(otherwise, writes)?;

        // A position in a sequence has this form. Solvers are much faster without the test inside each index.
        let value = if otherwise.fault.is(true) {
            then.value
        } else {
            choice(test.value.clone(), then.value, otherwise.value)
        };
        let fault =
            any([test.fault, all([test.value.clone(), then.fault]), all([not(test.value), otherwise.fault])]);
        Ok(Evaluated { value, fault })
    }

    /// Runs `translate` while `local` has this value.
    pub(super) fn binding<T>(
        &mut self,
        local: &Local,
        value: Term,
        translate: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let hidden = self.locals.insert(local.id, value);
        let translated = translate(self);
        self.locals.extend(hidden.map(|value| (local.id, value)));
        translated
    }

    /// Translates `body` for each of some `values` of `local`.
    fn for_each(
        &mut self,
        local: &Local,
        values: Vec<Term>,
        body: &Expr,
        writes: &[Write],
    ) -> Exported<Evaluated<Vec<Term>>> {
        let mut results = Vec::new();
        let mut faults = Vec::new();
        for value in values {
            let Evaluated { value, fault } =
                self.binding(local, value, |export| export.evaluate(body, writes))?;
            results.push(value);
            faults.push(fault);
        }
        Ok(Evaluated { value: results, fault: any(faults) })
    }

    fn quantification(
        &mut self,
        quantifier: Quantifier,
        local: &Local,
        body: &Expr,
        writes: &[Write],
    ) -> Exported<Evaluated> {
        let is_all = quantifier == Quantifier::Forall;
        if let Some(values) = few_values(&local.ty) {
            let Evaluated { value, fault } = self.for_each(local, values, body, writes)?;
            return Ok(Evaluated { value: junction(is_all, value), fault });
        }

        let name = self.names.fresh(&local.ty);
        let Evaluated { value, fault } =
            self.binding(local, name.term(), |export| export.evaluate(body, writes))?;
        let names = slice::from_ref(&name);
        let value = if is_all { self.forall(names, value) } else { self.exists(names, value) };
        Ok(Evaluated { value, fault: self.exists(names, fault) })
    }

    /// Translates a sum. Directly nested ones become one sum over tuples.
    fn summation(&mut self, sum: &Expr, writes: &[Write]) -> Exported<Evaluated> {
        if let ExprKind::Sum(local, body) = &sum.kind
            && let Some(values) = few_values(&local.ty)
        {
            let Evaluated { value, fault } = self.for_each(local, values, body, writes)?;
            let value =
                if body.ty == Type::BOOL { total(value.into_iter().map(indicator)) } else { total(value) };
            return Ok(Evaluated { value, fault });
        }

        let outer = self.locals.clone();
        let mut names = Vec::new();
        let mut body = sum;
        while let ExprKind::Sum(local, inner) = &body.kind {
            let name = self.names.fresh(&local.ty);
            self.locals.insert(local.id, name.term());
            names.push(name);
            body = inner;
        }
        let Evaluated { value, fault } = self.evaluate(body, writes)?;
        let owner = self.owner(body, &names);
        self.locals = outer;

        // The sum axiom needs almost all summands to be 0. Confinement ensures that only for those without a fault.
        // It relies on the types of the free names. A loop's name may get an ill-typed index, but steps have no such sums.
        let mut summand = if sum.is_count() { indicator(value) } else { value };
        let unbounded = names.iter().filter(|name| self.protocol.is_value_sort(&name.ty)).collect_vec();
        let is_finite = match unbounded[..] {
            [] => true,
            [name] => self.protocol.natural(&name.ty).is_some() && has_end(&summand, name),
            _ => false,
        };
        if !is_finite {
            summand = choice(fault.clone(), integer(0), summand);
        }
        Ok(Evaluated {
            value: self.sum(&names, summand, sum.is_count(), owner),
            fault: self.exists(&names, fault),
        })
    }

    /// Returns the component that the `summand` of a sum over `names` links with one of these, if there is one.
    fn owner(&self, summand: &Expr, names: &[Name]) -> Option<Term> {
        let mut owner = None;
        summand.visit(&mut |part| {
            let ExprKind::Related(Relation::Link(_) | Relation::Closure(_), ends) = &part.kind else {
                return;
            };
            let ends = ends.iter().filter_map(|end| match &end.kind {
                ExprKind::Local(id) => self.locals.get(id),
                _ => None,
            });
            let (summed, others): (Vec<_>, Vec<_>) =
                ends.partition(|end| names.iter().any(|name| name.term() == **end));
            if let ([_], [other], None) = (&summed[..], &others[..], &owner) {
                owner = Some((*other).clone());
            }
        });
        owner
    }

    /// Returns the sum of `summand` over all values of `names`.
    fn sum(&mut self, names: &[Name], summand: Term, is_count: bool, owner: Option<Term>) -> Term {
        let (used, free): (Vec<_>, Vec<_>) =
            summand.free_names().into_iter().partition(|name| names.contains(name));
        if summand == integer(0) {
            return summand;
        } else if let ([], [name]) = (&used[..], names)
            && let Some(ty) = name.ty.component()
            && self.protocol.is_actor(&name.ty)
        {
            return arithmetic(summand, Arithmetic::Multiply, self.symbol(Meaning::Size(ty), Vec::new()));
        }

        // All names are numbered anew, so that sums that differ only in their names share a symbol.
        let mut numbering = Names::default();
        let parameters = free.iter().map(|name| numbering.fresh(&name.ty)).collect_vec();
        let bound = names.iter().map(|name| numbering.fresh(&name.ty)).collect_vec();
        let renamed = parameters.iter().chain(&bound).map(Name::term);
        let mut renaming = free.iter().chain(names).cloned().zip_eq(renamed).collect();
        let body = summand.substituted(&mut renaming, &mut numbering);

        let owner = owner.filter(|owner| owner.free_names().iter().all(|name| free.contains(name)));
        let owner = owner.map(|owner| owner.substituted(&mut renaming, &mut numbering));
        let sum = Sum { parameters, names: bound, body, is_count, owner };
        self.symbol(Meaning::Sum(Rc::new(sum)), free.iter().map(Name::term).collect())
    }

    /// Returns the number of components that are in one of these states.
    fn state_count(&mut self, places: &Places, writes: &[Write]) -> Exported<Term> {
        let mut counts = Vec::new();
        for ty in places.iter().map(|(ty, _)| *ty).unique() {
            let Some(states) = &self.protocol.states[ty] else { unreachable!("a counted state has a name") };
            let name = self.names.fresh(&Domain::Component(ty).into());
            let current = self.read(states.variable, &[name.term()], writes)?;

            let counted = places.iter().filter(|(owner, _)| *owner == ty);
            let is_counted =
                any(counted.map(|(_, state)| equal(current.clone(), integer(states.values[*state]))));
            counts.push(self.sum(&[name], indicator(is_counted), true, None));
        }
        Ok(total(counts))
    }

    /// Translates a relation. Those of a line or a ring follow from the positions.
    pub(super) fn related(&mut self, relation: Relation, arguments: Vec<Term>) -> Term {
        let exist = all(arguments.iter().map(|argument| at_most(integer(0), argument.clone())));
        let linear = match relation {
            Relation::Link(link) | Relation::Closure(link) => self.table.linear(link),
            Relation::Tree(_) => None,
        };

        let holds = match (relation, linear, &arguments[..]) {
            (Relation::Tree(TreeRelation::Left), _, [from, to])
            | (Relation::Closure(_), Some(Linear::Line), [from, to]) => less(from.clone(), to.clone()),
            (Relation::Closure(_), Some(Linear::Ring), _) => truth(true),
            (Relation::Link(_), Some(Linear::Line), [from, to]) => {
                equal(total([from.clone(), integer(1)]), to.clone())
            }
            (Relation::Link(_), Some(Linear::Ring), [from, to]) => {
                let next = total([from.clone(), integer(1)]);
                equal(choice(equal(next.clone(), self.total_size()), integer(0), next), to.clone())
            }
            _ => self.symbol(Meaning::Relation(relation), arguments),
        };
        all([exist, holds])
    }
}

/// Whether `summand` is evidently 0 unless `name` is below some other term, as in a sum over a sequence.
fn has_end(summand: &Term, name: &Name) -> bool {
    let (Head::Operator(Operator::If), [test, _, otherwise]) = (&summand.head, &summand.operands[..]) else {
        return false;
    };
    let first = if test.head == Head::Operator(Operator::And) { &test.operands[0] } else { test };
    let (Head::Operator(Operator::Less), [position, end]) = (&first.head, &first.operands[..]) else {
        return false;
    };
    *otherwise == integer(0) && *position == name.term() && !end.free_names().contains(name)
}
