//! A loaded R-CHECK system and its properties: each `SPEC`, `deadlock` and `fault`.

use std::sync::Arc;

use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Budget;
use paramcheck_checker::Finite;
use paramcheck_checker::temporal_fairness;
use paramcheck_checker::verifiers;
use paramcheck_driver::{Declaration, Walk};
use paramcheck_interface::{
    About, CheckResult, Checker, Defined, Extent, Failure, Inclusion, Kind, Language, Loaded, Model, Options,
    Property, PropertyId, Scope, Settings, StateSpace, Summary, Trace, WithSimulator,
};
use paramcheck_text::counts::plural;
use paramcheck_text::source::{SourceFile, Span};

use super::family::Agents;
use super::semantics::Rules;
use super::vacuity::observes_progress;
use super::{emit, parser_options};
use crate::runs::{Goal, Run};
use crate::syntax::lower::Lowered;
use crate::syntax::model::{Spec, System, Type};
use crate::syntax::roster::Roster;

/// The reason why a [`Goal::Skipped`] is unknown.
pub(super) const SKIPPED_SPEC: &str =
    "not checked, because it names an instance that has been removed; select the other SPECs with --property";

/// An R-CHECK system under fixed settings.
pub(super) struct RcheckModel {
    pub(super) source: Arc<SourceFile>,
    pub(super) system: System,
    /// The instances that replace the declared ones.
    pub(super) roster: Roster,
    /// The place of the system in its family, if it belongs to one.
    pub(super) extent: Extent,
    pub(super) settings: Settings,
    pub(super) properties: Vec<Property>,
    /// The meaning of each property.
    pub(super) goals: IndexVec<PropertyId, Goal>,
}

pub(super) fn load(
    source: Arc<SourceFile>,
    settings: &Settings,
    rewriting: Option<&'static dyn Language>,
) -> Loaded {
    let options = parser_options(settings);
    let failed = |diagnostics| Loaded { diagnostics, ..Loaded::default() };
    let mut lowered = crate::syntax::load(&source.text, options);
    let Some(declared) = lowered.system.clone() else { return failed(lowered.diagnostics) };
    let mut roster = Roster::default();
    if !settings.parameters.is_empty() {
        roster = match Roster::new(&source.text, options, &declared, &settings.parameters) {
            Ok(roster) => roster,
            Err(error) => return failed(vec![error]),
        };
        lowered = roster.load(&source.text, options);
    }
    let Lowered { system: Some(system), diagnostics } = lowered else { return failed(lowered.diagnostics) };
    let model = RcheckModel::new(source, system, roster, settings);
    if settings.replicated.is_empty() {
        return Loaded { model: Some(Box::new(model)), diagnostics, ..Loaded::default() };
    }
    match Agents::new(declared, model, rewriting) {
        Ok(family) => Loaded { model: Some(Box::new(family)), diagnostics, ..Loaded::default() },
        Err(error) => failed(vec![error]),
    }
}

impl RcheckModel {
    pub(super) fn new(
        source: Arc<SourceFile>,
        mut system: System,
        roster: Roster,
        settings: &Settings,
    ) -> Self {
        let specs = std::mem::take(&mut system.specs);
        let mut model = RcheckModel {
            source,
            system,
            roster,
            extent: Extent::System,
            settings: settings.clone(),
            properties: Vec::new(),
            goals: IndexVec::new(),
        };
        // If the model has no SPEC, it is checked for runtime errors by default.
        let faults = if specs.is_empty() { Inclusion::Default } else { Inclusion::IfViolated };
        for spec in specs {
            model.add_spec(spec.name(), Some(spec.span), spec);
        }
        for (number, skipped) in model.roster.skipped.clone() {
            let property =
                Property::new(format!("SPEC {number}"), Kind::Ltl, skipped.text, Inclusion::Default);
            model.properties.push(Property { span: Some(skipped.name), ..property });
            model.goals.push(Goal::Skipped);
        }
        model.add_error(Goal::Deadlock, "no step is enabled", Inclusion::OnRequest);
        model.add_error(Goal::Fault, "a runtime error, such as an assignment out of range", faults);
        model
    }

    fn add_spec(&mut self, name: String, span: Option<Span>, spec: Spec) -> PropertyId {
        let inclusion = if span.is_some() { Inclusion::Default } else { Inclusion::OnRequest };
        self.properties.push(Property { span, ..Property::new(name, Kind::Ltl, &spec.text, inclusion) });
        self.system.specs.push(spec);
        let fairness = temporal_fairness(self.settings.fairness.unwrap_or_default());
        self.goals.push(Goal::Spec(self.system.specs.len() - 1, fairness))
    }

    fn add_error(&mut self, goal: Goal, formula: &str, inclusion: Inclusion) {
        self.properties.push(Property::new(goal.name(), Kind::Error, formula, inclusion));
        self.goals.push(goal);
    }

    pub(super) fn scope(&self) -> Scope {
        Scope::new(self.extent.clone(), &self.settings)
    }

    /// Decides one property by explicit search, and returns the number of states visited. It omits the warning about the
    /// published engine, which is about this size only.
    pub(super) fn search(
        &self,
        id: PropertyId,
        options: &Options<'_>,
        budget: &Budget,
    ) -> Result<(CheckResult, usize), Failure> {
        let (result, visited) = paramcheck_checker::verdict::search_one(self, id, options, budget)?;
        Ok((CheckResult { warnings: Vec::new(), ..result }, visited))
    }
}

impl Model for RcheckModel {
    fn summary(&self) -> Summary {
        Summary {
            title: plural(self.system.instances.len(), "agent"),
            scope: self.scope(),
            details: Vec::new(),
        }
    }

    fn properties(&self) -> &[Property] {
        &self.properties
    }

    fn define(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined {
        let declaration = Declaration::new(&text.text, "SPEC");
        if let Some(rejected) = declaration.duplicate(&self.properties) {
            return rejected;
        }
        let (before, after) = match kind {
            Some(Kind::Error) => ("G !(", ")"),
            Some(Kind::Invariant) => ("G (", ")"),
            Some(Kind::Liveness | Kind::Ltl | Kind::Equivalence) | None => ("", ""),
        };
        let head = format!("{}\nSPEC {before}", self.source.text);
        let longer = self
            .roster
            .load(&format!("{head}{}{after}", declaration.formula), parser_options(&self.settings));
        let declared = self.properties.iter().filter(|property| property.span.is_some()).count()
            - self.roster.skipped.len();
        if longer.system.as_ref().is_some_and(|longer| longer.specs.len() > declared + 1) {
            return declaration.several();
        }
        // The formula refers to the system by indices, so the extended text must define the same system.
        let spec = longer.system.and_then(|mut longer| {
            let mut specs = std::mem::replace(&mut longer.specs, self.system.specs.clone());
            if longer == self.system { specs.pop() } else { None }
        });
        let property = spec.map(|spec| {
            if let Some(fault) = self.goals.iter().position(|goal| matches!(goal, Goal::Fault)) {
                self.properties[fault].inclusion = Inclusion::IfViolated;
            }
            let mut spec = Spec { number: self.system.specs.len() + 1, ..spec };
            while self.properties.iter().any(|property| property.name == spec.name()) {
                spec.number += 1;
            }
            self.add_spec(declaration.name.map_or_else(|| spec.name(), str::to_owned), None, spec)
        });
        Defined { property, diagnostics: declaration.diagnostics(longer.diagnostics, head.len()) }
    }

    fn takes_no_step(&self, budget: &Budget) -> bool {
        !self.system.specs.iter().any(|spec| observes_progress(&spec.formula))
            && paramcheck_driver::has_no_initial_step(self, budget)
    }

    fn agents(&self) -> usize {
        self.system.instances.len()
    }

    fn has_unbounded_integers(&self) -> bool {
        self.system.agents.iter().flat_map(|agent| &agent.locals).any(|local| local.ty == Type::Int)
    }

    fn engines(&self) -> Vec<&'static str> {
        verifiers::engine_names()
    }

    fn checker<'a>(&'a self, engine: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure> {
        paramcheck_checker::checker(self, engine, options)
    }

    fn explore(
        &self,
        options: &Options<'_>,
        budget: &Budget,
        each: &mut dyn FnMut(StateSpace),
    ) -> Result<(), Failure> {
        each(paramcheck_checker::explore(self, options, budget)?);
        Ok(())
    }

    fn simulate(&self, budget: &Budget, with: WithSimulator<'_>) -> Result<(), Failure> {
        with(&mut Walk::new(Rules::with_initial_values(self, budget)?, budget)?);
        Ok(())
    }

    fn emit(&self, format: &str, about: &About<'_>, budget: &Budget) -> Result<Vec<u8>, Failure> {
        emit::emit(self, format, about, budget)
    }

    fn draw(&self, picture: &str, about: &About<'_>, _: &Budget) -> Result<String, Failure> {
        super::pictures::draw(picture, &self.system, &self.source.text, about)
    }
}

/// Returns the model of a loaded system, for a caller that drives the checker itself. Its properties are
/// each `SPEC`, `deadlock` and `fault`, in this order.
pub fn finite(system: System, source: Arc<SourceFile>, settings: &Settings) -> Box<dyn Finite> {
    Box::new(RcheckModel::new(source, system, Roster::default(), settings))
}

/// Returns the run of a loaded system that a trace records, if there is one.
pub fn replayed(system: &System, trace: &Trace) -> Option<Run> {
    let model =
        RcheckModel::new(SourceFile::new("", "").into(), system.clone(), Roster::default(), &trace.settings);
    let budget = &Budget::unlimited();
    paramcheck_driver::replay(&mut Rules::with_initial_values(&model, budget).ok()?, trace, budget).ok()
}
