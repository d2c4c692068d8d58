//! Unbounded numbers and sequences in a lowered protocol.
//!
//! A *value sort* is a component type whose components are values: the numbers up to some bound, or finitely
//! many opaque values. They take no steps. So an instance fixes the bounds as well as the size, and its runs are those
//! runs of the model whose values fit the bounds. `docs/internals/numbers.md` has the argument.

use std::collections::BTreeMap;
use std::sync::Arc;

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::bounds::ValueKind;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::system::System;

use super::{ActionId, Body, Expr, ExprKind, ExprOrigin, Initial, Protocol, Type, VariableId, is_same};

/// The name of the built-in type of natural numbers, which also indexes sequences.
pub const NAT: &str = "nat";

/// The name of the built-in type of integers.
pub(crate) const INT: &str = "int";

/// The greatest stored offset that is encoded as a chain of successors.
pub const MAX_TESTED: i64 = 12;

/// The greatest initial value that leaves room for a few components in a small instance.
const MAX_SMALL_START: u64 = 2;

/// The runtime error of a position outside a sequence.
pub(crate) const NO_ELEMENT: &str = "the sequence has no such element";

/// The value sorts of a protocol, and the conditions under which an instance lacks steps of the model.
#[derive(Clone, Debug, Default)]
pub struct ValueSorts {
    /// The types, in the order of the architecture's bounded types.
    pub types: Vec<ValueSort>,
    /// A sufficient condition for the model to have a step that the instance lacks, because it stores or chooses a value
    /// beyond the bound. It has no fault, and every `deadlock` excludes it. `None` means false.
    pub cut: Option<Expr>,
    /// For each encoded action, its guard as written, and a block with the same faults that no bound cuts. Fairness is
    /// about these.
    pub uncut: BTreeMap<ActionId, Body>,
    /// A sufficient condition for a step that stores a computed number to be enabled or cut. Unlike `cut`, it does
    /// not depend on that number. It has no fault. `None` means false.
    pub enabled: Option<Expr>,
    /// A necessary condition for the model to have a step that the instance lacks. It has no fault. `None` means false.
    pub open: Option<Expr>,
    /// Whether the model may have initial states, or values of a `param`, that an instance lacks although it has an
    /// initial state. A computed initial value that reads no free parameter is in all initial states or in none.
    pub has_free_start: bool,
    /// The [bodies](Protocol::bodies) before their encoding, with each `let` expanded unless its value is finite and very large. A
    /// translation that changes what they read removes them.
    pub ideal: Option<Arc<[Body]>>,
    /// The [initial conditions](Protocol::initial) before their encoding. They are valid as long as `ideal` is present.
    pub ideal_initial: Vec<Expr>,
    /// The error condition [`deadlock`](Protocol::deadlock) before its encoding. It is valid as long as `ideal` is present.
    pub ideal_deadlock: Option<Expr>,
    /// The architecture that also has the instances without the [large](Protocol::is_large_start) initial values, if
    /// there are any.
    pub small_architecture: Option<Arc<System>>,
    /// The ideal initial value of each number that is computed from sizes and parameters. It always exists. The variable
    /// starts with `any`, and has an initial condition with the origin [`ExprOrigin::ComputedStart`].
    pub computed_starts: BTreeMap<VariableId, Expr>,
    /// The variables whose assignments have been removed, because [nothing observes them](Protocol::freezing).
    pub frozen: Vec<VariableId>,
    /// A shared reference to each large constant of the model. It is `none` beyond the bound, and no step assigns it.
    pub numerals: BTreeMap<Numeral, VariableId>,
}

/// A constant of a type of natural numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Numeral {
    /// The type.
    pub ty: TypeId,
    /// The value, which is positive.
    pub value: i64,
}

/// A component type whose components are values.
#[derive(Clone, Debug)]
pub struct ValueSort {
    /// The component type, which has the name of the written type.
    pub ty: TypeId,
    /// The kind of its values.
    pub kind: ValueKind,
    /// The variables that count in the type, if its values are natural numbers.
    pub natural: Option<Natural>,
}

/// The variables that count in a type of natural numbers. No step assigns them. The number `n` is the component that has
/// `n` others of its type to its left.
#[derive(Clone, Copy, Debug)]
pub struct Natural {
    /// The shared reference to 0.
    pub zero: VariableId,
    /// Each number's successor; `none` for the last.
    pub up: VariableId,
    /// Each number's predecessor; `none` for 0.
    pub down: VariableId,
}

impl Protocol {
    /// Whether an instance bounds some infinite type.
    pub fn has_value_sorts(&self) -> bool {
        !self.value_sorts.types.is_empty()
    }

    /// Whether the model may have initial states, or values of a `param`, that some instance lacks.
    pub fn may_start_beyond_bounds(&self) -> bool {
        self.value_sorts.has_free_start || !self.value_sorts.computed_starts.is_empty()
    }

    /// Whether `expression` reads a parameter that the user has not fixed.
    pub fn reads_free_parameter(&self, expression: &Expr) -> bool {
        let is_fixed = |id| self.names.constants.fixed_parameter(&self.variables[id].name).is_some();
        expression.mentions(|id| self.parameters.variables.contains(&id) && !is_fixed(id))
    }

    /// Returns the body of an action before its numbers were encoded.
    ///
    /// # Panics
    /// A translation has changed the protocol.
    pub fn ideal_body(&self, action: ActionId) -> &Body {
        let ideal = self.value_sorts.ideal.as_ref();
        assert_eq!(ideal.is_some(), self.has_value_sorts(), "the protocol is the one that was lowered");
        ideal.map_or(&self.actions[action].body, |bodies| &bodies[action.index()])
    }

    /// Returns the description of a component type, if it is a value sort.
    pub fn value_sort(&self, ty: TypeId) -> Option<&ValueSort> {
        self.value_sorts.types.iter().find(|value_sort| value_sort.ty == ty)
    }

    /// Whether the values of `ty` are components of a value sort.
    pub fn is_value_sort(&self, ty: &Type) -> bool {
        ty.component().is_some_and(|ty| self.value_sort(ty).is_some())
    }

    /// Whether the values of `ty` are the user's components. Unlike those of a value sort, they are finitely many in
    /// a run, and fairness distinguishes them.
    pub fn is_actor(&self, ty: &Type) -> bool {
        ty.component().is_some() && !self.is_value_sort(ty)
    }

    /// Whether the values of `ty` are all natural numbers, or all integers.
    pub fn is_unbounded_number(&self, ty: &Type) -> bool {
        self.natural(ty).is_some() || self.is_signed(ty)
    }

    /// Whether the values of `ty` are all integers.
    pub fn is_signed(&self, ty: &Type) -> bool {
        let value_sort = ty.component().and_then(|ty| self.value_sort(ty));
        value_sort.is_some_and(|value_sort| value_sort.kind == ValueKind::Integer)
    }

    /// Returns the arithmetic of `ty`, if its values are natural numbers.
    pub fn natural(&self, ty: &Type) -> Option<Natural> {
        self.value_sort(ty.component()?)?.natural
    }

    /// Returns the variable that refers to a constant, if it is among the [numerals](ValueSorts::numerals).
    pub fn numeral(&self, ty: &Type, value: i64) -> Option<VariableId> {
        self.value_sorts.numerals.get(&Numeral { ty: ty.component()?, value }).copied()
    }

    /// The inverse of [`Protocol::numeral`].
    pub fn numeral_value(&self, variable: VariableId) -> Option<i64> {
        let declared = &self.variables[variable];
        declared.initial.constant().filter(|value| self.numeral(&declared.ty, *value) == Some(variable))
    }

    /// Whether `variable` is a numeral or belongs to a [`Natural`], so that the user has not declared it.
    pub fn is_arithmetic(&self, variable: VariableId) -> bool {
        let natural = self.natural(&self.variables[variable].ty);
        natural.is_some_and(|Natural { zero, up, down }| [zero, up, down].contains(&variable))
            || self.numeral_value(variable).is_some()
    }

    /// Whether `initial` is a large number, and `variable` could start with `any` instead.
    pub(crate) fn is_large_start(&self, variable: VariableId, initial: &Initial) -> bool {
        matches!(initial, Initial::Number(number) if number.unsigned_abs() > MAX_SMALL_START)
            && !self.is_arithmetic(variable)
            && !self.variables[variable].indices.iter().any(|index| self.is_value_sort(index))
    }

    /// Lets the variables that start with a large or computed number start with any.
    /// That only adds instances and initial states, so
    /// a proof carries over. The new instances are small enough for a prover to sample.
    pub fn forget_large_starts(&mut self) {
        let original = self.clone();
        self.initial.retain(|condition| !matches!(condition.origin, ExprOrigin::ComputedStart(_)));
        self.value_sorts.has_free_start = original.may_start_beyond_bounds();
        self.value_sorts.computed_starts.clear();

        let Some(architecture) = self.value_sorts.small_architecture.take() else { return };
        self.architecture = architecture;
        self.value_sorts.has_free_start = true;

        let declared =
            original.variables.indices().zip(self.variables.iter_mut().map(|variable| &mut variable.initial));
        let given = self
            .overrides
            .iter_mut()
            .flat_map(|brackets| &mut brackets.values)
            .map(|(id, initial)| (*id, initial));
        for (variable, initial) in declared.chain(given) {
            if original.is_large_start(variable, initial) {
                *initial = Initial::Any;
            }
        }
    }

    /// Whether `condition` is the negation of [`ValueSorts::cut`], up to the ids of its local names.
    pub fn excludes_cuts(&self, condition: &Expr) -> bool {
        matches!((&condition.kind, &self.value_sorts.cut), (ExprKind::Not(inner), Some(cut)) if is_same(inner, cut, &[]))
    }

    /// Returns the arrays of a sequence's elements, one for each field, if `length` stores the length of a sequence.
    /// They have the owner and the indices of `length`, and then the position. Unused cells have their initial value.
    pub fn cells(&self, length: VariableId) -> Option<&[VariableId]> {
        self.names.notation.sequences.get(&length).map(|sequence| &sequence.cells[..])
    }

    /// Returns the variable that stores the length, if `variable` is among the [cells](Protocol::cells) of a sequence.
    pub fn length_of(&self, variable: VariableId) -> Option<VariableId> {
        let mut sequences = self.names.notation.sequences.iter();
        sequences.find(|(_, sequence)| sequence.cells.contains(&variable)).map(|(length, _)| *length)
    }
}

impl Initial {
    /// Returns the only value, if it is a constant or a number.
    pub fn constant(&self) -> Option<i64> {
        match self {
            Initial::OneOf(values) if values.len() == 1 => Some(values[0]),
            Initial::Number(number) => Some(*number),
            Initial::OneOf(_) | Initial::Any | Initial::Owner | Initial::Neighbor(_) => None,
        }
    }
}
