//! The summary of a tree fragment for one atom of a formula: the atom's truth value, or the positions of its
//! components.
//!
//! This module contains all that the automaton knows about the semantics of the relations. Negation,
//! connectives and quantifiers are handled in [`terms`](super).

use std::collections::BTreeSet;
use std::ops::Range;

use paramcheck_base::index::Idx;

use crate::component::{PortId, StateId, TypeId};
use crate::error::structure::{Atom, Relation, Set, Variable};
use crate::rule::{LinkId, Ownership, PredicateId, VariableId};

/// The position of a component, as precise as its relation requires.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Position {
    /// Somewhere in the subtree. For `within P`, not yet enclosed by a node of P.
    Below,
    /// For `above`: created by the rule whose atoms are being joined.
    Node,
    /// For `left`: in the run of consecutive atoms of the current rule that starts at this atom.
    Atom(usize),
    /// For `meets`: bound to this variable or parameter of the current rule.
    Bound(VariableId),
    /// For `meets`: not named by any remaining interaction.
    Hidden,
}

/// Two components that an interaction names with the ports of x and y, respectively. `None` is x (or y)
/// itself, and a variable denotes a component that may still turn out to be x (or y).
pub type Tie = [Option<VariableId>; 2];

/// The state of an undecided atom.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Open {
    /// The positions of x and y in a relation. `None` means outside the fragment.
    pub positions: [Option<Position>; 2],
    /// For `meets`: the ties found so far.
    pub ties: BTreeSet<Tie>,
}

/// The value of an atom in a fragment.
pub(super) enum Value {
    Decided(bool),
    Open(Open),
}

/// The attributes of a component that a formula can observe.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Component {
    pub(super) creator: PredicateId,
    pub(super) place: (TypeId, StateId),
}

/// An operation on a fragment, other than a join.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Change {
    /// A subtree or a component is substituted for this atom of a rule.
    Enter { atom: usize, arguments: Vec<VariableId> },
    /// An interaction with these participants is added.
    Tie(Vec<(PortId, VariableId)>),
    /// A link is applied to these variables.
    Link(LinkId, [VariableId; 2]),
    /// All atoms in `run` have been joined, and the rule no longer uses the `hidden` variables.
    Forget { run: Range<usize>, hidden: Vec<VariableId> },
    /// The rule is complete.
    End { head: PredicateId, parameters: Vec<Ownership> },
}

fn bit(variable: &Variable) -> u64 {
    1 << variable.index()
}

/// Returns the variables of an atom as a bit set.
pub(super) fn variables(atom: &Atom) -> u64 {
    let of_set = |set: &Set| if let Set::Variable(variable) = set { bit(variable) } else { 0 };
    match atom {
        Atom::In(x, set) => bit(x) | of_set(set),
        Atom::Same(x, y) | Atom::Related(x, _, y) => bit(x) | bit(y),
        Atom::Subset(small, large) => of_set(small) | of_set(large),
    }
}

/// Whether the value of an atom depends on interactions or links.
pub(super) fn has_ties(atom: &Atom) -> bool {
    matches!(atom, Atom::Related(_, Relation::Meets(..) | Relation::Link(_), _))
}

/// Returns the value of an atom that is still undecided at the root. An inclusion is true because no
/// exception was found, and any other atom is false because no witness was found.
pub(super) fn holds_if_open(atom: &Atom) -> bool {
    matches!(atom, Atom::Subset(..))
}

/// Evaluates an atom on a single component, or on the empty fragment. `chosen` is the bit set of the
/// variables that denote or contain the component.
pub(super) fn leaf(atom: &Atom, component: Option<Component>, chosen: u64) -> Value {
    let Some(component) = component else { return Value::Open(Open::default()) };
    let is_here = |variable| chosen & bit(variable) != 0;
    let is_in = |set: &Set| match set {
        Set::Variable(variable) => chosen & bit(variable) != 0,
        Set::States(places) => places.contains(&component.place),
        Set::CreatedBy(predicate) => *predicate == component.creator,
    };
    match atom {
        Atom::In(x, set) if is_here(x) => Value::Decided(is_in(set)),
        Atom::Same(x, y) if is_here(x) || is_here(y) => Value::Decided(is_here(x) && is_here(y)),
        Atom::Subset(small, large) if is_in(small) && !is_in(large) => Value::Decided(false),
        Atom::In(..) | Atom::Same(..) | Atom::Subset(..) => Value::Open(Open::default()),
        Atom::Related(x, relation, y) => {
            let position = match relation {
                Relation::Within(_) => Position::Below,
                _ if is_here(x) && is_here(y) => return Value::Decided(false),
                Relation::Left => Position::Below,
                Relation::Above => Position::Node,
                Relation::Meets(..) | Relation::Link(_) => Position::Bound(VariableId::new(0)),
            };
            Value::Open(Open {
                positions: [x, y].map(|variable| is_here(variable).then_some(position)),
                ties: BTreeSet::new(),
            })
        }
    }
}

impl Open {
    /// Whether `other` subsumes `self`. If it does, every context that makes the atom true with `self` also
    /// makes it true with `other`.
    pub(super) fn is_below(&self, other: &Open) -> bool {
        let mut both = self.positions.iter().zip(&other.positions);
        both.all(|(low, high)| low == high || (*low == Some(Position::Hidden) && high.is_some()))
            && self.ties.is_subset(&other.ties)
    }

    /// Combines the summaries of two groups of atoms of one rule.
    pub(super) fn join(&self, other: &Open, atom: &Atom) -> Value {
        let positions = [0, 1].map(|side| self.positions[side].or(other.positions[side]));
        match (atom, positions) {
            (_, [Some(Position::Atom(x)), Some(Position::Atom(y))]) => Value::Decided(x < y),
            (Atom::Related(_, Relation::Above, _), [Some(_), Some(y)]) => {
                Value::Decided(y == Position::Below)
            }
            _ => tied(positions, self.ties.union(&other.ties).copied()),
        }
    }

    /// Returns the value of the atom after `change`.
    pub(super) fn changed(&self, atom: &Atom, change: &Change) -> Value {
        let Atom::Related(_, relation, _) = atom else { return Value::Open(self.clone()) };
        let [x, y] = self.positions.map(|position| position.is_some());
        let positions = match (*relation, change) {
            (Relation::Meets(..) | Relation::Link(_), _) => return self.meeting(*relation, change),
            (Relation::Left, Change::Enter { atom, .. }) => self.moved(|_| Position::Atom(*atom)),
            (Relation::Left, Change::Forget { run, .. }) => self.moved(|position| match position {
                Position::Atom(atom) if run.contains(&atom) => Position::Atom(run.start),
                other => other,
            }),
            (Relation::Above, Change::End { .. }) if x => return Value::Decided(false),
            (Relation::Within(around), Change::End { head, .. }) if around == *head && (x || y) => {
                return Value::Decided(x && y);
            }
            (_, Change::End { .. }) => self.moved(|_| Position::Below),
            _ => self.positions,
        };
        Value::Open(Open { positions, ties: BTreeSet::new() })
    }

    /// Implements [`Self::changed`] for `meets` or a link.
    fn meeting(&self, relation: Relation, change: &Change) -> Value {
        let ties = self.ties.iter().copied();
        match change {
            Change::Enter { arguments, .. } => {
                let argument = |parameter: VariableId| arguments[parameter.index()];
                let positions = self.moved(|position| match position {
                    Position::Bound(parameter) => Position::Bound(argument(parameter)),
                    other => other,
                });
                tied(positions, ties.map(|tie| tie.map(|end| end.map(argument))))
            }

            Change::Link(link, ends) => {
                let new = (relation == Relation::Link(*link)).then_some(ends.map(Some));
                tied(self.positions, ties.chain(new))
            }
            Change::Tie(participants) => {
                let Relation::Meets(p, q) = relation else { return Value::Open(self.clone()) };
                let [xs, ys] = [p, q].map(|wanted| {
                    participants.iter().filter(move |(port, _)| wanted.is_none_or(|wanted| wanted == *port))
                });
                let new = itertools::iproduct!(xs, ys).filter(|(x, y)| x.1 != y.1);
                tied(self.positions, ties.chain(new.map(|(x, y)| [Some(x.1), Some(y.1)])))
            }

            Change::Forget { hidden, .. } => {
                let positions = self.moved(|position| match position {
                    Position::Bound(variable) if hidden.contains(&variable) => Position::Hidden,
                    other => other,
                });
                tied(positions, ties.filter(|tie| !tie.iter().flatten().any(|end| hidden.contains(end))))
            }

            // If a component created in this subtree is not x by now, it cannot become x later.
            Change::End { parameters, .. } => {
                let is_borrowed = |end: &VariableId| parameters[end.index()] == Ownership::Borrowed;
                tied(self.positions, ties.filter(|tie| tie.iter().flatten().all(is_borrowed)))
            }
        }
    }

    fn moved(&self, to: impl Fn(Position) -> Position) -> [Option<Position>; 2] {
        self.positions.map(|position| position.map(&to))
    }
}

/// Keeps the ties that may still connect x and y, and decides the atom if possible.
fn tied(positions: [Option<Position>; 2], ties: impl Iterator<Item = Tie>) -> Value {
    let end = |tie: Tie, side: usize| match (tie[side], positions[side]) {
        (Some(variable), Some(position)) => (position == Position::Bound(variable)).then_some(None),
        (end, _) => Some(end),
    };
    let ties: BTreeSet<Tie> = ties.filter_map(|tie| Some([end(tie, 0)?, end(tie, 1)?])).collect();
    if ties.contains(&[None, None]) {
        Value::Decided(true)
    } else if ties.is_empty() && positions.contains(&Some(Position::Hidden)) {
        Value::Decided(false)
    } else {
        Value::Open(Open { positions, ties })
    }
}
