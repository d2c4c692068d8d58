//! Generalizes a model: replaces large numbers by parameters, and large ranges by `nat`.
//!
//! The text is edited and lowered again. A proof for the result, together with one of its `fault`, carries over:
//!
//! - Each parameter stands for one number, wherever an expression has that number. Types keep it. The assumptions are
//!   checked for these numbers. So the states in which the parameters have them are those of the model, with the same steps.
//! - A range starts at 0, and no step assigns `any` to its variable. So with `nat`, a step has the same outcomes, unless it
//!   stores a number above the range. That is a runtime error of the model, which every verdict excludes by a proof of
//!   `fault`.
//! - That proof may be generalized too. It must then show the invariant [`RANGES`]. A number above its range would reach
//!   the next state, unless the same step overwrites it. So each assignment that may be overwritten gets an assertion.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::local_deadlock::{LOCAL_DEADLOCK, LocalDeadlock};
use paramcheck_rewriting_protocol::lower::{FAULT, lower};
use paramcheck_rewriting_protocol::model::value_sorts::NAT;
use paramcheck_rewriting_protocol::model::{Protocol, Variable};
use paramcheck_rewriting_protocol::property::{self, Definition, Definitions};
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_syntax::ast::data::{
    Block, Expression, Kind, ModelParameters, Operator, Statement, StatementKind, Type, TypeBody, Variables,
};
use paramcheck_rewriting_syntax::ast::{ComponentItem, Item, Model};
use paramcheck_rewriting_syntax::parse;
use paramcheck_rewriting_syntax::print::one_line;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use serde::{Deserialize, Serialize};

/// The name of the invariant that the variables stay in the ranges that they had. No other property can have it.
pub const RANGES: &str = "the ranges";

/// The text from which a protocol and its properties were lowered.
#[derive(Clone, Copy)]
pub struct Source<'a> {
    /// The syntax tree.
    pub syntax: &'a Model,
    /// The values of its constants.
    pub constants: &'a Constants,
    /// The kind and the text of each property that the user has defined separately.
    pub defined: &'a [(property::Kind, String)],
}

/// The edits that generalize a model.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Generalization {
    /// The new parameters, each with the number that it replaces. A name is new, or that of a constant with this value.
    pub parameters: BTreeMap<String, i64>,
    /// Comparisons of the parameters, which hold for these numbers.
    pub assumptions: Vec<String>,
    /// The names of the variables that get the type `nat`, along with the others of their declaration.
    pub ranges: Vec<String>,
}

/// A generalized model.
pub struct Generalized {
    /// Its meaning.
    pub protocol: Protocol,
    /// Its properties. If `nat` has replaced a range, the last is [`RANGES`].
    pub definitions: Vec<Definition>,
}

/// The upper end of the range that a variable had.
struct Limit {
    variable: String,
    high: i64,
    /// The same, as it is written.
    text: String,
}

impl Generalization {
    /// Returns the property of the generalized model that implies the model's property `name`, given its `fault`.
    pub fn obligation<'a>(&self, name: &'a str) -> &'a str {
        if name == FAULT && !self.ranges.is_empty() { RANGES } else { name }
    }

    /// Returns the generalized model.
    ///
    /// # Errors
    /// The reason why the edits do not apply.
    pub fn apply(&self, source: Source<'_>) -> Result<Generalized, String> {
        let mut syntax = source.syntax.clone();
        let mut constants = source.constants.clone();
        for (name, &number) in &self.parameters {
            if number < 0 || !constants.replace_by_parameter(number, name) {
                return Err(format!("`{name}` cannot stand for {number}"));
            }
            syntax.items.retain(|item| !matches!(item, Item::Constant(it) if it.name.text == *name));
            let names = vec![identifier(name)];
            syntax.items.push(Item::Parameters(ModelParameters { names, span: Span::default() }));
        }
        for text in &self.assumptions {
            let item = true_assumption(text, &constants);
            syntax.items.push(item.ok_or_else(|| format!("`{text}` does not hold for the model's numbers"))?);
        }

        let mut limits = Vec::new();
        for variables in declarations(&mut syntax) {
            if variables.declared.iter().any(|declared| self.ranges.contains(&declared.name.text)) {
                limits.extend(widen(variables, source)?);
            }
        }
        for item in &mut syntax.items {
            // A caller may go on with any assignment.
            if let Item::Procedure(procedure) = item {
                guard_assignments(&mut procedure.body, &limits, &mut limited_names(&limits))?;
            }
        }
        for block in blocks(&mut syntax) {
            guard_assignments(block, &limits, &mut BTreeSet::new())?;
        }

        let protocol = lower(&syntax, &constants).protocol.ok_or("the generalized model is invalid")?;
        let context = Definitions { protocol: &protocol };
        let mut definitions = context.declared(&syntax);
        keep_statistics(source, &protocol, &mut definitions)?;
        for (kind, text) in source.defined {
            definitions.extend(context.define(text, Some(*kind)).ok().map(|(definition, _)| definition));
        }
        if !self.ranges.is_empty() {
            definitions.push(within_limits(context, &limits).ok_or("the ranges cannot be stated")?);
        }
        Ok(Generalized { protocol, definitions })
    }
}

/// Lets `local_deadlock` ignore the same variables as in the model. A range that has become `nat` is no statistic. A statistic
/// stays one, although its value may now decide a runtime error, if a difference of parameters is added to it.
fn keep_statistics(
    source: Source<'_>,
    protocol: &Protocol,
    definitions: &mut Vec<Definition>,
) -> Result<(), String> {
    let original = lower(source.syntax, source.constants).protocol.ok_or("the model is invalid")?;
    let mut statistics = Vec::new();
    for id in original.statistics() {
        let Variable { owner, name, .. } = &original.variables[id];
        let namesake = protocol.variables.enumerate().find(|(_, it)| it.owner == *owner && it.name == *name);
        statistics.push(namesake.ok_or("the generalized model lacks a statistic")?.0);
    }

    definitions.retain(|definition| definition.name != LOCAL_DEADLOCK);
    definitions.extend(LocalDeadlock::ignoring(protocol, &statistics).map(Definition::from));
    Ok(())
}

/// Returns the invariant that no variable with the name of a limit exceeds it.
fn within_limits(context: Definitions<'_>, limits: &[Limit]) -> Option<Definition> {
    let protocol = context.protocol;
    let mut conjuncts = Vec::new();
    for limit in limits {
        let named =
            protocol.variables.iter().filter(|variable| variable.name == limit.variable).collect_vec();
        assert!(!named.is_empty(), "lowering keeps the name of a number");
        for variable in named {
            conjuncts.push(format!("({} <= {})", each_element(protocol, variable), limit.text));
        }
    }

    let (definition, _) =
        context.define(&format!("invariant ranges' = {}", conjuncts.join(" & ")), None).ok()?;
    Some(Definition { name: RANGES.to_owned(), ..definition })
}

fn identifier(name: &str) -> Ident {
    Ident { text: name.to_owned(), span: Span::default() }
}

/// Returns the item that assumes `text`, if that is a comparison which holds for the `constants`.
fn true_assumption(text: &str, constants: &Constants) -> Option<Item> {
    let items = parse(&format!("assume {text};")).model.items;
    let [item @ Item::Assumption(assumption)] = &items[..] else { return None };
    let Kind::Binary(Operator::Compare(comparison), sides) = &assumption.condition.kind else { return None };

    let left = u64::try_from(constants.value(&sides[0]).ok()?).ok()?;
    let right = u64::try_from(constants.value(&sides[1]).ok()?).ok()?;
    comparison.holds(left, right).then(|| item.clone())
}

/// Gives the type `nat` to a declaration, and returns the limits that it had.
fn widen(variables: &mut Variables, source: Source<'_>) -> Result<Vec<Limit>, String> {
    let no_range = || format!("the type of `{}` is not a range from 0", variables.declared[0].name.text);
    let Type::Range(bounds) = unaliased(&variables.domain, source.syntax) else { return Err(no_range()) };
    let (Ok(0), Ok(high)) = (source.constants.value(&bounds[0]), source.constants.value(&bounds[1])) else {
        return Err(no_range());
    };
    let text = one_line(&bounds[1]);

    // The name is not reserved, and another type could hide a runtime error or lack some values.
    if declares_type(source.syntax, NAT) {
        return Err(format!("the model has its own type `{NAT}`"));
    }
    variables.domain = Type::Named(identifier(NAT));
    let names = variables.declared.iter().map(|declared| declared.name.text.clone());
    Ok(names.map(|variable| Limit { variable, high, text: text.clone() }).collect())
}

/// Whether a model declares a type, or a component type, with this `name`.
fn declares_type(model: &Model, name: &str) -> bool {
    model.items.iter().any(|item| match item {
        Item::Type(definition) => definition.name.text == name,
        Item::Component(component) => component.name.text == name,
        _ => false,
    })
}

/// Returns the start of a condition on all elements of a variable, as in `forall owner' in Node: owner'.x`.
fn each_element(protocol: &Protocol, variable: &Variable) -> String {
    let mut quantifiers = String::new();
    let mut element = variable.name.clone();
    if let Some(owner) = variable.owner {
        quantifiers += &format!("forall owner' in {}: ", protocol.architecture.types[owner].name);
        element = format!("owner'.{element}");
    }

    let indices = (0..variable.indices.len()).map(|position| format!("index{position}'")).collect_vec();
    for (index, ty) in indices.iter().zip_eq(&variable.indices) {
        quantifiers += &format!("forall {index} in {}: ", protocol.type_name(ty));
    }
    if !indices.is_empty() {
        element += &format!("[{}]", indices.join(", "));
    }
    quantifiers + &element
}

/// Returns the type that a name stands for. A valid model has no cycle of aliases.
fn unaliased<'a>(ty: &'a Type, model: &'a Model) -> &'a Type {
    for item in &model.items {
        if let (Type::Named(name), Item::Type(definition)) = (ty, item)
            && let TypeBody::Alias(alias) = &definition.body
            && definition.name.text == name.text
        {
            return unaliased(alias, model);
        }
    }
    ty
}

/// Rejects `any` for the variables with `limits`, and asserts these before each assignment that a later one may overwrite.
/// `later` has the names that are assigned after the block, and receives those in it.
///
/// The rounds of a loop assign different places. An assertion for another variable of the same name only adds runtime errors.
fn guard_assignments(
    block: &mut Block,
    limits: &[Limit],
    later: &mut BTreeSet<String>,
) -> Result<(), String> {
    let mut reversed = Vec::new();
    for mut statement in std::mem::take(&mut block.statements).into_iter().rev() {
        let mut assertions = Vec::new();
        match &mut statement.kind {
            StatementKind::Assign(sides) => assertions = assertions_for(&sides[0], &sides[1], limits, later)?,
            StatementKind::Update(operator, sides) => {
                let kind = Kind::Binary(Operator::Arithmetic(*operator), sides.clone());
                assertions =
                    assertions_for(&sides[0], &Expression { kind, span: statement.span }, limits, later)?;
            }
            StatementKind::If(branches, otherwise) => {
                let after = later.clone();
                for branch in branches.iter_mut().map(|(_, branch)| branch).chain(otherwise) {
                    let mut assigned = after.clone();
                    guard_assignments(branch, limits, &mut assigned)?;
                    later.extend(assigned);
                }
            }
            StatementKind::For(_, body) => guard_assignments(body, limits, later)?,
            StatementKind::Call(..) => later.extend(limited_names(limits)),
            StatementKind::Assert(_) | StatementKind::Let(..) => {}
        }
        reversed.push(statement);
        reversed.extend(assertions);
    }
    block.statements = reversed.into_iter().rev().collect();
    Ok(())
}

fn limited_names(limits: &[Limit]) -> BTreeSet<String> {
    limits.iter().map(|limit| limit.variable.clone()).collect()
}

/// Like [`guard_assignments`], for `target := value`. Returns the assertions.
fn assertions_for(
    target: &Expression,
    value: &Expression,
    limits: &[Limit],
    later: &mut BTreeSet<String>,
) -> Result<Vec<Statement>, String> {
    let name = assigned_name(target).ok_or("the target of an assignment has no name")?;
    let is_last = later.insert(name.to_owned());
    let span = value.span;

    let mut assertions = Vec::new();
    for limit in limits.iter().filter(|limit| limit.variable == name) {
        if value.is_word("any") {
            return Err(format!("a step assigns `any` to `{name}`"));
        } else if !is_last {
            let sides = Box::new([value.clone(), Expression { kind: Kind::Number(limit.high), span }]);
            let test = Expression { kind: Kind::Binary(Operator::Compare(Comparison::AtMost), sides), span };
            assertions.push(Statement { kind: StatementKind::Assert(test), span });
        }
    }
    Ok(assertions)
}

/// Returns the name of the variable or the field that is assigned.
fn assigned_name(target: &Expression) -> Option<&str> {
    match &target.kind {
        Kind::Name(name) | Kind::Field(_, name) => Some(&name.text),
        Kind::Index(inner, _) | Kind::Parenthesized(inner) => assigned_name(inner),
        _ => None,
    }
}

/// Returns the declarations of all variables.
fn declarations(model: &mut Model) -> Vec<&mut Variables> {
    let mut declarations = Vec::new();
    for item in &mut model.items {
        if let Item::Variables(variables) = item {
            declarations.push(variables);
        } else if let Item::Component(component) = item {
            for part in &mut component.items {
                if let ComponentItem::Variables(variables) = part {
                    declarations.push(variables);
                }
            }
        }
    }
    declarations
}

/// Returns the blocks of all actions and transitions.
fn blocks(model: &mut Model) -> Vec<&mut Block> {
    let mut blocks = Vec::new();
    for item in &mut model.items {
        if let Item::Action(action) = item {
            blocks.extend(&mut action.behavior.block);
        } else if let Item::Component(component) = item {
            for part in &mut component.items {
                if let ComponentItem::Transition(transition) = part {
                    blocks.extend(&mut transition.behavior.block);
                }
            }
        }
    }
    blocks
}
