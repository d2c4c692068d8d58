//! Compares external verifiers with our engine on LAbS. A counterexample is accepted only if the reference
//! semantics replays it.

use std::time::Duration;

use paramcheck_backends::backend::{Backend, BackendResult, Unknown, cbmc, esbmc, nusmv, spin, z3};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::concrete::to_result;
use paramcheck_checker::verdict;
use paramcheck_interface::Model;
use paramcheck_interface::{CheckResult, End, Options, Reason, Status};
use paramcheck_labs::semantics::step::Rules;
use paramcheck_labs::syntax::model::{Modality, Property};
use paramcheck_program::program::Program;
use paramcheck_test_support::dialogue::{Function, said_within};
use paramcheck_test_support::scale::is_sampled;
use paramcheck_test_support::tools::Limits;
use paramcheck_test_support::verdicts::{id, reason};

use crate::suite::labs::known::{each_run, folders, holds, rules, stores};
use crate::suite::support::{Findings, Specimen};

/// A back end and the limits under which it runs.
struct Tool {
    backend: &'static dyn Backend,
    limits: Limits,
    /// Programs in which the range of a variable is wider than this are skipped.
    max_range: u64,
}

impl Tool {
    /// A back end that is expected to decide every property.
    fn complete(backend: &'static dyn Backend) -> Tool {
        Tool { backend, limits: Limits::default(), max_range: u64::MAX }
    }

    /// A back end that may give up: it gets one second per call.
    fn incomplete(backend: &'static dyn Backend) -> Tool {
        Tool {
            limits: Limits { time: Duration::from_secs(1), ..Limits::default() },
            ..Tool::complete(backend)
        }
    }

    fn result(&self, program: &Program<'_>) -> BackendResult {
        if program.structure.variables.iter().any(|one| one.greatest.abs_diff(one.least) > self.max_range) {
            return BackendResult::Unknown(Unknown::Rejected("a range is too wide".to_owned()));
        }
        said_within(self.backend, program, self.limits).0
    }

    /// Returns the result for each property, and then that for runtime errors.
    fn ask(
        &self,
        system: &Specimen,
        properties: &[Property],
        rules: Rules,
        max_steps: Option<usize>,
    ) -> Vec<CheckResult> {
        let model = &system.model(rules);
        let names = properties.iter().map(|property| property.name.as_str()).chain(["fault"]);
        let ids: Vec<_> = names.map(|name| id(model, name)).collect();

        let backend = Function(&|program, _| self.result(program));
        let budget = &Budget::unlimited();
        let options = Options { max_steps, ..Options::default() };
        let findings = verdict::decide(model, Some(&backend.verifier()), &ids, &options, budget).unwrap();
        let results = ids.iter().zip(findings).map(|(id, finding)| {
            to_result(finding, &model.properties()[id.index()], model.summary().scope, budget, Ok)
        });
        results.map(Result::unwrap).collect()
    }
}

/// The number of results per verdict.
#[derive(Debug, Default)]
struct Count {
    proved: usize,
    violated: usize,
    none: usize,
}

/// Compares the verdicts of a back end on the properties of a system with the expected ones.
fn compare(
    (what, system, properties): (&str, &Specimen, &[Property]),
    tool: &Tool,
    rules: Rules,
    steps: Option<usize>,
    expected: impl Fn(&Property) -> Option<bool>,
    count: &mut Count,
) {
    for (property, result) in properties.iter().zip(tool.ask(system, properties, rules, steps)) {
        let what = format!("{:?} on {what}, {}, {rules:?}, {steps:?}", tool.backend, property.name);
        match (&result.status, expected(property)) {
            (Status::Violated { .. }, Some(false)) => count.violated += 1,
            (Status::Proved { .. }, Some(true)) => count.proved += 1,
            (Status::Unknown { unknown: why }, _) if why.reason == Reason::EngineFailed => {
                panic!("{what}: {}", why.text)
            }
            // Bounded runs are never proved.
            (Status::Unknown { unknown: why }, Some(holds)) if why.reason == Reason::Bounded => {
                assert!(holds, "{what}: not found");
                count.proved += 1;
            }
            (Status::Unknown { .. }, _) => count.none += 1,
            (status, expected) => panic!("{what}: {status:?}, expected {expected:?}"),
        }
    }
}

/// Compares a tool with the known verdicts on a sample of the models that have at most `most_stores` states.
fn known(tool: &Tool, most_stores: u64, one_in: u64) -> Count {
    let mut count = Count::default();
    for folder in folders() {
        each_run(folder, |what, system, run| {
            if stores(run) > most_stores || !is_sampled(what, one_in) {
                return;
            }
            let expected = |property: &Property| holds(run, &property.name);
            let asked: Vec<Property> =
                system.properties.iter().filter(|one| expected(one).is_some()).cloned().collect();
            compare((what, system, &asked), tool, rules(run)[0], None, expected, &mut count);
        });
    }
    count
}

#[test]
#[ignore = "runs Spin"]
fn spin_agrees() {
    let count = known(&Tool::complete(&spin::Spin), 1_000, 6);
    assert!(count.proved > 2 && count.violated > 2, "{count:?}");
}

#[test]
#[ignore = "runs NuSMV"]
fn nusmv_agrees() {
    // NuSMV enumerates the values of each variable.
    let count = known(&Tool { max_range: 1_000, ..Tool::incomplete(&nusmv::NuSmv) }, 100, 6);
    assert!(count.proved > 2 && count.violated > 2, "{count:?}");
}

#[test]
#[ignore = "runs Z3"]
fn z3_agrees() {
    let count = known(&Tool::incomplete(&z3::Z3), 12, 1);
    assert!(count.proved > 10 && count.violated > 10, "{count:?}");
}

#[test]
#[ignore = "runs ESBMC"]
fn esbmc_agrees_on_bounded_runs() {
    compare_bounded_runs(&esbmc::Esbmc);
}

#[test]
#[ignore = "runs CBMC"]
fn cbmc_agrees_on_bounded_runs() {
    compare_bounded_runs(&cbmc::Cbmc);
}

/// Compares bounded runs with our engine's verdicts.
fn compare_bounded_runs(backend: &'static dyn Backend) {
    const STEPS: usize = 2;
    let tool = Tool::incomplete(backend);
    let mut count = Count::default();
    for folder in folders() {
        each_run(folder, |what, system, run| {
            if stores(run) > 12 || !is_sampled(what, 3) {
                return;
            }
            let is_bounded =
                |one: &&Property| !matches!(one.modality, Modality::Fairly | Modality::FairlyInfinite);
            let asked: Vec<Property> = system.properties.iter().filter(is_bounded).cloned().collect();
            let rules = rules(run)[0];
            let options = Options { max_steps: Some(STEPS), ..Options::default() };
            let model = &system.model(rules);
            let ids: Vec<_> = asked.iter().map(|property| id(model, &property.name)).collect();
            let own = Findings::new(model, &ids, &options, &Budget::unlimited()).unwrap();
            let expected = |property: &Property| {
                let position = asked.iter().position(|other| other.name == property.name)?;
                match own.results[position].status {
                    Status::Violated { .. } => Some(false),
                    Status::Proved { .. } => Some(true),
                    Status::Unknown { ref unknown } if unknown.reason != Reason::RuntimeError => Some(true),
                    Status::Unknown { .. } => None,
                }
            };
            compare((what, system, &asked), &tool, rules, Some(STEPS), expected, &mut count);
        });
    }
    assert!(count.proved > 2 && count.violated > 2, "{count:?}");
}

/// A runtime error is found and replayed, and prevents the proof of any property.
#[test]
#[ignore = "runs Spin and NuSMV"]
fn faults_are_found() {
    let text = "system { environment = a[2]: 0  spawn = A: 2 }
        agent A { interface = i: 0  Behavior = a[i] <-- 1; (i < 5 -> i <- i + 1); Behavior }
        check { P = always forall A x, i of x < 9 }";
    let system = Specimen::new(text);
    let backends: [&'static dyn Backend; 2] = [&spin::Spin, &nusmv::NuSmv];
    for backend in backends {
        let tool = Tool::complete(backend);
        let replies = tool.ask(&system, &system.properties, Rules::default(), None);
        let end = &replies[1].trace().unwrap().end;
        assert!(
            matches!(end, End::Fault { message } if message.starts_with("index out of range")),
            "{end:?}"
        );
        assert!(reason(&replies[0]).is_some());
    }
}
