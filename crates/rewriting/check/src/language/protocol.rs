//! Protocols, that is, rewriting systems with variables: the model for all sizes, and the models of instances.
//!
//! Instances are selected and enumerated on the protocol's architecture, by the code for plain rewriting systems.

mod certificate;
mod check;
mod clauses;
mod crosscheck;
mod emit;
mod explore;
mod foreign;
mod induction;
mod liveness;
mod pictures;
mod product;
mod programs;
mod semantics;
mod temporal;
mod turns;
mod vacuity;

use std::sync::Arc;

use certificate::Evidence;
pub(super) use clauses::SMT;
use paramcheck_dispatch::verifiers::{EXPLICIT, engine_names};
use paramcheck_driver::Walk;
use paramcheck_interface::{
    About, Bug, Certified, CheckResult, Checker, Crosscheck, Defined, Detail, Explanation, Extent, Failure,
    Family, Grown, Growth, Inclusion, Instances, Kind, Model, Options, Picture, Property, PropertyId, Scope,
    Selection, Settings, StateSpace, Summary, WithSimulator,
};
use paramcheck_picture::TooLarge;
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_instance::structure::Signature;
use paramcheck_rewriting_model::live::NamedLiveness;
use paramcheck_rewriting_model::lower::{Constants, lower_live};
use paramcheck_rewriting_model::statistics::Statistics;
use paramcheck_rewriting_model::syntax::ast::{
    Item, {self},
};
use paramcheck_rewriting_model::syntax::parser;
use paramcheck_rewriting_variables::instance::{Instance, NotBuilt, signature};
use paramcheck_rewriting_variables::lower::{FAULT, lower, lower_ltl, lower_response, lower_safety};
use paramcheck_rewriting_variables::model::{Expr, ExprKind, Protocol, Safety, SafetyKind};
use paramcheck_rewriting_variables::semantics::Interpreter;
use paramcheck_rewriting_variables::temporal::{Ltl, Response};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::NO_INSTANCE;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::{SourceFile, Span};
use semantics::Reference;
use temporal::Temporal;

use super::checker::{DIRECT, MONA};
use super::instance::{
    Selected, {self},
};
use super::loaded::{Core, lower_any_kind, redefinition, well_formed};
use super::{Dialect, cubicle, model};
use crate::verdict::protocol::Violation;

/// A protocol with its properties, for all sizes or for some instances.
#[derive(Clone)]
pub(super) struct ProtocolModel {
    /// The text, the settings and the architecture. It has no properties.
    core: Core,
    protocol: Arc<Protocol>,
    dialect: Dialect,
    properties: Vec<Property>,
    /// The meaning of each property.
    goals: Vec<Goal>,
    /// The selected instances; `None` for all sizes.
    selected: Option<Selected>,
}

/// The meaning of a property.
#[derive(Clone, Debug)]
enum Goal {
    Safety(Violation),
    Temporal(Temporal),
}

/// A property with its meaning and its warnings, or the errors in it.
type Lowering = Result<((Property, Goal), Vec<Diagnostic>), Vec<Diagnostic>>;

impl ProtocolModel {
    /// Lowers a protocol. Returns no model if there are errors.
    pub(super) fn load(
        source: Arc<SourceFile>,
        syntax: &ast::Model,
        constants: Constants,
        settings: &Settings,
        dialect: Dialect,
    ) -> (Option<Self>, Vec<Diagnostic>) {
        let lowered = lower(syntax, &constants);
        let Some(protocol) = lowered.protocol.map(Arc::new) else { return (None, lowered.diagnostics) };
        let core = Core::without_properties(source, protocol.architecture.clone(), constants, settings);
        let mut model = ProtocolModel {
            core,
            protocol: protocol.clone(),
            dialect,
            properties: Vec::new(),
            goals: Vec::new(),
            selected: None,
        };
        let deadlock = Violation::Condition(Expr::condition(ExprKind::Deadlock, Span::default()));
        model.add(
            Property::new("deadlock", Kind::Error, "deadlock", dialect.deadlock),
            Goal::Safety(deadlock),
        );
        let has_variables = protocol.variables.indices().any(|variable| !protocol.is_state(variable));
        let inclusion = if has_variables { dialect.fault } else { Inclusion::IfViolated };
        model.add(Property::new(FAULT, Kind::Error, FAULT, inclusion), Goal::Safety(Violation::Fault));
        for safety in &protocol.properties {
            let (property, goal) = safety_property(safety.clone());
            model.add(property, goal);
        }
        let spans = syntax
            .items
            .iter()
            .filter_map(|item| if let Item::Liveness(live) = item { Some(live.span) } else { None });
        for (live, span) in protocol.architecture.lives.iter().zip(spans) {
            let (property, goal) = liveness_property(live.clone());
            model.add(Property { span: Some(span), ..property }, goal);
        }
        for response in &protocol.responses {
            let (property, goal) = response_property(response.clone());
            model.add(property, goal);
        }
        (Some(model), lowered.diagnostics)
    }

    fn add(&mut self, property: Property, goal: Goal) -> PropertyId {
        self.properties.push(property);
        self.goals.push(goal);
        PropertyId::new(self.goals.len() - 1)
    }

    /// The property `id` and its meaning.
    fn get(&self, id: PropertyId) -> Result<(&Property, &Goal), Bug> {
        let entry = self.properties.get(id.index()).zip(self.goals.get(id.index()));
        entry.ok_or_else(|| Bug::new(format!("the model has no property number {}", id.index())))
    }

    /// Lowers a property that is given separately from the model. The outer error holds its syntax errors.
    fn lower_as(&self, text: &str, kind: Kind) -> Result<Lowering, Vec<Diagnostic>> {
        let safety = |kind| {
            let lowered = lower_safety(&self.protocol, &well_formed(parser::parse_safety(text, kind))?);
            Ok(lowered
                .map(|(safety, warnings)| (safety_property(safety), warnings))
                .map_err(|error| vec![error]))
        };
        match kind {
            Kind::Error => safety(SafetyKind::Error),
            Kind::Invariant => safety(SafetyKind::Invariant),
            Kind::Liveness => {
                let response = |own: &_| {
                    lower_response(&self.protocol, own)
                        .map(|(response, warnings)| (response_property(response), warnings))
                };
                Ok(match well_formed(parser::parse_live_definition(text))? {
                    Item::Liveness(live) => lower_live(&self.core.system, &live)
                        .map(|(live, warnings)| (liveness_property(live), warnings))
                        .or_else(|errors| match live.as_response(|_| true).map(|own| response(&own)) {
                            Some(Ok(lowered)) => Ok(lowered),
                            // Neither side is a state.
                            Some(Err(error)) if errors.len() > 1 => Err(vec![error]),
                            _ => Err(errors),
                        }),
                    Item::Response(own) => response(&own).map_err(|error| vec![error]),
                    _ => unreachable!("the item is a liveness property"),
                })
            }
            Kind::Ltl | Kind::Equivalence => {
                let lowered = lower_ltl(&self.protocol, &well_formed(parser::parse_property(text))?);
                Ok(lowered.map(|(ltl, warnings)| (ltl_property(ltl), warnings)).map_err(|error| vec![error]))
            }
        }
    }

    /// The relations of the rewriting tree that the steps and the properties test.
    fn signature(&self) -> Signature {
        let conditions = self.goals.iter().flat_map(|goal| match goal {
            Goal::Safety(Violation::Condition(error)) => vec![error],
            Goal::Temporal(Temporal::Ltl(ltl)) => ltl.conditions(),
            Goal::Temporal(Temporal::Response(own)) => vec![&own.from, &own.to],
            Goal::Safety(Violation::Fault) | Goal::Temporal(Temporal::Liveness(_)) => Vec::new(),
        });
        signature(&self.protocol, conditions)
    }

    /// Lays out the instance whose architecture is `net`.
    fn instance<'a>(&'a self, net: &'a Net, budget: &Budget) -> Result<Instance<'a>, NotBuilt> {
        Instance::new(&self.protocol, net, &self.signature(), budget)
    }

    /// The selected instances, or else a typical one.
    fn selection(&self, budget: &Budget) -> Result<Selected, Failure> {
        self.selected
            .clone()
            .map_or_else(|| Selected::new(&self.core.system, &Selection::Typical, budget), Ok)
    }

    /// Calls `with` on the most balanced selected instance of the largest size.
    fn with_instance<T>(
        &self,
        budget: &Budget,
        with: impl FnOnce(&Instance<'_>) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let selected = self.selection(budget)?;
        let one = selected.one(&self.core.system, budget)?;
        with(&self.instance(&one.net, budget).map_err(not_built)?)
    }

    fn scope(&self) -> Scope {
        self.selected.as_ref().map_or_else(
            || Scope::new(Extent::AllSizes, &self.core.settings),
            |selected| selected.scope(&self.core),
        )
    }
}

fn safety_property(safety: Safety) -> (Property, Goal) {
    let kind = if safety.kind == SafetyKind::Invariant { Kind::Invariant } else { Kind::Error };
    let property =
        Property { span: safety.span, ..Property::new(safety.name, kind, safety.text, Inclusion::Default) };
    (property, Goal::Safety(Violation::Condition(safety.error)))
}

fn liveness_property(live: NamedLiveness) -> (Property, Goal) {
    (
        Property::new(&live.name, Kind::Liveness, &live.text, Inclusion::Default),
        Goal::Temporal(Temporal::Liveness(live)),
    )
}

fn response_property(response: Response) -> (Property, Goal) {
    let property = Property::new(&response.name, Kind::Liveness, &response.text, Inclusion::Default);
    (Property { span: response.span, ..property }, Goal::Temporal(Temporal::Response(Box::new(response))))
}

fn ltl_property(ltl: Ltl) -> (Property, Goal) {
    (Property::new(&ltl.name, Kind::Ltl, &ltl.text, Inclusion::Default), Goal::Temporal(Temporal::Ltl(ltl)))
}

pub(super) fn not_built(reason: NotBuilt) -> Failure {
    match reason {
        NotBuilt::Stopped(stop) => stop.into(),
        NotBuilt::TooLarge(_) => {
            Failure::input(&NO_INSTANCE, reason.to_string(), "select a smaller instance")
        }
    }
}

impl Model for ProtocolModel {
    fn summary(&self) -> Summary {
        let system = &self.core.system;
        let title =
            self.selected.as_ref().map_or_else(|| model::title(system), |selected| selected.title(system));
        let Statistics { rules, .. } = Statistics::of(system);
        let text = format!(
            "{rules} rules, {} variables, {} actions",
            self.protocol.variables.len(),
            self.protocol.actions.len()
        );
        Summary { title, scope: self.scope(), details: vec![Detail::verbose("system", text)] }
    }

    fn properties(&self) -> &[Property] {
        &self.properties
    }

    fn define(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined {
        match lower_any_kind(&text.text, kind, |text, kind| self.lower_as(text, kind)) {
            Ok(((property, goal), diagnostics)) => redefinition(&self.properties, &property, text)
                .unwrap_or_else(|| Defined { property: Some(self.add(property, goal)), diagnostics }),
            Err(diagnostics) => Defined { property: None, diagnostics },
        }
    }

    fn agents(&self) -> usize {
        self.selected.as_ref().map_or(1, |selected| *selected.sizes().end())
    }

    fn engines(&self) -> Vec<&'static str> {
        if self.selected.is_some() {
            return engine_names();
        }
        vec![DIRECT, MONA]
    }

    fn checker<'a>(&'a self, engine: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure> {
        if self.selected.is_some() {
            instance::reject_invariants(options)?;
            if engine != EXPLICIT {
                return foreign::checker(self, engine, options);
            }
        }
        let prover = self.selected.is_none().then(|| product::Prover::new(engine, options)).transpose()?;
        Ok(Box::new(check::Sweep { model: self, options: *options, prover }))
    }

    fn explore(
        &self,
        options: &Options<'_>,
        budget: &Budget,
        each: &mut dyn FnMut(StateSpace),
    ) -> Result<(), Failure> {
        explore::explore(self, &self.selection(budget)?, options, budget, each)
    }

    fn simulate(&self, budget: &Budget, with: WithSimulator<'_>) -> Result<(), Failure> {
        self.with_instance(budget, |instance| {
            with(&mut Walk::new(Reference::new(self, Interpreter::new(instance, budget)), budget)?);
            Ok(())
        })
    }

    fn emit(&self, format: &str, about: &About<'_>, budget: &Budget) -> Result<Vec<u8>, Failure> {
        emit::emit(self, format, about, budget)
    }

    fn draw(&self, picture: &str, about: &About<'_>, budget: &Budget) -> Result<String, Failure> {
        pictures::draw(self, picture, about, budget)
    }

    fn family(&self) -> Option<&dyn Family> {
        self.selected.is_none().then_some(self)
    }
}

impl Family for ProtocolModel {
    fn select(
        &self,
        selection: &Selection,
        marking: Option<&str>,
        budget: &Budget,
    ) -> Result<Box<dyn Model>, Failure> {
        if marking.is_some() {
            let help = "describe the state with an error condition, as in `--error 'e = exists p in Proc: p.locked'`";
            return Err(Failure::unsupported("--marking does not apply to a model with variables", help));
        }
        Ok(Box::new(ProtocolModel {
            selected: Some(Selected::new(&self.core.system, selection, budget)?),
            ..self.clone()
        }))
    }

    fn sizes(&self, max_size: usize, budget: &Budget) -> Result<Vec<usize>, Failure> {
        instance::sizes(&self.core.system, max_size, budget)
    }

    fn instances(&self, selection: &Selection, limit: usize, budget: &Budget) -> Result<Instances, Failure> {
        instance::list(&self.core, Some(&self.protocol), selection, limit, budget)
    }

    fn grow(&self, partial: &Growth, budget: &Budget) -> Result<Grown, Failure> {
        // The rules of an imported model come from the shape in its translation.
        let text = if self.dialect.is_imported {
            &cubicle::translation(&self.core.source)?
        } else {
            &self.core.source.text
        };
        instance::grow(&self.core.system, text, partial, budget)
    }

    fn certificate(&self, result: &CheckResult) -> Option<String> {
        Evidence::of(result)?.write()
    }

    fn certify(&self, certificate: &SourceFile, budget: &Budget) -> Result<Certified, Failure> {
        certificate::certify(self, certificate, budget)
    }

    fn advise(&self, result: &mut CheckResult, _: &Options<'_>, _: &Budget) {
        check::advise(self, result);
    }

    fn explain(
        &self,
        result: &CheckResult,
        shown: &Selection,
        with_pictures: bool,
        budget: &Budget,
    ) -> Result<Explanation, Failure> {
        if let Some(evidence @ Evidence { liveness: Some(proved), .. }) = Evidence::of(result)
            && let Some(certificate::Certificate::Liveness(certificate)) = &evidence.certificate
        {
            return liveness::explain(self, proved, (certificate, &evidence.explanation), shown, budget);
        }
        let remarks = Evidence::of(result).map_or_else(Vec::new, |evidence| evidence.explanation.clone());
        let drawn =
            Evidence::of(result).and_then(|evidence| evidence.induction.clone()).filter(|_| with_pictures);
        let pictures = drawn.map(|svg| Picture::new("induction", induction::TITLE, Ok::<_, TooLarge>(svg)));
        Ok(Explanation { remarks, pictures: Vec::from_iter(pictures), ..Explanation::default() })
    }

    fn crosscheck(
        &self,
        results: &[CheckResult],
        max_size: usize,
        options: &Options<'_>,
        budget: &Budget,
    ) -> Crosscheck {
        crosscheck::crosscheck(self, results, max_size, options, budget)
    }
}
