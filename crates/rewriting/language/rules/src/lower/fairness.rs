//! Resolves `fair` and `unfair` declarations, and checks their use of `each` and `|`.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;
use rustc_hash::FxHashSet;

use crate::codes::errors;
use crate::component::{PortId, TypeId};
use crate::live::fairness::{Declared, Grouping, Subject};
use crate::live::print::declaration;
use crate::live::{Fairness, Strength};
use crate::quantified_interaction::Quantifier;
use crate::rule::{InteractionId, RuleId, VariableId};
use crate::system::System;
use paramcheck_rewriting_syntax::ast::live::{FairItem, FairnessDeclaration, Transitions};
use paramcheck_rewriting_syntax::ast::{Item, Model};

/// The number of assignments of types to an interaction for which the members of a union are compared.
const MAX_TYPINGS: usize = 256;

/// The subjects of a name other than `*`, each with the type of the component that takes part by it.
pub type Resolved = Vec<(Subject, Option<TypeId>)>;

/// The fairness declarations of a model, with the entry that names each subject.
pub struct Declarations<'a> {
    /// The assumptions.
    pub fairness: Fairness,
    entries: BTreeMap<Subject, &'a FairItem>,
}

pub(crate) fn declarations(model: &Model) -> impl Iterator<Item = &FairnessDeclaration> {
    model
        .items
        .iter()
        .filter_map(|item| if let Item::Fairness(fairness) = item { Some(fairness) } else { None })
}

fn misuse(item: &FairItem, message: impl Into<String>, help: &str) -> Diagnostic {
    Diagnostic::new(&errors::BAD_ACTION, message, item.span(), "").help(help)
}

/// Returns the error in an entry's use of `each` or `|`.
fn misused(strength: Strength, item: &FairItem, subjects: &Resolved) -> Option<Diagnostic> {
    let is_port = |(subject, _): &(Subject, _)| matches!(subject, Subject::Port(..));
    let has_star = item.members.iter().any(|member| matches!(member, Transitions::Others(_)));
    let has_one_owner = !subjects.iter().any(is_port)
        && subjects.iter().map(|subject| subject.1).all_equal_value().is_ok_and(|owner| owner.is_some());
    let (message, help) = match (item.each.is_some(), item.members.len() > 1) {
        (true, true) => {
            ("`each` cannot be combined with `|`", "`each` divides an action, and `|` unites several")
        }
        (true, _) if strength == Strength::Unfair => {
            ("`each` has no effect on an unfair action", "remove `each`")
        }
        (_, true) if has_star || !(subjects.iter().all(is_port) || has_one_owner) => (
            "these items cannot be united",
            "`|` unites ports, or the transitions of one type and the actions whose first parameter has that type",
        ),
        _ => return None,
    };
    Some(misuse(item, message, help))
}

impl<'a> Declarations<'a> {
    /// Combines the declarations of `model`. `resolve` returns `None` for a name after it has reported an error.
    pub fn new(
        model: &'a Model,
        mut resolve: impl FnMut(&Transitions) -> Option<Resolved>,
        errors: &mut Vec<Diagnostic>,
    ) -> Self {
        // The key `None` represents `*`.
        let mut declared: BTreeMap<Option<Subject>, (Declared, &FairItem)> = BTreeMap::new();
        let items = declarations(model)
            .flat_map(|declaration| declaration.items.iter().map(|item| (declaration.strength, item)));
        for (number, (strength, item)) in
            items.unique_by(|(strength, item)| (*strength, item.to_string())).enumerate()
        {
            let named = item.members.iter().filter(|member| !matches!(member, Transitions::Others(_)));
            let Some(subjects) =
                named.map(&mut resolve).collect_vec().into_iter().collect::<Option<Vec<_>>>()
            else {
                continue;
            };
            let subjects = subjects.concat();
            if let Some(error) = misused(strength, item, &subjects) {
                errors.push(error);
                continue;
            }

            let grouping = match item.each {
                Some(_) => Grouping::Each,
                None if item.members.len() > 1 => Grouping::Union(number),
                None => Grouping::Unchanged,
            };
            let is_star = matches!(item.members[..], [Transitions::Others(_)]);
            let keys = subjects.iter().map(|(subject, _)| Some(*subject)).chain(is_star.then_some(None));
            errors.extend(keys.into_iter().find_map(|key| {
                let new = (Declared { strength, grouping }, item);
                merge(declared.entry(key).or_insert(new), new)
            }));
        }

        let otherwise = declared.remove(&None).map(|(declared, _)| declared).unwrap_or_default();
        let mut named = BTreeMap::new();
        let mut entries = BTreeMap::new();
        for (key, (declaration, item)) in declared {
            let Some(subject) = key else { unreachable!("`*` has been removed") };
            named.insert(subject, declaration);
            entries.insert(subject, item);
        }

        // The numbers of the unions do not depend on the order of the declarations.
        let unions = named
            .values()
            .map(|declared| declared.grouping)
            .filter(|grouping| matches!(grouping, Grouping::Union(_)))
            .collect_vec();
        for declared in named.values_mut() {
            declared.grouping = unions
                .iter()
                .position(|first| *first == declared.grouping)
                .map_or(declared.grouping, Grouping::Union);
        }
        Declarations { fairness: Fairness { named, otherwise, ..Fairness::default() }, entries }
    }

    /// Returns the entry that names a subject.
    pub fn entry(&self, subject: Subject) -> Option<&'a FairItem> {
        self.entries.get(&subject).copied()
    }

    /// Returns the errors in the use of `each` and `|` for the interactions of `system`.
    pub fn check(&self, system: &System) -> Vec<Diagnostic> {
        let mut single = FxHashSet::default();
        let mut covered = FxHashSet::default();
        let mut errors = Vec::new();
        for interaction in system.rules.iter().flat_map(|rule| &rule.interactions) {
            single.extend(
                interaction
                    .participants
                    .iter()
                    .map(|(port, _)| *port)
                    .chain(interaction.picked().map(|term| term.port)),
            );
            covered.extend(
                interaction
                    .quantified
                    .iter()
                    .filter(|term| term.quantifier == Quantifier::All)
                    .map(|term| term.port),
            );
        }

        for (subject, item) in self.entries.iter().filter(|(_, item)| item.each.is_some()) {
            if let Subject::Port(_, port) = subject
                && covered.contains(port)
                && !single.contains(port)
            {
                let message =
                    format!("`{}` occurs only under `all`, so `each` does not apply", system.ports[*port]);
                errors.push(misuse(
                    item,
                    message,
                    "to make the choices of these components fair, let each choose by an internal transition",
                ));
            }
        }

        let has_unions = self.entries.values().any(|item| item.members.len() > 1);
        if has_unions {
            errors.extend(system.rules.indices().filter_map(|rule| self.check_unions(system, rule)));
        }
        errors.into_iter().unique_by(Diagnostic::span).collect()
    }

    /// Returns the first error in the unions that the interactions of a rule belong to.
    fn check_unions(&self, system: &System, rule: RuleId) -> Option<Diagnostic> {
        let mut strengths = BTreeMap::new();
        let mut interactions = system.rules[rule].interactions.indices();
        interactions.find_map(|id| self.check_member(system, rule, id, &mut strengths))
    }

    /// Checks an interaction that may be in a union. `strengths` has the fairness of each union of the rule so far, by its
    /// number and the variable of its component.
    fn check_member(
        &self,
        system: &System,
        rule_id: RuleId,
        id: InteractionId,
        strengths: &mut BTreeMap<(usize, VariableId), Strength>,
    ) -> Option<Diagnostic> {
        let rule = &system.rules[rule_id];
        let interaction = &rule.interactions[id];

        // Find the possible types of each participant, and the participants by which the interaction is in a union.
        let mut named_types = Vec::new();
        let mut subjects = Vec::new();
        let mut united = Vec::new();
        for &(port, variable) in &interaction.participants {
            let types = with_port(system, rule.variables[variable].types.iter().copied(), port);
            let ports = types.iter().map(|ty| Subject::Port(*ty, port)).collect_vec();
            united.extend(ports.iter().copied().find(|subject| self.fairness.union_of(*subject).is_some()));
            subjects.extend(ports);
            named_types.push(types);
        }
        let item = self.entry(*united.last()?)?;

        if united.len() > 1 {
            let message =
                format!("an interaction of rule {} is in a union by two of its participants", rule.label);
            let help = "a step belongs to one action; unite the ports of one participant only";
            return Some(misuse(item, message, help));
        }

        // A participant that `some` picks can divide the interaction too.
        for term in interaction.picked() {
            let types = with_port(system, system.types.indices(), term.port);
            subjects.extend(types.into_iter().map(|ty| Subject::Port(ty, term.port)));
        }
        if subjects.into_iter().filter_map(|subject| self.entry(subject)).any(|entry| entry.each.is_some()) {
            let message =
                format!("`each` divides an interaction of rule {} that is in this union", rule.label);
            return Some(misuse(item, message, "`each` divides an action, and `|` unites several"));
        }

        // A union is one action, so it has one kind of fairness, whatever the types of the participants.
        for types in named_types.into_iter().multi_cartesian_product().take(MAX_TYPINGS) {
            let type_of = |variable| types[interaction.position_of(variable)];
            let class = self.fairness.class(system, (rule_id, id), type_of);
            let Some(union) = class.union else { continue };
            if *strengths.entry(union).or_insert(class.strength) != class.strength {
                let help = "an interaction has the strongest fairness of its ports; give the other ports the same or a weaker one";
                return Some(misuse(
                    item,
                    "the members of this union have different kinds of fairness",
                    help,
                ));
            }
        }
        None
    }
}

/// Returns those of `types` that have a transition on `port`.
fn with_port(system: &System, types: impl Iterator<Item = TypeId>, port: PortId) -> Vec<TypeId> {
    types.filter(|ty| system.types[*ty].transitions_on(port).next().is_some()).collect()
}

/// Adds a declaration of a subject to an earlier one, or returns the conflict between them.
fn merge<'a>(
    known: &mut (Declared, &'a FairItem),
    (new, item): (Declared, &'a FairItem),
) -> Option<Diagnostic> {
    let (old, first) = *known;
    if old.strength != new.strength {
        let before = declaration(old.strength);
        let now = declaration(new.strength);
        let message = format!("`{item}` is declared both `{before}` and `{now}`");
        let error = Diagnostic::new(&errors::FAIRNESS_TWICE, message, item.span(), format!("`{now}` here"));
        let help = "an action has only one kind of fairness; only `*` can be overridden";
        return Some(error.label(first.span(), format!("`{before}` here")).help(help));
    } else if old.grouping == Grouping::Unchanged && new.grouping != old.grouping {
        *known = (new, item);
    } else if new.grouping != Grouping::Unchanged && new.grouping != old.grouping {
        let error = misuse(
            item,
            format!("`{item}` conflicts with `{first}`"),
            "a name can occur in one union, or after `each`",
        );
        return Some(error.label(first.span(), "also named here"));
    }
    None
}
