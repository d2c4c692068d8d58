//! The backward search: it keeps candidate lemmas and their bad cubes, until all are covered.
//!
//! A *bad cube* (a proof obligation of IC3) is a set of states that the clauses must cover: the error states
//! of a property, the initial states in a clause's cube, or a pre-image of that cube. This file does the
//! bookkeeping. `discharge` handles one bad cube, `generalize` turns an uncovered part into a clause, and
//! `deadlock` has what only a deadlock needs.
//!
//! The algorithm is backward reachability with approximations (Conchon, Goel, Krstić, Mebsout and Zaïdi, FMCAD 2013).
//! For IC3, see Bradley (VMCAI 2011).

mod deadlock;
mod discharge;
mod generalize;
mod reliability;

use std::cell::Cell;
use std::cmp::Reverse;
use std::collections::{BTreeSet, BinaryHeap};
use std::ops::Range;

use itertools::Itertools;
use log::debug;
use paramcheck_base::define_index;
use paramcheck_base::graph::reachable;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Stop;
use paramcheck_explicit::system::{Action, Packed};
use paramcheck_rewriting_logic::cube as logic;
use paramcheck_rewriting_logic::formula::{FALSE, Formula, Name};
use paramcheck_rewriting_logic::proof::{Cases, Proof, Split};
use paramcheck_rewriting_logic::theory::{FieldId, SortId, StepId, Theory};
use paramcheck_rewriting_rules::tree::RewritingTree;
use reliability::Reliability;
use smallvec::SmallVec;

use crate::cover::{ClauseId, Cover};
use crate::cube::{Cube, Elements, Literal, Pattern};
use crate::effort::Effort;
use crate::preimage::{Expander, Region, Scope};
use crate::print::Printer;
use crate::samples::{Among, Hit, Samples};
use crate::tuning::caution::CAUTIOUS_AFTER;
use crate::tuning::resampling::{EXTRA_STEPS_PARTS, MAX_EXTRA_STEPS, MAX_STEPS};
use crate::witnesses::blockers;
use crate::{Depth, DirectEngine, LikelyPremises, Obstacle, Options, Property};

/// The work for one bad cube, or for its part between two pauses.
const BLOCKING_WORK: u64 = 100_000_000;

/// The work for writing the proofs of an attempt.
const PROOF_WORK: u64 = 1_000_000_000;

define_index! {
    struct ToBlockId;
}

/// The policy for [cautious](Search::is_cautious) generalization.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Caution {
    #[default]
    Never,
    /// After [`CAUTIOUS_AFTER`] wrong candidates.
    Adaptive,
    Always,
    /// Like `Always`, but it never widens the literals of a cautious candidate.
    Strict,
}

/// The parameters of one search.
#[derive(Clone, Debug, Default)]
pub(crate) struct Attempt {
    /// The witness variables that new clauses may use.
    pub(crate) witnesses: Vec<FieldId>,
    pub(crate) max_candidates: usize,
    pub(crate) max_abstract_samples: Option<usize>,
    pub(crate) caution: Caution,
    /// The number of wrong candidates above which the attempt [lacks samples](Search::lacks_samples), and ends.
    pub(crate) max_wrong_candidates: Option<usize>,
    pub(crate) max_work: u64,
    /// The number of components above which a clause ends the attempt, or is avoided if `is_bounded`.
    pub(crate) max_width: usize,
    pub(crate) is_bounded: bool,
}

/// The result of an attempt for one property.
#[derive(Clone, Debug)]
pub(crate) enum Ending {
    Proved(Proof),
    /// The property is violated. There is no run if the caller has found that out.
    Violated(Option<Run>),
    Failed(Obstacle),
}

/// A run from an initial state.
#[derive(Clone, Debug)]
pub(crate) struct Run {
    pub(crate) tree: RewritingTree,
    /// The states, each but the first with the command that leads to it.
    pub(crate) states: Vec<(Option<Action>, Packed)>,
}

impl Ending {
    /// Returns the result for a property that a reachable sample violates.
    pub(crate) fn violated(samples: &Samples<'_>, hit: &Hit) -> Ending {
        let instance = &samples.instances[hit.instance];
        Ending::Violated(Some(Run { tree: instance.net.tree().clone(), states: instance.run(hit.sample) }))
    }

    /// Whether a property with this result is undecided.
    pub(crate) fn is_open(ending: Option<&Ending>) -> bool {
        matches!(ending, None | Some(Ending::Failed(_)))
    }
}

/// The reason why the work on a bad cube ends before it is covered.
enum Interrupt {
    /// A new sample refutes the clause that the bad cube belongs to.
    Refuted,
    /// A pause is due. The cube stays open, and its new clauses are kept.
    Paused,
    /// The outcome of the properties that depend on blocking the cube.
    Ends(Box<Ending>),
    Stopped(Stop),
}

impl From<Stop> for Interrupt {
    fn from(stop: Stop) -> Self {
        Interrupt::Stopped(stop)
    }
}

impl From<Obstacle> for Interrupt {
    fn from(obstacle: Obstacle) -> Self {
        Interrupt::Ends(Box::new(Ending::Failed(obstacle)))
    }
}

/// The claim of a [`Clause`] about its cube.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Role {
    /// Nothing. This entry only owns the bad cubes of the property at this position.
    Property(usize),
    /// No reachable state is in it.
    Invariant,
    /// No initial state is in it, as the direct engine has shown.
    Start,
    /// It is empty by the definition of a witness variable.
    Axiom,
    /// No reachable state is in it, by a case distinction and by these clauses. If that involves enabled cubes, the claim
    /// is only about deadlocks.
    Split(Cases, Vec<ClauseId>),
}

struct Clause {
    role: Role,
    cube: Cube,
    pattern: Pattern,
    /// The bad cubes, once the clause has been needed.
    bad_cubes: Option<Vec<ToBlockId>>,
    /// Whether the bad cubes of some property depend on it.
    is_needed: bool,
    is_proved: bool,
    is_refuted: bool,
}

/// The origin of a bad cube.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Origin {
    /// The error states of the property at this position.
    Error(usize),
    Start,
    Step(StepId),
}

struct BadCube {
    owner: ClauseId,
    origin: Origin,
    region: Region,
    /// The components that are the parameters of the step.
    arguments: Elements,
    /// The clauses that cover it; `None` while it is open.
    used: Option<SmallVec<[ClauseId; 4]>>,
}

/// The state that all attempts share.
pub(crate) struct Search<'a> {
    /// The theory, with the witness variables so far.
    pub(crate) theory: Theory,
    pub(crate) effort: Effort,
    pub(crate) samples: Samples<'a>,
    /// The relations with which an uncovered cube is completed.
    pub(crate) relations: Vec<FieldId>,
    pub(crate) properties: Vec<Property<'a>>,
    /// Their names in the log.
    pub(crate) names: Vec<&'a str>,
    pub(crate) likely_premises: Vec<LikelyPremises>,
    /// The greatest work on one obligation that the log has reported.
    pub(crate) most_work: Cell<u64>,
    direct_engine: Box<dyn DirectEngine + 'a>,
    /// The clauses that come from the table of the architecture, once it has been imported.
    pub(crate) table: Option<Range<ClauseId>>,
    clauses: IndexVec<ClauseId, Clause>,
    bad_cubes: IndexVec<ToBlockId, BadCube>,
    /// The invariants and the axioms that covers may use.
    live: Vec<ClauseId>,
    starts: Vec<ClauseId>,
    /// The splits that the cover of an error may use.
    splits: Vec<ClauseId>,
    /// The properties of the attempt that have not ended.
    roots: Vec<ClauseId>,
    /// The open bad cubes, by their numbers of components, elements and literals.
    queue: BinaryHeap<Reverse<([usize; 3], ToBlockId)>>,
    /// Whether the queue must be rebuilt.
    is_stale: bool,
    /// The current attempt, with the work that it has left.
    attempt: Attempt,
    candidates: usize,
    /// The number of instances that have been opened for claims about the initial states.
    opened_for_starts: usize,
    /// The number of candidates of the attempt that one of their own bad cubes has refuted, perhaps by an
    /// abstract sample.
    pub(crate) wrong_candidates: usize,
    reliability: Reliability,
    /// The step whose guard was ignored, for each abstract sample of the attempt that comes from a reachable sample.
    pub(crate) forced: Vec<StepId>,
    /// See [`Options::movers`](crate::Options::movers).
    pub(crate) movers: crate::Movers,
    /// Whether inference may propose lemmas.
    pub(crate) has_candidates: bool,
}

impl<'a> Search<'a> {
    pub(crate) fn new(
        samples: Samples<'a>,
        properties: Vec<(&'a str, Property<'a>)>,
        direct_engine: Box<dyn DirectEngine + 'a>,
        effort: Effort,
        options: &Options,
    ) -> Self {
        let (names, properties) = properties.into_iter().unzip();
        Search {
            theory: samples.translation.theory.clone(),
            effort,
            samples,
            relations: Vec::new(),
            properties,
            names,
            likely_premises: options.likely_premises.clone(),
            most_work: Cell::new(0),
            direct_engine,
            table: None,
            clauses: IndexVec::new(),
            bad_cubes: IndexVec::new(),
            live: Vec::new(),
            starts: Vec::new(),
            splits: Vec::new(),
            roots: Vec::new(),
            queue: BinaryHeap::new(),
            is_stale: false,
            attempt: Attempt::default(),
            candidates: 0,
            opened_for_starts: 0,
            wrong_candidates: 0,
            reliability: Reliability::default(),
            forced: Vec::new(),
            movers: options.movers,
            has_candidates: options.depth != Depth::Given,
        }
    }

    pub(crate) fn expander(&self) -> Expander<'_> {
        Expander { theory: &self.theory, effort: &self.effort }
    }

    /// Whether the model or a property has a count that needs a threshold variable.
    pub(crate) fn has_counts(&self) -> bool {
        self.samples.translation.theory.fields.iter().any(|field| field.is_threshold())
    }

    /// Returns the positions of the wanted properties that are undecided.
    pub(crate) fn wanted(&self, endings: &[Option<Ending>]) -> Vec<usize> {
        let all = self.properties.iter().zip(endings);
        all.positions(|(property, ending)| property.is_wanted && Ending::is_open(ending.as_ref())).collect()
    }

    /// Adds a clause that has been proved elsewhere.
    pub(crate) fn assume(&mut self, cube: &logic::Cube) {
        let Some(cube) = Cube::import_unless_empty(&self.theory, cube) else { return };
        let id = self.add(Role::Invariant, cube);
        self.clauses[id].is_proved = true;
        self.live.push(id);
    }

    /// Returns the proved invariants.
    pub(crate) fn proved_clauses(&self) -> impl Iterator<Item = (ClauseId, &Cube)> {
        let all = self.live.iter().map(|id| (*id, &self.clauses[*id]));
        all.filter(|(_, clause)| clause.is_proved && clause.role == Role::Invariant)
            .map(|(id, clause)| (id, &clause.cube))
    }

    /// Returns the proof of some proved invariants. They are its first clauses.
    pub(crate) fn proof_of(&self, invariants: &[ClauseId]) -> Proof {
        let support = reachable(invariants.iter().copied(), |id| self.used_by(id)).into_iter().sorted();
        let all =
            invariants.iter().copied().chain(support).unique().map(|id| &self.clauses[id]).collect_vec();
        let cubes = |role| {
            all.iter().filter(|clause| clause.role == role).map(|clause| clause.cube.export()).collect()
        };
        Proof { clauses: cubes(Role::Invariant), starts: cubes(Role::Start), ..Proof::default() }
    }

    /// Returns the claim that no state is in `cube`, for the log.
    pub(crate) fn clause_text(&self, cube: &Cube) -> String {
        Printer::new(self.samples.translation, &self.theory).clause(&cube.export())
    }

    fn add(&mut self, role: Role, cube: Cube) -> ClauseId {
        if role == Role::Invariant {
            debug!("backward: adds clause {}: {}", self.clauses.len(), self.clause_text(&cube));
        }

        let pattern = Pattern::new(&self.theory, &cube);
        self.clauses.push(Clause {
            role,
            cube,
            pattern,
            bad_cubes: None,
            is_needed: false,
            is_proved: false,
            is_refuted: false,
        })
    }

    /// Returns cubes that imply `formula`, each with the elements of `parameters`. In them, a universal formula becomes
    /// the claim that its witness variable is false. A case without such a variable is left out.
    fn cubes_with_witnesses(
        &mut self,
        formula: &Formula,
        parameters: &[(Name, SortId)],
    ) -> Result<Vec<(Scope, Cube)>, Stop> {
        let blockers = blockers(&mut self.theory, &self.effort, formula, parameters)?;
        let mut cubes = Vec::new();
        for (scope, region) in self.expander().placings(&Cube::default(), parameters)? {
            for Region { mut cube, universals, .. } in
                self.expander().expand(vec![region], formula, &scope)?
            {
                let is_expressed = universals.iter().all(|universal| {
                    let Some(blocker) = blockers.iter().find(|blocker| blocker.formula == universal.formula)
                    else {
                        return false;
                    };
                    let anchors = blocker.anchors.iter().map(|name| universal.scope.get(*name)).collect_vec();
                    Literal::new(&self.theory, blocker.witness, &anchors, FALSE)
                        .is_ok_and(|literal| cube.restrict(&self.theory, literal))
                });
                if is_expressed {
                    cubes.push((scope.clone(), cube));
                }
            }
        }
        Ok(cubes)
    }

    fn cover<'c>(&self, cube: &Cube, clauses: impl Iterator<Item = &'c ClauseId> + Clone) -> Cover {
        // A clause that is needed anyway brings no new bad cubes.
        let all = clauses.map(|id| (*id, &self.clauses[*id]));
        let is_free = |(_, clause): &(ClauseId, &Clause)| clause.is_needed || clause.is_proved;
        let ordered = all.clone().filter(is_free).chain(all.filter(move |item| !is_free(item)));
        Cover::new(&self.theory, &self.effort, cube, ordered.map(|(id, clause)| (id, &clause.pattern)))
    }

    /// Begins an attempt for the properties at these positions. It keeps the clauses that earlier attempts have proved, and
    /// forgets their candidates and abstract samples.
    pub(crate) fn begin(&mut self, positions: &[usize], mut attempt: Attempt) {
        self.samples.forget_abstract_samples();
        self.splits.clear();
        self.forced.clear();
        self.free_bad_cubes();
        self.live.retain(|id| self.clauses[*id].is_proved && self.clauses[*id].role == Role::Invariant);

        // The witness variables of the proved clauses need their axioms too.
        let known = self
            .live
            .iter()
            .flat_map(|id| &self.clauses[*id].cube.literals)
            .map(|literal| literal.place.field());
        let known = known.filter(|field| self.theory.fields[*field].witness().is_some());
        attempt.witnesses = known.chain(attempt.witnesses).unique().collect();
        for &witness in &attempt.witnesses {
            for axiom in self.theory.axioms(witness).collect_vec() {
                let id = self.add(Role::Axiom, Cube::import(&self.theory, &axiom));
                self.live.push(id);
            }
        }

        self.roots =
            positions.iter().map(|position| self.add(Role::Property(*position), Cube::default())).collect();
        self.attempt = attempt;
        self.candidates = 0;
        self.wrong_candidates = 0;
        self.is_stale = true;
    }

    /// Frees the bad cubes of an attempt that has ended. A proved clause needs only the clauses that cover its own, so it keeps
    /// one empty bad cube with all of these.
    pub(crate) fn free_bad_cubes(&mut self) {
        self.queue = BinaryHeap::new();
        let old = std::mem::replace(&mut self.bad_cubes, IndexVec::new());
        for owner in self.clauses.indices() {
            let clause = &mut self.clauses[owner];
            let Some(ids) = clause.bad_cubes.take() else { continue };
            if !clause.is_proved {
                continue;
            }

            let used = ids.iter().flat_map(|id| old[*id].used.iter().flatten().copied()).unique().collect();
            let summary = BadCube {
                owner,
                origin: Origin::Start,
                region: Region::default(),
                arguments: Elements::new(),
                used: Some(used),
            };
            clause.bad_cubes = Some(vec![self.bad_cubes.push(summary)]);
        }
    }

    /// Returns the cubes of the candidates that the attempt needs and has not proved.
    pub(crate) fn open_candidates(&self) -> Vec<Cube> {
        let live = self.live.iter().map(|id| &self.clauses[*id]);
        let open =
            live.filter(|clause| clause.role == Role::Invariant && clause.is_needed && !clause.is_proved);
        open.map(|clause| clause.cube.clone()).collect()
    }

    /// Returns the work that the attempt has not used.
    pub(crate) fn work_left(&self) -> u64 {
        self.attempt.max_work
    }

    /// Whether the attempt has not ended for all its properties.
    pub(crate) fn is_running(&self) -> bool {
        !self.roots.is_empty()
    }

    fn property_of(&self, root: ClauseId) -> usize {
        let Role::Property(position) = self.clauses[root].role else { unreachable!("a root is a property") };
        position
    }

    /// Goes on with the attempt until it ends or must pause. Returns the properties for which it has ended. It leaves out
    /// those that are decided according to `known`.
    ///
    /// # Errors
    /// A limit of the budget other than work is reached.
    pub(crate) fn resume(&mut self, known: &[Option<Ending>]) -> Result<Vec<(usize, Ending)>, Stop> {
        let mut roots = self.roots.clone();
        roots.retain(|root| Ending::is_open(known[self.property_of(*root)].as_ref()));
        self.is_stale |= roots != self.roots;
        self.roots = roots;

        let mut endings = Vec::new();
        let mut has_ended = false;
        while !has_ended && !self.effort.must_pause() {
            let before = self.effort.spent();
            self.effort.allow(self.attempt.max_work.min(BLOCKING_WORK));
            let taken = self.take_bad_cube(&mut endings);
            has_ended = self.effort.unless_spent(taken)? != Some(true);
            self.attempt.max_work = self.attempt.max_work.saturating_sub(self.effort.spent() - before);
        }

        // An easy property need not wait for the others. The end of a turn must leave no trace, though.
        if has_ended || self.effort.is_pause_due() {
            self.effort.allow(PROOF_WORK);
            self.conclude(has_ended, &mut endings)?;
        }
        Ok(endings)
    }

    /// Ends the properties whose bad cubes are all covered, and the others too if the attempt `has_ended`.
    fn conclude(&mut self, has_ended: bool, endings: &mut Vec<(usize, Ending)>) -> Result<(), Stop> {
        for root in std::mem::take(&mut self.roots) {
            let support = self.support(root);
            if support.iter().all(|id| self.is_closed(*id)) {
                support.iter().for_each(|id| self.clauses[*id].is_proved = true);
                endings.push((self.property_of(root), Ending::Proved(self.proof(&support)?)));
            } else if has_ended {
                endings.push((self.property_of(root), Ending::Failed(Obstacle::Effort)));
            } else {
                self.roots.push(root);
            }
        }
        Ok(())
    }

    /// Whether all bad cubes of a clause are covered.
    fn is_closed(&self, id: ClauseId) -> bool {
        let Some(bad_cubes) = &self.clauses[id].bad_cubes else { return false };
        bad_cubes.iter().all(|to_block| self.bad_cubes[*to_block].used.is_some())
    }

    /// Works on the smallest open bad cube, and appends the properties that fail by it. Returns whether there is one.
    fn take_bad_cube(&mut self, endings: &mut Vec<(usize, Ending)>) -> Result<bool, Stop> {
        if self.is_stale {
            self.schedule()?;
        }
        let Some(Reverse((_, id))) = self.queue.pop() else { return Ok(false) };

        self.is_stale = true;
        match self.discharge(id) {
            Ok(used) => {
                self.bad_cubes[id].used = Some(used[..].into());
                self.is_stale = self.purge();
                if !self.is_stale {
                    self.need(used)?;
                }
            }
            Err(Interrupt::Refuted) => {
                if !self.is_cautious() {
                    self.samples
                        .explore(|steps| (steps / EXTRA_STEPS_PARTS).min(MAX_EXTRA_STEPS), &self.effort)?;
                }
                self.wrong_candidates += 1;
                self.purge();
            }
            Err(Interrupt::Paused) => {
                self.purge();
            }
            Err(Interrupt::Ends(ending)) if self.has_second_thoughts(id, &ending)? => {}
            Err(Interrupt::Ends(ending)) => {
                for root in std::mem::take(&mut self.roots) {
                    if self.support(root).contains(&self.bad_cubes[id].owner) {
                        endings.push((self.property_of(root), Ending::clone(&ending)));
                    } else {
                        self.roots.push(root);
                    }
                }
                self.purge();
            }
            Err(Interrupt::Stopped(stop)) => return Err(stop),
        }
        Ok(true)
    }

    /// Whether the search assumes that the samples miss many reachable states. It then generalizes less,
    /// and walks near each refuting sample, which other walks would rarely reach.
    fn is_cautious(&self) -> bool {
        match self.attempt.caution {
            Caution::Never => false,
            Caution::Adaptive => self.wrong_candidates >= CAUTIOUS_AFTER,
            Caution::Always | Caution::Strict => true,
        }
    }

    /// Whether the attempt has exceeded its limit on wrong candidates, and should restart with more samples.
    pub(crate) fn lacks_samples(&self) -> bool {
        self.attempt.max_wrong_candidates.is_some_and(|most| self.wrong_candidates > most)
    }

    /// If clauses have grown, walks some more, because a wrong candidate may be the cause. Returns whether that has
    /// refuted a clause that led to this bad cube.
    fn has_second_thoughts(&mut self, id: ToBlockId, ending: &Ending) -> Result<bool, Stop> {
        let steps: usize = self.samples.instances.iter().map(|instance| instance.steps).sum();
        if !matches!(ending, Ending::Failed(Obstacle::Width(_))) || steps > MAX_STEPS {
            return Ok(false);
        }
        self.samples.explore(|steps| 2 * steps, &self.effort)?;
        self.purge();
        self.schedule()?;
        Ok(!self.clauses[self.bad_cubes[id].owner].is_needed)
    }

    /// Returns the clauses that `id` relies on directly.
    fn used_by(&self, id: ClauseId) -> impl Iterator<Item = ClauseId> {
        let clause = &self.clauses[id];
        let bad_cubes = clause
            .bad_cubes
            .iter()
            .flatten()
            .filter_map(|to_block| self.bad_cubes[*to_block].used.as_deref());
        bad_cubes
            .chain(if let Role::Split(_, used) = &clause.role { Some(&used[..]) } else { None })
            .flatten()
            .copied()
    }

    /// Returns `root` and all clauses that it relies on.
    fn support(&self, root: ClauseId) -> BTreeSet<ClauseId> {
        reachable([root], |id| self.used_by(id)).into_iter().collect()
    }

    /// Rebuilds the queue from the clauses that the properties still need.
    fn schedule(&mut self) -> Result<(), Stop> {
        self.queue.clear();
        self.clauses.iter_mut().for_each(|clause| clause.is_needed = false);
        self.need(self.roots.clone())
    }

    /// Marks clauses and all that they rely on as needed, and queues their open bad cubes.
    fn need(&mut self, mut open: Vec<ClauseId>) -> Result<(), Stop> {
        while let Some(id) = open.pop() {
            self.effort.count(1);
            if self.clauses[id].is_needed || self.clauses[id].is_proved {
                continue;
            } else if self.clauses[id].bad_cubes.is_none() {
                let bad_cubes =
                    self.new_bad_cubes(id)?.into_iter().map(|to_block| self.bad_cubes.push(to_block));
                self.clauses[id].bad_cubes = Some(bad_cubes.collect());
            }
            self.clauses[id].is_needed = true;
            open.extend(self.used_by(id).filter(|used| !self.clauses[*used].is_needed));
            for &to_block in self.clauses[id]
                .bad_cubes
                .iter()
                .flatten()
                .filter(|to_block| self.bad_cubes[**to_block].used.is_none())
            {
                let BadCube { origin, region: Region { cube, .. }, .. } = &self.bad_cubes[to_block];
                let size = [cube.width(&self.theory), cube.sorts.len(), cube.literals.len()];
                self.queue.push(Reverse((if *origin == Origin::Start { [0; 3] } else { size }, to_block)));
            }
        }
        Ok(())
    }

    fn new_bad_cubes(&self, id: ClauseId) -> Result<Vec<BadCube>, Stop> {
        let Clause { role, cube, .. } = &self.clauses[id];
        let expander = self.expander();
        let (origin, formula) = match role {
            Role::Property(position) => {
                (Origin::Error(*position), &self.properties[*position].goal.condition)
            }
            Role::Invariant => (Origin::Start, &self.theory.initial),
            Role::Start | Role::Axiom | Role::Split(..) => return Ok(Vec::new()),
        };
        let to_block =
            |origin, region, arguments| BadCube { owner: id, origin, region, arguments, used: None };
        let mut bad_cubes = expander
            .satisfying(cube, formula)?
            .into_iter()
            .map(|region| to_block(origin, region, Elements::new()))
            .collect_vec();

        let body = cube.export().body();
        if origin == Origin::Start {
            for (step, definition) in self.theory.steps.enumerate() {
                let components =
                    definition.parameters.iter().filter(|(_, sort)| self.theory.is_component(*sort));
                for (scope, region) in expander.preimage(cube, &body, definition)? {
                    bad_cubes.push(to_block(
                        Origin::Step(step),
                        region,
                        components.clone().map(|(name, _)| scope.get(*name)).collect(),
                    ));
                }
            }
        }
        Ok(bad_cubes)
    }

    /// Removes the candidates that new samples refute, and reopens the bad cubes that used them. Returns
    /// whether there were any.
    fn purge(&mut self) -> bool {
        let before = self.live.len();
        for instance in &mut self.samples.instances {
            let rows = instance.rows(Among::Untested);
            instance.set_tested();
            self.live.retain(|id| {
                let clause = &mut self.clauses[*id];
                let is_candidate = clause.role == Role::Invariant && !clause.is_proved && !rows.is_empty();
                clause.is_refuted =
                    is_candidate && instance.contains(&self.theory, &clause.pattern, &rows, &self.effort);
                if clause.is_refuted {
                    debug!("backward: a sample refutes clause {}", id.index());
                    self.reliability.record_refutation(&clause.cube);
                }
                !clause.is_refuted
            });
        }

        if self.live.len() == before {
            return false;
        }

        // A split relies only on earlier ones.
        for &id in &self.splits {
            let is_refuted = self.used_by(id).any(|used| self.clauses[used].is_refuted);
            self.clauses[id].is_refuted = is_refuted;
        }
        self.splits.retain(|id| !self.clauses[*id].is_refuted);

        for &to_block in
            self.live.iter().chain(&self.roots).flat_map(|id| self.clauses[*id].bad_cubes.iter().flatten())
        {
            self.effort.count(1);
            self.bad_cubes[to_block].used.take_if(|used| used.iter().any(|id| self.clauses[*id].is_refuted));
        }
        true
    }

    /// Returns the proof that consists of these clauses, without the invariants that the others cover.
    fn proof(&self, support: &BTreeSet<ClauseId>) -> Result<Proof, Stop> {
        let with_role = |role: Role| support.iter().copied().filter(move |id| self.clauses[*id].role == role);
        let axioms = self.live.iter().filter(|id| matches!(self.clauses[**id].role, Role::Axiom));

        // The most specific clauses are tried first, so that the general ones remain.
        let mut invariants = with_role(Role::Invariant).collect_vec();
        let size = |id: &ClauseId| {
            Reverse((self.clauses[*id].cube.sorts.len(), self.clauses[*id].cube.literals.len()))
        };
        for id in with_role(Role::Invariant).sorted_by_key(size) {
            let cube = &self.clauses[id].cube;
            let others = invariants.iter().filter(|other| **other != id);
            let others = others.copied().chain(axioms.clone().copied()).collect_vec();
            let cover = self.cover(cube, others.iter());
            if cover.solve(&self.theory, &self.effort, cube)?.is_ok() {
                invariants.retain(|other| *other != id);
            }
        }

        let split = |id: &ClauseId| match &self.clauses[*id] {
            Clause { role: Role::Split(by, _), cube, .. } => {
                Some(Split { cube: cube.export(), by: by.clone() })
            }
            _ => None,
        };
        let export = |id: ClauseId| self.clauses[id].cube.export();
        Ok(Proof {
            clauses: invariants.into_iter().map(export).collect(),
            starts: with_role(Role::Start).map(export).collect(),
            splits: support.iter().filter_map(split).collect(),
            induction: None,
        })
    }
}
