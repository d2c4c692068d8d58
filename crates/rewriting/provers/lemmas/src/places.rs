//! Computes place invariants from the text of the steps (Lautenbach and Schmid, IFIP Congress 1974).
//!
//! A *place* is a shared number with one initial value, which steps change only by constants. These constants form the
//! incidence matrix of a Petri net. Each linear dependency between its places is a weighted sum that keeps its initial value.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Expr, ExprKind, Protocol, Statement, VariableId, build, is_same,
};

use crate::inference::Lemma;
use crate::span::{Row, Span, dependencies};
use crate::terms::{is_number, multiple, total, with_range};

/// A shared number that some step assigns.
struct Number {
    variable: VariableId,
    /// Its ideal initial value, whose type is a range.
    start: Expr,
}

/// Returns a basis of the place invariants of a protocol that no translation has changed.
///
/// # Errors
/// The budget is exhausted.
pub fn place_invariants(protocol: &Protocol, budget: &Budget) -> Result<Vec<Lemma>, Stop> {
    let mut changing = places(protocol);
    changing.retain(|(_, changes)| changes.iter().any(|change| *change != 0));
    let (places, incidence): (Vec<_>, Vec<_>) = changing.into_iter().unzip();

    let mut lemmas = Vec::new();
    for factors in dependencies(&incidence) {
        budget.check()?;
        lemmas.extend(equation(protocol, &places, &factors).and_then(|it| Lemma::new(protocol, it)));
    }
    Ok(lemmas)
}

/// Whether the steps assign some places, and nothing else. No translation may have changed the protocol.
pub fn is_net(protocol: &Protocol) -> bool {
    let count = assigned(protocol).len();
    count > 0 && protocol.port_transitions.is_empty() && places(protocol).len() == count
}

/// Returns the places, each with its row of the incidence matrix.
fn places(protocol: &Protocol) -> Vec<(Number, Row)> {
    let numbers = numbers(protocol);
    let mut effects = Effects { protocol, numbers: &numbers, irregular: BTreeSet::new() };
    let mut transitions = Vec::new();
    for action in protocol.actions.indices() {
        let body = protocol.ideal_body(action);
        if truth(&body.guard) != Some(false) {
            transitions.extend(effects.after(&body.block, vec![vec![0; numbers.len()]]));
        }
    }

    let irregular = effects.irregular;
    let mut places = Vec::new();
    for (position, number) in numbers.into_iter().enumerate() {
        if !irregular.contains(&position) {
            places.push((number, transitions.iter().map(|effect| effect[position]).collect()));
        }
    }
    places
}

/// Returns the variables that some action assigns.
fn assigned(protocol: &Protocol) -> BTreeSet<VariableId> {
    let mut assigned = BTreeSet::new();
    for action in protocol.actions.indices() {
        Statement::visit(&protocol.ideal_body(action).block, &mut |statement| {
            if let Statement::Assign { place, .. } = statement {
                assigned.insert(place.variable);
            }
        });
    }
    assigned
}

/// Returns the numbers that may be places. Those that start at 0 come first, so that most invariants have just one of the
/// others, and say where its tokens can be.
fn numbers(protocol: &Protocol) -> Vec<Number> {
    let mut numbers = Vec::new();
    for variable in assigned(protocol) {
        if is_number(protocol, &protocol.variables[variable].ty)
            && protocol.operand_names(variable).is_empty()
            && protocol.enclosing_value(variable).is_none()
            && protocol.cells(variable).is_none()
            && !protocol.value_sorts.frozen.contains(&variable)
            && let Some(start) = start(protocol, variable)
        {
            numbers.push(Number { variable, start });
        }
    }
    numbers.sort_by_key(|number| !matches!(number.start.kind, ExprKind::Constant(0)));
    numbers
}

/// Returns the initial value of a shared number, if it has only one.
fn start(protocol: &Protocol, variable: VariableId) -> Option<Expr> {
    if let Some(constant) = protocol.variables[variable].initial.constant() {
        return Some(build::integer(constant));
    } else if let Some(initial) = protocol.counters.initial.get(&variable) {
        return Some(initial.value.clone());
    }

    // An addition to 0 gives the variable's type to a number of a range.
    let computed = protocol.value_sorts.computed_starts.get(&variable)?;
    Some(match &computed.kind {
        ExprKind::Constant(constant) => build::integer(*constant),
        ExprKind::Arithmetic(Arithmetic::Add, both) if matches!(both[0].kind, ExprKind::Constant(0)) => {
            with_range(protocol, both[1].clone())
        }
        _ => with_range(protocol, computed.clone()),
    })
}

/// Returns the value of a condition that constants decide, as in `BUG == 1`.
fn truth(condition: &Expr) -> Option<bool> {
    match &condition.kind {
        ExprKind::Constant(value) => Some(*value != 0),
        ExprKind::Compare(comparison, sides) => {
            let decided = build::compare(sides[0].clone(), *comparison, sides[1].clone());
            [false, true].into_iter().find(|value| build::is(&decided, *value))
        }
        ExprKind::And(operands) => operands.iter().any(|it| truth(it) == Some(false)).then_some(false),
        _ => None,
    }
}

/// The analysis of the blocks. An *effect* has the difference that one path through a block makes to each number.
struct Effects<'a> {
    protocol: &'a Protocol,
    numbers: &'a [Number],
    /// The positions of the numbers that some step changes by anything but a constant.
    irregular: BTreeSet<usize>,
}

impl Effects<'_> {
    /// Continues some `effects` with `block`. Those of all paths are affine combinations of the results, as in Karr's analysis
    /// (Acta Informatica, 1976). So their number does not grow exponentially.
    fn after(&mut self, block: &[Statement], mut effects: Vec<Row>) -> Vec<Row> {
        for statement in block {
            match statement {
                Statement::Assign { place, value } => {
                    self.assign(place.variable, value.as_ref(), &mut effects)
                }
                Statement::If(test, then, otherwise) => {
                    effects = match truth(test) {
                        Some(true) => self.after(then, effects),
                        Some(false) => self.after(otherwise, effects),
                        None => self.after_either(then, otherwise, effects),
                    }
                }
                Statement::For(_, body) => effects = self.after_either(body, &[], effects),
                Statement::Fail(..) => effects.clear(),
                Statement::Let(..) => {}
            }
        }
        effects
    }

    fn after_either(&mut self, one: &[Statement], other: &[Statement], effects: Vec<Row>) -> Vec<Row> {
        let mut span = Span::default();
        for mut effect in [self.after(one, effects.clone()), self.after(other, effects)].concat() {
            // A further column turns affine combinations into linear ones.
            effect.push(1);
            span.insert(&effect);
        }

        for effect in &mut span.basis {
            effect.pop();
        }
        span.basis
    }

    fn assign(&mut self, variable: VariableId, value: Option<&Expr>, effects: &mut [Row]) {
        let Some(position) = self.numbers.iter().position(|number| number.variable == variable) else {
            return;
        };
        for effect in effects {
            // The value reads the state before the step, so it includes the earlier changes.
            match value.and_then(|value| self.offset(variable, value, effect[position])) {
                Some(offset) => effect[position] = offset,
                None => {
                    self.irregular.insert(position);
                }
            }
        }
    }

    /// Returns the constant by which `value` exceeds `variable`, if there is one. The block has added `current` so far.
    fn offset(&self, variable: VariableId, value: &Expr, current: i64) -> Option<i64> {
        let offset = |part| self.offset(variable, part, current);
        match &value.kind {
            ExprKind::Read(place) if place.variable == variable => Some(0),
            ExprKind::Arithmetic(operator, both) => match (&both[0].kind, operator, &both[1].kind) {
                (_, Arithmetic::Add, ExprKind::Constant(step)) => offset(&both[0])?.checked_add(*step),
                (_, Arithmetic::Subtract, ExprKind::Constant(step)) => offset(&both[0])?.checked_sub(*step),
                (ExprKind::Constant(step), Arithmetic::Add, _) => offset(&both[1])?.checked_add(*step),
                _ => None,
            },
            ExprKind::If(parts) if self.has_passed(variable, &parts[0], current) => offset(&parts[1]),
            _ => None,
        }
    }

    /// Whether `test` only says that the `current` value of a variable is in its type. A read after an assignment has such a test.
    fn has_passed(&self, variable: VariableId, test: &Expr, current: i64) -> bool {
        let ty = &self.protocol.variables[variable].ty;
        let mut limits = Vec::new();
        if let Some([low, high]) = ty.ends() {
            limits.extend([(Comparison::AtLeast, low), (Comparison::AtMost, high)]);
        } else if self.protocol.natural(ty).is_some() {
            limits.push((Comparison::AtLeast, 0));
        }

        test.conjuncts().into_iter().all(|conjunct| {
            let ExprKind::Compare(comparison, sides) = &conjunct.kind else { return false };
            matches!(sides[1].kind, ExprKind::Constant(limit) if limits.contains(&(*comparison, limit)))
                && self.offset(variable, &sides[0], current) == Some(current)
        })
    }
}

/// Returns the invariant that a weighted sum of the `places` has its initial value, or `None` on overflow.
fn equation(protocol: &Protocol, places: &[Number], factors: &Row) -> Option<Expr> {
    // The sum minus its initial value, with equal terms combined.
    let mut terms: Vec<(i64, Expr)> = Vec::new();
    let mut starts: Vec<(i64, Expr)> = Vec::new();
    let mut constant = 0_i64;
    for (place, &factor) in places.iter().zip_eq(factors).filter(|(_, factor)| **factor != 0) {
        terms.push((factor, with_range(protocol, build::read(protocol, place.variable, Vec::new()))));
        if let ExprKind::Constant(start) = place.start.kind {
            constant = constant.checked_sub(factor.checked_mul(start)?)?;
        } else if let Some((sum, _)) = starts.iter_mut().find(|(_, known)| is_same(known, &place.start, &[]))
        {
            *sum = sum.checked_sub(factor)?;
        } else {
            starts.push((factor.checked_neg()?, place.start.clone()));
        }
    }

    let mut sides = [Vec::new(), Vec::new()];
    for (factor, term) in terms.into_iter().chain(starts).filter(|(factor, _)| *factor != 0) {
        sides[usize::from(factor < 0)].push(multiple(factor.checked_abs()?, term));
    }
    if constant != 0 {
        sides[usize::from(constant < 0)].push(build::integer(constant.checked_abs()?));
    }

    let [left, right] = sides.map(total);
    Some(build::equal(left, right))
}

#[cfg(test)]
mod tests {
    use paramcheck_rewriting_protocol::lower::load;

    use super::*;

    fn invariants(text: &str) -> Vec<String> {
        let protocol = load(text).protocol.unwrap();
        let lemmas = place_invariants(&protocol, &Budget::unlimited()).unwrap();
        lemmas.into_iter().map(|lemma| lemma.text).collect()
    }

    #[test]
    fn a_place_changes_only_by_constants_on_every_path() {
        for (block, expected) in [
            ("free -= 2; used += 1;", &["2 * used + free == 3 * N"][..]),
            ("free -= 1; free -= 1; used := 1 + used;", &["2 * used + free == 3 * N"]),
            ("if on { free -= 1; used += 1; } else { free += 2; used -= 2; }", &["used + free == 3 * N"]),
            ("free -= 1; if BUG == 0 { used += 1; }", &["used + free == 3 * N"]),
            ("free += 1; used += 1;", &["free == used + 3 * N"]),
            ("free -= 1; if on { used += 1; }", &[]),
            ("free -= 1; used := 1;", &[]),
            ("free -= 1; used := any;", &[]),
            ("free := if free - 1 >= 0 then free - 1 else free; used += 1;", &[]),
        ] {
            let text = format!(
                "param N; const BUG = 0; var free: nat = 3 * N; var used: nat = 0; var on: bool = any;
                 action go() when free > used {{ {block} }}"
            );
            assert_eq!(invariants(&text), expected, "{block}");
        }
    }
}
