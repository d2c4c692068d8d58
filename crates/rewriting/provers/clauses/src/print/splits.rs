//! Prints the argument that a deadlock is impossible because of the least member of a set.

use paramcheck_rewriting_logic::cube::{Cube, element};
use paramcheck_rewriting_logic::formula::{Atom, Formula, TRUE};
use paramcheck_rewriting_logic::least::Least;
use paramcheck_rewriting_logic::proof::{Inference, Justification, Proof, Provenance};

use super::Printer;

impl Printer<'_> {
    /// Returns a comment for each case of the splits in `proof`.
    pub(super) fn splits(&self, proof: &Proof) -> Vec<String> {
        let mut lines = Vec::new();
        let mut open = Vec::from_iter(proof.induction.iter().flat_map(|induction| &induction.error));
        while let Some(refutation) = open.pop() {
            for inference in refutation {
                let Inference::Lemma(position) = inference else { continue };
                let lemma = &proof.lemmas()[*position];
                match (&lemma.provenance, &lemma.justification) {
                    (Provenance::LeastMember(least), _) => {
                        let start = if lines.is_empty() { "Consider" } else { "If there is none, consider" };
                        lines.push(format!(
                            "// {start} {}: then some step is enabled.",
                            self.least_member(least)
                        ));
                    }
                    (Provenance::NoMember, Justification::Derived(inner)) => open.push(inner),
                    _ => {}
                }
            }
        }

        if !lines.is_empty() {
            lines.push("// If there is none, some step is enabled too.".to_owned());
        }
        lines
    }

    /// Describes the least member of a set, as in "the last `x in Lock` with `x.owner != none`".
    fn least_member(&self, Least { sort, set, order }: &Least) -> String {
        let names = self.names(&Cube { sorts: vec![*sort; 2], literals: Vec::new() }, &[], 0);
        let mut member = format!("`{} in {}`", names[0], self.theory.sorts[*sort].name);
        if !set.is(true) {
            member += &format!(" with `{}`", self.formula(set, &names[..1]));
        }

        let is_by_position =
            |pair: [usize; 2]| *order == Atom::new(self.theory.left, pair.map(element)).within(TRUE);
        match order {
            _ if is_by_position([0, 1]) => format!("the first {member}"),
            _ if is_by_position([1, 0]) => format!("the last {member}"),
            Formula::Target(_, greater, _)
                if self.translation.hinted.iter().all(|hint| hint.sorts.len() == 1) =>
            {
                let extreme = if greater.arguments[0] == element(0) { "greatest" } else { "least" };
                let key = self.place(&greater.renamed(&|_| element(0)), &names);
                format!("the {member} that has the {extreme} `{key}`")
            }
            _ => {
                let precedes = self.formula(order, &[names[1].clone(), names[0].clone()]);
                format!("some {member} for which no such `{}` has `{precedes}`", names[1])
            }
        }
    }
}
