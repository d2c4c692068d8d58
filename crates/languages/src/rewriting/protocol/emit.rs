//! Export of a protocol to the formats of other tools.

use paramcheck_interface::{About, Failure};
use paramcheck_text::limits::Budget;

use super::ProtocolModel;

pub(super) fn emit(_: &ProtocolModel, format: &str, _: &About<'_>, _: &Budget) -> Result<String, Failure> {
    Err(Failure::unsupported(format!("EXPORT {format}"), "PRODUCT"))
}
