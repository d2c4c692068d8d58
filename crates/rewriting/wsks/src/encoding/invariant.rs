//! Encodes which sets θ are invariants, and which markings they refute (Def. 2).

use paramcheck_rewriting_invariants::kind::InvariantKind;

use crate::encoding::binding::{Needed, Property};
use crate::encoding::{EncodeError, Encoder, MAX_BOUND};
use crate::flow::Firing;
use crate::formula::FormulaId;
use crate::tracks::Places;

/// The scope in which a transition's pre-places and post-places are counted.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Counted {
    /// At the node x: a condition per participant.
    AtNode,
    /// At all nodes: a condition per component of a node.
    InTree,
}

impl Encoder<'_> {
    /// *TrapInv*, *MutexInv* and their like: X is in the invariant of `kind`, no set of the kind refutes
    /// it. U must be a rewriting tree.
    ///
    /// # Errors
    /// The kind's bound is too large, or it has weights.
    pub fn in_invariant(&mut self, kind: InvariantKind) -> Result<FormulaId, EncodeError> {
        let refuted = self.refuted(kind)?;
        let formula = self.store.not(refuted);
        Ok(self.define(
            formula,
            format!("{kind}Inv"),
            format!("X is in the invariant of {kind}: no set of that kind refutes it."),
        ))
    }

    /// Some set θ of `kind` refutes X.
    fn refuted(&mut self, kind: InvariantKind) -> Result<FormulaId, EncodeError> {
        let theta = self.theta.clone();
        let set = self.is_set_of(kind, &theta)?;
        let mark = self.mark();
        let choices = self.choices();
        let mut parts = vec![set, choices, mark];
        parts.extend(self.refutes(kind, &theta)?);
        let body = self.store.and(parts);
        let tracks: Vec<_> = theta.into_iter().flatten().collect();
        Ok(self.store.exists_sets(&tracks, body))
    }

    /// *trap*, *mutex* and their like: `theta` is a set of `kind` of a rewriting tree U, but for the
    /// condition on initially marked places.
    ///
    /// # Errors
    /// The kind's bound is too large, or it has weights.
    pub fn is_set_of(&mut self, kind: InvariantKind, theta: &Places) -> Result<FormulaId, EncodeError> {
        if kind.is_weighted() {
            return Err(EncodeError::Weights(kind));
        }
        if u64::from(kind.cap()) > MAX_BOUND {
            return Err(EncodeError::Bound(u64::from(kind.cap())));
        }
        let rtree = self.rtree();
        let mut parts = vec![rtree, self.inst(theta)];
        for position in 0..self.firings.alive.len() {
            let firing = self.firings.alive[position].clone();
            parts.push(self.admits(kind, theta, &firing)?);
        }
        for firing in self.firings.quantified_interactions.clone() {
            parts.push(self.admits_quantified(kind, theta, &firing)?);
        }
        let formula = self.store.and(parts);
        Ok(self.define(
            formula,
            kind.to_string(),
            format!("The places Y admit every transition, as a {kind} does."),
        ))
    }

    /// Every transition of one family is admitted by `theta`.
    fn admits(
        &mut self,
        kind: InvariantKind,
        theta: &Places,
        firing: &Firing,
    ) -> Result<FormulaId, EncodeError> {
        let mut needed = Needed::default();
        let mut types = Vec::new();
        let mut pre = Vec::new();
        let mut post = Vec::new();
        for m in &firing.moves {
            let mut of = |encoder: &mut Self, property: Property| {
                encoder.property_of(&property, firing.rule, m.variable, &mut needed)
            };
            types.push(of(self, Property::is_of(m)));
            pre.push((1, of(self, Property::is_in(theta, m, |case| case.from))));
            post.push((1, of(self, Property::is_in(theta, m, |case| case.to))));
        }
        if pre == post {
            return Ok(self.store.truth());
        }
        let condition = self.admits_counts(kind, Counted::AtNode, &pre, &post)?;
        let here = self.labeled(self.node, firing.rule);
        types.insert(0, here);
        let applies = self.store.and(types);
        let formula = self.store.implies(applies, condition);
        let formula = self.everywhere(formula);
        let formula = self.with_bindings(needed, formula);
        let (name, text) = self.firing_text(firing);
        Ok(self.define(formula, format!("{kind}_{name}"), format!("Y admits {text}.")))
    }

    /// [`InvariantKind::admits_transition`] as a formula.
    pub(super) fn admits_counts(
        &mut self,
        kind: InvariantKind,
        counted: Counted,
        pre: &[(u64, FormulaId)],
        post: &[(u64, FormulaId)],
    ) -> Result<FormulaId, EncodeError> {
        let at_least = |encoder: &mut Self, conditions, bound| match counted {
            Counted::AtNode => Ok(encoder.at_least_of(conditions, bound)),
            Counted::InTree => encoder.at_least(conditions, bound),
        };
        let mut parts = Vec::new();
        match kind {
            InvariantKind::AtLeast(c) => {
                for a in 1..=u64::from(c) {
                    let taken = at_least(self, pre, a)?;
                    let given = at_least(self, post, a)?;
                    parts.push(self.store.implies(taken, given));
                }
            }
            InvariantKind::Exactly(c) => {
                for a in 0..=u64::from(c) {
                    let (taken, given) = match counted {
                        Counted::AtNode => (self.exactly_of(pre, a), self.exactly_of(post, a)),
                        Counted::InTree => (self.exactly(pre, a)?, self.exactly(post, a)?),
                    };
                    parts.push(self.store.implies(taken, given));
                }
            }
            InvariantKind::AtMost(c) => {
                for a in 1..=u64::from(c) + 1 {
                    let taken = at_least(self, pre, a)?;
                    let given = at_least(self, post, a)?;
                    parts.push(self.store.implies(given, taken));
                }
            }
            InvariantKind::Parity => {
                let pre: Vec<_> = pre.iter().map(|pair| pair.1).collect();
                let post: Vec<_> = post.iter().map(|pair| pair.1).collect();
                let odd = if counted == Counted::AtNode { Self::odd_of } else { Self::odd };
                let taken = odd(self, &pre);
                let given = odd(self, &post);
                parts.push(self.store.iff(taken, given));
            }
            // Weighted kinds are rejected earlier. As a safe fallback, no set qualifies.
            InvariantKind::Linear(_) | InvariantKind::Modulo(_) => parts.push(self.store.falsity()),
        }
        Ok(self.store.and(parts))
    }

    /// `theta` has as many initially marked places as the kind requires, and X marks a number of its places
    /// that the invariant excludes.
    fn refutes(&mut self, kind: InvariantKind, theta: &Places) -> Result<[FormulaId; 2], EncodeError> {
        let initial = self.initially_in(theta);
        let marked = self.marked_in(theta);
        if kind == InvariantKind::Parity {
            let all: Vec<FormulaId> = initial.into_iter().chain(marked).collect();
            let odd = self.odd(&all);
            let truth = self.store.truth();
            return Ok([odd, truth]);
        }
        let initial: Vec<_> = initial.into_iter().map(|part| (1, part)).collect();
        let marked: Vec<_> = marked.into_iter().map(|part| (1, part)).collect();
        let parts = match kind {
            InvariantKind::AtLeast(c) => {
                let starts = self.at_least(&initial, u64::from(c))?;
                let enough = self.at_least(&marked, u64::from(c))?;
                [starts, self.store.not(enough)]
            }
            InvariantKind::Exactly(c) => {
                let starts = self.exactly(&initial, u64::from(c))?;
                let right = self.exactly(&marked, u64::from(c))?;
                [starts, self.store.not(right)]
            }
            InvariantKind::AtMost(c) => {
                let too_many = self.at_least(&initial, u64::from(c) + 1)?;
                [self.store.not(too_many), self.at_least(&marked, u64::from(c) + 1)?]
            }
            InvariantKind::Parity => [self.store.truth(), self.store.truth()],
            InvariantKind::Linear(_) | InvariantKind::Modulo(_) => {
                [self.store.falsity(), self.store.falsity()]
            }
        };
        Ok(parts)
    }

    /// Σ = `bound` over the whole tree.
    ///
    /// # Errors
    /// The bound is too large.
    pub(crate) fn exactly(
        &mut self,
        conditions: &[(u64, FormulaId)],
        bound: u64,
    ) -> Result<FormulaId, EncodeError> {
        let enough = self.at_least(conditions, bound)?;
        let more = self.at_least(conditions, bound + 1)?;
        let not_more = self.store.not(more);
        Ok(self.store.and([enough, not_more]))
    }
}
