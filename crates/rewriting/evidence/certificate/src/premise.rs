//! The premises of every proof that concern the initial states.
//!
//! A property holds vacuously in an instance without an initial state. So a proof needs a [`Start`], which shows that
//! some instance has one. Unless [`every_instance_starts`], its claim also states that `init` may exclude instances.

mod uniform;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, Representation, State, signature};
use paramcheck_rewriting_protocol::model::{ExprOrigin, Initial, Pinned, Protocol, Type};
use paramcheck_rewriting_protocol::semantics::{Halt, Interpreter, UNSET};
use paramcheck_rewriting_unfolding::term::{parse_term, print_term};
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, NotUnfolded, try_unfold};
pub use uniform::every_instance_starts;

use crate::check::Rejection;
use crate::data::document::InitialState;

/// Evidence that some instance has an initial state. Only the checks of this module create it.
#[derive(Clone, Debug)]
pub struct Start {
    /// The state; `None` if the declarations spell it out.
    state: Option<InitialState>,
}

impl Start {
    /// Returns the evidence for a protocol without `init` and `assume`, whose declared values are an initial state of
    /// every instance.
    pub fn declared(protocol: &Protocol) -> Option<Start> {
        // The condition on a history variable or a computed number only defines its value.
        let is_unconstrained = protocol.initial.iter().all(|condition| {
            condition.mentions(|id| protocol.is_history(id))
                || matches!(condition.origin, ExprOrigin::ComputedStart(_))
        });
        (is_unconstrained && every_instance_starts(protocol)).then_some(Start { state: None })
    }

    /// Checks a state that a search has found.
    ///
    /// # Errors
    /// `state` is not an initial state of `instance`, or the budget is exhausted.
    pub fn found(instance: &Instance<'_>, state: &State, budget: &Budget) -> Result<Start, Rejection> {
        let fixed = unwritten(&Interpreter::new(instance, budget).with_numbers());
        let tree = print_term(&instance.protocol.architecture, instance.net.tree());
        let mut written = InitialState { instance: tree, values: Vec::new() };
        for slot in fixed.indices().filter(|slot| fixed[*slot] == UNSET) {
            let value = instance.value_name(instance.slot_type(slot), state[slot]);
            written.values.push(format!("{} = {value}", instance.slot_name(slot)));
        }
        Start::check(instance, written, budget)
    }

    /// Checks the initial state that a certificate gives, or that none is needed.
    ///
    /// # Errors
    /// The state is missing or is not initial, or the budget is exhausted.
    pub fn read(
        protocol: &Protocol,
        written: Option<&InitialState>,
        budget: &Budget,
    ) -> Result<Start, Rejection> {
        let Some(written) = written else {
            return Start::declared(protocol).ok_or_else(|| invalid("it is missing"));
        };

        let protocol = &initial_part(protocol);
        let system = &protocol.architecture;
        let tree =
            parse_term(system, &written.instance).map_err(|_| invalid("the model has no such instance"))?;
        let net = try_unfold(system, &tree, MAX_TRANSITIONS, budget).map_err(|reason| match reason {
            NotUnfolded::Stopped(stop) => stop.into(),
            NotUnfolded::TooLarge => invalid("the instance is too large"),
        })?;

        match Instance::represented(
            protocol,
            &net,
            &signature(protocol, []),
            Representation::of(protocol, &net),
            budget,
        ) {
            Ok(instance) => Start::check(&instance, written.clone(), budget),
            Err(NotBuilt::Stopped(stop)) => Err(stop.into()),
            Err(NotBuilt::TooLarge(_)) if protocol.parameters.pinned == Pinned::None => {
                Start::read(&protocol.with_pinned(Pinned::Large), Some(written), budget)
            }
            Err(reason) => Err(invalid(reason.to_string())),
        }
    }

    /// Returns the state for a certificate, unless it needs none.
    pub fn state(&self) -> Option<&InitialState> {
        self.state.as_ref()
    }

    fn check(instance: &Instance<'_>, written: InitialState, budget: &Budget) -> Result<Start, Rejection> {
        // An over-approximation of numbers can have initial states that the imported model lacks.
        let interpreter = Interpreter::new(instance, budget).with_numbers();
        let mut state = unwritten(&interpreter);

        // Each slot with several initial values gets one of its type.
        let mut values = written.values.iter();
        for slot in instance.slots.indices() {
            if state[slot] != UNSET {
                continue;
            }
            let name = instance.slot_name(slot);
            let text = values.next().and_then(|text| text.strip_prefix(&name)?.strip_prefix(" = "));
            let value = text.and_then(|text| instance.value_named(instance.slot_type(slot), text));
            state[slot] = value.ok_or_else(|| invalid(format!("it has no valid value for `{name}`")))?;
        }
        if values.next().is_some() {
            return Err(invalid("it has too many values"));
        }

        match interpreter.is_initial(&state) {
            Ok(true) => Ok(Start { state: Some(written) }),
            Ok(false) => Err(invalid("it contradicts the declared values, `init` or `assume`")),
            Err(Halt::Fault(fault)) => Err(invalid(format!("`init` has a runtime error: {}", fault.problem))),
            Err(Halt::Stopped(stop)) => Err(stop.into()),
            Err(Halt::Unset | Halt::Unbound) => unreachable!("every slot has a value"),
        }
    }
}

/// Returns the part of a protocol that decides which instances have an initial state. Its instances are smaller: it has no
/// actions, and one element stands for all of an array if they have a fixed initial value that no condition reads.
pub fn initial_part(protocol: &Protocol) -> Protocol {
    let mut part = Protocol { actions: Default::default(), ..protocol.clone() };
    for (id, variable) in protocol.variables.enumerate() {
        let is_read = protocol.initial.iter().any(|condition| condition.mentions(|other| other == id));
        let is_fixed = variable.initial != Initial::Any && protocol.overrides_of(id).next().is_none();
        if is_fixed && !is_read {
            for index in part.variables[id].indices.iter_mut().filter(|index| protocol.is_actor(index)) {
                *index = Type::range(0, 0);
            }
        }
    }
    part
}

/// Returns the values that a certificate omits. It has those of all parameters, whether or not a search has pinned them.
fn unwritten(interpreter: &Interpreter<'_>) -> State {
    let instance = interpreter.instance;
    let mut state = interpreter.partial();
    for (id, slot) in instance.slots.enumerate() {
        if instance.protocol.parameters.variables.contains(&slot.variable) {
            state[id] = UNSET;
        }
    }
    state
}

fn invalid(problem: impl Into<String>) -> Rejection {
    Rejection::InitialState(problem.into())
}
