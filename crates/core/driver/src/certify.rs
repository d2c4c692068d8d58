//! Checks a stored certificate, after a repair if it needs one.

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Certified, Failure, Family, Repair};
use paramcheck_text::source::SourceFile;

/// The result of [`certify`].
#[derive(Clone, Debug)]
pub struct Certification {
    /// The judgment of the checker.
    pub certified: Certified,
    /// The text that the checker has accepted, if the given one needed a repair.
    pub repaired: Option<String>,
}

/// Checks a certificate. If it is rejected, recomputes its refutations, and checks it again.
///
/// The repair yields only a text, so a fault in it cannot make the checker accept a false claim.
///
/// # Errors
/// The file is not a certificate, or a limit is reached.
pub fn certify(
    family: &dyn Family,
    certificate: &SourceFile,
    budget: &Budget,
) -> Result<Certification, Failure> {
    if let certified @ Certified::Accepted(_) = family.certify(certificate, budget)? {
        return Ok(Certification { certified, repaired: None });
    }

    let text = match family.repair(certificate, budget)? {
        Repair::Done(text) => text,
        Repair::Failed(reason) => {
            return Ok(Certification { certified: Certified::Rejected(reason), repaired: None });
        }
    };
    let certified = family.certify(&SourceFile::new(&certificate.name, &text), budget)?;
    let repaired = matches!(certified, Certified::Accepted(_)).then_some(text);
    Ok(Certification { certified, repaired })
}
