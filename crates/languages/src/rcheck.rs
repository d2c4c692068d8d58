//! rcheck
