//! Live properties as formulas for the crate `temporal`; `possible` by a fixpoint.
//!
//! That crate is strongly fair to units. A strong transition is a unit. A weak one is a unit that acts when it
//! fires, and in every step before which it is disabled: so it can always act, and must do so again and again.

use std::collections::HashSet;
use std::convert::Infallible;

use paramcheck_model::live::{Fairness, Live, Places, Strength};
use paramcheck_nets::explore::fair::strength;
use paramcheck_nets::instance::net::{ComponentId, Marking, Net, NetTransitionId};
use paramcheck_temporal::check::{Answer, Options, check};
use paramcheck_temporal::formula::{Atom, Formula, Unary};
use paramcheck_temporal::letter::set;
use paramcheck_temporal::system::{self, Kind};
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

type Condition<'a> = &'a dyn Fn(&Marking) -> bool;

const WAITS: Atom = Atom(0);
const SERVED: Atom = Atom(1);
const ENDED: Atom = Atom(2);

struct Runs<'a> {
    net: &'a Net,
    fairness: &'a Fairness,
    waits: Condition<'a>,
    served: Condition<'a>,
}

impl Runs<'_> {
    fn strength(&self, id: NetTransitionId) -> Strength {
        strength(self.net, self.fairness, &self.net.transitions()[id])
    }
}

impl system::System for Runs<'_> {
    /// With whether the run has ended.
    type State = (Marking, bool);
    /// `None` ends the run.
    type Step = Option<NetTransitionId>;
    type Fault = Infallible;

    fn atoms(&self) -> &[Kind] {
        &[Kind::State; 3]
    }

    fn initial(&mut self) -> Vec<Self::State> {
        vec![(self.net.initial(), false)]
    }

    fn steps(
        &mut self,
        state: &Self::State,
        each: &mut dyn FnMut(Self::Step, Self::State),
    ) -> Result<(), Infallible> {
        let (marking, false) = state else { return Ok(()) };
        self.net.enabled(marking).for_each(|id| each(Some(id), (self.net.fire(id, marking).unwrap(), false)));
        if self.net.enabled(marking).all(|id| self.strength(id) == Strength::Unfair) {
            each(None, (marking.clone(), true));
        }
        Ok(())
    }

    fn state_letter(&self, (marking, has_ended): &Self::State, letter: &mut [u64]) {
        let atoms = [(WAITS, (self.waits)(marking)), (SERVED, (self.served)(marking)), (ENDED, *has_ended)];
        atoms.into_iter().filter(|atom| atom.1).for_each(|atom| set(letter, atom.0));
    }

    fn step_letter(&self, _: &Self::State, _: &Self::Step, _: &Self::State, _: &mut [u64]) {}

    fn units(&self) -> usize {
        self.net.transitions().len()
    }

    fn actors(&self, (marking, _): &Self::State, step: &Self::Step, units: &mut [u64]) {
        let acting = self.net.transitions().indices().filter(|&id| match self.strength(id) {
            Strength::Strong => *step == Some(id),
            Strength::Weak => *step == Some(id) || !self.net.is_enabled(id, marking),
            Strength::Progress | Strength::Unfair => false,
        });
        acting.for_each(|id| set(units, Atom(id.index() as u32)));
    }
}

/// Whether `net`, which has no collectives, has `live`.
pub(super) fn holds(net: &Net, live: &Live, fairness: &Fairness) -> bool {
    let type_of = |id: ComponentId| net.components()[id].component_type;
    let is_in = |marking: &Marking, id, places: &Places| places.contains(&(type_of(id), marking[id]));
    let all = || net.components().indices();
    let has = |marking: &Marking, places| all().any(|id| is_in(marking, id, places));
    let finally = |atom| Formula::Unary(Unary::Finally, Box::new(Formula::Atom(atom)));
    let answered = Formula::Implies(Box::new(Formula::Atom(WAITS)), Box::new(finally(SERVED)));
    let response = Formula::Unary(Unary::Globally, Box::new(answered));
    let options = Options { fairness: system::Fairness::Strong, ..Options::default() };
    let ask = |formula: &Formula<Atom>, waits: Condition<'_>, served: Condition<'_>| match check(
        &mut Runs { net, fairness, waits, served },
        formula,
        &options,
        &Budget::unlimited(),
    )
    .answer
    {
        Answer::Unknown(reason) => panic!("{reason}"),
        answer => answer == Answer::Holds,
    };
    match live {
        Live::Terminates => ask(&finally(ENDED), &|_| true, &|_| true),
        Live::Eventually(goal) => ask(&finally(SERVED), &|_| true, &|at| has(at, goal)),
        Live::Recurs(goal) => ask(&response, &|_| true, &|at| has(at, goal)),
        Live::Response { from, to } => {
            all().all(|id| ask(&response, &|at| is_in(at, id, from), &|at| is_in(at, id, to)))
        }
        Live::PossibleSome(goal) => stays_possible(net, &|at| has(at, goal)),
        Live::PossibleEach(goal) => all()
            .filter(|&id| goal.iter().any(|place| place.0 == type_of(id)))
            .all(|id| stays_possible(net, &|at| is_in(at, id, goal))),
    }
}

fn stays_possible(net: &Net, goal: Condition<'_>) -> bool {
    let next = |marking: &Marking| net.steps(marking).map(|step| step.after(marking)).collect::<Vec<_>>();
    let (mut lost, mut open) = (HashSet::new(), vec![net.initial()]);
    while let Some(marking) = open.pop() {
        if lost.insert(marking.clone()) {
            open.extend(next(&marking));
        }
    }
    loop {
        let before = lost.clone();
        lost.retain(|marking| !goal(marking) && next(marking).iter().all(|next| before.contains(next)));
        if lost.len() == before.len() {
            return lost.is_empty();
        }
    }
}
