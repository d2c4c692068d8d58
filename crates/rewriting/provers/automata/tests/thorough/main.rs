//! The thorough tests of the direct engine.

#![cfg(test)]

mod agree;
mod cases;
mod naive;
mod summaries;
mod terms;
mod uniform;
mod unobserved;
