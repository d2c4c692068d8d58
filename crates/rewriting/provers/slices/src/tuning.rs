//! The tuning constants of inference from slices, with one module for each part.
//!
//! They affect which lemmas are found and how fast, but not soundness. Work is in the units of the clause engine's `Effort`, of
//! which a million take about 20 ms. The models are in `tests/cases/rewriting/services`.

/// The small instances, and the room in their states.
pub(crate) mod instances {
    use crate::model::types::Value;
    use crate::symbolic::Bounds;

    /// The sizes of an instance in which obligations are tested.
    pub(crate) struct Test {
        /// The number of components of a type that the model counts, and of any other.
        pub(crate) counted: usize,
        pub(crate) others: usize,
        pub(crate) bounds: Bounds,
    }

    const fn test(counted: usize, others: usize, number: Value, members: usize) -> Test {
        Test { counted, others, bounds: Bounds { number, members } }
    }

    /// The tests for a model with counts, for one with links or interactions, and for any other. A majority of three differs
    /// from one of four, and a ring of two from a longer one.
    pub(crate) const QUORUM_TESTS: [Test; 5] =
        [test(3, 2, 3, 2), test(4, 2, 3, 3), test(2, 3, 4, 3), test(1, 2, 3, 2), test(3, 3, 3, 2)];
    pub(crate) const TOPOLOGY_TESTS: [Test; 3] = [test(3, 3, 3, 2), test(2, 2, 3, 2), test(1, 1, 3, 2)];
    pub(crate) const PLAIN_TESTS: [Test; 2] = [test(2, 2, 3, 2), test(3, 3, 4, 3)];

    /// A further test for a model with links or interactions, and how often its shape is drawn. A tree of four may be a path or
    /// a star.
    pub(crate) const SHAPE_TEST: Test = test(4, 4, 3, 2);
    pub(crate) const SHAPE_DRAWS: usize = 8;

    /// The further slots of a set whose members a guard counts. With two slots, two quorums of votes cannot exist.
    pub(crate) const COUNTED_SLOTS: usize = 3;

    /// The number of shapes that are drawn for the runs.
    pub(crate) const SAMPLED_SHAPES: usize = 60;

    /// The sizes that are drawn for a counted type, and for the others if there are up to two types or more. A run through
    /// many components stays shallow.
    pub(crate) const COUNTED_SIZES: [usize; 8] = [1, 2, 3, 3, 3, 3, 4, 5];
    pub(crate) const FEW_TYPES_SIZES: [usize; 7] = [1, 2, 2, 2, 3, 3, 4];
    pub(crate) const MANY_TYPES_SIZES: [usize; 7] = [1, 1, 1, 2, 2, 2, 3];
    /// The same for up to two types with links or interactions. A node with a parent and a child needs three.
    pub(crate) const TOPOLOGY_SIZES: [usize; 7] = [1, 2, 3, 3, 3, 4, 4];

    /// The maximum number of components of one type, which must fit the bits of a byte.
    pub(crate) const MAX_COMPONENTS: usize = 8;
    /// The maximum number of the steps that stand for interactions.
    pub(crate) const MAX_INTERACTIONS: usize = 60;
    /// The maximum number of members of a set, and of bytes in a state.
    pub(crate) const MAX_MEMBERS: usize = 16;
    pub(crate) const MAX_WIDTH: usize = 8_000;

    /// The greatest stored number of a type that indexes something, and of any other.
    pub(crate) const GREATEST_INDEX: Value = 6;
    pub(crate) const GREATEST_NUMBER: Value = 40;
    /// The number of the values with which a parameter starts, and of those that a number prefers if it starts with `any`.
    pub(crate) const PARAMETER_VALUES: usize = 5;
    pub(crate) const FREE_NUMBERS: usize = 3;
}

/// The random runs.
pub(crate) mod runs {
    /// The work before the first lemma. Afterward, the runs get one in `SHARE` parts of all work.
    pub(crate) const FIRST_WORK: u64 = 20_000_000;
    pub(crate) const SHARE: u64 = 4;
    /// The runs end once they have found no sample for this much work, and for as long as they had run before.
    pub(crate) const PATIENCE: u64 = 1_000_000;
    /// The maximum number of samples, and of their bytes.
    pub(crate) const MAX_SAMPLES: usize = 60_000;
    pub(crate) const MAX_BYTES: usize = 100 << 20;
    /// The number of initial states that are drawn for each shape.
    pub(crate) const STARTS: usize = 8;
    /// One in this many runs begins at an initial state. So do all, until there are `MIN_SEEDS` novel states.
    pub(crate) const FRESH_RUNS: usize = 12;
    pub(crate) const MIN_SEEDS: usize = 200;
    /// The mean number of steps after which a run draws new weights.
    pub(crate) const PHASE: usize = 25;
    /// One in this many states is kept although it is not novel.
    pub(crate) const THINNING: usize = 12;
    /// The runs that test a candidate examine one in this many states for novelty, which costs more than a step.
    pub(crate) const HUNT_THINNING: usize = 4;
}

/// The novelty of a state. Without it, false lemmas about `scheduler.rws` survive.
pub(crate) mod novelty {
    /// The number of the views that bind the operands of two variables.
    pub(crate) const PAIRS: usize = 4;
    /// The number of draws for the features of a view, and the maximum number of different ones that it keeps.
    pub(crate) const DRAWS: usize = 96;
    pub(crate) const MAX_FEATURES: usize = 28;
    /// The maximum number of values of all its features. Further ones count as the last.
    pub(crate) const MAX_VALUES: u8 = 127;
    /// The maximum number of terms for the operands of one variable, and of reads in one term.
    pub(crate) const MAX_TERMS: usize = 40;
    pub(crate) const MAX_READS: usize = 3;
}

/// The costs of the parts of a lemma. The cheapest lemma is the one that is most likely to be true and useful.
pub(crate) mod costs {
    /// A cost, in hundredths of a literal.
    pub(crate) type Cost = i32;

    pub(crate) const LITERAL: Cost = 100;
    /// The further cost of a literal that holds in the counterexample, although the step has not tested it.
    pub(crate) const ACCIDENT: Cost = 140;
    /// The further costs of `!=`, of a comparison with an offset, and of a list of numbers.
    pub(crate) const DIFFERENCE: Cost = 5;
    pub(crate) const OFFSET: Cost = 150;
    pub(crate) const LISTED_NUMBERS: Cost = 30;

    pub(crate) const CONSTANT: Cost = 7;
    pub(crate) const READ: Cost = 15;
    /// The cost of reading a set or a definition.
    pub(crate) const COMPOUND_READ: Cost = 45;

    /// The cost of a binder over components or members, that over other values, and the further cost for each earlier binder.
    pub(crate) const BINDER: Cost = 100;
    pub(crate) const INDEX_BINDER: Cost = 80;
    pub(crate) const EARLIER_BINDER: Cost = 25;
    /// The cost of an invented count, besides its literals.
    pub(crate) const COUNT: Cost = 400;

    /// The bounds on the cost that are tried, one literal apart. After `DOUBTFUL`, the claim itself is tested on further runs.
    pub(crate) const LEAST: Cost = 250;
    pub(crate) const DOUBTFUL: Cost = 550;
    pub(crate) const GREATEST: Cost = 1_550;
}

/// The terms and the literals for one slice.
pub(crate) mod vocabulary {
    use super::costs::Cost;

    /// The maximum number of binders of a lemma before its generalization, and of the bindings that are tried.
    pub(crate) const MAX_BINDERS: usize = 4;
    pub(crate) const MAX_BINDINGS: usize = 2_000;
    /// The maximum number of terms and of literals for one binding.
    pub(crate) const MAX_TERMS: usize = 70;
    pub(crate) const MAX_LITERALS: usize = 250;
    /// The maximum depth of a term, and its maximum number of reads.
    pub(crate) const MAX_DEPTH: usize = 4;
    pub(crate) const MAX_READS: Cost = 6;
    /// The maximum number of ways to write one operand of a place, and all its operands.
    pub(crate) const OPERANDS: usize = 3;
    pub(crate) const TUPLES: usize = 12;
}

/// Invented counts, which `read-write.rws` needs.
pub(crate) mod counts {
    /// The maximum number of binders around a count, and of literals inside it.
    pub(crate) const MAX_COUNTING_BINDERS: usize = 3;
    pub(crate) const MAX_CONJUNCTS: usize = 3;
    /// The maximum number of literals to choose from, and of counts that are tried for one binding.
    pub(crate) const MAX_LITERALS: usize = 40;
    pub(crate) const MAX_SHORTAGES: usize = 60;
}

/// The tables of the scopes.
pub(crate) mod tables {
    /// The number of rows with which a table begins, and that at which it is no longer used.
    pub(crate) const FIRST_ROWS: usize = 2_048;
    pub(crate) const MAX_ROWS: usize = 3 * FIRST_ROWS;
    /// The number of the latest samples that have refuted a candidate, each of which gets two of the first rows.
    pub(crate) const TELLING_SAMPLES: usize = 400;
    /// The maximum number of rows that are kept as equal to the counterexample.
    pub(crate) const MAX_LOOKALIKES: usize = 48;
    /// The maximum number of branchings in the search for one hitting set.
    pub(crate) const MAX_BRANCHINGS: usize = 3_000;
    /// The memory beyond which all tables are dropped.
    pub(crate) const MAX_TABLE_BYTES: usize = 200 << 20;
}

/// The test of a candidate.
pub(crate) mod testing {
    /// The number of random samples that come first.
    pub(crate) const FIRST_SAMPLES: usize = 3_000;
    /// The number of the steps from the samples that violate only one literal, and of such samples for each literal.
    pub(crate) const HUNT_STEPS: usize = 1_500;
    pub(crate) const NEAR_MISSES: usize = 60;
}

/// The work on obligations.
pub(crate) mod obligations {
    /// The maximum number of conflicts of a query in the first instance, and in the others.
    pub(crate) const FIRST_CONFLICTS: usize = 3_000;
    pub(crate) const LATER_CONFLICTS: usize = 300;
    /// The maximum work for one counterexample, and for the search for one lemma.
    pub(crate) const QUERY_WORK: u64 = 25_000_000;
    pub(crate) const SEPARATION_WORK: u64 = 75_000_000;
    /// The maximum number of gates for one instance.
    pub(crate) const MAX_GATES: usize = 3_000_000;
    /// The number of times that a property may be stuck.
    pub(crate) const CHANCES: usize = 3;
}
