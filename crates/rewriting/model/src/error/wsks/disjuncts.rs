//! Splits a formula over components into disjuncts.
//!
//! Conjunction and existential quantification distribute over disjunction. If a disjunction is nested only in
//! these, the formula is equivalent to a disjunction of copies, each of which keeps one disjunct.

use super::{Builder, ComponentFormula, Part, PartId, SetTerm};
use crate::system::System;

impl ComponentFormula {
    /// Splits the formula at the first disjunction that can be moved to the top level, if there is one.
    ///
    /// The formula has the value `truth` in a global state if and only if one of the results has that value.
    /// There are at least two results.
    pub fn disjuncts<'a>(
        &'a self,
        system: &'a System,
        truth: bool,
    ) -> Option<impl ExactSizeIterator<Item = ComponentFormula> + 'a> {
        let (path, count) = self.first_disjunction(self.whole(), truth)?;
        Some((0..count).map(move |choice| {
            let mut builder = Builder::default();
            let whole = self.copy(self.whole(), &[&path[..], &[choice]].concat(), &mut builder);
            let atoms = || system.rules.iter().flat_map(|rule| rule.instance_atoms());
            builder.finish(whole, &system.types, |component| atoms().any(|atom| atom.component == component))
        }))
    }

    /// Returns the path to the disjunction, as a list of operand positions, and the number of its disjuncts.
    fn first_disjunction(&self, id: PartId, truth: bool) -> Option<(Vec<usize>, usize)> {
        let conjuncts = match (&self.parts[id], truth) {
            (Part::Or(parts), true) | (Part::And(parts), false) if parts.len() > 1 => {
                return Some((Vec::new(), parts.len()));
            }
            (Part::Implies(..), true) => return Some((Vec::new(), 2)),
            (Part::Or(parts) | Part::And(parts), _) => parts.iter().map(|&part| (part, truth)).collect(),
            (&Part::Implies(premise, conclusion), false) => vec![(premise, true), (conclusion, false)],
            (&Part::Not(inner), _) => vec![(inner, !truth)],
            (&Part::Quantified { quantifier, body, .. }, _) if quantifier.is_universal != truth => {
                vec![(body, truth)]
            }
            _ => return None,
        };
        conjuncts.into_iter().enumerate().find_map(|(position, (part, truth))| {
            let (mut path, count) = self.first_disjunction(part, truth)?;
            path.insert(0, position);
            Some((path, count))
        })
    }

    /// Copies a subformula. The last step of `path` selects the operand that replaces its disjunction.
    fn copy(&self, id: PartId, path: &[usize], builder: &mut Builder) -> PartId {
        let mut part = self.parts[id].clone();
        if let &[choice] = path {
            let kept = self.copy(part.parts()[choice], &[], builder);
            let is_premise = matches!(part, Part::Implies(..)) && choice == 0;
            return if is_premise { builder.add(Part::Not(kept)) } else { kept };
        }
        let (operands, sets): (Vec<&mut PartId>, Vec<&mut SetTerm>) = match &mut part {
            Part::Constant(_) | Part::Same(..) => (vec![], vec![]),
            Part::In(_, set) => (vec![], vec![set]),
            Part::SameSet(left, right) | Part::Subset(left, right) => (vec![], vec![left, right]),
            Part::Not(inner) | Part::Quantified { body: inner, .. } => (vec![inner], vec![]),
            Part::And(parts) | Part::Or(parts) => (parts.iter_mut().collect(), vec![]),
            Part::Implies(left, right) | Part::Iff(left, right) => (vec![left, right], vec![]),
        };
        for (position, operand) in operands.into_iter().enumerate() {
            *operand = self.copy(*operand, path.strip_prefix(&[position]).unwrap_or_default(), builder);
        }
        for set in sets {
            if let SetTerm::States(id) = set {
                *id = builder.set(self.sets[*id].name.clone(), &self.sets[*id].states);
            }
        }
        builder.add(part)
    }
}
