//! The search of instances, for fixed sizes and for all sizes alike. Every counterexample is replayed.
//!
//! | subject | modules |
//! | --- | --- |
//! | the choice of instances | [`sizes`], [`enumeration`], and [`pinning`] for the values of their parameters |
//! | many instances | [`sweep`], [`starts`] for their initial states, and `explorer` for the provers' queries |
//! | one instance | [`encoded`] chooses between [`safety`] and `net`; [`temporal`], [`initial`] |
//! | the steps of one instance | a [`system`] is ground or interned |
//! | bounded and random runs | [`interpreted`] for a selected instance; [`random`] also draws instances, and shrinks counterexamples |
//! | one instance, on other engines | [`ground`], [`foreign`] |
//! | the meaning of a counterexample | [`bounds`], [`cycle`], [`numbers`], [`stuck`] |

pub mod bounds;
pub mod cycle;
pub mod encoded;
pub mod enumeration;
pub(crate) mod explorer;
pub mod foreign;
pub mod ground;
pub mod initial;
pub mod interpreted;
pub(crate) mod net;
pub mod numbers;
pub mod pinning;
pub mod random;
pub mod safety;
pub mod sizes;
pub mod starts;
pub mod stuck;
pub mod sweep;
pub mod system;
pub mod temporal;
