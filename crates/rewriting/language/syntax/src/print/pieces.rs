//! Splits statements and items into pieces of text that are never broken across lines.
//!
//! This module determines the spelling, but not the line breaks.

use itertools::Itertools;
use paramcheck_text::reading::Ident;

use crate::ast::data::{NamedValue, Part, Shape};
use crate::ast::live::{FairnessDeclaration, LivenessDefinition, States, declaration};
use crate::ast::{
    Body, ComponentFormula, CountTerm, Critical, Forbid, Interaction, Link, PortAtom, Rule, StateSet,
    SystemDeclaration, Transition,
};

mod wsks;

/// An unbreakable piece of text, with the source offset that is used to place comments.
pub(crate) struct Piece {
    /// The source offset. Comments that start before it are printed before the piece.
    pub(crate) at: usize,
    /// The text.
    pub(crate) text: String,
}

impl Piece {
    fn new(at: usize, text: impl Into<String>) -> Self {
        Piece { at, text: text.into() }
    }
}

/// A sequence of pieces that are filled into lines together.
pub(crate) type Segment = Vec<Piece>;

/// The layout of a construct that does not fit on one line.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Style {
    /// The pieces follow the head, with as many on each line as fit.
    Filled,
    /// The head is on its own line, and every segment starts a new line.
    Block,
}

/// A statement or item, without its `;`.
pub(crate) struct Construct {
    /// The leading text.
    pub(crate) head: String,
    /// The layout to use if the construct is broken.
    pub(crate) style: Style,
    /// The alternatives after the head, joined by `|`. Each is a list of nonempty segments.
    pub(crate) bodies: Vec<Vec<Segment>>,
}

impl Construct {
    /// Creates a construct whose pieces follow the head.
    pub(super) fn filled(head: impl Into<String>, pieces: Segment) -> Self {
        let bodies = if pieces.is_empty() { Vec::new() } else { vec![vec![pieces]] };
        Construct { head: head.into(), style: Style::Filled, bodies }
    }

    /// Returns the head and the pieces on one line.
    pub(super) fn one_line(&self) -> String {
        self.pieces().fold(self.head.clone(), |text, piece| text + " " + &piece.text)
    }

    /// Returns all pieces in order.
    pub(crate) fn pieces(&self) -> impl DoubleEndedIterator<Item = &Piece> {
        self.bodies.iter().flatten().flatten()
    }
}

/// Splits a rule into pieces.
pub(crate) fn rule(rule: &Rule) -> Construct {
    let mut head = format!("{}({}) <-", rule.head.text, names(&rule.parameters));
    let mut bodies: Vec<Vec<Segment>> = rule.bodies.iter().map(body).collect();
    if let [body] = bodies.as_mut_slice()
        && rule.bodies.iter().all(|body| !body.fresh.is_empty())
    {
        for binder in body.remove(0) {
            head.push(' ');
            head.push_str(&binder.text);
        }
    }
    Construct { head, style: Style::Block, bodies }
}

/// Splits a link into pieces.
pub(crate) fn link(link: &Link) -> Construct {
    let head = format!("link {}({})", link.name.text, names(&link.parameters));
    if link.interactions.is_empty() && link.forbids.is_empty() {
        return Construct::filled(head, Vec::new());
    }
    let mut segments = Vec::new();
    if !link.interactions.is_empty() {
        segments.push(group("", link.span.end, &link.interactions));
    }
    segments.extend(link.forbids.iter().map(forbid));
    Construct { head: head + " =", style: Style::Block, bodies: vec![segments] }
}

/// Splits a formula over components into pieces.
pub(super) fn formula(formula: &ComponentFormula) -> Segment {
    let mut pieces = Vec::new();
    let mut builder = Formula { pieces: &mut pieces, prefix: String::new() };
    match formula {
        ComponentFormula::Wsks(wsks) => builder.wsks(wsks),
        ComponentFormula::Arrangement(arrangement) => builder.arrangement(arrangement),
    }
    pieces
}

/// Splits a `critical` item into pieces.
pub(crate) fn critical(item: &Critical) -> Construct {
    let pieces = item.states.iter().map(|term| Piece::new(term.span.start, counted(term))).collect();
    Construct::filled("critical", with_commas(pieces))
}

/// Splits a liveness property into pieces.
pub(crate) fn live(definition: &LivenessDefinition) -> Construct {
    let piece = |states: &States| Piece::new(states.span().start, states.to_string());
    let [mut pieces, mut to] =
        [&definition.from, &definition.to].map(|side| with_commas(side.iter().map(piece).collect()));
    let words = definition.form.words();
    match to.first_mut() {
        Some(first) => first.text = format!("{words} {}", first.text),
        None => to.push(Piece::new(definition.span.end.saturating_sub(words.len()), words)),
    }
    pieces.append(&mut to);
    pieces.extend(enclosed("by ", name_pieces(&definition.hints), ""));
    Construct::filled(format!("live {} =", definition.name.text), pieces)
}

/// Splits a `fair` or `unfair` item into pieces.
pub(crate) fn fairness(item: &FairnessDeclaration) -> Construct {
    let pieces = item.items.iter().map(|entry| Piece::new(entry.span().start, entry.to_string())).collect();
    Construct::filled(declaration(item.strength), with_commas(pieces))
}

/// Converts a `system` item, which has only a head.
pub(crate) fn system(item: &SystemDeclaration) -> Construct {
    Construct::filled(format!("system {}", item.predicate.text), Vec::new())
}

/// Splits a shape into pieces.
pub(super) fn shape(shape: &Shape) -> Construct {
    let of_part = |part: &Part| {
        let name = format!("{}{}", if part.is_many { "many " } else { "" }, part.name.text);
        with_start(Piece::new(part.span.start, name), &part.initial, &part.values)
    };
    let (inside, outside) = shape.parts.split_at(shape.inside().len());

    let mut after_by = shape.links.iter().map(|link| Piece::new(link.span.start, &link.text)).collect_vec();
    after_by.extend(outside.iter().flat_map(of_part));

    let mut pieces = with_commas(inside.iter().flat_map(of_part).collect());
    pieces.extend(enclosed("by ", with_commas(after_by), ""));
    Construct::filled(format!("system {}", shape.topology.word()).trim_end(), pieces)
}

fn names(names: &[Ident]) -> String {
    names.iter().map(|name| name.text.as_str()).join(", ")
}

/// Splits a list of names into pieces.
pub(super) fn name_pieces(names: &[Ident]) -> Segment {
    with_commas(names.iter().map(|name| Piece::new(name.span.start, name.text.as_str())).collect())
}

/// Splits a set of states into pieces.
pub(super) fn set_pieces(set: &StateSet) -> Segment {
    match set {
        StateSet::All(span) => vec![Piece::new(span.start, "*")],
        StateSet::Names(names) => name_pieces(names),
    }
}

fn with_commas(mut pieces: Segment) -> Segment {
    if let Some((_, others)) = pieces.split_last_mut() {
        for piece in others.iter_mut() {
            piece.text.push(',');
        }
    }
    pieces
}

fn set_text(set: &StateSet) -> String {
    match set {
        StateSet::All(_) => "*".to_owned(),
        StateSet::Names(states) => names(states),
    }
}

/// Prints a transition up to its target state.
pub(super) fn transition_text(transition: &Transition) -> String {
    let from = set_text(&transition.from);
    let to = &transition.to.text;
    match &transition.port {
        Some(port) => format!("{from} -{}-> {to}", port.text),
        None => format!("{from} -> {to}"),
    }
}

fn body(body: &Body) -> Vec<Segment> {
    let mut segments = Vec::new();
    if let Some(first) = body.fresh.first() {
        segments.push(vec![Piece::new(first.span.start, format!("new {} .", names(&body.fresh)))]);
    }
    if !body.interactions.is_empty() {
        segments.push(group("", body.span.start, &body.interactions));
    }
    segments.extend(body.forbids.iter().map(forbid));
    let atoms = body.atoms.iter().flat_map(|atom| {
        let created = with_start(Piece::new(atom.span.start, &atom.name.text), &atom.initial, &atom.values);
        enclosed("", created, &format!("({})", names(&atom.arguments)))
    });
    segments.push(enclosed("(", with_commas(atoms.collect()), ")"));
    segments.retain(|segment| !segment.is_empty());
    segments
}

fn forbid(forbid: &Forbid) -> Segment {
    let prefix = match &forbid.name {
        Some(name) => format!("forbid {} ", name.text),
        None => "forbid ".to_owned(),
    };
    let mut segment = group(&prefix, forbid.span.start, &forbid.patterns);
    if let Some(first) = segment.first_mut() {
        first.at = forbid.span.start;
    }
    segment
}

/// Splits `prefix<a + b>` into pieces. `at` is the offset to use if the angle brackets are empty.
fn group(prefix: &str, at: usize, interactions: &[Interaction]) -> Segment {
    let mut pieces: Segment = interactions
        .iter()
        .enumerate()
        .map(|(position, interaction)| {
            let before = if position == 0 { format!("{prefix}<") } else { "+ ".to_owned() };
            let quantified = interaction.quantified.iter().map(ToString::to_string);
            let text = interaction.atoms.iter().map(port_atom).chain(quantified).join(" ");
            Piece::new(interaction.span.start, before + &text)
        })
        .collect();
    if pieces.is_empty() {
        pieces.push(Piece::new(at, format!("{prefix}<")));
    }
    if let Some(last) = pieces.last_mut() {
        last.text.push('>');
    }
    pieces
}

fn port_atom(atom: &PortAtom) -> String {
    let arguments = names(&atom.arguments);
    match &atom.qualifier {
        Some(qualifier) => format!("{}.{}({arguments})", qualifier.text, atom.name.text),
        None => format!("{}({arguments})", atom.name.text),
    }
}

/// Splits `name[states, x = value]` into pieces that are to be separated by commas.
fn with_start(mut name: Piece, states: &Option<StateSet>, values: &[NamedValue]) -> Segment {
    let mut values = values.iter().map(|NamedValue { name, value }| {
        Piece::new(name.span.start, format!("{} = {}", name.text, super::one_line(value)))
    });
    let Some(first) = states.as_ref().map(set_text).or_else(|| Some(values.next()?.text)) else {
        return vec![name];
    };
    name.text += &format!("[{first}");
    enclosed("", [name].into_iter().chain(values), "]")
}

/// Adds `open` to the first piece and `close` to the last.
fn enclosed(open: &str, pieces: impl IntoIterator<Item = Piece>, close: &str) -> Segment {
    let mut pieces = pieces.into_iter().collect_vec();
    if let Some(first) = pieces.first_mut() {
        first.text.insert_str(0, open);
    }
    if let Some(last) = pieces.last_mut() {
        last.text.push_str(close);
    }
    pieces
}

/// Returns the state that a count refers to, without the `#`.
pub(super) fn counted(term: &CountTerm) -> String {
    match &term.component {
        Some(component) => format!("{}.{}", component.text, term.state.text),
        None => term.state.text.clone(),
    }
}

/// A builder that splits a formula into one piece per operand. `prefix` holds the text that precedes the next
/// operand.
struct Formula<'a> {
    pieces: &'a mut Segment,
    prefix: String,
}

impl Formula<'_> {
    /// Appends a closing delimiter to the last piece.
    fn append(&mut self, text: &str) {
        if let Some(last) = self.pieces.last_mut() {
            last.text.push_str(text);
        }
    }

    fn operand(&mut self, at: usize, text: &str) {
        let text = std::mem::take(&mut self.prefix) + text;
        self.pieces.push(Piece { at, text });
    }
}
