//! Completion in rewriting systems.

mod data;

use paramcheck_driver::editor::Cursor;

use super::environment::Environment;
use super::{ACTION, DEFINITION, ERROR, FIELD, LINK, LIVENESS, PORT, PREDICATE, STATE, TYPE, VARIABLE};

/// Adds the completions for the cursor position.
pub(super) fn suggest(cursor: &mut Cursor<'_>, environment: &Environment<'_>) {
    let item = unfinished(cursor, cursor.before());
    match item {
        [] => {
            cursor.keywords(&["component", "link", "error", "critical", "system", "live", "fair", "unfair"]);
            cursor.keywords(&["const", "type", "var", "def", "action", "init", "invariant", "lemma"]);
            cursor.keywords(&["param", "assume", "final when"]);
            cursor.symbols(&[PREDICATE]);
        }
        ["component", name, "{", body @ ..] => component(cursor, environment, name, body),
        ["component", ..] => {}
        ["error" | "invariant" | "lemma", _, "=", _, .., "by"] => cursor.symbols(&[DEFINITION]),
        ["live", _, "=", _, rest @ ..] if rest.contains(&"by") => cursor.symbols(&[DEFINITION, LIVENESS]),
        ["error", ..] => condition(cursor, environment, item),
        ["final"] => cursor.keywords(&["when"]),
        ["init" | "final", ..] => data::suggest(cursor, environment, "", item),
        ["critical", ..] => state(cursor),
        ["system", ..] => system(cursor, environment, item),
        // The other keywords are not reserved, so they may name a predicate.
        [_, "(", ..] => rule(cursor, environment, item),
        ["type", _] => cursor.keywords(&["ordered"]),
        ["invariant" | "lemma" | "def", ..] => condition(cursor, environment, item),
        ["const" | "type" | "var" | "action" | "assume", ..] => data::suggest(cursor, environment, "", item),
        ["live", _, "=", formula @ ..] => liveness(cursor, formula),
        ["fair" | "unfair", ..] => fairness(cursor, item),
        _ => rule(cursor, environment, item),
    }
}

/// The tokens of the item or statement that is unfinished at the end of `before`.
fn unfinished<'a>(cursor: &Cursor<'_>, before: &'a [&'a str]) -> &'a [&'a str] {
    let mut start = 0;
    let mut depth = 0_usize;
    let mut is_block = false;
    for (position, &token) in before.iter().enumerate() {
        match token {
            "{" => {
                if depth == 0 {
                    // The fields of a variant follow a name too.
                    let has_field = matches!(before[position + 1..], [_, ":", ..]);
                    is_block = data::opens_block(&before[..position]) && !has_field;
                }
                depth += 1;
            }
            "}" => {
                depth = depth.saturating_sub(1);
                if depth == 0 && is_block {
                    start = position + 1;
                }
            }
            ";" if depth == 0 => start = position + 1,
            // These keywords start a new item even if the previous item is unfinished.
            "component" | "link" | "error" | "critical" | "system" if !cursor.is_name(token) => {
                (start, depth) = (position, 0);
            }
            "action" | "def" | "invariant" | "lemma" if matches!(before[position + 1..], [name, "(" | "=", ..] if cursor.is_name(name)) =>
            {
                (start, depth) = (position, 0);
            }
            _ => {}
        }
    }
    &before[start..]
}

/// The names between any token in `starts` and the next `end` token.
fn listed<'a>(cursor: &Cursor<'_>, tokens: &[&'a str], starts: &[&str], end: &str) -> Vec<&'a str> {
    let mut is_list = false;
    let names = tokens.iter().copied().filter(|token| {
        let is_listed = is_list && cursor.is_name(token);
        is_list = starts.contains(token) || is_list && *token != end;
        is_listed
    });
    names.collect()
}

fn component(cursor: &mut Cursor<'_>, environment: &Environment<'_>, name: &str, body: &[&str]) {
    // An unfinished component type is not in the index.
    let states = |cursor: &mut Cursor<'_>| {
        listed(cursor, body, &["states"], ";").iter().for_each(|state| cursor.add(STATE, name, state));
        cursor.members(STATE, name);
    };
    let statement = unfinished(cursor, body);
    // The rest of a transition begins after its target state, and that of a guard after its states.
    let is_data = |pair: &[&str]| {
        matches!(pair, ["->", _]) || matches!(pair, [state, "when"] if *state == "*" || cursor.is_name(state))
    };
    let has_data = statement.windows(2).any(is_data);
    match statement {
        [] => {
            states(cursor);
            cursor.keywords(&["states", "init", "final", "guard", "var"]);
        }
        ["states", ..] => {}
        [.., "->", _] if !statement.contains(&"{") => cursor.keywords(&["when", "with"]),
        _ if has_data || statement[0] == "var" && !statement.contains(&"-") => {
            data::suggest(cursor, environment, name, statement)
        }
        ["init" | "final", ..] | [.., "->" | "," | ":"] => states(cursor),
        [.., "-"] | ["guard"] => {
            for window in body.windows(3) {
                if let ["-", port, "->"] = window {
                    cursor.add(PORT, name, port);
                }
            }
            cursor.symbols(&[PORT]);
        }
        _ => {}
    }
}

/// Suggests a state, with or without its component type.
fn state(cursor: &mut Cursor<'_>) {
    match cursor.before() {
        [.., component, "."] => cursor.members(STATE, component),
        _ => cursor.symbols(&[STATE, TYPE]),
    }
}

/// Suggests the name of a set of components.
fn set(cursor: &mut Cursor<'_>) {
    state(cursor);
    cursor.symbols(&[PREDICATE]);
}

/// Adds the completions in a `system` item.
fn system(cursor: &mut Cursor<'_>, environment: &Environment<'_>, item: &[&str]) {
    let bracket = item.iter().rposition(|&token| token == "[" || token == "]");
    if let Some([.., component, "["]) = bracket.map(|position| &item[..=position]) {
        return brackets(cursor, environment, component);
    }
    match item {
        _ if item.contains(&"by") => cursor.symbols(&[LINK]),
        ["system"] => {
            cursor.symbols(&[PREDICATE, TYPE]);
            cursor.keywords(&["many", "line", "ring", "star", "tree"]);
        }
        ["system", "line" | "ring" | "star" | "tree"] | [.., ","] => {
            cursor.symbols(&[TYPE]);
            cursor.keywords(&["many"]);
        }
        [.., "many"] => cursor.symbols(&[TYPE]),
        _ => cursor.keywords(&["by"]),
    }
}

/// Adds the completions in the square brackets after `component`.
fn brackets(cursor: &mut Cursor<'_>, environment: &Environment<'_>, component: &str) {
    if cursor.back(0) == "=" {
        data::entities(cursor, environment, "");
        cursor.keywords(&["true", "false", "none", "self", "any"]);
    } else {
        cursor.members(STATE, component);
        cursor.members(FIELD, component);
    }
}

/// Adds the completions in an `error`, an `invariant` or a `def`.
fn condition(cursor: &mut Cursor<'_>, environment: &Environment<'_>, item: &[&str]) {
    let brace = item.iter().rposition(|&token| token == "{" || token == "}");
    if let Some(open) = brace.filter(|&position| item[..=position].ends_with(&["wsks", "{"])) {
        return formula(cursor, &item[open..]);
    }
    match item {
        [_] | [_, _] | [_, _, "("] => {}
        [.., "some", _, "."] => state(cursor),
        [.., "=" | "&" | "|" | "!" | "(" | "=>"] => {
            data::suggest(cursor, environment, "", item);
            cursor.symbols(&[ERROR]);
            cursor.keywords(&["deadlock", "wsks", "some"]);
        }
        [.., "some", _] | [.., "some", _, ".", _] => {
            cursor.keywords(&["left of", "right of", "above", "below", "within", "meets"]);
        }
        [.., "some"] => set(cursor),
        [.., "left" | "right"] => cursor.keywords(&["of"]),
        [.., "within", _] | [.., "of" | "above" | "below" | "meets"] if item.contains(&"some") => {
            cursor.keywords(&["some"])
        }
        _ => data::suggest(cursor, environment, "", item),
    }
}

/// Adds the completions inside `wsks { … }`.
fn formula(cursor: &mut Cursor<'_>, tokens: &[&str]) {
    let bound = listed(cursor, tokens, &["ex1", "all1", "ex2", "all2"], ":");
    match tokens {
        [.., name, "."] if bound.contains(name) => cursor.symbols(&[PORT]),
        [.., "."] => state(cursor),
        [.., name, ".", _] if bound.contains(name) => cursor.keywords(&["meets"]),
        [.., "within"] => cursor.symbols(&[PREDICATE]),
        [.., name] if bound.contains(name) => {
            cursor.keywords(&["in", "notin", "sub", "left", "right", "next", "first in", "last in"]);
            cursor.keywords(&["above", "below", "within", "meets"]);
        }
        _ => {
            cursor.keywords(&["ex1", "all1", "ex2", "all2", "in", "notin", "sub", "true", "false"]);
            variables(cursor, &bound);
            set(cursor);
        }
    }
}

fn liveness(cursor: &mut Cursor<'_>, formula: &[&str]) {
    match formula {
        [] => {
            cursor.keywords(&["always eventually", "eventually some", "possible", "terminates"]);
            state(cursor);
        }
        ["always"] => cursor.keywords(&["eventually"]),
        ["eventually"] | ["true", "~>"] => cursor.keywords(&["some"]),
        ["possible"] | ["always", "eventually"] => {
            cursor.keywords(&["some"]);
            state(cursor);
        }
        [.., "some" | "~>" | "," | "."] => state(cursor),
        _ => {}
    }
}

fn fairness(cursor: &mut Cursor<'_>, item: &[&str]) {
    match item {
        ["fair"] => cursor.keywords(&["weak", "strong"]),
        ["fair", _] | ["unfair"] | [.., "," | "|" | "each"] => cursor.symbols(&[PORT, ACTION, TYPE]),
        [.., component, "."] => {
            cursor.symbols(&[PORT]);
            cursor.members(STATE, component);
        }
        [.., component, ".", _, "->"] => cursor.members(STATE, component),
        _ => {}
    }
}

/// The constructs of a rule or link that are open at the cursor.
#[derive(Default)]
struct Context<'a> {
    in_body: bool,
    in_new: bool,
    in_angles: bool,
    in_forbid: bool,
    /// For each open parenthesis, whether it contains variables rather than atoms.
    parentheses: Vec<bool>,
    /// The component type before an open square bracket.
    component: Option<&'a str>,
    variables: Vec<&'a str>,
}

impl<'a> Context<'a> {
    fn of(cursor: &Cursor<'_>, item: &[&'a str]) -> Self {
        let mut context = Context::default();
        for (&previous, &token) in item.iter().zip(item.iter().skip(1)) {
            let is_binding = context.in_new || !context.in_body && context.in_arguments();
            match token {
                "<-" | "=" => context.in_body = true,
                "new" | "ν" => context.in_new = true,
                "." | "·" => context.in_new = false,
                "forbid" => context.in_forbid = true,
                "<" | "⟨" => context.in_angles = true,
                ">" | "⟩" => (context.in_angles, context.in_forbid) = (false, false),
                "(" => context.parentheses.push(cursor.is_name(previous) || previous == "]"),
                ")" => {
                    context.parentheses.pop();
                }
                "[" => context.component = Some(previous),
                "]" => context.component = None,
                _ if is_binding && cursor.is_name(token) => context.variables.push(token),
                _ => {}
            }
        }
        context
    }

    fn in_arguments(&self) -> bool {
        self.parentheses.last() == Some(&true)
    }
}

fn rule(cursor: &mut Cursor<'_>, environment: &Environment<'_>, item: &[&str]) {
    let context = Context::of(cursor, item);
    match context {
        Context { in_body: false, .. } | Context { in_new: true, .. } => {}
        _ if context.in_arguments() => variables(cursor, &context.variables),
        Context { component: Some(component), .. } => brackets(cursor, environment, component),
        Context { in_angles: true, in_forbid: true, .. } => state(cursor),
        Context { in_angles: true, .. } => interaction(cursor, &context.variables),
        Context { in_forbid: true, .. } => cursor.symbols(&[ERROR]),
        _ => {
            cursor.symbols(&[TYPE, PREDICATE]);
            if context.parentheses.is_empty() {
                cursor.keywords(&["new", "forbid"]);
            }
        }
    }
}

fn variables(cursor: &mut Cursor<'_>, names: &[&str]) {
    names.iter().for_each(|name| cursor.add(VARIABLE, "", name));
}

fn interaction(cursor: &mut Cursor<'_>, bound: &[&str]) {
    match cursor.before() {
        [.., "all" | "some", _] => cursor.keywords(&["in", "left of", "right of", "within"]),
        [.., "of", _] => cursor.keywords(&["within"]),
        [.., "all" | "some"] => return cursor.symbols(&[PORT]),
        [.., "in" | "within"] => return cursor.symbols(&[PREDICATE]),
        [.., "left" | "right"] => return cursor.keywords(&["of"]),
        [.., "of"] => return variables(cursor, bound),
        _ => {}
    }
    cursor.symbols(&[PORT, LINK]);
    cursor.keywords(&["all", "some"]);
}
