//! Generates models that change one array: of each type of elements, with each initial value and each kind of index.

use super::Random;
use super::combination::{Grammar, expand};

/// The types of elements with their initial values, and the statements that change the element `@`.
pub const ELEMENTS: [(&str, &[&str]); 25] = [
    ("bool = false", &["@ := !@;", "@ := $truth;"]),
    ("bool = true", &["@ := false;", "@ := any;"]),
    ("0..2 = $digit", &["@ $update 1;", "@ := $digit;"]),
    ("Color = $color", &["@ := $color;", "@ := any;"]),
    ("nat = $digit", &["@ $update 1;", "@ := $number;"]),
    ("0..#A = 0", &["@ $update 1;", "@ := 0;"]),
    ("0..#A = 1", &["@ $update 1;", "@ := 0;"]),
    ("A? = none", &["@ := p;", "@ := none;"]),
    ("Id? = none", &["@ := d;", "@ := none;"]),
    ("Key? = none", &["@ := any;", "@ := none;"]),
    ("nat? = none", &["@ := $number;", "@ := none;", "@ $update 1;"]),
    ("Entry? = none", &["@ := {at: $number, by: p};", "@.at += 1;", "@ := none;"]),
    ("Poll? = {round: $digit, missing: {}}", &["@.missing += p;", "@ := none;"]),
    ("set of A = {}", &["@ $update p;", "@ := {};"]),
    ("set of A = A", &["@ -= p;", "@ := {};", "@ := @ - {p};"]),
    ("set of Color = {}", &["@ $update $color;", "@ := any;"]),
    ("set of Color = Color", &["@ -= $color;", "@ $update {red, blue};"]),
    ("set of nat = {}", &["@ $update $number;", "@ := {};"]),
    ("set of Id = {}", &["@ $update d;", "@ := {};"]),
    ("set of Entry = {}", &["@ $update {at: $number, by: p};"]),
    ("seq of A = []", &["@ += p;", "@ := [];", "@ := tail(@);"]),
    ("seq of nat = []", &["@ += $number;", "@[y] := x + 1;"]),
    ("seq of Entry = []", &["@ += {at: $number, by: p};", "@[0].at += 1;"]),
    ("Poll = {round: $digit, missing: {}}", &["@.missing $update p;", "@ := {round: x, missing: A};"]),
    ("Poll = {round: $digit, missing: A}", &["@.missing -= p;", "@.round $update 1;"]),
];

/// The types of indices, each with an index. Most of them can exceed a bound.
const INDICES: [(&str, &str); 8] = [
    ("nat", "x + 1"),
    ("nat", "$number"),
    ("Term", "now + 1"),
    ("nat, A", "x + 1, p"),
    ("Color, nat", "$color, y + 2"),
    ("nat, Id", "$number, d"),
    ("bool, Term", "on, now + 1"),
    ("A, 0..1", "p, 1"),
];

const GRAMMAR: &Grammar = &[
    ("truth", &["false", "true"]),
    ("digit", &["0", "1", "2"]),
    ("color", &["red", "blue"]),
    ("update", &["+=", "-="]),
    ("number", &["x", "x + 1", "y + 1", "y + 2", "y - 1"]),
    ("further", &["", "", "", "assert on;", "y -= 1;", "x += 1;"]),
];

/// The text of `seed`. Consecutive seeds go through all [`ELEMENTS`].
pub fn text(seed: u64) -> String {
    let random = &mut Random::new(seed);
    let (declaration, statements) = ELEMENTS[seed as usize % ELEMENTS.len()];
    let (types, index) = random.pick(&INDICES);

    let array = format!("var cells[{types}]: {declaration};");
    let (mut text, element) = match random.chance(30) {
        true => (format!("component A {{ {array} }}\n"), format!("p.cells[{index}]")),
        false => (format!("component A {{ }} {array}\n"), format!("cells[{index}]")),
    };
    let parameters = if array.contains("Id") { "p: A, d: Id" } else { "p: A" };
    for (number, statement) in statements.iter().enumerate() {
        let statement = statement.replace('@', &element);
        text += &format!("action change{number}({parameters}) {{ {statement} $further }}\n");
    }

    text += &format!("action compare({parameters}) {{ on := {element} == {element}; }}\n");
    text += "type Id; type Key ordered; type Term: nat; type Color = {red, blue};
        type Entry = {at: nat, by: A}; type Poll = {round: nat, missing: set of A};
        var x, y: nat = 0; var now: Term = 0; var on: bool = true; system A;";
    expand(GRAMMAR, &text, 1, random)
}
