//! The properties of a model as the commands see them: their order and their inclusion.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, Defined, Inclusion, Kind, Property, PropertyId};
use paramcheck_rewriting_protocol::codes::HIDDEN_NAME;
use paramcheck_rewriting_protocol::local_deadlock::LOCAL_DEADLOCK;
use paramcheck_rewriting_protocol::lower::FAULT;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind};
use paramcheck_rewriting_protocol::property::{self, DEADLOCK, Definition, Definitions, Goal, Temporal};
use paramcheck_rewriting_rules::codes::errors::DUPLICATE_DEFINITION;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_search::safety::Violation;
use paramcheck_rewriting_syntax::ast;
use paramcheck_rewriting_syntax::ast::data::SafetyKind;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::input::UNSUPPORTED;
use paramcheck_text::source::{SourceFile, Span};

use super::RewritingModel;
use super::instance::Selected;
use super::words::no_component;
use crate::verdict::vacuity;

impl RewritingModel {
    pub(crate) fn definitions(&self) -> Definitions<'_> {
        Definitions { protocol: &self.protocol }
    }

    /// Adds the built-in properties, and those in `syntax`.
    pub(crate) fn add_declared(&mut self, syntax: &ast::Model) {
        // An `assert` can fail without variables, and must not be omitted if it stays undecided.
        let protocol = &self.protocol;
        let has_variables = protocol.variables.indices().any(|variable| !protocol.is_state(variable));
        let fault = if self.trivial.is_some() {
            Inclusion::OnRequest
        } else if has_variables || self.can_fault {
            self.dialect.fault
        } else {
            Inclusion::IfViolated
        };

        for definition in self.definitions().declared(syntax) {
            self.with_free_witness.extend(definition.has_free_witness.then(|| definition.name.clone()));
            self.ideal_errors.extend(definition.ideal.clone().map(|error| (definition.name.clone(), error)));
            let (mut property, goal) = split(definition);
            property.is_lemma = syntax.items.iter().any(|item| {
                matches!(item, ast::Item::Safety(it) if it.kind == SafetyKind::Lemma && it.name.text == property.name)
            });
            if matches!(goal, Goal::Safety(Violation::Fault)) {
                property.inclusion = fault;
            } else if property.name == DEADLOCK {
                property.inclusion = self.dialect.deadlock;
            } else if property.name == LOCAL_DEADLOCK {
                property.inclusion = Inclusion::OnRequest;
            }
            self.add(property, goal);
        }
    }

    /// Implements [`paramcheck_interface::Model::define`]. Repeating a definition returns the same property.
    pub(crate) fn add_defined(&mut self, text: &SourceFile, kind: Option<Kind>) -> Defined {
        if let Err(error) = self.abstraction.admit(&text.text) {
            return Defined { property: None, diagnostics: vec![error] };
        }
        let lowered = self.definitions().define(&text.text, kind.map(keyword));
        let (definition, diagnostics) = match lowered {
            Ok(lowered) => lowered,
            Err(diagnostics) => return Defined { property: None, diagnostics },
        };
        let ideal = definition.ideal.clone();
        let has_free_witness = definition.has_free_witness;
        let (property, goal) = split(definition);

        if let Some(error) = self.comparison_error(&property.name, &text.text) {
            return Defined { property: None, diagnostics: vec![error] };
        }
        if !self.preserves(&goal) {
            let message =
                "deadlocks and temporal properties cannot be checked in a file with unbounded numbers";
            let error = Diagnostic::new(&UNSUPPORTED, message, Span::new(0, text.text.len()), "")
                .help("its numbers are over-approximated by ordered values, which can enable further steps");
            return Defined { property: None, diagnostics: vec![error] };
        }
        if let Goal::Temporal(Temporal::Ltl(ltl)) = &goal
            && let Some(Selected::One(unfolded)) = &self.selected
            && let Ok(instance) = self.subject().instance(&unfolded.net, &Budget::unlimited())
            && let Err(missing) = instance.obligation(ltl)
        {
            return Defined {
                property: None,
                diagnostics: vec![no_component(&self.core.system, &unfolded.tree, missing)],
            };
        }
        redefinition(&self.properties, &property, text).unwrap_or_else(|| {
            self.with_free_witness.extend(has_free_witness.then(|| property.name.clone()));
            self.ideal_errors.extend(ideal.map(|error| (property.name.clone(), error)));
            self.defined.push((keyword(property.kind), text.text.clone()));
            Defined { property: Some(self.add(property, goal)), diagnostics }
        })
    }

    /// Returns an error if the definition `text` of `name` begins like a comparison, as `locked = false` does.
    fn comparison_error(&self, name: &str, text: &str) -> Option<Diagnostic> {
        let (_, body) = text.split_once('=')?;
        let value =
            body.trim_start().split(|letter: char| !letter.is_alphanumeric() && letter != '_').next()?;
        if !self.protocol.declares(name) || !matches!(value, "true" | "false") {
            return None;
        }

        let message = format!("`{name}` could be a part of the condition, or the name of the property");
        let error = Diagnostic::new(&HIDDEN_NAME, message, Span::new(0, text.len()), "");
        Some(
            error.help(format!(
                "give the property a name of its own, as in `invariant safe = {name} == {value}`"
            )),
        )
    }

    /// Whether a proof of `goal` for the protocol is one for the text, whose numbers it may over-approximate.
    fn preserves(&self, goal: &Goal) -> bool {
        let has_deadlock =
            |condition: &Expr| condition.contains(&|part| matches!(part.kind, ExprKind::Deadlock));
        let is_approximated = self.protocol.numbers.are_approximated();
        match goal {
            Goal::Safety(_) => !is_approximated || !goal.conditions().into_iter().any(has_deadlock),
            Goal::Temporal(_) => !is_approximated && !self.abstraction.has_dense_integers,
        }
    }

    /// Removes the built-in properties that the protocol does not [preserve](Self::preserves).
    pub(crate) fn remove_unpreserved(&mut self) {
        while let Some(position) = self.goals.iter().position(|goal| !self.preserves(goal)) {
            self.goals.remove(position);
            self.properties.remove(position);
        }
    }

    /// Whether `property` is the built-in `fault`.
    pub(crate) fn is_fault(&self, property: &Property) -> bool {
        property.name == FAULT
    }

    /// Returns the value of `--property` that selects a property in another run: its name, or its definition if the
    /// model's text lacks it.
    pub(crate) fn request(&self, property: &Property) -> String {
        let mut definitions = self.properties.iter().rev().zip(self.defined.iter().rev());
        match definitions.find(|(defined, _)| defined.name == property.name) {
            Some((_, (property::Kind::Error, text))) if property::keyword(text).is_none() => {
                format!("error {text}")
            }
            Some((_, (property::Kind::Invariant, text))) if property::keyword(text).is_none() => {
                format!("invariant {text}")
            }
            Some((_, (_, text))) => text.clone(),
            None => property.name.clone(),
        }
    }

    /// The property with this name.
    pub(crate) fn find(&self, name: &str) -> Option<PropertyId> {
        self.properties.iter().position(|property| property.name == name).map(PropertyId::new)
    }

    pub(crate) fn add(&mut self, mut property: Property, goal: Goal) -> PropertyId {
        property.vacuity = vacuity::by_text(&self.core.system, &goal);
        self.properties.push(property);
        self.goals.push(goal);
        PropertyId::new(self.goals.len() - 1)
    }

    /// Returns a safety property as an error condition of the trivial expansion, if there is one that can express it.
    pub(crate) fn net_error(&self, id: PropertyId) -> Option<NamedError> {
        let Goal::Safety(violation) = &self.goals[id.index()] else { return None };
        self.subject().net_error(&self.properties[id.index()], violation)
    }

    /// The property `id` and its meaning.
    pub(crate) fn get(&self, id: PropertyId) -> Result<(&Property, &Goal), Bug> {
        let entry = self.properties.get(id.index()).zip(self.goals.get(id.index()));
        entry.ok_or_else(|| Bug::new(format!("the model has no property number {}", id.index())))
    }
}

/// Separates the description of a property from its meaning.
fn split(Definition { name, kind, formula, span, goal, .. }: Definition) -> (Property, Goal) {
    let kind = match kind {
        property::Kind::Error => Kind::Error,
        property::Kind::Invariant => Kind::Invariant,
        property::Kind::Liveness => Kind::Liveness,
        property::Kind::Ltl => Kind::Ltl,
    };
    (Property { span, ..Property::new(name, kind, formula, Inclusion::Default) }, goal)
}

fn keyword(kind: Kind) -> property::Kind {
    match kind {
        Kind::Error => property::Kind::Error,
        Kind::Invariant => property::Kind::Invariant,
        Kind::Liveness => property::Kind::Liveness,
        Kind::Ltl | Kind::Equivalence => property::Kind::Ltl,
    }
}

/// The result of defining `added` from `text`, if one of the `known` properties has its name.
fn redefinition(known: &[Property], added: &Property, text: &SourceFile) -> Option<Defined> {
    let earlier = known.iter().position(|property| property.name == added.name)?;
    if (known[earlier].kind, &known[earlier].formula) == (added.kind, &added.formula) {
        return Some(Defined { property: Some(PropertyId::new(earlier)), diagnostics: Vec::new() });
    }
    let start = text.text.find(&added.name).unwrap_or(0);
    let message = format!("`{}` is defined twice", added.name);
    let span = Span::new(start, start + added.name.len());
    let duplicate = Diagnostic::new(&DUPLICATE_DEFINITION, message, span, "second definition");
    Some(Defined { property: None, diagnostics: vec![duplicate.help("give each property its own name")] })
}
