//! A proof in progress gets a diagnosis soon. Each test takes a proof with lemmas from the corpus and deletes one lemma.
//! Within a fixed amount of work, the property must be proved anyway, or have a counterexample to induction.
//! In a large design, the open invariants must not cost the proof of `fault`, on which all others rely.

use std::ops::Range;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck::cli::test;
use paramcheck::languages::ALL;
use paramcheck::{Budget, Check, Options};
use paramcheck_expected::Case;
use paramcheck_interface::Verdict;
use paramcheck_test_support::corpus;
use paramcheck_text::source::SourceFile;

use super::harness::Test;

/// The work for one check, which is about five seconds. A default check may take twenty times as much.
const WORK: u64 = 20_000;

/// The keys of the details that tell the user what is missing.
const DIAGNOSES: [&str; 2] = ["counterexample-to-induction", "open-obligation"];

/// The large designs, each with the number of lemmas that are deleted from its end. `fault` alone can be proved without these.
const DESIGNS: [(&str, usize); 3] =
    [("replicated-log", 0), ("job-scheduler-lemmas", 2), ("sharded-store-lemmas", 0)];

/// The work for all properties of such a design.
const DESIGN_WORK: u64 = 100_000;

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

    for (design, deleted) in DESIGNS {
        let path = format!("tests/cases/rewriting/services/{design}.rws");
        tests.push(Test::ignored(format!("slow_fault/{path}"), move || fault_is_not_starved(&path, deleted)));
    }
    tests
}

/// Checks all properties of a model without its last lemmas. Four of five seeds must prove `fault`.
///
/// Inference shares its work among the properties, so it gets the whole budget here, as with `--time-limit`.
fn fault_is_not_starved(path: &str, deleted: usize) {
    let mut text = corpus::read(path).text.clone();
    for _ in 0..deleted {
        let span = invariants(&text).pop().unwrap().span;
        text.replace_range(span, "");
    }

    let mut lost = Vec::new();
    for seed in 0..5 {
        let skip = Some("search,swarm,probe,z3");
        let options = Options { seed, skip, uses_all_time: true, ..paramcheck::default_options() };
        let budget = Budget::unlimited().with_work(DESIGN_WORK);
        let report = Check::new(path, &text).options(options).budget(budget).run().unwrap();

        let fault = report.results().iter().find(|result| result.name() == "fault").unwrap();
        if fault.verdict() != Verdict::Proved {
            lost.push(seed);
        }
    }
    assert!(lost.len() <= 1, "`fault` is not proved with the seeds {lost:?}");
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
    let declarations = text.match_indices("\ninvariant ").chain(text.match_indices("\nlemma "));
    for (start, keyword) in declarations.sorted() {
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
    if !is_proved || !case.configuration.counts.is_empty() || case.configuration.diagnostics.is_some() {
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
