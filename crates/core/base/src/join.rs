//! Joins operands with an n-ary connective, without wrapping a single operand.

/// Returns the only element of `parts`, or `join(parts)` if there are none or several.
pub fn joined<T>(mut parts: Vec<T>, join: impl FnOnce(Vec<T>) -> T) -> T {
    match parts.pop() {
        Some(only) if parts.is_empty() => only,
        last => {
            parts.extend(last);
            join(parts)
        }
    }
}
