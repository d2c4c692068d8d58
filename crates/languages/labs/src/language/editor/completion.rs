//! Completion in LAbS.

use paramcheck_driver::editor::Cursor;

use super::{AGENT, LOCAL, PARAMETER, PROCESS, STIGMERGY, VARIABLE};

const SECTIONS: [&str; 5] = ["system", "stigmergy", "agent", "assume", "check"];
const MODALITIES: [&str; 8] =
    ["always", "finally", "eventually", "fairly", "fairly_inf", "between", "from", "ltl"];
const EXPRESSION_KEYWORDS: [&str; 14] =
    ["and", "or", "true", "false", "id", "if", "then", "else", "abs", "min", "max", "of", "forall", "exists"];

/// Adds the completions for the cursor position.
pub(super) fn suggest(cursor: &mut Cursor<'_>) {
    let Some(section) = open_section(cursor.before()) else { return cursor.keywords(&SECTIONS) };
    // The name on the left of the last `=`.
    let field = cursor.before().windows(2).rfind(|pair| pair[1] == "=").map_or("", |pair| pair[0]);
    match (section, field, cursor.back(0)) {
        (_, _, "pick" | "count" | "forall" | "exists") => cursor.symbols(&[AGENT]),
        ("system", _, "{") => cursor.keywords(&["extern", "environment", "spawn"]),
        ("system", "spawn", "=" | ",") => cursor.symbols(&[AGENT]),
        ("system", "extern" | "environment" | "spawn", _) => {
            cursor.symbols(&[PARAMETER]);
            cursor.keywords(&["extern", "environment", "spawn", "undef"]);
        }
        ("stigmergy", _, "{" | ";") => cursor.keywords(&["link"]),
        ("agent", _, "{") => cursor.keywords(&["interface", "stigmergies", "Behavior"]),
        ("agent", "stigmergies", "=" | ";" | ",") => cursor.symbols(&[STIGMERGY]),
        ("agent", "stigmergies", _) => cursor.keywords(&["interface", "Behavior"]),
        ("agent", "interface", _) => {
            cursor.symbols(&[PARAMETER]);
            cursor.keywords(&["undef", "id", "stigmergies", "Behavior"]);
        }
        ("system" | "agent", _, previous) => {
            if previous == ":=" {
                cursor.keywords(&["pick", "count"]);
            }
            cursor.keywords(&["Skip", "Nil"]);
            cursor.symbols(&[PROCESS]);
            expression(cursor, &[]);
        }
        ("check" | "assume", _, "{") => {}
        ("check", _, "=") => expression(cursor, &MODALITIES),
        ("check", _, ",") => expression(cursor, &["thereIs", "always", "precedes"]),
        ("check", _, ")") => expression(cursor, &["and", "until", "precedes"]),
        _ => expression(cursor, &[]),
    }
}

/// The keyword of the section that is still open after `tokens`.
fn open_section<'a>(tokens: &[&'a str]) -> Option<&'a str> {
    let mut section = None;
    let mut depth = 0_usize;
    for &token in tokens {
        match token {
            "{" => depth += 1,
            "}" => depth = depth.saturating_sub(1),
            _ if depth == 0 && SECTIONS.contains(&token) => section = Some(token),
            _ => {}
        }
    }
    if depth > 0 { section } else { None }
}

/// Suggests `keywords`, then the names and keywords that may appear in an expression.
fn expression(cursor: &mut Cursor<'_>, keywords: &[&str]) {
    cursor.keywords(keywords);
    if cursor.back(0) == "of" {
        cursor.symbols(&[LOCAL]);
        cursor.keywords(&["id"]);
    } else {
        cursor.symbols(&[VARIABLE, LOCAL, PARAMETER]);
        cursor.keywords(&EXPRESSION_KEYWORDS);
    }
}
