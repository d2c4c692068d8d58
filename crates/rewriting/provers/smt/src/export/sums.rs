//! Instantiates the one axiom schema for sums:
//!
//! > Let g be a linear combination of the summands of some sums over the same types, and G that of the sums. If G exceeds
//! > the total of g at some distinct *named* elements, then g is positive at some other element.
//!
//! It holds because only finitely many summands are not 0. It yields the change of a sum in a step, monotonicity, the bound
//! on one summand, and the intersection of quorums. The choice of the sums, the factors and the named elements affects only
//! what can be proved.
//!
//! An instance of the axiom combines up to three sums, with the signs in which the query bounds them, and a multiple of the size.
//! Two sums over neighbors are combined only if these are the neighbors of one component. The witnesses of a violation that it names
//! include the first edge of a path.

use std::rc::Rc;

use itertools::Itertools;
use paramcheck_rewriting_protocol::model::{Arithmetic, Type, VariableId};

use super::steps::Step;
use super::{Export, Meaning, Sum};
use crate::term::{
    Head, Name, Operator, Term, all, choice, equal_tuples, implies, integer, less, not, times, total,
};

/// The maximum number of sums over the same types that sum axioms relate in one query.
const MAX_SUMS: usize = 12;

/// The maximum number of named elements in a sum axiom, and of those that the architecture adds.
const MAX_NAMED: usize = 5;
const MAX_FURTHER: usize = 3;

/// The instances of the sum axiom that a query gets.
#[derive(Clone, Copy)]
pub(crate) struct SumAxioms {
    /// The greatest number of sums in one, apart from a size.
    pub(crate) sums: usize,
    pub(crate) has_named_elements: bool,
    /// Whether any two sums over sequences are combined. Otherwise, a sum is only compared with its value before the step.
    pub(crate) mixes_sequences: bool,
    /// The number of nodes after which it gets no further ones about the same types. Those with fewer sums come first.
    pub(crate) max_nodes: usize,
}

/// A sum without free names.
#[derive(Clone)]
struct Total {
    value: Term,
    /// The summand, in terms of the names of the [`Family`].
    summand: Term,
    is_count: bool,
    /// The factors with which a sum axiom about it can help: 1 if the query bounds it from below, and -1 if from above.
    signs: Vec<i64>,
    /// The variable for the length of the sequence over which it ranges, if any, with the arguments of the sum.
    sequence: Option<(VariableId, Rc<[Term]>)>,
    /// The component over whose neighbors it ranges, if it does.
    owner: Option<Term>,
    /// Whether a premise of the query has it.
    is_assumed: bool,
}

/// The factors of a number that a query bounds on both sides.
const BOTH: &[i64] = &[1, -1];

/// The sums of a query that range over the same types.
struct Family {
    names: Vec<Name>,
    totals: Vec<Total>,
}

fn add_new<T: PartialEq>(list: &mut Vec<T>, item: T) {
    if !list.contains(&item) {
        list.push(item);
    }
}

fn is_closed(term: &Term) -> bool {
    term.free_names().is_empty()
}

impl Export<'_> {
    /// Returns instances of the sum axiom for the sums in some `formulas`: an obligation about `step`, and its premises.
    /// The `further` constants are only named elements.
    pub(crate) fn sum_axioms(
        &mut self,
        formulas: &[Term],
        further: &[Term],
        step: &Step,
        wanted: SumAxioms,
    ) -> Vec<Term> {
        // The assigned elements come first, since each changes a sum.
        let mut applications = Vec::new();
        for write in step.writes.iter().filter(|write| write.path.loops.is_empty()) {
            add_new(
                &mut applications,
                self.symbol(Meaning::Variable(write.variable), write.operands.clone()),
            );
        }
        for formula in step.arguments.iter().chain(formulas) {
            formula.visit(&mut |part| {
                if matches!(part.head, Head::Symbol(_)) {
                    add_new(&mut applications, part.clone());
                }
            });
        }

        for ty in self.component_types() {
            add_new(&mut applications, self.symbol(Meaning::Example(ty), Vec::new()));
        }

        let mut sum_axioms = Vec::new();
        for mut family in self.families(&applications, formulas) {
            let named = if wanted.has_named_elements {
                self.named(&family, &applications, further, wanted)
            } else {
                Vec::new()
            };
            let size = self.size_of(&family).filter(|size| applications.contains(&size.value));
            let multiples = size.as_ref().map_or_else(Vec::new, |size| multiples(formulas, &size.value));
            self.add_shifted(&mut family, step);

            let mut nodes = 0;
            for mut combination in combinations(&family.totals, wanted.sums) {
                // The neighbors of two components have little to do with each other.
                let has_one_owner = combination.iter().filter_map(|(_, sum)| sum.owner.as_ref()).all_equal();
                if !has_one_owner || !wanted.mixes_sequences && mixes_sequences(&combination) {
                    continue;
                }

                let offsets = if size.is_some() { offsets(&combination, &multiples) } else { vec![0] };
                let count = combination.len();
                for offset in offsets {
                    combination.truncate(count);
                    combination.extend(size.as_ref().map(|size| (-offset, size)));
                    let sum_axiom = self.sum_axiom(&family.names, &combination, &named);
                    nodes += sum_axiom.size;
                    sum_axioms.push(sum_axiom);
                }
                if nodes > wanted.max_nodes {
                    break;
                }
            }
        }
        sum_axioms
    }

    /// Returns the sum axiom for a linear `combination` of sums over `names`. The `named` elements can be any terms.
    fn sum_axiom(&mut self, names: &[Name], combination: &[(i64, &Total)], named: &[Vec<Term>]) -> Term {
        let whole = total(combination.iter().map(|(factor, sum)| times(*factor, sum.value.clone())));
        let summand = total(combination.iter().map(|(factor, sum)| times(*factor, sum.summand.clone())));
        let differs = |element: &[Term], others: &[Vec<Term>]| {
            all(others.iter().map(|other| not(equal_tuples(element, other))))
        };

        // A named element counts only if the sums range over it, and only once.
        let mut parts = Vec::new();
        for (position, element) in named.iter().enumerate() {
            let is_typed = all(element.iter().zip_eq(names).map(|(term, name)| self.is_in(term, &name.ty)));
            let counts = all([is_typed, differs(element, &named[..position])]);
            parts.push(choice(counts, self.at(&summand, names, element), integer(0)));
        }

        let other = names.iter().map(Name::term).collect_vec();
        let is_positive = self.exists(names, all([differs(&other, named), less(integer(0), summand)]));
        implies(less(total(parts), whole), is_positive)
    }

    /// Returns `term` with these `values` in place of `names`.
    fn at(&mut self, term: &Term, names: &[Name], values: &[Term]) -> Term {
        let mut bindings = names.iter().cloned().zip_eq(values.iter().cloned()).collect();
        term.substituted(&mut bindings, &mut self.names)
    }

    /// Groups the sums among the `applications` in some `formulas` by their types. A sum under a quantifier is
    /// instantiated with the elements that they name.
    fn families(&mut self, applications: &[Term], formulas: &[Term]) -> Vec<Family> {
        let sums = applications.iter().filter(|term| matches!(self.meaning(term), Some(Meaning::Sum(_))));
        let (mut closed, open): (Vec<_>, Vec<_>) = sums.cloned().partition(is_closed);
        for sum in open {
            let free = sum.free_names();
            let candidates = free.iter().map(|name| self.elements_of(&name.ty, applications)).collect_vec();
            for values in candidates.into_iter().multi_cartesian_product().take(MAX_SUMS) {
                add_new(&mut closed, self.at(&sum, &free, &values));
            }
        }

        let assumed = Export::symbols_in(formulas.get(1..).unwrap_or_default());
        let mut families: Vec<Family> = Vec::new();
        for value in closed {
            let Some(Meaning::Sum(sum)) = self.meaning(&value).cloned() else { unreachable!("it is a sum") };
            let Sum { parameters, names, body, is_count, owner } = &*sum;
            let has_types = |family: &Family| {
                family.names.iter().map(|name| &name.ty).eq(names.iter().map(|name| &name.ty))
            };
            let position = families.iter().position(has_types).unwrap_or(families.len());
            if position == families.len() {
                let names = names.iter().map(|name| self.names.fresh(&name.ty)).collect();
                families.push(Family { names, totals: Vec::new() });
            }

            let family = &mut families[position];
            let values =
                value.operands.iter().cloned().chain(family.names.iter().map(Name::term)).collect_vec();
            let summand = self.at(body, &[&parameters[..], names].concat(), &values);
            let mut signs = Vec::new();
            formulas.iter().for_each(|formula| add_signs(formula, &value.head, 1, &mut signs));
            let is_positional = names.iter().all(|name| self.protocol.natural(&name.ty).is_some());
            let mut lengths =
                self.variables_in(body).into_iter().filter_map(|cell| self.protocol.length_of(cell));
            let sequence = if is_positional {
                lengths.next().map(|length| (length, value.operands.clone()))
            } else {
                None
            };
            let is_assumed = matches!(value.head, Head::Symbol(symbol) if assumed.contains(&symbol));
            let owner = owner.as_ref().map(|owner| self.at(owner, parameters, &value.operands));
            family.totals.push(Total {
                value,
                summand,
                is_count: *is_count,
                signs,
                sequence,
                owner,
                is_assumed,
            });
            family.totals.truncate(MAX_SUMS);
        }
        families
    }

    /// Returns the constants and the closed reads of a type among some `applications`, the constants first.
    fn elements_of(&self, ty: &Type, applications: &[Term]) -> Vec<Term> {
        let mut constants = Vec::new();
        let mut reads = Vec::new();
        let mut example = None;
        for term in applications {
            match self.meaning(term) {
                Some(Meaning::Example(owner)) if ty.component() == Some(*owner) => {
                    example = Some(term.clone())
                }
                Some(Meaning::Constant(declared)) if declared.domain == ty.domain => {
                    constants.push(term.clone())
                }
                Some(Meaning::Variable(id))
                    if self.protocol.variables[*id].ty.domain == ty.domain && is_closed(term) =>
                {
                    reads.push(term.clone());
                }
                _ => {}
            }
        }
        // Any other component shows as well that the type is not empty.
        if constants.is_empty() {
            reads.extend(example);
        }
        [constants, reads].concat()
    }

    /// Returns the elements at which a summand reads what the query assigns or reads, and the components that it names.
    fn named(
        &self,
        family: &Family,
        applications: &[Term],
        further: &[Term],
        wanted: SumAxioms,
    ) -> Vec<Vec<Term>> {
        let mut reads = Vec::new();
        for sum in &family.totals {
            sum.summand.visit(&mut |part| {
                let position = |name: &Name| part.operands.iter().position(|operand| *operand == name.term());
                if let Some(positions) = family.names.iter().map(position).collect::<Option<Vec<_>>>() {
                    add_new(&mut reads, (part.head.clone(), positions));
                }
            });
        }

        let mut named = Vec::new();
        for term in applications.iter().filter(|term| is_closed(term)) {
            for (_, positions) in reads.iter().filter(|(head, _)| *head == term.head) {
                add_new(
                    &mut named,
                    positions.iter().map(|position| term.operands[*position].clone()).collect_vec(),
                );
            }
        }
        let are_positions = family.totals.iter().all(|sum| sum.sequence.is_some());
        if let [name] = &family.names[..]
            && (wanted.mixes_sequences || !are_positions)
        {
            for element in self.elements_of(&name.ty, applications) {
                add_new(&mut named, vec![element]);
            }
        }
        named.truncate(MAX_NAMED);
        if let [name] = &family.names[..] {
            let is_of_type =
                |term: &&Term| matches!(self.meaning(term), Some(Meaning::Constant(ty)) if *ty == name.ty);
            named.extend(further.iter().filter(is_of_type).take(MAX_FURTHER).map(|term| vec![term.clone()]));
        }
        named
    }

    /// Returns the sum of 1, if a family ranges over one component type.
    fn size_of(&mut self, family: &Family) -> Option<Total> {
        let [name] = &family.names[..] else { return None };
        let ty = name.ty.component()?;
        if !self.protocol.is_actor(&name.ty) {
            return None;
        }
        Some(Total {
            value: self.symbol(Meaning::Size(ty), Vec::new()),
            summand: integer(1),
            is_count: true,
            signs: BOTH.to_vec(),
            sequence: None,
            owner: None,
            is_assumed: false,
        })
    }

    /// If `step` may shift a sequence, as for `tail`, adds each sum over it again without its first summand.
    fn add_shifted(&mut self, family: &mut Family, step: &Step) {
        let [name] = &family.names[..] else { return };
        let in_loops = step.writes.iter().filter(|write| !write.path.loops.is_empty());
        let shifted = in_loops.flat_map(|write| self.variables_in(&write.value));
        let shifted = shifted.filter_map(|cell| self.protocol.length_of(cell)).collect_vec();

        for sum in family.totals.clone() {
            if sum.sequence.as_ref().is_some_and(|(length, _)| shifted.contains(length)) {
                let first = self.at(&sum.summand, &family.names, &[integer(0)]);
                let summand = self.at(&sum.summand, &family.names, &[total([name.term(), integer(1)])]);
                family.totals.push(Total { value: total([sum.value, times(-1, first)]), summand, ..sum });
            }
        }
    }
}

/// Adds the directions in which the applications of `symbol` must move so that `term` moves in this `direction`. That is
/// 1 for greater or true, -1 for smaller or false, and 0 for either.
fn add_signs(term: &Term, symbol: &Head, direction: i64, signs: &mut Vec<i64>) {
    if term.head == *symbol {
        BOTH.iter().filter(|sign| **sign != -direction).for_each(|sign| add_new(signs, *sign));
    }

    for (position, operand) in term.operands.iter().enumerate() {
        let slope = match &term.head {
            Head::Quantifier(..) => 1,
            Head::Operator(operator) => match (operator, position) {
                (Operator::Not | Operator::Less, 0) | (Operator::Arithmetic(Arithmetic::Subtract), 1) => -1,
                (Operator::If, 0) | (Operator::Equal | Operator::Arithmetic(Arithmetic::Modulo), _) => 0,
                (Operator::Arithmetic(Arithmetic::Divide), 1) => 0,
                (Operator::Arithmetic(Arithmetic::Multiply), _) => {
                    if let Head::Integer(factor) = term.operands[1 - position].head {
                        factor.signum()
                    } else {
                        0
                    }
                }
                _ => 1,
            },
            _ => 0,
        };
        add_signs(operand, symbol, direction * slope, signs);
    }
}

/// Whether a combination has two sums over sequences, other than the difference that a step makes to one.
fn mixes_sequences(combination: &[(i64, &Total)]) -> bool {
    let [(first_sign, first), (second_sign, second)] = combination else { return false };
    first.sequence.is_some()
        && second.sequence.is_some()
        && (first.sequence != second.sequence
            || first_sign == second_sign
            || first.is_assumed == second.is_assumed)
}

/// Lists the choices of up to `most` sums with a sign each, the shortest first.
fn combinations(totals: &[Total], most: usize) -> Vec<Vec<(i64, &Total)>> {
    let mut all = Vec::new();
    for count in 1..=most {
        for chosen in totals.iter().combinations(count) {
            all.extend(
                chosen
                    .into_iter()
                    .map(|sum| sum.signs.iter().map(move |sign| (*sign, sum)))
                    .multi_cartesian_product(),
            );
        }
    }
    all
}

/// Returns the constants that are worth subtracting from the summand of a `combination` over components. The query has
/// these `multiples` of their number.
fn offsets(combination: &[(i64, &Total)], multiples: &[i64]) -> Vec<i64> {
    let mut offsets = vec![0];
    if combination.iter().all(|(_, sum)| sum.is_count) {
        // Then the summand is positive only where it is greatest.
        add_new(&mut offsets, combination.iter().filter(|(sign, _)| *sign > 0).count() as i64 - 1);
    }
    if let [(sign, _)] = combination {
        multiples.iter().for_each(|multiple| add_new(&mut offsets, sign * multiple));
    }
    offsets
}

/// Returns 1, and the positive constants by which some `formulas` multiply `size`.
fn multiples(formulas: &[Term], size: &Term) -> Vec<i64> {
    let mut multiples = vec![1];
    for formula in formulas {
        formula.visit(&mut |part| {
            if part.head == Head::Operator(Operator::Arithmetic(Arithmetic::Multiply))
                && part.operands.contains(size)
            {
                for operand in part.operands.iter() {
                    if let Head::Integer(factor @ 1..) = operand.head {
                        add_new(&mut multiples, factor);
                    }
                }
            }
        });
    }
    multiples
}
