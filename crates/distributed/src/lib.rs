//! Exploration on several machines.
