//! Checks a proof by induction: reads its lemmas, and replays the refutation of each obligation. Nothing is searched.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_logic::cube::{Cube, element, position};
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::least::Least;
use paramcheck_rewriting_logic::links::pivot::Pivot;
use paramcheck_rewriting_logic::links::{Abstraction, Focus, Parent};
use paramcheck_rewriting_logic::obligation::{Obligation, constant};
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_logic::theory::{ErrorStates, MAX_ARITY, Meaning, SortId, Theory};
use paramcheck_rewriting_logic::threshold::{
    Bound, Count, MAX_BOUNDS, MAX_COUNTS, MAX_WEIGHT, Pigeonhole, Subject, Threshold, Time,
};
use rustc_hash::FxHashMap;

use super::check_skeleton;
use super::ground::Ground;
use super::read::{self, Read, Vocabulary, reject};
use crate::data::induction::{self as data, Inference};

/// The maximum number of nested targets in a formula. Each multiplies the size of a weakest precondition.
const MAX_TARGETS: usize = 12;

/// The accepted proofs of each lemma, for one theory and one list of clauses.
pub(super) type Replayed = FxHashMap<Formula, Vec<LemmaProof>>;

/// All that the check of a lemma reads from its certificate. It does not depend on the positions of the lemmas.
#[derive(PartialEq)]
pub(super) struct LemmaProof {
    thresholds: Vec<data::Threshold>,
    /// The lemma, whose refutations of steps refer to `premises`.
    lemma: data::Lemma,
    premises: Vec<Formula>,
}

impl LemmaProof {
    fn new(proof: &data::Induction, lemmas: &[Formula], mut lemma: data::Lemma) -> Read<LemmaProof> {
        let mut premises = Vec::new();
        for inference in lemma.steps.iter_mut().flatten() {
            if let Inference::Lemma(index) = inference {
                premises.push(premise(lemmas, *index, "lemma")?.clone());
                *index = premises.len() - 1;
            }
        }
        Ok(LemmaProof { thresholds: proof.thresholds.clone(), lemma, premises })
    }
}

/// Returns the lemmas of `proof` without checking them, and adds its threshold variables to `theory`.
///
/// # Errors
/// They are not well-formed.
pub fn read_lemmas(theory: &mut Theory, proof: &data::Induction, budget: &Budget) -> Read<Vec<Formula>> {
    let (_, lemmas) = read(theory, proof, budget)?;
    Ok(lemmas)
}

/// Like [`read_lemmas`], but also returns the names that the refutations may use.
fn read<'a>(
    theory: &'a mut Theory,
    proof: &'a data::Induction,
    budget: &Budget,
) -> Read<(Vocabulary<'a>, Vec<Formula>)> {
    let mut derived = Vec::new();
    for written in &proof.thresholds {
        budget.check()?;
        let anchors = read::sorts(theory, &written.anchors)?;
        let definition = threshold(theory, &anchors, written)?;
        derived.push((written.name.as_str(), theory.define_threshold(&anchors, definition)));
    }

    let vocabulary = Vocabulary { theory, derived };
    let lemmas =
        proof.lemmas.iter().map(|lemma| formula(&vocabulary, &[], &lemma.formula, 0)).try_collect()?;
    Ok((vocabulary, lemmas))
}

/// Checks that no reachable state is in `goal`, given that none is in one of `clauses`. Skips the proofs of lemmas that
/// have been `replayed`, and adds the others.
pub(super) fn check(
    theory: &Theory,
    clauses: &[Cube],
    goal: &ErrorStates,
    proof: &data::Induction,
    replayed: &mut Replayed,
    budget: &Budget,
) -> Read<()> {
    let mut extended = theory.clone();
    let (vocabulary, lemmas) = read(&mut extended, proof, budget)?;
    let theory = vocabulary.theory;
    let clauses = clauses.iter().map(|cube| theory.clause(cube)).collect();
    let checker = InductionChecker {
        vocabulary,
        axiom: theory.axiom(),
        background_axioms: theory.background_axioms(),
        clauses,
        budget,
    };

    for (index, (lemma, written)) in lemmas.iter().zip(&proof.lemmas).enumerate() {
        // A derivation is about a single state, so it would be circular with a later lemma.
        if let Some(derivation) = &written.derivation {
            if !checker.refutes(&Obligation::violation(theory, lemma), &lemmas[..index], Some(derivation))? {
                return reject(format!("lemma {index} does not follow from the earlier ones"));
            }
            continue;
        }

        let own = LemmaProof::new(proof, &lemmas, written.clone())?;
        let accepted = replayed.entry(lemma.clone()).or_default();
        if accepted.contains(&own) {
            continue;
        }

        if !checker.refutes(&Obligation::start(theory, lemma), &[], Some(&written.start))? {
            return reject(format!("lemma {index} may be false in an initial state"));
        }
        for (at, step) in theory.steps.iter().filter(|step| theory.affects(step, lemma)).enumerate() {
            if !checker.refutes(&Obligation::step(theory, lemma, step), &lemmas, written.steps.get(at))? {
                return reject(format!("`{}` may violate lemma {index}", step.name));
            }
        }
        accepted.push(own);
    }

    for (at, case) in goal.cases().iter().enumerate() {
        if !checker.refutes(&Obligation::error(theory, goal, case), &lemmas, proof.error.get(at))? {
            return reject("the lemmas do not exclude the error");
        }
    }
    Ok(())
}

struct InductionChecker<'a> {
    vocabulary: Vocabulary<'a>,
    axiom: Formula,
    background_axioms: Vec<Formula>,
    clauses: Vec<Formula>,
    budget: &'a Budget,
}

impl InductionChecker<'_> {
    /// Whether `refutation`, which may assume `lemmas`, shows that no reachable state satisfies `obligation`.
    fn refutes(
        &self,
        obligation: &Obligation<'_>,
        lemmas: &[Formula],
        refutation: Option<&data::Refutation>,
    ) -> Read<bool> {
        let Some(refutation) = refutation else { return Ok(false) };
        if let [premises @ .., Inference::Links(links)] = &refutation[..] {
            return self.along_links(obligation, lemmas, premises, links).map(|()| true);
        }

        let mut ground = Ground::new(obligation.theory, obligation.constants().collect(), self.budget);
        ground.assume(&obligation.formula, &[])?;

        // Each inference adds a fact about every reachable state that satisfies the obligation.
        for inference in refutation {
            match inference {
                Inference::Axiom => ground.assume(&self.axiom, &[])?,
                Inference::Background(index) => {
                    ground.assume(premise(&self.background_axioms, *index, "background axiom")?, &[])?
                }
                Inference::Clause(index) => ground.assume(premise(&self.clauses, *index, "clause")?, &[])?,
                Inference::Lemma(index) => ground.assume(premise(lemmas, *index, "lemma")?, &[])?,
                Inference::Instance(quantifier, constant) => ground.instance(*quantifier, *constant)?,
                Inference::Skolemize(quantifier) => ground.skolemize(*quantifier)?,
                Inference::Links(_) => return reject("an induction along links must end its refutation"),
                Inference::Least { over, set, order } => {
                    let sort = counted_sort(obligation.theory, over)?;
                    let set = formula(&self.vocabulary, &[sort], set, 0)?;
                    let order = formula(&self.vocabulary, &[sort, sort], order, 0)?;
                    self.budget.check()?;
                    ground.assume(&Least { sort, set, order }.principle(obligation.theory), &[])?;
                }
                Inference::Split { over, bounds, above } => {
                    let split = self.split(&ground.sorts, over, bounds, *above)?;
                    ground.assume(&obligation.split(&split), &split.arguments().collect_vec())?;
                }
            }
        }

        Ok(ground.refute()?)
    }

    /// Checks that no instance satisfies the abstraction of `obligation` and `premises`.
    fn along_links(
        &self,
        obligation: &Obligation<'_>,
        lemmas: &[Formula],
        premises: &[Inference],
        links: &data::Links,
    ) -> Read<()> {
        let mut assumed = Vec::new();
        for inference in premises {
            assumed.push(match inference {
                Inference::Clause(index) => premise(&self.clauses, *index, "clause")?,
                Inference::Lemma(index) => premise(lemmas, *index, "lemma")?,
                _ => return reject("an induction along links can assume only clauses and lemmas"),
            });
        }

        let theory = obligation.theory;
        let focus = self.focus(links)?;
        let Some(abstraction) = Abstraction::new(theory, &obligation.given(assumed), &self.axiom, &focus)
        else {
            return reject("an induction along links is not well-formed");
        };

        let skeleton = Skeleton::new(theory);
        let error = skeleton.satisfiable(theory, &abstraction);
        check_skeleton("links", &skeleton, &error, &links.certificate, self.budget)
    }

    fn focus(&self, links: &data::Links) -> Read<Focus> {
        let vocabulary = &self.vocabulary;
        let mut focus = Focus::default();
        for pivot in &links.pivots {
            focus.pivots.push(match pivot {
                data::Pivot::Witness(sort, number) => {
                    Pivot::Witness(read::sort(vocabulary.theory, sort)?, *number)
                }
                data::Pivot::First(name) => Pivot::First(vocabulary.field(name)?),
                data::Pivot::Least(name) => Pivot::Least(vocabulary.field(name)?),
                data::Pivot::Greatest(name) => Pivot::Greatest(vocabulary.field(name)?),
            });
        }
        if let Some((name, is_first)) = &links.parent {
            focus.parent = Some(Parent { link: vocabulary.field(name)?, is_first: *is_first });
        }
        Ok(focus)
    }

    /// Reads a pigeonhole split, and checks its side condition.
    fn split(
        &self,
        constants: &[SortId],
        over: &str,
        bounds: &[data::Bound],
        above: i32,
    ) -> Read<Pigeonhole> {
        let theory = self.vocabulary.theory;
        let sort = counted_sort(theory, over)?;
        let bounds = bounds.iter().map(|bound| self.bound(constants, sort, bound)).try_collect()?;
        let split = Pigeonhole { sort, bounds, above: above.into() };

        if split.bounds.len() > MAX_BOUNDS || !theory.justifies(&split) {
            return reject("the assumptions do not imply the side condition of a split");
        }
        Ok(split)
    }

    /// Reads a bound on the weights of the components of `sort`. `constants` has the sorts of the constants.
    fn bound(&self, constants: &[SortId], sort: SortId, written: &data::Bound) -> Read<Bound> {
        let (text, time, is_positive) = match *written {
            data::Bound::Before(ref text, is_positive) => (text, Time::Before, is_positive),
            data::Bound::After(ref text, is_positive) => (text, Time::After, is_positive),
            data::Bound::Singleton(member, is_positive) if constants.get(member) == Some(&sort) => {
                return Ok(Bound { subject: Subject::Singleton(constant(member)), is_positive });
            }
            data::Bound::Singleton(member, _) => {
                return reject(format!("constant {member} does not have the type of its split"));
            }
        };
        let atom = self.vocabulary.atom(constants, text)?.renamed(&|name| constant(position(name)));
        match &self.vocabulary.theory.fields[atom.field].meaning {
            Meaning::Threshold(threshold) if threshold.weighs(sort) => {
                Ok(Bound { subject: Subject::Threshold(atom, time), is_positive })
            }
            _ => reject(format!("`{text}` does not count the type of its split")),
        }
    }
}

fn premise<'a>(available: &'a [Formula], index: usize, kind: &str) -> Read<&'a Formula> {
    available.get(index).map_or_else(|| reject(format!("{kind} {index} cannot be assumed here")), Ok)
}

fn counted_sort(theory: &Theory, name: &str) -> Read<SortId> {
    let sort = read::sort(theory, name)?;
    if theory.is_component(sort) { Ok(sort) } else { reject(format!("`{name}` is not a component type")) }
}

fn threshold(theory: &Theory, anchors: &[SortId], written: &data::Threshold) -> Read<Threshold> {
    let is_well_formed = anchors.len() <= MAX_ARITY
        && written.scale > 0
        && written.coefficients.len() == theory.unknowns()
        && written.counts.len() <= MAX_COUNTS
        && written.counts.iter().all(|(weight, _)| (-MAX_WEIGHT..=MAX_WEIGHT).contains(weight));
    if !is_well_formed {
        return reject(format!("the threshold variable `{}` is not well-formed", written.name));
    }
    let sort = counted_sort(theory, &written.over)?;
    let vocabulary = Vocabulary { theory, derived: Vec::new() };
    let mut counts = Vec::new();
    for (weight, condition) in &written.counts {
        let condition = formula(&vocabulary, &[anchors, &[sort]].concat(), condition, 0)?;
        counts.push(Count { weight: *weight, condition });
    }
    let coefficients = written.coefficients.clone();
    Ok(Threshold { sort, counts, scale: written.scale, coefficients, constant: written.constant })
}

/// Reads a formula whose free names have the sorts `scope`, and that is inside this many `targets`.
fn formula(
    vocabulary: &Vocabulary<'_>,
    scope: &[SortId],
    written: &data::Formula,
    targets: usize,
) -> Read<Formula> {
    let theory = vocabulary.theory;
    let name = element(scope.len());
    let part = |part| formula(vocabulary, scope, part, targets);
    let below =
        |sort, body, targets| formula(vocabulary, &[scope, &[sort]].concat(), body, targets).map(Arc::new);

    Ok(match written {
        data::Formula::And(parts) => Formula::And(parts.iter().map(part).try_collect()?),
        data::Formula::Or(parts) => Formula::Or(parts.iter().map(part).try_collect()?),
        data::Formula::Test(words) => {
            let (atom, values) = vocabulary.literal(scope, words)?;
            Formula::Test(atom, values)
        }
        &data::Formula::Same(left, right, is_equal) if left.max(right) < scope.len() => {
            Formula::Same(element(left), element(right), is_equal)
        }
        data::Formula::Same(..) => return reject("a formula has a free name"),

        // A binder binds the next position, so the result is in normal form and no name is captured.
        data::Formula::Target(..) if targets == MAX_TARGETS => return Err(Stop::Work.into()),
        data::Formula::Target(text, body) => {
            let atom = vocabulary.atom(scope, text)?;
            let Some(sort) = theory.fields[atom.field].range.sort() else {
                return reject(format!("`{text}` is not a reference"));
            };
            Formula::Target(name, atom, below(sort, body, targets + 1)?)
        }
        data::Formula::Exists(sort, body) => {
            let sort = read::sort(theory, sort)?;
            Formula::Exists(name, sort, below(sort, body, targets)?)
        }
        data::Formula::Forall(sort, body) => {
            let sort = read::sort(theory, sort)?;
            Formula::Forall(name, sort, below(sort, body, targets)?)
        }
    })
}
