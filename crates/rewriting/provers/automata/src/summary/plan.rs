//! Computes the keys of each predicate and the products of each rule.
//!
//! A quantified interaction requests the interior of each
//! predicate atom in its regions, and the rules of these predicates do the same recursively. If a region
//! extends outside the rule, the interaction is pending, which adds a product to every rule that calls the
//! predicate. Both processes terminate because there are finitely many keys.
//!
//! Invariant: a quantified interaction counts each component once, in the rule where their paths from the
//! root diverge. There the component is in the interior of an atom, or is an argument that the atom owns.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::component::PortId;
use paramcheck_rewriting_rules::quantified_interaction::{Beyond, Quantifier};
use paramcheck_rewriting_rules::rule::{Atom, Interaction, Ownership, PredicateId, Rule, RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;

use crate::intern::Numbered;

/// A quantified participant without its region.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Term {
    /// The bit of a `some`; 0 for `all`.
    pub pick: u16,
    pub port: PortId,
}

/// The meaning of one set of values of a predicate.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Key {
    /// The components that no parameter is bound to, covered by these terms.
    Interior(Vec<Term>),
    /// The quantified interactions in the subtree for which these terms extend outside it, and which name
    /// these borrowed parameters.
    Pending { terms: Vec<(Term, Beyond)>, named: Vec<usize> },
}

/// The way in which a component participates.
#[derive(Clone, Debug)]
pub(super) enum Role {
    Named(PortId),
    Covered(Vec<Term>),
}

/// The contribution of one site to a product.
#[derive(Clone, Debug, Default)]
pub(super) struct Factor {
    /// A key of its predicate.
    pub below: Option<usize>,
    /// Its variables that take part, by position.
    pub roles: Vec<(usize, Role)>,
}

/// One product over the sites of a rule.
#[derive(Clone, Debug)]
pub(super) struct Product {
    /// One factor for each atom, followed by one for each parameter.
    pub factors: Vec<Factor>,
    /// The `some` terms whose regions end here.
    pub ends: u16,
    /// The key of the head to which the product contributes; `None` if the interaction is complete.
    pub key: Option<usize>,
}

/// The plan for computing the summaries of a system. See the [module](super).
#[derive(Clone, Debug)]
pub struct Plan<'a> {
    pub(super) system: &'a System,
    pub(super) keys: IndexVec<PredicateId, Numbered<Key>>,
    pub(super) products: IndexVec<RuleId, Vec<Product>>,
}

impl<'a> Plan<'a> {
    /// Builds the plan, unless no reachable rule has a quantified interaction.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn new(system: &'a System, budget: &Budget) -> Result<Option<Self>, Stop> {
        let mut quantified = Vec::new();
        for (id, rule) in
            system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable)
        {
            quantified.extend(
                rule.interactions
                    .iter()
                    .filter(|interaction| interaction.is_quantified())
                    .map(|interaction| (id, interaction)),
            );
        }
        if quantified.is_empty() {
            return Ok(None);
        }

        let keys = system.predicates.iter().map(|_| Numbered::default()).collect();
        let plan = Plan { system, keys, products: system.rules.iter().map(|_| Vec::new()).collect() };
        let mut planner = Planner { plan, open: Vec::new() };
        for (rule, interaction) in quantified {
            budget.check()?;
            planner.begin(rule, interaction);
        }
        while let Some((predicate, key)) = planner.open.pop() {
            budget.check()?;
            planner.follow(predicate, key);
        }
        Ok(Some(planner.plan))
    }
}

struct Planner<'a> {
    plan: Plan<'a>,
    /// Keys whose products have not been computed yet.
    open: Vec<(PredicateId, usize)>,
}

impl Planner<'_> {
    fn key(&mut self, predicate: PredicateId, key: Key) -> usize {
        let keys = &mut self.plan.keys[predicate];
        let count = keys.values().len();
        let number = keys.number(key) as usize;
        self.open.extend((number == count).then_some((predicate, number)));
        number
    }

    /// Adds the product of a quantified interaction in its own rule.
    fn begin(&mut self, id: RuleId, interaction: &Interaction) {
        let mut terms = Vec::new();
        let mut picked = 0;
        for term in &interaction.quantified {
            let is_picked = u16::from(term.quantifier == Quantifier::Some);
            terms.push((Term { pick: is_picked << picked, port: term.port }, &term.region));
            picked += is_picked;
        }

        let named = &interaction.participants;
        let rule = &self.plan.system.rules[id];
        let variables: Vec<VariableId> = named.iter().map(|(_, variable)| *variable).collect();
        let mut factors = self.factors(rule, &variables, |atom| {
            terms.iter().filter(|(_, region)| region.covers(atom)).map(|(term, _)| term.clone()).collect()
        });
        for &(port, variable) in named {
            let slot = |atom: &Atom| atom.variables().iter().position(|&other| other == variable);
            let first = rule.atoms.iter().enumerate().find_map(|(site, atom)| Some((site, slot(atom)?)));
            let (site, slot) = first.unwrap_or((rule.atoms.len() + variable.index(), 0));
            factors[site].roles.push((slot, Role::Named(port)));
        }
        let terms = terms.into_iter().map(|(term, region)| (term, region.beyond(rule.head)));
        self.pass_on(id, factors, &variables, terms);
    }

    /// Adds the products that compute an interior key or propagate a pending key.
    fn follow(&mut self, predicate: PredicateId, key: usize) {
        let system = self.plan.system;
        match self.plan.keys[predicate].values()[key].clone() {
            Key::Interior(terms) => {
                for &id in &system.predicates[predicate].rules {
                    let parameters: Vec<_> =
                        (0..system.rules[id].parameter_count).map(VariableId::new).collect();
                    let factors = self.factors(&system.rules[id], &parameters, |_| terms.clone());
                    self.plan.products[id].push(Product { factors, ends: 0, key: Some(key) });
                }
            }
            Key::Pending { terms, named } => {
                for (id, from) in calls(system, predicate) {
                    let rule = &system.rules[id];
                    let named: Vec<_> =
                        named.iter().map(|&position| rule.atoms[from].variables()[position]).collect();
                    let mut factors = self.factors(rule, &named, |atom| {
                        let here = terms.iter().filter(|(_, beyond)| beyond.covers(atom, from));
                        here.map(|(term, _)| term.clone()).collect()
                    });
                    factors[from].below = Some(key);
                    let terms = terms.iter().map(|(term, beyond)| (term.clone(), beyond.above(rule.head)));
                    self.pass_on(id, factors, &named, terms);
                }
            }
        }
    }

    /// Returns a factor for each site: the components that it creates, other than `except`, covered by the
    /// terms of its atom.
    fn factors(
        &mut self,
        rule: &Rule,
        except: &[VariableId],
        terms_of: impl Fn(usize) -> Vec<Term>,
    ) -> Vec<Factor> {
        let mut factors = vec![Factor::default(); rule.atoms.len() + rule.parameter_count];
        for (site, atom) in rule.atoms.iter().enumerate() {
            let terms = terms_of(site);
            if terms.is_empty() {
                continue;
            }
            for (slot, variable) in atom.variables().iter().enumerate() {
                let is_borrowed =
                    matches!(atom, Atom::Predicate(call) if self.is_borrowed(call.predicate, slot));
                if !is_borrowed && !except.contains(variable) {
                    factors[site].roles.push((slot, Role::Covered(terms.clone())));
                }
            }
            if let Atom::Predicate(call) = atom {
                factors[site].below = Some(self.key(call.predicate, Key::Interior(terms)));
            }
        }
        factors
    }

    /// Adds a product. It is pending if some terms extend outside the rule, and complete otherwise.
    fn pass_on(
        &mut self,
        rule: RuleId,
        factors: Vec<Factor>,
        named: &[VariableId],
        all: impl Iterator<Item = (Term, Option<Beyond>)>,
    ) {
        let head = self.plan.system.rules[rule].head;
        let mut terms = Vec::new();
        let mut ends = 0;
        for (term, beyond) in all {
            match beyond {
                Some(beyond) => terms.push((term, beyond)),
                None => ends |= term.pick,
            }
        }
        let mut named: Vec<_> =
            named.iter().map(|index| index.index()).filter(|&index| self.is_borrowed(head, index)).collect();
        named.sort_unstable();
        let key = (!terms.is_empty()).then(|| self.key(head, Key::Pending { terms, named }));
        self.plan.products[rule].push(Product { factors, ends, key });
    }

    fn is_borrowed(&self, predicate: PredicateId, position: usize) -> bool {
        let parameter = self.plan.system.predicates[predicate].parameters.get(position);
        parameter.is_some_and(|parameter| parameter.ownership == Ownership::Borrowed)
    }
}

/// The atoms of `predicate` in reachable rules.
fn calls(system: &System, predicate: PredicateId) -> impl Iterator<Item = (RuleId, usize)> {
    let reachable = system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable);
    reachable.flat_map(move |(id, rule)| {
        let is_call = move |&at: &usize| matches!(&rule.atoms[at], Atom::Predicate(call) if call.predicate == predicate);
        (0..rule.atoms.len()).filter(is_call).map(move |at| (id, at))
    })
}
