//! Collects the facts about an ideal protocol from which bounds are chosen. No verdict's truth depends on them.

use std::sync::Arc;

use paramcheck_rewriting_rules::bounds::{BoundedType, Estimate, MAX_BOUND, MAX_NUMBER, Population};
use paramcheck_rewriting_rules::component::TypeId;

use crate::lower::declarations::assumptions::{greatest_value, least_value, required_size};
use crate::model::value_sorts::NAT;
use crate::model::{Arithmetic, Domain, Expr, ExprKind, Protocol, Statement, Type};

/// The greatest constant that raises a default bound. Beyond it, an instance would be too large to explore or draw.
const MAX_CONSTANT: usize = 255;

/// The greatest number of elements that raised bounds may give the numeric indices of one variable.
const MAX_ELEMENTS: usize = 4_096;

/// Completes the description of each type of numbers.
pub(super) fn survey(protocol: &mut Protocol) {
    let mut bounded = protocol.architecture.bounded.clone();
    let mut starts = protocol.architecture.computed_starts.clone();
    for (numbers, start) in bounded.iter_mut().zip(&mut starts).filter(|(numbers, _)| numbers.is_numeric()) {
        numbers.max_searched = max_searched(protocol, numbers.ty);
        if !indexes_slots(protocol, numbers.ty) {
            numbers.max_bound = MAX_NUMBER;
        }
        numbers.is_length = is_length(protocol, numbers.ty);
        numbers.is_mixed_with_size = is_mixed_with_size(protocol, numbers.ty);
        *start = computed_start(protocol, *numbers);
        note_constants(protocol, numbers, start);
    }

    let architecture = Arc::make_mut(&mut protocol.architecture);
    architecture.bounded = bounded;
    architecture.computed_starts = starts;
}

/// Computes [`BoundedType::greatest_constant`] and [`BoundedType::scale`].
fn note_constants(protocol: &Protocol, numbers: &mut BoundedType, start: &Estimate) {
    let numerals = protocol.value_sorts.numerals.keys().filter(|numeral| numeral.ty == numbers.ty);
    let mut compared = Vec::from_iter(numerals.map(|numeral| numeral.value as usize));
    let mut all = compared.clone();

    let is_number = |part: &Expr| part.ty.component() == Some(numbers.ty);
    let mut note = |part: &Expr| match &part.kind {
        ExprKind::Compare(_, sides) if sides.iter().any(is_number) => {
            compared.extend(sides.iter().map(greatest_offset));
            all.extend(sides.iter().map(|side| magnitude(protocol, side)));
        }
        _ if is_number(part) => all.push(magnitude(protocol, part)),
        _ => {}
    };

    protocol.visit_with_properties(&mut note);

    note_reach(protocol, numbers, start, all.iter().copied().fold(0, usize::max));

    let greatest_below = |limit, constants: Vec<usize>| constants.into_iter().filter(|it| *it < limit).max();
    numbers.greatest_constant =
        greatest_below(numbers.max_searched.min(MAX_CONSTANT + 1), compared).unwrap_or(0);
    numbers.scale = greatest_below(numbers.max_searched, all).unwrap_or(0);
}

/// Computes [`BoundedType::reach`] and [`BoundedType::needs_reach`], given the `greatest` constant in an expression.
fn note_reach(protocol: &Protocol, numbers: &mut BoundedType, start: &Estimate, greatest: usize) {
    let mut stored = protocol.architecture.evaluate(start, Population::Size(1));
    for body in protocol.bodies() {
        Statement::visit(&body.block, &mut |statement| {
            let Statement::Assign { place, value } = statement else { return };
            for number in
                place.indices.iter().chain(value).filter(|number| number.ty.component() == Some(numbers.ty))
            {
                stored = stored.max(least_offset(protocol, number));
            }
        });
    }

    let greatest = greatest.max(stored);
    if greatest >= numbers.max_searched && numbers.max_bound > MAX_BOUND {
        numbers.reach = 10_usize.saturating_pow(greatest.saturating_mul(4).ilog10() + 1).min(MAX_NUMBER);
        numbers.needs_reach = stored > MAX_BOUND;
    }
}

/// Returns the constant that an ideal number has as a summand in all its cases.
fn least_offset(protocol: &Protocol, number: &Expr) -> usize {
    let of = |operand| least_offset(protocol, operand);
    match &number.kind {
        ExprKind::Constant(value) => absolute(*value),
        ExprKind::Arithmetic(Arithmetic::Add, both) => of(&both[0]).saturating_add(of(&both[1])),
        ExprKind::Arithmetic(Arithmetic::Subtract, both) if protocol.is_signed(&number.ty) => {
            of(&both[0]).abs_diff(of(&both[1]))
        }
        ExprKind::If(parts) => of(&parts[1]).min(of(&parts[2])),
        _ => 0,
    }
}

/// Whether even an interned instance has a slot for each of these numbers.
fn indexes_slots(protocol: &Protocol, numbers: TypeId) -> bool {
    let collections = protocol.collections();
    protocol.variables.enumerate().any(|(id, variable)| {
        let dimensions = collections.get(&id).copied().unwrap_or(variable.indices.len());
        variable.indices[..dimensions].iter().any(|index| index.component() == Some(numbers))
    })
}

/// Estimates the greatest initial value of these numbers that is not a literal.
fn computed_start(protocol: &Protocol, numbers: BoundedType) -> Estimate {
    let linear = |[first, second]: [usize; 2]| Estimate::Linear { first, step: second.saturating_sub(first) };
    let mut starts = Vec::new();

    // The bound limits some parameters, so an assumption such as `T >= 50` leaves smaller bounds without a state.
    if !protocol.parameters.limits.is_empty() {
        let least = [1, 2].map(|size| numbers.bound(required_size(protocol, numbers.ty, size).max(1)));
        starts.extend((least[0] <= numbers.max_bound).then(|| linear(least)));
    }

    // All values of a parameter with a loose limit would make even the smallest instance too large.
    let mut parameters = Vec::new();
    for position in 0..protocol.parameters.variables.len() {
        let least = || linear([1, 2].map(|size| least_value(protocol, position, size)));
        parameters.push(greatest_value(protocol, position, MAX_CONSTANT).unwrap_or_else(least));
    }

    for value in protocol.value_sorts.computed_starts.values() {
        if value.ty.component() == Some(numbers.ty) {
            starts.push(estimate(protocol, value, &|position| parameters[position].clone()));
        }
    }
    Estimate::Greatest(starts)
}

/// Computes [`BoundedType::is_mixed_with_size`].
fn is_mixed_with_size(protocol: &Protocol, numbers: TypeId) -> bool {
    let grows_with_size = |part: &Expr| match &part.kind {
        ExprKind::Size(_) | ExprKind::Count(_) => true,
        ExprKind::Sum(local, _) => {
            part.is_count() && local.ty.component().is_some() && !protocol.is_value_sort(&local.ty)
        }
        ExprKind::Read(place) => protocol.counters.bounds.contains_key(&place.variable),
        _ => false,
    };

    let mut is_mixed = false;
    protocol.visit_with_properties(&mut |part| {
        // A number of a range takes an unbounded type only as an operand of an addition.
        if let ExprKind::Arithmetic(_, operands) = &part.kind
            && part.ty.component() == Some(numbers)
        {
            is_mixed |= operands
                .iter()
                .any(|operand| operand.ty.ends().is_some() && operand.contains(&grows_with_size));
        }
    });
    is_mixed
}

/// Computes [`BoundedType::max_searched`].
fn max_searched(protocol: &Protocol, numbers: TypeId) -> usize {
    // Indices of other types of numbers count too, because their bounds may be raised as well.
    let mut dimensions = 0;
    for variable in protocol.variables.iter() {
        if variable.indices.iter().any(|index| index.component() == Some(numbers)) {
            let numeric = variable.indices.iter().filter(|index| protocol.natural(index).is_some());
            dimensions = dimensions.max(numeric.count() as u32);
        }
    }

    let is_small = |bound: &usize| (bound + 1).saturating_pow(dimensions) <= MAX_ELEMENTS;
    (0..=MAX_BOUND).rfind(is_small).unwrap_or(0)
}

/// Computes [`BoundedType::is_length`].
fn is_length(protocol: &Protocol, numbers: TypeId) -> bool {
    let is_number = |ty: &Type| ty.component() == Some(numbers);
    let mut has_sequence = false;
    for (id, variable) in protocol.variables.enumerate().filter(|(id, _)| !protocol.is_arithmetic(*id)) {
        let is_sequence = protocol.cells(id).is_some();
        let is_indexed = protocol.length_of(id).is_none() && variable.indices.iter().any(is_number);
        if is_indexed || is_number(&variable.ty) && !is_sequence {
            return false;
        }
        has_sequence |= is_sequence;
    }

    let mut parameters = protocol.actions.iter().flat_map(|action| &action.parameters);
    has_sequence
        && protocol.architecture.types[numbers].name == NAT
        && protocol.parameters.limits.is_empty()
        && !parameters.any(|parameter| is_number(&parameter.ty))
}

/// Returns an upper bound on the magnitude of the constant part of an ideal number.
fn greatest_offset(number: &Expr) -> usize {
    match &number.kind {
        ExprKind::Constant(value) => absolute(*value),
        ExprKind::Arithmetic(_, both) => greatest_offset(&both[0]).saturating_add(greatest_offset(&both[1])),
        ExprKind::If(parts) => greatest_offset(&parts[1]).max(greatest_offset(&parts[2])),
        _ => 0,
    }
}

/// Estimates the magnitude of an ideal number in a state whose sizes, parameters and unbounded numbers are small.
fn magnitude(protocol: &Protocol, number: &Expr) -> usize {
    let estimate = estimate(protocol, number, &|_| Estimate::Constant(0));
    protocol.architecture.evaluate(&estimate, Population::Size(0))
}

/// Estimates the magnitude of an ideal number in a state whose unbounded numbers are small. `parameter` does so for the
/// parameter at a position, unless the user has fixed it.
fn estimate(protocol: &Protocol, number: &Expr, parameter: &impl Fn(usize) -> Estimate) -> Estimate {
    let of =
        |operands: &[Expr]| operands.iter().map(|operand| estimate(protocol, operand, parameter)).collect();
    if let ExprKind::Read(place) = &number.kind
        && let Some(position) = protocol.parameters.variables.iter().position(|id| *id == place.variable)
    {
        let fixed = protocol.names.constants.fixed_parameter(&protocol.variables[place.variable].name);
        return fixed.map_or_else(|| parameter(position), |value| Estimate::Constant(absolute(value)));
    }

    match (&number.kind, &number.ty.domain) {
        (ExprKind::Constant(value), _) => Estimate::Constant(absolute(*value)),
        (ExprKind::Size(ty), _) => Estimate::Size(*ty),
        (ExprKind::Arithmetic(Arithmetic::Multiply, both), _) => Estimate::Product(of(&both[..])),
        (ExprKind::Arithmetic(_, both), _) => Estimate::Sum(of(&both[..])),
        (ExprKind::If(parts), _) => Estimate::Greatest(of(&parts[1..])),
        (_, Domain::Range { high, .. }) if absolute(*high) < MAX_BOUND => Estimate::Constant(absolute(*high)),
        _ => Estimate::Constant(0),
    }
}

fn absolute(value: i64) -> usize {
    usize::try_from(value.unsigned_abs()).unwrap_or(usize::MAX)
}
