//! The entry point: from a model and the text of a certificate to the claim that it proves.
//!
//! Both `paramcheck certify` and `paramcheck-certify` call [`certify`], and only word its result.

use std::fmt::Display;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::local_deadlock::Case;
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_rewriting_protocol::lower::steps::history::with_definitions;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use paramcheck_rewriting_protocol::temporal::Continuation;
use paramcheck_rewriting_rules::live::violation::Violation as LiveViolation;
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_translation::counters::Reduction;
use paramcheck_rewriting_translation::expansion::TrivialExpansion;
use paramcheck_rewriting_translation::expansion::{Expansion, LiveExpansion, NoExpansion, Variables};
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_text::printable::blank_json;
use serde::Deserialize;

use crate::check::ranking::Obligations;
use crate::check::{self, Rejection, live, ranking};
use crate::clause_proofs::ClauseProofs;
use crate::data::document::{AnyProof, Document, Extension, FORMAT, ProvedLemma, Side, VERSION};
use crate::data::ranking::{Ranking, RankingCertificate};
use crate::generalization::Source;
use crate::premise::{Start, every_instance_starts};

/// The model that a certificate is checked against.
#[derive(Clone, Copy)]
pub struct Subject<'a> {
    /// The lowered model.
    pub protocol: &'a Protocol,
    /// The properties that the model and the user have defined, by name.
    pub properties: &'a [(&'a str, &'a Goal)],
    /// The fairness that the user has chosen instead of the declared one, if any.
    pub fairness: Option<Strength>,
    /// The text of the protocol and the properties, unless an importer has changed their meaning.
    pub source: Option<Source<'a>>,
}

/// The claim of an accepted certificate. In every instance that satisfies the model's assumptions, the property holds
/// and no runtime error is reachable. At least one such instance has an initial state.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Claim {
    /// The position of the property in [`Subject::properties`].
    pub property: usize,
    /// The proof of the property.
    pub proof: AnyProof,
    /// An initial state.
    pub start: Start,
    /// Whether some of these instances may have no initial state. The verdict must then say so.
    pub may_exclude_instances: bool,
}

/// The reason why [`certify`] has no claim.
#[derive(Debug, thiserror::Error)]
pub enum NoClaim {
    /// The text is not a certificate.
    #[error(transparent)]
    Unreadable(#[from] serde_json::Error),
    /// The certificate is invalid for this model, or a limit stopped its check.
    #[error(transparent)]
    Rejected(#[from] Rejection),
}

/// The fields that every version of the format has.
#[derive(Deserialize)]
struct Header {
    format: String,
    version: u32,
}

/// Returns the name of the property that a certificate is for, without checking anything.
pub fn claimed_property(text: &str) -> Option<String> {
    let document: Document = serde_json::from_str(&blank_json(text)).ok()?;
    Some(document.property)
}

/// Reads a certificate from its JSON, without checking its proofs.
///
/// # Errors
/// The text is not a certificate, or has another version.
pub fn read_document(text: &str) -> Result<Document, NoClaim> {
    // Messages quote strings from the file, so these must not contain control characters.
    let text = blank_json(text);

    // Another version may have other fields. It should be rejected for its version, and not as unreadable.
    let header: Header = serde_json::from_str(&text)?;
    check::compare([
        ("format", header.format, FORMAT.to_owned()),
        ("version", header.version.to_string(), VERSION.to_string()),
    ])?;
    Ok(serde_json::from_str(&text)?)
}

/// Checks the certificate whose JSON is `text`.
///
/// # Errors
/// See [`NoClaim`]. [`Rejection::Stopped`] implies nothing about the certificate.
pub fn certify(subject: Subject<'_>, text: &str, budget: &Budget) -> Result<Claim, NoClaim> {
    let document = read_document(text)?;
    let property = subject.position(&document.property)?;

    // An instance without an initial state has no run, which would make a proof vacuous.
    let start = Start::read(subject.protocol, document.initial.as_ref(), budget)?;
    let checker = Checker { subject, check_clauses: &|proofs| proofs.check(budget) };
    checker.check_document(&document, budget)?;

    let proof = document.proof.unwrap_or(document.fault);
    Ok(Claim { property, proof, start, may_exclude_instances: !every_instance_starts(subject.protocol) })
}

/// Calls `visit` for the proofs by clauses in `document`, each with the problem that it must solve. It yields no
/// [`Claim`], since `visit` is not trusted.
///
/// # Errors
/// The error of `visit`, or the rejection of another part of the proofs.
pub fn visit_clause_proofs(
    subject: Subject<'_>,
    document: &Document,
    visit: &dyn Fn(ClauseProofs<'_>) -> Result<(), Rejection>,
    budget: &Budget,
) -> Result<(), Rejection> {
    Checker { subject, check_clauses: visit }.check_document(document, budget)
}

impl Subject<'_> {
    /// Returns the fairness that a liveness proof may assume.
    pub fn granted(&self) -> Fairness {
        self.protocol.fairness.granted(self.fairness)
    }

    /// Returns the monitors of the property `name` in the extended model. The proofs of the lemmas are not checked.
    ///
    /// # Errors
    /// The extension is invalid, or there are no monitors.
    pub fn monitors(
        &self,
        name: &str,
        goal: LiveGoal<'_>,
        extension: &Extension,
    ) -> Result<Vec<Monitor>, Rejection> {
        let extended = with_definitions(self.protocol, &extension.definitions).map_err(inapplicable)?;
        let mut monitors = Monitor::all(&extended, goal)?;

        let mut assumed = Vec::new();
        for ProvedLemma { property, .. } in &extension.lemmas {
            let lemma = self.temporal(property)?.goal().ok_or_else(|| wrong_kind(property))?;
            assumed.push((property.as_str(), lemma, None));
        }
        assumed.extend(extension.induction.map(|side| (name, goal, Some(side == Side::Left))));

        for monitor in &mut monitors {
            for &(name, lemma, is_left) in &assumed {
                let added = monitor.assume(name, lemma, is_left);
                added.map_err(|reason| {
                    Rejection::Ranking(format!("`{name}` cannot be a lemma, since {reason}"))
                })?;
            }
        }
        Ok(monitors)
    }

    fn position(&self, name: &str) -> Result<usize, Rejection> {
        let position = self.properties.iter().position(|(known, _)| *known == name);
        position.ok_or_else(|| Rejection::UndefinedProperty(name.to_owned()))
    }

    fn goal(&self, name: &str) -> Result<&Goal, Rejection> {
        Ok(self.properties[self.position(name)?].1)
    }

    fn temporal(&self, name: &str) -> Result<&Temporal, Rejection> {
        let Goal::Temporal(temporal) = self.goal(name)? else { return Err(wrong_kind(name)) };
        Ok(temporal)
    }
}

/// The check of the proofs of one certificate. It follows their structure, and derives the problem of each part.
#[derive(Clone, Copy)]
struct Checker<'a> {
    subject: Subject<'a>,
    check_clauses: &'a dyn Fn(ClauseProofs<'_>) -> Result<(), Rejection>,
}

impl<'a> Checker<'a> {
    /// Returns the checker for a variant of the protocol.
    fn about(self, protocol: &'a Protocol) -> Self {
        Checker { subject: Subject { protocol, ..self.subject }, ..self }
    }

    fn check_document(&self, document: &Document, budget: &Budget) -> Result<(), Rejection> {
        // The certificate selects a property, but has no influence on its meaning.
        let name = &document.property;
        let goal = self.subject.goal(name)?;

        // A step with a runtime error does not fire, which would make a proof vacuous.
        let fault = Goal::Safety(Violation::Fault);
        self.check(FAULT, &fault, &document.fault, budget).map_err(|reason| match reason {
            Rejection::Stopped(_) => reason,
            _ => Rejection::Safety { field: FAULT, reason: Box::new(reason) },
        })?;

        match (goal, &document.proof) {
            (_, Some(proof)) => self.check(name, goal, proof, budget),
            // Its proof is `document.fault`, which has just been checked.
            (Goal::Safety(Violation::Fault), None) => Ok(()),
            (_, None) => Err(inapplicable("it has no `proof`")),
        }
    }

    fn check_rankings(
        &self,
        monitors: &[Monitor],
        certificate: &RankingCertificate,
        budget: &Budget,
    ) -> Result<(), Rejection> {
        let check_proofs = |obligations: &Obligations, ranking: &Ranking| {
            (self.check_clauses)(ClauseProofs::Ranking { obligations, ranking })
        };
        ranking::check_arguments(monitors, &self.subject.granted(), certificate, &check_proofs, budget)
    }

    /// Checks a proof that is not part of another one. Only here does the source describe the protocol.
    fn check(&self, name: &str, goal: &Goal, proof: &AnyProof, budget: &Budget) -> Result<(), Rejection> {
        let AnyProof::Generalized { generalization, fault, proof } = proof else {
            return match goal {
                Goal::Safety(violation) => self.check_safety(name, violation, proof, budget),
                Goal::Temporal(temporal) => self.check_liveness(name, temporal, proof, budget),
            };
        };

        let source = self.subject.source.ok_or_else(|| inapplicable("this model cannot be generalized"))?;
        let generalized = generalization.apply(source).map_err(inapplicable)?;

        let properties: Vec<_> =
            generalized.definitions.iter().map(|it| (it.name.as_str(), &it.goal)).collect();
        let subject = Subject {
            protocol: &generalized.protocol,
            properties: &properties,
            source: None,
            ..self.subject
        };
        let checker = Checker { subject, ..*self };
        // `document.fault` is about the original model, but a runtime error in this one would make `proof` vacuous too.
        checker.check_safety(FAULT, &Violation::Fault, fault, budget)?;
        let obligation = generalization.obligation(name);
        checker.check(obligation, subject.goal(obligation)?, proof, budget)
    }

    /// Checks the proof of a safety property, against the translation that its kind is about.
    fn check_safety(
        &self,
        name: &str,
        violation: &Violation,
        proof: &AnyProof,
        budget: &Budget,
    ) -> Result<(), Rejection> {
        let protocol = self.subject.protocol;
        match proof {
            AnyProof::Types => match violation {
                Violation::Fault if protocol.can_fault() => {
                    Err(inapplicable("the types allow a runtime error"))
                }
                Violation::Fault => Ok(()),
                Violation::Condition(_) => Err(wrong_kind(name)),
            },

            AnyProof::Sets(sets) => {
                let expansion = TrivialExpansion::new(protocol)
                    .ok_or_else(|| inapplicable("it is about a model without variables"))?;
                let error = expansion.error(name, violation.goal()).ok_or_else(|| wrong_kind(name))?;
                check::check(&expansion.system, &error, sets, budget)
            }

            AnyProof::Expansion { is_coarse, proof } => {
                let AnyProof::Sets(sets) = &**proof else {
                    return Err(inapplicable("a safety proof about an expansion must be by sets"));
                };
                let variables = if *is_coarse { Variables::Control } else { Variables::Cone };
                let expansion = Expansion::new(protocol, &[(name, violation.goal())], variables, budget);
                let expansion = expansion.map_err(no_expansion)?.system;
                check::check(&expansion, &expansion.errors.as_slice()[0], sets, budget)
            }

            AnyProof::Clauses(certificate) => (self.check_clauses)(ClauseProofs::Safety {
                protocol,
                name,
                goal: violation.goal(),
                certificate,
            }),

            AnyProof::Assuming { lemmas, proof } => {
                let mut remaining = violation.clone();
                for lemma in lemmas {
                    remaining = self.assume(&remaining, lemma, budget)?;
                }
                self.check_safety(name, &remaining, proof, budget)
            }

            AnyProof::Extended { extension, proof } => {
                // The lemmas and the induction of an extension are about liveness. Safety lemmas are in `Assuming`.
                if !extension.lemmas.is_empty() || extension.induction.is_some() {
                    return Err(wrong_kind(name));
                }
                let extended = with_definitions(protocol, &extension.definitions).map_err(inapplicable)?;
                self.about(&extended).check_safety(name, violation, proof, budget)
            }

            AnyProof::Counters { equations, obligations, proof } => {
                let reduction = self.check_reduction(equations, obligations, budget)?;
                let violation = reduction.violation(violation).map_err(inapplicable)?;
                self.about(&reduction.protocol).check_safety(name, &violation, proof, budget)
            }

            // A relaxation only adds instances and initial states, so the proof covers all runs of the model.
            AnyProof::Relaxed { without, proof } => {
                self.about(&without.apply(protocol)).check_safety(name, violation, proof, budget)
            }
            AnyProof::Generalized { .. } => Err(nested_generalization()),
            AnyProof::Liveness(_) | AnyProof::Ranking(_) | AnyProof::Cases { .. } => Err(wrong_kind(name)),
        }
    }

    /// Checks the proof of a safety lemma, and returns the part of `violation` that it does not exclude.
    fn assume(
        &self,
        violation: &Violation,
        lemma: &ProvedLemma,
        budget: &Budget,
    ) -> Result<Violation, Rejection> {
        let ProvedLemma { property, proof } = lemma;
        let Goal::Safety(excluded) = self.subject.goal(property)? else { return Err(wrong_kind(property)) };

        // The model's properties read the counters, which a reduced model no longer updates.
        let has_all_variables = self.subject.protocol.counters.eliminated.is_empty();
        let remaining = match violation.assuming(excluded, self.subject.protocol) {
            Some(remaining) if has_all_variables => remaining,
            _ => return Err(inapplicable(format!("`{property}` cannot be assumed in this proof"))),
        };

        // This check inherits no assumption, so a proof cannot be circular.
        match self.check_safety(property, excluded, proof, budget) {
            Ok(()) => Ok(remaining),
            Err(Rejection::Stopped(stop)) => Err(stop.into()),
            Err(reason) => Err(Rejection::Lemma { property: property.clone(), reason: reason.into() }),
        }
    }

    /// Eliminates the counters that `equations` define, and checks the proofs of all obligations.
    fn check_reduction(
        &self,
        equations: &[String],
        proofs: &[AnyProof],
        budget: &Budget,
    ) -> Result<Reduction, Rejection> {
        if !self.subject.protocol.counters.eliminated.is_empty() {
            return Err(inapplicable("it eliminates counters twice"));
        }
        let reduction = Reduction::new(self.subject.protocol, equations).map_err(inapplicable)?;
        let expected = reduction.obligations.len();
        if proofs.len() != expected {
            return Err(inapplicable(format!(
                "its equations have {expected} obligations, not {}",
                proofs.len()
            )));
        }

        for (obligation, proof) in reduction.obligations.iter().zip(proofs) {
            self.about(reduction.protocol_of(obligation.claim)).check_safety(
                &obligation.name,
                &Violation::Condition(obligation.error.clone()),
                proof,
                budget,
            )?;
        }
        Ok(reduction)
    }

    /// Like [`Checker::check_safety`], for a liveness property.
    fn check_liveness(
        &self,
        name: &str,
        temporal: &Temporal,
        proof: &AnyProof,
        budget: &Budget,
    ) -> Result<(), Rejection> {
        let protocol = self.subject.protocol;
        let goal = temporal.goal().ok_or_else(|| wrong_kind(name))?;
        match proof {
            AnyProof::Ranking(rankings) => {
                self.check_rankings(&Monitor::all(protocol, goal)?, rankings, budget)
            }
            AnyProof::Extended { extension, proof } => {
                let AnyProof::Ranking(rankings) = &**proof else {
                    return Err(wrong_kind(name));
                };

                // The monitors assume the lemmas without checking them.
                for lemma in &extension.lemmas {
                    self.check_liveness(
                        &lemma.property,
                        self.subject.temporal(&lemma.property)?,
                        &lemma.proof,
                        budget,
                    )?;
                }
                self.check_rankings(&self.subject.monitors(name, goal, extension)?, rankings, budget)
            }
            AnyProof::Counters { equations, obligations, proof } => {
                let reduction = self.check_reduction(equations, obligations, budget)?;
                let temporal = reduction.temporal(temporal).map_err(inapplicable)?;

                // The other properties may serve as lemmas.
                let goals: Result<Vec<_>, _> =
                    self.subject.properties.iter().map(|(_, goal)| reduction.goal(goal)).collect();
                let goals = goals.map_err(inapplicable)?;
                let properties: Vec<_> =
                    self.subject.properties.iter().map(|(name, _)| *name).zip(&goals).collect();
                let subject =
                    Subject { protocol: &reduction.protocol, properties: &properties, ..self.subject };
                Checker { subject, ..*self }.check_liveness(name, &temporal, proof, budget)
            }
            AnyProof::Relaxed { without, proof } => {
                self.about(&without.apply(protocol)).check_liveness(name, temporal, proof, budget)
            }
            AnyProof::Cases { proofs } => {
                let Temporal::LocalDeadlock(local) = temporal else { return Err(wrong_kind(name)) };
                let cases = local.cases(protocol);
                check::compare([("number of cases", proofs.len().to_string(), cases.len().to_string())])?;
                for (Case { property, continuation }, proof) in cases.iter().zip(proofs) {
                    // The other rules take `possible` to allow all steps.
                    match continuation {
                        Continuation::Any => self.check_liveness(name, property, proof, budget)?,
                        Continuation::WithoutUnfair => {
                            self.check_recurrence(name, property, *continuation, proof, budget)?
                        }
                    }
                }
                Ok(())
            }
            AnyProof::Liveness(_) | AnyProof::Expansion { .. } => {
                self.check_recurrence(name, temporal, Continuation::Any, proof, budget)
            }
            AnyProof::Generalized { .. } => Err(nested_generalization()),
            AnyProof::Types | AnyProof::Sets(_) | AnyProof::Clauses(_) | AnyProof::Assuming { .. } => {
                Err(wrong_kind(name))
            }
        }
    }

    /// Checks a proof by recurrent sets. The goal of `possible` must be reached by the steps of `continuation`.
    fn check_recurrence(
        &self,
        name: &str,
        temporal: &Temporal,
        continuation: Continuation,
        proof: &AnyProof,
        budget: &Budget,
    ) -> Result<(), Rejection> {
        // Every run of an instance may end at its bounds, although the model goes on forever. Only a monitor
        // accounts for that.
        let protocol = self.subject.protocol;
        if protocol.has_value_sorts() {
            return Err(inapplicable("the recurrent-set rule assumes that every instance is finite"));
        }

        let goal = temporal.goal().ok_or_else(|| wrong_kind(name))?;
        let check = |system, mut violation: LiveViolation, granted: Fairness, recurrence| {
            violation.ignores_unfair = continuation == Continuation::WithoutUnfair;
            let text = temporal.text();
            let claim = live::LivenessClaim { system, name, text, violation: &violation, granted: &granted };
            live::check_claim(&claim, recurrence, budget)
        };

        let trivial = TrivialExpansion::new(protocol);
        if let AnyProof::Liveness(recurrence) = proof
            && let Some(expansion) = &trivial
            && let Some(violation) = expansion.violation(goal)
        {
            return check(
                &expansion.system,
                violation,
                expansion.fairness(&self.subject.granted()),
                recurrence,
            );
        }

        let (expansion, recurrence) = match proof {
            AnyProof::Liveness(recurrence) => (LiveExpansion::new(protocol, goal, budget), recurrence),
            AnyProof::Expansion { is_coarse, proof } if let AnyProof::Liveness(recurrence) = &**proof => {
                let expand = if *is_coarse { LiveExpansion::control } else { LiveExpansion::new };
                (expand(protocol, goal, budget), recurrence)
            }
            _ => return Err(wrong_kind(name)),
        };
        let expansion = &expansion.map_err(no_expansion)?;
        check(
            &expansion.system,
            expansion.violation.clone(),
            expansion.fairness(&self.subject.granted()),
            recurrence,
        )
    }
}

fn inapplicable(reason: impl Display) -> Rejection {
    Rejection::Inapplicable(reason.to_string())
}

fn nested_generalization() -> Rejection {
    inapplicable("a proof about a generalized model cannot be part of another proof")
}

fn wrong_kind(name: &str) -> Rejection {
    inapplicable(format!("the model's `{name}` is a different kind of property"))
}

fn no_expansion(reason: NoExpansion) -> Rejection {
    if let NoExpansion::Stopped(stop) = reason { stop.into() } else { inapplicable(reason) }
}
