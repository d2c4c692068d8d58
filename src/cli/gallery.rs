//! Collects the models for `serve` and `report` from a file, a folder or the built-in examples.

use std::path::{MAIN_SEPARATOR, Path};

use paramcheck_files::Mode;
use paramcheck_interface::Failure;
use paramcheck_text::diagnostic::codes::input as codes;
use paramcheck_text::line;

use super::error::Rejected;
use super::files;
use super::folders::{self, Tree};
use crate::languages::Languages;
use crate::page::{Gallery, ModelText, SaveRequest, Saved};

/// The maximum total size of the models in a folder, in bytes.
const MAX_BYTES: usize = 64 << 20;

/// Returns the models at `root`, or the built-in examples if `root` is `None`.
///
/// # Errors
/// `root` cannot be read, or is too large.
pub(super) fn load(languages: Languages, root: Option<&Path>) -> Result<Gallery, Box<Rejected>> {
    let gallery = match root {
        None => return Ok(Gallery::of_examples(languages)),
        Some(folder) if folder.is_dir() => load_folder(languages, folder)?,
        Some(file) => {
            let text = files::read(file, files::MODEL_BYTES)?.text;
            let name = files::name(file.file_name().map_or(file, Path::new));
            Gallery { open: Some(name.clone()), ..Gallery::new(&name, vec![ModelText::new(&name, text)], "") }
        }
    };
    Ok(Gallery { is_writable: true, ..gallery.with_templates(languages) })
}

/// Replaces the text of one of the models at `root`.
///
/// # Errors
/// There is no such model, its file has changed since the page read it, or it cannot be written.
pub(super) fn save(languages: Languages, root: &Path, request: &SaveRequest) -> Result<Saved, Failure> {
    let SaveRequest { path, before, text } = request;
    let models = load(languages, Some(root)).map_err(|rejected| rejected.diagnostic)?.models;
    let Some(current) = models.iter().find(|example| example.path == *path) else {
        return Err(Failure::invalid(
            format!("`{path}` is not one of the served models"),
            "download the model",
        ));
    };
    if current.model.text != *before {
        let help = "download your version, and reload the page";
        return Err(Failure::invalid(format!("`{path}` has been changed by another program"), help));
    }
    let text = line::with_ending(text, if before.contains("\r\n") { "\r\n" } else { "\n" }).to_string();
    let file = if root.is_dir() { root.join(path) } else { root.to_owned() };
    files::save(&file, Mode::RewriteInput, "", &text)?;
    Ok(Saved { text })
}

fn load_folder(languages: Languages, top: &Path) -> Result<Gallery, Box<Rejected>> {
    let tree =
        Tree::read(languages, top).map_err(|diagnostic| Box::new(Rejected { diagnostic, source: None }))?;
    let mut skipped: Vec<String> =
        tree.unreadable.into_iter().map(|entry| entry.diagnostic.message).collect();
    let mut models = Vec::new();
    let mut bytes = 0;
    for folder in tree.folders {
        for path in folder.models.iter().map(|name| folder.path.join(name)) {
            // A symbolic link must not let a client read or overwrite a file of another kind.
            let target = path.canonicalize().unwrap_or_else(|_| path.clone());
            match files::read_within(top, &path, files::MODEL_BYTES) {
                Ok(source) if may_be_rust(&target, &source.text) => {}
                Ok(_) if !folders::is_model(languages, &target) => {
                    skipped
                        .push(format!("{}: the symbolic link does not lead to a model", files::name(&path)));
                }
                Ok(source) => {
                    bytes += source.text.len();
                    // The page and the index separate folders by `/` on every system.
                    let name = files::name(path.strip_prefix(top).unwrap_or(&path));
                    models.push(ModelText::new(name.replace(MAIN_SEPARATOR, "/"), source.text));
                }
                Err(rejected) => {
                    skipped.push(format!("{}: {}", files::name(&path), rejected.diagnostic.message))
                }
            }
            if bytes > MAX_BYTES {
                let message =
                    format!("the models in `{}` exceed {} MiB in total", files::name(top), MAX_BYTES >> 20);
                let diagnostic = files::plain(&codes::TOO_LARGE, message).help("name one of its subfolders");
                return Err(Box::new(Rejected { diagnostic, source: None }));
            }
        }
    }
    let index = files::read_within(top, &top.join(Gallery::INDEX), files::MODEL_BYTES).ok();
    // Reports are shared with other people, so the title is the folder's name and not its full path.
    let whole = top.canonicalize().unwrap_or_default();
    let title = files::name(whole.file_name().map_or(top, Path::new));
    Ok(Gallery { skipped, ..Gallery::new(&title, models, index.as_ref().map_or("", |index| &index.text)) })
}

/// Whether a file may be Rust source, which a client must neither read nor overwrite. Models share the extension `.rs`.
/// One is recognized by a `component` that comes before any string, macro or attribute, where Rust could contain it.
fn may_be_rust(path: &Path, text: &str) -> bool {
    if !path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("rs")) {
        return false;
    }

    let mut open_comments = 0;
    for line in line::split_inclusive(text) {
        let code = line.split_once("//").map_or(line, |(code, _)| code).trim();
        if open_comments == 0 {
            let code = outside_comments(code);
            if code.starts_with("component ") {
                return false;
            }
            if ["\"", "#[", "fn ", "! {", "macro_rules"].iter().any(|sign| code.contains(sign)) {
                return true;
            }
        }
        open_comments =
            (open_comments + code.matches("/*").count()).saturating_sub(line.matches("*/").count());
    }
    true
}

/// Returns a line without the block comments at its start. A later `/*` may be inside a string.
fn outside_comments(mut code: &str) -> &str {
    while code.starts_with("/*") {
        code = code.split_once("*/").map_or("", |(_, rest)| rest.trim_start());
    }
    code
}
