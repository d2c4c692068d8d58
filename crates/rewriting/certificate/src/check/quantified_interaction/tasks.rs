//! Derives from the model the products that each rule needs for quantified interactions.
//!
//! A rule has a [`Task`] for each of its quantified interactions, for each pending key of each predicate
//! atom, and for each interior key of its head. Tasks and keys generate each other up to a fixed point.
//! Regions are interpreted here directly, without the functions that the engine calls.

use std::collections::BTreeMap;

use paramcheck_rewriting_model::component::{PortId, TypeId};
use paramcheck_rewriting_model::quantified_interaction::{Beyond, Quantifier, Region, Side};
use paramcheck_rewriting_model::rule::{Atom, InteractionId, Ownership, PredicateId, RuleId, VariableId};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;

use crate::check::base::{Choice, Combination, Move};
use crate::check::premises::occurring_rules;
use crate::check::rejection::Rejection;
use crate::data::Choices;

/// A way to take part: by one of these moves, as the `some` with this bit; 0 for `all` and for the named.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Offer {
    pub bit: u32,
    pub port: PortId,
    pub moves: Vec<Move>,
}

impl Offer {
    /// Creates an offer of every transition on `port`.
    pub(super) fn whole(system: &System, bit: u32, port: PortId) -> Offer {
        let types = system.types.enumerate();
        let moves =
            types.flat_map(|(id, one)| one.transitions_on(port).map(move |(_, t)| (id, t.from, t.to)));
        Offer { bit, port, moves: moves.collect() }
    }

    /// Whether a component of this type must take part.
    pub(super) fn binds(&self, system: &System, component: TypeId) -> bool {
        self.bit == 0 && system.types[component].transitions_on(self.port).next().is_some()
    }
}

/// A quantified interaction, possibly with fewer transitions for its participants.
#[derive(Clone, Debug)]
pub(super) struct Variant {
    of: Option<Choices>,
    rule: RuleId,
    /// The offers of the named participants, followed by those of the quantified participants.
    offers: Vec<Offer>,
    named: Vec<VariableId>,
    regions: Vec<Region>,
}

impl Variant {
    fn whole(system: &System, rule: RuleId, id: InteractionId) -> Variant {
        let interaction = &system.rules[rule].interactions[id];
        let (mut offers, named): (Vec<_>, _) = interaction
            .participants
            .iter()
            .map(|&(port, variable)| (Offer::whole(system, 0, port), variable))
            .unzip();
        for term in &interaction.quantified {
            let bit = if term.quantifier == Quantifier::Some { next_bit(&offers) } else { 0 };
            offers.push(Offer::whole(system, bit, term.port));
        }
        let regions = interaction.quantified.iter().map(|term| term.region.clone()).collect();
        Variant { of: None, rule, offers, named, regions }
    }

    /// The positions of the offers that a combination has a move for.
    fn single(&self) -> Vec<usize> {
        (0..self.offers.len()).filter(|&at| at < self.named.len() || self.offers[at].bit != 0).collect()
    }

    fn doing(mut self, moves: &[Move]) -> Variant {
        for (at, one) in self.single().into_iter().zip(moves) {
            self.offers[at].moves = vec![*one];
        }
        self
    }

    /// The choices that `combination` represents, or `None` if its interaction is not quantified.
    pub(super) fn of(system: &System, of: Choices, combination: &Combination) -> Option<Variant> {
        let mut variant =
            Variant::whole(system, combination.rule, combination.interaction).doing(&combination.moves);
        if let Some(Choice { quantified: all, transition: one }) = combination.choice {
            let port = variant.offers[variant.named.len() + all].port;
            variant.offers.push(Offer { bit: next_bit(&variant.offers), port, moves: vec![one] });
            variant.regions.push(variant.regions[all].clone());
        }
        (!variant.regions.is_empty()).then_some(Variant { of: Some(of), ..variant })
    }

    /// All choices of all quantified interactions of the model, except the dropped ones.
    ///
    /// # Errors
    /// [`Rejection::Stopped`].
    pub(super) fn steps(
        system: &System,
        dropped: &[Combination],
        budget: &Budget,
    ) -> Result<Vec<Variant>, Rejection> {
        let mut variants = Vec::new();
        for rule in occurring_rules(system) {
            for (id, _) in system.rules[rule].interactions.enumerate().filter(|(_, one)| one.is_quantified())
            {
                // A dropped choice only narrows what its `all` offers.
                let mut variant = Variant::whole(system, rule, id);
                let mut gone = Vec::new();
                for removed in
                    dropped.iter().filter(|removed| (removed.rule, removed.interaction) == (rule, id))
                {
                    match removed.choice {
                        Some(Choice { quantified: all, transition: never }) => {
                            variant.offers[variant.named.len() + all].moves.retain(|m| *m != never)
                        }
                        None => gone.push(&removed.moves),
                    }
                }
                if gone.is_empty() {
                    variants.push(variant);
                    continue;
                }

                // To leave out a combination, each of the others becomes a variant of its own.
                for moves in variant.combinations(system, budget)? {
                    if !gone.contains(&&moves) {
                        variants.push(variant.clone().doing(&moves));
                    }
                }
            }
        }
        Ok(variants)
    }

    fn combinations(&self, system: &System, budget: &Budget) -> Result<Vec<Vec<Move>>, Rejection> {
        let mut all = vec![Vec::new()];
        for at in self.single() {
            let types =
                self.named.get(at).map(|&variable| &system.rules[self.rule].variables[variable].types);
            for begun in std::mem::take(&mut all) {
                budget.check()?;
                let moves = self.offers[at]
                    .moves
                    .iter()
                    .filter(|local_move| types.is_none_or(|types| types.contains(&local_move.0)));
                all.extend(moves.map(|local_move| [&begun[..], &[*local_move]].concat()));
            }
        }
        Ok(all)
    }
}

fn next_bit(offers: &[Offer]) -> u32 {
    offers.iter().map(|offer| offer.bit).sum::<u32>() + 1
}

/// The index of a set of values in a predicate's summary.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Key {
    pub of: Option<Choices>,
    /// At least one term. In a pending key, each term records how its region extends beyond the subtree.
    pub terms: Vec<(Offer, Option<Beyond>)>,
    /// The borrowed parameters that a pending quantified interaction names.
    pub named: Vec<usize>,
}

impl Key {
    pub(super) fn is_pending(&self) -> bool {
        self.terms.iter().any(|(_, beyond)| beyond.is_some())
    }
}

/// One product over the atoms of a rule.
#[derive(Debug, Default)]
pub(super) struct Task {
    pub of: Option<Choices>,
    /// For each atom, the key of its predicate that is a factor.
    pub below: Vec<Option<usize>>,
    /// The variables whose components are factors.
    pub offers: BTreeMap<VariableId, Vec<Offer>>,
    /// The variables that no quantified participant covers.
    pub named: Vec<VariableId>,
    /// The bits of the `some` that must be picked by now.
    pub due: u32,
    /// The key of the head that receives the product, or `None` if the quantified interaction ends here.
    pub result: Option<usize>,
}

/// The keys and tasks of some variants.
pub(super) struct QuantifiedInteractions<'a> {
    pub(super) system: &'a System,
    pub(super) keys: IndexVec<PredicateId, Vec<Key>>,
    pub(super) tasks: IndexVec<RuleId, Vec<Task>>,
    /// The terms of each key, in the notation of certificates.
    pub(super) names: IndexVec<PredicateId, Vec<Vec<String>>>,
    /// The keys that have no tasks yet.
    new: Vec<(PredicateId, usize)>,
}

impl<'a> QuantifiedInteractions<'a> {
    /// # Errors
    /// [`Rejection::Model`] if two `all` cover one component, [`Rejection::Stopped`].
    pub(super) fn new(system: &'a System, variants: &[Variant], budget: &Budget) -> Result<Self, Rejection> {
        let mut all = QuantifiedInteractions {
            system,
            keys: system.predicates.iter().map(|_| Vec::new()).collect(),
            tasks: system.rules.iter().map(|_| Vec::new()).collect(),
            names: IndexVec::new(),
            new: Vec::new(),
        };
        for variant in variants {
            budget.check()?;
            all.own(variant)?;
        }

        // A task may create keys. A pending key needs tasks where its predicate is used, and any other where
        // it is defined.
        let rules = occurring_rules(system);
        while let Some((predicate, position)) = all.new.pop() {
            budget.check()?;
            let key = all.keys[predicate][position].clone();
            for &rule in &rules {
                if key.is_pending() {
                    all.pending(rule, predicate, position, &key)?;
                } else if system.rules[rule].head == predicate {
                    let parameters = (0..system.rules[rule].parameter_count).map(VariableId::new).collect();
                    let task = all.task(rule, &key, parameters, |_, _| true)?;
                    all.tasks[rule].push(Task { result: Some(position), ..task });
                }
            }
        }

        let names = |key: &Key| key.terms.iter().map(|(offer, beyond)| all.name(offer, *beyond)).collect();
        let names = all.keys.iter().map(|keys| keys.iter().map(names).collect()).collect();
        Ok(QuantifiedInteractions { names, ..all })
    }

    fn own(&mut self, variant: &Variant) -> Result<(), Rejection> {
        let (named, quantified) = variant.offers.split_at(variant.named.len());
        let beyond = variant.regions.iter().map(|region| match region {
            Region::In(_) => None,
            Region::Around { side, within } => {
                Some(Beyond { side: side.map(|side| side.0), within: *within })
            }
        });
        let key = Key {
            of: variant.of,
            terms: quantified.iter().cloned().zip(beyond).collect(),
            named: Vec::new(),
        };
        let covers = |term: usize, atom: usize| match &variant.regions[term] {
            Region::In(atoms) => atoms.contains(&atom),
            Region::Around { side: None, .. } => true,
            Region::Around { side: Some((Side::Left, of)), .. } => atom < *of,
            Region::Around { side: Some((Side::Right, of)), .. } => atom > *of,
        };
        let mut task = self.task(variant.rule, &key, variant.named.clone(), covers)?;
        task.offers.extend(
            variant.named.iter().zip(named).map(|(variable, offer)| (*variable, vec![offer.clone()])),
        );
        self.add(variant.rule, task, &key);
        Ok(())
    }

    fn pending(
        &mut self,
        rule: RuleId,
        predicate: PredicateId,
        position: usize,
        key: &Key,
    ) -> Result<(), Rejection> {
        for (from, atom) in self.system.rules[rule].atoms.iter().enumerate() {
            if let Atom::Predicate(call) = atom
                && call.predicate == predicate
            {
                let covers = |term: usize, atom: usize| match key.terms[term].1.and_then(|beyond| beyond.side)
                {
                    None => atom != from,
                    Some(Side::Left) => atom < from,
                    Some(Side::Right) => atom > from,
                };
                let named = key.named.iter().map(|&parameter| call.arguments[parameter]).collect();
                let mut task = self.task(rule, key, named, covers)?;
                task.below[from] = Some(position);
                self.add(rule, task, key);
            }
        }
        Ok(())
    }

    /// The product over the components that the atoms create, except the `named` ones. Each atom uses the
    /// terms of `key` for which `covers(term, atom)` holds.
    fn task(
        &mut self,
        id: RuleId,
        key: &Key,
        named: Vec<VariableId>,
        covers: impl Fn(usize, usize) -> bool,
    ) -> Result<Task, Rejection> {
        let system = self.system;
        let rule = &self.system.rules[id];
        let mut task = Task { of: key.of, below: vec![None; rule.atoms.len()], named, ..Task::default() };
        for (at, atom) in rule.atoms.iter().enumerate() {
            let terms = (0..key.terms.len()).filter(|&term| covers(term, at));
            let offers: Vec<Offer> = terms.map(|term| key.terms[term].0.clone()).collect();
            if offers.is_empty() {
                continue;
            }

            // A predicate atom creates its owned arguments. A key of the predicate summarizes its interior.
            let mut created = atom.variables().to_vec();
            if let Atom::Predicate(call) = atom {
                let terms = offers.iter().map(|offer| (offer.clone(), None)).collect();
                task.below[at] =
                    Some(self.number(call.predicate, Key { of: key.of, terms, named: Vec::new() }));
                created = self
                    .parameters(call.predicate, Ownership::Owned)
                    .map(|owned| call.arguments[owned])
                    .collect();
            }

            // Each created component that is not named gets the offers, of which at most one may bind it.
            for variable in created.into_iter().filter(|variable| !task.named.contains(variable)) {
                let is_twice =
                    |of: &TypeId| offers.iter().filter(|offer| offer.binds(system, *of)).count() > 1;
                if rule.variables[variable].types.iter().any(is_twice) {
                    let problem = format!("two `all` cover `{}`", rule.variables[variable].name);
                    return Err(Rejection::Model { rule: rule.label.clone(), problem });
                }
                task.offers.insert(variable, offers.clone());
            }
        }
        Ok(task)
    }

    /// Adds a task for a quantified interaction with the terms of `key`. The terms that do not end at this
    /// node remain pending.
    fn add(&mut self, rule: RuleId, mut task: Task, key: &Key) {
        let head = self.system.rules[rule].head;
        let goes_on =
            |(_, beyond): &(Offer, Option<Beyond>)| beyond.is_some_and(|beyond| beyond.within != Some(head));
        let (terms, ended): (Vec<_>, Vec<_>) = key.terms.iter().cloned().partition(goes_on);
        task.due = ended.iter().map(|(offer, _)| offer.bit).sum();
        if !terms.is_empty() {
            let borrowed = self.parameters(head, Ownership::Borrowed);
            let named =
                borrowed.filter(|&variable| task.named.contains(&VariableId::new(variable))).collect();
            task.result = Some(self.number(head, Key { of: key.of, terms, named }));
        }
        self.tasks[rule].push(task);
    }

    fn parameters(&self, predicate: PredicateId, ownership: Ownership) -> impl Iterator<Item = usize> {
        let parameters = &self.system.predicates[predicate].parameters;
        (0..parameters.len()).filter(move |&at| parameters[at].ownership == ownership)
    }

    fn number(&mut self, predicate: PredicateId, key: Key) -> usize {
        let keys = &mut self.keys[predicate];
        keys.iter().position(|known| *known == key).unwrap_or_else(|| {
            keys.push(key);
            self.new.push((predicate, keys.len() - 1));
            keys.len() - 1
        })
    }
}
