//! Builds the system from drafts that have no errors.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::index::IndexVec;
use paramcheck_text::diagnostic::Diagnostic;

use super::draft::{AtomDraft, Draft, Participant, PatternDraft, RuleDraft, Target};
use super::names::Report;
use super::ownership::Owners;
use super::productive::Derivable;
use super::types::{Matches, Types};
use crate::codes::errors;
use crate::component::StateId;
use crate::error::NamedError;
use crate::live::{Fairness, NamedLiveness};
use crate::quantified_interaction::Quantifier;
use crate::rule::MAX_COMBINATIONS;
use crate::rule::{
    Atom, InstanceAtom, Interaction, Ownership, Parameter, Pattern, Predicate, PredicateAtom, PredicateId,
    Rule, RuleId, Variable,
};
use crate::system::System;

/// The results of the earlier passes.
pub(crate) struct Findings<'f, 'a> {
    /// The drafted rules.
    pub(crate) draft: &'f Draft<'a>,
    /// The productive and the reachable predicates.
    pub(crate) derivable: &'f Derivable,
    /// The owner of each variable.
    pub(crate) owners: &'f Owners,
    /// The possible types of each variable.
    pub(crate) types: &'f Types,
    /// The matching states, indexed by rule, pattern and condition.
    pub(crate) conditions: &'f IndexVec<RuleId, Vec<Vec<Matches>>>,
}

/// Builds the system if no error has been reported.
pub(super) fn finish(
    findings: &Findings,
    named: Vec<NamedError>,
    lives: Vec<NamedLiveness>,
    report: &mut Report,
) -> Option<System> {
    let draft = findings.draft;
    if report.has_errors() {
        return None;
    }
    let root = draft.root?;
    let mut predicates = findings.predicates();
    let mut rules = IndexVec::new();
    for (id, rule) in draft.rules.enumerate() {
        let predicate: &mut Predicate = &mut predicates[rule.head];
        let label = format!("{}.{}", predicate.name, predicate.rules.len() + 1);
        predicate.rules.push(rules.push(findings.rule(id, rule, label)));
    }

    findings.reject_explosions(report);
    if report.has_errors() {
        return None;
    }

    for rule in &rules {
        assert_well_formed(rule, &predicates);
    }
    Some(System {
        types: draft.components.types.clone(),
        ports: draft.components.ports.clone(),
        links: draft.components.links.clone(),
        predicates,
        rules,
        root,
        pattern_groups: draft.groups.groups.iter().map(|(name, _)| (*name).to_owned()).collect(),
        errors: named.into_iter().collect(),
        lives,
        fairness: Fairness::default(),
        bounded: Vec::new(),
        computed_starts: Vec::new(),
    })
}

/// Asserts the invariants that [`Rule`] and its parts document. An earlier pass reports each violation as an error.
fn assert_well_formed(rule: &Rule, predicates: &IndexVec<PredicateId, Predicate>) {
    assert_eq!(rule.parameter_count, predicates[rule.head].parameters.len(), "a rule fits its head");
    assert!(!rule.atoms.is_empty(), "a rule has an atom");

    for variable in &rule.variables {
        assert!(variable.types.is_sorted(), "the types of a variable are ascending");
    }
    for call in rule.predicate_atoms() {
        let arity = predicates[call.predicate].parameters.len();
        assert_eq!(call.arguments.len(), arity, "an atom fits its predicate");
        assert!(call.arguments.iter().all_unique(), "the arguments of an atom are distinct");
    }

    for interaction in &rule.interactions {
        let mut variables = interaction.participants.iter().map(|(_, variable)| variable);
        assert!(variables.all_unique(), "a component takes part at most once");
    }
    for pattern in &rule.patterns {
        let mut variables = pattern.conditions.iter().map(|(variable, _)| variable);
        assert!(variables.all_unique(), "the variables of a pattern are distinct");
    }
}

impl Findings<'_, '_> {
    /// Rejects interactions with too many combinations of transitions, since each combination becomes a
    /// transition of the instance.
    fn reject_explosions(&self, report: &mut Report) {
        let types = &self.draft.components.types;
        for (id, rule) in self.draft.rules.enumerate() {
            for interaction in &rule.interactions {
                let choices = |participant: &Participant| -> usize {
                    let possible = self.types.of_variable(id, participant.variable);
                    possible
                        .iter()
                        .map(|&component| types[component].transitions_on(participant.port).count())
                        .sum()
                };
                let picked = interaction.quantified.iter().filter(|part| part.quantifier == Quantifier::Some);
                let picked =
                    picked.map(|part| types.iter().flat_map(|any| any.transitions_on(part.port)).count());
                let counts = interaction.participants.iter().map(choices).chain(picked);
                let combinations = counts.fold(1usize, |product, count| product.saturating_mul(count.max(1)));
                if combinations > MAX_COMBINATIONS {
                    let message =
                        format!("this interaction expands to more than {MAX_COMBINATIONS} transitions");
                    let label = "one for each combination of the participants' transitions";
                    let help = "use fewer participants, or give the transitions different ports";
                    report.add(
                        Diagnostic::new(&errors::TOO_LARGE, message, interaction.span, label).help(help),
                    );
                }
            }
        }
    }

    /// Builds the predicates, with empty lists of rules.
    fn predicates(&self) -> IndexVec<PredicateId, Predicate> {
        let parameter = |id, position| Parameter {
            ownership: if self.owners.parameters.is_owned(id, position) {
                Ownership::Owned
            } else {
                Ownership::Borrowed
            },
            types: self.types.of_parameter(id, position),
        };
        let predicates = self.draft.predicates.enumerate().map(|(id, predicate)| Predicate {
            name: predicate.head.text.clone(),
            parameters: (0..predicate.arity).map(|position| parameter(id, position)).collect(),
            rules: Vec::new(),
            is_reachable: self.derivable.is_reachable[id],
        });
        predicates.collect()
    }

    /// Builds a rule from its draft.
    fn rule(&self, id: RuleId, rule: &RuleDraft, label: String) -> Rule {
        let variables = rule.variables.enumerate().map(|(variable, syntax)| Variable {
            name: syntax.name.text.clone(),
            types: self.types.of_variable(id, variable),
        });
        let interactions = rule.interactions.iter().map(|interaction| Interaction {
            quantified: interaction.quantified.iter().map(|part| resolved(rule.place(part))).collect(),
            participants: interaction.participants.iter().map(|part| (part.port, part.variable)).collect(),
            link: interaction.link.clone(),
        });
        let patterns = rule.patterns.iter().zip(&self.conditions[id]);
        Rule {
            head: rule.head,
            label,
            parameter_count: rule.parameter_count,
            variables: variables.collect(),
            atoms: rule.atoms.iter().map(atom).map(resolved).collect(),
            interactions: interactions.collect(),
            patterns: patterns.map(|(pattern, matches)| finish_pattern(pattern, matches)).collect(),
            links: rule.links.clone(),
        }
    }
}

/// Returns a part of a rule that has no errors. To omit it would change the system.
fn resolved<T>(part: Option<T>) -> T {
    part.expect("an unresolved part is reported as an error")
}

/// Builds an atom from its draft.
fn atom(atom: &AtomDraft) -> Option<Atom> {
    match &atom.target {
        Target::Instance(component) => Some(Atom::Instance(InstanceAtom {
            component: *component,
            initial: vec![StateId::new(0)],
            variable: *atom.arguments.first()?,
        })),
        Target::Predicate(predicate) => {
            Some(Atom::Predicate(PredicateAtom { predicate: *predicate, arguments: atom.arguments.clone() }))
        }
        Target::Unknown => None,
    }
}

/// Builds a pattern from its draft and the states that match its conditions.
fn finish_pattern(pattern: &PatternDraft, matches: &[Matches]) -> Pattern {
    let conditions = pattern.conditions.iter().zip(matches);
    Pattern {
        group: pattern.group,
        conditions: conditions.map(|(part, matches)| (part.variable, matches.clone())).collect(),
    }
}
