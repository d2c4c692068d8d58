//! Lowers `def NAME(components) = longer(A, B);` to a history variable (Abadi and Lamport, 1991).
//!
//! The variable `H` starts as `A & !B`, and each step assigns `A' & (!B' | H)`, where the primes are weakest
//! preconditions. The update has no fault of its own and no other statement reads `H`, so the runs stay the same.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_syntax::ast::Item;
use paramcheck_rewriting_syntax::ast::data::{Definition, Expression, Kind};
use paramcheck_rewriting_syntax::parse;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::codes::BAD_HISTORY;
use crate::condition::{Inexpressible, Rewriter, StepKind, Time};
use crate::lower::declarations::check_unreserved;
use crate::lower::declarations::types::resolve;
use crate::lower::values::expression::{Context, Lowering, Origin, Scope};
use crate::model::build::{all, any, equal, exists, forall, not, place, read, truth, value, values};
use crate::model::hints::History;
use crate::model::names::Global;
use crate::model::notation::DataType;
use crate::model::{
    ActionId, Condition, Expr, ExprKind, Initial, Local, Protocol, Statement, Type, Variable, VariableId,
};

/// The name of the operator, unless the model has a definition or a link of that name.
pub const LONGER: &str = "longer";

const USAGE: &str =
    "write `def ahead(a, b: Node) = longer(a.waits, b.waits);`, and use `ahead` in properties and hints";

fn invalid(message: impl Into<String>, span: Span, help: &str) -> Diagnostic {
    Diagnostic::new(&BAD_HISTORY, message.into(), span, "").help(help)
}

/// Returns the error for a call of `longer` that is not a definition.
pub(crate) fn misplaced(span: Span) -> Diagnostic {
    invalid("`longer` takes two conditions, and must be the whole body of a `def`", span, USAGE)
}

/// Returns the two operands, if `definition` is one by `longer`.
pub(crate) fn operands<'d>(protocol: &Protocol, definition: &'d Definition) -> Option<&'d [Expression; 2]> {
    let Kind::Call(name, arguments) = &definition.body.kind else { return None };
    let names = &protocol.names;
    let is_hidden = names.links.contains_key(LONGER)
        || matches!(names.globals.get(LONGER), Some((Global::Definition(_), _)));
    if name.text == LONGER && !is_hidden { arguments[..].try_into().ok() } else { None }
}

fn variable_of(protocol: &Protocol, name: &str) -> Option<VariableId> {
    protocol.histories.iter().map(|history| history.variable).find(|id| protocol.variables[*id].name == name)
}

impl Scope<'_> {
    /// Binds the parameters of a definition, which must be components or elements of value sorts.
    pub(crate) fn bind_components(&mut self, definition: &Definition) -> Lowering<Vec<Local>> {
        let mut locals = Vec::new();
        for group in &definition.parameters {
            let ty = resolve(self.protocol, &group.domain)?;
            let is_component = matches!(&ty, DataType::Scalar(scalar) if scalar.component().is_some() && !scalar.is_optional);
            if !is_component {
                return Err(invalid(
                    "the parameters of `longer` must be components",
                    group.domain.span(),
                    USAGE,
                ));
            }
            for name in &group.names {
                locals.extend(self.bind(name, &ty, Origin::Parameter)?.1);
            }
        }
        Ok(locals)
    }

    /// Lowers a use of the definition `name`, which is one by `longer`.
    pub(crate) fn history(&self, name: &str, arguments: Vec<Expr>, span: Span) -> Lowering<Expr> {
        match (self.context, variable_of(self.protocol, name)) {
            (Context::Step | Context::Port, _) => Err(invalid(
                format!("`{name}` is defined by `longer`, so only properties and hints can use it"),
                span,
                "to let a step depend on an order, store a ticket of an `ordered` type",
            )),
            (Context::Property, None) => Err(invalid(
                format!("`{name}` is not recorded, because no property in the model reads it"),
                span,
                "declare this property in the file",
            )),
            (Context::Property, Some(variable)) => {
                let mut element = place(self.protocol, variable, arguments);
                element.span = span;
                Ok(Expr::read(element, Type::BOOL))
            }
            // Only the type matters.
            (Context::Definition, _) => Ok(Expr { span, ..truth(false) }),
        }
    }
}

/// A history variable that has been declared, but has no initial value and no updates yet.
pub(crate) struct Pending {
    variable: VariableId,
    first: Condition,
    second: Condition,
    span: Span,
}

/// Declares the variable of `definition`, if it is one by `longer`.
pub(crate) fn declare(protocol: &mut Protocol, definition: &Definition) -> Lowering<Option<Pending>> {
    let Some(operands) = operands(protocol, definition) else { return Ok(None) };
    let span = definition.body.span;

    let mut scope = Scope::new(protocol);
    let parameters = scope.bind_components(definition)?;
    if parameters.iter().any(|parameter| protocol.is_value_sort(&parameter.ty)) {
        return Err(unbounded(span));
    }
    let [first, second] = operands.each_ref().map(|operand| {
        let condition = scope.condition(operand)?;
        if is_unbounded(protocol, &condition) {
            return Err(unbounded(operand.span));
        }
        Condition::new(protocol, &parameters, &condition).map_err(|Inexpressible| too_large(span))
    });

    let variable = protocol.variables.push(Variable {
        name: definition.name.text.clone(),
        owner: None,
        indices: parameters.into_iter().map(|parameter| parameter.ty).collect(),
        ty: Type::BOOL,
        initial: Initial::Any,
        span: definition.name.span,
    });
    let pending = Pending { variable, first: first?, second: second?, span };
    protocol.histories.push(History { variable, lemmas: pending.lemmas(protocol) });
    Ok(Some(pending))
}

/// Whether an expression involves a value sort. Any other has the same form before and after numbers are encoded.
fn is_unbounded(protocol: &Protocol, expression: &Expr) -> bool {
    expression.contains(&|part| match &part.kind {
        ExprKind::Size(ty) => protocol.value_sort(*ty).is_some(),
        kind => {
            protocol.is_value_sort(&part.ty)
                || kind.bound_name().is_some_and(|name| protocol.is_value_sort(&name.ty))
        }
    })
}

/// Returns the parameters of an action, and the name of each `let` in its encoded or its ideal block.
fn names_in_use(protocol: &Protocol, id: ActionId) -> Vec<Local> {
    let action = &protocol.actions[id];
    let ideal = protocol.value_sorts.ideal.as_ref().map(|bodies| &bodies[id.index()]);

    let mut names = action.parameters.clone();
    for body in [&action.body].into_iter().chain(ideal) {
        Statement::visit(&body.block, &mut |statement| {
            if let Statement::Let(name, _) = statement {
                names.push(name.clone());
            }
        });
    }
    names
}

fn unbounded(span: Span) -> Diagnostic {
    invalid(
        "`longer` cannot depend on a value of an unbounded type",
        span,
        "compare the stored numbers or positions instead",
    )
}

fn too_large(span: Span) -> Diagnostic {
    invalid("the effect of a step on these conditions cannot be expressed", span, "use simpler conditions")
}

impl Pending {
    /// Adds the initial condition and the updates, once the steps have been lowered.
    pub(crate) fn record(&self, protocol: &mut Protocol) -> Lowering<()> {
        self.check_assignments(protocol)?;
        let inexpressible = |Inexpressible| too_large(self.span);

        // A definition that is added after the encoding must also be in the ideal protocol.
        let initial = self.initial(protocol).map_err(inexpressible)?;
        if protocol.value_sorts.ideal.is_some() {
            protocol.value_sorts.ideal_initial.push(initial.clone());
        }
        protocol.initial.push(initial);

        for id in protocol.actions.indices().collect_vec() {
            let Some((names, new)) = self.update(protocol, id).map_err(inexpressible)? else { continue };
            if is_unbounded(protocol, &new) {
                return Err(unbounded(self.span)
                    .label(protocol.actions[id].span, "the effect of this step depends on one"));
            }

            let update =
                Statement::Assign { place: place(protocol, self.variable, values(&names)), value: Some(new) };
            let update = names.into_iter().rfold(update, |body, name| Statement::For(name, vec![body]));
            if let Some(bodies) = &mut protocol.value_sorts.ideal {
                Arc::make_mut(bodies)[id.index()].block.push(update.clone());
            }
            protocol.actions[id].body.block.push(update);
        }
        Ok(())
    }

    /// Checks that no operand reads a variable that has no weakest precondition.
    fn check_assignments(&self, protocol: &Protocol) -> Lowering<()> {
        let actions = protocol.actions.iter().map(|action| (&action.body, false));
        let ports = protocol.port_transitions.iter().map(|transition| (&transition.body, true));
        let mut found = None;
        for (body, has_port) in actions.chain(ports) {
            Statement::visit(&body.block, &mut |statement| {
                if let Statement::Assign { place, value } = statement
                    && (has_port || value.is_none())
                    && [&self.first, &self.second]
                        .iter()
                        .any(|operand| operand.body.mentions(|id| id == place.variable))
                {
                    found.get_or_insert((place, has_port));
                }
            });
        }

        let Some((place, has_port)) = found else { return Ok(()) };
        let (cause, help) = if has_port {
            ("a transition with a port", "test a variable that only actions assign")
        } else {
            ("`any`", "replace `any` by a parameter of the step")
        };
        let message = format!(
            "`longer` cannot read `{}`, which {cause} assigns",
            protocol.variables[place.variable].name
        );
        Err(invalid(message, self.span, help).label(place.span, "assigned here"))
    }

    fn initial(&self, protocol: &Protocol) -> Result<Expr, Inexpressible> {
        let mut rewriter = Rewriter::new(protocol);
        let names = rewriter.names(&self.first.names);
        let start = self.value(&mut rewriter, &names, truth(false), Time::Now)?;
        let initial = forall(&names, equal(read(protocol, self.variable, values(&names)), start));
        Ok(Expr { span: self.span, ..initial })
    }

    /// Returns names for the indices of the variable, and its value after an action, unless that cannot change it.
    fn update(&self, protocol: &Protocol, id: ActionId) -> Result<Option<(Vec<Local>, Expr)>, Inexpressible> {
        // In a reachable state, an update has no effect unless an operand changes.
        let step = StepKind::of_action(protocol, id)?;
        if !step.affects(&self.first) && !step.affects(&self.second) {
            return Ok(None);
        }

        let mut rewriter = Rewriter::avoiding(protocol, &names_in_use(protocol, id));
        let arguments = values(&protocol.actions[id].parameters);
        let names = rewriter.names(&self.first.names);
        let old = read(protocol, self.variable, values(&names));
        let new = self.value(&mut rewriter, &names, old, Time::After(&step, &arguments))?;
        Ok(Some((names, new)))
    }

    /// Returns `A & (!B | old)`, with the operands at `time`.
    fn value(
        &self,
        rewriter: &mut Rewriter<'_>,
        names: &[Local],
        old: Expr,
        time: Time<'_>,
    ) -> Result<Expr, Inexpressible> {
        let first = rewriter.at(&self.first, &values(names), time)?;
        let second = rewriter.at(&self.second, &values(names), time)?;
        Ok(all([first, any([not(second), old])]))
    }

    /// Returns the [lemmas](History::lemmas) of the variable.
    fn lemmas(&self, protocol: &Protocol) -> Vec<Expr> {
        let Pending { first, second, .. } = self;
        let holds = read(protocol, self.variable, values(&first.names));
        let mut errors = vec![
            exists(&first.names, all([holds.clone(), not(first.body.clone())])),
            exists(&first.names, all([first.body.clone(), not(second.body.clone()), not(holds)])),
        ];

        // `longer(P(a), P(b))` is a strict weak order.
        if let [a, b] = &first.names[..]
            && a.ty == b.ty
        {
            let names = Rewriter::new(protocol).names(&[a.clone(), a.clone(), a.clone()]);
            let precedes = |left: usize, right: usize| {
                read(protocol, self.variable, vec![value(&names[left]), value(&names[right])])
            };
            errors.push(exists(&names[..2], all([precedes(0, 1), precedes(1, 0)])));
            errors.push(exists(&names, all([precedes(0, 1), not(precedes(0, 2)), not(precedes(2, 1))])));
        }
        errors
    }
}

/// Returns the names of the history variables that no declared property reads.
pub(crate) fn unread(protocol: &Protocol) -> Vec<String> {
    let sides = protocol.responses.iter().flat_map(|response| response.from.iter().chain([&response.to]));
    let conditions = protocol.properties.iter().map(|property| &property.error).chain(sides).collect_vec();

    let mut names = Vec::new();
    for History { variable, .. } in &protocol.histories {
        if !conditions.iter().any(|condition| condition.mentions(|id| id == *variable)) {
            names.push(protocol.variables[*variable].name.clone());
        }
    }
    names
}

/// Returns the names of the definitions by `longer` that have no variable, in ascending order.
pub fn unrecorded(protocol: &Protocol) -> Vec<String> {
    let mut names = Vec::new();
    for (name, (global, _)) in &protocol.names.globals {
        if let Global::Definition(definition) = global
            && operands(protocol, definition).is_some()
            && variable_of(protocol, name).is_none()
        {
            names.push(name.clone());
        }
    }
    names.sort();
    names
}

/// Returns a protocol with the same runs, and further definitions with their history variables. Each of `definitions`
/// is the text of a new `def`, or an [`unrecorded`] name. The expressions of `protocol` keep their meaning.
///
/// # Errors
/// A definition is invalid, or its name is in use. The text is a clause that says so.
pub fn with_definitions(protocol: &Protocol, definitions: &[String]) -> Result<Protocol, String> {
    let mut extended = protocol.clone();
    for text in definitions {
        let definition = match extended.names.globals.get(text) {
            Some((Global::Definition(declared), _)) if unrecorded(&extended).contains(text) => {
                Definition::clone(declared)
            }
            _ => add_definition(&mut extended, text)?,
        };
        if let Some(pending) = declare(&mut extended, &definition).map_err(|error| error.message)? {
            pending.record(&mut extended).map_err(|error| error.message)?;
        }
    }
    Ok(extended)
}

fn add_definition(protocol: &mut Protocol, text: &str) -> Result<Definition, String> {
    let parsed = parse(text);
    let ([Item::Definition(definition)], []) = (&parsed.model.items[..], &parsed.diagnostics[..]) else {
        return Err(format!("`{text}` is not a definition"));
    };

    let name = &definition.name;
    if !is_unused(protocol, &name.text) || check_unreserved(name).is_err() {
        return Err(format!("the name `{}` is already in use", name.text));
    }
    protocol
        .names
        .globals
        .insert(name.text.clone(), (Global::Definition(definition.clone().into()), name.span));
    Ok(definition.clone())
}

/// Whether a new definition with this name would hide nothing.
pub fn is_unused(protocol: &Protocol, name: &str) -> bool {
    let names = &protocol.names;
    name != LONGER
        && !protocol.declares(name)
        && !names.fields.contains_key(name)
        && !names.links.contains_key(name)
        && !names.types.contains_key(name)
        && !names.errors.contains_key(name)
}
