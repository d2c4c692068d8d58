//! Removes the quantifiers of a lemma that only give a name to the target of a reference.
//!
//! `exists y: y == x.r & F` and `forall y: y == x.r => F` both say that `x.r` satisfies `F`. A quantifier needs a new
//! constant for each of its occurrences, whereas all targets of one reference share theirs. The result is not trusted,
//! because the obligation of the error has the property as it is written.

use paramcheck_rewriting_logic::formula::{Atom, Formula, Name};
use paramcheck_rewriting_logic::theory::{Range, Theory};

/// Returns an equivalent lemma in normal form, without such quantifiers.
pub(super) fn resolved(theory: &Theory, lemma: &Formula) -> Formula {
    theory.normalized(&resolve(theory, &theory.normalized(lemma, &[])), &[])
}

fn resolve(theory: &Theory, formula: &Formula) -> Formula {
    match formula {
        Formula::Test(..) | Formula::Same(..) => formula.clone(),
        Formula::And(parts) => Formula::And(parts.iter().map(|part| resolve(theory, part)).collect()),
        Formula::Or(parts) => Formula::Or(parts.iter().map(|part| resolve(theory, part)).collect()),
        Formula::Target(name, atom, body) => Formula::target(*name, atom.clone(), resolve(theory, body)),
        Formula::Exists(name, sort, body) => {
            let body = resolve(theory, body);
            as_target(theory, *name, &body).unwrap_or_else(|| Formula::exists(*name, *sort, body))
        }
        Formula::Forall(name, sort, body) => {
            let body = resolve(theory, body);
            match as_target(theory, *name, &body.negated()) {
                Some(violation) => without_none(theory, &violation.negated()),
                None => Formula::forall(*name, *sort, body),
            }
        }
    }
}

/// Rewrites `exists name: body`, if a conjunct of `body` equates `name` with a reference.
fn as_target(theory: &Theory, name: Name, body: &Formula) -> Option<Formula> {
    let Formula::And(parts) = without_none(theory, body) else { return None };
    parts.iter().enumerate().find_map(|(at, equation)| {
        bind(theory, name, equation, Formula::all([&parts[..at], &parts[at + 1..]].concat()))
    })
}

/// Returns `body` with `name` bound to the reference that `equation` equates it with. In normal form, the binders of the
/// equation capture no name of the body.
fn bind(theory: &Theory, name: Name, equation: &Formula, body: Formula) -> Option<Formula> {
    let is_usable = |atom: &Atom| is_total(theory, atom) && !atom.arguments.contains(&name);
    match equation {
        Formula::Test(atom, _) if is_usable(atom) && *equation == atom.points_to(name) => {
            Some(Formula::target(name, atom.clone(), body))
        }
        Formula::Target(step, atom, rest) if is_usable(atom) => {
            Some(Formula::target(*step, atom.clone(), bind(theory, name, rest, body)?))
        }
        _ => None,
    }
}

/// Whether an atom is a reference that cannot be `none`.
fn is_total(theory: &Theory, atom: &Atom) -> bool {
    matches!(theory.fields[atom.field].range, Range::Reference { is_optional: false, .. })
}

/// Decides the tests of such references for `none`, which the negation of a target introduces.
fn without_none(theory: &Theory, formula: &Formula) -> Formula {
    formula.map_literals(&|literal| match literal {
        Formula::Test(atom, values) if is_total(theory, atom) && values.names.is_empty() => {
            Formula::constant(values.is_complement)
        }
        _ => literal.clone(),
    })
}
