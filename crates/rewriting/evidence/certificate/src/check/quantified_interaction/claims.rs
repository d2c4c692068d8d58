//! Reads the `interior` and `pending` values of a document against the keys of the model.
//!
//! A key that is not listed has no value. That is a claim like any other, and the closure check tests it.

use paramcheck_rewriting_rules::quantified_interaction::{Beyond, Side};
use paramcheck_rewriting_rules::rule::PredicateId;

use super::tasks::{Key, Offer, QuantifiedInteractions};
use super::value::{Scale, Summary, Value};
use crate::check::kind::Kind;
use crate::data::{UNBOUNDED, Values};

impl QuantifiedInteractions<'_> {
    /// The summary of `predicate` that the two lists claim.
    ///
    /// # Errors
    /// The terms match no key of the predicate, or the numbers are not a valid value.
    pub(super) fn read(
        &self,
        scale: Scale,
        predicate: PredicateId,
        [interior, pending]: [&[Values]; 2],
    ) -> Result<Summary, String> {
        let keys = &self.keys[predicate];
        let mut summary = vec![Vec::new(); keys.len()];
        for (is_pending, listed) in
            interior.iter().map(|entry| (false, entry)).chain(pending.iter().map(|entry| (true, entry)))
        {
            let is_it = |(key, terms): (&Key, &Vec<String>)| {
                (key.is_pending(), &key.named, terms) == (is_pending, &listed.named, &listed.terms)
            };
            let position = keys.iter().zip(&self.names[predicate]).position(is_it);
            let position = position
                .ok_or_else(|| format!("no quantified interaction has `{}` here", listed.terms.join(", ")))?;
            let bits = keys[position].terms.iter().map(|(term, _)| term.bit).sum();
            for numbers in &listed.values {
                let value = value(scale, bits, numbers).filter(|value| !summary[position].contains(value));
                summary[position]
                    .push(value.ok_or_else(|| {
                        format!("{numbers:?} is not a valid value here, or is given twice")
                    })?);
            }
        }
        Ok(summary)
    }

    /// A term as documents write it.
    pub(super) fn name(&self, offer: &Offer, beyond: Option<Beyond>) -> String {
        let system = self.system;
        let quantifier = if offer.bit == 0 { "all".to_owned() } else { format!("some({})", offer.bit) };
        let mut words = vec![quantifier, system.ports[offer.port].clone()];
        if let Some(Beyond { side, within }) = beyond {
            words.extend(side.map(|side| if side == Side::Left { "left" } else { "right" }.to_owned()));
            words.extend(within.map(|predicate| format!("within {}", system.predicates[predicate].name)));
        }
        words.join(" ")
    }
}

/// Parses `numbers` as a value in which only `bits` may be picked.
fn value(scale: Scale, bits: u32, numbers: &[i64]) -> Option<Value> {
    let (picked, pre, post) = match (scale, numbers) {
        (Scale::Ready, &[picked, pre @ (0..)]) => (picked, pre, 0),
        (Scale::Set(Kind::Parity | Kind::Linear(_) | Kind::Modulo(_)), &[picked, sum]) => (picked, 0, sum),
        (
            Scale::Set(Kind::AtLeast(_) | Kind::Exactly(_) | Kind::AtMost(_)),
            &[picked, pre @ (0..), post @ (0..)],
        ) => (picked, pre, post),
        _ => return None,
    };
    let value = Value { picked: u32::try_from(picked).ok().filter(|picked| picked & !bits == 0)?, pre, post };
    // Adding the neutral value caps and reduces, so a valid value is unchanged by it.
    (post.unsigned_abs() <= UNBOUNDED.unsigned_abs().into()
        && scale.add(&value, &Value::NEUTRAL) == Some(value))
    .then_some(value)
}
