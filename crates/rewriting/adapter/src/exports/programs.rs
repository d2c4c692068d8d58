//! Export of one instance of a protocol through its triples: as a sequential program, a table or a state space.
//! Petri nets are left to [`expansion`].

use itertools::Itertools;
use paramcheck_backends::writers::{Legend, promela, smv};
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_checker::{Faults, Integers, Request, export};
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{About, Failure, Inclusion, PropertyId};
use paramcheck_program::Structure;
use paramcheck_program::program::Program;
use paramcheck_program::query::Query;
use paramcheck_program::triple::TripleId;
use paramcheck_reference::Schedule;
use paramcheck_reference::lts::{Lts, Transition};
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_protocol::semantics::Origin;
use paramcheck_rewriting_protocol::temporal::{Demand, Label, Obligation};
use paramcheck_rewriting_search::foreign;
use paramcheck_rewriting_search::ground::{Ground, Task};
use paramcheck_rewriting_search::initial::has_initial_fault;
use paramcheck_rewriting_search::safety::Violation;
use paramcheck_rewriting_search::subject::{Invalid, obligations};
use paramcheck_rewriting_successors::ground;
use paramcheck_rewriting_successors::triples::Triples;
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_temporal::formula::Formula;

use super::expansion;
use super::net::not_safety;
use crate::model::sizes::of_tree;
use crate::model::{RewritingModel, not_built};

/// The maximum number of initial states that are enumerated to check the `init` conditions.
const MAX_INITIAL_STATES: usize = 10_000;

/// The purpose of the join triple.
const RENUMBERING: &str = "renumbers the opaque and ordered values";

/// Exports a balanced selected instance.
pub(super) fn emit(
    model: &RewritingModel,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<Vec<u8>, Failure> {
    export::reject_properties(format, about)?;
    // Different models can have equivalent over-approximations.
    if format == export::LTS.name && model.protocol.numbers.are_approximated() {
        return Err(Failure::unsupported(
            "the state space of a file with unbounded numbers cannot be exported",
            "ordered values over-approximate its numbers; `emit --as rws` prints that translation",
        ));
    }

    let system = &model.core.system;
    let name = &model.core.source.name;
    let unfolded = model.representative(budget)?;
    let bounds = system.bounds_text(&system.bounds(&unfolded.tree));
    let are_bounds_given = model.selected.is_some() && !model.has_default_bound;
    if export::is_program(format) && model.protocol.has_value_sorts() && !are_bounds_given {
        return Err(Failure::unsupported(
            format!("`--as {format}` needs --bound, because the export omits all runs beyond the bounds"),
            format!("select a size and add `--bound {bounds}`, or larger bounds"),
        ));
    }

    let limits = Limits { max_states: MAX_INITIAL_STATES, ..Limits::new(budget) };
    let prepared =
        model.subject().prepare(&unfolded.net, &limits).map_err(|invalid| model.failure(invalid))?;
    let is_start_checked = prepared.is_ok();
    if prepared.is_ok_and(|prepared| !prepared.system.has_initial_state()) {
        return Err(model.no_initial_state(&of_tree(system, unfolded.net.tree())));
    }
    let instance = &model.subject().instance(&unfolded.net, budget).map_err(not_built)?;
    if !is_start_checked && has_initial_fault(instance, budget).map_err(not_built)? {
        return Err(model.failure(Invalid::InitialFault(None)));
    }

    if matches!(format, "pnml" | "net") {
        return expansion::emit(model, &unfolded.tree, format, about, budget);
    }

    let mut notes = format!(
        "instance:  {}; {}\n",
        of_tree(system, instance.net.tree()),
        print_term(system, &unfolded.tree)
    );
    if export::is_program(format) && model.protocol.has_value_sorts() {
        notes += &format!("caution:   any verdict is only about the runs within `--bound {bounds}`\n");
    }
    if let Some(id) = temporal(model, format, about) {
        let (mut structure, query) = with_automaton(model, instance, id, budget)?;
        structure.notes.insert_str(0, &notes);
        let program = Program { model: name, structure: &structure, query: &query, schedule: Schedule::Any };
        return export::program(format, &program, about.engine, budget);
    }

    let (commands, labels) = ground::commands(instance, budget).map_err(not_built)?;
    let mut triples = Triples::new(instance, &commands, &labels, budget).map_err(not_built)?;
    triples.structure.notes.insert_str(0, &notes);

    // A loop states the bounds wherever they may hide a step, so they cause no deadlock.
    let may_exceed = format!("{}({bounds})", export::MAY_EXCEED);
    if format == export::LTS.name
        && let Some(open) = model.protocol.value_sorts.open.as_ref()
    {
        let open = ground::error_condition(instance, open, budget).map_err(not_built)?;
        triples.add_loop(may_exceed.clone(), open.if_live);
    }

    if format == export::LTS.name {
        triples.add_fault_loop(FAULT.to_owned());
        triples.check_enumerable().map_err(not_built)?;
        let mut lts = export::state_space(&triples.structure, about, budget);
        if model.protocol.may_start_beyond_bounds() && lts.incomplete.is_none() {
            lts = with_root_loop(&lts, may_exceed);
        }
        return export::lts(&lts, about, budget).map(Vec::from);
    }

    let triples = triples.with_numerals(instance).with_failing_faults();
    let structure = &triples.structure;
    let translate = |name: &str, violation| {
        foreign::query(instance, &triples, name, violation, budget).map_err(not_built)
    };
    let query = |id| match model.get(id)? {
        (property, goal @ Goal::Safety(_)) if depends_on_bounds(model, goal) => Err(Failure::unsupported(
            format!("`{}` cannot be exported, because the bounds would look like deadlocks", property.name),
            "check it with --size and --bound, or export an invariant",
        )),
        (property, Goal::Safety(violation)) => translate(&property.name, violation),
        (property, _) => Err(not_safety(property)),
    };
    if let "promela" | "smv" = format {
        let ids = if about.properties.is_empty() { defaults(model) } else { about.properties.to_vec() };
        let queries: Vec<_> = ids.iter().copied().map(query).try_collect()?;
        let write = if format == "smv" { smv::with_legend } else { promela::with_legend };
        write(structure, &queries, &legend(model, instance, &labels, &triples, &ids))
            .map(Vec::from)
            .map_err(export::not_writable)
    } else if export::is_program(format) {
        let selected = export::property(format, about, &model.properties)?;
        let query = &selected.map_or_else(|| translate(FAULT, &Violation::Fault), query)?;
        let program = Program { model: name, structure, query, schedule: Schedule::Any };
        export::program(format, &program, about.engine, budget)
    } else {
        export::structure(format, name, structure, about, budget).map(Vec::from)
    }
}

/// Copies a complete state space, and adds a loop to its root, which lacks the steps to some initial states.
fn with_root_loop(lts: &Lts, label: String) -> Lts {
    let mut result = Lts::new(lts.labels.clone(), Vec::new());
    let known = lts.labels.indices().find(|id| lts.labels[*id] == label);
    let label = known.unwrap_or_else(|| result.labels.push(label));
    for state in 0..lts.states() as u32 {
        let steps = lts.transitions(state).iter().map(|step| Transition::new(step.label, step.target));
        result.push(lts.is_terminated(state), steps.chain((state == 0).then_some(Transition::new(label, 0))));
    }
    result
}

/// The safety properties that are checked if none is selected.
pub(super) fn defaults(model: &RewritingModel) -> Vec<PropertyId> {
    let all = model.properties.iter().zip(&model.goals);
    let positions = all.positions(|(property, goal)| {
        property.inclusion != Inclusion::OnRequest
            && matches!(goal, Goal::Safety(_))
            && !depends_on_bounds(model, goal)
    });
    positions.map(PropertyId::new).collect()
}

/// Whether a property is about deadlocks, in a model whose instances may lack steps.
fn depends_on_bounds(model: &RewritingModel, goal: &Goal) -> bool {
    model.protocol.has_value_sorts() && goal.conditions().iter().any(|condition| condition.reads_guards())
}

/// Builds the annotations for a program with these properties.
fn legend(
    model: &RewritingModel,
    instance: &Instance<'_>,
    commands: &[Label],
    triples: &Triples,
    properties: &[PropertyId],
) -> Legend {
    let structure = &triples.structure;
    let source = &model.core.source;
    let system = &model.core.system;
    let mut heading = format!("model:     {}, system {}\n{}", source.name, system.name(), structure.notes);
    for property in properties.iter().map(|id| &model.properties[id.index()]) {
        let definition = if property.formula == property.name { "" } else { " = " };
        let formula = if definition.is_empty() { "" } else { &property.formula };
        heading += &format!("property:  {}{definition}{formula}\n", property.name);
    }
    Legend {
        heading,
        types: structure.counters.iter().map(|counter| counter.name.clone()).collect(),
        type_of: structure.counters.indices().map(Idx::index).collect(),
        counters: structure
            .counters
            .iter()
            .map(|_| format!("whether the join triple {RENUMBERING}"))
            .collect(),
        triples: origins(model, instance, commands, triples),
    }
}

/// Describes the part of the model that each triple comes from.
fn origins(
    model: &RewritingModel,
    instance: &Instance<'_>,
    commands: &[Label],
    Triples { structure, commands: positions, .. }: &Triples,
) -> IndexVec<TripleId, String> {
    let source = &model.core.source;
    let system = &model.core.system;
    let origin = |id| match positions.get(id).map(|position| commands[*position].origin) {
        Some(Origin::Action(action)) => {
            format!("line {}", source.line_column(model.protocol.actions[action].span.start).0)
        }
        Some(Origin::Interaction(id)) => {
            system.rules[instance.net.tree().nodes[instance.interactions[id].node].rule].label.clone()
        }
        None => RENUMBERING.to_owned(),
    };
    structure.triples.indices().map(origin).collect()
}

/// Returns the selected property if it is the only one, is temporal, and goes into a program. Bounds on infinite types
/// would cut off the runs that it is about.
pub(super) fn temporal(model: &RewritingModel, format: &str, about: &About<'_>) -> Option<PropertyId> {
    let &[id] = about.properties else { return None };
    let is_temporal = matches!(model.get(id), Ok((_, Goal::Temporal(_))));
    (is_temporal && export::is_program(format) && !model.protocol.has_value_sorts()).then_some(id)
}

/// Builds the program for the conjunction of a temporal property's obligations.
fn with_automaton(
    model: &RewritingModel,
    instance: &Instance<'_>,
    id: PropertyId,
    budget: &Budget,
) -> Result<(Structure, Query), Failure> {
    let (property, Goal::Temporal(temporal)) = model.get(id)? else {
        unreachable!("the property is temporal")
    };
    let mut formulas = Vec::new();
    for obligation in
        obligations(instance, temporal).map_err(|invalid| model.failure(invalid))?.map_err(not_built)?
    {
        let Demand::Formula(formula) = obligation.demand else { return Err(not_safety(property)) };
        formulas.push(formula);
    }

    let conditions = Goal::Temporal(temporal.clone()).ideal_conditions().into_iter().cloned().collect();
    let all = Obligation { component: None, demand: Demand::Formula(Formula::And(formulas)), conditions };
    let tasks = [Task::Temporal(Box::new(all), model.subject().assumption())].into_iter().collect();
    let ground = &Ground::new(instance, tasks, budget).map_err(not_built)?;
    let request = Request {
        property: Some(PropertyId::new(0)),
        name: &property.name,
        integers: Integers::Bounded,
        max_steps: None,
        faults: Faults::Included,
    };
    let program = paramcheck_checker::commands::program(Box::new(ground), request, budget)?;
    Ok((program.structure, program.query))
}
