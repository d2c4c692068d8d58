//! Turns a part of a bad cube that contains no sample into a clause, by making it as large as the samples allow.
//!
//! This is the approximation step of Conchon, Goel, Krstić, Mebsout and Zaïdi (FMCAD 2013).
//!
//! In a large model, one wrong candidate can lead to hundreds of others before a step refutes it. So the attempt `backward`
//! becomes *cautious* after several wrong candidates, and `backward-long` is cautious from the start. That has these effects:
//!
//! - The walks after a wrong candidate begin at the sample that has refuted it.
//! - A candidate that needs no links also tries to do without the order of the components.
//! - Among literals of the same kind, those whose variables have most often been in wrong candidates are dropped first. So the
//!   order of declarations matters little.
//! - A candidate with many literals keeps those that it shares with the clause that needs it, except for references.
//! - Values are added only to candidates with at most one element. In every other restart, they are added to none.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_logic::formula::{FALSE, Mask, TRUE};
use paramcheck_rewriting_logic::theory::Meaning;
use paramcheck_rewriting_rules::error::structure::Relation;

use super::discharge::Context;
use super::{Caution, Interrupt, Role, Search};
use crate::Obstacle;
use crate::cover::Escape;
use crate::cube::{Cube, ElementSet, Elements, Literal, Pattern, bits, is_static, set_of, target};
use crate::samples::{Among, Hit};
use crate::tuning::caution::LONG_CANDIDATE;
use crate::tuning::distant_components::MAX_EMBEDDINGS;
use crate::tuning::variants::CANDIDATES_PER_ABSTRACT_SAMPLE;

/// An escape with all relations among its components. Its components come first, and all its values are held.
pub(super) struct Leaf {
    pub(super) cube: Cube,
    /// The element of the bad cube that each element stands for.
    pub(super) elements: Elements,
    /// The bad cube, and what the clauses add to it without a choice.
    to_block: Cube,
    implied: Cube,
}

/// The kinds of literals, in the order in which they are dropped. Relations that hold of many pairs come last, because
/// they give clauses that carry over along a chain or a tree.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Chosen,
    NegatedLink,
    Witness,
    Implied,
    Variable,
    Link,
    Order,
    Above,
}

/// A cube that grows.
struct Candidate<'a, 's> {
    search: &'a Search<'s>,
    among: Among,
    cube: Cube,
    dropped: ElementSet,
}

impl Candidate<'_, '_> {
    fn is_empty(&self, cube: &Cube, dropped: ElementSet) -> Result<bool, Stop> {
        let Search { theory, samples, effort, .. } = self.search;
        effort.spend(20 + 8 * cube.literals.len())?;
        Ok(!samples.intersect(theory, &cube.without(theory, dropped), self.among, effort))
    }

    fn drop_elements(&mut self) -> Result<(), Stop> {
        for &element in self.cube.essential(&self.search.theory, self.dropped).iter().rev() {
            if self.is_empty(&self.cube, self.dropped | 1 << element)? {
                self.dropped |= 1 << element;
            }
        }
        self.cube.literals.retain(|literal| set_of(literal.place.arguments()) & self.dropped == 0);
        Ok(())
    }

    /// Drops all of `literals` if that is possible, and returns whether it is.
    fn drop_all(&mut self, literals: &[Literal]) -> Result<bool, Stop> {
        let cube = self.cube.filtered(|literal| !literals.contains(literal));
        let is_possible =
            cube.literals.len() == self.cube.literals.len() || self.is_empty(&cube, self.dropped)?;
        if is_possible {
            self.cube = cube;
        }
        Ok(is_possible)
    }

    /// Drops as many of `literals` as possible, the first ones first.
    fn drop_most(&mut self, literals: &[Literal]) -> Result<(), Stop> {
        if !self.drop_all(literals)? && literals.len() > 1 {
            let (first, second) = literals.split_at(literals.len() / 2);
            self.drop_most(first)?;
            self.drop_most(second)?;
        }
        Ok(())
    }

    /// Adds values to the masks. A value of the cube remains held.
    fn widen(&mut self) -> Result<(), Stop> {
        let theory = &self.search.theory;
        (self.cube, self.dropped) = (self.cube.without(theory, self.dropped), 0);
        for position in 0..self.cube.literals.len() {
            let Literal { place, mask } = self.cube.literals[position];
            for value in self.cube.values(theory, place).into_iter().filter(|value| value & mask == 0) {
                let mut wider = self.cube.clone();
                wider.literals[position].mask |= value;
                if self.is_empty(&wider, 0)? {
                    self.cube = wider;
                }
            }
        }
        Ok(())
    }
}

impl<'s> Search<'s> {
    /// Completes an escape from `to_block`. If no instance has its relations, adds a clause or an instance instead.
    pub(super) fn complete(
        &mut self,
        to_block: &Cube,
        Escape { mut cube, implied }: Escape,
    ) -> Result<Option<Leaf>, Interrupt> {
        let theory = &self.theory;
        // Clauses never say that a witness variable is true.
        cube.literals.retain(|literal| {
            literal.mask == FALSE || theory.fields[literal.place.field()].witness().is_none()
        });

        for value in cube.elements().filter(|element| !theory.is_component(to_block.sort(*element))) {
            let may_hold = |literal: &&mut Literal| {
                literal.targets().contains(&value) && literal.mask & target(value) != 0
            };
            if !cube.holds(value)
                && let Some(literal) = cube.literals.iter_mut().find(may_hold)
            {
                literal.mask = target(value);
            }
        }

        let elements = cube.essential(theory, 0);
        let [mut cube, to_block, implied] =
            [&cube, to_block, &implied].map(|cube| cube.select(theory, &elements));

        let shape = cube.shape(theory);
        let limit = if self.relations.is_empty() { 1 } else { MAX_EMBEDDINGS };
        let places = self.relations.iter().flat_map(|relation| shape.places(theory, *relation)).collect_vec();
        let holds = |hit: &Hit, place| {
            self.samples.instances[hit.instance]
                .relation(theory, Literal { place, mask: TRUE }.renamed(&hit.image))
                == Some(true)
        };

        // Components that are far apart give the most general clauses.
        let links =
            places.iter().filter(|place| matches!(theory.fields[place.field()].meaning, Meaning::Bound(_)));
        let hits =
            self.samples.hits(theory, &Pattern::new(theory, &shape), Among::Shapes, limit, &self.effort);
        let Some(hit) =
            hits.into_iter().min_by_key(|hit| links.clone().filter(|place| holds(hit, **place)).count())
        else {
            self.exclude_shape(&Leaf { cube: shape, elements, to_block, implied })?;
            return Ok(None);
        };

        for &place in &places {
            cube.restrict(theory, Literal { place, mask: if holds(&hit, place) { TRUE } else { FALSE } });
        }
        Ok(Some(Leaf { cube, elements, to_block, implied }))
    }

    /// Proves that no instance has a shape, or opens one that may have it. Returns whether either has succeeded.
    pub(crate) fn decide_shape(&mut self, shape: &Cube) -> Result<bool, Stop> {
        match self.exclude(shape.clone()) {
            Ok(Some(start)) => self.add_topology_lemma(shape.clone(), start),
            Ok(None) => {}
            Err(Interrupt::Stopped(stop)) => return Err(stop),
            Err(Interrupt::Refuted | Interrupt::Paused | Interrupt::Ends(_)) => return Ok(false),
        }
        Ok(true)
    }

    /// Adds a clause that has only relations, and so is proved by `start`.
    fn add_topology_lemma(&mut self, cube: Cube, start: crate::cover::ClauseId) {
        let owner = self.add(Role::Invariant, cube.clone());
        let region = cube.into();
        let to_block = self.bad_cubes.push(super::BadCube {
            owner,
            origin: super::Origin::Start,
            region,
            arguments: Elements::new(),
            used: Some(smallvec::smallvec![start]),
        });
        (self.clauses[owner].bad_cubes, self.clauses[owner].is_proved) = (Some(vec![to_block]), true);
        (self.clauses[start].bad_cubes, self.clauses[start].is_proved) = (Some(Vec::new()), true);
        self.live.push(owner);
    }

    /// Whether the attempt has had too many abstract samples. A long search may have a few more, from its unlucky
    /// candidates.
    pub(crate) fn has_too_many_abstract_samples(&self) -> bool {
        let extra = self.candidates / CANDIDATES_PER_ABSTRACT_SAMPLE;
        self.attempt.max_abstract_samples.is_some_and(|most| self.forced.len() > most + extra)
    }

    fn count_candidate(&mut self) -> Result<(), Stop> {
        self.candidates += 1;
        let must_end = self.candidates > self.attempt.max_candidates
            || self.has_too_many_abstract_samples()
            || self.lacks_samples();
        if must_end { Err(Stop::Work) } else { Ok(()) }
    }

    fn rank(&self, leaf: &Leaf, Literal { place, mask }: Literal) -> Rank {
        let field = &self.theory.fields[place.field()];
        match field.meaning {
            Meaning::Variable { .. } | Meaning::Less if leaf.to_block.get(place) != Mask::MAX => {
                Rank::Variable
            }
            Meaning::Variable { .. } | Meaning::Less if leaf.implied.get(place) != Mask::MAX => Rank::Implied,
            Meaning::Variable { .. } | Meaning::Less => Rank::Chosen,
            Meaning::Witness(_) => Rank::Witness,
            Meaning::Tree(Relation::Above) => Rank::Above,
            Meaning::Tree(_) | Meaning::Closure(_) => Rank::Order,
            _ if field.arguments.len() == 1 => Rank::Order,
            _ if mask == FALSE => Rank::NegatedLink,
            _ => Rank::Link,
        }
    }

    /// Returns the priority of a literal within its rank. Candidates made of literals with a high one are rarely wrong.
    fn priority(&self, Literal { place, mask }: Literal) -> u64 {
        if self.is_cautious() {
            return self.reliability.of(place.field());
        }
        let all = self.theory.fields[place.field()].range.all();
        u64::from(64 * (mask & all).count_ones() / all.count_ones())
    }

    /// Drops elements and literals of the leaf while its cube contains none of these samples.
    fn minimize(&self, leaf: &Leaf, among: Among) -> Result<Candidate<'_, 's>, Stop> {
        let rank = |literal: &Literal| self.rank(leaf, *literal);
        let mut literals = leaf.cube.literals.clone();
        literals.sort_by_cached_key(|literal| (rank(literal), self.priority(*literal)));
        let with_rank = |ranks: &[Rank]| {
            literals.iter().copied().filter(|literal| ranks.contains(&rank(literal))).collect_vec()
        };

        let mut candidate = Candidate { search: self, among, cube: leaf.cube.clone(), dropped: 0 };
        candidate.drop_all(&with_rank(&[Rank::Chosen]))?;

        // A clause with links may be true only because they close a small instance, and one with an order only because
        // such an instance has few components on either side.
        if among != Among::Shapes {
            let has_no_links = candidate.drop_all(&with_rank(&[Rank::Link, Rank::NegatedLink]))?;
            if has_no_links && self.is_cautious() {
                candidate.drop_all(&with_rank(&[Rank::Order]))?;
            }
        }

        candidate.drop_elements()?;
        for group in literals.chunk_by(|first, second| rank(first) == rank(second)) {
            candidate.drop_most(group)?;
        }
        candidate.drop_elements()?;
        Ok(candidate)
    }

    /// Returns a large cube that contains the leaf and none of these samples.
    fn generalize(&self, leaf: &Leaf, among: Among) -> Result<Cube, Stop> {
        let mut candidate = self.minimize(leaf, among)?;
        candidate.widen()?;
        Ok(candidate.cube.without(&self.theory, 0))
    }

    /// Like [`Self::generalize`], for a leaf of a cube that must be blocked for `owner`. It trusts the samples
    /// less: a cube with many literals or several elements often misses them by chance.
    fn generalize_cautiously(&self, leaf: &Leaf, owner: &Cube) -> Result<Cube, Stop> {
        let theory = &self.theory;
        let mut candidate = self.minimize(leaf, Among::All)?;

        // The owner has needed these literals to avoid some sample, and the step has not changed them.
        if candidate.cube.literals.len() >= LONG_CANDIDATE {
            for &literal in &leaf.to_block.literals {
                let is_variable =
                    matches!(theory.fields[literal.place.field()].meaning, Meaning::Variable { .. });
                if is_variable
                    && !literal.place.is_reference()
                    && owner.literals.contains(&literal.renamed(&leaf.elements))
                {
                    candidate.cube.restrict(theory, literal);
                }
            }
        }

        let elements = candidate.cube.essential(theory, candidate.dropped);
        if elements.len() <= 1 && self.attempt.caution != Caution::Strict {
            candidate.widen()?;
        }
        Ok(candidate.cube.without(theory, candidate.dropped))
    }

    /// Adds a clause against a leaf of relations that no sampled instance has, or else an instance.
    fn exclude_shape(&mut self, leaf: &Leaf) -> Result<(), Interrupt> {
        let mut shape = self.generalize(leaf, Among::Shapes)?;
        self.count_candidate()?;
        let mut excluded = self.exclude(shape.clone());

        // The instance that refutes the generalization may be too large to sample, as in `classic/abp-chain.rws`.
        if matches!(excluded, Err(Interrupt::Ends(_))) && shape != leaf.cube {
            shape = leaf.cube.clone();
            excluded = self.exclude(shape.clone());
        }
        if let Some(start) = excluded? {
            self.add_topology_lemma(shape, start);
        }
        Ok(())
    }

    /// Adds a clause that covers a part of `leaf`, which contains no sample, or else a larger instance.
    pub(super) fn add_candidate(&mut self, context: Context, leaf: &Leaf) -> Result<(), Interrupt> {
        self.count_candidate()?;
        let mut cube = if self.is_cautious() {
            self.generalize_cautiously(leaf, &self.clauses[context.owner].cube)?
        } else {
            self.generalize(leaf, Among::All)?
        };
        if cube.width(&self.theory) > self.attempt.max_width {
            cube = match self.attempt.is_bounded && !context.is_deadlock {
                true => self.narrow(context, leaf)?,
                false => return Err(Obstacle::Width(cube.export()).into()),
            };
        }
        // Without a further component, a sample could not show that the candidate is wrong.
        if cube.width(&self.theory) >= self.samples.size && self.samples.grow(&self.effort)? {
            return Ok(());
        }
        if cube.literals.iter().all(|literal| is_static(&self.theory, literal.place.field())) {
            if let Some(start) = self.exclude(cube.clone())? {
                self.add_topology_lemma(cube, start);
            }
        } else {
            self.reliability.record_candidate(&cube);
            let id = self.add(Role::Invariant, cube);
            self.live.push(id);
        }
        Ok(())
    }

    /// Chooses one state of the leaf's elements. Returns a candidate of bounded width that excludes it, or else makes it an
    /// abstract sample.
    fn narrow(&mut self, context: Context, leaf: &Leaf) -> Result<Cube, Interrupt> {
        let theory = &self.theory;
        let mut whole = leaf.cube.clone();
        let is_chosen = |field: &_| {
            let field = &theory.fields[*field];
            matches!(field.meaning, Meaning::Variable { .. })
                && field.range.sort().is_none_or(|sort| theory.is_component(sort))
        };
        for place in
            theory.fields.indices().filter(is_chosen).flat_map(|field| leaf.cube.places(theory, field))
        {
            let values = whole
                .values(theory, place)
                .into_iter()
                .filter(|value| whole.get(place) & value != 0)
                .collect_vec();
            whole.restrict(
                theory,
                Literal { place, mask: values[self.samples.random.below(values.len() as u64) as usize] },
            );
        }

        let components = set_of(whole.components(theory));
        for kept in bits(components.into()).combinations(self.attempt.max_width) {
            let elements = whole.essential(theory, components & !set_of(kept));
            let [cube, to_block, implied] =
                [&whole, &leaf.to_block, &leaf.implied].map(|cube| cube.select(theory, &elements));
            if !self.samples.intersect(theory, &cube, Among::All, &self.effort) {
                return Ok(self.generalize(&Leaf { cube, elements, to_block, implied }, Among::All)?);
            }
        }

        loop {
            match self.samples.construct(&self.theory, &whole, false, &self.effort)? {
                Some(hit) => return Err(self.add_abstract_sample(context, &hit, leaf)),
                // A reference may need a further component as its target.
                None if self.samples.size <= whole.width(&self.theory)
                    && self.samples.grow(&self.effort)? => {}
                None => return Err(Obstacle::Width(leaf.cube.export()).into()),
            }
        }
    }
}
