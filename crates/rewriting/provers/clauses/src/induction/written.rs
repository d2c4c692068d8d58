//! Proves the properties that follow from the invariants as they are written, without candidates and reachable states.
//!
//! Most sets of invariants are not inductive, and must reach the search at little cost. So the first pass ends at the
//! first wanted invariant that fails. A later pass proves all that does not depend on the failures, and may
//! assume the clauses that the search has proved by then. `attempts` works on one obligation.
//!
//! With several invariants, the first pass begins with a `survey`, which makes only brief attempts. The same survey, continued
//! on a copy, lists all failing steps for the user.

mod attempts;
mod survey;

use attempts::{Attempts, Ended, Instances, Persistence};
use itertools::Itertools;
use paramcheck_base::limits::Stop;
use survey::{Scope, Surveyor};

use super::counterexample::{Counterexample, Impasse, Moment};
use super::{Claims, Endings, ObligationKind, Task};
use crate::Depth;
use crate::journal::AS_WRITTEN;
use crate::print::Printer;
use crate::refute::Sketch;
use crate::samples::Sampled;
use crate::search::{Ending, Search};
use crate::tuning::as_written::{MAX_WASTED, MAX_WASTED_FOR_LONG, MAX_WASTED_IF_BROAD};

/// The obligations of the invariants as they are written, and of `fault`, that brief attempts have not proved.
#[derive(Clone, Debug, Default)]
pub struct Survey {
    /// A counterexample to induction for each property and step that has one.
    pub failing: Vec<Counterexample>,
    /// The obligations about steps that have neither a proof nor a counterexample.
    pub undecided: Vec<Impasse>,
    /// For each wanted property, its own counterexample, or else one to an invariant that it relies on.
    pub(crate) causes: Vec<Option<Counterexample>>,
    /// Whether each obligation has had its attempts.
    pub(crate) is_complete: bool,
}

/// The state of the proofs as written.
pub(crate) struct Written {
    claims: Claims,
    instances: Instances,
    /// The obligations that have neither a refutation nor a counterexample, after all attempts.
    abandoned: Vec<(Task, Impasse)>,
    /// The obligation that has prevented the proof of each property.
    impasses: Vec<Option<Impasse>>,
    /// The obligation for which the survey has found a counterexample, until the first pass has taken note.
    failing: Option<Task>,
    wasted: u64,
}

impl Written {
    pub(crate) fn new(search: &Search<'_>, endings: &Endings) -> Self {
        Written {
            claims: Claims::new(search, endings),
            instances: Instances::default(),
            abandoned: Vec::new(),
            impasses: vec![None; endings.len()],
            failing: None,
            wasted: 0,
        }
    }

    /// Returns the obligation that has prevented the proof of the property at `position`.
    pub(crate) fn impasse(&self, position: usize) -> Option<&Impasse> {
        self.impasses[position].as_ref()
    }

    /// Whether the last pass has given up an obligation that has no known counterexample.
    pub(crate) fn may_be_inductive(&self) -> bool {
        !self.abandoned.is_empty()
    }

    /// Begins the first pass with brief attempts at all obligations that the wanted invariants need. Returns whether these have
    /// sufficed.
    pub(crate) fn check_briefly(&mut self, search: &Search<'_>, endings: &Endings) -> Result<bool, Stop> {
        self.catch_up(search, endings);
        let mut surveyor =
            Surveyor::new(search, endings, &mut self.claims, &search.samples.instances, Scope::Needed);

        // Each attempt has its own limit.
        search.effort.allow(u64::MAX);
        let ended = search.effort.unless_spent(surveyor.run())?;
        self.failing = surveyor.failing.first().copied();
        Ok(ended.is_some() && surveyor.failing.is_empty() && surveyor.undecided.is_empty())
    }

    /// Checks all open obligations within the allowance, also in the `sampled` instances. It works on a copy, so it has no effect on
    /// later passes.
    pub(crate) fn survey(&self, search: &Search<'_>, endings: &Endings, sampled: &[Sampled]) -> Survey {
        let mut copy = Written { claims: self.claims.copy(), ..Written::new(search, endings) };
        copy.catch_up(search, endings);

        // A limit only shortens the lists.
        let mut surveyor = Surveyor::new(search, endings, &mut copy.claims, sampled, Scope::All);
        let is_complete = surveyor.run().is_ok();
        let Surveyor { found, mut undecided, .. } = surveyor;

        let mut causes = vec![None; endings.len()];
        for root in
            copy.claims.roots().filter(|root| !search.properties[copy.property(*root)].goal.is_deadlock)
        {
            let support = copy.claims.support([root]).into_iter().map(|claim| copy.property(claim));
            let mut suspects = [copy.property(root)].into_iter().chain(support);
            causes[copy.property(root)] =
                suspects.find_map(|suspect| found.iter().find(|it| it.property == suspect)).cloned();
        }

        undecided.retain(|task| matches!(copy.claims.kind(*task), ObligationKind::Step(_)));
        let undecided = undecided.into_iter().map(|task| copy.describe(search, task, None)).collect();
        Survey { failing: found, undecided, causes, is_complete }
    }

    /// Proves the wanted invariants that are inductive together with some of the others, and the properties that these
    /// imply. Unless the pass `is_last`, it proves none if one fails, because the search finds
    /// better lemmas when it sees them together.
    pub(crate) fn prove(
        &mut self,
        search: &mut Search<'_>,
        endings: &mut Endings,
        depth: Depth,
        is_last: bool,
    ) -> Result<(), Stop> {
        self.catch_up(search, endings);
        let is_invariant = |root: &usize| search.properties[self.property(*root)].is_invariant();
        let invariants = self.claims.roots().filter(is_invariant).collect_vec();

        // Generated obligations should follow from the invariants, so each pass tries them in earnest.
        let has_obligations = search.properties.iter().any(|property| property.is_obligation);
        if has_obligations {
            self.wasted = 0;
        }

        if let Some(task) = self.failing.take() {
            self.give_up(search, task, None);
        }

        // An abandoned lemma is probably true, so the others may still assume it. That finds the real obstacles.
        loop {
            let has_failed =
                !self.abandoned.is_empty() || invariants.iter().any(|root| self.claims.all[*root].is_dropped);
            if has_failed && !is_last && !has_obligations {
                return Ok(());
            }

            // The backward search is no substitute for an induction along links, so its lemmas are needed too.
            let is_needed = |root: &usize| invariants.contains(root) || self.claims.all[*root].uses_links();
            let needed = self.next_task(self.claims.roots().filter(is_needed));
            let Some(task) = needed.or_else(|| self.next_task(self.claims.roots())) else { break };
            let max_wasted = if depth == Depth::Broad { MAX_WASTED_IF_BROAD } else { MAX_WASTED };
            let persistence =
                if self.wasted >= max_wasted || (needed.is_none() && !is_last && !has_obligations) {
                    Persistence::Brief
                } else if is_last
                    && (needed.is_some() || depth == Depth::Given)
                    && self.wasted < MAX_WASTED_FOR_LONG
                {
                    Persistence::Long
                } else {
                    Persistence::Moderate
                };
            self.work_on(search, task, persistence)?;
            if search.effort.is_at_ceiling() {
                return Ok(());
            }
        }

        // Some of the refutations that assume such a lemma can do without it.
        self.drop_abandoned();
        while let Some(task) = self.claims.task(&self.claims.support(self.claims.roots())) {
            self.work_on(search, task, Persistence::Brief)?;
        }
        self.claims.conclude(search, endings);
        Ok(())
    }

    fn property(&self, claim: usize) -> usize {
        self.claims.all[claim].property().expect("there are no candidates")
    }

    /// Takes note of the results of the search, and gives the claims that have failed another chance.
    fn catch_up(&mut self, search: &Search<'_>, endings: &Endings) {
        self.claims.import_clauses(search);
        self.claims.hard.clear();
        self.abandoned.clear();
        self.impasses.fill(None);

        let wanted = search.wanted(endings);
        for position in 0..self.claims.all.len() {
            let property = self.property(position);
            let claim = &mut self.claims.all[position];
            claim.is_dropped = !claim.is_lemma() && !wanted.contains(&property);
            if matches!(endings[property], Some(Ending::Violated(_))) {
                self.claims.drop(position);
            }
        }
    }

    /// Returns the first open obligation that `roots` rely on, except for those of abandoned claims.
    fn next_task(&self, roots: impl Iterator<Item = usize>) -> Option<Task> {
        let mut support = self.claims.support(roots);
        support.retain(|claim| self.abandoned.iter().all(|(task, _)| task.claim != *claim));
        self.claims.task(&support)
    }

    /// Refutes an obligation, or makes it unnecessary, or abandons it, or drops its claim.
    fn work_on(&mut self, search: &mut Search<'_>, task: Task, persistence: Persistence) -> Result<(), Stop> {
        let before = search.effort.spent();
        let mut attempts = Attempts::new(search, &mut self.claims, &mut self.instances, task);
        let ended = attempts.run(persistence)?;
        let sketch = attempts.sketch;
        let work = search.effort.spent() - before;

        let outcome = match ended {
            Ended::Settled => "proved",
            Ended::Bypassed => "no longer needed",
            Ended::Satisfiable => "fails",
            Ended::Undecided => "undecided",
        };
        self.claims.log(search, AS_WRITTEN, task, outcome, work);
        if ended == Ended::Settled {
            return Ok(());
        }

        self.wasted += work;
        if ended == Ended::Bypassed {
            return Ok(());
        }

        if ended == Ended::Undecided && persistence != Persistence::Brief {
            self.abandoned.push((task, self.describe(search, task, sketch.as_ref())));
        } else {
            self.give_up(search, task, sketch.as_ref());
        }
        Ok(())
    }

    /// Drops the claim of a failed obligation.
    fn give_up(&mut self, search: &Search<'_>, task: Task, sketch: Option<&Sketch>) {
        self.blame(task, &self.describe(search, task, sketch));
        self.claims.drop(task.claim);
    }

    fn drop_abandoned(&mut self) {
        for (task, impasse) in self.abandoned.clone() {
            self.blame(task, &impasse);
        }
        for (task, _) in &self.abandoned {
            self.claims.drop(task.claim);
        }
    }

    /// Records a failed obligation for the properties that rely on it, unless they have one.
    fn blame(&mut self, task: Task, impasse: &Impasse) {
        for root in self.claims.roots() {
            let property = self.property(root);
            if property == impasse.property || self.claims.support([root]).contains(&task.claim) {
                self.impasses[property].get_or_insert_with(|| impasse.clone());
            }
        }
    }

    fn describe(&self, search: &Search<'_>, task: Task, sketch: Option<&Sketch>) -> Impasse {
        let printer = Printer::new(search.samples.translation, &search.theory);
        let moment = match self.claims.kind(task) {
            ObligationKind::Start => Moment::Start,
            ObligationKind::Step(step) => Moment::Step(search.theory.steps[*step].name.clone()),
            ObligationKind::Error(..) => Moment::Error,
        };
        let mut impasse =
            Impasse { property: self.property(task.claim), moment, arguments: Vec::new(), state: Vec::new() };
        if let Some(Sketch { cube, arguments }) = sketch {
            let names = printer.numbered(cube);
            impasse.arguments = arguments.iter().map(|element| names[*element].clone()).collect();
            impasse.state = printer.state(cube);
        }
        impasse
    }
}
