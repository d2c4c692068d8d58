//! Resolves the names in interactions, link uses and patterns, in both rules and links.

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use super::component::Components;
use super::draft::{
    Condition, Groups, InteractionDraft, Participant, PatternDraft, RegionDraft, VariableDraft,
};
use super::names::{Report, counted, listed, with_help};
use crate::codes::{errors, warnings};
use crate::component::{PortId, TypeId};
use crate::live::Places;
use crate::quantified_interaction::Quantifier;
use crate::rule::{AppliedLink, LinkId, PatternGroupId, PredicateId, VariableId};
use paramcheck_rewriting_syntax::ast;

mod quantified;

/// The variables in scope.
pub(super) struct Scope<'a> {
    /// The variables: parameters first, then those bound by `new`, then unbound ones.
    pub(crate) variables: IndexVec<VariableId, VariableDraft<'a>>,
    named: FxHashMap<&'a str, VariableId>,
    help_unbound: &'static str,
}

impl<'a> Scope<'a> {
    /// Creates a scope with these parameters. `help_unbound` ends the hint for an unbound variable, and may
    /// mention other ways to bind it.
    pub(crate) fn new(parameters: &'a [Ident], help_unbound: &'static str, report: &mut Report) -> Self {
        let mut scope = Scope { variables: IndexVec::new(), named: FxHashMap::default(), help_unbound };
        for name in parameters {
            let is_bound = scope.is_free("as a parameter", name, report);
            // A parameter with a duplicate name still occupies its position.
            let id = scope.push(VariableDraft { name, is_bound });
            scope.named.entry(&name.text).or_insert(id);
        }
        scope
    }

    /// Binds a variable with `new`.
    pub(crate) fn bind(&mut self, name: &'a Ident, report: &mut Report) {
        if self.is_free("by `new`", name, report) {
            let id = self.push(VariableDraft { name, is_bound: true });
            self.named.insert(&name.text, id);
        }
    }

    /// Whether `name` is not yet bound. Reports an error if it is.
    fn is_free(&self, what: &str, name: &Ident, report: &mut Report) -> bool {
        let Some(&first) = self.named.get(name.text.as_str()) else { return true };
        let first = self.variables[first].name.span;
        report.add(
            Diagnostic::new(
                &errors::BOUND_TWICE,
                format!("variable `{}` is bound twice", name.text),
                name.span,
                format!("bound again here {what}"),
            )
            .label(first, "first bound here")
            .help("rename one of them"),
        );
        false
    }

    /// Looks up a variable by name. An unknown variable is reported once and added as unbound.
    pub(crate) fn use_variable(&mut self, name: &'a Ident, report: &mut Report) -> VariableId {
        if let Some(&id) = self.named.get(name.text.as_str()) {
            return id;
        }
        let bound = self.variables.iter().filter(|variable| variable.is_bound);
        let near = report.did_you_mean(&name.text, bound.map(|variable| variable.name.text.as_str()));
        report.add(
            Diagnostic::new(
                &errors::UNBOUND_VARIABLE,
                format!("variable `{}` is not bound", name.text),
                name.span,
                "unbound variable",
            )
            .help(near.unwrap_or_else(|| format!("make `{}` a parameter{}", name.text, self.help_unbound))),
        );
        let id = self.push(VariableDraft { name, is_bound: false });
        self.named.insert(&name.text, id);
        id
    }

    /// Whether all these variables are bound.
    fn are_bound(&self, mut variables: impl Iterator<Item = VariableId>) -> bool {
        variables.all(|variable| self.variables[variable].is_bound)
    }

    fn push(&mut self, variable: VariableDraft<'a>) -> VariableId {
        self.variables.push(variable)
    }
}

/// A use of a link.
pub(super) struct LinkUse {
    /// The link.
    pub(crate) link: LinkId,
    /// One argument for each parameter of the link. Arguments may repeat.
    pub(crate) arguments: Vec<VariableId>,
    /// The span of the use.
    pub(crate) span: Span,
}

/// A resolved entry between the angle brackets.
pub(super) enum Resolved {
    /// An interaction.
    Interaction(InteractionDraft),
    /// A use of a link.
    Use(LinkUse),
}

/// The symbol tables for resolving interactions and patterns.
#[derive(Clone, Copy)]
pub(super) struct Resolver<'d, 'a> {
    /// The component types, ports and states.
    pub(crate) components: &'d Components<'a>,
    /// The pattern groups.
    pub(crate) groups: &'d Groups<'a>,
    /// The links by name.
    pub(crate) link_named: &'d FxHashMap<&'a str, LinkId>,
    /// The link declarations.
    pub(crate) links: &'d IndexVec<LinkId, &'a ast::Link>,
    /// The predicates by name.
    pub(crate) predicate_named: &'d FxHashMap<&'a str, PredicateId>,
    /// The atoms of the rule, or `None` in a link.
    pub(crate) atoms: Option<&'a [ast::Atom]>,
}

impl<'a> Resolver<'_, 'a> {
    /// Resolves an interaction or a link use, or returns `None` after reporting an error.
    pub(crate) fn interaction(
        &self,
        interaction: &'a ast::Interaction,
        scope: &mut Scope<'a>,
        report: &mut Report,
    ) -> Option<Resolved> {
        if let Some(atom) = interaction.single()
            && let Some(&link) = self.link_named.get(atom.name.text.as_str())
            && atom.qualifier.is_none()
        {
            return self.link_use(link, atom, scope, report).map(Resolved::Use);
        }

        let is_alone = interaction.single().is_some();
        let mut participants = Vec::new();
        for atom in &interaction.atoms {
            let port = self.port(atom, is_alone, report);
            let variable = one_argument(atom, "port", port.is_some(), scope, report);
            if let (Some(port), Some(variable)) = (port, variable) {
                participants.push(Participant { port, variable, span: atom.span, link: None });
            }
        }

        let places = participants.iter().map(|participant| (participant.variable, participant.span));
        let is_distinct = all_distinct(places, scope, "in the same interaction", report);
        let quantified = self.quantified(interaction, scope, report)?;
        let is_complete =
            participants.len() == interaction.atoms.len() && participants.len() + quantified.len() > 0;
        let is_valid = is_distinct
            && is_complete
            && scope.are_bound(participants.iter().map(|participant| participant.variable));
        is_valid.then_some(Resolved::Interaction(InteractionDraft {
            participants,
            quantified,
            link: None,
            span: interaction.span,
        }))
    }

    /// Resolves a pattern of `group`, or returns `None` after reporting an error.
    pub(crate) fn pattern(
        &self,
        group: PatternGroupId,
        pattern: &'a ast::Interaction,
        scope: &mut Scope<'a>,
        report: &mut Report,
    ) -> Option<PatternDraft<'a>> {
        if let Some(first) = pattern.quantified.first() {
            report.add(quantified::in_pattern(first));
        }

        let mut conditions = Vec::new();
        for atom in &pattern.atoms {
            let component = match &atom.qualifier {
                None => Some(None),
                Some(name) => find_type(self.components, name, report).map(Some),
            };
            let is_known = match component {
                None => false,
                Some(Some(id)) => self.components.state_of(id, &atom.name, report).is_some(),
                Some(None) => find_state(self.components, &atom.name, report),
            };
            let variable = one_argument(atom, "state", is_known, scope, report);
            if let (Some(component), true, Some(variable)) = (component, is_known, variable) {
                let state = atom.name.text.as_str();
                conditions.push(Condition { component, state, variable, span: atom.span, link: None });
            }
        }

        let places = conditions.iter().map(|condition| (condition.variable, condition.span));
        let is_distinct = all_distinct(places, scope, "in the same pattern", report);
        let is_complete = conditions.len() == pattern.atoms.len() && !conditions.is_empty();
        let is_valid = is_distinct
            && is_complete
            && scope.are_bound(conditions.iter().map(|condition| condition.variable));
        is_valid.then_some(PatternDraft { group, conditions, span: pattern.span })
    }

    /// Resolves the port of an atom.
    fn port(&self, atom: &ast::PortAtom, is_alone: bool, report: &mut Report) -> Option<PortId> {
        let name = atom.name.text.as_str();
        if let Some(qualifier) = &atom.qualifier {
            report.add(
                Diagnostic::new(
                    &errors::QUALIFIED_PORT,
                    "a port cannot be qualified with a type",
                    qualifier.span,
                    "remove this qualifier",
                )
                .help("the component type is inferred from the variable"),
            );
        }

        let port = self.components.port_named.get(name).map(|&(port, _)| port);
        if port.is_some() {
            // If a link has the same name, the clash has already been reported.
            return port;
        }

        if let Some(&link) = self.link_named.get(name) {
            report.add(
                Diagnostic::new(
                    &errors::LINK_IN_INTERACTION,
                    format!("link `{name}` is used inside an interaction"),
                    atom.span,
                    "a link cannot be a participant",
                )
                .label(self.links[link].name.span, "link defined here")
                .help("separate the link from the other interactions with `+`"),
            );
            return None;
        }

        if !report.is_first(&errors::UNKNOWN_PORT, name) {
            return None;
        }
        let (what, label) = if !is_alone {
            ("port", "no transition has this port")
        } else if atom.arguments.len() == 1 {
            ("port or link", "neither a port nor a link")
        } else {
            ("link", "no link has this name")
        };

        let ports = self.components.ports.iter().map(String::as_str);
        let links = self.links.iter().map(|link| link.name.text.as_str());
        let near = match what {
            "port" => report.did_you_mean(name, ports.clone()),
            "link" => report.did_you_mean(name, links.clone()),
            _ => report.did_you_mean(name, ports.clone().chain(links.clone())),
        };
        let help = near.or_else(|| {
            if self.components.states_named.contains_key(name) {
                return Some(format!(
                    "`{name}` is a state, but interactions refer to the ports of transitions"
                ));
            }
            match what {
                "port" => listed("port", "ports", ports),
                "link" => listed("link", "links", links),
                _ => listed("port", "ports", ports).or_else(|| listed("link", "links", links)),
            }
        });

        let diagnostic =
            Diagnostic::new(&errors::UNKNOWN_PORT, format!("unknown {what} `{name}`"), atom.name.span, label);
        report.add(with_help(diagnostic, help));
        None
    }

    /// Resolves the arguments of a link use.
    fn link_use(
        &self,
        link: LinkId,
        atom: &'a ast::PortAtom,
        scope: &mut Scope<'a>,
        report: &mut Report,
    ) -> Option<LinkUse> {
        let declaration = self.links[link];
        let arguments: Vec<VariableId> =
            atom.arguments.iter().map(|name| scope.use_variable(name, report)).collect();

        let expected = declaration.parameters.len();
        if arguments.len() != expected {
            report.add(
                Diagnostic::new(
                    &errors::ARITY,
                    format!(
                        "link `{}` takes {}, but is given {}",
                        declaration.name.text,
                        counted(expected, "argument", "arguments"),
                        arguments.len()
                    ),
                    atom.span,
                    counted(arguments.len(), "argument", "arguments"),
                )
                .label(declaration.name.span, counted(expected, "parameter", "parameters")),
            );
            return None;
        }

        let is_valid = scope.are_bound(arguments.iter().copied());
        is_valid.then_some(LinkUse { link, arguments, span: atom.span })
    }
}

/// Returns the single argument of a port or state. A wrong number of arguments is reported only if the name
/// `is_known`.
fn one_argument<'a>(
    atom: &'a ast::PortAtom,
    what: &str,
    is_known: bool,
    scope: &mut Scope<'a>,
    report: &mut Report,
) -> Option<VariableId> {
    let variables: Vec<VariableId> =
        atom.arguments.iter().map(|name| scope.use_variable(name, report)).collect();
    if let [variable] = variables.as_slice() {
        return Some(*variable);
    }
    if is_known {
        report.add(
            Diagnostic::new(
                &errors::ARITY,
                format!("a {what} takes 1 argument, but is given {}", variables.len()),
                atom.span,
                counted(variables.len(), "argument", "arguments"),
            )
            .help(format!("apply it to a single variable: `{}(x)`", atom.name.text)),
        );
    }
    None
}

/// Whether all variables are distinct. Reports the first repeated variable.
fn all_distinct(
    places: impl Iterator<Item = (VariableId, Span)>,
    scope: &Scope,
    place: &str,
    report: &mut Report,
) -> bool {
    let mut seen = FxHashMap::default();
    for (variable, span) in places {
        if let Some(&first) = seen.get(&variable) {
            let name = &scope.variables[variable].name.text;
            report.add(
                Diagnostic::new(
                    &errors::REPEATED_VARIABLE,
                    format!("`{name}` appears twice {place}"),
                    span,
                    "used again here",
                )
                .label(first, "first used here"),
            );
            return false;
        }
        seen.insert(variable, span);
    }
    true
}

/// The maximum number of states to scan for a hint that lists distinct names. Types often share state names.
const MAX_COMPARED: usize = 50;

/// Looks up a component type by name. Each unknown name is reported once.
pub(super) fn find_type(components: &Components, name: &Ident, report: &mut Report) -> Option<TypeId> {
    let found = components.type_named.get(name.text.as_str()).copied();
    if found.is_none() && report.is_first(&errors::UNKNOWN_ATOM, &name.text) {
        let near = report.did_you_mean(&name.text, components.type_named.keys().copied());
        let names = components.types.iter().map(|known| known.name.as_str());
        let help = near.or_else(|| listed("component type", "component types", names));
        let diagnostic = Diagnostic::new(
            &errors::UNKNOWN_ATOM,
            format!("unknown component type `{}`", name.text),
            name.span,
            "no component type has this name",
        );
        report.add(with_help(diagnostic, help));
    }
    found
}

/// Whether some type has a state with this name. Each unknown name is reported once.
pub(super) fn find_state(components: &Components, name: &Ident, report: &mut Report) -> bool {
    let is_known = components.states_named.contains_key(name.text.as_str());
    if !is_known && report.is_first(&errors::UNKNOWN_STATE, &name.text) {
        let mut help = report.did_you_mean(&name.text, components.states_named.keys().copied());
        if help.is_none() && components.port_named.contains_key(name.text.as_str()) {
            help = Some(format!("`{}` is a port, but a state is expected here", name.text));
        }
        let states = components.types.iter().flat_map(|known| known.states.iter());
        let mut seen = FxHashSet::default();
        let names =
            states.map(|state| state.name.as_str()).take(MAX_COMPARED).filter(|name| seen.insert(*name));
        // A type with variables need not declare states. It then has one, without a name.
        let none = "the model declares no states; conditions on variables belong on both sides of `~>`, as in `true ~> done`";
        help = help.or_else(|| listed("state", "states", names.filter(|name| !name.is_empty())));
        help = help.or_else(|| (!components.types.is_empty()).then(|| none.to_owned()));
        let diagnostic = Diagnostic::new(
            &errors::UNKNOWN_STATE,
            format!("unknown state `{}`", name.text),
            name.span,
            "no component type has this state",
        );
        report.add(with_help(diagnostic, help));
    }
    is_known
}

/// The interactions and patterns collected so far, without duplicates.
#[derive(Default)]
pub(super) struct Collector<'a> {
    /// The interactions.
    pub(crate) interactions: Vec<InteractionDraft>,
    /// The patterns.
    pub(crate) patterns: Vec<PatternDraft<'a>>,
    /// The applications of links.
    pub(crate) links: Vec<AppliedLink>,
    seen_links: FxHashMap<AppliedLink, Span>,
    seen: FxHashMap<InteractionKey, Span>,
    seen_patterns: FxHashMap<PatternKey<'a>, Span>,
    warned: Option<Span>,
}

/// An interaction with its participants sorted.
type InteractionKey = (Vec<(PortId, VariableId)>, Vec<(Quantifier, PortId, RegionDraft)>);

/// A pattern with its conditions sorted.
type PatternKey<'a> = (PatternGroupId, Vec<(VariableId, Option<TypeId>, &'a str)>);

impl<'a> Collector<'a> {
    /// Adds an interaction, or warns if it is a duplicate.
    pub(crate) fn add_interaction(&mut self, interaction: InteractionDraft, report: &mut Report) {
        let named = interaction.participants.iter().map(|part| (part.port, part.variable));
        let quantified =
            interaction.quantified.iter().map(|part| (part.quantifier, part.port, part.region.clone()));
        let key = (named.sorted().collect(), quantified.sorted().collect());
        let is_from_link = interaction.participants.iter().any(|part| part.link.is_some())
            || interaction.quantified.iter().any(|part| part.link_use.is_some());
        match self.seen.get(&key) {
            Some(&first) => self.warn("interaction", interaction.span, first, is_from_link, report),
            None => {
                self.seen.insert(key, interaction.span);
                self.interactions.push(interaction);
            }
        }
    }

    /// Adds a pattern, or warns if it is a duplicate.
    pub(crate) fn add_pattern(&mut self, pattern: PatternDraft<'a>, report: &mut Report) {
        let mut conditions: Vec<_> =
            pattern.conditions.iter().map(|part| (part.variable, part.component, part.state)).collect();
        conditions.sort_unstable();
        let is_from_link = pattern.conditions.iter().any(|part| part.link.is_some());
        match self.seen_patterns.get(&(pattern.group, conditions.clone())) {
            Some(&first) => self.warn("pattern", pattern.span, first, is_from_link, report),
            None => {
                self.seen_patterns.insert((pattern.group, conditions), pattern.span);
                self.patterns.push(pattern);
            }
        }
    }

    /// Adds the application of a link, or warns if it is a duplicate.
    pub(crate) fn add_link(&mut self, applied: AppliedLink, span: Span, report: &mut Report) {
        match self.seen_links.get(&applied) {
            Some(&first) => self.warn("link", span, first, false, report),
            None => {
                self.seen_links.insert(applied.clone(), span);
                self.links.push(applied);
            }
        }
    }

    /// Warns about a duplicate, once per span.
    fn warn(&mut self, what: &str, span: Span, first: Span, is_from_link: bool, report: &mut Report) {
        if self.warned == Some(span) {
            return;
        }
        self.warned = Some(span);
        let message = if is_from_link {
            format!("this link adds a duplicate {what}")
        } else {
            format!("duplicate {what}")
        };
        let diagnostic = Diagnostic::new(&warnings::DUPLICATE_INTERACTION, message, span, "ignored");
        report.add(if first == span { diagnostic } else { diagnostic.label(first, "first defined here") });
    }
}

/// Resolves `Type.state`, or an unqualified state in every type that has it, to a list in ascending order.
/// Returns `None` after reporting an unknown name.
pub(super) fn find_places(
    components: &Components,
    component: Option<&Ident>,
    state: &Ident,
    report: &mut Report,
) -> Option<Places> {
    let Some(component) = component else {
        find_state(components, state, report);
        return components.states_named.get(state.text.as_str()).cloned();
    };
    let component = find_type(components, component, report)?;
    Some(vec![(component, components.state_of(component, state, report)?)])
}
