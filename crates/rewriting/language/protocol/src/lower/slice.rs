//! Slices a model: omits the data that no step depends on, and all that mentions it.
//!
//! If the steps are plain arrows, apart from their `statistics`, the slice omits all data and the parts that no instance
//! has. Otherwise it omits only the statistics. It has the runs of the model, provided that the data rules out no instance.
//! An item is kept only if it contains no omitted name, so none of its names can change its meaning.

mod statistics;

use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_syntax::ast::data::TypeBody;
use paramcheck_rewriting_syntax::ast::{ComponentItem, Item, Model};
use paramcheck_rewriting_syntax::print::print;
use rustc_hash::{FxHashMap, FxHashSet};

use super::{items, lower};
use crate::lower::declarations::architecture::{atoms, states};
use crate::lower::declarations::assumptions::{allow_all_sizes, always_occurs};
use crate::lower::declarations::value_sorts::variables;
use crate::lower::steps::history::LONGER;
use crate::model::Protocol;
use crate::model::value_sorts::{INT, NAT};

/// The words with which a text can introduce data without declaring it.
const DATA_WORDS: [&str; 4] = [NAT, INT, "seq", LONGER];

/// The maximum number of attempts to omit statistics. Each keeps the numbers that the last one has found to be read.
const MAX_ROUNDS: usize = 16;

/// The part of a model that its steps depend on, with the properties that need no more.
#[derive(Clone, Debug)]
pub struct Slice {
    /// The items that are kept.
    pub syntax: Model,
    /// Their meaning.
    pub protocol: Protocol,
    /// The names of the others.
    pub omitted: Omitted,
}

/// The names that a slice lacks.
#[derive(Clone, Debug)]
pub struct Omitted(FxHashSet<String>);

impl Omitted {
    /// Whether a printed formula may use one of the names. If not, it has the same meaning in the slice as in the model.
    pub fn occur_in(&self, text: &str) -> bool {
        words(text).any(|word| self.0.contains(word))
    }
}

impl Slice {
    /// Slices `model`, whose meaning is `whole`. Returns `None` if nothing can be omitted.
    pub fn new(model: &Model, whole: &Protocol, constants: &Constants) -> Option<Slice> {
        let (syntax, omitted) =
            without_data(model, whole).or_else(|| without_statistics(model, whole, constants))?;
        if syntax == *model {
            return None;
        }

        // This fails if, say, a fairness declaration names an omitted type.
        let mut protocol = lower(&syntax, constants).protocol?;
        let has_steps = protocol.bodies().next().is_some();

        // A value that is declared only in the index of a statistic may be `none`, which would get its other meaning.
        let keeps_values = whole.symbols.iter().all(|it| protocol.declares(it) || omitted.occur_in(it));

        let globals = whole.names.globals.keys();
        protocol.names.omitted = globals.filter(|name| omitted.occur_in(name)).cloned().collect();

        (has_steps && keeps_values).then_some(Slice { syntax, protocol, omitted })
    }
}

/// Omits all data, provided that no step depends on it.
fn without_data(model: &Model, whole: &Protocol) -> Option<(Model, Omitted)> {
    let mut syntax = statistics::without(model, &statistics::candidates(whole));
    let mut names = remove_unreachable(&mut syntax);
    if !has_only_plain_transitions(&syntax) || !has_harmless_data(whole, &names) {
        return None;
    }

    names.extend(data_names(model, &syntax, whole));
    names.extend(unreachable_patterns(&whole.architecture));
    remove_data(&mut syntax);
    let omitted = remove_dependents(&mut syntax, names);
    Some((syntax, omitted))
}

/// Omits the statistics, and the types of numbers that nothing else uses. A number that a property reads remains, since that property
/// may be a lemma for the others.
fn without_statistics(model: &Model, whole: &Protocol, constants: &Constants) -> Option<(Model, Omitted)> {
    let mut candidates = statistics::candidates(whole);
    for _ in 0..MAX_ROUNDS {
        let count = candidates.len();
        if count == 0 {
            break;
        }

        let mut syntax = statistics::without(model, &candidates);
        let mentions = syntax.items.iter().flat_map(words_of).counts();
        candidates.retain(|candidate| !mentions.contains_key(candidate.name));
        if candidates.len() < count {
            continue;
        }

        if !statistics::keeps_failing_tests(&candidates, model, whole, constants) {
            break;
        }

        let mut names: FxHashSet<_> = candidates.iter().map(|candidate| candidate.name.to_owned()).collect();
        let numbers =
            items!(model, Type).filter(|ty| matches!(ty.body, TypeBody::Natural | TypeBody::Integer));
        let unused = numbers.filter(|ty| mentions.get(&ty.name.text) == Some(&1)).collect_vec();
        names.extend(unused.iter().map(|ty| ty.name.text.clone()));
        syntax.items.retain(|item| !matches!(item, Item::Type(ty) if unused.contains(&ty)));
        return Some((syntax, Omitted(names)));
    }
    None
}

/// Removes the component types, predicates and links that the system does not mention, even indirectly. Returns their names.
fn remove_unreachable(model: &mut Model) -> Vec<String> {
    let mut roots = Vec::new();
    let mut mentioned: FxHashMap<&str, Vec<String>> = FxHashMap::default();
    for item in &model.items {
        match (item, architectural_name(item)) {
            (Item::System(_) | Item::Shape(_), _) => roots.extend(words_of(item)),
            (Item::Rule(_) | Item::Link(_), Some(name)) => {
                mentioned.entry(name).or_default().extend(words_of(item));
            }
            _ => {}
        }
    }
    if roots.is_empty() {
        roots.extend(items!(model, Rule).next().map(|first| first.head.text.clone()));
    }

    let used = reachable(&roots, |name| mentioned.get(name.as_str()).into_iter().flatten());
    let used: FxHashSet<String> = used.into_iter().cloned().collect();
    let unused_name = |item: &Item| architectural_name(item).filter(|name| !used.contains(*name)).cloned();

    let names = model.items.iter().filter_map(unused_name).collect();
    model.items.retain(|item| unused_name(item).is_none());
    names
}

/// Returns the names of the groups of `forbid` patterns that no instance has.
fn unreachable_patterns(system: &System) -> Vec<String> {
    let rules = system.rules.iter().filter(|rule| system.predicates[rule.head].is_reachable);
    let used: FxHashSet<_> = rules.flat_map(|rule| &rule.patterns).map(|pattern| pattern.group).collect();
    let unused = system.pattern_groups.enumerate().filter(|(group, _)| !used.contains(group));
    unused.map(|(_, name)| name.clone()).collect()
}

/// Whether the states and arrows of the component types define all runs.
fn has_only_plain_transitions(model: &Model) -> bool {
    let is_arrow = |part: &ComponentItem| match part {
        ComponentItem::Transition(transition) => {
            let behavior = &transition.behavior;
            behavior.parameters.is_empty() && behavior.guard.is_none() && behavior.block.is_none()
        }
        ComponentItem::Guard(guard) => guard.condition.is_none(),
        ComponentItem::FinalWhen(_) => false,
        ComponentItem::States(_)
        | ComponentItem::Init(_)
        | ComponentItem::Final(_)
        | ComponentItem::Variables(_) => true,
    };
    let is_allowed = |item: &Item| match item {
        Item::Action(_) | Item::Initial(_) | Item::Final(_) => false,
        Item::Component(component) => {
            states(component).next().is_some() && component.items.iter().all(is_arrow)
        }
        Item::Shape(shape) => shape.parts.iter().all(|part| part.values.is_empty()),
        Item::Rule(_) | Item::Link(_) | Item::System(_) | Item::Fairness(_) => true,
        Item::Constant(_) | Item::Definition(_) | Item::Procedure(_) | Item::Type(_) => true,
        Item::Variables(_) | Item::Parameters(_) | Item::Assumption(_) => true,
        Item::Critical(_) | Item::Safety(_) | Item::Liveness(_) | Item::Response(_) => true,
    };

    model.items.iter().all(is_allowed) && atoms(model).all(|atom| atom.values.is_empty())
}

/// Whether the parameters and the variables have values in every instance. No instance has one of the `unreachable` types.
fn has_harmless_data(whole: &Protocol, unreachable: &[String]) -> bool {
    let system = &whole.architecture;
    for variable in &whole.variables {
        let Some(target) = variable.ty.component() else { continue };
        let is_absent = variable.owner.is_some_and(|owner| unreachable.contains(&system.types[owner].name));
        let has_value = variable.ty.is_optional
            || whole.is_value_sort(&variable.ty)
            || variable.owner == Some(target)
            || always_occurs(system, target);
        if !is_absent && !has_value {
            return false;
        }
    }
    allow_all_sizes(whole)
}

/// Returns all names of data in `model`, except for the states of the components that are `kept`.
fn data_names(model: &Model, kept: &Model, whole: &Protocol) -> Vec<String> {
    let mut declared = Vec::new();
    declared.extend(
        variables(model).into_iter().flat_map(|group| &group.declared).map(|variable| &variable.name),
    );
    declared.extend(items!(model, Type).map(|definition| &definition.name));
    declared.extend(items!(model, Parameters).flat_map(|parameters| &parameters.names));

    let kept: FxHashSet<_> = items!(kept, Component).flat_map(states).map(|state| &state.text).collect();
    let mut names = Vec::from(DATA_WORDS.map(str::to_owned));
    names.extend(declared.into_iter().map(|name| name.text.clone()));
    names.extend(whole.symbols.iter().filter(|symbol| !kept.contains(symbol)).cloned());
    names
}

/// Removes the variables, the types, the parameters and the assumptions.
fn remove_data(model: &mut Model) {
    model.items.retain(|item| {
        !matches!(item, Item::Variables(_) | Item::Type(_) | Item::Parameters(_) | Item::Assumption(_))
    });
    for item in &mut model.items {
        if let Item::Component(component) = item {
            component.items.retain(|part| !matches!(part, ComponentItem::Variables(_)));
        }
    }
}

/// Removes the definitions and properties that mention one of `names`, even indirectly, and adds their names.
fn remove_dependents(model: &mut Model, names: Vec<String>) -> Omitted {
    let mut users: FxHashMap<String, Vec<&str>> = FxHashMap::default();
    for item in &model.items {
        let Some(name) = condition_name(item) else { continue };
        for word in words_of(item) {
            users.entry(word).or_default().push(name);
        }
    }

    let dependent =
        reachable(names.iter().map(String::as_str), |name| users.get(name).into_iter().flatten().copied());
    let dependent: FxHashSet<String> = dependent.into_iter().map(str::to_owned).collect();
    model.items.retain(|item| condition_name(item).is_none_or(|name| !dependent.contains(name)));
    Omitted(dependent)
}

/// Returns the name of a component type, a predicate or a link.
fn architectural_name(item: &Item) -> Option<&String> {
    match item {
        Item::Component(component) => Some(&component.name.text),
        Item::Rule(rule) => Some(&rule.head.text),
        Item::Link(link) => Some(&link.name.text),
        _ => None,
    }
}

/// Returns the name of a `def` or a property.
fn condition_name(item: &Item) -> Option<&str> {
    match item {
        Item::Definition(definition) => Some(&definition.name.text),
        Item::Procedure(procedure) => Some(&procedure.name.text),
        Item::Safety(property) => Some(&property.name.text),
        Item::Liveness(property) => Some(&property.name.text),
        Item::Response(property) => Some(&property.name.text),
        Item::Critical(_) => Some("critical"),
        _ => None,
    }
}

/// Returns a superset of the names in an item.
pub(super) fn words_of(item: &Item) -> Vec<String> {
    let text = print(&Model { items: vec![item.clone()] });
    words(&text).map(str::to_owned).collect()
}

/// Returns a superset of the names in a printed text.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| c.is_ascii() && !c.is_ascii_alphanumeric() && !matches!(c, '_' | '\''))
        .filter(|word| !word.is_empty())
}
