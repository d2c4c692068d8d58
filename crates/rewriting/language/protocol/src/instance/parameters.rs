//! The values that the symbolic parameters can have in one instance, and those with which its counters start.

use itertools::Itertools;
use paramcheck_rewriting_rules::bounds::MAX_BOUND;
use paramcheck_rewriting_rules::component::TypeId;

use super::{Instance, NotBuilt};
use crate::model::{Expr, ExprKind, Pinned, Protocol, Type, VariableId};

/// The maximum number of combinations of values of the parameters.
const MAX_COMBINATIONS: i128 = 1 << 18;

/// The maximum number of combinations of values of the pinned parameters.
const MAX_PINNED: usize = 64;

/// The greatest value of a pinned parameter, unless the assumptions require more. A product of two does not overflow.
pub(super) const MAX_VALUE: i128 = 1 << 30;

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

    /// Narrows the type of each parameter to a range that includes all values that the assumptions allow, unless
    /// the parameter is [pinned](Pinned). The range has at least two values.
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
            let greatest = bounds.min().ok_or(TOO_MANY)?.clamp(1, MAX_VALUE);
            self.types[parameters.variables[position]] = Type::range(0, greatest as i64);

            let is_excessive = combinations * (greatest + 1) > MAX_COMBINATIONS;
            let is_pinned = match &parameters.pinned {
                Pinned::None => false,
                Pinned::Unread(unread) => unread.contains(&parameters.variables[position]),
                Pinned::Large | Pinned::All => is_excessive || greatest > MAX_BOUND as i128,
            };
            if is_pinned {
                large.push(position);
            } else if is_excessive {
                return Err(TOO_MANY);
            } else {
                small.push(position);
                combinations *= greatest + 1;
            }
        }

        if parameters.pinned == Pinned::All {
            large.extend(small);
        }
        self.pin(&large).ok_or(TOO_MANY)
    }

    /// Selects the values of the parameters at `positions`, one after the other. Returns `None` on overflow.
    fn pin(&mut self, positions: &[usize]) -> Option<()> {
        let parameters = &self.protocol.parameters;
        let mut start = vec![None; parameters.variables.len()];
        start.extend(self.unknowns(&[]).into_iter().map(Some));

        let mut points = vec![start];
        let mut combinations = 1;
        for &position in positions {
            let mut extended = Vec::new();
            for mut point in points {
                for value in self.protocol.telling_values(position, &point)? {
                    point[position] = Some(value);
                    extended.push(point.clone());
                }
            }

            // The first point has the least values, so it always stays.
            let room = if parameters.pinned == Pinned::All { 1 } else { MAX_PINNED / combinations };
            let values = extended.iter().filter_map(|point| point[position]).unique().take(room).sorted();
            let values = values.collect_vec();
            extended.retain(|point| point[position].is_some_and(|value| values.contains(&value)));
            points = extended;
            combinations *= values.len();

            let variable = parameters.variables[position];
            let greatest = self.types[variable].ends()?[1].max(*values.last()?);
            self.types[variable] = Type::range(0, greatest);
            self.pinned.insert(variable, values);
        }
        Some(())
    }

    /// Returns the pinned parameters, apart from those that the user has fixed.
    pub fn pinned_free_parameters(&self) -> Vec<VariableId> {
        let Protocol { names, variables, .. } = self.protocol;
        let is_free = |id: &VariableId| names.constants.fixed_parameter(&variables[*id].name).is_none();
        self.pinned.keys().copied().filter(is_free).collect()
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
        let ranges = parameters.variables.iter().map(|variable| match self.pinned.get(variable) {
            Some(values) => values.clone(),
            None => self.values(&self.types[*variable]).collect(),
        });
        ranges.multi_cartesian_product().filter(is_allowed).collect()
    }
}
