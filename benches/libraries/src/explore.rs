//! Compares the explorer with Spin's compiled verifier and the crate `stateright`.
//!
//! Each tool explores the whole state space of the same nets on one thread, and the state counts must agree.
//! Spin (Debian packages `spin` and `gcc`; skipped if missing) gets one process with a `d_step` option for
//! each transition. It runs once with a byte for each component and once with packed bits, and the faster run
//! counts. `stateright` gets the state packed into one word. Because the machine may be shared, the table
//! reports the minimum CPU time of several interleaved runs (short runs of the explorer and of `stateright`
//! are repeated more often).

use std::fmt::Write;
use std::fs;
use std::process::{Command, Stdio};

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::result::Limits;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_successors::nets::system::search::{NetExploration, Reduction, Until, explore_net};
use paramcheck_rewriting_translation::expansion::load;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold;
use stateright::{Checker, Model, Property};

use crate::timed;

const RUNS: usize = 5;
/// Runs shorter than this, in seconds, are repeated in each round.
const SHORT: f64 = 0.01;
/// Spin's runs shorter than this, in seconds, are dominated by process startup, so no ratio is printed.
const MIN_COMPARED: f64 = 0.5;
/// The other tools skip larger state spaces.
const MAX_STATES_FURTHER: usize = 2_000_000;

const PHILOSOPHERS: &str = include_str!("../../../examples/philosophers/alt-philo-sym.rws");
const STAR_RING: &str = include_str!("../../../examples/hierarchies/star-ring.rws");
const TREE: &str = include_str!("../../../examples/trees/two-phase-commit.rws");

pub(crate) fn print() {
    let philosophers = (8..=18).step_by(2).map(|count| ("philosophers", PHILOSOPHERS, 2 * count));
    let star_rings = [20, 30].map(|size| ("star-ring", STAR_RING, size));
    let two_phase = [9, 11, 13, 15, 17].map(|size| ("two-phase commit", TREE, size));
    println!(
        "| instance | bits | states | transitions | ours: ms | states/s | bytes/state | Spin: ms | stateright: ms |"
    );
    println!("| --- |{}", " --: |".repeat(8));

    for (name, text, size) in philosophers.chain(star_rings).chain(two_phase) {
        let system = load(text).system.expect("the model is valid");
        let tree = trees(&system, size).next().expect("there is an instance");
        let net = unfold(&system, &tree);
        row(&format!("{name}, {size} components"), &system, &net);
    }
}

/// Measures one instance.
fn row(name: &str, system: &System, net: &Net) {
    let mut ours = f64::MAX;
    let mut spin = None::<f64>;
    let mut stateright = None::<f64>;

    let found = explore(system, net, usize::MAX);
    let others = found.states <= MAX_STATES_FURTHER;
    let spins =
        if others { [false, true].map(|packs| Spin::compile(name, net, packs)) } else { [None, None] };

    for _ in 0..RUNS {
        ours = ours.min(least_time(|| assert_eq!(explore(system, net, usize::MAX).states, found.states)));
        for verifier in spins.iter().flatten() {
            let (states, seconds) = verifier.run(found.states);
            assert_eq!(states, found.states, "Spin: {name}");
            spin = Some(spin.map_or(seconds, |least| least.min(seconds)));
        }

        if others {
            let seconds = least_time(|| {
                let checker = Packed::new(net).checker().threads(1).spawn_bfs().join();
                assert_eq!(checker.unique_state_count(), found.states, "stateright: {name}");
            });
            stateright = Some(stateright.map_or(seconds, |least| least.min(seconds)));
        }
    }

    let other = |seconds: Option<f64>, compared: f64| match seconds {
        Some(seconds) if seconds >= compared => {
            format!("{:.1} ({:.0}×)", seconds * 1e3, seconds / ours)
        }
        Some(seconds) => format!("{:.1}", seconds * 1e3),
        None => "–".to_owned(),
    };

    println!(
        "| {name} | {} | {} | {} | {:.1} | {:.1} M | {:.1} | {} | {} |",
        found.bits,
        found.states,
        found.transitions,
        ours * 1e3,
        found.states as f64 / ours / 1e6,
        found.peak_bytes as f64 / found.states as f64,
        other(spin, MIN_COMPARED),
        other(stateright, 0.0),
    );
}

fn explore(system: &System, net: &Net, max_states: usize) -> NetExploration {
    // Spin and stateright look for dead states too.
    let budget = Budget::unlimited();
    let errors = [&ErrorFormula::Deadlock];
    explore_net(
        system,
        net,
        &errors,
        Reduction::default(),
        &Limits { max_states, ..Limits::new(&budget) },
        Until::Exhausted,
    )
}

/// Returns the minimum time of one or more runs.
fn least_time(work: impl Fn()) -> f64 {
    let mut least = f64::MAX;
    let mut all = 0.0;
    while all < SHORT {
        let seconds = timed(&work).0;
        least = least.min(seconds);
        all += seconds;
    }
    least
}

/// A net for `stateright`: all components in one word.
struct Packed {
    initial: u64,
    /// The mask, the required value, and the bits to flip.
    transitions: Vec<(u64, u64, u64)>,
}

impl Packed {
    fn new(net: &Net) -> Self {
        let mut shifts = Vec::new();
        let mut used = 0;
        for component in net.components() {
            shifts.push(used);
            used += usize::BITS - (component.state_count - 1).leading_zeros();
        }
        shifts.push(used);
        assert!(used <= 64, "it must fit in a word");
        let field = |component: usize| {
            ((1_u64 << (shifts[component + 1] - shifts[component])) - 1) << shifts[component]
        };
        let initial = net.components().enumerate();
        let initial =
            initial.map(|(id, component)| (component.initial.index() as u64) << shifts[id.index()]).sum();
        let transitions = net.transitions().iter().map(|transition| {
            transition.moves.iter().fold((0, 0, 0), |(mask, value, change), m| {
                let component = m.component.index();
                let shift = shifts[m.component.index()];
                let from = m.from.index() as u64;
                let to = m.to.index() as u64;
                (mask | field(component), value | from << shift, change | (from ^ to) << shift)
            })
        });
        Packed { initial, transitions: transitions.collect() }
    }
}

impl Model for Packed {
    type State = u64;
    type Action = usize;

    fn init_states(&self) -> Vec<u64> {
        vec![self.initial]
    }

    fn actions(&self, state: &u64, actions: &mut Vec<usize>) {
        let enabled = self.transitions.iter().enumerate();
        actions
            .extend(enabled.filter(|(_, (mask, value, _))| state & mask == *value).map(|(number, _)| number));
    }

    fn next_state(&self, state: &u64, action: usize) -> Option<u64> {
        Some(state ^ self.transitions[action].2)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        // Never violated, so that everything is explored.
        vec![Property::always("anything", |_, _| true)]
    }
}

/// A verifier compiled by Spin.
struct Spin {
    folder: std::path::PathBuf,
}

impl Spin {
    /// `None` where Spin or the compiler is missing.
    fn compile(name: &str, net: &Net, packs: bool) -> Option<Spin> {
        let file =
            format!("paramcheck-spin-{}-{packs}-{}", name.replace([' ', ','], "-"), std::process::id());
        let folder = std::env::temp_dir().join(file);
        fs::create_dir_all(&folder).expect("a folder for temporary files");
        let spin = Spin { folder };
        fs::write(spin.folder.join("net.pml"), promela(net, packs)).expect("the file can be written");
        spin.call("spin", &["-a", "net.pml"])?;
        let gcc = ["-O2", "-DSAFETY", "-DNOREDUCE", "-DMEMLIM=8000", "-o", "pan", "pan.c"];
        spin.call("gcc", &gcc)?;
        Some(spin)
    }

    fn call(&self, program: &str, arguments: &[&str]) -> Option<()> {
        let mut command = Command::new(program);
        command.args(arguments).current_dir(&self.folder).stdout(Stdio::null()).stderr(Stdio::null());
        command.status().ok()?.success().then_some(())
    }

    /// The number of states stored, and the processor time.
    fn run(&self, states: usize) -> (usize, f64) {
        // Dead states are detected but do not end the search. The hash table and the stack are sized to fit
        // from the start, so that only the search is measured.
        let lines = (2 * states).next_power_of_two().ilog2().max(10);
        let script = format!("TIMEFORMAT='%3U %3S'; time ./pan -E -m{} -w{lines}", states + 10);
        let output = Command::new("bash").args(["-c", &script]).current_dir(&self.folder).output();
        let output = output.expect("bash runs");
        let text = String::from_utf8_lossy(&output.stdout);
        let times = String::from_utf8_lossy(&output.stderr);
        let stored = text.lines().find_map(|line| line.trim().strip_suffix(" states, stored"));
        let states = stored.expect("a number of states").trim().parse().expect("a number");
        let seconds = times.split_whitespace().map(|time| time.parse::<f64>().expect("a time"));
        (states, seconds.sum())
    }
}

impl Drop for Spin {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.folder);
    }
}

fn promela(net: &Net, packs: bool) -> String {
    let mut text = String::new();
    for (id, component) in net.components().enumerate() {
        let bits = (usize::BITS - (component.state_count - 1).leading_zeros()).max(1);
        let kind = if packs {
            format!("unsigned c{} : {bits}", id.index())
        } else {
            format!("byte c{}", id.index())
        };
        let _ = writeln!(text, "{kind} = {};", component.initial.index());
    }
    text += "active proctype net() {\n  do\n";
    for transition in net.transitions() {
        let guards =
            transition.moves.iter().map(|m| format!("c{} == {}", m.component.index(), m.from.index()));
        let effects = transition.moves.iter().filter(|m| m.from != m.to);
        let effects: String =
            effects.map(|m| format!("; c{} = {}", m.component.index(), m.to.index())).collect();
        let _ = writeln!(text, "  :: d_step {{ {}{effects} }}", guards.collect::<Vec<_>>().join(" && "));
    }
    text + "  od\n}\n"
}
