//! The parts of the protocol's messages that contain a URI, or a value from an open enumeration.
//!
//! The types of `lsp_types` reject URIs that editors do send, such as one with a bracket, and unknown members of
//! enumerations. The server opens no file, so here a URI is a string that is returned as it came. Fields that the server
//! does not use are not read.

use std::collections::BTreeMap;

use lsp_types::{Position, Range, SymbolKind, TextDocumentContentChangeEvent, TextEdit};
use serde::{Deserialize, Serialize};

/// The parameters of a message about a document, which is described by a `T`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct About<T> {
    pub(crate) text_document: T,
}

/// A reference to a document.
#[derive(Deserialize)]
pub(crate) struct Identifier {
    pub(crate) uri: String,
}

/// A document that is opened.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Item {
    pub(crate) uri: String,
    pub(crate) language_id: String,
    pub(crate) version: i32,
    pub(crate) text: String,
}

/// A reference to one version of a document.
#[derive(Deserialize)]
pub(crate) struct Version {
    pub(crate) uri: String,
    pub(crate) version: i32,
}

/// The parameters of `didChange`.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Change {
    pub(crate) text_document: Version,
    pub(crate) content_changes: Vec<TextDocumentContentChangeEvent>,
}

/// The parameters of a request about a position.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct At {
    pub(crate) text_document: Identifier,
    pub(crate) position: Position,
}

/// A range in a document.
#[derive(Serialize)]
pub(crate) struct Location {
    pub(crate) uri: String,
    pub(crate) range: Range,
}

/// A diagnostic with its secondary labels.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Published {
    #[serde(flatten)]
    pub(crate) diagnostic: lsp_types::Diagnostic,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) related_information: Vec<Related>,
}

/// A secondary label of a diagnostic.
#[derive(Serialize)]
pub(crate) struct Related {
    pub(crate) location: Location,
    pub(crate) message: String,
}

/// The parameters of `publishDiagnostics`.
#[derive(Serialize)]
pub(crate) struct Publication {
    pub(crate) uri: String,
    pub(crate) diagnostics: Vec<Published>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) version: Option<i32>,
}

/// The edits of each document.
#[derive(Serialize)]
pub(crate) struct WorkspaceEdit {
    pub(crate) changes: BTreeMap<String, Vec<TextEdit>>,
}

/// A declaration, for an editor that cannot show an outline as a tree.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct FlatSymbol {
    pub(crate) name: String,
    pub(crate) kind: SymbolKind,
    pub(crate) location: Location,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) container_name: Option<String>,
}

/// Returns the last segment of a URI's path.
pub(crate) fn file_name(uri: &str) -> &str {
    let path = uri.split(['?', '#']).next().unwrap_or_default();
    let path = path.split_once(':').map_or(path, |(_scheme, rest)| rest);
    path.rsplit('/').next().unwrap_or_default()
}
