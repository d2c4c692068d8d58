//! Makes a candidate exclude more states, as far as the samples allow.
//!
//! Its literals become weaker, as from `state == running` to `state != idle`. Then its paths become names: a lemma about
//! `c.route[k].seen` becomes one about `g.seen` for all groups `g`. Fewer steps affect such a lemma, and it replaces many.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use rustc_hash::FxHashMap;

use super::Separator;
use super::candidate::{self, Candidate, Range, Shortage};
use super::table::is_empty;
use super::terms::{Condition, Form, LiteralId, TermId};
use crate::model::types::{Kind, Value};
use crate::tuning::vocabulary::MAX_BINDERS;

/// Some terms, each with the one that replaces it.
type Substitution = FxHashMap<TermId, TermId>;

impl Separator<'_> {
    /// Returns ever more general candidates that survive, beginning with the `first`.
    pub(super) fn generalizations(&mut self, first: Candidate) -> Result<Vec<Candidate>, Stop> {
        let mut all = vec![first];
        for position in 0..all[0].cube.len() {
            self.weaken(&mut all, position)?;
        }
        if let Some(simpler) = self.without_alias(&all[all.len() - 1]) {
            self.try_next(&mut all, simpler)?;
        }
        while self.abstract_once(&mut all)? {}
        Ok(all)
    }

    /// Appends a candidate to `all` if it survives, and returns whether it does.
    fn try_next(&mut self, all: &mut Vec<Candidate>, next: Candidate) -> Result<bool, Stop> {
        let survives = !self.banned.contains(&next.normalized()) && self.survives(&next)?;
        all.extend(survives.then_some(next));
        Ok(survives)
    }

    /// Returns the last of `all` candidates with another literal at one position.
    fn with_literal(&mut self, all: &[Candidate], position: usize, condition: Condition) -> Candidate {
        let mut next = all[all.len() - 1].clone();
        next.cube[position] = self.terms.add(&self.model, condition);
        next
    }

    fn weaken(&mut self, all: &mut Vec<Candidate>, position: usize) -> Result<(), Stop> {
        let condition = self.terms.condition(all[0].cube[position]).clone();
        let ty = &self.model.types[self.terms.term(condition.terms()[0]).ty];
        let is_plain = |side: &TermId| {
            !matches!(self.terms.form(*side), Form::Constant(_))
                && !self.model.types[self.terms.term(*side).ty].declared.is_optional
        };

        let weaker = match condition {
            Condition::Among(term, ref values) if ty.kind != Kind::Bool => {
                return self.add_values(all, position, term, values.to_vec());
            }
            _ if !ty.is_ordered() || !condition.terms().iter().all(is_plain) => return Ok(()),
            Condition::Equal([left, right]) => {
                [Condition::at_most(left, right), Condition::at_most(right, left)]
            }
            Condition::Below(sides, 0) => [Condition::Below(sides, 1), Condition::Different(sides)],
            _ => return Ok(()),
        };
        for condition in weaker {
            let next = self.with_literal(all, position, condition);
            if self.try_next(all, next)? {
                break;
            }
        }
        Ok(())
    }

    /// Lets the `term` at a position have further `values`.
    fn add_values(
        &mut self,
        all: &mut Vec<Candidate>,
        position: usize,
        term: TermId,
        mut values: Vec<Value>,
    ) -> Result<(), Stop> {
        let mut others = self.model.types[self.terms.term(term).ty].listed.clone();
        others.retain(|value| {
            let only = self.with_literal(all, position, Condition::is(term, *value));
            !values.contains(value) && is_empty(&self.matching(&only))
        });

        // The table has settled most values, so the others are first tried together.
        let mut groups = others.chunks(1).collect_vec();
        if others.len() > 1 {
            groups.insert(0, &others);
        }
        for further in groups {
            let wider = values.iter().chain(further).copied().sorted().dedup().collect_vec();
            let next = self.with_literal(all, position, Condition::Among(term, wider[..].into()));
            if wider != values && self.try_next(all, next)? {
                values = wider;
            }
        }
        Ok(())
    }

    /// If a literal says that a name is equal to a term, replaces the name by that.
    fn without_alias(&mut self, candidate: &Candidate) -> Option<Candidate> {
        let names = candidate::names(&self.model, &mut self.terms, &candidate.scope);
        let plain = candidate.scope.iter().zip(&names).filter(|(range, _)| matches!(range, Range::Values(_)));
        let plain = plain.map(|(_, own)| own[0]).collect_vec();

        for (position, &literal) in candidate.cube.iter().enumerate() {
            let Condition::Equal([left, right]) = *self.terms.condition(literal) else { continue };
            for (name, term) in [(left, right), (right, left)] {
                let is_earlier = self.terms.term(term).level < self.terms.term(name).level;
                if plain.contains(&name) && is_earlier && self.terms.term(term).ty == self.terms.term(name).ty
                {
                    let substitution = Substitution::from_iter([(name, term)]);
                    let mut simpler = candidate.clone();
                    simpler.cube.remove(position);
                    simpler.cube = self.renamed(&simpler.cube, &substitution);
                    if let Some(shortage) = &mut simpler.shortage {
                        shortage.conjunction = self.renamed(&shortage.conjunction, &substitution);
                    }
                    return Some(self.abstracted(&simpler, &[]));
                }
            }
        }
        None
    }

    /// Tries to replace one path by a name, or a member of a set by names for its fields. Returns whether that has worked.
    fn abstract_once(&mut self, all: &mut Vec<Candidate>) -> Result<bool, Stop> {
        let candidate = all[all.len() - 1].clone();
        for replaced in self.replaceable(&candidate) {
            let next = self.abstracted(&candidate, &replaced);
            if next.scope.len() <= MAX_BINDERS + 1 && self.try_next(all, next)? {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Lists the sets of terms that names could replace.
    fn replaceable(&mut self, candidate: &Candidate) -> Vec<Vec<TermId>> {
        let names = candidate::names(&self.model, &mut self.terms, &candidate.scope);
        let Separator { model, terms, .. } = self;
        let parts = terms.parts(candidate.literals()).into_iter().unique().collect_vec();
        let is_index = |term: &TermId| {
            matches!(model.types[terms.term(*term).ty].kind, Kind::Component(_) | Kind::Natural(_))
        };

        let mut options = Vec::new();
        let mut fields = Vec::new();
        for (_, own) in
            candidate.scope.iter().zip(&names).filter(|(range, _)| matches!(range, Range::Members(_)))
        {
            let used = own.iter().copied().filter(|name| parts.contains(name)).collect_vec();
            options.extend(used.iter().all(is_index).then_some(used));
            fields.extend(own);
        }

        let width: usize = names.iter().map(Vec::len).sum();
        let is_path = |term: &TermId| {
            let users = parts
                .iter()
                .filter(|user| terms.operands(**user).contains(term))
                .filter_map(|user| terms.field(*user));
            let users = users.map(|field| &model.fields[field]).collect_vec();
            // A quantified condition on a new name would alternate the quantifiers.
            let is_quantified =
                users.iter().any(|field| field.definition().is_some() && field.counted().is_none());
            let is_constant = candidate.cube.iter().any(|literal| {
                matches!(terms.condition(*literal), Condition::Equal([left, right]) if left == term && matches!(terms.form(*right), Form::Constant(_)))
            });
            (terms.field(*term).is_some() || fields.contains(term))
                && terms.term(*term).level.is_none_or(|level| level < width)
                && !(users.is_empty() || is_quantified || is_constant)
        };
        let paths = parts.iter().copied().filter(is_index).filter(is_path);
        options.extend(paths.sorted_by_key(|term| -terms.term(*term).cost).map(|term| vec![term]));
        options
    }

    /// Replaces some terms by new names, and omits the binders that are then unused.
    fn abstracted(&mut self, candidate: &Candidate, replaced: &[TermId]) -> Candidate {
        let names = candidate::names(&self.model, &mut self.terms, &candidate.scope);
        let width: usize = names.iter().map(Vec::len).sum();

        let mut substitution = Substitution::default();
        let mut binders = Vec::new();
        for (position, &term) in (width + 1..).zip(replaced) {
            let ty = self.model.types[self.terms.term(term).ty].plain;
            substitution.insert(term, self.terms.name(position, ty));
            binders.push((Range::Values(ty), vec![term]));
        }
        let rest = self.renamed(&candidate.literals().collect_vec(), &substitution);
        let used = self.terms.parts(rest);
        let kept = candidate
            .scope
            .iter()
            .copied()
            .zip(names)
            .filter(|(_, own)| own.iter().any(|name| used.contains(name)));
        let binders = kept.chain(binders).sorted_by_key(|(range, _)| *range).collect_vec();

        let scope = binders.iter().map(|(range, _)| *range).collect_vec();
        let new_names = candidate::names(&self.model, &mut self.terms, &scope);
        for ((range, old), new) in binders.iter().zip_eq(&new_names) {
            let pairs = old.iter().copied().zip_eq(new.iter().copied());
            substitution.extend(
                pairs.filter(|(old, _)| matches!(range, Range::Values(_)) || !replaced.contains(old)),
            );
        }

        let shortage = candidate.shortage.as_ref().map(|Shortage { threshold, conjunction }| {
            let ty = self.model.thresholds[*threshold].ty;
            substitution.insert(self.terms.name(width, ty), self.terms.name(new_names.concat().len(), ty));
            Shortage { threshold: *threshold, conjunction: self.renamed(conjunction, &substitution) }
        });
        Candidate { scope, cube: self.renamed(&candidate.cube, &substitution), shortage }
    }

    /// Applies a substitution to some literals. One that only says that a new name is not `none` is omitted.
    fn renamed(&mut self, literals: &[LiteralId], substitution: &Substitution) -> Vec<LiteralId> {
        let mut all = Vec::new();
        for &literal in literals {
            let mut condition = self.terms.condition(literal).clone();
            match &mut condition {
                Condition::Among(term, _) => *term = self.substituted(*term, substitution),
                Condition::Equal(sides) | Condition::Different(sides) | Condition::Below(sides, _) => {
                    *sides = sides.map(|side| self.substituted(side, substitution));
                }
            }

            let is_optional = |term: TermId| self.model.types[self.terms.term(term).ty].declared.is_optional;
            let is_trivial = matches!(condition, Condition::Different([left, right])
                if matches!(self.terms.form(right), Form::Constant(_)) && is_optional(right) && !is_optional(left));
            all.extend((!is_trivial).then(|| self.terms.add(&self.model, condition)));
        }
        all
    }

    fn substituted(&mut self, term: TermId, substitution: &Substitution) -> TermId {
        if let Some(new) = substitution.get(&term) {
            return *new;
        }
        let old = self.terms.operands(term).to_vec();
        let operands = old.into_iter().map(|operand| self.substituted(operand, substitution)).collect_vec();
        match *self.terms.form(term) {
            Form::Name(_) | Form::Constant(_) => term,
            Form::Predecessor(_) => self.terms.predecessor(&self.model, operands[0]),
            Form::Read(field, _) => self.terms.read(&self.model, field, &operands),
        }
    }
}
