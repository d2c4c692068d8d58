//! Tells how much a model depends on arithmetic, and so whether a solver is worth a turn.

use paramcheck_rewriting_lemmas::places::is_net;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::model::{Body, Expr, ExprKind, Protocol, Statement};
use paramcheck_rewriting_search::subject::Subject;

/// The use of numbers in a model.
#[derive(Clone, Copy)]
pub(crate) struct Arithmetic {
    /// Whether a step has a value that only a solver knows.
    pub(crate) steps_compute: bool,
    /// Whether a step or an invariant has one, or a step adds numbers. Then lemmas about numbers may help.
    pub(crate) is_numeric: bool,
    /// Whether the steps only add constants to shared numbers, as in a Petri net. Only a solver can use its place invariants.
    pub(crate) is_net: bool,
}

impl Arithmetic {
    pub(crate) fn of(subject: Subject<'_>) -> Arithmetic {
        let protocol = subject.protocol;
        let mut steps_compute = false;
        protocol.visit(&mut |part| steps_compute |= is_computed(part));

        let steps_add = protocol.actions.indices().any(|id| adds(protocol, protocol.ideal_body(id)));
        let invariants_compute = subject.invariants().iter().any(|(_, error)| error.contains(&is_computed));
        let is_numeric = steps_compute || steps_add || invariants_compute;
        Arithmetic { steps_compute, is_numeric, is_net: is_net(protocol) }
    }
}

/// Whether a property has a value that only a solver knows.
pub(crate) fn computes(goal: SafetyGoal<'_>) -> bool {
    matches!(goal, SafetyGoal::Condition(error) if error.contains(&is_computed))
}

/// Whether no other prover knows the value of a form.
fn is_computed(part: &Expr) -> bool {
    match &part.kind {
        ExprKind::Value(_) | ExprKind::Numbered(_) => true,
        ExprKind::Sum(local, _) => local.ty.component().is_some() && !part.is_count(),
        _ => false,
    }
}

/// Whether a step stores the result of a computation, other than the length of a sequence.
fn adds(protocol: &Protocol, body: &Body) -> bool {
    let mut adds = false;
    Statement::visit(&body.block, &mut |statement| {
        if let Statement::Assign { place, value: Some(value) } = statement
            && protocol.cells(place.variable).is_none()
            && protocol.length_of(place.variable).is_none()
        {
            adds |= value.contains(&|part| matches!(part.kind, ExprKind::Arithmetic(..)));
        }
    });
    adds
}
