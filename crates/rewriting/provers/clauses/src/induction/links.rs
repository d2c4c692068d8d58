//! Refutes an obligation by [induction along links](paramcheck_rewriting_logic::links).
//!
//! The cost of the direct engine is exponential in the number of sets. So the SAT solver first finds the few premises that
//! exclude the obligation in the small instances. If all of them together do not, the direct engine is not asked.
//!
//! The direct engine gets the abstraction without a pivot, then with one, and then with several. If all fail, it also gets the
//! invariants that read no further variable.
//!
//! The rule is tried once the instantiation engine has failed to settle an obligation at once. It first gets the error of that
//! property, given the other invariants. Later it gets the obligation itself, unless that belongs to a candidate lemma. Last, it may
//! derive the lemma from the others.

mod screening;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::links::pivot::Pivot;
use paramcheck_rewriting_logic::links::{Abstraction, Focus, Parent};
use paramcheck_rewriting_logic::proof::{Inference, Links};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, SortId, Theory};
use paramcheck_rewriting_logic::threshold::Time;

use super::finite::Finite;
use super::{Claims, ObligationKind, Task};
use crate::cube::is_link;
use crate::search::Search;
use crate::tuning::as_written::CONFLICTS;
use crate::tuning::links::{FORMULA_WORK, MAX_FOCUSES, MAX_SETS, MODEL_WORK};

/// The work of an abstraction, for each subformula of its input.
const NODE_COST: usize = 200;

/// The failed attempts at one formula.
#[derive(Default)]
pub(super) struct Failures {
    /// The number of focuses that have been tried.
    count: usize,
    work: u64,
}

/// The result of one step of an attempt.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tried {
    Refuted,
    /// One focus has failed, and there may be others.
    Failed,
    Exhausted,
}

/// An attempt at one obligation.
pub(super) struct AlongLinks {
    task: Task,
    /// The lemmas and the clauses that it may assume.
    premises: Vec<(Inference, Formula)>,
    /// The positions of those that the instances so far need.
    needed: Vec<usize>,
}

impl AlongLinks {
    /// Begins an attempt, unless the model has no links, or the claim is a candidate, for which there are others.
    pub(super) fn new(search: &Search<'_>, claims: &Claims, task: Task) -> Option<AlongLinks> {
        let claim = &claims.all[task.claim];
        let has_links = search.relations.iter().any(|field| link(&search.theory, *field).is_some());
        if !has_links || claim.property().is_none() {
            return None;
        }

        let stuck = claims.stuck();
        let mut premises = Vec::new();
        for (position, (_, clause)) in claims.clauses.iter().enumerate() {
            premises.push((Inference::Clause(position), clause.clone()));
        }
        for (position, lemma) in claims.lemmas() {
            let is_usable = match claims.kind(task) {
                ObligationKind::Start => false,
                ObligationKind::Step(_) => true,
                ObligationKind::Error(..) => {
                    claims.is_independent(position, task.claim) && !stuck.contains(&position)
                }
            };
            if is_usable {
                premises.push((Inference::Lemma(position), lemma.formula.clone()));
            }
        }
        Some(AlongLinks { task, premises, needed: Vec::new() })
    }

    /// Notes the premises that exclude the obligation in the sampled instance at this position, preferring the first ones.
    /// Returns `false` if there are none.
    pub(super) fn excludes(
        &mut self,
        search: &Search<'_>,
        claims: &Claims,
        instance: usize,
        finite: &mut Finite,
    ) -> Result<bool, Stop> {
        let setting = search.setting(instance);
        let mut given = vec![finite.encode(setting, &claims.axiom, Time::Before)?];
        if let ObligationKind::Step(step) = claims.kind(self.task) {
            given.push(finite.steps[*step]);
            given.push(finite.encode(
                setting,
                &claims.all[self.task.claim].formula.negated(),
                Time::After,
            )?);
        } else {
            given.push(finite.encode(
                setting,
                &claims.obligation(search, self.task).formula,
                Time::Before,
            )?);
        }

        let encoded = self.premises.iter().map(|(_, premise)| finite.encode(setting, premise, Time::Before));
        let literals: Vec<_> = encoded.try_collect()?;
        given.extend(self.needed.iter().map(|position| literals[*position]));
        let mut is_satisfiable = |more: &[usize]| {
            let assumptions = given.iter().copied().chain(more.iter().map(|position| literals[*position]));
            Ok::<_, Stop>(
                finite.sat.solve(&assumptions.collect_vec(), CONFLICTS, &search.effort)? == Some(true),
            )
        };

        let mut more = (0..literals.len()).collect_vec();
        if !is_satisfiable(&[])? {
            return Ok(true);
        } else if is_satisfiable(&more)? {
            return Ok(false);
        }
        for position in (0..literals.len()).rev() {
            more.remove(position);
            if is_satisfiable(&more)? {
                more.insert(position, position);
            }
        }
        self.needed.extend(more);
        Ok(true)
    }

    /// Asks the direct engine about the next focus, and records its refutation. A later attempt at the same obligation
    /// continues with the focus after it.
    pub(super) fn try_next(&self, search: &mut Search<'_>, claims: &mut Claims) -> Result<Tried, Stop> {
        for chosen in [self.needed.clone(), self.related(search, claims)] {
            let premises = chosen.iter().map(|position| &self.premises[*position]);
            let formula =
                claims.obligation(search, self.task).given(premises.clone().map(|(_, premise)| premise));
            let atoms = formula.atoms().chain(claims.axiom.atoms());
            let along = atoms.filter_map(|atom| link(&search.theory, atom.field)).unique().collect_vec();

            let failures = claims.link_failures.entry(formula.clone()).or_default();
            if along.is_empty() || failures.work > FORMULA_WORK {
                continue;
            }
            let Some(focus) = focuses(&search.theory, &formula, &along).into_iter().nth(failures.count)
            else {
                continue;
            };

            let before = search.effort.spent();
            let Some(certificate) = decide(search, &formula, &claims.axiom, &focus)? else {
                failures.count += 1;
                failures.work += search.effort.spent() - before;
                return Ok(Tried::Failed);
            };

            let assumed = premises.map(|(inference, _)| inference.clone());
            let links = Inference::Links(Links { along, focus, certificate }.into());
            claims.record(self.task, assumed.chain([links]).collect());
            return Ok(Tried::Refuted);
        }
        Ok(Tried::Exhausted)
    }

    /// Returns the needed premises, and the model's invariants that read no further variable. The abstraction or a larger
    /// instance may need those.
    fn related(&self, search: &Search<'_>, claims: &Claims) -> Vec<usize> {
        let needed = self.needed.iter().map(|position| &self.premises[*position].1);
        let formula = claims.obligation(search, self.task).given(needed);
        let fields = formula.atoms().map(|atom| atom.field).unique().collect_vec();
        let is_free = |field| {
            fields.contains(&field)
                || !search.theory.steps.iter().any(|step| search.theory.changes(step, field))
        };

        let related = self.premises.iter().positions(|(inference, premise)| {
            matches!(inference, Inference::Lemma(claim) if claims.all[*claim].property().is_some())
                && premise.atoms().all(|atom| is_free(atom.field))
        });
        self.needed.iter().copied().chain(related).unique().collect()
    }
}

/// Returns the link that a field is, or whose closure it is.
fn link(theory: &Theory, field: FieldId) -> Option<FieldId> {
    match theory.fields.get(field)?.meaning {
        Meaning::Closure(link) => Some(link),
        _ => is_link(theory, field).then_some(field),
    }
}

/// Returns the number of a certificate that no instance satisfies the abstraction of `formula`.
fn decide(
    search: &mut Search<'_>,
    formula: &Formula,
    axiom: &Formula,
    focus: &Focus,
) -> Result<Option<usize>, Stop> {
    search.effort.count(NODE_COST * formula.subformulas().count());
    let Some(abstraction) = Abstraction::new(&search.theory, formula, axiom, focus) else {
        unreachable!("the focus is well-formed")
    };
    if abstraction.sets.len() > MAX_SETS {
        return Ok(None);
    }

    if search.effort.at_most(MODEL_WORK, || screening::has_model(search, &abstraction))? == Some(true) {
        return Ok(None);
    }
    search.refute_abstraction(&abstraction)
}

/// Returns the focuses for a formula, those with the fewest choices first.
fn focuses(theory: &Theory, formula: &Formula, links: &[FieldId]) -> Vec<Focus> {
    let fields = formula.atoms().map(|atom| &theory.fields[theory.unprimed(atom.field).0]);
    let mut sorts: Vec<SortId> = Vec::new();
    let mut relates_components = false;
    for field in fields.filter(|field| matches!(field.meaning, Meaning::Variable { .. })) {
        // The owner of a variable needs no pivot.
        let all = field.arguments.iter().flatten().copied().chain(field.range.sort()).collect_vec();
        sorts.extend(all.iter().skip(1).chain(all.first().filter(|sort| theory.is_data(**sort))));
        relates_components |= all.iter().filter(|sort| !theory.is_data(**sort)).count() > 1;
    }

    let mut all = vec![Focus::default()];
    for &link in links.iter().filter(|link| relates_components && theory.is_binary_link(**link)) {
        all.extend(
            [true, false]
                .map(|is_first| Focus { pivots: Vec::new(), parent: Some(Parent { link, is_first }) }),
        );
    }
    for sort in sorts.into_iter().unique() {
        for (pivot, mut focus) in Pivot::all(theory, sort, formula).into_iter().cartesian_product(all.clone())
        {
            focus.pivots.push(pivot);
            all.push(focus);
        }
        all.sort_by_key(|focus| focus.pivots.len() + usize::from(focus.parent.is_some()));
        all.truncate(MAX_FOCUSES);
    }
    all
}
