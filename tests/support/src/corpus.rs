//! The corpus: the models in `examples/` and `tests/cases/`, each with its cases in `expected.toml`.
//!
//! The [`upstream`] models belong to it if they are available.

use std::fs;
use std::sync::{Arc, LazyLock};

use itertools::Itertools;
use paramcheck_expected as expected;
use paramcheck_expected::{Case, Expectations};
use paramcheck_interface::Language;
use paramcheck_text::diagnostic::render::render;
use paramcheck_text::source::SourceFile;

use crate::scale::Tier;
use crate::{root, upstream};

/// The extensions of the models of all languages.
pub const EXTENSIONS: [&str; 8] = ["rws", "rs", "ccs", "cwb", "chor", "labs", "rcp", "cub"];

/// A model with its expected results under one configuration.
pub struct Entry {
    /// The model's text. Its name is its path from the repository's root.
    pub source: Arc<SourceFile>,
    /// The configuration and the results.
    pub case: Case,
}

/// The file with this path from the repository's root, which may stand for an upstream model.
pub fn read(path: &str) -> SourceFile {
    let text = fs::read_to_string(root().join(upstream::resolve(path)));
    SourceFile::new(path, text.unwrap_or_else(|error| panic!("{path}: {error}")))
}

/// The names of the files and folders in `folder`, in order.
fn names(folder: &str) -> impl Iterator<Item = String> + use<> {
    let entries = fs::read_dir(root().join(folder)).into_iter().flatten();
    entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).sorted()
}

/// Whether a path has one of the [`EXTENSIONS`].
pub(crate) fn is_model(path: &str) -> bool {
    path.rsplit_once('.').is_some_and(|(_, extension)| EXTENSIONS.contains(&extension))
}

/// The names of the models in `folder`, in order. Those of an upstream folder are the ones with cases.
pub fn models(folder: &str) -> Vec<String> {
    if folder.starts_with(upstream::FOLDER) {
        return expectations(folder).cases.into_iter().map(|case| case.file).sorted().dedup().collect();
    }
    names(folder).filter(|name| is_model(name)).collect()
}

/// The models on which a random test once failed, from a folder of `tests/regressions`.
pub fn regressions(folder: &str) -> Vec<SourceFile> {
    let folder = format!("tests/regressions/{folder}");
    let sources = models(&folder).iter().map(|name| read(&format!("{folder}/{name}"))).collect_vec();
    assert!(!sources.is_empty(), "{folder} has no models");
    sources
}

/// The folders at or below `top` that have models or an `expected.toml`.
pub fn folders(top: &str) -> Vec<String> {
    let is_used = names(top).any(|name| name == expected::FILE_NAME || is_model(&name));
    let below = names(top).flat_map(|name| folders(&format!("{top}/{name}")));
    is_used.then(|| top.to_owned()).into_iter().chain(below).collect()
}

/// The `folders` whose models can be read: all of them, or only our own.
pub fn available<'a>(folders: &[&'a str]) -> Vec<&'a str> {
    let mut folders = folders.to_vec();
    folders.retain(|folder| upstream::is_available() || !folder.starts_with(upstream::FOLDER));
    folders
}

/// The available folders of the whole corpus.
pub fn all_folders() -> Vec<String> {
    available(&["examples", "tests/cases", upstream::FOLDER]).into_iter().flat_map(folders).collect()
}

/// The contents of the `expected.toml` in a folder such as `examples/rings`.
pub fn expectations(folder: &str) -> Expectations {
    let source = read(&format!("{folder}/{}", expected::FILE_NAME));
    expected::read(&source).unwrap_or_else(|problems| {
        panic!("{}", problems.iter().map(|problem| render(&source, problem)).join("\n"))
    })
}

/// The entries of a folder, without its subfolders.
pub fn entries(folder: &str) -> Vec<Entry> {
    let entry = |case: Case| Entry { source: Arc::new(read(&format!("{folder}/{}", case.file))), case };
    expectations(folder).cases.into_iter().filter(|case| !needs_z3(case)).map(entry).collect()
}

/// Whether the expected results of a case need Z3. Such a case is not among the [`entries`].
pub fn needs_z3(case: &Case) -> bool {
    case.configuration.notes["needs"] == "z3"
}

/// The entries of `examples/` that also belong to a folder of `tests/cases`, by the note `case-of`.
pub fn examples_of(folder: &str) -> impl Iterator<Item = &'static Entry> {
    static EXAMPLES: LazyLock<Vec<Entry>> =
        LazyLock::new(|| folders("examples").iter().flat_map(|folder| entries(folder)).collect());
    let models = EXAMPLES.chunk_by(|first, second| first.source.name == second.source.name);
    models.filter(move |cases| cases[0].case.configuration.notes["case-of"] == folder).flatten()
}

/// A recorded count of a case. Those that `paramcheck test` cannot compare are in the notes.
pub fn count(case: &Case, key: &str) -> Option<u64> {
    let compared = case.configuration.counts.get(key).map(|count| count.parse().unwrap());
    compared.or(case.configuration.notes[key].as_u64())
}

/// The first tier of tests that checks a case, by the note `tier`.
pub fn tier(case: &Case) -> Tier {
    match case.configuration.notes["tier"].as_str() {
        None => Tier::Quick,
        Some("thorough") => Tier::Thorough,
        Some("nightly") => Tier::Nightly,
        Some(other) => panic!("{}: there is no tier `{other}`", case.file),
    }
}

impl Entry {
    /// The model's language, which must be one of `languages`.
    pub fn language<'a>(&self, languages: &[&'a dyn Language]) -> &'a dyn Language {
        paramcheck_driver::language_of(languages, &self.case.file, None).unwrap()
    }

    /// The path and the position of the case, for messages.
    pub fn name(&self) -> String {
        format!("{} (case {})", self.source.name, self.case.position + 1)
    }

    /// Whether an error is expected.
    pub fn is_rejected(&self) -> bool {
        self.case.configuration.diagnostics.iter().flatten().any(|code| code.starts_with('E'))
    }
}

/// The cases of a folder of `tests/cases`, including the examples that belong to it, ordered by file name.
pub fn cases(folder: &str) -> Vec<Case> {
    let mut cases = expectations(&format!("tests/cases/{folder}")).cases;
    cases.extend(examples_of(folder).map(|entry| entry.case.clone()));
    cases.sort_by(|first, second| first.file.cmp(&second.file));
    cases
}

/// The text of a case such as `rewriting/table1/star.rws`, or of the example that stands for it.
pub fn read_case(name: &str) -> SourceFile {
    let path = format!("tests/cases/{name}");
    if root().join(&path).exists() {
        return read(&path);
    }
    let (folder, file) = name.rsplit_once('/').unwrap();
    let example = examples_of(folder).find(|entry| entry.case.file == file);
    SourceFile::clone(&example.unwrap_or_else(|| panic!("there is no case {name}")).source)
}
