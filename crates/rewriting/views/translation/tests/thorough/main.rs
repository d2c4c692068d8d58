//! The thorough tests of lowering and the translations, on the corpus and on random models.

#![cfg(test)]

mod data;
mod generator;
mod lower;
mod never;
mod notation;
mod validation;
