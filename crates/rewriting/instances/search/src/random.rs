//! Random runs of instances on the reference semantics, and the shrinking of counterexamples.
//!
//! This is swarm testing (Groce et al., ISSTA 2012): each run has its own instance, length and omitted steps. Nothing is
//! grounded, so an instance can have thousands of components.
//!
//! | from the top | module |
//! | --- | --- |
//! | draws sizes, bounds and lengths from the constants of the model | [`swarm`] |
//! | makes a counterexample smaller | [`shrink`] |
//! | builds an instance of about given sizes | `family` |
//! | takes one run, and tests the properties on it | `run`, `detector` |
//! | draws and repeats single steps | `walker` |
//! | stores a run | `trail` |

pub(crate) mod detector;
pub mod family;
pub(crate) mod run;
pub mod shrink;
pub mod swarm;
pub(crate) mod trail;
pub(crate) mod walker;
