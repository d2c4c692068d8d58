//! Writes a fact in the model's syntax, for `--why`.

use itertools::Itertools;
use paramcheck_rewriting_protocol::model::{Protocol, Relation};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;

use crate::fact::{Atom, Fact, Literal, WITNESS};

impl Fact {
    /// Returns the fact as a formula. The language has no test for the brackets of a rule, so that is written as in
    /// `x is created as Node[top = true]`.
    pub fn text(&self, protocol: &Protocol) -> String {
        let printer = Printer { protocol };
        let (positive, negative): (Vec<Literal>, Vec<Literal>) =
            self.literals.iter().partition(|literal| literal.holds);
        let mut premises = positive.iter().map(|literal| printer.atom(literal.atom)).collect_vec();
        let mut cases = negative.iter().map(|literal| printer.atom(literal.atom)).collect_vec();
        for witness in &self.witnesses {
            let body = witness.atoms.iter().map(|atom| printer.atom(*atom)).join(" & ");
            let body = if body.is_empty() { "true" } else { &body };
            cases.push(format!("(exists {}: {body})", printer.binder(WITNESS, witness.ty)));
        }

        // Only a closure relates a component to itself, since a rule cannot apply a link to one component twice.
        for [first, second] in (0..self.types.len()).array_combinations() {
            let are_apart = positive.iter().any(|literal| {
                let is_closure = matches!(literal.atom, Atom::Related(Relation::Closure(_), ..));
                !is_closure && literal.atom.components().into_iter().sorted().eq([first, second])
            });
            if self.types[first] == self.types[second] && !are_apart {
                cases.push(format!("{} == {}", printer.name(first), printer.name(second)));
            }
        }

        let body = match (premises.len(), cases.is_empty()) {
            (0, true) => "false".to_owned(),
            (0, false) => cases.join(" | "),
            (1, true)
                if matches!(
                    positive[0].atom,
                    Atom::Related(Relation::Link(_) | Relation::Closure(_), ..)
                ) =>
            {
                format!("!{}", premises.remove(0))
            }
            (_, true) => format!("!({})", premises.join(" & ")),
            (_, false) => format!("{} => {}", premises.join(" & "), cases.join(" | ")),
        };
        if self.types.is_empty() {
            return body;
        }
        let mut binders = self.types.iter().enumerate().map(|(position, ty)| printer.binder(position, *ty));
        format!("forall {}: {body}", binders.join(", "))
    }
}

struct Printer<'a> {
    protocol: &'a Protocol,
}

impl Printer<'_> {
    fn name(&self, position: usize) -> String {
        let mut name = if position == WITNESS { "w" } else { ["x", "y", "z"][position] }.to_owned();
        while self.protocol.declares(&name) {
            name.push('\'');
        }
        name
    }

    fn binder(&self, position: usize, ty: TypeId) -> String {
        format!("{} in {}", self.name(position), self.protocol.architecture.types[ty].name)
    }

    fn atom(&self, atom: Atom) -> String {
        let links = &self.protocol.architecture.links;
        match atom {
            Atom::Related(relation, from, to) => {
                let [from, to] = [from, to].map(|position| self.name(position));
                match relation {
                    Relation::Link(link) => format!("{}({from}, {to})", links[link].name),
                    Relation::Closure(link) => format!("{}+({from}, {to})", links[link].name),
                    Relation::Tree(TreeRelation::Left) => format!("{from} left of {to}"),
                    Relation::Tree(TreeRelation::Above) => format!("{from} above {to}"),
                    Relation::Tree(_) => unreachable!("the table has no other relation"),
                }
            }
            Atom::Marked { mark, component } => {
                let brackets = self.protocol.mark_name(mark).unwrap_or_else(|| "…".to_owned());
                format!("{} is created as {brackets}", self.name(component))
            }
        }
    }
}
