//! Lowers arrangements and relations between components, resolving names and expanding abbreviations.
//!
//! Checks that need the finished system are recorded for `lower::structure`.

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use super::resolved::{Members, Resolved};
use super::{Lowerer, Meaning};
use crate::codes::{errors, warnings};
use crate::component::PortId;
use crate::error::structure::{Order, Quantifier, Relation, Variable};
use crate::lint::relations::Mention;
use crate::lower::names::{listed, with_help};
use crate::quantified_interaction::Side;
use crate::rule::PredicateId;
use paramcheck_rewriting_syntax::ast::WsksName;
use paramcheck_rewriting_syntax::ast::structure as ast;
use paramcheck_rewriting_syntax::ast::structure::{Arrangement, Position, StructuralAtom};

/// A relation, or its converse.
#[derive(Clone, Copy, PartialEq)]
struct Directed {
    relation: Relation,
    is_converse: bool,
    /// For a transitive closure, the set and the two components that its definition binds.
    closure: Option<[Variable; 3]>,
}

impl Directed {
    fn between(self, x: Variable, y: Variable) -> Resolved {
        let (x, y) = if self.is_converse { (y, x) } else { (x, y) };
        match self.closure {
            None => Resolved::Related(x, self.relation, y),
            Some([set, u, v]) => {
                // Every set that contains the successors of x and of its own members contains y.
                let member = |variable| Resolved::In(variable, Members::Variable(set));
                let inside = Resolved::Or(vec![Resolved::Same(u, x), member(u)]);
                let leaves = vec![inside, Resolved::Related(u, self.relation, v), member(v).negated()];
                let body = Resolved::Or(vec![member(y), exists(u, exists(v, Resolved::And(leaves)))]);
                let quantifier = Quantifier { is_universal: true, order: Order::Second };
                Resolved::Quantified(quantifier, set, Box::new(body))
            }
        }
    }
}

/// Whether the composition of these relations is known to be irreflexive.
fn is_irreflexive(chain: &[Directed]) -> bool {
    chain.iter().all_equal_value().is_ok_and(|step| match step.relation {
        Relation::Left | Relation::Above => true,
        Relation::Meets(..) | Relation::Link(_) => chain.len() == 1 && step.closure.is_none(),
        Relation::Within(_) => false,
    })
}

fn exists(variable: Variable, body: Resolved) -> Resolved {
    let quantifier = Quantifier { is_universal: false, order: Order::First };
    Resolved::Quantified(quantifier, variable, Box::new(body))
}

impl Lowerer<'_, '_, '_> {
    /// Lowers an atom such as `x left y`, or returns `None` after reporting an error.
    pub(super) fn structural_atom(&mut self, atom: &StructuralAtom) -> Option<Resolved> {
        let word = atom.position.word();
        let span = atom.span;
        let x = self.related(&atom.subject, word);

        match &atom.position {
            Position::Related(relation, y) => {
                let relation = self.relation(relation, self.scope.len(), span);
                let y = self.related(y, word);
                Some(relation?.between(x?, y?))
            }

            Position::Next(y, among) => {
                if self.components.links.iter().any(|link| link.name == word) {
                    let message = "this `next` is the document order, not the link of the same name";
                    let help = "to follow the link, write `exists x, y in Node: next(x, y) & …`";
                    self.report.add(Diagnostic::new(&warnings::HIDDEN_NAME, message, span, "").help(help));
                }

                let y = self.related(y, word);
                let among: Vec<Members> = among.iter().map(|set| self.set(set)).collect::<Option<_>>()?;
                let x = x?;
                let y = y?;

                // x is left of y, and no member z lies between them.
                let z = self.variable(self.scope.len(), span)?;
                let left = self.relation(&ast::Relation::Side(Side::Left), 0, span)?;
                let member = |variable| among.iter().map(move |&set| Resolved::In(variable, set));
                let between = member(z).chain([left.between(x, z), left.between(z, y)]).collect();
                let adjacent = [left.between(x, y), exists(z, Resolved::And(between)).negated()];
                Some(Resolved::And(member(x).chain(member(y)).chain(adjacent).collect()))
            }

            Position::End(side, among) => {
                let among = self.set(among)?;
                let x = x?;
                let z = self.variable(self.scope.len(), span)?;
                let beyond = self.relation(&ast::Relation::Side(*side), 0, span)?.between(z, x);
                let further = exists(z, Resolved::And(vec![Resolved::In(z, among), beyond]));
                Some(Resolved::And(vec![Resolved::In(x, among), further.negated()]))
            }
        }
    }

    /// Lowers an arrangement such as `some a left of some b`, or returns `None` after reporting an error.
    pub(super) fn arrangement(&mut self, arrangement: &Arrangement) -> Option<Resolved> {
        let variables = arrangement.sets().enumerate().map(|(number, set)| self.variable(number, set.span()));
        let variables: Vec<Variable> = variables.collect::<Option<_>>()?;
        let sets = arrangement.sets().map(|set| self.set(set)).collect_vec();
        let steps = arrangement.sets().zip(&arrangement.rest);
        let steps = steps
            .map(|(from, (step, to))| self.relation(step, sets.len(), from.span().to(to.span())))
            .collect_vec();
        let sets: Vec<Members> = sets.into_iter().collect::<Option<_>>()?;
        let steps: Vec<Directed> = steps.into_iter().collect::<Option<_>>()?;
        let mut parts = variables.iter().zip(&sets).map(|(&x, &set)| Resolved::In(x, set)).collect_vec();
        parts.extend(variables.iter().tuple_windows().zip(&steps).map(|((&x, &y), step)| step.between(x, y)));
        // Add a disequality only if the relations and the sets do not already imply it.
        for later in 0..sets.len() {
            for earlier in 0..later {
                if !is_irreflexive(&steps[earlier..later]) && self.may_overlap(sets[earlier], sets[later]) {
                    parts.push(Resolved::Same(variables[earlier], variables[later]).negated());
                }
            }
        }
        Some(variables.iter().rfold(Resolved::And(parts), |body, &x| exists(x, body)))
    }

    fn may_overlap(&self, first: Members, other: Members) -> bool {
        let (Members::States(first), Members::States(other)) = (first, other) else {
            return true;
        };
        self.sets.states(first).iter().any(|state| self.sets.states(other).binary_search(state).is_ok())
    }

    /// Resolves an argument of the relation `word`, which must be a component.
    fn related(&mut self, name: &Ident, word: &str) -> Option<Variable> {
        let written = WsksName { component: None, name: name.clone() };
        if let Meaning::Component(variable) = self.name(&written, Some(Order::First))? {
            return Some(variable);
        }
        let message = format!("`{word}` relates components, but `{}` is a set", name.text);
        let help = format!("quantify over its members: `ex1 x: x in {} & …`", name.text);
        self.report.add(
            Diagnostic::new(&errors::WRONG_ORDER, message, name.span, "expected a component").help(help),
        );
        None
    }

    /// Resolves a relation. A closure binds variables beyond the `in_scope` ones.
    fn relation(&mut self, written: &ast::Relation, in_scope: usize, span: Span) -> Option<Directed> {
        let relation = match written {
            ast::Relation::Closure(link) => {
                let mut variable = |offset| self.variable(in_scope + offset, span);
                let closure = Some([variable(0)?, variable(1)?, variable(2)?]);
                let relation = self.link(link)?;
                self.report.mentions.push((Mention::Relation(relation), span));
                return Some(Directed { relation, is_converse: false, closure });
            }
            ast::Relation::Side(_) => Relation::Left,
            ast::Relation::Above | ast::Relation::Below => Relation::Above,
            ast::Relation::Within(name) => Relation::Within(self.predicate(name)?),
            ast::Relation::Meets(p, q) => {
                let [p, q] =
                    [p, q].map(|port| port.as_ref().map_or(Some(None), |port| self.port(port).map(Some)));
                Relation::Meets(p?, q?)
            }
        };
        self.report.mentions.push((Mention::Relation(relation), span));
        let is_converse = matches!(written, ast::Relation::Side(Side::Right) | ast::Relation::Below);
        Some(Directed { relation, is_converse, closure: None })
    }

    /// Resolves a link with two parameters. Only the architecture of a protocol has links.
    fn link(&mut self, name: &Ident) -> Option<Relation> {
        let mut links = self.components.links.enumerate();
        if let Some((id, _)) = links.find(|(_, link)| link.name == name.text && link.arity == 2) {
            return Some(Relation::Link(id));
        }

        let message = format!("`{}` is not a link with two parameters that conditions can test", name.text);
        let help = "declare `link next(a, b);`, and declare the property in the same file";
        self.report.add(Diagnostic::new(&errors::ARITY, message, name.span, "expected a link").help(help));
        None
    }

    /// Resolves the predicate after `within`.
    fn predicate(&mut self, name: &Ident) -> Option<PredicateId> {
        let text = name.text.as_str();
        let predicates = &self.components.predicate_named;
        let found = predicates.get(text).copied();
        if found.is_none() && self.report.is_first(&errors::NO_PREDICATE, text) {
            let message = match self.components.type_named.contains_key(text) {
                true => format!("`within` takes a predicate, but `{text}` is a component type"),
                false => format!("`within` takes a predicate, but no rule rewrites `{text}`"),
            };
            let help = self.hint(text, "predicate", "predicates", predicates.keys().copied());
            let diagnostic =
                Diagnostic::new(&errors::NO_PREDICATE, message, name.span, "expected a predicate");
            self.report.add(with_help(diagnostic, help));
        }
        found
    }

    fn port(&mut self, name: &Ident) -> Option<PortId> {
        let text = name.text.as_str();
        let ports = &self.components.port_named;
        let found = ports.get(text).map(|&(port, _)| port);
        if found.is_none() && self.report.is_first(&errors::UNKNOWN_PORT, text) {
            let help = match self.components.states_named.contains_key(text) {
                true => Some(format!("`{text}` is a state; to test for it, write `x in {text}`")),
                false => self.hint(text, "port", "ports", ports.keys().copied()),
            };
            let message = format!("unknown port `{text}`");
            let label = "no transition has this port";
            self.report
                .add(with_help(Diagnostic::new(&errors::UNKNOWN_PORT, message, name.span, label), help));
        }
        found
    }

    /// Suggests a name similar to `unknown`, or else lists the known names.
    fn hint<'n>(
        &mut self,
        unknown: &str,
        singular: &str,
        plural: &str,
        known: impl Iterator<Item = &'n str> + Clone,
    ) -> Option<String> {
        self.report.did_you_mean(unknown, known.clone()).or_else(|| listed(singular, plural, known.sorted()))
    }
}
