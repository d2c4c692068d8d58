//! Writes the obligations of the invariants as they are written, for a property without a proof.
//!
//! There is no refutation that selects the premises, so each query has all invariants, the proved clauses, the axiom, the
//! laws, and the splits with up to two bounds.

use std::fmt::Write;

use itertools::Itertools;
use paramcheck_rewriting_logic::formula::{Atom, Formula};
use paramcheck_rewriting_logic::obligation::constant;
use paramcheck_rewriting_logic::proof::Proof;
use paramcheck_rewriting_logic::theory::{FieldId, MAX_ARITY, SortId, Theory};
use paramcheck_rewriting_logic::threshold::{Bound, Pigeonhole, Subject, Time, Weight};

use super::{Query, Writer, integers};
use crate::Property;
use crate::print::Printer;

const HEADER: &str = "\
; The proof obligations of the invariants as they are written. No proof was found.
; If each query is unsatisfiable, the property holds up to the first runtime error. The script assumes some facts about
; the topology and about counts that paramcheck has proved. It lacks others, so a model of a query may belong to no instance.
";

/// Returns a script whose queries are all unsatisfiable only if the `wanted` property holds. The invariants among `lemmas`
/// are assumed, and have queries too. Each property comes with its name. The clauses in `known` have been proved.
pub fn open_obligations(
    printer: Printer<'_>,
    wanted: (&str, &Property<'_>),
    lemmas: &[(&str, &Property<'_>)],
    known: &Proof,
) -> String {
    let theory = printer.theory;
    let now = Writer { theory, after: None };
    let invariants = [&wanted].into_iter().chain(lemmas).filter(|(_, property)| property.is_invariant());
    let invariants =
        invariants.map(|(name, property)| (name, property.goal.condition.negated())).collect_vec();

    // The theory also has the counts that only guesses have used.
    let mut formulas = vec![&theory.initial, &wanted.1.goal.condition];
    formulas.extend(theory.steps.iter().flat_map(|step| step.formulas().chain([&step.enabled])));
    formulas.extend(invariants.iter().map(|(_, formula)| formula));
    let counts = counts_in(theory, &formulas);

    let mut script = preamble(printer, &counts) + &now.invariant(known);
    let mut assumed = vec!["invariant".to_owned()];
    for (at, (name, formula)) in invariants.iter().enumerate() {
        let _ =
            writeln!(script, "; {}\n(define-fun lemma{at} () Bool {})", label(name), now.formula(formula));
        assumed.push(format!("lemma{at}"));
    }

    let mut queries = now.clause_queries(known);
    for query in &mut queries {
        query.title.insert_str(0, "the inferred clauses: ");
    }
    let start = now.formula(&integers::without_arithmetic(printer, &theory.start()));
    for (at, (name, _)) in invariants.iter().enumerate() {
        let claims = vec![start.clone(), "invariant".to_owned(), format!("(not lemma{at})")];
        queries.push(Query { title: format!("{name} holds initially"), declarations: String::new(), claims });
    }
    for step in &theory.steps {
        let next = Writer { theory, after: Some(step) };
        for (name, formula) in invariants.iter().filter(|(_, formula)| theory.affects(step, formula)) {
            let mut query = now.step(step, assumed.clone(), next.formula(formula));
            query.title += &format!(" preserves {name}");
            let mut changed = counts_in(theory, &[formula]);
            changed.retain(|count| theory.changes(step, *count));
            query.claims.extend(next.splits(&counts, &changed));
            queries.push(query);
        }
    }

    let (_, property) = wanted;
    if !property.is_invariant() {
        assumed.push(now.formula(&property.goal.condition));
        queries.push(now.error(&property.goal, assumed));
    }
    for query in queries {
        let _ = write!(script, "\n(echo \"{}\")\n{}", label(&query.title), query.commands());
    }
    script
}

/// Declares the vocabulary, and asserts the premises that hold in every state.
fn preamble(printer: Printer<'_>, counts: &[FieldId]) -> String {
    let theory = printer.theory;
    let now = Writer { theory, after: None };
    let mut script = HEADER.to_owned() + &integers::vocabulary(printer);

    // The declarations include the laws about references.
    let mut premises = theory.laws();
    premises.retain(|law| law.atoms().next().is_none());
    premises.push(integers::without_arithmetic(printer, &theory.axiom()));
    for premise in premises.iter().map(|premise| now.formula(premise)).chain(now.splits(counts, &[])) {
        let _ = writeln!(script, "(assert {premise})");
    }
    script
}

/// Returns the threshold variables of some formulas.
fn counts_in(theory: &Theory, formulas: &[&Formula]) -> Vec<FieldId> {
    let fields = formulas.iter().flat_map(|formula| formula.atoms()).map(|atom| atom.field);
    fields.filter(|field| theory.fields[*field].is_threshold()).unique().collect()
}

/// Returns a text that can end neither a string nor a comment.
fn label(text: &str) -> String {
    text.replace(|letter: char| letter.is_control() || matches!(letter, '"' | '\\'), " ")
}

impl Writer<'_> {
    /// Writes the strongest split on each bound of `counts`, and on each pair. After a step, these are only the splits
    /// about the new value of a count that has `changed`.
    fn splits(&self, counts: &[FieldId], changed: &[FieldId]) -> Vec<String> {
        let before = counts.iter().map(|count| (*count, Time::Before));
        let subjects = before.chain(changed.iter().map(|count| (*count, Time::After))).collect_vec();
        let is_new = |bound: &Bound| matches!(bound.subject, Subject::Threshold(_, Time::After));
        let mut splits = Vec::new();
        for sort in self.theory.sorts.indices().filter(|sort| self.theory.is_component(*sort)) {
            let seconds = self.bounds(&subjects, sort, MAX_ARITY);
            for (at, first) in self.bounds(&subjects, sort, 0).into_iter().enumerate() {
                let pairs = seconds[at..].iter().map(|second| vec![first.clone(), second.clone()]);
                for bounds in pairs.chain([vec![first.clone()]]) {
                    if self.after.is_none() || bounds.iter().any(is_new) {
                        splits.extend(strongest(self.theory, sort, &bounds));
                    }
                }
            }
        }
        splits.iter().map(|split| self.split(split)).collect()
    }

    /// Returns both bounds of each of these counts over `sort`. Their arguments are the constants from `first` on.
    fn bounds(&self, counts: &[(FieldId, Time)], sort: SortId, first: usize) -> Vec<Bound> {
        let mut bounds = Vec::new();
        for &(count, time) in counts.iter().filter(|(count, _)| self.theory.threshold(*count).weighs(sort)) {
            let arity = self.theory.fields[count].arguments.len();
            let atom = Atom::new(count, (first..first + arity).map(constant));
            for is_positive in [true, false] {
                bounds.push(Bound { subject: Subject::Threshold(atom.clone(), time), is_positive });
            }
        }
        bounds
    }
}

/// Returns the strongest split on these bounds that the assumptions justify, unless one of the bounds adds nothing
/// to the other.
fn strongest(theory: &Theory, sort: SortId, bounds: &[Bound]) -> Option<Pigeonhole> {
    let weights = bounds.iter().map(|bound| match &bound.subject {
        Subject::Threshold(atom, _) => theory.threshold(atom.field).weight(bound.is_positive),
        Subject::Singleton(_) => unreachable!("there are no singletons"),
    });
    let weights = weights.collect_vec();
    let least: i64 = weights.iter().map(|weight| weight.least).sum();
    let range: i64 = weights.iter().flat_map(|weight| &weight.counts).map(|count| count.weight).sum();

    let splits = (least..=least + range).map(|above| Pigeonhole { sort, bounds: bounds.to_vec(), above });
    let split = splits.take_while(|split| theory.justifies(split)).last()?;
    let suffices = |(bound, weight): (&Bound, &Weight)| {
        theory.justifies(&Pigeonhole {
            sort,
            bounds: vec![bound.clone()],
            above: split.above - least + weight.least,
        })
    };
    let is_redundant = bounds.len() > 1 && bounds.iter().zip(&weights).any(suffices);
    (!is_redundant).then_some(split)
}
