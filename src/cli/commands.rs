//! The commands. Each has a module that defines its arguments and runs it, and an entry in [`COMMANDS`].

mod api;
mod certify;
pub(super) mod check;
mod completions;
mod crosscheck;
pub(super) mod draw;
mod emit;
mod explain;
mod explore;
mod fmt;
mod instances;
mod lsp;
mod man;
mod new;
mod replay;
mod report;
mod serve;
mod step;
pub mod test;

use super::command::Command;

/// All commands, in the order of `--help`.
pub(super) const COMMANDS: &[Command] = &[
    check::COMMAND,
    explore::COMMAND,
    crosscheck::COMMAND,
    instances::COMMAND,
    certify::COMMAND,
    step::COMMAND,
    replay::COMMAND,
    draw::COMMAND,
    emit::COMMAND,
    fmt::COMMAND,
    new::COMMAND,
    test::COMMAND,
    explain::COMMAND,
    completions::COMMAND,
    serve::COMMAND,
    report::COMMAND,
    api::COMMAND,
    man::COMMAND,
    lsp::COMMAND,
];
