//! Turns the commands of a Workbench file that state a claim into properties.
//!
//! `eq(Spec, Impl);` becomes the comparison `Spec ~~ Impl`, with the name `eq 1`. A claim without a translation becomes a
//! property too, whose result is always *unknown*. So a check cannot succeed while the file's own claims go unchecked.

use paramcheck_base::index::Idx;
use paramcheck_interface::{Inclusion, Model, PropertyId};
use paramcheck_text::source::SourceFile;

use super::model::{ProcessModel, Requirement};
use crate::syntax::Language;
use crate::syntax::ast::Item;
use crate::syntax::parser::parse;
use crate::syntax::workbench::{Claim, claims};

/// The maximum number of comparisons that are translated. Each lowers the file again.
const MAX_COMPARISONS: usize = 200;

impl ProcessModel {
    /// Adds the claims of the file as default properties.
    pub(super) fn add_claims(&mut self) {
        if self.text.language != Language::Workbench {
            return;
        }
        let source = self.source.clone();
        let claims = claims(&source.text);

        // `deadlock` is the default only for a file that claims nothing.
        let items = parse(&source.text, self.text.language).model.items;
        if !claims.is_empty() && !items.iter().any(|item| matches!(item, Item::Check(_))) {
            self.properties.iter_mut().for_each(|deadlock| deadlock.inclusion = Inclusion::OnRequest);
        }

        for (position, claim) in claims.iter().enumerate() {
            let name = format!("{} {}", claim.command, position + 1);
            let id = match self.define_comparison(claim, position) {
                Ok(id) => id,
                Err(reason) => {
                    let id = self.add(name.clone(), None, Requirement::Unchecked(reason));
                    self.properties[id.index()].formula.clone_from(&claim.text);
                    id
                }
            };

            let property = &mut self.properties[id.index()];
            property.name = name;
            property.span = Some(claim.span);
            property.inclusion = Inclusion::Default;
        }
    }

    /// Defines the comparison that a claim stands for, or returns the reason why there is none.
    fn define_comparison(&mut self, claim: &Claim<'_>, position: usize) -> Result<PropertyId, String> {
        let (Some(comparison), ..MAX_COMPARISONS) = (&claim.comparison, position) else {
            return Err("this Workbench command is not checked; state its claim with `check`, as in \
                        `check same = P ~~ Q;` or `check ready = P |= <a>tt;`"
                .to_owned());
        };

        let defined = self.define(&SourceFile::new(claim.command, comparison), None);
        let error = defined.diagnostics.iter().find(|diagnostic| diagnostic.is_error());
        defined.property.ok_or_else(|| match error {
            Some(error) => format!("the processes cannot be compared: {}", error.message),
            None => "the processes cannot be compared".to_owned(),
        })
    }
}
