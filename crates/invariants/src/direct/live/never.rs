//! Mutually exclusive places: those of one component, of two participants of an interaction, or the preset of
//! a transition.
//!
//! These lemmas are the only way to refute a limit such as "this philosopher eats forever, and the fork is
//! free infinitely often". All combinations that exploration does not reach are checked as one error
//! condition. The combinations in a potential counterexample are removed, and the rest are checked again
//! (Flanagan and Leino, *Houdini*, 2001).

use std::collections::BTreeSet;

use itertools::Itertools;
use rustc_hash::FxHashSet;

use paramcheck_certificate::data::Certificate;
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::error::ErrorFormula;
use paramcheck_model::rule::{Pattern, PatternGroupId, Rule, VariableId};
use paramcheck_model::system::System;
use paramcheck_nets::instance::marking::{self, Marking};
use paramcheck_nets::instance::net::Net;
use paramcheck_nets::system::search::reachable;
use paramcheck_text::index::Idx;

use super::query::{Limit, Query, Together};
use super::safety::{Safety, with_patterns};
use crate::firing::firings;
use crate::outcome::Halt;
use crate::strategy::InvariantChoice;

/// The maximum number of safety queries.
const MAX_ROUNDS: usize = 40;
/// The maximum number of markings explored per instance.
const MAX_MARKINGS: usize = 500;
/// The maximum number of conjectured combinations of places.
const MAX_SUSPECTS: usize = 20_000;

impl Query<'_> {
    /// Returns the combinations of places that these invariants prove mutually exclusive, with the proof, or
    /// `None` if there are none.
    pub(super) fn never_together(
        &self,
        invariants: &InvariantChoice,
        joins: u64,
    ) -> Result<Option<(Vec<Together>, Certificate)>, Halt> {
        let (system, group) = (self.engine.system, PatternGroupId::new(0));
        let mut suspects = self.suspects()?;
        // `probe` has one pattern per list of variables, which identifies the components bound to them.
        let scopes = suspects
            .iter()
            .map(|suspect| (suspect.rule, suspect.places.iter().map(|place| place.0).collect_vec()));
        let scopes = scopes.unique().collect_vec();
        let patterns = scopes.iter().enumerate().map(|(at, (rule, variables))| {
            let conditions =
                variables.iter().map(|&variable| (variable, places(system, &system.rules[*rule], variable)));
            (*rule, Pattern { group: PatternGroupId::new(at), conditions: conditions.collect() })
        });
        let probe = with_patterns(system, &vec![""; scopes.len()], patterns);
        let mut explored = FxHashSet::default();
        for _ in 0..MAX_ROUNDS {
            let never = minimal(&suspects);
            if never.is_empty() {
                break;
            }
            let instrumented =
                with_patterns(system, &["never"], never.iter().map(|excluded| excluded.pattern(group)));
            let (tree, potential_counterexample) = match self.check_formula(
                &instrumented,
                "never",
                ErrorFormula::Pattern(group),
                invariants,
                joins,
            )? {
                Safety::Proved(proof) => return Ok(Some((never, *proof))),
                Safety::PotentialCounterexample(tree, marking) => (tree, marking),
            };
            let net = self.unfold(&probe, &tree)?;
            let reached = if explored.insert(tree) { self.some_markings(&net)? } else { Vec::new() };
            let markings =
                reached.into_iter().chain(marking::from_tree(&net, &potential_counterexample)).collect_vec();
            for occurrence in net.patterns() {
                self.budget.check()?;
                let (rule, variables) = &scopes[occurrence.group.index()];
                for marking in &markings {
                    let bound = variables.iter().zip(&occurrence.conditions);
                    let places =
                        bound.map(|(&it, &(id, _))| (it, net.components()[id].component_type, marking[id]));
                    suspects.remove(&Together { rule: *rule, places: places.collect() });
                }
            }
        }
        Ok(None)
    }

    /// Returns the reachable markings closest to the initial one.
    fn some_markings(&self, net: &Net) -> Result<Vec<Marking>, Halt> {
        let mut markings = Vec::new();
        reachable(net, MAX_MARKINGS, self.budget, |marking| markings.push(marking.clone()));
        self.budget.check()?;
        Ok(markings)
    }

    fn suspects(&self) -> Result<BTreeSet<Together>, Halt> {
        let (system, mut suspects) = (self.engine.system, BTreeSet::new());
        for (id, rule) in self.rules() {
            let parties = rule
                .interactions
                .iter()
                .map(|interaction| interaction.participants.iter().map(|participant| participant.1).sorted());
            let tied = parties.flat_map(|party| party.clone().combinations(1).chain(party.combinations(2)));
            let scopes = rule.instance_atoms().map(|atom| vec![atom.variable]).chain(tied).unique();
            let bound = |variable| {
                places(system, rule, variable)
                    .into_iter()
                    .map(move |(component, state)| (variable, component, state))
            };
            let few = scopes.flat_map(|scope| scope.into_iter().map(bound).multi_cartesian_product());
            let taken = rule.interactions.indices().flat_map(|interaction| firings(system, id, interaction));
            for together in few
                .map(|places| Together { rule: id, places })
                .chain(taken.map(|firing| Together::before(system, &firing)))
            {
                if suspects.insert(together) && suspects.len() > MAX_SUSPECTS {
                    return Err(Halt::Effort);
                }
            }
        }
        Ok(suspects)
    }

    /// Returns the presets of the transitions of a limit that were never seen enabled within the states that
    /// it visits. A marking that enables one of them is the most likely to be refuted.
    pub(super) fn unlikely(&self, limit: &Limit) -> Result<Vec<Together>, Halt> {
        let system = self.engine.system;
        let net = self.unfold(system, &limit.tree)?;
        let visited = limit.visited(&net);
        // Lookahead can also refute reachable markings.
        let mut markings =
            if self.live.form.is_possibility() { Vec::new() } else { self.some_markings(&net)? };
        markings
            .retain(|marking| marking.iter().zip(&visited).all(|(state, visited)| visited.contains(state)));
        markings.push(limit.marking.clone());
        let unseen =
            limit.recurring.iter().filter(|&&id| !markings.iter().any(|marking| net.is_enabled(id, marking)));
        let before = unseen.map(|&id| &net.transitions()[id]).map(|transition| {
            let rule = &system.rules[transition.rule];
            let places = transition.moves.iter().enumerate().filter_map(|(at, one)| {
                let component = &net.components()[one.component];
                let variable = match transition.interaction {
                    Some(interaction) => rule.interactions[interaction].participants[at].1,
                    None => rule.instance_atoms().nth(component.atom)?.variable,
                };
                Some((variable, component.component_type, one.from))
            });
            Together { rule: transition.rule, places: places.sorted().collect() }
        });
        Ok(before.collect())
    }
}

/// Returns the possible places of the component bound to a variable.
fn places(system: &System, rule: &Rule, variable: VariableId) -> Vec<(TypeId, StateId)> {
    let types = rule.variables[variable].types.iter();
    types
        .flat_map(|&component| system.types[component].states.indices().map(move |state| (component, state)))
        .collect()
}

/// Returns the combinations that do not follow from a shorter one.
fn minimal(all: &BTreeSet<Together>) -> Vec<Together> {
    let follows = |together: &Together| {
        let mut parts = (1..together.places.len().min(3))
            .flat_map(|size| together.places.iter().copied().combinations(size));
        parts.any(|places| all.contains(&Together { rule: together.rule, places }))
    };
    all.iter().filter(|together| !follows(together)).cloned().collect()
}
