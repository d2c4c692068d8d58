//! Lists the smallest patterns of components that no sample has, and keeps those that are proved to be impossible.
//!
//! Take three nodes of a tree. Each triple of each sample gives a row of truth values, for conditions such as `child(1, 0)`.
//! Many rows have that, and many have `child(2, 0)`, but none has both. So that pair is a candidate. `child(0, 1)` with
//! `child(2, 1)` is the same fact again, which a SAT solver notices before it costs a second proof.

use std::collections::{BTreeSet, HashMap};

use batsat::{BasicSolver, Lit, SolverInterface, lbool};
use fixedbitset::FixedBitSet;
use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::model::Relation;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;

use crate::fact::{Atom, Fact, Literal, WITNESS, Witness, component_types};
use crate::sample::Sample;
use crate::{Decided, MAX_FACTS, Search, is_transitive};

/// The maximum number of components of a fact, and of one that has a witness.
const MAX_WIDTH: usize = 3;
const MAX_WITNESSED_WIDTH: usize = 2;

/// The maximum number of conditions of a fact.
const MAX_CONDITIONS: usize = 4;

/// The number of rows, and of patterns, that count as one check of the budget.
const ROWS_PER_CHECK: usize = 50;
const PATTERNS_PER_CHECK: u64 = 500;

const LEFT: Relation = Relation::Tree(TreeRelation::Left);

/// A part of a pattern.
#[derive(Clone)]
enum Condition {
    Is(Literal),
    Lacks(Witness),
}

/// Adds the facts about these `relations` and the marks that do not follow from the known ones.
pub(crate) fn extend(
    facts: &mut Vec<Fact>,
    search: &mut Search<'_>,
    relations: &BTreeSet<Relation>,
) -> Result<(), Stop> {
    let max_width = if relations.is_empty() { 2 } else { MAX_WIDTH };
    for width in 0..=max_width {
        for types in component_types(search.protocol).into_iter().combinations_with_replacement(width) {
            // A new sample may show that a larger pattern is the impossible one.
            let earlier = facts.len();
            while !extend_for(&types, facts, search, relations)? {}

            // A later fact may imply an earlier one.
            let conditions = conditions(&types, search, relations);
            for position in (earlier..facts.len()).rev() {
                let fact = facts.remove(position);
                if !Known::new(&types, &conditions, facts).implies(&fact) {
                    facts.insert(position, fact);
                }
            }
        }
    }
    Ok(())
}

/// Adds the facts about components of these `types`. Returns `false` if it has ended early, because of a new sample.
fn extend_for(
    types: &[TypeId],
    facts: &mut Vec<Fact>,
    search: &mut Search<'_>,
    relations: &BTreeSet<Relation>,
) -> Result<bool, Stop> {
    let conditions = conditions(types, search, relations);
    let mut known = Known::new(types, &conditions, facts);

    let columns = Columns::new(types, &conditions, &search.samples.all, search.budget)?;
    for pattern in columns.missing_patterns(search.budget)? {
        let mut candidate = Fact { types: types.to_vec(), literals: Vec::new(), witnesses: Vec::new() };
        for position in pattern {
            match conditions[position].clone() {
                Condition::Is(literal) => candidate.literals.push(literal),
                Condition::Lacks(witness) => candidate.witnesses.push(witness),
            }
        }
        if facts.len() >= MAX_FACTS || known.implies(&candidate) {
            continue;
        }

        match search.decide(&candidate)? {
            Decided::Proved => {
                known.add(&candidate);
                facts.push(candidate);
            }
            Decided::Refuted => return Ok(false),
            // The variants of such a candidate would only fail again.
            Decided::Open => known.add(&candidate),
        }
    }
    Ok(true)
}

/// Returns the conditions on components of these `types`, apart from those about types that a relation never joins.
fn conditions(types: &[TypeId], search: &Search<'_>, relations: &BTreeSet<Relation>) -> Vec<Condition> {
    let Search { protocol, samples, .. } = search;
    let all_types = component_types(protocol);
    let mut atoms = Vec::new();
    let mut witnesses = Vec::new();

    // The order may single out a component by its type, as the last of a line.
    if types.is_empty() && all_types.len() > 1 && relations.contains(&LEFT) {
        witnesses.extend(all_types.iter().map(|&ty| Witness { ty, atoms: Vec::new() }));
    }

    for (mark, brackets) in protocol.overrides.iter().enumerate() {
        let Some(ty) = brackets.values.first().and_then(|(variable, _)| protocol.variables[*variable].owner)
        else {
            continue;
        };
        atoms.extend(
            types.iter().positions(|own| *own == ty).map(|component| Atom::Marked { mark, component }),
        );
        if types.is_empty() {
            witnesses.push(Witness { ty, atoms: vec![Atom::Marked { mark, component: WITNESS }] });
        }
    }

    for (&relation, (from, to)) in
        relations.iter().cartesian_product((0..types.len()).cartesian_product(0..types.len()))
    {
        let is_possible = from != to || !matches!(relation, Relation::Tree(_));
        if is_possible && (relation == LEFT || samples.joins(relation, types[from], types[to])) {
            atoms.push(Atom::Related(relation, from, to));
        }

        let Relation::Link(link) = relation else { continue };
        for &ty in &all_types {
            let leads_out = samples.joins(relation, types[from], ty);
            if from == to && leads_out {
                witnesses.push(Witness { ty, atoms: vec![Atom::Related(relation, from, WITNESS)] });
            }
            if from == to && samples.joins(relation, ty, types[to]) {
                witnesses.push(Witness { ty, atoms: vec![Atom::Related(relation, WITNESS, to)] });
            }

            // The first edge on the way to another component.
            for &onward in
                relations.iter().filter(|onward| from != to && leads_out && is_transitive(**onward))
            {
                let is_along = onward == Relation::Closure(link) || matches!(onward, Relation::Tree(_));
                if is_along && samples.joins(onward, ty, types[to]) {
                    let atoms =
                        vec![Atom::Related(relation, from, WITNESS), Atom::Related(onward, WITNESS, to)];
                    witnesses.push(Witness { ty, atoms });
                }
            }
        }
    }

    // A closure that adds no pair needs just the two facts that say so.
    if types.len() > 2 {
        atoms.retain(|atom| match *atom {
            Atom::Related(closure @ Relation::Closure(link), ..) => {
                !samples.agree(closure, Relation::Link(link))
            }
            _ => true,
        });
    }
    if types.len() > MAX_WITNESSED_WIDTH {
        witnesses.clear();
    }

    let mut conditions = Vec::new();
    for holds in [true, false] {
        conditions.extend(atoms.iter().map(|atom| Condition::Is(atom.is(holds))));
    }
    conditions.extend(witnesses.into_iter().map(Condition::Lacks));
    conditions
}

/// For each condition, the sampled tuples that satisfy it. Tuples that agree in all conditions count once.
struct Columns {
    rows: usize,
    columns: Vec<FixedBitSet>,
}

impl Columns {
    fn new(
        types: &[TypeId],
        conditions: &[Condition],
        samples: &[Sample],
        budget: &Budget,
    ) -> Result<Columns, Stop> {
        let mut rows = BTreeSet::new();
        for sample in samples {
            let mut count = 0;
            for tuple in sample.tuples(types) {
                let holds = |condition: &Condition| match condition {
                    Condition::Is(literal) => sample.holds(literal.atom, &tuple) == literal.holds,
                    Condition::Lacks(witness) => !sample.has_witness(witness, &tuple),
                };
                rows.insert(conditions.iter().map(holds).collect_vec());
                count += 1;
            }
            budget.spend((count / ROWS_PER_CHECK) as u64)?;
        }

        let mut columns = vec![FixedBitSet::with_capacity(rows.len()); conditions.len()];
        for (position, column) in columns.iter_mut().enumerate() {
            column.extend(rows.iter().positions(|row| row[position]));
        }
        Ok(Columns { rows: rows.len(), columns })
    }

    /// Returns the sets of conditions that no row satisfies, and of which none can be dropped. The smallest come first.
    fn missing_patterns(&self, budget: &Budget) -> Result<Vec<Vec<usize>>, Stop> {
        let mut missing = Vec::new();
        let mut visited = 0;
        let mut pending = vec![(Vec::new(), self.rows_of(&[]))];
        while let Some((pattern, rows)) = pending.pop() {
            if rows.is_clear() {
                let has_rows = |dropped: usize| {
                    !self.rows_of(&[&pattern[..dropped], &pattern[dropped + 1..]].concat()).is_clear()
                };
                if (0..pattern.len()).all(has_rows) {
                    missing.push(pattern);
                }
                continue;
            }

            let is_last = pattern.len() + 1 == MAX_CONDITIONS;
            for (next, column) in
                self.columns.iter().enumerate().skip(pattern.last().map_or(0, |last| last + 1))
            {
                let helps = if is_last { rows.is_disjoint(column) } else { !rows.is_subset(column) };
                if helps {
                    pending.push(([&pattern[..], &[next]].concat(), &rows & column));
                }
            }

            visited += self.columns.len() as u64;
            if visited >= 20 * PATTERNS_PER_CHECK {
                budget.spend(std::mem::take(&mut visited) / PATTERNS_PER_CHECK)?;
            }
        }
        missing.sort_by(|first, second| (first.len(), first).cmp(&(second.len(), second)));
        Ok(missing)
    }

    fn rows_of(&self, pattern: &[usize]) -> FixedBitSet {
        let mut rows = FixedBitSet::with_capacity(self.rows);
        rows.insert_range(..);
        for position in pattern {
            rows.intersect_with(&self.columns[*position]);
        }
        rows
    }
}

/// The known facts as clauses about one tuple of components.
struct Known<'a> {
    types: &'a [TypeId],
    solver: BasicSolver,
    atoms: HashMap<Atom, Lit>,
    witnesses: HashMap<Witness, Lit>,
}

impl<'a> Known<'a> {
    /// Begins with some `facts`, and with what holds by definition: `left of` is a total order, and a component of the tuple
    /// can be a witness.
    fn new(types: &'a [TypeId], conditions: &[Condition], facts: &[Fact]) -> Self {
        let mut known =
            Known { types, solver: BasicSolver::default(), atoms: HashMap::new(), witnesses: HashMap::new() };
        let left = |first, second| Atom::Related(LEFT, first, second);
        for [first, second] in (0..types.len()).array_combinations() {
            for holds in [true, false] {
                known.exclude(&[left(first, second).is(holds), left(second, first).is(holds)], &[]);
            }
        }
        for order in (0..types.len()).permutations(3) {
            known.exclude(
                &[[0, 1], [1, 2], [2, 0]].map(|[from, to]| left(order[from], order[to]).is(true)),
                &[],
            );
        }

        for condition in conditions {
            let Condition::Lacks(witness) = condition else { continue };
            for own in
                types.iter().positions(|ty| *ty == witness.ty).filter(|own| !witness.anchors().contains(own))
            {
                let component = |position| if position == WITNESS { own } else { position };
                let literals =
                    witness.atoms.iter().map(|atom| atom.renamed(component).is(true)).collect_vec();
                known.exclude(&literals, std::slice::from_ref(witness));
            }
        }
        facts.iter().for_each(|fact| known.add(fact));
        known
    }

    /// Adds a fact, for each choice of its components in the tuple.
    fn add(&mut self, fact: &Fact) {
        for chosen in (0..self.types.len()).permutations(fact.types.len()) {
            if chosen.iter().map(|position| &self.types[*position]).ne(&fact.types) {
                continue;
            }
            let rename = |atom: Atom| {
                atom.renamed(|position| if position == WITNESS { WITNESS } else { chosen[position] })
            };
            let literals =
                fact.literals.iter().map(|literal| rename(literal.atom).is(literal.holds)).collect_vec();
            let mut witnesses = fact.witnesses.clone();
            for atom in witnesses.iter_mut().flat_map(|witness| &mut witness.atoms) {
                *atom = rename(*atom);
            }
            self.exclude(&literals, &witnesses);
        }
    }

    fn exclude(&mut self, literals: &[Literal], witnesses: &[Witness]) {
        let mut clause = self.pattern(literals, witnesses).into_iter().map(|literal| !literal).collect();
        self.solver.add_clause_reuse(&mut clause);
    }

    /// Whether a fact about the whole tuple follows.
    fn implies(&mut self, fact: &Fact) -> bool {
        let pattern = self.pattern(&fact.literals, &fact.witnesses);
        self.solver.solve_limited(&pattern) == lbool::FALSE
    }

    /// Returns the solver's literals that say that all `literals` hold, and that none of the `witnesses` exists.
    fn pattern(&mut self, literals: &[Literal], witnesses: &[Witness]) -> Vec<Lit> {
        let mut fresh = || Lit::new(self.solver.new_var_default(), true);
        let mut pattern = Vec::new();
        for literal in literals {
            let atom = *self.atoms.entry(literal.atom).or_insert_with(&mut fresh);
            pattern.push(if literal.holds { atom } else { !atom });
        }
        for witness in witnesses {
            pattern.push(!*self.witnesses.entry(witness.clone()).or_insert_with(&mut fresh));
        }
        pattern
    }
}
