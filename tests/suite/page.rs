//! Tests of the web API, called through the library.

mod calls;
mod check;
mod grow;
mod hostile;
mod proofs;
mod runs;
mod schema;
