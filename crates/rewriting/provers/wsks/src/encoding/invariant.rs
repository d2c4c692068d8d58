//! Encodes which sets θ are invariants, and which markings they refute (Bozga and Iosif, Def. 2).

use paramcheck_rewriting_automata::kind::InvariantKind;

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
        let comment = match kind {
            InvariantKind::TRAP => "X marks every initially marked trap.".to_owned(),
            InvariantKind::MUTEX => "X marks exactly one place of every mutex.".to_owned(),
            _ => format!("X satisfies every invariant of the kind `{kind}`."),
        };
        Ok(self.define(formula, format!("{kind}_invariant"), comment))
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
        let places = self.inst(theta);
        let mut parts =
            vec![rtree, self.define(places, "are_places", "The sets Y are places of existing components.")];
        for position in 0..self.firings.plain.len() {
            let firing = self.firings.plain[position].clone();
            parts.push(self.admits(kind, theta, &firing)?);
        }
        for firing in self.firings.quantified_interactions.clone() {
            parts.push(self.admits_quantified(kind, theta, &firing)?);
        }
        let formula = self.store.and(parts);
        Ok(self.define(formula, format!("is_{kind}"), format!("Every transition {}.", requirement(kind))))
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
        Ok(self.define(
            formula,
            format!("{kind}_for_{name}"),
            format!("The condition of `is_{kind}` for\n{text}."),
        ))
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
        for (number, (&starts, &is_marked)) in (1..).zip(initial.iter().zip(&marked)) {
            self.define(
                starts,
                format!("component{number}_starts_in"),
                "This component of x starts in a place of Y.",
            );
            self.define(
                is_marked,
                format!("component{number}_is_in"),
                "In X, this component of x is in a place of Y.",
            );
        }

        if kind == InvariantKind::Parity {
            let all: Vec<FormulaId> = initial.into_iter().chain(marked).collect();
            let odd = self.odd(&all);
            let truth = self.store.truth();
            return Ok([odd, truth]);
        }
        let initial: Vec<_> = initial.into_iter().map(|part| (1, part)).collect();
        let marked: Vec<_> = marked.into_iter().map(|part| (1, part)).collect();
        let starts = self.has_count(kind, &initial, "initially", "The initial marking")?;
        let holds = self.has_count(kind, &marked, "marks", "X")?;
        Ok([starts, self.store.not(holds)])
    }

    /// A marking has as many places of the set as `kind` requires. `prefix` and `subject` name that marking.
    fn has_count(
        &mut self,
        kind: InvariantKind,
        places: &[(u64, FormulaId)],
        prefix: &str,
        subject: &str,
    ) -> Result<FormulaId, EncodeError> {
        let (formula, count) = match kind {
            InvariantKind::AtLeast(c) => (self.at_least(places, c.into())?, format!("at least {c}")),
            InvariantKind::Exactly(c) => (self.exactly(places, c.into())?, format!("exactly {c}")),
            InvariantKind::AtMost(c) => {
                let more = self.at_least(places, u64::from(c) + 1)?;
                (self.store.not(more), format!("at most {c}"))
            }
            InvariantKind::Parity | InvariantKind::Linear(_) | InvariantKind::Modulo(_) => {
                unreachable!("`{kind}` has no bound")
            }
        };
        let name = format!("{prefix}_{}", count.replace(' ', "_"));
        Ok(self.define(formula, name, format!("{subject} marks {count} of the places Y.")))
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

/// Describes the condition of a kind on a transition.
fn requirement(kind: InvariantKind) -> String {
    match kind {
        InvariantKind::TRAP => "that takes a token from Y puts one into Y".to_owned(),
        InvariantKind::AtLeast(c) => format!("puts as many tokens into Y as it takes, or at least {c}"),
        InvariantKind::Exactly(c) => {
            format!("puts as many tokens into Y as it takes, unless it takes more than {c}")
        }
        InvariantKind::AtMost(c) => {
            format!("puts no more tokens into Y than it takes, unless it takes more than {c}")
        }
        InvariantKind::Parity => "preserves the parity of the number of tokens in Y".to_owned(),
        InvariantKind::Linear(_) | InvariantKind::Modulo(_) => unreachable!("`{kind}` has weights"),
    }
}
