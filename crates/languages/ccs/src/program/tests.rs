//! Tests of the crates `program` and `backends` that need the triples of a process.

use std::time::Duration;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::Structure;
use paramcheck_program::dot::dot;

use crate::syntax::{Language, load};

mod backends;
mod commands;

fn structure(text: &str) -> Structure {
    crate::program::encode(&load(text, Language::Ccs).system.unwrap(), &Budget::unlimited()).unwrap()
}

#[test]
fn drawing_ends_with_the_budget() {
    let structure = structure("system a.b.0 | 'a.0;");
    assert_eq!(dot(&structure, "p", &Budget::for_duration(Duration::ZERO)), Err(Stop::Time));
    assert!(dot(&structure, "p", &Budget::unlimited()).is_ok());
}
