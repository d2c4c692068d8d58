//! Decides whether a state is novel, up to the identities of its components and the sizes of its numbers.
//!
//! A search of one instance takes each slot with its value as a feature. Samples come from many instances, so here a feature
//! belongs to a *view*. A view binds the operands of a variable at random, such as the fields of a message `m`, or the ends of a link. Its features
//! are tests like `m.kind` and `m.serial < m.client.serial`. Each view has its own [table](Combinations), the same as in that
//! search. So a state is novel if up to three features of one view have a new combination of values.

use std::collections::BTreeSet;

use indexmap::IndexSet;
use itertools::{Itertools, izip};
use paramcheck_base::index::IndexVec;
use paramcheck_base::random::Random;
use paramcheck_explicit::novelty::Combinations;
use paramcheck_rewriting_protocol::model::Relation;

use crate::model::evaluate::below;
use crate::model::fields::{FieldId, Storage};
use crate::model::types::{Kind, TypeRef, UNDEFINED, Value};
use crate::model::{Model, State, StepId};
use crate::tuning::novelty::{DRAWS, MAX_FEATURES, MAX_READS, MAX_TERMS, MAX_VALUES, PAIRS};

/// The maximum number of operands of a variable that a view binds or reads.
const MAX_OPERANDS: usize = 16;

/// The way in which a view gets some of its first terms.
#[derive(Clone, PartialEq, Eq, Hash)]
enum Source {
    Member(FieldId),
    Values(Vec<TypeRef>),
}

/// A bound value, or a read whose operands are earlier terms.
#[derive(Clone, PartialEq)]
struct Term {
    read: Option<(FieldId, Vec<usize>)>,
    ty: TypeRef,
    /// The number of its reads.
    size: usize,
    /// Whether it depends on a bound value. The others belong to the view that binds nothing.
    is_own: bool,
}

/// The difference of two terms, as far as it is between two bounds. A *position* is that of a term, or [`ZERO`].
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Feature {
    positions: [u8; 2],
    bounds: [i8; 2],
    /// The bits of the result that count. With only the lowest, an order becomes an equation.
    mask: u8,
}

/// The position that always has the value 0.
const ZERO: u8 = u8::MAX;

/// A table with an entry for each byte, such as the position of a term.
type Row<T> = [T; 1 << u8::BITS];

struct View {
    sources: Vec<Source>,
    /// The reads that some feature needs, each with its position.
    reads: Vec<(usize, FieldId, Vec<usize>)>,
    features: Vec<Feature>,
    seen: Seen,
    /// Whether each step assigns a variable that it reads.
    is_affected: IndexVec<StepId, bool>,
}

/// The values that the features of one view have had.
struct Seen {
    combinations: Combinations,
    /// The number in that table of each value of each feature, from 1. It is 0 until the value occurs.
    numbers: Vec<Row<u8>>,
    greatest_number: u8,
    /// The numbers of the values in the last recorded state.
    latest: Vec<usize>,
    /// Those among them that the state before did not have.
    changed: Vec<usize>,
}

impl Seen {
    fn new(features: usize) -> Seen {
        Seen {
            combinations: Combinations::new(usize::from(MAX_VALUES) + 1, usize::MAX),
            numbers: vec![[0; _]; features],
            greatest_number: 0,
            latest: vec![0; features],
            changed: Vec::new(),
        }
    }

    /// Records the `values` of the features, and returns whether they have a new combination.
    fn record(&mut self, values: impl Iterator<Item = u8>) -> bool {
        self.changed.clear();
        for (value, numbers, latest) in izip!(values, &mut self.numbers, &mut self.latest) {
            let number = &mut numbers[usize::from(value)];
            if *number == 0 {
                self.greatest_number = MAX_VALUES.min(self.greatest_number + 1);
                *number = self.greatest_number;
            }
            if *latest != usize::from(*number) {
                *latest = usize::from(*number);
                self.changed.push(*latest);
            }
        }
        !self.changed.is_empty() && self.combinations.record(&self.latest, &self.changed).is_some()
    }
}

/// The combinations of features that the states so far have had.
pub(super) struct Novelty {
    views: Vec<View>,
}

/// Lists the variables that a view may read.
fn variables(model: &Model<'_>) -> Vec<FieldId> {
    let mut variables = Vec::new();
    for (id, field) in model.fields.enumerate() {
        if matches!(field.storage, Storage::Cells { .. } | Storage::Members { .. })
            && field.operands.len() <= MAX_OPERANDS
            && !model.protocol.parameters.variables.contains(&id.variable())
        {
            variables.push(id);
        }
    }
    variables
}

impl Novelty {
    pub(super) fn new(model: &Model<'_>, random: &mut Random) -> Novelty {
        let mut sources = Vec::new();
        for id in variables(model) {
            let field = &model.fields[id];
            if field.is_set() {
                sources.push(Source::Member(id));
            } else if !field.operands.is_empty() {
                sources.push(Source::Values(field.operands.clone()));
            }
        }
        for (id, field) in model.fields.enumerate() {
            if let Storage::Tuples { relation: Some(Relation::Link(_)), .. } = field.storage {
                sources.push(Source::Member(id));
            }
        }
        let sources = sources.into_iter().unique().collect_vec();

        let mut scopes = vec![Vec::new()];
        scopes.extend(sources.iter().map(|source| vec![source.clone()]));
        for _ in 0..PAIRS {
            scopes.push(
                [random.choose(&sources), random.choose(&sources)].into_iter().flatten().cloned().collect(),
            );
        }
        let views = scopes.into_iter().filter_map(|sources| View::new(model, sources, random)).collect();
        Novelty { views }
    }

    /// Records the state after a step, and returns whether it is novel.
    pub(super) fn record(
        &mut self,
        model: &Model<'_>,
        step: StepId,
        state: &State,
        random: &mut Random,
    ) -> bool {
        let mut is_novel = false;
        let mut values: Row<Value> = [0; _];
        for view in &mut self.views {
            if !view.is_affected[step] || view.evaluate(model, state, random, &mut values).is_none() {
                continue;
            }

            is_novel |= view.seen.record(view.features.iter().map(|feature| feature.value(&values)));
            model
                .effort
                .count((2 * view.reads.len() + view.features.len() / 2 + 8 * view.seen.changed.len()) / 3);
        }
        is_novel
    }
}

impl Feature {
    fn new(positions: [usize; 2], bounds: [i8; 2]) -> Feature {
        Feature { positions: positions.map(|position| position as u8), bounds, mask: u8::MAX }
    }

    fn value(self, values: &Row<Value>) -> u8 {
        let [left, right] = self.positions.map(|position| values[usize::from(position)]);
        (left - right).max(self.bounds[0].into()).min(self.bounds[1].into()) as u8 & self.mask
    }
}

impl View {
    fn new(model: &Model<'_>, sources: Vec<Source>, random: &mut Random) -> Option<View> {
        let terms = terms(model, &sources);
        let offered = weighted_features(model, &terms);
        let mut features = IndexSet::new();
        for _ in 0..DRAWS {
            features.insert(*random.choose(&offered)?);
        }
        features.truncate(MAX_FEATURES);

        let mut needed: BTreeSet<usize> =
            features.iter().flat_map(|feature| feature.positions).map(usize::from).collect();
        let mut reads = Vec::new();
        for (position, term) in terms.into_iter().enumerate().rev() {
            if let Some((field, operands)) = term.read
                && needed.contains(&position)
            {
                needed.extend(&operands);
                reads.insert(0, (position, field, operands));
            }
        }

        let is_read = |field: &FieldId| {
            sources.contains(&Source::Member(*field)) || reads.iter().any(|(_, read, _)| read == field)
        };
        let is_affected = model.steps.iter().map(|step| step.assigned.iter().any(is_read)).collect();
        let seen = Seen::new(features.len());
        Some(View { sources, reads, features: features.into_iter().collect(), seen, is_affected })
    }

    /// Computes the `values` of the terms for a random binding, unless there is none.
    fn evaluate(
        &self,
        model: &Model<'_>,
        state: &State,
        random: &mut Random,
        values: &mut Row<Value>,
    ) -> Option<()> {
        let mut unbound = values.iter_mut();
        for source in &self.sources {
            match source {
                Source::Member(set) => {
                    let mut members = model.members(*set, state);
                    let member = members.nth(below(random, members.len()))?;
                    member.iter().zip(&mut unbound).for_each(|(field, value)| *value = (*field).into());
                }
                Source::Values(types) => {
                    for (ty, value) in types.iter().zip(&mut unbound) {
                        let all = model.stored_values(*ty, state);
                        // The greatest of these numbers is not in use yet.
                        let count = all.len() - usize::from(model.types[*ty].is_unbounded());
                        *value = (count > 0).then(|| all.get(below(random, count)))?;
                    }
                }
            }
        }

        let mut operands = [0; MAX_OPERANDS];
        for (position, field, positions) in &self.reads {
            let mut least = 0;
            for (operand, position) in operands.iter_mut().zip(positions) {
                *operand = values[*position];
                least = least.min(*operand);
            }
            values[*position] =
                if least < 0 { UNDEFINED } else { model.read(*field, &operands[..positions.len()], state) };
        }
        Some(())
    }
}

/// Lists the values that some sources bind, and the reads below them.
fn terms(model: &Model<'_>, sources: &[Source]) -> Vec<Term> {
    let mut terms = Vec::new();
    for source in sources {
        let types = match source {
            Source::Member(set) => &model.fields[*set].operands,
            Source::Values(types) => types,
        };
        terms.extend(types.iter().map(|ty| Term { read: None, ty: *ty, size: 0, is_own: true }));
    }

    for _ in 0..MAX_READS {
        let earlier = terms.clone();
        for id in variables(model) {
            let field = &model.fields[id];
            let fitting = |ty: &TypeRef| {
                let is_fitting = |term: &Term| {
                    model.types[*ty].declared.includes(&model.types[model.types[term.ty].plain].declared)
                };
                earlier.iter().positions(is_fitting).take(3).collect_vec()
            };
            for operands in field.operands.iter().map(fitting).multi_cartesian_product().take(4) {
                let size = 1 + operands.iter().map(|operand| earlier[*operand].size).sum::<usize>();
                let is_own = sources.is_empty() || operands.iter().any(|operand| earlier[*operand].is_own);
                let term = Term { read: Some((id, operands)), ty: field.ty, size, is_own };

                let is_trivial = field.is_set() && size == 1;
                if size <= MAX_READS
                    && !is_trivial
                    && terms.len() < MAX_TERMS * sources.len().max(1)
                    && !terms.contains(&term)
                {
                    terms.push(term);
                }
            }
        }
    }
    terms
}

/// Lists the features of some terms. The simpler one is, the more often it is listed.
fn weighted_features(model: &Model<'_>, terms: &[Term]) -> Vec<Feature> {
    let mut features = Vec::new();
    let mut offer = |feature: Feature, weight: usize, size: usize| {
        features.extend(std::iter::repeat_n(feature, weight.saturating_sub(size).max(1)));
    };

    for (position, term) in terms.iter().enumerate() {
        let ty = &model.types[term.ty];
        let own = |bounds: [i8; 2]| Feature::new([position, ZERO.into()], bounds);
        match ty.kind {
            _ if !term.is_own => {}
            Kind::Enumeration => offer(own([i8::MIN, i8::MAX]), 9, term.size),
            Kind::Bool | Kind::SmallRange => offer(own([i8::MIN, i8::MAX]), 5, term.size),
            _ if ty.declared.is_optional => offer(own([-1, 0]), 5, term.size),
            _ if ty.is_ordered() => offer(own([0, 1]), 5, term.size),
            _ => {}
        }

        for (earlier, other) in terms[..position].iter().enumerate() {
            if (term.is_own || other.is_own) && model.types[other.ty].sort == ty.sort && !ty.is_finite() {
                let order = Feature::new([position, earlier], [-1, 1]);
                offer(
                    if ty.is_ordered() { order } else { Feature { mask: 1, ..order } },
                    5,
                    term.size + other.size,
                );
            }
        }
    }
    features
}
