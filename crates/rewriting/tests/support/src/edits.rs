//! Edits of a model's text that change the truth of none of its properties. A benchmark includes this file too.

use std::cmp::Reverse;

use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_rules::lower::expand_shape;
use paramcheck_rewriting_syntax::ast::data::{Action, Behavior, Block, Kind, StatementKind, Type, TypeBody};
use paramcheck_rewriting_syntax::ast::{ComponentItem, Item, Model};
use paramcheck_rewriting_syntax::{parse, print};

const FLAG: &str = "var zz: bool = false;";

const CLOCK: &str = "var zz_now, zz_beat: nat = 0;
action zz_tick() { zz_now += 1; }
action zz_heartbeat() when zz_now - zz_beat >= 2 { zz_beat := zz_now; }";

/// A harmless edit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edit {
    /// A step gets a guard on a Boolean, and assigns it. Only an invariant shows that the guard always holds.
    Guard,
    /// Like `Guard`, but the step flips the Boolean, which multiplies the reachable states.
    Toggle,
    /// Each safety property is stated twice.
    Repeat,
    /// An invariant that is always true is added.
    Trivial,
    /// The declarations come in reverse order.
    Reorder,
    /// Component types, variables and actions get other names, in another alphabetical order.
    Rename,
    /// The actions store the parameters that only their guards use, in variables that nothing reads.
    Store,
    /// The guards choose these parameters with `exists`, if a quantifier can range over their type.
    Quantify,
    /// An assumption excludes the instances with fewer than three components. Unlike most edits, it may remove
    /// all counterexamples.
    Assume,
    /// Like `Assume`, but one type needs twenty components, and the others may have few.
    Lopsided,
    /// A parameter that nothing reads has a realistic range.
    Parameter,
    /// A step stores the product of two ranges, which nothing reads.
    Product,
    /// A number that nothing reads starts at a multiple of a size.
    Supply,
    /// A step increments an unbounded number that nothing else reads.
    Statistic,
    /// Each assignment to a variable is followed by a `let` that reads it, and whose name is unused.
    Let,
    /// `let m = e; n := m;` becomes `n := e;`, and the rest of the block reads `n` in place of `m`.
    Reread,
    /// The rules that a shape stands for replace it.
    Rules,
    /// An unbounded clock ticks, and a guard reads it. Unlike the other edits, it keeps only the invariants and
    /// `local_deadlock`, since a step is always enabled. Not every prover supports it.
    Clock,
}

impl Edit {
    /// Every edit.
    pub const ALL: [Edit; 18] = [
        Edit::Guard,
        Edit::Toggle,
        Edit::Repeat,
        Edit::Trivial,
        Edit::Reorder,
        Edit::Rename,
        Edit::Store,
        Edit::Quantify,
        Edit::Assume,
        Edit::Lopsided,
        Edit::Parameter,
        Edit::Product,
        Edit::Supply,
        Edit::Statistic,
        Edit::Let,
        Edit::Reread,
        Edit::Rules,
        Edit::Clock,
    ];

    /// Returns the edited text, or `None` if the model has nothing to edit.
    pub fn apply(self, text: &str) -> Option<String> {
        let model = parse(text).model;
        match self {
            Edit::Guard => guarded(text, &model, FLAG, Some("!zz"), "zz := false;"),
            Edit::Toggle => guarded(text, &model, FLAG, Some("(zz | !zz)"), "zz := !zz;"),
            Edit::Repeat => repeated(model),
            Edit::Trivial => Some(format!("{text}\ninvariant zz_trivial = true;\n")),
            Edit::Reorder => Some(reordered(model)),
            Edit::Assume => with_size(text, &model, |size| format!("assume {size} >= 3;")),
            Edit::Lopsided => with_size(text, &model, |size| format!("assume {size} >= 20;")),
            Edit::Parameter => Some(format!("{text}\nparam ZZ; assume ZZ >= 30000 & ZZ <= 3600000;\n"))
                .filter(|edited| lower::load(edited).protocol.is_some()),
            Edit::Supply => with_size(text, &model, |size| format!("var zz: nat = 20 * {size};")),
            Edit::Product => guarded(
                text,
                &model,
                "var zx, zy: 0..50 = 1; var zz: 0..2500 = 1;",
                Some("true"),
                "zz := zx * zy;",
            ),
            // An unbounded type rules out some properties, such as `wsks` formulas.
            Edit::Statistic => guarded(text, &model, "var zz: nat = 0;", None, "zz += 1;")
                .filter(|edited| lower::load(edited).protocol.is_some()),
            // A `let` cannot name a whole array.
            Edit::Let => with_lets(text, &model).filter(|edited| lower::load(edited).protocol.is_some()),
            // The variable may have another type than the name.
            Edit::Reread => rereading(text, &model).filter(|edited| lower::load(edited).protocol.is_some()),
            Edit::Clock => {
                Some(format!("{text}\n{CLOCK}\n")).filter(|edited| lower::load(edited).protocol.is_some())
            }
            Edit::Rules => by_rules(&model),
            Edit::Store => stored(text, &model),
            Edit::Quantify => quantified(text, &model),
            // Some models use keywords as names.
            Edit::Rename => Some(renamed(text, &model)).filter(|edited| parse(edited).diagnostics.is_empty()),
        }
    }
}

/// Replaces the shape by its rules.
fn by_rules(model: &Model) -> Option<String> {
    let mut expanded = expand_shape(model).ok()?;
    let shape = expanded.items.iter().position(|item| matches!(item, Item::Shape(_)))?;
    expanded.items.remove(shape);
    Some(print::print(&expanded))
}

/// Adds a declaration about the size of the first type that allows it.
fn with_size(text: &str, model: &Model, declaration: impl Fn(&str) -> String) -> Option<String> {
    for item in &model.items {
        let Item::Component(component) = item else { continue };
        let edited = format!("{text}\n{}\n", declaration(&format!("#{}", component.name.text)));
        if lower::load(&edited).protocol.is_some() {
            return Some(edited);
        }
    }
    None
}

/// Adds `variables` to the first step: those of the component for a transition, and shared ones for an action.
fn guarded(
    text: &str,
    model: &Model,
    variables: &str,
    guard: Option<&str>,
    assignment: &str,
) -> Option<String> {
    let (Behavior { guard: known, block, .. }, span) = model.items.iter().find_map(|item| match item {
        Item::Action(action) => Some((&action.behavior, action.span)),
        Item::Component(component) => component.items.iter().find_map(|item| match item {
            ComponentItem::Transition(transition) => Some((&transition.behavior, transition.span)),
            _ => None,
        }),
        _ => None,
    })?;

    let step = text[span.start..span.end].trim_end_matches(';');
    let rest = text[span.start + step.len()..].trim_start_matches(';');
    let (head, statements) = match block {
        Some(block) => (&text[span.start..block.span.start], &text[block.span.start + 1..block.span.end - 1]),
        None => (step, ""),
    };
    let head = match (guard, known) {
        (Some(guard), Some(_)) => head.replacen("when", &format!("when {guard} & ("), 1) + ")",
        (Some(guard), None) => format!("{head} when {guard}"),
        (None, _) => head.to_owned(),
    };
    Some(format!("{}{variables} {head} {{ {assignment} {statements} }}{rest}", &text[..span.start]))
}

/// Returns the blocks of all steps, in the order of the text.
fn blocks(model: &Model) -> Vec<&Block> {
    let mut behaviors = Vec::new();
    for item in &model.items {
        match item {
            Item::Action(action) => behaviors.push(&action.behavior),
            Item::Component(component) => {
                for item in &component.items {
                    if let ComponentItem::Transition(transition) = item {
                        behaviors.push(&transition.behavior);
                    }
                }
            }
            _ => {}
        }
    }
    behaviors.into_iter().flat_map(|behavior| &behavior.block).collect()
}

/// Edits the outermost statements of all steps. It skips longer paths than `p.x`, which an assignment could redirect.
fn with_lets(text: &str, model: &Model) -> Option<String> {
    let mut edited = text.to_owned();
    let statements = blocks(model).into_iter().flat_map(|block| &block.statements);
    for statement in statements.rev() {
        let (StatementKind::Assign(sides) | StatementKind::Update(_, sides)) = &statement.kind else {
            continue;
        };
        let target = &sides[0];
        let root = if let Kind::Field(owner, _) = &target.kind { owner } else { target };
        if matches!(root.kind, Kind::Name(_)) {
            let end = statement.span.end;
            edited.insert_str(end, &format!("; let zz{end} = {}", &text[target.span.start..target.span.end]));
        }
    }
    (edited != text).then_some(edited)
}

/// Removes one `let` from each block, if the next statement stores it in a variable that the block mentions no further.
fn rereading(text: &str, model: &Model) -> Option<String> {
    let mut edited = text.to_owned();
    for block in blocks(model).into_iter().rev() {
        for [first, second] in block.statements.array_windows() {
            if let (StatementKind::Let(name, _), StatementKind::Assign(sides)) = (&first.kind, &second.kind)
                && let [variable, stored] = sides.each_ref().map(|side| &text[side.span.start..side.span.end])
                && let rest = &text[second.span.end..block.span.end]
                && stored == name.text
                && matches!(sides[0].kind, Kind::Name(_))
                && rest.split(is_separator).all(|word| word != variable)
            {
                let definition = text[name.span.end..second.span.start].trim_start();
                let mut statements = format!("{variable} :{definition}");
                for piece in rest.trim_start_matches(';').split_inclusive(is_separator) {
                    let word = piece.trim_end_matches(is_separator);
                    statements += if word == stored { variable } else { word };
                    statements += &piece[word.len()..];
                }
                edited.replace_range(first.span.start..block.span.end, &statements);
                break;
            }
        }
    }
    (edited != text).then_some(edited)
}

/// A parameter of an action.
struct Parameter<'a> {
    name: &'a str,
    domain: &'a Type,
    /// Whether the block mentions it.
    is_used: bool,
}

/// The parts of an action.
struct Parts<'a> {
    parameters: Vec<Parameter<'a>>,
    guard: String,
    statements: String,
}

/// Rewrites each action that has a guard and a block, if `edit` returns that it has changed the parts.
fn with_actions<'a>(
    text: &str,
    model: &'a Model,
    mut edit: impl FnMut(&mut Parts<'a>) -> bool,
) -> Option<String> {
    let mut edited = text.to_owned();
    for item in model.items.iter().rev() {
        let Item::Action(Action { name, behavior, span }) = item else { continue };
        let Behavior { parameters, guard: Some(guard), block: Some(block) } = behavior else { continue };
        let statements = &text[block.span.start + 1..block.span.end - 1];
        let guard = text[guard.span.start..guard.span.end].to_owned();

        let mut parts = Parts { parameters: Vec::new(), guard, statements: statements.to_owned() };
        for group in parameters {
            for name in &group.names {
                let is_used = statements.split(is_separator).any(|word| word == name.text);
                parts.parameters.push(Parameter { name: &name.text, domain: &group.domain, is_used });
            }
        }

        if edit(&mut parts) {
            let Parts { parameters, guard, statements } = parts;
            let declared: Vec<_> = parameters
                .iter()
                .map(|own| format!("{}: {}", own.name, type_text(text, own.domain)))
                .collect();
            let action =
                format!("action {}({}) when {guard} {{{statements}}}", name.text, declared.join(", "));
            edited.replace_range(span.start..span.end, &action);
        }
    }
    (edited != text).then_some(edited)
}

fn is_separator(letter: char) -> bool {
    !letter.is_alphanumeric() && letter != '_'
}

fn type_text(text: &str, domain: &Type) -> String {
    let inner = &text[domain.span().start..domain.span().end];
    match domain {
        Type::Set(member) => format!("set of {}", type_text(text, member)),
        Type::Enumeration(_) => format!("{{{inner}}}"),
        _ => inner.to_owned(),
    }
}

/// Returns the definition of a declared type.
fn definition<'a>(model: &'a Model, name: &str) -> Option<&'a TypeBody> {
    model.items.iter().find_map(|item| match item {
        Item::Type(definition) if definition.name.text == name => Some(&definition.body),
        _ => None,
    })
}

/// Whether a quantifier can range over a type.
fn is_enumerable(model: &Model, domain: &Type) -> bool {
    let Type::Named(name) = domain else { return matches!(domain, Type::Range(_)) };
    match definition(model, &name.text) {
        None => name.text != "nat",
        Some(TypeBody::Alias(other)) => matches!(other, Type::Enumeration(_)) || is_enumerable(model, other),
        Some(TypeBody::Record(fields)) => fields.iter().all(|field| is_enumerable(model, &field.domain)),
        Some(TypeBody::Variants(variants)) => {
            let mut fields = variants.iter().flat_map(|variant| &variant.fields);
            fields.all(|field| is_enumerable(model, &field.domain))
        }
        Some(TypeBody::Opaque | TypeBody::Ordered | TypeBody::Natural | TypeBody::Integer) => false,
    }
}

/// Stores the last such parameter of each action. There is one variable for each type, since each multiplies the states.
fn stored(text: &str, model: &Model) -> Option<String> {
    let mut types = Vec::new();
    let mut edited = with_actions(text, model, |parts| {
        let Some(parameter) = parts.parameters.iter().rfind(|own| !own.is_used) else { return false };
        let domain = type_text(text, parameter.domain);
        let number = types.iter().position(|known| *known == domain).unwrap_or(types.len());
        if number == types.len() {
            types.push(domain);
        }
        parts.statements += &format!(" zz{number} := {}; ", parameter.name);
        true
    })?;

    // A type may have no components, and then `any` has no value.
    for (number, domain) in types.iter().enumerate() {
        let is_component =
            model.items.iter().any(|item| matches!(item, Item::Component(own) if own.name.text == *domain));
        let initial = if is_component { "? = none" } else { " = any" };
        edited += &format!("\nvar zz{number}: {domain}{initial};\n");
    }
    Some(edited)
}

fn quantified(text: &str, model: &Model) -> Option<String> {
    // Fairness depends on the parameters.
    if model
        .items
        .iter()
        .any(|item| matches!(item, Item::Liveness(_) | Item::Response(_) | Item::Fairness(_)))
    {
        return None;
    }

    with_actions(text, model, |parts| {
        // `other` excludes the parameters.
        if [&parts.guard, &parts.statements]
            .iter()
            .any(|part| part.split(is_separator).any(|word| word == "other"))
        {
            return false;
        }
        let before = parts.parameters.len();
        for chosen in parts.parameters.extract_if(.., |own| !own.is_used && is_enumerable(model, own.domain))
        {
            parts.guard =
                format!("exists {} in {}: ({})", chosen.name, type_text(text, chosen.domain), parts.guard);
        }
        parts.parameters.len() < before
    })
}

fn repeated(mut model: Model) -> Option<String> {
    let before = model.items.len();
    for mut item in model.items.clone() {
        match &mut item {
            Item::Safety(safety) => safety.name.text += "_again",
            _ => continue,
        }
        model.items.push(item);
    }
    (model.items.len() > before).then(|| print::print(&model))
}

fn reordered(mut model: Model) -> String {
    for item in &mut model.items {
        if let Item::Component(component) = item {
            component.items.reverse();
        }
    }

    // The first rule is the root, and `init` conditions are evaluated from first to last.
    let mut numbered: Vec<_> = model.items.into_iter().enumerate().collect();
    numbered.sort_by_key(|(position, item)| match item {
        Item::Rule(_) | Item::Initial(_) | Item::Constant(_) | Item::Type(_) | Item::Fairness(_) => None,
        _ => Some(Reverse(*position)),
    });
    print::print(&Model { items: numbered.into_iter().map(|(_, item)| item).collect() })
}

fn renamed(text: &str, model: &Model) -> String {
    let mut names = Vec::new();
    let mut kept = vec!["left", "in", "of", "above", "init", "all", "some", "count", "state", "set"];
    for item in &model.items {
        match item {
            Item::Action(action) => names.push(&*action.name.text),
            Item::Variables(variables) => {
                names.extend(variables.declared.iter().map(|variable| &*variable.name.text))
            }
            Item::Component(component) => {
                names.push(&component.name.text);
                for item in &component.items {
                    if let ComponentItem::Variables(variables) = item {
                        names.extend(variables.declared.iter().map(|variable| &*variable.name.text));
                    }
                }
            }
            Item::Safety(safety) => kept.push(&safety.name.text),
            Item::Liveness(live) => kept.push(&live.name.text),
            Item::Response(response) => kept.push(&response.name.text),
            _ => {}
        }
    }

    let mut edited = String::new();
    for piece in text.split_inclusive(is_separator) {
        let word = piece.trim_end_matches(is_separator);
        if names.contains(&word) && !kept.contains(&word) {
            edited.push(if word.starts_with(char::is_uppercase) { 'Z' } else { 'z' });
            edited.extend(word.chars().rev().chain(piece[word.len()..].chars()));
        } else {
            edited += piece;
        }
    }
    edited
}
