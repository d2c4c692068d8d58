//! A rewriting system as a model for all sizes. Operations on particular instances are forwarded to
//! [`instance`].

use itertools::Itertools;
use paramcheck_interface::{
    About, Certified, CheckResult, Checker, Crosscheck, Defined, Detail, Explanation, Extent, Failure,
    Family, Grown, Growth, Instances, Kind, Model, Needs, Options, Property, Scope, Selection, StateSpace,
    Summary, WithSimulator,
};
use paramcheck_rewriting_model::rule::{PredicateId, Rule};
use paramcheck_rewriting_model::statistics::Statistics;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use super::checker::{AllSizesChecker, DIRECT, MONA, Results};
use super::pictures::{
    PICTURES, {self},
};
use super::{Core, advice, certificate, expanded, explain, formula, instance, words};

/// The maximum number of rules for which the title lists the unbounded component types. Finding them takes
/// quadratic time.
const MAX_TITLE_RULES: usize = 200;

/// A rewriting system with all its instances.
pub(super) struct AllSizes {
    core: Core,
    results: Results,
}

impl AllSizes {
    pub(super) fn new(core: Core) -> Self {
        AllSizes { core, results: Results::default() }
    }

    /// The default instance, for operations that need an instance when the user has selected none.
    fn typical(&self, budget: &Budget) -> Result<Box<dyn Model>, Failure> {
        self.select(&Selection::Typical, None, budget)
    }
}

impl Model for AllSizes {
    fn summary(&self) -> Summary {
        let system = &self.core.system;
        let title = title(system);
        let details = vec![Detail::verbose("system", Statistics::of(system).to_string())];
        Summary { title, scope: Scope::new(Extent::AllSizes, &self.core.settings), details }
    }

    fn properties(&self) -> &[Property] {
        &self.core.properties
    }

    fn define(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined {
        self.core.define(text, kind)
    }

    fn engines(&self) -> Vec<&'static str> {
        vec![DIRECT, MONA]
    }

    fn checker<'a>(&'a self, engine: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure> {
        Ok(Box::new(AllSizesChecker::new(&self.core, &self.results, engine, options)?))
    }

    fn explore(
        &self,
        options: &Options<'_>,
        budget: &Budget,
        each: &mut dyn FnMut(StateSpace),
    ) -> Result<(), Failure> {
        self.typical(budget)?.explore(options, budget, each)
    }

    fn simulate(&self, budget: &Budget, with: WithSimulator<'_>) -> Result<(), Failure> {
        self.typical(budget)?.simulate(budget, with)
    }

    fn emit(&self, format: &str, about: &About<'_>, budget: &Budget) -> Result<Vec<u8>, Failure> {
        if formula::FORMATS.iter().any(|output| output.name == format) {
            return formula::emit(&self.core, format, about).map(Vec::from);
        } else if format == super::protocol::SMT.name {
            return formula::obligations(&self.core, about, budget).map(Vec::from);
        } else if format == expanded::RWS.name {
            return expanded::emit(&self.core, budget).map(Vec::from);
        }
        self.typical(budget)?.emit(format, about, budget)
    }

    fn draw(&self, picture: &str, about: &About<'_>, budget: &Budget) -> Result<String, Failure> {
        if PICTURES.iter().any(|output| output.name == picture && output.needs == Needs::Instance) {
            return self.typical(budget)?.draw(picture, about, budget);
        }
        pictures::draw(picture, &self.core.system, None, None, about, budget)
    }

    fn family(&self) -> Option<&dyn Family> {
        Some(self)
    }
}

impl Family for AllSizes {
    fn select(
        &self,
        selection: &Selection,
        marking: Option<&str>,
        budget: &Budget,
    ) -> Result<Box<dyn Model>, Failure> {
        instance::select(&self.core, selection, marking, budget)
    }

    fn instances(&self, selection: &Selection, limit: usize, budget: &Budget) -> Result<Instances, Failure> {
        instance::list(&self.core, None, selection, limit, budget)
    }

    fn sizes(&self, max_size: usize, budget: &Budget) -> Result<Vec<usize>, Failure> {
        instance::sizes(&self.core.system, max_size, budget)
    }

    fn grow(&self, partial: &Growth, budget: &Budget) -> Result<Grown, Failure> {
        instance::grow(&self.core.system, &self.core.source.text, partial, budget)
    }

    fn certificate(&self, result: &CheckResult) -> Option<String> {
        certificate::write(result)
    }

    fn certify(&self, certificate: &SourceFile, budget: &Budget) -> Result<Certified, Failure> {
        certificate::certify(&self.core, certificate, budget)
    }

    fn advise(&self, result: &mut CheckResult, options: &Options<'_>, budget: &Budget) {
        advice::advise(&self.core, result, options, budget);
    }

    fn explain(
        &self,
        result: &CheckResult,
        shown: &Selection,
        with_pictures: bool,
        budget: &Budget,
    ) -> Result<Explanation, Failure> {
        explain::explain(&self.core.system, result, shown, with_pictures, budget)
    }

    fn crosscheck(
        &self,
        results: &[CheckResult],
        max_size: usize,
        options: &Options<'_>,
        budget: &Budget,
    ) -> Crosscheck {
        instance::crosscheck(&self.core, results, max_size, options, budget)
    }
}

/// The name of a system, with the component types that can occur any number of times.
pub(super) fn title(system: &System) -> String {
    match unbounded_types(system).as_slice() {
        [] => system.name().to_owned(),
        types => format!("{}, any number of {}", system.name(), words::listed(types)),
    }
}

/// The names of the component types that can occur any number of times. These are the types that a recursive
/// rule creates, either directly or through a call next to the recursive call.
fn unbounded_types(system: &System) -> Vec<&str> {
    if system.rules.len() > MAX_TITLE_RULES {
        return Vec::new();
    }
    let below = system.predicates.indices().map(|predicate| rules_below(system, predicate)).collect_vec();
    let mut is_unbounded = vec![false; system.types.len()];
    for rule in &below[system.root.index()] {
        let calls = rule.predicate_atoms().map(|call| &below[call.predicate.index()]).collect_vec();
        let is_recursive = |rules: &&Vec<&Rule>| rules.iter().any(|other| other.head == rule.head);
        let recursive = calls.iter().positions(is_recursive).collect_vec();
        if recursive.is_empty() {
            continue;
        }
        let siblings = calls.iter().enumerate().filter(|(position, _)| recursive != [*position]);
        let repeated = siblings.flat_map(|(_, rules)| rules.iter()).chain([rule]);
        for atom in repeated.flat_map(|rule| rule.instance_atoms()) {
            is_unbounded[atom.component.index()] = true;
        }
    }
    let types = system.types.iter().zip(is_unbounded);
    types.filter(|(_, is_unbounded)| *is_unbounded).map(|(definition, _)| definition.name.as_str()).collect()
}

/// The rules that may occur in a tree whose root rewrites `start`.
fn rules_below(system: &System, start: PredicateId) -> Vec<&Rule> {
    let mut is_seen = vec![false; system.predicates.len()];
    let mut rules = Vec::new();
    let mut pending = vec![start];
    while let Some(predicate) = pending.pop() {
        if std::mem::replace(&mut is_seen[predicate.index()], true) {
            continue;
        }
        for rule in system.predicates[predicate].rules.iter().map(|&id| &system.rules[id]) {
            pending.extend(rule.predicate_atoms().map(|call| call.predicate));
            rules.push(rule);
        }
    }
    rules
}
