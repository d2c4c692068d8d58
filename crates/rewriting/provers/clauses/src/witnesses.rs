//! Proposes witness variables: derived Booleans that say "some component is like this", relative to a few others,
//! its *anchors*. Any definition is sound, so these are only heuristics.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::cube::element;
use paramcheck_rewriting_logic::formula::{Atom, Formula, Mask, NONE, Name, TRUE};
use paramcheck_rewriting_logic::theory::{Field, FieldId, MAX_ARITY, Meaning, Range, SortId, Theory};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_rules::component::{PortId, StateId, TypeId};
use paramcheck_rewriting_rules::error::structure::Relation;
use paramcheck_rewriting_translation::theory::Translation;

use crate::cube::{Cube, bits, is_static};
use crate::effort::Effort;
use crate::preimage::{Expander, Scope};

/// The maximum number of cubes in a definition.
const MAX_CUBES: usize = 64;

/// The maximum number of fields, including the witness variables.
const MAX_FIELDS: usize = 10_000;

/// The witness variable "some component violates this universal formula".
pub(crate) struct Blocker {
    pub(crate) formula: Formula,
    pub(crate) witness: FieldId,
    /// The free names of the formula.
    pub(crate) anchors: Vec<Name>,
}

/// A list of witness variables.
type Proposed = Result<Vec<FieldId>, Stop>;

/// Returns the witness variable that is true if `formula` holds, whose free names are the elements of these sorts.
/// Returns `None` if it would be useless or too large.
fn define(
    theory: &mut Theory,
    effort: &Effort,
    anchors: &[SortId],
    formula: &Formula,
) -> Result<Option<FieldId>, Stop> {
    let expander = Expander { theory, effort };
    let cube = Cube { sorts: anchors.into(), literals: Vec::new() };
    let regions = expander.expand(vec![cube.clone().into()], formula, &Scope::of(&cube))?;
    let cubes = regions.into_iter().map(|region| region.cube.export()).unique().collect_vec();
    if !cubes.iter().any(|cube| cube.sorts.len() > anchors.len())
        || cubes.len() > MAX_CUBES
        || theory.fields.len() >= MAX_FIELDS
    {
        return Ok(None);
    }
    let arguments = anchors.iter().copied().map(Some).collect_vec();
    let known = theory
        .fields
        .enumerate()
        .find(|(_, field)| field.witness() == Some(&cubes[..]) && field.arguments == arguments);
    Ok(known.map(|(id, _)| id).or_else(|| {
        // The witness variables of a stored proof keep their names, whose numbers may have gaps.
        let count = theory.fields.iter().filter(|field| field.witness().is_some()).count();
        let mut names = (count + 1..).map(|number| format!("witness {number}"));
        let name = names.find(|name| theory.fields.iter().all(|field| field.name != *name))?;
        Some(theory.fields.push(Field {
            name,
            arguments,
            range: Range::boolean(),
            meaning: Meaning::Witness(cubes),
        }))
    }))
}

/// Returns the names that a formula uses, free or bound.
pub(crate) fn names(formula: &Formula) -> Vec<Name> {
    let names = formula.subformulas().flat_map(|part| match part {
        Formula::Test(atom, values) => [&atom.arguments[..], &values.names].concat(),
        Formula::Target(_, atom, _) => atom.arguments.to_vec(),
        Formula::Same(left, right, _) => vec![*left, *right],
        _ => Vec::new(),
    });
    names.collect()
}

/// Returns the blockers of the outermost universal formulas in `formula`, whose free names are in `scope`.
pub(crate) fn blockers(
    theory: &mut Theory,
    effort: &Effort,
    formula: &Formula,
    scope: &[(Name, SortId)],
) -> Result<Vec<Blocker>, Stop> {
    let bound = match formula {
        Formula::Forall(..) => {
            let used = names(formula);
            let (anchors, sorts): (Vec<_>, Vec<_>) =
                scope.iter().copied().filter(|(name, _)| used.contains(name)).unzip();
            if anchors.len() > MAX_ARITY || !sorts.iter().all(|sort| theory.is_component(*sort)) {
                return Ok(Vec::new());
            }
            let violated = formula
                .negated()
                .renamed(&|name| anchors.iter().position(|anchor| *anchor == name).map_or(name, element));
            let witness = define(theory, effort, &sorts, &violated)?;
            return Ok(witness
                .map(|witness| Blocker { formula: formula.clone(), witness, anchors })
                .into_iter()
                .collect());
        }
        Formula::Exists(name, sort, _) => Some((*name, *sort)),
        Formula::Target(name, atom, _) => theory.fields[atom.field].range.sort().map(|sort| (*name, sort)),
        _ => None,
    };
    let scope = scope.iter().copied().chain(bound).collect_vec();
    formula.parts().iter().map(|part| blockers(theory, effort, part, &scope)).flatten_ok().collect()
}

fn component_sorts(theory: &Theory) -> Vec<SortId> {
    theory.sorts.indices().filter(|sort| theory.is_component(*sort)).collect()
}

/// Returns the formula that a component of any type satisfies `body` as element `position`.
fn some(theory: &Theory, position: usize, body: &Formula) -> Formula {
    Formula::any(
        component_sorts(theory)
            .into_iter()
            .map(|sort| Formula::exists(element(position), sort, body.clone())),
    )
}

fn related(relation: FieldId, positions: impl IntoIterator<Item = usize>) -> Formula {
    Atom::new(relation, positions.into_iter().map(element)).within(TRUE)
}

/// Defines `formula` for each combination of types of its `count` anchors.
fn for_all_types(theory: &mut Theory, effort: &Effort, count: usize, formula: &Formula) -> Proposed {
    let all = vec![component_sorts(theory); count].into_iter().multi_cartesian_product();
    all.map(|anchors| define(theory, effort, &anchors, formula)).flatten_ok().collect()
}

/// Returns "x has a link to a component that is above y", for one link. `above` may be any transitive relation.
pub(crate) fn ways(theory: &mut Theory, effort: &Effort, link: FieldId, above: FieldId) -> Proposed {
    let formula = some(theory, 2, &Formula::all([related(link, [0, 2]), related(above, [2, 1])]));
    for_all_types(theory, effort, 2, &formula)
}

/// Returns "x is in this link at this position", and "some component refers to x by this variable".
pub(crate) fn neighbors(theory: &mut Theory, effort: &Effort, links: &[FieldId]) -> Proposed {
    let mut all = Vec::new();
    for &link in links {
        let arity = theory.fields[link].arguments.len();
        for position in 0..arity {
            let body = related(link, (1..=position).chain([0]).chain(position + 1..arity));
            all.extend(for_all_types(
                theory,
                effort,
                1,
                &(1..arity).fold(body, |body, other| some(theory, other, &body)),
            )?);
        }
    }
    for field in theory.fields.indices() {
        let Field { arguments, range, .. } = &theory.fields[field];
        if let (&[Some(owner)], Some(sort)) =
            (&arguments[..], range.sort().filter(|sort| theory.is_component(*sort)))
        {
            let refers =
                Formula::exists(element(1), owner, Atom::new(field, [element(1)]).points_to(element(0)));
            all.extend(define(theory, effort, &[sort], &refers)?);
        }
    }
    Ok(all)
}

/// Returns "there is a component of this type", and "some component has this special initial value" for the variables
/// that no step assigns.
pub(crate) fn landmarks(theory: &mut Theory, effort: &Effort) -> Proposed {
    let sorts = component_sorts(theory);
    let mut all = if sorts.len() > 1 {
        sorts.iter().map(|sort| (*sort, Formula::constant(true))).collect_vec()
    } else {
        Vec::new()
    };
    for (id, field) in theory
        .fields
        .enumerate()
        .filter(|(id, _)| !theory.steps.iter().any(|step| step.updates.contains_key(id)))
    {
        if let (Meaning::Variable { overrides, .. }, &[Some(sort)], None) =
            (&field.meaning, &field.arguments[..], field.range.sort())
        {
            all.extend(overrides.iter().map(|(_, mask)| (sort, Atom::new(id, [element(0)]).within(*mask))));
        }
    }
    all.into_iter()
        .map(|(sort, body)| define(theory, effort, &[], &Formula::exists(element(0), sort, body)))
        .flatten_ok()
        .collect()
}

/// Returns the witness variables for facts about these relations of the architecture.
pub(crate) fn topological(theory: &mut Theory, effort: &Effort, relations: &[FieldId]) -> Proposed {
    let (links, others): (Vec<FieldId>, Vec<_>) =
        relations.iter().partition(|field| matches!(theory.fields[**field].meaning, Meaning::Bound(_)));
    let mut all = neighbors(theory, effort, &links)?;
    for link in links {
        match theory.fields[link].arguments.len() {
            1 => all.extend(define(theory, effort, &[], &some(theory, 0, &related(link, [0])))?),
            2 => {
                for &above in &others {
                    if matches!(
                        theory.fields[above].meaning,
                        Meaning::Closure(_) | Meaning::Tree(Relation::Above)
                    ) {
                        all.extend(ways(theory, effort, link, above)?);
                    }
                }
            }
            _ => {}
        }
    }
    Ok(all.into_iter().filter(|witness| is_static(theory, *witness)).unique().collect())
}

/// Returns, for each parameter of each step, "some component passes the tests that are about it alone".
pub(crate) fn candidates(theory: &mut Theory, effort: &Effort) -> Proposed {
    let mut all = Vec::new();
    for step in &theory.steps {
        let conjuncts =
            if let Formula::And(parts) = &step.enabled { parts } else { std::slice::from_ref(&step.enabled) };
        for &(name, sort) in step.parameters.iter().filter(|(_, sort)| theory.is_component(*sort)) {
            let is_own = |part: &&Formula| {
                matches!(part, Formula::Test(..)) && names(part).into_iter().dedup().eq([name])
            };
            let body = Formula::all(conjuncts.iter().filter(is_own).cloned());
            all.extend((!body.is(true)).then(|| Formula::exists(name, sort, body)));
        }
    }
    all.iter().map(|formula| define(theory, effort, &[], formula)).flatten_ok().collect()
}

/// Some values that a component may have in a variable, for each of some types.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Template(pub(crate) Vec<(FieldId, SortId, Mask)>);

/// Returns the templates: first those for the [`hidden_flag`]s, and then one for each value of each finite variable of a
/// component, and for `none` in each of its references. Variables with few values come first.
pub(crate) fn templates(translation: &Translation<'_>) -> Vec<Template> {
    let Translation { theory, protocol, sources, .. } = translation;
    let variables = theory.fields.enumerate().filter_map(|(id, field)| {
        match (&field.meaning, &field.arguments[..], &field.range) {
            (Meaning::Variable { .. }, &[Some(sort)], Range::Finite(_)) => {
                Some((id, sort, field.range.all()))
            }
            (Meaning::Variable { .. }, &[Some(sort)], Range::Reference { is_optional: true, .. }) => {
                Some((id, sort, NONE))
            }
            _ => None,
        }
    });
    let variables = variables
        .filter(|(id, ..)| theory.steps.iter().any(|step| step.updates.contains_key(id)))
        .collect_vec();

    let flag = |port| {
        let tests = variables.iter().filter_map(|&(field, sort, all)| {
            let source = &sources[&field];
            let ty = theory.component_type(sort)?;
            let states = protocol.states[ty].as_ref().filter(|states| states.variable == source.variable)?;
            let flag = hidden_flag(protocol, ty, port);
            let mask: Mask = flag.iter().fold(0, |mask, state| mask | 1 << source.bit(states.values[*state]));
            (mask.count_ones() > 1 && mask != all).then_some((field, sort, mask))
        });
        Some(Template(tests.collect())).filter(|template| !template.0.is_empty())
    };

    let values = |&(field, sort, all): &(_, _, Mask)| {
        bits(all).map(move |bit| Template(vec![(field, sort, 1 << bit)]))
    };
    let singles =
        variables.iter().sorted_by_key(|(field, ..)| theory.fields[*field].range.all()).flat_map(values);
    protocol.architecture.ports.indices().filter_map(flag).unique().chain(singles).collect()
}

/// Recovers a Boolean variable that was multiplied into the states of a type, and that `port` sets. Returns the states
/// in which it is true: a set with the targets of `port`, such that each port leads only into it, only out of it, or
/// keeps the membership.
fn hidden_flag(protocol: &Protocol, ty: TypeId, port: PortId) -> BTreeSet<StateId> {
    let internal = protocol.actions.iter().filter_map(|action| Some((None, action.arrow.as_ref()?)));
    let arrows = protocol
        .port_transitions
        .iter()
        .map(|transition| (Some(transition.port), &transition.arrow))
        .chain(internal);
    let edges = arrows.filter(|(_, arrow)| arrow.owner == ty).flat_map(|(port, arrow)| {
        arrow.from.iter().map(move |from| (port, [*from, arrow.to.unwrap_or(*from)]))
    });
    let edges = edges.into_group_map();
    let mut flag: BTreeSet<_> = edges.get(&Some(port)).into_iter().flatten().map(|[_, to]| *to).collect();
    loop {
        let keeping =
            edges.values().filter(|moves| !moves.iter().map(|[_, to]| flag.contains(to)).all_equal());
        let crossing = keeping.flatten().filter(|[from, to]| flag.contains(from) != flag.contains(to));
        match crossing.flatten().copied().collect_vec() {
            ends if ends.is_empty() => return flag,
            ends => flag.extend(ends),
        }
    }
}

impl Template {
    /// Returns "some component has one of the values" if there is no `relation`, and otherwise "x is related to such a
    /// component" and "such a component is related to x".
    pub(crate) fn witnesses(
        &self,
        theory: &mut Theory,
        effort: &Effort,
        relation: Option<FieldId>,
    ) -> Result<Vec<Vec<FieldId>>, Stop> {
        let sides = relation.map_or(vec![Formula::constant(true)], |relation| {
            vec![related(relation, [0, 1]), related(relation, [1, 0])]
        });
        let formula = |side: Formula| {
            Formula::any(self.0.iter().map(|&(field, sort, values)| {
                let has_value = Atom::new(field, [element(1)]).within(values);
                Formula::exists(element(1), sort, Formula::all([side.clone(), has_value]))
            }))
        };
        sides
            .into_iter()
            .map(|side| for_all_types(theory, effort, usize::from(relation.is_some()), &formula(side)))
            .collect()
    }
}
