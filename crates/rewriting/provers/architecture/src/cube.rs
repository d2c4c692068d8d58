//! Translates a fact into the cube of the components that violate it, for the direct engine and the clause engine.
//!
//! A theory declares a link by the places in the rules that apply it, and likewise a mark. So the fields are found by these.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_logic::cube::{Cube, element};
use paramcheck_rewriting_logic::formula::{self, FALSE, TRUE, Values};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, SortId, Theory};
use paramcheck_rewriting_protocol::model::{LinkId, Protocol, Relation};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::rule::{RuleId, VariableId};

use crate::fact::{Atom, Fact};

/// Some rules, each with the variables to which it applies a relation. They are sorted, and none is repeated.
type Uses = Vec<(RuleId, Vec<VariableId>)>;

pub(crate) fn uses_of_link(protocol: &Protocol, link: LinkId) -> Uses {
    let mut uses = Vec::new();
    for (id, rule) in protocol.architecture.rules.enumerate() {
        uses.extend(rule.applications(link).map(|arguments| (id, arguments.to_vec())));
    }
    uses.into_iter().sorted().dedup().collect()
}

pub(crate) fn uses_of_mark(protocol: &Protocol, mark: usize) -> Uses {
    let atoms = protocol.overrides[mark].atoms.iter();
    atoms.map(|&(rule, created)| (rule, vec![created])).sorted().dedup().collect()
}

pub(crate) fn sort(ty: TypeId) -> SortId {
    SortId::new(ty.index())
}

pub(crate) fn truth(holds: bool) -> Values {
    Values { mask: if holds { TRUE } else { FALSE }, names: Default::default(), is_complement: false }
}

fn field_with(theory: &Theory, arity: usize, test: impl Fn(&Meaning) -> bool) -> Option<FieldId> {
    let mut fields = theory.fields.enumerate();
    fields.find(|(_, field)| field.arguments.len() == arity && test(&field.meaning)).map(|(id, _)| id)
}

fn bound(theory: &Theory, arity: usize, uses: &Uses) -> Option<FieldId> {
    field_with(theory, arity, |meaning| matches!(meaning, Meaning::Bound(known) if known == uses))
}

impl Atom {
    /// Returns the atom of a theory of `protocol` that says the same, unless the theory lacks its relation.
    pub(crate) fn in_theory(self, protocol: &Protocol, theory: &Theory) -> Option<formula::Atom> {
        let field = match self {
            Atom::Marked { mark, .. } => bound(theory, 1, &uses_of_mark(protocol, mark))?,
            Atom::Related(Relation::Link(link), ..) => bound(theory, 2, &uses_of_link(protocol, link))?,
            Atom::Related(Relation::Closure(link), ..) => {
                let edge = bound(theory, 2, &uses_of_link(protocol, link))?;
                field_with(theory, 2, |meaning| matches!(meaning, Meaning::Closure(own) if *own == edge))?
            }
            Atom::Related(Relation::Tree(tree), ..) => {
                field_with(theory, 2, |meaning| matches!(meaning, Meaning::Tree(own) if *own == tree))?
            }
        };
        Some(formula::Atom::new(field, self.components().into_iter().map(element)))
    }
}

impl Fact {
    /// Returns the cube of the components that satisfy its literals, unless the theory lacks one of its relations. No
    /// instance has such components if the fact has no witness.
    pub fn premises(&self, protocol: &Protocol, theory: &Theory) -> Option<Cube> {
        let mut literals = Vec::new();
        for literal in &self.literals {
            literals.push((literal.atom.in_theory(protocol, theory)?, truth(literal.holds)));
        }
        Some(Cube { sorts: self.types.iter().copied().map(sort).collect(), literals })
    }
}
