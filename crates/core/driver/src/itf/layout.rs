//! The nesting of a state. A trace has one variable for `Node#1.log[2].term`, but ITF has a map `Node` of records, whose field
//! `log` is a map of records. The layout is the tree of all [paths](Variable::path). It omits internal variables.

use paramcheck_interface::{Change, Field, Selector, Value, Variable};
use rustc_hash::FxHashMap;

/// A record or a map. The whole state is a record.
#[derive(Default)]
pub(crate) struct Layout {
    /// The parts. Their selectors are all names, or all indices.
    pub(super) parts: Vec<(Selector, Part)>,
    /// The position of each part, by the text of its selector.
    positions: FxHashMap<String, usize>,
}

pub(super) enum Part {
    /// The variable with this index.
    Variable(usize),
    Nested(Layout),
}

/// A name or an index in a log that the layout lacks.
pub(crate) struct Missing {
    /// The path, as in `Node[Node#9]`.
    pub(crate) name: String,
    /// The last selector, if it is an index.
    pub(crate) index: Option<Value>,
    /// The selectors that are possible in its place.
    pub(crate) known: Vec<String>,
}

impl Layout {
    pub(crate) fn new(variables: &[Variable]) -> Layout {
        let mut layout = Layout::default();
        for (index, variable) in variables.iter().enumerate().filter(|(_, variable)| !variable.internal) {
            // A variable of R-CHECK may be called `state`, for example. It then gets its full name.
            if !layout.insert(&path(variable), index) {
                layout.insert(&[Selector::Name(variable.to_string())], index);
            }
        }
        layout
    }

    pub(super) fn is_map(&self) -> bool {
        matches!(self.parts.first(), Some((Selector::Index(_), _)))
    }

    /// Adds a variable. Returns `false` if its place is taken.
    fn insert(&mut self, path: &[Selector], variable: usize) -> bool {
        let Some((first, rest)) = path.split_first() else { return false };
        if !self.parts.is_empty() && self.is_map() != matches!(first, Selector::Index(_)) {
            return false;
        }

        let position = *self.positions.entry(first.to_string()).or_insert(self.parts.len());
        if position == self.parts.len() {
            let part =
                if rest.is_empty() { Part::Variable(variable) } else { Part::Nested(Layout::default()) };
            self.parts.push((first.clone(), part));
            if rest.is_empty() {
                return true;
            }
        }
        match &mut self.parts[position].1 {
            Part::Variable(_) => false,
            Part::Nested(inner) => inner.insert(rest, variable),
        }
    }

    /// Returns the value of each variable that a `state` of a log gives.
    pub(crate) fn resolve(&self, state: &[Field]) -> Result<Vec<Change>, Box<Missing>> {
        let mut values = Vec::new();
        for Field { name, value } in state {
            self.resolve_part("", &Value::Text(name.clone()), value, &mut values)?;
        }
        Ok(values)
    }

    /// Appends the values in the part with this `key`. `outer` is the path of this layout.
    fn resolve_part(
        &self,
        outer: &str,
        key: &Value,
        given: &Value,
        values: &mut Vec<Change>,
    ) -> Result<(), Box<Missing>> {
        let name = || match outer {
            "" => key.to_string(),
            _ if self.is_map() => format!("{outer}[{key}]"),
            _ => format!("{outer}.{key}"),
        };
        let inner = match self.part(key) {
            None => {
                let index = self.is_map().then(|| key.clone());
                return Err(Box::new(Missing { name: name(), index, known: self.selectors() }));
            }
            Some(Part::Variable(variable)) => {
                values.push(Change { variable: *variable, value: given.clone() });
                return Ok(());
            }
            Some(Part::Nested(inner)) => inner,
        };

        let name = name();
        let Some(pairs) = inner.pairs(given) else {
            return Err(Box::new(Missing { name, index: None, known: inner.selectors() }));
        };
        pairs.iter().try_for_each(|[key, value]| inner.resolve_part(&name, key, value, values))
    }

    fn part(&self, key: &Value) -> Option<&Part> {
        let is_denoted = |(selector, _): &&(Selector, Part)| matches!(selector, Selector::Index(index) if key.denotes(index));
        match self.positions.get(&key.to_string()) {
            Some(position) => Some(&self.parts[*position].1),
            None => self.parts.iter().find(is_denoted).map(|(_, part)| part),
        }
    }

    /// Splits the value that is given for this layout into keys and values. It is an object, a `#map`, or a whole array.
    fn pairs(&self, given: &Value) -> Option<Vec<[Value; 2]>> {
        let mut pairs = Vec::new();
        match given {
            Value::Record(fields) if let Some(listed) = Field::find(fields, "#map") => {
                for pair in listed.as_sequence()?.iter() {
                    pairs.push(pair.as_sequence()?.to_vec().try_into().ok()?);
                }
            }
            Value::Record(fields) => {
                pairs.extend(
                    fields.iter().map(|field| [Value::Text(field.name.clone()), field.value.clone()]),
                );
            }
            Value::Sequence(elements) if self.is_map() && elements.len() == self.parts.len() => {
                let keys = self.selectors().into_iter().map(Value::Text);
                pairs.extend(keys.zip(elements.iter().cloned()).map(<[Value; 2]>::from));
            }
            _ => return None,
        }
        Some(pairs)
    }

    pub(super) fn selectors(&self) -> Vec<String> {
        self.parts.iter().map(|(selector, _)| selector.to_string()).collect()
    }
}

/// Returns the path of a variable, or else its agent and its name.
fn path(variable: &Variable) -> Vec<Selector> {
    if !variable.path.is_empty() {
        return variable.path.clone();
    }
    let names = [variable.agent.as_str(), variable.name.as_deref().unwrap_or(Variable::STATE)];
    names.into_iter().filter(|name| !name.is_empty()).map(|name| Selector::Name(name.to_owned())).collect()
}
