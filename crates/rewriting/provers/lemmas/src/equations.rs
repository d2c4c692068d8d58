//! Guesses an equation `v == count(j in C: F)`, or one that adds the count to the initial value or subtracts it.
//!
//! A few features divide the components into *classes*, one for each combination of outcomes. Each sample says how many
//! of its components are counted, and propagation infers which classes these are. `F` then describes those classes.
//!
//! A feature is a test of the counted component, such as its state or `j.page == x`, or a test of the phase of the protocol. The
//! first smallest set of up to three features that has no conflict is used.

mod features;

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::instance::{Instance, reference};
use paramcheck_rewriting_protocol::model::{Domain, Expr, Initial, Local, LocalId, Protocol, VariableId};
use paramcheck_rewriting_protocol::print::expression::{Precedence, Printer};
use paramcheck_rewriting_ranking::{Graph, Samples};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_translation::counters::Equation;
use paramcheck_rewriting_translation::theory::MAX_VALUES;

use self::features::{Feature, read_text};
use crate::inference::neighborhood;
pub use crate::tuning::conditions::MAX_WIDTH;
pub use crate::tuning::features::MAX_FEATURES;

/// The outcomes of some features for one component.
type Class = Vec<i64>;

/// A conjunction, as the allowed outcomes of the features at some positions in a class.
type Cube = BTreeMap<usize, BTreeSet<i64>>;

/// The relation between a counter and its count.
#[derive(Clone, Copy)]
enum Shape {
    /// They are equal.
    Plain,
    /// The count is subtracted from the initial value.
    Down,
    /// The count is added to the initial value.
    Up,
}

/// One element of the counter in one state.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Row {
    /// The outcomes of all features for each component.
    components: Vec<Class>,
    value: i64,
    initial: i64,
}

/// The samples for a count over one component type.
struct Table<'a> {
    protocol: &'a Protocol,
    counter: VariableId,
    /// The operands of the counter, and then the counted component.
    names: Vec<Local>,
    features: Vec<Feature>,
    rows: BTreeSet<Row>,
}

/// Whether a variable is an integer with too many values for the other methods to track it exactly.
pub fn is_wide(protocol: &Protocol, variable: VariableId) -> bool {
    let Domain::Range { low, high } = protocol.variables[variable].ty.domain else { return false };
    high.abs_diff(low) >= MAX_VALUES as u64 && !protocol.parameters.variables.contains(&variable)
}

/// Returns the text of a simplest equation for `counter` that fits the samples. It reads no `excluded` variable.
///
/// # Errors
/// The budget is exhausted.
pub fn guess(
    protocol: &Protocol,
    counter: VariableId,
    excluded: &BTreeSet<VariableId>,
    samples: &[(Instance<'_>, &Graph)],
    budget: &Budget,
) -> Result<Option<String>, Stop> {
    let initial = match (protocol.counters.initial.get(&counter), &protocol.variables[counter].initial) {
        (Some(initial), _) => initial.text.clone(),
        (None, Initial::OneOf(values)) => values[0].to_string(),
        (None, Initial::Number(value)) => value.to_string(),
        (None, _) => return Ok(None),
    };
    let shapes = if initial == "0" { &[Shape::Plain][..] } else { &[Shape::Plain, Shape::Down, Shape::Up] };

    let types = protocol.architecture.types.indices().filter(|ty| protocol.value_sort(*ty).is_none());
    for ty in types.sorted_by_key(|ty| protocol.counters.bounds.get(&counter) != Some(ty)) {
        let mut table = Table::new(protocol, counter, ty, excluded);
        samples.iter().for_each(|(instance, graph)| table.add(instance, graph));

        // A number that hardly changes fits a count by accident, as when a bound cuts its steps. Only a wide range cannot
        // do without an equation.
        let is_natural = protocol.natural(&protocol.variables[counter].ty).is_some();
        let least_change = if is_natural { 2 } else { 1 };
        let has_counted = table.rows.iter().any(|row| row.value.abs_diff(row.initial) >= least_change);
        if !has_counted && !is_wide(protocol, counter) {
            return Ok(None);
        }

        for width in 0..=MAX_WIDTH {
            budget.check()?;
            for (chosen, &shape) in (0..table.features.len()).combinations(width).cartesian_product(shapes) {
                let Some(classes) = table.classify(&chosen, shape) else { continue };
                let text = table.text(&table.condition(&chosen, &classes), shape, &initial);
                if Equation::parse(protocol, &text).is_ok() {
                    return Ok(Some(text));
                }
            }
        }
    }
    Ok(None)
}

/// Returns the equations that say that a number of a component counts some of its neighbors, each with that number.
///
/// # Errors
/// The budget is exhausted.
pub fn over_neighbors(
    protocol: &Protocol,
    samples: &Samples<'_>,
    budget: &Budget,
) -> Result<BTreeMap<VariableId, String>, Stop> {
    let mut equations = BTreeMap::new();
    if protocol.architecture.links.is_empty() {
        return Ok(equations);
    }
    for law in neighborhood::laws(protocol, samples, budget)? {
        if law.invariant.contains(&Expr::is_count)
            && let Some(text) = Printer::new(protocol, &[]).text(&law.invariant, Precedence::Binder)
            && Equation::parse(protocol, &text).is_ok()
        {
            equations.insert(law.number, text);
        }
    }
    Ok(equations)
}

impl<'a> Table<'a> {
    fn new(protocol: &'a Protocol, counter: VariableId, ty: TypeId, excluded: &BTreeSet<VariableId>) -> Self {
        let mut names = protocol.operand_names(counter);
        names.push(Local::new(LocalId::new(names.len()), "j".to_owned(), Domain::Component(ty).into()));
        for Local { name, .. } in &mut names {
            while protocol.declares(name) {
                name.push('\'');
            }
        }

        let features = features::all(protocol, counter, &names, excluded);
        Table { protocol, counter, names, features, rows: BTreeSet::new() }
    }

    fn add(&mut self, instance: &Instance<'_>, graph: &Graph) {
        let counted = &self.names[self.names.len() - 1].ty;

        // A natural number is stored as a reference.
        let ty = &self.protocol.variables[self.counter].ty;
        let numbers =
            self.protocol.natural(ty).map(|_| instance.values(ty).collect_vec()).unwrap_or_default();
        let integer =
            |stored: i64| numbers.iter().position(|number| *number == stored).map_or(stored, |at| at as i64);

        for (id, slot) in instance.slots.enumerate().filter(|(_, slot)| slot.variable == self.counter) {
            let operands = slot.owner.map(reference).into_iter().chain(slot.indices.clone()).collect_vec();
            for (start, state) in graph.reached() {
                let mut components: Vec<Class> = Vec::new();
                for component in instance.values(counted) {
                    let names = [&operands[..], &[component]].concat();
                    components.push(
                        self.features.iter().map(|feature| feature.value(instance, &names, state)).collect(),
                    );
                }
                components.sort();
                self.rows.insert(Row { components, value: integer(state[id]), initial: integer(start[id]) });
            }
        }
    }

    /// Decides for each class of the `chosen` features whether it is counted. Returns `None` if the rows conflict.
    fn classify(&self, chosen: &[usize], shape: Shape) -> Option<BTreeMap<Class, bool>> {
        let mut is_counted = BTreeMap::new();
        loop {
            let known = is_counted.len();
            let mut undecided = None;
            for row in &self.rows {
                // The classes that are still open must account for the rest of the count.
                let mut rest = match shape {
                    Shape::Plain => row.value,
                    Shape::Down => row.initial - row.value,
                    Shape::Up => row.value - row.initial,
                };
                let mut open: BTreeMap<Class, i64> = BTreeMap::new();
                for outcomes in &row.components {
                    let class = chosen.iter().map(|feature| outcomes[*feature]).collect_vec();
                    match is_counted.get(&class) {
                        Some(is_counted) => rest -= i64::from(*is_counted),
                        None => *open.entry(class).or_default() += 1,
                    }
                }

                let spare = open.values().sum::<i64>() - rest;
                if rest < 0 || spare < 0 {
                    return None;
                }
                for (class, size) in open {
                    if size > rest.min(spare) {
                        is_counted.insert(class, size > spare);
                    } else {
                        undecided = Some(class);
                    }
                }
            }

            // If nothing is forced, one choice is tried without backtracking.
            if is_counted.len() == known {
                let Some(class) = undecided else { return Some(is_counted) };
                is_counted.insert(class, false);
            }
        }
    }

    /// Formats a condition that is true of the counted classes, and false of the others that have occurred.
    fn condition(&self, chosen: &[usize], classes: &BTreeMap<Class, bool>) -> String {
        let mut cases = Vec::new();
        for cube in cover(classes) {
            let mut tests =
                cube.iter().map(|(at, outcomes)| self.features[chosen[*at]].text(self.protocol, outcomes));
            cases.push(if cube.is_empty() { "true".to_owned() } else { tests.join(" & ") });
        }
        if cases.is_empty() { "false".to_owned() } else { cases.join(" | ") }
    }

    /// Formats the equation.
    fn text(&self, condition: &str, shape: Shape, initial: &str) -> String {
        let protocol = self.protocol;
        let binder = |name: &Local| format!("{} in {}", name.name, protocol.type_name(&name.ty));
        let (operands, counted) = self.names.split_at(self.names.len() - 1);

        let quantifiers = operands.iter().map(|name| format!("forall {}: ", binder(name))).join("");
        let counter = read_text(
            protocol,
            self.counter,
            &operands.iter().map(|operand| operand.name.clone()).collect_vec(),
        );
        let offset = match shape {
            Shape::Plain => String::new(),
            Shape::Down => format!("{initial} - "),
            Shape::Up => format!("{initial} + "),
        };
        format!("{quantifiers}{counter} == {offset}count({}: {condition})", binder(&counted[0]))
    }
}

/// Covers the counted classes by cubes that contain no other known class.
fn cover(classes: &BTreeMap<Class, bool>) -> Vec<Cube> {
    let contains =
        |cube: &Cube, class: &Class| cube.iter().all(|(at, outcomes)| outcomes.contains(&class[*at]));
    let (counted, others): (Vec<_>, Vec<_>) = classes.keys().partition(|class| classes[*class]);
    let is_valid = |cube: &Cube| !others.iter().any(|class| contains(cube, class));

    let mut cubes: Vec<Cube> = Vec::new();
    for class in &counted {
        if cubes.iter().any(|cube| contains(cube, class)) {
            continue;
        }

        // Drop each test if possible, or else let it accept the outcomes of further classes.
        let mut cube: Cube = class.iter().map(|outcome| BTreeSet::from([*outcome])).enumerate().collect();
        for at in (0..class.len()).rev() {
            let mut without = cube.clone();
            without.remove(&at);
            if is_valid(&without) {
                cube = without;
                continue;
            }
            for other in counted.iter().filter(|other| contains(&without, other)) {
                let mut wider = cube.clone();
                wider.entry(at).or_default().insert(other[at]);
                if is_valid(&wider) {
                    cube = wider;
                }
            }
        }
        cubes.push(cube);
    }
    cubes
}
