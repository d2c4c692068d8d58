//! Whether this build supports clusters.
//!
//! Without the feature `cluster`, [`Supported`] has no values, so no [`Job`](super::Job) can exist. The compiler then
//! drops the distributed searches, which it would otherwise generate for every language and state width. The field
//! is private so that their code is not reported as unreachable.

/// Evidence that this build supports clusters.
#[derive(Clone, Copy, Debug)]
pub(super) struct Supported(#[cfg(not(any(test, feature = "cluster")))] std::convert::Infallible);

/// The evidence, if there is any.
#[cfg(any(test, feature = "cluster"))]
pub(super) const SUPPORTED: Option<Supported> = Some(Supported());
#[cfg(not(any(test, feature = "cluster")))]
pub(super) const SUPPORTED: Option<Supported> = None;
