//! Resolves `fair` and `unfair` declarations, and checks their use of `each` and `|`.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;
use rustc_hash::FxHashSet;

use crate::codes::errors;
use crate::component::TypeId;
use crate::live::fairness::{Declared, Grouping, Subject};
use crate::live::print::declaration;
use crate::live::{Fairness, Strength};
use crate::quantified_interaction::Quantifier;
use crate::rule::{InteractionId, RuleId};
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
        (true, _) if !subjects.iter().all(is_port) => (
            "`each` applies only to ports",
            "every transition and every choice of an action's components is already an action of its own",
        ),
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
        let all =
            declared.into_iter().filter_map(|(key, (declared, item))| Some(((key?, declared), (key?, item))));
        let (mut named, entries): (BTreeMap<_, _>, _) = all.unzip();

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
        errors.extend(
            system.rules.indices().filter(|_| has_unions).filter_map(|rule| self.check_unions(system, rule)),
        );
        errors.into_iter().unique_by(Diagnostic::span).collect()
    }

    fn check_unions(&self, system: &System, id: RuleId) -> Option<Diagnostic> {
        let rule = &system.rules[id];
        let fairness = &self.fairness;
        let mut strengths = BTreeMap::new();
        let problem = |interaction_id: InteractionId, strengths: &mut BTreeMap<_, _>| {
            let interaction = &rule.interactions[interaction_id];
            let subjects = |types: &[TypeId], port| {
                types
                    .iter()
                    .filter(|ty| system.types[**ty].transitions_on(port).next().is_some())
                    .map(|ty| (*ty, port))
                    .collect_vec()
            };
            let named = interaction
                .participants
                .iter()
                .map(|&(port, variable)| subjects(&rule.variables[variable].types, port))
                .collect_vec();
            let picked = interaction
                .picked()
                .flat_map(|term| subjects(&system.types.indices().collect_vec(), term.port));
            let union_at = |all: &Vec<_>| {
                all.iter()
                    .map(|&(ty, port)| Subject::Port(ty, port))
                    .find(|subject| fairness.union_of(*subject).is_some())
            };
            let united = named.iter().filter_map(union_at).collect_vec();
            let item = self.entry(*united.last()?)?;
            let is_divided =
                |(ty, port)| self.entry(Subject::Port(ty, port)).is_some_and(|entry| entry.each.is_some());
            if united.len() > 1 {
                let message =
                    format!("an interaction of rule {} is in a union by two of its participants", rule.label);
                return Some(misuse(
                    item,
                    message,
                    "a step belongs to one action; unite the ports of one participant only",
                ));
            } else if named.iter().flatten().copied().chain(picked).any(is_divided) {
                let message =
                    format!("`each` divides an interaction of rule {} that is in this union", rule.label);
                return Some(misuse(item, message, "`each` divides an action, and `|` unites several"));
            }
            let differs = named.iter().multi_cartesian_product().take(MAX_TYPINGS).any(|types| {
                let type_of = |variable| {
                    types[interaction.participants.iter().take_while(|(_, other)| *other != variable).count()]
                        .0
                };
                let class = fairness.class(system, (id, interaction_id), type_of);
                class
                    .union
                    .is_some_and(|union| *strengths.entry(union).or_insert(class.strength) != class.strength)
            });
            let help = "an interaction has the strongest fairness of its ports; give the other ports the same or a weaker one";
            differs.then(|| misuse(item, "the members of this union have different kinds of fairness", help))
        };
        rule.interactions.indices().find_map(|interaction| problem(interaction, &mut strengths))
    }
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
