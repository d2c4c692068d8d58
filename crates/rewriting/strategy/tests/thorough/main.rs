//! The thorough tests of the verdicts that provers and searches reach together.

#![cfg(test)]
#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

mod agree;
mod crosscheck;
mod differential;
mod export;
mod fair;
mod forged;
mod forged_live;
mod last_resort;
mod liveness;
mod representations;
mod runs;
mod shared;
mod symmetry;
mod terms;
mod verdicts;
