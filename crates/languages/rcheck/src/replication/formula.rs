//! Negates a SPEC, and splits the result into cases without quantifiers around temporal operators.
//!
//! A quantifier over a group becomes one operand for each member that already has a name, and a quantifier
//! over the other members. So different instances in one scope are always different agents, as they are in a
//! system of a fixed size.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use crate::replication::Problem;
use crate::replication::expression::{self, Expr};
use crate::replication::layout::{Party, UnitId};
use crate::replication::term::Translator;
use crate::syntax::ast::{self, ExprKind, Level, Operator, Temporal};
use crate::syntax::lower::Resolver;
use crate::syntax::model::{InstanceId, Moment, Observation, StateAtom, Term};

/// The maximum number of nodes in a formula.
const MAX_NODES: usize = 5_000;

/// The maximum number of cases of a formula, of its members, and of operands in a chain of temporal
/// operators.
const MAX_CASES: usize = 64;

/// A formula in negation normal form.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Formula {
    /// An atom with the truth value that it must have.
    Literal(Proposition, bool),
    And(Vec<Formula>),
    Or(Vec<Formula>),
    Next(Box<Formula>),
    Until(Box<[Formula; 2]>),
    Release(Box<[Formula; 2]>),
    Exists(Member, Box<Formula>),
    Forall(Member, Box<Formula>),
}

const TRUE: Formula = Formula::And(Vec::new());
const FALSE: Formula = Formula::Or(Vec::new());

/// An atom of a formula.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Proposition {
    State(Term<StateAtom>),
    /// There is a next step, and its message satisfies the observation.
    Observed(Observation),
}

/// A name for a member of a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Member {
    pub(crate) party: Party,
    /// The condition that it differs from the members that were in scope before it.
    pub(crate) is_new: Expr,
    span: Span,
}

/// One way to violate a SPEC: for some choice of the `subjects`, a run satisfies the formula.
#[derive(Clone, Debug)]
pub(crate) struct Case {
    pub(crate) subjects: Vec<Member>,
    /// A formula whose quantifiers contain no temporal operator.
    pub(crate) formula: Formula,
}

/// The negation of a SPEC.
pub(crate) struct Negation {
    pub(crate) cases: Vec<Case>,
    /// All atoms of the SPEC, including those that simplification has removed from the cases.
    pub(crate) atoms: Vec<Proposition>,
    /// The members that the instances in the atoms denote. Bound variables have numbers beyond the declared
    /// instances.
    pub(crate) members: BTreeMap<InstanceId, Party>,
}

/// Negates `spec`, in which the `named` instances denote any distinct members of their groups.
pub(crate) fn negate(
    translator: &Translator<'_>,
    resolver: Resolver<'_>,
    spec: &ast::Expr,
    named: &[InstanceId],
) -> Result<Negation, Diagnostic> {
    let mut reader =
        Reader { translator, resolver, members: BTreeMap::new(), scope: Vec::new(), atoms: Vec::new() };
    let subjects: Vec<_> =
        named.iter().map(|id| reader.enter(*id, translator.layout.unit_of[*id], spec.span)).try_collect()?;
    let formula = reader.formula(spec)?.negated();
    let mut cases = Vec::new();
    for case in formula.cases(spec.span)? {
        let subjects = [subjects.clone(), case.subjects].concat();
        cases.extend(
            case.formula.disjuncts().into_iter().map(|formula| Case { subjects: subjects.clone(), formula }),
        );
    }
    Ok(Negation { cases, atoms: reader.atoms, members: reader.members })
}

/// Reads the syntax tree of a SPEC, as `lower::spec` does for a fixed size.
struct Reader<'a> {
    translator: &'a Translator<'a>,
    resolver: Resolver<'a>,
    members: BTreeMap<InstanceId, Party>,
    /// The members that have a name here.
    scope: Vec<InstanceId>,
    atoms: Vec<Proposition>,
}

impl Reader<'_> {
    /// Adds a new member of a group to the scope.
    fn enter(&mut self, id: InstanceId, unit: UnitId, span: Span) -> Result<Member, Diagnostic> {
        if self.members.len() == MAX_CASES {
            return Err(Problem::TooLarge.at(span));
        }
        let party = Party { unit, member: Some(self.translator.fresh("k")) };
        let is_new =
            expression::not(expression::any(self.scope.iter().map(|known| party.is(&self.members[known]))));
        self.members.insert(id, party.clone());
        self.scope.push(id);
        Ok(Member { party, is_new, span })
    }

    fn formula(&mut self, expr: &ast::Expr) -> Result<Formula, Diagnostic> {
        let formula = match &expr.kind {
            ExprKind::Truth(true) => TRUE,
            ExprKind::Truth(false) => FALSE,
            ExprKind::Parenthesized(inner) => self.formula(inner)?,
            ExprKind::Not(inner) => self.formula(inner)?.negated(),
            ExprKind::Temporal(Temporal::Next, inner) => next(self.formula(inner)?),
            ExprKind::Temporal(Temporal::Finally, inner) => {
                Formula::Until(Box::new([TRUE, self.formula(inner)?]))
            }
            ExprKind::Temporal(Temporal::Globally, inner) => {
                Formula::Release(Box::new([FALSE, self.formula(inner)?]))
            }
            ExprKind::Observed { is_diamond, observation, body } => {
                let observation = self.resolver.observation(observation)?;
                let observed = self.literal(Proposition::Observed(observation));
                let afterward = next(self.formula(body)?);
                if *is_diamond { and([observed, afterward]) } else { or([observed.negated(), afterward]) }
            }
            ExprKind::Quantified { is_universal, variable, kinds, body } => {
                let quantifier = if *is_universal { Formula::Forall } else { Formula::Exists };
                let operands = self.instantiations(variable, kinds, body, quantifier)?;
                if *is_universal { and(operands) } else { or(operands) }
            }
            ExprKind::Chain(first, rest)
                if rest.iter().all(|(operator, _)| operator.level() < Level::Comparison) =>
            {
                self.chain(first, rest)?
            }
            _ => {
                let condition = self.resolver.condition(expr)?;
                self.literal(Proposition::State(condition))
            }
        };
        self.limited(formula, expr.span)
    }

    fn literal(&mut self, atom: Proposition) -> Formula {
        self.atoms.push(atom.clone());
        Formula::Literal(atom, true)
    }

    fn limited(&self, formula: Formula, span: Span) -> Result<Formula, Diagnostic> {
        let size = formula.size();
        if size > MAX_NODES || self.translator.spend(size).is_err() {
            Err(Problem::TooLarge.at(span))
        } else {
            Ok(formula)
        }
    }

    fn chain(&mut self, first: &ast::Expr, rest: &[(Operator, ast::Expr)]) -> Result<Formula, Diagnostic> {
        let mut left = self.formula(first)?;
        for (position, (operator, operand)) in rest.iter().enumerate() {
            let right = self.formula(operand)?;
            let joined = match operator {
                Operator::And => and([left, right]),
                Operator::Or => or([left, right]),
                // `a -> b -> c` means `a & b -> c`.
                Operator::Implies if position + 1 < rest.len() => and([left, right]),
                Operator::Implies => or([left.negated(), right]),
                _ if position == MAX_CASES => return Err(Problem::TooLarge.at(operand.span)),
                Operator::Iff => or([and([left.clone(), right.clone()]), or([left, right]).negated()]),
                Operator::Until => Formula::Until(Box::new([left, right])),
                Operator::Release => Formula::Release(Box::new([left, right])),
                Operator::WeakUntil => Formula::Release(Box::new([right.clone(), or([left, right])])),
                _ => unreachable!("the operator is logical or temporal"),
            };
            left = self.limited(joined, operand.span)?;
        }
        Ok(left)
    }

    /// Returns `body` for each known agent of these `kinds`, and quantified over the other members of each
    /// group.
    fn instantiations(
        &mut self,
        variable: &Ident,
        kinds: &[Ident],
        body: &ast::Expr,
        quantifier: fn(Member, Box<Formula>) -> Formula,
    ) -> Result<Vec<Formula>, Diagnostic> {
        let layout = self.translator.layout;
        let mut operands = Vec::new();
        for (id, unit) in layout.units.enumerate() {
            let agent = layout.system.instances[unit.instances[0]].agent;
            if !self.resolver.ranges_over(kinds, agent) {
                continue;
            }
            let instantiate = |reader: &mut Self, instance| {
                reader.resolver.bind(variable, agent, instance);
                let formula = reader.formula(body);
                reader.resolver.unbind();
                formula
            };
            if !unit.is_group {
                operands.push(instantiate(self, unit.instances[0])?);
                continue;
            }
            for known in
                self.scope.iter().copied().filter(|known| self.members[known].unit == id).collect_vec()
            {
                operands.push(instantiate(self, known)?);
            }
            let other = InstanceId::new(layout.system.instances.len() + self.members.len());
            let member = self.enter(other, id, variable.span)?;
            operands.push(quantifier(member, Box::new(instantiate(self, other)?)));
            self.scope.pop();
        }
        Ok(operands)
    }
}

fn and(operands: impl IntoIterator<Item = Formula>) -> Formula {
    or(operands.into_iter().map(Formula::negated)).negated()
}

fn or(operands: impl IntoIterator<Item = Formula>) -> Formula {
    let mut operands = operands.into_iter().flat_map(Formula::disjuncts).collect_vec();
    match operands.len() {
        _ if operands.contains(&TRUE) => TRUE,
        1 => operands.remove(0),
        _ => Formula::Or(operands),
    }
}

/// Returns `X inner`. Every position has a next one, since a run that ends repeats its last state.
fn next(inner: Formula) -> Formula {
    if inner == TRUE || inner == FALSE { inner } else { Formula::Next(Box::new(inner)) }
}

impl Formula {
    pub(crate) fn operands(&self) -> &[Formula] {
        match self {
            Formula::Literal(..) => &[],
            Formula::And(operands) | Formula::Or(operands) => operands,
            Formula::Next(inner) | Formula::Exists(_, inner) | Formula::Forall(_, inner) => {
                std::slice::from_ref(inner)
            }
            Formula::Until(sides) | Formula::Release(sides) => &sides[..],
        }
    }

    fn size(&self) -> usize {
        1 + self.operands().iter().map(Formula::size).sum::<usize>()
    }

    pub(crate) fn is_temporal(&self) -> bool {
        matches!(self, Formula::Next(_) | Formula::Until(_) | Formula::Release(_))
            || self.operands().iter().any(Formula::is_temporal)
    }

    /// Whether an atom is about the next step.
    pub(crate) fn depends_on_step(&self) -> bool {
        match self {
            Formula::Literal(Proposition::Observed(_), _) => true,
            Formula::Literal(Proposition::State(term), _) => term
                .select(Some)
                .iter()
                .any(|atom| matches!(atom, StateAtom::Progress | StateAtom::Label(_, _, Moment::Before))),
            _ => self.operands().iter().any(Formula::depends_on_step),
        }
    }

    fn disjuncts(self) -> Vec<Formula> {
        if let Formula::Or(operands) = self { operands } else { vec![self] }
    }

    fn negated(self) -> Formula {
        match self {
            Formula::Literal(atom, truth) => Formula::Literal(atom, !truth),
            Formula::And(operands) => Formula::Or(operands.into_iter().map(Formula::negated).collect()),
            Formula::Or(operands) => Formula::And(operands.into_iter().map(Formula::negated).collect()),
            Formula::Next(inner) => Formula::Next(Box::new(inner.negated())),
            Formula::Until(sides) => Formula::Release(Box::new(sides.map(Formula::negated))),
            Formula::Release(sides) => Formula::Until(Box::new(sides.map(Formula::negated))),
            Formula::Exists(member, body) => Formula::Forall(member, Box::new(body.negated())),
            Formula::Forall(member, body) => Formula::Exists(member, Box::new(body.negated())),
        }
    }

    /// Returns cases whose disjunction is equivalent to the formula. It moves `exists` outward, through the
    /// operators that distribute over disjunctions.
    fn cases(&self, span: Span) -> Result<Vec<Case>, Diagnostic> {
        let unsupported = match self.with_inner_quantifiers() {
            Ok(formula) => return Ok(vec![Case { subjects: Vec::new(), formula }]),
            Err(error) => error,
        };

        let cases: Vec<Case> = match self {
            Formula::Or(operands) => {
                operands.iter().map(|operand| operand.cases(span)).flatten_ok().try_collect()?
            }
            Formula::And(operands) => {
                let choices: Vec<_> = operands.iter().map(|operand| operand.cases(span)).try_collect()?;
                choices
                    .into_iter()
                    .multi_cartesian_product()
                    .take(MAX_CASES + 1)
                    .map(Case::conjunction)
                    .try_collect()?
            }

            Formula::Next(inner) => inner
                .cases(span)?
                .into_iter()
                .map(|case| Case { formula: next(case.formula), ..case })
                .collect(),
            Formula::Until(sides) => {
                let left = sides[0].with_inner_quantifiers()?;
                let cases = sides[1].cases(span)?.into_iter();
                cases
                    .map(|case| Case {
                        formula: Formula::Until(Box::new([left.clone(), case.formula])),
                        ..case
                    })
                    .collect()
            }

            Formula::Exists(member, body) => {
                let mut cases = body.cases(span)?;
                cases.iter_mut().for_each(|case| case.subjects.insert(0, member.clone()));
                cases
            }
            Formula::Literal(..) | Formula::Release(_) | Formula::Forall(..) => return Err(unsupported),
        };

        if cases.len() > MAX_CASES { Err(Problem::TooLarge.at(span)) } else { Ok(cases) }
    }

    /// Returns an equivalent formula whose quantifiers contain no temporal operator.
    fn with_inner_quantifiers(&self) -> Result<Formula, Diagnostic> {
        let both = |sides: &[Formula; 2]| {
            Ok::<_, Diagnostic>(Box::new([
                sides[0].with_inner_quantifiers()?,
                sides[1].with_inner_quantifiers()?,
            ]))
        };
        Ok(match self {
            _ if !self.is_temporal() => self.clone(),
            Formula::Literal(..) => unreachable!("a literal is not temporal"),
            Formula::And(operands) => {
                Formula::And(operands.iter().map(Formula::with_inner_quantifiers).try_collect()?)
            }
            Formula::Or(operands) => {
                Formula::Or(operands.iter().map(Formula::with_inner_quantifiers).try_collect()?)
            }
            Formula::Next(inner) => next(inner.with_inner_quantifiers()?),
            Formula::Until(sides) => Formula::Until(both(sides)?),
            Formula::Release(sides) => Formula::Release(both(sides)?),
            Formula::Forall(member, body) => body.with_inner_quantifiers()?.for_all(member)?,
            Formula::Exists(member, _) => return Err(Problem::Quantifier.at(member.span)),
        })
    }

    /// Quantifies universally, below the operators that distribute over conjunctions: `&`, `X` and `G`.
    fn for_all(&self, member: &Member) -> Result<Formula, Diagnostic> {
        Ok(match self {
            _ if !self.is_temporal() => Formula::Forall(member.clone(), Box::new(self.clone())),
            Formula::And(operands) => {
                Formula::And(operands.iter().map(|operand| operand.for_all(member)).try_collect()?)
            }
            Formula::Next(inner) => next(inner.for_all(member)?),
            Formula::Release(sides) if sides[0] == FALSE => {
                Formula::Release(Box::new([FALSE, sides[1].for_all(member)?]))
            }
            _ => return Err(Problem::Quantifier.at(member.span)),
        })
    }

    /// Whether a quantifier binds `member`.
    fn binds(&self, member: &Member) -> bool {
        matches!(self, Formula::Exists(bound, _) | Formula::Forall(bound, _) if bound == member)
            || self.operands().iter().any(|operand| operand.binds(member))
    }
}

impl Case {
    fn conjunction(cases: Vec<Case>) -> Result<Case, Diagnostic> {
        let subjects = cases.iter().flat_map(|case| case.subjects.clone()).collect_vec();
        let formula = and(cases.into_iter().map(|case| case.formula));
        // `<->` copies its operands, and the copies of a quantifier must not share their variable.
        let is_shared = |subject: &&Member| {
            formula.binds(subject) || subjects.iter().filter(|other| other == subject).count() > 1
        };
        match subjects.iter().find(is_shared) {
            Some(subject) => Err(Problem::Quantifier.at(subject.span)),
            None => Ok(Case { subjects, formula }),
        }
    }
}
