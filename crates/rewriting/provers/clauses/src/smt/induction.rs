//! Writes the obligations of a proof by induction. Each query has the premises and the splits that its refutation uses,
//! but not its instances. The side condition of each split is a query in integer arithmetic.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_logic::cube::{Cube, position};
use paramcheck_rewriting_logic::formula::{FALSE, Formula, TRUE};
use paramcheck_rewriting_logic::obligation::WEIGHED;
use paramcheck_rewriting_logic::proof::{Induction, Inference, Justification, Refutation};
use paramcheck_rewriting_logic::theory::{ErrorStates, Theory};
use paramcheck_rewriting_logic::threshold::{Bound, Pigeonhole, Subject, Time};

use super::{Query, Writer, apply};

fn number(value: impl Into<i128>) -> String {
    match value.into() {
        negative @ ..0 => format!("(- {})", negative.unsigned_abs()),
        value => value.to_string(),
    }
}

/// Writes a linear term over the parameters and the sizes.
fn linear<T: Copy + Into<i128>>(coefficients: &[T], constant: T) -> String {
    let terms =
        coefficients.iter().enumerate().map(|(at, factor)| format!("(* {} unknown{at})", number(*factor)));
    apply("+", "0", terms.chain([number(constant)]))
}

/// Applies `operator` if the bound is negative.
fn signed(bound: &Bound, operator: &str, term: String) -> String {
    if bound.is_positive { term } else { format!("({operator} {term})") }
}

/// Returns the query that the totals of a split are within its bounds, but too small for its claim.
fn side_condition(theory: &Theory, split: &Pigeonhole) -> Query {
    let unknowns = (0..theory.unknowns()).map(|at| format!("(declare-const unknown{at} Int)\n"));
    let totals = (0..split.bounds.len()).map(|at| format!("(declare-const total{at} Int)\n"));
    let assumptions =
        theory.assumptions.iter().map(|row| format!("(>= {} 0)", linear(&row.coefficients, row.constant)));
    let bounds = split.bounds.iter().enumerate().map(|(at, bound)| match &bound.subject {
        Subject::Singleton(_) => format!("(= total{at} 1)"),
        Subject::Threshold(atom, _) => {
            let threshold = theory.threshold(atom.field);
            let rest = linear(&threshold.coefficients, threshold.constant);
            signed(bound, "not", format!("(>= (+ (* {} total{at}) {rest}) 0)", threshold.scale))
        }
    });
    let sum = apply(
        "+ 0",
        "0",
        split.bounds.iter().enumerate().map(|(at, bound)| signed(bound, "-", format!("total{at}"))),
    );
    let size = theory.parameters.len() + split.sort.index();
    Query {
        title: "the side condition of a split".to_owned(),
        declarations: unknowns.chain(totals).collect(),
        claims: assumptions
            .chain(bounds)
            .chain([format!("(<= {sum} (* {} unknown{size}))", number(split.above))])
            .collect(),
    }
}

impl Writer<'_> {
    /// Writes the claim of a split, for all values of its constants.
    pub(super) fn split(&self, split: &Pigeonhole) -> String {
        let mut constants = Vec::new();
        let mut premises = Vec::new();
        let mut weights = Vec::new();

        for bound in &split.bounds {
            let mut weigh = |condition, weight| {
                weights.push(signed(bound, "-", format!("(ite {condition} {} 0)", number(weight))))
            };
            match &bound.subject {
                Subject::Singleton(member) => {
                    constants.push((*member, Some(split.sort)));
                    weigh(self.formula(&Formula::same(*member, WEIGHED, true)), 1_i64);
                }
                Subject::Threshold(atom, time) => {
                    let after = if *time == Time::After { self.after } else { None };
                    let writer = Writer { after, ..*self };
                    constants.extend(
                        atom.arguments.iter().copied().zip(self.theory.fields[atom.field].arguments.clone()),
                    );
                    premises.push(writer.formula(&atom.within(if bound.is_positive { TRUE } else { FALSE })));
                    let names = [&atom.arguments[..], &[WEIGHED]].concat();
                    for count in &self.theory.threshold(atom.field).counts {
                        weigh(
                            writer.formula(&count.condition.renamed(&|name| names[position(name)])),
                            count.weight,
                        );
                    }
                }
            }
        }

        let is_light = format!("(<= {} {})", apply("+ 0", "0", weights), number(split.above));
        premises.push(self.forall(&[(WEIGHED, Some(split.sort))], is_light));
        self.forall(
            &constants.into_iter().unique().collect_vec(),
            format!("(not {})", apply("and", "true", premises)),
        )
    }
}

/// Returns a comment on the obligations that have no query, if there are any.
pub(super) fn omissions(proof: &Induction) -> Option<String> {
    let count = proof.inferences().filter(|inference| matches!(inference, Inference::Links(_))).count();
    (count > 0).then(|| {
        format!(
            "\n(echo \"not checked here: obligations that are proved by induction along links: {count}\")\n"
        )
    })
}

/// Returns the queries of a proof that may assume `clauses`. An induction along links is beyond first-order logic.
pub(super) fn queries(
    theory: &Theory,
    goal: &ErrorStates,
    clauses: &[Cube],
    proof: &Induction,
) -> Vec<Query> {
    let now = Writer { theory, after: None };
    let background_axioms = theory.background_axioms();
    let mut queries = Vec::new();

    let mut add = |mut query: Query, writer: Writer<'_>, refutation: &Refutation| {
        for inference in refutation {
            query.claims.push(match inference {
                Inference::Axiom => now.formula(&theory.axiom()),
                Inference::Background(at) => now.formula(&background_axioms[*at]),
                Inference::Least(least) => now.formula(&least.principle(theory)),
                Inference::Clause(at) => now.excluded(&clauses[*at..=*at]),
                Inference::Lemma(at) => format!("lemma{at}"),
                Inference::Instance { .. } | Inference::Skolemize(_) => continue,
                Inference::Links(_) => return,
                Inference::Split(split) => {
                    queries.push(side_condition(theory, split));
                    writer.split(split)
                }
            });
        }
        queries.push(query);
    };

    for (at, lemma) in proof.lemmas.iter().enumerate() {
        let (start, refutations) = match &lemma.justification {
            Justification::Inductive { start, steps } => (start, steps),
            Justification::Derived(refutation) => {
                let is_later = |premise| matches!(premise, &Inference::Lemma(other) if other >= at);
                assert!(!refutation.iter().any(is_later), "a derivation is not circular");

                let title = format!("lemma {at} follows from earlier ones");
                let claims = vec![format!("(not lemma{at})")];
                add(Query { title, declarations: String::new(), claims }, now, refutation);
                continue;
            }
        };

        let claims = vec![now.formula(&theory.start()), format!("(not lemma{at})")];
        add(
            Query { title: format!("lemma {at} holds initially"), declarations: String::new(), claims },
            now,
            start,
        );

        let steps = theory.steps.iter().filter(|step| theory.affects(step, &lemma.formula));
        for (step, refutation) in steps.zip_eq(refutations) {
            let next = Writer { theory, after: Some(step) };
            let mut query = now.step(step, Vec::new(), next.formula(&lemma.formula));
            query.title += &format!(" preserves lemma {at}");
            add(query, next, refutation);
        }
    }

    for (case, refutation) in goal.cases().iter().zip_eq(&proof.error) {
        add(now.error(goal, vec![now.formula(case)]), now, refutation);
    }
    queries.into_iter().unique().collect()
}
