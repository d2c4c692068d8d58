//! A model with its views. Each view is built when a method first asks for it.
//!
//! | view | what it is |
//! | --- | --- |
//! | instances | the nets of the trivial expansion, or else guarded commands |
//! | a system without variables | the trivial expansion, or else an expansion for one property |
//! | a theory | the translation of the model |
//!
//! Five changes of the model come before a view: `guides` add history variables and hints, `reduced` replaces counters
//! by counts, `relaxed` omits initial conditions, `generalized` replaces large numbers by parameters, and `lemmas` assumes
//! what Z3 has proved.

pub(crate) mod arithmetic;
pub mod counters;
mod failing;
mod generalized;
mod guides;
mod lemmas;
mod reduced;
mod relaxed;
mod search;
mod smt;
mod solved;
pub mod system;
pub mod theory;

pub use failing::FailingSteps;
pub(crate) use failing::SurveyedStep;
pub(crate) use generalized::GeneralizedView;
pub(crate) use guides::Guide;
pub use reduced::ReducedView;
pub(crate) use relaxed::RelaxedView;
pub use smt::smt_properties;
pub(crate) use system::{LiveView, SystemView};
pub use theory::TheoryView;

use std::cell::{OnceCell, RefCell};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::rc::Rc;
use std::sync::Arc;

use paramcheck_base::index::Idx;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_certificate::generalization::Source;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_ranking::orders::Order;
use paramcheck_rewriting_search::pinning;
use paramcheck_rewriting_search::sizes::{largest_size, searched_sizes};
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_search::sweep::Observations;
use paramcheck_rewriting_translation::expansion::Expansion;

use self::arithmetic::Arithmetic;
use self::solved::Solved;
use self::system::decider::Decider;
use crate::Tuning;
use crate::task::Ending;

/// A value that is computed once, unless the allowance ends first.
struct Lazy<T>(OnceCell<Result<T, Ending>>);

impl<T> Default for Lazy<T> {
    fn default() -> Self {
        Lazy(OnceCell::new())
    }
}

impl<T> Lazy<T> {
    fn get(&self, build: impl FnOnce() -> Result<T, Ending>) -> Result<&T, Ending> {
        let known = match self.0.get() {
            Some(known) => known,
            None => match build() {
                Err(Ending::Paused) => return Err(Ending::Paused),
                built => self.0.get_or_init(|| built),
            },
        };
        known.as_ref().map_err(Ending::clone)
    }
}

/// The translations that the views of a [`Problem`] borrow.
#[derive(Default)]
pub struct Storage {
    reduced: Lazy<Box<reduced::Reduced>>,
    relaxed: OnceCell<Vec<relaxed::Relaxed>>,
    generalized: OnceCell<Vec<generalized::Generalized>>,
    whole: OnceCell<Box<Storage>>,
    restricted: [OnceCell<Box<lemmas::Restricted>>; lemmas::MAX_VERSIONS],
    orders: Lazy<Vec<Order>>,
    safety_with_sets: OnceCell<Vec<Guide>>,
    safety_with_orders: OnceCell<Vec<Guide>>,
    by_property: OnceCell<Vec<OnceCell<Box<Translations>>>>,
}

/// The translations for one property.
#[derive(Default)]
struct Translations {
    control: Lazy<Arc<Expansion>>,
    cone: Lazy<Arc<Expansion>>,
    with_sets: Lazy<Guide>,
    with_lemmas: Lazy<Vec<Guide>>,
    with_orders: Lazy<Vec<Guide>>,
}

/// The views for one property.
#[derive(Default)]
struct Views<'s> {
    control: Lazy<SystemView<'s>>,
    system: Lazy<SystemView<'s>>,
}

/// A model whose properties are to be decided for all sizes, with its views and the facts that have been established about
/// it. The working state of a method belongs to that method, and the progress on a property to its task.
pub struct Problem<'s> {
    /// The model.
    pub subject: Subject<'s>,
    /// Its text, if the methods may generalize that.
    pub source: Option<Source<'s>>,
    /// The user's choices.
    pub tuning: &'s Tuning,
    /// The facts that the searches have collected so far.
    pub seen: RefCell<Observations>,
    storage: &'s Storage,
    views: Vec<OnceCell<Box<Views<'s>>>>,
    /// The engine for the trivial expansion. It serves all properties.
    decider: Option<Rc<Decider<'s>>>,
    theory: Lazy<TheoryView<'s>>,
    theories_with_sets: Lazy<Vec<TheoryView<'s>>>,
    theories_with_orders: Lazy<Vec<TheoryView<'s>>>,
    reduced: OnceCell<Box<ReducedView<'s>>>,
    relaxed: OnceCell<Vec<RelaxedView<'s>>>,
    generalized: OnceCell<Vec<GeneralizedView<'s>>>,
    whole: OnceCell<Box<Problem<'s>>>,
    restricted: [OnceCell<Box<Problem<'s>>>; lemmas::MAX_VERSIONS],
    /// The results of Z3.
    pub(crate) solved: RefCell<Solved>,
    arithmetic: OnceCell<Arithmetic>,
    sizes: OnceCell<RangeInclusive<usize>>,
    /// The lemmas that have been proved so far.
    established: RefCell<BTreeMap<PropertyId, guides::Established>>,
    failures: RefCell<failing::Failures>,
    /// Whether the user sees interim results. The methods then do extra work for them, which changes no verdict.
    pub is_watched: bool,
}

impl<'s> Problem<'s> {
    /// Creates a problem. `storage` must not have served another.
    pub fn new(subject: Subject<'s>, tuning: &'s Tuning, storage: &'s Storage) -> Self {
        assert!(storage.by_property.get().is_none());
        Problem {
            subject,
            source: None,
            tuning,
            seen: RefCell::default(),
            storage,
            views: subject.goals.iter().map(|_| OnceCell::new()).collect(),
            decider: subject.trivial.map(|expansion| Rc::new(Decider::new(&expansion.system))),
            theory: Lazy::default(),
            theories_with_sets: Lazy::default(),
            theories_with_orders: Lazy::default(),
            reduced: OnceCell::new(),
            relaxed: OnceCell::new(),
            generalized: OnceCell::new(),
            whole: OnceCell::new(),
            restricted: Default::default(),
            solved: RefCell::default(),
            arithmetic: OnceCell::new(),
            sizes: OnceCell::new(),
            established: RefCell::default(),
            failures: RefCell::default(),
            is_watched: false,
        }
    }

    /// Returns the totals that are searched in order.
    pub fn sizes(&self) -> RangeInclusive<usize> {
        self.sizes.get_or_init(|| searched_sizes(self.subject.protocol)).clone()
    }

    pub(crate) fn arithmetic(&self) -> Arithmetic {
        *self.arithmetic.get_or_init(|| Arithmetic::of(self.subject))
    }

    /// Whether the search of [`Problem::sizes`] counts as a proof, because the model has no other instances.
    pub(crate) fn is_exhaustible(&self) -> bool {
        let is_wanted = self.tuning.is_unrestricted() && !self.tuning.skips("search/exhaustive");
        let is_finite = largest_size(self.subject.architecture()) == Some(*self.sizes().end());
        is_wanted && is_finite && pinning::keeps_all_runs(self.subject)
    }

    /// Whether the searches of single instances have to wait for `search`. That gets to all instances of a finite family,
    /// unless they have too many states even for a turn that `is_unlimited`. It also finds the first initial state.
    pub(crate) fn awaits_search(&self, is_unlimited: bool) -> bool {
        self.is_exhaustible() && !is_unlimited || self.lacks_start()
    }

    /// Whether a safety property is about the states of components that interact, whatever guards these have. Sets of
    /// states usually prove it long before clauses would, so they come first in each round.
    pub(crate) fn is_architectural(&self, goal: &Goal) -> bool {
        let Goal::Safety(Violation::Condition(error)) = goal else { return false };
        let protocol = self.subject.protocol;
        let reads_data =
            error.contains(&|part| part.kind.variable().is_some_and(|variable| !protocol.is_state(variable)));
        let has_interactions = protocol.architecture.rules.iter().any(|rule| !rule.interactions.is_empty());
        self.subject.trivial.is_some() || has_interactions && !reads_data
    }

    fn translations(&self, id: PropertyId) -> &'s Translations {
        let all =
            self.storage.by_property.get_or_init(|| self.views.iter().map(|_| OnceCell::new()).collect());
        all[id.index()].get_or_init(Box::default)
    }

    fn views(&self, id: PropertyId) -> &Views<'s> {
        self.views[id.index()].get_or_init(Box::default)
    }
}
