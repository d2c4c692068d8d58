//! Expands the quantifiers and the sums of a formula in one instance. Given a state too, that evaluates the formula.

use std::cell::Cell;
use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::{Instance, SlotId, State, component, reference, signature};
use paramcheck_rewriting_protocol::model::{Domain, NONE, Quantifier, Relation, Type, VariableId};
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_unfolding::enumerate::small_instances;
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_rewriting_unfolding::unfold::{bound_components, unfold};

use crate::export::{Export, Exported, Meaning, Sum, TOO_LARGE, operand_types};
use crate::term::{
    Bindings, Head, SymbolId, Term, all, any, at_most, choice, constant, equal, equal_tuples, integer,
    junction, total,
};

/// The maximum number of nodes that are visited or built for one formula.
const MAX_WORK: usize = 400_000;

/// The number of sizes whose instances are tried, from the smallest.
const SIZES: usize = 3;

/// The number of instances of each size.
const TREES: usize = 2;

/// The maximum number of the user's components in an instance.
pub(crate) const MAX_COMPONENTS: usize = 20;

/// The number of values of an opaque or ordered type that a quantifier tries.
const SORT_VALUES: i64 = 4;

/// The bound of the smallest instances.
const SMALL_BOUND: usize = 2;

/// An instance, with its values as the integers of the export.
pub(crate) struct Finite<'a> {
    pub(crate) instance: Instance<'a>,
    /// The user's components, from left to right.
    order: Vec<ComponentId>,
}

/// The values of the symbols that an instance leaves open.
pub(crate) struct Valuation<'a> {
    pub(crate) before: &'a State,
    /// The state that has the values of `any`.
    pub(crate) after: &'a State,
    pub(crate) constants: BTreeMap<SymbolId, Term>,
}

impl<'a> Export<'a> {
    /// Returns the nets of some small instances: first with small bounds, and then with bounds beyond the constants.
    pub(crate) fn small_nets(&self) -> Result<Vec<Net>, Stop> {
        let system = &*self.protocol.architecture;
        let components = system.without_bounds();
        let mut trees = Vec::new();
        for of_size in small_instances(&components, 0, self.budget).take(SIZES) {
            trees.extend(of_size?.1.take(TREES));
        }
        let trees = trees.iter().chain(self.table.deep_trees()).unique().collect_vec();

        let mut nets = Vec::new();
        for bounds in
            [system.bounds_from(SMALL_BOUND), system.beyond_constants(system.bounds_from(2 * SMALL_BOUND))]
                .iter()
                .dedup()
        {
            nets.extend(trees.iter().map(|&tree| {
                unfold(system, &system.with_initial_values(&system.with_bounds(tree.clone(), bounds)))
            }));
        }
        Ok(nets)
    }

    /// Lays out the instance of a net, unless it is too large.
    pub(crate) fn finite<'n>(&self, net: &'n Net) -> Option<Finite<'n>>
    where
        'a: 'n,
    {
        let errors = self.properties.iter().filter_map(|property| match property.goal {
            SafetyGoal::Condition(error) => Some(error),
            SafetyGoal::Fault => None,
        });
        let mut signature = signature(self.protocol, errors);
        signature.relations.extend([TreeRelation::Left, TreeRelation::Above]);
        let instance = Instance::new(self.protocol, net, &signature, self.budget).ok()?;

        let components = net.components().indices().filter(|id| !instance.is_value_sort(*id)).collect_vec();
        if components.len() > MAX_COMPONENTS {
            return None;
        }
        let is_left = |left, right| instance.holds(Relation::Tree(TreeRelation::Left), &[left, right]);
        let position = |id: &ComponentId| components.iter().filter(|other| is_left(**other, *id)).count();
        let order = components.iter().copied().sorted_by_key(position).collect();
        Some(Finite { instance, order })
    }
}

impl Finite<'_> {
    /// Returns the term for a value of the instance.
    pub(crate) fn term(&self, value: i64, ty: &Type) -> Term {
        let protocol = self.instance.protocol;
        match component(value) {
            Some(id) if protocol.is_actor(ty) => {
                integer(self.order.iter().take_while(|other| **other != id).count() as i64)
            }
            Some(_) if protocol.is_value_sort(ty) => integer(value - self.instance.zero(ty)),
            _ => constant(value, ty),
        }
    }

    /// The inverse of [`Finite::term`]. Returns `None` unless `term` is a value of `ty` in the instance.
    pub(crate) fn value(&self, term: &Term, ty: &Type) -> Option<i64> {
        let protocol = self.instance.protocol;
        match term.head {
            Head::Truth(value) if *ty == Type::BOOL => Some(value.into()),
            Head::Integer(NONE) if ty.is_optional => Some(NONE),
            Head::Integer(position) if protocol.is_actor(ty) => {
                let id = *self.order.get(usize::try_from(position).ok()?)?;
                (ty.component() == Some(self.instance.type_of(id))).then(|| reference(id))
            }
            Head::Integer(number) if protocol.is_value_sort(ty) => self.instance.reference_to(ty, number),
            Head::Integer(value) if ty.sort().is_some() => (value >= 0).then_some(value),
            Head::Integer(value) => ty.contains(value).then_some(value),
            _ => None,
        }
    }

    /// Returns the values of a type that is not a sort.
    pub(crate) fn terms<'t>(&'t self, ty: &'t Type) -> impl Iterator<Item = Term> + Clone + 't {
        self.instance.values(ty).map(|value| self.term(value, ty))
    }

    /// Returns the formula that `term` is a value of `ty` in the instance.
    pub(crate) fn contains(&self, term: &Term, ty: &Type) -> Term {
        let between = |low, high| all([at_most(low, term.clone()), at_most(term.clone(), high)]);
        match ty.domain {
            Domain::Range { low, high } => between(integer(low), integer(high)),
            Domain::Sort(_) => at_most(integer(if ty.is_optional { NONE } else { 0 }), term.clone()),
            _ if self.instance.protocol.is_unbounded_number(ty) => {
                let (first, last) = self.instance.numbers(ty).into_inner();
                between(self.term(first, ty), self.term(last, ty))
            }
            _ => any(self.terms(ty).map(|value| equal(term.clone(), value))),
        }
    }

    /// Returns the components that get the initial values at this position of the overrides.
    fn marked(&self, mark: usize) -> Vec<Term> {
        let protocol = self.instance.protocol;
        let tree = self.instance.net.tree();
        let mut marked = Vec::new();
        for (node, bound) in tree.nodes.iter().zip_eq(bound_components(&protocol.architecture, tree)) {
            for (_, created) in protocol.overrides[mark].atoms.iter().filter(|(rule, _)| *rule == node.rule) {
                let id = bound[*created];
                marked.push(self.term(reference(id), &Domain::Component(self.instance.type_of(id)).into()));
            }
        }
        marked
    }

    /// Returns the owner and the indices of each slot.
    pub(crate) fn addresses(&self) -> IndexVec<SlotId, Vec<Term>> {
        let mut addresses = IndexVec::new();
        for slot in self.instance.slots.iter() {
            let values = slot.owner.map(reference).into_iter().chain(slot.indices.iter().copied());
            let types = operand_types(self.instance.protocol, slot.variable);
            addresses.push(values.zip_eq(&types).map(|(value, ty)| self.term(value, ty)).collect());
        }
        addresses
    }

    /// Returns a closed `formula` without quantifiers, sums and relations.
    pub(crate) fn unrolled(
        &self,
        export: &Export<'_>,
        formula: &Term,
        valuation: Option<&Valuation<'_>>,
    ) -> Exported<Term> {
        export.budget.check()?;
        Unroller { finite: self, export, valuation, work: Cell::new(0) }.term(formula, &mut Bindings::new())
    }
}

struct Unroller<'a> {
    finite: &'a Finite<'a>,
    export: &'a Export<'a>,
    valuation: Option<&'a Valuation<'a>>,
    work: Cell<usize>,
}

impl Unroller<'_> {
    fn term(&self, term: &Term, bindings: &mut Bindings) -> Exported<Term> {
        self.work.set(self.work.get() + 1);
        let unrolled = match &term.head {
            Head::Name(name) => name.value_in(bindings).expect("the formula is closed"),
            Head::Quantifier(quantifier, name) => {
                let mut cases = Vec::new();
                // Only the parameters of the steps in a deadlock have such a type.
                let values = match name.ty.sort() {
                    Some(_) => (0..SORT_VALUES).map(integer).collect_vec(),
                    None => self.finite.terms(&name.ty).collect(),
                };
                for value in values {
                    bindings.push((name.clone(), value));
                    cases.push(self.term(&term.operands[0], bindings)?);
                    bindings.pop();
                }
                junction(*quantifier == Quantifier::Forall, cases)
            }
            _ => {
                let operands =
                    term.operands.iter().map(|operand| self.term(operand, bindings)).try_collect()?;
                if let Head::Symbol(symbol) = term.head {
                    self.application(symbol, term.with(operands))?
                } else {
                    term.with(operands)
                }
            }
        };
        if self.work.get().max(unrolled.size) > MAX_WORK { Err(TOO_LARGE) } else { Ok(unrolled) }
    }

    /// Unrolls the application of `symbol` to operands that have been unrolled.
    fn application(&self, symbol: SymbolId, term: Term) -> Exported<Term> {
        let Finite { instance, order } = self.finite;

        Ok(match &self.export.symbols[symbol].meaning {
            Meaning::Variable(variable) => {
                self.element(*variable, term, self.valuation.map(|known| known.before))
            }
            Meaning::Choice(variable) => {
                self.element(*variable, term, self.valuation.map(|known| known.after))
            }
            Meaning::Constant(_) => {
                self.valuation.and_then(|known| known.constants.get(&symbol)).cloned().unwrap_or(term)
            }
            Meaning::Member(ty) => self.finite.contains(&term.operands[0], &Domain::Component(*ty).into()),
            Meaning::Size(ty) => integer(instance.size(*ty)),
            Meaning::Example(ty) => {
                self.finite.terms(&Domain::Component(*ty).into()).next().unwrap_or(integer(NONE))
            }
            Meaning::Mark(mark) => any(self
                .finite
                .marked(*mark)
                .into_iter()
                .map(|marked| equal(term.operands[0].clone(), marked))),
            Meaning::Sum(sum) => self.sum(sum, &term.operands)?,
            Meaning::Relation(relation) => {
                let pairs = || order.iter().cartesian_product(order).map(|(from, to)| vec![*from, *to]);
                let tuples = match relation {
                    Relation::Link(link) => instance.links[*link].iter().cloned().sorted().collect_vec(),
                    _ => pairs().filter(|pair| instance.holds(*relation, pair)).collect(),
                };
                let position = |id: &ComponentId| {
                    self.finite.term(reference(*id), &Domain::Component(instance.type_of(*id)).into())
                };
                any(tuples
                    .iter()
                    .map(|tuple| equal_tuples(&term.operands, &tuple.iter().map(position).collect_vec())))
            }
        })
    }

    fn sum(&self, sum: &Sum, arguments: &[Term]) -> Exported<Term> {
        let mut summands = Vec::new();
        for values in sum.names.iter().map(|name| self.finite.terms(&name.ty)).multi_cartesian_product() {
            let names = sum.parameters.iter().chain(&sum.names).cloned();
            summands.push(
                self.term(&sum.body, &mut names.zip_eq(arguments.iter().cloned().chain(values)).collect())?,
            );
        }
        Ok(total(summands))
    }

    /// Unrolls the `read` of an element of `variable`. One beyond the bounds has its initial value.
    fn element(&self, variable: VariableId, read: Term, state: Option<&State>) -> Term {
        let finite = self.finite;
        let protocol = finite.instance.protocol;
        let declared = &protocol.variables[variable];
        let types = operand_types(protocol, variable);
        let operands = || read.operands.iter().zip_eq(&types);

        if let Some(state) = state
            && let Some(values) =
                operands().map(|(operand, ty)| finite.value(operand, ty)).collect::<Option<Vec<_>>>()
            && let (owner, indices) = values.split_at(usize::from(declared.owner.is_some()))
            && let Some(slot) =
                finite.instance.slot(variable, owner.first().copied().and_then(component), indices)
        {
            return finite.term(state[slot], &declared.ty);
        }

        let Some(initial) = declared.initial.constant() else { return read };
        let unbounded = operands().filter(|(_, ty)| protocol.is_value_sort(ty));
        let is_within = all(unbounded.map(|(operand, ty)| finite.contains(operand, ty)));
        choice(is_within, read, constant(initial, &declared.ty))
    }
}
