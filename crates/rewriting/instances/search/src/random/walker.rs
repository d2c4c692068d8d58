//! Draws one step of an instance, or repeats one in another state, without listing the other steps.

use std::collections::BTreeMap;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::instance::{Instance, SlotId, State, component};
use paramcheck_rewriting_protocol::model::ActionId;
use paramcheck_rewriting_protocol::semantics::{Halt, Interpreter, Known, Origin, Selection, Step};
use paramcheck_rewriting_rules::rule::{InteractionId, RuleId};

use super::trail::{Move, Trail};
use crate::safety::{is_crowded, renumbered};

/// The number of attempts to draw an initial state.
const START_DRAWS: usize = 20;

/// The number of candidates of one kind whose guards are evaluated before the other kinds get their turn.
const FIRST_TRIES: usize = 16;

/// The operations of the interpreter that take as long as the bookkeeping for a step, and for one evaluation of a guard.
const STEP_OPERATIONS: usize = 30;
const TRY_OPERATIONS: usize = 12;

/// The number of slots that are copied and compared in the time of one operation.
const SLOTS_PER_OPERATION: usize = 12;

/// The declaration of some steps. It has the same meaning in every instance.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Kind {
    Action(ActionId),
    /// An interaction as it is written in a rule.
    Written(RuleId, InteractionId),
}

impl Kind {
    pub(crate) fn of(instance: &Instance<'_>, origin: Origin) -> Kind {
        match origin {
            Origin::Action(id) => Kind::Action(id),
            Origin::Interaction(id) => {
                let interaction = &instance.interactions[id];
                Kind::Written(instance.net.tree().nodes[interaction.node].rule, interaction.written)
            }
        }
    }
}

/// The candidates for the steps of one kind.
#[derive(Default)]
struct Candidates {
    all: Vec<Candidate>,
    /// The values of `state` in which the steps begin, if they are transitions.
    sources: Vec<i64>,
}

/// An interaction, or an action with the component that takes it.
struct Candidate {
    origin: Origin,
    actor: Option<i64>,
    /// The slot of the actor's `state`, if the action is a transition.
    state: Option<SlotId>,
}

/// The means to take steps in one instance.
pub(crate) struct Walker<'a> {
    /// The reference semantics.
    pub(crate) interpreter: Interpreter<'a>,
    /// The same, but it tries only a few random values for each choice.
    drawing: Interpreter<'a>,
    pub(crate) budget: &'a Budget,
    pub(crate) random: Random,
    kinds: BTreeMap<Kind, Candidates>,
}

impl<'a> Walker<'a> {
    pub(crate) fn new(instance: &'a Instance<'a>, seed: u64, budget: &'a Budget) -> Self {
        let mut kinds = BTreeMap::new();
        for id in instance.protocol.actions.indices() {
            kinds.insert(Kind::Action(id), candidates_of(instance, id));
        }
        for origin in instance.interactions.indices().map(Origin::Interaction) {
            let candidates: &mut Candidates = kinds.entry(Kind::of(instance, origin)).or_default();
            candidates.all.push(Candidate { origin, actor: None, state: None });
        }

        let mut random = Random::new(seed);
        let interpreter = Interpreter::new(instance, budget);
        let drawing = interpreter.selecting(Selection::Random(Random::new(random.number()).into()));
        Walker { interpreter, drawing, budget, random, kinds }
    }

    /// Returns the kinds of steps that the instance has.
    pub(crate) fn kinds(&self) -> impl Iterator<Item = Kind> {
        self.kinds.keys().copied()
    }

    /// Returns the work so far, in operations of the interpreter.
    pub(crate) fn operations(&self) -> u64 {
        self.interpreter.operations() + self.drawing.operations()
    }

    /// Draws an initial state. Its lack shows nothing.
    ///
    /// # Errors
    /// An `init` condition has a runtime error, or the budget is exhausted.
    pub(crate) fn draw_start(&self) -> Result<Option<State>, Halt> {
        for _ in 0..START_DRAWS {
            if let Some(state) = self.drawing.first_initial_state()? {
                return Ok(Some(state));
            }
        }
        Ok(None)
    }

    /// Draws an enabled step, if there is any. The `omitted` kinds come after the `preferred` ones. Both lists are reordered.
    pub(crate) fn draw(
        &mut self,
        state: &State,
        preferred: &mut [Kind],
        omitted: &mut [Kind],
    ) -> Result<Option<Step>, Stop> {
        let known = &self.known(state)?;
        for kinds in [&mut *preferred, &mut *omitted] {
            for position in 0..kinds.len() {
                // The list is shuffled only as far as it is needed.
                let drawn = position + self.random.below((kinds.len() - position) as u64) as usize;
                kinds.swap(position, drawn);
                if let Some(step) = self.try_kind(kinds[position], FIRST_TRIES, state, known)? {
                    return Ok(Some(step));
                }
            }
        }

        for kind in preferred.iter().chain(&*omitted) {
            if self.kinds[kind].all.len() > FIRST_TRIES
                && let Some(step) = self.try_kind(*kind, usize::MAX, state, known)?
            {
                return Ok(Some(step));
            }
        }

        // Random arguments may have missed the only ones that enable a step.
        self.interpreter.first_step(state, &|_| true)
    }

    /// Draws an enabled step of one kind. Its lack shows nothing.
    pub(crate) fn draw_of(&mut self, kind: Kind, state: &State) -> Result<Option<Step>, Stop> {
        let known = &self.known(state)?;
        self.try_kind(kind, usize::MAX, state, known)
    }

    /// Evaluates the guards of up to `tries` candidates of a kind, from a random one on.
    fn try_kind(
        &mut self,
        kind: Kind,
        mut tries: usize,
        state: &State,
        known: &Known,
    ) -> Result<Option<Step>, Stop> {
        let Some(Candidates { all, sources }) = self.kinds.get(&kind) else { return Ok(None) };
        let (before, after) = all.split_at(self.random.below(all.len() as u64) as usize);

        let mut step = None;
        let mut skipped = 0;
        for candidate in after.iter().chain(before) {
            if candidate.state.is_some_and(|slot| !sources.contains(&state[slot])) {
                skipped += 1;
                continue;
            }

            self.drawing.spend(TRY_OPERATIONS)?;
            step = self.drawing.step_of(candidate.origin, candidate.actor.as_slice(), state, known, None)?;
            tries -= 1;
            if step.is_some() || tries == 0 {
                break;
            }
        }
        self.drawing.spend(1 + skipped / SLOTS_PER_OPERATION)?;
        Ok(step)
    }

    /// Appends a step with the origin and the arguments of `old` to `trail`, if one is enabled and has no runtime error.
    /// Returns whether it has.
    pub(crate) fn repeat(&self, old: &Move, trail: &mut Trail) -> Result<bool, Stop> {
        let state = trail.last();
        let mut guide = state.clone();
        old.apply(&mut guide);

        let known = &self.known(state)?;
        let step = self.interpreter.step_of(old.origin, &old.arguments, state, known, Some(&guide))?;
        let Some(step) = step.filter(|step| step.target.is_ok()) else { return Ok(false) };
        trail.push(step);
        Ok(true)
    }

    /// Appends a drawn step without a runtime error to `trail`. If its ordered values leave little room for new ones between
    /// them, it spreads them out in the whole run.
    pub(crate) fn take(&self, step: Step, trail: &mut Trail) -> Result<(), Stop> {
        trail.push(step);

        let interpreter = &self.interpreter;
        let is_ordered = interpreter.instance.protocol.sorts.iter().any(|sort| sort.is_ordered);
        if is_ordered && is_crowded(&self.known(trail.last())?) {
            interpreter.spend(trail.len() * trail.last().len())?;
            *trail = Trail::of(&renumbered(interpreter, trail.expanded()));
        }
        Ok(())
    }

    /// Returns the opaque and ordered values of `state`. It also charges the work for a step from there.
    fn known(&self, state: &State) -> Result<Known, Stop> {
        let has_sorts = !self.interpreter.instance.protocol.sorts.is_empty();
        let slots = if has_sorts { state.len() } else { state.len() / SLOTS_PER_OPERATION };
        self.interpreter.spend(STEP_OPERATIONS + slots)?;
        Ok(self.interpreter.known(state))
    }
}

/// Returns one candidate for each component that may take an action, or a single one if no component takes it.
fn candidates_of(instance: &Instance<'_>, id: ActionId) -> Candidates {
    let protocol = instance.protocol;
    let action = &protocol.actions[id];
    let origin = Origin::Action(id);
    let Some(actor) = action.parameters.first().filter(|first| protocol.is_actor(&first.ty)) else {
        return Candidates { all: vec![Candidate { origin, actor: None, state: None }], sources: Vec::new() };
    };

    let mut candidates = Candidates::default();
    if let Some(arrow) = &action.arrow
        && let Some(states) = &protocol.states[arrow.owner]
    {
        candidates.sources = arrow.from.iter().map(|source| states.values[*source]).collect();
    }
    for value in instance.values(&actor.ty) {
        let mut state = None;
        if !candidates.sources.is_empty() {
            state = component(value).and_then(|actor| instance.state_slot(actor));
        }
        candidates.all.push(Candidate { origin, actor: Some(value), state });
    }
    candidates
}
