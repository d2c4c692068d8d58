//! Tests of lowering: location numbers, nesting limits, and the name and type errors that the examples of the
//! diagnostic codes do not cover.

use paramcheck_base::index::Idx;
use pretty_assertions::assert_eq;

use crate::syntax::load;
use crate::syntax::model::Proposition::State;
use crate::syntax::model::{Formula, StateAtom, System, Term};
use crate::syntax::parser::Options;

fn codes(text: &str) -> Vec<&'static str> {
    load(text, Options::default()).diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect()
}

fn system(text: &str) -> System {
    let loaded = load(text, Options::default());
    assert_eq!(loaded.diagnostics, [], "{text}");
    loaded.system.unwrap()
}

/// Returns the label, source and target of each edge of a process.
fn edges(process: &str, is_article: bool) -> Vec<(String, usize, usize)> {
    let (head, command) =
        if is_article { ("channels: c\n", "<TRUE> c? []") } else { ("enum channel {c}\n", "{true} c? []") };
    let mut text = String::new();
    for letter in process.chars() {
        match letter {
            'a'..='q' => text.push_str(&format!("{letter}_: {command} ")),
            'R' => text.push_str("rep "),
            other => text.push(other),
        }
    }
    let truth = if is_article { "TRUE" } else { "true" };
    let text = format!("{head}agent A repeat: {text}\nsystem = A(one, {truth})");
    let loaded = load(&text, Options::default());
    let agents = loaded.system.unwrap().agents;
    let commands = agents.iter().flat_map(|agent| agent.commands.clone());
    commands
        .map(|command| (command.label.unwrap().replace('_', ""), command.source, command.target))
        .collect()
}

#[test]
fn locations_are_numbered_as_in_the_published_tool() {
    let of = |process, is_article| -> String {
        let edges = edges(process, is_article);
        edges.iter().map(|(label, source, target)| format!("{source}{label}{target} ")).collect()
    };
    assert_eq!(of("a", false), "0a0 ");
    assert_eq!(of("a;b;c", false), "0a2 2b1 1c0 ");
    assert_eq!(of("a;b;c", true), "0a1 1b2 2c0 ");
    assert_eq!(of("a;(b;c)", false), "0a1 1b2 2c0 ");
    assert_eq!(of("(a;b)+(c;d)", false), "0a1 1b0 0c2 2d0 ");
    assert_eq!(of("(a;b);(c;d)", false), "0a2 2b1 1c3 3d0 ");
    assert_eq!(of("a;(R(b;c)+d)", false), "0a1 1b2 2c1 1d0 ");
    assert_eq!(of("Ra+b", false), "0a0 0b0 ");
}

const MODEL: &str = "enum channel {c, d}\nenum color {red}\nmessage-structure: M : bool, N : 0..3\n\
    property-variables: p : bool, q : int\nguard both(a : bool, b : bool) := a & b;\n\
    agent A local: x : bool, n : int, to : channel, l : location init: !x & n = 0 & to = c & l = myself\n\
      relabel: p <- x q <- n receive-guard: chan = to repeat: ( s: {x} to! (@p & M)(M := x)[n := n + 1]; r: {both(M, x)} c? [x := M] )\n\
    agent B local: x : color relabel: p <- false repeat: ( s: {true} *! (true)()[] )\n\
    system = A(one, true) || A(two, true) || B(three, true)\n";

#[test]
fn a_valid_model_has_no_diagnostics() {
    let model = system(MODEL);
    assert_eq!(model.channels, ["*", "c", "d"]);
    assert_eq!(model.instances.as_slice()[1].bounds, [(0, 0), (0, 0), (1, 1), (1, 1)]);
}

#[test]
fn quantifiers_are_expanded_in_the_order_of_the_system() {
    let model =
        system(&format!("{MODEL}SPEC forall k : A . k-x; SPEC exists k : A . forall j : A . k = j | F j-x"));
    let Formula::Atom(State(Term::All(all))) = &model.specs[0].formula else {
        panic!("{:?}", model.specs[0])
    };
    let ids: Vec<_> = model.instances.indices().collect();
    assert_eq!(all[..], [0, 1].map(|at| Term::Atom(StateAtom::Local(ids[at], Idx::new(0)))));
    let Formula::Or(any) = &model.specs[1].formula else { panic!("{:?}", model.specs[1]) };
    assert_eq!(any.len(), 2);
}

#[test]
fn copies_of_guard_arguments_count_towards_the_size_limit() {
    for (ty, first, doubled) in [("int", "v > 0", "v + v"), ("bool", "v", "v & v"), ("bool", "v", "v <-> !v")]
    {
        let guards = (0..50).map(|n| format!("guard g{}(v : {ty}) := g{n}({doubled});\n", n + 1));
        let text = format!(
            "message-structure: M : bool\nguard g0(v : {ty}) := {first};\n{}\
             agent A repeat: ( {{true}} *! (true)()[] )\nsystem = A(one, true)",
            guards.collect::<String>()
        );
        assert_eq!(codes(&text), [crate::syntax::codes::meaning::TOO_LARGE.id]);
    }
}

#[test]
fn a_variable_named_state_is_not_the_location() {
    let formula = |local: &str, field: &str| {
        let agent = format!("agent A local: {local} : 0..3 repeat: <TRUE> c? []");
        system(&format!("channels: c {agent} system = A(a, TRUE) SPEC a-{field} = 0")).specs.remove(0).formula
    };
    assert_eq!(formula("state", "state"), formula("x", "x"));
    assert_eq!(formula("x", "state"), formula("state", "automaton-state"));
}
