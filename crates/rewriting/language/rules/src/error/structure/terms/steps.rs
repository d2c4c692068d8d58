//! Computes the term of a node incrementally, one atom at a time.
//!
//! The input is a rule and an order of its parts. Each [`Step`] records which interactions its part
//! completes, and which variables can be forgotten afterward. The number of intermediate terms therefore
//! depends on the width of the cut between the parts already added and the remaining ones. The final term is
//! the same for every order.

use std::sync::Arc;

use paramcheck_base::index::{Idx, IndexVec};

use super::literal::Change;
use super::{NoTerm, TermId, Terms};
use crate::component::{PortId, TypeId};
use crate::rule::{InteractionId, RuleId, VariableId};
use crate::system::System;

/// The operations that add one part of a rule to the parts before it.
#[derive(Clone, Debug)]
pub struct Step {
    variables: Vec<VariableId>,
    enter: Option<Change>,
    /// The ports that interactions require of the variables that first occur in this part. Each variable is
    /// given by its position in the part.
    required_ports: Vec<(usize, PortId, InteractionId)>,
    /// The interactions whose last participant is added by this step.
    complete: Vec<(InteractionId, Change)>,
    finish: Vec<Change>,
}

/// A part of a rule.
#[derive(Clone, Copy, Debug)]
pub enum Part {
    /// The atom at this position in the rule.
    Atom(usize),
    /// A borrowed parameter that occurs in no atom.
    Parameter(VariableId),
}

/// The summary of the parts of a rule that have been added so far.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Partial {
    /// The term of these parts.
    pub term: TermId,
    /// The incomplete interactions in which some participant lacks its port, in ascending order.
    pub vanished: Vec<InteractionId>,
}

impl From<TermId> for Partial {
    fn from(term: TermId) -> Self {
        Partial { term, vanished: Vec::new() }
    }
}

/// Returns the steps that add all parts of a rule in the given order.
pub fn steps(system: &System, rule: RuleId, order: &[Part]) -> Vec<Step> {
    let rule = &system.rules[rule];
    // For each variable, the step and position of its first occurrence, and the last step that uses it.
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
        steps.push(Step { variables, enter, required_ports: vec![], complete: vec![], finish: vec![] });
    }

    for (id, interaction) in
        rule.interactions.enumerate().filter(|(_, interaction)| interaction.participants.len() > 1)
    {
        let mut complete = 0;
        for &(port, variable) in &interaction.participants {
            let Some((step, position)) = first[variable] else {
                unreachable!("the order has a part for every variable")
            };
            steps[step].required_ports.push((position, port, id));
            complete = complete.max(step);
        }
        steps[complete].complete.push((id, Change::Tie(interaction.participants.clone())));
        for &(_, variable) in &interaction.participants {
            last[variable] = last[variable].max(complete);
        }
    }

    // A link is added with the later of its arguments.
    for applied in &rule.links {
        let [x, y] = applied.arguments[..] else { continue };
        let Some((complete, _)) = first[x].max(first[y]) else {
            unreachable!("the order has a part for every variable")
        };
        steps[complete].finish.push(Change::Link(applied.link, [x, y]));
        last[x] = last[x].max(complete);
        last[y] = last[y].max(complete);
    }

    let mut hidden = vec![Vec::new(); order.len()];
    for (variable, &step) in last.enumerate().skip(rule.parameter_count) {
        hidden[step].push(variable);
    }
    for ((step, hidden), run) in steps.iter_mut().zip(hidden).zip(runs(rule.atoms.len(), order)) {
        step.finish.push(Change::Forget { run, hidden });
    }
    if let Some(step) = steps.last_mut() {
        let parameters =
            system.predicates[rule.head].parameters.iter().map(|parameter| parameter.ownership).collect();
        step.finish.push(Change::End { head: rule.head, parameters });
    }
    steps
}

/// Returns, for each part, the maximal run of consecutive atoms that contains it, among the atoms added so
/// far.
fn runs(atoms: usize, order: &[Part]) -> impl Iterator<Item = std::ops::Range<usize>> {
    // Runs start and end at gaps between atoms. This maps each end of a run to the other end.
    let mut across: Vec<usize> = (0..=atoms).collect();
    order.iter().map(move |&part| {
        let Part::Atom(atom) = part else { return 0..0 };
        let start = across[atom];
        let end = across[atom + 1];
        across[start] = end;
        across[end] = start;
        start..end
    })
}

/// Returns the parts of a rule: first the parameters that occur in no atom, then the atoms in source order.
pub fn parts(system: &System, rule: RuleId) -> Vec<Part> {
    let rule = &system.rules[rule];
    let parameters = (0..rule.parameter_count).map(VariableId::new);
    let loose =
        parameters.filter(|parameter| !rule.atoms.iter().any(|atom| atom.variables().contains(parameter)));
    loose.map(Part::Parameter).chain((0..rule.atoms.len()).map(Part::Atom)).collect()
}

impl Terms {
    /// Adds a part whose term is `term` to the parts summarized in `before`. For the first part, `before` is
    /// [`Terms::nothing`]. `type_at` maps the position of a variable in the part to its component type.
    ///
    /// # Errors
    /// A size limit is reached, or the budget is exhausted.
    pub fn add(
        &mut self,
        system: &System,
        before: Partial,
        step: &Step,
        term: TermId,
        type_at: impl Fn(usize) -> TypeId,
    ) -> Result<Partial, NoTerm> {
        let Partial { term: mut joined, mut vanished } = before;
        if let Some(enter) = &step.enter {
            let term = self.change(term, enter)?;
            joined = self.join(joined, term)?;
        }

        if self.has_ties {
            let lacks =
                |position, port| system.types[type_at(position)].transitions_on(port).next().is_none();
            for &(position, port, interaction) in &step.required_ports {
                if lacks(position, port) {
                    vanished.push(interaction);
                }
            }
            vanished.sort_unstable();
            vanished.dedup();
            for (id, tie) in &step.complete {
                if let Ok(at) = vanished.binary_search(id) {
                    vanished.remove(at);
                } else {
                    joined = self.change(joined, tie)?;
                }
            }
        }

        let term = step.finish.iter().try_fold(joined, |joined, change| self.change(joined, change))?;
        Ok(Partial { term, vanished })
    }

    /// Returns the term of a node that applies `rule`. `atoms` holds the terms of the rule's atoms in source
    /// order, and `type_of` maps each variable to the type of its component.
    ///
    /// # Errors
    /// A size limit is reached, or the budget is exhausted.
    pub fn node(
        &mut self,
        system: &System,
        rule: RuleId,
        atoms: &[TermId],
        type_of: impl Fn(VariableId) -> TypeId,
    ) -> Result<TermId, NoTerm> {
        let steps =
            self.in_order.entry(rule).or_insert_with(|| steps(system, rule, &parts(system, rule)).into());
        let steps = Arc::clone(steps);
        let nothing = self.nothing()?;
        let terms = std::iter::repeat_n(nothing, steps.len() - atoms.len()).chain(atoms.iter().copied());
        let mut partial = Partial::from(nothing);
        for (step, term) in steps.iter().zip(terms) {
            partial = self.add(system, partial, step, term, |position| type_of(step.variables[position]))?;
        }
        Ok(partial.term)
    }
}
