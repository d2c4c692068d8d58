//! Builds the system from drafts that have no errors.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::index::IndexVec;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::Purpose;
use super::draft::{AtomDraft, Draft, Participant, PatternDraft, RuleDraft, Target};
use super::duplicate;
use super::names::Report;
use super::ownership::Owners;
use super::productive::Derivable;
use super::types::{Matches, Types};
use crate::codes::{errors, warnings};
use crate::error::NamedError;
use crate::error::structure::Relation;
use crate::live::{Fairness, NamedLiveness};
use crate::quantified_interaction::Quantifier;
use crate::rule::{
    Atom, InstanceAtom, Interaction, Ownership, Parameter, Pattern, Predicate, PredicateAtom, PredicateId,
    Rule, RuleId, Variable,
};
use crate::system::System;
use paramcheck_rewriting_syntax::ast;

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

/// Builds the system if no error has been reported. Duplicate rules are dropped with a warning.
pub(super) fn finish(
    findings: &Findings,

    named: Vec<NamedError>,
    lives: Vec<NamedLiveness>,
    fairness: Fairness,
    report: &mut Report,
) -> Option<System> {
    let draft = findings.draft;
    let root = draft.root.filter(|_| !report.has_errors())?;
    let mut predicates = findings.predicates();
    let mut rules = IndexVec::new();
    let is_architecture = draft.purpose == Purpose::Architecture;
    let is_ordered = is_architecture
        || duplicate::is_ordered(draft)
        || named.iter().any(|error| error.formula.relations().contains(&Relation::Left));

    let mut reordered_duplicate = None;
    let mut seen = FxHashMap::default();
    let mut ordinals: FxHashMap<PredicateId, usize> = FxHashMap::default();
    for (id, rule) in draft.rules.enumerate() {
        // Rules are numbered as in the source, so a dropped rule still uses up its number.
        let ordinal = ordinals.entry(rule.head).or_default();
        *ordinal += 1;
        let label = format!("{}.{ordinal}", predicates[rule.head].name);

        // An architecture lacks the initial values, which may distinguish two rules.
        let is_complete = !(is_architecture && rule.body.atoms.iter().any(ast::Atom::has_brackets));
        if is_complete && let Some(first) = seen.insert(duplicate::canonical(rule, is_ordered), id) {
            let span = rule_span(rule);
            let first_span = rule_span(&draft.rules[first]);
            let message = format!("duplicate rule for `{}`", draft.predicates[rule.head].head.text);
            let diagnostic = Diagnostic::new(&warnings::DUPLICATE_RULE, message, span, "ignored");
            report.add(diagnostic.label(first_span, "first defined here"));
            if duplicate::canonical(rule, true) != duplicate::canonical(&draft.rules[first], true) {
                reordered_duplicate.get_or_insert(label);
            }
            continue;
        }
        let predicate: &mut Predicate = &mut predicates[rule.head];
        predicate.rules.push(rules.push(findings.rule(id, rule, label)));
    }

    findings.reject_explosions(report);
    if report.has_errors() {
        return None;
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
        definitions: Vec::new(),
        lives,
        fairness,
        reordered_duplicate,
        bounded: Vec::new(),
    })
}

/// Returns the span to show for a rule: its head, or its alternative if there are several.
fn rule_span(rule: &RuleDraft) -> Span {
    if rule.syntax.bodies.len() == 1 { rule.syntax.head.span } else { rule.body.span }
}

/// The maximum number of net transitions that one interaction may expand to at one node of a rewriting tree.
const MAX_COMBINATIONS: usize = 10_000;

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
    part.unwrap_or_else(|| unreachable!("an unresolved part is reported as an error"))
}

/// Builds an atom from its draft.
fn atom(atom: &AtomDraft) -> Option<Atom> {
    match &atom.target {
        Target::Instance(component, initial) => Some(Atom::Instance(InstanceAtom {
            component: *component,
            initial: initial.clone(),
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
