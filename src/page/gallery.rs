//! The gallery: models grouped by topic, each with a one-line description.
//!
//! Topics, order and descriptions come from an index in Markdown, such as `examples/README.md`. It has a table under
//! each heading, whose rows begin with a link to a model and its description. A model that is not listed has its
//! folder as topic, and the first sentence of its opening comment as description. If that comment has a `Source:`
//! line, as in the examples, then its first line is the title and the description follows.

use include_dir::{Dir, include_dir};
use itertools::Itertools;
use paramcheck_driver::{matches_extension, parse_parameter};
use paramcheck_interface::Template;
use paramcheck_text::line;
use serde::{Deserialize, Serialize};

use super::ModelText;
use crate::languages::Languages;

static EXAMPLES: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/examples");

/// The maximum length of a description that is taken from a comment, in characters.
const MAX_DESCRIPTION: usize = 200;

/// A model in a gallery.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Example {
    /// The path relative to the folder, with `/` as separator.
    pub path: String,
    /// The heading under which the model appears.
    pub topic: String,
    /// The title in words, if the opening comment has one.
    pub title: Option<String>,
    /// A one-line description; may be empty.
    pub description: String,
    /// The model. Its name is the file name, without folders.
    pub model: ModelText,
}

/// The models that are served: the built-in examples, a folder, or one file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Gallery {
    /// The title.
    pub title: String,
    /// The models, grouped by topic.
    pub models: Vec<Example>,
    /// The path of the model to open initially.
    pub open: Option<String>,
    /// The templates of `paramcheck new`.
    pub templates: Vec<Example>,
    /// The files that could not be read, each with the reason.
    pub skipped: Vec<String>,
    /// Whether the models are files, which the call `save` can change.
    pub is_writable: bool,
}

/// The request of the call `save`.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct SaveRequest {
    /// The path of a model in the gallery.
    pub path: String,
    /// The text that the file must still have, so that no other change is lost.
    pub before: String,
    /// The new text.
    pub text: String,
}

/// The response to the call `save`.
#[derive(Clone, Debug, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Saved {
    /// The text of the file, which keeps its line endings.
    pub text: String,
}

impl Example {
    /// Describes a model by its opening comment. The model's name must be its path.
    pub fn of(model: ModelText) -> Self {
        let path = model.name.clone();
        let (topic, name) = path.rsplit_once('/').unwrap_or(("Models", &path));
        let topic = topic.to_owned();
        let name = name.to_owned();
        let (title, description) = title_and_description(&model.text);
        Example { topic, title, description, model: ModelText { name, ..model }, path }
    }

    fn of_template(template: &Template, extension: &str) -> Self {
        let file = format!("{}.{extension}", template.name);
        let mut model = ModelText::new(&file, template.instantiate(template.name, &file));
        let parameters = template.parameters.iter().filter_map(|text| parse_parameter(text));
        model.settings.parameters.extend(parameters.map(|(name, values)| (name, *values.start())));
        Example { description: template.help.to_owned(), ..Example::of(model) }
    }
}

impl Gallery {
    /// The name of the index in a folder of models.
    pub const INDEX: &str = "README.md";

    /// Returns the built-in examples and templates.
    pub fn of_examples(languages: Languages) -> Self {
        let mut models = Vec::new();
        let mut open = vec![&EXAMPLES];
        while let Some(folder) = open.pop() {
            open.extend(folder.dirs());
            for file in folder.files().filter(|file| {
                languages.iter().any(|language| matches_extension(language.info(), file.path()))
            }) {
                models.extend(
                    file.contents_utf8().map(|text| ModelText::new(file.path().to_string_lossy(), text)),
                );
            }
        }
        let index = EXAMPLES.get_file(Self::INDEX).and_then(|file| file.contents_utf8());
        Gallery::new("Examples", models, index.unwrap_or_default()).with_templates(languages)
    }

    /// Adds the templates of all languages.
    #[must_use]
    pub fn with_templates(self, languages: Languages) -> Self {
        let templates = languages.iter().map(|language| language.info()).flat_map(|info| {
            info.templates
                .iter()
                .map(|template| Example::of_template(template, info.extensions.first().unwrap_or(&"txt")))
        });
        Gallery { templates: templates.collect(), ..self }
    }

    /// Orders `models` according to `index`. Each model's name must be its path.
    pub fn new(title: &str, models: Vec<ModelText>, index: &str) -> Self {
        let mut others: Vec<Example> = models.into_iter().map(Example::of).collect();
        others.sort_by(|left, right| (&left.topic, &left.path).cmp(&(&right.topic, &right.path)));
        let mut models = Vec::new();
        let mut topic = title;
        for line in line::split(index) {
            topic = line.strip_prefix("## ").unwrap_or(topic);
            if let Some((path, description)) = row(line)
                && let Some(found) = others.iter().position(|example| example.path == path)
            {
                let topic = topic.to_owned();
                let description = description.replace('`', "");
                models.push(Example { topic, description, ..others.remove(found) });
            }
        }
        models.append(&mut others);
        Gallery { title: title.to_owned(), models, ..Gallery::default() }
    }
}

/// Parses the path and the description in `| [name](path) | description | …`.
fn row(line: &str) -> Option<(&str, &str)> {
    let (link, description) = line.strip_prefix('|')?.split(" |").next_tuple()?;
    Some((link.split_once("](")?.1.trim().strip_suffix(')')?, description.trim()))
}

/// Returns the title of the opening comment, if it has one, and the first sentence after the title.
fn title_and_description(text: &str) -> (Option<String>, String) {
    let comment =
        line::split(text).map_while(|line| line.strip_prefix("//").or_else(|| line.strip_prefix('#')));
    let comment = comment.map(str::trim).collect_vec();
    let has_title = comment.iter().skip(1).any(|line| line.starts_with("Source:"));
    let mut lines = comment.into_iter().skip_while(|line| line.is_empty());
    let title = if has_title { lines.next().map(str::to_owned) } else { None };
    let paragraph = lines.skip_while(|line| line.is_empty()).take_while(|line| !line.is_empty()).join(" ");
    let sentence = paragraph.split(". ").next().unwrap_or_default();
    (title, sentence.trim_end_matches('.').chars().take(MAX_DESCRIPTION).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_header_with_a_source_has_a_title() {
        let header = "// Token ring\n//\n// One token. More.\n// Source: a book.\n";
        assert_eq!(title_and_description(header), (Some("Token ring".to_owned()), "One token".to_owned()));
        assert_eq!(title_and_description("// My ring\n"), (None, "My ring".to_owned()));
    }

    #[test]
    fn indexed_models_come_first_and_others_use_their_opening_comment() {
        let models =
            [("a/x.rs", "// One ring,\n// twice. More.\n"), ("z.rs", ""), ("b.toy", "# Ants.\n#\n# No")];
        let index =
            "## First\n| model | shows |\n| [`z.rs`](z.rs) | a `trap` | none |\n| [y](gone.rs) | no |\n";
        let gallery =
            Gallery::new("All", models.map(|(name, text)| ModelText::new(name, text)).into(), index);
        let found = gallery
            .models
            .iter()
            .map(|example| [&*example.topic, &*example.model.name, &*example.description]);
        let expected =
            [["First", "z.rs", "a trap"], ["Models", "b.toy", "Ants"], ["a", "x.rs", "One ring, twice"]];
        assert_eq!(found.collect_vec(), expected);
    }
}
