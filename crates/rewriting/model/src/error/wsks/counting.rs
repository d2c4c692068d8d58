//! Translates formulas over components into Boolean combinations of counts.
//!
//! **Thresholds.** The threshold t(φ) of a subformula φ is:
//! - 0 for constants, x ∈ X and x = y, and 1 for X = Y and X ⊆ Y;
//! - the maximum over the operands for a connective;
//! - t(ψ) + 1 for a first-order quantifier with body ψ, and 2·t(ψ) for a set quantifier. If the variable is
//!   not free in ψ, it is max(t(ψ), 1) and t(ψ), respectively.
//!
//! **Claim.** The truth of φ does not change when the count of an anonymous [cell](super::evaluate) changes
//! from one number ≥ t(φ) to another. The proof is by induction on φ.
//! - x ∈ X and x = y depend only on the cells of bound components, which are not anonymous. X = Y and X ⊆ Y
//!   depend only on which cells are nonempty.
//! - An operand of a connective may have fewer free variables, and then sees sums of cells. A sum with a
//!   summand ≥ t is itself ≥ t.
//! - ∃x ψ takes one component out of a nonempty cell, so a count ≥ t(ψ) + 1 leaves a count ≥ t(ψ).
//! - ∃X ψ splits a cell of n components into k and n − k, of which ψ sees only min(k, t) and min(n − k, t),
//!   where t = t(ψ). If n ≥ 2t, the observable pairs are (a, t) and (t, b) for all a, b ≤ t, independently of
//!   n. Both parts cannot be smaller than t, since n ≥ 2t. The pair (a, t) with a < t arises for k = a,
//!   because then n − k > t, and (t, t) arises for k = t.
//! - Universal quantifiers follow by negation.
//!
//! Let T be the threshold of the whole formula. The formula is then a function of the counts of the colors
//! that a component can have, each capped at T, which gives (T + 1)^(number of colors) cases. Each case is
//! evaluated once, and the truth table is turned into a reduced decision diagram over the colors. The
//! branches of the diagram become comparisons such as `#color >= k`.
//!
//! The number of cases is limited. Beyond the limit the translation fails; it never approximates.

use std::borrow::Cow;

use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::join::joined;
use rustc_hash::FxHashMap;

use super::evaluate::{Evaluation, TooMuchWork};
use super::{ComponentFormula, Order, Part, PartId};
use crate::component::{StateId, TypeId};
use crate::error::{Comparison, Count, ErrorFormula};

/// The maximum number of cases to evaluate.
const MAX_CASES: u64 = 4_096;
/// The maximum number of evaluation steps for all cases together.
const MAX_WORK: u64 = 5_000_000;
/// The maximum number of comparisons in the result.
const MAX_COMPARISONS: usize = 4_096;

/// The reason why a formula over components could not be translated into counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotCounting {
    /// There are too many cases to distinguish.
    #[error(
        "a `wsks` formula distinguishes {colors} classes of states, each counted up to \
         {threshold}, which gives more than {MAX_CASES} cases"
    )]
    Cases {
        /// The number of colors.
        colors: usize,
        /// The threshold at which each count is capped.
        threshold: u64,
    },
    /// The cases take too long to evaluate.
    #[error("the cases of a `wsks` formula take too long to evaluate")]
    Work,
    /// The result is too large.
    #[error("a `wsks` formula expands to more than {MAX_COMPARISONS} comparisons")]
    Size,
}

impl From<TooMuchWork> for NotCounting {
    fn from(_: TooMuchWork) -> Self {
        NotCounting::Work
    }
}

impl ErrorFormula {
    /// Replaces every formula over components by an equivalent combination of counts. The result is
    /// deterministic, which matters because it fixes the layout of the error states in a certificate.
    ///
    /// # Errors
    /// The translation of some formula over components exceeds a limit.
    pub fn counting(&self) -> Result<Cow<'_, ErrorFormula>, NotCounting> {
        if self.has_component_formula() { Ok(Cow::Owned(self.replaced()?)) } else { Ok(Cow::Borrowed(self)) }
    }

    /// Whether the formula contains a formula over components. The search is iterative, so any nesting depth
    /// is safe.
    pub(crate) fn has_component_formula(&self) -> bool {
        let mut open = vec![self];
        while let Some(formula) = open.pop() {
            match formula {
                ErrorFormula::Components(_) => return true,
                ErrorFormula::Not(inner) => open.push(inner),
                ErrorFormula::And(parts) | ErrorFormula::Or(parts) => open.extend(parts),
                ErrorFormula::Deadlock
                | ErrorFormula::Count(_)
                | ErrorFormula::Pattern(_)
                | ErrorFormula::Structure(_) => {}
            }
        }
        false
    }

    fn replaced(&self) -> Result<ErrorFormula, NotCounting> {
        let all = |parts: &[ErrorFormula]| -> Result<Vec<ErrorFormula>, NotCounting> {
            parts.iter().map(ErrorFormula::replaced).collect()
        };
        Ok(match self {
            ErrorFormula::Components(formula) => formula.counting()?,
            ErrorFormula::Not(inner) => ErrorFormula::Not(Box::new(inner.replaced()?)),
            ErrorFormula::And(parts) => ErrorFormula::And(all(parts)?),
            ErrorFormula::Or(parts) => ErrorFormula::Or(all(parts)?),
            ErrorFormula::Deadlock
            | ErrorFormula::Count(_)
            | ErrorFormula::Pattern(_)
            | ErrorFormula::Structure(_) => self.clone(),
        })
    }
}

impl ComponentFormula {
    /// Returns the threshold t defined in the module documentation: components of one color need only be
    /// counted up to this number.
    pub fn threshold(&self) -> u64 {
        let mut thresholds: IndexVec<PartId, u64> = IndexVec::new();
        for part in self.parts.iter() {
            let inner = part.parts().into_iter().map(|part| thresholds[part]).max().unwrap_or(0);
            thresholds.push(match part {
                Part::SameSet(..) | Part::Subset(..) => 1,
                Part::Quantified { quantifier, variable, body, .. } => {
                    match (quantifier.order, self.is_free(*variable, *body)) {
                        (Order::First, true) => inner.saturating_add(1),
                        (Order::First, false) => inner.max(1),
                        (Order::Second, true) => inner.saturating_mul(2),
                        (Order::Second, false) => inner,
                    }
                }
                _ => inner,
            });
        }
        thresholds[self.whole()]
    }

    /// Returns a Boolean combination of counts that holds in the same global states.
    ///
    /// # Errors
    /// There are too many cases, their evaluation takes too long, or the result is too large.
    pub(crate) fn counting(&self) -> Result<ErrorFormula, NotCounting> {
        let threshold = self.threshold();
        // The other colors always have a count of 0.
        let colors = self.occurring.len();
        let too_many = NotCounting::Cases { colors, threshold };
        let values = threshold.checked_add(1).ok_or(too_many)?;
        let mut cases: u64 = 1;
        // A threshold of 0 gives a single case, regardless of the number of colors.
        for _ in 0..if threshold > 0 { colors } else { 0 } {
            cases = cases.saturating_mul(values);
            if cases > MAX_CASES {
                return Err(too_many);
            }
        }
        let mut evaluation = Evaluation::new(self, MAX_WORK);
        let mut counts = vec![0_u64; self.colors.len()];
        let mut table = Vec::new();
        for case in 0..cases {
            let mut rest = case;
            // The last color varies fastest.
            for &color in self.occurring.iter().rev() {
                counts[color.index()] = rest % values;
                rest /= values;
            }
            table.push(evaluation.whole(&counts)?);
        }
        let mut diagram = Diagram::new();
        let root = diagram.of_table(&table, usize::try_from(values).unwrap_or(usize::MAX));
        let places: Vec<_> = self.occurring.iter().map(|&color| &self.colors[color]).collect();
        diagram.formula(root, &places)
    }
}

/// A node of a decision diagram: 0 is false, 1 is true, and the others are stored in [`Diagram::nodes`].
type DiagramNode = usize;

/// A reduced decision diagram over the counts of colors.
struct Diagram {
    /// For each node, its color and its successor for each count. The entries for nodes 0 and 1 are
    /// placeholders.
    nodes: Vec<(usize, Vec<DiagramNode>)>,
    known: FxHashMap<(usize, Vec<DiagramNode>), DiagramNode>,
}

impl Diagram {
    fn new() -> Self {
        Diagram { nodes: vec![(0, Vec::new()), (0, Vec::new())], known: FxHashMap::default() }
    }

    /// Builds the diagram of a truth table with one entry per case. Each count ranges over `values` values,
    /// and the count of the last color varies fastest.
    fn of_table(&mut self, table: &[bool], values: usize) -> DiagramNode {
        let mut row: Vec<DiagramNode> = table.iter().map(|&value| usize::from(value)).collect();
        // Derive the number of colors from the number of cases. The diagram is then built from the last color
        // up.
        let mut color = 0;
        let mut cases = row.len();
        while values > 1 && cases > 1 {
            cases /= values;
            color += 1;
        }
        while row.len() > 1 && color > 0 {
            color -= 1;
            row = row.chunks(values).map(|children| self.node(color, children)).collect();
        }
        row[0]
    }

    fn node(&mut self, color: usize, children: &[DiagramNode]) -> DiagramNode {
        if let Some((&first, rest)) = children.split_first()
            && rest.iter().all(|&child| child == first)
        {
            return first;
        }
        let key = (color, children.to_vec());
        if let Some(&known) = self.known.get(&key) {
            return known;
        }
        self.nodes.push(key.clone());
        self.known.insert(key, self.nodes.len() - 1);
        self.nodes.len() - 1
    }

    /// Converts a diagram into a formula. Shared nodes are duplicated.
    fn formula(
        &self,
        root: DiagramNode,
        colors: &[&Vec<(TypeId, StateId)>],
    ) -> Result<ErrorFormula, NotCounting> {
        // The formula of each node and its number of comparisons. Children have smaller indexes than their
        // parents.
        let mut formulas: Vec<(ErrorFormula, usize)> =
            vec![(ErrorFormula::Or(Vec::new()), 0), (ErrorFormula::And(Vec::new()), 0)];
        for (color, children) in self.nodes.iter().skip(2) {
            let places = colors[*color];
            let mut size = 0_usize;
            let mut disjuncts = Vec::new();
            let mut from = 0;
            while let Some(&child) = children.get(from) {
                let rest = &children[from..];
                let run = rest.iter().take_while(|&&next| next == child).count();
                let to = from + run;
                if child != 0 {
                    let mut parts = range(places, from, (to < children.len()).then_some(to));
                    let (formula, inner) = formulas.get(child).ok_or(NotCounting::Size)?;
                    size = size.saturating_add(parts.len()).saturating_add(*inner);
                    if size > MAX_COMPARISONS {
                        return Err(NotCounting::Size);
                    }
                    match formula {
                        ErrorFormula::And(more) => parts.extend(more.iter().cloned()),
                        other => parts.push(other.clone()),
                    }
                    disjuncts.push(joined(parts, ErrorFormula::And));
                }
                from = to;
            }
            formulas.push((joined(disjuncts, ErrorFormula::Or), size));
        }
        formulas.into_iter().nth(root).map(|(formula, _)| formula).ok_or(NotCounting::Size)
    }
}

/// Returns comparisons stating that at least `from` and fewer than `to` components are in these states.
fn range(places: &[(TypeId, StateId)], from: usize, to: Option<usize>) -> Vec<ErrorFormula> {
    let compare = |comparison, bound: usize| {
        let weights = places.iter().map(|&(component, state)| (component, state, 1)).collect();
        ErrorFormula::Count(Count { weights, comparison, bound: bound as u64 })
    };
    match to {
        Some(to) if to == from + 1 => vec![compare(Comparison::Equal, from)],
        Some(to) if from == 0 => vec![compare(Comparison::Less, to)],
        Some(to) => vec![compare(Comparison::AtLeast, from), compare(Comparison::Less, to)],
        None => vec![compare(Comparison::AtLeast, from)],
    }
}
