//! How processes find each other, and whom they refuse.

use super::together;

#[test]
fn the_document_says_who_took_part() {
    for (process, run) in
        together(&["explore", "examples/ring.rs", "--size", "4", "--json"], 3, 2).into_iter().enumerate()
    {
        let document: serde_json::Value = serde_json::from_str(&run.output).unwrap();
        assert_eq!(document["cluster"]["process"], process);
        assert!(document["cluster"]["broke_off"].is_null());
    }
}
