//! All parsers report names in quotes in the same way.

use paramcheck_ccs::syntax::Language;
use paramcheck_rewriting_syntax::ast::data::SafetyKind;
use paramcheck_rewriting_syntax::parse;
use paramcheck_rewriting_syntax::parser::parse_safety;
use paramcheck_text::diagnostic::Diagnostic;

/// Quoted names get one diagnostic with the correct spelling, in every language and for every style of
/// quotes.
#[test]
fn names_in_quotes_are_met_once() {
    type Read = fn(&str) -> Vec<Diagnostic>;
    let languages: [(&str, Read); 4] = [
        ("component C { states a, b; init a; }", |text| parse(text).diagnostics),
        ("error two = #a + #b >= 2;", |text| parse_safety(text, SafetyKind::Error).1),
        ("P = (a.0 | 'b.0) \\ {a, b}; system P;", |text| {
            paramcheck_ccs::syntax::parser::parse(text, Language::Ccs).diagnostics
        }),
        ("system { spawn = A: 1, B: 2 }", |text| paramcheck_labs::syntax::parser::parse(text).diagnostics),
    ];
    let mut cases = 0;
    for (text, read) in languages {
        assert_eq!(read(text), [], "{text}");
        for [open, close] in ["\"\"", "``", "“”", "„“", "‘’", "«»"].map(|pair| {
            let mut quotes = pair.chars();
            [quotes.next().unwrap(), quotes.next().unwrap()]
        }) {
            let quote = |name: &str| std::format!("{open}{name}{close}");
            let (a, b) = if text.starts_with("system") { ("A", "B") } else { ("a", "b") };
            // Quote the last `a` and the last `b`, which are in one list or on one line.
            let (before, after) = text.rsplit_once(b).unwrap();
            let (first, between) = before.rsplit_once(a).unwrap();
            let wrong = std::format!("{first}{}{between}{}{after}", quote(a), quote(b));
            let found = read(&wrong);
            let [diagnostic] = &found[..] else { panic!("{wrong}: {found:?}") };
            let right = std::format!("names are written without quotes: `{a}{between}{b}`");
            assert_eq!(diagnostic.help.as_deref(), Some(&right[..]), "{wrong}");
            cases += 1;
        }
    }
    assert_eq!(cases, 24);
}
