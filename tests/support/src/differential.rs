//! Compares every built-in engine and reduction with the reference semantics, on a model of any language.
//!
//! The first verdict for a property binds all later ones, and the reference semantics comes first. So the engines are still
//! compared with each other on a system that is too large for it. Evidence that fails its recheck fails the test too.

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{Plan, check_all, defaults, with_simulator};
use paramcheck_interface::{
    CheckResult, Extent, Failure, Fairness, Kind, Language, Model, Options, PropertyId, Reason, Settings,
    Simulator, Verdict,
};
use paramcheck_symbolic::order::Order;
use paramcheck_text::source::SourceFile;

use crate::symbolic::{counts, model};
use crate::verdicts::{by_reference, is_rechecked, reason, steps};

/// The limits of the reference semantics, of explicit search and of the symbolic engines.
const MAX_REFERENCE_STATES: usize = 1_500;
const MAX_STATES: usize = 5_000;
const MAX_WORK: u64 = 1 << 16;
/// The maximum number of steps that a simulator takes to visit all states.
const MAX_SIMULATED_STEPS: usize = 3_000;
/// The length of bounded runs.
const BOUND: usize = 3;

/// The properties that the symbolic engines decide, which takes most of the time.
#[derive(Clone, Copy, Debug)]
pub enum Symbolic {
    /// They decide none.
    None,
    /// They decide the property at this position, counted cyclically.
    One(usize),
    /// They decide all.
    All,
}

/// The number of comparisons of each kind, such as `bdd proved`.
#[derive(Debug, Default)]
pub struct Tally(BTreeMap<String, usize>);

impl Tally {
    /// Returns the number of comparisons whose kind has this text.
    pub fn of(&self, text: &str) -> usize {
        self.0.iter().filter(|(kind, _)| kind.contains(text)).map(|(_, count)| count).sum()
    }

    fn add(&mut self, kind: impl Into<String>) {
        *self.0.entry(kind.into()).or_default() += 1;
    }

    /// Compares the verdicts on the default properties, `deadlock` and `fault`. Of a parameterized model, it takes an
    /// instance with `size` components.
    pub fn compare(
        &mut self,
        languages: &[&dyn Language],
        source: SourceFile,
        settings: &Settings,
        size: usize,
        symbolic: Symbolic,
    ) {
        let source = &Arc::new(source);
        let Some(model) = model(languages, source, settings, size) else { return };
        let named = |name| model.properties().iter().position(|own| own.name == name).map(PropertyId::new);
        let fault = named("fault");
        let ids = defaults(&*model)
            .into_iter()
            .chain(named("deadlock"))
            .unique()
            .filter(|id| Some(*id) != fault)
            .collect_vec();
        let context = format!("{settings:?}:\n{}", source.text);
        let mut comparison = Comparison {
            model: &*model,
            ids,
            fault,
            context,
            known: BTreeMap::new(),
            shortest: BTreeMap::new(),
            tally: self,
        };

        comparison.reference();
        comparison.explicit(None);
        comparison.explicit(Some("none"));
        if comparison.known.is_empty() {
            return;
        }

        comparison.novelty();
        comparison.bounded("explicit", limited_states());
        comparison.random_runs();
        match symbolic {
            Symbolic::None => return,
            Symbolic::One(position) => {
                comparison.ids = comparison.ids.iter().copied().cycle().skip(position).take(1).collect();
            }
            Symbolic::All => {}
        }
        comparison.symbolic();
        comparison.cluster();
    }
}

/// Compares all engines on a small model. Returns whether its first property holds without fairness, under weak fairness and
/// under strong fairness. The evidence of explicit search must pass its recheck.
pub fn holds(languages: &[&dyn Language], name: &str, text: &str) -> [bool; 3] {
    [Fairness::None, Fairness::Weak, Fairness::Strong].map(|fairness| {
        let settings = &Settings { fairness: Some(fairness), ..Settings::default() };
        let model = &*model(languages, &SourceFile::new(name, text).into(), settings, 0).expect(text);
        let decided = model
            .checker("explicit", &limited_states())
            .unwrap()
            .decide(&defaults(model)[..1], &Budget::unlimited());
        let result = decided.unwrap().remove(0).unwrap();
        assert!(result.trace().is_some() || is_rechecked(&result), "{result:?}");

        Tally::default().compare(languages, SourceFile::new(name, text), settings, 0, Symbolic::All);
        result.verdict() == Verdict::Proved
    })
}

fn limited_states() -> Options<'static> {
    Options { max_states: Some(MAX_STATES), ..Options::default() }
}

fn limited_work(work: u64) -> Options<'static> {
    Options { max_work: Some(work), ..Options::default() }
}

/// The comparisons on one model.
struct Comparison<'a> {
    model: &'a dyn Model,
    /// The properties other than `fault`.
    ids: Vec<PropertyId>,
    fault: Option<PropertyId>,
    context: String,
    known: BTreeMap<PropertyId, Verdict>,
    /// The length of the counterexamples of the reference semantics.
    shortest: BTreeMap<PropertyId, usize>,
    tally: &'a mut Tally,
}

impl Comparison<'_> {
    fn kind(&self, id: PropertyId) -> Kind {
        self.model.properties()[id.index()].kind
    }

    fn is_about_states(&self, id: PropertyId) -> bool {
        matches!(self.kind(id), Kind::Error | Kind::Invariant)
    }

    /// Decides the properties by the reference semantics. For an instance, only those about states are decided.
    fn reference(&mut self) {
        let ids = self
            .ids
            .iter()
            .copied()
            .chain(self.fault)
            .filter(|id| self.kind(*id) != Kind::Equivalence)
            .collect_vec();
        if self.model.summary().scope.extent != Extent::System {
            let ids = self.ids.iter().copied().filter(|id| self.is_about_states(*id)).collect_vec();
            let visited =
                with_simulator(self.model, &Budget::unlimited(), |simulator| visit_all(simulator, &ids));
            self.known = visited.ok().flatten().unwrap_or_default();
        } else {
            for (id, result) in ids.iter().zip(by_reference(self.model, &ids, MAX_REFERENCE_STATES)) {
                self.known.extend(reason(&result).is_none().then(|| (*id, result.verdict())));
                self.shortest.extend(steps(&result).map(|steps| (*id, steps)));
            }
        }

        for verdict in self.known.values() {
            self.tally.add(format!("reference {}", verdict.name()));
        }
        if self.has_fault() {
            self.tally.add("runtime error");
        }
    }

    fn has_fault(&self) -> bool {
        self.fault.is_some_and(|id| self.known.get(&id) == Some(&Verdict::Violated))
    }

    /// Whether every search can visit all states. Otherwise, it may miss the nearest closed set.
    fn is_small(&self) -> bool {
        let options = Options { max_states: Some(MAX_REFERENCE_STATES), ..Options::default() };
        counts(self.model, &options).is_some()
    }

    /// Runs an engine. `fault` is decided alone, so that its search is complete.
    fn results(&self, engine: &str, options: &Options<'_>) -> Vec<(PropertyId, CheckResult)> {
        let plan = Plan { engines: &[engine], ..Plan::for_truth() };
        let mut results = Vec::new();
        for ids in [self.ids.as_slice(), self.fault.as_slice()] {
            let decided = check_all(self.model, ids, &plan, options, &Budget::unlimited());
            match decided.and_then(|decided| Ok(decided.into_iter().collect::<Result<Vec<_>, _>>()?)) {
                Ok(own) => results.extend(ids.iter().copied().zip(own)),
                Err(Failure::Input(_)) => {}
                Err(failure) => panic!("{engine}, {options:?}: {failure}\n{}", self.context),
            }
        }
        results
    }

    /// Compares a verdict with the earlier ones.
    fn agree(&mut self, engine: &str, id: PropertyId, result: &CheckResult) {
        let verdict = result.verdict();
        let about = format!("{engine}, {}, {}", result.property.name, self.context);
        assert!(
            !(verdict == Verdict::Proved && result.scope.assumption.is_none() && self.has_fault()),
            "a runtime error is reachable: {about}"
        );
        if verdict != Verdict::Unknown
            && let Some(known) = self.known.insert(id, verdict)
        {
            assert_eq!(verdict, known, "{about}");
            self.tally.add(format!("{engine} {}", verdict.name()));
        }
    }

    /// Like [`Comparison::agree`], for a search whose paths to a state or into a closed set are shortest.
    fn agree_exactly(&mut self, engine: &str, id: PropertyId, result: &CheckResult) {
        self.agree(engine, id, result);
        let is_closed = result.details.iter().any(|detail| detail.key == "closed-set");
        if (self.is_about_states(id) || is_closed && !self.has_fault() && self.is_small())
            && let Some((found, shortest)) = steps(result).zip(self.shortest.get(&id))
        {
            assert_eq!(found, *shortest, "{engine}, {}, {}", result.property.name, self.context);
            self.tally.add(if is_closed { "closed set" } else { "shortest path" });
        }
    }

    fn explicit(&mut self, reduction: Option<&str>) {
        let (name, threads) = if reduction.is_some() { ("unreduced", 2) } else { ("explicit", 1) };
        for (id, result) in self.results("explicit", &Options { reduction, threads, ..limited_states() }) {
            self.agree_exactly(name, id, &result);
            if result.verdict() == Verdict::Proved && crate::symbolic::method(&result).contains("symmetry") {
                self.tally.add("symmetry");
            }
        }
    }

    fn novelty(&mut self) {
        for (id, result) in self.results("explicit", &Options { is_by_novelty: true, ..limited_states() }) {
            self.agree("novelty", id, &result);
        }
    }

    /// Checks that bounded runs have exactly the counterexamples that are short enough. A bound changes the meaning of liveness.
    fn bounded(&mut self, engine: &str, options: Options<'_>) {
        for (id, result) in self.results(engine, &Options { max_steps: Some(BOUND), ..options }) {
            if self.kind(id) == Kind::Liveness || self.has_fault() && Some(id) != self.fault {
                continue;
            }
            self.agree("bounded", id, &result);
            if self.is_about_states(id) {
                let is_missed = reason(&result) == Some(Reason::Bounded)
                    && self.shortest.get(&id).is_some_and(|steps| *steps <= BOUND);
                assert!(
                    !is_missed && steps(&result) <= Some(BOUND),
                    "{engine}: {result:?}\n{}",
                    self.context
                );
            }
        }
    }

    fn random_runs(&mut self) {
        for (id, result) in
            self.results("explicit", &Options { simulate: Some(3), max_steps: Some(20), ..limited_states() })
        {
            if !matches!(self.kind(id), Kind::Liveness | Kind::Equivalence) {
                assert_ne!(result.verdict(), Verdict::Proved, "{}", self.context);
                self.agree("simulation", id, &result);
            }
        }
    }

    /// Runs the engines for triples, and decision diagrams in every order.
    fn symbolic(&mut self) {
        let orders = (0..Order::ALL.len())
            .map(|order| Options { bit_order: Some(order), ..limited_work(MAX_WORK) })
            .collect_vec();
        if let Some(expected) = counts(self.model, &limited_states()) {
            for found in orders.iter().filter_map(|options| counts(self.model, options)) {
                assert_eq!(found, expected, "{}", self.context);
                self.tally.add("counts");
            }
        }

        let others = [
            ("ic3", limited_work(MAX_WORK)),
            ("random", limited_work(MAX_WORK / 32)),
            ("compositional", limited_work(MAX_WORK)),
        ];
        for (engine, options) in orders.into_iter().map(|options| ("bdd", options)).chain(others) {
            for (id, result) in self.results(engine, &options) {
                self.agree(engine, id, &result);
            }
        }
        self.bounded("bdd", limited_work(MAX_WORK));
    }

    /// Checks that each process of a cluster has the verdicts and the counts of a single one.
    fn cluster(&mut self) {
        let Some(expected) = counts(self.model, &limited_states()) else { return };
        let processes = crate::simulate(2, 2, |cluster| {
            let options = Options { cluster: Some(cluster), ..limited_states() };
            (counts(self.model, &options), self.results("explicit", &options))
        });
        for (found, results) in processes {
            assert_eq!(found.as_ref(), Some(&expected), "{}", self.context);
            for (id, result) in results {
                self.agree_exactly("cluster", id, &result);
            }
        }
    }
}

/// Visits all states depth first, and returns the verdict of each property. It gives up at a runtime error or a limit.
fn visit_all(simulator: &mut dyn Simulator, ids: &[PropertyId]) -> Option<BTreeMap<PropertyId, Verdict>> {
    let mut verdicts: BTreeMap<_, _> = ids.iter().map(|id| (*id, Verdict::Proved)).collect();
    let mut seen = HashSet::new();
    // For each position of the run, the steps that remain to be taken there.
    let mut open = Vec::new();
    for _ in 0..MAX_SIMULATED_STEPS {
        if simulator.values().is_none_or(|values| seen.insert(values)) {
            for id in ids {
                if simulator.violates(*id).ok()? {
                    verdicts.insert(*id, Verdict::Violated);
                }
            }
            open.push(0..simulator.enabled(0..0).ok()?.count);
        }

        while open.last().is_some_and(|steps| steps.is_empty()) {
            open.pop();
        }
        let Some(step) = open.last_mut().and_then(Iterator::next) else { return Some(verdicts) };
        simulator.go_to(open.len() - 1).ok()?;
        simulator.take(step).ok()?;
    }
    None
}
