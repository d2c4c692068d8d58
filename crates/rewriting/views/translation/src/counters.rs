//! Eliminates the integer variables that equal counts. The translation is part of the trusted base.
//!
//! An [`Equation`] such as `refs == count(j in Thread: j.holds)` *defines* a variable. The *reduced* protocol reads the
//! count in place of the variable, and never assigns it. The [`Obligation`]s are safety properties of the reduced
//! protocol. If they hold, then by induction on a run, the equations hold in every reachable state of the original.
//! So both protocols have the same steps, faults and fair runs. `docs/internals/counters.md` has the argument.

mod equation;
mod naturals;
mod substitution;

use std::collections::BTreeMap;

pub use equation::Equation;
use itertools::Itertools;
use paramcheck_rewriting_protocol::local_deadlock::Watched;
use paramcheck_rewriting_protocol::model::build::{
    all, equal, exists, integer, is, not, read, truth, values,
};
use paramcheck_rewriting_protocol::model::{
    Body, Expr, ExprKind, Initial, Protocol, Statement, Type, VariableId,
};
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use substitution::Definitions;

use crate::monitor::{Condition, Inexpressible, Rewriter, StepKind, Time};

/// The reason why some equations give no reduced protocol. The text is a clause.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct NoReduction(String);

impl From<Inexpressible> for NoReduction {
    fn from(reason: Inexpressible) -> Self {
        NoReduction(reason.to_string())
    }
}

/// The claim of an [`Obligation`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Claim {
    /// The equations hold initially.
    Start,
    /// A count has no fault.
    Defined,
    /// An action preserves an equation.
    Preserved,
    /// The assignments that an action has lost have no fault. In particular, their values are in range.
    InRange,
}

/// A safety property on which the reduction depends.
#[derive(Clone, Debug)]
pub struct Obligation {
    /// The claim as a clause, which no property of a model can have as its name.
    pub name: String,
    /// The kind of claim.
    pub claim: Claim,
    /// The error condition, in the protocol that [`Reduction::protocol_of`] returns.
    pub error: Expr,
}

/// A protocol without the variables that some equations define.
#[derive(Clone, Debug)]
pub struct Reduction {
    /// The reduced protocol. All ids keep their meaning.
    pub protocol: Protocol,
    /// The obligations. The first, and only the first, is [`Claim::Start`].
    pub obligations: Vec<Obligation>,
    /// The equations.
    pub equations: Vec<Equation>,
    /// The reduced protocol without actions, in which the counts keep their initial values.
    frozen: Protocol,
    definitions: Definitions,
}

impl Reduction {
    /// Reduces `original` by the equations in some invariants, which are given as texts.
    ///
    /// # Errors
    /// A text has no equation, or the equations or the protocol have an unsupported form.
    pub fn new(original: &Protocol, invariants: &[String]) -> Result<Reduction, NoReduction> {
        let mut equations = Vec::new();
        for text in invariants {
            equations.extend(Equation::parse(original, text)?);
        }
        check_supported(original, &equations)?;

        let mut counts = BTreeMap::new();
        let mut starts = BTreeMap::new();
        for equation in &equations {
            let value = initial_value(original, equation.variable)?;
            starts.insert(equation.variable, Equation { value, ..equation.clone() });
            counts.insert(equation.variable, equation.clone());
        }
        let definitions = Definitions(counts);
        let starts = Definitions(starts);

        let protocol = reduced(original, &definitions, &starts)?;
        let mut reduction = Reduction {
            frozen: frozen(&protocol),
            protocol,
            obligations: Vec::new(),
            equations,
            definitions,
        };
        reduction.add_state_obligations(original, &starts)?;
        reduction.add_step_obligations(original)?;
        Ok(reduction)
    }

    /// Whether a count could take the place of a variable in all steps and properties. A natural number must not be an
    /// index, and must not be stored in or compared with another one.
    pub fn can_replace(protocol: &Protocol, variable: VariableId) -> bool {
        let equation = Equation { variable, names: protocol.operand_names(variable), value: integer(0) };
        let definitions = Definitions([(variable, equation)].into());
        equation::is_definable(protocol, variable) && reduced(protocol, &definitions, &definitions).is_ok()
    }

    /// Returns the protocol of which an obligation is a property.
    pub fn protocol_of(&self, claim: Claim) -> &Protocol {
        if claim == Claim::Start { &self.frozen } else { &self.protocol }
    }

    /// Translates a safety property of the original protocol.
    ///
    /// # Errors
    /// The result is too large.
    pub fn violation(&self, violation: &Violation) -> Result<Violation, NoReduction> {
        let mut violation = violation.clone();
        if let Violation::Condition(error) = &mut violation {
            self.definitions.condition(&self.protocol, &[], error)?;
        }
        Ok(violation)
    }

    /// Translates a liveness property of the original protocol. An LTL property stays as it is, because no proof for all
    /// sizes applies to it.
    ///
    /// # Errors
    /// The result is too large.
    pub fn temporal(&self, temporal: &Temporal) -> Result<Temporal, NoReduction> {
        let mut temporal = temporal.clone();
        match &mut temporal {
            Temporal::Response(response) => self.definitions.response(&self.protocol, response)?,
            Temporal::LocalDeadlock(local) => {
                // Every model has this property, so it must not prevent a reduction. Without `may_stop`, it is stronger.
                for Watched { component, may_stop, .. } in &mut local.types {
                    let names = std::slice::from_ref(component);
                    if self.definitions.condition(&self.protocol, names, may_stop).is_err() {
                        *may_stop = truth(false);
                    }
                }
            }
            Temporal::Liveness(_) | Temporal::Ltl(_) => {}
        }
        Ok(temporal)
    }

    /// Translates a property of either kind.
    ///
    /// # Errors
    /// The result is too large.
    pub fn goal(&self, goal: &Goal) -> Result<Goal, NoReduction> {
        Ok(match goal {
            Goal::Safety(violation) => Goal::Safety(self.violation(violation)?),
            Goal::Temporal(temporal) => Goal::Temporal(self.temporal(temporal)?),
        })
    }

    /// Adds the obligations that the equations hold initially, and that their counts never have a fault.
    fn add_state_obligations(
        &mut self,
        original: &Protocol,
        starts: &Definitions,
    ) -> Result<(), NoReduction> {
        let mut cases = Vec::new();
        for Equation { variable, names, value } in &self.equations {
            cases.push(exists(names, not(equal(value.clone(), starts.0[variable].value.clone()))));
        }
        let error = Expr::any(cases, Default::default());
        let name = "the equations hold initially".to_owned();
        self.obligations.push(Obligation { name, claim: Claim::Start, error });

        for Equation { variable, names, value } in &self.equations {
            let error = exists(names, not(Rewriter::new(original).is_defined(value)?));
            if !is(&error, false) {
                let name =
                    format!("the count for {} has no runtime error", original.variables[*variable].name);
                self.obligations.push(Obligation { name, claim: Claim::Defined, error });
            }
        }
        Ok(())
    }

    /// Adds the obligations that each step of the reduced protocol is one of the original, and preserves the equations.
    fn add_step_obligations(&mut self, original: &Protocol) -> Result<(), NoReduction> {
        // The reduced step has the same guard. A prover that approximates it could not match a second copy with the first.
        let reduced = unlimited(&self.protocol);
        let mut unguarded = unlimited(original);
        for action in unguarded.actions.iter_mut() {
            action.body.guard = truth(true);
        }

        for (id, action) in original.actions.enumerate() {
            let step = StepKind::of_action(&unguarded, id)?;
            let mut rewriter = Rewriter::new(original);
            let parameters = rewriter.names(&step.fires.names);
            let arguments = values(&parameters);

            let mut failures = Vec::new();
            for equation in &self.equations {
                let holds = equation.condition(original);
                if step.affects(&holds) {
                    let names = rewriter.names(&holds.names);
                    let counter = &original.variables[equation.variable].name;
                    let Ok(after) = rewriter.at(&holds, &values(&names), Time::After(&step, &arguments))
                    else {
                        let effect =
                            format!("the effect of `{}` on the equation for `{counter}`", action.name);
                        return Err(NoReduction(format!("{effect} depends on `any` or is too complex")));
                    };
                    let name = format!("{} preserves the equation for {counter}", action.name);
                    failures.push(Obligation {
                        name,
                        claim: Claim::Preserved,
                        error: exists(&names, not(after)),
                    });
                }
            }

            let mut has_lost_statements = false;
            Statement::visit(&action.body.block, &mut |statement| {
                has_lost_statements |= self.definitions.drops(statement)
            });
            if has_lost_statements {
                let error = not(rewriter.apply(&step.fires, &arguments)?);
                let name = format!("{} keeps the counters in range", action.name);
                failures.push(Obligation { name, claim: Claim::InRange, error });
            }

            // Each failure is so far about the original protocol, and matters only if the reduced step fires.
            let fires = rewriter.apply(&StepKind::of_action(&reduced, id)?.fires, &arguments)?;
            let taken = substitution::bound_names(&parameters, [&fires]);
            for mut failure in failures {
                self.definitions.condition(original, &taken, &mut failure.error)?;
                failure.error = exists(&parameters, all([fires.clone(), failure.error]));
                self.obligations.push(failure);
            }
        }
        Ok(())
    }
}

impl Equation {
    /// Returns the equation as a condition on the operands of its variable.
    pub(crate) fn condition(&self, original: &Protocol) -> Condition {
        let mut current = read(original, self.variable, values(&self.names));
        if original.natural(&current.ty).is_some() {
            let span = current.span;
            current = Expr::new(ExprKind::Value(Box::new(current)), Type::NATURAL, span);
        }
        Condition { names: self.names.clone(), body: equal(self.value.clone(), current) }
    }
}

/// Returns `protocol` without the ranges of its counters. They only limit the size of instances, since a counter has
/// explicit tests of its bounds.
fn unlimited(protocol: &Protocol) -> Protocol {
    let mut unlimited = protocol.clone();
    for counter in protocol.counters.bounds.keys() {
        unlimited.variables[*counter].ty = Type::range(i64::MIN, i64::MAX);
    }
    unlimited
}

/// Checks that the equations define their variables independently, and that only the blocks of actions can affect them.
fn check_supported(protocol: &Protocol, equations: &[Equation]) -> Result<(), NoReduction> {
    let defined = equations.iter().map(|equation| equation.variable).collect_vec();
    for Equation { variable, value, .. } in equations {
        let name = &protocol.variables[*variable].name;
        if defined.iter().filter(|other| *other == variable).count() > 1 {
            return Err(NoReduction(format!("`{name}` has several equations")));
        } else if value.mentions(|other| defined.contains(&other)) {
            return Err(NoReduction(format!("the count for `{name}` reads a counter")));
        }

        // A transition with a port may use only the variables of its own component, so it cannot read a count.
        let reads = |expression: &Expr| expression.mentions(|other| other == *variable);
        let mut is_used = false;
        for transition in &protocol.port_transitions {
            is_used |= reads(&transition.body.guard);
            Statement::visit(&transition.body.block, &mut |statement| {
                is_used |= statement.expressions().into_iter().any(reads);
                if let Statement::Assign { place, .. } = statement {
                    is_used |= place.variable == *variable || value.mentions(|other| other == place.variable);
                }
            });
        }
        if is_used {
            return Err(NoReduction(format!("a transition with a port uses `{name}`, or changes its count")));
        }
    }
    Ok(())
}

/// Returns the value that every element of an integer variable has in every initial state.
fn initial_value(protocol: &Protocol, id: VariableId) -> Result<Expr, NoReduction> {
    let variable = &protocol.variables[id];
    let is_overridden = protocol.overrides_of(id).next().is_some();
    match (protocol.counters.initial.get(&id), &variable.initial) {
        (Some(initial), _) if !is_overridden => Ok(initial.value.clone()),
        (None, Initial::OneOf(values)) if !is_overridden && values.len() == 1 => Ok(integer(values[0])),
        (None, Initial::Number(value)) if !is_overridden => Ok(integer(*value)),
        _ => Err(NoReduction(format!("`{}` has several initial values", variable.name))),
    }
}

/// Returns the reduced protocol. `starts` has the initial values of the variables that `counts` defines.
fn reduced(
    original: &Protocol,
    counts: &Definitions,
    starts: &Definitions,
) -> Result<Protocol, Inexpressible> {
    let mut protocol = original.clone();
    // The pattern is exhaustive, so that a new part of a protocol cannot be overlooked.
    let Protocol {
        variables,
        actions,
        initial,
        termination,
        finished,
        value_sorts,
        counters,
        properties,
        type_lemmas,
        responses,
        histories,
        hinted_sets,
        excluded,
        hints: _,
        architecture: _,
        symbols: _,
        sorts: _,
        states: _,
        overrides: _,
        port_transitions: _,
        numbers: _,
        parameters: _,
        fairness: _,
        names: _,
    } = &mut protocol;
    excluded.clear();

    for id in counts.0.keys() {
        variables[*id].ty = Type::range(0, 0);
        variables[*id].initial = Initial::OneOf(vec![0]);
        counters.bounds.remove(id);
        counters.initial.remove(id);
        counters.eliminated.insert(*id);
    }

    // With counts in their place, `init` could exclude the very states in which an equation is false.
    for condition in initial {
        starts.condition(original, &[], condition)?;
    }

    value_sorts.ideal = None;
    for action in actions.iter_mut() {
        counts.body(original, &action.parameters, &mut action.body)?;
    }
    for (id, body) in &mut value_sorts.uncut {
        counts.body(original, &original.actions[*id].parameters, body)?;
    }
    let errors = properties.iter_mut().map(|property| &mut property.error).chain(type_lemmas);
    let at_bounds =
        [&mut value_sorts.cut, &mut value_sorts.enabled, &mut value_sorts.open].into_iter().flatten();
    for condition in errors.chain(termination).chain(at_bounds) {
        counts.condition(original, &[], condition)?;
    }
    for lemma in histories.iter_mut().flat_map(|history| &mut history.lemmas) {
        counts.condition(original, &[], lemma)?;
    }
    for condition in finished {
        counts.condition(original, &condition.names, &mut condition.body)?;
    }
    for set in hinted_sets {
        counts.condition(original, &set.condition.names, &mut set.condition.body)?;
    }
    for response in responses {
        counts.response(original, response)?;
    }
    Ok(protocol)
}

/// Returns `protocol` with all actions disabled. Interactions remain, but they affect no equation.
fn frozen(protocol: &Protocol) -> Protocol {
    let mut frozen = protocol.clone();
    frozen.value_sorts.uncut.clear();
    for action in frozen.actions.iter_mut() {
        action.body = Body { guard: truth(false), block: Vec::new() };
    }
    frozen
}
