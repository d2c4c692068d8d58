//! Lemmas in the form of exclusive views: reads them from the certificate, and checks that no reachable
//! marking contains one.
//!
//! [`view`] defines views. [`excerpt`] enumerates the possible arrangements of a few components in an
//! instance, and [`induction`] tries all their states and steps. The result is [`Used`], which extends the
//! proof of the error.

mod excerpt;
mod induction;
mod used;
mod view;

use self::view::{MAX_WIDTH, Relation, View};
use super::base::{self, Combination, Meter, Names};
use super::rejection::Rejection;
use crate::data::pairs::{self as data, Pairs};
use paramcheck_model::rule::VariableId;
use paramcheck_model::system::System;
use paramcheck_text::limits::Budget;

pub(super) use self::used::Used;

/// Views that no reachable marking has, each with whether the proof of the error uses it.
#[derive(Default)]
pub(super) struct Table(Vec<(View, bool)>);

impl Table {
    /// The views that the proof of the error uses.
    pub(super) fn used(self) -> Used {
        Used::new(self.0.into_iter().map(|(view, used)| used.then_some(view)).collect())
    }

    /// The views at `positions`. Fails if a position is out of range.
    pub(super) fn only(&self, positions: &[usize]) -> Result<Used, String> {
        let mut views = vec![None; self.0.len()];
        for &at in positions {
            let (view, _) = self.0.get(at).ok_or_else(|| format!("no view {at} is proved before it"))?;
            views[at] = Some(view.clone());
        }
        Ok(Used::new(views))
    }
}

/// Reads and checks the views, for the system without the transitions in `gone`.
///
/// # Errors
/// [`Rejection::View`] for a view that is malformed or not inductive; [`Rejection::Stopped`].
pub(super) fn check(
    system: &System,
    names: &Names<'_>,
    pairs: Option<&Pairs>,
    gone: &[Combination],
    budget: &Budget,
) -> Result<Table, Rejection> {
    let Some(Pairs { bystanders, exclusive }) = pairs else { return Ok(Table::default()) };
    let mut views = Vec::new();
    for (index, view) in exclusive.iter().enumerate() {
        views.push(read(system, names, view).map_err(|problem| Rejection::View { index, problem })?);
    }
    induction::check(system, gone, &views, *bystanders, &mut Meter::new(budget))?;
    Ok(Table(views.into_iter().zip(exclusive.iter().map(|listed| listed.used)).collect()))
}

fn read(system: &System, names: &Names<'_>, view: &data::View) -> Result<View, String> {
    let (relation, sizes) = match &view.relation {
        data::Relation::Ordered => (Relation::Ordered, 1..=MAX_WIDTH),
        data::Relation::Within(name) => (Relation::Within(names.predicate(name)?), 2..=MAX_WIDTH),
        data::Relation::Bound => (Relation::Bound, 2..=2),
    };
    if !sizes.contains(&view.places.len()) {
        return Err(format!("a view with this relation cannot have {} places", view.places.len()));
    }
    let mut places = Vec::new();
    for place in &view.places {
        let (id, component) = (names.rule(&place.rule)?, names.component(&place.component)?);
        let rule = &system.rules[id];
        let is_meant = |variable: &VariableId| {
            let definition = &rule.variables[*variable];
            definition.name == place.variable
                && definition.types.contains(&component)
                && (relation == Relation::Bound
                    || rule.instance_atoms().any(|atom| atom.variable == *variable))
        };
        let Some(variable) = rule.variables.indices().find(is_meant) else {
            return Err(format!("rule {} has no `{}({})`", place.rule, place.component, place.variable));
        };
        places.push(((id, variable, component), base::state(system, component, &place.state)?));
    }
    if let (Relation::Bound, [(one, _), (other, _)]) = (relation, places.as_slice())
        && (one.0 != other.0 || one.1 == other.1)
    {
        return Err("a `bound` view needs two variables of one rule".to_owned());
    }
    Ok(View { relation, places })
}
