use crate::syntax::codes::meaning;
use crate::syntax::model::{Initial, Process, System};
use crate::syntax::{Parameters, load};
use paramcheck_driver::codes::explanation;

fn codes(text: &str) -> Vec<&'static str> {
    load(text, &Parameters::new()).diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect()
}

fn system(text: &str) -> System {
    let loaded = load(text, &Parameters::new());
    assert_eq!(loaded.diagnostics, [], "{text}");
    loaded.system.expect("the model is valid")
}

/// Returns the indented block that follows the line `head`.
fn example(explanation: &str, head: &str) -> String {
    let lines = explanation.lines().skip_while(|line| *line != head).skip(1);
    let lines = lines.take_while(|line| line.is_empty() || line.starts_with("    "));
    lines.map(|line| line.trim_start_matches("    ")).collect::<Vec<_>>().join("\n")
}

#[test]
fn each_code_is_caused_by_its_wrong_example_only() {
    // These errors are detected only when a property is checked.
    let later = [meaning::NO_INITIAL_STATE.id, meaning::OUT_OF_RANGE.id, meaning::ALWAYS_UNDEFINED.id];
    for code in meaning::ALL.iter().filter(|code| !later.contains(&code.id)) {
        assert_eq!(codes(&example(explanation(code), "Wrong:")), [code.id], "{}", explanation(code));
        assert_eq!(codes(&example(explanation(code), "Right:")), [] as [&str; 0], "{}", explanation(code));
    }
}

#[test]
fn cells_are_laid_out_agent_by_agent() {
    let text = "system { environment = e[2]: 0  spawn = B: 1, A: 2 }
        stigmergy S { link = true  v, w: id, 7 }
        agent A { interface = m[2, 2]: 1  stigmergies = S  Behavior = Skip }
        agent B { interface = x: 0..3  Behavior = Skip }";
    let system = system(text);
    let names: Vec<String> = (0..system.initial.len())
        .map(|cell| {
            let (agent, name) = system.cell_name(cell);
            agent.map_or(name.clone(), |agent| format!("{}: {name}", system.agent_name(agent)))
        })
        .collect();
    let of_a = |id: usize| {
        ["m[0, 0]", "m[0, 1]", "m[1, 0]", "m[1, 1]", "v", "w"].map(|name| format!("A {id}: {name}"))
    };
    let expected: Vec<String> = ["e[0]".to_owned(), "e[1]".to_owned()]
        .into_iter()
        .chain(of_a(0))
        .chain(of_a(1))
        .chain(["B 2: x".to_owned()])
        .collect();
    assert_eq!(names, expected);
    assert_eq!(system.initial[12], Initial::OneOf(vec![1]), "the id of the second agent");
    assert_eq!(system.initial[14], Initial::Range(0, 3));
}

#[test]
fn shared_definitions_are_copied_for_each_calling_agent_type() {
    let text = "system { spawn = A: 1, B: 1  Step = x <- 1; Step }
        agent A { interface = x: 0  Behavior = Step }
        agent B { interface = y: 0; x: 0  Behavior = y <- 1; Step }
        agent C { Behavior = Nil }";
    let system = system(text);
    let steps: Vec<_> = system.definitions.iter().filter(|definition| definition.name == "Step").collect();
    assert_eq!(steps.len(), 2);
    assert!(steps.iter().all(|definition| matches!(system.processes[definition.body], Process::Sequence(_))));
}

#[test]
fn recursion_must_be_guarded_and_in_tail_position() {
    let behavior = |body: &str| {
        codes(&format!(
            "system {{ spawn = A: 1 }} agent A {{ interface = x: 0  Behavior = {body}  P = x <- 1 }}"
        ))
    };
    for fine in
        ["P; Behavior", "(P ++ Skip); Behavior", "x = 0 -> P; (x = 1 -> Behavior)", "(P || P); Behavior"]
    {
        assert_eq!(behavior(fine), [] as [&str; 0], "{fine}");
    }
    for unguarded in ["Behavior", "(x = 0 -> Behavior)", "Behavior || P", "Behavior; P"] {
        assert_eq!(behavior(unguarded), ["E0712"], "{unguarded}");
    }
    for unbounded in ["P; Behavior; P", "P; (Behavior || P)", "P; (P ++ (Behavior; Skip))"] {
        assert_eq!(behavior(unbounded), ["E0713"], "{unbounded}");
    }
}

#[test]
fn parameters_take_the_given_values() {
    let text = "system { extern = _n, _m  spawn = A: _n } agent A { interface = x: 0.._m  Behavior = Skip }";
    let given = |all: &[(&str, i64)]| -> Parameters {
        all.iter().map(|(name, value)| ((*name).to_owned(), *value)).collect()
    };
    let loaded = load(text, &given(&[("n", 2), ("m", 4)]));
    let system = loaded.system.expect("the model is valid");
    assert_eq!((system.agents.len(), system.initial[1].count()), (2, 4));
    let loaded = load(text, &given(&[("n", 2), ("k", 4)]));
    let found: Vec<&str> = loaded.diagnostics.iter().map(|diagnostic| diagnostic.code.id).collect();
    assert_eq!(found, ["E0715", "E0714"]);
}

/// Returns the codes for a model in which `v` is a number in `A` and an array in `B`.
fn codes_with(link: &str, behavior: &str, checks: &str) -> Vec<&'static str> {
    codes(&format!(
        "system {{ environment = e: 0; f[2]: 0  spawn = A: 2, B: 1 }}
        stigmergy S {{ link = {link}  s: 0 }}
        agent A {{ interface = x: 0; v: 0  stigmergies = S  Behavior = {behavior} }}
        agent B {{ interface = v[2]: 0  stigmergies = S  Behavior = Skip }}
        check {{ {checks} }}"
    ))
}

#[test]
fn no_binder_hides_a_variable() {
    for name in ["t", "e", "f", "x", "s", "fresh"] {
        let expected = if name == "fresh" { vec![] } else { vec!["E0701"] };
        for statement in
            ["u := count A @, @ = 1", "u := forall A @, @ = 1", "u := exists A @, @ = 1", "@[] := pick 1"]
        {
            let block = format!("{{ t := 0; {} }}", statement.replace('@', name));
            assert_eq!(codes_with("true", &block, ""), expected, "{block}");
        }
    }
    for check in ["P = always forall A e, e < 2", "P = ltl forall A e, G (e < 2)"] {
        assert_eq!(codes_with("true", "Skip", check), ["E0701"], "{check}");
    }

    // In a property, an attribute always has an `of`, and only an agent follows it.
    assert_eq!(codes_with("true", "Skip", "P = always forall A x, forall A e, x of x = x of e"), [""; 0]);
}

#[test]
fn indices_fit_whatever_a_name_may_refer_to() {
    assert_eq!(codes_with("true", "Skip", "P = always forall A a, a[1] < 2"), ["E0718"]);
    for reference in ["v", "v[1]"] {
        assert_eq!(codes_with(&format!("{reference} of 1 = 0"), "Skip", ""), ["E0718"]);
        assert_eq!(codes_with("true", &format!("x <- {reference} of e"), ""), ["E0718"]);
    }
    assert_eq!(codes_with("true", "x <- (v of 0) + (v[1] of 2)", ""), [""; 0]);
}

#[test]
fn properties_have_distinct_names() {
    for checks in ["P = always true  P = always false", "P = always true } check { P = ltl G false"] {
        assert_eq!(codes_with("true", "Skip", checks), ["E0701"], "{checks}");
    }
}
