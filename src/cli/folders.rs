//! Finds the models in a folder and its subfolders.

use std::fs;
use std::path::{Path, PathBuf};

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input as codes;

use super::files;
use crate::languages::Languages;

/// The maximum number of folders to search.
const MAX_FOLDERS: usize = 10_000;

/// Returns `top` and all its subfolders that are not hidden, in sorted preorder.
///
/// # Errors
/// `top` cannot be read, or there are too many folders.
pub(super) fn descendants(top: &Path) -> Result<Vec<PathBuf>, Diagnostic> {
    let mut found = Vec::new();
    let mut open = vec![top.to_owned()];
    let mut seen = 0;
    while let Some(folder) = open.pop() {
        seen += 1;
        if seen > MAX_FOLDERS {
            let message = format!("`{}` has more than {MAX_FOLDERS} subfolders", files::name(top));
            return Err(files::plain(&codes::TOO_LARGE, message).help("name one of its subfolders"));
        }
        let entries = match fs::read_dir(&folder) {
            Ok(entries) => entries,
            // An unreadable subfolder is skipped.
            Err(_) if folder != top => continue,
            Err(error) => {
                let message =
                    format!("cannot read the folder `{}`: {}", files::name(top), files::reason(&error));
                let help = "name a folder that contains models, as in `paramcheck test models`";
                return Err(files::plain(&codes::UNREADABLE, message).help(help));
            }
        };
        let mut below = Vec::new();
        for entry in entries.filter_map(Result::ok) {
            let is_hidden = entry.file_name().to_string_lossy().starts_with('.');
            // Symbolic links are not followed, because they may form a cycle.
            if !is_hidden && entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                below.push(entry.path());
            }
        }
        below.sort();
        open.extend(below.into_iter().rev());
        found.push(folder);
    }
    Ok(found)
}

/// Returns the sorted file names of the models in `folder` that are not hidden.
pub(super) fn models(languages: Languages, folder: &Path) -> Vec<String> {
    let entries = fs::read_dir(folder).into_iter().flatten().filter_map(Result::ok);
    let files = entries.filter(|entry| entry.file_type().is_ok_and(|kind| kind.is_file()));
    let names = files.filter_map(|entry| entry.file_name().into_string().ok());
    let mut models: Vec<String> =
        names.filter(|name| !name.starts_with('.') && is_model(languages, Path::new(name))).collect();
    models.sort();
    models
}

/// Whether `path` has the extension of a supported language.
pub(super) fn is_model(languages: Languages, path: &Path) -> bool {
    languages.iter().any(|language| paramcheck_driver::matches_extension(language.info(), path))
}
