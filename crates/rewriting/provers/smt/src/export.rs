//! Translates the ideal form of a protocol and its properties to proof obligations.
//!
//! Every value but a Boolean is an integer. A component is its position from the left, an opaque or ordered value is
//! some natural number, and `none` is -1. A variable is a function of its owner and its indices.
//!
//! This file has the symbols and the obligations. `expression` translates expressions, `steps` the initial states and the
//! actions, `deadlock` the absence of steps, `axioms` states what the symbols mean, `architecture` adds the facts
//! about the links, and `sums` relates the sums.

pub(crate) mod architecture;
mod axioms;
mod deadlock;
mod expression;
pub(crate) mod steps;
pub(crate) mod sums;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_architecture::Table;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::model::{
    ActionId, Expr, LocalId, Protocol, Quantifier, Relation, Type, VariableId,
};
use paramcheck_rewriting_rules::component::TypeId;
use steps::{Step, Write};

use crate::term::{Head, Name, Names, Operator, SymbolId, Term, all, any, apply, not, truth};

/// The maximum number of nodes of a term.
pub(crate) const MAX_SIZE: usize = 50_000;

/// The maximum number of expressions and blocks that are translated, with those in unrolled binders.
const MAX_WORK: usize = 1_000_000;

/// The maximum number of obligations into which a conjunction of disjunctions is split.
const MAX_CASES: usize = 4;

/// The reason why a protocol or a property is not exported.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoExport {
    /// A construct is not supported. The text is a clause that names it.
    #[error("{0}")]
    Unsupported(&'static str),
    /// The budget is exhausted.
    #[error("{0}")]
    Stopped(Stop),
}

impl From<Stop> for NoExport {
    fn from(stop: Stop) -> Self {
        NoExport::Stopped(stop)
    }
}

pub(crate) type Exported<T> = Result<T, NoExport>;

pub(crate) const TOO_LARGE: NoExport = NoExport::Unsupported("an expression is too large");

/// A safety property.
#[derive(Clone, Copy)]
pub struct Property<'a> {
    /// Its name.
    pub name: &'a str,
    /// Its meaning in an instance.
    pub goal: SafetyGoal<'a>,
    /// Its error condition before numbers were encoded; `None` for `fault`.
    pub ideal: Option<&'a Expr>,
    /// Whether another method has proved it, so that it needs no obligations.
    pub is_proved: bool,
}

impl Property<'_> {
    /// Whether other proofs may assume it. `fault` and the properties about deadlocks are never assumed.
    pub fn is_invariant(&self) -> bool {
        self.ideal.is_some_and(|error| !error.reads_guards())
    }
}

/// The states that an obligation is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Moment {
    /// The initial states.
    Start,
    /// Those before a step of this action.
    Step(ActionId),
    /// All that satisfy the invariants. A property about deadlocks has only this obligation, and is never assumed.
    State,
}

/// The meaning of a symbol.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Meaning {
    /// The values of a variable before the step.
    Variable(VariableId),
    /// The values that one assignment of `any` gives to a variable.
    Choice(VariableId),
    /// An argument of a step, or a witness of a violation.
    Constant(Type),
    /// Whether an integer is a component of this type.
    Member(TypeId),
    /// The number of components of a type.
    Size(TypeId),
    /// Some component of a type, if it has any.
    Example(TypeId),
    /// Whether a component gets the initial values at this position of [`Protocol::overrides`].
    Mark(usize),
    /// A relation between components. Only the facts of the [`Table`] are known about it.
    Relation(Relation),
    Sum(Rc<Sum>),
}

/// The sum of `body` over all values of `names`, as a function of the `parameters`. The body has no other free names.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Sum {
    pub(crate) parameters: Vec<Name>,
    pub(crate) names: Vec<Name>,
    pub(crate) body: Term,
    /// Whether the body is 0 or 1.
    pub(crate) is_count: bool,
    /// The component over whose neighbors it ranges, if it does.
    pub(crate) owner: Option<Term>,
}

/// An uninterpreted function.
pub(crate) struct Symbol {
    /// A name for readers. It need not be unique.
    pub(crate) label: String,
    pub(crate) meaning: Meaning,
    pub(crate) arguments: Vec<Type>,
    pub(crate) is_boolean: bool,
}

/// A formula that must be unsatisfiable, together with the invariants unless it is about the start.
pub(crate) struct Obligation {
    /// The position of the property.
    pub(crate) property: usize,
    pub(crate) moment: Moment,
    pub(crate) formula: Term,
}

/// A protocol with its properties, as formulas.
pub struct Export<'a> {
    pub(crate) protocol: &'a Protocol,
    pub(crate) table: &'a Table,
    pub(crate) properties: &'a [Property<'a>],
    pub(crate) budget: &'a Budget,
    pub(crate) symbols: IndexVec<SymbolId, Symbol>,
    pub(crate) names: Names,
    /// The initial states, as a step from an arbitrary state, the actions, and an idle step for [`Moment::State`].
    pub(crate) steps: BTreeMap<Moment, Rc<Step>>,
    /// The formula that a property holds, by its position. `fault` and deadlocks have none.
    pub(crate) invariants: BTreeMap<usize, Term>,
    /// The properties that have no translation, by their positions.
    pub(crate) declined: BTreeMap<usize, NoExport>,
    pub(crate) obligations: Vec<Obligation>,
    /// The consequences of the initial condition for the variables that no action assigns.
    pub(crate) constant_facts: Term,
    /// The further axioms for [`Moment::State`].
    pub(crate) borders: Vec<Term>,
    /// The positions of the facts of the table that the solver had when it proved each obligation.
    pub(crate) given: BTreeMap<usize, Vec<usize>>,
    /// The obligations that the solver has had a query about.
    pub(crate) sent: BTreeSet<usize>,
    locals: BTreeMap<LocalId, Term>,
    /// The number of expressions and blocks that have been translated.
    work: usize,
}

impl<'a> Export<'a> {
    /// Translates a protocol, and those of its `properties` that have a translation. `table` must be that of the protocol.
    ///
    /// # Errors
    /// The protocol has an unsupported construct or is too large, or the budget is exhausted.
    pub fn new(
        protocol: &'a Protocol,
        table: &'a Table,
        properties: &'a [Property<'a>],
        budget: &'a Budget,
    ) -> Exported<Self> {
        let mut export = Export {
            protocol,
            table,
            properties,
            budget,
            symbols: IndexVec::new(),
            names: Names::default(),
            steps: BTreeMap::new(),
            invariants: BTreeMap::new(),
            declined: BTreeMap::new(),
            obligations: Vec::new(),
            constant_facts: truth(true),
            borders: Vec::new(),
            given: BTreeMap::new(),
            sent: BTreeSet::new(),
            locals: BTreeMap::new(),
            work: 0,
        };
        export.add_steps()?;
        export.constant_facts = export.unchanged_start();

        for position in 0..properties.len() {
            match export.add_property(position) {
                Ok(()) => {}
                Err(stop @ NoExport::Stopped(_)) => return Err(stop),
                Err(reason) => {
                    export.declined.insert(position, reason);
                }
            }
        }
        Ok(export)
    }

    /// Returns the reason why the property at `position` has no translation, if it has none.
    pub fn declined(&self, position: usize) -> Option<&NoExport> {
        self.declined.get(&position)
    }

    /// Adds a property with all its obligations, or else nothing.
    fn add_property(&mut self, position: usize) -> Exported<()> {
        let Property { ideal, is_proved, .. } = self.properties[position];
        let before = ideal.map(|error| self.violation(error, &[])).transpose()?;
        if let Some(violation) = before.as_ref()
            && ideal.is_some_and(Expr::reads_guards)
        {
            for formula in self.cases(violation) {
                self.obligations.push(Obligation { property: position, moment: Moment::State, formula });
            }
            return Ok(());
        }

        let mut obligations = Vec::new();
        for (moment, step) in
            self.steps.clone().into_iter().filter(|(moment, _)| !is_proved && *moment != Moment::State)
        {
            let is_assigned = |variable| step.writes.iter().any(|write| write.variable == variable);
            let formulas = match ideal {
                None => self.cases(&step.fault),
                Some(error) if moment == Moment::Start || self.depends_on(error, is_assigned) => {
                    let violation = self.violation(error, &step.writes)?;
                    self.cases(&violation).into_iter().map(|case| all([step.fires.clone(), case])).collect()
                }
                Some(_) => Vec::new(),
            };
            for formula in formulas.into_iter().filter(|formula| !formula.is(false)) {
                obligations.push(Obligation { property: position, moment, formula });
            }
        }

        self.obligations.extend(obligations);
        self.invariants.extend(before.map(|violation| (position, not(violation))));
        Ok(())
    }

    /// Returns the formula that `error` holds or has a runtime error, in the state after some `writes`.
    pub(crate) fn violation(&mut self, error: &Expr, writes: &[Write]) -> Exported<Term> {
        let evaluated = self.evaluate(error, writes)?;
        Ok(any([evaluated.fault, evaluated.value]))
    }

    /// Returns formulas of which one is satisfiable if `formula` is. They have constants for its outer witnesses.
    fn cases(&mut self, formula: &Term) -> Vec<Term> {
        match &formula.head {
            Head::Quantifier(Quantifier::Exists, name) => {
                let witness = self.constant("witness", &name.ty);
                let body =
                    formula.operands[0].substituted(&mut vec![(name.clone(), witness)], &mut self.names);
                self.cases(&body)
            }
            Head::Operator(Operator::Or) => {
                formula.operands.iter().flat_map(|operand| self.cases(operand)).collect()
            }
            Head::Operator(Operator::And) => {
                let conjuncts = formula.operands.iter().map(|operand| self.cases(operand)).collect_vec();
                if conjuncts.iter().map(Vec::len).fold(1, usize::saturating_mul) > MAX_CASES {
                    return vec![all(conjuncts.into_iter().map(any))];
                }
                conjuncts.into_iter().multi_cartesian_product().map(all).collect()
            }
            _ => vec![formula.clone()],
        }
    }

    /// Accounts for the translation of one expression or block.
    fn charge(&mut self) -> Exported<()> {
        self.work += 1;
        if self.work.is_multiple_of(256) {
            self.budget.check()?;
        }
        if self.work > MAX_WORK { Err(TOO_LARGE) } else { Ok(()) }
    }

    /// Declares a new constant.
    fn constant(&mut self, label: &str, ty: &Type) -> Term {
        apply(self.declare(label, Meaning::Constant(ty.clone())), Vec::new())
    }

    /// Applies the symbol with this meaning, and declares it if it is new.
    pub(crate) fn symbol(&mut self, meaning: Meaning, arguments: Vec<Term>) -> Term {
        if let Some(known) = self.symbols.indices().find(|id| self.symbols[*id].meaning == meaning) {
            return apply(known, arguments);
        }

        let system = &self.protocol.architecture;
        let label = match meaning {
            Meaning::Variable(variable) => self.protocol.variables[variable].name.clone(),
            Meaning::Member(ty) => format!("is_{}", system.types[ty].name),
            Meaning::Size(ty) => format!("size_{}", system.types[ty].name),
            Meaning::Relation(Relation::Link(link)) => system.links[link].name.clone(),
            Meaning::Example(ty) => format!("some_{}", system.types[ty].name),
            Meaning::Mark(_) => "marked".to_owned(),
            Meaning::Relation(_) => "relation".to_owned(),
            Meaning::Sum(_) => "sum".to_owned(),
            Meaning::Choice(_) | Meaning::Constant(_) => unreachable!("such a symbol is never shared"),
        };
        apply(self.declare(&label, meaning), arguments)
    }

    fn declare(&mut self, label: &str, meaning: Meaning) -> SymbolId {
        let protocol = self.protocol;
        let integers = |count| vec![Type::range(0, 0); count];
        let (arguments, is_boolean) = match &meaning {
            Meaning::Variable(variable) | Meaning::Choice(variable) => {
                (operand_types(protocol, *variable), protocol.variables[*variable].ty == Type::BOOL)
            }
            Meaning::Constant(ty) => (Vec::new(), *ty == Type::BOOL),
            Meaning::Member(_) | Meaning::Mark(_) => (integers(1), true),
            Meaning::Size(_) | Meaning::Example(_) => (Vec::new(), false),
            Meaning::Relation(Relation::Link(link)) => {
                (integers(protocol.architecture.links[*link].arity), true)
            }
            Meaning::Relation(_) => (integers(2), true),
            Meaning::Sum(sum) => (sum.parameters.iter().map(|name| name.ty.clone()).collect(), false),
        };
        self.symbols.push(Symbol { label: label.to_owned(), meaning, arguments, is_boolean })
    }

    /// Returns the meaning of the symbol that `term` applies, if it applies one.
    pub(crate) fn meaning(&self, term: &Term) -> Option<&Meaning> {
        if let Head::Symbol(symbol) = term.head { Some(&self.symbols[symbol].meaning) } else { None }
    }
}

/// Returns the types of the owner of a variable, if it has one, and of its indices.
pub(crate) fn operand_types(protocol: &Protocol, variable: VariableId) -> Vec<Type> {
    protocol.operand_names(variable).into_iter().map(|name| name.ty).collect()
}
