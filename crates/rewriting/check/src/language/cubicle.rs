//! Cubicle files, which are translated to protocols when they are loaded.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_interface::{
    Bug, CheckResult, Choice, Failure, Inclusion, Info, Language, Loaded, Model, Property, Reason, Settings,
    Unknown,
};
use paramcheck_rewriting_cubicle::{EXTENSION, import};
use paramcheck_rewriting_model::lower::Constants;
use paramcheck_rewriting_protocol::codes::{NEVER_ASSIGNED, NEVER_READ, UNCLEAR_OTHER};
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::UNSUPPORTED;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::{SourceFile, Span};

use super::Dialect;
use super::model::RewritingModel;
use paramcheck_rewriting_strategy::protocol::Counterexample;

/// The input language of Cubicle.
pub struct Cubicle;

const APPROXIMATION: &str =
    "// Ordered values over-approximate the numbers, so only proofs of safety carry over.\n\n";

static INFO: Info = Info {
    name: "cubicle",
    title: "Cubicle",
    extensions: &[EXTENSION],
    has_parameters: false,
    templates: &[paramcheck_dispatch::template!(
        "cubicle",
        "cubicle.cub",
        "A lock, in the language of Cubicle"
    )],
    examples: &[Choice { name: "german.cub", help: "Check a Cubicle file" }],
    ..super::INFO
};

impl Language for Cubicle {
    fn info(&self) -> &'static Info {
        &INFO
    }

    fn load(&self, source: Arc<SourceFile>, settings: &Settings, _budget: &Budget) -> Loaded {
        let imported = match import(&source.text) {
            Ok(imported) => imported,
            Err(diagnostics) => return Loaded { diagnostics, ..Loaded::default() },
        };
        let dialect = Dialect {
            language: INFO.name,
            deadlock: Inclusion::OnRequest,
            fault: Inclusion::IfViolated,
            is_imported: true,
        };
        let (model, mut diagnostics) =
            RewritingModel::load(source, &imported.model, Constants::default(), settings, dialect);
        // Constant arrays, unused history variables and `forall_other` after several parameters are common in Cubicle.
        diagnostics
            .retain(|diagnostic| ![&NEVER_READ, &NEVER_ASSIGNED, &UNCLEAR_OTHER].contains(&diagnostic.code));
        let model = model.map(|mut model| {
            Arc::make_mut(&mut model.protocol).numbers = imported.numbers;
            model.assumed = imported.assumed;
            model.abstraction = imported.abstraction;
            model.remove_unpreserved();
            Box::new(model) as Box<dyn Model>
        });
        Loaded { model, diagnostics, ..Loaded::default() }
    }

    fn format(&self, _source: &SourceFile, _settings: &Settings) -> Result<String, Vec<Diagnostic>> {
        let error = Diagnostic::new(&UNSUPPORTED, "Cubicle files cannot be formatted", Span::default(), "");
        Err(vec![error.help("`emit FILE --as rws` prints the file as a formatted rewriting system")])
    }
}

/// Prints a Cubicle file that has been loaded before as a rewriting system.
pub(super) fn translation(source: &SourceFile) -> Result<String, Failure> {
    let imported =
        import(&source.text).map_err(|_| Bug::new("a Cubicle file was accepted, and then rejected"))?;
    let header = if imported.numbers.are_approximated() { APPROXIMATION } else { "" };
    Ok(header.to_owned() + &imported.print())
}

/// Returns the result for a counterexample with ordered values that could not be replayed with numbers.
pub(super) fn spurious(
    model: &RewritingModel,
    instance: &Instance<'_>,
    property: &Property,
    run: &Counterexample,
) -> CheckResult {
    let unknown =
        Unknown::new(Reason::Inconclusive, "not proved; a counterexample could not be replayed with numbers");
    let steps = run.states().zip(&run.steps).map(|(state, step)| instance.step_name(state, step)).join(", ");
    let moment = if steps.is_empty() { "initially".to_owned() } else { format!("after {steps}") };
    let remark = format!("if only the order of numbers is known, the property can be violated {moment}");
    CheckResult { remarks: vec![remark], ..CheckResult::new(property.clone(), model.scope(), unknown.into()) }
}

/// Returns remarks on each `invariant` that Cubicle assumes, and that `run` violates.
pub(super) fn broken_invariants(
    model: &RewritingModel,
    interpreter: &Interpreter<'_>,
    run: &Counterexample,
) -> Vec<String> {
    let mut remarks = Vec::new();
    for assumed in &model.assumed {
        let Some(invariant) =
            model.protocol.properties.iter().find(|safety| safety.span == Some(assumed.span))
        else {
            unreachable!("every invariant is a property")
        };
        let is_violated = |state| interpreter.holds(&invariant.error, state) == Ok(Ok(true));
        let Some(step) = run.states().position(is_violated) else { continue };
        let culprit = if step == 0 { "the initial state".to_owned() } else { format!("step {step}") };
        remarks.push(format!("{culprit} violates `{}`, which Cubicle assumes without proof", invariant.name));
        remarks.push(match (step, &assumed.restriction) {
            (0, Some(restriction)) => format!("to assume it, add this conjunct to `init`: {restriction}"),
            (0, None) => "to assume it, exclude its states in `init`".to_owned(),
            _ => "to assume it, exclude its states in the guard of that transition".to_owned(),
        });
    }
    remarks
}
