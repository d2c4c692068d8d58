//! The search of instances, for fixed sizes and for all sizes alike. Every counterexample is replayed.
//!
//! For `paramcheck ring.rs --max-size 4`, [`enumeration`] lists the rings of up to four components, and [`sweep`] explores one
//! after another. The crate `strategy` makes the same calls between the turns of its provers. This crate knows no prover.
//!
//! | subject | modules |
//! | --- | --- |
//! | the input | [`subject`], and [`fairness`] for the assumption under which a property is checked |
//! | the choice of instances | [`sizes`], [`enumeration`], and [`pinning`] for the values of their parameters |
//! | many instances | [`sweep`], and [`starts`] for their initial states |
//! | one instance | [`encoded`] chooses between [`safety`] and [`net`]; [`temporal`], [`initial`] |
//! | the steps of one instance | a [`system`] is ground or interned |
//! | bounded and random runs | [`interpreted`] for a selected instance; [`random`] also draws instances, and shrinks counterexamples |
//! | one instance, on other engines | [`ground`], [`foreign`] |
//! | the meaning of a counterexample | [`bounds`], [`cycle`], [`numbers`], [`stuck`] with its [`continuations`]; [`recheck`] replays a firing sequence |

pub mod bounds;
pub mod continuations;
pub mod cycle;
pub mod encoded;
pub mod enumeration;
pub mod fairness;
pub mod foreign;
pub mod ground;
pub mod initial;
pub mod interpreted;
pub mod net;
pub mod numbers;
pub mod pinning;
pub mod random;
pub mod recheck;
pub mod safety;
pub mod sizes;
pub mod starts;
pub mod stuck;
pub mod subject;
pub mod sweep;
pub mod system;
pub mod temporal;
