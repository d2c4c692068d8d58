//! The results of `paramcheck test` as JUnit XML, which most CI systems display.

use paramcheck_text::diagnostic::{Diagnostic, Severity};
use paramcheck_text::printable;
use paramcheck_text::source::SourceFile;

/// One expected result, a warning, or a file that could not be tested.
pub(super) struct TestCase {
    pub file: String,
    pub name: String,
    pub outcome: TestOutcome,
}

impl TestCase {
    /// Describes a warning about `model`. It is a failure if `--deny` has raised its `severity`.
    pub(super) fn of_warning(warning: &Diagnostic, severity: Severity, model: &SourceFile) -> Self {
        let mut name = format!("warning {}", warning.code.id);
        if let Some(label) = warning.labels.first() {
            name += &format!(" in line {}", model.line_column(label.span.start).0);
        }
        let outcome = match severity {
            Severity::Error => TestOutcome::Failed(warning.message.clone()),
            Severity::Warning => TestOutcome::Warned(warning.message.clone()),
        };
        TestCase { file: model.name.clone(), name, outcome }
    }
}

pub(super) enum TestOutcome {
    Passed,
    /// The model has a warning with this message, which does not fail the test.
    Warned(String),
    /// The result differs, as this text describes.
    Failed(String),
    /// The file is invalid, or a limit was reached before it had results.
    Untested,
}

pub(super) fn xml(cases: &[TestCase]) -> String {
    let escape = |text: &str| quick_xml::escape::escape(&*printable::escape(text)).into_owned();
    let mut body = String::new();
    let mut failures = 0;
    let mut errors = 0;
    for TestCase { file, name, outcome } in cases {
        let child = match outcome {
            TestOutcome::Passed => String::new(),
            TestOutcome::Warned(text) => format!("<system-err>{}</system-err>", escape(text)),
            TestOutcome::Failed(text) => {
                failures += 1;
                format!(r#"<failure message="{}"/>"#, escape(text))
            }
            TestOutcome::Untested => {
                errors += 1;
                r#"<error message="it could not be tested; see the log"/>"#.to_owned()
            }
        };
        body += &format!(
            "    <testcase classname=\"{}\" name=\"{}\">{child}</testcase>\n",
            escape(file),
            escape(name)
        );
    }
    let counts = format!(r#"tests="{}" failures="{failures}" errors="{errors}""#, cases.len());
    format!(
        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n  <testsuite name=\"paramcheck\" {counts}>\n{body}  </testsuite>\n</testsuites>\n"
    )
}
