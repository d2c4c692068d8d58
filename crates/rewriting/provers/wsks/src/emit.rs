//! Prints queries, either for the standalone program `mona` or for people.

use paramcheck_text::comment::lines;

use crate::print::{self, PrintError};
use crate::query::Query;

/// Prints a `mona` program that decides the query as this crate does: "unsatisfiable" means that no instance
/// has such a marking. `heading` becomes a comment at the top, and should end with a description of the
/// query.
///
/// # Errors
/// None for a query built by [`query`](super::query::query), whose degree is always 1 or 2.
pub fn mona(query: &Query, heading: &str) -> Result<String, PrintError> {
    let program = print::mona(&query.store, query.formula, &query.definitions, query.kappa, |variable| {
        query.describe(variable)
    })?;
    let mut text = lines("# ", heading);
    text += "\
# Unsatisfiable: no instance has such a marking, so none reaches one. Satisfiable: the example is an
# instance and such a marking, which that instance may or may not reach. The variables below describe the
# rewriting tree, where components start, and the marking; positions in the word (or tree) are the nodes
# of the rewriting tree, the root first.
";
    text += &program;
    Ok(text)
}

/// Prints the query in mathematical notation: the formula, `heading`, the meaning of the variables, and the definitions.
pub fn formula(query: &Query, heading: &str) -> String {
    let mut legend = format!("\n{}", lines("// ", heading));
    legend += "\
// If the formula is unsatisfiable, no instance reaches the error. A solution may or may not be reachable.

// x is a node of the rewriting tree, x.1 its first child, and ε the root. Y is a set of places, in the form of X.
";
    for &variable in query.store.free_variables(query.formula) {
        legend += &lines("// ", &format!("{}: {}", query.store.name(variable), query.describe(variable)));
    }
    print::annotated(&query.store, query.formula, &query.definitions, &legend)
}
