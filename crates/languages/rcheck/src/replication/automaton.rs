//! The tableau of a formula: a generalized Büchi automaton whose states are sets of obligations (Gerth,
//! Peled, Vardi and Wolper, *Simple on-the-fly automatic verification of linear temporal logic*, 1995).
//!
//! A path is accepting if no `U` is postponed forever. The state without obligations accepts every run.

use std::collections::BTreeSet;

use itertools::Itertools;

use crate::replication::Problem;
use crate::replication::formula::Formula;

/// The maximum number of states.
const MAX_STATES: usize = 64;

/// The maximum number of transitions from one state.
const MAX_BRANCHES: usize = 256;

/// An automaton that accepts the runs that satisfy a formula. State 0 is initial.
pub(crate) struct Automaton<'a> {
    obligations: Vec<Obligation<'a>>,
    /// The obligations of each state, by their positions.
    states: Vec<BTreeSet<usize>>,
    /// The transitions. The state without obligations has none.
    pub(crate) transitions: Vec<Transition<'a>>,
}

/// A formula that the rest of the run must satisfy.
#[derive(PartialEq)]
struct Obligation<'a> {
    formula: &'a Formula,
    /// Whether it is carried over from the previous position, rather than being the operand of an `X`.
    is_postponed: bool,
}

/// A transition, which reads one position of a run.
pub(crate) struct Transition<'a> {
    pub(crate) source: usize,
    /// The formulas that must hold at that position. They have no temporal operators.
    pub(crate) conditions: Vec<&'a Formula>,
    pub(crate) target: usize,
}

/// A strongly connected component in which an accepting path may stay forever.
pub(crate) struct Component {
    pub(crate) states: BTreeSet<usize>,
    /// Whether every path that stays in it is accepting.
    pub(crate) is_weak: bool,
}

/// One way to satisfy a formula.
#[derive(Clone, Default)]
struct Branch<'a> {
    conditions: Vec<&'a Formula>,
    next: BTreeSet<usize>,
}

impl<'a> Automaton<'a> {
    pub(crate) fn new(formula: &'a Formula) -> Result<Self, Problem> {
        let obligations = vec![Obligation { formula, is_postponed: true }];
        let mut automaton =
            Automaton { obligations, states: vec![BTreeSet::from([0])], transitions: Vec::new() };
        for source in 0..=MAX_STATES {
            if source == automaton.len() {
                return Ok(automaton);
            } else if automaton.is_final(source) {
                continue;
            }
            for Branch { conditions, next } in automaton.expand_all(automaton.formulas(source))? {
                let target = position_of(&mut automaton.states, next);
                automaton.transitions.push(Transition { source, conditions, target });
            }
        }
        Err(Problem::TooLarge)
    }

    pub(crate) fn len(&self) -> usize {
        self.states.len()
    }

    /// Whether a state has no obligations.
    pub(crate) fn is_final(&self, state: usize) -> bool {
        self.states[state].is_empty()
    }

    /// Returns the obligations of a state.
    pub(crate) fn formulas(&self, state: usize) -> Vec<&'a Formula> {
        self.states[state].iter().map(|position| self.obligations[*position].formula).collect()
    }

    fn expand_all(
        &mut self,
        formulas: impl IntoIterator<Item = &'a Formula>,
    ) -> Result<Vec<Branch<'a>>, Problem> {
        formulas
            .into_iter()
            .try_fold(vec![Branch::default()], |branches, formula| product(&branches, &self.expand(formula)?))
    }

    fn expand(&mut self, formula: &'a Formula) -> Result<Vec<Branch<'a>>, Problem> {
        Ok(match formula {
            Formula::And(operands) => self.expand_all(operands)?,
            Formula::Or(operands) if operands.is_empty() || formula.is_temporal() => {
                operands.iter().map(|operand| self.expand(operand)).flatten_ok().try_collect()?
            }
            Formula::Next(inner) => vec![self.defer(Obligation { formula: inner, is_postponed: false })],
            Formula::Until(sides) => {
                let again = self.defer(Obligation { formula, is_postponed: true });
                [self.expand(&sides[1])?, product(&self.expand(&sides[0])?, &[again])?].concat()
            }
            Formula::Release(sides) => {
                let mut afterward = self.expand(&sides[0])?;
                afterward.push(self.defer(Obligation { formula, is_postponed: true }));
                product(&self.expand(&sides[1])?, &afterward)?
            }
            Formula::Literal(..) | Formula::Or(_) | Formula::Exists(..) | Formula::Forall(..) => {
                assert!(!formula.is_temporal(), "a quantifier contains a temporal operator");
                vec![Branch { conditions: vec![formula], next: BTreeSet::new() }]
            }
        })
    }

    fn defer(&mut self, obligation: Obligation<'a>) -> Branch<'a> {
        Branch {
            conditions: Vec::new(),
            next: BTreeSet::from([position_of(&mut self.obligations, obligation)]),
        }
    }

    /// Returns the states that `state` reaches in one or more steps.
    pub(crate) fn descendants(&self, state: usize) -> BTreeSet<usize> {
        let mut reached = BTreeSet::new();
        let mut open = vec![state];
        while let Some(source) = open.pop() {
            let outgoing = self.transitions.iter().filter(|transition| transition.source == source);
            open.extend(
                outgoing.map(|transition| transition.target).filter(|target| reached.insert(*target)),
            );
        }
        reached
    }

    /// Returns the components that have a cycle, except those in which some `U` is always postponed.
    pub(crate) fn accepting_components(&self) -> Vec<Component> {
        let descendants = (0..self.len()).map(|state| self.descendants(state)).collect_vec();
        let is_eventuality = |obligation: &Obligation<'_>| {
            obligation.is_postponed && matches!(obligation.formula, Formula::Until(_))
        };
        let eventualities = self.obligations.iter().positions(is_eventuality).collect_vec();
        let mut components = Vec::new();
        for (state, reached) in descendants.iter().enumerate() {
            let states: BTreeSet<_> =
                reached.iter().copied().filter(|other| descendants[*other].contains(&state)).collect();
            let occurrences = |eventuality| {
                states.iter().filter(|state| self.states[**state].contains(eventuality)).count()
            };
            let most = eventualities.iter().map(occurrences).max().unwrap_or(0);
            if states.first() == Some(&state) && most < states.len() {
                components.push(Component { states, is_weak: most == 0 });
            }
        }
        components
    }
}

/// Returns the ways to take one branch of each list.
fn product<'a>(left: &[Branch<'a>], right: &[Branch<'a>]) -> Result<Vec<Branch<'a>>, Problem> {
    if left.len() * right.len() > MAX_BRANCHES {
        return Err(Problem::TooLarge);
    }
    let join = |(left, right): (&Branch<'a>, &Branch<'a>)| {
        let added = right.conditions.iter().filter(|condition| !left.conditions.contains(condition));
        Branch {
            conditions: left.conditions.iter().chain(added).copied().collect(),
            next: &left.next | &right.next,
        }
    };
    Ok(left.iter().cartesian_product(right).map(join).collect())
}

/// Returns the position of `item`, after adding it if it is new.
fn position_of<T: PartialEq>(items: &mut Vec<T>, item: T) -> usize {
    items.iter().position(|known| *known == item).unwrap_or_else(|| {
        items.push(item);
        items.len() - 1
    })
}
