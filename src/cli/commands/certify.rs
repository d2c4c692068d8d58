//! `paramcheck certify`: checks a certificate against a model.

use std::path::PathBuf;

use clap::{Args, ValueHint};
use paramcheck_driver::{self as driver, Certification, text};
use paramcheck_files::Mode;
use paramcheck_interface::{Certified, Failure, Verdict};

use crate::cli::command::{Command, Run};
use crate::cli::document::{Acceptance, Checked, Judgment};
use crate::cli::error::{Error, Rejected};
use crate::cli::model::{Subject, is_assignment};
use crate::cli::options::{Limits, Presentation, PropertyOptions, SettingOptions};
use crate::cli::session::Session;
use crate::cli::{files, supervisor};

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("certify", "Check a certificate against a model").only_for_all_sizes();

#[derive(Args)]
#[command(override_usage = "paramcheck certify [OPTIONS] MODEL [k=v]... CERTIFICATE")]
#[command(
    after_help = "Exit codes: 0 if the certificate is accepted, 1 if it is rejected, 3 if its property holds only vacuously.

If the model or paramcheck has changed since the proof, the certificate is first repaired: it keeps its
invariants, and gets new proofs that they are inductive.

Example:
  paramcheck ring.rs --error deadlock --certificate proof.json
  paramcheck certify ring.rs proof.json"
)]
struct Arguments {
    /// The model and its parameters, followed by a file written by --certificate; `-` is standard input
    #[arg(value_name = "FILE", required = true, value_hint = ValueHint::FilePath)]
    words: Vec<PathBuf>,
    /// Write the current results back: to each expected.toml, which is created if it is missing, or to a repaired certificate
    #[arg(long)]
    update: bool,
    #[command(flatten)]
    settings: SettingOptions,
    #[command(flatten)]
    properties: PropertyOptions,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    presentation: Presentation,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::enforce(self.limits);
        session.present(self.presentation);

        let (assignments, paths): (Vec<_>, Vec<_>) =
            self.words.iter().cloned().partition(|word| is_assignment(word));
        let [model, evidence] = &paths[..] else {
            return Err(Error::usage("name the model, followed by the certificate"));
        };
        files::reject_stdin_twice([model.as_path(), evidence])?;
        if self.update && (files::is_stdin(evidence) || files::is_stream(evidence)) {
            return Err(Error::usage("`--update` needs the certificate in a regular file"));
        }

        let input = self.settings.single(&[vec![model.clone()], assignments].concat(), session)?;
        let mut subject = Subject::load(session, &input)?;
        let selected = subject.select(session, &self.properties)?;
        let family = subject.family("`certify`")?;

        let certificate = files::read(evidence, files::CERTIFICATE_BYTES)?;
        let Certification { certified, repaired } =
            match driver::certify(&*subject.model, family, &certificate, &supervisor::budget()) {
                Err(Failure::Input(diagnostic)) => {
                    return Err(Box::new(Rejected { diagnostic, source: Some(certificate) }).into());
                }
                other => other?,
            };

        let judgment =
            |outcome, text| Judgment { evidence: certificate.name.clone(), outcome, text, steps: None };
        let result = match certified {
            Certified::Accepted(result) => *result,
            Certified::Rejected(reason) => {
                session.judge(judgment(Acceptance::Rejected, reason))?;
                session.note("help: if the model has changed, check the property again, with `--certificate` for a new proof");
                return Ok(());
            }
        };

        let property = &result.property;
        if self.properties.is_given() {
            for &id in &selected {
                let wanted = driver::property(&*subject.model, id)?;
                if (&wanted.name, wanted.kind, &wanted.formula)
                    != (&property.name, property.kind, &property.formula)
                {
                    let reason = format!(
                        "the certificate is for `{}` ({}), not `{}`",
                        property.name, property.formula, wanted.name
                    );
                    return session.judge(judgment(Acceptance::Rejected, reason));
                }
            }
        }

        let mut claim = text::claim(&result);
        if property.formula != property.name {
            claim += &format!(" ({} = {})", property.name, property.formula);
        }
        for warning in &result.warnings {
            session.diagnostic(warning, Some(&subject.source));
        }
        let outcome =
            if result.verdict() == Verdict::Proved { Acceptance::Accepted } else { Acceptance::Undecided };
        session.add_result(Checked { result, explanation: None })?;
        session.judge(judgment(outcome, claim))?;

        match repaired {
            Some(text) if self.update => {
                files::save(evidence, Mode::RewriteInput, "the certificate to ", &text)?;
                session.note("note: the certificate needed a repair, and has been rewritten");
            }
            Some(_) => {
                session.note("note: the certificate needed a repair, which `--update` writes to the file")
            }
            None => {}
        }
        Ok(())
    }
}
