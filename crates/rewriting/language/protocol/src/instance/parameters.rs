//! The values that the symbolic parameters can have in one instance, and those with which its counters start.

use itertools::Itertools;
use paramcheck_rewriting_rules::component::TypeId;

use super::{Instance, NotBuilt};
use crate::model::{Expr, ExprKind, Type, VariableId};

/// The maximum number of combinations of values of the parameters.
const MAX_COMBINATIONS: i128 = 1 << 18;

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

    /// Narrows the type of each parameter to a range that includes all values that the assumptions allow.
    pub(super) fn bound_parameters(&mut self) -> Result<(), NotBuilt> {
        const TOO_MANY: NotBuilt = NotBuilt::TooLarge("values of its parameters");
        let parameters = &self.protocol.parameters;
        let sizes = self.unknowns(&vec![0; parameters.variables.len()]);
        let mut combinations: i128 = 1;
        for (position, rows) in parameters.upper_bounds.iter().enumerate() {
            let bounds = rows
                .iter()
                .filter_map(|row| row.value(&sizes)?.checked_div(row.coefficients[position].checked_neg()?));
            let greatest = bounds.min().ok_or(TOO_MANY)?.clamp(1, MAX_COMBINATIONS);
            combinations *= greatest + 1;
            if combinations > MAX_COMBINATIONS {
                return Err(TOO_MANY);
            }
            self.types[parameters.variables[position]] = Type::range(0, greatest as i64);
        }
        Ok(())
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
