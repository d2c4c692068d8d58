//! Runs the clause engine on a protocol, and checks its proofs.
//!
//! The direct engine decides the engine's claims about initial states, and its abstractions. Its certificates become
//! a part of the certificate of the proof, which the crate `certificate` checks before the proof is reported.

mod induction;

use std::cell::RefCell;
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_interface::Bug;
use paramcheck_rewriting_architecture::{Table, tested_relations};
use paramcheck_rewriting_automata::outcome::{self, NoExplorer};
use paramcheck_rewriting_certificate::check::clauses::Invariant;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_certificate::data::clauses::{self as data, ClauseCertificate, NOT};
use paramcheck_rewriting_clauses::induction::Impasse;
use paramcheck_rewriting_clauses::print::Printer;
use paramcheck_rewriting_clauses::{Depth, DirectEngine, Options, Outcome, Outcomes, Prover, Start};
use paramcheck_rewriting_logic::cube::{Cube, position};
use paramcheck_rewriting_logic::formula::{Atom, NONE, Values};
use paramcheck_rewriting_logic::links::Abstraction;
use paramcheck_rewriting_logic::proof::{Cases, Proof, Provenance, Split};
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_logic::theory::{Range, Theory};
use paramcheck_rewriting_protocol::model::BUILT_IN_LEMMA;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_translation::theory::Translation;
use rustc_hash::FxHashMap;

use crate::InvariantChoice;
use crate::explorer::Explorer;
use crate::verdict::StatedLemmas;
use crate::verdict::accepted;
use crate::views::system::decider::Decider;
use crate::views::theory::Claim;

/// The work limit of the direct engine for one cube, in budget checks.
const MAX_WORK: u64 = 5_000;

/// The work limit of a search that is not a method of its own.
pub(crate) const SEARCH_WORK: u64 = 30_000;

/// The direct engine on the skeleton of a theory.
struct Starts<'a> {
    protocol: &'a Protocol,
    skeleton: &'a Skeleton,
    decider: Decider<'a>,
    decided: Rc<RefCell<Decided>>,
}

/// The results of [`Starts`]. Most are about candidates that no proof needs, so a certificate is checked only with
/// its proof.
#[derive(Default)]
struct Decided {
    certificates: FxHashMap<Cube, Certificate>,
    /// The abstractions that have been tried, each with the position of its certificate in `refutations`.
    abstractions: FxHashMap<ErrorFormula, Option<usize>>,
    refutations: Vec<Certificate>,
}

impl DirectEngine for Starts<'_> {
    fn table(&mut self, theory: &Theory, budget: &Budget) -> Result<Vec<Cube>, Stop> {
        let table = Table::new(self.protocol, &tested_relations(self.protocol, []), budget)?;
        Ok(table.universal_facts().filter_map(|fact| fact.premises(self.protocol, theory)).collect())
    }

    fn decide(&mut self, theory: &Theory, cube: &Cube, budget: &Budget) -> Result<Start, Stop> {
        let mut decided = self.decided.borrow_mut();
        if decided.certificates.contains_key(cube) {
            return Ok(Start::Impossible);
        }

        let error = &self.skeleton.error(theory, cube);
        let start = budget.bounded(MAX_WORK, |budget| {
            let Ok(engine) = self.decider.engine(budget) else { return Start::Unknown };
            let invariants = InvariantChoice { clauses: false, ..Default::default() };
            let mut explorer = Explorer::new(&self.skeleton.system, error, 1, budget);
            let outcome = engine.decide(error, &invariants, &mut explorer, budget);

            if let Some(reached) = explorer.reached {
                return Start::Possible(reached.tree);
            }
            let outcome::Outcome::Proved { evidence, .. } = outcome else { return Start::Unknown };
            decided.certificates.insert(cube.clone(), *evidence);
            Start::Impossible
        });
        budget.check()?;
        Ok(start)
    }

    fn refute(&mut self, theory: &Theory, abstraction: &Abstraction, budget: &Budget) -> Option<usize> {
        let Decided { abstractions, refutations, .. } = &mut *self.decided.borrow_mut();
        let engine = self.decider.engine(budget).ok()?;
        let error = self.skeleton.satisfiable(theory, abstraction);

        *abstractions.entry(error.formula.clone()).or_insert_with(|| {
            // The skeleton has no behavior, so no invariant can help.
            let decided = engine.decide(&error, &InvariantChoice::only([]), &mut NoExplorer, budget);
            let outcome::Outcome::Proved { evidence, .. } = decided else { return None };
            refutations.push(*evidence);
            Some(refutations.len() - 1)
        })
    }
}

/// The results of the engine.
pub struct Searched {
    /// The results. A proof counts only if it has a certificate.
    pub outcomes: Outcomes,
    /// For each wanted property that is proved, the accepted certificate, or the limit that stopped the checker.
    pub certificates: Vec<Option<Result<ClauseCertificate, Stop>>>,
}

/// The clause engine with the checker of its proofs. It works in turns, and keeps its state between them.
pub struct ClauseProver<'a> {
    translation: &'a Translation<'a>,
    claims: Vec<Claim<'a>>,
    prover: Prover<'a>,
    starts: Rc<RefCell<Decided>>,
    /// The clauses of a stored proof, with their start cubes. Every certificate begins with them.
    assumed: Proof,
    is_wanted: Vec<bool>,
    certificates: Vec<Option<Result<ClauseCertificate, Stop>>>,
}

impl<'a> ClauseProver<'a> {
    /// Creates a prover. `skeleton` must be that of the translation's theory.
    pub fn new(
        translation: &'a Translation<'a>,
        skeleton: &'a Skeleton,
        claims: &[Claim<'a>],
        options: Options,
    ) -> Self {
        let starts = Rc::default();
        let engine = Starts {
            protocol: translation.protocol,
            skeleton,
            decider: Decider::new(&skeleton.system),
            decided: Rc::clone(&starts),
        };
        let properties = claims.iter().map(|claim| (claim.name, claim.property.clone())).collect();
        ClauseProver {
            translation,
            claims: claims.to_vec(),
            prover: Prover::new(translation, properties, Box::new(engine), options),
            starts,
            assumed: Proof::default(),
            is_wanted: claims.iter().map(|claim| claim.property.is_wanted).collect(),
            certificates: vec![None; claims.len()],
        }
    }

    /// Builds on clauses that the checker has accepted, as described for [`Prover::assume`]. `starts` has the
    /// certificates of their start cubes.
    pub(crate) fn assume(&mut self, theory: Theory, clauses: Proof, starts: &[data::StartCube]) {
        self.prover.assume(theory, &clauses.clauses);
        for (cube, start) in clauses.starts.iter().zip(starts) {
            self.starts.borrow_mut().certificates.insert(cube.clone(), start.certificate.clone());
        }
        self.assumed = clauses;
    }

    /// See [`Prover::impasse`].
    pub(crate) fn impasse(&self, position: usize) -> Option<Impasse> {
        self.prover.impasse(position)
    }

    /// Notes that another method has decided the claim at `position`. If it `holds`, it can still serve as a lemma.
    pub fn withdraw(&mut self, position: usize, holds: bool) {
        self.is_wanted[position] = false;
        self.prover.withdraw(position, holds);
    }

    /// Lets the claim at `position` be proved as before, but without a certificate of its own.
    pub(crate) fn waive_certificate(&mut self, position: usize) {
        self.is_wanted[position] = false;
    }

    /// Whether another turn would change nothing.
    pub fn is_exhausted(&self) -> bool {
        self.prover.is_exhausted()
    }

    /// Takes a turn, as described for [`Prover::advance`]. Returns the results of all turns.
    ///
    /// # Errors
    /// A certificate is rejected.
    pub fn advance(&mut self, budget: &Budget) -> Result<Searched, Bug> {
        // The caller learns from the budget that it is exhausted.
        let _ = self.prover.advance(budget);
        self.results(budget)
    }

    /// See [`Prover::has_news`].
    pub(crate) fn has_news(&self) -> bool {
        self.prover.has_news()
    }

    /// Like [`ClauseProver::advance`], but there are no certificates until all wanted claims are proved. So these share all
    /// clauses, however many turns they take.
    pub(crate) fn advance_jointly(&mut self, budget: &Budget) -> Result<Searched, Bug> {
        let _ = self.prover.advance(budget);
        let outcomes = self.prover.outcomes();

        let mut claims = outcomes.outcomes.iter().zip(&self.is_wanted);
        if claims.any(|(outcome, is_wanted)| *is_wanted && !matches!(outcome, Outcome::Proved(_))) {
            return Ok(Searched { outcomes, certificates: vec![None; self.claims.len()] });
        }
        self.results(budget)
    }

    /// Returns the results, with a diagnosis of each open claim that is wanted. The work limit of `budget` is ignored.
    ///
    /// # Errors
    /// A certificate is rejected.
    pub fn diagnose(&mut self, budget: &Budget) -> Result<Searched, Bug> {
        // Another limit only leaves the results without a diagnosis.
        let _ = self.prover.diagnose(budget);
        self.results(budget)
    }

    /// Returns the results after [`Prover::preview`].
    pub(crate) fn preview(&mut self, budget: &Budget) -> Result<Searched, Bug> {
        self.prover.preview(budget);
        self.results(budget)
    }

    /// Returns the results after [`Prover::fill_table`] has had its share of the work.
    pub(crate) fn fill_table(&mut self, budget: &Budget) -> Result<Searched, Bug> {
        self.prover.fill_table(false, budget);
        self.results(budget)
    }

    fn results(&mut self, budget: &Budget) -> Result<Searched, Bug> {
        let outcomes = self.prover.outcomes();
        let mut unchecked = Vec::new();
        for (position, outcome) in outcomes.outcomes.iter().enumerate() {
            if let Outcome::Proved(proof) = outcome
                && self.is_wanted[position]
                && self.certificates[position].is_none()
            {
                unchecked.push((position, proof));
            }
        }

        if !unchecked.is_empty() {
            self.certify(&outcomes.theory, &unchecked, budget)?;
        }
        Ok(Searched { outcomes, certificates: self.certificates.clone() })
    }

    /// Writes and checks the certificates for the claims at some positions.
    fn certify(&mut self, theory: &Theory, proofs: &[(usize, &Proof)], budget: &Budget) -> Result<(), Bug> {
        // The proofs of a search that has reached a limit still get a short time for their check.
        let budget = match budget.check() {
            Ok(()) | Err(Stop::Work) => budget.with_work(u64::MAX),
            Err(_) => budget.for_evidence(),
        };
        budget.progress.enter(Phase::Certifying);

        // The certificates share all clauses, so that these are checked once.
        let all = [&self.assumed].into_iter().chain(proofs.iter().map(|(_, proof)| *proof));
        let union = Proof {
            clauses: all.clone().flat_map(|proof| &proof.clauses).unique().cloned().collect(),
            starts: all.flat_map(|proof| &proof.starts).unique().cloned().collect(),
            splits: proofs.iter().flat_map(|(_, proof)| &proof.splits).cloned().collect(),
            induction: None,
        };
        let shared = write(theory, &union, &self.starts.borrow().certificates);
        let mut invariant = Invariant::check(&self.translation.theory, &shared, &budget);

        // Each certificate adds the argument that its error is excluded.
        for &(position, proof) in proofs {
            let Claim { property, name } = &self.claims[position];
            let certificate = ClauseCertificate {
                error: (*name).to_owned(),
                splits: proof.splits.iter().map(|split| write_split(theory, split)).collect(),
                induction: induction::write(theory, proof, &union.clauses, &self.starts.borrow().refutations),
                ..shared.clone()
            };
            let checked = match &mut invariant {
                Ok(invariant) => invariant.excludes(name, &property.goal, &certificate, &budget),
                Err(rejection) => Err(rejection.clone()),
            };
            self.certificates[position] = Some(accepted(name, checked)?.map(|()| certificate));
        }
        Ok(())
    }
}

/// Gives a new [`ClauseProver`] one turn of limited length. The certificates share all clauses.
///
/// # Errors
/// A certificate is rejected.
pub fn search(
    translation: &Translation<'_>,
    claims: &[Claim<'_>],
    depth: Depth,
    budget: &Budget,
) -> Result<Searched, Bug> {
    search_with(translation, claims, Options { depth, ..Options::default() }, budget)
}

/// Like [`search`], with any options.
pub(crate) fn search_with(
    translation: &Translation<'_>,
    claims: &[Claim<'_>],
    options: Options,
    budget: &Budget,
) -> Result<Searched, Bug> {
    let skeleton = Skeleton::new(&translation.theory);
    let mut prover = ClauseProver::new(translation, &skeleton, claims, options);
    budget.bounded(SEARCH_WORK, |budget| prover.advance(budget))
}

/// Returns the names of the `claims` whose cases are all among the lemmas of `proof`. Any other claim may be false.
pub(crate) fn proved_claims(proof: &Proof, claims: &[Claim<'_>]) -> Vec<String> {
    let mut names = Vec::new();
    for (position, claim) in claims.iter().enumerate() {
        let used =
            proof.lemmas().iter().filter(|lemma| lemma.provenance == Provenance::Property(position)).count();
        if used > 0 && used == claim.property.goal.cases().len() {
            names.push(claim.name.to_owned());
        }
    }
    names
}

pub(crate) fn stated_lemmas(
    printer: Printer<'_>,
    proof: &Proof,
    claims: &[Claim<'_>],
    proved: &[String],
) -> Option<StatedLemmas> {
    let names = proof.lemmas().iter().filter_map(|lemma| match lemma.provenance {
        Provenance::Property(position) => Some(claims[position].name.to_owned()),
        Provenance::Clause(_) | Provenance::LeastMember(_) | Provenance::NoMember => None,
    });
    let mut names = names.collect_vec();
    let are_inductive =
        names.len() == proof.lemmas().len() && !proof.clauses.iter().any(|cube| printer.has_variable(cube));
    names.retain(|name| name != BUILT_IN_LEMMA);

    let names = names.into_iter().unique().collect_vec();
    let partial = names.iter().filter(|name| !proved.contains(name)).cloned().collect();
    (!names.is_empty()).then_some(StatedLemmas { names, partial, are_inductive })
}

fn write_atom(theory: &Theory, atom: &Atom) -> String {
    format!(
        "{}({})",
        theory.fields[atom.field].name,
        atom.arguments.iter().map(|name| position(*name)).format(", ")
    )
}

fn write_literal(theory: &Theory, atom: &Atom, values: &Values) -> Vec<String> {
    let words = match &theory.fields[atom.field].range {
        Range::Finite(names) => names
            .iter()
            .enumerate()
            .filter(|(bit, _)| values.bits() >> bit & 1 == 1)
            .map(|(_, name)| name.clone())
            .collect_vec(),
        Range::Reference { .. } => {
            let words = [values.is_complement.then_some(NOT), (values.mask == NONE).then_some("none")];
            words
                .into_iter()
                .flatten()
                .map(str::to_owned)
                .chain(values.names.iter().map(|name| format!("#{}", position(*name))))
                .collect()
        }
    };
    [write_atom(theory, atom)].into_iter().chain(words).collect()
}

fn write_cube(theory: &Theory, cube: &Cube) -> data::Cube {
    let literals = cube.literals.iter().map(|(atom, values)| write_literal(theory, atom, values));
    data::Cube {
        elements: cube.sorts.iter().map(|sort| theory.sorts[*sort].name.clone()).collect(),
        literals: literals.collect(),
    }
}

fn write_split(theory: &Theory, Split { cube, by }: &Split) -> data::Split {
    let by = match by {
        Cases::Disabled(step, names) => data::Cases::Disabled {
            step: step.index(),
            arguments: names.iter().copied().map(position).collect(),
        },
        Cases::Values(atom) => data::Cases::Values(write_atom(theory, atom)),
    };
    data::Split { cube: write_cube(theory, cube), by }
}

/// Writes the part of a certificate that does not depend on the property.
fn write(theory: &Theory, proof: &Proof, starts: &FxHashMap<Cube, Certificate>) -> ClauseCertificate {
    let cubes = proof.clauses.iter().chain(&proof.starts).chain(proof.splits.iter().map(|split| &split.cube));
    let fields = cubes.flat_map(|cube| &cube.literals).map(|(atom, _)| atom.field).sorted().dedup();
    let witnesses = fields.map(|field| &theory.fields[field]).filter_map(|field| {
        let anchors = field.arguments.iter().flatten().map(|sort| theory.sorts[*sort].name.clone()).collect();
        Some(data::Witness {
            name: field.name.clone(),
            anchors,
            cubes: field.witness()?.iter().map(|cube| write_cube(theory, cube)).collect(),
        })
    });
    let start = |cube| data::StartCube { cube: write_cube(theory, cube), certificate: starts[cube].clone() };
    ClauseCertificate {
        error: String::new(),
        witnesses: witnesses.collect(),
        clauses: proof.clauses.iter().map(|cube| write_cube(theory, cube)).collect(),
        start: proof.starts.iter().map(start).collect(),
        splits: Vec::new(),
        induction: None,
    }
}
