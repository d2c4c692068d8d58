//! Sequential emulation: a concurrent system becomes a sequential program for another verifier.
//!
//! Take the CCS process `(a.0 | 'a.0) \ {a}`. Each operand gets a program counter, and their synchronization becomes one *triple*: if
//! both counters are at their start, set both to "terminated". The program is a loop that chooses an enabled triple, executes it, and
//! checks the property. A C verifier can decide whether that check ever fails, and it needs to know nothing about concurrency.
//! `paramcheck emit examples/ccs/2pc.ccs -p no_rollback --as c` prints such a program.
//!
//! Source: Di Stefano, De Nicola and Inverso, *Verification of Distributed
//! Systems via Sequential Emulation*, TOSEM 31(3), Section 3, with corrections to Tables 5 and 6.
//!
//! The [`writers`] print a [`Program`](paramcheck_program::program::Program), and must agree with its
//! [semantics](paramcheck_program::evolution). [`backend`] describes how to run other verifiers. This crate starts no
//! process and issues no verdict (see the crate `checker`).

pub mod backend;
pub mod writers;
