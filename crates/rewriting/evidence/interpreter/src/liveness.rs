//! The state predicates of liveness properties. Runs and fairness are not interpreted.

use std::collections::BTreeMap;

use paramcheck_rewriting_syntax::ast::live::{Form, LivenessDefinition, ResponseDefinition, States};

use crate::declarations::text;
use crate::expression::Scope;
use crate::value::Value;
use crate::{Outcome, undefined, unless_fault};

/// A requirement on runs, with the truth of its predicates in one state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Requirement {
    Terminates,
    LeadsTo { from: bool, to: bool },
    Eventually(bool),
    Possible(bool),
}

/// The requirements of a property, by the components or values that each is about.
pub(crate) type Requirements<'a> = BTreeMap<Vec<Value<'a>>, Requirement>;

impl Requirement {
    /// Returns `from ~> to`, given `None` for a runtime error.
    pub(crate) fn leads_to(from: Option<bool>, to: Option<bool>) -> Self {
        Requirement::LeadsTo { from: from != Some(false), to: to == Some(true) }
    }
}

impl<'a> Scope<'a, '_> {
    /// Evaluates the predicates of the liveness property `name`.
    pub(crate) fn requirements(&mut self, name: &str) -> Outcome<Requirements<'a>> {
        let declarations = self.interpreter.declarations;
        if let Some(response) = declarations.responses.get(name) {
            return self.response(response);
        }
        let live = *declarations.lives.get(name).ok_or_else(|| undefined("property", name))?;
        Ok(self.over_states(live))
    }

    fn response(&mut self, response: &'a ResponseDefinition) -> Outcome<Requirements<'a>> {
        let mut requirements = Requirements::new();
        let mut add = |scope: &mut Self| {
            let to = unless_fault(scope.holds(&response.to))?;
            let requirement = match &response.from {
                Some(from) => Requirement::leads_to(unless_fault(scope.holds(from))?, to),
                None if response.is_possibility => Requirement::Possible(to == Some(true)),
                None => Requirement::Eventually(to == Some(true)),
            };
            let values = scope.bindings.iter().map(|binding| binding.value.clone());
            requirements.insert(values.collect::<Outcome<_>>()?, requirement);
            Ok(())
        };
        match &response.binder {
            Some(binder) => self.for_each(binder, &mut add)?,
            None => add(self)?,
        }
        Ok(requirements)
    }

    fn over_states(&self, live: &LivenessDefinition) -> Requirements<'a> {
        let all = self.interpreter.architecture.all();
        let is_some_served = all.clone().any(|component| self.is_among(component, &live.to));
        let subjects = if live.from.is_empty() { &live.to } else { &live.from };

        let whole = |requirement| [(Vec::new(), requirement)].into();
        let each = |requirement: &dyn Fn(bool, bool) -> Requirement| {
            let mut requirements = Requirements::new();
            for component in all.clone().filter(|component| self.can_be_among(*component, subjects)) {
                let response =
                    requirement(self.is_among(component, &live.from), self.is_among(component, &live.to));
                requirements.insert(vec![Value::Component(component)], response);
            }
            requirements
        };

        match live.form {
            Form::Terminates => whole(Requirement::Terminates),
            Form::AlwaysSome | Form::LeadsToSome => {
                whole(Requirement::LeadsTo { from: true, to: is_some_served })
            }
            Form::EventuallySome => whole(Requirement::Eventually(is_some_served)),
            Form::PossibleSome => whole(Requirement::Possible(is_some_served)),
            Form::Response => each(&|from, to| Requirement::LeadsTo { from, to }),
            Form::ResponseBySome => each(&|from, _| Requirement::LeadsTo { from, to: is_some_served }),
            Form::AlwaysEach => each(&|_, to| Requirement::LeadsTo { from: true, to }),
            Form::PossibleEach => each(&|_, to| Requirement::Possible(to)),
        }
    }

    fn is_among(&self, component: usize, list: &[States]) -> bool {
        list.iter().any(|states| match states {
            States::Named(qualifier, state) => self.is_in(component, qualifier.as_ref(), state),
            States::All(ty) => self.interpreter.architecture.components[component].ty.name == ty.text,
        })
    }

    /// Whether the type of a component has one of the listed states.
    fn can_be_among(&self, component: usize, list: &[States]) -> bool {
        let actual = self.interpreter.architecture.components[component].ty;
        list.iter().any(|states| match states {
            States::Named(None, state) => actual.states.contains(&text(state)),
            States::Named(Some(ty), _) | States::All(ty) => actual.name == ty.text,
        })
    }
}
