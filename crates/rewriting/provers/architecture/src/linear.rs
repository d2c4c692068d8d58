//! Recognizes the links that are lines or rings. A solver can then replace them by arithmetic on positions.
//!
//! A link is a *line* if it joins each component to its right neighbor, and has no other edge. Three kinds of facts say
//! so: each edge leads to the right, no edge skips a component, and each component but the last has an edge. In a *ring*, an
//! edge leads to the left only from the last component to the first, and the last has an edge too.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_protocol::model::{LinkId, Relation};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;

use crate::fact::{Atom, Fact, Literal, WITNESS, Witness, component_types};
use crate::{Decided, Search};

/// The way in which a link follows from the order of all components.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Linear {
    /// It leads from each component to the next.
    Line,
    /// The same, and from the last to the first. There are at least two components.
    Ring,
}

/// Returns the kind of a link with the facts that show it, if all these are proved.
pub(crate) fn classify(search: &mut Search<'_>, link: LinkId) -> Result<Option<(Linear, Vec<Fact>)>, Stop> {
    'kinds: for linear in [Linear::Line, Linear::Ring] {
        let facts = definition(search, link, linear);
        if !facts.iter().all(|fact| search.samples.satisfy(fact)) {
            continue;
        }
        for fact in &facts {
            if search.decide(fact)? != Decided::Proved {
                continue 'kinds;
            }
        }
        return Ok(Some((linear, facts)));
    }
    Ok(None)
}

/// Returns facts that together say that `link` is a line or a ring.
fn definition(search: &Search<'_>, link: LinkId, linear: Linear) -> Vec<Fact> {
    let types = component_types(search.protocol);
    let edge = Atom::Related(Relation::Link(link), 0, 1).is(true);
    let left = |first, second| Atom::Related(Relation::Tree(TreeRelation::Left), first, second).is(true);
    let never = |types: &[TypeId], literals: &[Literal]| Fact {
        types: types.to_vec(),
        literals: literals.to_vec(),
        witnesses: Vec::new(),
    };

    let mut facts = Vec::new();
    for (&from, &to) in types.iter().cartesian_product(&types) {
        // One stronger fact then replaces all others about these two types.
        if !search.samples.joins(Relation::Link(link), from, to) {
            facts.push(never(&[from, to], &[edge]));
            continue;
        }

        if linear == Linear::Line {
            facts.push(never(&[from, to], &[edge, left(1, 0)]));
        }
        for &other in &types {
            facts.push(never(&[from, to, other], &[edge, left(0, 2), left(2, 1)]));
            if linear == Linear::Ring {
                facts.push(never(&[from, to, other], &[edge, left(1, 0), left(2, 1)]));
                facts.push(never(&[from, to, other], &[edge, left(1, 0), left(0, 2)]));
            }
        }
    }

    let atoms = vec![Atom::Related(Relation::Link(link), 0, WITNESS)];
    let witnesses = types.iter().map(|&ty| Witness { ty, atoms: atoms.clone() }).collect_vec();
    for &from in &types {
        facts.push(never(&[from], &[Atom::Related(Relation::Link(link), 0, 0).is(true)]));
        match linear {
            Linear::Ring => facts.push(Fact { witnesses: witnesses.clone(), ..never(&[from], &[]) }),
            Linear::Line => {
                for &later in &types {
                    facts.push(Fact { witnesses: witnesses.clone(), ..never(&[from, later], &[left(0, 1)]) });
                }
            }
        }
    }
    facts
}
