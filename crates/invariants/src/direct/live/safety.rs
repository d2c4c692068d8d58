//! The safety obligations of a liveness proof: the states that components may eventually be in during a
//! violating run, and the absence of finite violating runs.
//!
//! A finite run ends in a single marking. That marking is an error of the same system with different
//! patterns, so the safety engine applies.

use paramcheck_certificate::data::Certificate;
use paramcheck_model::error::{ErrorFormula, NamedError};
use paramcheck_model::live::{Liveness, Places, Strength};
use paramcheck_model::rule::{InstanceAtom, Pattern, PatternGroupId, RuleId};
use paramcheck_model::system::System;
use paramcheck_model::tree::{RewritingTree, TreeMarking};
use paramcheck_nets::instance::marking;
use paramcheck_text::index::{Idx, IndexVec};

use super::graph::{States, members, set_of};
use super::query::{Limit, Query, Together};
use crate::direct::{Direct, Outcome};
use crate::firing::firings;
use crate::outcome::{Halt, NoExplorer, Unfinished};
use crate::strategy::InvariantChoice;

/// The states that the component of an instance atom may be in, late in a run that violates the property.
pub(super) struct Domain {
    pub(super) any_component: States,
    /// The states of the starving component.
    pub(super) waiting: States,
}

/// The result of a safety query.
pub(super) enum Safety {
    Proved(Box<Certificate>),
    PotentialCounterexample(RewritingTree, TreeMarking),
}

/// `system` with these groups of patterns in place of its own, and without errors.
pub(super) fn with_patterns(
    system: &System,
    groups: &[&str],
    patterns: impl IntoIterator<Item = (RuleId, Pattern)>,
) -> System {
    let pattern_groups = groups.iter().map(|&name| name.to_owned()).collect();
    let mut system = System { pattern_groups, errors: IndexVec::new(), ..system.clone() };
    for rule in system.rules.iter_mut() {
        rule.patterns.clear();
    }
    for (rule, pattern) in patterns {
        system.rules[rule].patterns.push(pattern);
    }
    system
}

impl Query<'_> {
    pub(super) fn domain(&self, never: &[Together], rule: RuleId, atom: &InstanceAtom) -> Domain {
        let graph = &self.graphs[atom.component];
        let own = |places: &Places| {
            set_of(places.iter().filter(|place| place.0 == atom.component).map(|place| place.1))
        };
        let never = set_of(never.iter().filter_map(|excluded| match excluded.places[..] {
            [(variable, component, state)]
                if (excluded.rule, variable, component) == (rule, atom.variable, atom.component) =>
            {
                Some(state)
            }
            _ => None,
        }));
        let start = set_of(atom.initial.iter().copied());
        let reached = graph.reach(start, never);
        let (any_component, waiting) = match &self.live.form {
            Liveness::Terminates => (reached, 0),
            Liveness::Response { from, to } => (reached, graph.reach(reached & own(from), never | own(to))),
            Liveness::Recurs(goal) | Liveness::PossibleSome(goal) => (reached & !own(goal), 0),
            Liveness::Eventually(goal) => (graph.reach(start, never | own(goal)), 0),
            Liveness::PossibleEach(goal) => (reached, if own(goal) == 0 { 0 } else { reached & !own(goal) }),
        };
        Domain { any_component, waiting }
    }

    /// Returns a proof that no finite run violates the property, or a final marking that these invariants do
    /// not exclude.
    pub(super) fn ending(
        &self,
        never: &[Together],
        invariants: &InvariantChoice,
        joins: u64,
    ) -> Result<Result<Certificate, Limit>, Halt> {
        let (system, [excused, waits]) = (self.engine.system, [0, 1].map(PatternGroupId::new));
        let mut patterns = Vec::new();
        for (id, rule) in self.rules() {
            for firing in rule.interactions.indices().flat_map(|interaction| firings(system, id, interaction))
            {
                if self.fairness.of(firing.combination.iter().copied()) != Strength::Unfair {
                    patterns.push(Together::before(system, &firing).pattern(excused));
                }
            }
            for atom in rule.instance_atoms() {
                let (domain, component) = (self.domain(never, id, atom), atom.component);
                let internal = system.types[component].internal_transitions();
                let owed =
                    internal.filter(|(one, _)| self.fairness.of([(component, *one)]) != Strength::Unfair);
                let no_end = set_of(owed.map(|(_, one)| one.from))
                    | (self.graphs[component].states & !domain.any_component);
                for (group, states) in
                    [(excused, no_end), (waits, domain.waiting)].into_iter().filter(|entry| entry.1 != 0)
                {
                    let places = members(states).map(|state| (component, state)).collect();
                    patterns.push((id, Pattern { group, conditions: vec![(atom.variable, places)] }));
                }
            }
        }
        let mut formula = ErrorFormula::Not(Box::new(ErrorFormula::Pattern(excused)));
        if self.is_about_each() {
            formula = ErrorFormula::And(vec![formula, ErrorFormula::Pattern(waits)]);
        }
        let instrumented = with_patterns(system, &["excused", "waits"], patterns);
        let error = NamedError { name: "ending".to_owned(), formula };
        let (tree, marking) =
            match self.check_formula(&instrumented, &error.name, error.formula.clone(), invariants, joins)? {
                Safety::Proved(proof) => return Ok(Ok(*proof)),
                Safety::PotentialCounterexample(tree, marking) => (tree, marking),
            };
        if invariants.clauses
            && let Some(proof) = (self.with_lemmas)(&instrumented, &error)
        {
            return Ok(Ok(proof));
        }
        let net = self.unfold(&instrumented, &tree)?;
        let marking = marking::from_tree(&net, &marking).ok_or(Halt::Effort)?;
        let mut waiting = net
            .patterns()
            .iter()
            .filter(|pattern| pattern.group == waits)
            .flat_map(|pattern| &pattern.conditions);
        let waiting = waiting.find(|(id, states)| states.contains(&marking[*id])).map(|(id, _)| *id);
        Ok(Err(Limit { tree, marking, recurring: Vec::new(), waiting }))
    }

    pub(super) fn check_formula(
        &self,
        system: &System,
        name: &str,
        formula: ErrorFormula,
        invariants: &InvariantChoice,
        joins: u64,
    ) -> Result<Safety, Halt> {
        let engine = Direct::within(system, self.budget)?.with_effort(joins.min(self.engine.max_effort));
        match engine.decide(
            &NamedError { name: name.to_owned(), formula },
            invariants,
            &mut NoExplorer,
            self.budget,
        ) {
            Outcome::Proved { evidence, .. } => Ok(Safety::Proved(evidence)),
            Outcome::PotentialCounterexample { tree, marking, .. } => {
                Ok(Safety::PotentialCounterexample(tree, marking))
            }
            Outcome::Stopped { reason: Unfinished::Stopped(stop), .. } => Err(stop.into()),
            Outcome::Stopped { .. } | Outcome::Unsettled { .. } | Outcome::Unsupported(_) => {
                Err(Halt::Effort)
            }
        }
    }
}
