//! Sequences of statements that Spin executes as one step.
//!
//! Spin limits the length of a `d_step`, and the number of consecutive assignments in an `atomic`. A longer sequence
//! therefore becomes an `atomic` of several `d_step`s. Claims cannot see the states between them.

/// The maximum size of a sequence that is one `d_step`. Spin's limit is 2,048, in its own count.
pub(super) const MAX_D_STEP: usize = 1_000;

/// The maximum size of a sequence that is written directly into an `atomic`. Spin's limit is 256 assignments.
const MAX_ATOMIC: usize = 250;

/// A statement, with its separator.
struct Statement {
    text: String,
    /// The number of simple statements in it, guards included.
    size: usize,
    /// Whether it may be part of a `d_step`, which would always take the first of several outcomes.
    is_deterministic: bool,
}

/// A list of statements that never block.
#[derive(Default)]
pub(super) struct Sequence(Vec<Statement>);

impl Sequence {
    /// Appends an assignment.
    pub(super) fn assign(&mut self, text: String) {
        self.push(text, 1, true);
    }

    /// Appends a statement that consists of `size` simple ones.
    pub(super) fn push(&mut self, text: String, size: usize, is_deterministic: bool) {
        self.0.push(Statement { text, size, is_deterministic });
    }

    pub(super) fn size(&self) -> usize {
        self.0.iter().map(|statement| statement.size).sum()
    }

    /// Whether the sequence can be one `d_step`.
    pub(super) fn is_d_step(&self) -> bool {
        self.size() <= MAX_D_STEP && self.0.iter().all(|statement| statement.is_deterministic)
    }

    /// The keyword of the block that must enclose [`Sequence::text`].
    pub(super) fn keyword(&self) -> &'static str {
        if self.is_d_step() { "d_step" } else { "atomic" }
    }

    /// Returns the statements for the block of [`Sequence::keyword`].
    pub(super) fn text(&self) -> String {
        if self.is_d_step() { self.plain() } else { self.in_atomic() }
    }

    /// Returns the statements for an `atomic` block.
    pub(super) fn in_atomic(&self) -> String {
        if self.size() <= MAX_ATOMIC {
            return self.plain();
        }

        let mut text = String::new();
        let mut part = String::new();
        let mut size = 0;
        for statement in &self.0 {
            let fits = statement.is_deterministic && statement.size <= MAX_D_STEP;
            if !fits || size + statement.size > MAX_D_STEP {
                text += &d_step(&std::mem::take(&mut part));
                size = 0;
            }
            if fits {
                part += &statement.text;
                size += statement.size;
            } else {
                text += &statement.text;
            }
        }
        text + &d_step(&part)
    }

    fn plain(&self) -> String {
        self.0.iter().map(|statement| statement.text.as_str()).collect()
    }
}

/// Encloses statements in a `d_step`, unless there are none.
fn d_step(statements: &str) -> String {
    if statements.is_empty() { String::new() } else { format!("d_step {{ {statements}}}; ") }
}
