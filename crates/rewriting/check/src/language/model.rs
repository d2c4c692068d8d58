//! A loaded rewriting system, for all sizes or for some instances. Every command starts here.
//!
//! Every model is a [`Protocol`], which defines its meaning. A model without variables also keeps its system, whose
//! Petri nets are a faster encoding of the instances, and on which the provers work without a product.

use std::sync::{Arc, OnceLock};

use paramcheck_dispatch::verifiers::engine_names;
use paramcheck_driver::Walk;
use paramcheck_interface::{
    About, Certified, CheckResult, Checker, Crosscheck, Defined, Detail, Explanation, Extent, Failure,
    Family, Grown, Growth, Instances, Kind, Model, Options, Property, Scope, Selection, Settings, StateSpace,
    Summary, WithSimulator,
};
use paramcheck_rewriting_certificate::data::document::AnyProof;
use paramcheck_rewriting_instance::marking::Marking;
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_instance::structure::Signature;
use paramcheck_rewriting_model::lower::Constants;
use paramcheck_rewriting_model::statistics::Statistics;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, signature};
use paramcheck_rewriting_protocol::lower::{Lowered, lower};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_syntax::ast;
use paramcheck_rewriting_translation::plain::{Exact, lower_system};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::NO_INSTANCE;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use super::certificate::{Evidence, SystemVerdict};
use super::conclusion::Concluder;
use super::instance::Selected;
use super::properties::Goal;
use super::prover::{DIRECT, MONA, Prover, Results};
use super::semantics::Reference;
use super::sweep::Sweep;
use super::title::title;
use super::{
    Dialect, advice, certificate, crosscheck, cubicle, emit, explain, explore, foreign, instance, liveness,
    pictures,
};

/// A model with its properties. Clones share the rules and the steps.
#[derive(Clone)]
pub(super) struct RewritingModel {
    pub(super) core: Core,
    /// The syntax tree, with which `crosscheck` validates the protocol.
    pub(super) syntax: Arc<ast::Model>,
    /// The kind and the text of each property that was defined later.
    pub(super) defined: Vec<(paramcheck_rewriting_protocol::property::Kind, String)>,
    pub(super) protocol: Arc<Protocol>,
    /// The correspondence between the protocol and the nets of `core.system`, if the model has no variables.
    pub(super) plain: Option<Arc<Exact>>,
    pub(super) dialect: Dialect,
    /// The properties that Cubicle assumes, if the model is one of its files.
    pub(super) assumed: Vec<paramcheck_rewriting_cubicle::Assumed>,
    /// The limits on further properties, if the model is a Cubicle file.
    pub(super) abstraction: paramcheck_rewriting_cubicle::Abstraction,
    pub(super) properties: Vec<Property>,
    /// The meaning of each property.
    pub(super) goals: Vec<Goal>,
    /// The selected instances; `None` for all sizes.
    pub(super) selected: Option<Selected>,
    /// The scope of the results. Describing a range of sizes is expensive.
    scope: OnceLock<Scope>,
    /// Whether every instance is known to have an initial state.
    pub(super) every_instance_starts: OnceLock<bool>,
    pub(super) results: Arc<Results>,
}

/// The text, the settings and the rules of a model.
#[derive(Clone, Debug)]
pub(super) struct Core {
    pub source: Arc<SourceFile>,
    /// The architecture of the protocol. Without variables, it is the whole model.
    pub system: Arc<System>,
    pub constants: Constants,
    pub settings: Settings,
}

impl RewritingModel {
    /// Lowers a syntax tree. Returns no model if there are errors.
    pub(super) fn load(
        source: Arc<SourceFile>,
        syntax: &ast::Model,
        constants: Constants,
        settings: &Settings,
        dialect: Dialect,
    ) -> (Option<Self>, Vec<Diagnostic>) {
        let as_system = if dialect.is_imported { None } else { lower_system(syntax, &constants) };
        let mut plain = None;
        let lowered = match as_system {
            Some(lowered) => {
                plain = lowered.system.map(|system| Arc::new(Exact::new(&system)));
                Lowered {
                    protocol: plain.as_ref().map(|exact| exact.protocol().clone()),
                    diagnostics: lowered.diagnostics,
                }
            }
            None => lower(syntax, &constants),
        };
        let Some(protocol) = lowered.protocol.map(Arc::new) else { return (None, lowered.diagnostics) };
        let mut model = RewritingModel {
            core: Core {
                source,
                system: protocol.architecture.clone(),
                constants,
                settings: settings.clone(),
            },
            syntax: Arc::new(syntax.clone()),
            defined: Vec::new(),
            protocol,
            plain,
            dialect,
            assumed: Vec::new(),
            abstraction: paramcheck_rewriting_cubicle::Abstraction::default(),
            properties: Vec::new(),
            goals: Vec::new(),
            selected: None,
            scope: OnceLock::new(),
            every_instance_starts: OnceLock::new(),
            results: Arc::default(),
        };
        model.add_declared(syntax);
        (Some(model), lowered.diagnostics)
    }

    /// The relations of the rewriting tree that the steps and these properties test.
    pub(super) fn signature<'a>(&'a self, goals: impl IntoIterator<Item = &'a Goal>) -> Signature {
        signature(&self.protocol, goals.into_iter().flat_map(Goal::conditions))
    }

    /// Lays out the instance whose architecture is `net`.
    pub(super) fn instance<'a>(&'a self, net: &'a Net, budget: &Budget) -> Result<Instance<'a>, NotBuilt> {
        match &self.plain {
            Some(exact) => exact.instance(net, budget),
            None => Instance::new(&self.protocol, net, &self.signature(&self.goals), budget),
        }
    }

    /// The selected instances, or else a typical one.
    pub(super) fn selection(&self, budget: &Budget) -> Result<Selected, Failure> {
        self.selected.clone().map_or_else(|| self.resolve(&Selection::Typical, budget), Ok)
    }

    /// Calls `with` on the [representative](Self::representative) of the selected instances.
    pub(super) fn with_instance<T>(
        &self,
        budget: &Budget,
        with: impl FnOnce(&Instance<'_>) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let one = self.representative(budget)?;
        with(&self.instance(&one.net, budget).map_err(not_built)?)
    }

    /// The state that the user has selected with `--marking`.
    pub(super) fn selected_marking(&self) -> Option<&Marking> {
        let Some(Selected::One(instance)) = &self.selected else { return None };
        instance.marking.as_ref()
    }

    /// Records for the progress display that a counterexample was found, unless it may still turn out to be spurious.
    pub(super) fn announce_violation(&self, property: &Property, budget: &Budget) {
        if !self.protocol.numbers.are_approximated() {
            budget.progress.record(&property.name, paramcheck_text::limits::Outcome::Violated);
        }
    }

    pub(super) fn scope(&self) -> Scope {
        let describe = || match &self.selected {
            Some(selected) => selected.scope(&self.core),
            None => Scope::new(Extent::AllSizes, &self.core.settings),
        };
        Scope { symbolic: self.all_parameters(), ..self.scope.get_or_init(describe).clone() }
    }
}

pub(super) fn not_built(reason: NotBuilt) -> Failure {
    match reason {
        NotBuilt::Stopped(stop) => stop.into(),
        NotBuilt::TooLarge(_) => {
            Failure::input(&NO_INSTANCE, reason.to_string(), "select a smaller instance")
        }
    }
}

impl Model for RewritingModel {
    fn summary(&self) -> Summary {
        let system = &self.core.system;
        let title = self.selected.as_ref().map_or_else(|| title(system), |selected| selected.title(system));
        let statistics = Statistics::of(system);
        let text = if self.plain.is_some() {
            statistics.to_string()
        } else {
            format!(
                "{} rules, {} variables, {} actions",
                statistics.rules,
                self.protocol.variables.len(),
                self.protocol.actions.len()
            )
        };
        Summary { title, scope: self.scope(), details: vec![Detail::verbose("system", text)] }
    }

    fn properties(&self) -> &[Property] {
        &self.properties
    }

    fn define(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined {
        self.add_defined(text, kind)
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
            if options.invariants.is_some() {
                let message = "--invariants applies to proofs for all sizes, but instances are selected";
                return Err(Failure::invalid(message, "omit either --invariants or the selection"));
            }
            if let Some(verifier) = paramcheck_dispatch::concrete::verifier(engine, options)? {
                let engine = Box::new(foreign::Foreign { model: self, options: *options, verifier });
                return Ok(Box::new(Concluder { model: self, engine }));
            }
        }
        let prover = self.selected.is_none().then(|| Prover::new(self, engine, options)).transpose()?;
        let engine = Box::new(Sweep { model: self, options: *options, prover });
        Ok(Box::new(Concluder { model: self, engine }))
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
            let reference = Reference::new(self, Interpreter::new(instance, budget)).with_positions();
            with(&mut Walk::new(reference, budget)?);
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

impl Family for RewritingModel {
    fn select(
        &self,
        selection: &Selection,
        marking: Option<&str>,
        budget: &Budget,
    ) -> Result<Box<dyn Model>, Failure> {
        let mut model = RewritingModel { scope: OnceLock::new(), ..self.clone() };
        let mut selected = self.resolve(selection, budget)?;
        if let Some(text) = marking {
            let mut instance = selected.one(&self.core.system, budget)?.into_owned();
            instance.marking = Some(model.add_marking(&instance.net, text)?);
            selected = Selected::One(Box::new(instance));
        }
        model.selected = Some(selected);
        // One pass over the instances decides all properties.
        for property in &mut model.properties {
            property.group = 0;
        }
        Ok(Box::new(model))
    }

    fn sizes(&self, max_size: usize, budget: &Budget) -> Result<Vec<usize>, Failure> {
        instance::sizes(&self.core.system, max_size, budget)
    }

    fn instances(&self, selection: &Selection, limit: usize, budget: &Budget) -> Result<Instances, Failure> {
        instance::list(&self.core, self.plain.is_none().then_some(&*self.protocol), selection, limit, budget)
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
        certificate::write(self, result)
    }

    fn certify(&self, certificate: &SourceFile, budget: &Budget) -> Result<Certified, Failure> {
        certificate::certify(self, certificate, budget)
    }

    fn advise(&self, result: &mut CheckResult, options: &Options<'_>, budget: &Budget) {
        advice::advise(self, result, options, budget);
    }

    fn explain(
        &self,
        result: &CheckResult,
        shown: &Selection,
        with_pictures: bool,
        budget: &Budget,
    ) -> Result<Explanation, Failure> {
        if SystemVerdict::of(result).is_some() {
            return explain::explain(self, result, shown, with_pictures, budget);
        }
        if let Some(evidence @ Evidence { liveness: Some(proved), .. }) = Evidence::of(result)
            && let Some(AnyProof::Liveness(certificate)) = &evidence.certificate
        {
            return liveness::explain(self, proved, certificate, &evidence.explanation, shown, budget);
        }
        let remarks = Evidence::of(result).map_or_else(Vec::new, |evidence| evidence.explanation.clone());
        Ok(Explanation { remarks, ..Explanation::default() })
    }

    fn crosscheck(
        &self,
        results: &[CheckResult],
        max_size: usize,
        engines: &[&str],
        options: &Options<'_>,
        budget: &Budget,
    ) -> Crosscheck {
        crosscheck::crosscheck(self, results, max_size, engines, options, budget)
    }
}
