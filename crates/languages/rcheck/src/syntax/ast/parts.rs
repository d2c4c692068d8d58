//! Iterates over the nodes of one kind in a syntax tree, in source order.

use paramcheck_text::source::Span;

use super::{
    Action, Agent, Command, Declaration, Expr, File, Instance, ItemKind, PartKind, Process, ProcessKind,
};

impl File {
    /// Returns the agent definitions.
    pub(crate) fn agents(&self) -> impl Iterator<Item = &Agent> {
        self.items.iter().filter_map(|item| match &item.kind {
            ItemKind::Agent(agent) => Some(agent),
            _ => None,
        })
    }

    /// Returns the outermost expressions, excluding properties. Within an agent, the expressions of commands
    /// come last.
    pub(crate) fn model_expressions(&self) -> Vec<&Expr> {
        let mut found = Vec::new();
        for item in &self.items {
            match &item.kind {
                ItemKind::Guard(guard) => found.push(&guard.body),
                ItemKind::System(instances) => found.extend(instances.iter().map(|instance| &instance.init)),
                ItemKind::Agent(agent) => agent.expressions(&mut found),
                _ => {}
            }
        }
        found
    }

    /// Returns the formulas of the SPECs.
    pub(crate) fn specs(&self) -> impl Iterator<Item = &Expr> {
        self.items.iter().filter_map(|item| match &item.kind {
            ItemKind::Spec(formula) => Some(formula),
            _ => None,
        })
    }

    /// Returns the instances.
    pub fn instances(&self) -> impl Iterator<Item = &Instance> {
        self.items.iter().flat_map(|item| match &item.kind {
            ItemKind::System(all) => all.as_slice(),
            _ => &[],
        })
    }
}

impl Agent {
    /// Returns the local variables.
    pub(crate) fn locals(&self) -> impl Iterator<Item = &Declaration> {
        self.parts.iter().flat_map(|part| match &part.kind {
            PartKind::Local(all) => all.as_slice(),
            _ => &[],
        })
    }

    /// Returns the agent's processes and subprocesses, in preorder.
    pub(crate) fn processes(&self) -> Vec<&Process> {
        let repeated = self.parts.iter().rev().filter_map(|part| match &part.kind {
            PartKind::Repeat(process) => Some(process),
            _ => None,
        });
        let mut open = repeated.collect::<Vec<_>>();
        let mut found = Vec::new();
        while let Some(process) = open.pop() {
            found.push(process);
            match &process.kind {
                ProcessKind::Choice(all) | ProcessKind::Sequence(all) => open.extend(all.iter().rev()),
                ProcessKind::Rep(inner) | ProcessKind::Parenthesized(inner) => open.push(inner),
                ProcessKind::Command(_) => {}
            }
        }
        found
    }

    /// Returns the commands with their spans.
    pub fn commands(&self) -> Vec<(Span, &Command)> {
        let commands = self.processes().into_iter().filter_map(|process| match &process.kind {
            ProcessKind::Command(command) => Some((process.span, &**command)),
            _ => None,
        });
        commands.collect()
    }

    /// Appends the agent's outermost expressions to `found`.
    fn expressions<'a>(&'a self, found: &mut Vec<&'a Expr>) {
        for part in &self.parts {
            match &part.kind {
                PartKind::Init(expr) | PartKind::ReceiveGuard(expr) => found.push(expr),
                PartKind::Relabel(all) => found.extend(all.iter().map(|(_, value)| value)),
                PartKind::Local(_) | PartKind::Repeat(_) => {}
            }
        }
        for (_, command) in self.commands() {
            found.push(&command.guard);
            if let Action::Send(_, expr) | Action::Get(expr) = &command.action {
                found.push(expr);
            }
            found.extend(command.data.iter().chain(&command.update).map(|assignment| &assignment.value));
        }
    }
}
