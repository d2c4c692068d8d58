//! The tests from which the condition of a count is guessed.
//!
//! They are about some *names*: the owner and the indices of the counter, and last the counted component.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::instance::{Instance, State, component};
use paramcheck_rewriting_protocol::model::{
    Expr, ExprKind, Local, Protocol, Statement, Type, VariableId, build,
};
use paramcheck_rewriting_protocol::print::expression::{Precedence, Printer};

use crate::terms::{constants, reads};
use crate::tuning::features::{MAX_FEATURES, MAX_TERMS};

/// A value that depends on a state and on the names.
#[derive(Clone)]
pub(super) struct Term {
    /// A name, a constant, a read whose operands are such, or the test that such a read has some variant.
    expression: Expr,
    text: String,
}

/// A test with a few possible outcomes.
pub(super) enum Feature {
    /// The value of a term of a finite type.
    Value(Term),
    /// 1 if the terms are equal, and otherwise 0.
    Equal(Term, Term),
    /// 1 if some component has this value of this `state`, and otherwise 0. It indicates a phase of the protocol.
    Occupied(VariableId, i64),
}

/// Returns the value of the expression of a [`Term`].
fn value(term: &Expr, instance: &Instance<'_>, names: &[i64], state: &State) -> i64 {
    match &term.kind {
        ExprKind::Local(id) => names[id.index()],
        ExprKind::Constant(value) => *value,
        ExprKind::Read(place) => {
            let mut operands = place.operands().map(|operand| value(operand, instance, names, state));
            let owner = if place.owner.is_some() { operands.next().and_then(component) } else { None };
            let slot = instance.slot(place.variable, owner, &operands.collect_vec());
            state[slot.expect("the operands are in their types")]
        }
        ExprKind::Compare(Comparison::Equal, sides) => {
            (value(&sides[0], instance, names, state) == value(&sides[1], instance, names, state)).into()
        }
        _ => unreachable!("a term has no other form"),
    }
}

impl Feature {
    /// Returns the outcome for these values of the names.
    pub(super) fn value(&self, instance: &Instance<'_>, names: &[i64], state: &State) -> i64 {
        match self {
            Feature::Value(term) => value(&term.expression, instance, names, state),
            Feature::Occupied(variable, value) => instance
                .slots
                .enumerate()
                .any(|(id, slot)| slot.variable == *variable && state[id] == *value)
                .into(),
            Feature::Equal(left, right) => (value(&left.expression, instance, names, state)
                == value(&right.expression, instance, names, state))
            .into(),
        }
    }

    /// Formats the condition that the outcome is among `outcomes`, which are neither all nor none.
    pub(super) fn text(&self, protocol: &Protocol, outcomes: &BTreeSet<i64>) -> String {
        let is_true = outcomes.contains(&1);
        match self {
            Feature::Equal(left, right) => {
                format!("{} {} {}", left.text, if is_true { "==" } else { "!=" }, right.text)
            }
            Feature::Occupied(variable, value) => {
                let Some(owner) = protocol.variables[*variable].owner else {
                    unreachable!("a state has an owner")
                };
                let ty = &protocol.architecture.types[owner].name;
                format!("#{ty}.{} {} 0", protocol.symbol(*value), if is_true { ">" } else { "==" })
            }
            Feature::Value(Term { expression: Expr { ty, .. }, text }) if *ty == Type::BOOL => {
                if is_true {
                    text.clone()
                } else {
                    format!("!{text}")
                }
            }
            Feature::Value(Term { expression: Expr { ty, .. }, text }) => {
                let listed = outcomes.iter().map(|value| protocol.constant_name(ty, *value)).join(", ");
                if outcomes.len() == 1 {
                    format!("{text} == {listed}")
                } else {
                    format!("{text} in {{{listed}}}")
                }
            }
        }
    }
}

/// Formats a read of a variable, given the texts of its owner and its indices.
pub(super) fn read_text(protocol: &Protocol, variable: VariableId, operands: &[String]) -> String {
    let (owner, indices) = operands.split_at(protocol.variables[variable].owner.is_some().into());
    let text = protocol.place_text(variable, owner.first().map(String::as_str), indices);
    if protocol.is_written_as_test(variable) { format!("({text})") } else { text }
}

/// Returns the features for the count of `counter`, the most promising first. They read no `excluded` variable.
pub(super) fn all(
    protocol: &Protocol,
    counter: VariableId,
    names: &[Local],
    excluded: &BTreeSet<VariableId>,
) -> Vec<Feature> {
    let counted = names.len() - 1;
    let (of_counted, others): (Vec<_>, Vec<_>) = terms(protocol, counter, names, excluded)
        .into_iter()
        .partition(|term| term.expression.uses(&[names[counted].id]));

    let mut features = Vec::new();
    for term in &of_counted {
        features.extend(test(term));
        for other in others.iter().filter(|other| other.expression.ty.join(&term.expression.ty).is_some()) {
            features.push(Feature::Equal(term.clone(), other.clone()));
        }
    }
    features.extend(others.iter().filter_map(test));
    for states in protocol.states.iter().flatten() {
        features.extend(states.values.iter().map(|value| Feature::Occupied(states.variable, *value)));
    }
    features.truncate(MAX_FEATURES);
    features
}

/// Returns the test of a single term, if it has one.
fn test(term: &Term) -> Option<Feature> {
    if term.expression.ty.is_optional {
        let none = Term { expression: build::none(), text: "none".to_owned() };
        return Some(Feature::Equal(term.clone(), none));
    }
    (!constants(&term.expression.ty).is_empty()).then(|| Feature::Value(term.clone()))
}

/// Returns the reads whose operands are names or constants, and then the names.
fn terms(
    protocol: &Protocol,
    counter: VariableId,
    names: &[Local],
    excluded: &BTreeSet<VariableId>,
) -> Vec<Term> {
    let bare = names.iter().rev().map(build::value).collect_vec();
    let companions = companions(protocol, counter);
    let mut terms = Vec::new();
    for id in protocol.variables.indices().sorted_by_key(|id| !companions.contains(id)) {
        if excluded.contains(&id) || protocol.is_auxiliary(id) || super::is_wide(protocol, id) {
            continue;
        }

        for read in reads(protocol, id, &bare, &mut BTreeSet::new()) {
            // The language can test a tag, but has no name for it.
            if protocol.is_tag(id) {
                for tag in constants(&read.ty) {
                    terms.push(build::equal(read.clone(), build::constant(tag, &read.ty)));
                }
            } else {
                terms.push(read);
            }
        }
    }

    let mut printer = Printer::new(protocol, names);
    let with_text = |expression| Term {
        text: printer.text(&expression, Precedence::Sum).expect("a read has a text"),
        expression,
    };
    terms.into_iter().take(MAX_TERMS).chain(bare).map(with_text).collect()
}

/// Returns the variables that some action assigns together with `counter`.
fn companions(protocol: &Protocol, counter: VariableId) -> BTreeSet<VariableId> {
    let mut companions = BTreeSet::new();
    for action in &protocol.actions {
        let mut assigned = Vec::new();
        Statement::visit(&action.body.block, &mut |statement| {
            if let Statement::Assign { place, .. } = statement {
                assigned.push(place.variable);
            }
        });
        if assigned.contains(&counter) {
            companions.extend(assigned);
        }
    }
    companions
}
