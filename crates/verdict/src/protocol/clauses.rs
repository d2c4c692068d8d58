//! Runs the clause engine on a protocol, and checks its proofs.
//!
//! The tree engine decides the engine's claims about initial states. Its certificates become a part of the
//! certificate of the proof, which the crate `certificate` checks before the proof is reported.

use itertools::Itertools;
use paramcheck_certificate::check::{self, FORMAT};
use paramcheck_certificate::data::clauses::{self as data, ClauseCertificate, KIND, NOT};
use paramcheck_certificate::data::{Certificate, VERSION};
use paramcheck_clauses::{Outcomes, Property, Start, TreeEngine};
use paramcheck_logic::cube::{Cube, position};
use paramcheck_logic::formula::{Atom, NONE};
use paramcheck_logic::proof::{Cases, Proof};
use paramcheck_logic::skeleton::Skeleton;
use paramcheck_logic::theory::{Range, Theory};
use paramcheck_protocol::theory::Translation;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};
use rustc_hash::FxHashMap;

use crate::{Decider, Status, Tuning};

/// The work limit of the tree engine for one cube, in budget checks.
const MAX_WORK: u64 = 5_000;

/// The tree engine on the skeleton of a theory.
struct Starts<'a> {
    skeleton: &'a Skeleton,
    decider: Decider<'a>,
    budget: &'a Budget,
    certificates: FxHashMap<Cube, Certificate>,
}

impl TreeEngine for Starts<'_> {
    fn decide(&mut self, theory: &Theory, cube: &Cube) -> Result<Start, Stop> {
        if self.certificates.contains_key(cube) {
            return Ok(Start::Impossible);
        }
        let tuning = Tuning { max_states: 1_000, budget: self.budget.with_work(MAX_WORK), ..Tuning::default() };
        let verdict = self.decider.decide(&self.skeleton.error(theory, cube), &tuning);
        self.budget.check()?;
        Ok(match verdict.unwrap().status {
            Status::Proved(proved) => {
                self.certificates.extend(proved.certificate.map(|certificate| (cube.clone(), certificate)));
                Start::Impossible
            }
            Status::Violated(reached) => Start::Possible(reached.tree),
            Status::Unknown(_) => Start::Unknown,
        })
    }
}

/// The results of the engine, with the certificates for its start cubes.
pub struct Searched {
    /// The results.
    pub outcomes: Outcomes,
    certificates: FxHashMap<Cube, Certificate>,
}

/// Runs the engine.
pub fn search(translation: &Translation<'_>, properties: &[Property<'_>], budget: &Budget) -> Searched {
    let skeleton = Skeleton::new(&translation.theory);
    let mut starts = Starts { skeleton: &skeleton, decider: Decider::new(&skeleton.system), budget, certificates: FxHashMap::default() };
    let outcomes = paramcheck_clauses::prove(translation, properties, &mut starts, budget);
    Searched { outcomes, certificates: starts.certificates }
}

fn write_atom(theory: &Theory, atom: &Atom) -> String {
    format!("{}({})", theory.fields[atom.field].name, atom.arguments.iter().map(|name| position(*name)).format(", "))
}

fn write_cube(theory: &Theory, cube: &Cube) -> data::Cube {
    let literals = cube.literals.iter().map(|(atom, values)| {
        let words = match &theory.fields[atom.field].range {
            Range::Finite(names) => names.iter().enumerate().filter(|(bit, _)| values.bits() >> bit & 1 == 1).map(|(_, name)| name.clone()).collect_vec(),
            Range::Reference { .. } => {
                let words = [values.is_complement.then_some(NOT), (values.mask == NONE).then_some("none")];
                words.into_iter().flatten().map(str::to_owned).chain(values.names.iter().map(|name| format!("#{}", position(*name)))).collect()
            }
        };
        [write_atom(theory, atom)].into_iter().chain(words).collect()
    });
    data::Cube { elements: cube.sorts.iter().map(|sort| theory.sorts[*sort].name.clone()).collect(), literals: literals.collect() }
}

impl Searched {
    /// Writes the certificate of a proof for the property `name`, whose error condition is `formula`.
    pub fn certificate(&self, proof: &Proof, name: &str, formula: &str) -> ClauseCertificate {
        let theory = &self.outcomes.theory;
        let cubes = proof.clauses.iter().chain(&proof.starts).chain(proof.splits.iter().map(|split| &split.cube));
        let fields = cubes.flat_map(|cube| &cube.literals).map(|(atom, _)| atom.field).sorted().dedup();
        let witnesses = fields.map(|field| &theory.fields[field]).filter_map(|field| {
            let anchors = field.arguments.iter().flatten().map(|sort| theory.sorts[*sort].name.clone()).collect();
            Some(data::Witness { name: field.name.clone(), anchors, cubes: field.witness()?.iter().map(|cube| write_cube(theory, cube)).collect() })
        });
        let start = |cube| data::Start { cube: write_cube(theory, cube), certificate: self.certificates[cube].clone() };
        let splits = proof.splits.iter().map(|split| data::Split {
            cube: write_cube(theory, &split.cube),
            by: match &split.by {
                Cases::Disabled(step, names) => data::Cases::Disabled { step: step.index(), arguments: names.iter().copied().map(position).collect() },
                Cases::Values(atom) => data::Cases::Values(write_atom(theory, atom)),
            },
        });
        ClauseCertificate {
            format: FORMAT.to_owned(),
            version: VERSION,
            kind: KIND.to_owned(),
            error: name.to_owned(),
            formula: formula.to_owned(),
            witnesses: witnesses.collect(),
            clauses: proof.clauses.iter().map(|cube| write_cube(theory, cube)).collect(),
            start: proof.starts.iter().map(start).collect(),
            splits: splits.collect(),
        }
    }
}
