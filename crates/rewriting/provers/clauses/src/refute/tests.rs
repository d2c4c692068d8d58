//! Evaluates random obligations and their premises in the structures that goal-directed instantiation returns.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_rewriting_logic::formula::{Atom, FALSE, Formula, Name, TRUE};
use paramcheck_rewriting_logic::obligation::Obligation;
use paramcheck_rewriting_logic::proof::Inference;
use paramcheck_rewriting_logic::theory::{SortId, Theory};
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_translation::theory::Translation;

use super::{Arithmetic, Directed, Instantiator, Premise};
use crate::effort::Effort;
use crate::preimage::Scope;

const MODEL: &str = "component P { var a, b: bool = any; var sees[P]: bool = any; } system many P;
action f(p, q: P) { p.a := p.b; p.b := p.sees[q]; p.sees[q] := p.a; }";

/// The work after which an obligation is skipped.
const MAX_WORK: u64 = 1_000_000;

/// Generates formulas in which the same closed formulas recur, below different quantifiers.
struct Generator<'a> {
    theory: &'a Theory,
    random: Random,
    recurring: Vec<Formula>,
    /// The number of names that have been bound.
    bound: usize,
}

impl Generator<'_> {
    fn literal(&mut self, names: &[Name]) -> Formula {
        let fields = &self.theory.fields;
        let variables = fields.indices().filter(|field| fields[*field].name.starts_with("P.")).collect_vec();
        let field = *self.random.choose(&variables).unwrap();

        let arguments = fields[field].arguments.iter().map(|_| *self.random.choose(names).unwrap());
        let atom = Atom::new(field, arguments.collect_vec());
        atom.within(*self.random.choose(&[FALSE, TRUE]).unwrap())
    }

    /// Returns a quantifier with up to `depth` further ones inside it.
    fn quantified(&mut self, outer: &[Name], depth: usize) -> Formula {
        let name = Name::numbered(Name::Local, self.bound);
        self.bound += 1;
        let names = [outer, &[name]].concat();

        let mut parts = vec![self.literal(&names)];
        if depth > 0 {
            parts.push(self.quantified(&names, depth - 1));
        } else {
            parts.extend(self.random.choose(&self.recurring).cloned());
        }

        let body = Formula::junction(self.random.below(3) > 0, parts);
        let bind = if self.random.below(2) == 0 { Formula::forall } else { Formula::exists };
        bind(name, SortId::new(0), body)
    }

    fn disjunction(&mut self) -> Formula {
        Formula::any([self.quantified(&[], 0), self.quantified(&[], 0)])
    }
}

#[test]
fn a_structure_that_no_inference_excludes_is_a_model() {
    let budget = &Budget::unlimited();
    let protocol = load(MODEL).protocol.unwrap();
    let theory = &Translation::new(&protocol, budget).unwrap().theory;

    let mut models = 0;
    for seed in 0..1_000 {
        let mut generator = Generator { theory, random: Random::new(seed), recurring: Vec::new(), bound: 0 };
        generator.recurring = vec![generator.quantified(&[], 1)];
        let obligation = Obligation { theory, step: None, formula: generator.disjunction() };

        generator.recurring.clear();
        let mut premises = Vec::new();
        for lemma in 0..2 {
            let formula = generator.quantified(&[], lemma);
            premises.push(Premise { inference: Inference::Lemma(lemma), formula, price: 0 });
        }

        let effort = &Effort::new(budget);
        let arithmetic = &Arithmetic::default();
        let instantiator = Instantiator::new(&obligation, &premises, arithmetic, effort).unwrap();
        let found = effort.at_most(MAX_WORK, || Directed::new(instantiator).run()).unwrap();
        let Some(Err(structure)) = found else { continue };

        for formula in premises.iter().map(|premise| &premise.formula).chain([&obligation.formula]) {
            assert!(structure.holds(formula, &mut Scope::default()), "seed {seed}: {formula:?}");
        }
        models += 1;
    }
    assert!(models >= 300, "{models}");
}
