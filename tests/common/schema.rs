//! A validator for the part of JSON Schema that `docs/json.schema.json` uses.

use std::fs;
use std::sync::LazyLock;

use serde_json::Value;

static SCHEMA: LazyLock<Value> = LazyLock::new(|| {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/docs/json.schema.json");
    serde_json::from_str(&fs::read_to_string(path).unwrap()).unwrap()
});

/// Asserts that `value` conforms to a definition of the schema, or to a part of one such as `Calls/properties/ask`.
#[track_caller]
pub(crate) fn assert_valid(definition: &str, value: &Value) {
    let schema = SCHEMA["$defs"].pointer(&format!("/{definition}")).expect(definition);
    let found = problems(&SCHEMA, schema, value, "");
    assert!(found.is_empty(), "{definition}: {found:#?}");
}

/// The parts of `value` that do not conform to `schema`. Panics on an unknown keyword, so that none is ignored.
fn problems(root: &Value, schema: &Value, value: &Value, place: &str) -> Vec<String> {
    let mut found = Vec::new();
    if schema == &Value::Bool(true) {
        return found;
    }
    for (word, wanted) in schema.as_object().expect("a schema is an object") {
        let is_right = match word.as_str() {
            "$schema" | "$defs" | "title" | "description" | "default" | "format" => true,
            "$ref" => {
                let path = wanted.as_str().unwrap().strip_prefix('#').unwrap();
                found.extend(problems(root, root.pointer(path).expect(path), value, place));
                true
            }
            "type" => match wanted {
                Value::Array(types) => types.iter().any(|one| has_type(value, one)),
                one => has_type(value, one),
            },
            "const" => value == wanted,
            "enum" => wanted.as_array().unwrap().contains(value),
            "minimum" => value.as_f64().is_none_or(|number| number >= wanted.as_f64().unwrap()),
            "maximum" => value.as_f64().is_none_or(|number| number <= wanted.as_f64().unwrap()),
            "allOf" => {
                found.extend(alternatives(root, wanted, value, place).flatten());
                true
            }
            "items" => {
                for (position, item) in value.as_array().into_iter().flatten().enumerate() {
                    found.extend(problems(root, wanted, item, &format!("{place}/{position}")));
                }
                true
            }
            "properties" => {
                for (key, schema) in wanted.as_object().unwrap() {
                    if let Some(item) = value.get(key) {
                        found.extend(problems(root, schema, item, &format!("{place}/{key}")));
                    }
                }
                true
            }
            "required" => {
                let mut keys = wanted.as_array().unwrap().iter().map(|key| key.as_str().unwrap());
                !value.is_object() || keys.all(|key| value.get(key).is_some())
            }
            "additionalProperties" => {
                let known = &schema["properties"];
                let others = value.as_object().into_iter().flatten();
                let mut others = others.filter(|(key, _)| known.get(key).is_none());
                if wanted == &Value::Bool(false) {
                    others.next().is_none()
                } else {
                    for (key, item) in others {
                        found.extend(problems(root, wanted, item, &format!("{place}/{key}")));
                    }
                    true
                }
            }
            "uniqueItems" => itertools::Itertools::all_unique(&mut value.as_array().into_iter().flatten()),
            "oneOf" => alternatives(root, wanted, value, place).filter(|found| found.is_empty()).count() == 1,
            "anyOf" => alternatives(root, wanted, value, place).any(|found| found.is_empty()),
            other => panic!("the schema uses `{other}`, which is not known here"),
        };
        if !is_right {
            // Most alternatives of a valid document fail too, so printing their whole values would be slow.
            let shown =
                if value.is_object() || value.is_array() { String::new() } else { format!(": {value}") };
            found.push(format!("{place}: violates `{word}`{shown}"));
        }
    }
    found
}

fn alternatives<'a>(
    root: &'a Value,
    schemas: &'a Value,
    value: &'a Value,
    place: &'a str,
) -> impl Iterator<Item = Vec<String>> + 'a {
    schemas.as_array().unwrap().iter().map(move |schema| problems(root, schema, value, place))
}

fn has_type(value: &Value, name: &Value) -> bool {
    match name.as_str().unwrap() {
        "object" => value.is_object(),
        "array" => value.is_array(),
        "string" => value.is_string(),
        "number" => value.is_number(),
        "integer" => value.is_u64() || value.is_i64(),
        "boolean" => value.is_boolean(),
        "null" => value.is_null(),
        other => panic!("unknown type `{other}`"),
    }
}
