//! `paramcheck explore`: counts reachable states without checking any property.

use clap::Args;
use paramcheck_base::cluster::Cluster;
use paramcheck_base::limits::Stop;
use paramcheck_driver::{self as driver, text};
use paramcheck_interface::Options;
use paramcheck_text::counts::plural;

use crate::cli::cluster::ClusterOptions;
use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::exit::Exit;
use crate::cli::model::{Input, Subject};
use crate::cli::options::{Limits, ListLimit, ModelOptions, Presentation, ScopeOptions, SearchOptions};
use crate::cli::session::Session;

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("explore", "Count the states, transitions and deadlocks of a model");

#[derive(Args)]
#[command(after_help = "Exit codes: 0 if the counts are exact, 3 if a limit was reached.

Examples:
  paramcheck explore ring.rs --max-size 8
  paramcheck explore philo.rws --size 20 --reduction all")]
struct Arguments {
    #[command(flatten)]
    models: ModelOptions,
    #[command(flatten)]
    scope: ScopeOptions,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    search: SearchOptions,
    #[command(flatten)]
    presentation: Presentation,
    #[command(flatten)]
    listed: ListLimit,
    #[command(flatten)]
    cluster: ClusterOptions,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        session.present(self.presentation);
        let inputs = self.models.inputs(session.languages)?;
        self.cluster.each_input(session, &inputs, self.limits, &mut |session, input, cluster| {
            self.explore(session, input, cluster)
        })
    }
}

impl Arguments {
    fn explore(
        &self,
        session: &mut Session,
        input: &Input,
        cluster: Option<&dyn Cluster>,
    ) -> Result<(), Error> {
        let subject = Subject::load(session, input)?.narrow(&self.scope)?;
        let options = Options { cluster, ..self.search.options(None) };
        driver::validate(session.languages, subject.info, &options)?;
        session.header(&subject)?;
        let mut listed = 0;
        let mut unlisted = 0;
        let mut printed = Ok(());
        let explored = session.search(|session, budget| {
            subject.model.explore(&options, budget, &mut |space| {
                if space.incomplete.is_some() {
                    session.raise(Exit::Unknown);
                } else if listed >= self.listed.limit {
                    unlisted += 1;
                    return;
                }
                listed += 1;
                if printed.is_ok() {
                    printed = session.print_result(&text::state_space(&space, &session.style(false)));
                }
                if printed.is_err() {
                    budget.switch.stop(Stop::Interrupted);
                }
                session.add(|document| &mut document.state_spaces, space);
            })
        });
        printed?;
        if unlisted > 0 {
            session.describe(|file| file.unlisted = Some(unlisted));
            session.print_result(&format!("and {} (--limit)\n", plural(unlisted, "more instance")))?;
        }
        Ok(explored?)
    }
}
