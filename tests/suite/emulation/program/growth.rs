//! The size of a generated program is linear in the size of its structure.

use itertools::iproduct;
use paramcheck_ccs_engine::encode;
use paramcheck_ccs_engine::query::query_of_check;
use paramcheck_ccs_model::{Language, load};
use paramcheck_emulation::writers::c::{Liveness, Options, Shape, Target, Verifier, c};
use paramcheck_emulation::writers::chc::{Encoding, Options as ClauseOptions, chc};
use paramcheck_reference::Schedule;
use paramcheck_text::limits::Budget;

use super::{Subject, instances};

/// The size of a structure: its number of references plus the length of its labels.
fn size(structure: &paramcheck_emulation::Structure) -> usize {
    let triples = structure.triples.iter().map(|triple| {
        1 + triple.entry.len() + triple.exit.len() + triple.assignments.len() + triple.agents.len()
    });
    let locations = structure.counters.iter().flat_map(|counter| &counter.locations);
    let names: usize = structure.labels.iter().map(String::len).sum();
    triples.sum::<usize>() + locations.map(|location| 1 + location.offers.len()).sum::<usize>() + names
}

/// Milner's scheduler: cells in a ring pass a token.
fn scheduler(cells: usize) -> Subject {
    let cell = |n: usize| {
        let this = n + 1;
        let next = (n + 1) % cells + 1;
        let body = format!("a{this}.(b{this}.'c{next}.W{this} + 'c{next}.b{this}.W{this})");
        let start = if n == 0 { body.clone() } else { format!("c{this}.{body}") };
        format!("S{this} = {start};\nW{this} = c{this}.{body};\n")
    };
    let definitions: String = (0..cells).map(cell).collect();
    let join =
        |name: fn(usize) -> String, between: &str| (1..=cells).map(name).collect::<Vec<_>>().join(between);
    let all = join(|n| format!("S{n}"), " | ");
    let tokens = join(|n| format!("c{n}"), ", ");
    let text = format!("{definitions}system ({all}) \\ {{{tokens}}};\ncheck deadlock;\n");
    let model = load(&text, Language::Ccs).system.unwrap();
    Subject {
        name: format!("scheduler of {cells} cells"),
        structure: encode(&model, &Budget::unlimited()).unwrap(),
        queries: model.checks.iter().filter_map(query_of_check).collect(),
    }
}

/// A small and a large member of each family.
fn families() -> Vec<[Subject; 2]> {
    let files = ["examples/philosophers/alt-philo-sym.rws", "tests/cases/table1/token-ring.rs"];
    let mut found: Vec<_> = files.map(|file| [12, 192].map(|n| instances(file, n..=n).remove(0))).into();
    found.push([4, 64].map(scheduler));
    found
}

#[test]
fn horn_clauses_are_linear() {
    for [small, large] in families() {
        let encodings = [Encoding::OneHot, Encoding::Integers];
        for (schedule, encoding) in iproduct!([Schedule::Any, Schedule::RoundRobin], encodings) {
            let options = ClauseOptions { encoding, with_proof: false };
            let [less, more] = [&small, &large].map(|subject| {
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

#[test]
fn programs_in_c_are_linear() {
    for [small, large] in families() {
        let file = &small.name;
        for schedule in [Schedule::Any, Schedule::RoundRobin, Schedule::StronglyFair] {
            for shape in [Shape::Loop, Shape::Base(20), Shape::Step(20)] {
                for target in [Target::Standalone, Target::Verifier(Verifier::Esbmc)] {
                    let options = Options { target, shape, liveness: Liveness::Safety };
                    let [small, large] = [&small, &large].map(|subject| {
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
