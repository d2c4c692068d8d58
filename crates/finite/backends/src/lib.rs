//! Sequential emulation: a concurrent system becomes a sequential program for another verifier.
//!
//! Source: Di Stefano, De Nicola and Inverso, *Verification of Distributed
//! Systems via Sequential Emulation*, TOSEM 31(3), Section 3, with corrections to Tables 5 and 6.
//!
//! The [`writers`] print a [`Program`](paramcheck_program::program::Program), and must agree with its
//! [semantics](paramcheck_program::evolution). [`backend`] describes how to run other verifiers. This crate starts no
//! process and issues no verdict (see the crate `checker`).

pub mod backend;
pub mod writers;
