//! Translates actions, blocks and the transitions on ports.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_rewriting_model::component::{PortId, TypeId};
use paramcheck_rewriting_model::logic::formula::{self, Formula, Name, Update};
use paramcheck_rewriting_model::logic::theory::{FieldId, SortId, Step};
use paramcheck_text::index::Idx;

use super::expression::{self, Condition, Term, denotes, only, quantify};
use super::intervals::{Interval, approximated, widened};
use super::{
    MAX_ITEMS, MAX_VALUES, Translated, Translation, argument, component_sort, finite_values, unsupported,
};
use crate::model::{Action, ActionId, Expr, Local, LocalId, Place, Statement};

/// The maximum number of assignments to one field in a step. It bounds the depth of an update.
const MAX_ASSIGNMENTS: usize = 100;
/// The number of combinations of finite parameters up to which each gets a step of its own.
const MAX_UNROLLED: usize = 256;

/// The update of each assigned field, with the number of its assignments.
type Updates = BTreeMap<FieldId, (Update, usize)>;

/// A statement that affects the statements after it or inside it.
#[derive(Clone, Copy)]
enum Frame<'a> {
    Let(&'a Local, &'a Expr),
    If(&'a Expr, bool),
    For(&'a Local),
}

/// The components of one type that take a transition on one port.
pub(super) struct Party {
    pub(super) port: PortId,
    pub(super) ty: TypeId,
    pub(super) members: Members,
}

/// The members of a party.
pub(super) enum Members {
    One(Name),
    /// Formulas about the first [`argument`]: one that all members satisfy, and one that all others do.
    All {
        inside: Formula,
        outside: Formula,
    },
}

/// A step under construction.
pub(super) struct Draft {
    pub(super) name: String,
    pub(super) parameters: Vec<(Name, SortId)>,
    /// The step's own guard.
    pub(super) guard: Condition,
    /// A condition on the components among the parameters, under which `guard` can hold.
    pub(super) enabled: Formula,
    pub(super) parties: Vec<Party>,
}

/// Returns the substitution of `name` for the first [`argument`].
fn at(name: Name) -> impl Fn(Name) -> Name {
    move |own| if own == argument(0) { name } else { own }
}

pub(super) fn choice(condition: &Formula, update: Update) -> Option<Update> {
    match condition {
        _ if condition.is(false) => None,
        _ if condition.is(true) => Some(update),
        _ => Some(Update::If(condition.clone(), Box::new(update))),
    }
}

/// Adds an assignment: one of `choices` applies, or else the earlier ones do if `otherwise` holds.
fn overlay(
    updates: &mut Updates,
    field: FieldId,
    mut choices: Vec<Update>,
    otherwise: &Formula,
) -> Translated<()> {
    let (earlier, count) = updates.remove(&field).unwrap_or((Update::Keep, 0));
    if count == MAX_ASSIGNMENTS {
        return unsupported("a step has too many assignments");
    }
    choices.extend(choice(otherwise, earlier));
    updates.insert(field, (Update::Choice(choices), count + 1));
    Ok(())
}

impl Translation<'_> {
    /// Adds one step for each combination of values of the finite parameters.
    pub(super) fn action(&mut self, id: ActionId, action: &Action) -> Translated<()> {
        let mut parameters = Vec::new();
        let mut choices = Vec::new();
        let finite = action.parameters.iter().filter(|parameter| self.sort(&parameter.ty).is_none());
        let sizes = finite
            .map(|parameter| finite_values(&parameter.ty, MAX_ITEMS).map_or(MAX_ITEMS, |all| all.len()));
        // If there are many combinations, a parameter with many values is an unknown value of its type.
        let limit =
            if sizes.fold(1, usize::saturating_mul) <= MAX_UNROLLED { MAX_UNROLLED } else { MAX_VALUES };
        for parameter in &action.parameters {
            let element = self.sort(&parameter.ty).map(|sort| (self.fresh(), sort));
            parameters.extend(element);
            choices.push(match (element, finite_values(&parameter.ty, limit)) {
                (Some((name, _)), _) => vec![Term::Element(name)],
                (None, Some(values)) => values.into_iter().map(Term::Constant).collect(),
                (None, None) => vec![Interval::of(&parameter.ty).term()],
            });
        }
        for (count, terms) in choices.into_iter().multi_cartesian_product().enumerate() {
            if count == MAX_ITEMS {
                return unsupported(format!("the parameters of `{}` have too many values", action.name));
            }
            let pairs = || action.parameters.iter().zip(&terms).enumerate();
            let or_new = |position, local: &Local, term: &Term| {
                local.ty.sort().map_or(term.clone(), |_| Term::New(position))
            };
            self.locals = pairs()
                .map(|(position, (local, term))| (local.id, only(or_new(position, local, term))))
                .collect();
            let enabled = self.condition(&action.body.guard)?.holds;
            self.locals = pairs().map(|(_, (local, term))| (local.id, only(term.clone()))).collect();
            let guard = self.condition(&action.body.guard)?;
            let party = |&(port, local): &(PortId, LocalId)| match (
                &terms[local.index()],
                action.parameters[local.index()].ty.component(),
            ) {
                (Term::Element(name), Some(ty)) => Party { port, ty, members: Members::One(*name) },
                _ => unreachable!("only components have ports"),
            };
            let parties = action.ports.iter().map(party).collect_vec();
            let names = parties
                .iter()
                .filter_map(|it| if let Members::One(name) = it.members { Some(name) } else { None });
            let distinct = Formula::all(names.array_combinations().map(|[x, y]| Formula::same(x, y, false)));
            let [holds, fault, enabled] =
                [guard.holds, guard.fault, enabled].map(|it| Formula::all([distinct.clone(), it]));
            let name = action.name.clone();
            let parameters = parameters.clone();
            let draft = Draft { name, parameters, guard: Condition { holds, fault }, enabled, parties };
            self.add_step(draft, Some(id), &action.body.block)?;
        }
        Ok(())
    }

    /// Completes a step with the transitions of its parties and with `block`, whose parameters are bound.
    pub(super) fn add_step(
        &mut self,
        draft: Draft,
        action: Option<ActionId>,
        block: &[Statement],
    ) -> Translated<()> {
        let Draft { name, parameters, guard, enabled, parties } = draft;
        let locals = self.locals.clone();
        let mut updates = Updates::new();
        let mut fires = vec![guard.holds.clone()];
        let mut ready = vec![guard.holds];
        let mut enabled = vec![enabled];
        let mut faults = Vec::new();
        for Party { port, ty, members } in parties {
            let mut guards = Vec::new();
            let mut safe = Vec::new();
            let mut own_faults = Vec::new();
            let mut blocks = Vec::new();
            for (_, transition) in self.protocol.transitions_on(ty, port) {
                self.locals = [(LocalId::new(0), only(Term::Element(argument(0))))].into_iter().collect();
                let Condition { holds, fault } = self.condition(&transition.body.guard)?;
                let in_block = Formula::all([holds.clone(), self.fault(&transition.body.block)?]);
                let fault = Formula::any([fault, in_block]);
                let mut own = Updates::new();
                self.block(&transition.body.block, &mut Vec::new(), &mut own)?;
                safe.push(Formula::all([holds.clone(), fault.negated()]));
                guards.push(holds);
                own_faults.push(fault);
                blocks.push(own);
            }
            let (inside, outside) = match &members {
                Members::One(name) => {
                    (Formula::same(argument(0), *name, true), Formula::same(argument(0), *name, false))
                }
                Members::All { inside, outside } => (inside.clone(), outside.clone()),
            };
            for field in blocks.iter().flat_map(Updates::keys).copied().sorted().dedup().collect_vec() {
                let results =
                    blocks.iter_mut().map(|own| own.remove(&field).map_or(Update::Keep, |own| own.0));
                let cases = safe.iter().cloned().zip(results);
                let never = Formula::constant(false);
                match members {
                    // Only an embedded system assigns a shared variable on a port. The value is a constant.
                    Members::One(name) if self.theory.fields[field].arguments.is_empty() => {
                        let cases = cases.map(|(safe, update)| (safe.renamed(&at(name)), update));
                        overlay(&mut updates, field, vec![self.tabulated(field, cases)], &never)?;
                    }
                    _ => {
                        let own = choice(&inside, self.tabulated(field, cases));
                        overlay(&mut updates, field, own.into_iter().collect(), &outside)?;
                    }
                }
            }
            let other = self.fresh();
            let of_members = |is_all: bool, parts: &[Formula]| {
                let body = self.union(parts);
                match &members {
                    Members::One(name) => body.renamed(&at(*name)),
                    Members::All { .. } => {
                        let body = Formula::junction(
                            !is_all,
                            [if is_all { &outside } else { &inside }.clone(), body],
                        );
                        quantify(is_all, Some((other, component_sort(ty))), vec![body.renamed(&at(other))])
                    }
                }
            };
            fires.push(of_members(true, &safe));
            enabled.push(of_members(true, &guards));
            ready.push(of_members(true, &[&guards[..], &own_faults].concat()));
            faults.push(of_members(false, &own_faults));
        }
        self.locals = locals;
        let in_block = self.fault(block)?;
        self.block(block, &mut Vec::new(), &mut updates)?;
        fires.extend([guard.fault.negated(), in_block.negated()]);
        ready.push(Formula::any(faults.into_iter().chain([in_block])));
        let fault = self.bounded(Formula::any([guard.fault, Formula::all(ready)]))?;
        self.faults
            .push(parameters.iter().rfold(fault, |body, &(name, sort)| Formula::exists(name, sort, body)));
        let guard = approximated(self.bounded(Formula::all(fires))?, true);
        let enabled = approximated(self.bounded(Formula::all(enabled))?, false);
        if self.actions.len() == MAX_ITEMS {
            return unsupported("the model has too many steps");
        } else if !guard.is(false) {
            let updates = updates.into_iter().map(|(field, (update, _))| (field, widened(update))).collect();
            self.theory.steps.push(Step { name, parameters, guard, enabled, updates });
            self.actions.push(action);
        }
        Ok(())
    }

    /// Binds a `let`, and returns the condition under which its value has a fault.
    fn bind(&mut self, local: &Local, value: &Expr) -> Translated<Formula> {
        let mut cases = self.term(value)?;
        let fault = expression::fault(&cases);
        cases.retain(|case| case.result.is_some());
        self.locals.insert(local.id, cases);
        Ok(fault)
    }

    /// Returns the condition under which `block` has a fault.
    fn fault(&mut self, block: &[Statement]) -> Translated<Formula> {
        let mut faults = Vec::new();
        for statement in block {
            match statement {
                Statement::Assign { place, value } => {
                    faults.push(expression::fault(&self.address(place)?));
                    if let Some(value) = value {
                        faults.push(expression::fault(
                            &self.checked(value, &self.protocol.variables[place.variable].ty)?,
                        ));
                    }
                }
                Statement::Let(local, value) => faults.push(self.bind(local, value)?),
                Statement::If(condition, then, otherwise) => {
                    let Condition { holds, fault } = self.condition(condition)?;
                    faults.push(Formula::all([self.fault(otherwise)?, holds.negated()]));
                    faults.extend([Formula::all([self.fault(then)?, holds]), fault]);
                }
                Statement::Fail(_) => faults.push(Formula::constant(true)),
                Statement::For(local, body) => {
                    let (bound, rounds) = self.for_each(local, |own| own.fault(body))?;
                    faults.push(quantify(false, bound, rounds));
                }
            }
        }
        self.bounded(Formula::any(faults))
    }

    /// Adds the assignments of `block`, which is inside `frames`, to `updates`.
    fn block<'b>(
        &mut self,
        block: &'b [Statement],
        frames: &mut Vec<Frame<'b>>,
        updates: &mut Updates,
    ) -> Translated<()> {
        let depth = frames.len();
        for statement in block {
            let inner = match statement {
                Statement::Assign { place, value } => {
                    self.assign(frames, Formula::constant(true), place, value.as_ref(), updates)?;
                    continue;
                }
                Statement::Let(local, value) if frames.len() < MAX_ASSIGNMENTS => {
                    frames.push(Frame::Let(local, value));
                    continue;
                }
                Statement::Let(..) => return unsupported("a step has too many `let` statements"),
                Statement::If(test, then, otherwise) => {
                    vec![(Frame::If(test, true), then), (Frame::If(test, false), otherwise)]
                }
                Statement::Fail(_) => continue,
                Statement::For(local, body) => vec![(Frame::For(local), body)],
            };
            for (frame, body) in inner {
                frames.push(frame);
                self.block(body, frames, updates)?;
                frames.pop();
            }
        }
        frames.truncate(depth);
        Ok(())
    }

    /// Adds one assignment, which is executed if `path` holds and `frames` lead to it.
    fn assign(
        &mut self,
        frames: &[Frame<'_>],
        path: Formula,
        place: &Place,
        value: Option<&Expr>,
        updates: &mut Updates,
    ) -> Translated<()> {
        let Some((frame, inner)) = frames.split_first() else {
            return self.write(&path, place, value, updates);
        };
        let path = match *frame {
            Frame::Let(local, bound) => self.bind(local, bound).map(|_| path)?,
            Frame::If(test, truth) => Formula::all([path, self.condition(test)?.holds.negated_if(!truth)]),
            Frame::For(local) if local.ty.component().is_none() => {
                return self
                    .for_each(local, |own| own.assign(inner, path.clone(), place, value, updates))
                    .map(drop);
            }
            Frame::For(local) => {
                // The rounds are independent, and only the round for one of its arguments can assign a place.
                let mut components = place.operands().filter(|operand| operand.ty.component().is_some());
                let position = components.position(|operand| operand.is_local(local.id));
                let position = position.unwrap_or_else(|| unreachable!("lowering has checked the loop"));
                self.locals.insert(local.id, only(Term::Element(argument(position))));
                path
            }
        };
        if path.is(false) { Ok(()) } else { self.assign(inner, path, place, value, updates) }
    }

    fn write(
        &mut self,
        path: &Formula,
        place: &Place,
        value: Option<&Expr>,
        updates: &mut Updates,
    ) -> Translated<()> {
        let address = self.address(place)?;
        let ty = &self.protocol.variables[place.variable].ty;
        let value = value.map(|value| self.checked(value, ty)).transpose()?;
        for field in address.iter().filter_map(|case| case.result.as_ref()?.0).unique() {
            let is_hit = expression::formula(&address, |address| match address {
                Some((own, arguments)) if *own == Some(field) => Formula::all(
                    arguments.iter().enumerate().map(|(position, term)| denotes(term, argument(position))),
                ),
                _ => Formula::constant(false),
            });
            let source = &self.sources[&field];
            let leaf = |term: &Term| match term {
                Term::Constant(_) if source.values.is_empty() => Update::Constant(formula::NONE),
                Term::Constant(value) => Update::Constant(source.mask(Interval::point(*value))),
                Term::Interval(interval) => {
                    let bits =
                        (0..source.values.len()).filter(|bit| source.interval(*bit).overlaps(*interval));
                    Update::Choice(bits.map(|bit| Update::Constant(1 << bit)).collect())
                }
                Term::Element(name) => Update::Element(*name),
                Term::Reference(atom) => Update::Copy(atom.clone()),
                Term::Table(atom, table) => Update::Table(
                    atom.clone(),
                    table.iter().map(|own| source.mask(Interval::point(*own))).collect(),
                ),
                Term::New(_) | Term::Count(..) | Term::Linear(_) => unreachable!("no such term is assigned"),
            };
            let update = value.as_ref().map_or(Update::Any, |cases| expression::update(cases, leaf));
            let is_hit = self.bounded(Formula::all([path.clone(), is_hit]))?;
            overlay(updates, field, choice(&is_hit, update).into_iter().collect(), &is_hit.negated())?;
        }
        Ok(())
    }
}
