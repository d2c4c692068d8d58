//! Validates the abstraction for an induction along links. If a state satisfies a formula, then its instance of the skeleton
//! must satisfy the abstraction, for some pivots and with the intended members of each set.

use itertools::{Itertools, iproduct};
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_logic::cube::element;
use paramcheck_rewriting_logic::formula::{Atom, Formula};
use paramcheck_rewriting_logic::links::fact::{Fact, Term};
use paramcheck_rewriting_logic::links::pivot::Pivot;
use paramcheck_rewriting_logic::links::{Abstraction, Focus, Parent};
use paramcheck_rewriting_logic::obligation::Obligation;
use paramcheck_rewriting_logic::skeleton::Skeleton;
use paramcheck_rewriting_logic::theory::{SortId, Theory};
use paramcheck_rewriting_protocol::instance::reference;
use paramcheck_rewriting_protocol::model::NONE;
use paramcheck_rewriting_protocol::semantics::UNIT;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::error::structure::{
    self, Order, Set, StructuralFormula, Subformula, SubformulaId, Variable,
};
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};
use paramcheck_rewriting_unfolding::structure::{Relations, Signature};

use super::{Property, Structure, all, any, relations};
use crate::theory::Translation;
use crate::validation::sample::Samples;
use crate::validation::{Compared, unfold};

/// The maximum number of components of an instance. A closure takes time exponential in it.
pub(in crate::validation) const MAX_COMPONENTS: usize = 8;
/// The maximum number of formulas that are abstracted, without their negations.
const MAX_FORMULAS: usize = 8;
/// The maximum number of pivots of one sort for one formula.
const MAX_PIVOTS: usize = 8;
/// The maximum number of lists of pivots for one formula. There is one for each pair of sorts.
const MAX_LISTS: usize = 32;
/// The maximum number of abstractions that are evaluated in one state.
const MAX_PER_STATE: usize = 32;

/// One abstraction.
struct Case {
    /// The formula, with the axiom if the abstraction has it.
    original: Formula,
    /// The sorts of the pivots.
    pivots: Vec<SortId>,
    sets: Vec<Fact>,
    error: ErrorFormula,
}

/// Abstractions of the errors and the guards of a theory, and of their negations.
pub(in crate::validation) struct Abstractions {
    skeleton: Skeleton,
    cases: Vec<Case>,
}

impl Abstractions {
    /// Returns `None` if the theory has no links.
    pub(in crate::validation) fn new(
        theory: &Theory,
        properties: &[Property<'_>],
        budget: &Budget,
    ) -> Result<Option<Self>, Stop> {
        let links = theory.fields.indices().filter(|field| theory.is_binary_link(*field));
        let parents =
            iproduct!(links, [true, false]).map(|(link, is_first)| Parent { link, is_first }).collect_vec();
        if parents.is_empty() {
            return Ok(None);
        }

        let errors = properties
            .iter()
            .map(|property| Obligation::error(theory, &property.image, &property.image.condition));
        let guards =
            theory.steps.iter().map(|step| Obligation::step(theory, &Formula::constant(false), step));
        let formulas = errors.interleave(guards).take(MAX_FORMULAS).map(|obligation| obligation.given([]));

        // Few arbitrary states satisfy the axiom, so every third abstraction has it.
        let axioms = [theory.axiom(), Formula::constant(true), Formula::constant(true)];
        let skeleton = Skeleton::new(theory);
        let mut cases = Vec::new();
        for formula in formulas.flat_map(|formula| [formula.negated(), formula]) {
            for (position, pivots) in pivots(theory, &formula).into_iter().enumerate() {
                budget.check()?;
                let axiom = &axioms[cases.len() % axioms.len()];
                let focus = Focus { pivots, parent: Some(parents[position % parents.len()]) };
                let Some(abstraction) = Abstraction::new(theory, &formula, axiom, &focus) else {
                    unreachable!("the focus is well-formed")
                };
                cases.push(Case {
                    original: Formula::all([formula.clone(), axiom.clone()]),
                    pivots: focus.pivots.iter().filter_map(|pivot| pivot.sort(theory)).collect(),
                    error: skeleton.satisfiable(theory, &abstraction).formula,
                    sets: abstraction.sets.into_iter().map(|(_, fact)| fact).collect(),
                });
            }
        }
        Ok(Some(Abstractions { skeleton, cases }))
    }

    /// Compares the abstractions with the samples of one instance.
    pub(in crate::validation) fn compare(
        &self,
        translation: &Translation<'_>,
        samples: &Samples<'_>,
        budget: &Budget,
    ) -> Compared {
        let instance = samples.interpreter.instance;
        let relations = &relations(&translation.theory, instance);

        let mut tree = instance.net.tree().clone();
        tree.nodes.iter_mut().for_each(|node| node.initial.fill(StateId::new(0)));
        let net = &unfold(&self.skeleton.system, &tree, budget)?;
        let signature = Signature::of(self.cases.iter().map(|case| &case.error));
        let shape = &Relations::new(&self.skeleton.system, net, &signature);

        let stride = 1 + self.cases.len() / MAX_PER_STATE;
        for (number, sample) in samples.all.iter().enumerate() {
            let mut state = Structure::new(translation, relations, samples, sample, budget);
            if state.values.is_empty() {
                state.values.push(UNIT);
            }

            for case in self.cases.iter().skip(number % stride).step_by(stride) {
                let ErrorFormula::Structure(formula) = &case.error else {
                    unreachable!("it is about the structure")
                };
                let evaluator = Evaluator { state: &state, net, shape, formula };
                if state.holds(&case.original, &[])? && !evaluator.has_pivots(case)? {
                    return samples.mismatch(sample, "has an abstraction along links that is too strong");
                }
            }
        }
        Ok(())
    }
}

/// Returns lists of pivots for a formula: the empty one, single pivots, and the first pivots of two sorts. If
/// there are too many, it returns an even sample.
fn pivots(theory: &Theory, formula: &Formula) -> Vec<Vec<Pivot>> {
    let by_sort = theory.sorts.indices().map(|sort| Pivot::all(theory, sort, formula)).collect_vec();
    let mut lists = vec![Vec::new()];
    lists.extend(by_sort.iter().flat_map(|all| all.iter().take(MAX_PIVOTS)).map(|pivot| vec![*pivot]));
    lists.extend(by_sort.iter().filter_map(|all| all.first().copied()).combinations(2));

    let stride = lists.len().div_ceil(MAX_LISTS);
    lists.into_iter().step_by(stride).collect()
}

/// The meaning of the facts about one component.
struct Intended<'a> {
    state: &'a Structure<'a>,
    pivots: &'a [(SortId, i64)],
    member: i64,
}

impl Intended<'_> {
    /// Returns the value of a term, if it is defined.
    fn value(&self, term: &Term) -> Option<i64> {
        let state = self.state;
        match term {
            Term::Member(sort) => state.elements(*sort).contains(&self.member).then_some(self.member),
            Term::Pivot(sort) => self.pivots.iter().find(|(other, _)| other == sort).map(|(_, value)| *value),
            Term::Parent(Parent { link, is_first }, sort) => {
                let pair =
                    |other| if *is_first { vec![other, self.member] } else { vec![self.member, other] };
                let is_linked = |other: &i64| state.relations[*link].contains(&pair(*other));
                state.elements(*sort).into_iter().filter(is_linked).exactly_one().ok()
            }
            Term::Value(field, arguments) => {
                let mut names = Vec::new();
                for argument in arguments {
                    names.push((element(names.len()), self.element(argument)?));
                }
                Some(state.value(state.state, &Atom::new(*field, (0..names.len()).map(element)), &names))
            }
            Term::Bound(..) | Term::Unknown(..) => unreachable!("a set depends on no bound name"),
        }
    }

    fn element(&self, term: &Term) -> Option<i64> {
        self.value(term).filter(|value| *value != NONE)
    }

    /// Returns the truth of a fact, if its terms are defined.
    fn truth(&self, fact: &Fact) -> Option<bool> {
        let theory = &self.state.translation.theory;
        Some(match fact {
            Fact::Bit(term, bit) => self.value(term)? >> bit & 1 == 1,
            Fact::IsNone(term) => self.value(term)? == NONE,
            Fact::Equal(left, right) => self.element(left)? == self.element(right)?,
            Fact::Less(left, right) if theory.is_component(left.sort(theory)) => {
                self.state.relations[theory.left].contains(&vec![self.element(left)?, self.element(right)?])
            }
            Fact::Less(left, right) => self.element(left)? < self.element(right)?,
        })
    }
}

/// Evaluates a formula in an instance of the skeleton. A variable holds the index of a component, or a bit set of them.
struct Evaluator<'a> {
    state: &'a Structure<'a>,
    net: &'a Net,
    shape: &'a Relations,
    formula: &'a StructuralFormula,
}

impl Evaluator<'_> {
    /// Whether the intended sets of `case` satisfy the formula, for some values of the pivots.
    fn has_pivots(&self, case: &Case) -> Result<bool, Stop> {
        let mut body = self.formula.whole;
        for _ in &case.sets {
            let Subformula::Quantified(quantifier, _, inner) = self.formula.subformulas[body] else {
                return Ok(false);
            };
            if quantifier.is_universal || quantifier.order != Order::Second {
                return Ok(false);
            }
            body = inner;
        }

        // An empty type has no pivot.
        let choices =
            case.pivots.iter().map(|&sort| iproduct!([sort], self.state.elements(sort)).collect_vec());
        any(choices.filter(|all| !all.is_empty()).multi_cartesian_product(), |pivots| {
            let mut sets = vec![0; case.sets.len()];
            for id in self.net.components().indices() {
                let intended = Intended { state: self.state, pivots: &pivots, member: reference(id) };
                for (set, fact) in sets.iter_mut().zip(&case.sets) {
                    *set |= usize::from(intended.truth(fact) == Some(true)) << id.index();
                }
            }
            self.holds(body, &sets)
        })
    }

    fn holds(&self, id: SubformulaId, values: &[usize]) -> Result<bool, Stop> {
        self.state.count_work()?;
        match &self.formula.subformulas[id] {
            Subformula::Literal(atom, truth) => Ok(self.atom(atom, values) == *truth),
            Subformula::And(parts) => all(parts, |part| self.holds(*part, values)),
            Subformula::Or(parts) => any(parts, |part| self.holds(*part, values)),
            Subformula::Quantified(quantifier, variable, body) => {
                assert_eq!(variable.index(), values.len(), "a variable is its level");
                let size = self.net.components().len();
                let range = 0..if quantifier.order == Order::First { size } else { 1 << size };
                let holds = |value| self.holds(*body, &[values, &[value]].concat());
                if quantifier.is_universal { all(range, holds) } else { any(range, holds) }
            }
        }
    }

    fn atom(&self, atom: &structure::Atom, values: &[usize]) -> bool {
        let id = |variable: &Variable| ComponentId::new(values[variable.index()]);
        let component = |variable| &self.net.components()[id(variable)];
        match atom {
            structure::Atom::Same(x, y) => id(x) == id(y),
            structure::Atom::Related(x, relation, y) => self.shape.holds(id(x), *relation, id(y)),
            structure::Atom::In(x, Set::Variable(set)) => values[set.index()] >> id(x).index() & 1 == 1,
            structure::Atom::In(x, Set::States(classes)) => {
                classes.iter().any(|(class, _)| *class == component(x).component_type)
            }
            structure::Atom::In(x, Set::CreatedBy(head)) => {
                let rule = self.net.tree().nodes[component(x).node].rule;
                self.state.translation.theory.architecture.rules[rule].head == *head
            }
            structure::Atom::Subset(..) => unreachable!("an abstraction compares no sets"),
        }
    }
}
