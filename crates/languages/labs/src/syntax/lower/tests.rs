use crate::syntax::model::{Initial, Process, System};
use crate::syntax::{Parameters, load};

fn system(text: &str) -> System {
    let loaded = load(text, &Parameters::new());
    assert_eq!(loaded.diagnostics, [], "{text}");
    loaded.system.expect("the model is valid")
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
