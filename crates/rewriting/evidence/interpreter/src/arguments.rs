//! The arguments with which a step is evaluated: those that its guard may accept, or those that a trace has recorded.
//!
//! Neither lists all values of a type if it can be avoided, since a message may have millions.

use paramcheck_rewriting_syntax::ast::Comparison;
use paramcheck_rewriting_syntax::ast::data::{Expression, Kind, Operator};

use crate::expression::{Binding, Role, Scope};
use crate::value::{MAX_LISTED, Type, Universe, Value, extended};
use crate::{Halt, Outcome, TOO_LARGE};

/// The name and the type of a parameter.
pub(crate) type Parameter<'a> = (&'a str, Type<'a>);

/// A search for arguments, which chooses each one when the guard first needs it.
struct Search<'a, 's, 'p> {
    /// The scope whose bindings are the parameters.
    scope: Scope<'a, 's>,
    parameters: &'p [Parameter<'a>],
    universe: Universe<'a, 's>,
    found: Vec<Vec<Value<'a>>>,
}

/// Returns the arguments from `universe` for which `guard` is not false. `scope` has no local names.
pub(crate) fn accepted<'a, 's>(
    mut scope: Scope<'a, 's>,
    parameters: &[Parameter<'a>],
    guard: Option<&'a Expression>,
    universe: Universe<'a, 's>,
) -> Outcome<Vec<Vec<Value<'a>>>> {
    for (position, (name, _)) in parameters.iter().enumerate() {
        scope.bindings.push(Binding { name, value: Err(Halt::Unbound(position)), role: Role::Chosen });
    }

    let mut search = Search { scope, parameters, universe, found: Vec::new() };
    search.satisfy(&guard.map(conjuncts).unwrap_or_default())?;
    Ok(search.found)
}

fn conjuncts(condition: &Expression) -> Vec<&Expression> {
    match &condition.kind {
        Kind::And(operands) => operands.iter().flat_map(conjuncts).collect(),
        Kind::Parenthesized(inner) => conjuncts(inner),
        _ => vec![condition],
    }
}

impl<'a> Search<'a, '_, '_> {
    /// Completes the arguments in all ways for which the conjunction is not false.
    fn satisfy(&mut self, conjuncts: &[&'a Expression]) -> Outcome<()> {
        for (at, conjunct) in conjuncts.iter().enumerate() {
            match self.scope.holds(conjunct) {
                Ok(true) => {}
                Ok(false) => return Ok(()),
                Err(Halt::Fault) => break,
                Err(Halt::Unbound(position)) => return self.choose(position, &conjuncts[at..]),
                Err(other) => return Err(other),
            }
        }

        match self.scope.bindings.iter().map(|binding| binding.value.clone()).collect() {
            Err(Halt::Unbound(position)) => return self.choose(position, &[]),
            arguments => self.found.push(arguments?),
        }
        if self.found.len() > MAX_LISTED { Err(TOO_LARGE) } else { Ok(()) }
    }

    /// Continues with each value of the parameter at `position`.
    fn choose(&mut self, position: usize, conjuncts: &[&'a Expression]) -> Outcome<()> {
        let (name, ty) = &self.parameters[position];
        let values = match conjuncts.first().and_then(|first| self.solutions(name, first)) {
            Some(mut values) => {
                let Universe { architecture, margin } = self.universe;
                values.retain(|value| ty.contains(value) && (margin > 0 || architecture.fits(ty, value)));
                values.sort();
                values.dedup();
                values
            }
            None => {
                let chosen =
                    Vec::from_iter(self.scope.bindings.iter().flat_map(|binding| binding.value.clone()));
                ty.values(self.universe, &[self.scope.state, &chosen])?
            }
        };

        for value in values {
            self.scope.interpreter.tick()?;
            self.scope.bindings[position].value = Ok(value);
            self.satisfy(conjuncts)?;
        }
        self.scope.bindings[position].value = Err(Halt::Unbound(position));
        Ok(())
    }

    /// Returns the values of `name` that satisfy `name in e` or `name == e`, if `e` has a value by now.
    fn solutions(&mut self, name: &str, conjunct: &'a Expression) -> Option<Vec<Value<'a>>> {
        let is_name = |operand: &Expression| matches!(&operand.kind, Kind::Name(it) if it.text == name);
        match &conjunct.kind {
            Kind::In(operands) if is_name(&operands[0]) => {
                self.scope.value(&operands[1]).ok()?.elements().ok()
            }
            Kind::Binary(Operator::Compare(Comparison::Equal), operands) => {
                let side = operands.iter().position(is_name)?;
                Some(vec![self.scope.value(&operands[1 - side]).ok()?])
            }
            _ => None,
        }
    }
}

/// Returns the values of `types` whose fields and flags are the next `scalars`. An opaque or ordered value is known only
/// up to a renaming, so it is replaced by each of the [values](Type::values) of its type.
pub(crate) fn recorded<'a>(
    types: &[Parameter<'a>],
    scalars: &mut &[Value<'a>],
    universe: Universe<'a, '_>,
    known: &[&[Value<'a>]],
) -> Outcome<Vec<Vec<Value<'a>>>> {
    let mut rows = vec![Vec::new()];
    for (_, ty) in types {
        let start = *scalars;
        rows = extended(rows, |row| {
            *scalars = start;
            recorded_values(ty, scalars, universe, &[known, &[row]].concat())
        })?;
    }
    Ok(rows)
}

fn recorded_values<'a>(
    ty: &Type<'a>,
    scalars: &mut &[Value<'a>],
    universe: Universe<'a, '_>,
    known: &[&[Value<'a>]],
) -> Outcome<Vec<Value<'a>>> {
    if let Type::Record(fields) = ty {
        let record = |row| Value::Record(fields.iter().map(|(name, _)| *name).zip(row).collect());
        return Ok(recorded(fields, scalars, universe, known)?.into_iter().map(record).collect());
    }

    Ok(match (ty, scalars.split_off_first()) {
        (Type::Variants(_), Some(Value::Symbol(name))) if let Some(record) = ty.variant(name) => {
            let records = recorded_values(record, scalars, universe, known)?;
            records.into_iter().map(|fields| fields.into_variant(name)).collect()
        }
        (Type::Optional(_), Some(Value::Bool(false))) => vec![Value::None],
        (Type::Optional(content), Some(_)) => recorded_values(content, scalars, universe, known)?,
        (Type::Data(_), Some(Value::Data(..))) => ty.values(universe, known)?,
        (Type::Component(name), Some(Value::Component(at)))
            if universe.architecture.components[*at].ty.name != *name =>
        {
            Vec::new()
        }
        (_, value) => Vec::from_iter(value.filter(|value| ty.contains(value)).cloned()),
    })
}
