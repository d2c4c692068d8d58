//! Measures the engine for LAbS: `labs FILE [k=v …] [round-robin|strict] [sliver] [sync] [threads=N] [steps=N]
//! [reduction=none] [NAME …]`.
//!
//! Without a name the reachable states are counted; with names these properties are decided. One whose name
//! begins with `+` is not in the file but the text that follows, as in `"+P = always true"`.
#![allow(clippy::print_stdout)]

use std::error::Error;
use std::time::Instant;

use paramcheck_base::limits::Budget;
use paramcheck_explicit::result::Limits;
use paramcheck_labs::program::engine::{Engine, Outcome};
use paramcheck_labs::program::reduce::Reductions;
use paramcheck_labs::semantics::step::{Rules, Schedule, Semantics};
use paramcheck_labs::syntax::Parameters;

fn main() -> Result<(), Box<dyn Error>> {
    let mut arguments = std::env::args().skip(1);
    let mut text = std::fs::read_to_string(arguments.next().ok_or("missing argument FILE")?)?;

    let budget = Budget::unlimited();
    let mut rules = Rules::default();
    let mut limits = Limits::new(&budget);
    let mut reductions = Reductions::default();
    let mut parameters = Parameters::new();
    let mut names = Vec::new();

    for argument in arguments {
        match argument.as_str() {
            "round-robin" => rules.schedule = Schedule::RoundRobin,
            "strict" => rules.schedule = Schedule::StrictTurns,
            "sliver" => rules.semantics = Semantics::Sliver,
            "sync" => rules.is_sync = true,
            one => match (one.split_once('='), one.strip_prefix('+')) {
                (_, Some(property)) => {
                    names.push(property.split(' ').next().unwrap_or("").to_owned());
                    text = format!("{text}\ncheck {{ {property} }}\n");
                }
                (Some(("threads", value)), _) => limits.threads = value.parse()?,
                (Some(("reduction", "none")), _) => reductions = Reductions::None,
                (Some(("steps", value)), _) => limits.depth = Some(value.parse()?),
                (Some((name, value)), _) => {
                    parameters.insert(name.to_owned(), value.parse()?);
                }
                (None, None) => names.push(one.to_owned()),
            },
        }
    }

    let begin = Instant::now();
    let loaded = paramcheck_labs::syntax::load(&text, &parameters);
    let system = loaded.system.ok_or_else(|| format!("{:?}", loaded.diagnostics))?;
    let engine = Engine::new(&system, rules, &budget)?;
    println!("{} bits", engine.bits());

    if names.is_empty() {
        println!("{:?}", engine.explore(None, &limits)?);
    }
    for property in system.properties.iter().filter(|property| names.contains(&property.name)) {
        let what = match engine.decide(property, reductions, &limits)? {
            Outcome::Holds(states) => format!("holds, {states} states"),
            Outcome::Within(states) => format!("not violated within the bound, {states} states"),
            Outcome::Violated(evidence) => {
                let steps = evidence.len();
                let cycle = evidence.cycle;
                let searched = evidence.searched;
                format!(
                    "violated, {steps} steps, cycle from {cycle:?}, {searched:?} states searched from its end"
                )
            }
            Outcome::Fault(fault, evidence) => format!("{fault}, after {} steps", evidence.len()),
            Outcome::Unknown(reason) => format!("unknown: {reason:?}"),
        };
        println!("{}: {what}", property.name);
    }

    println!("{:.2} s", begin.elapsed().as_secs_f64());
    Ok(())
}
