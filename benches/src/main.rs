//! The benchmark runner: `cargo measure [TABLE…]`.
//!
//! `tables.toml` describes each table by its [`rows`] and its [`columns`]. The runner builds the program, runs their
//! commands in a [`shell`], prints the table, and updates its copy in the [`book`].

#![allow(clippy::print_stdout, clippy::print_stderr, reason = "a tool for developers")]

mod book;
mod columns;
mod families;
mod rows;
mod shell;
mod strategy;

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;

use clap::Parser;
use clap::builder::PossibleValuesParser;
// Only its features are needed, so that `cargo measure` reuses the build of the tests.
use paramcheck_test_features as _;
use paramcheck_test_support::upstream;
use serde::Deserialize;

use crate::columns::Measurements;
use crate::shell::Shell;

/// Measures the tables of benches/tables.toml, and updates them in the book.
#[derive(Parser)]
struct Arguments {
    /// The tables [default: all that the book shows]
    #[arg(value_parser = PossibleValuesParser::new(tables().into_keys().map(|name| &*name.leak())))]
    tables: Vec<String>,
    /// Measure this program instead of building one
    #[arg(long)]
    program: Option<PathBuf>,
    /// Print a generated model instead; the commands of a table use this
    #[arg(long, num_args = 2, value_names = ["FAMILY", "SIZE"])]
    generate: Vec<String>,
}

/// An entry of `tables.toml`.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Table {
    /// The same commands for each row.
    Each(Measurements),
    /// The output of a command.
    Command(String),
    Work,
    Methods,
    Edits,
}

fn main() {
    let arguments = Arguments::parse();
    let given = arguments.program.map(|path| path.canonicalize().expect("the program exists"));
    std::env::set_current_dir(root()).expect("the repository exists");
    if let [family, size] = &arguments.generate[..] {
        print!("{}", families::generate(family, size));
        return;
    }

    let shell = Shell::new(&given.unwrap_or_else(build));
    let commit = shell.require("git rev-parse --short HEAD", &[]).output;
    let corpus = LazyCell::new(|| strategy::run_corpus(&shell));

    let tables = tables();
    let names = if arguments.tables.is_empty() { book::names() } else { arguments.tables };
    for name in names {
        let text = match &tables[&name] {
            Table::Each(measurements) if measurements.upstream && !upstream::is_available() => {
                println!("## {name}\n\nSkipped: it needs {}.\n", upstream::VARIABLE);
                continue;
            }
            Table::Each(measurements) => measurements.run(&shell),
            Table::Command(command) => shell.require(command, &[]).output,
            Table::Work => strategy::work(&corpus),
            Table::Methods => strategy::methods(&shell, &corpus),
            Table::Edits => strategy::edits(&shell, &corpus),
        };
        println!("## {name}\n\n{text}");
        book::update(&name, commit.trim(), &text);
    }
}

fn tables() -> BTreeMap<String, Table> {
    toml_edit::de::from_str(&read("benches/tables.toml")).unwrap_or_else(|error| panic!("{error}"))
}

/// Builds the release binary with the allocator of the packages, and returns its path.
fn build() -> PathBuf {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--release", "--bin", "paramcheck", "--target-dir", "target"]);
    cargo.args(["--features", "mimalloc"]);
    assert!(cargo.status().expect("cargo starts").success(), "the build has failed");
    root().join("target/release/paramcheck")
}

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).parent().expect("this crate is in the repository")
}

/// Reads a file of the repository.
fn read(path: impl AsRef<Path>) -> String {
    let path = root().join(path);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_table_of_the_book_is_defined_and_has_rows() {
        let tables = tables();
        assert!(book::names().len() >= 8);
        for name in book::names() {
            assert!(tables.contains_key(&name), "{name}");
        }

        for (name, table) in tables {
            if let Table::Each(measurements) = table {
                assert!(!measurements.rows().is_empty(), "{name}");
            }
        }
    }
}
