//! Chooses the transitions that a proof of `possible` drops. Any choice is sound.
//!
//! With few steps, the runs usually end, and the proof only has to show that none ends short of the goal. So a transition is
//! dropped whenever the samples still reach the goal without it. A recurrent set that remains becomes a further sample.

use std::collections::BTreeSet;

use indexmap::IndexSet;
use itertools::Itertools;
use log::{debug, info};
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_rules::component::{TransitionId, TypeId};
use paramcheck_rewriting_rules::live::marking::Marked;
use paramcheck_rewriting_rules::live::numbering::Numbering;
use paramcheck_rewriting_rules::live::print;
use paramcheck_rewriting_rules::live::{Fairness, Places, Strength};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::enumerate::small_instances;
use paramcheck_rewriting_unfolding::net::{ComponentId, Marking, Net, NetTransition};
use paramcheck_rewriting_unfolding::unfold::{NotUnfolded, try_unfold};
use rustc_hash::FxBuildHasher;
use smallvec::SmallVec;

use super::query::{MAX_INSTANCE, Problem, Query};
use super::recurrent_set::RecurrentSet;
use super::strategy::{self, LivenessOutcome};
use crate::tuning::dropping::{MAX_ATTEMPTS, MAX_STEPS, SIZES, TREES};

/// The number of steps that are sampled, and of those that are traversed, for one check of the budget.
const SAMPLED_PER_CHECK: usize = 200;
const TRAVERSED_PER_CHECK: usize = 20_000;

/// Transitions of component types.
type Dropped = BTreeSet<(TypeId, TransitionId)>;

/// Like [`decide`](super::decide), for a violation that is exhaustive. The proof may drop transitions. If one component starves, it
/// is [`Marked`], and so is the recurrent set of an open result.
pub fn decide_dropping(
    problem: &Problem<'_>,
    is_real: &mut dyn FnMut(&RecurrentSet) -> bool,
) -> LivenessOutcome {
    let marked = Marked::new(problem.system, problem.violation, problem.fairness);
    let problem = &match &marked {
        Some(Marked { system, violation, fairness }) => Problem { system, violation, fairness, ..*problem },
        None => Problem { ..*problem },
    };

    match attempts(problem, is_real) {
        Ok(LivenessOutcome::Proved(mut certificate)) => {
            certificate.marked = marked.is_some();
            LivenessOutcome::Proved(certificate)
        }
        Ok(open) => open,
        Err(stop) => LivenessOutcome::Open { recurrent_set: None, stopped: Some(stop) },
    }
}

fn attempts(
    problem: &Problem<'_>,
    is_real: &mut dyn FnMut(&RecurrentSet) -> bool,
) -> Result<LivenessOutcome, Stop> {
    let mut samples = Samples::new(problem)?;
    let mut order = (0..samples.numbering.ends.len()).collect_vec();
    let mut is_reversed = false;
    let mut tried = Vec::new();
    let mut last = None;

    while tried.len() < MAX_ATTEMPTS {
        let dropped = samples.needless(&order)?;
        if tried.contains(&dropped) {
            // Of two transitions that can replace each other, the other may be the better one.
            if is_reversed {
                break;
            }
            is_reversed = true;
            order.reverse();
            continue;
        }

        let all = order.iter().map(|number| samples.numbering.transition(*number));
        let mut kept = all.filter(|it| !dropped.contains(it)).map(|it| print::transition(problem.system, it));
        info!("recurrent-sets: to show that {}, keeps {}", problem.text, kept.join(", "));

        let mut is_violated = false;
        let outcome = strategy::run(&Query::new(problem, &dropped), &mut |recurrent_set| {
            is_violated = is_real(recurrent_set);
            is_violated
        });
        match outcome {
            LivenessOutcome::Open { recurrent_set, stopped: None } if !is_violated => {
                if let Some(RecurrentSet { tree, marking, recurring, .. }) = &recurrent_set {
                    info!(
                        "recurrent-sets: with {} components, these steps may recur: {recurring:?}",
                        marking.len()
                    );
                    samples.add(tree, Some(marking))?;
                }
                last = recurrent_set.or(last);
            }
            ended => return Ok(ended),
        }
        tried.push(dropped);
    }
    Ok(LivenessOutcome::Open { recurrent_set: last, stopped: None })
}

/// A sampled step that the violation allows.
struct Step {
    source: usize,
    /// The numbers of the transitions of its named and picked participants.
    transitions: SmallVec<[usize; 3]>,
}

/// The markings that are reachable from one marking of an instance, or the nearest of them.
struct Graph {
    /// The steps that lead to each marking.
    incoming: Vec<Vec<Step>>,
    /// One wait for each component that can starve.
    waits: Vec<Wait>,
}

/// The wait for the goal in the markings of a [`Graph`].
struct Wait {
    /// Whether each marking reaches the goal.
    is_goal: Vec<bool>,
    /// The markings from which the kept steps must lead to the goal.
    required: Vec<usize>,
}

impl Graph {
    /// Returns for each marking whether the steps without a dropped transition lead from it to a goal, and the number of
    /// steps that were traversed.
    fn hopeful(&self, is_goal: &[bool], is_dropped: &[bool]) -> (Vec<bool>, usize) {
        let mut is_hopeful = is_goal.to_vec();
        let mut open = is_goal.iter().positions(|is_goal| *is_goal).collect_vec();
        let mut traversed = 0;
        while let Some(marking) = open.pop() {
            traversed += self.incoming[marking].len();
            for Step { source, transitions } in &self.incoming[marking] {
                if !is_hopeful[*source] && !transitions.iter().any(|number| is_dropped[*number]) {
                    is_hopeful[*source] = true;
                    open.push(*source);
                }
            }
        }
        (is_hopeful, traversed)
    }
}

/// The graphs of some instances.
struct Samples<'p> {
    problem: &'p Problem<'p>,
    numbering: Numbering,
    /// The fairness of the violating runs, if the proof drops nothing.
    fairness: Fairness,
    graphs: Vec<Graph>,
}

impl<'p> Samples<'p> {
    /// Samples the smallest instances.
    fn new(problem: &'p Problem<'p>) -> Result<Self, Stop> {
        let Problem { system, violation, fairness, budget, .. } = *problem;
        let fairness = violation.exhaustive_fairness(system, fairness, &Dropped::new());
        let mut samples =
            Samples { problem, numbering: Numbering::new(system), fairness, graphs: Vec::new() };
        for of_size in small_instances(system, 0, budget).take(SIZES) {
            for tree in of_size?.1.take(TREES) {
                if !samples.add(&tree, None)? {
                    return Ok(samples);
                }
            }
        }
        Ok(samples)
    }

    /// Samples an instance from a marking, or else from the initial one. Returns whether the graph is complete.
    fn add(&mut self, tree: &RewritingTree, start: Option<&Marking>) -> Result<bool, Stop> {
        let Problem { system, budget, .. } = *self.problem;
        let net = &match try_unfold(system, tree, MAX_INSTANCE, budget) {
            Ok(net) => net,
            Err(NotUnfolded::Stopped(stop)) => return Err(stop),
            Err(NotUnfolded::TooLarge) => return Ok(false),
        };

        let mut markings =
            IndexSet::<_, FxBuildHasher>::from_iter([start.cloned().unwrap_or_else(|| net.initial())]);
        let mut incoming = vec![Vec::new()];
        let mut count = 0;
        let mut source = 0;
        while count < MAX_STEPS
            && let Some(marking) = markings.get_index(source).cloned()
        {
            for step in net.steps(&marking).take(MAX_STEPS) {
                // A second mark would multiply the markings.
                let next = step.after(&marking);
                if self.starving_in(net, &next).count() > self.starving_in(net, &marking).count().max(1) {
                    continue;
                }

                let target = markings.insert_full(next).0;
                incoming.resize_with(markings.len(), Vec::new);
                incoming[target].extend(self.step(net, source, &step));
                count += 1;
            }
            source += 1;
        }
        budget.spend((count / SAMPLED_PER_CHECK) as u64)?;

        // The paths from the later markings of an incomplete graph are cut short.
        let is_complete = source == markings.len();
        let required = if is_complete { markings.len() } else { 1 };
        let mut graph = Graph { incoming, waits: Vec::new() };
        for starving in self.starving(net) {
            let is_goal = markings.iter().map(|marking| self.is_goal(net, marking, starving)).collect_vec();
            let (is_hopeful, _) = graph.hopeful(&is_goal, &vec![false; self.numbering.ends.len()]);
            let required = (0..required).filter(|marking| is_hopeful[*marking]).collect();
            graph.waits.push(Wait { is_goal, required });
        }
        let required: usize = graph.waits.iter().map(|wait| wait.required.len()).sum();
        debug!("recurrent-sets: samples {} markings, and {required} ways to the goal", markings.len());
        self.graphs.push(graph);
        Ok(is_complete)
    }

    /// Describes a step, unless the violation excludes it.
    fn step(&self, net: &Net, source: usize, step: &NetTransition) -> Option<Step> {
        let system = self.problem.system;
        let type_of = |component: ComponentId| net.components()[component].component_type;
        let strength = match step.interaction {
            Some(id) => {
                let interaction = &system.rules[step.rule].interactions[id];
                let named = |variable| type_of(step.moves[interaction.position_of(variable)].component);
                self.fairness.class(system, (step.rule, id), named).strength
            }
            None => self.fairness.of_internal(type_of(step.moves[0].component), step.moves[0].transition),
        };
        if strength == Strength::Unfair {
            return None;
        }

        let (single, _) = step.split(system);
        let numbers =
            single.iter().map(|taken| self.numbering.number(type_of(taken.component), taken.transition));
        Some(Step { source, transitions: numbers.collect() })
    }

    /// Returns the components that can starve, or only `None` if the property is about no single component.
    fn starving(&self, net: &Net) -> Vec<Option<ComponentId>> {
        let Some(waiting) = &self.problem.violation.waiting else { return vec![None] };
        let can_wait =
            |id: &ComponentId| waiting.iter().any(|(ty, _)| *ty == net.components()[*id].component_type);
        net.components().indices().filter(can_wait).map(Some).collect()
    }

    /// Returns the components that are marked as starving in a marking.
    fn starving_in(&self, net: &Net, marking: &Marking) -> impl Iterator<Item = ComponentId> {
        let waiting = self.problem.violation.waiting.as_deref().unwrap_or_default();
        let place = |id: ComponentId| (net.components()[id].component_type, marking[id]);
        marking.indices().filter(move |id| waiting.binary_search(&place(*id)).is_ok())
    }

    /// Whether a marking evidently ends the wait.
    fn is_goal(&self, net: &Net, marking: &Marking, starving: Option<ComponentId>) -> bool {
        let violation = self.problem.violation;
        let is_in = |id: ComponentId, places: &Places| {
            places.binary_search(&(net.components()[id].component_type, marking[id])).is_ok()
        };
        starving.is_some_and(|id| !self.starving_in(net, marking).contains(&id))
            || marking.indices().any(|id| is_in(id, &violation.avoided))
    }

    /// Drops each transition in this `order`, unless a sample then no longer reaches the goal.
    fn needless(&self, order: &[usize]) -> Result<Dropped, Stop> {
        let mut is_dropped = vec![false; order.len()];
        for &number in order {
            is_dropped[number] = true;
            is_dropped[number] = self.reach_goals(&is_dropped)?;
        }
        let numbers = is_dropped.into_iter().positions(|is_dropped| is_dropped);
        Ok(numbers.map(|number| self.numbering.transition(number)).collect())
    }

    /// Whether the kept steps lead to the goal from all required markings.
    fn reach_goals(&self, is_dropped: &[bool]) -> Result<bool, Stop> {
        for graph in &self.graphs {
            for Wait { is_goal, required } in &graph.waits {
                let (is_hopeful, traversed) = graph.hopeful(is_goal, is_dropped);
                if traversed >= TRAVERSED_PER_CHECK {
                    self.problem.budget.spend((traversed / TRAVERSED_PER_CHECK) as u64)?;
                }
                if !required.iter().all(|marking| is_hopeful[*marking]) {
                    return Ok(false);
                }
            }
        }
        self.problem.budget.check()?;
        Ok(true)
    }
}
