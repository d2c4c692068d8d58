//! Finds the ways in which the steps compare two components of one type, however the model represents the order: by
//! position, by an ordered type, by a range, or by an array with axioms.
//!
//! Candidates may say that a component is the greatest in such an order, and refutations may assume that there is one.
//!
//! A comparison may also apply to the *identifiers* of components, which are variables that no step assigns. Its candidates then
//! describe the whole path that an identifier has traveled.

use itertools::Itertools;
use paramcheck_rewriting_logic::cube::element;
use paramcheck_rewriting_logic::formula::{Atom, FALSE, Formula, Name, TRUE, Update};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, Range, SortId, Theory};

use super::guards::Scope;
use crate::cube::is_value_sort;
use crate::defined::{free_names, sort_in};

/// A relation between two elements of one sort that no step changes. It is probably an order.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Comparison {
    pub(super) sort: SortId,
    /// A formula in normal form about the elements 0 and 1.
    pub(super) formula: Formula,
}

impl Comparison {
    /// Returns the document order of a type.
    pub(super) fn by_position(theory: &Theory, sort: SortId) -> Comparison {
        Comparison { sort, formula: Atom::new(theory.left, [0, 1].map(element)).within(TRUE) }
    }

    /// Returns the formula for two other names.
    pub(super) fn between(&self, names: [Name; 2]) -> Formula {
        self.formula.renamed(&|name| names[usize::from(name == element(1))])
    }

    /// Returns the comparison of the components of `owner` by the values of `key`.
    pub(super) fn by_key(&self, theory: &Theory, owner: SortId, key: FieldId) -> Comparison {
        let [first, second, low, high] = [0, 1, 2, 3].map(Name::Witness);
        let inner = Formula::target(high, Atom::new(key, [second]), self.between([low, high]));
        let formula = Formula::target(low, Atom::new(key, [first]), inner);
        Comparison { sort: owner, formula: theory.normalized(&formula, &[first, second]) }
    }

    /// Returns the formula and its converse.
    pub(super) fn directions(&self, theory: &Theory) -> [Formula; 2] {
        [[0, 1], [1, 0]].map(|pair| theory.normalized(&self.formula, &pair.map(element)))
    }
}

/// Returns the strict comparisons that the steps make, of components or of values.
pub(super) fn tested(model: &Theory) -> Vec<Comparison> {
    let mut found = Vec::new();
    for step in &model.steps {
        add_comparisons(model, &step.guard, &step.parameters, &mut found);
        for (field, update) in &step.updates {
            let mut scope = step.parameters.clone();
            scope.extend(
                (0..).map(Name::argument).zip(model.fields[*field].arguments.iter().flatten().copied()),
            );
            for part in update.parts() {
                if let Update::Target(name, atom, _) = part {
                    scope.extend(model.fields[atom.field].range.sort().map(|sort| (*name, sort)));
                } else if let Update::If(condition, _) = part {
                    add_comparisons(model, condition, &scope, &mut found);
                }
            }
        }
    }
    found.into_iter().unique().collect()
}

/// Returns the comparisons of components: those that the steps make, and those by a constant variable
/// whose values the steps compare. The document order itself is left out.
pub(super) fn of_components(model: &Theory) -> Vec<Comparison> {
    let mut all = Vec::new();
    for comparison in tested(model) {
        for (key, field) in model.fields.enumerate() {
            if let [Some(owner)] = field.arguments[..]
                && owner != comparison.sort
                && field.range.sort() == Some(comparison.sort)
                && is_constant(model, key)
            {
                all.push(comparison.by_key(model, owner, key));
            }
        }
        if model.is_component(comparison.sort)
            && comparison.formula.atoms().any(|atom| atom.field != model.left)
        {
            all.push(comparison);
        }
    }
    all
}

/// Whether a field is a variable that no step assigns.
pub(super) fn is_constant(model: &Theory, field: FieldId) -> bool {
    matches!(model.fields[field].meaning, Meaning::Variable { .. })
        && !model.steps.iter().any(|step| model.changes(step, field))
}

/// Adds the comparisons in `formula`, whose free names are in `scope`.
fn add_comparisons(model: &Theory, formula: &Formula, scope: &Scope, found: &mut Vec<Comparison>) {
    match formula {
        Formula::Same(..) => {}
        Formula::Test(atom, _) => {
            if let [first, second] = atom.arguments[..]
                && first != second
                && sort_in(scope, first) == sort_in(scope, second)
                && let Some(formula) = strict_order(model, atom.field)
            {
                found.push(Comparison { sort: sort_in(scope, first), formula });
            }
        }
        Formula::And(parts) | Formula::Or(parts) => {
            found.extend(spelled_out(model, formula, scope));
            parts.iter().for_each(|part| add_comparisons(model, part, scope, found));
        }
        Formula::Exists(name, _, body) | Formula::Forall(name, _, body) | Formula::Target(name, _, body) => {
            add_comparisons(model, body, &[scope, &[(*name, model.bound_sort(formula))]].concat(), found);
        }
    }
}

/// Returns the strict part of a binary relation that may be an order. It is the same for `<` and for `<=`.
fn strict_order(model: &Theory, relation: FieldId) -> Option<Formula> {
    let field = &model.fields[relation];
    let forward = Atom::new(relation, [0, 1].map(element)).within(TRUE);
    if field.is_order() {
        return Some(forward);
    }
    let backward = Atom::new(relation, [1, 0].map(element)).within(FALSE);
    let is_array = is_constant(model, relation) && field.range == Range::boolean();
    (is_array && !is_symmetric(model, relation)).then(|| Formula::all([forward, backward]))
}

/// Whether the initial condition evidently makes a Boolean array symmetric, like the edges of a graph.
fn is_symmetric(model: &Theory, relation: FieldId) -> bool {
    model.initial.subformulas().any(|part| {
        let Formula::Forall(last, _, body) = part else { return false };
        let if_one_way = body.map_literals(&|literal| match literal {
            Formula::Test(atom, values) if atom.field == relation && !atom.arguments.iter().all_equal() => {
                let value = if atom.arguments[0] == *last { TRUE } else { FALSE };
                Formula::constant(values.bits() & value != 0)
            }
            _ => literal.clone(),
        });
        let pairs = body.atoms().filter(|atom| atom.field == relation).unique().count();
        pairs > 1 && if_one_way.is(false)
    })
}

/// Returns the comparison that a condition spells out by cases, such as that of two numbers of a range, or a lexicographic
/// order.
fn spelled_out(model: &Theory, condition: &Formula, scope: &Scope) -> Option<Comparison> {
    let is_case = |part: &&Formula| {
        let has_quantifier =
            part.subformulas().any(|inner| matches!(inner, Formula::Exists(..) | Formula::Forall(..)));
        let is_rigid =
            part.atoms().all(|atom| model.fields[atom.field].is_order() || is_constant(model, atom.field));
        is_rigid && !has_quantifier && !part.parts().is_empty() && free_names(part).len() == 2
    };
    let cases = condition.parts().iter().filter(is_case).cloned().collect_vec();
    if cases.len() < 2 {
        return None;
    }

    let relation = Formula::junction(matches!(condition, Formula::And(_)), cases);
    let [first, second] = free_names(&relation)[..] else { return None };
    let sort = sort_in(scope, first);
    if sort != sort_in(scope, second) || !model.is_component(sort) || is_value_sort(model, sort) {
        return None;
    }
    let forward = model.normalized(&relation, &[first, second]);
    let backward = model.normalized(&relation.negated(), &[second, first]);
    Some(Comparison { sort, formula: Formula::all([forward, backward]) })
}
