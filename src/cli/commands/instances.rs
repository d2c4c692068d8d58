//! `paramcheck instances`: counts and lists the instances of a parameterized model.

use clap::Args;
use itertools::Itertools;
use paramcheck_driver::text;
use paramcheck_interface::Instances;
use paramcheck_text::counts::decimal;
use paramcheck_text::{columns, printable};

use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::exit::Exit;
use crate::cli::model::Subject;
use crate::cli::options::{Limits, ListLimit, ModelOptions, Presentation, ScopeOptions};
use crate::cli::session::Session;
use crate::cli::supervisor;

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("instances", "Count and list the instances of a parameterized model")
        .only_for_all_sizes()
        .without_verdict();

#[derive(Args)]
#[command(after_help = "Examples:
  paramcheck instances ring.rs --max-size 6
  paramcheck instances ring.rs --size 20 --limit 0                only count them
  paramcheck instances ring.rs --tree \"Ring.1(Chain.2(Chain.1))\"  components and interactions")]
struct Arguments {
    #[command(flatten)]
    model: ModelOptions,
    #[command(flatten)]
    scope: ScopeOptions,
    #[command(flatten)]
    limits: Limits,
    #[command(flatten)]
    presentation: Presentation,
    #[command(flatten)]
    listed: ListLimit,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::enforce(self.limits);
        session.present(self.presentation);
        let input = self.model.single(session)?;
        let subject = Subject::load(session, &input)?;
        let family = subject.family("`instances`")?;
        let selection = self
            .scope
            .selection()?
            .ok_or(Error::usage("select instances with --size, --max-size or --tree"))?;
        let found = session.search(|_, budget| family.instances(&selection, self.listed.limit, budget))?;
        if found.incomplete.is_some() {
            session.raise(Exit::Unknown);
        }
        session.header(&subject)?;
        session.print(&self.describe(&found, &session.style(false)))?;
        session.add(|document| &mut document.instances, found);
        Ok(())
    }
}

impl Arguments {
    fn describe(&self, found: &Instances, style: &text::Style) -> String {
        let mut rows = vec![["size", "instances"].map(str::to_owned).to_vec()];
        rows.extend(found.counts.iter().map(|count| vec![count.size.to_string(), decimal(&count.instances)]));
        let mut lines = table(&rows, 2);
        for (size, listed) in &found.listed.iter().chunk_by(|instance| instance.size) {
            for (number, instance) in (1..).zip(listed) {
                let label =
                    if found.listed.len() == 1 { String::new() } else { format!(", instance {number}") };
                lines += &format!("  size {size}{label}: {}\n", printable::escape(&instance.instance));
                if !self.presentation.quiet {
                    lines += &text::details(&instance.details, style);
                }
            }
        }
        let total = found.counts.iter().map(|count| count.instances.parse().unwrap_or(usize::MAX));
        if !found.listed.is_empty() && total.fold(0, usize::saturating_add) > found.listed.len() {
            lines += "  and more (--limit)\n";
        }
        lines.extend(found.incomplete.iter().map(|unknown| format!("  incomplete: {}\n", unknown.text)));
        lines
    }
}

/// Formats an indented table. The first `numeric` columns are right-aligned.
pub(super) fn table(rows: &[Vec<String>], numeric: usize) -> String {
    let width = |column| {
        columns::width(rows.iter().filter_map(|row| row.get(column)).map(String::as_str), columns::NAMES)
    };
    let widths = (0..rows.first().map_or(0, Vec::len)).map(width).collect_vec();
    let line = |row: &Vec<String>| {
        let mut cells =
            row.iter().zip(&widths).enumerate().map(|(column, (cell, &width))| match column < numeric {
                true => format!("{cell:>width$}"),
                false => format!("{cell:width$}"),
            });
        format!("  {}\n", printable::escape(cells.join("  ").trim_end()))
    };
    rows.iter().map(line).collect()
}
