//! Generates `docs/json.schema.json` from the Rust types, and `web/src/api.ts` from the schema.
//!
//! `PARAMCHECK_UPDATE=1 cargo test -F schema page::schema` rewrites both files.

use std::path::Path;
use std::{env, fs};

use itertools::Itertools;
use paramcheck::page;
use paramcheck_interface::{Crosscheck, Explanation, Trace};
use schemars::generate::SchemaSettings;
use schemars::{JsonSchema, SchemaGenerator};
use serde_json::{Map, Value, json};

const MAX_DEFINITIONS: usize = 45;

/// The members that may be left out differ between reading and writing.
struct Generators {
    read: SchemaGenerator,
    written: SchemaGenerator,
}

impl Generators {
    fn call<Request: JsonSchema, Response: JsonSchema>(&mut self) -> Value {
        let request = Request::json_schema(&mut self.read);
        object(json!({ "request": request, "response": self.written.subschema_for::<Response>() }))
    }
}

fn object(properties: Value) -> Value {
    let required = properties.as_object().unwrap().keys().sorted().collect_vec();
    json!({ "type": "object", "required": required, "properties": properties })
}

fn schema() -> Value {
    let settings = SchemaSettings::draft2020_12;
    let mut types = Generators {
        read: settings().for_deserialize().into_generator(),
        written: settings().for_serialize().into_generator(),
    };
    let mut calls = object(json!({
        "gallery": types.call::<Map<String, Value>, page::Gallery>(),
        "model": types.call::<page::ModelRequest, page::Overview>(),
        "check": types.call::<page::CheckRequest, page::StreamEvent>(),
        "explain": types.call::<page::ExplainRequest, Explanation>(),
        "formula": types.call::<page::ExplainRequest, page::Encoding>(),
        "certify": types.call::<page::CertifyRequest, page::Certification>(),
        "draw": types.call::<page::DrawRequest, page::Drawing>(),
        "step": types.call::<page::StepRequest, page::StepResponse>(),
        "crosscheck": types.call::<page::CrosscheckRequest, Crosscheck>(),
        "report": types.call::<page::ModelRequest, page::ReportFile>(),
        "save": types.call::<page::SaveRequest, page::Saved>(),
    }));
    calls["description"] = json!("The calls of the web API, by name.");
    let files = [
        types.written.subschema_for::<paramcheck::cli::document::Document>(),
        types.read.subschema_for::<Trace>(),
    ];
    types.written.subschema_for::<page::Rejection>();
    types.written.subschema_for::<page::Report>();
    // A type that is both read and written gets the more permissive definition.
    let mut definitions = types.written.take_definitions(true);
    definitions.extend(types.read.take_definitions(true));
    definitions.insert("Calls".to_owned(), calls);
    let mut schema = json!({
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "paramcheck",
        "description": "The output of `--json`, or a trace file. `Calls` describes the web API.",
        "anyOf": files,
        "$defs": definitions,
    });
    schema.sort_all_objects();
    schema
}

fn comment(schema: &Value, indent: &str) -> String {
    let text = schema["description"].as_str().map(|text| text.replace('\n', " "));
    text.map(|text| format!("{indent}/** {text} */\n")).unwrap_or_default()
}

/// The TypeScript type of a schema.
fn typescript(schema: &Value, indent: &str) -> String {
    let each = |keyword: &str| schema[keyword].as_array().into_iter().flatten();
    let union = |types: Vec<String>| (!types.is_empty()).then(|| types.join(" | "));
    if let Some(path) = schema["$ref"].as_str() {
        return path.trim_start_matches("#/$defs/").to_owned();
    }
    if let Some(values) = union(each("enum").chain(schema.get("const")).map(Value::to_string).collect()) {
        return values;
    }
    let names = each("type").chain([&schema["type"]]).filter_map(Value::as_str);
    let own = names.map(|name| match name {
        "integer" => "number".to_owned(),
        "array" => format!("Array<{}>", typescript(&schema["items"], indent)),
        "object" => members(schema, indent),
        other => other.to_owned(),
    });
    let alternatives = each("oneOf").chain(each("anyOf")).map(|case| typescript(case, indent));
    let parts = [union(own.collect()), union(alternatives.collect())].into_iter().flatten();
    match &parts.chain(each("allOf").map(|part| typescript(part, indent))).collect_vec()[..] {
        [] => "unknown".to_owned(),
        [only] => only.clone(),
        parts => format!("({})", parts.join(") & (")),
    }
}

fn members(schema: &Value, indent: &str) -> String {
    let Some(properties) = schema["properties"].as_object() else {
        return format!("Record<string, {}>", typescript(&schema["additionalProperties"], indent));
    };
    let inner = format!("{indent}  ");
    let mut lines = properties.iter().map(|(name, member)| {
        let is_required = schema["required"].as_array().is_some_and(|names| names.contains(&json!(name)));
        let mark = if is_required { "" } else { "?" };
        format!("{}{inner}{name}{mark}: {};\n", comment(member, &inner), typescript(member, &inner))
    });
    format!("{{\n{}{indent}}}", lines.join(""))
}

#[test]
fn the_generated_files_are_current() {
    let schema = schema();
    let definitions = schema["$defs"].as_object().unwrap();
    assert!(definitions.len() <= MAX_DEFINITIONS, "{:?}", definitions.keys().collect_vec());
    let mut types = definitions.iter().map(|(name, definition)| {
        format!("\n{}export type {name} = {};\n", comment(definition, ""), typescript(definition, ""))
    });
    let types = format!("// Generated by tests/suite/page/schema.rs. Do not edit.\n{}", types.join(""));
    for (name, text) in [("docs/json.schema.json", format!("{schema:#}\n")), ("web/src/api.ts", types)] {
        let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(name);
        if fs::read_to_string(&path).unwrap() != text {
            let advice = "run `PARAMCHECK_UPDATE=1 cargo test -F schema page::schema`";
            assert!(env::var_os("PARAMCHECK_UPDATE").is_some(), "{name} is stale: {advice}");
            fs::write(path, text).unwrap();
        }
    }
}
