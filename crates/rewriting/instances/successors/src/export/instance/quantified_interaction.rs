//! Quantified interactions as triples: one triple per choice of participants, however many there are.
//!
//! The moves of the participants are not multiplied out. The entry condition requires an id that all states
//! with the port offer, and [`Cases`] give the targets from each state.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_program::triple::{
    Cases, CounterId, LocationId, MAX_CONDITIONS, MAX_TRIPLES, NotEncoded, OfferId, Structure,
};
use paramcheck_rewriting_rules::quantified_interaction::Quantifier;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::net::{Net, NetTransition};
use paramcheck_rewriting_unfolding::quantified_interaction::{Menu, QuantifiedInteraction};
use rustc_hash::FxHashMap;

use super::{counter, step};

/// Iterates over the quantified interaction and the participants of each triple, in order.
pub(crate) fn parties(net: &Net) -> impl Iterator<Item = (&QuantifiedInteraction, Vec<&Menu>)> {
    net.quantified_interactions()
        .iter()
        .flat_map(|quantified| quantified.parties().map(move |party| (quantified, party)))
}

/// Adds the triples of all quantified interactions. Ids from `next_offer` on must be unused.
pub(super) fn add(
    system: &System,
    net: &Net,
    structure: &mut Structure,
    next_offer: OfferId,
) -> Result<(), NotEncoded> {
    check_size(net)?;
    let mut offers = Offers { known: FxHashMap::default(), next: next_offer };
    for (quantified_interaction, mut party) in parties(net) {
        // All moves of the same participants share one name.
        let QuantifiedInteraction { node, rule, interaction, .. } = *quantified_interaction;
        let moves = party.iter().map(|menu| menu.moves[0]).collect();
        let first = NetTransition { node, rule, interaction: Some(interaction), moves };
        let mut triple = step(structure.labels.push(net.step_name(system, &first)));
        party.sort_by_key(|menu| menu.component);
        for menu in party {
            let Cases { counter, mut targets } = cases(menu);
            let ready = targets.iter().map(|(from, _)| *from).collect();
            triple.entry.push((counter, offers.of(structure, counter, ready)));
            triple.agents.push(menu.component.index() as u32);
            targets.retain(|(from, to)| *to != [*from]);
            match menu.moves.iter().map(|local_move| local_move.to).all_equal_value() {
                // A guard only reads.
                _ if targets.is_empty() => {}
                Ok(to) => triple.exit.push((counter, LocationId::new(to.index()))),
                Err(_) => triple.cases.push(Cases { counter, targets }),
            }
        }
        structure.triples.push(triple);
    }
    Ok(())
}

/// Rejects a net whose quantified interactions may have too many choices of participants.
fn check_size(net: &Net) -> Result<(), NotEncoded> {
    let mut triples = 0_usize;
    let mut conditions = 0_usize;
    for quantified_interaction in net.quantified_interactions() {
        let sizes = |quantifier| quantified_interaction.by(quantifier).map(|covered| covered.members.len());
        let parties = sizes(Quantifier::Some).fold(1, usize::saturating_mul);
        let each = quantified_interaction.named.len()
            + sizes(Quantifier::Some).count()
            + sizes(Quantifier::All).sum::<usize>();
        triples = triples.saturating_add(parties);
        conditions = conditions.saturating_add(parties.saturating_mul(each));
    }
    if triples > MAX_TRIPLES {
        return Err(NotEncoded::Triples);
    }
    if conditions > MAX_CONDITIONS { Err(NotEncoded::Conditions) } else { Ok(()) }
}

/// Groups the moves of a menu by source location.
fn cases(menu: &Menu) -> Cases {
    let moves = menu
        .moves
        .iter()
        .map(|local_move| [local_move.from, local_move.to].map(|state| LocationId::new(state.index())));
    let moves: Vec<_> = moves.sorted().dedup().collect();
    let groups = moves.chunk_by(|one, other| one[0] == other[0]);
    let targets = groups.map(|group| (group[0][0], group.iter().map(|[_, to]| *to).collect()));
    Cases { counter: counter(menu.component), targets: targets.collect() }
}

/// Ids that several locations of a counter offer.
struct Offers {
    known: FxHashMap<(CounterId, Vec<LocationId>), OfferId>,
    next: OfferId,
}

impl Offers {
    /// An id that exactly these locations offer.
    fn of(&mut self, structure: &mut Structure, counter: CounterId, ready: Vec<LocationId>) -> OfferId {
        let locations = &mut structure.counters[counter].locations;
        if let [only] = ready[..] {
            return locations[only].offers[0];
        }
        *self.known.entry((counter, ready)).or_insert_with_key(|(_, ready)| {
            let offer = self.next;
            self.next = OfferId(offer.0 + 1);
            for &location in ready.iter() {
                locations[location].offers.push(offer);
            }
            offer
        })
    }
}
