//! Lowering keeps the meaning of rules.

use itertools::Itertools;
use paramcheck_rewriting_protocol::lower::load;

#[test]
fn each_rule_keeps_its_links_and_initial_values() {
    let text = "component P { var on: bool = false; } link inner(a, b); link outer(a, b) = <inner(b, a)>;
        S() <- new x, y . <outer(x, y)> (P(x), P(y)) | new u, v . <outer(u, v)> (P(u), P(v))
          | new x, y . <outer(y, x)> (P(x), P(y)) | new x, y . <outer(y, x)> (P(x), P[on = true](y));";
    let protocol = load(text).protocol.unwrap();
    let rules = &protocol.architecture.rules;
    assert_eq!(rules.iter().map(|rule| &rule.label).join(" "), "S.1 S.2 S.3 S.4");
    for rule in rules {
        assert!(rule.interactions.is_empty());
        assert!(rule.links[0].arguments.iter().eq(rule.links[1].arguments.iter().rev()));
    }

    let (rule, variable) = protocol.overrides[0].atoms[0];
    assert_eq!(rules[rule].label, "S.4");
    assert_eq!(rules[rule].variables[variable].name, "y");
}
