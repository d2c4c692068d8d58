//! Conversion of an engine's firing sequences and lassos to traces, and the remarks that describe them.

use paramcheck_interface::{Bug, End, Extent, Property, Run, Settings, Trace};
use paramcheck_rewriting_engine::nets::system::fair::{
    CycleAnalysis, Idle, Lasso, Rejection, {self},
};
use paramcheck_rewriting_engine::nets::system::trace::Trace as FiringSequence;
use paramcheck_rewriting_instance::marking::Marking;
use paramcheck_rewriting_instance::net::{ComponentId, Net};
use paramcheck_rewriting_instance::term::print_term;
use paramcheck_rewriting_model::error::ErrorFormula;
use paramcheck_rewriting_model::live::{Liveness, NamedLiveness, Strength};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::limits::Budget;

use super::semantics::Reference;
use crate::language::pictures::witnesses;
use crate::language::sizes;
use crate::verdict::live::{MAX_IDLE, UNITE, divide, granted, strongest};

/// A converter from the counterexamples of one instance to traces. The counterexamples must already be
/// rechecked.
#[derive(Clone, Copy)]
pub(in crate::language) struct Recorder<'a> {
    pub system: &'a System,
    pub settings: &'a Settings,
    pub tree: &'a RewritingTree,
    pub net: &'a Net,
}

impl Recorder<'_> {
    /// The trace of a firing sequence that ends in an error state.
    pub(in crate::language) fn error(
        self,
        property: &Property,
        formula: &ErrorFormula,
        sequence: &FiringSequence,
    ) -> Result<Trace, Bug> {
        let involved =
            sequence.markings.last().and_then(|last| witnesses(self.system, self.net, formula, last));
        let witnesses = self.names(involved.into_iter().flatten());
        Ok(Trace { witnesses, ..self.run(property, sequence, None)? })
    }

    /// The trace of a counterexample to a liveness property.
    pub(in crate::language) fn lasso(self, property: &Property, lasso: &Lasso) -> Result<Trace, Bug> {
        let witnesses = self.names(lasso.component);
        Ok(Trace { witnesses, ..self.run(property, &lasso.trace, lasso.loop_from)? })
    }

    /// The trace of a run. With `loop_from`, the steps from that index on repeat forever.
    pub(super) fn run(
        self,
        property: &Property,
        sequence: &FiringSequence,
        loop_from: Option<usize>,
    ) -> Result<Trace, Bug> {
        let end = match (loop_from, sequence.markings.last().filter(|last| self.net.is_dead(last))) {
            (Some(from), _) => End::Loop { from },
            (None, Some(dead)) if self.is_final(dead) => End::Terminated,
            (None, Some(_)) => End::Deadlock,
            (None, None) => End::Open,
        };
        let run = Run { initial: self.net.initial(), steps: sequence.steps.clone(), end };
        // Recording takes linear time, so it runs without limits: a counterexample must not be lost once it
        // is found.
        paramcheck_driver::record(
            &mut Reference::for_recording(self),
            &run,
            Some(property),
            &Budget::unlimited(),
        )
        .map_err(|halt| Bug::new(format!("the counterexample to `{}` is not a run: {halt}", property.name)))
    }

    /// The remark that `lasso` is a counterexample only because of an `unfair` declaration: without those
    /// declarations, the run could not end where it does, or its cycle would not be fair.
    pub(in crate::language) fn unfair_cause(self, live: &NamedLiveness, lasso: &Lasso) -> Option<String> {
        let mut declared = self.system.fairness.clone();
        declared.named.retain(|_, own| own.strength != Strength::Unfair);
        declared.otherwise.strength = declared.otherwise.strength.max(Strength::Progress);
        if live.form.is_possibility() || declared == self.system.fairness {
            return None;
        }
        // This repeats the recheck, which has already finished once. Only `possible` would need a state limit.
        let fairness = granted(self.settings.fairness, &declared);
        let budget = Budget::unlimited();
        match fair::check(self.system, self.net, &live.form, &fairness, lasso, 0, &budget).err()? {
            Rejection::GoesOn(step) => Some(format!(
                "the run can end here only because the enabled step `{step}` is declared `unfair`"
            )),
            Rejection::Weak(step) | Rejection::Strong(step, _) => Some(format!(
                "the cycle can ignore the enabled step `{step}` only because it is declared `unfair`"
            )),
            _ => None,
        }
    }

    /// The remarks that say why the cycle of `lasso` is fair, and which finer or coarser actions would exclude it.
    pub(in crate::language) fn explain_cycle(self, live: &NamedLiveness, lasso: &Lasso) -> CycleRemarks {
        let Recorder { system, net, settings, .. } = self;
        let fairness = granted(settings.fairness, &system.fairness);
        if live.form.is_possibility() || strongest(&fairness) < Strength::Weak {
            return CycleRemarks::default();
        }
        let CycleAnalysis { idle, would_unite, omitted } = fair::analyze_cycle(system, net, &fairness, lasso);
        let sentence = |action: &Idle| {
            let name = net.step_name(system, &action.step);
            let Some((at, blocker)) = action.blocked.filter(|_| action.strength >= Strength::Weak) else {
                return format!(
                    "the cycle is fair although `{name}` never fires: no fairness is assumed for it"
                );
            };
            let component = &net.components()[blocker];
            let state =
                &system.types[component.component_type].states[lasso.trace.markings[at][blocker]].name;
            let when = if action.is_ever_enabled { "disabled" } else { "never enabled, for example" };
            format!(
                "the cycle is fair: `{name}` is {when} before step {}, where {} is in `{state}`",
                at + 1,
                component.name
            )
        };
        // Without a waiting component, any action could be the one that matters.
        let shown = idle.iter().filter(|action| lasso.component.is_some() || action.is_ever_enabled);
        let shown = shown.filter(|action| action.is_ever_enabled || action.strength >= Strength::Weak);
        let mut remarks: Vec<_> = shown.take(MAX_IDLE).map(sentence).collect();
        remarks.extend(would_unite.then(|| UNITE.to_owned()));
        remarks.extend(omitted.as_ref().map(|step| divide(&net.step_name(system, step))));
        CycleRemarks { remarks, suggests_each: omitted.is_some() }
    }

    /// Whether every component is in a final state.
    pub(super) fn is_final(self, marking: &Marking) -> bool {
        let mut states = self.net.components().iter().zip(marking);
        states.all(|(component, &state)| self.system.types[component.component_type].states[state].is_final)
    }

    pub(super) fn names(self, components: impl IntoIterator<Item = ComponentId>) -> Vec<String> {
        components.into_iter().map(|id| self.net.components()[id].name.clone()).collect()
    }
}

/// The remarks on the fairness of a cycle.
#[derive(Default)]
pub(in crate::language) struct CycleRemarks {
    pub(in crate::language) remarks: Vec<String>,
    /// Whether one of them suggests `each`.
    pub(in crate::language) suggests_each: bool,
}

/// A sentence that explains how a lasso violates its property.
pub(in crate::language) fn starvation(live: &NamedLiveness, net: &Net, lasso: &Lasso) -> String {
    let since = match lasso.waits_from {
        0 => "from the start".to_owned(),
        step => format!("after step {step}"),
    };
    let end = if lasso.loop_from.is_some() { "" } else { ", and the run can end here" };
    match (&live.form, lasso.component.map(|id| &net.components()[id].name)) {
        (Liveness::Terminates, _) => "the run never ends".to_owned(),
        (form, Some(name)) if form.is_possibility() => format!("{name} cannot reach the goal {since}"),
        (form, None) if form.is_possibility() => format!("no component can reach the goal {since}"),
        (_, Some(name)) => format!("{name} starves {since}{end}"),
        (_, None) if lasso.waits_from == 0 => format!("no component ever reaches the goal{end}"),
        (_, None) => format!("no component reaches the goal {since}{end}"),
    }
}

/// The extent of a result about one instance.
pub(in crate::language) fn extent(system: &System, tree: &RewritingTree) -> Extent {
    let components = sizes::of_tree(system, tree);
    Extent::Instance { instance: print_term(system, tree), size: tree.size(), components }
}
