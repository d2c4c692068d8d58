//! Prints cubes and clauses in the model's language, so that a user can paste them into the model.
//!
//! The language has no quantifier over values, so a value is written as a variable that holds it.

mod comparisons;
mod counts;
mod decoding;
mod digits;
mod numbers;
mod optional;
mod splits;
mod state;

use std::ops::RangeFrom;

use comparisons::{Compared, Simplified, simplify};
use itertools::Itertools;
use optional::Presence;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_logic::cube::{Cube, position};
use paramcheck_rewriting_logic::formula::{Atom, FALSE, Formula, Mask, NONE, TRUE, Values};
use paramcheck_rewriting_logic::proof::{Inference, Proof, Provenance};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning, Range, SortId, Theory};
use paramcheck_rewriting_protocol::model::{Domain, Relation};
use paramcheck_rewriting_protocol::print::StoredText;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;
use paramcheck_rewriting_translation::theory::{Source, Translation};

/// The names of components, in the order in which they are used. A name that the model uses gets a prime.
const NAMES: [&str; 8] = ["x", "y", "z", "u", "v", "w", "s", "t"];

/// Prints the cubes of one theory.
#[derive(Clone, Copy)]
pub struct Printer<'a> {
    /// The correspondence with the model.
    pub translation: &'a Translation<'a>,
    /// The theory, with its witness variables.
    pub theory: &'a Theory,
    /// The tests of optional values and of variants that hold wherever the text is evaluated.
    present: &'a [String],
}

/// A condition, as a conjunct and as the disjunct that is its negation.
struct Text {
    holds: String,
    fails: String,
    /// Whether it belongs before the `=>` of a clause.
    is_premise: bool,
    /// Whether it is an order of two elements. Then `fails` is strict, and would be wrong for equal ones.
    is_order: bool,
    /// Whether it says that a variable is true, or refers to an element. That reads better than its negation.
    is_positive: bool,
}

impl Text {
    fn new(holds: String, fails: String) -> Text {
        Text { holds, fails, is_premise: true, is_order: false, is_positive: false }
    }

    fn compare(left: &str, [holds, fails]: [&str; 2], right: &str) -> Text {
        Text::new(format!("{left} {holds} {right}"), format!("{left} {fails} {right}"))
    }

    fn negated_if(self, is_negated: bool) -> Text {
        if is_negated { Text { holds: self.fails, fails: self.holds, ..self } } else { self }
    }
}

fn joined(mut parts: impl Iterator<Item = String>, operator: &str, if_empty: &str) -> String {
    Some(parts.join(operator)).filter(|text| !text.is_empty()).unwrap_or_else(|| if_empty.to_owned())
}

/// Writes the claim that `place` has one of the values in `mask`.
fn membership(place: &str, names: &[String], mask: Mask, is_range: bool) -> String {
    let (inside, outside): (Vec<_>, Vec<_>) = (0..names.len()).partition(|bit| mask >> bit & 1 == 1);
    match (&inside[..], &outside[..]) {
        ([only], _) => format!("{place} == {}", names[*only]),
        (_, [only]) => format!("{place} != {}", names[*only]),
        ([.., last], [first, ..]) if is_range && last < first => format!("{place} <= {}", names[*last]),
        ([first, ..], [.., last]) if is_range && last < first => format!("{place} >= {}", names[*first]),
        _ => format!("{place} in {{{}}}", inside.iter().map(|bit| &names[*bit]).format(", ")),
    }
}

/// Like [`membership`], for a variable whose values are abstracted by intervals.
fn intervals(place: &str, source: &Source, mask: Mask) -> String {
    let inside = (0..source.values.len()).filter(|bit| mask >> bit & 1 == 1).collect_vec();
    let runs = inside.chunk_by(|left, right| left + 1 == *right).map(|run| {
        match [source.values[run[0]], source.high(run[run.len() - 1])] {
            [low, high] if low == high => format!("{place} == {low}"),
            [_, high] if run[0] == 0 => format!("{place} <= {high}"),
            [low, high] if Some(high) == source.last => format!("{place} >= {low}"),
            [low, high] => format!("{place} >= {low} & {place} <= {high}"),
        }
    });
    runs.exactly_one().unwrap_or_else(|runs| format!("({})", joined(runs, " | ", "false")))
}

/// Returns those of `all` values that are in `mask`.
fn selected(all: &[String], mask: Mask) -> Vec<&str> {
    (0..all.len()).filter(|bit| mask >> bit & 1 == 1).map(|bit| all[bit].as_str()).collect()
}

/// Returns the numbers for printed invariants whose names differ from those of these properties.
pub fn unused_numbers<'a>(properties: impl Iterator<Item = &'a str>) -> RangeFrom<usize> {
    let used = properties.filter_map(|name| name.strip_prefix("why")?.parse::<u16>().ok());
    used.map(usize::from).fold(0, usize::max) + 1..
}

impl<'a> Printer<'a> {
    /// Creates a printer for `theory`, which extends that of `translation`.
    pub fn new(translation: &'a Translation<'a>, theory: &'a Theory) -> Self {
        Printer { translation, theory, present: &[] }
    }

    /// Returns a comment that names the links along which a proof uses induction, if there are any.
    fn links(&self, proof: &Proof) -> Option<String> {
        let mut names = Vec::new();
        for inference in proof.induction.as_ref()?.inferences() {
            let Inference::Links(links) = inference else { continue };
            for link in &links.along {
                let is_declared = self.translation.relations.values().contains(link);
                let name = &self.theory.fields[*link].name;
                names.push(if is_declared { format!("`{name}`") } else { "the interactions".to_owned() });
            }
        }
        (!names.is_empty())
            .then(|| format!("// by induction along {}", names.iter().unique().format(" and ")))
    }

    /// Returns the clauses of a proof as invariants that can be pasted into the model. Other lines are comments.
    /// The invariants take their names from `numbers`, so that those of several proofs can be pasted together.
    pub fn proof(&self, proof: &Proof, numbers: &mut RangeFrom<usize>) -> Vec<String> {
        let inferred = proof.lemmas().iter().filter_map(|lemma| match &lemma.provenance {
            Provenance::Clause(cube) => Some(cube),
            Provenance::Property(_) | Provenance::LeastMember(_) | Provenance::NoMember => None,
        });
        let (mut clauses, mut shapes): (Vec<_>, Vec<_>) =
            proof.clauses.iter().chain(inferred).partition(|cube| self.has_variable(cube));
        clauses.retain(|cube| !self.lacks_reference(cube));
        let mut lines = Printer { theory: &self.decoded_theory(), ..*self }.clauses(&clauses, numbers);

        // The shapes with values are facts of arithmetic.
        shapes.retain(|cube| !cube.sorts.iter().any(|sort| self.is_value_sort(*sort)));
        lines.extend(Printer { theory: &self.decoded_theory(), ..*self }.shapes(&shapes));
        lines.extend(self.links(proof));
        lines.extend(self.splits(proof));
        if lines.is_empty() && proof.lemmas().is_empty() {
            let uses_axiom = proof
                .induction
                .iter()
                .flat_map(|induction| &induction.error)
                .flatten()
                .contains(&Inference::Axiom);
            let reason = if uses_axiom && !self.is_arithmetic_only(&self.theory.axiom()) {
                "the property follows from `init`, for the variables that no step changes"
            } else if !self.translation.protocol.excluded.is_empty() {
                "the property holds in every state that satisfies these invariants"
            } else {
                "the property holds in every state, reachable or not"
            };
            lines.push(reason.to_owned());
        }
        lines
    }

    /// Writes a lemma in normal form, whether or not the language can express it.
    pub fn lemma(&self, formula: &Formula) -> String {
        Printer { theory: &self.decoded_theory(), ..*self }.formula(formula, &[])
    }

    /// Writes one clause, whether or not the language can express it.
    pub(crate) fn clause(&self, cube: &Cube) -> String {
        let printer = Printer { theory: &self.decoded_theory(), ..*self };
        joined(printer.invariants(&printer.decoded(cube)).into_iter(), " & ", "true")
    }

    /// Returns the lines for the clauses about variables. The theory has been [decoded](Printer::decoded_theory).
    fn clauses(&self, clauses: &[&Cube], numbers: &mut RangeFrom<usize>) -> Vec<String> {
        let mut expressible = Vec::new();
        let mut others = Vec::new();
        let mut omitted = 0;
        for cube in clauses.iter().filter_map(|cube| self.decoded(cube)) {
            let survey = self.survey(&cube.sorts, &cube.literals);
            if survey.depends_on_bounds() {
                omitted += 1;
            } else if self.is_expressible(&cube) && !survey.may_be_rejected {
                expressible.push(cube);
            } else {
                others.push(cube);
            }
        }

        let numbered = self.invariants(&expressible).into_iter().zip(numbers);
        let mut lines =
            numbered.map(|(text, number)| format!("invariant why{number} = {text};")).collect_vec();
        lines.extend(self.invariants(&others).into_iter().map(|text| format!("// {text}")));
        if lines.is_empty() {
            omitted = clauses.len();
        }
        if omitted > 0 {
            let noun = if omitted == 1 { "clause" } else { "clauses" };
            lines.push(format!("// not shown: {omitted} {noun} that the language cannot express"));
        }
        lines
    }

    /// Returns the comments for the clauses about the architecture. Those about interactions are only counted.
    fn shapes(&self, shapes: &[&Cube]) -> Vec<String> {
        let mut named = Vec::new();
        for &cube in shapes {
            let mut unmarked = cube.clone();
            unmarked.literals.retain(|(atom, _)| self.brackets(atom.field).is_none());
            if self.is_expressible(&unmarked) {
                named.push(cube.clone());
            }
        }

        let mut lines = Vec::new();
        if !named.is_empty() {
            lines.push(
                "// It uses these facts about the architecture, which hold in every instance:".to_owned(),
            );
            lines.extend(self.invariants(&named).into_iter().map(|text| format!("//   {text}")));
        }
        let others = shapes.len() - named.len();
        if others > 0 {
            let noun = if others == 1 { "fact" } else { "facts" };
            lines.push(format!("// not shown: {others} {noun} about the interactions in the rules"));
        }
        lines
    }

    /// Whether a formula is only about arithmetic.
    fn is_arithmetic_only(&self, formula: &Formula) -> bool {
        self.translation.protocol.has_value_sorts()
            && formula
                .atoms()
                .all(|atom| atom.field == self.theory.left || self.arithmetic(atom.field).is_some())
    }

    /// Whether a cube is about more than the topology.
    pub fn has_variable(&self, cube: &Cube) -> bool {
        cube.literals.iter().any(|(atom, _)| match &self.theory.fields[atom.field].meaning {
            Meaning::Witness(cubes) => cubes.iter().any(|cube| self.has_variable(cube)),
            _ if self.arithmetic(atom.field).is_some() => false,
            meaning => matches!(meaning, Meaning::Variable { .. } | Meaning::Threshold(_)),
        })
    }

    /// Whether the model's language can test every field of `cube`. It cannot test for an interaction of a rule.
    fn is_expressible(&self, cube: &Cube) -> bool {
        cube.literals.iter().all(|(atom, _)| match &self.theory.fields[atom.field].meaning {
            Meaning::Witness(cubes) => cubes.iter().all(|cube| self.is_expressible(cube)),
            Meaning::Threshold(threshold) => {
                let mut anchors = atom.arguments.iter().map(|name| position(*name));
                let mut inner = threshold.counts.iter().flat_map(|count| count.condition.atoms());
                anchors.all(|anchor| {
                    self.theory.is_component(cube.sorts[anchor]) || holder(cube, anchor).is_some()
                }) && inner.all(|atom| self.has_name(atom.field))
            }
            _ => self.has_name(atom.field) && !self.tests_root(&cube.sorts, atom),
        })
    }

    /// Whether the model has a name for a field that is not derived.
    fn has_name(&self, field: FieldId) -> bool {
        !matches!(self.theory.fields[field].meaning, Meaning::Bound(_) | Meaning::CreatedBy(_))
            || self.translation.relations.values().contains(&field)
    }

    /// Returns the names of the elements. The first ones have `given` names, and `used` components have a name already.
    /// A value that no variable holds is named after its type.
    fn names(&self, cube: &Cube, given: &[String], used: usize) -> Vec<String> {
        let mut free = (used..).map(|number| {
            let mut name = NAMES[number % NAMES.len()].to_owned() + &"'".repeat(number / NAMES.len());
            while self.translation.protocol.declares(&name) {
                name.push_str("''");
            }
            name
        });
        let new = cube.sorts.iter().enumerate().skip(given.len()).map(|(at, sort)| {
            let name = self.theory.is_component(*sort).then(|| free.next()).flatten();
            name.unwrap_or_else(|| format!("{}#{at}", self.theory.sorts[*sort].name))
        });
        let mut names = given.iter().cloned().chain(new).collect_vec();
        for value in (given.len()..names.len()).filter(|at| !self.theory.is_component(cube.sorts[*at])) {
            if let Some(holder) = holder(cube, value) {
                names[value] = self.place(holder, &names);
            }
        }
        names
    }

    /// Writes a variable or an array element.
    fn place(&self, atom: &Atom, names: &[String]) -> String {
        self.stored(atom, names).assuming(self.present)
    }

    fn stored(&self, atom: &Atom, names: &[String]) -> StoredText {
        let protocol = self.translation.protocol;
        let source = &self.translation.sources[&atom.field];
        let variable = &protocol.variables[source.variable];
        let mut arguments = atom.arguments.iter().map(|name| &names[position(*name)]);
        let owner = if variable.owner.is_some() { arguments.next().map(String::as_str) } else { None };
        let indices = source.indices.iter().zip(&variable.indices).filter_map(|(index, ty)| {
            index.map(|index| protocol.constant_name(ty, index)).or_else(|| arguments.next().cloned())
        });
        protocol.stored_text(source.variable, owner, &indices.collect_vec())
    }

    fn relation(&self, field: FieldId, arguments: &[&str]) -> Text {
        let declared = &self.theory.fields[field];
        let protocol = self.translation.protocol;
        let relations = self
            .translation
            .relations
            .iter()
            .filter(|(_, other)| **other == field)
            .map(|(relation, _)| *relation);

        let holds = match (&declared.meaning, relations.min(), arguments) {
            (Meaning::Less, _, [x, y]) => return Text { is_order: true, ..Text::compare(x, ["<", ">"], y) },
            (Meaning::Tree(TreeRelation::Left), _, [x, y]) => {
                return Text { is_order: true, ..Text::compare(x, ["left of", "right of"], y) };
            }
            (Meaning::Tree(_), _, [x, y]) => {
                return Text::new(
                    format!("{x} {} {y}", declared.name),
                    format!("!({x} {} {y})", declared.name),
                );
            }
            (_, Some(Relation::Link(link)), _) => {
                format!("{}({})", protocol.architecture.links[link].name, arguments.join(", "))
            }
            (_, Some(Relation::Closure(link)), _) => {
                format!("{}+({})", protocol.architecture.links[link].name, arguments.join(", "))
            }
            (_, None, [x]) if let Some(atom) = self.brackets(field) => {
                return Text::compare(x, ["is created as", "is not created as"], &atom);
            }
            _ => format!("{}({})", declared.name, arguments.join(", ")),
        };

        Text::new(holds.clone(), format!("!{holds}"))
    }

    /// Writes the atom of the architecture, such as `Node[root = true]`, if `relation` has the components that it creates.
    fn brackets(&self, relation: FieldId) -> Option<String> {
        let protocol = self.translation.protocol;
        let Meaning::Bound(uses) = &self.theory.fields[relation].meaning else { return None };
        let mark = protocol.overrides.iter().position(|brackets| {
            let created = brackets.atoms.iter().map(|&(rule, created)| (rule, vec![created]));
            created.sorted().dedup().collect_vec() == *uses
        })?;
        protocol.mark_name(mark)
    }

    /// Writes a literal. `used` components have a name.
    fn literal(&self, atom: &Atom, values: &Values, names: &[String], used: usize) -> Option<Text> {
        let field = &self.theory.fields[atom.field];
        let arguments = atom.arguments.iter().map(|name| names[position(*name)].as_str()).collect_vec();

        let text = match (&field.meaning, &field.range) {
            (Meaning::Witness(cubes), _) => {
                let anchors = arguments.iter().map(|name| (*name).to_owned()).collect_vec();
                let some = joined(
                    cubes.iter().map(|cube| format!("({})", self.exists(cube, &anchors, used))),
                    " | ",
                    "false",
                );
                let none = if cubes.len() == 1 { format!("!{some}") } else { format!("!({some})") };
                return Some(
                    Text { is_premise: false, ..Text::new(none, some) }.negated_if(values.bits() == TRUE),
                );
            }
            (Meaning::Threshold(_), _) => {
                let anchors = arguments.iter().map(|name| (*name).to_owned()).collect_vec();
                let is_true = values.bits() == TRUE;
                return Some(Text {
                    is_premise: is_true,
                    ..self.threshold(atom.field, &anchors).negated_if(!is_true)
                });
            }
            (Meaning::Variable { .. }, Range::Finite(all)) => {
                let source = &self.translation.sources[&atom.field];
                let variable = &self.translation.protocol.variables[source.variable];
                let place = self.place(atom, names);
                let is_range = matches!(variable.ty.domain, Domain::Range { .. });

                match variable.ty.domain {
                    _ if source.last.is_some() => Text::new(
                        intervals(&place, source, values.bits()),
                        intervals(&place, source, !values.bits()),
                    ),
                    _ if self.translation.protocol.is_tag(source.variable) => {
                        let among =
                            |mask| self.stored(atom, names).is_among(&selected(all, mask), self.present);
                        Text::new(among(values.bits()), among(!values.bits()))
                    }
                    Domain::Bool if let Some(optional) = place.strip_suffix(" != none") => {
                        Text::compare(optional, ["!=", "=="], "none").negated_if(values.bits() == FALSE)
                    }
                    Domain::Bool if self.translation.protocol.is_set(source.variable) => {
                        Text::new(place.clone(), format!("!({place})")).negated_if(values.bits() == FALSE)
                    }
                    Domain::Bool => {
                        Text::new(place.clone(), format!("!{place}")).negated_if(values.bits() == FALSE)
                    }
                    _ => Text::new(
                        membership(&place, all, values.bits(), is_range),
                        membership(&place, all, !values.bits(), is_range),
                    ),
                }
            }
            _ if self.tests_filler(atom, values) => match self.is_used(atom, names) {
                Some(is_used) => is_used.negated_if(!values.is_complement),
                None => {
                    return (!values.is_complement).then(|| Text::new("false".to_owned(), "true".to_owned()));
                }
            },
            _ if self.tests_field_for_none(atom, values) => {
                self.has_field(atom, names).negated_if(!values.is_complement)
            }
            _ if let Some(text) = self.end_of_numbers(atom, values, names) => text,
            (Meaning::Variable { .. }, &Range::Reference { is_optional, .. }) => {
                let is_optional = is_optional && !self.is_present_field(atom, names);
                let place = self.place(atom, names);
                let targets = values.names.iter().map(|name| names[position(*name)].as_str());
                if targets.clone().eq([place.as_str()]) && !values.is_complement {
                    return is_optional.then(|| Text::compare(&place, ["!=", "=="], "none"));
                }

                let listed = (is_optional && values.mask == NONE)
                    .then_some("none")
                    .into_iter()
                    .chain(targets)
                    .collect_vec();
                let is_one = joined(listed.iter().map(|value| format!("{place} == {value}")), " | ", "false");
                let is_none = joined(listed.iter().map(|value| format!("{place} != {value}")), " & ", "true");
                Text::new(if listed.len() > 1 { format!("({is_one})") } else { is_one }, is_none)
                    .negated_if(values.is_complement)
            }
            _ => return Some(self.relation(atom.field, &arguments).negated_if(values.bits() == FALSE)),
        };

        let is_positive = if field.range == Range::boolean() {
            values.bits() == TRUE
        } else {
            values.mask == 0 && !values.is_complement
        };
        Some(Text {
            is_positive,
            is_premise: atom.arguments.first().is_some_and(|name| position(*name) == 0),
            ..text
        })
    }

    /// Returns the conjuncts of a cube. Its first `given` elements are known to be distinct.
    fn conjuncts(&self, cube: &Cube, names: &[String], given: usize, used: usize) -> Vec<Text> {
        let is_separated = |[first, second]: [usize; 2]| {
            cube.literals.iter().any(|(atom, values)| {
                let field = &self.theory.fields[atom.field];
                let mut arguments = atom.arguments.iter().map(|name| position(*name));
                let is_strict = field.is_order()
                    || field.is_irreflexive() && field.witness().is_none() && values.bits() == TRUE;
                is_strict && arguments.clone().contains(&first) && arguments.contains(&second)
            })
        };
        let pairs = (0..names.len())
            .array_combinations()
            .filter(|&[x, y]| y >= given && cube.sorts[x] == cube.sorts[y]);
        let distinct = pairs
            .filter(|pair| !is_separated(*pair))
            .map(|[x, y]| Text::compare(&names[x], ["!=", "=="], &names[y]));
        distinct
            .chain(cube.literals.iter().filter_map(|literal| self.literal_of(cube, literal, names, used)))
            .collect()
    }

    /// Writes the quantifiers over the components from position `first` on.
    fn quantifiers(&self, word: &str, sorts: &[SortId], names: &[String], first: usize) -> String {
        let components =
            sorts.iter().zip(names).skip(first).filter(|(sort, _)| self.theory.is_component(**sort));
        let groups = components.chunk_by(|(sort, _)| **sort);
        let groups = groups.into_iter().map(|(sort, group)| {
            format!(
                "{word} {} in {}: ",
                group.map(|(_, name)| name).format(", "),
                self.theory.sorts[sort].name
            )
        });
        groups.collect()
    }

    fn exists(&self, cube: &Cube, anchors: &[String], used: usize) -> String {
        let names = self.names(cube, anchors, used);
        let conjuncts = self.conjuncts(cube, &names, anchors.len(), used).into_iter().map(|text| text.holds);
        self.quantifiers("exists", &cube.sorts, &names, anchors.len()) + &joined(conjuncts, " & ", "true")
    }

    /// Writes the components of a cube with their types, as in `x, y: Node`.
    pub fn components(&self, cube: &Cube) -> String {
        let components = cube
            .sorts
            .iter()
            .zip(self.names(cube, &[], 0))
            .filter(|(sort, _)| self.theory.is_component(**sort));
        let groups = components.chunk_by(|(sort, _)| **sort);
        groups
            .into_iter()
            .map(|(sort, group)| {
                format!("{}: {}", group.map(|(_, name)| name).format(", "), self.theory.sorts[sort].name)
            })
            .join("; ")
    }

    /// Writes the literals of a cube, whose elements are taken to be distinct. `used` components have a name.
    pub fn literals(&self, cube: &Cube, used: usize) -> String {
        let literals = cube.literals.iter().filter(|(atom, values)| !self.tests_filler(atom, values));
        let literals = literals.map(|literal| self.without_filler(literal));
        let cube = &Cube { sorts: cube.sorts.clone(), literals: literals.collect() };

        let Presence { tests, rest } = self.presence(cube, &[]);
        let printer = Printer { present: &tests, ..*self };
        let conjuncts = printer.conjuncts(&rest, &printer.names(cube, &[], 0), cube.sorts.len(), used);
        joined(tests.into_iter().chain(conjuncts.into_iter().map(|text| text.holds)), " & ", "true")
    }

    fn comparison(&self, Compared { left, comparison, right }: &Compared, names: &[String]) -> Text {
        let negation = match comparison {
            Comparison::Less => Comparison::AtLeast,
            Comparison::AtMost => Comparison::Greater,
            Comparison::Equal => Comparison::NotEqual,
            Comparison::NotEqual => Comparison::Equal,
            Comparison::AtLeast => Comparison::Less,
            Comparison::Greater => Comparison::AtMost,
        };
        let right = right.as_ref().map_or("none".to_owned(), |right| self.place(right, names));
        let symbols = [comparison.symbol(), negation.symbol()];
        if self.arithmetic(left.field).is_some()
            && matches!(comparison, Comparison::Equal | Comparison::NotEqual)
        {
            return Text::compare(&right, symbols, &self.place(left, names));
        }
        Text::compare(&self.place(left, names), symbols, &right)
    }

    /// Writes clauses as invariants. Those with the same premises become one.
    pub fn invariants<'c>(&self, clauses: impl IntoIterator<Item = &'c Cube>) -> Vec<String> {
        let mut groups = indexmap::IndexMap::<String, Vec<String>>::new();
        let clauses = simplify(self.theory, &clauses.into_iter().collect_vec());
        for Simplified { cube, comparisons, places } in &clauses {
            let Presence { tests, mut rest } = self.presence(cube, places);
            let printer = Printer { present: &tests, ..*self };
            let names = printer.names(cube, &[], 0);
            let width = cube.sorts.iter().filter(|sort| self.theory.is_component(**sort)).count();
            let similar = clauses.iter().filter(|other| other.comparisons == *comparisons);
            let digits = printer.take_digits(&mut rest, similar.map(|other| &other.cube), &names);
            let mut conjuncts = printer.conjuncts(&rest, &names, 0, width);
            conjuncts.extend(digits);

            if let Some((last, others)) = comparisons.split_last() {
                conjuncts.extend(others.iter().map(|compared| printer.comparison(compared, &names)));
                conjuncts.iter_mut().for_each(|text| text.is_premise = true);
                conjuncts.push(Text { is_premise: false, ..printer.comparison(last, &names) });
            }

            // The declared types decide some literals, such as whether a field of a known variant is `none`.
            if conjuncts.iter().any(|text| text.holds == "false") {
                continue;
            }
            conjuncts.retain(|text| text.holds != "true");

            let (mut premises, mut rest): (Vec<_>, Vec<_>) =
                conjuncts.into_iter().partition(|text| text.is_premise);
            while rest.len() > 1
                && let Some(positive) = rest.iter().position(|text| text.is_positive)
            {
                premises.push(rest.remove(positive));
            }
            if rest.is_empty() {
                let last = premises.iter().rposition(|text| !text.is_order);
                rest.extend(last.map(|last| premises.remove(last)));
            }

            // These tests come first, since they protect the reads in the others.
            let used = self.cells_are_used(cube, places, &names).into_iter().map(|text| text.holds);
            let premises = premises.into_iter().map(|text| text.holds);
            let premises = used.chain(tests).chain(premises).unique().collect_vec();

            // A clause about the placeholders in unused cells becomes a tautology.
            if rest.iter().any(|text| premises.contains(&text.fails)) {
                continue;
            }
            let premises = premises.join(" & ");
            let premises = (!premises.is_empty()).then(|| premises + " => ");
            let head =
                [self.quantifiers("forall", &cube.sorts, &names, 0)].into_iter().chain(premises).collect();
            groups.entry(head).or_default().push(joined(
                rest.into_iter().map(|text| text.fails),
                " | ",
                "false",
            ));
        }

        let conjunct = |text: &String, is_alone| {
            if is_alone || !text.contains(" | ") { text.clone() } else { format!("({text})") }
        };
        groups
            .iter()
            .map(|(head, all)| {
                let all = all.iter().unique().collect_vec();
                format!("{head}{}", all.iter().map(|text| conjunct(text, all.len() == 1)).format(" & "))
            })
            .collect()
    }
}

/// Returns a variable that holds the element `value`.
fn holder(cube: &Cube, value: usize) -> Option<&Atom> {
    let holds = |values: &Values| {
        !values.is_complement
            && values.mask == 0
            && values.names.iter().map(|name| position(*name)).eq([value])
    };
    cube.literals.iter().find(|(_, values)| holds(values)).map(|(atom, _)| atom)
}
