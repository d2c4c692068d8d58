//! The answers of the page's API, as the library gives them.

mod calls;
mod check;
mod grow;
mod hostile;
mod proofs;
mod runs;
mod schema;
