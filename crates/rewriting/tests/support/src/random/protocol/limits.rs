//! Items that take a random protocol beyond an internal limit of the theory or the expansion.

use itertools::Itertools;

/// A quantity that a translation limits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Limit {
    /// The values of a field.
    Values,
    /// The intervals that abstract a variable with more values.
    Intervals,
    /// The states of a type that one field can hold.
    ControlStates,
    /// The arguments of a field.
    Arity,
    /// The assignments to one field.
    Assignments,
    /// The names that `let` binds.
    Lets,
    /// The values that a quantifier is unrolled for.
    Unrolling,
    /// The subformulas of a formula.
    FormulaSize,
    /// The depth of a formula.
    FormulaDepth,
    /// The fields of the theory.
    Fields,
    /// The steps of the theory.
    Steps,
    /// The cases of an expression.
    Cases,
    /// The premises of one such case.
    Premises,
    /// The values of one parameter.
    ParameterValues,
    /// The combinations of values of all parameters.
    ParameterCombinations,
    /// The cells of a component type in the expansion.
    Cells,
    /// The values of a parameter in the expansion.
    Range,
    /// The initial states of a component type in the expansion.
    InitialStates,
    /// All its states.
    States,
    /// The components that a case of the expansion names.
    Picked,
    /// The combinations of transitions in the expansion.
    Combinations,
    /// The work of building the expansion.
    Work,
    /// The valuations of `big` and `wide` for which a projection tests a guard.
    Valuations,
    /// The variables that a projection tries to keep. `wide` comes last.
    Kept,
    /// The bound on a count that quantifiers express.
    Counted,
    /// The numbers in a threshold.
    Coefficient,
}

/// The parts of a model that exceed a limit.
struct Excess {
    declarations: String,
    /// A condition for the component `y` to move from `a0` to `a1`, so that the properties are affected.
    guard: String,
    /// The further effects of that step.
    block: String,
}

fn excess(declarations: impl Into<String>, guard: impl Into<String>, block: impl Into<String>) -> Excess {
    Excess { declarations: declarations.into(), guard: guard.into(), block: block.into() }
}

impl Limit {
    /// Returns a scale at which [`Limit::items`] exceeds the limit.
    pub fn beyond(self) -> usize {
        match self {
            Limit::Values => 64,
            Limit::Intervals => 20,
            Limit::ControlStates => 65,
            Limit::Arity => 9,
            Limit::Assignments => 101,
            Limit::Lets => 101,
            Limit::Unrolling => 2_000,
            Limit::FormulaSize => 120,
            Limit::FormulaDepth => 55,
            Limit::Fields => 2_000,
            Limit::Steps => 32,
            Limit::Cases => 63,
            Limit::Premises => 27,
            Limit::ParameterValues => 2_000,
            Limit::ParameterCombinations => 45,
            Limit::Cells => 100,
            Limit::Range => 1_500,
            Limit::InitialStates => 10,
            Limit::States => 32,
            Limit::Picked => 9,
            Limit::Combinations => 60,
            Limit::Work => 250,
            Limit::Valuations => 300,
            Limit::Kept => 30,
            Limit::Counted => 4,
            Limit::Coefficient => 33_000,
        }
    }

    /// Returns items in which the quantity grows with `scale`. They declare the action `exceed`.
    pub fn items(self, scale: usize) -> String {
        let Excess { declarations, guard, block } = self.excess(scale);
        format!(
            "{declarations}\naction exceed(y: A) when y.state == a0 & {guard} {{ y.state := a1; {block} }}"
        )
    }

    fn excess(self, n: usize) -> Excess {
        const FLAG: &str = "var big: bool = false;";
        let last = n - 1;
        let list = |separator, item: &dyn Fn(usize) -> String| (0..n).map(item).join(separator);
        let repeated = |separator, item| vec![item; n].iter().join(separator);
        let raised_by =
            |head: &str| excess(format!("{FLAG} action raise{head} {{ big := true; }}"), "big", "");
        match self {
            Limit::Values => {
                excess(format!("var big: 0..{n} = {n} - 1;"), format!("big >= {n} - 1"), "big := big + 1;")
            }
            Limit::Intervals => excess(
                "var big: 0..99 = 56;",
                list(" & ", &|i| format!("big != {}", 3 * i)),
                "big := big + 1;",
            ),
            Limit::ControlStates => excess(
                format!("component C {{ states {}; init c0; }}", list(", ", &|i| format!("c{i}"))),
                format!("(forall t in C: t.state == c{last})"),
                "",
            ),
            Limit::Arity => excess(
                format!("var big[{}]: bool = false;", repeated(", ", "A")),
                format!("!big[{}]", repeated(", ", "y")),
                "",
            ),
            Limit::Assignments => excess(FLAG, "!big", list(" ", &|i| format!("big := {};", i == last))),
            Limit::Lets => excess(
                FLAG,
                "!big",
                format!(
                    "for once in bool {{ {} assert {}; }} big := true;",
                    list(" ", &|i| format!("let t{i} = true;")),
                    list(" & ", &|i| format!("t{i}"))
                ),
            ),
            Limit::Unrolling => {
                excess(FLAG, format!("!big & (exists t in 0..{n}: t == {n})"), "big := true;")
            }
            Limit::FormulaSize => excess(
                "var big, wide: 0..63 = 0;",
                format!("(forall t in 0..{n}: big <= (wide + t) % 64)"),
                "big := 1;",
            ),
            Limit::FormulaDepth => {
                let levels = list(" ", &|i| format!("def level{} = big | wide & level{i};", i + 1));
                excess(
                    format!("var big, wide: bool = any; def level0 = !big; {levels}"),
                    format!("level{n}"),
                    "wide := false;",
                )
            }
            Limit::Fields | Limit::Cells => excess(
                format!("var big[0..{n}]: bool = false;"),
                format!("!big[{n}]"),
                format!("big[{n}] := true;"),
            ),
            Limit::Steps => {
                let action =
                    |name| format!("action {name}(s, t: 0..{n}) when big == s + t % 2 {{ big := 1; }}");
                excess(format!("var big: 0..63 = 0; {} {}", action("raise"), action("lift")), "big == 1", "")
            }
            Limit::Cases => {
                excess(format!("var big, wide, tall: 0..{n} = 0;"), "big + wide + tall == 0", "big := 1;")
            }
            Limit::Premises => excess(
                format!("var big[A]: A = any; def hop(t: A) = {}t{};", "big[".repeat(n), "]".repeat(n)),
                "hop(hop(hop(hop(y)))) == y",
                "",
            ),
            Limit::ParameterValues | Limit::Range => raised_by(&format!("(t: 0..{n}) when t >= {last}")),
            Limit::ParameterCombinations => raised_by(&format!("(s, t: 0..{n}) when s == {n} & t == {n}")),
            Limit::InitialStates => {
                excess(format!("var big, wide, tall: 0..{n} = any;"), "big + wide + tall > 0", "")
            }
            Limit::States => excess(
                format!(
                    "var big, wide: 0..{n} = 0; action raise() {{ big := any; }} action lift() {{ wide := any; }}"
                ),
                "big + wide > 0",
                "",
            ),
            Limit::Picked => {
                excess(FLAG, repeated(" & ", "(exists t in other A: t.state == a0)"), "big := !big;")
            }
            Limit::Combinations => excess(
                format!(
                    "var big[A]: 0..{n} = any; action clear(r, s, t: A) {{ big[r] := 0; big[s] := 0; big[t] := 0; }}"
                ),
                "big[y] == 0",
                "",
            ),
            Limit::Work => excess(
                format!(
                    "var big[A]: 0..{n} = any; action clear(r, s, t: A) when big[r] + big[s] + big[t] == 1 {{ big[t] := 0; }}"
                ),
                "big[y] == 0",
                "",
            ),
            // The guard is always true.
            Limit::Valuations => excess(format!("var big, wide: 0..{n} = 0;"), "big + wide <= 600", ""),
            Limit::Counted => excess("", format!("count(t in A: t.state == a0) >= {n}"), ""),
            Limit::Coefficient => excess("", format!("{} * count(t in A: t.state == a0) > #A", n * n), ""),
            Limit::Kept => excess(
                format!(
                    "var big: 0..1500 = any; var {}, wide: bool = true;",
                    list(", ", &|i| format!("flag{i}"))
                ),
                format!("big > 0 & {} & wide", list(" & ", &|i| format!("flag{i}"))),
                "",
            ),
        }
    }
}
