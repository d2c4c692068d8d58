//! The parser for terms. It is total and not recursive, and every error has a span.
//!
//! It uses the tokens of rewriting systems, read by [`Input`]. Each node is checked against the system
//! immediately, so that diagnostics can list the valid alternatives.

use itertools::Itertools;
use paramcheck_rewriting_rules::bounds::Population;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::rule::{InstanceAtom, Predicate, Rule, RuleId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeNode};
use paramcheck_rewriting_syntax::vocabulary::{Rewriting, Symbol, TokenKind};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::NO_SUCH_TREE;
use paramcheck_text::nearest;
use paramcheck_text::nearest::suggestion;
use paramcheck_text::reading::{Input, read, shortened};
use paramcheck_text::source::Span;

use super::{MAX_TERM_SIZE, WITH, choices};

/// The longest list of names in a message.
const MAX_LISTED: usize = 8;

/// Parses `text` as a term, and returns its rewriting tree with the nodes in preorder.
///
/// # Errors
/// `text` has a syntax error, is not a rewriting tree of `system`, or has more than [`MAX_TERM_SIZE`] nodes
/// or components. The spans refer to `text`.
pub fn parse_term(system: &System, text: &str) -> Result<RewritingTree, Vec<Diagnostic>> {
    let mut given = None;
    let mut term = text;
    if !system.bounded.is_empty()
        && let Some((head, list)) = text.split_once(WITH)
    {
        let span = Span::new(text.len() - list.len(), text.len());
        let help = format!(
            "give a bound for each type, as in `{}`",
            system.bounds_text(&system.default_bounds(Population::Size(1)))
        );
        let error = problem("the model has no instance with these bounds".to_owned(), span, "").help(help);
        given = Some(parse_bounds(system, list).ok_or(vec![error])?);
        term = head;
    }

    let tree = parse_tree(&system.without_bounds(), term)?;
    let bounds = given.unwrap_or_else(|| system.default_bounds(Population::Of(&tree)));
    Ok(system.with_bounds(tree, &bounds))
}

/// Parses `Term=4,nat=1`, which must give each bounded type a possible bound.
fn parse_bounds(system: &System, list: &str) -> Option<Vec<usize>> {
    let entries: Vec<_> = list.split(',').map(|entry| entry.split_once('=')).collect::<Option<_>>()?;
    let mut bounds = Vec::new();
    for &bounded in &system.bounded {
        let (_, digits) = entries.iter().find(|(name, _)| name.trim() == system.types[bounded.ty].name)?;
        bounds.push(
            digits.trim().parse().ok().filter(|bound| system.possible_bounds(bounded).contains(bound))?,
        );
    }
    (bounds.len() == entries.len()).then_some(bounds)
}

/// Parses a term without bounds.
fn parse_tree(system: &System, text: &str) -> Result<RewritingTree, Vec<Diagnostic>> {
    let read =
        read(Rewriting, text, |input| Parser { system, input, nodes: Vec::new(), components: 0 }.term());
    // Lexical errors take precedence.
    if read.diagnostics.is_empty() { read.value.map_err(|error| vec![error]) } else { Err(read.diagnostics) }
}

/// A parsed value, or a diagnostic.
type Parsed<T> = Result<T, Diagnostic>;

struct Parser<'a> {
    system: &'a System,
    input: Input<'a, Rewriting>,
    /// The tree so far, in preorder.
    nodes: Vec<TreeNode>,
    /// The number of components that these nodes create.
    components: usize,
}

/// A node whose children are being read.
struct Open<'a> {
    node: usize,
    rule: &'a Rule,
    /// The span of the rule's name.
    span: Span,
    /// The parenthesis before the children.
    parenthesis: Span,
}

impl<'a> Parser<'a> {
    /// The whole text.
    fn term(mut self) -> Parsed<RewritingTree> {
        let mut open: Vec<Open<'a>> = Vec::new();
        loop {
            let (rule, span) = self.node(open.last())?;
            if rule.predicate_atoms().next().is_some() {
                let parenthesis = self.opening(rule, span)?;
                open.push(Open { node: self.nodes.len() - 1, rule, span, parenthesis });
                continue;
            }
            self.no_children(rule, span)?;
            // A complete subtree is followed by a sibling, or by the end of its parent.
            while let Some(parent) = open.last() {
                if self.has_sibling(parent)? {
                    break;
                }
                open.pop();
            }
            if open.is_empty() {
                let message = || format!("unexpected {} after the end of the tree", self.found());
                return match self.input.is_at_end() {
                    true => Ok(RewritingTree::new(self.nodes)),
                    false => Err(problem(message(), self.here(), "expected the end of the term")),
                };
            }
        }
    }

    /// A rule, its initial states and its repetitions.
    fn node(&mut self, parent: Option<&Open<'a>>) -> Parsed<(&'a Rule, Span)> {
        let (id, span) = self.rule(parent)?;
        let rule = &self.system.rules[id];
        let initial = self.initial(rule)?;
        let repetitions = self.repetitions(rule, span)?;
        self.components = self.components.saturating_add(initial.len().saturating_mul(repetitions));
        if self.nodes.len().saturating_add(repetitions).max(self.components) > MAX_TERM_SIZE {
            let message = format!("the tree has more than {MAX_TERM_SIZE} nodes or components");
            return Err(problem(message, self.input.span_from(span), "the limit is exceeded here"));
        }
        let mut above = parent.map(|parent| parent.node);
        for position in self.nodes.len()..self.nodes.len() + repetitions {
            if let Some(above) = above.replace(position) {
                self.nodes[above].children.push(position);
            }
            self.nodes.push(TreeNode { rule: id, initial: initial.clone(), children: Vec::new() });
        }
        Ok((rule, span))
    }

    /// `Predicate.Number`, or `Predicate` where that has one rule.
    fn rule(&mut self, parent: Option<&Open<'a>>) -> Parsed<(RuleId, Span)> {
        let system = self.system;
        let atom = parent.and_then(|parent| parent.rule.predicate_atoms().nth(self.children(parent)));
        let wanted = &system.predicates[atom.map_or(system.root, |atom| atom.predicate)];
        let rules = || rules_of(system, wanted);
        let expected = format!("a rule of `{}`", shortened(&wanted.name));

        let (mut span, name) = self.expect(TokenKind::Name, &expected, rules)?;
        let word = shortened(name);
        let named =
            std::iter::once(wanted).chain(&system.predicates).find(|predicate| predicate.name == name);
        let Some(named) = named else {
            let message = format!("the system has no predicate `{word}`");
            let help = nearest(system, name).map_or_else(rules, suggestion);
            return Err(problem(message, span, "unknown predicate").help(help));
        };

        let mut number = None;
        if self.take(Symbol::Dot).is_some() {
            let what = format!("the number of a rule of `{word}`");
            let (place, digits) = self.expect(TokenKind::Number, &what, || rules_of(system, named))?;
            span = span.to(place);
            number = Some(digits);
        }

        let error = |message, label: &str| Err(problem(message, span, label).help(rules()));
        if named.name != wanted.name {
            let label = format!("expected {expected}");
            let Some(parent) = parent else {
                return error(format!("the tree must begin with {expected}, not a rule of `{word}`"), &label);
            };
            let above = shortened(&parent.rule.label);
            let message = format!("this child of `{above}` must be {expected}, not a rule of `{word}`");
            return error(message, &label).map_err(|found| found.label(parent.span, "parent rule"));
        }

        let Some(digits) = number else {
            return match wanted.rules[..] {
                [rule] => Ok((rule, span)),
                _ => error(format!("missing rule number after `{word}`"), "this predicate has several rules"),
            };
        };
        let label = format!("{name}.{}", digits.trim_start_matches('0'));
        match wanted.rules.iter().find(|&&rule| system.rules[rule].label == label) {
            Some(&rule) => Ok((rule, span)),
            None => error(format!("`{word}` has no rule {}", shortened(digits)), "unknown rule number"),
        }
    }

    /// Parses `[s, t]`: a state for each component with several initial states. Without the list, each starts in
    /// its first one.
    fn initial(&mut self, rule: &Rule) -> Parsed<Vec<StateId>> {
        let system = self.system;
        // Every atom has at least one state; those with one have no choice.
        let mut initial: Vec<StateId> =
            rule.instance_atoms().filter_map(|atom| atom.initial.first().copied()).collect();
        let choices: Vec<(usize, &InstanceAtom)> = choices(rule).collect();
        let label = shortened(&rule.label);
        let Some(bracket) = self.take(Symbol::LeftBracket) else {
            return Ok(initial);
        };

        let there_are = match choices.len() {
            0 => "is no initial state",
            1 => "is one initial state",
            count => &format!("are {count} initial states"),
        };
        let there_are = format!("there {there_are} to choose at `{label}`");
        if choices.is_empty() {
            return Err(problem(there_are, bracket, "remove the brackets"));
        }

        for (read, &(position, atom)) in choices.iter().enumerate() {
            if read > 0 && self.take(Symbol::Comma).is_none() {
                let message = format!("{there_are}, {}", only(read));
                return Err(problem(message, self.here(), "expected `,` and a state"));
            }
            let (span, word) = self.expect(TokenKind::Name, "a state", || states_of(system, atom))?;
            let known = system.types[atom.component].state_named(word);
            let Some(state) = known.filter(|state| atom.initial.contains(state)) else {
                let name = shortened(&system.types[atom.component].name);
                let word = shortened(word);
                let message = match known {
                    Some(_) => format!("`{name}` cannot start in `{word}` here"),
                    None => format!("`{name}` has no state `{word}`"),
                };
                return Err(problem(message, span, "not an initial state").help(states_of(system, atom)));
            };
            initial[position] = state;
        }

        if self.input.at(Symbol::Comma) {
            return Err(problem(there_are, self.here(), "expected `]`"));
        }
        self.close(bracket, Symbol::RightBracket)?;
        Ok(initial)
    }

    /// Parses `^3`. The default is 1.
    fn repetitions(&mut self, rule: &Rule, rule_span: Span) -> Parsed<usize> {
        if self.take(Symbol::Caret).is_none() {
            return Ok(1);
        }
        let (span, digits) = self.expect(TokenKind::Number, "a number of repetitions", String::new)?;
        let label = shortened(&rule.label);
        let mut atoms = rule.predicate_atoms();
        let repeats =
            matches!((atoms.next(), atoms.next()), (Some(atom), None) if atom.predicate == rule.head);
        // A number that overflows is too large anyway.
        match digits.parse().unwrap_or(usize::MAX) {
            0 => Err(problem(format!("`{label}` cannot be repeated 0 times"), span, "must be at least 1")),
            count if count > 1 && !repeats => {
                let message = format!("`{label}` cannot be repeated");
                let predicate = shortened(&self.system.predicates[rule.head].name);
                Err(problem(message, rule_span.to(span), "not a linearly recursive rule").help(format!(
                    "a rule can be repeated only if its only predicate atom calls its own predicate \
                     (here `{predicate}`)"
                )))
            }
            count => Ok(count),
        }
    }

    /// A rule without predicate atoms has no parentheses, or empty ones.
    fn no_children(&mut self, rule: &Rule, span: Span) -> Parsed<()> {
        if self.take(Symbol::LeftParen).is_none() || self.take(Symbol::RightParen).is_some() {
            return Ok(());
        }
        let label = shortened(&rule.label);
        let message = format!("`{label}` takes no children, because it has no predicate atom");
        let place = self.input.peek().span;
        Err(problem(message, place, "unexpected child").label(span, "parent rule"))
    }

    /// The parenthesis before the children of a node.
    fn opening(&mut self, rule: &Rule, span: Span) -> Parsed<Span> {
        if let Some(parenthesis) = self.take(Symbol::LeftParen) {
            return Ok(parenthesis);
        }
        let system = self.system;
        let predicates = || rule.predicate_atoms().map(|atom| &system.predicates[atom.predicate]);
        let names: Vec<String> = predicates().map(|predicate| shortened(&predicate.name)).collect();
        let below = match &names[..] {
            [first, _, ..] if names.iter().all_equal() => format!("{} rules of `{first}`", names.len()),
            _ => list(names.iter().map(|name| format!("a rule of `{name}`"))),
        };
        let message = format!("`{}` must be followed by {below}, in parentheses", shortened(&rule.label));
        let found = problem(message, self.input.gap(), "expected `(`").label(span, "this rule");
        let help = predicates().next().map_or_else(String::new, |first| rules_of(system, first));
        Err(with_help(found, help))
    }

    /// Consumes the comma before the next child of `parent`, or its closing parenthesis. Returns whether a
    /// child follows.
    fn has_sibling(&mut self, parent: &Open<'_>) -> Parsed<bool> {
        let wanted = parent.rule.predicate_atoms().count();
        let label = shortened(&parent.rule.label);
        let read = self.children(parent);
        let error = |message, place, expected| {
            Err(problem(message, place, expected).label(parent.span, "parent rule"))
        };
        if let Some(next) = parent.rule.predicate_atoms().nth(read) {
            if self.take(Symbol::Comma).is_some() {
                return Ok(true);
            }
            let next = shortened(&self.system.predicates[next.predicate].name);
            let message = format!("`{label}` takes {wanted} children, {}", only(read));
            return error(message, self.here(), format!("expected `,` and a rule of `{next}`"));
        }
        if self.input.at(Symbol::Comma) {
            let plural = if wanted == 1 { "" } else { "ren" };
            let message = format!("`{label}` takes only {wanted} child{plural}");
            return error(message, self.here(), "expected `)`".to_owned());
        }
        self.close(parent.parenthesis, Symbol::RightParen)?;
        Ok(false)
    }

    /// The number of children of `parent` parsed so far.
    fn children(&self, parent: &Open<'_>) -> usize {
        self.nodes[parent.node].children.len()
    }

    /// The partner of the bracket at `open`.
    fn close(&mut self, open: Span, partner: Symbol) -> Parsed<()> {
        if self.take(partner).is_some() {
            return Ok(());
        }
        let closing = partner.spelling();
        let message = format!("missing `{closing}` before {}", self.found());
        let found = problem(message, self.input.gap(), format!("expected `{closing}`"));
        Err(found.label(open, "to close this"))
    }

    /// Consumes `symbol` if it is the next token, and returns its span.
    fn take(&mut self, symbol: Symbol) -> Option<Span> {
        let is_there = self.input.at(symbol);
        is_there.then(|| self.next().0)
    }

    /// Consumes a token of this kind, and returns its span and text.
    fn expect(
        &mut self,
        kind: TokenKind,
        what: &str,
        help: impl FnOnce() -> String,
    ) -> Parsed<(Span, &'a str)> {
        if self.input.kind() == kind {
            return Ok(self.next());
        }
        let message = format!("expected {what}, found {}", self.found());
        Err(with_help(problem(message, self.here(), format!("expected {what}")), help()))
    }

    fn next(&mut self) -> (Span, &'a str) {
        let next = (self.input.peek().span, self.input.word());
        self.input = self.input.advance();
        next
    }

    /// The description of the next token in a message.
    fn found(&self) -> String {
        if self.input.is_at_end() { "the end of the term".to_owned() } else { self.input.found() }
    }

    /// The span of the next token, or the position after the last token.
    fn here(&self) -> Span {
        if self.input.is_at_end() { self.input.gap() } else { self.input.peek().span }
    }
}

fn problem(message: impl Into<String>, span: Span, label: impl Into<String>) -> Diagnostic {
    Diagnostic::new(&NO_SUCH_TREE, message, span, label)
}

/// Adds `help` to the diagnostic, unless `help` is empty.
fn with_help(found: Diagnostic, help: String) -> Diagnostic {
    if help.is_empty() { found } else { found.help(help) }
}

fn only(read: usize) -> String {
    if read == 1 { "but only 1 is given".to_owned() } else { format!("but only {read} are given") }
}

/// `the rules of Chain are Chain.1 and Chain.2`
fn rules_of(system: &System, predicate: &Predicate) -> String {
    let rules = if predicate.rules.len() == 1 { "rule" } else { "rules" };
    let are = if predicate.rules.len() == 1 { "is" } else { "are" };
    let labels = predicate.rules.iter().map(|&rule| quoted(&system.rules[rule].label));
    format!("the {rules} of {} {are} {}", quoted(&predicate.name), list(labels))
}

/// `Node may start in idle and busy`
fn states_of(system: &System, atom: &InstanceAtom) -> String {
    let component_type = &system.types[atom.component];
    let states = atom.initial.iter().map(|&state| quoted(&component_type.states[state].name));
    format!("{} may start in {}", quoted(&component_type.name), list(states))
}

/// The predicate whose name is most like `word`.
fn nearest(system: &System, word: &str) -> Option<String> {
    let word: String = word.chars().take(60).collect();
    let names = system.predicates.iter().map(|predicate| predicate.name.as_str());
    nearest::nearest(&word, names).map(shortened)
}

fn quoted(name: &str) -> String {
    format!("`{}`", shortened(name))
}

/// `a`, `a and b`, `a, b and c`; `a, b, …` where there are more than can be listed.
fn list(names: impl Iterator<Item = String>) -> String {
    let mut names: Vec<String> = names.take(MAX_LISTED + 1).collect();
    match names.pop() {
        Some(_) if names.len() == MAX_LISTED => format!("{}, …", names.join(", ")),
        Some(last) if names.is_empty() => last,
        Some(last) => format!("{} and {last}", names.join(", ")),
        None => String::new(),
    }
}
