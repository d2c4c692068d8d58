//! Terms: summaries of a subtree's marking with respect to a structural formula.
//!
//! [`read`] parses the listed terms, and the [`Tracker`] propagates them through a rule. A marking has one
//! term per formula, and its note is the number of that *row*.
//!
//! Terms are not simplified: a quantifier keeps every undecided choice. The order on terms
//! ([`Automaton::is_below`]) is used only to check that a listed configuration covers a marking. All
//! operations are monotone in this order, even for forged terms.

mod literal;
mod read;

use std::collections::BTreeSet;
use std::sync::Arc;

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::error::structure::{Order, StructuralFormula, Subformula, SubformulaId};
use paramcheck_rewriting_rules::rule::{Atom, Ownership, VariableId};
use rustc_hash::FxHashMap;

use self::literal::{Component, Event, Known, Open};
use super::base::{Interner, Meter};
use super::extension::{
    BLANK, Context, End, Extensions, Join, Marking, Note, Noted, PlacedItem, Site, Tracker,
};
use super::query::{Item, Query};
use super::rejection::Rejection;
use super::resolve::Resolved;
use crate::data::Proof;

/// Reads the terms that `proof` lists, and adds the extension that follows them if the error has structural formulas.
///
/// # Errors
/// A malformed term; [`Rejection::Stopped`].
pub(super) fn extend(
    extensions: &mut Extensions<'_>,
    query: &Query<'_>,
    resolved: &Resolved,
    proof: &Proof,
    budget: &Budget,
) -> Result<(), Rejection> {
    let automata = query.formula.structures().iter().map(Automaton::new).collect();
    let mut terms = Terms {
        automata,
        rows: Interner::default(),
        events: Interner::default(),
        successors: FxHashMap::default(),
    };
    // The first row is the blank note.
    terms.leaf(None, &mut Meter::new(budget))?;
    let configurations = resolved.configurations.iter().zip(&proof.configurations);
    let listed = query.section.read_each("configurations", configurations, |(configuration, listed)| {
        terms.read(query.system, &proof.terms, configuration.predicate, &listed.error.terms)
    })?;
    if !terms.automata.is_empty() {
        extensions.markings.push(terms, listed);
    }
    Ok(())
}

/// A term. Its position determines its subformula.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum ResolvedTerm {
    Decided(bool),
    /// An undecided term, identified by its index in [`Automaton::nodes`].
    Open(u32),
}

/// A term that is not decided.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Node {
    of: SubformulaId,
    /// The state of a literal.
    open: Open,
    /// The operands of a connective. For a quantifier over components, a single term: its scope for a
    /// component outside the subtree.
    parts: Vec<ResolvedTerm>,
    /// For a quantifier, its scope for each choice in the subtree.
    here: BTreeSet<ResolvedTerm>,
}

/// The terms of all formulas of an error.
struct Terms {
    automata: Vec<Automaton>,
    rows: Interner<Vec<ResolvedTerm>>,
    events: Interner<Event>,
    /// The row that follows a row after an event.
    successors: FxHashMap<(Note, u32), Note>,
}

impl Terms {
    /// The row of a component where it is created, or of nothing.
    fn leaf(&mut self, component: Option<Component>, meter: &mut Meter<'_>) -> Result<Note, Stop> {
        let row = self
            .automata
            .iter_mut()
            .map(|automaton| automaton.leaf(automaton.formula.whole, component, 0, meter));
        Ok(self.rows.intern(row.collect::<Result<_, _>>()?))
    }

    /// The row that follows `row` after `event`.
    fn after(&mut self, row: Note, event: Event, meter: &mut Meter<'_>) -> Result<Note, Stop> {
        let number = self.events.intern(event);
        if let Some(known) = self.successors.get(&(row, number)) {
            return Ok(*known);
        }
        let terms = self.automata.iter_mut().zip(self.rows.get(row));
        let event = self.events.get(number);
        let next = terms
            .map(|(automaton, term)| automaton.after(*term, (number, event), meter))
            .collect::<Result<_, _>>()?;
        let next = self.rows.intern(next);
        self.successors.insert((row, number), next);
        Ok(next)
    }

    /// Returns `row`, unless these terms rule out the error.
    fn if_possible(&self, context: &Context<'_>, marking: &Marking, row: Note) -> Noted {
        let is_open = |formula: usize| self.rows.get(row)[formula] != ResolvedTerm::Decided(false);
        Ok(context.query.formula.can_hold(context.errors.get(marking.error), is_open).then_some(row))
    }
}

impl Tracker<Marking> for Terms {
    fn enter(&mut self, context: &mut Context<'_>, site: &Site<'_>, marking: &Marking, below: Note) -> Noted {
        let Some(at) = site.atom else { return Ok(Some(BLANK)) };
        let rule = &context.query.system.rules[site.rule];
        let row = match rule.atoms[at] {
            Atom::Instance(_) => self.leaf(Some((rule.head, marking.places[0])), &mut context.meter)?,
            Atom::Predicate(_) => below,
        };
        let row = self.after(row, Event::Atom(at, site.variables.to_vec()), &mut context.meter)?;
        self.if_possible(context, marking, row)
    }

    fn join(&mut self, context: &mut Context<'_>, join: &Join, marking: &Marking, notes: [Note; 2]) -> Noted {
        let Context { query, meter, .. } = context;
        let both = self.rows.get(notes[0]).iter().zip(self.rows.get(notes[1]));
        let row = self
            .automata
            .iter_mut()
            .zip(both)
            .map(|(automaton, (left, right))| automaton.join(*left, *right, meter));
        let row = row.collect::<Result<_, _>>()?;
        let mut row = self.rows.intern(row);
        for PlacedItem { positions, item } in &join.items {
            let Item::Tie { named } = item else { continue };
            let types = positions.iter().map(|position| &query.system.types[marking.places[*position].0]);
            if types.zip(named).all(|(component, (port, _))| component.transitions_on(*port).next().is_some())
            {
                row = self.after(row, Event::Interaction(named.clone()), meter)?;
            }
        }
        row = self.after(row, Event::Keep(join.kept.clone()), meter)?;
        if let Some(run) = &join.run {
            row = self.after(row, Event::Run(*run.start(), *run.end()), meter)?;
        }
        self.if_possible(context, marking, row)
    }

    fn end(&mut self, context: &mut Context<'_>, end: End, marking: &mut Marking, row: Note) -> Noted {
        let Query { system, formula, .. } = context.query;
        let End::Rule(rule) = end else {
            let holds = |formula: usize| self.automata[formula].holds(self.rows.get(row)[formula]);
            return Ok(formula.holds(context.errors.get(marking.error), holds).then_some(row));
        };
        let head = system.rules[rule].head;
        let parameters = system.predicates[head].parameters.iter().enumerate();
        let borrowed = parameters.filter(|(_, parameter)| parameter.ownership == Ownership::Borrowed);
        let event = Event::End(head, borrowed.map(|(at, _)| VariableId::new(at)).collect());
        let row = self.after(row, event, &mut context.meter)?;
        self.if_possible(context, marking, row)
    }

    /// Each actual term must be at most the listed one.
    fn covers(&mut self, _: &Marking, listed: Note, actual: Note) -> bool {
        let both = self.rows.get(actual).iter().zip(self.rows.get(listed));
        self.automata.iter_mut().zip(both).all(|(automaton, (low, high))| automaton.is_below(*low, *high))
    }
}

/// The terms of one formula, and the results of all operations so far.
struct Automaton {
    formula: Arc<StructuralFormula>,
    /// The free variables of each subformula, as a bit set.
    free: IndexVec<SubformulaId, u64>,
    nodes: Interner<Node>,
    /// For each node, whether it holds at the root.
    at_root: Vec<bool>,
    listed: FxHashMap<read::ListedTerm, ResolvedTerm>,
    leaves: FxHashMap<(SubformulaId, Option<Component>, u64), ResolvedTerm>,
    joins: FxHashMap<(u32, u32), ResolvedTerm>,
    events: FxHashMap<(u32, u32), ResolvedTerm>,
    order: FxHashMap<(u32, u32), bool>,
}

impl Automaton {
    fn new(formula: &Arc<StructuralFormula>) -> Self {
        let mut free: IndexVec<SubformulaId, u64> = IndexVec::new();
        for subformula in formula.subformulas.iter() {
            let bits: Vec<u64> = match subformula {
                Subformula::Quantified(_, bound, scope) => vec![free[*scope] & !(1 << bound.index())],
                Subformula::And(parts) | Subformula::Or(parts) => {
                    parts.iter().map(|part| free[*part]).collect()
                }
                Subformula::Literal(atom, _) => {
                    literal::variables(atom).map(|variable| 1 << variable.index()).collect()
                }
            };
            free.push(bits.iter().fold(0, |union, more| union | more));
        }
        Automaton {
            free,
            formula: Arc::clone(formula),
            nodes: Interner::default(),
            at_root: Vec::new(),
            listed: FxHashMap::default(),
            leaves: FxHashMap::default(),
            joins: FxHashMap::default(),
            events: FxHashMap::default(),
            order: FxHashMap::default(),
        }
    }

    fn holds(&self, term: ResolvedTerm) -> bool {
        match term {
            ResolvedTerm::Decided(value) => value,
            ResolvedTerm::Open(node) => self.at_root[node as usize],
        }
    }

    fn number(&mut self, node: Node, holds: bool) -> ResolvedTerm {
        let number = self.nodes.intern(node);
        if number as usize == self.at_root.len() {
            self.at_root.push(holds);
        }
        ResolvedTerm::Open(number)
    }

    /// The term of a literal, given what is `known` of its atom.
    fn literal(&mut self, of: SubformulaId, known: Known) -> ResolvedTerm {
        let subformula = &self.formula.subformulas[of];
        let sign = matches!(subformula, Subformula::Literal(_, true));
        let at_root = matches!(subformula, Subformula::Literal(atom, _) if literal::at_root(atom));
        match known {
            Known::Decided(value) => ResolvedTerm::Decided(value == sign),
            Known::Open(open) => {
                self.number(Node { of, open, parts: Vec::new(), here: BTreeSet::new() }, at_root == sign)
            }
        }
    }

    /// The term of a connective or a quantifier. It is decided if its parts decide it.
    fn compound(
        &mut self,
        of: SubformulaId,
        parts: Vec<ResolvedTerm>,
        mut here: BTreeSet<ResolvedTerm>,
    ) -> ResolvedTerm {
        let (is_all, operands) = match &self.formula.subformulas[of] {
            Subformula::Quantified(quantifier, ..) => {
                (quantifier.is_universal, here.iter().copied().collect())
            }
            connective => (matches!(connective, Subformula::And(_)), parts.clone()),
        };
        let neutral = ResolvedTerm::Decided(is_all);
        let decisive = ResolvedTerm::Decided(!is_all);
        if operands.contains(&decisive) {
            return decisive;
        }
        if parts.iter().chain(&here).all(|term| *term == neutral) {
            return neutral;
        }
        here.remove(&neutral);
        let has_exception = operands.iter().any(|term| self.holds(*term) != is_all);
        self.number(Node { of, open: Open::default(), parts, here }, is_all != has_exception)
    }

    /// The term of a single component. The variables with a bit in `chosen` equal or contain the component.
    fn leaf(
        &mut self,
        of: SubformulaId,
        component: Option<Component>,
        chosen: u64,
        meter: &mut Meter<'_>,
    ) -> Result<ResolvedTerm, Stop> {
        meter.tick()?;
        let chosen = chosen & self.free[of];
        if let Some(known) = self.leaves.get(&(of, component, chosen)) {
            return Ok(*known);
        }

        let term = match &Arc::clone(&self.formula).subformulas[of] {
            Subformula::Literal(atom, _) => {
                return Ok(self.literal(of, literal::leaf(atom, component, chosen)));
            }
            Subformula::And(parts) | Subformula::Or(parts) => {
                let parts = parts.iter().map(|part| self.leaf(*part, component, chosen, meter));
                let parts = parts.collect::<Result<_, _>>()?;
                self.compound(of, parts, BTreeSet::new())
            }
            Subformula::Quantified(quantifier, variable, scope) => {
                // The variable avoids the component or takes it. A first-order one that avoids it is still to be
                // placed elsewhere, while a set has made its choice either way.
                let bit = 1 << variable.index();
                let not_chosen = self.leaf(*scope, component, chosen, meter)?;
                let chosen_here =
                    component.map(|_| self.leaf(*scope, component, chosen | bit, meter)).transpose()?;
                match quantifier.order {
                    Order::First => self.compound(of, vec![not_chosen], chosen_here.into_iter().collect()),
                    Order::Second => {
                        self.compound(of, Vec::new(), chosen_here.into_iter().chain([not_chosen]).collect())
                    }
                }
            }
        };

        self.leaves.insert((of, component, chosen), term);
        Ok(term)
    }

    fn join(
        &mut self,
        left: ResolvedTerm,
        right: ResolvedTerm,
        meter: &mut Meter<'_>,
    ) -> Result<ResolvedTerm, Stop> {
        meter.tick()?;
        let key = match (left, right) {
            (ResolvedTerm::Open(left), ResolvedTerm::Open(right)) => (left, right),
            _ => return Ok(ResolvedTerm::Decided([left, right].contains(&ResolvedTerm::Decided(true)))),
        };
        if let Some(known) = self.joins.get(&key) {
            return Ok(*known);
        }

        let left = self.nodes.get(key.0).clone();
        let right = self.nodes.get(key.1).clone();
        if let Subformula::Literal(atom, _) = &self.formula.subformulas[left.of] {
            return Ok(self.literal(left.of, literal::join(atom, left.open, right.open)));
        }
        let parts = left.parts.iter().zip(&right.parts).map(|(left, right)| self.join(*left, *right, meter));
        let parts: Vec<ResolvedTerm> = parts.collect::<Result<_, _>>()?;

        let mut pairs = Vec::new();
        if let (Some(not_left), Some(not_right)) = (left.parts.first(), right.parts.first()) {
            // A component is on one side; a set has members on both.
            pairs.extend(left.here.iter().map(|one| (*one, *not_right)));
            pairs.extend(right.here.iter().map(|other| (*not_left, *other)));
        } else {
            pairs.extend(left.here.iter().flat_map(|one| right.here.iter().map(|other| (*one, *other))));
        }
        let mut here = BTreeSet::new();
        for (one, other) in pairs {
            here.insert(self.join(one, other, meter)?);
        }

        let term = self.compound(left.of, parts, here);
        self.joins.insert(key, term);
        Ok(term)
    }

    fn after(
        &mut self,
        term: ResolvedTerm,
        event: (u32, &Event),
        meter: &mut Meter<'_>,
    ) -> Result<ResolvedTerm, Stop> {
        meter.tick()?;
        let ResolvedTerm::Open(number) = term else { return Ok(term) };
        if let Some(known) = self.events.get(&(number, event.0)) {
            return Ok(*known);
        }
        let Node { of, open, parts, here } = self.nodes.get(number).clone();
        let term = if let Subformula::Literal(atom, _) = &self.formula.subformulas[of] {
            self.literal(of, literal::after(atom, open, event.1))
        } else {
            let mut after = |term| self.after(term, event, meter);
            let parts = parts.into_iter().map(&mut after).collect::<Result<_, _>>()?;
            let here = here.into_iter().map(after).collect::<Result<_, _>>()?;
            self.compound(of, parts, here)
        };
        self.events.insert((number, event.0), term);
        Ok(term)
    }

    fn is_below(&mut self, low: ResolvedTerm, high: ResolvedTerm) -> bool {
        let key = match (low, high) {
            (ResolvedTerm::Open(low), ResolvedTerm::Open(high)) if low != high => (low, high),
            _ => {
                return low == high
                    || low == ResolvedTerm::Decided(false)
                    || high == ResolvedTerm::Decided(true);
            }
        };
        if let Some(known) = self.order.get(&key) {
            return *known;
        }
        let low = self.nodes.get(key.0).clone();
        let high = self.nodes.get(key.1).clone();
        let result = low.parts.iter().zip(&high.parts).all(|(low, high)| self.is_below(*low, *high))
            && match self.formula.subformulas[low.of] {
                Subformula::Literal(_, true) => literal::is_below(&low.open, &high.open),
                Subformula::Literal(_, false) => literal::is_below(&high.open, &low.open),
                Subformula::Quantified(quantifier, ..) if quantifier.is_universal => {
                    high.here.iter().all(|high| low.here.iter().any(|low| self.is_below(*low, *high)))
                }
                _ => low.here.iter().all(|low| high.here.iter().any(|high| self.is_below(*low, *high))),
            };
        self.order.insert(key, result);
        result
    }
}
