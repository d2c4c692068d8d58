//! The traits through which every command reaches a model. Each function only dispatches.

pub(crate) mod certificate;
mod crosscheck;
pub(crate) mod explain;
mod explore;
mod list;

use std::sync::OnceLock;

use paramcheck_base::limits::Budget;
use paramcheck_checker::verifiers::engine_names;
use paramcheck_driver::Walk;
use paramcheck_interface::{
    About, Certified, CheckResult, Checker, Crosscheck, Defined, Detail, Explanation, Failure, Family,
    Instances, Kind, Model, Options, Property, Repair, Selection, StateSpace, Summary, WithSimulator,
};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::statistics::Statistics;
use paramcheck_text::source::SourceFile;

use crate::checker::Concluder;
use crate::engines::all_sizes::AllSizes;
use crate::engines::bounded::Bounded;
use crate::engines::fixed_sizes::FixedSizes;
use crate::engines::foreign::Foreign;
use crate::engines::{DIRECT, INDUCTION, MONA, Z3, tuning};
use crate::model::RewritingModel;
use crate::model::instance::{self, Selected, parse_marking};
use crate::model::title::title;
use crate::report::advice;
use crate::semantics::Reference;
use crate::verdict::engine::Engine;
use crate::verdict::{default_bounds, vacuity};
use crate::{exports, pictures};

impl Model for RewritingModel {
    fn summary(&self) -> Summary {
        let system = &self.core.system;
        let title = self.selected.as_ref().map_or_else(|| title(system), |selected| selected.title(system));

        let statistics = Statistics::of(self.shown_system());
        let text = if self.trivial.is_some() {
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

    fn takes_no_step(&self, budget: &Budget) -> bool {
        vacuity::steps::takes_no_step(self, budget)
    }

    fn agents(&self) -> usize {
        self.selected.as_ref().map_or(1, |selected| *selected.sizes().end())
    }

    fn engines(&self) -> Vec<&'static str> {
        if self.selected.is_some() {
            return engine_names();
        }
        vec![DIRECT, INDUCTION, MONA, Z3]
    }

    fn checker<'a>(&'a self, engine: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure> {
        Ok(Box::new(Concluder {
            model: self,
            engine: self.engine(engine, options)?,
            name: engine.to_owned(),
            options: *options,
        }))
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
        exports::emit(self, format, about, budget)
    }

    fn draw(&self, picture: &str, about: &About<'_>, budget: &Budget) -> Result<String, Failure> {
        pictures::draw(self, picture, about, budget)
    }

    fn independent_counts(&self, budget: &Budget) -> Vec<(String, usize)> {
        list::independent_counts(self, budget)
    }

    fn family(&self) -> Option<&dyn Family> {
        self.selected.is_none().then_some(self)
    }

    fn enclosing_family(&self) -> Option<&dyn Family> {
        Some(self)
    }
}

impl RewritingModel {
    /// Configures the engine with this name for the scope of the model.
    pub(crate) fn engine<'a>(
        &'a self,
        engine: &str,
        options: &Options<'a>,
    ) -> Result<Box<dyn Engine + 'a>, Failure> {
        Ok(match &self.selected {
            None => Box::new(AllSizes {
                model: self,
                tuning: tuning(engine, options)?,
                shows_interim: options.shows_interim,
                shows_late_warnings: options.shows_late_warnings,
            }),
            Some(_) if options.invariants.is_some() => {
                let message = "--invariants applies to proofs for all sizes, but instances are selected";
                return Err(Failure::invalid(message, "omit either --invariants or the selection"));
            }
            Some(selected) => match paramcheck_checker::concrete::verifier(engine, options)? {
                Some(verifier) => Box::new(Foreign { model: self, options: *options, verifier }),
                None if options.max_steps.is_some() || options.simulate.is_some() => {
                    Box::new(Bounded { model: self, selected, options: *options })
                }
                None => Box::new(FixedSizes { model: self, selected, options: *options }),
            },
        })
    }

    /// Returns the model for some instances; see [`Family::select`].
    pub(crate) fn restricted(
        &self,
        selection: &Selection,
        marking: Option<&str>,
        budget: &Budget,
    ) -> Result<Self, Failure> {
        let mut model = RewritingModel { scope: OnceLock::new(), ..self.clone() };
        let mut selected = self.resolve(selection, budget)?;
        if let Some(text) = marking {
            if self.trivial.is_none() {
                let help = "reach the state with `paramcheck step`, save the run, and pass it with --trace";
                return Err(Failure::unsupported("--marking does not apply to a model with variables", help));
            }
            let mut instance = selected.one(&self.core.system, budget)?.into_owned();
            let shown = self.shown_instance(&instance.tree, budget)?;
            instance.marking = Some(parse_marking(self.shown_system(), &shown.net, text)?);
            selected = Selected::One(Box::new(instance));
        }
        model.selected = Some(selected);
        model.has_default_bound = default_bounds::is_used(&self.core.system, selection);
        Ok(model)
    }
}

impl Family for RewritingModel {
    fn select(
        &self,
        selection: &Selection,
        marking: Option<&str>,
        budget: &Budget,
    ) -> Result<Box<dyn Model>, Failure> {
        Ok(Box::new(self.restricted(selection, marking, budget)?))
    }

    fn sizes(&self, max_size: usize, budget: &Budget) -> Result<Vec<usize>, Failure> {
        instance::sizes(&self.core.system, max_size, budget)
    }

    fn instances(&self, selection: &Selection, limit: usize, budget: &Budget) -> Result<Instances, Failure> {
        match self.as_nets() {
            Some(core) => list::list(&core, None, selection, limit, budget),
            None => list::list(&self.core, Some(&self.protocol), selection, limit, budget),
        }
    }

    fn certificate(&self, result: &CheckResult) -> Option<String> {
        certificate::write(self, result)
    }

    fn certify(&self, certificate: &SourceFile, budget: &Budget) -> Result<Certified, Failure> {
        certificate::certify(self, certificate, budget)
    }

    fn repair(&self, certificate: &SourceFile, budget: &Budget) -> Result<Repair, Failure> {
        certificate::repair(self, certificate, budget)
    }

    fn advise(&self, result: &mut CheckResult, options: &Options<'_>) {
        advice::advise(self, result, options);
    }

    fn explain(
        &self,
        result: &CheckResult,
        shown: &Selection,
        with_pictures: bool,
        budget: &Budget,
    ) -> Result<Explanation, Failure> {
        explain::explain(self, result, shown, with_pictures, budget)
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
