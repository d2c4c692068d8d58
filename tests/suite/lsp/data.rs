//! Language server features for variables, actions, invariants and shapes.

use std::fmt::Write;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::Settings;
use paramcheck_rewriting_syntax::vocabulary::{Rewriting, TokenKind};
use paramcheck_text::reading::lex;
use paramcheck_text::source::SourceFile;
use serde_json::{Value, json};

use super::client::{Editor, edited, place, uri};
use super::{files, text};

/// A model with a name of every kind. Names that are spelled alike but denote different entities have different
/// suffixes, such as `next§1` and `next§2`, which [`plain`] removes. Most names are used before their declaration.
const MODEL: &str = "\
invariant safe = forall p§1 in Node: last(p§1) != none & last(p§1).next§1 != none => last(p§1).next§1.level§1 <= N;
error worse = bad & #Node.busy > 1;
error bad = exists p§2, q§1 in other Node: next§2+(p§2, q§1) & p§2.state == busy & q§1 left of p§2;
def last(p§3: Alias) = if true then ahead(p§3) else p§3;
def ahead(p§4: Node) = p§4.before;
type Alias = Reference;
type Reference = Node;
type Level = 0..N;
type Data;
const N = 2;
var owner: Node? = none;
var mode: {none§1, idle§1, urgent} = none§1;
component Node {
    states idle§1, busy;
    init idle§1;
    var next§1, before: Node? = none;
    var level§1: Level = 0;
    var peer[Node]: Hub? = none;
    idle§1 -> busy with k§1: Node when owner == none & mode != none§1 { before := k§1; owner := self; }
    busy -> idle§1 when before != none { before.next§1 := self; self.level§1 := level§1; }
    idle§1 -put-> idle§1;
    guard free: * when level§1 > 0;
}
component Hub {
    states idle§2;
    init idle§2;
    var level§2: bool = false;
    var item: Data = any;
}
link next§2(x, y);
system line Hub[idle§2, level§2 = true], many Node[level§1 = N] by next§2;
action pass(h: Hub, p§5: Node, k§2: {early, late}) when next§2(h, p§5) & p§5.state in {idle§1} {
    let via = p§5.peer[p§5];
    if via != none { via.level§2 := k§2 == late; } else { mode := urgent; }
    for q§2 in Node { q§2.level§1 := (p§5).level§1; }
}
init mode == idle§1 | none == owner;
fair weak pass;
";

/// The contextual keywords, which are lexed as names but denote no symbol.
const KEYWORDS: &str = "above action any below bool by const deadlock def else exists fair false for forall guard if \
    in invariant left let line many none of ordered other right ring self star state then tree true type var weak \
    when with within live strong all some wsks ex1 all1 param assume set count assert nat seq head tail min max is";

fn is_keyword(word: &str) -> bool {
    KEYWORDS.split(' ').contains(&word)
}

/// Removes the suffixes.
fn plain(marked: &str) -> String {
    let mut parts = marked.split('§');
    parts.next().into_iter().chain(parts.map(|part| &part[1..])).collect()
}

/// The names in a text, each with its offset.
fn names(text: &str) -> Vec<(usize, &str)> {
    let tokens = lex(Rewriting, text).tokens.into_iter().filter(|token| token.kind == TokenKind::Name);
    tokens.map(|token| (token.span.start, &text[token.span.start..token.span.end])).collect()
}

fn position(text: &str, offset: usize) -> (usize, usize) {
    place(&format!("{}‸", &text[..offset]), "‸", 0, 0)
}

/// Renames the symbol at `offset` in the open document `m.rws`. Returns the edits or the server's message.
fn rename(editor: &mut Editor, text: &str, offset: usize, name: &str) -> Result<Vec<Value>, String> {
    let (line, character) = position(text, offset);
    let position = json!({ "line": line, "character": character });
    let params = json!({ "textDocument": { "uri": uri("m.rws") }, "position": position, "newName": name });
    let edit = editor.request("textDocument/rename", params).map_err(|error| error["message"].to_string())?;
    Ok(edit["changes"][uri("m.rws")].as_array().unwrap().clone())
}

#[test]
fn renaming_changes_exactly_the_occurrences_of_one_entity() {
    rename_each_entity(MODEL);
}

#[test]
fn renaming_covers_records_sets_and_parameters() {
    rename_each_entity(
        "param T; assume #Node > 3 * T;
        type Msg = {src§1: Node, kind: {req, ack}}; type Log = {newest: Msg, seen: set of Node};
        var net: set of Msg = {};
        component Node { var src§2: bool = false; var log: Log = any; var votes: set of Node = {}; }
        def reply(n§1: Node) = {src§1: n§1, kind: ack};
        action get(n§2: Node, m§1: Msg) when m§1 in net & #n§2.votes + #net > T & #n§2.log.seen > 0 {
            assert reply(n§2).src§1.src§2;
            net -= {kind: req, src§1: n§2.log.newest.src§1};
            for j in n§2.log.seen { j.votes += m§1.src§1; }
        }
        system many Node;
        final when count(m§2 in net: m§2.src§1.src§2) > T;",
    );
}

fn rename_each_entity(suffixed: &str) {
    let model = plain(suffixed);
    let marked = suffixed.replace('§', "_");
    let mut editor = Editor::start(&["--time-limit", "0"]);
    let diagnostics = editor.open("m.rws", &model);
    assert!(diagnostics.iter().all(|diagnostic| diagnostic["severity"] != 1), "{diagnostics:?}");
    let written = names(&model);
    let entities = names(&marked);
    for (&(offset, _), &(_, entity)) in written.iter().zip_eq(&entities).unique_by(|(_, (_, entity))| *entity)
    {
        let renamed = rename(&mut editor, &model, offset, "fresh").map(|edits| edited(&model, &edits));
        if is_keyword(entity) {
            assert!(renamed.unwrap_err().contains("no symbol"), "{entity}");
            continue;
        }
        let mut expected = model.clone();
        for (&(start, name), _) in written.iter().zip(&entities).rev().filter(|(_, other)| other.1 == entity)
        {
            expected.replace_range(start..start + name.len(), "fresh");
        }
        assert_eq!(renamed, Ok(expected), "{entity} at {offset}");
    }
    editor.end();
}

#[test]
fn renaming_rejects_clashes() {
    let model = plain(MODEL);
    let mut editor = Editor::start(&["--time-limit", "0"]);
    editor.open("m.rws", &model);
    for (old, new) in
        [("before", "level"), ("late", "idle"), ("owner", "N"), ("k:", "level"), ("item", "state")]
    {
        let renamed = rename(&mut editor, &model, model.find(old).unwrap(), new);
        assert!(renamed.unwrap_err().contains("cannot rename"), "{old} to {new}");
    }
    editor.end();
}

/// This test calls the language directly, because the server starts processes for each analysis.
#[test]
fn every_name_of_every_case_can_be_renamed() {
    let language = paramcheck::languages::ALL.iter().find(|one| one.info().name == "rewriting").unwrap();
    let mut paths = files("tests/cases/rewriting/variables", &["rws"]);
    paths.retain(|path| !path.contains("/bad/"));
    paths.push("examples/variables/lamport-mutex.rws".to_owned());
    assert!(paths.len() >= 46, "{paths:?}");
    for path in paths {
        let model = text(&path);
        let index = language.index(&SourceFile::new(&path, model.clone()));
        let spans = |symbol| index.of(symbol).map(|occurrence| occurrence.span).dedup().collect_vec();
        for (offset, name) in names(&model) {
            let denoted = index.at(offset).iter().map(|occurrence| spans(occurrence.symbol)).dedup().count();
            assert!(denoted == 1 || denoted == 0 && is_keyword(name), "{path}: `{name}` at {offset}");
        }
        for spans in (0..index.symbols.len()).map(spans) {
            let mut renamed = model.clone();
            spans.iter().rev().for_each(|span| renamed.replace_range(span.start..span.end, "fresh'"));
            let source = Arc::new(SourceFile::new(&path, renamed.clone()));
            let loaded = language.load(source, &Settings::default(), &Budget::unlimited());
            assert!(loaded.model.is_some(), "{path}\n{renamed}\n{:?}", loaded.diagnostics);
        }
    }
}

#[test]
fn hover_and_outline() {
    let model = plain(MODEL);
    let mut editor = Editor::start(&["--time-limit", "0"]);
    editor.open("m.rws", &model);
    let mut all = String::new();
    let needles = [
        "next.level",
        "level :=",
        "owner ==",
        "N;",
        "ahead",
        "Level",
        "idle}",
        "k ==",
        "via !=",
        "q.level",
        "state in",
    ];
    for needle in needles {
        let at = place(&model, needle, 0, 0);
        let hover = editor.at("textDocument/hover", "m.rws", at).unwrap();
        let definitions = editor.at("textDocument/definition", "m.rws", at).unwrap();
        let lines =
            definitions.as_array().unwrap().iter().map(|one| &one["range"]["start"]["line"]).join(", ");
        let value =
            hover["contents"]["value"].as_str().unwrap().replace("\n\n", "\n").replace('\n', "\n    ");
        let _ = writeln!(all, "{needle} (defined in lines [{lines}])\n    {value}");
    }
    let entry =
        |one: &Value| format!("{} ({})", one["name"].as_str().unwrap(), one["detail"].as_str().unwrap());
    for symbol in editor.about("textDocument/documentSymbol", "m.rws").as_array().unwrap() {
        let _ = writeln!(all, "{}", entry(symbol));
        for child in symbol["children"].as_array().into_iter().flatten() {
            let _ = writeln!(all, "    {}", entry(child));
        }
    }
    insta::assert_snapshot!(all);
    editor.end();
}

#[test]
fn completion_in_unfinished_text() {
    let head = "var tail: Node? = none;\ndef up(n: Node) = n.next;\n";
    let rest = "component Node { states idle; var next: Node? = none; var hub[Node]: Hub = any; }\n\
        component Hub { var mode: {on, off} = on; }\nconst N = 2;\ntype Bit = 0..1;\nlink near(x, y);\n\
        action go() { }\n";

    let mut editor = Editor::start(&["--time-limit", "0"]);
    let mut all = String::new();
    for line in [
        "action a(p, q: Node, h: Hub) when p.‸",
        "action a(p, q: Node, h: Hub) when h.m‸ == on { }",
        "action a(k: {x, y}, p: Node) when k in {x} & p.next.hub[tail.next].‸",
        "action a(p: Node) when (up(p)).hub[p].‸",
        "action a(p: Node) when p.hub[p].mode.‸",
        "action a(p: Node) when p.state == ‸",
        "action a(p: Node) when (exists i in Hub: true) & forall j in other Node: ‸",
        "action a(p: Node) when forall j in Node: true { for k in Bit { } let h = p.hub[p]; ‸",
        "action a(p: Node) { let h = p.hub[p]; if true { h.‸ } }",
        "action a() { for j in Hub { j.‸",
        "action a() { tail := ‸",
        "action a(p: ‸",
        "action a(p: Node, ‸",
        "action a(p: Node) ‸",
        "action a(p: Node) { } ‸",
        "component C { states s; var own: Hub = any; s -> s ‸",
        "component C { states s; var own: Hub = any; s -> s { own := any; } ‸",
        "component C { states s; var own: Hub = any; s -> s with n: Node when ‸",
        "component C { states s; s -> s { own := any; self.own.‸ } var own: Hub = any; }",
        "component C { states s; var own: Hub = any; guard g: * when own.‸",
        "type M = {to: Hub, n: Bit}; action a(m: M) when m.‸",
        "type M = {to: Hub}; var net: set of M = {}; action a() when net != {} & exists m in net: m.to.‸",
        "type M = {to: Hub}; var net: set of M = {}; action a() { net += {‸",
        "type M = a {to: Hub} | b; action f(m: M.‸",
        "type M = a {to: Hub} | b; action f(m: M.a) when m.‸",
        "type M = a {to: Hub} | b; action f(m: M) when m is ‸",
        "type M = a {to: Hub} | b; var net: set of M = {}; init net.‸",
        "type M = a {to: Hub} | b; var net: set of M = {}; init forall m in net.a: let h = m.to: h.‸",
        "type M = a {to: Hub} | b; action f(m: M, h: Hub) when m == a {to: h} & h.‸",
        "type M = a {to: Hub} | b; def send(m: M) { } action f() { send(a {‸",
        "def wake(h: Hub) { h.‸",
        "var s: set of Hub = {}; assume #‸",
        "init count(h in Hub: h.‸",
        "var v: set of ‸",
        "var v: ‸",
        "var v[‸",
        "type T = 0..‸",
        "init tail.‸",
        "invariant i = forall h in ‸",
        "invariant i = forall h in Hub: h.mode in {on} => h.‸",
        "def d(h: Hub) = h.‸",
        "error e = exists n in Node: n left of ‸",
        "error e = #Node.‸",
        "system ring ‸",
        "system many Node[‸",
        "system many Hub[mode = ‸",
        "system ring many Node by ‸",
        "fair weak ‸",
    ] {
        let begun = format!("{head}{line}\n{rest}");
        editor.open("m.rws", &begun.replace('‸', ""));
        let found = editor.at("textDocument/completion", "m.rws", place(&begun, "‸", 0, 0)).unwrap();
        let mut words = found.as_array().unwrap().iter().map(|one| {
            let label = one["label"].as_str().unwrap();
            let detail = one["detail"].as_str().unwrap();
            if detail == "keyword" { label.to_owned() } else { format!("{label} ({detail})") }
        });
        let _ = writeln!(all, "{line}\n    [{}]", words.join(", "));
    }

    insta::assert_snapshot!(all);
    editor.end();
}

#[test]
fn verdicts_appear_at_the_invariant_and_at_the_system() {
    let model = "var n: 0..2 = 0;\ncomponent C { states s; init s; s -> s { n := n + 1; } }\n\
        system many C;\ninvariant small = n < 2;\n";
    let mut editor = Editor::start(&["--time-limit", "3600"]);
    editor.open("m.rws", model);
    let lenses = editor.lenses("m.rws");
    for (name, line) in [("fault", 2), ("small", 3)] {
        let lens = lenses.iter().find(|lens| lens["command"]["arguments"][0]["name"] == name).unwrap();
        assert_eq!(lens["range"]["start"]["line"], line, "{name}");
        assert_eq!(lens["command"]["arguments"][0]["verdict"], "violated", "{name}");
    }
    editor.end();
}
