//! Enumerates the initial states: all values of the locals that satisfy the initial conditions.
//!
//! Each instance is handled by a backtracking search over its variables. A conjunct is evaluated as soon as
//! all its variables have values.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};

use super::evaluate::{NoValue, evaluate};
use super::step::State;
use crate::syntax::model::{Atom, Expr, InstanceId, System, Term};

/// The maximum number of values to try for the locals of one instance.
const MAX_INITIAL: usize = 1_000_000;

/// The maximum number of initial states of a system.
const MAX_INITIAL_STATES: usize = 1 << 22;

/// The number of values tried between two budget checks.
const TRIES_PER_CHECK: usize = 1 << 10;

/// The reason why the initial states could not be computed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoStart {
    /// There are too many initial states, or too many values to try.
    TooManyInitial,
    /// An initial condition of this instance could not be evaluated.
    NoValue(InstanceId, NoValue),
    /// The budget is exhausted.
    Stopped(Stop),
}

/// The limits of a search for initial values.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Quota {
    /// The number of solutions after which the search stops.
    pub wanted: usize,
    /// The maximum number of values to try.
    pub tries: usize,
}

impl Quota {
    /// The quota that finds all initial values, if [`MAX_INITIAL`] tries suffice.
    pub(crate) const ALL: Quota = Quota { wanted: usize::MAX, tries: MAX_INITIAL };
}

/// Returns the initial valuations of the locals of an instance.
///
/// # Errors
/// The search exceeds `quota.tries`, or a condition cannot be evaluated.
pub(crate) fn initial_values(
    system: &System,
    id: InstanceId,
    quota: Quota,
) -> Result<Vec<Vec<i64>>, NoStart> {
    search(system, id, &system.instances[id].bounds, quota, &Budget::unlimited())
}

/// Like [`initial_values`], but within `bounds` and `budget`.
fn search(
    system: &System,
    id: InstanceId,
    bounds: &[(i64, i64)],
    quota: Quota,
    budget: &Budget,
) -> Result<Vec<Vec<i64>>, NoStart> {
    let instance = &system.instances[id];
    let mut conjuncts = Vec::new();
    conjuncts_of(&system.agents[instance.agent].init, &mut conjuncts);
    conjuncts_of(&instance.init, &mut conjuncts);
    // `ready[n]` contains the conjuncts that can be evaluated once the first `n` variables have values.
    let mut ready: Vec<Vec<&Expr>> = vec![Vec::new(); instance.bounds.len() + 1];
    for conjunct in conjuncts {
        let mentioned = conjunct
            .select(|atom| if let Atom::Local(local) = atom { Some(local.index() + 1) } else { None });
        ready[mentioned.into_iter().max().unwrap_or(0)].push(conjunct);
    }
    let mut search =
        Search { ready: &ready, bounds, id, budget, quota, tried: 0, values: Vec::new(), found: Vec::new() };
    search.run().map(|()| search.found)
}

fn conjuncts_of<'a>(expr: &'a Expr, found: &mut Vec<&'a Expr>) {
    match expr {
        Term::All(all) => {
            for operand in all {
                conjuncts_of(operand, found);
            }
        }
        conjunct => found.push(conjunct),
    }
}

struct Search<'a> {
    ready: &'a [Vec<&'a Expr>],
    bounds: &'a [(i64, i64)],
    id: InstanceId,
    budget: &'a Budget,
    quota: Quota,
    tried: usize,
    values: Vec<i64>,
    found: Vec<Vec<i64>>,
}

impl Search<'_> {
    /// Runs the search. It is iterative, because there may be very many variables.
    fn run(&mut self) -> Result<(), NoStart> {
        if !self.holds()? {
            return Ok(());
        }
        loop {
            // Descend: try the smallest value of the next variable.
            let mut candidate = match self.bounds.get(self.values.len()) {
                Some((low, _)) => Some(*low),
                None => {
                    self.found.push(self.values.clone());
                    if self.found.len() >= self.quota.wanted {
                        return Ok(());
                    }
                    None
                }
            };
            // Advance: try the next value of the last variable that has values left.
            loop {
                let Some(value) = candidate else {
                    let Some(last) = self.values.pop() else { return Ok(()) };
                    candidate = Some(last.saturating_add(1));
                    continue;
                };
                let in_bounds = self.bounds.get(self.values.len()).is_some_and(|(_, high)| value <= *high);
                if !in_bounds {
                    candidate = None;
                    continue;
                }
                self.tried += 1;
                if self.tried > self.quota.tries {
                    return Err(NoStart::TooManyInitial);
                }
                if self.tried.is_multiple_of(TRIES_PER_CHECK) {
                    self.budget.check().map_err(NoStart::Stopped)?;
                }
                self.values.push(value);
                if self.holds()? {
                    break;
                }
                self.values.pop();
                candidate = Some(value.saturating_add(1));
            }
        }
    }

    /// Whether the conjuncts that have just become ready hold.
    fn holds(&self) -> Result<bool, NoStart> {
        let Some(conjuncts) = self.ready.get(self.values.len()) else { return Ok(true) };
        for conjunct in conjuncts {
            let mut atom = |atom| match atom {
                Atom::Local(local) => self.values.get(local.index()).copied().ok_or(NoValue::Missing),
                Atom::Myself => Ok(i64::from(self.id.number())),
                Atom::Message(_) | Atom::Property(_) | Atom::Channel => Err(NoValue::Missing),
            };
            if evaluate(conjunct, &mut atom).map_err(|reason| NoStart::NoValue(self.id, reason))? == 0 {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

/// Whether a state is initial.
pub fn is_initial(system: &System, state: &State) -> bool {
    let count = system.instances.len();
    let begins = |(id, locals): (InstanceId, &Vec<i64>)| {
        let bounds = &system.instances[id].bounds;
        let only: Vec<_> = locals
            .iter()
            .zip(bounds)
            .map(|(value, (low, high))| (*value.max(low), *value.min(high)))
            .collect();
        locals.len() == bounds.len()
            && search(system, id, &only, Quota { wanted: 1, tries: usize::MAX }, &Budget::unlimited())
                .is_ok_and(|found| !found.is_empty())
    };
    state.locations == vec![0; count]
        && state.locals.len() == count
        && system.instances.indices().zip(&state.locals).all(begins)
}

/// The initial states of a system: all combinations of the initial values of its instances. States are built
/// on demand.
#[derive(Clone, Debug)]
pub struct InitialStates {
    values: IndexVec<InstanceId, Vec<Vec<i64>>>,
    len: usize,
}

impl InitialStates {
    /// Returns the number of states, which is at most [`MAX_INITIAL_STATES`].
    pub fn len(&self) -> usize {
        self.len
    }

    /// Whether there is no initial state.
    pub fn is_empty(&self) -> bool {
        self.len == 0
    }

    /// Returns the initial values of the locals of an instance.
    pub fn of(&self, id: InstanceId) -> &[Vec<i64>] {
        &self.values[id]
    }

    /// Returns the state with the zero-based index `number`. The last instance varies fastest.
    pub fn get(&self, number: usize) -> Option<State> {
        (number < self.len).then(|| self.nth(number))
    }

    /// Returns all states, in index order.
    pub fn iter(&self) -> impl ExactSizeIterator<Item = State> + '_ {
        (0..self.len).map(|number| self.nth(number))
    }

    fn nth(&self, mut number: usize) -> State {
        let mut locals = vec![Vec::new(); self.values.len()];
        for (at, of_agent) in locals.iter_mut().enumerate().rev() {
            let values = &self.values[InstanceId::new(at)];
            of_agent.clone_from(&values[number % values.len()]);
            number /= values.len();
        }
        State { locations: vec![0; locals.len()], locals }
    }
}

/// Computes the initial states.
///
/// # Errors
/// There are more than [`MAX_INITIAL_STATES`], a condition cannot be evaluated, or the budget is exhausted.
pub fn initial_states(system: &System, budget: &Budget) -> Result<InitialStates, NoStart> {
    let mut states = InitialStates { values: IndexVec::new(), len: 1 };
    for (id, instance) in system.instances.enumerate() {
        let values = search(system, id, &instance.bounds, Quota::ALL, budget)?;
        states.len = states.len.saturating_mul(values.len());
        if states.len > MAX_INITIAL_STATES {
            return Err(NoStart::TooManyInitial);
        }
        states.values.push(values);
    }
    Ok(states)
}
