//! Unfolds the triples of an instance into a safe Petri net, with a unit for each slot and a place for each value.
//!
//! A step has one transition for each of its [cases](super::cases). If these are too many, the instance is explored,
//! and only the cases that occur are kept. Both nets have the same reachability graph.
//!
//! A slot with several initial values starts in an extra place, from which a transition chooses one. Other steps may
//! precede that choice, but they commute with it. So the reachable markings without such a place are exactly the
//! reachable states, and no other marking is dead.

use std::collections::BTreeSet;

use indexmap::IndexSet;
use itertools::Itertools;
use paramcheck_emulation::evolution::{Evolution, State};
use paramcheck_emulation::expression::terms::TRUE;
use paramcheck_emulation::expression::{Expression, VariableId};
use paramcheck_emulation::table::plural;
use paramcheck_emulation::triple::TripleId;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, SlotId};
use paramcheck_rewriting_protocol::model::NONE;
use paramcheck_rewriting_protocol::semantics::UNIT;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;
use rustc_hash::FxBuildHasher;

use super::Triples;
use super::cases::{Case, Change, Domains, Splitter, conjuncts, restricted, variables};
use crate::export::emit::MAX_EXPANDED;
use crate::export::emit::petri::{Move, PetriNet, Place, Transition, Unit};
use crate::ground::{all, slot_variable};

/// The maximum number of values, and of steps, that the exploration stores.
const MAX_EXPLORED: usize = 1 << 24;

/// The label of the place of a slot whose initial value is yet to be chosen.
const UNCHOSEN: &str = "?";

impl Triples {
    /// Builds the Petri net of `instance`, or returns `None` if it has no initial state. The header starts with
    /// `heading`, and `origins` has a comment for each triple. `max_states` limits the exploration, if one is needed.
    ///
    /// # Errors
    /// The net is too large, or the budget is exhausted.
    pub fn petri_net(
        &self,
        instance: &Instance<'_>,
        heading: String,
        origins: &IndexVec<TripleId, String>,
        max_states: Option<usize>,
        budget: &Budget,
    ) -> Result<Option<PetriNet>, NotBuilt> {
        assert!(self.numerals.is_none(), "the variables are the slots");
        let name = instance.protocol.architecture.name().to_owned();
        let net =
            PetriNet { name, heading, place_noun: "values", units: Vec::new(), transitions: Vec::new() };
        let mut unfolder = Unfolder {
            triples: self,
            instance,
            origins,
            budget,
            domains: IndexVec::new(),
            units: IndexVec::new(),
            net,
        };
        unfolder.add_units()?;
        if !unfolder.add_initial_values()? {
            return Ok(None);
        }

        let steps = match unfolder.steps(None) {
            Err(NotBuilt::TooLarge(_)) => {
                unfolder.net.heading += "omitted:   the transitions that no reachable marking enables\n";
                unfolder.steps(Some(&unfolder.explore(max_states)?))?
            }
            steps => steps?,
        };

        let mut net = unfolder.net;
        net.transitions.extend(steps);
        let places = plural(net.units.iter().map(|unit| unit.places.len()).sum(), "place");
        net.heading += &format!("net:       {places}, {}\n", plural(net.transitions.len(), "transition"));
        Ok(Some(net))
    }
}

/// The state of the unfolding.
struct Unfolder<'a> {
    triples: &'a Triples,
    instance: &'a Instance<'a>,
    origins: &'a IndexVec<TripleId, String>,
    budget: &'a Budget,
    /// The value of each place of each slot.
    domains: Domains,
    /// The unit of each slot. The slots for 0 and for the neighbors of numbers have none, since nothing reads them.
    units: IndexVec<VariableId, Option<usize>>,
    net: PetriNet,
}

/// Slots whose initial values depend on each other, with the conditions on these values.
struct Group {
    members: BTreeSet<VariableId>,
    conditions: Vec<Expression>,
}

/// The reachable states of an instance.
struct Explored {
    states: IndexSet<State, FxBuildHasher>,
    /// For each triple, the positions of the states that enable it.
    enabling: IndexVec<TripleId, Vec<usize>>,
}

impl Unfolder<'_> {
    fn add_units(&mut self) -> Result<(), NotBuilt> {
        let instance = self.instance;
        let mut count = 0;
        for (id, slot) in instance.slots.enumerate() {
            if instance.protocol.is_arithmetic(slot.variable) {
                self.domains.push(Vec::new());
                self.units.push(None);
                continue;
            }

            let ty = instance.slot_type(id);
            let mut values = instance.values(ty).take(MAX_EXPANDED + 1).collect_vec();
            if let Some(sort) = ty.sort() {
                values.extend(self.triples.sorts[sort].normal_values(id));
            }
            count += values.len();
            if count > MAX_EXPANDED {
                return Err(NotBuilt::TooLarge("places for a Petri net"));
            }

            let mut places = Vec::new();
            for &value in &values {
                let scale = if ty.sort().is_some() && value != NONE { UNIT } else { 1 };
                places.push(self.place(id, instance.value_name(ty, value * scale)));
            }
            let name = self.triples.structure.variables[slot_variable(id)].name.clone() + self.suffix(id);
            let origin = if slot.owner.is_some() { "local variable" } else { "shared variable" };
            self.domains.push(values);
            self.units.push(Some(self.net.units.len()));
            self.net.units.push(Unit { name, origin: origin.to_owned(), places, initial: 0 });
        }
        Ok(())
    }

    /// Returns the text that distinguishes the length of a sequence from the sequence.
    fn suffix(&self, slot: SlotId) -> &'static str {
        if self.instance.protocol.cells(self.instance.slots[slot].variable).is_some() {
            ".length"
        } else {
            ""
        }
    }

    /// Names a place, as in `Proc#1.idle` or `next=3`.
    fn place(&self, slot: SlotId, label: String) -> Place {
        let instance = self.instance;
        let name = match instance.slots[slot].owner {
            Some(owner) if instance.state_slot(owner) == Some(slot) => {
                format!("{}.{label}", instance.component_name(owner))
            }
            _ => format!("{}{}={label}", instance.slot_name(slot), self.suffix(slot)),
        };
        Place { name, label }
    }

    fn unit(&self, variable: VariableId) -> usize {
        self.units[variable].unwrap_or_else(|| unreachable!("grounding has replaced the constant slots"))
    }

    /// Returns the position of a value's place in its unit, unless the value is outside the slot's type.
    fn position(&self, variable: VariableId, value: i64) -> Option<usize> {
        self.domains[variable].binary_search(&value).ok()
    }

    /// Sets the initial marking, and adds the transitions that choose initial values. Returns whether there are any
    /// initial states.
    fn add_initial_values(&mut self) -> Result<bool, NotBuilt> {
        let domains: Domains =
            self.triples.structure.variables.iter().map(|own| own.initial.clone()).collect();
        let mut splitter = Splitter::new(self.triples, self.instance, &domains, self.budget);
        for Group { members, conditions } in self.groups(&domains)? {
            let mut choices = BTreeSet::new();
            for changes in splitter.split(Case::new(all(conditions), Vec::new(), None), &members)? {
                let places = changes.iter().map(|change| self.position(change.variable, change.new));
                choices.extend(places.collect::<Option<Vec<_>>>());
            }
            if choices.is_empty() {
                return Ok(false);
            }
            self.add_choices(&members, &choices);
        }
        Ok(true)
    }

    /// Partitions the slots, given the initial values that each can have on its own.
    fn groups(&self, domains: &Domains) -> Result<Vec<Group>, NotBuilt> {
        let mut groups = Vec::new();
        for numbering in &self.triples.sorts {
            groups.push(Group { members: numbering.variables().collect(), conditions: Vec::new() });
        }

        let assumption = self.triples.structure.assumption.as_ref();
        let constant = |id: VariableId| domains[id].iter().copied().exactly_one().ok();
        let assumption = assumption.map_or(TRUE, |assumption| restricted(assumption, &constant));
        for condition in conjuncts(&assumption) {
            self.budget.check()?;
            let read: BTreeSet<_> = variables(condition).into_iter().collect();
            let mut merged = Group { members: read.clone(), conditions: vec![condition.clone()] };
            for group in groups.extract_if(.., |group| !group.members.is_disjoint(&read)) {
                merged.members.extend(group.members);
                merged.conditions.extend(group.conditions);
            }
            groups.push(merged);
        }

        let grouped: BTreeSet<_> = groups.iter().flat_map(|group| &group.members).copied().collect();
        for (id, unit) in self.units.enumerate() {
            if unit.is_some() && !grouped.contains(&id) {
                groups.push(Group { members: BTreeSet::from([id]), conditions: Vec::new() });
            }
        }
        Ok(groups)
    }

    /// Lets `members` start with one of the `choices`, each of which has a place for every member.
    fn add_choices(&mut self, members: &BTreeSet<VariableId>, choices: &BTreeSet<Vec<usize>>) {
        let mut transitions = vec![Vec::new(); choices.len()];
        for (position, &member) in members.iter().enumerate() {
            let unit = self.unit(member);
            let targets = choices.iter().map(|choice| choice[position]);
            if let Ok(place) = targets.clone().all_equal_value() {
                self.net.units[unit].initial = place;
                continue;
            }

            let unchosen = self.place(SlotId::new(member.index()), UNCHOSEN.to_owned());
            let from = self.net.units[unit].places.len();
            self.net.units[unit].places.push(unchosen);
            self.net.units[unit].initial = from;
            for (moves, to) in transitions.iter_mut().zip(targets) {
                moves.push(Move { unit, from, to });
            }
        }

        for moves in transitions.into_iter().filter(|moves| !moves.is_empty()) {
            let [name, label, origin] = ["init", "init", "chooses initial values"].map(str::to_owned);
            self.net.transitions.push(Transition { name, label, origin, moves });
        }
    }

    /// Returns the transitions of all steps, or only those that an `explored` state enables.
    fn steps(&self, explored: Option<&Explored>) -> Result<Vec<Transition>, NotBuilt> {
        let structure = &self.triples.structure;
        let mut splitter = Splitter::new(self.triples, self.instance, &self.domains, self.budget);
        let mut transitions = Vec::new();
        for (id, triple) in structure.triples.enumerate() {
            // The cases of a step include the effect of the join triple.
            let Some(label) = triple.label() else { continue };
            let name = &structure.labels[label];
            let states = explored.map(|own| own.enabling[id].iter().map(|at| &own.states[*at]).collect());
            let whole = Case::new(triple.guard.clone(), triple.assignments.clone(), states);

            for changes in splitter.split(whole, &BTreeSet::new())? {
                // As in a triple, a value outside its type disables the step.
                if let Some(moves) = changes.iter().map(|change| self.arcs(change)).collect() {
                    let origin = self.origins[id].clone();
                    transitions.push(Transition { name: name.clone(), label: name.clone(), origin, moves });
                }
            }
        }
        Ok(transitions)
    }

    fn arcs(&self, &Change { variable, old, new }: &Change) -> Option<Move> {
        Some(Move {
            unit: self.unit(variable),
            from: self.position(variable, old)?,
            to: self.position(variable, new)?,
        })
    }

    fn explore(&self, max_states: Option<usize>) -> Result<Explored, NotBuilt> {
        self.triples.check_enumerable()?;
        let structure = &self.triples.structure;
        let evolution = Evolution::new(structure);
        let capacity = MAX_EXPLORED / structure.variables.len().max(1);
        if structure.variables.iter().map(|variable| variable.initial.len()).product::<usize>() > capacity {
            return Err(NotBuilt::TooLarge("combinations of initial values"));
        }
        let max_states = max_states.map_or(capacity, |limit| limit.min(capacity));

        let mut states: IndexSet<_, _> = evolution.initial().into_iter().collect();
        let mut enabling: IndexVec<_, Vec<_>> = structure.triples.iter().map(|_| Vec::new()).collect();
        let mut steps = 0;
        let mut position = 0;
        while position < states.len() {
            for (id, next) in evolution.successors(&states[position]) {
                states.insert(next);
                enabling[id].push(position);
                steps += 1;
            }
            self.budget.check()?;
            if states.len() > max_states || steps > MAX_EXPLORED {
                return Err(NotBuilt::TooLarge(
                    "transitions for a Petri net, and too many states to prune them",
                ));
            }
            position += 1;
        }
        Ok(Explored { states, enabling })
    }
}
