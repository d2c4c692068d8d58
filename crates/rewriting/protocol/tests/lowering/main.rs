//! Tests of lowering that need no engine.
#![cfg(test)]

mod readings;
mod shapes;
