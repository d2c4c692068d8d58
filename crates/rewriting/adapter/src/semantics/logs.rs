//! The steps of an instance that may match an entry of a log, and the reason why there is none.
//!
//! A log is rejected only if no step was missed. So each function also reports the [`Gaps`] that the bounds leave.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_interface::{Candidates, Field, Gaps, Log, Value, Wanted};
use paramcheck_rewriting_protocol::instance::{SlotId, State};
use paramcheck_rewriting_protocol::model::{ActionId, Initial};
use paramcheck_rewriting_protocol::semantics::{Found, Known, Misfit, Need, Origin, UNSET};
use paramcheck_rewriting_syntax::vocabulary::Rewriting;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::reading::excerpt;

use super::{MAX_OFFERED, Reference, Step};

/// The tables for one log.
#[derive(Default)]
pub(super) struct LogIndex {
    /// The actions and the interactions, by the names in their calls.
    origins: BTreeMap<String, Vec<Origin>>,
    /// The opaque and ordered values in the log. A choice that it does not record may have been any of them.
    mentioned: Known,
}

impl LogIndex {
    pub(super) fn new(reference: &Reference<'_>, log: &Log) -> Self {
        let instance = reference.instance;
        let mut origins: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for origin in reference.origins() {
            let name = match origin {
                Origin::Action(id) => instance.protocol.actions[id].name.clone(),
                Origin::Interaction(_) => reference.call_of(origin, &[]).action,
            };
            origins.entry(name).or_default().push(origin);
        }

        let mut mentioned = Known::new();
        for sort in instance.protocol.sorts.indices() {
            let mut values = Vec::new();
            for Field { value, .. } in
                log.entries.iter().flat_map(|entry| entry.arguments.iter().chain(&entry.state))
            {
                for scalar in value.scalars() {
                    values.extend(instance.sort_value_named(sort, &scalar.to_string()));
                }
            }
            mentioned.push(values.into_iter().sorted().dedup().collect());
        }
        LogIndex { origins, mentioned }
    }

    /// Returns the origins that have the `wanted` action.
    fn named(&self, wanted: Wanted<'_>) -> Vec<Origin> {
        match wanted.action {
            Some(name) => self.origins.get(name).cloned().unwrap_or_default(),
            None => self.origins.values().flatten().copied().collect(),
        }
    }
}

impl Reference<'_> {
    /// Returns the reasons why the initial states with the `chosen` values may not all be offered.
    pub(super) fn initial_gaps(&self, chosen: &[Option<Value>]) -> Gaps {
        let instance = self.instance;
        let partial = self.interpreter.partial();
        let mut gaps = Gaps::default();
        for ((&entry, slots), chosen) in self.entries.iter().zip(&self.variables().slots).zip(chosen) {
            let is_pinned = |slot: SlotId| instance.pinned.contains_key(&instance.slots[slot].variable);
            let open = slots
                .iter()
                .copied()
                .filter(|slot| partial[*slot] == UNSET || is_pinned(*slot))
                .collect_vec();
            let is_unbounded = open.iter().any(|slot| self.has_unbounded_start(*slot));
            let is_partly_offered = match chosen {
                Some(given) if instance.entry_given(entry, given).is_some() => false,
                Some(given)
                    if open.iter().any(|slot| instance.is_beyond(instance.slot_type(*slot), given)) =>
                {
                    gaps.exceeds_bounds = true;
                    false
                }
                Some(_) => is_unbounded,
                None => {
                    let combinations =
                        open.iter().map(|slot| self.count_starts(*slot)).fold(1, usize::saturating_mul);
                    is_unbounded
                        || combinations > MAX_OFFERED
                        || open.iter().any(|slot| is_pinned(*slot) || self.is_renamed(*slot))
                }
            };
            if is_partly_offered && gaps.open_choice.is_none() {
                gaps.open_choice = Some(format!("the initial value of `{}`", instance.entry_name(entry)));
            }
        }
        gaps
    }

    /// Whether a slot with several initial values may have further ones beyond the bounds.
    fn has_unbounded_start(&self, slot: SlotId) -> bool {
        let protocol = self.instance.protocol;
        let variable = self.instance.slots[slot].variable;
        let is_free = protocol.is_value_sort(self.instance.slot_type(slot))
            || protocol.parameters.variables.contains(&variable)
            || protocol.is_set(variable)
                && protocol.variables[variable].indices.iter().any(|ty| protocol.is_value_sort(ty));
        protocol.value_sorts.has_free_start
            && is_free
            && !protocol.value_sorts.computed_starts.contains_key(&variable)
    }

    /// Whether the initial values of a slot are offered only up to a renaming, although the log has names for some.
    fn is_renamed(&self, slot: SlotId) -> bool {
        let sort = self.instance.slot_type(slot).sort();
        sort.is_some_and(|sort| {
            !self.log.mentioned[sort].is_empty() || self.instance.number_type(sort).is_some()
        })
    }

    /// Returns the number of initial values of a slot, or a lower bound that exceeds [`MAX_OFFERED`].
    fn count_starts(&self, slot: SlotId) -> usize {
        let instance = self.instance;
        match &instance.slots[slot].initial {
            Initial::OneOf(values) => values.len(),
            _ if instance
                .protocol
                .value_sorts
                .computed_starts
                .contains_key(&instance.slots[slot].variable) =>
            {
                1
            }
            _ => instance.values(instance.slot_type(slot)).take(MAX_OFFERED + 1).count().max(1),
        }
    }

    /// Returns the steps that have the wanted action and arguments, and the wanted value in each slot that gets `any`.
    pub(super) fn logged_steps(&self, state: &State, wanted: Wanted<'_>) -> Result<Candidates<Step>, Stop> {
        let mentioned = &self.log.mentioned;
        let mut found = Found::default();
        for origin in self.log.named(wanted) {
            match origin {
                Origin::Action(id) => match self.instance.arguments_given(id, wanted.arguments) {
                    Ok(given) => {
                        self.interpreter.add_given_steps(id, &given, state, mentioned, &mut found)?
                    }
                    Err(Misfit::Beyond(_)) => found.is_cut = true,
                    Err(Misfit::Name(_) | Misfit::Value(_)) => {}
                },
                Origin::Interaction(id) if wanted.admits(&self.call_of(origin, &[])) => {
                    self.interpreter.add_interaction_steps(id, state, &mut found)?;
                }
                Origin::Interaction(_) => {}
            }
        }

        let mut is_beyond = false;
        let mut given = |slot: SlotId| {
            let variable = self.variables().of_slot[slot]?;
            let value = &wanted.values.iter().find(|given| given.variable == variable)?.value;
            if let Some(values) = self.instance.entry_given(self.entries[variable], value) {
                return Some(values[self.variables().slots[variable].iter().position(|own| *own == slot)?]);
            }

            // No value matches, so one suffices to show the difference.
            let exceeds = self.instance.is_beyond(self.instance.slot_type(slot), value);
            is_beyond |= exceeds;
            exceeds.then_some(state[slot])
        };
        self.interpreter.complete_steps(state, mentioned, &mut given, &mut found)?;

        let action = wanted.action.map_or("a step".to_owned(), |name| format!("`{name}`"));
        let open_choice = found.is_open.then(|| format!("a number or an opaque value that {action} chooses"));
        Ok(Candidates {
            steps: found.steps,
            gaps: Gaps { exceeds_bounds: found.is_cut || is_beyond, open_choice },
        })
    }

    /// Explains why no step has the wanted action and arguments.
    pub(super) fn logged_obstacle(&self, state: &State, wanted: Wanted<'_>) -> Result<Option<String>, Stop> {
        let Some(name) = wanted.action else { return Ok(None) };
        let origins = self.log.named(wanted);
        if origins.is_empty() {
            let near = nearest(name, self.log.origins.keys().map(String::as_str));
            let hint = near.map(|near| format!("; {}", suggestion(near))).unwrap_or_default();
            return Ok(Some(format!("the model has no action `{name}`{hint}")));
        }

        let mut needs = Vec::new();
        let mut misfits = Vec::new();
        let mut has_fitting_case = false;
        for origin in origins {
            match origin {
                Origin::Action(id) => match self.instance.arguments_given(id, wanted.arguments) {
                    Ok(given) if self.is_case_for(id, &given) => {
                        has_fitting_case = true;
                        needs.extend(
                            self.interpreter.false_need(id, &given, state)?.map(|need| self.unmet(need)),
                        );
                    }
                    Ok(_) => {}
                    Err(misfit) => misfits.push(misfit),
                },
                Origin::Interaction(_) if wanted.admits(&self.call_of(origin, &[])) => {
                    let lines = self.explainer(state).why(&self.instance.origin_name(None, origin, &[]))?;
                    return Ok(lines.lines().next().map(|line| line.trim().to_owned()));
                }
                Origin::Interaction(_) => {}
            }
        }
        if has_fitting_case {
            return Ok((!needs.is_empty()).then(|| needs.into_iter().unique().join(", and ")));
        }

        // The argument fits no case of the action. One that is beyond the bounds has at least the right variant.
        Ok(misfits.into_iter().min_by_key(|misfit| !matches!(misfit, Misfit::Beyond(_))).map(|misfit| {
            match misfit {
                Misfit::Name(parameter) => format!("`{name}` has no parameter `{parameter}`"),
                Misfit::Value(Field { name, value }) => {
                    format!("`{value}` is not a value of `{name}` in this instance")
                }
                Misfit::Beyond(Field { value, .. }) => format!("`{value}` is beyond the bounds"),
            }
        }))
    }

    /// Whether the `given` arguments have the values that `fair each` has fixed for this case of an action.
    fn is_case_for(&self, id: ActionId, given: &[i64]) -> bool {
        let protocol = self.instance.protocol;
        let mut all = itertools::izip!(&protocol.actions[id].parameters, given, protocol.fixed_arguments(id));
        all.all(|(local, value, fixed)| {
            *value == UNSET || fixed == "_" || fixed == self.instance.value_name(&local.ty, *value)
        })
    }

    fn unmet(&self, need: Need) -> String {
        match need {
            Need::Conjunct(span) => {
                format!("its guard needs `{}`", excerpt(Rewriting, &self.model.core.source.text, span))
            }
            Need::Bounds => "it computes a value beyond the bounds".to_owned(),
            Need::Source | Need::Port(_) | Need::GuardedPort(..) => {
                "the component is in another state".to_owned()
            }
        }
    }
}
