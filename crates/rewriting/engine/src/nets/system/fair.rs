//! Liveness properties of one instance, decided by the searches for fair cycles and closed sets.
//!
//! A property is a list of obligations: one for each component, or one for the whole instance. Most violations are
//! near the initial marking, so the search looks at a growing number of markings. Once it knows all reachable
//! markings, it decides an obligation in one depth-first pass over those in which the obligation is pending.
//! [`check()`] replays a lasso by the reference semantics, and shares nothing with the search.

mod check;
mod idle;

use paramcheck_explicit::breadth_first::{Reached, breadth_first};
use paramcheck_explicit::closed::closed_set;
use paramcheck_explicit::fair::fair_cycle;
use paramcheck_explicit::labeled::Labeled;
use paramcheck_explicit::monitor::{Avoids, Marks, Monitor};
use paramcheck_explicit::pack::FieldId;
use paramcheck_explicit::pack::{Cubes, Layout, Value};
use paramcheck_explicit::product::Product;
use paramcheck_explicit::result::{CheckResult, Incomplete, Limits, Order, Run};
use paramcheck_explicit::stored::Stored;
use paramcheck_explicit::system::Packed;
use paramcheck_rewriting_instance::net::{ComponentId, Net};
use paramcheck_rewriting_model::live::{Fairness, Liveness, Places};
use paramcheck_rewriting_model::system::System;
use paramcheck_temporal::letter::holds;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};

pub use self::check::{Rejection, check};
pub use self::idle::{CycleAnalysis, Idle, analyze_cycle};
use crate::nets::system::petri::{MarkingLayout, NetSystem};
use crate::nets::system::runs::{
    Actions, FIRES, Labels, MAX_OBLIGATIONS, MAX_STEPS, Obligation, ObligationAtoms, Runs, trace_of,
};
use crate::nets::system::trace::Trace;

/// A run that violates a liveness property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lasso {
    /// Its steps: the prefix, then one round of the cycle.
    pub trace: Trace,
    /// The length of the prefix. `None` if the run ends or, for `possible`, leads to a marking from which the
    /// goal is unreachable.
    pub loop_from: Option<usize>,
    /// The component that starves, if the property applies to each component separately.
    pub component: Option<ComponentId>,
    /// The number of steps before the wait begins. For `possible`, this is the length of the trace.
    pub waits_from: usize,
}

/// The verdict on a liveness property in one instance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It holds, and all reachable markings were found.
    Holds,
    /// A counterexample.
    Violated(Lasso),
    /// There is no verdict.
    Unknown(Incomplete),
}

/// The number of markings in the first round, and its growth from round to round.
const FIRST_HORIZON: usize = 1 << 12;
const GROWTH: usize = 8;
/// The memory for the steps that the obligations of a property share.
const STORED_BYTES: usize = 16 << 20;

/// Decides `live` on the runs of `net` that `fairness` allows, among about `max_states` markings at most. For
/// several properties of one net, keep a [`StateSpace`].
pub fn search(
    system: &System,
    net: &Net,
    live: &Liveness,
    fairness: &Fairness,
    max_states: usize,
    budget: &Budget,
) -> Outcome {
    StateSpace::new(system, net, max_states).search(live, fairness, budget)
}

/// The reachable markings of a net, as far as properties have needed them.
pub struct StateSpace<'a> {
    model: &'a System,
    net: &'a Net,
    max_states: usize,
    reached: Option<Reached>,
}

impl<'a> StateSpace<'a> {
    /// The state space of `net`, an instance of `model`, of which at most `max_states` markings will be found.
    pub fn new(model: &'a System, net: &'a Net, max_states: usize) -> Self {
        StateSpace { model, net, max_states, reached: None }
    }

    /// The number of markings found so far.
    pub fn states(&self) -> usize {
        self.reached.as_ref().map_or(0, |reached| reached.states)
    }

    /// The number of steps found so far.
    pub fn steps(&self) -> usize {
        self.reached.as_ref().map_or(0, |reached| reached.transitions as usize)
    }

    /// Decides `live` on the runs that `fairness` allows. The verdict does not depend on earlier calls.
    pub fn search(&mut self, live: &Liveness, fairness: &Fairness, budget: &Budget) -> Outcome {
        self.deepen(live, fairness, budget).unwrap_or_else(|stop| Outcome::Unknown(stop.into()))
    }

    fn deepen(&mut self, live: &Liveness, fairness: &Fairness, budget: &Budget) -> Result<Outcome, Stop> {
        let net = self.net;
        let max_states = self.max_states;
        let layout = Layout::of_net(self.net);
        let system = &NetSystem::new(net, &layout, budget)?.within(MAX_STEPS);
        let search = Search { system, live, actions: &Actions::new(self.model, net, fairness), budget };
        let obligations = obligations(net, &layout, live, budget)?;
        let mut horizon = FIRST_HORIZON.min(max_states);
        loop {
            let reached = self.explore(system, horizon, budget)?;
            let incomplete =
                if reached.states > horizon { Some(Incomplete::States) } else { reached.incomplete };
            let Some(incomplete) = incomplete else { return search.decide(&obligations, reached) };
            let is_last = horizon == max_states || incomplete != Incomplete::States;
            // A marking occurs in at most two pairs. Pairs cost far more than markings, so other rounds only probe.
            let pairs = if is_last { max_states.saturating_mul(2) } else { horizon / GROWTH };
            match search.shortest(&obligations, pairs)? {
                Some(lasso) => return Ok(Outcome::Violated(lasso)),
                None if is_last => return Ok(Outcome::Unknown(incomplete)),
                None => horizon = horizon.saturating_mul(GROWTH).min(max_states),
            }
        }
    }

    /// Finds at least the `horizon` nearest markings, if there are that many.
    fn explore(
        &mut self,
        system: &NetSystem<'_, Packed>,
        horizon: usize,
        budget: &Budget,
    ) -> Result<&Reached, Stop> {
        let suffices =
            |known: &Reached| known.states > horizon || known.incomplete != Some(Incomplete::States);
        let reached = self.reached.take().filter(suffices).unwrap_or_else(|| {
            breadth_first(system, &[], &Limits { max_states: horizon, ..Limits::new(budget) })
        });
        match reached.incomplete {
            Some(Incomplete::Stopped(stop)) => Err(stop),
            _ => Ok(self.reached.insert(reached)),
        }
    }
}

/// The obligations that `live` consists of.
fn obligations(
    net: &Net,
    layout: &Layout,
    live: &Liveness,
    budget: &Budget,
) -> Result<Vec<Obligation>, Stop> {
    let own = |id: ComponentId, places: &Places| -> Vec<_> {
        let states = places.iter().filter(|place| place.0 == net.components()[id].component_type);
        states.map(|place| vec![(FieldId::new(id.index()), Value::new(place.1.index()))]).collect()
    };
    let cubes = |conditions: Vec<_>| Cubes::of_values(layout, &conditions, budget);
    let some = |goal: &Places| cubes(net.components().indices().flat_map(|id| own(id, goal)).collect());
    let whole = |request, goal: &Places| Ok(vec![Obligation { component: None, request, goal: some(goal)? }]);
    let each = |request: Option<&Places>, goal: &Places| {
        let concerned = net.components().indices().filter(|&id| !own(id, request.unwrap_or(goal)).is_empty());
        let obligations = concerned.map(|id| {
            let request = request.map(|places| cubes(own(id, places))).transpose()?;
            let goal = if matches!(live, Liveness::ResponseBySome { .. }) {
                some(goal)
            } else {
                cubes(own(id, goal))
            }?;
            Ok(Obligation { component: Some(id), request, goal })
        });
        obligations.collect()
    };
    match live {
        Liveness::Terminates => whole(None, &Places::new()),
        Liveness::Eventually(goal) | Liveness::PossibleSome(goal) => whole(None, goal),
        // The empty condition holds in every marking.
        Liveness::Recurs(goal) => whole(Some(cubes(vec![Vec::new()])?), goal),
        Liveness::Response { from, to } | Liveness::ResponseBySome { from, to } => each(Some(from), to),
        Liveness::PossibleEach(goal) => each(None, goal),
    }
}

/// The search for a violation of one property.
struct Search<'a> {
    system: &'a NetSystem<'a, Packed>,
    live: &'a Liveness,
    actions: &'a Actions<'a>,
    budget: &'a Budget,
}

impl Search<'_> {
    /// Decides the obligations, given all reachable markings.
    fn decide(&self, obligations: &[Obligation], reached: &Reached) -> Result<Outcome, Stop> {
        for (position, obligation) in obligations.iter().enumerate() {
            let mut runs = self.runs(std::slice::from_ref(obligation));
            // Starting wherever waiting begins spares the search the markings in which nothing is pending.
            let initial = if obligation.request.is_some() && !self.live.is_possibility() {
                runs.starts = Some((reached, obligation));
                vec![PENDING]
            } else {
                self.initial_phases(obligation)
            };
            if self.run(&runs, ObligationAtoms::at(0), initial, &Limits::new(self.budget))?
                != CheckResult::Holds
            {
                let lasso = self.shortest(&obligations[position..], usize::MAX)?;
                return Ok(lasso.map_or(Outcome::Unknown(Incomplete::Steps), Outcome::Violated));
            }
        }
        Ok(Outcome::Holds)
    }

    /// The shortest of the obligations' counterexamples among the `max_states` nearest pairs. These searches expand
    /// the same markings many times, so they share the steps.
    fn shortest(&self, obligations: &[Obligation], max_states: usize) -> Result<Option<Lasso>, Stop> {
        let limits = Limits { max_states, order: Order::NearestFirst, ..Limits::new(self.budget) };
        let mut best: Option<Lasso> = None;
        for group in obligations.chunks(MAX_OBLIGATIONS) {
            let runs = self.runs(group);
            let stored = Stored::new(&runs, STORED_BYTES);
            for (position, obligation) in group.iter().enumerate() {
                let atoms = ObligationAtoms::at(position);
                let result = match self.run(&stored, atoms, self.initial_phases(obligation), &limits) {
                    Err(_) if best.is_some() => return Ok(best),
                    result => result?,
                };
                if let CheckResult::Violated(run) = result {
                    let both = best.into_iter().chain([self.lasso(obligation, &run)]);
                    best = both.min_by_key(|lasso| lasso.trace.steps.len());
                }
            }
        }
        Ok(best)
    }

    /// The runs from the initial marking, with the atoms of `obligations`.
    fn runs<'a>(&'a self, obligations: &'a [Obligation]) -> Runs<'a> {
        let labels = if self.live.is_possibility() {
            Labels::Possibility(obligations)
        } else {
            Labels::Response(obligations, self.actions)
        };
        Runs { system: self.system, labels, starts: None }
    }

    /// The states of [`Starvation`] in the initial marking.
    fn initial_phases(&self, obligation: &Obligation) -> Vec<u32> {
        let is_pending = obligation.begins_in(&self.system.layout().pack(&self.system.net().initial()));
        obligation.request.iter().map(|_| WATCHING).chain(is_pending.then_some(PENDING)).collect()
    }

    /// Searches `runs` for a violation of the obligation with these `atoms`.
    fn run(
        &self,
        runs: &impl Labeled,
        atoms: ObligationAtoms,
        initial: Vec<u32>,
        limits: &Limits<'_>,
    ) -> Result<CheckResult, Stop> {
        let report = if self.live.is_possibility() {
            closed_set(&Product::new(runs, &Avoids(None)), atoms.goal, limits).report
        } else {
            let monitor = Starvation { initial, atoms, may_end: *self.live != Liveness::Terminates };
            fair_cycle(&Product::new(runs, &monitor), limits)
        };
        match report.result {
            CheckResult::Unknown(Incomplete::Stopped(stop)) => Err(stop),
            result => Ok(result),
        }
    }

    fn lasso(&self, obligation: &Obligation, run: &Run) -> Lasso {
        let (trace, loop_from) = trace_of(self.system.net(), run);
        let waits_from = if self.live.is_possibility() {
            trace.steps.len()
        } else {
            let states =
                run.positions[..trace.markings.len().min(run.positions.len())].iter().enumerate().rev();
            let unserved = states.take_while(|(_, (state, _))| !obligation.goal.any_holds(state));
            let first = unserved.filter(|(_, (state, _))| obligation.begins_in(state)).last();
            first.unwrap_or_else(|| unreachable!("the obligation is pending at the end")).0
        };
        Lasso { trace, loop_from, component: obligation.component, waits_from }
    }
}

/// The state of [`Starvation`] before it has guessed where waiting begins.
const WATCHING: u32 = 0;
/// Its state while the obligation is pending.
const PENDING: u32 = 1;

/// The monitor that accepts the runs in which an obligation stays pending forever.
struct Starvation {
    initial: Vec<u32>,
    atoms: ObligationAtoms,
    /// Whether it accepts runs that end.
    may_end: bool,
}

impl Monitor for Starvation {
    fn states(&self) -> u32 {
        2
    }

    fn initial(&self) -> &[u32] {
        &self.initial
    }

    fn marks(&self) -> Marks {
        1
    }

    fn read(&self, at: u32, letter: &[u64], each: &mut dyn FnMut(u32, Marks)) {
        if at == WATCHING {
            each(WATCHING, 0);
            if holds(letter, self.atoms.request) {
                each(PENDING, 0);
            }
        } else if !holds(letter, self.atoms.goal) && (self.may_end || holds(letter, FIRES)) {
            each(PENDING, 1);
        }
    }
}
