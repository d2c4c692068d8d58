//! Pairs a syntax tree with a lowered model, for the interpreter.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_rewriting_interpreter::comparison::Lowering;
use paramcheck_rewriting_protocol::lower::lower;
use paramcheck_rewriting_protocol::property::{Definitions, Kind};
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_syntax::parse;

/// Calls `run` on the syntax tree of `written` and the lowering of `lowered`, unless that is rejected.
pub fn with_lowering<T>(written: &str, lowered: &str, run: impl FnOnce(&Lowering<'_>) -> T) -> Option<T> {
    let fixed = &BTreeMap::new();
    let syntax = Some(parse(lowered)).filter(|parsed| parsed.diagnostics.is_empty())?.model;
    let constants = Constants::of(&syntax, fixed).ok()?;
    let protocol = &lower(&syntax, &constants).protocol?;

    let definitions = Definitions { protocol };
    let mut all = definitions.declared(&syntax);
    all.extend(ltl(lowered).map(|text| definitions.define(text, Some(Kind::Ltl)).unwrap().0));
    let properties = all.iter().map(|definition| (&*definition.name, &definition.goal)).collect();

    let defined = &ltl(written).map(|text| (Kind::Ltl, text.to_owned())).collect_vec();
    let lowering = Lowering { syntax: &parse(written).model, defined, fixed, protocol, properties };
    Some(run(&lowering))
}

/// Returns the LTL properties that a text has in comments.
fn ltl(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter_map(|line| line.trim().strip_prefix("// LTL: "))
}
