//! Builds the error conditions of an expansion.
//!
//! The participants of a link become a local pattern. Whether the other participants exist is a matching problem,
//! which Hall's theorem reduces to counts. A condition is over-approximated if it depends on positions, if a pattern
//! and a count could share a component, or if it is a fault of a quantified interaction.

use std::collections::BTreeSet;

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind};
use paramcheck_rewriting_rules::component::{PortId, StateId, TypeId};
use paramcheck_rewriting_rules::error::structure::{
    Atom, Order, Relation, Set, StructuralFormula, Subformula, SubformulaId,
};
use paramcheck_rewriting_rules::error::{Comparison, Count, ErrorFormula};
use paramcheck_rewriting_rules::live::Places;
use paramcheck_rewriting_rules::live::violation::places;
use paramcheck_rewriting_rules::rule::{Pattern, RuleId, VariableId};
use rustc_hash::{FxBuildHasher, FxHashMap};

use super::cases::{Behavior, Case, Moves, PortMoves};
use super::evaluate::{Purpose, SHARED};
use super::rules::{Builder, hidden, shifted};
use super::{NoExpansion, SafetyGoal};

/// The conditions of a local pattern, with its rule.
type Placed = (RuleId, Vec<(VariableId, Places)>);

/// A disjunction of error conditions.
#[derive(Default)]
struct Union {
    plain: Vec<ErrorFormula>,
    /// For each formula, the patterns of which one must match as well.
    patterns: IndexMap<ErrorFormula, Vec<Placed>, FxBuildHasher>,
    is_weakened: bool,
}

/// Returns the conjunction (`is_all`) or the disjunction of `parts`, without constants or repetitions.
fn junction(is_all: bool, parts: impl IntoIterator<Item = ErrorFormula>) -> ErrorFormula {
    let flat = parts.into_iter().flat_map(|part| match (part, is_all) {
        (ErrorFormula::And(parts), true) | (ErrorFormula::Or(parts), false) => parts,
        (part, _) => vec![part],
    });
    let mut parts = flat.unique().collect_vec();
    match (parts.contains(&constant(!is_all)), parts.len()) {
        (true, _) => constant(!is_all),
        (false, 1) => parts.swap_remove(0),
        _ if is_all => ErrorFormula::And(parts),
        _ => ErrorFormula::Or(parts),
    }
}

fn all(parts: impl IntoIterator<Item = ErrorFormula>) -> ErrorFormula {
    junction(true, parts)
}

fn any(parts: impl IntoIterator<Item = ErrorFormula>) -> ErrorFormula {
    junction(false, parts)
}

fn constant(truth: bool) -> ErrorFormula {
    if truth { ErrorFormula::And(Vec::new()) } else { ErrorFormula::Or(Vec::new()) }
}

fn not(formula: ErrorFormula) -> ErrorFormula {
    [true, false]
        .into_iter()
        .find(|truth| formula == constant(!truth))
        .map_or_else(|| formula.negated(), constant)
}

/// Returns the comparison of the number of components in `places` with `bound`. A place may be repeated.
fn count(
    places: impl IntoIterator<Item = (TypeId, StateId)>,
    comparison: Comparison,
    bound: u64,
) -> ErrorFormula {
    let weights = places.into_iter().sorted().dedup_with_count();
    let weights = weights.map(|(weight, (ty, state))| (ty, state, weight as u64)).collect_vec();
    if weights.is_empty() {
        constant(comparison.holds(0, bound))
    } else {
        ErrorFormula::Count(Count { weights, comparison, bound })
    }
}

fn sources(ty: TypeId, moves: &Moves) -> impl Iterator<Item = (TypeId, StateId)> {
    moves.iter().map(move |(from, _)| (ty, *from))
}

/// Returns the condition that there are distinct components, one in each of `sets`, which include all the components in
/// `banned`. A matching that does both exists if there is one for each (Mendelsohn and Dulmage, 1958).
fn matching(sets: &[BTreeSet<(TypeId, StateId)>], banned: &BTreeSet<(TypeId, StateId)>) -> ErrorFormula {
    let mut parts = Vec::new();
    for subset in sets.iter().powerset() {
        // The condition for a subset follows from smaller ones if a member overlaps with no other.
        let overlaps = |set: &&BTreeSet<_>| subset.iter().filter(|other| !set.is_disjoint(other)).count() > 1;
        if subset.len() == 1 || (subset.len() > 1 && subset.iter().all(overlaps)) {
            let union = subset.iter().copied().flatten().copied().unique();
            parts.push(count(union, Comparison::AtLeast, subset.len() as u64));
        }
    }
    let useful = sets.iter().filter(|set| !set.is_disjoint(banned)).collect_vec();
    for subset in useful.iter().powerset() {
        let left = banned.iter().copied().filter(|place| subset.iter().all(|set| !set.contains(place)));
        parts.push(count(left, Comparison::AtMost, (useful.len() - subset.len()) as u64));
    }
    all(parts)
}

impl Builder<'_> {
    /// Returns the condition that the start step, if there is one, has been taken.
    pub(super) fn started(&self, behavior: &Behavior) -> ErrorFormula {
        let shared = self.splitter.layout.shared;
        all(behavior.start.iter().map(|_| count(sources(shared, &self.running()), Comparison::AtLeast, 1)))
    }

    /// Returns the error condition for `goal`.
    pub(super) fn error(
        &mut self,
        goal: SafetyGoal<'_>,
        behavior: &Behavior,
    ) -> Result<ErrorFormula, NoExpansion> {
        let error = match goal {
            SafetyGoal::Condition(condition) => self.condition(condition, true, behavior)?,
            SafetyGoal::Fault => {
                let faults = self.faults(behavior)?;
                self.finish(faults)
            }
        };
        Ok(all([error, self.started(behavior)]))
    }

    /// Returns a formula that holds if `condition` has the value `truth`, or a fault.
    fn condition(
        &mut self,
        condition: &Expr,
        truth: bool,
        behavior: &Behavior,
    ) -> Result<ErrorFormula, NoExpansion> {
        // A condition on the states alone keeps its Boolean structure, which cases would multiply out.
        let protocol = self.splitter.layout.protocol;
        if !condition.contains(&|part| part.kind.variable().is_some() || protocol.has_own_fault(part)) {
            if let ExprKind::Not(inner) = &condition.kind {
                return self.condition(inner, !truth, behavior);
            } else if let ExprKind::And(operands) | ExprKind::Or(operands) = &condition.kind {
                let parts: Vec<_> =
                    operands.iter().map(|operand| self.condition(operand, truth, behavior)).try_collect()?;
                return Ok(junction(matches!(condition.kind, ExprKind::And(_)) == truth, parts));
            }
        }

        let cases =
            self.splitter.cases(Purpose::Error, "the property", |run| run.satisfy(condition, truth))?;
        let cases = [cases.regular, cases.faulty].concat();
        let mut images = FxHashMap::default();
        for literal @ (formula, truth) in cases.iter().flat_map(|case| &case.premises.formulas).unique() {
            let image = match formula {
                ErrorFormula::Deadlock => self.deadlock(*truth, behavior)?,
                _ if *truth => self.translate(formula)?,
                _ => not(self.translate(formula)?),
            };
            images.insert(literal, image);
        }

        let mut union = Union::default();
        for case in &cases {
            let formulas = case.premises.formulas.iter().map(|literal| images[literal].clone());
            self.add_condition(case, formulas.collect(), &mut union)?;
        }
        Ok(self.finish(union))
    }

    /// Returns the conditions under which some step has a fault. The expansion must not omit a variable that steps read.
    fn faults(&mut self, behavior: &Behavior) -> Result<Union, NoExpansion> {
        assert!(!self.splitter.layout.is_projection(), "an unknown value hides faults");
        let mut faults = Union::default();
        for case in behavior.actions.iter().flat_map(|cases| &cases.faulty) {
            self.add_condition(case, Vec::new(), &mut faults)?;
        }
        self.add_port_faults(behavior, &mut faults);
        Ok(faults)
    }

    /// Returns a formula that holds if `deadlock` has the value `truth` in the protocol.
    fn deadlock(&mut self, truth: bool, behavior: &Behavior) -> Result<ErrorFormula, NoExpansion> {
        if self.splitter.layout.is_projection() {
            // Any state may have a hidden fault, which prevents a deadlock.
            return if truth { self.possible_deadlock(behavior) } else { Ok(constant(true)) };
        }

        // A step with a fault does not fire in the expansion, but it prevents a deadlock.
        let faults = self.faults(behavior)?;
        let is_exact = !faults.is_weakened;
        let fault = self.finish(faults);
        Ok(match truth {
            true if is_exact => all([ErrorFormula::Deadlock, not(fault)]),
            true => ErrorFormula::Deadlock,
            false => any([not(ErrorFormula::Deadlock), fault]),
        })
    }

    /// Returns a formula that holds if some valuation of the omitted variables gives a deadlock: no certain step is enabled.
    fn possible_deadlock(&mut self, behavior: &Behavior) -> Result<ErrorFormula, NoExpansion> {
        assert!(self.splitter.tests_certainty, "the cases record whether they are certain");
        let cases = behavior.actions.iter().flat_map(|cases| &cases.regular);
        let is_ready = |offer: &PortMoves| offer.moves.iter().all(|(from, _)| offer.ready.contains(from));
        if behavior.ports.iter().all(is_ready) && cases.clone().all(|case| !case.premises.is_uncertain) {
            return Ok(ErrorFormula::Deadlock);
        }

        // Leaving out a step only weakens the result, so those without an exact condition are skipped.
        let mut enabled = Union::default();
        for case in cases.filter(|case| !case.premises.is_uncertain && case.premises.anchor.is_none()) {
            let mut alone = Union::default();
            self.add_condition(case, Vec::new(), &mut alone)?;
            if !alone.is_weakened {
                self.add_condition(case, Vec::new(), &mut enabled)?;
            }
        }
        enabled.patterns.entry(constant(true)).or_default().extend(self.certain_interactions(behavior));

        let enabled = self.finish(enabled);
        let pending =
            places(&self.system).filter(|&(ty, state)| !self.system.types[ty].states[state].is_final);
        Ok(all([not(enabled), count(pending, Comparison::AtLeast, 1)]))
    }

    /// Returns, for each written interaction without `all` and `some`, the pattern in which all participants are ready.
    fn certain_interactions(&self, behavior: &Behavior) -> Vec<Placed> {
        let mut patterns = Vec::new();
        for (id, rule) in self.splitter.layout.protocol.architecture.rules.enumerate() {
            for interaction in rule.interactions.iter().filter(|interaction| !interaction.is_quantified()) {
                let mut conditions = Vec::new();
                for &(port, variable) in &interaction.participants {
                    let types = &rule.variables[variable].types;
                    let ports =
                        behavior.ports.iter().filter(|offer| offer.port == port && types.contains(&offer.ty));
                    let ready = ports.flat_map(|offer| offer.ready.iter().map(|state| (offer.ty, *state)));
                    conditions.push((shifted(variable), ready.sorted().collect_vec()));
                }
                if conditions.iter().all(|(_, ready)| !ready.is_empty()) {
                    patterns.push((id, conditions));
                }
            }
        }
        patterns
    }

    /// Translates a formula about the states of the architecture.
    fn translate(&self, formula: &ErrorFormula) -> Result<ErrorFormula, NoExpansion> {
        let each = |parts: &[ErrorFormula]| {
            parts.iter().map(|part| self.translate(part)).collect::<Result<Vec<_>, _>>()
        };
        Ok(match formula {
            ErrorFormula::Count(Count { weights, comparison, bound }) => {
                let places =
                    weights.iter().flat_map(|&(ty, state, weight)| (0..weight).map(move |_| (ty, state)));
                count(places.flat_map(|place| self.copies(place)), *comparison, *bound)
            }
            ErrorFormula::Pattern(_) => formula.clone(),
            ErrorFormula::Structure(formula) => ErrorFormula::Structure(self.relativize(formula)?.into()),
            ErrorFormula::Not(inner) => not(self.translate(inner)?),
            ErrorFormula::And(parts) => all(each(parts)?),
            ErrorFormula::Or(parts) => any(each(parts)?),
            ErrorFormula::Deadlock => {
                return Err(NoExpansion::Unsupported("`deadlock` is an operand of the property".to_owned()));
            }
        })
    }

    /// Whether a relation holds for the same components of the protocol in the expansion.
    fn preserves(&self, relation: Relation) -> bool {
        match relation {
            // The new root only adds a node above all others.
            Relation::Left | Relation::Above | Relation::Within(_) => true,
            // The interactions for actions have new ports, and name two components only along a link.
            Relation::Meets(Some(_), _) | Relation::Meets(_, Some(_)) => true,
            Relation::Meets(None, None) => {
                let written = &self.splitter.layout.protocol.architecture.ports;
                let is_added = |(port, variable): &&(PortId, VariableId)| {
                    written.get(*port).is_none() && *variable != hidden()
                };
                let mut interactions = self.system.rules.iter().flat_map(|rule| &rule.interactions);
                interactions.all(|interaction| interaction.participants.iter().filter(is_added).count() < 2)
            }
            Relation::Link(_) => false,
        }
    }

    /// Translates a `wsks` formula exactly: each state is replaced by its copies, and each quantifier is restricted
    /// so that it ignores the hidden component. The text remains that of the original formula.
    ///
    /// # Errors
    /// The formula has a relation that the rules of the expansion do not preserve.
    fn relativize(&self, formula: &StructuralFormula) -> Result<StructuralFormula, NoExpansion> {
        if !formula.relations().into_iter().all(|relation| self.preserves(relation)) {
            return Err(NoExpansion::Unsupported(
                "the property has a `wsks` formula that depends on links".to_owned(),
            ));
        }

        let translate_set = |set: &Set| match set {
            Set::Variable(_) | Set::CreatedBy(_) => set.clone(),
            Set::States(places) => {
                Set::States(places.iter().flat_map(|place| self.copies(*place)).sorted().collect())
            }
        };
        let types = self.splitter.layout.protocol.architecture.types.indices();
        let visible = Set::States(
            types.flat_map(|ty| self.splitter.states(ty).map(move |state| (ty, state))).collect(),
        );

        let mut subformulas = IndexVec::new();
        let mut images: IndexVec<SubformulaId, SubformulaId> = IndexVec::new();
        for subformula in &formula.subformulas {
            let image = match subformula {
                Subformula::Literal(atom, truth) => {
                    let atom = match atom {
                        Atom::In(x, set) => Atom::In(*x, translate_set(set)),
                        Atom::Subset(left, right) => Atom::Subset(translate_set(left), translate_set(right)),
                        Atom::Same(..) | Atom::Related(..) => atom.clone(),
                    };
                    Subformula::Literal(atom, *truth)
                }
                Subformula::And(parts) => Subformula::And(parts.iter().map(|part| images[*part]).collect()),
                Subformula::Or(parts) => Subformula::Or(parts.iter().map(|part| images[*part]).collect()),
                &Subformula::Quantified(quantifier, variable, body) if !self.needs_hidden() => {
                    Subformula::Quantified(quantifier, variable, images[body])
                }
                &Subformula::Quantified(quantifier, variable, body) => {
                    let guard = match quantifier.order {
                        Order::First => Atom::In(variable, visible.clone()),
                        Order::Second => Atom::Subset(Set::Variable(variable), visible.clone()),
                    };

                    // The body becomes `!guard | body` below ∀, and `guard & body` below ∃.
                    let guard = subformulas.push(Subformula::Literal(guard, !quantifier.is_universal));
                    let connective = if quantifier.is_universal { Subformula::Or } else { Subformula::And };
                    let body = subformulas.push(connective(vec![guard, images[body]]));
                    Subformula::Quantified(quantifier, variable, body)
                }
            };
            images.push(subformulas.push(image));
        }
        Ok(StructuralFormula { subformulas, whole: images[formula.whole], text: formula.text.clone() })
    }

    /// Adds the condition that `case` applies and the `formulas` hold.
    fn add_condition(
        &mut self,
        case: &Case,
        mut formulas: Vec<ErrorFormula>,
        union: &mut Union,
    ) -> Result<(), NoExpansion> {
        let linked =
            case.premises.link.iter().flat_map(|(_, arguments)| arguments.iter().copied().chain([SHARED]));
        let linked = linked.collect_vec();
        let is_free = case.named[SHARED].moves == self.running();
        let counted =
            (0..case.named.len()).filter(|who| !linked.contains(who) && (*who != SHARED || !is_free));

        for ty in counted
            .map(|who| case.named[who].ty)
            .chain(case.rest.iter().map(|party| party.ty))
            .sorted()
            .dedup()
        {
            union.is_weakened |= linked.iter().any(|who| case.named[*who].ty == ty);
            let named = case.named.iter().filter(|party| party.ty == ty);
            let sets = named.map(|party| sources(ty, &party.moves).collect()).sorted().collect_vec();
            let rest = case.rest.iter().find(|party| party.ty == ty);
            let is_banned =
                |state: &StateId| rest.is_some_and(|rest| !rest.moves.contains(&(*state, *state)));
            let banned = self.splitter.states(ty).filter(is_banned).map(|state| (ty, state)).collect();
            self.splitter.spend(self.splitter.states(ty).count() << sets.len())?;
            formulas.push(matching(&sets, &banned));
        }
        union.is_weakened |= case.premises.is_weakened;

        if linked.is_empty() {
            union.plain.push(all(formulas));
            return Ok(());
        }
        let patterns = union.patterns.entry(all(formulas)).or_default();
        for site in self.sites(case)? {
            let variables = site.variables.iter().filter(|(who, _)| *who != SHARED || !is_free);
            let places = |who: usize| sources(case.named[who].ty, &case.named[who].moves).collect();
            patterns.push((site.rule, variables.map(|&(who, variable)| (variable, places(who))).collect()));
        }
        Ok(())
    }

    /// Adds the conditions that a participant of a rule's interaction has a fault, and the named ones are ready.
    fn add_port_faults(&self, behavior: &Behavior, union: &mut Union) {
        let places = |port: PortId, is_ready: bool| -> Places {
            let mut moves = Vec::new();
            for offer in behavior.ports.iter().filter(|offer| offer.port == port) {
                moves.extend(sources(offer.ty, &offer.faulty));
                if is_ready {
                    moves.extend(sources(offer.ty, &offer.moves));
                }
            }
            moves.into_iter().sorted().dedup().collect()
        };

        let is_written =
            |port: &PortId| self.splitter.layout.protocol.architecture.ports.get(*port).is_some();
        for (id, rule) in self.system.rules.enumerate() {
            for interaction in &rule.interactions {
                let named =
                    interaction.participants.iter().filter(|(port, _)| is_written(port)).collect_vec();
                let ports = named
                    .iter()
                    .map(|(port, _)| *port)
                    .chain(interaction.quantified.iter().map(|term| term.port));
                for (culprit, port) in ports.enumerate().filter(|(_, port)| !places(*port, false).is_empty())
                {
                    let condition = |(at, &&(port, variable)): (usize, &&(PortId, VariableId))| {
                        let mut places = places(port, at != culprit);
                        places.retain(|(ty, _)| rule.variables[variable].types.contains(ty));
                        (variable, places)
                    };
                    let formula =
                        all((culprit >= named.len())
                            .then(|| count(places(port, false), Comparison::AtLeast, 1)));
                    let conditions = named.iter().enumerate().map(condition).collect_vec();

                    union.is_weakened |= interaction.is_quantified();
                    if conditions.is_empty() {
                        union.plain.push(formula);
                    } else if conditions.iter().all(|(_, places)| !places.is_empty()) {
                        union.patterns.entry(formula).or_default().push((id, conditions));
                    }
                }
            }
        }
    }

    /// Adds the patterns of `union` to the rules, and returns its formula.
    fn finish(&mut self, union: Union) -> ErrorFormula {
        self.is_exact &= !union.is_weakened;
        let mut parts = union.plain;
        for (formula, patterns) in union.patterns.into_iter().filter(|(_, patterns)| !patterns.is_empty()) {
            let group =
                self.system.pattern_groups.push(format!("case/{}", self.system.pattern_groups.len() + 1));
            for (rule, conditions) in patterns.into_iter().unique() {
                self.system.rules[rule].patterns.push(Pattern { group, conditions });
            }
            parts.push(all([ErrorFormula::Pattern(group), formula]));
        }
        any(parts)
    }
}
