//! Measures the workloads of `tests/workloads/expected.json`, with NuSMV and ABC in the same run:
//! `cargo bench -p paramcheck-bench --bench symbolic [-- ID…]`.

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

use std::fs::{self, File};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use paramcheck_bench::measure::{self, Limits, Run, time_of_children};
use serde_json::Value;

const LIMITS: Limits = Limits { time: Duration::from_secs(200), memory_kib: 12 << 20 };

fn main() {
    let selected: Vec<String> = std::env::args().skip(1).filter(|word| !word.starts_with('-')).collect();
    let rows: Vec<Value> =
        serde_json::from_str(include_str!("../tests/workloads/expected.json")).expect("the rows are JSON");
    let folder = std::env::temp_dir().join(format!("paramcheck-bench-symbolic-{}", std::process::id()));
    fs::create_dir_all(&folder).expect("a scratch folder");
    println!("| Workload | Engine | Seconds | MiB | Targets |\n| --- | --- | ---: | ---: | --- |");
    for row in rows.iter().filter(|row| selected.is_empty() || selected.iter().any(|id| row["id"] == **id)) {
        Workload { row, folder: &folder }.print();
    }
    fs::remove_dir_all(&folder).expect("it is removed");
}

struct Workload<'a> {
    row: &'a Value,
    folder: &'a Path,
}

impl Workload<'_> {
    fn print(&self) {
        let (run, result) = self.check(&[]);
        let targets = self.row["target"].as_object().expect("a row has targets");
        let targets = targets.iter().map(|(name, target)| self.compare(name, target, run.time));
        println!(
            "| {} | {} | {:.2} | {} | {} |",
            self.row["id"].as_str().expect("a name"),
            result["engines"][0]["engine"].as_str().expect("an engine"),
            run.time.as_secs_f64(),
            run.peak_kib / 1024,
            targets.collect::<Vec<_>>().join("; ")
        );
    }

    /// Measures one target, given the time of the default strategy.
    fn compare(&self, name: &str, target: &Value, own: Duration) -> String {
        let target = target.as_f64().expect("a number");
        let own = own.as_secs_f64();
        let by = |engine| self.check(&["--engine", engine]).0.time.as_secs_f64();
        let (value, unit) = match name {
            "cpu" => (own, "s"),
            "cpu_with_bdd" => (by("bdd"), "s with `bdd`"),
            "cpu_for_count" => (self.time(&mut self.paramcheck("explore")).time.as_secs_f64(), "s to count"),
            "times_nusmv" => (self.nusmv() / own, "× as fast as NuSMV"),
            "times_today" => (by("explicit") / own, "× as fast as `explicit`"),
            "times_today_with_bdd" => (by("explicit") / by("bdd"), "× as fast with `bdd`"),
            "times_today_at_most" => ((own - 0.02).max(0.0) / by("explicit"), "× the time of `explicit`"),
            "times_abc_at_most_with_ic3" => (by("ic3") / self.abc(), "× the time of ABC with `ic3`"),
            _ => panic!("unknown target {name}"),
        };
        let is_met = if unit.contains("as fast") { value >= target } else { value <= target };
        format!("{value:.2} {unit} ({}{target})", if is_met { "" } else { "**missed:** " })
    }

    fn paramcheck(&self, command: &str) -> Command {
        let model = self.row["model"].as_array().expect("arguments").iter().filter_map(Value::as_str);
        let mut paramcheck = Command::new(measure::program());
        paramcheck.arg(command).args(model).current_dir(measure::root());
        if command != "explore" {
            paramcheck.arg("-p").args(self.row["property"].as_str());
        }
        paramcheck
    }

    fn check(&self, options: &[&str]) -> (Run, Value) {
        let run = self.time(self.paramcheck("check").arg("--json").args(options));
        let mut document: Value = serde_json::from_str(&self.output()).expect("a JSON document");
        assert_eq!(document["results"][0]["verdict"], self.row["verdict"], "{} {options:?}", self.row["id"]);
        (run, document["results"][0].take())
    }

    /// Writes the model, and returns its path.
    fn emit(&self, format: &str, extension: &str) -> String {
        let path = self.folder.join("model").with_extension(extension).display().to_string();
        assert_eq!(self.time(self.paramcheck("emit").args(["--as", format, "-o", &path])).code, 0);
        path
    }

    fn nusmv(&self) -> f64 {
        let mut nusmv = Command::new(measure::root().join("target/tools/NuSMV"));
        let model = self.emit("smv", "smv");
        let run = self.time(nusmv.args(["-dcx", "-r", &model]));
        assert!(self.output().contains("reachable states"), "NuSMV fails: {}", self.output());
        run.time.as_secs_f64()
    }

    fn abc(&self) -> f64 {
        let script = format!("read {}; pdr", self.emit("aiger", "aig"));
        let run = self.time(Command::new("berkeley-abc").args(["-c", &script]));
        assert!(self.output().contains("Property proved"), "ABC disagrees: {}", self.output());
        run.time.as_secs_f64()
    }

    fn output(&self) -> String {
        fs::read_to_string(self.folder.join("output")).expect("the output is text")
    }

    /// Measures CPU time. It has a resolution of 10 ms, so short runs are repeated and averaged.
    fn time(&self, command: &mut Command) -> Run {
        let before = time_of_children();
        let mut runs = 0;
        loop {
            command.stdout(File::create(self.folder.join("output")).expect("a file")).stderr(Stdio::null());
            let run = measure::watch(command, "", Some(LIMITS));
            runs += 1;
            let time = time_of_children() - before;
            if time >= Duration::from_millis(200) {
                return Run { time: time / runs, ..run };
            }
        }
    }
}
