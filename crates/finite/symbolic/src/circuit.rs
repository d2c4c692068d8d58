//! Translates a program to a Boolean circuit.
//!
//! Each counter and each variable is a *field* of bits. Each triple is a guard and the new values of the bits that it
//! writes; the other bits keep theirs. Start and join triples have priority, and a state in which none is enabled is
//! *settled*. [`paramcheck_program::evolution`] defines the meaning, and [`check`](crate::check) compares the two.

use std::ops::Range;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::Structure;
use paramcheck_program::evolution::{Evolution, State};
use paramcheck_program::expression::Intervals;
use paramcheck_program::expression::{DefinitionId, Expression, Operator, Reference};
use paramcheck_program::program::Program;
use paramcheck_program::query::{Condition, Term};
use paramcheck_program::replay::Counterexample;
use paramcheck_program::triple::{CounterId, LocationId, OfferId, Triple, TripleId};
use paramcheck_reference::{LabelId, Schedule};
use rustc_hash::{FxHashMap, FxHashSet};

use crate::Run;
use crate::graph::{Gate, Graph, Literal};
use crate::word::{Word, width};

/// The maximum number of gates.
const MAX_GATES: usize = 8_000_000;

/// An integer in the state. Its bits, least significant first, hold its value minus `least`.
#[derive(Clone, Debug)]
pub(crate) struct Field {
    pub(crate) bits: Range<usize>,
    least: i64,
    greatest: i64,
}

/// The effect of a triple.
#[derive(Clone, Debug)]
pub(crate) struct Step {
    /// Whether it is a step of the program, and not a start or join triple.
    pub(crate) is_visible: bool,
    /// The condition that it can be taken.
    pub(crate) guard: Literal,
    /// The condition on the inputs that choose its outcome. Input `i` is the new value of bit `i`.
    pub(crate) choice: Literal,
    pub(crate) writes: Vec<(usize, Literal)>,
    /// The agents that take part in a step of the program.
    pub(crate) agents: Vec<u32>,
}

/// A program as Boolean functions.
#[derive(Clone, Debug)]
pub struct Circuit {
    pub(crate) graph: Graph,
    /// The counters, the variables, the turn, and one flag for each of `remembered`.
    pub(crate) fields: Vec<Field>,
    /// The positions of the variables among the fields.
    pub(crate) variables: Range<usize>,
    /// The sets of labels that the property compares with the last step.
    remembered: Vec<Vec<LabelId>>,
    /// The initial states, in which start triples may be enabled.
    pub(crate) initial: Literal,
    /// The value of each bit in every initial state, if its field has only one initial value.
    pub(crate) fixed: Vec<Option<bool>>,
    pub(crate) steps: IndexVec<TripleId, Step>,
    pub(crate) settled: Literal,
    /// The states in which no step is enabled.
    pub(crate) is_stuck: Literal,
    /// The settled states in which the condition of the property holds.
    pub(crate) condition: Literal,
}

impl Field {
    fn encode(&self, value: i64) -> impl Iterator<Item = bool> + use<> {
        let code = value.abs_diff(self.least);
        (0..self.bits.len()).map(move |position| code >> position & 1 == 1)
    }

    fn decode(&self, state: &[bool]) -> i64 {
        let code = state[self.bits.clone()].iter().rfold(0, |code, bit| code << 1 | u64::from(*bit));
        self.least.wrapping_add_unsigned(code)
    }
}

impl Circuit {
    /// Translates `program`.
    ///
    /// # Errors
    /// The budget is exhausted. [`Stop::Work`] means that the circuit is too large.
    pub fn new(program: &Program<'_>, budget: &Budget) -> Result<Circuit, Stop> {
        let structure = program.structure;
        let condition = program.query.demand.condition();
        let mut builder = Builder::new(program);

        for definition in &structure.definitions {
            builder.check(budget)?;
            let value = builder.value(&definition.value);
            builder.definitions.push(value);
        }
        for triple in structure.triples.iter() {
            builder.check(budget)?;
            let step = builder.step(triple);
            builder.circuit.steps.push(step);
        }

        let Circuit { graph, steps, .. } = &mut builder.circuit;
        let settled = !graph.any(steps.iter().filter(|step| !step.is_visible).map(|step| step.guard));
        builder.circuit.is_stuck =
            !graph.any(steps.iter().filter(|step| step.is_visible).map(|step| step.guard));
        if program.schedule == Schedule::RoundRobin {
            builder.take_turns();
        }

        let condition = builder.condition(condition);
        let assumption =
            structure.assumption.as_ref().map_or(Literal::TRUE, |assumption| builder.holds(assumption));
        builder.check(budget)?;

        let Builder { mut circuit, .. } = builder;
        for step in circuit.steps.iter_mut().filter(|step| step.is_visible) {
            step.guard = circuit.graph.and(step.guard, settled);
        }
        let initial = circuit.graph.and(circuit.initial, assumption);
        let condition = circuit.graph.and(condition, settled);
        Ok(Circuit { initial, settled, condition, ..circuit })
    }

    /// The number of gates.
    pub fn size(&self) -> usize {
        self.graph.gates.len()
    }

    /// The number of bits of a state.
    pub fn bits(&self) -> usize {
        self.fixed.len()
    }

    /// Returns the condition that the bits of every field encode a value within its bounds.
    pub(crate) fn is_in_bounds(&mut self) -> Literal {
        let mut parts = Vec::new();
        for field in &self.fields {
            let value = unconstrained(word(&mut self.graph, field, Gate::State));
            parts.push(self.graph.within(&value, field.least.into(), field.greatest.into()));
        }
        self.graph.all(parts)
    }

    /// Returns the bits of a state, given the agent that has the turn and the label of the last step.
    pub(crate) fn encode(&self, state: &State, turn: u32, last: Option<LabelId>) -> Vec<bool> {
        let flags =
            self.remembered.iter().map(|labels| last.is_some_and(|last| labels.contains(&last)).into());
        let counters = state.counters.iter().map(|location| location.index() as i64);
        let values = counters.chain(state.values.iter().copied()).chain([turn.into()]).chain(flags);
        self.fields.iter().zip_eq(values).flat_map(|(field, value)| field.encode(value)).collect()
    }

    /// Returns the run from the bits of an initial state by some triples.
    pub(crate) fn run(
        &self,
        initial: &[bool],
        triples: impl Iterator<Item = TripleId>,
        is_shortest: bool,
    ) -> Run {
        let initial = self.fields[self.variables.clone()].iter().map(|field| field.decode(initial)).collect();
        let steps = triples.filter(|id| self.steps[*id].is_visible).collect();
        Run { path: Counterexample::finite(initial, steps), is_shortest }
    }
}

/// The value of an expression, and the condition that it has one.
#[derive(Clone)]
struct Value {
    word: Word,
    is_defined: Literal,
}

struct Builder<'a> {
    structure: &'a Structure,
    circuit: Circuit,
    definitions: IndexVec<DefinitionId, Value>,
    /// The locations that offer each id and are initial or a target, in ascending order.
    offering: FxHashMap<(CounterId, OfferId), Vec<LocationId>>,
}

impl<'a> Builder<'a> {
    /// Declares the fields, with their initial values.
    fn new(&Program { structure, query, schedule, .. }: &Program<'a>) -> Self {
        let mut remembered = Vec::new();
        query.demand.condition().each_did(&mut |labels| remembered.push(labels.to_vec()));
        let remembered = remembered.into_iter().unique().collect_vec();
        let turns = if schedule == Schedule::RoundRobin { structure.agents.len().max(1) } else { 1 };

        // Every step must test that no start triple is enabled, which destroys its locality. Without variables, the
        // first ones can be taken in advance.
        let started = structure.variables.is_empty().then(|| Evolution::new(structure).start(Vec::new()));
        let first = match started.flatten() {
            Some(state) => state.counters,
            None => structure.counters.iter().map(|counter| counter.initial).collect(),
        };

        let counters = (structure.counters.iter().zip(&first)).map(|(counter, at)| {
            ((0, counter.locations.len() as i64 - 1), Intervals::of([at.index() as i64]))
        });
        let variables =
            structure.variables.iter().map(|variable| (variable.bounds(), variable.initial.clone()));
        let others = [turns as i64 - 1]
            .into_iter()
            .chain(remembered.iter().map(|_| 1))
            .map(|greatest| ((0, greatest), Intervals::of([0])));

        let mut graph = Graph::default();
        let mut fields = Vec::new();
        let mut fixed = Vec::new();
        let mut initial = Vec::new();
        for ((least, greatest), values) in counters.chain(variables).chain(others) {
            let field = Field {
                bits: fixed.len()..fixed.len() + width(least.into(), greatest.into()),
                least,
                greatest,
            };
            let only = values.only();
            fixed.extend(field.encode(only.unwrap_or(least)).map(|bit| only.map(|_| bit)));
            let word = unconstrained(word(&mut graph, &field, Gate::State));
            let intervals = values.intervals().iter();
            let cases =
                intervals.map(|&(low, high)| graph.within(&word, low.into(), high.into())).collect_vec();
            initial.push(graph.any(cases));
            fields.push(field);
        }

        let targets = structure.triples.iter().flat_map(Triple::targets);
        let possible: FxHashSet<_> = structure.counters.indices().zip(first).chain(targets).collect();
        let offers = possible.into_iter().sorted().flat_map(|(counter, at)| {
            structure.counters[counter].locations[at].offers.iter().map(move |offer| ((counter, *offer), at))
        });

        let variables = structure.counters.len()..structure.counters.len() + structure.variables.len();
        let initial = graph.all(initial);
        let steps = IndexVec::new();
        let [settled, is_stuck, condition] = [Literal::TRUE; 3];
        let circuit = Circuit {
            graph,
            fields,
            variables,
            remembered,
            initial,
            fixed,
            steps,
            settled,
            is_stuck,
            condition,
        };
        let offering = offers.into_group_map().into_iter().collect();
        Builder { structure, circuit, definitions: IndexVec::new(), offering }
    }

    fn check(&self, budget: &Budget) -> Result<(), Stop> {
        if self.circuit.size() > MAX_GATES { Err(Stop::Work) } else { budget.check() }
    }

    fn read(&mut self, field: usize) -> Word {
        word(&mut self.circuit.graph, &self.circuit.fields[field], Gate::State)
    }

    /// Returns the new values of the bits of a field, given its new value.
    fn write(&mut self, field: usize, value: &Word) -> impl Iterator<Item = (usize, Literal)> + use<> {
        let Field { bits, least, .. } = self.circuit.fields[field].clone();
        bits.clone().zip(self.circuit.graph.digits(value, least.into(), bits.len()))
    }

    fn is_at(&mut self, counter: CounterId, locations: &[LocationId]) -> Literal {
        let word = self.read(counter.index());
        self.circuit.graph.one_of(&word, locations.iter().map(|location| location.index() as i128))
    }

    fn step(&mut self, triple: &Triple) -> Step {
        let mut guard = vec![self.holds(&triple.guard)];
        let mut choice = Vec::new();
        let mut writes = Vec::new();

        for entry in &triple.entry {
            let locations = self.offering.get(entry).cloned().unwrap_or_default();
            guard.push(self.is_at(entry.0, &locations));
        }

        for assignment in &triple.assignments {
            let Value { word, is_defined } = self.value(&assignment.value);
            let (least, greatest) = self.structure.variables[assignment.variable].bounds();
            guard.extend([is_defined, self.circuit.graph.within(&word, least.into(), greatest.into())]);
            writes.extend(self.write(self.circuit.variables.start + assignment.variable.index(), &word));
        }

        for (counter, location) in &triple.exit {
            writes.extend(self.write(counter.index(), &Word::constant(location.index() as i64)));
        }

        for cases in &triple.cases {
            let mut next = self.read(cases.counter.index());
            let Circuit { graph, fields, .. } = &mut self.circuit;
            let now = next.clone();
            let chosen = word(graph, &fields[cases.counter.index()], Gate::Input);
            for (from, targets) in &cases.targets {
                let is_here = graph.equal(&now, &Word::constant(from.index() as i64));
                if let [only] = targets[..] {
                    next = graph.select(is_here, &Word::constant(only.index() as i64), &next);
                    continue;
                }
                let code = unconstrained(chosen.clone());
                let is_target =
                    graph.one_of(&code, targets.iter().map(|to| to.index() as i128).sorted().dedup());
                choice.push(graph.or(!is_here, is_target));
                next = graph.select(is_here, &chosen, &next);
            }
            writes.extend(self.write(cases.counter.index(), &next));
        }

        let flags = &self.circuit.fields[self.circuit.variables.end + 1..];
        for ((flag, labels), label) in
            flags.iter().zip(&self.circuit.remembered).cartesian_product(triple.label())
        {
            writes.push((flag.bits.start, Literal::constant(labels.contains(&label))));
        }

        let [guard, choice] = [guard, choice].map(|parts| self.circuit.graph.all(parts));
        let is_visible = triple.label().is_some();
        let agents = if is_visible { triple.agents.to_vec() } else { Vec::new() };
        Step { is_visible, guard, choice, writes, agents }
    }

    /// Restricts the steps to those of the first enabled agent from the turn on, and passes the turn to the next.
    fn take_turns(&mut self) {
        let structure = self.structure;
        let field = self.circuit.variables.end;
        let count = self.structure.agents.len();
        let turn = self.read(field);

        let mut guards = vec![Vec::new(); count];
        let Circuit { graph, steps, .. } = &mut self.circuit;
        for (id, triple) in structure.steps() {
            triple.agents.iter().for_each(|agent| guards[*agent as usize].push(steps[id].guard));
        }
        let is_able = guards.into_iter().map(|guards| graph.any(guards)).collect_vec();

        // The turn may wrap around, so it takes two passes to reach every agent.
        let mut is_passed = Literal::FALSE;
        let mut acts = vec![Literal::FALSE; count];
        for agent in (0..count).chain(0..count) {
            let has_turn = graph.equal(&turn, &Word::constant(agent as i64));
            let is_asked = graph.or(has_turn, is_passed);
            (acts[agent], is_passed) =
                (graph.and(is_asked, is_able[agent]), graph.and(is_asked, !is_able[agent]));
        }

        for (id, Triple { agents, .. }) in structure.steps().filter(|(_, triple)| !triple.agents.is_empty()) {
            let graph = &mut self.circuit.graph;
            let agents = agents.iter().map(|agent| *agent as usize);
            let is_allowed = graph.any(agents.clone().map(|agent| acts[agent]));
            let next = agents.fold(Word::constant(0), |next, agent| {
                graph.select(acts[agent], &Word::constant(((agent + 1) % count) as i64), &next)
            });
            self.circuit.steps[id].guard = graph.and(self.circuit.steps[id].guard, is_allowed);
            let writes = self.write(field, &next);
            self.circuit.steps[id].writes.extend(writes);
        }
    }

    /// Returns the condition that an expression has a value other than 0.
    fn holds(&mut self, expression: &Expression) -> Literal {
        let (is_true, is_defined) = self.truth(expression);
        self.circuit.graph.and(is_true, is_defined)
    }

    /// Returns the conditions that an expression is not 0, and that it has a value.
    fn truth(&mut self, expression: &Expression) -> (Literal, Literal) {
        let Value { word, is_defined } = self.value(expression);
        (!self.circuit.graph.equal(&word, &Word::constant(0)), is_defined)
    }

    /// Returns `value`, which is undefined outside these bounds.
    fn checked(&mut self, Value { word, is_defined }: Value, low: i64, high: i64) -> Value {
        let graph = &mut self.circuit.graph;
        let low = low.into();
        let high = high.into();
        let fits = graph.within(&word, low, high);
        Value { word: graph.narrow(&word, low, high), is_defined: graph.and(is_defined, fits) }
    }

    fn value(&mut self, expression: &Expression) -> Value {
        let (word, is_defined) = match expression {
            Expression::Constant(value) => (Word::constant(*value), Literal::TRUE),
            Expression::Atom(reference) => return self.reference(reference),
            Expression::Nothing => (Word::constant(0), Literal::FALSE),
            Expression::Not(inner) => {
                let (is_true, is_defined) = self.truth(inner);
                (Word::truth(!is_true), is_defined)
            }
            Expression::Negate(inner) => {
                return self.binary(Operator::Subtract, &Expression::Constant(0), inner);
            }
            Expression::Binary(operator, both) => return self.binary(*operator, &both[0], &both[1]),
            Expression::All(operands) | Expression::Any(operands) => {
                let is_any = matches!(expression, Expression::Any(_));
                let each = operands.iter().map(|operand| self.truth(operand)).collect_vec();
                let each =
                    each.into_iter().map(|(is_true, is_defined)| (is_true.negated_if(is_any), is_defined));
                let graph = &mut self.circuit.graph;
                let all = each.tree_reduce(|(first, has_first), (second, has_second)| {
                    let is_known = graph.or(!first, has_second);
                    (graph.and(first, second), graph.and(has_first, is_known))
                });
                let (is_true, is_defined) = all.unwrap_or((Literal::TRUE, Literal::TRUE));
                (Word::truth(is_true.negated_if(is_any)), is_defined)
            }
            Expression::If(parts) => {
                let (test, has_test) = self.truth(&parts[0]);
                let then = self.value(&parts[1]);
                let otherwise = self.value(&parts[2]);
                let graph = &mut self.circuit.graph;
                let has_branch = graph.choose(test, then.is_defined, otherwise.is_defined);
                (graph.select(test, &then.word, &otherwise.word), graph.and(has_test, has_branch))
            }
            Expression::Within(low, high, inner) => {
                let value = self.value(inner);
                return self.checked(value, *low, *high);
            }
            Expression::Known(low, high, inner) => {
                let Value { word, is_defined } = self.value(inner);
                (self.circuit.graph.narrow(&word, (*low).into(), (*high).into()), is_defined)
            }
        };

        Value { word, is_defined }
    }

    fn binary(&mut self, operator: Operator, left: &Expression, right: &Expression) -> Value {
        let [left, right] = [left, right].map(|operand| self.value(operand));
        let graph = &mut self.circuit.graph;
        let mut needs = vec![left.is_defined, right.is_defined];
        let left = &left.word;
        let right = &right.word;
        let word = match operator {
            Operator::Add => graph.plus(left, right),
            Operator::Subtract => {
                let negated = graph.negate(right);
                graph.plus(left, &negated)
            }
            Operator::Multiply => graph.times(left, right),
            Operator::Divide | Operator::Remainder => {
                let [quotient, remainder] = graph.divide(left, right);
                needs.push(!graph.equal(right, &Word::constant(0)));
                needs.push(!graph.less(&Word::constant(i64::MAX), &quotient));
                if operator == Operator::Divide { quotient } else { remainder }
            }
            Operator::Equal => Word::truth(graph.equal(left, right)),
            Operator::Less => Word::truth(graph.less(left, right)),
            Operator::LessOrEqual => Word::truth(!graph.less(right, left)),
            Operator::Greater => Word::truth(graph.less(right, left)),
            Operator::GreaterOrEqual => Word::truth(!graph.less(left, right)),
        };
        let is_defined = graph.all(needs);
        self.checked(Value { word, is_defined }, i64::MIN, i64::MAX)
    }

    fn reference(&mut self, reference: &Reference) -> Value {
        let word = match reference {
            Reference::Variable(id) => self.read(self.circuit.variables.start + id.index()),
            Reference::At(counter, locations) => Word::truth(self.is_at(*counter, locations)),
            Reference::Defined(id) | Reference::Truth(id) => return self.definitions[*id].clone(),
            Reference::Element(array, index) => {
                let array = &self.structure.arrays[*array];
                let index = self.value(index);
                let index = self.checked(index, 0, array.count as i64 - 1);
                let first = self.circuit.variables.start + array.first.index();
                let mut word = self.read(first + index.word.least as usize);
                for position in index.word.least + 1..=index.word.greatest {
                    let element = self.read(first + position as usize);
                    let is_meant = self.circuit.graph.equal(&index.word, &Word::constant(position));
                    word = self.circuit.graph.select(is_meant, &element, &word);
                }
                return Value { word, ..index };
            }
        };
        Value { word, is_defined: Literal::TRUE }
    }

    /// Translates a condition on settled states.
    fn condition(&mut self, condition: &Condition) -> Literal {
        let structure = self.structure;

        let parts = match condition {
            Condition::Constant(value) => return Literal::constant(*value),
            Condition::Did(labels) => {
                let position = self.circuit.remembered.iter().take_while(|other| *other != labels).count();
                self.read(self.circuit.variables.end + 1 + position).bits
            }
            Condition::Can(labels) => {
                let labeled = structure
                    .steps()
                    .filter(|(_, triple)| triple.label().is_some_and(|label| labels.contains(&label)));
                return self.circuit.graph.any(labeled.map(|(id, _)| self.circuit.steps[id].guard));
            }
            Condition::Stuck => return self.circuit.is_stuck,
            Condition::Terminated => {
                let mut parts =
                    structure.termination.iter().map(|condition| self.holds(condition)).collect_vec();
                for counter in structure.agents.iter().map(|agent| agent.counter) {
                    let finals = structure.counters[counter]
                        .locations
                        .enumerate()
                        .filter(|(_, location)| location.is_final);
                    parts.push(self.is_at(counter, &finals.map(|(id, _)| id).collect_vec()));
                }
                parts
            }
            Condition::At(counter, locations) => return self.is_at(*counter, locations),
            Condition::Holds(expression) => return self.holds(expression),
            Condition::Count(terms, comparison, bound) => return self.count(terms, *comparison, *bound),
            Condition::Not(inner) => return !self.condition(inner),
            Condition::And(parts) => parts.iter().map(|part| self.condition(part)).collect(),
            Condition::Or(parts) => {
                let parts = parts.iter().map(|part| self.condition(part)).collect_vec();
                return self.circuit.graph.any(parts);
            }
        };

        self.circuit.graph.all(parts)
    }

    /// Compares a sum with a bound. Partial sums are capped, which keeps their diagrams small.
    fn count(&mut self, terms: &[Term], comparison: Comparison, bound: u64) -> Literal {
        let is_strict = matches!(comparison, Comparison::AtLeast | Comparison::Less);
        let cap = Word::constant(bound.saturating_add((!is_strict).into()));
        let each =
            terms.iter().map(|term| (self.is_at(term.counter, &term.locations), term.weight)).collect_vec();
        let graph = &mut self.circuit.graph;
        let weigh = |(is_there, weight)| {
            graph.select(is_there, &Word::constant(cap.least.min(i128::from(weight))), &Word::constant(0))
        };
        let sum = each.into_iter().map(weigh).collect_vec().into_iter().tree_reduce(|one, other| {
            let sum = graph.plus(&one, &other);
            let is_capped = graph.less(&cap, &sum);
            let capped = graph.select(is_capped, &cap, &sum);
            graph.narrow(&capped, 0, cap.greatest)
        });
        let sum = &sum.unwrap_or(Word::constant(0));
        let bound = &Word::constant(bound);
        match comparison {
            Comparison::Less | Comparison::AtLeast => graph.less(sum, bound),
            Comparison::Greater | Comparison::AtMost => graph.less(bound, sum),
            Comparison::Equal | Comparison::NotEqual => graph.equal(sum, bound),
        }
        .negated_if(matches!(comparison, Comparison::AtLeast | Comparison::AtMost | Comparison::NotEqual))
    }
}

/// Widens the bounds of a word to all values of its bits. An input, or a state that is tested for being initial, need
/// not lie within the bounds of its field.
fn unconstrained(word: Word) -> Word {
    Word { greatest: word.least + (1 << word.bits.len()) - 1, ..word }
}

/// Returns the value of a field in the state or in the inputs.
fn word(graph: &mut Graph, field: &Field, gate: fn(usize) -> Gate) -> Word {
    let bits = field.bits.clone().map(|bit| graph.add(gate(bit))).collect();
    Word { bits, least: field.least.into(), greatest: field.greatest.into() }
}
