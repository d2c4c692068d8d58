//! Export of the Petri net of an instance with variables, which is the corresponding instance of the expansion.

use std::collections::BTreeMap;
use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{About, Failure};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_rules::component::{State, Transition};
use paramcheck_rewriting_rules::rule::Atom;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_translation::expansion::{Expansion, NoExpansion, Variables};

use super::{net, no_expansion};
use crate::model::instance::{SelectedInstance, not_unfolded};
use crate::model::{Core, RewritingModel};

/// The comment on a net whose model may have runtime errors.
const FAULT_COMMENT: &str = "<!-- caution: a step with a runtime error is disabled here, so check the model with `-p fault` too -->\n";

/// Exports the net of the instance with this `tree`.
pub(super) fn emit(
    model: &RewritingModel,
    tree: &RewritingTree,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<Vec<u8>, Failure> {
    let mut system = match model.exported_expansion() {
        Some(expansion) => System::clone(&expansion.system),
        None => exact_expansion(&model.protocol, budget).map_err(|reason| no_expansion(format, reason))?,
    };
    defer_initial_choices(&mut system);

    let lifted =
        SelectedInstance::unfold(&system, Expansion::lift(&system, tree), budget).map_err(not_unfolded)?;
    let core = Core { system: Arc::new(system), ..model.core.clone() };
    let mut bytes = net::emit(&core, &lifted, &[], format, about, budget)?;
    if format == "pnml" && model.can_fault {
        bytes.extend(FAULT_COMMENT.bytes());
    }
    Ok(bytes)
}

/// Returns the expansion of all variables, unless it would only approximate some of them.
fn exact_expansion(protocol: &Protocol, budget: &Budget) -> Result<System, NoExpansion> {
    if protocol.has_value_sorts() || !protocol.sorts.is_empty() {
        return Err(NoExpansion::Unsupported("it has a type with infinitely many values".to_owned()));
    }
    if !protocol.parameters.variables.is_empty() {
        return Err(NoExpansion::Unsupported("it has a `param`".to_owned()));
    }
    Ok(Expansion::new(protocol, &[], Variables::All, budget)?.system)
}

/// Lets each component with several initial states choose one in a first step, since a net has one initial marking.
fn defer_initial_choices(system: &mut System) {
    let mut choices = BTreeMap::new();
    for atom in system.rules.iter_mut().flat_map(|rule| &mut rule.atoms) {
        if let Atom::Instance(atom) = atom
            && atom.initial.len() > 1
        {
            let ty = &mut system.types[atom.component];
            let from = *choices.entry((atom.component, atom.initial.clone())).or_insert_with(|| {
                let from =
                    ty.states.push(State { name: format!("(choice {})", ty.states.len()), is_final: false });
                for &to in &atom.initial {
                    ty.transitions.push(Transition { from, port: None, to });
                }
                from
            });
            atom.initial = vec![from];
        }
    }
}
