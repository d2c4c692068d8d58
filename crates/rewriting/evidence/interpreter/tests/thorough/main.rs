//! The thorough tests of lowering, against the interpreter.

#![cfg(test)]

mod interpreter;
