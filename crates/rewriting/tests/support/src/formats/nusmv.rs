//! Runs NuSMV on an exported instance.

use itertools::Itertools;
use paramcheck_test_support::tools::Session;

/// Returns the number of states of an exported instance, and each property's name with whether it is violated.
pub fn run(text: &str) -> (usize, Vec<(String, bool)>) {
    let mut session = Session::new();
    session.write("instance.smv", text);
    // Check the properties one by one, by name, because NuSMV otherwise reorders them.
    let names = text.lines().filter_map(|line| line.strip_prefix("INVARSPEC NAME ")?.split(" := ").next());
    let queries: String = names.map(|name| format!("check_invar -P {name}\n")).collect();
    let commands = format!("read_model -i instance.smv\ngo\n{queries}print_reachable_states\nquit\n");
    session.write("commands", &commands);
    let report = session.output("NuSMV", &["-dcx", "-source", "commands"]);
    let count = report.split("reachable states: ").nth(1).unwrap_or_else(|| panic!("{report}\n{text}"));
    let count: f64 = count.split_whitespace().next().unwrap().parse().unwrap();
    let results = report.lines().filter(|line| line.starts_with("-- invariant"));
    // The comment above a property has its name in the model.
    let pairs = text.lines().tuple_windows().filter(|(_, line)| line.starts_with("INVARSPEC "));
    let names = pairs.map(|(comment, _)| comment.trim_start_matches("-- ").to_owned());
    (count as usize, names.zip_eq(results.map(|line| line.ends_with("is false"))).collect())
}
