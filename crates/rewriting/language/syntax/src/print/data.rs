//! Lays out declarations, actions, blocks and expressions.
//!
//! Documents are built in source order. The argument `tail` is the width of the text that follows a document
//! before the next possible line break.

use itertools::Itertools;
use paramcheck_text::document::{Doc, Source};
use paramcheck_text::reading::Ident;

use super::pieces;
use crate::ast::data::{
    Action, Behavior, Binder, Block, Definition, Expression, Fields, Kind, NamedValue, Operator, Parameters,
    Procedure, Safety, Statement, StatementKind, Type, TypeBody, TypeDefinition, Variables, Variant,
};
use crate::ast::live::ResponseDefinition;

/// The maximum number of statements in a block that stays on one line.
const MAX_INLINE_STATEMENTS: usize = 3;

/// The number of columns that are reserved for a range after a list of names.
const RANGE_WIDTH: usize = "0..N - 1".len();

/// A builder for the document of one item, or of one statement of a component.
pub(super) struct Printer<'a> {
    source: Source<'a>,
    /// The source offset of the last possible line break. Earlier comments have been placed.
    placed: usize,
}

fn text(text: impl Into<String>) -> Doc {
    Doc::plain(text)
}

fn indented(doc: Doc) -> Doc {
    Doc::Indented(vec![doc])
}

impl<'a> Printer<'a> {
    /// Creates a builder for the construct that starts at offset `start`.
    pub(super) fn new(source: Source<'a>, start: usize) -> Self {
        Printer { source, placed: start }
    }

    /// Places the comments before offset `at`. They force a line break, which otherwise is left to `space`.
    fn gap(&mut self, at: usize, space: Doc, keeps_blank_lines: bool) -> Doc {
        let has_comment = self.source.has_comment(std::mem::replace(&mut self.placed, at), at);
        let comments = Doc::Comments { before: at, keeps_blank_lines };
        Doc::Nested(0, vec![comments, space, if has_comment { Doc::Hard } else { text("") }])
    }

    /// A line break before offset `at`, if the enclosing group is broken.
    fn line(&mut self, at: usize) -> Doc {
        self.gap(at, Doc::Line, false)
    }

    /// Lays out `content` on the current line if it fits, and otherwise on a new one.
    fn filled(&mut self, at: usize, tail: usize, content: impl FnOnce(&mut Self) -> Doc) -> Doc {
        Doc::group_with_margin(vec![self.line(at), content(self)], tail)
    }

    /// Fills lines with comma-separated elements. `start` returns the offset of an element.
    fn list<T>(
        &mut self,
        elements: &[T],
        tail: usize,
        start: fn(&T) -> usize,
        element: fn(&mut Self, &T, usize) -> Doc,
    ) -> Doc {
        let mut parts = Vec::new();
        for (position, next) in elements.iter().enumerate() {
            let tail = if position + 1 == elements.len() { tail } else { ",".len() };
            let content = |printer: &mut Self| element(printer, next, tail);
            match position {
                0 => parts.push(content(self)),
                _ => parts.extend([text(","), self.filled(start(next), tail, content)]),
            }
        }
        Doc::group(parts)
    }

    fn names(&mut self, names: &[Ident], tail: usize) -> Doc {
        self.list(names, tail, |name| name.span.start, |_, name, _| text(&name.text))
    }

    /// Lays out `open`, the expressions and the one-character bracket `close`.
    fn bracketed(&mut self, open: String, elements: &[Expression], close: &str, tail: usize) -> Doc {
        let inside = self.list(elements, tail + 1, |element| element.span.start, Self::expression);
        Doc::group(vec![text(open), inside, text(close)])
    }

    fn domain(&mut self, domain: &Type, tail: usize) -> Doc {
        Doc::group(match domain {
            Type::Named(name) => vec![text(&name.text)],
            Type::Variant(name, variant) => vec![text(format!("{}.{}", name.text, variant.text))],
            Type::Set(element) => vec![text("set of "), self.domain(element, tail)],
            Type::Sequence(element) => vec![text("seq of "), self.domain(element, tail)],
            Type::Optional(content) => vec![self.domain(content, tail + 1), text("?")],
            Type::Members(operand) | Type::Below(_, operand) => vec![self.expression(operand, tail)],
            Type::Range(bounds) => {
                vec![self.expression(&bounds[0], 0), text(".."), self.expression(&bounds[1], tail)]
            }
            Type::Enumeration(values) => vec![text("{"), self.names(values, tail + 1), text("}")],
        })
    }

    /// Lays out names, then `separator`, then their type.
    fn typed(&mut self, names: &[Ident], separator: &str, domain: &Type, tail: usize) -> Doc {
        let names = self.names(names, separator.len() + unbreakable_width(domain) + tail);
        Doc::group(vec![names, text(separator), self.domain(domain, tail)])
    }

    fn parameters(&mut self, parameters: &[Parameters], tail: usize) -> Doc {
        let start = |group: &Parameters| group.names.first().map_or(0, |name| name.span.start);
        indented(self.list(parameters, tail, start, Self::fields))
    }

    /// Lays out `keyword i, j in Proc`.
    fn binder(&mut self, keyword: &str, binder: &Binder, tail: usize) -> Doc {
        Doc::group(vec![text(keyword), Doc::Blank, self.bound_names(binder, tail)])
    }

    fn bound_names(&mut self, binder: &Binder, tail: usize) -> Doc {
        let separator = match &binder.domain {
            Type::Below(comparison, _) => &format!(" {} ", comparison.symbol()),
            _ if binder.is_other => " in other ",
            _ => " in ",
        };
        let Some(next) = &binder.next else {
            return indented(self.typed(&binder.names, separator, &binder.domain, tail));
        };

        let first = indented(self.typed(&binder.names, separator, &binder.domain, 1));
        let others = self.filled(next.names[0].span.start, tail, |printer| printer.bound_names(next, tail));
        Doc::group(vec![first, text(","), indented(others)])
    }

    fn field_value(&mut self, field: &NamedValue, tail: usize) -> Doc {
        self.operand(&format!("{}: ", field.name.text), &field.value, tail)
    }

    fn record(&mut self, fields: &[NamedValue], tail: usize) -> Doc {
        let inside = self.list(fields, tail + 1, |field| field.name.span.start, Self::field_value);
        Doc::group_with_margin(vec![text("{"), inside, text("}")], tail)
    }

    /// Lays out `let name = value:`.
    fn local_definition(&mut self, name: &Ident, value: &Expression) -> Doc {
        Doc::group(vec![self.operand(&format!("let {} = ", name.text), value, 1), text(":")])
    }

    fn fields(&mut self, fields: &Fields, tail: usize) -> Doc {
        self.typed(&fields.names, ": ", &fields.domain, tail)
    }

    /// Lays out `prefix` and an expression whose further lines are indented.
    fn operand(&mut self, prefix: &str, operand: &Expression, tail: usize) -> Doc {
        Doc::group(vec![text(prefix), indented(self.expression(operand, tail))])
    }

    /// Lays out an expression. The lines that its outermost operator starts are not indented.
    pub(super) fn expression(&mut self, expression: &Expression, tail: usize) -> Doc {
        let parts = match &expression.kind {
            Kind::Number(number) => vec![text(number.to_string())],
            Kind::Name(name) => vec![text(&name.text)],
            Kind::Count(term) => vec![text(format!("#{}", pieces::counted(term)))],

            Kind::Field(owner, name) => {
                let field = format!(".{}", name.text);
                vec![self.expression(owner, tail + field.len()), text(field)]
            }
            Kind::Index(array, indices) => {
                vec![self.expression(array, 0), self.bracketed("[".to_owned(), indices, "]", tail)]
            }
            Kind::Call(name, arguments) => {
                vec![self.bracketed(format!("{}(", name.text), arguments, ")", tail)]
            }
            Kind::Closure(name, arguments) => {
                vec![self.bracketed(format!("{}+(", name.text), arguments, ")", tail)]
            }

            Kind::In(operands) => {
                vec![self.expression(&operands[0], 0), text(" in "), self.expression(&operands[1], tail)]
            }
            Kind::Size(set) => vec![text("#"), self.expression(set, tail)],
            Kind::Set(members) => vec![self.bracketed("{".to_owned(), members, "}", tail)],
            Kind::Sequence(elements) => vec![self.bracketed("[".to_owned(), elements, "]", tail)],
            Kind::Record(fields) => vec![self.record(fields, tail)],
            Kind::Variant(name, fields) => vec![text(&name.text), Doc::Blank, self.record(fields, tail)],
            Kind::Is(value, variant) => {
                let test = format!(" is {}", variant.text);
                vec![self.expression(value, tail + test.len()), text(test)]
            }
            Kind::Let(name, parts) => {
                vec![self.local_definition(name, &parts[0]), self.body(&parts[1], tail)]
            }

            Kind::Aggregate(function, binder, body) => {
                vec![
                    text(function.name()),
                    text("("),
                    self.bound_names(binder, 1),
                    text(":"),
                    self.body(body, tail + 1),
                    text(")"),
                ]
            }
            Kind::Filter(binder, body) => {
                vec![text("{"), self.bound_names(binder, 1), text(":"), self.body(body, tail + 1), text("}")]
            }
            Kind::Formula(formula) => {
                let mut pieces = pieces::formula(formula).into_iter();
                let first = pieces.next().map(|piece| text(piece.text));
                let others = pieces.map(|piece| self.filled(piece.at, tail, |_| text(piece.text)));
                first.into_iter().chain(others).collect()
            }

            Kind::Parenthesized(inner) => vec![text("("), self.expression(inner, tail + 1), text(")")],
            Kind::Not(inner) => vec![text("!"), self.expression(inner, tail)],
            Kind::Negative(inner) => vec![text("-"), self.expression(inner, tail)],
            Kind::And(operands) => self.junction("& ", operands, tail),
            Kind::Or(operands) => self.junction("| ", operands, tail),
            Kind::Binary(operator, operands) => self.binary(operator, operands, tail),
            Kind::If(_) => self.conditional(expression, tail),
            Kind::Quantified(quantifier, binder, body) => {
                vec![self.binder(quantifier.word(), binder, 1), text(":"), self.body(body, tail)]
            }
        };
        Doc::group_with_margin(parts, tail)
    }

    /// Lays out the operands of `&` or `|`. If they need several lines, simple operands fill the lines, and
    /// each compound operand has its own.
    fn junction(&mut self, sign: &str, operands: &[Expression], tail: usize) -> Vec<Doc> {
        let mut parts = operands.first().map(|first| self.operand("", first, 0)).into_iter().collect_vec();
        for (position, (previous, next)) in operands.iter().tuple_windows().enumerate() {
            let tail = if position + 2 == operands.len() { tail } else { 0 };
            let step = vec![self.line(next.span.start), self.operand(sign, next, tail)];
            match is_compound(previous) || is_compound(next) {
                true => parts.extend(step),
                false => parts.push(Doc::group_with_margin(step, tail)),
            }
        }
        parts
    }

    fn binary(&mut self, operator: &Operator, [left, right]: &[Expression; 2], tail: usize) -> Vec<Doc> {
        let sign = format!("{} ", operator.spelling());
        let at = right.span.start;
        if matches!(operator, Operator::Implies | Operator::Iff) {
            return vec![self.operand("", left, 0), self.line(at), self.operand(&sign, right, tail)];
        }
        vec![self.expression(left, 0), self.filled(at, tail, |printer| printer.operand(&sign, right, tail))]
    }

    /// Lays out `if … then … else if …`. If it needs several lines, each `else` starts one.
    fn conditional(&mut self, mut rest: &Expression, tail: usize) -> Vec<Doc> {
        let mut parts = Vec::new();
        while let Kind::If(operands) = &rest.kind {
            let [condition, then, otherwise] = &**operands;
            let condition = self.operand("if ", condition, 0);
            let then = Doc::Indented(vec![self.line(then.span.start), self.operand("then ", then, 0)]);
            parts.extend([Doc::group(vec![condition, then]), self.line(otherwise.span.start), text("else ")]);
            rest = otherwise;
        }
        parts.push(self.operand("", rest, tail));
        parts
    }

    /// Lays out the expression after `=`, `:=` or `:`. Its leading quantifiers stay on the current line.
    fn body(&mut self, mut rest: &Expression, tail: usize) -> Doc {
        let mut parts = Vec::new();
        while let Kind::Quantified(quantifier, binder, body) = &rest.kind {
            parts.push(
                self.filled(rest.span.start, 1, |printer| printer.binder(quantifier.word(), binder, 1)),
            );
            parts.push(text(":"));
            rest = body;
        }
        parts.push(self.filled(rest.span.start, tail, |printer| printer.expression(rest, tail)));
        Doc::group(parts)
    }

    /// Lays out `head value;`.
    pub(super) fn defined(&mut self, head: Doc, value: &Expression) -> Doc {
        Doc::group(vec![head, indented(self.body(value, 1)), text(";")])
    }

    /// Lays out `prefix condition;`.
    pub(super) fn constraint(&mut self, prefix: &str, condition: &Expression) -> Doc {
        Doc::group(vec![self.operand(prefix, condition, 1), text(";")])
    }

    /// Lays out a `const` or a `def`.
    pub(super) fn definition(&mut self, keyword: &str, definition: &Definition) -> Doc {
        let mut head = vec![text(format!("{keyword} {}", definition.name.text))];
        if !definition.parameters.is_empty() {
            head.extend([text("("), self.parameters(&definition.parameters, ") =".len()), text(")")]);
        }
        head.push(text(" ="));
        self.defined(Doc::group(head), &definition.body)
    }

    /// Lays out a `live` item with conditions.
    pub(super) fn response(&mut self, definition: &ResponseDefinition) -> Doc {
        let head = text(format!("live {} =", definition.name.text));
        let first = definition.from.as_ref().unwrap_or(&definition.to);
        let line =
            self.line(definition.binder.as_ref().map_or(first.span, |binder| binder.names[0].span).start);
        let formula = indented(Doc::group(vec![line, self.leads_to(definition)]));
        Doc::group(vec![head, formula, self.hints(&definition.hints), text(";")])
    }

    /// Lays out an `invariant` or an `error` item.
    pub(super) fn safety(&mut self, safety: &Safety) -> Doc {
        let head = text(format!("{} {} =", safety.kind.word(), safety.name.text));
        Doc::group(vec![head, indented(self.body(&safety.body, 1)), self.hints(&safety.hints), text(";")])
    }

    /// Lays out `by NAME, …`, unless there is no name.
    fn hints(&mut self, hints: &[Ident]) -> Doc {
        let Some(first) = hints.first() else { return text("") };
        indented(
            self.filled(first.span.start, 1, |printer| {
                Doc::group(vec![text("by "), printer.names(hints, 1)])
            }),
        )
    }

    /// Lays out `forall c in T: A ~> B`.
    pub(super) fn leads_to(
        &mut self,
        ResponseDefinition { binder, from, to, is_possibility, is_recurrence, .. }: &ResponseDefinition,
    ) -> Doc {
        let mut parts = Vec::new();
        if let Some(binder) = binder {
            parts.extend([
                self.binder("forall", binder, 1),
                text(":"),
                self.line(from.as_ref().unwrap_or(to).span.start),
            ]);
        }
        match from {
            _ if *is_recurrence => parts.push(self.operand("always eventually ", to, 1)),
            Some(from) => {
                parts.extend([self.expression(from, 0), self.line(to.span.start), self.operand("~> ", to, 1)])
            }
            None if *is_possibility => parts.push(self.operand("possible ", to, 1)),
            None => parts.push(self.operand("eventually ", to, 1)),
        }
        Doc::group(parts)
    }

    /// Lays out a `type` item.
    pub(super) fn type_definition(&mut self, definition: &TypeDefinition) -> Doc {
        let body = match &definition.body {
            TypeBody::Opaque => Vec::new(),
            TypeBody::Record(groups) => vec![text(" = "), self.record_type(groups)],
            TypeBody::Variants(variants) => self.variants(variants),
            TypeBody::Natural => vec![text(": nat")],
            TypeBody::Integer => vec![text(": int")],
            TypeBody::Ordered => vec![text(" ordered")],
            TypeBody::Alias(domain) => vec![text(" = "), self.domain(domain, 1)],
        };
        Doc::group(vec![text(format!("type {}", definition.name.text)), Doc::Indented(body), text(";")])
    }

    fn record_type(&mut self, groups: &[Fields]) -> Doc {
        let inside = self.list(groups, "};".len(), |fields| fields.names[0].span.start, Self::fields);
        Doc::group(vec![text("{"), inside, text("}")])
    }

    /// Lays out `= a {…} | b`. If it needs several lines, each variant has its own.
    fn variants(&mut self, variants: &[Variant]) -> Vec<Doc> {
        let mut parts = Vec::new();
        for Variant { name, fields } in variants {
            let sign = if parts.is_empty() { "=" } else { "|" };
            parts.extend([self.line(name.span.start), text(format!("{sign} {}", name.text))]);
            if !fields.is_empty() {
                parts.extend([Doc::Blank, indented(self.record_type(fields))]);
            }
        }
        parts
    }

    /// Lays out a `def` with a block.
    pub(super) fn procedure(&mut self, procedure: &Procedure) -> Doc {
        let parameters = self.parameters(&procedure.parameters, ") {".len());
        let head = vec![text(format!("def {}(", procedure.name.text)), parameters, text(")")];
        Doc::group(self.block(head, &procedure.body))
    }

    /// Lays out a `var` declaration.
    pub(super) fn variables(&mut self, variables: &Variables) -> Doc {
        let end = if variables.initial.is_some() { " =" } else { ";" };
        let declared = self.list(
            &variables.declared,
            ": ".len() + unbreakable_width(&variables.domain) + end.len(),
            |declared| declared.name.span.start,
            |printer, declared, tail| {
                let indices =
                    printer.list(&declared.indices, tail + 1, |index| index.span().start, Self::domain);
                let [open, close] = if declared.indices.is_empty() { ["", ""] } else { ["[", "]"] };
                Doc::group(vec![text(&declared.name.text), text(open), indices, text(close)])
            },
        );
        let domain = self.domain(&variables.domain, end.len());
        let head = Doc::Indented(vec![text("var "), declared, text(": "), domain, text(end)]);
        match &variables.initial {
            Some(value) => self.defined(head, value),
            None => head,
        }
    }

    /// Lays out an action.
    pub(super) fn action(&mut self, action: &Action) -> Doc {
        let parameters = self.parameters(&action.behavior.parameters, ");".len());
        let head = vec![text(format!("action {}(", action.name.text)), parameters, text(")")];
        self.guarded(head, action.behavior.guard.as_ref(), action.behavior.block.as_ref())
    }

    /// Lays out a transition, where `arrow` is the text up to the target state.
    pub(super) fn transition(&mut self, arrow: String, behavior: &Behavior) -> Doc {
        let mut head = vec![text(arrow)];
        if !behavior.parameters.is_empty() {
            head.extend([text(" with "), self.parameters(&behavior.parameters, 1)]);
        }
        self.guarded(head, behavior.guard.as_ref(), behavior.block.as_ref())
    }

    /// Lays out `head`, the guard, and the block or a `;`.
    pub(super) fn guarded(
        &mut self,
        mut head: Vec<Doc>,
        guard: Option<&Expression>,
        block: Option<&Block>,
    ) -> Doc {
        if let Some(guard) = guard {
            let tail = usize::from(block.is_none());
            head.push(Doc::Indented(vec![self.line(guard.span.start), self.operand("when ", guard, tail)]));
        }
        Doc::group(match block {
            Some(block) => self.block(head, block),
            None => vec![Doc::group_with_margin(head, 1), text(";")],
        })
    }

    /// Lays out `head` and a block, which is broken with the enclosing group. After a head of several lines,
    /// `{` has its own line.
    fn block(&mut self, mut head: Vec<Doc>, block: &Block) -> Vec<Doc> {
        head.push(self.line(block.span.start));
        let is_simple = |statement: &Statement| statement.kind.is_simple();
        let is_short =
            block.statements.len() <= MAX_INLINE_STATEMENTS && block.statements.iter().all(is_simple);
        let mut inside = Vec::new();
        for statement in &block.statements {
            let is_apart = !inside.is_empty() && self.source.breaks_before(statement.span.start) > 1;
            let space = if is_apart { Doc::BlankLine } else { Doc::Line };
            inside.extend([self.gap(statement.span.start, space, true), self.statement(statement)]);
        }
        let last_space = if inside.is_empty() { Doc::Soft } else { Doc::Line };
        inside.push(self.gap(block.span.end.saturating_sub(1), text(""), true));
        let close = Doc::group(vec![text("}")]).broken_if(!is_short);
        vec![Doc::group_with_margin(head, 1), text("{"), Doc::Indented(inside), last_space, close]
    }

    fn assignment(&mut self, sign: &str, [target, value]: &[Expression; 2]) -> Doc {
        let head = vec![self.operand("", target, sign.len()), text(sign)];
        self.defined(Doc::group(head), value)
    }

    fn statement(&mut self, statement: &Statement) -> Doc {
        match &statement.kind {
            StatementKind::Assign(sides) => self.assignment(" :=", sides),
            StatementKind::Update(operator, sides) => {
                self.assignment(&format!(" {}=", operator.symbol()), sides)
            }
            StatementKind::Assert(condition) => self.constraint("assert ", condition),
            StatementKind::Let(name, value) => self.defined(text(format!("let {} =", name.text)), value),
            StatementKind::Call(name, arguments) => {
                let call = self.bracketed(format!("{}(", name.text), arguments, ")", 1);
                Doc::group(vec![indented(call), text(";")])
            }
            StatementKind::For(binder, block) => {
                let head = vec![self.binder("for", binder, 0)];
                Doc::group(self.block(head, block))
            }
            StatementKind::If(branches, otherwise) => {
                let branches = branches.iter().map(|(condition, block)| (Some(condition), block));
                let mut parts = Vec::new();
                for (condition, block) in branches.chain(otherwise.iter().map(|block| (None, block))) {
                    if !parts.is_empty() {
                        let at = condition.map_or(block.span, |condition| condition.span).start;
                        parts.extend([self.gap(at, Doc::Blank, false), text("else"), Doc::Blank]);
                    }
                    let head = condition.map(|condition| self.operand("if ", condition, 0));
                    parts.extend(self.block(head.into_iter().collect(), block));
                }
                Doc::group(parts)
            }
        }
    }
}

/// Whether an operand of `&` or `|` is itself built from conditions.
fn is_compound(operand: &Expression) -> bool {
    match &operand.kind {
        Kind::Parenthesized(inner) | Kind::Not(inner) => is_compound(inner),
        Kind::And(_) | Kind::Or(_) | Kind::If(_) | Kind::Quantified(..) | Kind::Let(..) => true,
        Kind::Binary(operator, _) => matches!(operator, Operator::Implies | Operator::Iff),
        _ => false,
    }
}

/// Returns the width of a type up to its first possible line break.
fn unbreakable_width(domain: &Type) -> usize {
    match domain {
        Type::Named(name) => name.text.len(),
        Type::Variant(name, variant) => name.text.len() + ".".len() + variant.text.len(),
        Type::Optional(content) => unbreakable_width(content) + "?".len(),
        Type::Range(_) | Type::Members(_) | Type::Below(..) => RANGE_WIDTH,
        Type::Set(element) | Type::Sequence(element) => "set of ".len() + unbreakable_width(element),
        Type::Enumeration(values) => values.first().map_or(0, |first| first.text.len() + "{,".len()),
    }
}
