//! Turns the rules of the syntax tree into drafts, one per alternative, with names resolved.

use paramcheck_base::index::IndexVec;
use paramcheck_text::diagnostic::Diagnostic;
use rustc_hash::{FxHashMap, FxHashSet};

use super::component::{Components, set_span};
use super::draft::{AtomDraft, Draft, Groups, PredicateDraft, RuleDraft, Target, predicates_by_name};
use super::link::{Budget, Links};
use super::names::{Report, counted};
use super::resolve::{Resolver, Scope};
use crate::codes::errors;
use crate::rule::VariableId;
use paramcheck_rewriting_syntax::ast;
use paramcheck_rewriting_syntax::codes as syntax;

/// Drafts all rules.
pub(super) fn draft_rules<'a>(
    model: &'a ast::Model,
    components: Components<'a>,
    groups: Groups<'a>,
    links: &Links<'a>,
    budget: &mut Budget,
    report: &mut Report,
) -> Draft<'a> {
    let mut draft = Draft {
        components,
        groups,
        predicates: IndexVec::new(),
        predicate_named: predicates_by_name(model),
        rules: IndexVec::new(),
        used_links: FxHashSet::default(),
        root: None,
    };
    let rules = || {
        model.items.iter().filter_map(|item| match item {
            ast::Item::Rule(rule) => Some(rule),
            _ => None,
        })
    };

    for rule in rules() {
        draft.add_predicate(rule, report);
    }

    // All predicates are known now, so a body can use one that is defined later.
    for rule in rules() {
        let Some(&head) = draft.predicate_named.get(rule.head.text.as_str()) else { continue };
        for (position, body) in rule.bodies.iter().enumerate() {
            // Errors in the parameters are reported once, not for every alternative.
            let mut scope = if position == 0 {
                Scope::new(&rule.parameters, ", or bind it with `new`", report)
            } else {
                Scope::new(&rule.parameters, ", or bind it with `new`", &mut Report::default())
            };
            for name in &body.fresh {
                scope.bind(name, report);
            }

            let resolver = Resolver {
                components: &draft.components,
                groups: &draft.groups,
                link_named: &links.named,
                links: &links.declarations,
                predicate_named: &draft.predicate_named,
                atoms: Some(&body.atoms),
            };
            let (collector, used_links) =
                links.collect(&body.interactions, &body.forbids, resolver, &mut scope, budget, report);
            let atoms = body.atoms.iter().map(|atom| draft.atom(atom, &mut scope, report)).collect();
            if body.atoms.is_empty() {
                report.add(
                    Diagnostic::new(
                        &syntax::NO_ATOMS,
                        format!("this rule for `{}` has no atoms", rule.head.text),
                        body.span,
                        "expected at least one atom",
                    )
                    .label(rule.head.span, "in this rule")
                    .help("add the components that it creates, such as `(Node(x))`"),
                );
            }

            let id = draft.rules.push(RuleDraft {
                head,
                syntax: rule,
                body,
                parameter_count: rule.parameters.len(),
                variables: scope.variables,
                atoms,
                interactions: collector.interactions,
                patterns: collector.patterns,
                links: collector.links,
            });
            draft.used_links.extend(used_links);
            draft.predicates[head].rules.push(id);
        }
    }

    draft.prune_groups();
    draft
}

impl<'a> Draft<'a> {
    /// Registers the rule's head as a predicate, or checks it against the existing predicate.
    fn add_predicate(&mut self, rule: &'a ast::Rule, report: &mut Report) {
        let name = &rule.head;
        if let Some(&component) = self.components.type_named.get(name.text.as_str())
            && report.is_first(&errors::DUPLICATE_DEFINITION, &name.text)
        {
            report.add(
                Diagnostic::new(
                    &errors::DUPLICATE_DEFINITION,
                    format!("`{}` is both a predicate and a component type", name.text),
                    name.span,
                    "defined as a predicate here",
                )
                .label(self.components.declarations[component].name.span, "defined as a component type here")
                .help("rename the predicate"),
            );
        }

        let arity = rule.parameters.len();
        let known = self.predicate_named[name.text.as_str()];
        if self.predicates.get(known).is_none() {
            self.predicates.push(PredicateDraft {
                head: name,
                arity,
                other_arities: Vec::new(),
                rules: Vec::new(),
            });
            return;
        }

        let predicate = &mut self.predicates[known];
        if predicate.arity != arity {
            predicate.other_arities.push(arity);
            report.add(
                Diagnostic::new(
                    &errors::ARITY,
                    format!("the rules for `{}` have different numbers of parameters", name.text),
                    name.span,
                    counted(arity, "parameter", "parameters"),
                )
                .label(predicate.head.span, counted(predicate.arity, "parameter", "parameters")),
            );
        }
    }

    /// Resolves an atom.
    fn atom(&self, atom: &'a ast::Atom, scope: &mut Scope<'a>, report: &mut Report) -> AtomDraft<'a> {
        let target = self.target(atom, report);
        let arguments: Vec<VariableId> =
            atom.arguments.iter().map(|name| scope.use_variable(name, report)).collect();

        let expected = match target {
            Target::Instance(..) => Some(1),
            Target::Predicate(id) => Some(self.predicates[id].arity),
            Target::Unknown => None,
        };
        let mut is_broken = false;
        if let Some(expected) = expected
            && expected != arguments.len()
        {
            is_broken = true;
            let matches_other_rule = match target {
                Target::Predicate(id) => self.predicates[id].other_arities.contains(&arguments.len()),
                _ => false,
            };
            // The mismatch between the rules has already been reported.
            if !matches_other_rule {
                report.add(self.wrong_arity(atom, &target, expected));
            }
        }

        let mut seen = FxHashMap::default();
        for (variable, name) in arguments.iter().zip(&atom.arguments) {
            if let Some(first) = seen.insert(*variable, name.span) {
                is_broken = true;
                report.add(
                    Diagnostic::new(
                        &errors::REPEATED_VARIABLE,
                        format!("`{}` is passed to `{}` twice", name.text, atom.name.text),
                        name.span,
                        "passed again here",
                    )
                    .label(first, "first passed here")
                    .help("the arguments of an atom must be distinct variables"),
                );
            }
        }
        AtomDraft { target, arguments, is_broken, syntax: atom }
    }

    /// Builds the diagnostic for an atom with the wrong number of arguments.
    fn wrong_arity(&self, atom: &ast::Atom, target: &Target, expected: usize) -> Diagnostic {
        let given = atom.arguments.len();
        let name = &atom.name.text;
        match target {
            Target::Predicate(id) => Diagnostic::new(
                &errors::ARITY,
                format!(
                    "`{name}` takes {}, but is given {given}",
                    counted(expected, "argument", "arguments")
                ),
                atom.span,
                counted(given, "argument", "arguments"),
            )
            .label(self.predicates[*id].head.span, counted(expected, "parameter", "parameters")),
            _ => Diagnostic::new(
                &errors::ARITY,
                format!("component type `{name}` takes 1 argument, but is given {given}"),
                atom.span,
                counted(given, "argument", "arguments"),
            )
            .help(format!("write `{name}(x)` for each component")),
        }
    }

    /// Resolves the name of an atom.
    fn target(&self, atom: &ast::Atom, report: &mut Report) -> Target {
        let name = atom.name.text.as_str();
        if let Some(&component) = self.components.type_named.get(name) {
            return Target::Instance(component);
        }

        if let (Some(set), true) = (&atom.initial, self.predicate_named.contains_key(name)) {
            report.add(
                Diagnostic::new(
                    &errors::INITIAL_OF_PREDICATE,
                    format!("`{name}` is a predicate, so it cannot have initial states"),
                    set_span(set).unwrap_or(atom.span),
                    "allowed only on a component type",
                )
                .help("specify the initial states in the atom that creates the component"),
            );
        }
        if let Some(&predicate) = self.predicate_named.get(name) {
            return Target::Predicate(predicate);
        }

        if report.is_first(&errors::UNKNOWN_ATOM, name) {
            let known = self.components.type_named.keys().chain(self.predicate_named.keys());
            let help = report.did_you_mean(name, known.copied()).unwrap_or_else(|| {
                let parameters: Vec<&str> = atom.arguments.iter().map(|name| name.text.as_str()).collect();
                format!("add a rule `{name}({}) <- …;`", parameters.join(", "))
            });
            report.add(
                Diagnostic::new(
                    &errors::UNKNOWN_ATOM,
                    format!("`{name}` is neither a component type nor a predicate"),
                    atom.name.span,
                    "not defined",
                )
                .help(help),
            );
        }
        Target::Unknown
    }
}
