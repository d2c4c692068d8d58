//! The method of Bozga and Iosif, section 4: parameterized verification as satisfiability in WSκS, the
//! weak monadic second-order logic of κ successors.
//!
//! Take a token ring, with the error `#busy >= 2`. The formula says: "there is a rewriting tree, with a marking that has two busy nodes,
//! and in which every mutex has exactly one marked place." The `busy` states are a mutex of every ring, so the formula is unsatisfiable.
//! That proves the ring safe for all sizes. The code at the end of this comment builds this formula.
//!
//! The input is a system, an error and kinds of invariants. The output is a formula, which is printed ([`emit`]) or
//! decided by MONA ([`engine`], [`mona`]). [`formula`] represents formulas, [`mod@print`] prints them, and
//! [`simplify`] simplifies them with e-graphs. [`normalize`] turns rewriting trees into words or binary trees, and
//! [`flow`] lists their transitions. The automata of [`paths`] connect variables to components.
//! [`encoding`] has one function per definition of Bozga and Iosif,
//! [`query`](mod@query) combines them, and [`tracks`] decodes a model of the formula as an instance with a marking.
//!
//! Other crates contain MONA itself (`mona-sys`), the order of the queries (`automata`) and the handling of
//! potential counterexamples (`strategy`). Without the feature `mona`, the caller supplies an [`engine::Solver`].
//!
//! ```
//! use paramcheck_rewriting_automata::kind::InvariantKind;
//! use paramcheck_rewriting_wsks::emit;
//! use paramcheck_rewriting_wsks::query::query;
//!
//! let loaded = paramcheck_rewriting_translation::expansion::load(
//!     "component Node { states idle, busy; init idle; busy -out-> idle; idle -in-> busy; }
//!      Ring()      <- new x, y . <out(y) in(x)> (Chain(x, y));
//!      Chain(x, y) <- <out(x) in(y)> (Node(x), Node[busy](y));
//!      Chain(x, y) <- new z . <out(x) in(z)> (Node(x), Chain(z, y));
//!      error exclusion = #busy >= 2;",
//! );
//! let system = loaded.system.expect("the model is valid");
//! let error = system.error_named("exclusion").expect("defined above");
//! let query = query(&system, &error.formula, &[InvariantKind::MUTEX])?;
//! // Rewriting trees of rings are words: one successor.
//! assert_eq!(query.kappa, 1);
//! let program = emit::mona(&query, "two busy nodes, by mutexes").expect("it can be written");
//! assert!(program.contains("\nws1s;\n"));
//! # Ok::<(), paramcheck_rewriting_wsks::encoding::EncodeError>(())
//! ```

pub mod emit;
pub mod encoding;
pub mod engine;
pub mod flow;
pub mod formula;
pub mod mona;
pub mod normalize;
pub mod paths;
pub mod print;
pub mod query;
pub mod simplify;
pub mod tracks;
mod tuning;
