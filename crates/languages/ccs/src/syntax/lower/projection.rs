//! Builds the root term of the system. For CCS, this is the term as written. For a choreography, it is the
//! parallel composition of the natural projections onto its peers.
//!
//! To project a choreography onto a peer, every action in which the peer does not take part is replaced by
//! `tau`. The result is then simplified: `tau; P`, `P; tau` and `tau || P` become P, and `tau + tau` and
//! `*(tau)` become `tau`. (An invisible action can neither resolve a choice for the peer nor block it.) A
//! projection is thus either just `tau`, or contains `tau` only as an alternative to something visible.

use std::collections::BTreeMap;

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::diagnostic::Diagnostic;

use super::arena::{Arena, intern};
use super::reach::Reach;
use super::report::Report;
use super::terms::Terms;
use crate::syntax::Language;
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{
    Constant, ConstantId, Label, Peer, PeerId, Synchronization, System, Term, TermId, tau,
};

/// The maximum number of peers in a choreography.
const MAX_PEERS: usize = 500;

/// Returns the system without its properties. Reports an error and returns `None` if a choreography has no
/// peers or too many. With [`Language::Ccs`], a choreography is not projected.
pub(crate) fn project(
    terms: Terms,
    reach: &Reach<'_>,
    language: Language,
    report: &mut Report,
) -> Option<System> {
    let Terms { mut arena, constants, root, .. } = terms;
    let mut peers = IndexVec::new();
    let mut system_root = root;

    if language == Language::Chor {
        if let Some(first) = reach.peers.get(MAX_PEERS) {
            let message = format!("more than {MAX_PEERS} peers");
            report.push(Diagnostic::new(
                &codes::TOO_MANY_PEERS,
                message,
                first.span,
                "this peer exceeds the limit",
            ));
            return None;
        }

        if reach.peers.is_empty() {
            let message = "the choreography has no peers";
            report.push(
                Diagnostic::new(&codes::NO_PEER, message, reach.system, "this contains no visible action")
                    .help("add a local action such as `a@x`, or a communication such as `a@[x, y]`"),
            );
            return None;
        }

        let seen = projections(&mut arena, &constants, root);
        for (position, name) in reach.peers.iter().enumerate() {
            let projection = seen.get(&PeerId::new(position)).copied();
            let projection = projection.unwrap_or_else(|| skip(&mut arena));
            peers.push(Peer { name: name.text.clone(), projection });
        }

        let rendezvous = intern(&mut arena.synchronizations, Synchronization::Rendezvous);
        let operands = peers.iter().map(|peer: &Peer| peer.projection).collect();
        system_root = arena.term(Term::Parallel(rendezvous, operands));
    } else {
        peers = reach.peers.iter().map(|name| Peer { name: name.text.clone(), projection: root }).collect();
    }

    Some(System {
        language,
        labels: arena.labels.into_iter().collect(),
        peers,
        terms: arena.terms.into_iter().collect(),
        constants,
        synchronizations: arena.synchronizations.into_iter().collect(),
        restrictions: arena.restrictions.into_iter().collect(),
        relabelings: arena.relabelings.into_iter().collect(),
        root: system_root,
        checks: Vec::new(),
        comparisons: Vec::new(),
        satisfactions: Vec::new(),
    })
}

/// The projections of a term, for each peer that takes part in it.
type Projections = BTreeMap<PeerId, TermId>;

/// Projects `root` onto all peers in a single pass, in which each term is projected only onto the peers that
/// take part in it. (One pass per peer would take time proportional to the text length times the number of
/// peers.) An explicit stack replaces recursion and visits subterms first.
fn projections(arena: &mut Arena, constants: &IndexVec<ConstantId, Constant>, root: TermId) -> Projections {
    let mut uses = uses(arena, constants, root);
    // For each term, `None` until it is projected. The map of a projected term may be empty.
    let mut seen: Vec<Option<Projections>> = vec![None; uses.len()];
    let mut stack = vec![(root, false)];
    while let Some((id, are_parts_done)) = stack.pop() {
        if seen[id.index()].is_some() {
            continue;
        }
        if !are_parts_done {
            stack.push((id, true));
            stack.extend(parts(arena, constants, id).into_iter().map(|part| (part, false)));
            continue;
        }
        // The last use of a subterm moves its map instead of cloning it, which keeps long sequences cheap.
        let mut take = |part: TermId| {
            let left = &mut uses[part.index()];
            *left -= 1;
            let projected = if *left == 0 { seen[part.index()].take() } else { seen[part.index()].clone() };
            projected.expect("an operand is projected first and kept until its last use")
        };
        let term = arena.terms[id.index()].clone();
        let result = match &term {
            Term::Prefix(label, _) => {
                participants(&arena.labels[label.index()]).map(|peer| (peer, id)).collect()
            }
            Term::Constant(constant) => take(constants[*constant].body),
            Term::Sequence(first, second) => {
                let first = take(*first);
                let second = take(*second);
                sequence(arena, first, second)
            }
            Term::InternalChoice(parts) => {
                let number = parts.len();
                let parts = by_peer(parts.iter().copied().map(take)).into_iter();
                parts.map(|(peer, seen)| (peer, choice(arena, &seen, number))).collect()
            }
            Term::Loop(part) => {
                let part = take(*part).into_iter();
                part.map(|(peer, part)| (peer, arena.term(Term::Loop(part)))).collect()
            }
            Term::Parallel(synchronization, parts) => {
                let parts = by_peer(parts.iter().copied().map(take)).into_iter();
                let together = parts.map(|(peer, seen)| match seen.as_slice() {
                    [(_, only)] => (peer, *only),
                    several => {
                        let several = several.iter().map(|(_, part)| *part).collect();
                        (peer, arena.term(Term::Parallel(*synchronization, several)))
                    }
                });
                together.collect()
            }
            // These terms do not occur in choreographies.
            Term::Nil | Term::Choice(_) | Term::Restrict(..) | Term::Relabel(..) => Projections::new(),
        };
        seen[id.index()] = Some(result);
    }
    seen[root.index()].take().expect("the root is projected last")
}

/// Returns the terms whose projections are needed to project the term `id`.
fn parts(arena: &Arena, constants: &IndexVec<ConstantId, Constant>, id: TermId) -> Vec<TermId> {
    match &arena.terms[id.index()] {
        Term::Constant(constant) => vec![constants[*constant].body],
        Term::Prefix(..) => Vec::new(),
        term => term.parts().collect(),
    }
}

/// Counts, for each term, how often it is an operand of a term reachable from `root`.
fn uses(arena: &Arena, constants: &IndexVec<ConstantId, Constant>, root: TermId) -> Vec<usize> {
    let mut uses = vec![0; arena.terms.len()];
    let mut stack = vec![root];
    while let Some(id) = stack.pop() {
        for part in parts(arena, constants, id) {
            uses[part.index()] += 1;
            if uses[part.index()] == 1 {
                stack.push(part);
            }
        }
    }
    uses
}

/// Composes projections sequentially, by merging the smaller map into the larger.
fn sequence(arena: &mut Arena, mut first: Projections, mut second: Projections) -> Projections {
    let mut both = |first, second| arena.term(Term::Sequence(first, second));
    if first.len() < second.len() {
        for (peer, first) in first {
            second.entry(peer).and_modify(|second| *second = both(first, *second)).or_insert(first);
        }
        return second;
    }
    for (peer, second) in second {
        first.entry(peer).and_modify(|first| *first = both(*first, second)).or_insert(second);
    }
    first
}

/// Groups the projections of a list of operands by peer. Each projection is paired with the position of its
/// operand.
fn by_peer(parts: impl Iterator<Item = Projections>) -> BTreeMap<PeerId, Vec<(usize, TermId)>> {
    let mut by_peer: BTreeMap<PeerId, Vec<(usize, TermId)>> = BTreeMap::new();
    for (position, part) in parts.enumerate() {
        for (peer, seen) in part {
            by_peer.entry(peer).or_default().push((position, seen));
        }
    }
    by_peer
}

/// Returns the term `tau`.
fn skip(arena: &mut Arena) -> TermId {
    let nil = arena.term(Term::Nil);
    arena.term(Term::Prefix(tau(), nil))
}

/// Builds the projection of a choice with `number` alternatives, of which `seen` lists the visible ones. The
/// invisible alternatives collapse into one `tau`, at the position of the first of them.
fn choice(arena: &mut Arena, seen: &[(usize, TermId)], number: usize) -> TermId {
    let mut operands: Vec<TermId> = seen.iter().map(|(_, part)| *part).collect();
    if seen.len() < number {
        let gap = seen.iter().enumerate().find(|(expected, (position, _))| expected != position);
        operands.insert(gap.map_or(seen.len(), |(expected, _)| expected), skip(arena));
    }
    arena.term(Term::InternalChoice(operands))
}

/// Returns the peers that take part in `label`.
fn participants(label: &Label) -> impl Iterator<Item = PeerId> + '_ {
    let (single, several) = match label {
        Label::Local { peer, .. } => (Some(*peer), &[][..]),
        Label::Communication { peers, .. } => (None, peers.as_slice()),
        Label::Tau | Label::Action { .. } => (None, &[][..]),
    };
    single.into_iter().chain(several.iter().copied())
}
