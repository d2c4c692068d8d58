//! Runs of an instance of a rewriting system: a cell for each component, in the architecture and in its automaton.

use std::collections::BTreeSet;

use itertools::Itertools;

use super::play::{Played, Scene, Script, chart, check_size, no_run, view};
use super::{Cell, Step, StepAnswer, Value};
use crate::page::common::document;
use crate::page::rules::WrittenRules;
use crate::page::{Instance, Picture, PictureKind, Refusal, Selection};
use crate::picture::{self, View, key, palette};
use crate::replay::{Replayed, replay};
use crate::report::trace::{self, TraceDocument};
use crate::report::{build, text};
use crate::simulate::World;
use crate::simulate::markings::Markings;
use paramcheck_model::system::System;
use paramcheck_nets::instance::marking::Marking;
use paramcheck_nets::instance::net::{ComponentId, Net, NetTransition};
use paramcheck_text::index::Idx;
use paramcheck_text::source::SourceFile;

pub(super) fn answer(
    source: &SourceFile,
    system: &System,
    selection: &Selection,
    automata: Picture,
    script: &Script<'_>,
) -> Result<StepAnswer, Refusal> {
    let loaded = script.read(|text| trace::read(text, &source.name, None))?;
    let (Instance { tree, net, term }, given) = match &loaded {
        Some(trace) => replayed(system, trace)?,
        None => (Instance::select(system, selection, script.budget)?, Vec::new()),
    };
    check_size(tree.size(), 0)?;
    let whole = View { is_played: true, ..View::plain(true) };
    let architecture = picture::architecture(system, &tree, &net, &net.initial(), &whole);
    let mut scene = Components {
        system,
        net: &net,
        rules: WrittenRules::new(source),
        has_architecture: architecture.is_ok(),
        has_automata: automata.svg.is_some(),
    };
    let mut world = Markings::new(system, &tree, &net);
    let Played { mut answer, steps, goes_on } = script.play(&mut world, &mut scene, given)?;
    let trace = loaded.filter(|_| !goes_on).unwrap_or_else(|| world.document(&steps));
    let view = View {
        marked: culprits(system, &net, &trace, world.marking()).unwrap_or_default(),
        caption: trace.live.iter().map(|live| live.story()).collect(),
        ..view(steps.len(), 0, trace.loop_from())
    };
    let run = &mut answer.run;
    (run.instance, run.loop_start, run.trace) = (Some(term), trace.loop_from(), Some(document(&trace)?));
    run.culprits = view.marked.iter().filter_map(|&id| scene.key(id)).collect();
    run.pictures = vec![
        Picture::new(PictureKind::Architecture, "Architecture", architecture),
        automata,
        chart(picture::sequence(system, &net, &steps, &view)),
    ];
    Ok(answer)
}

fn replayed(system: &System, trace: &TraceDocument) -> Result<(Instance, Vec<NetTransition>), Refusal> {
    check_size(trace.instance.components.len(), trace.trace.len())?;
    let replayed = replay(system, trace).map_err(no_run)?;
    if trace.loop_from().is_some_and(|from| !replayed.loops_from(from)) {
        return Err(no_run("its loop does not come back to where it begins"));
    }
    let Replayed { tree, net, steps, .. } = replayed;
    Ok((Instance { tree, net, term: trace.instance.term.clone() }, steps))
}

/// Who waits in vain, or makes the error of a trace true at its `end`.
fn culprits(
    system: &System,
    net: &Net,
    trace: &TraceDocument,
    end: &Marking,
) -> Option<BTreeSet<ComponentId>> {
    match &trace.live {
        Some(live) => Some([live.component_in(net)?].into()),
        None => picture::involved(system, net, &system.error_named(trace.error.as_ref()?)?.formula, end),
    }
}

struct Components<'a> {
    system: &'a System,
    net: &'a Net,
    rules: WrittenRules<'a>,
    has_architecture: bool,
    has_automata: bool,
}

impl Components<'_> {
    fn key(&self, id: ComponentId) -> Option<String> {
        self.has_architecture.then(|| key::component(id))
    }

    fn automaton(&self, id: ComponentId) -> Option<usize> {
        self.has_automata.then(|| self.net.components()[id].component_type.index())
    }
}

impl Scene<Markings<'_>> for Components<'_> {
    fn cells(&self, _: &Markings<'_>) -> Vec<Cell> {
        let all = self.net.components().enumerate();
        all.map(|(id, one)| Cell { owner: one.name.clone(), variable: None, key: self.key(id) }).collect()
    }

    fn values(&self, world: &Markings<'_>) -> Vec<Value> {
        let values = world.marking().enumerate().map(|(id, &state)| Value {
            text: self.system.types[self.net.components()[id].component_type].states[state].name.clone(),
            fill: Some(palette::of_state(state.index()).to_owned()),
            locations: Vec::from_iter(self.automaton(id).map(|at| key::state(at, state.index()))),
        });
        values.collect()
    }

    fn step(&self, _: &Markings<'_>, step: &NetTransition) -> Step {
        let rule = &self.system.rules[step.rule];
        let participants = || step.moves.iter().map(|one| one.component);
        let own = self.has_architecture.then(|| match step.interaction {
            Some(id) if rule.interactions[id].is_collective() => key::collective(step.node, id),
            Some(_) => key::interaction(participants()),
            None => key::component(step.moves[0].component),
        });
        let edges = step.moves.iter().filter_map(|one| {
            Some(key::edge(self.automaton(one.component)?, one.from.index(), one.to.index()))
        });
        let handles = own.into_iter().chain(edges).unique().collect_vec();
        let boxes = participants().filter_map(|id| self.key(id));
        let shown = build::step(self.system, self.net, step);
        Step {
            text: format!("{} — {}", text::what(&shown), text::changes(&shown)),
            keys: handles.iter().cloned().chain(boxes).unique().collect(),
            handles,
            line: step.interaction.and_then(|id| self.rules.line(rule, id)),
        }
    }
}
