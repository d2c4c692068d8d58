//! Compares the interpreter of guarded commands with and without its cache, state by state.
//!
//! The reference is an interpreter whose cache has no memory. The other one sees the same states, so what it has learned in
//! some of them must be right in the others.

use std::collections::{HashMap, HashSet};
use std::ops::ControlFlow;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::Translation;
use paramcheck_explicit::breadth_first::breadth_first;
use paramcheck_explicit::cluster::{Job, simulate};
use paramcheck_explicit::interpreter::Interpreter;
use paramcheck_explicit::interpreter::runs::{Buffers, Runs};
use paramcheck_explicit::labeled::Labeled;
use paramcheck_explicit::result::{Limits, Run};
use paramcheck_explicit::system::{Action, Expanded, Halt, Packed, StateGoal};
use paramcheck_interface::PropertyId;
use paramcheck_program::command::{Commands, Firing};
use paramcheck_program::goal::{Assumptions, Atom, Goal, StateCondition};
use paramcheck_temporal::letter::{Letter, words};
use paramcheck_temporal::system::End;

/// The maximum number of states of a system that are compared, and of those that are initial.
const MAX_STATES: usize = 400;
const MAX_INITIAL_STATES: usize = 20;
/// The maximum number of initial states of a system that is compared.
const MAX_LISTED_STATES: usize = 5_000;
/// The maximum number of steps of a state that is compared.
const MAX_STEPS: usize = 300;
/// The number of words of all targets after which no further state of a system is compared.
const MAX_TARGET_WORDS: usize = 4_000;
/// The maximum number of properties of a system that are compared.
const MAX_PROPERTIES: usize = 4;
/// The work for translating a system, or for listing its initial states.
const MAX_WORK: u64 = 5_000;

/// The users of one cache.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Users {
    /// One thread, which must also spend the same work as without the cache.
    OneThread,
    /// Two threads, which go through the states in opposite directions.
    TwoThreads,
    /// The two workers of a process, in a cluster of two processes.
    Cluster,
}

/// The number of states that were compared, and of systems with each feature.
#[derive(Debug, Default)]
pub struct Tally {
    /// The states.
    pub states: usize,
    /// The systems in which the cache has learned something. Only these count below.
    pub systems: usize,
    /// Those with a runtime error in one of the states.
    pub with_faults: usize,
    /// Those with a step that chooses values.
    pub with_choices: usize,
    /// Those whose text assigns `any`.
    pub with_any: usize,
    /// Those with opaque or ordered values.
    pub with_sorts: usize,
    /// Those with joins.
    pub with_joins: usize,
    /// Those with definitions.
    pub with_definitions: usize,
}

/// Everything that a search can learn about one state.
#[derive(Debug, PartialEq)]
struct Observation {
    steps: Vec<(Action, Option<Packed>)>,
    expanded: Expanded,
    /// The command and the choices of the last step.
    last_firing: Option<Firing>,
    /// The view of each property.
    labelings: Vec<Labeling>,
}

/// The atoms and the units of one property in a state.
#[derive(Debug, PartialEq)]
struct Labeling {
    letter: Result<Letter, Halt>,
    steps: Vec<LabeledStep>,
    expanded: Expanded,
    /// Whether each goal agrees with the evaluation of its whole condition.
    goals_agree: bool,
}

#[derive(Debug, PartialEq)]
struct LabeledStep {
    target: Option<Packed>,
    atoms: Letter,
    units: Vec<usize>,
}

/// The commands and the properties of a model.
struct Subject<'a> {
    commands: &'a Arc<Commands>,
    properties: Vec<(Vec<Atom>, Assumptions)>,
    initial: Vec<Packed>,
    /// The text that identifies the model in a failure.
    context: &'a str,
}

/// An interpreter, prepared for the properties of a subject.
struct Observer<'a> {
    system: &'a Interpreter,
    plain: Runs<'a>,
    views: Vec<View<'a>>,
}

/// One property in both forms that searches use.
struct View<'a> {
    runs: Runs<'a>,
    goals: Vec<(&'a StateCondition, StateGoal<'a, Packed>)>,
}

/// Returns the budget for translating a model. One that needs more is too large for this test.
pub fn translation_budget() -> Budget {
    Budget::unlimited().with_work(MAX_WORK)
}

impl Tally {
    /// Compares the first states of a translation with this number of properties. `context` has the model's text.
    pub fn compare<V>(
        &mut self,
        translation: &dyn Translation<V>,
        properties: usize,
        users: Users,
        context: &str,
    ) {
        let Some(subject) = Subject::new(translation, properties, context) else { return };
        let uncached = subject.uncached();
        let expected = subject.explore(&uncached);
        assert_eq!(uncached.cached_bytes(), 0);

        let cached_bytes = match users {
            Users::OneThread => subject.compare_on_one_thread(&expected),
            Users::TwoThreads => subject.compare_on_two_threads(&expected),
            Users::Cluster => subject.compare_on_a_cluster(&expected),
        };
        if cached_bytes == 0 {
            return;
        }

        let observations = || expected.iter().map(|(_, observation)| observation);
        let mut firings = observations().filter_map(|observation| observation.last_firing.as_ref());
        self.states += expected.len();
        self.systems += 1;
        self.with_faults += usize::from(observations().any(|it| it.expanded.halt.is_some()));
        self.with_choices += usize::from(firings.any(|firing| !firing.choices.is_empty()));
        self.with_any += usize::from(context.contains(":= any"));
        self.with_sorts += usize::from(subject.commands.slots.iter().any(|values| values.sort().is_some()));
        self.with_joins += usize::from(!subject.commands.joins.is_empty());
        self.with_definitions += usize::from(!subject.commands.definitions.is_empty());
    }
}

impl<'a> Subject<'a> {
    /// Returns `None` if the initial states cannot be listed.
    fn new<V>(translation: &'a dyn Translation<V>, count: usize, context: &'a str) -> Option<Self> {
        let commands = translation.commands();
        let system = Interpreter::new(commands.clone(), &translation_budget()).ok()?;
        let mut initial = system.initial_states(&commands.initial, MAX_LISTED_STATES).ok()?;
        initial.truncate(MAX_INITIAL_STATES);

        let mut properties = Vec::new();
        for id in (0..count).map(PropertyId::new) {
            if properties.len() < MAX_PROPERTIES
                && let Ok(Goal::Runs(claim, assumptions)) = translation.goal(id, &translation_budget())
            {
                // Optional commands would add a word to the states.
                properties.push((claim.atoms, Assumptions { optional: Vec::new(), ..assumptions }));
            }
        }
        Some(Subject { commands, properties, initial, context })
    }

    /// Creates an interpreter with an empty cache, whose budget counts work.
    fn cached(&self) -> Interpreter {
        let budget = Budget::unlimited().with_work(u64::MAX);
        let mut system = Interpreter::new(self.commands.clone(), &budget).unwrap();
        system.initial.clone_from(&self.initial);
        system
    }

    fn uncached(&self) -> Interpreter {
        let system = self.cached();
        let _ = system.share_memory(&Limits { memory: Some(0), ..Limits::new(&system.budget) });
        system
    }

    /// Observes the first states in breadth-first order. It stops at a state with too many steps.
    fn explore(&self, system: &Interpreter) -> Vec<(Packed, Observation)> {
        let observer = Observer::new(system, self);
        let mut buffers = Buffers::default();
        let mut queue = self.initial.iter().unique().cloned().collect_vec();
        let mut seen: HashSet<Packed> = queue.iter().cloned().collect();

        let mut observed = Vec::new();
        let mut target_words = 0;
        while observed.len() < queue.len().min(MAX_STATES) && target_words < MAX_TARGET_WORDS {
            let state = queue[observed.len()].clone();
            let Some(observation) = observer.observe(&state, &mut buffers) else { break };
            let goals_agree = observation.labelings.iter().all(|labeling| labeling.goals_agree);
            assert!(goals_agree, "splitting changes a condition of {}", self.context);

            for target in observation.steps.iter().filter_map(|(_, target)| target.as_ref()) {
                if seen.insert(target.clone()) {
                    queue.push(target.clone());
                }
            }
            target_words += observation.steps.len() * system.layout.words();
            observed.push((state, observation));
        }
        observed
    }

    /// Compares an observer with the expected observations.
    fn check<'e>(&self, observer: &Observer<'_>, expected: impl Iterator<Item = &'e (Packed, Observation)>) {
        let mut buffers = Buffers::default();
        for (state, observation) in expected {
            let found = observer.observe(state, &mut buffers);
            assert_eq!(
                found.as_ref(),
                Some(observation),
                "the cache changes the state {:?} of {}",
                observer.system.values(state),
                self.context
            );
        }
    }

    /// Returns the size of the cache, like the next two functions.
    fn compare_on_one_thread(&self, expected: &[(Packed, Observation)]) -> usize {
        let systems = [self.cached(), self.uncached()];
        for system in &systems {
            // The second pass has hits for the first states too.
            self.check(&Observer::new(system, self), expected.iter().chain(expected));
        }

        let [cached, uncached] = &systems;
        assert_eq!(cached.budget.work.left(), uncached.budget.work.left(), "the work of {}", self.context);
        cached.cached_bytes()
    }

    fn compare_on_two_threads(&self, expected: &[(Packed, Observation)]) -> usize {
        let system = self.cached();
        let observer = Observer::new(&system, self);
        std::thread::scope(|scope| {
            scope.spawn(|| self.check(&observer, expected.iter()));
            self.check(&observer, expected.iter().rev());
        });
        system.cached_bytes()
    }

    /// Each worker compares the states that it owns, as a goal of the search. A panic there would block the others.
    fn compare_on_a_cluster(&self, expected: &[(Packed, Observation)]) -> usize {
        let by_state: HashMap<_, _> = expected.iter().map(|(state, it)| (state, it)).collect();
        let targets = expected.iter().flat_map(|(_, it)| &it.steps).flat_map(|(_, target)| target);
        let is_complete = self.initial.iter().chain(targets).all(|state| by_state.contains_key(state));

        let processes = simulate(2, 2, |cluster| {
            let system = self.cached();
            let observer = Observer::new(&system, self);
            let differs = |state: &Packed, _| {
                let Some(observation) = by_state.get(state) else { return Some(false) };
                Some(observer.observe(state, &mut Buffers::default()).as_ref() != Some(*observation))
            };

            let budget = Budget::unlimited();
            let job = Some(Job::of(cluster));
            let limits = Limits { job, max_states: expected.len(), ..Limits::new(&budget) };
            let reached = breadth_first(&system, &[StateGoal::new(differs).counted()], &limits);
            (reached, system.cached_bytes())
        });

        for (reached, _) in &processes {
            assert_eq!(reached.goals[0].count, 0, "the cache changes the states of {}", self.context);
            if is_complete {
                let steps: usize = expected.iter().map(|(_, it)| it.steps.len()).sum();
                let counts = (reached.states, reached.transitions);
                assert_eq!(counts, (expected.len(), steps as u64), "the cache changes {}", self.context);
            }
        }
        processes.iter().map(|(_, bytes)| bytes).sum()
    }
}

impl<'a> Observer<'a> {
    fn new(system: &'a Interpreter, subject: &'a Subject<'_>) -> Self {
        let mut views = Vec::new();
        for (atoms, assumptions) in &subject.properties {
            let mut goals = Vec::new();
            for atom in atoms {
                if let Atom::State(condition) = atom {
                    goals.push((condition, system.goal(condition)));
                }
            }
            views.push(View { runs: Runs::new(system, atoms, assumptions), goals });
        }
        Observer { system, plain: Runs::new(system, &[], &Assumptions::default()), views }
    }

    /// Returns `None` if the state has too many steps.
    fn observe(&self, state: &Packed, buffers: &mut Buffers) -> Option<Observation> {
        // An expansion that ends early must not be taken for the whole.
        self.system.expand(state, &mut Default::default(), &mut |_, _| ControlFlow::Break(()));

        let mut steps = Vec::new();
        let expanded = self.system.expand(state, &mut Default::default(), &mut |action, target| {
            steps.push((action, target));
            if steps.len() > MAX_STEPS { ControlFlow::Break(()) } else { ControlFlow::Continue(()) }
        });
        if steps.len() > MAX_STEPS || expanded.halt == Some(Halt::TooManySteps) {
            return None;
        }

        let last = steps.len().checked_sub(1).map(|position| position as Action);
        let run = Run { positions: vec![(state.clone(), last)], end: End::Open };
        let (_, last_firing) = self.plain.fired(&run).positions.remove(0);

        let mut labelings = Vec::new();
        for view in &self.views {
            let mut labeling = view.label(state, buffers);
            // Unlike an atom, a goal must have a value.
            if labeling.letter.is_ok() {
                for (condition, goal) in &view.goals {
                    let whole = if expanded.is_dead() { &condition.if_dead } else { &condition.if_live };
                    labeling.goals_agree &=
                        goal.holds(state, expanded) == Some(self.system.holds(whole, state));
                }
            }
            labelings.push(labeling);
        }
        Some(Observation { steps, expanded, last_firing, labelings })
    }
}

impl View<'_> {
    fn label(&self, state: &Packed, buffers: &mut Buffers) -> Labeling {
        let mut letter = vec![0; words(self.runs.atoms().len())];
        let letter = self.runs.state_atoms(state, buffers, &mut letter).map(|()| letter);

        let mut steps = Vec::new();
        let expanded = self.runs.steps(state, buffers, &mut |step| {
            let target = step.target.cloned();
            steps.push(LabeledStep { target, atoms: step.atoms.to_vec(), units: step.units.to_vec() });
        });
        Labeling { letter, steps, expanded, goals_agree: true }
    }
}
