//! The transition rules, which define the steps of a process.
//!
//! A [`Behavior`] is the state of a process: either a source term, or an operator applied to other behaviors.
//! Behaviors are hash-consed, and the steps of each are computed once. Operands are processed first, without
//! recursion, because terms and chains of constants may be deep. A sequence drops its left operand as soon as
//! that operand terminates, so passing control to the right operand is not a step.

use std::rc::Rc;

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::graph::Numbering;

use super::combine::Algebra;
use crate::syntax::model::{
    LabelId, RelabelingId, RestrictionId, SynchronizationId, System, Term, TermId, tau, terminated,
};
use crate::syntax::show::{self, Level, Todo};

paramcheck_base::define_index! {
    /// The id of a behavior.
    pub struct BehaviorId;
}

/// The state of a process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Behavior {
    /// A source term: `0`, a prefix, a constant, a choice or a loop.
    Term(TermId),
    /// `P; Q`, where P has not terminated.
    Sequence(BehaviorId, BehaviorId),
    /// A parallel composition.
    Parallel(SynchronizationId, Box<[BehaviorId]>),
    /// `P \ {…}`
    Restrict(BehaviorId, RestrictionId),
    /// `P[…]`
    Relabel(BehaviorId, RelabelingId),
}

/// A step of a behavior.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Move {
    /// The label of the step.
    pub label: LabelId,
    /// The behavior after the step.
    pub target: BehaviorId,
}

/// The table of all behaviors encountered so far, with their cached steps.
pub(crate) struct Behaviors<'a> {
    pub(super) system: &'a System,
    algebra: &'a Algebra<'a>,
    budget: &'a Budget,
    items: Numbering<Behavior>,
    is_terminated: IndexVec<BehaviorId, bool>,
    moves: IndexVec<BehaviorId, Option<Rc<[Move]>>>,
    /// The behavior of each term.
    of_term: IndexVec<TermId, BehaviorId>,
    /// Whether each term is terminated before taking any step.
    terminated_terms: IndexVec<TermId, bool>,
}

impl<'a> Behaviors<'a> {
    /// Creates a table with a behavior for each term of `system`.
    pub(crate) fn new(system: &'a System, algebra: &'a Algebra<'a>, budget: &'a Budget) -> Self {
        let mut behaviors = Behaviors {
            system,
            algebra,
            budget,
            items: Numbering::default(),
            is_terminated: IndexVec::new(),
            moves: IndexVec::new(),
            of_term: IndexVec::new(),
            terminated_terms: terminated(&system.terms, &system.constants),
        };
        // Operands precede the terms that contain them.
        for (id, term) in system.terms.enumerate() {
            let of = |part: &TermId| behaviors.of_term[*part];
            let behavior = match term {
                Term::Sequence(first, second) => {
                    let first = of(first);
                    let second = of(second);
                    let id = behaviors.sequence(first, second);
                    behaviors.of_term.push(id);
                    continue;
                }
                Term::Parallel(synchronization, parts) => {
                    Behavior::Parallel(*synchronization, parts.iter().map(of).collect())
                }
                Term::Restrict(inside, set) => Behavior::Restrict(of(inside), *set),
                Term::Relabel(inside, map) => Behavior::Relabel(of(inside), *map),
                _ => Behavior::Term(id),
            };
            let id = behaviors.intern(behavior);
            behaviors.of_term.push(id);
        }
        behaviors
    }

    /// Returns the behavior of `term`.
    pub(crate) fn of_term(&self, term: TermId) -> BehaviorId {
        self.of_term[term]
    }

    /// Whether a behavior has terminated. Merely being able to terminate is not enough.
    pub(crate) fn is_terminated(&self, id: BehaviorId) -> bool {
        self.is_terminated[id]
    }

    pub(super) fn intern(&mut self, behavior: Behavior) -> BehaviorId {
        if let Some(known) = self.items.get_index_of(&behavior) {
            return BehaviorId::new(known);
        }
        let is_terminated = match &behavior {
            Behavior::Term(term) => self.terminated_terms[*term],
            // A sequence exists only while its left operand has not terminated.
            Behavior::Sequence(..) => false,
            Behavior::Parallel(_, parts) => parts.iter().all(|part| self.is_terminated[*part]),
            Behavior::Restrict(inside, _) | Behavior::Relabel(inside, _) => self.is_terminated[*inside],
        };
        self.items.insert(behavior);
        self.is_terminated.push(is_terminated);
        self.moves.push(None)
    }

    /// Returns `first; second`, or just `second` if `first` has terminated.
    pub(super) fn sequence(&mut self, first: BehaviorId, second: BehaviorId) -> BehaviorId {
        if self.is_terminated[first] { second } else { self.intern(Behavior::Sequence(first, second)) }
    }

    /// Returns the steps of a behavior, sorted and without duplicates.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn moves(&mut self, id: BehaviorId) -> Result<Rc<[Move]>, Stop> {
        if let Some(moves) = &self.moves[id] {
            return Ok(Rc::clone(moves));
        }
        // Dependencies are pushed above the behavior that needs them. They are acyclic, because all recursion
        // is guarded.
        let mut stack = vec![id];
        let mut count = 0;
        while let Some(&next) = stack.last() {
            count += 1;
            if count % 1024 == 0 {
                self.budget.check()?;
            }
            if self.moves[next].is_some() {
                stack.pop();
                continue;
            }
            let before = stack.len();
            stack.extend(self.needed(next).into_iter().filter(|needed| self.moves[*needed].is_none()));
            if stack.len() > before {
                continue;
            }
            stack.pop();
            let mut moves = self.step(next)?;
            moves.sort();
            moves.dedup();
            self.moves[next] = Some(moves.into());
        }
        Ok(self.known(id))
    }

    /// Returns the behaviors whose steps are needed to compute the steps of `id`.
    fn needed(&self, id: BehaviorId) -> Vec<BehaviorId> {
        match self.get(id) {
            Behavior::Term(term) => match &self.system.terms[*term] {
                Term::Constant(constant) => vec![self.of_term[self.system.constants[*constant].body]],
                Term::Choice(parts) => parts.iter().map(|part| self.of_term[*part]).collect(),
                _ => Vec::new(),
            },
            Behavior::Parallel(_, parts) => parts.to_vec(),
            Behavior::Sequence(part, _) | Behavior::Restrict(part, _) | Behavior::Relabel(part, _) => {
                vec![*part]
            }
        }
    }

    pub(super) fn get(&self, id: BehaviorId) -> &Behavior {
        &self.items[id.index()]
    }

    fn known(&self, id: BehaviorId) -> Rc<[Move]> {
        self.moves[id].clone().expect("the steps of operands are computed first")
    }

    /// Computes the steps of a behavior from the cached steps of its dependencies.
    fn step(&mut self, id: BehaviorId) -> Result<Vec<Move>, Stop> {
        match self.get(id).clone() {
            Behavior::Term(term) => Ok(self.step_of_term(term)),
            Behavior::Sequence(first, second) => {
                let moves = self.known(first);
                let then = |step: &Move| Move { target: self.sequence(step.target, second), ..*step };
                Ok(moves.iter().map(then).collect())
            }

            Behavior::Parallel(synchronization, parts) => {
                let moves: Vec<Rc<[Move]>> = parts.iter().map(|part| self.known(*part)).collect();
                let labels: Vec<Vec<LabelId>> =
                    moves.iter().map(|moves| moves.iter().map(|step| step.label).collect()).collect();
                let mut result = Vec::new();
                let system = self.system;
                let algebra = self.algebra;
                algebra.combine(&system.synchronizations[synchronization], &labels, |label, chosen| {
                    let mut after = parts.clone();
                    for part in chosen {
                        after[part.operand] = moves[part.operand][part.step].target;
                    }
                    let target = self.intern(Behavior::Parallel(synchronization, after));
                    result.push(Move { label, target });
                })?;
                Ok(result)
            }

            Behavior::Restrict(inside, set) => {
                let forbidden = &self.system.restrictions[set];
                let allowed = |step: &&Move| forbidden.binary_search(&step.label).is_err();
                let moves = self.known(inside);
                let mut after = |step: &Move| self.intern(Behavior::Restrict(step.target, set));
                Ok(moves.iter().filter(allowed).map(|step| Move { target: after(step), ..*step }).collect())
            }

            Behavior::Relabel(inside, map) => {
                let names = &self.system.relabelings[map];
                let moves = self.known(inside);
                let renamed = |step: &Move| Move {
                    label: names.get(&step.label).copied().unwrap_or(step.label),
                    target: self.intern(Behavior::Relabel(step.target, map)),
                };
                Ok(moves.iter().map(renamed).collect())
            }
        }
    }

    fn step_of_term(&mut self, term: TermId) -> Vec<Move> {
        let silent = |target| Move { label: tau(), target };
        match &self.system.terms[term] {
            Term::Prefix(label, rest) => vec![Move { label: *label, target: self.of_term[*rest] }],
            Term::Constant(constant) => {
                self.known(self.of_term[self.system.constants[*constant].body]).to_vec()
            }
            Term::Choice(parts) => {
                parts.iter().flat_map(|part| self.known(self.of_term[*part]).to_vec()).collect()
            }
            Term::InternalChoice(parts) => parts.iter().map(|part| silent(self.of_term[*part])).collect(),
            Term::Loop(inside) => {
                let again = self.sequence(self.of_term[*inside], self.of_term[term]);
                vec![silent(self.of_term[TermId::new(0)]), silent(again)]
            }
            // `0` has no steps, and the other terms have their own variants of `Behavior`.
            Term::Nil | Term::Sequence(..) | Term::Parallel(..) | Term::Restrict(..) | Term::Relabel(..) => {
                Vec::new()
            }
        }
    }

    /// Returns a behavior in source syntax, truncated after about `limit` bytes.
    pub(crate) fn show(&self, id: BehaviorId, limit: usize) -> String {
        enum Either {
            Term(TermId),
            Behavior(BehaviorId),
        }
        show::write(Either::Behavior(id), limit, |next| {
            let id = match next {
                Either::Term(term) => return show::expand(self.system, term, Either::Term),
                Either::Behavior(id) => id,
            };
            let part = |id: &BehaviorId, level| Todo::Term(Either::Behavior(*id), level);
            match self.get(id) {
                Behavior::Term(term) => show::expand(self.system, *term, Either::Term),
                Behavior::Sequence(first, second) => {
                    let sign = Todo::Text("; ".to_owned());
                    (Level::Sequence, vec![part(first, Level::Postfix), sign, part(second, Level::Sequence)])
                }
                Behavior::Parallel(synchronization, parts) => {
                    let sign = show::operator(self.system, &self.system.synchronizations[*synchronization]);
                    let parts = parts.iter().map(|part| Either::Behavior(*part));
                    (Level::Parallel, show::joined(parts, &sign, Level::Choice))
                }
                Behavior::Restrict(inside, set) => {
                    let sign = Todo::Text(show::restriction(self.system, *set));
                    (Level::Postfix, vec![part(inside, Level::Postfix), sign])
                }
                Behavior::Relabel(inside, map) => {
                    let sign = Todo::Text(show::relabeling(self.system, *map));
                    (Level::Postfix, vec![part(inside, Level::Postfix), sign])
                }
            }
        })
    }
}
