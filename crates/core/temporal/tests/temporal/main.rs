//! The tests of temporal formulas.

#![cfg(test)]

mod evaluate;
mod formula;
