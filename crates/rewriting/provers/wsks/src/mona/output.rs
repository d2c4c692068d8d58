//! Reads what the standalone program `mona -q` prints for a query that [`emit::mona`](crate::emit::mona) wrote.
//!
//! MONA lists variables in the order of their declarations, which is that of the query's free variables.

use crate::formula::{SetVariable, Variable};
use crate::query::Query;
use crate::tracks::{NodePath, Witness};

/// The output has no verdict, contradicts itself, or has a malformed example.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("its output has no readable verdict")]
pub struct Unreadable;

/// Returns the satisfying example in `output`, or `None` if MONA reports that `query` is unsatisfiable.
///
/// # Errors
/// See [`Unreadable`].
pub fn witness(query: &Query, output: &str) -> Result<Option<Witness>, Unreadable> {
    let is_unsatisfiable = output.lines().any(|line| line == "Formula is unsatisfiable");
    let example = match output.split_once("satisfying example") {
        None if is_unsatisfiable => return Ok(None),
        Some((_, example)) if !is_unsatisfiable => example,
        _ => return Err(Unreadable),
    };
    let mut sets = Vec::new();
    for variable in query.store.free_variables(query.formula) {
        let Variable::Set(set) = variable else { unreachable!("the free variables of a query are sets") };
        sets.push(*set);
    }
    let witness = if query.kappa == 1 { word(example, &sets) } else { tree(example, &sets) };
    witness.map(Some).ok_or(Unreadable)
}

/// Reads an example in WS1S, which has a line like `X = {0,2}` for each set.
fn word(example: &str, sets: &[SetVariable]) -> Option<Witness> {
    let mut values = example.lines().filter_map(|line| line.split_once(" = {"));
    let mut witness = Witness::new();
    for &set in sets {
        let (_, positions) = values.next()?;
        for position in positions.strip_suffix('}')?.split_terminator(',') {
            // The narrow type bounds the length of the path.
            let depth: u16 = position.parse().ok()?;
            witness.entry(vec![1; usize::from(depth)]).or_default().push(set);
        }
    }
    values.next().is_none().then_some(witness)
}

/// Reads an example in WS2S. A tree is `()` or `(BITS,TREE,TREE)`, with `0`, `1` or `X` (either) for each set.
fn tree(example: &str, sets: &[SetVariable]) -> Option<Witness> {
    let mut rest = example.lines().skip_while(|line| !line.starts_with("Universe")).nth(1)?;
    let mut witness = Witness::new();
    let mut path = NodePath::new();
    loop {
        while !rest.starts_with("()") {
            let (bits, children) = rest.strip_prefix('(')?.split_once(',')?;
            if bits.len() != sets.len() || bits.contains(|bit| !matches!(bit, '0' | '1' | 'X')) {
                return None;
            }
            let members = bits.chars().zip(sets).filter(|(bit, _)| *bit == '1').map(|(_, &set)| set);
            witness.insert(path.clone(), members.collect());
            path.push(1);
            rest = children;
        }
        rest = rest.strip_prefix("()")?;
        // The end of a second child is the end of its parent.
        while path.pop_if(|child| *child == 2).is_some() {
            rest = rest.strip_prefix(')')?;
        }
        let Some(child) = path.last_mut() else { return rest.is_empty().then_some(witness) };
        *child = 2;
        rest = rest.strip_prefix(',')?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::formula::Store;

    fn sets() -> [SetVariable; 2] {
        let mut store = Store::new();
        ["A", "B"].map(|name| store.new_set(name.to_owned()))
    }

    #[test]
    fn only_a_complete_word_is_read() {
        let [a, b] = sets();
        let text = "A  X 101\nB  X XX1\n\nA = {0,2}\nB = {2}";
        assert_eq!(word(text, &[a, b]), Some([(vec![], vec![a]), (vec![1, 1], vec![a, b])].into()));
        assert_eq!(word(text, &[a]), None);
        assert!((0..text.len()).all(|end| word(&text[..end], &[a, b]).is_none()));
    }

    #[test]
    fn only_a_complete_tree_is_read() {
        let [a, b] = sets();
        let text = "Universe <univ>:\n(1X,(00,(),(11,(),())),(01,(),()))";
        let nodes = [(vec![], vec![a]), (vec![1], vec![]), (vec![1, 2], vec![a, b]), (vec![2], vec![b])];
        assert_eq!(tree(text, &[a, b]), Some(nodes.into()));
        assert_eq!(tree(text, &[a]), None);
        assert!((0..text.len()).all(|end| tree(&text[..end], &[a, b]).is_none()));
    }
}
