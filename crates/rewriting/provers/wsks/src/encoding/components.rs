//! Encodes the variables and quantifiers of structural formulas.
//!
//! A component is the j-th one created at some node, so a component variable is a node together with a j.
//! Quantifying it quantifies the node and enumerates all j, each with its own version of the body. A set
//! variable is one set of nodes per j, restricted to the nodes that have a j-th component.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::error::structure::{Order, Quantifier, Variable};
use paramcheck_rewriting_rules::rule::RuleId;
use rustc_hash::FxHashMap;

use crate::encoding::binding::Component;
use crate::encoding::{EncodeError, Encoder, MAX_PARTS};
use crate::formula::{FormulaId, NodeVariable, SetVariable, TermId};

/// For each variable in scope, the position of its component in its rule, or `None` for a set variable.
pub(super) type Positions = Vec<Option<usize>>;

/// The variables of a formula, in the version that is being encoded.
#[derive(Default)]
pub(super) struct Scope {
    /// The node variables of component variables.
    nodes: FxHashMap<Variable, NodeVariable>,
    /// The set variables of set variables, one per position.
    sets: FxHashMap<Variable, Vec<SetVariable>>,
    positions: Positions,
    /// The number of versions of subformulas encoded so far.
    versions: usize,
}

impl Scope {
    /// The positions of the variables that a part depends on.
    pub(super) fn positions_of(&self, is_free: impl Fn(Variable) -> bool) -> Positions {
        let positions = self.positions.iter().enumerate();
        positions
            .map(|(number, &j)| if Variable::new(number).is_some_and(&is_free) { j } else { None })
            .collect()
    }

    /// Counts a version of a part against the limit.
    pub(super) fn count_version(&mut self) -> Result<(), EncodeError> {
        self.versions += 1;
        if self.versions > MAX_PARTS { Err(EncodeError::Components) } else { Ok(()) }
    }
}

/// A quantifier, its variable, and what that is called.
type Binder<'n> = (Quantifier, Variable, &'n str);

impl Encoder<'_> {
    /// A quantifier over what `body` encodes.
    pub(super) fn quantifier(
        &mut self,
        scope: &mut Scope,
        binder: Binder<'_>,
        body: impl FnMut(&mut Self, &mut Scope) -> Result<FormulaId, EncodeError>,
    ) -> Result<FormulaId, EncodeError> {
        let quantified = match binder.0.order {
            Order::First => self.quantified_component(scope, binder, body)?,
            Order::Second => self.quantified_set(scope, binder, body)?,
        };
        // These conjuncts restrict the automaton to markings of rewriting trees.
        let rtree = self.rtree();
        let mark = self.mark();
        Ok(self.store.and([rtree, mark, quantified]))
    }

    /// ∃x or ∀x with a body: one node, and a version of the body per position.
    fn quantified_component(
        &mut self,
        scope: &mut Scope,
        (Quantifier { is_universal, .. }, variable, name): Binder<'_>,
        mut body: impl FnMut(&mut Self, &mut Scope) -> Result<FormulaId, EncodeError>,
    ) -> Result<FormulaId, EncodeError> {
        let node = *scope.nodes.entry(variable).or_insert_with(|| self.store.new_node(name));
        let term = self.store.node(node);
        let mut versions = Vec::new();
        for j in 0..self.tracks.marking.len() {
            let exists = self.has_component(term, j);
            scope.positions.push(Some(j));
            let version = body(self, scope);
            scope.positions.pop();
            let version = version?;
            versions.push(if is_universal {
                self.store.implies(exists, version)
            } else {
                self.store.and([exists, version])
            });
        }
        Ok(if is_universal {
            let all = self.store.and(versions);
            self.store.forall_node(node, all)
        } else {
            let any = self.store.or(versions);
            self.store.exists_node(node, any)
        })
    }

    /// ∃X or ∀X with a body: a set of nodes per position, within those that have such a component.
    fn quantified_set(
        &mut self,
        scope: &mut Scope,
        (Quantifier { is_universal, .. }, variable, name): Binder<'_>,
        mut body: impl FnMut(&mut Self, &mut Scope) -> Result<FormulaId, EncodeError>,
    ) -> Result<FormulaId, EncodeError> {
        let numbers = 1..=self.tracks.marking.len();
        let new = || numbers.map(|number| self.store.new_set(format!("{name}{number}"))).collect();
        let sets = scope.sets.entry(variable).or_insert_with(new).clone();
        let mut inside = Vec::new();
        for (j, &set) in sets.iter().enumerate() {
            let member = self.store.member(self.node, set);
            let exists = self.has_component(self.node, j);
            inside.push(self.store.implies(member, exists));
        }
        let inside = self.store.and(inside);
        let inside = self.everywhere(inside);
        scope.positions.push(None);
        let body = body(self, scope);
        scope.positions.pop();
        let body = body?;
        Ok(if is_universal {
            let implied = self.store.implies(inside, body);
            self.store.forall_sets(&sets, implied)
        } else {
            let both = self.store.and([inside, body]);
            self.store.exists_sets(&sets, both)
        })
    }

    /// The formula that `body` holds for every component.
    pub(super) fn for_all_components(
        &mut self,
        mut body: impl FnMut(&mut Self, Component) -> FormulaId,
    ) -> FormulaId {
        let mut parts = Vec::new();
        for j in 0..self.tracks.marking.len() {
            let exists = self.has_component(self.node, j);
            let body = body(self, (self.node, j));
            parts.push(self.store.implies(exists, body));
        }
        let all = self.store.and(parts);
        self.everywhere(all)
    }

    /// The node and position of a component variable.
    pub(super) fn component_variable(&mut self, scope: &Scope, variable: Variable) -> Component {
        let Some(j) = scope.positions[variable.index()] else {
            unreachable!("a bound variable has a position")
        };
        (self.store.node(scope.nodes[&variable]), j)
    }

    /// x = y
    pub(super) fn are_same(&mut self, scope: &Scope, x: Variable, y: Variable) -> FormulaId {
        let [x, y] = [x, y].map(|variable| self.component_variable(scope, variable));
        if x.1 == y.1 { self.store.equal(x.0, y.0) } else { self.store.falsity() }
    }

    /// The node has a j-th component.
    fn has_component(&mut self, node: TermId, j: usize) -> FormulaId {
        let rules = self.rules_with(j, StateId::new(0));
        self.labeled_any(node, rules)
    }

    /// A component, which exists, is in the set of a variable.
    pub(super) fn is_in_variable(&mut self, scope: &Scope, set: Variable, (node, j): Component) -> FormulaId {
        match scope.sets.get(&set).and_then(|sets| sets.get(j)) {
            Some(&set) => self.store.member(node, set),
            None => self.store.falsity(),
        }
    }

    /// A component, which exists, is in one of these states.
    pub(super) fn is_in_states(&mut self, states: &[(TypeId, StateId)], (node, j): Component) -> FormulaId {
        let instances = self.instances();
        let mut whole: Vec<RuleId> = Vec::new();
        // Rules by the number of the state that is looked for.
        let mut partly: Vec<Vec<RuleId>> = Vec::new();
        for (rule, _, atom) in instances.iter().filter(|(_, number, _)| *number == j) {
            let count = self.system.types[atom.component].states.len();
            let inside: Vec<usize> = states
                .iter()
                .filter(|(component, _)| *component == atom.component)
                .map(|(_, state)| state.index())
                .collect();
            // Every component of the type is in one of all its states.
            if inside.len() == count {
                whole.push(*rule);
                continue;
            }
            for state in inside {
                if partly.len() <= state {
                    partly.resize(state + 1, Vec::new());
                }
                if let Some(rules) = partly.get_mut(state) {
                    rules.push(*rule);
                }
            }
        }

        let mut disjuncts = vec![self.labeled_any(node, whole)];
        for (state, rules) in partly.into_iter().enumerate() {
            let Some(&track) = self.tracks.marking.get(j).and_then(|tracks| tracks.get(state)) else {
                continue;
            };
            if rules.is_empty() {
                continue;
            }
            let here = self.labeled_any(node, rules);
            let marked = self.store.member(node, track);
            disjuncts.push(self.store.and([here, marked]));
        }

        self.store.or(disjuncts)
    }
}
