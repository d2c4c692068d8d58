//! The form of a [`Value`] in a trace file and in the output of `--json`. The functions serve serde's attribute `with`.

use paramcheck_text::value::Value;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The value of a variable.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(untagged, rename = "Value")]
pub(super) enum Stored {
    /// A Boolean.
    Bool(bool),
    /// An integer.
    Int(i64),
    /// Any other value, in the model's syntax: a control state, a process term or `undef`.
    Text(String),
}

impl From<&Value> for Stored {
    fn from(value: &Value) -> Self {
        match value.unwrapped() {
            Value::Bool(value) => Stored::Bool(*value),
            Value::Int(value) => Stored::Int(*value),
            other => Stored::Text(other.to_string()),
        }
    }
}

impl From<Stored> for Value {
    fn from(stored: Stored) -> Self {
        match stored {
            Stored::Bool(value) => Value::Bool(value),
            Stored::Int(value) => Value::Int(value),
            Stored::Text(text) => Value::Text(text),
        }
    }
}

pub(super) fn serialize<S: Serializer>(value: &Value, serializer: S) -> Result<S::Ok, S::Error> {
    Stored::from(value).serialize(serializer)
}

pub(super) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Value, D::Error> {
    Stored::deserialize(deserializer).map(Value::from)
}

/// The same for a list of values.
pub(super) mod list {
    use super::{Deserialize, Deserializer, Serializer, Stored, Value};

    pub(crate) fn serialize<S: Serializer>(values: &[Value], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(values.iter().map(Stored::from))
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Value>, D::Error> {
        Ok(Vec::<Stored>::deserialize(deserializer)?.into_iter().map(Value::from).collect())
    }
}
