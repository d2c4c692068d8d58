//! Converts between the integers of an instance and the [`Value`]s of traces, for scalars and for arguments.
//!
//! The module `entries` does the same for variables. No proof depends on either.

use itertools::Itertools;
use paramcheck_text::value::{Field, Value};

use crate::instance::{Instance, component};
use crate::model::names::Global;
use crate::model::notation::Parameter;
use crate::model::{ActionId, Domain, NONE, Type};

impl Instance<'_> {
    /// Returns a scalar as a trace has it. It prints as its [name](Instance::value_name).
    pub fn data(&self, ty: &Type, value: i64) -> Value {
        let present = match &ty.domain {
            Domain::Bool => Value::Bool(value != 0),
            Domain::Range { .. } => Value::Int(value),
            Domain::Enumeration(_) => {
                let name = self.protocol.symbol(value).to_owned();
                match self.protocol.names.globals.get(&name) {
                    Some((Global::Variant(..), _)) => Value::Variant(name, Default::default()),
                    _ => Value::Symbol(name),
                }
            }
            Domain::Subset(member) => {
                Value::Set(self.members_of(ty, value).into_iter().map(|it| self.data(member, it)).collect())
            }
            _ if value == NONE => return Value::NONE,
            _ if self.protocol.is_unbounded_number(ty) => Value::Int(value - self.zero(ty)),
            _ => Value::Text(self.value_name(ty, value)),
        };
        if ty.is_optional { present.some() } else { present }
    }

    /// Returns the value of `ty` that a value from a file [denotes](Value::denotes), if the instance has it.
    pub fn scalar_given(&self, ty: &Type, mut given: &Value) -> Option<i64> {
        if ty.is_optional {
            let Some(present) = given.as_present() else { return Some(NONE) };
            given = present;
        }

        match (&ty.domain, given) {
            (Domain::Subset(member), _) => {
                let mut mask = 0;
                for given in given.as_set()?.iter() {
                    let value = self.scalar_given(member, given)?;
                    mask |= 1 << self.values(member).position(|other| other == value)?;
                }
                Some(mask)
            }
            (Domain::Enumeration(values), _) => {
                let (name, fields) = given.as_variant()?;
                values.iter().copied().find(|value| fields.is_empty() && self.protocol.symbol(*value) == name)
            }
            (Domain::Component(_), Value::Text(name)) if self.protocol.is_actor(ty) => {
                let is_named =
                    |value: &i64| component(*value).is_some_and(|id| self.net.components()[id].name == *name);
                self.values(ty).find(is_named)
            }
            _ => self.value_named(ty, &given.to_string()),
        }
    }

    /// Returns the arguments of a step of an action as they are written: the fields of a record form one of them.
    pub fn written_data(&self, id: ActionId, arguments: &[i64]) -> Vec<Field> {
        let action = &self.protocol.actions[id];
        let mut leaves =
            action.parameters.iter().zip(arguments).map(|(local, value)| self.data(&local.ty, *value));
        let mut fields = match self.protocol.names.notation.parameters.get(&id) {
            Some(written) => written
                .iter()
                .map(|Parameter { name, flat, .. }| Field::new(name, flat.value(&mut leaves)))
                .collect_vec(),
            None => action
                .parameters
                .iter()
                .zip(leaves)
                .map(|(local, leaf)| Field::new(&local.name, leaf))
                .collect(),
        };

        // An importer has added the last parameters, for its sums.
        fields.truncate(fields.len().saturating_sub(self.protocol.numbers.sums_of(&action.name).len()));
        fields
    }
}
