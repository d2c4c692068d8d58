//! Pictures of a protocol.

use paramcheck_interface::{About, Failure};
use paramcheck_text::limits::Budget;

use super::ProtocolModel;

pub(super) fn draw(_: &ProtocolModel, picture: &str, _: &About<'_>, _: &Budget) -> Result<String, Failure> {
    Err(Failure::unsupported(format!("PICTURES {picture}"), ""))
}
