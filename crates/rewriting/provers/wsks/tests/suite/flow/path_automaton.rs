//! Bozga and Iosif's formula for a run of a path automaton (section 4.2 and Fig. 6).
//!
//! Queries encode the same automata by local constraints, which are much easier for MONA. Tests show that both
//! encodings define the nets of the instances.

use paramcheck_rewriting_rules::rule::{RuleId, VariableId};
use paramcheck_rewriting_wsks::formula::{FormulaId, NodeVariable, SetVariable, TermId};
use paramcheck_rewriting_wsks::paths::{Direction, State, Transition};

use super::Flow;

/// q –(α, d)→ q′
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct PathTransition {
    /// q
    from: usize,
    /// α, counted from 0: which child of the upper node the lower one is.
    child: usize,
    /// d
    direction: Direction,
    /// q′
    to: usize,
}

/// A path automaton A_{r₁,r₂}^{z₁,z₂}; states are positions in `states`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct PathAutomaton {
    /// Q
    states: Vec<State>,
    /// I
    initial: Vec<usize>,
    /// F
    finals: Vec<usize>,
    /// δ
    transitions: Vec<PathTransition>,
}

impl Flow<'_, '_> {
    /// The automaton of the paths from a node with rule `from.0`, whose variable is `from.1`, to a node
    /// with rule `to.0` whose variable `to.1` is bound to the same component.
    fn path_automaton(&self, from: (RuleId, VariableId), to: (RuleId, VariableId)) -> PathAutomaton {
        let paths = &self.encoder.paths;
        let [first, last] = [from, to].map(|(rule, variable)| State { rule, variable });
        let mut states = paths.states(first);
        states.retain(|state| paths.states(*state).contains(&last));
        let position = |wanted| states.iter().position(|state| *state == wanted);

        let mut transitions = Vec::new();
        for (from, state) in states.iter().enumerate() {
            for &Transition { child, direction, to } in paths.transitions(*state) {
                transitions.extend(position(to).map(|to| PathTransition { from, child, direction, to }));
            }
        }
        let [initial, finals] = [first, last].map(|state| Vec::from_iter(position(state)));
        PathAutomaton { states, initial, finals, transitions }
    }

    /// Δ_A(x, y, Y), Fig. 6: Y, one set per state, is a run of the automaton from x to y.
    fn delta(
        &mut self,
        automaton: &PathAutomaton,
        x: NodeVariable,
        y: NodeVariable,
        sets: &[SetVariable],
    ) -> FormulaId {
        let start = self.encoder.store.node(x);
        let end = self.encoder.store.node(y);
        let mut parts = Vec::new();
        // (16): one state per node, an initial one at x and a final one at y.
        let here: Vec<FormulaId> =
            sets.iter().map(|&set| self.encoder.store.member(self.node, set)).collect();
        let one = self.at_most_one_of(&here);
        parts.push(self.everywhere(one));
        for (node, states) in [(start, &automaton.initial), (end, &automaton.finals)] {
            let inside: Vec<FormulaId> = states
                .iter()
                .filter_map(|&state| sets.get(state))
                .map(|&set| self.encoder.store.member(node, set))
                .collect();
            parts.push(self.encoder.store.or(inside));
        }
        // (17) and (18): every node but the last has a next one, every node but the first a previous one.
        for (state, &set) in sets.iter().enumerate() {
            let inside = self.encoder.store.member(self.node, set);
            for (node, is_forward) in [(end, true), (start, false)] {
                let is_there = self.encoder.store.equal(self.node, node);
                let elsewhere = self.encoder.store.not(is_there);
                let applies = self.encoder.store.and([elsewhere, inside]);
                let mut ways = Vec::new();
                for transition in &automaton.transitions {
                    let (here, there) = if is_forward {
                        (transition.from, transition.to)
                    } else {
                        (transition.to, transition.from)
                    };
                    if here != state {
                        continue;
                    }
                    let Some(&there) = sets.get(there) else { continue };
                    let is_below = (transition.direction == Direction::Down) == is_forward;
                    ways.push(if is_below {
                        let child = self.child(self.node, transition.child);
                        self.encoder.store.member(child, there)
                    } else {
                        self.parent_in(transition.child, there)
                    });
                }
                let any = self.encoder.store.or(ways);
                let formula = self.encoder.store.implies(applies, any);
                parts.push(self.everywhere(formula));
            }
        }
        self.encoder.store.and(parts)
    }

    /// At most one of these holds at a node.
    fn at_most_one_of(&mut self, conditions: &[FormulaId]) -> FormulaId {
        let store = &mut self.encoder.store;
        let mut parts = Vec::new();
        for (position, &one) in conditions.iter().enumerate() {
            for &other in &conditions[..position] {
                let both = store.and([one, other]);
                parts.push(store.not(both));
            }
        }
        store.and(parts)
    }

    /// The child of a node, counted from 0.
    fn child(&mut self, node: TermId, number: usize) -> TermId {
        self.encoder.store.child(node, u8::try_from(number + 1).expect("few children"))
    }

    /// ∃z′. z′.α = x ∧ z′ ∈ Y: x is the child number α of a node of Y.
    fn parent_in(&mut self, child: usize, set: SetVariable) -> FormulaId {
        let above = self.above;
        let term = self.encoder.store.node(above);
        let below = self.child(term, child);
        let is_child = self.encoder.store.equal(below, self.node);
        let inside = self.encoder.store.member(term, set);
        let both = self.encoder.store.and([is_child, inside]);
        self.encoder.store.exists_node(above, both)
    }

    /// Υ(Y, U): a run visits only nodes with the rules that its states name. Bozga and Iosif's version covers free
    /// variables only, but bound variables are needed too.
    fn upsilon(&mut self, automaton: &PathAutomaton, sets: &[SetVariable]) -> FormulaId {
        let mut parts = Vec::new();
        for (state, &set) in automaton.states.iter().zip(sets) {
            let inside = self.encoder.store.member(self.node, set);
            let labeled = self.labeled(self.node, state.rule);
            parts.push(self.encoder.store.implies(inside, labeled));
        }
        let all = self.encoder.store.and(parts);
        self.everywhere(all)
    }

    /// Path(x, y, U): variable `from.1` of the node x, which has rule `from.0`, is bound to the component
    /// that variable `to.1` of the node y, which has rule `to.0`, is bound to.
    pub(super) fn path(
        &mut self,
        from: (RuleId, VariableId),
        to: (RuleId, VariableId),
        x: NodeVariable,
        y: NodeVariable,
    ) -> FormulaId {
        let automaton = self.path_automaton(from, to);
        if automaton.initial.is_empty() || automaton.finals.is_empty() {
            return self.encoder.store.falsity();
        }
        let sets: Vec<SetVariable> = (0..automaton.states.len())
            .map(|state| self.encoder.store.new_set(format!("Q{}", state + 1)))
            .collect();
        let run = self.delta(&automaton, x, y, &sets);
        let fits = self.upsilon(&automaton, &sets);
        let body = self.encoder.store.and([fits, run]);
        self.encoder.store.exists_sets(&sets, body)
    }
}
