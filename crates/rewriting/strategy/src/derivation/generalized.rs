//! A model with parameters for its large numbers, and with `nat` for its large ranges.
//!
//! The provers learn from small instances, which never fill a channel with `const CAPACITY = 500;`. With a parameter in
//! place of 500, they do. A proof for all values of the parameter covers 500 too. A counterexample with a capacity of 2
//! proves nothing, but the user may want to know about it.
//!
//! Ranges have a similar problem. The theory has a case for each value of a range with up to 64 values, so one lemma about
//! `0..40` becomes many. A larger range is split into a few intervals, which cannot relate two variables. With `nat`, neither
//! happens.
//!
//! This module only guesses the edits, and omits any that would make the model invalid. The certificate checker applies them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Inclusion, Kind, Property, PropertyId};
use paramcheck_rewriting_certificate::generalization::{Generalization, RANGES, Source};
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Protocol, Statement};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_search::encoded::{Run, Violated};
use paramcheck_rewriting_search::pinning;
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_syntax::ast::Item;
use paramcheck_rewriting_syntax::ast::data::Definition;
use paramcheck_rewriting_syntax::print::{one_line, print};

use super::{Derivation, Obligation};

/// The least value of a named constant that is replaced. The samples of the provers get beyond smaller ones.
const LARGE_CONSTANT: i64 = 4;

/// The least number without a name that is replaced, and the least upper end of a range.
const LARGE_NUMBER: i64 = 8;

/// The maximum number of numbers, and of variables, that are tried.
const MAX_CANDIDATES: usize = 8;

/// A generalized model, with the properties of the model. These are followed by [`RANGES`], if it has that.
pub(crate) struct Generalized {
    pub(super) generalization: Generalization,
    protocol: Protocol,
    properties: Vec<Property>,
    goals: Vec<Goal>,
    ideal_errors: BTreeMap<String, Expr>,
}

/// Returns the generalized models, the most general first.
pub(crate) fn generalizations(
    subject: Subject<'_>,
    source: Source<'_>,
    budget: &Budget,
) -> Vec<Arc<Derivation>> {
    // Either edit can also cost a proof, so each is tried alone too.
    let widened = with_large_ranges(source, subject.protocol);
    let both = with_large_numbers(source, &widened.ranges);
    let mut guesses = vec![both, widened, with_large_numbers(source, &[])];
    guesses.retain(|guess| *guess != Generalization::default());

    let mut all = Vec::new();
    for (position, guess) in guesses.iter().enumerate() {
        if !guesses[..position].contains(guess)
            && let Some(generalized) = Generalized::new(subject, source, guess, budget)
        {
            all.push(Arc::new(Derivation::Generalized(generalized.into())));
        }
    }
    all
}

impl Generalized {
    /// Returns a generalized model, unless it lacks some property.
    fn new(
        parent: Subject<'_>,
        source: Source<'_>,
        generalization: &Generalization,
        budget: &Budget,
    ) -> Option<Self> {
        let lowered = generalization.apply(source).ok()?;
        let mut properties = parent.properties.to_vec();
        if let Some(ranges) = lowered.definitions.iter().find(|definition| definition.name == RANGES) {
            properties.push(Property::new(RANGES, Kind::Invariant, &ranges.formula, Inclusion::OnRequest));
        }

        let mut goals = Vec::new();
        let mut ideal_errors = BTreeMap::new();
        for property in &properties {
            let definition =
                lowered.definitions.iter().find(|definition| definition.name == property.name)?;
            goals.push(definition.goal.clone());
            ideal_errors.extend(definition.ideal.clone().map(|error| (property.name.clone(), error)));
        }

        let mut protocol = lowered.protocol;
        let subject =
            Subject { protocol: &protocol, properties: &properties, goals: &goals, trivial: None, ..parent };
        if let Some(pinned) = pinning::choose(subject, budget) {
            protocol = protocol.with_pinned(pinned);
        }
        Some(Generalized {
            generalization: generalization.clone(),
            protocol,
            properties,
            goals,
            ideal_errors,
        })
    }

    pub(super) fn subject<'s>(&'s self, parent: Subject<'s>) -> Subject<'s> {
        let Generalized { protocol, properties, goals, ideal_errors, .. } = self;
        Subject { protocol, properties, goals, ideal_errors, trivial: None, ..parent }
    }

    /// Returns `fault`, followed by the property that stands for the one with this `name`.
    pub(super) fn obligations(&self, name: &str) -> Vec<Obligation> {
        let mut obligations = Vec::new();
        for name in [FAULT, self.generalization.obligation(name)] {
            let position = self.properties.iter().position(|property| property.name == name);
            let property = PropertyId::new(position.expect("the generalized model has all obligations"));
            obligations.push(Obligation { model: 0, property });
        }
        obligations
    }

    /// Returns the value that a counterexample has in place of each number of the model.
    pub(super) fn numbers_in(&self, parent: Subject<'_>, found: &Violated) -> BTreeMap<i64, i64> {
        let subject = self.subject(parent);
        let instance =
            subject.represented(&found.net, Some(found.representation.clone()), &Budget::unlimited());
        let instance = instance.expect("the search has laid out this instance");
        let initial = match &found.run {
            Run::Steps(steps) => &steps.initial,
            Run::Lasso(refutation) => &refutation.lasso.run.initial,
        };

        let mut numbers = BTreeMap::new();
        for &id in &subject.protocol.parameters.variables {
            if let Some(number) = self.generalization.parameters.get(&subject.protocol.variables[id].name) {
                let slot = instance.slot(id, None, &[]).expect("a parameter has a slot");
                numbers.insert(*number, initial[slot]);
            }
        }
        numbers
    }
}

/// Returns the generalization of the large ranges in which some step stores a computed number, or copies a variable.
fn with_large_ranges(source: Source<'_>, protocol: &Protocol) -> Generalization {
    let mut names = BTreeSet::new();
    for body in protocol.bodies() {
        Statement::visit(&body.block, &mut |statement| {
            let Statement::Assign { place, value: Some(value) } = statement else { return };
            let variable = &protocol.variables[place.variable];
            let is_large = variable.ty.ends().is_some_and(|[_, high]| high >= LARGE_NUMBER);
            let computes = value.contains(&|part| matches!(part.kind, ExprKind::Arithmetic(..)));
            let copies = value.kind.variable().is_some();
            if is_large && (computes || copies) {
                names.insert(variable.name.clone());
            }
        });
    }

    let mut generalization = Generalization::default();
    for name in names.into_iter().take(MAX_CANDIDATES) {
        generalization.ranges.push(name);
        if generalization.apply(source).is_err() {
            generalization.ranges.pop();
        }
    }
    generalization
}

/// Returns the generalization of these `ranges`, and of the large numbers that can be parameters.
fn with_large_numbers(source: Source<'_>, ranges: &[String]) -> Generalization {
    let mut generalization = Generalization { ranges: ranges.to_vec(), ..Generalization::default() };
    for (number, name) in large_numbers(source).into_iter().rev().take(MAX_CANDIDATES) {
        let mut extended = generalization.clone();
        extended.parameters.insert(name.clone(), number);

        // A parameter needs an upper bound, unless it meets an unbounded number.
        let mut bounded = extended.clone();
        bounded.assumptions.push(format!("{name} < {}", number + 1));
        if let Some(valid) = [extended, bounded].into_iter().find(|guess| has_effect(source, guess, &name)) {
            generalization = valid;
        }
    }

    for relation in relations(source, &generalization.parameters) {
        generalization.assumptions.push(relation);
        if generalization.apply(source).is_err() {
            generalization.assumptions.pop();
        }
    }
    generalization
}

/// Whether a generalization applies, and more than its assumptions read the parameter `name`.
fn has_effect(source: Source<'_>, generalization: &Generalization, name: &str) -> bool {
    let Ok(generalized) = generalization.apply(source) else { return false };
    let protocol = &generalized.protocol;
    let is_parameter = |id| protocol.variables[id].name == name;

    let mut is_read = false;
    for body in protocol.bodies() {
        body.visit(&mut |part| is_read |= part.kind.variable().is_some_and(is_parameter));
    }
    let initial = &protocol.initial[protocol.parameters.conditions..];
    let stated = generalized.definitions.iter().filter(|definition| definition.name != RANGES);
    let properties = stated.flat_map(|definition| definition.goal.conditions());
    is_read || initial.iter().chain(properties).any(|condition| condition.mentions(is_parameter))
}

/// Returns the large numbers of a model, each with a name for its parameter.
fn large_numbers(source: Source<'_>) -> BTreeMap<i64, String> {
    let mut numbers = BTreeMap::new();
    for (constant, value) in constants(source).filter(|(_, value)| *value >= LARGE_CONSTANT) {
        numbers.entry(value).or_insert_with(|| constant.name.text.clone());
    }

    let text = print(source.syntax);
    let words = text.split(|letter: char| !letter.is_alphanumeric() && letter != '_');
    for number in words.filter_map(|word| word.parse::<i32>().ok()).map(i64::from) {
        if number >= LARGE_NUMBER {
            numbers.entry(number).or_insert_with(|| format!("N{number}"));
        }
    }
    numbers
}

/// Returns the assumptions that keep the `parameters` in their order, above the small constants, and to their definitions.
fn relations(source: Source<'_>, parameters: &BTreeMap<String, i64>) -> Vec<String> {
    let ascending = parameters.keys().sorted_by_key(|name| parameters[*name]).collect_vec();
    let Some(least) = ascending.first() else { return Vec::new() };

    // The values 0 and 1 are usually switches.
    let small = constants(source).map(|(_, value)| value).filter(|value| (2..LARGE_CONSTANT).contains(value));
    let mut relations = vec![format!("{least} >= {}", small.max().unwrap_or(0) + 1)];
    for (lower, higher) in ascending.iter().tuple_windows() {
        relations.push(format!("{lower} < {higher}"));
    }
    for (constant, _) in constants(source) {
        let is_derived = constant.body.names().iter().any(|used| parameters.contains_key(&used.text));
        if is_derived && parameters.contains_key(&constant.name.text) {
            relations.push(format!("{} == {}", constant.name.text, one_line(&constant.body)));
        }
    }
    relations
}

/// Returns the declarations of the constants, each with its value.
fn constants<'a>(source: Source<'a>) -> impl Iterator<Item = (&'a Definition, i64)> {
    source.syntax.items.iter().filter_map(move |item| match item {
        Item::Constant(constant) => Some((constant, source.constants.get(&constant.name.text)?)),
        _ => None,
    })
}
