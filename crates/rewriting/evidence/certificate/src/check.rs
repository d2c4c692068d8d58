//! The certificate checker: verifies that a certificate proves an error unreachable in every instance.
//!
//! Take the certificate that a token ring never deadlocks. For the predicate `Chain`, it lists three kinds of chains in which no step is
//! enabled. One of them has idle nodes at both ends, and comes with the claim that the chain has an empty trap. The checker applies each
//! rule of `Chain` to each listed kind, and verifies that the result is listed again, with claims that follow. It then applies the rule of
//! `Ring`, and verifies that each deadlock has an empty trap. A trap is never empty in a reachable marking, so no ring deadlocks.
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
//! Each module uses only those before it. Bozga and Iosif's method, traps and mutexes without quantified interactions:
//!
//! 1. [`base`]: places, parts of sets, names.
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

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_rules::component::{PortId, StateId, TypeId};
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::error::print::print_formula;
use paramcheck_rewriting_rules::system::System;
use rustc_hash::FxHashSet;

use self::base::Names;
use self::extension::{Extensions, Stack};
use self::formula::CompiledError;
use self::query::Query;
pub use self::rejection::Rejection;
use self::rejection::Section;
use crate::data::{Certificate, Proof};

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
    let whole = certificate.cases.is_empty().then(|| CompiledError::new(&error.formula)).transpose()?;
    premises::check(system)?;
    let names = Names::of(system);
    let checker = SetChecker { system, names, offers: query::offers(system), budget };
    match whole {
        Some(formula) => checker.check(Section::Main, formula, &certificate.proof),
        None => checker.check_cases(error, certificate),
    }
}

impl Certificate {
    /// Returns a certificate for `error` that has only its header.
    pub fn empty(system: &System, error: &NamedError) -> Self {
        let (proof, cases) = Default::default();
        Certificate {
            system: system.name().to_owned(),
            error: error.name.clone(),
            formula: print_formula(system, &error.formula),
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

/// The data shared by all proofs of one certificate.
struct SetChecker<'a> {
    system: &'a System,
    names: Names<'a>,
    offers: FxHashSet<(TypeId, StateId, PortId)>,
    budget: &'a Budget,
}

impl SetChecker<'_> {
    /// Checks a proof by cases.
    fn check_cases(&self, error: &NamedError, certificate: &Certificate) -> Result<(), Rejection> {
        let Certificate { proof, cases, .. } = certificate;
        // Only the cases are checked, so an accepted certificate must not seem to claim more.
        if *proof != Proof::default() {
            let problem = "`proof` must be empty in a proof by cases".to_owned();
            return Err(Rejection::Case { index: 0, problem });
        }
        let formulas = cases::formulas(self.system, &error.formula, cases, self.budget)?;
        for (index, (case, formula)) in cases.iter().zip(&formulas).enumerate() {
            self.check(Section::Case(index), CompiledError::new(formula)?, &case.proof)?;
        }
        Ok(())
    }

    /// Checks one proof: that the error `formula` is unreachable.
    fn check(&self, section: Section, formula: CompiledError, proof: &Proof) -> Result<(), Rejection> {
        self.budget.check()?;
        let query = Query {
            system: self.system,
            section,
            allows_nearer: self.system.has_quantified_interactions(),
            formula,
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
