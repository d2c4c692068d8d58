//! Formats counts.

/// Formats a count with its noun: `1 rule`, `12,345 rules`.
pub fn plural(count: usize, noun: &str) -> String {
    format!("{} {noun}{}", grouped(count), if count == 1 { "" } else { "s" })
}

/// Formats a number with thousands separators.
pub fn grouped(number: usize) -> String {
    decimal(&number.to_string())
}

/// Inserts thousands separators into a string of decimal digits.
pub fn decimal(digits: &str) -> String {
    let mut text = String::new();
    for (position, digit) in digits.char_indices() {
        if position > 0 && (digits.len() - position).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    text
}
