//! Translates the interactions of the rules. Those that differ only in their rule share a step.
//!
//! The parameters of the step are the named participants, then the components that its regions refer to, and then
//! those picked by `some`. The first two kinds are in a relation, which says that a rule has the interaction.

use indexmap::IndexMap;
use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_rewriting_logic::formula::{Atom, Formula, Name, TRUE};
use paramcheck_rewriting_logic::theory::FieldId;
use paramcheck_rewriting_rules::component::{PortId, TypeId};
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_rules::quantified_interaction::{Quantifier, Region, Side};
use paramcheck_rewriting_rules::rule::{self, Interaction, PredicateId, Rule, VariableId};
use paramcheck_rewriting_rules::system::System;

use super::conditions::{Typed, exists};
use super::expression::Condition;
use super::steps::{Draft, Members, Party};
use super::{MAX_ITEMS, Translated, Translation, Uses, argument, component_sort, unsupported};
use paramcheck_rewriting_protocol::model::Relation;

/// A relation between the participants of an interaction.
#[derive(Clone)]
pub(super) struct Meeting {
    pub(super) field: FieldId,
    /// The ports of the first arguments. The others do not take part.
    pub(super) ports: Vec<PortId>,
    /// The possible types of each argument.
    pub(super) types: Vec<Vec<TypeId>>,
}

/// A relation that the members of a region have with the parameter at a position.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Bound {
    Side(Side, usize),
    Within(PredicateId, usize),
    Below(usize),
}

/// A quantified participant.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Collective {
    quantifier: Quantifier,
    port: PortId,
    bounds: Vec<Bound>,
    /// Whether the bounds define the region. Otherwise it is an unknown part of what they define.
    is_exact: bool,
}

/// An interaction without its rule.
#[derive(PartialEq, Eq, Hash)]
struct Shape {
    ports: Vec<PortId>,
    collectives: Vec<Collective>,
    arity: usize,
}

impl Shape {
    /// Returns the participants with this quantifier.
    fn with(&self, quantifier: Quantifier) -> impl Iterator<Item = &Collective> {
        self.collectives.iter().filter(move |collective| collective.quantifier == quantifier)
    }

    /// Returns the name of the steps, as in `send all receive`.
    fn name(&self, system: &System) -> String {
        let mut words = self.ports.iter().map(|port| system.ports[*port].as_str()).collect_vec();
        for collective in &self.collectives {
            words.extend([collective.quantifier.word(), &system.ports[collective.port]]);
        }
        words.join(" ")
    }
}

/// Whether each application of a rule of `head` is below exactly one application of a rule of `bound`, or is one.
fn is_enclosed(system: &System, head: PredicateId, bound: PredicateId) -> bool {
    let callees = |predicate: PredicateId| {
        system.predicates[predicate]
            .rules
            .iter()
            .flat_map(|rule| system.rules[*rule].predicate_atoms())
            .map(|call| call.predicate)
    };
    let next = |predicate| if predicate == bound { Vec::new() } else { callees(predicate).collect() };
    let outside = reachable([system.root], next);
    !reachable(callees(bound), callees).into_iter().contains(&bound)
        && (head == bound || !outside.into_iter().contains(&head))
}

/// Returns the shape of an interaction, and the variables of its relation.
fn shape(system: &System, rule: &Rule, interaction: &Interaction) -> (Shape, Vec<VariableId>) {
    let (ports, mut variables): (Vec<_>, Vec<_>) = interaction.participants.iter().copied().unzip();

    // A component that the rule creates stands for its node. A participant is best, since it needs no further argument.
    let created =
        rule.instance_atoms().map(|atom| atom.variable).min_by_key(|variable| !variables.contains(variable));
    let mut position = |variable| {
        if !variables.contains(&variable) {
            variables.push(variable);
        }
        variables.iter().take_while(|other| **other != variable).count()
    };

    // A bound that no relation expresses is omitted, which makes the region inexact.
    let mut collectives = Vec::new();
    for quantified in &interaction.quantified {
        let mut bounds = Vec::new();
        let mut is_exact = true;
        match quantified.region {
            Region::In(ref atoms) => {
                bounds.extend(created.map(|variable| Bound::Below(position(variable))));
                is_exact = created.is_some() && atoms.len() >= rule.predicate_atoms().count();
            }
            Region::Around { side, within } => {
                if let Some((side, atom)) = side {
                    bounds.push(Bound::Side(side, position(rule.atoms[atom].variables()[0])));
                }
                if let Some(bound) = within {
                    match created {
                        Some(variable) if is_enclosed(system, rule.head, bound) => {
                            bounds.push(Bound::Within(bound, position(variable)))
                        }
                        _ => is_exact = false,
                    }
                }
            }
        }
        collectives.push(Collective {
            quantifier: quantified.quantifier,
            port: quantified.port,
            bounds,
            is_exact,
        });
    }
    (Shape { ports, collectives, arity: variables.len() }, variables)
}

impl Translation<'_> {
    pub(super) fn interactions(&mut self) -> Translated<()> {
        let protocol = self.protocol;
        let system = &*self.protocol.architecture;
        let mut groups: IndexMap<Shape, Uses, rustc_hash::FxBuildHasher> = IndexMap::default();
        for (id, rule) in
            system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable)
        {
            for interaction in &rule.interactions {
                self.budget.check()?;
                let is_step = |&(port, variable): &(PortId, VariableId)| {
                    let has_port = |ty: &TypeId| protocol.transitions_on(*ty, port).next().is_some();
                    rule.variables[variable].types.iter().any(has_port)
                };
                if interaction.participants.iter().all(is_step) {
                    let (shape, variables) = shape(system, rule, interaction);
                    groups.entry(shape).or_default().push((id, variables));
                }
            }
        }
        groups.into_iter().try_for_each(|(shape, uses)| self.interaction(&shape, &uses))
    }

    fn types_with(&self, port: PortId) -> Vec<TypeId> {
        let types = self.protocol.architecture.types.indices();
        types.filter(|ty| self.protocol.transitions_on(*ty, port).next().is_some()).collect()
    }

    /// Adds one step for each combination of the types of the parameters.
    fn interaction(&mut self, shape: &Shape, uses: &Uses) -> Translated<()> {
        let system = &*self.protocol.architecture;

        // The first parameters are the arguments of the relation, and the others are picked by `some`.
        let mut types =
            (0..shape.arity).map(|position| self.argument_types(shape, uses, position)).collect_vec();
        let mut relation = None;
        if shape.arity > 0 {
            let field = self.bound(format!("<{}>", shape.name(system)), shape.arity, uses.clone())?;
            self.meetings.push(Meeting { field, ports: shape.ports.clone(), types: types.clone() });
            relation = Some(field);
        }
        types.extend(shape.with(Quantifier::Some).map(|pick| self.types_with(pick.port)));

        let names = types.iter().map(|_| self.fresh()).collect_vec();
        for (count, types) in types.into_iter().multi_cartesian_product().enumerate() {
            if count == MAX_ITEMS {
                return unsupported("an interaction has too many combinations of types");
            }
            let is_trivial = shape.arity == 1 && is_everywhere(system, types[0], uses);
            let relation = if is_trivial { None } else { relation };
            let draft = self.typed_interaction(shape, relation, &names, &types);
            self.add_step(draft, None, &[])?;
        }
        Ok(())
    }

    /// Returns the possible types of an argument of an interaction's relation. A participant must have its port.
    fn argument_types(&self, shape: &Shape, uses: &Uses, position: usize) -> Vec<TypeId> {
        let rules = &self.protocol.architecture.rules;
        let possible =
            uses.iter().flat_map(|(rule, variables)| &rules[*rule].variables[variables[position]].types);
        let mut types = possible.copied().sorted().dedup().collect_vec();
        if let Some(port) = shape.ports.get(position) {
            let offering = self.types_with(*port);
            types.retain(|ty| offering.contains(ty));
        }
        types
    }

    /// Begins the step of an interaction whose parameters have these names and types.
    fn typed_interaction(
        &self,
        shape: &Shape,
        relation: Option<FieldId>,
        names: &[Name],
        types: &[TypeId],
    ) -> Draft {
        let (related, picked) = names.split_at(shape.arity);
        let named = [&related[..shape.ports.len()], picked].concat();

        // A rule has the interaction, the participants are distinct, and those picked are in their regions.
        let mut conditions =
            Vec::from_iter(relation.map(|field| Atom::new(field, related.iter().copied()).within(TRUE)));
        for [x, y] in named.iter().array_combinations() {
            conditions.push(Formula::same(*x, *y, false));
        }
        for (pick, name) in shape.with(Quantifier::Some).zip_eq(picked) {
            conditions.push(self.region(pick, *name, related));
        }
        let holds = Formula::all(conditions);

        // Each of them is a party by itself. An `all` covers the other components of its region, type by type.
        let mut parties = Vec::new();
        let picks = (shape.arity..).zip(shape.with(Quantifier::Some).map(|pick| pick.port));
        for (position, port) in shape.ports.iter().copied().enumerate().chain(picks) {
            parties.push(Party { port, ty: types[position], members: Members::One(names[position]) });
        }
        for broadcast in shape.with(Quantifier::All) {
            for ty in self.types_with(broadcast.port) {
                let others = named.iter().map(|name| Formula::same(argument(0), *name, false));
                let inside = Formula::all(others.chain([self.region(broadcast, argument(0), related)]));
                let outside = if broadcast.is_exact { inside.negated() } else { Formula::constant(true) };
                parties.push(Party { port: broadcast.port, ty, members: Members::All { inside, outside } });
            }
        }

        // Without a named participant, the rule or the participants may be missing from an instance.
        let is_exact =
            !shape.ports.is_empty() && shape.collectives.iter().all(|collective| collective.is_exact);
        Draft {
            name: shape.name(&self.protocol.architecture),
            parameters: names.iter().copied().zip_eq(types.iter().copied().map(component_sort)).collect(),
            enabled: Formula::all([Formula::constant(is_exact), holds.clone()]),
            guard: Condition { holds, fault: Formula::constant(false) },
            parties,
        }
    }

    /// Returns the formula that `member` is within the bounds of a region.
    fn region(&self, collective: &Collective, member: Name, parameters: &[Name]) -> Formula {
        Formula::all(collective.bounds.iter().map(|bound| {
            let (relation, arguments) = match *bound {
                Bound::Side(Side::Left, position) => (TreeRelation::Left, [member, parameters[position]]),
                Bound::Side(Side::Right, position) => (TreeRelation::Left, [parameters[position], member]),
                Bound::Within(bound, position) => {
                    (TreeRelation::Within(bound), [parameters[position], member])
                }
                Bound::Below(position) => (TreeRelation::Above, [parameters[position], member]),
            };
            Atom::new(self.relations[&Relation::Tree(relation)], arguments).within(TRUE)
        }))
    }

    /// Returns the formula that some interaction names both components, each with its port if it has one.
    pub(super) fn meets(&mut self, both: [(Typed, Option<PortId>); 2]) -> Translated<Formula> {
        let mut parts = Vec::new();
        for Meeting { field, ports, types } in self.meetings.clone() {
            let [first, second] = both.map(|((_, ty), wanted)| {
                let fits =
                    |at: &usize| wanted.is_none_or(|port| port == ports[*at]) && types[*at].contains(&ty);
                (0..ports.len()).filter(fits).collect_vec()
            });
            for (first, second) in
                first.into_iter().cartesian_product(second).filter(|(first, second)| first != second)
            {
                let mut names = types.iter().map(|_| self.fresh()).collect_vec();
                names[first] = both[0].0.0;
                names[second] = both[1].0.0;
                let others = (0..names.len()).filter(|at| ![first, second].contains(at));
                let others = others.map(|at| types[at].iter().map(|ty| (names[at], *ty)).collect_vec());
                let related = Atom::new(field, names.iter().copied()).within(TRUE);
                parts.extend(others.multi_cartesian_product().map(|others| exists(&others, related.clone())));
            }
        }
        Ok(Formula::any(parts))
    }
}

/// Whether every component of a type is in the unary relation with these uses.
fn is_everywhere(system: &System, ty: TypeId, uses: &Uses) -> bool {
    let rules = system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable);
    rules.into_iter().all(|(id, rule)| {
        let is_missing =
            |atom: &rule::InstanceAtom| atom.component == ty && !uses.contains(&(id, vec![atom.variable]));
        !rule.instance_atoms().any(is_missing)
    })
}
