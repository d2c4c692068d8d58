//! Bounded model checking: ESBMC finds each error at exactly the depth at which the reference search finds
//! it.

use paramcheck_backends::writers::c::{Liveness, Options, Shape, Target, Verifier, c};
use paramcheck_base::limits::Budget;
use paramcheck_program::query::{Demand, Query};
use paramcheck_reference::Schedule;

use crate::program::{Plain, Subject};
use crate::tools::Session;

/// Selects the fastest solver, and omits the C library, whose parsing would dominate the time.
const SETTINGS: [&str; 2] = ["--boolector", "--no-library"];

/// Whether ESBMC reaches an error within the given number of steps.
pub fn is_reached(subject: &Subject, query: &Query, schedule: Schedule, steps: u32) -> bool {
    let target = Target::Verifier(Verifier::Esbmc);
    let options = Options { target, shape: Shape::Base(steps), liveness: Liveness::Safety };
    let text = c(&subject.program(query, schedule), options, &Budget::unlimited()).unwrap();
    let mut session = Session::new();
    session.write("program.c", &text);
    let printed = session.output("esbmc", &[&["program.c"][..], &SETTINGS].concat());
    match (printed.contains("VERIFICATION FAILED"), printed.contains("VERIFICATION SUCCESSFUL")) {
        (true, false) => true,
        (false, true) => false,
        _ => panic!("{}: {printed}\n{text}", subject.name),
    }
}

/// Asserts that ESBMC finds each error at its exact depth, and that there were at least `least` queries of either result.
pub fn assert_exact_depths(subjects: &[Subject], least: usize) {
    let mut near = 0;
    let mut far = 0;
    for subject in subjects {
        for schedule in [Schedule::Any, Schedule::RoundRobin] {
            for query in &subject.queries {
                let Demand::Never(condition) = &query.demand else { continue };
                let plain = Plain::new(&subject.structure, schedule);
                let bound = match plain.search(condition).0 {
                    Some(distance) => {
                        assert!(is_reached(subject, query, schedule, distance));
                        near += 1;
                        distance
                    }
                    None => 4,
                };
                if bound > 0 {
                    assert!(!is_reached(subject, query, schedule, bound - 1));
                    far += 1;
                }
            }
        }
    }
    assert!(near >= least && far >= least);
}
