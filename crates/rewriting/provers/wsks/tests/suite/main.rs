//! The tests of the path automata, the formulas and MONA.

#![cfg(test)]
#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

#[cfg(all(feature = "mona", feature = "thorough"))]
mod engines;
#[cfg(feature = "thorough")]
mod evaluate;
mod flow;
mod formulas;
#[cfg(all(feature = "mona", feature = "thorough"))]
mod mona;
#[cfg(feature = "thorough")]
mod mona_program;
mod paths;
#[cfg(all(feature = "mona", feature = "thorough"))]
mod simplify;
#[cfg(feature = "thorough")]
mod standalone;
