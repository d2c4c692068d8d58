//! The values that the symbolic parameters can have in one instance, and those with which its counters start.

use itertools::Itertools;
use paramcheck_rewriting_rules::bounds::MAX_BOUND;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::linear::{Inequality, is_infeasible, project};

use super::{Instance, NotBuilt};
use crate::model::{Expr, ExprKind, Pinned, Protocol, Type, UNBOUNDED, VariableId};

/// The maximum number of combinations of values of the parameters.
const MAX_COMBINATIONS: i128 = 1 << 18;

/// The number of values of a pinned parameter that are tried, since the assumptions may require a multiple of a number.
const MAX_TRIED: usize = 100;

const TOO_MANY: NotBuilt = NotBuilt::TooLarge("values of its parameters");

impl Protocol {
    /// Returns this protocol with other [pinned](Pinned) parameters.
    pub fn with_pinned(&self, pinned: Pinned) -> Protocol {
        let mut protocol = self.clone();
        protocol.parameters.pinned = pinned;
        protocol
    }
}

impl Instance<'_> {
    /// Returns the number of components of a type.
    pub fn size(&self, ty: TypeId) -> i64 {
        self.spans[ty].as_ref().map_or(self.members[ty].len() as i64, |span| span.end - span.start)
    }

    /// Returns the unknowns of the assumptions, given the values of the parameters.
    pub fn unknowns(&self, parameters: &[i64]) -> Vec<i64> {
        parameters.iter().copied().chain(self.members.indices().map(|ty| self.size(ty))).collect()
    }

    /// Returns the initial value of a counter, if it depends only on the sizes. In an instance that the assumptions
    /// exclude, it may be out of range, and is then omitted too.
    pub(super) fn initial_count(&self, variable: VariableId) -> Option<i64> {
        let value = self.size_term(&self.protocol.counters.initial.get(&variable)?.value)?;
        self.types[variable].contains(value).then_some(value)
    }

    fn size_term(&self, term: &Expr) -> Option<i64> {
        match &term.kind {
            ExprKind::Constant(value) => Some(*value),
            ExprKind::Size(ty) => Some(self.size(*ty)),
            ExprKind::Arithmetic(operator, both) => {
                operator.apply(self.size_term(&both[0])?, self.size_term(&both[1])?)
            }
            _ => None,
        }
    }

    /// Narrows the type of each parameter to a range that includes all values that the assumptions allow. It has at
    /// least two values, unless the parameter is [pinned](Pinned).
    pub(super) fn bound_parameters(&mut self) -> Result<(), NotBuilt> {
        let parameters = &self.protocol.parameters;
        let sizes = self.unknowns(&vec![0; parameters.variables.len()]);
        let mut combinations: i128 = 1;
        let mut large = Vec::new();
        let mut small = Vec::new();
        for (position, rows) in parameters.upper_bounds.iter().enumerate() {
            let bounds = rows
                .iter()
                .filter_map(|row| row.value(&sizes)?.checked_div(row.coefficients[position].checked_neg()?));
            let greatest = bounds.min().ok_or(TOO_MANY)?.clamp(1, MAX_COMBINATIONS);
            let is_excessive = combinations * (greatest + 1) > MAX_COMBINATIONS;
            if parameters.pinned != Pinned::None && (is_excessive || greatest > MAX_BOUND as i128) {
                large.push(position);
            } else if is_excessive {
                return Err(TOO_MANY);
            } else {
                small.push(position);
                combinations *= greatest + 1;
                self.types[parameters.variables[position]] = Type::range(0, greatest as i64);
            }
        }

        if parameters.pinned == Pinned::All {
            large.extend(small);
        }
        self.pin(&large).ok_or(TOO_MANY)
    }

    /// Narrows the parameters at `positions` to their least values, one after the other. Returns `None` on overflow.
    fn pin(&mut self, positions: &[usize]) -> Option<()> {
        let parameters = &self.protocol.parameters;
        let mut values = vec![None; parameters.variables.len()];
        values.extend(self.unknowns(&[]).into_iter().map(Some));

        for &position in positions {
            let others = (0..parameters.variables.len()).filter(|other| *other != position);
            let rows = project(substituted(&parameters.assumptions, &values)?, others)?;
            let mut least = 0;
            for row in rows.iter().filter(|row| row.coefficients[position] > 0) {
                least = least.max(-row.constant.div_euclid(row.coefficients[position]));
            }

            // If no value is allowed, any will do: the instance has no initial state.
            for value in (least.min(i128::from(UNBOUNDED) - 1) as i64..UNBOUNDED).take(MAX_TRIED) {
                values[position] = Some(value);
                self.types[parameters.variables[position]] = Type::range(value, value);
                if !is_infeasible(substituted(&parameters.assumptions, &values)?) {
                    break;
                }
            }
        }
        Some(())
    }

    /// Returns the combinations of values of the parameters that satisfy the assumptions, in lexicographic order. If
    /// there is none, the assumptions exclude this instance, and it has no initial state.
    pub fn parameter_values(&self) -> Vec<Vec<i64>> {
        let parameters = &self.protocol.parameters;
        let is_allowed = |values: &Vec<i64>| {
            let unknowns = self.unknowns(values);
            parameters
                .assumptions
                .iter()
                .all(|row| row.value(&unknowns).expect("the types exclude an overflow") >= 0)
        };
        let ranges = parameters.variables.iter().map(|variable| self.values(&self.types[*variable]));
        ranges.multi_cartesian_product().filter(is_allowed).collect()
    }
}

/// Replaces the unknowns of `rows` that have one of these `values`. Returns `None` on overflow.
fn substituted(rows: &[Inequality], values: &[Option<i64>]) -> Option<Vec<Inequality>> {
    let point = values.iter().map(|value| value.unwrap_or(0)).collect_vec();
    let mut rows = rows.to_vec();
    for row in &mut rows {
        row.constant = row.value(&point)?;
        for position in values.iter().positions(Option::is_some) {
            row.coefficients[position] = 0;
        }
    }
    Some(rows)
}
