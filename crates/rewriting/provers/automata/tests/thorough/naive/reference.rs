//! A naive reference implementation of the direct engine.
//!
//! A *configuration* summarizes one marking of one subtree for its context. It holds the component type and
//! current state of each parameter, the information that the error condition needs, and **all** sets θ of
//! places that respect the subtree's transitions. Each set is represented by its parts at the parameters and
//! its numbers of initially and currently marked places. The configurations of all predicates are computed
//! bottom-up, over the rules as written, until a fixpoint is reached. Nothing is merged, trimmed or learned,
//! and no code is shared with an engine. This only works for very small systems, and reports when a system is
//! too large.
//!
//! `subsets` is simpler still: it tries all subsets of the places of one net.

use std::collections::{BTreeMap, HashMap};
use std::rc::Rc;

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::rule::{PatternGroupId, PredicateId, Rule, RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support::product;

/// The result of the reference implementation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NaiveResult {
    /// No instance has a marking that satisfies all invariants and the error condition.
    Proved,
    /// Some instance has such a marking.
    Fails {
        /// The number of components of the smallest such instance.
        size: usize,
    },
    /// The system is too large, or the error is a formula over components.
    TooBig,
}

/// The work limit, in sets θ examined.
const MAX_WORK: usize = 25_000;

/// The cost of applying a rule once, in the same unit.
const NODE_WORK: usize = 30;

/// The maximum number of combinations of child configurations per rule and round.
const MAX_COMBINATIONS: usize = 3_000;

/// Whether some instance of `system` has a marking in `formula` that is in all invariants of `kinds`.
pub(crate) fn decide(system: &System, formula: &ErrorFormula, kinds: &[InvariantKind]) -> NaiveResult {
    decide_with(system, formula, kinds, &mut Sets::default())
}

/// Like [`decide`] for several errors of one system, which share the invariants.
pub(crate) fn decide_all<'a>(
    system: &System,
    formulas: impl IntoIterator<Item = &'a ErrorFormula>,
    kinds: &[InvariantKind],
) -> Vec<NaiveResult> {
    let mut sets = Sets::default();
    formulas.into_iter().map(|formula| decide_with(system, formula, kinds, &mut sets)).collect()
}

/// Like [`decide`], but reuses `sets`, which must come from the same rules and `kinds`.
fn decide_with(
    system: &System,
    formula: &ErrorFormula,
    kinds: &[InvariantKind],
    sets: &mut Sets,
) -> NaiveResult {
    let Some(queries) = Queries::new(formula) else { return NaiveResult::TooBig };
    let reference = Reference { system, kinds, queries };
    sets.work = 0;
    let Some(found) = reference.fixpoint(sets) else { return NaiveResult::TooBig };
    let failing = found[system.root].iter().filter(|(configuration, _)| {
        reference.queries.holds(formula, &configuration.error) && !sets.refute(configuration)
    });
    match failing.map(|(_, entry)| entry.size).min() {
        Some(size) => NaiveResult::Fails { size },
        None => NaiveResult::Proved,
    }
}

/// The information about a subtree that the error condition needs.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct ErrorState {
    live: bool,
    unfinished: bool,
    patterns: Vec<bool>,
    counts: Vec<u64>,
}

/// The comparisons and the groups of patterns in a formula.
struct Queries<'a> {
    counts: Vec<&'a paramcheck_rewriting_rules::error::Count>,
    patterns: Vec<PatternGroupId>,
    deadlock: bool,
}

impl<'a> Queries<'a> {
    fn new(formula: &'a ErrorFormula) -> Option<Self> {
        let mut queries = Queries { counts: Vec::new(), patterns: Vec::new(), deadlock: false };
        queries.add(formula).then_some(queries)
    }

    fn add(&mut self, formula: &'a ErrorFormula) -> bool {
        match formula {
            ErrorFormula::Deadlock => self.deadlock = true,
            ErrorFormula::Count(count) => self.counts.push(count),
            ErrorFormula::Pattern(group) => self.patterns.push(*group),
            ErrorFormula::Structure(_) => return false,
            ErrorFormula::Not(inner) => return self.add(inner),
            ErrorFormula::And(parts) | ErrorFormula::Or(parts) => {
                return parts.iter().all(|part| self.add(part));
            }
        }
        true
    }

    fn holds(&self, formula: &ErrorFormula, state: &ErrorState) -> bool {
        match formula {
            ErrorFormula::Deadlock => !state.live && state.unfinished,
            ErrorFormula::Count(count) => {
                let position = self.counts.iter().position(|other| *other == count).unwrap();
                count.comparison.holds(state.counts[position], count.bound)
            }
            ErrorFormula::Pattern(group) => {
                state.patterns[self.patterns.iter().position(|other| other == group).unwrap()]
            }
            ErrorFormula::Structure(_) => unreachable!("not asked"),
            ErrorFormula::Not(inner) => !self.holds(inner, state),
            ErrorFormula::And(parts) => parts.iter().all(|part| self.holds(part, state)),
            ErrorFormula::Or(parts) => parts.iter().any(|part| self.holds(part, state)),
        }
    }
}

/// Sets of states of several components, eight bits for each: bit s of byte v is state s of variable
/// (or parameter) v.
type Parts = u64;

/// The maximum number of variables per rule, and of states per component type.
const BYTE: usize = 8;

/// The place "the component of `variable` is in `state`".
fn bit(variable: usize, state: StateId) -> Parts {
    1 << (BYTE * variable + state.index())
}

/// All states of the component of `variable`.
fn byte(variable: usize) -> Parts {
    0xff << (BYTE * variable)
}

/// A set of places of a subtree, as seen from outside.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Theta {
    kind: InvariantKind,
    /// The places of the set that belong to the parameters.
    parts: Parts,
    initial: u8,
    marked: u8,
}

type Place = (TypeId, StateId);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Configuration {
    /// The place of each parameter. For a borrowed parameter, this is a guess.
    places: Vec<Place>,
    error: ErrorState,
    /// All sets of the subtree, by their number in [`Sets`].
    sets: usize,
}

/// Bookkeeping for a configuration that has been found.
#[derive(Clone, Copy)]
struct Known {
    /// The size of the smallest subtree with this configuration.
    size: usize,
    /// The round in which `size` last changed.
    round: usize,
}

type Found = IndexVec<PredicateId, BTreeMap<Configuration, Known>>;

/// The data that determine the sets of a node: the rule, the places of the variables, the initial states, and
/// the sets of the children.
type NodeKey = (RuleId, Vec<Place>, Vec<StateId>, Vec<usize>);

/// The sets of subtrees, each list of sets numbered once, and how they were computed.
#[derive(Default)]
struct Sets {
    /// The sets, each as a sorted list without duplicates.
    lists: Vec<Rc<Vec<Theta>>>,
    numbers: HashMap<Rc<Vec<Theta>>, usize>,
    /// The key consists of the rule, the types of its variables, and the sets of the children.
    open: HashMap<(RuleId, Vec<TypeId>, Vec<usize>), Vec<Open>>,
    closed: HashMap<NodeKey, usize>,
    /// The number of sets examined.
    work: usize,
}

impl Sets {
    /// Counts work, and returns `None` once it exceeds [`MAX_WORK`].
    fn spend(&mut self, work: usize) -> Option<()> {
        self.work += work;
        (self.work <= MAX_WORK).then_some(())
    }

    fn number(&mut self, thetas: Vec<Theta>) -> usize {
        if let Some(&number) = self.numbers.get(&thetas) {
            return number;
        }
        let thetas = Rc::new(thetas);
        self.lists.push(Rc::clone(&thetas));
        self.numbers.insert(thetas, self.lists.len() - 1);
        self.lists.len() - 1
    }

    /// Whether some set is an invariant of the whole tree that the tree's marking violates.
    fn refute(&self, root: &Configuration) -> bool {
        self.lists[root.sets].iter().any(|theta| {
            theta.kind.admits_initial(theta.initial.into())
                && theta.kind.refutes(theta.initial.into(), theta.marked.into())
        })
    }
}

struct Reference<'a> {
    system: &'a System,
    kinds: &'a [InvariantKind],
    queries: Queries<'a>,
}

impl Reference<'_> {
    /// All configurations of all predicates; `None` if they are too many.
    fn fixpoint(&self, sets: &mut Sets) -> Option<Found> {
        let mut found: Found = self.system.predicates.iter().map(|_| BTreeMap::new()).collect();
        for round in 0.. {
            let mut new: BTreeMap<(PredicateId, Configuration), usize> = BTreeMap::new();
            for (rule_id, rule) in self.system.rules.enumerate() {
                if !self.system.predicates[rule.head].is_reachable {
                    continue;
                }
                let children: Vec<Vec<(&Configuration, Known)>> = rule
                    .predicate_atoms()
                    .map(|call| found[call.predicate].iter().map(|(c, entry)| (c, *entry)).collect())
                    .collect();
                if children.iter().map(Vec::len).product::<usize>() > MAX_COMBINATIONS {
                    return None;
                }
                for chosen in product(children) {
                    // Skip combinations whose children are all unchanged since an earlier round.
                    let is_old = chosen.iter().all(|(_, entry)| entry.round + 1 < round);
                    if is_old && round > 0 {
                        continue;
                    }
                    let size = rule.instance_atoms().count()
                        + chosen.iter().map(|(_, entry)| entry.size).sum::<usize>();
                    let chosen: Vec<&Configuration> =
                        chosen.iter().map(|(configuration, _)| *configuration).collect();
                    for configuration in self.combine(rule_id, rule, &chosen, sets)? {
                        let known = found[rule.head].get(&configuration);
                        if known.is_none_or(|entry| size < entry.size) {
                            let smallest = new.entry((rule.head, configuration)).or_insert(size);
                            *smallest = size.min(*smallest);
                        }
                    }
                }
            }
            if new.is_empty() {
                return Some(found);
            }
            for ((predicate, configuration), size) in new {
                found[predicate].insert(configuration, Known { size, round });
            }
        }
        None
    }

    /// The configurations of a node with `rule` over subtrees with the configurations `children`.
    fn combine(
        &self,
        rule_id: RuleId,
        rule: &Rule,
        children: &[&Configuration],
        sets: &mut Sets,
    ) -> Option<Vec<Configuration>> {
        sets.spend(NODE_WORK)?;
        // The children must agree on the types and states of the variables.
        let mut places: Vec<Option<Place>> = vec![None; rule.variables.len()];
        for (call, child) in rule.predicate_atoms().zip(children) {
            for (argument, &place) in call.arguments.iter().zip(&child.places) {
                if *places[argument.index()].get_or_insert(place) != place {
                    return Some(Vec::new());
                }
            }
        }
        // A component created here may be in any state of its type, unless a child has guessed the state.
        let mut options: Vec<Vec<Place>> = Vec::new();
        for (variable, place) in rule.variables.indices().zip(&places) {
            let created = rule.instance_atoms().find(|atom| atom.variable == variable);
            let types = match created {
                Some(atom) => vec![atom.component],
                None => rule.variables[variable].types.clone(),
            };
            let all = types.iter().flat_map(|&t| self.system.types[t].states.indices().map(move |s| (t, s)));
            options.push(match place {
                // A child has guessed this place, or has created the component.
                Some(place) => {
                    if created.is_some_and(|atom| atom.component != place.0) {
                        return Some(Vec::new());
                    }
                    vec![*place]
                }
                None => all.collect(),
            });
        }
        let initials: Vec<Vec<StateId>> = rule.instance_atoms().map(|atom| atom.initial.clone()).collect();
        let below: Vec<usize> = children.iter().map(|child| child.sets).collect();
        let mut result = Vec::new();
        for places in product(options) {
            sets.spend(NODE_WORK)?;
            let node = Node { rule_id, rule, places: &places, children };
            let error = self.error(&node);
            for initial in product(initials.clone()) {
                let key = (rule_id, places.clone(), initial.clone(), below.clone());
                let number = match sets.closed.get(&key) {
                    Some(known) => *known,
                    None => {
                        let number = self.close(&node, &initial, &below, sets)?;
                        sets.closed.insert(key, number);
                        number
                    }
                };
                let places = places[..rule.parameter_count].to_vec();
                result.push(Configuration { places, error: error.clone(), sets: number });
            }
        }
        Some(result)
    }

    /// Computes the sets of the node's subtree from `below`, the sets of its children.
    fn close(&self, node: &Node<'_>, initial: &[StateId], below: &[usize], sets: &mut Sets) -> Option<usize> {
        // Only the component types determine which sets respect the transitions.
        let types: Vec<TypeId> = node.places.iter().map(|place| place.0).collect();
        let key = (node.rule_id, types, below.to_vec());
        if !sets.open.contains_key(&key) {
            let open = self.respecting(node, sets)?;
            sets.open.insert(key.clone(), open);
        }
        let open = &sets.open[&key];
        sets.work += open.len();
        let mut thetas: Vec<Theta> = open.iter().map(|open| node.close(open, initial)).collect();
        thetas.sort_unstable();
        thetas.dedup();
        Some(sets.number(thetas))
    }

    /// The net transitions of a node, given the types of its variables. Each is a list of moves: variable,
    /// source state and target state.
    fn transitions(&self, node: &Node<'_>) -> Vec<Vec<(VariableId, StateId, StateId)>> {
        let mut result = Vec::new();
        for interaction in &node.rule.interactions {
            let locals = interaction.participants.iter().map(|&(port, variable)| {
                let component = node.places[variable.index()].0;
                let locals = self.system.types[component].transitions_on(port);
                locals.map(|(_, transition)| (variable, transition.from, transition.to)).collect()
            });
            result.extend(product(locals.collect()));
        }
        for atom in node.rule.instance_atoms() {
            for (_, transition) in self.system.types[atom.component].internal_transitions() {
                result.push(vec![(atom.variable, transition.from, transition.to)]);
            }
        }
        result
    }

    fn error(&self, node: &Node<'_>) -> ErrorState {
        let state = |variable: VariableId| node.places[variable.index()].1;
        let mut error = ErrorState {
            patterns: vec![false; self.queries.patterns.len()],
            counts: vec![0; self.queries.counts.len()],
            ..ErrorState::default()
        };
        for child in node.children {
            error.live |= child.error.live;
            error.unfinished |= child.error.unfinished;
            error.patterns.iter_mut().zip(&child.error.patterns).for_each(|(mine, &its)| *mine |= its);
            error.counts.iter_mut().zip(&child.error.counts).for_each(|(mine, its)| *mine += its);
        }
        if self.queries.deadlock {
            error.live |=
                self.transitions(node).iter().any(|moves| moves.iter().all(|&(v, from, _)| state(v) == from));
            error.unfinished |= node
                .rule
                .instance_atoms()
                .any(|atom| !self.system.types[atom.component].states[state(atom.variable)].is_final);
        }
        for (seen, group) in error.patterns.iter_mut().zip(&self.queries.patterns) {
            *seen |= node.rule.patterns.iter().any(|pattern| {
                let occurs =
                    |(v, states): &(VariableId, Vec<Place>)| states.contains(&node.places[v.index()]);
                pattern.group == *group && pattern.conditions.iter().all(occurs)
            });
        }
        for (sum, count) in error.counts.iter_mut().zip(&self.queries.counts) {
            for atom in node.rule.instance_atoms() {
                let place = (atom.component, state(atom.variable));
                *sum += count.weights.iter().filter(|w| (w.0, w.1) == place).map(|w| w.2).sum::<u64>();
            }
            *sum = (*sum).min(count.bound + 1);
        }
        error
    }

    /// All sets of places of the subtree that respect its transitions.
    fn respecting(&self, node: &Node<'_>, all: &mut Sets) -> Option<Vec<Open>> {
        let variables = node.rule.variables.len();
        if variables > BYTE || self.system.types.iter().any(|t| t.states.len() > BYTE) {
            return None;
        }
        let transitions: Vec<(Parts, Parts)> = self
            .transitions(node)
            .iter()
            .map(|moves| {
                moves.iter().fold((0, 0), |(pre, post), &(variable, from, to)| {
                    (pre | bit(variable.index(), from), post | bit(variable.index(), to))
                })
            })
            .collect();
        let mut result = Vec::new();
        for &kind in self.kinds {
            // Join the sets of the children, which must agree on shared variables.
            let mut sets = vec![Open { kind, parts: 0, initial: 0, marked: 0 }];
            let mut known: Parts = 0;
            for (call, child) in node.rule.predicate_atoms().zip(node.children) {
                let arguments: Vec<usize> = call.arguments.iter().map(|argument| argument.index()).collect();
                let thetas = Rc::clone(&all.lists[child.sets]);
                let mut joined = Vec::new();
                for set in &sets {
                    for theta in thetas.iter().filter(|theta| theta.kind == kind) {
                        all.spend(1)?;
                        let parts = arguments.iter().enumerate().fold(0, |parts, (position, &argument)| {
                            parts | (theta.parts >> (BYTE * position) & 0xff) << (BYTE * argument)
                        });
                        let shared = arguments.iter().fold(0, |all, &argument| all | byte(argument)) & known;
                        if set.parts & shared == parts & shared {
                            let initial = kind.saturate((set.initial + theta.initial) as usize);
                            let marked = kind.saturate((set.marked + theta.marked) as usize);
                            joined.push(Open { kind, parts: set.parts | parts, initial, marked });
                        }
                    }
                }
                known = arguments.iter().fold(known, |known, &argument| known | byte(argument));
                joined.sort_unstable();
                joined.dedup();
                sets = joined;
            }
            // The other variables may have any part.
            for variable in 0..variables {
                if known & byte(variable) == 0 {
                    let states = self.system.types[node.places[variable].0].states.len();
                    let parts = (0..1 << states).map(|part: Parts| part << (BYTE * variable));
                    let parts: Vec<Parts> = parts.collect();
                    all.spend(sets.len() * parts.len())?;
                    sets = sets
                        .iter()
                        .flat_map(|set| parts.iter().map(|part| Open { parts: set.parts | part, ..*set }))
                        .collect();
                }
            }
            sets.retain(|set| {
                let common = |places: Parts| i64::from((set.parts & places).count_ones());
                transitions.iter().all(|&(pre, post)| kind.admits_transition(common(pre), common(post)))
            });
            result.extend(sets);
        }
        Some(result)
    }
}

/// A set at a node, before the parts of local variables are hidden.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Open {
    kind: InvariantKind,
    parts: Parts,
    /// The saturated count over the children, as is `marked`.
    initial: u8,
    marked: u8,
}

/// A rule applied: variables bound to places, and children.
struct Node<'a> {
    rule_id: RuleId,
    rule: &'a Rule,
    places: &'a [Place],
    children: &'a [&'a Configuration],
}

impl Node<'_> {
    /// The set as seen from outside, when the components created here start in `starts`.
    fn close(&self, set: &Open, starts: &[StateId]) -> Theta {
        let mut initial = set.initial as usize;
        let mut marked = set.marked as usize;
        for (atom, &start) in self.rule.instance_atoms().zip(starts) {
            let variable = atom.variable.index();
            initial += usize::from(set.parts & bit(variable, start) != 0);
            marked += usize::from(set.parts & bit(variable, self.places[variable].1) != 0);
        }
        let parameters = (0..self.rule.parameter_count).fold(0, |all, parameter| all | byte(parameter));
        Theta {
            kind: set.kind,
            parts: set.parts & parameters,
            initial: set.kind.saturate(initial),
            marked: set.kind.saturate(marked),
        }
    }
}
