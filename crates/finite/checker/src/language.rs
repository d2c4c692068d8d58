//! The traits by which a language gives a finite system to the checker.
//!
//! A language implements [`Finite::translate`]. Everything else has a default that works on the resulting commands.

use std::sync::Arc;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::recheck::{Observable, Recheck};
pub use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Bug, Detail, Failure, Model, Options, PropertyId, Reason, Trace, Unknown};
use paramcheck_program::Structure;
use paramcheck_program::command::{Commands, Names, Path, Symmetry};
use paramcheck_program::expression::Expression;
use paramcheck_program::expression::terms::FALSE;
use paramcheck_program::goal::{Goal, Part};
use paramcheck_program::query::Query;
use paramcheck_program::replay::Replayed;
use paramcheck_reference::Schedule;

use crate::counting::Counted;
use crate::{Finding, commands};

/// A model with one finite system.
pub trait Finite: Model {
    /// Returns the model's name, for comments in generated programs.
    fn name(&self) -> &str;

    /// Returns the property that no runtime error is reachable, unless the language has no such errors.
    fn fault(&self) -> Option<PropertyId> {
        None
    }

    /// Translates the system to guarded commands, for an engine with these integers.
    ///
    /// # Errors
    /// The system is too large or has no initial state, or the budget is exhausted.
    fn translate(&self, integers: Integers, budget: &Budget) -> Result<Box<dyn Translation + '_>, Declined>;

    /// Prepares explicit searches and random runs.
    ///
    /// # Errors
    /// See [`Finite::translate`].
    fn space(&self, options: &Options<'_>, budget: &Budget) -> Result<Box<dyn Space + '_>, Declined> {
        commands::space(self.translate(Integers::Machine, budget)?, options, budget)
    }

    /// Builds the sequential program for a property. A language overrides this if it has triples of its own.
    ///
    /// # Errors
    /// The system or the property cannot be translated, or the budget is exhausted.
    fn program(&self, request: Request<'_>, budget: &Budget) -> Result<Sequential<'_>, Declined> {
        commands::program(self.translate(request.integers, budget)?, request, budget)
    }

    /// Builds the program that reaches a runtime error in the formula of a property, if [`Finite::program`] disregards those.
    /// Its decoder turns every counterexample into the result [`no_value`](crate::no_value).
    ///
    /// # Errors
    /// See [`Finite::program`].
    fn formula_faults(
        &self,
        _request: Request<'_>,
        _budget: &Budget,
    ) -> Result<Option<Sequential<'_>>, Declined> {
        Ok(None)
    }

    /// Counts the states by decision diagrams.
    ///
    /// # Errors
    /// The system has no program, or a limit is reached.
    fn count(&self, options: &Options<'_>, budget: &Budget) -> Result<Counted, Failure> {
        commands::count(&*self.translate(Integers::Bounded, budget)?, options, budget)
    }

    /// Counts the states by explicit search.
    ///
    /// # Errors
    /// See [`Finite::translate`].
    fn enumerate(&self, space: &dyn Space, limits: &Limits<'_>) -> Result<Size, Declined> {
        space.count(limits)
    }

    /// Applies [`reference::search`](crate::reference::search) to the reference semantics.
    ///
    /// # Errors
    /// The semantics cannot decide one of the properties, or the budget is exhausted.
    fn by_reference(
        &self,
        _properties: &[PropertyId],
        _limits: &Limits<'_>,
    ) -> Result<Vec<Finding<Trace>>, Declined> {
        Err(Declined::unsupported("the reference semantics decides no properties"))
    }

    /// Returns the [`rechecker`] of the reference semantics. By default, no proof is rechecked.
    fn rechecker(&self) -> Rechecker<'_> {
        Box::new(|_, _| Ok(false))
    }

    /// Adds remarks and warnings to the final finding of any engine.
    fn annotate(&self, _property: PropertyId, _finding: &mut Finding<Trace>, _budget: &Budget) {}
}

/// A function that rechecks the proof of a property, and returns whether that was possible within its limit on work.
pub type Rechecker<'a> = Box<dyn FnMut(PropertyId, &Budget) -> Result<bool, Bug> + 'a>;

/// Returns the function that rechecks proofs on a reference semantics.
pub fn rechecker<'a>(semantics: impl Observable + 'a) -> Rechecker<'a> {
    let mut recheck = Recheck::new(semantics);
    Box::new(move |property, budget| recheck.holds(property, budget))
}

/// A system as guarded commands, with the way back to the model. `V` is the form of its counterexamples.
pub trait Translation<V = Trace>: Names + Sync {
    /// Returns the commands.
    fn commands(&self) -> &Arc<Commands>;

    /// Translates a property.
    ///
    /// # Errors
    /// The property is too large or is not about runs, or the budget is exhausted.
    fn goal(&self, property: PropertyId, budget: &Budget) -> Result<Goal, Declined>;

    /// Confirms on the reference semantics that a path violates a property. A path to a runtime error ends before it.
    ///
    /// # Errors
    /// A [`Bug`] if it does not, or the budget is exhausted.
    fn confirm(&self, property: PropertyId, path: &Path, budget: &Budget) -> Confirmed<V>;

    /// Returns the interchangeable agents.
    fn symmetry(&self) -> Symmetry {
        Symmetry::new()
    }

    /// Splits a property into parts that all hold if and only if it does. Without parts, its search uses no symmetry.
    ///
    /// # Errors
    /// See [`Translation::goal`].
    fn parts(&self, _property: PropertyId, _budget: &Budget) -> Result<Vec<Part>, Declined> {
        Ok(Vec::new())
    }

    /// Whether static analysis shows that the only risk is a [`Risk::LateOverflow`].
    fn only_overflows_late(&self) -> bool {
        false
    }

    /// Returns the condition that the model may have a step that the commands lack, because they bound an infinite type.
    ///
    /// # Errors
    /// See [`Translation::goal`].
    fn is_at_bound(&self, _budget: &Budget) -> Result<Expression, Declined> {
        Ok(FALSE)
    }

    /// Returns the action of a command. Steps with the same source, action and target count as one transition.
    fn action(&self, command: usize) -> usize {
        command
    }

    /// Adds remarks and warnings to the verdict of an engine.
    fn review(&self, _property: PropertyId, _finding: &mut Finding<V>, _probe: Probe<'_>, _budget: &Budget) {}
}

/// A brief search that returns whether a goal with these parts holds, or `None` if that remains open.
pub type Probe<'a> = &'a mut dyn FnMut(&Goal, &[Part]) -> Option<bool>;

/// A counterexample that the reference semantics has confirmed, with its remarks. The finding is unknown if the reference
/// semantics cannot judge the run.
pub type Confirmed<V = Trace> = Result<Finding<V>, Failure>;

/// The integers of an engine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Integers {
    /// They have 64 bits. The translation makes an overflow a fault.
    Machine,
    /// Every variable needs a range, and no expression may overflow.
    Bounded,
    /// They are mathematical integers, so a program does not report overflows.
    Unbounded,
}

/// The reason why a system or a property has no translation.
#[derive(Clone, Debug)]
pub enum Declined {
    /// The verdict is unknown.
    Unknown(Unknown),
    /// The model cannot be checked at all.
    Failed(Failure),
}

impl Declined {
    /// Declines something that the engine cannot express.
    pub fn unsupported(why: impl ToString) -> Self {
        Declined::Unknown(Unknown::new(Reason::Unsupported, why.to_string()))
    }

    /// Declines a variable without bounds.
    pub fn unbounded(name: &str) -> Self {
        Declined::unsupported(format!(
            "`{name}` is an unbounded `int`: give it a range, such as `0..9`, or use Z3 for a safety property"
        ))
    }

    /// Returns the verdict.
    ///
    /// # Errors
    /// The model cannot be checked at all.
    pub fn finding<V>(self) -> Result<Finding<V>, Failure> {
        match self {
            Declined::Unknown(why) => Ok(Finding::unknown(why)),
            Declined::Failed(Failure::Bug(bug)) => Ok(Finding::new(Err(bug))),
            Declined::Failed(failure) => Err(failure),
        }
    }
}

impl From<Unknown> for Declined {
    fn from(why: Unknown) -> Self {
        Declined::Unknown(why)
    }
}

impl From<Stop> for Declined {
    fn from(stop: Stop) -> Self {
        Declined::Unknown(stop.into())
    }
}

impl From<Bug> for Declined {
    fn from(bug: Bug) -> Self {
        Declined::Failed(bug.into())
    }
}

impl From<Failure> for Declined {
    fn from(failure: Failure) -> Self {
        if let Failure::Stopped(stop) = failure { stop.into() } else { Declined::Failed(failure) }
    }
}

impl From<Declined> for Failure {
    fn from(declined: Declined) -> Self {
        match declined {
            Declined::Failed(failure) => failure,
            Declined::Unknown(why) => {
                why.reason.stop().map_or_else(|| crate::export::not_writable(why.text), Failure::Stopped)
            }
        }
    }
}

/// The description of a sequential program.
#[derive(Clone, Copy, Debug)]
pub struct Request<'a> {
    /// The property. Without one, the program checks nothing.
    pub property: Option<PropertyId>,
    /// The name of the query.
    pub name: &'a str,
    /// The integers of the engine.
    pub integers: Integers,
    /// The bound on the length of runs.
    pub max_steps: Option<usize>,
    /// The treatment of runtime errors.
    pub faults: Faults,
}

/// The treatment of runtime errors in the program for another property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Faults {
    /// The program ignores them, and the caller decides them with a second program.
    Separate,
    /// The program fails on them, including those in the property; see [`Structure::fault`].
    Included,
}

/// A sequential program for one property. For runtime errors, the error condition `false` needs no engine.
pub struct Sequential<'a, V = Trace> {
    /// The triples.
    pub structure: Structure,
    /// The property.
    pub query: Query,
    /// The scheduler, unless the triples encode it.
    pub schedule: Schedule,
    /// The way back to the model.
    pub decoder: Box<dyn Decoder<V> + 'a>,
}

/// The way from the results for a program back to its model.
pub trait Decoder<V = Trace> {
    /// Confirms a counterexample of the triples on the reference semantics.
    ///
    /// # Errors
    /// See [`Translation::confirm`].
    fn confirm(&self, structure: &Structure, run: &Replayed, budget: &Budget) -> Confirmed<V>;

    /// Amends the engine's verdict.
    fn review(&self, _finding: &mut Finding<V>, _budget: &Budget) {}
}

/// The explicit searches of one system. They apply no rule about time, clusters or runtime errors.
pub trait Space<V = Trace> {
    /// Returns the runtime errors that static analysis does not exclude.
    fn risk(&self) -> Risk;

    /// Whether a property is decided by breadth-first search, which a cluster can share.
    fn is_shared(&self, property: PropertyId) -> bool;

    /// Decides a property, which may be [`Finite::fault`], for the runs of at most [`Limits::depth`] steps.
    ///
    /// # Errors
    /// There is no verdict.
    fn search(&self, property: PropertyId, limits: &Limits<'_>) -> Result<Searched<V>, Declined>;

    /// Adds remarks and warnings to the final finding for a property.
    fn review(&self, _property: PropertyId, _finding: &mut Finding<V>, _budget: &Budget) {}

    /// Counts the states, without reductions.
    ///
    /// # Errors
    /// The search cannot start.
    fn count(&self, limits: &Limits<'_>) -> Result<Size, Declined>;

    /// Prepares random runs of at most `steps` steps. The properties exclude [`Finite::fault`].
    ///
    /// # Errors
    /// The runs cannot start.
    fn sampler(
        &self,
        properties: &[PropertyId],
        steps: usize,
        seed: u64,
    ) -> Result<Box<dyn Sampler<V> + '_>, Declined>;
}

/// The runtime errors that a system may have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Risk {
    /// There are none.
    None,
    /// An integer that the language does not bound may overflow 64 bits, but only after more steps than any search can take.
    LateOverflow,
    /// There may be others.
    Any,
}

/// The result of [`Space::search`].
#[derive(Clone, Debug)]
pub struct Searched<V = Trace> {
    /// The verdict. A proof disregards the runtime errors that the search has not met.
    pub finding: Finding<V>,
    /// The verdict on runtime errors, if the search for another property has also found one or excluded all.
    pub fault: Option<Finding<V>>,
}

/// The result of [`Space::count`].
#[derive(Clone, Debug, Default)]
pub struct Size {
    /// The number of states.
    pub states: u64,
    /// The number of transitions.
    pub transitions: u64,
    /// The number of deadlocks, if they were counted.
    pub deadlocks: Option<u64>,
    /// The limit that ended the search.
    pub incomplete: Option<Unknown>,
    /// Further counts.
    pub details: Vec<Detail>,
}

/// Random runs, each of which depends only on the seed and its number.
pub trait Sampler<V = Trace>: Sync {
    /// Returns the reason why random runs cannot judge a property, if they cannot.
    fn rejection(&self, property: PropertyId) -> Option<Unknown>;

    /// Whether the language defines the probability of a run, so that a frequency has a confidence interval.
    fn has_distribution(&self) -> bool {
        false
    }

    /// Generates a run, and evaluates the properties on it.
    ///
    /// # Errors
    /// No initial state was found, or a limit is reached.
    fn judge(&self, number: u64) -> Result<Judged, Declined>;

    /// Generates a run again, and confirms that it violates a property, which may be [`Finite::fault`].
    ///
    /// # Errors
    /// A [`Bug`] if it does not, or a limit is reached.
    fn confirm(&self, number: u64, property: PropertyId) -> Result<Finding<V>, Declined>;
}

/// The result of [`Sampler::judge`].
#[derive(Clone, Debug)]
pub struct Judged {
    /// The length of the run.
    pub steps: u64,
    /// The properties that it violates.
    pub violated: Vec<PropertyId>,
    /// The properties that cannot be evaluated on it, each with the reason.
    pub undecided: Vec<(PropertyId, Unknown)>,
    /// Whether one of its steps has a runtime error.
    pub is_faulty: bool,
    /// Whether [a bound](Translation::is_at_bound) may have kept it from taking some step.
    pub is_cut: bool,
}
