//! Gives damaged texts to a front end, which must yield a model or an error, and never panic.

use std::fs;

use paramcheck_base::random::Random;

use crate::root;

/// The front end of a language, with the models to damage.
pub struct FrontEnd {
    /// The folders of the models, below `tests/cases`.
    pub folders: &'static [&'static str],
    /// The extension of their files.
    pub extension: &'static str,
    /// Splits a text into its tokens.
    pub tokens: fn(&str) -> Vec<&str>,
    /// Loads a text, and returns whether it is valid.
    pub loads: fn(&str) -> bool,
}

impl FrontEnd {
    fn corpus(&self) -> Vec<String> {
        let mut texts = Vec::new();
        for folder in self.folders {
            for entry in fs::read_dir(root().join("tests/cases").join(folder)).unwrap() {
                let path = entry.unwrap().path();
                if path.extension().is_some_and(|extension| extension == self.extension) {
                    texts.push(fs::read_to_string(path).unwrap());
                }
            }
        }

        texts.sort();
        assert!(texts.len() >= 25);
        texts
    }

    /// Loads random sequences of tokens, both alone and in the context that `embed` adds.
    pub fn load_random_tokens(&self, embed: fn(&str) -> String) {
        let texts = self.corpus();
        let words: Vec<&str> = texts.iter().flat_map(|text| (self.tokens)(text)).collect();

        for seed in 0..1_000 {
            let mut random = Random::new(seed);
            let tokens: Vec<&str> = (0..random.below(60)).map(|_| *random.choose(&words).unwrap()).collect();
            let text = tokens.join(" ");
            (self.loads)(&text);
            (self.loads)(&embed(&text));
        }
    }

    /// Loads models in which one token is removed, inserted or replaced.
    pub fn load_mutated_models(&self) {
        let texts = self.corpus();
        let words: Vec<&str> = texts.iter().flat_map(|text| (self.tokens)(text)).collect();

        let mut loaded = 0;
        for seed in 0..1_000 {
            let mut random = Random::new(seed);
            let mut tokens = (self.tokens)(random.choose(&texts).unwrap());
            let at = random.below(tokens.len() as u64) as usize;
            match random.below(3) {
                0 => {
                    tokens.remove(at);
                }
                1 => tokens.insert(at, random.choose(&words).unwrap()),
                _ => tokens[at] = random.choose(&words).unwrap(),
            }
            loaded += usize::from((self.loads)(&tokens.join(" ")));
        }
        assert!(loaded > 10, "{loaded}");
    }
}
