//! The measured tables in the book. Each follows a line `<!-- cargo measure NAME (commit HASH) -->`.

use crate::read;

const PAGE: &str = "docs/internals/performance.md";
const MARKER: &str = "<!-- cargo measure ";

/// Returns the names of the tables that the book shows.
pub(crate) fn names() -> Vec<String> {
    read(PAGE).lines().filter_map(name_in).map(str::to_owned).collect()
}

/// Replaces a table, if the book shows it.
pub(crate) fn update(name: &str, commit: &str, table: &str) {
    std::fs::write(PAGE, replaced(&read(PAGE), name, commit, table)).expect("the page is writable");
}

fn name_in(line: &str) -> Option<&str> {
    line.strip_prefix(MARKER)?.split(' ').next()
}

fn replaced(page: &str, name: &str, commit: &str, table: &str) -> String {
    let mut text = String::new();
    let mut lines = page.split_inclusive('\n').peekable();
    while let Some(line) = lines.next() {
        if name_in(line) == Some(name) {
            text += &format!("{MARKER}{name} (commit {commit}) -->\n{table}");
            while lines.next_if(|line| line.starts_with('|')).is_some() {}
        } else {
            text += line;
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_named_table_is_replaced() {
        let rest = "\n<!-- cargo measure rings -->\n| 3 |\n";
        let page = format!("<!-- cargo measure ring (commit a) -->\n| 1 |\n| 2 |\n{rest}");
        let expected = format!("<!-- cargo measure ring (commit b) -->\n| 4 |\n{rest}");
        assert_eq!(replaced(&page, "ring", "b", "| 4 |\n"), expected);
    }
}
