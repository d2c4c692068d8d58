//! Lowers the atoms of a SPEC one by one, for a client that interprets the quantifiers itself.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;

use super::context::Context;
use super::names::{self, Global, Names};
use super::observation;
use super::spec::{self, Bound, InstanceRef};
use crate::syntax::ast::{Expr, File};
use crate::syntax::model::{AgentId, InstanceId, Observation, StateAtom, System, Term};

/// The names of a file, and the variables that are bound at some point of a SPEC.
pub struct Resolver<'f> {
    context: Context<'f>,
    names: Names<'f>,
    system: &'f System,
    bound: Bound,
}

impl<'f> Resolver<'f> {
    /// Creates a resolver without bound variables. `system` has been lowered from `file`, and that parsed
    /// from `text`.
    pub fn new(file: &'f File, text: &'f str, system: &'f System) -> Self {
        let mut context = Context::new(text);
        let (_, names) = names::collect(&mut context, file);
        Resolver { context, names, system, bound: Vec::new() }
    }

    /// Whether a quantifier over `kinds` includes the instances of `agent`.
    pub(crate) fn ranges_over(&self, kinds: &[Ident], agent: AgentId) -> bool {
        kinds.iter().any(|kind| {
            self.names
                .global(&kind.text)
                .map_or(kind.text == "Agent", |global| global == Global::Agent(agent))
        })
    }

    /// Binds a variable to an instance of `agent`. The system need not have that instance.
    pub fn bind(&mut self, variable: &Ident, agent: AgentId, instance: InstanceId) {
        self.bound.push((variable.text.clone(), variable.span, InstanceRef { agent, instance }));
    }

    /// Removes the innermost bound variable.
    pub(crate) fn unbind(&mut self) {
        self.bound.pop();
    }

    /// Lowers a state condition.
    ///
    /// # Errors
    /// The condition is invalid, or too much has been lowered.
    pub(crate) fn condition(&mut self, expr: &Expr) -> Result<Term<StateAtom>, Diagnostic> {
        spec::condition(&mut self.context, &self.names, self.system, &self.bound, expr)
            .ok_or_else(|| self.error())
    }

    /// Lowers an observation.
    ///
    /// # Errors
    /// The observation is invalid, or too much has been lowered.
    pub(crate) fn observation(&mut self, expr: &Expr) -> Result<Observation, Diagnostic> {
        observation::lower(&mut self.context, &self.names, self.system, &self.bound, expr)
            .ok_or_else(|| self.error())
    }

    fn error(&mut self) -> Diagnostic {
        self.context.diagnostics.pop().expect("lowering reports its errors")
    }
}
