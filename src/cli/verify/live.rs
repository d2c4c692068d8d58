//! The live properties of one instance of a rewriting system: they are answered after its errors.

use paramcheck::report::advice::{live::asked, violated};
use paramcheck::report::lasso;
use paramcheck::report::live::FairnessReport;
use paramcheck::report::processes::{CheckResult, Verification};
use paramcheck::report::reproducer::quoted;
use paramcheck_model::live::NamedLive;
use paramcheck_model::system::System;
use paramcheck_nets::instance::term::print_term;
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::Status;
use paramcheck_verdict::live::LiveInstance;
use paramcheck_verdict::process::CheckVerdict;

use super::Call;
use crate::cli::files;
use crate::cli::selected::SelectedInstance;
use crate::cli::supervisor::Watch;

/// Adds the answers about `lives` to `verification`.
pub(super) fn answer(
    call: &mut Call<'_>,
    (system, source): (&System, &SourceFile),
    SelectedInstance { tree, net, .. }: &SelectedInstance,
    lives: &[NamedLive],
    watch: &Watch,
    verification: &mut Verification,
) {
    let choice = call.arguments.live.fairness.unwrap_or_default();
    let file = if files::is_stdin(&call.arguments.file) { "-" } else { &source.name };
    let mut instance = LiveInstance::new(system, net, call.arguments.max_states);
    for live in lives {
        let found = watch.run(&source.name, |budget| {
            let found = instance.decide(live, choice, &budget);
            found.inspect(|(answer, _)| answer.status.record(&live.name, &budget))
        });
        let Ok((answer, rung)) = found.map_err(|bug| call.session.live_bug(source, live, &bug)) else {
            continue;
        };
        let verdict = CheckVerdict::new(live.name.clone(), vec![answer], None);
        let Some(mut result) = CheckResult::new(&live.text, &verdict) else { continue };
        result.fairness = FairnessReport::new(system, live, choice);
        match &verdict.answers[0].status {
            Status::Proved(_) => result.fairness.iter_mut().for_each(|one| one.needed = Some(rung.into())),
            Status::Violated(found) => {
                result.trace = Some(lasso::document(system, live, choice.word(), (tree, net), found));
                let (term, asked) = (
                    quoted(&print_term(system, tree)),
                    asked(system, &live.name, &live.text, result.fairness),
                );
                let again = format!(
                    "paramcheck verify {} --tree {term} {asked}{}",
                    quoted(file),
                    call.given_limits()
                );
                result.advice = violated::of_instance(file, &live.name, &again, "");
            }
            Status::Unknown(_) => {}
        }
        verification.results.push(result);
    }
    verification.also_explored(instance.explored());
}
