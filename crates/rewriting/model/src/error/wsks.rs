//! Resolved formulas over components and sets of components, written `wsks { … }`.
//!
//! These formulas refer only to the states of components, and equality is the only relation between
//! components. Their truth in a global state therefore depends only on the number of components of each
//! [color](ColorId). Two states have the same color if no state set in the formula distinguishes them.
//! [`ComponentFormula::holds`](evaluate) evaluates a formula on these counts. [`counting`] translates it into
//! a Boolean combination of counts, for engines that do not support formulas over components.
//!
//! A formula is an arena of [`Part`]s. Operands precede the parts that contain them, the top-level formula
//! comes last, and equal parts are shared. A [`Variable`] is a de Bruijn level, so its name is used only for
//! printing and no variable can be captured.

use paramcheck_text::define_index;
use paramcheck_text::index::{Idx, IndexVec};
use rustc_hash::FxHashMap;

use crate::component::{ComponentType, StateId, TypeId};
pub use crate::syntax::ast::{Order, Quantifier};

pub mod counting;
mod disjuncts;
pub(crate) mod evaluate;
mod print;

/// The maximum number of variables in scope at once.
pub const MAX_VARIABLES: usize = 64;

define_index! {
    /// The index of a color: a class of states that a formula cannot distinguish.
    pub struct ColorId;
    /// The index of a subformula.
    pub struct PartId;
    /// The index of a state set that occurs in a formula.
    pub struct StateSetId;
}

/// A variable, represented by its de Bruijn level: the number of variables in scope at its binder. The level
/// is less than [`MAX_VARIABLES`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Variable(u8);

impl Variable {
    /// Returns the variable that is bound when `in_scope` variables are already in scope, or `None` if that
    /// exceeds [`MAX_VARIABLES`].
    pub fn new(in_scope: usize) -> Option<Variable> {
        let number = u8::try_from(in_scope).ok()?;
        (in_scope < MAX_VARIABLES).then_some(Variable(number))
    }

    /// Returns the de Bruijn level.
    pub fn index(self) -> usize {
        usize::from(self.0)
    }

    /// Returns the bit set that contains only this variable.
    fn bit(self) -> u64 {
        1 << self.0
    }
}

/// A set of components.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum SetTerm {
    /// The value of a set variable.
    Variable(Variable),
    /// The components that are in one of these states.
    States(StateSetId),
}

/// A subformula.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Part {
    /// `true` or `false`.
    Constant(bool),
    /// x ∈ X
    In(Variable, SetTerm),
    /// x = y
    Same(Variable, Variable),
    /// X = Y
    SameSet(SetTerm, SetTerm),
    /// X ⊆ Y
    Subset(SetTerm, SetTerm),
    /// ¬φ
    Not(PartId),
    /// φ₁ ∧ … ∧ φₙ
    And(Vec<PartId>),
    /// φ₁ ∨ … ∨ φₙ
    Or(Vec<PartId>),
    /// φ ⇒ ψ
    Implies(PartId, PartId),
    /// φ ⇔ ψ
    Iff(PartId, PartId),
    /// A quantifier with one variable.
    Quantified {
        /// The quantifier.
        quantifier: Quantifier,
        /// The bound variable.
        variable: Variable,
        /// The name of the variable, for printing.
        name: String,
        /// The body.
        body: PartId,
    },
}

impl Part {
    /// Returns the operands from left to right.
    pub(crate) fn parts(&self) -> Vec<PartId> {
        match self {
            Part::Constant(_) | Part::In(..) | Part::Same(..) | Part::SameSet(..) | Part::Subset(..) => {
                Vec::new()
            }
            Part::Not(part) | Part::Quantified { body: part, .. } => vec![*part],
            Part::And(parts) | Part::Or(parts) => parts.clone(),
            Part::Implies(left, right) | Part::Iff(left, right) => vec![*left, *right],
        }
    }
}

/// A set of states that occurs in a formula.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StateSet {
    /// The name as written: an optional component type, and the name after the dot.
    pub(crate) name: (Option<String>, String),
    /// The states, in ascending order.
    pub states: Vec<(TypeId, StateId)>,
    /// The colors of the states, in ascending order.
    pub(crate) colors: Vec<ColorId>,
}

/// A closed formula over the components of an instance. See the module documentation.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ComponentFormula {
    parts: IndexVec<PartId, Part>,
    sets: IndexVec<StateSetId, StateSet>,
    /// The states of each color. Every state of every component type has exactly one color.
    colors: IndexVec<ColorId, Vec<(TypeId, StateId)>>,
    /// The colors that a component can have, in ascending order: those that contain a state of a type that
    /// some rule instantiates.
    occurring: Vec<ColorId>,
    /// The free variables of each subformula, as a bit set.
    free: IndexVec<PartId, u64>,
}

impl ComponentFormula {
    /// Returns the subformulas, operands before the formulas that contain them.
    pub fn parts(&self) -> &IndexVec<PartId, Part> {
        &self.parts
    }

    /// Returns the top-level formula.
    pub fn whole(&self) -> PartId {
        PartId::new(self.parts.len().saturating_sub(1))
    }

    /// Returns the state sets that occur in the formula.
    pub fn sets(&self) -> &IndexVec<StateSetId, StateSet> {
        &self.sets
    }

    /// Returns the states of each color, in ascending order.
    pub fn colors(&self) -> &IndexVec<ColorId, Vec<(TypeId, StateId)>> {
        &self.colors
    }

    /// Whether `variable` is free in the subformula `part`.
    pub fn is_free(&self, variable: Variable, part: PartId) -> bool {
        self.free[part] & variable.bit() != 0
    }
}

/// A formula under construction.
#[derive(Debug, Default)]
pub struct Builder {
    parts: IndexVec<PartId, Part>,
    known: FxHashMap<Part, PartId>,
    sets: IndexVec<StateSetId, StateSet>,
    set_named: FxHashMap<(Option<String>, String), StateSetId>,
}

impl Builder {
    /// Adds a subformula, or returns the index of an equal one. Its operands must come from this builder.
    pub fn add(&mut self, part: Part) -> PartId {
        if let Some(&id) = self.known.get(&part) {
            return id;
        }
        let id = self.parts.push(part.clone());
        self.known.insert(part, id);
        id
    }

    /// Registers the set of `states`, given in ascending order, under `name`. A name must always denote the
    /// same set.
    pub fn set(&mut self, name: (Option<String>, String), states: &[(TypeId, StateId)]) -> StateSetId {
        if let Some(&known) = self.set_named.get(&name) {
            return known;
        }
        let set = StateSet { name: name.clone(), states: states.to_vec(), colors: Vec::new() };
        let id = self.sets.push(set);
        self.set_named.insert(name, id);
        id
    }

    /// Returns the states of a set.
    pub(crate) fn states(&self, set: StateSetId) -> &[(TypeId, StateId)] {
        &self.sets[set].states
    }

    /// Builds the formula with the top-level subformula `whole`, which must be closed. `types` are the
    /// system's component types, and `is_created` selects those that the rules instantiate.
    pub fn finish(
        mut self,
        whole: PartId,
        types: &IndexVec<TypeId, ComponentType>,
        is_created: impl Fn(TypeId) -> bool,
    ) -> ComponentFormula {
        // The top-level formula must be the last part, even if an equal part was added earlier.
        if whole.index() + 1 < self.parts.len() {
            let last = self.parts[whole].clone();
            self.parts.push(last);
        }
        // For each state, the sets that contain it.
        let mut signatures: FxHashMap<(TypeId, StateId), Vec<StateSetId>> = FxHashMap::default();
        for (id, set) in self.sets.enumerate() {
            for &place in &set.states {
                signatures.entry(place).or_default().push(id);
            }
        }
        let mut colors: IndexVec<ColorId, Vec<(TypeId, StateId)>> = IndexVec::new();
        let mut color_of: FxHashMap<Vec<StateSetId>, ColorId> = FxHashMap::default();
        for (component, definition) in types.enumerate() {
            for state in definition.states.indices() {
                let place = (component, state);
                let signature = signatures.remove(&place).unwrap_or_default();
                let color = match color_of.get(&signature) {
                    Some(&color) => color,
                    None => {
                        let color = colors.push(Vec::new());
                        for &set in &signature {
                            self.sets[set].colors.push(color);
                        }
                        color_of.insert(signature, color);
                        color
                    }
                };
                colors[color].push(place);
            }
        }
        let mut free: IndexVec<PartId, u64> = IndexVec::new();
        for part in self.parts.iter() {
            let set = |term: &SetTerm| match term {
                SetTerm::Variable(variable) => variable.bit(),
                SetTerm::States(_) => 0,
            };
            let own = match part {
                Part::In(x, term) => x.bit() | set(term),
                Part::Same(x, y) => x.bit() | y.bit(),
                Part::SameSet(left, right) | Part::Subset(left, right) => set(left) | set(right),
                _ => part.parts().into_iter().fold(0, |all, part| all | free[part]),
            };
            let bound = if let Part::Quantified { variable, .. } = part { variable.bit() } else { 0 };
            free.push(own & !bound);
        }
        let occurs = |color: &ColorId| colors[*color].iter().any(|&(component, _)| is_created(component));
        let occurring = colors.indices().filter(occurs).collect();
        ComponentFormula { parts: self.parts, sets: self.sets, colors, occurring, free }
    }
}
