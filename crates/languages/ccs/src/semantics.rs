//! The structural operational semantics of processes: builds the labeled transition system of a
//! [`System`](crate::syntax::model::System).
//!
//! [`behavior`] implements the rules: Tables 1 and 2 of Di Stefano, De Nicola and Inverso (TOSEM 2022), and
//! `;` and choreographies as described in `docs/reference/processes.md`. [`network`] composes agents, and
//! [`inner`] decomposes a single agent. [`explore`] builds the [`Lts`](lts::Lts). [`atoms`] evaluates
//! the atoms of properties.
//!
//! This is the reference semantics. Other implementations are compared with it up to strong bisimilarity, so
//! it shares only the resolved model with them.

pub mod atoms;
pub mod behavior;
mod combine;
pub mod explore;
pub(crate) mod inner;
pub mod network;

pub use paramcheck_reference::lts;
