//! A model with its views. A problem never changes, but it builds each view only when a method first asks for it.
//!
//! `sets` asks for `problem.system(mutex)`, and gets the model as a system without variables. `probe` asks for the same,
//! and gets it at no cost. A view depends only on the problem and on the arguments, and never on who asks first.
//!
//! | view | what it is |
//! | --- | --- |
//! | instances | the nets of the trivial expansion, or else guarded commands |
//! | a system without variables | the trivial expansion, or else an expansion for one property |
//! | the architecture | the table of facts about the links of every instance |
//! | a theory | the translation of the model; `guides` add history variables and hints to it |
//!
//! An edit of the model is no view, but a [further problem](crate::derivation).

pub(crate) mod arithmetic;
pub mod counters;
mod derived;
mod guides;
mod search;
mod smt;
pub mod system;
pub mod theory;

pub use derived::ReducedView;
pub(crate) use guides::Guide;
pub use smt::smt_properties;
pub(crate) use system::{LiveView, SystemView};
pub use theory::TheoryView;

use std::cell::OnceCell;
use std::ops::RangeInclusive;
use std::rc::Rc;
use std::sync::Arc;

use elsa::{FrozenMap, FrozenVec};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_architecture::{Table, tested_relations};
use paramcheck_rewriting_certificate::generalization::Source;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_ranking::orders::Order;
use paramcheck_rewriting_search::pinning;
use paramcheck_rewriting_search::sizes::{largest_size, searched_sizes};
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_translation::expansion::Expansion;

use self::arithmetic::Arithmetic;
use self::guides::Additions;
use self::system::decider::Decider;
use crate::Tuning;
use crate::derivation::{Derivation, ProblemKind};
use crate::facts::Facts;
use crate::table::parts::SEARCH_EXHAUSTIVE;
use crate::turn::Ending;
use crate::work::{SETS, translating};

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
    architecture: Lazy<Table>,
    orders: Lazy<Vec<Order>>,
    /// The extended models for some safety properties.
    safety_guides: FrozenMap<Additions, Vec<Guide>>,
    /// The derivations of the problem, and the translations for each of their models.
    derivations: FrozenVec<Arc<Derivation>>,
    derived: FrozenVec<Box<Storage>>,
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

/// A model whose properties are to be decided for all sizes, with its views. The working state of a method belongs to that
/// method, and its results to the [`Facts`].
pub struct Problem<'s> {
    /// The model.
    pub subject: Subject<'s>,
    /// Its text, if the methods may generalize that.
    pub source: Option<Source<'s>>,
    /// The user's choices.
    pub tuning: &'s Tuning,
    /// Its own kind, after those of its ancestors.
    kinds: Vec<ProblemKind>,
    /// The edit that has led to it, if it is derived.
    origin: Option<&'s Derivation>,
    /// The problems that are derived from it. It only keeps them alive.
    derived: FrozenVec<Box<Problem<'s>>>,
    storage: &'s Storage,
    views: Vec<OnceCell<Box<Views<'s>>>>,
    /// The engine for the trivial expansion. It serves all properties.
    decider: Option<Rc<Decider<'s>>>,
    theory: Lazy<TheoryView<'s>>,
    guided_theories: FrozenMap<Additions, Vec<TheoryView<'s>>>,
    relaxations: OnceCell<Vec<Arc<Derivation>>>,
    generalizations: OnceCell<Vec<Arc<Derivation>>>,
    arithmetic: OnceCell<Arithmetic>,
    sizes: OnceCell<RangeInclusive<usize>>,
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
            kinds: vec![if tuning.has_conjectures { ProblemKind::Conjectures } else { ProblemKind::Model }],
            origin: None,
            derived: FrozenVec::new(),
            storage,
            views: subject.goals.iter().map(|_| OnceCell::new()).collect(),
            decider: subject.trivial.map(|expansion| Rc::new(Decider::new(&expansion.system))),
            theory: Lazy::default(),
            guided_theories: FrozenMap::new(),
            relaxations: OnceCell::new(),
            generalizations: OnceCell::new(),
            arithmetic: OnceCell::new(),
            sizes: OnceCell::new(),
            is_watched: false,
        }
    }

    pub(crate) fn kinds(&self) -> &[ProblemKind] {
        &self.kinds
    }

    /// Returns the totals that are searched in order.
    pub fn sizes(&self) -> RangeInclusive<usize> {
        self.sizes.get_or_init(|| searched_sizes(self.subject.protocol)).clone()
    }

    /// Returns the facts about the architecture.
    pub(crate) fn architecture(&self, budget: &Budget) -> Result<&'s Table, Ending> {
        let Subject { protocol, goals, .. } = self.subject;
        let build = |budget: &Budget| {
            let conditions = goals.iter().flat_map(Goal::conditions);
            Table::new(protocol, &tested_relations(protocol, conditions), budget)
        };
        self.storage.architecture.get(|| Ok(translating(budget, SETS, build)?))
    }

    pub(crate) fn arithmetic(&self) -> Arithmetic {
        *self.arithmetic.get_or_init(|| Arithmetic::of(self.subject))
    }

    /// Whether the search of [`Problem::sizes`] counts as a proof, because the model has no other instances.
    pub(crate) fn is_exhaustible(&self) -> bool {
        // A derivation could not explain such a proof, whose instances are not the user's.
        let is_wanted = self.origin.is_none()
            && self.tuning.is_unrestricted()
            && !SEARCH_EXHAUSTIVE.is_skipped(self.tuning);
        let is_finite = largest_size(self.subject.architecture()) == Some(*self.sizes().end());
        is_wanted && is_finite && pinning::keeps_all_runs(self.subject)
    }

    /// Whether the searches of single instances have to wait for `search`. That gets to all instances of a finite family,
    /// unless they have too many states even for a turn that `is_unlimited`. It also finds the first initial state.
    pub(crate) fn awaits_search(&self, known: &Facts<'_>, is_unlimited: bool) -> bool {
        self.is_exhaustible() && !is_unlimited || known.lacks_start()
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
