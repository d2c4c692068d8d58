//! `paramcheck explain`: explains a diagnostic code, a technical term, or a phrase of a verdict.

pub(super) mod glossary;

use clap::Args;
use itertools::Itertools;
use paramcheck_driver::codes;
use paramcheck_text::nearest::nearest;

use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::exit::Exit;
use crate::cli::session::Session;
use crate::diagnostic::severity_name;

pub(super) const COMMAND: Command =
    Command::new::<Explain>("explain", "Explain a diagnostic code or a technical term").without_verdict();

#[derive(Args)]
struct Explain {
    /// A code such as E0201, or a term such as trap. If omitted, all are listed
    #[arg(value_name = "CODE|TERM")]
    words: Vec<String>,
}

impl Run for Explain {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        if self.words.is_empty() {
            let codes = codes::all()
                .map(|code| format!("{}  {:<7}  {}\n", code.id, severity_name(code.severity), code.title));
            let terms = glossary::wrap(&format!("Terms: {}", glossary::names().unique().join(", ")));
            return Ok(session.console.print(&format!("{}\n{terms}", codes.format("")))?);
        }
        // A term may consist of several words.
        let whole = self.words.join(" ");
        let is_list = !glossary::is_term(&whole) && self.words.iter().all(|word| explain(word).is_some());
        let is_phrase = !is_list && explain(&whole).is_some();
        let words = if is_phrase { std::slice::from_ref(&whole) } else { &self.words };
        match words.iter().map(|word| explain(word).ok_or(word)).collect::<Result<Vec<_>, _>>() {
            Ok(texts) => session.console.print(&texts.join("\n"))?,
            Err(word) => {
                let near = nearest(&word.to_uppercase(), codes::all().map(|code| code.id))
                    .or_else(|| nearest(&whole.to_lowercase(), glossary::names()));
                let hint = near.map(|near| format!("did you mean `{near}`? ")).unwrap_or_default();
                let help = format!("{hint}`paramcheck explain` lists all codes and terms");
                session.fail(&format!("there is no code or term `{word}`"), &help, Exit::InputError);
            }
        }
        Ok(())
    }
}

fn explain(word: &str) -> Option<String> {
    let Some(code) = codes::find(word.trim()) else { return glossary::define_phrase(word) };
    Some(format!(
        "{} ({}): {}\n\n{}\n",
        code.id,
        severity_name(code.severity),
        code.title,
        code.explanation.trim()
    ))
}
