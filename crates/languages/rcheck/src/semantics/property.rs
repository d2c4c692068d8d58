//! Translates a property into an LTL formula over numbered atoms, and evaluates it on a given run.
//!
//! A finite run is extended by repeating its last state forever, without a message.

use paramcheck_reference::alphabet::{Alphabet, letter};
use paramcheck_temporal::formula::{self as temporal, Atom};
use paramcheck_temporal::letter::Letter;
use paramcheck_temporal::system::{End, Kind, Run};

use super::evaluate::{NoValue, evaluate};
use super::observe::Environment;
use super::step::{Executed, Message, State, is_enabled, steps};
use crate::syntax::model::{Comparison, Moment, Observation, Proposition, Spec, StateAtom, System, Term};

type Ltl = temporal::Formula<Atom>;

/// The meaning of an atom.
#[derive(Clone, Copy)]
enum Meaning<'a> {
    /// A condition on variables and locations.
    Condition(&'a Term<StateAtom>),
    Label(Executed, Moment),
    Progress,
    Observed(&'a Observation),
}

/// A property as an LTL formula, with the meaning of each atom.
pub struct Property<'a> {
    system: &'a System,
    meanings: Vec<Meaning<'a>>,
    /// The formula over the numbers of the atoms.
    pub formula: Ltl,
}

impl<'a> Property<'a> {
    /// Numbers the atoms of `spec`.
    pub fn new(system: &'a System, spec: &'a Spec) -> Self {
        let mut property = Property { system, meanings: Vec::new(), formula: Ltl::True };
        property.formula = spec.formula.substitute(|atom| match atom {
            Proposition::State(term) => property.condition(term),
            Proposition::Observed(at) => Ltl::Atom(property.atom(Meaning::Observed(&spec.observations[*at]))),
        });
        property
    }

    /// Decomposes a condition until each atom refers either to a state or to a step.
    fn condition(&mut self, term: &'a Term<StateAtom>) -> Ltl {
        if let Ok(constant) = evaluate(term, &mut |_| Err(NoValue::Missing)) {
            return if constant == 0 { Ltl::False } else { Ltl::True };
        }
        let mut is_mixed = false;
        term.atoms(&mut |atom| is_mixed |= matches!(atom, StateAtom::Label(..) | StateAtom::Progress));
        let mut part = |part: &'a Term<StateAtom>| self.condition(part);
        match term {
            Term::Atom(StateAtom::Label(id, command, moment)) => {
                Ltl::Atom(self.atom(Meaning::Label((*id, *command), *moment)))
            }
            Term::Atom(StateAtom::Progress) => Ltl::Atom(self.atom(Meaning::Progress)),
            Term::Not(inner) if is_mixed => part(inner).negated(),
            Term::All(all) if is_mixed => Ltl::And(all.iter().map(part).collect()),
            Term::Any(all) if is_mixed => Ltl::Or(all.iter().map(part).collect()),
            Term::Implies(left, right) if is_mixed => Ltl::Or(vec![part(left).negated(), part(right)]),
            Term::Iff(left, right) | Term::Compare(Comparison::Equal, left, right) if is_mixed => {
                Ltl::Iff(Box::new(part(left)), Box::new(part(right)))
            }
            Term::Compare(Comparison::NotEqual, left, right) if is_mixed => {
                Ltl::Iff(Box::new(part(left)), Box::new(part(right))).negated()
            }
            _ => Ltl::Atom(self.atom(Meaning::Condition(term))),
        }
    }

    fn atom(&mut self, meaning: Meaning<'a>) -> Atom {
        self.meanings.push(meaning);
        Atom(self.meanings.len() as u32 - 1)
    }

    /// Returns the alphabet in which `PROGRESS` has the kind `progress`. Both states and steps give it a
    /// value.
    pub(crate) fn alphabet(&self, progress: Kind) -> Alphabet {
        let kind = |meaning: &Meaning<'_>| match meaning {
            Meaning::Condition(_) | Meaning::Label(_, Moment::Enabled) => Kind::State,
            Meaning::Observed(_) | Meaning::Label(_, Moment::Before) => Kind::Step,
            Meaning::Label(_, Moment::After) => Kind::Last,
            Meaning::Progress => progress,
        };
        Alphabet::new(&self.meanings.iter().map(kind).collect::<Vec<_>>())
    }

    /// Returns the atoms that hold in a state.
    ///
    /// # Errors
    /// An atom cannot be evaluated.
    pub(crate) fn state_letter(&self, state: &State, has_step: bool) -> Result<Letter, NoValue> {
        self.letter(|meaning| match meaning {
            Meaning::Condition(term) => {
                Ok(evaluate(term, &mut |atom| state.value(atom).ok_or(NoValue::Missing))? != 0)
            }
            Meaning::Label(command, moment) => {
                Ok(moment == Moment::Enabled && is_enabled(self.system, state, command))
            }
            Meaning::Progress => Ok(has_step),
            Meaning::Observed(_) => Ok(false),
        })
    }

    /// Returns the atoms that hold if `message` is sent in a state.
    ///
    /// # Errors
    /// An atom cannot be evaluated.
    pub(crate) fn step_letter(&self, state: &State, message: &Message) -> Result<Letter, NoValue> {
        self.letter(|meaning| match meaning {
            Meaning::Condition(_) => Ok(false),
            Meaning::Label(command, _) => Ok(message.executes(command)),
            Meaning::Progress => Ok(true),
            Meaning::Observed(observation) => {
                Environment { system: self.system, state, message }.satisfies(observation)
            }
        })
    }

    fn letter(&self, holds: impl Fn(Meaning<'a>) -> Result<bool, NoValue>) -> Result<Letter, NoValue> {
        let values: Vec<bool> = self.meanings.iter().copied().map(holds).collect::<Result<_, _>>()?;
        Ok(letter(values.into_iter()))
    }
}

/// Evaluates a property on a run, directly by the definition of the operators. Returns `None` if the run is
/// open and the value may depend on its continuation. This is conservative: `F (a & !a)` has no value on an
/// open run.
///
/// # Errors
/// A condition or an observation cannot be evaluated.
pub fn value(system: &System, spec: &Spec, run: &Run<&State, &Message>) -> Result<Option<bool>, NoValue> {
    let property = Property::new(system, spec);
    let mut continues = Some(false);
    if let (End::Open, Some((last, _))) = (run.end, run.positions.last()) {
        continues = steps(system, last).ok().map(|steps| !steps.is_empty());
    }
    let mut positions = Vec::new();
    for &(state, message) in &run.positions {
        let of_state = property.state_letter(state, message.is_some() || continues == Some(true))?;
        positions.push((of_state, message.map(|message| property.step_letter(state, message)).transpose()?));
    }
    // If the steps of the last state are unknown, so is `PROGRESS`, like any atom about the next step.
    let alphabet = property.alphabet(if continues.is_some() { Kind::State } else { Kind::Step });
    Ok(alphabet.value(&property.formula, &Run { positions, end: run.end }))
}
