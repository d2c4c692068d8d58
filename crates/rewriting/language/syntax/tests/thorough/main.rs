//! The thorough tests of the parser and the printer.

#![cfg(test)]

mod syntax;
