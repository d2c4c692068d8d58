//! Lowering from a syntax tree to a [`System`]: resolves names to ids and checks that the system is
//! well-formed.
//!
//! `reach` finds the definitions that are reachable from the system. `terms` builds terms in an `arena`, and
//! `recursion` checks the cycles of constants. `projection` computes the peers of a choreography, and
//! `property` resolves the properties. `unused` and `vacuous` produce warnings. All definitions are checked
//! for errors, but only the reachable ones become part of the system.
//!
//! Every pass takes nearly linear time in the size of its input and output. Passes recurse only over the
//! syntax tree, whose depth is bounded by the parser.

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;

use self::reach::Reach;
use self::report::{Report, compared};
pub(crate) use self::vacuous::{is_tautology, restricted};
use crate::syntax::ast::{Goal, Model, Process};
use crate::syntax::model::{Comparison, Satisfaction, System};
use crate::syntax::{Language, print};

mod arena;
mod modal;
mod projection;
mod property;
mod reach;
mod recursion;
mod report;
mod terms;
mod unused;
mod vacuous;

/// The result of lowering a syntax tree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lowered {
    /// The system, which is present if and only if no diagnostic is an error.
    pub system: Option<System>,
    /// The errors and warnings, in source order.
    pub diagnostics: Vec<Diagnostic>,
}

/// Lowers a syntax tree. Every tree yields either a system or at least one error.
pub(crate) fn lower(model: &Model, language: Language) -> Lowered {
    let mut report = Report::default();
    let system = system(model, language, &mut report);
    let mut diagnostics = report.diagnostics;
    diagnostics.sort_by_key(Diagnostic::span);
    let system = if diagnostics.iter().any(Diagnostic::is_error) { None } else { system };
    Lowered { system, diagnostics }
}

fn system(model: &Model, language: Language, report: &mut Report) -> Option<System> {
    let scope = reach::Scope::new(model, report);
    let compared = compared(model).filter(|side| scope.system.is_none_or(|system| system.span != side.span));
    let roots: Vec<_> = scope.system.into_iter().chain(compared).collect();
    // A Workbench file is a library of processes, of which some may be infinite or incomplete.
    let is_library = language == Language::Workbench;
    let language = if is_library { Language::Ccs } else { language };
    let checked = if is_library {
        roots.iter().flat_map(|root| reach::from(&scope, root).definitions).sorted().dedup().collect()
    } else {
        scope.all_positions()
    };
    let all = terms::lower(&scope, &roots, &checked, &[], language, report);
    recursion::check(&all, language, report);
    property::names(model, report);
    let reach = reach::from_system(&scope, report)?;
    if report.has_errors() {
        return None;
    }
    // These definitions were checked above, so this pass discards its diagnostics.
    let terms = |root: &Process, reach: &Reach<'_>| {
        terms::lower(&scope, &[root], &reach.definitions, &reach.peers, language, &mut Report::default())
    };
    let lowered = projection::project(terms(roots[0], &reach), &reach, language, report)?;
    let mut comparisons = Vec::new();
    let mut satisfactions = Vec::new();
    // They are added last, because a full report would drop errors.
    let mut warnings = Report::default();
    let mut used = if is_library { scope.all_positions() } else { reach.definitions.clone() };
    let mut lower_side = |side: &Option<Process>| {
        let Some(process) = side else { return Some(lowered.clone()) };
        let reach = reach::from(&scope, process);
        used.extend(&reach.definitions);
        projection::project(terms(process, &reach), &reach, Language::Ccs, report)
    };
    for check in property::checks(model) {
        let (name, span) = property::name_of(check);
        let name = name.to_owned();
        if let Goal::Comparison(relation, sides) = &check.goal {
            let texts = sides.each_ref().map(|side| print::side(side.as_ref()));
            let sides = [lower_side(&sides[0])?, lower_side(&sides[1])?];
            comparisons.push(Comparison { name, span, relation: *relation, texts, sides });
        } else if let Goal::Satisfaction { process, formula, text } = &check.goal {
            let text = format!("{} |= {text}", print::side(process.as_ref()));
            let others = modal::actions_of_others(&scope, &roots, process.as_ref().unwrap_or(roots[0]));
            let process = lower_side(process)?;
            let is_vacuous = modal::is_vacuous(formula, &process, &others);
            let formula = modal::lower(formula, &process, &mut warnings);
            satisfactions.push(Satisfaction { name, span, text, process, formula, is_vacuous });
        }
    }
    let system = property::with_checks(System { comparisons, satisfactions, ..lowered }, model, report);
    if !report.has_errors() {
        for warning in warnings.diagnostics {
            report.push(warning);
        }
        used.sort_unstable();
        unused::warn(model, &scope, &reach, &used, &system, report);
        vacuous::warn(model, &system, report);
    }
    Some(system)
}
