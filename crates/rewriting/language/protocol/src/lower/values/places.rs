//! Lowers the paths that select variables and their parts: names, fields and indices.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_syntax::ast::data::{Expression, Kind};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::counts::uncounted_state;
use super::expression::{Context, Lowering, PRIME_HELP, Scope};
use super::optional::with_unused;
use super::sequences::{self, Sequence, cell_place};
use super::sets::{Set, loops};
use super::value::{Measure, Value, record_field};
use crate::codes;
use crate::lower::declarations::field;
use crate::lower::declarations::types::nat;
use crate::lower::did_you_mean;
use crate::model::names::Global;
use crate::model::notation::DataType;
use crate::model::{Expr, Local, LocalId, Place, Protocol, Statement, Variable, VariableId};

/// A variable, an array element or one of their fields. It is stored in consecutive variables, one for each leaf.
#[derive(Clone)]
pub(crate) struct Target<'a> {
    /// The place of the first leaf, with the declared indices only.
    pub(crate) first: Place,
    pub(crate) ty: &'a DataType,
    /// The flags of the optional records around the target, outermost first. It exists only if they hold.
    pub(crate) flags: Vec<Expr>,
}

impl<'a> Target<'a> {
    /// Creates a target that is not part of an optional record.
    pub(crate) fn new(first: Place, ty: &'a DataType) -> Self {
        Target { first, ty, flags: Vec::new() }
    }

    /// Returns the part after the flag, if the target has one.
    pub(crate) fn content(&self) -> Option<Target<'a>> {
        if let DataType::Optional(content) = self.ty { Some(self.shifted(1, content)) } else { None }
    }

    fn shifted(&self, leaves: usize, ty: &'a DataType) -> Target<'a> {
        let variable = VariableId::new(self.first.variable.index() + leaves);
        Target { first: Place { variable, ..self.first.clone() }, ty, flags: self.flags.clone() }
    }

    /// Returns the scalars, flags, sets and sequences.
    pub(crate) fn leaves(&self) -> Vec<Target<'a>> {
        self.ty
            .leaves()
            .into_iter()
            .enumerate()
            .map(|(position, (_, ty))| self.shifted(position, ty))
            .collect()
    }

    /// Returns the fields, if the target is a record or a variant.
    pub(crate) fn fields(&self) -> Option<Vec<(String, Target<'a>)>> {
        let (types, mut offset) = match self.ty {
            DataType::Record(types) => (types, 0),
            DataType::Variant(ty) => (&ty.fields, 1),
            _ => return None,
        };

        let mut fields = Vec::new();
        for (name, ty) in types {
            fields.push((name.clone(), self.shifted(offset, ty)));
            offset += ty.leaves().len();
        }
        Some(fields)
    }
}

/// The meaning of a path.
enum Path<'a> {
    Stored(Target<'a>),
    /// A value that cannot be assigned, such as a field of a parameter.
    Computed(Value),
}

impl<'a> Scope<'a> {
    /// Returns the place of a variable, without indices, at the current position of the text.
    pub(crate) fn place(&self, variable: VariableId, owner: Option<Box<Expr>>, span: Span) -> Place {
        Place { variable, owner, indices: Vec::new(), time: self.assigned.len(), span }
    }

    /// Lowers a path that is read.
    pub(crate) fn read(&mut self, expression: &Expression) -> Lowering<Value> {
        let path = self.path(expression)?;
        self.path_value(path)
    }

    /// Lowers a path that is assigned.
    pub(crate) fn target(&mut self, expression: &Expression) -> Lowering<Target<'a>> {
        match self.path(expression)? {
            Path::Stored(target) => Ok(target),
            Path::Computed(_) if self.selects_from_variant(expression) => {
                let help = "assign the whole value, as in `x := reply {id: 2};`, or change the whole set, as in `net -= m;`";
                Err(not_a_variable(expression.span).help(help))
            }
            Path::Computed(_) => Err(not_a_variable(expression.span)),
        }
    }

    /// Whether `expression` is a field of a variant, or the part of a set that has one variant.
    fn selects_from_variant(&mut self, expression: &Expression) -> bool {
        let Kind::Field(whole, _) = &expression.kind else { return false };
        let Ok(Path::Computed(whole)) = self.prefix(whole) else { return false };
        matches!(whole, Value::Variant(_) | Value::Set(_))
    }

    /// Returns the place without its last indices, if `expression` names a whole array or a row of one.
    pub(crate) fn array(&mut self, expression: &Expression) -> Lowering<Option<Place>> {
        let protocol = self.protocol;
        let span = expression.span;
        let (base, indices) = match &expression.kind {
            Kind::Parenthesized(inner) => return self.array(inner),
            Kind::Index(base, indices) => (&**base, &indices[..]),
            _ => (expression, &[][..]),
        };

        if let Kind::Name(name) = &base.kind
            && let Some(mut row) = self.snapshot_named(name).cloned()
        {
            if row.indices.len() + indices.len() >= protocol.dimensions(row.variable) {
                return Ok(None);
            }
            row.span = span;
            self.add_indices(&mut row, indices)?;
            return Ok(Some(row));
        }
        if let Kind::Name(name) | Kind::Field(_, name) = &base.kind
            && self.binding(&name.text).is_none()
        {
            protocol.names.check_valid(&name.text)?;
        }

        let is_array = |variable: &VariableId| protocol.dimensions(*variable) > indices.len();
        let (variable, owner) = match &base.kind {
            Kind::Name(name) if self.is_variable(&name.text) => self.unprefixed(name)?,
            Kind::Field(written, name)
                if protocol
                    .names
                    .fields
                    .get(&name.text)
                    .is_some_and(|fields| fields.iter().any(is_array)) =>
            {
                let prefix = self.prefix(written)?;
                if self.select_field(&prefix, name, span)?.is_some() {
                    return Ok(None);
                }
                self.owned(prefix, name, written.span)?
            }
            _ => return Ok(None),
        };
        if !is_array(&variable) {
            return Ok(None);
        }

        let mut place = self.place(variable, owner, span);
        self.check_access(&place, protocol.dimensions(variable))?;
        self.add_indices(&mut place, indices)?;
        Ok(Some(place))
    }

    /// Returns the array or row that `name` stands for, if it is a snapshot.
    pub(crate) fn snapshot_named(&self, name: &Ident) -> Option<&Place> {
        self.binding(&name.text)?.array.as_ref()
    }

    /// Appends the `written` indices to those that `place` has.
    fn add_indices(&mut self, place: &mut Place, written: &[Expression]) -> Lowering<()> {
        let types = &self.protocol.variables[place.variable].indices[place.indices.len()..];
        for (index, ty) in written.iter().zip(types) {
            place.indices.push(self.assignable(index, ty)?);
        }
        Ok(())
    }

    /// Returns new names for the missing indices of two [arrays](Scope::array), and the elements that they select.
    pub(crate) fn corresponding_elements(
        &mut self,
        arrays: [Place; 2],
    ) -> Lowering<(Vec<Local>, [Target<'a>; 2])> {
        let protocol = self.protocol;
        let span = arrays[1].span;
        let [types, other_types] = arrays.each_ref().map(|array| {
            &protocol.variables[array.variable].indices
                [array.indices.len()..protocol.dimensions(array.variable)]
        });
        if types != other_types {
            let error = Diagnostic::new(&codes::WRONG_TYPE, "these arrays have different indices", span, "");
            let help = "go through the elements, as in `for j in T { a[j] := b[j]; }` or `forall j in T: a[j] == b[j]`";
            return Err(error.help(help));
        }

        let names = types.iter().map(|ty| self.fresh("index".to_owned(), ty.clone())).collect_vec();
        let elements = arrays.map(|mut array| {
            array.indices.extend(names.iter().map(|name| Expr::local(name, span)));
            let ty = &protocol.names.declared[&array.variable];
            Target::new(array, ty)
        });
        Ok((names, elements))
    }

    /// Lowers `target := source` for two arrays, as a loop over their indices.
    pub(crate) fn copy_array(&mut self, target: Place, source: Place) -> Lowering<Vec<Statement>> {
        let (rounds, [target, source]) = self.corresponding_elements([target, source])?;
        let value = self.stored(&source)?;
        let value = self.converted_value(value, target.ty);
        self.joined(target.ty, &value.ty(), source.first.span)?;

        let body = self.store_value(&target, value)?;
        for leaf in target.leaves() {
            self.count_assignment(&leaf.first)?;
        }
        Ok(body.into_iter().map(|statement| loops(rounds.clone(), statement)).collect())
    }

    fn path_value(&mut self, path: Path<'_>) -> Lowering<Value> {
        match path {
            Path::Stored(target) => self.stored(&target),
            Path::Computed(value) => Ok(value),
        }
    }

    /// Returns the value of a target.
    pub(crate) fn stored(&mut self, target: &Target<'_>) -> Lowering<Value> {
        let value = self.representation(target)?.decoded(target.ty);
        if target.flags.is_empty() {
            return Ok(value);
        }

        let span = target.first.span;
        let value = value.provided(&Expr::all(target.flags.clone(), span), span);
        self.charge_copy(value.measure(), span)?;
        Ok(value)
    }

    /// Reads the variables of a target, whether or not they are in use.
    pub(crate) fn representation(&mut self, target: &Target<'_>) -> Lowering<Value> {
        let mut leaves = Vec::new();
        for Target { first: place, ty, .. } in target.leaves() {
            let span = place.span;
            if !leaves.is_empty() {
                self.charge_copy(Measure::above(place.operands().map(Measure::of)), span)?;
            }

            leaves.push(match ty.clone() {
                // The declared type may lack the value 0, and the types decide where a fault is possible.
                DataType::Scalar(_) if self.protocol.counters.eliminated.contains(&place.variable) => {
                    let ty = self.protocol.variables[place.variable].ty.clone();
                    Expr::read(place, ty).into()
                }
                DataType::Scalar(ty) if self.protocol.enclosing_value(place.variable).is_some() => {
                    Expr::read(place, with_unused(self.protocol, &ty)).into()
                }
                DataType::Scalar(ty) => Expr::read(place, ty).into(),
                DataType::Set(member) => Set { member, form: self.stored_set(place) }.into(),
                DataType::Sequence(element) => {
                    Sequence { element, form: sequences::Form::Stored(place) }.into()
                }
                DataType::Record(_) | DataType::Optional(_) | DataType::Variant(_) => {
                    unreachable!("a leaf has no parts")
                }
            });
        }
        Ok(Value::assembled(target.ty, leaves))
    }

    fn path(&mut self, expression: &Expression) -> Lowering<Path<'a>> {
        let span = expression.span;
        let (base, indices) = match &expression.kind {
            Kind::Index(base, indices) => (&**base, &indices[..]),
            _ => (expression, &[][..]),
        };
        let may_be_element = !indices.is_empty() && self.protocol.has_value_sorts();

        let (variable, owner) = match &base.kind {
            Kind::Name(name) if let Some(row) = self.snapshot_named(name).cloned() => {
                self.charge_copy(Measure::above(row.operands().map(Measure::of)), span)?;
                return self.indexed(Place { span, ..row }, indices).map(Path::Stored);
            }
            Kind::Name(name) if !may_be_element || self.is_variable(&name.text) => self.unprefixed(name)?,
            Kind::Field(written, name)
                if let Kind::Name(owner) = &written.kind
                    && self.type_named(owner).is_some()
                    && self.is_state(&name.text) =>
            {
                return Err(uncounted_state(
                    &format!("{}.{}", owner.text, name.text),
                    "a variable",
                    base.span,
                ));
            }
            Kind::Field(written, name) => {
                let prefix = self.prefix(written)?;
                match self.select_field(&prefix, name, span)? {
                    Some(field) if indices.is_empty() => return Ok(field),
                    Some(field) => {
                        return self
                            .select_element(field, indices, span)?
                            .ok_or_else(|| not_an_array(&name.text, span));
                    }
                    None => self.owned(prefix, name, written.span)?,
                }
            }
            _ if may_be_element => {
                let prefix = self.prefix(base)?;
                return self.select_element(prefix, indices, span)?.ok_or_else(|| not_a_variable(base.span));
            }
            _ => return Err(not_a_variable(base.span)),
        };

        let place = self.place(variable, owner, span);
        if may_be_element && self.protocol.dimensions(variable) == 0 {
            let whole = self.indexed(place.clone(), &[])?;
            if let Some(element) = self.select_element(Path::Stored(whole), indices, span)? {
                return Ok(element);
            }
        }
        self.indexed(place, indices).map(Path::Stored)
    }

    /// Selects an element, if `prefix` is a sequence. `span` covers both.
    fn select_element(
        &mut self,
        prefix: Path<'a>,
        indices: &[Expression],
        span: Span,
    ) -> Lowering<Option<Path<'a>>> {
        match prefix {
            Path::Stored(Target { first: length, ty: DataType::Sequence(_), flags }) => {
                let position = self.written_position(indices, span)?;
                let position =
                    self.checked_position(&sequences::Form::Stored(length.clone()), position, span)?;
                let elements = self.elements(&length);
                let first = Place { span, ..cell_place(&length, elements.cells[0], position) };
                Ok(Some(Path::Stored(Target { first, ty: &elements.ty, flags })))
            }
            Path::Computed(Value::Sequence(sequence)) => {
                let position = self.written_position(indices, span)?;
                Ok(Some(Path::Computed(self.element_at(&sequence, position, span)?)))
            }
            _ => Ok(None),
        }
    }

    fn written_position(&mut self, indices: &[Expression], span: Span) -> Lowering<Expr> {
        let [position] = indices else {
            let error = Diagnostic::new(&codes::WRONG_TYPE, "a sequence takes one index", span, "");
            return Err(error.help("write `s[i]` for an element, and `take(s, n)` for a prefix"));
        };
        self.assignable(position, &nat(self.protocol, span)?)
    }

    /// Lowers the expression before a dot. A record is not read yet, because only one of its fields is needed.
    fn prefix(&mut self, written: &Expression) -> Lowering<Path<'a>> {
        let is_path = match &written.kind {
            Kind::Name(name) if let Some(DataType::Variant(_)) = self.type_named(name) => false,
            Kind::Name(name) if self.type_named(name).is_some() => return Err(self.unknown(name)),
            Kind::Name(name) => self.is_variable(&name.text),
            kind => matches!(kind, Kind::Field(..) | Kind::Index(..)),
        };
        let path = if is_path {
            self.nested(1, written.span, |scope| scope.path(written))?
        } else {
            Path::Computed(self.operand(written)?)
        };
        self.inside(path, written.span)
    }

    /// Continues with the content, if the path at `span` leads to an optional value. The parts of a variant, or of a set of
    /// variants, cannot be assigned.
    fn inside(&mut self, path: Path<'a>, span: Span) -> Lowering<Path<'a>> {
        match path {
            Path::Stored(target) if let Some(mut content) = target.content() => {
                let Value::Optional(optional) = self.representation(&target)?.decoded(target.ty) else {
                    unreachable!("the target has a flag")
                };
                content.flags.push(optional.flag);
                self.inside(Path::Stored(content), span)
            }
            Path::Stored(target)
                if matches!(target.ty, DataType::Variant(_)) || target.ty.variant_members().is_some() =>
            {
                self.stored(&target).map(Path::Computed)
            }
            Path::Computed(Value::Optional(optional)) => self.required(*optional, span).map(Path::Computed),
            path => Ok(path),
        }
    }

    fn is_variable(&self, name: &str) -> bool {
        let is_shared = matches!(self.protocol.names.globals.get(name), Some((Global::Variable(_), _)));
        self.binding(name).is_none() && (is_shared || self.own_variable(name).is_some())
    }

    /// Resolves the variable `name` of the component that is written at `span`.
    fn owned(
        &mut self,
        owner: Path<'_>,
        name: &Ident,
        span: Span,
    ) -> Lowering<(VariableId, Option<Box<Expr>>)> {
        let owner = self.path_value(owner)?;
        let owner = self.scalar(owner, span)?;
        Ok((known_field(self.protocol, self.component_type(&owner)?, name)?, Some(Box::new(owner))))
    }

    fn unprefixed(&self, name: &Ident) -> Lowering<(VariableId, Option<Box<Expr>>)> {
        match (self.own_variable(&name.text), self.protocol.names.globals.get(&name.text)) {
            (Some(variable), Some((_, other))) => {
                let diagnostic = Diagnostic::new(
                    &codes::HIDDEN_NAME,
                    format!("`{}` is ambiguous", name.text),
                    name.span,
                    "",
                );
                Err(diagnostic
                    .label(self.protocol.variables[variable].span, "a variable of this component")
                    .label(*other, "also declared here")
                    .help(format!("rename one of them, or write `self.{}`", name.text)))
            }
            (Some(variable), None) => Ok((
                variable,
                Some(Box::new(Expr {
                    span: name.span,
                    ..self.scalar(self.bindings[0].value.clone(), name.span)?
                })),
            )),
            (None, Some((Global::Variable(shared), _))) => Ok((*shared, None)),
            _ if self.is_declared(&name.text) => {
                let help =
                    "only variables can be assigned or indexed, and not a parameter, a `let` or a constant";
                Err(not_a_variable(name.span).help(help))
            }
            _ => Err(self.unknown(name)),
        }
    }

    /// Adds the `written` indices to the place of a declared variable.
    fn indexed(&mut self, mut place: Place, written: &[Expression]) -> Lowering<Target<'a>> {
        let protocol = self.protocol;
        self.check_access(&place, place.indices.len() + written.len())?;
        self.add_indices(&mut place, written)?;
        Ok(Target { ty: &protocol.names.declared[&place.variable], first: place, flags: Vec::new() })
    }

    /// Checks that the current item may use a declared variable, with the `given` number of indices.
    fn check_access(&self, place: &Place, given: usize) -> Lowering<()> {
        let protocol = self.protocol;
        let is_own = place.owner.as_ref().is_some_and(|owner| owner.is_local(LocalId::new(0)));
        if self.context == Context::Port
            && !is_own
            && !protocol.parameters.variables.contains(&place.variable)
        {
            return Err(not_local(place.span));
        }
        let name = declared_name(&protocol.variables[place.variable]);
        match protocol.dimensions(place.variable) {
            expected if expected == given => Ok(()),
            0 if protocol.is_set(place.variable) => Err(not_an_array(name, place.span)),
            expected => {
                let noun = if expected == 1 { "index" } else { "indices" };
                let message = format!("`{name}` takes {expected} {noun}, but is given {given}");
                let help = "select an element, as in `seen[j]` or `grid[i, j]`; a whole array or row allows only `:=`, `==` and `!=` with another";
                Err(Diagnostic::new(&codes::WRONG_TYPE, message, place.span, "").help(help))
            }
        }
    }

    /// Selects a field, if `prefix` is a record or a variant. In a set of variants, it selects the members of one. `span`
    /// covers both.
    fn select_field(&mut self, prefix: &Path<'a>, name: &Ident, span: Span) -> Lowering<Option<Path<'a>>> {
        let selected = match prefix {
            Path::Stored(record) => {
                let Some(fields) = record.fields() else { return Ok(None) };
                let mut field = record_field(&fields, name)?.clone();
                field.first.span = span;
                return Ok(Some(Path::Stored(field)));
            }
            Path::Computed(Value::Record(fields)) => record_field(fields, name)?.clone(),
            Path::Computed(Value::Variant(variant)) => self.variant_field(variant, name, span)?,
            Path::Computed(Value::Set(set)) if let Some(member) = set.ty().variant_members() => {
                self.members_of_variant(set, member, name)?.into()
            }
            Path::Computed(_) => return Ok(None),
        };

        Ok(Some(Path::Computed(match selected {
            Value::Scalar(field) => Expr { span, ..*field }.into(),
            other => other,
        })))
    }
}

/// Returns the name of a variable without the fields that select it.
pub(crate) fn declared_name(variable: &Variable) -> &str {
    variable.name.split_once(['.', '[', '?']).map_or(&variable.name, |(name, _)| name)
}

/// Looks up a variable of a component type, which must exist.
pub(crate) fn known_field(protocol: &Protocol, component: TypeId, name: &Ident) -> Lowering<VariableId> {
    field(protocol, component, &name.text).ok_or_else(|| {
        if let Err(error) = protocol.names.check_valid(&name.text) {
            return error;
        }

        let ty = &protocol.architecture.types[component];
        let fields = protocol.variables.iter().filter(|variable| variable.owner == Some(component));
        let field_names = fields.map(declared_name);
        let help = match ty.state_named(&name.text) {
            Some(_) => format!("`{0}` is a state; test it with `.state == {0}`", name.text),
            None if field(protocol, component, name.text.trim_end_matches('\'')).is_some() => {
                PRIME_HELP.to_owned()
            }
            None => did_you_mean(&name.text, field_names)
                .unwrap_or_else(|| format!("declare it in `{}` with `var`", ty.name)),
        };
        let message = format!("`{}` has no variable `{}`", ty.name, name.text);
        Diagnostic::new(&codes::UNKNOWN_NAME, message, name.span, "unknown variable").help(help)
    })
}

fn not_a_variable(span: Span) -> Diagnostic {
    let help =
        "only variables can be assigned or indexed; an array with two dimensions is indexed as `grid[i, j]`";
    Diagnostic::new(&codes::NOT_ASSIGNABLE, "this is not a variable", span, "").help(help)
}

fn not_an_array(name: &str, span: Span) -> Diagnostic {
    let error = Diagnostic::new(&codes::WRONG_TYPE, format!("`{name}` is not an array"), span, "");
    error.help("for a set `s`, write `x in s`, `s += x` or `s -= x`")
}

pub(crate) fn not_local(span: Span) -> Diagnostic {
    let message = "a transition with a port can use only the variables of its own component";
    let help = "use a transition without a port, or an action, as in `action step(p: Proc) when p.state == idle & … { … }`";
    Diagnostic::new(&codes::PORT_NOT_LOCAL, message, span, "").help(help)
}
