//! The data structures and resource limits that all crates share. Nothing here knows a text, a language or a model.
//!
//! - [`limits`] bounds the time, memory and work of a computation, and [`cluster`] connects its processes.
//! - [`index`] has typed indices, [`bits`] has bit sets, and [`graph`] has algorithms on directed graphs.
//! - [`random`] generates reproducible random numbers, and [`parallel`] divides a loop among threads.
//! - [`comparison`] and [`join`] are building blocks of formulas.

pub mod bits;
pub mod cluster;
pub mod comparison;
pub mod graph;
pub mod index;
pub mod join;
pub mod limits;
pub mod parallel;
pub mod random;
