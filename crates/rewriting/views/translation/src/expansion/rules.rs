//! Builds the component types and the rules of an expansion.
//!
//! A new root creates the hidden component, and every other predicate borrows it as its first parameter. A case with a
//! link becomes an interaction of each rule that applies the link. Any other case belongs to the rules that create
//! one of its participants. The remaining participants are picked by `some`, and the rest is covered by `all`.
//!
//! For safety, a case that involves only one component becomes internal transitions, and a hidden component that nothing
//! involves is removed again. So the expansion looks like a model that was written without variables.

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_rules::component::{
    ComponentType, PortId, State, StateId, Transition, Transitions, TypeId,
};
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_rules::live::fairness::{self, Subject};
use paramcheck_rewriting_rules::live::{Fairness, Places};
use paramcheck_rewriting_rules::quantified_interaction::{
    MAX_QUANTIFIED, Quantified, Quantifier, Region, Side,
};
use paramcheck_rewriting_rules::rule::{
    Atom, InstanceAtom, Interaction, Ownership, Parameter, Predicate, PredicateAtom, PredicateId, Rule,
    RuleId, Variable, VariableId,
};
use paramcheck_rewriting_rules::system::System;
use rustc_hash::FxBuildHasher;

use super::NoExpansion;
use super::cases::{Behavior, Case, Moves, Party, Splitter};
use super::evaluate::SHARED;
use super::layout::STARTED;
use paramcheck_rewriting_protocol::model::ActionId;

/// The maximum number of combinations of transitions in all interactions together.
const MAX_COMBINATIONS: usize = 200_000;

/// A rule in which a case applies.
pub(super) struct Site {
    pub(super) rule: RuleId,
    /// The participants that the rule names, each with its variable. The hidden component is one of them.
    pub(super) variables: Vec<(usize, VariableId)>,
}

/// The cases that make up some actions in the sense of fairness: those of a union, or those of one `action` in which
/// the same parameters are equal, and the same transitions are taken on the ports that `each` divides.
#[derive(Clone, Debug)]
pub(super) struct Origin {
    /// The declarations that the cases come from; none for the start step.
    pub(super) actions: Vec<ActionId>,
    /// Whether all cases for one choice of the parameters lie at the same node.
    pub(super) is_whole: bool,
    /// The number of parameters that distinguish the actions. They are the first participants.
    parameters: usize,
}

/// An expansion under construction.
pub(super) struct Builder<'a> {
    pub(super) splitter: Splitter<'a>,
    pub(super) system: System,
    /// Whether no error condition has been over-approximated.
    pub(super) is_exact: bool,
    /// The origins of the cases, if the splitter keeps their arguments.
    pub(super) origins: Vec<Origin>,
    /// The ports that have been added, by their type, their moves and whether these are uncertain.
    ports: IndexMap<(TypeId, Moves, bool), PortId, FxBuildHasher>,
    combinations: usize,
}

/// Returns the variable of the hidden component, which is the same in every rule.
pub(super) fn hidden() -> VariableId {
    VariableId::new(0)
}

/// Returns the expansion's variable for a variable of the architecture.
pub(super) fn shifted(variable: VariableId) -> VariableId {
    VariableId::new(variable.index() + 1)
}

/// Returns a rule without the hidden component, which it must only pass on.
fn without_hidden(rule: &Rule) -> Rule {
    let mut rule = rule.clone();
    rule.variables = rule.variables.iter().skip(1).cloned().collect();
    rule.parameter_count -= 1;

    let mut uses = Vec::new();
    for atom in &mut rule.atoms {
        match atom {
            Atom::Instance(atom) => uses.push(&mut atom.variable),
            Atom::Predicate(call) => {
                call.arguments.remove(0);
                uses.extend(&mut call.arguments);
            }
        }
    }
    for interaction in rule.interactions.iter_mut() {
        uses.extend(interaction.participants.iter_mut().map(|(_, variable)| variable));
    }
    for pattern in &mut rule.patterns {
        uses.extend(pattern.conditions.iter_mut().map(|(variable, _)| variable));
    }

    for variable in uses {
        assert_ne!(*variable, hidden(), "the hidden component is needed");
        *variable = VariableId::new(variable.index() - 1);
    }
    rule
}

/// Returns `name`, with primes appended until it differs from all the `taken` names.
fn fresh<'a>(mut name: String, taken: impl Iterator<Item = &'a String> + Clone) -> String {
    while taken.clone().contains(&name) {
        name.push('\'');
    }
    name
}

/// Whether a region describes the components that have `relation` to one of type `ty`. For `within P`, every component
/// of the type must be created below a rule of `P`, and no such rule below another.
pub(super) fn is_region(system: &System, ty: TypeId, relation: TreeRelation) -> bool {
    let TreeRelation::Within(bound) = relation else { return true };
    let rules =
        |predicate: PredicateId| system.predicates[predicate].rules.iter().map(|id| &system.rules[*id]);
    let calls = |predicate| rules(predicate).flat_map(Rule::predicate_atoms).map(|call| call.predicate);
    let next = |predicate| if predicate == bound { Vec::new() } else { calls(predicate).collect() };
    let outside = reachable([system.root], next);
    let mut atoms = outside
        .into_iter()
        .filter(|predicate| *predicate != bound)
        .flat_map(rules)
        .flat_map(Rule::instance_atoms);
    atoms.all(|atom| atom.component != ty) && !reachable(calls(bound), calls).contains(&bound)
}

impl<'a> Builder<'a> {
    /// Builds the system with these steps, and without error conditions.
    pub(super) fn new(splitter: Splitter<'a>, behavior: &Behavior) -> Result<Self, NoExpansion> {
        let layout = splitter.layout;
        let protocol = splitter.layout.protocol;
        let system = System {
            links: IndexVec::new(),
            errors: IndexVec::new(),
            lives: Vec::new(),
            fairness: Fairness::default(),
            types: layout.cells.indices().map(|ty| component_type(&splitter, ty)).collect(),
            ..System::clone(&protocol.architecture)
        };
        let mut builder = Builder {
            splitter,
            system,
            is_exact: true,
            origins: Vec::new(),
            ports: IndexMap::default(),
            combinations: 0,
        };

        for offer in &behavior.ports {
            builder.add_moves(offer.ty, offer.port, &offer.moves, |from| offer.ready.contains(&from));
        }
        for rule in protocol.architecture.rules.indices() {
            builder.adapt_rule(rule, behavior)?;
        }
        builder.add_root(behavior);

        if builder.splitter.keeps_arguments {
            builder.add_actions(behavior)?;
        } else {
            behavior.start.iter().flatten().try_for_each(|case| builder.add_case("init", case, None))?;
            for (action, cases) in protocol.actions.iter().zip(&behavior.actions) {
                cases.regular.iter().try_for_each(|case| builder.add_case(&action.name, case, None))?;
            }
        }

        let unused = builder.system.types.indices().filter(|ty| builder.system.types[*ty].states.is_empty());
        for ty in unused.collect_vec() {
            builder.unreachable_state(ty);
        }
        Ok(builder)
    }

    /// Whether the hidden component has a transition, or any other state than one that follows the start step. If not, no
    /// interaction, pattern or count mentions it.
    pub(super) fn needs_hidden(&self) -> bool {
        let shared = &self.system.types[self.splitter.layout.shared];
        !shared.transitions.is_empty() || shared.states.len() != 1 || self.running().is_empty()
    }

    /// Returns the system, without the hidden component unless that is [needed](Builder::needs_hidden).
    pub(super) fn into_smallest_system(self) -> System {
        assert!(!self.splitter.keeps_arguments, "fairness refers to the variables of the rules");
        if self.needs_hidden() {
            return self.system;
        }

        // Its type, and the root that creates it, come last.
        let written = &self.splitter.layout.protocol.architecture;
        let mut system = self.system;
        system.types = system.types.iter().take(written.types.len()).cloned().collect();
        system.rules = system.rules.iter().take(written.rules.len()).map(without_hidden).collect();
        system.predicates = written.predicates.clone();
        system.root = written.root;
        system
    }

    /// Adds all cases, each with its [`Origin`].
    fn add_actions(&mut self, behavior: &Behavior) -> Result<(), NoExpansion> {
        let protocol = self.splitter.layout.protocol;
        self.origins.push(Origin { actions: Vec::new(), is_whole: false, parameters: 0 });
        behavior.start.iter().flatten().try_for_each(|case| self.add_case("init", case, Some(0)))?;

        // Cases form one action if they are in the same union, or have the same step and arguments.
        let mut groups: IndexMap<_, Vec<_>, FxBuildHasher> = IndexMap::default();
        for (id, cases) in protocol.actions.indices().zip(&behavior.actions) {
            let union = protocol.fairness.union_of(Subject::Action(id.index()));
            for case in &cases.regular {
                let key = union.ok_or((id, &case.premises.arguments));
                groups.entry(key).or_default().push((id, case));
            }
        }

        for (key, cases) in groups {
            let parameters = key.map_or_else(|(_, arguments)| arguments.iter().unique().count(), |_| 1);
            let placed = cases
                .iter()
                .map(|(_, case)| (&case.premises.link, self.named_by_rule(case)))
                .all_equal_value();
            let is_whole = placed.is_ok_and(|(_, named)| named.iter().all(|who| *who <= parameters));
            self.origins.push(Origin {
                actions: cases.iter().map(|(id, _)| *id).dedup().collect(),
                is_whole,
                parameters,
            });
            for (id, case) in cases {
                self.add_case(&protocol.actions[id].name, case, Some(self.origins.len() - 1))?;
            }
        }
        Ok(())
    }

    /// Returns the participants, other than the hidden one, that the rules name in the interactions for `case`.
    fn named_by_rule(&self, case: &Case) -> Vec<usize> {
        match (&case.premises.link, case.premises.anchor) {
            (Some((_, arguments)), _) => arguments.clone(),
            (None, Some(anchor)) => vec![anchor.participant],
            // An action without parameters stays in one piece.
            _ if case.named.len() == 1
                || (self.splitter.keeps_arguments && case.premises.arguments.is_empty()) =>
            {
                Vec::new()
            }
            _ => vec![1],
        }
    }

    /// Returns a state of `ty` that no component ever has.
    fn unreachable_state(&mut self, ty: TypeId) -> StateId {
        let states = &mut self.system.types[ty].states;
        let name = "(unreachable)";
        let known = states.indices().next_back().filter(|last| states[*last].name == name);
        known.unwrap_or_else(|| states.push(State { name: name.to_owned(), is_final: true }))
    }

    /// Adds transitions on a port, as one statement. It gets at least one, because `all` ignores the types that lack a
    /// port.
    fn add_moves(&mut self, ty: TypeId, port: PortId, moves: &Moves, is_certain: impl Fn(StateId) -> bool) {
        let never = moves.is_empty().then(|| self.unreachable_state(ty));
        let mut first = None;
        for (from, to) in moves.iter().copied().chain(never.zip(never)) {
            let id = self.system.types[ty].transitions.push(Transition { from, port: Some(port), to });
            if self.splitter.keeps_arguments {
                self.system.fairness.statements.insert((ty, id), *first.get_or_insert(id));
                self.system
                    .fairness
                    .uncertain
                    .extend((never.is_none() && !is_certain(from)).then_some((ty, id)));
            }
        }
    }

    /// Returns a port that only `ty` has, with exactly these moves.
    fn port(&mut self, name: &str, ty: TypeId, moves: &Moves, is_uncertain: bool) -> PortId {
        let key = (ty, moves.clone(), is_uncertain);
        self.ports.get(&key).copied().unwrap_or_else(|| {
            let port = self.system.ports.push(format!("{}/{}", name.replace(' ', ""), self.ports.len() + 1));
            self.add_moves(ty, port, moves, |_| !is_uncertain);
            self.ports.insert(key, port);
            port
        })
    }

    /// Returns self-loops on the states of the hidden component after the start step.
    pub(super) fn running(&self) -> Moves {
        let shared = self.splitter.layout.shared;
        let states = self
            .splitter
            .states(shared)
            .filter(|state| self.splitter.valuation(shared, *state)[STARTED] != 0);
        states.map(|state| (state, state)).collect()
    }

    /// Returns the expansion's states for a state of the architecture.
    pub(super) fn copies(&self, (ty, state): (TypeId, StateId)) -> Places {
        let control =
            |copy: &StateId| self.splitter.layout.control_state(ty, self.splitter.valuation(ty, *copy));
        let copies = self.splitter.states(ty).filter(|copy| control(copy) == state);
        copies.map(|copy| (ty, copy)).collect()
    }

    /// Gives a rule of the architecture the hidden component and the expansion's states, and removes its links.
    fn adapt_rule(&mut self, id: RuleId, behavior: &Behavior) -> Result<(), NoExpansion> {
        let layout = self.splitter.layout;
        let written = &layout.protocol.architecture.rules[id];
        let mut rule = written.clone();
        let name = fresh("shared".to_owned(), written.variables.iter().map(|variable| &variable.name));
        let variable = Variable { name, types: vec![layout.shared] };
        rule.variables = [variable].into_iter().chain(written.variables.iter().cloned()).collect();
        rule.parameter_count += 1;

        for atom in &mut rule.atoms {
            match atom {
                Atom::Instance(atom) => {
                    atom.initial = self.splitter.intern(atom.component, layout.initial_of(id, atom)?)?;
                    atom.variable = shifted(atom.variable);
                }
                Atom::Predicate(call) => {
                    call.arguments =
                        [hidden()].into_iter().chain(call.arguments.iter().copied().map(shifted)).collect();
                }
            }
        }

        // An interaction that can never fire would still have to preserve every invariant.
        if self.splitter.keeps_arguments {
            let has_moves = |&(port, variable): &(PortId, VariableId)| {
                let types = &written.variables[variable].types;
                behavior
                    .ports
                    .iter()
                    .any(|it| it.port == port && types.contains(&it.ty) && !it.moves.is_empty())
            };
            let possible = written.interactions.iter().filter(|it| it.participants.iter().all(has_moves));
            rule.interactions = possible.cloned().collect();
        }

        rule.links.clear();
        for interaction in rule.interactions.iter_mut() {
            interaction.participants.iter_mut().for_each(|(_, variable)| *variable = shifted(*variable));
            if behavior.start.is_some() {
                if interaction.participants.is_empty() && interaction.picked().next().is_none() {
                    // With the hidden component, the interaction would fire even if `all` covered nothing.
                    let what =
                        "an interaction has only `all` participants, and the initial states are constrained";
                    return Err(NoExpansion::Unsupported(what.to_owned()));
                }
                interaction
                    .participants
                    .push((self.port("started", layout.shared, &self.running(), false), hidden()));
            }
            self.count_combinations(interaction)?;
        }

        for (variable, places) in rule.patterns.iter_mut().flat_map(|pattern| &mut pattern.conditions) {
            *variable = shifted(*variable);
            *places = places.iter().flat_map(|place| self.copies(*place)).sorted().collect();
            self.splitter.spend(places.len())?;
        }
        rule.patterns.retain(|pattern| pattern.conditions.iter().all(|(_, places)| !places.is_empty()));

        self.system.rules[id] = rule;
        Ok(())
    }

    fn add_root(&mut self, behavior: &Behavior) {
        let system = &mut self.system;
        let shared = self.splitter.layout.shared;
        for predicate in system.predicates.iter_mut() {
            predicate.parameters.insert(0, Parameter { ownership: Ownership::Borrowed, types: vec![shared] });
        }

        let name = fresh(
            format!("{}Product", system.name()),
            system.predicates.iter().map(|predicate| &predicate.name),
        );
        let head = PredicateId::new(system.predicates.len());
        let rule = system.rules.push(Rule {
            head,
            links: Vec::new(),
            label: format!("{name}.1"),
            parameter_count: 0,
            variables: [Variable { name: "shared".to_owned(), types: vec![shared] }].into_iter().collect(),
            atoms: vec![
                Atom::Instance(InstanceAtom {
                    component: shared,
                    initial: behavior.initial.clone(),
                    variable: hidden(),
                }),
                Atom::Predicate(PredicateAtom { predicate: system.root, arguments: vec![hidden()] }),
            ],
            interactions: IndexVec::new(),
            patterns: Vec::new(),
        });
        system.root = system.predicates.push(Predicate {
            name,
            parameters: Vec::new(),
            rules: vec![rule],
            is_reachable: true,
        });
    }

    /// Returns the places in the rules at which `case` applies.
    pub(super) fn sites(&mut self, case: &Case) -> Result<Vec<Site>, NoExpansion> {
        let protocol = self.splitter.layout.protocol;
        let site = |rule, variables: Vec<_>| Site {
            rule,
            variables: [vec![(SHARED, hidden())], variables].concat(),
        };
        let Some(&first) = self.named_by_rule(case).first() else {
            return Ok(vec![site(self.system.predicates[self.system.root].rules[0], Vec::new())]);
        };
        let mut sites = Vec::new();
        for (id, rule) in protocol.architecture.rules.enumerate() {
            self.splitter.spend(rule.atoms.len() + rule.links.len())?;
            let Some((link, arguments)) = &case.premises.link else {
                let atoms = rule.instance_atoms().filter(|atom| atom.component == case.named[first].ty);
                sites.extend(atoms.map(|atom| site(id, vec![(first, shifted(atom.variable))])));
                continue;
            };
            for applied in rule.applications(*link) {
                let variables = arguments.iter().copied().zip(applied.iter().copied());
                if variables
                    .clone()
                    .all(|(who, variable)| rule.variables[variable].types.contains(&case.named[who].ty))
                {
                    sites.push(site(id, variables.map(|(who, variable)| (who, shifted(variable))).collect()));
                }
            }
        }
        Ok(sites)
    }

    /// Adds the interactions for a case of the step `name`, and records their `origin`.
    fn add_case(&mut self, name: &str, case: &Case, origin: Option<usize>) -> Result<(), NoExpansion> {
        let misplaced = || {
            NoExpansion::Unsupported(format!(
                "the step `{name}` tests a position that `all` and `some` cannot express"
            ))
        };

        let shared = &case.named[SHARED];
        let is_idle =
            shared.moves.iter().copied().eq(self.splitter.states(shared.ty).map(|state| (state, state)));
        let is_local =
            is_idle && case.rest.is_empty() && case.premises.link.is_none() && case.premises.anchor.is_none();
        if let ([_, only], true, None) = (&case.named[..], is_local, origin) {
            return self.add_internal(only);
        }

        for site in self.sites(case)? {
            let mut interaction =
                Interaction { participants: Vec::new(), quantified: Vec::new(), link: None };
            for &(who, variable) in &site.variables {
                let Party { ty, is_related: None, moves } = &case.named[who] else { return Err(misplaced()) };
                // One uncertain participant makes the whole interaction uncertain.
                let is_uncertain = who == SHARED && case.premises.is_uncertain && origin.is_some();
                if who != SHARED || !is_idle || case.named.len() == 1 || is_uncertain {
                    interaction.participants.push((self.port(name, *ty, moves, is_uncertain), variable));
                }
            }

            // The participants that the rule does not name are picked by `some`, and the rest are covered by `all`.
            let picked = case
                .named
                .iter()
                .enumerate()
                .filter(|(who, _)| site.variables.iter().all(|(named, _)| named != who));
            let record = origin.map(|action| {
                let parameter = |(who, _)| Some(who).filter(|who| *who <= self.origins[action].parameters);
                let variables = site.variables.iter().map(|(_, variable)| *variable).collect();
                fairness::Case { action, variables, parameters: picked.clone().map(parameter).collect() }
            });
            let picked = picked.map(|(_, party)| (Quantifier::Some, party));
            for (quantifier, party) in picked.chain(case.rest.iter().map(|party| (Quantifier::All, party))) {
                let region = self.region(case, &site, party).ok_or_else(misplaced)?;
                interaction.quantified.push(Quantified {
                    quantifier,
                    port: self.port(name, party.ty, &party.moves, false),
                    region,
                });
            }

            self.splitter.spend(self.system.rules[site.rule].interactions.len())?;
            let rule = &self.system.rules[site.rule];
            let cases = &self.system.fairness.cases;
            if !rule
                .interactions
                .enumerate()
                .any(|(id, known)| *known == interaction && cases.get(&(site.rule, id)) == record.as_ref())
            {
                self.count_combinations(&interaction)?;
                let id = self.system.rules[site.rule].interactions.push(interaction);
                self.system.fairness.cases.extend(record.map(|record| ((site.rule, id), record)));
            }
        }
        Ok(())
    }

    /// Adds the moves of `party` to the internal transitions of its type.
    fn add_internal(&mut self, party: &Party) -> Result<(), NoExpansion> {
        let transitions = &mut self.system.types[party.ty].transitions;
        self.splitter.spend(transitions.len())?;
        let known: Moves = transitions
            .iter()
            .filter(|transition| transition.port.is_none())
            .map(|transition| (transition.from, transition.to))
            .collect();
        for &(from, to) in party.moves.difference(&known) {
            transitions.push(Transition { from, port: None, to });
        }
        self.count_transitions(party.moves.len())
    }

    /// Returns the region of `party`, if there is one.
    fn region(&self, case: &Case, site: &Site, party: &Party) -> Option<Region> {
        let Some(is_related) = party.is_related else {
            return Some(Region::Around { side: None, within: None });
        };
        let anchor = case.premises.anchor?;
        let (_, variable) = site.variables.iter().find(|(who, _)| *who == anchor.participant)?;
        let creates =
            |atom: &Atom| matches!(atom, Atom::Instance(instance) if instance.variable == *variable);
        let atom = self.system.rules[site.rule].atoms.iter().position(creates)?;
        if let TreeRelation::Within(bound) = anchor.relation {
            return is_related.then_some(Region::Around { side: None, within: Some(bound) });
        }
        Some(Region::Around {
            side: Some((if is_related { Side::Left } else { Side::Right }, atom)),
            within: None,
        })
    }

    /// Accounts for the combinations of transitions in a new interaction.
    fn count_combinations(&mut self, interaction: &Interaction) -> Result<(), NoExpansion> {
        let ports = interaction
            .participants
            .iter()
            .map(|(port, _)| *port)
            .chain(interaction.picked().map(|term| term.port));
        let count = |port| self.system.types.iter().map(|ty| ty.transitions_on(port).count()).sum();
        let combinations = ports.map(count).fold(1, usize::saturating_mul);
        self.count_transitions(if interaction.quantified.len() > MAX_QUANTIFIED {
            usize::MAX
        } else {
            combinations
        })
    }

    fn count_transitions(&mut self, count: usize) -> Result<(), NoExpansion> {
        self.combinations = self.combinations.saturating_add(count);
        if self.combinations > MAX_COMBINATIONS {
            return Err(NoExpansion::TooLarge("too many transitions".to_owned()));
        }
        Ok(())
    }
}

/// Returns a type of the expansion, without transitions.
fn component_type(splitter: &Splitter<'_>, ty: TypeId) -> ComponentType {
    let layout = splitter.layout;
    let types = &splitter.layout.protocol.architecture.types;
    let states = splitter.states(ty).map(|state| splitter.valuation(ty, state)).map(|valuation| State {
        name: layout.state_name(ty, valuation),
        is_final: ty == layout.shared || types[ty].states[layout.control_state(ty, valuation)].is_final,
    });
    let shared = || fresh("Shared".to_owned(), types.iter().map(|ty| &ty.name));
    ComponentType {
        name: types.get(ty).map_or_else(shared, |written| written.name.clone()),
        states: states.collect(),
        initial: Vec::new(),
        transitions: Transitions::default(),
    }
}
