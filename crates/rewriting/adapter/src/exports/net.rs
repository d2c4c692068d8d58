//! Export of the Petri net of an instance without variables.

use paramcheck_base::limits::Budget;
use paramcheck_checker::export;
use paramcheck_interface::{About, Failure, Needs, Output, Property};
use paramcheck_program::program::Program;
use paramcheck_reference::Schedule;
use paramcheck_rewriting_protocol::local_deadlock::LOCAL_DEADLOCK;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::quantified_interaction::print::print_interaction;
use paramcheck_rewriting_successors::export::emit;
use paramcheck_rewriting_successors::export::emit::{MAX_EXPANDED, NotEmitted};
use paramcheck_rewriting_successors::export::instance::encode;
use paramcheck_rewriting_successors::export::query::query_of_error;
use paramcheck_text::counts::plural;
use paramcheck_text::diagnostic::codes::input::NOT_WRITABLE;

use crate::model::Core;
use crate::model::instance::{SelectedInstance, too_large};

/// The maximum number of transitions of an exported instance. No tool would read a larger one.
const MAX_WRITTEN: usize = 1_000_000;

/// The output formats of an instance.
pub(crate) const FORMATS: [Output; 9] = [
    export::format("pnml", &["pnml", "xml"], "The Petri net, in PNML"),
    Output { help: "A model for Spin, with the error conditions", ..export::PROMELA },
    Output { help: "A model for NuSMV, with the error conditions", ..export::SMV },
    export::C,
    export::C_STANDALONE,
    export::CHC,
    export::AIGER,
    export::TRIPLES,
    export::LTS,
];

/// The pictures of an instance for Graphviz.
pub(crate) const GRAPHS: [Output; 3] = [
    Output::new("net", Needs::Instance, "the Petri net of an instance (needs --as dot)"),
    export::TRIPLES_GRAPH,
    export::LTS_GRAPH,
];

/// Implements [`paramcheck_interface::Model::emit`] for one instance.
pub(crate) fn emit(
    core: &Core,
    instance: &SelectedInstance,
    errors: &[NamedError],
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<Vec<u8>, Failure> {
    let system = &*core.system;
    let model = core.source.name.as_str();
    let SelectedInstance { tree, net, .. } = instance;
    if net.transition_count() > MAX_WRITTEN {
        return Err(too_large(MAX_WRITTEN));
    }
    let subject = emit::ExportedInstance { model, system, tree, net, errors };
    let explain = |reason| not_emitted(&subject, reason);
    let structure = || encode(system, net).map_err(export::not_encoded);
    let text = match format {
        "pnml" => emit::pnml(&subject).map_err(explain),
        "net" => emit::dot(&subject).map_err(explain),
        "promela" => emit::promela(&subject).map_err(explain),
        "smv" => emit::smv(&subject).map_err(explain),
        _ if export::is_program(format) => {
            let query = match errors {
                _ if format == export::C_STANDALONE.name && about.properties.is_empty() => export::no_query(),
                [error] => query_of_error(system, net, error).map_err(export::not_writable)?,
                _ => {
                    let names = itertools::join(errors.iter().map(|error| format!("`{}`", error.name)), ", ");
                    let message = format!("`--as {format}` needs exactly one property");
                    return Err(Failure::invalid(message, format!("select one of {names} with --property")));
                }
            };
            let program = Program { model, structure: &structure()?, query: &query, schedule: Schedule::Any };
            return export::program(format, &program, about.engine, budget);
        }
        _ => export::structure(format, model, &structure()?, about, budget),
    };
    text.map(Vec::from)
}

/// The failure for a selected property that no format can express.
pub(crate) fn not_safety(property: &Property) -> Failure {
    if property.name == LOCAL_DEADLOCK {
        let message = "`local_deadlock` cannot be exported because it depends on the future of a state";
        return Failure::input(&NOT_WRITABLE, message, "export `--error deadlock` instead");
    }

    let message = format!("`{}` cannot be exported because it is not an error condition", property.name);
    Failure::input(&NOT_WRITABLE, message, "select an error condition with --error")
}

fn not_emitted(subject: &emit::ExportedInstance<'_>, reason: NotEmitted) -> Failure {
    match reason {
        NotEmitted::Error(position, reason) => {
            let name = subject.errors.get(position).map_or("", |error| error.name.as_str());
            let help = "select other properties, or a smaller instance";
            Failure::input(&NOT_WRITABLE, format!("`{name}` cannot be exported: {reason}"), help)
        }
        NotEmitted::Choices(rule, interaction) => {
            let rule = &subject.system.rules[rule];
            let message = format!(
                "the quantified interactions expand to more than {}; the largest is `{}` of {}",
                plural(MAX_EXPANDED, "transition"),
                print_interaction(subject.system, rule, &rule.interactions[interaction]),
                rule.label
            );
            Failure::input(
                &NOT_WRITABLE,
                message,
                "select a smaller instance, or use `--as promela` or `--as smv`",
            )
        }
        NotEmitted::Triples(reason) => export::not_encoded(reason),
        NotEmitted::Program(reason) => export::not_writable(reason),
    }
}
