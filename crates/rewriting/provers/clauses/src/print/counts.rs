//! Prints threshold variables as comparisons of counts, and defined atoms as formulas.

use itertools::Itertools;
use paramcheck_rewriting_logic::cube::{element, position};
use paramcheck_rewriting_logic::formula::{FALSE, Formula, NONE, TRUE};
use paramcheck_rewriting_logic::theory::{FieldId, Meaning};

use super::{Printer, Text, joined};
use crate::defined::definition;

/// Writes a sum of multiples, with its positive terms first. An empty text stands for 1.
fn sum(terms: Vec<(i64, String)>) -> String {
    let mut text = String::new();
    for (factor, term) in
        terms.into_iter().filter(|(factor, _)| *factor != 0).sorted_by_key(|(factor, _)| *factor < 0)
    {
        text += match (text.is_empty(), factor < 0) {
            (true, false) => "",
            (true, true) => "-",
            (false, false) => " + ",
            (false, true) => " - ",
        };
        text += &match factor.abs() {
            number if term.is_empty() => number.to_string(),
            1 => term,
            number => format!("{number} * {term}"),
        };
    }
    if text.is_empty() { "0".to_owned() } else { text }
}

impl Printer<'_> {
    /// Writes the claim that a threshold variable is true of these arguments.
    pub(super) fn threshold(&self, field: FieldId, arguments: &[String]) -> Text {
        if let Some(definition) = definition(self.theory, field) {
            let free = (0..arguments.len()).map(element).collect_vec();
            let [holds, fails] = [false, true].map(|is_negated| {
                self.operand(
                    &self.theory.normalized(&definition.clone().negated_if(is_negated), &free),
                    arguments,
                )
            });
            return Text::new(holds, fails);
        }

        let threshold = self.theory.threshold(field);
        let names = [arguments, &[self.bound_name(arguments)]].concat();
        let mut left = Vec::new();
        let mut right = Vec::new();
        for count in &threshold.counts {
            let ty = &self.theory.sorts[threshold.sort].name;
            let text = format!(
                "count({} in {ty}: {})",
                names[arguments.len()],
                self.formula(&count.condition, &names)
            );
            let side = if count.weight > 0 { &mut left } else { &mut right };
            side.push((threshold.scale * count.weight.abs(), text));
        }
        let sizes = self.theory.architecture.types.iter().map(|ty| format!("#{}", ty.name));
        let mut unknowns = threshold
            .coefficients
            .iter()
            .zip(self.theory.parameters.iter().cloned().chain(sizes))
            .collect_vec();
        unknowns.rotate_left(self.theory.parameters.len());
        for (&factor, name) in unknowns {
            if threshold.counts.is_empty() && factor > 0 {
                left.push((factor, name));
            } else {
                right.push((-factor, name));
            }
        }
        let is_strict = self.translation.is_strict.get(&field).copied().unwrap_or(threshold.constant == -1);
        right.push((-threshold.constant - i64::from(is_strict), String::new()));
        Text::compare(&sum(left), if is_strict { [">", "<="] } else { [">=", "<"] }, &sum(right))
    }

    /// Returns a name that neither the model nor `taken` has.
    fn bound_name(&self, taken: &[String]) -> String {
        let mut name = "j".to_owned();
        while taken.contains(&name) || self.translation.protocol.declares(&name) {
            name.push('\'');
        }
        name
    }

    /// Whether a formula is a relation of the architecture that has the value `mask`, and the element
    /// `argument` among its arguments.
    fn is_relation(&self, formula: &Formula, argument: usize, mask: u64) -> bool {
        matches!(formula, Formula::Test(atom, values) if values.mask == mask
            && self.theory.fields[atom.field].is_topological()
            && atom.arguments.iter().any(|name| position(*name) == argument))
    }

    /// Writes a formula in normal form as an operand of `&`.
    fn operand(&self, formula: &Formula, names: &[String]) -> String {
        match formula {
            Formula::Or(parts) if self.disjuncts(parts, names).len() > 1 => {
                format!("({})", self.formula(formula, names))
            }
            _ => self.formula(formula, names),
        }
    }

    /// Writes a formula in normal form.
    pub(super) fn formula(&self, formula: &Formula, names: &[String]) -> String {
        match formula {
            _ if let Some(text) = self.digit_test(formula, names) => text.holds,
            Formula::And(parts) => {
                let parts = self.with_joined_digits(true, parts);
                joined(parts.iter().map(|part| self.operand(part, names)), " & ", "true")
            }
            Formula::Or(parts) => joined(self.disjuncts(parts, names).into_iter(), " | ", "false"),
            Formula::Same(left, right, is_equal) => {
                Text::compare(&names[position(*left)], ["==", "!="], &names[position(*right)])
                    .negated_if(!is_equal)
                    .holds
            }
            Formula::Test(atom, values) => {
                let field = &self.theory.fields[atom.field];
                match (&field.meaning, &atom.arguments[..]) {
                    _ if field.range.sort().is_none() && [0, field.range.all()].contains(&values.mask) => {
                        (values.mask != 0).to_string()
                    }
                    // The arguments may be equal here.
                    (Meaning::Less, [x, y]) if values.mask == FALSE => {
                        format!("{} >= {}", names[position(*x)], names[position(*y)])
                    }
                    (_, [x, y]) if field.is_order() && self.translation.protocol.has_value_sorts() => {
                        let text = Text::compare(&names[position(*x)], ["<", ">="], &names[position(*y)]);
                        text.negated_if(values.mask == FALSE).holds
                    }
                    _ if field.is_order() && values.mask == FALSE => {
                        format!("!({})", self.formula(&atom.within(TRUE), names))
                    }
                    _ => self.literal(atom, values, names, 0).map_or("true".to_owned(), |text| text.holds),
                }
            }
            Formula::Target(_, atom, body) => {
                let place = self.place(atom, names);
                let text = self.operand(body, &[names, std::slice::from_ref(&place)].concat());
                let is_optional = self.theory.fields[atom.field].range.all() & NONE != 0;
                if is_optional && !self.is_relation(body, names.len(), TRUE) {
                    format!("{place} != none & {text}")
                } else {
                    text
                }
            }
            Formula::Exists(_, sort, body) | Formula::Forall(_, sort, body) => {
                let word = if matches!(formula, Formula::Exists(..)) { "exists" } else { "forall" };
                let name = self.bound_name(names);
                let body = self.formula(body, &[names, std::slice::from_ref(&name)].concat());

                match self.searched_length(formula) {
                    Some(length) => format!("({word} {name} < {}: {body})", self.place(&length, names)),
                    None => format!("({word} {name} in {}: {body})", self.theory.sorts[*sort].name),
                }
            }
        }
    }

    /// Writes the parts of a disjunction. The case of `none` is left out if it is impossible, or if a negated
    /// relation includes it.
    fn disjuncts(&self, parts: &[Formula], names: &[String]) -> Vec<String> {
        let parts = self.with_joined_digits(false, parts);
        let mut texts = parts.iter().map(|part| Some(self.formula(part, names))).collect_vec();
        for (at, part) in parts.iter().enumerate() {
            if let Formula::Target(_, atom, body) = part
                && (self.is_relation(body, names.len(), FALSE)
                    || self.theory.fields[atom.field].range.all() & NONE == 0)
                && let Some(none) = parts.iter().position(|other| *other == atom.within(NONE))
            {
                texts[none] = None;
                texts[at] = Some(self.operand(body, &[names, &[self.place(atom, names)]].concat()));
            }
        }
        texts.into_iter().flatten().collect()
    }
}
