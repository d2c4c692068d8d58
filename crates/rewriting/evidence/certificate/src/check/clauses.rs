//! Checks a proof by clauses against the first-order theory of a model. It does not depend on the search.
//!
//! 1. **Start.** Every initial state in a clause's cube is in a start cube, and each of these has a certificate.
//! 2. **Steps.** Every pre-image of every clause is covered by the clauses.
//! 3. **Error.** The error states are covered. The splits help.
//!
//! `read` resolves names, `tableau` turns formulas into cubes, and `cover` decides whether clauses cover a cube.
//!
//! In place of the third condition, a certificate may have lemmas with explicit refutations. `induction` replays these,
//! with the help of `ground` and `sat`.

mod cover;
mod ground;
mod induction;
mod read;
mod sat;
mod tableau;

use cover::Clauses;
use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_logic::cube::{Cube, element};
use paramcheck_rewriting_logic::formula::{Atom, FALSE, Formula, NONE, Name, TRUE};
use paramcheck_rewriting_logic::proof::{Cases, Proof, Split};
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_logic::theory::{ErrorStates, Step, Theory};
use paramcheck_rewriting_rules::error::NamedError;
use tableau::{Branch, Tableau};

pub use self::induction::read_lemmas;
pub use self::read::invariant as read_clauses;
use self::read::reject;
use super::{Rejection, compare};
use crate::data::Certificate;
use crate::data::clauses::ClauseCertificate;

/// The maximum number of nested splits on witness variables.
const MAX_SPLITS: usize = 2;

/// Clauses that hold in every reachable state of every instance.
pub struct Invariant {
    theory: Theory,
    cubes: Vec<Cube>,
    clauses: Clauses,
    /// The certificate that has been accepted for them.
    certificate: ClauseCertificate,
    /// The proofs of lemmas that have been accepted with these clauses.
    replayed: induction::Replayed,
}

/// Checks that `certificate` proves that no instance of `theory` reaches `goal`, whose name is `name`.
///
/// # Errors
/// A [`Rejection`] that names the first failure.
pub fn check(
    theory: &Theory,
    name: &str,
    goal: &ErrorStates,
    certificate: &ClauseCertificate,
    budget: &Budget,
) -> Result<(), Rejection> {
    Invariant::check(theory, certificate, budget)?.excludes(name, goal, certificate, budget)
}

/// Checks the certificate of the direct engine that this `field` of a proof holds.
fn check_skeleton(
    field: &'static str,
    skeleton: &Skeleton,
    error: &NamedError,
    certificate: &Certificate,
    budget: &Budget,
) -> Result<(), Rejection> {
    super::check(&skeleton.system, error, certificate, budget).map_err(|reason| match reason {
        Rejection::Stopped(_) => reason,
        _ => Rejection::Safety { field, reason: Box::new(reason) },
    })
}

impl Invariant {
    /// Checks the start and the steps.
    ///
    /// # Errors
    /// A [`Rejection`] that names the first failure.
    pub fn check(
        theory: &Theory,
        certificate: &ClauseCertificate,
        budget: &Budget,
    ) -> Result<Invariant, Rejection> {
        let (theory, proof) = read::invariant(theory, certificate)?;
        let skeleton = (!proof.starts.is_empty()).then(|| Skeleton::new(&theory));
        for ((cube, start), skeleton) in
            proof.starts.iter().zip(&certificate.start).zip(skeleton.iter().cycle())
        {
            check_skeleton("start", skeleton, &skeleton.error(&theory, cube), &start.certificate, budget)?;
        }
        let clauses = ClauseChecker { tableau: Tableau { theory: &theory, budget } }.induction(&proof)?;
        let replayed = induction::Replayed::default();
        Ok(Invariant { theory, cubes: proof.clauses, clauses, certificate: certificate.clone(), replayed })
    }

    /// Checks the error, for a certificate that has the same clauses. Properties that are proved together share them.
    ///
    /// # Errors
    /// A [`Rejection`] that names the first failure.
    pub fn excludes(
        &mut self,
        name: &str,
        goal: &ErrorStates,
        certificate: &ClauseCertificate,
        budget: &Budget,
    ) -> Result<(), Rejection> {
        compare([("error", certificate.error.clone(), name.to_owned())])?;
        let checked = &self.certificate;
        let other = certificate;
        if (&checked.witnesses, &checked.clauses, &checked.start)
            != (&other.witnesses, &other.clauses, &other.start)
        {
            return reject("the certificate has other clauses than those that were checked");
        }
        if let Some(proof) = &certificate.induction {
            return induction::check(&self.theory, &self.cubes, goal, proof, &mut self.replayed, budget);
        }
        let splits: Vec<_> =
            certificate.splits.iter().map(|split| read::split(&self.theory, split)).try_collect()?;
        ClauseChecker { tableau: Tableau { theory: &self.theory, budget } }.error(
            self.clauses.clone(),
            goal,
            &splits,
        )
    }
}

/// The extent of the search for splits on witness variables.
#[derive(Clone, Copy)]
struct SplitSearch {
    /// The number of elements that may be their arguments.
    anchors: usize,
    /// The number of nested splits.
    depth: usize,
    /// Whether to try all of them, and not only those that the clauses force to be true.
    is_thorough: bool,
}

struct ClauseChecker<'a> {
    tableau: Tableau<'a>,
}

impl ClauseChecker<'_> {
    /// Checks the start and the steps, and returns the clauses with the axioms of the witness variables.
    fn induction(&self, proof: &Proof) -> Result<Clauses, Rejection> {
        let Tableau { theory, .. } = self.tableau;
        let axioms: Vec<Cube> = theory.fields.indices().flat_map(|field| theory.axioms(field)).collect();
        let starts = Clauses::new(proof.starts.iter().chain(&axioms));
        let clauses = Clauses::new(proof.clauses.iter().chain(&axioms));
        for (index, cube) in proof.clauses.iter().enumerate() {
            if !self.covers(&starts, Branch::new(cube).with(cube.body()).with(theory.initial.clone()), 1)? {
                return reject(format!("clause {index} may be false in an initial state"));
            }
            for step in &theory.steps {
                if !self.preserves(&clauses, cube, step)? {
                    return reject(format!("`{}` may violate clause {index}", step.name));
                }
            }
        }
        Ok(clauses)
    }

    fn error(&self, mut clauses: Clauses, goal: &ErrorStates, splits: &[Split]) -> Result<(), Rejection> {
        if !goal.is_deadlock && splits.iter().any(|split| matches!(split.by, Cases::Disabled(..))) {
            return reject("a split assumes that a step is disabled, but the error is not a deadlock");
        }
        for (index, split) in splits.iter().enumerate() {
            if !self.covers(
                &clauses,
                Branch::new(&split.cube).with(split.cube.body()).with(self.cases(&split.by)),
                0,
            )? {
                return reject(format!("split {index} has a case that is not covered"));
            }
            clauses.push(&split.cube);
        }
        match self.covers(&clauses, Branch::default().with(goal.condition.clone()), MAX_SPLITS)? {
            true => Ok(()),
            false => reject("the clauses do not exclude the error"),
        }
    }

    /// Returns a formula that holds in every state or, for a disabled step, in every deadlock.
    fn cases(&self, cases: &Cases) -> Formula {
        let theory = self.tableau.theory;
        match cases {
            Cases::Disabled(step, arguments) => {
                let step = &theory.steps[*step];
                let names: Vec<_> =
                    step.parameters.iter().filter(|(_, sort)| theory.is_component(*sort)).collect();
                step.enabled.negated().renamed(&|name| {
                    names.iter().position(|own| own.0 == name).map_or(name, |own| arguments[own])
                })
            }
            Cases::Values(atom) => match theory.definition(atom) {
                Some(definition) => Formula::any([atom.within(FALSE), definition]),
                None => {
                    let named =
                        Formula::Target(Name::Witness(0), atom.clone(), Formula::constant(true).into());
                    Formula::any([atom.within(NONE), named])
                }
            },
        }
    }

    /// Whether `clauses` cover the states from which `step` leads into `cube`.
    fn preserves(&self, clauses: &Clauses, cube: &Cube, step: &Step) -> Result<bool, Rejection> {
        let body = cube.body();
        let before = self.tableau.before(step, &cube.body());
        if before == body {
            return Ok(true);
        }
        for placed in self.tableau.place(Branch::new(cube), &step.parameters)? {
            for branch in self.tableau.expand(placed.with(before.clone()))? {
                // The states in the cube itself are covered by its clause.
                if !self.tableau.implies(&branch, &body)
                    && !self.covers(clauses, branch.with(step.guard.clone()), MAX_SPLITS)?
                {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Whether `clauses` cover all cases of `branch`, with at most `depth` nested splits on witness variables.
    fn covers(&self, clauses: &Clauses, branch: Branch, depth: usize) -> Result<bool, Rejection> {
        for case in self.tableau.saturate(branch)? {
            let anchors = case.sorts.len();
            let search = SplitSearch { anchors, depth, is_thorough: false };
            if !self.covers_case(clauses, case.clone(), search)?
                && !self.covers_case(clauses, case, SplitSearch { is_thorough: true, ..search })?
            {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Like [`ClauseChecker::covers`] for a saturated branch.
    ///
    /// A witness variable can be assumed to be false once the cases in which it is true are covered.
    fn covers_case(
        &self,
        clauses: &Clauses,
        mut branch: Branch,
        search: SplitSearch,
    ) -> Result<bool, Rejection> {
        let tableau = &self.tableau;
        'covering: while !clauses.cover(tableau, &branch)? {
            let mut witnesses =
                if search.depth == 0 { Vec::new() } else { self.witnesses(&branch, search.anchors) };
            if !search.is_thorough {
                witnesses = self.forced(clauses, &mut branch.clone(), &witnesses)?;
            }

            for (depth, witness) in (0..search.depth).cartesian_product(witnesses) {
                if self.covers_if_true(clauses, &branch, &witness, SplitSearch { depth, ..search })? {
                    branch.assume_false(&witness);
                    continue 'covering;
                }
            }
            return Ok(false);
        }
        Ok(true)
    }

    /// Whether `clauses` cover the states of `branch` in which `witness` is true.
    fn covers_if_true(
        &self,
        clauses: &Clauses,
        branch: &Branch,
        witness: &Atom,
        search: SplitSearch,
    ) -> Result<bool, Rejection> {
        let is_true = self.tableau.theory.definition(witness).into_iter().chain([witness.within(TRUE)]);
        for case in self.tableau.saturate(branch.clone().with(Formula::all(is_true)))? {
            if !self.covers_case(clauses, case, search)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Sets as many of `witnesses` to false as is possible without covering `branch`, and returns the others.
    fn forced(
        &self,
        clauses: &Clauses,
        branch: &mut Branch,
        witnesses: &[Atom],
    ) -> Result<Vec<Atom>, Rejection> {
        let mut lowered = branch.clone();
        witnesses.iter().for_each(|witness| lowered.assume_false(witness));
        if witnesses.is_empty() || !clauses.cover(&self.tableau, &lowered)? {
            *branch = lowered;
            return Ok(Vec::new());
        }
        match witnesses.split_at(witnesses.len() / 2) {
            ([], only) => Ok(only.to_vec()),
            (first, second) => {
                Ok([self.forced(clauses, branch, first)?, self.forced(clauses, branch, second)?].concat())
            }
        }
    }

    /// Returns the witness variables at the first elements of `branch` that it does not decide.
    fn witnesses(&self, branch: &Branch, anchors: usize) -> Vec<Atom> {
        let fields = self.tableau.theory.fields.enumerate().filter(|(_, field)| field.witness().is_some());
        let atoms = fields.flat_map(|(id, field)| {
            let tuples = (0..anchors).permutations(field.arguments.len());
            let fits = |tuple: &Vec<usize>| {
                tuple
                    .iter()
                    .zip(&field.arguments)
                    .all(|(element, sort)| Some(branch.sorts[*element]) == *sort)
            };
            tuples.filter(fits).map(move |tuple| Atom::new(id, tuple.into_iter().map(element)))
        });
        atoms.filter(|atom| !branch.mentions(atom)).collect()
    }
}
