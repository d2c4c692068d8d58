//! Sequential emulation: a concurrent system as symbolically linked transition triples, and these as the
//! sequential program that is explored here or written for other verifiers.
//!
//! Source: Di Stefano, De Nicola, Inverso, *Verification of Distributed Systems via Sequential Emulation*,
//! TOSEM 31(3), section 3. Tables 5 and 6 are repaired.
//!
//! This crate knows no modeling language. Each language encodes a model as a [`Structure`] and a property as a
//! [`Query`](query::Query); together they are a [`Program`](program::Program), which the [`writers`] print.
//! [`evolution`] defines the behavior of a structure. The writers and the [`packed`] form must agree with it.
//!
//! [`backend`] says how other verifiers are queried; what they claim to be violations is taken step by step
//! in [`replay`]. No process is started here, and no verdict given (see the crate `verdict`).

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
