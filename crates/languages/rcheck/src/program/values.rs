//! Value analysis, which overapproximates the possible values of each local.
//!
//! A local can have its initial values and any value assigned to it: constants, values of other locals, and
//! values that any agent sends in a message. The result of arithmetic can be any value of its type. Smaller
//! sets give NuSMV smaller decision diagrams.

use std::collections::BTreeSet;

use paramcheck_base::index::IndexVec;

use crate::syntax::model::{Atom, Expr, InstanceId, LocalId, MessageId, System, Term, Type};

/// The maximum size of a set. Larger sets are replaced by the whole type.
const MAX_VALUES: usize = 64;

/// The values of a variable; `None` stands for the whole type.
type Set = Option<BTreeSet<i64>>;

/// The possible values of each instance's locals and of the message variables.
pub(super) struct Values {
    locals: IndexVec<InstanceId, IndexVec<LocalId, Set>>,
    messages: IndexVec<MessageId, Set>,
}

impl Values {
    pub(super) fn new(system: &System) -> Values {
        let of_instance = |instance: &crate::syntax::model::Instance| {
            let initial = |&(low, high): &(i64, i64)| {
                (low <= high && high.abs_diff(low) < MAX_VALUES as u64).then(|| (low..=high).collect())
            };
            instance.bounds.iter().map(initial).collect()
        };
        let mut values = Values {
            locals: system.instances.iter().map(of_instance).collect(),
            messages: system.messages.iter().map(|_| Some(BTreeSet::new())).collect(),
        };
        while values.grow(system) {}
        values
    }

    /// Returns the values of a local; `None` stands for the whole type.
    pub(super) fn of(&self, id: InstanceId, local: LocalId) -> Option<&BTreeSet<i64>> {
        self.locals[id][local].as_ref()
    }

    /// Adds the values that one more step can produce. Returns whether any set grew.
    fn grow(&mut self, system: &System) -> bool {
        let mut has_grown = false;
        for id in system.instances.indices() {
            let agent = system.agent_of(id);
            for command in &agent.commands {
                for (variable, term) in &command.data {
                    let more = self.values(id, term);
                    has_grown |= add(&mut self.messages[*variable], more);
                }
                for (local, term) in &command.update {
                    let mut more = self.values(id, term);
                    // A value out of range is a runtime error.
                    if let ty @ Type::Range(..) = agent.locals[*local].ty
                        && let (Some(more), Some((low, high))) = (&mut more, system.bounds(ty))
                    {
                        more.retain(|value| (low..=high).contains(value));
                    }
                    has_grown |= add(&mut self.locals[id][*local], more);
                }
            }
        }
        has_grown
    }

    fn values(&self, id: InstanceId, term: &Expr) -> Set {
        match term {
            Term::Constant(value) => Some(BTreeSet::from([*value])),
            Term::Atom(Atom::Local(local)) => self.locals[id][*local].clone(),
            Term::Atom(Atom::Message(variable)) => self.messages[*variable].clone(),
            Term::Atom(Atom::Myself) => Some(BTreeSet::from([i64::from(id.number())])),
            Term::Not(_)
            | Term::All(_)
            | Term::Any(_)
            | Term::Implies(..)
            | Term::Iff(..)
            | Term::Compare(..) => Some(BTreeSet::from([0, 1])),
            Term::Atom(Atom::Property(_) | Atom::Channel) | Term::Negative(_) | Term::Compute(..) => None,
        }
    }
}

/// Adds values to a set. Returns whether it grew.
fn add(set: &mut Set, more: Set) -> bool {
    let Some(values) = set else { return false };
    let before = values.len();
    values.extend(more.iter().flatten());
    if more.is_some() && values.len() <= MAX_VALUES {
        return values.len() > before;
    }
    *set = None;
    true
}
