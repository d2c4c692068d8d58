//! Runs the clause engine on a protocol, and checks its proofs.
//!
//! The direct engine decides the engine's claims about initial states. Its certificates become a part of the
//! certificate of the proof, which the crate `certificate` checks before the proof is reported.

mod induction;

use itertools::Itertools;
use paramcheck_interface::Bug;
use paramcheck_rewriting_certificate::check::clauses::Invariant;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_certificate::data::clauses::{self as data, ClauseCertificate, NOT};
use paramcheck_rewriting_clauses::print::Printer;
use paramcheck_rewriting_clauses::{Depth, DirectEngine, Outcome, Outcomes, Property, Start};
use paramcheck_rewriting_logic::cube::{Cube, position};
use paramcheck_rewriting_logic::formula::{Atom, NONE, Values};
use paramcheck_rewriting_logic::proof::{Cases, Proof, Provenance, Split};
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_logic::theory::{Range, Theory};
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Phase, Stop};
use rustc_hash::FxHashMap;

use crate::recheck::accepted;
use crate::{Decider, InvariantChoice, Proved, Status, Tuning};

/// The work limit of the direct engine for one cube, in budget checks.
const MAX_WORK: u64 = 5_000;

/// The direct engine on the skeleton of a theory.
struct Starts<'a> {
    skeleton: &'a Skeleton,
    decider: Decider<'a>,
    budget: &'a Budget,
    certificates: FxHashMap<Cube, Certificate>,
    /// The first result of the direct engine that has failed its recheck.
    bug: Option<Bug>,
}

impl DirectEngine for Starts<'_> {
    fn decide(&mut self, theory: &Theory, cube: &Cube) -> Result<Start, Stop> {
        if self.certificates.contains_key(cube) {
            return Ok(Start::Impossible);
        }
        let invariants = InvariantChoice { clauses: false, ..Default::default() };
        let budget = self.budget.with_work(MAX_WORK);
        let tuning = Tuning { invariants, max_states: 1_000, budget, ..Tuning::default() };
        let verdict = self.decider.decide_derived(&self.skeleton.error(theory, cube), &tuning);
        self.budget.check()?;
        Ok(match verdict.map(|verdict| verdict.status) {
            Ok(Status::Proved(Proved { certificate: Some(certificate), .. })) => {
                self.certificates.insert(cube.clone(), certificate);
                Start::Impossible
            }
            Ok(Status::Violated(reached)) => Start::Possible(reached.tree),
            Ok(_) => Start::Unknown,
            Err(bug) => {
                self.bug.get_or_insert(bug);
                Start::Unknown
            }
        })
    }
}

/// A property, with what its certificate says about it.
pub struct Claim<'a> {
    /// The property.
    pub property: Property<'a>,
    /// Its name.
    pub name: &'a str,
}

/// The results of the engine.
pub struct Searched {
    /// The results. A proof counts only if it has a certificate.
    pub outcomes: Outcomes,
    /// For each wanted property that is proved, the accepted certificate, or the limit that stopped the checker.
    pub certificates: Vec<Option<Result<ClauseCertificate, Stop>>>,
}

/// Runs the engine, and checks its proofs of the wanted properties. Their certificates share all clauses, so that these
/// are checked once.
///
/// # Errors
/// A certificate is rejected.
pub fn search(
    translation: &Translation<'_>,
    claims: &[Claim<'_>],
    depth: Depth,
    budget: &Budget,
) -> Result<Searched, Bug> {
    let skeleton = Skeleton::new(&translation.theory);
    let certificates = FxHashMap::default();
    let mut starts = Starts {
        skeleton: &skeleton,
        decider: Decider::new(&skeleton.system),
        budget,
        certificates,
        bug: None,
    };
    let properties = claims.iter().map(|claim| claim.property.clone()).collect_vec();
    let outcomes = paramcheck_rewriting_clauses::prove(translation, &properties, &mut starts, depth, budget);
    starts.bug.map_or(Ok(()), Err)?;
    let proofs = claims.iter().zip(&outcomes.outcomes).map(|(claim, outcome)| match outcome {
        Outcome::Proved(proof) if claim.property.is_wanted => Some((claim, proof)),
        _ => None,
    });
    let all = |part: fn(&Proof) -> &Vec<Cube>| {
        proofs.clone().flatten().flat_map(|(_, proof)| part(proof)).unique().cloned().collect()
    };
    let splits = proofs.clone().flatten().flat_map(|(_, proof)| proof.splits.clone()).collect();
    let union = Proof {
        clauses: all(|proof| &proof.clauses),
        starts: all(|proof| &proof.starts),
        splits,
        induction: None,
    };
    let shared = write(&outcomes.theory, &union, &starts.certificates);
    // The proofs of a search that has reached a limit still get a short time for their check.
    let budget = match budget.check() {
        Ok(()) | Err(Stop::Work) => budget.with_work(u64::MAX),
        Err(_) => budget.for_evidence(),
    };
    budget.progress.enter(Phase::Certifying);
    let invariant =
        proofs.clone().flatten().next().map(|_| Invariant::check(&translation.theory, &shared, &budget));
    let certify =
        |((Claim { property, name }, proof), invariant): ((&Claim<'_>, &Proof), &Result<Invariant, _>)| {
            let splits = proof.splits.iter().map(|split| write_split(&outcomes.theory, split)).collect();
            let certificate = ClauseCertificate {
                error: (*name).to_owned(),
                splits,
                induction: induction::write(&outcomes.theory, proof, &union.clauses),
                ..shared.clone()
            };
            let checked = invariant
                .as_ref()
                .map_err(Clone::clone)
                .and_then(|it| it.excludes(name, &property.goal, &certificate, &budget));
            Ok(accepted(name, checked)?.map(|()| certificate))
        };
    let certificates = proofs
        .map(|proof| proof.zip(invariant.as_ref()).map(certify).transpose())
        .collect::<Result<_, Bug>>()?;
    Ok(Searched { outcomes, certificates })
}

/// The model's own invariants that a proof uses.
#[derive(Clone, Debug)]
pub struct StatedLemmas {
    /// Their names. There is at least one.
    pub names: Vec<String>,
    /// Whether the proof needs no inferred clause, except about the topology.
    pub are_inductive: bool,
}

pub fn stated_lemmas(printer: Printer<'_>, proof: &Proof, claims: &[Claim<'_>]) -> Option<StatedLemmas> {
    let names = proof.lemmas().iter().filter_map(|lemma| match lemma.provenance {
        Provenance::Property(position) => Some(claims[position].name.to_owned()),
        Provenance::Clause(_) => None,
    });
    let mut names = names.collect_vec();
    let are_inductive =
        names.len() == proof.lemmas().len() && !proof.clauses.iter().any(|cube| printer.has_variable(cube));
    names.dedup();
    (!names.is_empty()).then_some(StatedLemmas { names, are_inductive })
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
    let start = |cube| data::Start { cube: write_cube(theory, cube), certificate: starts[cube].clone() };
    ClauseCertificate {
        error: String::new(),
        witnesses: witnesses.collect(),
        clauses: proof.clauses.iter().map(|cube| write_cube(theory, cube)).collect(),
        start: proof.starts.iter().map(start).collect(),
        splits: Vec::new(),
        induction: None,
    }
}
