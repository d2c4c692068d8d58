//! Symbolic parameters and assumptions, as they affect the selection of instances and the scope of results.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Failure, Selection, Symbolic};
use paramcheck_rewriting_protocol::codes::{CONTRADICTORY, VACUOUS_INSTANCE};
use paramcheck_rewriting_protocol::instance::{Instance, State};
use paramcheck_rewriting_protocol::model::VariableId;
use paramcheck_rewriting_search::sizes::least_selection;
use paramcheck_rewriting_unfolding::structure::Signature;
use paramcheck_text::diagnostic::Diagnostic;

use super::RewritingModel;
use super::instance::{self, Selected};

/// The maximum number of instances among which one that satisfies the assumptions is sought.
const MAX_TRIED: usize = 1_000;

/// The number of sizes beyond the typical one among which it is sought.
const FURTHER_SIZES: usize = 30;

/// The result of the search for an instance that satisfies the assumptions.
enum Admitted {
    Found(Box<instance::SelectedInstance>),
    None,
    /// A limit was reached.
    Unknown,
}

impl RewritingModel {
    /// Returns the parameters that the settings do not fix, with their names.
    pub(crate) fn free_parameters(&self) -> impl Iterator<Item = (VariableId, String)> {
        let named = self
            .protocol
            .parameters
            .variables
            .iter()
            .map(|id| (*id, self.protocol.variables[*id].name.clone()));
        named.filter(|(_, name)| !self.core.settings.parameters.contains_key(name))
    }

    /// Describes all values that the assumptions and the `limits` allow, if there are any such conditions.
    pub(crate) fn all_parameters(&self, limits: &[String]) -> Option<Symbolic> {
        if let Some(restriction) = &self.abstraction.restriction {
            assert!(self.protocol.parameters.texts.is_empty(), "an imported model has no `assume`");
            let assumptions = vec![restriction.clone()];
            return Some(Symbolic::All { names: Vec::new(), assumptions, is_stated: false });
        }

        let names = self.free_parameters().map(|(_, name)| name).collect_vec();
        let assumptions = [&self.protocol.parameters.texts, limits].concat();
        let is_determined =
            names.is_empty() && matches!(self.selected, Some(Selected::One(_) | Selected::Alike(_)));
        let is_stated = limits.is_empty();
        (!assumptions.is_empty() && !is_determined).then_some(Symbolic::All { names, assumptions, is_stated })
    }

    /// Describes the values of the free parameters in `state`, if there are any.
    pub(crate) fn chosen_parameters(&self, instance: &Instance<'_>, state: &State) -> Option<Symbolic> {
        self.free_parameters().next()?;
        let values = self
            .free_parameters()
            .filter_map(|(id, name)| Some((name, state[instance.slot(id, None, &[])?])));
        Some(Symbolic::Chosen { values: values.collect() })
    }

    /// Resolves a selection. A typical instance is replaced by another one if the assumptions exclude it.
    ///
    /// # Errors
    /// The selection is invalid, or the assumptions exclude all its instances.
    pub(crate) fn resolve(&self, selection: &Selection, budget: &Budget) -> Result<Selected, Failure> {
        let selected = Selected::new(&self.core.system, selection, budget)?;
        if self.protocol.parameters.conditions == 0
            || !matches!(self.admitted(&selected, budget), Admitted::None)
        {
            return Ok(selected);
        }
        if *selection == Selection::Typical {
            let further = Selection::Sizes(1..=selected.sizes().end() + FURTHER_SIZES);
            for other in [further].into_iter().chain(least_selection(&self.protocol)) {
                let candidates = Selected::new(&self.core.system, &other, budget)?;
                if let Admitted::Found(other) = self.admitted(&candidates, budget) {
                    return Ok(Selected::One(other));
                }
            }
        }
        let message =
            format!("no instance with {} satisfies the assumptions", selected.components(&self.core.system));
        let error = Diagnostic::new(&CONTRADICTORY, message, self.protocol.initial[0].span, "");
        let bounds = if self.protocol.has_value_sorts() { ", raise --bound" } else { "" };
        Err(error
            .help(format!("select other sizes with --size{bounds}, or give the parameters other values"))
            .into())
    }

    /// Returns a balanced selected instance of the largest size or, if the assumptions exclude it, another one.
    pub(crate) fn representative(&self, budget: &Budget) -> Result<instance::SelectedInstance, Failure> {
        let selected = self.selection(budget)?;
        let balanced = selected.one(&self.core.system, budget)?.into_owned();
        if self.subject().excludes(&balanced.net, budget)
            && let Admitted::Found(other) = self.admitted(&selected, budget)
        {
            return Ok(*other);
        }
        Ok(balanced)
    }

    /// Warns about the first selected instance that the assumptions exclude, if the bounds may be the cause.
    pub(crate) fn skipped_by_bounds(&self, budget: &Budget) -> Option<Diagnostic> {
        if self.protocol.parameters.limits.is_empty() {
            return None;
        }
        let selected = self.selected.as_ref()?;
        let mut instances = selected.all(&self.core.system, Signature::default());
        while let Ok(Some(net)) = instances.next(budget) {
            if self.subject().excludes(&net, budget) {
                let components = super::sizes::of_tree(&self.core.system, net.tree());
                let message = format!("some instances were skipped; the first has {components}");
                let label = "no parameters within the bounds satisfy the assumptions";
                let span = self.protocol.initial[0].span;
                let warning = Diagnostic::new(&VACUOUS_INSTANCE, message, span, label);
                return Some(warning.help("raise --bound, or select other sizes with --size"));
            }
        }
        None
    }

    fn admitted(&self, selected: &Selected, budget: &Budget) -> Admitted {
        let mut instances = selected.all(&self.core.system, Signature::default());
        for _ in 0..MAX_TRIED {
            match instances.next(budget) {
                Ok(Some(unfolded)) if self.subject().excludes(&unfolded, budget) => {}
                Ok(Some(unfolded)) => return Admitted::Found(Box::new(unfolded.into_owned().into())),
                Ok(None) => return Admitted::None,
                Err(_) => break,
            }
        }
        Admitted::Unknown
    }
}
