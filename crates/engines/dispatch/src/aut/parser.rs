//! Reads the Aldébaran format: a header `des (initial, transitions, states)`, and one line `(from, "label", to)` for each
//! transition. The invisible action is `tau`, or `i` without quotes.

use paramcheck_reference::graph::{Graph, Numbering};
use paramcheck_reference::lts::{LabelId, Lts, Transition};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::syntax::UNEXPECTED;
use paramcheck_text::index::Idx;
use paramcheck_text::source::Span;

/// The reachable part of a file.
pub(super) struct Parsed {
    /// The transition system, in breadth-first order.
    pub(super) lts: Lts,
    /// For each of its states, the number in the file.
    pub(super) numbers: Numbering<u64>,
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

pub(super) fn parse(text: &str) -> Result<Parsed, Diagnostic> {
    let mut lines =
        text.trim_start_matches('\u{feff}').lines().map(str::trim).filter(|line| !line.is_empty());
    let error = |line: &str, message: String, help: &str| {
        let start = line.as_ptr().addr() - text.as_ptr().addr();
        Diagnostic::new(&UNEXPECTED, message, Span::new(start, start + line.len()), "").help(help)
    };
    let header = lines.next().unwrap_or(&text[..0]);
    let numbers = header.strip_prefix("des").and_then(fields);
    let Some((initial, Ok(count), states)) =
        numbers.map(|(first, middle, last)| (first, middle.parse::<usize>(), last))
    else {
        return Err(error(
            header,
            "expected a header".to_owned(),
            "write `des (INITIAL, TRANSITIONS, STATES)`",
        ));
    };
    let exists = |line, state: u64| {
        let missing = || {
            error(
                line,
                format!("there is no state {state}"),
                &format!("the header declares {states} states, numbered from 0"),
            )
        };
        if state < states { Ok(state) } else { Err(missing()) }
    };
    exists(header, initial)?;
    let mut labels = Numbering::from_iter(["tau"]);
    let mut edges = Vec::new();
    for line in lines {
        let Some((from, Some(text), to)) = fields(line).map(|(from, text, to)| (from, label(text), to))
        else {
            return Err(error(
                line,
                "expected a transition".to_owned(),
                "write `(FROM, \"LABEL\", TO)`, on a line of its own",
            ));
        };
        edges.push((exists(line, from)?, LabelId::new(labels.insert_full(text).0), exists(line, to)?));
    }
    if edges.len() != count {
        let message = format!("the header declares {count} transitions, but there are {}", edges.len());
        return Err(error(header, message, "the file may be incomplete"));
    }
    edges.sort_unstable();
    let graph = Graph::of([initial], |&state| {
        let own = edges[edges.partition_point(|edge| edge.0 < state)..].iter();
        own.take_while(move |edge| edge.0 == state).map(|&(_, label, to)| (label, to))
    });
    let mut lts = Lts::new(labels.into_iter().map(str::to_owned).collect(), Vec::new());
    for steps in graph.transitions {
        lts.push(false, steps.into_iter().map(|(label, to)| Transition::new(label, to as u32)));
    }
    Ok(Parsed { lts, numbers: graph.states })
}
