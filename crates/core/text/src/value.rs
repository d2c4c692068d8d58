//! The values of variables and arguments in a trace, for all languages.
//!
//! A semantics builds a [`Value`] with its structure, and every output is made from that. It prints in the syntax of a model,
//! as in `{ack {client: Client#1}}`. The module `given` reads the values that come from a file.

mod given;

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

/// The value of a variable or of an argument.
#[derive(Clone, Debug)]
pub enum Value {
    /// A Boolean.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// A control state, or a value of an enumeration.
    Symbol(String),
    /// The name of an agent or of an opaque value, or a process term. A trace file also stores all the following as text.
    Text(String),
    /// A value of an optional type. It prints as its content, or as `none`.
    Optional(Option<Box<Value>>),
    /// A record.
    Record(Arc<[Field]>),
    /// The name of a variant and its fields, of which it may have none.
    Variant(String, Arc<[Field]>),
    /// A set, in a fixed order.
    Set(Arc<[Value]>),
    /// A sequence.
    Sequence(Arc<[Value]>),
}

/// A value with a name: a field of a record, or an argument of an action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Field {
    /// The name.
    pub name: String,
    /// The value.
    pub value: Value,
}

impl Field {
    /// Creates a field.
    pub fn new(name: impl Into<String>, value: Value) -> Field {
        Field { name: name.into(), value }
    }

    /// Looks up a value by its name.
    pub fn find<'a>(fields: &'a [Field], name: &str) -> Option<&'a Value> {
        fields.iter().find(|field| field.name == name).map(|field| &field.value)
    }
}

/// A reason why a state or a run violates a property: an agent, or the value of a quantified name as in `i = Cache#1`.
#[derive(Clone, Debug)]
pub struct Witness {
    /// The quantified name, if there is one.
    pub name: Option<String>,
    /// The value or the agent.
    pub value: Value,
}

impl Witness {
    /// Creates the witness that is an agent.
    pub fn agent(name: impl Into<String>) -> Witness {
        Witness { name: None, value: Value::Text(name.into()) }
    }

    /// Creates the witness that is the value of a quantified name.
    pub fn named(name: impl Into<String>, value: Value) -> Witness {
        Witness { name: Some(name.into()), value }
    }
}

/// A witness equals its text in a trace file.
impl PartialEq for Witness {
    fn eq(&self, other: &Witness) -> bool {
        self.name == other.name && self.value.prints_as(&other.value.to_string())
    }
}

impl fmt::Display for Witness {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.name {
            Some(name) => write!(formatter, "{name} = {}", self.value),
            None => self.value.fmt(formatter),
        }
    }
}

impl Value {
    /// The absent value of an optional type.
    pub const NONE: Value = Value::Optional(None);

    /// Returns this value as a present one of an optional type.
    #[must_use]
    pub fn some(self) -> Value {
        Value::Optional(Some(Box::new(self)))
    }

    /// Returns the content of a present optional value, and any other value unchanged.
    pub fn unwrapped(&self) -> &Value {
        match self {
            Value::Optional(Some(content)) => content.unwrapped(),
            other => other,
        }
    }

    /// Whether the value prints as `text`.
    pub fn prints_as(&self, text: &str) -> bool {
        match self {
            Value::Symbol(own) | Value::Text(own) => own == text,
            other => other.to_string().as_str() == text,
        }
    }
}

/// A value equals its text in a trace file, which has only Booleans, integers and strings.
impl PartialEq for Value {
    fn eq(&self, other: &Value) -> bool {
        match (self.unwrapped(), other.unwrapped()) {
            (Value::Bool(left), Value::Bool(right)) => left == right,
            (Value::Int(left), Value::Int(right)) => left == right,
            (Value::Bool(_) | Value::Int(_), _) | (_, Value::Bool(_) | Value::Int(_)) => false,
            (Value::Symbol(text) | Value::Text(text), value)
            | (value, Value::Symbol(text) | Value::Text(text)) => value.prints_as(text),

            (Value::Optional(_), Value::Optional(_)) => true,
            (Value::Record(left), Value::Record(right)) => left == right,
            (Value::Variant(name, left), Value::Variant(other, right)) => name == other && left == right,
            (Value::Set(left), Value::Set(right)) | (Value::Sequence(left), Value::Sequence(right)) => {
                left == right
            }
            _ => false,
        }
    }
}

impl Eq for Value {}

impl Hash for Value {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        match self.unwrapped() {
            Value::Bool(value) => value.hash(hasher),
            Value::Int(value) => value.hash(hasher),
            Value::Symbol(text) | Value::Text(text) => text.hash(hasher),
            other => other.to_string().hash(hasher),
        }
    }
}

impl fmt::Display for Value {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Value::Bool(value) => value.fmt(formatter),
            Value::Int(value) => value.fmt(formatter),
            Value::Symbol(text) | Value::Text(text) => text.fmt(formatter),
            Value::Optional(None) => formatter.write_str("none"),
            Value::Optional(Some(content)) => content.fmt(formatter),
            Value::Record(fields) => write_list(formatter, '{', fields, '}'),
            Value::Variant(name, fields) if fields.is_empty() => name.fmt(formatter),
            Value::Variant(name, fields) => {
                write!(formatter, "{name} ")?;
                write_list(formatter, '{', fields, '}')
            }
            Value::Set(members) => write_list(formatter, '{', members, '}'),
            Value::Sequence(elements) => write_list(formatter, '[', elements, ']'),
        }
    }
}

impl fmt::Display for Field {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}: {}", self.name, self.value)
    }
}

fn write_list(
    formatter: &mut fmt::Formatter<'_>,
    open: char,
    items: &[impl fmt::Display],
    close: char,
) -> fmt::Result {
    write!(formatter, "{open}")?;
    for (position, item) in items.iter().enumerate() {
        let separator = if position == 0 { "" } else { ", " };
        write!(formatter, "{separator}{item}")?;
    }
    write!(formatter, "{close}")
}
