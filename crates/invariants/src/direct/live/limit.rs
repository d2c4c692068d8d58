//! Reconstructs the limit of a failing configuration in its instance, and evaluates it on reachable markings.

use std::rc::Rc;

use itertools::Itertools;
use paramcheck_certificate::data::live::Moment;
use paramcheck_model::component::StateId;
use paramcheck_model::live::Strength;
use paramcheck_model::quantified_interaction::Quantifier;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::net::{ComponentId, Marking, Net};
use paramcheck_text::index::IndexVec;

use super::conditions::{Party, Role, Step};
use super::fixpoint::Fixpoint;
use super::junction::Table;
use super::local::{Set, complement};
use super::query::{Closed, Kind, MAX_INSTANCE, Query};
use crate::direct::derivation::{Derivation, component};
use crate::direct::fixpoint::Origin;
use crate::outcome::Halt;

/// The eventual behavior of a potential counterexample. Indices refer to the net of `tree`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Limit {
    /// The instance.
    pub tree: RewritingTree,
    /// A recurring marking, or the last marking of a finite run.
    pub marking: Marking,
    /// For each component, the nonempty ascending list of states that it visits infinitely often.
    pub visited: IndexVec<ComponentId, Vec<StateId>>,
    /// The names of the steps that fire infinitely often; empty if the run is finite.
    pub recurring: Vec<String>,
    /// The starving component, if the property is about individual components.
    pub waiting: Option<ComponentId>,
}

/// A junction in an instance, with the steps that fire there.
struct Site {
    node: usize,
    /// The component of each slot.
    components: Vec<ComponentId>,
    table: Rc<Table>,
    fired: Vec<u32>,
}

/// The place of each component.
pub(super) type Placing = IndexVec<ComponentId, usize>;

/// A limit that a fixpoint did not refute.
pub(super) struct Failure<'q> {
    query: &'q Query<'q>,
    pub(super) derivation: Derivation,
    pub(super) net: Net,
    pub(super) visited: IndexVec<ComponentId, Set>,
    pub(super) witness: Placing,
    waiting: Option<ComponentId>,
    sites: Vec<Site>,
}

impl<'q> Failure<'q> {
    pub(super) fn new(query: &'q Query<'q>, fixpoint: &Fixpoint<'_, '_>, root: u32) -> Result<Self, Halt> {
        if fixpoint.get(root).size as usize > MAX_INSTANCE {
            return Err(Halt::Effort);
        }
        let engine = fixpoint.frame.engine;
        let derivation =
            Derivation::new(engine, |_, id| fixpoint.get(id).origin, root, query.problem.budget)?;
        let net = query.unfold(query.system, &derivation.tree)?;
        let (mut profiles, mut sites, mut waiting) = (Vec::new(), Vec::new(), None);
        for (id, node, bound) in derivation.bindings() {
            let configuration = fixpoint.get(id);
            let components = bound.into_iter().map(|own| component(&net, own)).unique().collect_vec();
            if configuration.outline.flags.waits && matches!(configuration.origin, Origin::Instance { .. }) {
                waiting = waiting.or(Some(components[0]));
            }
            let decision = &configuration.decision.0[configuration.decision.1];
            profiles.extend(
                decision.forgotten.iter().map(|(slot, all, chosen)| (components[*slot], &all[*chosen])),
            );
            sites.push(Site {
                node,
                components,
                table: Rc::clone(&decision.table),
                fired: decision.fired.to_vec(),
            });
        }
        profiles.sort_by_key(|(id, _)| *id);
        let (visited, witness) = (
            profiles.iter().map(|(_, own)| own.visited.clone()).collect(),
            profiles.iter().map(|(_, own)| own.witness).collect(),
        );
        Ok(Failure { query, derivation, net, visited, witness, waiting, sites })
    }

    pub(super) fn limit(&self) -> Limit {
        let state = |place: usize| self.query.universe.states[place].1;
        Limit {
            tree: self.derivation.tree.clone(),
            marking: self.witness.iter().copied().map(state).collect(),
            visited: self.visited.iter().map(|own| own.ones().map(state).collect()).collect(),
            recurring: self.steps().map(|(site, step)| self.name(site, step)).unique().collect(),
            waiting: self.waiting,
        }
    }

    fn name(&self, site: &Site, step: &Step) -> String {
        let party = |party: &Party| {
            let (component, id) = self.query.universe.transition(party.moves.minimum()?);
            let (own, system) = (&self.query.system.types[component], self.query.system);
            let (port, [from, to]) =
                (own.transitions[id].port, [own.transitions[id].from, own.transitions[id].to]);
            Some(match (&party.role, port.map(|port| &system.ports[port])) {
                (Role::Named(slot), port) => {
                    let name = &self.net.components()[site.components[*slot]].name;
                    let internal = || format!("{name}: {} -> {}", own.states[from].name, own.states[to].name);
                    port.map_or_else(internal, |port| format!("{port}({name})"))
                }
                (Role::Quantified(Quantifier::All, _), port) => format!("all {}", port?),
                (Role::Quantified(Quantifier::Some, _), port) => format!("some {}", port?),
            })
        };
        step.parties.iter().filter_map(party).join(" ")
    }

    /// Returns the steps that fire infinitely often.
    fn steps(&self) -> impl Iterator<Item = (&Site, &Step)> {
        self.sites.iter().flat_map(|site| {
            let all = (0..).zip(site.table.choices.iter().flat_map(|choice| &choice.steps));
            all.filter(|(position, _)| site.fired.contains(position)).map(move |(_, (step, _))| (site, step))
        })
    }

    /// Returns the members of each idle action of this strength.
    fn idle(&self, strength: Strength) -> impl Iterator<Item = (&Site, &[Step])> {
        self.sites.iter().flat_map(move |site| {
            let mut next = 0;
            site.table.choices.iter().filter_map(move |choice| {
                let own = next..next + choice.steps.len() as u32;
                next = own.end;
                let is_idle = !own.is_empty() && !site.fired.iter().any(|position| own.contains(position));
                (is_idle && choice.strength == strength).then_some((site, &choice.members[..]))
            })
        })
    }

    /// Whether the participants of a step can be at its sources (0) or at its targets (1) in a marking.
    fn is_at(&self, site: &Site, step: &Step, end: usize, marking: &Placing) -> bool {
        let universe = &self.query.universe;
        let is_there = |party: &Party, id: ComponentId| {
            party.moves.ones().any(|own| universe.ends[own][end] == marking[id])
        };
        let (named, terms): (Vec<_>, Vec<_>) =
            step.parties.iter().partition(|party| matches!(party.role, Role::Named(_)));
        let covered = || {
            self.net.quantified_at(site.node, step.interaction).map(|own| own.quantified.iter().zip(&terms))
        };
        let is_picked = |id| {
            terms
                .iter()
                .any(|own| matches!(own.role, Role::Quantified(Quantifier::Some, _)) && is_there(own, id))
        };
        named
            .iter()
            .all(|party| matches!(party.role, Role::Named(slot) if is_there(party, site.components[slot])))
            && (terms.is_empty()
                || covered().is_some_and(|mut all| {
                    all.all(|(covered, party)| match covered.quantifier {
                        Quantifier::All => covered
                            .members
                            .iter()
                            .all(|own| is_there(party, own.component) || is_picked(own.component)),
                        Quantifier::Some => covered.members.iter().any(|own| is_there(party, own.component)),
                    })
                }))
    }

    /// Returns the greatest trap or siphon of the steps that is within `set`, if the limit visits it.
    fn greatest(&self, mut set: Closed) -> Option<Closed> {
        while let Some(opening) =
            self.steps().map(|(_, step)| step.opening(&self.query.universe, &set)).find(|own| !own.is_clear())
        {
            set.places.difference_with(&opening);
        }
        self.visited.iter().any(|own| !own.is_disjoint(&set.places)).then_some(set)
    }

    /// Returns a trap or siphon of the steps that the limit visits, but that `marking` leaves empty.
    fn unmarked(&self, marking: &Placing) -> Option<Closed> {
        let places = complement(&self.query.universe.places(marking.iter().copied()));
        [true, false]
            .into_iter()
            .find_map(|is_trap| self.greatest(Closed { is_trap, places: places.clone() }))
    }

    /// Returns a minimal trap or siphon that refutes the witness.
    pub(super) fn closed_set(&self) -> Option<Closed> {
        let mut set = self.unmarked(&self.witness)?;
        for place in set.places.clone().ones() {
            let mut smaller = set.clone();
            smaller.places.remove(place);
            set = self.greatest(smaller).unwrap_or(set);
        }
        Some(set)
    }

    /// Returns the kinds of witness that the limit has, but of which none of the `reachable` markings can recur in it.
    pub(super) fn impossible_kinds(&self, reachable: &[Placing]) -> Vec<Kind> {
        let enables = |site, members: &[Step], marking| {
            members.iter().any(|member| self.is_at(site, member, 0, marking))
        };
        let inside = reachable
            .iter()
            .filter(|marking| marking.iter().zip(&self.visited).all(|(place, all)| all.contains(*place)));
        let late = inside.filter(|marking| {
            !self.idle(Strength::Strong).any(|(site, members)| enables(site, members, marking))
        });
        // Looking ahead can refute markings that pass these tests.
        let late = late
            .filter(|marking| !self.query.problem.violation.is_exhaustive && self.unmarked(marking).is_none())
            .collect_vec();
        let at_steps = [(Moment::Before, 0), (Moment::After, 1)].into_iter().flat_map(|(moment, end)| {
            let late = &late;
            let is_missing = move |(site, step): &(&Site, &Step)| {
                !late
                    .iter()
                    .copied()
                    .chain([&self.witness])
                    .any(|marking| self.is_at(site, step, end, marking))
            };
            self.steps().filter(is_missing).map(move |(_, step)| step.kind(moment))
        });
        let weak = self.idle(Strength::Weak).filter(|(_, members)| {
            members.iter().flat_map(|own| &own.parties).all(|own| own.parameter.is_none())
        });
        let enabled = weak.filter(|(site, members)| {
            late.iter().copied().chain([&self.witness]).all(|marking| enables(site, members, marking))
        });
        enabled.map(|(_, members)| members[0].kind(Moment::Disabled)).chain(at_steps).unique().collect()
    }
}
