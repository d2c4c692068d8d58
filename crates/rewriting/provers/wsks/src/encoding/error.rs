//! Error sets: deadlocks, counts, local patterns and their Boolean combinations. (Formulas over components:
//! `components` and `structure`.)

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::error::{Comparison, Count, ErrorFormula};
use paramcheck_rewriting_rules::rule::PatternGroupId;

use crate::encoding::binding::{Needed, Property};
use crate::encoding::{EncodeError, Encoder};
use crate::flow::Firing;
use crate::formula::FormulaId;

impl Encoder<'_> {
    /// Encodes that the marking X of the tree U satisfies `error` (Bozga and Iosif, section 4).
    ///
    /// # Errors
    /// The error is too large.
    pub fn error(&mut self, error: &ErrorFormula) -> Result<FormulaId, EncodeError> {
        // Lowering bounds the depth of this recursion.
        Ok(match error {
            ErrorFormula::Deadlock => self.deadlock(),
            ErrorFormula::Count(count) => self.count(count)?,
            ErrorFormula::Pattern(group) => self.pattern(*group),
            ErrorFormula::Structure(formula) => self.structure(formula)?,
            ErrorFormula::Not(inner) => {
                let inner = self.error(inner)?;
                self.store.not(inner)
            }
            ErrorFormula::And(parts) | ErrorFormula::Or(parts) => {
                let parts = parts.iter().map(|part| self.error(part)).collect::<Result<Vec<_>, _>>()?;
                if matches!(error, ErrorFormula::And(_)) {
                    self.store.and(parts)
                } else {
                    self.store.or(parts)
                }
            }
        })
    }

    /// *DeadLock*(X, U): nothing is enabled, and some component is not in a final state.
    pub fn deadlock(&mut self) -> FormulaId {
        let unfinished = self.unfinished();
        let mut parts =
            vec![self.define(unfinished, "unfinished", "Some component is not in a final state.")];
        for position in 0..self.firings.plain.len() {
            let firing = self.firings.plain[position].clone();
            parts.push(self.disabled(&firing));
        }
        for firing in self.firings.quantified_interactions.clone() {
            let enabled = self.quantified_enabled(&firing);
            parts.push(self.store.not(enabled));
        }
        let formula = self.store.and(parts);
        self.define(
            formula,
            "deadlock",
            "No transition is enabled, and some component is not in a final state.",
        )
    }

    /// Some component is in a state that is not final.
    fn unfinished(&mut self) -> FormulaId {
        let mut parts = Vec::new();
        for (rule, j, atom) in self.instances() {
            let here = self.labeled(self.node, rule);
            let mut states = Vec::new();
            for (state, s) in self.system.types[atom.component].states.enumerate() {
                if !s.is_final
                    && let Some(&track) =
                        self.tracks.marking.get(j).and_then(|tracks| tracks.get(state.index()))
                {
                    states.push(self.store.member(self.node, track));
                }
            }
            let state = self.store.or(states);
            parts.push(self.store.and([here, state]));
        }
        let any = self.store.or(parts);
        self.somewhere(any)
    }

    /// No transition of one family is enabled in X.
    fn disabled(&mut self, firing: &Firing) -> FormulaId {
        let mut needed = Needed::default();
        let enabled = self.enabled_here(firing, &mut needed);
        let disabled = self.store.not(enabled);
        let formula = self.everywhere(disabled);
        let mark = self.mark();
        let formula = self.store.and([mark, formula]);
        let formula = self.with_bindings(needed, formula);
        let (name, text) = self.firing_text(firing);
        self.define(formula, format!("disabled_{name}"), format!("X does not enable {text}."))
    }

    /// The transition of one family at node x exists and is enabled in X.
    fn enabled_here(&mut self, firing: &Firing, needed: &mut Needed) -> FormulaId {
        let mut parts = vec![self.labeled(self.node, firing.rule)];
        for m in &firing.moves {
            let property = Property::is_in(&self.tracks.marking, m, |case| case.from);
            parts.push(self.property_of(&property, firing.rule, m.variable, needed));
        }
        self.store.and(parts)
    }

    /// The components in given states, by their weights, compared with a constant.
    fn count(&mut self, count: &Count) -> Result<FormulaId, EncodeError> {
        let mut conditions = Vec::new();
        for (rule, j, atom) in self.instances() {
            for &(component, state, weight) in &count.weights {
                if component == atom.component
                    && let Some(&track) =
                        self.tracks.marking.get(j).and_then(|tracks| tracks.get(state.index()))
                {
                    let here = self.labeled(self.node, rule);
                    let inside = self.store.member(self.node, track);
                    conditions.push((weight, self.store.and([here, inside])));
                }
            }
        }
        let bound = count.bound;
        let (at, negated) = match count.comparison {
            Comparison::AtLeast => (bound, false),
            Comparison::Less => (bound, true),
            Comparison::Greater => (bound.saturating_add(1), false),
            Comparison::AtMost => (bound.saturating_add(1), true),
            Comparison::Equal => return self.exactly(&conditions, bound),
            Comparison::NotEqual => {
                let equal = self.exactly(&conditions, bound)?;
                return Ok(self.store.not(equal));
            }
        };
        let enough = self.at_least(&conditions, at)?;
        Ok(if negated { self.store.not(enough) } else { enough })
    }

    /// A pattern of the group occurs at some node.
    fn pattern(&mut self, group: PatternGroupId) -> FormulaId {
        let mut disjuncts = Vec::new();
        for position in 0..self.tracks.labels.len() {
            let rule = self.tracks.labels[position].0;
            for pattern in self.rule(rule).patterns.iter().filter(|pattern| pattern.group == group) {
                let mut needed = Needed::default();
                let mut parts = vec![self.labeled(self.node, rule)];
                for (variable, places) in &pattern.conditions {
                    let property = Property::IsIn(self.tracks.marking.clone(), places.clone());
                    parts.push(self.property_of(&property, rule, *variable, &mut needed));
                }
                let here = self.store.and(parts);
                let occurs = self.somewhere(here);
                let mark = self.mark();
                let occurs = self.store.and([mark, occurs]);
                disjuncts.push(self.with_bindings(needed, occurs));
            }
        }
        let formula = self.store.or(disjuncts);
        let name = self.system.pattern_groups[group].clone();
        self.define(formula, format!("pattern_{name}"), format!("A pattern of `{name}` occurs."))
    }
}
