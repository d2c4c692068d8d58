//! What of a call decides its answer, and so must be the same in all processes and when a run is resumed.
//!
//! The arguments are taken apart without `..`: whoever adds an option has to say here whether it counts.

use std::collections::BTreeSet;
use std::fmt::Debug;
use std::path::Path;

use super::{Command, ExploreArguments, VerifyArguments};
use crate::cli::args::labs::Parameter;
use crate::cli::session::Style;

/// A call, as far as a cluster cares.
pub(super) struct Call<'a> {
    pub style: Style,
    pub model: &'a Path,
    pub candidate: Option<&'a Path>,
    /// Their order is no matter.
    pub parameters: BTreeSet<&'a Parameter>,
    /// By what messages call them.
    pub options: Vec<(&'static str, &'a dyn Debug)>,
    /// Processes must agree on it, but a run may be resumed with another.
    pub max_states: usize,
}

impl<'a> Call<'a> {
    pub(super) fn of(command: Command<'a>) -> Self {
        match command {
            Command::Explore(arguments) => Call::of_explore(arguments),
            Command::Verify(arguments) => Call::of_verify(arguments),
        }
    }

    fn of_explore(arguments: &'a ExploreArguments) -> Self {
        let ExploreArguments {
            file,
            parameters,
            which,
            candidate,
            marking,
            errors,
            live,
            reduction,
            schedule,
            rules,
            steps,
            as_rcheck,
            max_states,
            json,
            quiet,
            threads: _,
            limit: _,
            watch: _,
            shard: _,
            limits: _,
            full: _,
            cluster: _,
        } = arguments;
        Call {
            style: Style { command: "explore", is_json: *json, is_quiet: *quiet },
            model: file,
            parameters: parameters.iter().collect(),
            candidate: candidate.as_deref(),
            options: vec![
                ("the choice of instances", which),
                ("--marking", marking),
                ("--error", errors),
                ("--live or --fairness", live),
                ("--reduction", reduction),
                ("the schedule", schedule),
                ("the rules of agents (--semantics, --sync, --wrap, …)", rules),
                ("--steps", steps),
                ("--as-rcheck", as_rcheck),
            ],
            max_states: *max_states,
        }
    }

    fn of_verify(arguments: &'a VerifyArguments) -> Self {
        let VerifyArguments {
            file,
            parameters,
            size,
            instance,
            tree,
            errors,
            live,
            properties,
            checks,
            runs,
            rules,
            steps,
            language,
            as_rcheck,
            max_states,
            json,
            quiet,
            list: _,
            backend: _,
            trace: _,
            limits: _,
            cluster: _,
        } = arguments;
        Call {
            style: Style { command: "verify", is_json: *json, is_quiet: *quiet },
            model: file,
            parameters: parameters.iter().collect(),
            candidate: None,
            options: vec![
                ("--size", size),
                ("--instance", instance),
                ("--tree", tree),
                ("--error", errors),
                ("--live or --fairness", live),
                ("--ltl", properties),
                ("--check", checks),
                ("the schedule or its fairness", runs),
                ("the rules of agents (--semantics, --sync, --wrap, …)", rules),
                ("--steps", steps),
                ("--language", language),
                ("--as-rcheck", as_rcheck),
            ],
            max_states: *max_states,
        }
    }
}
