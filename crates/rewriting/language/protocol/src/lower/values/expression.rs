//! Resolves the names in expressions, and expands definitions. The typing of operators is in `operators`.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::codes::errors;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::lower::lower_formula;
use paramcheck_rewriting_syntax::ast::ComponentFormula;
use paramcheck_rewriting_syntax::ast::data::{self, Definition, Expression, Kind, Parameters};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::cases::Case;
use super::counts::{count_hint, uncounted_state};
use super::functions::Function;
use super::places::declared_name;
use super::value::{Measure, Value};
use crate::codes;
use crate::local_deadlock::LOCAL_DEADLOCK;
use crate::lower::declarations::types::resolve;
use crate::lower::declarations::{check_unreserved, field, hidden};
use crate::lower::did_you_mean;
use crate::lower::steps::history;
use crate::model::names::{Global, NamedCondition};
use crate::model::notation::DataType;
use crate::model::{
    CHOICE, Domain, Expr, ExprKind, Local, LocalId, NONE, Place, Protocol, Relation, Type, UNBOUNDED,
    VariableId, build,
};

/// The maximum depth of an expression, and the maximum number of names in scope, after definitions are expanded.
pub(crate) const MAX_DEPTH: usize = 200;

/// The maximum number of subexpressions that definitions may add to a model.
const MAX_EXPANSION: usize = 1_000_000;

pub(crate) const PRIME_HELP: &str = "there are no primed variables; write `x := e;` in the block, and `assert e >= x;` before it \
    for a property of the step";

/// Returns the replacement for an operator of temporal logic, or of the standard modules of TLA+ or Quint.
fn foreign_function(name: &str) -> Option<&'static str> {
    Some(match name.to_lowercase().as_str() {
        "len" | "length" | "size" | "cardinality" => {
            "write `#s` for the size of a set or the length of a sequence"
        }
        "count" | "card" => "write `#busy` for the components in a state, or `count(j in T: …)`",
        "g" | "ag" | "globally" | "never" | "f" | "af" | "ef" | "finally" => {
            "a condition has no temporal operators; use `invariant` for all states, or `live` for the future"
        }
        "subseq" | "slice" => "there are no slices; write `take(s, n)` for a prefix, or `tail(s)`",
        "isprefix" => "write `s <= t` for a prefix",
        "concat" => "sequences cannot be concatenated; let each step append one element",
        "sum" => "name the members, as in `sum(x in s: x)`",

        lowercase if Function::named(lowercase).is_some() => {
            "the built-in functions are written in lowercase"
        }
        _ => return None,
    })
}

pub(crate) type Lowering<T> = Result<T, Diagnostic>;

/// The kind of item that is being lowered, which determines the operands that it may use.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Context {
    /// An action, a transition without a port, an initial value or an `init` condition.
    Step,
    /// A transition with a port.
    Port,
    /// A property.
    Property,
    /// A `def`, which is checked once by itself. Its errors stay at their positions.
    Definition,
}

/// A name in scope.
pub(crate) struct Binding {
    pub(crate) name: Ident,
    pub(crate) origin: Origin,
    /// The expression that replaces the name.
    pub(crate) value: Value,
    /// The declared type, or that of the value for a `let`.
    pub(crate) declared: DataType,
    /// The array or row of which a `let` has taken a snapshot. The value is then unused.
    pub(crate) array: Option<Place>,
}

/// The construct that binds a name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Origin {
    /// A step, a definition or a procedure. This includes `self`.
    Parameter,
    /// A quantifier, a count or a loop.
    Binder,
    Let,
}

/// The state of lowering within one item.
pub(crate) struct Scope<'a> {
    pub(crate) protocol: &'a Protocol,
    pub(crate) context: Context,
    /// The type of `self`, inside a component. Then local 0 is `self`.
    pub(crate) owner: Option<TypeId>,
    pub(crate) bindings: Vec<Binding>,
    /// The variable of each assignment so far, in the order of the text. `None` marks the beginning of a loop or a snapshot.
    pub(crate) assigned: Vec<Option<VariableId>>,
    /// The variables that a block reads after it has assigned them, in all items so far.
    pub(crate) forwarded: Vec<VariableId>,
    /// The names that `let` has bound to a number that may be negative.
    pub(crate) signed: Vec<LocalId>,
    /// The number of parameters that the block needs, to choose the flags of optional values.
    pub(crate) choices: usize,
    /// The unused parameters for that purpose.
    pub(crate) reserved: Vec<Local>,
    /// The variants of the names that the innermost construct binds.
    pub(crate) case: Case,
    /// Whether the text has been lowered before, for another case.
    pub(crate) is_repeated: bool,
    /// The name of the safety property that is being lowered.
    property: Option<String>,
    pub(crate) warnings: Vec<Diagnostic>,
    /// The errors in the current item besides the one that is returned.
    pub(crate) further_errors: Vec<Diagnostic>,
    /// The number of bindings that the innermost definition cannot see.
    hidden: usize,
    /// The definitions and properties that are being expanded, by the spans of their bodies.
    expanding: Vec<Span>,
    locals: usize,
    pub(crate) depth: usize,
    /// The number of subexpressions that expansion has added, in all items so far.
    expansion: usize,
}

impl<'a> Scope<'a> {
    pub(crate) fn new(protocol: &'a Protocol) -> Self {
        Scope {
            protocol,
            context: Context::Step,
            owner: None,
            bindings: Vec::new(),
            assigned: Vec::new(),
            forwarded: Vec::new(),
            signed: Vec::new(),
            choices: 0,
            reserved: Vec::new(),
            case: Case::default(),
            is_repeated: false,
            property: None,
            warnings: Vec::new(),
            further_errors: Vec::new(),
            hidden: 0,
            expanding: Vec::new(),
            locals: 0,
            depth: 0,
            expansion: 0,
        }
    }

    /// Starts a new item, or a new case of one.
    pub(crate) fn enter(&mut self, context: Context) {
        let warnings = std::mem::take(&mut self.warnings);
        let case = std::mem::take(&mut self.case);
        let forwarded = std::mem::take(&mut self.forwarded);
        let Scope { expansion, is_repeated, .. } = *self;
        *self =
            Scope { context, warnings, case, forwarded, is_repeated, expansion, ..Scope::new(self.protocol) };
    }

    /// Starts the safety property `name`.
    pub(crate) fn enter_property(&mut self, name: &Ident) {
        self.enter(Context::Property);
        self.property = Some(name.text.clone());
    }

    /// Starts a transition of `owner`, and returns its parameter `self`.
    pub(crate) fn enter_component(&mut self, context: Context, owner: TypeId, span: Span) -> Local {
        self.enter(context);
        self.owner = Some(owner);
        let local = self.fresh("self".to_owned(), Domain::Component(owner).into());
        let value = Value::from(Expr::local(&local, span));
        self.bindings.push(Binding {
            name: Ident { text: local.name.clone(), span },
            origin: Origin::Parameter,
            declared: value.ty(),
            value,
            array: None,
        });
        local
    }

    /// Prepares for lowering a step with this number of `parameters` again. Returns the further ones that its block needs.
    pub(crate) fn reserve_choices(&mut self, parameters: usize) -> Vec<Local> {
        self.locals = parameters;
        self.assigned.clear();
        self.signed.clear();
        self.reserved = (0..self.choices).map(|_| self.fresh(CHOICE.to_owned(), Type::BOOL)).collect();
        self.reserved.clone()
    }

    /// Creates a local name, without bringing it into scope.
    pub(crate) fn fresh(&mut self, name: String, ty: Type) -> Local {
        self.locals += 1;
        Local::new(LocalId::new(self.locals - 1), name, ty)
    }

    /// Gives new ids to the names that a closed `condition` binds.
    pub(crate) fn refresh_names(&mut self, condition: &mut Expr) {
        condition.shift_names(self.locals);
        condition.visit(&mut |part| {
            if let ExprKind::Quantified(_, local, _) | ExprKind::Sum(local, _) = &part.kind {
                self.locals = self.locals.max(local.id.index() + 1);
            }
        });
    }

    /// Declares a parameter of a step or a quantified name, in the current [case](Scope::by_cases). Returns its value, and
    /// one local name for each field.
    pub(crate) fn bind(
        &mut self,
        name: &Ident,
        ty: &DataType,
        origin: Origin,
    ) -> Lowering<(Value, Vec<Local>)> {
        self.check_fresh(name)?;
        let (value, locals) = self.symbolic_case(&name.text, ty, name.span);
        self.bindings.push(Binding {
            name: name.clone(),
            value: value.clone(),
            origin,
            declared: ty.clone(),
            array: None,
        });
        Ok((value, locals))
    }

    /// Like [`Scope::bind`], but the name may have any variant. Its tag is a local name too.
    pub(crate) fn bind_general(
        &mut self,
        name: &Ident,
        ty: &DataType,
        origin: Origin,
    ) -> Lowering<(Value, Vec<Local>)> {
        let (value, locals) = self.symbolic(&name.text, ty, name.span);
        self.bind_value(name, value.clone(), origin)?;
        Ok((value, locals))
    }

    /// Declares a name for a value.
    pub(crate) fn bind_value(&mut self, name: &Ident, value: Value, origin: Origin) -> Lowering<()> {
        self.check_fresh(name)?;
        self.bindings.push(Binding { name: name.clone(), origin, declared: value.ty(), value, array: None });
        Ok(())
    }

    fn check_fresh(&self, name: &Ident) -> Lowering<()> {
        let width = |binding: &Binding| {
            if let Value::Record(_) = binding.value { binding.value.ty().size() } else { 1 }
        };
        if self.bindings.iter().map(width).sum::<usize>() >= MAX_DEPTH {
            return Err(too_large(format!("more than {MAX_DEPTH} names are in scope"), name.span));
        }

        check_unreserved(name)?;
        let local = self.binding(&name.text).map(|binding| binding.name.span);
        let field = self.own_variable(&name.text).map(|id| self.protocol.variables[id].span);
        let global = self.protocol.names.globals.get(&name.text).map(|(_, span)| *span);
        local.or(field).or(global).map_or(Ok(()), |first| Err(hidden(name, first)))
    }

    /// Returns the names that the current position can see.
    pub(crate) fn visible(&self) -> &[Binding] {
        &self.bindings[self.hidden..]
    }

    pub(crate) fn binding(&self, name: &str) -> Option<&Binding> {
        self.visible().iter().find(|binding| binding.name.text == name)
    }

    /// The type whose variables need no prefix. Definitions do not see them.
    fn visible_owner(&self) -> Option<TypeId> {
        if self.expanding.is_empty() { self.owner } else { None }
    }

    pub(crate) fn own_variable(&self, name: &str) -> Option<VariableId> {
        field(self.protocol, self.visible_owner()?, name)
    }

    /// Whether the model declares `word`, so that it is a name and not a keyword.
    pub(crate) fn is_declared(&self, word: &str) -> bool {
        self.binding(word).is_some()
            || self.own_variable(word).is_some()
            || self.protocol.names.globals.contains_key(word)
    }

    /// Lowers a Boolean expression.
    pub(crate) fn condition(&mut self, expression: &Expression) -> Lowering<Expr> {
        self.compatible(expression, &Type::BOOL)
    }

    /// Lowers an expression that is neither a record nor a set.
    pub(crate) fn value(&mut self, expression: &Expression) -> Lowering<Expr> {
        let value = self.single(expression)?;
        self.scalar(value, expression.span)
    }

    /// Like [`Scope::operand`], in a place where the name of a type cannot stand for a set.
    pub(crate) fn single(&mut self, expression: &Expression) -> Lowering<Value> {
        if let Kind::Name(name) = &expression.kind
            && self.type_named(name).is_some()
        {
            return Err(self.unknown(name));
        }
        self.operand(expression)
    }

    /// Lowers an expression of any type.
    pub(crate) fn operand(&mut self, expression: &Expression) -> Lowering<Value> {
        let span = expression.span;
        self.nested(1, span, |scope| match &expression.kind {
            Kind::Parenthesized(inner) => scope.operand(inner),
            Kind::Name(name) if let Some(ty) = scope.type_named(name) => {
                scope.whole_type(&ty, span).map(Value::from)
            }
            Kind::Name(name) => scope.name(name),
            Kind::Filter(binder, condition) => scope.filter(binder, condition),
            Kind::Field(..) | Kind::Index(..) => scope.read(expression),
            Kind::Call(name, arguments) => scope.call(name, arguments, span),
            Kind::Set(members) => scope.set_literal(members, None),
            Kind::Sequence(elements) => scope.sequence_literal(elements, None),
            Kind::Record(fields) => scope.record_literal(fields, span),
            Kind::Variant(name, fields) => scope.variant_literal(name, fields, span),
            Kind::Let(name, parts) => scope.local_definition(name, parts),
            Kind::If(parts) => scope.choice(expression, parts),
            Kind::Binary(data::Operator::Arithmetic(operator), operands) => {
                scope.computation(*operator, operands, span)
            }
            _ => scope.scalar_form(expression).map(Value::from),
        })
    }

    /// Lowers `let name = value: body`. The value is evaluated where the name is used.
    fn local_definition(&mut self, name: &Ident, [value, body]: &[Expression; 2]) -> Lowering<Value> {
        let value = self.operand(value)?;
        self.bind_value(name, value, Origin::Let)?;
        let body = self.operand(body)?;
        self.bindings.pop();
        Ok(body)
    }

    /// Lowers a literal or the value of a constant. In a generalized model, a parameter may replace it.
    fn number(&self, number: i64, span: Span) -> Expr {
        let Protocol { names, parameters, variables, .. } = self.protocol;
        let name = names.constants.replacement(number);
        match parameters.variables.iter().find(|id| Some(variables[**id].name.as_str()) == name) {
            Some(&parameter) => Expr { span, ..build::read(self.protocol, parameter, Vec::new()) },
            None => Expr::constant(number, Type::range(number, number), span),
        }
    }

    /// Lowers an expression whose outermost operator gives a number or a Boolean.
    fn scalar_form(&mut self, expression: &Expression) -> Lowering<Expr> {
        let span = expression.span;
        match &expression.kind {
            Kind::Number(UNBOUNDED..) => {
                Err(too_large("this number is 2^61 or more", span).help("use a smaller number"))
            }
            Kind::Number(number) => Ok(self.number(*number, span)),
            Kind::Closure(name, arguments) => self.link(name, arguments, Relation::Closure, span),
            Kind::Quantified(quantifier, binder, body) => self.quantified(*quantifier, binder, body, span),
            Kind::Formula(formula) => self.component_formula(formula, span),
            Kind::Count(term) => self.count(term),
            Kind::Size(set) => self.set_size(set, span),
            Kind::Aggregate(function, binder, body) => self.aggregate(*function, binder, body, span),
            Kind::Is(value, variant) => self.variant_test(value, variant, span),
            Kind::In(operands) => {
                let mut test = self.membership(operands, span)?;
                test.place_at(span);
                Ok(test)
            }
            _ => self.operation(expression),
        }
    }

    /// Runs `lower` on an operand that is this number of `levels` deeper.
    pub(crate) fn nested<T>(
        &mut self,
        levels: usize,
        span: Span,
        lower: impl FnOnce(&mut Self) -> Lowering<T>,
    ) -> Lowering<T> {
        self.charge(levels, levels, span)?;
        let depth = self.depth;
        let names = self.bindings.len();
        self.depth += levels;
        let lowered = lower(self);
        self.depth = depth;
        if lowered.is_err() {
            self.bindings.truncate(names);
        }
        lowered
    }

    /// Accounts for an expression with `size` nodes and this `height` at the current position.
    fn charge(&mut self, size: usize, height: usize, span: Span) -> Lowering<()> {
        self.expansion += if self.expanding.is_empty() && !self.is_repeated { 0 } else { size };
        if self.depth + height > MAX_DEPTH || self.expansion > MAX_EXPANSION {
            return Err(too_large("this expression is too large once its definitions are expanded", span));
        }
        Ok(())
    }

    /// Returns a copy of an expression that has already been lowered.
    pub(crate) fn copy(&mut self, expression: &Expr, span: Span) -> Lowering<Expr> {
        self.charge_copy(Measure::of(expression), span)?;
        Ok(expression.clone())
    }

    /// Accounts for a copy of a tree at the current position.
    pub(crate) fn charge_copy(&mut self, measure: Measure, span: Span) -> Lowering<()> {
        self.expansion += measure.size;
        self.charge(0, measure.height, span)
    }

    fn name(&mut self, name: &Ident) -> Lowering<Value> {
        let protocol = self.protocol;
        let span = name.span;
        if self.snapshot_named(name).is_some() {
            return self.read(&Expression { kind: Kind::Name(name.clone()), span });
        }
        if let Some(value) = self.binding(&name.text).map(|binding| binding.value.clone()) {
            return match value {
                Value::Scalar(local) if matches!(local.kind, ExprKind::Local(_)) => {
                    Ok(Expr { span, ..*local }.into())
                }
                _ => self.charge_copy(value.measure(), span).map(|()| value),
            };
        }

        let global = if self.own_variable(&name.text).is_none() {
            protocol.names.globals.get(&name.text)
        } else {
            None
        };
        let value = match global {
            Some((Global::Constant(value), _)) => Ok(self.number(*value, span).into()),
            Some((Global::Symbol(symbol), _)) => {
                let value = symbol.index() as i64;
                Ok(Expr::constant(value, Domain::Enumeration([value].into()).into(), span).into())
            }
            Some((Global::Variant(..), _)) => self.variant_literal(name, &[], span),
            Some((Global::Definition(definition), _)) => self.expand(definition, &[], span),
            Some((Global::Procedure(_), _)) => Err(no_result(name)),
            _ if self.is_declared(&name.text) => {
                self.read(&Expression { kind: Kind::Name(name.clone()), span })
            }
            _ => return self.word(name).map(Value::from),
        }?;
        self.check_not_property(name, &value)?;
        Ok(value)
    }

    /// Rejects the name of a Boolean variable or definition where it could also denote another property.
    fn check_not_property(&self, name: &Ident, value: &Value) -> Lowering<()> {
        let text = &name.text;
        let is_in_other_property = self.context == Context::Property
            && self.expanding.is_empty()
            && self.property.as_ref() != Some(text);
        if !is_in_other_property || value.ty() != DataType::Scalar(Type::BOOL) {
            return Ok(());
        }

        // With `error lost = lost;`, both readings agree.
        match self.protocol.names.errors.get(text) {
            None => Ok(()),
            Some(NamedCondition::Expression(safety)) if safety.body.is_word(text) => Ok(()),
            Some(_) => Err(ambiguous(name, "property", "value")),
        }
    }

    /// Lowers a name that no variable, value or definition has: a keyword, or the name of a property.
    fn word(&mut self, name: &Ident) -> Lowering<Expr> {
        let protocol = self.protocol;
        let span = name.span;
        let misplaced =
            |message: &str, help: &str| Diagnostic::new(&codes::MISPLACED, message, span, "").help(help);
        match (name.text.as_str(), protocol.names.errors.get(&name.text)) {
            ("true" | "false", _) => Ok(Expr::constant(i64::from(name.text == "true"), Type::BOOL, span)),
            ("none", _) => Ok(Expr::constant(NONE, Domain::Empty.into(), span)),
            ("self", _) => {
                Err(misplaced("`self` is available only inside a component", "use a parameter instead"))
            }
            ("any", _) => Err(misplaced(
                "`any` must be a whole right-hand side",
                "use a parameter, and constrain it in the guard",
            )),
            ("deadlock", _) => self.only_in_properties(span).and_then(|()| self.deadlock(span)),
            (LOCAL_DEADLOCK, _) => Err(misplaced(
                "`local_deadlock` cannot be part of a condition",
                "it depends on the future of a state; check it alone with `--error local_deadlock`, or name a goal \
                 with `possible`",
            )),
            (_, Some(named)) => {
                self.only_in_properties(span)?;
                self.named_condition(name, named)
            }
            (_, None) => Err(self.unknown(name)),
        }
    }

    /// Lowers `deadlock`. The `final when` conditions are lowered again, so that their local names are new.
    fn deadlock(&mut self, span: Span) -> Lowering<Expr> {
        let name = Ident { text: "deadlock".to_owned(), span };
        let mut conjuncts = vec![Expr::condition(ExprKind::Deadlock, span)];
        for condition in &self.protocol.names.termination {
            conjuncts.push(
                self.within(&name, condition.span, Vec::new(), |scope| scope.condition(condition))?.negated(),
            );
        }
        if let Some(mut all_finished) = self.protocol.names.all_finished.clone() {
            self.refresh_names(&mut all_finished);
            conjuncts.push(all_finished.negated());
        }
        Ok(Expr::all(conjuncts, span))
    }

    fn named_condition(&mut self, name: &Ident, named: &NamedCondition) -> Lowering<Expr> {
        match named {
            NamedCondition::Formula(formula) => {
                Ok(Expr::condition(ExprKind::Formula(formula.clone()), name.span))
            }
            NamedCondition::Expression(safety) => {
                self.within(name, safety.body.span, Vec::new(), |scope| scope.condition(&safety.body))
            }
        }
    }

    pub(crate) fn unknown(&self, name: &Ident) -> Diagnostic {
        let protocol = self.protocol;
        let text = &name.text;
        if let Err(error) = protocol.names.check_valid(text) {
            return error;
        }

        let fields = protocol
            .variables
            .iter()
            .filter(|variable| variable.owner.is_some() && variable.owner == self.visible_owner());
        let known = self.visible().iter().map(|binding| binding.name.text.as_str());
        let known =
            known.chain(fields.map(declared_name)).chain(protocol.names.globals.keys().map(String::as_str));

        // A name of another kind is a likelier cause than a typo.
        let owner = protocol.names.fields.get(text).and_then(|named| protocol.variables[named[0]].owner);
        let help = match owner {
            Some(owner) => format!(
                "`{text}` is a variable of `{}`; name the component, as in `p.{text}`",
                protocol.architecture.types[owner].name
            ),
            None if text.ends_with('\'') && self.is_declared(text.trim_end_matches('\'')) => {
                PRIME_HELP.to_owned()
            }
            None if protocol.names.types.contains_key(text) => {
                format!("`{text}` is a type; bind a name to it, as in `exists p in {text}: …`")
            }
            None if self.is_state(text) => count_hint(text),
            None if text == "critical" => "declare the critical states: `critical s, t;`".to_owned(),
            None if text == "forbidden" => "no rule has an unnamed `forbid`".to_owned(),
            None => did_you_mean(
                text,
                known
                    .chain(["true", "false", "none", "deadlock"])
                    .chain(protocol.names.errors.keys().map(String::as_str)),
            )
            .unwrap_or_else(|| "declare it with `var`, `const` or `def`, or as a parameter".to_owned()),
        };
        Diagnostic::new(&codes::UNKNOWN_NAME, format!("unknown name `{text}`"), name.span, "not declared")
            .help(help)
    }

    fn only_in_properties(&self, span: Span) -> Lowering<()> {
        if matches!(self.context, Context::Property | Context::Definition) {
            return Ok(());
        }
        let help = "a step can test other components with `forall` and `exists`";
        Err(Diagnostic::new(&codes::MISPLACED, "this operand is allowed only in a property", span, "")
            .help(help))
    }

    /// Lowers a `wsks` formula or an arrangement.
    fn component_formula(&mut self, formula: &ComponentFormula, span: Span) -> Lowering<Expr> {
        self.only_in_properties(span)?;
        if self.protocol.has_value_sorts() {
            let message = "a model with unbounded types cannot use `wsks` or an arrangement";
            let help = "use quantifiers, as in `exists p, q in Node: p left of q & …`";
            return Err(Diagnostic::new(&codes::MISPLACED, message, span, "").help(help));
        }

        let (formula, warnings) = lower_formula(&self.protocol.architecture, formula).map_err(first_error)?;
        self.warn(warnings);
        Ok(Expr::condition(ExprKind::Formula(formula), span))
    }

    /// Returns the type of the components that `reference` refers to.
    pub(crate) fn component_type(&self, reference: &Expr) -> Lowering<TypeId> {
        if let Some(ty) = reference.ty.component()
            && !self.protocol.is_value_sort(&reference.ty)
        {
            return Ok(ty);
        }
        let message = format!(
            "expected a component, found a value of type `{}`",
            self.protocol.type_name(&reference.ty)
        );
        let help = "use a parameter or a variable whose type is a component type";
        Err(Diagnostic::new(&codes::WRONG_TYPE, message, reference.span, "").help(help))
    }

    fn call(&mut self, name: &Ident, arguments: &[Expression], span: Span) -> Lowering<Value> {
        match self.protocol.names.globals.get(&name.text) {
            Some((Global::Definition(definition), _)) => self.expand(definition, arguments, span),
            Some((Global::Procedure(_), _)) => Err(no_result(name)),
            Some((Global::Variant(..), _)) if !self.protocol.names.links.contains_key(&name.text) => {
                let message = format!("`{}` is a variant, which takes no arguments", name.text);
                let help = format!("name its fields in braces, as in `{} {{id: 2}}`", name.text);
                Err(Diagnostic::new(&codes::WRONG_TYPE, message, span, "").help(help))
            }
            _ if let Some(function) = Function::named(&name.text)
                && !self.protocol.names.links.contains_key(&name.text) =>
            {
                self.function(function, name, arguments, span)
            }
            _ if name.text == history::LONGER && !self.protocol.names.links.contains_key(&name.text) => {
                Err(history::misplaced(span))
            }
            _ if self.is_state(&name.text) && !self.protocol.names.links.contains_key(&name.text) => {
                Err(uncounted_state(&name.text, "a link or a definition", name.span))
            }
            _ => self.link(name, arguments, Relation::Link, span).map(Value::from),
        }
    }

    /// Lowers a link, or its closure.
    fn link(
        &mut self,
        name: &Ident,
        arguments: &[Expression],
        relation: fn(crate::model::LinkId) -> Relation,
        span: Span,
    ) -> Lowering<Expr> {
        let protocol = self.protocol;
        let Some(&id) = protocol.names.links.get(&name.text) else {
            let definitions = protocol
                .names
                .globals
                .iter()
                .filter(|(_, (global, _))| matches!(global, Global::Definition(_)));
            let known = protocol.names.links.keys().chain(definitions.map(|(name, _)| name));
            let help = did_you_mean(&name.text, known.map(String::as_str)).unwrap_or_else(|| {
                let general = "declare it with `link` or `def`; arrays are indexed with `[…]`";
                foreign_function(&name.text).unwrap_or(general).to_owned()
            });
            let message = format!("unknown link or definition `{}`", name.text);
            return Err(Diagnostic::new(&codes::UNKNOWN_NAME, message, name.span, "not declared").help(help));
        };

        let arity = protocol.architecture.links[id].arity;
        let relation = relation(id);
        check_arity(name, arity, arguments.len(), span)?;
        if matches!(relation, Relation::Closure(_)) && arity != 2 {
            let message = "only a link with two parameters has a transitive closure";
            return Err(Diagnostic::new(&errors::ARITY, message, span, "").help("remove the `+`"));
        }

        let system = &protocol.architecture;
        let mut rules = system.rules.iter().filter(|rule| system.predicates[rule.head].is_reachable);
        if !rules.any(|rule| rule.applications(id).next().is_some()) {
            let message = format!("the link `{}` never holds, because no rule applies it", name.text);
            let help =
                format!("use it in a rule or in the shape, as in `system ring many Node by {};`", name.text);
            return Err(Diagnostic::new(&codes::LINK_NEVER_HOLDS, message, span, "always false").help(help));
        }
        self.related(relation, arguments.iter(), span)
    }

    pub(crate) fn related<'e>(
        &mut self,
        relation: Relation,
        arguments: impl Iterator<Item = &'e Expression>,
        span: Span,
    ) -> Lowering<Expr> {
        let arguments: Vec<Expr> = arguments.map(|argument| self.value(argument)).try_collect()?;
        arguments.iter().try_for_each(|argument| self.component_type(argument).map(drop))?;
        Ok(Expr::condition(ExprKind::Related(relation, arguments), span))
    }

    /// Replaces a use of `definition` by its body.
    fn expand(&mut self, definition: &Definition, arguments: &[Expression], span: Span) -> Lowering<Value> {
        self.protocol.names.check_valid(&definition.name.text)?;
        let name = Ident { text: definition.name.text.clone(), span };
        let bindings = self.arguments(&name, &definition.parameters, arguments)?;

        if history::operands(self.protocol, definition).is_some() {
            let components =
                bindings.into_iter().map(|binding| self.scalar(binding.value, span)).try_collect()?;
            return self.history(&name.text, components, span).map(Value::from);
        }
        self.within(&name, definition.body.span, bindings, |scope| scope.operand(&definition.body))
    }

    /// Lowers the `arguments` of a `call`, and returns the bindings of its `parameters`.
    pub(crate) fn arguments(
        &mut self,
        call: &Ident,
        parameters: &[Parameters],
        arguments: &[Expression],
    ) -> Lowering<Vec<Binding>> {
        let parameters =
            parameters.iter().flat_map(|group| group.names.iter().map(move |name| (name, group)));
        check_arity(call, parameters.clone().count(), arguments.len(), call.span)?;

        let mut bindings = Vec::new();
        for ((name, group), argument) in parameters.zip(arguments) {
            let declared = resolve(self.protocol, &group.domain)?;
            let value = self.typed(argument, &declared)?;
            self.check_variants(&declared, &value.ty(), argument.span)?;

            // The body was checked for the declared type, so a narrower one must not make it invalid.
            let value = self.widened(value, &declared, argument.span)?;
            bindings.push(Binding {
                name: name.clone(),
                value,
                origin: Origin::Parameter,
                declared,
                array: None,
            });
        }
        Ok(bindings)
    }

    /// Runs `lower` on the body of the definition, procedure or property `name`, in a scope that has only `bindings`.
    pub(crate) fn within<T>(
        &mut self,
        name: &Ident,
        body: Span,
        bindings: Vec<Binding>,
        lower: impl FnOnce(&mut Self) -> Lowering<T>,
    ) -> Lowering<T> {
        if self.expanding.contains(&body) {
            let message = format!("`{}` is defined in terms of itself", name.text);
            let help = "a `def` is expanded where it is used; to repeat statements, use `for`, and for a chain of links, \
                write `next+(x, y)`";
            return Err(Diagnostic::new(&codes::RECURSIVE, message, name.span, "").help(help));
        }

        let outer = self.hidden;
        let count = self.bindings.len();
        self.hidden = count;
        self.bindings.extend(bindings);
        self.expanding.push(body);
        let lowered = lower(self);
        self.expanding.pop();
        self.bindings.truncate(count);
        self.hidden = outer;

        // The body is valid by itself, so the use is at fault. It may also be in another text.
        lowered.map_err(|error| match self.context {
            Context::Definition => error,
            _ if self.protocol.names.is_of_declaration(&error) => error,
            _ => Diagnostic {
                help: error.help,
                ..Diagnostic::new(error.code, error.message, name.span, "in this definition")
            },
        })
    }

    /// Returns the parameters and the names of the enclosing binders.
    pub(crate) fn outer_names(&self) -> impl Iterator<Item = &Binding> {
        // A definition means the same wherever it is used, so the names of its caller do not count.
        self.visible().iter().filter(|outer| outer.origin != Origin::Let)
    }

    /// Whether the current position is in the item itself, and not in a definition that it uses.
    pub(crate) fn is_in_own_text(&self) -> bool {
        self.expanding.len() == usize::from(self.context == Context::Definition)
    }

    /// Reports the warnings of a lint, unless they are about a definition that is being used rather than checked.
    pub(crate) fn warn(&mut self, warnings: impl IntoIterator<Item = Diagnostic>) {
        if self.is_in_own_text() {
            self.warnings.extend(warnings);
        }
    }
}

/// Builds a conjunction in which `deadlock` is a direct operand, where provers look for it, even with `final when`.
pub(crate) fn conjunction(operands: Vec<Expr>) -> ExprKind {
    let flattened = operands.into_iter().flat_map(|operand| match operand.kind {
        ExprKind::And(inner) if inner.iter().any(|part| matches!(part.kind, ExprKind::Deadlock)) => inner,
        _ => vec![operand],
    });
    ExprKind::And(flattened.collect())
}

/// Returns the diagnostic for a procedure in an expression.
fn no_result(name: &Ident) -> Diagnostic {
    let message = format!("`{}` is a procedure, which has no result", name.text);
    let help = "call it as a statement of a block; a `def` with `=` names an expression";
    Diagnostic::new(&codes::WRONG_TYPE, message, name.span, "").help(help)
}

/// Returns the first error among the diagnostics of a lowering that has failed.
pub(crate) fn first_error(diagnostics: Vec<Diagnostic>) -> Diagnostic {
    diagnostics.into_iter().find(Diagnostic::is_error).expect("lowering has failed")
}

pub(crate) fn too_large(message: impl Into<String>, span: Span) -> Diagnostic {
    Diagnostic::new(&errors::TOO_LARGE, message, span, "").help("simplify it, or split it into several parts")
}

/// Returns the diagnostic for a use of `name` that could denote two kinds of things.
pub(crate) fn ambiguous(name: &Ident, first: &str, second: &str) -> Diagnostic {
    let text = &name.text;
    let message = format!("`{text}` is both a {first} and a {second}");
    let help = format!("rename one of them, so that `{text}` is the {first} and `{text}'` the {second}");
    Diagnostic::new(&codes::HIDDEN_NAME, message, name.span, "ambiguous").help(help)
}

pub(crate) fn check_arity(name: &Ident, expected: usize, given: usize, span: Span) -> Lowering<()> {
    if expected == given {
        return Ok(());
    }
    let message = format!(
        "`{}` takes {expected} argument{}, but is given {given}",
        name.text,
        if expected == 1 { "" } else { "s" }
    );
    Err(Diagnostic::new(&errors::ARITY, message, span, "").help("pass one argument for each parameter"))
}
