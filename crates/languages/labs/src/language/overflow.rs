//! The remarks that name `--wrap` if an overflow prevents a proof, whichever engine has searched for it.

use paramcheck_base::limits::Budget;

use super::LabsModel;
use crate::program::engine::Engine;

/// The remark on a counterexample that ends in an overflow.
pub(super) const REMEDY: &str = "with --wrap, integers wrap around instead of overflowing";

/// Returns a remark if value analysis finds no bound on some variable. Its overflow may take more steps than any search
/// covers, so a longer search would not help.
pub(super) fn remark(model: &LabsModel, budget: &Budget) -> Option<String> {
    let width = model.rules.width;
    if width.wraps() {
        return None;
    }

    let (least, greatest) = width.bounds();
    let engine = Engine::new(&model.system, model.rules, budget).ok()?;
    let cell = engine
        .values()
        .iter()
        .position(|values| values.bounds().is_some_and(|(low, high)| low == least || high == greatest))?;
    let (_, name) = model.system.cell_name(cell);
    Some(format!("`{name}` may exceed {} bits, and then no search gives a proof; {REMEDY}", width.bits()))
}
