//! Calls the prover as a client does: a theory and its properties go in, and an outcome for each comes out.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_logic::cube::Cube;
use paramcheck_rewriting_logic::links::Abstraction;
use paramcheck_rewriting_logic::proof::Provenance;
use paramcheck_rewriting_logic::theory::Theory;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_translation::theory::Translation;

use crate::induction::Diagnosis;
use crate::{Depth, DirectEngine, Options, Outcome, Property, Prover, Start};

const LOCK: &str = "
    component Proc { var inside: bool = false; }
    system many Proc;
    var locked: bool = false;
    action enter(p: Proc) when !locked { locked := true; p.inside := true; }
    action leave(p: Proc) when p.inside { locked := false; p.inside := false; }
    invariant mutex = forall p, q in Proc: p.inside & q.inside => p == q;
";

/// A direct engine that decides nothing. A model without a topology needs no other.
struct NoTopology;

impl DirectEngine for NoTopology {
    fn table(&mut self, _: &Theory, _: &Budget) -> Result<Vec<Cube>, Stop> {
        Ok(Vec::new())
    }

    fn decide(&mut self, _: &Theory, _: &Cube, _: &Budget) -> Result<Start, Stop> {
        Ok(Start::Unknown)
    }

    fn refute(&mut self, _: &Theory, _: &Abstraction, _: &Budget) -> Option<usize> {
        None
    }
}

/// Returns the outcome for `mutex`, in the lock with further `items`. Each turn gets this much `work`.
fn prove(items: &str, depth: Depth, work: u64) -> Outcome {
    let budget = &Budget::unlimited();
    let protocol = load(&format!("{LOCK}{items}")).protocol.unwrap();
    let mut translation = Translation::new(&protocol, budget).unwrap();

    let mut properties = Vec::new();
    for invariant in &protocol.properties {
        let source = SafetyGoal::Condition(&invariant.error);
        let goal = translation.goal(source).unwrap();
        let property = Property { source, goal, is_wanted: properties.is_empty(), is_obligation: false };
        properties.push((invariant.name.as_str(), property));
    }

    let options = Options { depth, shows_table: true, ..Options::default() };
    let mut prover = Prover::new(&translation, properties, Box::new(NoTopology), options);
    while prover.advance(&budget.with_work(work)).is_err() {}
    prover.diagnose(budget).unwrap();
    prover.outcomes().outcomes.remove(0)
}

#[test]
fn an_invariant_that_is_not_inductive_gets_a_counterexample_to_induction() {
    let outcome = prove("", Depth::Written, u64::MAX);
    assert!(matches!(outcome, Outcome::Unknown(_, Some(Diagnosis::NotInductive(_)))), "{outcome:?}");
}

#[test]
fn a_stated_lemma_needs_no_search() {
    let lemma = "invariant held = forall p in Proc: p.inside => locked;";
    let Outcome::Proved(proof) = prove(lemma, Depth::Written, u64::MAX) else { panic!("no proof") };
    assert!(proof.clauses.is_empty());
    assert!(proof.lemmas().iter().any(|lemma| lemma.provenance == Provenance::Property(1)));
}

#[test]
fn the_search_finds_the_same_clauses_in_turns_of_any_length() {
    let Outcome::Proved(proof) = prove("", Depth::Full, u64::MAX) else { panic!("no proof") };
    assert_eq!(proof.clauses.len(), 2);
    assert!(matches!(prove("", Depth::Full, 1), Outcome::Proved(other) if other == proof));
}

#[test]
fn a_false_lemma_does_not_hide_a_violation() {
    let items = "action reset() { locked := false; } invariant held = forall p in Proc: p.inside => locked;";
    let outcome = prove(items, Depth::Full, u64::MAX);
    assert!(matches!(outcome, Outcome::Violated { .. }), "{outcome:?}");
}
