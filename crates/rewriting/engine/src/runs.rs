//! An instance with the atoms and the units of fairness of one temporal property.
//!
//! A run may end where only unfair steps are enabled. Such a state gets one more step, which changes nothing and makes
//! no atom true.

use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_explicit::labeled::{AtomKind, Labeled, OnStep, Step, Strength};
use paramcheck_explicit::result::Run;
use paramcheck_explicit::system::{Action, Expanded, Halt, Hints, Packed, TransitionSystem};
use paramcheck_rewriting_model::live;
use paramcheck_rewriting_variables::instance::{Instance, NotBuilt};
use paramcheck_rewriting_variables::temporal::{Assumption, Atom, Label};
use paramcheck_temporal::formula::Atom as Number;
use paramcheck_temporal::letter::{Letter, holds, set, words};
use paramcheck_temporal::system::End;
use paramcheck_text::limits::Budget;
use rustc_hash::FxHashMap;

use crate::ground::{ErrorCondition, error_condition};
use crate::system::{ProtocolSystem, Scratch};

/// The runs of an instance.
pub struct Runs<'a> {
    system: &'a ProtocolSystem,
    kinds: Vec<AtomKind>,
    /// The atoms about states. One without a condition holds if a command that has it is enabled.
    conditions: Vec<(Number, Option<ErrorCondition>)>,
    /// Whether some atom about states depends on the enabled steps.
    needs_steps: bool,
    /// The annotation of each command.
    commands: Vec<Annotation>,
    /// The fairness of each unit.
    strengths: Vec<Strength>,
}

struct Annotation {
    /// The atoms that select the command.
    atoms: Letter,
    /// Those of them that are about steps.
    step_atoms: Letter,
    units: Vec<usize>,
    is_unfair: bool,
}

impl<'a> Runs<'a> {
    /// Prepares `atoms`, which contain no [`Atom::State`].
    ///
    /// # Errors
    /// A condition is too large, or the budget is exhausted.
    pub fn new(
        instance: &Instance<'_>,
        system: &'a ProtocolSystem,
        atoms: &[Atom],
        assumption: &Assumption,
        budget: &Budget,
    ) -> Result<Self, NotBuilt> {
        let numbered = || atoms.iter().enumerate().map(|(number, atom)| (Number(number as u32), atom));
        let ground = |atom: &Atom| {
            if let Atom::Condition(own) = atom {
                error_condition(instance, own, budget).map(Some)
            } else {
                Ok(None)
            }
        };
        let conditions = numbered()
            .filter(|(_, atom)| atom.kind() == AtomKind::State)
            .map(|(number, atom)| Ok::<_, NotBuilt>((number, ground(atom)?)));
        let conditions: Vec<_> = conditions.try_collect()?;
        let mut units = FxHashMap::default();
        let mut strengths = Vec::new();
        let mut commands = Vec::new();
        for command in &system.commands {
            budget.check()?;
            let Some(origin) = command.origin else { unreachable!("only the initial command has no origin") };
            let label = Label {
                origin,
                arguments: command.arguments.clone(),
                participants: command.participants.clone(),
                transitions: command.transitions.clone(),
            };
            let letter = |test: fn(AtomKind) -> bool| {
                let mut letter = vec![0; words(atoms.len())];
                let selects = |atom: &Atom| matches!(atom, Atom::Step(kind, selector) if test(*kind) && instance.selects(*selector, &label));
                numbered().filter(|(_, atom)| selects(atom)).for_each(|(number, _)| set(&mut letter, number));
                letter
            };
            let number = |(unit, strength)| {
                *units.entry(unit).or_insert_with(|| {
                    strengths.push(match strength {
                        live::Strength::Unfair | live::Strength::Progress => Strength::Unfair,
                        live::Strength::Weak => Strength::Weak,
                        live::Strength::Strong => Strength::Strong,
                    });
                    strengths.len() - 1
                })
            };
            commands.push(Annotation {
                atoms: letter(|_| true),
                step_atoms: letter(|kind| kind != AtomKind::State),
                units: assumption.units(instance, &label).into_iter().map(number).collect(),
                is_unfair: assumption.is_unfair(instance, &label),
            });
        }
        let needs_steps =
            conditions.iter().any(|(_, own)| own.as_ref().is_none_or(|own| own.if_dead != own.if_live));
        Ok(Runs {
            system,
            kinds: atoms.iter().map(Atom::kind).collect(),
            conditions,
            needs_steps,
            commands,
            strengths,
        })
    }

    /// The action of the step by which a run ends.
    fn ending(&self) -> Action {
        self.commands.len() as Action
    }

    /// Removes the steps by which a run ends. If nothing else remains of a cycle, the run stops there.
    pub fn without_endings(&self, mut run: Run) -> Run {
        let is_ending = |(_, action): &(Packed, Option<Action>)| *action == Some(self.ending());
        if let End::Loop(from) = run.end {
            if run.positions[from..].iter().all(is_ending) {
                run.positions.truncate(from + 1);
                (run.positions[from].1, run.end) = (None, End::Stops);
            } else {
                run.end =
                    End::Loop(run.positions[..from].iter().filter(|position| !is_ending(position)).count());
            }
        }
        run.positions.retain(|position| !is_ending(position));
        run
    }
}

impl TransitionSystem for Runs<'_> {
    type State = Packed;
    type Scratch = Scratch;

    fn initial(&self) -> Vec<Packed> {
        self.system.initial()
    }

    fn successors(
        &self,
        from: &Packed,
        last: Option<Action>,
        scratch: &mut Scratch,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        self.system.successors(from, last, scratch, each)
    }

    fn hints(&self) -> Hints {
        self.system.hints()
    }
}

impl Labeled for Runs<'_> {
    type Unit = usize;

    fn atoms(&self) -> &[AtomKind] {
        &self.kinds
    }

    fn strength(&self, unit: &usize) -> Strength {
        self.strengths[*unit]
    }

    fn state_atoms(&self, state: &Packed, scratch: &mut Scratch, letter: &mut [u64]) -> Result<(), Halt> {
        let mut enabled = Vec::new();
        if self.needs_steps {
            let expanded = self.system.expand(state, scratch, &mut |action, _| {
                enabled.push(action as usize);
                ControlFlow::Continue(())
            });
            expanded.halt.filter(|_| expanded.is_cut()).map_or(Ok(()), Err)?;
        }
        for (number, condition) in &self.conditions {
            let is_true = match condition {
                Some(own) => {
                    self.system.holds(if enabled.is_empty() { &own.if_dead } else { &own.if_live }, state)
                }
                None => enabled.iter().any(|command| holds(&self.commands[*command].atoms, *number)),
            };
            if is_true {
                set(letter, *number);
            }
        }
        Ok(())
    }

    fn steps(&self, from: &Packed, scratch: &mut Scratch, each: OnStep<'_, Packed, usize>) -> Expanded {
        let mut may_end = true;
        let expanded = self.system.expand(from, scratch, &mut |action, target| {
            let Annotation { step_atoms, units, is_unfair, .. } = &self.commands[action as usize];
            may_end &= is_unfair;
            // A step with a fault cannot fire, so fairness to it would exclude every run that passes it.
            let units = if target.is_some() { &units[..] } else { &[] };
            each(Step { action, target: target.as_ref(), atoms: step_atoms, units });
            ControlFlow::Continue(())
        });
        if may_end && expanded.enabled > 0 && !expanded.is_cut() {
            each(Step { action: self.ending(), target: Some(from), atoms: &[], units: &[] });
        }
        expanded
    }

    fn keeps_last(&self) -> bool {
        true
    }
}
