//! Quantified interactions on packed markings, without counting their choices where that can be avoided.
//!
//! Take `<enter(x) all noflag right of x>`. In most markings, one of the components that must take part has no move, and
//! a test of one bit shows that. In the others, each has exactly one, so there is a single successor. The same holds for
//! most broadcasts, and for `some flag left of x` if `flag` is a guard: every witness leads to the same marking.
//!
//! Any other interaction is left to [`Choices`](paramcheck_rewriting_unfolding::choices::Choices).

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_explicit::pack::Layout;
use paramcheck_explicit::system::State;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_unfolding::choices::{Member, Roles};
use paramcheck_rewriting_unfolding::net::{ComponentId, Move, Net};

use super::petri::MarkingLayout;

/// The number of states that a [`Source`] distinguishes.
const EXACT_STATES: usize = 64;

/// A quantified interaction, prepared for a search.
#[derive(Clone, Debug)]
pub(super) struct Quantified {
    /// The members that may not stay out.
    required: Vec<Source>,
    /// Its effect, if no marking has two successors by it.
    effect: Option<Effect>,
}

/// The outcomes of a quantified interaction in one marking.
pub(super) enum Outcomes<'a> {
    /// It is disabled.
    None,
    /// It has this many choices, at least one, and all have the same effect.
    Same(usize, &'a Effect),
    /// Its choices have to be counted.
    Unknown,
}

/// The effect of all choices of a quantified interaction.
#[derive(Clone, Debug)]
pub(super) struct Effect {
    /// The candidates for its `some`, if it has one. They keep their states.
    witnesses: Option<Vec<Source>>,
    /// The moves of the required members that change a state.
    changes: Vec<Move>,
}

/// A member, with a bit for each state in which it has a move.
#[derive(Clone, Debug)]
struct Source {
    component: ComponentId,
    /// From [`EXACT_STATES`] on, states share a bit. That only lets more interactions pass the test.
    states: u64,
}

impl Source {
    fn new(member: &Member) -> Self {
        let states = member.moves.iter().fold(0, |bits, (_, taken)| bits | state_bit(taken.from));
        Source { component: member.component, states }
    }

    fn has_move(&self, layout: &Layout, marking: &impl State) -> bool {
        self.states & state_bit(layout.state_of(marking, self.component)) != 0
    }
}

fn state_bit(state: StateId) -> u64 {
    1 << (state.index() % EXACT_STATES)
}

impl Quantified {
    pub(super) fn new(net: &Net, roles: &Roles) -> Self {
        let required = roles.members.iter().filter(|member| !member.is_optional).map(Source::new).collect();
        Quantified { required, effect: Effect::new(net, roles) }
    }

    #[inline]
    pub(super) fn outcomes(&self, layout: &Layout, marking: &impl State) -> Outcomes<'_> {
        if !self.required.iter().all(|member| member.has_move(layout, marking)) {
            return Outcomes::None;
        }
        let Some(effect) = &self.effect else { return Outcomes::Unknown };
        let Some(witnesses) = &effect.witnesses else { return Outcomes::Same(1, effect) };
        match witnesses.iter().filter(|member| member.has_move(layout, marking)).count() {
            0 => Outcomes::None,
            count => Outcomes::Same(count, effect),
        }
    }
}

impl Effect {
    /// Returns `None` if the choices in one marking may lead to different markings.
    fn new(net: &Net, roles: &Roles) -> Option<Self> {
        if roles.picks > 1 {
            return None;
        }

        let mut witnesses = Vec::new();
        let mut changes = Vec::new();
        for member in &roles.members {
            let moves = || member.moves.iter().map(|(_, taken)| *taken);
            let is_exact = net.components()[member.component].state_count <= EXACT_STATES;
            if !is_exact || !moves().map(|taken| taken.from).all_unique() {
                return None;
            }

            let changing = moves().filter(|taken| taken.from != taken.to).collect_vec();
            let can_be_picked = member.moves.iter().any(|(role, _)| role.picks() != 0);
            if !can_be_picked {
                changes.extend(changing);
            } else if member.is_optional && changing.is_empty() {
                witnesses.push(Source::new(member));
            } else {
                return None;
            }
        }
        Some(Effect { witnesses: (roles.picks == 1).then_some(witnesses), changes })
    }

    /// Returns the successor of a marking in which the interaction is enabled.
    #[inline]
    pub(super) fn apply<S: State>(&self, layout: &Layout, marking: &S) -> S {
        let mut next = marking.clone();
        for change in &self.changes {
            if layout.state_of(marking, change.component) == change.from {
                layout.set(&mut next, change.component, change.to);
            }
        }
        next
    }
}
