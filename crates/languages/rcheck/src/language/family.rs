//! An R-CHECK system with any number of agents of some types, as in `Client=any`.
//!
//! Each property is translated to a rewriting system, which this crate knows only as a [`Language`]. `prove`
//! decides it, and `certificate` bundles the proofs. `replay` converts a counterexample to a run of a system
//! from `sizes`, which `runs` simplifies. `crosscheck` and `validation` compare the translation with those
//! systems.

mod certificate;
mod crosscheck;
mod prove;
mod replay;
mod runs;
mod sizes;
mod validation;

use std::collections::BTreeMap;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Progress};
use paramcheck_checker::concrete::relevant_scope;
use paramcheck_driver::Declaration;
use paramcheck_interface::{
    About, Bug, Certified, CheckResult, Checker, Choice, Crosscheck, Defined, Explanation, Extent, Failure,
    Family, Instances, Kind, Language, Model, Options, Property, PropertyId, Repair, Scope, Selection,
    Settings, StateSpace, Status, Summary, WithSimulator,
};
use paramcheck_text::counts::plural;
use paramcheck_text::diagnostic::{Code, Diagnostic};
use paramcheck_text::source::SourceFile;

use super::emit::RWS;
use super::model::RcheckModel;
use crate::replication::{Replicated, Translation, Unit, UnitId};
use crate::runs::Goal;
use crate::syntax::codes::meaning::{BAD_COUNT, NOT_REPLICABLE};
use crate::syntax::model::{InstanceId, System};
use crate::syntax::roster::{agent_named, instance_named, name_of_copy};
use crate::syntax::{ast, parser};

/// The engine for all sizes.
pub(super) const DIRECT: Choice =
    Choice { name: "direct", help: "Inductive invariants for all sizes, with a certificate" };

/// A system with replicated agent types.
pub(super) struct Agents {
    /// The system of the file, before any counts are applied.
    declared: System,
    /// The model in which the replicated types have their declared instances. It has all properties.
    base: RcheckModel,
    /// The syntax tree of `base`.
    file: ast::File,
    replicated: Replicated,
    /// The properties that the user has added, with their syntax.
    defined: BTreeMap<PropertyId, Extension>,
    rewriting: &'static dyn Language,
}

/// The model's text with one more SPEC.
struct Extension {
    text: String,
    formula: ast::Expr,
}

/// A loaded translation.
struct Target {
    translation: Translation,
    model: Box<dyn Model>,
    /// The properties that [`Translation::obligations`] names.
    obligations: Vec<PropertyId>,
}

impl Target {
    fn family(&self) -> &dyn Family {
        self.model.family().expect("a translation has a group")
    }
}

impl Agents {
    pub(super) fn new(
        declared: System,
        base: RcheckModel,
        rewriting: Option<&'static dyn Language>,
    ) -> Result<Self, Diagnostic> {
        let settings = &base.settings;
        let fixed = "give a number instead of `any`";
        let rewriting = rewriting
            .ok_or_else(|| error(&NOT_REPLICABLE, "this program has no prover for all sizes", fixed))?;
        if base.system.as_rcheck {
            return Err(error(&NOT_REPLICABLE, "--as-rcheck is not supported for all sizes", fixed));
        }
        let types = settings.replicated.iter().map(|name| agent_named(&declared, name)).try_collect()?;
        for name in settings.parameters.keys() {
            let agent = instance_named(&declared, name).map_or(name, |id| &declared.agent_of(id).name);
            if settings.replicated.contains(agent) {
                return Err(error(
                    &BAD_COUNT,
                    &format!("the number of `{agent}` is given twice"),
                    "give either a number or `any`",
                ));
            }
        }
        let mut file = parser::parse(&base.source.text, parser::Options::default()).file;
        base.roster.apply(&mut file);
        let replicated = Replicated::new(&file, &base.system, &types)?;
        Ok(Agents { declared, base, file, replicated, defined: BTreeMap::new(), rewriting })
    }

    fn groups(&self) -> impl Iterator<Item = (UnitId, &Unit)> {
        self.replicated.units().filter(|(_, unit)| unit.is_group)
    }

    /// Describes the members of a group, as in `Client` or `Machine like machine2`.
    fn describe(&self, group: &Unit) -> String {
        let system = &self.base.system;
        let first = &system.instances[group.instances[0]];
        let agent = &system.agents[first.agent].name;
        if self.is_whole_type(group) { agent.clone() } else { format!("{agent} like {}", first.name) }
    }

    fn is_whole_type(&self, group: &Unit) -> bool {
        let instances = &self.base.system.instances;
        instances.iter().filter(|instance| instance.agent == instances[group.instances[0]].agent).count()
            == group.instances.len()
    }

    fn property(&self, id: PropertyId) -> &Property {
        &self.base.properties[id.index()]
    }

    /// Returns the formula of a property, if it is a SPEC.
    fn formula(&self, id: PropertyId) -> Option<&ast::Expr> {
        let Goal::Spec(position, _) = self.base.goals[id] else { return None };
        self.defined.get(&id).map(|extension| &extension.formula).or_else(|| self.file.specs().nth(position))
    }

    /// Returns the replicated instances that a property names.
    fn named(&self, id: PropertyId) -> Vec<InstanceId> {
        self.formula(id).map_or_else(Vec::new, |formula| self.replicated.named(formula))
    }

    /// Returns an error if a name in `formula` would denote an additional member in a larger system.
    fn name_clash(&self, formula: &str) -> Option<Diagnostic> {
        let RcheckModel { source, system, .. } = &self.base;
        let mut members = self.groups().flat_map(|(_, group)| &group.instances);
        let name = members.find_map(|id| name_of_copy(formula, &source.text, &system.instances[*id].name))?;
        Some(error(
            &NOT_REPLICABLE,
            &format!("the name `{name}` is reserved for a copy of a replicated instance"),
            "use another name, or declare this instance in the model",
        ))
    }

    /// Returns the property `fault`.
    fn fault(&self) -> PropertyId {
        let mut ids = self.base.goals.indices();
        ids.find(|id| matches!(self.base.goals[*id], Goal::Fault)).expect("`fault` is built in")
    }

    fn translate(&self, id: PropertyId) -> Result<Translation, Diagnostic> {
        match (self.base.goals[id], self.formula(id), self.defined.get(&id)) {
            (Goal::Fault, ..) => Ok(self.replicated.faults()),
            (Goal::Deadlock, ..) => Ok(self.replicated.deadlock()),
            (Goal::Skipped, ..) => {
                Err(error(&NOT_REPLICABLE, super::model::SKIPPED_SPEC, "use more instances"))
            }
            (Goal::Spec(..), None, _) => unreachable!("a SPEC has a formula"),
            (Goal::Spec(..), Some(formula), None) => {
                self.replicated.spec(&self.file, &self.base.source.text, formula)
            }
            // A property from the command line has no position in the model's text.
            (Goal::Spec(..), Some(formula), Some(Extension { text, .. })) => self
                .replicated
                .spec(&self.file, text, formula)
                .map_err(|error| Diagnostic { labels: Vec::new(), ..error }),
        }
    }

    /// Translates a property, and loads the result. An input error means that it has no translation.
    fn target(&self, id: PropertyId, budget: &Budget) -> Result<Target, Failure> {
        budget.check()?;
        let translation = self.translate(id)?;
        let loaded = self.rewriting.load(
            Arc::new(SourceFile::new("translation", &translation.text)),
            &Settings::default(),
            budget,
        );
        let Some(model) = loaded.model else {
            budget.check()?;
            return Err(rejected(&loaded.diagnostics));
        };
        let obligations = translation.obligations.iter().map(|name| find(&*model, name)).try_collect()?;
        Ok(Target { translation, model, obligations })
    }

    /// Returns a result for all sizes.
    fn result(&self, id: PropertyId, status: Status) -> CheckResult {
        let property = self.property(id);
        CheckResult::new(property.clone(), relevant_scope(self.summary().scope, property), status)
    }

    /// Returns the system with the declared instances.
    fn typical(&self) -> Result<RcheckModel, Failure> {
        let counts = self.groups().map(|(_, group)| group.instances.len()).collect_vec();
        Ok(self.with_sizes(&counts, &[])?.model)
    }

    fn needs_numbers(&self, problem: &str) -> Failure {
        let example = self.base.settings.replicated.iter().map(|name| format!("{name}=3")).join(" ");
        Failure::unsupported(problem, format!("give a number or a range instead of `any`, as in `{example}`"))
    }
}

fn error(code: Code, message: &str, help: &str) -> Diagnostic {
    Diagnostic { code, message: message.to_owned(), labels: Vec::new(), help: Some(help.to_owned()) }
}

/// Returns the failure for a translation that exceeds a limit of rewriting systems, such as that on nesting.
fn rejected(diagnostics: &[Diagnostic]) -> Failure {
    let reason = diagnostics
        .iter()
        .filter(|diagnostic| diagnostic.is_error())
        .take(1)
        .map(|error| &error.message)
        .join("");
    Failure::input(
        &NOT_REPLICABLE,
        format!("the translation cannot be loaded: {reason}"),
        "check a fixed number of agents",
    )
}

fn find(model: &dyn Model, name: &str) -> Result<PropertyId, Bug> {
    let position = model.properties().iter().position(|property| property.name == name);
    position.map(PropertyId::new).ok_or_else(|| Bug::new(format!("the property `{name}` is missing")))
}

/// Returns a budget for work on another model. A verdict that it records must not be reported as one for all
/// sizes.
fn detached(budget: &Budget) -> Budget {
    Budget { progress: Progress::default(), ..budget.clone() }
}

impl Model for Agents {
    fn summary(&self) -> Summary {
        let mut title =
            format!("any number of {}", self.groups().map(|(_, group)| self.describe(group)).join(" and "));
        if let others @ 1.. = self.replicated.units().count() - self.groups().count() {
            title += &format!(", and {}", plural(others, "other agent"));
        }
        Summary { title, scope: Scope::new(Extent::AllSizes, &self.base.settings), details: Vec::new() }
    }

    fn properties(&self) -> &[Property] {
        &self.base.properties
    }

    fn define(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined {
        if let Some(error) = self.name_clash(Declaration::new(&text.text, "SPEC").formula) {
            return Defined { property: None, diagnostics: vec![error] };
        }
        let defined = self.base.define(text, kind);
        if let Some(id) = defined.property {
            let text = format!("{}\nSPEC {}", self.base.source.text, self.property(id).formula);
            let parsed = parser::parse(&text, parser::Options::default());
            let formula =
                parsed.file.specs().last().filter(|formula| formula.span.start > self.base.source.text.len());
            let formula = formula.expect("the text of a property defines it").clone();
            self.defined.insert(id, Extension { text, formula });
        }
        defined
    }

    fn takes_no_step(&self, budget: &Budget) -> bool {
        let budget = &detached(budget);
        self.target(self.fault(), budget).is_ok_and(|target| target.model.takes_no_step(budget))
    }

    fn engines(&self) -> Vec<&'static str> {
        vec![DIRECT.name]
    }

    fn checker<'a>(&'a self, _: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure> {
        if options.cluster.is_some() {
            return Err(self.needs_numbers("a proof for all sizes cannot be distributed"));
        }
        Ok(Box::new(prove::Prover::new(self, options)))
    }

    fn explore(
        &self,
        options: &Options<'_>,
        budget: &Budget,
        each: &mut dyn FnMut(StateSpace),
    ) -> Result<(), Failure> {
        self.typical()?.explore(options, budget, each)
    }

    fn simulate(&self, budget: &Budget, with: WithSimulator<'_>) -> Result<(), Failure> {
        self.typical()?.simulate(budget, with)
    }

    fn emit(&self, format: &str, about: &About<'_>, _: &Budget) -> Result<Vec<u8>, Failure> {
        paramcheck_checker::export::reject_bound(format, about)?;
        if format != RWS.name {
            return Err(self.needs_numbers(&format!("`--as {format}` needs a fixed number of agents")));
        }
        let id = match about.properties {
            [] => self.fault(),
            [id] => *id,
            _ => {
                return Err(Failure::invalid(
                    "each property has its own translation",
                    "select one with --property",
                ));
            }
        };
        let Translation { text, obligations, .. } = self.translate(id)?;
        let obligations = if obligations.is_empty() { "none".to_owned() } else { obligations.join(", ") };
        let header = format!(
            "// The translation of `{}` for {}.\n// Proof obligations: {obligations}.",
            self.property(id).name,
            self.summary().title
        );
        let formatted = self.rewriting.format(&SourceFile::new("translation", format!("{header}\n\n{text}")));
        formatted.map(Vec::from).map_err(|errors| rejected(&errors))
    }

    fn draw(&self, picture: &str, about: &About<'_>, budget: &Budget) -> Result<String, Failure> {
        self.base.draw(picture, about, budget)
    }

    fn family(&self) -> Option<&dyn Family> {
        Some(self)
    }
}

impl Family for Agents {
    fn select(
        &self,
        which: &Selection,
        marking: Option<&str>,
        _: &Budget,
    ) -> Result<Box<dyn Model>, Failure> {
        Ok(Box::new(match (which, marking) {
            (Selection::Typical, None) => self.typical()?,
            (Selection::Tree(name), None) => self.with_name(name)?.model,
            (Selection::Bounded { .. }, _) => {
                return Err(self.needs_numbers("--bound does not apply to R-CHECK"));
            }
            _ => return Err(self.needs_numbers("--size, --max-size and --marking do not apply to R-CHECK")),
        }))
    }

    fn sizes(&self, max_size: usize, _: &Budget) -> Result<Vec<usize>, Failure> {
        Ok((self.groups().count()..=max_size).collect())
    }

    fn instances(&self, _: &Selection, _: usize, _: &Budget) -> Result<Instances, Failure> {
        Err(self.needs_numbers("an R-CHECK system has no rewriting trees to list"))
    }

    fn certificate(&self, result: &CheckResult) -> Option<String> {
        certificate::write(result)
    }

    fn certify(&self, certificate: &SourceFile, budget: &Budget) -> Result<Certified, Failure> {
        certificate::certify(self, certificate, &detached(budget))
    }

    /// The results already have their advice.
    fn repair(&self, certificate: &SourceFile, budget: &Budget) -> Result<Repair, Failure> {
        certificate::repair(self, certificate, &detached(budget))
    }

    fn advise(&self, _: &mut CheckResult, _: &Options<'_>) {}

    fn explain(
        &self,
        result: &CheckResult,
        _: &Selection,
        _: bool,
        budget: &Budget,
    ) -> Result<Explanation, Failure> {
        certificate::explain(result, &detached(budget))
    }

    fn crosscheck(
        &self,
        results: &[CheckResult],
        max_size: usize,
        engines: &[&str],
        options: &Options<'_>,
        budget: &Budget,
    ) -> Crosscheck {
        crosscheck::crosscheck(self, results, max_size, engines, options, &detached(budget))
    }
}
