//! The output formats that all concrete systems share: sequential programs, triples and transition systems.

mod aut;

use std::fmt::Display;

use paramcheck_backends::writers::c::{self, Liveness, Shape, Target, Verifier};
pub use paramcheck_backends::writers::smv::MEANING as SMV_MEANING;
use paramcheck_backends::writers::{NotWritable, chc, promela, smv};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_equivalence::Error;
use paramcheck_equivalence::compare::reduce;
use paramcheck_interface::{
    About, Bug, Failure, Fairness, Inclusion, Needs, Output, Property, PropertyId, Settings,
};
use paramcheck_program::evolution::Evolution;
use paramcheck_program::program::Program;
use paramcheck_program::query::{Condition, Demand, Query};
use paramcheck_program::triple::NotEncoded;
use paramcheck_program::{Structure, dot, table};
use paramcheck_reference::Incomplete;
use paramcheck_reference::lts::Lts;
use paramcheck_symbolic::Circuit;
use paramcheck_text::diagnostic::codes::calls::TOO_LARGE;
use paramcheck_text::diagnostic::codes::input::NOT_WRITABLE;
use paramcheck_text::nearest::{nearest, suggestion};

use crate::{Faults, Finite, Integers, Request, Sequential, comparison};

/// The default state limit for an exported transition system.
pub const DEFAULT_LTS_STATES: usize = 1_000_000;

/// The action of the loop that marks where bounds may hide a step. Its arguments are the bounds.
pub const MAY_EXCEED: &str = "may_exceed";

/// The end of the comment of a circuit.
const AIGER_USAGE: &str = "\nThe output is 1 where the property is violated. For ABC:\n  \
    berkeley-abc -c \"read FILE; pdr\"\n`Property proved` is a proof for this system.\n";

/// A format of a single system.
pub const fn format(name: &'static str, extensions: &'static [&'static str], help: &'static str) -> Output {
    Output { name, help, extensions, needs: Needs::Instance }
}

/// A circuit for hardware model checkers.
pub const AIGER: Output = format("aiger", &["aig"], "A circuit for one safety property, in binary AIGER");
/// A C program for a verifier.
pub const C: Output =
    format("c", &["c"], "A C program for one property; --engine esbmc, cbmc, cpachecker or symbiotic");
/// A C program that searches for a lasso.
pub const C_LASSO: Output =
    format("c-lasso", &["c"], "Like c, but liveness becomes reachability of a lasso instead of termination");
/// A C program for a compiler.
pub const C_STANDALONE: Output = format("c-standalone", &["c"], "A C program that executes one random run");
/// Constrained Horn clauses.
pub const CHC: Output = format("chc", &["smt2"], "Constrained Horn clauses for one property");
/// A program for Spin.
pub const PROMELA: Output = format("promela", &["pml"], "A sequential program for Spin, for one property");
/// A program for NuSMV.
pub const SMV: Output = format("smv", &["smv"], "A sequential program for NuSMV, for one property");
/// The triples as a table.
pub const TRIPLES: Output = format("triples", &[], "The transition triples");
/// The triples as a graph.
pub const TRIPLES_GRAPH: Output =
    Output::new("triples", Needs::Instance, "the transition triples (needs --as dot)");
/// The state space.
pub const LTS: Output =
    format("lts", &["aut"], "The state space in the Aldébaran format; --engine cadp or mcrl2");
/// The state space as a graph.
pub const LTS_GRAPH: Output =
    Output::new("lts", Needs::Instance, "the transition graph (needs --as dot, except for processes)");

/// The formats that [`emit`] writes for guarded commands.
pub const FORMATS: &[Output] = &[PROMELA, SMV, C, C_STANDALONE, CHC, AIGER, TRIPLES, LTS];

/// Writes a model in a shared format: as a program, as triples, or as their state space.
///
/// # Errors
/// The format is not one of these or cannot express the model, or a limit is reached.
pub fn emit(
    model: &dyn Finite,
    format: &str,
    about: &About<'_>,
    budget: &Budget,
) -> Result<Vec<u8>, Failure> {
    reject_properties(format, about)?;
    reject_fairness(format, &model.summary().scope.settings)?;
    let id = match format {
        _ if is_program(format) => property(format, about, model.properties())?.or(model.fault()),
        "triples" | "lts" => None,
        _ => {
            return Err(Failure::unsupported(
                format!("this model has no format `{format}`"),
                "`paramcheck emit --help` lists the formats",
            ));
        }
    };

    let request = Request {
        property: id,
        name: id.map_or("nothing", |id| &model.properties()[id.index()].name),
        // With mathematical integers, a program would miss the overflows of the model.
        integers: Integers::Bounded,
        max_steps: about.options.max_steps,
        faults: if is_program(format) { Faults::Included } else { Faults::Separate },
    };
    let Sequential { structure: mut triples, query, schedule, .. } = model.program(request, budget)?;
    if !is_program(format) {
        return structure(format, model.name(), &triples, about, budget).map(Vec::from);
    }

    if let Some(steps) = request.max_steps {
        triples.notes +=
            &format!("caution:   any verdict is only about the runs within `--max-steps {steps}`\n");
    }
    program(
        format,
        &Program { model: model.name(), structure: &triples, query: &query, schedule },
        about.engine,
        budget,
    )
}

/// Whether [`program`] writes this format.
pub fn is_program(format: &str) -> bool {
    [AIGER, C, C_LASSO, C_STANDALONE, CHC, PROMELA, SMV].iter().any(|output| output.name == format)
}

/// The property of a program: the selected one, or else the only default one. It is absent for a standalone
/// program if none is selected; see [`no_query`].
///
/// # Errors
/// There are several, or there is none.
pub fn property(format: &str, about: &About<'_>, all: &[Property]) -> Result<Option<PropertyId>, Failure> {
    let mut defaults = (0..all.len()).filter(|&position| all[position].inclusion == Inclusion::Default);
    match (about.properties, defaults.next(), defaults.next()) {
        ([selected], ..) => Ok(Some(*selected)),
        ([], ..) if format == C_STANDALONE.name => Ok(None),
        ([], Some(only), None) => Ok(Some(PropertyId::new(only))),
        _ => {
            let names: Vec<String> = all.iter().map(|property| format!("`{}`", property.name)).collect();
            let help = format!("select one of {} with --property", names.join(", "));
            Err(Failure::invalid(format!("`--as {format}` needs exactly one property"), help))
        }
    }
}

/// The query of a program that checks no property.
pub fn no_query() -> Query {
    Query { name: "nothing".to_owned(), demand: Demand::Never(Condition::Constant(false)) }
}

/// Writes a program in a format for which [`is_program`] holds. Only C has a choice of `engine`.
///
/// # Errors
/// The format cannot express the program, or a limit is reached.
pub fn program(
    format: &str,
    program: &Program<'_>,
    engine: Option<&str>,
    budget: &Budget,
) -> Result<Vec<u8>, Failure> {
    let is_eventually = matches!(program.query.demand, Demand::Eventually(_));
    let in_c = |target, liveness| c::c(program, c::Options { target, shape: Shape::Loop, liveness }, budget);
    if engine.is_some() && format != C.name && format != C_LASSO.name {
        return Err(Failure::invalid(format!("--engine has no effect on `--as {format}`"), "leave it out"));
    }

    let text = match format {
        "aiger" => return aiger(program, budget),
        "c" => in_c(c_target(engine)?, Liveness::Termination),
        "c-lasso" if is_eventually => in_c(c_target(engine)?, Liveness::Safety),
        "c-lasso" => {
            return Err(Failure::invalid("`--as c-lasso` needs an `eventually` property", "use `--as c`"));
        }
        "c-standalone" => in_c(Target::Standalone, Liveness::Termination),
        "chc" => {
            let encoding = chc::Encoding::fastest(&program.query.demand);
            chc::chc(program, chc::Options { encoding, with_proof: false }, budget)
        }
        "promela" => promela::exported(program, budget),
        "smv" => smv::exported(program, budget),
        _ => return Err(Bug::new(format!("`{format}` is not a program format")).into()),
    };

    text.map(Vec::from).map_err(|reason| match reason {
        NotWritable::Stopped(stop) => stop.into(),
        NotWritable::Fairness => {
            let message = "the program cannot be written: termination of a C program ignores fairness";
            Failure::input(&NOT_WRITABLE, message, "use `--as c-lasso` or `--as chc`")
        }
        reason => not_writable(reason),
    })
}

/// Writes a circuit, whose only output is a violation or a runtime error.
fn aiger(program: &Program<'_>, budget: &Budget) -> Result<Vec<u8>, Failure> {
    let Demand::Never(violation) = &program.query.demand else {
        return Err(not_writable("a circuit can express only safety properties"));
    };
    let mut query = program.query.clone();
    if let Some(fault) = &program.structure.fault {
        query.demand = Demand::Never(Condition::Or(vec![violation.clone(), Condition::Holds(fault.clone())]));
    }

    let circuit = Circuit::new(&Program { query: &query, ..*program }, budget)?;
    let mut bytes = paramcheck_symbolic::Sequential::new(&circuit).aiger();
    // This format has no header, but it may end with a comment.
    bytes.extend(format!("c\n{}{AIGER_USAGE}", program.heading()).bytes());
    Ok(bytes)
}

fn c_target(engine: Option<&str>) -> Result<Target, Failure> {
    Ok(Target::Verifier(match engine {
        None | Some("esbmc") => Verifier::Esbmc,
        Some("cbmc" | "2ls") => Verifier::Cbmc,
        Some("cpachecker") => Verifier::CpaChecker,
        Some("symbiotic") => Verifier::Symbiotic,
        Some(other) => {
            let help = "use esbmc, cbmc, 2ls, cpachecker or symbiotic";
            return Err(Failure::invalid(format!("`{other}` is not a verifier of C programs"), help));
        }
    }))
}

/// Rejects the selection of properties for a format that is not a program.
///
/// # Errors
/// The format contains no properties, but some are selected.
pub fn reject_properties(format: &str, about: &About<'_>) -> Result<(), Failure> {
    if about.properties.is_empty() || is_program(format) {
        return Ok(());
    }
    Err(Failure::invalid(format!("`--as {format}` contains no properties"), "omit --property and --error"))
}

/// Rejects a fairness assumption for a format that is not a program. Each writer of programs decides for itself.
///
/// # Errors
/// The format cannot express the assumption.
pub fn reject_fairness(format: &str, settings: &Settings) -> Result<(), Failure> {
    if is_program(format) || settings.fairness.unwrap_or_default() == Fairness::None {
        return Ok(());
    }
    Err(ignored_option(format, "--fairness"))
}

/// Rejects a bound on the length of runs, for a format that describes all of them.
///
/// # Errors
/// There is a bound.
pub fn reject_bound(format: &str, about: &About<'_>) -> Result<(), Failure> {
    about.options.max_steps.map_or(Ok(()), |_| Err(ignored_option(format, "--max-steps")))
}

/// The failure for an option that may change a verdict, but that `format` cannot express.
pub fn ignored_option(format: &str, option: &str) -> Failure {
    Failure::invalid(format!("{option} has no effect on `--as {format}`"), "omit it")
}

/// Writes the triples of `model` as [`TRIPLES`] or [`TRIPLES_GRAPH`], or their state space as in [`lts`].
///
/// # Errors
/// A limit is reached.
pub fn structure(
    format: &str,
    model: &str,
    structure: &Structure,
    about: &About<'_>,
    budget: &Budget,
) -> Result<String, Failure> {
    if format == LTS.name {
        return lts(&state_space(structure, about, budget), about, budget);
    }
    Ok(if about.as_dot { dot::dot(structure, model, budget)? } else { table::table(structure, budget)? })
}

/// Explores a structure for export. The result is incomplete if a limit is reached.
pub fn state_space(structure: &Structure, about: &About<'_>, budget: &Budget) -> Lts {
    let max_states = about.options.max_states.unwrap_or(DEFAULT_LTS_STATES);
    Evolution::new(structure).lts(max_states, budget).0
}

/// Writes a transition system as [`LTS`] or [`LTS_GRAPH`], after hiding and minimization.
///
/// # Errors
/// It is incomplete, an option does not apply, or a limit is reached.
pub fn lts(lts: &Lts, about: &About<'_>, budget: &Budget) -> Result<String, Failure> {
    if let Some(why) = lts.incomplete {
        return Err(incomplete(why));
    }

    // An action is named by its whole label, or by consecutive words in it.
    let words = |letter: char| !letter.is_alphanumeric() && letter != '_';
    let is_named = |label: &str, name: &str| {
        let is_word = |letter| !words(letter);
        let is_delimited =
            |(at, _)| !label[..at].ends_with(is_word) && !label[at + name.len()..].starts_with(is_word);
        // Hiding a number or a type must not hide the bounds along with it.
        let is_exempt = action(label) == MAY_EXCEED && action(name) != MAY_EXCEED;
        !name.is_empty() && !is_exempt && label.match_indices(name).any(is_delimited)
    };
    let occurs = |name: &str| lts.labels.iter().any(|label| is_named(label, name));

    // A label may contain commas itself.
    let mut hidden = Vec::new();
    for list in about.hidden {
        if occurs(list) {
            hidden.push(list.as_str());
        } else {
            hidden.extend(split(list));
        }
    }
    if let Some(unknown) = hidden.iter().find(|name| !occurs(name)) {
        let known = lts.labels.iter().flat_map(|label| label.split(words));
        let help = nearest(unknown, known).map_or("`--as lts` shows the actions".to_owned(), suggestion);
        return Err(Failure::invalid(format!("there is no action `{unknown}` to hide"), help));
    }

    let mut result = Lts::default();
    let is_plain = about.hidden.is_empty() && about.modulo.is_none();
    if !is_plain {
        result
            .append(lts, |label| if hidden.iter().any(|name| is_named(label, name)) { "tau" } else { label });
    }

    if let Some(name) = about.modulo {
        let modulo = comparison::bisimilarity(name)?;
        result = reduce(&result, modulo, &comparison::meter(about.options.max_states, None, budget))
            .map_err(|error| match error {
                Error::Stopped(stop) => Failure::from(stop),
                other => Bug::new(format!("the minimization has failed: {other:?}")).into(),
            })?;
    }

    let lts = if is_plain { lts } else { &result };
    if about.as_dot { Ok(lts.to_dot(budget)?) } else { aut::write(lts, about.engine, budget) }
}

/// Splits a list at the commas outside parentheses.
fn split(list: &str) -> impl Iterator<Item = &str> {
    let mut depth = 0_usize;
    list.split(move |letter| {
        match letter {
            '(' => depth += 1,
            ')' => depth = depth.saturating_sub(1),
            _ => {}
        }
        depth == 0 && letter == ','
    })
}

/// Returns a label without its arguments.
fn action(label: &str) -> &str {
    label.split_once('(').map_or(label, |(action, _)| action)
}

/// The failure for a model or property that has no program.
pub fn not_writable(reason: impl Display) -> Failure {
    let message = format!("the program cannot be written: {reason}");
    Failure::input(&NOT_WRITABLE, message, "`paramcheck FILE` checks the model without a program")
}

/// The failure for a model that has no triples.
pub fn not_encoded(reason: NotEncoded) -> Failure {
    match reason {
        NotEncoded::Stopped(stop) => stop.into(),
        NotEncoded::Triples | NotEncoded::Conditions => Failure::input(
            &TOO_LARGE,
            reason.to_string(),
            "reduce the number of parallel processes that synchronize",
        ),
    }
}

/// The failure for a state space that is not known completely.
pub fn incomplete(reason: Incomplete) -> Failure {
    let help = match reason {
        Incomplete::Stopped(stop) => return stop.into(),
        Incomplete::States(_) => "allow more states with --max-states",
        Incomplete::Agents | Incomplete::Formula => "make the model smaller",
    };
    Failure::input(&TOO_LARGE, format!("the state space is incomplete: {reason}"), help)
}
