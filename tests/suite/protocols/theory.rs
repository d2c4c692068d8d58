//! The first-order theory of a protocol describes what the reference interpreter does. The engine and the checker share
//! this translation, so no certificate can reveal an error in it.

use std::collections::HashSet;

use itertools::Itertools;
use paramcheck::Budget;
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_model::logic::formula::{Atom, Formula, Name, Update};
use paramcheck_rewriting_model::logic::theory::{Meaning, SortId, Step};
use paramcheck_rewriting_variables::instance::{Instance, State, component, signature};
use paramcheck_rewriting_variables::model::{Domain, Expr, ExprKind, NONE, Protocol};
use paramcheck_rewriting_variables::product::Goal;
use paramcheck_rewriting_variables::semantics::{Interpreter, Origin};
use paramcheck_rewriting_variables::theory::Translation;
use paramcheck_text::index::Idx;

use super::differential::Context;
use super::known::cases;
use super::nets;
use crate::suite::support::random::protocol::{self as random, Fragment};
use crate::suite::support::scale::{assert_enough, seeds};

/// The number of states of an instance that are compared, and of steps from one state.
const MAX_STATES: usize = 40;

type Names = Vec<(Name, i64)>;

/// Evaluates formulas in one state.
struct Evaluator<'a> {
    translation: &'a Translation<'a>,
    instance: &'a Instance<'a>,
    state: &'a State,
    /// The opaque and ordered values that quantifiers range over.
    values: Vec<i64>,
    /// The truth of a literal about the relation of an interaction, which the instance does not have.
    unknown: bool,
}

fn get(names: &Names, name: Name) -> i64 {
    names.iter().rfind(|(own, _)| *own == name).unwrap().1
}

fn with(names: &Names, name: Name, value: i64) -> Names {
    [&names[..], &[(name, value)]].concat()
}

impl Evaluator<'_> {
    fn elements(&self, sort: SortId) -> Vec<i64> {
        let components = |ty| self.instance.values(&Domain::Component(ty).into()).collect();
        self.translation.theory.component_type(sort).map_or_else(|| self.values.clone(), components)
    }

    /// Returns all ways to extend `names` by these.
    fn bindings(&self, names: &Names, more: &[(Name, SortId)]) -> Vec<Names> {
        let each =
            more.iter().map(|&(name, sort)| self.elements(sort).into_iter().map(move |value| (name, value)));
        each.multi_cartesian_product().map(|own| [&names[..], &own].concat()).collect()
    }

    /// Returns the position of a finite value, or a reference.
    fn value(&self, state: &State, atom: &Atom, names: &Names) -> Option<i64> {
        let mut arguments = atom.arguments.iter().map(|name| get(names, *name));
        if let Some(source) = self.translation.sources.get(&atom.field) {
            let owner = self.instance.protocol.variables[source.variable]
                .owner
                .and_then(|_| component(arguments.next()?));
            let indices =
                source.indices.iter().map(|index| index.or_else(|| arguments.next()).unwrap()).collect_vec();
            let value = state[self.instance.slot(source.variable, owner, &indices).unwrap()];
            return Some(source.values.binary_search(&value).map_or(value, |position| position as i64));
        } else if matches!(self.translation.theory.fields[atom.field].meaning, Meaning::Less) {
            return Some((arguments.next() < arguments.next()).into());
        }
        let (relation, _) = self.translation.relations.iter().find(|(_, field)| **field == atom.field)?;
        Some(self.instance.holds(*relation, &arguments.filter_map(component).collect_vec()).into())
    }

    fn has(&self, atom: &Atom, mask: u64, value: i64) -> bool {
        if self.translation.theory.fields[atom.field].range.sort().is_some() {
            value == NONE && mask == 1
        } else {
            mask >> value & 1 == 1
        }
    }

    fn target(&self, name: Name, atom: &Atom, names: &Names) -> Option<Names> {
        self.value(self.state, atom, names)
            .filter(|value| *value != NONE)
            .map(|value| with(names, name, value))
    }

    fn holds(&self, formula: &Formula, names: &Names) -> bool {
        match formula {
            Formula::And(parts) => parts.iter().all(|part| self.holds(part, names)),
            Formula::Or(parts) => parts.iter().any(|part| self.holds(part, names)),
            Formula::Test(atom, values) => {
                self.value(self.state, atom, names).map_or(self.unknown, |value| {
                    (self.has(atom, values.mask, value)
                        || values.names.iter().any(|name| get(names, *name) == value))
                        != values.is_complement
                })
            }
            Formula::Same(left, right, is_equal) => (get(names, *left) == get(names, *right)) == *is_equal,
            Formula::Target(name, atom, body) => {
                self.target(*name, atom, names).is_some_and(|names| self.holds(body, &names))
            }
            Formula::Exists(name, sort, body) => {
                self.elements(*sort).into_iter().any(|it| self.holds(body, &with(names, *name, it)))
            }
            Formula::Forall(name, sort, body) => {
                self.elements(*sort).into_iter().all(|it| self.holds(body, &with(names, *name, it)))
            }
        }
    }

    fn allows(&self, update: &Update, atom: &Atom, names: &Names, new: i64) -> bool {
        let old = |atom| self.value(self.state, atom, names).unwrap();
        match update {
            Update::Keep => old(atom) == new,
            Update::Any => true,
            Update::Constant(mask) => self.has(atom, *mask, new),
            Update::Element(name) => get(names, *name) == new,
            Update::Copy(source) => old(source) == new,
            Update::Table(source, table) => self.has(atom, table[old(source) as usize], new),
            Update::Choice(all) => all.iter().any(|own| self.allows(own, atom, names, new)),
            Update::If(condition, own) => self.holds(condition, names) && self.allows(own, atom, names, new),
            Update::Target(name, source, own) => {
                self.target(*name, source, names).is_some_and(|names| self.allows(own, atom, &names, new))
            }
        }
    }

    /// Whether `step` can lead to `target`.
    fn leads(&self, step: &Step, target: &State) -> bool {
        self.bindings(&Vec::new(), &step.parameters)
            .iter()
            .filter(|names| self.holds(&step.guard, names))
            .any(|names| {
                self.translation.sources.keys().all(|field| {
                    let sorts = self.translation.theory.fields[*field].arguments.iter().flatten().copied();
                    let formal = (0..).map(Name::new).zip(sorts).collect_vec();
                    let atom = Atom::new(*field, formal.iter().map(|it| it.0));
                    let update = step.updates.get(field).unwrap_or(&Update::Keep);
                    self.bindings(names, &formal).iter().all(|names| {
                        self.allows(update, &atom, names, self.value(target, &atom, names).unwrap())
                    })
                })
            })
    }
}

/// Compares the first states of one instance. Returns the number of compared steps.
fn compare(protocol: &Protocol, net: &Net) -> usize {
    let budget = Budget::unlimited();
    let deadlock = Expr::condition(ExprKind::Deadlock, Default::default());
    let mut translation = Translation::new(protocol, &budget).unwrap();
    let errors = protocol.properties.iter().map(|property| &property.error).chain([&deadlock]);
    let goals = errors.clone().map(Goal::Condition).chain([Goal::Fault]);
    let goals = goals.filter_map(|goal| Some((goal, translation.goal(goal).ok()?))).collect_vec();
    let instance = Instance::new(protocol, net, &signature(protocol, errors), &budget).unwrap();
    let interpreter = Interpreter::new(&instance, &budget);
    let theory = &translation.theory;
    let mut states = Vec::new();
    let _ = interpreter
        .initial_states(&interpreter.partial(), &mut |state| (states.push(state), states.len() < 3).1);
    let initial = states.len();
    let mut seen = HashSet::new();
    let mut count = 0;
    for position in 0..MAX_STATES {
        let Some(state) = states.get(position).map(|state| interpreter.spread(state)) else { break };
        let known = interpreter.known(&state);
        let Ok(steps) = Interpreter::new(&instance, &budget.with_work(5)).steps(&state, &known) else {
            break;
        };
        let values = steps.iter().flat_map(|step| &step.arguments).chain(known.iter().flatten());
        let values = values.copied().filter(|value| *value > 1 << 16).unique().collect();
        let mut evaluator = Evaluator {
            translation: &translation,
            instance: &instance,
            state: &state,
            values,
            unknown: true,
        };
        assert!(position >= initial || evaluator.holds(&theory.initial, &Vec::new()), "{state:?} is initial");
        for (source, goal) in &goals {
            let is_violated = match source {
                Goal::Fault => steps.iter().any(|step| step.target.is_err()),
                Goal::Condition(error) => interpreter.holds(error, &state).unwrap() != Ok(false),
            };
            assert!(!is_violated || evaluator.holds(&goal.condition, &Vec::new()), "{source:?} in {state:?}");
            assert!(!is_violated || !goal.is_deadlock || steps.is_empty(), "{source:?} in {state:?}");
        }
        for (step, target) in steps
            .iter()
            .step_by(steps.len() / MAX_STATES + 1)
            .filter_map(|it| Some((it, it.target.as_ref().ok()?)))
        {
            let action = if let Origin::Action(action) = step.origin { Some(action) } else { None };
            let mut own = theory.steps.iter().zip(&translation.actions).filter(|(_, own)| **own == action);
            assert!(own.any(|(own, _)| evaluator.leads(own, target)), "{step:?} from {state:?}");
            states.extend(seen.insert(interpreter.canonical(target)).then(|| target.clone()));
            count += 1;
        }
        evaluator.unknown = false;
        for (step, action) in theory.steps.iter().zip(&translation.actions) {
            let components =
                step.parameters.iter().copied().filter(|(_, sort)| theory.is_component(*sort)).collect_vec();
            let is_enabled = evaluator
                .bindings(&Vec::new(), &components)
                .iter()
                .any(|names| evaluator.holds(&step.enabled, names));
            let mut own =
                steps.iter().filter(|it| action.is_none_or(|action| it.origin == Origin::Action(action)));
            assert!(!is_enabled || own.next().is_some(), "{} in {state:?}", step.name);
        }
    }
    count
}

#[test]
fn the_theory_has_every_step_and_violation_of_random_protocols() {
    let mut steps = 0;
    for seed in seeds(150, 5_000) {
        let (text, protocol) =
            random::protocol(seed, if seed % 3 == 0 { Fragment::Finite } else { Fragment::Relational });
        let _context = Context(seed, &text);
        steps += nets(&protocol.architecture, 2 + seed as usize % 2)
            .last()
            .map_or(0, |net| compare(&protocol, &net));
    }
    assert_enough!(steps >= 5_000, "{steps} steps");
}

#[test]
fn the_theory_has_every_step_and_violation_of_the_cases() {
    for case in cases() {
        let _context = Context(0, &case.source.text);
        let Some(protocol) = paramcheck_rewriting_variables::lower::load(&case.source.text).protocol else {
            continue;
        };
        let net = (2..6).find_map(|size| nets(&protocol.architecture, size).last()).unwrap();
        compare(&protocol, &net);
    }
}
