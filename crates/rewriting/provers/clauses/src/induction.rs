//! Proves the properties by induction as they are written, and infers the clauses that this needs.
//!
//! This is the Houdini algorithm (Flanagan and Leino, FME 2001), with candidates that are created on demand. Each
//! property is a *claim*, which may assume all others. A claim is first tested in small instances (`finite`). A
//! counterexample to induction there yields a candidate lemma that excludes its first state (`views`), or else
//! refutes the claim. A claim without one goes to the [instantiation engine](crate::refute), whose proof says which
//! other claims are needed.
//!
//! This file does the bookkeeping. `written` works on the obligations without candidates, and `infer` with them.
//! `counterexample` explains a failure.

mod aliases;
mod atoms;
mod comparisons;
mod counterexample;
mod finite;
mod guards;
mod infer;
mod instances;
mod least;
mod links;
mod logging;
mod stuck;
mod topology;
mod views;
mod written;

use std::ops::Range;

pub use counterexample::{Counterexample, Diagnosis, Impasse, Moment};
use finite::Finite;
pub(crate) use infer::Inferrer;
pub(crate) use instances::{largest_array, sizes_of};
use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::least::Least;
use paramcheck_rewriting_logic::obligation::Obligation;
use paramcheck_rewriting_logic::proof::{
    Induction, Inference, Justification, Lemma, Proof, Provenance, Refutation,
};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, StepId};
use paramcheck_rewriting_logic::threshold::Time;
use rustc_hash::{FxHashMap, FxHashSet};
pub(crate) use topology::topology_relations;
pub(crate) use written::{Pass, Written};
pub use written::{Row, Status};

use crate::cover::ClauseId;
use crate::cube::{Cube, Pattern};
use crate::refute::{Arithmetic, Premise};
use crate::samples::algebra::Setting;
use crate::sat::Lit;
use crate::search::{Ending, Search};
use crate::tuning::term_depth::AXIOM_PRICE;

/// The result of each property so far.
type Endings = [Option<Ending>];

/// The origin of a [`Claim`].
#[derive(Clone)]
enum Source {
    /// The lemmas exclude the error of the property at this position.
    Error(usize),
    /// One case of that error is unreachable.
    Property(usize),
    /// No reachable state is in the cube.
    Candidate(Cube, Box<Pattern>),
    /// The lemmas exclude one case of a deadlock. Only the obligation that has been split assumes it.
    Case(Case),
}

/// One of the two cases of a split on a least member.
#[derive(Clone)]
struct Case {
    /// The position of the property.
    property: usize,
    /// The set that has a least member; `None` in the other case.
    least: Option<Least>,
    /// The sets that are empty.
    empty: Vec<Least>,
}

/// The kind of an obligation.
#[derive(Clone)]
enum ObligationKind {
    Start,
    Step(StepId),
    /// This case of the error of the property at this position.
    Error(usize, Formula),
}

impl ObligationKind {
    fn failure(&self) -> Failure {
        match self {
            ObligationKind::Start => Failure::Initial,
            ObligationKind::Step(step) => Failure::After(Some(*step)),
            ObligationKind::Error(..) => Failure::Allowed,
        }
    }
}

/// The state in which a counterexample violates a claim.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Failure {
    Initial,
    /// The state after this step, or after any step.
    After(Option<StepId>),
    /// A state that satisfies the lemmas.
    Allowed,
}

/// A lemma, or the claim that the lemmas exclude an error.
#[derive(Clone)]
struct Claim {
    source: Source,
    /// The lemma, or the negation of the error.
    formula: Formula,
    /// The obligations. Their refutations name claims and clauses by their positions in [`Claims`].
    /// Those of a stated lemma end with its *derivation* from other lemmas, which can replace all the others.
    obligations: Vec<(ObligationKind, Option<Refutation>)>,
    /// The number of small instances that need not be screened for a counterexample again.
    tested: usize,
    is_dropped: bool,
}

/// The claims, and what they may assume.
struct Claims {
    all: Vec<Claim>,
    /// The clauses that have been proved without them.
    clauses: Vec<(ClauseId, Formula)>,
    /// The initial condition, and the part of it that no step changes.
    start: Formula,
    axiom: Formula,
    /// The background axioms, and the common instances of the least-element principle.
    background_axioms: Vec<Premise>,
    arithmetic: Arithmetic,
    /// The obligations that all attempts of the current pass as written have left undecided.
    hard: Vec<Task>,
    /// The lemmas whose derivation from an unsatisfiable core has been tried.
    underivable: Vec<usize>,
    /// The failed inductions along links, by obligation with its premises.
    link_failures: FxHashMap<Formula, links::Failures>,
    /// The failed attempts to exclude an error by a least element, by the obligation and the position of the element. Each has
    /// the premises that it was given. Every hard obligation of a lemma would repeat them.
    least_failures: FxHashMap<(Task, usize), Vec<Inference>>,
}

/// An obligation without a refutation.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Task {
    claim: usize,
    position: usize,
}

/// Returns `left of` if the closure of a link matters. The background axioms about extreme components are stated in
/// that order.
fn closure_order(search: &Search<'_>) -> Option<FieldId> {
    let is_closure = |field: &FieldId| matches!(search.theory.fields[*field].meaning, Meaning::Closure(_));
    search.relations.iter().any(is_closure).then_some(search.theory.left)
}

impl Search<'_> {
    /// Returns the setting of the sampled instance at this position.
    fn setting(&self, instance: usize) -> Setting<'_> {
        Setting { theory: &self.theory, instance: &self.samples.instances[instance], effort: &self.effort }
    }
}

/// Returns the premises that hold in every state. Those that name more components cost more.
fn background_axioms(search: &Search<'_>) -> Vec<Premise> {
    let theory = &search.theory;
    let mut premises = Vec::new();
    for (position, formula) in theory.background_axioms().into_iter().enumerate() {
        let named = formula.subformulas().filter(|part| matches!(part, Formula::Exists(..))).count();
        premises.push(Premise {
            inference: Inference::Background(position),
            formula,
            price: AXIOM_PRICE + named.saturating_sub(1),
        });
    }
    for least in least::common(theory) {
        premises.push(least::premise(search, least));
    }
    premises
}

fn lemmas_of(refutation: &Refutation) -> impl Iterator<Item = usize> {
    refutation.iter().filter_map(|step| if let Inference::Lemma(claim) = step { Some(*claim) } else { None })
}

impl Claim {
    /// Returns the position of the derivation among the obligations, if this is a stated lemma.
    fn derivation(&self) -> Option<usize> {
        matches!(self.source, Source::Property(_)).then(|| self.obligations.len() - 1)
    }

    /// Returns the refutation of the derivation, if there is one.
    fn derived_by(&self) -> Option<&Refutation> {
        let position = if self.is_case() { 0 } else { self.derivation()? };
        self.obligations[position].1.as_ref()
    }

    /// Returns the positions of the obligations that its proof needs.
    fn required(&self) -> Range<usize> {
        match self.derivation() {
            None => 0..self.obligations.len(),
            Some(last) if self.derived_by().is_some() => last..last + 1,
            Some(last) => 0..last,
        }
    }

    fn is_open(&self, position: usize) -> bool {
        self.required().contains(&position) && self.obligations[position].1.is_none()
    }

    fn refutations(&self) -> impl Iterator<Item = &Refutation> {
        self.obligations[self.required()].iter().filter_map(|(_, refutation)| refutation.as_ref())
    }

    fn uses_links(&self) -> bool {
        self.refutations().flatten().any(|inference| matches!(inference, Inference::Links(_)))
    }

    fn property(&self) -> Option<usize> {
        match self.source {
            Source::Error(property) | Source::Property(property) | Source::Case(Case { property, .. }) => {
                Some(property)
            }
            Source::Candidate(..) => None,
        }
    }

    fn is_lemma(&self) -> bool {
        matches!(self.source, Source::Property(_) | Source::Candidate(..))
    }

    fn is_case(&self) -> bool {
        matches!(self.source, Source::Case(_))
    }
}

impl Claims {
    /// Creates the claims of the properties that are not violated.
    fn new(search: &Search<'_>, endings: &Endings) -> Claims {
        let theory = &search.theory;
        let mut claims = Claims {
            all: Vec::new(),
            clauses: Vec::new(),
            start: theory.start(),
            axiom: theory.axiom(),
            background_axioms: background_axioms(search),
            arithmetic: Arithmetic::default(),
            hard: Vec::new(),
            underivable: Vec::new(),
            link_failures: FxHashMap::default(),
            least_failures: FxHashMap::default(),
        };
        claims.import_clauses(search);

        for (position, (property, ending)) in search.properties.iter().zip(endings).enumerate() {
            let cases = property.goal.cases();
            if property.is_invariant() && !matches!(ending, Some(Ending::Violated(_))) {
                for case in &cases {
                    claims.add_lemma(
                        search,
                        Source::Property(position),
                        aliases::resolved(theory, &case.negated()),
                    );
                }
            }

            if property.is_wanted && Ending::is_open(ending.as_ref()) {
                let formula =
                    Obligation::error(theory, &property.goal, &property.goal.condition).formula.negated();
                let obligations =
                    cases.into_iter().map(|case| (ObligationKind::Error(position, case), None)).collect();
                claims.all.push(Claim {
                    source: Source::Error(position),
                    formula,
                    obligations,
                    tested: 0,
                    is_dropped: false,
                });
            }
        }

        claims
    }

    fn import_clauses(&mut self, search: &Search<'_>) {
        for (id, cube) in search.proved_clauses() {
            if self.clauses.iter().all(|(known, _)| *known != id) {
                self.clauses.push((id, search.theory.clause(&cube.export())));
            }
        }
    }

    fn add_lemma(&mut self, search: &Search<'_>, source: Source, formula: Formula) {
        let steps = search.theory.steps.enumerate().filter(|(_, step)| search.theory.affects(step, &formula));
        let mut kinds = steps.map(|(id, _)| ObligationKind::Step(id)).collect_vec();
        kinds.push(ObligationKind::Start);
        if let Source::Property(position) = source {
            kinds.push(ObligationKind::Error(position, formula.negated()));
        }

        let obligations = kinds.into_iter().map(|kind| (kind, None)).collect();
        self.all.push(Claim { source, formula, obligations, tested: 0, is_dropped: false });
    }

    /// Returns the lemmas that may be assumed, with their positions.
    fn lemmas(&self) -> impl Iterator<Item = (usize, &Claim)> {
        self.all.iter().enumerate().filter(|(_, claim)| claim.is_lemma() && !claim.is_dropped)
    }

    /// Returns the claims about errors that have not failed.
    fn roots(&self) -> impl Iterator<Item = usize> {
        self.all.iter().positions(|claim| matches!(claim.source, Source::Error(_)) && !claim.is_dropped)
    }

    /// Returns `roots` and the claims that they rely on, in ascending order.
    fn support(&self, roots: impl IntoIterator<Item = usize>) -> Vec<usize> {
        reachable(roots, |claim| self.all[claim].refutations().flat_map(lemmas_of))
            .into_iter()
            .sorted()
            .collect()
    }

    /// Returns a lemma and those that it is derived from, directly or not. None of them may be derived from it in turn.
    fn bases(&self, lemma: usize) -> Vec<usize> {
        let premises = |claim: usize| self.all[claim].derived_by().into_iter().flat_map(lemmas_of);
        reachable([lemma], premises).into_iter().collect()
    }

    /// Whether `lemma` can serve to derive `claim` in the same state, without a circular argument.
    fn is_independent(&self, lemma: usize, claim: usize) -> bool {
        self.bases(lemma).iter().all(|base| self.all[*base].property() != self.all[claim].property())
    }

    /// Returns the first open obligation of these claims.
    fn task(&self, claims: &[usize]) -> Option<Task> {
        claims.iter().find_map(|&claim| {
            let position = self.all[claim].required().find(|position| self.all[claim].is_open(*position))?;
            Some(Task { claim, position })
        })
    }

    /// Gives up a claim, with the others of its property, and reopens the obligations that have assumed them.
    fn drop(&mut self, dropped: usize) {
        let property = if self.all[dropped].is_case() { None } else { self.all[dropped].property() };
        let is_related = |claim: &Claim| property.is_some() && claim.property() == property;
        let dropped = self.all.iter().positions(is_related).chain([dropped]).collect_vec();
        for (position, claim) in self.all.iter_mut().enumerate() {
            claim.is_dropped |= dropped.contains(&position);
            claim.tested = 0;
            for (_, refutation) in &mut claim.obligations {
                refutation.take_if(|steps| lemmas_of(steps).any(|lemma| dropped.contains(&lemma)));
            }
        }
    }

    /// Returns the claims that have a hard obligation that is still open, and the lemmas that are derived from them.
    fn stuck(&self) -> Vec<usize> {
        let open = self.hard.iter().filter(|task| self.all[task.claim].is_open(task.position));
        let open = open.map(|task| task.claim).collect_vec();
        (0..self.all.len())
            .filter(|claim| self.bases(*claim).iter().any(|base| open.contains(base)))
            .collect()
    }

    /// Returns `task` itself if it is about an error, or else the errors of invariants that its lemma excludes.
    fn error_tasks(&self, search: &Search<'_>, task: Task) -> Vec<Task> {
        if !self.all[task.claim].is_lemma() {
            return vec![task];
        }

        let lemma = Inference::Lemma(task.claim);
        let mut tasks = Vec::new();
        for claim in self.roots() {
            for (position, (kind, refutation)) in self.all[claim].obligations.iter().enumerate() {
                if let ObligationKind::Error(property, _) = kind
                    && search.properties[*property].is_invariant()
                    && refutation.iter().flatten().contains(&lemma)
                {
                    tasks.push(Task { claim, position });
                }
            }
        }
        tasks
    }

    /// Returns the first of these that belongs to the same property as `task`.
    fn own_error(&self, search: &Search<'_>, task: Task) -> Option<Task> {
        let property = self.all[task.claim].property();
        self.error_tasks(search, task).into_iter().find(|error| self.all[error.claim].property() == property)
    }

    /// Returns the derivation that could replace `task`. It is tried after `task`, because its premises may be harder to
    /// prove than the lemma itself.
    fn derivation(&self, task: Task) -> Option<Task> {
        Some(Task { position: self.all[task.claim].derivation()?, ..task })
    }

    fn kind(&self, task: Task) -> &ObligationKind {
        &self.all[task.claim].obligations[task.position].0
    }

    fn record(&mut self, task: Task, refutation: Refutation) {
        self.all[task.claim].obligations[task.position].1 = Some(refutation);
    }

    fn obligation<'a>(&self, search: &'a Search<'_>, task: Task) -> Obligation<'a> {
        let theory = &search.theory;
        let lemma = &self.all[task.claim].formula;
        match self.kind(task) {
            ObligationKind::Start => Obligation::start(theory, lemma),
            ObligationKind::Step(step) => Obligation::step(theory, lemma, &theory.steps[*step]),
            ObligationKind::Error(..) if !matches!(self.all[task.claim].source, Source::Error(_)) => {
                Obligation::violation(theory, lemma)
            }
            ObligationKind::Error(position, case) => {
                Obligation::error(theory, &search.properties[*position].goal, case)
            }
        }
    }

    /// Returns the positions of the properties that the caller expects an obligation to need.
    fn likely_premises(&self, search: &Search<'_>, task: Task) -> Vec<usize> {
        let property = self.all[task.claim].property();
        let mut own =
            search.likely_premises.iter().filter(|likely| Some(likely.property) == property).collect_vec();

        // The cases of `fault`, and the interactions, do not have the names that the caller knows.
        if let ObligationKind::Step(step) = self.kind(task)
            && own.iter().any(|likely| likely.step == search.theory.steps[*step].name)
        {
            own.retain(|likely| likely.step == search.theory.steps[*step].name);
        }
        own.into_iter().flat_map(|likely| &likely.premises).copied().collect()
    }

    /// Returns the premises for an obligation. Those that are least likely to fail, or to bring new obligations, are the
    /// cheapest.
    fn premises(&self, search: &Search<'_>, task: Task, obligation: &Formula) -> Vec<Premise> {
        let needed = self.support(self.roots());
        let likely = self.likely_premises(search, task);
        let premise =
            |inference, formula: &Formula, price| Premise { inference, formula: formula.clone(), price };
        let mut premises = vec![premise(Inference::Axiom, &self.axiom, 1)];

        for (position, lemma) in self.lemmas() {
            let price = match self.kind(task) {
                ObligationKind::Start => continue,
                ObligationKind::Error(property, _) if lemma.property() == Some(*property) => 0,
                ObligationKind::Error(property, _) if search.properties[*property].is_invariant() => continue,
                _ if position == task.claim => 0,
                _ if lemma.property().is_some_and(|property| likely.contains(&property)) => 1,
                _ if lemma.property().is_some() => 2,
                _ if needed.contains(&position) => 3,
                _ => 4,
            };
            premises.push(premise(Inference::Lemma(position), &lemma.formula, price));
        }

        // No refutation has asked for the clauses of the table, so they come last.
        for (position, (id, clause)) in self.clauses.iter().enumerate() {
            let price = if search.table.as_ref().is_some_and(|table| table.contains(id)) { 5 } else { 1 };
            premises.push(premise(Inference::Clause(position), clause, price));
        }

        // Background axioms about other fields would only introduce needless terms.
        let formulas = premises.iter().map(|premise| &premise.formula).chain([obligation]);
        let fields: FxHashSet<_> = formulas.flat_map(Formula::atoms).map(|atom| atom.field).collect();
        let has_counts = search.has_counts();
        for background in &self.background_axioms {
            let is_relevant = |field| {
                fields.contains(&field)
                    || search.relations.contains(&field)
                    || closure_order(search) == Some(field)
                    || has_counts && field != search.theory.left
            };
            if background.formula.atoms().all(|atom| is_relevant(atom.field)) {
                premises.push(background.clone());
            }
        }

        premises.sort_by_key(|premise| premise.price);
        premises
    }

    /// Returns the assumptions under which the models of `finite` are counterexamples to a claim. They begin with one for
    /// each of `lemmas`.
    fn assumptions(
        &self,
        finite: &mut Finite,
        setting: Setting<'_>,
        claim: usize,
        failure: Failure,
        lemmas: &[usize],
    ) -> Result<Vec<Lit>, Stop> {
        let lemmas = lemmas.iter().map(|lemma| &self.all[*lemma].formula);
        let clauses = self.clauses.iter().map(|(_, clause)| clause);
        let initial = if failure == Failure::Initial { &self.start } else { &self.axiom };
        let given = lemmas.chain(clauses).chain([initial]);
        let mut assumptions: Vec<_> =
            given.map(|formula| finite.encode(setting, formula, Time::Before)).try_collect()?;
        let violation = self.all[claim].formula.negated();
        if let Failure::After(step) = failure {
            assumptions.push(step.map_or(finite.moves, |step| finite.steps[step]));
            assumptions.push(finite.encode(setting, &violation, Time::After)?);
        } else {
            assumptions.push(finite.encode(setting, &violation, Time::Before)?);
        }
        Ok(assumptions)
    }

    /// Whether the solver finds a counterexample to a claim in `finite`. It is then the last model.
    fn has_counterexample(
        &self,
        finite: &mut Finite,
        setting: Setting<'_>,
        claim: usize,
        failure: Failure,
        conflicts: usize,
    ) -> Result<bool, Stop> {
        let lemmas = if failure == Failure::Initial {
            Vec::new()
        } else {
            self.lemmas().map(|(position, _)| position).collect()
        };
        let assumptions = self.assumptions(finite, setting, claim, failure, &lemmas)?;
        Ok(finite.sat.solve(&assumptions, conflicts, setting.effort)? == Some(true))
    }

    /// Records the proof of each property whose obligations are all refuted.
    fn conclude(&self, search: &Search<'_>, endings: &mut Endings) {
        for root in self.roots() {
            let support = self.support([root]);
            if let (None, Some(position)) = (self.task(&support), self.all[root].property()) {
                endings[position] = Some(Ending::Proved(self.proof(search, root, &support)));
            }
        }
    }

    fn proof(&self, search: &Search<'_>, root: usize, support: &[usize]) -> Proof {
        let inferences = support.iter().flat_map(|claim| self.all[*claim].refutations()).flatten();
        let clauses =
            inferences.filter_map(|step| if let Inference::Clause(at) = step { Some(*at) } else { None });
        let clauses = clauses.sorted().dedup().collect_vec();

        // A derived lemma has more bases than each of its premises, so it comes after them.
        let mut lemmas = support.iter().copied().filter(|claim| *claim != root).collect_vec();
        lemmas.sort_by_cached_key(|lemma| self.bases(*lemma).len());
        let positions: FxHashMap<_, _> = lemmas.iter().zip(0..).collect();
        let renumbered = |step: &Inference| match step {
            Inference::Clause(old) => Inference::Clause(clauses.partition_point(|other| other < old)),
            Inference::Lemma(old) => Inference::Lemma(positions[old]),
            other => other.clone(),
        };
        let refutations = |claim: &Claim| -> Vec<Refutation> {
            claim.refutations().map(|steps| steps.iter().map(renumbered).collect()).collect()
        };

        let exported = lemmas.iter().map(|claim| &self.all[*claim]).map(|claim| {
            let provenance = match &claim.source {
                Source::Candidate(cube, _) => Provenance::Clause(cube.export()),
                Source::Case(Case { least: Some(least), .. }) => {
                    Provenance::LeastMember(least.clone().into())
                }
                Source::Case(_) => Provenance::NoMember,
                Source::Error(position) | Source::Property(position) => Provenance::Property(*position),
            };
            let mut steps = refutations(claim);
            let last = steps.pop().expect("a lemma has an obligation");
            let justification = match claim.derived_by() {
                Some(_) => Justification::Derived(last),
                None => Justification::Inductive { start: last, steps },
            };
            Lemma { formula: claim.formula.clone(), provenance, justification }
        });

        let induction = Induction { lemmas: exported.collect(), error: refutations(&self.all[root]) };
        let assumed = clauses.iter().map(|position| self.clauses[*position].0).collect_vec();
        Proof { induction: Some(induction), ..search.proof_of(&assumed) }
    }
}
