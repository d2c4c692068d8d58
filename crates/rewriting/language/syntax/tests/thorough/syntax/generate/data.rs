//! Generates random syntax trees with variables, expressions, actions and shapes.

use paramcheck_rewriting_syntax::ast::data::{
    Action, Aggregate, Arithmetic, Behavior, Binder, Block, Constraint, Declared, Definition, Expression,
    Fields, Kind, ModelParameters, NamedValue, Operator, Parameters, Part, Quantifier, Safety, SafetyKind,
    Shape, Statement, StatementKind, Topology, Type, TypeBody, TypeDefinition, Variables,
};
use paramcheck_rewriting_syntax::ast::structure::Relation;
use paramcheck_rewriting_syntax::ast::{
    Atom, Body, Component, ComponentFormula, ComponentItem, Guard, Item, Model, Rule, StateSet, Transition,
    Wsks,
};
use paramcheck_text::reading::Ident;
use proptest::collection::vec;
use proptest::option;
use proptest::prelude::*;
use proptest::sample::select;

use super::{NOWHERE, arrangement, comparison, count_term, identifier, relation, state_set, wsks_formula};

/// A name that is not a keyword of expressions, statements or shapes.
fn name() -> BoxedStrategy<Ident> {
    let words = "type|var|const|def|action|invariant|any|none|self|ordered|of|with";
    prop_oneof![8 => "[A-Z][a-z0-9_']{0,12}", 1 => words].prop_map(identifier).boxed()
}

fn names() -> impl Strategy<Value = Vec<Ident>> {
    vec(name(), 1..4)
}

fn node(kind: Kind) -> Expression {
    Expression { kind, span: NOWHERE }
}

/// The precedence levels of the grammar, from loose to tight.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Level {
    /// The expression extends as far to the right as possible.
    Open,
    Arrow,
    Or,
    And,
    Not,
    Comparison,
    Sum,
    Product,
    Sign,
    Operand,
}

fn level(expression: &Expression) -> Level {
    let own = match &expression.kind {
        Kind::If(_) | Kind::Quantified(..) => return Level::Open,
        Kind::Binary(Operator::Implies | Operator::Iff, _) => Level::Arrow,
        Kind::Or(_) => Level::Or,
        Kind::And(_) => Level::And,
        Kind::Not(_) | Kind::Formula(_) => Level::Not,
        Kind::In(..) => return Level::Comparison,
        Kind::Binary(Operator::Compare(_) | Operator::Related(_), _) => Level::Comparison,
        Kind::Binary(Operator::Arithmetic(Arithmetic::Add | Arithmetic::Subtract), _) => Level::Sum,
        Kind::Binary(Operator::Arithmetic(_), _) => Level::Product,
        Kind::Negative(_) | Kind::Number(_) | Kind::Count(_) | Kind::Size(_) => Level::Sign,
        _ => return Level::Operand,
    };
    let is_open = expression.operands().last().is_some_and(|last| level(last) == Level::Open);
    if is_open { Level::Open } else { own }
}

/// Adds parentheses if the expression binds less tightly than `least`.
fn at(least: Level, expression: Expression) -> Expression {
    if level(&expression) >= least { expression } else { node(Kind::Parenthesized(Box::new(expression))) }
}

/// Like [`at`], for the last operand, where a quantifier or an `if` needs no parentheses.
fn last_at(least: Level, expression: Expression) -> Expression {
    if matches!(expression.kind, Kind::If(_) | Kind::Quantified(..)) {
        expression
    } else {
        at(least, expression)
    }
}

fn junction(least: Level, mut all: Vec<Expression>) -> Vec<Expression> {
    let last = last_at(least, all.pop().unwrap());
    all.into_iter().map(|operand| at(least, operand)).chain([last]).collect()
}

fn binary(operator: Operator, left: Expression, right: Expression) -> Kind {
    let [left_level, right_level] = match operator {
        // `a => 2` is rejected as a misspelled `>=`.
        Operator::Implies if matches!(right.kind, Kind::Number(_)) => [Level::Or, Level::Operand],
        Operator::Implies | Operator::Iff => [Level::Or, Level::Or],
        Operator::Compare(_) | Operator::Related(_) => [Level::Sum, Level::Sum],
        Operator::Arithmetic(Arithmetic::Add | Arithmetic::Subtract) => [Level::Sum, Level::Product],
        Operator::Arithmetic(_) => [Level::Product, Level::Sign],
    };
    Kind::Binary(operator, Box::new([at(left_level, left), last_at(right_level, right)]))
}

fn operator() -> impl Strategy<Value = Operator> {
    use Arithmetic::{Add, Divide, Modulo, Multiply, Subtract};
    prop_oneof![
        select(vec![Operator::Implies, Operator::Iff]),
        comparison().prop_map(Operator::Compare),
        relation()
            .prop_filter("only in formulas", |it| !matches!(it, Relation::Meets(..) | Relation::Closure(_)))
            .prop_map(Operator::Related),
        select(vec![Add, Subtract, Multiply, Divide, Modulo]).prop_map(Operator::Arithmetic),
    ]
}

fn simple() -> BoxedStrategy<Expression> {
    prop_oneof![1 => (0..1000_i64).prop_map(Kind::Number), 3 => name().prop_map(Kind::Name)]
        .prop_map(node)
        .boxed()
}

fn domain() -> BoxedStrategy<Type> {
    let difference = (simple(), simple())
        .prop_map(|(a, b)| node(binary(Operator::Arithmetic(Arithmetic::Subtract), a, b)));
    let bound = prop_oneof![simple(), difference].boxed();
    prop_oneof![
        name().prop_map(Type::Named),
        name().prop_map(|member| Type::Set(Box::new(Type::Named(member)))),
        (bound.clone(), bound).prop_map(|(low, high)| Type::Range(Box::new([low, high]))),
        vec(name(), 1..12).prop_map(Type::Enumeration),
    ]
    .boxed()
}

/// A type that may have a `?`.
fn declared_type() -> BoxedStrategy<Type> {
    let optional = domain().prop_map(|ty| match ty {
        Type::Set(element) => Type::Sequence(Box::new(Type::Optional(element))),
        content => Type::Optional(Box::new(content)),
    });
    prop_oneof![domain(), optional].boxed()
}

fn binder() -> BoxedStrategy<Binder> {
    let groups = (binder_group(), proptest::option::weighted(0.2, binder_group()));
    groups.prop_map(|(first, next)| Binder { next: next.map(Box::new), ..first }).boxed()
}

fn binder_group() -> BoxedStrategy<Binder> {
    prop_oneof![
        (names(), domain()).prop_map(|(names, mut domain)| {
            if let Type::Enumeration(values) = domain {
                let members = values.into_iter().map(Kind::Name).map(node).collect();
                domain = Type::Members(Box::new(node(Kind::Set(members))));
            }
            Binder { names, is_other: false, next: None, domain }
        }),
        (names(), name(), name()).prop_map(|(names, owner, field)| {
            let set = node(Kind::Field(Box::new(node(Kind::Name(owner))), field));
            Binder { names, is_other: false, next: None, domain: Type::Members(Box::new(set)) }
        }),
        (names(), name()).prop_map(|(names, of)| Binder {
            names,
            is_other: true,
            next: None,
            domain: Type::Named(of)
        }),
    ]
    .boxed()
}

pub(super) fn expression() -> BoxedStrategy<Expression> {
    let formula = prop_oneof![
        arrangement().prop_map(ComponentFormula::Arrangement),
        wsks_formula().prop_map(|formula| ComponentFormula::Wsks(Wsks { formula, span: NOWHERE })),
    ];
    let leaf = prop_oneof![
        20 => simple(),
        2 => count_term().prop_map(|term| node(Kind::Count(term))),
        1 => formula.prop_map(|formula| node(Kind::Formula(Box::new(formula)))),
    ];

    leaf.prop_recursive(4, 24, 3, |inner| {
        let all = |least| vec(inner.clone(), least..4);
        let boxed = |least| inner.clone().prop_map(move |operand| Box::new(at(least, operand)));
        prop_oneof![
            1 => (boxed(Level::Operand), name()).prop_map(|(owner, field)| Kind::Field(owner, field)),
            1 => (boxed(Level::Operand), all(1)).prop_map(|(array, indices)| Kind::Index(array, indices)),
            1 => (name(), all(0)).prop_map(|(name, arguments)| Kind::Call(name, arguments)),
            1 => (name(), simple(), inner.clone()).prop_map(|(name, a, b)| Kind::Closure(name, vec![a, b])),
            1 => boxed(Level::Open).prop_map(Kind::Parenthesized),
            1 => boxed(Level::Not).prop_map(Kind::Not),
            1 => boxed(Level::Sign).prop_map(Kind::Negative),
            2 => all(2).prop_map(|all| Kind::And(junction(Level::Not, all))),
            2 => all(2).prop_map(|all| Kind::Or(junction(Level::And, all))),
            4 => (operator(), inner.clone(), inner.clone()).prop_map(|(operator, a, b)| binary(operator, a, b)),
            1 => [boxed(Level::Sum), boxed(Level::Sum)].prop_map(|[value, set]| Kind::In(Box::new([*value, *set]))),
            1 => all(0).prop_map(Kind::Set),
            1 => vec((name(), inner.clone()).prop_map(|(name, value)| NamedValue { name, value }), 1..4)
                .prop_map(Kind::Record),
            1 => boxed(Level::Open).prop_map(|set| Kind::Size(Box::new(node(Kind::Parenthesized(set))))),
            1 => (select(vec![Aggregate::Count, Aggregate::Sum]), binder(), boxed(Level::Open))
            .prop_map(|(function, binder, body)| Kind::Aggregate(function, Box::new(binder), body)),
            1 => (binder(), boxed(Level::Open)).prop_map(|(mut binder, body)| {
                binder.names.truncate(1);
                binder.next = None;
                Kind::Filter(Box::new(binder), body)
            }),
            1 => [inner.clone(), inner.clone(), inner.clone()].prop_map(|all| Kind::If(Box::new(all))),
            2 => (select(vec![Quantifier::Forall, Quantifier::Exists]), binder(), boxed(Level::Open))
                .prop_map(|(quantifier, binder, body)| Kind::Quantified(quantifier, Box::new(binder), body)),
        ]
        .prop_map(node)
    })
    .boxed()
}

fn block(expression: &BoxedStrategy<Expression>) -> BoxedStrategy<Block> {
    let of = |kinds: Vec<StatementKind>| Block {
        statements: kinds.into_iter().map(|kind| Statement { kind, span: NOWHERE }).collect(),
        span: NOWHERE,
    };
    let place = (name(), option::of(name()), vec(simple(), 0..3)).prop_map(|(first, field, indices)| {
        let first = node(Kind::Name(first));
        let place = field.into_iter().fold(first, |owner, field| node(Kind::Field(Box::new(owner), field)));
        if indices.is_empty() { place } else { node(Kind::Index(Box::new(place), indices)) }
    });
    let value = prop_oneof![simple(), expression.clone()].boxed();
    let place = place.boxed();
    let leaf = prop_oneof![
        1 => (select(vec![Arithmetic::Add, Arithmetic::Subtract]), place.clone(), value.clone())
            .prop_map(|(operator, place, value)| StatementKind::Update(operator, Box::new([place, value]))),
        1 => value.clone().prop_map(StatementKind::Assert),
        3 => (place, value.clone()).prop_map(|(place, value)| StatementKind::Assign(Box::new([place, value]))),
        1 => (name(), value.clone()).prop_map(|(name, value)| StatementKind::Let(name, value)),
    ];
    let statement = leaf.prop_recursive(2, 6, 3, move |inner| {
        let block = vec(inner, 0..3).prop_map(of).boxed();
        prop_oneof![
            (vec((value.clone(), block.clone()), 1..3), option::of(block.clone()))
                .prop_map(|(branches, otherwise)| StatementKind::If(branches, otherwise)),
            (binder(), block).prop_map(|(binder, block)| StatementKind::For(binder, block)),
        ]
    });
    vec(statement, 0..5).prop_map(of).boxed()
}

fn parameters() -> impl Strategy<Value = Vec<Parameters>> {
    vec((names(), declared_type()).prop_map(|(names, domain)| Parameters { names, domain }), 0..3)
}

fn variables(expression: &BoxedStrategy<Expression>) -> BoxedStrategy<Variables> {
    let declared = (name(), vec(domain(), 0..3)).prop_map(|(name, indices)| Declared { name, indices });
    (vec(declared, 1..4), declared_type(), option::of(expression.clone()))
        .prop_map(|(declared, domain, initial)| Variables { declared, domain, initial, span: NOWHERE })
        .boxed()
}

fn component(
    expression: &BoxedStrategy<Expression>,
    behavior: BoxedStrategy<Behavior>,
) -> BoxedStrategy<Item> {
    let statement = prop_oneof![
        expression
            .clone()
            .prop_map(|condition| ComponentItem::FinalWhen(Constraint { condition, span: NOWHERE })),
        variables(expression).prop_map(ComponentItem::Variables),
        (name(), names(), expression.clone()).prop_map(|(port, states, condition)| {
            let states = StateSet::Names(states);
            ComponentItem::Guard(Guard { port, states, condition: Some(condition), span: NOWHERE })
        }),
        (state_set(), option::of(name()), name(), behavior).prop_map(|(from, port, to, behavior)| {
            ComponentItem::Transition(Transition { from, port, to, behavior, span: NOWHERE })
        }),
    ];
    (name(), vec(statement, 0..4))
        .prop_map(|(name, items)| Item::Component(Component { name, items, span: NOWHERE }))
        .boxed()
}

/// A shape, or a rule whose atoms have initial values.
fn architecture(expression: &BoxedStrategy<Expression>) -> BoxedStrategy<Item> {
    let value = (name(), expression.clone()).prop_map(|(name, value)| NamedValue { name, value });
    let part = (any::<bool>(), name(), option::of(state_set()), vec(value, 0..3))
        .prop_map(|(is_many, name, initial, values)| Part { is_many, name, initial, values, span: NOWHERE })
        .boxed();
    let topology = select([&Topology::NAMED[..], &[Topology::Clique]].concat());
    let lists = (vec(part.clone(), 1..4), vec(name(), 0..3), vec(part.clone(), 0..3));
    let shape = (topology, lists).prop_map(|(topology, (mut parts, mut links, mut outside))| {
        // `system P;` names a predicate.
        parts[0].is_many |= topology == Topology::Clique && parts.len() == 1;

        // After the first link, the declarations decide whether a bare name is a link or a part.
        links.iter_mut().skip(1).for_each(|link| link.text.insert_str(0, "a_link_"));
        if links.is_empty() {
            outside.clear();
        }
        if let Some(first) = outside.first_mut() {
            first.is_many |= first.initial.is_none() && first.values.is_empty();
        }
        Item::Shape(Shape {
            topology,
            outside: outside.len(),
            parts: [parts, outside].concat(),
            links,
            span: NOWHERE,
        })
    });
    let atom = (part, names()).prop_map(|(Part { name, initial, values, span, .. }, arguments)| Atom {
        name,
        initial,
        values,
        arguments,
        part: None,
        span,
    });
    let rule = (name(), vec(atom, 1..3)).prop_map(|(head, atoms)| {
        let body =
            Body { fresh: Vec::new(), interactions: Vec::new(), forbids: Vec::new(), atoms, span: NOWHERE };
        Item::Rule(Rule { head, parameters: Vec::new(), bodies: vec![body], span: NOWHERE })
    });
    prop_oneof![shape, rule].boxed()
}

/// A model with data.
pub(super) fn model() -> BoxedStrategy<Model> {
    let expression = expression();
    let span = NOWHERE;
    let behavior = (parameters(), option::of(expression.clone()), option::of(block(&expression)))
        .prop_map(|(parameters, guard, block)| Behavior { parameters, guard, block })
        .boxed();
    let fields = (names(), declared_type()).prop_map(|(names, domain)| Fields { names, domain });
    let body = prop_oneof![
        vec(fields, 1..4).prop_map(TypeBody::Record),
        Just(TypeBody::Opaque),
        Just(TypeBody::Ordered),
        domain().prop_map(TypeBody::Alias)
    ];
    let item = prop_oneof![
        2 => component(&expression, behavior.clone()),
        2 => architecture(&expression),
        1 => variables(&expression).prop_map(Item::Variables),
        1 => (name(), body).prop_map(move |(name, body)| Item::Type(TypeDefinition { name, body, span })),
        1 => expression.clone().prop_map(move |condition| Item::Initial(Constraint { condition, span })),
        1 => expression.clone().prop_map(move |condition| Item::Final(Constraint { condition, span })),
        1 => expression.clone().prop_map(move |condition| Item::Assumption(Constraint { condition, span })),
        1 => names().prop_map(move |names| Item::Parameters(ModelParameters { names, span })),
        1 => (name(), parameters(), expression.clone())
            .prop_map(move |(name, parameters, body)| Item::Definition(Definition { name, parameters, body, span })),
        2 => (select(vec![SafetyKind::Error, SafetyKind::Invariant, SafetyKind::Lemma]), name(), expression.clone(), vec(name(), 0..3))
            .prop_map(move |(kind, name, body, hints)| Item::Safety(Safety { kind, name, body, hints, span })),
        3 => (name(), behavior)
            .prop_map(move |(name, behavior)| Item::Action(Action { name, behavior, span })),
    ];
    (name(), expression, vec(item, 0..5))
        .prop_map(move |(name, body, items)| {
            let constant = Item::Constant(Definition { name, parameters: Vec::new(), body, span });
            Model { items: [constant].into_iter().chain(items).collect() }
        })
        .boxed()
}
