//! Enumerations with more values than one field can hold, in random models.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_translation::theory::{MAX_SYMBOLS, Translation};
use paramcheck_rewriting_translation::validation::{Properties, Safety, Validator};

/// In this model, `@` stands for a random value, `%` for half of all values, and `$` for all.
const TEMPLATE: &str = "type E = {$}; var e: E = any; var f: E = @; var maybe: E? = none; var part: {%} = any;
    component P { states $; init @, @; var x: E = @; % -go-> @; % -go-> @; % -see-> @ { x := state; } @ -> @; }
    link next(x, y) = <go(x) see(y)>; system ring P[@], many P by next;
    action copy(p: P) when p.state in {%} { e := p.state; p.x := e; maybe := f; }
    action narrow() when maybe != none { part := maybe; }
    action choose(p: P) when p.x != e { p.state := if f in {%} then @ else part; f := any; }
    action everyone() when #@ == 0 { for p in P { p.state := p.x; } }
    error some = exists p in P: p.state in {%}; invariant always_some = exists p in P: p.state in {%};
    error same = e == f | part == e; invariant always_same = e == f | part == e;
    error counted = #@ + #@ >= 1; invariant always_counted = count(p in P: p.x in {%}) >= 1;";

fn names(count: usize) -> impl Iterator<Item = String> {
    (0..count).map(|number| format!("v{number}"))
}

#[test]
fn the_theory_of_a_large_enumeration_is_valid() {
    let budget = &Budget::unlimited();
    // Two digits have 66, 66 and 132 pairs of values.
    for count in [65, 66, 130] {
        let mut random = Random::new(count as u64);
        let mut text = String::new();
        for letter in TEMPLATE.chars() {
            text += &match letter {
                '@' => format!("v{}", random.below(count as u64)),
                '%' => {
                    let mut all = names(count).collect_vec();
                    let half = (count / 2..count)
                        .rev()
                        .map(|last| all.swap_remove(random.below(last as u64 + 1) as usize));
                    half.collect_vec().join(", ")
                }
                '$' => names(count).join(", "),
                _ => letter.to_string(),
            };
        }
        let loaded = load(&text);
        let protocol = loaded.protocol.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics));

        let mut translation = Translation::new(&protocol, budget).unwrap();
        let mut safety = vec![Safety::without_expansions("fault", SafetyGoal::Fault)];
        for property in &protocol.properties {
            let goal = SafetyGoal::Condition(&property.error);
            translation.goal(goal).unwrap();
            safety.push(Safety::without_expansions(&property.name, goal));
        }
        assert!(translation.approximated.is_empty());

        let properties =
            Properties { safety, liveness: Vec::new(), monitored: Vec::new(), fairness: &protocol.fairness };
        let mut validator = Validator::new(20, budget);
        validator.protocol(&protocol, &properties).unwrap_or_else(|mismatch| panic!("{count}: {mismatch}"));
        assert_eq!(validator.coverage.skipped, 0);
    }
}

#[test]
fn two_fields_are_the_limit() {
    let budget = &Budget::unlimited();
    for count in [MAX_SYMBOLS, MAX_SYMBOLS + 1] {
        let all = names(count).join(", ");
        let states =
            load(&format!("component P {{ states {all}; init v0; }} system many P;")).protocol.unwrap();
        let reason = Translation::new(&states, budget).err().map(|reason| reason.to_string());
        assert_eq!(reason.as_deref(), (count > MAX_SYMBOLS).then_some("a type has more than 4096 states"));

        let values = load(&format!("var x: {{{all}}} = v0; action go() {{ x := v1; }}")).protocol.unwrap();
        assert_eq!(Translation::new(&values, budget).unwrap().omitted().count(), count - MAX_SYMBOLS);
    }
}
