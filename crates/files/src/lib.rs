//! File access for the whole program: atomic writes that never replace an input.
//!
//! [`open`] records every input by file identity, and [`write()`] rejects a path that leads to a recorded file.
//! The record belongs to the process, so no caller can forget to pass it on. `clippy.toml` forbids all other
//! ways to write a file. This crate knows nothing about models, formats or diagnostics.

#![allow(clippy::disallowed_methods, reason = "this crate implements what the lint points to")]

mod input;
mod output;
#[cfg(test)]
#[cfg(unix)]
mod tests;

pub use input::{IsInput, check_output, forget_inputs, open, open_within, protect, protect_stdin};
pub use output::{Mode, abandon_writes, open_lock, remove_leftovers, write, write_all};

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Ignores poisoning: the collections of this crate are valid after every single operation.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
