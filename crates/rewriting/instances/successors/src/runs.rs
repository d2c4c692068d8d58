//! An instance with the atoms and the units of fairness of one temporal property.
//!
//! A run may end where only unfair steps are enabled. Such a state has an *ended* copy, which satisfies the same atoms
//! but has no steps. Each step into the state can also lead to the copy. A separate step for ending would be visible to
//! `X`, `did` and observations.

use std::ops::ControlFlow;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::labeled::{AtomKind, Labeled, OnStep, Step, Strength};
use paramcheck_explicit::result::Run;
use paramcheck_explicit::state::State;
use paramcheck_explicit::system::{Action, Expanded, Halt, Hints, Packed, TransitionSystem};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt};
use paramcheck_rewriting_protocol::model::ExprKind;
use paramcheck_rewriting_protocol::semantics::Origin;
use paramcheck_rewriting_protocol::temporal::{Assumption, Atom, Label};
use paramcheck_rewriting_rules::live;
use paramcheck_rewriting_unfolding::marking::ErrorCheck;
use paramcheck_temporal::formula::Atom as Number;
use paramcheck_temporal::letter::{Letter, holds, set, words};
use rustc_hash::FxHashMap;

use crate::ground::{ErrorCondition, error_condition};
use crate::system::{ProtocolSystem, Scratch};

/// The additional last word of an ended state. In other states, that word is zero.
const ENDED: u64 = 1 << 63;

/// The maximum number of choices of quantified interactions that one state may enable. All steps of a state are
/// stored at once.
const MAX_STEPS: usize = 1 << 16;

/// The runs of an instance.
pub struct Runs<'a> {
    instance: &'a Instance<'a>,
    system: &'a ProtocolSystem,
    /// Whether some command is unfair. Only then do states have the word for [`ENDED`].
    has_endings: bool,
    kinds: Vec<AtomKind>,
    /// The atoms about states.
    conditions: Vec<(Number, Test)>,
    /// Whether some atom about states depends on the enabled steps.
    needs_steps: bool,
    /// The annotation of each command.
    commands: Vec<Annotation>,
    /// The fairness of each unit.
    strengths: Vec<Strength>,
}

/// The way to evaluate an atom about states.
enum Test {
    Ground(ErrorCondition),
    /// A formula over components that is too large to be grounded.
    Formula(Box<ErrorCheck>),
    /// The atom holds if a command that it selects is enabled.
    Enabled,
}

impl Test {
    fn new(instance: &Instance<'_>, atom: &Atom, budget: &Budget) -> Result<Test, NotBuilt> {
        let Atom::Condition(condition) = atom else { return Ok(Test::Enabled) };
        match (error_condition(instance, condition, budget), &condition.kind) {
            (Err(NotBuilt::TooLarge(_)), ExprKind::Formula(formula)) => Ok(Test::Formula(Box::new(
                ErrorCheck::new(&instance.protocol.architecture, instance.net, formula),
            ))),
            (ground, _) => ground.map(Test::Ground),
        }
    }

    fn needs_steps(&self) -> bool {
        match self {
            Test::Ground(condition) => condition.if_dead != condition.if_live,
            Test::Formula(_) => false,
            Test::Enabled => true,
        }
    }
}

/// The buffers of one thread.
#[derive(Default)]
pub struct Buffers {
    source: Scratch,
    /// The buffers for testing whether a run may end in a target.
    target: Scratch,
}

struct Annotation {
    /// The atoms that select the command.
    atoms: Letter,
    /// Those of them that are about steps.
    step_atoms: Letter,
    units: Vec<usize>,
    is_unfair: bool,
    is_quantified: bool,
}

impl<'a> Runs<'a> {
    /// Prepares `atoms`, which contain no [`Atom::State`].
    ///
    /// # Errors
    /// A condition is too large, or the budget is exhausted.
    pub fn new(
        instance: &'a Instance<'a>,
        system: &'a ProtocolSystem,
        atoms: &[Atom],
        assumption: &Assumption,
        budget: &Budget,
    ) -> Result<Self, NotBuilt> {
        let numbered = || atoms.iter().enumerate().map(|(number, atom)| (Number(number as u32), atom));
        let conditions = numbered()
            .filter(|(_, atom)| atom.kind() == AtomKind::State)
            .map(|(number, atom)| Ok::<_, NotBuilt>((number, Test::new(instance, atom, budget)?)));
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
                is_quantified: is_quantified(instance, origin),
            });
        }
        let needs_steps = conditions.iter().any(|(_, test)| test.needs_steps());
        Ok(Runs {
            instance,
            has_endings: commands.iter().any(|command| command.is_unfair),
            system,
            kinds: atoms.iter().map(Atom::kind).collect(),
            conditions,
            needs_steps,
            commands,
            strengths,
        })
    }

    /// Converts a run of these runs to a run of the system.
    pub fn project(&self, mut run: Run) -> Run {
        for (state, _) in &mut run.positions {
            *state = self.system_state(state);
        }
        run
    }

    fn system_state(&self, state: &Packed) -> Packed {
        let words = state.words();
        Packed::from_words(&words[..words.len() - usize::from(self.has_endings)])
    }

    /// Calls `each` with the ended copy of a state if it has one, and then with the state. This order favors short
    /// counterexamples.
    fn copies(&self, state: &Packed, scratch: &mut Scratch, mut each: impl FnMut(&Packed)) {
        if !self.has_endings {
            return each(state);
        }
        let count = state.words().len();
        let mut copy = Packed::zero(count + 1);
        copy.words_mut()[..count].copy_from_slice(state.words());
        let mut may_end = true;
        let expanded = self.expand(state, scratch, &mut |action, _| {
            may_end = self.commands[action as usize].is_unfair;
            if may_end { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
        });
        // If the expansion is cut, the search notices that in the other copy.
        if may_end && expanded.enabled > 0 && !expanded.is_cut() {
            copy.words_mut()[count] = ENDED;
            each(&copy);
            copy.words_mut()[count] = 0;
        }
        each(&copy);
    }

    /// Like [`ProtocolSystem::expand`], but gives up after [`MAX_STEPS`] choices of quantified interactions.
    fn expand(
        &self,
        state: &Packed,
        scratch: &mut Scratch,
        each: &mut dyn FnMut(Action, Option<Packed>) -> ControlFlow<()>,
    ) -> Expanded {
        let mut choices = 0;
        let expanded = self.system.expand(state, scratch, &mut |action, target| {
            choices += usize::from(self.commands[action as usize].is_quantified);
            if choices > MAX_STEPS { ControlFlow::Break(()) } else { each(action, target) }
        });
        if choices > MAX_STEPS { Expanded::halted(Halt::TooManySteps) } else { expanded }
    }
}

fn is_quantified(instance: &Instance<'_>, origin: Origin) -> bool {
    let Origin::Interaction(id) = origin else { return false };
    let interaction = &instance.interactions[id];
    let rule = instance.net.tree().nodes[interaction.node].rule;
    instance.protocol.architecture.rules[rule].interactions[interaction.written].is_quantified()
}

impl TransitionSystem for Runs<'_> {
    type State = Packed;
    type Scratch = Buffers;

    fn initial(&self) -> Vec<Packed> {
        let mut states = Vec::new();
        let mut scratch = Scratch::default();
        for state in self.system.initial() {
            self.copies(&state, &mut scratch, |copy| states.push(copy.clone()));
        }
        states
    }

    fn successors(
        &self,
        from: &Packed,
        _: Option<Action>,
        buffers: &mut Buffers,
        each: &mut impl FnMut(Action, Packed) -> ControlFlow<()>,
    ) -> Expanded {
        let mut flow = ControlFlow::Continue(());
        self.steps(from, buffers, &mut |step| {
            if let Some(target) = step.target
                && flow.is_continue()
            {
                flow = each(step.action, target.clone());
            }
        })
    }

    fn hints(&self) -> Hints {
        let hints = self.system.hints();
        if self.has_endings {
            Hints { words: hints.words + 1, spare_bits: ENDED.trailing_zeros(), ..hints }
        } else {
            hints
        }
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

    fn state_atoms(&self, state: &Packed, buffers: &mut Buffers, letter: &mut [u64]) -> Result<(), Halt> {
        let state = &self.system_state(state);
        let mut enabled = Vec::new();
        if self.needs_steps {
            let expanded = self.expand(state, &mut buffers.source, &mut |action, _| {
                enabled.push(action as usize);
                ControlFlow::Continue(())
            });
            expanded.halt.filter(|_| expanded.is_cut()).map_or(Ok(()), Err)?;
        }
        for (number, test) in &self.conditions {
            let is_true = match test {
                Test::Ground(condition) if enabled.is_empty() => self.system.holds(&condition.if_dead, state),
                Test::Ground(condition) => self.system.holds(&condition.if_live, state),
                Test::Formula(check) => {
                    let marking = self.instance.marking(&self.system.unpack(state));
                    check.holds(self.instance.net, &marking).ok_or(Halt::Stopped(Stop::Work))?
                }
                Test::Enabled => enabled.iter().any(|command| holds(&self.commands[*command].atoms, *number)),
            };
            if is_true {
                set(letter, *number);
            }
        }
        Ok(())
    }

    fn steps(&self, from: &Packed, buffers: &mut Buffers, each: OnStep<'_, Packed, usize>) -> Expanded {
        if self.has_endings && from.words().last() == Some(&ENDED) {
            return Expanded::complete(0);
        }
        self.expand(&self.system_state(from), &mut buffers.source, &mut |action, target| {
            let Annotation { step_atoms: atoms, units, .. } = &self.commands[action as usize];
            match target {
                Some(target) => self.copies(&target, &mut buffers.target, |copy| {
                    each(Step { action, target: Some(copy), atoms, units });
                }),
                // A step with a fault cannot fire, so fairness to it would exclude every run that passes it.
                None => each(Step { action, target: None, atoms, units: &[] }),
            }
            ControlFlow::Continue(())
        })
    }

    fn keeps_last(&self) -> bool {
        true
    }
}
