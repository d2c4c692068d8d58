//! The structure of labels. In mCRL2, `a(1)|b` is a multiset of two actions, of which `a` has an argument. In CADP,
//! `G !1` is the gate `G` with an offer. Hiding refers to the names of actions and gates, never to their data.

use itertools::Itertools;
use paramcheck_interface::Failure;
use paramcheck_reference::lts::Lts;
use paramcheck_text::nearest::nearest;
use rustc_hash::FxHashMap;

/// Splits `text` at the characters outside parentheses that satisfy `is_separator`.
pub(crate) fn split(text: &str, is_separator: impl Fn(char) -> bool) -> impl Iterator<Item = &str> {
    let mut depth = 0_usize;
    text.split(move |letter| {
        match letter {
            '(' => depth += 1,
            ')' => depth = depth.saturating_sub(1),
            _ => return depth == 0 && is_separator(letter),
        }
        false
    })
}

/// Returns the part of a label before its first offer.
fn gate(label: &str) -> &str {
    split(label, |letter| letter == '!').next().filter(|gate| gate.ends_with(' ')).unwrap_or(label)
}

/// Returns the actions of a multi-action.
fn actions(label: &str) -> Vec<&str> {
    let parts = split(label, |letter| letter == '|').map(str::trim).collect_vec();
    if gate(label) != label || parts.len() == 1 || parts.contains(&"") { vec![label] } else { parts }
}

/// Returns the names by which an action can be hidden: its whole text, and its words outside of any data. Our own
/// labels have several, as in `out(Node#1) in(Node#2)`.
fn names(action: &str) -> impl Iterator<Item = &str> {
    let words =
        split(gate(action), |letter| " :@".contains(letter)).filter_map(|word| word.split('(').next());
    words.map(|word| word.trim_start_matches('\'')).filter(|word| !word.is_empty()).chain([action])
}

fn multi_action<'a>(actions: impl IntoIterator<Item = &'a str>) -> String {
    let text = actions.into_iter().filter(|action| *action != "tau").sorted().join("|");
    if text.is_empty() { "tau".to_owned() } else { text }
}

/// Returns one spelling for all labels that denote the same multi-action.
pub(super) fn normalized(label: &str) -> String {
    multi_action(actions(label))
}

/// Removes actions from the labels of `graphs`. Each entry of `lists` is a name, or several with commas between them.
///
/// # Errors
/// No graph has an action of such a name.
pub(super) fn hide<const N: usize>(graphs: [&Lts; N], lists: &[String]) -> Result<[Lts; N], Failure> {
    let known =
        || graphs.iter().flat_map(|graph| &graph.labels).flat_map(|label| actions(label)).flat_map(names);
    let mut hidden = Vec::new();
    for list in lists {
        if known().any(|name| name == list) {
            hidden.push(list.as_str());
        } else {
            hidden.extend(split(list, |letter| letter == ',').map(str::trim));
        }
    }
    if let Some(unknown) = hidden.iter().find(|name| !known().contains(*name)) {
        let help = nearest(unknown, known())
            .map_or("give the name of an action or a gate, without its data".to_owned(), |near| {
                format!("did you mean `{near}`?")
            });
        return Err(Failure::invalid(format!("there is no action `{unknown}` to hide"), help));
    }
    let is_visible = |action: &&str| !names(action).any(|name| hidden.contains(&name));
    Ok(graphs.map(|graph| {
        let images = graph
            .labels
            .iter()
            .map(|label| (label.as_str(), multi_action(actions(label).into_iter().filter(is_visible))));
        let images: FxHashMap<_, _> = images.collect();
        let mut result = Lts::default();
        result.append(graph, |label| &images[label]);
        result
    }))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_multi_action_is_a_multiset() {
        assert_eq!(normalized("b(x || y) | a|tau|a"), "a|a|b(x || y)");
        assert_eq!(normalized("tau|tau"), "tau");
        assert_eq!(normalized("G !z|a"), "G !z|a");
    }

    #[test]
    fn data_does_not_name_an_action() {
        assert_eq!(names("G !lock").collect_vec(), ["G", "G !lock"]);
        assert_eq!(names("report(lock, 1)").collect_vec(), ["report", "report(lock, 1)"]);
    }
}
