//! The rules: what a process can do next.
//!
//! A [`Behavior`] is a term on its way: a term as written, or an operator around parts that have moved.
//! Behaviors are hash-consed (equal ones are one), and their steps are computed once, parts first, without
//! recursion: terms and chains of constants may be deep. In a sequence whose left side has terminated the
//! left side is dropped at once, so handing over is no step.

use std::rc::Rc;

use paramcheck_reference::graph::Numbering;

use super::combine::Algebra;
use crate::model::{
    LabelId, RelabelingId, RestrictionId, SynchronisationId, System, Term, TermId, tau, terminated,
};
use crate::show::{self, Level, Todo};
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::{Budget, Stop};

paramcheck_text::define_index! {
    /// A behavior.
    pub struct BehaviorId;
}

/// A process on its way.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Behavior {
    /// A term as written: `0`, a prefix, a constant, a choice or a loop.
    Term(TermId),
    /// `P; Q`; P has not terminated.
    Sequence(BehaviorId, BehaviorId),
    /// Operands side by side.
    Parallel(SynchronisationId, Box<[BehaviorId]>),
    /// `P \ {…}`
    Restrict(BehaviorId, RestrictionId),
    /// `P[…]`
    Relabel(BehaviorId, RelabelingId),
}

/// A step of a behavior.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Move {
    /// What is done.
    pub label: LabelId,
    /// What is left to do.
    pub target: BehaviorId,
}

/// All behaviors met so far and their steps.
pub(crate) struct Behaviors<'a> {
    pub(super) system: &'a System,
    algebra: &'a Algebra<'a>,
    budget: &'a Budget,
    items: Numbering<Behavior>,
    is_terminated: IndexVec<BehaviorId, bool>,
    moves: IndexVec<BehaviorId, Option<Rc<[Move]>>>,
    /// Each term as a behavior.
    of_term: IndexVec<TermId, BehaviorId>,
    /// Which terms are terminated as written.
    terminated_terms: IndexVec<TermId, bool>,
}

impl<'a> Behaviors<'a> {
    /// The terms of a system as behaviors.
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
        // Parts come before what is made of them.
        for (id, term) in system.terms.enumerate() {
            let of = |part: &TermId| behaviors.of_term[*part];
            let behavior = match term {
                Term::Sequence(first, second) => {
                    let (first, second) = (of(first), of(second));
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

    /// A term as a behavior.
    pub(crate) fn of_term(&self, term: TermId) -> BehaviorId {
        self.of_term[term]
    }

    /// Whether a behavior is terminated: it may not stop, it has.
    pub(crate) fn is_terminated(&self, id: BehaviorId) -> bool {
        self.is_terminated[id]
    }

    pub(super) fn intern(&mut self, behavior: Behavior) -> BehaviorId {
        if let Some(known) = self.items.get_index_of(&behavior) {
            return BehaviorId::new(known);
        }
        let is_terminated = match &behavior {
            Behavior::Term(term) => self.terminated_terms[*term],
            // Otherwise it would not be a sequence any more.
            Behavior::Sequence(..) => false,
            Behavior::Parallel(_, parts) => parts.iter().all(|part| self.is_terminated[*part]),
            Behavior::Restrict(inside, _) | Behavior::Relabel(inside, _) => self.is_terminated[*inside],
        };
        self.items.insert(behavior);
        self.is_terminated.push(is_terminated);
        self.moves.push(None)
    }

    /// `first; second`
    pub(super) fn sequence(&mut self, first: BehaviorId, second: BehaviorId) -> BehaviorId {
        if self.is_terminated[first] { second } else { self.intern(Behavior::Sequence(first, second)) }
    }

    /// The steps of a behavior, ascending, each once.
    ///
    /// # Errors
    /// The budget ended.
    pub(crate) fn moves(&mut self, id: BehaviorId) -> Result<Rc<[Move]>, Stop> {
        if let Some(moves) = &self.moves[id] {
            return Ok(Rc::clone(moves));
        }
        // What is needed first lies above what needs it. No behavior needs itself, for cycles of
        // constants are guarded.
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

    /// The behaviors whose steps are needed for those of `id`.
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
        self.moves[id].clone().unwrap_or_else(|| unreachable!("the steps of parts are computed first"))
    }

    /// The steps of a behavior; those that it needs are known.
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
            // The others are behaviors of their own.
            Term::Nil | Term::Sequence(..) | Term::Parallel(..) | Term::Restrict(..) | Term::Relabel(..) => {
                Vec::new()
            }
        }
    }

    /// A behavior as it would be written, up to about `limit` bytes.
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
