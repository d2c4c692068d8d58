//! Parsing and printing of formulas.

use paramcheck_base::random::Random;
use paramcheck_temporal::formula::parser::{MAX_DEPTH, Notation, formula};
use paramcheck_temporal::formula::{Binary, Formula, Modality, Unary};
use paramcheck_test_support::models::formulas;
use paramcheck_text::diagnostic::CodeInfo;
use paramcheck_text::diagnostic::codes::temporal::ONLY_INITIAL_STATE;
use paramcheck_text::diagnostic::render::render;
use paramcheck_text::reading::{Codes, Input, ParseResult, Spelled, TokenKind, Vocabulary, read};
use paramcheck_text::source::SourceFile;
use pretty_assertions::assert_eq;

/// A test language whose atoms are names and parenthesized comparisons of numbers, such as `(1 = 2)`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Plain;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sign {
    Any(&'static str),
}

impl Spelled for Sign {
    const SPELLINGS: &'static [(&'static str, Sign)] = &[
        ("<->", Sign::Any("<->")),
        ("->", Sign::Any("->")),
        ("<<", Sign::Any("<<")),
        (">>", Sign::Any(">>")),
        ("[[", Sign::Any("[[")),
        ("]]", Sign::Any("]]")),
        ("&&", Sign::Any("&&")),
        ("&", Sign::Any("&")),
        ("||", Sign::Any("||")),
        ("|", Sign::Any("|")),
        ("!", Sign::Any("!")),
        ("(", Sign::Any("(")),
        (")", Sign::Any(")")),
        ("=", Sign::Any("=")),
        (";", Sign::Any(";")),
    ];
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum NoWord {}

impl Spelled for NoWord {
    const SPELLINGS: &'static [(&'static str, NoWord)] = &[];
}

impl Vocabulary for Plain {
    type Keyword = NoWord;
    type Symbol = Sign;

    const CODES: Codes = Codes {
        unreadable: &CodeInfo::new("E0301"),
        unterminated_comment: &CodeInfo::new("E0302"),
        bad_number: &CodeInfo::new("E0303"),
        reserved_word: &CodeInfo::new("E0305"),
        unexpected: &CodeInfo::new("E0308"),
        missing_comma: &CodeInfo::new("E0312"),
        unclosed_bracket: &CodeInfo::new("E0310"),
        too_many: &CodeInfo::new("E0307"),
    };

    fn hint(_: &str) -> Option<&'static str> {
        None
    }
}

impl Notation for Plain {
    type Language = Plain;
    type Atom = String;

    const TOO_DEEP: paramcheck_text::diagnostic::Code = &CodeInfo::new("E0306");
    const WRONG_OPERATOR: paramcheck_text::diagnostic::Code = &CodeInfo::new("E0316");
    const AMBIGUOUS_ARROWS: paramcheck_text::diagnostic::Code = &CodeInfo::new("E0320");

    fn atom(input: Input<'_, Self>) -> ParseResult<'_, Self, String> {
        match input.kind() {
            TokenKind::Name => Ok((input.advance(), input.word().to_owned())),
            _ if Self::begins_atom(input) => {
                let mut rest = input;
                let mut text = String::new();
                for _ in 0..5 {
                    text += rest.word();
                    rest = rest.advance();
                }
                Ok((rest, text))
            }
            _ => input.expected("an atom"),
        }
    }

    fn begins_atom(input: Input<'_, Self>) -> bool {
        input.word() == "(" && input.advance().kind() == TokenKind::Number
    }
}

/// Parses all of `text` as a formula, or returns the rendered diagnostics. It may be about the initial state.
fn parsed(text: &str) -> Result<Formula<String>, String> {
    let mut reading = read(Plain, text, |input| match formula::<Plain>(input) {
        Ok((rest, formula)) if rest.is_at_end() => Some(formula),
        Ok((rest, _)) => {
            rest.report_expected("an operator, or the end");
            None
        }
        Err(error) => {
            input.recover(error);
            None
        }
    });
    reading.diagnostics.retain(|diagnostic| *diagnostic.code != ONLY_INITIAL_STATE);
    match (reading.value, reading.diagnostics.as_slice()) {
        (Some(formula), []) => Ok(formula),
        (_, diagnostics) => {
            let file = SourceFile::new("formula", text);
            let shown: Vec<String> = diagnostics.iter().map(|diagnostic| render(&file, diagnostic)).collect();
            Err(shown.join("\n"))
        }
    }
}

fn atom(name: &str) -> Formula<String> {
    Formula::Atom(name.to_owned())
}

fn binary(operator: Binary, left: Formula<String>, right: Formula<String>) -> Formula<String> {
    Formula::Binary(operator, Box::new(left), Box::new(right))
}

#[test]
fn operators_bind_as_documented() {
    let same = [
        ("!a U b & c | d <-> e -> f", "((((((!a) U b) & c) | d) <-> e) -> f)"),
        ("a -> b | c & d U e", "a -> (b | (c & (d U e)))"),
        ("a U b R c W d", "((a U b) R c) W d"),
        ("a <-> b <-> c", "(a <-> b) <-> c"),
        ("G F a -> G F b", "(G (F a)) -> (G (F b))"),
        ("F a & F b", "(F a) & (F b)"),
        ("a U X b U c & d", "((a U (X b)) U c) & d"),
        ("!G a | b", "(!(G a)) | b"),
        ("G (a) W b", "(G a) W b"),
        ("<<o>> a | [[p]] b -> c", "((<<o>> a) | ([[p]] b)) -> c"),
        ("a & (b & c) & d", "((a & (b & c)) & d)"),
        ("!!a", "!(!a)"),
        ("(1 = 2) & a", "((1 = 2)) & a"),
        ("X F G true", "X (F (G true))"),
    ];
    for (left, right) in same {
        let whole = |text: &str| parsed(text).unwrap_or_else(|error| panic!("{text}: {error}"));
        // Flatten both, because the parentheses in `right` nest conjunctions that are flat in `left`.
        assert_eq!(flat(whole(left)), flat(whole(right)), "{left}");
    }
    assert_eq!(parsed("a & b & c").unwrap(), Formula::And(vec![atom("a"), atom("b"), atom("c")]));
    assert_eq!(
        parsed("a & (b & c)").unwrap(),
        Formula::And(vec![atom("a"), Formula::And(vec![atom("b"), atom("c")])])
    );
    assert_eq!(parsed("G a U b").unwrap(), binary(Binary::Until, atom("a").globally(), atom("b")));
}

/// Flattens nested conjunctions and nested disjunctions.
fn flat(formula: Formula<String>) -> Formula<String> {
    let boxed = |inner: Box<Formula<String>>| Box::new(flat(*inner));
    match formula {
        Formula::And(parts) => Formula::And(
            parts
                .into_iter()
                .map(flat)
                .flat_map(|part| if let Formula::And(parts) = part { parts } else { vec![part] })
                .collect(),
        ),
        Formula::Or(parts) => Formula::Or(
            parts
                .into_iter()
                .map(flat)
                .flat_map(|part| if let Formula::Or(parts) = part { parts } else { vec![part] })
                .collect(),
        ),
        Formula::Not(inner) => Formula::Not(boxed(inner)),
        Formula::Implies(left, right) => Formula::Implies(boxed(left), boxed(right)),
        Formula::Iff(left, right) => Formula::Iff(boxed(left), boxed(right)),
        Formula::Unary(operator, inner) => Formula::Unary(operator, boxed(inner)),
        Formula::Binary(operator, left, right) => Formula::Binary(operator, boxed(left), boxed(right)),
        Formula::Observation(modality, atom, inner) => Formula::Observation(modality, atom, boxed(inner)),
        leaf => leaf,
    }
}

#[test]
fn formulas_are_written_with_the_parentheses_they_need() {
    let texts = [
        "G (a -> F b)",
        "(F a) & F b",
        "(a U (b U c)) R !d",
        "(a -> b) -> (c -> d)",
        "!(G a) U X b",
        "<<o>> (a & b)",
        "[[o]] <<p>> false",
        "(a <-> (b <-> c)) <-> !X d",
    ];
    for text in texts {
        assert_eq!(parsed(text).unwrap().to_string(), text);
    }
}

#[test]
fn printing_and_parsing_round_trip() {
    let mut sizes = 0;
    for seed in 0..3000 {
        let formula = formulas::formula(&mut Random::new(seed), 1 + seed % 6);
        let named = formula
            .try_map(&mut |atom| Ok::<_, ()>(Formula::Atom(format!("p{}", atom.0))), &mut |atom| {
                Ok(format!("p{}", atom.0))
            });
        let named = named.unwrap();
        let text = named.to_string();
        assert_eq!(parsed(&text).as_ref(), Ok(&named), "seed {seed}: {text}");
        sizes += text.len();
    }
    assert!(sizes > 50_000);
}

#[test]
fn errors_point_to_their_cause() {
    let wrong = [
        ("a &", "expected an atom", 4),
        ("(a | b", "missing `)`", 7),
        ("a && b", "`&&` is written `&`", 3),
        ("a | b)", "expected an operator", 6),
        ("<<o) a", "missing `>>`", 4),
        ("[[o>> a", "missing `]]`", 4),
        ("a b", "expected an operator", 3),
        ("", "expected an atom", 1),
        ("a U U b", "expected an operator", 7),
        ("a -> b -> c", "`(a -> b) -> c` for Spin's reading, or `a -> (b -> c)`", 1),
        (
            "G (!a -> (b) | c <-> d)",
            "`(!a -> (b) | c) <-> d` for Spin's reading, or `!a -> ((b) | c <-> d)`",
            4,
        ),
        ("a <-> b -> c <-> d", "`(a <-> b -> c) <-> d`", 1),
    ];
    for (text, message, column) in wrong {
        let shown = parsed(text).unwrap_err();
        let place = format!("formula:1:{column}\n");
        assert!(shown.contains(message) && shown.contains(&place) && shown.contains('^'), "{text}: {shown}");
    }
}

#[test]
fn nesting_is_bounded_and_length_is_not() {
    let deep = |count: usize| {
        [
            "!".repeat(count) + "a",
            "X ".repeat(count) + "a",
            "(".repeat(count) + "a" + &")".repeat(count),
            "a U ".repeat(count) + "a",
            "a -> (".repeat(count) + "a" + &")".repeat(count),
            "a <-> ".repeat(count) + "a",
            "(a & b | ".repeat(count) + "a" + &")".repeat(count),
        ]
    };
    for text in deep(MAX_DEPTH / 3) {
        assert!(parsed(&text).is_ok(), "{text}");
    }
    for text in deep(MAX_DEPTH * 100) {
        let error = parsed(&text).unwrap_err();
        assert!(error.contains("nested too deep"), "{error}");
    }
    let long = "a & ".repeat(100_000) + "a";
    assert!(matches!(parsed(&long), Ok(Formula::And(parts)) if parts.len() == 100_001));
}

#[test]
fn parsing_is_total() {
    let words = [
        "a", "X", "F", "G", "U", "R", "W", "!", "&", "|", "->", "<->", "(", ")", "<<", ">>", "[[", "]]",
        "&&", "true", "1", "=", "$", "and",
    ];
    let mut right = 0;
    let mut wrong = 0;
    for seed in 0..20_000 {
        let mut random = Random::new(seed);
        let length = random.below(9);
        let text: Vec<&str> = (0..length).map(|_| words[random.below(words.len() as u64) as usize]).collect();
        match parsed(&text.join(" ")) {
            Ok(_) => right += 1,
            Err(error) => {
                assert!(error.contains("error["), "{text:?}: {error}");
                wrong += 1;
            }
        }
    }
    assert!(right > 100 && wrong > 100, "{right} {wrong}");
}

#[test]
fn parts_are_those_of_the_operator() {
    let whole = parsed("a -> X b").unwrap();
    let parts: Vec<String> = whole.parts().map(ToString::to_string).collect();
    assert_eq!(parts, ["a", "X b"]);
    assert_eq!(Unary::Next.spelling(), "X");
    assert_eq!(Modality::Box.brackets(), ["[[", "]]"]);
}
