//! Clauses stating that every choice of a quantified interaction preserves the set, without enumerating the
//! choices.
//!
//! The product is built one component at a time, with a variable for each value that means "some choice of
//! these components has this value". The clauses are implications in one direction: values of the parts imply
//! their sum, and a witness in the full product is forbidden. Interactions with a common prefix of components
//! share these variables.

use std::collections::BTreeMap;

use batsat::Lit;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_rules::quantified_interaction::Quantifier;
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_rewriting_unfolding::quantified_interaction::{Menu, QuantifiedInteraction};
use rustc_hash::FxHashMap;

use super::Encoder;
use crate::kind::InvariantKind;
use crate::summary::values::{Measure, Value};

/// The options of one component in a quantified interaction.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct Options {
    /// For each move: the bit of the `some` that picks it (or 0), the source place and the target place.
    moves: Vec<(u16, usize, usize)>,
    /// Whether the component must take one of the moves.
    must: bool,
}

impl Options {
    fn add(&mut self, net: &Net, pick: u16, menu: &Menu) {
        let place = |state| net.place(menu.component, state).index();
        self.moves
            .extend(menu.moves.iter().map(|local_move| (pick, place(local_move.from), place(local_move.to))));
        self.must |= pick == 0;
    }
}

/// For each value, a literal that is true if some choice has it.
type Achievable = BTreeMap<Value, Lit>;

/// Adds the clauses for the interactions of `net`. The literals `lacks(place, weight)` are all false if and
/// only if the place has that weight.
pub(super) fn keep(
    encoder: &mut Encoder<'_>,
    net: &Net,
    kind: InvariantKind,
    lacks: impl Fn(usize, i8) -> Vec<Lit>,
) -> Result<(), Stop> {
    let measure = Measure::Set(kind);
    let mut groups: Vec<Achievable> = Vec::new();
    let mut singles: FxHashMap<Options, usize> = FxHashMap::default();
    let mut products: FxHashMap<(usize, usize), usize> = FxHashMap::default();
    for quantified_interaction in net.quantified_interactions() {
        encoder.check()?;
        let (components, picks) = options(net, quantified_interaction);
        let mut so_far = None;
        for options in components {
            let group = *singles.entry(options).or_insert_with_key(|options| {
                groups.push(single(encoder, kind, options, &lacks));
                groups.len() - 1
            });
            so_far = Some(so_far.map_or(group, |before: usize| {
                *products.entry((before, group)).or_insert_with(|| {
                    groups.push(product(encoder, measure, &groups[before], &groups[group]));
                    groups.len() - 1
                })
            }));
        }
        for (&value, &literal) in so_far.iter().flat_map(|&all| &groups[all]) {
            if value.picked == picks && measure.is_witness(value) {
                encoder.clause([!literal]);
            }
        }
    }
    Ok(())
}

/// Returns the options of every possible participant, named participants last, and the bits of all `some`
/// terms.
fn options(
    net: &Net,
    quantified_interaction: &QuantifiedInteraction,
) -> (impl Iterator<Item = Options>, u16) {
    let mut all: BTreeMap<(bool, ComponentId), Options> = BTreeMap::new();
    let mut picks = 0;
    for covered in &quantified_interaction.quantified {
        let pick = if covered.quantifier == Quantifier::Some { picks + 1 } else { 0 };
        picks |= pick;
        for menu in &covered.members {
            all.entry((false, menu.component)).or_default().add(net, pick, menu);
        }
    }
    for menu in &quantified_interaction.named {
        all.entry((true, menu.component)).or_default().add(net, 0, menu);
    }
    (all.into_values(), picks)
}

fn single(
    encoder: &mut Encoder<'_>,
    kind: InvariantKind,
    options: &Options,
    lacks: impl Fn(usize, i8) -> Vec<Lit>,
) -> Achievable {
    let mut values = Achievable::new();
    if !options.must {
        achieve(encoder, &mut values, Value::default(), []);
    }
    for &(pick, from, to) in &options.moves {
        for before in kind.weights() {
            for after in kind.weights().filter(|&after| from != to || after == before) {
                if let Some(value) = Measure::Set(kind).of_move(pick, before, after) {
                    achieve(
                        encoder,
                        &mut values,
                        value,
                        lacks(from, before).into_iter().chain(lacks(to, after)),
                    );
                }
            }
        }
    }
    values
}

fn product(encoder: &mut Encoder<'_>, measure: Measure, left: &Achievable, right: &Achievable) -> Achievable {
    let mut values = Achievable::new();
    for (&one, &has_one) in left {
        for (&other, &has_other) in right {
            if let Some(sum) = measure.sum(one, other) {
                achieve(encoder, &mut values, sum, [!has_one, !has_other]);
            }
        }
    }
    values
}

/// `value` is achievable, unless one of these literals is true.
fn achieve(
    encoder: &mut Encoder<'_>,
    values: &mut Achievable,
    value: Value,
    unless: impl IntoIterator<Item = Lit>,
) {
    let literal = *values.entry(value).or_insert_with(|| encoder.member());
    encoder.clause(unless.into_iter().chain([literal]));
}
