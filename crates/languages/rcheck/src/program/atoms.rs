//! Translates a property to a claim about the commands.
//!
//! Atoms are conditions on states, labels, observations, and whether a step is possible.

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::expression::Expression;
use paramcheck_program::expression::logic::{all, any, not};
use paramcheck_program::expression::terms::{FALSE, TRUE};
use paramcheck_program::goal::{self, Assumptions, Claim, Modality, Part, Selection, Unit};
use paramcheck_temporal::formula::{self, Atom};
use paramcheck_temporal::system::Fairness;

use super::code::{Code, compile};
use super::commands::{Program, Step};
use super::machine::CommandId;
use super::observed::{Expansion, Observer, Producer, Scope};
use super::parts::parts;
use crate::syntax::model::{Comparison, Formula, Moment, Observation, Proposition, StateAtom, Term};

/// A formula over atoms.
type Ltl = formula::Formula<Atom>;

/// The meaning of an atom.
#[derive(Clone, Debug, PartialEq)]
enum Meaning {
    State(Expression),
    /// The label of a command that sends or supplies.
    Sends(CommandId),
    /// The label of a command that the previous step executed.
    Executed(CommandId),
    /// The label of a send that is enabled.
    Enabled(CommandId),
    Progress,
    /// An observation, by its position in the property.
    Observed(usize),
}

impl Program<'_> {
    /// Translates a formula over these observations.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn claim(
        &self,
        source: &Formula,
        observations: &[Observation],
        budget: &Budget,
    ) -> Result<Claim, Stop> {
        let mut numbering = Numbering { program: self, meanings: Vec::new() };
        let formula = source.substitute(|atom| match atom {
            Proposition::State(term) => numbering.condition(term),
            Proposition::Observed(at) => Ltl::Atom(numbering.atom(Meaning::Observed(*at))),
        });
        let atoms = numbering
            .meanings
            .into_iter()
            .map(|meaning| self.atom(meaning, observations, budget))
            .try_collect()?;
        Ok(Claim { modality: Modality::Ltl, formula, atoms })
    }

    /// Splits a formula into parts that each name few instances. Without interchangeable instances, there are none.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn parts(
        &self,
        formula: &Formula,
        observations: &[Observation],
        budget: &Budget,
    ) -> Result<Vec<Part>, Stop> {
        if self.classes.members.is_empty() {
            return Ok(Vec::new());
        }
        let mut translated = Vec::new();
        for part in parts(formula, observations, &self.classes) {
            let claim = self.claim(&part.formula, observations, budget)?;
            translated.push(Part { claim, symmetry: self.symmetry(&part.named), named: part.named.len() });
        }
        Ok(translated)
    }

    /// Returns the assumption that every instance gets this fairness.
    pub(crate) fn assumptions(&self, fairness: Fairness) -> Assumptions {
        if fairness == Fairness::None {
            return Assumptions::default();
        }
        let instances = self.system.instances.iter();
        let mut units = instances
            .map(|instance| Unit { name: instance.name.clone(), fairness, steps: Vec::new() })
            .collect_vec();
        for (position, step) in self.steps.iter().enumerate() {
            for (instance, roles) in &step.roles.iter().chunk_by(|role| self.machine.unit_of(role.command)) {
                units[instance.number() as usize]
                    .steps
                    .push((position, any(roles.map(|role| role.is_ready.clone()))));
            }
        }
        Assumptions { units, ..Assumptions::default() }
    }

    fn atom(
        &self,
        meaning: Meaning,
        observations: &[Observation],
        budget: &Budget,
    ) -> Result<goal::Atom, Stop> {
        budget.check()?;
        let executes = |command| {
            self.select(|step| {
                Ok(step
                    .roles
                    .iter()
                    .find(|role| role.command == command)
                    .map_or(FALSE, |role| role.is_taken.clone()))
            })
        };
        Ok(match meaning {
            Meaning::State(condition) => goal::Atom::holds(condition),
            Meaning::Sends(command) => goal::Atom::Takes(executes(command)?),
            Meaning::Executed(command) => goal::Atom::Took(executes(command)?),
            Meaning::Enabled(command) => goal::Atom::holds(self.is_enabled(command)),
            Meaning::Progress => goal::Atom::Takes(self.select(|_| Ok(TRUE))?),
            Meaning::Observed(at) => {
                goal::Atom::Takes(self.select(|step| self.observed(&observations[at], step, budget))?)
            }
        })
    }

    fn select(&self, condition: impl Fn(&Step) -> Result<Expression, Stop>) -> Result<Selection, Stop> {
        let mut selection = Selection::new();
        for (position, step) in self.steps.iter().enumerate() {
            let condition = condition(step)?;
            if condition != FALSE {
                selection.push((position, condition));
            }
        }
        Ok(selection)
    }

    /// Returns the condition that a send is enabled. It is not if its conditions or its data cause a runtime error.
    fn is_enabled(&self, send: CommandId) -> Expression {
        let Some(position) = self.steps.iter().position(|step| step.roles[0].command == send) else {
            return FALSE;
        };
        let guard = self.commands.commands[position].guard.iter().cloned();
        all(guard.chain([not(self.steps[position].offer_fails.clone())]))
    }

    fn observed(&self, observation: &Observation, step: &Step, budget: &Budget) -> Result<Expression, Stop> {
        let Program { system, machine, fields, .. } = self;
        let (instance, position) = machine.locate(step.roles[0].command);
        let producer =
            Producer { system, machine, instance, command: &system.agent_of(instance).commands[position] };
        let mut observer = Observer::default();
        let code = observer.code(producer, observation, Scope::Message);

        let getter = step.roles.get(1).map(|role| machine.unit_of(role.command));
        Expansion { observer: &observer, getter, fields, addressed: IndexVec::new() }.condition(&code, budget)
    }
}

/// The atoms of a formula so far.
struct Numbering<'a> {
    program: &'a Program<'a>,
    meanings: Vec<Meaning>,
}

impl Numbering<'_> {
    /// Compiles a condition. A condition on the state alone becomes one atom; each label is a separate atom.
    fn condition(&mut self, term: &Term<StateAtom>) -> Ltl {
        let mut is_plain = true;
        term.atoms(&mut |atom| is_plain &= matches!(atom, StateAtom::Local(..) | StateAtom::Location(_)));
        if is_plain {
            return match self.plain(term) {
                Code::Constant(0) => Ltl::False,
                Code::Constant(_) => Ltl::True,
                code => Ltl::Atom(self.atom(Meaning::State(code))),
            };
        }
        let mut part = |term: &Term<StateAtom>| self.condition(term);
        match term {
            Term::Not(inner) => part(inner).negated(),
            Term::All(all) => Ltl::And(all.iter().map(part).collect()),
            Term::Any(all) => Ltl::Or(all.iter().map(part).collect()),
            Term::Implies(left, right) => Ltl::Implies(Box::new(part(left)), Box::new(part(right))),
            // A comparison that involves a label compares truth values.
            Term::Iff(left, right) | Term::Compare(Comparison::Equal, left, right) => {
                Ltl::Iff(Box::new(part(left)), Box::new(part(right)))
            }
            Term::Compare(Comparison::NotEqual, left, right) => {
                Ltl::Iff(Box::new(part(left)), Box::new(part(right))).negated()
            }
            Term::Atom(StateAtom::Progress) => Ltl::Atom(self.atom(Meaning::Progress)),
            Term::Atom(StateAtom::Label(instance, command, moment)) => {
                let command = self.program.machine.units[*instance].command(*command);
                let meaning = match moment {
                    Moment::Before => Meaning::Sends(command),
                    Moment::After => Meaning::Executed(command),
                    Moment::Enabled => Meaning::Enabled(command),
                };
                Ltl::Atom(self.atom(meaning))
            }
            // Type checking rules out arithmetic on labels.
            Term::Constant(_) | Term::Atom(_) | Term::Negative(_) | Term::Compare(..) | Term::Compute(..) => {
                Ltl::Atom(self.atom(Meaning::State(Code::Nothing)))
            }
        }
    }

    fn atom(&mut self, meaning: Meaning) -> Atom {
        let known = self.meanings.iter().position(|known| *known == meaning);
        let position = known.unwrap_or(self.meanings.len());
        if known.is_none() {
            self.meanings.push(meaning);
        }
        Atom(position as u32)
    }

    /// A condition on a state, over its slots.
    fn plain(&self, term: &Term<StateAtom>) -> Expression {
        let Program { machine, fields, .. } = self.program;
        compile(term, &|atom| match atom {
            StateAtom::Location(instance) => fields[machine.units[*instance].base].clone(),
            StateAtom::Local(instance, local) => fields[machine.units[*instance].local(*local)].clone(),
            StateAtom::Label(..) | StateAtom::Progress => Code::Nothing,
        })
    }
}
