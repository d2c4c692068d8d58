//! `paramcheck new`: creates a commented model from a template.

use std::io;
use std::path::{Path, PathBuf};

use clap::{Args, ValueHint};
use itertools::Itertools;
use paramcheck_driver::{language_of, matches_extension};
use paramcheck_files::Mode;
use paramcheck_interface::{Failure, Info, Template};

use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::options::LanguageName;
use crate::cli::session::Session;
use crate::cli::{files, folders};
use crate::languages::Languages;
use crate::shell::{argument, quoted};

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("new", "Create a commented model from a template")
        .only_for(|info| !info.templates.is_empty())
        .without_verdict();

#[derive(Args)]
struct Arguments {
    /// The file to create; its extension, if any, selects the language. `-` prints the model instead
    #[arg(value_name = "NAME", value_hint = ValueHint::FilePath)]
    name: PathBuf,
    /// The template; by default, the language's first template
    #[arg(long, value_name = "SHAPE")]
    shape: Option<String>,
    #[command(flatten)]
    language: LanguageName,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        let info =
            language_of(session.languages, &self.name.to_string_lossy(), self.language.name.as_deref())?
                .info();
        let template = self.template(info)?;
        if files::is_stdin(&self.name) {
            return session.print(&template.instantiate("A model", "FILE"));
        }
        let path = self.path(session.languages, info)?;
        let file = files::name(&path);
        let stem = files::name(Path::new(path.file_stem().unwrap_or_default()));
        files::write(&path, Mode::Create, &template.instantiate(&stem, &file)).map_err(|error| {
            let diagnostic = files::unwritable("", &path, &error);
            match error.kind() {
                io::ErrorKind::AlreadyExists => {
                    diagnostic.help("choose another name; existing files are never overwritten")
                }
                _ => diagnostic,
            }
        })?;
        let word = quoted(&argument(&file));
        let command_line = ["paramcheck", &word].iter().chain(template.parameters).join(" ");
        session.print(&format!("{file}: written; check it with `{command_line}`\n"))
    }
}

impl Arguments {
    fn template(&self, info: &Info) -> Result<&'static Template, Failure> {
        let is_wanted =
            |template: &&Template| self.shape.as_deref().is_none_or(|shape| shape == template.name);
        info.templates.iter().find(is_wanted).ok_or_else(|| {
            let shape = self.shape.as_ref().map(|shape| format!(" `{shape}`")).unwrap_or_default();
            let names = info.templates.iter().map(|template| template.name).join(", ");
            Failure::invalid(
                format!("there is no template{shape} for {}", info.title),
                format!("possible values: {names}"),
            )
        })
    }

    /// Returns the path to write: the given name, with the language's extension added if necessary.
    fn path(&self, languages: Languages, info: &Info) -> Result<PathBuf, Error> {
        let path = &self.name;
        let text = self.name.to_string_lossy();
        let problem = match path.file_name().map(|name| name.to_string_lossy()) {
            _ if text.contains(|c: char| c.is_ascii_control()) => "contains a control character",
            Some(name) if name.trim().is_empty() => "is blank",
            // `file_name` ignores a trailing separator or dot.
            Some(name) if text.ends_with(&*name) => {
                if matches_extension(info, path) {
                    return Ok(path.clone());
                }
                if !folders::is_model(languages, path) {
                    return Ok(path.with_added_extension(info.extensions.first().unwrap_or(&"")));
                }
                "has the extension of another language"
            }
            _ => "is not a file name",
        };
        Err(Error::usage(format!("`{}` {problem}", files::name(path))))
    }
}
