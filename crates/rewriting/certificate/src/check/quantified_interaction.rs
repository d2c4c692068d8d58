//! Quantified interactions: computes the values of all their choices, atom by atom.
//!
//! The participants choose independently, except that each `some` is picked once. The values of all choices
//! are therefore a product over disjoint parts of the instance (`docs/internals/certificates.md`). [`tasks`]
//! lists the products that each rule needs, [`value`] implements their arithmetic, and [`claims`] reads the
//! certificate's claims about them. The engine has a separate implementation.
//!
//! This module is an [`Extension`] of both markings and sets. When an atom enters its rule, its *factors*
//! replace the summary of its predicate, and joins multiply the factors. At the end of the rule, the
//! quantified interactions that end at its node are evaluated, and the rest becomes the summary of the head.

mod claims;
mod tasks;
mod value;

use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_rewriting_model::rule::{Atom, PredicateId, RuleId};
use paramcheck_text::limits::Budget;
use rustc_hash::FxHashMap;

use self::tasks::{Key, QuantifiedInteractions, Task, Variant};
use self::value::{Scale, Summary, Value};
use super::base::Interner;
use super::extension::{BLANK, Context, End, Extension, Extensions, Join, Marking, Note, Noted, Site};
use super::query::Query;
use super::rejection::Rejection;
use super::resolve::{Resolved, Shape};
use crate::data::{Choices, Proof, Values};

/// Reads the summaries that `proof` lists, and adds the extensions that track them if the model has
/// quantified interactions.
///
/// # Errors
/// A malformed summary; see also [`QuantifiedInteractions::new`].
pub(super) fn extend<'a>(
    extensions: &mut Extensions<'a>,
    query: &Query<'a>,
    resolved: &Resolved,
    proof: &Proof,
    budget: &Budget,
) -> Result<(), Rejection> {
    let Query { system, formula, suspect, dropped, section, .. } = query;
    let mut of_sets = None;
    let mut of_markings = None;
    if system.has_quantified_interactions() {
        // Markings follow the dropped choices, the suspect, and all steps if the error mentions deadlock.
        let mut ready: Vec<_> =
            dropped.iter().filter_map(|choice| Variant::of(system, Choices::Dropped, choice)).collect();
        ready.extend(suspect.and_then(|choice| Variant::of(system, Choices::Suspect, choice)));
        if formula.has_deadlock() {
            ready.extend(Variant::steps(system, &[], budget)?);
        }
        of_sets = Some(Summaries::new(query, &Variant::steps(system, dropped, budget)?, budget)?);
        of_markings = Some(Summaries::new(query, &ready, budget)?);
    }
    let sets = section.read_each("sets", resolved.sets.iter().zip(&proof.sets), |(set, listed)| {
        read(of_sets.as_mut(), Scale::Set(set.shape.kind), set.predicate, [&listed.interior, &listed.pending])
    })?;
    let configurations = resolved.configurations.iter().zip(&proof.configurations);
    let markings = section.read_each("configurations", configurations, |(one, listed)| {
        read(
            of_markings.as_mut(),
            Scale::Ready,
            one.predicate,
            [&listed.error.interior, &listed.error.pending],
        )
    })?;
    if let Some((of_sets, of_markings)) = of_sets.zip(of_markings) {
        extensions.sets.push(of_sets, sets);
        extensions.markings.push(of_markings, markings);
    }
    Ok(())
}

fn read(
    summaries: Option<&mut Summaries<'_>>,
    scale: Scale,
    predicate: PredicateId,
    lists: [&[Values]; 2],
) -> Result<Note, String> {
    match summaries {
        Some(all) => Ok(all.notes.intern(all.quantified_interactions.read(scale, predicate, lists)?)),
        None if lists.iter().all(|list| list.is_empty()) => Ok(BLANK),
        None => Err("the model has no quantified interactions".to_owned()),
    }
}

/// The extension: a note is the number of a summary.
struct Summaries<'a> {
    quantified_interactions: QuantifiedInteractions<'a>,
    notes: Interner<Summary>,
    products: FxHashMap<(Scale, [Note; 2]), Note>,
    /// Whether a step can make the error true.
    wants_step: bool,
}

impl<'a> Summaries<'a> {
    fn new(query: &Query<'a>, variants: &[Variant], budget: &Budget) -> Result<Self, Rejection> {
        let mut notes = Interner::default();
        notes.intern(Summary::new());
        let quantified_interactions = QuantifiedInteractions::new(query.system, variants, budget)?;
        let wants_step = query.formula.denies_deadlock();
        Ok(Summaries { quantified_interactions, notes, products: FxHashMap::default(), wants_step })
    }

    /// The factors of two groups of atoms of one rule, multiplied.
    fn times(&mut self, scale: Scale, [left, right]: [Note; 2]) -> Note {
        if left == BLANK {
            return right;
        }
        *self.products.entry((scale, [left, right])).or_insert_with(|| {
            let both = self.notes.get(left).iter().zip(self.notes.get(right));
            self.notes.intern(both.map(|(left, right)| scale.times(left, right)).collect())
        })
    }

    /// The summary after `end`, and the hits among the quantified interactions that end there.
    fn finish(&mut self, scale: Scale, end: End, note: Note) -> (Note, Vec<Option<Choices>>) {
        let End::Rule(rule) = end else {
            return (note, self.quantified_interactions.hits_at_root(scale, self.notes.get(note)));
        };
        let (summary, hits) = self.quantified_interactions.finish(scale, rule, self.notes.get(note));
        (self.notes.intern(summary), hits)
    }
}

impl Extension<Marking> for Summaries<'_> {
    fn enter(&mut self, _: &mut Context<'_>, site: &Site<'_>, marking: &Marking, below: Note) -> Noted {
        let bound = marking.places.iter().map(|&(component, state)| Bound {
            component,
            weigh: move |from, _| (from == state).then_some((1, 0)),
        });
        let factors = self.quantified_interactions.factors(
            Scale::Ready,
            site,
            self.notes.get(below),
            &bound.collect::<Vec<_>>(),
        );
        Ok(Some(self.notes.intern(factors)))
    }

    fn join(&mut self, _: &mut Context<'_>, _: &Join, _: &Marking, notes: [Note; 2]) -> Noted {
        Ok(Some(self.times(Scale::Ready, notes)))
    }

    fn end(&mut self, context: &mut Context<'_>, end: End, marking: &mut Marking, note: Note) -> Noted {
        let (note, enabled) = self.finish(Scale::Ready, end, note);
        for choices in enabled {
            let state = context.errors.number(match choices {
                None => context.query.formula.live_state(),
                Some(Choices::Suspect) => context.query.formula.pattern_state(0),
                Some(Choices::Dropped) => return Ok(None),
            });
            marking.error = context.errors.add(marking.error, state);
        }
        Ok(context.errors.is_possible(marking.error).then_some(note))
    }

    fn covers(&mut self, head: PredicateId, _: &Marking, listed: Note, actual: Note) -> bool {
        self.quantified_interactions.stands_for(
            head,
            self.notes.get(listed),
            self.notes.get(actual),
            self.wants_step,
        )
    }
}

impl Extension<Shape> for Summaries<'_> {
    fn enter(&mut self, context: &mut Context<'_>, site: &Site<'_>, shape: &Shape, below: Note) -> Noted {
        let bound = shape.parts.iter().map(|part| context.parts.get(*part)).map(|part| Bound {
            component: part.component,
            weigh: |from, to| Some((part.weight(from), part.weight(to))),
        });
        let scale = Scale::Set(shape.kind);
        let bound = bound.collect::<Vec<_>>();
        Ok(Some(self.notes.intern(self.quantified_interactions.factors(
            scale,
            site,
            self.notes.get(below),
            &bound,
        ))))
    }

    fn join(&mut self, _: &mut Context<'_>, _: &Join, shape: &Shape, notes: [Note; 2]) -> Noted {
        Ok(Some(self.times(Scale::Set(shape.kind), notes)))
    }

    fn end(&mut self, _: &mut Context<'_>, end: End, shape: &mut Shape, note: Note) -> Noted {
        let (note, breaking) = self.finish(Scale::Set(shape.kind), end, note);
        Ok(breaking.is_empty().then_some(note))
    }

    fn covers(&mut self, _: PredicateId, shape: &Shape, listed: Note, actual: Note) -> bool {
        let mut both = self.notes.get(actual).iter().zip(self.notes.get(listed));
        both.all(|(actual, listed)| Scale::Set(shape.kind).is_within(actual, listed))
    }
}

/// A component at a variable of a rule.
struct Bound<W> {
    component: TypeId,
    /// The weights that a transition between two states consumes and produces, or `None` if the component
    /// cannot take it.
    weigh: W,
}

impl QuantifiedInteractions<'_> {
    /// Computes, for each task of `rule`, the factor of one atom whose subtree has the summary `below`, or of
    /// a borrowed parameter that occurs in no atom.
    fn factors<W: Fn(StateId, StateId) -> Option<(i64, i64)>>(
        &self,
        scale: Scale,
        site: &Site<'_>,
        below: &Summary,
        bound: &[Bound<W>],
    ) -> Summary {
        let Site { rule, atom, variables } = *site;
        let atoms = &self.system.rules[rule].atoms;
        // A named component may be an argument of several atoms: it counts in the first.
        let is_first =
            |variable| atoms.iter().position(|atom: &Atom| atom.variables().contains(&variable)) == atom;
        let factor = |task: &Task| {
            let key = atom.and_then(|atom| task.below[atom]);
            let mut values = key.map_or_else(|| vec![Value::NEUTRAL], |key| below[key].clone());
            for (variable, Bound { component, weigh }) in variables.iter().zip(bound) {
                let offers = task.offers.get(variable).filter(|_| is_first(*variable));
                let Some(offers) = offers else { continue };
                let mut own = Vec::new();
                for offer in offers {
                    let moves = offer.moves.iter().filter(|(of, ..)| of == component);
                    let weights = moves.filter_map(|&(_, from, to)| weigh(from, to));
                    own.extend(weights.map(|(pre, post)| Value { picked: offer.bit, pre, post }));
                }
                let must = task.named.contains(variable)
                    || offers.iter().any(|offer| offer.binds(self.system, *component));
                own.extend((!must).then_some(Value::NEUTRAL));
                values = scale.times(&values, &own);
            }
            values
        };
        self.tasks[rule].iter().map(factor).collect()
    }

    /// Computes the summary of the head of `rule` from the products over all atoms. Also returns the hits:
    /// the category of each quantified interaction that ends here with a choice that is enabled or violates
    /// the set.
    fn finish(&self, scale: Scale, rule: RuleId, products: &Summary) -> (Summary, Vec<Option<Choices>>) {
        let mut shown = vec![Vec::new(); self.keys[self.system.rules[rule].head].len()];
        let mut hits = Vec::new();
        for (task, values) in self.tasks[rule].iter().zip(products) {
            for value in values.iter().filter(|value| value.picked & task.due == task.due) {
                match task.result {
                    Some(key) => shown[key].push(Value { picked: value.picked ^ task.due, ..*value }),
                    None => hits.extend(scale.is_hit(value).then_some(task.of)),
                }
            }
        }
        (shown, hits)
    }

    /// The hits among the quantified interactions that are pending at the root.
    fn hits_at_root(&self, scale: Scale, summary: &Summary) -> Vec<Option<Choices>> {
        let is_hit = |key: &Key, value: &Value| {
            key.is_pending()
                && key.terms.iter().all(|(term, _)| value.picked & term.bit == term.bit)
                && scale.is_hit(value)
        };
        let keys = self.keys[self.system.root].iter().zip(summary);
        keys.filter(|(key, values)| values.iter().any(|value| is_hit(key, value)))
            .map(|(key, _)| key.of)
            .collect()
    }

    /// Whether a marking of `predicate` with readiness `listed` is an error whenever one with `actual` is.
    /// `listed` must not add a step or a dropped choice. It must not omit the suspect or, if `wants_step` is
    /// set, a step.
    fn stands_for(
        &self,
        predicate: PredicateId,
        listed: &Summary,
        actual: &Summary,
        wants_step: bool,
    ) -> bool {
        self.keys[predicate].iter().zip(listed.iter().zip(actual)).all(|(key, (listed, actual))| {
            let invents_none = || Scale::Ready.is_within(listed, actual);
            let hides_none = || Scale::Ready.is_within(actual, listed);
            match key.of {
                None => invents_none() && (!wants_step || hides_none()),
                Some(Choices::Dropped) => invents_none(),
                Some(Choices::Suspect) => hides_none(),
            }
        })
    }
}
