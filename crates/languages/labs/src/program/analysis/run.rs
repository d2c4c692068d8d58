//! One round of the analysis: executes every action once on sets of values.

use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::{Budget, Stop};

use super::expression::{View, ids};
use super::variables::{Var, Variables};
use crate::program::triples::{Structure, Triple};
use crate::program::values::Values;
use crate::syntax::model::{KindId, Statement, Target};

/// Returns, for each variable, the values that the actions can assign to it.
pub(super) fn round(
    variables: &Variables<'_>,
    triples: &IndexVec<KindId, Structure>,
    values: &[Values],
    budget: &Budget,
) -> Result<Vec<Values>, Stop> {
    let mut pace = budget.pace();
    let mut made = vec![Values::none(); values.len()];
    for (kind, triple) in each_triple(triples) {
        pace()?;
        if variables.system.kinds[kind].agents.is_empty() {
            continue;
        }
        act(variables, kind, triple, values, &mut made);
    }
    // A message may carry an undefined value too.
    for (made, values) in made.iter_mut().zip(values) {
        made.is_undefined |= values.is_undefined;
    }
    Ok(made)
}

/// For each variable, whether an action assigns it or a message carries it.
pub(super) fn may_change(variables: &Variables<'_>, triples: &IndexVec<KindId, Structure>) -> Vec<bool> {
    let mut may_change = vec![false; variables.count];
    for ((kind, _), var) in &variables.of_agents {
        may_change[*var] = kind.is_none();
    }
    for (kind, triple) in each_triple(triples) {
        for statement in triple.action.iter().flat_map(|action| &variables.system.actions[*action].statements)
        {
            let Statement::Assign(all) = statement else { continue };
            for var in all.iter().filter_map(|(to, _)| target(variables, kind, to)) {
                may_change[var] = true;
            }
        }
    }
    may_change
}

/// All triples, by kind.
fn each_triple(triples: &IndexVec<KindId, Structure>) -> impl Iterator<Item = (KindId, &Triple)> {
    triples
        .enumerate()
        .flat_map(|(kind, structure)| structure.triples.iter().map(move |triple| (kind, triple)))
}

fn target(variables: &Variables<'_>, kind: KindId, target: &Target) -> Option<Var> {
    match target {
        Target::Environment(at, _) => Some(*at),
        Target::Own(name, _) => variables.of(kind, *name),
        Target::Local(_) => None,
    }
}

fn act(variables: &Variables<'_>, kind: KindId, triple: &Triple, values: &[Values], made: &mut [Values]) {
    let system = variables.system;
    let mut view = View::new(variables, Some(kind), values);
    for (guard, is_positive) in &triple.guards {
        if !view.refine(&system.guards[*guard].condition, *is_positive) {
            return;
        }
    }
    let Some(action) = triple.action.map(|action| &system.actions[action]) else { return };
    view.locals = vec![Values::undefined(); action.locals];
    for statement in &action.statements {
        match statement {
            Statement::Assign(all) => {
                let news: Vec<Values> = all.iter().map(|(_, value)| view.value(value).defined()).collect();
                if news.iter().any(Values::has_no_number) {
                    return;
                }
                for ((to, _), new) in all.iter().zip(news) {
                    match (to, target(variables, kind, to)) {
                        (Target::Local(at), _) => view.locals[*at] = new,
                        (_, Some(var)) => {
                            made[var].join(&new);
                            view.assign(var, to, new);
                        }
                        _ => {}
                    }
                }
            }
            Statement::Pick { local, count, kind, .. } => {
                let of_kind =
                    system.agents.enumerate().filter(|(_, of)| kind.is_none_or(|kind| kind == **of));
                view.locals[*local..local + count].fill(ids(of_kind.map(|(agent, _)| agent)));
            }
        }
    }
}
