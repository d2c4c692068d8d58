//! Cubicle files, which are translated to protocols when they are loaded.

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Choice, Inclusion, Info, Language, Loaded, Model, Settings};
use paramcheck_rewriting_cubicle::{EXTENSION, import};
use paramcheck_rewriting_protocol::codes::{NEVER_ASSIGNED, NEVER_READ, UNCLEAR_OTHER};
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_text::source::SourceFile;

use crate::model::{Dialect, RewritingModel};

/// The input language of Cubicle.
pub struct Cubicle;

static INFO: Info = Info {
    name: "cubicle",
    title: "Cubicle",
    extensions: &[EXTENSION],
    has_parameters: false,
    templates: &[paramcheck_checker::template!(
        "cubicle",
        "cubicle.cub",
        "A lock, in the language of Cubicle"
    )],
    examples: &[Choice { name: "german.cub", help: "Check a Cubicle file" }],
    ..super::INFO
};

impl Language for Cubicle {
    fn info(&self) -> &'static Info {
        &INFO
    }

    fn load(&self, source: Arc<SourceFile>, settings: &Settings, _budget: &Budget) -> Loaded {
        let imported = match import(&source.text) {
            Ok(imported) => imported,
            Err(diagnostics) => return Loaded { diagnostics, ..Loaded::default() },
        };
        let dialect = Dialect {
            language: INFO.name,
            deadlock: Inclusion::OnRequest,
            fault: Inclusion::IfViolated,
            is_imported: true,
        };
        let (model, mut diagnostics) =
            RewritingModel::load(source, &imported.model, &Constants::default(), settings, dialect);
        // Constant arrays, unused history variables and `forall_other` after several parameters are common in Cubicle.
        diagnostics
            .retain(|diagnostic| ![&NEVER_READ, &NEVER_ASSIGNED, &UNCLEAR_OTHER].contains(&diagnostic.code));
        let model = model.map(|mut model| {
            Arc::make_mut(&mut model.protocol).numbers = imported.numbers;
            model.assumed = imported.assumed;
            model.abstraction = imported.abstraction;
            model.remove_unpreserved();
            Box::new(model) as Box<dyn Model>
        });
        Loaded { model, diagnostics, ..Loaded::default() }
    }
}
