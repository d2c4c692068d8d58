//! End-to-end tests of the executable.

#![allow(clippy::disallowed_methods, reason = "a test")]

use std::path::PathBuf;
use std::process::Command;

use paramcheck_test_support::corpus;
use paramcheck_test_support::process::Watched;

const MODEL: &str = "component Node { states idle, busy; init idle; busy -out-> idle; idle -in-> busy; }
    Ring() <- new x, y . <out(y) in(x)> (Chain(x, y));
    Chain(x, y) <- <out(x) in(y)> (Node(x), Node[busy](y));
    Chain(x, y) <- new z . <out(x) in(z)> (Node(x), Chain(z, y));
    error exclusion = #busy >= 2;
";

/// Written by `paramcheck --certificate` for the model above.
const CERTIFICATE: &str = include_str!("exclusion.json");

/// A model and a certificate in a temporary folder.
struct Call {
    folder: tempfile::TempDir,
}

impl Call {
    fn new(model: &str, certificate: &str) -> Self {
        let call = Call { folder: tempfile::tempdir().expect("a folder") };
        std::fs::write(call.path("model.rs"), model).expect("a file");
        std::fs::write(call.path("certificate.json"), certificate).expect("a file");
        call
    }

    fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    fn run<S: AsRef<std::ffi::OsStr>>(&self, more: &[S]) -> (i32, String, String) {
        let model = self.path("model.rs");
        let certificate = self.path("certificate.json");
        let program = program().arg(model).arg(certificate).args(more).output_watched();
        result(program.expect("the program runs"))
    }
}

fn program() -> Command {
    Command::new(env!("CARGO_BIN_EXE_paramcheck-certify"))
}

/// Exit code, standard output, standard error.
fn result(output: std::process::Output) -> (i32, String, String) {
    let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
    (output.status.code().expect("an exit code"), text(output.stdout), text(output.stderr))
}

#[test]
fn a_certificate_is_accepted() {
    let (code, output, errors) = Call::new(MODEL, CERTIFICATE).run::<&str>(&[]);
    assert_eq!((code, errors.as_str()), (0, ""));
    assert_eq!(output, "accepted: no instance of Ring reaches `exclusion` (#busy >= 2)\n");
}

#[test]
fn a_deep_model_does_not_overflow_the_stack() {
    let model = format!("{MODEL} error deep = {}deadlock{};", "(".repeat(90), ")".repeat(90));
    let call = Call::new(&model, CERTIFICATE);

    let mut command = program();
    if cfg!(unix) {
        // On Windows, the main thread has 1 MiB.
        command = Command::new("sh");
        command.args(["-c", "ulimit -s 1024 && exec \"$0\" \"$@\""]).arg(program().get_program());
    }
    command.arg(call.path("model.rs")).arg(call.path("certificate.json"));

    let (code, _, errors) = result(command.output_watched().expect("the program runs"));
    assert_eq!((code, errors.as_str()), (0, ""));
}

#[test]
fn the_warnings_of_the_model_and_of_a_definition_are_printed() {
    let call = Call::new(&format!("{MODEL} error never = wsks {{ ex1 x: false }};"), CERTIFICATE);
    let (code, _, errors) = call.run::<&str>(&[]);
    assert!(code == 0 && errors.contains("W0212"), "{errors}");
    let (_, _, errors) = Call::new(MODEL, CERTIFICATE).run(&["-p", "error never = wsks { ex1 x: false }"]);
    assert!(errors.contains("W0212"), "{errors}");
}

#[test]
fn an_error_may_be_defined_in_the_call() {
    let without = MODEL.replace("error exclusion = #busy >= 2;", "");
    let call = Call::new(&without, CERTIFICATE);
    let (code, output, _) = call.run::<&str>(&[]);
    assert!(code == 1 && output.contains("`exclusion`, which the model does not define"), "{output}");
    assert_eq!(call.run(&["-p", "error exclusion = #busy >= 2"]).0, 0);
    let (code, output, _) = call.run(&["-p", "error exclusion = #busy >= 1"]);
    assert!(code == 1 && output.starts_with("rejected: the certificate's formula is"), "{output}");
    let (code, _, errors) = call.run(&["-p", "error exclusion = #bsy >= 2"]);
    assert!(code == 2 && errors.contains("^^^"), "{errors}");
}

#[test]
fn forged_certificates_are_rejected() {
    let mut rejected = 0;
    for (right, wrong) in [("\"initial\": 1", "\"initial\": 0"), ("\"marked\": 2", "\"marked\": 0")] {
        for (at, _) in CERTIFICATE.match_indices(right) {
            let mut forged = CERTIFICATE.to_owned();
            forged.replace_range(at..at + right.len(), wrong);
            let (code, output, errors) = Call::new(MODEL, &forged).run::<&str>(&[]);
            assert_eq!((code, errors.as_str()), (1, ""), "{output}");
            assert!(output.starts_with("rejected: "), "{output}");
            rejected += 1;
        }
    }
    assert!(rejected > 4, "{rejected}");
}

#[test]
fn a_certificate_of_another_model_is_rejected() {
    let other = MODEL.replace("(Node(x), Node[busy](y))", "(Node[busy](x), Node[busy](y))");
    let (code, output, _) = Call::new(&other, CERTIFICATE).run::<&str>(&[]);
    assert!(code == 1 && output.starts_with("rejected: "), "{output}");
}

#[test]
fn bad_input_is_shown() {
    let (code, output, errors) =
        Call::new(&MODEL.replace("init idle", "init asleep"), CERTIFICATE).run::<&str>(&[]);
    assert_eq!((code, output.as_str()), (2, ""));
    assert!(errors.contains("model.rs:1:") && errors.contains("^^^^^^"), "{errors}");
    let (code, _, errors) = Call::new(MODEL, "{").run::<&str>(&[]);
    assert!(code == 2 && errors.contains("certificate.json` is not a certificate: EOF"), "{errors}");
    let (code, _, errors) =
        result(program().args(["/nonexistent", "/nonexistent"]).output_watched().expect("runs"));
    assert!(code == 2 && errors.contains("cannot read `/nonexistent`"), "{errors}");
}

#[test]
fn the_lowered_system_is_shown() {
    let (code, output, _) = Call::new(MODEL, CERTIFICATE).run(&["--show-system"]);
    let expected = "\
system Ring
component Node
  state idle
  state busy
  busy -out-> idle
  idle -in-> busy
predicate Ring()
  rule Ring.1
    new x: Node
    new y: Node
    atom 0: Chain(x, y)
    interaction 0: out(y), in(x)
predicate Chain(owned Node, owned Node)
  rule Chain.1
    parameter x: Node
    parameter y: Node
    atom 0: Node[idle](x)
    atom 1: Node[busy](y)
    interaction 0: out(x), in(y)
  rule Chain.2
    parameter x: Node
    parameter y: Node
    new z: Node
    atom 0: Node[idle](x)
    atom 1: Chain(z, y)
    interaction 0: out(x), in(z)
accepted: no instance of Ring reaches `exclusion` (#busy >= 2)
";
    assert_eq!((code, output.as_str()), (0, expected));

    let broadcast = MODEL.replace("<out(x) in(z)>", "<out(x) all in right of x>");
    let (code, output, _) = Call::new(&broadcast, CERTIFICATE).run(&["--show-system"]);
    assert!(code == 1 && output.contains("interaction 0: out(x), all in right of atom 0\n"), "{output}");
}

#[test]
fn the_systems_of_table_1_are_as_recorded() {
    let cases = corpus::cases("rewriting/table1");
    for case in &cases {
        let model = corpus::read_case(&format!("rewriting/table1/{}", case.file));
        let (_, output, _) = Call::new(&model.text, CERTIFICATE).run(&["--show-system"]);
        let (system, _verdict) = output.trim_end().rsplit_once('\n').expect("a system");
        insta::assert_snapshot!(case.file.trim_end_matches(".rws"), system);
    }
    assert_eq!(cases.len(), 13);
}

#[test]
fn help_and_version() {
    let with =
        |arguments: &[&str]| result(program().args(arguments).output_watched().expect("the program runs"));
    let (code, help, _) = with(&["--help"]);
    assert!(code == 0 && help.contains("Usage: paramcheck-certify MODEL CERTIFICATE"), "{help}");
    assert_eq!(with(&["--version"]).1, format!("paramcheck-certify {}\n", env!("CARGO_PKG_VERSION")));
    assert_eq!(with(&[]), (2, String::new(), help));

    let (code, _, error) = with(&["--error", "deadlock"]);
    assert!(code == 2 && error.starts_with("error: unexpected option `--error`"), "{error}");
}

/// The argument must not be ignored, or a certificate for any property would be accepted.
#[cfg(unix)] // Only there can an argument be arbitrary bytes.
#[test]
fn an_error_that_is_no_text_is_bad_input() {
    use std::os::unix::ffi::OsStrExt;
    let call = Call::new(MODEL, CERTIFICATE);
    let (code, output, errors) =
        call.run(&["-p".as_ref(), std::ffi::OsStr::from_bytes(b"two = #busy >= 2\xff")]);
    assert_eq!((code, output.as_str(), errors.as_str()), (2, "", "error: an argument is not valid UTF-8\n"));
}

#[test]
fn a_live_property_is_checked_under_the_fairness_that_is_granted() {
    // Written by `paramcheck --fairness weak --certificate`.
    let certificate = include_str!("served.json");
    let call =
        Call::new(&format!("{MODEL} fair weak out; live served = Node.idle ~> Node.busy;"), certificate);
    let line = "accepted: `served` (Node.idle ~> Node.busy) holds in every instance of Ring, under `fair weak out;`\n";
    assert_eq!(call.run::<&str>(&[]), (0, line.to_owned(), String::new()));
    assert_eq!(["none", "strong", "some"].map(|word| call.run(&["--fairness", word]).0), [1, 0, 2]);

    let served = "served = Node.idle ~> Node.busy";
    assert!(
        Call::new(MODEL, certificate).run(&["-p", served]).1.starts_with("rejected: the proof: fairness")
    );
    let bare = Call::new(&format!("{MODEL} fair strong out;"), certificate);
    assert_eq!(bare.run(&["-p", served, "--fairness", "weak"]).0, 0);
    assert_eq!(bare.run(&["-p", "served = terminates", "--fairness", "weak"]).0, 1);
    assert_eq!(bare.run(&["--fairness", "weak"]).0, 1);
}

#[test]
fn a_ranking_is_accepted_under_the_fairness_that_it_needs() {
    let model = "component P { var done: bool = false; } system many P; action go(p: P) { p.done := true; }
        fair weak go; live served = forall p in P: true ~> p.done;";
    // Both obligations are valid without any invariant.
    let proof = r#"{"error": "", "witnesses": [], "clauses": [], "start": []}"#;
    let certificate = r#"{"format": "paramcheck-certificate", "version": 7, "property": "served",
        "fault": {"kind": "types"}, "proof": {"kind": "ranking",
        "rankings": [{"proofs": [PROOF, PROOF], "argument": {"helpful": [0], "lemmas": [{"premises": [], "claim":
        {"disabled": {"action": 0, "by": "weak", "set": {"names": ["x in P", "y in P"], "condition": "y == x"}}}}]}}]}}"#;
    let call = Call::new(model, &certificate.replace("PROOF", proof));
    let (code, output, errors) = call.run::<&str>(&[]);
    assert!(code == 0 && output.starts_with("accepted: `served`"), "{output}{errors}");
    let (code, output, _) = call.run(&["--fairness", "none"]);
    assert!(code == 1 && output.contains("more fairness than is granted"), "{output}");
}

#[test]
fn a_constant_may_be_set_in_the_call() {
    let call = Call::new(&format!("const N = 1; {}", MODEL.replace(">= 2", ">= N")), CERTIFICATE);
    let (code, output, _) = call.run(&["N=2"]);
    assert!(code == 0 && output.ends_with(", N=2\n"), "{output}");
    assert_eq!(call.run::<&str>(&[]).0, 1);
    assert_eq!(call.run(&["M=2"]).0, 2);
}
