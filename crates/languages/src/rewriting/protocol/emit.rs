//! Export of a protocol to the formats of other tools.

use paramcheck_interface::{About, Failure};
use paramcheck_text::limits::Budget;

use super::{ProtocolModel, clauses, product, programs};
use crate::rewriting::{cubicle, expanded};

pub(super) fn emit(
    model: &ProtocolModel,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<String, Failure> {
    if programs::writes(format) {
        return programs::emit(model, format, about, budget);
    } else if format == clauses::SMT.name {
        return clauses::emit(model, about, budget);
    } else if format == expanded::RWS.name {
        return match model.dialect.is_imported {
            true => cubicle::translation(&model.core.source),
            false => expanded::emit(&model.core, budget),
        };
    }
    product::emit(model, format, about, budget)
}
