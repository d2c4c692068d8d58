//! The generator of random protocols produces every kind of syntax node, and exceeds the limits of the translations.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_protocol::goal::{LiveGoal, SafetyGoal};
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_rules::live::Liveness;
use paramcheck_rewriting_syntax::ast::data::{
    Aggregate, Arithmetic, Behavior, Block, Expression, Kind, Operator, Quantifier, SafetyKind,
    StatementKind, Topology, Type, TypeBody,
};
use paramcheck_rewriting_syntax::ast::live::{Form, States, Transitions};
use paramcheck_rewriting_syntax::ast::structure::{Position, Relation};
use paramcheck_rewriting_syntax::ast::{
    ComponentFormula, ComponentItem, Item, Region, StateSet, WsksFormula,
};
use paramcheck_rewriting_syntax::parser::parse;
use paramcheck_rewriting_test_support::Context;
use paramcheck_rewriting_test_support::random::protocol::{Fragment, Limit, protocol};
use paramcheck_rewriting_test_support::random::{arithmetic, idioms, messages, optional, unbounded};
use paramcheck_rewriting_test_support::validation::validate;
use paramcheck_rewriting_translation::expansion::{Expansion, LiveExpansion, Variables};
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, seeds};

trait Node {
    fn kind(&self) -> &'static str;
}

/// Lists the kinds of nodes. The matches are exhaustive, so a new kind does not compile until it is listed.
macro_rules! kinds {
    ($($node:ident: $($kind:ident)*;)*) => {
        const KINDS: &[&str] = &[$($(concat!(stringify!($node), "::", stringify!($kind)),)*)*];
        $(impl Node for $node {
            fn kind(&self) -> &'static str {
                match self { $($node::$kind { .. } => concat!(stringify!($node), "::", stringify!($kind)),)* }
            }
        })*
    };
}

kinds! {
    Item: Component Rule Link Critical Liveness Response Fairness System Shape Constant Definition Type
        Variables Action Initial Safety Final Parameters Assumption Procedure;
    ComponentItem: States Init Final FinalWhen Transition Guard Variables;
    StateSet: All Names;
    ComponentFormula: Wsks Arrangement;
    Form: Terminates Response ResponseBySome AlwaysEach AlwaysSome LeadsToSome EventuallySome PossibleEach
        PossibleSome;
    States: Named All;
    Transitions: Others Port AllInternal Internal;
    Region: In Around;
    Position: Related Next End;
    Relation: Side Above Below Within Meets Closure;
    WsksFormula: Constant Atom Structural Not And Or Implies Iff Quantified;
    Kind: Number Name Field Index Call Closure Count Formula Parenthesized Not Negative And Or Binary In If Quantified
        Size Aggregate Set Record Filter Sequence Variant Is Let;
    Operator: Implies Iff Compare Related Arithmetic;
    Arithmetic: Add Subtract Multiply Divide Modulo;
    Aggregate: Count Sum;
    Quantifier: Forall Exists;
    Type: Named Range Enumeration Set Members Sequence Below Optional Variant;
    TypeBody: Opaque Ordered Alias Record Natural Integer Variants;
    StatementKind: Assign Let If For Update Assert Call;
    SafetyKind: Error Invariant Lemma;
    Topology: Clique Line Ring Star Tree;
}

/// The kinds of nodes that have occurred.
#[derive(Default)]
struct Seen(BTreeSet<&'static str>);

impl Seen {
    fn note(&mut self, node: &impl Node) {
        self.0.insert(node.kind());
    }

    fn item(&mut self, item: &Item) {
        self.note(item);
        match item {
            Item::Component(component) => {
                for item in &component.items {
                    self.note(item);
                    if let ComponentItem::Transition(transition) = item {
                        self.note(&transition.from);
                        self.behavior(&transition.behavior);
                    }
                }
            }
            Item::Rule(rule) => {
                let interactions = rule.bodies.iter().flat_map(|body| &body.interactions);
                interactions
                    .flat_map(|interaction| &interaction.quantified)
                    .for_each(|term| self.note(&term.region));
            }

            Item::Liveness(live) => {
                self.note(&live.form);
                live.from.iter().for_each(|states| self.note(states));
            }
            Item::Fairness(fairness) => {
                fairness.items.iter().flat_map(|item| &item.members).for_each(|member| self.note(member))
            }
            Item::Shape(shape) => self.note(&shape.topology),
            Item::Type(definition) => {
                self.note(&definition.body);
                if let TypeBody::Alias(ty) = &definition.body {
                    self.note(ty);
                }
            }
            Item::Variables(variables) => self.note(&variables.domain),
            Item::Action(action) => self.behavior(&action.behavior),
            Item::Safety(safety) => {
                self.note(&safety.kind);
                self.expression(&safety.body);
            }
            _ => {}
        }
    }

    fn behavior(&mut self, behavior: &Behavior) {
        behavior.guard.iter().for_each(|guard| self.expression(guard));
        behavior.block.iter().for_each(|block| self.block(block));
    }

    fn block(&mut self, block: &Block) {
        for statement in &block.statements {
            self.note(&statement.kind);
            if let StatementKind::Assign(sides) = &statement.kind {
                self.expression(&sides[1]);
            }
        }
    }

    fn expression(&mut self, expression: &Expression) {
        self.note(&expression.kind);
        match &expression.kind {
            Kind::Aggregate(aggregate, ..) => self.note(aggregate),
            Kind::Formula(formula) => self.error(formula),
            Kind::Quantified(quantifier, binder, _) => {
                self.note(quantifier);
                self.note(&binder.domain);
            }
            Kind::Binary(operator, _) => {
                self.note(operator);
                if let Operator::Arithmetic(operator) = operator {
                    self.note(operator);
                }
            }
            _ => {}
        }
        expression.operands().into_iter().for_each(|operand| self.expression(operand));
    }

    fn error(&mut self, error: &ComponentFormula) {
        self.note(error);
        match error {
            ComponentFormula::Wsks(wsks) => self.formula(&wsks.formula),
            ComponentFormula::Arrangement(arrangement) => self.note(&arrangement.rest[0].0),
        }
    }

    fn formula(&mut self, formula: &WsksFormula) {
        self.note(formula);
        match formula {
            WsksFormula::Structural(atom) => self.note(&atom.position),
            WsksFormula::Not(inner, _) | WsksFormula::Implies(_, inner) | WsksFormula::Iff(_, inner) => {
                self.formula(inner)
            }
            WsksFormula::And(parts) | WsksFormula::Or(parts) => {
                parts.iter().for_each(|part| self.formula(part))
            }
            WsksFormula::Quantified(quantified) => self.formula(&quantified.body),
            _ => {}
        }
    }
}

#[test]
fn valid_models_have_every_kind_of_node_and_exceed_every_limit() {
    let mut seen = Seen::default();
    let mut reasons = BTreeSet::new();

    for seed in 0..200 {
        let (text, protocol) = protocol(seed, Fragment::Whole);
        parse(&text).model.items.iter().for_each(|item| seen.item(item));
        match Translation::new(&protocol, &Budget::unlimited()) {
            Ok(mut translation) => {
                let declined = protocol
                    .properties
                    .iter()
                    .filter_map(|property| translation.goal(SafetyGoal::Condition(&property.error)).err());
                reasons.extend(declined.map(|reason| reason.to_string()));
            }
            Err(reason) => {
                reasons.insert(reason.to_string());
            }
        }
    }

    for seed in 0..50 {
        for text in [
            protocol(seed, Fragment::Notation).0,
            idioms::text(seed),
            unbounded::text(seed),
            arithmetic::text(seed),
            messages::text(seed),
        ] {
            parse(&text).model.items.iter().for_each(|item| seen.item(item));
        }
    }

    let missing = KINDS.iter().filter(|kind| !seen.0.contains(*kind)).collect_vec();
    assert!(missing.is_empty(), "never generated: {missing:?}");

    for limit in ["relates more than", "8 components", "assignments", "`let`", "too many values", "over sets"]
    {
        assert!(reasons.iter().any(|reason| reason.contains(limit)), "{limit}: {reasons:#?}");
    }
}

#[test]
fn the_translations_of_idioms_and_unbounded_types_are_valid() {
    let mut validated = 0;
    for seed in seeds(6, 25) {
        for text in [
            idioms::text(seed),
            unbounded::text(seed),
            optional::small_text(seed),
            messages::small_text(seed),
        ] {
            let Some(protocol) = load(&text).protocol else { continue };
            let _context = Context(seed, &text);
            validate(&protocol, &mut Random::new(seed), 2_000);
            validated += 1;
        }
    }
    assert_enough!(validated >= 3, "{validated}");
}

/// Whether a translation of `protocol` reacts as it does beyond `limit`.
fn exceeds(protocol: &Protocol, limit: Limit) -> bool {
    let budget = &Budget::unlimited();
    let has_no_theory =
        |why| Translation::new(protocol, budget).is_err_and(|reason| reason.to_string().contains(why));
    let theory = || Translation::new(protocol, budget).ok().map(|translation| translation.theory);
    let has_no_expansion = |why| {
        Expansion::new(protocol, &[], Variables::Cone, budget)
            .is_err_and(|reason| reason.to_string().contains(why))
    };
    let variable =
        |name| protocol.variables.indices().find(|id| protocol.variables[*id].name == name).unwrap();
    let goal = LiveGoal::States(&Liveness::Terminates);
    match limit {
        Limit::Values => Translation::new(protocol, budget)
            .is_ok_and(|translation| translation.abstracted().contains(&variable("big"))),
        Limit::ControlStates => {
            theory().is_some_and(|theory| theory.fields.iter().any(|field| field.name == "C.state div 33"))
        }
        Limit::Arity => has_no_theory("relates more than"),
        Limit::Assignments => has_no_theory("too many assignments"),
        Limit::Lets => has_no_theory("too many `let`"),
        // Two values of the parameter would get a step each.
        Limit::ParameterValues => theory()
            .is_some_and(|theory| theory.steps.iter().filter(|step| step.name == "raise").count() == 1),
        Limit::Intervals => theory().is_some_and(|theory| {
            theory
                .fields
                .iter()
                .any(|field| field.name == "big" && (12..20).contains(&field.range.all().count_ones()))
        }),
        Limit::Counted => {
            theory().is_some_and(|theory| theory.fields.iter().any(|field| field.is_threshold()))
        }
        Limit::Coefficient | Limit::Cases => {
            Translation::new(protocol, budget).is_ok_and(|translation| !translation.approximated.is_empty())
        }
        Limit::Unrolling => has_no_theory("`t` has too many values"),
        Limit::FormulaSize | Limit::FormulaDepth => {
            has_no_theory("an expression in the step `exceed` is too large")
        }
        Limit::Fields => has_no_theory("too many variables"),
        Limit::Steps => has_no_theory("too many steps"),
        Limit::Premises => has_no_theory("too many cases"),
        Limit::ParameterCombinations => has_no_theory("the parameters of `raise`"),
        Limit::Cells | Limit::InitialStates | Limit::States => {
            has_no_expansion("too many states for the shared")
        }
        Limit::Range => has_no_expansion("too many values"),
        Limit::Picked => has_no_expansion("too many components"),
        Limit::Combinations => has_no_expansion("too many transitions"),
        Limit::Work => has_no_expansion("too many states and transitions"),
        Limit::Valuations => LiveExpansion::omitting(protocol, goal, &["big", "wide"].map(variable), budget)
            .is_ok_and(|expansion| !expansion.system.fairness.uncertain.is_empty()),
        Limit::Kept => LiveExpansion::new(protocol, goal, budget)
            .is_ok_and(|expansion| expansion.omitted.contains(&variable("wide"))),
    }
}

/// For each limit, extends a random protocol so that it exceeds the limit, and validates its translations.
fn validate_beyond(limits: &[Limit]) {
    let has_small_expansion = |protocol: &Protocol| {
        Expansion::new(protocol, &[], Variables::All, &Budget::unlimited().with_work(6)).is_ok()
    };
    let models = (0..400).map(|seed| (seed, protocol(seed, Fragment::Whole)));
    let models = models
        .filter(|(_, (text, protocol))| !text.contains("exceed") && has_small_expansion(protocol))
        .take(4)
        .collect_vec();
    for &limit in limits {
        // In some models, the step `exceed` is dead, or another limit is reached first.
        let is_exceeded =
            models.iter().cycle().skip(limit as usize).take(models.len()).any(|&(seed, (ref text, _))| {
                let _context = Context(seed, &format!("{limit:?}\n{text}"));
                let [within, beyond] = [2, limit.beyond()].map(|scale| {
                    let loaded = load(&format!("{text}{}", limit.items(scale)));
                    loaded.protocol.unwrap_or_else(|| panic!("{:?}", loaded.diagnostics))
                });
                // A translation that does not decline must be right.
                validate(&beyond, &mut Random::new(seed), u64::MAX);
                !exceeds(&within, limit) && exceeds(&beyond, limit)
            });
        assert!(is_exceeded, "{limit:?}");
    }
}

#[test]
fn the_translations_are_valid_beyond_the_limits_of_fields_and_steps() {
    use Limit::*;
    validate_beyond(&[Values, Intervals, ControlStates, Arity, Fields, ParameterValues]);
}

#[test]
fn the_translations_are_valid_beyond_the_limits_of_expressions() {
    use Limit::*;
    validate_beyond(&[Assignments, Lets, Unrolling, FormulaSize, FormulaDepth, Cases, Premises]);
}

#[test]
fn the_translations_are_valid_beyond_the_limits_of_counts() {
    validate_beyond(&[Limit::Counted, Limit::Coefficient]);
}

/// A random protocol has too few component types to reach this limit.
#[test]
fn the_expansion_declines_a_step_that_involves_too_many_types() {
    let declines = |count| {
        let types = (0..count).map(|i| format!("component T{i} {{ var on: bool = false; }}")).join(" ");
        let parts = (0..count).map(|i| format!("T{i}")).join(", ");
        let block = (0..count).map(|i| format!("for t in T{i} {{ t.on := true; }}")).join(" ");
        let protocol =
            load(&format!("{types} system many {parts}; action go() {{ {block} }}")).protocol.unwrap();
        Expansion::new(&protocol, &[], Variables::All, &Budget::unlimited())
            .is_err_and(|reason| reason.to_string().contains("too many transitions"))
    };
    assert_eq!([2, 17].map(declines), [false, true]);
}

#[test]
fn the_translations_are_valid_beyond_the_limits_of_the_expansion() {
    use Limit::*;
    validate_beyond(&[Cells, Picked]);
}

#[test]
#[ignore = "it builds large translations"]
fn slow_the_translations_are_valid_beyond_the_limits_of_work() {
    validate_beyond(&[
        Limit::Steps,
        Limit::ParameterCombinations,
        Limit::Range,
        Limit::InitialStates,
        Limit::States,
        Limit::Combinations,
        Limit::Work,
        Limit::Valuations,
        Limit::Kept,
    ]);
}
