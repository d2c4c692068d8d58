// Tests the extension's calls to VS Code and to the language client, both of which are mocked.
//
// `npm run test:client` compiles the extension first. The behavior of VS Code itself is not tested.

const assert = require("node:assert/strict");
const Module = require("node:module");
const path = require("node:path");
const { beforeEach, test } = require("node:test");

/** The recorded calls, in order: each is a name followed by its arguments. */
let calls;
/** The registered handlers, by name. */
let handlers;
/** The user's settings. */
let settings;
/** The error with which the server fails to start, if any. */
let startError;

const record = (name, result) => (...given) => {
  calls.push([name, ...given]);
  return result?.(...given);
};
const callsTo = (name) => calls.filter((call) => call[0] === name).map((call) => call.slice(1));
const register = (kind) => (name, handler) => {
  handlers[typeof name === "string" ? name : kind] = handler ?? name;
  return { dispose() {} };
};

const editor = (document) => ({ document, setDecorations: record("setDecorations") });
const text = (languageId, ...lines) => ({
  languageId,
  lineCount: lines.length,
  lineAt: (line) => ({ text: lines[line], range: `line ${line}` }),
});
const shown = text("rws", "a", "b", "c");

const vscode = {
  EventEmitter: class {
    event = "event";
    fire = record("changed");
  },
  ThemeColor: class {},
  Uri: { from: ({ scheme, path }) => `${scheme}:${path}`, parse: (uri) => `parsed ${uri}` },
  ViewColumn: { Beside: -2 },
  commands: { registerCommand: register(), executeCommand: record("executeCommand") },
  languages: {
    match: ({ pattern }, document) => (document.path?.includes(pattern) ? 10 : 0),
    setTextDocumentLanguage: record("setTextDocumentLanguage"),
  },
  window: {
    createOutputChannel: () => ({ replace: record("replace") }),
    createTextEditorDecorationType: () => "style",
    setStatusBarMessage: record("setStatusBarMessage"),
    showErrorMessage: record("showErrorMessage"),
    showTextDocument: record("showTextDocument", () => editor(shown)),
    visibleTextEditors: [],
  },
  workspace: {
    getConfiguration: () => ({ get: (name, fallback) => settings[name] ?? fallback }),
    onDidChangeTextDocument: register("changed"),
    onDidOpenTextDocument: register("opened"),
    openTextDocument: record("openTextDocument", (uri) => uri),
    registerTextDocumentContentProvider: register("provider"),
    textDocuments: [],
  },
};

class LanguageClient {
  constructor(...given) {
    calls.push(["LanguageClient", ...given]);
    this.protocol2CodeConverter = {
      asLocation: (location) => `at ${location.range.end.line}`,
      asPosition: (position) => `position ${position.line}`,
    };
  }
  start = record("start", () => (startError ? Promise.reject(startError) : Promise.resolve()));
  stop = record("stop");
}

const load = Module._load;
Module._load = (name, ...rest) => {
  if (name === "vscode") return vscode;
  if (name === "vscode-languageclient/node") return { LanguageClient, TransportKind: { stdio: 0 } };
  return load(name, ...rest);
};

/** Reloads and activates the extension. */
async function activated() {
  const file = path.join(__dirname, "..", "out", "test", "extension.cjs");
  delete require.cache[file];
  const extension = require(file);
  const context = { subscriptions: [] };
  await extension.activate(context);
  return { extension, context };
}

/** Runs a server command through the client's middleware. */
const execute = (command, parameters, next = record("next")) =>
  callsTo("LanguageClient")[0][3].middleware.executeCommand(command, parameters, next);

beforeEach(() => {
  [calls, handlers, settings, startError] = [[], {}, {}, undefined];
});

test("it starts the configured server for all languages", async () => {
  settings = { path: "/opt/paramcheck", timeLimit: 7 };
  const { context } = await activated();
  const [[id, , server, options]] = callsTo("LanguageClient");
  assert.equal(id, "paramcheck");
  assert.equal(server.command, "/opt/paramcheck");
  assert.deepEqual(server.args, ["lsp", "--time-limit", "7"]);
  const languages = new Set(options.documentSelector.map((selector) => selector.language));
  assert.deepEqual([...languages], ["rws", "ccs", "chor", "labs", "rcheck", "cubicle"]);
  assert.equal(callsTo("start").length, 1);
  assert.equal(context.subscriptions.length, 5);
});

test("a failure to start the server is reported with a hint", async () => {
  startError = new Error("no such program");
  await activated();
  const [[message]] = callsTo("showErrorMessage");
  assert.match(message, /no such program/);
  assert.match(message, /paramcheck\.path/);
});

test("commands restart and stop the server", async () => {
  const { extension } = await activated();
  await handlers["paramcheck.restart"]();
  assert.deepEqual([callsTo("stop").length, callsTo("start").length], [1, 2]);
  await extension.deactivate();
  assert.equal(callsTo("stop").length, 2);
});

test("a .rs file is a model if its first line or a setting says so", async () => {
  settings = { modelsInRust: ["models/"] };
  await activated();
  const rust = text("rust", "fn main() {}");
  const cases = [
    [rust, false],
    [text("rust", "// a paramcheck model"), true],
    [{ ...rust, path: "models/a.rs" }, true],
    [{ ...text("python", "// a paramcheck model"), path: "models/a.py" }, false],
  ];
  for (const [document, expected] of cases) {
    calls = [];
    await handlers.opened(document);
    assert.deepEqual(callsTo("setTextDocumentLanguage"), expected ? [[document, "rws"]] : []);
  }
  vscode.window.activeTextEditor = editor(rust);
  await handlers["paramcheck.treatAsModel"]();
  assert.deepEqual(callsTo("setTextDocumentLanguage"), [[rust, "rws"]]);
  vscode.window.activeTextEditor = undefined;
});

const at = (line) => ({ uri: "u", range: { end: { line } } });
const trace = (steps) => ({
  uri: "u",
  name: "exclusion",
  title: "violated",
  text: "all of it",
  range: { start: { line: 4 } },
  steps,
});

test("the steps of a trace appear in a peek view and after their lines", async () => {
  await activated();
  const steps = [
    { text: "one", location: at(1) },
    { text: "two", location: null },
    { text: "three", location: at(1) },
    { text: "far", location: at(9) },
  ];
  await execute("paramcheck.showTrace", [trace(steps)]);
  const peek = callsTo("executeCommand")[0];
  assert.deepEqual(peek, [
    "editor.action.peekLocations",
    "parsed u",
    "position 4",
    ["at 1", "at 1", "at 9"],
    "peek",
  ]);
  const [[style, decorations]] = callsTo("setDecorations");
  assert.equal(style, "style");
  assert.deepEqual(
    decorations.map((decoration) => [decoration.range, decoration.renderOptions.after.contentText]),
    // A step beyond the end of the document is shown on the last line.
    [["line 1", "1. one   3. three"], ["line 2", "4. far"]],
  );
  // An edit removes the decorations.
  vscode.window.visibleTextEditors = [editor(shown), editor(text("rws"))];
  calls = [];
  handlers.changed({ document: shown });
  assert.deepEqual(callsTo("setDecorations"), [["style", []]]);
  vscode.window.visibleTextEditors = [];
});

test("results without steps and explanations open as documents", async () => {
  await activated();
  await execute("paramcheck.showTrace", [trace([])]);
  assert.deepEqual(callsTo("openTextDocument"), [["paramcheck-result:/exclusion.txt"]]);
  const provider = handlers["paramcheck-result"];
  assert.equal(provider.provideTextDocumentContent("paramcheck-result:/exclusion.txt"), "all of it");
  const response = await execute("paramcheck.explain", ["E0201"], () => "what it means");
  assert.equal(response, "what it means");
  assert.equal(provider.provideTextDocumentContent("paramcheck-result:/E0201.txt"), "what it means");
  assert.equal(provider.provideTextDocumentContent("paramcheck-result:/E0202.txt"), "");
  // Other commands pass through unchanged.
  const before = calls.length;
  assert.equal(await execute("other", [1], () => 5), 5);
  assert.equal(calls.length, before);
});
