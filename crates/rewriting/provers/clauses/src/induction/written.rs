//! Proves the properties that follow from the invariants as they are written, without candidates and reachable states.
//!
//! Most sets of invariants are not inductive, and must reach the search at little cost. So the first pass ends at the
//! first wanted invariant that fails. A later pass proves all that does not depend on the failures, and may
//! assume the clauses that the search has proved by then. `attempts` works on one obligation.

mod attempts;

use attempts::{Attempts, Ended, Instances, Persistence};
use itertools::Itertools;
use paramcheck_base::limits::Stop;

use super::counterexample::{Impasse, Moment};
use super::{Claims, Endings, ObligationKind, Task};
use crate::Depth;
use crate::journal::AS_WRITTEN;
use crate::print::Printer;
use crate::refute::Sketch;
use crate::search::{Ending, Search};
use crate::tuning::as_written::{MAX_WASTED, MAX_WASTED_FOR_LONG, MAX_WASTED_IF_BROAD};

/// The state of the proofs as written.
pub(crate) struct Written {
    claims: Claims,
    instances: Instances,
    /// The obligations that have neither a refutation nor a counterexample, after all attempts.
    abandoned: Vec<(Task, Impasse)>,
    /// The obligation that has prevented the proof of each property.
    impasses: Vec<Option<Impasse>>,
    wasted: u64,
}

impl Written {
    pub(crate) fn new(search: &Search<'_>, endings: &Endings) -> Self {
        Written {
            claims: Claims::new(search, endings),
            instances: Instances::default(),
            abandoned: Vec::new(),
            impasses: vec![None; endings.len()],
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

        // An abandoned lemma is probably true, so the others may still assume it. That finds the real obstacles.
        loop {
            // The backward search is no substitute for an induction along links, so its lemmas are needed too.
            let is_needed = |root: &usize| invariants.contains(root) || self.claims.all[*root].uses_links();
            let needed = self.next_task(self.claims.roots().filter(is_needed));
            let Some(task) = needed.or_else(|| self.next_task(self.claims.roots())) else { break };
            let max_wasted = if depth == Depth::Broad { MAX_WASTED_IF_BROAD } else { MAX_WASTED };
            let persistence =
                if self.wasted >= max_wasted || (needed.is_none() && !is_last && !has_obligations) {
                    Persistence::Brief
                } else if is_last && needed.is_some() && self.wasted < MAX_WASTED_FOR_LONG {
                    Persistence::Long
                } else {
                    Persistence::Moderate
                };
            self.work_on(search, task, persistence)?;

            let has_failed =
                !self.abandoned.is_empty() || invariants.iter().any(|root| self.claims.all[*root].is_dropped);
            if has_failed && !is_last && !has_obligations || search.effort.is_at_ceiling() {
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

        let impasse = self.describe(search, task, sketch.as_ref());
        if ended == Ended::Undecided && persistence != Persistence::Brief {
            self.abandoned.push((task, impasse));
        } else {
            self.blame(task, &impasse);
            self.claims.drop(task.claim);
        }
        Ok(())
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
