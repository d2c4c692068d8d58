//! Refutes an obligation for all instances, by model-based quantifier instantiation (Ge and de Moura, CAV 2009).
//!
//! A SAT solver finds a model of the ground formulas so far (`ground`), which is a finite structure (`structure`). The
//! instantiation engine adds the instances that the structure violates. If there are none, it names one more
//! element: the witness of an existential quantifier, or the component of a split (`pigeonhole`). A limit on the
//! *term depth* of these elements makes the search end. The unsatisfiable core becomes the refutation.
//!
//! That is fast for short proofs. For long ones, `directed` names only the elements that the obligation forces to exist.

mod directed;
mod ground;
mod pigeonhole;
mod structure;
#[cfg(test)]
mod tests;

use std::ops::Range;

pub(crate) use directed::Directed;
use ground::{Declaration, Ground};
use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::formula::{Formula, Name};
use paramcheck_rewriting_logic::obligation::{Obligation, constant};
use paramcheck_rewriting_logic::proof::{Inference, Refutation};
use paramcheck_rewriting_logic::theory::Theory;
use paramcheck_rewriting_logic::threshold::{Bound, MAX_BOUNDS, Pigeonhole, Subject, Weight};
pub(crate) use pigeonhole::Arithmetic;
use rustc_hash::{FxHashMap, FxHashSet};
use structure::{Constant, Key, Value};
pub(crate) use structure::{Sketch, Structure};

use crate::effort::Effort;
use crate::preimage::Scope;
use crate::sat::Lit;
use crate::tuning::term_depth::AXIOM_EXTRA_DEPTH;

/// The maximum number of constants.
const MAX_CONSTANTS: usize = 150;
/// The maximum number of conflicts of one call of the solver.
const MAX_CONFLICTS: usize = 20_000;

/// A formula that a refutation may assume.
#[derive(Clone)]
pub(crate) struct Premise {
    /// The inference that assumes it.
    pub(crate) inference: Inference,
    pub(crate) formula: Formula,
    /// A premise is assumed only once those with a lower price hold.
    pub(crate) price: usize,
}

/// The term depth of the witnesses of a quantifier.
#[derive(Clone, Copy)]
struct Nesting {
    term_depth: usize,
    /// The amount by which it exceeds the term depth of the constants of the instances around them.
    extra_depth: usize,
}

/// A quantifier or a target in a ground formula.
struct Quantifier {
    holds: Lit,
    formula: Formula,
    scope: Scope,
    nesting: Nesting,
    /// The fact that it appears in; `None` for the obligation.
    fact: Option<usize>,
    instances: Vec<Constant>,
    has_witness: bool,
    /// The earlier quantifier that says the same about the same constants. It gets the instances and the witness.
    original: Option<usize>,
}

impl Quantifier {
    /// Returns the scope of its body, in which `name` denotes `element`.
    ///
    /// The body also serves the copies of the quantifier. It must not depend on a constant that only surrounds this
    /// occurrence, since a model may lack that constant.
    fn body_scope(&self, name: Name, element: Constant) -> Scope {
        self.scope.restricted_to(&self.formula).with(name, element)
    }
}

/// The literal of a [grounded](Theory::grounded) quantifier, with the number of its first occurrence.
#[derive(Clone, Copy)]
struct Shared {
    holds: Lit,
    first: Option<usize>,
}

/// The result of an inference.
struct Fact {
    inference: Inference,
    /// The assumption that enables its clauses.
    switch: Lit,
    quantifiers: Range<usize>,
}

/// The search for the refutation of one obligation.
pub(crate) struct Instantiator<'a> {
    obligation: &'a Obligation<'a>,
    /// The premises, by ascending price.
    premises: &'a [Premise],
    is_assumed: Vec<bool>,
    arithmetic: &'a Arithmetic,
    effort: &'a Effort,
    ground: Ground<'a>,
    facts: Vec<Fact>,
    quantifiers: Vec<Quantifier>,
    shared: FxHashMap<Formula, Shared>,
    /// The fact that has introduced each constant; `None` for a parameter.
    origins: Vec<Option<usize>>,
    splits: FxHashSet<Pigeonhole>,
    weights: FxHashMap<Bound, Weight>,
}

impl<'a> Instantiator<'a> {
    pub(crate) fn new(
        obligation: &'a Obligation<'a>,
        premises: &'a [Premise],
        arithmetic: &'a Arithmetic,
        effort: &'a Effort,
    ) -> Result<Self, Stop> {
        let mut ground = Ground::new(obligation.theory);
        let is_present = ground.sat.constant(true);
        ground.constants.extend(obligation.constants().map(|sort| Declaration {
            sort,
            is_present,
            term_depth: 0,
            is_confined: false,
        }));
        if ground.constants.len() > MAX_CONSTANTS {
            return Err(Stop::Work);
        }
        let mut instantiator = Instantiator {
            obligation,
            premises,
            is_assumed: vec![false; premises.len()],
            arithmetic,
            effort,
            origins: vec![None; ground.constants.len()],
            ground,
            facts: Vec::new(),
            quantifiers: Vec::new(),
            shared: FxHashMap::default(),

            splits: FxHashSet::default(),
            weights: FxHashMap::default(),
        };
        let holds = instantiator.encode(
            &obligation.formula,
            &Scope::default(),
            Nesting { term_depth: 0, extra_depth: 1 },
        );
        instantiator.ground.sat.add([holds]);
        Ok(instantiator)
    }

    fn theory(&self) -> &'a Theory {
        self.obligation.theory
    }

    /// Returns a refutation, or a structure that no inference up to this term depth excludes.
    pub(crate) fn run(&mut self, max_term_depth: usize) -> Result<Result<Refutation, Structure<'a>>, Stop> {
        loop {
            if let Some(core) = self.core(&(0..self.facts.len()).collect_vec())? {
                let core = self.reduced(core)?;
                return Ok(Ok(self.refutation(core)));
            }
            let Some(mut structure) = self.ground.structure(self.effort) else { continue };
            // The end of an unfinished chain is the last element of the structure, but of no instance.
            if max_term_depth > AXIOM_EXTRA_DEPTH {
                let young = self
                    .ground
                    .constants
                    .iter()
                    .positions(|constant| constant.term_depth + AXIOM_EXTRA_DEPTH > max_term_depth);
                structure.frontier.extend(young.map(|constant| constant as Constant));
            }
            if !self.refine(&structure, max_term_depth)? {
                self.effort.spend(0)?;
                structure.frontier.clear();
                return Ok(Err(structure));
            }
        }
    }

    /// Whether the structure that [`run`](Self::run) has returned for this limit would also be the result for any higher
    /// limit, because no element is young enough to be affected by it.
    pub(crate) fn is_saturated(&self, max_term_depth: usize) -> bool {
        let deepest = self.ground.constants.iter().map(|constant| constant.term_depth).fold(0, usize::max);
        deepest + AXIOM_EXTRA_DEPTH <= max_term_depth
    }

    /// Assumes a further premise, as if it were a part of the obligation.
    pub(crate) fn assume_at_once(&mut self, premise: &Premise) {
        let nesting = Nesting { term_depth: 0, extra_depth: 1 };
        self.add_fact(premise.inference.clone(), &[], &premise.formula, &Scope::default(), nesting);
    }

    /// Returns the quantifiers that the last model claims to hold.
    fn active(&self) -> Vec<usize> {
        let is_active = |quantifier: &Quantifier| {
            self.ground.sat.holds(quantifier.holds)
                && quantifier.scope.elements().all(|constant| self.ground.is_present(constant))
        };
        let active = self.quantifiers.iter().positions(is_active);
        active.map(|number| self.original(number)).sorted_unstable().dedup().collect()
    }

    /// Returns the first quantifier that says the same as this one.
    fn original(&self, number: usize) -> usize {
        self.quantifiers[number].original.unwrap_or(number)
    }

    /// Makes the cheapest inferences that exclude `structure`. Returns whether there are any.
    fn refine(&mut self, structure: &Structure<'_>, max_term_depth: usize) -> Result<bool, Stop> {
        let before = self.facts.len();
        let mut active = self.active();
        active.iter().for_each(|number| self.instantiate(structure, *number));
        if self.facts.len() > before {
            return Ok(true);
        }

        active.retain(|number| self.lacks_witness(structure, *number));
        let mut bounds = Vec::new();
        for term_depth in 0..=max_term_depth {
            if let Some(number) =
                active.iter().find(|number| self.quantifiers[**number].nesting.term_depth == term_depth)
            {
                self.add_witness(*number)?;
                return Ok(true);
            }

            if term_depth == 0 {
                if self.assume(structure, 1) {
                    return Ok(true);
                }
                bounds = self.needed_bounds(structure);
            } else if let Some(split) = self.violated_split(structure, &bounds, term_depth, 1..=MAX_BOUNDS)? {
                self.add_split(split, term_depth);
                return Ok(true);
            } else if term_depth == AXIOM_EXTRA_DEPTH && self.assume(structure, AXIOM_EXTRA_DEPTH) {
                return Ok(true);
            }
        }

        Ok(false)
    }

    /// Assumes the cheapest premises with this delay that `structure` violates. Returns whether there are any.
    fn assume(&mut self, structure: &Structure<'_>, extra_depth: usize) -> bool {
        let mut paid = None;
        for (position, premise) in self.premises.iter().enumerate() {
            let is_due = matches!(premise.inference, Inference::Background(_) | Inference::Least(_))
                == (extra_depth == AXIOM_EXTRA_DEPTH)
                && !self.is_assumed[position]
                && paid.is_none_or(|price| price == premise.price);
            let is_extreme = self.names_an_extreme(&premise.inference);
            if is_due && (is_extreme || !structure.holds(&premise.formula, &mut Scope::default())) {
                self.is_assumed[position] = true;
                paid = Some(premise.price);
                let extra_depth = if is_extreme { 1 } else { extra_depth };
                let nesting = Nesting { term_depth: extra_depth, extra_depth };
                let new = self.add_fact(
                    premise.inference.clone(),
                    &[],
                    &premise.formula,
                    &Scope::default(),
                    nesting,
                );
                new.for_each(|number| self.instantiate(structure, number));
            }
        }
        paid.is_some()
    }

    /// Adds the instances of a universal quantifier or a target that `structure` violates.
    fn instantiate(&mut self, structure: &Structure<'_>, number: usize) {
        let number = self.original(number);
        let formula = self.quantifiers[number].formula.clone();
        let (Formula::Forall(name, _, body) | Formula::Target(name, _, body)) = &formula else { return };
        for &element in structure.range(&formula, &self.quantifiers[number].scope) {
            let Quantifier { scope, instances, .. } = &mut self.quantifiers[number];
            if !instances.contains(&element)
                && !scope.within(*name, element, |scope| structure.holds(body, scope))
            {
                self.add_instance(number, element).for_each(|inner| self.instantiate(structure, inner));
            }
        }
    }

    /// Applies a universal quantifier or a target to a constant. Returns the numbers of the quantifiers in its body.
    fn add_instance(&mut self, number: usize, element: Constant) -> Range<usize> {
        self.quantifiers[number].instances.push(element);
        let quantifier @ Quantifier { holds, formula, nesting, .. } = &self.quantifiers[number];
        let (Formula::Forall(name, _, body) | Formula::Target(name, _, body)) = formula.clone() else {
            unreachable!("only these have instances")
        };

        let scope = quantifier.body_scope(name, element);
        let extra_depth = if matches!(formula, Formula::Forall(..)) { nesting.extra_depth } else { 0 };
        let nesting = Nesting {
            term_depth: nesting.term_depth.max(self.ground.constant(element).term_depth + extra_depth),
            ..*nesting
        };
        let conditions = [*holds, self.ranges_over(number, element)];
        let inference = Inference::Instance { quantifier: number, constant: element.into() };
        self.add_fact(inference, &conditions, &body, &scope, nesting)
    }

    /// Returns the claim that a quantifier ranges over a constant.
    fn ranges_over(&mut self, number: usize, constant: Constant) -> Lit {
        match &self.quantifiers[number] {
            Quantifier { formula: Formula::Target(_, atom, _), scope, .. } => {
                self.ground.has(Key::new(atom, |name| scope.get(name)), Value::Target(constant))
            }
            _ => self.ground.constant(constant).is_present,
        }
    }

    /// Whether `source` says that the components that pass some test have a least one. Every finite
    /// structure satisfies such a background axiom, but only a constant for that component keeps a chain of
    /// witnesses from growing.
    fn names_an_extreme(&self, source: &Inference) -> bool {
        let Inference::Least(least) = source else { return false };
        let mut atoms = least.set.atoms().chain(least.order.atoms());
        self.obligation.step.is_none() && atoms.any(|atom| !self.theory().fields[atom.field].is_order())
    }

    fn lacks_witness(&self, structure: &Structure<'_>, number: usize) -> bool {
        let Quantifier { formula, scope, has_witness, fact, .. } = &self.quantifiers[number];
        match formula {
            _ if *has_witness => false,
            Formula::Target(_, atom, _) => structure.value(atom, scope) == Value::Unnamed,
            Formula::Exists(..) => {
                !structure.holds(formula, &mut scope.clone())
                    || fact.is_some_and(|fact| self.names_an_extreme(&self.facts[fact].inference))
            }
            _ => false,
        }
    }

    fn add_witness(&mut self, number: usize) -> Result<(), Stop> {
        if self.origins.len() == MAX_CONSTANTS {
            return Err(Stop::Work);
        }
        let witness = self.origins.len() as Constant;
        let quantifier = &mut self.quantifiers[number];
        quantifier.has_witness = true;
        quantifier.instances.push(witness);
        let Quantifier { holds, nesting, .. } = *quantifier;
        let sort = self.obligation.theory.bound_sort(&quantifier.formula);
        let (Formula::Exists(name, _, body) | Formula::Target(name, _, body)) = quantifier.formula.clone()
        else {
            unreachable!("only these have witnesses")
        };
        let scope = quantifier.body_scope(name, witness);
        let is_present = self.ground.sat.fresh(false);
        self.ground.constants.push(Declaration {
            sort,
            is_present,
            term_depth: nesting.term_depth,
            is_confined: false,
        });
        let fact = self.facts.len();
        self.origins.push(Some(fact));
        self.add_fact(Inference::Skolemize(number), &[holds], &body, &scope, nesting);
        let is_in_range = self.ranges_over(number, witness);
        self.ground.sat.add([!self.facts[fact].switch, !holds, is_in_range]);
        Ok(())
    }

    fn add_split(&mut self, split: Pigeonhole, term_depth: usize) {
        let scope = Scope::default();
        let conditions =
            split.arguments().map(|name| self.ground.constant(scope.get(name)).is_present).collect_vec();
        let formula = self.obligation.split(&split);
        self.splits.insert(split.clone());
        self.add_fact(
            Inference::Split(split),
            &conditions,
            &formula,
            &scope,
            Nesting { term_depth, extra_depth: 1 },
        );
    }

    /// Records that `formula` holds under some conditions. Returns the numbers of its quantifiers.
    fn add_fact(
        &mut self,
        inference: Inference,
        conditions: &[Lit],
        formula: &Formula,
        scope: &Scope,
        nesting: Nesting,
    ) -> Range<usize> {
        let first = self.quantifiers.len();
        let switch = self.ground.sat.fresh(false);
        let mut clause = conditions.iter().chain([&switch]).map(|condition| !*condition).collect_vec();
        match formula {
            Formula::Or(parts) => clause.extend(parts.iter().map(|part| self.encode(part, scope, nesting))),
            // The leading quantifiers of a premise are the most frequent ones, and rarely have a copy.
            Formula::Forall(..) => clause.push(self.add_quantifier(formula, scope, nesting, None)),
            _ => clause.push(self.encode(formula, scope, nesting)),
        }
        self.ground.sat.add(clause);
        self.quantifiers[first..].iter_mut().for_each(|quantifier| quantifier.fact = Some(self.facts.len()));
        self.facts.push(Fact { inference, switch, quantifiers: first..self.quantifiers.len() });
        first..self.quantifiers.len()
    }

    /// Returns a literal that implies `formula`, and numbers its outermost quantifiers.
    fn encode(&mut self, formula: &Formula, scope: &Scope, nesting: Nesting) -> Lit {
        self.effort.count(30);
        match formula {
            Formula::And(parts) | Formula::Or(parts) => {
                let parts = parts.iter().map(|part| self.encode(part, scope, nesting)).collect();
                self.ground.sat.junction(matches!(formula, Formula::And(_)), parts)
            }
            Formula::Same(left, right, true) => self.ground.equal(scope.get(*left), scope.get(*right)),
            Formula::Same(left, right, false) => !self.ground.equal(scope.get(*left), scope.get(*right)),
            Formula::Test(atom, values) => self.ground.test(atom, values, scope),
            Formula::Target(_, atom, _) => {
                let holds = self.add_quantifier(formula, scope, nesting, None);
                let is_none = self.ground.has(Key::new(atom, |name| scope.get(name)), Value::NONE);
                self.ground.sat.add([!holds, !is_none]);
                holds
            }
            Formula::Exists(..) | Formula::Forall(..) => {
                let shared = self.share(formula, scope, nesting);
                self.add_quantifier(formula, scope, nesting, Some(shared))
            }
        }
    }

    /// Looks up the next quantifier among the earlier ones. A new one excludes its negation.
    fn share(&mut self, formula: &Formula, scope: &Scope, nesting: Nesting) -> Shared {
        let theory = self.theory();
        let ground = |formula: &Formula| theory.grounded(formula, &|name| scope.get(name).into());
        let claim = ground(formula);
        if let Some(&known @ Shared { first: Some(first), .. }) = self.shared.get(&claim) {
            let term_depth = &mut self.quantifiers[first].nesting.term_depth;
            *term_depth = nesting.term_depth.min(*term_depth);
            return known;
        }

        let mut unused = || Shared { holds: self.ground.sat.fresh(false), first: None };
        let fails = self.shared.entry(ground(&claim.negated())).or_insert_with(&mut unused).holds;
        let entry = self.shared.entry(claim).or_insert_with(unused);
        entry.first = Some(self.quantifiers.len());
        self.ground.sat.add([!entry.holds, !fails]);
        Shared { holds: entry.holds, first: None }
    }

    /// Numbers a quantifier or a target, and returns its literal.
    fn add_quantifier(
        &mut self,
        formula: &Formula,
        scope: &Scope,
        nesting: Nesting,
        shared: Option<Shared>,
    ) -> Lit {
        let Shared { holds, first } =
            shared.unwrap_or_else(|| Shared { holds: self.ground.sat.fresh(false), first: None });
        self.quantifiers.push(Quantifier {
            holds,
            formula: formula.clone(),
            scope: scope.clone(),
            nesting,
            fact: None,
            instances: Vec::new(),
            has_witness: false,
            original: first,
        });
        holds
    }

    /// Returns some of `facts` that contradict the obligation, or `None` if the solver finds a model.
    fn core(&mut self, facts: &[usize]) -> Result<Option<Vec<usize>>, Stop> {
        let sat = &mut self.ground.sat;
        let switches = facts.iter().map(|fact| self.facts[*fact].switch).collect_vec();
        if sat.solve(&switches, MAX_CONFLICTS, self.effort)?.ok_or(Stop::Work)? {
            return Ok(None);
        }
        Ok(Some(facts.iter().copied().filter(|fact| sat.has_used(self.facts[*fact].switch)).collect()))
    }

    /// Removes the lemmas and the splits that a core does not need. Each lemma brings obligations of its own.
    fn reduced(&mut self, mut core: Vec<usize>) -> Result<Vec<usize>, Stop> {
        let price = |fact: &usize| {
            self.premises.iter().position(|premise| premise.inference == self.facts[*fact].inference)
        };
        for fact in core.iter().copied().sorted_by_key(price).rev() {
            if matches!(self.facts[fact].inference, Inference::Lemma(_) | Inference::Split(_))
                && core.contains(&fact)
            {
                let others = core.iter().copied().filter(|other| *other != fact).collect_vec();
                core = self.core(&others)?.unwrap_or(core);
            }
        }
        Ok(core)
    }

    /// Returns the facts that introduce the quantifier and the constants of a fact.
    fn parents(&self, fact: usize) -> Vec<usize> {
        let parents = match self.facts[fact].inference {
            Inference::Instance { quantifier, constant } => {
                vec![self.quantifiers[quantifier].fact, self.origins[constant]]
            }
            Inference::Skolemize(quantifier) => vec![self.quantifiers[quantifier].fact],
            Inference::Split(ref split) => {
                split.arguments().map(|name| self.origins[usize::from(Scope::default().get(name))]).collect()
            }
            Inference::Axiom
            | Inference::Background(_)
            | Inference::Clause(_)
            | Inference::Lemma(_)
            | Inference::Least(_)
            | Inference::Links(_) => Vec::new(),
        };
        parents.into_iter().flatten().collect()
    }

    /// Returns the inferences that lead to `core`, with their quantifiers and constants renumbered.
    fn refutation(&self, core: Vec<usize>) -> Refutation {
        let kept = reachable(core, |fact| self.parents(fact)).into_iter().sorted().collect_vec();
        let of_query = self.quantifiers.iter().positions(|quantifier| quantifier.fact.is_none());
        let quantifiers =
            of_query.chain(kept.iter().flat_map(|fact| self.facts[*fact].quantifiers.clone())).collect_vec();
        let constants =
            self.origins.iter().positions(|fact| fact.is_none_or(|fact| kept.contains(&fact))).collect_vec();
        let among = |kept: &[usize], old: usize| kept.partition_point(|other| *other < old);
        let rename = |name| constant(among(&constants, Scope::default().get(name).into()));
        let inferences = kept.iter().map(|fact| match self.facts[*fact].inference.clone() {
            Inference::Instance { quantifier, constant } => Inference::Instance {
                quantifier: among(&quantifiers, quantifier),
                constant: among(&constants, constant),
            },
            Inference::Skolemize(quantifier) => Inference::Skolemize(among(&quantifiers, quantifier)),
            Inference::Split(mut split) => {
                for bound in &mut split.bounds {
                    match &mut bound.subject {
                        Subject::Threshold(atom, _) => *atom = atom.renamed(&rename),
                        Subject::Singleton(member) => *member = rename(*member),
                    }
                }
                Inference::Split(split)
            }
            premise => premise,
        });
        inferences.collect()
    }
}
