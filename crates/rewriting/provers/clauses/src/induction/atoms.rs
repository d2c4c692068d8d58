//! Proposes the derived fields that candidates may use: counts, and [defined atoms](crate::defined). Any definition
//! is sound, so these are only heuristics.
//!
//! Most come from [`guards`] and errors. A step that has waited for a quorum records only its decision, so an invariant must say
//! that *some* quorum satisfies the guard. That quorum may also be gone later, or may still be forming. So invariants are
//! often about a *variant* of the guard's condition: without one of its parts, or with the components that can still
//! satisfy it. The variants are the same whether the model counts a quorum or has a type of quorums.
//!
//! A needless atom invites candidates that are hard to prove, so the atoms are offered in rounds:
//!
//! | round | source | example |
//! | --: | --- | --- |
//! | 1 | a count, or a quorum in a guard or an invariant | `exists q in Quorum: forall d in q.disks: r in d.stored` |
//! | 1 | a variant of that | the same with the disks that have not fenced `r` |
//! | 1 | a part of an invariant that no step changes, such as a premise | `forall j in Node: !j.input` |
//! | 1 | an order or an array, applied to a reference | `x.rank in y.mail` |
//! | 1 | a variable or a channel that has an identifier | `exists i < #y.inbox: y.inbox[i] == x.id` |
//! | 2 | the projection of an array, a variable or such an atom | `exists t in Truck: p in t.cargo` |
//! | 2 | some component with a certain value, which may be `none` | `exists r in Router: r.second == none` |
//! | 2 | the ends of a comparison | `exists w in Worker: x.age < w.age` |
//! | 3 | the other quantified parts of guards and invariants, and projections on a single index | `exists v in Value: proposal[r, v]` |
//!
//! A fourth round has the first atoms again, with larger candidates. The candidates that survive a round are kept. If a round has
//! run out of work, all rounds are repeated with twice as much.
//!
//! A quorum gives its atom even if the step stores it, or counts a vote that it is about to store.

use itertools::Itertools;
use paramcheck_rewriting_logic::cube::element;
use paramcheck_rewriting_logic::formula::{Atom, Formula, Name, TRUE};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, Range, SortId, Step, Theory};
use paramcheck_rewriting_logic::threshold::{Count, Threshold};

use super::comparisons::{self, Comparison};
use super::guards::{self, Part, Scope, Set, hiding, is_rigid};
use super::views::{Derived, Polarity};
use crate::cover::Cover;
use crate::cube::{Cube, Literal, Pattern, Place, is_link};
use crate::defined::{conjuncts, define, definition, free_names, sort_in};
use crate::samples::Among;
use crate::search::Search;
use crate::tuning::atoms::{MAX_ANCHORS, MAX_ATOMS, MAX_COUNTS};
use crate::tuning::wide_arrays::WIDE_ARITY;
use crate::witnesses;

/// Growing sets of derived fields, for successive rounds. A needless field invites candidates that are hard to prove.
pub(super) struct Atoms {
    /// The atom `i < #s` for each sequence. Without it, an unused cell looks like an element.
    pub(super) used_cells: Vec<FieldId>,
    /// The counts, the quorums, the premises of the properties, and the atoms about identifiers.
    pub(super) first: Vec<Derived>,
    /// These, and the simplest claims that some component exists.
    pub(super) existential: Vec<Derived>,
    /// These and, for a deadlock, the claims that some component passes a test of a guard.
    pub(super) tests: Vec<Derived>,
    pub(super) all: Vec<Derived>,
}

struct Generator<'t> {
    /// The theory of the model, and the one that gets the definitions.
    model: &'t Theory,
    theory: &'t mut Theory,
    /// The steps, in [normal form](guards).
    steps: &'t [Step],
    /// The fields so far, and the number of those that have been [taken](Generator::take).
    found: Vec<FieldId>,
    taken: usize,
}

/// Defines the derived fields. `ordered` has the component types whose order matters.
pub(super) fn propose(search: &mut Search<'_>, ordered: &[SortId]) -> Atoms {
    let translation = search.samples.translation;
    let model = &translation.theory;
    let counts = model.fields.indices().filter(|field| model.fields[*field].is_threshold()).collect_vec();
    let has_links = search.relations.iter().any(|field| is_link(model, *field));
    let steps = &guards::normal_steps(model, &search.properties);
    let mut generator =
        Generator { model, steps, theory: &mut search.theory, found: counts.clone(), taken: 0 };

    let (premises, mut parts): (Vec<_>, Vec<_>) = guards::of_errors(model, &search.properties)
        .into_iter()
        .partition(|part| is_rigid(model, &part.formula));
    parts.extend(steps.iter().flat_map(|step| guards::of_step(model, step)));
    parts.retain(|part| !is_rigid(model, &part.formula));

    // The counts, and the premises of the properties.
    let mut first = generator.take(usize::MAX, Polarity::Both);
    counts.iter().for_each(|count| generator.vary_count(*count));
    first.extend(generator.take(MAX_COUNTS, Polarity::Both));
    premises.iter().for_each(|premise| generator.add(&premise.formula, &premise.scope));
    first.extend(generator.take(MAX_ATOMS, Polarity::Both));

    // A decision implies that it has had a quorum, and that its rivals can no longer get one.
    parts.iter().for_each(|part| generator.quorum(part));
    first.extend(generator.take(MAX_ATOMS, Polarity::Claimed));
    first.iter().for_each(|atom| generator.vary_quorum(atom.field));
    first.extend(generator.take(MAX_ATOMS, Polarity::Denied));

    for (field, source) in translation.sources.iter().sorted_by_key(|(field, _)| **field) {
        if translation.protocol.cells(source.variable).is_some() {
            generator.used_cell(*field);
        }
    }
    let used_cells = generator.take(MAX_ATOMS, Polarity::Both).iter().map(|atom| atom.field).collect();

    // These only abbreviate clauses with more elements.
    let positions = ordered.iter().map(|sort| Comparison::by_position(model, *sort)).collect_vec();
    let orders = positions.iter().cloned().chain(comparisons::tested(model)).unique().collect_vec();
    for (field, order) in model.fields.indices().cartesian_product(&orders) {
        generator.applications(field, order);
    }
    first.extend(generator.take(MAX_ATOMS, Polarity::Both));

    let mut existential = first.clone();
    positions.iter().chain(&comparisons::of_components(model)).for_each(|order| generator.ends(order));
    model.fields.indices().for_each(|field| generator.projections(field, false));
    first.iter().for_each(|atom| generator.project_application(atom.field));
    existential.extend(generator.take(MAX_ATOMS, Polarity::Claimed));
    for (field, owner, mask) in witnesses::templates(translation).into_iter().flat_map(|template| template.0)
    {
        generator.holders(owner, &Atom::new(field, [element(0)]).within(mask));
    }
    existential.extend(generator.take(MAX_ATOMS, Polarity::Claimed));

    let mut tests = existential.clone();
    if search.properties.iter().any(|property| property.goal.is_deadlock) {
        for Set { sort, condition } in guards::component_tests(model, steps) {
            generator.holders(sort, &condition);
        }

        // The ends of a line differ from the other components, since they lack a neighbor.
        for sort in model.sorts.indices().filter(|sort| has_links && guards::is_actor(model, *sort)) {
            generator.ends(&Comparison::by_position(model, sort));
        }
    }
    tests.extend(generator.take(MAX_ATOMS, Polarity::Claimed));

    // At last, the first atoms may have either value, and any quantified part of the model counts.
    let mut all = tests.clone();
    all[..first.len()].iter_mut().for_each(|atom| atom.polarity = Polarity::Both);
    for Part { formula, scope, hidden } in parts {
        generator.add(&hiding(&hidden, formula), &scope);
    }
    all.extend(generator.take(MAX_ATOMS, Polarity::Both));
    model.fields.indices().for_each(|field| generator.projections(field, true));
    steps.iter().for_each(|step| generator.guard_projections(step));
    all.extend(generator.take(MAX_ATOMS, Polarity::Claimed));
    Atoms { used_cells, first, existential, tests, all }
}

/// Generalizes a candidate about the cells of wide arrays: it hides each index that makes no difference to the
/// samples. A cube says which of its elements are equal, so an irrelevant field of a message would otherwise
/// multiply the clauses.
pub(super) fn projected(search: &mut Search<'_>, cube: Cube, rejected: &[Pattern]) -> Cube {
    let Search { theory, samples, effort, .. } = search;
    let mut best = cube.clone();
    let mut current = cube.clone();

    for cell in cube.literals.iter().filter(|literal| literal.mask == TRUE).map(|literal| literal.place) {
        let field = &theory.fields[cell.field()];
        let is_array = matches!(field.meaning, Meaning::Variable { .. }) && field.range == Range::boolean();
        if !is_array || field.arguments.len() < WIDE_ARITY {
            continue;
        }
        let scope = elements(field.arguments.iter().flatten().copied());
        let is_set = Atom::new(cell.field(), (0..scope.len()).map(element)).within(TRUE);

        let mut hidden = Vec::new();
        let mut replaced = cell;
        for &index in &scope {
            let more = [&hidden[..], &[index]].concat();
            let Some(atom) = define(theory, &hiding(&more, is_set.clone()), &scope) else { continue };
            let kept = cell.arguments().zip(&scope).filter(|(_, index)| !more.contains(index));
            let place = Place::new(theory, atom, kept.map(|(argument, _)| argument));

            let mut wider = current.filtered(|literal| literal.place != replaced);
            if !wider.restrict(theory, Literal { place, mask: TRUE }) {
                continue;
            }
            let used = wider.literals.iter().flat_map(|literal| literal.elements()).sorted().dedup();
            let candidate = wider.select(theory, &used.collect_vec());
            let is_rejected = rejected.iter().any(|pattern| Cover::includes(pattern, &candidate, effort));
            if !is_rejected && !samples.intersect(theory, &candidate, Among::All, effort) {
                best = candidate;
                current = wider;
                hidden = more;
                replaced = place;
            }
        }
    }
    best
}

/// Returns the elements of a formula in normal form, which have these sorts.
fn elements(sorts: impl IntoIterator<Item = SortId>) -> Vec<(Name, SortId)> {
    (0..).map(element).zip(sorts).collect()
}

impl Generator<'_> {
    /// Returns up to `limit` of the fields that have been found since the last call.
    fn take(&mut self, limit: usize, polarity: Polarity) -> Vec<Derived> {
        let new =
            self.found[self.taken..].iter().take(limit).map(|&field| Derived { field, polarity }).collect();
        self.taken = self.found.len();
        new
    }

    fn note(&mut self, field: FieldId) {
        if !self.found.contains(&field) {
            self.found.push(field);
        }
    }

    fn add(&mut self, formula: &Formula, scope: &Scope) {
        if self.found.len() - self.taken < MAX_ATOMS
            && free_names(formula).len() <= MAX_ANCHORS
            && let Some(field) = define(self.theory, formula, scope)
        {
            self.note(field);
        }
    }

    /// Adds `exists q: forall n` for a universal part in which `n` may be a member of `q`.
    fn quorum(&mut self, Part { formula, scope, hidden }: &Part) {
        let Formula::Forall(member, _, body) = formula else { return };
        if matches!(**body, Formula::Forall(..)) {
            return;
        }

        // An invariant is about some quorum even if the step records which one it has used.
        let free = free_names(formula);
        let mut quorums = hidden.iter().copied().filter(|(name, _)| free.contains(name)).collect_vec();
        if quorums.len() != 1 {
            quorums = scope.clone();
            quorums.retain(|(name, _)| self.tests_membership(body, *member, *name));
        }
        if quorums.len() != 1 {
            return;
        }
        self.add(&hiding(&quorums, formula.clone()), scope);

        // A step may make an exception for one member, whose vote it is about to store.
        let uniform = formula.map_literals(&|literal| match *literal {
            Formula::Same(left, right, is_equal) if [left, right].contains(member) => {
                Formula::constant(!is_equal)
            }
            _ => literal.clone(),
        });
        if free_names(&uniform).len() < free.len() && free_names(&uniform).contains(&quorums[0].0) {
            self.add(&hiding(&quorums, uniform), scope);
        }
    }

    /// Whether a disjunct of `body` tests a constant array that relates `member` to `quorum`, of another type.
    fn tests_membership(&self, body: &Formula, member: Name, quorum: Name) -> bool {
        let Formula::Or(parts) = body else { return false };
        parts.iter().any(|part| {
            let Formula::Test(atom, _) = part else { return false };
            (atom.arguments[..] == [member, quorum] || atom.arguments[..] == [quorum, member])
                && comparisons::is_constant(self.model, atom.field)
                && !self.model.fields[atom.field].arguments.iter().all_equal()
        })
    }

    /// Adds the claim that a position is below the `length` of a sequence.
    fn used_cell(&mut self, length: FieldId) {
        let field = &self.model.fields[length];
        let scope = elements(field.arguments.iter().flatten().copied().chain(field.range.sort()));
        let arity = field.arguments.len();
        let end = Name::Witness(0);
        let is_used = Atom::new(self.model.left, [element(arity), end]).within(TRUE);
        self.add(&Formula::target(end, Atom::new(length, (0..arity).map(element)), is_used), &scope);
    }

    /// If a field gives each component an identifier or an epoch that `order` compares, applies the order and the Boolean
    /// arrays to it, as in `x.epoch left of e`, `x.epoch left of y.epoch` and `x.epoch in y.offers`.
    fn applications(&mut self, id: FieldId, order: &Comparison) {
        let field = &self.model.fields[id];
        let (&[Some(owner)], Some(sort)) = (&field.arguments[..], field.range.sort()) else { return };
        let is_identifier = comparisons::is_constant(self.model, id);
        let is_component = self.model.is_component(sort);
        if owner == sort || sort != order.sort || !(is_component || is_identifier) {
            return;
        }
        let [first, second] = [0, 1].map(element);
        let target = Name::Witness(0);
        let applied = |test| Formula::target(target, Atom::new(id, [first]), test);

        if is_component {
            self.add(&applied(order.between([target, second]).negated()), &elements([owner, sort]));
        }
        self.add(&order.by_key(self.model, owner, id).formula, &elements([owner, owner]));
        if is_identifier {
            self.copies(id, owner, sort);
        }

        for (array, declared) in
            self.model.fields.enumerate().filter(|(_, field)| field.range == Range::boolean())
        {
            let (arguments, other) = match declared.arguments[..] {
                [Some(index), Some(other)] if index == sort => ([target, second], other),
                [Some(other), Some(index)] if index == sort => ([second, target], other),
                _ => continue,
            };
            self.add(&applied(Atom::new(array, arguments).within(TRUE)), &elements([owner, other]));
        }
    }

    /// Adds the claims that a variable or a channel has the identifier of a component, as in `y.out == x.id` and
    /// `x.id in y.inbox`. The identifiers are of `sort`.
    fn copies(&mut self, identifier: FieldId, owner: SortId, sort: SortId) {
        let target = Name::Witness(0);
        for (id, field) in self.model.fields.enumerate() {
            if field.range.sort() != Some(sort) || comparisons::is_constant(self.model, id) {
                continue;
            }
            let scope = elements([owner].into_iter().chain(field.arguments.iter().flatten().copied()));
            let has_copy = Atom::new(id, (1..scope.len()).map(element)).points_to(target);
            let indices = scope.get(2..).unwrap_or_default();
            self.add(
                &Formula::target(target, Atom::new(identifier, [element(0)]), hiding(indices, has_copy)),
                &scope,
            );
        }
    }

    /// Adds the variants of a threshold variable.
    fn vary_count(&mut self, field: FieldId) {
        let threshold = self.model.threshold(field);
        let [Count { weight, condition }] = &threshold.counts[..] else { return };
        let anchors = self.model.fields[field].arguments.iter().flatten().copied().collect_vec();
        let scope = elements(anchors.iter().copied().chain([threshold.sort]));

        for condition in self.variants(condition, &scope) {
            let counts = vec![Count { weight: *weight, condition }];
            let variant = self.theory.define_threshold(&anchors, Threshold { counts, ..threshold.clone() });
            self.note(variant);
        }
    }

    /// Adds the variants of an atom that says that all members of some quorum satisfy a condition.
    fn vary_quorum(&mut self, field: FieldId) {
        let Some(Formula::Exists(quorum, quorum_sort, members)) = definition(self.theory, field) else {
            return;
        };
        let Formula::Forall(member, member_sort, body) = &*members else { return };
        let Formula::Or(parts) = &**body else { return };
        let (is_outside, condition): (Vec<_>, Vec<_>) =
            parts.iter().cloned().partition(|part| free_names(part).contains(&quorum));

        let anchors = self.theory.fields[field].arguments.iter().flatten().copied();
        let scope = elements(anchors.chain([quorum_sort, *member_sort]));
        for variant in self.variants(&Formula::any(condition), &scope) {
            let body = Formula::any(is_outside.iter().cloned().chain([variant]));
            self.add(
                &Formula::exists(quorum, quorum_sort, Formula::forall(*member, *member_sort, body)),
                &scope,
            );
        }
    }

    /// Returns the variants of a condition on the last element of `scope`. All are in normal form.
    fn variants(&self, condition: &Formula, scope: &Scope) -> Vec<Formula> {
        let mut variants = Vec::new();
        if let Formula::And(parts) | Formula::Or(parts) = condition {
            for omitted in 0..parts.len() {
                let rest = [&parts[..omitted], &parts[omitted + 1..]].concat();
                variants.push(Formula::junction(matches!(condition, Formula::And(_)), rest));
            }
        }

        let steps = self.steps.iter().filter(|step| self.model.affects(step, condition));
        let chances = steps.filter_map(|step| self.chance(step, condition, scope));
        variants.push(Formula::any([condition.clone()].into_iter().chain(chances)));

        let names = scope.iter().map(|(name, _)| *name).collect_vec();
        variants.retain(|variant| free_names(variant).len() == free_names(condition).len());
        variants.iter().map(|variant| self.model.normalized(variant, &names)).collect()
    }

    /// Returns the tests that the last element of `scope` must pass for `step` to change `condition`.
    fn chance(&self, step: &Step, condition: &Formula, scope: &Scope) -> Option<Formula> {
        // Match the names with parameters. The component that moves is usually the first parameter of its type.
        let names = free_names(condition).into_iter().sorted().rev().collect_vec();
        let mut unused = step.parameters.clone();
        let mut matched = Vec::new();
        for &name in &names {
            let position = unused.iter().position(|(_, sort)| *sort == sort_in(scope, name))?;
            matched.push(unused.remove(position).0);
        }
        let mover = matched.first()?;

        let tests = conjuncts(&step.guard).iter().filter(|test| {
            let free = free_names(test);
            free.contains(mover)
                && free.iter().all(|name| matched.contains(name))
                && !self.model.has_threshold(test)
        });
        let rename = |parameter| names[matched.iter().take_while(|other| **other != parameter).count()];
        Some(Formula::all(tests.cloned()).renamed(&rename))
    }

    /// Adds "x is not the greatest component" and "x is not the least".
    fn ends(&mut self, order: &Comparison) {
        for is_beyond in order.directions(self.model) {
            self.add(&Formula::exists(element(1), order.sort, is_beyond), &elements([order.sort]));
        }
    }

    /// Adds the claims that an array has a cell that is set and has certain indices. If `is_wide`, they keep one index of at
    /// least three. Otherwise, they keep all but one, or none. The target of a reference counts as an index.
    fn projections(&mut self, id: FieldId, is_wide: bool) {
        let field = &self.model.fields[id];
        let arity = field.arguments.len();
        let atom = Atom::new(id, (0..arity).map(element));
        let is_set = match &field.range {
            _ if !matches!(field.meaning, Meaning::Variable { .. }) => return,
            Range::Reference { .. } => atom.points_to(element(arity)),
            range if *range == Range::boolean() && !is_rigid(self.model, &atom.within(TRUE)) => {
                atom.within(TRUE)
            }
            Range::Finite(_) => return,
        };
        let scope = elements(field.arguments.iter().flatten().copied().chain(field.range.sort()));

        if !is_wide {
            for hidden in scope[..arity].chunks(1) {
                self.add(&hiding(hidden, is_set.clone()), &scope);
            }
            if field.range.sort().is_none() {
                self.add(&hiding(&scope, is_set), &scope);
            }
        } else if scope.len() >= WIDE_ARITY {
            self.project_on_each(&is_set, &scope);
        }
    }

    /// Adds "the identifier of x is somewhere", if the atom says that it is in a certain place, as `x.id in y.inbox` does.
    fn project_application(&mut self, field: FieldId) {
        let Some(Formula::Target(target, key, test)) = definition(self.theory, field) else { return };
        if !comparisons::is_constant(self.model, key.field) || is_rigid(self.model, &test) {
            return;
        }
        let scope = elements(self.theory.fields[field].arguments.iter().flatten().copied());
        let places = scope.iter().copied().filter(|(name, _)| !key.arguments.contains(name)).collect_vec();
        self.add(&Formula::target(target, key, hiding(&places, Formula::clone(&test))), &scope);
    }

    /// Adds the claims that a step with many parameters is enabled for a certain value of one of them.
    fn guard_projections(&mut self, step: &Step) {
        let is_plain = conjuncts(&step.guard).iter().all(|part| part.parts().is_empty());
        if is_plain && free_names(&step.guard).len() >= WIDE_ARITY {
            self.project_on_each(&step.guard, &step.parameters);
        }
    }

    fn project_on_each(&mut self, formula: &Formula, scope: &Scope) {
        for kept in free_names(formula) {
            let hidden = scope.iter().copied().filter(|(name, _)| *name != kept).collect_vec();
            self.add(&hiding(&hidden, formula.clone()), scope);
        }
    }

    /// Adds "some component passes `test`", and "some component that passes it refers to x". The component is element 0.
    fn holders(&mut self, owner: SortId, test: &Formula) {
        self.add(&Formula::exists(element(0), owner, test.clone()), &[]);
        for (id, field) in self.model.fields.enumerate().filter(|(_, field)| field.arguments == [Some(owner)])
        {
            if let Some(sort) = field.range.sort().filter(|sort| self.model.is_component(*sort)) {
                let body = Formula::all([test.clone(), Atom::new(id, [element(0)]).points_to(element(1))]);
                self.add(&Formula::exists(element(0), owner, body), &elements([owner, sort]));
            }
        }
    }
}
