//! Tests the checker of liveness certificates with forgeries and mutations, and compares it with the search
//! for fair cycles.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::check::live::check;
use paramcheck_rewriting_certificate::data::live::{
    LiveConfiguration, LivenessCertificate, RulePart, WitnessChoice,
};
use paramcheck_rewriting_rules::component::Transition;
use paramcheck_rewriting_rules::live::{NamedLiveness, Strength, print};
use paramcheck_rewriting_test_support::random::live as random;
use paramcheck_rewriting_test_support::{NetModel, case, system};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, count, seeds};
use serde_json::{Value, json};

use super::fair::counterexample;
use super::liveness::{EFFORT, prove};

/// A property, under the fairness of its system, with an alleged proof.
#[derive(Clone)]
struct Offer {
    system: NetModel,
    live: NamedLiveness,
    proof: LivenessCertificate,
}

impl Offer {
    fn by_engine(system: &NetModel, live: &NamedLiveness, effort: u64) -> Option<Offer> {
        let proof = prove(system, live, &system.fairness, effort, &format!("{live:?}\n{system:?}"))?;
        Some(Offer { system: system.clone(), live: live.clone(), proof })
    }

    /// The engine's proof for a model, given as a case name or as text.
    fn of(model: &str, name: &str) -> Offer {
        let system = if model.contains('{') { system(model) } else { case(model) };
        Offer::by_engine(&system, &system.live_named(name).unwrap(), u64::MAX).expect(model)
    }

    fn check(&self) -> Result<(), Rejection> {
        check(&self.system, &self.live, &self.system.fairness, &self.proof, &Budget::unlimited())
    }

    fn with(&self, edit: impl FnOnce(&mut Offer)) -> Offer {
        let mut forged = self.clone();
        edit(&mut forged);
        forged
    }

    #[track_caller]
    fn is_rejected(&self, why: &str, edit: impl FnOnce(&mut Offer)) {
        let reason = self.with(edit).check().expect_err(why).to_string();
        assert!(reason.contains(why), "{reason}");
    }

    /// Replaces the property, and updates the certificate's header to match.
    fn set_property(&mut self, live: NamedLiveness) {
        (self.proof.live, self.proof.property) = (live.name.clone(), live.text.clone());
        self.live = live;
    }

    /// Weakens the fairness assumption, and updates the certificate's header to match.
    fn demote(&mut self, most: Strength) {
        Arc::make_mut(&mut self.system.expansion.system).fairness = self.system.fairness.at_most(most);
        let fairness = &self.system.fairness;
        let demoted = print::items(&self.system, fairness).into_iter().zip(fairness.strengths());
        for (own, (item, strength)) in self.proof.fairness.iter_mut().flatten().zip(demoted) {
            own.item = item;
            own.strength = print::declaration(strength).to_owned();
        }
    }

    /// For each small instance that violates the property, whether the counterexample found is infinite.
    fn violations(&self) -> Vec<bool> {
        let Offer { system, live, .. } = self;
        let nets = (1..=4).flat_map(|size| trees(system, size).take(16)).map(|tree| unfold(system, &tree));
        nets.filter_map(|net| counterexample(system, &net, &live.form, &system.fairness))
            .map(|lasso| lasso.loop_from.is_some())
            .collect()
    }
}

/// Proofs that together use every field of a certificate, each with a strength under which the property is false.
fn offers() -> [(Offer, Strength); 7] {
    [
        ("fairness/rwlock.rws", "writerServed", Strength::Weak),
        ("fairness/server-picks.rws", "member", Strength::Progress),
        ("fairness/szymanski.rws", "starvationFree", Strength::Unfair),
        ("fairness/dijkstra.rws", "deadlockFree", Strength::Progress),
        ("liveness/token-ring-work.rws", "served", Strength::Progress),
        ("liveness/resource-allocator.rws", "served", Strength::Weak),
        ("liveness/root-lock.rws", "settles", Strength::Progress),
    ]
    .map(|(model, name, strength)| (Offer::of(model, name), strength))
}

/// Makes a configuration claim more, if possible.
type Forgery = fn(&mut LiveConfiguration, &LiveConfiguration) -> Option<()>;

const FORGERIES: [(&str, Forgery); 8] = [
    ("no step fires", |own, _| std::mem::take(&mut own.flags.has_steps).then_some(())),
    ("no component waits", |own, _| std::mem::take(&mut own.flags.waits).then_some(())),
    ("a `meets` that no condition gave", |own, other| {
        let slot = own.slots.first_mut()?;
        let within = other.slots.first()?.within;
        (slot.within != within).then(|| slot.meets.push(within))
    }),
    ("an `avoids` that no condition gave", |own, other| {
        let slot = own.slots.first_mut()?;
        let within = other.slots.first()?.within;
        (std::mem::replace(&mut slot.within, within) != within).then_some(())
    }),
    ("a transition that is taken", |own, other| {
        own.slots.first_mut()?.takes.push(*other.slots.first()?.takes.first()?);
        Some(())
    }),
    ("an interior value left out", |own, _| {
        own.interior.iter_mut().find(|count| **count > 0).map(|count| *count = 0)
    }),
    ("a pending value invented", |own, other| {
        own.pending.push(other.pending.iter().find(|entry| !own.pending.contains(entry))?.clone());
        Some(())
    }),
    ("a set that a step opens", |own, _| (std::mem::take(&mut own.flags.opened) != 0).then_some(())),
];

/// Other configurations may cover for a forged one, so each forgery is applied to all of them.
#[test]
fn configurations_cannot_be_strengthened() {
    let offers = offers();
    for (name, forge) in FORGERIES {
        let is_caught = offers.iter().any(|(offer, _)| {
            offer.proof.configurations.iter().take(20).any(|other| {
                let forged = offer.with(|it| {
                    for own in &mut it.proof.configurations {
                        forge(own, other);
                    }
                });
                forged.check().is_err_and(|reason| reason.to_string().contains("does not fit rule"))
            })
        });
        assert!(is_caught, "{name}");
    }
}

#[test]
fn actions_cannot_be_regrouped() {
    let model = |fairness: &str| {
        format!(
            "component A {{ states a, b, c; init a; a -p-> b; a -p-> c; a -q-> b; }}
             S() <- new x . <p(x) + q(x)> (A(x)); live ends = terminates; fair weak {fairness};"
        )
    };
    for [assumed, granted] in
        ["p, q", "each p, q", "p | q"].into_iter().permutations(2).map(|own| [own[0], own[1]])
    {
        let result =
            Offer::of(&model(assumed), "ends").with(|it| it.system = system(&model(granted))).check();
        assert!(result.is_err(), "{assumed} for {granted}");
    }
}

#[test]
fn no_more_fairness_is_assumed_than_is_granted() {
    let model = |fairness: &str| {
        format!(
            "component A {{ states a, b; init a; a -p-> b; a -q-> b; }}
             S() <- new x, y . <p(x) q(y)> (A(x), A(y)); live ends = terminates; {fairness}"
        )
    };
    for (assumed, granted, is_accepted) in [
        ("fair strong p;", "fair weak p;", false),
        ("fair weak *;", "", false),
        ("fair weak q;", "unfair q;", false),
        ("fair weak p; fair strong q;", "fair weak p, q;", false),
        ("fair weak p;", "fair strong p;", true),
        ("unfair *;", "", true),
    ] {
        let result =
            Offer::of(&model(assumed), "ends").with(|it| it.system = system(&model(granted))).check();
        assert_eq!(result.is_ok(), is_accepted, "{assumed} for {granted}");
    }
    // Omitting the assumption from the header does not help.
    for (offer, strength) in offers() {
        assert!(offer.with(|it| it.demote(strength)).check().is_err(), "{}", offer.live.name);
    }
    let ring = Offer::of("liveness/token-ring-work.rws", "served");
    ring.is_rejected("fairness", |it| it.proof.fairness = None);
}

/// A union is as fair as its least fair member, so the strength of the action does not reveal this forgery.
#[test]
fn no_member_of_a_union_is_assumed_to_be_fairer_than_it_is() {
    for (transitions, interactions, [first, second]) in [
        ("a -p-> b; c -q-> b;", "<p(x) + q(x)>", ["p", "q"]),
        ("a -> b; c -> b;", "", ["A.a -> b", "A.c -> b"]),
    ] {
        let model = |fairness: &str| {
            format!(
                "component A {{ states a, b, c; init a; {transitions} }}
                 S() <- new x . {interactions} (A(x)); live served = a ~> b; {fairness}"
            )
        };
        let mut forged = Offer::of(&model(&format!("fair weak {first}; unfair {second};")), "served");
        forged.system = system(&model(&format!("unfair {first} | {second};")));
        let items = print::items(&forged.system, &forged.system.fairness);
        for (assumed, item) in forged.proof.fairness.iter_mut().flatten().zip_eq(items) {
            assumed.item = item;
        }
        assert_eq!(forged.violations(), [false]);
        forged.is_rejected("`unfair`", |_| {});
    }
}

#[test]
fn a_proof_is_of_one_property() {
    let once = Offer::of(
        "component A { states a, b, c; init a; a -> b; b -> c; } S() <- new x . (A(x));
         live once = eventually some b; live again = true ~> some b;",
        "once",
    );
    let again = once.system.live_named("again").unwrap();
    once.is_rejected("liveness property is `once`", |it| it.live = again.clone());
    once.is_rejected("definition is", |it| {
        it.live = NamedLiveness { name: "once".to_owned(), ..again.clone() }
    });
    once.is_rejected("ending: the proof", |it| it.set_property(again));
    once.is_rejected("ending: the proof", |it| it.demote(Strength::Unfair));
    once.is_rejected("ending: it must be", |it| it.proof.ending = None);
}

#[test]
fn auxiliary_proofs_are_checked() {
    let lock = Offer::of("fairness/dijkstra.rws", "deadlockFree");
    lock.is_rejected("lemmas", |it| it.proof.lemmas[0].proof = it.proof.ending.clone().unwrap());
    for edit in [
        (|it| it.proof.lemmas.clear()) as fn(&mut Offer),
        |it| it.proof.witness = None,
        |it| it.proof.witness.as_mut().unwrap().closed.iter_mut().for_each(|own| own.is_trap ^= true),
        |it| drop(it.proof.cuts.pop()),
        |it| it.proof.cuts[0].order.clear(),
        |it| it.proof.cuts[0].order.push(RulePart::Atom(0)),
    ] {
        assert!(lock.with(edit).check().is_err());
    }
    // Claiming that more components wait is allowed, but then the root has a recurrent set.
    let ring = Offer::of("liveness/token-ring-work.rws", "served");
    ring.is_rejected("a recurrent set at the root", |it| {
        it.proof.configurations.iter_mut().for_each(|one| one.flags.waits = true)
    });
}

#[test]
fn a_wide_cut_exhausts_the_budget() {
    let each = |separator, item: fn(usize) -> String| (0..30).map(item).join(separator);
    let variables = each(", ", |i| format!("x{i}, y{i}"));
    let atoms = each(", ", |i| format!("A(x{i}), A(y{i})"));
    let ties = each(" + ", |i| format!("p(x{i}) p(y{i})"));
    let text = format!(
        "component A {{ states a, b; init a; a -p-> b; }} S() <- new {variables} . <{ties}> ({atoms});
         live ends = terminates;"
    );
    let Offer { system, live, mut proof } = Offer::of(&text, "ends");
    // With a witness, the state of each component in the cut is guessed.
    proof.witness = Some(WitnessChoice { preferred: Vec::new(), closed: Vec::new() });
    proof.cuts[0].order = (0..60).sorted_by_key(|atom| atom % 2).map(RulePart::Atom).collect();
    let budget = Budget::for_duration(std::time::Duration::from_millis(50));
    let result = check(&system, &live, &system.fairness, &proof, &budget);
    assert!(matches!(result, Err(Rejection::Stopped(Stop::Time | Stop::Work))), "{result:?}");
}

/// The JSON pointers to all parts of `value`. Safety proofs have their own tests and count as single values.
fn pointers(value: &Value, at: &str) -> Vec<String> {
    let inner = match value {
        _ if at == "/ending" || at.ends_with("/proof") => Vec::new(),
        Value::Array(all) => all.iter().enumerate().map(|(key, one)| (format!("{at}/{key}"), one)).collect(),
        Value::Object(all) => all.iter().map(|(key, one)| (format!("{at}/{key}"), one)).collect(),
        _ => Vec::new(),
    };
    inner.into_iter().flat_map(|(at, one)| pointers(one, &at).into_iter().chain([at])).collect()
}

/// An infinite sequence of documents that differ from `proof` in one value.
fn mutations(proof: &LivenessCertificate, mut random: Random) -> impl Iterator<Item = LivenessCertificate> {
    let document = serde_json::to_value(proof).unwrap();
    let all = pointers(&document, "");
    let field = |at: &String| at.replace(char::is_numeric, "");
    let alike = all.iter().cloned().into_group_map_by(field);
    let mutate = move || {
        let mut mutated = document.clone();
        let at = random.pick(&all);
        match mutated.pointer_mut(at).unwrap() {
            Value::Bool(one) => *one = !*one,
            Value::Array(list) if !list.is_empty() && random.chance(50) => {
                drop(list.remove(random.below(list.len())))
            }
            one @ Value::Number(_) => {
                *one = json!(random.pick(&[i64::MIN, -1, 0, 1, 2, 3, u32::MAX.into(), i64::MAX]))
            }
            one => *one = document.pointer(random.pick::<String>(&alike[&field(at)])).unwrap().clone(),
        }
        serde_json::from_value(mutated).ok()
    };
    std::iter::repeat_with(mutate).flatten().filter(move |mutated| mutated != proof)
}

/// A mutation may still be a proof, if it claims less or changes unused data. But no mutation proves a false
/// property.
#[test]
fn mutations_prove_nothing_false() {
    let each = count(24, 150) as usize;
    let mut rejected = 0;
    for (seed, (offer, strength)) in (1..).zip(offers()) {
        let corrupt = |it: &mut Offer| it.demote(strength);
        assert!(!offer.with(corrupt).violations().is_empty(), "{seed}");
        for proof in mutations(&offer.proof, Random::new(seed)).take(each) {
            let mutated = offer.with(|it| it.proof = proof);
            rejected += usize::from(mutated.check().is_err());
            assert!(mutated.with(corrupt).check().is_err(), "{:?}", mutated.proof);
        }
    }
    assert!((3 * each..7 * each).contains(&rejected), "{rejected}");
}

/// Variants of the proved query: weaker fairness, other properties, or one more transition.
fn neighbors(offer: &Offer, text: &str, seed: u64) -> Vec<Offer> {
    let mut all = [Strength::Weak, Strength::Progress, Strength::Unfair]
        .map(|most| offer.with(|it| it.demote(most)))
        .to_vec();
    all.extend(
        random::queries(&offer.system, seed + 1)
            .1
            .into_iter()
            .map(|live| offer.with(|it| it.set_property(live))),
    );
    for (id, component) in offer.system.types.enumerate() {
        for (one, to) in
            component.transitions.iter().cartesian_product(component.states.indices().collect_vec())
        {
            let more = Transition { to, ..one.clone() };
            if !component.transitions.iter().contains(&more) {
                let port = more.port.map(|port| format!("-{}", offer.system.ports[port])).unwrap_or_default();
                let [from, to] = [more.from, more.to].map(|state| &component.states[state].name);
                let (end, _) = text.match_indices('}').nth(id.index()).unwrap();
                let mut larger = system(&format!("{} {from} {port}-> {to}; {}", &text[..end], &text[end..]));
                Arc::make_mut(&mut larger.expansion.system).fairness = offer.system.fairness.clone();
                all.push(offer.with(|it| it.system = larger));
            }
        }
    }
    all
}

#[test]
fn checker_and_fair_cycles_agree_on_proofs_of_other_queries() {
    let mut accepted = 0;
    let mut rejected = 0;
    for seed in seeds(20, 20) {
        let (text, mut system) = random::system(seed);
        let (fairness, lives) = random::queries(&system, seed);
        Arc::make_mut(&mut system.expansion.system).fairness = fairness;
        let Some(offer) = Offer::by_engine(&system, &lives[seed as usize / 6 % lives.len()], EFFORT) else {
            continue;
        };
        for (at, near) in neighbors(&offer, &text, seed).iter().enumerate() {
            let result = near.check();
            let is_right = match result {
                Ok(()) => near.violations().is_empty(),
                // This field is checked last, so the proof about infinite runs has been accepted.
                Err(Rejection::Safety { field: "ending", .. }) => !near.violations().contains(&true),
                Err(_) => true,
            };
            assert!(is_right, "seed {seed}, neighbor {at}: {result:?}\n{text}");
            *if result.is_ok() { &mut accepted } else { &mut rejected } += 1;
        }
    }
    assert_enough!(accepted > 40 && rejected > 40, "{accepted}, {rejected}");
}
