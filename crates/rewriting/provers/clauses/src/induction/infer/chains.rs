//! Tries least elements on an obligation that no small instance satisfies, and that the instantiation engine has
//! not refuted.
//!
//! Its models are probably infinite chains. Each attempt assumes one instance of the principle, since several distract the
//! instantiation engine from the right one.
//!
//! Without a hint or an order from history, this applies only to errors. With one, failed attempts also suggest candidates. A
//! candidate that follows from the others by a least element is then dropped, since it is rarely inductive. Once failed attempts
//! have used up their share of the work, an error gets them only as a last resort.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::least::Least;
use paramcheck_rewriting_logic::obligation::Obligation;
use paramcheck_rewriting_logic::proof::Inference;
use paramcheck_rewriting_logic::theory::Meaning;

use super::{Agenda, Prover, Refuted, Stage};
use crate::induction::topology::impossible_shape;
use crate::induction::views::Unwanted;
use crate::induction::{ObligationKind, Task, least};
use crate::refute::{Directed, Instantiator};
use crate::tuning::least_elements::{
    ATTEMPT_WORK, DIRECTED_WORK, HINTED_SHARE, MAX_CANDIDATES, MAX_STEP_ATTEMPTS, MAX_TOPOLOGY_LEMMAS, SHARE,
    SUGGESTING_ATTEMPTS,
};
use crate::tuning::term_depth::USUAL_TERM_DEPTH;

/// The results of the attempts so far.
#[derive(Default)]
pub(super) struct Chains {
    /// The instances of the principle, those that have helped first; `None` before the first attempt.
    principles: Option<Vec<Least>>,
    /// The work on the obligations for which none has helped.
    wasted: u64,
    /// The work of the current agenda before its first instance of the principle.
    start: u64,
    /// The last obligation for which none has helped, with the number of claims and clauses at that time.
    last: Option<(Task, usize)>,
}

/// The use of a least element.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Aim {
    /// To refute the obligation.
    Refute,
    /// To derive its lemma from the others. Such a lemma is rarely inductive, and its users can do without it.
    Derive,
}

impl Prover<'_, '_> {
    /// Puts the first instance of the principle on the agenda, unless such attempts have wasted too much work, or
    /// have just failed in this situation.
    pub(super) fn plan_chain(&mut self, agenda: &mut Agenda, is_last: bool) {
        let share = if self.has_hints() { HINTED_SHARE } else { SHARE };
        let is_error = matches!(self.claims.kind(agenda.task), ObligationKind::Error(..));
        let is_due = is_last && is_error || self.course.chains.wasted * share <= self.search.effort.spent();

        let situation = Some(self.situation(agenda.task));
        if is_due && !self.aims(agenda.task).is_empty() && self.course.chains.last != situation {
            self.course.chains.last = situation;
            self.course.chains.start = agenda.work;
            agenda.stages.push_front(Stage::Principle(0));
        }
    }

    fn situation(&self, task: Task) -> (Task, usize) {
        (task, self.claims.all.len() + self.claims.clauses.len())
    }

    fn has_hints(&self) -> bool {
        !self.search.samples.translation.hinted.is_empty() || !least::hinted_orders(self.search).is_empty()
    }

    fn aims(&self, task: Task) -> &'static [Aim] {
        let property = self.claims.all[task.claim].property();
        let is_wanted = property.is_some_and(|property| self.search.properties[property].is_wanted);
        match self.claims.kind(task) {
            ObligationKind::Error(..) => &[Aim::Refute],
            ObligationKind::Step(_) if self.has_hints() && is_wanted => &[Aim::Refute],
            ObligationKind::Step(_) if self.has_hints() => &[Aim::Derive, Aim::Refute],
            ObligationKind::Step(_) | ObligationKind::Start => &[],
        }
    }

    /// Tries the instance of the principle at this position, and puts the next one on the agenda. Returns whether
    /// the obligation is settled or, after the last one, whether there are new claims or clauses.
    pub(super) fn try_principle(&mut self, agenda: &mut Agenda, position: usize) -> Result<bool, Stop> {
        let task = agenda.task;
        let mut principles =
            self.course.chains.principles.get_or_insert_with(|| least::for_chains(self.search)).clone();
        let is_error = matches!(self.claims.kind(task), ObligationKind::Error(..));
        if position == principles.len() || !is_error && position == MAX_STEP_ATTEMPTS {
            self.course.chains.wasted += agenda.work - self.course.chains.start;
            return Ok(self.course.chains.last != Some(self.situation(task)));
        }

        let aims = self.aims(task);
        for &aim in aims {
            let may_guess = self.has_hints() && position < SUGGESTING_ATTEMPTS && aim == aims[0];
            let is_settled =
                self.attempt(task, aim, &principles[position], if may_guess { MAX_CANDIDATES } else { 0 })?;
            if is_settled {
                principles[..=position].rotate_right(1);
                self.course.chains.principles = Some(principles);
                self.course.chains.last = None;
                return Ok(true);
            }
        }

        agenda.stages.push_front(Stage::Principle(position + 1));
        Ok(false)
    }

    /// Pursues an aim with one instance of the principle, and adds the topology lemmas and up to this many
    /// candidates that it lacks. Returns whether the obligation is settled.
    fn attempt(
        &mut self,
        task: Task,
        aim: Aim,
        principle: &Least,
        mut candidates: usize,
    ) -> Result<bool, Stop> {
        for _ in 0..=candidates + MAX_TOPOLOGY_LEMMAS {
            let refuted = self.refute_by(task, aim, principle, candidates > 0)?;
            match refuted {
                Refuted::Yes(_) if aim == Aim::Derive => self.reject(task.claim),
                Refuted::Yes(_) => return self.advance(task, refuted),
                Refuted::With(_) | Refuted::Unless(_) | Refuted::No => {
                    candidates -= usize::from(matches!(refuted, Refuted::With(_)));
                    if !self.advance(task, refuted)? {
                        break;
                    }
                }
            }
            if self.claims.all[task.claim].is_dropped {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn refute_by(
        &mut self,
        task: Task,
        aim: Aim,
        principle: &Least,
        may_guess: bool,
    ) -> Result<Refuted, Stop> {
        let search = &*self.search;
        let obligation = match aim {
            Aim::Refute => self.claims.obligation(search, task),
            Aim::Derive => Obligation::violation(&search.theory, &self.claims.all[task.claim].formula),
        };

        let mut premises = self.claims.premises(search, task, &obligation.formula);
        premises.retain(|premise| match premise.inference {
            Inference::Lemma(claim) => aim == Aim::Refute || claim != task.claim,
            Inference::Least(_) => false,
            _ => true,
        });
        let principle = least::premise(search, principle.clone());
        let [directed, instantiator] = [(); 2].map(|()| {
            let mut instantiator =
                Instantiator::new(&obligation, &premises, &self.claims.arithmetic, &search.effort)?;
            instantiator.assume_at_once(&principle);
            Ok::<_, Stop>(instantiator)
        });

        // Goal-directed instantiation follows references that no formula names. But it never ends with the wrong
        // least element.
        if let Some(Ok(refutation)) =
            search.effort.at_most(DIRECTED_WORK, || Directed::new(directed?).run())?
        {
            return Ok(Refuted::Yes(refutation));
        }

        // The least element has term depth 0, and a smaller one is usually among its neighbors.
        let end = search.effort.spent() + ATTEMPT_WORK;
        let mut instantiator = instantiator?;
        let mut last = None;
        for term_depth in 0..=USUAL_TERM_DEPTH {
            match search
                .effort
                .at_most(end.saturating_sub(search.effort.spent()), || instantiator.run(term_depth))?
            {
                Some(Ok(refutation)) => return Ok(Refuted::Yes(refutation)),
                Some(Err(structure)) => last = Some(structure),
                None => break,
            }
        }
        let Some(structure) = last else { return Ok(Refuted::No) };

        let rejected = &self.course.rejected;
        if !self.course.relations.is_empty() {
            let links = self.course.relations.iter().copied().filter(|field| {
                !matches!(search.theory.fields[*field].meaning, Meaning::Tree(_) | Meaning::Closure(_))
            });
            let relations = links.chain([search.theory.left]).collect_vec();
            if let Some(shape) = impossible_shape(search, &structure, &relations, rejected)? {
                return Ok(Refuted::Unless(shape));
            }
        }
        if !may_guess {
            return Ok(Refuted::No);
        }
        Ok(self
            .views
            .separate(search, Unwanted::Structure(&structure), rejected)?
            .map_or(Refuted::No, Refuted::With))
    }
}
