//! Recognizes input that is in another language, so that it gets one diagnostic instead of many syntax
//! errors.
//!
//! The check runs only on text that fails to parse and has no component, action or property, so it never
//! rejects a valid model. It counts the lines that look typical of each language, and chooses the language
//! with the most.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::line;
use paramcheck_text::source::Span;

use crate::codes::OTHER_LANGUAGE;

/// The maximum number of lines to examine.
const MAX_LINES: usize = 1_000;

/// A language that a user may pass in place of a rewriting system.
struct Language {
    /// The name of the language in the message.
    what: &'static str,
    /// Advice on what to do with such a file.
    help: &'static str,
    /// Whether a trimmed line looks like this language. The second argument is whether the text contains `@`.
    has: fn(&str, bool) -> bool,
}

/// The known languages. In a tie, the earlier one wins.
const LANGUAGES: [Language; 9] = [
    Language {
        what: "Cubicle",
        help: "to check a Cubicle file, use the extension `.cub` or pass `--language cubicle`",
        has: |line, _| {
            begins(line, "array transition unsafe number_procs") && !line.starts_with("unsafe {")
                || ["type ", "var ", "const ", "init ("].iter().any(|begin| line.starts_with(begin))
                    && !line.contains(';')
        },
    },
    Language {
        what: "Rust",
        help: "rewriting systems can have the extension `.rs` too, but are not Rust; \
            pass a model file instead",
        has: |line, _| {
            begins(line, "fn pub use mod impl struct enum trait let extern unsafe async")
                || ["#![", "#[", "macro_rules!"].iter().any(|begin| line.starts_with(begin))
        },
    },
    Language {
        what: "CCS",
        help: "to check a CCS process, use the extension `.ccs` or pass `--language ccs`",
        has: |line, has_peers| !has_peers && is_process_line(line),
    },
    Language {
        what: "a choreography",
        help: "to check a choreography, use the extension `.chor` or pass `--language chor`",
        has: |line, has_peers| has_peers && is_process_line(line),
    },
    Language {
        what: "Promela",
        help: "check it with `spin -search FILE`; paramcheck can write Promela but not read it \
            (docs/guides/from-spin.md)",
        has: |line, _| {
            begins(line, "proctype active mtype chan byte bit bool int short never ltl inline typedef do od")
                || line.starts_with("init {")
                || line.starts_with("#define")
        },
    },
    Language {
        what: "TLA+",
        help: "check it with TLC or Apalache, or port it to a rewriting system \
            (docs/guides/from-tla.md)",
        has: |line, _| {
            line.starts_with("----")
                || line.starts_with("====")
                || line.contains(" == ") && !line.contains('#')
                || begins(line, "EXTENDS CONSTANT CONSTANTS VARIABLE VARIABLES ASSUME THEOREM")
        },
    },
    Language {
        what: "MONA",
        help: "check it with `mona FILE`; paramcheck can write MONA programs (`emit --as \
            mona`) but not read them",
        has: |line, _| {
            begins(
                line,
                "ws1s ws2s m2l var0 var1 var2 pred macro defaultwhere1 defaultwhere2 all1 all2 ex1 ex2",
            )
        },
    },
    Language {
        what: "SMV",
        help: "check it with `NuSMV FILE`; paramcheck can write SMV (`emit --as \
            smv`) but not read it",
        has: |line, _| {
            begins(line, "MODULE VAR IVAR DEFINE ASSIGN TRANS INIT INVAR INVARSPEC LTLSPEC CTLSPEC SPEC")
        },
    },
    Language {
        what: "XML, possibly PNML",
        help: "paramcheck can write PNML (`emit --as pnml`) but not read it",
        has: |line, _| ["<?xml", "<pnml", "</"].iter().any(|begin| line.starts_with(begin)),
    },
];

/// The section headers of R-CHECK. One of them decides, because its other lines resemble many languages.
const RCHECK_SECTIONS: [&str; 4] =
    ["message-structure", "communication-variables", "property-variables", "receive-guard"];

/// Returns the diagnostic for an unparsable text, if it appears to be in another language.
pub(crate) fn recognized(text: &str) -> Option<Diagnostic> {
    let mut counts = [0_usize; LANGUAGES.len()];
    let mut first = [None; LANGUAGES.len()];
    let has_peers = text.contains('@');
    let mut begin = 0;
    for whole in line::split_inclusive(text).take(MAX_LINES) {
        let line = whole.trim();
        if begins(line, "component error critical link forbid action") || is_invariant(line) {
            return None;
        }
        let start = begin + (whole.len() - whole.trim_start().len());
        if RCHECK_SECTIONS.iter().any(|section| line.starts_with(section)) {
            let help = "to check an R-CHECK model, use the extension `.rcp` or pass `--language rcheck`";
            return Some(looks_like("R-CHECK", Span::new(start, start + line.len())).help(help));
        }
        for (number, language) in LANGUAGES.iter().enumerate() {
            if (language.has)(line, has_peers) {
                counts[number] += 1;
                first[number].get_or_insert(Span::new(start, start + line.len()));
            }
        }
        begin += whole.len();
    }
    let most = counts.iter().copied().max().filter(|most| *most > 0)?;
    let number = counts.iter().position(|count| *count == most)?;
    let language = &LANGUAGES[number];
    Some(looks_like(language.what, first[number]?).help(language.help))
}

/// Whether a line starts with `invariant NAME =`. In Cubicle, parentheses follow that keyword.
fn is_invariant(line: &str) -> bool {
    begins(line, "invariant") && line.split_once('=').is_some_and(|(head, _)| !head.contains(['(', '{']))
}

fn looks_like(what: &str, span: Span) -> Diagnostic {
    Diagnostic::new(
        &OTHER_LANGUAGE,
        format!("this is not a rewriting system: it looks like {what}"),
        span,
        "",
    )
}

/// Whether a line starts with one of these space-separated words.
fn begins(line: &str, words: &str) -> bool {
    let end = line.find(|letter: char| !(letter.is_alphanumeric() || letter == '_')).unwrap_or(line.len());
    let (word, rest) = line.split_at(end);
    // A line that contains `<-` is a rule, or was intended as one.
    !word.is_empty() && words.split(' ').any(|keyword| keyword == word) && !rest.contains("<-")
}

/// Whether a line looks like part of a process or choreography: a `check`, the `system`, or a definition with
/// a process operator.
fn is_process_line(line: &str) -> bool {
    if line.contains("<-") || line.contains('#') {
        return false;
    }
    if begins(line, "check agent") {
        return true;
    }
    let has_process = |text: &str| [".", "|", "@", "\\"].iter().any(|sign| text.contains(sign));
    if begins(line, "system") {
        return has_process(line);
    }
    let Some((name, body)) = line.split_once('=') else { return false };
    let name = name.trim();
    let is_name = name.starts_with(char::is_uppercase)
        && name.chars().all(|letter| letter.is_alphanumeric() || letter == '_');
    is_name && !body.starts_with(['=', '>']) && has_process(body)
}

#[cfg(test)]
mod tests {
    use crate::codes::OTHER_LANGUAGE;
    use crate::parser::parse;

    const TEXTS: [(&str, &str); 16] = [
        ("R-CHECK", "message-structure: bit: bool\nagent A\n  init: x == 1\nSPEC G x == 1;\n"),
        (
            "Cubicle",
            "type state = Idle | Crit\narray A[proc] : state\nvar Turn : proc\n\ninit (z) { A[z] = Idle }\n\nunsafe (z1 z2) { A[z1] = Crit && A[z2] = Crit }\n\ntransition enter (i)\nrequires { A[i] = Idle }\n{ A[i] := Crit; }\n",
        ),
        ("Rust", "use std::fmt;\n\npub struct Node {\n    state: u8,\n}\n\nfn main() {\n    let x = 1;\n}\n"),
        ("Rust", "//! A crate.\n#![forbid(unsafe_code)]\nmod a;\n"),
        ("Rust", "fn main() { println!(\"component\"); }"),
        ("CCS", "P = a.'b.P;\nQ = b.Q;\nsystem (P | Q) \\ {b};\ncheck deadlock;\n"),
        ("CCS", "system a.0 | 'a.0;"),
        ("CCS", "agent P = a.P;\nagent Q = 'a.Q;\n"),
        ("a choreography", "system buy@[c, s]; (ok@[s, c] + no@[s, c]);\ncheck e = always !did ok;\n"),
        (
            "Promela",
            "mtype = { a, b };\nbyte n = 0;\nactive proctype P() {\n  do\n  :: n < 3 -> n++\n  od\n}\n",
        ),
        ("Promela", "#define N 3\ninit { skip }\nltl p { [] true }\n"),
        (
            "TLA+",
            "---- MODULE Ring ----\nEXTENDS Naturals\nVARIABLES x\nInit == x = 0\nNext == x' = x + 1\n====\n",
        ),
        ("MONA", "ws1s;\nvar2 X;\nvar1 x where x in X;\npred p(var1 y) = y in X;\np(x);\n"),
        ("MONA", "# a comment\nm2l-str;\nex1 x: x = 0;\n"),
        ("SMV", "MODULE main\nVAR\n  x : boolean;\nINVARSPEC x;\n"),
        ("XML", "<?xml version=\"1.0\"?>\n<pnml>\n</pnml>\n"),
    ];

    #[test]
    fn other_languages_get_one_diagnostic() {
        for (what, text) in TEXTS {
            let found = parse(text).diagnostics;
            let [diagnostic] = found.as_slice() else { panic!("{text}: {found:?}") };
            assert_eq!(diagnostic.code, &OTHER_LANGUAGE, "{text}");
            assert!(
                diagnostic.message.contains(&format!("looks like {what}")) && diagnostic.help.is_some(),
                "{diagnostic:?}"
            );
        }
    }

    #[test]
    fn invalid_models_are_not_mistaken_for_other_languages() {
        let node = "component Node { states idle; init idle; }\n";
        for text in [
            &format!("{node}fn main() {{ }}\nRing() <- new x . Node(x);"),
            "Ring() <- new x . Node(x)",
            "Chain(x) = new y . <a(x)> (Node(x), Chain(y));",
            "error two = #busy >= 2",
            "two = #busy >= 2;",
            "error e = wsks { ex1 x y: x -> y == x };",
            "var s: seq of bool = []; // a queue\ndef busy = s # <<>>;",
            "var x: nat = 0\naction a() when x == 0 { x += 1; }",
            "var x: nat = 0;\ninvariant low = x == 0 /\\ true;",
            "system Ring",
            "link Ring.1",
            "",
            "nonsense",
        ] {
            let found = parse(text).diagnostics;
            assert!(found.iter().all(|diagnostic| diagnostic.code != &OTHER_LANGUAGE), "{text}: {found:?}");
        }
    }
}
