//! Compiled expressions, in which agents, quantifiers and variable addresses are resolved, and their
//! evaluation.
//!
//! Evaluation reads cells ([`Cells`], unpacked or packed), locals and choices, and returns a word. It follows
//! `crate::semantics::evaluate`.

use paramcheck_base::index::Idx;
use paramcheck_base::random::Random;
use paramcheck_explicit::pack::FieldId;

use super::tabulate::Table;
use super::word::{
    FOREIGN, INDEX, NO_AGENT, NO_CHOICE, UNDEFINED, and, fault, fit, is_halt, is_number, is_true, operate, or,
};
use crate::syntax::ast::Operator;
use crate::syntax::number::Width;

/// Read access to the cells of a state.
pub(crate) trait Cells {
    /// The word of a cell.
    fn cell(&self, at: FieldId) -> i64;
}

impl Cells for [i64] {
    #[inline]
    fn cell(&self, at: FieldId) -> i64 {
        self[at.index()]
    }
}

/// An array: its first cell, and its extents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Array {
    pub(crate) first: FieldId,
    pub(crate) extents: Box<[usize]>,
}

/// An expression.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Code {
    /// A constant word.
    Word(i64),
    /// A cell. The cells are the first fields of a state.
    Cell(FieldId),
    Element(Array, Box<[Code]>),
    /// A variable of an agent whose id is computed, with the variable's address in each agent.
    Of(Box<Code>, std::sync::Arc<[Option<Array>]>, Box<[Code]>),
    /// An agent id, which must be less than the given number of agents.
    Agent(Box<Code>, usize),
    Local(usize),
    /// One of the `count` locals from `first` on.
    Picked {
        first: usize,
        count: usize,
        index: Box<Code>,
    },
    Negative(Box<Code>),
    Not(Box<Code>),
    Both(Operator, Box<[Code; 2]>),
    And(Box<[Code; 2]>),
    Or(Box<[Code; 2]>),
    AnyOf(Box<[Code; 2]>),
    Absolute(Box<Code>),
    Least(Box<[Code; 2]>),
    Greatest(Box<[Code; 2]>),
    If(Box<[Code; 3]>),
    Forall(Box<[Code]>),
    Exists(Box<[Code]>),
    Count(Box<[Code]>),
    /// A lookup table, and the original expression as a fallback.
    Table(Box<Table>, Box<Code>),
    Foreign,
}

/// The nondeterministic choices of a step. [`Choices::next`] advances to the next combination.
#[derive(Clone, Debug, Default)]
pub(crate) struct Choices {
    made: Vec<Choice>,
    at: usize,
    /// The random number generator, if choices are random.
    rng: Option<Random>,
}

/// A choice among `of` alternatives.
#[derive(Clone, Copy, Debug)]
struct Choice {
    chosen: u64,
    of: u64,
}

impl Choices {
    /// Restarts at the first combination.
    pub(crate) fn reset(&mut self) {
        self.made.clear();
        self.at = 0;
    }

    /// Chooses a number below `of`, which must be at least 1.
    pub(crate) fn choose(&mut self, of: u64) -> u64 {
        self.at += 1;
        if let Some(Choice { chosen, .. }) = self.made.get(self.at - 1) {
            return *chosen;
        }
        let chosen = self.rng.as_mut().map_or(0, |rng| rng.below(of));
        self.made.push(Choice { chosen, of });
        chosen
    }

    /// Starts a random combination, which has no successor.
    pub(crate) fn randomize(&mut self, seed: u64) {
        self.reset();
        self.rng = Some(Random::new(seed));
    }

    /// Starts enumerating the combinations in order.
    pub(crate) fn in_order(&mut self) {
        self.reset();
        self.rng = None;
    }

    /// The choices that repeat the current combination.
    pub(crate) fn replay(&self) -> Choices {
        Choices { at: 0, ..self.clone() }
    }

    /// Advances to the next combination. Returns `false` if there is none.
    pub(crate) fn next(&mut self) -> bool {
        self.made.truncate(self.at);
        self.at = 0;
        while let Some(Choice { chosen, of }) = self.made.pop() {
            if chosen + 1 < of {
                self.made.push(Choice { chosen: chosen + 1, of });
                return true;
            }
        }
        false
    }
}

/// The context in which an expression is evaluated.
pub(crate) struct Context<'a, C: ?Sized> {
    pub(crate) cells: &'a C,
    pub(crate) locals: &'a [i64],
    pub(crate) choices: &'a mut Choices,
    pub(crate) width: Width,
}

/// The operands of a [`Code`] as a slice. `single` turns one operand into a slice; `mut` makes the slice
/// mutable.
macro_rules! operands {
    ($code:expr, $single:path $(, $mutable:tt)?) => {
        match $code {
            Code::Word(_) | Code::Cell(_) | Code::Local(_) | Code::Foreign => &$($mutable)? [],
            Code::Element(_, parts) | Code::Forall(parts) | Code::Exists(parts) | Code::Count(parts) => parts,
            // The agent expression is not included; callers that need it handle it themselves.
            Code::Of(_, _, parts) => parts,
            Code::Agent(part, _)
            | Code::Table(_, part)
            | Code::Picked { index: part, .. }
            | Code::Negative(part)
            | Code::Not(part)
            | Code::Absolute(part) => $single(&$($mutable)? **part),
            Code::Both(_, parts)
            | Code::And(parts)
            | Code::Or(parts)
            | Code::AnyOf(parts)
            | Code::Least(parts)
            | Code::Greatest(parts) => &$($mutable)? parts[..],
            Code::If(parts) => &$($mutable)? parts[..],
        }
    };
}

impl Code {
    /// Evaluates an expression without locals and choices: a formula or a link predicate.
    #[inline]
    pub(crate) fn in_store<C: Cells + ?Sized>(&self, cells: &C, width: Width) -> i64 {
        self.word(&mut Context { cells, locals: &[], choices: &mut Choices::default(), width })
    }

    /// Evaluates the expression.
    pub(crate) fn word<C: Cells + ?Sized>(&self, context: &mut Context<'_, C>) -> i64 {
        match self {
            Code::Word(word) => *word,
            Code::Cell(at) => context.cells.cell(*at),
            Code::Table(table, code) => match table.word(context.cells) {
                Some(word) => word,
                None => code.word(context),
            },

            Code::Both(operator, operands) => {
                let left = operands[0].word(context);
                if is_halt(left) {
                    return left;
                }
                operate(*operator, left, operands[1].word(context), context.width)
            }

            Code::And(operands) => conjunction(&operands[0], &operands[1], context),
            Code::Or(operands) => {
                let left = operands[0].word(context);
                if is_halt(left) || is_true(left) {
                    return if is_halt(left) { left } else { 1 };
                }
                let right = operands[1].word(context);
                if is_halt(right) { right } else { or(left, right) }
            }
            Code::Not(inner) => {
                let inner = inner.word(context);
                if is_number(inner) { i64::from(inner == 0) } else { inner }
            }

            Code::Element(array, indices) => array.word(indices, context),
            Code::If(parts) => {
                let condition = parts[0].word(context);
                match condition {
                    0 => parts[2].word(context),
                    _ if is_number(condition) => parts[1].word(context),
                    _ => condition,
                }
            }

            Code::Forall(parts) => {
                let mut all = 1;
                for part in parts {
                    let one = part.word(context);
                    if is_halt(one) {
                        return one;
                    }
                    all = and(all, one);
                    if all == UNDEFINED {
                        break;
                    }
                }
                all
            }

            Code::Exists(parts) => {
                let mut any = 0;
                for part in parts {
                    let one = part.word(context);
                    if is_halt(one) {
                        return one;
                    }
                    any = or(any, one);
                    if any == 1 {
                        break;
                    }
                }
                any
            }

            Code::Local(at) => context.locals.get(*at).copied().unwrap_or(UNDEFINED),
            _ => self.rare(context),
        }
    }

    /// Evaluates the less common kinds of expression.
    fn rare<C: Cells + ?Sized>(&self, context: &mut Context<'_, C>) -> i64 {
        match self {
            Code::Of(owner, places, indices) => {
                let owner = owner.word(context);
                if !is_number(owner) {
                    return owner;
                }
                let Some(place) = usize::try_from(owner).ok().and_then(|owner| places.get(owner)) else {
                    return NO_AGENT;
                };
                place.as_ref().map_or(UNDEFINED, |array| array.word(indices, context))
            }
            Code::Agent(number, agents) => {
                let number = number.word(context);
                let is_agent = usize::try_from(number).is_ok_and(|number| number < *agents);
                if is_agent || !is_number(number) { number } else { NO_AGENT }
            }
            Code::Picked { first, count, index } => {
                let index = index.word(context);
                if !is_number(index) {
                    return index;
                }
                match usize::try_from(index).ok().filter(|index| index < count) {
                    Some(index) => context.locals.get(first + index).copied().unwrap_or(UNDEFINED),
                    None => INDEX,
                }
            }
            Code::Negative(inner) => {
                let inner = inner.word(context);
                if is_number(inner) { fit(-inner, context.width) } else { inner }
            }
            Code::Absolute(inner) => {
                let inner = inner.word(context);
                if is_number(inner) { fit(inner.abs(), context.width) } else { inner }
            }
            Code::Least(operands) | Code::Greatest(operands) | Code::AnyOf(operands) => {
                let left = operands[0].word(context);
                if is_halt(left) {
                    return left;
                }
                let right = operands[1].word(context);
                match self {
                    _ if is_halt(right) => right,
                    _ if !is_number(left) || !is_number(right) => UNDEFINED,
                    Code::Least(_) => left.min(right),
                    Code::Greatest(_) => left.max(right),
                    _ if left >= right => NO_CHOICE,
                    _ => left.wrapping_add_unsigned(context.choices.choose(right.abs_diff(left))),
                }
            }
            Code::Count(parts) => {
                let mut count = 0;
                for part in parts {
                    let one = part.word(context);
                    if is_halt(one) {
                        return one;
                    }
                    let is_counted = is_number(count) && is_number(one);
                    count = if is_counted { count + i64::from(one != 0) } else { UNDEFINED };
                }
                if is_number(count) { fit(count, context.width) } else { count }
            }
            // `word` handles the remaining variants, except `Foreign`.
            _ => FOREIGN,
        }
    }

    /// Returns the word if the expression is a constant.
    pub(crate) fn constant(&self) -> Option<i64> {
        match self {
            Code::Word(word) => Some(*word),
            _ => None,
        }
    }

    /// The parts of an expression.
    pub(crate) fn parts(&self) -> &[Code] {
        operands!(self, std::slice::from_ref)
    }

    /// Like [`Code::parts`], but mutable.
    pub(crate) fn parts_mut(&mut self) -> &mut [Code] {
        operands!(self, std::slice::from_mut, mut)
    }

    /// Whether the value depends only on the operands.
    pub(crate) fn is_pure(&self) -> bool {
        let is_read = matches!(self, Code::Cell(_) | Code::Element(..) | Code::Of(..) | Code::Table(..));
        !is_read && !matches!(self, Code::Local(_) | Code::Picked { .. } | Code::AnyOf(_) | Code::Foreign)
    }

    /// Whether the expression makes a nondeterministic choice.
    pub(crate) fn chooses(&self) -> bool {
        let owner_chooses = matches!(self, Code::Of(owner, ..) if owner.chooses());
        owner_chooses || matches!(self, Code::AnyOf(_)) || self.parts().iter().any(Code::chooses)
    }
}

/// Evaluates `and`. If the left operand is false, a runtime error in the right operand is ignored.
#[inline]
fn conjunction<C: Cells + ?Sized>(left: &Code, right: &Code, context: &mut Context<'_, C>) -> i64 {
    let left = left.word(context);
    if !is_number(left) {
        return left;
    }
    let right = right.word(context);
    if left == 0 {
        return if is_number(right) || fault(right).is_some() { 0 } else { right };
    }
    if is_halt(right) { right } else { and(left, right) }
}

impl Array {
    /// The positions of its elements among the cells.
    pub(crate) fn cells(&self) -> std::ops::Range<usize> {
        self.first.index()..self.first.index() + self.extents.iter().product::<usize>()
    }

    /// The word of an element.
    #[inline]
    fn word<C: Cells + ?Sized>(&self, indices: &[Code], context: &mut Context<'_, C>) -> i64 {
        self.cell(indices, context).map_or_else(|word| word, |cell| context.cells.cell(cell))
    }

    /// Returns the cell of an element.
    ///
    /// # Errors
    /// An index is not a valid number. The error is the resulting word: undefined or a halt.
    #[inline]
    pub(crate) fn cell<C: Cells + ?Sized>(
        &self,
        indices: &[Code],
        context: &mut Context<'_, C>,
    ) -> Result<FieldId, i64> {
        let mut flat = 0;
        let mut is_undefined = false;
        for (extent, index) in self.extents.iter().zip(indices) {
            let index = index.word(context);
            if is_number(index) {
                let index = usize::try_from(index).ok().filter(|index| index < extent).ok_or(INDEX)?;
                flat = flat * extent + index;
            } else if is_halt(index) {
                return Err(index);
            } else {
                is_undefined = true;
            }
        }
        if is_undefined { Err(UNDEFINED) } else { Ok(self.first.offset(flat)) }
    }
}
