//! Converts summaries for certificates, which list keys by name and values as numbers
//! (`docs/internals/certificates.md`).

use paramcheck_rewriting_certificate::data::Values;
use paramcheck_rewriting_rules::quantified_interaction::{Beyond, Side};
use paramcheck_rewriting_rules::rule::PredicateId;

use super::plan::{Key, Plan, Term};
use super::values::{Algebra, Measure, Value, ValuesId};

impl Plan<'_> {
    /// The interior and the pending values of a summary of `predicate`. Keys without a value are left out.
    pub(crate) fn write(
        &self,
        algebra: &Algebra,
        predicate: PredicateId,
        summary: &[ValuesId],
    ) -> [Vec<Values>; 2] {
        let mut lists = [Vec::new(), Vec::new()];
        for (key, &values) in self.keys[predicate].values().iter().zip(summary) {
            let (measure, values) = algebra.get(values);
            if !values.is_empty() {
                let values = values.iter().map(|&value| numbers(measure, value)).collect();
                let (list, heading) = self.heading(key);
                lists[list].push(Values { values, ..heading });
            }
        }
        lists
    }

    /// Returns the index of the list that a key belongs to, and its entry without values.
    fn heading(&self, key: &Key) -> (usize, Values) {
        let (list, terms, named) = match key {
            Key::Interior(terms) => (0, terms.iter().map(|term| self.term(term)).collect(), Vec::new()),
            Key::Pending { terms, named } => (
                1,
                terms.iter().map(|(term, beyond)| self.term(term) + &self.beyond(*beyond)).collect(),
                named.clone(),
            ),
        };
        (list, Values { terms, named, values: Vec::new() })
    }

    fn term(&self, term: &Term) -> String {
        let system = self.system;
        match term.pick {
            0 => format!("all {}", system.ports[term.port]),
            pick => format!("some({pick}) {}", system.ports[term.port]),
        }
    }

    fn beyond(&self, beyond: Beyond) -> String {
        let side = beyond.side.map_or("", |side| if side == Side::Left { " left" } else { " right" });
        let within = beyond.within.map(|end| format!(" within {}", self.system.predicates[end].name));
        format!("{side}{}", within.unwrap_or_default())
    }
}

fn numbers(measure: Measure, Value { picked, pre, post }: Value) -> Vec<i64> {
    match measure {
        Measure::Ready => vec![picked.into(), pre.into()],
        Measure::Set(kind) if kind.is_relative() => vec![picked.into(), post.into()],
        Measure::Set(_) => vec![picked.into(), pre.into(), post.into()],
    }
}
