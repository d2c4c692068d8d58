//! Formats the types, values and places of a lowered protocol in the notation of its text.

pub mod expression;

use itertools::Itertools;
use paramcheck_text::value::Value;

use crate::model::notation::{DataType, Elements, Parameter};
use crate::model::variants::Flat;
use crate::model::{ActionId, Domain, FLAG, Initial, Local, NONE, Override, Protocol, Type, VariableId};

/// Formats indices in brackets, unless there are none.
pub(crate) fn subscript(indices: &[String]) -> String {
    if indices.is_empty() { String::new() } else { format!("[{}]", indices.join(", ")) }
}

/// The notation for the value that a lowered variable stores. If it is a part of an absent optional value, it stores a
/// placeholder, which the model cannot read. So does a field that the stored variant lacks.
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

    /// Like [`StoredText::assuming`], for the condition that the stored tag is one of some `variants`.
    pub fn is_among(&self, variants: &[&str], known: &[String]) -> String {
        let test = variant_test(&self.place, variants);
        let open = self.tests.iter().filter(|test| !known.contains(test)).join(" & ");

        // `is` is false of `none`, for which the placeholder is stored.
        if !open.is_empty() && variants.contains(&self.placeholder.as_str()) {
            format!("({open} => {test})")
        } else if open.is_empty() || open == format!("{} != none", self.place) {
            test
        } else {
            format!("({open} & {test})")
        }
    }
}

/// Formats the condition that `value` has one of some `variants`. It binds at least as tightly as a comparison.
fn variant_test(value: &str, variants: &[&str]) -> String {
    match variants {
        [] => "false".to_owned(),
        [only] => format!("{value} is {only}"),
        _ => format!("({})", variants.iter().map(|variant| format!("{value} is {variant}")).join(" | ")),
    }
}

impl Flat {
    /// Like [`DataType::text`], with the name of the variant.
    pub(crate) fn text(&self, leaves: &mut dyn Iterator<Item = String>) -> String {
        self.value(&mut leaves.map(Value::Text)).to_string()
    }
}

impl DataType {
    /// Formats a value, taking the text of each leaf from `leaves`.
    pub(crate) fn text(&self, leaves: &mut dyn Iterator<Item = String>) -> String {
        self.value(&mut leaves.map(Value::Text)).to_string()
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

    /// Writes the atom with the brackets at this position of the overrides, such as `Node[root = true]`. If several atoms
    /// look the same, they are numbered in the order of the text.
    pub fn mark_name(&self, mark: usize) -> Option<String> {
        let text = self.brackets(&self.overrides[mark])?;
        let mut alike = self
            .overrides
            .iter()
            .positions(|other| self.brackets(other).as_ref() == Some(&text))
            .collect_vec();
        if alike.len() == 1 {
            return Some(text);
        }
        alike.sort_by_key(|other| self.overrides[*other].span.start);
        let number = alike.iter().position(|other| *other == mark)? + 1;
        Some(format!("{text} (occurrence {number})"))
    }

    /// Returns `None` for the brackets of a value sort, which the user has not written.
    fn brackets(&self, brackets: &Override) -> Option<String> {
        let mut owner = None;
        let mut values = Vec::new();
        for (id, initial) in &brackets.values {
            let variable = &self.variables[*id];
            let value = match initial {
                Initial::Any => "any".to_owned(),
                Initial::OneOf(all) => {
                    all.iter().map(|value| self.constant_name(&variable.ty, *value)).join(" | ")
                }
                Initial::Owner => "self".to_owned(),
                Initial::Number(number) => number.to_string(),
                Initial::Neighbor(_) => return None,
            };
            owner = variable.owner;
            values.push(if self.is_state(*id) { value } else { format!("{} = {value}", variable.name) });
        }
        Some(format!("{}[{}]", self.architecture.types[owner?].name, values.join(", ")))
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
            DataType::Variant(ty) => match ty.only_variant() {
                Some(variant) => format!("{}.{}", ty.declared.name, variant.name),
                None => ty.declared.name.clone(),
            },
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

    /// Like [`Protocol::part_text`], but names the whole set if `variable` is a part of a set of variants.
    pub(crate) fn whole_text(&self, variable: VariableId, indices: &[String]) -> String {
        self.without_variant(variable, &self.part_text(variable, indices)).to_owned()
    }

    /// Returns the name of the declared variable or field that `variable` stands for, without a flag or a variant.
    pub fn written_name(&self, variable: VariableId) -> &str {
        self.without_variant(variable, &self.variables[variable].name).trim_end_matches(FLAG)
    }

    /// Removes the name of the variant from a `path` to `variable`, if that is one of several parts of a set.
    fn without_variant<'t>(&self, variable: VariableId, path: &'t str) -> &'t str {
        match path.rsplit_once('.') {
            Some((whole, _)) if self.set_parts(variable).len() > 1 => whole,
            _ => path,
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
        let mut part = self.whole_text(variable, indices);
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

        let mut tests = self.enclosing_flags(variable).into_iter().map(text).collect_vec();
        if let Some((tag, variants)) = self.enclosing_tag(variable).zip(self.variants_with(variable)) {
            tests.push(variant_test(
                &text(tag),
                &variants.iter().map(|variant| variant.name.as_str()).collect_vec(),
            ));
        }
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
    pub(crate) fn enclosing_flags(&self, variable: VariableId) -> Vec<VariableId> {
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
        if let Some(composite) = self.composite_type(variable) {
            return self.data_type_name(composite);
        }
        if let Some(set) = self.variant_set(variable) {
            return format!("set of {}", self.data_type_name(&set.member.clone().into()));
        }
        if let Some(member) = self.names.notation.parts.get(&variable).and_then(|part| part.member.as_ref()) {
            return format!("set of {}", self.data_type_name(&member.ty));
        }
        match self.names.notation.sequences.get(&variable) {
            Some(elements) => format!("seq of {}", self.data_type_name(&elements.ty)),
            None => self.type_name(&self.variables[variable].ty),
        }
    }

    /// Returns the name of an action. That of one of several [cases](Protocol::cases) also has the variants and the values
    /// that distinguish it, as in `on_message(reply {id: _})`.
    pub fn case_name(&self, id: ActionId) -> String {
        let name = &self.actions[id].name;
        if self.cases(id).count() == 1 {
            return name.clone();
        }

        let written = self.written_arguments(id, self.fixed_arguments(id));
        format!("{name}({})", written.iter().map(|(_, text)| text).join(", "))
    }

    /// Returns the parameters of an action as they are declared, as in `m: Msg`. Those of a transition begin with `self`.
    pub fn written_parameters(&self, id: ActionId) -> Vec<String> {
        let written = self.names.notation.parameters.get(&id).into_iter().flatten();
        written
            .map(|Parameter { name, declared, .. }| format!("{name}: {}", self.data_type_name(declared)))
            .collect()
    }

    /// Returns a text for each parameter of an action: its value if all steps have the same, and otherwise `_`.
    pub fn fixed_arguments(&self, id: ActionId) -> Vec<String> {
        let fixed = self.names.notation.arguments.get(&id);
        let mut texts = Vec::new();
        for (position, Local { ty, .. }) in self.actions[id].parameters.iter().enumerate() {
            let only = if let Domain::Enumeration(values) = &ty.domain {
                values.iter().exactly_one().ok()
            } else {
                None
            };
            let value = fixed.and_then(|values| values[position]).or(only.copied());
            texts.push(value.map_or("_".to_owned(), |value| self.constant_name(ty, value)));
        }
        texts
    }

    /// Returns the variants with fields among the parameters of an action, each with the position of its first field.
    pub fn parameter_variants(&self, action: ActionId) -> Vec<(usize, &str)> {
        let mut variants = Vec::new();
        let mut position = 0;
        for Parameter { flat, .. } in self.names.notation.parameters.get(&action).into_iter().flatten() {
            variants.extend(flat.variant.as_deref().map(|variant| (position, variant)));
            position += flat.ty.leaves().len();
        }
        variants
    }

    /// Groups the texts of an action's arguments into records. Returns the name and the text of each written parameter.
    pub fn written_arguments(&self, action: ActionId, arguments: Vec<String>) -> Vec<(&str, String)> {
        let mut arguments = arguments.into_iter();
        let lowered = &self.actions[action].parameters;
        match self.names.notation.parameters.get(&action) {
            Some(written) if arguments.len() == lowered.len() => written
                .iter()
                .map(|Parameter { name, flat, .. }| (name.as_str(), flat.text(&mut arguments)))
                .collect(),
            _ => lowered.iter().map(|parameter| parameter.name.as_str()).zip(arguments).collect(),
        }
    }
}
