//! Evaluates the `const` items of a model.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::INVALID_VALUE;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::source::Span;

use super::link::{report_cycle, used_first};
use super::names::{Report, defined_twice};
use crate::codes::errors;
use paramcheck_rewriting_syntax::ast::data::{Definition, Expression, Kind, Operator};
use paramcheck_rewriting_syntax::ast::{Item, Model};

/// The values of a model's constants, by name. Each fits in 32 bits.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Constants {
    values: BTreeMap<String, i64>,
    /// The names that `param` declares, each with the value to which the user has fixed it, if any.
    parameters: BTreeMap<String, Option<i64>>,
    /// The numbers that expressions read as parameters, each with the name of its parameter.
    replaced: BTreeMap<i64, String>,
}

impl Constants {
    /// Evaluates the constants of `model`. The values in `overrides` replace those in the text.
    ///
    /// # Errors
    /// A constant is invalid, or the model has no constant for one of `overrides`.
    pub fn of(model: &Model, overrides: &BTreeMap<String, i64>) -> Result<Self, Vec<Diagnostic>> {
        let mut report = Report::default();
        let mut declared: BTreeMap<&str, &Definition> = BTreeMap::new();
        for item in &model.items {
            if let Item::Constant(constant @ Definition { name, .. }) = item
                && let Some(first) = declared.insert(&name.text, constant)
            {
                let what = format!("constant `{}`", name.text);
                report.add(defined_twice(&errors::DUPLICATE_DEFINITION, &what, name.span, first.name.span));
            }
        }

        let mut constants = Constants::default();
        for item in &model.items {
            if let Item::Parameters(parameters) = item {
                for name in &parameters.names {
                    constants.parameters.insert(name.text.clone(), overrides.get(&name.text).copied());
                }
            }
        }
        let known =
            declared.keys().copied().chain(constants.parameters.keys().map(String::as_str)).collect_vec();
        for name in overrides.keys().filter(|name| !known.contains(&name.as_str())) {
            report.add(no_such_constant(model, name, &known));
        }

        let uses = |name| {
            let names = declared[name].body.names().into_iter().map(|used| used.text.as_str());
            names.filter(|used| declared.contains_key(used))
        };
        let order = used_first(declared.keys().copied(), uses, |cycle| {
            let names = cycle.into_iter().map(|name| &declared[name].name).collect_vec();
            report_cycle("constant", &errors::NOT_CONSTANT, &names, &mut report);
        });
        if report.has_errors() {
            return Err(report.into_diagnostics());
        }

        for name in order {
            let body = &declared[name].body;
            let value =
                overrides.get(name).map_or_else(|| constants.value(body), |value| fitting(*value, body.span));
            constants.values.insert(name.to_owned(), value.map_err(|error| vec![error])?);
        }
        Ok(constants)
    }

    /// Returns the value of the constant `name`.
    pub fn get(&self, name: &str) -> Option<i64> {
        self.values.get(name).copied()
    }

    /// Returns the constants and the parameters. A parameter has a value only if the user has fixed it.
    pub fn by_name(&self) -> BTreeMap<String, Option<i64>> {
        let mut all = self.parameters.clone();
        all.extend(self.values.iter().map(|(name, value)| (name.clone(), Some(*value))));
        all
    }

    /// Returns the value to which the user has fixed the parameter `name`.
    pub fn fixed_parameter(&self, name: &str) -> Option<i64> {
        *self.parameters.get(name)?
    }

    /// Lets expressions read the parameter `name` in place of `number`. In a type, that name stands for the number. Returns
    /// `false` if it is a constant with another value.
    #[must_use]
    pub fn replace_by_parameter(&mut self, number: i64, name: &str) -> bool {
        self.replaced.insert(number, name.to_owned());
        *self.values.entry(name.to_owned()).or_insert(number) == number
    }

    /// Returns the name of the parameter that [replaces](Constants::replace_by_parameter) a number.
    pub fn replacement(&self, number: i64) -> Option<&str> {
        self.replaced.get(&number).map(String::as_str)
    }

    /// Evaluates arithmetic on numbers and constants.
    ///
    /// # Errors
    /// The expression contains anything else, or a value does not fit in 32 bits.
    pub fn value(&self, expression: &Expression) -> Result<i64, Diagnostic> {
        let span = expression.span;
        let error =
            |message: &str, help: &str| Diagnostic::new(&errors::NOT_CONSTANT, message, span, "").help(help);

        let value = match &expression.kind {
            Kind::Number(number) => *number,
            Kind::Name(name) => self.get(&name.text).ok_or_else(|| {
                let help = match nearest(&name.text, self.values.keys().map(String::as_str)) {
                    _ if self.parameters.contains_key(&name.text) => format!(
                        "a parameter has many values; for a single one, write `const {} = 3;`",
                        name.text
                    ),
                    Some(near) => suggestion(near),
                    None => format!("declare it, as in `const {} = 3;`", name.text),
                };
                error(&format!("`{}` is not a constant", name.text), &help)
            })?,
            Kind::Parenthesized(inner) => self.value(inner)?,
            Kind::Negative(inner) => -self.value(inner)?,
            Kind::Binary(Operator::Arithmetic(operator), operands) => operator
                .apply(self.value(&operands[0])?, self.value(&operands[1])?)
                .ok_or_else(|| error("the divisor is not positive", "use a positive constant"))?,
            _ => {
                return Err(error(
                    "expected a constant number",
                    "use numbers, constants, `+`, `-`, `*`, `/` and `%`",
                ));
            }
        };
        fitting(value, span)
    }
}

fn fitting(value: i64, span: Span) -> Result<i64, Diagnostic> {
    i32::try_from(value).map(i64::from).map_err(|_| {
        let diagnostic =
            Diagnostic::new(&errors::NOT_CONSTANT, format!("the constant {value} is too large"), span, "");
        diagnostic.help(format!("constants range from {} to {}", i32::MIN, i32::MAX))
    })
}

fn no_such_constant(model: &Model, name: &str, known: &[&str]) -> Diagnostic {
    let is_type = model
        .items
        .iter()
        .any(|item| matches!(item, Item::Component(component) if component.name.text == name));
    let help = match nearest(name, known.iter().copied()) {
        _ if is_type => format!("`{name}` is a component type; select its size with `--size {name}=3`"),
        Some(near) => suggestion(near),
        None => "the model covers all sizes; select sizes with `--size 3` or `--size 2..5`".to_owned(),
    };
    let message = format!("the model has no constant `{name}`");
    Diagnostic { code: &INVALID_VALUE, message, labels: Vec::new(), help: Some(help) }
}
