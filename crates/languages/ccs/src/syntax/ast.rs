//! The syntax tree of a process file, with source spans.
//!
//! Both languages share the tree; the parser decides which constructs each language allows. Sequences,
//! choices, parallel compositions, prefixes and postfix operators are stored as lists. The nesting of
//! parentheses therefore bounds the depth of the tree, and the recursion depth of every traversal.

use paramcheck_reference::relation::Relation;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

/// A parsed file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Model {
    /// The items, in source order.
    pub items: Vec<Item>,
}

/// A top-level item of a file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Item {
    /// `NAME = P;`
    Definition(Definition),
    /// `set NAME = {a, b};`
    Set(ActionSet),
    /// `system P;`
    System(SystemItem),
    /// `check …;`
    Check(CheckItem),
}

impl Item {
    /// Returns the span of the item.
    pub fn span(&self) -> Span {
        match self {
            Item::Definition(definition) => definition.span,
            Item::Set(set) => set.span,
            Item::System(system) => system.span,
            Item::Check(check) => check.span,
        }
    }
}

/// `NAME = P;`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Definition {
    /// The name of the constant.
    pub name: Ident,
    /// The process that the constant denotes.
    pub(crate) body: Process,
    /// The span of the definition, without the `;`.
    pub span: Span,
}

/// `set NAME = {a, b};`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ActionSet {
    /// The name of the set.
    pub name: Ident,
    /// The actions.
    pub(crate) members: Vec<Ident>,
    /// The span of the item, without the `;`.
    pub span: Span,
}

/// `system P;`
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SystemItem {
    /// The process to verify.
    pub(crate) body: Process,
    /// The span of the item, without the `;`.
    pub span: Span,
}

/// A property declaration: `check NAME = …;` or `check deadlock;`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CheckItem {
    /// The name of the property; `None` for an unnamed `deadlock`.
    pub name: Option<Ident>,
    /// The requirement to verify.
    pub(crate) goal: Goal,
    /// The span of the item, without the `;`.
    pub span: Span,
}

/// The requirement that a `check` item states.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Goal {
    /// `deadlock`: every reachable state has a step or is terminated.
    Deadlock,
    /// `always φ`
    Always(Formula),
    /// `eventually φ`
    Eventually(Formula),
    /// `ltl φ`
    Ltl(Formula),
    /// `P ~ Q`, or another relation. An absent process stands for `system`.
    Comparison(Relation, [Option<Process>; 2]),
    /// `P |= φ`. An absent process stands for `system`.
    Satisfaction {
        process: Option<Process>,
        formula: Modal,
        /// The formula as written, on one line.
        text: String,
    },
}

/// A Hennessy-Milner formula; see [`paramcheck_reference::modal::Part`]. The other operators are abbreviations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Modal {
    Not(Box<Modal>),
    And(Vec<Modal>),
    /// `<a, b>φ` or `<<a, b>>φ`. No list of actions stands for all of them.
    Diamond {
        is_weak: bool,
        actions: Option<Vec<Action>>,
        inner: Box<Modal>,
    },
    Until(Box<Modal>, Action, Box<Modal>),
    Diverges(Box<Modal>),
}

/// An atom of a temporal formula.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Atom {
    /// `did a`
    Did(Action),
    /// `can a`
    Can(Action),
    /// `terminated`
    Terminated(Span),
    /// The `a` in `<<a>>` and `[[a]]`: the next step is labeled `a`.
    Takes(Action),
    /// The `true` in `<<true>>` and `[[true]]`: any step is taken.
    TakesAny(Span),
}

/// A formula. After `always` or `eventually`, it contains only `!`, `&`, `|`, `did`, `can` and `terminated`.
pub(crate) type Formula = paramcheck_temporal::formula::Formula<Atom>;

/// An occurrence of an action in the source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Action {
    /// The action.
    pub(crate) kind: ActionKind,
    /// The span of the occurrence.
    pub(crate) span: Span,
}

/// An action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ActionKind {
    /// `tau`
    Tau,
    /// `a`, `'a`, `a@x`, `a@[x, y]`
    Visible {
        /// The name of the action.
        name: Ident,
        /// Whether this is the co-action.
        is_co: bool,
        /// The peers that perform the action, in a choreography.
        place: Place,
    },
}

/// The peers that perform an action of a choreography.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Place {
    /// No peer is given. This is the case for all CCS actions; in a property of a choreography, it matches
    /// any peers.
    Anywhere,
    /// `@x`
    At(Ident),
    /// `@[x, y]`
    Between(Ident, Ident),
}

/// A process or choreography.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Process {
    /// The outermost construct.
    pub(crate) kind: ProcessKind,
    /// The span of the process.
    pub(crate) span: Span,
}

impl Process {
    /// Returns the names of the constants in the process.
    pub(crate) fn constants(&self) -> Vec<&str> {
        match &self.kind {
            ProcessKind::Nil | ProcessKind::Action(_) => Vec::new(),
            ProcessKind::Constant(name) => vec![name],
            ProcessKind::Prefix(_, inside) | ProcessKind::Loop(inside) | ProcessKind::Postfix(inside, _) => {
                inside.constants()
            }
            ProcessKind::Sequence(parts) | ProcessKind::Choice(parts) | ProcessKind::Parallel(parts, _) => {
                parts.iter().flat_map(Process::constants).collect()
            }
        }
    }

    /// Returns the text of each action that the process performs, or to which it relabels another.
    pub(crate) fn actions(&self) -> Vec<String> {
        match &self.kind {
            ProcessKind::Nil | ProcessKind::Constant(_) => Vec::new(),
            ProcessKind::Action(action) => vec![super::print::action(action)],
            ProcessKind::Prefix(actions, inside) => {
                actions.iter().map(super::print::action).chain(inside.actions()).collect()
            }
            ProcessKind::Loop(inside) => inside.actions(),
            ProcessKind::Postfix(inside, operators) => {
                let mut actions = inside.actions();
                for operator in operators {
                    let PostfixKind::Relabel(renamings) = &operator.kind else { continue };
                    for Renaming { new, .. } in renamings {
                        actions.extend([new.text.clone(), format!("'{}", new.text)]);
                    }
                }
                actions
            }
            ProcessKind::Sequence(parts) | ProcessKind::Choice(parts) | ProcessKind::Parallel(parts, _) => {
                parts.iter().flat_map(Process::actions).collect()
            }
        }
    }
}

/// The constructs of both languages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ProcessKind {
    /// `0`
    Nil,
    /// `NAME`
    Constant(String),
    /// `a.b.P` (CCS), with at least one action.
    Prefix(Vec<Action>, Box<Process>),
    /// `a@x`, `a@[x, y]`, `tau` (choreographies)
    Action(Action),
    /// `*(P)` (choreographies)
    Loop(Box<Process>),
    /// `P \ {a} [b/a] ^ 2` (CCS), with at least one operator. The operand has no postfix operator of its own.
    Postfix(Box<Process>, Vec<Postfix>),
    /// `P; Q; …`, with at least two operands.
    Sequence(Vec<Process>),
    /// `P + Q + …`, with at least two operands.
    Choice(Vec<Process>),
    /// `P | Q | …`, with at least two operands, all joined by the same operator.
    Parallel(Vec<Process>, ParallelOperator),
}

/// A parallel operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ParallelOperator {
    /// `|` (CCS)
    Synchronize,
    /// `|[a, 'b]|` (CSP)
    Hoare(Vec<Action>),
    /// `||` (choreographies)
    Interleave,
}

/// An occurrence of a postfix operator in the source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Postfix {
    /// The operator.
    pub(crate) kind: PostfixKind,
    /// The span of the operator.
    pub(crate) span: Span,
}

/// A postfix operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PostfixKind {
    /// `\ {a, b}`
    Restrict(Vec<Ident>),
    /// `\ NAME`
    RestrictSet(Ident),
    /// `[b/a, …]`
    Relabel(Vec<Renaming>),
    /// `^ n`
    Power(u32),
}

/// `new/old` in a relabeling.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Renaming {
    /// The action as seen from outside.
    pub(crate) new: Ident,
    /// The action that the operand performs.
    pub(crate) old: Ident,
}
