//! Symbolic parameters and assumptions, as they affect the selection of instances and the scope of results.

use std::ops::RangeInclusive;

use itertools::Itertools;
use paramcheck_interface::{Failure, Selection, Symbolic};
use paramcheck_rewriting_instance::structure::Signature;
use paramcheck_rewriting_model::linear::{Inequality, is_infeasible};
use paramcheck_rewriting_protocol::codes::CONTRADICTORY;
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::VariableId;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Budget;

use super::instance::{self, Selected};
use super::model::RewritingModel;

/// The maximum number of instances among which one that satisfies the assumptions is sought.
const MAX_TRIED: usize = 1_000;

/// The number of sizes beyond the typical one among which it is sought.
const FURTHER_SIZES: usize = 30;

/// The result of the search for an instance that satisfies the assumptions.
enum Admitted {
    Found(Box<instance::Instance>),
    None,
    /// A limit was reached.
    Unknown,
}

impl RewritingModel {
    /// Returns the parameters that the settings do not fix, with their names.
    pub(super) fn free_parameters(&self) -> impl Iterator<Item = (VariableId, String)> {
        let named = self
            .protocol
            .parameters
            .variables
            .iter()
            .map(|id| (*id, self.protocol.variables[*id].name.clone()));
        named.filter(|(_, name)| !self.core.settings.parameters.contains_key(name))
    }

    /// Describes all values that the assumptions allow, if the model has assumptions.
    pub(super) fn all_parameters(&self) -> Option<Symbolic> {
        let names = self.free_parameters().map(|(_, name)| name).collect_vec();
        let assumptions = self.protocol.parameters.texts.clone();
        let is_determined =
            names.is_empty() && matches!(self.selected, Some(Selected::One(_) | Selected::Alike(_)));
        (!assumptions.is_empty() && !is_determined).then_some(Symbolic::All { names, assumptions })
    }

    /// Describes the values of the free parameters in `state`, if there are any.
    pub(super) fn chosen_parameters(&self, instance: &Instance<'_>, state: &State) -> Option<Symbolic> {
        self.free_parameters().next()?;
        let values = self
            .free_parameters()
            .filter_map(|(id, name)| Some((name, state[instance.slot(id, None, &[])?])));
        Some(Symbolic::Chosen { values: values.collect() })
    }

    /// Returns the first of `sizes` that the assumptions are not known to exclude with all smaller ones, if any.
    pub(super) fn first_admitted_size(&self, sizes: RangeInclusive<usize>) -> Option<usize> {
        let parameters = &self.protocol.parameters;
        if parameters.conditions == 0 {
            return Some(*sizes.start());
        }
        let mut coefficients = vec![0; parameters.variables.len()];
        coefficients.extend(self.protocol.architecture.types.iter().map(|_| -1));
        let sizes = sizes.collect_vec();
        let excluded = sizes.partition_point(|size| {
            let at_most = Inequality { coefficients: coefficients.clone(), constant: *size as i128 };
            is_infeasible([&parameters.assumptions[..], &[at_most]].concat())
        });
        sizes.get(excluded).copied()
    }

    /// Resolves a selection. A typical instance is replaced by another one if the assumptions exclude it.
    ///
    /// # Errors
    /// The selection is invalid, or the assumptions exclude all its instances.
    pub(super) fn resolve(&self, selection: &Selection, budget: &Budget) -> Result<Selected, Failure> {
        let selected = Selected::new(&self.core.system, selection, budget)?;
        if self.protocol.parameters.conditions == 0
            || !matches!(self.admitted(&selected, budget), Admitted::None)
        {
            return Ok(selected);
        }
        if *selection == Selection::Typical
            && let Admitted::Found(other) =
                self.admitted(&Selected::Sizes(1..=selected.sizes().end() + FURTHER_SIZES), budget)
        {
            return Ok(Selected::One(other));
        }
        let message =
            format!("no instance with {} satisfies the assumptions", selected.components(&self.core.system));
        let error = Diagnostic::new(&CONTRADICTORY, message, self.protocol.initial[0].span, "");
        Err(error.help("select other sizes with --size, or give the parameters other values").into())
    }

    /// Returns the most balanced selected instance of the largest size or, if the assumptions exclude it, another one.
    pub(super) fn representative(&self, budget: &Budget) -> Result<instance::Instance, Failure> {
        let selected = self.selection(budget)?;
        let balanced = selected.one(&self.core.system, budget)?.into_owned();
        if self.is_excluded(&balanced, budget)
            && let Admitted::Found(other) = self.admitted(&selected, budget)
        {
            return Ok(*other);
        }
        Ok(balanced)
    }

    /// Whether no values of the parameters satisfy the assumptions in this instance.
    pub(super) fn is_excluded(&self, unfolded: &instance::Instance, budget: &Budget) -> bool {
        self.protocol.parameters.conditions > 0
            && self
                .instance(&unfolded.net, budget)
                .is_ok_and(|instance| instance.parameter_values().is_empty())
    }

    fn admitted(&self, selected: &Selected, budget: &Budget) -> Admitted {
        let mut instances = selected.all(&self.core.system, Signature::default());
        for _ in 0..MAX_TRIED {
            match instances.next(budget) {
                Ok(Some(unfolded)) if self.is_excluded(&unfolded, budget) => {}
                Ok(Some(unfolded)) => return Admitted::Found(Box::new(unfolded.into_owned())),
                Ok(None) => return Admitted::None,
                Err(_) => break,
            }
        }
        Admitted::Unknown
    }
}
