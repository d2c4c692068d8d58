//! Compares paramcheck with NuSMV (on our translation), for each property of the R-CHECK authors' models and
//! of scaled versions: `cargo bench -p paramcheck-bench --bench rcheck [-- MODEL…]`.
//!
//! MODEL is a file in `tests/cases/rcheck` without its extension, or a family with a number of agents:
//! `clients:64`, `allocation:13`, `paxos:32`. `RCHECK_NUSMV_SECONDS` limits each run of NuSMV (default 10; 0
//! skips NuSMV).

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use paramcheck_bench::measure::{self, Limits, Run, time_of_children};

const MODELS: &str = "upstream/broadcast upstream/paxoscommit upstream/bigger-example-3 models/allocation \
                      allocation:4 allocation:9 allocation:13 clients:8 clients:16 clients:32 clients:64 \
                      paxos:4 paxos:8 paxos:16 paxos:32 paxos:64";
const LIMITS: Limits = Limits { time: Duration::from_secs(600), memory_kib: 8 << 20 };

fn main() {
    let mut models: Vec<String> = std::env::args().skip(1).filter(|word| !word.starts_with('-')).collect();
    if models.is_empty() {
        models.extend(MODELS.split_whitespace().map(str::to_owned));
    }
    let seconds = std::env::var("RCHECK_NUSMV_SECONDS").map_or(10, |text| text.parse().expect("a number"));
    let folder = std::env::temp_dir().join(format!("paramcheck-bench-rcheck-{}", std::process::id()));
    fs::create_dir_all(&folder).expect("a scratch folder");
    println!("| model | SPEC | verdict | here, s | MiB | NuSMV, s | ratio |");
    println!("| --- | ---: | --- | ---: | ---: | ---: | ---: |");
    for model in &models {
        let text = text(model);
        let (system, specs) = text.split_once("\nSPEC").expect("it has properties");
        for (number, spec) in (1..).zip(specs.split("\nSPEC")) {
            fs::write(folder.join("model.rcp"), format!("{system}\nSPEC{spec}\n")).expect("it is written");
            println!("| {model} | {number} | {} |", row(&folder, Duration::from_secs(seconds)));
        }
    }
    fs::remove_dir_all(&folder).expect("it is removed");
}

/// Runs both tools on the model in `folder`. Their verdicts must agree.
fn row(folder: &Path, time: Duration) -> String {
    let own = measured(&measure::program(), "model.rcp --quiet --max-states 4000000000", folder, LIMITS);
    let verdict = match own.code {
        0 => "holds",
        1 => "violated",
        _ => "unknown",
    };
    let cells = format!("{verdict} | {:.3} | {}", own.time.as_secs_f64(), own.peak_kib / 1024);
    if time.is_zero() {
        return format!("{cells} | |");
    }
    let mut emit = Command::new(measure::program());
    let written =
        emit.args("emit model.rcp --as smv --output model.smv".split(' ')).current_dir(folder).output();
    assert!(written.is_ok_and(|written| written.status.success()), "the model is written for NuSMV");
    let installed = measure::root().join("target/tools/NuSMV");
    let nusmv = if installed.is_file() { &installed } else { Path::new("NuSMV") };
    // NuSMV generates no counterexample, skips the invariant, and reorders its variables dynamically.
    let theirs = measured(nusmv, "-dcx -ii -dynamic model.smv", folder, Limits { time, ..LIMITS });
    let output = fs::read_to_string(folder.join("output")).expect("what it printed");
    let reported = output.lines().find(|line| line.starts_with("-- specification"));
    assert!(theirs.code == -1 || reported.is_some(), "NuSMV fails: {output}");
    if let (Some(reported), 0, 0 | 1) = (reported, theirs.code, own.code) {
        assert_eq!(
            reported.trim_end().ends_with("is true"),
            own.code == 0,
            "the verdicts differ: {reported}"
        );
    }
    // A signal long before the limit is a crash.
    if theirs.code == -1 && theirs.time < time.mul_f64(0.7) {
        return format!("{cells} | crashes |");
    }
    let sign = if theirs.code == -1 { "> " } else { "" };
    format!(
        "{cells} | {sign}{:.3} | {sign}{:.1}",
        theirs.time.as_secs_f64(),
        theirs.time.div_duration_f64(own.time)
    )
}

/// Runs a program in `folder`, with its output in the file `output`. The time and its limit are CPU time,
/// which is least affected by load. It has a resolution of 10 ms, so short runs are repeated and averaged.
fn measured(program: &Path, arguments: &str, folder: &Path, limits: Limits) -> Run {
    // NuSMV overflows the usual stack on large models.
    let script = format!(
        "ulimit -s unlimited; ulimit -t {}; exec \"$0\" {arguments} >output 2>&1",
        limits.time.as_secs()
    );
    let before = time_of_children();
    let mut runs = 0;
    loop {
        let mut command = Command::new("sh");
        command.args(["-c", &script]).arg(program).current_dir(folder).stdin(Stdio::null());
        let run = measure::watch(&mut command, "", Some(Limits { time: Duration::MAX, ..limits }));
        runs += 1;
        let time = time_of_children() - before;
        if time >= Duration::from_millis(60) {
            return Run { time: time / runs, ..run };
        }
    }
}

/// The text of a model.
fn text(model: &str) -> String {
    let Some((family, agents)) = model.split_once(':') else {
        return fs::read_to_string(measure::root().join(format!("tests/cases/rcheck/{model}.rcp")))
            .expect("such a file");
    };
    let agents: usize = agents.parse().ok().filter(|agents| *agents >= 4).expect("4 agents or more");
    match family {
        "allocation" => allocation(agents / 2, (agents - 1) / 2),
        "clients" => allocation(agents - 4, 3),
        "paxos" => {
            let participants = (1..agents).map(|index| format!("Participant(participant{index}, true)"));
            with_system(
                &text("upstream/paxoscommit"),
                ["Coordinator(coordinator, true)".to_owned()].into_iter().chain(participants),
            )
        }
        _ => panic!("the families are allocation, clients and paxos"),
    }
}

/// The article's running example. Each machine has a channel of its own; every third one is slow.
fn allocation(clients: usize, machines: usize) -> String {
    let channels: Vec<String> = (1..=machines).map(|index| format!("vmm{index}")).collect();
    let text = text("models/allocation").replace("vmm1, vmm2, vmm3", &channels.join(", "));
    let group = |index: usize| if index.is_multiple_of(3) { "g2" } else { "g1" };
    let clients = (1..=clients).map(|index| format!("Client(client{index}, true)"));
    let machines = (1..=machines)
        .map(|index| format!("Machine(machine{index}, gLink = {} & pLink = vmm{index})", group(index)));
    with_system(&text, clients.chain(["Manager(manager, true)".to_owned()]).chain(machines))
}

/// Replaces the instances of a model.
fn with_system(text: &str, instances: impl Iterator<Item = String>) -> String {
    let (agents, rest) = text.split_once("\nsystem =").expect("it has a system");
    let (_, specs) = rest.split_once("\nSPEC").expect("it has properties");
    format!("{agents}\nsystem = {}\nSPEC{specs}", instances.collect::<Vec<_>>().join(" || "))
}
