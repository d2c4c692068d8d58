//! Hennessy-Milner logic, with the operators that characterize weak and branching bisimilarity.
//!
//! Sources: Hennessy and Milner (JACM 1985); for until, De Nicola and Vaandrager (JACM 1995); for divergence, van
//! Glabbeek, Luttik and Trčka (Fundamenta Informaticae 2009).

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::{Budget, Stop};

use crate::lts::{LabelId, Lts, TAU, Transition};

paramcheck_base::define_index! {
    /// A subformula.
    pub struct PartId;
}

/// An operator, applied to earlier subformulas.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Part {
    /// A negation.
    Not(PartId),
    /// A conjunction. The empty one is `tt`.
    And(Vec<PartId>),
    /// `<a>φ`: some `a` step leads to φ.
    Step(LabelId, PartId),
    /// `<<a>>φ`: some weak `a` step leads to φ.
    WeakStep(LabelId, PartId),
    /// `φ until <a>ψ`: `tau` steps through φ lead to a state with φ and `<a>ψ`. If `a` is `tau`, ψ suffices too.
    Until(PartId, LabelId, PartId),
    /// `diverges φ`: there is an infinite path of `tau` steps through φ.
    Diverges(PartId),
}

/// A formula whose subformulas are shared.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Formula {
    /// The subformulas. Operands come first.
    pub parts: IndexVec<PartId, Part>,
    /// The whole formula.
    pub root: PartId,
}

impl Part {
    /// Returns the truth value in each state, given those of the earlier subformulas.
    pub fn values(&self, lts: &Lts, earlier: &IndexVec<PartId, Vec<bool>>) -> Vec<bool> {
        let states = || 0..lts.states();
        let before = |label, set: &[bool]| {
            let leads = |step: &Transition| step.label == label && set[step.target as usize];
            states().map(|state| lts.transitions(state as u32).iter().any(leads)).collect_vec()
        };
        let is_silent = |_, step: &Transition| step.label == TAU;
        let through =
            |part: PartId| move |state, step: &Transition| step.label == TAU && earlier[part][state as usize];
        match *self {
            Part::Not(inner) => earlier[inner].iter().map(|value| !value).collect(),
            Part::And(ref parts) => {
                states().map(|state| parts.iter().all(|part| earlier[*part][state])).collect()
            }
            Part::Step(label, inner) => before(label, &earlier[inner]),
            Part::WeakStep(TAU, inner) => lts.reaching(earlier[inner].clone(), is_silent),
            Part::WeakStep(label, inner) => {
                lts.reaching(before(label, &lts.reaching(earlier[inner].clone(), is_silent)), is_silent)
            }
            Part::Until(hold, label, goal) => {
                let last = before(label, &earlier[goal]).into_iter().zip(&earlier[hold]);
                let reaching =
                    lts.reaching(last.map(|(leads, holds)| leads && *holds).collect(), through(hold));
                states().map(|state| reaching[state] || label == TAU && earlier[goal][state]).collect()
            }
            Part::Diverges(hold) => lts.endless(through(hold)),
        }
    }
}

impl Formula {
    /// Returns the truth value in each state.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn values(&self, lts: &Lts, budget: &Budget) -> Result<Vec<bool>, Stop> {
        let mut values = IndexVec::new();
        for part in self.parts.iter() {
            budget.check()?;
            values.push(part.values(lts, &values));
        }
        Ok(std::mem::take(&mut values[self.root]))
    }

    /// Returns the formula in the notation of CAAL, with negations pushed inward. Text beyond `limit` bytes is cut.
    pub fn show(&self, labels: &IndexVec<LabelId, String>, limit: usize) -> String {
        let mut printer = Printer { formula: self, labels, limit, text: String::new() };
        printer.write(self.root, true, false);
        if printer.text.len() > limit {
            printer.text.truncate(printer.text.floor_char_boundary(limit));
            printer.text.push('…');
        }
        printer.text
    }
}

struct Printer<'a> {
    formula: &'a Formula,
    labels: &'a IndexVec<LabelId, String>,
    limit: usize,
    text: String,
}

impl Printer<'_> {
    /// Writes a subformula, or its negation. An operand with an infix operator gets parentheses.
    fn write(&mut self, id: PartId, is_positive: bool, is_operand: bool) {
        let either = |positive, negative| if is_positive { positive } else { negative };
        let enclosed = |is_needed| if is_needed { ["(", ")"] } else { ["", ""] };
        match self.formula.parts[id] {
            _ if self.text.len() > self.limit => {}
            Part::Not(inner) => self.write(inner, !is_positive, is_operand),
            Part::And(ref parts) if parts.is_empty() => self.text += either("tt", "ff"),
            Part::And(ref parts) => {
                let [open, close] = enclosed(is_operand);
                for (position, part) in parts.iter().enumerate() {
                    self.text += if position == 0 { open } else { either(" and ", " or ") };
                    self.write(*part, is_positive, true);
                }
                self.text += close;
            }
            ref part @ (Part::Step(label, inner) | Part::WeakStep(label, inner)) => {
                let count = if matches!(part, Part::Step(..)) { 1 } else { 2 };
                let [open, close] = [either("<", "["), either(">", "]")].map(|bracket| bracket.repeat(count));
                self.text += &format!("{open}{}{close}", self.labels[label]);
                self.write(inner, is_positive, true);
            }
            Part::Until(hold, label, goal) => {
                let [open, close] = enclosed(is_operand || !is_positive);
                self.text += &format!("{}{open}", either("", "not "));
                self.write(hold, true, true);
                self.text += &format!(" until <{}>", self.labels[label]);
                self.write(goal, true, true);
                self.text += close;
            }
            Part::Diverges(hold) => {
                self.text += either("diverges ", "not diverges ");
                self.write(hold, true, true);
            }
        }
    }
}
