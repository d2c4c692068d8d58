//! The titles and explanations of all diagnostic codes, looked up by id.
//!
//! Each is a file `codes/ID.md` next to `src`: a heading, a paragraph or two, a small example under `Wrong:`, and
//! its correction under `Right:`. Tests load the examples that are models: the wrong example must produce exactly
//! this code, and the right example no diagnostic.

use include_dir::{Dir, File, include_dir};
use itertools::Itertools;
use paramcheck_text::diagnostic::{Code, CodeInfo, Severity};

static FILES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/codes");

/// The documentation of a diagnostic code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The code: `E` or `W` and four digits.
    pub id: &'static str,
    /// The severity of its diagnostics.
    pub severity: Severity,
    /// A summary in a few words.
    pub title: &'static str,
    /// The text that `paramcheck explain` prints.
    pub explanation: &'static str,
}

impl Entry {
    fn read(file: &'static File<'static>) -> Option<Self> {
        let id = file.path().file_stem()?.to_str()?;
        let (title, explanation) = file.contents_utf8()?.strip_prefix("# ")?.split_once('\n')?;
        let severity = CodeInfo::new(id).severity;
        Some(Entry { id, severity, title: title.trim_end(), explanation: explanation.trim_start() })
    }
}

/// Returns all entries. The first two digits form a group, in which errors precede warnings.
pub fn all() -> impl Iterator<Item = Entry> {
    FILES.files().filter_map(Entry::read).sorted_by_key(|entry| (entry.id.get(1..3), entry.id))
}

/// Returns the entry with this id, ignoring case.
pub fn find(id: &str) -> Option<Entry> {
    FILES.get_file(format!("{}.md", id.to_uppercase())).and_then(Entry::read)
}

/// Returns the explanation of a code. It is empty for a code of a language that is defined outside this project.
pub fn explanation(code: Code) -> &'static str {
    find(code.id).map_or("", |entry| entry.explanation)
}
