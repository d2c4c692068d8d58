//! The scopes of local invariants, and their sites in an instance.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_rewriting_instance::net::{ComponentId, Net};
use paramcheck_rewriting_model::lower::expand_shape;
use paramcheck_rewriting_model::rule::{RuleId, VariableId};
use paramcheck_rewriting_model::syntax::ast;
use paramcheck_rewriting_model::system::System;

use crate::instances::used_rules;

/// The maximum number of applications of links, including nested ones. Beyond it, no link is a scope.
const MAX_APPLICATIONS: usize = 10_000;

/// The construct that a local invariant is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ScopeKind {
    /// The whole instance. All components share one parameter, so only their types distinguish them.
    System,
    Link,
    Rule,
}

/// A construct of the model that gives names to components.
#[derive(Clone, Debug)]
pub(crate) struct Scope {
    pub kind: ScopeKind,
    /// The name of the system or link, or the label of the rule.
    pub name: String,
    /// The parameters of the link, or the variables of the rule.
    pub parameters: Vec<String>,
    pub applications: BTreeSet<Application>,
}

/// An occurrence of a scope in a rule.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Application {
    pub rule: RuleId,
    /// The variable of each parameter.
    pub arguments: Vec<VariableId>,
}

/// An occurrence of a scope in an instance: its components, each after the index of its parameter.
pub(crate) type Site = Vec<(usize, ComponentId)>;

/// The links of a model with their applications, which lowering expands. By default, there are none.
#[derive(Clone, Debug, Default)]
pub struct Links(Vec<Scope>);

impl Links {
    /// Collects the links of `syntax`, from which `system` must have been lowered. A link is omitted if one
    /// of its applications repeats an argument.
    pub fn new(system: &System, syntax: &ast::Model) -> Links {
        let Ok(syntax) = expand_shape(syntax) else { unreachable!("the model has been lowered") };
        let mut links = Vec::new();
        let mut bodies = BTreeMap::new();
        let mut ordinals = BTreeMap::new();
        for item in &syntax.items {
            match item {
                ast::Item::Link(link) => links.push(link),
                ast::Item::Rule(rule) => {
                    let ordinal = ordinals.entry(&rule.head.text).or_insert(0);
                    for body in &rule.bodies {
                        *ordinal += 1;
                        bodies.insert(format!("{}.{ordinal}", rule.head.text), body);
                    }
                }
                _ => {}
            }
        }

        let mut scopes = links.iter().map(|link| Scope::of_link(link)).collect_vec();
        let mut count = 0;
        for rule in used_rules(system) {
            let variables = system.rules[rule].variables.enumerate();
            let variables: BTreeMap<_, _> = variables.map(|(id, variable)| (&variable.name, id)).collect();
            let mut open = vec![(&bodies[&system.rules[rule].label].interactions, variables)];
            while let Some((interactions, variables)) = open.pop() {
                for atom in interactions.iter().filter_map(ast::Interaction::single) {
                    let Some(at) = scopes.iter().position(|scope| scope.name == atom.name.text) else {
                        continue;
                    };
                    let arguments = atom.arguments.iter().map(|name| variables[&name.text]).collect_vec();
                    if scopes[at].applications.insert(Application { rule, arguments: arguments.clone() }) {
                        let parameters = links[at].parameters.iter().map(|name| &name.text);
                        open.push((&links[at].interactions, parameters.zip_eq(arguments).collect()));
                        count += 1;
                    }
                }
                if count > MAX_APPLICATIONS {
                    return Links::default();
                }
            }
        }

        scopes.retain(|scope| scope.applications.iter().all(|own| own.arguments.iter().all_unique()));
        Links(scopes)
    }
}

impl Scope {
    fn of_link(link: &ast::Link) -> Scope {
        Scope {
            kind: ScopeKind::Link,
            name: link.name.text.clone(),
            parameters: link.parameters.iter().map(|name| name.text.clone()).collect(),
            applications: BTreeSet::new(),
        }
    }

    /// Returns the scopes of a system: the system itself, then its links, then its rules.
    pub(crate) fn all(system: &System, links: &Links) -> Vec<Scope> {
        let mut scopes = vec![Scope {
            kind: ScopeKind::System,
            name: system.name().to_string(),
            parameters: Vec::new(),
            applications: BTreeSet::new(),
        }];
        scopes.extend_from_slice(&links.0);
        for rule in used_rules(system) {
            let variables = &system.rules[rule].variables;
            scopes.push(Scope {
                kind: ScopeKind::Rule,
                name: system.rules[rule].label.clone(),
                parameters: variables.iter().map(|variable| variable.name.clone()).collect(),
                applications: BTreeSet::from([Application {
                    rule,
                    arguments: variables.indices().collect(),
                }]),
            });
        }
        scopes
    }

    /// Returns the occurrences of the scope in an instance.
    pub(crate) fn sites(&self, system: &System, net: &Net) -> Vec<Site> {
        if self.kind == ScopeKind::System {
            return vec![net.components().indices().map(|component| (0, component)).collect()];
        }
        let mut sites = Vec::new();
        for (node, bound) in net.tree().nodes.iter().zip_eq(net.bindings(system)) {
            for application in self.applications.iter().filter(|application| application.rule == node.rule) {
                sites.push(
                    application.arguments.iter().map(|variable| bound[*variable]).enumerate().collect(),
                );
            }
        }
        sites
    }
}
