//! Properties about scopes: where a run stands is written down in the state.

use paramcheck_explore::system::{Goal, State};
use paramcheck_labs::model::Property;
use paramcheck_text::limits::Budget;

use super::bounded::{Wrong, within};
use super::live::Run;
use super::{Engine, Evidence, Options, Outcome, search};
use crate::Unfit;
use crate::code::Code;
use crate::compile::Compiler;
use crate::machine::Machine;
use crate::reduce::unfold::Ending;
use crate::scope::{self, Monitor, OWING, VIOLATED, WITHOUT_VALUE};
use crate::search::{Kind, Staying, staying};

impl Engine<'_> {
    /// What a property about scopes says.
    pub(super) fn scoped(
        &self,
        machine: &Machine<'_>,
        monitor: &Monitor,
        options: &Options,
        budget: &Budget,
    ) -> Result<Outcome, Unfit> {
        let machine = self.prepared(scope::values(), machine.kept.as_deref())?;
        super::for_states_of!(machine, S => self.in_scopes::<S>(&machine, monitor, options, budget))
    }

    /// What scopes say of runs of at most so many steps; a scope that is still open then is not judged.
    pub(super) fn scoped_within(
        &self,
        machine: &Machine<'_>,
        monitor: &Monitor,
        steps: u64,
        options: &Options,
        budget: &Budget,
    ) -> Result<Outcome, Unfit> {
        let machine = self.prepared(scope::values(), machine.kept.as_deref())?;
        super::for_states_of!(machine, S => {
            let space = self.space::<S>(&machine, Some(monitor), options, budget)?;
            within(&space, &Wrong::Scope(monitor), steps, options, budget)
        })
    }

    /// What writes down where a run stands with respect to the scopes of a property, if it is about scopes.
    pub(crate) fn monitor(&self, property: &Property) -> Result<Option<Monitor>, Unfit> {
        let mut compiler = Compiler::new(self.system, self.rules.width).within(&self.budget);
        let Some(monitor) = Monitor::new(property, &mut compiler) else { return Ok(None) };
        compiler.check(Unfit::Formula)?;
        if compiler.has_foreign || monitor.formulas().any(Code::chooses) {
            return Err(Unfit::Foreign);
        }
        Ok(Some(monitor))
    }

    fn in_scopes<S: State>(
        &self,
        machine: &Machine<'_>,
        monitor: &Monitor,
        options: &Options,
        budget: &Budget,
    ) -> Result<Outcome, Unfit> {
        let mut space = self.reduced::<S>(machine, Some(monitor), options, budget)?;
        // The search for cycles below needs all states in this process.
        space.job = space.job.filter(|_| !monitor.judges_open());
        let place = |state: &S| machine.layout.get(state, machine.scope);
        let is_bad = |state: &S| machine.layout.fault(state).is_none() && place(state) >= VIOLATED;
        let goal = Goal::new(|state: &S, _| Some(is_bad(state)));
        let found = space.search("scopes", goal, &search(options, true));
        space.check()?;
        if let Some(steps) = found.trace_to_goal(&space, 0, options.threads) {
            let evidence = Evidence::of_run(&space, &steps, Ending::Open)?;
            let last = steps.last().filter(|(_, state)| place(state) == WITHOUT_VALUE);
            let fault = last.and_then(|(_, state)| monitor.fault(&space, state));
            space.check()?;
            return Ok(match fault {
                Some(fault) => Outcome::Fault(fault, evidence),
                None => Outcome::Violated(evidence),
            });
        }
        let outcome = self.unless_fault(&space, &found, options)?;
        if !matches!(outcome, Outcome::Holds(_)) || !monitor.judges_open() {
            return Ok(outcome);
        }
        // A scope that stays open without what is to be there: a run that owes for ever, or ends owing.
        let kind = |state: &S| if place(state) == OWING { Kind::Inside } else { Kind::Outside };
        let owing = found.own_states().filter(|state| kind(state) == Kind::Inside).cloned();
        let starts = space.initial.as_slice();
        let run = Run { space: &space, starts, kind: &|_: &S| Kind::Inside, options, budget };
        let found = staying(&space, owing, kind, options, budget);
        space.check()?;
        match found {
            Err(reason) => Ok(Outcome::Unknown(reason)),
            Ok(Staying::None(_) | Staying::Fault) => Ok(outcome),
            Ok(Staying::End(end)) => run.shown(&[end], Ending::Stuck, None),
            Ok(Staying::Round(states)) => run.gone_round(&states, kind),
        }
    }
}
