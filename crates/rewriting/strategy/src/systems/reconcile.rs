//! The comparison of the two engines for all sizes.

use paramcheck_interface::Bug;

use crate::{Status, Verdict};

/// Checks that the results of the direct engine and of MONA, for the same error condition, are consistent.
/// Results for different choices of invariants are not compared.
///
/// # Errors
/// They are not.
pub fn reconcile(by_direct: &Verdict, by_mona: &Verdict) -> Result<(), Bug> {
    if by_direct.allowed != by_mona.allowed || !contradict(&by_direct.status, &by_mona.status) {
        return Ok(());
    }
    let (prover, other) =
        if matches!(by_mona.status, Status::Proved(_)) { ("mona", "direct") } else { ("direct", "mona") };
    let name = &by_direct.error.name;
    Err(Bug::new(format!(
        "`{prover}` proves `{name}`, but `{other}` finds a state that no invariant excludes"
    )))
}

/// Whether two results cannot both be right. The engines search the same invariants, so if one has a proof, the
/// other cannot have a potential counterexample. They may find different potential counterexamples, though.
fn contradict(by_direct: &Status, by_mona: &Status) -> bool {
    match (by_direct, by_mona) {
        (Status::Proved(_), Status::Violated(_)) | (Status::Violated(_), Status::Proved(_)) => true,
        (Status::Unknown(open), Status::Proved(_)) => open.is_beyond_invariants(),
        // Weights and clauses have no formula, so MONA does not search them.
        (Status::Proved(proved), Status::Unknown(open)) => {
            let has_formula =
                !proved.uses_clauses() && !proved.invariants.iter().any(|kind| kind.is_weighted());
            has_formula && open.is_beyond_invariants()
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests;
