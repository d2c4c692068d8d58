//! The size of a generated program is linear in the size of its structure.

use itertools::iproduct;
use paramcheck_backends::writers::c::{Liveness, Options, Shape, Target, Verifier, c};
use paramcheck_backends::writers::chc::{Encoding, Options as ClauseOptions, chc};
use paramcheck_base::limits::Budget;
use paramcheck_reference::Schedule;

use crate::program::Subject;

/// The size of a structure: its number of references plus the length of its labels.
fn size(structure: &paramcheck_program::Structure) -> usize {
    let triples = structure.triples.iter().map(|triple| {
        1 + triple.entry.len() + triple.exit.len() + triple.assignments.len() + triple.agents.len()
    });
    let locations = structure.counters.iter().flat_map(|counter| &counter.locations);
    let names: usize = structure.labels.iter().map(String::len).sum();
    triples.sum::<usize>() + locations.map(|location| 1 + location.offers.len()).sum::<usize>() + names
}

/// Asserts that the Horn clauses grow linearly from the small to the large member of each family.
pub fn assert_horn_clauses_are_linear(families: &[[Subject; 2]]) {
    for [small, large] in families {
        let encodings = [Encoding::OneHot, Encoding::Integers];
        for (schedule, encoding) in iproduct!([Schedule::Any, Schedule::RoundRobin], encodings) {
            let options = ClauseOptions { encoding, with_proof: false };
            let [less, more] = [small, large].map(|subject| {
                let text =
                    chc(&subject.program(&subject.queries[0], schedule), options, &Budget::unlimited())
                        .unwrap();
                text.len() as f64 / size(&subject.structure) as f64
            });
            let name = &small.name;
            assert!(more < less * 1.25, "{name}, {options:?}, {schedule:?}: {less}, {more}");
        }
    }
}

/// Asserts that the programs in C grow linearly from the small to the large member of each family.
pub fn assert_programs_in_c_are_linear(families: &[[Subject; 2]]) {
    for [small, large] in families {
        let file = &small.name;
        for schedule in [Schedule::Any, Schedule::RoundRobin, Schedule::StronglyFair] {
            for shape in [Shape::Loop, Shape::Base(20), Shape::Step(20)] {
                for target in [Target::Standalone, Target::Verifier(Verifier::Esbmc)] {
                    let options = Options { target, shape, liveness: Liveness::Safety };
                    let [small, large] = [small, large].map(|subject| {
                        let text =
                            c(&subject.program(&subject.queries[0], schedule), options, &Budget::unlimited())
                                .unwrap();
                        text.len() as f64 / size(&subject.structure) as f64
                    });
                    // The margin allows for longer numbers. The fixed part of a program matters less in the
                    // large one.
                    assert!(large < small * 1.25, "{file}, {options:?}, {schedule:?}: {small}, {large}");
                }
            }
        }
    }
}
