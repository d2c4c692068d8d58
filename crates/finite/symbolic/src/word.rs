//! Bounded integers as vectors of literals.
//!
//! A word stores its value minus its least value, in just enough bits. Each operation computes the bounds of its result
//! first. The bits then follow by arithmetic modulo a power of two, so there are no signs and no overflows.

use itertools::Itertools;

use crate::graph::{Graph, Literal};

/// An integer from `least` to `greatest`.
#[derive(Clone, Debug)]
pub(crate) struct Word {
    /// The least significant bit comes first.
    pub(crate) bits: Vec<Literal>,
    pub(crate) least: i128,
    pub(crate) greatest: i128,
}

/// Returns the number of bits that the values from `least` to `greatest` need.
pub(crate) fn width(least: i128, greatest: i128) -> usize {
    (u128::BITS - greatest.abs_diff(least).leading_zeros()) as usize
}

fn binary(value: i128, width: usize) -> Vec<Literal> {
    (0..width).map(|position| Literal::constant(value >> position & 1 == 1)).collect()
}

impl Word {
    pub(crate) fn constant(value: impl Into<i128>) -> Word {
        let value = value.into();
        Word { bits: Vec::new(), least: value, greatest: value }
    }

    /// Returns 1 if `literal` holds, and else 0.
    pub(crate) fn truth(literal: Literal) -> Word {
        match literal {
            Literal::FALSE | Literal::TRUE => Word::constant(literal == Literal::TRUE),
            _ => Word { bits: vec![literal], least: 0, greatest: 1 },
        }
    }
}

impl Graph {
    /// Adds two vectors of the same width, and drops the last carry.
    fn sum(&mut self, left: &[Literal], right: &[Literal], mut carry: Literal) -> Vec<Literal> {
        let digit = |(&left, &right)| {
            let differ = self.xor(left, right);
            let digit = self.xor(differ, carry);
            carry = self.choose(differ, carry, left);
            digit
        };
        left.iter().zip_eq(right).map(digit).collect()
    }

    /// Returns `word - base` modulo 2 to the power of `width`.
    pub(crate) fn digits(&mut self, word: &Word, base: i128, width: usize) -> Vec<Literal> {
        let padded = word.bits.iter().copied().pad_using(width, |_| Literal::FALSE).take(width).collect_vec();
        self.sum(&padded, &binary(word.least.wrapping_sub(base), width), Literal::FALSE)
    }

    /// Narrows a word that is known to be within these bounds. Otherwise the result is arbitrary.
    pub(crate) fn narrow(&mut self, word: &Word, low: i128, high: i128) -> Word {
        let least = word.least.clamp(low, high.max(low));
        let greatest = word.greatest.clamp(low, high.max(low));
        Word { bits: self.digits(word, least, width(least, greatest)), least, greatest }
    }

    pub(crate) fn plus(&mut self, left: &Word, right: &Word) -> Word {
        let least = left.least + right.least;
        let greatest = left.greatest + right.greatest;
        let [left, right] = [left, right].map(|word| self.digits(word, word.least, width(least, greatest)));
        Word { bits: self.sum(&left, &right, Literal::FALSE), least, greatest }
    }

    pub(crate) fn negate(&mut self, word: &Word) -> Word {
        let inverted = word.bits.iter().map(|bit| !*bit).collect_vec();
        let bits = self.sum(&inverted, &binary(word.greatest - word.least, inverted.len()), Literal::TRUE);
        Word { bits, least: -word.greatest, greatest: -word.least }
    }

    pub(crate) fn times(&mut self, left: &Word, right: &Word) -> Word {
        let corners =
            [left.least, left.greatest].map(|one| [one * right.least, one * right.greatest]).concat();
        let (least, greatest) = corners
            .iter()
            .fold((corners[0], corners[0]), |(low, high), corner| (low.min(*corner), high.max(*corner)));
        let width = width(least, greatest);
        let [left, right] = [left, right].map(|word| self.digits(word, 0, width));
        let mut bits = binary(-least, width);
        for (shift, factor) in right.into_iter().enumerate() {
            let shifted = left[..width - shift].iter().map(|bit| self.and(*bit, factor));
            let row = std::iter::repeat_n(Literal::FALSE, shift).chain(shifted).collect_vec();
            bits = self.sum(&bits, &row, Literal::FALSE);
        }
        Word { bits, least, greatest }
    }

    /// Returns the quotient, rounded toward zero, and the remainder. Both are arbitrary if the divisor is 0.
    pub(crate) fn divide(&mut self, dividend: &Word, divisor: &Word) -> [Word; 2] {
        let [is_negative, flips] = [dividend, divisor].map(|word| self.less(word, &Word::constant(0)));
        let [dividend, divisor] = [(dividend, is_negative), (divisor, flips)].map(|(word, sign)| {
            let absolute = self.negate_if(word, sign);
            self.narrow(&absolute, 0, i128::MAX)
        });
        let size = width(0, divisor.greatest) + 1;
        let subtrahend = self.digits(&divisor, 0, size);
        let inverted = subtrahend.iter().map(|bit| !*bit).collect_vec();
        let mut quotient = self.digits(&dividend, 0, width(0, dividend.greatest));
        let mut rest = binary(0, size);
        for digit in quotient.iter_mut().rev() {
            rest = [&[*digit], &rest[..size - 1]].concat();
            *digit = !self.is_below(&rest, &subtrahend);
            let reduced = self.sum(&rest, &inverted, Literal::TRUE);
            rest = reduced.into_iter().zip(rest).map(|(new, old)| self.choose(*digit, new, old)).collect();
        }
        let natural = |bits: Vec<_>| Word { least: 0, greatest: (1 << bits.len()) - 1, bits };
        let quotient = self.narrow(&natural(quotient), 0, dividend.greatest / divisor.least.max(1));
        let rest = self.narrow(&natural(rest), 0, dividend.greatest.min(divisor.greatest - 1));
        let differ = self.xor(is_negative, flips);
        [self.negate_if(&quotient, differ), self.negate_if(&rest, is_negative)]
    }

    fn negate_if(&mut self, word: &Word, condition: Literal) -> Word {
        let negated = if condition == Literal::FALSE { word.clone() } else { self.negate(word) };
        self.select(condition, &negated, word)
    }

    /// Returns two words relative to the same base, with their common bounds.
    fn aligned(&mut self, both: [&Word; 2]) -> ([Vec<Literal>; 2], i128, i128) {
        let least = both[0].least.min(both[1].least);
        let greatest = both[0].greatest.max(both[1].greatest);
        (both.map(|word| self.digits(word, least, width(least, greatest))), least, greatest)
    }

    pub(crate) fn select(&mut self, condition: Literal, then: &Word, otherwise: &Word) -> Word {
        if condition.gate() == 0 {
            return if condition == Literal::TRUE { then } else { otherwise }.clone();
        }
        let ([then, otherwise], least, greatest) = self.aligned([then, otherwise]);
        let bits = then.into_iter().zip(otherwise).map(|(one, other)| self.choose(condition, one, other));
        Word { bits: bits.collect(), least, greatest }
    }

    pub(crate) fn equal(&mut self, left: &Word, right: &Word) -> Literal {
        if left.greatest < right.least || right.greatest < left.least {
            return Literal::FALSE;
        }
        let ([left, right], ..) = self.aligned([left, right]);
        let differ = left.into_iter().zip(right).map(|(one, other)| self.xor(one, other)).collect_vec();
        !self.any(differ)
    }

    fn is_below(&mut self, left: &[Literal], right: &[Literal]) -> Literal {
        left.iter().zip(right).fold(Literal::FALSE, |is_below, (&left, &right)| {
            let either = self.or(!left, right);
            let both = self.and(!left, right);
            self.choose(is_below, either, both)
        })
    }

    pub(crate) fn less(&mut self, left: &Word, right: &Word) -> Literal {
        if left.greatest < right.least || right.greatest <= left.least {
            return Literal::constant(left.greatest < right.least);
        }
        let ([left, right], ..) = self.aligned([left, right]);
        self.is_below(&left, &right)
    }

    pub(crate) fn within(&mut self, word: &Word, low: i128, high: i128) -> Literal {
        if low == high {
            return self.equal(word, &Word::constant(low));
        }
        let outside = [self.less(word, &Word::constant(low)), self.less(&Word::constant(high), word)];
        !self.any(outside)
    }

    /// Returns the condition that a word has one of these values, which must be in ascending order.
    pub(crate) fn one_of(&mut self, word: &Word, values: impl IntoIterator<Item = i128>) -> Literal {
        let ranges = values.into_iter().map(|value| (value, value));
        let ranges = ranges
            .coalesce(|one, next| if one.1 + 1 == next.0 { Ok((one.0, next.1)) } else { Err((one, next)) });
        let each = ranges.map(|(low, high)| self.within(word, low, high)).collect_vec();
        self.any(each)
    }
}
