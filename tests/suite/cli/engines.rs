//! Engine selection.

/// A build without the feature runs the standalone program.
#[cfg(all(unix, not(feature = "mona")))]
mod without_mona {
    use paramcheck_test_support::process::Watched;

    use super::super::backends::{fake, left_in, run_with_tools};
    use super::super::json::document;
    use super::super::{MUX, command, run_with};
    use paramcheck_rewriting_test_support::large_ring;

    const CALL: [&str; 6] = ["examples/ring.rs", "--error", "deadlock", "--engine", "mona", "--json"];

    #[test]
    fn a_missing_program_is_reported_with_both_remedies() {
        let without_tools = |engine| {
            let mut command = command(&["-q", MUX, "--engine", engine]);
            command.env("PATH", "").env_remove("PARAMCHECK_TOOLS").output_watched().unwrap()
        };
        let output = without_tools("mona");
        let errors = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(2));
        assert!(errors.contains("apt install mona") && errors.contains("--features mona"), "{errors}");
        assert_eq!(without_tools("all").status.code(), Some(0));
    }

    #[test]
    fn only_a_clear_verdict_of_a_successful_run_is_a_proof() {
        let folder = fake("mona", "grep -q '^ws1s;' \"$2\" && echo Formula is unsatisfiable");
        let proved = document(&run_with_tools(folder.path(), &CALL), 0);
        assert_eq!(proved["results"][0]["proof"]["checked_by"], "none");
        for script in [
            "true",
            "echo Formula is unsatisfiable; exit 1",
            "echo Formula is unsatisfiable; kill -KILL $$",
            "echo Formula is unsatisfiable; echo A satisfying example is:",
            "echo '# Formula is unsatisfiable'",
            "echo A satisfying example is:",
        ] {
            let folder = fake("mona", script);
            let run = run_with_tools(folder.path(), &[&CALL[..], &["--max-states", "100"]].concat());
            assert_eq!(document(&run, 3)["results"][0]["unknown"]["reason"], "engine-failed", "{script}");
            assert!(left_in(folder.path(), "mona").is_empty(), "{script}");
        }
    }

    #[test]
    fn a_lack_of_memory_names_the_default_engine() {
        let folder = fake("mona", "echo '*** out of memory, execution aborted ***'; exit 255");
        let run = run_with_tools(folder.path(), &[&CALL[..5], &["--max-states", "100"]].concat());
        let output = run.output_of(3);
        assert!(output.contains("omit `--engine mona`") && !output.contains("lower"), "{output}");
    }

    #[test]
    fn the_time_limit_ends_the_program() {
        let folder = fake("mona", "sleep 1000");
        let run = run_with_tools(folder.path(), &[&CALL[..], &["--time-limit", "0.3"]].concat());
        assert_eq!(document(&run, 3)["results"][0]["unknown"]["reason"], "time-limit");
        assert!(left_in(folder.path(), "mona").is_empty());
    }

    #[test]
    #[ignore = "runs the program mona"]
    fn the_memory_limit_ends_the_program() {
        let call =
            ["-", "--engine=mona", "--error=two", "--invariants=trap,mutex", "--memory-limit=96", "--json"];
        let run = run_with(&call, large_ring(20));
        assert_eq!(document(&run, 3)["results"][0]["unknown"]["reason"], "memory-limit");
    }
}

#[cfg(feature = "mona")]
mod with_mona {
    use paramcheck_test_support::process::{Process, Watched};
    use paramcheck_test_support::scale;

    use super::super::json::document;
    use super::super::{HERMAN, THIEF, command, file, folder, run, run_with};
    use paramcheck_rewriting_test_support::large_ring as large;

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
        // The direct engine supports at most 64 pattern groups.
        let groups: Vec<String> = (0..65).map(|number| format!("g{number}")).collect();
        let model = format!(
            "component N {{ states a, b; init a; b -p-> a; a -q-> b; }}
             S() <- new x, y . <p(x) q(y)> forbid {} <b(x) b(y)> (N[b](x), N(y));
             error wide = {};",
            groups.join(" <b(x) b(y)> forbid "),
            groups.join(" & ")
        );
        let ask = |engine| {
            run_with(
                &["-q", "-", "--error", "wide", "--skip", "search/exhaustive,clauses", "--engine", engine],
                &model,
            )
        };
        assert!(ask("direct").output_of(3).contains("not supported"));
        for engine in scale::every(3, 1, ["all", "mona", "direct,mona"]) {
            assert!(ask(engine).output_of(0).contains("invariant, by MONA"), "{engine}");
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
        let details = document["results"][0]["details"].as_array().unwrap();
        let last = &details.iter().rfind(|detail| detail["key"] != "attempts").unwrap()["value"];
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
    fn start(folder_name: &str) -> (Process, u32) {
        let model = file(&folder(folder_name), "large.rs", large(20));
        let mut child = command(&[&[model.as_str()], &ASK[1..]].concat()).spawn_watched().unwrap();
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
        let status =
            std::process::Command::new("kill").args([name, &pid.to_string()]).status_watched().unwrap();
        assert!(status.success());
    }

    #[cfg(target_os = "linux")]
    #[test]
    fn a_killed_mona_is_an_honest_unknown() {
        // The first worker may exit by itself, so keep killing its successors.
        let (mut child, _) = start("killed-worker");
        while child.try_wait().unwrap().is_none() {
            for worker in workers(child.id()) {
                let _ =
                    std::process::Command::new("kill").args(["-KILL", &worker.to_string()]).status_watched();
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
