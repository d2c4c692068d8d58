//! The output of `instances`: a list of a system's instances, or the description of a single instance.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Phase};
use paramcheck_interface::{Detail, Failure, Instances, ListedInstance, Selection, SizeCount, Unknown};
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::enumeration::{Census, not_enumerated};
use paramcheck_rewriting_unfolding::census::{self, census};
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_rewriting_unfolding::path::Paths;
use paramcheck_rewriting_unfolding::structure::Signature;
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, try_unfold};
use paramcheck_text::counts::plural;
use serde_json::json;

use crate::model::instance::{Selected, SelectedInstance, per_type};
use crate::model::{Core, RewritingModel, not_built, sizes, words};

/// Implements [`paramcheck_interface::Model::independent_counts`]. Of types that determine each other, the first stays.
pub(crate) fn independent_counts(model: &RewritingModel, budget: &Budget) -> Vec<(String, usize)> {
    let Ok(instance) = model.representative(budget) else { return Vec::new() };
    let mut counts = sizes::by_name(&model.core.system, &instance.tree);

    let system = model.core.system.without_bounds();
    for position in (0..counts.len()).rev() {
        let mut others = BTreeMap::from_iter(counts.clone());
        others.remove(&counts[position].0);
        if per_type::complete(&system, &others, budget).is_ok() {
            counts.remove(position);
        }
    }
    counts
}

/// Implements [`paramcheck_interface::Family::instances`]. For a single instance, `limit` bounds the length
/// of each list in its description. If the system is the architecture of a `protocol`, its Petri nets are not
/// described.
pub(crate) fn list(
    core: &Core,
    protocol: Option<&Protocol>,
    selection: &Selection,
    limit: usize,
    budget: &Budget,
) -> Result<Instances, Failure> {
    let system = &core.system;
    let entry = |tree: &RewritingTree, net: &Net| {
        let size = protocol.map(|_| Detail::new("size", sizes::of_tree(system, net.tree())));
        let details = vec![size.unwrap_or_else(|| net_detail(system, net))];
        ListedInstance { instance: print_term(system, tree), size: sizes::total(system, tree), details }
    };

    let selected = Selected::new(system, selection, budget)?;
    if let Some(instances) = counted(system, &selected, limit, entry, budget) {
        return Ok(instances);
    }

    let sizes = match selected {
        Selected::Sizes(sizes) => sizes,
        several @ (Selected::Alike(_) | Selected::Bounded(_)) => {
            return Ok(enumerated(system, &several, limit, entry, budget));
        }

        Selected::One(instance) => {
            let mut listed = entry(&instance.tree, &instance.net);
            let data = protocol
                .map(|protocol| Instance::new(protocol, &instance.net, &Signature::default(), budget));
            let data = data.transpose().map_err(not_built)?;
            listed.details.extend(parts(system, &instance, data.as_ref(), limit, budget));
            let count = SizeCount { size: listed.size, instances: "1".to_owned(), states: None };
            let incomplete = budget.check().err().map(Unknown::from);
            return Ok(Instances { counts: vec![count], listed: vec![listed], incomplete });
        }
    };

    let mut listed = Vec::new();
    let (counts, end) = census(system, sizes, budget, |tree| {
        if listed.len() < limit {
            listed.push(entry(tree, &try_unfold(system, tree, MAX_TRANSITIONS, budget)?));
        }
        Ok(())
    });

    Ok(Instances {
        counts: counts.iter().map(count).collect(),
        listed,
        incomplete: end.err().map(not_enumerated),
    })
}

/// Counts instances without enumerating them, if that is possible, and describes the first `limit` by `entry`.
fn counted(
    system: &System,
    selected: &Selected,
    limit: usize,
    entry: impl Fn(&RewritingTree, &Net) -> ListedInstance,
    budget: &Budget,
) -> Option<Instances> {
    budget.progress.enter(Phase::Listing);
    let mut instances = selected.all(system, Signature::default());
    let census = instances.census()?;

    // The list comes first, since the count of a huge size may take all the time.
    let mut listed = Vec::new();
    let mut incomplete = None;
    while listed.len() < limit && incomplete.is_none() {
        match instances.next(budget) {
            Ok(Some(net)) => listed.push(entry(net.tree(), &net)),
            Ok(None) => break,
            Err(why) => incomplete = Some(why),
        }
    }

    let Census { sizes, mut counter } = census;
    let mut counts = Vec::new();
    for size in sizes {
        match counter.trees(size, budget) {
            Ok(trees) => counts.push(SizeCount { size, instances: trees.to_string(), states: None }),
            Err(stop) => {
                incomplete = Some(stop.into());
                break;
            }
        }
    }
    if !matches!(selected, Selected::Sizes(_)) {
        counts.retain(|count| count.instances != "0");
    }
    Some(Instances { counts, listed, incomplete })
}

/// Counts instances by enumerating them, and describes the first `limit` by `entry`.
fn enumerated(
    system: &System,
    selected: &Selected,
    limit: usize,
    entry: impl Fn(&RewritingTree, &Net) -> ListedInstance,
    budget: &Budget,
) -> Instances {
    let mut instances = selected.all(system, Signature::default());
    let mut listed = Vec::new();
    let mut totals = BTreeMap::<usize, u64>::new();
    loop {
        let net = match instances.next(budget) {
            Ok(Some(net)) => net,
            Ok(None) => break,
            Err(limit) => return Instances { counts: Vec::new(), listed, incomplete: Some(limit) },
        };
        if listed.len() < limit {
            listed.push(entry(net.tree(), &net));
        }
        *totals.entry(sizes::total(system, net.tree())).or_default() += 1;
    }
    let counts = totals.into_iter().map(|(size, total)| SizeCount {
        size,
        instances: total.to_string(),
        states: None,
    });
    Instances { counts: counts.collect(), listed, incomplete: None }
}

fn count(count: &census::SizeCount) -> SizeCount {
    SizeCount { size: count.size, instances: count.trees.to_string(), states: None }
}

/// The summary of a net.
fn net_detail(system: &System, net: &Net) -> Detail {
    let places = net.place_count();
    let transitions = net.transition_count();
    let text = format!("{}, {}", sizes::of_tree(system, net.tree()), plural(transitions, "transition"));
    let value = json!({ "places": places, "transitions": transitions });
    Detail::new("net", text).with_value(value)
}

/// The components, transitions and error patterns of an instance, one per line. The instance of a protocol,
/// `data`, has links and interactions instead of transitions.
fn parts(
    system: &System,
    instance: &SelectedInstance,
    data: Option<&Instance<'_>>,
    limit: usize,
    budget: &Budget,
) -> Vec<Detail> {
    budget.progress.enter(Phase::Listing);
    let net = &instance.net;
    let name = |id: ComponentId| &net.components()[id].name;
    let state =
        |id: ComponentId, state| &system.types[net.components()[id].component_type].states[state].name;
    let paths = Paths::new(system, &instance.tree);
    let size = system.strip_bounds(&instance.tree).size();
    let mut components = net.components().enumerate().take(size).map(|(id, component)| {
        let start = if data.is_some() {
            String::new()
        } else {
            format!(" starts in {},", state(id, component.initial))
        };
        format!("{}{start} at {}", component.name, paths.of(component))
    });
    let link_count = data.iter().flat_map(|data| &data.links).map(|tuples| tuples.len()).sum();
    let mut links =
        data.iter().flat_map(|data| data.linked().map(|(name, tuple)| data.link_name(name, tuple)));
    let shown = net.transitions().iter();
    let mut transitions = shown.clone().map(|transition| {
        let rule = &system.rules[transition.rule].label;
        let label = net.step_name(system, transition);
        let moves = if data.is_some() {
            String::new()
        } else {
            format!("  ({})", words::moves(system, net, transition))
        };
        format!("{rule}: {label}{moves}")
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
    let section = |key: &'static str, count: usize, all: &mut dyn Iterator<Item = String>| {
        let mut lines = Vec::new();
        for line in all.take(limit) {
            if budget.check().is_err() {
                break;
            }
            lines.push(line);
        }

        let mut text = count.to_string();
        text.extend(lines.iter().map(|line| format!("\n  {line}")));
        text.extend(
            (count > lines.len()).then(|| format!("\n  … and {} more (--limit)", count - lines.len())),
        );
        (count > 0).then(|| Detail::new(key, text).with_value(lines))
    };
    let sections = [
        section("components", size, &mut components),
        section("links", link_count, &mut links),
        section(if data.is_some() { "interactions" } else { "transitions" }, shown.count(), &mut transitions),
        section("quantified-interactions", net.quantified_interactions().len(), &mut quantified),
        section("error-patterns", net.patterns().len(), &mut patterns),
    ];
    sections.into_iter().flatten().collect()
}
