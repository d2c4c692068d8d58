//! Translates the declarations of a file, and checks their names and types. Each reports only its first error.
//!
//! Variables are translated last, because their types and initial values depend on the rest of the file.

mod arithmetic;
mod formula;
mod outsider;
mod transition;

use std::collections::{BTreeMap, BTreeSet};

use formula::{Predicate, within_limit};
use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::numbers::{Number, NumberType, Numbers};
use paramcheck_rewriting_syntax::ast::data::{self, Quantifier, SafetyKind, Type, TypeBody};
use paramcheck_rewriting_syntax::ast::{Component, ComponentItem, Item, Model};
use paramcheck_rewriting_syntax::vocabulary::Keyword;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::names::Names;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::reading::{Ident, MAX_DIAGNOSTICS, Spelled};
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::build::{self, PROC, ident};
use crate::syntax::{Condition, Declaration, DeclarationKind, Formula, FormulaKind, Term, Variable};
use crate::{Abstraction, Section, invalid, unsupported};

/// The words of rewriting systems that are not reserved, but that would be confusing or ambiguous as names.
const WORDS: [&str; 23] = [
    "above",
    "all",
    "always",
    "and",
    "any",
    "below",
    "bool",
    "deadlock",
    "local_deadlock",
    "eventually",
    "fault",
    "for",
    "left",
    "no",
    "none",
    "of",
    "or",
    "other",
    "right",
    "self",
    "some",
    "within",
    "wsks",
];

type Translation<T> = Result<T, Diagnostic>;

/// A type of Cubicle, by its name.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Sort<'a>(&'a str);

impl Sort<'_> {
    const BOOL: Sort<'static> = Sort("bool");
    const INT: Sort<'static> = Sort("int");
    const PROC: Sort<'static> = Sort("proc");
    const REAL: Sort<'static> = Sort("real");

    fn translated(self, span: Span) -> Type {
        let name = match self {
            Sort::PROC => PROC.to_owned(),
            Sort::BOOL => self.0.to_owned(),
            _ => unreserved(self.0),
        };
        Type::Named(ident(name, span))
    }
}

/// The meaning of a capitalized name.
#[derive(Clone, Copy)]
enum Global<'a> {
    Constructor(Sort<'a>),
    Variable(&'a Variable),
}

/// The uses of `int`, which determine the finite type that replaces it.
#[derive(Default)]
struct Integers {
    constants: BTreeSet<i64>,
    /// Whether some variable gets an arbitrary integer.
    are_arbitrary: bool,
    /// Whether there is a comparison in which neither side is a number.
    are_compared: bool,
}

/// The symbol tables, and the facts that the translation of the variables needs.
#[derive(Default)]
struct Translator<'a> {
    sorts: FxHashSet<Sort<'a>>,
    globals: FxHashMap<&'a str, Global<'a>>,
    predicates: FxHashMap<&'a str, Predicate<'a>>,
    /// The translated items with their offsets.
    items: Vec<(usize, Item)>,
    /// The constants that `init` gives to variables. The outsider has `None`.
    initial_values: FxHashMap<&'a str, Option<&'a Term>>,
    /// The variable that `init` lets differ from every process. Its value is then `none`.
    outsider: Option<&'a Ident>,
    /// Whether some variable gets an arbitrary value of type `proc`.
    chooses_processes: bool,
    /// A comparison of processes by order.
    order: Option<Span>,
    /// An array index that may be the value of a variable, and hence the outsider.
    variable_index: Option<Span>,
    integers: Integers,
    /// The types of numbers that ordered values over-approximate, with their constants.
    approximated: BTreeMap<NumberType, BTreeSet<Number>>,
    numbers: Numbers,
    abstraction: Abstraction,
    /// The number of definitions that predicates have become.
    definitions: usize,
    /// The work that is not linear in the size of the file: pairs of local names, and copies at uses of predicates.
    growth: usize,
    /// The depth of the current formula, including those of the predicates that led to it.
    depth: usize,
}

/// Translates a file that has no syntax errors.
pub(crate) fn translate(file: &[Declaration]) -> Result<(Model, Numbers, Abstraction), Vec<Diagnostic>> {
    // The translation of a number depends on the whole file. The first round finds the types that need ordered values,
    // and the second finds all their constants. A round that finds nothing new is consistent.
    let mut approximated = BTreeMap::new();
    loop {
        let mut translator = Translator {
            sorts: [Sort::BOOL, Sort::INT, Sort::PROC, Sort::REAL].into_iter().collect(),
            globals: ["True", "False"]
                .into_iter()
                .map(|name| (name, Global::Constructor(Sort::BOOL)))
                .collect(),
            approximated: approximated.clone(),
            ..Translator::default()
        };
        let model = round(&mut translator, file)?;
        if translator.approximated == approximated {
            return Ok((model, translator.numbers, translator.abstraction));
        }
        approximated = translator.approximated;
    }
}

fn round<'a>(translator: &mut Translator<'a>, file: &'a [Declaration]) -> Result<Model, Vec<Diagnostic>> {
    each(file, |declaration| translator.declare(declaration))?;
    let mut actions = Names::unrestricted();
    let mut counts = FxHashMap::<&str, usize>::default();
    each(file, |Declaration { kind, span }| {
        translator.depth = 0;
        let item = match kind {
            DeclarationKind::Init(condition) => return translator.init(condition),
            DeclarationKind::Property(keyword, condition) => {
                let number = counts.entry(&keyword.text).or_default();
                *number += 1;
                translator.property(
                    ident(property_name(&keyword.text, *number), keyword.span),
                    condition,
                    *span,
                )?
            }
            DeclarationKind::Transition(transition) => {
                let name = ident(actions.take(&unreserved(&transition.name.text)), transition.name.span);
                let behavior = translator.behavior(&name.text, transition)?;
                Item::Action(data::Action { name, behavior, span: *span })
            }
            _ => return Ok(()),
        };
        translator.items.push((span.start, item));
        Ok(())
    })?;
    translator.finish(file).map_err(|error| vec![error])
}

/// Returns the name of the property with this `number`, from 1, among those that are declared with `keyword`.
pub(crate) fn property_name(keyword: &str, number: usize) -> String {
    format!("{keyword}{number}")
}

/// Runs `pass` on each declaration, and collects the errors.
fn each<'a>(
    file: &'a [Declaration],
    pass: impl FnMut(&'a Declaration) -> Translation<()>,
) -> Result<(), Vec<Diagnostic>> {
    let mut errors = file.iter().map(pass).filter_map(Result::err).take(MAX_DIAGNOSTICS).collect_vec();
    // A predicate repeats its error at each use.
    errors.sort_by_key(Diagnostic::span);
    errors.dedup();
    if errors.is_empty() { Ok(()) } else { Err(errors) }
}

/// Adds a prime to a name that is a word of rewriting systems. Names in Cubicle have no primes.
fn unreserved(name: &str) -> String {
    if Keyword::find(name).is_some() || WORDS.contains(&name) { format!("{name}'") } else { name.to_owned() }
}

fn declared_twice(name: &Ident) -> Diagnostic {
    invalid(format!("`{}` is declared twice", name.text), name.span, "rename one of them")
}

fn unknown<'n>(what: &str, name: &Ident, known: impl Iterator<Item = &'n str>) -> Diagnostic {
    /// The maximum length of the names that are compared, which takes quadratic time.
    const MAX_COMPARED: usize = 100;
    let known = known.filter(|known| known.len().max(name.text.len()) <= MAX_COMPARED).sorted();
    let help = nearest(&name.text, known).map(suggestion);
    invalid(
        format!("unknown {what} `{}`", name.text),
        name.span,
        help.unwrap_or("declare it before this use".into()),
    )
}

impl<'a> Translator<'a> {
    fn declare(&mut self, Declaration { kind, span }: &'a Declaration) -> Translation<()> {
        match kind {
            DeclarationKind::Type(name, _) if !self.sorts.insert(Sort(&name.text)) => {
                Err(declared_twice(name))
            }
            DeclarationKind::Type(name, constructors) => {
                let body = match constructors.is_empty() {
                    true => TypeBody::Opaque,
                    false => TypeBody::Alias(Type::Enumeration(constructors.clone())),
                };
                self.define_type(&unreserved(&name.text), body, *span);
                constructors
                    .iter()
                    .try_for_each(|value| self.declare_global(value, Global::Constructor(Sort(&name.text))))
            }
            DeclarationKind::Variable(variable) if !self.sorts.contains(&Sort(&variable.sort.text)) => {
                Err(unknown("type", &variable.sort, self.sorts.iter().map(|sort| sort.0)))
            }
            DeclarationKind::Variable(variable) => {
                self.declare_global(&variable.name, Global::Variable(variable))
            }
            DeclarationKind::Predicate(name, condition) => {
                let earlier = self.predicates.insert(&name.text, Predicate::new(condition, *span));
                earlier.map_or(Ok(()), |_| Err(declared_twice(name)))
            }
            _ => Ok(()),
        }
    }

    fn declare_global(&mut self, name: &'a Ident, global: Global<'a>) -> Translation<()> {
        self.globals.insert(&name.text, global).map_or(Ok(()), |_| Err(declared_twice(name)))
    }

    fn define_type(&mut self, name: &str, body: TypeBody, span: Span) {
        self.items
            .push((span.start, Item::Type(data::TypeDefinition { name: ident(name, span), body, span })));
    }

    /// Translates `unsafe` or `invariant`, whose parameters are distinct processes.
    fn property(&mut self, name: Ident, condition: &'a Condition, span: Span) -> Translation<Item> {
        let (mut scope, names) = self.enter(&condition.parameters)?;
        let restrictions = build::distinct(&names);
        let body = self.formula(&mut scope, &condition.body)?;
        let body =
            within_limit(build::quantified(Quantifier::Exists, build::processes(names), restrictions, body))?;
        Ok(Item::Safety(data::Safety { kind: SafetyKind::Error, name, body, hints: Vec::new(), span }))
    }

    /// Translates `init`, whose parameters range over all processes and need not be distinct.
    fn init(&mut self, condition: &'a Condition) -> Translation<()> {
        let (parameters, body) = match (&condition.parameters[..], &condition.body.kind) {
            ([], FormulaKind::Quantified(binder, body))
                if binder.quantifier == Quantifier::Forall && binder.names.len() == 1 =>
            {
                (&binder.names[..], &**body)
            }
            (parameters, _) => (parameters, &condition.body),
        };
        let (mut scope, names) = self.enter(parameters)?;
        // `forall_other` excludes the written parameters, but not the name of a leading `forall`.
        scope.excluded.truncate(condition.parameters.len());

        let mut constraints = Vec::new();
        for conjunct in body.conjuncts() {
            scope.reads.clear();
            let body = self.formula(&mut scope, conjunct)?;
            if self.sets_initial_value(conjunct)? {
                continue;
            }
            let variables = self.variables_of(Sort::PROC, scope.reads.iter().copied());
            constraints.push(outsider::Constraint { formula: conjunct, variables });

            let span = conjunct.span;
            let used = body.names();
            let names = names
                .iter()
                .filter(|name| scope.uses_other || used.iter().any(|used| used.text == name.text));
            let binder = build::processes(names.map(|name| ident(&name.text, span)).collect());
            let condition = within_limit(build::quantified(Quantifier::Forall, binder, Vec::new(), body))?;
            self.items.push((span.start, Item::Initial(data::Constraint { condition, span })));
        }
        self.admit_outsider(parameters, &constraints)
    }

    /// Returns the variables of type `sort` among the declared `names`.
    fn variables_of(&self, sort: Sort<'_>, names: impl Iterator<Item = &'a str>) -> Vec<&'a Variable> {
        let mut variables = Vec::new();
        for name in names {
            if let Global::Variable(variable) = self.globals[name]
                && variable.sort.text == sort.0
            {
                variables.push(variable);
            }
        }
        variables
    }

    /// Records the initial value that a well-typed conjunct of `init` gives to all elements of a variable.
    /// Returns whether there is one.
    fn sets_initial_value(&mut self, conjunct: &'a Formula) -> Translation<bool> {
        let is_parameter = |name: &Ident| !self.globals.contains_key(name.text.as_str());
        let variable = |term: &'a Term| match term {
            Term::Access(access) if access.indices.iter().all(is_parameter) => {
                let is_whole = access.indices.iter().map(|index| &index.text).all_unique();
                let is_open = is_whole && !self.initial_values.contains_key(access.name.text.as_str());
                (is_open && matches!(self.globals.get(access.name.text.as_str()), Some(Global::Variable(_))))
                    .then_some(&access.name)
            }
            _ => None,
        };
        let is_constant = |term: &Term| {
            let global = term.name().and_then(|name| self.globals.get(name.text.as_str()));
            let is_exact = !self.approximated.contains_key(&NumberType::Integer);
            (is_exact && matches!(term, Term::Number(..))) || matches!(global, Some(Global::Constructor(_)))
        };
        let constant = conjunct
            .sides(Comparison::Equal)
            .find_map(|[left, right]| if is_constant(right) { Some((variable(left)?, right)) } else { None });
        let outsider = (conjunct.sides(Comparison::NotEqual)).find_map(|[left, right]| {
            if right.name().is_some_and(is_parameter) { left.name().and(variable(left)) } else { None }
        });
        let (name, value) = match (constant, outsider) {
            (Some((name, value)), _) => (name, Some(value)),
            (_, Some(name)) if self.outsider.replace(name).is_none() => (name, None),
            (_, Some(name)) => {
                let help = "such a variable becomes `none`, so two of them would be equal; mark a process with an array instead";
                return Err(unsupported(
                    "a second variable that differs from every process",
                    name.span,
                    help,
                ));
            }
            (None, None) => return Ok(false),
        };
        self.initial_values.insert(&name.text, value);
        Ok(true)
    }

    /// Adds the variables, the component type and the shape, and sorts the items.
    fn finish(&mut self, file: &'a [Declaration]) -> Translation<Model> {
        let mut inits =
            file.iter().filter(|declaration| matches!(declaration.kind, DeclarationKind::Init(_)));
        let init = match (inits.next(), inits.next()) {
            (Some(only), None) => Span::new(only.span.start, only.span.start),
            (_, second) => {
                let span = second.map_or(Span::default(), |second| second.span);
                return Err(invalid(
                    "a file must have exactly one `init`",
                    span,
                    "write it as `init (z) { … }`",
                ));
            }
        };
        if let (Some(outsider), Some(order)) = (self.outsider, self.order) {
            let error = unsupported(
                "an order on processes in this file",
                order,
                "mark a process with an array instead",
            );
            return Err(error.label(
                outsider.span,
                "`init` lets this differ from every process, and then it has no position",
            ));
        }
        // Indexing by `none` is a runtime error, which would disable the transition.
        if let (Some(outsider), Some(index)) = (self.outsider, self.variable_index) {
            let help = "use a parameter as the index, and require that it equals the variable";
            let error = unsupported("a variable as an index in this file", index, help);
            return Err(error.label(
                outsider.span,
                "`init` lets this differ from every process, and then it is no index",
            ));
        }
        let mut arrays = Vec::new();
        let mut first_uses = FxHashMap::default();
        for Declaration { kind, span } in file {
            let DeclarationKind::Variable(variable) = kind else { continue };
            first_uses.entry(Sort(&variable.sort.text)).or_insert(*span);
            match (self.variable(variable, *span), variable.dimensions) {
                (shared, 0) => self.items.push((span.start, Item::Variables(shared))),
                (array, _) => arrays.push(array),
            }
        }
        self.define_numbers(&first_uses, init);
        self.abstraction.restriction = self.restriction();
        let span =
            if arrays.is_empty() { init } else { Span::covering(arrays.iter().map(|array| array.span)) };
        let start = Span::new(span.start, span.start);
        let end = Span::new(span.end, span.end);
        let items = arrays.into_iter().map(ComponentItem::Variables).collect();
        let part = data::Part {
            is_many: true,
            name: ident(PROC, end),
            initial: None,
            values: Vec::new(),
            span: end,
        };
        let shape = data::Shape::of_part(part, end);
        self.items.push((span.start, Item::Component(Component { name: ident(PROC, start), items, span })));
        self.items.push((span.end, Item::Shape(shape)));
        self.items
            .sort_by_key(|(offset, item)| (Section::of_item(item), *offset, !matches!(item, Item::Type(_))));
        Ok(Model { items: self.items.drain(..).map(|(_, item)| item).collect() })
    }

    /// Defines `real` and `int` before their first variable, or else at `init`, if the file uses them.
    fn define_numbers(&mut self, first_uses: &FxHashMap<Sort<'a>, Span>, init: Span) {
        let position = |sort, is_used: bool| first_uses.get(&sort).copied().or(is_used.then_some(init));
        if let Some(span) = position(Sort::REAL, self.approximated.contains_key(&NumberType::Real)) {
            self.abstraction.names.insert(Sort::REAL.0.to_owned());
            self.define_ordered(NumberType::Real, span, init);
        }
        let has_constants = !self.integers.constants.is_empty();
        if has_constants && self.integers.are_arbitrary && self.integers.are_compared {
            self.approximated.entry(NumberType::Integer).or_default();
        }
        let is_approximated = self.approximated.contains_key(&NumberType::Integer);
        let Some(span) = position(Sort::INT, has_constants || is_approximated) else { return };
        self.abstraction.names.insert(Sort::INT.0.to_owned());

        let range = match self.integers.range(span) {
            Some(range) if !is_approximated => range,
            _ => {
                self.abstraction.has_dense_integers = true;
                return self.define_ordered(NumberType::Integer, span, init);
            }
        };
        self.define_type(Sort::INT.0, range, span);
        if self.integers.are_arbitrary {
            for variable in self.variables_of(Sort::INT, self.globals.keys().copied()) {
                self.abstraction.names.insert(variable.name.text.clone());
            }
        }
    }

    /// Returns the arbitrary value of `sort`.
    fn any(&mut self, sort: Sort<'_>, span: Span) -> data::Expression {
        if sort == Sort::INT {
            self.integers.are_arbitrary = true;
        }
        self.chooses_processes |= sort == Sort::PROC;
        build::name("any", span)
    }

    /// Translates a declaration. The first index of an array becomes the component that owns the variable.
    fn variable(&mut self, variable: &Variable, span: Span) -> data::Variables {
        let sort = Sort(&variable.sort.text);
        let at = variable.sort.span;
        // The value gets a span in the declaration, so that the comments before `init` stay in place.
        let initial = match self.initial_values.get(variable.name.text.as_str()) {
            Some(Some(Term::Number(number, _))) => build::number(*number, at),
            Some(Some(Term::Access(constant))) => formula::constructor(&constant.name.text, at),
            Some(Some(Term::Real(..) | Term::Sum(_))) => unreachable!("these terms remain conditions"),
            Some(None) => build::name("none", at),
            None => self.any(sort, variable.name.span),
        };
        let indices = vec![Sort::PROC.translated(variable.name.span); variable.dimensions.saturating_sub(1)];
        let mut domain = sort.translated(at);
        if sort == Sort::PROC && self.outsider.is_some() {
            domain = data::Type::Optional(Box::new(domain));
        }
        data::Variables {
            declared: vec![data::Declared { name: variable.name.clone(), indices }],
            domain,
            initial: Some(initial),
            span,
        }
    }
}

impl Integers {
    /// Returns a range that contains the constants, if there are any. It is exact unless the file has sums, or compares
    /// arbitrary integers.
    fn range(&self, span: Span) -> Option<TypeBody> {
        let low = self.constants.first()?;
        let high = self.constants.last()?;
        // One value on each side represents all the integers beyond the constants.
        let margin = i64::from(self.are_arbitrary);
        let bounds = [low.saturating_sub(margin), high.saturating_add(margin)];
        Some(TypeBody::Alias(Type::Range(Box::new(bounds.map(|bound| build::number(bound, span))))))
    }
}
