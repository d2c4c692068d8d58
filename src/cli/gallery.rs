//! Collects the models for `serve` and `report` from a file, a folder or the built-in examples.

use std::path::Path;

use include_dir::{Dir, include_dir};

use paramcheck_driver::parse_parameter;
use paramcheck_interface::Template;
use paramcheck_text::diagnostic::codes::input as codes;

use super::error::Rejected;
use super::new::instantiate;
use super::{Languages, files, folders};
use crate::page::{Example, Gallery, ModelText};

static EXAMPLES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/examples");

/// The index file that groups the models of a folder by topic.
const INDEX: &str = "README.md";
/// The maximum total size of the models in a folder, in bytes.
const MAX_BYTES: usize = 64 << 20;

/// Returns the models at `root`, or the built-in examples if `root` is `None`.
///
/// # Errors
/// `root` cannot be read, or is too large.
pub(super) fn load(languages: Languages, root: Option<&Path>) -> Result<Gallery, Box<Rejected>> {
    let gallery = match root {
        None => examples(languages),
        Some(folder) if folder.is_dir() => load_folder(languages, folder)?,
        Some(file) => {
            let text = files::read(file, files::MODEL_BYTES)?.text;
            let name = files::name(file.file_name().map_or(file, Path::new));
            Gallery { open: Some(name.clone()), ..Gallery::new(&name, vec![ModelText::new(&name, text)], "") }
        }
    };
    let templates = languages.iter().map(|language| language.info()).flat_map(|info| {
        info.templates.iter().map(|template| example_of(template, info.extensions.first().unwrap_or(&"txt")))
    });
    Ok(Gallery { templates: templates.collect(), ..gallery })
}

fn example_of(template: &Template, extension: &str) -> Example {
    let file = format!("{}.{extension}", template.name);
    let mut model = ModelText::new(&file, instantiate(template, template.name, &file));
    let parameters = template.parameters.iter().filter_map(|text| parse_parameter(text));
    model.settings.parameters.extend(parameters.map(|(name, values)| (name, *values.start())));
    Example { description: template.help.to_owned(), ..Example::of(model) }
}

fn examples(languages: Languages) -> Gallery {
    let (mut models, mut open) = (Vec::new(), vec![&EXAMPLES]);
    while let Some(folder) = open.pop() {
        open.extend(folder.dirs());
        for file in folder.files().filter(|file| folders::is_model(languages, file.path())) {
            models.extend(file.contents_utf8().map(|text| ModelText::new(files::name(file.path()), text)));
        }
    }
    let index = EXAMPLES.get_file(INDEX).and_then(|file| file.contents_utf8());
    Gallery::new("Examples", models, index.unwrap_or_default())
}

fn load_folder(languages: Languages, top: &Path) -> Result<Gallery, Box<Rejected>> {
    let (mut models, mut skipped, mut bytes) = (Vec::new(), Vec::new(), 0);
    for folder in
        folders::descendants(top).map_err(|diagnostic| Box::new(Rejected { diagnostic, source: None }))?
    {
        for path in folders::models(languages, &folder).iter().map(|name| folder.join(name)) {
            match files::read_within(top, &path, files::MODEL_BYTES) {
                Ok(source) => {
                    bytes += source.text.len();
                    models.push(ModelText::new(
                        files::name(path.strip_prefix(top).unwrap_or(&path)),
                        source.text,
                    ));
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
    let index = files::read_within(top, &top.join(INDEX), files::MODEL_BYTES).ok();
    // Reports are shared with other people, so the title is the folder's name and not its full path.
    let whole = top.canonicalize().unwrap_or_default();
    let title = files::name(whole.file_name().map_or(top, Path::new));
    Ok(Gallery { skipped, ..Gallery::new(&title, models, index.as_ref().map_or("", |index| &index.text)) })
}
