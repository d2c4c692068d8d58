//! A generalized model, with its parameters fixed to their numbers, has the steps and runtime errors of its original.
//!
//! The generalization edits the text, which changes the types of expressions. So this test notices every construct whose
//! meaning depends on those types. It walks through both models in lockstep, and needs no counterexample.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_rewriting_certificate::generalization::{Generalization, Generalized, RANGES, Source};
use paramcheck_rewriting_protocol::instance::{Instance, State, signature};
use paramcheck_rewriting_protocol::lower::lower;
use paramcheck_rewriting_protocol::model::{Expr, Protocol};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_syntax::parse;
use paramcheck_rewriting_test_support::random::{arithmetic, arrays, blocks, capacities, credits, timers};
use paramcheck_rewriting_unfolding::enumerate::smallest_tree;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::scale::seeds;

/// The bound on unbounded numbers. It exceeds every range of the models.
const BOUND: usize = 12;

/// The number of states that are compared, and the work for one model.
const MAX_STATES: usize = 25;
const MAX_WORK: u64 = 3_000;

/// The value of each variable, by its name.
type Valuation = BTreeMap<String, String>;

/// The outcome of a step.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Outcome {
    State(Valuation),
    Fault,
}

/// The comparison of a model says nothing, because of a limit.
struct Skipped;

/// Expressions whose types change if a number becomes a parameter, or if `x` and `y` become `nat`.
const NUMBERS: [&str; 10] = [
    "x",
    "y",
    "k",
    "0",
    "LAST",
    "LAST - 1",
    "x + 1",
    "min(x, LAST)",
    "if on then x else LAST",
    "#{x, y, LAST}",
];
const SETS: [&str; 7] = ["{0, LAST}", "{x, y}", "{x, LAST}", "{k, 1}", "ends", "Position", "0..2"];
const PARAMETER_TYPES: [&str; 4] = ["Position", "0..2", "nat", "1..LAST"];

fn pick<'a>(random: &mut Random, choices: &[&'a str]) -> &'a str {
    choices[random.below(choices.len() as u64) as usize]
}

/// Returns a model that uses numbers in sets, in records, in definitions and with `other`.
fn typed_numbers(seed: u64) -> String {
    let random = &mut Random::new(seed);
    let mut text = "const LAST = 3; type Position = 0..LAST; var x, y: Position = 0; var on: bool = false;
        var seen: set of Position = {}; def ends = {0, LAST}; def is_low(n: 0..2) = n < 2;
        action turn() { on := !on; x := (x + 1) % (LAST + 1); }\n"
        .to_owned();

    for name in ["first", "second"] {
        let [left, right] = [(); 2].map(|()| format!("({})", pick(random, &NUMBERS)));
        let range = format!("{}{}", pick(random, &["", "other "]), pick(random, &SETS));
        let guard = match random.below(7) {
            0 => format!("forall j in {range}: j != k"),
            1 => format!("exists j in {range}: j == {left}"),
            2 => format!("count(j in {range}: j <= {left}) == 1"),
            3 => format!("forall r in {{{{n: {left}}}}}: forall s in other {{{{n: {right}}}}}: s.n != r.n"),
            4 => format!("is_low({left})"),
            5 => format!("{left} in seen"),
            _ => format!("{left} / {right} < 2"),
        };
        let block = match random.below(5) {
            0 => format!("y := {right};"),
            1 => format!("for j in {range} {{ seen += j; }}"),
            2 => format!("seen := {{{left}, {right}}};"),
            3 => format!("y := {left}; y := 0;"),
            _ => format!("let z = {left} - 1; x := z;"),
        };
        text += &format!("action {name}(k: {}) when {guard} {{ {block} }}\n", pick(random, &PARAMETER_TYPES));
    }
    text
}

/// Returns the edits that replace some numbers of a text, and widen some of its variables.
fn some_edits(text: &str, source: Source<'_>, protocol: &Protocol, random: &mut Random) -> Generalization {
    let words = text.split(|letter: char| !letter.is_alphanumeric());
    let numbers: BTreeSet<i64> = words.filter_map(|word| word.parse().ok()).collect();

    let mut edits = Generalization::default();
    let mut attempt = |edit: &dyn Fn(&mut Generalization)| {
        let mut extended = edits.clone();
        edit(&mut extended);
        if random.below(2) == 0 && extended.apply(source).is_ok() {
            edits = extended;
        }
    };
    for variable in protocol.variables.iter().filter(|variable| variable.ty.ends().is_some()) {
        attempt(&|edits| edits.ranges.push(variable.name.clone()));
    }
    for number in numbers.into_iter().filter(|number| (2..BOUND as i64).contains(number)) {
        attempt(&|edits| {
            edits.parameters.insert(format!("N{number}"), number);
            edits.assumptions.push(format!("N{number} < {}", number + 1));
        });
    }
    edits
}

fn smallest_net(protocol: &Protocol) -> Net {
    let system = &protocol.architecture;
    let bounds = system.capped(system.bounds_from(BOUND));
    unfold(system, &system.rebounded(&smallest_tree(system).unwrap(), &bounds))
}

/// One of the two models.
struct Side<'a> {
    interpreter: Interpreter<'a>,
    /// The names of the variables of the original model.
    names: &'a BTreeSet<String>,
    /// The condition that a widened variable has left its range. In the original, that is a runtime error.
    overflow: Option<&'a Expr>,
}

impl Side<'_> {
    fn valuation(&self, state: &State) -> Valuation {
        let instance = self.interpreter.instance;
        let mut valuation = Valuation::new();
        for (slot, value) in state.enumerate() {
            let name = instance.slot_name(slot);
            if self.names.contains(&name) {
                valuation.insert(name, instance.value_name(instance.slot_type(slot), *value));
            }
        }
        valuation
    }

    /// Returns an initial state with these values, if there is one.
    fn initial(&self, values: &Valuation) -> Result<Option<State>, Skipped> {
        let instance = self.interpreter.instance;
        let mut partial = self.interpreter.partial();
        for slot in instance.slots.indices() {
            if let Some(value) = values.get(&instance.slot_name(slot)) {
                partial[slot] = instance.value_named(instance.slot_type(slot), value).ok_or(Skipped)?;
            }
        }
        self.interpreter.first_completion(&partial).map_err(|_| Skipped)
    }

    fn holds(&self, condition: Option<&Expr>, state: &State) -> Result<bool, Skipped> {
        let Some(condition) = condition else { return Ok(false) };
        Ok(self.interpreter.holds(condition, state).map_err(|_| Skipped)? != Ok(false))
    }

    /// Returns the name and the outcome of each step, with its target if it has one.
    fn steps(&self, state: &State) -> Result<BTreeMap<(String, Outcome), Option<State>>, Skipped> {
        let instance = self.interpreter.instance;
        let mut steps = BTreeMap::new();
        for step in self.interpreter.steps(state, &self.interpreter.known(state)).map_err(|_| Skipped)? {
            let name = instance.step_name(state, &step);
            match step.target {
                Ok(target) if !self.holds(self.overflow, &target)? => {
                    steps.insert((name, Outcome::State(self.valuation(&target))), Some(target))
                }
                Ok(_) | Err(_) => steps.insert((name, Outcome::Fault), None),
            };
        }
        Ok(steps)
    }
}

/// Compares a model with a generalization of it, and returns the number of steps that agree.
fn compare(
    text: &str,
    original: &Protocol,
    edits: &Generalization,
    general: &Generalized,
) -> Result<usize, Skipped> {
    let budget = &Budget::unlimited().with_work(MAX_WORK);
    let protocols = [original, &general.protocol];
    let nets = protocols.map(smallest_net);
    let [left, right] = [0, 1].map(|side| {
        Instance::new(protocols[side], &nets[side], &signature(protocols[side], []), budget)
            .map_err(|_| Skipped)
    });
    let [left, right] = [left?, right?];

    let names = &left.slots.indices().map(|slot| left.slot_name(slot)).collect();
    let ranges = general.definitions.iter().find(|definition| definition.name == RANGES);
    let overflow = ranges.map(|ranges| ranges.goal.conditions()[0]);
    let left = Side { interpreter: Interpreter::new(&left, budget), names, overflow: None };
    let right = Side { interpreter: Interpreter::new(&right, budget), names, overflow };

    let start = left.initial(&Valuation::new())?.ok_or(Skipped)?;
    let mut values = left.valuation(&start);
    values.extend(edits.parameters.iter().map(|(name, number)| (name.clone(), number.to_string())));
    let image =
        right.initial(&values)?.unwrap_or_else(|| panic!("{text}\n{edits:?}\nlacks the start {values:?}"));

    let mut seen = BTreeSet::from([left.valuation(&start)]);
    let mut open = VecDeque::from([(start, image)]);
    let mut count = 0;
    while let Some((state, image)) = open.pop_front() {
        let mut expected = left.steps(&state)?;
        let found = right.steps(&image)?;

        // A number that leaves its range may also leave the bound of the instance, which cuts the step.
        if overflow.is_some() && right.holds(general.protocol.value_sorts.open.as_ref(), &image)? {
            expected.retain(|step, target| target.is_some() || found.contains_key(step));
        }
        let state_text = format!("{:?}", left.valuation(&state));
        assert_eq!(
            expected.keys().collect_vec(),
            found.keys().collect_vec(),
            "{text}\n{edits:?}\n{state_text}"
        );

        count += expected.len();
        for (target, image) in expected.into_values().zip(found.into_values()) {
            if let Some((target, image)) = target.zip(image)
                && seen.len() < MAX_STATES
                && seen.insert(left.valuation(&target))
            {
                open.push_back((target, image));
            }
        }
    }
    Ok(count)
}

/// Compares the models of a generator, and returns the number of those that have a generalization and a step.
fn compare_all(generate: fn(u64) -> String, count: u64) -> usize {
    let mut compared = 0;
    for seed in seeds(count, 20 * count) {
        let text = generate(seed);
        let syntax = &parse(&text).model;
        let constants = &Constants::of(syntax, &BTreeMap::new()).unwrap();
        let Some(original) = lower(syntax, constants).protocol else { continue };

        let source = Source { syntax, constants, defined: &[] };
        let edits = some_edits(&text, source, &original, &mut Random::new(seed));
        if edits != Generalization::default() {
            let general = edits.apply(source).unwrap();
            compared += usize::from(matches!(compare(&text, &original, &edits, &general), Ok(1..)));
        }
    }
    compared
}

#[test]
fn the_types_of_numbers_do_not_affect_the_steps() {
    let compared = compare_all(typed_numbers, 300);
    assert!(compared >= 60, "{compared}");
}

#[test]
fn other_random_models_keep_their_steps() {
    let generators =
        [arithmetic::text, arrays::text, blocks::text, capacities::text, credits::text, timers::text];
    let compared: usize = generators.into_iter().map(|generate| compare_all(generate, 25)).sum();
    assert!(compared >= 30, "{compared}");
}
