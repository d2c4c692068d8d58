//! Another implementation of the Informal Trace Format, the crate `itf`, reads the files that we write.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use itf::de::{As, Integer, Option as QuintOption};
use serde::Deserialize;

use crate::common::program::{file, folder, run};

/// Writes three random runs of a model, and reads them.
fn runs(name: &str, model: &str) -> Vec<itf::Trace<itf::Value>> {
    let place = folder(&format!("itf-{name}"));
    let pattern = place.join("{seq}.itf.json").display().to_string();
    run(&[model, "--simulate", "3", "--max-steps", "12", "--trace", &pattern]);

    let mut traces = Vec::new();
    for number in 1..=3 {
        let text = fs::read_to_string(place.join(format!("{number}.itf.json"))).unwrap();
        traces.push(serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}")));
    }
    traces
}

const POST: &str = "
    type Message = letter {to: Node, stamp: 0..2} | ping;
    var net: set of Message = {};
    var queue: seq of bool = [];
    var last: Node? = none;
    component Node { var sent[0..2]: bool = false; }
    system many Node;
    action write(n: Node, s: 0..2) when #queue < 2 {
        net += letter {to: n, stamp: s}; net += ping; queue += true; last := n; n.sent[s] := true;
    }
    action wait() when queue != [] { queue := tail(queue); }";

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize)]
#[serde(tag = "tag", content = "value", rename_all = "lowercase")]
enum Message {
    Letter {
        to: String,
        #[serde(with = "As::<Integer>")]
        stamp: i64,
    },
    Ping,
}

#[derive(Debug, Deserialize)]
struct Node {
    #[serde(with = "As::<BTreeMap<Integer, itf::de::Same>>")]
    sent: BTreeMap<i64, bool>,
}

#[derive(Debug, Deserialize)]
struct Picks {
    #[serde(with = "As::<QuintOption<_>>")]
    n: Option<String>,
    #[serde(with = "As::<QuintOption<_>>")]
    s: Option<i64>,
}

#[derive(Debug, Deserialize)]
struct Post {
    net: BTreeSet<Message>,
    queue: Vec<bool>,
    #[serde(with = "As::<QuintOption<_>>")]
    last: Option<String>,
    #[serde(rename = "Node")]
    nodes: BTreeMap<String, Node>,
    #[serde(rename = "mbt::actionTaken")]
    action: String,
    #[serde(rename = "mbt::nondetPicks")]
    picks: Picks,
}

#[test]
fn every_kind_of_value_becomes_a_rust_value() {
    let model = file(&folder("itf-model"), "post.rws", POST);
    for trace in runs("post", &model) {
        let trace = trace.decode::<Post>().unwrap();
        assert_eq!(trace.states.len(), 13);
        let start = &trace.states[0].value;
        assert_eq!((start.action.as_str(), &start.last), ("init", &None));
        assert!(start.net.is_empty() && start.queue.is_empty());

        // Only `write` is enabled at first.
        let Post { net, queue, last, nodes, action, picks } = &trace.states[1].value;
        let to = picks.n.clone().unwrap();
        let stamp = picks.s.unwrap();
        assert_eq!((action.as_str(), queue.as_slice(), last), ("write", &[true][..], &picks.n));
        assert!(nodes[&to].sent[&stamp]);
        assert_eq!(*net, BTreeSet::from([Message::Letter { to, stamp }, Message::Ping]));
    }
}

#[test]
fn the_runs_of_every_language_are_read() {
    let models = [
        "examples/ring.rs",
        "examples/variables/network.rws",
        "examples/ccs/2pc.ccs",
        "examples/rcheck/overflow.rcp",
        "examples/labs/auction.labs",
        "tests/cases/rewriting/commands/lock-race.cub",
    ];
    for (number, model) in models.into_iter().enumerate() {
        for trace in runs(&number.to_string(), model) {
            assert!(trace.states.len() > 1, "{model}");
            for (index, state) in (0..).zip(&trace.states) {
                let itf::Value::Record(fields) = &state.value else { panic!("{model}: {state:?}") };
                let names: BTreeSet<_> = fields.iter().map(|(name, _)| name).collect();
                assert_eq!((state.meta.index, names), (Some(index), trace.vars.iter().collect()), "{model}");
            }
        }
    }
}
