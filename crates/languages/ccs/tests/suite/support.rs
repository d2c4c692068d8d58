//! The languages under test, and models that several tests share.

use paramcheck_ccs::syntax::Language;
use paramcheck_ccs::{CCS, CHOREOGRAPHY};
use paramcheck_checker::Finite;
use paramcheck_interface::{Fairness, Settings};
use paramcheck_reference::Schedule;
use paramcheck_text::source::SourceFile;

/// The languages under test.
pub(super) static ALL: &[&dyn paramcheck_interface::Language] = &[&CCS, &CHOREOGRAPHY];

/// Processes with one or two agents that can take at most one step.
pub(super) const BARREN: [&str; 7] =
    ["0", "(a.0) \\ {a}", "(a.0) \\ {a} | 0", "0 | 0", "(0 | 0); 0", "(a.0 | b.0) \\ {a, b}", "tau.0"];

/// A model with the given process and several properties.
pub(super) fn barren(system: &str) -> String {
    format!(
        "system {system}; check stops = deadlock; check ends = eventually terminated; check leaves = eventually \
         !terminated; check is_over = always terminated; check goes_on = always !terminated;"
    )
}

/// Loads a valid model under a schedule.
pub(super) fn scheduled(text: &str, language: Language, schedule: Schedule) -> Box<dyn Finite> {
    let mut settings = Settings::default();
    match schedule {
        Schedule::Any => {}
        Schedule::WeaklyFair => settings.fairness = Some(Fairness::Weak),
        Schedule::StronglyFair => settings.fairness = Some(Fairness::Strong),
        Schedule::RoundRobin => settings.schedule = paramcheck_interface::Schedule::RoundRobin,
    }
    let source = SourceFile::new(format!("model.{}", language.extension()), text);
    let processes = if language == Language::Chor { &CHOREOGRAPHY } else { &CCS };
    processes.finite(source.into(), &settings).expect(text)
}
