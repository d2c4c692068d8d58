//! A simulated editor that starts the server, sends messages and waits for responses.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{ChildStdin, Command, Stdio};
use std::sync::mpsc;
use std::sync::mpsc::Receiver;
use std::thread;
use std::time::Duration;

use paramcheck_test_support::process::{Process, Watched};
use serde_json::{Value, json};

/// The timeout for an expected message, far longer than any operation takes.
const PATIENCE: Duration = Duration::from_secs(300);

/// An editor and its server.
pub(crate) struct Editor {
    child: Process,
    input: Option<ChildStdin>,
    messages: Receiver<Value>,
    requests: i64,
    versions: BTreeMap<String, i64>,
    /// The latest diagnostics of each document, with their document version.
    published: BTreeMap<String, (Value, Vec<Value>)>,
    /// The number of code lens refresh requests from the server.
    pub(crate) refreshes: usize,
}

/// The URI of a document.
pub(crate) fn uri(name: &str) -> String {
    format!("file:///models/{name}")
}

fn usual_capabilities() -> Value {
    json!({
        "workspace": { "codeLens": { "refreshSupport": true } },
        "textDocument": { "documentSymbol": { "hierarchicalDocumentSymbolSupport": true } },
    })
}

impl Editor {
    /// Starts the server without initializing it.
    pub(crate) fn silent(arguments: &[&str]) -> Self {
        Editor::spawn(Path::new(env!("CARGO_BIN_EXE_paramcheck")), arguments)
    }

    /// Starts and initializes the server of another program, without a tight time limit.
    pub(crate) fn of_program(program: &Path) -> Self {
        Editor::spawn(program, &["--time-limit", "3600"]).initialized(&usual_capabilities())
    }

    fn spawn(program: &Path, arguments: &[&str]) -> Self {
        let mut child = Command::new(program)
            .arg("lsp")
            .args(arguments)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn_watched()
            .unwrap();
        let input = child.stdin.take();
        let mut output = BufReader::new(child.stdout.take().unwrap());
        let (sender, messages) = mpsc::channel();
        thread::spawn(move || {
            while let Some(message) = read(&mut output) {
                if sender.send(message).is_err() {
                    return;
                }
            }
        });
        let versions = BTreeMap::new();
        let published = BTreeMap::new();
        Editor { child, input, messages, requests: 0, versions, published, refreshes: 0 }
    }

    /// Starts and initializes the server with ordinary client capabilities.
    pub(crate) fn start(arguments: &[&str]) -> Self {
        Editor::with(arguments, &usual_capabilities())
    }

    /// Starts and initializes the server with the given client capabilities.
    pub(crate) fn with(arguments: &[&str], capabilities: &Value) -> Self {
        Editor::silent(arguments).initialized(capabilities)
    }

    fn initialized(self, capabilities: &Value) -> Self {
        let mut editor = self;
        let parameters = json!({ "processId": null, "rootUri": null, "capabilities": capabilities });
        editor.request("initialize", parameters).unwrap();
        editor.notify("initialized", json!({}));
        editor
    }

    /// Sends bytes.
    pub(crate) fn raw(&mut self, bytes: &[u8]) {
        let input = self.input.as_mut().unwrap();
        // Writing fails if the server has exited.
        let _ = input.write_all(bytes).and_then(|()| input.flush());
    }

    pub(crate) fn send(&mut self, message: &Value) {
        let text = message.to_string();
        self.raw(format!("Content-Length: {}\r\n\r\n{text}", text.len()).as_bytes());
    }

    pub(crate) fn notify(&mut self, method: &str, params: Value) {
        self.send(&json!({ "jsonrpc": "2.0", "method": method, "params": params }));
    }

    /// Sends a request, and returns its result or error.
    #[track_caller]
    pub(crate) fn request(&mut self, method: &str, params: Value) -> Result<Value, Value> {
        self.requests += 1;
        let id = json!(self.requests);
        self.send(&json!({ "jsonrpc": "2.0", "id": id, "method": method, "params": params }));
        loop {
            let message = self.next();
            if message["id"] == id && message.get("method").is_none() {
                return match message.get("error") {
                    Some(error) => Err(error.clone()),
                    None => Ok(message["result"].clone()),
                };
            }
        }
    }

    /// Receives, processes and returns the next message.
    #[track_caller]
    pub(crate) fn next(&mut self) -> Value {
        let message = self.messages.recv_timeout(PATIENCE).expect("the server says nothing");
        match message["method"].as_str() {
            Some("textDocument/publishDiagnostics") => {
                let params = &message["params"];
                let diagnostics = params["diagnostics"].as_array().unwrap().clone();
                let uri = params["uri"].as_str().unwrap().to_owned();
                self.published.insert(uri, (params["version"].clone(), diagnostics));
            }
            Some("workspace/codeLens/refresh") => {
                self.refreshes += 1;
                self.send(&json!({ "jsonrpc": "2.0", "id": message["id"], "result": null }));
            }
            _ => {}
        }
        message
    }

    /// Opens a document, and returns its diagnostics.
    #[track_caller]
    pub(crate) fn open(&mut self, name: &str, text: &str) -> Vec<Value> {
        self.open_as(name, "", text)
    }

    /// Opens a document with a language id, and returns its diagnostics.
    #[track_caller]
    pub(crate) fn open_as(&mut self, name: &str, language: &str, text: &str) -> Vec<Value> {
        let document = json!({ "uri": uri(name), "languageId": language, "version": 1, "text": text });
        self.versions.insert(name.to_owned(), 1);
        self.notify("textDocument/didOpen", json!({ "textDocument": document }));
        self.diagnostics(name)
    }

    /// Changes a document, without waiting for anything.
    pub(crate) fn change(&mut self, name: &str, changes: Value) {
        let version = self.versions.get_mut(name).unwrap();
        *version += 1;
        let document = json!({ "uri": uri(name), "version": *version });
        self.notify("textDocument/didChange", json!({ "textDocument": document, "contentChanges": changes }));
    }

    /// The diagnostics of the last version of a document.
    #[track_caller]
    pub(crate) fn diagnostics(&mut self, name: &str) -> Vec<Value> {
        let version = json!(self.versions[name]);
        let uri = uri(name);
        loop {
            if let Some((of, found)) = self.published.get(&uri)
                && *of == version
            {
                return found.clone();
            }
            self.next();
        }
    }

    pub(crate) fn close(&mut self, name: &str) {
        self.notify("textDocument/didClose", json!({ "textDocument": { "uri": uri(name) } }));
        self.published.remove(&uri(name));
    }

    /// Sends a request about a position in a document, and returns the response.
    #[track_caller]
    pub(crate) fn at(&mut self, method: &str, name: &str, place: (usize, usize)) -> Result<Value, Value> {
        let position = json!({ "line": place.0, "character": place.1 });
        let mut params = json!({ "textDocument": { "uri": uri(name) }, "position": position });
        if method == "textDocument/references" {
            params["context"] = json!({ "includeDeclaration": true });
        }
        self.request(method, params)
    }

    /// Sends a request about a document, and returns the result.
    #[track_caller]
    pub(crate) fn about(&mut self, method: &str, name: &str) -> Value {
        let options = json!({ "tabSize": 4, "insertSpaces": true });
        self.request(method, json!({ "textDocument": { "uri": uri(name) }, "options": options })).unwrap()
    }

    /// The code lenses of a document, once no result is pending. Those that offer a check are omitted.
    #[track_caller]
    pub(crate) fn lenses(&mut self, name: &str) -> Vec<Value> {
        self.lenses_once(name, |lenses| !lenses.iter().any(is_pending))
    }

    /// The code lenses of a document, once they meet a condition. Those that offer a check are omitted.
    #[track_caller]
    pub(crate) fn lenses_once(&mut self, name: &str, is_wanted: impl Fn(&[Value]) -> bool) -> Vec<Value> {
        loop {
            let before = self.refreshes;
            let mut lenses = self.about("textDocument/codeLens", name).as_array().unwrap().clone();
            lenses.retain(|lens| lens["command"]["command"] != "paramcheck.checkProperty");
            if is_wanted(&lenses) {
                return lenses;
            }
            while self.refreshes == before {
                self.next();
            }
        }
    }

    /// Shuts the server down as the protocol requires.
    #[track_caller]
    pub(crate) fn end(mut self) {
        assert_eq!(self.request("shutdown", Value::Null), Ok(Value::Null));
        self.notify("exit", Value::Null);
        assert_eq!(self.code(), Some(0));
    }

    /// The exit code, once the server has ended.
    pub(crate) fn code(&mut self) -> Option<i32> {
        self.child.wait().unwrap().code()
    }

    /// The process id of the server.
    #[cfg(target_os = "linux")]
    pub(crate) fn id(&self) -> u32 {
        self.child.id()
    }

    /// Closes the server's input.
    pub(crate) fn hang_up(&mut self) {
        self.input = None;
    }
}

impl Drop for Editor {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Whether the property of a lens is still being checked. Such a lens may already have a diagnosis.
pub(crate) fn is_pending(lens: &Value) -> bool {
    lens["command"]["title"].as_str().unwrap().starts_with("checking ")
}

/// The next message on a stream.
fn read(output: &mut impl BufRead) -> Option<Value> {
    let mut length = 0;
    loop {
        let mut line = String::new();
        if output.read_line(&mut line).ok()? == 0 {
            return None;
        }
        if line == "\r\n" {
            break;
        }
        if let Some(value) = line.strip_prefix("Content-Length: ") {
            length = value.trim().parse().unwrap();
        }
    }
    let mut body = vec![0; length];
    output.read_exact(&mut body).ok()?;
    Some(serde_json::from_slice(&body).unwrap())
}

/// The line and UTF-16 column that is `inside` bytes into the `nth` occurrence (from 0) of `needle` in
/// `text`.
#[track_caller]
pub(crate) fn place(text: &str, needle: &str, nth: usize, inside: usize) -> (usize, usize) {
    let offset = text.match_indices(needle).nth(nth).expect("it is there").0 + inside;
    let before = &text[..offset];
    let line = before.matches('\n').count();
    let start = before.rfind('\n').map_or(0, |at| at + 1);
    (line, before[start..].encode_utf16().count())
}

/// Applies the edits of a response to a text.
pub(crate) fn edited(text: &str, edits: &[Value]) -> String {
    let offset = |at: &Value| {
        let line = at["line"].as_u64().unwrap() as usize;
        let column = at["character"].as_u64().unwrap() as usize;
        let start = text.split_inclusive('\n').take(line).map(str::len).sum::<usize>();
        let mut units = 0;
        let rest = text[start..].char_indices().find(|(_, character)| {
            let is_there = units >= column;
            units += character.len_utf16();
            is_there
        });
        start + rest.map_or(text.len() - start, |(at, _)| at)
    };
    let mut spans: Vec<(usize, usize, &str)> = edits
        .iter()
        .map(|edit| {
            let range = &edit["range"];
            (offset(&range["start"]), offset(&range["end"]), edit["newText"].as_str().unwrap())
        })
        .collect();
    spans.sort();
    let mut result = text.to_owned();
    for (start, end, new) in spans.into_iter().rev() {
        result.replace_range(start..end, new);
    }
    result
}
