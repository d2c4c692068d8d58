//! Translates actions, blocks and the transitions on ports.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_logic::formula::{self, Formula, Name, Update};
use paramcheck_rewriting_logic::theory::{FieldId, SortId, Step};
use paramcheck_rewriting_rules::component::{PortId, TypeId};

use super::arithmetic::Sign;
use super::expression::{self, Condition, Term, denotes, only, quantify};
use super::intervals::{Interval, approximated, widened};
use super::{
    MAX_ITEMS, MAX_VALUES, Source, Translated, Translation, argument, component_sort, finite_values, subsets,
    unsupported,
};
use paramcheck_rewriting_protocol::model::{
    Action, ActionId, Expr, ExprKind, Local, LocalId, Place, Statement,
};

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

/// The condition under which an assignment is executed.
#[derive(Clone)]
struct Path {
    /// The names of the loops in which any round may assign the place. Then the assigned value is a constant.
    rounds: Vec<(Name, SortId)>,
    condition: Formula,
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

/// The transitions of one type on one port, in terms of the first [`argument`]. Each list has one entry for each.
#[derive(Default)]
struct Transitions {
    guards: Vec<Formula>,
    /// The conditions for a fault in the guard or, if that holds, in the block.
    faults: Vec<Formula>,
    /// The conditions that the guard holds and there is no fault.
    safe: Vec<Formula>,
    updates: Vec<Updates>,
}

impl Party {
    /// Returns a necessary condition for all members, or else for some member, to satisfy `body`, which is about the first
    /// [`argument`]. It is also sufficient if the members are known exactly. It may bind the name `other`.
    fn quantified(&self, is_all: bool, other: Name, body: Formula) -> Formula {
        let body = match &self.members {
            Members::One(name) => return body.renamed(&at(*name)),
            Members::All { outside, .. } if is_all => Formula::any([outside.clone(), body]),
            Members::All { inside, .. } => Formula::all([inside.clone(), body]),
        };
        quantify(is_all, Some((other, component_sort(self.ty))), vec![body.renamed(&at(other))])
    }
}

/// Returns the update that assigns `term` to a field with this source.
fn assigning(source: &Source, term: &Term) -> Update {
    match term {
        Term::Constant(_) if source.values.is_empty() => Update::Constant(formula::NONE),
        Term::Constant(value) => Update::Constant(source.mask(Interval::point(*value))),
        Term::Interval(interval) => {
            let mask = source.mask(*interval);
            let bits = (0..MAX_VALUES).filter(|bit| mask >> bit & 1 == 1);
            Update::Choice(bits.map(|bit| Update::Constant(1 << bit)).collect())
        }
        Term::Element(name) => Update::Element(*name),
        Term::Reference(atom) => Update::Copy(atom.clone()),
        Term::Table(atom, table) => Update::Table(
            atom.clone(),
            table.iter().map(|entry| source.mask(Interval::point(*entry))).collect(),
        ),
        Term::Unknown(_) => Update::Any,
        Term::New(_) | Term::Count(..) | Term::Linear(_) | Term::Quotient(..) => {
            unreachable!("no such term is assigned")
        }
    }
}

/// Returns the substitution of `name` for the first [`argument`].
fn at(name: Name) -> impl Fn(Name) -> Name {
    move |other| if other == argument(0) { name } else { other }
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
        let without_sets = subsets::eliminate(self.protocol, action);
        let action = without_sets.as_ref().unwrap_or(action);

        let finite = action
            .parameters
            .iter()
            .filter(|parameter| self.sort(&parameter.ty).is_none() && !subsets::is_eliminated(parameter));
        let sizes = finite.map(|parameter| {
            finite_values(&parameter.ty, MAX_ITEMS).map_or(MAX_ITEMS, |values| values.len())
        });
        // If there are many combinations, a parameter with many values is an unknown value of its type.
        let limit =
            if sizes.fold(1, usize::saturating_mul) <= MAX_UNROLLED { MAX_UNROLLED } else { MAX_VALUES };

        // Components, and opaque and ordered values, remain parameters of the step.
        let mut parameters = Vec::new();
        let mut choices = Vec::new();
        for parameter in &action.parameters {
            let element = self.sort(&parameter.ty).map(|sort| (self.fresh(), sort));
            parameters.extend(element);
            choices.push(match (element, finite_values(&parameter.ty, limit)) {
                (Some((name, _)), _) => vec![Term::Element(name)],
                (None, Some(values)) => values.into_iter().map(Term::Constant).collect(),
                (None, None) if subsets::is_eliminated(parameter) => vec![Term::Unknown(Sign::Any)],
                (None, None) if parameter.ty.member().is_some() => {
                    let advice = "use one step for each member, or a `count` for a quorum";
                    return unsupported(format!("`{}` chooses among too many sets; {advice}", action.name));
                }
                (None, None) => vec![Interval::of(&parameter.ty).term()],
            });
        }

        for (count, terms) in choices.into_iter().multi_cartesian_product().enumerate() {
            if count == MAX_ITEMS {
                return unsupported(format!("the parameters of `{}` have too many values", action.name));
            }
            let draft = self.draft(action, parameters.clone(), &terms)?;
            self.add_step(draft, Some(id), &action.body.block)?;
        }
        Ok(())
    }

    /// Begins the step in which the parameters of `action` are `terms`, and leaves them bound.
    fn draft(
        &mut self,
        action: &Action,
        parameters: Vec<(Name, SortId)>,
        terms: &[Term],
    ) -> Translated<Draft> {
        // New opaque and ordered values always exist, so the step is enabled if its guard holds for them.
        self.locals.clear();
        self.merged.clear();
        for (position, (local, term)) in action.parameters.iter().zip_eq(terms).enumerate() {
            let term = if local.ty.sort().is_some() { Term::New(position) } else { term.clone() };
            self.locals.insert(local.id, only(term));
        }
        let enabled = self.condition(&action.body.guard)?.holds;

        for (local, term) in action.parameters.iter().zip_eq(terms) {
            self.locals.insert(local.id, only(term.clone()));
        }
        let guard = self.condition(&action.body.guard)?;
        Ok(Draft { name: action.name.clone(), parameters, guard, enabled, parties: Vec::new() })
    }

    /// Completes a step with the transitions of its parties and with `block`, whose parameters are bound.
    pub(super) fn add_step(
        &mut self,
        draft: Draft,
        action: Option<ActionId>,
        block: &[Statement],
    ) -> Translated<()> {
        let Draft { name, parameters, guard, enabled, parties } = draft;
        let mut updates = Updates::new();
        let mut fires = vec![guard.holds.clone()];
        let mut ready = vec![guard.holds];
        let mut enabled = vec![enabled];
        let mut faults = Vec::new();

        // Each participant takes a transition. It is *ready* if one is enabled or has a fault.
        for party in &parties {
            let transitions = self.transitions(party)?;
            self.add_moves(party, &transitions, &mut updates)?;
            let other = self.fresh();
            let is_ready = self.union(&[&transitions.guards[..], &transitions.faults].concat());
            fires.push(party.quantified(true, other, self.union(&transitions.safe)));
            enabled.push(party.quantified(true, other, self.union(&transitions.guards)));
            ready.push(party.quantified(true, other, is_ready));
            faults.push(party.quantified(false, other, self.union(&transitions.faults)));
        }

        let in_block = self.fault(block)?;
        self.block(block, &[], &mut updates)?;
        fires.extend([guard.fault.negated(), in_block.negated()]);
        faults.push(in_block);

        // A fault outside the guard counts only if the guard holds and all participants are ready.
        ready.push(Formula::any(faults));
        let mut fault = self.bounded(Formula::any([guard.fault, Formula::all(ready)]))?;
        for &(name, sort) in parameters.iter().rev() {
            fault = Formula::exists(name, sort, fault);
        }
        self.faults.push(fault);

        // Where intervals leave a comparison open, `guard` must stay necessary, and `enabled` sufficient.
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

    /// Translates the transitions that the members of a party can take.
    fn transitions(&mut self, party: &Party) -> Translated<Transitions> {
        // Their only parameter is `self`.
        let outer = std::mem::take(&mut self.locals);
        self.locals.insert(LocalId::new(0), only(Term::Element(argument(0))));

        let mut transitions = Transitions::default();
        for (_, transition) in self.protocol.transitions_on(party.ty, party.port) {
            self.merged.clear();
            let Condition { holds, fault } = self.condition(&transition.body.guard)?;
            let in_block = Formula::all([holds.clone(), self.fault(&transition.body.block)?]);
            let fault = Formula::any([fault, in_block]);
            let mut updates = Updates::new();
            self.block(&transition.body.block, &[], &mut updates)?;

            transitions.safe.push(Formula::all([holds.clone(), fault.negated()]));
            transitions.guards.push(holds);
            transitions.faults.push(fault);
            transitions.updates.push(updates);
        }
        self.locals = outer;
        self.merged.clear();
        Ok(transitions)
    }

    /// Adds the assignments of a party to `updates`. Each field chooses a transition by itself, which over-approximates.
    fn add_moves(&self, party: &Party, transitions: &Transitions, updates: &mut Updates) -> Translated<()> {
        let (inside, outside) = match &party.members {
            Members::One(name) => {
                (Formula::same(argument(0), *name, true), Formula::same(argument(0), *name, false))
            }
            Members::All { inside, outside } => (inside.clone(), outside.clone()),
        };

        for &field in transitions.updates.iter().flat_map(Updates::keys).sorted().dedup() {
            let results = transitions.updates.iter().map(|assigned| match assigned.get(&field) {
                Some((update, _)) => update.clone(),
                None => Update::Keep,
            });
            let cases = transitions.safe.iter().cloned().zip_eq(results);
            assert!(!self.theory.fields[field].arguments.is_empty(), "no port assigns a shared variable");
            let of_members = choice(&inside, self.tabulated(field, cases));
            overlay(updates, field, Vec::from_iter(of_members), &outside)?;
        }
        Ok(())
    }

    /// Returns the condition under which `block` has a fault.
    fn fault(&mut self, block: &[Statement]) -> Translated<Formula> {
        let mut faults = Vec::new();
        for statement in block {
            match statement {
                Statement::Let(local, value) => faults.push(self.bind(local, value)?),
                _ => self.add_faults_by_values(statement, &mut faults, Self::add_faults)?,
            }
        }
        self.bounded(Formula::any(faults))
    }

    /// Adds the conditions under which a statement has a fault.
    fn add_faults(&mut self, statement: &Statement, faults: &mut Vec<Formula>) -> Translated<()> {
        match statement {
            Statement::Assign { place, value } => {
                faults.push(expression::fault(&self.address(place)?));
                if let Some(value) = value {
                    faults.push(expression::fault(&self.assigned(place, value)?));
                }
            }
            Statement::Let(..) => unreachable!("the name is bound for the rest of its block"),
            Statement::If(condition, then, otherwise) => {
                let Condition { holds, fault } = self.condition(condition)?;
                faults.push(Formula::all([self.fault(otherwise)?, holds.negated()]));
                faults.extend([Formula::all([self.fault(then)?, holds]), fault]);
            }
            Statement::Fail(..) => faults.push(Formula::constant(true)),
            Statement::For(local, body) => {
                let (bound, rounds) = self.for_each(local, |translation| translation.fault(body))?;
                faults.push(quantify(false, bound, rounds));
            }
        }
        Ok(())
    }

    /// Adds the assignments of `block`, which is inside `frames`, to `updates`.
    fn block<'b>(
        &mut self,
        block: &'b [Statement],
        frames: &[Frame<'b>],
        updates: &mut Updates,
    ) -> Translated<()> {
        let mut frames = frames.to_vec();
        for statement in block {
            let inside = |frame| [&frames[..], &[frame]].concat();
            match statement {
                Statement::Assign { place, value } => {
                    let path = Path { rounds: Vec::new(), condition: Formula::constant(true) };
                    self.assign(&frames, path, place, value.as_ref(), updates)?;
                }
                // Outside a loop, a name has the same value for all assignments.
                Statement::Let(local, value)
                    if !frames.iter().any(|frame| matches!(frame, Frame::For(_))) =>
                {
                    self.bind(local, value)?;
                }
                Statement::Let(..) if frames.len() >= MAX_ASSIGNMENTS => {
                    return unsupported("a step has too many `let` statements");
                }
                Statement::Let(local, value) => frames.push(Frame::Let(local, value)),
                Statement::If(test, then, otherwise) => {
                    self.block(then, &inside(Frame::If(test, true)), updates)?;
                    self.block(otherwise, &inside(Frame::If(test, false)), updates)?;
                }
                Statement::For(local, body) => self.block(body, &inside(Frame::For(local)), updates)?,
                // The guard of the step excludes every fault.
                Statement::Fail(..) => {}
            }
        }
        Ok(())
    }

    /// Adds one assignment, which is executed if `path` holds and `frames` lead to it.
    fn assign(
        &mut self,
        frames: &[Frame<'_>],
        mut path: Path,
        place: &Place,
        value: Option<&Expr>,
        updates: &mut Updates,
    ) -> Translated<()> {
        let Some((frame, inner)) = frames.split_first() else {
            return self.write(&path, place, value, updates);
        };

        match *frame {
            Frame::Let(local, bound) => {
                self.bind(local, bound)?;
            }
            Frame::If(test, truth) => {
                path.condition =
                    Formula::all([path.condition, self.condition(test)?.holds.negated_if(!truth)]);
            }
            Frame::For(local) if local.ty.component().is_none() => {
                return self
                    .for_each(local, |translation| {
                        translation.assign(inner, path.clone(), place, value, updates)
                    })
                    .map(drop);
            }
            Frame::For(local) => {
                // If the name of the loop is an argument of the place, only the round for that argument assigns it.
                let mut components = place.operands().filter(|operand| operand.ty.component().is_some());
                let round = match components.position(|operand| operand.is_local(local.id)) {
                    Some(position) => argument(position),
                    None => {
                        assert!(
                            value.is_some_and(|value| matches!(value.kind, ExprKind::Constant(_))),
                            "lowering has checked the loop"
                        );
                        let round = self.fresh();
                        path.rounds.extend(self.sort(&local.ty).map(|sort| (round, sort)));
                        round
                    }
                };
                self.locals.insert(local.id, only(Term::Element(round)));
            }
        }

        if path.condition.is(false) { Ok(()) } else { self.assign(inner, path, place, value, updates) }
    }

    /// Adds an assignment that is executed if `path` holds. All its local names are bound.
    fn write(
        &mut self,
        path: &Path,
        place: &Place,
        value: Option<&Expr>,
        updates: &mut Updates,
    ) -> Translated<()> {
        let address = self.address(place)?;
        let value = value.map(|value| self.assigned(place, value)).transpose()?;

        // The assignment applies to the arguments of a field that the address denotes.
        for field in address.iter().filter_map(|case| case.result.as_ref()?.0).unique() {
            let is_hit = expression::formula(&address, |address| match address {
                Some((assigned, arguments)) if *assigned == Some(field) => Formula::all(
                    arguments.iter().enumerate().map(|(position, term)| denotes(term, argument(position))),
                ),
                _ => Formula::constant(false),
            });
            let mut is_hit = self.bounded(Formula::all([path.condition.clone(), is_hit]))?;
            for &(name, sort) in path.rounds.iter().rev() {
                is_hit = Formula::exists(name, sort, is_hit);
            }

            // Wherever it does not, the earlier assignments remain in effect.
            for field in self.digits(field) {
                let update = match &value {
                    Some(cases) => expression::update(cases, |term| assigning(&self.sources[&field], term)),
                    None => Update::Any,
                };
                overlay(updates, field, choice(&is_hit, update).into_iter().collect(), &is_hit.negated())?;
            }
        }
        Ok(())
    }
}
