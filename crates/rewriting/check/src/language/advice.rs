//! Advice for unknown results: changes to the model or to the options that would lead to a verdict.

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_interface::{Advice, CheckResult, Detail, Kind, Options, Property, Reason};
use paramcheck_rewriting_engine::nets::system::symmetry::is_symmetric;
use paramcheck_rewriting_instance::enumerate::{nearest_sizes, trees_within};
use paramcheck_rewriting_instance::term::print_term;
use paramcheck_rewriting_instance::unfold::{MAX_TRANSITIONS, try_unfold};
use paramcheck_rewriting_invariants::kind::InvariantKind;
use paramcheck_rewriting_model::component::print::print_component;
use paramcheck_rewriting_model::component::{PortId, StateId, TypeId};
use paramcheck_rewriting_model::error::print::print_formula;
use paramcheck_rewriting_model::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_model::history::History;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::{Budget, Stop};

use super::checker::MONA;
use super::{Core, Evidence, sizes, words};
use crate::verdict::advice::{
    Memory, Nearest, NeverFired, Settling, SharedPort, SplitPorts, Suggestion, {self},
};
use crate::verdict::live::LivenessUnknown;
use crate::verdict::{PotentialCounterexample, Reach, Status, Tuning, Unresolved};

/// The maximum distance between the explored sizes and a suggested larger size.
const MAX_GAP: usize = 64;

/// The maximum number of component types for which history states are suggested.
const MAX_TYPES: usize = 2;

/// Adds advice to an unknown result for all sizes. The most useful advice comes first.
pub(super) fn advise(core: &Core, result: &mut CheckResult, options: &Options<'_>, budget: &Budget) {
    let (Some(evidence), Ok(tuning)) = (Evidence::of(result), Tuning::new(options)) else { return };
    let advisor = Advisor { system: &core.system, property: &result.property, budget };
    let mut all = Vec::from_iter(result.stop().and_then(after_limit));
    let mut details = Vec::new();
    match evidence {
        Evidence::Safety(verdict) => {
            let Status::Unknown(unresolved) = &verdict.status else { return };
            let tuning = Tuning { budget: budget.clone(), ..tuning };
            let found = advice::advise(&core.system, &verdict.error, unresolved, &tuning);
            if all.is_empty() {
                let is_by_mona = result.engines.first().is_some_and(|run| run.engine == MONA);
                all.extend(advisor.other_engine(unresolved, is_by_mona));
            }
            if let Some(potential_counterexample) = &unresolved.potential_counterexample {
                let nearest = found.nearest.as_ref();
                details.extend(
                    nearest.map(|nearest| nearest_state(&core.system, potential_counterexample, nearest)),
                );
                let suggestions = found.suggestions.iter();
                all.extend(suggestions.map(|suggestion| {
                    advisor.suggestion(suggestion, &verdict.error, potential_counterexample, nearest)
                }));
                all.push(advisor.inspect(potential_counterexample));
            }
        }
        Evidence::Liveness(verdict) => match &verdict.status {
            Status::Unknown(unresolved) if all.is_empty() => all = advisor.liveness(unresolved, options),
            _ => {}
        },
    }
    // The nearest reachable state is printed directly below the potential counterexample.
    let position = result.details.len().min(1);
    result.details.splice(position..position, details);
    result.advice.extend(all);
}

fn without_command(text: impl Into<String>) -> Advice {
    Advice { text: text.into(), command: Vec::new() }
}

fn after_limit(stop: Stop) -> Option<Advice> {
    let fewer = "fewer kinds of invariants (`--invariants trap,mutex`)";
    match stop {
        Stop::Time => Some(without_command(format!("raise `--time-limit`, or try {fewer}"))),
        Stop::Memory => {
            Some(without_command(format!("raise `--memory-limit`, lower `--max-states`, or try {fewer}")))
        }
        Stop::Interrupted | Stop::Work | Stop::Lost => None,
    }
}

/// The differences between a potential counterexample and the most similar reachable state.
fn nearest_state(
    system: &System,
    PotentialCounterexample { net, marking, .. }: &PotentialCounterexample,
    nearest: &Nearest,
) -> Detail {
    let differences = nearest.differing.iter().map(|&id| {
        let [reached, potential] =
            [&nearest.marking, marking].map(|state| words::state(system, net, state, id));
        format!("{} in `{reached}` instead of `{potential}`", net.components()[id].name)
    });
    let which = if nearest.is_of_all { "" } else { " that was found" };
    let text =
        format!("the most similar reachable state{which} has {}", words::listed(&differences.collect_vec()));
    Detail::new("nearest", text).with_value(words::marking_argument(system, net, &nearest.marking))
}

struct Advisor<'a> {
    system: &'a System,
    property: &'a Property,
    budget: &'a Budget,
}

impl Advisor<'_> {
    /// Advice with a command for the property. The command includes the property's definition if the model
    /// lacks it.
    fn with_command(&self, text: impl Into<String>, command: &str, options: &[&str]) -> Advice {
        let Property { name, formula, kind, .. } = self.property;
        let is_declared = self.system.error_named(name).is_some() || self.system.live_named(name).is_some();
        let option = if *kind == Kind::Error { "--error" } else { "-p" };
        let property = if is_declared { name.clone() } else { format!("{name} = {formula}") };
        let start = [command, option, &property];
        Advice {
            text: text.into(),
            command: start.iter().chain(options).map(|&word| word.to_owned()).collect(),
        }
    }

    fn default_invariants(&self) -> Advice {
        self.with_command("omit `--invariants`: the default tries more kinds", "check", &[])
    }

    fn larger_instances(&self, size: usize, options: &[&str]) -> Advice {
        let text = format!("check all instances with {}", sizes::up_to(self.system, size));
        self.with_command(text, "check", &[&["--max-size", &size.to_string()], options].concat())
    }

    fn liveness(&self, unresolved: &LivenessUnknown, options: &Options<'_>) -> Vec<Advice> {
        if unresolved.limit.is_some() && options.invariants.is_some() {
            return vec![self.default_invariants()];
        }
        let next_size = nearest_sizes(self.system, unresolved.explored.up_to_size, MAX_GAP, self.budget);
        let larger = next_size.ok().and_then(|(_, above)| above).map(|size| self.larger_instances(size, &[]));
        let draw = || {
            self.with_command(
                "draw the potential counterexample",
                "draw",
                &["--what", "limit", "-o", "limit.svg"],
            )
        };
        larger.into_iter().chain(unresolved.limit.is_some().then(draw)).collect()
    }

    fn other_engine(&self, unresolved: &Unresolved, is_by_mona: bool) -> Option<Advice> {
        matches!(unresolved.why.reason, Reason::Unsupported | Reason::EngineFailed).then(
            || match is_by_mona {
                true => self.with_command("try the direct engine", "check", &["--engine", "direct"]),
                false => without_command(
                    "try `--engine mona`, or express the property with counts, local patterns or `deadlock`",
                ),
            },
        )
    }

    /// Advice to draw a potential counterexample if it is spurious, and otherwise to check whether it is
    /// reachable.
    fn inspect(
        &self,
        PotentialCounterexample { tree, net, marking, reach }: &PotentialCounterexample,
    ) -> Advice {
        let tree = print_term(self.system, tree);
        let marking = words::marking_argument(self.system, net, marking);
        let state = ["--tree", &tree, "--marking", &marking];
        if *reach == Reach::Unreached {
            return self.with_command(
                "draw the potential counterexample",
                "draw",
                &[&state[..], &["-o", "state.svg"]].concat(),
            );
        }
        let command = ["check"].iter().chain(&state).chain(&["-p", "marking"]).map(|&word| word.to_owned());
        Advice {
            command: command.collect(),
            ..without_command("check whether the potential counterexample is reachable")
        }
    }

    fn suggestion(
        &self,
        suggestion: &Suggestion,
        error: &NamedError,
        potential_counterexample: &PotentialCounterexample,
        nearest: Option<&Nearest>,
    ) -> Advice {
        match suggestion {
            Suggestion::History(settling) => self.history(settling),
            Suggestion::SplitPorts(split) => without_command(self.split_ports(split)),
            Suggestion::NeverFired(found) => without_command(self.never_fired(found)),
            Suggestion::PortPerPartner(shared) => without_command(self.port_per_partner(shared)),
            Suggestion::Order(memorable) => {
                without_command(self.order(memorable, potential_counterexample, nearest))
            }
            Suggestion::DefaultInvariants => self.default_invariants(),
            Suggestion::Invariants(kinds) => {
                let text = "try stronger invariants, which exclude this potential counterexample";
                self.with_command(text, "check", &["--invariants", &invariants_argument(kinds)])
            }
            Suggestion::States(states) => {
                let text = "explore more states of the potential counterexample's instance";
                self.with_command(text, "check", &["--max-states", &states.to_string()])
            }
            Suggestion::Stubborn => {
                let text = "explore that instance with partial-order reduction, which preserves deadlocks";
                self.with_command(
                    text,
                    "check",
                    &[
                        "--tree",
                        &print_term(self.system, &potential_counterexample.tree),
                        "--reduction",
                        "all",
                    ],
                )
            }
            Suggestion::Sizes(size) => match self.is_symmetric(error, *size) {
                Some(false) => self.larger_instances(*size, &[]),
                _ => self.larger_instances(*size, &["--reduction", "symmetry"]),
            },
        }
    }

    /// Whether the first of the largest instances up to `size` has symmetries. Without any, symmetry
    /// reduction only costs time.
    fn is_symmetric(&self, error: &NamedError, size: usize) -> Option<bool> {
        let Advisor { system, budget, .. } = *self;
        let tree = (1..=size).rev().find_map(|size| trees_within(system, size, budget).ok()?.next())?;
        let net = try_unfold(system, &tree, MAX_TRANSITIONS, budget).ok()?;
        is_symmetric(system, &net, &error.formula, budget).ok()
    }

    /// Advice to add the history states that make the property provable. Includes the new component types if
    /// no rule has to change.
    fn history(&self, settling: &Settling) -> Advice {
        let Settling { memories, kinds, system, error } = settling;
        let changes = memories.iter().map(|memory| self.memory(memory)).join("; and ");
        let name = &self.property.name;
        let kinds = kinds.iter().join(" + ");
        let mut text = format!("{changes}. Then `{name}` is proved, by {kinds}");
        if error.formula.has_structure() {
            text += ". In its formula, replace each state with all its copies";
        }
        // A pattern in a rule that names a split state would have to be changed too.
        let is_split = |&(component, state): &(TypeId, StateId)| {
            memories.iter().any(|memory| memory.component == component && memory.split.contains(&state))
        };
        let patterns = self.system.rules.iter().flat_map(|rule| &rule.patterns);
        if patterns.flat_map(|pattern| &pattern.conditions).flat_map(|(_, states)| states).any(is_split) {
            return without_command(text);
        }
        for memory in memories {
            text.extend(print_component(system, memory.component).lines().flat_map(|line| ["\n  ", line]));
        }
        let formula = print_formula(system, &error.formula);
        if error.formula.has_structure() {
            return without_command(text);
        } else if formula == self.property.formula {
            return self.with_command(text, "check", &[]);
        } else if has_pattern(&error.formula) {
            return without_command(text);
        }
        let mut name = name.clone();
        while self.system.error_named(&name).is_some() || self.system.live_named(&name).is_some() {
            name += "_history";
        }
        Advice {
            text,
            command: vec!["check".to_owned(), "--error".to_owned(), format!("{name} = {formula}")],
        }
    }

    fn memory(&self, memory: &Memory) -> String {
        let name = &self.system.types[memory.component].name;
        let states = |states: &[StateId]| words::states(self.system, memory.component, states);
        match memory.history {
            History::Visited(visited) => format!(
                "add history states: let each {name} remember that it has been in {}, with copies of {}",
                states(&[visited]),
                states(&memory.split),
            ),
            History::CameBy(split) => format!(
                "split {} of {name} into one state for each incoming transition ({})",
                states(&[split]),
                self.incoming(memory.component, split),
            ),
        }
    }

    fn incoming(&self, component: TypeId, state: StateId) -> String {
        let incoming = self.system.types[component]
            .transitions
            .enumerate()
            .filter(|(_, transition)| transition.to == state);
        incoming.map(|(id, _)| words::transition(self.system, (component, id), None)).join(", ")
    }

    /// The advice for a potential counterexample that neither an invariant nor a single history state
    /// excludes.
    fn order(
        &self,
        memorable: &[(TypeId, Vec<StateId>)],
        potential_counterexample: &PotentialCounterexample,
        nearest: Option<&Nearest>,
    ) -> String {
        let differing = nearest.map_or(&[][..], |nearest| &nearest.differing);
        let differs = |component| {
            differing
                .iter()
                .any(|&id| potential_counterexample.net.components()[id].component_type == component)
        };
        let types = memorable.iter().sorted_by_key(|(component, _)| !differs(*component)).take(MAX_TYPES);
        let mut types = types.map(|(component, states)| {
            format!(
                "{} has been in {}",
                self.system.types[*component].name,
                words::states(self.system, *component, states)
            )
        });
        let remedy = match memorable {
            [] => "add an observer that takes part in these events and records them".to_owned(),
            _ => format!("add history states, for example to record whether {}", types.join("; or whether ")),
        };
        format!(
            "no trap, mutex or sum excludes the potential counterexample, so it may be unreachable because of the \
             order of events. A brief search found no fix, but one may exist: {remedy}"
        )
    }

    fn port_per_partner(&self, SharedPort { component, port, rule, partners }: &SharedPort) -> String {
        let rule = &self.system.rules[*rule];
        let port = &self.system.ports[*port];
        format!(
            "{} uses the port `{port}` for {} in rule {}, so it counts them but cannot distinguish them. Try one port \
             for each ({}), and states that record which came first",
            self.system.types[*component].name,
            partners.iter().map(|&partner| &rule.variables[partner].name).join(" and "),
            rule.label,
            (1..=partners.len()).map(|number| format!("`{port}{number}`")).join(", "),
        )
    }

    fn split_ports(&self, SplitPorts { never_fired, ports, phases, kinds }: &SplitPorts) -> String {
        let replacement = |(port, names): &(PortId, Vec<String>)| {
            format!(
                "`{}` into {}",
                self.system.ports[*port],
                names.iter().map(|name| format!("`{name}`")).join("/")
            )
        };
        let mut example = never_fired.example.combination.iter().filter_map(|&part| {
            Some(words::transition(self.system, part, Some(&phases.port_of(self.system, part)?)))
        });
        format!(
            "{}. Give each phase its own port: split {} (as in {}). Then `{}` is proved, by {}. The behavior is the \
             same if these combinations never fire in larger instances either",
            self.never_fired(never_fired),
            ports.iter().map(replacement).join(", "),
            example.join(", "),
            self.property.name,
            kinds.iter().join(" + "),
        )
    }

    fn never_fired(&self, found: &NeverFired) -> String {
        let NeverFired { rule, interaction, all, never, example, others, up_to_size } = found;
        let others = match others {
            0 => String::new(),
            _ => format!("; such combinations also occur in {}", plural(*others, "other interaction")),
        };
        format!(
            "{never} of the {all} combinations of transitions for {} never fire with {}, such as {}{others}",
            words::interaction(self.system, *rule, *interaction),
            sizes::up_to(self.system, *up_to_size),
            words::combination(self.system, example),
        )
    }
}

fn has_pattern(formula: &ErrorFormula) -> bool {
    match formula {
        ErrorFormula::Pattern(_) => true,
        ErrorFormula::Not(inner) => has_pattern(inner),
        ErrorFormula::And(parts) | ErrorFormula::Or(parts) => parts.iter().any(has_pattern),
        ErrorFormula::Deadlock
        | ErrorFormula::Count(_)
        | ErrorFormula::Components(_)
        | ErrorFormula::Structure(_) => false,
    }
}

/// The value of `--invariants` that selects `kinds`, dead interactions and clauses.
fn invariants_argument(kinds: &[InvariantKind]) -> String {
    let all = InvariantKind::all_up_to(2);
    let has_all = all.iter().all(|kind| kinds.contains(kind));
    let others = kinds.iter().filter(|kind| !(has_all && all.contains(kind))).map(InvariantKind::to_string);
    has_all.then(|| "all".to_owned()).into_iter().chain(others).chain(["dead,clauses".to_owned()]).join(",")
}
