//! Tables of whole-process times, for a folder of test cases and for a growing family of models.

use std::fs;

use crate::measure;

/// Prints the median time of each property in a folder of `tests/cases`.
pub fn queries(folder: &str) {
    let folder = measure::root().join("tests/cases/rewriting").join(folder);
    let expected = measure::expected(&folder);
    println!("{:<34} {:<10} {:>10} {:>9} {:>5}", "model", "error", "median ms", "peak KiB", "exit");
    let mut times = Vec::new();
    for (model, errors) in &expected {
        let text = fs::read_to_string(folder.join(model)).expect("a model");
        for error in errors {
            let run = || measure::run(&["-", "--property", error, "--quiet"], &text);
            let mut runs: Vec<_> = (0..15).map(|_| run()).collect();
            runs.sort_by_key(|run| run.time);
            let time = runs[7].time;
            let peak = runs[7].peak_kib;
            let millis = time.as_secs_f64() * 1e3;
            println!("{model:<34} {error:<10} {millis:>10.1} {peak:>9} {:>5}", runs[7].code);
            times.push(time);
        }
    }
    times.sort();
    let middle = times[times.len() / 2];
    let last = times[times.len() - 1];
    println!("{} properties: median {middle:.1?}, slowest {last:.1?}", times.len());
}

/// Prints the time of `error` in `family` at each size, until it is not proved within `seconds` and 8 GiB.
pub fn growth(family: fn(usize) -> String, error: &str, sizes: impl Iterator<Item = usize>, seconds: &str) {
    for n in sizes {
        let arguments = ["-", "--error", error, "--quiet", "--time-limit", seconds, "--memory-limit", "8192"];
        let run = measure::run(&arguments, &family(n));
        let millis = run.time.as_secs_f64() * 1e3;
        let mib = run.peak_kib / 1024;
        println!("  {n:>5}  {millis:>10.1} ms  {mib:>6} MiB  exit {}", run.code);
        if run.code != 0 {
            break;
        }
    }
}
