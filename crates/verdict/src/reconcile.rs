//! The comparison of the two engines for all sizes.

use super::{Finding, InternalBug, Reason, Status, Verdict};

/// Checks that the results of the direct engine and of MONA, for the same error condition, are consistent.
/// Results for different choices of invariants are not compared.
///
/// # Errors
/// They are not.
pub fn reconcile(by_direct: &Verdict, by_mona: &Verdict) -> Result<(), InternalBug> {
    let findings = [by_direct, by_mona].map(|verdict| Finding::from(&verdict.status));
    let is_contradiction = match &by_direct.status {
        Status::Proved(proved)
            if proved.exclusive > 0 || proved.invariants.iter().any(|kind| kind.is_weighted()) =>
        {
            contradict_beyond_formulas(&findings[1])
        }
        _ => contradict(&findings[0], &findings[1]),
    };
    if is_contradiction && by_direct.allowed == by_mona.allowed {
        return Err(InternalBug::Disagreement {
            error: by_direct.error.name.clone(),
            findings: findings.into(),
        });
    }
    Ok(())
}

/// Whether two results cannot both be right. The engines search the same invariants, so if one has a proof, the
/// other cannot have a potential counterexample. They may find different potential counterexamples, though.
fn contradict(one: &Finding, other: &Finding) -> bool {
    let has_candidate = |finding: &Finding| match finding {
        Finding::Proved => false,
        Finding::Violated | Finding::Unknown(Reason::Spurious | Reason::CandidateTooLarge) => true,
        Finding::Unknown(
            Reason::Stopped(_) | Reason::MonaFailed { .. } | Reason::Unsupported(_) | Reason::NoFormula(_),
        ) => false,
    };
    match (one, other) {
        (Finding::Proved, other) => has_candidate(other),
        (one, Finding::Proved) => has_candidate(one),
        _ => false,
    }
}

/// Like [`contradict`], for a proof by invariants that have no formula (weights, pairs). MONA may then have a
/// potential counterexample, but no real one.
fn contradict_beyond_formulas(by_mona: &Finding) -> bool {
    *by_mona == Finding::Violated
}

#[cfg(test)]
mod tests;
