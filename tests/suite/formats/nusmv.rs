//! NuSMV on emitted instances.

use paramcheck_nets_export::emit::smv;

use crate::suite::support::tools::Session;

use super::Explored;

pub(super) fn check(explored: &Explored) {
    let name = &explored.name;
    let text = smv(&explored.instance()).unwrap();
    let mut session = Session::new();
    session.write("instance.smv", &text);
    // Check the properties one by one, by name, because NuSMV otherwise reorders them.
    let names = text.lines().filter_map(|line| line.strip_prefix("INVARSPEC NAME ")?.split(" := ").next());
    let queries: String = names.map(|name| format!("check_invar -P {name}\n")).collect();
    let commands = format!("read_model -i instance.smv\ngo\n{queries}print_reachable_states\nquit\n");
    session.write("commands", &commands);
    let report = session.output("NuSMV", &["-dcx", "-source", "commands"]);
    let count = report.split("reachable states: ").nth(1).unwrap_or_else(|| panic!("{report}\n{text}"));
    let count: f64 = count.split_whitespace().next().unwrap().parse().unwrap();
    assert_eq!(count, explored.states as f64, "{name}: states\n{text}");
    let results = report.lines().filter(|line| line.starts_with("-- invariant"));
    let results: Vec<bool> = results.map(|line| line.ends_with("is false")).collect();
    let expected: Vec<bool> = explored.reached.iter().map(|&reached| reached > 0).collect();
    assert_eq!(results, expected, "{name}\n{report}\n{text}");
}
