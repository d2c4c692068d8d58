//! The tuning constants of the clause engine, with one module for each heuristic.
//!
//! They affect which proofs are found and how fast, but not soundness. Safety limits and the costs of operations stay with
//! the code that they describe. Work is in the units of [`Effort`](crate::effort::Effort).
//!
//! Models outside `examples` are in `tests/cases/rewriting`, or listed in `tests/upstream`.
//! Figures are for this prover alone.

/// The instances that the backward search samples.
///
/// Larger instances refute more wrong candidates, above all about links, but each walk in them costs more.
pub(crate) mod first_instances {
    /// The maximum number of instances of one size that are opened together.
    pub(crate) const MAX_TREES: usize = 16;
    /// The maximum number of instances.
    pub(crate) const MAX_INSTANCES: usize = 80;
    /// The maximum number of instances that are opened for claims about the initial states. Each can take megabytes, but
    /// with too few, wrong candidates about the start survive.
    pub(crate) const MAX_FOR_STARTS: usize = 16;
    /// The number of instances up to which an architecture counts as having few shapes, like a ring.
    pub(crate) const FEW_INSTANCES: usize = 5;
    /// The work after which no further size is tried for a first sample.
    pub(crate) const FIRST_SAMPLE_WORK: u64 = 30_000_000;
    /// The percentage of all pairs of components from which a partial order counts as total, so that clauses do not use it.
    pub(crate) const NEARLY_TOTAL_PERCENT: usize = 90;
}

/// The division of work between the backward search and inference.
///
/// See the notes `lost-without` for `clauses/backward` and `clauses/inference`.
pub(crate) mod alternation {
    /// The work for the first samples.
    pub(crate) const SAMPLING_WORK: u64 = 300_000_000;
    /// The work of the backward search before inference begins. It covers most proofs of cache protocols, and delays each
    /// proof that needs inference.
    pub(crate) const HEAD_START: u64 = 10_000_000;
    /// The ratio of the work of the first long attempt to that of inference. The hardest proofs by the backward search
    /// need most of the work, which inference then lacks.
    pub(crate) const ADVANTAGE: u64 = 16;
    /// The least work of a slice.
    pub(crate) const MIN_SLICE: u64 = 1_000_000;
    /// A slice adds at least this fraction to the work of its method.
    pub(crate) const GROWTH: u64 = 4;
    /// The work of both after which the invariants are tried as written for the second and last time.
    pub(crate) const SECOND_PASS: u64 = 60_000_000;
}

/// The searches for what may be false or needlessly hard, such as the obligations of a ranking for `progress/clh.rws`.
pub(crate) mod brief_searches {
    /// The work of inference at [`Depth::Broad`](crate::Depth::Broad).
    pub(crate) const BROAD_WORK: u64 = 100_000_000;
    /// The same with an order from history, whose proofs need more clauses.
    pub(crate) const HISTORY_WORK: u64 = 200_000_000;
    /// The work for encoding the instances of a preview.
    pub(crate) const PREVIEW_ENCODING_WORK: u64 = 10_000_000;
    /// The work for the previews of all properties, in budget checks.
    pub(crate) const PREVIEW_CHECKS: u64 = 3_000;
}

/// The first attempt of the backward search. It was tuned on `cubicle/flash.cub`.
pub(crate) mod joint_attempt {
    /// Its work.
    pub(crate) const WORK: u64 = 300_000_000;
    /// Its work in a search that is not at [`Depth::Full`](crate::Depth::Full).
    pub(crate) const REDUCED_WORK: u64 = 20_000_000;
    /// Its maximum number of candidates.
    pub(crate) const CANDIDATES: usize = 700;
    /// The width that clauses may always have.
    pub(crate) const WIDTH: usize = 4;
}

/// Attempts with more samples and with restarts.
///
/// See the note `lost-without` for `clauses/backward-long`.
pub(crate) mod long_attempts {
    /// The number of wrong candidates in the first attempt from which any obstacle may be due to missing samples.
    pub(crate) const MANY_WRONG_CANDIDATES: usize = 30;
    /// The factor by which each long attempt exceeds the limits of the one before it.
    pub(crate) const GROWTH: usize = 4;
    /// The work of a long attempt and its restarts, without the walks, is this times a power of [`GROWTH`].
    pub(crate) const LONG_WORK: u64 = 55_000_000;
    /// A long attempt restarts if its wrong candidates exceed this times the same power.
    pub(crate) const LONG_WRONG_CANDIDATES: usize = 5;
    /// The maximum number of restarts of one long attempt.
    pub(crate) const RESTARTS: usize = 3;
    /// The number of steps of the walks before each start, in all instances together.
    pub(crate) const LONG_WALK: usize = 60_000;
    /// The work of these walks, which the instances share equally.
    pub(crate) const LONG_WALK_WORK: u64 = 600_000_000;
    /// The size of the largest instances that these walks open.
    pub(crate) const LONG_WALK_SIZE: usize = 6;
}

/// Attempts with narrow clauses, with further witness variables, and at deadlocks.
///
/// See the notes `lost-without` for `clauses/backward-narrow`, `clauses/backward-witness` and `clauses/backward-deadlock`.
pub(crate) mod variants {
    /// The work of an attempt of which there are many variants.
    pub(crate) const SHORT_WORK: u64 = 10_000_000;
    /// An attempt with narrow clauses gets one of this many parts of the joint attempt's work, and at least [`SHORT_WORK`].
    pub(crate) const NARROW_PARTS: u64 = 4;
    /// The work of the attempt with narrow clauses that comes before the long attempts.
    pub(crate) const EARLY_NARROW_WORK: u64 = 20_000_000;
    /// The work of an attempt at a deadlock.
    pub(crate) const DEADLOCK_WORK: u64 = 50_000_000;
    /// The same before the long attempts.
    pub(crate) const EARLY_DEADLOCK_WORK: u64 = 1_000_000;
    /// The maximum number of candidates of such an attempt.
    pub(crate) const VARIANT_CANDIDATES: usize = 150;
    /// The maximum number of candidates of an attempt at a deadlock.
    pub(crate) const DEADLOCK_CANDIDATES: usize = 500;
    /// The work of all variants of one stage.
    pub(crate) const VARIANTS_WORK: u64 = 100_000_000;
    /// The number of ignored guards after which an attempt ends, because it probably lacks a witness variable.
    pub(crate) const MAX_ABSTRACT_SAMPLES: usize = 12;
    /// The number of candidates for which an attempt may ignore one further guard.
    pub(crate) const CANDIDATES_PER_ABSTRACT_SAMPLE: usize = 30;
}

/// Random walks that prefer new states and rare actions.
///
/// They get to the deep states that refute wrong candidates. The preference costs a lookup for each step.
pub(crate) mod walks {
    /// The maximum number of steps of one walk.
    pub(crate) const WALK: usize = 30;
    /// The number of known states in a row that end a walk.
    pub(crate) const MAX_REPEATS: usize = 3;
    /// The number of random successors among which a step chooses.
    pub(crate) const CANDIDATES: usize = 3;
    /// The number of steps without a new state that end a series of walks, besides one step for every two samples.
    pub(crate) const MIN_FRUITLESS_STEPS: usize = 100;
    /// The number of steps from which a series draws initial states, as the first series of an instance always does.
    pub(crate) const MIN_STEPS_FOR_STARTS: usize = 10 * WALK;
    /// The least number of those initial states, and the number of steps for each further one.
    pub(crate) const FIRST_STARTS: usize = 4;
    pub(crate) const STEPS_PER_START: usize = 20 * WALK;
}

/// Walks that begin at a sample with a new triple of values.
///
/// They spread the samples over more behaviors. Recording the triples costs time for each sample.
pub(crate) mod novelty {
    /// The maximum number of words of the table of triples. Clauses have few literals, so a sample with a new triple is
    /// likely to refute a wrong candidate.
    pub(crate) const MAX_WORDS: usize = 1 << 19;
}

/// Walks that draw a few steps of each action, instead of listing all.
///
/// Drawing is much faster if an action has many arguments, but may miss a step that is rarely enabled.
pub(crate) mod draws {
    /// The number of successors of a state above which the walks in its instance no longer list them.
    pub(crate) const MAX_LISTED: usize = 64;
    /// The number of steps of one action among which such a walk chooses.
    pub(crate) const DRAWS_PER_ACTION: usize = 3;
}

/// Walks that begin at a sample with a rare combination of values.
///
/// Wrong candidates mostly fail near such samples. Finding them costs a pass over all samples.
pub(crate) mod outliers {
    /// The percentage of the walks with `Focus::Outliers` that begin at an outlier.
    pub(crate) const OUTLIER_PERCENT: u64 = 60;
    /// The percentage of the outliers that are drawn near a cube.
    pub(crate) const DIRECTED_PERCENT: u64 = 70;
}

/// Walks that favor some components and actions.
///
/// They get to the states that need one component to run ahead, and reach typical states less often.
pub(crate) mod swarm {
    /// The maximum number of steps of one walk, per component.
    pub(crate) const LENGTH: usize = 6;
    /// The number of walks for each initial state that is drawn.
    pub(crate) const WALKS_PER_START: usize = 4;
}

/// Further walks of the backward search, when its candidates are refuted.
///
/// One more sample may save many wrong candidates. But the walks take work from the search itself.
pub(crate) mod resampling {
    /// The number of steps of all walks above which growing clauses cause no further walks.
    pub(crate) const MAX_STEPS: usize = 50_000;
    /// After a wrong candidate, each instance gets one of this many parts of its steps so far, up to a maximum.
    pub(crate) const EXTRA_STEPS_PARTS: usize = 50;
    pub(crate) const MAX_EXTRA_STEPS: usize = 150;
}

/// Weaker generalization after many wrong candidates.
///
/// Weaker candidates are more often true, but a proof needs more of them.
pub(crate) mod caution {
    /// The number of wrong candidates after which the samples count as unreliable.
    pub(crate) const CAUTIOUS_AFTER: usize = 10;
    /// The minimum number of literals at which a cautious candidate keeps its owner's literals.
    pub(crate) const LONG_CANDIDATE: usize = 6;
    /// The number of walks around one sample.
    pub(crate) const LOCAL_WALKS: usize = 15;
}

/// Candidates about components with as few links between them as possible.
///
/// Such a candidate covers more cases at once, but is more often wrong.
pub(crate) mod distant_components {
    /// The number of places in the open instances among which the relations of an escape are chosen.
    pub(crate) const MAX_EMBEDDINGS: usize = 100;
}

/// Samples that result from ignoring a guard, if no real step refutes a candidate.
///
/// They suggest lemmas that the real samples cannot. But they may be unreachable, and so refute a true candidate.
pub(crate) mod abstract_samples {
    /// The maximum number of sampled states of a pre-image in which its transition is executed.
    pub(crate) const MAX_HITS: usize = 12;
    /// The number of walks from a new abstract sample.
    pub(crate) const ABSTRACT_WALKS: usize = 3;
}

/// Case distinctions that name a component that can move.
///
/// They serve the attempts at deadlocks. See the note `lost-without` for `clauses/backward-deadlock`.
pub(crate) mod deadlock_splits {
    /// The maximum number of nested splits.
    pub(crate) const MAX_SPLITS: usize = 7;
    /// The maximum number of components of a cube that is split.
    pub(crate) const MAX_WIDTH: usize = 6;
}

/// Refutations that use old elements and cheap premises first.
///
/// The term depth bounds the refutations of inference, and the prices reduce their work. Both were tuned on Paxos.
pub(crate) mod term_depth {
    /// The term depth of the elements that most refutations stay within.
    pub(crate) const USUAL_TERM_DEPTH: usize = 2;
    /// The least price of a background axiom. All other premises are cheaper.
    pub(crate) const AXIOM_PRICE: usize = 5;
    /// The extra term depth of a Skolem constant from a background axiom. Few proofs need one.
    pub(crate) const AXIOM_EXTRA_DEPTH: usize = 2;
}

/// Refutations that name a new element only if an unsatisfiable core asks for it.
///
/// That keeps the number of instances of quantifiers small, at the cost of more calls to the SAT solver.
pub(crate) mod directed {
    /// The term depth at which a chain of elements counts as endless.
    pub(crate) const MAX_TERM_DEPTH: usize = 12;
    /// The number of confined witnesses beyond which further premises come before further witnesses.
    pub(crate) const MANY_WITNESSES: usize = 12;
    /// The number of conflicts for the attempt to remove one confinement from a core.
    pub(crate) const CORE_CONFLICTS: usize = 1_000;
}

/// Ever longer attempts at the obligations of the invariants as they are written.
///
/// See the note `lost-without` for `clauses/as-written`.
pub(crate) mod as_written {
    /// The work of a brief attempt, and of one with a least element.
    pub(crate) const BRIEF_WORK: u64 = 1_000_000;
    /// The work of a short directed run. A cell that fails pays for it before its counterexample is found.
    pub(crate) const SHORT_WORK: u64 = 3_000_000;
    /// The maximum number of instances that are opened because a failure names them.
    pub(crate) const MAX_NAMED_INSTANCES: usize = 8;
    /// The least number of invariants for which the table is shown after each level. With fewer, a pass ends soon enough.
    pub(crate) const LEAST_REPORTED: usize = 3;
    /// The work of a moderate attempt.
    pub(crate) const MODERATE_WORK: u64 = 20_000_000;
    /// The work of a long attempt. Each obligation gets its own, so the number of invariants and steps is not limited.
    pub(crate) const LONG_WORK: u64 = 300_000_000;
    /// The conflicts of the solver in one instance.
    pub(crate) const CONFLICTS: usize = 2_000;
    /// The work for deriving a row from others. It comes before the long attempts at all cells of that row.
    pub(crate) const DERIVATION_WORK: u64 = 150_000_000;
    /// The price of the rows that such a derivation does not seem to need. It is above that of any other premise.
    pub(crate) const PRICE_OUTSIDE_CORE: usize = 9;
    /// The work for each invariant with which the rest of the table is filled at first. Each proof that takes more than one
    /// turn has to wait for it.
    pub(crate) const FILLING_WORK: u64 = 2_000_000;
    /// The ratio of the work of the searches to the further work for that.
    pub(crate) const FILLING_RATIO: u64 = 8;
}

/// The unbalanced instances that inference samples.
///
/// They save work on protocols with several types, such as Paxos. The large ones are costly, so they are opened only when
/// needed.
pub(crate) mod profiles {
    /// The number of trees of one size among which instances are chosen.
    pub(crate) const MAX_TREES: usize = 250;
    /// The same with more than three types. It suffices for all ways to divide an instance among seven types.
    pub(crate) const MAX_DIVISIONS: usize = 3_003;
    /// The number of types that get an instance in which they outnumber the others.
    pub(crate) const MAX_TYPES: usize = 8;
    /// The maximum size of an instance without counts in which no type is small.
    pub(crate) const MAX_SIZE: usize = 9;
    /// The minimum number of natural numbers in an instance without counts. With fewer, many false clauses seem to hold.
    pub(crate) const MIN_NUMBERS: usize = 4;
    /// The maximum size of a counted type if steps choose sets of components, whose number is exponential.
    pub(crate) const MAX_CHOSEN: usize = 4;
    /// The sizes of the counted types, the ordered types and the others, for a model with counts.
    pub(crate) const PROFILES: [[usize; 3]; 10] = [
        [1, 2, 2],
        [2, 2, 2],
        [1, 4, 3],
        [1, 6, 2],
        [3, 2, 2],
        [2, 4, 2],
        [3, 3, 3],
        [4, 2, 2],
        [5, 2, 2],
        [7, 2, 2],
    ];
    /// The size of one ordered type in an instance with three components of each counted type.
    pub(crate) const MANY_ROUNDS: usize = 5;
    /// The sizes of the types of quorums and of their members, the ordered types and the others.
    pub(crate) const QUORUM_PROFILES: [[usize; 3]; 7] =
        [[1, 2, 2], [2, 2, 2], [1, 4, 2], [1, 5, 3], [3, 2, 2], [2, 4, 2], [3, 3, 2]];
    /// The number of commands above which an instance is opened only after the first round.
    pub(crate) const MAX_EARLY_COMMANDS: usize = 2_000;
}

/// The walks between the obligations of inference.
///
/// A walk that refutes a candidate is far cheaper than a failed proof of it. Most walks refute none.
pub(crate) mod inference_walks {
    /// The ratio of the other work to that of the walks. It doubles whenever they refute no candidate.
    pub(crate) const PATIENCE: u64 = 2;
    /// The number of steps of each kind of walk in each instance, at a time.
    pub(crate) const STEPS: usize = 600;
    /// The number of walks from a state that refutes a candidate.
    pub(crate) const WALKS: usize = 3;
}

/// Tests of a claim in small instances, before and between its refutations.
///
/// A test that finds a counterexample saves a refutation that cannot succeed. For a true claim, it is wasted.
pub(crate) mod screening {
    /// The work for encoding the steps of one instance.
    pub(crate) const ENCODING_WORK: u64 = 5_000_000;
    /// The number of values of each opaque or ordered type.
    pub(crate) const VALUES: usize = 5;
    /// The work after which a new claim is tested in no further instance. With counts, a failed refutation costs more.
    pub(crate) const SCREENING_WORK: u64 = 200_000;
    pub(crate) const COUNT_SCREENING_WORK: u64 = 1_000_000;
    /// The conflicts of the solver in one instance: for a new claim, before a candidate from a structure, and before a long
    /// refutation.
    pub(crate) const CONFLICTS: [usize; 3] = [100, 400, 2_000];
    /// The work of a brief refutation, and of a long one.
    pub(crate) const BRIEF_WORK: u64 = 2_000_000;
    pub(crate) const LONG_WORK: u64 = 20_000_000;
}

/// The size of the candidates of inference. Only the last round has large ones.
pub(crate) mod templates {
    /// The maximum numbers of elements and of literals of a candidate.
    pub(crate) const MAX_ELEMENTS: usize = 4;
    pub(crate) const MAX_LITERALS: usize = 4;
    /// The number of indices of an array from which a candidate may have one further element.
    pub(crate) const MANY_INDICES: usize = 4;
    /// The maximum numbers in the last round.
    pub(crate) const LAST_MAX_ELEMENTS: usize = 5;
    pub(crate) const LAST_MAX_LITERALS: usize = 6;
}

/// Rounds of candidates with more and more defined atoms.
///
/// Some lemmas need such atoms. But each multiplies the candidates, so those with fewer are tried first.
pub(crate) mod atoms {
    /// The work of one round in the first pass, apart from successful refutations. If that ends a round, there is another pass with twice as much.
    pub(crate) const ROUND_WORK: u64 = 150_000_000;
    /// The ratio of the work on other properties to that on deadlocks, for which they then serve as lemmas.
    pub(crate) const INVARIANTS_SHARE: u64 = 2;
    /// The maximum number of variants of counts.
    pub(crate) const MAX_COUNTS: usize = 12;
    /// The maximum number of atoms from one source.
    pub(crate) const MAX_ATOMS: usize = 40;
    /// The maximum number of free names of an atom.
    pub(crate) const MAX_ANCHORS: usize = 3;
    /// The maximum number of subformulas of an atom.
    pub(crate) const MAX_SIZE: usize = 40;
    /// The number of literals that the use of derived fields counts as. They make refutations long.
    pub(crate) const PENALTY: usize = 2;
}

/// Candidates and refutations that follow the true cells of an array with many indices.
///
/// They are meant for models such as `relational/shard-pull.rws`.
pub(crate) mod wide_arrays {
    /// The number of indices from which an array is *wide*, like a set of messages.
    pub(crate) const WIDE_ARITY: usize = 3;
    /// The arity from which quantifiers follow the known values of a field, rather than try all its arguments.
    pub(crate) const WIDE: usize = 5;
}

/// Candidates and topology lemmas from the last model of a failed refutation.
///
/// They exclude exactly what has stopped the refutation. Examining a larger part of the model costs exponentially more.
pub(crate) mod structures {
    /// The number of elements of a structure that are examined.
    pub(crate) const MAX_EXAMINED_ELEMENTS: usize = 9;
    /// The number of components of a structure that are examined.
    pub(crate) const MAX_EXAMINED_COMPONENTS: usize = 9;
    /// The maximum number of components of a topology lemma.
    pub(crate) const MAX_WIDTH: usize = 4;
}

/// Attempts with one instance of the least-element principle at a time.
///
/// Several instances at once would distract the refutation. So each costs an attempt of its own.
pub(crate) mod least_elements {
    /// The maximum number of instances that are tried for one error.
    pub(crate) const MAX_TRIED: usize = 40;
    /// The work of one attempt: for goal-directed instantiation, and then for instantiation by term depth.
    pub(crate) const DIRECTED_WORK: u64 = 200_000;
    pub(crate) const ATTEMPT_WORK: u64 = 1_500_000;
    /// The maximum number of attempts for the obligation of a step. Most of these fail for other reasons.
    pub(crate) const MAX_STEP_ATTEMPTS: usize = 4;
    /// The number of attempts whose failures suggest candidates, and the maximum numbers of candidates and topology
    /// lemmas for each.
    pub(crate) const SUGGESTING_ATTEMPTS: usize = 4;
    pub(crate) const MAX_CANDIDATES: usize = 6;
    pub(crate) const MAX_TOPOLOGY_LEMMAS: usize = 6;
    /// The ratio of all work to that of failed attempts, below which an obligation gets none: with hints, and without.
    pub(crate) const HINTED_SHARE: u64 = 2;
    pub(crate) const SHARE: u64 = 5;
}

/// Induction along links.
///
/// It proves what holds for each component because it holds for its neighbor. Each attempt costs a run of the direct
/// engine.
pub(crate) mod links {
    /// The maximum number of sets of an abstraction.
    pub(crate) const MAX_SETS: usize = 12;
    /// The maximum number of abstractions of one formula.
    pub(crate) const MAX_FOCUSES: usize = 24;
    /// The work for a model of one abstraction in the sampled instances. Finding one takes about a tenth of it, whereas
    /// excluding all can cost more than the direct engine.
    pub(crate) const MODEL_WORK: u64 = 500_000;
    /// The budget checks of the direct engine for one abstraction.
    pub(crate) const MAX_CHECKS: u64 = 300;
    /// The work after which a formula gets no further abstraction.
    pub(crate) const FORMULA_WORK: u64 = 10_000_000;
}

/// The splits of a deadlock on a least member.
///
/// They prove that the component with the least value can move. Each split is a further obligation.
pub(crate) mod splits {
    /// The number of the largest instances whose samples rank the splits.
    pub(crate) const MAX_INSTANCES: usize = 6;
    /// The number of splits of one deadlock that are tried in a round.
    pub(crate) const MAX_CHOICES: usize = 2;
    /// The number of sets that a case may assume to be empty.
    pub(crate) const MAX_NESTING: usize = 2;
}
