//! Omits the `init` and `assume` conditions that an expansion cannot express.
//!
//! That only adds instances and initial states, so every run of the protocol remains. A condition that may have a
//! runtime error is never omitted, since that error would be lost.

use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::model::{Expr, Protocol};

use super::cases::Splitter;
use super::cone::Cone;
use super::layout::Layout;
use super::{NoExpansion, Variables};

/// Returns the protocol to expand in place of `protocol`, whose expansion has failed for this `reason`.
///
/// # Errors
/// No initial condition is to blame, or the budget is exhausted.
pub(super) fn weakened(
    protocol: &Protocol,
    reason: NoExpansion,
    budget: &Budget,
) -> Result<Protocol, NoExpansion> {
    if protocol.initial.is_empty() || matches!(reason, NoExpansion::Stopped(_)) {
        return Err(reason);
    }

    let mut probe = Protocol {
        actions: IndexVec::new(),
        port_transitions: IndexVec::new(),
        initial: Vec::new(),
        termination: None,
        finished: Vec::new(),
        ..protocol.clone()
    };
    probe.parameters.conditions = 0;
    let assumptions =
        protocol.initial[..protocol.parameters.conditions].iter().flat_map(Expr::conjuncts).count();

    let mut is_weaker = false;
    for (position, conjunct) in protocol.initial.iter().flat_map(Expr::conjuncts).enumerate() {
        probe.initial.push(conjunct.clone());
        match expand_start(&probe, budget) {
            Ok(()) => probe.parameters.conditions += usize::from(position < assumptions),
            Err(NoExpansion::Stopped(stop)) => return Err(stop.into()),
            Err(_) if conjunct.contains(&|part| protocol.has_own_fault(part)) => return Err(reason),
            Err(_) => {
                probe.initial.pop();
                is_weaker = true;
            }
        }
    }

    if is_weaker {
        Ok(Protocol { initial: probe.initial, parameters: probe.parameters, ..protocol.clone() })
    } else {
        Err(reason)
    }
}

/// Tries to expand a protocol without steps.
fn expand_start(probe: &Protocol, budget: &Budget) -> Result<(), NoExpansion> {
    let cone = Cone::new(probe, &[], (Variables::Cone, &[]), budget)?;
    let layout = Layout::new(&cone, &[])?;
    Splitter::new(&layout, budget)?.behavior(false).map(drop)
}
