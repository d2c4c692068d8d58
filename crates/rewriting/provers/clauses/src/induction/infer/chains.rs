//! Tries least elements on an obligation that no small instance satisfies, and that the refuter has not refuted.
//!
//! Its models are probably infinite chains. Each attempt assumes one instance of the law, since several distract the
//! refuter from the right one.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::least::Least;
use paramcheck_rewriting_logic::obligation::Obligation;
use paramcheck_rewriting_logic::proof::Inference;
use paramcheck_rewriting_logic::theory::{ErrorStates, Meaning};

use super::{Agenda, Prover, Refuted, Stage};
use crate::induction::topology::impossible_shape;
use crate::induction::views::Unwanted;
use crate::induction::{Duty, Task, least};
use crate::refute::{Directed, Refuter};
use crate::tuning::generations::GENERATION;
use crate::tuning::least_elements::{
    ATTEMPT_WORK, DIRECTED_WORK, GUESSING_LAWS, HINTED_SHARE, MAX_GUESSES, MAX_SHAPES, MAX_STEP_LAWS, SHARE,
};

/// The results of the attempts so far.
#[derive(Default)]
pub(super) struct Chains {
    /// The instances of the law, those that have helped first; `None` before the first attempt.
    laws: Option<Vec<Least>>,
    /// The work on the obligations for which none has helped.
    wasted: u64,
    /// The work of the current agenda before its first law.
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
    /// Puts the first law on the agenda, unless the laws have wasted too much work, or have just failed in this situation.
    pub(super) fn plan_chain(&mut self, agenda: &mut Agenda, is_last: bool) {
        let share = if self.has_hints() { HINTED_SHARE } else { SHARE };
        let is_error = matches!(self.claims.duty(agenda.task), Duty::Error(..));
        let is_due = is_last && is_error || self.course.chains.wasted * share <= self.search.effort.spent();

        let situation = Some(self.situation(agenda.task));
        if is_due && !self.aims(agenda.task).is_empty() && self.course.chains.last != situation {
            self.course.chains.last = situation;
            self.course.chains.start = agenda.work;
            agenda.stages.push_front(Stage::Law(0));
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
        match self.claims.duty(task) {
            Duty::Error(..) => &[Aim::Refute],
            Duty::Step(_) if self.has_hints() && is_wanted => &[Aim::Refute],
            Duty::Step(_) if self.has_hints() => &[Aim::Derive, Aim::Refute],
            Duty::Step(_) | Duty::Start => &[],
        }
    }

    /// Tries the law at this position, and puts the next one on the agenda. Returns whether the obligation is settled or,
    /// after the last law, whether there are new claims or clauses.
    pub(super) fn try_law(&mut self, agenda: &mut Agenda, position: usize) -> Result<bool, Stop> {
        let task = agenda.task;
        let mut laws = self.course.chains.laws.get_or_insert_with(|| least::for_chains(self.search)).clone();
        let is_error = matches!(self.claims.duty(task), Duty::Error(..));
        if position == laws.len() || !is_error && position == MAX_STEP_LAWS {
            self.course.chains.wasted += agenda.work - self.course.chains.start;
            return Ok(self.course.chains.last != Some(self.situation(task)));
        }

        let aims = self.aims(task);
        for &aim in aims {
            let may_guess = self.has_hints() && position < GUESSING_LAWS && aim == aims[0];
            let is_settled =
                self.attempt(task, aim, &laws[position], if may_guess { MAX_GUESSES } else { 0 })?;
            if is_settled {
                laws[..=position].rotate_right(1);
                self.course.chains.laws = Some(laws);
                self.course.chains.last = None;
                return Ok(true);
            }
        }

        agenda.stages.push_front(Stage::Law(position + 1));
        Ok(false)
    }

    /// Pursues an aim with one law, and adds the shape clauses and up to this many guesses that it lacks. Returns whether
    /// the obligation is settled.
    fn attempt(&mut self, task: Task, aim: Aim, law: &Least, mut guesses: usize) -> Result<bool, Stop> {
        for _ in 0..=guesses + MAX_SHAPES {
            let refuted = self.refute_by(task, aim, law, guesses > 0)?;
            match refuted {
                Refuted::Yes(_) if aim == Aim::Derive => self.reject(task.claim),
                Refuted::Yes(_) => return self.advance(task, refuted),
                Refuted::With(_) | Refuted::Unless(_) | Refuted::No => {
                    guesses -= usize::from(matches!(refuted, Refuted::With(_)));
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

    fn refute_by(&mut self, task: Task, aim: Aim, law: &Least, may_guess: bool) -> Result<Refuted, Stop> {
        let search = &*self.search;
        let violation =
            ErrorStates { condition: self.claims.all[task.claim].formula.negated(), is_deadlock: false };
        let obligation = match aim {
            Aim::Refute => self.claims.obligation(search, task),
            Aim::Derive => Obligation::error(&search.theory, &violation, &violation.condition),
        };

        let mut premises = self.claims.premises(search, task, &obligation.formula);
        premises.retain(|premise| match premise.inference {
            Inference::Lemma(claim) => aim == Aim::Refute || claim != task.claim,
            Inference::Least(_) => false,
            _ => true,
        });
        let law = least::premise(search, law.clone());
        let [directed, refuter] = [(); 2].map(|()| {
            let mut refuter = Refuter::new(&obligation, &premises, &self.claims.arithmetic, &search.effort)?;
            refuter.assume_at_once(&law);
            Ok::<_, Stop>(refuter)
        });

        // The directed refuter follows references that no formula names. But it never ends with the wrong law.
        if let Some(Ok(refutation)) =
            search.effort.at_most(DIRECTED_WORK, || Directed::new(directed?).run())?
        {
            return Ok(Refuted::Yes(refutation));
        }

        // The least element has generation 0, and a smaller one is usually among its neighbors.
        let end = search.effort.spent() + ATTEMPT_WORK;
        let mut refuter = refuter?;
        let mut last = None;
        for generation in 0..=GENERATION {
            match search
                .effort
                .at_most(end.saturating_sub(search.effort.spent()), || refuter.run(generation))?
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
