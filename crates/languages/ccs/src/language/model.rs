//! A loaded process or choreography, and its properties.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Budget;
use paramcheck_checker::{export, verifiers};
use paramcheck_driver::schedule::Method;
use paramcheck_driver::{Declaration, Walk};
use paramcheck_interface::{
    About, CheckResult, Checker, Defined, Extent, Failure, Fairness, Inclusion, Info, Kind, Model, Options,
    Property, PropertyId, Scope, Settings, StateSpace, Summary, Verdict, WithSimulator,
};
use paramcheck_reference::{Incomplete, Schedule};
use paramcheck_text::counts::plural;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::INVALID_VALUE;
use paramcheck_text::source::{SourceFile, Span};

use super::comparison::Comparing;
use super::semantics::Rules;
use super::text::{Main, Text};
use super::{Processes, emit, graph};
use crate::semantics::explore::with_interpreter;
use crate::syntax::lower::Lowered;
use crate::syntax::model::{Check, Comparison, Goal, Satisfaction, System};
use crate::syntax::show;
use crate::syntax::{Language, workbench};

/// A process or choreography under fixed settings.
pub(super) struct ProcessModel {
    pub(super) info: &'static Info,
    pub(super) source: Arc<SourceFile>,
    pub(super) text: Text,
    is_notation_guessed: bool,
    /// The system, without its properties.
    pub(super) system: System,
    pub(super) settings: Settings,
    pub(super) schedule: Schedule,
    /// The names of the agents. Empty if there are too many agents to explore.
    pub(super) agents: Vec<String>,
    pub(super) properties: Vec<Property>,
    pub(super) requirements: IndexVec<PropertyId, Requirement>,
}

/// The meaning of a property.
pub(super) enum Requirement {
    Check(Check),
    Comparison(Box<Comparison>),
    Satisfaction(Box<Satisfaction>),
    /// The claim of a Workbench command that has no translation, for this reason.
    Unchecked(String),
}

/// Removes the properties from `system`, and returns them with their names and spans, in source order.
fn take_properties(system: &mut System) -> impl Iterator<Item = (String, Span, Requirement)> + use<> {
    let checks = std::mem::take(&mut system.checks)
        .into_iter()
        .map(|check| (check.name.clone(), check.span, Requirement::Check(check)));
    let comparisons = std::mem::take(&mut system.comparisons).into_iter();
    let comparisons = comparisons.map(|comparison| {
        (comparison.name.clone(), comparison.span, Requirement::Comparison(Box::new(comparison)))
    });
    let formulas = std::mem::take(&mut system.satisfactions).into_iter();
    let formulas = formulas
        .map(|formula| (formula.name.clone(), formula.span, Requirement::Satisfaction(Box::new(formula))));
    checks.chain(comparisons).chain(formulas).sorted_by_key(|(_, span, _)| span.start)
}

/// The scheduler of processes and sequential programs under `settings`. Round-robin needs no fairness.
pub fn schedule(settings: &Settings) -> Schedule {
    match (settings.schedule, settings.fairness.unwrap_or_default()) {
        (paramcheck_interface::Schedule::Any, Fairness::None) => Schedule::Any,
        (paramcheck_interface::Schedule::Any, Fairness::Weak) => Schedule::WeaklyFair,
        (paramcheck_interface::Schedule::Any, Fairness::Strong) => Schedule::StronglyFair,
        _ => Schedule::RoundRobin,
    }
}

pub(super) fn load(
    language: &Processes,
    source: Arc<SourceFile>,
    settings: &Settings,
    budget: &Budget,
) -> (Option<ProcessModel>, Vec<Diagnostic>) {
    let schedule = schedule(settings);
    if schedule == Schedule::RoundRobin && settings.fairness.is_some_and(|level| level != Fairness::None) {
        let message = "--fairness cannot be combined with --schedule round-robin".to_owned();
        let help = Some("round-robin is already fair; omit one of the two options".to_owned());
        let error = Diagnostic { code: &INVALID_VALUE, message, labels: Vec::new(), help };
        return (None, vec![error]);
    }

    let (text, Lowered { system, mut diagnostics }) = Text::load(&source.text, language.dialect_of(&source));
    match language.ambiguity(&source) {
        Some(error) if error.is_error() => return (None, vec![error]),
        warning => diagnostics.extend(warning),
    }

    let model = system.and_then(|mut system| {
        let agents = match with_interpreter(&system, budget, |interpreter| interpreter.agent_names()) {
            Ok(agents) => agents,
            Err(Incomplete::Stopped(_)) => return None,
            Err(_) => Vec::new(),
        };
        let checks = take_properties(&mut system);
        let settings = settings.clone();
        let mut model = ProcessModel {
            info: language.info,
            is_notation_guessed: language.is_guessed(&source),
            source,
            text,
            system,
            settings,
            schedule,
            agents,
            properties: Vec::new(),
            requirements: IndexVec::new(),
        };
        for (name, span, requirement) in checks {
            model.add(name, Some(span), requirement);
        }
        model.add_claims();
        if !model.has_property("deadlock") {
            let check = Check { name: "deadlock".to_owned(), goal: Goal::NoDeadlock, span: Span::new(0, 0) };
            model.add(check.name.clone(), None, Requirement::Check(check));
        }
        Some(model)
    });
    (model, diagnostics)
}

impl ProcessModel {
    /// Adds a property. Without a `span`, it is checked only on request.
    pub(super) fn add(
        &mut self,
        name: String,
        span: Option<Span>,
        mut requirement: Requirement,
    ) -> PropertyId {
        let (kind, formula, group) = match &mut requirement {
            Requirement::Check(check) => {
                check.name.clone_from(&name);
                let kind = match check.goal {
                    Goal::NoDeadlock => Kind::Error,
                    Goal::Always(_) => Kind::Invariant,
                    Goal::Eventually(_) => Kind::Liveness,
                    Goal::Ltl(_) => Kind::Ltl,
                };
                (kind, show::goal(&self.system, &check.goal), 0)
            }
            Requirement::Satisfaction(satisfaction) => {
                (Kind::Equivalence, satisfaction.text.clone(), self.properties.len() + 1)
            }
            Requirement::Unchecked(_) => (Kind::Equivalence, String::new(), self.properties.len() + 1),
            Requirement::Comparison(comparison) => (
                Kind::Equivalence,
                comparison.texts.join(&format!(" {} ", comparison.relation)),
                self.properties.len() + 1,
            ),
        };
        let inclusion = if span.is_some() { Inclusion::Default } else { Inclusion::OnRequest };
        let vacuity = super::vacuity::of(&self.system, &requirement);
        self.properties.push(Property {
            name,
            kind,
            formula,
            is_lemma: false,
            span,
            group,
            inclusion,
            vacuity,
        });
        self.requirements.push(requirement)
    }

    fn has_property(&self, name: &str) -> bool {
        self.properties.iter().any(|property| property.name == name)
    }

    pub(super) fn scope(&self) -> Scope {
        Scope::new(Extent::System, &self.settings)
    }
}

impl Model for ProcessModel {
    fn summary(&self) -> Summary {
        let title = match self.agents.len() {
            0 => show::term(&self.system, self.system.root, 80),
            count => plural(count, "agent"),
        };
        let mut title = match &self.text.main {
            Main::Declared => title,
            Main::Chosen { name, .. } => format!("{name} as the system, {title}"),
            Main::Missing(_) => "no system".to_owned(),
        };
        if self.is_notation_guessed && self.text.language == Language::Workbench {
            title += ", in the notation of CAAL";
        }
        Summary { title, scope: self.scope(), details: Vec::new() }
    }

    fn properties(&self) -> &[Property] {
        &self.properties
    }

    fn define(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined {
        let declaration = Declaration::new(&text.text, "check");
        if let Some(rejected) = declaration.duplicate(&self.properties) {
            return rejected;
        }
        if declaration
            .formula
            .split(|letter: char| !letter.is_alphanumeric() && letter != '_')
            .contains(&"system")
            && let Main::Missing(error) = &self.text.main
        {
            return Defined {
                property: None,
                diagnostics: vec![Diagnostic { labels: Vec::new(), ..error.clone() }],
            };
        }
        let first_word = declaration.formula.split(|letter: char| !letter.is_alphanumeric()).next();
        let (before, after) = match (first_word, kind) {
            (Some("always" | "eventually" | "ltl" | "deadlock"), _) | (_, None | Some(Kind::Equivalence)) => {
                ("", "")
            }
            (_, Some(Kind::Error)) => ("always !(", ")"),
            (_, Some(Kind::Liveness)) => ("eventually ", ""),
            (_, Some(Kind::Ltl)) => ("ltl ", ""),
            (_, Some(Kind::Invariant)) => ("always ", ""),
        };
        let mut unused = format!("property{}", self.properties.len() + 1);
        while self.has_property(&unused) {
            unused.push('_');
        }

        let start = format!("check {unused} = {before}");
        if self.is_notation_guessed
            && let Some(error) = workbench::ambiguity(&format!("{start}{}\n{after};", declaration.formula))
        {
            return Defined {
                property: None,
                diagnostics: declaration.diagnostics(vec![error], start.len()),
            };
        }

        let head = format!("{}\n{start}", self.text.complete);
        let longer =
            crate::syntax::load(&format!("{head}{}\n{after};", declaration.formula), self.text.language);
        // The formula refers to labels by id, so the extended text must have the same labels.
        let system = longer.system.filter(|longer| longer.labels == self.system.labels);
        let all = system.into_iter().flat_map(|mut system| take_properties(&mut system));
        let Ok(found) = all.skip_while(|(name, ..)| *name != unused).at_most_one() else {
            return declaration.several();
        };
        let name = declaration.name.map_or(unused, str::to_owned);
        Defined {
            property: found.map(|(.., requirement)| self.add(name, None, requirement)),
            diagnostics: declaration.diagnostics(longer.diagnostics, head.len()),
        }
    }

    fn takes_no_step(&self, budget: &Budget) -> bool {
        paramcheck_driver::has_no_initial_step(self, budget)
    }

    fn agents(&self) -> usize {
        self.agents.len()
    }

    fn engines(&self) -> Vec<&'static str> {
        verifiers::engine_names()
    }

    fn checker<'a>(&'a self, engine: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure> {
        let of_runs = paramcheck_checker::checker(self, engine, options)?;
        Ok(Box::new(Comparing { model: self, method: Method::named(engine), options: *options, of_runs }))
    }

    fn explore(
        &self,
        options: &Options<'_>,
        budget: &Budget,
        each: &mut dyn FnMut(StateSpace),
    ) -> Result<(), Failure> {
        self.text.require_system()?;
        each(paramcheck_checker::explore(self, options, budget)?);
        Ok(())
    }

    fn simulate(&self, budget: &Budget, with: WithSimulator<'_>) -> Result<(), Failure> {
        self.text.require_system()?;
        with_interpreter(&self.system, budget, |interpreter| {
            with(&mut Walk::new(Rules::new(self, interpreter), budget)?);
            Ok(())
        })
        .map_err(export::incomplete)?
    }

    fn emit(&self, format: &str, about: &About<'_>, budget: &Budget) -> Result<Vec<u8>, Failure> {
        self.text.require_system()?;
        emit::emit(self, format, about, budget)
    }

    fn draw(&self, picture: &str, about: &About<'_>, budget: &Budget) -> Result<String, Failure> {
        if picture == graph::PICTURE.name {
            return graph::draw(self, about, budget);
        }
        self.text.require_system()?;
        super::pictures::draw(picture, &self.system, about, budget)
    }

    fn explain_comparison(
        &self,
        result: &CheckResult,
        options: &Options<'_>,
        budget: &Budget,
    ) -> Result<Vec<String>, Failure> {
        let mut all = self.properties.iter().zip(&self.requirements);
        match all.find(|(property, _)| property.name == result.property.name) {
            Some((_, Requirement::Comparison(comparison))) if result.verdict() == Verdict::Proved => {
                graph::bisimulation(comparison, options, budget)
            }
            _ => Ok(Vec::new()),
        }
    }
}
