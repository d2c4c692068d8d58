//! Compares the automaton, the engine and the checker with the definition, which is evaluated by brute force
//! in one instance.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::{Direct, Outcome};
use paramcheck_rewriting_automata::outcome::NoExplorer;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_certificate::check::rejection::{Fault, Section};
use paramcheck_rewriting_certificate::check::{Rejection, check};
use paramcheck_rewriting_rules::component::{PortId, StateId, TypeId};
use paramcheck_rewriting_rules::error::print::print_formula;
use paramcheck_rewriting_rules::error::structure::terms::steps::{Part, Partial, parts, steps};
use paramcheck_rewriting_rules::error::structure::terms::{TermId, Terms};
use paramcheck_rewriting_rules::error::structure::{
    Atom, Order, Relation, Set, StructuralFormula, Subformula, SubformulaId,
};
use paramcheck_rewriting_rules::error::{Comparison, Count, ErrorFormula, NamedError};
use paramcheck_rewriting_rules::rule;
use paramcheck_rewriting_rules::rule::{PredicateId, VariableId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeMarking};
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::random;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, seeds};

use super::outcome;

/// A marked instance. Each variable that is no parameter gets a *name*, a number.
struct Instance<'a> {
    system: &'a System,
    tree: &'a RewritingTree,
    /// The components, in document order.
    components: Vec<Component>,
    /// For each node, the component bound to each variable.
    names: Vec<Vec<usize>>,
}

struct Component {
    name: usize,
    /// The nodes from the root to the one that creates it.
    path: Vec<usize>,
    place: (TypeId, StateId),
}

impl<'a> Instance<'a> {
    fn new(system: &'a System, tree: &'a RewritingTree, marking: &TreeMarking) -> Self {
        let mut instance =
            Instance { system, tree, components: vec![], names: vec![vec![]; tree.nodes.len()] };
        instance.write_out(&[0], vec![], marking);
        instance
    }

    fn at_random(system: &'a System, tree: &'a RewritingTree, random: &mut Random) -> Self {
        let mut state =
            |atom: &rule::InstanceAtom| StateId::new(random.below(system.types[atom.component].states.len()));
        let marking =
            tree.nodes.iter().map(|node| system.rules[node.rule].instance_atoms().map(&mut state).collect());
        Instance::new(system, tree, &marking.collect())
    }

    fn write_out(&mut self, path: &[usize], mut names: Vec<usize>, marking: &TreeMarking) {
        let node = path[path.len() - 1];
        let rule = self.rule(node);
        names.extend((rule.parameter_count..rule.variables.len()).map(|at| at * self.names.len() + node));
        let mut states = marking[node].iter();
        let mut children = self.tree.nodes[node].children.iter();
        for atom in &rule.atoms {
            let given = atom.variables().iter().map(|variable| names[variable.index()]).collect_vec();
            if let rule::Atom::Instance(created) = atom {
                let place = (created.component, *states.next().unwrap());
                self.components.push(Component { name: given[0], path: path.to_vec(), place });
            } else {
                self.write_out(&[path, &[*children.next().unwrap()]].concat(), given, marking);
            }
        }
        self.names[node] = names;
    }

    fn rule(&self, node: usize) -> &'a rule::Rule {
        &self.system.rules[self.tree.nodes[node].rule]
    }

    fn bound(&self, node: usize, variable: VariableId) -> &Component {
        self.components.iter().find(|one| one.name == self.names[node][variable.index()]).unwrap()
    }

    fn nearest(&self, component: &Component, predicate: PredicateId) -> Option<usize> {
        component.path.iter().copied().rfind(|&node| self.rule(node).head == predicate)
    }

    fn meet(&self, node: usize, both: [(&Component, Option<PortId>); 2]) -> bool {
        self.rule(node).interactions.iter().any(|interaction| {
            let named = || interaction.participants.iter().map(|&(port, one)| (self.bound(node, one), port));
            both.iter().all(|(x, by)| {
                named().any(|(one, port)| one.name == x.name && by.is_none_or(|by| by == port))
            }) && named().all(|(one, port)| self.system.types[one.place.0].transitions_on(port).count() > 0)
        })
    }

    /// Evaluates an atom. The value of a variable is the position of a component, or a bit set of components.
    fn atom(&self, atom: &Atom, values: &[usize]) -> bool {
        let has = |set: &Set, x: usize| match set {
            Set::Variable(set) => values[set.index()] >> x & 1 == 1,
            Set::States(places) => places.contains(&self.components[x].place),
            Set::CreatedBy(head) => self.rule(*self.components[x].path.last().unwrap()).head == *head,
        };
        match atom {
            Atom::In(x, set) => has(set, values[x.index()]),
            Atom::Same(x, y) => values[x.index()] == values[y.index()],
            Atom::Subset(part, whole) => (0..self.components.len()).all(|x| !has(part, x) || has(whole, x)),
            Atom::Related(x, relation, y) => {
                let at_x = values[x.index()];
                let at_y = values[y.index()];
                let x = &self.components[at_x];
                let y = &self.components[at_y];
                match *relation {
                    Relation::Left => at_x < at_y,
                    Relation::Above => x.path != y.path && y.path.starts_with(&x.path),
                    Relation::Within(p) => {
                        self.nearest(x, p).is_some() && self.nearest(x, p) == self.nearest(y, p)
                    }
                    Relation::Link(_) => unreachable!("a system without variables has no links"),
                    Relation::Meets(p, q) => {
                        at_x != at_y && (0..self.names.len()).any(|node| self.meet(node, [(x, p), (y, q)]))
                    }
                }
            }
        }
    }

    fn part(&self, formula: &StructuralFormula, part: SubformulaId, mut values: [usize; 16]) -> bool {
        match &formula.subformulas[part] {
            Subformula::Literal(atom, sign) => self.atom(atom, &values) == *sign,
            Subformula::And(parts) => parts.iter().all(|&part| self.part(formula, part, values)),
            Subformula::Or(parts) => parts.iter().any(|&part| self.part(formula, part, values)),
            Subformula::Quantified(quantifier, variable, scope) => {
                let size = self.components.len();
                let mut range = 0..if quantifier.order == Order::First { size } else { 1 << size };
                let holds = |value| {
                    values[variable.index()] = value;
                    self.part(formula, *scope, values)
                };
                if quantifier.is_universal { range.all(holds) } else { range.any(holds) }
            }
        }
    }

    fn satisfies(&self, formula: &StructuralFormula) -> bool {
        self.part(formula, formula.whole, [0; 16])
    }

    /// The term of a node, which must be the same if its parts are joined in a random order.
    fn term(&self, terms: &mut Terms, node: usize, random: &mut Random) -> TermId {
        let id = self.tree.nodes[node].rule;
        let rule = self.rule(node);
        let mut children = self.tree.nodes[node].children.iter();
        let atoms = rule.atoms.iter().map(|atom| match atom {
            rule::Atom::Instance(one) => {
                terms.component(rule.head, one.component, self.bound(node, one.variable).place.1).unwrap()
            }
            rule::Atom::Predicate(_) => self.term(terms, *children.next().unwrap(), random),
        });
        let atoms = atoms.collect_vec();
        let nothing = terms.nothing().unwrap();
        let type_of = |variable| self.bound(node, variable).place.0;
        let mut order = parts(self.system, id);
        order.sort_by_cached_key(|_| random.below(1000));
        let mut all = Partial::from(nothing);
        for (step, part) in steps(self.system, id, &order).iter().zip(&order) {
            let (term, variables) = match part {
                Part::Atom(at) => (atoms[*at], rule.atoms[*at].variables()),
                Part::Parameter(variable) => (nothing, std::slice::from_ref(variable)),
            };
            all = terms.add(self.system, all, step, term, |at| type_of(variables[at])).unwrap();
        }
        assert_eq!(all, terms.node(self.system, id, &atoms, type_of).unwrap().into());
        all.term
    }
}

/// The type of a borrowed component decides whether two others meet, in a plain and in a quantified
/// interaction.
const VANISHING: &str = "component A { states a; init a; guard p: a; guard q: a; } component B { states b; init b; guard r: b; }
    component C { states c, d; init c; c -u-> d; c -v-> d; }
    S() <- new h, g . (A(h), P(h, g), C(g)) | new h, g . <r(h)> (C(g), P(h, g), B(h));
    P(h, g) <- new x, y . <p(h) u(x) u(g) + q(h) v(x) v(y) all r> (C(x), C(y)) | new x . (P(h, x), C(x), Q(x, g));
    Q(x, g) <- new z . <u(x) v(g)> C(z);
    error plain = wsks { ex1 x, y, h: x.u meets y.u & h in B };
    error collective = wsks { ex1 x, y, h: x.v meets y.v & h in B };
    error both = wsks { (ex1 x, y: x.v meets y.v) & (ex1 x, y: x.u meets y.u) };
    error borrowed = wsks { ex1 x, y: x.u meets y.v & x in c & y in d };";

/// Calls `test` with each formula of random systems, some small trees, and a label for messages.
fn each_formula(mut test: impl FnMut(&System, &Arc<StructuralFormula>, &[RewritingTree], &str)) {
    let random = seeds(40, 40).map(|seed| (seed, random::structure::system(seed)));
    let random = random.map(|(seed, (text, system))| (format!("seed {seed}\n{text}"), system));
    for (name, system) in random.chain([(VANISHING.to_owned(), support::system(VANISHING))]) {
        let small = (1..=6)
            .flat_map(|size| {
                trees(&system, size)
                    .take(60)
                    .unique_by(|tree| tree.nodes.iter().map(|node| node.rule).collect_vec())
                    .take(5)
            })
            .collect_vec();
        for formula in system.errors.iter().flat_map(|error| error.formula.structural_formulas()) {
            test(&system, formula, &small, &format!("{} in {name}", formula.text));
        }
    }
}

#[test]
fn terms_agree_with_brute_force() {
    let mut random = Random::new(0);
    let mut counts = [0, 0];
    each_formula(|system, formula, trees, case| {
        let mut terms = Terms::new(Arc::clone(formula), &Budget::unlimited());
        for tree in trees.iter().flat_map(|tree| [tree; 4]) {
            let instance = Instance::at_random(system, tree, &mut random);
            let term = instance.term(&mut terms, 0, &mut random);
            assert_eq!(terms.holds(term), instance.satisfies(formula), "{tree:?}: {case}");
            counts[usize::from(terms.holds(term))] += 1;
        }
    });
    assert_enough!(counts.iter().all(|&count| count > 500), "{counts:?}");
}

/// The same system with every marking initial, so that no invariant excludes anything.
fn starting_anywhere(system: &System) -> System {
    let mut free = system.clone();
    for atom in free.rules.iter_mut().flat_map(|rule| &mut rule.atoms) {
        if let rule::Atom::Instance(instance) = atom {
            instance.initial = system.types[instance.component].states.indices().collect();
        }
    }
    free
}

/// Whether the checker accepts that `formula` is unsatisfiable, given its whole automaton except the root
/// configurations that the checker objects to. Returns `None` if the automaton is too large.
fn checker_refutes(system: &System, formula: &ErrorFormula) -> Option<bool> {
    // An empty sum is never 1, but no subtree reveals that.
    let [never, error] = [1, 0].map(|bound| {
        let count = ErrorFormula::Count(Count { weights: vec![], comparison: Comparison::AtLeast, bound });
        NamedError { name: "e".to_owned(), formula: ErrorFormula::And(vec![formula.clone(), count]) }
    });
    let engine = Direct::new(system).with_effort(5_000);
    let outcome = engine.decide(&never, &InvariantChoice::only([]), &mut NoExplorer, &Budget::unlimited());
    let Outcome::Proved { evidence: mut certificate, .. } = outcome else { return None };
    assert_eq!(check(system, &never, &certificate, &Budget::unlimited()), Ok(()), "{}", certificate.formula);
    certificate.formula = print_formula(system, &error.formula);
    for case in &mut certificate.cases {
        case.formula = format!("{} >= 0", case.formula.strip_suffix(" >= 1").unwrap());
    }
    loop {
        match check(system, &error, &certificate, &Budget::unlimited()) {
            Ok(()) => return Some(true),
            Err(Rejection::Proof { section, fault }) => match *fault {
                Fault::NotRefuted { configuration } => {
                    let proof = match section {
                        Section::Case(case) => &mut certificate.cases[case].proof,
                        _ => &mut certificate.proof,
                    };
                    proof.configurations.remove(configuration);
                }
                _ => return Some(false),
            },
            Err(other) => panic!("{other}"),
        }
    }
}

#[test]
fn engine_and_checker_agree_with_brute_force_on_what_can_hold() {
    let mut random = Random::new(0);
    let mut counts = [0, 0];
    each_formula(|system, formula, trees, case| {
        let error =
            NamedError { name: "e".to_owned(), formula: ErrorFormula::Structure(Arc::clone(formula)) };
        let Some(is_refuted) = checker_refutes(system, &error.formula) else { return };
        let smallest = match outcome(&starting_anywhere(system), &error, "trap") {
            Outcome::Proved { .. } => usize::MAX,
            Outcome::PotentialCounterexample { tree, marking, .. } => {
                assert!(
                    tree.size() > 12 || Instance::new(system, &tree, &marking).satisfies(formula),
                    "{case}"
                );
                tree.size()
            }
            other => panic!("{other:?}: {case}"),
        };
        assert_eq!(is_refuted, smallest == usize::MAX, "{case}");
        for tree in trees.iter().filter(|tree| tree.size() < smallest).flat_map(|tree| [tree; 8]) {
            assert!(!Instance::at_random(system, tree, &mut random).satisfies(formula), "{tree:?}: {case}");
        }
        counts[usize::from(is_refuted)] += 1;
    });
    assert_enough!(counts.iter().all(|&count| count > 20), "{counts:?}");
}
