//! Infers the possible component types of each variable, and checks that the ports and states used with it
//! fit.
//!
//! Types propagate along a flow graph: upward from the atoms that create components to owned parameters, and
//! downward from reachable callers to borrowed parameters. For each type, the least fixpoint records one atom
//! that creates such a component.

use std::collections::{BTreeMap, VecDeque};

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;
use rustc_hash::FxHashSet;

use super::draft::{Condition, Draft, Participant, RuleDraft, Target};
use super::names::{Report, counted};
use super::ownership::{Owners, has_broken_atom};
use super::productive::Derivable;
use crate::codes::errors;
use crate::component::{StateId, TypeId};
use crate::rule::{PredicateId, RuleId, VariableId};

/// The maximum number of (variable, type) pairs to infer. It allows for 2,048 rules with 2,048 types each.
const MAX_INFERENCE: usize = 4_250_000;

/// The maximum number of types named in a diagnostic.
const SHOWN_TYPES: usize = 5;

/// A set of component types, each with the span of an atom that creates such a component.
type TypeSet = BTreeMap<TypeId, Span>;

/// The types of variables and parameters.
pub(crate) struct Types {
    /// The flow graph node of each predicate's first parameter.
    parameters: IndexVec<PredicateId, usize>,
    /// The flow graph node of each rule's first variable.
    variables: IndexVec<RuleId, usize>,
    /// The types found for each node.
    found: Vec<TypeSet>,
    /// For each node, whether some types may be missing because of errors reported elsewhere.
    is_doubtful: Vec<bool>,
}

impl Types {
    /// Returns the types of a parameter, in ascending order.
    pub(crate) fn of_parameter(&self, predicate: PredicateId, position: usize) -> Vec<TypeId> {
        self.at(self.parameters[predicate] + position).keys().copied().collect()
    }

    /// Returns the types of a variable, in ascending order.
    pub(crate) fn of_variable(&self, rule: RuleId, variable: VariableId) -> Vec<TypeId> {
        self.places(rule, variable).keys().copied().collect()
    }

    /// Returns the types of a variable, each with the span of an atom that creates it.
    fn places(&self, rule: RuleId, variable: VariableId) -> &TypeSet {
        self.at(self.variables[rule] + variable.index())
    }

    /// Whether the variable has at least one type, and all its types are known.
    fn is_certain(&self, rule: RuleId, variable: VariableId) -> bool {
        let node = self.variables[rule] + variable.index();
        !self.at(node).is_empty() && self.is_doubtful.get(node) == Some(&false)
    }

    fn at(&self, node: usize) -> &TypeSet {
        static NONE: TypeSet = TypeSet::new();
        self.found.get(node).unwrap_or(&NONE)
    }
}

/// A fact that propagates: a type with its origin, or `None` to mark a node as doubtful.
type Token = Option<(TypeId, Span)>;

/// Infers the types of all variables and parameters.
pub(super) fn infer(draft: &Draft, derivable: &Derivable, owners: &Owners, report: &mut Report) -> Types {
    let mut count = 0;
    let mut take = |size: usize| {
        count += size;
        count - size
    };
    let parameters = draft.predicates.iter().map(|predicate| take(predicate.arity)).collect();
    let variables = draft.rules.iter().map(|rule| take(rule.variables.len())).collect();
    let mut types =
        Types { parameters, variables, found: vec![TypeSet::new(); count], is_doubtful: vec![false; count] };

    let (edges, mut waiting) = flow_graph(draft, derivable, owners, &types, count);
    let mut pairs = 0;
    while let Some((node, token)) = waiting.pop_front() {
        let is_new = match token {
            None => !std::mem::replace(&mut types.is_doubtful[node], true),
            Some((component, _)) if types.found[node].contains_key(&component) => false,
            Some((component, place)) => {
                types.found[node].insert(component, place);
                pairs += 1;
                true
            }
        };

        if pairs > MAX_INFERENCE {
            report.add(Diagnostic::new(
                &errors::TOO_LARGE,
                format!("the variables have more than {MAX_INFERENCE} possible component types in total"),
                draft.predicates.iter().next().map_or(Span::default(), |first| first.head.span),
                "the rules start here",
            ));
            types.is_doubtful.fill(true);
            break;
        }
        if is_new {
            waiting.extend(edges[node].iter().map(|&next| (next, token)));
        }
    }
    types
}

/// Builds the edges of the flow graph and the initial facts.
fn flow_graph(
    draft: &Draft,
    derivable: &Derivable,
    owners: &Owners,
    types: &Types,
    count: usize,
) -> (Vec<Vec<usize>>, VecDeque<(usize, Token)>) {
    let mut edges = vec![Vec::new(); count];
    let mut sources = VecDeque::new();
    for (id, rule) in draft.rules.enumerate() {
        let first = types.variables[id];
        let arity = draft.predicates[rule.head].arity;
        let has_broken_atom = has_broken_atom(rule);

        for (variable, syntax) in rule.variables.enumerate() {
            let node = first + variable.index();
            if !syntax.is_bound || has_broken_atom {
                sources.push_back((node, None));
            }

            if variable.index() >= rule.parameter_count || variable.index() >= arity {
                continue;
            }
            let parameter = types.parameters[rule.head] + variable.index();

            // Types flow from the rule that creates a component to those that use it.
            if owners.parameters.is_owned(rule.head, variable.index()) {
                edges[node].push(parameter);
            } else {
                edges[parameter].push(node);
            }
            if owners.parameters.is_doubtful(rule.head, variable.index()) {
                sources.push_back((parameter, None));
            }
        }

        for atom in &rule.atoms {
            if let (Target::Predicate(callee), true) = (&atom.target, atom.is_broken) {
                // The intended arguments could have any type.
                let parameters =
                    types.parameters[*callee]..types.parameters[*callee] + draft.predicates[*callee].arity;
                sources.extend(parameters.map(|parameter| (parameter, None)));
            }

            for (position, argument) in atom.arguments.iter().enumerate() {
                let node = first + argument.index();
                match &atom.target {
                    _ if atom.is_broken => sources.push_back((node, None)),
                    Target::Unknown => sources.push_back((node, None)),
                    Target::Instance(component) => {
                        sources.push_back((node, Some((*component, atom.syntax.span))));
                    }
                    Target::Predicate(callee) => {
                        let parameter = types.parameters[*callee] + position;
                        if owners.parameters.is_owned(*callee, position) {
                            edges[parameter].push(node);
                        } else if derivable.is_reachable[rule.head] {
                            edges[node].push(parameter);
                        }
                        if owners.parameters.is_doubtful(*callee, position) {
                            sources.push_back((node, None));
                        }
                    }
                }
            }
        }
    }
    (edges, sources)
}

/// Removes the interactions in which a participant lacks its port. A shape applies its links to all its parts,
/// so this is not a mistake there.
pub(super) fn drop_interactions_without_ports(draft: &mut Draft, types: &Types) {
    for id in draft.rules.indices() {
        let has_port = |part: &Participant| {
            types
                .places(id, part.variable)
                .keys()
                .any(|&component| draft.components.offers(component, part.port))
        };
        draft.rules[id].interactions.retain(|interaction| interaction.participants.iter().all(has_port));
    }
}

/// The states that match a condition.
pub(crate) type Matches = Vec<(TypeId, StateId)>;

/// Checks that ports and states fit the types of their variables. Returns the matching states, indexed by
/// rule, pattern and condition.
pub(super) fn check(
    draft: &Draft,
    types: &Types,
    report: &mut Report,
) -> IndexVec<RuleId, Vec<Vec<Matches>>> {
    let mut conditions = IndexVec::new();
    for (id, rule) in draft.rules.enumerate() {
        let mut checked = FxHashSet::default();
        for part in rule.interactions.iter().flat_map(|interaction| &interaction.participants) {
            // Check each pair once per rule, since such a mistake usually affects several interactions.
            if checked.insert((part.port, part.variable)) {
                check_port(draft, types, id, rule, part, report);
            }
        }
        let patterns = rule.patterns.iter().map(|pattern| {
            let matches =
                pattern.conditions.iter().map(|part| check_state(draft, types, id, rule, part, report));
            matches.collect()
        });
        conditions.push(patterns.collect());
    }
    conditions
}

/// Reports an error if no type of the variable has the port.
fn check_port(
    draft: &Draft,
    types: &Types,
    id: RuleId,
    rule: &RuleDraft,
    participant: &Participant,
    report: &mut Report,
) {
    let Participant { port, variable, span, link } = *participant;
    let candidates = types.places(id, variable);
    if !types.is_certain(id, variable)
        || candidates.keys().any(|&component| draft.components.offers(component, port))
    {
        return;
    }
    let name = &rule.variables[variable].name.text;
    let port = &draft.components.ports[port];
    let diagnostic = Diagnostic::new(
        &errors::PORT_OF_OTHER_TYPE,
        format!("the type of `{name}` has no port `{port}`"),
        span,
        type_names(draft, name, candidates),
    );
    report.add(explain(draft, diagnostic, candidates, link));
}

/// Returns the states that match a condition, and reports an error if there are none.
fn check_state(
    draft: &Draft,
    types: &Types,
    id: RuleId,
    rule: &RuleDraft,
    condition: &Condition,
    report: &mut Report,
) -> Matches {
    let Condition { component, state, variable, span, link } = *condition;
    let components = &draft.components;
    let candidates = types.places(id, variable);
    if candidates.is_empty() {
        // The variable has no known type, because its predicate is unreachable or invalid.
        let every = components.states_named.get(state).into_iter().flatten().copied();
        return every.filter(|(found, _)| component.is_none_or(|wanted| wanted == *found)).collect();
    }

    let fitting = candidates.keys().filter(|&&found| component.is_none_or(|wanted| wanted == found));
    let matches: Matches = fitting
        .filter_map(|&found| components.state_in.get(&(found, state)).map(|&id| (found, id)))
        .collect();

    if matches.is_empty() && types.is_certain(id, variable) {
        let name = &rule.variables[variable].name.text;
        let what = match component {
            Some(component) => format!("{}.{state}", components.types[component].name),
            None => state.to_owned(),
        };
        let diagnostic = Diagnostic::new(
            &errors::STATE_OF_OTHER_TYPE,
            format!("the type of `{name}` has no state `{what}`"),
            span,
            type_names(draft, name, candidates),
        );
        let diagnostic = match link {
            // A link may be used by several rules whose variables have different types.
            Some(_) => diagnostic
                .help(format!("move `{what}({name})` from the link into the rules that it applies to")),
            None => diagnostic,
        };
        report.add(explain(draft, diagnostic, candidates, link));
    }
    matches
}

/// Describes the possible types of a variable, as in ``  `x` can be a `Node` or a `Holder`  ``.
fn type_names(draft: &Draft, variable: &str, candidates: &TypeSet) -> String {
    let name = |component: &TypeId| format!("a `{}`", draft.components.types[*component].name);
    let mut names: Vec<String> = candidates.keys().take(SHOWN_TYPES).map(name).collect();
    if candidates.len() > SHOWN_TYPES {
        names.push(counted(candidates.len() - SHOWN_TYPES, "other type", "other types"));
    }
    let verb = if names.len() == 1 { "is" } else { "can be" };
    format!("`{variable}` {verb} {}", names.join(" or "))
}

/// Adds labels for the origin of each type, and for the span in the link.
fn explain(
    draft: &Draft,
    mut diagnostic: Diagnostic,
    candidates: &TypeSet,
    link: Option<Span>,
) -> Diagnostic {
    if let Some(link) = link {
        diagnostic = diagnostic.label(link, "required here, in the link");
    }
    for (&component, &place) in candidates.iter().take(SHOWN_TYPES) {
        let name = &draft.components.types[component].name;
        diagnostic = diagnostic.label(place, format!("a `{name}` is created here"));
    }
    diagnostic
}
