//! Finds the models in a folder and its subfolders.

use std::path::{Path, PathBuf};
use std::{fs, io};

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input as codes;

use super::files;
use crate::languages::Languages;

/// The maximum number of folders to search.
const MAX_FOLDERS: usize = 10_000;

/// A folder that has been read.
pub(super) struct Folder {
    pub path: PathBuf,
    /// The sorted file names of its models, except for hidden ones.
    pub models: Vec<String>,
}

/// The contents of a folder and of its subfolders that are not hidden.
#[derive(Default)]
pub(super) struct Tree {
    /// The folders, in sorted preorder.
    pub folders: Vec<Folder>,
    /// The subfolders and models that are missing from `folders`.
    pub unreadable: Vec<Unreadable>,
}

/// A subfolder that cannot be listed, or a model that cannot be named.
pub(super) struct Unreadable {
    pub path: PathBuf,
    pub diagnostic: Diagnostic,
}

impl Tree {
    /// Lists the models in and below `top`.
    ///
    /// # Errors
    /// `top` cannot be read, or there are too many folders.
    pub(super) fn read(languages: Languages, top: &Path) -> Result<Tree, Diagnostic> {
        let mut tree = Tree::default();
        let mut open = vec![top.to_owned()];
        let mut seen = 0;
        while let Some(path) = open.pop() {
            seen += 1;
            if seen > MAX_FOLDERS {
                let message = format!("`{}` has more than {MAX_FOLDERS} subfolders", files::name(top));
                return Err(files::plain(&codes::TOO_LARGE, message).help("name one of its subfolders"));
            }

            match tree.add(languages, &path) {
                Ok(subfolders) => open.extend(subfolders.into_iter().rev()),
                Err(error) if path == top => {
                    let help = "name a folder that contains models, as in `paramcheck test models`";
                    return Err(unreadable_folder(top, &error).help(help));
                }
                Err(error) => {
                    let help = "it may contain models; change its permissions, or move it elsewhere";
                    let diagnostic = unreadable_folder(&path, &error).help(help);
                    tree.unreadable.push(Unreadable { path, diagnostic });
                }
            }
        }
        Ok(tree)
    }

    /// Adds one folder, and returns its sorted subfolders.
    fn add(&mut self, languages: Languages, folder: &Path) -> io::Result<Vec<PathBuf>> {
        let mut entries = fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
        entries.retain(|entry| !entry.file_name().to_string_lossy().starts_with('.'));
        entries.sort_by_key(fs::DirEntry::file_name);

        let mut subfolders = Vec::new();
        let mut models = Vec::new();
        for entry in entries {
            let path = entry.path();
            // Symbolic links to folders are not followed, because they may form a cycle.
            if entry.file_type()?.is_dir() {
                subfolders.push(path);
            } else if is_model(languages, &path) && may_be_file(&path) {
                match entry.file_name().into_string() {
                    Ok(name) => models.push(name),
                    Err(_) => {
                        let message = format!("the name of `{}` is not UTF-8", files::name(&path));
                        let diagnostic = files::plain(&codes::UNREADABLE, message).help("rename the file");
                        self.unreadable.push(Unreadable { path, diagnostic });
                    }
                }
            }
        }
        self.folders.push(Folder { path: folder.to_owned(), models });
        Ok(subfolders)
    }
}

/// Whether `path` leads to a regular file. A broken link counts as one, so that reading it reports the error.
fn may_be_file(path: &Path) -> bool {
    fs::metadata(path).ok().is_none_or(|target| target.is_file())
}

fn unreadable_folder(path: &Path, error: &io::Error) -> Diagnostic {
    let message = format!("cannot read the folder `{}`: {}", files::name(path), files::reason(error));
    files::plain(&codes::UNREADABLE, message)
}

/// Whether `path` has the extension of a supported language.
pub(super) fn is_model(languages: Languages, path: &Path) -> bool {
    languages.iter().any(|language| paramcheck_driver::matches_extension(language.info(), path))
}
