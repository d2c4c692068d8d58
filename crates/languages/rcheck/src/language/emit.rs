//! The output formats of R-CHECK.

use paramcheck_base::limits::Budget;
use paramcheck_checker::{Finite, export};
use paramcheck_interface::{About, Failure, Needs, Output};
use paramcheck_temporal::system::Fairness;
use paramcheck_text::comment;

use super::model::RcheckModel;
use super::{INFO, graph};
use crate::program::smv::smv;
use crate::runs::{Goal, no_start};
use crate::semantics::initial::{Quota, initial_values};
use crate::syntax::model::System;

pub(super) const RWS: Output = Output {
    name: "rws",
    help: "With TYPE=any, the rewriting system on which a property is proved",
    extensions: &["rws"],
    needs: Needs::Nothing,
};

pub(super) const FORMATS: &[Output] = &[
    Output { help: "A model for NuSMV with every SPEC, or the selected properties", ..export::SMV },
    export::PROMELA,
    export::C,
    export::C_STANDALONE,
    export::CHC,
    export::AIGER,
    export::TRIPLES,
    export::LTS,
    RWS,
];

pub(super) fn emit(
    model: &RcheckModel,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<Vec<u8>, Failure> {
    export::reject_properties(format, about)?;
    export::reject_fairness(format, &model.settings)?;
    if !export::is_program(format) {
        export::reject_bound(format, about)?;
    }
    // Without an initial state, another tool would prove anything.
    check_start(&model.system)?;

    let system = &model.system;

    let text = match format {
        "smv"
            if about.options.max_steps.is_none()
                && let Some(specs) = selected_specs(model, about) =>
        {
            let module = smv(system, &specs).map_err(export::not_writable)?;
            Ok(smv_header(model) + &module)
        }
        "rws" => Err(Failure::unsupported(
            "`--as rws` translates a system with any number of agents",
            "add TYPE=any for an agent type",
        )),
        "lts" => export::lts(&graph::state_space(model, about, budget)?, about, budget),
        _ if FORMATS.iter().any(|output| output.name == format) => {
            return export::emit(model, format, about, budget);
        }
        _ => Err(INFO.no_such_output(format)),
    };
    text.map(Vec::from)
}

/// Returns the header of the direct translation to SMV.
fn smv_header(model: &RcheckModel) -> String {
    let text = format!(
        "model:     {}\n\nEach SPEC is an LTL property, which is also false if a runtime error is reachable.\n  \
         NuSMV FILE\n{}",
        model.name(),
        export::SMV_MEANING
    );
    comment::lines("-- ", &text)
}

/// Checks that each instance has initial values, without listing them all.
fn check_start(system: &System) -> Result<(), Failure> {
    for id in system.instances.indices() {
        let values = initial_values(system, id, Quota { wanted: 1, ..Quota::ALL });
        if values.map_err(|reason| no_start(Some(reason)))?.is_empty() {
            return Err(no_start(None));
        }
    }
    Ok(())
}

/// The positions of the selected SPECs, or else of all, if the direct translation to SMV can express them. It has
/// neither built-in properties nor fairness.
fn selected_specs(model: &RcheckModel, about: &About<'_>) -> Option<Vec<usize>> {
    let mut positions = Vec::new();
    for (id, goal) in model.goals.enumerate() {
        let is_default = about.properties.is_empty() && matches!(goal, Goal::Spec(..));
        if is_default || about.properties.contains(&id) {
            let Goal::Spec(position, Fairness::None) = goal else { return None };
            positions.push(*position);
        }
    }
    Some(positions)
}
