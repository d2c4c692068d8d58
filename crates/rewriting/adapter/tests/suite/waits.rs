//! The explanations of deadlocks and of disabled steps, checked against the enabled steps of random models.

use std::collections::BTreeSet;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::interpreter::CommandInterpreter;
use paramcheck_interface::{About, End, Language, Model, Settings, Trace, Wait};
use paramcheck_rewriting_adapter::Rewriting;
use paramcheck_rewriting_test_support::random::{self, arrays, blocks, locks, optional, tokens};
use paramcheck_test_support::picture::{check_frame, check_texts, groups, read, title, try_draw, walk};
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_text::source::SourceFile;
use roxmltree::Document;

use super::replay::{check, initialized_instances, instances, model};
use super::simulate::{enter, session};

/// Random models with ports, references, arrays, blocks and optional values.
fn random_models() -> Vec<String> {
    let mut texts = Vec::new();
    for seed in seeds(10, 10) {
        texts.extend(random::system(seed).map(|(text, _)| text));
        texts.push(random::quantified_interaction::system(seed).0);
        for family in [locks::text, tokens::text, arrays::text, blocks::text, optional::small_text] {
            texts.push(family(seed));
        }
    }

    let is_valid = |text: &String| {
        let source = Arc::new(SourceFile::new("model.rws", text));
        Rewriting.load(source, &Settings::default(), &Budget::unlimited()).model.is_some()
    };
    texts.retain(is_valid);
    texts
}

/// The labels that a command `list` prints.
fn listed(interpreter: &mut CommandInterpreter, command: &str) -> BTreeSet<String> {
    let text = enter(interpreter, command);
    text.lines().filter_map(|line| Some(line.split_once(". ")?.1.to_owned())).collect()
}

fn architecture(model: &dyn Model, trace: &Trace, step: Option<usize>) -> String {
    try_draw(model, "architecture", &About { trace: Some(trace), step, ..About::default() }).unwrap()
}

#[test]
fn no_enabled_step_is_explained_as_disabled() {
    let mut explained = 0;
    for (seed, text) in (0..).zip(random_models()) {
        session(&text, 3, seed, |interpreter| {
            interpreter.set_width(usize::MAX / 2);
            for _ in 0..12 {
                let enabled = listed(interpreter, "list");
                let reasons = enter(interpreter, "why");
                for (step, _) in reasons.lines().filter_map(|line| line.trim().split_once(" needs ")) {
                    assert!(!enabled.contains(step), "{step}\n{text}");
                    explained += 1;
                }
                enter(interpreter, "random");
            }
        });
    }
    assert_enough!(explained > 300, "{explained}");
}

#[test]
fn exactly_the_deadlocks_have_stuck_components() {
    let mut waits = 0;
    for text in random_models() {
        let Some(instance) = initialized_instances(&*model(&text, &Settings::default()), 4) else { continue };
        let trace = walk(&*instance, 30);
        assert_eq!(trace.stuck.is_some(), trace.end == End::Deadlock, "{text}");
        let Some(stuck) = &trace.stuck else { continue };

        for Wait { agents, awaited, .. } in &stuck.waits {
            assert!(agents.iter().all(|agent| stuck.agents.contains(agent)), "{text}");
            assert!(agents.iter().all(|agent| !awaited.contains(agent)), "{text}");
            waits += 1;
        }
        check_frame(&text, &Document::parse(&architecture(&*instance, &trace, None)).unwrap());
    }
    assert_enough!(waits > 20, "{waits}");
}

#[test]
fn a_condition_and_its_negation_divide_the_enabled_steps() {
    let mut divided = 0;
    for seed in seeds(20, 20) {
        let text = locks::text(seed);
        session(&text, 4, seed, |interpreter| {
            for _ in 0..30 {
                let is_initialized = !enter(interpreter, "state").is_empty();
                if is_initialized {
                    let chosen = listed(interpreter, "list #one == 1");
                    let others = listed(interpreter, "list #one != 1");
                    assert!(chosen.is_disjoint(&others), "{text}");
                    assert_eq!(&chosen | &others, listed(interpreter, "list"), "{text}");
                    divided += usize::from(!chosen.is_empty() && !others.is_empty());
                }
                enter(interpreter, "random");
            }
        });
    }
    assert_enough!(divided > 10, "{divided}");
}

#[test]
fn only_the_last_state_has_an_arrow_for_each_wait() {
    let locks = read("examples/deadlocks/ordered-locks.rws").replace("BUG = 0", "BUG = 1");
    for (text, size) in [(locks, 4), (read("examples/philosophers/alt-philo-sym.rws"), 6)] {
        let family = model(&text, &Settings::default());
        let result = check(&mut *instances(&*family, size).unwrap(), "deadlock");
        let trace = result.trace().unwrap();
        let instance = paramcheck_driver::prepare(family, trace, &Budget::unlimited()).unwrap();

        let last = architecture(&*instance, trace, None);
        let last = Document::parse(&last).unwrap();
        check_texts(&text, &last);
        let drawn = groups(&last, "wait").into_iter().flat_map(|arrow| title(arrow).lines());
        let waits = trace.stuck.as_ref().unwrap().waits.iter().map(|wait| wait.text.as_str());
        assert_eq!(drawn.sorted().dedup().collect_vec(), waits.sorted().collect_vec());
        assert!(groups(&last, "wait").len() >= 4);

        let earlier = architecture(&*instance, trace, Some(1));
        assert!(groups(&Document::parse(&earlier).unwrap(), "wait").is_empty());
    }
}
