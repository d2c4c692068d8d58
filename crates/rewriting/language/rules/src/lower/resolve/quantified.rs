//! Resolves the names in quantified participants. Checks that need all rules are in
//! `lower::quantified_interaction`.

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;

use super::{Resolver, Scope};
use crate::codes::errors;
use crate::component::PortId;
use crate::lower::draft::{QuantifiedDraft, RegionDraft};
use crate::lower::names::{Report, listed, with_help};
use crate::quantified_interaction::{MAX_PICKED, MAX_QUANTIFIED, Quantifier};
use crate::rule::PredicateId;
use paramcheck_rewriting_syntax::ast;

impl<'a> Resolver<'_, 'a> {
    /// Resolves the quantified participants of an interaction, or returns `None` after reporting an error.
    pub(super) fn quantified(
        &self,
        interaction: &'a ast::Interaction,
        scope: &mut Scope<'a>,
        report: &mut Report,
    ) -> Option<Vec<QuantifiedDraft>> {
        let written = &interaction.quantified;
        let mut picked = written.iter().filter(|part| part.quantifier == Quantifier::Some);
        if let Some(excess) = picked.nth(MAX_PICKED).or(written.get(MAX_QUANTIFIED)) {
            let message = "this interaction has too many quantified participants";
            let help = format!("the limit is {MAX_QUANTIFIED}, of which at most {MAX_PICKED} may be `some`");
            report.add(
                Diagnostic::new(&errors::TOO_LARGE, message, excess.span, "limit exceeded here").help(help),
            );
            return None;
        }
        let drafts = written.iter().filter_map(|part| {
            let port = self.quantified_port(part, report);
            let region = self.region(&part.region, scope, report);
            let quantifier = part.quantifier;
            let span = part.span;
            Some(QuantifiedDraft { quantifier, port: port?, region: region?, span, link_use: None })
        });
        Some(drafts.collect_vec()).filter(|drafts| drafts.len() == written.len())
    }

    fn quantified_port(&self, quantified: &ast::Quantified, report: &mut Report) -> Option<PortId> {
        let name = quantified.port.text.as_str();
        let span = quantified.port.span;
        let is_state =
            self.components.states_named.contains_key(name) && !self.components.port_named.contains_key(name);
        if is_state && report.is_first(&errors::UNKNOWN_PORT, name) {
            let help =
                format!("to test for the state, add a guard to its component type: `guard {name}: {name};`");
            let message = format!("unknown port `{name}`");
            report.add(
                Diagnostic::new(&errors::UNKNOWN_PORT, message, span, "this is a state, not a port")
                    .help(help),
            );
            return None;
        }
        let atom =
            ast::PortAtom { qualifier: None, name: quantified.port.clone(), arguments: Vec::new(), span };
        self.port(&atom, false, report)
    }

    fn region(
        &self,
        region: &'a ast::Region,
        scope: &mut Scope<'a>,
        report: &mut Report,
    ) -> Option<RegionDraft> {
        match region {
            ast::Region::In { predicate, arguments } => {
                match self.atoms_of(predicate, arguments.as_deref()) {
                    Ok(atoms) => Some(RegionDraft::In(atoms)),
                    Err((message, help)) => {
                        report.add(
                            Diagnostic::new(&errors::NO_SUCH_ATOM, message, predicate.span, "").help(help),
                        );
                        None
                    }
                }
            }
            ast::Region::Around { side, within } => {
                let side = side.as_ref().map(|(side, name)| (*side, scope.use_variable(name, report)));
                let within = match within {
                    Some(name) => Some(self.predicate(name, report)?),
                    None => None,
                };
                let is_bound = scope.are_bound(side.iter().map(|&(_, variable)| variable));
                is_bound.then_some(RegionDraft::Around { side, within })
            }
        }
    }

    /// Returns the positions of the atoms that `in` refers to, or an error message with its help text.
    fn atoms_of(
        &self,
        predicate: &Ident,
        arguments: Option<&[Ident]>,
    ) -> Result<Vec<usize>, (String, String)> {
        let name = predicate.text.as_str();
        let Some(atoms) = self.atoms else {
            let help = "move this interaction to the rule that contains the atom";
            return Err((
                "`in` cannot be used in a link, because a link has no atoms".to_owned(),
                help.to_owned(),
            ));
        };

        let is_type = |name: &str| self.components.type_named.contains_key(name);
        if is_type(name) {
            let help = "refer to a single component by its variable, or omit `in` to range over all \
                components with the port";
            return Err((
                format!("`in` takes a predicate, but `{name}` is a component type"),
                help.to_owned(),
            ));
        }

        let list = |names: &[Ident]| format!("({})", names.iter().map(|name| &name.text).format(", "));
        let wanted = arguments.map(list);
        let is_selected = |atom: &ast::Atom| {
            atom.name.text == name && wanted.as_ref().is_none_or(|wanted| *wanted == list(&atom.arguments))
        };
        let found = atoms.iter().positions(is_selected).collect_vec();
        if !found.is_empty() {
            return Ok(found);
        }

        let calls = atoms.iter().filter(|atom| !is_type(&atom.name.text));
        let calls = calls.map(|atom| atom.name.text.clone() + &list(&atom.arguments)).collect_vec();
        let help = listed("predicate atom", "predicate atoms", calls.iter().map(String::as_str));
        Err((
            format!("this rule has no atom `{name}{}`", wanted.unwrap_or_default()),
            help.unwrap_or_else(|| "to refer to an enclosing predicate, use `within`".to_owned()),
        ))
    }

    /// Resolves the predicate after `within`.
    fn predicate(&self, name: &Ident, report: &mut Report) -> Option<PredicateId> {
        let found = self.predicate_named.get(name.text.as_str()).copied();
        if found.is_none() && report.is_first(&errors::NOT_WITHIN, &name.text) {
            let help = report.did_you_mean(&name.text, self.predicate_named.keys().copied());
            let message = format!("`within` takes a predicate, but no rule rewrites `{}`", name.text);
            let diagnostic = Diagnostic::new(&errors::NOT_WITHIN, message, name.span, "unknown predicate");
            report.add(with_help(diagnostic, help));
        }
        found
    }
}

/// Builds the diagnostic for a quantified participant in a `forbid` pattern.
pub(super) fn in_pattern(quantified: &ast::Quantified) -> Diagnostic {
    let message = format!("`{}` cannot be used in a pattern", quantified.quantifier.word());
    Diagnostic::new(&errors::QUANTIFIED_PATTERN, message, quantified.span, "allowed only in interactions")
        .help("use an error condition to count components: `error two_busy = #busy >= 2;`")
}
