//! A protocol in the form that inference works on: one layout for all small instances, and numbers as they are written.
//!
//! A state is a row of bytes. A set of records stores only its members, so a query or a sample pays for the two messages
//! in flight, and not for the thousand possible ones:
//!
//! ```text
//! shape  #Client  limit of Serial  serial[0..4]  requests
//!   7       2           3           1  0  0  0   1  (0, 1)  (_, _) …
//! ```
//!
//! `types` and `fields` describe the values and the variables. `compile` turns expressions into the `node`s that `evaluate`
//! runs, and names their quantified parts by `definitions`. `shapes` adds the instances, with their links and interactions.

pub(crate) mod compile;
pub(crate) mod definitions;
pub(crate) mod evaluate;
pub(crate) mod fields;
pub(crate) mod node;
pub(crate) mod shapes;
pub(crate) mod types;

use std::collections::BTreeSet;

use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_clauses::effort::Effort;
use paramcheck_rewriting_protocol::model::{self as source, Protocol};
use paramcheck_rewriting_rules::component::TypeId;
use rustc_hash::FxHashMap;

use self::compile::{Compiler, Origin};
use self::definitions::{Provenance, Threshold};
use self::fields::{Field, FieldId};
use self::node::{Binder, Node, Statement};
use self::shapes::{Shape, ShapeId};
use self::types::{MAX_VALUE, Type, TypeRef};

define_index! {
    /// A step of a [`Model`].
    pub(crate) struct StepId;
}

/// A state of some small instance.
pub(crate) type State = [i8];

/// The reason why inference does not apply to a model or a property, as a noun phrase.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unsupported(pub &'static str);

/// An action, or an interaction of a rule.
pub(crate) struct Step {
    pub(crate) name: String,
    /// The parameters, with the conjuncts of the guard.
    pub(crate) guard: Binder,
    pub(crate) block: Vec<Statement>,
    pub(crate) assigned: BTreeSet<FieldId>,
}

/// A compiled protocol.
pub(crate) struct Model<'a> {
    pub(crate) protocol: &'a Protocol,
    /// The counter of all work on the model.
    pub(crate) effort: Effort,
    pub(crate) types: IndexVec<TypeRef, Type>,
    /// The variables of the protocol, with the same ids, and then the relations and the definitions.
    pub(crate) fields: IndexVec<FieldId, Field>,
    pub(crate) steps: IndexVec<StepId, Step>,
    /// The assumptions and the `init` conditions.
    pub(crate) initial: Vec<Node>,
    pub(crate) shapes: IndexVec<ShapeId, Shape>,
    /// The quorums that the model compares counts with.
    pub(crate) thresholds: Vec<Threshold>,
    pub(crate) provenances: Vec<Provenance>,
    /// The component types that the model counts.
    pub(crate) counted: BTreeSet<TypeId>,
    /// The field of each definition, by its body.
    definitions: FxHashMap<(Vec<TypeRef>, Node), FieldId>,
    /// The length of a state.
    pub(crate) width: usize,
    /// The greatest number of each component type that a state can store.
    greatest: IndexVec<TypeId, types::Value>,
}

/// Returns the position in a state of the size of a component type, or of the limit of a type of numbers. A quantifier
/// stops at that limit, which exceeds all stored numbers.
pub(crate) fn size_position(ty: TypeId) -> usize {
    1 + ty.index()
}

impl<'a> Model<'a> {
    /// Compiles the actions and the initial conditions. The model has no instances [yet](Model::add_shapes).
    pub(crate) fn new(protocol: &'a Protocol, budget: &Budget) -> Result<Self, Unsupported> {
        if protocol.has_value_sorts() && protocol.value_sorts.ideal.is_none() {
            return Err(Unsupported("a translated model"));
        } else if protocol.symbols.len() > MAX_VALUE as usize {
            return Err(Unsupported("that number of enumeration values"));
        }

        let mut model = Model {
            protocol,
            effort: Effort::new(budget),
            types: IndexVec::new(),
            fields: IndexVec::new(),
            steps: IndexVec::new(),
            initial: Vec::new(),
            shapes: IndexVec::new(),
            thresholds: Vec::new(),
            provenances: Vec::new(),
            counted: BTreeSet::new(),
            definitions: FxHashMap::default(),
            width: 0,
            greatest: IndexVec::new(),
        };
        model.type_of(&source::Type::BOOL);
        model.add_variables()?;

        for (id, action) in protocol.actions.enumerate() {
            let mut compiler = Compiler::new(&mut model, Origin::Model);
            let step = compiler.action(&action.name, &action.parameters, protocol.ideal_body(id))?;
            model.add_step(step);
        }

        let initial =
            if protocol.has_value_sorts() { &protocol.value_sorts.ideal_initial } else { &protocol.initial };
        for condition in initial.iter().flat_map(source::Expr::conjuncts) {
            let node = Compiler::new(&mut model, Origin::Plain).node(condition)?;
            model.initial.push(node);
        }
        Ok(model)
    }

    fn add_step(&mut self, step: Step) {
        self.provenances.extend(definitions::provenances(&step));
        self.steps.push(step);
    }

    /// Whether no step changes the value of `node`.
    pub(crate) fn is_rigid(&self, node: &Node) -> bool {
        !node.reads(&|field| self.fields[field].is_assigned)
    }
}
