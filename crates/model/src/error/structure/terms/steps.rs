//! The term of a node from those of its atoms, one at a time.
//!
//! A rule and an order of its parts come in. Each [`Step`] says which interactions are complete with its part,
//! and what can be forgotten then. So terms inside a rule are as few as its cut is narrow. The term at the end
//! is the same for every order.

use std::sync::Arc;

use paramcheck_text::index::{Idx, IndexVec};

use super::literal::Change;
use super::{NoTerm, TermId, Terms};
use crate::component::{PortId, TypeId};
use crate::rule::{InteractionId, RuleId, VariableId};
use crate::system::System;

/// What is to do when one part of a rule is added to those before it.
#[derive(Clone, Debug)]
pub struct Step {
    variables: Vec<VariableId>,
    enter: Option<Change>,
    /// The ports that interactions ask of the variables that are new, by their positions in the part.
    asked: Vec<(usize, PortId, InteractionId)>,
    /// The interactions whose participants are all there now.
    complete: Vec<(InteractionId, Change)>,
    finish: Vec<Change>,
}

/// A part of a rule.
#[derive(Clone, Copy, Debug)]
pub enum Part {
    /// The atom at this position.
    Atom(usize),
    /// A borrowed parameter that no atom has.
    Parameter(VariableId),
}

/// What some parts of a rule show together.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Partial {
    /// Their term.
    pub term: TermId,
    /// The interactions, not complete yet, of which a participant lacks the port; ascending.
    pub vanished: Vec<InteractionId>,
}

impl From<TermId> for Partial {
    fn from(term: TermId) -> Self {
        Partial { term, vanished: Vec::new() }
    }
}

/// The steps for all parts of a rule, in this order.
pub fn steps(system: &System, rule: RuleId, order: &[Part]) -> Vec<Step> {
    let rule = &system.rules[rule];
    // Per variable the step and the position at which it comes, and the last step that needs it.
    let mut first: IndexVec<VariableId, Option<(usize, usize)>> =
        rule.variables.iter().map(|_| None).collect();
    let mut last: IndexVec<VariableId, usize> = rule.variables.iter().map(|_| 0).collect();
    let mut steps = Vec::new();
    for (step, &part) in order.iter().enumerate() {
        let (variables, atom) = match part {
            Part::Atom(atom) => (rule.atoms[atom].variables().to_vec(), Some(atom)),
            Part::Parameter(variable) => (vec![variable], None),
        };
        for (position, &variable) in variables.iter().enumerate() {
            first[variable].get_or_insert((step, position));
            last[variable] = step;
        }
        let enter = atom.map(|atom| Change::Enter { atom, arguments: variables.clone() });
        steps.push(Step { variables, enter, asked: vec![], complete: vec![], finish: vec![] });
    }
    for (id, interaction) in rule.interactions.enumerate().filter(|(_, one)| one.participants.len() > 1) {
        let mut complete = 0;
        for &(port, variable) in &interaction.participants {
            let Some((step, position)) = first[variable] else {
                unreachable!("the order has a part for every variable")
            };
            steps[step].asked.push((position, port, id));
            complete = complete.max(step);
        }
        steps[complete].complete.push((id, Change::Tie(interaction.participants.clone())));
        for &(_, one) in &interaction.participants {
            last[one] = last[one].max(complete);
        }
    }
    let mut hidden = vec![Vec::new(); order.len()];
    for (variable, &step) in last.enumerate().skip(rule.parameter_count) {
        hidden[step].push(variable);
    }
    for ((step, hidden), run) in steps.iter_mut().zip(hidden).zip(runs(rule.atoms.len(), order)) {
        step.finish.push(Change::Forget { run, hidden });
    }
    if let Some(step) = steps.last_mut() {
        let parameters = system.predicates[rule.head].parameters.iter().map(|one| one.ownership).collect();
        step.finish.push(Change::End { head: rule.head, parameters });
    }
    steps
}

/// For each part the atoms side by side with it, of those up to it.
fn runs(atoms: usize, order: &[Part]) -> impl Iterator<Item = std::ops::Range<usize>> {
    // Per gap between atoms at which a run ends, the gap at its other end.
    let mut across: Vec<usize> = (0..=atoms).collect();
    order.iter().map(move |&part| {
        let Part::Atom(atom) = part else { return 0..0 };
        let (start, end) = (across[atom], across[atom + 1]);
        (across[start], across[end]) = (end, start);
        start..end
    })
}

/// The parts of a rule: the parameters that no atom has, then the atoms as they are written.
pub fn parts(system: &System, rule: RuleId) -> Vec<Part> {
    let rule = &system.rules[rule];
    let parameters = (0..rule.parameter_count).map(VariableId::new);
    let loose = parameters.filter(|one| !rule.atoms.iter().any(|atom| atom.variables().contains(one)));
    loose.map(Part::Parameter).chain((0..rule.atoms.len()).map(Part::Atom)).collect()
}

impl Terms {
    /// Adds a part that has `term` to those before it; before the first there is [`Terms::nothing`]. `type_at`
    /// gives the component types of the part's variables, by position.
    ///
    /// # Errors
    /// A limit was reached.
    pub fn add(
        &mut self,
        system: &System,
        before: Partial,
        step: &Step,
        term: TermId,
        type_at: impl Fn(usize) -> TypeId,
    ) -> Result<Partial, NoTerm> {
        let Partial { term: mut all, mut vanished } = before;
        if let Some(enter) = &step.enter {
            let term = self.change(term, enter)?;
            all = self.join(all, term)?;
        }
        if self.has_ties {
            let lacks =
                |position, port| system.types[type_at(position)].transitions_on(port).next().is_none();
            vanished.extend(step.asked.iter().filter(|one| lacks(one.0, one.1)).map(|one| one.2));
            vanished.sort_unstable();
            vanished.dedup();
            for (id, tie) in &step.complete {
                if let Ok(at) = vanished.binary_search(id) {
                    vanished.remove(at);
                } else {
                    all = self.change(all, tie)?;
                }
            }
        }
        let term = step.finish.iter().try_fold(all, |all, change| self.change(all, change))?;
        Ok(Partial { term, vanished })
    }

    /// The term of a node with `rule`, given the terms of its `atoms` as they are written, and the types of the
    /// components that its variables are bound to.
    ///
    /// # Errors
    /// A limit was reached.
    pub fn node(
        &mut self,
        system: &System,
        rule: RuleId,
        atoms: &[TermId],
        type_of: impl Fn(VariableId) -> TypeId,
    ) -> Result<TermId, NoTerm> {
        let steps =
            self.in_order.entry(rule).or_insert_with(|| steps(system, rule, &parts(system, rule)).into());
        let (steps, nothing) = (Arc::clone(steps), self.nothing()?);
        let terms = std::iter::repeat_n(nothing, steps.len() - atoms.len()).chain(atoms.iter().copied());
        let mut all = Partial::from(nothing);
        for (step, term) in steps.iter().zip(terms) {
            all = self.add(system, all, step, term, |position| type_of(step.variables[position]))?;
        }
        Ok(all.term)
    }
}
