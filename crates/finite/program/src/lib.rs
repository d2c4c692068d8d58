//! The two forms in which the engines get a finite system, whatever its language.
//!
//! A language translates its model to guarded [`command`]s, and each property to a [`goal`]. Explicit search interprets
//! these. For all other engines, [`encode`] turns them into transition triples: a [`Structure`] and a
//! [`Query`](query::Query) form a [`Program`](program::Program). [`evolution`] defines the behavior of triples, and
//! [`replay`] confirms a counterexample on it.
//!
//! Triples are from Di Stefano, De Nicola and Inverso, *Verification of Distributed Systems via Sequential Emulation*,
//! TOSEM 31(3), Section 3.

pub mod command;
pub mod dot;
pub mod encode;
pub mod evolution;
pub mod expression;
pub mod goal;
pub mod notation;
pub mod program;
pub mod query;
pub mod replay;
pub mod table;
pub mod triple;

pub use triple::Structure;
