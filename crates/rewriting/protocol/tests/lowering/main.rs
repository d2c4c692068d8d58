//! Tests of lowering that need no engine.
#![cfg(test)]

mod numbers;
mod readings;
mod shapes;
