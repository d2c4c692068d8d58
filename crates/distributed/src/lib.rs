//! Exploration on several machines: the sockets and files under [`paramcheck_interface::cluster`].
//!
//! The processes that [`Hosts`] lists find each other in a [`Meeting`], where they compare their [`Identity`]. Their
//! connections then belong to a [`Dataflow`], which carries the rounds of searches on timely dataflow (Murray et
//! al., *Naiad*, SOSP 2013). A [`Folder`] keeps finished levels. Nothing here knows what the words mean that it
//! carries and keeps, and nothing prints.

mod dataflow;
mod folder;
mod hosts;
mod identity;
mod link;
mod meeting;
mod words;
mod worker;

pub use dataflow::{Dataflow, Summary};
pub use folder::Folder;
pub use hosts::Hosts;
pub use identity::Identity;
pub use meeting::{Meeting, NotMet};

use std::sync::{Mutex, MutexGuard, PoisonError};

/// Why a run can't begin or go on.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error, serde::Serialize, serde::Deserialize)]
#[error("{message}")]
pub struct Problem {
    /// What is wrong.
    pub message: String,
    /// What the user can do about it.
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
