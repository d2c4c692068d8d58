//! The thorough tests of the checker, with certificates that no prover has produced.

#![cfg(test)]

mod certificate;
mod generalization;
mod repair;
