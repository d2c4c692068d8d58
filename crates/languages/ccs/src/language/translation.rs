//! Gives a process to the checker, and confirms its counterexamples on the reference semantics.
//!
//! Explicit search reads the triples as guarded commands. The other engines get the triples themselves, unless a property needs
//! an automaton or a bound. A process with too many triples is searched on the reference semantics.

use std::sync::Arc;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::concrete::ending;
use paramcheck_checker::counting::{self, Counted};
use paramcheck_checker::{
    Confirmed, Declined, Decoder, Finding, Finite, Integers, Limits, Probe, Rechecker, Request, Risk,
    Sampler, Searched, Sequential, Size, Space, Translation, commands, export, not_encoded, reference,
};
use paramcheck_driver::recheck::Recheck;
use paramcheck_driver::{Ending, Outline, confirm};
use paramcheck_interface::{Bug, Failure, Options, PropertyId, Trace, Unknown, Vacuity};
use paramcheck_program::command::{self, Commands, Names, Path, SlotName};
use paramcheck_program::expression::VariableId;
use paramcheck_program::replay::Replayed;
use paramcheck_program::triple::{NotEncoded, Triple, TripleId};
use paramcheck_program::{Structure, goal};
use paramcheck_reference::{Incomplete, Schedule};

use super::model::{ProcessModel, Requirement};
use super::offered::mentioned_in;
use super::semantics::{Clue, Rules};
use super::text::Main;
use crate::program::encode;
use crate::program::query::{goal_of, query_of_check};
use crate::semantics::explore::with_interpreter;
use crate::syntax::model::{Atom, Check, Formula, Goal};
use crate::syntax::show;

/// The maximum number of actions that one remark lists.
const MAX_NAMED: usize = 4;
/// The maximum number of actions of one property that are tested for being offered. Each needs a search.
const MAX_PROBED: usize = 64;

impl Finite for ProcessModel {
    fn name(&self) -> &str {
        &self.source.name
    }

    fn translate(&self, _: Integers, budget: &Budget) -> Result<Box<dyn Translation + '_>, Declined> {
        self.read(encode(&self.system, budget).map_err(not_encoded)?, budget)
    }

    fn space(&self, options: &Options<'_>, budget: &Budget) -> Result<Box<dyn Space + '_>, Declined> {
        self.text.require_system()?;
        if self.agents.is_empty() {
            return Err(reference::unknown(Incomplete::Agents).into());
        }
        match encode(&self.system, budget) {
            Ok(structure) => commands::space(self.read(structure, budget)?, options, budget),
            Err(NotEncoded::Stopped(stop)) => Err(stop.into()),
            Err(reason) => Ok(Box::new(Untranslated { model: self, reason })),
        }
    }

    fn program(&self, request: Request<'_>, budget: &Budget) -> Result<Sequential<'_>, Declined> {
        self.text.require_system()?;
        let query = match request.property {
            Some(property) => query_of_check(self.check(property)?),
            None => Some(export::no_query()),
        };
        let query = match query {
            Some(query) if request.max_steps.is_none() => query,
            _ => return commands::program(self.translate(request.integers, budget)?, request, budget),
        };
        let structure = encode(&self.system, budget).map_err(not_encoded)?;
        let decoder = Box::new(OfTriples { model: self, property: request.property });
        Ok(Sequential { structure, query, schedule: self.schedule, decoder })
    }

    fn count(&self, options: &Options<'_>, budget: &Budget) -> Result<Counted, Failure> {
        if self.schedule == Schedule::RoundRobin {
            return Err(Failure::unsupported("diagrams do not count turns", "omit --schedule"));
        }
        counting::of_triples(&encode(&self.system, budget).map_err(export::not_encoded)?, options, budget)
    }

    /// Under round-robin, a state is a turn and a term for each agent. The triples merge some of these terms.
    fn enumerate(&self, space: &dyn Space, limits: &Limits<'_>) -> Result<Size, Declined> {
        if self.schedule == Schedule::RoundRobin { self.count_terms(limits) } else { space.count(limits) }
    }

    fn by_reference(
        &self,
        properties: &[PropertyId],
        limits: &Limits<'_>,
    ) -> Result<Vec<Finding<Trace>>, Declined> {
        for property in properties {
            self.check(*property)?;
        }
        Ok(self.with_rules(limits.budget, |mut rules| {
            reference::search(&mut rules, self, properties, limits)
        })??)
    }

    fn rechecker(&self) -> Rechecker<'_> {
        Box::new(|property, budget| {
            self.with_rules(budget, |rules| Recheck::new(rules).holds(property, budget)).unwrap_or(Ok(false))
        })
    }

    fn annotate(&self, _: PropertyId, finding: &mut Finding<Trace>, _: &Budget) {
        if let Main::Chosen { doubt, .. } = &self.text.main {
            finding.warning.clone_from(doubt);
        }
    }
}

impl ProcessModel {
    fn read(&self, structure: Structure, budget: &Budget) -> Result<Box<dyn Translation + '_>, Declined> {
        let commands = Arc::new(Commands::of_triples(&structure, self.schedule, budget)?);
        let steps = structure.steps().map(|(id, _)| id).collect();
        Ok(Box::new(Translated { model: self, structure, commands, steps }))
    }

    fn check(&self, property: PropertyId) -> Result<&Check, Declined> {
        match &self.requirements[property] {
            Requirement::Check(check) => Ok(check),
            Requirement::Satisfaction(_) => Err(Declined::unsupported("a modal formula is not about runs")),
            Requirement::Comparison(_) => Err(Declined::unsupported("a comparison has two systems")),
            Requirement::Unchecked(reason) => Err(Declined::unsupported(reason)),
        }
    }

    /// Counts the states of the reference semantics.
    fn count_terms(&self, limits: &Limits<'_>) -> Result<Size, Declined> {
        Ok(self.with_rules(limits.budget, |mut rules| reference::count(&mut rules, limits))?)
    }

    fn with_rules<T: Send>(
        &self,
        budget: &Budget,
        work: impl FnOnce(Rules<'_, '_>) -> T + Send,
    ) -> Result<T, Unknown> {
        with_interpreter(&self.system, budget, |interpreter| work(Rules::new(self, interpreter)))
            .map_err(reference::unknown)
    }

    /// Confirms that some run with the labels and the participants of these triples violates a property.
    fn confirm<'t>(
        &self,
        id: PropertyId,
        triples: impl Iterator<Item = &'t Triple>,
        ending: Ending,
        budget: &Budget,
    ) -> Confirmed {
        let steps = triples
            .filter_map(|triple| Some(Clue { label: triple.label()?, agents: triple.agents.clone() }))
            .collect();
        let confirmed = self.with_rules(budget, |mut rules| {
            let outline = Outline { initial: rules.start(), steps, ending, max_steps: None };
            let confirmed = confirm(&mut rules, &outline, id, &self.properties[id.index()], budget)?;
            Ok(confirmed.doubt.map_or_else(|| Finding::violated(confirmed.trace), Finding::unsupported))
        });
        confirmed.unwrap_or_else(|why| Ok(Finding::unknown(why)))
    }
}

/// A process whose triples are read as commands.
struct Translated<'a> {
    model: &'a ProcessModel,
    structure: Structure,
    commands: Arc<Commands>,
    /// The triple of each command.
    steps: Vec<TripleId>,
}

impl Translated<'_> {
    fn triple(&self, command: usize) -> &Triple {
        &self.structure.triples[self.steps[command]]
    }
}

impl Names for Translated<'_> {
    fn slot(&self, slot: VariableId) -> SlotName {
        let Some(counter) = self.structure.counters.get(Idx::new(slot.index())) else {
            return SlotName::shared("turn");
        };
        SlotName {
            name: format!("{} at", counter.name),
            agent: Some(counter.agent),
            field: "(at)".to_owned(),
        }
    }

    fn step(&self, command: usize, _: &[i64]) -> String {
        self.structure.action_words(self.triple(command))
    }
}

impl Translation for Translated<'_> {
    fn commands(&self) -> &Arc<Commands> {
        &self.commands
    }

    fn goal(&self, property: PropertyId, _: &Budget) -> Result<goal::Goal, Declined> {
        Ok(goal_of(&self.model.check(property)?.goal, &self.structure, &self.commands, self.model.schedule))
    }

    fn confirm(&self, property: PropertyId, path: &Path, budget: &Budget) -> Confirmed {
        let triples = command::steps(path).map(|(_, step, _)| self.triple(step.command));
        self.model.confirm(property, triples, ending(path), budget)
    }

    /// Steps with the same label and target count as one, whichever agents take part.
    fn action(&self, command: usize) -> usize {
        self.triple(command).label().map_or(0, Idx::index)
    }

    /// Points out the actions that a proved property mentions, but that no state offers.
    fn review(&self, property: PropertyId, finding: &mut Finding<Trace>, probe: Probe<'_>, _: &Budget) {
        if !finding.is_proved() {
            return;
        }
        let Ok(check) = self.model.check(property) else { return };
        let mut absent = Vec::new();
        for labels in mentioned_in(&check.goal).into_iter().take(MAX_PROBED) {
            let never = Goal::Always(Formula::Atom(Atom::Can(labels.clone())).negated());
            match probe(&goal_of(&never, &self.structure, &self.commands, Schedule::Any), &[]) {
                Some(true) => absent.push(labels),
                Some(false) => {}
                None => break,
            }
        }
        if absent.is_empty() {
            return;
        }

        let name = |labels: &Vec<_>| format!("`{}`", show::action(&self.model.system, labels));
        let mut names: Vec<_> = absent.iter().take(MAX_NAMED).map(name).collect();
        names.extend((absent.len() > MAX_NAMED).then(|| "…".to_owned()));
        let names = names.join(", ");
        finding.remarks.push(format!("the property mentions {names}, which no reachable state offers"));

        // `always` may well be meant to say that one of these actions is never offered.
        let is_temporal = matches!(check.goal, Goal::Ltl(_));
        if is_temporal && check.goal.is_trivial_without(|labels| absent.iter().any(|it| it == labels)) {
            let hint = "check the steps that should lead there; to claim that an action never occurs, write `always !did ACTION`";
            finding.vacuity = Some(Vacuity::new(format!("no reachable state offers {names}"), hint));
        }
    }
}

/// The origin of a program that consists of the process's own triples.
struct OfTriples<'a> {
    model: &'a ProcessModel,
    property: Option<PropertyId>,
}

impl Decoder for OfTriples<'_> {
    fn confirm(&self, structure: &Structure, run: &Replayed, budget: &Budget) -> Confirmed {
        let property = self.property.ok_or_else(|| Bug::new("the program checks nothing"))?;
        let triples = run.steps.iter().map(|id| &structure.triples[*id]);
        self.model.confirm(property, triples, run.loop_start.map_or(Ending::Finite, Ending::Loop), budget)
    }
}

/// A process that has no triples, for this reason.
struct Untranslated<'a> {
    model: &'a ProcessModel,
    reason: NotEncoded,
}

impl Space for Untranslated<'_> {
    fn risk(&self) -> Risk {
        Risk::None
    }

    fn is_shared(&self, _: PropertyId) -> bool {
        false
    }

    fn search(&self, id: PropertyId, limits: &Limits<'_>) -> Result<Searched, Declined> {
        if limits.depth.is_some() {
            return Err(not_encoded(self.reason).into());
        }
        let finding = self.model.by_reference(&[id], limits)?.remove(0);
        Ok(Searched { finding, fault: None })
    }

    fn count(&self, limits: &Limits<'_>) -> Result<Size, Declined> {
        self.model.count_terms(limits)
    }

    fn sampler(&self, _: &[PropertyId], _: usize, _: u64) -> Result<Box<dyn Sampler + '_>, Declined> {
        Err(not_encoded(self.reason).into())
    }
}
