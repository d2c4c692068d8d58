//! The corpus: the models in `examples/` and `tests/cases/`, each with its cases in `expected.toml`.

use std::fs;
use std::path::Path;
use std::sync::{Arc, LazyLock};

use itertools::Itertools;
use paramcheck::cli::expected::{
    Case, DIAGNOSTICS, Expectations, {self},
};
use paramcheck::languages::ALL;
use paramcheck::{Language, SourceFile};

use super::scale;

/// Cases with more recorded states or stores are left to the long run.
const MAX_SHORT_STATES: u64 = 3_000;

/// A model with its expected results under one configuration.
pub(crate) struct Entry {
    /// The model's language.
    pub language: &'static dyn Language,
    /// The model's text. Its name is its path from the repository's root.
    pub source: Arc<SourceFile>,
    /// The configuration and the results.
    pub case: Case,
}

/// The file with this path from the repository's root.
pub(crate) fn read(path: &str) -> SourceFile {
    let text = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path));
    SourceFile::new(path, text.unwrap_or_else(|error| panic!("{path}: {error}")))
}

/// The names of the files and folders in `folder`, in order.
fn names(folder: &str) -> impl Iterator<Item = String> + use<> {
    let entries = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(folder)).into_iter().flatten();
    entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).sorted()
}

/// The names of the models in `folder`, in order.
pub(crate) fn models(folder: &str) -> Vec<String> {
    let extensions = || ALL.iter().flat_map(|language| language.info().extensions);
    names(folder).filter(|name| extensions().any(|it| name.ends_with(&format!(".{it}")))).collect()
}

/// The folders at or below `top` that have models or an `expected.toml`.
pub(crate) fn folders(top: &str) -> Vec<String> {
    let is_used = names(top).contains(expected::FILE_NAME) || !models(top).is_empty();
    let below = names(top).flat_map(|name| folders(&format!("{top}/{name}")));
    is_used.then(|| top.to_owned()).into_iter().chain(below).collect()
}

/// The contents of the `expected.toml` in a folder such as `examples/rings`.
pub(crate) fn expectations(folder: &str) -> Expectations {
    let source = read(&format!("{folder}/{}", expected::FILE_NAME));
    expected::read(&source).unwrap_or_else(|problems| panic!("{}: {problems:#?}", source.name))
}

/// The entries of a folder, without its subfolders.
pub(crate) fn entries(folder: &str) -> Vec<Entry> {
    let entry = |case: Case| Entry {
        language: paramcheck::language_of(ALL, &case.file, None).unwrap(),
        source: Arc::new(read(&format!("{folder}/{}", case.file))),
        case,
    };
    expectations(folder).cases.into_iter().map(entry).collect()
}

/// The entries of `examples/` that also belong to a folder of `tests/cases`, by the note `case-of`.
pub(crate) fn examples_of(folder: &str) -> impl Iterator<Item = &'static Entry> {
    static EXAMPLES: LazyLock<Vec<Entry>> =
        LazyLock::new(|| folders("examples").iter().flat_map(|folder| entries(folder)).collect());
    let models = EXAMPLES.chunk_by(|first, second| first.source.name == second.source.name);
    models.filter(move |cases| cases[0].case.configuration.notes["case-of"] == folder).flatten()
}

/// A recorded count of a case. Those that `paramcheck test` cannot compare are in the notes.
pub(crate) fn count(case: &Case, key: &str) -> Option<u64> {
    let compared = case.configuration.facts.get(key).map(|count| count.parse().unwrap());
    compared.or(case.configuration.notes[key].as_u64())
}

impl Entry {
    /// The path and the position of the case, for messages.
    pub(crate) fn name(&self) -> String {
        format!("{} (case {})", self.source.name, self.case.position + 1)
    }

    /// Whether an error is expected.
    pub(crate) fn is_rejected(&self) -> bool {
        self.case.configuration.facts.get(DIAGNOSTICS).is_some_and(|codes| codes.contains('E'))
    }

    /// Whether the entry is marked as slow, or has many states.
    pub(crate) fn is_slow(&self) -> bool {
        let size = count(&self.case, "stores").or(count(&self.case, "states"));
        self.case.configuration.notes["slow"] == true || size > Some(MAX_SHORT_STATES)
    }

    /// Whether this run of the tests includes the entry.
    pub(crate) fn is_included(&self) -> bool {
        scale::is_long() || !self.is_slow()
    }
}
