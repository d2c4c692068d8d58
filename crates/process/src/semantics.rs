//! Structural operational semantics of processes: from a [`System`](crate::model::System) to its
//! labeled transition system, and what holds of it.
//!
//! [`behavior`] has the rules (Tables 1 and 2 of the journal paper; `;` and choreographies as in
//! `docs/reference/processes.md`), [`network`] puts agents together, [`inner`] takes an agent apart, [`explore`] builds
//! the [`Lts`](lts::Lts), [`bisimulation`] compares and reduces, [`check`] decides `always`, `eventually` and
//! `deadlock` under a scheduler and replays what it finds. This is the reference that other ways to execute a
//! process are held against up to strong bisimilarity, so it uses nothing of them: only the resolved model.

pub mod behavior;
pub mod check;
mod combine;
pub mod explore;
pub mod inner;
pub mod network;

pub use paramcheck_reference::{bisimulation, lts};
