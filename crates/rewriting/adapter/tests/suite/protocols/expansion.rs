//! The expansion of a protocol has the protocol's states and verdicts, and the proofs on it are right.

use std::collections::{HashSet, VecDeque};
use std::hash::Hash;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{
    About, Certified, CheckResult, Extent, Kind, Model, Options, PropertyId, Selection, Verdict,
};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::{Instance, signature};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Protocol};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::rule::Rule;
use paramcheck_rewriting_search::safety::Violation;
use paramcheck_rewriting_strategy::views::system::projected;
use paramcheck_rewriting_successors::nets::system::trace::{ReachedError, Trace};
use paramcheck_rewriting_test_support::random::protocol as random;
use paramcheck_rewriting_test_support::random::protocol::Fragment;
use paramcheck_rewriting_test_support::{Context, counted, nets};
use paramcheck_rewriting_translation::expansion::{Expansion, NoExpansion, Variables};
use paramcheck_rewriting_unfolding::marking::ErrorCheck;
use paramcheck_rewriting_unfolding::net::{Marking, Net};
use paramcheck_rewriting_unfolding::unfold::{unfold, unfold_within};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, count, seeds};
use paramcheck_text::source::{SourceFile, Span};

use super::{check_watched, load, source};

/// The maximum number of states of a random instance that is compared.
const MAX_STATES: usize = 150;

static DEADLOCK: std::sync::LazyLock<Expr> =
    std::sync::LazyLock::new(|| Expr::condition(ExprKind::Deadlock, Span::default()));

/// All safety properties, in the order of the model's.
pub(super) fn goals(protocol: &Protocol) -> Vec<(&str, SafetyGoal<'_>)> {
    let declared = protocol.properties.iter().map(|it| (it.name.as_str(), SafetyGoal::Condition(&it.error)));
    [("deadlock", SafetyGoal::Condition(&DEADLOCK)), ("fault", SafetyGoal::Fault)]
        .into_iter()
        .chain(declared)
        .collect()
}

fn expansion(
    protocol: &Protocol,
    goal: (&str, SafetyGoal<'_>),
    variables: Variables,
) -> Result<Expansion, NoExpansion> {
    Expansion::new(protocol, &[goal], variables, &Budget::unlimited())
}

/// The states that are reachable from `initial`, unless there are more than `limit`.
fn closure<S: Clone + Eq + Hash>(
    initial: Vec<S>,
    limit: usize,
    next: impl Fn(&S) -> Vec<S>,
) -> Option<HashSet<S>> {
    let mut seen = HashSet::new();
    let mut open = initial;
    while let Some(state) = open.pop() {
        if seen.insert(state.clone()) {
            (seen.len() <= limit).then(|| open.extend(next(&state)))?;
        }
    }
    Some(seen)
}

/// The number of states of an instance, and the number of those that violate a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Tally {
    states: usize,
    pub(super) errors: usize,
}

/// Explores the instance of the expansion that corresponds to `architecture`, unless it is too large.
fn explore(expansion: &Expansion, architecture: &Net, limit: usize) -> Option<Tally> {
    let system = &expansion.system;
    let tree = Expansion::lift(&expansion.system, architecture.tree());
    let net = unfold_within(system, &tree, 20 * limit)?;
    let atoms = tree.nodes.iter().map(|node| &system.rules[node.rule]).flat_map(Rule::instance_atoms);
    let initial = atoms.map(|atom| atom.initial.iter().copied()).multi_cartesian_product();
    let initial = initial.take(limit + 1).map(Marking::from_iter).collect();
    let markings =
        closure(initial, limit, |marking| net.steps(marking).map(|step| step.after(marking)).collect())?;
    let count = |formula: &ErrorFormula| {
        let check = ErrorCheck::new(system, &net, formula);
        markings.iter().filter(|marking| check.holds(&net, marking).unwrap()).count()
    };
    Some(Tally { states: count(&expansion.started), errors: count(&system.errors.as_slice()[0].formula) })
}

/// Whether a shortest trace to the error of the expansion, which must exist, gives a counterexample of the protocol.
fn maps_back(protocol: &Protocol, expansion: &Expansion, goal: SafetyGoal<'_>, architecture: &Net) -> bool {
    let system = &expansion.system;
    let tree = Expansion::lift(system, architecture.tree());
    let net = unfold(system, &tree);
    let error = ErrorCheck::new(system, &net, &system.errors.as_slice()[0].formula);

    let atoms = tree.nodes.iter().map(|node| &system.rules[node.rule]).flat_map(Rule::instance_atoms);
    let initial = atoms.map(|atom| atom.initial.iter().copied()).multi_cartesian_product();
    let mut open: VecDeque<_> = initial.map(|states| vec![Marking::from_iter(states)]).collect();
    let mut seen = HashSet::new();
    let markings = loop {
        let path = open.pop_front().unwrap();
        let last = path.last().unwrap();
        if error.holds(&net, last).unwrap() {
            break path;
        }
        let new = net.steps(last).map(|step| step.after(last)).filter(|next| seen.insert(next.clone()));
        open.extend(new.map(|next| [&path[..], &[next]].concat()));
    };

    let violation = if let SafetyGoal::Condition(error) = goal {
        Violation::Condition(error.clone())
    } else {
        Violation::Fault
    };
    let reached = ReachedError {
        tree,
        net: net.clone(),
        trace: Trace { steps: Vec::new(), markings },
        is_shortest: true,
    };
    projected::counterexample(protocol, expansion, &violation, &reached, &Budget::unlimited())
        .unwrap()
        .is_some()
}

/// Explores an instance with the reference interpreter, for each of [`goals`], unless it is too large.
pub(super) fn interpret(protocol: &Protocol, net: &Net) -> Option<Vec<Tally>> {
    let budget = Budget::unlimited();
    let signature = signature(protocol, protocol.properties.iter().map(|it| &it.error));
    let instance = Instance::new(protocol, net, &signature, &budget).unwrap();
    let interpreter = Interpreter::new(&instance, &budget);
    let mut initial = Vec::new();
    let add = &mut |state| {
        initial.push(interpreter.canonical(&state));
        initial.len() <= MAX_STATES
    };
    interpreter.initial_states(&interpreter.partial(), add).ok()?;
    let steps = |state: &_| {
        let state = interpreter.spread(state);
        interpreter.steps(&state, &interpreter.known(&state)).unwrap()
    };
    let next = |state: &_| {
        steps(state).iter().flat_map(|step| &step.target).map(|it| interpreter.canonical(it)).collect()
    };
    let states = closure((initial.len() <= MAX_STATES).then_some(initial)?, MAX_STATES, next)?;
    let tally = |(_, goal)| {
        let violates = |state: &&_| match goal {
            SafetyGoal::Fault => steps(state).iter().any(|step| step.target.is_err()),
            SafetyGoal::Condition(error) => {
                interpreter.holds(error, &interpreter.spread(state)).unwrap() != Ok(false)
            }
        };
        Tally { states: states.len(), errors: states.iter().filter(violates).count() }
    };
    Some(goals(protocol).into_iter().map(tally).collect())
}

fn has_sorts(protocol: &Protocol) -> bool {
    protocol.variables.iter().any(|variable| variable.ty.sort().is_some())
}

/// The numbers of comparisons of each kind.
#[derive(Debug, Default)]
struct Counts {
    /// The expansions with all variables, whose states and errors were counted.
    counted: usize,
    /// The verdicts of exact expansions.
    violated: usize,
    safe: usize,
    inexact: usize,
    without_expansion: usize,
}

/// Compares the expansions of a protocol with the interpreter, in these instances.
fn compare(protocol: &Protocol, instances: &[Net], counts: &mut Counts) {
    let expected = instances.iter().filter_map(|net| Some((net, interpret(protocol, net)?))).collect_vec();
    if expected.is_empty() {
        return;
    }

    for (position, goal) in goals(protocol).into_iter().enumerate() {
        for variables in [Variables::All, Variables::Cone, Variables::Control] {
            let Ok(expansion) = expansion(protocol, goal, variables) else {
                counts.without_expansion += usize::from(variables != Variables::Control);
                continue;
            };
            if variables == Variables::Control && !expansion.is_coarse {
                continue;
            }

            for (net, tallies) in &expected {
                let Some(found) = explore(&expansion, net, 4 * MAX_STATES) else { continue };
                let expected = tallies[position];
                let size = net.components().len();
                let context =
                    format!("{} with {variables:?} at size {size}: {found:?}, not {expected:?}", goal.0);

                assert!(found.errors > 0 || expected.errors == 0, "{context}");
                assert!(!expansion.is_exact || (found.errors > 0) == (expected.errors > 0), "{context}");
                if variables == Variables::All && !has_sorts(protocol) {
                    assert!(found.states == expected.states && found.errors >= expected.errors, "{context}");
                    assert!(!expansion.is_exact || found == expected, "{context}");
                    counts.counted += 1;
                }

                if found.errors > 0 && variables != Variables::All {
                    let is_mapped = maps_back(protocol, &expansion, goal.1, net);
                    assert!(is_mapped || !expansion.is_exact, "{context}");
                    assert!(!is_mapped || expected.errors > 0, "{context}");
                }

                match (expansion.is_exact, expected.errors) {
                    (false, _) => counts.inexact += 1,
                    (true, 0) => counts.safe += 1,
                    (true, _) => counts.violated += 1,
                }
            }
        }
    }
}

fn compare_random(fragment: Fragment, seeds: impl Iterator<Item = u64>) -> Counts {
    let mut counts = Counts::default();
    for seed in seeds {
        let (text, protocol) = random::protocol(seed, fragment);
        let _context = Context(seed, &text);
        let instances = (1..=4).filter_map(|size| {
            let mut all = nets(&protocol.architecture, size).collect_vec();
            (!all.is_empty()).then(|| all.swap_remove(seed as usize % all.len()))
        });
        compare(&protocol, &instances.collect_vec(), &mut counts);
    }
    counts
}

#[test]
fn expansions_of_random_protocols_agree_with_the_interpreter() {
    let counts = compare_random(Fragment::Finite, seeds(60, 150));
    let Counts { counted, violated, safe, inexact, .. } = counts;
    assert_enough!(counted >= 100 && violated >= 100 && safe >= 100 && inexact >= 1, "{counts:?}");
}

#[test]
fn a_relational_protocol_has_no_expansion_or_a_right_one() {
    let counts = compare_random(Fragment::Relational, seeds(100, 150));
    assert_enough!(counts.without_expansion >= 100 && counts.violated + counts.safe >= 20, "{counts:?}");
}

/// Constructs that random protocols have rarely or never.
#[test]
fn expansions_of_special_constructs_agree_with_the_interpreter() {
    let process = "component P { states a, b; init a; var x: 0..2 = 0; var d: D? = none; b -> a; }";
    for rest in [
        // A broadcast that no component can take is disabled, unless there is no other component.
        "action go(p: P) when forall q in other P: false { p.state := b; } error e = #b >= 1;",
        "var r: P = any; var s: P? = any; init r != s & r.x == 0; \
         action go(p: P) when p != r { for q in P { q.x := r.x + 1; } s.x := 0; r := any; } error e = r == s;",
        "var seen[P, bool]: bool = false; action go(p: P) when !seen[p, p.x == 0] { seen[p, true] := true; p.x := 1; } \
         invariant e = exists p in P: !seen[p, true];",
        "var n: 0..3 = 0; action go(p: P) when p.state == a { p.state := b; n := n + 1; } \
         error e = n + 1 < #b + #b; error f = 3 <= #a + n & !deadlock; error g = wsks { all1 p: p in b }; \
         error h = n == 1 & !wsks { ex1 p: p notin b }; error i = wsks { all2 X: b sub X => X = P }; \
         error j = wsks { ex2 X: a sub X & X != a };",
        "action go(p, q: P) when q left of p & forall o in P: o right of p => o.x == q.x { q.x := 1; p.state := b; } \
         error e = exists p, q in P: p left of q & p.state == b & q.x == 1;",
        "var n: bool = false; action go(p: P) when p.state == a { p.state := b; n := !n; } \
         error e = n & some a left of some b; error f = wsks { ex1 p: p in b & (all1 q: !(q left p)) }; \
         error g = n & wsks { all1 p: ex1 q: q above p | q in b }; error h = !n & wsks { ex1 p, q: p meets q };",
        "var m, l: D = any; init m == l; action put(p: P, v: D) when p.d == none { p.d := v; l := v; } \
         action back(p: P) when p.d != none { m := p.d; p.d := none; } \
         invariant e = (forall p in P: p.d == none) => m == l; invariant f = forall p in P: p.d == none | p.d == l; \
         error g = exists p in P: p.d != none & p.d != m & p.d != l & m != l;",
    ] {
        let process =
            if rest.contains(": D") { process.to_owned() } else { process.replace("var d: D? = none;", "") };
        let text = format!("type D; {process} system many P; {rest}");
        let _context = Context(0, &text);
        let lowered = paramcheck_rewriting_protocol::lower::load(&text);
        let protocol = lowered.protocol.unwrap_or_else(|| panic!("{:#?}", lowered.diagnostics));
        let mut counts = Counts::default();
        compare(
            &protocol,
            &(1..=3).flat_map(|size| nets(&protocol.architecture, size)).collect_vec(),
            &mut counts,
        );
        assert!(
            counts.without_expansion == 0 && counts.violated + counts.inexact > 0 && counts.safe > 0,
            "{counts:?}"
        );
    }
}

/// The protocols of `tests/cases/rewriting/variables`, each with its name and its expected results.
fn cases() -> Vec<(String, Protocol, counted::Case)> {
    let mut cases = Vec::new();
    for case in counted::cases() {
        let name = case.source.name.rsplit('/').next().unwrap().to_owned();
        cases.push((
            name,
            paramcheck_rewriting_protocol::lower::load(&case.source.text).protocol.unwrap(),
            case,
        ));
    }
    cases
}

#[test]
fn expansions_of_the_cases_have_the_expected_states_and_verdicts() {
    let limit = count(1_500, 30_000);
    for (name, protocol, expected) in cases() {
        let states = expected.states.into_iter();
        let states: Vec<(usize, u64)> = states.filter(|(_, states)| *states <= limit).collect();
        let whole = expansion(&protocol, ("fault", SafetyGoal::Fault), Variables::All);
        let is_relational = matches!(whole, Err(NoExpansion::Unsupported(_)));
        assert_eq!(is_relational, expected.is_relational, "{name}: {:?}", whole.err());
        let total = |expansion: &Expansion, size| {
            let tallies = nets(&protocol.architecture, size)
                .map(|net| explore(expansion, &net, 100 * limit as usize).unwrap());
            tallies.fold(Tally { states: 0, errors: 0 }, |sum, it| Tally {
                states: sum.states + it.states,
                errors: sum.errors + it.errors,
            })
        };
        if !has_sorts(&protocol) {
            for &(size, states) in &states {
                assert!(
                    whole.as_ref().map_or(true, |whole| total(whole, size).states as u64 == states),
                    "{name}, size {size}"
                );
            }
        }

        // The expected verdict of `deadlock` is about the states that are not final.
        let deadlock = protocol.deadlock();
        let mut goals = goals(&protocol);
        goals[0].1 = SafetyGoal::Condition(&deadlock);
        for goal in goals
            .into_iter()
            .filter(|(property, _)| !is_relational && expected.properties.contains_key(*property))
        {
            let expansion = expansion(&protocol, goal, Variables::Cone).unwrap();
            let smallest = expected.properties[goal.0].size.unwrap_or(usize::MAX);
            for &(size, _) in states
                .iter()
                .filter(|(size, _)| *size == smallest || (*size < smallest && expansion.is_exact))
            {
                assert_eq!(
                    total(&expansion, size).errors > 0,
                    size == smallest,
                    "{name}: {}, size {size}",
                    goal.0
                );
            }
        }
    }
}

#[test]
fn a_component_with_too_many_states_is_not_expanded() {
    let text = "component Dial { var a, b, c, d, e, f: 0..9 = any; } system many Dial;
        invariant apart = forall x in Dial: x.a != x.b | x.c != x.d | x.e != x.f;";
    let protocol = paramcheck_rewriting_protocol::lower::load(text).protocol.unwrap();
    let goal = goals(&protocol).pop().unwrap();
    assert!(matches!(expansion(&protocol, goal, Variables::Cone), Err(NoExpansion::TooLarge(_))));
}

/// Checks a property for all sizes, after a search of at most `max_states`. Choosing invariants turns off the clauses.
pub(super) fn check_one(model: &dyn Model, name: &str, max_states: usize) -> Option<CheckResult> {
    let id = PropertyId::new(model.properties().iter().position(|it| it.name == name)?);
    let options =
        Options { max_states: Some(max_states), invariants: Some("trap,mutex"), ..Options::default() };
    match check_watched(model, &[id], &options, &Budget::unlimited().with_work(10_000)) {
        Err(paramcheck_interface::Failure::Input(_) | paramcheck_interface::Failure::Stopped(_)) => None,
        results => results.unwrap().into_iter().next(),
    }
}

pub(super) fn certify(model: &dyn Model, certificate: &str) -> Certified {
    model
        .family()
        .unwrap()
        .certify(&SourceFile::new("proof.json", certificate), &Budget::unlimited())
        .unwrap()
}

/// The search stops after the first instance, so that the engine also gets the properties that are violated.
#[test]
fn the_cases_have_these_proofs_and_no_wrong_ones() {
    let mut proved = Vec::new();
    for (name, protocol, expected) in cases() {
        let model = load(&expected.source);
        for (property, _) in
            goals(&protocol).into_iter().filter(|(property, _)| expected.properties.contains_key(*property))
        {
            let Some(result) = check_one(&*model, property, 100) else { continue };
            let wrong = if expected.properties[property].verdict == Verdict::Violated {
                Verdict::Proved
            } else {
                Verdict::Violated
            };
            assert_ne!(result.verdict(), wrong, "{name}: {property}");
            if let Some(certificate) = model.family().unwrap().certificate(&result) {
                assert!(
                    matches!(certify(&*model, &certificate), Certified::Accepted(_)),
                    "{name}: {property}"
                );
                proved.push(format!("{name} {property}"));
            }
        }
    }
    insta::assert_snapshot!(proved.join("\n"));
}

#[test]
fn the_control_expansion_of_a_guarded_system_is_that_system() {
    let plain = corpus::read_case("rewriting/strategy/combining-tree.rws")
        .text
        .replace("init idle;", "init idle; idle -> inside;");
    let guarded = plain.replace("idle -> inside;", "idle -> inside when open { open := any; }")
        + "var open: bool = any;";
    let system = paramcheck_rewriting_translation::expansion::load(&plain).system.unwrap();
    let protocol = paramcheck_rewriting_protocol::lower::load(&guarded).protocol.unwrap();

    let control = expansion(&protocol, goals(&protocol)[2], Variables::Control).unwrap();
    assert!(control.is_coarse);
    assert_eq!(control.system.predicates, system.predicates);
    for (image, ty) in control.system.types.iter().zip_eq(&system.types) {
        assert_eq!((image.states.len(), image.transitions.len()), (ty.states.len(), ty.transitions.len()));
    }
    for (image, rule) in control.system.rules.iter().zip_eq(&system.rules) {
        assert_eq!((&image.atoms, image.interactions.len()), (&rule.atoms, rule.interactions.len()));
    }
}

#[test]
fn only_a_certain_step_prevents_a_deadlock_of_the_control_expansion() {
    for arrow in ["a -> a", "a -go-> a"] {
        for (guards, is_safe) in
            [(["on", "on"], false), (["on", "true"], true), (["on | !on", "false"], true)]
        {
            let steps = guards.map(|guard| format!("{arrow} when {guard} {{ on := any; }}")).concat();
            let text = format!(
                "component P {{ states a, b; init a; var on: bool = true; b -go-> b; {steps} }} S() <- new x . <go(x)> P(x);"
            );
            let protocol = paramcheck_rewriting_protocol::lower::load(&text).protocol.unwrap();
            let control = expansion(&protocol, goals(&protocol)[0], Variables::Control).unwrap();
            let net = nets(&protocol.architecture, 1).next().unwrap();
            assert_eq!(
                explore(&control, &net, 10),
                Some(Tally { states: 1, errors: usize::from(!is_safe) }),
                "{text}"
            );
        }
    }
}

const LOCK: &str = "var taken: bool = false;
    component P { states idle, inside; init idle; var log: 0..1 = any;
      idle -> inside when !taken { taken := true; }  inside -> idle { taken := false; } }
    system many P;";

const MUTEX: &str = "mutex = forall p, q in P: p.state == inside & q.state == inside => p == q";

#[test]
fn a_certificate_holds_for_its_model_and_property_only() {
    let mut model = load(&source(LOCK));
    model.define(&SourceFile::new("property", MUTEX), Some(Kind::Invariant)).property.unwrap();
    let result = check_one(&*model, "mutex", 100).unwrap();
    let certificate = model.family().unwrap().certificate(&result).unwrap();
    let is_accepted = |text: &str, certificate: &str| {
        matches!(certify(&*load(&source(text)), certificate), Certified::Accepted(_))
    };
    let declared = format!("{LOCK} invariant {MUTEX};");
    assert!(is_accepted(&declared, &certificate));
    assert!(!is_accepted(LOCK, &certificate));
    assert!(!is_accepted(&declared, &certificate.replace("\"coarse\": false", "\"coarse\": true")));
    assert!(!is_accepted(&declared.replace("when !taken", ""), &certificate));
    assert!(!is_accepted(&format!("{LOCK} error mutex = taken;"), &certificate));
    assert!(!is_accepted(&declared.replace("p == q", "p != q"), &certificate));

    let why =
        model.family().unwrap().explain(&result, &Selection::Typical, false, &Budget::unlimited()).unwrap();
    assert_eq!(why.invariants[0].summary, "#(P with `state == inside`) + [`!taken`] = 1");
}

#[test]
fn an_error_of_the_expansion_gets_a_trace_of_the_protocol() {
    let text = "var n: 0..4 = 0; component P { states a, b; init a; a -> b when n < 4 { n := n + 1; } }
        system many P; error full = n == 4;";
    let model = load(&source(text));
    let id = PropertyId::new(model.properties().iter().position(|property| property.name == "full").unwrap());
    let options = Options { skip: Some("search,swarm,probe,clauses"), ..Options::default() };
    let result = check_watched(&*model, &[id], &options, &Budget::unlimited()).unwrap().remove(0);
    assert!(matches!(result.scope.extent, Extent::Instance { size: 4, .. }), "{result:?}");
    assert_eq!(result.trace().unwrap().steps.len(), 4);
}

#[test]
fn an_unknown_verdict_names_the_construct_or_the_size() {
    for (variables, guard, reason) in [
        ("var r: P? = none;", "p.r == none", "the variable `r` holds a reference per component"),
        ("var s[P]: bool = false;", "!p.s[p]", "the variable `s` relates two components"),
        (
            "var v: bool = false;",
            "forall q in P: exists r in P: q.v == r.v",
            "the step `go` has nested quantifiers or loops",
        ),
        (
            "var v[0..200]: bool = false;",
            "!p.v[0]",
            "the expansion of the variables has too many states for `P`",
        ),
    ] {
        let text = format!(
            "component P {{ states a; init a; {variables} }} system many P; action go(p: P) when {guard};"
        );
        let result = check_one(&*load(&source(&text)), "deadlock", 100).unwrap();
        assert!(
            result.details.iter().any(|it| it.text == format!("not tried, because {reason}")),
            "{result:?}"
        );
    }
}

#[test]
fn formulas_go_through_the_expansion() {
    let model = load(&source(LOCK));
    let emit = |format| {
        String::from_utf8(model.emit(format, &About::default(), &Budget::unlimited()).unwrap()).unwrap()
    };
    assert!(emit("mona").contains("ws1s") && emit("formula").contains("deadlock"));
}
