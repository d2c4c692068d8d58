//! Translates `deadlock`: some component is not in a final state, and no action is enabled or has a runtime error.

use std::slice;

use itertools::Itertools;
use paramcheck_rewriting_protocol::model::{Action, Body, Domain, Expr, ExprKind, Relation, Statement};

use super::{Export, Exported, NoExport};
use crate::term::{Name, Term, all, any, equal, integer, not, truth};

impl Export<'_> {
    /// Returns the formula that the state is a deadlock, and sets the [borders](Export::borders).
    pub(super) fn deadlock(&mut self) -> Exported<Term> {
        let outer = self.locals.clone();
        self.borders.clear();
        let mut conjuncts = vec![self.is_running()?];
        for (id, action) in self.protocol.actions.enumerate() {
            conjuncts.push(not(self.is_enabled(action, self.protocol.ideal_body(id))?));
        }
        self.locals = outer;
        Ok(all(conjuncts))
    }

    /// Returns the formula that some component is not in a final state.
    fn is_running(&mut self) -> Exported<Term> {
        let protocol = self.protocol;
        let mut cases = Vec::new();
        for (id, ty) in protocol.architecture.types.enumerate() {
            let component = self.names.fresh(&Domain::Component(id).into());
            let mut running = ty.states.indices().filter(|state| !ty.states[*state].is_final);
            let is_running = match &protocol.states[id] {
                None => truth(running.next().is_some()),
                Some(states) => {
                    let current = self.read(states.variable, &[component.term()], &[])?;
                    any(running.map(|state| equal(current.clone(), integer(states.values[state]))))
                }
            };
            cases.push(if protocol.architecture.is_bounded(id) {
                is_running
            } else {
                self.exists(&[component], is_running)
            });
        }
        Ok(any(cases))
    }

    /// Returns the formula that an action fires or has a runtime error for some arguments.
    fn is_enabled(&mut self, action: &Action, ideal: &Body) -> Exported<Term> {
        let mut may_lack_value = false;
        Statement::visit(&ideal.block, &mut |statement| {
            if let Statement::Assign { place, value: None } = statement {
                let ty = &self.protocol.variables[place.variable].ty;
                may_lack_value |= self.protocol.is_actor(ty) && !ty.is_optional;
            }
        });
        if may_lack_value {
            return Err(NoExport::Unsupported("`any` chooses a component, which can disable its step"));
        }

        let names = action.parameters.iter().map(|parameter| self.names.fresh(&parameter.ty)).collect_vec();
        self.locals.extend(
            action.parameters.iter().map(|parameter| parameter.id).zip_eq(names.iter().map(Name::term)),
        );
        for (parameter, name) in action.parameters.iter().zip_eq(&names) {
            let leaves_it = |part: &Expr| matches!(&part.kind, ExprKind::Related(Relation::Link(_), ends) if ends.first().is_some_and(|end| end.is_local(parameter.id)));
            if self.table.has_linear_link() && ideal.guard.contains(&leaves_it) {
                self.add_borders(name, &ideal.guard)?;
            }
        }

        let is_enabled = self.violation(&ideal.guard, &[])?;
        Ok(self.exists(&names, is_enabled))
    }

    /// Adds the borders of the set of components that satisfy the conjuncts of `guard` about `name` alone.
    fn add_borders(&mut self, name: &Name, guard: &Expr) -> Exported<()> {
        let mut tests = vec![self.is_in(&name.term(), &name.ty)];
        for conjunct in guard.conjuncts() {
            let test = self.evaluate(conjunct, &[])?.value;
            if test.free_names() == slice::from_ref(name) {
                tests.push(test);
            }
        }

        if tests.len() > 1 {
            let is_member = all(tests);
            let borders = [self.border(name, &is_member, 1), self.border(name, &not(is_member), -1)];
            self.borders.extend(borders);
        }
        Ok(())
    }
}
