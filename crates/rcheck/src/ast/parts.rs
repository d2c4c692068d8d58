//! The parts of a tree that are of one kind, in source order.

use super::{Agent, Command, Declaration, File, Instance, ItemKind, PartKind, ProcessKind};
use paramcheck_text::source::Span;

impl File {
    /// Its agents.
    pub fn agents(&self) -> impl Iterator<Item = &Agent> {
        self.items.iter().filter_map(|item| match &item.kind {
            ItemKind::Agent(agent) => Some(agent),
            _ => None,
        })
    }

    /// Its instances.
    pub fn instances(&self) -> impl Iterator<Item = &Instance> {
        self.items.iter().flat_map(|item| match &item.kind {
            ItemKind::System(all) => all.as_slice(),
            _ => &[],
        })
    }
}

impl Agent {
    /// Its local variables.
    pub fn locals(&self) -> impl Iterator<Item = &Declaration> {
        self.parts.iter().flat_map(|part| match &part.kind {
            PartKind::Local(all) => all.as_slice(),
            _ => &[],
        })
    }

    /// Its commands, with their places.
    pub fn commands(&self) -> Vec<(Span, &Command)> {
        let repeated = self.parts.iter().rev().filter_map(|part| match &part.kind {
            PartKind::Repeat(process) => Some(process),
            _ => None,
        });
        let (mut open, mut found) = (repeated.collect::<Vec<_>>(), Vec::new());
        while let Some(process) = open.pop() {
            match &process.kind {
                ProcessKind::Choice(all) | ProcessKind::Sequence(all) => open.extend(all.iter().rev()),
                ProcessKind::Rep(inner) | ProcessKind::Parenthesised(inner) => open.push(inner),
                ProcessKind::Command(command) => found.push((process.span, &**command)),
            }
        }
        found
    }
}
