//! Expands a shape, such as `system ring many Node by next;`, into rewriting rules.
//!
//! The rules have exactly one rewriting tree for each instance of the shape. Every component is created in the
//! rule that applies the links which start at it or, in a star or a tree, which end at it.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use crate::codes::errors;
use paramcheck_rewriting_syntax::ast::data::{Part, Shape, Topology};
use paramcheck_rewriting_syntax::ast::{Atom, Body, Interaction, Item, Link, Model, PortAtom, Rule};

/// The maximum number of parts, and of links, in a shape. The size of the rules is their product.
const MAX_PARTS: usize = 100;

/// Returns `model` with the rules of its shape, if it has one. The shape stays in the result, before its rules.
/// `system T;` counts as a shape if `T` is a component type and the model has no rules.
///
/// # Errors
/// The parts or the links do not fit the shape, or the model also has rules or another `system` item.
pub fn expand_shape(model: &Model) -> Result<Model, Diagnostic> {
    let mut model = model.clone();
    let has_rules = model.items.iter().any(|item| matches!(item, Item::Rule(_)));
    let types: Vec<String> = (model.items.iter())
        .filter_map(|item| {
            if let Item::Component(component) = item { Some(component.name.text.clone()) } else { None }
        })
        .collect();
    if !has_rules {
        for item in &mut model.items {
            if let Item::System(system) = item
                && types.contains(&system.predicate.text)
            {
                let part = Part::single(system.predicate.clone(), system.span);
                *item = Item::Shape(Shape::of_part(part, system.span));
            }
        }
    }
    let Some(position) = model.items.iter().position(|item| matches!(item, Item::Shape(_))) else {
        return Ok(model);
    };
    let rules = Builder::new(&model, position, &types)?.rules();
    model.items.splice(position + 1..position + 1, rules.into_iter().map(Item::Rule));
    Ok(model)
}

/// A valid shape, from which the rules are built.
struct Builder<'a> {
    shape: &'a Shape,
    /// The component types, whose names the predicates must avoid.
    types: &'a [String],
    /// The links after `by`, each with its number of parameters.
    links: Vec<(&'a Ident, usize)>,
}

fn invalid(message: impl Into<String>, span: Span, help: impl Into<String>) -> Diagnostic {
    Diagnostic::new(&errors::BAD_SHAPE, message, span, "").help(help)
}

impl<'a> Builder<'a> {
    /// Checks the shape that is item number `position`.
    fn new(model: &'a Model, position: usize, types: &'a [String]) -> Result<Self, Diagnostic> {
        let Item::Shape(shape) = &model.items[position] else { unreachable!("the item is a shape") };
        let mut declared: Vec<&Link> = Vec::new();
        for (_, item) in model.items.iter().enumerate().filter(|(other, _)| *other != position) {
            let (message, span) = match item {
                Item::Rule(rule) => ("the model has both a shape and rules", rule.head.span),
                Item::Shape(Shape { span, .. }) => ("the system is declared twice", *span),
                Item::System(system) => ("the system is declared twice", system.span),
                Item::Link(link) => {
                    declared.push(link);
                    continue;
                }
                _ => continue,
            };
            let help = match item {
                Item::Shape(_) => "list all parts in one shape, as in `system many Client, many Server;`",
                _ => "a shape generates all the rules, so remove one of the two",
            };
            return Err(invalid(message, span, help).label(shape.span, "the shape is declared here"));
        }

        if shape.parts.len().max(shape.links.len()) > MAX_PARTS {
            let message = format!("a shape can have at most {MAX_PARTS} parts and {MAX_PARTS} links");
            return Err(invalid(message, shape.span, "use `many`, or describe this architecture with rules"));
        }
        if let Some(part) = shape.parts.iter().find(|part| !types.contains(&part.name.text)) {
            if declared.iter().any(|link| link.name.text == part.name.text) {
                let message = format!("`{}` is a link, not a component type", part.name.text);
                let help = "list all links directly after `by`, as in `system ring many Node by next, each, Client;`";
                return Err(invalid(message, part.name.span, help));
            }

            let help = match nearest(&part.name.text, types.iter().map(String::as_str)) {
                Some(near) => suggestion(near),
                None => format!("declare it: `component {} {{ … }}`", part.name.text),
            };
            let message = format!("unknown component type `{}`", part.name.text);
            return Err(
                Diagnostic::new(&errors::UNKNOWN_ATOM, message, part.name.span, "not defined").help(help)
            );
        }

        let arity = |name: &'a Ident| match declared.iter().find(|link| link.name.text == name.text) {
            Some(link) => Ok((name, link.parameters.len())),
            None => {
                let mut help = format!("declare it: `link {}(x, y);`", name.text);
                // The parts can continue after the first link.
                if shape.links[0].span != name.span {
                    help += &match nearest(&name.text, types.iter().map(String::as_str)) {
                        Some(near) => format!("; or did you mean the component type `{near}`?"),
                        None => format!("; or, if it is a component type, `component {} {{ … }}`", name.text),
                    };
                }
                Err(invalid(format!("unknown link `{}`", name.text), name.span, help))
            }
        };
        let builder =
            Builder { shape, types, links: shape.links.iter().map(arity).collect::<Result<_, _>>()? };
        builder.check()?;
        Ok(builder)
    }

    /// Checks that the links and the parts fit the topology.
    fn check(&self) -> Result<(), Diagnostic> {
        let Shape { topology, span, .. } = self.shape;
        let is_clique = *topology == Topology::Clique;
        for (name, arity) in &self.links {
            if !matches!(arity, 1 | 2) {
                let message =
                    format!("a link after `by` has one or two parameters, but `{}` has {arity}", name.text);
                return Err(invalid(message, name.span, "describe this architecture with rules"));
            } else if *arity == 2 && is_clique {
                let message = format!("`{}` connects two components, but the system has no shape", name.text);
                return Err(invalid(
                    message,
                    name.span,
                    "add `line`, `ring`, `star` or `tree` after `system`",
                ));
            }
        }

        if !is_clique && self.links.iter().all(|(_, arity)| *arity != 2) {
            let message = format!("a {} needs a link with two parameters", topology.word());
            return Err(invalid(
                message,
                *span,
                "declare `link next(x, y);`, and end the shape with `by next`",
            ));
        }

        let (message, help) = match (topology, self.shape.inside()) {
            (Topology::Tree, [nodes]) if nodes.is_many => return Ok(()),
            (Topology::Tree, [root, nodes]) if !root.is_many && nodes.is_many => return Ok(()),
            (Topology::Tree, _) => (
                "a tree consists of `many` nodes, which may follow a root",
                "system tree many Node by child;",
            ),
            (Topology::Star, [center, others @ ..]) if center.is_many || others.is_empty() => (
                "a star consists of one component and further parts",
                "system star Server, many Client by use;",
            ),
            (Topology::Ring, [only]) if !only.is_many => {
                ("a ring has at least two components", "system ring many Node by next;")
            }
            _ => return Ok(()),
        };
        Err(invalid(message, *span, format!("for example: `{help}`")))
    }

    fn ident(&self, text: &str) -> Ident {
        Ident { text: text.to_owned(), span: self.shape.span }
    }

    fn idents(&self, names: &[&str]) -> Vec<Ident> {
        names.iter().map(|name| self.ident(name)).collect()
    }

    fn predicate(&self, name: &str) -> Ident {
        let mut name = self.ident(name);
        while self.types.contains(&name.text) {
            name.text.push('\'');
        }
        name
    }

    fn call(&self, name: &str, arguments: &[&str]) -> Atom {
        let name = self.predicate(name);
        let arguments = self.idents(arguments);
        Atom { name, initial: None, values: Vec::new(), arguments, part: None, span: self.shape.span }
    }

    fn rule(&self, name: &str, parameters: &[&str], bodies: Vec<Body>) -> Rule {
        Rule {
            head: self.predicate(name),
            parameters: self.idents(parameters),
            bodies,
            span: self.shape.span,
        }
    }

    /// A body with predicate atoms only.
    fn calls(&self, atoms: Vec<Atom>) -> Body {
        Body {
            fresh: Vec::new(),
            interactions: Vec::new(),
            forbids: Vec::new(),
            atoms,
            span: self.shape.span,
        }
    }

    /// A body that binds `fresh`, creates `x` as a component of the part numbered `part`, connects `pair`, and goes on with `calls`.
    fn create(&self, fresh: &[&str], part: usize, pair: Option<[&str; 2]>, calls: Vec<Atom>) -> Body {
        let Part { name, initial, values, span, .. } = self.shape.parts[part].clone();
        let atom = Atom { name, initial, values, arguments: self.idents(&["x"]), part: Some(part), span };
        let uses = self.links.iter().filter_map(|&(name, arity)| {
            let arguments = if arity == 1 { self.idents(&["x"]) } else { self.idents(&pair?) };
            let atoms = vec![PortAtom { qualifier: None, name: name.clone(), arguments, span: name.span }];
            Some(Interaction { atoms, quantified: Vec::new(), span: name.span })
        });
        let body = self.calls([atom].into_iter().chain(calls).collect());
        Body { fresh: self.idents(fresh), interactions: uses.collect(), ..body }
    }

    fn rules(&self) -> Vec<Rule> {
        let mut connected = self.connected();
        if self.shape.outside == 0 {
            return connected;
        }

        // The new root creates no component, so that none inside the topology is above one outside it.
        connected[0].head = self.predicate("Connected");
        let outside = self.shape.inside().len()..self.shape.parts.len();
        let mut calls = vec![self.call("Connected", &[])];
        calls.extend(outside.clone().map(|number| self.call(&part_name(number), &[])));

        let mut rules = vec![self.rule("System", &[], vec![self.calls(calls)])];
        rules.extend(connected);
        rules.extend(outside.map(|number| self.group(number, &[])));
        rules
    }

    /// The rules of the parts inside the topology, with the root first.
    fn connected(&self) -> Vec<Rule> {
        match self.shape.topology {
            Topology::Clique => self.groups(&[]),
            Topology::Star => self.groups(&["hub"]),
            Topology::Line => self.sequence(&[]),
            Topology::Ring => self.sequence(&["first"]),
            Topology::Tree => self.tree(),
        }
    }

    /// The rules of a clique, or of a star whose parts have the parameter `hub`.
    fn groups(&self, hub: &[&str]) -> Vec<Rule> {
        let parts = self.shape.inside();
        let calls =
            |arguments| (hub.len()..parts.len()).map(move |part| self.call(&part_name(part), arguments));
        let root = match hub {
            [] => self.calls(calls(&[]).collect()),
            _ => self.create(&["x"], 0, None, calls(&["x"]).collect()),
        };
        let rules = (hub.len()..parts.len()).map(|number| self.group(number, hub));
        [self.rule("System", &[], vec![root])].into_iter().chain(rules).collect()
    }

    /// The rule of the part with this `number`, whose components are connected only to the `hub`, if there is one.
    fn group(&self, number: usize, hub: &[&str]) -> Rule {
        let part = &self.shape.parts[number];
        let name = part_name(number);
        let pair = hub.first().map(|hub| [*hub, "x"]);
        let last = self.create(&["x"], number, pair, Vec::new());
        let more = part.is_many.then(|| self.create(&["x"], number, pair, vec![self.call(&name, hub)]));
        self.rule(&name, hub, [last].into_iter().chain(more).collect())
    }

    /// The rules of a line, or of a ring whose parts have the parameter `first`.
    fn sequence(&self, first: &[&str]) -> Vec<Rule> {
        let parts = self.shape.inside();
        let followers = |part: usize| {
            (part + usize::from(!parts[part].is_many)..=part + 1).filter(|next| *next < parts.len())
        };
        let link = |fresh, part: usize, next, first: &[&str]| {
            let call = self.call(&part_name(next), &[&["y"], first].concat());
            self.create(fresh, part, Some(["x", "y"]), vec![call])
        };
        let alone = (first.is_empty() && parts.len() == 1).then(|| self.create(&["x"], 0, None, Vec::new()));
        let longer = followers(0).map(|next| link(&["x", "y"], 0, next, &["x"][..first.len()]));
        let mut rules = vec![self.rule("System", &[], alone.into_iter().chain(longer).collect())];
        for number in (0..parts.len()).filter(|number| *number > 0 || parts[*number].is_many) {
            let closing = first.first().map(|first| ["x", *first]);
            let last = (number + 1 == parts.len()).then(|| self.create(&[], number, closing, Vec::new()));
            let longer = followers(number).map(|next| link(&["y"], number, next, first));
            rules.push(self.rule(
                &part_name(number),
                &[&["x"], first].concat(),
                last.into_iter().chain(longer).collect(),
            ));
        }
        rules
    }

    /// The rules of a tree. `Children` creates no component, so that `above` does not relate siblings.
    fn tree(&self) -> Vec<Rule> {
        // A single part also supplies the root.
        let root = 0;
        let node = self.shape.inside().len() - 1;
        let children = |parent| self.call("Children", &[parent]);
        let child = || self.call("Child", &["parent"]);
        let create = |calls| self.create(&["x"], node, Some(["parent", "x"]), calls);
        vec![
            self.rule("System", &[], vec![self.create(&["x"], root, None, vec![children("x")])]),
            self.rule(
                "Children",
                &["parent"],
                vec![self.calls(vec![child()]), self.calls(vec![child(), children("parent")])],
            ),
            self.rule("Child", &["parent"], vec![create(Vec::new()), create(vec![children("x")])]),
        ]
    }
}

fn part_name(number: usize) -> String {
    format!("Part{number}")
}
