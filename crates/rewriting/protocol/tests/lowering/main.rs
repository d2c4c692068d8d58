//! Tests of lowering that need no engine.
#![cfg(test)]

mod hints;
mod numbers;
mod readings;
mod shapes;
