//! Advice for unknown results: following it leads to a verdict.

use std::time::Duration;

use paramcheck_rewriting_check::verdict::advice::{Advice, Suggestion, advise};
use paramcheck_rewriting_check::verdict::{InvariantChoice, Status, Tuning, Unresolved, decide};
use paramcheck_rewriting_invariants::kind::InvariantKind;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::history::{History, with_history};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::Budget;

use super::support::scale::is_long;
use super::support::system;

const PIPE: &str = include_str!("../cases/open/pipe.rs");
const PIPE_CLOSED: &str = include_str!("../cases/open/pipe-closed.rs");
const LOCK_COUPLING: &str = include_str!("../cases/open/lock-coupling.rs");
const DETECTION: &str = include_str!("../cases/open/detection.rs");
const TWO_CELLS: &str = include_str!("../cases/open/two-cells.rs");
const FIFO: &str = include_str!("../../examples/chains/fifo.rws");
const ONE_PORT: &str = include_str!("../../examples/unknown/one-port.rws");
const TWO_PORTS: &str = include_str!("../../examples/modeling/phase-ports.rws");
const VOTES: &str = include_str!("../../examples/unknown/votes.rws");
const WHOSE_VOTE: &str = include_str!("../../examples/unknown/whose-vote.rws");
const THIEF: &str = include_str!("../cases/classic/loose-mutex-thief.rs");

/// Checks an error whose result is unknown, and returns the advice. Lemmas are disabled, as with MONA,
/// because they prove most of these small models.
fn open(text: &str, error: &str, options: &Tuning) -> (System, NamedError, Unresolved, Advice) {
    let system = system(text);
    let error = system.error_named(error).unwrap();
    let invariants = InvariantChoice { clauses: false, ..options.invariants.clone() };
    let by_sets = Tuning { invariants, ..options.clone() };
    let Status::Unknown(unknown) = decide(&system, &error, &by_sets).unwrap().status else {
        panic!("{} is not open", error.name)
    };
    let advice = advise(&system, &error, &unknown, options);
    (system, error, unknown, advice)
}

/// A low state limit: these tests need no long search.
fn fast() -> Tuning {
    Tuning { max_states: 20_000, ..Tuning::default() }
}

#[test]
fn suggested_history_states_give_a_proof() {
    let cases = [
        (PIPE, "late", "Cell", "eof"),
        (PIPE, "deadlock", "Cell", "eof"),
        (LOCK_COUPLING, "overtake", "Cell", "r"),
        (FIFO, "overtaken", "Cell", "a"),
    ];
    for (text, error, component, state) in cases {
        let (system, error, _, advice) = open(text, error, &fast());
        let [Suggestion::History(found)] = &advice.suggestions[..] else {
            panic!("{:?}", advice.suggestions)
        };
        let [memory] = &found.memories[..] else { panic!("{found:?}") };
        let History::Visited(visited) = memory.history else { panic!("{found:?}") };
        assert_eq!(system.state_name(memory.component, visited), format!("{component}.{state}"));
        let after = with_history(&system, &error, memory.component, memory.history).unwrap();
        assert_eq!((&after.system, &after.error), (&found.system, &found.error));
        is_proved(&after.system, &after.error);
    }
}

fn is_proved(system: &System, error: &NamedError) {
    let status = decide(system, error, &Tuning::default()).unwrap().status;
    let Status::Proved(proved) = status else { panic!("{}: {status:?}", error.name) };
    assert!(proved.certificate.is_some());
}

/// History states in a single component type do not suffice here.
#[test]
fn two_types_may_need_history_states() {
    let (system, error, _, advice) = open(TWO_CELLS, "late", &fast());
    let [Suggestion::History(found)] = &advice.suggestions[..] else { panic!("{:?}", advice.suggestions) };
    let visited = found.memories.iter().map(|memory| match memory.history {
        History::Visited(state) => system.state_name(memory.component, state),
        History::CameBy(_) => panic!("{memory:?}"),
    });
    assert_eq!(visited.collect::<Vec<_>>(), ["Shelf.mark", "Cell.eof"]);
    is_proved(&found.system, &found.error);
    // Without lemmas, neither history suffices alone.
    let mut by_sets = fast();
    by_sets.invariants.clauses = false;
    for memory in found.memories.iter().filter(|_| is_long()) {
        let after = with_history(&system, &error, memory.component, memory.history).unwrap();
        let status = decide(&after.system, &after.error, &by_sets).unwrap().status;
        assert!(matches!(status, Status::Unknown(_)), "{memory:?}: {status:?}");
    }
}

/// The search for advice is limited by work, so extra time changes nothing. An expired budget gives less
/// advice.
#[test]
fn advice_does_not_depend_on_time() {
    let hour = Budget::for_duration(Duration::from_secs(3600));
    let slow = is_long().then_some((TWO_CELLS, "late"));
    for (text, error) in [(PIPE, "late")].into_iter().chain(slow) {
        let (system, error, unknown, advice) = open(text, error, &fast());
        let again = advise(&system, &error, &unknown, &Tuning { budget: hour.clone(), ..fast() });
        assert_eq!(again.suggestions, advice.suggestions, "{}", error.name);
        let over = Budget::for_duration(Duration::ZERO);
        let less = advise(&system, &error, &unknown, &Tuning { budget: over, ..fast() });
        assert_eq!(less.suggestions, [], "{}", error.name);
    }
}

/// If no history gives a proof, the advice still names the states that could be recorded.
#[test]
#[ignore = "the search for advice is long"]
fn slow_possible_history_states_are_named() {
    let (system, _, _, advice) = open(DETECTION, "early", &fast());
    // No invariant of any kind excludes this error, so larger bounds are not suggested.
    let [Suggestion::Order(memorable), Suggestion::Sizes(_)] = &advice.suggestions[..] else {
        panic!("{advice:?}")
    };
    let names = memorable
        .iter()
        .flat_map(|(component, states)| states.iter().map(|&state| system.state_name(*component, state)));
    let names: Vec<String> = names.collect();
    assert_eq!(names, ["Node.ab", "Node.pw", "Node.pb", "Tok.no", "Tok.w", "Tok.b"]);
}

/// The model omits the steps that cannot follow the end mark, as a user would. Its errors are unchanged.
#[test]
fn the_advice_can_be_followed_by_hand() {
    let system = system(PIPE_CLOSED);
    for error in ["deadlock", "late", "twoeof", "losteof"] {
        let error = system.error_named(error).unwrap();
        let status = decide(&system, &error, &fast()).unwrap().status;
        assert!(matches!(status, Status::Proved(_)), "{}: {status:?}", error.name);
    }
}

#[test]
fn the_nearest_reachable_state_is_reported() {
    let (_, _, unknown, advice) = open(PIPE, "late", &fast());
    let candidate = unknown.potential_counterexample.unwrap();
    let nearest = advice.nearest.unwrap();
    assert!(nearest.is_of_all);
    let [differing] = nearest.differing[..] else { panic!("{nearest:?}") };
    assert_eq!(candidate.net.components()[differing].name, "Cell#2");
}

#[test]
fn the_default_invariants_are_advised_if_they_were_not_tried() {
    // The default invariants prove this error; traps alone do not.
    let invariants = InvariantChoice::only([InvariantKind::TRAP]);
    let options = Tuning { invariants, ..fast() };
    let (_, _, _, advice) = open(THIEF, "lost", &options);
    assert_eq!(advice.suggestions, [Suggestion::DefaultInvariants]);
}

#[test]
#[ignore = "the search for advice is long"]
fn slow_a_higher_state_limit_is_suggested() {
    let options = Tuning { max_states: 5_000, sweep_states: Some(0), ..Tuning::default() };
    let text = format!("{PIPE} error many = late & #empty >= 15; error stuck = deadlock & #empty >= 15;");
    let suggestions = |error| {
        let (_, _, unknown, advice) = open(&text, error, &options);
        assert_eq!(unknown.why.reason, paramcheck_interface::Reason::StateLimit);
        assert!(advice.nearest.is_some_and(|nearest| !nearest.is_of_all));
        advice.suggestions
    };
    assert_eq!(suggestions("many").first(), Some(&Suggestion::States(50_000)));
    let found = suggestions("stuck");
    let is_as_expected =
        matches!(found[..], [Suggestion::States(50_000), Suggestion::Stubborn, Suggestion::History(_)]);
    assert!(is_as_expected, "{found:?}");
}

/// Separate ports per phase give a proof. They also prove a two-phase barrier in a tree, but slowly.
#[test]
#[ignore = "the search for advice is long"]
fn slow_a_port_is_split_by_phase() {
    let (system, error, _, advice) = open(ONE_PORT, "late", &fast());
    let [Suggestion::SplitPorts(found)] = &advice.suggestions[..] else { panic!("{:?}", advice.suggestions) };
    assert_eq!((found.never_fired.all, found.never_fired.never, found.never_fired.others), (8, 4, 3));
    assert!(found.phases.mixes(&found.never_fired.example.combination));
    assert_eq!(found.ports.len(), 4);
    let split = found.phases.split(&system);
    let status = decide(&split, &error, &Tuning::default()).unwrap().status;
    assert!(matches!(&status, Status::Proved(proved) if proved.certificate.is_some()), "{status:?}");
    // The same change, made by hand.
    let by_hand = super::support::system(TWO_PORTS);
    let status = decide(&by_hand, &by_hand.error_named("late").unwrap(), &fast()).unwrap().status;
    assert!(matches!(status, Status::Proved(_)), "{status:?}");
}

#[test]
fn ports_are_not_split_before_dead_interactions_were_tried() {
    let invariants = InvariantChoice { dead_interactions: false, ..InvariantChoice::default() };
    let (_, _, _, advice) = open(ONE_PORT, "late", &Tuning { invariants, ..fast() });
    assert!(!advice.suggestions.iter().any(|one| matches!(one, Suggestion::SplitPorts(_))), "{advice:?}");
}

/// Following the advice about invariants terminates: no choice is suggested twice.
#[test]
fn advice_about_invariants_is_not_circular() {
    let mut followed = 0;
    let slow = [(DETECTION, "early"), (THIEF, "two")].into_iter().filter(|_| is_long());
    for (text, error) in [(PIPE, "late"), (FIFO, "overtaken")].into_iter().chain(slow) {
        let system = system(text);
        let Some(error) = system.error_named(error).or_else(|| system.errors.iter().next().cloned()) else {
            continue;
        };
        for first in [
            InvariantChoice::default(),
            InvariantChoice::only([InvariantKind::TRAP]),
            InvariantChoice {
                dead_interactions: true,
                clauses: true,
                ..InvariantChoice::only([InvariantKind::MUTEX])
            },
        ] {
            let mut tried: Vec<InvariantChoice> = vec![first];
            loop {
                let invariants = tried.last().unwrap().clone();
                let options = Tuning { invariants, max_states: 2_000, ..Tuning::default() };
                let Status::Unknown(unknown) = decide(&system, &error, &options).unwrap().status else {
                    break;
                };
                let advice = advise(&system, &error, &unknown, &options);
                let next = advice.suggestions.iter().find_map(|suggestion| match suggestion {
                    Suggestion::DefaultInvariants => Some(InvariantChoice::default()),
                    Suggestion::Invariants(kinds) => Some(InvariantChoice {
                        dead_interactions: true,
                        clauses: true,
                        ..InvariantChoice::only(kinds.iter().copied())
                    }),
                    _ => None,
                });
                let Some(next) = next else { break };
                assert!(!tried.contains(&next), "{}: {next:?} after {tried:?}", error.name);
                tried.push(next);
                followed += 1;
            }
        }
    }
    assert!(followed > 0);
}

/// The model counts votes without recording the voters. The advice is to record them, which gives a proof.
#[test]
#[ignore = "the search for advice is long"]
fn slow_one_port_per_partner_is_suggested() {
    let (system, _, _, advice) = open(VOTES, "mixed", &fast());
    let found = advice.suggestions.iter().find_map(|one| match one {
        Suggestion::PortPerPartner(shared) => Some(shared),
        _ => None,
    });
    let shared = found.unwrap_or_else(|| panic!("{advice:?}"));
    let rule = &system.rules[shared.rule];
    let partners: Vec<&str> = shared.partners.iter().map(|one| rule.variables[*one].name.as_str()).collect();
    assert_eq!(system.ports[shared.port].to_string(), "vote");
    assert_eq!((rule.label.as_str(), &partners[..]), ("Main.1", &["y", "z"][..]));
    let after = self::system(WHOSE_VOTE);
    is_proved(&after, &after.error_named("mixed").unwrap());
}
