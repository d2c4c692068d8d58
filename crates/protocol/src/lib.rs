//! Protocols.

pub mod model;
mod lower {
    pub(crate) const MARKER: char = '.';
    #[derive(Clone, Debug)]
    pub(crate) struct Names;
}
