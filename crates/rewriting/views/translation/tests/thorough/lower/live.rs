//! The semantics of `live`, `fair` and `unfair`, and their diagnostics.

use itertools::Itertools;
use paramcheck_rewriting_rules::live::{Liveness, Places, print};
use paramcheck_rewriting_rules::lower::lower_live;
use paramcheck_rewriting_syntax::ast::Item;
use paramcheck_rewriting_syntax::parse_live_definition;
use paramcheck_rewriting_test_support::system;

use super::models;

const DOORS: &str = "
component Door { states shut, open, idle; init shut; shut -> open; open -> idle; open, idle -push-> shut; }
component Hand { states idle, sore; init idle; idle -push-> sore; sore -> idle; }
Main() <- new d, h . <push(d) push(h)> (Door(d), Hand(h));
";

#[test]
fn every_form_has_its_meaning() {
    for (form, expected) in [
        ("terminates", "terminates"),
        ("idle, open, open ~> sore, shut", "Door.open Door.idle Hand.idle ~> Door.shut Hand.sore"),
        ("Hand.* ~> sore", "Hand.idle Hand.sore ~> Hand.sore"),
        ("always eventually sore", "Hand.idle Hand.sore ~> Hand.sore"),
        ("always eventually some idle", "recurs Door.idle Hand.idle"),
        ("true ~> some Hand.idle", "recurs Hand.idle"),
        ("eventually some open", "once Door.open"),
        ("possible some open", "somebody can Door.open"),
        ("possible open", "each can Door.open"),
    ] {
        let system = system(&format!("{DOORS} live it = {form};"));
        let names =
            |places: &Places| places.iter().map(|&(one, state)| system.state_name(one, state)).join(" ");
        let live = system.live_named("it").unwrap();
        let found = match &live.form {
            Liveness::Terminates => "terminates".to_owned(),
            Liveness::Response { from, to } => format!("{} ~> {}", names(from), names(to)),
            Liveness::ResponseBySome { from, to } => format!("{} ~> some {}", names(from), names(to)),
            Liveness::Recurs(to) => format!("recurs {}", names(to)),
            Liveness::Eventually(to) => format!("once {}", names(to)),
            Liveness::PossibleSome(to) => format!("somebody can {}", names(to)),
            Liveness::PossibleEach(to) => format!("each can {}", names(to)),
        };
        assert_eq!((live.text.as_str(), found.as_str()), (form, expected));
    }
}

#[test]
fn fairness_names_the_transitions_that_are_meant() {
    for (written, count, printed) in [
        ("", 0, ""),
        ("fair weak *; fair strong Door.push, Hand.push;", 2, "fair strong push; fair weak *;"),
        ("unfair Hand.push; fair weak Door.push;", 2, "fair weak Door.push; unfair Hand.push;"),
        ("fair weak shut -> open, sore -> idle;", 2, "fair weak Door.shut -> open, Hand ->;"),
        ("unfair Door ->, *, Door.shut -> open;", 2, "unfair Door ->, *;"),
    ] {
        let system = system(&format!("{DOORS} {written}"));
        assert_eq!(system.fairness.named.len(), count, "{written}");
        assert_eq!(print::fairness(&system, &system.fairness), printed);
    }
}

#[test]
fn printing_preserves_properties_and_fairness() {
    for (path, text) in models("liveness") {
        let first = system(&text);
        assert!(!first.lives.is_empty(), "{}", path.display());
        for live in &first.lives {
            let (definition, diagnostics) = parse_live_definition(&format!("copy = {}", live.text));
            assert_eq!(diagnostics, []);
            let Some(Item::Liveness(definition)) = definition else { panic!("{}", live.text) };
            assert_eq!(lower_live(&first, &definition).unwrap().0.form, live.form);
        }
        let rest =
            text.lines().filter(|line| !line.starts_with("fair ") && !line.starts_with("unfair ")).join("\n");
        let again = system(&format!("{rest}\n{}", print::fairness(&first, &first.fairness)));
        assert_eq!(*again, *first, "{}", path.display());
    }
}

#[test]
fn a_property_given_beside_a_model_needs_a_free_name() {
    let system = system(&format!("{DOORS} live ends = terminates; error stuck = deadlock;"));
    for (name, is_free) in
        [("ends", false), ("stuck", false), ("deadlock", false), ("live", true), ("live b", true)]
    {
        let Some(Item::Liveness(definition)) = parse_live_definition(&format!("{name} = open ~> shut;")).0
        else {
            panic!("{name}")
        };
        assert_eq!(lower_live(&system, &definition).is_ok(), is_free, "{name}");
    }
}
