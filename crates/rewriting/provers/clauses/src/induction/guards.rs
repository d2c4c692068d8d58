//! Splits guards and error conditions into parts, so that [atoms](super::atoms) do not depend on where and how a condition
//! is written.
//!
//! A step may choose a value by a parameter or by `exists`, and may store it in a variable that nothing reads. All of these
//! have the same normal form. It only suggests atoms; obligations are about the steps as they are written.

use itertools::Itertools;
use paramcheck_rewriting_logic::formula::{Formula, Name, Update};
use paramcheck_rewriting_logic::theory::{Dependence, FieldId, SortId, Step, Theory};
use rustc_hash::FxHashSet;

use crate::Property;
use crate::cube::is_value_sort;
use crate::defined::{conjuncts, free_names};

/// Names with their sorts.
pub(super) type Scope = [(Name, SortId)];

/// A quantifier or a target in a condition.
pub(super) struct Part {
    pub(super) formula: Formula,
    /// The names that may be free in it.
    pub(super) scope: Vec<(Name, SortId)>,
    /// Those on which the effect of the step does not depend.
    pub(super) hidden: Vec<(Name, SortId)>,
}

/// A set of components, as a formula in normal form about element 0.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Set {
    pub(super) sort: SortId,
    pub(super) condition: Formula,
}

/// Returns the tests of single components in the guards, if steps change their results. If a conjunct is about
/// one further parameter, that is quantified.
pub(super) fn component_tests(model: &Theory, steps: &[Step]) -> Vec<Set> {
    let mut sets = Vec::new();
    for step in steps {
        for &(name, sort) in step.parameters.iter().filter(|(_, sort)| is_actor(model, *sort)) {
            let mut tests = Vec::new();
            add_tests(&step.guard, name, &mut tests);
            for part in conjuncts(&step.guard).iter().filter(|part| free_names(part).len() == 2) {
                let others =
                    step.parameters.iter().filter(|(other, sort)| *other != name && is_actor(model, *sort));
                tests.push(hiding(&others.copied().collect_vec(), part.clone()));
            }

            tests.retain(|test| {
                free_names(test) == [name] && !is_rigid(model, test) && !model.has_threshold(test)
            });
            sets.extend(tests.iter().map(|test| Set { sort, condition: model.normalized(test, &[name]) }));
        }
    }
    sets.into_iter().unique().collect()
}

/// Appends the operands of `condition` that are only about `name`, both together and one by one. The translation has
/// flattened the groups in which the model has them.
fn add_tests(condition: &Formula, name: Name, tests: &mut Vec<Formula>) {
    let (Formula::And(parts) | Formula::Or(parts)) = condition else { return tests.push(condition.clone()) };
    let (own, others): (Vec<_>, Vec<_>) = parts.iter().cloned().partition(|part| free_names(part) == [name]);

    tests.extend_from_slice(&own);
    tests.push(Formula::junction(matches!(condition, Formula::And(_)), own));
    others.iter().for_each(|part| add_tests(part, name, tests));
}

/// Whether the elements of a sort are the user's components.
pub(super) fn is_actor(theory: &Theory, sort: SortId) -> bool {
    theory.is_component(sort) && !is_value_sort(theory, sort)
}

/// Whether no step changes the value of a formula.
pub(super) fn is_rigid(model: &Theory, formula: &Formula) -> bool {
    !model.steps.iter().any(|step| model.affects(step, formula))
}

/// Returns the steps with a parameter for each existential conjunct of the guard, and without the updates of variables
/// that affect no guard and no property.
pub(super) fn normal_steps(model: &Theory, properties: &[Property<'_>]) -> Vec<Step> {
    let relevant = relevant_fields(model, properties);
    let mut steps = model.steps.iter().cloned().collect_vec();
    for step in &mut steps {
        step.updates.retain(|field, _| relevant.contains(field));
        step.guard = opened(model, &step.guard, &mut step.parameters);
    }
    steps
}

/// Returns the cone of influence of the guards and the properties.
fn relevant_fields(model: &Theory, properties: &[Property<'_>]) -> FxHashSet<FieldId> {
    let guards = model.steps.iter().map(|step| &step.guard);
    let errors = properties.iter().map(|property| &property.goal.condition);
    let mut open = guards.chain(errors).flat_map(Formula::atoms).map(|atom| atom.field).collect_vec();

    let mut relevant = FxHashSet::default();
    while let Some(field) = open.pop() {
        if !relevant.insert(field) {
            continue;
        }
        if let Dependence::Derived(sources) = model.fields[field].meaning.dependence() {
            open.extend(sources);
        }
        for part in model.steps.iter().filter_map(|step| step.updates.get(&field)).flat_map(Update::parts) {
            match part {
                Update::Copy(atom) | Update::Table(atom, _) | Update::Target(_, atom, _) => {
                    open.push(atom.field)
                }
                Update::If(condition, _) => open.extend(condition.atoms().map(|atom| atom.field)),
                Update::Keep | Update::Any | Update::Constant(_) | Update::Element(_) | Update::Choice(_) => {
                }
            }
        }
    }
    relevant
}

/// Removes the quantifiers of the existential conjuncts of a guard, and appends a parameter for each. A rigid
/// conjunct stays as it is.
fn opened(model: &Theory, guard: &Formula, parameters: &mut Vec<(Name, SortId)>) -> Formula {
    match guard {
        Formula::And(parts) => Formula::all(parts.iter().map(|part| opened(model, part, parameters))),
        Formula::Exists(bound, sort, body) if !is_rigid(model, guard) => {
            // Two conjuncts may bind the same name, but no guard has a constant.
            let parameter = Name::numbered(Name::Constant, parameters.len());
            parameters.push((parameter, *sort));
            opened(model, &body.renamed(&|name| if name == *bound { parameter } else { name }), parameters)
        }
        _ => guard.clone(),
    }
}

/// Returns the parts of the errors of the invariants. Each is like the guard of a step that records all its parameters.
pub(super) fn of_errors(model: &Theory, properties: &[Property<'_>]) -> Vec<Part> {
    let invariants = properties.iter().filter(|property| property.is_invariant());
    let mut parts = Vec::new();
    for case in invariants.flat_map(|property| property.goal.cases()) {
        let mut parameters = Vec::new();
        let guard = opened(model, &case, &mut parameters);
        add_parts(model, &guard, &parameters, &[], &mut parts);
    }
    parts
}

/// Returns the parts of the conditions of a step in normal form.
pub(super) fn of_step(model: &Theory, step: &Step) -> Vec<Part> {
    let hidden = unrecorded(step);
    let mut parts = Vec::new();
    for condition in step.formulas() {
        add_parts(model, condition, &step.parameters, &hidden, &mut parts);
    }

    // An unrecorded parameter stands for a quantifier around the conjuncts that mention it.
    let mut guard = step.guard.clone();
    for &(name, sort) in hidden.iter().rev() {
        let (inside, outside): (Vec<_>, Vec<_>) =
            conjuncts(&guard).iter().cloned().partition(|part| free_names(part).contains(&name));
        let quantified = hiding(&[(name, sort)], Formula::all(inside));
        guard = Formula::all(outside.into_iter().chain([quantified]));
    }
    for part in conjuncts(&guard).iter().filter(|part| matches!(part, Formula::Exists(..))) {
        parts.push(Part { formula: part.clone(), scope: step.parameters.clone(), hidden: Vec::new() });
    }

    // The condition of an update may be about the cell that it assigns.
    parts.retain(|part| {
        let known = part.scope.iter().map(|(name, _)| *name).collect_vec();
        free_names(&part.formula).iter().all(|name| known.contains(name))
    });
    parts
}

/// Appends the quantified parts of a condition, except those inside a universal or a rigid one.
fn add_parts(model: &Theory, condition: &Formula, scope: &Scope, hidden: &Scope, parts: &mut Vec<Part>) {
    for part in quantified_parts(condition) {
        parts.push(Part { formula: part.clone(), scope: scope.to_vec(), hidden: hidden.to_vec() });

        let (Formula::Exists(name, _, body) | Formula::Target(name, _, body)) = part else { continue };
        if !is_rigid(model, part) {
            let bound = [(*name, model.bound_sort(part))];
            let chosen = if matches!(part, Formula::Exists(..)) { &bound[..] } else { &[] };
            add_parts(model, body, &[scope, &bound].concat(), &[hidden, chosen].concat(), parts);
        }
    }
}

/// Returns the outermost quantifiers and targets of a formula.
fn quantified_parts(formula: &Formula) -> Vec<&Formula> {
    match formula {
        Formula::And(parts) | Formula::Or(parts) => parts.iter().flat_map(quantified_parts).collect(),
        Formula::Test(..) | Formula::Same(..) => Vec::new(),
        Formula::Exists(..) | Formula::Forall(..) | Formula::Target(..) => vec![formula],
    }
}

/// Returns `body` with an existential quantifier for each of its free names that is in `hidden`.
pub(super) fn hiding(hidden: &Scope, body: Formula) -> Formula {
    let free = free_names(&body);
    let bound = hidden.iter().filter(|(name, _)| free.contains(name));
    bound.rfold(body, |body, &(name, sort)| Formula::exists(name, sort, body))
}

/// Returns the parameters of a step on which its effect does not depend.
fn unrecorded(step: &Step) -> Vec<(Name, SortId)> {
    let mut recorded = Vec::new();
    for part in step.updates.values().flat_map(Update::parts) {
        match part {
            Update::Element(name) => recorded.push(*name),
            Update::Copy(atom) | Update::Table(atom, _) | Update::Target(_, atom, _) => {
                recorded.extend(&atom.arguments)
            }
            Update::If(condition, _) => recorded.extend(free_names(condition)),
            Update::Keep | Update::Any | Update::Constant(_) | Update::Choice(_) => {}
        }
    }
    step.parameters.iter().copied().filter(|(name, _)| !recorded.contains(name)).collect()
}
