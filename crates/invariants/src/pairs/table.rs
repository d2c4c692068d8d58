//! The table of views, saturated over the excerpts of complete instances.
//!
//! Each excerpt becomes a [`Scene`], which lists the views that its members form and the moves of each member
//! in a step. Scenes are applied until the table stops growing. The result is the views that are missing from
//! the table. This module does not deal with trees.

use std::rc::Rc;

use itertools::Itertools;
use rustc_hash::{FxHashMap, FxHashSet};

use paramcheck_model::component::{PortId, StateId, TransitionId, TypeId};
use paramcheck_model::quantified_interaction::Quantifier;
use paramcheck_model::rule::Interaction;
use paramcheck_model::system::System;
use paramcheck_text::index::Idx;

use super::Meter;
use super::excerpt::{Bystander, Core, Excerpt, Sites, Tie};
use super::view::{Class, Relation, View};
use crate::firing::InteractionFiring;
use crate::outcome::Halt;

/// The cost of creating a window, a menu or a view.
const CREATION_COST: usize = 16;

/// The views that no reachable marking has; see [`super::exclusive`].
pub(super) fn exclusive(
    system: &System,
    gone: &[InteractionFiring],
    sites: &Sites<'_>,
    excerpts: &[Rc<Excerpt>],
    width: usize,
    meter: &mut Meter<'_>,
) -> Result<Vec<View>, Halt> {
    let mut table =
        Table { system, gone, width, ids: FxHashMap::default(), sheets: Vec::new(), clock: 1, meter };
    let mut scenes = Vec::new();
    for excerpt in excerpts {
        let Core { members, event, .. } = &excerpt.core;
        if !members.is_empty() && (event.is_some() || members.len() <= width) {
            scenes.push(table.scene(sites, excerpt)?);
        }
    }
    loop {
        let before = table.clock;
        for scene in &mut scenes {
            table.play(scene)?;
        }
        if table.clock == before {
            return table.lacking();
        }
    }
}

/// The views of one relation and one list of classes.
struct Sheet {
    /// For each tuple of states, whether it is in the table. The last state varies fastest.
    has: Vec<bool>,
    /// The clock when it last grew.
    grown: u64,
}

/// A component of a view. Its state is one digit of the position in a sheet.
struct Digit {
    /// The position of the component in the scene.
    at: usize,
    /// The number of its states.
    count: usize,
}

/// Components of a scene that form a view: its sheet, and their positions and numbers of states.
struct Window {
    sheet: usize,
    members: Vec<Digit>,
}

impl Window {
    fn entry(&self, states: &[StateId]) -> usize {
        self.members.iter().fold(0, |entry, &Digit { at, count }| entry * count + states[at].index())
    }
}

/// The possible moves of a component in a step, as source and target states.
type Menu = Vec<(StateId, StateId)>;

/// An excerpt, prepared for saturation. Its components are the members, followed by the bystanders.
struct Scene {
    members: usize,
    /// For each component, the views that it forms with earlier members.
    windows: Vec<Vec<Window>>,
    /// The menu of each component in each step.
    steps: Vec<Vec<Menu>>,
    /// The clock when it was last applied.
    played: u64,
}

struct Table<'a, 'm> {
    system: &'a System,
    /// The firings that never occur.
    gone: &'a [InteractionFiring],
    width: usize,
    ids: FxHashMap<(Relation, Vec<Class>), usize>,
    sheets: Vec<Sheet>,
    /// Incremented whenever a view is added.
    clock: u64,
    meter: &'a mut Meter<'m>,
}

impl Table<'_, '_> {
    /// Builds the scene of an excerpt. An excerpt without an event represents internal transitions and the
    /// initial states.
    fn scene(&mut self, sites: &Sites<'_>, excerpt: &Excerpt) -> Result<Scene, Halt> {
        let (system, Excerpt { core, bystanders }) = (self.system, excerpt);
        let members = core.members.len();
        let mut scene = Scene { members, windows: self.windows(core)?, steps: Vec::new(), played: 0 };
        for bystander in bystanders {
            scene.windows.push(self.windows_beside(core, bystander, scene.windows.len())?);
        }
        let cast = core.members.iter().map(|member| (member.class, member.regions));
        let cast =
            cast.chain(bystanders.iter().map(|bystander| (bystander.class, bystander.regions))).collect_vec();
        if let Some(event) = &core.event {
            let extras = (0..members).filter(|at| !event.named.contains(at)).collect_vec();
            for interaction in &sites[event.rule][event.site] {
                let is_meant = |firing: &&InteractionFiring| {
                    std::ptr::eq(&system.rules[firing.rule].interactions[firing.interaction], *interaction)
                };
                let gone = self.gone.iter().filter(is_meant).collect_vec();
                for picked in extras.iter().copied().permutations(interaction.picked().count()) {
                    self.meter.spend(CREATION_COST * cast.len())?;
                    // A scene with a full view of observers matters only for that view; smaller scenes cover
                    // all other views.
                    let onlookers = extras.iter().filter(|at| !picked.contains(at)).collect_vec();
                    let matters = |menus: &Vec<Menu>| {
                        onlookers.len() < self.width
                            || onlookers.iter().any(|at| menus[**at].iter().any(|(from, to)| from != to))
                    };
                    let mut steps = Vec::from_iter(
                        step(system, interaction, &cast, &event.named, &picked).filter(matters),
                    );
                    for firing in &gone {
                        self.meter.spend(CREATION_COST * steps.len())?;
                        let single = [&event.named[..], &picked].concat();
                        steps = steps
                            .into_iter()
                            .flat_map(|menus| without(system, firing, &cast, &single, menus))
                            .collect();
                    }
                    scene.steps.extend(steps);
                }
            }
        } else {
            for (at, member) in core.members.iter().enumerate() {
                let mut menus = cast.iter().map(|&(class, _)| staying(system, class)).collect_vec();
                menus[at] = moving(system, member.class, None);
                scene.steps.push(menus);
            }
            for states in
                core.members.iter().map(|member| initial(system, member.class)).multi_cartesian_product()
            {
                self.add(&scene, &states)?;
            }
        }
        scene.steps.retain(|menus| menus.iter().all(|menu| !menu.is_empty()));
        Ok(scene)
    }

    fn windows(&mut self, core: &Core) -> Result<Vec<Vec<Window>>, Halt> {
        let mut windows = core.members.iter().map(|_| Vec::new()).collect_vec();
        let mut clusters = Vec::new();
        for &(tie, ends) in &core.ties {
            match tie {
                Tie::Within(cluster) => clusters.push(cluster),
                Tie::Bound(rule, variables) => {
                    let seat =
                        |(at, variable): (usize, _)| (at, Class { rule, variable, ..core.members[at].class });
                    let seats = ends.into_iter().zip(variables).map(seat).collect_vec();
                    windows[ends[0].max(ends[1])].push(self.window(Relation::Bound, &seats)?);
                }
            }
        }
        clusters.dedup();
        let all = core.members.iter().map(|member| member.class).enumerate();
        for seats in (1..=self.width).flat_map(|size| all.clone().combinations(size)) {
            let own = &mut windows[seats[seats.len() - 1].0];
            own.push(self.window(Relation::Ordered, &seats)?);
            for &cluster in &clusters {
                let is_tied = |at| core.ties.binary_search(&(Tie::Within(cluster), [seats[0].0, at])).is_ok();
                if seats.len() > 1 && seats[1..].iter().all(|&(at, _)| is_tied(at)) {
                    own.push(self.window(Relation::Within(cluster), &seats)?);
                }
            }
        }
        Ok(windows)
    }

    /// The views of a bystander, the component `at` of its scene: alone, and with each member.
    fn windows_beside(&mut self, core: &Core, bystander: &Bystander, at: usize) -> Result<Vec<Window>, Halt> {
        let own = (at, bystander.class);
        let mut windows = vec![self.window(Relation::Ordered, &[own])?];
        for other in core.members.iter().map(|member| member.class).enumerate() {
            let seats = if other.0 < bystander.gap { [other, own] } else { [own, other] };
            windows.push(self.window(Relation::Ordered, &seats)?);
        }
        Ok(windows)
    }

    fn window(&mut self, relation: Relation, seats: &[(usize, Class)]) -> Result<Window, Halt> {
        self.meter.spend(CREATION_COST)?;
        let members = seats
            .iter()
            .map(|&(at, class)| Digit { at, count: self.system.types[class.component].states.len() });
        let members = members.collect_vec();
        let classes = seats.iter().map(|&(_, class)| class).collect();
        let sheet = *self.ids.entry((relation, classes)).or_insert(self.sheets.len());
        if sheet == self.sheets.len() {
            let size = members.iter().map(|digit| digit.count).fold(1, usize::saturating_mul);
            self.meter.spend(size.saturating_mul(CREATION_COST))?;
            self.sheets.push(Sheet { has: vec![false; size], grown: 0 });
        }
        Ok(Window { sheet, members })
    }

    /// Takes all steps of a scene, unless its sheets are unchanged.
    fn play(&mut self, scene: &mut Scene) -> Result<(), Halt> {
        self.meter.spend(scene.windows.len())?;
        if scene.windows.iter().flatten().all(|window| self.sheets[window.sheet].grown <= scene.played) {
            return Ok(());
        }
        scene.played = self.clock;
        scene.steps.iter().try_for_each(|menus| self.take(scene, menus))
    }

    /// Adds the results of a step from all tuples of states whose views are in the table, by backtracking.
    fn take(&mut self, scene: &Scene, menus: &[Menu]) -> Result<(), Halt> {
        let mut before = vec![StateId::new(0); menus.len()];
        let mut after = before.clone();
        let mut untried = vec![menus[0].iter()];
        while let Some(at) = untried.len().checked_sub(1) {
            let Some(&chosen) = untried[at].next() else {
                untried.pop();
                continue;
            };
            (before[at], after[at]) = chosen;
            if !self.has(&scene.windows[at], &before)? {
                continue;
            }
            if at + 1 < scene.members {
                untried.push(menus[at + 1].iter());
            } else if self.bystanders_fit(scene, menus, &mut before)? {
                self.add(scene, &after)?;
            }
        }
        Ok(())
    }

    fn bystanders_fit(
        &mut self,
        scene: &Scene,
        menus: &[Menu],
        states: &mut [StateId],
    ) -> Result<bool, Halt> {
        'bystanders: for (at, menu) in menus.iter().enumerate().skip(scene.members) {
            for &(from, _) in menu {
                states[at] = from;
                if self.has(&scene.windows[at], states)? {
                    continue 'bystanders;
                }
            }
            return Ok(false);
        }
        Ok(true)
    }

    fn has(&mut self, windows: &[Window], states: &[StateId]) -> Result<bool, Halt> {
        let lacking = windows.iter().position(|window| !self.sheets[window.sheet].has[window.entry(states)]);
        self.meter.spend(lacking.map_or(windows.len(), |at| at + 1))?;
        Ok(lacking.is_none())
    }

    /// Adds all views of the members in these states.
    fn add(&mut self, scene: &Scene, states: &[StateId]) -> Result<(), Halt> {
        for windows in &scene.windows[..scene.members] {
            self.meter.spend(windows.len())?;
            for window in windows {
                let sheet = &mut self.sheets[window.sheet];
                if !std::mem::replace(&mut sheet.has[window.entry(states)], true) {
                    self.clock += 1;
                    sheet.grown = self.clock;
                }
            }
        }
        Ok(())
    }

    fn lacking(&mut self) -> Result<Vec<View>, Halt> {
        let mut lacking = FxHashSet::default();
        for ((relation, classes), &sheet) in &self.ids {
            let has = &self.sheets[sheet].has;
            self.meter.spend(has.len() * CREATION_COST)?;
            let places = |&class: &Class| {
                self.system.types[class.component].states.indices().map(|state| (class, state)).collect_vec()
            };
            let all = classes.iter().map(places).multi_cartesian_product().zip(has);
            lacking.extend(
                all.filter(|(_, has)| !**has).map(|(places, _)| View { relation: *relation, places }),
            );
        }
        let follows = |view: &View| {
            let parts =
                view.places.iter().copied().powerset().cartesian_product([Relation::Ordered, view.relation]);
            let mut parts = parts.map(|(places, relation)| View { relation, places });
            view.relation != Relation::Bound && parts.any(|part| part != *view && lacking.contains(&part))
        };
        Ok(lacking.iter().filter(|view| !follows(view)).cloned().sorted().collect())
    }
}

/// Returns the menu of each component of `cast` (class and regions) in an interaction, or `None` if a picked
/// component is outside its region.
fn step(
    system: &System,
    interaction: &Interaction,
    cast: &[(Class, u64)],
    named: &[usize],
    picked: &[usize],
) -> Option<Vec<Menu>> {
    let terms =
        |wanted| interaction.quantified.iter().enumerate().filter(move |(_, term)| term.quantifier == wanted);
    let unnamed = |&(class, regions): &(Class, u64)| {
        let covering = terms(Quantifier::All).filter(|(bit, _)| regions >> bit & 1 == 1);
        let mut menus = covering.map(|(_, term)| moving(system, class, Some(term.port)));
        menus.find(|menu| !menu.is_empty()).unwrap_or_else(|| staying(system, class))
    };
    let mut menus = cast.iter().map(unnamed).collect_vec();
    for (&(port, _), &at) in interaction.participants.iter().zip(named) {
        menus[at] = moving(system, cast[at].0, Some(port));
    }
    for ((bit, term), &at) in terms(Quantifier::Some).zip(picked) {
        let (class, regions) = cast[at];
        menus[at] = (regions >> bit & 1 == 1).then(|| moving(system, class, Some(term.port)))?;
    }
    Some(menus)
}

/// Removes a firing from a step, and returns the remaining steps. `single` lists the named and the picked
/// participants.
fn without(
    system: &System,
    firing: &InteractionFiring,
    cast: &[(Class, u64)],
    single: &[usize],
    mut menus: Vec<Menu>,
) -> Vec<Vec<Menu>> {
    let done_by = |at: usize, (component, transition): (TypeId, TransitionId)| {
        let transition = &system.types[component].transitions[transition];
        (cast[at].0.component == component).then_some((transition.from, transition.to))
    };
    if let Some(choice) = firing.choice {
        for at in
            (0..cast.len()).filter(|at| !single.contains(at) && cast[*at].1 >> choice.quantified & 1 == 1)
        {
            menus[at]
                .retain(|local_move| Some(*local_move) != done_by(at, (choice.component, choice.transition)));
        }
        return vec![menus];
    }
    let moves = single.iter().zip(&firing.combination);
    let moves = moves.map(|(&at, &one)| done_by(at, one).filter(|local_move| menus[at].contains(local_move)));
    let Some(moves) = moves.collect::<Option<Vec<_>>>() else { return vec![menus] };
    // Split by the first participant that takes a different transition.
    let mut steps = Vec::new();
    for (&at, gone) in single.iter().zip(moves) {
        menus[at].retain(|local_move| *local_move != gone);
        steps.extend((!menus[at].is_empty()).then(|| menus.clone()));
        menus[at] = vec![gone];
    }
    steps
}

/// The transitions on a port, or the internal ones.
fn moving(system: &System, class: Class, port: Option<PortId>) -> Menu {
    let transitions = system.types[class.component].transitions.iter();
    transitions
        .filter(|transition| transition.port == port)
        .map(|transition| (transition.from, transition.to))
        .collect()
}

fn staying(system: &System, class: Class) -> Menu {
    system.types[class.component].states.indices().map(|state| (state, state)).collect()
}

fn initial(system: &System, class: Class) -> Vec<StateId> {
    let atom = system.rules[class.rule].instance_atoms().find(|atom| atom.variable == class.variable);
    atom.unwrap_or_else(|| unreachable!("a member is created by an instance atom")).initial.clone()
}
