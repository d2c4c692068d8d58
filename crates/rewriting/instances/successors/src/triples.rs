//! Encodes the commands of an instance as transition triples, for the writers and back ends of `emulation`.
//!
//! Variable `i` of the structure is slot `i`. A command has one triple for each combination of its choices, which is
//! disabled where the command has a fault. The encoding is exact, also for opaque and ordered types (see
//! `numbering`): its states correspond one to one to those of the instance. For export, `numerals` changes the variables.

mod numbering;
mod numerals;

use std::collections::BTreeMap;

use itertools::Itertools;
use numbering::Numbering;
use numerals::Numerals;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_emulation::Structure;
use paramcheck_emulation::expression::terms::{FALSE, TRUE, choose, is, number, variable};
use paramcheck_emulation::expression::{Expression, Reference, Variable};
use paramcheck_emulation::query::Condition;
use paramcheck_emulation::triple::{Action, Triple, TripleId};
use paramcheck_reference::LabelId;
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, SlotId, reference};
use paramcheck_rewriting_protocol::model::{Initial, NONE, SortId};
use paramcheck_rewriting_protocol::semantics::{Origin, UNIT};
use rustc_hash::FxHashMap;

use crate::ground::{
    Command, Effect, ErrorCondition, Values, all, any, not, slot_variable, {self},
};

/// The maximum number of subexpressions and listed values in a structure.
const MAX_SIZE: usize = 8_000_000;

/// The number of subexpressions that a triple itself counts as.
const TRIPLE_SIZE: usize = 16;

/// The maximum number of conditional assignments to one slot in one step, and of slots of one sort. Each is one
/// level of an expression.
const MAX_DEPTH: usize = 256;

/// The maximum number of combinations of initial values that the interpreter of triples enumerates.
const MAX_COMBINATIONS: usize = 1 << 20;

/// The triples of an instance.
pub struct Triples {
    /// The structure. It has no agents, and counts as terminated wherever being stuck is not a deadlock.
    pub structure: Structure,
    /// For each step, the position of its command. The steps precede the other triples.
    pub commands: IndexVec<TripleId, usize>,
    /// The condition that some step has a fault.
    fault: Expression,
    /// The change of variables, if they are no longer the slots.
    numerals: Option<Numerals>,
}

impl Triples {
    /// Encodes the `commands` of an instance. Initial values for which an `init` condition has a fault are excluded.
    ///
    /// # Errors
    /// The structure is too large, or the budget is exhausted.
    pub fn new(instance: &Instance<'_>, commands: &[Command], budget: &Budget) -> Result<Triples, NotBuilt> {
        let sorts = instance.protocol.sorts.indices().map(|sort| Numbering::new(instance, sort, commands));
        let mut encoder = Encoder { instance, sorts: sorts.try_collect()?, budget, size: 0 };
        let mut structure = Structure { notes: encoder.notes(), ..Structure::default() };
        encoder.variables(&mut structure)?;
        structure.labels.push("tau".to_owned());
        let mut origins = IndexVec::new();
        let mut faults = Vec::new();
        let mut labels: FxHashMap<String, LabelId> = FxHashMap::default();
        for (position, command) in commands.iter().enumerate() {
            let choices: Vec<_> =
                command.choices.iter().map(|choice| encoder.values(&choice.values)).try_collect()?;
            for values in choices.into_iter().multi_cartesian_product() {
                encoder.charge(TRIPLE_SIZE + values.len())?;
                let chosen = values.iter().copied().map(number).collect_vec();
                let guard = all(encoder.each(&command.guard, &chosen)?);
                let fault = encoder.instantiate(&command.fault, &chosen)?;
                faults.push(all([fault.clone(), guard.clone()]));
                let guard = all([guard, not(fault)]);
                if guard == FALSE {
                    continue;
                }
                let label = labels.entry(encoder.label(command, &values));
                let label = *label.or_insert_with_key(|label| structure.labels.push(label.clone()));
                structure.triples.push(encoder.triple(
                    Action::Step(label),
                    guard,
                    &command.effects,
                    &chosen,
                )?);
                origins.push(position);
            }
        }
        let renumbering = encoder.sorts.iter().flat_map(Numbering::effects).collect_vec();
        if !renumbering.is_empty() {
            numbering::add(&mut structure, encoder.triple(Action::Join, TRUE, &renumbering, &[])?, instance);
        }
        let fault = any(faults.into_iter().unique());
        structure.termination = Some(any([ground::is_terminated(instance, budget)?, fault.clone()]));
        Ok(Triples { structure, commands: origins, fault, numerals: None })
    }

    /// Lets the variables hold natural numbers as themselves. They are then no longer the slots of `instance`.
    #[must_use]
    pub fn with_numerals(mut self, instance: &Instance<'_>) -> Triples {
        assert!(self.numerals.is_none(), "the variables are the slots");
        if instance.protocol.has_passive_types() {
            self.numerals = Some(Numerals::apply(instance, &mut self.structure));
            self.fault = self.over_variables(self.fault.clone());
        }
        self
    }

    /// Adds a step with this label that changes nothing, and is enabled where a condition on slots holds.
    pub fn add_loop(&mut self, label: String, condition: Expression) {
        let action = Action::Step(self.structure.labels.push(label));
        let triple = Triple { agents: Vec::new(), ..Triple::new(0, Vec::new(), action, Vec::new()) };
        let guard = self.over_variables(condition);
        self.structure.triples.push(triple.with_data(guard, Vec::new()));
    }

    /// Adds a step with this label that changes nothing, and is enabled where some step has a fault.
    pub fn add_fault_loop(&mut self, label: String) {
        assert!(self.numerals.is_none(), "the variables are the slots");
        if self.fault != FALSE {
            self.add_loop(label, self.fault.clone());
        }
    }

    /// Translates a condition on slots.
    fn over_variables(&self, condition: Expression) -> Expression {
        match &self.numerals {
            Some(numerals) => numerals.rewritten(&condition),
            None => condition,
        }
    }

    /// Returns the condition that some step has a fault.
    pub fn fault(&self) -> Condition {
        Condition::Holds(self.fault.clone())
    }

    /// Translates an error condition.
    pub fn error(&self, ErrorCondition { if_dead, if_live }: ErrorCondition) -> Condition {
        let [if_dead, if_live] = [if_dead, if_live].map(|condition| self.over_variables(condition));
        if if_dead == if_live {
            return Condition::Holds(if_live);
        }
        let is_dead = Condition::And(vec![Condition::Stuck, Condition::Holds(not(self.fault.clone()))]);
        let is_live = Condition::Not(Box::new(is_dead.clone()));
        let cases = [(is_dead, if_dead), (is_live, if_live)].into_iter().filter(|(_, error)| *error != FALSE);
        Condition::Or(
            cases.map(|(case, error)| Condition::And(vec![case, Condition::Holds(error)])).collect(),
        )
    }

    /// Checks that the initial states can be enumerated, as replaying and exploring the triples require.
    ///
    /// # Errors
    /// There are too many combinations of initial values.
    pub fn check_enumerable(&self) -> Result<(), NotBuilt> {
        let counts = self.structure.variables.iter().map(|variable| variable.initial.len());
        if counts.fold(1, usize::saturating_mul) > MAX_COMBINATIONS {
            return Err(NotBuilt::TooLarge("combinations of initial values"));
        }
        Ok(())
    }
}

/// The state of the encoding.
struct Encoder<'a> {
    instance: &'a Instance<'a>,
    sorts: IndexVec<SortId, Numbering>,
    budget: &'a Budget,
    size: usize,
}

/// For each assigned slot, its assignments in order, each as a condition and a value.
type Writes = BTreeMap<SlotId, Vec<(Expression, Expression)>>;

impl Encoder<'_> {
    /// Accounts for `size` new subexpressions or values.
    fn charge(&mut self, size: usize) -> Result<(), NotBuilt> {
        let before = self.size;
        self.size = self.size.saturating_add(size);
        if self.size > MAX_SIZE {
            return Err(NotBuilt::TooLarge("choices for a sequential program"));
        } else if before >> 12 != self.size >> 12 {
            self.budget.check()?;
        }
        Ok(())
    }

    /// Returns the least and the greatest of some values. For no values, it returns `none`.
    fn bounds(&self, values: &Values) -> (i64, i64) {
        match values {
            Values::Range(low, high) => (*low, *high),
            Values::Listed(listed) => listed.iter().copied().minmax().into_option().unwrap_or((NONE, NONE)),
            Values::Sort { sort, is_optional } => (-i64::from(*is_optional), self.sorts[*sort].count() - 1),
        }
    }

    /// Lists values in ascending order. An empty list becomes `none`: no slot of such a type exists in a state, so a
    /// step that assigns the value has a fault.
    fn values(&mut self, values: &Values) -> Result<Vec<i64>, NotBuilt> {
        let (least, greatest) = self.bounds(values);
        self.charge(usize::try_from(greatest.abs_diff(least)).unwrap_or(usize::MAX))?;
        Ok(match values {
            Values::Listed(listed) if !listed.is_empty() => listed.iter().copied().sorted().collect(),
            _ => (least..=greatest).collect(),
        })
    }

    /// Adds a variable for each slot, and the `init` conditions.
    fn variables(&mut self, structure: &mut Structure) -> Result<(), NotBuilt> {
        let instance = self.instance;
        let start = ground::initial(self.instance, self.budget)?;
        for (id, slot) in instance.slots.enumerate() {
            let values = match &slot.initial {
                Initial::OneOf(constant) if instance.protocol.is_arithmetic(slot.variable) => {
                    Values::Listed(constant.clone())
                }
                _ => Values::of(instance, instance.slot_type(id)),
            };
            let initial = match (&slot.initial, &values) {
                (Initial::OneOf(listed), _) => self.values(&Values::Listed(listed.clone()))?,
                (_, Values::Sort { sort, .. }) => self.sorts[*sort].initial(instance, id),
                _ => self.values(&values)?,
            };
            // NuSMV cannot assign a variable that has a single value.
            let (least, greatest) = self.bounds(&values);
            let greatest = greatest.max(least + 1);
            if let Values::Listed(listed) = &values
                && listed.len() as i64 <= greatest - least
            {
                self.charge(listed.len())?;
                structure.invariants.push(any(listed.iter().map(|value| is(slot_variable(id), *value))));
            }
            let name = instance.slot_name(id).replace('[', ".").replace(", ", ".").replace(']', "");
            let agent = slot.owner.map(|owner| owner.index() as u32);
            let field = instance.protocol.variables[slot.variable].name.clone();
            structure.variables.push(Variable { name, agent, field, least, greatest, initial });
        }
        // The initial command makes one choice for each slot whose value is not constant.
        let chosen = start.effects.iter().filter_map(|effect| match effect {
            Effect::Set(slot, Expression::Atom(_)) => Some(variable(slot_variable(*slot))),
            _ => None,
        });
        let is_empty = start.choices.iter().any(|choice| choice.values == Values::Listed(Vec::new()));
        let allowed = all(start.guard.into_iter().chain([not(start.fault), number((!is_empty).into())]));
        structure.assumption =
            Some(self.instantiate(&allowed, &chosen.collect_vec())?).filter(|own| *own != TRUE);
        Ok(())
    }

    /// Replaces the choices in an expression by `chosen`, and folds the constants.
    fn instantiate(
        &mut self,
        expression: &Expression,
        chosen: &[Expression],
    ) -> Result<Expression, NotBuilt> {
        self.charge(1)?;
        let mut operand = |position: usize| self.instantiate(&expression.operands()[position], chosen);
        Ok(match expression {
            Expression::Not(_) => not(operand(0)?),
            Expression::Binary(operator, _) => Expression::binary(*operator, operand(0)?, operand(1)?),
            Expression::If(_) => choose(operand(0)?, operand(1)?, operand(2)?),
            Expression::All(operands) => all(self.each(operands, chosen)?),
            Expression::Any(operands) => any(self.each(operands, chosen)?),
            Expression::Atom(Reference::Variable(id)) if id.index() >= self.instance.slots.len() => {
                chosen[id.index() - self.instance.slots.len()].clone()
            }
            Expression::Atom(_) | Expression::Constant(_) => expression.clone(),
            _ => unreachable!("grounding builds no other expressions"),
        })
    }

    fn each(
        &mut self,
        expressions: &[Expression],
        chosen: &[Expression],
    ) -> Result<Vec<Expression>, NotBuilt> {
        expressions.iter().map(|expression| self.instantiate(expression, chosen)).collect()
    }

    /// Builds a triple with one assignment for each slot that `effects` may change.
    fn triple(
        &mut self,
        action: Action,
        guard: Expression,
        effects: &[Effect],
        chosen: &[Expression],
    ) -> Result<Triple, NotBuilt> {
        let mut writes = Writes::new();
        self.collect(effects, &TRUE, chosen, &mut writes)?;
        if writes.values().any(|own| own.len() > MAX_DEPTH) {
            return Err(NotBuilt::TooLarge("assignments to one variable in a step"));
        }
        let assignments = writes.into_iter().map(|(slot, own)| {
            let id = slot_variable(slot);
            (id, own.into_iter().fold(variable(id), |earlier, (path, value)| choose(path, value, earlier)))
        });
        let triple = Triple { agents: Vec::new(), ..Triple::new(0, Vec::new(), action, Vec::new()) };
        Ok(triple.with_data(guard, assignments.collect()))
    }

    /// Adds the assignments of `effects`, which are executed if `path` holds.
    fn collect(
        &mut self,
        effects: &[Effect],
        path: &Expression,
        chosen: &[Expression],
        writes: &mut Writes,
    ) -> Result<(), NotBuilt> {
        for effect in effects.iter().filter(|_| *path != FALSE) {
            self.charge(path.size())?;
            match effect {
                Effect::Set(slot, value) => {
                    writes.entry(*slot).or_default().push((path.clone(), self.instantiate(value, chosen)?));
                }
                Effect::If(condition, then, otherwise) => {
                    let condition = self.instantiate(condition, chosen)?;
                    self.collect(then, &all([path.clone(), condition.clone()]), chosen, writes)?;
                    self.collect(otherwise, &all([path.clone(), not(condition)]), chosen, writes)?;
                }
            }
        }
        Ok(())
    }

    /// Names a step as a trace does. The first `values` are those of the parameters that are not components.
    fn label(&self, command: &Command, values: &[i64]) -> String {
        let Some(origin) = command.origin else { unreachable!("only the initial command has no origin") };
        let parameters = match origin {
            Origin::Action(action) => &self.instance.protocol.actions[action].parameters[..],
            Origin::Interaction(_) => &[],
        };
        let mut components = command.arguments.iter().copied();
        let mut values = values.iter().copied();
        let arguments = parameters.iter().filter_map(|parameter| match parameter.ty.sort() {
            _ if parameter.ty.component().is_some() => components.next().map(reference),
            Some(_) => values.next().map(|value| if value == NONE { NONE } else { value * UNIT }),
            None => values.next(),
        });
        self.instance.origin_name(None, origin, &arguments.collect_vec())
    }

    /// Explains the numbers that the variables hold.
    fn notes(&self) -> String {
        const PER_LINE: usize = 6;
        let instance = self.instance;
        let mut text = "values:    none = -1, false = 0, true = 1\n".to_owned();
        let components = instance.net.components().enumerate().filter(|(id, _)| !instance.is_number(*id));
        let has_references = instance.protocol.variables.iter().any(|own| own.ty.component().is_some());
        let components =
            components.filter(|_| has_references).map(|(id, own)| (id.index(), own.name.clone()));
        let entries = instance.protocol.symbols.iter().cloned().enumerate().chain(components);
        for line in &entries.map(|(value, name)| format!("{name} = {value}")).chunks(PER_LINE) {
            text += &format!("           {}\n", line.format(", "));
        }
        text + &numbering::notes(instance, &self.sorts)
    }
}
