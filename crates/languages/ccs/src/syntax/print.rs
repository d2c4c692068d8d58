//! Prints a syntax tree as canonical text, which parses to the same tree.
//!
//! Each item starts a new line. A line longer than 80 columns is broken before operators and after `;`. The
//! tree contains no comments.

use paramcheck_text::document::{Doc, Layout, Source};
use paramcheck_text::reading::Ident;

use super::ast::{
    Action, ActionKind, Atom, CheckItem, Formula, Goal, Item, Model, ParallelOperator, Place, Postfix,
    PostfixKind, Process, ProcessKind,
};
use super::show::Level;

impl std::fmt::Display for Atom {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Atom::Did(action) => write!(f, "did {}", self::action(action)),
            Atom::Can(action) => write!(f, "can {}", self::action(action)),
            Atom::Terminated(_) => f.write_str("terminated"),
            Atom::Takes(action) => f.write_str(&self::action(action)),
            Atom::TakesAny(_) => f.write_str("true"),
        }
    }
}

/// Returns the canonical text of a tree, with a line break after every item.
pub fn print(model: &Model) -> String {
    let mut text = String::new();
    for item in &model.items {
        text.push_str(&self::item(item));
        text.push('\n');
    }
    text
}

/// Returns the text of an item, including its `;`. It may span several lines.
fn item(item: &Item) -> String {
    let mut writer = Writer::default();
    match item {
        Item::Definition(definition) => {
            if definition.has_keyword {
                writer.text("agent ");
            }
            writer.text(&definition.name.text);
            writer.text(" = ");
            writer.process(&definition.body, Level::Parallel);
        }
        Item::Set(set) => {
            writer.text(&format!("set {} = {{", set.name.text));
            writer.names(&set.members, |name| name.text.clone());
            writer.text("}");
        }
        Item::System(system) => {
            writer.text("system ");
            writer.process(&system.body, Level::Parallel);
        }
        Item::Check(check) => writer.check(check),
    }
    writer.text(";");
    writer.finish()
}

/// Returns the text of a process, on one line.
pub(crate) fn process(process: &Process) -> String {
    let mut writer = Writer::default();
    writer.process(process, Level::Parallel);
    itertools::join(writer.finish().split_whitespace(), " ")
}

/// Returns the text of a process that a property names.
pub(crate) fn side(side: Option<&Process>) -> String {
    side.map_or("system".to_owned(), process)
}

/// Returns the text of an action.
pub(crate) fn action(action: &Action) -> String {
    match &action.kind {
        ActionKind::Tau => "tau".to_owned(),
        ActionKind::Visible { name, is_co, place } => {
            let quote = if *is_co { "'" } else { "" };
            let place = match place {
                Place::Anywhere => String::new(),
                Place::At(peer) => format!("@{}", peer.text),
                Place::Between(first, second) => format!("@[{},{}]", first.text, second.text),
            };
            format!("{quote}{}{place}", name.text)
        }
    }
}

fn level(process: &Process) -> Level {
    match &process.kind {
        ProcessKind::Nil | ProcessKind::Constant(_) | ProcessKind::Action(_) | ProcessKind::Loop(_) => {
            Level::Atom
        }
        ProcessKind::Prefix(..) => Level::Prefix,
        ProcessKind::Postfix(..) => Level::Postfix,
        ProcessKind::Sequence(_) => Level::Sequence,
        ProcessKind::Choice(_) => Level::Choice,
        ProcessKind::Parallel(..) => Level::Parallel,
    }
}

/// Collects text as a list of unbreakable pieces.
#[derive(Default)]
struct Writer {
    pieces: Vec<String>,
}

impl Writer {
    /// Appends `text` to the current piece.
    fn text(&mut self, text: &str) {
        match self.pieces.last_mut() {
            Some(last) => last.push_str(text),
            None => self.pieces.push(text.to_owned()),
        }
    }

    /// Adds a space at which the line may be broken.
    fn blank(&mut self) {
        self.pieces.push(String::new());
    }

    /// Fills lines with the pieces.
    fn finish(self) -> String {
        let mut pieces = self.pieces.into_iter();
        let first = pieces.next().map(Doc::plain);
        let parts = first.into_iter().chain(pieces.map(|piece| Doc::filled(piece, 0))).collect();
        Layout::text(&Doc::Indented(parts), Source::default()).trim_end().to_owned()
    }

    /// Writes `process`, in parentheses if it binds more loosely than `least`. The parser's nesting limit
    /// bounds the recursion.
    fn process(&mut self, process: &Process, least: Level) {
        let is_enclosed = level(process) < least;
        if is_enclosed {
            self.text("(");
        }
        match &process.kind {
            ProcessKind::Nil => self.text("0"),
            ProcessKind::Constant(name) => self.text(name),
            ProcessKind::Prefix(actions, inside) => {
                for action in actions {
                    self.text(&self::action(action));
                    self.text(".");
                }
                self.process(inside, Level::Atom);
            }
            ProcessKind::Action(action) => self.text(&self::action(action)),
            ProcessKind::Loop(inside) => {
                self.text("*(");
                self.process(inside, Level::Parallel);
                self.text(")");
            }
            ProcessKind::Postfix(inside, operators) => {
                // The notations for CCS disagree on `a.P \ {a}`.
                let is_power = matches!(operators[0].kind, PostfixKind::Power(_));
                self.process(inside, if is_power { Level::Prefix } else { Level::Atom });
                for operator in operators.iter() {
                    self.postfix(operator);
                }
            }
            ProcessKind::Sequence(parts) => {
                for (position, part) in parts.iter().enumerate() {
                    if position > 0 {
                        self.text(";");
                        self.blank();
                    }
                    self.process(part, Level::Postfix);
                }
            }
            ProcessKind::Choice(parts) => self.joined(parts, "+", Level::Sequence),
            ProcessKind::Parallel(parts, operator) => {
                // They also disagree on `P + Q | R`.
                let least =
                    if *operator == ParallelOperator::Interleave { Level::Choice } else { Level::Sequence };
                let operator = match operator {
                    ParallelOperator::Synchronize => "|".to_owned(),
                    ParallelOperator::Interleave => "||".to_owned(),
                    ParallelOperator::Hoare(set) => {
                        let actions: Vec<String> = set.iter().map(self::action).collect();
                        format!("|[{}]|", actions.join(", "))
                    }
                };
                self.joined(parts, &operator, least);
            }
        }
        if is_enclosed {
            self.text(")");
        }
    }

    fn joined(&mut self, parts: &[Process], operator: &str, least: Level) {
        for (position, part) in parts.iter().enumerate() {
            if position > 0 {
                self.blank();
                self.text(operator);
                self.text(" ");
            }
            self.process(part, least);
        }
    }

    fn postfix(&mut self, operator: &Postfix) {
        match &operator.kind {
            PostfixKind::Restrict(names) => {
                self.text(" \\ {");
                self.names(names, |name| name.text.clone());
                self.text("}");
            }
            PostfixKind::RestrictSet(name) => self.text(&format!(" \\ {}", name.text)),
            PostfixKind::Relabel(renamings) => {
                self.text("[");
                self.names(renamings, |renaming| format!("{}/{}", renaming.new.text, renaming.old.text));
                self.text("]");
            }
            PostfixKind::Power(count) => self.text(&format!(" ^ {count}")),
        }
    }

    fn names<T>(&mut self, items: &[T], text: impl Fn(&T) -> String) {
        for (position, item) in items.iter().enumerate() {
            if position > 0 {
                self.text(",");
                self.blank();
            }
            self.text(&text(item));
        }
    }

    fn check(&mut self, check: &CheckItem) {
        self.text("check ");
        if let Some(Ident { text, .. }) = &check.name {
            self.text(text);
            self.text(" = ");
        }
        match &check.goal {
            Goal::Deadlock => self.text("deadlock"),
            Goal::Always(formula) => {
                self.text("always ");
                self.formula(formula, 0);
            }
            Goal::Eventually(formula) => {
                self.text("eventually ");
                self.formula(formula, 0);
            }
            Goal::Ltl(formula) => self.text(&format!("ltl {formula}")),
            Goal::Satisfaction { process, text, .. } => {
                self.text(&format!("{} |= {text}", side(process.as_ref())))
            }
            Goal::Comparison(relation, sides) => {
                for (position, side) in sides.iter().enumerate() {
                    if position > 0 {
                        self.blank();
                        self.text(&format!("{relation} "));
                    }
                    match side {
                        Some(process) => self.process(process, Level::Parallel),
                        None => self.text("system"),
                    }
                }
            }
        }
    }

    /// Writes `formula`, in parentheses if its level is below `least`. The levels are 0 for disjunctions, 1
    /// for conjunctions, and 2 for atoms and negations. The parser's nesting limit bounds the recursion.
    fn formula(&mut self, formula: &Formula, least: u8) {
        let level = match formula {
            Formula::Or(_) => 0,
            Formula::And(_) => 1,
            _ => 2,
        };
        if level < least {
            self.text("(");
        }
        match formula {
            Formula::Not(inner) => {
                self.text("!");
                self.formula(inner, 2);
            }
            Formula::And(parts) | Formula::Or(parts) => {
                for (position, part) in parts.iter().enumerate() {
                    if position > 0 {
                        self.blank();
                        self.text(if level == 0 { "| " } else { "& " });
                    }
                    self.formula(part, level + 1);
                }
            }
            atom => self.text(&atom.to_string()),
        }
        if level < least {
            self.text(")");
        }
    }
}
