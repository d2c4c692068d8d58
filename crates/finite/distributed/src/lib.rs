//! Exploration on several machines: the sockets and files that implement [`paramcheck_base::cluster`].
//!
//! The processes listed in [`Hosts`] connect in a [`Meeting`], where they prove that they share a secret, and
//! compare their [`Identity`]. A [`Dataflow`] then takes over the connections and runs the rounds of each search on
//! timely dataflow (Murray et al., *Naiad*, SOSP 2013). A [`Folder`] stores finished levels as checkpoints. This crate
//! treats the data as opaque 64-bit words, and prints nothing.

mod channel;
mod dataflow;
mod folder;
mod hosts;
mod identity;
mod link;
mod meeting;
mod words;
mod worker;

use std::sync::{Mutex, MutexGuard, PoisonError};

pub use dataflow::{Dataflow, Summary};
pub use folder::Folder;
pub use hosts::Hosts;
pub use identity::Identity;
pub use meeting::{Meeting, NotMet};

/// An error that prevents a run from starting or continuing.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, serde::Serialize, serde::Deserialize)]
#[error("{message}")]
pub struct Problem {
    /// The error message.
    pub message: String,
    /// The suggested fix.
    pub help: String,
}

impl Problem {
    fn new(message: String, help: &str) -> Self {
        Problem { message, help: help.to_owned() }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
