//! Names for large shared subexpressions.

use paramcheck_base::index::{Idx, IndexVec};
use rustc_hash::FxHashMap;

use super::bounds::{ANY, BOOLEAN};
use super::{Definition, DefinitionId, Expression, Reference};
use crate::triple::Structure;

/// There are too many definitions, or one is too large.
#[derive(Clone, Copy, Debug)]
pub struct TooLarge;

/// The size, in subexpressions, from which an expression is named.
const LARGE: usize = 16;
/// The maximum number of definitions.
const MAX_DEFINITIONS: usize = 20_000;
/// The maximum total size of all definitions, in subexpressions.
const MAX_PARTS: usize = 2_000_000;
/// The factor by which interpreted commands may exceed these limits.
const INTERPRETED_ROOM: usize = 16;

/// A builder for the definitions of a structure.
pub struct Definitions {
    /// The structure, with all its variables and arrays already declared.
    pub structure: Structure,
    /// Whether all expressions stay inline.
    is_inlined: bool,
    known: FxHashMap<Expression, DefinitionId>,
    parts: usize,
    /// The factor by which the limits are raised.
    room: usize,
}

impl Definitions {
    /// Starts from a structure without definitions.
    pub fn new(structure: Structure) -> Definitions {
        Definitions { structure, is_inlined: false, known: FxHashMap::default(), parts: 0, room: 1 }
    }

    /// Like [`Definitions::new`], with the higher limits of commands that are interpreted and not printed.
    pub fn for_commands(structure: Structure) -> Definitions {
        Definitions { room: INTERPRETED_ROOM, ..Definitions::new(structure) }
    }

    /// Definitions that name nothing, for expressions that must be self-contained.
    pub fn inlined() -> Definitions {
        Definitions { is_inlined: true, ..Definitions::new(Structure::default()) }
    }

    /// Names an expression if it is large.
    ///
    /// # Errors
    /// The definitions exceed their limits.
    pub fn shared(&mut self, expression: Expression) -> Result<Expression, TooLarge> {
        if expression.size() < LARGE {
            return Ok(expression);
        }
        let number = self.structure.definitions.len();
        self.named(&format!("value_{number}"), expression)
    }

    /// Names an expression, unless it is tiny. Equal expressions share one definition.
    ///
    /// # Errors
    /// The definitions exceed their limits.
    pub fn named(&mut self, name: &str, expression: Expression) -> Result<Expression, TooLarge> {
        let parts = expression.size();
        if self.is_inlined && parts > MAX_PARTS {
            return Err(TooLarge);
        }
        if parts < 3 || self.is_inlined {
            return Ok(expression);
        }

        let is_condition = expression.is_condition();
        let by =
            |id| Expression::Atom(if is_condition { Reference::Truth(id) } else { Reference::Defined(id) });
        if let Some(id) = self.known.get(&expression) {
            return Ok(by(*id));
        }

        self.parts += parts;
        if self.parts > self.room * MAX_PARTS
            || self.structure.definitions.len() >= self.room * MAX_DEFINITIONS
        {
            return Err(TooLarge);
        }
        let bounds = match is_condition {
            true => BOOLEAN,
            false if self.room == INTERPRETED_ROOM => {
                self.structure.estimate(&expression).map_or(ANY, |estimate| estimate.value)
            }
            false if self.structure.is_unbounded() => ANY,
            false => self.structure.estimate(&expression).ok_or(TooLarge)?.extent,
        };

        let definition = Definition { name: name.to_owned(), value: expression.clone(), bounds };
        let id = self.structure.definitions.push(definition);
        self.known.insert(expression, id);
        Ok(by(id))
    }

    /// Returns the structure, without the definitions that neither its triples, its fault nor `others` use.
    pub fn finish(mut self, others: Vec<&mut Expression>) -> Structure {
        let mut definitions = std::mem::take(&mut self.structure.definitions);
        let mut roots = others;
        roots.extend(&mut self.structure.fault);
        for triple in self.structure.triples.iter_mut() {
            roots.push(&mut triple.guard);
            roots.extend(triple.assignments.iter_mut().map(|assignment| &mut assignment.value));
        }
        let mut is_used = vec![false; definitions.len()];
        for root in &mut roots {
            each_definition(root, &mut |id| is_used[id.index()] = true);
        }
        for id in definitions.indices().rev() {
            if is_used[id.index()] {
                each_definition(&mut definitions[id].value, &mut |id| is_used[id.index()] = true);
            }
        }
        let mut renumbered: IndexVec<DefinitionId, DefinitionId> = IndexVec::new();
        for (definition, is_used) in definitions.iter_mut().zip(is_used) {
            renumbered.push(DefinitionId::new(self.structure.definitions.len()));
            if is_used {
                each_definition(&mut definition.value, &mut |id| *id = renumbered[*id]);
                self.structure.definitions.push(definition.clone());
            }
        }
        for root in roots {
            each_definition(root, &mut |id| *id = renumbered[*id]);
        }
        self.structure
    }
}

fn each_definition(expression: &mut Expression, each: &mut dyn FnMut(&mut DefinitionId)) {
    expression.atoms_mut(&mut |reference| match reference {
        Reference::Defined(id) | Reference::Truth(id) => each(id),
        Reference::Element(_, index) => each_definition(index, each),
        Reference::Variable(_) | Reference::At(..) => {}
    });
}
