//! A loaded rewriting system, for all sizes or for some instances.
//!
//! Every model is a [`Protocol`], which defines its meaning. If its steps have no guards or assignments, it also has a
//! [`TrivialExpansion`], whose invariants and Petri nets are in the user's names.

pub(crate) mod imported;
pub(crate) mod initial;
pub(crate) mod instance;
mod parameters;
mod properties;
pub(crate) mod sizes;
pub(crate) mod title;
pub(crate) mod words;

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use paramcheck_base::limits::Budget;
use paramcheck_checker::concrete::relevant_scope;
use paramcheck_interface::{
    CheckResult, Extent, Failure, Fairness as Level, Inclusion, Property, Scope, Selection, Settings, Status,
};
use paramcheck_rewriting_certificate::generalization::Source;
use paramcheck_rewriting_protocol::codes::NO_INITIAL_STATE;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt};
use paramcheck_rewriting_protocol::lower::lower;
use paramcheck_rewriting_protocol::model::{Expr, Pinned, Protocol};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_rules::live;
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::fairness::{level, strongest};
use paramcheck_rewriting_search::subject::{Invalid, Subject};
use paramcheck_rewriting_strategy::EngineResults;
use paramcheck_rewriting_syntax::ast;
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_translation::expansion::TrivialExpansion;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::NO_INSTANCE;
use paramcheck_text::source::{SourceFile, Span};

use self::instance::{Selected, not_unfolded};

/// A model with its properties. Clones share the rules and the steps.
#[derive(Clone)]
pub(crate) struct RewritingModel {
    pub(crate) core: Core,
    /// The syntax tree, with which `crosscheck` validates the protocol.
    pub(crate) syntax: Arc<ast::Model>,
    /// The kind and the text of each property that was defined later.
    pub(crate) defined: Vec<(paramcheck_rewriting_protocol::property::Kind, String)>,
    pub(crate) protocol: Arc<Protocol>,
    /// The result of [`Protocol::can_fault`], which visits all steps. Every proof needs it.
    pub(crate) can_fault: bool,
    pub(crate) trivial: Option<Arc<TrivialExpansion>>,
    pub(crate) dialect: Dialect,
    /// The properties that Cubicle assumes, if the model is one of its files.
    pub(crate) assumed: Vec<paramcheck_rewriting_cubicle::Assumed>,
    /// The limits on further properties, if the model is a Cubicle file.
    pub(crate) abstraction: paramcheck_rewriting_cubicle::Abstraction,
    pub(crate) properties: Vec<Property>,
    /// The meaning of each property.
    pub(crate) goals: Vec<Goal>,
    /// The selected instances; `None` for all sizes.
    pub(crate) selected: Option<Selected>,
    /// Whether the selected instances have a bound that the user has not chosen.
    pub(crate) has_default_bound: bool,
    /// Whether the selected instances are all that the rules can create, and a proof is to be reported for all sizes.
    pub(crate) stands_for_all_sizes: bool,
    /// The names of the properties whose violation may need a quantified value beyond the bounds.
    pub(crate) with_free_witness: Vec<String>,
    /// See [`Subject::ideal_errors`].
    pub(crate) ideal_errors: BTreeMap<String, Expr>,
    /// The scope of the results. Describing a range of sizes is expensive.
    pub(crate) scope: OnceLock<Scope>,
    /// Whether every instance is known to have an initial state.
    pub(crate) every_instance_starts: OnceLock<bool>,
    pub(crate) results: Arc<EngineResults>,
    /// The model of which this one is a slice, for all sizes. Only warnings use it.
    pub(crate) whole: Option<Arc<RewritingModel>>,
}

/// The text, the settings and the rules of a model.
#[derive(Clone, Debug)]
pub(crate) struct Core {
    pub source: Arc<SourceFile>,
    /// The architecture of the protocol.
    pub system: Arc<System>,
    pub settings: Settings,
}

impl RewritingModel {
    /// Lowers a syntax tree. Returns no model if there are errors.
    pub(crate) fn load(
        source: Arc<SourceFile>,
        syntax: &ast::Model,
        constants: &Constants,
        settings: &Settings,
        dialect: Dialect,
    ) -> (Option<Self>, Vec<Diagnostic>) {
        let lowered = lower(syntax, constants);
        let model = lowered.protocol.map(|protocol| Self::new(source, syntax, protocol, settings, dialect));
        (model, lowered.diagnostics)
    }

    /// Creates the model for all sizes, with the properties that `syntax` declares.
    pub(crate) fn new(
        source: Arc<SourceFile>,
        syntax: &ast::Model,
        protocol: Protocol,
        settings: &Settings,
        dialect: Dialect,
    ) -> Self {
        let mut model = RewritingModel {
            core: Core { source, system: protocol.architecture.clone(), settings: settings.clone() },
            syntax: Arc::new(syntax.clone()),
            defined: Vec::new(),
            trivial: TrivialExpansion::new(&protocol).map(Arc::new),
            can_fault: protocol.can_fault(),
            protocol: Arc::new(protocol),
            dialect,
            assumed: Vec::new(),
            abstraction: paramcheck_rewriting_cubicle::Abstraction::default(),
            properties: Vec::new(),
            goals: Vec::new(),
            selected: None,
            has_default_bound: false,
            stands_for_all_sizes: false,
            with_free_witness: Vec::new(),
            ideal_errors: BTreeMap::new(),
            scope: OnceLock::new(),
            every_instance_starts: OnceLock::new(),
            results: Arc::default(),
            whole: None,
        };
        model.add_declared(syntax);
        model
    }

    /// Returns the model as the crate `strategy` sees it.
    pub(crate) fn subject(&self) -> Subject<'_> {
        Subject {
            ideal_errors: &self.ideal_errors,
            protocol: &self.protocol,
            trivial: self.trivial.as_deref(),
            properties: &self.properties,
            goals: &self.goals,
            fairness: self.core.settings.fairness,
        }
    }

    /// Returns the text of the model, unless it is written for another tool.
    pub(crate) fn text(&self) -> Option<Source<'_>> {
        let source =
            Source { syntax: &self.syntax, constants: self.protocol.constants(), defined: &self.defined };
        (!self.dialect.is_imported).then_some(source)
    }

    /// The system that explanations and pictures show: the trivial expansion, or else the architecture.
    pub(crate) fn shown_system(&self) -> &System {
        self.trivial.as_ref().map_or(&self.core.system, |expansion| &expansion.system)
    }

    /// The instance of the [shown system](Self::shown_system) for a tree of the architecture.
    pub(crate) fn shown_instance(
        &self,
        tree: &RewritingTree,
        budget: &Budget,
    ) -> Result<instance::SelectedInstance, Failure> {
        let system = self.shown_system();
        instance::SelectedInstance::unfold(system, Expansion::lift(system, tree), budget)
            .map_err(not_unfolded)
    }

    /// The trivial expansion, unless it omits a variable that some property reads. An export must have these.
    pub(crate) fn exported_expansion(&self) -> Option<&TrivialExpansion> {
        let mut conditions = self.goals.iter().flat_map(Goal::conditions);
        let reads_variable = conditions.any(|condition| condition.mentions(|id| !self.protocol.is_state(id)));
        if reads_variable { None } else { self.trivial.as_deref() }
    }

    /// The model with the rules of its trivial expansion, if each instance is one marked net of that.
    pub(crate) fn as_nets(&self) -> Option<Core> {
        let expansion = self.exported_expansion().filter(|expansion| expansion.has_one_start())?;
        Some(Core { system: expansion.system.clone(), ..self.core.clone() })
    }

    /// The selected instances, or else a typical one.
    pub(crate) fn selection(&self, budget: &Budget) -> Result<Selected, Failure> {
        self.selected.clone().map_or_else(|| self.resolve(&Selection::Typical, budget), Ok)
    }

    /// Calls `with` on the [representative](Self::representative) of the selected instances. If that is too large, its
    /// large parameters are [pinned](Pinned). So it serves to follow or draw runs, but not to prove anything.
    pub(crate) fn with_instance<T>(
        &self,
        budget: &Budget,
        with: impl FnOnce(&Instance<'_>) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        let representative = self.representative(budget)?;
        let instance = self.subject().represented(&representative.net, None, budget);
        if !matches!(instance, Err(NotBuilt::TooLarge(_))) {
            return with(&instance.map_err(not_built)?);
        }

        let pinned = self.protocol.with_pinned(Pinned::Large);
        let subject = Subject { protocol: &pinned, ..self.subject() };
        with(&subject.represented(&representative.net, None, budget).map_err(not_built)?)
    }

    /// The state that the user has selected with `--marking`.
    pub(crate) fn selected_marking(&self) -> Option<&Marking> {
        let Some(Selected::One(instance)) = &self.selected else { return None };
        instance.marking.as_ref()
    }

    /// Returns a result about the model's scope, under the granted fairness.
    pub(crate) fn result(&self, property: &Property, goal: &Goal, status: Status) -> CheckResult {
        let mut scope = relevant_scope(self.scope(), property);
        if let Goal::Temporal(temporal) = goal {
            self.state_fairness(temporal, &mut scope);
        }
        CheckResult::new(property.clone(), scope, status)
    }

    /// Records the granted fairness in the scope of a result.
    pub(crate) fn state_fairness(&self, temporal: &Temporal, scope: &mut Scope) {
        let granted = self.subject().assumption();
        scope.settings.fairness = self.level_of(temporal, &granted);
        scope.has_mixed_fairness = granted != granted.throughout(strongest(&granted));
    }

    /// The fairness level that a result under `assumption` states: the strongest that any action has. An LTL formula
    /// often has no use for fairness, so its result mentions none unless the model or the user does.
    pub(crate) fn level_of(&self, temporal: &Temporal, assumption: &live::Fairness) -> Option<Level> {
        let is_mentioned =
            self.core.settings.fairness.is_some() || self.protocol.fairness != live::Fairness::default();
        let is_stated = !temporal.is_possibility() && (is_mentioned || !matches!(temporal, Temporal::Ltl(_)));
        is_stated.then(|| level(strongest(assumption)))
    }

    /// Words a mistake that an instance has revealed.
    pub(crate) fn failure(&self, invalid: Invalid) -> Failure {
        match invalid {
            Invalid::InitialFault(fault) => {
                let (span, problem) =
                    fault.map_or((self.initial_span(), String::new()), |fault| (fault.span, fault.problem));
                let error = Diagnostic::new(
                    &NO_INITIAL_STATE,
                    "an `init` condition causes a runtime error",
                    span,
                    problem,
                );
                error.help("test the reference or the index first, as in `p != none & p.x`").into()
            }
            Invalid::NoComponent(tree, missing) => {
                Diagnostic { labels: Vec::new(), ..words::no_component(&self.core.system, &tree, missing) }
                    .into()
            }
        }
    }

    /// The position of the `init` conditions, or else of the assumptions or the first variable.
    pub(crate) fn initial_span(&self) -> Span {
        let (assumptions, conditions) = self.protocol.initial.split_at(self.protocol.parameters.conditions);
        let variables = self.protocol.variables.iter().map(|variable| variable.span);
        conditions
            .iter()
            .chain(assumptions)
            .map(|condition| condition.span)
            .chain(variables)
            .next()
            .unwrap_or_default()
    }

    /// The error that no instance with `components` has an initial state.
    pub(crate) fn no_initial_state(&self, components: &str) -> Failure {
        let error = Diagnostic::new(
            &NO_INITIAL_STATE,
            format!("no instance with {components} has an initial state"),
            self.initial_span(),
            "",
        );
        let more = if self.protocol.has_value_sorts() {
            "components or values, use --size or --bound"
        } else {
            "components, use --size"
        };
        error.help(format!("`init` only selects among the initial values; give the variables that it constrains the value `any`. If it needs more {more}")).into()
    }

    pub(crate) fn scope(&self) -> Scope {
        let describe = || match &self.selected {
            Some(selected) => selected.scope(&self.core.system, &self.core.settings),
            None => Scope {
                bounds: self::sizes::bounds(&self.core.system, None),
                ..Scope::new(Extent::AllSizes, &self.core.settings)
            },
        };
        let limits = if self.selected.is_some() { &self.protocol.parameters.limits[..] } else { &[] };
        Scope { symbolic: self.all_parameters(limits), ..self.scope.get_or_init(describe).clone() }
    }
}

pub(crate) fn not_built(reason: NotBuilt) -> Failure {
    match reason {
        NotBuilt::Stopped(stop) => stop.into(),
        NotBuilt::TooLarge(_) | NotBuilt::TooManyCases(_) => {
            Failure::input(&NO_INSTANCE, reason.to_string(), "select a smaller instance")
        }
    }
}

/// The differences between the languages whose texts become the syntax tree of a rewriting system.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Dialect {
    /// The name of the language in traces.
    pub(crate) language: &'static str,
    /// The policy for checking the built-in property `deadlock` of a protocol.
    pub(crate) deadlock: Inclusion,
    /// The same for `fault`.
    pub(crate) fault: Inclusion,
    /// Whether the text was written for another tool, so that unused actions are no sign of a mistake.
    pub(crate) is_imported: bool,
}
