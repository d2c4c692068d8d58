//! Proposes the sets of an argument. Any set is sound, so these are only heuristics.
//!
//! The sets of components come in this order:
//!
//! 1. the hints;
//! 2. the tests of one variable for one value;
//! 3. the components before or after the target of a reference, in an order from history;
//! 4. the guards, their conjuncts, and the conditions of the branches of each block;
//! 5. pairs of a test of a subject and a test of a shared variable;
//! 6. comparisons of ordered values;
//! 7. the tests of the target of a reference;
//! 8. equations between two variables of one type, unless `--skip ranking/equations` is given.
//!
//! An action with `each` may fire forever for old messages. If none of its usual sets is plausible, they are restricted by `k == a`,
//! where `k` is a number among the parameters and `a` is a stored one. If that fails too, `k >= a` and then `k > a` are tried.

pub(crate) mod deadlines;
mod links;
mod numbers;

use std::slice;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_certificate::data::ranking::Set;
use paramcheck_rewriting_protocol::model::build::{
    all, any, choice, compare, constant, equal, exists, fits, having, none, not, read, value,
};
use paramcheck_rewriting_protocol::model::hints::HintedSet;
use paramcheck_rewriting_protocol::model::{
    Action, Domain, Expr, ExprKind, Local, LocalId, Protocol, Statement, Type, Variable, VariableId,
};
use paramcheck_rewriting_protocol::print::expression::{Precedence, Printer, name};
use paramcheck_rewriting_translation::monitor::{Condition, FairAction, Monitor, Rewriter};

use self::deadlines::Deadline;
pub(crate) use self::links::direction;
use self::numbers::Limit;
use crate::tuning::equations::MAX_EQUATIONS;
use crate::tuning::sets::{MAX_ARITY, MAX_SETS, MAX_VALUES};
use crate::tuning::targets::MAX_TARGET_TESTS;

/// The condition of the set of all tuples.
pub(crate) const ALL: &str = "true";

/// The kinds of candidates that are switched off.
#[derive(Clone, Copy, Default)]
pub struct Skipped {
    /// The invariants that conserve a sum on each edge of a link.
    pub conservation: bool,
    /// The sets up to a deadline, and the choices on one side of it.
    pub deadlines: bool,
    /// The equations between two variables.
    pub equations: bool,
}

/// A condition on some components.
pub(crate) struct Template {
    pub(crate) names: Vec<Local>,
    pub(crate) body: Expr,
}

fn finite_values(ty: &Type) -> Vec<Expr> {
    let values = match &ty.domain {
        Domain::Bool => vec![0, 1],
        Domain::Range { low, high } => (*low..=*high).take(MAX_VALUES).collect(),
        Domain::Enumeration(symbols) => symbols.iter().copied().take(MAX_VALUES).collect(),
        Domain::Component(_) | Domain::Sort(_) | Domain::Subset(_) | Domain::Empty => Vec::new(),
    };
    values.into_iter().map(|value| constant(value, ty)).collect()
}

/// Adds a name of a type, and returns its value.
pub(crate) fn add_name(names: &mut Vec<Local>, ty: Type) -> Expr {
    names.push(Local::new(LocalId::new(names.len()), String::new(), ty));
    value(&names[names.len() - 1])
}

/// Returns a read of each element of a variable, with names for the operands that are components.
pub(crate) fn elements(protocol: &Protocol, id: VariableId) -> Vec<Template> {
    let variable = &protocol.variables[id];
    let owner = variable.owner.map(|owner| Type::from(Domain::Component(owner)));
    let mut names = Vec::new();
    let operands = owner.iter().chain(&variable.indices).map(|ty| match ty.component() {
        Some(_) => vec![add_name(&mut names, ty.clone())],
        None => finite_values(ty),
    });
    let choices = operands.multi_cartesian_product().take(MAX_VALUES);
    choices.map(|operands| Template { names: names.clone(), body: read(protocol, id, operands) }).collect()
}

/// Returns the comparisons of an element with one value.
pub(crate) fn value_tests(Template { names, body }: &Template) -> Vec<Template> {
    let test =
        |comparison, other| Template { names: names.clone(), body: compare(body.clone(), comparison, other) };
    let values = finite_values(&body.ty).into_iter();
    let mut tests = Vec::new();
    if body.ty.is_optional {
        tests.push(test(Comparison::Equal, none()));
    }
    match &body.ty.domain {
        Domain::Bool => tests.push(Template { names: names.clone(), body: body.clone() }),
        Domain::Range { .. } => tests.extend(values.skip(1).map(|bound| test(Comparison::AtLeast, bound))),
        Domain::Enumeration(_) => tests.extend(values.map(|symbol| test(Comparison::Equal, symbol))),
        Domain::Component(_) => {
            let mut names = names.clone();
            let target = add_name(&mut names, body.ty.domain.clone().into());
            tests.push(Template { names, body: equal(body.clone(), target) });
        }
        Domain::Sort(_) | Domain::Subset(_) | Domain::Empty => {}
    }
    tests
}

/// Returns a read of each of two variables without indices, and the names of their owners.
fn both(protocol: &Protocol, variables: [VariableId; 2]) -> (Vec<Local>, [Expr; 2]) {
    let mut names = Vec::new();
    let reads = variables.map(|id| {
        let owner =
            protocol.variables[id].owner.map(|owner| add_name(&mut names, Domain::Component(owner).into()));
        read(protocol, id, Vec::from_iter(owner))
    });
    (names, reads)
}

/// Returns the equations between two Booleans, enumerations or numbers of one type. They find the components that have seen
/// the current phase.
fn equation_tests(protocol: &Protocol, variables: &[VariableId]) -> Vec<Template> {
    let is_comparable = |id: &&VariableId| {
        let Variable { ty, indices, .. } = &protocol.variables[**id];
        let is_finite = matches!(ty.domain, Domain::Bool | Domain::Range { .. } | Domain::Enumeration(_));
        indices.is_empty() && (is_finite || protocol.is_unbounded_number(ty))
    };

    let mut tests = Vec::new();
    for [&left, &right] in variables.iter().filter(is_comparable).array_combinations() {
        if protocol.variables[left].ty.domain == protocol.variables[right].ty.domain {
            let (names, [first, second]) = both(protocol, [left, right]);
            tests.push(Template { names, body: equal(first, second) });
        }
    }
    tests.truncate(MAX_EQUATIONS);
    tests
}

/// Returns the comparisons between the values of two variables of an opaque or ordered type. They find the components
/// that are ahead of another, or that have not yet caught up with a version.
fn order_tests(protocol: &Protocol, [left, right]: [VariableId; 2]) -> Vec<Template> {
    let variables = [left, right].map(|id| &protocol.variables[id]);
    let Ok(Some(sort)) = variables
        .iter()
        .map(|variable| if variable.indices.is_empty() { variable.ty.sort() } else { None })
        .all_equal_value()
    else {
        return Vec::new();
    };

    let (names, [first, second]) = both(protocol, [left, right]);
    let test = |body| Template { names: names.clone(), body };
    if !protocol.sorts[sort].is_ordered {
        return if left <= right { vec![test(equal(first, second))] } else { Vec::new() };
    }

    let is_less = compare(first.clone(), Comparison::Less, second);
    let mut tests = vec![test(is_less.clone())];
    if first.ty.is_optional {
        tests.push(test(all([compare(first, Comparison::NotEqual, none()), is_less.clone()])));
    }

    if names.len() == 2 {
        for (free, bound) in names.iter().zip(names.iter().rev()) {
            tests.push(Template {
                names: vec![free.clone()],
                body: exists(slice::from_ref(bound), is_less.clone()),
            });
        }
    }
    tests
}

/// Removes the comparisons between constants, which switch parts of a model on and off.
fn folded(expression: &Expr) -> Expr {
    match &expression.kind {
        ExprKind::Not(inner) => not(folded(inner)),
        ExprKind::And(operands) => all(operands.iter().map(folded)),
        ExprKind::Or(operands) => any(operands.iter().map(folded)),
        ExprKind::Compare(comparison, sides) => compare(folded(&sides[0]), *comparison, folded(&sides[1])),
        ExprKind::If(parts) => {
            let [test, then, otherwise] = parts.each_ref().map(folded);
            choice(test, then, otherwise, &expression.ty)
        }
        _ => {
            let mut copy = expression.clone();
            for operand in copy.operands_mut() {
                *operand = folded(operand);
            }
            copy
        }
    }
}

/// Adds `path`, and its extensions by the tests that lead to each branch of `block`.
fn add_paths(path: Vec<Expr>, block: &[Statement], paths: &mut Vec<Vec<Expr>>) {
    paths.push(path.clone());
    for statement in block {
        let (test, then, otherwise) = match statement {
            Statement::If(test, then, otherwise) => (test, &then[..], &otherwise[..]),
            Statement::Assign { value: Some(Expr { kind: ExprKind::If(parts), .. }), .. } => {
                (&parts[0], &[][..], &[][..])
            }
            _ => continue,
        };
        add_paths([&path[..], slice::from_ref(test)].concat(), then, paths);
        add_paths([&path[..], &[not(test.clone())]].concat(), otherwise, paths);
    }
}

/// Returns the conjuncts of the guard of an action, and the conditions under which it takes each branch.
fn branch_tests(protocol: &Protocol, action: &Action) -> Vec<Template> {
    // The encoding of numbers nests the written guard in a further conjunction.
    let guard = if protocol.has_value_sorts() {
        folded(&action.body.guard)
    } else {
        all([action.body.guard.clone()])
    };
    let conjuncts = if let ExprKind::And(parts) = guard.kind { parts } else { vec![guard] };
    let mut paths = conjuncts.iter().map(|conjunct| vec![conjunct.clone()]).collect();
    add_paths(conjuncts, &action.body.block, &mut paths);
    let components = || action.parameters.iter().filter(|name| name.ty.component().is_some());
    let mut printer = Printer::numbered(protocol, components().map(|name| (name.id, 0)), 0);
    paths
        .into_iter()
        .map(|path| {
            let body =
                all(path.iter().map(folded).filter(|part| printer.text(part, Precedence::And).is_some()));
            let names =
                components().filter(|name| body.contains(&|part| part.is_local(name.id))).cloned().collect();
            Template { names, body }
        })
        .collect()
}

/// Returns the ways to give `names` distinct positions of their types in `scope`.
fn injections(names: &[Local], scope: &[Local]) -> Vec<Vec<usize>> {
    let choices = names.iter().map(|name| scope.iter().positions(|other| other.ty == name.ty).collect_vec());
    choices.multi_cartesian_product().take(MAX_SETS).filter(|numbers| numbers.iter().all_unique()).collect()
}

/// Returns the comparisons of a component with the target of a reference, in an order from history. They find the
/// components that a traversal has yet to pass.
fn cursor_tests(protocol: &Protocol, Template { names, body: cursor }: &Template) -> Vec<Template> {
    let ty = Type::from(cursor.ty.domain.clone());
    let mut names = names.clone();
    let other = add_name(&mut names, ty.clone());

    let mut tests = Vec::new();
    for order in protocol.histories.iter().map(|history| history.variable) {
        if protocol.variables[order].indices == [ty.clone(), ty.clone()] {
            for pair in [[cursor, &other], [&other, cursor]] {
                let precedes = read(protocol, order, pair.map(Expr::clone).into());
                tests.push(Template { names: names.clone(), body: all([fits(cursor, &ty), precedes]) });
            }
        }
    }
    tests
}

/// Applies each of `tests` that is about one component to the target of a reference. The results find the components
/// that hold a stale reference.
fn target_tests(protocol: &Protocol, reference: &Template, tests: &[Template]) -> Vec<Template> {
    let ty = Type::from(reference.body.ty.domain.clone());
    let mut applied = Vec::new();
    for Template { names, body } in
        tests.iter().filter(|test| matches!(&test.names[..], [only] if only.ty == ty))
    {
        let test = Condition { names: names.clone(), body: body.clone() };
        if let Ok(passes) = Rewriter::new(protocol).apply(&test, slice::from_ref(&reference.body)) {
            for value in [true, false] {
                let body = all([fits(&reference.body, &ty), having(value, passes.clone())]);
                applied.push(Template { names: reference.names.clone(), body });
            }
        }
    }
    applied
}

/// The sets for one monitor.
pub(crate) struct Candidates<'a> {
    monitor: &'a Monitor,
    values: Vec<Template>,
    /// The comparisons of opaque or ordered values.
    orders: Vec<Template>,
    /// The equations between other values.
    equations: Vec<Template>,
    /// The tests of cursors and of branches.
    compounds: Vec<Template>,
    /// The tests of the targets of references.
    targets: Vec<Template>,
    /// The stored natural numbers and lengths.
    numbers: Vec<Template>,
    deadlines: Vec<Deadline<'a>>,
}

impl<'a> Candidates<'a> {
    pub(crate) fn new(monitor: &'a Monitor) -> Self {
        let protocol = &monitor.protocol;
        let is_written = |id: &VariableId| {
            Some(*id) != monitor.history && !protocol.is_arithmetic(*id) && protocol.length_of(*id).is_none()
        };
        let variables = protocol.variables.indices().filter(is_written).collect_vec();
        let (mut numbers, elements): (Vec<_>, Vec<_>) = variables
            .iter()
            .flat_map(|id| elements(protocol, *id))
            .partition(|element| protocol.natural(&element.body.ty).is_some());
        numbers.retain(|number| {
            number.names.len() < MAX_ARITY && number.names.iter().all(|name| protocol.is_actor(&name.ty))
        });
        numbers.truncate(MAX_VALUES);

        let branches = protocol.actions.iter().flat_map(|action| branch_tests(protocol, action));
        let unbounded = protocol
            .variables
            .indices()
            .filter(|id| protocol.variables[*id].ty.sort().is_some())
            .take(MAX_VALUES)
            .collect_vec();
        let pairs = unbounded.iter().cartesian_product(&unbounded);
        let is_narrow = |template: &Template| template.names.len() <= MAX_ARITY;
        let values = elements.iter().flat_map(value_tests).filter(is_narrow).take(MAX_SETS).collect_vec();
        let targets = elements.iter().flat_map(|element| target_tests(protocol, element, &values));

        Candidates {
            monitor,
            targets: targets.filter(is_narrow).take(MAX_TARGET_TESTS).collect(),
            values,
            orders: pairs
                .flat_map(|(left, right)| order_tests(protocol, [*left, *right]))
                .take(MAX_SETS)
                .collect(),
            equations: equation_tests(protocol, &variables),
            compounds: elements
                .iter()
                .flat_map(|element| cursor_tests(protocol, element))
                .chain(branches)
                .filter(is_narrow)
                .take(MAX_SETS)
                .collect(),
            numbers,
            deadlines: Deadline::all(protocol),
        }
    }

    /// Removes the kinds of candidates that are switched off.
    pub(crate) fn without(mut self, skipped: Skipped) -> Self {
        if skipped.deadlines {
            self.deadlines.clear();
        }
        if skipped.equations {
            self.equations.clear();
        }
        self
    }

    fn set(&self, tuple: &[Local], condition: String) -> Set {
        let protocol = &self.monitor.protocol;
        let names = self.monitor.waiters().iter().chain(tuple).enumerate();
        let names = names.map(|(number, local)| {
            format!("{} in {}", name(protocol, number), protocol.type_name(&local.ty))
        });
        Set { names: names.collect(), condition }
    }

    /// Writes a template in every way in which its names can be distinct waiters or components of `tuple`.
    fn placings(&self, template: &Template, tuple: &[Local]) -> Vec<String> {
        let scope = [self.monitor.waiters(), tuple].concat();
        let choices = injections(&template.names, &scope).into_iter();
        choices.filter_map(|numbers| self.text(template, numbers, scope.len())).collect()
    }

    fn text(
        &self,
        template: &Template,
        numbers: impl IntoIterator<Item = usize>,
        next: usize,
    ) -> Option<String> {
        let numbers = template.names.iter().map(|name| name.id).zip(numbers);
        Printer::numbered(&self.monitor.protocol, numbers, next).text(&template.body, Precedence::And)
    }

    /// Returns the sets of all components that pass a test, the tests of the waiters themselves, and the sets of
    /// components that pass a test together with a waiter.
    fn ranks_of(&self, templates: &[Template]) -> Vec<Set> {
        let waiters = self.monitor.waiters().len();
        let general = templates.iter().filter_map(|template| {
            Some(self.set(&template.names, self.text(template, waiters.., waiters + template.names.len())?))
        });
        let special = templates.iter().flat_map(|template| self.placings(template, &[]));
        let mut sets = general.chain(special.map(|condition| self.set(&[], condition))).collect_vec();
        for template in templates.iter().filter(|template| template.names.len() == 2) {
            for tuple in template.names.chunks(1) {
                sets.extend(
                    self.placings(template, tuple).into_iter().map(|condition| self.set(tuple, condition)),
                );
            }
        }
        sets.into_iter().unique().collect()
    }

    /// Returns the sets that may be monotone and test one value.
    pub(crate) fn simple_ranks(&self) -> Vec<Set> {
        self.hinted_ranks().into_iter().chain(self.ranks_of(&self.values)).unique().collect()
    }

    /// Returns the ways to make each of `names` a distinct waiter or a component of a member. Each consists of the names of
    /// the member, and the number of each of `names`.
    fn roles(&self, names: &[Local]) -> Vec<(Vec<Local>, Vec<usize>)> {
        let waiters = self.monitor.waiters();
        let roles = names.iter().map(|name| {
            waiters.iter().positions(|waiter| waiter.ty == name.ty).map(Some).chain([None]).collect_vec()
        });

        let mut ways = Vec::new();
        for roles in
            roles.multi_cartesian_product().take(MAX_SETS).filter(|roles| roles.iter().flatten().all_unique())
        {
            let mut tuple = Vec::new();
            let mut numbers = Vec::new();
            for (name, waiter) in names.iter().zip(roles) {
                numbers.push(waiter.unwrap_or(waiters.len() + tuple.len()));
                tuple.extend(waiter.is_none().then(|| name.clone()));
            }
            ways.push((tuple, numbers));
        }
        ways
    }

    /// Returns the hinted sets, with each parameter as a waiter or as a component of a member.
    pub(crate) fn hinted_ranks(&self) -> Vec<Set> {
        self.hinted_with(|_, _| true)
    }

    /// Returns those of them that the user probably means: among the parameters of one type, the waiters come first, and in
    /// their order.
    pub(crate) fn intended_ranks(&self) -> Vec<Set> {
        self.hinted_with(|names, numbers| {
            let mut pairs = names.iter().zip(numbers).array_combinations();
            pairs.all(|[(left, earlier), (right, later)]| left.ty != right.ty || earlier < later)
        })
    }

    /// Returns the hinted sets in the [roles](Candidates::roles) that pass `test`. It gets their parameters and numbers.
    fn hinted_with(&self, test: impl Fn(&[Local], &[usize]) -> bool) -> Vec<Set> {
        let mut sets = Vec::new();
        for hint in &self.monitor.protocol.hinted_sets {
            for (tuple, numbers) in self.roles(&hint.condition.names) {
                if test(&hint.condition.names, &numbers) {
                    sets.push(self.set(&tuple, self.call(hint, &numbers)));
                }
            }
        }
        sets
    }

    /// Applies the hinted sets in every way to distinct waiters and components of `tuple`.
    fn hinted_choices(&self, tuple: &[Local]) -> Vec<String> {
        let scope = [self.monitor.waiters(), tuple].concat();
        let mut conditions = Vec::new();
        for hint in &self.monitor.protocol.hinted_sets {
            let choices = injections(&hint.condition.names, &scope);
            conditions.extend(choices.iter().map(|numbers| self.call(hint, numbers)));
        }
        conditions
    }

    fn call(&self, hint: &HintedSet, numbers: &[usize]) -> String {
        let arguments = numbers.iter().map(|number| name(&self.monitor.protocol, *number)).join(", ");
        if numbers.is_empty() { hint.name.clone() } else { format!("{}({arguments})", hint.name) }
    }

    /// Returns the other sets that may be monotone. Among them are the phases of a wait: two facts, of which one is about
    /// a waiter.
    pub(crate) fn compound_ranks(&self) -> Vec<Set> {
        let (shared, local): (Vec<_>, Vec<_>) =
            self.values.iter().partition(|template| template.names.is_empty());
        let [shared, local] = [shared, local].map(|templates| {
            templates.iter().flat_map(|template| self.placings(template, &[])).collect_vec()
        });
        let pairs = local.iter().cartesian_product(&shared).take(MAX_SETS);
        let mut sets =
            [self.intervals(Limit::Fixed), self.countdowns(), self.intervals(Limit::Changing)].concat();
        sets.extend(self.deadlines());
        sets.extend(self.prefixes());
        sets.extend(self.ranks_of(&self.compounds));
        sets.extend(pairs.map(|(first, second)| self.set(&[], format!("{first} & {second}"))));
        // A single comparison can decrease only once, which may suffice in small instances by coincidence.
        sets.extend(
            self.ranks_of(&self.orders)
                .into_iter()
                .sorted_by_key(|set| set.names.len() == self.monitor.waiters().len()),
        );
        sets.extend(self.ranks_of(&self.targets));
        sets.extend(self.ranks_of(&self.threshold_tests()));
        sets.extend(self.ranks_of(&self.equations));
        sets
    }

    /// Returns the equations between a component of `tuple` and a waiter.
    fn waiter_equations(&self, tuple: &[Local]) -> Vec<String> {
        let protocol = &self.monitor.protocol;
        let waiters = self.monitor.waiters();
        let pairs = (0..tuple.len())
            .cartesian_product(0..waiters.len())
            .filter(|&(component, waiter)| tuple[component].ty == waiters[waiter].ty);
        pairs
            .map(|(component, waiter)| {
                format!("{} == {}", name(protocol, waiters.len() + component), name(protocol, waiter))
            })
            .collect()
    }

    /// Returns the set of all choices of components for an action.
    pub(crate) fn all_choices(&self, action: &FairAction) -> Set {
        self.set(&action.enabled.names, ALL.to_owned())
    }

    /// Returns the choices of components for an action in which some are waiters, the set of all choices, the hinted
    /// ones, and then those in which a number has not passed a limit.
    pub(crate) fn simple_choices(&self, action: &FairAction) -> Vec<Set> {
        let tuple = &action.enabled.names;
        let equations = self.waiter_equations(tuple);
        let both = equations
            .iter()
            .array_combinations()
            .map(|[first, second]| format!("{first} & {second}"))
            .collect_vec();
        both.into_iter()
            .chain(equations)
            .chain([ALL.to_owned()])
            .chain(self.hinted_choices(tuple))
            .chain(self.limit_tests(tuple))
            .chain(self.neighbors(action))
            .map(|condition| self.set(tuple, condition))
            .collect()
    }

    /// Restricts each of `choices` by this `comparison` of a number among the arguments with a stored one.
    pub(crate) fn with_values(
        &self,
        action: &FairAction,
        choices: &[&Set],
        comparison: Comparison,
    ) -> Vec<Set> {
        let protocol = &self.monitor.protocol;
        let tuple = &action.enabled.names;
        let mut tests = Vec::new();
        for (position, argument) in tuple.iter().enumerate() {
            let member = name(protocol, self.monitor.waiters().len() + position);
            for number in self.numbers.iter().filter(|number| number.body.ty == argument.ty) {
                let texts = self.placings(number, tuple).into_iter();
                tests.extend(texts.map(|stored| format!("{member} {} {stored}", comparison.symbol())));
            }
        }

        let restricted =
            choices.iter().cartesian_product(&tests).map(|(choice, test)| match &*choice.condition {
                ALL => test.clone(),
                condition => format!("{condition} & {test}"),
            });
        restricted.take(MAX_SETS).map(|condition| self.set(tuple, condition)).collect()
    }

    /// Returns the choices of components for an action that pass or fail one test, and those of them with a waiter.
    pub(crate) fn compound_choices(&self, action: &FairAction) -> Vec<Set> {
        let tuple = &action.enabled.names;
        let mut sets = self.choices_by(self.values.iter().chain(&self.orders), tuple);

        // A step that tests a deadline in its block helps only on one side of it.
        let protocol = &self.monitor.protocol;
        let deadlines = self.deadlines.iter().filter_map(|deadline| deadline.test(protocol)).collect_vec();
        sets.extend(self.choices_by(deadlines.iter().chain(&self.equations), tuple));
        sets
    }

    fn choices_by<'t>(&self, templates: impl Iterator<Item = &'t Template>, tuple: &[Local]) -> Vec<Set> {
        let tests = templates
            .cartesian_product([true, false])
            .flat_map(|(Template { names, body }, value)| {
                self.placings(&Template { names: names.clone(), body: having(value, body.clone()) }, tuple)
            })
            .collect_vec();
        let with_waiter = self
            .waiter_equations(tuple)
            .into_iter()
            .cartesian_product(&tests)
            .map(|(equation, test)| format!("{equation} & {test}"));
        tests
            .iter()
            .cloned()
            .chain(with_waiter)
            .take(MAX_SETS)
            .map(|condition| self.set(tuple, condition))
            .collect()
    }
}
