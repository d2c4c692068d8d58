//! Compares a safety property, or the state predicates of a temporal property, in one state.

use itertools::Itertools;
use paramcheck_rewriting_protocol::instance::State;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Response};
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use paramcheck_rewriting_protocol::temporal::{Atom, Ltl};
use paramcheck_rewriting_rules::live::{Liveness, Places};
use paramcheck_rewriting_syntax::ast::property::PropertyAtom;
use paramcheck_rewriting_unfolding::net::ComponentId;

use super::{Compared, Pair};
use crate::expression::Scope;
use crate::liveness::{Requirement, Requirements};
use crate::value::{Value, limited};
use crate::{Halt, undefined};

impl<'a> Pair<'a> {
    pub(super) fn compare_property(&self, name: &'a str, property: &Goal, state: &State) -> Compared {
        let decoded = self.decoder.state(state);
        let mut scope = Scope::new(&self.written, &decoded, None);
        let agrees = match property {
            // Runtime errors are compared with the steps.
            Goal::Safety(Violation::Fault) => true,
            // It has no text, and depends only on the steps.
            Goal::Temporal(Temporal::LocalDeadlock(_)) => true,
            Goal::Temporal(Temporal::Ltl(ltl)) => self.agrees_on_atoms(ltl, &mut scope, state)?,
            Goal::Safety(Violation::Condition(error)) => {
                self.agrees_on_error(name, error, &mut scope, state)?
            }
            Goal::Temporal(Temporal::Liveness(live)) => {
                scope.requirements(name)? == self.over_states(&live.form, state)
            }
            Goal::Temporal(Temporal::Response(response)) => {
                // An instance has obligations only for the values within its bounds.
                if response.locals.iter().any(|local| self.lowered.instance.protocol.is_value_sort(&local.ty))
                {
                    scope.margin = 0;
                }
                let written = scope.requirements(name)?;
                if written
                    .keys()
                    .flatten()
                    .any(|value| matches!(value, Value::Record(_) | Value::Variant(..)))
                {
                    return Err(Halt::Undefined(format!("`{name}` (about records or variants)")).into());
                }

                // The values that the quantifier skips may remain, if nothing is required of them.
                let mut lowered = self.response(response, state)?;
                lowered.retain(|values, requirement| {
                    let is_void = matches!(
                        requirement,
                        Requirement::LeadsTo { from: false, .. } | Requirement::Eventually(true)
                    );
                    written.contains_key(values) || !is_void
                });
                written == lowered
            }
        };
        if agrees { Ok(()) } else { Err(self.mismatch(format!("disagrees about `{name}`"), state)) }
    }

    /// Whether the lowered condition finds every violation whose witnesses fit the bounds, and no spurious one.
    fn agrees_on_error(
        &self,
        name: &'a str,
        error: &Expr,
        scope: &mut Scope<'a, '_>,
        state: &State,
    ) -> Compared<bool> {
        if self.lowered.holds(error, state)? == Ok(false) {
            scope.margin = 0;
            return Ok(!scope.violates(name)?);
        }

        // No deadlock is reported in an open state.
        let tests_deadlock = error.contains(&|part| matches!(part.kind, ExprKind::Deadlock));
        Ok(tests_deadlock && self.is_open(state)? || scope.violates(name)?)
    }

    /// Whether the conditions of an LTL property have the same values on both sides.
    fn agrees_on_atoms(&self, ltl: &Ltl, scope: &mut Scope<'a, '_>, state: &State) -> Compared<bool> {
        let written = self
            .written
            .declarations
            .formulas
            .get(&*ltl.name)
            .ok_or_else(|| undefined("property", &ltl.name))?;
        if written.formula.map(|_| ()) != ltl.formula.map(|_| ()) {
            return Err(Halt::Undefined(format!("`{}` (rewritten for runtime errors)", ltl.name)).into());
        }

        for pair in written.formula.atoms().into_iter().zip(ltl.formula.atoms()) {
            if let (PropertyAtom::Condition(atom), Atom::Condition(condition)) = pair
                && Ok(scope.holds(atom)?) != self.lowered.holds(condition, state)?
            {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn response(&self, response: &Response, state: &State) -> Compared<Requirements<'a>> {
        let ranges = response.locals.iter().map(|local| self.lowered.instance.values(&local.ty));
        let mut requirements = Requirements::new();
        for values in limited(ranges.multi_cartesian_product())? {
            let to = self.lowered.holds_for(&response.to, &values, state)?.ok();
            let requirement = match &response.from {
                _ if response.is_possibility => Requirement::Possible(to == Some(true)),
                Some(from) => Requirement::leads_to(self.lowered.holds_for(from, &values, state)?.ok(), to),
                None => Requirement::Eventually(to == Some(true)),
            };
            let values = response
                .locals
                .iter()
                .zip(values)
                .map(|(local, value)| self.decoder.scalar(&local.ty, value));
            requirements.insert(values.collect(), requirement);
        }
        Ok(requirements)
    }

    fn over_states(&self, live: &Liveness, state: &State) -> Requirements<'a> {
        let instance = self.lowered.instance;
        let marking = instance.marking(state);
        let is_in = |id: ComponentId, places: &Places| places.contains(&(instance.type_of(id), marking[id]));
        let is_some_in = |places| marking.indices().any(|id| is_in(id, places));

        let whole = |requirement| [(Vec::new(), requirement)].into();
        let each = |places: &Places, requirement: &dyn Fn(ComponentId) -> Requirement| {
            let subjects =
                marking.indices().filter(|id| places.iter().any(|(ty, _)| *ty == instance.type_of(*id)));
            subjects.map(|id| (vec![Value::Component(self.decoder.position(id))], requirement(id))).collect()
        };

        match live {
            Liveness::Terminates => whole(Requirement::Terminates),
            Liveness::Recurs(to) => whole(Requirement::LeadsTo { from: true, to: is_some_in(to) }),
            Liveness::Eventually(to) => whole(Requirement::Eventually(is_some_in(to))),
            Liveness::PossibleSome(to) => whole(Requirement::Possible(is_some_in(to))),
            Liveness::Response { from, to } => {
                each(from, &|id| Requirement::LeadsTo { from: is_in(id, from), to: is_in(id, to) })
            }
            Liveness::ResponseBySome { from, to } => {
                each(from, &|id| Requirement::LeadsTo { from: is_in(id, from), to: is_some_in(to) })
            }
            Liveness::PossibleEach(to) => each(to, &|id| Requirement::Possible(is_in(id, to))),
        }
    }
}
