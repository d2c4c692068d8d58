//! A proof in progress gets a diagnosis soon. Each test takes a proof with lemmas from the corpus and deletes one lemma.
//! Within a fixed amount of work, the property must be proved anyway, or have a counterexample to induction.

use std::ops::Range;
use std::sync::Arc;

use paramcheck::cli::test;
use paramcheck::languages::ALL;
use paramcheck::{Budget, Options};
use paramcheck_expected::Case;
use paramcheck_interface::Verdict;
use paramcheck_test_support::corpus;
use paramcheck_text::source::SourceFile;

use super::harness::Test;

/// The work for one check, which is about five seconds. A default check may take twenty times as much.
const WORK: u64 = 20_000;

/// The keys of the details that tell the user what is missing.
const DIAGNOSES: [&str; 2] = ["counterexample-to-induction", "open-obligation"];

pub(crate) fn tests() -> Vec<Test> {
    let mut tests = Vec::new();
    for folder in ["examples", "tests/cases/rewriting"].map(corpus::folders).concat() {
        for case in corpus::expectations(&folder).cases {
            let path = format!("{folder}/{}", case.file);
            if case.position == 0
                && case.file.ends_with(".rws")
                && let Some(weakened) = weakened(case, corpus::read(&path))
            {
                tests.push(Test::ignored(format!("slow_{path}"), move || weakened.check()));
            }
        }
    }
    assert!(tests.len() > 50, "only {} proofs with lemmas were found", tests.len());
    tests
}

/// A case with one property, whose model has lost a lemma.
struct Weakened {
    case: Case,
    source: SourceFile,
    lemma: String,
}

/// A declaration `invariant NAME = …;` at the start of a line.
struct Invariant<'a> {
    name: &'a str,
    span: Range<usize>,
}

fn invariants(text: &str) -> Vec<Invariant<'_>> {
    let mut invariants = Vec::new();
    for (start, keyword) in text.match_indices("\ninvariant ") {
        let rest = &text[start + keyword.len()..];
        let name = rest.split([' ', '=']).next().unwrap();
        let length = keyword.len() + rest.find(';').unwrap() + 1;
        invariants.push(Invariant { name, span: start..start + length });
    }
    invariants
}

/// Keeps the first invariant that the case proves, and deletes the last other one that nothing names.
fn weakened(mut case: Case, source: SourceFile) -> Option<Weakened> {
    let text = &source.text;
    let invariants = invariants(text);
    let is_proved = case.results.iter().all(|result| result.outcome.verdict == Verdict::Proved);
    if !is_proved || !case.configuration.facts.is_empty() {
        return None;
    }

    case.results.retain(|result| {
        result.outcome.or.is_none() && invariants.iter().any(|it| it.name == result.property)
    });
    case.results.truncate(1);
    case.configuration.is_partial = true;
    let property = &case.results.first()?.property;

    let is_unnamed = |name: &str| {
        let code = text.lines().flat_map(|line| line.split("//").next());
        let words = code.flat_map(|line| line.split(|it: char| !it.is_alphanumeric() && it != '_'));
        words.filter(|word| *word == name).count() == 1
    };
    let lemma = invariants.iter().rfind(|it| it.name != property && is_unnamed(it.name))?;

    let shorter = [&text[..lemma.span.start], &text[lemma.span.end..]].concat();
    Some(Weakened { case, source: SourceFile::new(&*source.name, shorter), lemma: lemma.name.to_owned() })
}

impl Weakened {
    fn check(self) {
        let Weakened { case, source, lemma } = self;
        let options = Options { shows_interim: true, ..paramcheck::default_options() };
        let budget = Budget::unlimited().with_work(WORK);
        let findings = test::run(ALL, &case, Arc::new(source), options, &budget).unwrap();

        let result = findings.results.iter().find(|it| it.property.name == case.results[0].property).unwrap();
        let is_diagnosed = result.details.iter().any(|detail| DIAGNOSES.contains(&detail.key));
        assert!(
            result.verdict() == Verdict::Proved || is_diagnosed,
            "without `{lemma}`: {:?}",
            result.status
        );
    }
}
