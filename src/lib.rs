//! The facade.

// pub mod cli;

// pub mod page;
