//! Runs the stand-alone `mona`, and parses its verdict and satisfying example.

use paramcheck_rewriting_wsks::query::Query;
use paramcheck_rewriting_wsks::tracks::Witness;
use paramcheck_test_support::tools::{Limits, Session};

/// The output of `mona` for a program that it must accept and finish.
pub(crate) fn run(program: &str) -> String {
    match run_within(program, Limits::default()) {
        Ok(output) => output,
        Err(how) => panic!("{how}\n{program}"),
    }
}

/// The output of `mona` for a program.
///
/// # Errors
/// `mona` ended without a verdict. The message describes how.
pub(crate) fn run_within(program: &str, limits: Limits) -> Result<String, String> {
    let mut session = Session::within(limits);
    session.write("question.mona", program);
    let output = session.run("mona", &["-q", "question.mona"]).ok_or("the time limit was reached")?;
    let text = format!("{}{}", output.stdout, output.stderr);
    if output.code == Some(0) { Ok(text) } else { Err(format!("{}: {text}", output.end())) }
}

/// Whether the output states that the formula has a model.
pub(crate) fn is_satisfiable(output: &str) -> bool {
    if output.contains("Formula is unsatisfiable") {
        return false;
    }
    assert!(output.contains("satisfying example") || output.contains("Formula is valid"), "{output}");
    true
}

/// Parses the satisfying example of a query over words or trees.
pub(crate) fn witness(query: &Query, output: &str) -> Witness {
    paramcheck_rewriting_wsks::mona::output::witness(query, output).unwrap().unwrap()
}
