//! The safety properties that a liveness certificate relies on, in sentences.

use itertools::Itertools;
use paramcheck_rewriting_certificate::data::live::{Exclusion, LivenessCertificate};

use crate::sentence::{either, in_rule};

/// Returns the reason why no finite run violates the property. There is none for `terminates`.
pub fn ending(certificate: &LivenessCertificate) -> Option<String> {
    let sets = certificate.ending.as_ref()?.proofs().flat_map(|proof| &proof.sets);
    let kinds = sets.map(|set| set.kind.as_str()).unique().join(" and ");
    Some(match kinds.as_str() {
        "" => "no run ends in violation of the property, because every such state has an enabled step"
            .to_owned(),
        kinds => format!("no run ends in violation of the property, by {kinds} invariants"),
    })
}

/// Returns a sentence for each lemma.
pub fn lemmas(certificate: &LivenessCertificate) -> Vec<String> {
    let sentence = |never: &Exclusion| match never {
        Exclusion::Local { rule, conditions } => {
            let parts =
                conditions.iter().map(|(variable, states)| (format!("`{variable}`"), either(states.iter())));
            in_rule(rule, &parts.collect_vec())
        }
        Exclusion::Pair { first, second, is_ordered } => {
            let other = if *is_ordered { "one to its right" } else { "another" };
            format!(
                "no component is in {} while {other} is in {}",
                either(first.iter()),
                either(second.iter())
            )
        }
        Exclusion::Alone { own: None, others } => {
            format!("the components are never all in {}", either(others.iter()))
        }
        Exclusion::Alone { own: Some(states), others } => {
            format!(
                "no component is in {} while all others are in {}",
                either(states.iter()),
                either(others.iter())
            )
        }
    };
    certificate.lemmas.iter().map(|lemma| sentence(&lemma.never)).collect()
}
