//! Lowers formulas over components: resolves names, and checks that components and sets are not confused.
//!
//! A name resolves to the first of the following that exists: the innermost variable, a state (of every type
//! that has it), a component type (all its states), or a predicate (the components that its rules create).
//! `relations` handles structural atoms, and `resolved` converts the result to negation normal form.

use std::sync::Arc;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashSet;

use super::component::Components;
use super::error::{MAX_FORMULA_DEPTH, too_large};
use super::names::{Report, with_help};
use super::resolve::find_type;
use crate::codes::{errors, warnings};
use crate::component::{StateId, TypeId};
use crate::error::ErrorFormula;
use crate::error::structure::{MAX_VARIABLES, Variable};
use crate::lint::relations::Mention;
use paramcheck_rewriting_syntax::ast::structure::Arrangement;
use paramcheck_rewriting_syntax::ast::{
    ComponentFormula, Order, Wsks, WsksAtom, WsksFormula, WsksName, WsksQuantified, WsksRelation,
};
use paramcheck_rewriting_syntax::print;

mod relations;
mod resolved;

use resolved::{Members, Resolved, StateSets};

/// Lowers a formula, or returns `None` after reporting an error.
pub(super) fn lower_wsks(
    components: &Components<'_>,
    wsks: &Wsks,
    report: &mut Report,
) -> Option<ErrorFormula> {
    let mut lowerer = Lowerer::new(components, wsks.span, report);
    let resolved = lowerer.formula(&wsks.formula, 1)?;
    lowerer.structural(&resolved, &ComponentFormula::Wsks(wsks.clone()))
}

/// Lowers an arrangement, or returns `None` after reporting an error.
pub(super) fn lower_arrangement(
    components: &Components<'_>,
    arrangement: &Arrangement,
    report: &mut Report,
) -> Option<ErrorFormula> {
    let mut lowerer = Lowerer::new(components, arrangement.span, report);
    let resolved = lowerer.arrangement(arrangement)?;
    lowerer.structural(&resolved, &ComponentFormula::Arrangement(arrangement.clone()))
}

/// A variable in scope.
struct Bound<'w> {
    name: &'w Ident,
    order: Order,
    variable: Variable,
    is_used: bool,
}

/// The denotation of a name.
enum Meaning {
    Component(Variable),
    Set(Members),
}

struct Lowerer<'l, 'c, 'w> {
    components: &'l Components<'c>,
    span: Span,
    scope: Vec<Bound<'w>>,
    sets: StateSets,
    report: &'l mut Report,
}

impl<'l, 'c, 'w> Lowerer<'l, 'c, 'w> {
    fn new(components: &'l Components<'c>, span: Span, report: &'l mut Report) -> Self {
        Lowerer { components, span, scope: Vec::new(), sets: StateSets::default(), report }
    }

    /// Builds a structural error formula, or returns `None` after reporting that it is too large.
    fn structural(self, resolved: &Resolved, written: &ComponentFormula) -> Option<ErrorFormula> {
        let formula = resolved.structural(&self.sets, print::formula(written));
        if formula.is_none() {
            too_large(self.span, self.report);
        }
        Some(ErrorFormula::Structure(Arc::new(formula?)))
    }

    /// Returns the variable bound at `span`, where `in_scope` variables are already in scope. Returns `None`
    /// after reporting that there are too many.
    fn variable(&mut self, in_scope: usize, span: Span) -> Option<Variable> {
        let variable = Variable::new(in_scope);
        if variable.is_none() {
            let message = format!("more than {MAX_VARIABLES} variables are in scope at once");
            let help = "bind each variable in the smallest subformula that uses it";
            self.report
                .add(Diagnostic::new(&errors::TOO_LARGE, message, span, "limit exceeded here").help(help));
        }
        variable
    }

    /// Lowers a formula at the given nesting depth.
    fn formula(&mut self, formula: &'w WsksFormula, depth: usize) -> Option<Resolved> {
        if depth > MAX_FORMULA_DEPTH {
            too_large(self.span, self.report);
            return None;
        }
        match formula {
            WsksFormula::Constant(value, _) => Some(Resolved::Constant(*value)),
            WsksFormula::Atom(atom) => self.atom(atom),
            WsksFormula::Structural(atom) => self.structural_atom(atom),
            WsksFormula::Not(inner, _) => self.formula(inner, depth + 1).map(Resolved::negated),
            WsksFormula::And(parts) => self.formulas(parts, depth + 1).map(Resolved::And),
            WsksFormula::Or(parts) => self.formulas(parts, depth + 1).map(Resolved::Or),
            WsksFormula::Implies(left, right) => self.pair(left, right, depth + 1).map(Resolved::Implies),
            WsksFormula::Iff(left, right) => self.pair(left, right, depth + 1).map(Resolved::Iff),
            WsksFormula::Quantified(quantified) => self.quantified(quantified, depth),
        }
    }

    /// Lowers all formulas, even after a failure, so that every error is reported.
    fn formulas(&mut self, formulas: &'w [WsksFormula], depth: usize) -> Option<Vec<Resolved>> {
        let parts: Vec<Option<Resolved>> = formulas.iter().map(|part| self.formula(part, depth)).collect();
        parts.into_iter().collect()
    }

    fn pair(
        &mut self,
        left: &'w WsksFormula,
        right: &'w WsksFormula,
        depth: usize,
    ) -> Option<Box<(Resolved, Resolved)>> {
        let left = self.formula(left, depth);
        let right = self.formula(right, depth);
        Some(Box::new((left?, right?)))
    }

    /// Lowers a quantifier. Each of its variables counts as one nesting level.
    fn quantified(&mut self, quantified: &'w WsksQuantified, depth: usize) -> Option<Resolved> {
        let outer = self.scope.len();
        let mut names: FxHashSet<&str> = FxHashSet::default();
        let mut is_broken = false;
        for name in &quantified.variables {
            if !names.insert(&name.text) {
                self.report.add(
                    Diagnostic::new(
                        &errors::BOUND_TWICE,
                        format!("variable `{}` is bound twice", name.text),
                        name.span,
                        "bound again here",
                    )
                    .help("rename one of them"),
                );
                is_broken = true;
                continue;
            }

            self.warn_shadowed(name, outer);
            let Some(variable) = self.variable(self.scope.len(), name.span) else {
                self.scope.truncate(outer);
                return None;
            };
            self.scope.push(Bound { name, order: quantified.quantifier.order, variable, is_used: false });
        }

        let count = self.scope.len() - outer;
        let mut part = self.formula(&quantified.body, depth + count);
        while self.scope.len() > outer
            && let Some(bound) = self.scope.pop()
        {
            if !bound.is_used && part.is_some() {
                self.report.add(
                    Diagnostic::new(
                        &warnings::UNUSED_VARIABLE,
                        format!("variable `{}` is never used", bound.name.text),
                        bound.name.span,
                        "unused variable",
                    )
                    .help("remove the variable"),
                );
            }
            part =
                part.map(|body| Resolved::Quantified(quantified.quantifier, bound.variable, Box::new(body)));
        }
        if is_broken { None } else { part }
    }

    /// Warns if a new variable shadows a name. `outer` is the number of variables in scope before its
    /// quantifier.
    fn warn_shadowed(&mut self, name: &Ident, outer: usize) {
        let shadowed = self.scope.iter().take(outer).rev().find(|bound| bound.name.text == name.text);
        let what = if shadowed.is_some() {
            "an outer variable"
        } else if self.components.states_named.contains_key(name.text.as_str()) {
            "a state"
        } else if self.components.type_named.contains_key(name.text.as_str()) {
            "a component type"
        } else {
            return;
        };
        let mut diagnostic = Diagnostic::new(
            &warnings::HIDDEN_NAME,
            format!("variable `{}` shadows {what} of the same name", name.text),
            name.span,
            format!("`{}` now refers to this variable", name.text),
        )
        .help("choose another name");
        if let Some(shadowed) = shadowed {
            diagnostic = diagnostic.label(shadowed.name.span, "outer variable bound here");
        }
        self.report.add(diagnostic);
    }

    fn atom(&mut self, atom: &'w WsksAtom) -> Option<Resolved> {
        match atom.relation {
            WsksRelation::In | WsksRelation::NotIn => {
                let component = self.component(&atom.left);
                let set = self.set(&atom.right);
                let part = Resolved::In(component?, set?);
                Some(if atom.relation == WsksRelation::NotIn { part.negated() } else { part })
            }
            WsksRelation::Sub => {
                let left = self.set(&atom.left);
                let right = self.set(&atom.right);
                Some(Resolved::Subset(left?, right?))
            }

            WsksRelation::Equal | WsksRelation::NotEqual => {
                let left = self.name(&atom.left, None);
                let order = left.as_ref().map(|meaning| match meaning {
                    Meaning::Component(_) => Order::First,
                    Meaning::Set(_) => Order::Second,
                });
                let right = self.name(&atom.right, order);
                let part = match (left?, right?) {
                    (Meaning::Component(x), Meaning::Component(y)) => Resolved::Same(x, y),
                    (Meaning::Set(left), Meaning::Set(right)) => Resolved::SameSet(left, right),
                    (Meaning::Component(_), Meaning::Set(_)) => {
                        self.wrong_order(&atom.right, Order::First, &atom.left);
                        return None;
                    }
                    (Meaning::Set(_), Meaning::Component(_)) => {
                        self.wrong_order(&atom.right, Order::Second, &atom.left);
                        return None;
                    }
                };
                Some(if atom.relation == WsksRelation::NotEqual { part.negated() } else { part })
            }
        }
    }

    /// Resolves a name to a component, or returns `None` after reporting an error.
    fn component(&mut self, name: &WsksName) -> Option<Variable> {
        match self.name(name, Some(Order::First))? {
            Meaning::Component(variable) => Some(variable),
            Meaning::Set(_) => {
                let what = self.describe(name);
                let text = name.to_string();
                self.report.add(
                    Diagnostic::new(
                        &errors::WRONG_ORDER,
                        format!("expected a component on the left of `in`, found {what}"),
                        name.span(),
                        "expected a component",
                    )
                    .help(format!("for set inclusion, write `{text} sub …`")),
                );
                None
            }
        }
    }

    /// Resolves a name to a set of components, or returns `None` after reporting an error.
    fn set(&mut self, name: &WsksName) -> Option<Members> {
        match self.name(name, Some(Order::Second))? {
            Meaning::Set(set) => Some(set),
            Meaning::Component(_) => {
                let text = name.to_string();
                self.report.add(
                    Diagnostic::new(
                        &errors::WRONG_ORDER,
                        format!("expected a set, found the component `{text}`"),
                        name.span(),
                        "expected a set, a state or a component type",
                    )
                    .help("use `ex2` or `all2` to bind a set, or `=` to compare two components"),
                );
                None
            }
        }
    }

    /// Reports a comparison between a component and a set. `order` is the order of `left`.
    fn wrong_order(&mut self, right: &WsksName, order: Order, left: &WsksName) {
        let message = match order {
            Order::First => {
                format!("cannot compare the component `{left}` with {}", self.describe(right))
            }
            Order::Second => {
                format!("cannot compare {} with the component `{right}`", self.describe(left))
            }
        };
        let help = match order {
            Order::First => {
                format!("to test membership, write `{left} in {right}`")
            }
            Order::Second => {
                format!("to test membership, write `{right} in {left}`")
            }
        };
        let label = if order == Order::First { "this is a set" } else { "this is a component" };
        self.report.add(Diagnostic::new(&errors::WRONG_ORDER, message, right.span(), label).help(help));
    }

    fn describe(&self, name: &WsksName) -> String {
        let text = name.to_string();
        if name.component.is_none() && self.scope.iter().any(|bound| bound.name.text == name.name.text) {
            format!("the set `{text}`")
        } else if name.component.is_some() || self.components.states_named.contains_key(text.as_str()) {
            format!("the state `{text}`")
        } else if self.components.type_named.contains_key(text.as_str()) {
            format!("the component type `{text}`")
        } else {
            format!("the predicate `{text}`")
        }
    }

    /// Resolves a name, or returns `None` after reporting an error. `order` is the expected order, if known.
    fn name(&mut self, name: &WsksName, order: Option<Order>) -> Option<Meaning> {
        if let Some(component) = &name.component {
            let component = find_type(self.components, component, self.report)?;
            let state = self.components.state_of(component, &name.name, self.report)?;
            return Some(self.states(&[(component, state)]));
        }

        let text = name.name.text.as_str();
        if let Some(bound) = self.scope.iter_mut().rev().find(|bound| bound.name.text == text) {
            bound.is_used = true;
            return Some(match bound.order {
                Order::First => Meaning::Component(bound.variable),
                Order::Second => Meaning::Set(Members::Variable(bound.variable)),
            });
        }

        let components = self.components;
        let states = components.states_named.get(text);
        let component = components.type_named.get(text).copied();
        match (states, component) {
            (Some(states), None) => Some(self.states(states)),
            (None, Some(component)) => {
                let states = components.types[component].states.indices();
                let states: Vec<(TypeId, StateId)> = states.map(|state| (component, state)).collect();
                Some(self.states(&states))
            }
            (Some(_), Some(_)) => unreachable!("no state has the name of a type"),
            (None, None) => {
                let Some(&predicate) = components.predicate_named.get(text) else {
                    self.unknown(&name.name, order);
                    return None;
                };
                self.report.mentions.push((Mention::CreatedBy(predicate), name.span()));
                Some(Meaning::Set(Members::CreatedBy(predicate)))
            }
        }
    }

    fn states(&mut self, states: &[(TypeId, StateId)]) -> Meaning {
        Meaning::Set(Members::States(self.sets.intern(states)))
    }

    /// Reports an unknown name.
    fn unknown(&mut self, name: &Ident, order: Option<Order>) {
        let is_set = order == Some(Order::Second);
        let code = if is_set { &errors::UNKNOWN_STATE } else { &errors::UNBOUND_VARIABLE };
        if !self.report.is_first(code, &name.text) {
            return;
        }

        let variables = self.scope.iter().filter(|bound| order.is_none_or(|order| bound.order == order));
        let variables = variables.map(|bound| bound.name.text.as_str());
        let components = self.components;
        let sets = components.states_named.keys().chain(components.type_named.keys());
        let sets = sets.chain(components.predicate_named.keys()).copied();
        let near = if is_set {
            self.report.did_you_mean(&name.text, variables.chain(sets))
        } else {
            self.report.did_you_mean(&name.text, variables)
        };

        let diagnostic = if is_set {
            Diagnostic::new(
                code,
                format!("`{}` is not a state, component type or set", name.text),
                name.span,
                "unknown set of components",
            )
        } else {
            Diagnostic::new(
                code,
                format!("variable `{}` is not bound", name.text),
                name.span,
                "unbound variable",
            )
        };
        let help = near.or_else(|| match order {
            Some(Order::Second) => None,
            _ => Some(format!("bind it with `ex1 {0}: …` or `all1 {0}: …`", name.text)),
        });
        self.report.add(with_help(diagnostic, help));
    }
}
