//! Decides where the protocol keeps the state of each component type.
//!
//! Types form a *group* if the same rules create them, once each and side by side, and only one of them, the *leader*,
//! is known to other rules. A group becomes one component with a variable for each member. The state of a type that
//! every instance has exactly once becomes a shared variable.

use itertools::Itertools;
use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_rewriting_model::rule::{Atom, InstanceAtom, PredicateId, RuleId};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};

use crate::theory::MAX_VALUES;

/// The place of a type of the system in the protocol.
#[derive(Clone, Copy, Debug)]
pub(super) struct Home {
    /// The protocol's type that stands for the group.
    pub(super) host: TypeId,
    /// Whether the state is a shared variable. The component remains, without variables.
    pub(super) is_shared: bool,
    /// Whether the group has no other member.
    pub(super) is_alone: bool,
}

/// The places of all types.
pub(super) struct Layout {
    /// Whether the protocol has variables of its own. Otherwise it has the types and the states of the system.
    pub(super) is_regrouped: bool,
    pub(super) homes: IndexVec<TypeId, Home>,
    /// For each type of the protocol, the members of its group. The leader comes first.
    pub(super) groups: IndexVec<TypeId, Vec<TypeId>>,
    /// The initial states of each type of the system, unless an atom has others.
    pub(super) initial: IndexVec<TypeId, Vec<StateId>>,
}

/// An atom, with its rule and its position.
type Occurrence<'a> = (RuleId, usize, &'a InstanceAtom);

fn occurrences(system: &System) -> IndexVec<TypeId, Vec<Occurrence<'_>>> {
    let mut all: IndexVec<TypeId, Vec<_>> = system.types.iter().map(|_| Vec::new()).collect();
    for (id, rule) in system.rules.enumerate() {
        for (position, atom) in rule.atoms.iter().enumerate() {
            if let Atom::Instance(atom) = atom {
                all[atom.component].push((id, position, atom));
            }
        }
    }
    all
}

/// Whether another rule can refer to the component that an atom creates.
fn escapes(system: &System, (rule, _, atom): &Occurrence<'_>) -> bool {
    let rule = &system.rules[*rule];
    atom.variable.index() < rule.parameter_count
        || rule.predicate_atoms().any(|call| call.arguments.contains(&atom.variable))
}

/// Whether a predicate is the root, or is called only once by the root's only rule, as in a product. No rule may call
/// the root. Every rewriting tree then has one node of the predicate.
fn occurs_once(system: &System, predicate: PredicateId) -> bool {
    let callers = |callee: PredicateId| {
        let calls = system
            .rules
            .enumerate()
            .flat_map(|(id, rule)| rule.predicate_atoms().map(move |call| (id, call)));
        calls.filter(|(_, call)| call.predicate == callee).map(|(id, _)| id).collect_vec()
    };
    let at_root = &system.predicates[system.root].rules;
    let is_wrapped = at_root.len() == 1 && callers(predicate) == *at_root;
    callers(system.root).is_empty() && (predicate == system.root || is_wrapped)
}

/// Whether every instance has one component of a type, with the same initial states, and no quantifier ranges over it.
fn is_single(system: &System, ty: TypeId, own: &[Occurrence<'_>]) -> bool {
    let quantified = system.rules.iter().flat_map(|rule| &rule.interactions).flat_map(|it| &it.quantified);
    let mut ports = quantified.map(|term| Some(term.port)).unique();
    let Some((first, ..)) = own.first() else { return false };
    let creator = system.rules[*first].head;
    own.iter().map(|(rule, ..)| rule).eq(&system.predicates[creator].rules)
        && own.iter().map(|(.., atom)| &atom.initial).all_equal()
        && occurs_once(system, creator)
        && !ports.any(|port| system.types[ty].transitions.iter().any(|own| own.port == port))
}

impl Layout {
    fn new(system: &System, groups: Vec<Vec<TypeId>>, shared: &[TypeId], is_regrouped: bool) -> Layout {
        let members = groups.iter().enumerate().flat_map(|(host, group)| {
            let home = move |ty| Home {
                host: TypeId::new(host),
                is_shared: shared.contains(ty),
                is_alone: group.len() == 1,
            };
            group.iter().map(move |ty| (*ty, home(ty)))
        });
        let homes = members.sorted_by_key(|(ty, _)| *ty).map(|(_, home)| home).collect();
        let most_common = |own: &Vec<Occurrence<'_>>| {
            let all = own.iter().map(|(.., atom)| &atom.initial).sorted().dedup_with_count();
            all.max().map_or(vec![StateId::new(0)], |(_, states)| states.clone())
        };
        let initial = occurrences(system).iter().map(most_common).collect();
        Layout { is_regrouped, homes, groups: groups.into_iter().collect(), initial }
    }

    /// Returns the layout in which each type has its own components and states.
    pub(super) fn unchanged(system: &System) -> Layout {
        Layout::new(system, system.types.indices().map(|ty| vec![ty]).collect(), &[], false)
    }

    /// Returns the layout with groups and shared variables, unless there is neither a group nor a large type, or the
    /// type of some variable depends on the instance.
    pub(super) fn regrouped(system: &System) -> Option<Layout> {
        let all = occurrences(system);
        let (shared, others): (Vec<_>, Vec<_>) =
            system.types.indices().partition(|ty| is_single(system, *ty, &all[*ty]));
        let rules = |ty: &TypeId| all[*ty].iter().map(|(rule, ..)| *rule).collect_vec();
        let is_leader = |ty: &TypeId| all[*ty].iter().any(|own| escapes(system, own));
        let mut groups = shared.iter().map(|ty| vec![*ty]).collect_vec();
        for (rules, candidates) in others.into_iter().into_group_map_by(rules) {
            let members = candidates.into_iter().sorted_by_key(|ty| !is_leader(ty)).collect_vec();
            let is_adjacent = |nth: usize| {
                members.iter().map(|ty| all[*ty][nth].1).sorted().tuple_windows().all(|(x, y)| x + 1 == y)
            };
            let is_once = !rules.is_empty() && rules.iter().all_unique();
            if is_once && !members[1..].iter().any(is_leader) && (0..rules.len()).all(is_adjacent) {
                groups.push(members);
            } else {
                groups.extend(members.into_iter().map(|ty| vec![ty]));
            }
        }
        groups.sort();
        let is_typed = system.rules.iter().flat_map(|rule| &rule.variables).all(|own| own.types.len() == 1);
        let is_useful =
            groups.len() < system.types.len() || system.types.iter().any(|ty| ty.states.len() > MAX_VALUES);
        (is_typed && is_useful).then(|| Layout::new(system, groups, &shared, true))
    }

    /// Returns the leader of the group of a type.
    pub(super) fn leader(&self, ty: TypeId) -> TypeId {
        self.groups[self.homes[ty].host][0]
    }
}
