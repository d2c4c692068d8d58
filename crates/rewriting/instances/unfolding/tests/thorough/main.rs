//! The thorough tests of rewriting trees and their nets.

#![cfg(test)]

mod components;
mod instance;
