//! Completion in declarations, expressions and blocks. The scope at the cursor is read from the tokens, because
//! an unfinished item has no syntax tree.

use paramcheck_driver::editor::Cursor;

use crate::editor::environment::{Environment, STATE_VARIABLE, TypeName};
use crate::editor::{CONSTANT, DATA_TYPE, LINK, LOCAL, PREDICATE, RECORD_FIELD, STATE, TYPE, VARIANT};

/// The maximum number of bound names that are tracked. The limit keeps the time linear in the size of the text.
const MAX_BINDINGS: usize = 256;

/// The words that are followed by an operand, although they look like one.
const PREFIXES: [&str; 11] =
    ["init", "assume", "assert", "in", "when", "if", "then", "else", "of", "above", "below"];

/// Whether a `{` after these tokens opens a block, rather than a set of values or a formula.
pub(super) fn opens_block(before: &[&str]) -> bool {
    const BEFORE_OPERAND: &str =
        "in of when if then assert wsks : = := += -= ( [ { , == != <= >= => & | ! + - * #";
    let expects_operand =
        before.last().is_some_and(|last| BEFORE_OPERAND.split(' ').any(|word| word == *last));
    !expects_operand && !before.ends_with(&["in", "other"])
}

/// Adds the completions after `tokens`, which start an item, or a statement of the component type `owner`.
pub(super) fn suggest(cursor: &mut Cursor<'_>, environment: &Environment<'_>, owner: &str, tokens: &[&str]) {
    let mut scope = Scope { owner, ..Scope::default() };
    for (position, &token) in tokens.iter().enumerate() {
        scope.read(environment, &tokens[..position], token, cursor.is_name(token));
    }

    let is_header = tokens.first() == Some(&"action") && !tokens.contains(&"when") && !tokens.contains(&"{");
    let last = cursor.back(0);
    let is_after_name = cursor.is_name(cursor.back(0));
    let is_complete = is_after_name && !PREFIXES.contains(&last)
        || matches!(last, ")" | "]" | "?")
        || last.starts_with(|first: char| first.is_ascii_digit());
    let variants: Vec<_> = scope.operand.iter().flat_map(|ty| environment.variants(ty)).collect();

    match (scope.mode, last) {
        (Mode::Type, "in") => {
            cursor.keywords(&["other"]);
            sets(cursor, environment, owner);
            types(cursor);
        }
        (Mode::Type, ":" | "=") => {
            cursor.keywords(&["set of", "seq of"]);
            types(cursor);
        }
        (Mode::Values, ":" | "of") => types(cursor),
        (_, "#") => {
            cursor.symbols(&[STATE, TYPE]);
            sets(cursor, environment, owner);
        }
        (_, ".") if cursor.back(2) == "#" && scope.operand.is_none() => {
            cursor.members(STATE, tokens[tokens.len() - 2])
        }
        (Mode::Type | Mode::Expression, ".") if scope.is_collection && !variants.is_empty() => {
            variants.iter().for_each(|variant| cursor.add(VARIANT, "", variant));
        }
        (Mode::Expression, "is") if !variants.is_empty() => {
            variants.iter().for_each(|variant| cursor.add(VARIANT, "", variant));
        }
        (Mode::Type, ".") => scope.operand.iter().for_each(|ty| entities(cursor, environment, ty)),
        (Mode::Type, "of" | "other") | (Mode::Names, "[") => types(cursor),
        (Mode::Type, ".." | "+" | "-" | "*") => cursor.symbols(&[CONSTANT]),
        (Mode::Names | Mode::Type | Mode::Values, _) => {}
        (_, "within") => cursor.symbols(&[PREDICATE]),
        (_, ".") => scope.operand.iter().for_each(|ty| entities(cursor, environment, ty)),
        (_, ")") if is_header => cursor.keywords(&["when"]),
        _ if is_complete && cursor.back(1) != "within" => {}
        _ => {
            for binding in scope.bindings.iter().rev() {
                cursor.add_typed(LOCAL, "", binding.name, binding.ty.unwrap_or_default());
            }
            if !owner.is_empty() {
                entities(cursor, environment, owner);
                cursor.keywords(&["self"]);
            }
            entities(cursor, environment, "");
            if last == "{"
                && environment.entity("", cursor.back(1)).is_some_and(|entity| entity.kind == VARIANT)
            {
                cursor.symbols(&[RECORD_FIELD]);
            }
            if matches!(last, ";" | "}") || last == "{" && opens_block(&tokens[..tokens.len() - 1]) {
                return cursor.keywords(&["let", "if", "for", "assert"]);
            }
            if matches!(last, "{" | ",") {
                cursor.symbols(&[RECORD_FIELD]);
            }
            cursor.symbols(if tokens.contains(&STATE_VARIABLE) { &[STATE, LINK] } else { &[LINK] });
            cursor.keywords(&["true", "false", "none", "forall", "exists", "count", "sum", "if"]);
            if last == ":=" || last == "=" && scope.introducer == "var" {
                cursor.keywords(&["any"]);
            }
        }
    }
}

/// Suggests the variables of the component type `owner`, or the global entities if `owner` is empty.
pub(super) fn entities(cursor: &mut Cursor<'_>, environment: &Environment<'_>, owner: &str) {
    for ((_, name), entity) in environment.entities.iter().filter(|((declarer, _), _)| *declarer == owner) {
        cursor.add_typed(entity.kind, owner, name, &entity.signature);
    }
}

/// Suggests the variables that are declared as sets and need no prefix.
fn sets(cursor: &mut Cursor<'_>, environment: &Environment<'_>, owner: &str) {
    for ((declarer, name), entity) in &environment.entities {
        if entity.is_set && [owner, ""].contains(declarer) {
            cursor.add_typed(entity.kind, declarer, name, &entity.signature);
        }
    }
}

fn types(cursor: &mut Cursor<'_>) {
    cursor.symbols(&[TYPE, DATA_TYPE, CONSTANT]);
    cursor.keywords(&["bool", "nat", "int"]);
}

/// The construct that the next token belongs to.
#[derive(Clone, Copy, Default, PartialEq)]
enum Mode {
    #[default]
    Expression,
    /// The names that are being declared.
    Names,
    Type,
    /// The values of an enumeration type.
    Values,
}

/// A parameter, or a name that a quantifier, `for` or `let` binds.
struct Binding<'a> {
    name: &'a str,
    ty: TypeName<'a>,
    /// The token that began the declaration.
    introducer: &'a str,
    /// The number of open brackets in the scope of the name.
    depth: usize,
}

/// The context after the tokens that have been read.
#[derive(Default)]
struct Scope<'a> {
    owner: &'a str,
    mode: Mode,
    /// The token that began the latest declaration.
    introducer: &'a str,
    bindings: Vec<Binding<'a>>,
    /// The position of the first binding whose type is still to be read.
    untyped: usize,
    /// The type of the latest operand.
    operand: TypeName<'a>,
    /// Whether the latest operand is a type or a set, whose variants are selected by a dot.
    is_collection: bool,
    /// For each open bracket, the type of the array or definition before it.
    brackets: Vec<TypeName<'a>>,
}

impl<'a> Scope<'a> {
    fn read(&mut self, environment: &Environment<'a>, before: &[&str], token: &'a str, is_name: bool) {
        let is_field = before.last() == Some(&".");
        let is_declared = [self.owner, ""].iter().any(|owner| environment.entity(owner, token).is_some());
        if token != "." {
            let owner = if is_field { self.operand.unwrap_or_default() } else { self.owner };
            let variable = environment.entity(owner, token).or(environment.entity("", token));
            self.is_collection =
                environment.resolve(token).is_some() || variable.is_some_and(|entity| entity.is_set);
        }

        match (self.mode, token) {
            (Mode::Expression, "is") if !is_field && !is_declared => {}
            (Mode::Expression, "(") if matches!(before, ["action" | "def", _]) => self.begin(token),
            (Mode::Expression, "forall" | "exists" | "for" | "let" | "with" | "var")
                if !is_field && !is_declared =>
            {
                self.begin(token);
            }
            (Mode::Expression, "(")
                if let Some(function) =
                    ["count", "sum"].into_iter().find(|name| before.last() == Some(name))
                    && environment.entity("", function).is_none() =>
            {
                self.punctuation(before, token);
                self.begin(function);
            }
            (Mode::Expression, "=") if matches!(before, ["type", _]) => self.mode = Mode::Type,
            (Mode::Expression, _) if is_field => {
                self.operand = self.operand.and_then(|ty| environment.selected(ty, token));
            }
            (Mode::Expression, _) if is_name => self.operand = self.type_of(environment, token),
            (Mode::Names, ":" | "in") | (Mode::Values, "}") => self.mode = Mode::Type,
            (Mode::Type, "{") if !opens_block(before) => self.mode = Mode::Values,
            (Mode::Type, ",") => self.begin(self.introducer),
            (Mode::Names | Mode::Type, ":" | "=" | ")" | "when") => self.mode = Mode::Expression,
            (Mode::Names, _) if is_name && self.introducer != "var" && self.bindings.len() < MAX_BINDINGS => {
                let depth = self.brackets.len() + usize::from(self.introducer == "for");
                self.bindings.push(Binding { name: token, ty: None, introducer: self.introducer, depth });
            }
            (Mode::Type, _) if is_name && before.last() != Some(&"[") => {
                // A binder can range over a set, such as `n.inbox`.
                self.operand = match is_field {
                    true => self.operand.and_then(|ty| environment.selected(ty, token)),
                    false => environment.resolve(token).or_else(|| self.type_of(environment, token)),
                };
                self.set_type(self.operand);
            }
            (Mode::Expression, _) | (_, "{" | ";") => self.punctuation(before, token),
            _ => {}
        }
    }

    fn begin(&mut self, introducer: &'a str) {
        (self.mode, self.introducer, self.untyped) = (Mode::Names, introducer, self.bindings.len());
    }

    fn set_type(&mut self, ty: TypeName<'a>) {
        self.bindings.iter_mut().skip(self.untyped).for_each(|binding| binding.ty = ty);
    }

    fn type_of(&self, environment: &Environment<'a>, name: &'a str) -> TypeName<'a> {
        let bound = self.bindings.iter().rfind(|binding| binding.name == name).map(|binding| binding.ty);
        let declared = [self.owner, ""].into_iter().find_map(|owner| environment.entity(owner, name));
        let self_type = Some(self.owner).filter(|owner| name == "self" && !owner.is_empty());
        bound.or(declared.map(|entity| entity.ty)).unwrap_or(self_type)
    }

    fn punctuation(&mut self, before: &[&str], token: &str) {
        self.mode = Mode::Expression;
        if token == ";" || token == "{" && opens_block(before) {
            self.bindings.retain(|binding| !matches!(binding.introducer, "forall" | "exists"));
        }
        match token {
            "." => {}
            "(" | "[" | "{" => self.brackets.push(self.operand.take()),
            ")" | "]" | "}" => {
                self.operand = self.brackets.pop().flatten().or(self.operand);
                self.bindings.retain(|binding| binding.depth <= self.brackets.len());
            }
            ";" | ":" => {
                // The type of a `let` is that of the last operand of its value.
                if let Some(binding) = self.bindings.last_mut()
                    && binding.introducer == "let"
                    && binding.depth == self.brackets.len()
                {
                    (binding.ty, binding.introducer) = (self.operand, "");
                }
                self.operand = None;
            }
            _ => self.operand = None,
        }
    }
}
