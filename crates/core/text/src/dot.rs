//! The writer for DOT, the graph language of Graphviz. All DOT output goes through this module.
//!
//! The caller chooses node identifiers, which must be words or numbers. All other text is quoted here.

use std::fmt::{Display, Write as _};

/// Pairs of attribute names and values. The writer quotes the values.
pub(crate) type Attributes<'a> = &'a [(&'a str, &'a str)];

/// A graph under construction.
#[derive(Clone, Debug)]
pub struct Graph {
    text: String,
    /// The edge operator, `->` or `--`.
    arrow: &'static str,
    /// The number of open clusters.
    depth: usize,
}

impl Graph {
    /// Starts a directed graph, with `heading` in comments above it.
    pub fn directed(name: &str, heading: &str) -> Graph {
        Graph::new("digraph", "->", name, heading)
    }

    /// Starts an undirected graph, with `heading` in comments above it.
    pub fn undirected(name: &str, heading: &str) -> Graph {
        Graph::new("graph", "--", name, heading)
    }

    fn new(kind: &str, arrow: &'static str, name: &str, heading: &str) -> Graph {
        let heading = super::comment::lines("// ", heading);
        Graph { text: format!("{heading}{kind} {} {{\n", quoted(name)), arrow, depth: 0 }
    }

    /// Sets the default attributes for `what` (`graph`, `node` or `edge`) in the rest of the current graph or
    /// cluster.
    pub fn defaults(&mut self, what: &str, attributes: Attributes<'_>) {
        self.statement(what, None, attributes);
    }

    /// Adds a node, or adds attributes to an existing node.
    pub fn node(&mut self, id: impl Display, attributes: Attributes<'_>) {
        self.statement(&id.to_string(), None, attributes);
    }

    /// Adds an edge.
    pub fn edge(&mut self, from: impl Display, to: impl Display, attributes: Attributes<'_>) {
        self.statement(&format!("{from} {} {to}", self.arrow), None, attributes);
    }

    /// Adds a node with an HTML `label`, which the caller must escape.
    pub fn html_node(&mut self, id: impl Display, label: &str, attributes: Attributes<'_>) {
        self.statement(&id.to_string(), Some(format!("label=<{label}>")), attributes);
    }

    /// Adds a node whose label consists of left-aligned lines.
    pub fn note(&mut self, id: impl Display, lines: &[String], attributes: Attributes<'_>) {
        let lines: String = lines.iter().map(|line| escaped(line) + "\\l").collect();
        self.statement(&id.to_string(), Some(format!("label=\"{lines}\"")), attributes);
    }

    /// Begins a cluster, which contains everything up to [`end_cluster`](Self::end_cluster). `number` must be
    /// unique in the graph.
    pub fn begin_cluster(&mut self, number: usize, attributes: Attributes<'_>) {
        let _ = writeln!(self.text, "{:1$}subgraph cluster_{number} {{", "", 2 * (self.depth + 1));
        self.depth += 1;
        for (name, value) in attributes {
            self.statement(&format!("{name}={}", quoted(value)), None, &[]);
        }
    }

    /// Ends the innermost cluster.
    pub fn end_cluster(&mut self) {
        let _ = writeln!(self.text, "{:1$}}}", "", 2 * self.depth);
        self.depth = self.depth.saturating_sub(1);
    }

    fn statement(&mut self, what: &str, first: Option<String>, attributes: Attributes<'_>) {
        let attributes = attributes.iter().map(|(name, value)| format!("{name}={}", quoted(value)));
        let attributes: Vec<String> = first.into_iter().chain(attributes).collect();
        let attributes =
            if attributes.is_empty() { String::new() } else { format!(" [{}]", attributes.join(", ")) };
        let _ = writeln!(self.text, "{:1$}{what}{attributes};", "", 2 * (self.depth + 1));
    }

    /// Closes the graph and returns its text.
    pub fn finish(self) -> String {
        self.text + "}\n"
    }
}

/// Returns `text` as a quoted string.
fn quoted(text: &str) -> String {
    format!("\"{}\"", escaped(text))
}

/// Escapes `text` for a quoted string, in which a backslash would begin a Graphviz escape sequence.
fn escaped(text: &str) -> String {
    let mut result = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '"' | '\\' => result.extend(['\\', character]),
            '\n' => result.push_str("\\n"),
            character if crate::printable::is_control(character) => result.push('\u{fffd}'),
            character => result.push(character),
        }
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_are_quoted() {
        let mut graph = Graph::directed("a \"b\"", "by\nhand");
        graph.defaults("node", &[("shape", "box")]);
        graph.begin_cluster(1, &[("label", "\\N")]);
        graph.node("t1", &[("label", "two\nlines\t"), ("style", "rounded,filled")]);
        graph.end_cluster();
        graph.edge("t1", 2, &[]);
        graph.note("n", &["left\"".to_owned()], &[("shape", "note")]);
        let expected = r#"// by
// hand
digraph "a \"b\"" {
  node [shape="box"];
  subgraph cluster_1 {
    label="\\N";
    t1 [label="two\nlines�", style="rounded,filled"];
  }
  t1 -> 2;
  n [label="left\"\l", shape="note"];
}
"#;
        pretty_assertions::assert_eq!(graph.finish(), expected);
    }
}
