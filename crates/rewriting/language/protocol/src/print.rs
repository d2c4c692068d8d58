//! Formats the types, values and places of a lowered protocol in the notation of its text.

pub mod expression;

use itertools::Itertools;
use paramcheck_text::list::list_items;

use crate::model::notation::{DataType, Elements};
use crate::model::{ActionId, Domain, FLAG, NONE, Protocol, Type, VariableId};

/// Formats indices in brackets, unless there are none.
pub(crate) fn subscript(indices: &[String]) -> String {
    if indices.is_empty() { String::new() } else { format!("[{}]", indices.join(", ")) }
}

/// The notation for the value that a lowered variable stores. If it is a part of an absent optional value, it stores a
/// placeholder, which the model cannot read.
pub struct StoredText {
    /// The read of the variable.
    pub place: String,
    /// The conditions under which that read has the stored value, from the outermost, such as `box != none`.
    pub tests: Vec<String>,
    /// The value that is stored otherwise.
    pub placeholder: String,
}

impl StoredText {
    /// Returns an expression that has the stored value in every state in which the `known` tests hold.
    pub fn assuming(&self, known: &[String]) -> String {
        let StoredText { place, tests, placeholder } = self;
        let open = tests.iter().filter(|test| !known.contains(test)).join(" & ");
        if open.is_empty() { place.clone() } else { format!("(if {open} then {place} else {placeholder})") }
    }
}

impl DataType {
    /// Formats a value, taking the text of each leaf from `leaves`.
    pub(crate) fn text(&self, leaves: &mut dyn Iterator<Item = String>) -> String {
        self.complete_text(leaves, &mut true)
    }

    /// Like [`DataType::text`], and clears `is_complete` if a required reference is `none`.
    fn complete_text(&self, leaves: &mut dyn Iterator<Item = String>, is_complete: &mut bool) -> String {
        if let DataType::Record(fields) = self {
            let mut fields = fields
                .iter()
                .map(|(name, field)| format!("{name}: {}", field.complete_text(leaves, is_complete)));
            return format!("{{{}}}", fields.join(", "));
        }

        let first = leaves.next().expect("every leaf has a text");
        match self {
            DataType::Optional(content) => {
                let mut is_present = first != "false";
                let text = content.complete_text(leaves, &mut is_present);
                if is_present { text } else { "none".to_owned() }
            }
            DataType::Scalar(Type { domain: Domain::Component(_) | Domain::Sort(_), is_optional: false }) => {
                *is_complete &= first != "none";
                first
            }
            _ => first,
        }
    }

    /// The inverse of [`DataType::text`]. An unused leaf has no text.
    pub(crate) fn leaf_texts<'t>(&self, text: &'t str) -> Option<Vec<Option<&'t str>>> {
        match self {
            DataType::Optional(_) if text == "none" => Some(vec![None; self.leaves().len()]),
            DataType::Optional(content) => Some([vec![Some("true")], content.leaf_texts(text)?].concat()),
            DataType::Record(fields) => {
                let mut items = list_items(text.strip_prefix('{')?.strip_suffix('}')?).into_iter();
                let mut leaves = Vec::new();
                for (name, field) in fields {
                    let value = items.next()?.strip_prefix(name.as_str())?.strip_prefix(": ")?;
                    leaves.extend(field.leaf_texts(value)?);
                }
                items.next().is_none().then_some(leaves)
            }
            DataType::Scalar(_) | DataType::Set(_) | DataType::Sequence(_) => Some(vec![Some(text)]),
        }
    }
}

impl Protocol {
    /// Formats a type as in a model.
    pub fn type_name(&self, ty: &Type) -> String {
        let name = match &ty.domain {
            Domain::Bool => "bool".to_owned(),
            Domain::Range { low, high } => format!("{low}..{high}"),
            Domain::Enumeration(values) => {
                format!("{{{}}}", values.iter().map(|value| self.symbol(*value)).join(", "))
            }
            Domain::Component(component) => self.architecture.types[*component].name.clone(),
            Domain::Sort(sort) => self.sorts[*sort].name.clone(),
            Domain::Subset(member) => format!("set of {}", self.type_name(member)),
            Domain::Empty => return "none".to_owned(),
        };
        if ty.is_optional { name + "?" } else { name }
    }

    /// Formats a value of a finite type.
    pub fn constant_name(&self, ty: &Type, value: i64) -> String {
        match ty.domain {
            Domain::Bool => (value != 0).to_string(),
            Domain::Enumeration(_) => self.symbol(value).to_owned(),
            _ => value.to_string(),
        }
    }

    /// Formats a type as in a model.
    pub(crate) fn data_type_name(&self, ty: &DataType) -> String {
        match ty {
            DataType::Scalar(ty) => self.type_name(ty),
            DataType::Record(fields) => {
                let mut fields =
                    fields.iter().map(|(name, ty)| format!("{name}: {}", self.data_type_name(ty)));
                format!("{{{}}}", fields.join(", "))
            }
            DataType::Optional(content) => self.data_type_name(content) + "?",
            DataType::Set(Some(member)) => format!("set of {}", self.data_type_name(member)),
            DataType::Sequence(Some(element)) => format!("seq of {}", self.data_type_name(element)),
            DataType::Sequence(None) => "[]".to_owned(),
            DataType::Set(None) => "{}".to_owned(),
        }
    }

    /// Formats the scalar or the set that `indices` select, as in `log[i].term`.
    pub(crate) fn part_text(&self, variable: VariableId, indices: &[String]) -> String {
        if let Some(length) = self.length_of(variable) {
            let Elements { ty, cells } = &self.names.notation.sequences[&length];
            let (path, _) = &ty.leaves()[cells.iter().take_while(|cell| **cell != variable).count()];
            let (outer, position) = indices.split_at(indices.len() - 1);
            return format!("{}{}{path}", self.part_text(length, outer), subscript(position));
        }
        match self.names.notation.parts.get(&variable) {
            Some(part) => format!("{}{}{}", part.name, subscript(&indices[..part.dimensions]), part.path),
            None => format!("{}{}", self.variables[variable].name, subscript(indices)),
        }
    }

    /// Formats the member that `indices` describe, if `variable` stores a set.
    pub(crate) fn member_text(&self, variable: VariableId, indices: &[String]) -> Option<String> {
        let part = self.names.notation.parts.get(&variable)?;
        Some(part.member.as_ref()?.text(&mut indices[part.dimensions..].iter().cloned()))
    }

    /// Formats a read of `variable` as in a model, given the text of its owner and of all its indices: `n.log[i].term`,
    /// or `{src: a, dst: b} in net` for a [set](Protocol::is_set).
    pub fn place_text(&self, variable: VariableId, owner: Option<&str>, indices: &[String]) -> String {
        match (self.natural(&self.variables[variable].ty), owner) {
            (Some(natural), None) if variable == natural.zero => return "0".to_owned(),
            _ if let Some(value) = self.numeral_value(variable) => return value.to_string(),
            (Some(natural), Some(number)) if variable == natural.up => return format!("{number} + 1"),
            (Some(natural), Some(number)) if variable == natural.down => return format!("{number} - 1"),
            _ => {}
        }

        if self.is_history(variable) && !indices.is_empty() {
            return format!("{}({})", self.variables[variable].name, indices.join(", "));
        }

        let member = self.member_text(variable, indices).map(|member| member + " in ");
        let length = self.cells(variable).map(|_| "#".to_owned());
        let owner = owner.map(|owner| format!("{owner}."));
        let mut part = self.part_text(variable, indices);
        if let Some(optional) = part.strip_suffix(FLAG) {
            part = format!("{optional} != none");
        }
        member.into_iter().chain(length).chain(owner).chain([part]).collect()
    }

    /// Like [`Protocol::place_text`], with the tests and the placeholder of the optional values around the place.
    pub fn stored_text(&self, variable: VariableId, owner: Option<&str>, indices: &[String]) -> StoredText {
        let text = |id: VariableId| self.place_text(id, owner, &indices[..self.variables[id].indices.len()]);
        let ty = &self.variables[variable].ty;
        let placeholder = match self.unused_value(ty) {
            NONE if ty.ends().is_none() => "none".to_owned(),
            least => self.constant_name(ty, least),
        };

        let tests = self.enclosing_flags(variable).into_iter().map(text).collect();
        StoredText { place: text(variable), tests, placeholder }
    }

    /// Like [`Protocol::stored_text`], but a cell of a sequence also has the test that the sequence is long enough.
    fn guarded_text(&self, variable: VariableId, owner: Option<&str>, indices: &[String]) -> StoredText {
        let mut stored = self.stored_text(variable, owner, indices);
        if let Some(length) = self.length_of(variable)
            && let Some((position, address)) = indices.split_last()
        {
            let StoredText { place: length, mut tests, .. } = self.stored_text(length, owner, address);
            tests.push(format!("{position} < {length}"));
            stored.tests = tests.into_iter().chain(stored.tests).unique().collect();
        }
        stored
    }

    /// Returns the flags of the optional values that contain `variable`, from the outermost.
    fn enclosing_flags(&self, variable: VariableId) -> Vec<VariableId> {
        let Some(outermost) = self.enclosing_flag(variable) else { return Vec::new() };
        let path = format!("{}.", self.variables[variable].name);

        let mut flags = Vec::new();
        for (id, flag) in self.variables.enumerate().filter(|(id, _)| (outermost..variable).contains(id)) {
            if flag.name.strip_suffix(FLAG).is_some_and(|optional| path.starts_with(&format!("{optional}.")))
            {
                flags.push(id);
            }
        }
        flags
    }

    /// Whether [`Protocol::place_text`] has the precedence of a comparison, because `variable` is a set or a flag.
    pub fn is_written_as_test(&self, variable: VariableId) -> bool {
        self.is_set(variable) || self.variables[variable].name.ends_with(FLAG)
    }

    /// Whether only the encoding of numbers and sequences has `variable`, or a count has replaced it.
    pub fn is_auxiliary(&self, variable: VariableId) -> bool {
        self.is_arithmetic(variable)
            || self.length_of(variable).is_some()
            || self.counters.eliminated.contains(&variable)
    }

    /// Formats the type of a variable's values. The length of a sequence stands for the sequence, and a flag for its
    /// optional value.
    pub fn value_type_name(&self, variable: VariableId) -> String {
        if let Some(bound) = self.counters.bounds.get(&variable) {
            return format!("0..#{}", self.architecture.types[*bound].name);
        }
        if let Some(optional) = self.names.notation.optionals.get(&variable) {
            return self.data_type_name(optional);
        }
        if let Some(member) = self.names.notation.parts.get(&variable).and_then(|part| part.member.as_ref()) {
            return format!("set of {}", self.data_type_name(member));
        }
        match self.names.notation.sequences.get(&variable) {
            Some(elements) => format!("seq of {}", self.data_type_name(&elements.ty)),
            None => self.type_name(&self.variables[variable].ty),
        }
    }

    /// Groups the texts of an action's arguments into records. Returns the name and the text of each written parameter.
    pub fn written_arguments(&self, action: ActionId, arguments: Vec<String>) -> Vec<(&str, String)> {
        let mut arguments = arguments.into_iter();
        let lowered = &self.actions[action].parameters;
        match self.names.notation.parameters.get(&action) {
            Some(written) if arguments.len() == lowered.len() => {
                written.iter().map(|(name, ty)| (name.as_str(), ty.text(&mut arguments))).collect()
            }
            _ => lowered.iter().map(|parameter| parameter.name.as_str()).zip(arguments).collect(),
        }
    }
}
