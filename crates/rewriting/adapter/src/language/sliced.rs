//! A model with a [`Slice`]. Each function only chooses between the two.
//!
//! A property of the slice is decided, explained, drawn and exported there, so the omitted declarations cannot affect it.
//! Runs belong to the whole model, unless its statistics get too large: `traces` extends the counterexamples of the slice.

mod traces;

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{
    About, Bug, Certified, CheckResult, Checker, Crosscheck, Decided, Defined, Explanation, Failure, Family,
    Instances, Kind, Model, Options, Property, PropertyId, Reason, Repair, Selection, StateSpace, Summary,
    Unknown, Validation, Verdict, WithSimulator,
};
use paramcheck_rewriting_certificate::claimed_property;
use paramcheck_rewriting_protocol::lower::slice::{Omitted, Slice};
use paramcheck_text::source::SourceFile;

use crate::exports;
use crate::model::RewritingModel;

/// The [group](Property::group) of the properties that the slice lacks.
const OMITTED_GROUP: usize = 1;

/// The end of the term that names an instance of the slice alone.
const WITHOUT_STATISTICS: &str = " without statistics";

/// A model and its slice. The ids of properties are those of the whole model.
pub(crate) struct Sliced {
    whole: RewritingModel,
    slice: RewritingModel,
    omitted: Arc<Omitted>,
    /// The id of each property in the slice, if it is there.
    ids: Vec<Option<PropertyId>>,
    /// The reason why the whole model lacks the selected instances, if only the slice has them. It is then unrestricted.
    not_selected: Option<Failure>,
}

impl Sliced {
    pub(crate) fn new(whole: RewritingModel, Slice { syntax, protocol, omitted }: Slice) -> Self {
        let core = &whole.core;
        let mut slice =
            RewritingModel::new(core.source.clone(), &syntax, protocol, &core.settings, whole.dialect);
        slice.whole = Some(Arc::new(whole.clone()));

        let mut sliced =
            Sliced { whole, slice, omitted: Arc::new(omitted), ids: Vec::new(), not_selected: None };
        sliced.match_properties();
        sliced
    }

    /// Looks up the new properties of the whole model in the slice.
    fn match_properties(&mut self) {
        for property in &mut self.whole.properties[self.ids.len()..] {
            let id = self.slice.find(&property.name);
            match id {
                Some(id) => property.inclusion = self.slice.properties[id.index()].inclusion,
                None => property.group = OMITTED_GROUP,
            }
            self.ids.push(id);
        }
    }

    /// Returns the ids of `properties` in the slice, if it has them all.
    fn in_slice(&self, properties: &[PropertyId]) -> Option<Vec<PropertyId>> {
        properties.iter().map(|id| *self.ids.get(id.index())?).collect()
    }

    /// Whether the slice has all properties.
    fn is_complete(&self) -> bool {
        self.ids.iter().all(Option::is_some)
    }

    /// Whether the slice has the steps of the whole model as they are written, so that only its states lack variables.
    fn has_same_steps(&self) -> bool {
        self.whole.protocol.has_only_plain_transitions()
    }

    /// Returns the whole model, with the selected instances.
    fn selected_whole(&self) -> Result<&RewritingModel, Failure> {
        self.not_selected.clone().map_or(Ok(&self.whole), Err)
    }

    /// Returns the model that a certificate is about.
    fn subject_of(&self, certificate: &SourceFile) -> &RewritingModel {
        claimed_property(&certificate.text).map_or(&self.whole, |name| self.owner(&name))
    }

    /// Returns the model that decides the property with this name.
    fn owner(&self, name: &str) -> &RewritingModel {
        if self.slice.find(name).is_some() { &self.slice } else { &self.whole }
    }
}

impl Model for Sliced {
    fn summary(&self) -> Summary {
        match self.selected_whole() {
            Ok(whole) if !self.is_complete() => whole.summary(),
            _ => self.slice.summary(),
        }
    }

    fn properties(&self) -> &[Property] {
        &self.whole.properties
    }

    fn define(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined {
        let defined = self.whole.define(text, kind);
        if let Some(added) = self.whole.properties.get(self.ids.len())
            && !self.omitted.occur_in(&added.formula)
        {
            self.slice.define(text, Some(added.kind));
        }
        self.match_properties();
        defined
    }

    fn takes_no_step(&self, budget: &Budget) -> bool {
        self.selected_whole().unwrap_or(&self.slice).takes_no_step(budget)
    }

    fn agents(&self) -> usize {
        self.slice.agents()
    }

    fn engines(&self) -> Vec<&'static str> {
        self.selected_whole().unwrap_or(&self.slice).engines()
    }

    fn checker<'a>(&'a self, engine: &str, options: &Options<'a>) -> Result<Box<dyn Checker + 'a>, Failure> {
        let whole = match self.selected_whole() {
            Ok(whole) => Ok(whole.checker(engine, options)?),
            Err(failure) => Err(failure),
        };
        let slice = self.slice.checker(engine, options)?;
        Ok(Box::new(Checkers { model: self, whole, slice }))
    }

    fn explore(
        &self,
        options: &Options<'_>,
        budget: &Budget,
        each: &mut dyn FnMut(StateSpace),
    ) -> Result<(), Failure> {
        self.selected_whole()?.explore(options, budget, each)
    }

    fn simulate(&self, budget: &Budget, with: WithSimulator<'_>) -> Result<(), Failure> {
        self.selected_whole()?.simulate(budget, with)
    }

    fn emit(&self, format: &str, about: &About<'_>, budget: &Budget) -> Result<Vec<u8>, Failure> {
        let serves_all = about.properties.is_empty() && exports::is_of_instance(format);
        match self.in_slice(about.properties) {
            Some(ids) if !serves_all || self.is_complete() => {
                self.slice.emit(format, &About { properties: &ids, ..*about }, budget)
            }
            _ => self.selected_whole()?.emit(format, about, budget),
        }
    }

    fn draw(&self, picture: &str, about: &About<'_>, budget: &Budget) -> Result<String, Failure> {
        let shows_run = about.trace.is_some() || about.is_animated;
        let has_result = about.result.is_none_or(|result| self.slice.find(&result.property.name).is_some());
        match self.in_slice(about.properties) {
            Some(ids) if has_result && !shows_run => {
                self.slice.draw(picture, &About { properties: &ids, ..*about }, budget)
            }
            _ => self.selected_whole()?.draw(picture, about, budget),
        }
    }

    fn independent_counts(&self, budget: &Budget) -> Vec<(String, usize)> {
        self.selected_whole().unwrap_or(&self.slice).independent_counts(budget)
    }

    fn family(&self) -> Option<&dyn Family> {
        self.slice.selected.is_none().then_some(self)
    }

    fn enclosing_family(&self) -> Option<&dyn Family> {
        Some(self)
    }
}

impl Family for Sliced {
    fn select(
        &self,
        selection: &Selection,
        marking: Option<&str>,
        budget: &Budget,
    ) -> Result<Box<dyn Model>, Failure> {
        if let Selection::Tree(term) = selection
            && let Some(term) = term.strip_suffix(WITHOUT_STATISTICS)
        {
            return Ok(Box::new(self.slice.restricted(
                &Selection::Tree(term.to_owned()),
                marking,
                budget,
            )?));
        }

        let whole = self.whole.restricted(selection, marking, budget);
        let slice = self.slice.restricted(selection, marking, budget);

        // Bounds may apply only to the whole model. A marking, or a tree that a hint has named, may apply only to the slice.
        let Ok(slice) = slice else { return Ok(Box::new(whole?)) };
        let (whole, not_selected) = match whole {
            Ok(whole) => (whole, None),
            Err(_) if self.is_complete() && self.has_same_steps() => return Ok(Box::new(slice)),
            Err(failure) => (self.whole.clone(), Some(failure)),
        };
        Ok(Box::new(Sliced {
            whole,
            slice,
            omitted: self.omitted.clone(),
            ids: self.ids.clone(),
            not_selected,
        }))
    }

    fn sizes(&self, max_size: usize, budget: &Budget) -> Result<Vec<usize>, Failure> {
        self.slice.sizes(max_size, budget)
    }

    fn instances(&self, selection: &Selection, limit: usize, budget: &Budget) -> Result<Instances, Failure> {
        self.whole.instances(selection, limit, budget)
    }

    fn certificate(&self, result: &CheckResult) -> Option<String> {
        self.owner(&result.property.name).certificate(result)
    }

    fn certify(&self, certificate: &SourceFile, budget: &Budget) -> Result<Certified, Failure> {
        self.subject_of(certificate).certify(certificate, budget)
    }

    fn repair(&self, certificate: &SourceFile, budget: &Budget) -> Result<Repair, Failure> {
        self.subject_of(certificate).repair(certificate, budget)
    }

    fn advise(&self, result: &mut CheckResult, options: &Options<'_>) {
        self.owner(&result.property.name).advise(result, options);
    }

    fn explain(
        &self,
        result: &CheckResult,
        shown: &Selection,
        with_pictures: bool,
        budget: &Budget,
    ) -> Result<Explanation, Failure> {
        self.owner(&result.property.name).explain(result, shown, with_pictures, budget)
    }

    fn crosscheck(
        &self,
        results: &[CheckResult],
        max_size: usize,
        engines: &[&str],
        options: &Options<'_>,
        budget: &Budget,
    ) -> Crosscheck {
        let table = self.crosscheck_apart(results, max_size, engines, options, budget);
        if self.has_same_steps()
            || results.iter().all(|result| self.slice.find(&result.property.name).is_none())
        {
            return table;
        }

        // Exploring the whole model tests that the omitted assignments have no effect.
        let is_of_whole = |result: &&CheckResult| {
            let term = result.trace().and_then(|trace| trace.instance.as_ref());
            !term.is_some_and(|term| term.ends_with(WITHOUT_STATISTICS))
        };
        let results = &results.iter().filter(is_of_whole).cloned().collect_vec();
        let whole = self.whole.crosscheck(results, table.sizes.len(), &[], options, budget);
        if whole.comparisons.iter().any(|row| row.agrees == Some(false)) {
            return whole;
        }

        // Its bounds usually leave some rows open, so only a limit that ends its table counts.
        let limit = if whole.sizes.len() < table.sizes.len() { whole.incomplete } else { None };
        Crosscheck {
            lowering: worse(table.lowering, whole.lowering),
            incomplete: table.incomplete.or(limit),
            ..table
        }
    }
}

impl Sliced {
    /// Cross-checks each result in the model that has decided it.
    fn crosscheck_apart(
        &self,
        results: &[CheckResult],
        max_size: usize,
        engines: &[&str],
        options: &Options<'_>,
        budget: &Budget,
    ) -> Crosscheck {
        let (kept, omitted): (Vec<_>, Vec<_>) =
            results.iter().cloned().partition(|result| self.slice.find(&result.property.name).is_some());
        if omitted.is_empty() {
            return self.slice.crosscheck(&kept, max_size, engines, options, budget);
        }
        let whole = self.whole.crosscheck(&omitted, max_size, engines, options, budget);
        if kept.is_empty() {
            return whole;
        }

        // The table ends with the sizes that both have explored.
        let slice = self.slice.crosscheck(&kept, whole.sizes.len(), engines, options, budget);
        let explored = slice.sizes.len();
        let mut comparisons = [whole.comparisons, slice.comparisons].concat();
        comparisons
            .sort_by_cached_key(|row| results.iter().position(|result| result.property.name == row.property));
        for row in &mut comparisons {
            row.by_size.truncate(explored);
            row.emulations.iter_mut().for_each(|emulated| emulated.by_size.truncate(explored));
        }

        Crosscheck {
            sizes: whole.sizes[..explored].to_vec(),
            comparisons,
            never_fired: whole.never_fired,
            lowering: worse(whole.lowering, slice.lowering),
            validation: worse(whole.validation, slice.validation),
            incomplete: whole.incomplete.or(slice.incomplete),
        }
    }
}

/// Returns a mismatch if there is one, and otherwise the first validation.
fn worse(first: Option<Validation>, second: Option<Validation>) -> Option<Validation> {
    first.into_iter().chain(second).find_or_first(|validation| validation.agrees == Some(false))
}

/// The checkers of a model and of its slice.
struct Checkers<'a> {
    model: &'a Sliced,
    whole: Result<Box<dyn Checker + 'a>, Failure>,
    slice: Box<dyn Checker + 'a>,
}

impl Checker for Checkers<'_> {
    fn decide(&mut self, properties: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        self.decide_and_report(properties, budget, &mut |_, _| {})
    }

    fn decide_and_report(
        &mut self,
        properties: &[PropertyId],
        budget: &Budget,
        report: &mut dyn FnMut(PropertyId, CheckResult),
    ) -> Result<Vec<Decided>, Failure> {
        let model = self.model;
        let Some(ids) = model.in_slice(properties) else {
            assert!(properties.iter().all(|id| model.ids[id.index()].is_none()), "they form one group");
            return self
                .whole
                .as_mut()
                .map_err(|failure| failure.clone())?
                .decide_and_report(properties, budget, report);
        };

        let results = self.slice.decide_and_report(&ids, budget, &mut |_, result| {
            // A failure recurs when the same result is extended below.
            if let Some(id) = model.whole.find(&result.property.name)
                && let Ok(result) = traces::extend(model, id, &result)
            {
                report(id, result);
            }
        })?;

        let mut decided = Vec::new();
        for (id, result) in properties.iter().zip_eq(results) {
            decided.push(match result.map_err(Failure::Bug).and_then(|it| self.completed(*id, it, budget)) {
                Err(Failure::Bug(bug)) => Err(bug),
                completed => Ok(completed?),
            });
        }
        Ok(decided)
    }
}

impl Checkers<'_> {
    /// Turns a result of the slice into one of the whole model. That is searched if it lacks the same counterexample, as
    /// when a cycle is fair only because two steps differ in nothing but a statistic.
    fn completed(
        &mut self,
        id: PropertyId,
        result: CheckResult,
        budget: &Budget,
    ) -> Result<CheckResult, Failure> {
        let failure = match traces::extend(self.model, id, &result) {
            decided @ (Ok(_) | Err(Failure::Bug(_))) => return decided,
            Err(failure) => failure,
        };

        let mut scope = result.scope;
        if let Ok(whole) = &mut self.whole {
            let searched = whole.decide(&[id], budget)?.remove(0)?;
            match searched.verdict() {
                Verdict::Violated => return Ok(searched),
                // A proof within bounds says nothing about the runs in which a statistic exceeds them.
                Verdict::Proved if searched.scope.bounds.iter().all(|bound| bound.max.is_none()) => {
                    return Err(Bug::new(format!("only the slice has this counterexample: {failure}")).into());
                }
                Verdict::Proved | Verdict::Unknown => scope = searched.scope,
            }
        }
        let text = format!("a counterexample cannot be replayed with all variables: {failure}");
        Ok(CheckResult::new(result.property, scope, Unknown::new(Reason::Unsupported, text).into()))
    }
}
