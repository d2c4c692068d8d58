//! Compiles the expressions and actions of a system, for one agent at a time.
//!
//! The acting, sending, receiving and quantified agents are then known, so variables become cells and
//! quantifiers become lists. Constants are folded.

use std::sync::Arc;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::pack::FieldId;
use rustc_hash::FxHashMap;

use super::Unsupported;
use super::code::{Array, Code};
use super::word::{self, NO_AGENT, UNDEFINED, fit, is_number};
use crate::syntax::ast::Operator;
use crate::syntax::model::{
    Action, AgentId, AgentRef, Expr, NameId, Place, Statement, System, Target, Variable,
};
use crate::syntax::number::Width;

/// The maximum total number of parts (operators and operands) in all code.
pub(crate) const MAX_CODE: usize = 4_000_000;
/// The number of parts between two checks of the budget.
const PARTS_PER_CHECK: usize = 1 << 14;

/// A compiled action: one step of an agent.
#[derive(Clone, Debug)]
pub(crate) struct ActionCode {
    pub(crate) statements: Vec<StatementCode>,
    pub(crate) locals: usize,
}

impl ActionCode {
    /// Whether the action makes a nondeterministic choice.
    pub(crate) fn chooses(&self) -> bool {
        self.statements.iter().any(|statement| match statement {
            StatementCode::Pick { .. } => true,
            StatementCode::Assign(all) => all.iter().any(|(place, code)| {
                code.chooses()
                    || matches!(place, PlaceCode::Element(_, indices) if indices.iter().any(Code::chooses))
            }),
        })
    }
}

/// A statement.
#[derive(Clone, Debug)]
pub(crate) enum StatementCode {
    /// A simultaneous assignment: all targets and values are computed before any is assigned.
    Assign(Vec<(PlaceCode, Code)>),
    /// Picks `count` distinct agents and stores them in the locals from `local` on.
    Pick {
        local: usize,
        count: usize,
        /// The agents that can be picked, each with its condition.
        candidates: Vec<(i64, Option<Code>)>,
    },
}

/// The target of an assignment.
#[derive(Clone, Debug)]
pub(crate) enum PlaceCode {
    Cell(FieldId),
    Element(Array, Vec<Code>),
    Local(usize),
    /// The agent's kind does not have the variable.
    Nowhere,
}

/// The compiler for expressions and actions.
pub(crate) struct Compiler<'a> {
    system: &'a System,
    width: Width,
    first: Option<AgentId>,
    second: Option<AgentId>,
    bound: Vec<AgentId>,
    /// For each variable, its address in each agent. All uses share one list.
    arrays: FxHashMap<NameId, Arc<[Option<Array>]>>,
    /// The number of parts compiled so far.
    pub(crate) parts: usize,
    budget: Budget,
    stop: Option<Stop>,
    /// Whether a function of the C program is called.
    has_foreign: bool,
}

impl<'a> Compiler<'a> {
    pub(crate) fn new(system: &'a System, width: Width) -> Self {
        Compiler {
            system,
            width,
            first: None,
            second: None,
            bound: Vec::new(),
            arrays: FxHashMap::default(),
            parts: 0,
            budget: Budget::unlimited(),
            stop: None,
            has_foreign: false,
        }
    }

    /// Makes compilation stop when `budget` is exhausted, which [`Compiler::check`] reports.
    pub(crate) fn within(self, budget: &Budget) -> Self {
        Compiler { budget: budget.clone(), ..self }
    }

    /// Whether the size limit is exceeded or the budget is exhausted. The compiled code is then unusable.
    fn is_too_large(&self) -> bool {
        self.parts > MAX_CODE || self.stop.is_some()
    }

    /// Checks that all code so far is complete.
    ///
    /// # Errors
    /// The budget is exhausted; a C function is called; or `too_large`, if there is more code than is allowed.
    pub(crate) fn check(&self, too_large: Unsupported) -> Result<(), Unsupported> {
        if self.is_too_large() {
            return Err(self.stop.map_or(too_large, Unsupported::Stopped));
        }
        if self.has_foreign { Err(Unsupported::Foreign) } else { Ok(()) }
    }

    fn count_part(&mut self) {
        self.parts += 1;
        if self.parts.is_multiple_of(PARTS_PER_CHECK) {
            self.stop = self.stop.or(self.budget.check().err());
        }
    }

    /// Compiles an expression that refers only to the store.
    pub(crate) fn formula(&mut self, expr: &Expr) -> Code {
        (self.first, self.second) = (None, None);
        self.expr(expr)
    }

    /// Like [`Compiler::formula`], with the enclosing quantified variables bound to the agents in `bound`.
    pub(crate) fn bound_formula(&mut self, expr: &Expr, bound: &[AgentId]) -> Code {
        self.bound = bound.to_vec();
        let code = self.formula(expr);
        self.bound.clear();
        code
    }

    /// Compiles an expression of the acting agent.
    pub(crate) fn own(&mut self, agent: AgentId, expr: &Expr) -> Code {
        (self.first, self.second) = (Some(agent), None);
        self.expr(expr)
    }

    /// Compiles an expression over two agents.
    pub(crate) fn pair(&mut self, first: AgentId, second: AgentId, expr: &Expr) -> Code {
        (self.first, self.second) = (Some(first), Some(second));
        self.expr(expr)
    }

    /// Compiles an action of `agent`.
    pub(crate) fn action(&mut self, agent: AgentId, action: &Action) -> ActionCode {
        let statements = action.statements.iter().map(|statement| self.statement(agent, statement)).collect();
        ActionCode { statements, locals: action.locals }
    }

    fn statement(&mut self, agent: AgentId, statement: &Statement) -> StatementCode {
        match statement {
            Statement::Assign(all) => {
                let all = all.iter().map(|(to, value)| (self.place(agent, to), self.own(agent, value)));
                StatementCode::Assign(all.collect())
            }
            Statement::Pick { local, count, kind, condition } => {
                let mut candidates = Vec::new();
                for (candidate, of_kind) in self.system.agents.enumerate() {
                    if self.is_too_large() {
                        break;
                    }
                    if candidate == agent || kind.is_some_and(|kind| kind != *of_kind) {
                        continue;
                    }
                    let code = condition.as_ref().map(|condition| self.pair(agent, candidate, condition));
                    self.count_part();
                    candidates.push((word_of(candidate), code));
                }
                StatementCode::Pick { local: *local, count: *count, candidates }
            }
        }
    }

    fn place(&mut self, agent: AgentId, target: &Target) -> PlaceCode {
        let (array, indices) = match target {
            Target::Environment(at, indices) => (environment(&self.system.environment[*at]), indices),
            Target::Own(name, indices) => {
                let place = &self.system.names[*name].places[self.system.agents[agent]];
                let Some(place) = place else { return PlaceCode::Nowhere };
                (self.array(agent, place), indices)
            }
            Target::Local(at) => return PlaceCode::Local(*at),
        };
        let indices: Vec<Code> = indices.iter().map(|index| self.own(agent, index)).collect();
        known(&array, &indices).map_or(PlaceCode::Element(array, indices), PlaceCode::Cell)
    }

    fn array(&self, agent: AgentId, place: &Place) -> Array {
        let first = self.system.first_cells[agent] + place.offset;
        Array { first: FieldId::new(first), extents: place.extents.as_slice().into() }
    }

    fn arrays(&mut self, name: NameId) -> Arc<[Option<Array>]> {
        if let Some(known) = self.arrays.get(&name) {
            return Arc::clone(known);
        }
        let places = &self.system.names[name].places;
        let agents = self.system.agents.enumerate();
        let all = agents
            .map(|(agent, kind)| places[*kind].as_ref().map(|place| self.array(agent, place)))
            .collect();
        Arc::clone(self.arrays.entry(name).or_insert(all))
    }

    fn all(&mut self, exprs: &[Expr]) -> Box<[Code]> {
        exprs.iter().map(|expr| self.expr(expr)).collect()
    }

    fn two(&mut self, operands: &[Expr; 2]) -> Box<[Code; 2]> {
        Box::new([self.expr(&operands[0]), self.expr(&operands[1])])
    }

    fn expr(&mut self, expr: &Expr) -> Code {
        self.count_part();
        if self.is_too_large() {
            return Code::Word(UNDEFINED);
        }

        let code = match expr {
            Expr::Number(number) => Code::Word(fit(*number, self.width)),
            Expr::Id(owner) => self.owner(owner),
            Expr::Environment(at, indices) => {
                element(environment(&self.system.environment[*at]), self.all(indices))
            }

            Expr::Of(owner, name, indices) => {
                let owner = self.owner(owner);
                let places = &self.system.names[*name].places;
                if let Some(word) = owner.constant() {
                    if !is_number(word) {
                        return Code::Word(word);
                    }
                    let agent = AgentId::new(word::index(word));
                    let Some(place) = &places[self.system.agents[agent]] else {
                        return Code::Word(UNDEFINED);
                    };
                    let array = self.array(agent, place);
                    element(array, self.all(indices))
                } else {
                    Code::Of(Box::new(owner), self.arrays(*name), self.all(indices))
                }
            }

            Expr::Local(at) => Code::Local(*at),
            Expr::Picked(first, count, index) => {
                Code::Picked { first: *first, count: *count, index: Box::new(self.expr(index)) }
            }

            Expr::Negative(inner) => Code::Negative(Box::new(self.expr(inner))),
            Expr::Not(inner) => Code::Not(Box::new(self.expr(inner))),
            Expr::Binary(Operator::And, operands) => Code::And(self.two(operands)),
            Expr::Binary(Operator::Or, operands) => Code::Or(self.two(operands)),
            Expr::Binary(operator, operands) => Code::Both(*operator, self.two(operands)),
            Expr::AnyOf(ends) => Code::AnyOf(self.two(ends)),
            Expr::Absolute(inner) => Code::Absolute(Box::new(self.expr(inner))),
            Expr::Least(operands) => Code::Least(self.two(operands)),
            Expr::Greatest(operands) => Code::Greatest(self.two(operands)),
            Expr::If(parts) => Code::If(Box::new(parts.each_ref().map(|part| self.expr(part)))),

            Expr::Foreign(..) => {
                self.has_foreign = true;
                Code::Foreign
            }
            Expr::Quantified { is_universal, kind, body, .. } => {
                let parts = self.of_each(*kind, body);
                if *is_universal { Code::Forall(parts) } else { Code::Exists(parts) }
            }
            Expr::Count { kind, body, .. } => Code::Count(self.of_each(*kind, body)),
        };

        self.folded(code)
    }

    fn of_each(&mut self, kind: crate::syntax::model::KindId, body: &Expr) -> Box<[Code]> {
        let system = self.system;
        let parts = system.agents_of(kind).map(|agent| {
            self.bound.push(agent);
            let part = self.expr(body);
            self.bound.pop();
            part
        });
        parts.collect()
    }

    /// Compiles a reference to an agent. The code yields its id, or a word that is not a number.
    fn owner(&mut self, owner: &AgentRef) -> Code {
        let known = |agent: Option<AgentId>| Code::Word(agent.map_or(NO_AGENT, word_of));
        match owner {
            AgentRef::First => known(self.first),
            AgentRef::Second => known(self.second),
            AgentRef::Bound(at) => known(self.bound.get(*at).copied()),
            AgentRef::Agent(number) => {
                let number = Box::new(self.expr(number));
                self.folded(Code::Agent(number, self.system.agents.len()))
            }
        }
    }

    /// Folds an operator whose operands are all constants.
    fn folded(&self, code: Code) -> Code {
        let is_constant = code.is_pure() && code.parts().iter().all(|part| part.constant().is_some());
        if is_constant { Code::Word(code.in_store::<[i64]>(&[], self.width)) } else { code }
    }
}

/// The number of an agent.
fn word_of(agent: AgentId) -> i64 {
    word::number(agent.index())
}

fn environment(variable: &Variable) -> Array {
    Array { first: FieldId::new(variable.offset), extents: variable.extents.as_slice().into() }
}

/// Returns the cell of an element if all indices are constants within bounds.
fn known(array: &Array, indices: &[Code]) -> Option<FieldId> {
    let mut flat = 0;
    for (extent, index) in array.extents.iter().zip(indices) {
        let index = usize::try_from(index.constant()?).ok().filter(|index| index < extent)?;
        flat = flat * extent + index;
    }
    Some(array.first.offset(flat))
}

fn element(array: Array, indices: Box<[Code]>) -> Code {
    known(&array, &indices).map_or(Code::Element(array, indices), Code::Cell)
}
