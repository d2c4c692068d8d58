//! Computes the first steps of a process term, by the process rules (thesis, Table 3.3).
//!
//! A term is the residual process of an agent. Guards and calls disappear with the first step, so there are
//! few terms, and the steps of each are computed once. A choice is resolved by its first step, not earlier.
//!
//! A term can have exponentially many first steps, so the work of listing them is bounded ([`Cut`]).

use indexmap::IndexSet;
use paramcheck_base::define_index;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use rustc_hash::{FxBuildHasher, FxHashMap};

use crate::syntax::model::{ActionId, GuardId, KindId, Process, ProcessId, System};

define_index! {
    /// An interned process term.
    pub struct TermId;
}

/// A residual process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Term {
    /// The terminated process.
    Done,
    /// A process that has not started.
    Process(ProcessId),
    /// A term, followed by the operands of a sequence starting at the given position.
    Then(TermId, ProcessId, usize),
    /// The interleaving of two or more terms.
    Parallel(Vec<TermId>),
}

/// A first step of a term.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Edge {
    /// The guards, outermost first, each with whether it must hold or must not hold.
    pub guards: Vec<(GuardId, bool)>,
    /// The action, or `None` for the silent step that skips the body of `=>`.
    pub action: Option<ActionId>,
    /// The residual process after the step.
    pub next: TermId,
}

/// The maximum work for the first steps of one term: processes visited, and edges created or changed.
const MAX_WORK: u64 = 1 << 20;
/// The work between two budget checks.
const WORK_PER_CHECK: u64 = 32;
/// The maximum nesting depth of the operators around a step, with calls replaced by their definitions. It
/// bounds the recursion depth.
pub(crate) const MAX_DEPTH: usize = 12_000;

/// The reason why a list of steps is incomplete.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cut {
    /// There are too many steps, or they are nested too deeply.
    TooMany,
    /// The budget is exhausted.
    Stopped(Stop),
}

/// The terms encountered so far, with their cached steps.
#[derive(Debug)]
pub(crate) struct Control<'a> {
    system: &'a System,
    terms: IndexSet<Term, FxBuildHasher>,
    edges: FxHashMap<TermId, Vec<Edge>>,
    pub(super) budget: Budget,
    /// The work done so far, and the value at which the current listing gives up.
    work: u64,
    max_work: u64,
}

impl<'a> Control<'a> {
    /// Creates an empty set of terms. Steps are listed within `budget`.
    pub(crate) fn new(system: &'a System, budget: &Budget) -> Self {
        let (terms, edges) = Default::default();
        Control { system, terms, edges, budget: budget.clone(), work: 0, max_work: 0 }
    }

    /// Returns the work done so far: processes visited, and edges created or changed.
    pub(super) fn work(&self) -> u64 {
        self.work
    }

    /// Returns the initial term of the agents of type `kind`.
    pub(crate) fn initial(&mut self, kind: KindId) -> TermId {
        let body = self.system.definitions[self.system.kinds[kind].behavior].body;
        self.process(body)
    }

    fn term(&mut self, term: Term) -> TermId {
        TermId::new(self.terms.insert_full(term).0)
    }

    /// Interns `process` as a term, after replacing a call by its definition.
    fn process(&mut self, mut process: ProcessId) -> TermId {
        while let Process::Call(definition) = self.system.processes[process] {
            process = self.system.definitions[definition].body;
        }
        self.term(Term::Process(process))
    }

    /// Whether `term` has terminated.
    pub(crate) fn is_done(&self, term: TermId) -> bool {
        self.terms[term.index()] == Term::Done
    }

    /// Lists the first steps of `term`.
    ///
    /// # Errors
    /// There are too many steps, or the budget is exhausted.
    pub(crate) fn edges(&mut self, term: TermId) -> Result<Vec<Edge>, Cut> {
        self.max_work = self.work + MAX_WORK;
        self.cached(term, 0)
    }

    fn spend(&mut self, work: usize, depth: usize) -> Result<(), Cut> {
        let before = self.work;
        self.work += work as u64;
        if self.work > self.max_work || depth > MAX_DEPTH {
            return Err(Cut::TooMany);
        }
        if before / WORK_PER_CHECK != self.work / WORK_PER_CHECK {
            self.budget.check().map_err(Cut::Stopped)?;
        }
        Ok(())
    }

    fn cached(&mut self, term: TermId, depth: usize) -> Result<Vec<Edge>, Cut> {
        if let Some(edges) = self.edges.get(&term) {
            return Ok(edges.clone());
        }
        self.spend(1, depth)?;
        let edges = match self.terms[term.index()].clone() {
            Term::Done => Vec::new(),
            Term::Process(process) => self.first(process, depth)?,
            Term::Then(first, sequence, from) => {
                let edges = self.cached(first, depth + 1)?;
                self.followed(edges, sequence, from)?
            }
            Term::Parallel(parts) => self.interleaved(&parts, depth + 1)?,
        };
        self.edges.insert(term, edges.clone());
        Ok(edges)
    }

    fn first(&mut self, mut process: ProcessId, depth: usize) -> Result<Vec<Edge>, Cut> {
        self.spend(1, depth)?;
        let system = self.system;
        loop {
            return Ok(match &system.processes[process] {
                Process::Nil => Vec::new(),
                Process::Act(action) => {
                    vec![Edge { guards: Vec::new(), action: Some(*action), next: self.term(Term::Done) }]
                }

                Process::Call(definition) => {
                    self.spend(1, depth)?;
                    process = system.definitions[*definition].body;
                    continue;
                }

                Process::Choice(parts) => {
                    let mut edges = Vec::new();
                    for part in parts {
                        edges.extend(self.first(*part, depth + 1)?);
                    }
                    edges
                }
                Process::Sequence(parts) => {
                    let Some(part) = parts.first() else { return Ok(Vec::new()) };
                    let edges = self.first(*part, depth + 1)?;
                    self.followed(edges, process, 1)?
                }
                Process::Parallel(parts) => {
                    let parts: Vec<TermId> = parts.iter().map(|part| self.process(*part)).collect();
                    self.interleaved(&parts, depth + 2)?
                }

                Process::Guarded { guard, is_conditional, body } => {
                    let mut edges = self.first(*body, depth + 1)?;
                    self.spend(edges.len(), depth)?;
                    for edge in &mut edges {
                        edge.guards.insert(0, (*guard, true));
                    }
                    if *is_conditional {
                        let next = self.term(Term::Done);
                        edges.push(Edge { guards: vec![(*guard, false)], action: None, next });
                    }
                    edges
                }
            });
        }
    }

    /// Appends the operands of `sequence`, starting at position `from`, to the residual process of each edge.
    fn followed(&mut self, mut edges: Vec<Edge>, sequence: ProcessId, from: usize) -> Result<Vec<Edge>, Cut> {
        for edge in &mut edges {
            self.spend(1 + edge.guards.len() / 8, 0)?;
            edge.next = self.then(edge.next, sequence, from);
        }
        Ok(edges)
    }

    fn then(&mut self, first: TermId, sequence: ProcessId, from: usize) -> TermId {
        let Process::Sequence(parts) = &self.system.processes[sequence] else { return first };
        match parts.get(from) {
            None => first,
            Some(part) if self.is_done(first) => {
                let part = self.process(*part);
                self.then(part, sequence, from + 1)
            }
            Some(_) => self.term(Term::Then(first, sequence, from)),
        }
    }

    fn interleaved(&mut self, parts: &[TermId], depth: usize) -> Result<Vec<Edge>, Cut> {
        let mut all = Vec::new();
        for (position, part) in parts.iter().enumerate() {
            for mut edge in self.cached(*part, depth)? {
                self.spend(1 + (parts.len() + edge.guards.len()) / 8, depth)?;
                let mut left = parts.to_vec();
                left[position] = edge.next;
                left.retain(|term| !self.is_done(*term));
                edge.next = match left.as_slice() {
                    [] => self.term(Term::Done),
                    [only] => *only,
                    _ => self.term(Term::Parallel(left)),
                };
                all.push(edge);
            }
        }
        Ok(all)
    }
}
