//! The errors of one instance of a rewriting system: read, selected, decided.

use paramcheck::report::explored::{run_document, trace_document};
use paramcheck::report::processes::InstanceHead;
use paramcheck_model::error::print::print_formula;
use paramcheck_nets::instance::term::print_term;
use paramcheck_text::diagnostic::codes::process::calls::OTHER_KIND_OF_FILE;
use paramcheck_verdict::process::InstanceQuestions;

use super::{Call, Verifiers, live};
use crate::cli::args::SelectedArguments;
use crate::cli::args::verify::{VerifyArguments, Wanted};
use crate::cli::cluster::note_alone;
use crate::cli::supervisor::Watch;
use crate::cli::{Failure, files, model, process, selected};

/// Runs the call.
pub(super) fn run(call: &mut Call<'_>, verifiers: Verifiers) -> Result<(), Failure> {
    let arguments = call.arguments;
    if !files::is_stdin(&arguments.file) && !process::is_rewriting_system(&arguments.file) {
        let name = files::name(&arguments.file);
        let message = format!(
            "--size and --tree are about instances, and `{name}` is no rewriting system, by its name"
        );
        let help = format!("leave them out: `paramcheck verify {name}`");
        call.session.diagnostic(&files::plain(&OTHER_KIND_OF_FILE, message).help(help), None);
        return Ok(());
    }
    let Some((source, system)) = call.session.read(&arguments.file) else { return Ok(()) };
    let (mut errors, mut lives) =
        call.session.all_questions(&system, &arguments.errors, &arguments.live.lives);
    if call.session.has_bad_input() {
        return Ok(());
    }
    let is_of_runs = !arguments.properties.is_empty();
    if is_of_runs && arguments.errors.is_empty() {
        errors.clear();
    }
    if !arguments.live.is_given() && (is_of_runs || !matches!(arguments.backend, Wanted::Native)) {
        lives.clear();
    }
    let asked = model::properties(&system, &arguments.properties);
    call.session.definitions(&asked.found);
    if asked.is_bad() {
        return Ok(());
    }
    let properties = asked.properties;
    let VerifyArguments { size, instance, .. } = *arguments;
    let tree = arguments.tree.clone();
    let wanted = SelectedArguments { size, instance, tree, ..SelectedArguments::default() };
    let names =
        errors.iter().map(|error| &error.name).chain(properties.iter().map(|property| &property.name));
    call.session.announce("check", names.chain(lives.iter().map(|live| &live.name)));
    let watch = Watch::new(call.session.shows_progress());
    let found = watch
        .run(&source.name, |budget| selected::find(&system, &source, &wanted, &budget, call.session.console));
    let selected = match found? {
        Ok(selected) => selected,
        Err(reason) => {
            if let (Some(job), selected::NotSelected::Stopped(stop)) = (call.job, &reason) {
                watch.run(&source.name, |budget| job.withdraw(*stop, &budget));
            }
            call.session.raise(reason.exit());
            return Ok(());
        }
    };
    let (tree, net) = (&selected.tree, &selected.net);
    let missing = model::missing_components(&system, net, &arguments.properties, &properties);
    if !missing.is_empty() {
        call.session.definitions(&missing);
        return Ok(());
    }
    let name = &source.name;
    let subject = InstanceQuestions { name, system: &system, net, errors: &errors, properties: &properties };
    call.job = call.job.map(|job| job.part(tree));
    let decision = call.decide(&subject, &verifiers, &watch);
    let alone = decision.alone.iter().map(|check| &decision.verdicts[*check].check);
    note_alone(call.job, alone.chain(lives.iter().map(|live| &live.name)), call.session.console);
    let head = InstanceHead { size: net.components().len(), term: print_term(&system, tree) };
    let formulas = errors.iter().map(|error| print_formula(&system, &error.formula));
    let formulas: Vec<String> =
        formulas.chain(properties.iter().map(|property| format!("ltl {}", property.text))).collect();
    let schedule = call.schedule;
    let mut verification =
        call.conclude(&source, verifiers, &decision, Some(head), &formulas, |result, check, run| {
            result.trace = run.and_then(|run| match errors.get(check) {
                Some(error) => Some(trace_document(&system, error, tree, net, &run.trace)),
                None => {
                    let property = properties.get(check - errors.len())?;
                    Some(run_document(&system, property, schedule, (tree, net), run))
                }
            });
        });
    if !lives.is_empty() {
        live::answer(call, (&system, &source), &selected, &lives, &watch, &mut verification);
    }
    call.show(&source, verification)
}
