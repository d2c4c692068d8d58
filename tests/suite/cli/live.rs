//! Explanations of liveness proofs. `tests/transcripts/liveness.md` has the output.

use paramcheck_test_support::tools::Scratch;

use super::run;

#[test]
fn a_proof_with_variables_names_the_instances_that_need_fairness() {
    let folder = Scratch::new();
    let path = folder.path().join("lock.rws");
    let model = "var owner: P? = none;
        component P { var pc: {idle, wait, cs} = idle; }
        action Try(p: P) when p.pc == idle { p.pc := wait; }
        action Enter(p: P) when p.pc == wait & owner == none { p.pc := cs; owner := p; }
        action Exit(p: P) when p.pc == cs { p.pc := idle; owner := none; }
        system many P;
        unfair Try; fair strong Enter; fair weak Exit;
        live served = forall p in P: p.pc == wait ~> p.pc == cs;";
    std::fs::write(&path, model).unwrap();
    let output = run(&[path.to_str().unwrap(), "-p", "served", "--why"]).output_of(0);
    let expected = [
        "needs fairness: violated without fairness (2 P) and under weak fairness (2 P)",
        "finite runs: no run ends in violation",
    ];
    let lines = output.lines().filter(|line| line.starts_with("      ")).count();
    assert!(expected.iter().all(|part| output.contains(part)) && lines <= 15, "{output}");
}
