//! Resolves the names in a liveness certificate to the ids of a model.
//!
//! This module rejects malformed input, but does not check the claims.

use super::claims::{Claims, Set, Sets};
use super::cut::{Adds, Context, Grammar, SymbolId};
use super::graph::{Graph, States, only};
use super::outline::{Motion, Outline, Slot, Tuple};
use super::query::{Together, malformed};
use crate::check::base::{self, Names, Part};
use crate::check::kind::Kind;
use crate::check::rejection::{Rejection, Section};
use crate::check::resolve;
use crate::data::ParameterSet;
use crate::data::live::{self as data, Claim, LivenessCertificate, RANK, Word};
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::live::{Fairness, Liveness, Strength};
use paramcheck_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};

/// The maximum absolute weight in a ranking. It ensures that no sum overflows.
const MAX_WEIGHT: u64 = 1 << 20;

/// Sets and configurations.
pub(super) struct Listed {
    /// The sets of each symbol. The [blank](super::claims::BLANK) ranking comes first.
    pub(super) sets: Vec<Sets>,
    /// The configurations, in document order.
    pub(super) configurations: Vec<(SymbolId, Outline, Claims)>,
}

fn require(condition: bool, problem: &str) -> Result<(), String> {
    if condition { Ok(()) } else { Err(problem.to_owned()) }
}

fn strength(word: Word) -> Strength {
    match word {
        Word::Strong => Strength::Strong,
        Word::Weak => Strength::Weak,
        Word::None => Strength::Progress,
        Word::Unfair => Strength::Unfair,
    }
}

/// A reader of certificates for one model.
pub(super) struct Reader<'a> {
    pub(super) system: &'a System,
    pub(super) names: Names<'a>,
    pub(super) graphs: &'a IndexVec<TypeId, Graph>,
}

impl Reader<'_> {
    fn state(&self, component: TypeId, name: &str) -> Result<StateId, String> {
        base::state(self.system, component, name)
    }

    /// The fairness that the proof assumes. For `possible` properties this is strong fairness: once the goal
    /// is unreachable, a run that is fair to every transition never reaches it.
    pub(super) fn fairness(
        &self,
        form: &Liveness,
        given: Option<&data::Fairness>,
    ) -> Result<Fairness, Rejection> {
        let given = match (given, form.is_possibility()) {
            (None, true) => return Ok(Fairness { otherwise: Strength::Strong, ..Fairness::default() }),
            (Some(given), false) => given,
            _ => return Err(malformed("fairness", "it must be absent for `possible` and present otherwise")),
        };
        let mut fairness = Fairness { otherwise: strength(given.otherwise), ..Fairness::default() };
        Section::Main.read_each(
            "fairness.named",
            &given.named,
            |data::FairItem { transition, port, word }| {
                let component = self.names.component(&transition.component)?;
                let wanted = (
                    self.state(component, &transition.from)?,
                    port.as_ref(),
                    self.state(component, &transition.to)?,
                );
                let mut all = self.system.types[component].transitions.enumerate();
                let found = all
                    .find(|(_, it)| (it.from, it.port.map(|port| &self.system.ports[port]), it.to) == wanted);
                let (id, _) = found.ok_or("there is no such transition")?;
                require(
                    fairness.named.insert((component, id), strength(*word)).is_none(),
                    "it is given twice",
                )
            },
        )?;
        Ok(fairness)
    }

    pub(super) fn together(&self, given: &data::Together) -> Result<Together, String> {
        let (rule, mut places) = (self.names.rule(&given.rule)?, Vec::new());
        for data::BoundPlace { variable: name, component, state } in &given.places {
            let found = self.system.rules[rule].variables.enumerate().find(|(_, it)| it.name == *name);
            let (id, variable) =
                found.ok_or_else(|| format!("rule {} has no variable `{name}`", given.rule))?;
            let component = self.names.component(component)?;
            require(variable.types.contains(&component), "a variable cannot have that type")?;
            places.push((id, component, self.state(component, state)?));
        }
        require(!places.is_empty(), "it has no places")?;
        require(places.is_sorted_by(|a, b| a.0 < b.0), "the variables are not in the order of the rule")?;
        Ok(Together { rule, places })
    }

    pub(super) fn listed(
        &self,
        grammar: &Grammar<'_>,
        certificate: &LivenessCertificate,
    ) -> Result<Listed, Rejection> {
        let mut sets: Vec<Sets> = grammar.contexts.iter().map(|_| Sets::default()).collect();
        for (sets, slots) in sets.iter_mut().zip(&grammar.contexts) {
            sets.intern(Set { kind: None, slots: vec![None; slots.len()], initial: 0 });
        }
        let numbers = Section::Main.read_each("sets", &certificate.sets, |set| {
            let symbol = *grammar.named.get(&set.at).ok_or("the cuts have no such symbol")?;
            require(
                set.slots.len() == grammar.contexts[symbol].len(),
                "the number of slots does not match its symbol",
            )?;
            Ok((symbol, sets[symbol].intern(self.set(set)?)))
        })?;
        // A leaf has the visible projections of its bare component's sets.
        for leaf in grammar.junctions.iter().filter(|junction| matches!(junction.adds, Adds::Leaf(_))) {
            let result = leaf.result.symbol;
            for set in sets[leaf.parts[0].symbol].iter().cloned().collect::<Vec<_>>() {
                sets[result].intern(set.shown(self.system, &grammar.contexts[result]));
            }
        }
        let configurations =
            Section::Main.read_each("configurations", &certificate.configurations, |given| {
                let symbol = self.names.predicate(&given.predicate)?.index();
                let own =
                    |set: usize| numbers.get(set).filter(|entry| entry.0 == symbol).map(|entry| entry.1);
                let claims = given.claims.iter().map(|stated| claim(*stated, &sets[symbol], own));
                let claims = Claims::new(&sets[symbol], claims.collect::<Result<_, _>>()?);
                Ok((symbol, self.outline(given, &grammar.contexts[symbol])?, claims))
            })?;
        Ok(Listed { sets, configurations })
    }

    fn set(&self, given: &data::Set) -> Result<Set, String> {
        let kind = Kind::parse(&given.kind);
        if kind.is_none() && given.kind != RANK {
            return Err(format!("no kind of invariant is called `{}`", given.kind));
        }
        require(kind.is_none() || !given.slots.contains(&None), "an invariant needs a part at each slot")?;
        let initial = i64::try_from(given.initial).unwrap_or(i64::MAX);
        require(
            kind.map_or(initial == 0, |kind| kind.is_initial(initial)),
            "its kind has no such initial count",
        )?;
        let slots =
            given.slots.iter().map(|slot| slot.as_ref().map(|part| self.part(kind, part)).transpose());
        Ok(Set { kind, slots: slots.collect::<Result<_, _>>()?, initial })
    }

    fn part(&self, kind: Option<Kind>, given: &ParameterSet) -> Result<Part, String> {
        let component = self.names.component(&given.component)?;
        let states: Vec<_> =
            given.states.iter().map(|name| self.state(component, name)).collect::<Result<_, _>>()?;
        require(states.is_sorted_by(|a, b| a < b), "the states are not in the order of the component type")?;
        let weights = given.weights.as_deref();
        if let Some(kind) = kind {
            return Ok(Part { component, weights: resolve::weights(kind, states, weights)? });
        }
        let weights = weights.filter(|all| all.len() == states.len()).ok_or("each state needs a weight")?;
        let is_weight = |weight: &i64| (1..=MAX_WEIGHT).contains(&weight.unsigned_abs());
        require(weights.iter().all(is_weight), "a weight is 0 or too large")?;
        Ok(Part { component, weights: states.into_iter().zip(weights.iter().copied()).collect() })
    }

    fn outline(&self, given: &data::Configuration, contexts: &[Context]) -> Result<Outline, String> {
        require(given.places.len() == contexts.len(), "the number of places does not match its predicate")?;
        let slots = given.places.iter().zip(contexts).map(|(slot, context)| self.slot(slot, context));
        let slots: Vec<Slot> = slots.collect::<Result<_, _>>()?;
        let tuple = |given: &Vec<(usize, String)>| -> Result<Tuple, String> {
            let is_tuple = given.len() >= 2 && given.is_sorted_by(|a, b| a.0 < b.0);
            require(is_tuple, "a tuple needs two or more parameters, in ascending order")?;
            let place = |(at, name): &(usize, String)| {
                let slot = slots
                    .get(*at)
                    .filter(|slot| slot.is_moving())
                    .ok_or("every component in a tuple must move")?;
                Ok((*at, self.state(slot.component, name)?))
            };
            given.iter().map(place).collect()
        };
        let seen = given.seen.iter().map(tuple).collect::<Result<_, _>>()?;
        let owed = given.owed.iter().map(tuple).collect::<Result<_, _>>()?;
        Ok(Outline { slots, waits: given.waits, activity: given.activity as usize, seen, owed })
    }

    fn slot(&self, given: &data::Slot, context: &Context) -> Result<Slot, String> {
        let component = self.names.component(&given.component)?;
        let state = |name: &String| self.state(component, name);
        let states = |names: &[String]| -> Result<States, String> {
            names.iter().try_fold(0, |all, name| Ok(all | only(state(name)?)))
        };
        let motion = match &given.motion {
            data::Motion::Stays(name) => Motion::Stays(state(name)?),
            data::Motion::Moves(name) => Motion::Moves(name.as_ref().map(state).transpose()?),
            data::Motion::Closed => Motion::Closed,
        };
        require(
            (motion == Motion::Closed) == context.is_closed(),
            "a slot must be closed exactly if no context uses it",
        )?;
        let mut touched = 0;
        for (from, to) in &given.touched {
            let edge = self.graphs[component].edge(state(from)?, state(to)?);
            require(edge != 0, "`touched` lists an edge that the component type lacks")?;
            touched |= edge;
        }
        let (visited, avoided, ahead) =
            (states(&given.visited)?, states(&given.avoided)?, states(&given.ahead)?);
        let slot = Slot { component, motion, visited, avoided, touched, ahead };
        require(
            slot.is_moving() || slot == Slot::bare(component, motion),
            "only a moving component can have states and edges",
        )?;
        Ok(slot)
    }
}

/// `own` gives the number among `sets` for a position in the document.
fn claim(given: Claim, sets: &Sets, own: impl Fn(usize) -> Option<u32>) -> Result<(u32, i64), String> {
    let (Claim::Marked { set, .. } | Claim::Falls { set, .. }) = given;
    let number = own(set).ok_or_else(|| format!("its predicate has no set {set}"))?;
    match (given, sets.get(number).kind) {
        (Claim::Marked { marked, .. }, Some(kind)) if kind.is_marked(marked) => Ok((number, marked)),
        (Claim::Falls { strict, .. }, None) => Ok((number, strict.into())),
        _ => Err(format!("the claim is not valid for set {set}")),
    }
}
