//! What the page shows of a model: the answers of its API, the same shapes for every language.
//!
//! A call is a function from a request, which brings its [`Model`], to an answer or a [`Refusal`]. Nothing is kept
//! between calls. Members are named as in `web/src/api.ts`. Verdicts, their words and pictures are made elsewhere;
//! here they are put together. HTTP and the page itself are not here.

mod common;
mod grow;
mod instance;
mod rules;
pub mod run;
mod subject;

pub use common::{Document, Language, Model, Picture, PictureKind, Refusal, Schedule, Selection};
pub use grow::{GrowAnswer, GrowRequest, GrownNode, Growth, OfferedRule, grow};
pub use instance::Instance;
pub use run::{Cell, Change, Frame, RandomSteps, Run, Step, StepAnswer, StepRequest, Value, step};
pub use subject::Subject;
