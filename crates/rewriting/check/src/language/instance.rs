//! Instances of a rewriting system: the model of one instance, or of all instances of some sizes.

mod check;
mod crosscheck;
mod emit;
mod explore;
mod foreign;
mod grow;
mod list;
mod marking;
mod record;
mod rules;
mod select;
mod semantics;

use std::borrow::Cow;
use std::sync::OnceLock;

pub(super) use crosscheck::{CROSSCHECK_STATES, crosscheck, describe};
pub(super) use emit::{FORMATS, emit, not_safety};
pub(super) use explore::{
    REDUCTIONS, reduction, search_limits, symmetry_detail, unexplored, unreduced_limits, withdraw,
};
pub(super) use grow::grow;
pub(super) use list::list;
pub(super) use marking::Target;
use paramcheck_dispatch::verifiers::engine_names;
use paramcheck_driver::Walk;
use paramcheck_interface::{
    About, Checker, Defined, Failure, Kind, Model, Options, Property, Scope, Selection, StateSpace, Summary,
    WithSimulator,
};
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_model::property::Property as LtlProperty;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::NO_COMPONENT;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;
pub(super) use record::{Recorder, extent, starvation};
pub(super) use select::{Instance, MAX_SIZE, Selected, not_unfolded, sizes};
use semantics::Reference;

use super::loaded::{Core, Goal};
use super::pictures::{
    Scene, {self},
};
use super::sizes::of_net;

/// The model of one instance, or of all instances in a range of sizes.
struct InstanceModel {
    core: Core,
    selected: Selected,
    /// The scope of its results. Describing a range of sizes is expensive.
    scope: OnceLock<Scope>,
}

/// Implements [`paramcheck_interface::Family::select`].
pub(super) fn select(
    core: &Core,
    selection: &Selection,
    marking: Option<&str>,
    budget: &Budget,
) -> Result<Box<dyn Model>, Failure> {
    let mut core = core.clone();
    let mut selected = Selected::new(&core.system, selection, budget)?;
    if let Some(text) = marking {
        let mut instance = selected.one(&core.system, budget)?.into_owned();
        let mut name = "marking".to_owned();
        while core.find(&name).is_some() {
            name.push('_');
        }
        let target = Target::parse(&core.system, &instance.net, &name, text)?;
        instance.marking = Some(target.marking.clone());
        core.add(Goal::Marking(target));
        selected = Selected::One(Box::new(instance));
    }
    let mut model = InstanceModel { core, selected, scope: OnceLock::new() };
    model.merge_groups();
    Ok(Box::new(model))
}

impl InstanceModel {
    /// Puts all properties into one group, because one pass over the instances decides them all.
    fn merge_groups(&mut self) {
        self.core.properties.iter_mut().for_each(|property| property.group = 0);
    }

    fn one(&self, budget: &Budget) -> Result<Cow<'_, Instance>, Failure> {
        self.selected.one(&self.core.system, budget)
    }

    fn scope(&self) -> Scope {
        self.scope.get_or_init(|| self.selected.scope(&self.core)).clone()
    }

    /// Defines `name = Phil#1=eat, …`, an error condition that holds in exactly one state.
    fn define_marking(&mut self, text: &str) -> Option<Defined> {
        let Selected::One(instance) = &self.selected else { return None };
        let (name, states) = text.split_once('=')?;
        let name = name.trim();
        if name.is_empty() || name.contains(char::is_whitespace) || states.trim().is_empty() {
            return None;
        }
        let target = Target::parse(&self.core.system, &instance.net, name, states).ok()?;
        let id = match self.core.find(name) {
            Some(id) => matches!(self.core.get(id), Ok((_, Goal::Marking(known))) if *known == target)
                .then_some(id)?,
            None => self.core.add(Goal::Marking(target)),
        };
        Some(Defined { property: Some(id), diagnostics: Vec::new() })
    }

    /// Defines a property like the model for all sizes, but rejects it if it names a component that the
    /// instance lacks.
    fn define_property(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined {
        let mut core = self.core.clone();
        let defined = core.define(text, kind);
        if let Some(Ok((_, Goal::Ltl(ltl)))) = defined.property.map(|id| core.get(id))
            && let Selected::One(instance) = &self.selected
            && let Some(missing) = missing_component(&core.system, &instance.net, ltl)
        {
            return Defined { property: None, diagnostics: vec![missing] };
        }
        self.core = core;
        defined
    }
}

impl Model for InstanceModel {
    fn summary(&self) -> Summary {
        Summary { title: self.selected.title(&self.core.system), scope: self.scope(), details: Vec::new() }
    }

    fn properties(&self) -> &[Property] {
        &self.core.properties
    }

    fn define(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined {
        let defined = self.define_marking(&text.text).unwrap_or_else(|| self.define_property(text, kind));
        self.merge_groups();
        defined
    }

    fn agents(&self) -> usize {
        *self.selected.sizes().end()
    }

    fn engines(&self) -> Vec<&'static str> {
        engine_names()
    }

    fn checker<'a>(&'a self, engine: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure> {
        reject_invariants(options)?;
        check::checker(self, engine, options)
    }

    fn explore(
        &self,
        options: &Options<'_>,
        budget: &Budget,
        each: &mut dyn FnMut(StateSpace),
    ) -> Result<(), Failure> {
        explore::explore(self, options, budget, each)
    }

    fn simulate(&self, budget: &Budget, with: WithSimulator<'_>) -> Result<(), Failure> {
        let instance = self.one(budget)?;
        with(&mut Walk::new(Reference::new(&self.core, &instance), budget)?);
        Ok(())
    }

    fn emit(&self, format: &str, about: &About<'_>, budget: &Budget) -> Result<Vec<u8>, Failure> {
        emit::emit(&self.core, &*self.one(budget)?, format, about, budget)
    }

    fn draw(&self, picture: &str, about: &About<'_>, budget: &Budget) -> Result<String, Failure> {
        let system = &self.core.system;
        let instance = self.one(budget)?;
        let Instance { net, marking, .. } = &*instance;
        let marking = &marking.clone().unwrap_or_else(|| net.initial());
        let error = match about.properties.first().map(|&id| self.core.get(id)).transpose()? {
            Some((_, Goal::Error(error))) => Some(error),
            _ => None,
        };
        pictures::draw(picture, system, Some(Scene::new(system, net, marking)), error, about, budget)
    }
}

/// Fails if `--invariants` is given, although instances are selected.
pub(super) fn reject_invariants(options: &Options<'_>) -> Result<(), Failure> {
    let message = "--invariants applies to proofs for all sizes, but instances are selected";
    options
        .invariants
        .map_or(Ok(()), |_| Err(Failure::invalid(message, "omit either --invariants or the selection")))
}

/// The diagnostic for the first component that an LTL property names but the instance lacks. Its label points
/// into the property's declaration.
fn missing_component(system: &System, net: &Net, property: &LtlProperty) -> Option<Diagnostic> {
    let component = property.components().into_iter().find(|named| {
        let of_type =
            net.components().iter().filter(|component| component.component_type == named.component_type);
        !(1..=of_type.count() as u64).contains(&named.number)
    })?;
    let name = &system.types[component.component_type].name;
    let message =
        format!("the instance with {} has no component `{name}#{}`", of_net(system, net), component.number);
    let diagnostic = Diagnostic::new(&NO_COMPONENT, message, component.span, "unknown component");
    Some(
        diagnostic
            .help("the components of each type are numbered from 1; select a larger instance with --size"),
    )
}
