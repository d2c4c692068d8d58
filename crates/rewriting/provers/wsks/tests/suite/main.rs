//! The tests of the path automata, the formulas and MONA.

#![cfg(test)]
#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

#[cfg(all(feature = "mona", feature = "thorough"))]
mod engines;
mod evaluate;
#[cfg_attr(not(feature = "thorough"), allow(dead_code, reason = "the tests with MONA use the rest"))]
mod flow;
mod formulas;
mod laws;
#[cfg(all(feature = "mona", feature = "thorough"))]
mod mona;
#[cfg(feature = "thorough")]
mod mona_program;
mod paths;
#[cfg(all(feature = "mona", feature = "thorough"))]
mod simplify;
#[cfg(feature = "thorough")]
mod standalone;
