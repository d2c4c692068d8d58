//! Translates LTOL properties to LTL over bits of the next state.
//!
//! Each observation and each command label has a bit that records whether the last step satisfies it.
//! `<<O>>φ` becomes `X (o & φ)`, and `[[O]]φ` becomes `X (o -> φ)`. The label of a receive or a GET is its
//! bit, which is true after the step. The label of a send or a SUPPLY is `X` of its bit. A stutter clears all
//! bits. A label that means *enabled* needs no bit.

use paramcheck_temporal::formula::{Binary, Modality};

use super::names::Names;
use super::terms::{FALSE, TRUE, Terms, joined};
use crate::syntax::model::Proposition::{Observed, State};
use crate::syntax::model::{Formula, InstanceId, LocalId, Moment, StateAtom, Term};

/// Writes properties.
pub(super) struct Specs<'a> {
    pub(super) names: &'a Names,
    /// A local as a number.
    pub(super) local: &'a dyn Fn(InstanceId, LocalId) -> String,
}

impl Specs<'_> {
    /// Translates a subformula of the property at `spec`. The result needs no further parentheses. The
    /// recursion is bounded by the height of formulas.
    pub(super) fn formula(&self, spec: usize, formula: &Formula) -> String {
        let part = |formula: &Formula| self.formula(spec, formula);
        let parts =
            |parts: &[Formula], sign, none| joined(&parts.iter().map(part).collect::<Vec<_>>(), sign, none);
        match formula {
            Formula::Atom(State(term)) => self.state(term),
            Formula::Not(inner) => format!("!{}", part(inner)),
            Formula::And(all) => parts(all, " & ", TRUE),
            Formula::Or(all) => parts(all, " | ", FALSE),
            Formula::Iff(left, right) => format!("({} <-> {})", part(left), part(right)),
            Formula::Unary(operator, inner) => format!("({} {})", operator.spelling(), part(inner)),
            Formula::Binary(Binary::Until, left, right) => format!("({} U {})", part(left), part(right)),
            Formula::Binary(Binary::Release, left, right) => format!("({} V {})", part(left), part(right)),
            Formula::Binary(Binary::WeakUntil, left, right) => {
                let left = part(left);
                let right = part(right);
                format!("(({left} U {right}) | (G {left}))")
            }
            Formula::Observation(modality, Observed(observation), body) => {
                let sign = if *modality == Modality::Diamond { "&" } else { "->" };
                format!("(X ({} {sign} {}))", self.names.observation(spec, *observation), part(body))
            }
            _ => unreachable!("R-CHECK has no other formulas"),
        }
    }

    /// Translates a condition on a state and its adjacent steps. A label that looks ahead cannot appear in a
    /// comparison, so the comparison is split into two cases.
    fn state(&self, term: &Term<StateAtom>) -> String {
        let part = |term: &Term<StateAtom>| self.state(term);
        let parts = |parts: &[Term<StateAtom>], sign, none| {
            joined(&parts.iter().map(part).collect::<Vec<_>>(), sign, none)
        };
        match term {
            Term::Not(inner) => format!("!{}", part(inner)),
            Term::All(all) => parts(all, " & ", TRUE),
            Term::Any(all) => parts(all, " | ", FALSE),
            Term::Implies(left, right) => format!("({} -> {})", part(left), part(right)),
            Term::Iff(left, right) => format!("({} <-> {})", part(left), part(right)),
            Term::Atom(StateAtom::Label(instance, command, moment)) => {
                self.label(*instance, *command, *moment)
            }
            term => self.by_cases(term, &mut Vec::new()),
        }
    }

    fn label(&self, instance: InstanceId, command: usize, moment: Moment) -> String {
        match moment {
            Moment::Before => format!("(X {})", self.names.label(instance, command)),
            Moment::After => self.names.label(instance, command),
            Moment::Enabled => self.names.of_command(instance, command, "can"),
        }
    }

    /// Translates a comparison, given the truth values of the `known` labels.
    fn by_cases(&self, term: &Term<StateAtom>, known: &mut Vec<(StateAtom, bool)>) -> String {
        let mut open = None;
        term.atoms(&mut |atom| {
            if let StateAtom::Label(instance, command, Moment::Before) = atom
                && !known.iter().any(|(other, _)| *other == atom)
            {
                open.get_or_insert((instance, command));
            }
        });
        let Some((instance, command)) = open else {
            let number = |atom| match atom {
                StateAtom::Local(instance, local) => (self.local)(instance, local),
                StateAtom::Location(instance) => self.names.location(instance),
                StateAtom::Progress => format!("({} ? 1 : 0)", Names::PROGRESS),
                StateAtom::Label(instance, command, moment) => {
                    match known.iter().find(|(other, _)| *other == atom) {
                        Some((_, is_true)) => u8::from(*is_true).to_string(),
                        None => format!("({} ? 1 : 0)", self.label(instance, command, moment)),
                    }
                }
            };
            return Terms { number: &number }.condition(term);
        };
        let label = self.label(instance, command, Moment::Before);
        let mut case = |is_true| {
            known.push((StateAtom::Label(instance, command, Moment::Before), is_true));
            let text = self.by_cases(term, known);
            known.pop();
            text
        };
        let yes = case(true);
        let no = case(false);
        format!("(({label} & {yes}) | (!{label} & {no}))")
    }
}
