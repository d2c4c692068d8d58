//! Liveness proofs by rankings: true properties are proved, and wrong arguments and forged certificates are rejected.

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_driver::{Request, select};
use paramcheck_interface::{Options, Verdict};
use paramcheck_rewriting_certificate::check::{Rejection, ranking};
use paramcheck_rewriting_certificate::data::ranking::{
    Argument, Assumed, EventualClaim, Measure, Premise, Rank, Ranking, RankingCertificate, RankingLemma, Set,
};
use paramcheck_rewriting_clauses::Depth;
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_ranking::Gap;
use paramcheck_rewriting_strategy::methods::ranking::prover::{NoRanking, RankingProver};
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_test_support::corpus;

use paramcheck_rewriting_certificate::data::ranking::Measure::{Complement, Members, Size};

use super::{check_watched, load, sized, source};

/// A model with the name of one liveness property.
pub(super) struct Subject<'a> {
    text: String,
    protocol: Protocol,
    name: &'a str,
}

impl<'a> Subject<'a> {
    pub(super) fn new(text: &str, name: &'a str) -> Self {
        let loaded = lower::load(text);
        let protocol = loaded.protocol.unwrap_or_else(|| panic!("{:?}\n{text}", loaded.diagnostics));
        Subject { text: text.to_owned(), protocol, name }
    }

    fn case(model: &str, name: &'a str) -> Self {
        Subject::new(&corpus::read_case(&format!("rewriting/rankings/{model}.rws")).text, name)
    }

    fn goal(&self) -> LiveGoal<'_> {
        match self.protocol.architecture.lives.iter().find(|live| live.name == self.name) {
            Some(live) => LiveGoal::States(&live.form),
            None => {
                LiveGoal::Response(self.protocol.responses.iter().find(|it| it.name == self.name).unwrap())
            }
        }
    }

    /// Searches for a proof, or proves the obligations of a given argument. The checker must accept the result.
    pub(super) fn prove(&self, argument: Option<&Argument>, work: u64) -> Option<RankingCertificate> {
        let budget = &Budget::unlimited().with_work(work);
        let fairness = &self.protocol.fairness;
        let mut rankings = Vec::new();
        for monitor in &Monitor::all(&self.protocol, self.goal()).ok()? {
            let mut prover = RankingProver::new(monitor, 0);
            let proved = match argument {
                Some(argument) => prover.discharge(argument, fairness, Depth::Broad, budget),
                None => prover.prove(fairness, Depth::Broad, budget),
            };
            assert!(!matches!(proved, Err(NoRanking::Bug(_))), "{proved:?}");
            rankings.push(proved.ok()?);
        }
        let certificate = RankingCertificate { rankings };
        self.check(&certificate).unwrap();
        Some(certificate)
    }

    fn proof(&self) -> RankingCertificate {
        self.prove(None, u64::MAX).unwrap_or_else(|| panic!("no proof of {}:\n{}", self.name, self.text))
    }

    fn check(&self, certificate: &RankingCertificate) -> Result<(), Rejection> {
        ranking::check_monitors(
            &Monitor::all(&self.protocol, self.goal())?,
            &self.protocol.fairness,
            certificate,
            &Budget::unlimited(),
        )
    }

    /// Whether a search of the instances with up to three components finds a counterexample.
    fn is_violated(&self) -> bool {
        let Ok(mut model) = sized(&*load(&source(&self.text)), 1..=3) else { return false };
        let properties =
            select(&mut *model, &[Request { text: self.name.to_owned(), kind: None }]).properties;
        let options = Options { max_states: Some(10_000), ..Options::default() };
        let results = check_watched(&*model, &properties, &options, &Budget::unlimited());
        results
            .iter()
            .flatten()
            .any(|result| result.property.name == self.name && result.verdict() == Verdict::Violated)
    }

    /// Asserts that the property is proved, and that the proof does not carry over to any of some faulty variants.
    fn assert_proof_needs(&self, changes: &[[&str; 2]]) {
        let certificate = self.proof();
        for [old, new] in changes {
            let faulty = Subject::new(&self.text.replace(old, new), self.name);
            assert!(faulty.is_violated(), "{old} -> {new}");
            assert!(faulty.check(&certificate).is_err(), "{old} -> {new}");
            assert!(faulty.prove(Some(&certificate.rankings[0].argument), 500).is_none(), "{old} -> {new}");
        }
    }
}

/// Each process takes some steps, while a light keeps blinking.
const STEPS: &str = "var light: bool = false; system many P;
    component P { states a, b, c; init a; var left: 0..2 = 2; var peer: P? = none; }
    action blink() { light := !light; }
    action begin(p, q: P) when p.state == a { p.state := b; p.peer := q; }
    action work(p: P) when p.state == b & p.left > 0 { p.left := p.left - 1; }
    action end(p: P) when p.state == b & p.left == 0 { p.state := c; p.peer := none; }
    fair weak *; live it = a ~> c;";

#[test]
fn a_proof_needs_its_ranking_and_its_fairness() {
    Subject::new(STEPS, "it").assert_proof_needs(&[
        ["p.left - 1", "3 - p.left"],
        ["p.left - 1", "any"],
        ["light := !light;", "for p in P { p.left := 2; }"],
        ["p.left == 0", "p.left == 0 & light"],
        ["fair weak *", "fair weak begin, work"],
        ["fair weak *", "unfair end; fair weak *"],
    ]);
}

#[test]
fn a_search_that_lacks_work_says_so_and_can_go_on() {
    let subject = Subject::new(STEPS, "it");
    let monitors = Monitor::all(&subject.protocol, subject.goal()).unwrap();
    let mut prover = RankingProver::new(&monitors[0], 0);
    let mut work = 1;
    let ranking = loop {
        match prover.prove(&subject.protocol.fairness, Depth::Broad, &Budget::unlimited().with_work(work)) {
            Err(NoRanking::Gap(Gap::Stopped(Stop::Work))) => work *= 2,
            other => break other.unwrap(),
        }
    };
    assert!(work > 100, "{work}");
    assert_eq!(ranking.argument, subject.proof().rankings[0].argument);
}

/// `blink` is always enabled, so none of the variants has a deadlock.
#[test]
fn a_helpful_action_must_be_enabled_and_have_no_fault() {
    let text = STEPS.replace("a ~> c", "eventually forall p in P: p.state == c");
    Subject::new(&text, "it").assert_proof_needs(&[
        ["p.left > 0", "p.left > 1"],
        ["p.left - 1", "p.left * 2 - 3"],
        ["{ p.state := c;", "{ assert p.peer == p; p.state := c;"],
        ["p.left == 0", "p.left == 0 & (p.peer.peer.left < 2 | true)"],
    ]);
}

#[test]
fn only_a_new_or_greater_value_always_exists() {
    Subject::case("fresh-stamp", "served")
        .assert_proof_needs(&[["s > clock", "s < clock"], ["s > clock", "s == clock"]]);
    Subject::case("fencing", "served")
        .assert_proof_needs(&[["fair strong", "fair weak"], ["fair weak expire,", "unfair expire,"]]);
}

#[test]
fn any_member_satisfies_the_fairness_of_a_union() {
    let text = "var light: bool = false; component P { states a, b; init a; } system many P;
        action blink() { light := !light; }
        action day(p: P, q: P) when light & p.state == a { p.state := b; }
        action night(v: bool, p: P) when !light & v & p.state == a { p.state := b; /**/ }
        fair weak day | night; live it = a ~> b;";
    Subject::new(text, "it").assert_proof_needs(&[["p.state := b; /**/", ""], ["day | night", "day, night"]]);
}

#[test]
fn eventually_is_only_about_the_first_wait() {
    let text = STEPS.replace("a ~> c", "forall p in P: eventually p.left == 1");
    Subject::new(&text, "it").assert_proof_needs(&[["eventually", "true ~>"], ["0..2 = 2", "0..2 = any"]]);
}

#[test]
fn termination_and_possibility_are_proved() {
    let text = STEPS.replace("a ~> c", "terminates").replace("blink()", "blink() when !light");
    Subject::new(&text, "it").assert_proof_needs(&[["when !light", ""]]);
    let text = STEPS.replace("a ~> c", "possible c").replace("fair weak *", "unfair work");
    Subject::new(&text, "it").assert_proof_needs(&[["p.left > 0", "p.left > 1"]]);
}

#[test]
fn an_interaction_may_undo_progress() {
    let text = "component P { states a; init a; var done, other_flag: bool = false; a -reset-> a { other_flag := false; } }
        S() <- new x . <reset(x)> (P(x)) | new x . <reset(x)> (P(x), S());
        action go(p: P) when !p.done { p.done := true; }
        fair weak *; live it = eventually forall p in P: p.done;";
    Subject::new(text, "it").assert_proof_needs(&[["other_flag := false", "done := false"]]);
}

#[test]
fn forged_certificates_are_rejected() {
    let subject = Subject::new(STEPS, "it");
    let certificate = subject.proof();
    let rejects = |reason: &str, forge: &dyn Fn(&mut Ranking)| {
        let mut forged = certificate.clone();
        forge(&mut forged.rankings[0]);
        let rejection = subject.check(&forged).expect_err(reason).to_string();
        assert!(rejection.contains(reason), "{reason}: {rejection}");
    };
    rejects("number of proofs", &|it| it.proofs.truncate(1));
    rejects("a helpful action is enabled", &|it| it.argument.helpful.truncate(1));
    rejects("not about a fair action", &|it| it.argument.helpful.push(99));
    rejects("lemma", &|it| it.argument.lemmas.iter_mut().for_each(|lemma| lemma.premises.clear()));
    rejects("cannot be a premise", &|it| {
        it.argument.lemmas[0].premises.push(Premise { step: 0, lemma: 0, is_after: true })
    });

    let set = |names: &[&str], condition: &str| Set {
        names: names.iter().map(|name| (*name).to_owned()).collect(),
        condition: condition.to_owned(),
    };
    let disabled = |action, names, by| EventualClaim::Disabled { action, set: set(names, "true"), by };
    let constant = |names, condition| EventualClaim::monotone(set(names, condition), Complement);
    let claims = [
        ("for `blink`", EventualClaim::Stops(0)),
        ("for `blink`", constant(&["x in P"], "light")),
        ("for `blink`", disabled(0, &["x in P"], Assumed::Weak)),
        ("more fairness", disabled(0, &["x in P"], Assumed::Strong)),
        ("may fire forever", disabled(0, &["x in P"], Assumed::Progress)),
        ("no action 9", disabled(9, &["x in P"], Assumed::Weak)),
        ("the components of `work`", disabled(2, &["x in P"], Assumed::Weak)),
        ("not a condition", constant(&[], "light")),
        ("not a condition", constant(&["x in P", "y in bool"], "y")),
        ("not a condition", constant(&["x in P"], "y.left == 0")),
        ("`deadlock`", constant(&["x in P"], "deadlock")),
    ];
    for (reason, claim) in claims {
        rejects(reason, &|it| {
            it.argument.lemmas.push(lemma(claim.clone()));
            it.proofs.insert(it.proofs.len() - 1, it.proofs[0].clone());
        });
    }
    assert!(subject.check(&RankingCertificate { rankings: Vec::new() }).is_err());
}

fn set(names: &str, condition: &str) -> Set {
    Set { names: names.split_terminator(", ").map(str::to_owned).collect(), condition: condition.to_owned() }
}

fn lemma(claim: EventualClaim) -> RankingLemma {
    RankingLemma { claim, premises: Vec::new(), unconditional: Vec::new() }
}

/// Returns the argument that this many actions stop. Each lemma assumes all earlier `claims`.
fn all_stop(claims: Vec<EventualClaim>, actions: usize) -> Argument {
    let count = claims.len();
    let mut lemmas = Vec::new();
    for claim in claims.into_iter().chain((0..actions).map(EventualClaim::Stops)) {
        let earlier = (0..actions).cartesian_product(0..lemmas.len().min(count));
        let premises = earlier.map(|(step, lemma)| Premise { step, lemma, is_after: true }).collect();
        lemmas.push(RankingLemma { premises, ..lemma(claim) });
    }
    Argument { lemmas, helpful: Vec::new() }
}

/// Returns the claim that some conditions on a node `x` settle along an order on `x` and `y`.
fn settles(conditions: &[&str], order: &str) -> EventualClaim {
    let ranks =
        conditions.iter().map(|condition| Rank { set: set("x in Node", condition), measure: Members });
    EventualClaim::Settles { ranks: ranks.collect(), order: Some(set("x in Node, y in Node", order)) }
}

/// Whether `claims` prove that a model of `tokens` terminates, after one replacement in its text.
fn terminates(model: &str, [old, new]: [&str; 2], claims: Vec<EventualClaim>) -> bool {
    let text = corpus::read_case(&format!("rewriting/tokens/{model}.rws")).text;
    assert!(text.contains(old));
    let subject = Subject::new(&text.replace(old, new), "goal");
    subject.prove(Some(&all_stop(claims, subject.protocol.actions.len())), 2_000).is_some()
}

const UNCHANGED: [&str; 2] = ["", ""];

#[test]
fn an_order_must_be_strict_and_become_constant() {
    let token = |order| vec![settles(&["x.token"], order)];
    assert!(terminates("cyclic-order", ["system ring", "system line"], token("x left of y")));
    assert!(!terminates("cyclic-order", UNCHANGED, token("succeeds(x, y)")));
    assert!(!terminates("moving-order", UNCHANGED, token("sooner(x, y)")));
    assert!(!terminates("same-component", UNCHANGED, vec![settles(&["x.ping", "x.pong"], "upto(x, y)")]));
}

#[test]
fn only_an_earlier_rank_that_surely_falls_excuses_a_step() {
    let phases = || vec![settles(&["x.ping", "x.pong"], "x left of y")];
    assert!(terminates("same-component", ["x.ping := true;", ""], phases()));
    assert!(!terminates("same-component", UNCHANGED, phases()));

    let token = |order| vec![settles(&["x.token"], order)];
    assert!(terminates("may-remove", [":= any", ":= false"], token("x left of y")));
    for model in ["may-remove", "both-ways", "large-ring", "late-link"] {
        assert!(!terminates(model, UNCHANGED, token("x left of y")), "{model}");
    }
    assert!(!terminates("both-ways", UNCHANGED, token("x right of y")));
}

#[test]
fn numbers_are_neither_owners_nor_ranks_that_grow() {
    let rank = |names, condition, measure: Measure| Rank { set: set(names, condition), measure };
    let moving = EventualClaim::Settles {
        ranks: vec![rank("k in nat", "here(k)", Members)],
        order: Some(set("j in nat, k in nat", "j <= at & less(j, k)")),
    };
    let growing = EventualClaim::Settles {
        ranks: vec![
            rank("x in Node", "x.full", Members),
            rank("x in Node, k in nat", "used(x, k)", Complement),
        ],
        order: Some(set("x in Node, y in Node", "x left of y")),
    };
    let ownerless = EventualClaim::Settles {
        ranks: vec![rank("", "true", Members)],
        order: Some(set("x in Node, y in Node", "x left of y")),
    };

    for (model, claim, reason) in [
        ("along-numbers", moving, "two components"),
        ("growing-queue", growing, "may grow forever"),
        ("growing-queue", ownerless, "does not belong"),
    ] {
        let subject = Subject::new(&corpus::read_case(&format!("rewriting/tokens/{model}.rws")).text, "goal");
        let rankings = vec![Ranking {
            case: None,
            dropped: Vec::new(),
            argument: all_stop(vec![claim], 1),
            proofs: Vec::new(),
        }];
        let rejection = subject.check(&RankingCertificate { rankings }).unwrap_err().to_string();
        assert!(rejection.contains(reason), "{rejection}");
    }
}

#[test]
fn a_size_falls_only_if_no_member_is_added_and_rises_with_two() {
    let size = || EventualClaim::monotone(set("x in Node", "holds(x)"), Size);
    assert!(terminates("constant-size", ["y.token := true;", ""], vec![size()]));
    assert!(!terminates("constant-size", UNCHANGED, vec![size()]));
    assert!(!terminates(
        "split-merge",
        UNCHANGED,
        vec![size(), EventualClaim::monotone(set("", "single"), Members)]
    ));
}

/// The search proposes none of these arguments. The obligations of each hold within every bound, or would if a wait
/// ended wherever a step is cut.
#[test]
fn an_argument_that_relies_on_a_bound_proves_nothing() {
    let ranked = |set, measure| all_stop(vec![EventualClaim::monotone(set, measure)], 1);
    let per_value =
        EventualClaim::Disabled { action: 1, set: set("j in nat", "j == n"), by: Assumed::Strong };

    for (model, name, argument) in [
        ("always-cut", "finishes", Argument { lemmas: Vec::new(), helpful: Vec::new() }),
        ("growing-set", "ends", ranked(set("k in nat", "below(k)"), Complement)),
        ("fresh-ids", "ends", ranked(set("i in Id", "i in used"), Complement)),
        ("infinite-set", "ends", ranked(set("k in nat", "beyond(k)"), Members)),
        ("infinite-pairs", "ends", ranked(set("i in nat, j in nat", "diagonal(i, j)"), Members)),
        ("per-value", "served", Argument { lemmas: vec![lemma(per_value)], helpful: vec![0] }),
    ] {
        let subject = Subject::new(&corpus::read_case(&format!("rewriting/queues/{model}.rws")).text, name);
        assert!(subject.prove(Some(&argument), 2_000).is_none(), "{model}");
    }

    let countdown =
        Subject::new("var x: nat = any; action go() when x > 0 { x -= 1; } live it = terminates;", "it");
    assert!(countdown.prove(Some(&ranked(set("k in nat", "k < x"), Members)), 2_000).is_some());
}

#[test]
#[ignore = "each proof takes seconds"]
fn slow_the_liveness_of_a_directory_protocol_needs_strong_fairness() {
    for response in ["c.miss == write ~> c.state == modified", "c.miss == read ~> c.state == shared"] {
        let directory = corpus::read_case("rewriting/variables/directory.rws").text;
        let text =
            format!("{directory} fair strong open; fair weak *; live it = forall c in Cache: {response};");
        Subject::new(&text, "it").assert_proof_needs(&[["strong open", "weak open"]]);
    }
}
