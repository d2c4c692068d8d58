//! The certificate checker: verifies that a certificate proves an error unreachable in every instance.
//!
//! The checker is the trusted base, so it favors simplicity over speed: it uses no automata, minimization or search.
//! It resolves the certificate against the model ([`resolve`]), and then verifies the claims in a single pass over the
//! rules ([`closure`]). `docs/internals/certificates.md` explains why an accepted certificate is a proof.
//!
//! Invariant: no code is shared with the engine. The checker imports only the model, its translations, the limits and
//! the certificate format. The table of invariant kinds, the evaluation of errors and the semantics of interactions are
//! deliberately implemented a second time.
//!
//! # Reading order
//!
//! Each module uses only those before it. The paper's method, traps and mutexes without quantified interactions:
//!
//! 1. [`base`]: places, parts of sets, net transitions, names.
//! 2. [`rejection`]: the reasons for rejecting a certificate.
//! 3. [`kind`]: when a set of places is an invariant, and which markings it refutes.
//! 4. [`formula`]: errors and their states.
//! 5. [`premises`]: the assumptions about the model.
//! 6. [`query`]: what the interactions of one rule do to a marking and to a set.
//! 7. [`unobserved`]: states that need not be distinguished.
//! 8. [`resolve`]: the resolution of names to ids.
//! 9. [`extension`]: the one trait through which the modules after `closure` take part.
//! 10. [`table`]: the join of two groups of atoms.
//! 11. [`closure`]: the induction over rules, and the check at the root.
//!
//! The rest is not needed for such a proof:
//!
//! 12. [`quantified_interaction`]: interactions with `all` and `some`.
//! 13. [`terms`]: structural formulas.
//! 14. [`cases`]: proofs by cases.
//! 15. [`clauses`]: proofs by clauses. It uses [`check`] for initial states.
//! 16. [`live`]: liveness properties. It also uses [`check`], the function in this file that puts the others together.

mod base;
mod cases;
pub mod clauses;
mod closure;
mod extension;
mod formula;
mod kind;
pub mod live;
mod premises;
mod quantified_interaction;
mod query;
pub mod ranking;
pub mod rejection;
mod resolve;
mod table;
mod terms;
mod unobserved;

use paramcheck_rewriting_model::component::{PortId, StateId, TypeId};
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::error::print::print_formula;
use paramcheck_rewriting_model::quantified_interaction::Quantifier;
use paramcheck_rewriting_model::rule::InteractionId;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use rustc_hash::FxHashSet;

use self::base::{Combination, Move, Names};
use self::extension::{Extensions, Stack};
use self::formula::Formula;
use self::query::Query;
pub use self::rejection::Rejection;
use self::rejection::Section;
use crate::data::{self, Certificate, Proof};

/// Checks that `certificate` proves that no instance of `system` reaches `error`.
///
/// # Errors
/// A [`Rejection`] that names the first failure. [`Rejection::Stopped`] means that the budget is exhausted,
/// and implies nothing about the certificate.
pub fn check(
    system: &System,
    error: &NamedError,
    certificate: &Certificate,
    budget: &Budget,
) -> Result<(), Rejection> {
    check_header(system, error, certificate)?;
    let whole = certificate.cases.is_empty().then(|| Formula::new(&error.formula)).transpose()?;
    premises::check(system)?;
    let names = Names::of(system);
    let dropped = resolve_dropped(system, &names, &certificate.dropped)?;
    let checker = Checker { system, names, offers: query::offers(system), budget };
    for (index, (combination, claim)) in dropped.iter().zip(&certificate.dropped).enumerate() {
        // Each proof may assume only the interactions that were dropped before it.
        let (before, _) = dropped.split_at(index);
        let section = Section::Dropped(index);
        checker.check(section, Formula::single_pattern(), Some(combination), before, &claim.proof)?;
    }
    match whole {
        Some(formula) => checker.check(Section::Main, formula, None, &dropped, &certificate.proof),
        None => checker.check_cases(error, certificate, &dropped),
    }
}

impl Certificate {
    /// Returns a certificate for `error` that has only its header.
    pub fn empty(system: &System, error: &NamedError) -> Self {
        let (dropped, proof, cases) = Default::default();
        Certificate {
            system: system.name().to_owned(),
            error: error.name.clone(),
            formula: print_formula(system, &error.formula),
            dropped,
            proof,
            cases,
        }
    }
}

fn check_header(system: &System, error: &NamedError, certificate: &Certificate) -> Result<(), Rejection> {
    compare([
        ("system", certificate.system.clone(), system.name().to_owned()),
        ("error", certificate.error.clone(), error.name.clone()),
        ("formula", certificate.formula.clone(), print_formula(system, &error.formula)),
    ])
}

/// Compares header fields, each given as name, actual value and expected value.
pub(crate) fn compare<const N: usize>(fields: [(&'static str, String, String); N]) -> Result<(), Rejection> {
    for (field, found, expected) in fields {
        if found != expected {
            return Err(Rejection::Header { field, found, expected });
        }
    }
    Ok(())
}

/// Reads the dropped interactions: each must be a net transition of the model, and none given twice.
fn resolve_dropped(
    system: &System,
    names: &Names<'_>,
    dropped: &[data::DroppedInteraction],
) -> Result<Vec<Combination>, Rejection> {
    let mut combinations: Vec<Combination> = Vec::with_capacity(dropped.len());
    for (index, interaction) in dropped.iter().enumerate() {
        let reject = |problem| Rejection::Dropped { index, problem };
        let combination = resolve_combination(system, names, interaction).map_err(reject)?;
        if combinations.contains(&combination) {
            return Err(reject("it is given twice".to_owned()));
        }
        combinations.push(combination);
    }
    Ok(combinations)
}

fn resolve_combination(
    system: &System,
    names: &Names<'_>,
    dropped: &data::DroppedInteraction,
) -> Result<Combination, String> {
    let rule_id = names.rule(&dropped.rule)?;
    let rule = &system.rules[rule_id];
    if dropped.interaction >= rule.interactions.len() {
        return Err(format!("rule {} has no interaction {}", dropped.rule, dropped.interaction));
    }
    let id = InteractionId::new(dropped.interaction);
    let interaction = &rule.interactions[id];

    // An entry has either one choice of an `all`, or one transition for each participant.
    let expected = match dropped.choice {
        Some(_) => [0, 0],
        None => [interaction.participants.len(), interaction.picked().count()],
    };
    for (found, expected) in [dropped.combination.len(), dropped.picked.len()].into_iter().zip(expected) {
        if found != expected {
            return Err(format!("{found} transitions for {expected} participants"));
        }
    }

    // The named participants come first, and then the picked ones.
    let mut combination = Combination { rule: rule_id, interaction: id, moves: Vec::new(), choice: None };
    for ((port, variable), given) in interaction.participants.iter().zip(&dropped.combination) {
        if !rule.variables[*variable].types.contains(&names.component(&given.component)?) {
            let name = &rule.variables[*variable].name;
            return Err(format!("`{name}` cannot be a `{}`", given.component));
        }
        combination.moves.push(resolve_move(system, names, *port, given)?);
    }
    for (picked, given) in interaction.picked().zip(&dropped.picked) {
        combination.moves.push(resolve_move(system, names, picked.port, given)?);
    }

    if let Some(data::DroppedChoice { quantified, transition }) = &dropped.choice {
        let all = interaction.quantified.get(*quantified).filter(|term| term.quantifier == Quantifier::All);
        let all = all.ok_or_else(|| format!("quantified participant {quantified} is not an `all`"))?;
        let transition = resolve_move(system, names, all.port, transition)?;
        combination.choice = Some(base::Choice { quantified: *quantified, transition });
    }
    Ok(combination)
}

fn resolve_move(
    system: &System,
    names: &Names<'_>,
    port: PortId,
    given: &data::Move,
) -> Result<Move, String> {
    let component = names.component(&given.component)?;
    let from = base::state(system, component, &given.from)?;
    let to = base::state(system, component, &given.to)?;
    if !system.types[component].transitions_on(port).any(|(_, t)| (t.from, t.to) == (from, to)) {
        let port = &system.ports[port];
        return Err(format!("`{}` has no transition {} -{port}-> {}", given.component, given.from, given.to));
    }
    Ok((component, from, to))
}

/// The data shared by all proofs of one certificate.
struct Checker<'a> {
    system: &'a System,
    names: Names<'a>,
    offers: FxHashSet<(TypeId, StateId, PortId)>,
    budget: &'a Budget,
}

impl Checker<'_> {
    /// Checks a proof by cases. The interactions in `dropped` are known never to fire.
    fn check_cases(
        &self,
        error: &NamedError,
        certificate: &Certificate,
        dropped: &[Combination],
    ) -> Result<(), Rejection> {
        let Certificate { proof, cases, .. } = certificate;
        if *proof != Proof::default() {
            let problem = "`proof` must be empty in a proof by cases".to_owned();
            return Err(Rejection::Case { index: 0, problem });
        }
        let formulas = cases::formulas(self.system, &error.formula, cases, self.budget)?;
        for (index, (case, formula)) in cases.iter().zip(&formulas).enumerate() {
            let reject = |problem| Rejection::Case { index, problem };
            let gone = dropped.get(..case.dropped);
            let gone =
                gone.ok_or_else(|| reject(format!("fewer than {} interactions are dropped", case.dropped)))?;
            self.check(Section::Case(index), Formula::new(formula)?, None, gone, &case.proof)?;
        }
        Ok(())
    }

    /// Checks one proof: that the error `formula` is unreachable or, given a `suspect`, that its pre-places
    /// are never all marked. The proof may ignore the `dropped` transitions.
    fn check(
        &self,
        section: Section,
        formula: Formula,
        suspect: Option<&Combination>,
        dropped: &[Combination],
        proof: &Proof,
    ) -> Result<(), Rejection> {
        self.budget.check()?;
        let query = Query {
            system: self.system,
            section,
            allows_nearer: self.system.has_quantified_interactions(),
            formula,
            suspect,
            dropped,
            offers: &self.offers,
        };
        let resolved = resolve::resolve(&query, &self.names, proof)?;
        let mut extensions = Extensions {
            markings: Stack::new(resolved.configurations.len()),
            sets: Stack::new(resolved.sets.len()),
        };
        // Quantified interactions come first, because they add to the error state that terms read.
        quantified_interaction::extend(&mut extensions, &query, &resolved, proof, self.budget)?;
        terms::extend(&mut extensions, &query, &resolved, proof, self.budget)?;
        closure::check(&query, &resolved, extensions, self.budget)
    }
}
