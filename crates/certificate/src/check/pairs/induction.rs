//! The induction on steps: no initial marking contains a listed view, and no step establishes one.
//!
//! For every excerpt of a whole instance, the check tries all moves of its components from states that
//! contain no listed view. The resulting states must contain none either. Components outside the excerpt are
//! ignored, which only adds steps.

use std::collections::BTreeSet;

use rustc_hash::FxHashMap;

use super::excerpt::{Excerpt, Finder, Link, Name, Standing, alike};
use super::view::{Class, MAX_WIDTH, Relation, View};
use crate::check::base::{Choice, Combination, Meter};
use crate::check::rejection::Rejection;
use paramcheck_model::component::{PortId, StateId};
use paramcheck_model::quantified_interaction::Quantifier;
use paramcheck_model::rule::Interaction;
use paramcheck_model::system::System;
use paramcheck_text::index::Idx;

/// The states of a view, padded with `None`.
type States = [Option<StateId>; MAX_WIDTH];

/// Listed views that differ in their states only, with their positions in the list.
type Group = FxHashMap<States, usize>;

/// Source and target.
type Move = (StateId, StateId);

fn filled(mut states: impl Iterator<Item = StateId>) -> States {
    std::array::from_fn(|_| states.next())
}

/// Checks that no reachable marking has one of `views`, if what is `gone` never fires.
pub(super) fn check(
    system: &System,
    gone: &[Combination],
    views: &[View],
    has_bystanders: bool,
    meter: &mut Meter<'_>,
) -> Result<(), Rejection> {
    let mut groups: FxHashMap<_, Group> = FxHashMap::default();
    for (index, View { relation, places }) in views.iter().enumerate() {
        let group = groups.entry((*relation, places.iter().map(|place| place.0).collect())).or_default();
        group.insert(filled(places.iter().map(|place| place.1)), index);
    }
    let finder = Finder::new(system, views, has_bystanders);
    for excerpt in &finder.all(meter)? {
        if excerpt.interaction.is_none() && excerpt.chosen > finder.width {
            continue;
        }
        let mut case = Case { system, groups: &groups, excerpt, tuples: Vec::new() };
        case.find_tuples(finder.width, meter)?;
        let Some((id, first)) = excerpt.interaction else {
            case.check_alone(meter)?;
            continue;
        };
        let rule = &system.rules[id];
        for (position, interaction) in rule.interactions.iter().enumerate() {
            let gone =
                gone.iter().filter(|removed| (removed.rule, removed.interaction.index()) == (id, position));
            if alike(interaction, &rule.interactions[first])
                && let Some(index) = case.made_by(interaction, &gone.collect::<Vec<_>>(), meter)?
            {
                let problem = format!(
                    "interaction {position} of {} can reach it, and no view excludes that step",
                    rule.label
                );
                return Err(Rejection::View { index, problem });
            }
        }
    }
    Ok(())
}

/// One excerpt of a whole instance. It has no parameters, so all its names are positions.
struct Case<'a> {
    system: &'a System,
    groups: &'a FxHashMap<(Relation, Vec<Class>), Group>,
    excerpt: &'a Excerpt,
    /// The tuples of components that are arranged as a group's views require, indexed by their last
    /// component.
    tuples: Vec<Vec<(Vec<usize>, &'a Group)>>,
}

impl Case<'_> {
    fn find_tuples(&mut self, width: usize, meter: &mut Meter<'_>) -> Result<(), Rejection> {
        let Excerpt { listed, links, .. } = self.excerpt;
        let class = |at: &usize| listed[*at].standing.class;
        self.tuples = vec![Vec::new(); listed.len()];
        let mut note = |relation, classes: Vec<Class>, tuple: &[usize]| {
            if let (Some(group), Some(last)) = (self.groups.get(&(relation, classes)), tuple.iter().max()) {
                self.tuples[*last].push((tuple.to_vec(), group));
            }
        };
        let mut clusters = BTreeSet::new();
        for link in links {
            if let (Link::Variables(rule, v, w), Name::Position(a), Name::Position(b)) = *link {
                note(Relation::Bound, vec![(rule, v, class(&a).2), (rule, w, class(&b).2)], &[a, b]);
            } else if let Link::Cluster(predicate) = link.0 {
                clusters.insert(predicate);
            }
        }
        let mut open: Vec<Vec<usize>> = vec![Vec::new()];
        while let Some(tuple) = open.pop() {
            meter.tick()?;
            note(Relation::Ordered, tuple.iter().map(class).collect(), &tuple);
            for predicate in &clusters {
                let link = |two: &[usize]| {
                    (Link::Cluster(*predicate), Name::Position(two[0]), Name::Position(two[1]))
                };
                if tuple.windows(2).all(|two| links.contains(&link(two))) {
                    note(Relation::Within(*predicate), tuple.iter().map(class).collect(), &tuple);
                }
            }
            if tuple.len() < width {
                let later = tuple.last().map_or(0, |last| last + 1)..listed.len();
                open.extend(later.map(|next| [&tuple[..], &[next]].concat()));
            }
        }
        Ok(())
    }

    /// Checks the initial states and the internal transitions.
    fn check_alone(&self, meter: &mut Meter<'_>) -> Result<(), Rejection> {
        let listed = &self.excerpt.listed;
        let starts = |(at, state): (&usize, &StateId)| {
            let (rule, variable, _) = listed[*at].standing.class;
            self.system.rules[rule]
                .instance_atoms()
                .any(|atom| atom.variable == variable && atom.initial.contains(state))
        };
        let reject = |index, problem: &str| Err(Rejection::View { index, problem: problem.to_owned() });
        for (tuple, group) in self.tuples.iter().flatten() {
            let initial =
                group.iter().filter(|(states, _)| tuple.iter().zip(states.iter().flatten()).all(starts));
            if let Some(index) = initial.map(|(_, index)| *index).min() {
                return reject(index, "it can occur in an initial state");
            }
        }
        for (at, mover) in listed.iter().enumerate() {
            let mut moves: Vec<_> =
                listed.iter().map(|listed| self.unnamed(&listed.standing, None)).collect();
            let internal = self.system.types[mover.standing.class.2].internal_transitions();
            moves[at] = internal.map(|(_, transition)| (transition.from, transition.to)).collect();
            if let Some(index) = self.made(&moves, None, |_| false, meter)? {
                return reject(index, "an internal transition can reach it, and no view excludes that step");
            }
        }
        Ok(())
    }

    /// Finds a view that the interaction establishes, for some choice of picked components.
    fn made_by(
        &self,
        interaction: &Interaction,
        gone: &[&Combination],
        meter: &mut Meter<'_>,
    ) -> Result<Option<usize>, Rejection> {
        let Excerpt { listed, named, .. } = self.excerpt;
        // For each choice: the named components, then the picked ones.
        let mut assignments: Vec<Vec<Name>> = vec![named.to_vec()];
        let mut ports: Vec<PortId> = interaction.participants.iter().map(|(port, _)| *port).collect();
        let terms = interaction.quantified.iter().enumerate();
        for (term, some) in terms.filter(|(_, term)| term.quantifier == Quantifier::Some) {
            ports.push(some.port);
            for participants in std::mem::take(&mut assignments) {
                meter.tick()?;
                for (at, one) in listed.iter().enumerate() {
                    if !participants.contains(&Name::Position(at)) && one.standing.regions.contains(&term) {
                        assignments.push([&participants[..], &[Name::Position(at)]].concat());
                    }
                }
            }
        }
        for participants in assignments {
            let role = |at| participants.iter().position(|candidate| *candidate == Name::Position(at));
            let moves = listed.iter().enumerate().map(|(at, one)| match role(at) {
                Some(role) => self.on_port(&one.standing, ports[role]),
                None => self.unnamed(&one.standing, Some(interaction)),
            });
            let is_gone = |step: &[Move]| gone.iter().any(|removed| self.is_of(removed, &participants, step));
            if let Some(index) = self.made(&moves.collect::<Vec<_>>(), Some(interaction), is_gone, meter)? {
                return Ok(Some(index));
            }
        }
        Ok(None)
    }

    /// Whether `step`, with these named and picked components, is an instance of `dropped`.
    fn is_of(&self, dropped: &Combination, participants: &[Name], step: &[Move]) -> bool {
        let listed = &self.excerpt.listed;
        let does = |at: usize| (listed[at].standing.class.2, step[at].0, step[at].1);
        match dropped.choice {
            None => participants
                .iter()
                .zip(&dropped.moves)
                .all(|(name, one)| matches!(*name, Name::Position(at) if does(at) == *one)),
            Some(Choice { quantified: term, transition: one }) => (0..listed.len()).any(|at| {
                !participants.contains(&Name::Position(at))
                    && listed[at].standing.regions.contains(&term)
                    && does(at) == one
            }),
        }
    }

    fn on_port(&self, one: &Standing, port: PortId) -> Vec<Move> {
        self.system.types[one.class.2].transitions_on(port).map(|(_, it)| (it.from, it.to)).collect()
    }

    /// The moves of a component that is neither named nor picked: the moves that an `all` requires, or else
    /// staying in its state.
    fn unnamed(&self, one: &Standing, interaction: Option<&Interaction>) -> Vec<Move> {
        let terms = one.regions.iter().filter_map(|term| interaction?.quantified.get(*term));
        let universal = terms.filter(|term| term.quantifier == Quantifier::All);
        let mut moves: Vec<Move> = universal.flat_map(|term| self.on_port(one, term.port)).collect();
        if moves.is_empty() {
            moves.extend(self.system.types[one.class.2].states.indices().map(|state| (state, state)));
        }
        moves
    }

    /// Finds a view that holds after each component takes one of its `moves`, although no view held before.
    fn made(
        &self,
        moves: &[Vec<Move>],
        interaction: Option<&Interaction>,
        is_gone: impl Fn(&[Move]) -> bool,
        meter: &mut Meter<'_>,
    ) -> Result<Option<usize>, Rejection> {
        if moves.iter().any(Vec::is_empty) {
            return Ok(None);
        }
        let mut step: Vec<Move> = Vec::new();
        let mut open: Vec<(usize, Move)> =
            moves.iter().take(1).flatten().map(|local_move| (0, *local_move)).collect();
        while let Some((last, one)) = open.pop() {
            meter.tick()?;
            step.truncate(last);
            step.push(one);
            if self.view_up_to(last, |at| step[at].0).is_some() {
                continue;
            }
            if let Some(next) = moves.get(last + 1) {
                open.extend(next.iter().map(|local_move| (last + 1, *local_move)));
            } else if let Some(index) = (0..=last).find_map(|last| self.view_up_to(last, |at| step[at].1))
                && !is_gone(&step)
                && self
                    .excerpt
                    .bystanders
                    .iter()
                    .all(|(left, one)| self.can_stand_by(*left, one, &step, interaction))
            {
                return Ok(Some(index));
            }
        }
        Ok(None)
    }

    /// A listed view of the component `last` and some before it.
    fn view_up_to(&self, last: usize, state: impl Fn(usize) -> StateId) -> Option<usize> {
        let mut tuples = self.tuples[last].iter();
        tuples.find_map(|(tuple, group)| group.get(&filled(tuple.iter().map(|at| state(*at)))).copied())
    }

    /// Whether a bystander has a move whose source is no listed view, alone or with one source of `step`.
    fn can_stand_by(
        &self,
        left: usize,
        one: &Standing,
        step: &[Move],
        interaction: Option<&Interaction>,
    ) -> bool {
        let is_listed = |places: &[(Class, StateId)]| {
            let group = self.groups.get(&(Relation::Ordered, places.iter().map(|place| place.0).collect()));
            group.is_some_and(|group| group.contains_key(&filled(places.iter().map(|place| place.1))))
        };
        self.unnamed(one, interaction).into_iter().any(|(source, _)| {
            let own = (one.class, source);
            let others =
                self.excerpt.listed.iter().zip(step).map(|(other, step)| (other.standing.class, step.0));
            let mut pairs =
                others.enumerate().map(|(at, other)| if at < left { [other, own] } else { [own, other] });
            !is_listed(&[own]) && !pairs.any(|pair| is_listed(&pair))
        })
    }
}
