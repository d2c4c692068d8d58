//! Measures minimization against MERC, and the compositional engine against explicit search:
//! `cargo bench -p paramcheck-bench --bench equivalence`.

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

use std::process::Command;

use merc_lts::LTS;
use paramcheck_base::limits::Budget;
use paramcheck_bench::measure;
use paramcheck_ccs::semantics::explore::explore;
use paramcheck_ccs::syntax::{Language, load};
use paramcheck_equivalence::refine::minimize;
use paramcheck_reference::Lts;
use paramcheck_reference::bisimulation::Bisimulation;
use rustix::time::{ClockId, clock_gettime};

#[path = "../crates/languages/ccs/tests/suite/equivalence/models.rs"]
mod models;

/// Returns the least CPU time of three runs in seconds, and a result.
fn fastest<I, T>(input: impl Fn() -> I, work: impl Fn(I) -> T) -> (f64, T) {
    let runs = (0..3).map(|_| {
        let input = input();
        let begin = clock_gettime(ClockId::ProcessCPUTime);
        let result = work(input);
        let time = clock_gettime(ClockId::ProcessCPUTime) - begin;
        (time.tv_sec as f64 + time.tv_nsec as f64 / 1e9, result)
    });
    runs.min_by(|one, other| one.0.total_cmp(&other.0)).expect("there are runs")
}

fn minimization() {
    let budget = &Budget::unlimited();
    let system = load(&models::scheduler(14), Language::Ccs).system;
    let whole = explore(&system.expect("the model is valid"), usize::MAX, budget).lts;
    println!(
        "| Scheduler of 14 cells | Classes | Ours, with the check | MERC | Ratio |\n| --- | ---: | ---: | ---: | ---: |"
    );
    for (title, hides_ends) in [("all actions", false), ("only the starts", true)] {
        let mut lts = Lts::default();
        lts.append(&whole, |label| if hides_ends && label.starts_with('b') { "tau" } else { label });
        let colors = vec![0; lts.states()];
        let text = lts.to_aut(budget).expect("there is no limit");
        let (own, minimal) = fastest(|| (), |()| minimize(&lts, &colors, Bisimulation::Branching, budget));
        let (peer, reduced) = fastest(
            || merc_lts::read_mcrl2_aut(text.as_bytes()).expect("MERC reads it"),
            |graph| {
                merc_reduction::reduce_lts(
                    graph,
                    merc_reduction::Equivalence::BranchingBisim,
                    true,
                    &merc_utilities::Timing::new(),
                )
            },
        );
        let classes = minimal.expect("it is accepted").lts.states();
        assert_eq!(classes, reduced.num_of_states());
        println!("| {title} | {classes} | {own:.2} s | {peer:.2} s | {:.2} |", own / peer);
    }
}

fn composition() {
    let path = std::env::temp_dir().join(format!("paramcheck-bench-equivalence-{}.ccs", std::process::id()));
    std::fs::write(&path, models::buffers(100) + "check same = Chain ~~ Buffer0;").expect("a scratch file");
    let philosophers = ["examples/philosophers/alt-philo-asym.rws", "--size", "1000", "-p", "deadlock"];
    println!("\n| Workload | `compositional` | `explicit` | `bdd` |\n| --- | ---: | ---: | ---: |");
    for (title, arguments) in
        [("100 buffers", &[&*path.to_string_lossy()][..]), ("500 philosophers", &philosophers)]
    {
        let cells = ["compositional", "explicit", "bdd"].map(|engine| {
            let mut command = Command::new(measure::program());
            let before = measure::time_of_children();
            command
                .args(arguments)
                .args(["--engine", engine, "--time-limit", "5"])
                .current_dir(measure::root());
            let is_proved = command.output().expect("it runs").status.success();
            let seconds = (measure::time_of_children() - before).as_secs_f64();
            if is_proved { format!("{seconds:.2} s") } else { "unknown".to_owned() }
        });
        println!("| {title} | {} |", cells.join(" | "));
    }
    std::fs::remove_file(path).expect("it is removed");
}

fn main() {
    minimization();
    composition();
}
