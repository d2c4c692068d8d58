//! Compiled expressions and statements.
//!
//! A binder has a plan for its names. In `exists m in net, c in Client: m.done & c == m.src`, the fields of `m` range over
//! the members of `net`, and `m.done` is tested before `c` gets a value.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::model::Arithmetic;
use paramcheck_rewriting_rules::component::TypeId;

use super::fields::FieldId;
use super::types::{TypeRef, Value};

/// The position of the value of a name. No two names of one step or condition have the same.
pub(crate) type Slot = u8;

/// The number of slots.
pub(crate) const SLOTS: usize = 1 << Slot::BITS;

/// A parameter or a bound name.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) struct Name {
    pub(crate) slot: Slot,
    pub(crate) ty: TypeRef,
}

/// An expression. A condition has the value 0 or 1.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Node {
    Constant(Value),
    Name(Slot),
    Size(TypeId),
    /// A runtime error.
    Fault,
    Read(FieldId, Vec<Node>),
    Not(Box<Node>),
    /// A conjunction, which is evaluated from left to right.
    All(Vec<Node>),
    Any(Vec<Node>),
    Arithmetic(Arithmetic, Box<[Node; 2]>),
    Compare(Comparison, Box<[Node; 2]>),
    /// Whether a set that a step has chosen has a value of this type.
    Member(TypeRef, Box<[Node; 2]>),
    If(Box<[Node; 3]>),
    Exists(Box<Binder>),
    /// The sum of a term over the bindings that satisfy the conjuncts.
    Sum(Box<Binder>, Box<Node>),
    Defined(Box<Defined>),
}

/// A quantified condition or a comparison with a count, together with the [definition](super::definitions) that names it.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Defined {
    pub(crate) field: FieldId,
    pub(crate) operands: Vec<Node>,
    pub(crate) condition: Node,
}

/// Some names, with the conditions that they must satisfy.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Binder {
    pub(crate) names: Vec<Name>,
    pub(crate) conjuncts: Vec<Node>,
    /// The stages of a search for values. The first chooses nothing.
    pub(crate) stages: Vec<Stage>,
}

/// The choice of some names, and the positions of the conjuncts that are tested right after it.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) struct Stage {
    pub(crate) choice: Choice,
    pub(crate) tests: Vec<usize>,
}

/// A way to give values to names.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(crate) enum Choice {
    Nothing,
    /// Each value of the type of a name.
    Value(Name),
    /// Each member of a set that matches a `pattern`. That satisfies the `conjunct` at this position.
    Member {
        set: FieldId,
        pattern: Vec<Pattern>,
        conjunct: usize,
    },
}

/// One field of a member.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum Pattern {
    Binds(Name),
    SameAs(Slot),
    Constant(Value),
}

/// A statement. All its expressions read the state before the step.
pub(crate) enum Statement {
    /// An assignment. Without a value, it assigns `any`.
    Assign {
        field: FieldId,
        operands: Vec<Node>,
        value: Option<Node>,
    },
    Let(Slot, Node),
    If(Node, Vec<Statement>, Vec<Statement>),
    For(Binder, Vec<Statement>),
    Fail,
}

/// Whether `left` compares with `right` in this way.
#[inline]
pub(crate) fn compare(left: Value, comparison: Comparison, right: Value) -> bool {
    comparison.holds(left.abs_diff(Value::MIN).into(), right.abs_diff(Value::MIN).into())
}

/// Returns the result of a computation, unless that has a runtime error.
pub(crate) fn compute(left: Value, operator: Arithmetic, right: Value) -> Option<Value> {
    operator.apply(left.into(), right.into())?.try_into().ok()
}

impl Node {
    /// Returns the negation, with `Not` only where it cannot move inward.
    pub(crate) fn negated(self) -> Node {
        match self {
            Node::Constant(value) => Node::Constant(1 - value),
            Node::Not(inner) => *inner,
            Node::All(parts) => Node::Any(parts.into_iter().map(Node::negated).collect()),
            Node::Any(parts) => Node::All(parts.into_iter().map(Node::negated).collect()),
            Node::Compare(comparison, sides) => Node::Compare(comparison.negated(), sides),
            other => Node::Not(other.into()),
        }
    }

    /// Returns the conjunction of some conditions, without those that are constant.
    pub(crate) fn all(parts: Vec<Node>) -> Node {
        let mut flat: Vec<Node> = parts.into_iter().flat_map(Node::into_conjuncts).collect();
        if flat.contains(&Node::Constant(0)) {
            return Node::Constant(0);
        }
        match flat.len() {
            0 => Node::Constant(1),
            1 => flat.remove(0),
            _ => Node::All(flat),
        }
    }

    /// Returns the disjunction of some conditions, without those that are constant.
    pub(crate) fn any(parts: Vec<Node>) -> Node {
        Node::all(parts.into_iter().map(Node::negated).collect()).negated()
    }

    pub(crate) fn into_conjuncts(self) -> Vec<Node> {
        match self {
            Node::All(parts) => parts,
            Node::Constant(1) => Vec::new(),
            other => vec![other],
        }
    }

    /// Lists the nodes right below it.
    pub(crate) fn parts(&self) -> impl Iterator<Item = &Node> {
        let (most, last): (&[Node], Option<&Node>) = match self {
            Node::Constant(_) | Node::Name(_) | Node::Size(_) | Node::Fault => (&[], None),
            Node::Read(_, parts) | Node::All(parts) | Node::Any(parts) => (parts, None),
            Node::Not(inner) => (&[], Some(inner)),
            Node::Arithmetic(_, both) | Node::Compare(_, both) | Node::Member(_, both) => (&both[..], None),
            Node::If(parts) => (&parts[..], None),
            Node::Exists(binder) => (&binder.conjuncts, None),
            Node::Sum(binder, summand) => (&binder.conjuncts, Some(summand)),
            Node::Defined(defined) => (&[], Some(&defined.condition)),
        };
        most.iter().chain(last)
    }

    /// Whether the node or one below it passes a `test`.
    pub(crate) fn contains(&self, test: &impl Fn(&Node) -> bool) -> bool {
        test(self) || self.parts().any(|part| part.contains(test))
    }

    /// Whether it reads a field that passes a `test`.
    pub(crate) fn reads(&self, test: &impl Fn(FieldId) -> bool) -> bool {
        self.contains(&|part| matches!(part, Node::Read(field, _) if test(*field)))
    }

    pub(crate) fn uses(&self, slot: Slot) -> bool {
        self.contains(&|part| *part == Node::Name(slot))
    }
}

impl Choice {
    /// Returns the names that it gives values to.
    pub(crate) fn names(&self) -> Vec<Name> {
        let mut names = Vec::new();
        match self {
            Choice::Nothing => {}
            Choice::Value(name) => names.push(*name),
            Choice::Member { pattern, .. } => {
                for part in pattern {
                    if let Pattern::Binds(name) = part {
                        names.push(*name);
                    }
                }
            }
        }
        names
    }
}
