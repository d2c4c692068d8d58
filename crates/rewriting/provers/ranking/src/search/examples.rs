//! Selects the states and steps that show why there is no proof. The reference semantics has evaluated all of them.

use indexmap::IndexSet;
use itertools::Itertools;
use paramcheck_base::graph::{Lists, components};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_certificate::data::ranking::{Argument, EventualClaim, Measure, Rank, Set};
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_protocol::model::ActionId;
use paramcheck_rewriting_protocol::semantics::Step;
use paramcheck_rewriting_protocol::temporal::Division;
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_translation::monitor::Monitor;
use rustc_hash::{FxBuildHasher, FxHashMap};

use super::{CandidateLemma, Gap, Hints, Sampled, Search, with_search, written};
use crate::samples::Samples;
use crate::waits::{Move, Point};

/// The evidence for a [`Gap`].
#[derive(Clone, Debug, Default)]
pub struct Examples {
    /// The lemmas that the samples suggest, if they do not complete an argument.
    pub lemmas: Vec<EventualClaim>,
    /// The sets after `by` that no late step of the samples changes.
    pub unchanged: Vec<Set>,
    /// The sets after `by` that are not evidently finite.
    pub infinite: Vec<Set>,
    /// The states, the most telling first.
    pub states: Vec<Example>,
}

/// A state of a monitor in which some subjects wait.
#[derive(Clone, Debug)]
pub struct Example {
    /// The fact that it shows.
    pub role: Role,
    /// The instance.
    pub tree: RewritingTree,
    /// The state.
    pub state: State,
    /// Whether a run is known to reach it. Otherwise it only satisfies the invariants.
    pub is_reachable: bool,
    /// The values of the subjects.
    pub subjects: Vec<i64>,
    /// Whether the wait has begun in an earlier state, and the variables of the model do not show that.
    pub has_begun_earlier: bool,
    /// The step that `role` is about. The wait goes on after it.
    pub step: Option<Step>,
}

/// The fact that an [`Example`] shows.
#[derive(Clone, Debug)]
pub enum Role {
    /// No lemma excludes the step, which is of this kind.
    Repeats(usize),
    /// The same, and other such steps lead back to its source. So no rank can exclude it.
    Loops(usize),
    /// The step adds a member to a set after `by`.
    Adds(Set),
    /// The step removes a member from such a set.
    Removes(Set),
    /// The step violates this claim.
    Violates(EventualClaim),
    /// The step violates the invariant with this name, on which the argument relies. The example has no subjects.
    NotPreserved(String),
    /// None of these helpful actions is known to be enabled.
    Blocks(Vec<Helpful>),
}

/// An action with the components for which it would help.
#[derive(Clone, Debug)]
pub struct Helpful {
    /// The action.
    pub action: ActionId,
    /// The choices for its first component parameters.
    pub components: Vec<Vec<i64>>,
    /// The parameters to which these choices refer.
    pub division: Division,
}

/// Confirms that the first state of `samples` is a counterexample to an obligation of `argument`: of the lemma at some
/// position, or else that a helpful action is enabled.
///
/// # Errors
/// The budget is exhausted.
pub fn confirm(
    monitor: &Monitor,
    samples: &Samples<'_>,
    granted: &Fairness,
    argument: &Argument,
    lemma: Option<usize>,
    budget: &Budget,
) -> Result<Option<Example>, Stop> {
    with_search(monitor, samples, granted, &Hints::default(), budget, |search| {
        for lemma in &argument.lemmas {
            let candidate_lemma = lemma.claim.try_map(|set| {
                let sampled = match lemma.claim {
                    EventualClaim::Disabled { action, .. } => {
                        search.sampled_choices(&monitor.actions[action], set)
                    }
                    _ => search.sampled(set),
                };
                sampled.map(|set| set.expect("the argument has obligations"))
            })?;
            search.lemmas.push(candidate_lemma);
        }
        search.points.retain(|point| point.state == 0);
        search.moves.retain(|step| step.source.state == 0);

        let example = match lemma {
            Some(position) => search.violation(argument, position)?,
            None => {
                search.blocked(&argument.helpful.iter().map(|lemma| &search.lemmas[*lemma]).collect_vec())
            }
        };
        Ok(example.map(|example| Example { is_reachable: false, ..example }))
    })
}

impl Search<'_> {
    /// Returns the reason why the lemmas are not contradictory, although no further one is plausible.
    pub(super) fn gap(&mut self) -> Result<Gap, Stop> {
        let mut examples =
            Examples { lemmas: self.lemmas.iter().map(written).collect(), ..Examples::default() };
        for set in self.candidates.intended_ranks() {
            if self.waits.monitor.protocol.has_value_sorts() && self.sampled(&set)?.is_none() {
                examples.infinite.push(set);
            }
        }

        let kinds = self.moves.iter().map(|step| step.kind).unique().sorted().collect_vec();
        if kinds.is_empty() {
            examples.states.extend(self.final_state());
            return Ok(Gap::Blocked(examples));
        }

        self.judge_hints(&mut examples)?;
        examples.states.extend(self.repeating_steps(&kinds)?);
        Ok(Gap::Cycle(kinds, examples))
    }

    /// Returns a late step of each of these kinds, the most telling first.
    fn repeating_steps(&self, kinds: &[usize]) -> Result<Vec<Example>, Stop> {
        // The environment is meant to act forever, so its steps come last.
        let monitor = self.waits.monitor;
        let unfair = monitor
            .actions
            .iter()
            .filter(|action| monitor.strength(action, self.granted) == Strength::Unfair);
        let unfair = unfair.flat_map(|action| &action.members).map(|id| id.index()).collect_vec();

        // A step of the waiting component says more about its wait than one of a bystander.
        let own_steps = self.moves.iter().filter(|step| self.is_by_waiter(step));
        let own_kinds = own_steps.map(|step| step.kind).unique().collect_vec();

        // A rank can exclude only a step that is on no cycle. So an action without cycles most likely lacks one.
        let components = self.strong_components();
        let is_on_cycle = |step: &Move<'_>| components[&step.source] == components[&step.target];
        let is_telling = |step: &Move<'_>| self.is_by_waiter(step) == own_kinds.contains(&step.kind);
        let cyclic_steps = self.moves.iter().filter(|step| is_telling(step) && is_on_cycle(step));
        let cyclic_kinds = cyclic_steps.map(|step| step.kind).unique().collect_vec();

        let priority =
            |kind: &&usize| (unfair.contains(kind), !own_kinds.contains(kind), cyclic_kinds.contains(kind));
        let mut examples = Vec::new();
        for kind in kinds.iter().sorted_by_key(priority) {
            let is_shown = |step: &Move<'_>| step.kind == *kind && is_telling(step);
            // Where the samples are incomplete, a step may only seem to be on no cycle.
            let is_progress = |step: &Move<'_>| {
                let (_, graph) = &self.waits.samples.instances[step.source.instance];
                is_shown(step) && !is_on_cycle(step) && (graph.is_complete() || !cyclic_kinds.contains(kind))
            };
            let example = match self.late_step(Role::Repeats(*kind), is_progress)? {
                None => self.late_step(Role::Loops(*kind), |step| is_shown(step) && is_on_cycle(step))?,
                found => found,
            };
            examples.extend(example);
        }

        examples.sort_by_key(|example| matches!(example.role, Role::Loops(_)));
        Ok(examples)
    }

    /// Returns the strongly connected component of each end of a late step, in the graph of these steps.
    fn strong_components(&self) -> FxHashMap<Point, u32> {
        let mut views = IndexSet::<_, FxBuildHasher>::default();
        let mut nodes = FxHashMap::default();
        for point in self.moves.iter().flat_map(|step| [step.source, step.target]) {
            nodes
                .entry(point)
                .or_insert_with(|| views.insert_full(self.waits.without_history(point)).0 as u32);
        }

        let edges = self.moves.iter().map(|step| (nodes[&step.source], nodes[&step.target]));
        let successors = Lists::new(views.len(), edges);
        let numbers = components(views.len(), |node| successors.of(node as u32));
        nodes.into_iter().map(|(point, node)| (point, numbers[node as usize])).collect()
    }

    /// Whether the first component that waits takes part in `step`.
    fn is_by_waiter(&self, step: &Move<'_>) -> bool {
        let subjects = &self.waits.subjects[step.source.instance][step.source.subjects];
        !self.waits.monitor.waiters().is_empty() && step.components.contains(&subjects[0])
    }

    fn example(&self, role: Role, point: Point) -> Example {
        let (net, graph) = &self.waits.samples.instances[point.instance];
        Example {
            role,
            tree: net.tree().clone(),
            state: graph.states[point.state].clone(),
            is_reachable: true,
            subjects: self.waits.subjects[point.instance][point.subjects].clone(),
            has_begun_earlier: !self.waits.begins(point),
            step: None,
        }
    }

    /// Returns the late step of the smallest instance that passes `test`, if possible one that changes the state.
    fn late_step(&self, role: Role, test: impl Fn(&Move<'_>) -> bool) -> Result<Option<Example>, Stop> {
        let passing = self.moves.iter().filter(|step| test(step));
        let Some(found) = passing.min_by_key(|step| (step.source == step.target, step.source)) else {
            return Ok(None);
        };
        Ok(Some(Example { step: Some(self.waits.replay(found)?), ..self.example(role, found.source) }))
    }

    /// Adds the reason why each set after `by` is no rank.
    fn judge_hints(&mut self, examples: &mut Examples) -> Result<(), Stop> {
        for set in self.candidates.intended_ranks() {
            let Some(sampled) = self.sampled(&set)? else { continue };
            let Sampled { table, .. } = &*sampled;

            // The order that excuses the most steps is probably the intended one.
            let ranks = [Rank { set: sampled.clone(), measure: Measure::Members }];
            let mut orders = self.orders()?;
            orders.retain(|order| order.table.types().first() == table.types().first());
            let failures =
                |order| self.moves.iter().filter(|step| self.unsettles(&ranks, order, step)).count();
            let order = orders.iter().map(|order| &**order).min_by_key(|order| failures(Some(*order)));

            let adds = self.late_step(Role::Adds(set.clone()), |step| self.unsettles(&ranks, order, step))?;
            let removes =
                self.late_step(Role::Removes(set.clone()), |step| self.waits.changes(table, true, step))?;
            match (adds, removes) {
                (Some(adds), Some(removes)) => examples.states.extend([adds, removes]),
                (Some(adds), None) if !table.may_grow => examples.states.push(adds),
                (None, None) => examples.unchanged.push(set),
                _ => {}
            }
        }
        Ok(())
    }

    /// Returns the smallest late state, with all actions that have to make progress.
    fn final_state(&self) -> Option<Example> {
        let monitor = self.waits.monitor;
        let mut helpful = Vec::new();
        for fair in
            monitor.actions.iter().filter(|fair| monitor.strength(fair, self.granted) > Strength::Unfair)
        {
            helpful.extend(fair.members.iter().map(|&action| Helpful {
                action,
                components: vec![Vec::new()],
                division: fair.division,
            }));
        }
        Some(self.example(Role::Blocks(helpful), *self.points.iter().min()?))
    }

    /// Returns a state that none of these lemmas excludes.
    fn blocked(&self, lemmas: &[&CandidateLemma]) -> Option<Example> {
        let point = *self
            .points
            .iter()
            .find(|point| !lemmas.iter().any(|lemma| self.excludes_point(lemma, **point)))?;
        let mut helpful = Vec::new();
        for lemma in lemmas {
            let EventualClaim::Disabled { action, set, .. } = lemma else {
                unreachable!("a helpful lemma is about an action")
            };
            let fair = &self.waits.monitor.actions[*action];
            for &action in &fair.members {
                let components = self.waits.tuples_in(&set.table, point);
                helpful.push(Helpful { action, components, division: fair.division });
            }
        }
        Some(self.example(Role::Blocks(helpful), point))
    }

    /// Returns a step that violates the lemma at `position`, and respects its premises.
    fn violation(&self, argument: &Argument, position: usize) -> Result<Option<Example>, Stop> {
        let lemma = &argument.lemmas[position];
        self.late_step(Role::Violates(lemma.claim.clone()), |step| {
            self.stop_of(step.kind).is_none_or(|stop| stop >= position)
                && self.refutes(step, &self.lemmas[position])
                && self.respects(&lemma.premises, step)
        })
    }
}
