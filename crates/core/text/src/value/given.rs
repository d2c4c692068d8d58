//! Reads a value that comes from a file, and so has no type.
//!
//! A trace file has the text of a value. A log has JSON, in which an array may be a set or a sequence, and an object with a
//! `tag` may be a variant or a record. So the caller says what it expects, one level at a time.

use std::sync::Arc;

use super::{Field, Value};

impl Value {
    /// Reads the value as an optional one, and returns its content.
    pub fn as_present(&self) -> Option<&Value> {
        match self {
            Value::Optional(content) => content.as_deref(),
            Value::Text(text) if text == "none" => None,
            Value::Record(fields) => match Field::find(fields, "tag") {
                Some(tag) if tag.prints_as("None") => None,
                Some(tag) if tag.prints_as("Some") => Field::find(fields, "value").or(Some(self)),
                _ => Some(self),
            },
            _ => Some(self),
        }
    }

    /// Reads the value as a record, and returns its fields.
    pub fn as_record(&self) -> Option<Arc<[Field]>> {
        match self {
            Value::Record(fields) => Some(Arc::clone(fields)),
            Value::Text(text) => fields_in(text),
            _ => None,
        }
    }

    /// Reads the value as a variant, and returns its name and its fields.
    pub fn as_variant(&self) -> Option<(&str, Arc<[Field]>)> {
        match self {
            Value::Variant(name, fields) => Some((name, Arc::clone(fields))),
            Value::Symbol(text) | Value::Text(text) => match text.split_once(' ') {
                Some((name, fields)) => Some((name, fields_in(fields)?)),
                None => Some((text, Arc::default())),
            },
            Value::Record(parts) => {
                let Value::Text(name) = Field::find(parts, "tag")? else { return None };
                match Field::find(parts, "value") {
                    Some(fields) if parts.len() == 2 => Some((name, fields.as_record()?)),
                    None if parts.len() == 1 => Some((name, Arc::default())),
                    _ => None,
                }
            }
            _ => None,
        }
    }

    /// Reads the value as a set, and returns its members.
    pub fn as_set(&self) -> Option<Arc<[Value]>> {
        match self {
            Value::Set(members) | Value::Sequence(members) => Some(Arc::clone(members)),
            Value::Text(text) => Some(values_in(text.strip_prefix('{')?.strip_suffix('}')?)),
            _ => None,
        }
    }

    /// Reads the value as a sequence, and returns its elements.
    pub fn as_sequence(&self) -> Option<Arc<[Value]>> {
        match self {
            Value::Sequence(elements) => Some(Arc::clone(elements)),
            Value::Text(text) => Some(values_in(text.strip_prefix('[')?.strip_suffix(']')?)),
            _ => None,
        }
    }

    /// Lists the parts of the value that have no parts themselves, such as `Cache#1` and `2` for `[{to: Cache#1, term: 2}]`.
    pub fn scalars(&self) -> Vec<Value> {
        match self {
            Value::Bool(_) | Value::Int(_) | Value::Symbol(_) => vec![self.clone()],
            Value::Text(text) => scalars_in(text),
            Value::Optional(content) => content.iter().flat_map(|content| content.scalars()).collect(),
            Value::Variant(_, fields) if fields.is_empty() => vec![self.clone()],
            Value::Record(fields) | Value::Variant(_, fields) => {
                fields.iter().flat_map(|field| field.value.scalars()).collect()
            }
            Value::Set(parts) | Value::Sequence(parts) => parts.iter().flat_map(Value::scalars).collect(),
        }
    }

    /// Whether the value can be read as `actual`, which a semantics has computed.
    pub fn denotes(&self, actual: &Value) -> bool {
        match actual {
            Value::Bool(_) | Value::Int(_) => match self {
                Value::Text(text) => actual.prints_as(text),
                _ => self == actual,
            },
            Value::Symbol(text) | Value::Text(text) => self.prints_as(text),
            Value::Optional(content) => match (self.as_present(), content) {
                (Some(given), Some(content)) => given.denotes(content),
                (given, content) => given.is_none() && content.is_none(),
            },
            Value::Record(fields) => self.as_record().is_some_and(|given| denote_fields(&given, fields)),
            Value::Variant(name, fields) => {
                self.as_variant().is_some_and(|(tag, given)| tag == name && denote_fields(&given, fields))
            }
            Value::Sequence(elements) => {
                self.as_sequence().is_some_and(|given| denote_in_order(&given, elements))
            }
            Value::Set(members) => self.as_set().is_some_and(|given| denote_members(&given, members)),
        }
    }
}

fn denote_fields(given: &[Field], actual: &[Field]) -> bool {
    let is_given = |field: &Field| Field::find(given, &field.name).is_some_and(|it| it.denotes(&field.value));
    given.len() == actual.len() && actual.iter().all(is_given)
}

fn denote_in_order(given: &[Value], actual: &[Value]) -> bool {
    given.len() == actual.len() && given.iter().zip(actual).all(|(given, actual)| given.denotes(actual))
}

fn denote_members(given: &[Value], actual: &[Value]) -> bool {
    // The files that we write have our order, which saves the quadratic comparison.
    if denote_in_order(given, actual) {
        return true;
    }
    given.iter().all(|given| actual.iter().any(|member| given.denotes(member)))
        && actual.iter().all(|member| given.iter().any(|given| given.denotes(member)))
}

/// Splits a text such as `{a: 1, b: [2, 3]}`.
fn fields_in(text: &str) -> Option<Arc<[Field]>> {
    let mut fields = Vec::new();
    for item in items(text.strip_prefix('{')?.strip_suffix('}')?) {
        let (name, value) = item.split_once(": ")?;
        fields.push(Field::new(name, Value::Text(value.to_owned())));
    }
    Some(fields.into())
}

/// Splits the text of a value at its punctuation. It does not recurse, since a file may nest brackets to any depth.
fn scalars_in(text: &str) -> Vec<Value> {
    let mut scalars = Vec::new();
    // The name of a variant is followed by a brace, and that of a field by a colon.
    for piece in
        text.split_inclusive(['{', '}', '[', ']', ',', ':']).filter(|piece| !piece.ends_with(['{', ':']))
    {
        let scalar = piece.trim_end_matches(['}', '[', ']', ',']).trim();
        if !scalar.is_empty() {
            scalars.push(Value::Text(scalar.to_owned()));
        }
    }
    scalars
}

fn values_in(list: &str) -> Arc<[Value]> {
    items(list).map(|item| Value::Text(item.to_owned())).collect()
}

/// Splits a list at the commas that are not inside brackets.
fn items(list: &str) -> impl Iterator<Item = &str> {
    let mut depth = 0_isize;
    let is_separator = move |character| {
        match character {
            '{' | '[' => depth += 1,
            '}' | ']' => depth -= 1,
            _ => {}
        }
        character == ',' && depth == 0
    };
    list.split_terminator(is_separator).map(str::trim_start)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn text(text: &str) -> Value {
        Value::Text(text.to_owned())
    }

    fn messages() -> Value {
        let fields = [
            Field::new("to", text("Node#1").some()),
            Field::new("log", Value::Sequence([Value::Int(2)].into())),
        ];
        Value::Set(
            [Value::Variant("ack".into(), fields.into()), Value::Variant("stop".into(), [].into())].into(),
        )
    }

    #[test]
    fn a_value_equals_only_its_own_text() {
        assert_eq!(messages(), text("{ack {to: Node#1, log: [2]}, stop}"));
        assert_ne!(messages(), text("{stop, ack {to: Node#1, log: [2]}}"));
        assert_ne!(Value::Int(1), text("1"));
        assert_eq!(Value::Int(1).some(), Value::Int(1));
    }

    #[test]
    fn members_and_fields_are_given_in_any_order_but_completely() {
        assert!(text("{stop, ack {log: [2], to: Node#1}}").denotes(&messages()));
        for wrong in ["{stop}", "{stop, ack {to: Node#1}}", "{stop, ack {log: [2], to: none}}", "[stop]", "{"]
        {
            assert!(!text(wrong).denotes(&messages()), "{wrong}");
        }
    }

    #[test]
    fn a_value_has_the_scalars_of_its_text() {
        let record = Value::Record([Field::new("to", text("Node#1")), Field::new("n", Value::Int(2))].into());
        for (value, expected) in
            [(messages(), &["Node#1", "2", "stop"][..]), (Value::Set([record].into()), &["Node#1", "2"])]
        {
            for form in [text(&value.to_string()), value] {
                let scalars: Vec<String> = form.scalars().iter().map(Value::to_string).collect();
                assert_eq!(scalars, expected, "{form:?}");
            }
        }
        assert_eq!(text(&format!("{}7{}", "[".repeat(100_000), "]".repeat(100_000))).scalars(), [text("7")]);
    }
}
