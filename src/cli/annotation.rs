//! The workflow commands by which GitHub Actions attaches a message to a line of a file.

use std::fmt;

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

impl fmt::Display for Annotation<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let escape = |text: &str| text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A");
        let [file, title] =
            [self.file, self.title].map(|text| escape(text).replace(':', "%3A").replace(',', "%2C"));
        let line = self.line.map(|line| format!(",line={line}")).unwrap_or_default();
        writeln!(
            formatter,
            "::{} file={file}{line},title={title}::{}",
            severity_name(self.severity),
            escape(self.message)
        )
    }
}
