//! LTL model checking: a counterexample is a fair run that the automaton of the negated formula accepts.
//!
//! A syntactic safety property is decided breadth first, which gives a shortest counterexample. Any other formula
//! needs a search for fair cycles. Its fairness assumptions, such as `G F a -> G F b`, become conditions of that
//! search, because each would multiply the size of the automaton.

use paramcheck_temporal::evaluate::Prefix;
use paramcheck_temporal::formula::{Atom, Formula, Unary};
use paramcheck_temporal::system::End;

use crate::automaton::normal::Arena;
use crate::automaton::{Automaton, Rejected};
use crate::fair::fair_cycle;
use crate::labeled::{AnyLabeled, AtomKind, Labeled};
use crate::monitor::Buchi;
use crate::product::{Product, step_atoms};
use crate::result::{Incomplete, Limits, Report, Run, SearchResult};
use crate::safety::bad_prefix_of_pairs;
use crate::system::State;
use crate::units::{Assumption, IN_WORD};

/// Decides whether all fair runs of `system` satisfy `formula`. [`Limits::depth`] bounds only the search for a bad prefix.
pub fn ltl(system: &impl Labeled, formula: &Formula<Atom>, limits: &Limits<'_>) -> Report {
    // The product remembers every atom about the last step. Those of other properties would only multiply its states.
    let mut kinds = vec![AtomKind::State; system.atoms().len()];
    for atom in formula.atoms() {
        kinds[atom.0 as usize] = system.atoms()[atom.0 as usize];
    }
    check(system, &kinds, system.keeps_last(), formula, limits)
}

/// Whether a formula is a syntactic safety property, which is decided without a search for cycles.
pub fn is_safety(formula: &Formula<Atom>) -> bool {
    let mut arena = Arena::new();
    let negation = arena.add_negated(formula);
    arena.classes(negation).is_guarantee
}

fn check(
    system: &dyn AnyLabeled,
    kinds: &[AtomKind],
    keeps_last: bool,
    formula: &Formula<Atom>,
    limits: &Limits<'_>,
) -> Report {
    let (assumptions, rest) = split(formula);
    let mut arena = Arena::new();
    let negation = arena.add_negated(&rest);
    let automaton = match Automaton::new(&arena, negation, limits.budget) {
        Ok(automaton) => automaton,
        Err(rejected) => {
            let incomplete =
                if let Rejected::Stopped(stop) = rejected { stop.into() } else { Incomplete::Formula };
            return Report { result: SearchResult::Unknown(incomplete), states: 0, pairs: 0, depth: None };
        }
    };

    let monitor = Buchi::new(&automaton, step_atoms(kinds));
    let mut product = Product::of_any(system, kinds, keeps_last, &monitor);
    product.assumptions = &assumptions;
    // An automaton that can wait in an initial state follows every step.
    let waits = |&at: &u32| {
        automaton.states[at as usize]
            .iter()
            .any(|transition| transition.target == at && transition.cube.is_all())
    };
    product.frontier =
        (limits.counts_frontier && !automaton.initial.iter().any(waits)).then(Default::default);

    if assumptions.is_empty() && arena.classes(negation).is_guarantee {
        let limits = Limits { job: limits.job.map(|job| job.part(&automaton.states)), ..*limits };
        let report = bad_prefix_of_pairs(&product, &limits);
        let SearchResult::Violated(pairs) = &report.result else { return report };
        let run = product.project(pairs);
        // The automaton can see that parts of a formula contradict each other, but whoever checks the prefix cannot.
        // A whole run is then needed as evidence.
        if run.end == End::Stops || is_lost(&product, kinds, formula, pairs) {
            return Report { result: SearchResult::Violated(run), ..report };
        }
    }

    fair_cycle(&product, &Limits { depth: None, ..*limits })
}

/// Whether the formula is false on a finite run of the product, in three-valued logic.
fn is_lost(product: &Product<'_>, kinds: &[AtomKind], formula: &Formula<Atom>, run: &Run) -> bool {
    let mut cursor = product.cursor();
    let letters = run.positions.iter().enumerate().map(|(at, (pair, action))| {
        let next = run.positions.get(at + 1).map(|(next, _)| next.words());
        cursor.letter_at(pair.words(), action.zip(next))
    });
    Prefix { letters: letters.collect(), step_atoms: step_atoms(kinds) }.value(formula) == Some(false)
}

/// A subformula, negated unless it is positive.
#[derive(Clone, Copy)]
struct Signed<'a> {
    formula: &'a Formula<Atom>,
    is_positive: bool,
}

/// A Boolean operator.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Junction {
    And,
    Or,
}

impl<'a> Signed<'a> {
    fn new(mut formula: &'a Formula<Atom>, mut is_positive: bool) -> Self {
        while let Formula::Not(inner) = formula {
            (formula, is_positive) = (inner, !is_positive);
        }
        Signed { formula, is_positive }
    }

    fn to_formula(self) -> Formula<Atom> {
        if self.is_positive { self.formula.clone() } else { self.formula.clone().negated() }
    }

    /// Its operands if it is read as a nest of `junction`s; otherwise itself.
    fn operands(self, junction: Junction) -> Vec<Self> {
        let is_and = (junction == Junction::And) == self.is_positive;
        let operands = match self.formula {
            Formula::And(parts) if is_and => {
                parts.iter().map(|part| Signed::new(part, self.is_positive)).collect()
            }
            Formula::Or(parts) if !is_and => {
                parts.iter().map(|part| Signed::new(part, self.is_positive)).collect()
            }
            Formula::Implies(left, right) if !is_and => {
                vec![Signed::new(left, !self.is_positive), Signed::new(right, self.is_positive)]
            }
            _ => return vec![self],
        };
        operands.into_iter().flat_map(|operand: Self| operand.operands(junction)).collect()
    }

    /// Its operand, if it is `operator φ` with `F` or `G`.
    fn under(self, operator: Unary) -> Option<Self> {
        let Formula::Unary(outermost @ (Unary::Finally | Unary::Globally), inner) = self.formula else {
            return None;
        };
        ((*outermost == operator) == self.is_positive).then(|| Signed::new(inner, self.is_positive))
    }

    /// The formula φ, if this is `outer inner φ` and φ has no temporal operators.
    fn limit(self, outer: Unary, inner: Unary) -> Option<Formula<Atom>> {
        Some(self.under(outer)?.under(inner)?.to_formula()).filter(is_propositional)
    }

    /// It as an assumption, if it is a disjunction of `G F b`s and at most one `F G a`.
    fn assumption(self) -> Option<Assumption> {
        let mut request = None;
        let mut responses = Vec::new();
        for operand in self.operands(Junction::Or) {
            match operand.limit(Unary::Globally, Unary::Finally) {
                Some(response) => responses.push(response),
                None if request.is_none() => {
                    request = Some(operand.limit(Unary::Finally, Unary::Globally)?.negated())
                }
                None => return None,
            }
        }
        // An automaton finds the cycles of `F G a` faster.
        (!responses.is_empty()).then_some(Assumption { request, response: Formula::Or(responses) })
    }
}

fn is_propositional(formula: &Formula<Atom>) -> bool {
    !matches!(formula, Formula::Unary(..) | Formula::Binary(..) | Formula::Observation(..))
        && formula.parts().all(is_propositional)
}

/// Assumptions and a formula φ, such that `formula` is equivalent to `assumptions -> φ`.
fn split(formula: &Formula<Atom>) -> (Vec<Assumption>, Formula<Atom>) {
    let conjuncts = Signed::new(formula, false).operands(Junction::And);
    let mut assumptions = Vec::new();
    let mut rest = Vec::new();
    for conjunct in &conjuncts {
        match conjunct.assumption() {
            Some(assumption) if conjuncts.len() > 1 && assumptions.len() < IN_WORD as usize => {
                assumptions.push(assumption)
            }
            _ => rest.push(conjunct.to_formula()),
        }
    }
    if assumptions.is_empty() {
        (assumptions, formula.clone())
    } else {
        (assumptions, Formula::And(rest).negated())
    }
}
