//! The static part of an instance: its components, links, interactions and patterns.
//!
//! Components are numbered in document order. A shape is built directly from its definition, not from rules.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_rewriting_rules::quantified_interaction::{Quantifier, Side};
use paramcheck_rewriting_syntax::ast::data::{NamedValue, Shape, Topology};
use paramcheck_rewriting_syntax::ast::structure::Relation;
use paramcheck_rewriting_syntax::ast::{
    Atom, Body, Forbid, Interaction, Link, PortAtom, Quantified, Region, StateSet,
};

use crate::declarations::{ComponentType, Declarations, group, text};
use crate::value::extended;
use crate::{Halt, Outcome, undefined};

/// A rewriting tree.
pub(crate) struct Derivation {
    /// The position of the rule among the alternatives of its predicate, from 0.
    pub(crate) alternative: usize,
    /// The tree of each predicate atom.
    pub(crate) children: Vec<Derivation>,
}

/// A component of an instance of a shape.
pub(crate) struct Member {
    /// The position of its part in the shape.
    pub(crate) part: usize,
    /// Its parent, which is an earlier component. Only trees use it.
    pub(crate) parent: Option<usize>,
}

pub(crate) struct Component<'a> {
    pub(crate) ty: &'a ComponentType<'a>,
    /// The initial states in brackets.
    pub(crate) initial: Option<&'a StateSet>,
    /// The initial values in brackets.
    pub(crate) values: &'a [NamedValue],
    /// The node that creates the component; `None` in a shape.
    node: Option<usize>,
}

/// A component that takes a transition on a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Participant<'a> {
    pub(crate) component: usize,
    pub(crate) port: &'a str,
}

/// A local pattern: components, each with the atom that names its state.
pub(crate) struct Pattern<'a> {
    pub(crate) group: &'a str,
    pub(crate) atoms: Vec<(usize, &'a PortAtom)>,
}

/// The application of a rule.
struct Node<'a> {
    predicate: &'a str,
    body: &'a Body,
    parent: Option<usize>,
    /// The origin of each variable.
    variables: BTreeMap<&'a str, Fresh<'a>>,
    /// The predicate atoms, each with the node that rewrites it.
    calls: Vec<(&'a Atom, usize)>,
    /// The components that are created at the node or below it.
    components: Range<usize>,
}

/// A variable that `new` binds at a node.
type Fresh<'a> = (usize, &'a str);

/// The context of the interactions of a rule or a link.
struct Site<'a> {
    /// The node; `None` in a shape.
    node: Option<usize>,
    components: BTreeMap<&'a str, usize>,
}

/// An instance without its variables.
#[derive(Default)]
pub(crate) struct Architecture<'a> {
    pub(crate) components: Vec<Component<'a>>,
    /// The number of values of each infinite type that the instance bounds.
    pub(crate) capacities: BTreeMap<&'a str, i64>,
    /// The applications of links, each with its arguments.
    pub(crate) links: BTreeSet<(&'a str, Vec<usize>)>,
    /// The participants of each interaction, for each choice of its `some` participants.
    pub(crate) interactions: Vec<Vec<Participant<'a>>>,
    pub(crate) patterns: Vec<Pattern<'a>>,
    /// The named participants of each interaction.
    meetings: Vec<Vec<Participant<'a>>>,
    /// The pairs whose first component is above the second.
    above: BTreeSet<(usize, usize)>,
    /// The rewriting tree in preorder. It is empty for a shape.
    nodes: Vec<Node<'a>>,
    created: BTreeMap<Fresh<'a>, usize>,
}

impl<'a> Architecture<'a> {
    /// Builds the instance that a tree derives from the predicate `start`.
    pub(crate) fn of_rules(
        declarations: &'a Declarations<'a>,
        start: &'a str,
        tree: &Derivation,
    ) -> Outcome<Self> {
        let mut architecture = Architecture::default();
        architecture.rewrite(declarations, start, Vec::new(), tree, None)?;

        for position in 0..architecture.nodes.len() {
            let node = &architecture.nodes[position];
            let (created, below): (Vec<_>, Vec<_>) =
                node.components.clone().partition(|at| architecture.components[*at].node == Some(position));
            architecture.above.extend(created.into_iter().cartesian_product(below));

            let components = node.variables.iter().map(|(name, fresh)| (*name, architecture.created[fresh]));
            let site = Site { node: Some(position), components: components.collect() };
            architecture.connect(declarations, &node.body.interactions, &node.body.forbids, &site)?;
        }
        Ok(architecture)
    }

    /// Adds the nodes and the components of a subtree.
    fn rewrite(
        &mut self,
        declarations: &'a Declarations<'a>,
        predicate: &'a str,
        arguments: Vec<Fresh<'a>>,
        tree: &Derivation,
        parent: Option<usize>,
    ) -> Outcome<()> {
        let no_rule = || undefined("rewriting tree of", predicate);
        let &(rule, body) = declarations.rules[predicate].get(tree.alternative).ok_or_else(no_rule)?;
        let node = self.nodes.len();
        let mut variables: BTreeMap<_, _> = rule.parameters.iter().map(text).zip(arguments).collect();
        variables.extend(body.fresh.iter().map(|name| (text(name), (node, text(name)))));
        let first = self.components.len();
        self.nodes.push(Node {
            predicate,
            body,
            parent,
            variables,
            calls: Vec::new(),
            components: first..first,
        });

        let mut children = tree.children.iter();
        for atom in &body.atoms {
            let arguments =
                atom.arguments.iter().map(|name| self.nodes[node].variables[text(name)]).collect_vec();
            if let Some(ty) = declarations.components.get(text(&atom.name)) {
                self.created.insert(arguments[0], self.components.len());
                self.components.push(Component {
                    ty,
                    initial: atom.initial.as_ref(),
                    values: &atom.values,
                    node: Some(node),
                });
            } else {
                let child = self.nodes.len();
                self.nodes[node].calls.push((atom, child));
                self.rewrite(
                    declarations,
                    text(&atom.name),
                    arguments,
                    children.next().ok_or_else(no_rule)?,
                    Some(node),
                )?;
            }
        }
        self.nodes[node].components.end = self.components.len();
        Ok(())
    }

    /// Builds the instance of a shape that has these members.
    pub(crate) fn of_shape(
        declarations: &'a Declarations<'a>,
        shape: &'a Shape,
        members: &[Member],
    ) -> Outcome<Self> {
        let mut architecture = Architecture::default();
        for member in members {
            let part = &shape.parts[member.part];
            let ty = &declarations.components[text(&part.name)];
            architecture.components.push(Component {
                ty,
                initial: part.initial.as_ref(),
                values: &part.values,
                node: None,
            });
        }

        let count = members.iter().filter(|member| member.part < shape.inside().len()).count();
        let inside = 0..count;
        let edges: Vec<(usize, usize)> = match shape.topology {
            Topology::Clique => Vec::new(),
            Topology::Line => inside.tuple_windows().collect(),
            Topology::Ring => inside.circular_tuple_windows().collect(),
            Topology::Star => inside.skip(1).map(|other| (0, other)).collect(),
            Topology::Tree => inside.filter_map(|child| Some((members[child].parent?, child))).collect(),
        };

        for lower in architecture.all() {
            let topology = if lower < count { shape.topology } else { Topology::Clique };
            let is_above = |&upper: &usize| match topology {
                Topology::Clique => members[upper].part == members[lower].part,
                Topology::Line | Topology::Ring => true,
                Topology::Star => upper == 0 || members[upper].part == members[lower].part,
                Topology::Tree => {
                    std::iter::successors(Some(lower), |at| members[*at].parent).contains(&upper)
                }
            };
            architecture.above.extend((0..lower).filter(is_above).map(|upper| (upper, lower)));
        }

        for name in &shape.links {
            let link = declarations.links[text(name)];
            let applications = match link.parameters.len() {
                1 => architecture.all().map(|component| vec![component]).collect_vec(),
                _ => edges.iter().map(|&(from, to)| vec![from, to]).collect_vec(),
            };
            for arguments in applications {
                architecture.apply(declarations, link, arguments, None)?;
            }
        }
        Ok(architecture)
    }

    fn apply(
        &mut self,
        declarations: &'a Declarations<'a>,
        link: &'a Link,
        arguments: Vec<usize>,
        node: Option<usize>,
    ) -> Outcome<()> {
        let components = link.parameters.iter().map(text).zip(arguments.iter().copied()).collect();
        self.links.insert((text(&link.name), arguments));
        self.connect(declarations, &link.interactions, &link.forbids, &Site { node, components })
    }

    /// Adds the interactions and patterns of a rule or a link.
    fn connect(
        &mut self,
        declarations: &'a Declarations<'a>,
        interactions: &'a [Interaction],
        forbids: &'a [Forbid],
        site: &Site<'a>,
    ) -> Outcome<()> {
        for interaction in interactions {
            if let Some(atom) = interaction.single()
                && let Some(link) = declarations.links.get(text(&atom.name))
            {
                let arguments = atom.arguments.iter().map(|name| site.components[text(name)]).collect();
                self.apply(declarations, link, arguments, site.node)?;
            } else {
                self.add_interaction(interaction, site)?;
            }
        }

        for forbid in forbids {
            for pattern in &forbid.patterns {
                let atoms =
                    pattern.atoms.iter().map(|atom| (site.components[text(&atom.arguments[0])], atom));
                self.patterns.push(Pattern { group: group(forbid), atoms: atoms.collect() });
            }
        }
        Ok(())
    }

    fn add_interaction(&mut self, interaction: &'a Interaction, site: &Site<'a>) -> Outcome<()> {
        let mut named = Vec::new();
        for atom in &interaction.atoms {
            let component = site.components[text(&atom.arguments[0])];
            if !self.components[component].ty.has_port(text(&atom.name)) {
                return Ok(());
            }
            named.push(Participant { component, port: text(&atom.name) });
        }
        self.meetings.push(named.clone());

        // `all` covers the components that remain after each `some` has picked one.
        let (some, all): (Vec<_>, Vec<_>) =
            interaction.quantified.iter().partition(|clause| clause.quantifier == Quantifier::Some);
        let mut choices = vec![named];
        for clause in some {
            choices = extended(choices, |taken| self.range(clause, site, taken))?;
        }
        for mut participants in choices {
            for clause in &all {
                participants.extend(self.range(clause, site, &participants)?);
            }
            if !participants.is_empty() {
                self.interactions.push(participants);
            }
        }
        Ok(())
    }

    /// Returns the components that `all` or `some` ranges over, given those that take part already.
    fn range(
        &self,
        clause: &'a Quantified,
        site: &Site<'a>,
        taken: &[Participant<'a>],
    ) -> Outcome<Vec<Participant<'a>>> {
        let port = text(&clause.port);
        let mut range = self.region(&clause.region, site)?;
        range.retain(|component| self.components[*component].ty.has_port(port));
        range.retain(|component| taken.iter().all(|participant| participant.component != *component));
        Ok(range.into_iter().map(|component| Participant { component, port }).collect())
    }

    fn region(&self, region: &Region, site: &Site<'a>) -> Outcome<Vec<usize>> {
        let mut components = Vec::new();
        match region {
            Region::In { predicate, arguments } => {
                for (atom, child) in &self.nodes[in_rules(site.node)?].calls {
                    let written = atom.arguments.iter().map(text);
                    if atom.name.text == predicate.text
                        && arguments.as_ref().is_none_or(|names| names.iter().map(text).eq(written))
                    {
                        components.extend(self.nodes[*child].components.clone());
                    }
                }
            }
            Region::Around { side, within } => {
                components.extend(self.all());
                if let Some(predicate) = within {
                    let node = self
                        .enclosing(site.node, text(predicate))?
                        .ok_or_else(|| undefined("region", text(predicate)))?;
                    components.retain(|component| self.nodes[node].components.contains(component));
                }
                if let Some((side, variable)) = side {
                    components.retain(|component| is_on(*component, *side, site.components[text(variable)]));
                }
            }
        }
        Ok(components)
    }

    /// Returns the nearest node of `predicate` at or above `node`.
    fn enclosing(&self, node: Option<usize>, predicate: &str) -> Outcome<Option<usize>> {
        let mut ancestors = std::iter::successors(Some(in_rules(node)?), |node| self.nodes[*node].parent);
        Ok(ancestors.find(|node| self.nodes[*node].predicate == predicate))
    }

    pub(crate) fn all(&self) -> Range<usize> {
        0..self.components.len()
    }

    pub(crate) fn of_type(&self, name: &str) -> impl Iterator<Item = usize> {
        self.components.iter().positions(move |component| component.ty.name == name)
    }

    /// Returns the components that the rules of a predicate create directly.
    pub(crate) fn created_by(&self, predicate: &str) -> Outcome<Vec<usize>> {
        let nodes: Vec<_> = self.components.iter().map(|component| in_rules(component.node)).try_collect()?;
        Ok(nodes.into_iter().positions(|node| self.nodes[node].predicate == predicate).collect())
    }

    /// Whether one or more applications of a link lead from one component to another.
    pub(crate) fn reaches(&self, link: &str, from: usize, to: usize) -> bool {
        let successors =
            |source| self.all().filter(move |target| self.links.contains(&(link, vec![source, *target])));
        reachable(successors(from), successors).contains(&to)
    }

    pub(crate) fn relates(&self, x: usize, relation: &Relation, y: usize) -> Outcome<bool> {
        Ok(match relation {
            Relation::Side(side) => is_on(x, *side, y),
            Relation::Above => self.above.contains(&(x, y)),
            Relation::Below => self.above.contains(&(y, x)),
            Relation::Closure(link) => self.reaches(text(link), x, y),
            Relation::Within(predicate) => {
                let around_x = self.enclosing(self.components[x].node, text(predicate))?;
                around_x.is_some() && around_x == self.enclosing(self.components[y].node, text(predicate))?
            }
            Relation::Meets(p, q) => {
                let [p, q] = [p, q].map(|port| port.as_ref().map(text));
                x != y && self.meetings.iter().any(|named| takes_part(named, x, p) && takes_part(named, y, q))
            }
        })
    }
}

/// Requires a node. The language does not define the predicates that a shape expands to.
fn in_rules(node: Option<usize>) -> Outcome<usize> {
    node.ok_or_else(|| Halt::Undefined("the predicates of a shape".to_owned()))
}

fn is_on(component: usize, side: Side, other: usize) -> bool {
    match side {
        Side::Left => component < other,
        Side::Right => component > other,
    }
}

fn takes_part(participants: &[Participant<'_>], component: usize, port: Option<&str>) -> bool {
    participants.iter().any(|participant| {
        participant.component == component && port.is_none_or(|port| port == participant.port)
    })
}
