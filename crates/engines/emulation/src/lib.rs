//! Sequential emulation: a concurrent system is encoded as symbolically linked transition triples. The
//! triples form a sequential program, which is explored directly or written for other verifiers.
//!
//! Source ("the paper" in this crate): Di Stefano, De Nicola and Inverso, *Verification of Distributed
//! Systems via Sequential Emulation*, TOSEM 31(3), Section 3, with corrections to Tables 5 and 6.
//!
//! This crate is independent of the modeling languages. Each language encodes a model as a [`Structure`] and
//! a property as a [`Query`](query::Query). Together they form a [`Program`](program::Program), which the
//! [`writers`] print. [`evolution`] defines the behavior of a structure. The writers and the [`packed`] form
//! must agree with it.
//!
//! [`backend`] describes how to run other verifiers, and [`replay`] confirms their counterexamples. This
//! crate starts no process and issues no verdict (see the crate `check`).

pub mod backend;
pub mod dot;
pub mod evolution;
pub mod expression;
pub mod packed;
pub mod program;
pub mod query;
pub mod replay;
pub mod table;
pub mod triple;
pub mod writers;

pub use triple::Structure;
