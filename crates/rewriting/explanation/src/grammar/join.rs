//! Enumeration of the productions of one rule for one kind of invariant.
//!
//! The parts and shapes that the certificate lists are combined atom by atom, and each combination is checked
//! against all transitions of the rule.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_model::component::StateId;
use paramcheck_rewriting_model::rule::{Atom, InteractionId, Rule, RuleId, VariableId};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::parts::Parts;
use super::quantified_interaction::QuantifiedInteractions;
use super::{
    Content, Dropped, Grammar, Production, Shape, Weights, is_decomposable, is_nothing, is_relative,
};
use crate::NotExplained;

/// The limits on the number of productions, and on the number of attempts to build one.
const MAX_PRODUCTIONS: usize = 20_000;
const MAX_ATTEMPTS: usize = 2_000_000;

/// The state of the backtracking search for productions.
pub(super) struct Join<'a, 's> {
    pub(super) steps: Steps<'a>,
    pub(super) quantified_interactions: &'a mut QuantifiedInteractions<'s>,
    pub(super) parts: &'a Parts,
    pub(super) budget: &'a Budget,
    pub(super) attempts: &'a mut usize,
    pub(super) grammar: &'a mut Grammar,
    /// The content of each variable, if it has been chosen.
    pub(super) bound: Vec<Option<Content>>,
    /// The initial states of each instance atom so far.
    pub(super) starts: Vec<Vec<StateId>>,
    /// The initial weight of the instance atoms and children so far.
    pub(super) initial: i64,
    pub(super) children: Vec<usize>,
}

impl Join<'_, '_> {
    /// Enumerates the choices for the atoms from `position` on.
    pub(super) fn atoms(&mut self, position: usize) -> Result<(), NotExplained> {
        *self.attempts += 1;
        if *self.attempts > MAX_ATTEMPTS {
            return Err(NotExplained::TooLarge);
        }
        if self.attempts.is_multiple_of(1024) {
            self.budget.check()?;
        }
        let (id, rule) = self.steps.rule;
        match rule.atoms.get(position) {
            None => self.borrowed(0),
            Some(Atom::Instance(atom)) => {
                let known =
                    self.parts.get(&(self.steps.kind, id, atom.variable)).map_or(&[][..], Vec::as_slice);
                let fitting = known.iter().filter(|content| content.0 == atom.component);
                for content in fitting.cloned().collect::<Vec<_>>() {
                    if !self.steps.keeps_internal(&content) {
                        continue;
                    }
                    for (weight, starts) in self.classes(&content.1, &atom.initial) {
                        self.starts.push(starts);
                        self.initial += weight;
                        self.bind(&[atom.variable], std::slice::from_ref(&content), |join| {
                            join.atoms(position + 1)
                        })?;
                        self.initial -= weight;
                        self.starts.pop();
                    }
                }
                Ok(())
            }
            Some(Atom::Predicate(call)) => {
                for shape in 0..self.grammar.shapes.len() {
                    let Shape { kind, predicate, contents, initial, .. } = &self.grammar.shapes[shape];
                    if (*kind, *predicate) == (self.steps.kind, call.predicate) {
                        let contents = contents.clone();
                        let initial = *initial;
                        self.children.push(shape);
                        self.initial += initial;
                        self.bind(&call.arguments, &contents, |join| join.atoms(position + 1))?;
                        self.initial -= initial;
                        self.children.pop();
                    }
                }
                Ok(())
            }
        }
    }

    /// Enumerates the contents of the parameters that occur in no atom, from `position` on.
    fn borrowed(&mut self, position: usize) -> Result<(), NotExplained> {
        let (id, rule) = self.steps.rule;
        if position >= rule.parameter_count {
            return self.finish();
        }
        if self.bound[position].is_some() {
            return self.borrowed(position + 1);
        }
        let variable = VariableId::new(position);
        let known = self.parts.get(&(self.steps.kind, id, variable)).map_or(&[][..], Vec::as_slice);
        for content in known.iter().cloned() {
            self.bind(&[variable], &[content], |join| join.borrowed(position + 1))?;
        }
        Ok(())
    }

    /// Binds `variables` to `contents` and calls `next`, unless that conflicts with their types or earlier
    /// bindings.
    fn bind(
        &mut self,
        variables: &[VariableId],
        contents: &[Content],
        next: impl FnOnce(&mut Self) -> Result<(), NotExplained>,
    ) -> Result<(), NotExplained> {
        let (_, rule) = self.steps.rule;
        let before = self.bound.clone();
        let mut agrees = variables.len() == contents.len();
        for (variable, content) in variables.iter().zip(contents) {
            let place = &mut self.bound[variable.index()];
            agrees &= rule.variables[*variable].types.contains(&content.0);
            agrees &= place.as_ref().is_none_or(|known| known == content);
            *place = Some(content.clone());
        }
        let result = if agrees { next(self) } else { Ok(()) };
        self.bound = before;
        result
    }

    /// Groups the initial states of a component by weight. For kinds that count only changes, there is one
    /// group.
    fn classes(&self, weights: &Weights, initial: &[StateId]) -> BTreeMap<i64, Vec<StateId>> {
        let mut classes: BTreeMap<i64, Vec<StateId>> = BTreeMap::new();
        for state in initial {
            let weight = if is_relative(self.steps.kind) { 0 } else { weights[state.index()] };
            classes.entry(weight).or_default().push(*state);
        }
        classes
    }

    /// For decomposable kinds, returns whether the chosen set is empty, and `None` if the set decomposes.
    /// That is the case if a hidden part in a child, which shares no step with the rest, is combined with
    /// further places.
    fn is_empty(&self, bound: &[Content]) -> Option<bool> {
        if !is_decomposable(self.steps.kind) || !self.quantified_interactions.is_empty() {
            return Some(false);
        }
        let children = || self.children.iter().map(|child| &self.grammar.shapes[*child]);
        let hidden = children().filter(|child| child.is_hidden() && !child.is_empty).count();
        let seen = bound.iter().filter(|(_, weights)| !is_nothing(weights)).count();
        (hidden == 0 || hidden + seen == 1).then_some(hidden + seen == 0)
    }

    /// Adds the chosen production if its shape is listed and every transition preserves the set.
    fn finish(&mut self) -> Result<(), NotExplained> {
        let (id, rule) = self.steps.rule;
        let Some(bound) = self.bound.iter().cloned().collect::<Option<Vec<Content>>>() else { return Ok(()) };
        let contents = bound[..rule.parameter_count].to_vec();
        let initial = match usize::try_from(self.initial) {
            Ok(sum) if !is_relative(self.steps.kind) => i64::from(self.steps.kind.saturate(sum)),
            _ => 0,
        };
        let Some(is_empty) = self.is_empty(&bound) else { return Ok(()) };
        let outline = Shape { contents, initial, is_empty, ..Shape::unlisted(self.steps.kind, rule.head) };
        let shapes = self.listed_as(&outline, &bound);
        if shapes.is_empty() {
            return Ok(());
        }
        let Some((mut needs, mut is_constant)) = self.steps.all_keep(&bound) else { return Ok(()) };
        needs.extend(&self.quantified_interactions.needs);
        is_constant &= self.quantified_interactions.is_empty();
        let places: Vec<Weights> =
            rule.instance_atoms().map(|atom| bound[atom.variable.index()].1.clone()).collect();
        for (atom, weights) in rule.instance_atoms().zip(&places) {
            let mut alone = self.steps.system.types[atom.component].internal_transitions();
            is_constant &= alone
                .all(|(_, transition)| weights[transition.from.index()] == weights[transition.to.index()]);
        }
        let children = self.children.clone();
        let production = Production {
            shape: shapes[0],
            rule: id,
            places,
            starts: self.starts.clone(),
            children,
            needs,
            is_constant,
        };
        shapes.into_iter().try_for_each(|shape| self.add(Production { shape, ..production.clone() }))
    }

    /// The listed shapes that match `outline` and have a minimal summary among those that cover the set's
    /// own.
    fn listed_as(&mut self, outline: &Shape, bound: &[Content]) -> Vec<usize> {
        let shapes = &self.grammar.shapes;
        let head = |shape: &Shape| (shape.kind, shape.predicate, shape.initial, shape.is_empty);
        let below: Vec<_> = self.children.iter().map(|child| &shapes[*child].summary).collect();
        let (summary, is_kept) =
            self.quantified_interactions.at_node(outline.kind, self.steps.rule.0, bound, &below);
        let covers = |shape: usize, summary| {
            self.quantified_interactions.algebra.covers(&shapes[shape].summary, summary)
        };
        let alike = (0..shapes.len())
            .filter(|at| head(&shapes[*at]) == head(outline) && shapes[*at].contents == outline.contents);
        let all: Vec<usize> = alike.filter(|at| is_kept && covers(*at, &summary)).collect();
        all.iter()
            .copied()
            .filter(|shape| {
                !all.iter().any(|other| other != shape && covers(*shape, &shapes[*other].summary))
            })
            .collect()
    }

    fn add(&mut self, production: Production) -> Result<(), NotExplained> {
        let id = production.rule;
        let productions = &mut self.grammar.productions;
        if self.grammar.of_rule[id].iter().any(|known| productions[*known] == production) {
            return Ok(());
        }
        if productions.len() >= MAX_PRODUCTIONS {
            return Err(NotExplained::TooLarge);
        }
        self.grammar.of_rule[id].push(productions.len());
        productions.push(production);
        Ok(())
    }
}

/// A check of sets of one kind against the transitions of one rule, except for quantified interactions.
pub(super) struct Steps<'a> {
    pub(super) system: &'a System,
    pub(super) rule: (RuleId, &'a Rule),
    pub(super) kind: InvariantKind,
    pub(super) dropped: &'a [Dropped],
}

impl Steps<'_> {
    pub(super) fn keeps_internal(&self, (component, weights): &Content) -> bool {
        let mut transitions = self.system.types[*component].internal_transitions();
        transitions.all(|(_, transition)| {
            self.kind.admits_transition(weights[transition.from.index()], weights[transition.to.index()])
        })
    }

    /// Applies [`Steps::keeps`] to all interactions that are not quantified.
    pub(super) fn all_keep(&self, bound: &[Content]) -> Option<(BTreeSet<usize>, bool)> {
        let mut needs = BTreeSet::new();
        let mut is_constant = true;
        for (interaction, _) in
            self.rule.1.interactions.enumerate().filter(|(_, interaction)| !interaction.is_quantified())
        {
            let (broken_without, constant) = self.keeps(interaction, bound)?;
            needs.extend(broken_without);
            is_constant &= constant;
        }
        Some((needs, is_constant))
    }

    /// Returns `None` unless all live transitions of an interaction preserve the set. Otherwise, returns the
    /// dead transitions that would not, and whether the live ones leave the weight unchanged.
    fn keeps(&self, interaction: InteractionId, bound: &[Content]) -> Option<(Vec<usize>, bool)> {
        let (id, rule) = self.rule;
        let participants = &rule.interactions[interaction].participants;
        // Count the transitions by their weights before and after. There are far fewer such pairs than
        // transitions.
        let mut counts: BTreeMap<(i64, i64), u128> = BTreeMap::from([((0, 0), 1)]);
        for (port, variable) in participants {
            let (component, weights) = &bound[variable.index()];
            let mut next: BTreeMap<(i64, i64), u128> = BTreeMap::new();
            for (_, transition) in self.system.types[*component].transitions_on(*port) {
                for ((pre, post), count) in &counts {
                    let sums =
                        (pre + weights[transition.from.index()], post + weights[transition.to.index()]);
                    let sum = next.entry(sums).or_default();
                    *sum = sum.saturating_add(*count);
                }
            }
            counts = next;
        }
        let mut broken = Vec::new();
        for (position, dropped) in self.dropped.iter().enumerate() {
            let types = dropped.moves.iter().map(|step| step.0);
            let is_here = (dropped.rule, dropped.interaction) == (id, interaction)
                && types.eq(participants.iter().map(|(_, variable)| bound[variable.index()].0));
            if !is_here {
                continue;
            }
            let mut pre = 0;
            let mut post = 0;
            for ((_, from, to), (_, variable)) in dropped.moves.iter().zip(participants) {
                let weights = &bound[variable.index()].1;
                pre += weights[from.index()];
                post += weights[to.index()];
            }
            if let Some(count) = counts.get_mut(&(pre, post)) {
                *count = count.saturating_sub(1);
            }
            if !self.kind.admits_transition(pre, post) {
                broken.push(position);
            }
        }
        counts.retain(|_, count| *count > 0);
        let keeps = counts.keys().all(|(pre, post)| self.kind.admits_transition(*pre, *post));
        keeps.then(|| (broken, counts.keys().all(|(pre, post)| pre == post)))
    }
}
