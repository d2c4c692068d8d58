//! File access for the whole program: atomic writes that never replace an input.
//!
//! [`open`] records every input by file identity, and [`write()`] rejects a path that leads to a recorded
//! file. The record is global to the process, so no caller can forget to pass it on. `clippy.toml` forbids
//! all other ways to write a file. This crate is independent of models, formats and diagnostics.

#![allow(clippy::disallowed_methods, reason = "this crate implements the replacement that the lint suggests")]

mod input;
mod output;
#[cfg(test)]
mod tests;

use std::sync::{Mutex, MutexGuard, PoisonError};

pub use input::{IsInput, check_output, forget_inputs, open, open_within, protect, protect_stdin};
pub use output::{
    Mode, abandon_writes, create_scratch_folder, is_read_only, open_lock, remove_leftovers, write,
};

/// Locks a mutex and ignores poisoning, which is safe because every single operation leaves this crate's
/// collections valid.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
