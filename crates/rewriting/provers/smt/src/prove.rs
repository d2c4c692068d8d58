//! Finds the properties that are inductive together: it drops those with an open obligation until none is left, as in
//! Houdini (Flanagan and Leino, FME 2001).
//!
//! Each attempt gives a query more premises, axioms and work. A query is sent once it is built, unless reading it would take more
//! than an eighth of the remaining allowance.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;

use crate::counterexample::{Counterexample, Extent};
use crate::export::architecture::{Instance, Witnesses};
use crate::export::sums::SumAxioms;
use crate::export::{Export, Meaning, Moment, NoExport, Obligation};
use crate::script::harmless;
use crate::solver::{Answer, Solver, SolverFailure, ask, charge_for, is_affordable};
use crate::term::Term;

/// The result for one property.
#[derive(Clone, Debug)]
pub enum Outcome {
    /// It holds up to the first runtime error.
    Proved(Premises),
    /// It has an open obligation, or a property that it may rely on has one.
    Open(Gap),
    /// It has no translation.
    Declined(NoExport),
}

/// What a proof assumes.
#[derive(Clone, Debug, Default)]
pub struct Premises {
    /// The positions of the other properties. They hold too.
    pub properties: Vec<usize>,
    /// The positions of the facts about the architecture that the solver was given, also for those properties.
    pub facts: BTreeSet<usize>,
}

/// An obligation that the solver has not proved.
#[derive(Clone, Debug)]
pub struct Gap {
    /// The position of its property.
    pub property: usize,
    /// The states that it is about.
    pub moment: Moment,
    /// A counterexample to it, if a small instance has one.
    pub counterexample: Option<Counterexample>,
    /// All moments at which the property is known to have one.
    pub refuted: BTreeSet<Moment>,
    /// Whether the solver has had a query about it. Its allowance may have ended before.
    pub is_tried: bool,
}

/// The invariants that a query assumes before the step.
#[derive(Clone, Copy)]
enum Assumed {
    /// Only that of its obligation.
    Own,
    /// All but that one. They suffice if they imply it, and its sums would only multiply the sum axioms.
    Others,
    /// Those without sums. This attempt is only for an obligation that has none, if another invariant does.
    WithoutSums,
    All,
}

/// The use of the axioms that name further components: the facts with witnesses, and the extreme values in a deadlock.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Naming {
    Without,
    With,
    /// The attempt is made only if there are such axioms.
    Only,
}

/// The formulas of one query, with the positions of its facts about the architecture.
struct Query {
    formulas: Vec<Term>,
    facts: Vec<usize>,
    has_named_components: bool,
}

/// The queries that have been built, and not sent.
#[derive(Default)]
struct Batch {
    /// The obligation of each, with the positions of its facts about the architecture.
    asked: Vec<(usize, Vec<usize>)>,
    queries: Vec<String>,
}

/// The open obligations, each with the number of its next attempt.
type Pending = BTreeMap<usize, usize>;

/// The length from which a batch is sent. Smaller queries wait for each other, since each exchange takes time.
const BATCH_BYTES: usize = 100_000;

/// One run of the solver on some open obligations.
#[derive(Clone, Copy)]
struct Attempt {
    assumed: Assumed,
    sum_axioms: SumAxioms,
    naming: Naming,
    /// The solver's seed. A query that an earlier attempt has asked gets another chance with another seed.
    seed: usize,
    /// The limit on the solver's work for each query, in its own deterministic unit.
    limit: u64,
}

/// The attempts, from the cheapest.
#[rustfmt::skip]
const ATTEMPTS: [Attempt; 9] = [
    Attempt { assumed: Assumed::Own,         sum_axioms: NARROW,   naming: Naming::Without, seed: 0, limit: 50_000 },
    Attempt { assumed: Assumed::WithoutSums, sum_axioms: NARROW,   naming: Naming::Without, seed: 1, limit: 100_000 },
    Attempt { assumed: Assumed::All,         sum_axioms: NARROW,   naming: Naming::Without, seed: 1, limit: 500_000 },
    Attempt { assumed: Assumed::Others,      sum_axioms: NARROW,   naming: Naming::Without, seed: 2, limit: 200_000 },
    Attempt { assumed: Assumed::All,         sum_axioms: NARROW,   naming: Naming::Only,    seed: 2, limit: 1_000_000 },
    Attempt { assumed: Assumed::All,         sum_axioms: UNNAMED,  naming: Naming::Without, seed: 3, limit: 500_000 },
    Attempt { assumed: Assumed::All,         sum_axioms: PAIRS,    naming: Naming::Without, seed: 4, limit: 500_000 },
    Attempt { assumed: Assumed::All,         sum_axioms: TRIPLES,  naming: Naming::Without, seed: 5, limit: 1_000_000 },
    Attempt { assumed: Assumed::All,         sum_axioms: WIDE,     naming: Naming::With,    seed: 6, limit: 3_000_000 },
];

/// The sum axioms that most proofs need, and all of them.
const NARROW: SumAxioms = SumAxioms { sums: 2, mixes_sequences: false, ..WIDE };
pub(crate) const WIDE: SumAxioms =
    SumAxioms { sums: 3, has_named_elements: true, mixes_sequences: true, max_nodes: 200_000 };

/// The steps between these two.
const UNNAMED: SumAxioms = SumAxioms { sums: 2, has_named_elements: false, ..WIDE };
const PAIRS: SumAxioms = SumAxioms { sums: 2, ..WIDE };
const TRIPLES: SumAxioms = SumAxioms { has_named_elements: false, ..WIDE };

/// The number of attempts after which counterexamples are sought, so that the others are not wasted.
const CHEAP_ATTEMPTS: usize = 4;

/// The number of nodes of sum axioms about the same types that the queries of a script share. A design with 600 obligations
/// would otherwise fill a gigabyte.
const SCRIPT_NODES: usize = 2_000_000;

const HEADER: &str = "\
; The proof obligations of the invariants as they are written. No proof was found by clauses.
; If each query is unsatisfiable, the property holds up to the first runtime error. The facts about sums and about the
; topology are incomplete, so a model of a query may belong to no instance.
";

impl Export<'_> {
    /// Tries to prove the properties at the `wanted` positions, with the others as lemmas. Returns an outcome for each.
    ///
    /// # Errors
    /// The solver fails, or the budget is exhausted.
    pub fn prove(&mut self, wanted: &[usize], solver: &dyn Solver) -> Result<Vec<Outcome>, SolverFailure> {
        let mut candidates = self.candidates(wanted);

        // An obligation that needs no other invariant stays proved when one is dropped.
        let mut dependent = self.obligations_of(&candidates);
        dependent = self.attempt(0, &dependent, &candidates, solver)?;
        let needs_lemmas: BTreeSet<_> = dependent.iter().map(|id| self.obligations[*id].property).collect();

        // Only the gaps of the first round are reported, since they assume all invariants.
        let mut first_gaps = None;
        while wanted.iter().any(|position| candidates.contains(position) && needs_lemmas.contains(position)) {
            let extent = if first_gaps.is_none() { Extent::EachStep } else { Extent::EachProperty };
            let gaps = self.round(dependent.clone(), &candidates, extent, solver)?;
            candidates.retain(|position| !gaps.contains_key(position));
            dependent.retain(|id| candidates.contains(&self.obligations[*id].property));

            let has_lost_premise = gaps.keys().any(|position| self.invariants.contains_key(position));
            first_gaps.get_or_insert(gaps);
            if !has_lost_premise {
                break;
            }
        }

        let gaps = first_gaps.unwrap_or_default();
        let lemmas = gaps.values().filter(|gap| self.invariants.contains_key(&gap.property));
        let of_lemma = lemmas.min_by_key(|gap| (gap.counterexample.is_none(), !gap.is_tried));
        let mut outcomes = Vec::new();
        for position in wanted {
            outcomes.push(if let Some(reason) = self.declined(*position) {
                Outcome::Declined(reason.clone())
            } else if candidates.contains(position) {
                let is_lemma = |other: &usize| {
                    needs_lemmas.contains(position)
                        && other != position
                        && self.invariants.contains_key(other)
                };
                let properties = candidates.iter().copied().filter(is_lemma).collect_vec();
                let obligations =
                    self.obligations_of(&properties.iter().chain([position]).copied().collect());
                let facts =
                    obligations.iter().filter_map(|id| self.given.get(id)).flatten().copied().collect();
                Outcome::Proved(Premises { properties, facts })
            } else {
                let gap = gaps.get(position).or(of_lemma);
                Outcome::Open(gap.cloned().expect("the property or a lemma was dropped first"))
            });
        }
        Ok(outcomes)
    }

    /// Returns a script whose queries are all unsatisfiable only if the property at `position` holds.
    ///
    /// # Errors
    /// The property has no translation, or the budget is exhausted.
    pub fn script(&mut self, position: usize) -> Result<String, NoExport> {
        if let Some(reason) = self.declined(position) {
            return Err(reason.clone());
        }

        let candidates = self.candidates(&[position]);
        let mut script = HEADER.to_owned();
        let obligations = self.obligations_of(&candidates);
        let share = SCRIPT_NODES / obligations.len().max(1);
        let sum_axioms = SumAxioms { max_nodes: share.min(WIDE.max_nodes), ..WIDE };
        for id in obligations {
            self.budget.check()?;
            let Obligation { property, moment, .. } = self.obligations[id];
            let name = harmless(self.properties[property].name);
            let title = match moment {
                Moment::Start => format!("{name} holds initially"),
                Moment::State => format!("the invariants exclude {name}"),
                Moment::Step(action) => {
                    format!("{} preserves {name}", harmless(&self.protocol.actions[action].name))
                }
            };
            let Query { formulas, .. } = self.query(id, &candidates, sum_axioms, Naming::With);
            script +=
                &format!("\n(echo \"{title}\")\n(set-logic ALL)\n{}(reset)\n", self.commands(&formulas, &[]));
        }
        Ok(script)
    }

    /// Returns the positions of the `wanted` properties and of all invariants.
    pub(crate) fn candidates(&self, wanted: &[usize]) -> BTreeSet<usize> {
        self.invariants.keys().chain(wanted).copied().collect()
    }

    pub(crate) fn obligations_of(&self, properties: &BTreeSet<usize>) -> Vec<usize> {
        self.obligations.iter().positions(|obligation| properties.contains(&obligation.property)).collect()
    }

    /// Tries the `open` obligations with all `candidates` as premises. Returns one gap for each property that has any.
    fn round(
        &mut self,
        open: Vec<usize>,
        candidates: &BTreeSet<usize>,
        extent: Extent,
        solver: &dyn Solver,
    ) -> Result<BTreeMap<usize, Gap>, SolverFailure> {
        let mut open: Pending = open.into_iter().map(|id| (id, 1)).collect();
        self.escalate(&mut open, CHEAP_ATTEMPTS, candidates, solver)?;
        let mut gaps =
            self.counterexamples(&open.keys().copied().collect_vec(), candidates, extent, solver)?;
        open.retain(|id, _| !gaps.contains_key(&self.obligations[*id].property));
        self.escalate(&mut open, ATTEMPTS.len(), candidates, solver)?;

        // An obligation that has failed says more than one that was not tried.
        let mut open = open.into_keys().collect_vec();
        open.sort_by_key(|id| !self.sent.contains(id));
        for id in open {
            let Obligation { property, moment, .. } = self.obligations[id];
            gaps.entry(property).or_insert(Gap {
                property,
                moment,
                counterexample: None,
                refuted: BTreeSet::new(),
                is_tried: self.sent.contains(&id),
            });
        }
        Ok(gaps)
    }

    /// Makes the attempts before the one with the number `end`, and removes the obligations that are proved. A property needs
    /// all its obligations, so only the first that is open gets attempts. The cheapest attempt of any property comes first.
    fn escalate(
        &mut self,
        open: &mut Pending,
        end: usize,
        candidates: &BTreeSet<usize>,
        solver: &dyn Solver,
    ) -> Result<(), SolverFailure> {
        loop {
            let firsts = open.keys().copied().unique_by(|id| self.obligations[*id].property);
            let due = firsts.filter(|id| open[id] < end).min_set_by_key(|id| open[id]);
            let Some(number) = due.first().map(|id| open[id]) else { return Ok(()) };

            let remaining = self.attempt(number, &due, candidates, solver)?;
            for id in due {
                if remaining.contains(&id) {
                    open.insert(id, number + 1);
                } else {
                    open.remove(&id);
                }
            }
        }
    }

    /// Makes the attempt with this `number` on some obligations, and returns those that remain open.
    fn attempt(
        &mut self,
        number: usize,
        open: &[usize],
        candidates: &BTreeSet<usize>,
        solver: &dyn Solver,
    ) -> Result<Vec<usize>, SolverFailure> {
        let Attempt { assumed, sum_axioms, naming, seed, limit } = ATTEMPTS[number];
        let mut remaining = open.to_vec();
        let mut batch = Batch::default();
        for &id in open {
            self.budget.check()?;
            let Some(premises) = self.assumed(id, assumed, candidates) else { continue };
            let Query { formulas, facts, has_named_components } =
                self.query(id, &premises, sum_axioms, naming);
            if naming == Naming::Only && !has_named_components {
                continue;
            }

            // A large query must not cost the small ones their turn.
            let query = self.commands(&formulas, &[]);
            if !is_affordable(solver, &query, open.len()) {
                continue;
            }
            charge_for(solver, &query);
            batch.asked.push((id, facts));
            batch.queries.push(query);
            if batch.queries.iter().map(String::len).sum::<usize>() >= BATCH_BYTES {
                self.send(std::mem::take(&mut batch), limit, seed, solver, &mut remaining)?;
            }
        }
        self.send(batch, limit, seed, solver, &mut remaining)?;
        Ok(remaining)
    }

    /// Runs the queries of a batch, and removes the obligations that are proved from the `remaining` ones.
    fn send(
        &mut self,
        Batch { asked, queries }: Batch,
        limit: u64,
        seed: usize,
        solver: &dyn Solver,
        remaining: &mut Vec<usize>,
    ) -> Result<(), SolverFailure> {
        // The allowance may end before the last queries.
        for ((id, facts), answer) in asked.into_iter().zip(ask(solver, &queries, limit, seed)?) {
            self.sent.insert(id);
            if answer == Answer::Unsatisfiable {
                remaining.retain(|other| *other != id);
                self.given.insert(id, facts);
            }
        }
        Ok(())
    }

    /// Returns the properties that an attempt at an obligation assumes, unless it would only repeat another attempt.
    fn assumed(&self, id: usize, assumed: Assumed, candidates: &BTreeSet<usize>) -> Option<BTreeSet<usize>> {
        let Obligation { property, moment, formula } = &self.obligations[id];
        let own = BTreeSet::from([*property]);
        let has_sum = |formula: &Term| {
            self.meanings_in(std::slice::from_ref(formula))
                .iter()
                .any(|meaning| matches!(meaning, Meaning::Sum(_)))
        };
        match assumed {
            Assumed::Own => Some(own),
            Assumed::Others => Some(candidates - &own),
            Assumed::All => Some(candidates.clone()),
            Assumed::WithoutSums if *moment == Moment::Start || has_sum(formula) => None,
            Assumed::WithoutSums => {
                let mut plain = candidates.clone();
                plain.retain(|position| !self.invariants.get(position).is_some_and(has_sum));
                (plain != *candidates && !plain.is_subset(&own)).then_some(plain)
            }
        }
    }

    /// Returns the formulas that an obligation may assume unless it is about the start, given the properties at these `positions`.
    pub(crate) fn premises(&self, positions: &BTreeSet<usize>) -> Vec<Term> {
        let invariants = positions.iter().filter_map(|position| self.invariants.get(position));
        invariants.chain([&self.constant_facts]).cloned().collect()
    }

    /// Returns the formula of an obligation, and those of the `premises` that it may assume.
    pub(crate) fn with_premises(&self, id: usize, premises: &BTreeSet<usize>) -> Vec<Term> {
        let Obligation { moment, formula, .. } = &self.obligations[id];
        let mut formulas = vec![formula.clone()];
        if *moment != Moment::Start {
            formulas.extend(self.premises(premises));
        }
        formulas
    }

    /// Like [`Export::with_premises`], with all axioms.
    fn query(
        &mut self,
        id: usize,
        premises: &BTreeSet<usize>,
        sum_axioms: SumAxioms,
        naming: Naming,
    ) -> Query {
        let moment = self.obligations[id].moment;
        let step = self.steps[&moment].clone();
        let mut formulas = self.with_premises(id, premises);

        // The witnesses that may matter in a sum come first: the marked components, and the first edges of paths.
        let mut instances = self.general_facts(&formulas);
        let mut extremes = Vec::new();
        if naming != Naming::Without {
            if moment == Moment::State {
                let axioms = self.extremes(&formulas);
                extremes.extend(axioms.iter().map(|axiom| self.skolemized(axiom, &mut Witnesses::default())));
            }
            instances.extend(self.witnessed_facts(&formulas, &[&formulas[..1], &extremes].concat()));
        }
        let facts = self.table.facts();
        let is_witnessed =
            |it: &Instance| !facts[it.fact].types.is_empty() && !facts[it.fact].witnesses.is_empty();
        let has_named_components = !extremes.is_empty() || instances.iter().any(is_witnessed);
        let (summed, others): (Vec<_>, Vec<_>) =
            instances.iter().partition(|it| it.is_about_violation || !is_witnessed(it));

        let mut witnesses = Witnesses::default();
        let mut about_links =
            summed.iter().map(|it| self.skolemized(&it.formula, &mut witnesses)).collect_vec();
        let named = witnesses.constants();
        about_links.extend(others.iter().map(|it| self.skolemized(&it.formula, &mut witnesses)));

        formulas.extend(self.sum_axioms(&formulas, &named, &step, sum_axioms));
        if moment == Moment::State {
            formulas.extend_from_slice(&self.borders);
        }
        formulas.extend(extremes);
        formulas.extend(about_links);
        formulas.extend(self.axioms(&formulas));
        Query { formulas, facts: instances.iter().map(|it| it.fact).collect(), has_named_components }
    }
}
