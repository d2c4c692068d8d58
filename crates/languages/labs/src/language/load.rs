//! Loading of LAbS models, and definition of additional properties.

use std::borrow::Cow;
use std::sync::{Arc, OnceLock};

use paramcheck_base::index::Idx;
use paramcheck_driver::Declaration;
use paramcheck_interface::{
    self as interface, Defined, Inclusion, Kind, Loaded, Property, PropertyId, Settings,
};
use paramcheck_text::diagnostic::codes::input::INVALID_VALUE;
use paramcheck_text::diagnostic::{Code, Diagnostic, Label};
use paramcheck_text::source::{SourceFile, Span};

use super::{LabsModel, Meaning};
use crate::program::emulation::FAULT;
use crate::semantics::step::{Fairness, Rules, Schedule, Semantics};
use crate::syntax::ast::{Section, Variable};
use crate::syntax::codes::meaning::{DUPLICATE, MISPLACED, NO_INITIAL_STATE, OUT_OF_RANGE};
use crate::syntax::model::{self, Modality, System, Within};
use crate::syntax::number::{Fault, Width};
use crate::syntax::{lower, parser};

/// The default name of a property that is declared without a name.
const UNNAMED: &str = "Property";

/// The reason why a system has no initial state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(super) enum NoStart {
    /// The assumptions are unsatisfiable.
    #[error("no values satisfy all assumptions")]
    NoInitialState,
    /// An assumption causes a runtime error.
    #[error("an assumption causes a runtime error: {0}")]
    Assumption(Fault),
    /// This cell has this initial value, which does not fit the integer width.
    #[error("the initial value {1} is out of range")]
    OutOfRange(usize, i64),
    /// This many random samples all violate an assumption.
    #[error("none of {0} random samples satisfies all assumptions")]
    NotFound(usize),
}

pub(super) fn load(source: Arc<SourceFile>, settings: &Settings) -> Loaded {
    let parsed = parser::parse(&source.text);
    let externs = parsed.file.sections.iter().flat_map(|section| match section {
        Section::System(system) => system.externs.as_slice(),
        _ => &[],
    });
    let parameters = externs.map(|name| plain_name(&name.text)).collect();
    let mut loaded = Loaded { diagnostics: parsed.diagnostics, parameters, ..Loaded::default() };
    if loaded.diagnostics.iter().any(Diagnostic::is_error) {
        return loaded;
    }
    let parameters = settings.parameters.iter().map(|(name, value)| (plain_name(name), *value)).collect();
    let settings = Settings { parameters, ..settings.clone() };
    let lowered = lower::lower(&parsed.file, &settings.parameters);
    loaded.diagnostics.extend(lowered.diagnostics);
    match lowered.system.map(|system| LabsModel::new(source, system, settings)) {
        Some(Ok(model)) => loaded.model = Some(Box::new(model)),
        Some(Err(diagnostic)) => loaded.diagnostics.push(diagnostic),
        None => {}
    }
    loaded
}

/// The name of a parameter without its leading underscore.
fn plain_name(name: &str) -> String {
    name.strip_prefix('_').unwrap_or(name).to_owned()
}

fn rules(settings: &Settings) -> Result<Rules, Diagnostic> {
    let schedule = match settings.schedule {
        interface::Schedule::Any => Schedule::Free,
        interface::Schedule::RoundRobin => Schedule::RoundRobin,
        interface::Schedule::StrictTurns => Schedule::StrictTurns,
    };
    let fairness = match settings.fairness.unwrap_or_default() {
        interface::Fairness::None => Fairness::None,
        interface::Fairness::Weak => Fairness::Weak,
        interface::Fairness::Strong => Fairness::Strong,
    };
    if schedule != Schedule::Free && fairness != Fairness::None {
        let message = format!("`--schedule {}` cannot be combined with fairness", settings.schedule.name());
        return Err(error(&INVALID_VALUE, message, None, "this schedule is already fair; omit --fairness"));
    }
    let width = match settings.option("int-bits") {
        None => Width::default(),
        Some(bits) => bits.parse().ok().and_then(Width::new).ok_or_else(|| {
            error(&INVALID_VALUE, format!("integers cannot have {bits} bits"), None, "use 8, 16 or 32")
        })?,
    };
    Ok(Rules {
        semantics: if settings.option("semantics") == Some("sliver") {
            Semantics::Sliver
        } else {
            Semantics::Paper
        },
        schedule,
        fairness,
        is_sync: settings.flag("sync"),
        width: if settings.flag("wrap") { width.wrapping() } else { width },
    })
}

impl LabsModel {
    /// Creates the model of a system that was lowered from `source`.
    ///
    /// # Errors
    /// The settings are invalid, an initial value is out of range, or a C function is called.
    pub fn new(source: Arc<SourceFile>, system: System, settings: Settings) -> Result<Self, Diagnostic> {
        if let Some((name, span)) = system.foreign() {
            return Err(foreign_call(name, span));
        }
        let rules = rules(&settings)?;
        let mut model = LabsModel {
            source,
            system,
            rules,
            settings,
            properties: Vec::new(),
            meanings: Vec::new(),
            blocked: OnceLock::new(),
        };
        match model.system.fitted(rules.width) {
            Ok(Cow::Owned(wrapped)) => model.system = wrapped,
            Ok(Cow::Borrowed(_)) => {}
            Err((cell, value)) => return Err(model.no_start(NoStart::OutOfRange(cell, value))),
        }
        // If the model declares no property, it is checked for runtime errors by default.
        let inclusion =
            if model.system.properties.is_empty() { Inclusion::Default } else { Inclusion::IfViolated };
        let formula = "a runtime error, such as an overflow";
        model.add(Property::new(FAULT, Kind::Error, formula, inclusion), Meaning::Fault);
        for written in model.system.properties.clone() {
            let property = Property { span: Some(written.span), ..describe(&written, &model.source.text) };
            model.add(property, Meaning::Written(Box::new(written)));
        }
        let formula = "no step is enabled, and some agent has not terminated";
        model.add(Property::new("deadlock", Kind::Error, formula, Inclusion::OnRequest), Meaning::Deadlock);
        Ok(model)
    }

    fn add(&mut self, mut property: Property, meaning: Meaning) -> PropertyId {
        if let Meaning::Written(written) = &meaning {
            property.vacuity = super::vacuity::of(&self.system, written);
        }
        self.properties.push(property);
        self.meanings.push(meaning);
        PropertyId::new(self.properties.len() - 1)
    }

    /// Adds the property `NAME = always …`; the name is optional.
    pub(super) fn define_property(&mut self, text: &str) -> Defined {
        let declaration = Declaration::new(text, "check");
        if declaration.name.is_some() {
            return self.define_named(text);
        }
        let names =
            (1..).map(|number| if number == 1 { UNNAMED.to_owned() } else { format!("{UNNAMED}{number}") });
        let mut unused = names.filter(|name| self.properties.iter().all(|property| property.name != *name));
        let head = format!("{} = ", unused.next().unwrap_or_default());
        let defined = self.define_named(&format!("{head}{}", declaration.formula));
        Defined { diagnostics: declaration.diagnostics(defined.diagnostics, head.len()), ..defined }
    }

    fn define_named(&mut self, text: &str) -> Defined {
        let (parsed, mut diagnostics) = parser::parse_property(text);
        let parsed = if diagnostics.iter().any(Diagnostic::is_error) { None } else { parsed };
        let mut property = None;
        match parsed.map(|parsed| lower::property(&self.system, &parsed)) {
            Some(Ok((written, warnings))) => {
                diagnostics.extend(warnings);
                property = self.add_defined(written, text).map_err(|error| diagnostics.push(error)).ok();
            }
            Some(Err(errors)) => diagnostics.extend(errors),
            None => {}
        }
        Defined { property, diagnostics }
    }

    fn add_defined(&mut self, written: model::Property, text: &str) -> Result<PropertyId, Diagnostic> {
        if let Some(name) = written.foreign() {
            return Err(foreign_call(name, Some(written.span)));
        }
        let vacuity = super::vacuity::of(&self.system, &written);
        let property = Property { vacuity, ..describe(&written, text) };
        match self.properties.iter().position(|known| known.name == property.name) {
            Some(position) if self.properties[position] == property => Ok(PropertyId::new(position)),
            Some(_) => {
                let message = format!("the property `{}` is defined twice", property.name);
                Err(error(&DUPLICATE, message, Some(written.span), "give each property its own name"))
            }
            None => {
                let faults = self.properties.iter_mut().filter(|known| known.name == FAULT);
                faults.for_each(|fault| fault.inclusion = Inclusion::IfViolated);
                Ok(self.add(property, Meaning::Written(Box::new(written))))
            }
        }
    }

    /// The diagnostic for a system without an initial state.
    pub(super) fn no_start(&self, reason: NoStart) -> Diagnostic {
        let sections = parser::parse(&self.source.text).file.sections;
        let help = match reason {
            NoStart::OutOfRange(cell, value) => return self.out_of_range(&sections, cell, value),
            NoStart::NoInitialState => "weaken the assumptions, or give the variables more initial values",
            NoStart::Assumption(_) => "an assumption must not cause a runtime error for any initial values",
            NoStart::NotFound(_) => "give the variables fewer initial values, or omit --simulate",
        };
        let keyword = sections.iter().find_map(|section| match section {
            Section::Assume(section) => {
                Some(Span::new(section.span.start, section.span.start + "assume".len()))
            }
            _ => None,
        });
        let message = match reason {
            NoStart::NotFound(_) => format!("no initial state was found: {reason}"),
            _ => format!("there is no initial state: {reason}"),
        };
        error(&NO_INITIAL_STATE, message, keyword, help)
    }

    fn out_of_range(&self, sections: &[Section], cell: usize, value: i64) -> Diagnostic {
        let system = &self.system;
        let (agent, element) = system.cell_name(cell);
        let kind = agent.map(|agent| system.kinds[system.agents[agent]].name.as_str());
        let declared = sections.iter().flat_map(|section| -> Vec<&Variable> {
            match section {
                Section::System(section) if kind.is_none() => {
                    section.environment.iter().map(|declaration| &declaration.variable).collect()
                }
                Section::Agent(section) if kind == Some(section.name.text.as_str()) => {
                    section.interface.iter().map(|declaration| &declaration.variable).collect()
                }
                Section::Stigmergy(section) if kind.is_some() => {
                    section.tuples.iter().flat_map(|tuple| &tuple.variables).collect()
                }
                _ => Vec::new(),
            }
        });
        let name = element.split('[').next().unwrap_or_default();
        let span =
            declared.map(|variable| &variable.name).find(|ident| ident.text == name).map(|ident| ident.span);
        let owner = agent.map(|agent| format!(" of {}", system.agent_name(agent))).unwrap_or_default();
        let message = format!("the initial value {value} of `{element}`{owner} is out of range");
        error(&OUT_OF_RANGE, message, span, "choose another value, or use --int-bits 32 or --wrap")
    }
}

/// Converts a property that is declared in `text` to its language-independent description.
fn describe(written: &model::Property, text: &str) -> Property {
    let kind = match written.modality {
        Modality::Always => Kind::Invariant,
        Modality::Eventually { .. }
        | Modality::Fairly
        | Modality::FairlyInfinite
        | Modality::Scope { is_open: true, within: Within::ThereIs, .. } => Kind::Liveness,
        // The other scopes are temporal safety patterns.
        Modality::Ltl(_) | Modality::Scope { .. } => Kind::Ltl,
    };
    // All properties share one group, because a runtime error found by one search invalidates the other
    // proofs.
    Property::new(&written.name, kind, written.text(text), Inclusion::Default)
}

fn foreign_call(name: &str, span: Option<Span>) -> Diagnostic {
    let message = format!("`${name}(…)` calls a C function, which is not supported");
    error(&MISPLACED, message, span, "replace the call with a LAbS expression")
}

fn error(code: Code, message: String, span: Option<Span>, help: &str) -> Diagnostic {
    let labels = span.map(|span| Label { span, text: String::new() }).into_iter().collect();
    Diagnostic { code, message, labels, help: Some(help.to_owned()) }
}
