use std::path::Path;

use super::{Diagnostic, Mode, Rejected, SourceFile, codes, decode, name, read, write};

fn rejection(bytes: &[u8]) -> (Diagnostic, Option<SourceFile>) {
    let Rejected { diagnostic, source } = *decode("m.rs".into(), bytes.to_vec()).unwrap_err();
    (diagnostic, source)
}

#[test]
fn invalid_utf8_is_reported_with_its_position() {
    let (diagnostic, source) = rejection(b"system \xe9;\n");
    assert_eq!(diagnostic.message, "`m.rs` is not UTF-8: invalid byte at offset 7");
    let source = source.unwrap();
    let span = diagnostic.labels[0].span;
    assert_eq!(&source.text[span.start..span.end], "\u{fffd}");
    assert_eq!(source.line_column(span.start), (1, 8));
    let (diagnostic, _) = rejection(b"\xff\xfes\0y\0");
    assert!(diagnostic.help.unwrap().contains("UTF-16"));
}

#[test]
fn a_byte_order_mark_is_removed() {
    assert_eq!(decode("m.rs".into(), b"\xef\xbb\xbfsystem".to_vec()).unwrap().0.text, "system");
}

#[test]
fn reading_stops_at_the_size_limit() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("model.rs");
    write(&path, Mode::Replace, "12345").unwrap();
    assert_eq!(read(&path, 5).unwrap().text, "12345");
    assert_eq!(read(&path, 4).unwrap_err().diagnostic.code, &codes::TOO_LARGE);
    assert_eq!(read(folder.path(), 4).unwrap_err().diagnostic.code, &codes::UNREADABLE);
}

#[test]
fn control_characters_in_names_are_escaped() {
    assert_eq!(name(Path::new("a\x1b[31m\n.rs")), "a\\u{1b}[31m\\n.rs");
    assert_eq!(name(Path::new("-")), "<stdin>");
    assert_eq!(name(Path::new("größe.rs")), "größe.rs");
}

#[test]
fn a_misspelled_command_gets_a_suggestion() {
    let Rejected { diagnostic, .. } = *read(Path::new("certfy"), 1).unwrap_err();
    assert!(diagnostic.help.unwrap().contains("paramcheck certify"));
    let Rejected { diagnostic, .. } = *read(Path::new("fmt"), 1).unwrap_err();
    assert!(diagnostic.help.unwrap().contains("comes first"));
}
