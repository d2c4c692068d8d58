//! Computes an interval of possible initial values for each local of each instance, from the initial
//! conditions.
//!
//! The conditions must restrict a variable of type `int` to finitely many values. For the other types, the
//! intervals save most of the work of enumerating initial states. Intervals are narrowed until they reach a
//! fixed point or a limit on rounds. They over-approximate: no value outside them satisfies the conditions.

use paramcheck_base::index::Idx;
use paramcheck_text::diagnostic::Diagnostic;

use super::context::Context;
use super::names::Names;
use crate::semantics::initial::{Quota, initial_values};
use crate::syntax::ast::PartKind;
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{Arithmetic, Atom, Comparison, Expr, InstanceId, LocalId, System, Term, Type};

/// The maximum number of passes over the conditions.
const MAX_ROUNDS: usize = 20;

/// The maximum number of values to try when searching for one initial state of an instance.
const MAX_TRIED: usize = 10_000;

/// A closed interval. `i64::MIN` and `i64::MAX` mean that it is unbounded on that side.
type Interval = (i64, i64);

const ALL: Interval = (i64::MIN, i64::MAX);

/// Computes the bounds of all instances.
pub(super) fn bounds(context: &mut Context<'_>, names: &Names<'_>, system: &mut System) {
    let mut all = Vec::new();
    for (id, instance) in system.instances.enumerate() {
        let agent = &system.agents[instance.agent];
        let mut bounds: Vec<Interval> =
            agent.locals.iter().map(|local| system.bounds(local.ty).unwrap_or(ALL)).collect();
        let myself = i64::from(id.number());
        for _ in 0..MAX_ROUNDS {
            let before = bounds.clone();
            narrow(&agent.init, true, myself, &mut bounds);
            narrow(&instance.init, true, myself, &mut bounds);
            if bounds == before {
                break;
            }
        }
        for ((local, variable), (low, high)) in agent.locals.enumerate().zip(&bounds) {
            if variable.ty == Type::Int && (*low == i64::MIN || *high == i64::MAX) && low <= high {
                unbounded(context, names, system, id, local);
            }
        }
        all.push(bounds);
    }
    for (instance, bounds) in system.instances.iter_mut().zip(all) {
        instance.bounds = bounds;
    }
    if context.is_error_free() {
        satisfiable(context, names, system);
    }
}

fn unbounded(context: &mut Context<'_>, names: &Names<'_>, system: &System, id: InstanceId, local: LocalId) {
    let instance = &system.instances[id];
    let agent = &names.agents[instance.agent];
    let declared = agent.spans[local];
    let name = &system.agents[instance.agent].locals[local].name;
    let init = agent.tree.parts.iter().find_map(|part| match &part.kind {
        PartKind::Init(init) => Some(init.span),
        _ => None,
    });
    let message = format!("`{name}` of `{}` has infinitely many initial values", instance.name);
    let diagnostic = Diagnostic::new(&codes::UNBOUNDED_INT, message, declared, "the type `int` is unbounded");
    let diagnostic = match init {
        Some(init) => diagnostic.label(init, "this does not give both a lower and an upper bound"),
        None => diagnostic,
    };
    let help =
        format!("give an initial value, as in `init: {name} = 0`, or declare a range: `{name} : 0..10`");
    context.report(diagnostic.help(help));
}

/// Warns if an instance has no initial state.
fn satisfiable(context: &mut Context<'_>, names: &Names<'_>, system: &System) {
    for (id, tree) in system.instances.indices().zip(&names.instances) {
        if initial_values(system, id, Quota { wanted: 1, tries: MAX_TRIED })
            .is_ok_and(|found| found.is_empty())
        {
            let message = format!("`{}` has no initial state, so the system has no run", tree.name.text);
            let label = "no values satisfy both this condition and the agent's `init`";
            context.report(Diagnostic::new(&codes::NO_INITIAL_STATE, message, tree.span, label));
        }
    }
}

/// Narrows `bounds` to the values for which `term` can have the truth value `wanted`. The height of the term
/// bounds the recursion.
fn narrow(term: &Expr, wanted: bool, myself: i64, bounds: &mut [Interval]) {
    match (term, wanted) {
        (Term::Not(inner), _) => narrow(inner, !wanted, myself, bounds),
        (Term::All(all), true) | (Term::Any(all), false) => {
            for operand in all {
                narrow(operand, wanted, myself, bounds);
            }
        }
        (Term::Any(all), true) | (Term::All(all), false) => {
            let branches = all.iter().map(|operand| {
                let mut branch = bounds.to_vec();
                narrow(operand, wanted, myself, &mut branch);
                branch
            });
            let branches: Vec<Vec<Interval>> = branches.collect();
            any_of(&branches, bounds);
        }
        (Term::Implies(left, right), true) => {
            let [mut first, mut other] = [bounds.to_vec(), bounds.to_vec()];
            narrow(left, false, myself, &mut first);
            narrow(right, true, myself, &mut other);
            any_of(&[first, other], bounds);
        }
        (Term::Implies(left, right), false) => {
            narrow(left, true, myself, bounds);
            narrow(right, false, myself, bounds);
        }
        (Term::Compare(comparison, left, right), _) => {
            let comparison = if wanted { *comparison } else { negated(*comparison) };
            compare(comparison, left, right, myself, bounds);
            compare(swapped(comparison), right, left, myself, bounds);
        }
        (Term::Atom(Atom::Local(local)), _) => {
            let truth = i64::from(wanted);
            meet(bounds, *local, (truth, truth));
        }
        _ => {}
    }
}

/// Sets `bounds` to the interval hull of the satisfiable alternatives.
fn any_of(branches: &[Vec<Interval>], bounds: &mut [Interval]) {
    let possible = || branches.iter().filter(|branch| branch.iter().all(|(low, high)| low <= high));
    for (position, bound) in bounds.iter_mut().enumerate() {
        let of = || possible().filter_map(|branch| branch.get(position));
        if let (Some(low), Some(high)) =
            (of().map(|branch| branch.0).min(), of().map(|branch| branch.1).max())
        {
            *bound = (low, high);
        }
    }
}

fn meet(bounds: &mut [Interval], local: LocalId, with: Interval) {
    if let Some((low, high)) = bounds.get_mut(local.index()) {
        *low = (*low).max(with.0);
        *high = (*high).min(with.1);
    }
}

fn compare(comparison: Comparison, left: &Expr, right: &Expr, myself: i64, bounds: &mut [Interval]) {
    let Term::Atom(Atom::Local(local)) = left else { return };
    let (low, high) = interval(right, myself, bounds);
    let below = |bound: i64| if bound == i64::MAX { bound } else { bound.saturating_sub(1) };
    let above = |bound: i64| if bound == i64::MIN { bound } else { bound.saturating_add(1) };
    let with = match comparison {
        Comparison::Equal => (low, high),
        Comparison::Less => (i64::MIN, below(high)),
        Comparison::AtMost => (i64::MIN, high),
        Comparison::Greater => (above(low), i64::MAX),
        Comparison::AtLeast => (low, i64::MAX),
        Comparison::NotEqual => ALL,
    };
    meet(bounds, *local, with);
}

/// Over-approximates the possible values of `term`.
fn interval(term: &Expr, myself: i64, bounds: &[Interval]) -> Interval {
    let exact = |numbers: [i128; 4]| {
        let fit = |number: i128| i64::try_from(number).ok();
        let [least, greatest] =
            [numbers.iter().min(), numbers.iter().max()].map(|number| number.copied().and_then(fit));
        match (least, greatest) {
            (Some(low), Some(high)) => (low, high),
            _ => ALL,
        }
    };
    match term {
        Term::Constant(value) => (*value, *value),
        Term::Atom(Atom::Myself) => (myself, myself),
        Term::Atom(Atom::Local(local)) => bounds.get(local.index()).copied().unwrap_or(ALL),
        Term::Negative(inner) => {
            let (low, high) = interval(inner, myself, bounds);
            if (low, high) == ALL || low == i64::MIN || high == i64::MAX {
                return ALL;
            }
            (-high, -low)
        }
        Term::Compute(operation, left, right) => {
            let sides = [left, right].map(|side| interval(side, myself, bounds));
            if sides.iter().any(|(low, high)| *low == i64::MIN || *high == i64::MAX) {
                return ALL;
            }
            let [(a, b), (c, d)] = sides.map(|(low, high)| (i128::from(low), i128::from(high)));
            match operation {
                Arithmetic::Add => exact([a + c, b + d, a + c, b + d]),
                Arithmetic::Subtract => exact([a - d, b - c, a - d, b - c]),
                Arithmetic::Multiply => exact([a * c, a * d, b * c, b * d]),
                Arithmetic::Divide => ALL,
            }
        }
        // The remaining terms are Boolean.
        _ => (0, 1),
    }
}

fn negated(comparison: Comparison) -> Comparison {
    match comparison {
        Comparison::Equal => Comparison::NotEqual,
        Comparison::NotEqual => Comparison::Equal,
        Comparison::Less => Comparison::AtLeast,
        Comparison::AtMost => Comparison::Greater,
        Comparison::Greater => Comparison::AtMost,
        Comparison::AtLeast => Comparison::Less,
    }
}

fn swapped(comparison: Comparison) -> Comparison {
    match comparison {
        Comparison::Less => Comparison::Greater,
        Comparison::AtMost => Comparison::AtLeast,
        Comparison::Greater => Comparison::Less,
        Comparison::AtLeast => Comparison::AtMost,
        same => same,
    }
}
