//! Reads the lists in the texts of values.

/// Splits a list at the commas that are not inside brackets.
pub fn list_items(list: &str) -> Vec<&str> {
    let mut depth = 0_isize;
    let is_separator = |character| {
        match character {
            '{' | '[' => depth += 1,
            '}' | ']' => depth -= 1,
            _ => {}
        }
        character == ',' && depth == 0
    };
    list.split_terminator(is_separator).map(str::trim_start).collect()
}
