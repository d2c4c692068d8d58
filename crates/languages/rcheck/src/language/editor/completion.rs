//! Completion in R-CHECK.

use paramcheck_driver::editor::Cursor;

use super::{AGENT, GUARD, INSTANCE, LABEL, LOCAL, MESSAGE_VARIABLE, PROPERTY_VARIABLE, TYPE, VALUE};
use crate::syntax::ast::File;
use crate::syntax::vocabulary::Syntax;

/// The keywords that start a property.
const SPECS: [&str; 4] = ["SPEC", "LTL", "LTOL", "LTLSPEC"];
/// The last token of each keyword that starts another part of a file.
const HEADS: [&str; 10] =
    ["enum", "structure", "variables", "guard", "agent", "local", "init", "relabel", "repeat", "system"];

/// Adds the completions for the cursor position.
pub(super) fn suggest(file: &File, cursor: &mut Cursor<'_>) {
    let [channel, location, properties] = match file.syntax {
        Syntax::Today => ["chan", "automaton-state", "property-variables"],
        Syntax::Article => ["channel", "state", "communication-variables"],
    };

    let tokens = cursor.before();
    let head = tokens.iter().copied().rfind(|token| HEADS.contains(token) || SPECS.contains(token));
    let head = head.map_or("", |head| if SPECS.contains(&head) { "SPEC" } else { head });
    let agent = tokens.windows(2).rfind(|pair| pair[0] == "agent").map(|pair| pair[1]);

    match (head, cursor.back(0), agent) {
        (_, "agent" | "enum" | "guard", _) => {}
        (_, "@", _) | ("relabel", ":", _) => cursor.symbols(&[PROPERTY_VARIABLE]),

        ("SPEC", "-", _) => {
            let owner = cursor.back(1);
            let instance = file.instances().find(|instance| instance.name.text == owner);
            let bound = tokens.windows(3).rfind(|window| window[..2] == [owner, ":"]).map(|window| window[2]);
            match instance.map(|instance| instance.agent.text.as_str()).or(bound) {
                None | Some("Agent") => cursor.symbols(&[LOCAL, LABEL]),
                Some(agent) => [LOCAL, LABEL].into_iter().for_each(|kind| cursor.members(kind, agent)),
            }
            cursor.keywords(&[location]);
        }

        ("SPEC", ":", _) | ("system", "||", _) => cursor.symbols(&[AGENT]),
        ("structure" | "variables" | "local" | "guard", ":", _) if cursor.back(1) != head => {
            cursor.symbols(&[TYPE]);
            cursor.keywords(&["bool", "int", "location", "channel"]);
        }

        ("SPEC", ..) => {
            values(cursor);
            cursor.keywords(&["G", "F", "X", "U", "R", "W", "forall", "exists", "PROGRESS", "SPEC"]);
            cursor.keywords(&[channel, "sender", "supplier", "getter", "producer", "initiator", "p2p"]);
        }
        ("system", ..) => {
            cursor.symbols(&[AGENT, LOCAL]);
            values(cursor);
            cursor.keywords(&["SPEC"]);
        }

        (_, _, Some(agent)) => {
            cursor.members(LOCAL, agent);
            values(cursor);
            cursor.keywords(&[channel, "myself"]);
            cursor.keywords(match head {
                "repeat" => &["rep", "GET", "SUPPLY", "any", "agent", "system"],
                _ => &["local", "init", "relabel", "receive-guard", "repeat"],
            });
        }

        ("guard", previous, _) if previous != ";" => values(cursor),
        _ => cursor.keywords(&["enum", "message-structure", properties, "guard", "agent"]),
    }
}

/// Suggests the values that are visible in the whole file.
fn values(cursor: &mut Cursor<'_>) {
    cursor.symbols(&[INSTANCE, VALUE, MESSAGE_VARIABLE, PROPERTY_VARIABLE, GUARD]);
    cursor.keywords(&["true", "false"]);
}
