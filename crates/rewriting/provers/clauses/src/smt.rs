//! Writes the obligations of a proof by clauses in SMT-LIB, so that a solver can confirm them.
//!
//! Each `check-sat` must be `unsat`. The script assumes that no instance starts in a start cube; the direct engine proves
//! that. Values of finite types are integers, and all components have one sort.

mod induction;

use std::fmt::Write;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_logic::cube::{Cube, element};
use paramcheck_rewriting_logic::formula::{Atom, Formula, Mask, NONE, Name, TRUE, Update, Values};
use paramcheck_rewriting_logic::proof::Proof;
use paramcheck_rewriting_logic::theory::{ErrorStates, FieldId, Range, SortId, Step, Theory};

use crate::cube::bits;

/// Writes formulas about the state before a step or, if there is one, after it.
#[derive(Clone, Copy)]
struct Writer<'a> {
    theory: &'a Theory,
    after: Option<&'a Step>,
}

/// Claims that must be contradictory.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Query {
    title: String,
    declarations: String,
    claims: Vec<String>,
}

impl Query {
    /// Returns the commands that decide the query, and then forget it.
    fn commands(&self) -> String {
        let claims = self.claims.iter().map(|claim| format!("(assert {claim})\n")).format("");
        format!("(push)\n{}{claims}(check-sat)\n(pop)\n", self.declarations)
    }
}

fn name(name: Name) -> String {
    match name {
        Name::Argument(number) => format!("x{number}"),
        Name::Local(number) => format!("y{number}"),
        Name::Element(number) => format!("e{number}"),
        Name::Witness(number) => format!("w{number}"),
        Name::Constant(number) => format!("c{number}"),
    }
}

/// Applies an operator, or returns `neutral` if there are no operands.
fn apply(operator: &str, neutral: &str, operands: impl IntoIterator<Item = String>) -> String {
    match operands.into_iter().collect_vec()[..] {
        [] => neutral.to_owned(),
        ref all => format!("({operator} {})", all.join(" ")),
    }
}

impl Writer<'_> {
    /// Returns the SMT sort of some elements; `None` stands for any component.
    fn sort(&self, sort: Option<SortId>) -> String {
        sort.filter(|sort| !self.theory.is_component(*sort))
            .map_or("Component".to_owned(), |sort| format!("Value{}", sort.index()))
    }

    /// Returns the claim that `term` is an element of a sort.
    fn member(&self, term: &str, sort: Option<SortId>) -> String {
        let is_element = format!("(distinct {term} none{})", self.sort(sort));
        match sort.filter(|sort| self.theory.is_component(*sort)) {
            Some(sort) => format!("(and {is_element} (= (type {term}) {}))", sort.index()),
            None => is_element,
        }
    }

    fn forall(&self, bound: &[(Name, Option<SortId>)], body: String) -> String {
        let declared = bound
            .iter()
            .map(|(variable, sort)| format!("({} {})", name(*variable), self.sort(*sort)))
            .join(" ");
        let members =
            apply("and", "true", bound.iter().map(|(variable, sort)| self.member(&name(*variable), *sort)));
        if bound.is_empty() { body } else { format!("(forall ({declared}) (=> {members} {body}))") }
    }

    /// Whether `step` may change a field. A threshold variable then gets an arbitrary value.
    fn changes(&self, step: &Step, field: FieldId) -> bool {
        self.theory.fields[field].witness().is_none()
            && self.theory.affects(step, &self.generic(field).0.within(TRUE))
    }

    fn function(&self, field: FieldId) -> String {
        let is_new = self.after.is_some_and(|step| self.changes(step, field));
        format!("|{}{}|", self.theory.fields[field].name, if is_new { " after" } else { " " })
    }

    fn term(&self, atom: &Atom) -> String {
        apply(
            &self.function(atom.field),
            &self.function(atom.field),
            atom.arguments.iter().copied().map(name),
        )
    }

    /// Returns the claim that `term`, a value of `field`, is in `mask`.
    fn within(&self, term: &str, field: FieldId, mask: Mask) -> String {
        match self.theory.fields[field].range {
            Range::Reference { sort, .. } if mask & NONE != 0 => {
                format!("(= {term} none{})", self.sort(Some(sort)))
            }
            Range::Reference { .. } => "false".to_owned(),
            ref range => {
                apply("or", "false", bits(mask & range.all()).map(|value| format!("(= {term} {value})")))
            }
        }
    }

    fn formula(&self, formula: &Formula) -> String {
        match formula {
            Formula::And(parts) => apply("and", "true", parts.iter().map(|part| self.formula(part))),
            Formula::Or(parts) => apply("or", "false", parts.iter().map(|part| self.formula(part))),
            Formula::Test(atom, values @ Values { mask, names, is_complement }) => {
                match self.theory.definition(atom) {
                    Some(definition) => self.formula(&definition.negated_if(values.bits() & 1 == 1)),
                    None => {
                        let term = self.term(atom);
                        let operator = if *is_complement { "not" } else { "and" };
                        let listed = names.iter().map(|member| format!("(= {term} {})", name(*member)));
                        format!(
                            "({operator} {})",
                            apply("or", "false", listed.chain([self.within(&term, atom.field, *mask)]))
                        )
                    }
                }
            }
            Formula::Same(left, right, is_equal) => {
                format!("({} {} {})", if *is_equal { "=" } else { "distinct" }, name(*left), name(*right))
            }
            Formula::Target(bound, atom, body) => self.target(*bound, atom, &self.formula(body)),
            Formula::Forall(bound, sort, body) => self.forall(&[(*bound, Some(*sort))], self.formula(body)),
            Formula::Exists(bound, sort, body) => format!(
                "(not {})",
                self.forall(&[(*bound, Some(*sort))], format!("(not {})", self.formula(body)))
            ),
        }
    }

    fn target(&self, bound: Name, atom: &Atom, body: &str) -> String {
        let term = self.term(atom);
        format!(
            "(and (not {}) (let (({} {term})) {body}))",
            self.within(&term, atom.field, NONE),
            name(bound)
        )
    }

    /// Returns the claim that `new` is a possible result of `update` for `atom`.
    fn update(&self, update: &Update, atom: &Atom, new: &str) -> String {
        match update {
            Update::Keep => format!("(= {new} {})", self.term(atom)),
            Update::Copy(source) => format!("(= {new} {})", self.term(source)),
            Update::Any => "true".to_owned(),
            Update::Constant(value) => self.within(new, atom.field, *value),
            Update::Element(element) => format!("(= {new} {})", name(*element)),
            Update::Table(source, table) => {
                let row = |(from, to): (usize, &Mask)| {
                    format!("(and (= {} {from}) {})", self.term(source), self.within(new, atom.field, *to))
                };
                apply("or", "false", table.iter().enumerate().map(row))
            }
            Update::Choice(all) => {
                apply("or", "false", all.iter().map(|choice| self.update(choice, atom, new)))
            }
            Update::If(condition, inner) => {
                format!("(and {} {})", self.formula(condition), self.update(inner, atom, new))
            }
            Update::Target(bound, source, inner) => {
                self.target(*bound, source, &self.update(inner, atom, new))
            }
        }
    }

    /// Returns a field at the first names, and these names with their sorts.
    fn generic(&self, field: FieldId) -> (Atom, Vec<(Name, Option<SortId>)>) {
        let bound =
            (0..).map(Name::argument).zip(self.theory.fields[field].arguments.iter().copied()).collect_vec();
        (Atom::new(field, bound.iter().map(|(variable, _)| *variable)), bound)
    }

    /// Declares a field, and asserts its range and its axioms.
    fn declare(&self, id: FieldId) -> String {
        let field = &self.theory.fields[id];
        let (atom, bound) = self.generic(id);
        let term = self.term(&atom);
        let arguments = field.arguments.iter().map(|sort| self.sort(*sort)).join(" ");

        let (sort, range) = match field.range {
            Range::Reference { sort, .. } => (
                self.sort(Some(sort)),
                format!(
                    "(or {} {})",
                    self.member(&term, Some(sort)),
                    self.within(&term, id, field.range.all())
                ),
            ),
            Range::Finite(_) => ("Int".to_owned(), self.within(&term, id, Mask::MAX)),
        };
        let mut axioms = vec![self.forall(&bound, range)];

        if field.is_irreflexive() && bound.len() > 1 {
            axioms.push(self.forall(
                &bound,
                format!(
                    "(or (= {term} 0) (distinct {}))",
                    bound.iter().map(|(variable, _)| name(*variable)).join(" ")
                ),
            ));
        }

        if field.is_order() {
            let [xy, yx, yz, xz] = [[0, 1], [1, 0], [1, 2], [0, 2]]
                .map(|pair| format!("(= {} 1)", self.term(&Atom::new(id, pair.map(Name::argument)))));
            axioms.push(self.forall(&bound, format!("(or (= x0 x1) {xy} {yx})")));
            axioms.push(self.forall(
                &[bound[0], bound[1], (Name::argument(2), bound[0].1)],
                format!("(=> (and {xy} {yz}) {xz})"),
            ));
        }

        format!(
            "(declare-fun {} ({arguments}) {sort})\n{}",
            self.function(id),
            axioms.iter().map(|axiom| format!("(assert {axiom})\n")).format("")
        )
    }

    /// Returns the query that `step` leads from a state that satisfies `before` to one that violates `after`.
    fn step(&self, step: &Step, before: Vec<String>, after: String) -> Query {
        let next = Writer { theory: self.theory, after: Some(step) };
        let constants = step.parameters.iter().map(|(parameter, sort)| {
            format!("(declare-const {} {})\n", name(*parameter), self.sort(Some(*sort)))
        });
        let changed = self.theory.fields.indices().filter(|field| self.changes(step, *field));
        let members =
            step.parameters.iter().map(|(parameter, sort)| self.member(&name(*parameter), Some(*sort)));
        let updates = step.updates.iter().map(|(field, update)| {
            let (atom, bound) = self.generic(*field);
            self.forall(&bound, self.update(update, &atom, &next.term(&atom)))
        });
        Query {
            title: step.name.clone(),
            declarations: constants.chain(changed.map(|field| next.declare(field))).collect(),
            claims: members
                .chain(updates)
                .chain(before)
                .chain([self.formula(&step.guard), format!("(not {after})")])
                .collect(),
        }
    }

    /// Returns the query that `claims` hold, in a deadlock if `goal` is about deadlocks.
    fn error(&self, goal: &ErrorStates, mut claims: Vec<String>) -> Query {
        if goal.is_deadlock {
            for step in &self.theory.steps {
                let components = step.parameters.iter().filter(|(_, sort)| self.theory.is_component(*sort));
                let components = components.map(|(parameter, sort)| (*parameter, Some(*sort))).collect_vec();
                claims.push(self.forall(&components, format!("(not {})", self.formula(&step.enabled))));
            }
        }
        Query { title: "the error".to_owned(), declarations: String::new(), claims }
    }

    fn excluded(&self, cubes: &[Cube]) -> String {
        let clause = |cube: &Cube| {
            let bound = cube
                .sorts
                .iter()
                .enumerate()
                .map(|(position, sort)| (element(position), Some(*sort)))
                .collect_vec();
            let pairs = bound.iter().array_combinations().filter(|[x, y]| x.1 == y.1);
            let body = Formula::all(pairs.map(|[x, y]| Formula::same(x.0, y.0, false)).chain([cube.body()]));
            format!("\n  {}", self.forall(&bound, format!("(not {})", self.formula(&body))))
        };
        apply("and", "true", cubes.iter().map(clause))
    }

    /// Declares the sorts and the fields.
    fn vocabulary(&self) -> String {
        let mut script = String::new();
        for sort in self.theory.sorts.indices().map(|sort| self.sort(Some(sort))).unique() {
            script += &format!("(declare-sort {sort} 0)\n(declare-const none{sort} {sort})\n");
        }
        script += "(declare-fun type (Component) Int)\n";
        for (id, _) in self.theory.fields.enumerate().filter(|(_, field)| field.witness().is_none()) {
            script += &self.declare(id);
        }
        script
    }

    /// Defines `invariant` as the clauses of `proof`.
    fn invariant(&self, proof: &Proof) -> String {
        format!("(define-fun invariant () Bool {})\n", self.excluded(&proof.clauses))
    }

    /// Returns the queries that show that the clauses of `proof` are inductive.
    fn clause_queries(&self, proof: &Proof) -> Vec<Query> {
        if proof.clauses.is_empty() {
            return Vec::new();
        }
        let mut queries = vec![Query {
            title: "the initial states, given the claims that the direct engine has proved".to_owned(),
            declarations: String::new(),
            claims: vec![
                self.formula(&self.theory.initial),
                self.excluded(&proof.starts),
                "(not invariant)".to_owned(),
            ],
        }];
        for step in &self.theory.steps {
            let next = Writer { after: Some(step), ..*self };
            queries.push(self.step(step, vec!["invariant".to_owned()], next.excluded(&proof.clauses)));
        }
        queries
    }
}

/// Returns a script with one query for the initial states, one for each step, and one for the goal.
pub fn obligations(theory: &Theory, goal: &ErrorStates, proof: &Proof) -> String {
    let now = Writer { theory, after: None };
    let mut script =
        "; The proof obligations of a clause invariant. Each query must be unsatisfiable.\n".to_owned();
    script += &now.vocabulary();
    script += &now.invariant(proof);
    for (at, lemma) in proof.lemmas().iter().enumerate() {
        script += &format!("(define-fun lemma{at} () Bool {})\n", now.formula(&lemma.formula));
    }

    let mut queries = now.clause_queries(proof);
    match &proof.induction {
        Some(lemmas) => queries.extend(induction::queries(theory, goal, &proof.clauses, lemmas)),
        None => queries.push(now.error(goal, vec!["invariant".to_owned(), now.formula(&goal.condition)])),
    }
    for query in queries {
        let _ = write!(script, "\n; {}\n{}", query.title, query.commands());
    }
    script.extend(proof.induction.as_ref().and_then(induction::omissions));
    script
}

/// Returns a script that asks whether a state of `goal` satisfies the `assumed` invariants.
pub fn consequence(theory: &Theory, goal: &ErrorStates, assumed: &[Formula]) -> String {
    let now = Writer { theory, after: None };
    let mut claims = vec![theory.axiom(), goal.condition.clone()];
    claims.extend(theory.background_axioms());
    claims.extend_from_slice(assumed);

    let query = now.error(goal, claims.iter().map(|claim| now.formula(claim)).collect());
    let caveat = "not checked here: the declared and conjectured invariants that the next query assumes";
    format!("{}(echo \"{caveat}\")\n{}", now.vocabulary(), query.commands())
}
