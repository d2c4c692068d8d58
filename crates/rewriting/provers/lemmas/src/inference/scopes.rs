//! The prefixes of universal quantifiers that a lemma may have, and the tests and numbers that it may use below each.
//!
//! All expressions are ideal. The id of a name is its position, and those of a scope precede those of its sums.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::model::{
    Domain, Expr, ExprKind, LinkId, Local, LocalId, Protocol, Relation, Statement, Type, VariableId, build,
    is_same,
};
use paramcheck_rewriting_protocol::print::expression::{Precedence, Printer};
use paramcheck_rewriting_ranking::Samples;
use paramcheck_rewriting_rules::component::TypeId;

use super::Cap;
use super::table::only_if;
use crate::terms::{constants, fillings, is_number, reads, with_range};

/// The maximum number of scopes, of the binders of sums in one, and of the tests or numbers below a binder.
const MAX_ITEMS: usize = 24;
const MAX_SCOPES: Cap = Cap { items: "prefixes of quantifiers", maximum: MAX_ITEMS };
const MAX_BINDERS: Cap = Cap { items: "kinds of sums", maximum: MAX_ITEMS };
const MAX_TESTS: Cap = Cap { items: "conditions", maximum: MAX_ITEMS };
const MAX_NUMBERS: Cap = Cap { items: "numbers", maximum: MAX_ITEMS };
const MAX_EXPRESSIONS: Cap = Cap { items: "comparisons or sums of the model", maximum: MAX_ITEMS };

/// The maximum number of ways in which the names of a scope replace those in an expression of the model.
const MAX_INSTANCES: Cap = Cap { items: "variants of each comparison or sum", maximum: 4 };

/// Some names with the values over which they range.
#[derive(Clone)]
pub(super) struct Binder {
    /// All names, beginning with those of the enclosing binder.
    pub(super) names: Vec<Local>,
    pub(super) guard: Expr,
    /// The components, and the fields of a member or an element.
    operands: Vec<Expr>,
}

/// The expressions that depend on the own names of a binder.
pub(super) struct Terms {
    pub(super) binder: Binder,
    pub(super) tests: Vec<Expr>,
    pub(super) numbers: Vec<Expr>,
}

/// A prefix of universal quantifiers.
pub(super) struct Scope {
    /// The prefix, with all expressions that need no further name.
    pub(super) own: Terms,
    /// The summands for each binder of a sum.
    pub(super) summands: Vec<Terms>,
    /// The comparisons of the model.
    pub(super) comparisons: Vec<Expr>,
    /// Whether the names have the same values in all states, and are few enough for laws.
    pub(super) has_laws: bool,
}

impl Binder {
    fn empty() -> Binder {
        Binder { names: Vec::new(), guard: build::truth(true), operands: Vec::new() }
    }

    /// Adds a name, and returns its value.
    fn bind(&mut self, ty: Type) -> Expr {
        let local = Local::new(LocalId::new(self.names.len()), String::new(), ty);
        self.names.push(local.clone());
        build::value(&local)
    }

    /// Returns a binder inside this one, for names of these types.
    fn with(&self, types: impl IntoIterator<Item = Type>) -> Binder {
        let mut inner = Binder { guard: build::truth(true), ..self.clone() };
        for ty in types {
            let value = inner.bind(ty);
            inner.operands.push(value);
        }
        inner
    }
}

/// The edges of one link from the components of one type to those of another.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Edges {
    link: LinkId,
    types: [TypeId; 2],
    /// Whether these are the paths of the link, rather than its edges.
    pub(super) are_paths: bool,
}

/// Returns the kinds of edges that the samples have, and the kinds of paths of which some have several edges.
pub(super) fn edges(samples: &Samples<'_>, budget: &Budget) -> Result<BTreeSet<Edges>, Stop> {
    let mut edges = BTreeSet::new();
    for (instance, _) in samples.graphs(budget)? {
        for (link, tuples) in instance.links.enumerate() {
            let pairs = tuples.iter().filter_map(|tuple| <[_; 2]>::try_from(&tuple[..]).ok()).collect_vec();
            for &[from, to] in &pairs {
                edges.insert(Edges {
                    link,
                    types: [from, to].map(|end| instance.type_of(end)),
                    are_paths: false,
                });
                for &[_, beyond] in pairs.iter().filter(|[start, _]| *start == to) {
                    edges.insert(Edges {
                        link,
                        types: [from, beyond].map(|end| instance.type_of(end)),
                        are_paths: true,
                    });
                }
            }
        }
    }
    Ok(edges)
}

/// The parts of a model from which scopes are built.
pub(super) struct Vocabulary<'a> {
    protocol: &'a Protocol,
    /// The comparisons of numbers in the steps and the properties.
    comparisons: Vec<&'a Expr>,
    sums: Vec<&'a Expr>,
    /// The computed values that steps assign to other variables than those which they read, such as `x.clock + DELAY`.
    values: Vec<&'a Expr>,
    edges: BTreeSet<Edges>,
    /// The numbers in the text.
    pub(super) constants: BTreeSet<i64>,
}

impl<'a> Vocabulary<'a> {
    /// Collects the parts of the steps, and of some `errors`.
    pub(super) fn new(protocol: &'a Protocol, mut errors: Vec<&'a Expr>, edges: BTreeSet<Edges>) -> Self {
        let mut values = Vec::new();
        for body in protocol.actions.indices().map(|id| protocol.ideal_body(id)) {
            errors.push(&body.guard);
            Statement::visit(&body.block, &mut |statement| {
                errors.extend(statement.expressions());
                if let Statement::Assign { place, value: Some(value) } = statement
                    && value.contains(&|part| matches!(part.kind, ExprKind::Arithmetic(..)))
                    && is_number(protocol, &value.ty)
                    && !value.mentions(|read| read == place.variable)
                {
                    values.push(value);
                }
            });
        }
        errors.extend(&protocol.value_sorts.ideal_initial);

        let mut vocabulary = Vocabulary {
            protocol,
            comparisons: Vec::new(),
            sums: Vec::new(),
            values,
            edges,
            constants: BTreeSet::new(),
        };
        for expression in errors {
            expression.visit(&mut |part| match &part.kind {
                ExprKind::Compare(_, sides) if is_number(protocol, &sides[0].ty) => {
                    vocabulary.comparisons.push(part)
                }
                ExprKind::Sum(..) => vocabulary.sums.push(part),
                ExprKind::Constant(value) if is_number(protocol, &part.ty) => {
                    vocabulary.constants.insert(*value);
                }
                _ => {}
            });
        }

        let declared = protocol.variables.enumerate().map(|(id, variable)| (id, &variable.initial));
        let given = protocol
            .overrides
            .iter()
            .flat_map(|brackets| &brackets.values)
            .map(|(id, initial)| (*id, initial));
        for (_, initial) in declared
            .chain(given)
            .filter(|(id, _)| is_number(protocol, &protocol.variables[*id].ty) && !protocol.is_auxiliary(*id))
        {
            vocabulary.constants.extend(initial.constant());
        }
        vocabulary
    }

    /// Returns the scopes, those with fewer quantifiers first. Adds the `caps` that it reaches.
    pub(super) fn scopes(&self, caps: &mut BTreeSet<Cap>) -> Vec<Scope> {
        let empty = Binder::empty();
        let singles = self.components(&empty);
        let pairs = singles.iter().flat_map(|single| self.components(single)).collect_vec();
        let mut binders =
            [&empty].into_iter().chain(&singles).map(|binder| (binder.clone(), true)).collect_vec();

        // A solver cannot lift a lemma about edges to paths. So the one about paths is preferred, which implies it.
        for edges in self.edges.iter().sorted_by_key(|edges| !edges.are_paths) {
            let pair = empty.with(edges.types.map(|ty| Domain::Component(ty).into()));
            let relation =
                if edges.are_paths { Relation::Closure(edges.link) } else { Relation::Link(edges.link) };
            let guard = build::condition(ExprKind::Related(relation, pair.operands.clone()));
            binders.push((Binder { guard, ..pair }, true));
        }

        let mut others = Vec::new();
        for outer in [&empty].into_iter().chain(&singles).chain(&pairs) {
            let members = self.collections(outer, caps).into_iter();
            others.extend(
                members.filter(|binder| outer.names.iter().all(|name| binder.guard.uses(&[name.id]))),
            );
        }
        for pair in pairs {
            let [first, second] = [0, 1].map(|position| pair.operands[position].clone());
            if first.ty == second.ty {
                others.push(Binder { guard: build::compare(first, Comparison::NotEqual, second), ..pair });
            } else if first.ty.component() < second.ty.component() {
                others.push(pair);
            }
        }

        binders.extend(others.into_iter().map(|binder| (binder, false)));
        MAX_SCOPES.apply(&mut binders, caps);
        binders.into_iter().map(|(binder, has_laws)| self.scope(binder, has_laws, caps)).collect()
    }

    /// Returns the scope of one component of type `ty`, with a sum over each kind of its neighbors.
    pub(super) fn neighborhood(&self, ty: TypeId, caps: &mut BTreeSet<Cap>) -> Scope {
        let own = Binder::empty().with([Domain::Component(ty).into()]);
        let mut summands = Vec::new();
        for (edges, end) in self.edges.iter().filter(|edges| !edges.are_paths).cartesian_product([0, 1]) {
            if edges.types[end] == ty {
                let inner = own.with([Domain::Component(edges.types[1 - end]).into()]);
                let ends = vec![inner.operands[end].clone(), inner.operands[1 - end].clone()];
                let guard = build::condition(ExprKind::Related(Relation::Link(edges.link), ends));
                summands.push(self.terms(Binder { guard, ..inner }, 1, caps));
            }
        }
        Scope { own: self.terms(own, 0, caps), summands, comparisons: Vec::new(), has_laws: true }
    }

    fn scope(&self, binder: Binder, has_laws: bool, caps: &mut BTreeSet<Cap>) -> Scope {
        let mut summands = Vec::new();
        let is_path = matches!(binder.guard.kind, ExprKind::Related(Relation::Closure(_), _));
        if has_laws && !is_path {
            let mut binders = [self.components(&binder), self.collections(&binder, caps)].concat();
            MAX_BINDERS.apply(&mut binders, caps);
            for inner in binders {
                summands.push(self.terms(inner, binder.names.len(), caps));
            }
        }

        let comparisons = self.instances(&self.comparisons, &binder, caps);
        let mut own = self.terms(binder, usize::MAX, caps);
        for sum in self.instances(&self.sums, &own.binder, caps) {
            own.numbers.push(with_range(self.protocol, sum));
        }
        // Along a link, such a value often bounds a number of the neighbor.
        if !self.edges.is_empty() {
            for value in self.instances(&self.values, &own.binder, caps) {
                own.numbers.push(with_range(self.protocol, value));
            }
        }
        for Binder { names, .. } in self.components(&Binder::empty()) {
            own.numbers
                .extend(names[0].ty.component().map(|ty| self.protocol.size_of(ty, own.binder.guard.span)));
        }
        Scope { own, summands, comparisons, has_laws }
    }

    /// Returns a binder inside `outer` for each type of the user's components.
    fn components(&self, outer: &Binder) -> Vec<Binder> {
        let types = self.protocol.architecture.types.indices().map(|ty| Type::from(Domain::Component(ty)));
        types.filter(|ty| self.protocol.is_actor(ty)).map(|ty| outer.with([ty])).collect()
    }

    /// Returns a binder inside `outer` for each sequence and each set that it can name. A set of components is only a test.
    fn collections(&self, outer: &Binder, caps: &mut BTreeSet<Cap>) -> Vec<Binder> {
        let protocol = self.protocol;
        let mut binders = Vec::new();
        for variable in protocol.variables.indices() {
            let names = protocol.operand_names(variable);
            if let Some(cells) = protocol.cells(variable) {
                for address in fillings(&names, &outer.operands, caps) {
                    binders.push(self.elements(outer, variable, cells, &address));
                }
            } else if let Some(fields) = protocol.member_fields(variable) {
                let (address, member) = names.split_at(names.len() - fields.len());
                if matches!(member, [only] if protocol.is_actor(&only.ty)) {
                    continue;
                }
                for address in fillings(address, &outer.operands, caps) {
                    let inner = outer.with(member.iter().map(|field| field.ty.clone()));
                    let guard = build::read(
                        protocol,
                        variable,
                        [&address, &inner.operands[outer.operands.len()..]].concat(),
                    );
                    binders.push(Binder { guard, ..inner });
                }
            }
        }
        binders
    }

    /// Returns the binder for the positions of the sequence with this `address`.
    fn elements(&self, outer: &Binder, length: VariableId, cells: &[VariableId], address: &[Expr]) -> Binder {
        let protocol = self.protocol;
        let mut inner = outer.clone();
        let position = inner.bind(protocol.variables[length].ty.clone());
        for &cell in cells.iter().filter(|cell| protocol.enclosing_value(**cell).is_none()) {
            let mut field = build::read(protocol, cell, [address, std::slice::from_ref(&position)].concat());
            field.ty.is_optional &=
                !protocol.type_lemmas.iter().any(|lemma| lemma.mentions(|read| read == cell));
            inner.operands.push(field);
        }
        Binder {
            guard: build::compare(
                position,
                Comparison::Less,
                build::read(protocol, length, address.to_vec()),
            ),
            ..inner
        }
    }

    /// Returns the tests and the numbers that use some name of `binder` from position `first` on, if it has such a name.
    fn terms(&self, binder: Binder, first: usize, caps: &mut BTreeSet<Cap>) -> Terms {
        let protocol = self.protocol;
        let mut values = binder.operands.clone();
        for variable in protocol.variables.indices() {
            let is_record_set = protocol.member_fields(variable).is_some_and(|fields| fields.len() > 1);
            if protocol.is_auxiliary(variable) || is_record_set {
                continue;
            }
            match protocol.enclosing_value(variable) {
                None => values.extend(reads(protocol, variable, &binder.operands, caps)),
                // An optional number often stands for a message on a link. It counts as 0 while it is absent.
                Some(flag) if !self.edges.is_empty() && self.is_optional_number(variable, flag) => {
                    let [flags, numbers] =
                        [flag, variable].map(|id| reads(protocol, id, &binder.operands, caps));
                    for (is_present, number) in flags.into_iter().zip_eq(numbers) {
                        values.push(only_if(is_present, with_range(protocol, number)));
                    }
                }
                Some(_) => {}
            }
        }

        let mut tests = values.iter().flat_map(|value| self.tests(value)).collect_vec();
        for [left, right] in values.iter().filter(|value| protocol.is_actor(&value.ty)).array_combinations() {
            if left.ty.domain == right.ty.domain {
                tests.push(build::equal(right.clone(), left.clone()));
            }
        }
        values.retain(|value| is_number(protocol, &value.ty));
        let mut numbers = values.into_iter().map(|number| with_range(protocol, number)).collect_vec();

        let own = binder.names.iter().skip(first).map(|name| name.id).collect_vec();
        for (list, cap) in [(&mut tests, MAX_TESTS), (&mut numbers, MAX_NUMBERS)] {
            list.retain(|term| own.is_empty() || term.uses(&own));
            cap.apply(list, caps);
        }
        Terms { binder, tests, numbers }
    }

    /// Whether `variable` is a number that is present exactly if `flag` is true.
    fn is_optional_number(&self, variable: VariableId, flag: VariableId) -> bool {
        let [own, outer] = [variable, flag].map(|id| &self.protocol.variables[id]);
        is_number(self.protocol, &own.ty) && outer.ty == Type::BOOL && own.indices == outer.indices
    }

    /// Returns the tests of a single value.
    fn tests(&self, value: &Expr) -> Vec<Expr> {
        let is = |comparison, other| build::compare(value.clone(), comparison, other);
        match &value.ty.domain {
            Domain::Bool => vec![value.clone(), build::not(value.clone())],
            Domain::Enumeration(_) => constants(&value.ty)
                .into_iter()
                .map(|symbol| is(Comparison::Equal, build::constant(symbol, &value.ty)))
                .collect(),
            _ if value.ty.is_optional => vec![is(Comparison::NotEqual, build::none())],
            _ if self.protocol.is_signed(&value.ty) => [Comparison::Less, Comparison::Greater]
                .map(|sign| is(sign, build::constant(0, &value.ty)))
                .to_vec(),
            _ => Vec::new(),
        }
    }

    /// Replaces the free names of some `expressions` of the model by operands of `binder`, and numeric ones also by 0.
    fn instances(&self, expressions: &[&Expr], binder: &Binder, caps: &mut BTreeSet<Cap>) -> Vec<Expr> {
        let mut instances: Vec<Expr> = Vec::new();
        for &expression in expressions {
            let mut shifted = expression.clone();
            shifted.shift_names(binder.names.len());
            let mut free = shifted.free_names();
            free.sort_keys();

            let choices = free.values().map(|Expr { ty, .. }| {
                let zero = is_number(self.protocol, ty).then(|| build::constant(0, ty));
                binder.operands.iter().filter(|operand| operand.ty == *ty).cloned().chain(zero).collect_vec()
            });
            let mut variants =
                choices.multi_cartesian_product().take(MAX_INSTANCES.maximum + 1).collect_vec();
            MAX_INSTANCES.apply(&mut variants, caps);
            for values in variants {
                let mut instance = shifted.clone();
                substitute(&mut instance, &free.keys().copied().zip_eq(values).collect());
                let has_text =
                    Printer::new(self.protocol, &binder.names).text(&instance, Precedence::Binder).is_some();
                if has_text && !instances.iter().any(|known| is_same(known, &instance, &[])) {
                    instances.push(instance);
                }
            }
        }
        MAX_EXPRESSIONS.apply(&mut instances, caps);
        instances
    }
}

fn substitute(expression: &mut Expr, values: &BTreeMap<LocalId, Expr>) {
    match &expression.kind {
        ExprKind::Local(id) if let Some(value) = values.get(id) => *expression = value.clone(),
        _ => expression.operands_mut().into_iter().for_each(|operand| substitute(operand, values)),
    }
}
