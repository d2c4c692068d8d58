//! The work of one turn of Z3. It adds its results to the facts, and charges all work to the turn.

use itertools::Itertools;
use log::info;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_architecture::Table;
use paramcheck_rewriting_lemmas::inference::{Failure, Hopeless, Inference, Lemma};
use paramcheck_rewriting_lemmas::places::place_invariants;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::model::BUILT_IN_LEMMA;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_smt::{
    Counterexample, Export, Gap, Moment, NoExport, Outcome, Premises, Property, SolverFailure,
};
use paramcheck_rewriting_unfolding::unfold::unfold;

use super::program::Z3;
use super::share;
use crate::facts::{Draft, Fact, Request};
use crate::task::{Obstacle, Proof, SmtGap, Task};
use crate::turn::Ending;
use crate::views::{Problem, smt_properties};
use crate::work::{SAMPLES, charge, translating};

/// The properties that are proved together.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Class {
    /// The invariants, and `fault`.
    Invariants,
    /// The properties about deadlocks.
    Deadlocks,
}

impl Class {
    fn of(property: &Property<'_>) -> Class {
        if property.ideal.is_none() || property.is_invariant() { Class::Invariants } else { Class::Deadlocks }
    }
}

/// The state of one turn.
pub(super) struct Worker<'w, 's> {
    problem: &'w Problem<'s>,
    pub(super) draft: &'w mut Draft<'s>,
    /// The names of the properties whose turn it is.
    names: Vec<&'s str>,
    budget: &'w Budget,
    /// The program, once it is needed.
    solver: Option<Z3>,
}

impl<'w, 's> Worker<'w, 's> {
    /// Begins a turn for the properties with these `names`.
    pub(super) fn new(
        problem: &'w Problem<'s>,
        names: Vec<&'s str>,
        draft: &'w mut Draft<'s>,
        budget: &'w Budget,
    ) -> Self {
        Worker { problem, draft, names, budget, solver: None }
    }

    pub(super) fn has_open_task(&self) -> bool {
        self.names.iter().any(|name| !self.has_proved(name))
    }

    fn has_proved(&self, name: &str) -> bool {
        self.problem.subject.find(name).is_some_and(|id| self.draft.solved().has_proved(id))
    }

    /// Records the result for a wanted property.
    fn record(&mut self, name: &str, result: Result<Proof, SmtGap>) {
        let id = self.problem.subject.find(name).expect("no built-in lemma is wanted");
        self.draft.add(Fact::SmtResult(id, result));
    }

    /// Records the gap of a wanted property. If an open invariant would exclude its counterexample, then the gap of that
    /// invariant is the one to close, and takes its place.
    fn record_gap(&mut self, name: &str, gap: SmtGap) {
        let earlier = match &gap {
            SmtGap::Open(_, open) if open.moment != Moment::Start => {
                open.counterexample.as_ref().and_then(|found| self.gap_of_excluding(found))
            }
            _ => None,
        };
        self.record(name, Err(earlier.unwrap_or(gap)));
    }

    /// Returns the gap of an open invariant that is false in the state of a counterexample, if there is one.
    fn gap_of_excluding(&self, found: &Counterexample) -> Option<SmtGap> {
        let subject = self.problem.subject;
        let budget = &self.budget.for_evidence();
        let net = unfold(&subject.protocol.architecture, &found.tree);
        let instance = subject.instance(&net, budget).ok()?;
        let interpreter = Interpreter::new(&instance, budget);

        for property in self.candidates().iter().filter(|it| it.is_invariant() && !it.is_proved) {
            if let SafetyGoal::Condition(error) = property.goal
                && let Some(id) = subject.find(property.name)
                && let Some(Err(gap @ SmtGap::Open(..))) = self.draft.solved().results.get(&id)
                && interpreter.holds(error, &found.state).ok()? != Ok(false)
            {
                return Some(gap.clone());
            }
        }
        None
    }

    /// Returns the request for the open properties of a class. It has all invariants, whether or not they are selected.
    pub(super) fn request(&self, class: Class) -> Request {
        let mut request = Request { wanted: Vec::new(), premises: 0 };
        for property in self.candidates() {
            let is_needed = property.is_invariant() || self.names.contains(&property.name);
            if property.is_proved {
                request.premises += usize::from(property.is_invariant());
            } else if is_needed && property.name != BUILT_IN_LEMMA && Class::of(&property) == class {
                request.wanted.push(property.name.to_owned());
            }
        }
        request
    }

    /// Returns the wanted properties of a request, and the invariants that they may assume.
    pub(super) fn stated(&self, request: &Request) -> Vec<Property<'s>> {
        let mut stated = self.candidates();
        stated.retain(|it| {
            request.wants(it) || it.is_invariant() && (it.is_proved || it.name == BUILT_IN_LEMMA)
        });
        stated
    }

    /// Returns the safety properties that are not known to be violated.
    fn candidates(&self) -> Vec<Property<'s>> {
        let subject = self.problem.subject;
        let certified =
            subject.invariants().into_iter().filter(|(id, _)| self.draft.proved_lemma(*id).is_some());
        let certified = certified.map(|(id, _)| subject.properties[id.index()].name.as_str()).collect_vec();

        let mut candidates = Vec::new();
        for property in smt_properties(subject) {
            let decided =
                self.draft.tasks().find(|task| task.property.name == property.name && !task.is_open());
            if decided.is_none_or(Task::is_proved) {
                let is_proved =
                    decided.is_some() || certified.contains(&property.name) || self.has_proved(property.name);
                candidates.push(Property { is_proved, ..property });
            }
        }
        candidates
    }

    /// Returns the facts about the architecture.
    pub(super) fn table(&self) -> Result<&'s Table, Ending> {
        self.problem.architecture(self.budget)
    }

    /// Adds the place invariants of the steps to the proved lemmas.
    pub(super) fn prove_place_invariants(&mut self) -> Result<(), Ending> {
        let protocol = self.problem.subject.protocol;
        let lemmas = self.run(|_, budget| Ok(place_invariants(protocol, budget)?))?;
        self.prove_lemmas(&lemmas).map(drop)
    }

    /// Adds the laws of the neighborhoods to the proved lemmas, and to those of `inference`.
    pub(super) fn prove_local_laws(&mut self, inference: &mut Inference<'_>) -> Result<(), Ending> {
        let lemmas = self.run(|_, budget| Ok(inference.local_laws(budget)?))?;
        inference.lemmas.extend(self.prove_lemmas(&lemmas)?);
        Ok(())
    }

    /// Records those `lemmas` that are inductive together, and returns them.
    fn prove_lemmas(&mut self, lemmas: &[Lemma]) -> Result<Vec<Lemma>, Ending> {
        if lemmas.is_empty() {
            return Ok(Vec::new());
        }

        let protocol = self.problem.subject.protocol;
        let table = self.table()?;
        let properties = lemmas.iter().map(Lemma::property).collect_vec();
        let all = (0..lemmas.len()).collect_vec();
        let outcomes = self.run(|solver, budget| {
            Ok(Export::new(protocol, table, &properties, budget)?.prove(&all, solver)?)
        })?;

        let mut proved = Vec::new();
        for (lemma, outcome) in lemmas.iter().zip_eq(outcomes) {
            info!(
                "z3: {} the law {}",
                if matches!(outcome, Outcome::Proved(_)) { "proves" } else { "drops" },
                lemma.text
            );
            if let Outcome::Proved(premises) = outcome {
                let lemma = lemma.proved(premises.facts);
                self.draft.add(Fact::SmtLemma(lemma.clone()));
                proved.push(lemma);
            }
        }
        Ok(proved)
    }

    /// Records a result for each wanted property, which gets no lemmas but the proved ones.
    pub(super) fn check(&mut self, request: &Request) -> Result<(), Ending> {
        let lemmas = self.draft.solved().lemmas.clone();
        for (name, gap) in self.prove(request, &self.stated(request), &lemmas)? {
            if let SmtGap::Open(failing, open) = &gap {
                self.note_steps(failing, open);
            }
            self.record_gap(name, gap);
        }
        Ok(())
    }

    /// Records the actions that do not preserve the property `name` as it is written.
    fn note_steps(&mut self, name: &str, gap: &Gap) {
        for moment in &gap.refuted {
            if let Moment::Step(action) = moment {
                self.draft.note_not_preserved(name, &self.problem.subject.protocol.actions[*action].name);
            }
        }
    }

    /// Infers lemmas for the wanted properties that are `served`, and then proves all that it can.
    pub(super) fn infer(
        &mut self,
        inference: &mut Inference<'_>,
        request: &Request,
        served: &[String],
    ) -> Result<(), Ending> {
        let mut stated = self.stated(request);
        loop {
            self.budget.check()?;
            let flow = self.run(|solver, budget| Ok(inference.round(&stated, served, solver, budget)?))?;
            if flow.is_break() {
                break;
            }
        }

        // Such a counterexample satisfies the inferred lemmas too, so it says more than the first one.
        for property in stated.extract_if(.., |property| inference.hopeless.contains_key(property.name)) {
            let Hopeless { name, gap } = inference.hopeless[property.name].clone();
            self.record_gap(property.name, SmtGap::Open(name, gap.into()));
        }

        // The gaps of this proof are not recorded, since they may be about lemmas that the user has never seen.
        let is_new = self.draft.solved().checked.get(request).is_none_or(|had| inference.lemmas.len() > *had);
        if is_new && stated.iter().any(|property| request.wants(property)) {
            self.prove(request, &stated, &inference.lemmas)?;
        }
        Ok(())
    }

    /// Records the proofs of the wanted properties among the `stated` ones. Returns the others, each with its gap.
    fn prove(
        &mut self,
        request: &Request,
        stated: &[Property<'s>],
        lemmas: &[Lemma],
    ) -> Result<Vec<(&'s str, SmtGap)>, Ending> {
        let protocol = self.problem.subject.protocol;
        let properties = stated.iter().copied().chain(lemmas.iter().map(Lemma::property)).collect_vec();
        let wanted = stated.iter().positions(|property| request.wants(property)).collect_vec();
        let table = self.table()?;
        let outcomes = self.run(|solver, budget| {
            Ok(Export::new(protocol, table, &properties, budget)?.prove(&wanted, solver)?)
        })?;

        let mut gaps = Vec::new();
        for (position, outcome) in wanted.into_iter().zip_eq(outcomes) {
            let name = stated[position].name;
            match outcome {
                Outcome::Proved(premises) => self.record_proof(name, &premises, stated, lemmas, table),
                Outcome::Declined(reason) => gaps.push((name, SmtGap::NoExport(reason))),
                Outcome::Open(gap) => {
                    gaps.push((name, SmtGap::Open(properties[gap.property].name.to_owned(), gap.into())));
                }
            }
        }
        Ok(gaps)
    }

    /// Records the proof of a property. Its `premises` have positions in `stated` followed by `lemmas`.
    fn record_proof(
        &mut self,
        name: &str,
        premises: &Premises,
        stated: &[Property<'_>],
        lemmas: &[Lemma],
        table: &Table,
    ) {
        self.draft.note_settled(name);

        let mut facts = premises.facts.clone();
        let mut inferred = Vec::new();
        for position in premises.properties.iter().filter_map(|position| position.checked_sub(stated.len())) {
            let lemma = &lemmas[position];
            inferred.push(lemma.text.clone());
            facts.extend(&lemma.facts);
            if self.draft.solved().lemmas.iter().all(|known| known.text != lemma.text) {
                self.draft.add(Fact::SmtLemma(lemma.proved(&lemma.facts | &premises.facts)));
            }
        }

        let names = premises
            .properties
            .iter()
            .filter_map(|position| stated.get(*position))
            .map(|property| property.name);
        let stated = names.filter(|name| *name != BUILT_IN_LEMMA).map(str::to_owned).collect();
        let facts =
            facts.into_iter().map(|fact| table.facts()[fact].text(self.problem.subject.protocol)).collect();
        self.record(name, Ok(Proof::Smt { stated, inferred, facts }));
    }

    /// Runs a `task` with the solver, and charges the work of both. The end of the turn does not interrupt it.
    fn run<T>(&mut self, task: impl FnOnce(&Z3, &Budget) -> Result<T, Ending>) -> Result<T, Ending> {
        let solver = match &mut self.solver {
            Some(solver) => solver,
            none => {
                // An unsupported model is a better reason than a missing program.
                Export::new(
                    self.problem.subject.protocol,
                    &Table::default(),
                    &[],
                    &self.budget.with_work(u64::MAX),
                )?;
                let allowance = share::allowance(self.problem, self.draft);
                none.insert(Z3::start(self.problem.tuning, allowance, self.budget).map_err(declined)?)
            }
        };

        let before = solver.work();
        let meter = self.budget.meter(u64::MAX);
        let result = translating(&meter, SAMPLES, |budget| task(solver, budget));

        let work = (u64::MAX - meter.work.left()).saturating_add(solver.work() - before);
        charge(self.budget, work);
        self.draft.add(Fact::SmtWork(work));
        if let Some(version) = solver.version.borrow().clone() {
            self.draft.add(Fact::SmtVersion(version));
        }
        result
    }
}

fn declined(gap: SmtGap) -> Ending {
    Ending::Declined(Some(Obstacle::Smt(gap)))
}

impl From<NoExport> for Ending {
    fn from(reason: NoExport) -> Self {
        match reason {
            NoExport::Stopped(stop) => stop.into(),
            NoExport::Unsupported(_) => declined(SmtGap::NoExport(reason)),
        }
    }
}

impl From<SolverFailure> for Ending {
    fn from(failure: SolverFailure) -> Self {
        match failure {
            SolverFailure::Stopped(stop) => stop.into(),
            SolverFailure::Failed(text) => declined(SmtGap::Failed(text)),
        }
    }
}

impl From<Failure> for Ending {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::NoExport(reason) => reason.into(),
            Failure::Solver(failure) => failure.into(),
        }
    }
}
