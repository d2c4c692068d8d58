//! Lowering of process definitions, guards and actions, one agent type at a time.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::Work;
use super::constant::constant;
use super::expression::{Local, Resolver, Setting};
use super::names::{duplicates, unknown};
use crate::syntax::ast::{self, Arrow, Assignment, File, Pick, ProcessKind, Section};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{
    Action, ActionId, Definition, DefinitionId, Expr, Guard, GuardId, KindId, NameId, Process, ProcessId,
    Statement, System, Target,
};

/// The name of the process that an agent starts with.
pub(super) const BEHAVIOR: &str = "Behavior";

/// The lowered processes of a system.
#[derive(Default)]
pub(super) struct Behaviors {
    processes: IndexVec<ProcessId, Process>,
    definitions: IndexVec<DefinitionId, Definition>,
    guards: IndexVec<GuardId, Guard>,
    actions: IndexVec<ActionId, Action>,
    /// The `Behavior` definition of each agent type.
    behavior: Vec<DefinitionId>,
}

impl Behaviors {
    pub(super) fn move_into(self, system: &mut System) {
        system.processes = self.processes;
        system.definitions = self.definitions;
        system.guards = self.guards;
        system.actions = self.actions;
        for (kind, behavior) in system.kinds.iter_mut().zip(self.behavior) {
            kind.behavior = behavior;
        }
    }
}

/// Lowers the processes of all agent types.
pub(super) fn behaviors(file: &File, system: &System, diagnostics: &mut Vec<Diagnostic>) -> Behaviors {
    let (mut common, mut by_agent): (&[_], BTreeMap<&str, &[_]>) = Default::default();
    for section in &file.sections {
        match section {
            Section::System(section) => {
                duplicates(
                    "process",
                    section.definitions.iter().map(|definition| &definition.name),
                    diagnostics,
                );
                common = &section.definitions;
            }
            Section::Agent(section) => {
                duplicates(
                    "process",
                    section.definitions.iter().map(|definition| &definition.name),
                    diagnostics,
                );
                by_agent.insert(&section.name.text, &section.definitions);
            }
            Section::Stigmergy(_) | Section::Assume(_) | Section::Check(_) => {}
        }
    }
    // A placeholder. An agent type that does not replace it is reported as an error.
    let behavior = vec![DefinitionId::new(0); system.kinds.len()];
    let mut lowered = Behaviors { behavior, ..Behaviors::default() };
    let kinds: BTreeMap<&str, KindId> =
        system.kinds.enumerate().map(|(id, kind)| (&*kind.name, id)).collect();
    let named = by_name(common);
    let mut work = Work::default();
    for section in &file.sections {
        if let Section::Agent(section) = section
            && let Some(&kind) = kinds.get(section.name.text.as_str())
        {
            let definitions = by_agent[section.name.text.as_str()];
            let mut lowering = Lowering {
                system,
                kind,
                own: definitions,
                common,
                named: [&by_name(definitions), &named],
                known: Vec::new(),
                ids: BTreeMap::new(),
                work: &mut work,
                lowered: &mut lowered,
                diagnostics,
            };
            lowering.kind(&section.name);
        }
    }
    for (id, definition) in
        lowered.definitions.enumerate().filter(|(_, definition)| definition.name == BEHAVIOR)
    {
        lowered.behavior[definition.kind.index()] = id;
    }
    lowered
}

/// Process definitions, keyed by name.
type Named<'a> = BTreeMap<&'a str, &'a ast::Definition>;

/// Indexes `definitions` by name. If two have the same name, the first is kept.
fn by_name(definitions: &[ast::Definition]) -> Named<'_> {
    definitions.iter().rev().map(|definition| (definition.name.text.as_str(), definition)).collect()
}

/// Lowers the processes of one agent type.
struct Lowering<'a> {
    system: &'a System,
    kind: KindId,
    own: &'a [ast::Definition],
    common: &'a [ast::Definition],
    /// The definitions of the agent type, then those of the `system` section.
    named: [&'a Named<'a>; 2],
    /// The worklist of definitions, with their syntax trees. Entries stay after they are lowered.
    known: Vec<(DefinitionId, &'a ast::Definition)>,
    /// The IDs in `known`, keyed by the address of their syntax tree.
    ids: BTreeMap<*const ast::Definition, DefinitionId>,
    work: &'a mut Work,
    lowered: &'a mut Behaviors,
    diagnostics: &'a mut Vec<Diagnostic>,
}

impl<'a> Lowering<'a> {
    fn kind(&mut self, name: &Ident) {
        if !self.own.iter().any(|definition| definition.name.text == BEHAVIOR) {
            let message = format!("agent type `{}` has no `{BEHAVIOR}` process", name.text);
            self.diagnostics.push(
                Diagnostic::new(&codes::NO_BEHAVIOR, message, name.span, "")
                    .help(format!("define the process that its agents start with: `{BEHAVIOR} = …`")),
            );
        }
        // Lower every definition of the agent type, so that errors in unused ones are reported too.
        // Definitions of the `system` section are lowered only if they are called.
        for definition in self.own {
            self.definition(definition);
        }
        let mut next = 0;
        while let Some((id, definition)) = self.known.get(next).copied() {
            let Span { start, end } = definition.body.span;
            if self.work.spend(end.saturating_sub(start), definition.name.span, self.diagnostics).is_none() {
                return;
            }
            let body = self.process(&definition.body);
            self.lowered.definitions[id].body = body;
            next += 1;
        }
    }

    /// Returns the ID of a definition, adding it to the worklist if it is new.
    fn definition(&mut self, definition: &'a ast::Definition) -> DefinitionId {
        if let Some(id) = self.ids.get(&std::ptr::from_ref(definition)) {
            return *id;
        }
        let name = definition.name.text.clone();
        // The body is filled in later.
        let id = self.lowered.definitions.push(Definition { name, kind: self.kind, body: ProcessId::new(0) });
        self.known.push((id, definition));
        self.ids.insert(std::ptr::from_ref(definition), id);
        id
    }

    fn processes(&mut self, processes: &[ast::Process]) -> Vec<ProcessId> {
        processes.iter().map(|process| self.process(process)).collect()
    }

    fn process(&mut self, process: &ast::Process) -> ProcessId {
        let lowered = match &process.kind {
            ProcessKind::Parallel(parts) => Process::Parallel(self.processes(parts)),
            ProcessKind::Choice(parts) => Process::Choice(self.processes(parts)),
            ProcessKind::Sequence(parts) => Process::Sequence(self.processes(parts)),
            ProcessKind::Guarded { guard, is_conditional, body } => {
                self.warn_about_wide_guard(process.span, body);
                let guard = self.guard(guard);
                Process::Guarded { guard, is_conditional: *is_conditional, body: self.process(body) }
            }
            ProcessKind::Block(statements) => Process::Act(self.action(process, statements)),
            ProcessKind::Assign(assignment) => {
                let statement = ast::Statement::Assign(assignment.clone());
                Process::Act(self.action(process, &[statement]))
            }
            ProcessKind::Skip => Process::Act(self.action(process, &[])),
            ProcessKind::Nil => Process::Nil,
            ProcessKind::Call(name) => self.called(name).map_or(Process::Nil, Process::Call),
            ProcessKind::Parenthesized(inner) => return self.process(inner),
        };
        self.lowered.processes.push(lowered)
    }

    fn called(&mut self, name: &Ident) -> Option<DefinitionId> {
        if let Some(definition) = self.named.iter().find_map(|named| named.get(name.text.as_str()).copied()) {
            return Some(self.definition(definition));
        }
        // The search for a similar name compares it with every definition.
        self.work.spend(self.own.len() + self.common.len(), name.span, self.diagnostics)?;
        let known = self.own.iter().chain(self.common).map(|definition| definition.name.text.as_str());
        self.diagnostics.push(unknown(&codes::UNKNOWN_PROCESS, "process", name, known));
        None
    }

    /// Warns if a guard covers a whole choice or parallel composition, which the author may not intend.
    fn warn_about_wide_guard(&mut self, span: Span, body: &ast::Process) {
        let message = match &body.kind {
            ProcessKind::Choice(_) => "this guard applies to all alternatives of `++`, not just the first",
            ProcessKind::Parallel(_) => "this guard applies to all operands of `||`, not just the first",
            _ => return,
        };
        self.diagnostics.push(
            Diagnostic::new(
                &codes::SWALLOWED,
                message,
                span,
                "a guard extends as far to the right as possible",
            )
            .help("put parentheses around the guard and its process: `(g -> P)`"),
        );
    }

    fn guard(&mut self, guard: &ast::Expr) -> GuardId {
        let mut resolver = Resolver::new(self.system, Setting::Process(self.kind), self.diagnostics);
        let condition = resolver.expr(guard);
        let reads = resolver.reads.into_iter().collect();
        self.lowered.guards.push(Guard { span: guard.span, condition, reads })
    }

    fn action(&mut self, process: &ast::Process, statements: &[ast::Statement]) -> ActionId {
        let span = process.span;
        let is_block = matches!(process.kind, ProcessKind::Block(_));
        let mut resolver = Resolver::new(self.system, Setting::Process(self.kind), self.diagnostics);
        resolver.later = statements.iter().flat_map(locals_of).map(str::to_owned).collect();
        let mut lowering =
            ActionLowering { resolver, kind: self.kind, is_block, locals: 0, writes: BTreeSet::new() };
        let statements = statements.iter().filter_map(|statement| lowering.statement(statement)).collect();
        let ActionLowering { resolver, locals, writes, .. } = lowering;
        let [reads, writes] = [resolver.reads, writes].map(|names| names.into_iter().collect());
        self.lowered.actions.push(Action { span, statements, locals, reads, writes })
    }
}

/// Returns the names of the locals that `statement` assigns.
fn locals_of(statement: &ast::Statement) -> impl Iterator<Item = &str> {
    let (assigned, picked) = match statement {
        ast::Statement::Assign(assignment) if assignment.arrow == Arrow::Local => {
            (assignment.targets.as_slice(), None)
        }
        ast::Statement::Assign(_) => (&[][..], None),
        ast::Statement::Pick(pick) => (&[][..], Some(pick.local.text.as_str())),
    };
    assigned.iter().map(|target| target.name.text.as_str()).chain(picked)
}

/// Lowers the statements of one action.
struct ActionLowering<'a> {
    resolver: Resolver<'a>,
    kind: KindId,
    is_block: bool,
    locals: usize,
    /// The stigmergic variables that the action assigns.
    writes: BTreeSet<NameId>,
}

impl ActionLowering<'_> {
    fn report(&mut self, diagnostic: Diagnostic) {
        self.resolver.diagnostics.push(diagnostic);
    }

    fn statement(&mut self, statement: &ast::Statement) -> Option<Statement> {
        match statement {
            ast::Statement::Assign(assignment) => self.assignment(assignment),
            ast::Statement::Pick(pick) => self.pick(pick),
        }
    }

    fn assignment(&mut self, assignment: &Assignment) -> Option<Statement> {
        let Assignment { targets, values, arrow, span, .. } = assignment;
        if targets.len() != values.len() {
            let message =
                format!("wrong number of values: expected {}, found {}", targets.len(), values.len());
            self.report(
                Diagnostic::new(&codes::WRONG_NUMBER, message, *span, "")
                    .help("give one value for each variable: `x, y <- 1, 2`"),
            );
            return None;
        }
        let values: Vec<Expr> = values.iter().map(|value| self.resolver.expr(value)).collect();
        let targets: Vec<Option<Target>> =
            targets.iter().map(|target| self.target(target, assignment)).collect();
        self.check_twice(assignment, &targets);
        if *arrow == Arrow::Local {
            // Later statements may read these locals.
            for (written, target) in assignment.targets.iter().zip(&targets) {
                let is_known = self.resolver.locals.iter().any(|(name, _)| *name == written.name.text);
                if !is_known && let Some(Target::Local(at)) = target {
                    self.resolver.locals.push((written.name.text.clone(), Local::Number(*at)));
                }
            }
        }
        let targets: Option<Vec<Target>> = targets.into_iter().collect();
        Some(Statement::Assign(targets?.into_iter().zip(values).collect()))
    }

    fn target(&mut self, target: &ast::Target, assignment: &Assignment) -> Option<Target> {
        let name = &target.name;
        let environment =
            self.resolver.system.environment.iter().position(|variable| variable.name == name.text);
        let of_agents = self.resolver.system.names.iter().find(|entry| entry.text == name.text);
        let of_kind = of_agents.and_then(|entry| entry.places[self.kind].as_ref());
        let fits = match (environment, of_kind, of_agents) {
            (Some(_), _, _) => Some(Arrow::Environment),
            (None, Some(place), _) if place.tuple.is_some() => Some(Arrow::Stigmergy),
            (None, Some(_), _) => Some(Arrow::Attribute),
            (None, None, _) if assignment.arrow == Arrow::Local => Some(Arrow::Local),
            (None, None, _) => None,
        };
        let Some(fits) = fits else {
            let is_local = self.resolver.locals.iter().any(|(local, _)| *local == name.text)
                || self.resolver.later.contains(&name.text);
            if is_local {
                self.report_arrow(assignment, name, Arrow::Local, "a local");
            } else {
                // The lookup fails and reports the appropriate error.
                self.resolver.own(self.kind, name);
            }
            return None;
        };
        if fits != assignment.arrow {
            let what = match fits {
                Arrow::Environment => "an environment variable",
                Arrow::Stigmergy => "a stigmergic variable",
                Arrow::Attribute => "an attribute",
                Arrow::Local => "a local",
            };
            self.report_arrow(assignment, name, fits, what);
            return None;
        }
        let indices = |lowering: &mut Self, wanted: usize| -> Vec<Expr> {
            lowering.resolver.check_indices(name, &target.indices, wanted);
            target.indices.iter().map(|index| lowering.resolver.expr(index)).collect()
        };
        Some(match (fits, environment, of_kind) {
            (Arrow::Environment, Some(at), _) => {
                let wanted = self.resolver.system.environment[at].extents.len();
                Target::Environment(at, indices(self, wanted))
            }
            (Arrow::Attribute | Arrow::Stigmergy, _, Some(place)) => {
                let wanted = place.extents.len();
                let tuple = place.tuple;
                let indices = indices(self, wanted);
                let (id, _) =
                    self.resolver.system.names.enumerate().find(|(_, entry)| entry.text == name.text)?;
                if tuple.is_some() {
                    self.writes.insert(id);
                }
                Target::Own(id, indices)
            }
            _ => {
                if !self.is_block {
                    let message = "cannot assign a local outside a block";
                    self.report(
                        Diagnostic::new(&codes::WRONG_ARROW, message, assignment.arrow_span, "")
                            .help("put the assignment and its uses in a block: `{ t := 1; x <- t }`"),
                    );
                    return None;
                }
                self.resolver.check_indices(name, &target.indices, 0);
                match self.resolver.locals.iter().find(|(local, _)| *local == name.text) {
                    Some((_, Local::Number(at))) => Target::Local(*at),
                    Some((_, Local::Picked(..))) => {
                        let message =
                            format!("cannot assign to `{}`, which holds the picked agents", name.text);
                        self.report(
                            Diagnostic::new(&codes::WRONG_ARROW, message, name.span, "")
                                .help("choose another name"),
                        );
                        return None;
                    }
                    None => {
                        self.locals += 1;
                        Target::Local(self.locals - 1)
                    }
                }
            }
        })
    }

    fn report_arrow(&mut self, assignment: &Assignment, name: &Ident, fits: Arrow, what: &str) {
        let message = format!("`{}` is {what}, so it must be assigned with `{}`", name.text, fits.spelling());
        self.report(
            Diagnostic::new(
                &codes::WRONG_ARROW,
                message,
                assignment.arrow_span,
                format!("`{}` assigns {}", assignment.arrow.spelling(), assigned_by(assignment.arrow)),
            )
            .help(format!(
                "write `{}`; all targets of one assignment must use the same operator",
                fits.spelling()
            )),
        );
    }

    /// Reports variables that occur twice on the left-hand side of one assignment.
    fn check_twice(&mut self, assignment: &Assignment, targets: &[Option<Target>]) {
        for (position, target) in targets.iter().enumerate() {
            let name = &assignment.targets[position].name;
            let first = (0..position).find(|before| {
                let twice = target.is_some() && targets[*before] == *target;
                let is_new_local =
                    assignment.arrow == Arrow::Local && assignment.targets[*before].name.text == name.text;
                twice || is_new_local
            });
            if let Some(first) = first {
                let message = format!("`{}` appears twice in one assignment", name.text);
                let place = assignment.targets[first].name.span;
                self.report(
                    Diagnostic::new(&codes::ASSIGNED_TWICE, message, name.span, "repeated here")
                        .label(place, "first occurrence here")
                        .help("use a block to assign in sequence: `{ x <- 1; x <- 2 }`"),
                );
            }
        }
    }

    fn pick(&mut self, pick: &Pick) -> Option<Statement> {
        let count = constant(&pick.count, &self.resolver.system.parameters, None);
        let count = count.map_err(|diagnostic| self.report(*diagnostic)).ok()?;
        let agents = self.resolver.system.agents.len();
        let Some(count) =
            usize::try_from(count).ok().filter(|count| *count > 0 && *count <= agents.max(1_000))
        else {
            let message = format!("cannot pick {count} agents");
            self.report(Diagnostic::new(&codes::BAD_EXTENT, message, pick.count.span, ""));
            return None;
        };
        let kind = match &pick.kind {
            Some(name) => Some(self.resolver.kind(name)?),
            None => None,
        };
        let condition = pick.condition.as_ref().map(|condition| {
            let setting = std::mem::replace(&mut self.resolver.setting, Setting::Where(self.kind, kind));
            let condition = self.resolver.expr(condition);
            self.resolver.setting = setting;
            condition
        });
        let local = match self.resolver.locals.iter().find(|(name, _)| *name == pick.local.text) {
            Some((_, Local::Picked(first, before))) if *before == count => *first,
            Some(_) => {
                let message = format!("`{}` is already a local of a different type or size", pick.local.text);
                let diagnostic = Diagnostic::new(&codes::DUPLICATE, message, pick.local.span, "");
                self.report(diagnostic.help("choose another name"));
                return None;
            }
            None => {
                self.resolver.check_unambiguous(&pick.local);
                self.resolver.locals.push((pick.local.text.clone(), Local::Picked(self.locals, count)));
                self.locals += count;
                self.locals - count
            }
        };
        Some(Statement::Pick { local, count, kind, condition })
    }
}

/// Describes the variables that `arrow` assigns.
fn assigned_by(arrow: Arrow) -> &'static str {
    match arrow {
        Arrow::Attribute => "attributes",
        Arrow::Stigmergy => "stigmergic variables",
        Arrow::Environment => "environment variables",
        Arrow::Local => "locals",
    }
}
