//! The loop that proves the properties of generated models, and asks oracles to refute the proofs.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_interface::{Model, Trace};
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_test_support::Context;
use paramcheck_test_support::scale::assert_enough;

use crate::suite::protocols::{load, source, try_load};

/// A model with the seed that generated it, or 0 if none did.
pub(super) struct Case {
    pub(super) seed: u64,
    pub(super) text: String,
}

impl Case {
    pub(super) fn is_valid(&self) -> bool {
        try_load(&source(&self.text)).model.is_some()
    }

    pub(super) fn model(&self) -> Box<dyn Model> {
        load(&source(&self.text))
    }

    pub(super) fn protocol(&self) -> Protocol {
        let loaded = lower::load(&self.text);
        loaded.protocol.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics))
    }
}

/// A prover's result for one property.
pub(super) enum Finding {
    /// A proof, with the names of the rules that it uses.
    Proved(Vec<&'static str>),
    Violated(Box<Trace>),
    Open,
}

/// A prover's results, by the name of the property.
pub(super) type Findings = BTreeMap<String, Finding>;

/// Returns the properties that are violated. It need only consider those with the given names.
type Oracle = fn(&Case, &[&str]) -> BTreeSet<String>;

/// The threshold for one count.
#[derive(Clone, Copy)]
pub(super) enum Minimum {
    AtLeast(usize),
    /// One for each this many models.
    OneIn(usize),
}

/// One comparison of a prover with its oracles.
pub(super) struct Row<'a> {
    pub(super) cases: Vec<Case>,
    pub(super) prover: fn(&Case) -> Findings,
    /// The oracles with their labels. An unproved property counts for the first that refutes it.
    pub(super) oracles: &'a [(&'static str, Oracle)],
    /// Panics if a counterexample to the named property is wrong, and returns whether it is confirmed.
    pub(super) confirm: fn(&Case, &str, &Trace) -> bool,
    /// The thresholds for `models`, `proofs`, `counterexamples`, `open`, rules and the labels of oracles.
    pub(super) minimums: &'a [(&'static str, Minimum)],
}

impl Row<'_> {
    /// Asserts that no oracle refutes a proof, and that every threshold is met.
    #[expect(clippy::print_stdout, reason = "a long run reports how often each rule was used")]
    pub(super) fn run(&self) {
        let mut tally = BTreeMap::from([("models", self.cases.len())]);
        for case in &self.cases {
            let _context = Context(case.seed, &case.text);
            for label in self.compare(case) {
                *tally.entry(label).or_default() += 1;
            }
        }
        println!("{tally:?}");

        for &(label, minimum) in self.minimums {
            let minimum = match minimum {
                Minimum::AtLeast(count) => count,
                Minimum::OneIn(models) => self.cases.len().div_ceil(models),
            };
            assert_enough!(tally.get(label) >= Some(&minimum), "`{label}` is below {minimum} in {tally:?}");
        }
    }

    /// Compares the prover with the oracles on one model. Returns the labels to count.
    fn compare(&self, case: &Case) -> Vec<&'static str> {
        let findings = (self.prover)(case);

        let mut labels = Vec::new();
        let mut unrefuted = Vec::new();
        for (name, finding) in &findings {
            match finding {
                Finding::Proved(rules) => {
                    labels.push("proofs");
                    labels.extend(rules);
                }
                Finding::Violated(trace) if (self.confirm)(case, name, trace) => {
                    labels.push("counterexamples")
                }
                Finding::Violated(_) => {}
                Finding::Open => labels.push("open"),
            }
            if matches!(finding, Finding::Proved(_)) || self.counts_false_properties() {
                unrefuted.push(name.as_str());
            }
        }

        for &(label, oracle) in self.oracles {
            if unrefuted.is_empty() {
                break;
            }
            let violated = oracle(case, &unrefuted);
            for name in unrefuted.extract_if(.., |name| violated.contains(*name)) {
                assert!(!matches!(findings[name], Finding::Proved(_)), "`{name}` is proved, but {label}");
                labels.push(label);
            }
        }
        labels
    }

    /// Whether a threshold needs the oracles' results for the properties that are not proved.
    fn counts_false_properties(&self) -> bool {
        self.oracles.iter().any(|(label, _)| self.minimums.iter().any(|(counted, _)| counted == label))
    }
}
