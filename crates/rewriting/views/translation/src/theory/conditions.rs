//! Translates the operands that only properties have: `deadlock`, counts, patterns and formulas over components.

use std::cmp::Ordering;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_logic::formula::{Atom, Formula, Name, TRUE};
use paramcheck_rewriting_logic::theory::{ErrorStates, FieldId, Meaning};
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::error::structure::{
    self, Order, Set, StructuralFormula, Subformula, SubformulaId,
};
use paramcheck_rewriting_rules::rule::{Pattern, RuleId};
use rustc_hash::FxHashSet;

use super::counts::MAX_QUANTIFIED;
use super::expression::{Term, quantify};
use super::{NoTheory, Translated, Translation, component_sort, unsupported};
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Relation};

/// The greatest number that a count can be compared with.
const MAX_COUNT: i64 = 8;

/// States with their weights in a count. A state may be repeated.
pub(super) type Weights = Vec<(TypeId, StateId, u64)>;

/// Returns the total weight of a state.
pub(super) fn weight(weights: &Weights, ty: TypeId, state: StateId) -> u64 {
    weights.iter().filter(|entry| (entry.0, entry.1) == (ty, state)).map(|entry| entry.2).sum()
}

/// A name for a component of a known type.
pub(super) type Typed = (Name, TypeId);

/// Returns the formula that there are such components.
pub(super) fn exists(components: &[Typed], body: Formula) -> Formula {
    components.iter().rfold(body, |body, &(name, ty)| Formula::exists(name, component_sort(ty), body))
}

impl Translation<'_> {
    /// Translates an error condition. `deadlock` may be a conjunct.
    pub(super) fn error(&mut self, error: &Expr) -> Translated<ErrorStates> {
        let conjuncts = if let ExprKind::And(operands) = &error.kind {
            &operands[..]
        } else {
            std::slice::from_ref(error)
        };
        let is_deadlock = |part: &Expr| matches!(part.kind, ExprKind::Deadlock);
        let others = conjuncts.iter().filter(|part| !is_deadlock(part)).cloned();
        let (uncut, others): (Vec<_>, _) = others.partition(|part| self.protocol.excludes_cuts(part));
        let mut others = self.condition(&Expr::condition(ExprKind::And(others), error.span))?;

        // The test for cut steps has no fault, although its formula may not show that.
        for part in &uncut {
            others.holds = Formula::all([others.holds, self.condition(part)?.holds]);
        }

        // A fault counts whether or not the state is a deadlock.
        let is_deadlock = conjuncts.iter().any(is_deadlock) && others.fault.is(false);
        let mut condition = Formula::any([others.fault, others.holds]);
        if is_deadlock {
            let types = &self.protocol.architecture.types;
            let is_running = self.some_component(&mut |translation, x| {
                Ok(translation.state_in(x, |state| !types[x.1].states[state].is_final))
            })?;
            condition = Formula::all([condition, is_running]);

            // No step is enabled or cut.
            if !uncut.is_empty()
                && let Some(enabled) = self.protocol.value_sorts.enabled.as_ref()
            {
                condition = Formula::all([condition, self.condition(enabled)?.holds.negated()]);
            }
        }
        Ok(ErrorStates { condition, is_deadlock })
    }

    /// Returns the formula that some component of any type satisfies `body`.
    fn some_component(
        &mut self,
        body: &mut dyn FnMut(&mut Self, Typed) -> Translated<Formula>,
    ) -> Translated<Formula> {
        let mut parts = Vec::new();
        for ty in self.protocol.architecture.types.indices() {
            let x = (self.fresh(), ty);
            parts.push(exists(&[x], body(self, x)?));
        }
        self.bounded(Formula::any(parts))
    }

    /// Returns the formula that the state of a component satisfies `test`.
    pub(super) fn state_in(&self, (name, ty): Typed, test: impl Fn(StateId) -> bool) -> Formula {
        let states = &self.protocol.architecture.types[ty].states;
        let chosen = states.indices().filter(|state| test(*state)).collect_vec();
        let field = self.protocol.states[ty]
            .as_ref()
            .map(|control| (control, self.variables.get(&(control.variable, Vec::new()))));
        match field {
            _ if chosen.is_empty() || chosen.len() == states.len() => Formula::constant(!chosen.is_empty()),
            Some((control, Some(field))) => {
                let values: FxHashSet<_> = chosen.iter().map(|state| control.values[*state]).collect();
                self.has_value(&Atom::new(*field, [name]), |value| values.contains(&value))
            }
            _ => unreachable!("`Translation::new` rejects a type with too many states"),
        }
    }

    /// Returns the formula that the comparison of a count with `bound` has a result that satisfies `is_wanted`.
    pub(super) fn count(
        &mut self,
        weights: &Weights,
        bound: i64,
        is_wanted: impl Fn(Ordering) -> bool,
    ) -> Translated<Formula> {
        // A proof can relate a property to the threshold variables of the steps only if it is one too.
        let formulas = || self.theory.steps.iter().flat_map(|step| step.formulas().chain([&step.enabled]));
        if bound >= MAX_QUANTIFIED
            && weights.iter().map(|(ty, ..)| ty).all_equal()
            && formulas().any(|formula| self.theory.has_threshold(formula))
        {
            match self.compare_linear(&Term::Count(weights.to_vec(), 0), &Term::Constant(bound), &is_wanted) {
                // Quantifiers allow any weights.
                Err(NoTheory::Count { .. }) => {}
                result => return result,
            }
        }
        if bound > MAX_COUNT {
            return unsupported(format!("the property counts more than {MAX_COUNT} components"));
        }
        let mut at_least = |bound| self.at_least(weights, bound, &mut Vec::new());
        Ok(match [Ordering::Less, Ordering::Equal, Ordering::Greater].map(is_wanted) {
            [less, equal, greater] if equal == greater => at_least(bound)?.negated_if(less),
            [less, equal, _] if less == equal => at_least(bound + 1)?.negated_if(less),
            [less, ..] => Formula::all([at_least(bound)?, at_least(bound + 1)?.negated()]).negated_if(less),
        })
    }

    /// Returns the formula that the components other than `used` have a total weight of at least `bound`.
    fn at_least(
        &mut self,
        weights: &Weights,
        bound: i64,
        used: &mut Vec<(Typed, u64)>,
    ) -> Translated<Formula> {
        if bound <= 0 {
            return Ok(Formula::constant(true));
        }

        // It suffices to choose the components in the order of their types and weights.
        let last = used.last().map(|&((_, ty), weight)| (ty, weight));
        self.some_component(&mut |translation, next @ (name, ty)| {
            let states = translation.protocol.architecture.types[ty].states.indices();
            let possible = states.map(|state| weight(weights, ty, state)).sorted().dedup();
            let others = used.iter().filter(|((_, other), _)| *other == ty);
            let is_new = Formula::all(others.map(|((other, _), _)| Formula::same(*other, name, false)));

            // The next component has some weight, and further ones make up the rest.
            let mut parts = Vec::new();
            for chosen in possible.filter(|weight| *weight > 0 && Some((ty, *weight)) >= last) {
                used.push((next, chosen));
                let rest = translation.at_least(weights, bound.saturating_sub_unsigned(chosen), used)?;
                used.pop();
                let has_weight = translation.state_in(next, |state| weight(weights, ty, state) == chosen);
                parts.push(Formula::all([is_new.clone(), has_weight, rest]));
            }
            Ok(Formula::any(parts))
        })
    }

    /// Returns the relation of the components that a local pattern of `rule` tests.
    pub(super) fn pattern_relation(&mut self, rule: RuleId, pattern: &Pattern) -> Translated<FieldId> {
        let variables = pattern.conditions.iter().map(|(variable, _)| *variable).collect_vec();
        let name = format!("pattern of {}", self.protocol.architecture.rules[rule].label);
        self.bound(name, variables.len(), vec![(rule, variables)])
    }

    pub(super) fn error_formula(&mut self, error: &ErrorFormula) -> Translated<Formula> {
        let formula = match error {
            ErrorFormula::Deadlock => return unsupported("`deadlock` is an operand of the property"),
            ErrorFormula::Count(count) => {
                let is_wanted = |ordering| count.comparison.holds((ordering as i8 + 1) as u64, 1);
                self.count(&count.weights, i64::try_from(count.bound).unwrap_or(i64::MAX), is_wanted)?
            }
            ErrorFormula::Structure(whole) => self.structural(whole, whole.whole, &[])?,
            ErrorFormula::Not(inner) => self.error_formula(inner)?.negated(),
            ErrorFormula::And(parts) | ErrorFormula::Or(parts) => {
                let parts: Vec<_> = parts.iter().map(|part| self.error_formula(part)).try_collect()?;
                Formula::junction(matches!(error, ErrorFormula::And(_)), parts)
            }
            ErrorFormula::Pattern(group) => {
                let rules = self.protocol.architecture.rules.enumerate();
                let patterns =
                    rules.flat_map(|(id, rule)| rule.patterns.iter().map(move |pattern| (id, pattern)));
                let in_group = patterns.filter(|(_, pattern)| pattern.group == *group);
                Formula::any(
                    in_group
                        .map(|(rule, pattern)| self.pattern(rule, pattern))
                        .collect::<Translated<Vec<_>>>()?,
                )
            }
        };
        self.bounded(formula)
    }

    fn pattern(&mut self, rule: RuleId, pattern: &Pattern) -> Translated<Formula> {
        let field = self.pattern_relation(rule, pattern)?;
        let names = pattern.conditions.iter().map(|_| self.fresh()).collect_vec();
        let types = pattern.conditions.iter().map(|(_, places)| places.iter().map(|(ty, _)| *ty).unique());
        Ok(Formula::any(types.multi_cartesian_product().map(|types| {
            let components = names.iter().copied().zip(types).collect_vec();
            let tests = components.iter().zip(&pattern.conditions);
            let tests =
                tests.map(|(&x, (_, places))| self.state_in(x, |state| places.contains(&(x.1, state))));
            exists(
                &components,
                Formula::all(tests.chain([Atom::new(field, names.iter().copied()).within(TRUE)])),
            )
        })))
    }

    /// Translates a subformula. `scope` has the component of each variable.
    fn structural(
        &mut self,
        whole: &StructuralFormula,
        id: SubformulaId,
        scope: &[Typed],
    ) -> Translated<Formula> {
        match &whole.subformulas[id] {
            Subformula::And(parts) | Subformula::Or(parts) => {
                let parts: Vec<_> =
                    parts.iter().map(|part| self.structural(whole, *part, scope)).try_collect()?;
                Ok(Formula::junction(matches!(whole.subformulas[id], Subformula::And(_)), parts))
            }

            // The variable ranges over all types, but a name of the theory has only one.
            Subformula::Quantified(quantifier, variable, body) if quantifier.order == Order::First => {
                let mut parts = Vec::new();
                for ty in self.protocol.architecture.types.indices() {
                    let mut scope = scope.to_vec();
                    let name = self.fresh();
                    scope.resize(scope.len().max(variable.index() + 1), (name, ty));
                    scope[variable.index()] = (name, ty);
                    let body = vec![self.structural(whole, *body, &scope)?];
                    parts.push(quantify(quantifier.is_universal, Some((name, component_sort(ty))), body));
                }
                self.bounded(Formula::junction(quantifier.is_universal, parts))
            }
            Subformula::Quantified(..) => unsupported("the property quantifies over sets"),
            Subformula::Literal(atom, truth) => Ok(self.structural_atom(atom, scope)?.negated_if(!truth)),
        }
    }

    /// Translates an atom without set variables. `scope` has the component of each variable.
    fn structural_atom(&mut self, atom: &structure::Atom, scope: &[Typed]) -> Translated<Formula> {
        Ok(match atom {
            structure::Atom::In(x, set) => self.member(scope[x.index()], set),
            structure::Atom::Same(x, y) => Formula::same(scope[x.index()].0, scope[y.index()].0, true),
            structure::Atom::Subset(left, right) => {
                let is_outside = |translation: &Self, x| {
                    Formula::all([translation.member(x, left), translation.member(x, right).negated()])
                };
                self.some_component(&mut |translation, x| Ok(is_outside(translation, x)))?.negated()
            }
            structure::Atom::Related(x, structure::Relation::Meets(p, q), y) => {
                self.meets([(scope[x.index()], *p), (scope[y.index()], *q)])?
            }
            structure::Atom::Related(_, structure::Relation::Link(_), _) => {
                unreachable!("a link occurs only in its closure, which quantifies over sets")
            }
            structure::Atom::Related(x, relation, y) => {
                let arguments = [x, y].map(|variable| scope[variable.index()].0);
                Atom::new(self.relations[&Relation::Tree(*relation)], arguments).within(TRUE)
            }
        })
    }

    fn member(&self, x: Typed, set: &Set) -> Formula {
        match set {
            Set::States(places) => self.state_in(x, |state| places.contains(&(x.1, state))),
            Set::CreatedBy(head) => {
                let is_creator =
                    |meaning: &Meaning| matches!(meaning, Meaning::CreatedBy(creator) if creator == head);
                let fields = self.theory.fields.iter().positions(|field| is_creator(&field.meaning));
                Formula::any(fields.map(|field| Atom::new(FieldId::new(field), [x.0]).within(TRUE)))
            }
            Set::Variable(_) => unreachable!("the quantifier of a set has been rejected"),
        }
    }
}
