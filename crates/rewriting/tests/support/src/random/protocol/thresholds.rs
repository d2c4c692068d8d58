//! Generates voting protocols. Their thresholds are near the correct ones, so that an invariant often holds by the
//! intersection of quorums, or fails only in a large instance.

use super::Random;

const ASSUMPTIONS: [&str; 6] =
    ["#A > 3 * T", "#A > 3 * T", "#A >= 3 * T", "#A > 2 * T", "T <= #A", "T <= 1 & #A >= 2"];

/// Comparisons, in which `@` stands for a count.
const THRESHOLDS: [&str; 12] = [
    "2 * @ > #A",
    "2 * @ >= #A",
    "3 * @ > 2 * #A",
    "2 * @ > #A + T",
    "@ >= #A - T",
    "#A - @ <= T",
    "@ > T",
    "@ >= T",
    "@ >= 2 * T + 1",
    "@ == #A",
    "@ >= 3",
    "@ - count(j in A: j.faulty) > 1",
];

/// Returns the condition that enough components have voted for `side`.
fn quorum(random: &mut Random, side: &str) -> String {
    let voter = random.pick(&["", "", "j.faulty | ", "j.faulty | ", "!j.faulty & "]);
    random.pick(&THRESHOLDS).replace('@', &format!("count(j in A: {voter}j.vote == {side})"))
}

fn further_action(random: &mut Random) -> String {
    match random.below(8) {
        0 => "action retract(n: A) when n.faulty { n.vote := blank; }".to_owned(),
        1 => format!("action join(n: A) when {} {{ n.vote := yes; }}", quorum(random, "yes")),
        2 => format!("action retract(n: A) when !({}) {{ n.vote := blank; }}", quorum(random, "n.vote")),
        3 => format!(
            "action corrupt(n: A) when count(j in A: j.faulty) {} T {{ n.faulty := true; }}",
            random.pick(&["<", "<", "<=", "!="])
        ),
        4 => format!(
            "action reset() {{ accepted := false; rejected := {}; for j in A {{ j.vote := blank; }} }}",
            random.pick(&["false", "rejected"])
        ),
        _ => String::new(),
    }
}

/// Returns the text of a model.
pub(super) fn model(random: &mut Random) -> String {
    [
        format!("param T;\nassume {};", random.pick(&ASSUMPTIONS)),
        "var proposed: bool = any;\nvar accepted, rejected: bool = false;".to_owned(),
        "component A { var faulty: bool = any; var vote: {blank, yes, no} = blank; }".to_owned(),
        format!("init count(j in A: j.faulty) {};", random.pick(&["<= T", "<= T", "== T", "<= T + 1"])),
        "action approve(n: A) when proposed & n.vote == blank { n.vote := yes; }".to_owned(),
        "action oppose(n: A) when n.vote == blank { n.vote := no; }".to_owned(),
        format!("action accept() when {} {{ accepted := true; }}", quorum(random, "yes")),
        format!("action reject() when {} {{ rejected := true; }}", quorum(random, "no")),
        further_action(random),
        "system many A;\ninvariant agreement = !(accepted & rejected);\ninvariant validity = accepted => proposed;".to_owned(),
        format!("invariant supported = accepted => {};\n", quorum(random, "yes")),
    ]
    .join("\n")
}
