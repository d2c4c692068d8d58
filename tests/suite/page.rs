//! Tests of the web API, called through the library.

mod calls;
#[cfg(feature = "thorough")]
mod check;
#[cfg(feature = "thorough")]
mod hostile;
#[cfg(feature = "thorough")]
mod proofs;
#[cfg(feature = "thorough")]
mod runs;
#[cfg(feature = "schema")]
mod schema;
