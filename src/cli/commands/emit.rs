//! `paramcheck emit`: exports a model or a property for another tool.

use clap::Args;
use itertools::Itertools;
use paramcheck_driver as driver;
use paramcheck_interface::{About, Failure, Needs, Output};
use paramcheck_text::nearest::{nearest, suggestion};

use super::instances::table;
use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::model::{Input, Subject};
use crate::cli::options::{
    Destination, EngineOptions, Limits, ModelOptions, PropertyOptions, ScopeOptions, SearchOptions,
};
use crate::cli::outputs::{self, Format};
use crate::cli::session::Session;
use crate::cli::supervisor;

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("emit", "Export a model or a property for another tool").without_verdict();

const ENGINE_HELP: &str = "The tool that will read a state space (cadp, mcrl2) or a C program: esbmc, cbmc, 2ls, cpachecker, symbiotic";

#[derive(Args)]
#[command(after_help = "Without --as, lists the formats for the model's language.

Examples:
  paramcheck emit ring.rs
  paramcheck emit ring.rs --as promela --size 4 -o ring.pml")]
#[command(mut_arg("engine", |argument| argument.help(ENGINE_HELP).long_help(ENGINE_HELP)))]
struct Arguments {
    #[command(flatten)]
    model: ModelOptions,
    #[command(flatten)]
    properties: PropertyOptions,
    #[command(flatten)]
    scope: ScopeOptions,
    #[command(flatten)]
    engines: EngineOptions,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    search: SearchOptions,
    #[command(flatten)]
    destination: Destination,
    /// In a transition system, turn these actions into tau
    #[arg(long, value_name = "LIST")]
    hide: Vec<String>,
    /// Minimize a transition system modulo strong, divbranching, branching or weak bisimilarity
    #[arg(long, value_name = "RELATION")]
    modulo: Option<String>,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::enforce(self.limits);
        let input = self.model.single(session)?;
        let Destination { format, output } = &self.destination;
        let format = match (format, output) {
            (Some(name), _) => find(session, &input, name)?,
            (None, Some(_)) => {
                return Err(Error::usage("give --as FORMAT; `paramcheck emit FILE` lists the formats"));
            }
            (None, None) => {
                let rows = input
                    .language
                    .info()
                    .formats
                    .iter()
                    .map(|format| vec![format.name.into(), format.help.into()]);
                return session.print(&format!("formats for --as:\n{}", table(&rows.collect_vec(), 0)));
            }
        };
        let Output { name, extensions, needs, .. } = *format;
        Format { name, extensions }.check_option("--output", output.as_deref(), session.languages)?;
        if name != "lts" && (self.modulo.is_some() || !self.hide.is_empty()) {
            return Err(Error::usage(format!(
                "--hide and --modulo have no effect on `--as {name}`; use `--as lts`"
            )));
        }
        let engine =
            self.engines.engine.iter().at_most_one().map_err(|_| Error::usage("give one --engine"))?;

        let mut subject = Subject::load(session, &input)?.narrow(&self.scope)?;
        let properties =
            if self.properties.is_given() { subject.select(session, &self.properties)? } else { Vec::new() };
        let options = self.search.options(Some(&self.engines));
        driver::validate(session.languages, subject.info, &options)?;
        let budget = supervisor::budget();
        let result = match (needs, &properties[..]) {
            (Needs::CheckResult, &[id]) => Some(subject.check_one(session, id, &options, &budget)?),
            (Needs::CheckResult, _) => {
                return Err(Error::usage(format!("`--as {name}` needs one --property")));
            }
            _ => None,
        };
        let about = About {
            properties: &properties,
            result: result.as_ref(),
            engine: engine.map(String::as_str),
            hidden: &self.hide,
            modulo: self.modulo.as_deref(),
            options,
            ..About::default()
        };
        outputs::deliver_bytes(session, output.as_deref(), &subject.model.emit(name, &about, &budget)?)
    }
}

fn find(session: &Session, input: &Input, name: &str) -> Result<&'static Output, Failure> {
    let info = input.language.info();
    if let Some(format) = info.formats.iter().find(|format| format.name == name) {
        return Ok(format);
    }
    let names = || info.formats.iter().map(|format| format.name);
    let has = |info: &paramcheck_interface::Info| info.formats.iter().any(|format| format.name == name);
    if session.languages.iter().any(|language| has(language.info())) {
        driver::require(session.languages, info, &format!("`--as {name}`"), &has)?;
    }
    let help = match nearest(name, names()) {
        Some(near) => suggestion(near),
        None => format!("the available formats are {}", names().join(", ")),
    };
    Err(Failure::invalid(format!("there is no format `{name}`"), help))
}
