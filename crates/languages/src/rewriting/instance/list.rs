//! The output of `instances`: a list of a system's instances, or the description of a single instance.

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_interface::{Detail, Failure, Instance as Listed, Instances, Selection, SizeCount, Unknown};
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::census::{self, census};
use paramcheck_nets::instance::net::{ComponentId, Net};
use paramcheck_nets::instance::path::Paths;
use paramcheck_nets::instance::term::print_term;
use paramcheck_text::limits::{Budget, Phase};
use serde_json::json;

use super::Instance;
use super::select::{Selected, not_enumerated};
use crate::rewriting::loaded::Core;
use crate::rewriting::{sizes, words};

/// Implements [`paramcheck_interface::Family::instances`]. For a single instance, `limit` bounds the length
/// of each list in its description.
pub(in crate::rewriting) fn list(
    core: &Core,
    selection: &Selection,
    limit: usize,
    budget: &Budget,
) -> Result<Instances, Failure> {
    let system = &core.system;
    let sizes = match Selected::new(system, selection, budget)? {
        Selected::Sizes(sizes) => sizes,
        Selected::One(instance) => {
            let mut listed = entry(system, &instance.tree, &instance.net, None);
            listed.details.extend(parts(system, &instance, limit, budget));
            let count = SizeCount { size: listed.size, instances: "1".to_owned(), states: None, nets: None };
            let incomplete = budget.check().err().map(Unknown::from);
            return Ok(Instances { counts: vec![count], listed: vec![listed], incomplete });
        }
    };
    let mut listed = Vec::new();
    let (counts, end) = census(system, sizes, budget, |tree, net, class| {
        if listed.len() < limit {
            listed.push(entry(system, tree, net, class));
        }
    });
    Ok(Instances {
        counts: counts.iter().map(count).collect(),
        listed,
        incomplete: end.err().map(not_enumerated),
    })
}

fn count(count: &census::SizeCount) -> SizeCount {
    let nets = (count.nets.start() == count.nets.end()).then(|| count.nets.start().to_string());
    SizeCount { size: count.size, instances: count.trees.to_string(), states: None, nets }
}

/// The list entry of an instance. `class` is the isomorphism class of its net among the nets of the same
/// size.
fn entry(system: &System, tree: &RewritingTree, net: &Net, class: Option<usize>) -> Listed {
    let (places, transitions) = (net.place_count(), net.transition_count());
    let mut text = format!("{}, {}", sizes::of_net(system, net), plural(transitions, "transition"));
    text.extend(class.map(|class| format!(", isomorphism class {class}")));
    let value = json!({ "places": places, "transitions": transitions, "class": class });
    let details = vec![Detail::new("net", text).with_value(value)];
    Listed { instance: print_term(system, tree), size: net.components().len(), details }
}

/// The components, transitions and error patterns of an instance, one per line.
fn parts(system: &System, instance: &Instance, limit: usize, budget: &Budget) -> Vec<Detail> {
    budget.progress.enter(Phase::Listing);
    let net = &instance.net;
    let name = |id: ComponentId| &net.components()[id].name;
    let state =
        |id: ComponentId, state| &system.types[net.components()[id].component_type].states[state].name;
    let paths = Paths::new(system, &instance.tree);
    let mut components = net.components().enumerate().map(|(id, component)| {
        format!("{} starts in {}, at {}", component.name, state(id, component.initial), paths.of(component))
    });
    let mut transitions = net.transitions().iter().map(|transition| {
        let (rule, label) = (&system.rules[transition.rule].label, net.step_name(system, transition));
        format!("{rule}: {label}  ({})", words::moves(system, net, transition))
    });
    let mut quantified = net.quantified_interactions().iter().map(|quantified_interaction| {
        let mut participants =
            quantified_interaction.participants(system).map(|(quantifier, port, members)| {
                let members = members.iter().map(|menu| name(menu.component)).join(", ");
                format!("{}({members})", words::participant(quantifier, &system.ports[port]))
            });
        format!("{}: {}", system.rules[quantified_interaction.rule].label, participants.join(" "))
    });
    let mut patterns = net.patterns().iter().map(|pattern| {
        let mut conditions = pattern.conditions.iter().map(|(id, states)| {
            format!("{} in {}", name(*id), states.iter().map(|&local| state(*id, local)).join(" or "))
        });
        format!("{}: {}", system.pattern_groups[pattern.group], conditions.join(", "))
    });
    // In a deep tree, even a single path can be long, so check the budget for each line.
    let section = |key: &'static str, count: usize, lines: &mut dyn Iterator<Item = String>| {
        let lines = lines.take(limit).take_while(|_| budget.check().is_ok()).collect_vec();
        let mut text = count.to_string();
        text.extend(lines.iter().map(|line| format!("\n  {line}")));
        text.extend(
            (count > lines.len()).then(|| format!("\n  … and {} more (--limit)", count - lines.len())),
        );
        (count > 0).then(|| Detail::new(key, text).with_value(lines))
    };
    let sections = [
        section("components", net.components().len(), &mut components),
        section("transitions", net.transitions().len(), &mut transitions),
        section("quantified-interactions", net.quantified_interactions().len(), &mut quantified),
        section("error-patterns", net.patterns().len(), &mut patterns),
    ];
    sections.into_iter().flatten().collect()
}
