//! Tests the checker of liveness certificates with forgeries and mutations, and compares it with the search
//! for fair cycles.

use itertools::Itertools;
use serde_json::{Value, json};

use paramcheck_certificate::check::Rejection;
use paramcheck_certificate::check::live::check;
use paramcheck_certificate::data::live::{
    Claim, Configuration, LivenessCertificate, Motion, Precision, RulePart, Set, Slot, Word,
};
use paramcheck_invariants::direct::Direct;
use paramcheck_invariants::direct::live::LivenessOutcome;
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_invariants::strategy::InvariantChoice;
use paramcheck_model::component::Transition;
use paramcheck_model::live::{NamedLiveness, Strength};
use paramcheck_model::system::System;
use paramcheck_nets::instance::enumerate::trees;
use paramcheck_nets::instance::unfold::unfold;
use paramcheck_nets::system::fair::{Outcome, search};
use paramcheck_text::limits::{Budget, Stop};

use super::support::random::{Random, live as random};
use super::support::scale::assert_enough;
use super::support::{case, seeds, system};

/// A purse with two coins passes one on and loses the other. Every component can cycle locally, so the proof
/// needs a ranking.
const TOLL: &str = "
    component Purse { states none, one, two; init *; two -give-> none; none -get-> one; one -get-> two; }
    Ring() <- new x, z . <give(z) get(x)> (Chain(x, z));
    Chain(x, z) <- <give(x) get(z)> (Purse(x), Purse(z)) | new y . <give(x) get(y)> (Purse(x), Chain(y, z));
    live ends = terminates;";

/// One rule sees both lamps on, and another has the matching fairness obligation, so the proof needs tuples.
const LAMPS: &str = "
    component Lamp { states off, on, gone; init off; off -up-> on; on -down-> off; on -blow-> gone; }
    Room() <- new x, y . (Blink(x, y), Fuse(x, y));
    Blink(x, y) <- <up(x) up(y) + down(x) down(y)> (Lamp(x), Lamp(y));
    Fuse(x, y) <- new z . <blow(x) blow(y)> (Lamp(z));
    fair strong blow;
    live ends = terminates;";

/// A property, under the fairness of its system, with an alleged proof.
#[derive(Clone)]
struct Offer {
    system: System,
    live: NamedLiveness,
    proof: LivenessCertificate,
}

impl Offer {
    fn by_engine(system: &System, live: &NamedLiveness, effort: u64) -> Option<Offer> {
        let kinds = InvariantChoice::only([InvariantKind::TRAP, InvariantKind::MUTEX]);
        let engine = Direct::new(system).with_effort(effort);
        let outcome = engine.decide_live(
            live,
            &system.fairness,
            &kinds,
            &|_, _| None,
            &mut |_| false,
            &Budget::unlimited(),
        );
        let LivenessOutcome::Proved(proof) = outcome else { return None };
        let offer = Offer { system: system.clone(), live: live.clone(), proof: *proof };
        assert_eq!(offer.check(), Ok(()), "{live:?}\n{system:?}");
        Some(offer)
    }

    /// The engine's proof for a model, given as a case name or as text.
    fn of(model: &str, name: &str) -> Offer {
        let system = if model.ends_with(".rs") { case(&format!("liveness/{model}")) } else { system(model) };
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
    fn demote(&mut self, strength: Strength, word: Word) {
        self.system.fairness = self.system.fairness.at_most(strength);
        if let Some(fairness) = &mut self.proof.fairness {
            let words = fairness.named.iter_mut().map(|item| &mut item.word).chain([&mut fairness.otherwise]);
            words.for_each(|own| *own = word.min(*own));
        }
    }

    /// For each small instance that violates the property, whether the counterexample found is infinite.
    fn violations(&self) -> Vec<bool> {
        let Offer { system, live, .. } = self;
        let nets = (1..=4).flat_map(|size| trees(system, size).take(16)).map(|tree| unfold(system, &tree));
        nets.filter_map(|net| {
            match search(&net, &live.form, &system.fairness, usize::MAX, &Budget::unlimited()) {
                Outcome::Violated(lasso) => Some(lasso.loop_from.is_some()),
                _ => None,
            }
        })
        .collect()
    }
}

/// Proofs that together use every field of a certificate.
fn offers() -> [Offer; 5] {
    [
        (TOLL, "ends"),
        (LAMPS, "ends"),
        ("token-ring-work.rs", "served"),
        ("resource-allocator.rs", "served"),
        ("root-lock.rs", "each"),
    ]
    .map(|(model, name)| Offer::of(model, name))
}

/// Strengthens or alters the claims of a configuration if possible, perhaps by copying from another one.
type Forgery = fn(&mut Configuration, &Configuration) -> Option<()>;

fn mover(one: &mut Configuration) -> Option<&mut Slot> {
    one.places.iter_mut().find(|slot| matches!(slot.motion, Motion::Moves(_)))
}

/// The first state visited by one parameter, and the last state visited by the next.
fn tuple(one: &Configuration) -> Option<Vec<(usize, String)>> {
    let [first, second] = &one.places[..] else { return None };
    let tuple = vec![(0, first.visited.first()?.clone()), (1, second.visited.last()?.clone())];
    (!one.seen.contains(&tuple)).then_some(tuple)
}

fn marked(slot: &Slot) -> Option<String> {
    if let Motion::Moves(state) = &slot.motion { state.clone() } else { None }
}

const FORGERIES: [(&str, Forgery); 11] = [
    ("touched shrunk", |one, _| mover(one)?.touched.pop().map(drop)),
    ("visited invented", |one, other| {
        let (own, other) = (one.places.first_mut()?, other.places.first()?);
        let more = other.visited.iter().find(|state| !own.visited.contains(state))?;
        (own.motion == other.motion).then(|| own.visited.push(more.clone()))
    }),
    ("avoided invented", |one, _| {
        mover(one).and_then(|it| it.visited.pop().map(|state| it.avoided.push(state)))
    }),
    ("ahead invented", |one, _| mover(one).and_then(|it| marked(it).map(|state| it.ahead.push(state)))),
    ("seen invented", |one, _| tuple(one).map(|tuple| one.seen.push(tuple))),
    ("owed invented", |one, _| one.seen.pop().map(|tuple| one.owed.push(tuple))),
    ("nobody waits", |one, _| std::mem::take(&mut one.waits).then_some(())),
    ("nothing for something", |one, _| (std::mem::take(&mut one.activity) > 0).then_some(())),
    ("disabled for enabled", |one, _| (one.activity % 2 == 1).then(|| one.activity -= 1)),
    ("strict forged", |one, _| {
        one.claims.iter_mut().find_map(|claim| match claim {
            Claim::Falls { strict, .. } => (!*strict).then(|| *strict = true),
            Claim::Marked { .. } => None,
        })
    }),
    ("a set judged on another marking", |one, other| {
        let is_new = |claim: &&Claim| matches!(claim, Claim::Marked { .. }) && !one.claims.contains(claim);
        other.claims.iter().find(is_new).map(|claim| one.claims.push(*claim))
    }),
];

#[test]
fn necessary_configurations_cannot_be_strengthened() {
    let (mut tried, mut spare, mut needed) = (Vec::new(), 0, 0);
    for mut offer in offers() {
        // The engine compares fewer configurations with each other than the checker does.
        for at in (0..offer.proof.configurations.len()).rev() {
            let without = offer.with(|it| drop(it.proof.configurations.remove(at)));
            if without.check().is_ok() {
                (offer, spare) = (without, spare + 1);
            }
        }
        needed += offer.proof.configurations.len();
        for (at, (name, forge)) in (0..offer.proof.configurations.len()).cartesian_product(FORGERIES) {
            let mut forged = offer.clone();
            let (own, mut all) = (&mut forged.proof.configurations[at], offer.proof.configurations.iter());
            if all.any(|other| other.predicate == own.predicate && forge(own, other).is_some()) {
                let (result, one) = (forged.check(), &forged.proof.configurations[at]);
                assert!(
                    matches!(result, Err(Rejection::LimitNotCovered { .. })),
                    "{name}: {result:?}, {one:?}"
                );
                tried.push(name);
            }
        }
    }
    assert_eq!(tried.iter().unique().count(), FORGERIES.len(), "{:?}", tried.iter().counts());
    assert!(needed > 3 * spare, "{needed} are needed, {spare} may be left out");
}

#[test]
fn rankings_are_checked() {
    let toll = Offer::of(TOLL, "ends");
    let scale = |set: &mut Set, factor: i64| {
        let weights = set.slots.iter_mut().flatten().flat_map(|part| part.weights.iter_mut().flatten());
        weights.for_each(|one| *one *= factor);
    };
    assert_eq!(toll.with(|it| it.proof.sets.iter_mut().for_each(|set| scale(set, 2))).check(), Ok(()));
    toll.is_rejected("not closed", |it| it.proof.sets.iter_mut().for_each(|set| scale(set, -1)));
    for at in 0..toll.proof.sets.len() {
        toll.is_rejected("not closed", |it| scale(&mut it.proof.sets[at], 2));
    }
    // The interactions are the same, but now a step increases the ranking.
    toll.is_rejected("not closed", |it| it.system = system(&TOLL.replace("init *;", "init *; one -> two;")));
    toll.is_rejected("not closed", |it| it.proof.sets.iter_mut().for_each(|set| set.slots.fill(None)));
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
        ("", "unfair q;", false),
        ("fair weak p;", "fair strong p; unfair q;", false),
        ("fair strong *;", "fair weak p; fair strong *;", false),
        ("fair weak p; fair strong q;", "fair weak p; fair strong *;", false),
        ("fair strong p;", "fair strong q;", true),
        ("unfair p; fair strong q;", "", true),
    ] {
        let result =
            Offer::of(&model(assumed), "ends").with(|it| it.system = system(&model(granted))).check();
        assert_eq!(result.is_ok(), is_accepted, "{assumed} for {granted}");
        assert!(matches!(result, Ok(()) | Err(Rejection::Fairness { .. })), "{result:?}");
    }
    // Omitting the assumption from the header does not help.
    Offer::of(LAMPS, "ends").is_rejected("not closed", |it| it.demote(Strength::Weak, Word::Weak));
    let ring = Offer::of("token-ring-work.rs", "served");
    ring.is_rejected("not closed", |it| it.demote(Strength::Progress, Word::None));
    ring.is_rejected("fairness", |it| it.proof.fairness = None);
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
    once.is_rejected("ending: the proof", |it| it.demote(Strength::Unfair, Word::Unfair));
    once.is_rejected("ending: it is missing", |it| it.proof.ending = None);
    let quantified_interaction =
        "component A { states a, b; init a; a -p-> b; } S() <- new x . <all p> (A(x));";
    once.is_rejected("`all` or `some`", |it| it.system = system(quantified_interaction));
}

#[test]
fn auxiliary_proofs_are_checked() {
    let lock = Offer::of("root-lock.rs", "each");
    lock.is_rejected("never_proof: the proof", |it| it.proof.never.extend(it.proof.preferred.clone()));
    lock.is_rejected("never_proof: it is missing", |it| it.proof.never_proof = None);
    lock.is_rejected("never_proof: the certificate's error", |it| {
        it.proof.never_proof = it.proof.ending.clone()
    });
    lock.is_rejected("no places", |it| it.proof.never[0].places.clear());
    lock.is_rejected("not closed", |it| it.proof.preferred.clear());
    lock.is_rejected("not closed", |it| it.proof.precision = Precision::Moves);
    lock.is_rejected("needs exactly one", |it| drop(it.proof.cuts.pop()));
    lock.is_rejected("must be listed exactly once", |it| it.proof.cuts[0].order.truncate(1));
    lock.is_rejected("must be listed exactly once", |it| it.proof.cuts[0].order.push(RulePart::Atom(0)));
    lock.is_rejected("a limit at the root", |it| {
        it.proof.configurations.iter_mut().for_each(|one| one.claims.clear())
    });
    Offer::of(LAMPS, "ends").is_rejected("not closed", |it| it.proof.precision = Precision::Marking);
    // Claiming that more components wait is allowed, but then the root has a limit.
    let ring = Offer::of("token-ring-work.rs", "served");
    ring.is_rejected("a limit at the root", |it| {
        it.proof.configurations.iter_mut().for_each(|one| one.waits = true)
    });
}

#[test]
fn a_wide_cut_exhausts_the_budget() {
    let each = |separator, item: fn(usize) -> String| (0..30).map(item).join(separator);
    let (variables, atoms) =
        (each(", ", |i| format!("x{i}, y{i}")), each(", ", |i| format!("A(x{i}), A(y{i})")));
    let ties = each(" + ", |i| format!("p(x{i}) p(y{i})"));
    let text = format!(
        "component A {{ states a, b; init a; a -p-> b; }} S() <- new {variables} . <{ties}> ({atoms});
         live ends = terminates;"
    );
    let Offer { system, live, mut proof } = Offer::of(&text, "ends");
    proof.cuts[0].order = (0..60).sorted_by_key(|atom| atom % 2).map(RulePart::Atom).collect();
    let budget = Budget::for_duration(std::time::Duration::from_millis(50));
    let result = check(&system, &live, &system.fairness, &proof, &budget);
    assert!(matches!(result, Err(Rejection::Stopped(Stop::Time | Stop::Work))), "{result:?}");
}

/// The JSON pointers to all parts of `value`. Safety proofs have their own tests and count as single values.
fn pointers(value: &Value, at: &str) -> Vec<String> {
    let inner = match value {
        _ if ["/ending", "/never_proof"].contains(&at) => Vec::new(),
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
        let (mut mutated, at) = (document.clone(), random.pick(&all));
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
fn a_thousand_mutations_prove_nothing_false() {
    let corruptions: [fn(&mut Offer); 5] = [
        |toll| toll.system = system(&TOLL.replace("init *;", "init *; one -> two;")),
        |lamps| lamps.demote(Strength::Weak, Word::Weak),
        |ring| ring.demote(Strength::Progress, Word::None),
        |allocator| allocator.demote(Strength::Weak, Word::Weak),
        |lock| {
            lock.system
                .rules
                .iter_mut()
                .for_each(|rule| rule.interactions = rule.interactions.iter().skip(1).cloned().collect())
        },
    ];
    let mut rejected = 0;
    for (seed, offer, corrupt) in itertools::izip!(1.., offers(), corruptions) {
        assert!(!offer.with(corrupt).violations().is_empty(), "{seed}");
        for proof in mutations(&offer.proof, Random::new(seed)).take(200) {
            let mutated = offer.with(|it| it.proof = proof);
            rejected += usize::from(mutated.check().is_err());
            assert!(mutated.with(corrupt).check().is_err(), "{:?}", mutated.proof);
        }
    }
    assert!((800..1_000).contains(&rejected), "{rejected}");
}

/// Variants of the proved query: weaker fairness, other properties, or one more transition.
fn neighbors(offer: &Offer, seed: u64) -> Vec<Offer> {
    let fairness_levels =
        [(Strength::Weak, Word::Weak), (Strength::Progress, Word::None), (Strength::Unfair, Word::Unfair)];
    let mut all = fairness_levels.map(|(strength, word)| offer.with(|it| it.demote(strength, word))).to_vec();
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
                all.push(offer.with(|it| _ = it.system.types[id].transitions.push(more)));
            }
        }
    }
    all
}

#[test]
fn checker_and_fair_cycles_agree_on_proofs_of_other_queries() {
    let (mut accepted, mut rejected) = (0, 0);
    for seed in seeds(20, 160) {
        let (text, mut system) = random::system(seed);
        let (fairness, lives) = random::queries(&system, seed);
        system.fairness = fairness;
        let Some(offer) = Offer::by_engine(&system, &lives[seed as usize / 6 % 6], 10_000) else { continue };
        for (at, near) in neighbors(&offer, seed).iter().enumerate() {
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
