//! The rewriting system as a binary grammar: each rule is split into joins of two parts.
//!
//! A rule is processed one atom at a time. The atoms joined so far form a new *symbol*, whose interface
//! consists of the variables that are still needed. Interactions and patterns are checked as soon as all
//! their variables are bound, and a variable is projected away after its last use. The cost of a rule
//! therefore depends on the number of variables needed at once, not on their total number. The same splitting
//! makes a rule with many predicate atoms binary, as Bozga and Iosif's κ requires.
//!
//! There are three kinds of symbols: predicates, prefixes of rules, and leaves. There is a leaf for each
//! instance atom, and for each borrowed parameter that a rule passes to no predicate (its type and state are
//! guessed, and its owner is joined higher up). Enumerating a rule's atoms as a product instead would be
//! exponential in the number of local components.

use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_rules::component::PortId;
use paramcheck_rewriting_rules::rule::{
    Atom, InstanceAtom, InteractionId, Ownership, PatternGroupId, PredicateId, Rule, RuleId, Variable,
    VariableId,
};
use paramcheck_rewriting_rules::system::System;
use rustc_hash::FxHashMap;

use super::place::{PlaceId, Places};
use crate::summary::Site;
use crate::tuning::join_order::LOOK_AHEAD;

define_index! {
    /// A symbol of the binary grammar.
    pub(crate) struct SymbolId;
    /// A production of the binary grammar.
    pub(crate) struct ProductionId;
}

/// A grammar symbol, which derives parts of rewriting trees.
#[derive(Clone, Debug)]
pub(crate) struct Symbol {
    /// The kind of symbol.
    pub(crate) kind: SymbolKind,
    /// The number of variables in its interface.
    pub(crate) slots: usize,
    /// Productions in which it is the left part.
    pub(crate) as_left: Vec<ProductionId>,
    /// Productions in which it is the right part.
    pub(crate) as_right: Vec<ProductionId>,
    /// Productions of which it is the result.
    pub(crate) made_by: Vec<ProductionId>,
}

/// The kind of a symbol.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SymbolKind {
    /// A predicate; its slots are its parameters.
    Predicate(PredicateId),
    /// The `atom`-th instance atom of a rule; one slot.
    Instance {
        /// The rule.
        rule: RuleId,
        /// Position among the rule's instance atoms.
        atom: usize,
        /// Its variable.
        variable: VariableId,
    },
    /// A borrowed parameter that no predicate atom of the rule takes; one slot.
    Borrowed {
        /// The rule.
        rule: RuleId,
        /// The parameter.
        variable: VariableId,
    },
    /// The first atoms of a rule, joined.
    Prefix,
}

/// Joins one or two parts into a larger one. The slots of the parts are numbered consecutively, `left` before
/// `right`.
#[derive(Clone, Debug)]
pub(crate) struct Production {
    /// The rule it belongs to.
    pub(crate) rule: RuleId,
    /// The first part.
    pub(crate) left: SymbolId,
    /// The second part, if there is one.
    pub(crate) right: Option<SymbolId>,
    /// The resulting symbol.
    pub(crate) result: SymbolId,
    /// The variable of each slot of the left, then of the right.
    pub(crate) variables: Vec<VariableId>,
    /// The slots that both parts have.
    pub(crate) shared: Vec<SharedSlot>,
    /// The unquantified interactions whose participants are all bound for the first time.
    pub(crate) interactions: Vec<SlotInteraction>,
    /// The patterns whose variables are all bound for the first time.
    pub(crate) patterns: Vec<SlotPattern>,
    /// For each slot of the result, the slot it comes from.
    pub(crate) output: Vec<usize>,
    /// For predicate parts, which predicate atom of the rule each is (left, right).
    pub(crate) children: [Option<usize>; 2],
    /// The position of each part (left, right) in the rule, unless it is a prefix.
    pub(crate) sites: [Option<Site>; 2],
}

/// Two slots that are bound to the same variable.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SharedSlot {
    /// The slot of the left part.
    pub(crate) left: usize,
    /// The slot of the right part, numbered within that part.
    pub(crate) right: usize,
}

/// A participant of an interaction over slots.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SlotParticipant {
    pub(crate) port: PortId,
    pub(crate) slot: usize,
}

/// The condition of a pattern on one slot.
#[derive(Clone, Debug)]
pub(crate) struct SlotCondition {
    pub(crate) slot: usize,
    /// The places that match, ascending.
    pub(crate) matching: Vec<PlaceId>,
}

/// An interaction over slots: its participants, in order.
pub(crate) type SlotInteraction = Vec<SlotParticipant>;

/// A pattern over slots.
#[derive(Clone, Debug)]
pub(crate) struct SlotPattern {
    /// Its group.
    pub(crate) group: PatternGroupId,
    /// The conditions, all of which must hold.
    pub(crate) conditions: Vec<SlotCondition>,
}

/// A binary grammar.
#[derive(Clone, Debug)]
pub(crate) struct Grammar {
    /// The symbols; predicates come first, in their order.
    pub(crate) symbols: IndexVec<SymbolId, Symbol>,
    /// The productions.
    pub(crate) productions: IndexVec<ProductionId, Production>,
    /// The system's predicate.
    pub(crate) root: SymbolId,
    /// For each rule, the positions of its instance atoms among all its atoms.
    instances: IndexVec<RuleId, Vec<usize>>,
}

/// An atom of a rule, or a borrowed parameter, waiting to be joined.
struct Part {
    symbol: SymbolId,
    variables: Vec<VariableId>,
    child: Option<usize>,
    site: Option<Site>,
}

impl Part {
    /// Returns its distinct variables, in ascending order.
    fn distinct(&self) -> Vec<VariableId> {
        distinct(self.variables.iter().copied())
    }
}

/// Sorts and deduplicates variables.
fn distinct(variables: impl Iterator<Item = VariableId>) -> Vec<VariableId> {
    let mut all: Vec<VariableId> = variables.collect();
    all.sort_unstable();
    all.dedup();
    all
}

impl Grammar {
    /// Splits all rules of `system` that occur in some rewriting tree. `step` is called for every join and
    /// may abort the construction: a rule with thousands of connected variables has thousands of joins with
    /// thousands of slots each.
    pub(crate) fn new<E>(
        system: &System,
        places: &Places,
        step: &mut impl FnMut() -> Result<(), E>,
    ) -> Result<Self, E> {
        let positions = |rule: &Rule| {
            let atoms = rule.atoms.iter().enumerate();
            atoms.filter(|(_, atom)| matches!(atom, Atom::Instance(_))).map(|(at, _)| at).collect()
        };
        let mut grammar = Grammar {
            symbols: IndexVec::new(),
            productions: IndexVec::new(),
            root: SymbolId::new(system.root.index()),
            instances: system.rules.iter().map(positions).collect(),
        };
        for (id, predicate) in system.predicates.enumerate() {
            grammar.symbol(SymbolKind::Predicate(id), predicate.parameters.len());
        }

        // Skip unreachable rules: they are irrelevant, and the types of their borrowed parameters are
        // unknown.
        for (id, rule) in system.rules.enumerate() {
            if system.predicates[rule.head].is_reachable {
                grammar.cut(system, places, id, step)?;
            }
        }

        for (id, production) in grammar.productions.enumerate() {
            grammar.symbols[production.left].as_left.push(id);
            if let Some(right) = production.right {
                grammar.symbols[right].as_right.push(id);
            }
            grammar.symbols[production.result].made_by.push(id);
        }

        Ok(grammar)
    }

    /// Returns the `atom`-th instance atom of a rule in constant time.
    pub(crate) fn instance<'s>(&self, system: &'s System, rule: RuleId, atom: usize) -> &'s InstanceAtom {
        match &system.rules[rule].atoms[self.instances[rule][atom]] {
            Atom::Instance(instance) => instance,
            Atom::Predicate(_) => unreachable!("only the positions of instance atoms are listed"),
        }
    }

    fn symbol(&mut self, kind: SymbolKind, slots: usize) -> SymbolId {
        self.symbols.push(Symbol { kind, slots, as_left: vec![], as_right: vec![], made_by: vec![] })
    }

    /// The parts of a rule: its atoms, and leaves for borrowed parameters that no predicate takes.
    fn parts(&mut self, system: &System, rule_id: RuleId) -> Vec<Part> {
        let rule = &system.rules[rule_id];
        let mut parts = Vec::new();
        let mut instances = 0;
        let mut predicates = 0;

        for (position, atom) in rule.atoms.iter().enumerate() {
            let site = Some(Site::Atom(position));
            match atom {
                Atom::Instance(instance) => {
                    let kind =
                        SymbolKind::Instance { rule: rule_id, atom: instances, variable: instance.variable };
                    let symbol = self.symbol(kind, 1);
                    parts.push(Part { symbol, variables: vec![instance.variable], child: None, site });
                    instances += 1;
                }
                Atom::Predicate(call) => {
                    let symbol = SymbolId::new(call.predicate.index());
                    parts.push(Part {
                        symbol,
                        variables: call.arguments.clone(),
                        child: Some(predicates),
                        site,
                    });
                    predicates += 1;
                }
            }
        }

        for (position, parameter) in system.predicates[rule.head].parameters.iter().enumerate() {
            let variable = VariableId::new(position);
            let taken = rule.predicate_atoms().any(|call| call.arguments.contains(&variable));
            if parameter.ownership == Ownership::Borrowed && !taken {
                let symbol = self.symbol(SymbolKind::Borrowed { rule: rule_id, variable }, 1);
                parts.push(Part {
                    symbol,
                    variables: vec![variable],
                    child: None,
                    site: Some(Site::Parameter(position)),
                });
            }
        }

        parts
    }

    /// Cuts one rule into productions that join two parts each.
    fn cut<E>(
        &mut self,
        system: &System,
        places: &Places,
        rule_id: RuleId,
        step: &mut impl FnMut() -> Result<(), E>,
    ) -> Result<(), E> {
        let rule = &system.rules[rule_id];
        let mut waiting = Waiting::new(system, rule, self.parts(system, rule_id));
        let Some(mut left) = waiting.widest() else {
            return Ok(()); // a rule has at least one atom
        };

        loop {
            step()?;
            let right = waiting.narrowest(&left);
            let mut variables = left.variables.clone();
            variables.extend(right.iter().flat_map(|right| &right.variables));
            let (interactions, patterns) = waiting.take_bound(places, &variables);

            let last = waiting.parts.is_empty();
            let kept = match last {
                true => (0..rule.parameter_count).map(VariableId::new).collect(),
                false => waiting.still_needed(&variables),
            };
            let result = match last {
                true => SymbolId::new(rule.head.index()),
                false => self.symbol(SymbolKind::Prefix, kept.len()),
            };

            let slots = Slots::new(&variables);
            self.productions.push(Production {
                rule: rule_id,
                left: left.symbol,
                right: right.as_ref().map(|right| right.symbol),
                result,
                shared: right.as_ref().map_or_else(Vec::new, |right| shared(&left, right)),
                interactions,
                patterns,
                output: kept.iter().map(|&variable| slots.of(variable)).collect(),
                variables,
                sites: [left.site, right.as_ref().and_then(|right| right.site)],
                children: [left.child, right.and_then(|right| right.child)],
            });

            if last {
                return Ok(());
            }
            left = Part { symbol: result, variables: kept, child: None, site: None };
        }
    }
}

/// The slot of each bound variable.
struct Slots(FxHashMap<VariableId, usize>);

impl Slots {
    fn new(bound: &[VariableId]) -> Self {
        let mut slots = FxHashMap::default();
        for (slot, &variable) in bound.iter().enumerate() {
            // If a variable is bound twice, use its first slot.
            slots.entry(variable).or_insert(slot);
        }
        Slots(slots)
    }

    /// The slot of a variable that is bound.
    fn of(&self, variable: VariableId) -> usize {
        self.0[&variable]
    }
}

/// The slots of two parts that hold the same variable.
fn shared(left: &Part, right: &Part) -> Vec<SharedSlot> {
    let of_left = Slots::new(&left.variables);
    let slots = right.variables.iter().enumerate();
    slots
        .filter_map(|(slot, &variable)| Some(SharedSlot { left: *of_left.0.get(&variable)?, right: slot }))
        .collect()
}

/// The number of an interaction or a pattern of a rule: interactions first.
type ConditionId = usize;

/// The unprocessed parts, interactions and patterns of a rule.
///
/// Counts are kept per variable, so that a join touches only the data that concerns it. A rule may have
/// thousands of atoms or interactions.
struct Waiting<'a> {
    rule: &'a Rule,
    /// The parts in reverse order, so that the next ones are removed near the end.
    parts: Vec<Part>,
    /// For each variable, the logarithm of its number of places.
    weights: IndexVec<VariableId, f64>,
    /// For each variable, the number of waiting parts that contain it.
    in_parts: IndexVec<VariableId, usize>,
    /// For each variable, whether it was bound.
    is_bound: IndexVec<VariableId, bool>,
    /// For each variable, the interactions and patterns that contain it, and the number of these that have
    /// unbound variables.
    conditions_of: IndexVec<VariableId, Vec<ConditionId>>,
    open_of: IndexVec<VariableId, usize>,
    /// The variables of each interaction and pattern, and how many of them are unbound.
    variables_of: Vec<Vec<VariableId>>,
    unbound: Vec<usize>,
    /// The conditions whose variables are all bound.
    ready: Vec<ConditionId>,
}

impl<'a> Waiting<'a> {
    fn new(system: &System, rule: &'a Rule, mut parts: Vec<Part>) -> Self {
        parts.reverse();
        let interactions = rule.interactions.iter();
        // A quantified interaction keeps no variable in the interface: its summary includes the named
        // participants.
        let interactions = interactions.map(|interaction| {
            let participants: &[_] =
                if interaction.is_quantified() { &[] } else { &interaction.participants };
            distinct(participants.iter().map(|p| p.1))
        });
        let patterns = rule.patterns.iter();
        let patterns = patterns.map(|pattern| distinct(pattern.conditions.iter().map(|part| part.0)));
        let variables_of: Vec<Vec<VariableId>> = interactions.chain(patterns).collect();

        let mut conditions_of: IndexVec<VariableId, Vec<ConditionId>> =
            rule.variables.iter().map(|_| Vec::new()).collect();
        for (condition, variables) in variables_of.iter().enumerate() {
            for &variable in variables.iter() {
                conditions_of[variable].push(condition);
            }
        }

        let mut in_parts: IndexVec<VariableId, usize> = rule.variables.iter().map(|_| 0).collect();
        for part in &parts {
            for variable in part.distinct() {
                in_parts[variable] += 1;
            }
        }

        let weight = |variable: &Variable| {
            let types = variable.types.iter();
            let states: usize = types.map(|&component| system.types[component].states.len()).sum();
            (states.max(2) as f64).ln()
        };

        let unbound: Vec<usize> = variables_of.iter().map(Vec::len).collect();
        Waiting {
            rule,
            parts,
            weights: rule.variables.iter().map(weight).collect(),
            in_parts,
            is_bound: rule.variables.iter().map(|_| false).collect(),
            open_of: conditions_of.iter().map(Vec::len).collect(),
            conditions_of,
            variables_of,
            ready: (0..unbound.len()).filter(|&condition| unbound[condition] == 0).collect(),
            unbound,
        }
    }

    /// Removes the part with the widest interface. Starting with it means that it is joined only once.
    fn widest(&mut self) -> Option<Part> {
        let shows = |&i: &usize| (self.parts[i].child.is_some(), self.parts[i].variables.len());
        let first = (0..self.parts.len()).max_by_key(shows)?;
        Some(self.take(first))
    }

    /// Removes the part whose join with `left` has the narrowest interface.
    fn narrowest(&mut self, left: &Part) -> Option<Part> {
        let count = self.parts.len();
        let costs = (count.saturating_sub(LOOK_AHEAD)..count).rev().map(|i| (i, self.width(left, i)));
        let (next, _) = costs.min_by(|a, b| a.1.total_cmp(&b.1))?;
        Some(self.take(next))
    }

    /// Removes a part and marks its variables as bound.
    fn take(&mut self, position: usize) -> Part {
        let part = self.parts.remove(position);
        for variable in part.distinct() {
            self.in_parts[variable] -= 1;
            if std::mem::replace(&mut self.is_bound[variable], true) {
                continue;
            }
            for &condition in &self.conditions_of[variable] {
                self.unbound[condition] -= 1;
                if self.unbound[condition] == 0 {
                    self.ready.push(condition);
                    for &other in &self.variables_of[condition] {
                        self.open_of[other] -= 1;
                    }
                }
            }
        }
        part
    }

    /// Takes out the interactions and patterns whose variables are all bound, over their slots.
    fn take_bound(
        &mut self,
        places: &Places,
        bound: &[VariableId],
    ) -> (Vec<SlotInteraction>, Vec<SlotPattern>) {
        let mut interactions = Vec::new();
        let mut patterns = Vec::new();
        let mut ready = std::mem::take(&mut self.ready);
        if ready.is_empty() {
            return (interactions, patterns);
        }
        ready.sort_unstable();
        let slots = Slots::new(bound);
        for condition in ready {
            match condition.checked_sub(self.rule.interactions.len()) {
                None => interactions.extend(self.slot_interaction(InteractionId::new(condition), &slots)),
                Some(position) => patterns.push(self.slot_pattern(places, position, &slots)),
            }
        }
        (interactions, patterns)
    }

    fn slot_interaction(&self, id: InteractionId, slots: &Slots) -> Option<SlotInteraction> {
        let interaction =
            Some(&self.rule.interactions[id]).filter(|interaction| !interaction.is_quantified())?;
        let participants = interaction.participants.iter();
        let participants =
            participants.map(|&(port, variable)| SlotParticipant { port, slot: slots.of(variable) });
        Some(participants.collect())
    }

    fn slot_pattern(&self, places: &Places, position: usize, slots: &Slots) -> SlotPattern {
        let pattern = &self.rule.patterns[position];
        let conditions = pattern.conditions.iter().map(|(variable, states)| {
            let places = states.iter().map(|&(component, state)| places.id(component, state));
            let mut matching: Vec<PlaceId> = places.collect();
            matching.sort();
            SlotCondition { slot: slots.of(*variable), matching }
        });
        SlotPattern { group: pattern.group, conditions: conditions.collect() }
    }

    /// Returns the bound variables that must stay in the interface: parameters, and variables of a waiting
    /// part or condition.
    fn still_needed(&self, bound: &[VariableId]) -> Vec<VariableId> {
        let mut kept = distinct(bound.iter().copied());
        kept.retain(|&variable| {
            variable.index() < self.rule.parameter_count
                || self.in_parts[variable] > 0
                || self.open_of[variable] > 0
        });
        kept
    }

    /// Returns the logarithm of the number of interface markings after joining `parts[next]`. Ties are broken
    /// by the number of markings that the join enumerates.
    fn width(&self, left: &Part, next: usize) -> f64 {
        let part = &self.parts[next];
        let variables = part.distinct();
        // Find the conditions whose only unbound variables are in this part.
        let mut missing: FxHashMap<ConditionId, usize> = FxHashMap::default();
        let mut closed_of: FxHashMap<VariableId, usize> = FxHashMap::default();
        for &variable in variables.iter().filter(|&&variable| !self.is_bound[variable]) {
            for &condition in &self.conditions_of[variable] {
                let missing = missing.entry(condition).or_insert(self.unbound[condition]);
                *missing -= 1;
                if *missing == 0 {
                    for &v in &self.variables_of[condition] {
                        *closed_of.entry(v).or_default() += 1;
                    }
                }
            }
        }
        let is_needed = |variable: VariableId| {
            variable.index() < self.rule.parameter_count
                || self.in_parts[variable] > usize::from(variables.binary_search(&variable).is_ok())
                || self.open_of[variable] > closed_of.get(&variable).copied().unwrap_or(0)
        };
        let bound = distinct(left.variables.iter().chain(&variables).copied());
        let kept: f64 = bound.iter().filter(|&&v| is_needed(v)).map(|&v| self.weights[v]).sum();
        let joined: f64 = bound.iter().map(|&v| self.weights[v]).sum();
        kept + 0.01 * joined
    }
}
