//! Completion in R-CHECK: by the part of the file that the cursor is in, and the word before it.

use lsp_types::CompletionItem;
use paramcheck_rcheck::vocabulary::Syntax;

use super::{Place, shown};
use crate::analysis::Meaning;
use crate::index::Kind;

/// The words that begin a property.
const SPECS: [&str; 4] = ["SPEC", "LTL", "LTOL", "LTLSPEC"];
/// The (last) words that begin other parts.
const HEADS: [&str; 10] =
    ["enum", "structure", "variables", "guard", "agent", "local", "init", "relabel", "repeat", "system"];

/// What can stand at a place.
pub(super) fn complete(mut place: Place<'_>) -> Vec<CompletionItem> {
    let Meaning::Rcheck { tree, .. } = &place.analysis.meaning else { return Vec::new() };
    let [channel, location, properties] = match tree.syntax {
        Syntax::Today => ["chan", "automaton-state", "property-variables"],
        Syntax::Article => ["channel", "state", "communication-variables"],
    };
    let words: Vec<&str> = place.before.iter().map(|word| word.text(place.text)).collect();
    let head = words.iter().copied().rfind(|word| HEADS.contains(word) || SPECS.contains(word));
    let head = head.map_or("", |head| if SPECS.contains(&head) { "SPEC" } else { head });
    let agent = words.windows(2).rfind(|pair| pair[0] == "agent").map(|pair| pair[1]);
    match (head, place.back(0)) {
        (_, "agent" | "enum" | "guard") => {}
        (_, "@") | ("relabel", ":") => place.symbols(Kind::PropertyVariable),
        ("SPEC", "-") => {
            let of = place.back(1);
            let bound = words.windows(3).rfind(|three| three[..2] == [of, ":"]).map(|three| three[2]);
            let instance =
                tree.instances().find(|one| one.name.text == of).map(|one| one.agent.text.as_str());
            members(
                &mut place,
                instance.or(bound).filter(|agent| *agent != "Agent"),
                &[Kind::Local, Kind::Label],
            );
            place.keywords(&[location]);
        }
        ("SPEC", ":") | ("system", "||") => place.symbols(Kind::Agents),
        ("structure" | "variables" | "local" | "guard", ":") if place.back(1) != head => {
            place.symbols(Kind::Type);
            place.keywords(&["bool", "int", "location", "channel"]);
        }
        ("SPEC", _) => {
            values(&mut place);
            place.keywords(&["G", "F", "X", "U", "R", "W", "forall", "exists", "PROGRESS", "SPEC"]);
            place.keywords(&[channel, "sender", "supplier", "getter", "producer", "initiator", "p2p"]);
        }
        ("system", _) => {
            place.symbols(Kind::Agents);
            members(&mut place, None, &[Kind::Local]);
            values(&mut place);
            place.keywords(&["SPEC"]);
        }
        _ if agent.is_some() => {
            members(&mut place, agent, &[Kind::Local]);
            values(&mut place);
            place.keywords(&[channel, "myself"]);
            place.keywords(match head {
                "repeat" => &["rep", "GET", "SUPPLY", "any", "agent", "system"],
                _ => &["local", "init", "relabel", "receive-guard", "repeat"],
            });
        }
        ("guard", before) if before != ";" => values(&mut place),
        _ => place.keywords(&["enum", "message-structure", properties, "guard", "agent"]),
    }
    place.items
}

/// What has a value all over the file.
fn values(place: &mut Place<'_>) {
    for kind in [Kind::Instance, Kind::Value, Kind::MessageVariable, Kind::PropertyVariable, Kind::Guard] {
        place.symbols(kind);
    }
    place.keywords(&["true", "false"]);
}

/// What belongs to an agent; to any, where it is not known which.
fn members(place: &mut Place<'_>, agent: Option<&str>, kinds: &[Kind]) {
    let analysis = place.analysis;
    for symbol in &analysis.index.symbols {
        if kinds.contains(&symbol.kind) && agent.is_none_or(|agent| agent == symbol.container) {
            place.add(
                &symbol.name,
                shown(symbol.kind),
                format!("{} of {}", symbol.kind.word(), symbol.container),
            );
        }
    }
}
