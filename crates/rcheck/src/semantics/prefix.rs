//! The truth of a property on the beginning of a run, in Kleene's logic of three values.
//!
//! In: states and the messages between them. Out: true or false where that is seen to be so however the run goes
//! on. Not all that is so is seen: `F (a & !a)` stays open. Whole runs are judged in [`lasso`](super::lasso).

use super::evaluate::{NoValue, evaluate};
use super::observe::Sight;
use super::step::{Message, State, is_enabled};
use crate::model::{Comparison, Formula, Moment, Spec, StateAtom, System, Term};

/// A value of Kleene's logic. Conjunction is the minimum, disjunction the maximum.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Truth {
    /// False, however the run goes on.
    False,
    /// Not seen yet.
    Open,
    /// True, however the run goes on.
    True,
}

impl From<bool> for Truth {
    fn from(holds: bool) -> Truth {
        if holds { Truth::True } else { Truth::False }
    }
}

impl Truth {
    fn negated(self) -> Truth {
        if self == Truth::Open { self } else { Truth::from(self == Truth::False) }
    }

    fn iff(self, other: Truth) -> Truth {
        self.min(other).max(self.max(other).negated())
    }
}

/// The beginning of a run.
pub struct Prefix<'a> {
    /// The system.
    pub system: &'a System,
    /// Its states, each with the message that is sent in it; the last one has none yet.
    pub positions: Vec<(&'a State, Option<&'a Message>)>,
    /// Whether a step is possible in the last state.
    pub progress: Truth,
}

impl Prefix<'_> {
    /// The truth of a property at the first position.
    ///
    /// # Errors
    /// A condition or observation without a value.
    pub fn truth(&self, spec: &Spec) -> Result<Truth, NoValue> {
        Ok(self.truths(spec, &spec.formula)?.first().copied().unwrap_or(Truth::Open))
    }

    /// The truth at each position. The recursion is bounded by the height of formulas.
    fn truths(&self, spec: &Spec, formula: &Formula) -> Result<Vec<Truth>, NoValue> {
        let of = |part: &Formula| self.truths(spec, part);
        let constant = |truth| vec![truth; self.positions.len()];
        let fold = |parts: &[Formula], unit, join| {
            parts.iter().try_fold(constant(unit), |known, part| Ok(joined(&known, &of(part)?, join)))
        };
        Ok(match formula {
            Formula::State(term) => {
                (0..self.positions.len()).map(|at| self.condition(term, at)).collect::<Result<_, _>>()?
            }
            Formula::Not(inner) => of(inner)?.into_iter().map(Truth::negated).collect(),
            Formula::All(all) => fold(all, Truth::True, Truth::min)?,
            Formula::Any(all) => fold(all, Truth::False, Truth::max)?,
            Formula::Iff(left, right) => joined(&of(left)?, &of(right)?, Truth::iff),
            Formula::Next(inner) => later(&of(inner)?),
            Formula::Finally(inner) => until(&constant(Truth::True), of(inner)?),
            Formula::Globally(inner) => until(&of(inner)?, constant(Truth::False)),
            // They differ only in what never happens, which no beginning shows.
            Formula::Until(left, right) | Formula::WeakUntil(left, right) => until(&of(left)?, of(right)?),
            Formula::Release(left, right) => {
                let right = of(right)?;
                until(&right, joined(&of(left)?, &right, Truth::min))
            }
            Formula::Observed { is_diamond, observation, body } => {
                let observation = spec.observations.get(*observation).ok_or(NoValue::Missing)?;
                let seen = self.positions.iter().map(|&(state, message)| match message {
                    Some(message) => {
                        Sight { system: self.system, state, message }.satisfies(observation).map(Truth::from)
                    }
                    None => Ok(Truth::Open),
                });
                let (seen, behind) = (seen.collect::<Result<Vec<_>, _>>()?, later(&of(body)?));
                match is_diamond {
                    true => joined(&seen, &behind, Truth::min),
                    false => joined(&seen, &behind, |seen, behind| seen.negated().max(behind)),
                }
            }
        })
    }

    /// A condition at a position. One that depends on the step to come is taken apart.
    fn condition(&self, term: &Term<StateAtom>, at: usize) -> Result<Truth, NoValue> {
        match evaluate(term, &mut |atom| self.value(atom, at).ok_or(NoValue::Missing)) {
            Err(NoValue::Missing) => {}
            value => return Ok(Truth::from(value? != 0)),
        }
        let of = |part: &Term<StateAtom>| self.condition(part, at);
        Ok(match term {
            Term::Not(inner) => of(inner)?.negated(),
            Term::All(all) => all.iter().try_fold(Truth::True, |known, one| Ok(known.min(of(one)?)))?,
            Term::Any(all) => all.iter().try_fold(Truth::False, |known, one| Ok(known.max(of(one)?)))?,
            Term::Implies(left, right) => of(left)?.negated().max(of(right)?),
            Term::Iff(left, right) | Term::Compare(Comparison::Equal, left, right) => {
                of(left)?.iff(of(right)?)
            }
            Term::Compare(Comparison::NotEqual, left, right) => of(left)?.iff(of(right)?).negated(),
            _ => Truth::Open,
        })
    }

    /// The value of an atom, unless it depends on the step to come.
    fn value(&self, atom: StateAtom, at: usize) -> Option<i64> {
        let (state, message) = *self.positions.get(at)?;
        let holds = match atom {
            StateAtom::Local(..) | StateAtom::Location(_) => return state.value(atom),
            StateAtom::Progress if message.is_some() => true,
            StateAtom::Progress => (self.progress != Truth::Open).then_some(self.progress == Truth::True)?,
            StateAtom::Label(id, command, moment) => match moment {
                Moment::Before => message?.executes((id, command)),
                Moment::After => at > 0 && self.positions.get(at - 1)?.1?.executes((id, command)),
                Moment::Enabled => is_enabled(self.system, state, (id, command)),
            },
        };
        Some(i64::from(holds))
    }
}

fn joined(left: &[Truth], right: &[Truth], join: fn(Truth, Truth) -> Truth) -> Vec<Truth> {
    left.iter().zip(right).map(|(left, right)| join(*left, *right)).collect()
}

fn later(truths: &[Truth]) -> Vec<Truth> {
    truths.iter().skip(1).copied().chain([Truth::Open]).collect()
}

fn until(stays: &[Truth], mut goals: Vec<Truth>) -> Vec<Truth> {
    let mut next = Truth::Open;
    for (goal, stays) in goals.iter_mut().zip(stays).rev() {
        next = next.min(*stays).max(*goal);
        *goal = next;
    }
    goals
}
