//! A property as a conjunction of parts that each name few instances.
//!
//! `forall k : Client . φ` names every client, but each of its conjuncts only one. And conjuncts that differ by
//! an exchange of instances have the same answer, so one of them is enough.

use paramcheck_rcheck::model::{Comparison, Formula, MessageAtom, Observation, StateAtom, Term};
use paramcheck_text::index::Idx;
use rustc_hash::FxHashSet;

use crate::machine::number;
use crate::symmetry::Classes;

/// A conjunct of a property.
pub(super) struct Part {
    pub(super) formula: Formula,
    /// The members of classes that it tells from the others.
    pub(super) named: Vec<usize>,
}

/// Parts that all hold if and only if the formula does; first those that name the fewest instances.
pub(super) fn parts(formula: &Formula, observations: &[Observation], classes: &Classes) -> Vec<Part> {
    let mut shapes = FxHashSet::default();
    let mut parts = Vec::new();
    for formula in conjuncts(formula) {
        let mut renamer =
            Renamer { classes, observations, met: Vec::new(), named: Vec::new(), names_all: false };
        let mut shape = formula.clone();
        renamer.formula(&mut shape);
        if renamer.names_all {
            parts.push(Part { formula, named: classes.members.concat() });
        } else if shapes.insert(format!("{shape:?} {:?}", renamer.met)) {
            parts.push(Part { formula, named: renamer.named });
        }
    }
    parts.sort_by_key(|part| part.named.len());
    parts
}

/// The recursion, here and below, is bounded by the height of formulas.
fn conjuncts(formula: &Formula) -> Vec<Formula> {
    let inside = |inner: &Formula| conjuncts(inner).into_iter().map(Box::new);
    match formula {
        Formula::All(all) => all.iter().flat_map(conjuncts).collect(),
        Formula::State(Term::All(all)) => {
            all.iter().flat_map(|one| conjuncts(&Formula::State(one.clone()))).collect()
        }
        Formula::Globally(inner) => inside(inner).map(Formula::Globally).collect(),
        Formula::Next(inner) => inside(inner).map(Formula::Next).collect(),
        Formula::Observed { is_diamond: false, observation, body } => inside(body)
            .map(|body| Formula::Observed { is_diamond: false, observation: *observation, body })
            .collect(),
        other => vec![other.clone()],
    }
}

/// Gives instances the first places of their classes, in the order in which a formula names them.
struct Renamer<'a> {
    classes: &'a Classes,
    observations: &'a [Observation],
    /// The observations of the formula, renamed.
    met: Vec<Observation>,
    named: Vec<usize>,
    /// Whether it compares who takes part in a step with something that is no constant.
    names_all: bool,
}

impl Renamer<'_> {
    fn instance(&mut self, instance: usize) -> usize {
        let has = |class: &[usize], one: usize| class.binary_search(&one).is_ok();
        let Some(class) = self.classes.members.iter().find(|class| has(class, instance)) else {
            return instance;
        };
        if !self.named.contains(&instance) {
            self.named.push(instance);
        }
        let earlier = self.named.iter().take_while(|one| **one != instance);
        class[earlier.filter(|one| has(class, **one)).count()]
    }

    fn formula(&mut self, formula: &mut Formula) {
        match formula {
            Formula::State(term) => self.condition(term),
            Formula::All(all) | Formula::Any(all) => all.iter_mut().for_each(|one| self.formula(one)),
            Formula::Not(inner)
            | Formula::Next(inner)
            | Formula::Finally(inner)
            | Formula::Globally(inner) => self.formula(inner),
            Formula::Iff(left, right)
            | Formula::Until(left, right)
            | Formula::Release(left, right)
            | Formula::WeakUntil(left, right) => {
                self.formula(left);
                self.formula(right);
            }
            Formula::Observed { observation, body, .. } => {
                let mut renamed = self.observations[*observation].clone();
                self.observation(&mut renamed);
                *observation = self.met.len();
                self.met.push(renamed);
                self.formula(body);
            }
        }
    }

    fn condition(&mut self, term: &mut Term<StateAtom>) {
        if let Term::Atom(StateAtom::Local(id, _) | StateAtom::Location(id) | StateAtom::Label(id, ..)) = term
        {
            *id = Idx::new(self.instance(id.index()));
        }
        term.operands_mut().into_iter().for_each(|operand| self.condition(operand));
    }

    fn observation(&mut self, observation: &mut Observation) {
        match observation {
            Observation::Truth(_) => {}
            Observation::Atom(term) => self.of_message(term),
            Observation::Not(inner) | Observation::Addressed { body: inner, .. } => self.observation(inner),
            Observation::All(all) | Observation::Any(all) => {
                all.iter_mut().for_each(|one| self.observation(one))
            }
            Observation::Iff(left, right) => {
                self.observation(left);
                self.observation(right);
            }
        }
    }

    fn of_message(&mut self, term: &mut Term<MessageAtom>) {
        if let Term::Compare(Comparison::Equal | Comparison::NotEqual, left, right) = term
            && let (Term::Atom(atom), Term::Constant(who)) | (Term::Constant(who), Term::Atom(atom)) =
                (left.as_mut(), right.as_mut())
            && is_role(*atom)
            && let Ok(instance) = usize::try_from(*who)
        {
            *who = number(self.instance(instance));
            return;
        }
        self.names_all |= matches!(term, Term::Atom(atom) if is_role(*atom));
        term.operands_mut().into_iter().for_each(|operand| self.of_message(operand));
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
