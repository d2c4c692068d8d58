//! The thorough tests of the explanations of proofs.

#![cfg(test)]

mod explanation;
