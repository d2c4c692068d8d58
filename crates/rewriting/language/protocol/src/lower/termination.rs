//! Lowers the declarations `final when`, which say where a run may end.
//!
//! Outside the components, the condition is about the whole state. Inside one, it says that this component has finished:
//!
//! ```text
//! component Job { var phase: {fresh, done} = fresh; final when phase == done; }
//! ```
//!
//! The whole state is then final if each component has finished or is in a `final` state.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_syntax::ast::{ComponentItem, Model};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::items;
use super::values::expression::{Context, Scope};
use crate::model::build::{all, constant, equal, forall, read, value};
use crate::model::{Condition, Domain, Expr, Local, LocalId, Protocol};

/// Fills in the conditions under which a component has finished, and that under which a run may end.
pub(super) fn lower(model: &Model, protocol: &mut Protocol, report: &mut Vec<Diagnostic>) {
    let mut scope = Scope::new(protocol);
    let mut conditions = Vec::new();
    for item in items!(model, Final) {
        scope.enter(Context::Step);
        match scope.condition(&item.condition) {
            Ok(condition) => conditions.push(condition),
            Err(error) => report.push(error),
        }
    }

    let mut finished = Vec::new();
    for component in items!(model, Component) {
        let types = &protocol.architecture.types;
        let Some(ty) = types.indices().find(|ty| types[*ty].name == component.name.text) else { continue };
        for item in &component.items {
            let ComponentItem::FinalWhen(item) = item else { continue };
            let own = scope.enter_component(Context::Step, ty, item.span);
            match scope.condition(&item.condition) {
                Ok(body) => finished.push(Condition { names: vec![own], body }),
                Err(error) => report.push(error),
            }
        }
    }
    report.extend(scope.warnings);

    protocol.finished = finished;
    protocol.names.termination = items!(model, Final).map(|item| item.condition.clone()).collect();
    if let Some(first) = protocol.finished.first() {
        let types = protocol.architecture.types.indices().filter(|ty| protocol.value_sort(*ty).is_none());
        let all_finished = Expr { span: first.body.span, ..all(types.map(|ty| have_finished(protocol, ty))) };
        protocol.names.all_finished = Some(all_finished.clone());
        conditions.push(all_finished);
    }
    protocol.termination = conditions.first().map(|first| first.span).map(|span| Expr::any(conditions, span));
}

/// Returns the condition that each component of a type has finished, or is in a `final` state.
fn have_finished(protocol: &Protocol, ty: TypeId) -> Expr {
    // `self` is the first name of each condition. A trace shows this name for a witness.
    let own = Local::new(LocalId::new(0), "unfinished".to_owned(), Domain::Component(ty).into());
    let mut reasons = Vec::new();
    if let Some(states) = &protocol.states[ty] {
        let current = read(protocol, states.variable, vec![value(&own)]);
        for (state, _) in
            protocol.architecture.types[ty].states.enumerate().filter(|(_, state)| state.is_final)
        {
            reasons.push(equal(current.clone(), constant(states.values[state], &current.ty)));
        }
    }
    reasons.extend(protocol.finished_of(ty).cloned());

    // Each condition stays, even beside `true`, since it may have a runtime error.
    forall(&[own], Expr::any(reasons, Span::default()))
}
