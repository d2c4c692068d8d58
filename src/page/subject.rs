//! From a [`Model`] to the system that it means, in whichever language, with all that is wrong on the way.

use std::borrow::Cow;

use paramcheck_labs::Parameters;
use paramcheck_labs::semantics::step::{Rules, Schedule as LabsSchedule};
use paramcheck_process::Language as ProcessLanguage;
use paramcheck_process::semantics::check::Schedule as ProcessSchedule;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::labs::meaning::MISSING_PARAMETER;
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::labs::NoStart;

use super::{Language, Model, Refusal, Schedule};
use crate::report::labs::input::{foreign, no_start, parse_parameter, spawned};

/// A model that was read.
#[derive(Debug)]
pub enum Subject {
    /// A rewriting system.
    Rewriting {
        /// Its text.
        source: SourceFile,
        /// What it means.
        system: paramcheck_model::system::System,
    },
    /// A process of CCS, or a choreography.
    Process {
        /// Its text.
        source: SourceFile,
        /// What it means.
        system: paramcheck_process::model::System,
        /// The runs that count.
        schedule: ProcessSchedule,
    },
    /// Agents of LAbS.
    Labs {
        /// Its text.
        source: SourceFile,
        /// What it means. It calls no function of C, and its initial values fit the rules.
        system: paramcheck_labs::model::System,
        /// How agents take steps.
        rules: Rules,
    },
    /// Agents of R-CHECK.
    Rcheck {
        /// Its text.
        source: SourceFile,
        /// What it means.
        system: paramcheck_rcheck::model::System,
    },
}

/// A subject, unless one of the diagnostics is an error.
pub(super) type Loaded = (Option<Subject>, Vec<Diagnostic>);

impl Subject {
    /// Reads a model.
    ///
    /// # Errors
    /// The first thing that is wrong with it.
    pub fn read(model: &Model) -> Result<Subject, Refusal> {
        let (subject, diagnostics) = Subject::load(model)?;
        subject.ok_or_else(|| Refusal::of_errors("the model has errors", &diagnostics))
    }

    /// Reads a model, with all that is wrong with it.
    ///
    /// # Errors
    /// Its parameters can't be read.
    pub fn load(model: &Model) -> Result<Loaded, Refusal> {
        let source = SourceFile::new(&model.name, &model.text);
        let takes_turns = model.schedule == Some(Schedule::RoundRobin);
        Ok(match model.language() {
            Language::Rewriting => {
                let lowered = paramcheck_model::lower::load(&source.text);
                (lowered.system.map(|system| Subject::Rewriting { source, system }), lowered.diagnostics)
            }
            Language::Ccs => process(source, ProcessLanguage::Ccs, takes_turns),
            Language::Choreography => process(source, ProcessLanguage::Chor, takes_turns),
            Language::Labs => labs(source, &parameters(&model.parameters)?, takes_turns),
            Language::Rcheck => {
                let lowered = paramcheck_rcheck::load(&source.text, Default::default());
                (lowered.system.map(|system| Subject::Rcheck { source, system }), lowered.diagnostics)
            }
        })
    }

    /// The name of the system; where it has none, what it consists of.
    pub fn name(&self) -> String {
        match self {
            Subject::Rewriting { system, .. } => system.name().to_owned(),
            Subject::Process { system, .. } => paramcheck_process::show::term(system, system.root, 80),
            Subject::Labs { system, .. } => spawned(system),
            Subject::Rcheck { system, .. } => {
                itertools::join(system.instances.iter().map(|one| &one.name), " || ")
            }
        }
    }

    /// Its text.
    pub fn source(&self) -> &SourceFile {
        match self {
            Subject::Rewriting { source, .. }
            | Subject::Process { source, .. }
            | Subject::Labs { source, .. }
            | Subject::Rcheck { source, .. } => source,
        }
    }
}

fn process(source: SourceFile, language: ProcessLanguage, takes_turns: bool) -> Loaded {
    let lowered = paramcheck_process::load(&source.text, language);
    let schedule = if takes_turns { ProcessSchedule::RoundRobin } else { ProcessSchedule::Any };
    (lowered.system.map(|system| Subject::Process { source, system, schedule }), lowered.diagnostics)
}

fn labs(source: SourceFile, parameters: &Parameters, takes_turns: bool) -> Loaded {
    let lowered = paramcheck_labs::load(&source.text, parameters);
    let mut diagnostics = lowered.diagnostics;
    for missing in diagnostics.iter_mut().filter(|one| one.code.id == MISSING_PARAMETER.id) {
        missing.help = Some("give it a whole number among the parameters of the model".to_owned());
    }
    let Some(system) = lowered.system else { return (None, diagnostics) };
    let schedule = if takes_turns { LabsSchedule::RoundRobin } else { LabsSchedule::Free };
    let rules = Rules { schedule, ..Rules::default() };
    diagnostics.push(match (foreign(&system), system.fitted(rules.width).map(Cow::into_owned)) {
        (None, Ok(system)) => return (Some(Subject::Labs { source, system, rules }), diagnostics),
        (Some(call), _) => call,
        (None, Err((cell, value))) => {
            no_start(&source, &system, NoStart::OutOfRange(cell, value)).help("give it another value")
        }
    });
    (None, diagnostics)
}

fn parameters(given: &[String]) -> Result<Parameters, Refusal> {
    let mut parameters = Parameters::new();
    for text in given {
        let (name, value) = parse_parameter(text).map_err(|_| {
            Refusal::new(format!("`{text}` gives no parameter a value"))
                .help("write a name and a whole number, as in n=3")
        })?;
        if parameters.insert(name.clone(), value).is_some() {
            return Err(Refusal::new(format!("the parameter `{name}` is given twice")));
        }
    }
    Ok(parameters)
}
