//! Translation validation of lowering: compares the interpreter with the reference semantics of the lowered model.
//!
//! The instances are the smallest ones, and enough others to use every rule. In each, the initial states are compared
//! as sets. Then steps, runtime errors, deadlocks and properties are compared in sampled states. Half of these are
//! reachable. The others are arbitrary, and stand for the states that only larger instances reach.

mod decoding;
mod exploration;
mod properties;
mod replay;
mod steps;

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::fmt;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, Representation, State, signature};
use paramcheck_rewriting_protocol::model::{Protocol, SafetyKind};
use paramcheck_rewriting_protocol::property::{Goal, Kind};
use paramcheck_rewriting_protocol::semantics::{self, UNIT};
use paramcheck_rewriting_rules::bounds::Population;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_syntax::ast::property::{PropertyAtom, PropertyDefinition};
use paramcheck_rewriting_syntax::ast::{self, Item};
use paramcheck_rewriting_syntax::parser;
use paramcheck_rewriting_translation::validation::{initial_state, trees};
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_rewriting_unfolding::unfold::{NotUnfolded, try_unfold};

use self::decoding::Decoder;
pub use self::exploration::Exploration;
pub use self::replay::Replay;
use crate::declarations::Declarations;
use crate::state::SyntaxInterpreter;
use crate::value::{MAX_CHOICES, canonical};
use crate::{Halt, Outcome, TOO_LARGE, unless_fault};

/// The maximum number of transitions of an instance.
const MAX_TRANSITIONS: usize = 20_000;

/// The work for one side of one comparison, in budget checks.
const MAX_WORK: u64 = 64;

/// The number of successors that the comparison of an instance may visit, for each state that it may sample.
const MAX_SUCCESSORS_PER_STATE: usize = 100;

/// The number of initial states from which runs are sampled.
const INITIAL_STATES: usize = 3;

/// The average number of elements of one variable that a variation redraws, at most. A large set stays sparse, as it is in runs.
const MAX_VARIED: usize = 8;

/// The bounds of the instances, from the smallest size on.
const BOUNDS: [usize; 4] = [3, 2, 1, 0];

/// A model before and after lowering.
pub struct Lowering<'a> {
    /// The syntax tree.
    pub syntax: &'a ast::Model,
    /// The valid properties that were given separately from the model, each with its text.
    pub defined: &'a [(Kind, String)],
    /// The values that the user has given to constants and symbolic parameters.
    pub fixed: &'a BTreeMap<String, i64>,
    /// The lowered model.
    pub protocol: &'a Protocol,
    /// The lowered properties to compare, by name.
    pub properties: BTreeMap<&'a str, &'a Goal>,
}

/// The extent of a comparison that found no difference.
#[derive(Clone, Debug, Default)]
pub struct Coverage {
    /// The number of instances in which steps were compared.
    pub instances: usize,
    /// The number of states whose steps were compared.
    pub states: usize,
    /// The parts of the model that were not compared, or not everywhere, as noun phrases.
    pub omitted: BTreeSet<String>,
}

/// The reason why a comparison did not succeed.
#[derive(Clone, Debug)]
pub enum Failure {
    /// The two sides differ, as this sentence describes. It is a bug in paramcheck.
    Mismatch(String),
    /// The budget is exhausted.
    Stopped(Stop),
}

/// The reason why a part of the comparison ends early.
enum Exit {
    /// The difference, as a predicate of the lowered model, such as `lacks an initial state`.
    Mismatch(String),
    Halted(Halt),
}

type Compared<T = ()> = Result<T, Exit>;

impl<T: Into<Halt>> From<T> for Exit {
    fn from(halt: T) -> Self {
        Exit::Halted(halt.into())
    }
}

impl Coverage {
    /// Returns the result of comparing `part`, or records why there is none.
    fn attempt<T>(&mut self, part: impl fmt::Display, outcome: Compared<T>) -> Compared<Option<T>> {
        let omitted = match outcome {
            Ok(value) => return Ok(Some(value)),
            Err(Exit::Halted(Halt::Stopped(Stop::Work))) => format!("{part} (too large)"),
            Err(Exit::Halted(Halt::Fault)) => format!("{part} (runtime error)"),
            Err(Exit::Halted(Halt::Undefined(construct))) => construct,
            Err(exit) => return Err(exit),
        };
        self.omitted.insert(omitted);
        Ok(None)
    }
}

impl Lowering<'_> {
    /// Compares the two sides in up to `states` states of each instance. The choice of states is deterministic.
    ///
    /// # Errors
    /// The two sides differ, or the budget is exhausted.
    pub fn compare(&self, states: usize, budget: &Budget) -> Result<Coverage, Failure> {
        let system = &*self.protocol.architecture;
        let (syntax, formulas) = self.written();
        let declarations = self.declarations(&syntax, &formulas);

        let mut coverage = Coverage::default();
        let mut used_rules = BTreeSet::new();
        for tree in instances(system, budget).map_err(Failure::Stopped)? {
            let earlier = coverage.states;
            let outcome = self.with_instance(&declarations, &tree, budget, |mut pair, properties| {
                coverage.attempt("the set of initial states", pair.renewed().compare_initial_states())?;
                pair.sample(properties, states, &mut coverage)
            });
            coverage.attempt("some instances", outcome).map_err(|exit| match exit {
                Exit::Mismatch(problem) => Failure::Mismatch(format!(
                    "in the instance {}, the lowered model {problem}",
                    print_term(system, &tree)
                )),
                Exit::Halted(Halt::Stopped(stop)) => Failure::Stopped(stop),
                Exit::Halted(Halt::Fault | Halt::Undefined(_) | Halt::Unbound(_)) => {
                    unreachable!("these are recorded as omissions")
                }
            })?;
            if coverage.states > earlier {
                coverage.instances += 1;
                used_rules.extend(tree.nodes.iter().map(|node| node.rule));
            }
        }

        // List what no instance has covered.
        if system
            .rules
            .enumerate()
            .any(|(id, rule)| system.predicates[rule.head].is_reachable && !used_rules.contains(&id))
        {
            coverage.omitted.insert("some rules".to_owned());
        }
        if self.syntax.items.iter().any(|item| matches!(item, Item::Fairness(_))) {
            coverage.omitted.insert("fairness".to_owned());
        }
        if formulas
            .iter()
            .flat_map(|ltl| ltl.formula.atoms())
            .any(|atom| !matches!(atom, PropertyAtom::Condition(_)))
        {
            coverage.omitted.insert("LTL atoms about steps or single components".to_owned());
        }
        Ok(coverage)
    }

    /// Reads the declarations. The interpreter records the same definitions as the lowered model.
    fn declarations<'s>(
        &'s self,
        syntax: &'s ast::Model,
        formulas: &'s [PropertyDefinition],
    ) -> Declarations<'s> {
        let mut declarations = Declarations::new(syntax, self.fixed);
        declarations.formulas.extend(formulas.iter().map(|ltl| (ltl.name.text.as_str(), ltl)));
        for history in &self.protocol.histories {
            declarations.recorded.insert(&self.protocol.variables[history.variable].name);
        }
        declarations
    }

    /// Returns the syntax tree with the properties that were given separately. LTL properties are not items of it.
    fn written(&self) -> (ast::Model, Vec<PropertyDefinition>) {
        let mut syntax = self.syntax.clone();
        let mut formulas = Vec::new();
        for (kind, text) in self.defined {
            match kind {
                Kind::Error => {
                    syntax.items.extend(parser::parse_safety(text, SafetyKind::Error).0.map(Item::Safety))
                }
                Kind::Invariant => {
                    syntax.items.extend(parser::parse_safety(text, SafetyKind::Invariant).0.map(Item::Safety))
                }
                Kind::Liveness => syntax.items.extend(parser::parse_live_definition(text).0),
                Kind::Ltl => {
                    formulas.extend(parser::parse_property(text.trim_start().trim_start_matches("ltl ")).0)
                }
            }
        }

        syntax.resolve_bare_conditions();
        (syntax, formulas)
    }

    /// Builds the instance of `tree` on both sides, and calls `run` on it.
    fn with_instance<T>(
        &self,
        declarations: &Declarations<'_>,
        tree: &RewritingTree,
        budget: &Budget,
        run: impl for<'p> FnOnce(Pair<'p>, &BTreeMap<&'p str, &'p Goal>) -> Compared<T>,
    ) -> Compared<T> {
        let net =
            try_unfold(&self.protocol.architecture, tree, MAX_TRANSITIONS, budget).map_err(|reason| {
                match reason {
                    NotUnfolded::TooLarge => Stop::Work,
                    NotUnfolded::Stopped(stop) => stop,
                }
            })?;
        let signature =
            signature(self.protocol, self.properties.values().flat_map(|property| property.conditions()));
        let instance = Instance::represented(
            self.protocol,
            &net,
            &signature,
            Representation::of(self.protocol, &net),
            budget,
        )
        .map_err(|reason| match reason {
            NotBuilt::TooLarge(_) | NotBuilt::TooManyCases(_) => Stop::Work,
            NotBuilt::Stopped(stop) => stop,
        })?;

        run(Pair::new(declarations, &instance, budget)?, &self.properties)
    }
}

/// Returns the greatest value that the interpreter tries for a parameter. It exceeds those that the lowered model allows,
/// to notice a limit that is too low, unless the bounds of the instance limit the parameters.
fn max_parameter(instance: &Instance<'_>, name: &str) -> i64 {
    let protocol = instance.protocol;
    let allowed = instance.parameter_values();
    let position = protocol.parameters.variables.iter().position(|id| protocol.variables[*id].name == name);
    match position {
        Some(position) if !protocol.parameters.limits.is_empty() => {
            allowed.iter().map(|values| values[position]).fold(0, i64::max)
        }
        _ => allowed.into_iter().flatten().fold(instance.net.tree().size() as i64, i64::max) + 1,
    }
}

/// Returns the instances to compare. Their bounds vary, since the encoding treats the last numbers specially.
fn instances(system: &System, budget: &Budget) -> Result<Vec<RewritingTree>, Stop> {
    if system.bounded.is_empty() {
        return trees(system, budget);
    }
    let own_trees = trees(&system.without_bounds(), budget)?;
    let pairs = own_trees.iter().cycle().zip(BOUNDS.iter().cycle()).take(own_trees.len().max(BOUNDS.len()));
    let mut instances = pairs
        .map(|(tree, bound)| system.with_bounds(tree.clone(), &system.bounds_from(*bound)))
        .collect_vec();

    // These bounds are too low for a step that stores or reaches a large constant.
    let large = system.beyond_constants(system.default_bounds(Population::Size(1)));
    if large != system.bounds_from(BOUNDS[0]) {
        instances.extend(own_trees.first().map(|smallest| system.with_bounds(smallest.clone(), &large)));
    }
    Ok(instances)
}

/// One instance on both sides.
struct Pair<'a> {
    written: SyntaxInterpreter<'a>,
    lowered: semantics::Interpreter<'a>,
    decoder: Decoder<'a>,
    budget: &'a Budget,
}

impl<'a> Pair<'a> {
    fn new(
        declarations: &'a Declarations<'a>,
        instance: &'a Instance<'a>,
        budget: &'a Budget,
    ) -> Compared<Self> {
        let architecture = decoding::architecture(declarations, instance)?;
        let written =
            SyntaxInterpreter::new(declarations, architecture, |name| max_parameter(instance, name), budget)?;
        let decoder = Decoder::new(&written, instance)?;
        let lowered = semantics::Interpreter::new(instance, budget);
        Ok(Pair { written, lowered, decoder, budget })
    }

    /// Gives both sides the work for one comparison.
    fn renewed(&mut self) -> &Self {
        self.written.budget = self.budget.with_work(MAX_WORK);
        self.lowered = semantics::Interpreter::new(self.lowered.instance, &self.budget.with_work(MAX_WORK));
        self
    }

    fn compare_initial_states(&self) -> Compared {
        let written: BTreeSet<_> = self.written.initial_states()?.into_iter().map(canonical).collect();
        let mut lowered = BTreeSet::new();
        halted(self.lowered.initial_states(&self.lowered.partial(), &mut |state| {
            lowered.insert(canonical(self.decoder.state(&state)));
            lowered.len() <= written.len()
        }))?;

        let (verb, state) = match (lowered.difference(&written).next(), written.difference(&lowered).next()) {
            (Some(state), _) => ("has the additional", state),
            (None, Some(state)) => ("lacks the", state),
            (None, None) => return Ok(()),
        };
        Err(Exit::Mismatch(format!("{verb} initial state {}", self.decoder.state_text(state))))
    }

    /// Compares up to `count` states: first along random runs, and then variations of these.
    fn sample(
        &mut self,
        properties: &BTreeMap<&'a str, &'a Goal>,
        count: usize,
        coverage: &mut Coverage,
    ) -> Compared {
        let random = &mut Random::new(0);
        let mut open = (0..INITIAL_STATES)
            .filter_map(|number| initial_state(&self.renewed().lowered, number))
            .collect_vec();
        let mut visited = open.clone();
        let mut seen = HashSet::new();
        let mut properties = properties.clone();
        let mut successors = 0;

        for round in 0..count {
            self.budget.check()?;
            let mut next = None;
            if round < count / 2 {
                let runs = std::iter::from_fn(|| open.pop());
                next = runs.map(|state| self.lowered.spread(&state)).find(|state| !seen.contains(state));
            }
            let Some(state) = next.or_else(|| self.vary(random.choose(&visited), random)) else { break };
            if !seen.insert(state.clone()) || !self.has_possible_history(&state)? {
                continue;
            }

            let targets = self.compare_state(&state, &mut properties, coverage)?;
            successors += targets.len();
            if successors > count * MAX_SUCCESSORS_PER_STATE {
                break;
            }
            open.extend(targets.into_iter().sorted_by_cached_key(|_| random.number()));
            visited.push(state);
        }
        Ok(())
    }

    /// Whether the values of the definitions by `longer` agree with those of their operands, as they do in every run.
    fn has_possible_history(&mut self, state: &State) -> Compared<bool> {
        let decoded = self.decoder.state(state);
        Ok(self.renewed().written.with_history(decoded.clone(), false)? == decoded)
    }

    /// Returns an arbitrary state, which resembles `model` if that is given. It keeps the tables of `model`.
    /// There is none if a type has no value.
    fn vary(&self, model: Option<&State>, random: &mut Random) -> Option<State> {
        let instance = self.lowered.instance;
        let elements = instance.slots.iter().counts_by(|slot| slot.variable);
        let mut state = State::new();
        for slot in instance.slots.indices() {
            let ty = instance.slot_type(slot);
            let variable = instance.slots[slot].variable;
            if instance.has_tables(instance.protocol.cells(variable).map_or(variable, |cells| cells[0])) {
                state.push(model?[slot]);
                continue;
            }

            let unbounded = if ty.sort().is_some() { vec![UNIT, 2 * UNIT, 3 * UNIT] } else { Vec::new() };
            let odds = (elements[&variable] / MAX_VARIED).max(3);
            state.push(match model {
                Some(model) if random.below(odds as u64) > 0 => model[slot],
                _ => *random.choose(&instance.values(ty).take(MAX_CHOICES).chain(unbounded).collect_vec())?,
            });
        }
        Some(self.lowered.spread(&self.decoder.normalized(state)))
    }

    /// Compares everything about one state, and returns its successors. Removes the properties that are too large.
    fn compare_state(
        &mut self,
        state: &State,
        properties: &mut BTreeMap<&'a str, &'a Goal>,
        coverage: &mut Coverage,
    ) -> Compared<Vec<State>> {
        let targets = match self.renewed().compare_steps(state) {
            // The other states would be as expensive.
            Err(Exit::Halted(Halt::Stopped(Stop::Work))) => return Err(TOO_LARGE.into()),
            outcome => coverage.attempt("some steps", outcome)?,
        };
        coverage.states += usize::from(targets.is_some());
        coverage.attempt("the steps beyond the bounds", self.renewed().compare_bounds(state))?;
        coverage.attempt("`init`", self.renewed().compare_init(state))?;

        for (name, property) in properties.clone() {
            let outcome = self.renewed().compare_property(name, property, state);
            if let Err(Exit::Halted(Halt::Stopped(_))) = outcome {
                properties.remove(name);
            }
            coverage.attempt(format_args!("`{name}`"), outcome)?;
        }
        Ok(targets.into_iter().flatten().collect())
    }

    fn compare_init(&self, state: &State) -> Compared {
        let written = unless_fault(self.written.is_initial(&self.decoder.state(state)))?;
        let lowered = unless_fault(halted(self.lowered.is_initial(state)))?;
        if written == lowered { Ok(()) } else { Err(self.mismatch("disagrees about `init`", state)) }
    }

    fn mismatch(&self, problem: impl fmt::Display, state: &State) -> Exit {
        Exit::Mismatch(format!(
            "{problem} in the state {}",
            self.decoder.state_text(&canonical(self.decoder.state(state)))
        ))
    }
}

/// Converts a result of the reference semantics.
fn halted<T>(result: Result<T, semantics::Halt>) -> Outcome<T> {
    result.map_err(|halt| match halt {
        semantics::Halt::Fault(_) => Halt::Fault,
        semantics::Halt::Stopped(stop) => stop.into(),
        semantics::Halt::Unset | semantics::Halt::Unbound => unreachable!("every slot has a value"),
    })
}
