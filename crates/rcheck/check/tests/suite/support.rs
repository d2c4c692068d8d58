//! The language under test, and its random systems.

pub(super) mod random;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::{Finding, Finite, Size, verdict};
use paramcheck_interface::{Failure, Fairness, Options, Settings, Trace};
use paramcheck_rcheck_check::finite;
use paramcheck_rcheck_model::model::System;
use paramcheck_text::source::SourceFile;

/// The languages under test.
pub(super) static ALL: &[&dyn paramcheck_interface::Language] =
    &[&paramcheck_rcheck_check::Rcheck { rewriting: None }];

/// The finding for one property.
pub(super) type Outcome = Finding<Trace>;

/// The model of a system. Positions in its text are meaningless.
pub(super) fn model(system: &System, fairness: Fairness) -> Box<dyn Finite> {
    let source = SourceFile::new("model.rcp", " ".repeat(1 << 14));
    finite(system.clone(), source.into(), &Settings { fairness: Some(fairness), ..Settings::default() })
}

/// Decides each `SPEC`, deadlock and runtime errors, by explicit search.
pub(super) fn decide(
    system: &System,
    fairness: Fairness,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<Outcome>, Failure> {
    let all: Vec<_> = (0..system.specs.len() + 2).map(Idx::new).collect();
    verdict::decide(&*model(system, fairness), None, &all, options, budget)
}

pub(super) fn count(system: &System, options: &Options<'_>, budget: &Budget) -> Result<Size, Failure> {
    verdict::count(&*model(system, Fairness::None), options, budget)
}
