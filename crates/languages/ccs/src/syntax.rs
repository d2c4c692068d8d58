//! Two process languages: CCS with the parallel operator of CSP (`.ccs`), and choreographies (`.chor`).
//!
//! [`parser::parse`] builds a syntax tree from source text, and [`lower::lower`] turns the tree into a
//! resolved [`System`](model::System) or diagnostics. [`load`] does both.
//! Both languages are lowered to the same terms: a
//! choreography becomes the parallel composition of its peers, each obtained by natural projection.
//! [`semantics`](crate::semantics) is the reference semantics: it builds labeled transition systems, and
//! evaluates the atoms of properties.
//!
//! `docs/reference/processes.md` describes the languages.
//!
//! Source: Di Stefano, De Nicola and Inverso, *Verification of Distributed Systems via Sequential Emulation*
//! (TOSEM 2022), Table 1 (CCS), Table 2 (`|[…]|`) and Section 5 (choreographies).
//!
//! # Example
//!
//! ```
//! use paramcheck_ccs::semantics::explore::explore;
//! use paramcheck_ccs::syntax::{Language, load};
//! use paramcheck_base::limits::Budget;
//!
//! let text = "PING = a.'b.PING; PONG = 'a.b.PONG; system (PING | PONG) \\ {a, b}; check deadlock;";
//! let system = load(text, Language::Ccs).system.expect("the model is valid");
//! let budget = Budget::unlimited();
//! let space = explore(&system, 1_000, &budget);
//! assert_eq!(space.lts.states(), 2);
//! ```

use paramcheck_text::diagnostic::Diagnostic;

pub mod ast;
pub mod codes;
pub mod lower;
pub mod model;
pub mod parser;
pub(crate) mod print;
pub mod show;
pub(crate) mod vocabulary;
pub(crate) mod workbench;

/// The language of a process file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Language {
    /// CCS and CSP-style processes, `.ccs`
    Ccs,
    /// CCS in the notation of CAAL and the Concurrency Workbench; see [`workbench`]. It is lowered to [`Language::Ccs`].
    Workbench,
    /// Choreographies, `.chor`
    Chor,
}

impl Language {
    /// Returns the language of files with this extension, given without the dot.
    pub fn of_extension(extension: &str) -> Option<Language> {
        match extension {
            "ccs" => Some(Language::Ccs),
            "chor" => Some(Language::Chor),
            _ => None,
        }
    }

    /// Returns the file extension of the language, without the dot.
    pub fn extension(self) -> &'static str {
        match self {
            Language::Ccs | Language::Workbench => "ccs",
            Language::Chor => "chor",
        }
    }
}

/// Parses and lowers `text`. A text with syntax errors is not lowered, because the definitions that failed to
/// parse would be reported as unknown.
pub fn load(text: &str, language: Language) -> lower::Lowered {
    let language = language.dialect_of(text);
    let parsed = parser::parse(text, language);
    if parsed.diagnostics.iter().any(Diagnostic::is_error) {
        return lower::Lowered { system: None, diagnostics: parsed.diagnostics };
    }
    let mut lowered = lower::lower(&parsed.model, language);
    lowered.diagnostics.splice(0..0, parsed.diagnostics);
    lowered
}
