//! Editor support for LAbS: the index of a model's names.
//!
//! All declarations of a variable share one symbol, because `x of e` may refer to any agent type that has
//! `x`. A process belongs to its agent type, or to the system.

mod completion;

use itertools::Itertools;
use paramcheck_driver::editor::{Cursor, IndexBuilder, Name};
use paramcheck_interface::editor::{Category, Completion, Index, SymbolKind};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::SourceFile;
use rustc_hash::FxHashSet;

use crate::syntax::ast::{
    AgentRef, Arrow, Assignment, Declaration, Definition, Expr, ExprKind, Initial, Modality, Pick, Process,
    ProcessKind, Property, Section, Statement, SystemSection, Variable, Within,
};
use crate::syntax::parser::parse;
use crate::syntax::vocabulary::Labs;

const AGENT: SymbolKind = SymbolKind::new("agent type", Category::Class);
const PARAMETER: SymbolKind = SymbolKind::new("parameter", Category::Constant);
const STIGMERGY: SymbolKind = SymbolKind::new("stigmergy", Category::Interface);
const VARIABLE: SymbolKind = SymbolKind::new("variable", Category::Variable);
const LOCAL: SymbolKind = SymbolKind::new("local variable", Category::Variable);
const PROCESS: SymbolKind = SymbolKind::new("process", Category::Function);
const ASSUMPTION: SymbolKind = SymbolKind::new("assumption", Category::Constant);
const PROPERTY: SymbolKind = SymbolKind::new("property", Category::Property);
const SYSTEM: SymbolKind = SymbolKind::new("system", Category::Module);

/// Builds the symbol index of `source`.
pub(super) fn index(source: &SourceFile) -> Index {
    let file = parse(&source.text).file;
    let mut indexer = Indexer { text: &source.text, ..Indexer::default() };
    for section in &file.sections {
        if let Section::System(system) = section {
            indexer.shared.extend(system.definitions.iter().map(|process| process.name.text.as_str()));
        }
    }
    file.sections.iter().for_each(|section| indexer.section(section));
    indexer.builder.finish(Labs, &source.text, include_str!("editor/keywords.md"))
}

/// Returns the completions at the byte `offset`.
pub(super) fn complete(source: &SourceFile, offset: usize) -> Vec<Completion> {
    Cursor::complete(Labs, &source.text, &index(source), offset, &completion::suggest)
}

#[derive(Default)]
struct Indexer<'a> {
    builder: IndexBuilder<'a>,
    text: &'a str,
    /// The names of the processes that the `system` section defines.
    shared: FxHashSet<&'a str>,
    /// The current agent type; empty in other sections.
    agent: &'a str,
}

impl<'a> Indexer<'a> {
    fn global(&mut self, kind: SymbolKind, names: impl IntoIterator<Item = &'a Ident>) {
        for name in names {
            self.builder.mention(kind, "", name);
        }
    }

    fn section(&mut self, section: &'a Section) {
        self.agent = "";
        match section {
            Section::System(system) => self.system(system),
            Section::Stigmergy(stigmergy) => {
                self.builder.declare(STIGMERGY, "", &stigmergy.name, stigmergy.span);
                self.expressions(&stigmergy.link);
                let role = format!("in the stigmergy `{}`", stigmergy.name.text);
                for tuple in &stigmergy.tuples {
                    for (position, variable) in tuple.variables.iter().enumerate() {
                        self.variable(variable, tuple.initials.get(position), &role);
                    }
                }
            }
            Section::Agent(agent) => {
                self.agent = &agent.name.text;
                self.builder.declare(AGENT, "", &agent.name, agent.span);
                self.declarations(&agent.interface, &format!("an attribute of `{}`", self.agent));
                self.global(STIGMERGY, &agent.stigmergies);
                self.definitions(&agent.definitions);
            }
            Section::Assume(section) => {
                for assumption in &section.assumptions {
                    self.builder.declare(ASSUMPTION, "", &assumption.name, assumption.formula.span);
                    self.expression(&assumption.formula);
                }
            }
            Section::Check(section) => section.properties.iter().for_each(|property| self.property(property)),
        }
    }

    fn system(&mut self, system: &'a SystemSection) {
        self.builder.declare_unnamed(SYSTEM, "system", system.span);
        self.builder.set_system(system.span);
        for name in &system.externs {
            let symbol = self.builder.declare(PARAMETER, "", name, name.span);
            let key = name.text.trim_start_matches('_');
            self.builder.note(symbol, format!("set on the command line, as in `{key}=3`"));
        }
        self.declarations(&system.environment, "in the environment");
        for spawn in &system.spawn {
            let symbol = self.builder.mention(AGENT, "", &spawn.kind);
            self.builder.note(symbol, format!("number of agents: `{}`", self.spelling([&spawn.count])));
            self.expression(&spawn.count);
        }
        self.definitions(&system.definitions);
    }

    fn declarations(&mut self, declarations: &'a [Declaration], role: &str) {
        for Declaration { variable, initial } in declarations {
            self.variable(variable, Some(initial), role);
        }
    }

    fn variable(&mut self, variable: &'a Variable, initial: Option<&'a Initial>, role: &str) {
        let symbol = self.builder.declare(VARIABLE, "", &variable.name, variable.name.span);
        let (values, initially) = match initial {
            None | Some(Initial::Undefined(_)) => (Vec::new(), "undefined".to_owned()),
            Some(Initial::Value(value)) => (vec![value], format!("`{}`", self.spelling([value]))),
            Some(Initial::OneOf(values)) => {
                (values.iter().collect(), format!("one of `{}`", self.spelling(values)))
            }
            Some(Initial::Range(low, high)) => {
                let range =
                    format!("at least `{}` and less than `{}`", self.spelling([low]), self.spelling([high]));
                (vec![low, high], range)
            }
        };
        let array = match variable.extents.as_slice() {
            [] => String::new(),
            extents => format!(", an array `[{}]`", self.spelling(extents)),
        };
        self.builder.note(symbol, format!("{role}{array}, initially {initially}"));
        self.expressions(variable.extents.iter().chain(values));
    }

    fn spelling(&self, expressions: impl IntoIterator<Item = &'a Expr>) -> String {
        expressions.into_iter().filter_map(|expr| self.text.get(expr.span.start..expr.span.end)).join(", ")
    }

    fn definitions(&mut self, definitions: &'a [Definition]) {
        for definition in definitions {
            self.builder.declare(PROCESS, self.agent, &definition.name, definition.body.span);
        }
        definitions.iter().for_each(|definition| self.process(&definition.body));
    }

    fn property(&mut self, property: &'a Property) {
        self.builder.declare(PROPERTY, "", &property.name, property.formula.span);
        if let Modality::Scope { opens, closes, within, .. } = &property.modality {
            self.expression(opens);
            self.expression(closes);
            if let Within::Precedes(first) = within {
                self.expression(first);
            }
        }
        self.expression(&property.formula);
    }

    /// Indexes a process. The recursion is safe because the parser limits the depth of processes and
    /// expressions.
    fn process(&mut self, process: &'a Process) {
        let scope = self.builder.enter();
        match &process.kind {
            ProcessKind::Parallel(parts) | ProcessKind::Choice(parts) | ProcessKind::Sequence(parts) => {
                parts.iter().for_each(|part| self.process(part));
            }
            ProcessKind::Guarded { guard, body, .. } => {
                self.expression(guard);
                self.process(body);
            }
            ProcessKind::Block(statements) => {
                statements.iter().for_each(|statement| self.statement(statement))
            }
            ProcessKind::Assign(assignment) => self.assignment(assignment),
            ProcessKind::Skip | ProcessKind::Nil => {}
            ProcessKind::Call(name) => {
                let is_shared = self.builder.find(PROCESS, self.agent, &name.text).is_none()
                    && self.shared.contains(name.text.as_str());
                self.builder.mention(PROCESS, if is_shared { "" } else { self.agent }, name);
            }
            ProcessKind::Parenthesized(inner) => self.process(inner),
        }
        self.builder.leave(scope);
    }

    fn statement(&mut self, statement: &'a Statement) {
        match statement {
            Statement::Assign(assignment) => self.assignment(assignment),
            Statement::Pick(Pick { local, count, kind, condition, .. }) => {
                self.expression(count);
                self.global(AGENT, kind);
                self.expressions(condition);
                self.assign_local(local);
            }
        }
    }

    /// Records an assignment to a local variable. The first assignment defines the variable.
    fn assign_local(&mut self, name: &'a Ident) {
        if self.builder.mention_bound(name).is_none() {
            self.builder.bind(LOCAL, name);
        }
    }

    fn assignment(&mut self, assignment: &'a Assignment) {
        self.expressions(
            assignment.targets.iter().flat_map(|target| &target.indices).chain(&assignment.values),
        );
        for target in &assignment.targets {
            match assignment.arrow {
                Arrow::Local => self.assign_local(&target.name),
                Arrow::Attribute | Arrow::Stigmergy | Arrow::Environment => {
                    self.global(VARIABLE, [&target.name])
                }
            }
        }
    }

    fn name(&mut self, name: &'a Ident) {
        // In links and after `where`, `c1` and `c2` denote the two agents.
        if self.builder.mention_bound(name).is_none() && !matches!(name.text.as_str(), "c1" | "c2") {
            self.global(VARIABLE, [name]);
        }
    }

    fn owner(&mut self, owner: &'a AgentRef) {
        match owner {
            AgentRef::Party { .. } => {}
            AgentRef::Name(name) => self.name(name),
            AgentRef::Agent(agent) => self.expression(agent),
        }
    }

    fn expressions(&mut self, expressions: impl IntoIterator<Item = &'a Expr>) {
        expressions.into_iter().for_each(|expr| self.expression(expr));
    }

    fn expression(&mut self, expr: &'a Expr) {
        let scope = self.builder.enter();
        match &expr.kind {
            ExprKind::Number(_) | ExprKind::Truth(_) | ExprKind::Id(None) => {}
            ExprKind::Extern(text) => {
                self.builder.mention(PARAMETER, "", Name { text, span: expr.span });
            }
            ExprKind::Id(Some(owner)) => self.owner(owner),

            ExprKind::Reference(reference) => {
                match &reference.of {
                    None => self.name(&reference.name),
                    Some(owner) => {
                        self.global(VARIABLE, [&reference.name]);
                        self.owner(owner);
                    }
                }
                self.expressions(&reference.indices);
            }

            ExprKind::Negative(inner)
            | ExprKind::Not(inner)
            | ExprKind::Absolute(inner)
            | ExprKind::Parenthesized(inner) => self.expression(inner),
            ExprKind::Binary(_, left, right) | ExprKind::AnyOf(left, right) => {
                self.expression(left);
                self.expression(right);
            }
            ExprKind::Extreme { operands, .. } => self.expressions(operands.iter()),
            ExprKind::Temporal(formula) => self.expressions(formula.atoms()),
            ExprKind::If(parts) => self.expressions(parts.iter()),
            ExprKind::Foreign(_, arguments) => self.expressions(arguments),

            ExprKind::Quantified(quantifiers, body) => {
                for quantifier in quantifiers {
                    self.global(AGENT, [&quantifier.kind]);
                    self.builder.bind(LOCAL, &quantifier.variable);
                }
                self.expression(body);
            }
            ExprKind::Count { kind, variable, condition } => {
                self.global(AGENT, [kind]);
                self.builder.bind(LOCAL, variable);
                self.expression(condition);
            }
        }

        self.builder.leave(scope);
    }
}
