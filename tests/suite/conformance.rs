//! The behavior that all languages share, apart from what `tests/data.rs` checks on the corpus.

#[cfg(feature = "thorough")]
mod pictures;
mod quotes;
