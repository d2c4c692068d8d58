//! Generates Petri nets whose places are shared numbers, and whose initial marking depends on a parameter.
//!
//! Most steps preserve a weighted sum of all places, so most nets have a place invariant. A few statements break that pattern.

use super::Random;

struct Place {
    name: String,
    /// The factor of the place in the sum.
    weight: usize,
    is_counter: bool,
}

/// The guard and the block of an action.
#[derive(Default)]
struct Step {
    conditions: Vec<String>,
    statements: Vec<String>,
}

/// A valid model without declared properties. It may have deadlocks and runtime errors.
pub fn text(seed: u64) -> String {
    let random = &mut Random::new(seed);
    let mut text = "param N; assume N >= 1; component P { states on; init on; } system many P;\n".to_owned();

    let mut places = Vec::new();
    for number in 0..3 + random.below(3) {
        // The first place stores the parameter, so that the bound of an instance limits it.
        let ty = if number == 0 { "nat" } else { *random.pick(&["nat", "nat", "nat", "int", "0..#P"]) };
        let is_counter = ty == "0..#P";
        let start = match number {
            _ if is_counter => *random.pick(&["0", "#P"]),
            0 => *random.pick(&["N", "2 * N", "N + 1"]),
            _ => *random.pick(&["0", "0", "0", "1", "N"]),
        };
        text += &format!("var p{number}: {ty} = {start};\n");
        let weight = if random.chance(15) { 2 } else { 1 };
        places.push(Place { name: format!("p{number}"), weight, is_counter });
    }

    // The first moves of the actions form a cycle. Some further actions have two moves.
    for number in 0..places.len() + random.below(3) {
        let mut step = Step::default();
        step.add_move(&places[number % places.len()], &places[(number + 1) % places.len()]);
        if number >= places.len() || random.chance(10) {
            step.add_move(random.pick(&places), random.pick(&places));
        }
        if random.chance(8) {
            step.statements.push(irregular_statement(random, &places));
        }

        let guard = step.conditions.join(" & ");
        text += &format!("action t{number}() when {guard} {{ {} }}\n", step.statements.join(" "));
    }
    text
}

impl Step {
    /// Moves tokens in a way that preserves the weighted sum.
    fn add_move(&mut self, source: &Place, target: &Place) {
        self.conditions.push(format!("{} >= {}", source.name, target.weight));
        if target.is_counter {
            self.conditions.push(format!("{} + {} <= #P", target.name, source.weight));
        }
        self.statements.push(format!("{} -= {};", source.name, target.weight));
        self.statements.push(format!("{} += {};", target.name, source.weight));
    }
}

fn irregular_statement(random: &mut Random, places: &[Place]) -> String {
    let template = random.pick(&[
        "@ += 1;",
        "@ := 0;",
        "@ := @ + N;",
        "@ := if @ - 1 >= 0 then @ - 1 else @;",
        "if @ == 0 { $ += 1; }",
        "if @ > 0 { @ -= 1; $ += 1; }",
        "if N > 1 { @ += 1; } else { $ += 1; }",
    ]);
    let statement = template.replace('@', &random.pick(places).name);
    statement.replace('$', &random.pick(places).name)
}
