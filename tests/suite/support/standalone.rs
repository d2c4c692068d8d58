//! Runs the stand-alone `mona`, and parses its verdict and satisfying example.

use std::collections::BTreeMap;

use paramcheck_rewriting_wsks::formula::{SetVariable, Variable};
use paramcheck_rewriting_wsks::query::Query;
use paramcheck_rewriting_wsks::tracks::{NodePath, Witness};

use super::tools::{Limits, Session};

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
    // MONA's names are those of the emitted program, in the order of the free variables.
    let free: Vec<SetVariable> = query
        .store
        .free_variables(query.formula)
        .iter()
        .map(|variable| match variable {
            Variable::Set(set) => *set,
            Variable::Node(_) => panic!("a free first-order variable"),
        })
        .collect();
    let example = &output[output.find("satisfying example").unwrap()..];
    let mut nodes: BTreeMap<NodePath, Vec<SetVariable>> = BTreeMap::new();
    if query.kappa == 1 {
        let lines = example.lines().filter_map(|line| line.split_once(" = {"));
        for ((_, positions), &set) in lines.zip(&free) {
            for position in positions.trim_end_matches('}').split(',').filter(|text| !text.is_empty()) {
                let depth: usize = position.parse().unwrap();
                nodes.entry(vec![1; depth]).or_default().push(set);
            }
        }
    } else {
        let tree = example.lines().skip_while(|line| !line.starts_with("Universe")).nth(1).unwrap();
        let mut path = NodePath::new();
        for (position, c) in tree.char_indices() {
            match c {
                '(' => {
                    let bits = &tree[position + 1..];
                    let bits = bits.chars().take_while(|c| "01X".contains(*c));
                    let sets = bits.zip(&free).filter(|(bit, _)| *bit == '1').map(|(_, &set)| set);
                    nodes.insert(path.clone(), sets.collect());
                }
                ',' if tree[position + 1..].starts_with('(') => {
                    // A node's bits are followed by its first child, and then by its second.
                    if tree[..position].ends_with(')') {
                        *path.last_mut().unwrap() = 2;
                    } else {
                        path.push(1);
                    }
                }
                ')' if !tree[..position].ends_with('(') => {
                    path.pop();
                }
                _ => {}
            }
        }
    }
    nodes
}
