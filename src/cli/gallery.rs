//! The models that `serve` and `report` are about: a file, a folder, or the examples, which are in the program.

use std::path::Path;

use include_dir::{Dir, include_dir};

use paramcheck::page::{Example, Gallery, Model};
use paramcheck_text::diagnostic::codes::input as codes;

use super::files::{self, Refused};
use super::{folders, new};

static EXAMPLES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/examples");

/// The page that sorts the models of a folder by topic.
const INDEX: &str = "README.md";
/// How many bytes the models of a folder may have together.
const MAX_BYTES: usize = 64 << 20;

/// The models at `root`; without it, the examples.
///
/// # Errors
/// It can't be read, or has too much in it.
pub(super) fn of(root: Option<&Path>) -> Result<Gallery, Refused> {
    let gallery = match root {
        None => examples(),
        Some(folder) if folder.is_dir() => of_folder(folder)?,
        Some(file) => {
            let text = files::read(file, files::MODEL_BYTES)?.text;
            let name = files::name(file.file_name().map_or(file, Path::new));
            Gallery { open: Some(name.clone()), ..Gallery::new(&name, vec![Model::new(&name, text)], "") }
        }
    };
    Ok(Gallery { templates: new::templates().map(Example::of).collect(), ..gallery })
}

fn examples() -> Gallery {
    let (mut models, mut open) = (Vec::new(), vec![&EXAMPLES]);
    while let Some(folder) = open.pop() {
        open.extend(folder.dirs());
        for file in folder.files().filter(|file| folders::is_model(file.path())) {
            models.extend(file.contents_utf8().map(|text| Model::new(files::name(file.path()), text)));
        }
    }
    let index = EXAMPLES.get_file(INDEX).and_then(|file| file.contents_utf8());
    Gallery::new("Examples", models, index.unwrap_or_default())
}

fn of_folder(top: &Path) -> Result<Gallery, Refused> {
    let (mut models, mut skipped, mut bytes) = (Vec::new(), Vec::new(), 0);
    for folder in folders::below(top).map_err(|diagnostic| Box::new((diagnostic, None)))? {
        for path in folders::models(&folder).iter().map(|name| folder.join(name)) {
            match files::read_within(top, &path, files::MODEL_BYTES) {
                Ok(source) => {
                    bytes += source.text.len();
                    models
                        .push(Model::new(files::name(path.strip_prefix(top).unwrap_or(&path)), source.text));
                }
                Err(refused) => skipped.push(format!("{}: {}", files::name(&path), refused.0.message)),
            }
            if bytes > MAX_BYTES {
                let message =
                    format!("the models in `{}` have more than {} MiB", files::name(top), MAX_BYTES >> 20);
                let diagnostic = files::plain(&codes::TOO_LARGE, message).help("name a folder further down");
                return Err(Box::new((diagnostic, None)));
            }
        }
    }
    let index = files::read_within(top, &top.join(INDEX), files::MODEL_BYTES).ok();
    // A report is sent to others: it names the folder, not the way there.
    let whole = top.canonicalize().unwrap_or_default();
    let title = files::name(whole.file_name().map_or(top, Path::new));
    Ok(Gallery { skipped, ..Gallery::new(&title, models, index.as_ref().map_or("", |index| &index.text)) })
}
