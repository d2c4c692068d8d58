//! Compares triples with the interpreter. The two share nothing but the model, and their state spaces must be
//! strongly bisimilar, including termination and the participants of each step.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_ccs::program::encode;
use paramcheck_ccs::semantics::explore::explore;
use paramcheck_ccs::semantics::lts::Transition;
use paramcheck_ccs::syntax::model::{LabelId, System, Term, TermId};
use paramcheck_ccs::syntax::{Language, load};
use paramcheck_checker::verdict::search_one;
use paramcheck_equivalence::compare::{are_bisimilar, minimize_with_termination};
use paramcheck_explicit::interpreter::Interpreter;
use paramcheck_explicit::system::{Packed, TransitionSystem};
use paramcheck_program::Structure;
use paramcheck_program::command::Commands;
use paramcheck_program::evolution::Evolution;
use paramcheck_program::triple::{Action, NotEncoded, Triple};
use paramcheck_reference::Schedule;
use paramcheck_reference::graph::Graph;
use paramcheck_reference::lts::Lts;
use paramcheck_test_support::models::ccs::Generator;
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_test_support::verdicts::{id, steps};

use super::class_transitions;
use crate::suite::support::scheduled;

/// Random systems with more states are skipped.
const MAX_STATES: usize = 400;

pub(super) fn structure(system: &System) -> Structure {
    let structure = encode(system, &Budget::unlimited()).unwrap();
    check_well_formed(&structure);
    structure
}

pub(super) fn lts(structure: &Structure, most: usize) -> Lts {
    Evolution::new(structure).lts(most, &Budget::unlimited()).0
}

/// Asserts the documented invariants of a structure.
fn check_well_formed(structure: &Structure) {
    let mut owner = std::collections::BTreeMap::new();
    for (id, counter) in structure.counters.enumerate() {
        assert!(counter.parent.is_none_or(|parent| parent < id));
        assert!(counter.initial.index() < counter.locations.len());
        let mut names: Vec<&str> = counter.locations.iter().map(|one| one.name.as_str()).collect();
        let mut contents: Vec<_> = counter.locations.iter().map(|one| (&one.offers, one.is_final)).collect();
        for location in &counter.locations {
            assert!(location.offers.is_sorted_by(|one, other| one < other));
            for offer in &location.offers {
                assert!(offer.0 > 0);
                assert_eq!(*owner.entry(*offer).or_insert(id), id, "an id is of one counter");
            }
        }
        names.sort_unstable();
        contents.sort_unstable();
        assert!(names.is_sorted_by(|one, other| one < other), "{names:?}");
        assert!(contents.is_sorted_by(|one, other| one < other));
    }
    let names: std::collections::BTreeSet<&str> =
        structure.counters.iter().map(|counter| counter.name.as_str()).collect();
    assert_eq!(names.len(), structure.counters.len());
    for agent in &structure.agents {
        assert_eq!(structure.counters[agent.counter].parent, None);
        assert_eq!(structure.counters[agent.counter].name, agent.name);
    }
    let mut silent: Vec<&Triple> = Vec::new();
    for triple in &structure.triples {
        assert!(triple.entry.is_sorted_by(|one, other| one.0 < other.0));
        assert!(triple.exit.is_sorted_by(|one, other| one.0 < other.0));
        assert!(triple.agents.is_sorted_by(|one, other| one < other));
        assert!(!triple.entry.is_empty() && !triple.exit.is_empty());
        for (counter, location) in &triple.exit {
            assert!(location.index() < structure.counters[*counter].locations.len());
        }
        if triple.action == Action::Join {
            // The composition, then its operands.
            let (composition, operands) = triple.entry.split_first().unwrap();
            assert!(!operands.is_empty() && !structure.is_done(composition.0, composition.1));
            for (counter, offer) in operands {
                assert_eq!(structure.counters[*counter].parent, Some(composition.0));
                assert!(structure.is_done(*counter, *offer));
            }
        }
        if triple.label().is_none() {
            for before in &silent {
                assert!(!triple.may_enable(structure, before), "{triple:?} enables one before it");
            }
            silent.push(triple);
        }
    }
}

/// Adds the participating agents to each label.
pub(super) fn with_agents(lts: &Lts) -> Lts {
    let mut labels: IndexVec<LabelId, String> = IndexVec::new();
    let mut ids = std::collections::BTreeMap::new();
    let mut result = Lts::default();
    let no_agents = result.agent_set(&[]);
    for state in 0..lts.states() as u32 {
        result.add_state(lts.is_terminated(state));
    }
    for state in 0..lts.states() as u32 {
        let mut own = Vec::new();
        for one in lts.transitions(state) {
            let text = format!("{} {:?}", lts.labels[one.label], lts.agent_sets[one.agents]);
            let label = *ids.entry(text).or_insert_with_key(|text| labels.push(text.clone()));
            own.push(Transition { label, target: one.target, agents: no_agents });
        }
        result.expand(own);
    }
    result.labels = labels;
    result
}

/// The state spaces of the triples and of the interpreter, or `None` if they are too large to compare.
fn both(system: &System, most: usize, context: &str) -> Option<(Lts, Lts)> {
    let reference = explore(system, most, &Budget::unlimited()).lts;
    if reference.incomplete.is_some() {
        return None;
    }
    // Triples may distinguish states that the interpreter identifies, and vice versa.
    let structure = structure(system);
    let own = lts(&structure, 4 * most);
    assert_eq!(own.incomplete, None, "{context}");
    assert_eq!(own.agents, reference.agents, "{context}");
    same_as_commands(&structure, &own, context);
    Some((own, reference))
}

/// The commands have the same states and transitions, in the same order.
fn same_as_commands(structure: &Structure, own: &Lts, context: &str) {
    let budget = &Budget::unlimited();
    let system =
        Interpreter::new(Commands::of_triples(structure, Schedule::Any, budget).unwrap().into(), budget)
            .unwrap();
    let triples: Vec<_> = structure.steps().map(|(_, triple)| triple).collect();
    let packed = Graph::of(system.initial_states(&system.program.initial, 1).unwrap(), |state: &Packed| {
        let mut steps = Vec::new();
        let _ = system.successors(state, None, &mut <_>::default(), &mut |action, next| {
            steps.push((triples[action as usize], next));
            ControlFlow::Continue(())
        });
        steps
    });
    assert_eq!(packed.states.len(), own.states(), "{context}");
    for (number, (state, steps)) in (0..).zip(packed.states.iter().zip(&packed.transitions)) {
        assert_eq!(
            system.holds(&system.program.is_terminated, state),
            own.is_terminated(number),
            "{context}"
        );
        let found: BTreeSet<_> = steps
            .iter()
            .map(|(triple, target)| (triple.label().unwrap(), *target as u32, &triple.agents))
            .collect();
        let shown = |one: &Transition| (one.label, one.target, &own.agent_sets[one.agents]);
        assert_eq!(found, own.transitions(number).iter().map(shown).collect(), "{context}");
    }
}

/// Asserts that both state spaces are bisimilar. Returns `false` if they are too large to compare.
fn agree(system: &System, most: usize, context: &str) -> bool {
    let Some((own, reference)) = both(system, most, context) else { return false };
    let own = with_agents(&own);
    let reference = with_agents(&reference);
    assert!(are_bisimilar(&own, &reference, &Budget::unlimited()).unwrap(), "{context}");
    true
}

#[test]
fn triples_of_the_corpus_are_bisimilar_and_of_the_right_size() {
    for (name, results) in super::models() {
        let system = super::system(&name);
        assert!(agree(&system, 20_000, &name), "{name}");
        let (own, _) = both(&system, 20_000, &name).unwrap();
        let classes = minimize_with_termination(&own, &Budget::unlimited()).unwrap().blocks;
        let found =
            [classes.iter().max().map_or(0, |class| *class as usize + 1), class_transitions(&own, &classes)];
        let right = ["classes", "class-transitions"].map(|key| results[key].as_u64().unwrap() as usize);
        assert_eq!(found, right, "{name}: classes, transitions between them");
    }
}

#[test]
fn triples_of_the_examples_are_bisimilar() {
    let mut count = 0;
    for folder in ["ccs", "chor"] {
        let folder = root().join("examples").join(folder);
        for entry in std::fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let Some(language) =
                path.extension().and_then(|end| end.to_str()).and_then(Language::of_extension)
            else {
                continue;
            };
            let system = load(&std::fs::read_to_string(&path).unwrap(), language).system.unwrap();
            count += usize::from(agree(&system, 20_000, &path.display().to_string()));
        }
    }
    assert!(count > 20, "{count}");
}

#[test]
fn checks_of_the_corpus_are_decided_from_triples() {
    for case in super::cases() {
        super::compare(&case, &super::system(&case.file), |check, schedule| {
            let model =
                &*scheduled(&super::text(&case.file), super::language_of(case.file.as_ref()), schedule);
            let (result, _) =
                search_one(model, id(model, &check.name), &<_>::default(), &Budget::unlimited()).unwrap();
            (result.verdict().name(), steps(&result))
        });
    }
}

/// The numbers of triples by kind: single actions, synchronizations, joins and starts.
fn counted(text: &str) -> [usize; 4] {
    let structure = structure(&load(text, Language::Ccs).system.unwrap());
    let mut counts = [0; 4];
    for triple in &structure.triples {
        let kind = match triple.action {
            Action::Step(_) if triple.entry.len() == 1 => 0,
            Action::Step(_) => 1,
            Action::Join => 2,
            Action::Start => 3,
        };
        counts[kind] += 1;
    }
    counts
}

#[test]
fn triples_are_prefixes_tuples_joins_and_starts() {
    for n in 1..8 {
        // Agents that never synchronize.
        assert_eq!(counted(&format!("system (a.b.0) ^ {n};")), [2 * n, 0, 0, n]);
        // Every agent can synchronize with every agent of the other kind.
        assert_eq!(counted(&format!("system (a.0) ^ {n} | ('a.b.0) ^ 3;")), [n + 6, 3 * n, 0, n + 3]);
        // The same within one agent.
        assert_eq!(counted(&format!("system ((a.0) ^ {n} | 'a.b.0); c.0;")).iter().sum::<usize>(), {
            // The copies are operands of an inner composition, with a join of its own.
            let joins = 2;
            (n + 3) + n + joins + 1
        });
        // All agents synchronize, and each has two occurrences of `a`.
        let operands = vec!["a.b.a.0"; n + 1].join(" |[a]| ");
        assert_eq!(counted(&format!("system {operands};")), [n + 1, 1 << (n + 1), 0, n + 1]);
        // A choice copies the triples that can come first, alone or synchronized.
        assert_eq!(counted("system (a.0 | 'a.0) + b.0;"), [2 + 3 + 1, 1, 1, 1]);
    }
    for cells in 2..12 {
        // Each cell has one visible `a` and two visible `b`, and passes its token on from two locations.
        assert_eq!(counted(&super::scheduler(cells)), [3 * cells, 2 * cells, 0, cells]);
    }
}

/// The system of a term that is a chain of prefixes.
fn chain(length: usize) -> System {
    let mut system = load("system a.0;", Language::Ccs).system.unwrap();
    let label = LabelId::new(1);
    let mut last = TermId::new(0);
    system.terms = std::iter::once(Term::Nil).collect();
    for _ in 0..length {
        last = system.terms.push(Term::Prefix(label, last));
    }
    system.root = last;
    system
}

#[test]
fn terms_may_be_deep_and_there_are_limits() {
    let budget = Budget::unlimited();
    let deep = encode(&chain(100_000), &budget).unwrap();
    assert_eq!(deep.triples.len(), 100_001);
    let pairs = load("system (a.0) ^ 1001 | ('a.0) ^ 1001;", Language::Ccs).system.unwrap();
    assert_eq!(encode(&pairs, &budget), Err(NotEncoded::Triples));
    let ended = Budget::for_duration(std::time::Duration::ZERO);
    assert_eq!(encode(&chain(100_000), &ended), Err(NotEncoded::Stopped(Stop::Time)));
    // Parallel compositions nested through constants.
    let mut text = "P0 = a.0;\n".to_owned();
    for level in 0..1_000 {
        text.push_str(&format!("P{} = b.(P{level} | c.0);\n", level + 1));
    }
    let nested = load(&(text + "system P1000;\n"), Language::Ccs).system.unwrap();
    assert_eq!(encode(&nested, &budget).unwrap().triples.len(), 1 + 3 * 1_000 + 1);
}

/// The rest of a choice among n processes appears in each of n places, which takes n² ids.
#[test]
#[ignore = "it has to reach the limit"]
fn slow_the_conditions_of_triples_are_limited() {
    let budget = Budget::unlimited();
    let mut text = String::new();
    for level in 0..6_000 {
        text.push_str(&format!("P{level} = a.P{level} + P{};\n", level + 1));
    }
    let wide = load(&(text + "P6000 = a.0; system P0;\n"), Language::Ccs).system.unwrap();
    assert_eq!(encode(&wide, &budget).unwrap_err(), NotEncoded::Conditions);
}

/// A random system.
pub(crate) fn random(seed: u64) -> (System, String) {
    let mut random = Generator::new(seed);
    let (text, language) = match seed % 4 {
        3 => (format!("system {}; a@x;\n", random.choreography(4)), Language::Chor),
        _ => (random.file(), Language::Ccs),
    };
    (load(&text, language).system.unwrap_or_else(|| panic!("{text}")), text)
}

#[test]
fn triples_of_random_systems_are_bisimilar() {
    let seeds = seeds(400, 400);
    let systems = seeds.clone().count() as u64;
    let compared = seeds.filter(|seed| {
        let (system, text) = random(*seed);
        agree(&system, MAX_STATES, &text)
    });
    let compared = compared.count() as u64;
    assert_enough!(compared * 10 > systems * 8, "{compared}");
}

#[test]
fn constants_that_double_each_other_are_not_unfolded() {
    let doubling: String = (0..300).map(|n| format!("K{n} = K{0} + K{0};\n", n + 1)).collect();
    let text = format!("{doubling}K300 = a.0;\nsystem K0; check deadlock;");
    let system = load(&text, Language::Ccs).system.unwrap();
    let structure = encode(&system, &Budget::unlimited()).unwrap();
    // The start, and one action.
    assert_eq!(structure.triples.len(), 2);
}
