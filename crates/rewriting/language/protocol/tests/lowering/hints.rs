//! The history variables that a model gets.

use paramcheck_rewriting_protocol::lower::load;

const COMMON: &str =
    "component P { states a, b; init a; var on: bool = false; var peer: P? = none; a -> b { on := true; } }
    system many P; var flag: bool = false; def lit(p: P) = p.on;";

const ORDER: &str = "def older(p, q: P) = longer(p.on, q.on);";

#[test]
fn only_a_property_causes_a_history_variable() {
    for (items, count) in
        [("", 0), ("live l = a ~> b by older;", 0), ("error e = exists p in P: older(p, p);", 1)]
    {
        let protocol =
            load(&format!("{COMMON} def unused = longer(flag, flag); {ORDER} {items}")).protocol.unwrap();
        assert_eq!(protocol.histories.len(), count, "{items}");
        assert_eq!(protocol.variables.len(), 4 + count, "{items}");
    }
}
