//! Evaluates formulas at one position of a run, which consists of a state, the previous step and the next
//! step.
//!
//! `can` refers only to the steps that the scheduler allows. After a run has ended, `did` still refers to its
//! last step.

use paramcheck_reference::alphabet::{Alphabet, letter};
use paramcheck_reference::graph::Numbering;
use paramcheck_temporal::formula::{self as temporal, Atom as Bit};
use paramcheck_temporal::letter::Letter;
use paramcheck_temporal::system::{Kind, Run};

use crate::syntax::model::{Atom, Formula, LabelId};

/// Whether `condition` holds after the step `last`, which is `None` in the initial state. `can` returns
/// whether a step with one of the given labels is enabled. The parser's nesting limit bounds the recursion.
pub fn holds(
    condition: &Formula,
    last: Option<LabelId>,
    is_terminated: bool,
    can: &dyn Fn(&[LabelId]) -> bool,
) -> bool {
    let value = |part: &Formula| holds(part, last, is_terminated, can);
    match condition {
        Formula::Atom(Atom::Did(labels)) => last.is_some_and(|last| labels.binary_search(&last).is_ok()),
        Formula::Atom(Atom::Can(labels)) => can(labels),
        Formula::Atom(Atom::Terminated) => is_terminated,
        Formula::Not(inner) => !value(inner),
        Formula::And(parts) => parts.iter().all(value),
        Formula::Or(parts) => parts.iter().any(value),
        _ => unreachable!("a condition has no other operators"),
    }
}

/// An LTL formula whose distinct atoms are numbered.
pub(crate) struct Atoms<'f> {
    atoms: Numbering<&'f Atom>,
    /// The kinds of the atoms.
    pub alphabet: Alphabet,
    /// The formula over the numbers of the atoms.
    pub formula: temporal::Formula<Bit>,
}

impl<'f> Atoms<'f> {
    /// Numbers the atoms of `formula`.
    pub(crate) fn new(formula: &'f Formula) -> Self {
        let atoms: Numbering<&Atom> = formula.atoms().into_iter().collect();
        let formula = formula.map(|atom| match atoms.get_index_of(atom) {
            Some(number) => Bit(number as u32),
            None => unreachable!("all atoms were numbered"),
        });
        let kind = |atom: &&Atom| match atom {
            Atom::Did(_) => Kind::Last,
            Atom::Can(_) | Atom::Terminated => Kind::State,
            Atom::Takes(_) | Atom::TakesAny => Kind::Step,
        };
        let alphabet = Alphabet::new(&atoms.iter().map(kind).collect::<Vec<_>>()).keeping_last();
        Atoms { atoms, alphabet, formula }
    }

    /// Returns the letter of a state. `can` returns whether a step with one of the given labels is enabled.
    pub(crate) fn state_letter(&self, is_terminated: bool, can: impl Fn(&[LabelId]) -> bool) -> Letter {
        letter(self.atoms.iter().map(|atom| match atom {
            Atom::Can(labels) => can(labels),
            Atom::Terminated => is_terminated,
            Atom::Did(_) | Atom::Takes(_) | Atom::TakesAny => false,
        }))
    }

    /// Returns the letter of a step.
    pub(crate) fn step_letter(&self, label: LabelId) -> Letter {
        letter(self.atoms.iter().map(|atom| match atom {
            Atom::Did(labels) | Atom::Takes(labels) => labels.binary_search(&label).is_ok(),
            Atom::TakesAny => true,
            Atom::Can(_) | Atom::Terminated => false,
        }))
    }

    /// Whether `run` violates the formula. For an open run, every continuation must violate it.
    pub(crate) fn is_violated(&self, run: &Run<Letter, Letter>) -> bool {
        self.alphabet.value(&self.formula, run) == Some(false)
    }
}
