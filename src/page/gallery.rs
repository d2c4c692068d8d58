//! Models by topic, each with a line that says what it is about.
//!
//! Topics, order and descriptions come from an index in Markdown, as `examples/README.md` is one: under each
//! heading a table, whose rows begin with a link to a model and what it shows. A model that is not in it has its
//! folder as topic, and the first sentence of its comment as description.

use itertools::Itertools;
use serde::Serialize;

use super::Model;
use paramcheck_text::line;

/// The most characters of a description that is taken from a comment.
const MAX_DESCRIPTION: usize = 200;

/// A model among others.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Example {
    /// Where it is below the folder, with `/`.
    pub path: String,
    /// The heading that it stands under.
    pub topic: String,
    /// What it is about, in a line; may be empty.
    pub description: String,
    /// The model, named by its file alone.
    pub model: Model,
}

/// What is served: the examples, a folder, or one file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Gallery {
    /// What it is called.
    pub title: String,
    /// Topic by topic.
    pub models: Vec<Example>,
    /// The path to open at once.
    pub open: Option<String>,
    /// Models to begin with.
    pub templates: Vec<Example>,
    /// Files that could not be read, and why.
    pub skipped: Vec<String>,
}

impl Example {
    /// A model whose name is its path, as it describes itself.
    pub fn of(model: Model) -> Self {
        let path = model.name.clone();
        let (topic, name) = path.rsplit_once('/').unwrap_or(("Models", &path));
        let (topic, name) = (topic.to_owned(), name.to_owned());
        Example { topic, description: first_sentence(&model.text), model: Model { name, ..model }, path }
    }
}

impl Gallery {
    /// The models, whose names are their paths, as `index` sorts them.
    pub fn new(title: &str, models: Vec<Model>, index: &str) -> Self {
        let mut others: Vec<Example> = models.into_iter().map(Example::of).collect();
        others.sort_by(|one, other| (&one.topic, &one.path).cmp(&(&other.topic, &other.path)));
        let (mut models, mut topic) = (Vec::new(), title);
        for line in line::split(index) {
            topic = line.strip_prefix("## ").unwrap_or(topic);
            if let Some((path, shows)) = row(line)
                && let Some(found) = others.iter().position(|example| example.path == path)
            {
                let (topic, description) = (topic.to_owned(), shows.replace('`', ""));
                models.push(Example { topic, description, ..others.remove(found) });
            }
        }
        models.append(&mut others);
        Gallery { title: title.to_owned(), models, ..Gallery::default() }
    }
}

/// The path and the description in `| [name](path) | description | …`.
fn row(line: &str) -> Option<(&str, &str)> {
    let (link, shows) = line.strip_prefix('|')?.split(" |").next_tuple()?;
    Some((link.split_once("](")?.1.trim().strip_suffix(')')?, shows.trim()))
}

/// Of the comment that `text` begins with.
fn first_sentence(text: &str) -> String {
    let comment =
        line::split(text).map_while(|line| line.strip_prefix("//").or_else(|| line.strip_prefix('#')));
    let paragraph = comment.map(str::trim).take_while(|line| !line.is_empty()).join(" ");
    let sentence = paragraph.split(". ").next().unwrap_or_default();
    sentence.trim_end_matches('.').chars().take(MAX_DESCRIPTION).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_index_comes_first_and_the_others_describe_themselves() {
        let models =
            [("a/x.rs", "// One ring,\n// twice. More.\n"), ("z.rs", ""), ("b.labs", "# Ants.\n#\n# No")];
        let index =
            "## First\n| model | shows |\n| [`z.rs`](z.rs) | a `trap` | none |\n| [y](gone.rs) | no |\n";
        let gallery = Gallery::new("All", models.map(|(name, text)| Model::new(name, text)).into(), index);
        let found = gallery.models.iter().map(|one| [&*one.topic, &*one.model.name, &*one.description]);
        let expected =
            [["First", "z.rs", "a trap"], ["Models", "b.labs", "Ants"], ["a", "x.rs", "One ring, twice"]];
        assert_eq!(found.collect_vec(), expected);
    }
}
