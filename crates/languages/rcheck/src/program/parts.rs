//! Splits a property into conjuncts that each name only a few instances.
//!
//! `forall k : Client . φ` names every client, but each of its conjuncts names only one. Conjuncts that
//! differ by a permutation of instances have the same verdict, so only one of them is checked.

use paramcheck_base::index::Idx;
use paramcheck_temporal::formula::{Modality, Unary};
use rustc_hash::FxHashSet;

use crate::program::machine::number;
use crate::program::symmetry::Classes;
use crate::syntax::model::Proposition::{self, Observed, State};
use crate::syntax::model::{Comparison, Formula, InstanceId, MessageAtom, Observation, StateAtom, Term};

/// A conjunct of a property.
pub(super) struct Part {
    pub(super) formula: Formula,
    /// The members of classes that the conjunct distinguishes from the others.
    pub(super) named: Vec<InstanceId>,
}

/// Returns parts that all hold if and only if the formula does, sorted by the number of instances that they
/// name.
pub(super) fn parts(formula: &Formula, observations: &[Observation], classes: &Classes) -> Vec<Part> {
    let mut shapes = FxHashSet::default();
    let mut parts = Vec::new();
    for formula in conjuncts(formula) {
        let mut renamer =
            Renamer { classes, observations, met: Vec::new(), named: Vec::new(), names_all: false };
        let shape = formula.map(|atom| renamer.proposition(atom.clone()));
        if renamer.names_all {
            parts.push(Part { formula, named: classes.members.concat() });
        } else if shapes.insert(format!("{shape:?} {:?}", renamer.met)) {
            parts.push(Part { formula, named: renamer.named });
        }
    }
    parts.sort_by_key(|part| part.named.len());
    parts
}

/// Splits a formula into conjuncts. The recursion, here and below, is bounded by the height of formulas.
fn conjuncts(formula: &Formula) -> Vec<Formula> {
    let inside = |inner: &Formula| conjuncts(inner).into_iter().map(Box::new);
    match formula {
        Formula::And(all) => all.iter().flat_map(conjuncts).collect(),
        Formula::Atom(State(Term::All(all))) => {
            all.iter().flat_map(|part| conjuncts(&Formula::Atom(State(part.clone())))).collect()
        }
        Formula::Unary(operator @ (Unary::Globally | Unary::Next), inner) => {
            inside(inner).map(|inner| Formula::Unary(*operator, inner)).collect()
        }
        Formula::Observation(Modality::Box, observed, body) => {
            inside(body).map(|body| Formula::Observation(Modality::Box, observed.clone(), body)).collect()
        }
        other => vec![other.clone()],
    }
}

/// Renames instances to the first members of their classes, in the order in which a formula names them.
struct Renamer<'a> {
    classes: &'a Classes,
    observations: &'a [Observation],
    /// The observations of the formula, renamed.
    met: Vec<Observation>,
    named: Vec<InstanceId>,
    /// Whether the formula uses a participant of a step other than in a comparison with a constant.
    names_all: bool,
}

impl Renamer<'_> {
    fn instance(&mut self, instance: InstanceId) -> InstanceId {
        let has = |class: &[InstanceId], one: InstanceId| class.binary_search(&one).is_ok();
        let Some(class) = self.classes.members.iter().find(|class| has(class, instance)) else {
            return instance;
        };
        if !self.named.contains(&instance) {
            self.named.push(instance);
        }
        let earlier = self.named.iter().take_while(|other| **other != instance);
        class[earlier.filter(|other| has(class, **other)).count()]
    }

    fn proposition(&mut self, mut atom: Proposition) -> Proposition {
        match &mut atom {
            State(term) => self.condition(term),
            Observed(at) => {
                let mut renamed = self.observations[*at].clone();
                self.observation(&mut renamed);
                *at = self.met.len();
                self.met.push(renamed);
            }
        }
        atom
    }

    fn condition(&mut self, term: &mut Term<StateAtom>) {
        if let Term::Atom(StateAtom::Local(id, _) | StateAtom::Location(id) | StateAtom::Label(id, ..)) = term
        {
            *id = self.instance(*id);
        }
        for operand in term.operands_mut() {
            self.condition(operand);
        }
    }

    fn observation(&mut self, observation: &mut Observation) {
        match observation {
            Observation::Truth(_) => {}
            Observation::Atom(term) => self.of_message(term),
            Observation::Not(inner) | Observation::Addressed { body: inner, .. } => self.observation(inner),
            Observation::All(all) | Observation::Any(all) => {
                for part in all {
                    self.observation(part);
                }
            }
            Observation::Iff(left, right) => {
                self.observation(left);
                self.observation(right);
            }
        }
    }

    fn of_message(&mut self, term: &mut Term<MessageAtom>) {
        if let Term::Compare(Comparison::Equal | Comparison::NotEqual, left, right) = term
            && let (Term::Atom(atom), Term::Constant(value)) | (Term::Constant(value), Term::Atom(atom)) =
                (left.as_mut(), right.as_mut())
            && is_role(*atom)
            && let Ok(instance) = u32::try_from(*value)
        {
            *value = number(self.instance(InstanceId::new(instance as usize)).index());
            return;
        }
        self.names_all |= matches!(term, Term::Atom(atom) if is_role(*atom));
        for operand in term.operands_mut() {
            self.of_message(operand);
        }
    }
}

/// Whether the value of an atom is an instance that takes part in the step.
fn is_role(atom: MessageAtom) -> bool {
    match atom {
        MessageAtom::Sender
        | MessageAtom::Supplier
        | MessageAtom::Getter
        | MessageAtom::Producer
        | MessageAtom::Initiator => true,
        MessageAtom::Channel
        | MessageAtom::PointToPoint
        | MessageAtom::Message(_)
        | MessageAtom::SupplierProperty(_)
        | MessageAtom::Property(_) => false,
    }
}
