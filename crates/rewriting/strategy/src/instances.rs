//! The search of many instances, for fixed sizes and for all sizes alike.
//!
//! [`sizes`] and [`enumeration`] choose the instances, [`encoded`] searches one of them, and [`sweep`] goes through
//! all. [`starts`] keeps track of their initial states.

pub mod encoded;
pub mod enumeration;
pub mod sizes;
pub mod starts;
pub mod sweep;
