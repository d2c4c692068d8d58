//! The workflow commands by which GitHub Actions attaches a message to a line of a file.

use std::fmt;
use std::path::{Component, Path, PathBuf};

use paramcheck_text::diagnostic::Severity;

use crate::diagnostic::severity_name;

/// A message about a file, which is displayed as one line.
pub(super) struct Annotation<'a> {
    pub severity: Severity,
    pub file: &'a str,
    pub line: Option<usize>,
    pub title: &'a str,
    pub message: &'a str,
}

/// Returns the absolute path of a file, or else the name as it is, such as that of standard input.
///
/// GitHub takes a relative path as relative to the repository, whatever the working directory of the step. It finds the
/// repository in an absolute path by its prefix, so links stay unresolved.
fn absolute(file: &str) -> String {
    let path = match std::path::absolute(file) {
        Ok(path) if Path::new(file).exists() => path,
        _ => return file.to_owned(),
    };
    let mut normal = PathBuf::new();
    for component in path.components() {
        if component == Component::ParentDir {
            normal.pop();
        } else {
            normal.push(component);
        }
    }
    normal.display().to_string()
}

impl fmt::Display for Annotation<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let escape = |text: &str| text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A");
        let [file, title] = [&absolute(self.file), self.title]
            .map(|text| escape(text).replace(':', "%3A").replace(',', "%2C"));
        let line = self.line.map(|line| format!(",line={line}")).unwrap_or_default();
        writeln!(
            formatter,
            "::{} file={file}{line},title={title}::{}",
            severity_name(self.severity),
            escape(self.message)
        )
    }
}
