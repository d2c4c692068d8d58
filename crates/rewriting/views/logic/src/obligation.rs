//! The obligations of a proof by induction, and the formulas that their refutations may assume.
//!
//! An obligation is a formula about one state. Weakest preconditions express the state after a step. Where there is
//! none, for `any` and for threshold variables, a *primed* field stands for the value after the step.
//!
//! Weakest preconditions are due to Dijkstra (CACM 1975).

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;

use crate::cube::{Cube, element, position};
use crate::formula::{Atom, FALSE, Formula, Mask, NONE, Name, TRUE, Update, Values};
use crate::theory::{ErrorStates, FieldId, Meaning, Range, SortId, Step, Theory};
use crate::threshold::{Bound, Count, Pigeonhole, Subject, Time, Weight};

/// The name of the component that a [`Weight`] of an obligation is about.
pub const WEIGHED: Name = Name::Witness(0);

/// The greatest number of components that a background axiom about the size of a type names.
const MAX_DISTINCT: usize = 6;

/// A formula that must be unsatisfiable, given the axioms and the invariants.
pub struct Obligation<'a> {
    /// The theory.
    pub theory: &'a Theory,
    /// The step, if there is one. Its parameters are the first constants.
    pub step: Option<&'a Step>,
    /// The formula.
    pub formula: Formula,
}

/// Returns the name of a constant.
pub fn constant(number: usize) -> Name {
    Name::numbered(Name::Constant, number)
}

impl ErrorStates {
    /// Returns formulas whose disjunction is the condition.
    pub fn cases(&self) -> Vec<Formula> {
        let Formula::Or(parts) = &self.condition else { return vec![self.condition.clone()] };
        // The order of literals depends on the numbers of their fields, so they form one case.
        let (literals, mut cases): (Vec<_>, Vec<_>) =
            parts.iter().cloned().partition(|part| matches!(part, Formula::Test(..)));
        if !literals.is_empty() {
            cases.push(Formula::any(literals));
        }
        cases
    }
}

impl<'a> Obligation<'a> {
    /// Says that an initial state violates `lemma`.
    pub fn start(theory: &'a Theory, lemma: &Formula) -> Self {
        Obligation { theory, step: None, formula: Formula::all([lemma.negated(), theory.start()]) }
    }

    /// Says that the state violates `lemma`.
    pub fn violation(theory: &'a Theory, lemma: &Formula) -> Self {
        Obligation { theory, step: None, formula: lemma.negated() }
    }

    /// Says that `step` leads to a state that violates `lemma`, which must be in normal form.
    pub fn step(theory: &'a Theory, lemma: &Formula, step: &'a Step) -> Self {
        let formula = Formula::all([theory.before(step, &lemma.negated()), step.guard.clone()]);
        Obligation { theory, step: Some(step), formula: with_constants(step, &formula) }
    }

    /// Says that the state is in one of the [cases](ErrorStates::cases) of `goal`.
    pub fn error(theory: &'a Theory, goal: &ErrorStates, case: &Formula) -> Self {
        let mut conjuncts = vec![case.clone()];
        if goal.is_deadlock {
            conjuncts.extend(theory.steps.iter().map(|step| {
                let components = step.parameters.iter().filter(|(_, sort)| theory.is_component(*sort));
                components
                    .rfold(step.enabled.negated(), |body, &(name, sort)| Formula::forall(name, sort, body))
            }));
        }
        Obligation { theory, step: None, formula: Formula::all(conjuncts) }
    }

    /// Returns the sorts of the first constants.
    pub fn constants(&self) -> impl Iterator<Item = SortId> {
        self.step.into_iter().flat_map(|step| &step.parameters).map(|(_, sort)| *sort)
    }

    /// Returns a formula that holds if `formula` does at this time.
    fn at(&self, time: Time, formula: Formula) -> Formula {
        match (time, self.step) {
            (Time::After, Some(step)) => with_constants(step, &self.theory.before(step, &formula)),
            _ => formula,
        }
    }

    /// Returns the weight of the component [`WEIGHED`] in a bound whose arguments are constants.
    pub fn weight(&self, bound: &Bound) -> Weight {
        match &bound.subject {
            Subject::Singleton(member) => {
                let mut weight = Weight::default();
                weight.add(if bound.is_positive { 1 } else { -1 }, &Formula::same(*member, WEIGHED, true));
                weight
            }
            Subject::Threshold(atom, time) => {
                let names = [&atom.arguments[..], &[WEIGHED]].concat();
                let mut weight = self.theory.threshold(atom.field).weight(bound.is_positive);
                for Count { condition, .. } in &mut weight.counts {
                    *condition = self.at(*time, condition.renamed(&|name| names[position(name)]));
                }
                weight
            }
        }
    }

    /// Returns the claim of a split. It is true if the theory [justifies](Theory::justifies) the split.
    pub fn split(&self, split: &Pigeonhole) -> Formula {
        let mut cases = Vec::new();
        let mut counts = Vec::new();
        let mut needed = split.above + 1;
        for bound in &split.bounds {
            if let Subject::Threshold(atom, time) = &bound.subject {
                cases.push(self.at(*time, atom.within(if bound.is_positive { FALSE } else { TRUE })));
            }
            let weight = self.weight(bound);
            needed -= weight.least;
            counts.extend(weight.counts);
        }
        cases.push(Formula::exists(WEIGHED, split.sort, at_least(&counts, needed)));
        Formula::any(cases)
    }
}

/// Returns the formula that the weights of the true conditions add up to at least `needed`.
fn at_least(counts: &[Count], needed: i64) -> Formula {
    if needed <= 0 || counts.iter().map(|count| count.weight).sum::<i64>() < needed {
        return Formula::constant(needed <= 0);
    }
    let with_first =
        Formula::all([counts[0].condition.clone(), at_least(&counts[1..], needed - counts[0].weight)]);
    Formula::any([with_first, at_least(&counts[1..], needed)])
}

/// Returns the formula that a type has at least `count` distinct components.
fn distinct(sort: SortId, count: usize) -> Formula {
    let mut body = Formula::constant(true);
    for last in (0..count).rev() {
        let is_new = (0..last).map(|earlier| Formula::same(element(earlier), element(last), false));
        body = Formula::exists(element(last), sort, Formula::all(is_new.chain([body])));
    }
    body
}

/// Replaces the parameters of `step` by the first constants.
fn with_constants(step: &Step, formula: &Formula) -> Formula {
    formula.renamed(&|name| {
        step.parameters.iter().position(|(parameter, _)| *parameter == name).map_or(name, constant)
    })
}

/// A source of the value of an atom after a step.
enum Assigned<'a> {
    /// The value of an atom with the same range.
    Value(Atom),
    Constant(Mask),
    Element(Name),
    Table(Atom, &'a [Mask]),
}

impl Theory {
    /// Returns the field that a possibly primed field stands for, and the time of its value.
    pub fn unprimed(&self, field: FieldId) -> (FieldId, Time) {
        match field.index().checked_sub(self.fields.len()) {
            Some(index) => (FieldId::new(index), Time::After),
            None => (field, Time::Before),
        }
    }

    fn primed(&self, atom: &Atom) -> Atom {
        Atom { field: FieldId::new(atom.field.index() + self.fields.len()), ..atom.clone() }
    }

    /// Returns the sort of the name that a quantifier or a [`Formula::Target`] binds.
    ///
    /// # Panics
    /// The formula binds no name.
    pub fn bound_sort(&self, formula: &Formula) -> SortId {
        let sort = match formula {
            Formula::Exists(_, sort, _) | Formula::Forall(_, sort, _) => Some(*sort),
            Formula::Target(_, atom, _) => self.fields[self.unprimed(atom.field).0].range.sort(),
            _ => None,
        };
        sort.expect("the formula binds a name")
    }

    /// Whether `step` may change the value of a formula.
    pub fn affects(&self, step: &Step, formula: &Formula) -> bool {
        formula.atoms().any(|atom| self.changes(step, atom.field))
    }

    /// Returns a formula that holds before `step` if `formula`, which has no [`Name::Local`], holds after it.
    fn before(&self, step: &Step, formula: &Formula) -> Formula {
        match formula {
            Formula::And(parts) => Formula::all(parts.iter().map(|part| self.before(step, part))),
            Formula::Or(parts) => Formula::any(parts.iter().map(|part| self.before(step, part))),
            Formula::Same(..) => formula.clone(),
            Formula::Exists(name, sort, body) => Formula::exists(*name, *sort, self.before(step, body)),
            Formula::Forall(name, sort, body) => Formula::forall(*name, *sort, self.before(step, body)),
            Formula::Test(atom, values) if self.needs_new_target(step, atom, values) => {
                let target = Name::Witness(1);
                let is_none = Formula::all([atom.within(NONE), is_among(Assigned::Constant(NONE), values)]);
                let is_other =
                    Formula::target(target, atom.clone(), is_among(Assigned::Element(target), values));
                self.before(step, &Formula::any([is_none, is_other]))
            }
            Formula::Test(atom, values) => {
                self.by_cases(self.update(step, atom), atom, &|assigned| is_among(assigned, values))
            }
            Formula::Target(name, atom, body) => {
                let body = self.before(step, body);
                self.by_cases(self.update(step, atom), atom, &|assigned| match assigned {
                    Assigned::Value(source) => Formula::target(*name, source, body.clone()),
                    // A substitution could be captured by a binder of the same update.
                    Assigned::Element(target) => {
                        let body = Formula::any([Formula::same(*name, target, false), body.clone()]);
                        Formula::forall(*name, self.bound_sort(formula), body)
                    }
                    Assigned::Constant(_) => Formula::constant(false),
                    Assigned::Table(..) => unreachable!("a table yields no reference"),
                })
            }
        }
    }

    /// Whether a test says that a reference differs from some components, and `step` may assign `any` to it. No
    /// background axiom says that a primed reference has a target, so the precondition must.
    fn needs_new_target(&self, step: &Step, atom: &Atom, values: &Values) -> bool {
        values.is_complement
            && !values.names.is_empty()
            && self.fields[atom.field].range.sort().is_some_and(|sort| self.is_component(sort))
            && self.update(step, atom).parts().contains(&Update::Any)
    }

    fn update<'a>(&self, step: &'a Step, atom: &Atom) -> &'a Update {
        match step.updates.get(&atom.field) {
            Some(update) => update,
            None if self.changes(step, atom.field) => &Update::Any,
            None => &Update::Keep,
        }
    }

    /// Returns the condition under which `update` can give `atom` a value that satisfies `test`.
    fn by_cases(&self, update: &Update, atom: &Atom, test: &dyn Fn(Assigned<'_>) -> Formula) -> Formula {
        let actual = |name| atom.actual(name);
        match update {
            Update::Keep => test(Assigned::Value(atom.clone())),
            Update::Any => test(Assigned::Value(self.primed(atom))),
            Update::Copy(source) => test(Assigned::Value(source.renamed(&actual))),
            Update::Constant(value) => test(Assigned::Constant(*value)),
            Update::Element(name) => test(Assigned::Element(actual(*name))),
            Update::Table(source, table) => test(Assigned::Table(source.renamed(&actual), table)),
            Update::Choice(choices) => {
                Formula::any(choices.iter().map(|inner| self.by_cases(inner, atom, test)))
            }
            Update::If(condition, inner) => {
                Formula::all([condition.renamed(&actual), self.by_cases(inner, atom, test)])
            }
            Update::Target(name, source, inner) => {
                Formula::target(*name, source.renamed(&actual), self.by_cases(inner, atom, test))
            }
        }
    }

    /// Returns the formula that `body` holds of a variable at all its arguments.
    pub(crate) fn everywhere(&self, field: FieldId, body: impl FnOnce(Atom) -> Formula) -> Formula {
        let sorts = self.fields[field].arguments.iter().flatten().collect_vec();
        let body = body(Atom::new(field, (0..sorts.len()).map(element)));
        sorts
            .into_iter()
            .enumerate()
            .rfold(body, |body, (at, sort)| Formula::forall(element(at), *sort, body))
    }

    /// Returns [`Theory::initial`], together with the initial values that depend on a relation.
    pub fn start(&self) -> Formula {
        let mut parts = vec![self.initial.clone()];
        for (id, field) in self.fields.enumerate() {
            let Meaning::Variable { initial, overrides } = &field.meaning else { continue };
            if overrides.is_empty() {
                continue;
            }
            parts.push(self.everywhere(id, |atom| {
                let has = |mask| {
                    if mask == field.range.all() { Formula::constant(true) } else { atom.within(mask) }
                };
                let mut cases = Vec::new();
                let mut otherwise = vec![has(*initial)];
                for &(relation, mask) in overrides {
                    let applies = Atom::new(relation, [element(0)]).within(TRUE);
                    otherwise.push(applies.negated());
                    cases.push(Formula::all([applies, has(mask)]));
                }
                cases.push(Formula::all(otherwise));
                Formula::any(cases)
            }));
        }
        Formula::all(parts)
    }

    /// Returns the *axiom*: the consequence of the initial condition for the fields that no step changes.
    pub fn axiom(&self) -> Formula {
        self.rigid_part(&self.start())
    }

    /// Weakens a formula until it has only fields that no step changes.
    fn rigid_part(&self, formula: &Formula) -> Formula {
        match formula {
            Formula::Test(atom, _) | Formula::Target(_, atom, _)
                if self.steps.iter().any(|step| self.changes(step, atom.field)) =>
            {
                Formula::constant(true)
            }
            Formula::Test(..) | Formula::Same(..) => formula.clone(),
            Formula::And(parts) => Formula::all(parts.iter().map(|part| self.rigid_part(part))),
            Formula::Or(parts) => Formula::any(parts.iter().map(|part| self.rigid_part(part))),
            Formula::Target(name, atom, body) => Formula::target(*name, atom.clone(), self.rigid_part(body)),
            Formula::Exists(name, sort, body) => Formula::exists(*name, *sort, self.rigid_part(body)),
            Formula::Forall(name, sort, body) => Formula::forall(*name, *sort, self.rigid_part(body)),
        }
    }

    /// Returns the *background axioms*, which hold in every state: a reference is `none` or has a target, and the
    /// size of each component type is within the bounds that the rules and the assumptions give.
    pub fn background_axioms(&self) -> Vec<Formula> {
        let mut background_axioms = Vec::new();
        for field in self.fields.indices().filter(|field| self.fields[*field].range.sort().is_some()) {
            background_axioms.push(self.everywhere(field, |atom| {
                let name = element(atom.arguments.len());
                Formula::any([atom.within(NONE), Formula::Target(name, atom, Formula::constant(true).into())])
            }));
        }

        for sort in self.sorts.indices().filter(|sort| self.is_component(*sort)) {
            let least = (1..=MAX_DISTINCT).take_while(|count| self.has_at_least(sort, *count));
            background_axioms.extend(least.map(|count| distinct(sort, count)));
            let most = (0..MAX_DISTINCT).rev().take_while(|count| self.has_at_most(sort, *count)).last();
            background_axioms.extend(most.map(|count| distinct(sort, count + 1).negated()));
        }
        background_axioms
    }

    /// Returns the formula that the state is not in `cube`. It is in normal form, and has no witness variables.
    pub fn clause(&self, cube: &Cube) -> Formula {
        // Each literal goes directly below the quantifier of its last element.
        let mut levels = vec![Vec::new(); cube.sorts.len() + 1];
        for (atom, values) in &cube.literals {
            let level = atom.arguments.iter().chain(&values.names).map(|name| position(*name) + 1).max();
            levels[level.unwrap_or(0)].push(match self.definition(atom) {
                Some(definition) if values.bits() == FALSE => definition,
                Some(_) => unreachable!("a clause can only say that a witness variable is false"),
                None => Formula::Test(atom.clone(), values.clone()).negated(),
            });
        }
        for (last, sort) in cube.sorts.iter().enumerate().rev() {
            let earlier = cube.sorts[..last].iter().positions(|other| other == sort);
            let repeats = earlier.map(|other| Formula::same(element(other), element(last), true));
            let body = Formula::any(repeats.chain(levels.remove(last + 1)));
            levels[last].push(Formula::forall(element(last), *sort, body));
        }
        self.normalized(&Formula::any(levels.remove(0)), &[])
    }

    /// Returns a formula that is equivalent to `formula` if each free name denotes the constant that `lookup` gives.
    /// The result has no other free names, and does not depend on the choice of the bound ones. So quantifiers with
    /// equal results have the same truth value.
    pub fn grounded(&self, formula: &Formula, lookup: &dyn Fn(Name) -> usize) -> Formula {
        self.grounded_under(formula, &mut Vec::new(), lookup)
    }

    fn grounded_under(
        &self,
        formula: &Formula,
        bound: &mut Vec<Name>,
        lookup: &dyn Fn(Name) -> usize,
    ) -> Formula {
        let rename = |name| match bound.iter().rposition(|other| *other == name) {
            Some(position) => element(position),
            None => constant(lookup(name)),
        };
        let below = |bound: &mut Vec<Name>, name: &Name, body| {
            bound.push(*name);
            let body = self.grounded_under(body, bound, lookup);
            bound.pop();
            body
        };

        let next = element(bound.len());
        match formula {
            Formula::And(parts) => {
                Formula::all(parts.iter().map(|part| self.grounded_under(part, bound, lookup)))
            }
            Formula::Or(parts) => {
                Formula::any(parts.iter().map(|part| self.grounded_under(part, bound, lookup)))
            }
            Formula::Test(atom, values)
                if let range @ Range::Finite(_) = &self.fields[self.unprimed(atom.field).0].range =>
            {
                atom.renamed(&rename).within(values.bits() & range.all())
            }
            Formula::Test(..) | Formula::Same(..) => formula.renamed(&rename),
            Formula::Target(name, atom, body) => {
                Formula::target(next, atom.renamed(&rename), below(bound, name, body))
            }
            Formula::Exists(name, sort, body) => Formula::exists(next, *sort, below(bound, name, body)),
            Formula::Forall(name, sort, body) => Formula::forall(next, *sort, below(bound, name, body)),
        }
    }

    /// Returns the *normal form* of a formula, which certificates store. The names `free` are its first elements, each
    /// binder binds the next one, and sets of finite values are listed.
    pub fn normalized(&self, formula: &Formula, free: &[Name]) -> Formula {
        let rename = |name| match free.iter().rposition(|other| *other == name) {
            Some(position) => element(position),
            None => unreachable!("{name:?} is not in scope"),
        };
        let below = |name: &Name, body| Arc::new(self.normalized(body, &[free, &[*name]].concat()));
        let next = element(free.len());
        match formula {
            Formula::And(parts) => {
                Formula::And(parts.iter().map(|part| self.normalized(part, free)).collect())
            }
            Formula::Or(parts) => Formula::Or(parts.iter().map(|part| self.normalized(part, free)).collect()),
            Formula::Same(left, right, is_equal) => Formula::Same(rename(*left), rename(*right), *is_equal),
            Formula::Test(atom, values) => match &self.fields[atom.field].range {
                range @ Range::Finite(_) => atom.renamed(&rename).within(values.bits() & range.all()),
                Range::Reference { .. } => formula.renamed(&rename),
            },
            Formula::Target(name, atom, body) => {
                Formula::Target(next, atom.renamed(&rename), below(name, body))
            }
            Formula::Exists(name, sort, body) => Formula::Exists(next, *sort, below(name, body)),
            Formula::Forall(name, sort, body) => Formula::Forall(next, *sort, below(name, body)),
        }
    }
}

/// Returns the formula that an assigned value is one of `values`.
fn is_among(assigned: Assigned<'_>, values: &Values) -> Formula {
    match assigned {
        Assigned::Value(source) => Formula::Test(source, values.clone()),
        Assigned::Constant(value) => Formula::constant(value & values.bits() != 0),
        Assigned::Element(name) => {
            let is_listed = values.names.iter().map(|listed| Formula::same(name, *listed, true));
            Formula::any(is_listed).negated_if(values.is_complement)
        }
        Assigned::Table(source, table) => source
            .within(table.iter().positions(|value| value & values.bits() != 0).map(|bit| 1 << bit).sum()),
    }
}
