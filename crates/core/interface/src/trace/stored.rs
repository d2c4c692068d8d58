//! The form of values and witnesses in a trace file and in the output of `--json`. Most functions serve serde's
//! attribute `with`.

use paramcheck_text::value::{Value, Witness};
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

/// The same for the witnesses, each of which is stored as its text.
pub(super) mod witnesses {
    use super::{Deserialize, Deserializer, Serializer, Value, Witness};

    pub(crate) fn serialize<S: Serializer>(witnesses: &[Witness], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(witnesses.iter().map(Witness::to_string))
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Witness>, D::Error> {
        let mut witnesses = Vec::new();
        for text in Vec::<String>::deserialize(deserializer)? {
            witnesses.push(match text.split_once(" = ") {
                Some((name, value)) => Witness::named(name, Value::Text(value.to_owned())),
                None => Witness::agent(text),
            });
        }
        Ok(witnesses)
    }
}

/// Splits the label of a step from a trace file, which has the arguments nowhere else.
pub(super) fn words_of_label(label: &str) -> Vec<Value> {
    let words = label.split([' ', ',', '(', ')', '[', ']', '{', '}']);
    words.map(|word| word.parse().map_or_else(|_| Value::Text(word.to_owned()), Value::Int)).collect()
}
