//! The translations of R-CHECK.
//!
//! [`commands`] translates a system to guarded commands, which all engines accept, and an LTOL formula to a claim about them.
//! [`smv`] writes a system with all its properties in NuSMV's LTL, as the article does.

mod atoms;
mod code;
pub mod commands;
mod machine;
mod observed;
mod parts;
pub mod smv;
mod symmetry;
mod values;
