//! The data that an editor needs about a text: symbols and completions.

/// The symbols of a text.
#[derive(Clone, Debug, Default)]
pub struct Index {}

/// A word that may be inserted at the cursor.
#[derive(Clone, Debug)]
pub struct Completion {}
