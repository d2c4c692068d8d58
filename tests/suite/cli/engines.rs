//! Engine selection.

/// If MONA is built in, a trivially true formula needs no child process.
#[test]
fn the_library_reports_that_mona_is_missing() {
    use paramcheck_rewriting_invariants::outcome::MonaFailure;
    use paramcheck_rewriting_wsks::formula::Store;
    use paramcheck_rewriting_wsks::mona::{IS_BUILT, Means, Query, Worker, decide};
    use paramcheck_text::limits::Budget;

    let mut store = Store::new();
    let formula = store.truth();
    let worker = Worker { program: "/nonexistent".into() };
    let means = Means { worker, budget: Budget::unlimited(), memory: None };
    let result = decide(&Query { store: &store, formula, successors: 1 }, &means);
    if IS_BUILT {
        assert!(result.is_ok());
    } else {
        let failure = result.unwrap_err();
        assert_eq!(failure.what, MonaFailure::NotBuilt);
        let words = "this build does not include MONA; run mona/vendor, then build with --features mona";
        assert_eq!(failure.to_string(), words);
    }
}

#[cfg(not(feature = "mona"))]
#[test]
fn the_program_reports_that_mona_is_missing() {
    let run = super::run(&[super::MUX, "--engine", "mona"]);
    assert!(run.code == 2 && run.errors.contains("--features mona"), "{run:?}");
    assert_eq!(super::run(&["-q", super::MUX, "--engine", "all"]).code, 0);
}

#[cfg(feature = "mona")]
mod with_mona {
    use super::super::json::document;
    use super::super::{HERMAN, RING, THIEF, command, file, folder, run, run_with};
    use crate::suite::support::{large_ring as large, scale};

    const ASK: [&str; 7] = ["-", "--engine", "mona", "--error", "two", "--invariants", "trap,mutex"];

    #[test]
    fn a_proof_by_mona_is_not_called_checked() {
        let call = ["examples/ring.rs", "--error", "deadlock", "--engine", "mona"];
        assert!(
            run(&call)
                .output_of(0)
                .contains("deadlock is unreachable, for all sizes  (trap invariant, by MONA")
        );
        let document = document(&run(&[&call[..], &["--json"]].concat()), 0);
        assert_eq!(document["results"][0]["proof"]["checked_by"], "none");
    }

    #[test]
    fn mona_decides_a_formula_that_the_direct_engine_does_not_support() {
        let formula = "odd = wsks { ex2 A, B, C, D, E, F: ex1 x, y: x in busy & y in busy & x != y \
                       & x in A & x in B & x in C & y in D & y in E & y in F }";
        let ask = |engine| run_with(&["-q", "-", "--error", formula, "--engine", engine], RING);
        assert!(ask("direct").output_of(3).contains("not supported"));
        for engine in scale::every(3, 1, ["all", "mona", "direct,mona"]) {
            assert!(ask(engine).output_of(0).contains("mutex invariant, by MONA"), "{engine}");
        }
    }

    #[test]
    fn all_engines_report_their_verdicts() {
        let output = run(&[HERMAN, "--engine", "all", "--error", "one"]).output_of(1);
        assert!(output.contains("direct: violated") && output.contains("mona: violated"), "{output}");
    }

    #[test]
    fn the_formulas_of_mona_are_listed() {
        let call = [THIEF, "--engine", "mona", "--error", "lost"];
        let text = run(&[&call[..], &["--verbose"]].concat()).output_beside_warnings(0);
        assert!(text.contains("lost, with trap and mutex invariants: unsatisfiable ("), "{text}");
        let document = document(&run(&[&call[..], &["--json"]].concat()), 0);
        let last = &document["results"][0]["details"].as_array().unwrap().last().unwrap()["value"];
        assert!(last["result"] == "unsatisfiable" && last["automata"].as_u64() > Some(10), "{last}");
    }

    #[test]
    fn only_the_direct_engine_gives_a_certificate() {
        let path = folder("engine-certificate").join("lost.json");
        let call = [THIEF, "--error", "lost", "--certificate", path.to_str().unwrap(), "--engine"];
        let by_mona = run(&[&call[..], &["mona"]].concat());
        assert!(
            by_mona.code == 2 && by_mona.errors.contains("does not produce certificates") && !path.exists(),
            "{by_mona:?}"
        );
        run(&[&call[..], &["all"]].concat()).output_beside_warnings(0);
        assert_eq!(run(&["certify", THIEF, path.to_str().unwrap()]).code, 0);
    }

    #[test]
    fn limits_end_mona_too() {
        for (limit, reason) in
            [(["--time-limit", "0.5"], "time-limit"), (["--memory-limit", "48"], "memory-limit")]
        {
            let document = document(&run_with(&[&ASK[..], &limit, &["--json"]].concat(), large(14)), 3);
            assert_eq!(document["results"][0]["unknown"]["reason"], reason, "{document}");
        }
    }

    #[test]
    fn an_oversized_formula_suggests_the_direct_engine() {
        let run = run_with(&ASK, large(300));
        assert_eq!(run.code, 3, "{}", run.output);
        assert!(run.output.contains("no formula for MONA") && run.output.contains("--engine direct"));
    }

    /// The processes that run MONA for `parent`.
    #[cfg(target_os = "linux")]
    fn workers(parent: u32) -> Vec<u32> {
        let is_worker = |pid: &u32| {
            let stat = std::fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
            let after = stat.rsplit(") ").next().unwrap_or_default();
            after.split(' ').nth(1) == Some(&parent.to_string())
        };
        let entries = std::fs::read_dir("/proc").unwrap();
        let pids = entries.filter_map(|entry| entry.unwrap().file_name().to_str()?.parse().ok());
        pids.filter(is_worker).collect()
    }

    /// Starts a long run and waits until it has a MONA worker.
    #[cfg(target_os = "linux")]
    fn start(folder_name: &str) -> (std::process::Child, u32) {
        let model = file(&folder(folder_name), "large.rs", large(20));
        let mut child = command(&[&[model.as_str()], &ASK[1..]].concat()).spawn().unwrap();
        let mut found = workers(child.id());
        while found.is_empty() {
            assert_eq!(child.try_wait().unwrap(), None, "it ended before it asked MONA");
            std::thread::sleep(std::time::Duration::from_millis(10));
            found = workers(child.id());
        }
        (child, found[0])
    }

    #[cfg(target_os = "linux")]
    fn signal(name: &str, pid: u32) {
        let status = std::process::Command::new("kill").args([name, &pid.to_string()]).status().unwrap();
        assert!(status.success());
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn a_killed_mona_is_an_honest_unknown() {
        // The first worker may exit by itself, so keep killing its successors.
        let (mut child, _) = start("killed-worker");
        while child.try_wait().unwrap().is_none() {
            for worker in workers(child.id()) {
                let _ = std::process::Command::new("kill").args(["-KILL", &worker.to_string()]).status();
            }
            std::thread::sleep(std::time::Duration::from_millis(10));
        }
        let output = child.wait_with_output().unwrap();
        let text = String::from_utf8(output.stdout).unwrap();
        assert_eq!(output.status.code(), Some(3), "{text}");
        assert!(text.contains("MONA failed") && text.contains("signal 9"), "{text}");
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn mona_ends_with_its_parent() {
        for (name, code) in [("-INT", Some(130)), ("-KILL", None)] {
            let (mut child, worker) = start(&format!("parent{name}"));
            signal(name, child.id());
            assert_eq!(child.wait().unwrap().code(), code);
            // The operating system notifies the worker, which takes a moment.
            while std::path::Path::new(&format!("/proc/{worker}/exe")).canonicalize().is_ok() {
                std::thread::sleep(std::time::Duration::from_millis(10));
            }
        }
    }
}
