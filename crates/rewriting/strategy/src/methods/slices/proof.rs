//! Proves the claims of a proposal for all sizes. They are the rows of a table of obligations, just as if the user had written
//! them, and so the certificate is an ordinary one.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Property, PropertyId};
use paramcheck_rewriting_certificate::data::clauses::ClauseCertificate;
use paramcheck_rewriting_clauses::print::{Printer, unused_numbers};
use paramcheck_rewriting_clauses::{self as clauses, Depth, LikelyPremises, Options, Outcome};
use paramcheck_rewriting_logic::proof::{self, Provenance};
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::model::BUILT_IN_LEMMA;
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_slices::{Lemma, Proposal, Row};
use paramcheck_rewriting_translation::theory::{NoTheory, Translation};

use crate::ClauseProof;
use crate::methods::clauses::prover::{ClauseProver, Searched, proved_claims, stated_lemmas};
use crate::task::{Decision, Proof, Target};
use crate::tuning::slices::{PROOF_WORK, ROW_WORK};
use crate::turn::Ending;
use crate::views::theory::Claim;
use crate::work::{THEORY, charge, translating};

/// The result for one property of a proposal.
pub(super) enum Proved {
    Yes(Decision),
    /// The proof has failed on the row with this number.
    No {
        row: usize,
    },
    /// A limit of the whole run has ended the proof.
    Stopped,
}

/// The names for the lemmas that `--why` prints. No two lemmas get the same, and none gets that of a property.
pub(super) struct Names<'s> {
    properties: &'s [Property],
    last: usize,
}

impl<'s> Names<'s> {
    pub(super) fn new(properties: &'s [Property]) -> Self {
        Names { properties, last: 0 }
    }

    fn next(&mut self) -> String {
        self.last += 1;
        let name = format!("inferred{}", self.last);
        if self.properties.iter().any(|property| property.name == name) { self.next() } else { name }
    }
}

/// Returns the result for each property of a proposal. `properties` has their ids, by their positions. The proof may exceed
/// the work of `budget` by `max_overrun`.
pub(super) fn prove(
    subject: Subject<'_>,
    properties: &[PropertyId],
    proposal: &Proposal,
    names: &mut Names<'_>,
    max_overrun: u64,
    budget: &Budget,
) -> Result<Vec<Proved>, Ending> {
    // Without a lemma, the clause engine has had this very table.
    if proposal.rows.iter().all(|row| row.lemma.is_none()) {
        return Ok(proposal.properties.iter().map(|row| Proved::No { row: *row }).collect());
    }

    let mut translation = translating(budget, THEORY, |budget| Translation::new(subject.protocol, budget))?;
    let mut claims = Vec::new();
    for row in &proposal.rows {
        let (name, source) = match &row.lemma {
            Some(lemma) => (&lemma.text, SafetyGoal::Condition(&lemma.error)),
            None => {
                let target = Target::new(subject, properties[row.number]);
                (&target.property.name, target.violation().goal())
            }
        };
        // A proof may need only some cases of a lemma, but `--why` shows it as a whole.
        let is_wanted = row.lemma.is_some() || proposal.properties.contains(&row.number);
        match claim(&mut translation, name, source, is_wanted) {
            Ok(claim) => claims.push(claim),
            Err(NoTheory::Stopped(stop)) => return Err(stop.into()),
            Err(_) => {
                return Ok(proposal.properties.iter().map(|_| Proved::No { row: row.number }).collect());
            }
        }
    }
    for error in &subject.protocol.type_lemmas {
        claims.push(claim(&mut translation, BUILT_IN_LEMMA, SafetyGoal::Condition(error), false)?);
    }

    // The table cannot pause, so it has its own limit, and later turns pay for it.
    let skeleton = Skeleton::new(&translation.theory);
    let wanted = PROOF_WORK + ROW_WORK * claims.len() as u64;
    let max_work = Some(wanted.min(budget.work.left().saturating_add(max_overrun)));
    let options = Options {
        depth: Depth::Given,
        max_work,
        likely_premises: likely_premises(&proposal.rows),
        ..Options::default()
    };
    let mut prover = ClauseProver::new(&translation, &skeleton, &claims, options);
    proposal
        .rows
        .iter()
        .positions(|row| row.lemma.is_some())
        .for_each(|position| prover.waive_certificate(position));
    let Searched { outcomes, mut certificates } = prover.advance(&budget.with_work(u64::MAX))?;
    charge(budget, outcomes.attempts.iter().map(|attempt| attempt.work).sum());

    let table = Table {
        outcomes: &outcomes.outcomes,
        subject,
        rows: &proposal.rows,
        claims: &claims,
        printer: Printer::new(&translation, &outcomes.theory),
    };
    let mut results = Vec::new();
    for &number in &proposal.properties {
        let position =
            proposal.rows.iter().position(|row| row.number == number).expect("a property is a row");
        if let (Outcome::Proved(proof), Some(Ok(certificate))) =
            (&outcomes.outcomes[position], certificates[position].take())
        {
            results.push(Proved::Yes(table.decision(proof, certificate, names)));
        } else if budget.with_work(u64::MAX).check().is_err() {
            results.push(Proved::Stopped);
        } else {
            let blamed = prover.impasse(position).and_then(|impasse| proposal.rows.get(impasse.property));
            results.push(Proved::No { row: blamed.map_or(number, |row| row.number) });
        }
    }
    Ok(results)
}

/// Returns the premises of the cells, by the positions of the rows.
fn likely_premises(rows: &[Row]) -> Vec<LikelyPremises> {
    let mut all = Vec::new();
    for (property, row) in rows.iter().enumerate() {
        for cell in &row.cells {
            let premises = rows.iter().positions(|other| cell.premises.contains(&other.number)).collect();
            all.push(LikelyPremises { property, step: cell.step.clone(), premises });
        }
    }
    all
}

fn claim<'a>(
    translation: &mut Translation<'_>,
    name: &'a str,
    source: SafetyGoal<'a>,
    is_wanted: bool,
) -> Result<Claim<'a>, NoTheory> {
    let goal = translation.goal(source)?;
    Ok(Claim { property: clauses::Property { source, goal, is_wanted, is_obligation: false }, name })
}

/// The claims that a proof is about. The first ones belong to the rows.
struct Table<'t> {
    subject: Subject<'t>,
    rows: &'t [Row],
    claims: &'t [Claim<'t>],
    outcomes: &'t [Outcome],
    printer: Printer<'t>,
}

impl Table<'_> {
    fn decision(
        &self,
        proof: &proof::Proof,
        certificate: ClauseCertificate,
        names: &mut Names<'_>,
    ) -> Decision {
        let mut proved = proved_claims(proof, self.claims);
        proved.push(certificate.error.clone());

        let is_used = |position: usize| {
            proof.lemmas().iter().any(|lemma| lemma.provenance == Provenance::Property(position))
        };
        let mut inferred = Vec::new();
        let mut invariant = Vec::new();
        for (position, row) in self.rows.iter().enumerate().filter(|(position, _)| is_used(*position)) {
            let Some(Lemma { text, .. }) = &row.lemma else { continue };
            inferred.push(text);
            invariant.push(match self.outcomes[position] {
                Outcome::Proved(_) => format!("lemma {} = {text};", names.next()),
                _ => format!("// some cases of: {text}"),
            });
        }
        let mut numbers = unused_numbers(self.subject.properties.iter().map(|property| &*property.name));
        invariant.extend(self.printer.proof(proof, &mut numbers));

        let mut stated = stated_lemmas(self.printer, proof, self.claims, &proved);
        if let Some(stated) = &mut stated {
            stated.names.retain(|name| !inferred.contains(&name));
            stated.partial.retain(|name| !inferred.contains(&name));
            stated.are_inductive &= inferred.is_empty();
        }
        let stated = stated.filter(|stated| !stated.names.is_empty());

        let size = proof.clauses.len() + proof.lemmas().len();
        let clauses = ClauseProof { certificate, extension: Default::default(), size, invariant, stated };
        Proof::Invariant(
            Box::new(crate::Proved { clauses: Some(clauses.into()), ..Default::default() }),
            None,
        )
        .into()
    }
}
