//! Column widths for aligned output.

/// The maximum width of a column of names, in characters.
pub const NAMES: usize = 60;

/// Returns the width of a column of `texts`, in characters.
///
/// Texts longer than `widest` are ignored and overflow the column. This keeps one long text from widening
/// every row, and `format!` cannot pad beyond 65,535 characters anyway.
pub fn width<'a>(texts: impl IntoIterator<Item = &'a str>, widest: usize) -> usize {
    let widths = texts.into_iter().map(|text| text.chars().count());
    widths.filter(|width| *width <= widest).max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overlong_texts_are_ignored() {
        assert_eq!(width(["é", "four", "longer"], 4), 4);
        assert_eq!((width([], 4), width(["longer"], 4)), (0, 0));
    }
}
