//! Export of a protocol to the formats of other tools.

use paramcheck_interface::{About, Failure};
use paramcheck_text::limits::Budget;

use super::{ProtocolModel, clauses, product, programs};
use crate::language::{cubicle, expanded};

pub(super) fn emit(
    model: &ProtocolModel,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<Vec<u8>, Failure> {
    if programs::writes(format) {
        return programs::emit(model, format, about, budget);
    } else if format == clauses::SMT.name {
        return clauses::emit(model, about, budget).map(Vec::from);
    } else if format == expanded::RWS.name {
        return match model.dialect.is_imported {
            true => cubicle::translation(&model.core.source).map(Vec::from),
            false => expanded::emit(&model.core, budget).map(Vec::from),
        };
    }
    product::emit(model, format, about, budget)
}
