//! Dispatches each request to the module that implements it.

use lsp_server::ErrorCode;
use lsp_types::{ExecuteCommandParams, Range, ReferenceContext};
use paramcheck_driver::codes;
use serde_json::Value;

use super::{Response, Server, parse, to_json};
use crate::diagnostics::{EXPLAIN, explanations};
use crate::document::Document;
use crate::hover::hover;
use crate::lenses::{CHECK, SHOW_TRACE, lenses};
use crate::messages::{About, At, Identifier};
use crate::{navigation, rename};

impl Server {
    /// Handles a request in an initialized session.
    pub(super) fn respond(&self, method: &str, params: Value) -> Response {
        match method {
            "textDocument/hover" => self.at(params, &|document, offset| {
                to_json(hover(document, offset, &self.worker.reports(document), self.configuration.glossary))
            }),

            "textDocument/definition" => {
                self.at(params, &|document, offset| to_json(navigation::definitions(document, offset)))
            }
            "textDocument/references" => {
                let context: ReferenceContext = parse(params["context"].clone())?;
                self.at(params, &|document, offset| {
                    to_json(navigation::references(document, offset, context.include_declaration))
                })
            }
            "textDocument/documentHighlight" => {
                self.at(params, &|document, offset| to_json(navigation::highlights(document, offset)))
            }
            "textDocument/completion" => {
                self.at(params, &|document, offset| to_json(navigation::completions(document, offset)))
            }

            "textDocument/prepareRename" => self.at(params, &|document, offset| {
                to_json(document.analysis().index.at(offset).first().map(|name| document.range(name.span)))
            }),
            "textDocument/rename" => {
                let new_name: String = parse(params["newName"].clone())?;
                self.at(params, &|document, offset| {
                    let edit = rename::rename(document, offset, &new_name);
                    to_json(edit.map_err(|reason| (ErrorCode::RequestFailed, reason))?)
                })
            }

            "textDocument/documentSymbol" if self.has_nested_symbols => {
                to_json(self.document(params)?.map(navigation::outline))
            }
            "textDocument/documentSymbol" => to_json(self.document(params)?.map(navigation::flat_outline)),
            "textDocument/formatting" => to_json(self.document(params)?.map(Document::format)),
            "textDocument/codeLens" => to_json(
                self.document(params)?.map(|document| lenses(document, &self.worker.reports(document))),
            ),
            "textDocument/codeAction" => {
                let range: Range = parse(params["range"].clone())?;
                to_json(self.document(params)?.map(|document| explanations(document, range)))
            }

            "workspace/executeCommand" => self.execute(&parse(params)?),
            _ => Err((ErrorCode::MethodNotFound, format!("unknown method `{method}`"))),
        }
    }

    /// Returns the document that a request refers to, if it is open.
    fn document(&self, params: Value) -> Result<Option<&Document>, (ErrorCode, String)> {
        let About::<Identifier> { text_document } = parse(params)?;
        Ok(self.documents.get(text_document.uri.as_str()))
    }

    /// Calls `respond` with the document and the byte offset of a request. Returns `null` if the document is
    /// not open.
    fn at(&self, params: Value, respond: &dyn Fn(&Document, usize) -> Response) -> Response {
        let At { text_document, position } = parse(params)?;
        match self.documents.get(text_document.uri.as_str()) {
            Some(document) => respond(document, document.offset(position)),
            None => to_json(Value::Null),
        }
    }

    /// Runs a workspace command. Every command returns a string.
    fn execute(&self, params: &ExecuteCommandParams) -> Response {
        let argument = params.arguments.first();
        let text = match params.command.as_str() {
            SHOW_TRACE => argument.and_then(|trace| trace.get("text")?.as_str()).map(str::to_owned),
            CHECK => self.request_check(&params.arguments),
            EXPLAIN => argument
                .and_then(Value::as_str)
                .and_then(codes::find)
                .map(|code| format!("{}: {}\n\n{}\n", code.id, code.title, code.explanation.trim())),
            _ => None,
        };
        to_json(
            text.ok_or_else(|| (ErrorCode::InvalidParams, "unknown command or invalid argument".to_owned()))?,
        )
    }

    /// Runs [`CHECK`]. Returns `None` unless an open document offers the property.
    fn request_check(&self, arguments: &[Value]) -> Option<String> {
        let [Value::String(uri), Value::String(name)] = arguments else { return None };
        let document = self.documents.get(uri)?;
        let anchor = document.analysis().on_request.iter().find(|anchor| anchor.name == *name)?;
        self.worker.request(document, &anchor.name);
        Some(format!("checking {name}"))
    }
}
