//! The two dialects of the Aldébaran format (`.aut`).
//!
//! The invisible action is `i` for CADP and `tau` for mCRL2. Each tool takes the other's spelling for a visible action, and
//! then computes wrong weak equivalences without a warning. The format has no comments in which to say which one is meant.

use std::fmt::Write as _;

use paramcheck_base::limits::Budget;
use paramcheck_interface::Failure;
use paramcheck_reference::lts::Lts;

/// The invisible action of our state spaces, and of mCRL2.
const TAU: &str = "tau";

/// The invisible action of CADP.
const CADP_TAU: &str = "i";

/// The tool that reads a file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reader {
    Cadp,
    Mcrl2,
    /// Either of them.
    Any,
}

/// Writes a state space for the tool `engine`, or else so that both tools read it alike.
///
/// # Errors
/// The tool is unknown, it is needed but not given, or the budget is exhausted.
pub(super) fn write(lts: &Lts, engine: Option<&str>, budget: &Budget) -> Result<String, Failure> {
    let reader = match engine {
        Some("cadp") => Reader::Cadp,
        Some("mcrl2") => Reader::Mcrl2,
        None => Reader::Any,
        Some(other) => {
            return Err(Failure::invalid(format!("`{other}` does not read `--as lts`"), "use cadp or mcrl2"));
        }
    };
    if reader == Reader::Any && lts.steps().any(|(_, label, _)| label == TAU) {
        return Err(Failure::invalid(
            "the state space has invisible steps, which CADP and mCRL2 spell differently",
            "add `--engine cadp` to write them as `i`, or `--engine mcrl2` to write them as `tau`",
        ));
    }
    Ok(lts.to_aut_with(|label| spelling(label, reader), budget)?)
}

/// Spells a label so that the reader takes it as invisible only if it is. Distinct labels remain distinct.
fn spelling(label: &str, reader: Reader) -> String {
    if label == TAU && reader == Reader::Cadp {
        return CADP_TAU.to_owned();
    }

    // CADP allows only printable ASCII.
    let is_for_cadp = reader != Reader::Mcrl2;
    let mut spelled = String::new();
    for letter in label.chars() {
        let is_reserved = is_for_cadp && (label == CADP_TAU || !(' '..='~').contains(&letter));
        if is_reserved || letter == '"' {
            let _ = write!(spelled, "<U+{:04X}>", u32::from(letter));
        } else {
            spelled.push(letter);
        }
    }
    spelled
}
