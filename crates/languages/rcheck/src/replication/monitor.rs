//! Adds the automata of a negated SPEC to the model, and states that none of them accepts a run.
//!
//! For each choice of the subjects, one bit per state records whether the automaton can be in that state. The
//! bits never restrict the system. An automaton accepts in one of three ways, and each has its own
//! obligation:
//!
//! - It reaches the state without obligations. This is an error condition.
//! - The run ends, and the repetition of its last state satisfies the rest. This is an error condition with
//!   `deadlock`.
//! - It stays in an accepting component forever. Either all runs terminate, or the component becomes empty
//!   again and again. These conditions are sufficient, but not necessary.

use std::collections::BTreeSet;

use itertools::Itertools;

use crate::replication::automaton::{Automaton, Transition};
use crate::replication::expression::{Assignment, Expr, FALSE, TRUE, all, any, name, simultaneous};
use crate::replication::formula::{Case, Formula, Member, Negation, Proposition};
use crate::replication::layout::UnitId;
use crate::replication::observe::{Observer, Position};
use crate::replication::steps::{Actor, Behavior, Event};
use crate::replication::term::{Scope, Translator};
use crate::replication::{Label, Problem};
use crate::syntax::model::{Moment, StateAtom};

/// The additions to a model that express one property.
#[derive(Default)]
pub(crate) struct Monitor {
    pub(crate) labels: Vec<Label>,
    /// The declarations of variables, each with the unit that has it, if any.
    pub(crate) variables: Vec<(Option<UnitId>, String)>,
    /// The first statements of each action. Empty if the property is built in.
    pub(crate) updates: Vec<String>,
    /// The declarations of properties.
    pub(crate) properties: Vec<String>,
    /// The names of the error conditions that must be unreachable.
    pub(crate) safety: Vec<String>,
    /// The names of the liveness properties that must hold.
    pub(crate) liveness: Vec<String>,
}

impl Monitor {
    pub(crate) fn of_deadlock() -> Self {
        Monitor { safety: vec!["deadlock".to_owned()], ..Monitor::default() }
    }

    pub(crate) fn of_faults(behavior: &Behavior) -> Self {
        let mut monitor = Monitor::default();
        monitor.forbid("out_of_range".to_owned(), &any(behavior.out_of_range.clone()));
        if behavior.may_fault {
            monitor.safety.push("fault".to_owned());
        }
        monitor
    }

    pub(crate) fn of_spec(
        translator: &Translator<'_>,
        behavior: &Behavior,
        negation: &Negation,
    ) -> Result<Self, Problem> {
        exclude_runtime_errors(&Translator::new(translator.layout), behavior, negation)?;

        let observer =
            Observer { translator, members: &negation.members, labels: &[], position: Position::End };
        let labels = labels(&observer, negation);
        let mut monitor =
            Monitor { updates: vec![String::new(); behavior.actions.len()], ..Monitor::default() };
        let mut needs_termination = false;
        for case in &negation.cases {
            let bits = Bits::new(Observer { labels: &labels, ..observer }, case)?;
            needs_termination |= bits.needs_termination;
            monitor.add_case(behavior, &bits)?;
        }
        if needs_termination {
            monitor.require(translator.fresh("termination"), "terminates");
        }
        // The bits read the labels, so these are assigned later.
        for label in labels {
            monitor.add_label(translator, behavior, label)?;
        }
        Ok(monitor)
    }

    fn forbid(&mut self, name: String, condition: &Expr) {
        if *condition != FALSE {
            self.properties.push(format!("error {name} = {condition};"));
            self.safety.push(name);
        }
    }

    fn require(&mut self, name: String, property: &str) {
        self.properties.push(format!("live {name} = {property};"));
        self.liveness.push(name);
    }

    fn add_label(
        &mut self,
        translator: &Translator<'_>,
        behavior: &Behavior,
        label: Label,
    ) -> Result<(), Problem> {
        let actor = Actor { party: translator.layout.party(label.unit, "j"), command: label.command };
        for (block, action) in self.updates.iter_mut().zip(&behavior.actions) {
            let assignment = Assignment {
                place: actor.party.place(&label.name),
                value: translator.executes(&action.event, &actor)?,
            };
            *block += &translator.layout.for_each(&actor.party, simultaneous(&[assignment]));
        }
        self.variables.push((Some(label.unit), format!("var {}: bool = false;", label.name)));
        self.labels.push(label);
        Ok(())
    }

    fn add_case(&mut self, behavior: &Behavior, bits: &Bits<'_>) -> Result<(), Problem> {
        let translator = bits.observer.translator;
        let violations = bits.violations()?;
        let endings = bits.endings(&violations)?;
        self.forbid(translator.fresh("violation"), &bits.for_some(bits.subjects, &violations));
        self.forbid(
            translator.fresh("unfinished"),
            &all([name("deadlock"), bits.for_some(bits.subjects, &endings)]),
        );
        let mut tests = [violations, endings].concat();
        for component in &bits.components {
            let stays = bits.stays(component)?;
            if let Some(response) = bits.response(&stays) {
                self.require(translator.fresh("progress"), &response);
            }
            tests.extend(stays);
        }
        let stored = bits.stored(&tests);
        let owner = bits.subjects.first().map(|subject| subject.party.unit);
        self.variables.extend(stored.iter().map(|state| (owner, bits.declaration(*state))));
        for (block, action) in self.updates.iter_mut().zip(&behavior.actions) {
            *block += &bits.update(&stored, &action.event)?;
        }
        Ok(())
    }
}

/// Returns a variable for each label in the formulas that is about the previous step.
fn labels(observer: &Observer<'_>, negation: &Negation) -> Vec<Label> {
    let mut actors = Vec::new();
    let mut open = negation.cases.iter().map(|case| &case.formula).collect_vec();
    while let Some(formula) = open.pop() {
        open.extend(formula.operands());
        if let Formula::Literal(Proposition::State(term), _) = formula {
            actors.extend(term.select(|atom| match atom {
                StateAtom::Label(id, command, Moment::After) => {
                    Some(Actor { party: observer.instance(id), command })
                }
                _ => None,
            }));
        }
    }
    let translator = observer.translator;
    let label = |actor: &Actor| {
        let name = translator.fresh(&format!("after_{}", translator.command_name(actor)));
        Label { unit: actor.party.unit, command: actor.command, name }
    };
    actors.iter().unique_by(|actor| (actor.party.unit, actor.command)).map(label).collect()
}

/// The test that the automaton can be in a state while the system satisfies a condition.
#[derive(Clone, PartialEq)]
struct Test {
    state: usize,
    condition: Expr,
}

/// The automaton of one case, as variables. They belong to the first subject, and the other subjects are
/// their indices.
struct Bits<'a> {
    /// The observer of the [end](Position::End) of a run.
    observer: Observer<'a>,
    subjects: &'a [Member],
    /// The automaton, without the transitions in `immediate`.
    automaton: Automaton<'a>,
    /// The transitions to the final state that need no step. They are tested one position earlier, which
    /// saves a bit.
    immediate: Vec<Transition<'a>>,
    /// The name of each state's variable.
    names: Vec<String>,
    /// The accepting components that must become empty, unless the proof `needs_termination` anyway.
    components: Vec<BTreeSet<usize>>,
    needs_termination: bool,
}

impl<'a> Bits<'a> {
    fn new(observer: Observer<'a>, case: &'a Case) -> Result<Self, Problem> {
        let mut automaton = Automaton::new(&case.formula)?;
        let (immediate, others) =
            std::mem::take(&mut automaton.transitions).into_iter().partition(|transition| {
                automaton.is_final(transition.target)
                    && !transition.conditions.iter().any(|condition| condition.depends_on_step())
            });
        automaton.transitions = others;
        observer.translator.spend(automaton.len() * automaton.transitions.len())?;
        let accepting = automaton.accepting_components();
        let needs_termination = accepting.iter().any(|component| !component.is_weak);
        let components = if needs_termination {
            Vec::new()
        } else {
            accepting.into_iter().map(|component| component.states).collect()
        };
        let names =
            (0..automaton.len()).map(|state| observer.translator.fresh(&format!("monitor{state}"))).collect();
        Ok(Bits {
            observer,
            subjects: &case.subjects,
            automaton,
            immediate,
            names,
            components,
            needs_termination,
        })
    }

    fn incoming(&self, state: usize) -> impl Iterator<Item = &Transition<'a>> {
        self.automaton.transitions.iter().filter(move |transition| transition.target == state)
    }

    /// Returns the condition that the automaton can be in `state`.
    fn bit(&self, state: usize) -> Expr {
        match state {
            0 if self
                .incoming(0)
                .any(|transition| transition.source == 0 && transition.conditions.is_empty()) =>
            {
                TRUE
            }
            1.. if self.incoming(state).next().is_none() => FALSE,
            _ => name(self.place(state)),
        }
    }

    fn place(&self, state: usize) -> String {
        let Some((owner, others)) = self.subjects.split_first() else { return self.names[state].clone() };
        owner.party.place(&self.names[state])
            + &subscript(others.iter().flat_map(|subject| &subject.party.member))
    }

    fn declaration(&self, state: usize) -> String {
        let units = &self.observer.translator.layout.units;
        let indices = subscript(self.subjects.iter().skip(1).map(|subject| &units[subject.party.unit].name));
        format!("var {}{indices}: bool = {};", self.names[state], state == 0)
    }

    /// Returns the condition that some choice of `subjects` passes one of the `tests`.
    fn for_some(&self, subjects: &[Member], tests: &[Test]) -> Expr {
        let layout = self.observer.translator.layout;
        let passes = any(tests.iter().map(|test| all([self.bit(test.state), test.condition.clone()])));
        subjects
            .iter()
            .rfold(passes, |body, subject| layout.exists(&subject.party, all([subject.is_new.clone(), body])))
    }

    /// Returns the tests for a run that is accepted however it continues.
    fn violations(&self) -> Result<Vec<Test>, Problem> {
        let finals = (0..self.automaton.len()).filter(|state| self.automaton.is_final(*state));
        let mut tests = finals.map(|state| Test { state, condition: TRUE }).collect_vec();
        for transition in &self.immediate {
            tests.push(Test {
                state: transition.source,
                condition: self.observer.all_hold(transition.conditions.iter().copied())?,
            });
        }
        Ok(tests)
    }

    /// Returns the tests for a run that is accepted if it ends here, except those that other obligations
    /// cover.
    fn endings(&self, violations: &[Test]) -> Result<Vec<Test>, Problem> {
        let later = Observer { position: Position::AfterEnd, ..self.observer };
        let mut tests = Vec::new();
        for transition in &self.automaton.transitions {
            // A run that ends while it could stay in a component violates that component's response property.
            if self.components.iter().any(|component| is_inside(component, transition)) {
                continue;
            }
            let now = self.observer.all_hold(transition.conditions.iter().copied())?;
            let condition = all([now, later.all_hold(self.automaton.formulas(transition.target))?]);
            let test = Test { state: transition.source, condition };
            if !violations.contains(&test) && !tests.contains(&test) {
                tests.push(test);
            }
        }
        Ok(tests)
    }

    /// Returns tests of which one holds whenever the automaton takes a transition inside `component`.
    fn stays(&self, component: &BTreeSet<usize>) -> Result<Vec<Test>, Problem> {
        let test = |transition: &Transition<'_>| {
            let known =
                transition.conditions.iter().copied().filter(|condition| !condition.depends_on_step());
            Ok(Test { state: transition.source, condition: self.observer.all_hold(known)? })
        };
        self.automaton
            .transitions
            .iter()
            .filter(|transition| is_inside(component, transition))
            .map(test)
            .collect()
    }

    /// Returns the liveness property that the `tests` never keep holding, unless they cannot hold at all.
    fn response(&self, tests: &[Test]) -> Option<String> {
        let (first, others) = self.subjects.split_at(self.subjects.len().min(1));
        let binders =
            first.iter().filter_map(|subject| self.observer.translator.layout.binder(&subject.party));
        let quantifier = binders.map(|binder| format!("forall {binder}: ")).join("");
        let is_pending = self.for_some(others, tests);
        (is_pending != FALSE).then(|| format!("{quantifier}({is_pending}) ~> !({is_pending})"))
    }

    /// Returns the states that need a variable, because the `tests` depend on them.
    fn stored(&self, tests: &[Test]) -> Vec<usize> {
        let tested: BTreeSet<_> =
            tests.iter().filter(|test| test.condition != FALSE).map(|test| test.state).collect();
        let variable = (0..self.automaton.len()).filter(|state| !matches!(self.bit(*state), Expr::Truth(_)));
        variable
            .filter(|state| {
                tested.contains(state) || !tested.is_disjoint(&self.automaton.descendants(*state))
            })
            .collect()
    }

    /// Returns the statements by which the bits of the `stored` states follow an event.
    fn update(&self, stored: &[usize], event: &Event) -> Result<String, Problem> {
        let observer = Observer { position: Position::Step(event), ..self.observer };
        let mut assignments = Vec::new();
        // Most transitions lead to later states, so this order rarely needs a `let`.
        for &state in stored.iter().rev() {
            let mut entries = Vec::new();
            for transition in self.incoming(state) {
                entries.push(all([
                    self.bit(transition.source),
                    observer.all_hold(transition.conditions.iter().copied())?,
                ]));
            }
            assignments.push(Assignment { place: self.place(state), value: any(entries) });
        }
        let layout = observer.translator.layout;
        Ok(self
            .subjects
            .iter()
            .rfold(simultaneous(&assignments), |block, subject| layout.for_each(&subject.party, block)))
    }
}

fn is_inside(component: &BTreeSet<usize>, transition: &Transition<'_>) -> bool {
    component.contains(&transition.source) && component.contains(&transition.target)
}

/// Formats the indices of an array, if there are any.
fn subscript<'a>(mut indices: impl Iterator<Item = &'a String>) -> String {
    let listed = indices.join(", ");
    if listed.is_empty() { listed } else { format!("[{listed}]") }
}

/// Declines a SPEC with an atom that may cause a runtime error, even if no obligation depends on that atom.
fn exclude_runtime_errors(
    translator: &Translator<'_>,
    behavior: &Behavior,
    negation: &Negation,
) -> Result<(), Problem> {
    let observer =
        Observer { translator, members: &negation.members, labels: &[], position: Position::AfterEnd };
    for atom in &negation.atoms {
        match atom {
            Proposition::State(_) => {
                observer.proposition(atom)?;
            }
            Proposition::Observed(_) => {
                for action in &behavior.actions {
                    Observer { position: Position::Step(&action.event), ..observer }.proposition(atom)?;
                }
            }
        }
    }
    Ok(())
}
