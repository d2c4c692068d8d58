//! Who does what: models, sizes and questions are dealt out, and what was done apart is judged together.

use std::fs;

use itertools::Itertools;
use pretty_assertions::assert_eq;
use serde_json::Value;

use paramcheck::report::shard::{ShardDocument, converted};

use super::super::{RING, file, folder, run};
use super::{answer, assert_same, call, merged, shard, shards};

/// Only an error that names `Wrap` tells its two instances apart.
const WRAPPED: &str = "\
component A { states a, b; init a; a -go-> b; }
Top() <- new x, y . <go(x) + go(y)> (Pair(x, y));
Pair(x, y) <- (A(x), A(y));
Pair(x, y) <- (Wrap(x, y));
Wrap(x, y) <- (Pair(x, y));
";

fn document(path: &str) -> Value {
    serde_json::from_str(&fs::read_to_string(path).unwrap()).unwrap()
}

/// What a shard has done: the names of its questions, and its sizes that have instances.
fn work(path: &str) -> (Vec<String>, Vec<u64>) {
    let document = document(path);
    let pieces = document["pieces"].as_array().unwrap();
    let results = pieces.iter().flat_map(|piece| piece["results"].as_array().unwrap());
    let names = results.filter_map(|result| result["error"].as_str().or(result["live"].as_str()));
    let sizes = pieces.iter().filter_map(|piece| piece["found"]["sizes"].as_array()).flatten();
    let sizes = sizes.filter(|size| size["instances"] != 0).map(|size| size["size"].as_u64().unwrap());
    (names.map(str::to_owned).collect(), sizes.collect())
}

#[test]
fn a_crosscheck_does_nothing_twice() {
    let folder = folder("shards-once");
    let line = "crosscheck examples/ring.rs --max-size 5";
    let (names, sizes): (Vec<_>, Vec<_>) = shards(&folder, line, 6).iter().map(|path| work(path)).unzip();
    assert!(
        names.iter().zip(&sizes).all(|(names, sizes)| names.len() + sizes.len() == 1),
        "{names:?} {sizes:?}"
    );
    assert_eq!(names.concat(), ["deadlock", "exclusion"]);
    assert_eq!(sizes.concat(), [2, 3, 4, 5]);
}

/// Each model has as many pieces as there are shards: dealt like cards, all largest would go to one.
#[test]
fn the_largest_sizes_of_models_go_to_different_shards() {
    let folder = folder("shards-spread");
    let line = format!("crosscheck{} --max-size 3", " examples/ring.rs".repeat(4));
    for path in shards(&folder, &line, 4) {
        assert_eq!(work(&path).1.into_iter().sorted().collect_vec(), [2, 3]);
    }
}

#[test]
fn explore_deals_questions_to_shards_that_would_be_idle() {
    let folder = folder("shards-idle");
    let line =
        "explore examples/ring.rs --max-size 3 --error deadlock --error exclusion --live served=idle~>busy";
    let done = |count| {
        let all = shards(&folder, line, count).into_iter().map(|path| work(&path));
        all.map(|(names, sizes)| format!("{} {}", sizes.iter().join(" "), names.join(" "))).collect_vec()
    };
    assert_eq!(done(3), [" ", "2 deadlock exclusion served", "3 deadlock exclusion served"]);
    assert_eq!(done(4), ["2 deadlock served", "2 exclusion", "3 deadlock served", "3 exclusion"]);
    assert_same(&folder, line, 0);
}

/// Each call has an error that forbids a reduction, or tells instances apart, and one that would not.
#[test]
fn a_share_of_the_errors_is_explored_as_all_are() {
    let folder = folder("shards-among");
    let wrapped = file(&folder, "wrapped.rs", WRAPPED);
    for (model, options, other) in [
        (&*wrapped, "--size 2", "some b within Wrap some b"),
        ("examples/stars/star.rs", "--size 4 --reduction symmetry", "some busy left of some idle"),
        ("examples/philosophers/alt-philo-sym.rs", "--size 10 --reduction all", "#used >= 1"),
    ] {
        let alone = format!("explore {model} {options} --error deadlock");
        // Arguments are cut at blanks here.
        let both = format!("{alone} --error other={}", other.replace(' ', "\t"));
        let sizes = |line: &str| answer(&call(&format!("{line} --json"))).0["files"][0]["sizes"].clone();
        assert_ne!(sizes(&alone), sizes(&both), "{both}");
        assert_same(&folder, &both, 1);
    }
}

#[test]
fn a_limit_in_one_share_of_the_questions_ends_the_answer_there() {
    let folder = folder("shards-share-limit");
    let line = "explore examples/ring.rs --max-size 3 --error deadlock --error some=#busy>=1";
    // Shard 4 has `deadlock` in size 2, and shard 3 `some`.
    for (late, verdict, code) in [(4, "reached", 1), (3, "not-decided", 3)] {
        let results = [1, 2, 3, 4].map(|index| {
            let limit = if index == late { " --time-limit 0.000000001" } else { "" };
            shard(&folder, &format!("{line}{limit}"), index, 4)
        });
        let (document, exit) = answer(&merged(&results));
        let verdicts = [0, 1].map(|position| document["results"][position]["verdict"].as_str().unwrap());
        assert_eq!((verdicts, exit), (["not-decided", verdict], code));
        assert_eq!(document["files"][0]["end"], "time-limit");
    }
}

/// Engines do not lie on demand. So the verdict about one model is passed off as that about another.
#[test]
fn merge_finds_the_contradictions_that_no_shard_can_see() {
    let folder = folder("shards-lies");
    let broken = RING.replace(">= 2", ">= 1");
    assert_ne!(broken, RING);
    for (judged, explored, relation) in
        [(RING, &*broken, "proved-but-reached"), (&*broken, RING, "violated-but-unreached")]
    {
        let of = |model: &str, index| {
            let line =
                format!("crosscheck {} --max-size 2 --error exclusion", file(&folder, "ring.rs", model));
            shard(&folder, &line, index, 2)
        };
        let (sizes, verdict) = (of(explored, 1), of(judged, 2));
        let mut forged = document(&verdict);
        forged["models"] = document(&sizes)["models"].clone();
        let files = converted(&forged["files"]).unwrap();
        let forged = converted::<ShardDocument>(forged).unwrap().into_text(files, 0).unwrap();
        let results = [sizes, file(&folder, relation, forged)];
        let json = merged(&results);
        assert!(json.errors.contains("bug in paramcheck, no answer about `exclusion`"), "{json:?}");
        let (document, code) = answer(&json);
        let result = &document["results"][0];
        assert_eq!((&result["agrees"], &result["relation"], code), (&false.into(), &relation.into(), 101));
        assert!(run(&["merge", &results[0], &results[1]]).output.contains("exclusion: contradicts"));
    }
}
