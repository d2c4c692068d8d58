//! The thorough tests of the formulas and of MONA.

#![cfg(test)]
#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

#[cfg(feature = "mona")]
mod engines;
mod evaluate;
mod flow;
mod formulas;
#[cfg(feature = "mona")]
mod mona;
mod mona_program;
mod paths;
#[cfg(feature = "mona")]
mod simplify;
mod standalone;
