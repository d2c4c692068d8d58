//! The hints for conditions that parse, but use a state or an operator as in another notation.

use paramcheck_rewriting_protocol::lower::load;

const COMMON: &str = "component Node { states idle, busy; init idle; idle -> busy; } system many Node;";

#[test]
fn common_mistakes_get_one_diagnostic_with_the_right_spelling() {
    for (item, hint) in [
        ("error e = busy;", "`#busy >= 1`"),
        ("error e = busy >= 2;", "`#busy`"),
        ("error e = 2 <= busy;", "`#busy`"),
        ("error e = #idle + busy >= 2;", "`#busy`"),
        ("error e = busy(x);", "`#busy`"),
        ("error e = Node.busy & deadlock;", "`#Node.busy`"),
        ("error e = Node.busy >= 2;", "`#Node.busy`"),
        ("error e = Node[1].busy;", "`exists p in Node"),
        ("error e = count(busy) >= 2;", "`#busy`"),
        ("error e = #(busy) >= 2;", "`#busy`"),
        ("error e = #{busy} >= 2;", "`#busy`"),
        ("error e = #{Node.busy} >= 2;", "`#Node.busy`"),
        ("error e = #busy;", "`#busy >= 2`"),
        ("error e = never (#busy >= 2);", "`invariant`"),
        ("error e = F (#busy >= 2);", "`live`"),
        ("error e = critical;", "`critical s, t;`"),
        ("error e = dedlock;", "`deadlock`"),
        ("init idle;", "into the component"),
        ("live l = eventually busy;", "`eventually some busy`"),
    ] {
        let diagnostics = load(&format!("{COMMON} {item}")).diagnostics;
        let [diagnostic] = &diagnostics[..] else { panic!("{item}: {diagnostics:?}") };
        assert!(diagnostic.help.as_ref().is_some_and(|help| help.contains(hint)), "{item}: {diagnostic:?}");
    }
}
