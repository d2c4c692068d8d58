//! Validates the first-order theory, by evaluating its formulas in states of an instance. Each field gets the value
//! that its [`Meaning`] defines.

pub(super) mod links;

use std::cell::Cell;

use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_logic::cube::element;
use paramcheck_rewriting_logic::formula::{self, Atom, Formula, Mask, Name, Update};
use paramcheck_rewriting_logic::theory::{self, FieldId, Meaning, SortId, Theory};
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_rewriting_unfolding::structure::{Relations, Signature};
use rustc_hash::FxHashSet;

use super::Compared;
use super::sample::{Sample, Samples, Source};
use crate::theory::{Translation, argument};
use paramcheck_rewriting_protocol::goal::SafetyGoal;
use paramcheck_rewriting_protocol::instance::{Instance, State, component, reference};
use paramcheck_rewriting_protocol::model::{Domain, NONE};
use paramcheck_rewriting_protocol::semantics::{Origin, Step};

/// The maximum number of steps that are compared in one state.
const MAX_STEPS: usize = 64;

/// A safety property with its translation.
pub(super) struct Property<'a> {
    pub(super) name: &'a str,
    pub(super) source: SafetyGoal<'a>,
    pub(super) image: theory::ErrorStates,
}

/// Compares the theory with the samples of one instance.
pub(super) fn compare(
    translation: &Translation<'_>,
    properties: &[Property<'_>],
    samples: &Samples<'_>,
    budget: &Budget,
) -> Compared {
    let instance = samples.interpreter.instance;
    let theory = &translation.theory;
    let relations = &relations(theory, instance);
    let facts = [vec![theory.axiom()], theory.background_axioms()].concat();

    for sample in &samples.all {
        let structure = Structure::new(translation, relations, samples, sample, budget);
        if sample.source == Source::Initial && !structure.is_initial()? {
            return samples.mismatch(sample, "lacks an initial state");
        }
        if sample.source != Source::Arbitrary && !all(&facts, |fact| structure.holds(fact, &[]))? {
            return samples.mismatch(sample, "has an axiom that is false");
        }

        for Property { name, source, image } in properties {
            let is_possible = !image.is_deadlock || sample.steps.is_empty();
            if samples.violates(sample, *source)?
                && !(is_possible && structure.holds(&image.condition, &[])?)
            {
                return samples.mismatch(sample, format!("lacks a violation of `{name}`"));
            }
        }

        for (step, target) in sample.successors().step_by(1 + sample.steps.len() / MAX_STEPS) {
            if !structure.has_step(step, target)? {
                return samples.missing_step(sample, step);
            }
        }

        for (image, action) in theory.steps.iter().zip(&translation.actions) {
            if sample.steps.iter().any(|step| step.origin.action() == *action) {
                continue;
            }
            let components =
                image.parameters.iter().copied().filter(|(_, sort)| theory.is_component(*sort)).collect_vec();
            if any(structure.bindings(&[], &components), |names| structure.holds(&image.enabled, &names))? {
                return samples
                    .mismatch(sample, format!("takes the disabled step `{}` to be enabled", image.name));
            }
        }
    }

    Ok(())
}

/// The tuples of references for which a relation holds.
type Tuples = FxHashSet<Vec<i64>>;

/// Returns the tuples of each field that is a relation between components.
fn relations(theory: &Theory, instance: &Instance<'_>) -> IndexVec<FieldId, Tuples> {
    let system = &*theory.architecture;
    let net = instance.net;
    let nodes = &net.tree().nodes;
    let bindings = net.bindings(system);
    let components = net.components().indices().collect_vec();

    let mut all: IndexVec<FieldId, Tuples> = IndexVec::new();
    for field in theory.fields.iter() {
        let mut tuples = Tuples::default();
        let mut add = |tuple: &[ComponentId]| {
            tuples.insert(tuple.iter().copied().map(reference).collect());
        };

        match &field.meaning {
            Meaning::Tree(relation) => {
                let tree = Relations::new(
                    system,
                    net,
                    &Signature { relations: [*relation].into(), ..Signature::default() },
                );
                let pairs = components.iter().cartesian_product(&components);
                pairs.filter(|(x, y)| tree.holds(**x, *relation, **y)).for_each(|(x, y)| add(&[*x, *y]));
            }
            Meaning::CreatedBy(head) => {
                let creator = |id: ComponentId| system.rules[nodes[net.components()[id].node].rule].head;
                components.iter().filter(|id| creator(**id) == *head).for_each(|id| add(&[*id]));
            }

            Meaning::Bound(uses) => {
                for ((node, bound), (rule, variables)) in nodes.iter().zip(&bindings).cartesian_product(uses)
                {
                    if node.rule == *rule {
                        add(&variables.iter().map(|variable| bound[*variable]).collect_vec());
                    }
                }
            }

            Meaning::Closure(link) => {
                let next = |from| {
                    all[*link]
                        .iter()
                        .filter(move |pair| pair[0] == reference(from))
                        .filter_map(|pair| component(pair[1]))
                };
                for &from in &components {
                    reachable(next(from), next).into_iter().for_each(|to| add(&[from, to]));
                }
            }
            Meaning::Variable { .. } | Meaning::Less | Meaning::Witness(_) | Meaning::Threshold(_) => {}
        }

        all.push(tuples);
    }
    all
}

/// The values of logical variables. A later entry hides an earlier one.
type Names = [(Name, i64)];

fn lookup(names: &Names, name: Name) -> i64 {
    names.iter().rfind(|(bound, _)| *bound == name).expect("the theory has a free name").1
}

fn any<T>(
    items: impl IntoIterator<Item = T>,
    mut test: impl FnMut(T) -> Result<bool, Stop>,
) -> Result<bool, Stop> {
    for item in items {
        if test(item)? {
            return Ok(true);
        }
    }
    Ok(false)
}

fn all<T>(
    items: impl IntoIterator<Item = T>,
    mut test: impl FnMut(T) -> Result<bool, Stop>,
) -> Result<bool, Stop> {
    Ok(!any(items, |item| Ok(!test(item)?))?)
}

/// A state as a first-order structure.
struct Structure<'a> {
    translation: &'a Translation<'a>,
    instance: &'a Instance<'a>,
    relations: &'a IndexVec<FieldId, Tuples>,
    state: &'a State,
    /// The opaque and ordered values that quantifiers range over.
    values: Vec<i64>,
    budget: &'a Budget,
    /// The number of subformulas evaluated.
    work: Cell<u64>,
}

impl<'a> Structure<'a> {
    fn new(
        translation: &'a Translation<'a>,
        relations: &'a IndexVec<FieldId, Tuples>,
        samples: &'a Samples<'a>,
        sample: &'a Sample,
        budget: &'a Budget,
    ) -> Self {
        let instance = samples.interpreter.instance;
        let mut values = samples.interpreter.known(&sample.state).iter().flatten().copied().collect_vec();
        for step in &sample.steps {
            if let Origin::Action(id) = step.origin {
                let arguments = instance.protocol.actions[id].parameters.iter().zip(&step.arguments);
                values.extend(arguments.filter_map(|(parameter, value)| parameter.ty.sort().map(|_| *value)));
            }
        }
        let values = values.into_iter().unique().collect();
        Structure {
            translation,
            instance,
            relations,
            state: &sample.state,
            values,
            budget,
            work: Cell::new(0),
        }
    }

    /// Counts the evaluation of one subformula.
    fn count_work(&self) -> Result<(), Stop> {
        if self.work.replace(self.work.get() + 1).is_multiple_of(1_024) {
            self.budget.check()?;
        }
        Ok(())
    }

    fn elements(&self, sort: SortId) -> Vec<i64> {
        match self.translation.theory.component_type(sort) {
            Some(ty) => self.instance.values(&Domain::Component(ty).into()).collect(),
            None => self.values.clone(),
        }
    }

    /// Returns all ways to extend `names` by `more`.
    fn bindings(&self, names: &Names, more: &[(Name, SortId)]) -> impl Iterator<Item = Vec<(Name, i64)>> {
        let choices = more
            .iter()
            .map(|&(name, sort)| self.elements(sort).into_iter().map(move |element| (name, element)));
        choices.multi_cartesian_product().map(move |chosen| [names, &chosen].concat())
    }

    /// Returns the value of an atom in `state`: a reference, or the bit of a finite value.
    fn value(&self, state: &State, atom: &Atom, names: &Names) -> i64 {
        let arguments = atom.arguments.iter().map(|name| lookup(names, *name)).collect_vec();
        let Some(source) = self.translation.sources.get(&atom.field) else {
            return i64::from(match self.translation.theory.fields[atom.field].meaning {
                Meaning::Less => arguments[0] < arguments[1],
                _ => self.relations[atom.field].contains(&arguments),
            });
        };
        let mut arguments = arguments.into_iter();
        let has_owner = self.instance.protocol.variables[source.variable].owner.is_some();
        let owner = if has_owner { arguments.next().and_then(component) } else { None };
        if let Some(constant) = self.instance.fixed_number(source.variable, owner) {
            return constant;
        }

        let indices =
            source.indices.iter().filter_map(|index| index.or_else(|| arguments.next())).collect_vec();
        let slot = self.instance.slot(source.variable, owner, &indices);
        let value = state[slot.expect("the theory has an argument of the wrong sort")];
        if source.values.is_empty() { value } else { source.bit(value) as i64 }
    }

    /// Whether `mask` lists a value of `field`. It cannot list an element.
    fn lists(&self, field: FieldId, mask: Mask, value: i64) -> bool {
        match self.translation.theory.fields[field].range.sort() {
            Some(_) => value == NONE && mask & formula::NONE != 0,
            None => mask >> value & 1 == 1,
        }
    }

    /// Binds `name` to the target of a reference, unless it is `none`.
    fn target(&self, name: Name, atom: &Atom, names: &Names) -> Option<Vec<(Name, i64)>> {
        let value = self.value(self.state, atom, names);
        (value != NONE).then(|| [names, &[(name, value)]].concat())
    }

    /// Returns the values of the parameters and the sizes.
    fn unknowns(&self) -> Vec<i64> {
        let slots = self
            .instance
            .protocol
            .parameters
            .variables
            .iter()
            .filter_map(|id| self.instance.slot(*id, None, &[]));
        self.instance.unknowns(&slots.map(|slot| self.state[slot]).collect_vec())
    }

    /// Returns the value of a threshold variable, by counting.
    fn threshold(&self, atom: &Atom, names: &Names) -> Result<bool, Stop> {
        let threshold = self.translation.theory.threshold(atom.field);
        let anchors =
            (0..).map(element).zip(atom.arguments.iter().map(|name| lookup(names, *name))).collect_vec();
        let mut sum = threshold.constant;
        for names in self.bindings(&anchors, &[(element(anchors.len()), threshold.sort)]) {
            for count in &threshold.counts {
                sum += threshold.scale * count.weight * i64::from(self.holds(&count.condition, &names)?);
            }
        }
        let terms =
            threshold.coefficients.iter().zip_eq(self.unknowns()).map(|(factor, value)| factor * value);
        Ok(sum + terms.sum::<i64>() >= 0)
    }

    fn holds(&self, formula: &Formula, names: &Names) -> Result<bool, Stop> {
        self.count_work()?;
        match formula {
            Formula::And(parts) => all(parts.iter(), |part| self.holds(part, names)),
            Formula::Or(parts) => any(parts.iter(), |part| self.holds(part, names)),
            Formula::Test(atom, values) if self.translation.theory.fields[atom.field].is_threshold() => {
                Ok(self.lists(atom.field, values.bits(), self.threshold(atom, names)?.into()))
            }
            Formula::Test(atom, values) => {
                let value = self.value(self.state, atom, names);
                let is_named = values.names.iter().any(|name| lookup(names, *name) == value);
                Ok((is_named || self.lists(atom.field, values.mask, value)) != values.is_complement)
            }
            Formula::Same(left, right, is_equal) => {
                Ok((lookup(names, *left) == lookup(names, *right)) == *is_equal)
            }
            Formula::Target(name, atom, body) => {
                any(self.target(*name, atom, names), |names| self.holds(body, &names))
            }
            Formula::Exists(name, sort, body) => {
                any(self.bindings(names, &[(*name, *sort)]), |names| self.holds(body, &names))
            }
            Formula::Forall(name, sort, body) => {
                all(self.bindings(names, &[(*name, *sort)]), |names| self.holds(body, &names))
            }
        }
    }

    /// Whether `test` holds for every variable at all its arguments.
    fn everywhere(
        &self,
        names: &Names,
        test: impl Fn(&Atom, &Names) -> Result<bool, Stop>,
    ) -> Result<bool, Stop> {
        all(self.translation.sources.keys(), |field| {
            let sorts = self.translation.theory.fields[*field].arguments.iter().flatten().copied();
            let formal = (0..).map(argument).zip(sorts).collect_vec();
            let atom = Atom::new(*field, formal.iter().map(|(name, _)| *name));
            all(self.bindings(names, &formal), |names| test(&atom, &names))
        })
    }

    /// Whether the state satisfies the assumptions and the initial formula, and has the initial values of the fields.
    fn is_initial(&self) -> Result<bool, Stop> {
        let theory = &self.translation.theory;
        let has_initial_value = |atom: &Atom, names: &Names| {
            let field = &theory.fields[atom.field];
            let Meaning::Variable { initial, overrides } = &field.meaning else {
                unreachable!("only a variable has a source")
            };
            let applies =
                |relation: FieldId| self.relations[relation].contains(&vec![lookup(names, argument(0))]);
            let mask =
                overrides.iter().find(|(relation, _)| applies(*relation)).map_or(*initial, |(_, mask)| *mask);
            let value = self.value(self.state, atom, names);
            Ok(mask == field.range.all() || self.lists(atom.field, mask, value))
        };
        let is_assumed = theory.assumptions.iter().all(|row| row.value(&self.unknowns()) >= Some(0));
        Ok(is_assumed && self.holds(&theory.start(), &[])? && self.everywhere(&[], has_initial_value)?)
    }

    /// Whether `update` allows the value `new` for `atom`.
    fn allows(&self, update: &Update, atom: &Atom, names: &Names, new: i64) -> Result<bool, Stop> {
        let old = |atom| self.value(self.state, atom, names);
        Ok(match update {
            Update::Keep => old(atom) == new,
            Update::Any => true,
            Update::Constant(mask) => self.lists(atom.field, *mask, new),
            Update::Element(name) => lookup(names, *name) == new,
            Update::Copy(source) => old(source) == new,
            Update::Table(source, table) => self.lists(atom.field, table[old(source) as usize], new),
            Update::Choice(choices) => any(choices, |choice| self.allows(choice, atom, names, new))?,
            Update::If(condition, inner) => {
                self.holds(condition, names)? && self.allows(inner, atom, names, new)?
            }
            Update::Target(name, source, inner) => {
                any(self.target(*name, source, names), |names| self.allows(inner, atom, &names, new))?
            }
        })
    }

    /// Whether a step of the theory with the origin and the arguments of `step` leads to `target`.
    fn has_step(&self, step: &Step, target: &State) -> Result<bool, Stop> {
        let action = step.origin.action();
        let parameters = action.iter().flat_map(|id| &self.instance.protocol.actions[*id].parameters);
        let elements = parameters
            .zip(&step.arguments)
            .filter(|(parameter, _)| matches!(parameter.ty.domain, Domain::Component(_) | Domain::Sort(_)));
        let elements = elements.map(|(_, value)| *value).collect_vec();
        let images = self.translation.theory.steps.iter().zip(&self.translation.actions);
        any(images.filter(|(_, origin)| **origin == action), |(image, _)| {
            let (given, free) = image.parameters.split_at(elements.len());
            let given = given.iter().map(|(name, _)| *name).zip(elements.iter().copied()).collect_vec();
            let is_updated = |atom: &Atom, names: &Names| {
                let update = image.updates.get(&atom.field).unwrap_or(&Update::Keep);
                self.allows(update, atom, names, self.value(target, atom, names))
            };
            any(self.bindings(&given, free), |names| {
                Ok(self.holds(&image.guard, &names)? && self.everywhere(&names, is_updated)?)
            })
        })
    }
}
