//! The text syntax of rewriting trees: terms such as `Ring.1(Chain.2^40(Chain.1))`.
//!
//! ```text
//! term   = rule [ "[" state { "," state } "]" ] [ "^" number ] [ "(" term { "," term } ")" ]
//! rule   = predicate [ "." number ]
//! ```
//!
//! A rule is named by its label; the number is optional if the predicate has only one rule. The brackets list
//! the initial states of the rule's components that have several, in source order: `Chain.2[busy](Chain.1)`.
//! The terms in parentheses rewrite the rule's predicate atoms, also in source order. A rule whose only
//! predicate atom calls its own predicate can be repeated: `C.2^3(t)` is `C.2(C.2(C.2(t)))`.
//!
//! If the model has infinite types, their bounds follow the whole term: `System.1(Part0.1) with Term=4,nat=1`.
//!
//! [`parse_term`] is the inverse of [`print_term`]. Neither is recursive, so trees may be as deep as memory
//! allows.

use std::fmt::Write;

use paramcheck_rewriting_rules::rule::Rule;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeNode};

mod parse;

pub use parse::parse_term;

/// The maximum number of nodes, and of components, that [`parse_term`] accepts.
pub(crate) const MAX_TERM_SIZE: usize = 1_000_000;
/// The separator between a term and its bounds.
pub const WITH: &str = " with ";

/// The term of `tree`, a rewriting tree of `system`. A rule repeated along a path with the same initial
/// states, as in a long chain, is written once with its number of repetitions.
pub fn print_term(system: &System, tree: &RewritingTree) -> String {
    let term = print_tree(system, &system.strip_bounds(tree));
    if system.bounded.is_empty() { term } else { term + WITH + &system.bounds_text(&system.bounds(tree)) }
}

/// The term of `tree`, without bounds.
fn print_tree(system: &System, tree: &RewritingTree) -> String {
    let mut text = String::new();
    // An explicit stack of the items left to write, because trees may be deep.
    enum Item {
        Node(usize),
        Text(&'static str),
    }

    let mut items = vec![Item::Node(0)];
    while let Some(item) = items.pop() {
        let mut position = match item {
            Item::Text(separator) => {
                text.push_str(separator);
                continue;
            }
            Item::Node(position) => position,
        };

        // A chain of equal nodes is written once, with an exponent.
        let Some(mut node) = tree.nodes.get(position) else { continue };
        let mut repetitions = 1;
        while let [child] = node.children[..] {
            match tree.nodes.get(child) {
                // Children come after their parents, so this ends.
                Some(next) if next.rule == node.rule && next.initial == node.initial && child > position => {
                    position = child;
                    node = next;
                    repetitions += 1;
                }
                _ => break,
            }
        }

        print_node(system, node, &mut text);
        if repetitions > 1 {
            let _ = write!(text, "^{repetitions}");
        }
        if !node.children.is_empty() {
            items.push(Item::Text(")"));
            for (index, &child) in node.children.iter().enumerate().rev() {
                items.push(Item::Node(child));
                items.push(Item::Text(if index == 0 { "(" } else { ", " }));
            }
        }
    }
    text
}

/// A node alone: the label of its rule and the initial states that were chosen.
fn print_node(system: &System, node: &TreeNode, text: &mut String) {
    let rule = &system.rules[node.rule];
    text.push_str(&rule.label);
    let chosen = choices(rule).filter_map(|(position, atom)| {
        Some(system.types[atom.component].states.get(*node.initial.get(position)?)?.name.as_str())
    });
    let mut separator = "[";
    for state in chosen {
        text.push_str(separator);
        text.push_str(state);
        separator = ", ";
    }
    if separator != "[" {
        text.push(']');
    }
}

/// The instance atoms that may start in several states, with their positions among all instance atoms.
fn choices(rule: &Rule) -> impl Iterator<Item = (usize, &paramcheck_rewriting_rules::rule::InstanceAtom)> {
    rule.instance_atoms().enumerate().filter(|(_, atom)| atom.initial.len() > 1)
}

#[cfg(test)]
mod tests;
