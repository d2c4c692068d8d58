use paramcheck_base::limits::Budget;
use paramcheck_ccs_model::{Language, show};
use paramcheck_reference::Schedule;

use crate::verdict::tests::{Setup, decide};
use crate::verdict::{MAX_LTS_STATES, ProcessChecker, ProcessChecks};

/// For each configuration and each property, the actions that no state offers.
fn never_offered(text: &str) -> Vec<Vec<Vec<String>>> {
    let system = paramcheck_ccs_model::load(text, Language::Ccs).system.unwrap();
    let process = ProcessChecks { name: "offered", system: &system, checks: &system.checks };
    let names = |never: Vec<Vec<_>>| {
        never.iter().map(|labels: &Vec<_>| show::action(&system, labels)).collect::<Vec<String>>()
    };
    let mut found = Vec::new();
    // With a limit of one state, only the engine explores.
    for max_lts_states in [MAX_LTS_STATES, 1] {
        for schedule in [Schedule::Any, Schedule::RoundRobin] {
            let options = Setup { max_lts_states, schedule, ..Setup::default() };
            found.push(decide(None, text, &options).never_offered.into_iter().map(names).collect());
        }
    }
    let budget = Budget::unlimited();
    let by_rules = ProcessChecker::new(process, Schedule::Any, &<_>::default(), &budget).decide_from(None);
    found.push(by_rules.never_offered.into_iter().map(names).collect());
    found
}

#[test]
fn actions_that_no_state_offers_are_found_in_every_way() {
    let text = "P = get.get.enter.P; L = 'get.0; Q = a.b.Q;
        system (P | L | Q) \\ {get};
        check never = always !(did enter | can enter) & !(can a & can b);
        check both = always !did enter & !(can a & can b) | did get;
        check offered = always !(did a & can a);
        check deadlock;
        check late = eventually did enter;";
    let found = never_offered(text);
    assert_eq!(found.len(), 5);
    for found in found {
        let expected: [&[&str]; 5] = [&[], &["enter", "get"], &[], &[], &["enter"]];
        let sorted: Vec<Vec<String>> = found
            .into_iter()
            .map(|mut names| {
                names.sort();
                names
            })
            .collect();
        assert_eq!(sorted, expected);
    }
}

#[test]
fn incomplete_searches_report_no_actions() {
    let text = "A = a.A; B = b.c.d.0; system A | B; check never = always !did d;";
    let options = Setup { max_states: 2, ..Setup::default() };
    assert_eq!(decide(None, text, &options).never_offered, [Vec::<super::ActionLabels>::new()]);
}
