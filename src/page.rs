//! What the page shows of a model: the answers of its API, the same shapes for every language.
//!
//! A call is a function from a request, which brings its [`Model`], to an answer or a [`Refusal`]. Nothing is kept
//! between calls. Members are named as in `web/src/api.ts`. Verdicts, their words and pictures are made elsewhere;
//! here they are put together. HTTP and the page itself are not here.

mod about;
mod ask;
mod certify;
mod common;
mod crosscheck;
mod decided;
mod drawing;
mod evidence;
mod gallery;
mod grow;
mod instance;
mod markdown;
mod proof;
mod question;
mod reported;
mod rules;
pub mod run;
mod subject;
mod unknown;

pub use crate::report::Answer as Verdict;
pub use about::{ModelAnswer, ModelRequest, model};
pub use ask::{AskEvent, AskRequest, ask};
pub use certify::{CertifyAnswer, CertifyRequest, certify};
pub use common::{Document, Language, Model, Picture, PictureKind, Refusal, Schedule, Selection};
pub use crosscheck::{CrosscheckAnswer, CrosscheckCell, CrosscheckRequest, CrosscheckRow, crosscheck};
pub use decided::Answer;
pub use drawing::{DrawAnswer, DrawRequest, draw};
pub use evidence::Evidence;
pub use gallery::{Example, Gallery};
pub use grow::{GrowAnswer, GrowRequest, GrownNode, Growth, OfferedRule, grow};
pub use instance::Instance;
pub use markdown::markdown;
pub use proof::{Proof, ProofMember, ProofRequest, ProofSet, proof, proofs};
pub use question::Question;
pub use reported::{Answered, Card, Report, Reported};
pub use run::{Cell, Change, Frame, RandomSteps, Run, Step, StepAnswer, StepRequest, Value, step};
pub use subject::Subject;
pub use unknown::{Advice, Candidate, Difference};
