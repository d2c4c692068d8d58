//! Carries a liveness property and its fairness assumptions over to an expansion.
//!
//! Every fair run of the protocol that violates the property has an image in the expansion that is fair and satisfies
//! the [`Violation`]. So the left side of `~>` is weakened, the right side is strengthened, and an action keeps its
//! fairness only if all its cases lie at one node.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::temporal::Division;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::error::{Comparison, Count, ErrorFormula};
use paramcheck_rewriting_rules::live::fairness::{Declared, Grouping, Subject};
use paramcheck_rewriting_rules::live::violation::{Exclusion, Violation, places};
use paramcheck_rewriting_rules::live::{Fairness, Places, Strength};
use paramcheck_rewriting_rules::system::System;

use super::cases::{Case, Party, Splitter};
use super::cone::Cone;
use super::evaluate::{Purpose, SHARED};
use super::layout::{Layout, compared_sort};
use super::projection::{candidates, is_only_tested};
use super::rules::{Builder, Origin, hidden};
use super::{Encoding, NoExpansion, Variables, start};
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::model::build::truth;
use paramcheck_rewriting_protocol::model::{Expr, Protocol, Response, VariableId};

/// The expansion of a protocol for one liveness property.
#[derive(Clone, Debug)]
pub struct LiveExpansion {
    /// The system. Its own `fairness` has only the cases; see [`LiveExpansion::fairness`].
    pub system: System,
    /// The images of the runs that violate the property.
    pub violation: Violation,
    /// Whether `violation` ignores a part of the condition that ends the wait.
    pub is_partial: bool,
    /// The variables that the expansion omits although they can affect the property.
    pub omitted: Vec<VariableId>,
    /// Whether it is the result of [`LiveExpansion::control`].
    pub is_coarse: bool,
    pub(crate) encoding: Encoding,
    origins: Vec<Origin>,
    /// Whether the expansion ignores `each` in the interactions of rules.
    drops_each: bool,
}

/// The maximum number of variables that a projection tries one by one.
const MAX_KEPT: usize = 24;

impl LiveExpansion {
    /// Builds the expansion, and omits variables if that is necessary. The result depends on nothing else, so a
    /// certificate can be checked against an expansion that is built again.
    ///
    /// # Errors
    /// The protocol or the goal is not in the finite fragment, the expansion is too large, or the budget is exhausted.
    pub fn new(
        protocol: &Protocol,
        goal: LiveGoal<'_>,
        budget: &Budget,
    ) -> Result<LiveExpansion, NoExpansion> {
        let attempt = |omitted: &[VariableId]| match LiveExpansion::omitting(protocol, goal, omitted, budget)
        {
            Err(NoExpansion::Stopped(stop)) => Err(stop),
            other => Ok(other),
        };
        let mut whole = attempt(&[])?;
        let candidates = LiveExpansion::omissible(protocol, goal, budget)?;

        // The projection for `possible` loses no information, so the smallest is the best.
        if goal.is_possibility() {
            for variable in candidates.iter().rev().take(MAX_KEPT) {
                let omitted = whole.iter().flat_map(|expansion| &expansion.omitted).chain([variable]);
                whole = attempt(&omitted.copied().collect_vec())?.or(whole);
            }
        }

        let Err(reason) = whole else { return whole };
        let mut best = attempt(&candidates)?.map_err(|_| reason)?;
        for variable in candidates.iter().take(MAX_KEPT) {
            best = attempt(&best.omitted.iter().copied().filter(|id| id != variable).collect_vec())?
                .unwrap_or(best);
        }
        Ok(best)
    }

    /// Builds the control expansion, which has only the states and the variables that the goal reads.
    ///
    /// # Errors
    /// As for [`LiveExpansion::new`], or no variable can be omitted.
    pub fn control(
        protocol: &Protocol,
        goal: LiveGoal<'_>,
        budget: &Budget,
    ) -> Result<LiveExpansion, NoExpansion> {
        let omitted = LiveExpansion::omissible(protocol, goal, budget)?;
        if omitted.is_empty() || goal.is_possibility() {
            return Err(NoExpansion::Unsupported("no variable can be omitted".to_owned()));
        }
        Ok(LiveExpansion { is_coarse: true, ..LiveExpansion::omitting(protocol, goal, &omitted, budget)? })
    }

    /// Returns the variables that an expansion can omit, beginning with those that are most likely to matter.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn omissible(
        protocol: &Protocol,
        goal: LiveGoal<'_>,
        budget: &Budget,
    ) -> Result<Vec<VariableId>, Stop> {
        let Cone { protocol, kept } =
            Cone::new(protocol, &goal.conditions(), (Variables::Cone, &[]), budget)?;
        Ok(candidates(&protocol, &kept, &goal.conditions()))
    }

    /// Builds the expansion without some [omissible](LiveExpansion::omissible) variables.
    ///
    /// # Errors
    /// As for [`LiveExpansion::new`], or the goal is `possible` and a step depends on one of the variables.
    pub fn omitting(
        protocol: &Protocol,
        goal: LiveGoal<'_>,
        omitted: &[VariableId],
        budget: &Budget,
    ) -> Result<LiveExpansion, NoExpansion> {
        LiveExpansion::with_all_conditions(protocol, goal, omitted, budget).or_else(|reason| {
            LiveExpansion::with_all_conditions(
                &start::weakened(protocol, reason, budget)?,
                goal,
                omitted,
                budget,
            )
        })
    }

    fn with_all_conditions(
        protocol: &Protocol,
        goal: LiveGoal<'_>,
        omitted: &[VariableId],
        budget: &Budget,
    ) -> Result<LiveExpansion, NoExpansion> {
        let unsupported = |what: &str| Err(NoExpansion::Unsupported(what.to_owned()));
        let conditions = goal.conditions();
        if protocol.has_value_sorts() {
            return unsupported("the model has an unbounded type");
        } else if let LiveGoal::Response(Response { locals, .. }) = goal
            && (locals.len() > 1 || locals.iter().any(|local| local.ty.component().is_none()))
        {
            return unsupported("the property quantifies over more than one component, or over values");
        } else if conditions.iter().any(|condition| condition.contains(&|part| compared_sort(part).is_some()))
        {
            return unsupported("the property compares opaque or ordered values");
        }

        let cone = Cone::new(protocol, &conditions, (Variables::Cone, omitted), budget)?;
        if goal.is_possibility() && !omitted.iter().all(|id| is_only_tested(&cone.protocol, *id)) {
            return unsupported("a step depends on an omitted variable");
        }

        let layout = Layout::new(&cone, &conditions)?;
        let mut splitter = Splitter::new(&layout, budget)?;
        splitter.keeps_arguments = true;
        splitter.is_bisimulation = goal.is_possibility();
        let behavior = splitter.behavior(!goal.is_possibility())?;
        let mut builder = Builder::new(splitter, &behavior)?;
        let (mut violation, is_partial) = match goal {
            LiveGoal::States(live) => (builder.of_states(live.violation(&protocol.architecture)), false),
            LiveGoal::Response(response) => builder.of_response(response)?,
            LiveGoal::LocalDeadlock(_) => {
                return unsupported("only the cases of the property have expansions");
            }
        };

        violation.is_exhaustive = goal.is_possibility();
        let running = builder.running();
        let early =
            builder.splitter.states(layout.shared).filter(|state| !running.contains(&(*state, *state)));
        let early = early.map(|state| (layout.shared, state)).collect_vec();
        // The only wait of `eventually` begins in an initial state, unless a start step has yet to choose that.
        if matches!(goal, LiveGoal::Response(Response { from: None, .. })) && early.is_empty() {
            let atoms = builder.system.rules.iter().flat_map(|rule| rule.instance_atoms());
            let initial: BTreeSet<_> =
                atoms.flat_map(|atom| atom.initial.iter().map(|state| (atom.component, *state))).collect();
            violation.waiting.iter_mut().for_each(|waiting| waiting.retain(|place| initial.contains(place)));
            violation.is_from_start = true;
        }

        let rule = builder.system.predicates[builder.system.root].rules[0];
        violation.forbidden.extend(
            (!early.is_empty()).then(|| Exclusion::Local { rule, conditions: vec![(hidden(), early)] }),
        );

        let encoding = Encoding::new(&builder.splitter);
        let Builder { system, origins, splitter: Splitter { drops_each, .. }, .. } = builder;
        Ok(LiveExpansion {
            system,
            violation,
            is_partial,
            omitted: omitted.to_vec(),
            is_coarse: false,
            encoding,
            origins,
            drops_each,
        })
    }

    /// Returns fairness assumptions for the expansion that follow from the assumptions `granted` for the protocol.
    pub fn fairness(&self, granted: &Fairness) -> Fairness {
        // Strong fairness to each part of an interaction implies strong fairness to the whole, but weak fairness does not.
        let is_divided = granted
            .named
            .values()
            .chain([&granted.otherwise])
            .any(|declared| declared.grouping == Grouping::Each);
        let undivided =
            |strength| if is_divided && strength == Strength::Weak { Strength::Progress } else { strength };
        let whole = |declared: &Declared| match self.drops_each {
            false => *declared,
            true => Declared {
                strength: undivided(declared.strength),
                grouping: if declared.grouping == Grouping::Each {
                    Grouping::Unchanged
                } else {
                    declared.grouping
                },
            },
        };
        let ports = granted.named.iter().filter(|(subject, _)| matches!(subject, Subject::Port(..)));

        let strength = |origin: &Origin| {
            // Fairness to each value of a parameter does not imply fairness to the whole action.
            let is_whole = origin.is_whole
                && origin.actions.iter().all(|id| Division::of(granted, *id) == Division::Components);
            let each = origin.actions.iter().map(|&id| granted.of([Subject::Action(id.index())]));
            each.chain((!is_whole).then_some(Strength::Progress)).fold(Strength::Strong, Strength::min)
        };
        let actions = self.origins.iter().enumerate().map(|(number, origin)| {
            (Subject::Action(number), Declared { strength: strength(origin), grouping: Grouping::Unchanged })
        });
        Fairness {
            named: ports.map(|(subject, declared)| (*subject, whole(declared))).chain(actions).collect(),
            otherwise: whole(&granted.otherwise),
            ..self.system.fairness.clone()
        }
    }
}

fn sources(party: &Party) -> Places {
    party.moves.iter().map(|(from, _)| (party.ty, *from)).dedup().collect()
}

fn ascending(places: Places) -> Places {
    places.into_iter().sorted().dedup().collect()
}

impl Builder<'_> {
    fn all_copies(&self, places: impl IntoIterator<Item = (TypeId, StateId)>) -> Places {
        ascending(places.into_iter().flat_map(|place| self.copies(place)).collect())
    }

    fn of_states(&self, violation: Violation) -> Violation {
        Violation {
            waiting: violation.waiting.clone().map(|places| self.all_copies(places)),
            serving: self.all_copies(violation.serving.clone()),
            avoided: self.all_copies(violation.avoided.clone()),
            ..violation
        }
    }

    /// Whether a participant of a condition may be in any state.
    fn is_free(&self, party: &Party) -> bool {
        match party.ty == self.splitter.layout.shared {
            true => party.moves == self.running(),
            false => party.moves.len() == self.splitter.states(party.ty).count(),
        }
    }

    /// Returns the states that no component is in if one of `cases` holds.
    fn vacant(&self, cases: &[Case]) -> BTreeSet<(TypeId, StateId)> {
        let may_occupy = |case: &Case, (ty, state): (TypeId, StateId)| {
            let has = |party: &Party| party.ty == ty && party.moves.contains(&(state, state));
            let is_free = ty != self.splitter.layout.shared && case.rest.iter().all(|party| party.ty != ty);
            is_free || case.named.iter().chain(&case.rest).any(has)
        };
        places(&self.system).filter(|place| !cases.iter().any(|case| may_occupy(case, *place))).collect()
    }

    /// Returns the greatest subset of `states` that stays vacant once it is: a step that enters it needs a participant
    /// that is in it.
    fn siphon(&self, mut states: BTreeSet<(TypeId, StateId)>) -> Places {
        let on = |port| {
            self.system.types.enumerate().flat_map(move |(id, ty)| {
                ty.transitions_on(port).map(move |(_, transition)| (id, transition))
            })
        };
        loop {
            let count = states.len();
            for interaction in self.system.rules.iter().flat_map(|rule| &rule.interactions) {
                let named = || interaction.participants.iter().map(|(port, _)| *port);
                let mut needed = named().chain(interaction.picked().map(|term| term.port));
                if needed.any(|port| on(port).all(|(ty, transition)| states.contains(&(ty, transition.from))))
                {
                    continue;
                }
                for (ty, transition) in
                    named().chain(interaction.quantified.iter().map(|term| term.port)).flat_map(on)
                {
                    if !states.contains(&(ty, transition.from)) {
                        states.remove(&(ty, transition.to));
                    }
                }
            }
            if states.len() == count {
                return states.into_iter().collect();
            }
        }
    }

    /// Returns the violation of a response, and whether it ignores a case of the right side. The starving component is
    /// the quantified one, or else the hidden one.
    fn of_response(&mut self, response: &Response) -> Result<(Violation, bool), NoExpansion> {
        let protocol = self.splitter.layout.protocol;
        let mut cases = |condition: &Expr| {
            self.splitter.cases(Purpose::Error, "the property", |run| {
                run.choose_arguments(&response.locals)?;
                run.satisfy(condition, true)
            })
        };
        let always = truth(true);
        let from = cases(response.from.as_ref().unwrap_or(&always))?;
        let to = cases(&response.to)?;
        let starving = response.locals.len();
        let waiting = from.regular.iter().chain(&from.faulty).flat_map(|case| sources(&case.named[starving]));
        let avoided = self.siphon(self.vacant(&[&from.regular[..], &from.faulty].concat()));
        let mut violation =
            Violation { waiting: Some(ascending(waiting.collect())), avoided, ..Violation::default() };
        if response.to.contains(&|part| protocol.has_own_fault(part)) {
            return Ok((violation, true));
        }
        // Cases about the starving component come first, because others rely on them.
        let ordered = to.regular.iter().sorted_by_key(|case| case.named.len());
        let ignored = ordered.filter(|case| self.avoid(case, starving, &mut violation).is_none()).count();
        let serving = ascending(violation.serving.clone());
        let avoided = ascending(violation.avoided.clone());
        Ok((Violation { serving, avoided, ..violation }, ignored > 0))
    }

    /// Adds to `violation` that `case` never holds. Returns `None` if that cannot be expressed.
    fn avoid(&self, case: &Case, starving: usize, violation: &mut Violation) -> Option<()> {
        let Case { named, rest, premises } = case;
        if premises.link.is_some() || premises.is_weakened {
            return None;
        }

        let bound = named.iter().positions(|party| !self.is_free(party)).collect_vec();
        let others = starving + 1..named.len();

        match (&bound[..], others.len(), &rest[..], &premises.formulas[..]) {
            ([], 0, [], [(ErrorFormula::Count(Count { weights, comparison, bound }), true)])
                if matches!((comparison, bound), (Comparison::AtLeast, 1) | (Comparison::Greater, 0)) =>
            {
                violation.avoided.extend(self.all_copies(weights.iter().map(|&(ty, state, _)| (ty, state))));
            }
            (_, _, _, [_, ..]) => return None,
            ([SHARED], 0, [], _) => violation.avoided.extend(sources(&named[SHARED])),
            ([] | [1], 0, [], _) => violation.serving.extend(sources(&named[starving])),

            // The case is about a component other than the starving one.
            (&[who], 1, [], _) if who == others.start => {
                let states = sources(&named[who]);
                let is_covered =
                    |place: &(TypeId, _)| place.0 != named[starving].ty || violation.serving.contains(place);
                if !states.iter().all(is_covered) {
                    return None;
                }
                violation.avoided.extend(states);
            }

            (_, 1, [], _) if starving == SHARED => {
                let [first, second] = [SHARED, 1].map(|who| sources(&named[who]));
                violation.forbidden.push(Exclusion::Pair { first, second, is_ordered: false });
            }
            (_, 0, _, _) if starving == SHARED => {
                let is_allowed = |(ty, state): &(TypeId, _)| {
                    rest.iter().all(|party| party.ty != *ty || party.moves.contains(&(*state, *state)))
                };
                let others = places(&self.system).filter(is_allowed).collect();
                violation.forbidden.push(Exclusion::Alone { own: Some(sources(&named[SHARED])), others });
            }
            _ => return None,
        }
        Some(())
    }
}
