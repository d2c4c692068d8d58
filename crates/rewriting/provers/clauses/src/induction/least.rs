//! Proposes instances of the least-element principle. Any instance is sound, so these are only heuristics.
//!
//! An instance has a set and an order, which is tried in both directions. Every refutation may use the first two rows of this
//! table. The others are tried one at a time, to exclude an error by the other invariants alone.
//!
//! | set | order |
//! | --- | --- |
//! | all components of a type | position; any other comparison that no step changes |
//! | the components that could take a step if no other blocked them | the position or the ordered value that the guard compares; if it has several criteria, "blocks" itself |
//! | the same, or the components that violate the property | position; `above`; a variable, and then position |
//! | the components in which a variable has one value, or a reference is not `none` | the same |
//! | any of these, or a set after `by` | an order after `by`, or one from history |

use itertools::Itertools;
use paramcheck_rewriting_logic::cube::{element, position};
use paramcheck_rewriting_logic::formula::{Atom, Formula, NONE, Name, TRUE};
use paramcheck_rewriting_logic::least::Least;
use paramcheck_rewriting_logic::proof::Inference;
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, Range, SortId, Step, Theory};
use paramcheck_rewriting_rules::error::structure::Relation;
use paramcheck_rewriting_translation::theory::HintedFormula;

use super::comparisons;
use super::guards::{self, Set};
use super::instances::ordered_sorts;
use crate::refute::Premise;
use crate::search::Search;
use crate::tuning::least_elements::MAX_TRIED;
use crate::tuning::term_depth::AXIOM_PRICE;

/// The work of stating an instance of the principle, for each of its subformulas.
const NODE_COST: usize = 100;

/// The names of two members, before a formula about them is normalized.
const PAIR: [Name; 2] = [Name::Witness(0), Name::Witness(1)];

/// The components that can take a step as one of its parameters, unless others block them.
struct Contenders<'a> {
    name: Name,
    set: Set,
    /// The conjuncts of the guard that have a universal quantifier.
    blockers: Vec<&'a Formula>,
}

impl Set {
    pub(super) fn ordered_by(&self, order: Formula) -> Least {
        Least { sort: self.sort, set: self.condition.clone(), order }
    }
}

/// Returns the instances that every refutation may use: each type has a first and a last component, by position and in
/// the other [`comparisons`]. So do the contenders for a step, in the orders by which they block each other.
pub(super) fn common(theory: &Theory) -> Vec<Least> {
    let mut all = Vec::new();
    for sort in theory.sorts.indices().filter(|sort| theory.is_component(*sort)) {
        let whole = Set { sort, condition: Formula::constant(true) };
        all.extend(by_relation(theory.left).map(|order| whole.ordered_by(order)));
    }
    for comparison in comparisons::of_components(theory) {
        let whole = Set { sort: comparison.sort, condition: Formula::constant(true) };
        all.extend(comparison.directions(theory).map(|order| whole.ordered_by(order)));
    }

    for step in &theory.steps {
        for Contenders { name, set, blockers } in contenders(theory, step) {
            let mut orders = Vec::new();
            for atom in
                blockers.iter().flat_map(|part| part.atoms()).filter(|atom| atom.arguments.contains(&name))
            {
                if theory.fields[atom.field].is_topological() {
                    orders.push(by_relation(theory.left));
                } else if theory.fields[atom.field]
                    .range
                    .sort()
                    .is_some_and(|sort| !theory.is_component(sort))
                {
                    orders.extend(by_value(theory, set.sort, atom.field));
                }
            }

            // A guard with several criteria spells out their lexicographic order.
            if !orders.iter().all_equal() {
                let spelled =
                    blockers.iter().filter_map(|blocker| blocking(theory, step, name, set.sort, blocker));
                all.extend(spelled.map(|order| set.ordered_by(order)));
            }
            all.extend(orders.into_iter().flatten().map(|order| set.ordered_by(order)));
        }
    }
    all.into_iter().unique().collect()
}

/// Returns instances that may exclude `error`, the most likely first. They should be tried one at a time.
pub(super) fn for_error(search: &Search<'_>, error: &Formula, is_deadlock: bool) -> Vec<Least> {
    let theory = &search.theory;
    let mut all = Vec::new();
    let mut sets = hinted_sets(search);
    sets.extend(witnesses(theory, error));
    if is_deadlock {
        for step in &theory.steps {
            for Contenders { name, set, blockers } in contenders(theory, step) {
                let spelled =
                    blockers.iter().filter_map(|blocker| blocking(theory, step, name, set.sort, blocker));
                all.extend(spelled.map(|order| set.ordered_by(order)));
                sets.push(set);
            }
        }
    }
    sets.extend(by_variable(theory));

    for (set, (sort, order)) in sets.iter().cartesian_product(hinted_orders(search)) {
        if set.sort == sort {
            all.push(set.ordered_by(order));
        }
    }
    for set in sets.into_iter().unique() {
        all.extend(orders(theory, set.sort).into_iter().map(|order| set.ordered_by(order)));
    }
    all.into_iter().unique().take(MAX_TRIED).collect()
}

/// Returns the orders that hints and history variables define, in both directions, each with its type.
pub(super) fn hinted_orders(search: &Search<'_>) -> Vec<(SortId, Formula)> {
    let translation = search.samples.translation;
    let mut orders = Vec::new();
    for HintedFormula { sorts, formula } in &translation.hinted {
        if let [first, second] = sorts[..]
            && first == second
        {
            let converse = search.theory.normalized(formula, &[1, 0].map(element));
            orders.extend([(first, converse), (first, formula.clone())]);
        }
    }

    for (id, field) in translation.theory.fields.enumerate() {
        if let [Some(first), Some(second)] = field.arguments[..]
            && first == second
            && translation
                .sources
                .get(&id)
                .is_some_and(|source| translation.protocol.is_history(source.variable))
        {
            orders.extend(by_relation(id).map(|order| (first, order)));
        }
    }
    orders.into_iter().unique().collect()
}

/// Returns the instances for an induction along a chain: by the [`hinted_orders`], by position if the architecture
/// matters, and by each ordered variable. The order by position extends those of a line and of a tree.
pub(super) fn for_chains(search: &Search<'_>) -> Vec<Least> {
    let theory = &search.theory;
    let components = theory.sorts.indices().filter(|sort| theory.is_component(*sort)).collect_vec();

    let mut sets = hinted_sets(search);
    sets.extend(theory.steps.iter().flat_map(|step| contenders(theory, step)).map(|contender| contender.set));
    sets.extend(components.iter().map(|&sort| Set { sort, condition: Formula::constant(true) }));
    sets.extend(by_variable(theory));

    let compared = ordered_sorts(search);
    let mut positions = Vec::new();
    if !search.relations.is_empty() {
        let sorts = if compared.is_empty() { &components } else { &compared };
        positions.extend(sorts.iter().copied().cartesian_product(by_relation(theory.left)));
    }

    let mut values = Vec::new();
    for (field, &sort) in theory.fields.indices().cartesian_product(&components) {
        if theory.fields[field].range.sort().is_some_and(|range| !theory.is_component(range)) {
            values.extend(by_value(theory, sort, field).into_iter().flatten().map(|order| (sort, order)));
        }
    }

    let mut all = Vec::new();
    for orders in [hinted_orders(search), positions, values] {
        for (set, (sort, order)) in sets.iter().cartesian_product(&orders) {
            if set.sort == *sort {
                all.push(set.ordered_by(order.clone()));
            }
        }
    }
    all.into_iter().unique().take(MAX_TRIED).collect()
}

/// Returns the sets on whose least member a deadlock may be split.
pub(super) fn split_sets(search: &Search<'_>) -> Vec<Set> {
    let model = &search.samples.translation.theory;
    let mut tested = by_variable(model);
    tested.retain(|set| guards::is_actor(model, set.sort) && !guards::is_rigid(model, &set.condition));
    tested.extend(guards::component_tests(model, &guards::normal_steps(model, &search.properties)));

    let mut sets = Vec::new();
    for Set { sort, condition } in tested {
        let complement = model.normalized(&condition.negated(), &[element(0)]);
        sets.extend(
            [condition, complement, Formula::constant(true)].map(|condition| Set { sort, condition }),
        );
    }
    sets.into_iter().unique().collect()
}

/// Returns the orders for such a split: the hinted ones, by position if the architecture matters, and by each
/// ordered variable.
pub(super) fn split_orders(search: &Search<'_>, sort: SortId) -> Vec<Formula> {
    let model = &search.samples.translation.theory;
    let hinted = hinted_orders(search).into_iter().filter(|(ordered, _)| *ordered == sort);
    let mut orders = hinted.map(|(_, order)| order).collect_vec();

    let has_topology = search.relations.iter().any(|field| *field != model.left);
    if has_topology || ordered_sorts(search).contains(&sort) {
        orders.extend(by_relation(model.left));
    }
    for (id, field) in model.fields.enumerate() {
        if field.range.sort().is_some_and(|range| !guards::is_actor(model, range)) {
            orders.extend(by_value(model, sort, id).into_iter().flatten());
        }
    }
    orders
}

pub(super) fn hinted_sets(search: &Search<'_>) -> Vec<Set> {
    let unary = search.samples.translation.hinted.iter().filter(|hinted| hinted.sorts.len() == 1);
    unary.map(|hinted| Set { sort: hinted.sorts[0], condition: hinted.formula.clone() }).collect()
}

/// Returns an instance of the principle as a premise, and counts the work of stating it.
pub(super) fn premise(search: &Search<'_>, least: Least) -> Premise {
    let formula = least.principle(&search.theory);
    search.effort.count(NODE_COST * formula.subformulas().count());
    Premise { formula, inference: Inference::Least(least.into()), price: AXIOM_PRICE }
}

/// Whether `name` occurs in a literal of `formula`.
fn mentions(formula: &Formula, name: Name) -> bool {
    formula.subformulas().any(|part| match part {
        Formula::Test(atom, values) => atom.arguments.contains(&name) || values.names.contains(&name),
        Formula::Target(_, atom, _) => atom.arguments.contains(&name),
        Formula::Same(left, right, _) => [*left, *right].contains(&name),
        Formula::And(_) | Formula::Or(_) | Formula::Exists(..) | Formula::Forall(..) => false,
    })
}

/// Whether `formula` mentions the parameter `name` of `step`, and no other.
fn is_only_about(formula: &Formula, step: &Step, name: Name) -> bool {
    step.parameters.iter().all(|(other, _)| mentions(formula, *other) == (*other == name))
}

fn contenders<'a>(theory: &Theory, step: &'a Step) -> Vec<Contenders<'a>> {
    let conjuncts =
        if let Formula::And(parts) = &step.enabled { parts } else { std::slice::from_ref(&step.enabled) };
    let (blockers, tests): (Vec<_>, Vec<_>) = conjuncts
        .iter()
        .partition(|part| part.subformulas().any(|inner| matches!(inner, Formula::Forall(..))));

    let mut all = Vec::new();
    for &(name, sort) in step.parameters.iter().filter(|(_, sort)| theory.is_component(*sort)) {
        let test =
            Formula::all(tests.iter().copied().filter(|test| is_only_about(test, step, name)).cloned());
        if !blockers.is_empty() && !theory.has_threshold(&test) {
            let set = Set { sort, condition: theory.normalized(&test, &[name]) };
            all.push(Contenders { name, set, blockers: blockers.clone() });
        }
    }
    all
}

/// Returns the relation that one component blocks another as the parameter `name`, if `blocker` defines one.
fn blocking(theory: &Theory, step: &Step, name: Name, sort: SortId, blocker: &Formula) -> Option<Formula> {
    let Formula::Forall(other, other_sort, allows) = blocker else { return None };
    (*other_sort == sort && is_only_about(blocker, step, name))
        .then(|| theory.normalized(&allows.negated(), &[*other, name]))
}

/// Returns, for each outer existential quantifier of `error` over components, the set of its witnesses.
fn witnesses(theory: &Theory, error: &Formula) -> Vec<Set> {
    let opened =
        opened(&theory.normalized(error, &[])).into_iter().filter(|(sort, _)| theory.is_component(*sort));
    opened
        .map(|(sort, condition)| Set { sort, condition: theory.normalized(&condition, &PAIR[..1]) })
        .collect()
}

/// Returns each way to replace a name that an outer existential quantifier binds by the first of [`PAIR`], with its sort.
fn opened(formula: &Formula) -> Vec<(SortId, Formula)> {
    let mut all = Vec::new();

    match formula {
        Formula::Exists(name, sort, body) => {
            all.push((*sort, body.renamed(&|other| if other == *name { PAIR[0] } else { other })));
            all.extend(
                opened(body)
                    .into_iter()
                    .map(|(opened_sort, body)| (opened_sort, Formula::exists(*name, *sort, body))),
            );
        }
        Formula::Target(name, atom, body) => {
            all.extend(
                opened(body)
                    .into_iter()
                    .map(|(opened_sort, body)| (opened_sort, Formula::target(*name, atom.clone(), body))),
            );
        }
        Formula::And(parts) => {
            for (at, part) in parts.iter().enumerate() {
                for (sort, part) in opened(part) {
                    all.push((sort, Formula::all([&parts[..at], &[part], &parts[at + 1..]].concat())));
                }
            }
        }
        Formula::Or(parts) => all.extend(parts.iter().flat_map(opened)),
        Formula::Test(..) | Formula::Same(..) | Formula::Forall(..) => {}
    }

    all
}

/// Returns the sets of the components in which a variable has one value, or a reference has a target.
fn by_variable(theory: &Theory) -> Vec<Set> {
    let mut sets = Vec::new();
    for (id, field) in theory.fields.enumerate() {
        let (Meaning::Variable { .. }, &[Some(sort)]) = (&field.meaning, &field.arguments[..]) else {
            continue;
        };
        let atom = Atom::new(id, [element(0)]);
        match &field.range {
            Range::Finite(names) => {
                sets.extend((0..names.len()).map(|bit| Set { sort, condition: atom.within(1 << bit) }))
            }
            Range::Reference { is_optional: true, .. } => {
                sets.push(Set { sort, condition: atom.within(NONE).negated() })
            }
            Range::Reference { is_optional: false, .. } => {}
        }
    }
    sets
}

/// Returns the strict orders on a component type: by each ordered variable and then by position, and by position alone.
fn orders(theory: &Theory, sort: SortId) -> Vec<Formula> {
    let mut orders = Vec::from(by_relation(theory.left));
    for field in theory.fields.indices() {
        let is_tested =
            || theory.steps.iter().flat_map(|step| step.guard.atoms()).any(|atom| atom.field == field);
        if matches!(theory.fields[field].meaning, Meaning::Tree(Relation::Above)) && is_tested() {
            orders.extend(by_relation(field));
        }
        for first in by_value(theory, sort, field).into_iter().flatten() {
            orders.extend(by_relation(theory.left).map(|second| lexicographic(theory, &first, second)));
        }
    }
    orders
}

/// Returns the order in which `second` breaks the ties of `first`.
fn lexicographic(theory: &Theory, first: &Formula, second: Formula) -> Formula {
    let is_greater = first.renamed(&|name| element(1 - position(name)));
    let order = Formula::any([first.clone(), Formula::all([is_greater.negated(), second])]);
    theory.normalized(&order, &[0, 1].map(element))
}

/// Returns the converse of a binary relation, and the relation itself.
fn by_relation(field: FieldId) -> [Formula; 2] {
    [[1, 0], [0, 1]].map(|pair| Atom::new(field, pair.map(element)).within(TRUE))
}

/// Returns the descending and the ascending order by a variable of `sort`, if its values are ordered. `none` is the least.
fn by_value(theory: &Theory, sort: SortId, field: FieldId) -> Option<[Formula; 2]> {
    let declared = &theory.fields[field];
    if declared.arguments != [Some(sort)] {
        return None;
    }
    let values = declared.range.sort()?;
    let [first, second] = PAIR.map(|component| Atom::new(field, [component]));
    let [low, high] = [2, 3].map(Name::Witness);

    let is_less = Atom::new(theory.sorts[values].order?, [low, high]).within(TRUE);
    let is_below = Formula::any([first.within(NONE), Formula::target(low, first, is_less)]);
    let order = Formula::target(high, second, is_below);
    Some([[PAIR[1], PAIR[0]], PAIR].map(|names| theory.normalized(&order, &names)))
}
