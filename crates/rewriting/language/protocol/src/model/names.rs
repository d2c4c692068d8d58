//! The symbol tables. Lowering fills them, and reads them again for each property that is defined later.

use std::collections::BTreeSet;

use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_syntax::ast;
use paramcheck_rewriting_syntax::ast::data::Shape;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use super::notation::{DataType, Notation};
use super::{Initial, Local, Protocol, Variable};
use super::{LinkId, SymbolId, VariableId};

/// The symbol tables of a protocol.
#[derive(Clone, Debug, Default)]
pub struct Names {
    /// The shape from which the rules were generated, if there is one.
    pub(crate) shape: Option<Shape>,
    /// The result of [`ast::Model::condition_names`].
    pub(crate) conditions: BTreeSet<String>,
    pub(crate) constants: Constants,
    /// The names that expressions can use anywhere, each with its first declaration.
    pub(crate) globals: FxHashMap<String, (Global, Span)>,
    /// The global names that a slice has omitted. A printed lemma must not hide them, so that it fits the whole model.
    pub(crate) omitted: FxHashSet<String>,
    /// The variables of the component types, by name.
    pub(crate) fields: FxHashMap<String, Vec<VariableId>>,
    pub(crate) types: FxHashMap<String, DataType>,
    /// The declared type of each variable, by the first of the consecutive variables that it is lowered to.
    pub(crate) declared: FxHashMap<VariableId, DataType>,
    /// The variables that a block reads after it has assigned them. The lowered block need not read them.
    pub(crate) forwarded: Vec<VariableId>,
    pub(crate) notation: Notation,
    /// The error in each invalid type, variable or definition. It is empty once lowering has succeeded.
    pub(crate) invalid: FxHashMap<String, Diagnostic>,
    /// The `final when` conditions, which `deadlock` excludes.
    pub(crate) termination: Vec<ast::data::Expression>,
    /// The condition that all components have finished, before its encoding, if any has a `final when`.
    pub(crate) all_finished: Option<super::Expr>,
    pub(crate) links: FxHashMap<String, LinkId>,
    /// The error conditions, which properties can use as operands.
    pub(crate) errors: FxHashMap<String, NamedCondition>,
}

/// The meaning of a global name.
#[derive(Clone, Debug)]
pub(crate) enum Global {
    Constant(i64),
    Variable(VariableId),
    Symbol(SymbolId),
    /// A variant of the type with this name.
    Variant(SymbolId, String),
    Definition(Box<ast::data::Definition>),
    Procedure(Box<ast::data::Procedure>),
}

/// The definition of a safety property.
#[derive(Clone, Debug)]
pub(crate) enum NamedCondition {
    Expression(ast::data::Safety),
    /// `critical`, or a group of `forbid` patterns.
    Formula(ErrorFormula),
}

impl Protocol {
    /// Returns the values of the constants with which the protocol was lowered.
    pub fn constants(&self) -> &Constants {
        &self.names.constants
    }

    /// Declares a shared variable that is named after `local`, and starts with any value of its type.
    pub fn add_arbitrary(&mut self, local: &Local) -> VariableId {
        let mut name = local.name.replace(|character: char| !character.is_alphanumeric(), "_");
        while self.declares(&name) {
            name.push('_');
        }

        let span = Span::default();
        let id = self.variables.push(Variable {
            name: name.clone(),
            owner: None,
            indices: Vec::new(),
            ty: local.ty.clone(),
            initial: Initial::Any,
            span,
        });
        self.names.globals.insert(name, (Global::Variable(id), span));
        self.names.declared.insert(id, DataType::Scalar(local.ty.clone()));
        id
    }
}
