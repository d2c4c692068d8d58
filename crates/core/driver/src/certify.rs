//! Checks a stored certificate, after a repair if it needs one.

use std::collections::BTreeSet;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Certified, Failure, Family, Model, Repair};
use paramcheck_text::source::SourceFile;

use crate::check::vacuity::VacuityTest;

/// The result of [`certify`].
#[derive(Clone, Debug)]
pub struct Certification {
    /// The judgment of the checker. The result of a valid certificate is unknown if its property is vacuous.
    pub certified: Certified,
    /// The text that the checker has accepted, if the given one needed a repair.
    pub repaired: Option<String>,
}

/// Checks a certificate for `model`, whose family is given too. If it is rejected, repairs it and checks it again.
///
/// The repair yields only a text, so a fault in it cannot make the checker accept a false claim.
///
/// # Errors
/// The file is not a certificate, or a limit is reached.
pub fn certify(
    model: &dyn Model,
    family: &dyn Family,
    certificate: &SourceFile,
    budget: &Budget,
) -> Result<Certification, Failure> {
    let mut certified = family.certify(certificate, budget)?;
    let mut repaired = None;
    if let Certified::Rejected(_) = certified {
        match family.repair(certificate, budget)? {
            Repair::Done(text) => {
                certified = family.certify(&SourceFile::new(&certificate.name, &text), budget)?;
                repaired = Some(text);
            }
            Repair::Failed(reason) => certified = Certified::Rejected(reason),
        }
    }

    let Certified::Accepted(proved) = certified else {
        return Ok(Certification { certified, repaired: None });
    };
    let result = VacuityTest::new(model, &BTreeSet::new()).apply(*proved, budget);
    Ok(Certification { certified: Certified::Accepted(Box::new(result)), repaired })
}
