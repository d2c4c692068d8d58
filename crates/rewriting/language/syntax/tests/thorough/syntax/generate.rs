//! Generates random syntax trees.
//!
//! All spans are empty, because only the printed text matters.

use paramcheck_rewriting_syntax::ast::data::{Safety, SafetyKind};
use paramcheck_rewriting_syntax::ast::live::{
    FairItem, FairnessDeclaration, Form, LivenessDefinition, States, Strength, Transitions,
};
use paramcheck_rewriting_syntax::ast::quantified_interaction::Side;
use paramcheck_rewriting_syntax::ast::structure::{Arrangement, Position, Relation, StructuralAtom};
use paramcheck_rewriting_syntax::ast::{
    Atom, Body, Comparison, Component, ComponentItem, CountTerm, Critical, Forbid, Guard, Interaction, Item,
    Link, Model, PortAtom, Quantified, Quantifier, Region, Rule, StateSet, SystemDeclaration, Transition,
    WsksAtom, WsksFormula, WsksName, WsksQuantified, WsksRelation, quantified_interaction,
};
use paramcheck_rewriting_syntax::vocabulary::Keyword;
use paramcheck_text::reading::{Ident, Spelled};
use paramcheck_text::source::Span;
use proptest::collection::vec;
use proptest::option;
use proptest::prelude::*;

mod data;

const NOWHERE: Span = Span { start: 0, end: 0 };

fn identifier(text: impl Into<String>) -> Ident {
    Ident { text: text.into(), span: NOWHERE }
}

/// A random name, often a contextual keyword.
fn name() -> impl Strategy<Value = Ident> {
    prop_oneof![
        6 => "[A-Za-z_][A-Za-z0-9_']{0,4}'{0,2}",
        1 => "[αλνπ漢é][a-zα-ω0-9]{0,3}",
        1 => prop::sample::select(vec!["wsks", "forbidden", "and", "or", "not", "deadlock_", "νx", "éa"])
            .prop_map(str::to_owned),
        1 => "all|some|in|left|right|of|within|guard",
        1 => "live|fair|unfair|weak|strong|always|eventually|possible|terminates|some",
    ]
    .prop_filter("reserved", |text| Keyword::find(text).is_none() && text != "deadlock")
    .prop_map(identifier)
}

fn names(least: usize) -> impl Strategy<Value = Vec<Ident>> {
    vec(name(), least..5)
}

fn state_set() -> impl Strategy<Value = StateSet> {
    prop_oneof![1 => Just(StateSet::All(NOWHERE)), 3 => names(1).prop_map(StateSet::Names)]
}

fn component() -> impl Strategy<Value = Component> {
    let statement = prop_oneof![
        vec(name(), 1..20).prop_map(ComponentItem::States),
        state_set().prop_map(ComponentItem::Init),
        state_set().prop_map(ComponentItem::Final),
        (name(), state_set()).prop_map(|(port, states)| ComponentItem::Guard(Guard {
            port,
            states,
            condition: None,
            span: NOWHERE
        })),
        (state_set(), option::of(name()), name()).prop_map(|(from, port, to)| {
            ComponentItem::Transition(Transition {
                from,
                port,
                to,
                behavior: Default::default(),
                span: NOWHERE,
            })
        }),
    ];
    (name(), vec(statement, 0..6)).prop_map(|(name, items)| Component { name, items, span: NOWHERE })
}

fn quantified() -> impl Strategy<Value = Quantified> {
    let side = (prop::sample::select(vec![Side::Left, Side::Right]), name());
    let below =
        (name(), option::of(names(0))).prop_map(|(predicate, arguments)| Region::In { predicate, arguments });
    let around =
        (option::of(side), option::of(name())).prop_map(|(side, within)| Region::Around { side, within });
    let quantifier = prop::sample::select(vec![
        quantified_interaction::Quantifier::All,
        quantified_interaction::Quantifier::Some,
    ]);
    (quantifier, name(), prop_oneof![below, around])
        .prop_map(|(quantifier, port, region)| Quantified { quantifier, port, region, span: NOWHERE })
        .boxed()
}

fn interactions(least: usize) -> impl Strategy<Value = Vec<Interaction>> {
    let atom = (option::weighted(0.2, name()), name(), names(0))
        .prop_map(|(qualifier, name, arguments)| PortAtom { qualifier, name, arguments, span: NOWHERE });
    let parts = (vec(atom, 0..4), vec(quantified(), 0..3))
        .prop_filter("empty", |(atoms, quantified)| atoms.len() + quantified.len() > 0);
    vec(
        parts.prop_map(|(atoms, quantified)| Interaction { atoms, quantified, span: NOWHERE }).boxed(),
        least..5,
    )
}

fn forbids() -> impl Strategy<Value = Vec<Forbid>> {
    let forbid = (option::of(name()), interactions(0)).prop_map(|(name, patterns)| Forbid {
        name,
        patterns,
        span: NOWHERE,
    });
    vec(forbid, 0..3)
}

fn body() -> impl Strategy<Value = Body> {
    let atom =
        (name(), option::weighted(0.3, state_set()), names(0)).prop_map(|(name, initial, arguments)| Atom {
            name,
            initial,
            values: Vec::new(),
            arguments,
            part: None,
            span: NOWHERE,
        });
    (names(0), interactions(0), forbids(), vec(atom, 1..5)).prop_map(
        |(fresh, interactions, forbids, atoms)| Body { fresh, interactions, forbids, atoms, span: NOWHERE },
    )
}

fn count_term() -> impl Strategy<Value = CountTerm> {
    (option::of(name()), name()).prop_map(|(component, state)| CountTerm { component, state, span: NOWHERE })
}

fn comparison() -> impl Strategy<Value = Comparison> {
    prop::sample::select(vec![
        Comparison::AtLeast,
        Comparison::AtMost,
        Comparison::Greater,
        Comparison::Less,
        Comparison::Equal,
        Comparison::NotEqual,
    ])
}

/// A name that is not a keyword of formulas over components.
fn variable() -> impl Strategy<Value = Ident> {
    name().prop_filter("a word of formulas", |name| {
        !["ex1", "all1", "ex2", "all2", "in", "notin", "sub", "true", "false"].contains(&name.text.as_str())
    })
}

fn set() -> impl Strategy<Value = WsksName> {
    (option::weighted(0.2, name()), name()).prop_map(|(component, name)| WsksName { component, name })
}

/// A relation without ports.
fn relation() -> impl Strategy<Value = Relation> {
    use Relation::{Above, Below, Meets, Within};
    let plain =
        vec![Relation::Side(Side::Left), Relation::Side(Side::Right), Above, Below, Meets(None, None)];
    prop_oneof![4 => prop::sample::select(plain), 1 => name().prop_map(Within), 1 => name().prop_map(Relation::Closure)]
}

fn arrangement() -> impl Strategy<Value = Arrangement> {
    (set(), vec((relation(), set()), 1..4))
        .prop_map(|(first, rest)| Arrangement { first, rest, span: NOWHERE })
        .boxed()
}

fn structural_atom() -> impl Strategy<Value = StructuralAtom> {
    let meets = (option::of(name()), option::of(name())).prop_map(|(p, q)| Relation::Meets(p, q));
    let side = prop::sample::select(vec![Side::Left, Side::Right]);
    let position = prop_oneof![
        (prop_oneof![relation(), meets], variable()).prop_map(|(how, y)| Position::Related(how, y)),
        (variable(), option::of(set())).prop_map(|(y, among)| Position::Next(y, among)),
        (side, set()).prop_map(|(side, among)| Position::End(side, among)),
    ];
    (variable(), position)
        .prop_map(|(subject, position)| StructuralAtom { subject, position, span: NOWHERE })
        .boxed()
}

/// A formula over components; names mean nothing.
fn wsks_formula() -> impl Strategy<Value = WsksFormula> {
    let relation = prop::sample::select(vec![
        WsksRelation::In,
        WsksRelation::NotIn,
        WsksRelation::Sub,
        WsksRelation::Equal,
        WsksRelation::NotEqual,
    ]);
    // Any name may follow a relation, even a keyword of formulas.
    let right = prop_oneof![8 => name(), 1 => prop::sample::select(vec!["in", "sub", "true", "ex1"]).prop_map(identifier)];
    let left = (option::weighted(0.2, variable()), variable());
    let atom =
        (left, relation, (option::weighted(0.2, name()), right)).prop_map(|(left, relation, right)| {
            let name = |(component, name)| WsksName { component, name };
            let left = name(left);
            let right = name(right);
            WsksFormula::Atom(WsksAtom { left, relation, right, span: NOWHERE })
        });
    let leaf = prop_oneof![
        1 => any::<bool>().prop_map(|value| WsksFormula::Constant(value, NOWHERE)),
        4 => atom,
        2 => structural_atom().prop_map(|atom| WsksFormula::Structural(Box::new(atom))),
    ];
    leaf.prop_recursive(5, 24, 4, |inner| {
        let quantifier = prop::sample::select(Quantifier::ALL.to_vec());
        let pair = (inner.clone(), inner.clone()).prop_map(|(left, right)| (Box::new(left), Box::new(right)));
        prop_oneof![
            inner.clone().prop_map(|f| WsksFormula::Not(Box::new(f), NOWHERE)),
            vec(inner.clone(), 2..4).prop_map(WsksFormula::And),
            vec(inner.clone(), 2..4).prop_map(WsksFormula::Or),
            pair.clone().prop_map(|(left, right)| WsksFormula::Implies(left, right)),
            pair.prop_map(|(left, right)| WsksFormula::Iff(left, right)),
            (quantifier, vec(variable(), 1..3), inner).prop_map(|(quantifier, variables, body)| {
                let body = Box::new(body);
                WsksFormula::Quantified(WsksQuantified { quantifier, variables, body, span: NOWHERE })
            }),
        ]
    })
}

fn item() -> impl Strategy<Value = Item> {
    let rule = (name(), names(0), vec(body(), 1..4)).prop_map(|(head, parameters, bodies)| Rule {
        head,
        parameters,
        bodies,
        span: NOWHERE,
    });
    let link = (name(), names(0), interactions(0), forbids()).prop_map(
        |(name, parameters, interactions, forbids)| Link {
            name,
            parameters,
            interactions,
            forbids,
            span: NOWHERE,
        },
    );
    let error = (name(), data::expression()).prop_map(|(name, body)| Safety {
        kind: SafetyKind::Error,
        name,
        body,
        hints: Vec::new(),
        span: NOWHERE,
    });
    prop_oneof![
        2 => component().prop_map(Item::Component),
        4 => rule.prop_map(Item::Rule),
        2 => link.prop_map(Item::Link),
        3 => error.prop_map(Item::Safety),
        2 => live().prop_map(Item::Liveness),
        1 => fairness().prop_map(Item::Fairness),
        1 => vec(count_term(), 1..6)
            .prop_map(|states| Item::Critical(Critical { states, span: NOWHERE })),
        1 => name().prop_map(|predicate| Item::System(SystemDeclaration { predicate, span: NOWHERE })),
    ]
}

fn live() -> BoxedStrategy<LivenessDefinition> {
    let side = || {
        let named =
            (option::of(name()), name()).prop_map(|(component, state)| States::Named(component, state));
        vec(prop_oneof![3 => named, 1 => name().prop_map(States::All)], 1..6)
    };
    let form = prop_oneof![
        1 => Just((Vec::new(), Form::Terminates, Vec::new())),
        3 => (side(), prop::sample::select(vec![Form::Response, Form::ResponseBySome]), side()),
        4 => (Just(Vec::new()), prop::sample::select(Form::PREFIXED.to_vec()), side()),
    ];
    (name(), form, vec(name(), 0..3))
        .prop_map(|(name, (from, form, to), hints)| LivenessDefinition {
            name,
            form,
            from,
            to,
            hints,
            span: NOWHERE,
        })
        .boxed()
}

fn fairness() -> BoxedStrategy<FairnessDeclaration> {
    let item = prop_oneof![
        Just(Transitions::Others(NOWHERE)),
        (option::of(name()), name()).prop_map(|(component, port)| Transitions::Port(component, port)),
        name().prop_map(Transitions::AllInternal),
        (option::of(name()), name(), name()).prop_map(|(of, from, to)| Transitions::Internal(of, from, to)),
    ];
    let item =
        (option::of(Just(NOWHERE)), vec(item, 1..4)).prop_map(|(each, members)| FairItem { each, members });
    let strength = prop::sample::select(vec![Strength::Unfair, Strength::Weak, Strength::Strong]);
    (strength, vec(item, 1..6))
        .prop_map(|(strength, items)| FairnessDeclaration { strength, items, span: NOWHERE })
        .boxed()
}

/// A model, with or without data.
pub(super) fn model() -> impl Strategy<Value = Model> {
    prop_oneof![vec(item(), 0..6).prop_map(|items| Model { items }), data::model()]
}
