//! Enumerates the choices of which steps of a junction fire infinitely often.
//!
//! The input is the combined facts of the parts. Each step in turn either fires or does not, which adds
//! facts. A choice is discarded as soon as its facts are contradictory. The output is the remaining choices,
//! projected to the junction's result.

use std::collections::{BTreeMap, BTreeSet};

use super::claims::Unions;
use super::cut::{Context, Junction};
use super::graph::{Edges, only, states_in};
use super::outline::{Motion, Outline, Slot, Tuple};
use super::query::{Bound, Query, hold};
use super::steps::{self, Step};
use crate::check::rejection::Rejection;
use crate::data::live::Precision;
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::live::Strength;

/// The lookahead for `possible` properties: the number of consecutive steps taken from the marking of a
/// limit.
const MAX_AHEAD: usize = 3;

/// The fixed cost of a choice, in comparisons. Its size is charged in addition.
const WORK_PER_CHOICE: usize = 32;

/// Places by slots; ascending.
type Places = Vec<(usize, TypeId, StateId)>;

/// An outline, and one representative of each effect on rankings among the steps that fire.
pub(super) type Choice = (Outline, BTreeSet<usize>);

/// A step, over the slots of the junction.
struct Placed {
    before: Places,
    after: Places,
    /// The slots that change state, each with its edge.
    edges: Vec<(usize, Edges)>,
    strength: Strength,
    priority: usize,
    /// Whether the step consumes or produces places that are never marked together.
    is_dead: bool,
    /// The first step with the same effect on all rankings, or `None` if this step changes no ranking.
    effect: Option<usize>,
}

impl Placed {
    /// The places of moving components that the step consumes and produces, or `None` if it cannot fire in
    /// the limit.
    fn firing(&self, outline: &Outline) -> Option<[Tuple; 2]> {
        if self.is_dead {
            None
        } else {
            Some([moving(outline, &self.before)?, moving(outline, &self.after)?])
        }
    }
}

/// Restricts `places` to the moving components. Returns `None` unless all types match and the other
/// components stay in the given places. In the limit, the tuple is marked exactly when all of `places` are.
fn moving(outline: &Outline, places: &Places) -> Option<Tuple> {
    let fits = |&(at, component, state): &(usize, TypeId, StateId)| {
        let slot = &outline.slots[at];
        slot.component == component && (slot.is_moving() || slot.motion == Motion::Stays(state))
    };
    let tuple =
        places.iter().filter(|place| outline.slots[place.0].is_moving()).map(|place| (place.0, place.2));
    places.iter().all(fits).then(|| tuple.collect())
}

/// The data shared by all choices at one junction.
pub(super) struct Chooser<'a> {
    query: &'a Query<'a>,
    steps: Vec<Placed>,
    /// The internal transitions of the participants, to look ahead.
    internal: Vec<Placed>,
    never: Vec<Places>,
    /// For each slot and possible type, the edges along which a context of the result may move the component.
    outside: Vec<BTreeMap<TypeId, Edges>>,
    /// The slots of the result, and whether each is closed.
    kept: Vec<(usize, bool)>,
    keeps_tuples: bool,
}

impl<'a> Chooser<'a> {
    /// `contexts` are those of the result.
    pub(super) fn new(
        query: &'a Query<'a>,
        junction: &Junction<'_>,
        steps: &[Step],
        unions: &Unions<'_>,
        contexts: &[Context],
    ) -> Result<Self, Rejection> {
        let (system, rule) = (query.system, &query.system.rules[junction.rule]);
        query.spend(query.never.len())?;
        let never = query.never.iter().filter(|excluded| {
            excluded.rule == junction.rule
                && excluded.places.iter().all(|place| junction.variables.contains(&place.0))
        });
        let types = junction.variables.iter().map(|variable| &rule.variables[*variable].types);
        let mut chooser = Chooser {
            query,
            steps: Vec::new(),
            internal: Vec::new(),
            never: never.map(|excluded| by_slots(junction, &excluded.places)).collect(),
            outside: types.map(|types| types.iter().map(|component| (*component, 0)).collect()).collect(),
            kept: junction
                .slots(&junction.result)
                .into_iter()
                .zip(contexts.iter().map(Context::is_closed))
                .collect(),
            keeps_tuples: query.precision == Precision::Tuples,
        };
        for ((slot, _), context) in chooser.kept.iter().zip(contexts) {
            for (component, edges) in &mut chooser.outside[*slot] {
                let open = system.types[*component]
                    .transitions
                    .iter()
                    .filter(|transition| context.may_fire(transition));
                *edges |= open.fold(0, |all, one| all | query.graphs[*component].edge(one.from, one.to));
            }
        }
        let mut first = BTreeMap::new();
        for (at, step) in steps.iter().enumerate() {
            let signs = unions.signs(at);
            let effect = signs.iter().any(|sign| *sign != 0).then(|| *first.entry(signs).or_insert(at));
            chooser.steps.push(Placed { effect, ..chooser.place(junction, step)? });
        }
        let named = junction
            .interactions()
            .iter()
            .flat_map(|interaction| &interaction.participants)
            .map(|participant| participant.1);
        for variable in named.collect::<BTreeSet<_>>() {
            for step in rule.variables[variable]
                .types
                .iter()
                .flat_map(|component_type| steps::internal(system, variable, *component_type))
            {
                chooser.internal.push(chooser.place(junction, &step)?);
            }
        }
        Ok(chooser)
    }

    fn place(&self, junction: &Junction<'_>, step: &Step) -> Result<Placed, Rejection> {
        let Query { graphs, fairness, preferred, .. } = self.query;
        self.query.spend(self.never.len() + preferred.len())?;
        let taken = step.before();
        let (before, after) = (by_slots(junction, &taken), by_slots(junction, &step.after()));
        let is_never = |places: &Places| {
            self.never.iter().any(|excluded| excluded.iter().all(|place| places.contains(place)))
        };
        let changes = step.0.iter().filter(|local_move| local_move.from != local_move.to);
        let position = preferred
            .iter()
            .position(|preference| preference.rule == junction.rule && preference.places == taken);
        Ok(Placed {
            edges: changes
                .map(|local_move| {
                    (
                        junction.slot(local_move.variable),
                        graphs[local_move.component].edge(local_move.from, local_move.to),
                    )
                })
                .collect(),
            strength: step.strength(fairness),
            priority: position.map_or(1, |position| position + 2),
            is_dead: is_never(&before) || is_never(&after),
            effect: None,
            before,
            after,
        })
    }

    /// Returns all choices, given the combined facts of the parts.
    pub(super) fn choices(&self, mut outline: Outline) -> Result<BTreeSet<Choice>, Rejection> {
        self.query.spend(WORK_PER_CHOICE + outline.size() + self.steps.len() + self.never.len())?;
        let outside = outline
            .slots
            .iter()
            .zip(&self.outside)
            .map(|(slot, by_type)| by_type.get(&slot.component).copied());
        // A borrowing predicate may have assumed a type that this rule never passes.
        let Some(mut edges) = outside.collect::<Option<Vec<Edges>>>() else { return Ok(BTreeSet::new()) };
        let Some(open) = self.open_steps(&mut outline) else { return Ok(BTreeSet::new()) };
        let Some(forced) = self.look_ahead(&mut outline)? else { return Ok(BTreeSet::new()) };
        // Per open step, last first: the edges that later steps or the context may still add.
        let mut to_come = Vec::new();
        for (at, _) in open.iter().rev() {
            to_come.push(edges.clone());
            for (slot, edge) in &self.steps[*at].edges {
                edges[*slot] |= edge;
            }
        }
        if !self.is_possible(&outline, 0..edges.len(), &edges) {
            return Ok(BTreeSet::new());
        }
        let mut choices = BTreeSet::from([(outline, BTreeSet::new())]);
        for ((at, firing), edges) in open.iter().zip(to_come.iter().rev()) {
            let step = &self.steps[*at];
            let is_possible =
                |outline: &Outline| self.is_possible(outline, firing[0].iter().map(|place| place.0), edges);
            for (mut outline, fired) in std::mem::take(&mut choices) {
                self.query.spend(WORK_PER_CHOICE + outline.size())?;
                hold(choices.len(), outline.size())?;
                let with = self.fire(outline.clone(), step, firing);
                if is_possible(&with) {
                    choices.insert((with, fired.iter().copied().chain(step.effect).collect()));
                }
                if !forced.contains(at) && self.omit(&mut outline, step, &firing[0]) && is_possible(&outline)
                {
                    choices.insert((outline, fired));
                }
            }
        }
        Ok(choices.into_iter().map(|(outline, fired)| (outline.restricted(&self.kept), fired)).collect())
    }

    /// Returns the steps that may fire, and adds the facts that hold for every choice. Returns `None` on a
    /// contradiction.
    fn open_steps(&self, outline: &mut Outline) -> Option<Vec<(usize, [Tuple; 2])>> {
        let mut open = Vec::new();
        for places in &self.never {
            if moving(outline, places).is_some_and(|tuple| !outline.owe(&tuple, self.keeps_tuples)) {
                return None;
            }
        }
        for (at, step) in self.steps.iter().enumerate() {
            let Some(before) = moving(outline, &step.before) else { continue };
            if let Some(firing) = step.firing(outline) {
                open.push((at, firing));
            } else if !self.omit(outline, step, &before) {
                return None;
            }
        }
        Some(open)
    }

    /// Records that the step fires infinitely often.
    fn fire(&self, mut outline: Outline, step: &Placed, [before, after]: &[Tuple; 2]) -> Outline {
        outline.see(before, self.keeps_tuples);
        outline.see(after, self.keeps_tuples);
        for (slot, edge) in &step.edges {
            outline.slots[*slot].touched |= edge;
        }
        let is_disabled = before
            .iter()
            .any(|(slot, state)| outline.slots[*slot].marked().is_some_and(|marked| marked != *state));
        outline.activity = outline.activity.max(2 * step.priority + usize::from(!is_disabled));
        outline
    }

    /// Records that the step, which is enabled whenever `before` is marked, fires only finitely often.
    /// Returns `false` if that violates fairness.
    fn omit(&self, outline: &mut Outline, step: &Placed, before: &Tuple) -> bool {
        match step.strength {
            Strength::Strong => outline.owe(before, self.keeps_tuples),
            Strength::Weak => !before.is_empty(),
            Strength::Progress | Strength::Unfair => true,
        }
    }

    /// Whether no owed tuple is seen, and each moving component in `slots` can complete a cycle given the
    /// edges `to_come`.
    fn is_possible(
        &self,
        outline: &Outline,
        mut slots: impl Iterator<Item = usize>,
        to_come: &[Edges],
    ) -> bool {
        let can_go_round = |at: usize| {
            let Slot { component, visited, avoided, touched, .. } = outline.slots[at];
            self.query.graphs[component].has_tour(touched | to_come[at], visited, avoided)
        };
        slots.all(|at| !outline.slots[at].is_moving() || can_go_round(at)) && !outline.has_clash()
    }

    /// For `possible` properties, every step that can fire after the marking fires infinitely often. Returns
    /// the steps found by lookahead, or `None` if one of them cannot fire in the limit.
    fn look_ahead(&self, outline: &mut Outline) -> Result<Option<BTreeSet<usize>>, Rejection> {
        let mut forced = BTreeSet::new();
        if !self.query.form.is_possibility() {
            return Ok(Some(forced));
        }
        let start: Vec<_> = outline.slots.iter().map(Slot::marked).collect();
        let mut newest = vec![start.clone()];
        for (at, slot) in outline.slots.iter().enumerate() {
            newest.extend(states_in(slot.ahead).map(|state| changed(&start, &[(at, slot.component, state)])));
        }
        let mut reached: BTreeSet<_> = newest.iter().cloned().collect();
        for _ in 0..MAX_AHEAD {
            for marking in std::mem::take(&mut newest) {
                self.query.spend(self.steps.len() + self.internal.len())?;
                hold(reached.len(), start.len())?;
                for (at, step) in self.steps.iter().chain(&self.internal).enumerate() {
                    if step.before.iter().any(|place| {
                        (outline.slots[place.0].component, marking[place.0]) != (place.1, Some(place.2))
                    }) {
                        continue;
                    }
                    if forced.insert(at) {
                        let Some([_, after]) = step.firing(outline) else { return Ok(None) };
                        outline.see(&after, self.keeps_tuples);
                    }
                    newest.extend(
                        Some(changed(&marking, &step.after))
                            .filter(|successor| reached.insert(successor.clone())),
                    );
                }
            }
        }
        for marking in reached {
            let mut differing =
                self.kept.iter().filter(|(at, is_closed)| !is_closed && marking[*at] != start[*at]);
            if let (Some(&(at, _)), None) = (differing.next(), differing.next()) {
                outline.slots[at].ahead |= marking[at].map_or(0, only);
            }
        }
        Ok(Some(forced))
    }
}

fn by_slots(junction: &Junction<'_>, places: &[Bound]) -> Places {
    places.iter().map(|&(variable, component, state)| (junction.slot(variable), component, state)).collect()
}

fn changed(marking: &[Option<StateId>], places: &[(usize, TypeId, StateId)]) -> Vec<Option<StateId>> {
    let mut marking = marking.to_vec();
    for &(slot, _, state) in places {
        marking[slot] = Some(state);
    }
    marking
}
