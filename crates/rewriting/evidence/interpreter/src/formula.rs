//! The evaluation of error conditions: counts, patterns, arrangements and formulas over components.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_rules::quantified_interaction::Side;
use paramcheck_rewriting_syntax::ast::structure::{Arrangement, Position, StructuralAtom};
use paramcheck_rewriting_syntax::ast::{
    ComponentFormula, Order, WsksAtom, WsksFormula, WsksName, WsksQuantified, WsksRelation,
};
use paramcheck_text::reading::Ident;

use crate::declarations::{Condition, text};
use crate::expression::{Scope, any};
use crate::state::Variable;
use crate::value::{Type, Value, extended, limited};
use crate::{Outcome, undefined, unless_fault};

impl<'a> Scope<'a, '_> {
    /// Whether the state violates the safety property `name`. A runtime error in the property does.
    pub(crate) fn violates(&mut self, name: &'a str) -> Outcome<bool> {
        let declared = self.interpreter.declarations.conditions.get(name);
        let is_invariant = matches!(declared, Some(Condition::Safety(safety)) if safety.kind.is_invariant());
        Ok(unless_fault(self.condition_named(name))? != Some(is_invariant))
    }

    /// Evaluates a built-in condition, or the condition of a safety property as it is written.
    pub(crate) fn condition_named(&mut self, name: &'a str) -> Outcome<bool> {
        let declarations = self.interpreter.declarations;
        match (declarations.conditions.get(name), name) {
            (Some(Condition::Safety(safety)), _) => self.global().holds(&safety.body),
            (Some(Condition::Critical), _) => {
                let mut inside = BTreeSet::new();
                for term in &declarations.critical {
                    inside.extend(self.components_in(term.component.as_ref(), &term.state)?);
                }
                Ok(inside.len() >= 2)
            }
            (Some(Condition::Patterns), _) => {
                let mut patterns =
                    self.interpreter.architecture.patterns.iter().filter(|pattern| pattern.group == name);
                Ok(patterns.any(|pattern| {
                    pattern
                        .atoms
                        .iter()
                        .all(|(component, atom)| self.is_in(*component, atom.qualifier.as_ref(), &atom.name))
                }))
            }
            (None, "deadlock") => self.interpreter.is_deadlock(self.state),
            (None, "true") => Ok(true),
            (None, "false") => Ok(false),
            (None, _) => Err(undefined("name", name)),
        }
    }

    pub(crate) fn component_formula(&mut self, formula: &'a ComponentFormula) -> Outcome<bool> {
        match formula {
            ComponentFormula::Wsks(wsks) => self.formula(&wsks.formula),
            ComponentFormula::Arrangement(arrangement) => self.arrangement(arrangement),
        }
    }

    /// Whether a component is in `state`, and has the type `qualifier` if that is given.
    pub(crate) fn is_in(&self, component: usize, qualifier: Option<&Ident>, state: &Ident) -> bool {
        let ty = self.interpreter.architecture.components[component].ty;
        qualifier.is_none_or(|wanted| wanted.text == ty.name)
            && ty.states.contains(&text(state))
            && self.read(Variable { owner: Some(component), name: "state" }) == Ok(Value::symbol(text(state)))
    }

    /// Returns the components that a state, a type or a predicate stands for.
    pub(crate) fn components_in(
        &self,
        qualifier: Option<&Ident>,
        name: &'a Ident,
    ) -> Outcome<BTreeSet<Value<'a>>> {
        let declarations = self.interpreter.declarations;
        let architecture = &self.interpreter.architecture;
        let components = if declarations.is_state(text(name)) {
            architecture.all().filter(|component| self.is_in(*component, qualifier, name)).collect()
        } else if let Ok(Type::Component(ty)) = declarations.named_type(text(name)) {
            architecture.of_type(ty).collect()
        } else {
            architecture.created_by(text(name))?
        };
        Ok(components.into_iter().map(Value::Component).collect())
    }

    fn operand(&self, name: &'a WsksName) -> Outcome<Value<'a>> {
        match self.local(text(&name.name)) {
            Some(value) if name.component.is_none() => value,
            _ => self.components_in(name.component.as_ref(), &name.name).map(Value::Set),
        }
    }

    /// Returns the members of a set in document order.
    fn set(&self, name: &'a WsksName) -> Outcome<Vec<usize>> {
        self.operand(name)?.members()?.iter().map(Value::component).collect()
    }

    fn arrangement(&self, arrangement: &'a Arrangement) -> Outcome<bool> {
        let mut chains = self.set(&arrangement.first)?.into_iter().map(|first| vec![first]).collect_vec();
        for (position, (relation, set)) in arrangement.rest.iter().enumerate() {
            let members = self.set(set)?;
            chains = extended(chains, |chain| {
                let mut next = Vec::new();
                for &member in &members {
                    if !chain.contains(&member)
                        && self.interpreter.architecture.relates(chain[position], relation, member)?
                    {
                        next.push(member);
                    }
                }
                Ok(next)
            })?;
        }
        Ok(!chains.is_empty())
    }

    fn formula(&mut self, formula: &'a WsksFormula) -> Outcome<bool> {
        self.nested(|scope| match formula {
            WsksFormula::Constant(truth, _) => Ok(*truth),
            WsksFormula::Atom(atom) => scope.atom(atom),
            WsksFormula::Structural(atom) => scope.structural(atom),
            WsksFormula::Not(inner, _) => Ok(!scope.formula(inner)?),
            WsksFormula::And(operands) => Ok(!any(operands, |operand| Ok(!scope.formula(operand)?))?),
            WsksFormula::Or(operands) => any(operands, |operand| scope.formula(operand)),
            WsksFormula::Implies(left, right) => Ok(!scope.formula(left)? || scope.formula(right)?),
            WsksFormula::Iff(left, right) => Ok(scope.formula(left)? == scope.formula(right)?),
            WsksFormula::Quantified(quantified) => scope.quantified(quantified),
        })
    }

    fn quantified(&mut self, quantified: &'a WsksQuantified) -> Outcome<bool> {
        let components = self.interpreter.architecture.all().map(Value::Component);
        let range = match quantified.quantifier.order {
            Order::First => components.collect_vec(),
            Order::Second => {
                limited(components.powerset().map(|members| Value::Set(members.into_iter().collect())))?
            }
        };

        // A witness satisfies the body of `ex`, or falsifies that of `all`.
        let is_universal = quantified.quantifier.is_universal;
        let mut has_witness = false;
        self.choose(&quantified.variables, &range, false, &mut |scope| {
            has_witness = has_witness || scope.formula(&quantified.body)? != is_universal;
            Ok(())
        })?;
        Ok(has_witness != is_universal)
    }

    fn atom(&self, atom: &'a WsksAtom) -> Outcome<bool> {
        let left = self.operand(&atom.left)?;
        let right = self.operand(&atom.right)?;
        Ok(match atom.relation {
            WsksRelation::In => right.members()?.contains(&left),
            WsksRelation::NotIn => !right.members()?.contains(&left),
            WsksRelation::Sub => left.members()?.is_subset(&right.members()?),
            WsksRelation::Equal => left == right,
            WsksRelation::NotEqual => left != right,
        })
    }

    fn structural(&mut self, atom: &'a StructuralAtom) -> Outcome<bool> {
        let subject = self.named(text(&atom.subject))?.component()?;
        match &atom.position {
            Position::Related(relation, other) => self.interpreter.architecture.relates(
                subject,
                relation,
                self.named(text(other))?.component()?,
            ),
            Position::Next(other, None) => Ok(subject + 1 == self.named(text(other))?.component()?),
            Position::Next(other, Some(set)) => {
                let other = self.named(text(other))?.component()?;
                Ok(self.set(set)?.windows(2).any(|pair| pair == [subject, other]))
            }
            Position::End(Side::Left, set) => Ok(self.set(set)?.first() == Some(&subject)),
            Position::End(Side::Right, set) => Ok(self.set(set)?.last() == Some(&subject)),
        }
    }
}
