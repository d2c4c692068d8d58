//! `certify` on certificates of live properties.

use super::json::document_of;
use super::{file, folder, run};

const RING: &str = "tests/cases/liveness/token-ring-work.rs";

/// The file with the certificate that these options give.
fn written(name: &str, options: &[&str]) -> String {
    let path = file(&folder(name), "proof.json", "");
    run(&[&[RING, "--certificate", &path], options].concat()).output_of(0);
    path
}

#[test]
fn the_answer_names_property_and_fairness() {
    let path = written("certify-live", &["--live", "served"]);
    let certify = |more: &[&str]| run(&[&["certify", RING, &path], more].concat());
    assert_eq!(
        certify(&[]).output_of(0),
        "accepted: `served` (Node.idle ~> Node.busy) holds in every instance of Ring, under `fair weak out;`\n"
    );
    let document = document_of("certify", &certify(&["--json"]), 0);
    assert_eq!(document["results"][0]["fairness"], "fair weak out;");
    assert!(certify(&["--fairness", "none"]).output_of(1).contains("more fairness than is granted"));
    assert!(certify(&["--live", "each"]).output_of(1).contains("it should be `each`"));
    assert!(certify(&["--live", "eech"]).errors_of(2).contains("did you mean `each`"));
    assert!(certify(&["--error", "deadlock"]).errors_of(2).contains("about the live property `served`"));
}

#[test]
fn a_certificate_may_define_its_property_but_not_its_fairness() {
    let path = written("certify-live-own", &["--live", "back = busy ~> idle", "--fairness", "strong"]);
    assert!(run(&["certify", RING, &path]).output_of(1).contains("more fairness than is granted"));
    let output = run(&["certify", RING, &path, "--fairness", "strong"]).output_of(0);
    assert!(output.ends_with("the certificate defines this property, the model does not\n"), "{output}");
    let errors = run(&["certify", "tests/cases/liveness/coin-toss.rs", &path]).errors_of(2);
    assert!(errors.contains("a live property that the model does not define"), "{errors}");
}

#[test]
fn the_certificate_of_an_error_is_not_taken_for_one() {
    let path = written("certify-live-error", &["--error", "deadlock"]);
    assert!(
        run(&["certify", RING, &path, "--live", "served"])
            .errors_of(2)
            .contains("about the error `deadlock`")
    );
}
