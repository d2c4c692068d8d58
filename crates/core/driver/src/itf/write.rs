//! Writes a trace in ITF, with one state on each line.
//!
//! Every state has all variables, but a step changes few. So the text of each value is kept until it changes.

use std::collections::BTreeSet;
use std::fmt::Write;

use paramcheck_interface::{Call, End, Field, Selector, Trace, Value};
use serde_json::json;

use super::layout::{Layout, Part};
use super::{ACTION, META, PICKS};

/// Returns the document for a trace that has been recorded or replayed. `source` names the model.
pub fn write(trace: &Trace, source: &str) -> String {
    let layout = Layout::new(&trace.variables);
    let mut names = layout.selectors();
    names.extend([ACTION, PICKS].map(str::to_owned));

    let mut text = format!("{{\"{META}\":{},\n\"vars\":{},\n", meta(trace, source), json!(names));
    if let End::Loop { from } = trace.end {
        let _ = writeln!(text, "\"loop\":{from},");
    }
    text += "\"states\":[\n";

    let arguments = trace.steps.iter().flat_map(|step| &step.call.arguments);
    let picks = arguments.map(|argument| argument.name.as_str()).collect();
    let mut template = Template { picks, ..Template::default() };
    template.add_fields(&layout);
    let mut values: Vec<String> = trace.initial.iter().map(encoded).collect();
    let start = Call { action: "init".to_owned(), arguments: Vec::new() };
    template.write_state(&mut text, 0, &start, &values);
    for (index, step) in (1..).zip(&trace.steps) {
        for change in &step.changes {
            values[change.variable].clear();
            write_value(&mut values[change.variable], &change.value);
        }
        text += ",\n";
        template.write_state(&mut text, index, &step.call, &values);
    }
    text + "\n]}\n"
}

/// Returns the comments on a document. Some readers accept only strings there.
fn meta(trace: &Trace, source: &str) -> serde_json::Value {
    let mut meta = json!({
        "format": "ITF",
        "format-description": "https://apalache-mc.org/docs/adr/015adr-trace.html",
        "description": "Created by paramcheck",
        "source": source,
        "status": if trace.property.is_some() { "violation" } else { "ok" },
        "settings": json!(trace.settings).to_string(),
    });
    if let Some(instance) = &trace.instance {
        meta["instance"] = json!(instance);
    }
    if let Some(property) = &trace.property {
        meta["property"] = json!(property.name);
    }
    meta
}

/// The text of a state, with a hole for each variable.
#[derive(Default)]
struct Template<'a> {
    /// The names of the arguments of all steps.
    picks: BTreeSet<&'a str>,
    /// Each variable, with the text before it.
    holes: Vec<(String, usize)>,
    /// The text after the last hole.
    rest: String,
}

impl Template<'_> {
    /// Adds the fields of a record, each followed by a comma.
    fn add_fields(&mut self, layout: &Layout) {
        for (selector, part) in &layout.parts {
            match selector {
                Selector::Name(name) => {
                    write_string(&mut self.rest, name);
                    self.rest.push(':');
                    self.add_part(part);
                }
                Selector::Index(index) => {
                    self.rest.push('[');
                    write_value(&mut self.rest, index);
                    self.rest.push(',');
                    self.add_part(part);
                    self.rest.push(']');
                }
            }
            self.rest.push(',');
        }
    }

    fn add_part(&mut self, part: &Part) {
        match part {
            Part::Variable(variable) => self.holes.push((std::mem::take(&mut self.rest), *variable)),
            Part::Nested(layout) => {
                let [open, close] = if layout.is_map() { ["{\"#map\":[", "]}"] } else { ["{", "}"] };
                self.rest += open;
                self.add_fields(layout);
                self.rest.pop();
                self.rest += close;
            }
        }
    }

    fn write_state(&self, text: &mut String, index: usize, call: &Call, values: &[String]) {
        let _ = write!(text, "{{\"{META}\":{{\"index\":{index}}},");
        for (before, variable) in &self.holes {
            *text += before;
            *text += &values[*variable];
        }
        let _ = write!(text, "{}\"{ACTION}\":", self.rest);
        write_string(text, &call.action);

        // As in Quint, every state has the same picks, so that a reader can declare one record for them.
        let mut picks = Vec::new();
        for &name in &self.picks {
            let argument = Field::find(&call.arguments, name);
            picks.push(Field::new(name, argument.map_or(Value::NONE, |value| value.clone().some())));
        }
        let _ = write!(text, ",\"{PICKS}\":");
        write_record(text, &picks);
        text.push('}');
    }
}

fn encoded(value: &Value) -> String {
    let mut text = String::new();
    write_value(&mut text, value);
    text
}

fn write_value(text: &mut String, value: &Value) {
    match value {
        Value::Bool(value) => *text += if *value { "true" } else { "false" },
        Value::Int(number) => {
            let _ = write!(text, "{{\"#bigint\":\"{number}\"}}");
        }
        Value::Symbol(name) | Value::Text(name) => write_string(text, name),
        Value::Optional(None) => write_variant(text, "None", write_unit),
        Value::Optional(Some(content)) => write_variant(text, "Some", |text| write_value(text, content)),
        Value::Record(fields) => write_record(text, fields),
        Value::Variant(name, fields) if fields.is_empty() => write_variant(text, name, write_unit),
        Value::Variant(name, fields) => write_variant(text, name, |text| write_record(text, fields)),
        Value::Set(members) => {
            *text += "{\"#set\":";
            write_array(text, members);
            text.push('}');
        }
        Value::Sequence(elements) => write_array(text, elements),
    }
}

fn write_variant(text: &mut String, tag: &str, write_content: impl FnOnce(&mut String)) {
    *text += "{\"tag\":";
    write_string(text, tag);
    *text += ",\"value\":";
    write_content(text);
    text.push('}');
}

fn write_unit(text: &mut String) {
    *text += "{\"#tup\":[]}";
}

fn write_record(text: &mut String, fields: &[Field]) {
    text.push('{');
    for (position, Field { name, value }) in fields.iter().enumerate() {
        if position > 0 {
            text.push(',');
        }
        write_string(text, name);
        text.push(':');
        write_value(text, value);
    }
    text.push('}');
}

fn write_array(text: &mut String, values: &[Value]) {
    text.push('[');
    for (position, value) in values.iter().enumerate() {
        if position > 0 {
            text.push(',');
        }
        write_value(text, value);
    }
    text.push(']');
}

fn write_string(text: &mut String, string: &str) {
    if string.bytes().any(|byte| matches!(byte, ..b' ' | b'"' | b'\\')) {
        *text += &json!(string).to_string();
    } else {
        text.push('"');
        *text += string;
        text.push('"');
    }
}
