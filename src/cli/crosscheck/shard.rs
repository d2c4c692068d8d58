//! `crosscheck --shard`: each question of a model is a piece, and so is each size. Nothing is done twice.
//!
//! The verdict about an error and the sizes meet in `merge`. Here each is checked as far as that needs the model.
//! A live property is compared here: which runs count depends on its verdict.

use std::ops::RangeInclusive;

use serde_json::{Value, json};

use paramcheck::report::crosscheck::{Compared, Crosscheck};
use paramcheck::report::document::FileResult;
use paramcheck::report::shard::Part;
use paramcheck::report::shard::compared::{Pending, Sighting};
use paramcheck_model::error::NamedError;
use paramcheck_model::live::NamedLive;
use paramcheck_model::system::System;
use paramcheck_nets::explore::engine::End;
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::crosscheck::{Claim, Observation, check_trace, sweep_sizes};

use super::Call;
use crate::cli::Failure;
use crate::cli::args::crosscheck::CrosscheckArguments;
use crate::cli::exit::Exit;
use crate::cli::session::cut_sizes;

/// The options in which all shards must agree.
pub(super) fn options(arguments: &CrosscheckArguments) -> Value {
    json!({
        "max-size": arguments.max_size,
        "error": arguments.errors,
        "live": arguments.live.lives,
        "fairness": arguments.live.fairness.unwrap_or_default().word(),
        "invariants": arguments.invariants.as_ref().map(|choice| format!("{choice:?}")),
        "engine": format!("{:?}", arguments.engine),
        "max-states": arguments.max_states,
    })
}

enum Work<'a> {
    Error(&'a NamedError),
    Live(&'a NamedLive),
    Sizes(RangeInclusive<usize>),
}

impl Call<'_, '_> {
    /// Does this shard's pieces of one model.
    pub(super) fn share(
        &mut self,
        system: &System,
        source: &SourceFile,
        errors: &[NamedError],
        lives: &[NamedLive],
    ) -> Result<(), Failure> {
        let all = itertools::chain!(
            errors.iter().map(Work::Error),
            lives.iter().map(Work::Live),
            cut_sizes(system, &(1..=self.plan.max_size)).into_iter().map(Work::Sizes)
        );
        let (mut own_errors, mut own_lives, mut own_sizes) = (Vec::new(), Vec::new(), Vec::new());
        for work in self.session.deal(all.collect()) {
            match work {
                Work::Error(error) => own_errors.push(error.clone()),
                Work::Live(live) => own_lives.push(live.clone()),
                Work::Sizes(sizes) => own_sizes.push(sizes),
            }
        }
        let (verdicts, of_lives) = self.verdicts(system, source, &own_errors, &own_lives);
        // Held against no size at all, a verdict still has its own instance explored.
        let nothing = Observation { sizes: Vec::new(), smallest: Vec::new(), end: End::Exhausted };
        for (error, verdict) in own_errors.iter().zip(&verdicts) {
            let compared = self.error(system, source, (error, verdict), &nothing, 0);
            let claim = verdict.as_ref().ok().filter(|_| compared.agrees).map(Claim::of);
            self.add_question(source, compared, claim)?;
        }
        for (live, verdict) in own_lives.iter().zip(of_lives) {
            let compared = self.live(system, source, live, verdict);
            self.add_question(source, compared, None)?;
        }
        let mut goes_on = true;
        for sizes in own_sizes {
            match goes_on {
                true => goes_on = self.add_sizes(system, source, errors, sizes)?,
                false => self.session.skip_piece(),
            }
        }
        Ok(())
    }

    fn add_question(
        &mut self,
        source: &SourceFile,
        compared: Compared,
        claim: Option<Claim>,
    ) -> Result<(), Failure> {
        let result = FileResult { file: Some(source.name.clone()), result: Pending { compared, claim } };
        Ok(self.session.add_piece(Part::Question, None, [result], Exit::AllProved)?)
    }

    /// Explores `sizes` for all `errors`; whether that came to its end.
    fn add_sizes(
        &mut self,
        system: &System,
        source: &SourceFile,
        errors: &[NamedError],
        sizes: RangeInclusive<usize>,
    ) -> Result<bool, Failure> {
        let title = format!("{}: exploring", source.name);
        let seen = self.watch.run(&title, |budget| sweep_sizes(system, errors, sizes, self.plan, &budget));
        let mut report = Crosscheck::default();
        report.explored(errors, &seen);
        let mut sightings = Vec::new();
        for (position, (error, reached)) in errors.iter().zip(&seen.smallest).enumerate() {
            let wrong = reached.as_ref().and_then(|reached| check_trace(system, error, reached).err());
            let reproducer =
                wrong.as_ref().and_then(|bug| self.session.bug((system, source), error, bug, ""));
            sightings.push(Sighting::new(system, &seen, position, wrong.as_ref(), reproducer));
        }
        let is_complete = report.end.is_none();
        let exit = if is_complete { Exit::AllProved } else { Exit::Unknown };
        self.session.add_piece(Part::Sizes, Some(report), sightings, exit)?;
        Ok(is_complete)
    }
}
