//! Quantified interactions: computes the values of all their choices, atom by atom.
//!
//! The participants choose independently, except that each `some` is picked once. The values of all choices
//! are therefore a product over disjoint parts of the instance (`docs/internals/certificates.md`). [`tasks`]
//! lists the products that each rule needs, [`value`] implements their arithmetic, and [`claims`] reads the
//! certificate's claims about them. The engine has a separate implementation.
//!
//! This module is a [`Tracker`] of both markings and sets. When an atom enters its rule, its *factors*
//! replace the summary of its predicate, and joins multiply the factors. At the end of the rule, the
//! quantified interactions that end at its node are evaluated, and the rest becomes the summary of the head.

mod claims;
mod tasks;
mod value;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::rule::{Atom, PredicateId, RuleId};
use rustc_hash::FxHashMap;

use self::tasks::{Key, QuantifiedInteractions};
use self::value::{Scale, Summary, Value};
use super::base::Interner;
use super::extension::{BLANK, Context, End, Extensions, Join, Marking, Note, Noted, Site, Tracker};
use super::premises::occurring_rules;
use super::query::Query;
use super::rejection::Rejection;
use super::resolve::{Interface, Resolved};
use crate::data::{Proof, Values};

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
    let Query { system, formula, section, .. } = query;
    let mut of_sets = None;
    let mut of_markings = None;
    if system.has_quantified_interactions() {
        // Markings follow the steps only if the error mentions deadlock.
        let rules = occurring_rules(system);
        of_sets = Some(Summaries::new(query, &rules, budget)?);
        of_markings = Some(Summaries::new(query, if formula.has_deadlock() { &rules } else { &[] }, budget)?);
    }

    let sets = section.read_each("sets", resolved.sets.iter().zip(&proof.sets), |(set, listed)| {
        read(
            of_sets.as_mut(),
            Scale::Set(set.interface.kind),
            set.predicate,
            [&listed.interior, &listed.pending],
        )
    })?;
    let configurations = resolved.configurations.iter().zip(&proof.configurations);
    let markings = section.read_each("configurations", configurations, |(configuration, listed)| {
        read(
            of_markings.as_mut(),
            Scale::Ready,
            configuration.predicate,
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
        Some(summaries) => {
            Ok(summaries.notes.intern(summaries.quantified_interactions.read(scale, predicate, lists)?))
        }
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
    fn new(query: &Query<'a>, followed: &[RuleId], budget: &Budget) -> Result<Self, Rejection> {
        let mut notes = Interner::default();
        notes.intern(Summary::new());
        let quantified_interactions = QuantifiedInteractions::new(query.system, followed, budget)?;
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

    /// The summary after `end`, and whether a quantified interaction that ends there has a hit.
    fn finish(&mut self, scale: Scale, end: End, note: Note) -> (Note, bool) {
        let End::Rule(rule) = end else {
            return (note, self.quantified_interactions.has_hit_at_root(scale, self.notes.get(note)));
        };
        let (summary, has_hit) = self.quantified_interactions.finish(scale, rule, self.notes.get(note));
        (self.notes.intern(summary), has_hit)
    }
}

impl Tracker<Marking> for Summaries<'_> {
    fn enter(&mut self, _: &mut Context<'_>, site: &Site<'_>, marking: &Marking, below: Note) -> Noted {
        let bound = marking.places.iter().map(|&(component, state)| BoundComponent {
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
        let (note, is_enabled) = self.finish(Scale::Ready, end, note);
        if is_enabled {
            let state = context.errors.number(context.query.formula.live_state());
            marking.error = context.errors.add(marking.error, state);
        }
        Ok(context.errors.is_possible(marking.error).then_some(note))
    }

    /// The `listed` readiness must not add a step. If a step can make the error true, it must not omit one either.
    fn covers(&mut self, _: &Marking, listed: Note, actual: Note) -> bool {
        self.notes.get(listed).iter().zip(self.notes.get(actual)).all(|(listed, actual)| {
            Scale::Ready.is_within(listed, actual)
                && (!self.wants_step || Scale::Ready.is_within(actual, listed))
        })
    }
}

impl Tracker<Interface> for Summaries<'_> {
    fn enter(
        &mut self,
        context: &mut Context<'_>,
        site: &Site<'_>,
        interface: &Interface,
        below: Note,
    ) -> Noted {
        let bound = interface.parts.iter().map(|part| context.parts.get(*part)).map(|part| BoundComponent {
            component: part.component,
            weigh: |from, to| Some((part.weight(from), part.weight(to))),
        });
        let scale = Scale::Set(interface.kind);
        let bound = bound.collect::<Vec<_>>();
        Ok(Some(self.notes.intern(self.quantified_interactions.factors(
            scale,
            site,
            self.notes.get(below),
            &bound,
        ))))
    }

    fn join(&mut self, _: &mut Context<'_>, _: &Join, interface: &Interface, notes: [Note; 2]) -> Noted {
        Ok(Some(self.times(Scale::Set(interface.kind), notes)))
    }

    fn end(&mut self, _: &mut Context<'_>, end: End, interface: &mut Interface, note: Note) -> Noted {
        let (note, is_broken) = self.finish(Scale::Set(interface.kind), end, note);
        Ok((!is_broken).then_some(note))
    }

    fn covers(&mut self, interface: &Interface, listed: Note, actual: Note) -> bool {
        let mut both = self.notes.get(actual).iter().zip(self.notes.get(listed));
        both.all(|(actual, listed)| Scale::Set(interface.kind).is_within(actual, listed))
    }
}

/// A component at a variable of a rule.
struct BoundComponent<W> {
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
        bound: &[BoundComponent<W>],
    ) -> Summary {
        let Site { rule, atom, variables } = *site;
        let atoms = &self.system.rules[rule].atoms;
        // A named component may be an argument of several atoms: it counts in the first.
        let is_first =
            |variable| atoms.iter().position(|atom: &Atom| atom.variables().contains(&variable)) == atom;

        let mut factors = Vec::with_capacity(self.tasks[rule].len());
        for task in &self.tasks[rule] {
            let key = atom.and_then(|atom| task.below[atom]);
            let mut values = key.map_or_else(|| vec![Value::NEUTRAL], |key| below[key].clone());
            for (variable, BoundComponent { component, weigh }) in variables.iter().zip(bound) {
                let Some(offers) = task.offers.get(variable) else { continue };
                if !is_first(*variable) {
                    continue;
                }

                let mut contributions = Vec::new();
                for offer in offers {
                    let moves = self.system.types[*component].transitions_on(offer.port);
                    let weights = moves.filter_map(|(_, transition)| weigh(transition.from, transition.to));
                    contributions.extend(weights.map(|(pre, post)| Value { picked: offer.bit, pre, post }));
                }

                // A component may stay out of the step, unless the rule names it or `all` covers it.
                let must = task.named.contains(variable)
                    || offers.iter().any(|offer| offer.binds(self.system, *component));
                contributions.extend((!must).then_some(Value::NEUTRAL));
                values = scale.times(&values, &contributions);
            }
            factors.push(values);
        }
        factors
    }

    /// Computes the summary of the head of `rule` from the products over all atoms. Also returns whether there is a *hit*:
    /// a choice of a quantified interaction that ends here, which is enabled or violates the set.
    fn finish(&self, scale: Scale, rule: RuleId, products: &Summary) -> (Summary, bool) {
        let mut shown = vec![Vec::new(); self.keys[self.system.rules[rule].head].len()];
        let mut has_hit = false;
        for (task, values) in self.tasks[rule].iter().zip(products) {
            for value in values.iter().filter(|value| value.picked & task.due == task.due) {
                match task.result {
                    Some(key) => shown[key].push(Value { picked: value.picked ^ task.due, ..*value }),
                    None => has_hit |= scale.is_hit(value),
                }
            }
        }
        (shown, has_hit)
    }

    /// Whether a quantified interaction that is pending at the root has a hit.
    fn has_hit_at_root(&self, scale: Scale, summary: &Summary) -> bool {
        let is_hit = |key: &Key, value: &Value| {
            key.is_pending()
                && key.terms.iter().all(|(term, _)| value.picked & term.bit == term.bit)
                && scale.is_hit(value)
        };
        let mut keys = self.keys[self.system.root].iter().zip(summary);
        keys.any(|(key, values)| values.iter().any(|value| is_hit(key, value)))
    }
}
