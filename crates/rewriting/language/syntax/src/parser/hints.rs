//! Help texts for declarations, statements and operators in the syntax of Murphi, Promela, TLA+ or Cubicle.

use super::input::{Input, SyntaxError};
use crate::codes;

/// The syntax of each construct, after the words with which it starts here or in other languages.
const CONSTRUCTS: [(&str, &str); 17] = [
    ("procedure macro", PROCEDURE),
    (
        "param parameter assume",
        "declare parameters as `param T;`, and bound them as in `assume #Node > 3 * T;`",
    ),
    ("variant union datatype", VARIANTS),
    ("record struct", "declare a record as `type Message = {src, dst: Node, kind: Kind};`"),
    (
        "var variable variables bool boolean bit byte short int array",
        "declare a variable as `var flag: bool = false;` or `var n: 0..3 = 0;`, and an array as \
         `var seen[Proc]: bool = false;`",
    ),
    ("const constant constants define", "declare a constant as `const N = 3;`"),
    (
        "type typedef enum mtype",
        "declare a type as `type Phase = {idle, busy};`, `type Slot = 0..3;`, `type Data;` or \
         `type Id ordered;`; a record is `type Pair = {a, b: bool};`, and a scalarset is a component type",
    ),
    (
        "def predicate function inline",
        "a definition is a top-level item such as `def waits(i: Proc) = i.flag & turn != i;`",
    ),
    (
        "action transition ruleset",
        "an action is a top-level item such as `action enter(i: Proc) when !i.flag { i.flag := true; }`",
    ),
    (
        "invariant error safety always never unsafe",
        "a safety property is a top-level item such as `invariant mutex = #busy <= 1;` or \
         `error crowd = #busy >= 2;`",
    ),
    (
        "init startstate",
        "a component lists its initial states, as in `init idle;`; outside the components, `init x == y;` \
         constrains the initial values",
    ),
    ("system", SHAPES),
    ("ltl", "write a `live` item, or check LTL for selected sizes: `-p \"p = G F #busy >= 1\" --size 3`"),
    ("import include extends", "a model is a single file; select its variants with `const`"),
    ("reachable", "declare `error NAME = …;`, whose counterexample reaches such a state"),
    (
        "chan",
        "declare a channel as `var wire: seq of Message = [];`, or use ports (docs/guides/from-spin.md)",
    ),
    ("guard", "a guard is written `guard free: idle, done;` or `guard free: idle when n == 0;`"),
];

/// The syntax of shapes.
const SHAPES: &str = "write `system Lock, many Proc;` or `system ring many Node by next;`; the shapes \
    are `line`, `ring`, `star` and `tree`";

/// The syntax of each statement of a block, like [`CONSTRUCTS`].
const STATEMENTS: [(&str, &str); 7] = [
    ("if else elsif elseif elif switch", "write `if c { … } else if d { … } else { … }`"),
    ("for forall foreach", "write `for j in Proc { j.flag := false; }`"),
    ("let var bool byte int", "name a value with `let old = n;`, or declare a `var` outside the block"),
    ("while do goto", "a block is a single atomic step; write a loop as transitions between states"),
    ("assert", "write `assert n > 0;`"),
    ("skip unchanged atomic d_step", "remove this: a block is atomic, and other variables keep their values"),
    ("undefine clear", "assign `none` or a fixed value, as in `owner := none;`"),
];

const ASSIGNMENT: &str =
    "a block contains assignments such as `n := n + 1;`, calls, and `let`, `if` and `for`";

const TRANSITION: &str = "a transition is written `a -> b;`, or with a guard and assignments: \
    `a -> b with j: Proc when n < 3 { n := n + 1; }`";

/// The syntax of quantifiers.
pub(super) const QUANTIFIER: &str = "write `forall i, j in Proc: …` or `exists j in other Proc: …`";

/// The syntax of counts.
pub(super) const COUNT: &str = "write `count(j in Proc: j.flag)`, or `#Proc` for all components of a type";

/// The syntax of conditional expressions.
pub(super) const CONDITIONAL: &str = "a conditional expression is written `if c then a else b`";

/// The form of a sum.
pub(super) const SUM: &str = "a sum is written `sum(a in Account: a.balance)`";

/// The syntax of procedures.
const PROCEDURE: &str = "a procedure is a top-level item such as `def wake(p: Proc) { p.asleep := false; }`";

/// The syntax of a type with variants.
pub(super) const VARIANTS: &str =
    "declare variants as `type Msg = request {id: Id} | reply {id: Id, ok: bool} | stop;`";

/// The syntax of `let` in an expression.
pub(super) const LET: &str = "in an expression, write `let x = e: body`";

/// The alternatives to `match`.
pub(super) const MATCH: &str = "test the variant with `is`, as in `if m is reply { … }`, or write one action for each \
    variant, as in `action on_reply(m: Msg.reply)`";

/// Returns the feature that `word(j in T: …)` would need, and the alternative.
pub(super) fn aggregate(word: &str) -> (&'static str, &'static str) {
    match word.to_lowercase().as_str() {
        "min" | "max" => (
            "minima and maxima over a set",
            "let a parameter `m` be the best member, as in `when m in s & forall j in s: m.x <= j.x`",
        ),
        "choose" => {
            ("choices in an expression", "let the step have a parameter, and constrain it in the guard")
        }
        _ => (
            "functions that bind a name",
            "write `forall`, `exists`, `count(j in T: …)`, `sum(j in T: …)` or `{j in T: …}`",
        ),
    }
}

fn find(table: &[(&str, &'static str)], word: &str) -> Option<&'static str> {
    let is_listed = |words: &str| words.split(' ').any(|listed| listed.eq_ignore_ascii_case(word));
    table.iter().find(|(words, _)| is_listed(words)).map(|(_, help)| *help)
}

/// Returns the syntax of the item or declaration that `word` suggests.
pub(super) fn construct(word: &str) -> Option<&'static str> {
    find(&CONSTRUCTS, word)
}

/// Returns the syntax of the statement of a component that starts with `word`.
pub(super) fn in_component(word: &str) -> Option<&'static str> {
    if matches!(word, "states" | "final") { None } else { construct(word).or(Some(TRANSITION)) }
}

/// Returns the syntax of the statement of a block that starts with `word`.
pub(super) fn in_block(word: &str) -> Option<&'static str> {
    find(&STATEMENTS, word).or(Some(ASSIGNMENT))
}

/// Returns the replacement for an operator of another language at which parsing stopped.
fn operator(at: Input<'_>) -> Option<&'static str> {
    Some(match [at.slice(at.previous()), at.word(), at.advance().word()] {
        [":=", "?" | "." | "*", _] => "write `any` for an arbitrary value",
        [_, "?", ";"] => "`?` follows a type where it is used, as in `var owner: Proc? = none;`",
        [_, "?", _] | ["IF" | "case" | "CASE", ..] => CONDITIONAL,
        [_, "#", _] if at.peek().span.end < at.peek_at(1).span.start => "write `!=` for inequality",
        [_, "<-", ">"] => "write `<=>` for equivalence",
        [_, "<-", _] => "`<-` is the arrow of a rule; write `n < -1` with a space",
        ["set" | "Set" | "SUBSET", ..] => "a set is declared as `var votes: set of Node = {};`",
        ["CHOOSE" | "choose", ..] => {
            "there is no `CHOOSE`; let the step have a parameter, and constrain it in the guard"
        }
        ["LET", ..] => LET,
        [_, "implies", _] => "write `=>` for implication",
        [_, "mod", _] => "write `%` for the remainder",
        [_, "notin", _] | [_, "not", "in"] => "write `!(x in {a, b})`",
        ["forall_other" | "exists_other" | "all" | "every", ..] => QUANTIFIER,
        ["some", ..] => {
            "write `#busy >= 1`, `exists j in Proc: …`, or an arrangement such as `some a left of some b`"
        }
        ["no", ..] => "write `#busy == 0`, or `forall i, j in Proc: …`",
        _ => return None,
    })
}

/// Adds help to an error that has none, or only the general remark about `;`. `syntax` describes the construct.
pub(super) fn add<'a>(error: nom::Err<SyntaxError<'a>>, syntax: Option<&str>) -> nom::Err<SyntaxError<'a>> {
    error.map(|error| {
        error.amended(|at, diagnostic| {
            let is_open = diagnostic.help.is_none() || diagnostic.code == &codes::MISSING_SEMICOLON;
            match operator(at).or(syntax) {
                Some(help) if is_open => diagnostic.help(help),
                _ => diagnostic,
            }
        })
    })
}
