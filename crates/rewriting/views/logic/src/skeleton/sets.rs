//! Turns an [`Abstraction`] into an error condition of the skeleton.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::error::structure::{Atom, Order, Set, SubformulaId};

use super::{Builder, Skeleton, variable};
use crate::cube::element;
use crate::formula::{FALSE, Formula, Name, TRUE};
use crate::links::Abstraction;
use crate::theory::Theory;

impl Skeleton {
    /// Returns an error condition that holds in every instance in which some sets satisfy `abstraction`. Its outermost
    /// quantifiers bind these sets.
    pub fn satisfiable(&self, theory: &Theory, abstraction: &Abstraction) -> NamedError {
        let mut builder = Builder::new(self, theory);
        let mut whole = builder.abstracted(abstraction, &abstraction.formula, &[]);
        for level in (0..abstraction.sets.len()).rev() {
            whole = builder.quantified(false, Order::Second, variable(level), whole);
        }
        builder.finish("links", whole)
    }
}

impl Builder<'_> {
    /// Translates a part of an abstraction. The variables for `scope` follow those for the sets.
    fn abstracted(&mut self, whole: &Abstraction, part: &Formula, scope: &[Name]) -> SubformulaId {
        let level = whole.sets.len() + scope.len();
        let next = variable(level);
        let lookup = |name: &Name| match scope.iter().rposition(|bound| bound == name) {
            Some(position) => variable(whole.sets.len() + position),
            None => unreachable!("an abstraction is closed"),
        };

        match part {
            Formula::And(parts) | Formula::Or(parts) => {
                let parts = parts.iter().map(|part| self.abstracted(whole, part, scope)).unique().collect();
                self.junction(matches!(part, Formula::And(_)), parts)
            }
            Formula::Exists(name, sort, body) | Formula::Forall(name, sort, body) => {
                let is_universal = matches!(part, Formula::Forall(..));
                let range = self.member(next, !is_universal, |ty, _| ty.index() == sort.index());
                let body = self.abstracted(whole, body, &[scope, &[*name]].concat());
                let body = self.junction(!is_universal, vec![range, body]);
                self.quantified(is_universal, Order::First, next, body)
            }
            Formula::Same(left, right, is_equal) => {
                self.literal(Atom::Same(lookup(left), lookup(right)), *is_equal)
            }
            Formula::Test(atom, values) => {
                let Some(set) = whole.position(atom.field) else {
                    assert!(
                        self.theory.fields[atom.field].is_topological(),
                        "a variable would get its initial value"
                    );
                    let elements = atom.arguments.iter().map(|name| Some(lookup(name))).collect_vec();
                    let atom = crate::formula::Atom::new(atom.field, (0..elements.len()).map(element));
                    return self.test(&atom, values, &elements, level);
                };
                assert!([FALSE, TRUE].contains(&values.bits()), "constant tests have been pruned");

                // The set for a fact about no component has all components, or none.
                let member = atom.arguments.first().map_or(next, lookup);
                let test =
                    self.literal(Atom::In(member, Set::Variable(variable(set))), values.bits() == TRUE);
                if atom.arguments.is_empty() { self.quantified(true, Order::First, next, test) } else { test }
            }
            Formula::Target(..) => unreachable!("an abstraction has no references"),
        }
    }
}
