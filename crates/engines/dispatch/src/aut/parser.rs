//! Reads the Aldébaran format: a header `des (initial, transitions, states)`, and one line `(from, "label", to)` for each
//! transition. The invisible action is `tau`, or `i` without quotes.

use std::io::{BufRead, Read};

use itertools::Itertools;
use paramcheck_interface::Failure;
use paramcheck_reference::graph::Numbering;
use paramcheck_reference::lts::{LabelId, Lts, Transition};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::syntax::UNEXPECTED;
use paramcheck_text::graph::Lists;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::Span;

use super::labels;

/// The reachable part of a file.
pub(super) struct Parsed {
    /// The transition system, in breadth-first order.
    pub(super) lts: Lts,
    /// For each of its states, the number in the file.
    pub(super) numbers: Vec<u64>,
}

/// Splits `(first, middle, last)`, whose outer fields are numbers.
fn fields(line: &str) -> Option<(u64, &str, u64)> {
    let (first, rest) = line.trim().strip_prefix('(')?.strip_suffix(')')?.split_once(',')?;
    let (middle, last) = rest.rsplit_once(',')?;
    Some((first.trim().parse().ok()?, middle.trim(), last.trim().parse().ok()?))
}

fn label(text: &str) -> Option<&str> {
    let label = match text.strip_prefix('"') {
        Some(rest) => rest.strip_suffix('"')?,
        None if text == "i" => "tau",
        None if text.contains('"') => return None,
        None => text,
    };
    (!label.is_empty()).then_some(label)
}

/// The maximum length of a line, in bytes. It stops an endless read from a device.
const MAX_LINE: u64 = 1 << 24;

/// The nonblank lines of a file.
struct Lines<R> {
    reader: R,
    /// The number of bytes at the start of the file to which diagnostics can point.
    quotable: usize,
    line: String,
    /// The number of the current line, from 1, and its offset in bytes.
    number: usize,
    offset: usize,
}

impl<R: BufRead> Lines<R> {
    /// Moves to the next line. Returns whether there is one.
    fn advance(&mut self) -> Result<bool, Diagnostic> {
        loop {
            self.offset += self.line.len();
            self.number += 1;
            self.line.clear();
            match (&mut self.reader).take(MAX_LINE).read_line(&mut self.line) {
                Ok(0) => return Ok(false),
                Ok(_) if self.line.trim_start().is_empty() => {}
                Ok(_) => return Ok(true),
                Err(error) => {
                    return Err(
                        self.error(format!("cannot read the file: {error}"), "is this the right file?")
                    );
                }
            }
        }
    }

    fn span(&self) -> Span {
        let start = self.offset + self.line.len() - self.line.trim_start().len();
        Span::new(start, start + self.line.trim().len())
    }

    fn error(&self, message: String, help: &str) -> Diagnostic {
        let error = Diagnostic::new(&UNEXPECTED, message, self.span(), "").help(help);
        if self.span().end <= self.quotable {
            return error;
        }
        Diagnostic {
            message: format!("line {}: {}", self.number, error.message),
            labels: Vec::new(),
            ..error
        }
    }
}

/// The states of a file, numbered densely.
struct States {
    /// The number that the header declares.
    declared: u64,
    /// The numbers that occur, if the transitions are too few to reach all declared states.
    sparse: Option<Numbering<u64>>,
}

impl States {
    fn index(&mut self, number: u64, lines: &Lines<impl BufRead>) -> Result<u32, Diagnostic> {
        if number >= self.declared {
            let help = format!("the header declares {} states, numbered from 0", self.declared);
            return Err(lines.error(format!("there is no state {number}"), &help));
        }
        let index = self.sparse.as_mut().map_or(number, |sparse| sparse.insert_full(number).0 as u64);
        u32::try_from(index).map_err(|_| lines.error("too many states".to_owned(), "the limit is 2^32"))
    }
}

/// A transition between indices of [`States`], without its source.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Edge {
    label: u32,
    target: u32,
}

/// Reads a file that begins with `head` and continues in `rest`, one line at a time.
pub(super) fn parse(head: &str, rest: &mut dyn BufRead, budget: &Budget) -> Result<Parsed, Failure> {
    let reader = head.as_bytes().chain(rest);
    let mut lines = Lines { reader, quotable: head.len(), line: String::new(), number: 0, offset: 0 };
    lines.advance()?;
    let header = lines.line.trim_start_matches('\u{feff}').trim_start().strip_prefix("des").and_then(fields);
    let Some((initial, Ok(count), declared)) =
        header.map(|(first, middle, last)| (first, middle.parse::<u64>(), last))
    else {
        return Err(lines
            .error("expected a header".to_owned(), "write `des (INITIAL, TRANSITIONS, STATES)`")
            .into());
    };
    let mut miscounted =
        lines.error(format!("the header declares {count} transitions"), "the file may be incomplete");
    let mut states = States { declared, sparse: (declared / 2 > count).then(Numbering::default) };
    let initial = states.index(initial, &lines)?;
    let mut written = Numbering::from_iter(["tau".to_owned()]);
    let mut edges = Vec::new();
    let mut pace = budget.pace();
    while lines.advance()? {
        pace()?;
        let Some((from, Some(text), to)) =
            fields(&lines.line).map(|(from, text, to)| (from, label(text), to))
        else {
            let help = "write `(FROM, \"LABEL\", TO)`, on a line of its own";
            return Err(lines.error("expected a transition".to_owned(), help).into());
        };
        let label =
            written.get_index_of(text).unwrap_or_else(|| written.insert_full(text.to_owned()).0) as u32;
        edges.push((states.index(from, &lines)?, Edge { label, target: states.index(to, &lines)? }));
    }
    if edges.len() as u64 != count {
        miscounted.message += &format!(", but there are {}", edges.len());
        return Err(miscounted.into());
    }
    let indices = states.sparse.as_ref().map_or(declared as usize, Numbering::len);
    let successors = Lists::new(indices, edges.iter().copied());
    drop(edges);

    // Several spellings can denote one multi-action.
    let mut names = Numbering::default();
    let labels: Vec<_> =
        written.iter().map(|text| LabelId::new(names.insert_full(labels::normalized(text)).0)).collect();
    let mut lts = Lts::new(names.into_iter().collect(), Vec::new());

    // Number the reachable states breadth first.
    let mut order = vec![initial];
    let mut positions = vec![None; indices];
    positions[initial as usize] = Some(0);
    while let Some(&state) = order.get(lts.states()) {
        pace()?;
        let steps = successors.of(state).iter().sorted_unstable().map(|edge| {
            let position = *positions[edge.target as usize].get_or_insert_with(|| {
                order.push(edge.target);
                order.len() as u32 - 1
            });
            Transition::new(labels[edge.label as usize], position)
        });
        lts.push(false, steps);
    }
    let number =
        |index: u32| states.sparse.as_ref().map_or(u64::from(index), |sparse| sparse[index as usize]);
    Ok(Parsed { lts, numbers: order.into_iter().map(number).collect() })
}
