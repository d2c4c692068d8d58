//! Opens the first instances, and chooses the relations of the architecture that clauses may use.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::formula::TRUE;
use paramcheck_rewriting_logic::theory::{FieldId, Meaning};
use paramcheck_rewriting_rules::error::structure::Relation;

use crate::Depth;
use crate::cube::{Element, Literal, is_link, is_value_sort, set_of};
use crate::induction::topology_relations;
use crate::search::Search;
use crate::tuning::first_instances::{FEW_INSTANCES, FIRST_SAMPLE_WORK, NEARLY_TOTAL_PERCENT};

/// Opens instances that tell the relations of `search` apart, and adds orders to these. Returns whether there is a sample.
pub(super) fn sample(search: &mut Search<'_>, depth: Depth) -> Result<bool, Stop> {
    if depth == Depth::Written && (search.relations.is_empty() || topology_relations(search).is_empty()) {
        return Ok(false);
    }

    let has_links = search.relations.iter().any(|field| is_link(&search.theory, *field));
    open_instances(search, has_links)?;
    if search.samples.instances.iter().all(|instance| instance.count() == 0) {
        return Ok(false);
    }

    if has_links {
        for order in orders(search) {
            if !search.relations.contains(&order) {
                search.relations.push(order);
            }
        }
    }
    Ok(true)
}

/// Returns the relations that the model or a property mentions.
pub(super) fn tested(search: &Search<'_>) -> Vec<FieldId> {
    let theory = &search.theory;
    let mut formulas = vec![&theory.initial];
    formulas.extend(theory.steps.iter().flat_map(|step| step.formulas()));
    formulas.extend(search.properties.iter().map(|property| &property.goal.condition));
    for field in &theory.fields {
        if let Meaning::Threshold(threshold) = &field.meaning {
            formulas.extend(threshold.counts.iter().map(|count| &count.condition));
        }
    }

    let fields = formulas.into_iter().flat_map(|formula| formula.atoms()).map(|atom| atom.field);
    fields.filter(|field| theory.fields[*field].is_topological()).sorted().dedup().collect()
}

/// Opens the smallest instances. With links, some components must be far apart, which takes larger ones.
fn open_instances(search: &mut Search<'_>, has_links: bool) -> Result<(), Stop> {
    let Search { samples, effort, .. } = search;
    let smallest = samples.size + 1;
    loop {
        let wanted = match has_links {
            false => (smallest + 1).max(3),
            true if samples.instances.len() <= FEW_INSTANCES => (smallest + 3).max(6),
            true => 5,
        };
        // The assumptions may exclude the smallest instances.
        let has_sample = samples.instances.iter().any(|instance| instance.count() > 0);
        let is_enough = if has_sample { samples.size >= wanted } else { effort.spent() > FIRST_SAMPLE_WORK };
        if is_enough || !samples.grow(effort)? {
            return Ok(());
        }
    }
}

/// Returns the partial orders that differ from each other and from the links in the open instances, or else `left of`.
fn orders(search: &Search<'_>) -> Vec<FieldId> {
    let theory = &search.theory;
    let links = search.relations.iter().filter(|field| is_link(theory, **field));
    let mut known = links.map(|link| extension(search, *link)).collect_vec();
    let nearly_total = active_pairs(search, &extension(search, theory.left)) * NEARLY_TOTAL_PERCENT / 100;

    let mut orders = Vec::new();
    for (id, field) in theory.fields.enumerate() {
        match field.meaning {
            Meaning::Tree(Relation::Above) => {}
            Meaning::Closure(link) if search.relations.contains(&link) => {}
            _ => continue,
        }
        let pairs = extension(search, id);
        if !pairs.is_empty() && active_pairs(search, &pairs) < nearly_total && !known.contains(&pairs) {
            known.push(pairs);
            orders.push(id);
        }
    }
    if orders.is_empty() { vec![theory.left] } else { orders }
}

/// Returns the pairs of components that are in a relation, each with the position of its instance.
fn extension(search: &Search<'_>, relation: FieldId) -> Vec<(usize, Vec<Element>)> {
    let mut pairs = Vec::new();
    for (position, instance) in search.samples.instances.iter().enumerate() {
        for pair in (0..instance.size() as Element).permutations(2) {
            let literal = Literal::new(&search.theory, relation, &pair, TRUE);
            if literal.is_ok_and(|literal| instance.relation(&search.theory, literal) == Some(true)) {
                pairs.push((position, pair));
            }
        }
    }
    pairs
}

/// Counts the pairs of an [`extension`] that have no number or other element of a value sort. With these, every
/// order looks partial.
fn active_pairs(search: &Search<'_>, pairs: &[(usize, Vec<Element>)]) -> usize {
    let value_sorts =
        search.theory.sorts.indices().filter(|sort| is_value_sort(&search.theory, *sort)).collect_vec();
    let active = pairs.iter().filter(|(instance, pair)| {
        let members = &search.samples.instances[*instance].members;
        value_sorts.iter().all(|sort| members[*sort] & set_of(pair.iter().copied()) == 0)
    });
    active.count()
}
