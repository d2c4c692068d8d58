//! Encodes a rewriting system as formulas. The submodules have one function per definition of section 4 of Bozga and Iosif.
//!
//! An [`Encoder`] holds the κ-normalized system, the formulas and their free variables ([`Tracks`]: the rewriting
//! tree U, the marking X and the initial choices I). Sets θ of places are quantified as tuples of the same form as X.
//! Bozga and Iosif's Z (which node is an instance of which type) is a function of U and is omitted. So is the condition
//! inst(Z, U), which Theorem 1 forgets.
//!
//! Three choices are decisive for MONA's performance:
//! - Every quantified part has RTree as a conjunct (and mark, if it mentions X), which restricts its automaton to
//!   rewriting trees.
//! - The components bound to variables are tracked one property at a time (`binding`).
//! - The conditions that relate θ and X are added one at a time, starting with mark.
//!
//! Quantified interactions are not in Bozga and Iosif. `cast` encodes their participants, and `quantified_interaction`
//! their moves.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::rule::{InstanceAtom, InteractionId, PredicateId, Rule, RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;
use rustc_hash::FxHashMap;

use crate::flow::{Firing, Firings, firings};
use crate::formula::{FormulaId, NodeVariable, Store, TermId};
use crate::normalize::Normalized;
use crate::paths::PathAutomata;
use crate::print::Definition;
use crate::tracks::{Places, Tracks, child_number, instances};

mod binding;
mod cast;
mod components;
mod counting;
mod error;
mod invariant;
mod quantified_interaction;
mod structure;
mod tree;

use binding::{Closure, Label, Parameter, Property};

/// The maximum number of firings.
pub(crate) const MAX_FIRINGS: usize = 5_000;
/// The maximum number of tracks: rules, places and choices.
const MAX_TRACKS: usize = 500;
/// The largest bound of a count or an invariant.
const MAX_BOUND: u64 = 40;
/// The maximum number of versions of the parts of a formula over components.
const MAX_PARTS: usize = 20_000;

/// The reason why a query cannot be encoded.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EncodeError {
    /// Too many combinations of transitions.
    #[error("the interactions expand to more than {MAX_FIRINGS} combinations of transitions")]
    Firings,
    /// Too many rules or states.
    #[error("the system needs {0} tracks, too many for a formula (at most {MAX_TRACKS})")]
    Tracks(usize),
    /// A bound of a count or an invariant is too large.
    #[error("the bound {0} is too large for a formula (at most {MAX_BOUND})")]
    Bound(u64),
    /// Sums of weights over a tree grow without bound.
    #[error("invariants of kind `{0}` have weights, which WSκS cannot express")]
    Weights(InvariantKind),
    /// A formula over components has too many versions.
    #[error("a formula over components expands to more than {MAX_PARTS} parts")]
    Components,
}

/// A builder of formulas about one system. See the module documentation.
#[derive(Debug)]
pub struct Encoder<'a> {
    /// The system, κ-normalized.
    pub system: &'a System,
    /// The normalized system together with the original.
    normalized: &'a Normalized,
    /// The formulas made so far.
    pub store: Store,
    /// The branching degree of rewriting trees, at least 1.
    pub kappa: u8,
    /// Subformulas that are printed as named definitions.
    pub definitions: Vec<Definition>,
    /// The free variables.
    pub tracks: Tracks,
    /// θ: the set of places that an invariant is about.
    pub theta: Places,
    /// The transitions of the system.
    pub firings: Firings,
    /// The path automata of the system.
    pub paths: PathAutomata,
    /// The node variable of local formulas.
    x: NodeVariable,
    node: TermId,
    /// More nodes, different from x.
    counted: Vec<NodeVariable>,
    rtree: Option<FormulaId>,
    mark: Option<FormulaId>,
    choices: Option<FormulaId>,
    closures: FxHashMap<(Parameter, Vec<TypeId>), std::rc::Rc<Closure>>,
    bindings: FxHashMap<(Property, Parameter), Label>,
    casts: FxHashMap<(RuleId, InteractionId), cast::Cast>,
}

impl<'a> Encoder<'a> {
    /// An encoder for a system.
    ///
    /// # Errors
    /// The system is too large for formulas.
    pub fn new(normalized: &'a Normalized) -> Result<Self, EncodeError> {
        let system = &normalized.system;
        let mut store = Store::new();
        let reachable: Vec<RuleId> = system
            .rules
            .enumerate()
            .filter(|(_, rule)| system.predicates[rule.head].is_reachable)
            .map(|(id, _)| id)
            .collect();
        let kappa = reachable.iter().map(|&id| system.rules[id].predicate_atoms().count()).max().unwrap_or(1);

        let needed = Tracks::count(system, &reachable);
        if needed > MAX_TRACKS {
            return Err(EncodeError::Tracks(needed));
        }

        let (tracks, theta) = Tracks::new(system, &reachable, &mut store);
        let x = store.new_node("x");
        let node = store.node(x);
        let firings = firings(system, MAX_FIRINGS).ok_or(EncodeError::Firings)?;

        Ok(Encoder {
            system,
            normalized,
            store,
            kappa: child_number(kappa.max(1)),
            definitions: Vec::new(),
            tracks,
            theta,
            firings,
            paths: PathAutomata::new(system),
            x,
            node,
            counted: Vec::new(),
            rtree: None,
            mark: None,
            choices: None,
            closures: FxHashMap::default(),
            bindings: FxHashMap::default(),
            casts: FxHashMap::default(),
        })
    }

    /// U_r(x), at the given node.
    fn labeled(&mut self, node: TermId, rule: RuleId) -> FormulaId {
        match self.tracks.label(rule) {
            Some(set) => self.store.member(node, set),
            None => self.store.falsity(),
        }
    }

    /// ⋁ U_r(τ) over the rules given.
    fn labeled_any(&mut self, node: TermId, rules: impl IntoIterator<Item = RuleId>) -> FormulaId {
        let parts: Vec<FormulaId> = rules.into_iter().map(|rule| self.labeled(node, rule)).collect();
        self.store.or(parts)
    }

    /// ∀x. φ
    fn everywhere(&mut self, part: FormulaId) -> FormulaId {
        self.store.forall_node(self.x, part)
    }

    /// ∃x. φ
    fn somewhere(&mut self, part: FormulaId) -> FormulaId {
        self.store.exists_node(self.x, part)
    }

    /// x.i, the i-th child of x counted from 0.
    fn child(&mut self, call: usize) -> TermId {
        self.store.child(self.node, child_number(call + 1))
    }

    /// Names a subformula for readers.
    pub(crate) fn define(
        &mut self,
        formula: FormulaId,
        name: impl Into<String>,
        comment: impl Into<String>,
    ) -> FormulaId {
        self.definitions.push(Definition {
            formula,
            name: name.into(),
            comment: comment.into(),
            is_optional: false,
        });
        formula
    }

    /// Names a subformula, in case it is too large to be repeated.
    fn define_if_shared(&mut self, formula: FormulaId, name: String, comment: &str) {
        self.definitions.push(Definition { formula, name, comment: comment.to_owned(), is_optional: true });
    }

    /// A name and a description of a firing: `Ring_1_1`, `out(y2) in(y1) of Ring.1 (Node: busy -> idle, …)`.
    fn firing_text(&self, firing: &Firing) -> (String, String) {
        let rule = self.rule(firing.rule);
        let mut ports = Vec::new();
        let mut moves = Vec::new();
        for m in &firing.moves {
            let variable = &rule.variables[m.variable].name;
            let mut cases = Vec::new();
            for case in &m.cases {
                let component = &self.system.types[case.component];
                let from = &component.states[case.from].name;
                let to = &component.states[case.to].name;
                cases.push(format!("{} from {from} to {to}", component.name));
            }
            if let Some(case) = m.cases.first()
                && let Some(port) = self.system.types[case.component].transitions[case.transition].port
            {
                ports.push(format!("{}({variable})", self.system.ports[port]));
            }
            moves.push(format!("{variable}: {}", cases.join(" or ")));
        }
        let number = firing.interaction.map_or("internal".to_owned(), |id| (id.index() + 1).to_string());
        let ports = if ports.is_empty() { "an internal transition".to_owned() } else { ports.join(" ") };
        (format!("{}_{number}", rule.label), format!("{ports} of {} ({})", rule.label, moves.join(", ")))
    }

    fn rule(&self, id: RuleId) -> &'a Rule {
        &self.system.rules[id]
    }

    /// The rules of a reachable predicate.
    fn rules_of(&self, predicate: PredicateId) -> &'a [RuleId] {
        &self.system.predicates[predicate].rules
    }

    /// The number and atom of the instance that creates `variable` in `rule`.
    fn creator(&self, rule: RuleId, variable: VariableId) -> Option<(usize, &'a InstanceAtom)> {
        self.rule(rule).instance_atoms().enumerate().find(|(_, atom)| atom.variable == variable)
    }

    /// The reachable rules.
    fn rules(&self) -> Vec<RuleId> {
        self.tracks.labels.iter().map(|label| label.0).collect()
    }

    /// All instance atoms: rule, number in the rule, atom.
    fn instances(&self) -> Vec<(RuleId, usize, &'a InstanceAtom)> {
        instances(self.system, &self.rules()).collect()
    }

    /// The rules whose j-th component has a state number s.
    fn rules_with(&self, j: usize, state: StateId) -> Vec<RuleId> {
        self.instances()
            .into_iter()
            .filter(|(_, number, atom)| {
                *number == j && state.index() < self.system.types[atom.component].states.len()
            })
            .map(|(id, ..)| id)
            .collect()
    }
}
