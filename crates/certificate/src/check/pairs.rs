//! Exclusive views: reads those of the document, and checks that no reachable marking has one.
//!
//! [`excerpt`] finds all ways in which a few components can stand in an instance, [`induction`] tries all their
//! states and steps. What goes out is [`Used`]: how the proof of the error recognises the views that it uses.

mod excerpt;
mod induction;
mod used;

use super::question::Combination;
use super::rejection::Rejection;
use super::resolve::{self, Names};
use super::table::Meter;
use crate::data::pairs::{self as data, Pairs};
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::rule::{PredicateId, RuleId, VariableId};
use paramcheck_model::system::System;
use paramcheck_text::limits::Budget;

pub(super) use used::{Seen, Used};

/// How many components a view may have.
const MAX_WIDTH: usize = 3;

/// A variable of a rule, and the type of its component.
type Class = (RuleId, VariableId, TypeId);

/// See [`data::Relation`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Relation {
    Ordered,
    Within(PredicateId),
    Bound,
}

/// A view with ids for names.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct View {
    relation: Relation,
    places: Vec<(Class, StateId)>,
}

/// Views that no reachable marking has, each with whether the proof of the error uses it.
#[derive(Default)]
pub(super) struct Table(Vec<(View, bool)>);

impl Table {
    /// Those that the proof of the error uses.
    pub(super) fn used(self) -> Used {
        Used::new(self.0.into_iter().map(|(view, used)| used.then_some(view)).collect())
    }

    /// Those at some positions, or what is wrong with these.
    pub(super) fn only(&self, positions: &[usize]) -> Result<Used, String> {
        let mut views = vec![None; self.0.len()];
        for &at in positions {
            let (view, _) = self.0.get(at).ok_or_else(|| format!("no view {at} is proved before it"))?;
            views[at] = Some(view.clone());
        }
        Ok(Used::new(views))
    }
}

/// Reads the list and checks it, for the system without the transitions that are `gone`.
///
/// # Errors
/// [`Rejection::View`] for a view that makes no sense or does not follow; [`Rejection::Stopped`].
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
        return Err(format!("no such view has {} places", view.places.len()));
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
        places.push(((id, variable, component), resolve::state(system, component, &place.state)?));
    }
    if let (Relation::Bound, [(one, _), (other, _)]) = (relation, places.as_slice())
        && (one.0 != other.0 || one.1 == other.1)
    {
        return Err("these are not two variables of one rule".to_owned());
    }
    Ok(View { relation, places })
}
