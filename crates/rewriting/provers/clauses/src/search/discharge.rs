//! Covers one bad cube, with new clauses if necessary, or else refutes the clause that it belongs to.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::formula::{FALSE, Formula, TRUE};
use paramcheck_rewriting_logic::links::Abstraction;
use paramcheck_rewriting_logic::proof::Cases;
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, StepId};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::semantics::Interpreter;

use super::generalize::Leaf;
use super::{Ending, Interrupt, Origin, Role, Search, ToBlockId};
use crate::cover::{ClauseId, Cover, Escape};
use crate::cube::{Cube, Literal, Pattern, Place, set_of};
use crate::preimage::{Region, Scope};
use crate::samples::{Among, Hit, SampleId, Sampled};
use crate::tuning::abstract_samples::{ABSTRACT_WALKS, MAX_HITS};
use crate::tuning::deadlock_splits;
use crate::tuning::first_instances::MAX_FOR_STARTS;
use crate::tuning::links::MAX_CHECKS;
use crate::witnesses::landmarks;
use crate::{Obstacle, Start};

/// The maximum number of nested splits on witness variables. The checker searches as deep.
const MAX_SPLITS: usize = 2;

/// The work between two budget checks of the direct engine.
const TREE_CHECK_COST: u64 = 1_000;
/// The same for a formula with sets.
const SETS_CHECK_COST: u64 = 30_000;

/// The part of a bad cube that is being covered.
#[derive(Clone, Copy)]
pub(super) struct Context {
    to_block: ToBlockId,
    pub(super) owner: ClauseId,
    pub(super) origin: Origin,
    pub(super) is_deadlock: bool,
    /// Whether the splits become a part of the proof.
    has_splits: bool,
    /// The number of elements that may be arguments of a witness variable.
    anchors: usize,
    /// The number of further nested splits.
    pub(super) depth: usize,
    /// Whether the search may add clauses and samples.
    may_guess: bool,
}

impl Search<'_> {
    /// Returns the clauses that cover a bad cube.
    pub(super) fn discharge(&mut self, id: ToBlockId) -> Result<Vec<ClauseId>, Interrupt> {
        let owner = self.bad_cubes[id].owner;
        let origin = self.bad_cubes[id].origin;
        let mut region = self.bad_cubes[id].region.clone();
        let is_deadlock =
            matches!(origin, Origin::Error(position) if self.properties[position].goal.is_deadlock);
        let has_splits = is_deadlock || matches!(origin, Origin::Error(_)) && region.universals.is_empty();
        let mut context = Context {
            to_block: id,
            owner,
            origin,
            is_deadlock,
            has_splits,
            anchors: region.cube.sorts.len(),
            depth: MAX_SPLITS,
            may_guess: true,
        };
        if origin == Origin::Start {
            return self.start(owner, &region);
        } else if is_deadlock {
            self.add_enabled_cubes()?;
            region.universals.clear();
            (context.anchors, context.depth) = (usize::MAX, deadlock_splits::MAX_SPLITS);
        }
        let used = self.close(context, region)?.expect("guessing covers the bad cube or interrupts");
        Ok(used.into_iter().unique().collect())
    }

    /// Shows that no instance starts in `region`, which is a part of the cube of `owner`. If it says that some kind of
    /// component is missing, the proof may name one that every instance has.
    fn start(&mut self, owner: ClauseId, region: &Region) -> Result<Vec<ClauseId>, Interrupt> {
        let has_witness = region
            .cube
            .literals
            .iter()
            .any(|literal| self.theory.fields[literal.place.field()].witness().is_some());
        match self.start_without_split(owner, &region.cube) {
            Err(Interrupt::Ends(_)) if has_witness => {}
            result => return result,
        }
        for landmark in landmarks(&mut self.theory, &self.effort)? {
            let literal = Literal { place: Place::new(&self.theory, landmark, []), mask: FALSE };
            let cases = self.cases(region, literal.negated())?.into_iter().map(|case| case.cube);
            let parts = cases.chain(region.cube.with(&self.theory, literal)).collect_vec();
            match parts.iter().map(|cube| self.start_without_split(owner, cube)).flatten_ok().collect() {
                Err(Interrupt::Ends(_)) => {}
                result => return result,
            }
        }
        Err(Obstacle::Start.into())
    }

    fn start_without_split(&mut self, owner: ClauseId, cube: &Cube) -> Result<Vec<ClauseId>, Interrupt> {
        let axioms = self.live.iter().filter(|id| matches!(self.clauses[**id].role, Role::Axiom));
        if let Ok(used) =
            self.cover(cube, self.starts.iter().chain(axioms)).solve(&self.theory, &self.effort, cube)?
        {
            return Ok(used);
        }

        let theory = &self.theory;
        let components_first = cube.components(theory).chain(cube.elements()).unique().collect_vec();
        let whole = cube.select(theory, &components_first);
        // The other literals hold in all initial states, or the direct engine cannot use them.
        let is_relevant = |literal: &Literal| match &theory.fields[literal.place.field()].meaning {
            Meaning::Variable { overrides, .. } => !overrides.is_empty() && !literal.place.is_reference(),
            Meaning::Witness(_) => literal.mask == FALSE,
            _ => true,
        };
        let claim = cube.filtered(is_relevant).without(theory, 0);

        for is_last in [false, true] {
            self.samples.construct(&self.theory, &whole, true, &self.effort)?;
            if !self
                .samples
                .hits(&self.theory, &self.clauses[owner].pattern, Among::Untested, 1, &self.effort)
                .is_empty()
            {
                return Err(Interrupt::Refuted);
            } else if !is_last && let Some(start) = self.exclude(claim.clone())? {
                return Ok(vec![start]);
            }
        }
        Err(Obstacle::Start.into())
    }

    /// Asks the direct engine whether an instance starts in `cube`. Returns the new clause if none does, and `None` if a
    /// new instance that may do so has been opened.
    pub(super) fn exclude(&mut self, cube: Cube) -> Result<Option<ClauseId>, Interrupt> {
        // The direct engine grounds the cube in small instances, which takes time exponential in its width.
        self.effort.spend(100_000 << cube.width(&self.theory).saturating_sub(4))?;
        let Search { theory, direct_engine, effort, .. } = self;
        match effort
            .metered(TREE_CHECK_COST, |budget| direct_engine.decide(theory, &cube.export(), budget))?
        {
            Start::Impossible => {
                let id = self.add(Role::Start, cube);
                self.starts.push(id);
                Ok(Some(id))
            }
            Start::Possible(tree)
                if self.opened_for_starts < MAX_FOR_STARTS && self.samples.open(&tree, &self.effort)? =>
            {
                self.opened_for_starts += 1;
                Ok(None)
            }
            Start::Possible(_) | Start::Unknown => Err(Obstacle::Start.into()),
        }
    }

    /// Adds the facts of the architecture's table as topology lemmas, if they are only about these `relations` and new.
    /// Returns whether it has added any.
    pub(crate) fn import_table(&mut self, relations: &[FieldId]) -> Result<bool, Stop> {
        if self.table.is_some() || relations.iter().all(|relation| *relation == self.theory.left) {
            return Ok(false);
        }
        let first = ClauseId::new(self.clauses.len());
        self.table = Some(first..first);

        let Search { theory, direct_engine, effort, .. } = self;
        for fact in effort.metered(TREE_CHECK_COST, |budget| direct_engine.table(theory, budget))? {
            let Some(shape) = Cube::import_unless_empty(&self.theory, &fact) else { continue };
            let is_relevant = shape.literals.iter().all(|literal| relations.contains(&literal.place.field()));
            let includes =
                |clause| Cover::includes(&Pattern::new(&self.theory, clause), &shape, &self.effort);
            if is_relevant && !self.proved_clauses().any(|(_, clause)| includes(clause)) {
                self.decide_shape(&shape)?;
                self.table = Some(first..ClauseId::new(self.clauses.len()));
            }
        }
        Ok(self.clauses.len() > first.index())
    }

    /// Asks the direct engine whether an instance satisfies `abstraction`. Returns the number of a certificate that none does.
    pub(crate) fn refute_abstraction(&mut self, abstraction: &Abstraction) -> Result<Option<usize>, Stop> {
        let Search { theory, direct_engine, effort, .. } = self;
        let certificate = effort.metered(SETS_CHECK_COST, |budget| {
            budget.bounded(MAX_CHECKS, |budget| direct_engine.refute(theory, abstraction, budget))
        });
        effort.budget.check()?;
        Ok(certificate)
    }

    /// Returns the clauses that cover `region`, or `None` if that would need a new candidate and none is allowed.
    fn close(&mut self, context: Context, mut region: Region) -> Result<Option<Vec<ClauseId>>, Interrupt> {
        let mut used = Vec::new();
        let mut is_first = true;

        loop {
            let splits: &[_] = if context.has_splits { &self.splits } else { &[] };
            let cover = self.cover(&region.cube, self.live.iter().chain(splits));
            let escape = match cover.solve(&self.theory, &self.effort, &region.cube)? {
                Ok(last) => return Ok(Some([used, last].concat())),
                Err(_) if !context.may_guess && context.depth == 0 => return Ok(None),
                Err(escape) => escape,
            };

            if context.may_guess && std::mem::take(&mut is_first) {
                self.fire(context, &region.cube.without(&self.theory, 0))?;
            }
            let (escape, forced) = self.without_witnesses(context.anchors, &region.cube, &cover, escape)?;

            // Only the last split may add a candidate.
            let depth = if context.is_deadlock { context.depth.min(1) } else { context.depth };
            let mut covered = None;
            let witnesses = forced.iter().map(|&place| Literal { place, mask: TRUE });
            if depth > 0 {
                for literal in witnesses {
                    covered = self
                        .split(Context { may_guess: false, depth, ..context }, &region, literal)?
                        .map(|used| (literal, used));
                    if covered.is_some() {
                        break;
                    }
                }
            }

            let (literal, needed) = match covered {
                Some(covered) => covered,
                None if !context.may_guess => return Ok(None),
                None => match self.progress(context, &region, escape, &forced)? {
                    Some(literal) => {
                        (literal, self.split(context, &region, literal)?.into_iter().flatten().collect())
                    }
                    None if self.effort.is_pause_due() => return Err(Interrupt::Paused),
                    None => continue,
                },
            };

            used.extend(needed);
            if !region.cube.restrict(&self.theory, literal.negated()) {
                return Ok(Some(used));
            }
        }
    }

    /// Sets the witness variables to false, except for those that the clauses then force to be true. Returns the new
    /// escape and those variables. Only the first `anchors` elements count as their arguments.
    fn without_witnesses(
        &self,
        anchors: usize,
        cube: &Cube,
        cover: &Cover,
        mut escape: Escape,
    ) -> Result<(Escape, Vec<Place>), Stop> {
        let theory = &self.theory;
        let scope = Scope::of(cube);
        let is_open = |place: &Place| {
            let has_witness = |definition| self.expander().implies(cube, &definition, &scope, true);
            place.arguments().all(|anchor| usize::from(anchor) < anchors)
                && cube.get(*place) == u64::MAX
                && !theory.definition(&place.atom()).is_some_and(has_witness)
        };
        let places = self
            .attempt
            .witnesses
            .iter()
            .flat_map(|witness| cube.places(theory, *witness))
            .filter(is_open)
            .collect_vec();

        // Bisection finds the forced variables with few calls of the solver.
        let mut current = cube.clone();
        let mut forced = Vec::new();
        let mut open = vec![&places[..]];
        while let Some(some) = open.pop().filter(|some| !some.is_empty()) {
            let mut next = current.clone();
            next.literals.extend(some.iter().map(|&place| Literal { place, mask: FALSE }));
            next.literals.sort_unstable();
            match (cover.solve(theory, &self.effort, &next)?, some) {
                (Err(next_escape), _) => (current, escape) = (next, next_escape),
                (Ok(_), &[only]) => forced.push(only),
                (Ok(_), _) => open.extend([&some[some.len() / 2..], &some[..some.len() / 2]]),
            }
        }

        Ok((escape, forced))
    }

    /// Returns the cases of `region` in which `literal` holds, each with a name for the witness or the target.
    fn cases(&self, region: &Region, literal: Literal) -> Result<Vec<Region>, Stop> {
        let mut region = region.clone();
        let atom = literal.place.atom();
        let expander = self.expander();
        if !region.cube.restrict(&self.theory, literal) {
            return Ok(Vec::new());
        }
        let scope = Scope::of(&region.cube);
        let first = region.cube.elements().end;
        let named = || {
            Formula::Target(
                paramcheck_rewriting_logic::formula::Name::Witness(0),
                atom.clone(),
                Formula::constant(true).into(),
            )
        };
        expander.instantiate(
            expander.expand(vec![region], &self.theory.definition(&atom).unwrap_or_else(named), &scope)?,
            first,
        )
    }

    /// Covers the part of `region` in which `literal` holds, case by case.
    fn split(
        &mut self,
        context: Context,
        region: &Region,
        literal: Literal,
    ) -> Result<Option<Vec<ClauseId>>, Interrupt> {
        let mut used = Vec::new();
        for case in self.cases(region, literal)? {
            let Some(needed) = self.close(Context { depth: context.depth - 1, ..context }, case)? else {
                return Ok(None);
            };
            used.extend(needed);
        }
        if let Some(cube) = region.cube.with(&self.theory, literal)
            && context.has_splits
        {
            let id = self.add(Role::Split(Cases::Values(literal.place.atom()), used), cube);
            self.splits.push(id);
            return Ok(Some(vec![id]));
        }
        Ok(Some(used))
    }

    /// Deals with an escape from `region`. Either adds a clause or an instance, or returns the literal to split on.
    fn progress(
        &mut self,
        context: Context,
        region: &Region,
        escape: Escape,
        forced: &[Place],
    ) -> Result<Option<Literal>, Interrupt> {
        let Some(leaf) = self.complete(&region.cube, escape)? else { return Ok(None) };
        let pattern = Pattern::new(&self.theory, &leaf.cube);
        let Some(hit) = self.samples.hits(&self.theory, &pattern, Among::All, 1, &self.effort).pop() else {
            return self.add_candidate(context, &leaf).map(|()| None);
        };
        self.fire(context, &leaf.cube)?;
        if context.is_deadlock {
            return self.deadlock_split(context, &leaf, &hit, forced).map(Some);
        }
        // Some other component blocks the step, or the sample is abstract. A split may name a component that
        // contradicts the bad cube.
        let mut best = None;
        if context.depth > 0 {
            for &place in forced {
                let literal = Literal { place, mask: TRUE };
                let cases =
                    self.cases(region, literal)?.into_iter().map(|case| case.cube.without(&self.theory, 0));
                let sampled = cases
                    .filter(|cube| self.samples.intersect(&self.theory, cube, Among::All, &self.effort))
                    .count();
                best = best.filter(|(least, _)| *least <= sampled).or(Some((sampled, literal)));
            }
        }
        best.map(|(_, literal)| Some(literal)).ok_or_else(|| self.add_abstract_sample(context, &hit, &leaf))
    }

    /// Interrupts if a reachable sample in `cube` violates the owning property, or has a successor that violates
    /// the owning clause.
    fn fire(&mut self, context: Context, cube: &Cube) -> Result<(), Interrupt> {
        let hits = self.samples.hits(
            &self.theory,
            &Pattern::new(&self.theory, cube),
            Among::Reachable,
            MAX_HITS,
            &self.effort,
        );
        for hit in hits.into_iter().unique_by(|hit| (hit.instance, hit.sample)) {
            match context.origin {
                Origin::Error(position) if self.violates(position, &hit)? => {
                    return Err(Interrupt::Ends(Box::new(Ending::violated(&self.samples, &hit))));
                }
                Origin::Step(step) => self.step(context.owner, step, &hit)?,
                Origin::Error(_) | Origin::Start => {}
            }
        }
        Ok(())
    }

    fn is_in(&self, owner: ClauseId, instance: &Sampled, sample: SampleId) -> bool {
        instance.contains(
            &self.theory,
            &self.clauses[owner].pattern,
            &instance.rows(Among::One(sample)),
            &self.effort,
        )
    }

    /// Fires `step` in a sample, and interrupts if that refutes `owner`.
    fn step(&mut self, owner: ClauseId, step: StepId, hit: &Hit) -> Result<(), Interrupt> {
        let action = self.samples.translation.actions[step];
        let successors = self.samples.instances[hit.instance].fire(hit.sample, action, &self.effort);
        let instance = &self.samples.instances[hit.instance];
        let Some(sample) = successors.into_iter().find(|sample| self.is_in(owner, instance, *sample)) else {
            return Ok(());
        };
        self.samples.instances[hit.instance].walk(sample, &mut self.samples.random, &self.effort);
        if self.is_cautious() {
            self.samples.instances[hit.instance].walk_around(sample, &mut self.samples.random, &self.effort);
        }
        self.samples.instances[hit.instance].retest(sample);
        Err(Interrupt::Refuted)
    }

    /// Whether a reachable sample violates a property, according to the reference semantics.
    pub(crate) fn violates(&self, position: usize, hit: &Hit) -> Result<bool, Stop> {
        let sampled = &self.samples.instances[hit.instance];
        if self.properties[position].goal.is_deadlock && !sampled.is_dead(hit.sample) {
            return Ok(false);
        }
        let instance = sampled.instance(self.samples.translation, &self.effort)?;
        let state = sampled.system.unpack(sampled.state(hit.sample));
        let interpreter = Interpreter::new(&instance, &self.effort.budget);
        Ok(match self.properties[position].source {
            SafetyGoal::Condition(error) => interpreter.holds(error, &state)? != Ok(false),
            SafetyGoal::Fault => interpreter.enabled_steps(&state)?.iter().any(|step| step.target.is_err()),
        })
    }

    /// Gives up on the owning clause although a sample in `cube` is blocked: strikes out the other components, and
    /// fires the step. Returns the interrupt.
    pub(super) fn add_abstract_sample(&mut self, context: Context, hit: &Hit, leaf: &Leaf) -> Interrupt {
        let theory = &self.theory;
        let effort = &self.effort;
        let pattern = &self.clauses[context.owner].pattern;
        let instance = &mut self.samples.instances[hit.instance];
        let mut forced = instance.forced(hit.sample);

        if let Origin::Step(step) = context.origin {
            let present = set_of(hit.image[..leaf.cube.width(theory)].iter().copied());
            let arguments = self.bad_cubes[context.to_block]
                .arguments
                .iter()
                .flat_map(|argument| leaf.elements.iter().positions(move |element| element == argument));
            let arguments = arguments.map(|position| hit.image[position]).collect_vec();
            let is_wanted = |sampled: &Sampled, sample| {
                sampled.contains(theory, pattern, &sampled.rows(Among::One(sample)), effort)
            };

            if let Some(sample) =
                instance.force(self.samples.translation, hit.sample, step, &arguments, present, &is_wanted)
            {
                instance.retest(sample);
                for _ in 0..ABSTRACT_WALKS {
                    instance.walk_abstract(
                        self.samples.translation,
                        sample,
                        &mut self.samples.random,
                        effort,
                    );
                }
                // A step from another abstract sample says nothing about its own guard.
                self.forced.extend(forced.is_empty().then_some(step));
                return Interrupt::Refuted;
            }
            forced.insert(0, step);
        }

        Obstacle::Blocked(forced).into()
    }
}
