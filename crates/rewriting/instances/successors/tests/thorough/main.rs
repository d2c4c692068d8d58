//! The thorough tests of exploration, reductions and exports.

#![cfg(test)]
#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

mod backends;
mod choices;
mod explore;
mod formats;
mod program;
mod relations;
mod searches;
