//! Checks each obligation of the invariants as they are written, given all of them, as `ivy_check` does. No claim is dropped.
//!
//! If a brief run of the instantiation engine fails, its structure says how many elements of each type a counterexample needs.
//! That instance is opened without walks, and the SAT solver looks for a concrete counterexample in it. The sampled instances
//! would not do: with seven types, they have two elements of at most one.

use std::borrow::Cow;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;
use paramcheck_rewriting_logic::threshold::Time;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::enumerate::Grammar;

use crate::induction::counterexample::{MAX_CONFLICTS, MAX_TRIES, confirmed};
use crate::induction::finite::Finite;
use crate::induction::{Claims, Counterexample, Endings, ObligationKind, Source, Task, instances};
use crate::journal::AS_WRITTEN;
use crate::refute::{Directed, Instantiator, Structure};
use crate::samples::Sampled;
use crate::samples::algebra::Setting;
use crate::search::{Ending, Search};
use crate::tuning::as_written::{BRIEF_WORK, CONFLICTS, DIRECTED_WORK, MAX_NAMED_INSTANCES};
use crate::tuning::screening::ENCODING_WORK;
use crate::tuning::term_depth::USUAL_TERM_DEPTH;

/// The obligations that a survey checks.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    /// Those that the wanted invariants rely on, up to the first that fails.
    Needed,
    /// Those of all open invariants, and of `fault`.
    All,
}

/// An obligation that the first attempt has not decided.
struct Deferred {
    task: Task,
    /// The number of elements of each type in the structure of that attempt, if it got that far.
    sizes: Option<Vec<usize>>,
    /// The number of instances that have been searched for a counterexample.
    searched: usize,
}

/// An instance with an initial state.
struct Encoded<'s> {
    sampled: Cow<'s, Sampled>,
    finite: Finite,
}

/// The state of one survey. It records its refutations in the claims.
pub(super) struct Surveyor<'s, 'a> {
    search: &'s Search<'a>,
    endings: &'s Endings,
    claims: &'s mut Claims,
    scope: Scope,
    /// The sampled instances that have not been encoded, the largest first.
    sampled: Vec<&'s Sampled>,
    encoded: Vec<Encoded<'s>>,
    /// The instances that failures have named.
    named: Vec<RewritingTree>,
    /// The obligations that have a counterexample.
    pub(super) failing: Vec<Task>,
    /// One counterexample for each property and step.
    pub(super) found: Vec<Counterexample>,
    /// The obligations that have neither a refutation nor a counterexample, after all attempts of the survey.
    pub(super) undecided: Vec<Task>,
}

impl<'s, 'a> Surveyor<'s, 'a> {
    /// Prepares a survey that may also use these `sampled` instances.
    pub(super) fn new(
        search: &'s Search<'a>,
        endings: &'s Endings,
        claims: &'s mut Claims,
        sampled: &'s [Sampled],
        scope: Scope,
    ) -> Self {
        Surveyor {
            search,
            endings,
            claims,
            scope,
            sampled: sampled.iter().sorted_by_key(|sampled| sampled.size()).rev().collect(),
            encoded: Vec::new(),
            named: Vec::new(),
            failing: Vec::new(),
            found: Vec::new(),
            undecided: Vec::new(),
        }
    }

    /// Tries each obligation briefly and in the open instances, and only then opens others for those that remain.
    ///
    /// # Errors
    /// The allowance or the budget is exhausted. The results so far remain.
    pub(super) fn run(&mut self) -> Result<(), Stop> {
        let mut deferred: Vec<Deferred> = Vec::new();
        while self.scope == Scope::All || self.failing.is_empty() {
            if let Some(task) = self.next_task(&deferred) {
                deferred.extend(self.try_briefly(task)?);
            } else if !deferred.is_empty() {
                self.persist(deferred.remove(0))?;
            } else {
                break;
            }
        }
        Ok(())
    }

    /// Returns an open obligation that has had no attempt. A refutation can make further ones needed.
    fn next_task(&self, deferred: &[Deferred]) -> Option<Task> {
        let property = |claim: usize| self.claims.all[claim].property().expect("there are no candidates");
        let is_invariant = |claim: &usize| self.search.properties[property(*claim)].is_invariant();
        let is_listed = |claim: &usize| {
            let declared = &self.search.properties[property(*claim)];
            let is_open = Ending::is_open(self.endings[property(*claim)].as_ref());
            is_open
                && !declared.goal.is_deadlock
                && !declared.is_obligation
                && !self.claims.all[*claim].is_dropped
        };

        let mut claims = self.claims.support(self.claims.roots().filter(is_invariant));
        if self.scope == Scope::All {
            // The wanted properties come first, in case the allowance ends.
            claims.extend(0..self.claims.all.len());
            claims.retain(is_listed);
        }

        for claim in claims {
            for position in self.claims.all[claim].required() {
                let task = Task { claim, position };
                let is_tried = self.failing.contains(&task)
                    || self.undecided.contains(&task)
                    || deferred.iter().any(|other| other.task == task);
                if self.claims.all[claim].is_open(position) && !is_tried {
                    return Some(task);
                }
            }
        }
        None
    }

    /// Makes the first attempt. Returns the obligation if that has not decided it.
    fn try_briefly(&mut self, task: Task) -> Result<Option<Deferred>, Stop> {
        let search = self.search;
        let before = search.effort.spent();
        let obligation = self.claims.obligation(search, task);
        let premises = self.claims.premises(search, task, &obligation.formula);

        let mut sizes = None;
        let refutation = search.effort.at_most(BRIEF_WORK, || {
            let mut instantiator =
                Instantiator::new(&obligation, &premises, &self.claims.arithmetic, &search.effort)?;
            for term_depth in [0, USUAL_TERM_DEPTH] {
                match instantiator.run(term_depth)? {
                    Ok(refutation) => return Ok(Some(refutation)),
                    Err(structure) => sizes.get_or_insert_with(|| sizes_in(search, &structure)),
                };
            }
            Ok(None)
        })?;
        if let Some(refutation) = refutation.flatten() {
            self.claims.record(task, refutation);
            self.claims.log(search, AS_WRITTEN, task, "proved", search.effort.spent() - before);
            return Ok(None);
        }

        // The smallest instance has the simplest states.
        while self.encoded.is_empty()
            && let Some(smallest) = self.sampled.pop()
        {
            self.encode(Cow::Borrowed(smallest))?;
        }
        let mut deferred = Deferred { task, sizes, searched: 0 };
        Ok((!self.fails(&mut deferred)?).then_some(deferred))
    }

    /// Makes the other attempts: the instance that the failure names, the directed search and the instance that it names, two
    /// elements of each type, and the sampled instances.
    fn persist(&mut self, mut deferred: Deferred) -> Result<(), Stop> {
        let first = deferred.sizes.take();
        if self.fails(&mut deferred)? || self.fails_with(first.clone(), &mut deferred)? {
            return Ok(());
        }

        let search = self.search;
        let before = search.effort.spent();
        let obligation = self.claims.obligation(search, deferred.task);
        let premises = self.claims.premises(search, deferred.task, &obligation.formula);
        let directed = search.effort.at_most(DIRECTED_WORK, || {
            let instantiator =
                Instantiator::new(&obligation, &premises, &self.claims.arithmetic, &search.effort)?;
            Ok(Directed::new(instantiator).run()?.map_err(|structure| sizes_in(search, &structure)))
        })?;
        if let Some(Ok(refutation)) = directed {
            self.claims.record(deferred.task, refutation);
            self.claims.log(search, AS_WRITTEN, deferred.task, "proved", search.effort.spent() - before);
            return Ok(());
        }

        let doubled = first.map(|sizes| sizes.into_iter().map(|size| size.max(2)).collect());
        for sizes in [directed.and_then(Result::err), doubled] {
            if self.fails_with(sizes, &mut deferred)? {
                return Ok(());
            }
        }

        // The pass that follows has these instances itself.
        while self.scope == Scope::All
            && let Some(sampled) = self.sampled.pop()
        {
            self.encode(Cow::Borrowed(sampled))?;
            if self.fails(&mut deferred)? {
                return Ok(());
            }
        }
        self.undecided.push(deferred.task);
        Ok(())
    }

    /// Opens an instance of about these `sizes`. Returns whether the obligation has a counterexample in it.
    fn fails_with(&mut self, sizes: Option<Vec<usize>>, deferred: &mut Deferred) -> Result<bool, Stop> {
        let Some(sizes) = sizes else { return Ok(false) };
        if self.named.len() == MAX_NAMED_INSTANCES || !self.can_have_counterexample(deferred.task) {
            return Ok(false);
        }

        let Search { theory, samples, effort, .. } = self.search;
        let Some(grammar) = Grammar::new((*theory.architecture).clone()) else { return Ok(false) };
        let tree = grammar.draw(&instances::fitted(theory, &sizes), &mut Random::new(0));
        let is_open = self.encoded.iter().any(|encoded| *encoded.sampled.net.tree() == tree);
        if is_open || self.named.contains(&tree) {
            return Ok(false);
        }

        if let Some(sampled) =
            effort.at_most(ENCODING_WORK, || samples.without_walks(&tree, effort))?.flatten()
        {
            self.encode(Cow::Owned(sampled))?;
        }
        self.named.push(tree);
        self.fails(deferred)
    }

    /// Adds an instance, unless it is too large or has no initial state.
    fn encode(&mut self, sampled: Cow<'s, Sampled>) -> Result<(), Stop> {
        let Search { theory, effort, .. } = self.search;
        let setting = Setting { theory, instance: &sampled, effort };
        let Some(mut finite) = effort.at_most(ENCODING_WORK, || Finite::new(setting))? else { return Ok(()) };

        if sampled.count() == 0 {
            let is_initial = finite.encode(setting, &self.claims.start, Time::Before)?;
            if finite.sat.solve(&[is_initial], CONFLICTS, effort)? != Some(true) {
                return Ok(());
            }
        }
        self.encoded.push(Encoded { sampled, finite });
        Ok(())
    }

    /// Whether an obligation is about a step. The search for reachable states finds a violation at the start.
    fn can_have_counterexample(&self, task: Task) -> bool {
        match self.claims.kind(task) {
            ObligationKind::Start => false,
            ObligationKind::Step(_) => true,
            ObligationKind::Error(property, _) => {
                matches!(self.claims.all[task.claim].source, Source::Error(_))
                    && !self.search.properties[*property].is_invariant()
            }
        }
    }

    /// Searches the instances that are new to an obligation. Returns whether one has a counterexample to it.
    fn fails(&mut self, deferred: &mut Deferred) -> Result<bool, Stop> {
        let task = deferred.task;
        while deferred.searched < self.encoded.len() && self.can_have_counterexample(task) {
            let before = self.search.effort.spent();
            let counterexamples = self.counterexamples(task, deferred.searched)?;
            deferred.searched += 1;
            if counterexamples.is_empty() {
                continue;
            }

            let protocol = self.search.samples.translation.protocol;
            let key = |found: &Counterexample| (found.property, found.step_name(protocol));
            for new in counterexamples {
                if self.found.iter().all(|known| key(known) != key(&new)) {
                    self.found.push(new);
                }
            }
            self.failing.push(task);
            self.claims.log(self.search, AS_WRITTEN, task, "fails", self.search.effort.spent() - before);
            return Ok(true);
        }
        Ok(false)
    }

    /// Solves for a state of one instance in which an obligation fails. Returns the steps from it that the reference semantics
    /// confirms.
    fn counterexamples(&mut self, task: Task, instance: usize) -> Result<Vec<Counterexample>, Stop> {
        let Search { theory, effort, .. } = self.search;
        let Encoded { sampled, finite } = &mut self.encoded[instance];
        let setting = Setting { theory, instance: sampled, effort };

        let kind = self.claims.kind(task);
        let lemmas = self.claims.lemmas().map(|(position, _)| position).collect_vec();
        let mut assumptions =
            self.claims.assumptions(finite, setting, task.claim, kind.failure(), &lemmas)?;
        if let ObligationKind::Error(_, case) = kind {
            assumptions.push(finite.encode(setting, case, Time::Before)?);
        }

        let property = self.claims.all[task.claim].property().expect("there are no candidates");
        for _ in 0..MAX_TRIES {
            if finite.sat.solve(&assumptions, MAX_CONFLICTS, effort)? != Some(true) {
                break;
            }
            let found = confirmed(self.search, self.endings, self.claims, sampled, finite, property)?;
            if !found.is_empty() {
                return Ok(found);
            }
            assumptions.push(finite.another_state(sampled));
        }
        Ok(Vec::new())
    }
}

/// Returns the number of elements of each component type in a structure.
fn sizes_in(search: &Search<'_>, structure: &Structure<'_>) -> Vec<usize> {
    let sorts = structure.sketch(0).cube.sorts;
    let types = 0..search.theory.architecture.types.len();
    types.map(|ty| sorts.iter().filter(|sort| sort.index() == ty).count().max(1)).collect()
}
