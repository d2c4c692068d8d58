//! The progress on one property for all sizes: its proof or counterexample, or what the methods have found instead.

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{Bug, Property, PropertyId, Reason, Unknown};
use paramcheck_rewriting_automata::direct::live::RecurrentSet;
use paramcheck_rewriting_automata::record::QueryRecord;
use paramcheck_rewriting_certificate::data::document::{AnyProof, Extension};
use paramcheck_rewriting_certificate::data::live::LivenessCertificate;
use paramcheck_rewriting_certificate::data::ranking::RankingCertificate;
use paramcheck_rewriting_certificate::generalization::Generalization;
use paramcheck_rewriting_certificate::relaxation::Relaxation;
use paramcheck_rewriting_clauses::induction::{Counterexample, Diagnosis};
use paramcheck_rewriting_clauses::{Outcome, Outcomes};
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::model::VariableId;
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use paramcheck_rewriting_ranking::Gap;
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::encoded::Violated;
use paramcheck_rewriting_search::random::swarm::Coverage;
use paramcheck_rewriting_search::subject::{Invalid, Subject};
use paramcheck_rewriting_search::sweep::{Query, Tally, Totals, Unsearched, only_on_instances};
use paramcheck_rewriting_smt as smt;
use paramcheck_rewriting_translation::counters::NoReduction;
use paramcheck_rewriting_translation::expansion::{Expansion, LiveExpansion, NoExpansion};
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_rewriting_translation::theory::NoTheory;

use crate::tuning::rounds::{ROUNDS, SMT_ROUND};
use crate::verdict::not_proved;
use crate::{Explored, Proved, Unresolved};

/// The progress on one property.
pub struct Task<'a> {
    /// The position of the property in the model.
    pub id: PropertyId,
    /// The property.
    pub property: &'a Property,
    /// Its meaning.
    pub goal: &'a Goal,
    /// The checked evidence, or the internal error; `None` while the property is open.
    pub decision: Option<Result<Decision, Bug>>,
    /// A proof without a certificate. It decides the property unless a prover finds a better one soon.
    pub(crate) held_back: Option<Exhaustive>,
    /// The latest obstacle of each kind.
    pub obstacles: Vec<Obstacle>,
    /// Whether a prover still had work to do when its last allowance ended.
    pub is_cut_short: bool,
    /// Whether one of them has certificates.
    pub(crate) has_paused_prover: bool,
    /// Whether the attempt that drops actions is one of them.
    pub(crate) is_draining: bool,
    /// Whether Z3 might have helped to decide the property, but is not installed or has failed.
    pub lacks_solver: bool,
    /// The sizes at which no instance has a counterexample.
    pub explored: Explored,
    /// The limit that has ended the search in order of size.
    pub gap: Option<Unsearched>,
    /// Further instances that have no counterexample.
    pub cleared: Vec<RewritingTree>,
    /// The random runs that have found no counterexample.
    pub random_runs: Coverage,
    /// The instances in which a prover could not exclude a violation.
    pub suspects: Vec<RewritingTree>,
    /// The levels below the granted fairness that do not suffice, each with an instance that shows it.
    pub refuted_levels: BTreeMap<Strength, RewritingTree>,
    /// Other values for some large numbers of the model, by number, with which the property is violated.
    pub violating_numbers: BTreeMap<i64, i64>,
    /// The formulas that MONA has decided.
    pub queries: Vec<QueryRecord>,
    /// The safety properties that a method needs as lemmas. The loop gives each a task, unless it has one.
    pub(crate) requested_lemmas: BTreeSet<PropertyId>,
    /// The round that [`solve`](crate::schedule::solve) has reached, from 0.
    pub round: usize,
    /// The turns so far.
    pub log: Vec<Record>,
}

/// A verdict other than *unknown*, with its evidence.
#[derive(Clone)]
pub enum Decision {
    /// The property holds up to the first runtime error.
    Proved(Box<Proof>),
    /// The property has a counterexample.
    Violated(Box<Violated>),
}

impl From<Proof> for Decision {
    fn from(proof: Proof) -> Self {
        Decision::Proved(Box::new(proof))
    }
}

impl From<Violated> for Decision {
    fn from(violated: Violated) -> Self {
        Decision::Violated(Box::new(violated))
    }
}

/// A proof for all sizes. The checker has accepted its certificate, if it has one.
#[derive(Clone)]
pub enum Proof {
    /// A proof of `fault`: the types leave no room for a runtime error.
    Types,
    /// The model has finitely many instances, and all were searched.
    Exhaustive(Exhaustive),
    /// An inductive invariant of this expansion, or else of the trivial one.
    Invariant(Box<Proved>, Option<Arc<Expansion>>),
    /// A proof about the model in which counts replace the counters.
    Counters {
        /// The invariants that contain the equations, as texts.
        equations: Vec<String>,
        /// The certificates of the obligations.
        obligations: Vec<AnyProof>,
        /// The proof for the reduced model.
        proof: Box<Proof>,
    },
    /// A proof about the model without some initial conditions.
    Relaxed(Relaxation, Box<Proof>),
    /// A proof about the model with parameters for some numbers, and with `nat` for some ranges.
    Generalized {
        /// The edits.
        generalization: Generalization,
        /// The proof that the generalized model has no runtime error.
        fault: Box<Proof>,
        /// The proof of the [obligation](Generalization::obligation) of the property.
        proof: Box<Proof>,
    },
    /// Z3 has found the property to be inductive, together with some invariants.
    Smt {
        /// The names of those in the model.
        stated: Vec<String>,
        /// The formulas of the others.
        inferred: Vec<String>,
    },
    /// A proof that assumes the invariants with these names, which Z3 has proved.
    GivenSmt(Vec<String>, Box<Proof>),
    /// A liveness proof by the recurrent sets of fair runs.
    Recurrence(RecurrenceProof),
    /// A proof of `local_deadlock`, with one such proof for each of its cases.
    Cases(Vec<RecurrenceProof>),
    /// A liveness proof by rankings.
    Ranking {
        /// The weakest fairness with a proof.
        strength: Strength,
        /// The certificate.
        certificate: RankingCertificate,
        /// The additions to the model that it is about.
        extension: Extension,
        /// The argument, as lines of text.
        argument: Vec<String>,
    },
}

impl Proof {
    /// Returns the proof about the model that remains after all transformations.
    pub fn innermost(&self) -> &Proof {
        match self {
            Proof::Counters { proof, .. }
            | Proof::Relaxed(_, proof)
            | Proof::Generalized { proof, .. }
            | Proof::GivenSmt(_, proof) => proof.innermost(),
            _ => self,
        }
    }

    /// Returns the fairness that the certificate of a liveness proof assumes.
    pub(crate) fn strength(&self) -> Option<Strength> {
        match self {
            Proof::Recurrence(RecurrenceProof { strength, .. }) | Proof::Ranking { strength, .. } => {
                Some(*strength)
            }
            Proof::Counters { proof, .. }
            | Proof::Relaxed(_, proof)
            | Proof::Generalized { proof, .. }
            | Proof::GivenSmt(_, proof) => proof.strength(),
            Proof::Types
            | Proof::Exhaustive(_)
            | Proof::Invariant(..)
            | Proof::Smt { .. }
            | Proof::Cases(_) => None,
        }
    }

    /// Returns the certificate. An exhaustive search and a proof by MONA or Z3 have none.
    pub fn certificate(&self) -> Option<AnyProof> {
        match self {
            Proof::Types => Some(AnyProof::Types),
            Proof::Exhaustive(_) | Proof::Smt { .. } | Proof::GivenSmt(..) => None,
            Proof::Counters { equations, obligations, proof } => Some(AnyProof::Counters {
                equations: equations.clone(),
                obligations: obligations.clone(),
                proof: proof.certificate()?.into(),
            }),
            Proof::Relaxed(without, proof) => {
                // The relaxed model may have a trivial expansion, which the proof is not about.
                let proof = match proof.certificate()? {
                    bare @ AnyProof::Liveness(_) => {
                        AnyProof::Expansion { is_coarse: false, proof: bare.into() }
                    }
                    other => other,
                };
                Some(AnyProof::Relaxed { without: *without, proof: proof.into() })
            }
            Proof::Generalized { generalization, fault, proof } => Some(AnyProof::Generalized {
                generalization: generalization.clone(),
                fault: fault.certificate()?.into(),
                proof: proof.certificate()?.into(),
            }),
            Proof::Invariant(proved, expansion) => {
                let proof = match &proved.clauses {
                    Some(clauses) => {
                        clauses.extension.around(AnyProof::Clauses(clauses.certificate.clone().into()))
                    }
                    None => AnyProof::Sets(proved.certificate.clone()?.into()),
                };
                let proof = match expansion {
                    Some(expansion) => {
                        AnyProof::Expansion { is_coarse: expansion.is_coarse, proof: proof.into() }
                    }
                    None => proof,
                };
                let lemmas = proved.lemmas.clone();
                Some(if lemmas.is_empty() {
                    proof
                } else {
                    AnyProof::Assuming { lemmas, proof: proof.into() }
                })
            }
            Proof::Recurrence(RecurrenceProof { certificate, expansion, .. }) => {
                let proof = AnyProof::Liveness(certificate.clone());
                let is_coarse = expansion.as_ref().is_some_and(|expansion| expansion.is_coarse);
                Some(if is_coarse { AnyProof::Expansion { is_coarse, proof: proof.into() } } else { proof })
            }
            Proof::Cases(cases) => {
                let mut proofs = Vec::new();
                for RecurrenceProof { certificate, expansion, .. } in cases {
                    let proof = AnyProof::Liveness(certificate.clone());
                    proofs.push(match expansion {
                        Some(it) => AnyProof::Expansion { is_coarse: it.is_coarse, proof: proof.into() },
                        None => proof,
                    });
                }
                Some(AnyProof::Cases { proofs })
            }
            Proof::Ranking { certificate, extension, .. } => {
                Some(extension.around(AnyProof::Ranking(certificate.clone())))
            }
        }
    }
}

/// A proof by visiting all reachable states of all instances in question.
#[derive(Clone)]
pub struct Exhaustive {
    /// The number of states.
    pub tally: Tally,
    /// For a temporal property, the weakest assumption that suffices.
    pub assumption: Option<Fairness>,
    /// Whether the search also shows that no runtime error is reachable.
    pub excludes_faults: bool,
}

impl Exhaustive {
    /// Returns the proof of a query that is still open after a pass with these `totals`.
    pub fn new(query: &Query<'_>, totals: &Totals) -> Self {
        assert!(query.is_open(), "the pass has searched every instance");
        let excludes_faults = !totals.has_fault && !query.tally.is_incomplete;
        Exhaustive { tally: query.tally, assumption: query.assumptions.first().cloned(), excludes_faults }
    }
}

/// A liveness proof by the recurrent sets of fair runs.
#[derive(Clone)]
pub struct RecurrenceProof {
    /// The weakest fairness with a proof.
    pub strength: Strength,
    /// That fairness, in terms of the system of the proof.
    pub fairness: Fairness,
    /// The certificate.
    pub certificate: Box<LivenessCertificate>,
    /// The system of the proof, unless it is the trivial expansion.
    pub expansion: Option<Arc<LiveExpansion>>,
}

/// The reason why a method has found no proof.
#[derive(Clone)]
pub enum Obstacle {
    /// The model has no expansion.
    NoExpansion(NoExpansion),
    /// The model or the property has no theory.
    NoTheory(NoTheory),
    /// Sets of states of this expansion, or else of the trivial one, do not imply the property.
    Sets(Box<Unresolved>, Option<Arc<Expansion>>),
    /// The clause engine's results on [`Problem::translated`](crate::views::Problem::translated), and the position of
    /// the property among them.
    Clauses(Rc<Outcomes>, usize),
    /// No invariant of this expansion, or else of the trivial one, excludes a recurrent set of fair runs. That set is
    /// missing if there are too many kinds of infinite runs.
    RecurrentSet(Option<Box<RecurrentSet>>, Option<Arc<LiveExpansion>>),
    /// Recurrent sets have not proved the case of `local_deadlock` that has this text.
    OpenCase(String),
    /// Replacing the counters by counts has not led to a proof.
    Counters(CounterGap),
    /// Z3 has not proved the property.
    Smt(SmtGap),
    /// No ranking can be stated, for this reason.
    NoMonitor(String),
    /// The liveness lemma of this name has no proof.
    OpenLemma(String),
    /// A part of the argument for this monitor is missing.
    Ranking(Box<Monitor>, Box<Gap>),
}

/// The reason why there is no proof by Z3.
#[derive(Clone)]
pub enum SmtGap {
    /// The program is not installed.
    NotInstalled,
    /// No other program can be started, as in a browser.
    NoHost,
    /// The model or the property cannot be exported.
    NoExport(smt::NoExport),
    /// The program has misbehaved. The text is a predicate.
    Failed(String),
    /// The property with this name has an open obligation.
    Open(String, Box<smt::Gap>),
}

/// The missing part of a proof about [`Problem::reduced`](crate::views::Problem::reduced).
#[derive(Clone)]
pub enum CounterGap {
    /// No equation is known for this variable of a type `0..#C`.
    NoEquation(VariableId),
    /// The translation declines.
    NoReduction(NoReduction),
    /// The obligation at this position is violated in this instance.
    Refuted(usize, RewritingTree),
    /// The obligation at this position is open, for these reasons.
    Obligation(usize, Vec<Obstacle>),
    /// The property is open in the reduced model, for these reasons.
    Property(Vec<Obstacle>),
}

/// One turn of a method, or one attempt within it.
#[derive(Clone, Debug)]
pub struct Record {
    /// The name of the method, as in `sets` or `clauses/induction`.
    pub method: String,
    /// The work, in the unit of all methods.
    pub work: u64,
    /// The outcome, in a few words.
    pub outcome: String,
    /// The time, if this is a whole turn.
    pub time: Option<Duration>,
}

impl<'a> Task<'a> {
    pub(crate) fn new(subject: Subject<'a>, id: PropertyId) -> Self {
        Task {
            id,
            property: &subject.properties[id.index()],
            goal: &subject.goals[id.index()],
            decision: None,
            held_back: None,
            obstacles: Vec::new(),
            is_cut_short: false,
            has_paused_prover: false,
            is_draining: false,
            lacks_solver: false,
            explored: Explored::default(),
            gap: None,
            cleared: Vec::new(),
            random_runs: Coverage::default(),
            suspects: Vec::new(),
            refuted_levels: BTreeMap::new(),
            violating_numbers: BTreeMap::new(),
            queries: Vec::new(),
            requested_lemmas: BTreeSet::new(),
            round: 0,
            log: Vec::new(),
        }
    }

    /// Returns the states that violate the property, which must be a safety property.
    pub(crate) fn violation(&self) -> &'a Violation {
        let Goal::Safety(violation) = self.goal else { unreachable!("the method is for safety properties") };
        violation
    }

    /// Returns the property, which must be a liveness property.
    pub(crate) fn live_goal(&self) -> LiveGoal<'a> {
        let goal = if let Goal::Temporal(temporal) = self.goal { temporal.goal() } else { None };
        goal.expect("the method is for liveness properties")
    }

    /// Whether a proof without a certificate is welcome. The searches have had time for an easy counterexample by then.
    pub(crate) fn is_last_resort_due(&self, round: usize) -> bool {
        round + 1 >= ROUNDS || round >= SMT_ROUND && !self.has_paused_prover
    }

    /// Whether the property has a proof.
    pub fn is_proved(&self) -> bool {
        matches!(self.decision, Some(Ok(Decision::Proved(_))))
    }

    /// Returns the proof, if it is an inductive invariant.
    pub fn invariant(&self) -> Option<&Proved> {
        let Some(Ok(Decision::Proved(proof))) = &self.decision else { return None };
        if let Proof::Invariant(proved, _) = &**proof { Some(proved) } else { None }
    }

    /// Returns the failure of the sets of states on the trivial expansion, if the property is still open.
    pub fn unresolved(&self) -> Option<&Unresolved> {
        self.obstacles.iter().find_map(|obstacle| match obstacle {
            Obstacle::Sets(unresolved, None) if self.decision.is_none() => Some(&**unresolved),
            _ => None,
        })
    }

    /// Returns the counterexample to induction that the clause engine has found, if the property is still open.
    pub fn counterexample_to_induction(&self) -> Option<&Counterexample> {
        if self.decision.is_some() {
            return None;
        }
        for obstacle in &self.obstacles {
            if let Obstacle::Clauses(outcomes, position) = obstacle
                && let Outcome::Unknown(_, Some(Diagnosis::NotInductive(found))) =
                    &outcomes.outcomes[*position]
            {
                return Some(found);
            }
        }
        None
    }

    /// Returns the reason why Z3 has not proved the property, if it has had its turn and the property is still open.
    pub fn smt_gap(&self) -> Option<&SmtGap> {
        if self.decision.is_some() {
            return None;
        }
        self.obstacles
            .iter()
            .find_map(|obstacle| if let Obstacle::Smt(gap) = obstacle { Some(gap) } else { None })
    }

    /// Whether the property is open, and some method has found a counterexample to induction.
    pub fn is_diagnosed(&self) -> bool {
        self.counterexample_to_induction().is_some()
            || matches!(self.smt_gap(), Some(SmtGap::Open(_, gap)) if gap.counterexample.is_some())
    }

    /// Records an obstacle, in place of an earlier one of its kind.
    pub(crate) fn note(&mut self, obstacle: Obstacle) {
        let kind = std::mem::discriminant(&obstacle);
        match self.obstacles.iter_mut().find(|known| std::mem::discriminant(*known) == kind) {
            Some(known) => *known = obstacle,
            None => self.obstacles.push(obstacle),
        }
    }

    /// Whether the instance of `tree` is known to have no counterexample.
    pub fn is_cleared(&self, tree: &RewritingTree) -> bool {
        tree.size() <= self.explored.up_to_size || self.cleared.contains(tree)
    }

    /// Returns the reason why the property is undecided after a run under `budget`.
    pub fn why(&self, budget: &Budget) -> Unknown {
        if matches!(self.goal, Goal::Temporal(Temporal::Ltl(_))) {
            return only_on_instances();
        } else if let Err(stop) = budget.check() {
            return stop.into();
        }

        let has_lacked_work = self.gap.as_ref().is_some_and(|gap| gap.why.reason == Reason::WorkLimit);
        if self.is_cut_short || has_lacked_work && self.explored.up_to_size == 0 {
            return Unknown::new(
                Reason::WorkLimit,
                "not proved within the default work limit (--time-limit raises it)",
            );
        }

        for obstacle in &self.obstacles {
            if let Obstacle::Sets(unresolved, expansion) = obstacle
                && (expansion.is_none()
                    || matches!(unresolved.why.reason, Reason::TimeLimit | Reason::MemoryLimit))
            {
                return unresolved.why.clone();
            }
        }

        // If not even the smallest instances were searched, their limit is what the user needs to know.
        match &self.gap {
            Some(_) if has_lacked_work => not_proved(),
            Some(gap)
                if self.explored.up_to_size == 0
                    || !matches!(gap.why.reason, Reason::StateLimit | Reason::Unsupported) =>
            {
                gap.why.clone()
            }
            _ => not_proved(),
        }
    }
}

/// The result of a method's turn on one property.
pub(crate) type Attempt = Result<Decision, Ending>;

/// The end of a turn without a decision.
#[derive(Clone)]
pub(crate) enum Ending {
    /// The method has nothing to work on yet.
    Postponed,
    /// The method waits for another, as for the proof of a lemma.
    Waiting,
    /// The allowance has ended. The method can go on in its next turn.
    Paused,
    /// The method has interrupted its turn, because the user should see its diagnosis. It is called again at once.
    Diagnosed,
    /// The method has nothing left to try.
    Exhausted,
    /// The method does not apply. The obstacle says why, if that is of interest.
    Declined(Option<Obstacle>),
    /// Evidence has failed its recheck.
    Bug(Bug),
    /// The model cannot be checked at all.
    Invalid(Invalid),
}

impl Ending {
    /// Ranks the ends of a turn by how much remains to be tried.
    pub(crate) fn prospect(&self) -> u8 {
        match self {
            Ending::Bug(_) | Ending::Invalid(_) | Ending::Declined(None) => 0,
            Ending::Declined(Some(_)) => 1,
            Ending::Exhausted => 2,
            Ending::Postponed => 3,
            Ending::Waiting => 4,
            Ending::Paused | Ending::Diagnosed => 5,
        }
    }
}

/// Declines unless `condition` holds.
pub(crate) fn require(condition: bool) -> Result<(), Ending> {
    if condition { Ok(()) } else { Err(Ending::Declined(None)) }
}

impl From<Stop> for Ending {
    fn from(_: Stop) -> Self {
        Ending::Paused
    }
}

impl From<Bug> for Ending {
    fn from(bug: Bug) -> Self {
        Ending::Bug(bug)
    }
}

impl From<Invalid> for Ending {
    fn from(invalid: Invalid) -> Self {
        Ending::Invalid(invalid)
    }
}

impl From<NoExpansion> for Ending {
    fn from(reason: NoExpansion) -> Self {
        match reason {
            NoExpansion::Stopped(stop) => stop.into(),
            _ => Ending::Declined(Some(Obstacle::NoExpansion(reason))),
        }
    }
}

impl From<NoTheory> for Ending {
    fn from(reason: NoTheory) -> Self {
        match reason {
            NoTheory::Stopped(stop) => stop.into(),
            _ => Ending::Declined(Some(Obstacle::NoTheory(reason))),
        }
    }
}
