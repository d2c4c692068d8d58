//! The automaton of a negated formula, by the tableau of Gerth, Peled, Vardi and Wolper (PSTV 1995).
//!
//! A state is a set of obligations: formulas in negation normal form that must hold. It is expanded on demand, for
//! one letter at a time, so that only temporal operators cause branching. Acceptance is on transitions: no `U` may be
//! postponed forever (Couvreur 1999).
//!
//! A conjunct such as `G F a -> G F b` would multiply the number of states. It becomes a Streett pair instead.

use std::collections::BTreeSet;
use std::ops::Range;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_temporal::formula::{Atom, Binary, Formula, Modality, Unary};
use paramcheck_temporal::letter::{Letter, holds};
use rustc_hash::FxHashMap;

use crate::fair::Mark;
use crate::graph::Numbering;
use crate::incomplete::{Incomplete, Meter};

/// The maximum work for all expansions, whatever the budget.
const MAX_WORK: usize = 1 << 24;

/// The number of subformulas whose evaluation is one unit of work.
const VALUES_PER_UNIT: usize = 16;

paramcheck_base::define_index! {
    /// A subformula. Its operands have smaller indices.
    pub(crate) struct NodeId;
}

type Nodes = BTreeSet<NodeId>;

/// The value of each subformula at a position, if it is known.
type Values = IndexVec<NodeId, Option<bool>>;

/// A formula in negation normal form. The empty conjunction is true, and the empty disjunction is false.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Node {
    Literal(Atom, bool),
    And(Nodes),
    Or(Nodes),
    Next(NodeId),
    Until(NodeId, NodeId),
    Release(NodeId, NodeId),
}

/// The normal forms of a formula and of its negation.
#[derive(Clone, Copy)]
struct Dual {
    positive: NodeId,
    negative: NodeId,
}

impl Dual {
    fn negated(self) -> Dual {
        Dual { positive: self.negative, negative: self.positive }
    }
}

/// The subformulas of a formula and of its negation.
#[derive(Default)]
struct Closure(Numbering<Node>);

impl Closure {
    fn node(&self, id: NodeId) -> &Node {
        &self.0[id.index()]
    }

    fn intern(&mut self, node: Node) -> NodeId {
        if let Node::And(parts) | Node::Or(parts) = &node
            && let Ok(only) = parts.iter().exactly_one()
        {
            return *only;
        }
        NodeId::new(self.0.insert_full(node).0)
    }

    fn dual(&mut self, positive: Node, negative: Node) -> Dual {
        Dual { positive: self.intern(positive), negative: self.intern(negative) }
    }

    fn conjuncts(&self, id: NodeId) -> Nodes {
        if let Node::And(parts) = self.node(id) { parts.clone() } else { Nodes::from([id]) }
    }

    fn disjuncts(&self, id: NodeId) -> Nodes {
        if let Node::Or(parts) = self.node(id) { parts.clone() } else { Nodes::from([id]) }
    }

    fn and(&mut self, parts: &[Dual]) -> Dual {
        let all = parts.iter().flat_map(|part| self.conjuncts(part.positive)).collect();
        let any = parts.iter().flat_map(|part| self.disjuncts(part.negative)).collect();
        self.dual(Node::And(all), Node::Or(any))
    }

    fn or(&mut self, parts: &[Dual]) -> Dual {
        self.and(&parts.iter().map(|part| part.negated()).collect::<Vec<_>>()).negated()
    }

    fn until(&mut self, left: Dual, right: Dual) -> Dual {
        self.dual(Node::Until(left.positive, right.positive), Node::Release(left.negative, right.negative))
    }

    fn release(&mut self, left: Dual, right: Dual) -> Dual {
        self.until(left.negated(), right.negated()).negated()
    }

    fn next(&mut self, inner: Dual) -> Dual {
        self.dual(Node::Next(inner.positive), Node::Next(inner.negative))
    }

    /// Adds a formula. The parser bounds the depth of the recursion.
    fn add(&mut self, formula: &Formula<Atom>) -> Dual {
        let parts: Vec<Dual> = formula.parts().map(|part| self.add(part)).collect();
        let truth = self.and(&[]);
        match formula {
            Formula::True => truth,
            Formula::False => truth.negated(),
            Formula::Atom(atom) => self.dual(Node::Literal(*atom, true), Node::Literal(*atom, false)),
            Formula::Not(_) => parts[0].negated(),
            Formula::And(_) => self.and(&parts),
            Formula::Or(_) => self.or(&parts),
            Formula::Implies(..) => self.or(&[parts[0].negated(), parts[1]]),
            Formula::Iff(..) => {
                let both = self.and(&parts);
                let either = self.or(&parts);
                self.or(&[both, either.negated()])
            }
            Formula::Unary(Unary::Next, _) => self.next(parts[0]),
            Formula::Unary(Unary::Finally, _) => self.until(truth, parts[0]),
            Formula::Unary(Unary::Globally, _) => self.release(truth.negated(), parts[0]),
            Formula::Binary(Binary::Until, ..) => self.until(parts[0], parts[1]),
            Formula::Binary(Binary::Release, ..) => self.release(parts[0], parts[1]),
            Formula::Binary(Binary::WeakUntil, ..) => {
                let either = self.or(&parts);
                self.release(parts[1], either)
            }
            Formula::Observation(modality, atom, _) => {
                let observed = self.add(&Formula::Atom(*atom));
                let next = self.next(parts[0]);
                match modality {
                    Modality::Diamond => self.and(&[observed, next]),
                    Modality::Box => self.or(&[observed.negated(), next]),
                }
            }
        }
    }

    /// For each formula, whether it or one of its subformulas is `wanted`.
    fn containing(&self, wanted: fn(&Node) -> bool) -> IndexVec<NodeId, bool> {
        let mut found = IndexVec::<NodeId, bool>::new();
        for node in &self.0 {
            let in_operand = match node {
                Node::Literal(..) => false,
                Node::And(parts) | Node::Or(parts) => parts.iter().any(|part| found[*part]),
                Node::Next(inner) => found[*inner],
                Node::Until(left, right) | Node::Release(left, right) => found[*left] || found[*right],
            };
            found.push(in_operand || wanted(node));
        }
        found
    }

    /// The formula φ, if `id` is `F φ`.
    fn under_finally(&self, id: NodeId) -> Option<NodeId> {
        let Node::Until(left, right) = *self.node(id) else { return None };
        (*self.node(left) == Node::And(Nodes::new())).then_some(right)
    }

    /// The formula φ, if `id` is `G φ`.
    fn under_globally(&self, id: NodeId) -> Option<NodeId> {
        let Node::Release(left, right) = *self.node(id) else { return None };
        (*self.node(left) == Node::Or(Nodes::new())).then_some(right)
    }

    /// The Streett pair that is equivalent to a formula, if it has the form of one.
    fn pair(&self, id: NodeId, is_temporal: &IndexVec<NodeId, bool>) -> Option<Pair> {
        let mut pair = Pair { persistent: None, recurrent: Vec::new() };
        for part in self.disjuncts(id) {
            let recurrent = self.under_globally(part).and_then(|inner| self.under_finally(inner));
            let persistent = self.under_finally(part).and_then(|inner| self.under_globally(inner));
            match (recurrent, persistent) {
                (Some(inner), _) if !is_temporal[inner] => pair.recurrent.push(inner),
                (_, Some(inner)) if !is_temporal[inner] && pair.persistent.is_none() => {
                    pair.persistent = Some(inner);
                }
                _ => return None,
            }
        }
        Some(pair)
    }

    /// For each formula its value in three-valued logic, as far as the current letter determines it. The atoms in
    /// `open` have no value.
    fn values(&self, letter: &[u64], open: &[u64]) -> Values {
        let mut values = Values::new();
        for node in &self.0 {
            let junction = |parts: &Nodes, dominant: bool| {
                if parts.iter().any(|part| values[*part] == Some(dominant)) {
                    return Some(dominant);
                }
                parts.iter().all(|part| values[*part].is_some()).then_some(!dominant)
            };
            let value = match node {
                Node::Literal(atom, sign) => (!holds(open, *atom)).then(|| holds(letter, *atom) == *sign),
                Node::And(parts) => junction(parts, false),
                Node::Or(parts) => junction(parts, true),
                Node::Until(_, right) if values[*right] == Some(true) => Some(true),
                Node::Release(_, right) if values[*right] == Some(false) => Some(false),
                Node::Release(left, right) if values[*left] == Some(true) => values[*right],
                Node::Next(_) | Node::Until(..) | Node::Release(..) => None,
            };
            values.push(value);
        }
        values
    }
}

/// The formula `F G persistent | G F recurrent[0] | G F recurrent[1] | …` over propositional formulas. A missing
/// `persistent` is false.
struct Pair {
    persistent: Option<NodeId>,
    recurrent: Vec<NodeId>,
}

impl Pair {
    fn mark(&self, values: &Values) -> Mark {
        let is_true = |id: &NodeId| values[*id] == Some(true);
        if self.recurrent.iter().any(is_true) {
            Mark::Response
        } else if self.persistent.iter().any(is_true) {
            Mark::Neutral
        } else {
            Mark::Request
        }
    }
}

/// A transition of the automaton.
pub(crate) struct Transition {
    pub(crate) target: usize,
    /// The `U` formulas that it postpones.
    pub(crate) postponed: Nodes,
    /// Its role in each Streett pair.
    pub(crate) marks: Vec<Mark>,
}

/// One way to fulfill a set of obligations, while it is expanded.
#[derive(Clone, Default)]
struct Branch {
    /// The formulas that are still to be expanded. The largest comes first, so that none is expanded twice.
    now: Nodes,
    next: Nodes,
    postponed: Nodes,
}

impl Branch {
    /// The branch with more formulas to expand, unless one of them is false.
    fn with(mut self, formulas: &[NodeId], values: &Values) -> Option<Branch> {
        self.now.extend(formulas);
        formulas.iter().all(|id| values[*id] != Some(false)).then_some(self)
    }
}

/// An automaton that accepts the runs that violate a formula. Its initial state is 0.
pub(crate) struct Tableau {
    closure: Closure,
    pairs: Vec<Pair>,
    states: Numbering<Nodes>,
    /// The transitions that were computed for a state and a letter.
    expanded: FxHashMap<(usize, Letter), Range<usize>>,
    pub(crate) transitions: Vec<Transition>,
    /// Whether the formula is a syntactic safety property, so that every violation has a bad prefix.
    pub(crate) is_safety: bool,
    work: usize,
}

impl Tableau {
    pub(crate) fn of_negation(formula: &Formula<Atom>) -> Self {
        let mut closure = Closure::default();
        let negation = closure.add(formula).negative;
        let is_safety = !closure.containing(|node| matches!(node, Node::Release(..)))[negation];
        let is_temporal =
            closure.containing(|node| matches!(node, Node::Next(_) | Node::Until(..) | Node::Release(..)));
        let mut pairs = Vec::new();
        let mut obligations = Nodes::new();
        for conjunct in closure.conjuncts(negation) {
            // The constant false is an empty pair, but as an obligation it ends the search at once.
            if let Some(pair) = closure.pair(conjunct, &is_temporal)
                && is_temporal[conjunct]
            {
                pairs.push(pair);
            } else {
                obligations.insert(conjunct);
            }
        }
        let states = Numbering::from_iter([obligations]);
        Tableau {
            closure,
            pairs,
            states,
            expanded: FxHashMap::default(),
            transitions: Vec::new(),
            is_safety,
            work: 0,
        }
    }

    pub(crate) fn pairs(&self) -> usize {
        self.pairs.len()
    }

    /// The indices of the transitions from a state that read a letter.
    pub(crate) fn read(
        &mut self,
        state: usize,
        letter: Letter,
        meter: &mut Meter<'_>,
    ) -> Result<Range<usize>, Incomplete> {
        let key = (state, letter);
        if let Some(known) = self.expanded.get(&key) {
            return Ok(known.clone());
        }
        let values = self.closure.values(&key.1, &[]);
        let first = self.transitions.len();
        for (next, postponed) in self.expand(state, &values, meter)? {
            let marks = self.pairs.iter().map(|pair| pair.mark(&values)).collect();
            self.transitions.push(Transition { target: self.states.insert_full(next).0, postponed, marks });
        }
        self.expanded.insert(key, first..self.transitions.len());
        Ok(first..self.transitions.len())
    }

    /// Whether a letter fulfills all obligations of a state, whatever the atoms in `open` are and whatever follows.
    pub(crate) fn is_fulfilled(
        &self,
        state: usize,
        letter: &[u64],
        open: &[u64],
        meter: &mut Meter<'_>,
    ) -> Result<bool, Incomplete> {
        let values = self.closure.values(letter, open);
        meter.charge(values.len() / VALUES_PER_UNIT)?;
        Ok(self.states[state].iter().all(|obligation| values[*obligation] == Some(true)))
    }

    /// The next obligations and the postponed formulas of each way to fulfill the obligations of a state.
    fn expand(
        &mut self,
        state: usize,
        values: &Values,
        meter: &mut Meter<'_>,
    ) -> Result<BTreeSet<(Nodes, Nodes)>, Incomplete> {
        meter.charge(values.len() / VALUES_PER_UNIT)?;

        let mut found = BTreeSet::new();
        let mut open = vec![Branch { now: self.states[state].clone(), ..Branch::default() }];
        while let Some(mut branch) = open.pop() {
            let Some(id) = branch.now.pop_last() else {
                found.insert((branch.next, branch.postponed));
                continue;
            };

            let copies = if let Node::Or(parts) = self.closure.node(id) { parts.len() } else { 1 };
            let work = copies * (1 + (branch.now.len() + branch.next.len()) / VALUES_PER_UNIT);
            self.work += work;
            meter.charge(work)?;
            if self.work > MAX_WORK {
                return Err(Incomplete::Formula);
            }

            match (values[id], self.closure.node(id)) {
                (Some(true), _) => open.push(branch),
                (Some(false), _) => {}
                (None, Node::Literal(..)) => unreachable!("a letter gives every literal a value"),
                (None, Node::And(parts)) => {
                    branch.now.extend(parts);
                    open.push(branch);
                }
                (None, Node::Or(parts)) => {
                    open.extend(parts.iter().filter_map(|part| branch.clone().with(&[*part], values)))
                }
                (None, Node::Next(inner)) => {
                    branch.next.insert(*inner);
                    open.push(branch);
                }
                (None, Node::Until(left, right)) => {
                    open.extend(branch.clone().with(&[*right], values));
                    branch.next.insert(id);
                    branch.postponed.insert(id);
                    open.extend(branch.with(&[*left], values));
                }
                (None, Node::Release(left, right)) => {
                    open.extend(branch.clone().with(&[*left, *right], values));
                    branch.next.insert(id);
                    open.extend(branch.with(&[*right], values));
                }
            }
        }

        Ok(found)
    }
}
