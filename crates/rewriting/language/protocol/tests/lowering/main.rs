//! Tests of lowering that need no engine.
#![cfg(test)]

mod conditions;
mod hints;
mod numbers;
mod readings;
mod shapes;
mod unobserved;
