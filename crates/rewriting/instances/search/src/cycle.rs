//! The reasons why the cycle of a counterexample is fair, and the declarations that would exclude it.

use itertools::{Itertools, izip};
use paramcheck_base::index::Idx;
use paramcheck_rewriting_protocol::instance::{Instance, InteractionId, Participant, State};
use paramcheck_rewriting_protocol::model::{ActionId, Arrow, CHOICE, Protocol};
use paramcheck_rewriting_protocol::semantics::{Interpreter, Origin, Step};
use paramcheck_rewriting_protocol::temporal::{Unit, action_of};
use paramcheck_rewriting_rules::live::fairness::Subject;
use paramcheck_rewriting_rules::live::print::declaration;
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_unfolding::net::ComponentId;
use rustc_hash::FxHashSet;

use super::temporal::{Lasso, unfair_cycle};
use crate::fairness::strongest;

/// The maximum number of idle actions that the remarks on a cycle name.
const MAX_IDLE: usize = 3;

/// The advice for a cycle that a union of actions would exclude.
const UNITE: &str = "one of these actions is enabled in every state of the cycle; to be fair to them together, join them with `|`";

/// The cycle of a lasso.
pub struct Cycle<'a> {
    instance: &'a Instance<'a>,
    /// The length of the prefix.
    from: usize,
    states: Vec<&'a State>,
    /// For each state, the steps that can fire, and the one that does.
    enabled: Vec<Vec<Step>>,
    taken: &'a [Step],
}

/// The remarks on the fairness of a cycle.
#[derive(Default)]
pub struct CycleRemarks {
    /// The sentences.
    pub remarks: Vec<String>,
    /// Whether one of them suggests `each`.
    pub suggests_each: bool,
}

/// A step that is enabled on a cycle.
struct Offer<'a> {
    /// The position of its source in the cycle.
    at: usize,
    step: &'a Step,
    action: Unit,
    strength: Strength,
}

impl<'a> Cycle<'a> {
    /// Returns the cycle of `lasso`, or `None` if it has none or the interpreter's budget is exhausted.
    pub fn new(interpreter: &Interpreter<'a>, lasso: &'a Lasso) -> Option<Self> {
        let from = lasso.loop_from?;
        let states = lasso.run.states().take(lasso.run.steps.len()).skip(from).collect_vec();
        let mut enabled = Vec::new();
        for state in &states {
            let mut steps = interpreter.steps(state, &interpreter.known(state)).ok()?;
            steps.retain(|step| step.target.is_ok());
            enabled.push(steps);
        }
        Some(Cycle { instance: interpreter.instance, from, states, enabled, taken: &lasso.run.steps[from..] })
    }

    /// Returns the name of a step to which the cycle would be unfair under `fairness`.
    pub fn neglected_step(&self, fairness: Fairness) -> Option<String> {
        unfair_cycle(self.instance, &fairness, &self.states, &self.enabled, self.taken)
    }

    /// Says why the cycle is fair to the actions of the `waiting` component, or else to all actions, and which finer
    /// or coarser actions would exclude it.
    pub fn explain(&self, waiting: Option<ComponentId>, fairness: &Fairness) -> CycleRemarks {
        if strongest(fairness) < Strength::Weak {
            return CycleRemarks::default();
        }
        let action_of = |step: &Step| action_of(fairness, self.instance, &step.label(self.instance));
        let fired: FxHashSet<_> = self.taken.iter().map(|step| action_of(step).0).collect();
        let mut enabled = FxHashSet::default();
        let mut offers = Vec::new();
        for (at, steps) in self.enabled.iter().enumerate() {
            for step in steps {
                let (action, strength) = action_of(step);
                enabled.insert((at, action.clone()));
                if strength != Strength::Unfair && waiting.is_none_or(|waiting| self.involves(step, waiting))
                {
                    offers.push(Offer { at, step, action, strength });
                }
            }
        }
        let length = self.states.len();
        let is_enabled =
            |at: usize, offer: &Offer<'_>| enabled.contains(&(at % length, offer.action.clone()));

        // The actions that are enabled somewhere, but never fire.
        let idle = offers
            .iter()
            .filter(|offer| !fired.contains(&offer.action))
            .unique_by(|offer| &offer.action)
            .collect_vec();
        let mut remarks = Vec::new();
        for offer in idle.iter().take(MAX_IDLE) {
            let name = self.name(offer.at, offer.step);
            if offer.strength < Strength::Weak {
                remarks.push(format!(
                    "the cycle is fair although `{name}` never fires: no fairness is assumed for it"
                ));
            } else if let Some(at) =
                (0..length).find(|at| is_enabled(*at, offer) && !is_enabled(at + 1, offer))
            {
                let blocker = self.name(at, &self.taken[at]);
                remarks.push(format!(
                    "the cycle is fair: `{name}` is disabled by step {}, `{blocker}`",
                    self.from + at + 1
                ));
            }
        }
        if let Some(waiting) = waiting {
            let weak = idle.iter().filter(|offer| offer.strength >= Strength::Weak);
            if (0..length).all(|at| weak.clone().any(|offer| is_enabled(at, offer))) {
                remarks.push(UNITE.to_owned());
            } else if offers.is_empty() {
                let blocked = self.instance.interactions.indices().filter_map(|id| self.blocked(id, waiting));
                remarks.extend(blocked.take(MAX_IDLE));
            }
        }

        // The steps that would leave the cycle, but whose action fires with other choices. If a clock advances, even
        // the last step of the cycle leads to another state.
        let mut exits = offers.iter().filter(|offer| {
            offer.strength >= Strength::Weak
                && fired.contains(&offer.action)
                && offer.step.target.as_ref().is_ok_and(|target| !self.states.contains(&target))
                && offer.step.target != self.taken[offer.at].target
        });
        let divisible = exits.clone().find(|offer| {
            !offer.step.moves.is_empty() && self.taken.iter().all(|taken| taken.moves != offer.step.moves)
        });
        let neglected_value = self.neglected_value(fairness);
        let suggests_each = divisible.is_some() || neglected_value.is_some();
        if let Some(remark) = neglected_value {
            remarks.push(remark);
        } else if let Some(offer) = divisible {
            remarks.push(format!(
                "the cycle never fires `{}`, only other choices of the same action; to be fair to each choice, \
                 declare its port with `each`",
                self.name(offer.at, offer.step)
            ));
        } else if let Some(offer) = exits.find(|offer| action_of(&self.taken[offer.at]).0 == offer.action) {
            remarks.push(format!(
                "`{}` could leave the cycle, but any step of its action satisfies fairness, whichever values it \
                 chooses and even if it changes nothing; a guard can disable such useless steps",
                self.name(offer.at, offer.step)
            ));
        }
        CycleRemarks { remarks, suggests_each }
    }

    /// Suggests `each` for an action, if the cycle is fair only because that fires with other values of its parameters.
    fn neglected_value(&self, fairness: &Fairness) -> Option<String> {
        let protocol = self.instance.protocol;
        let is_alike = |left: &Step, right: &Step| {
            let Origin::Action(id) = left.origin else { return false };
            let mut triples = izip!(&protocol.actions[id].parameters, &left.arguments, &right.arguments);
            left.origin == right.origin
                && triples.all(|(name, left, right)| left == right || name.name == CHOICE)
        };

        for (at, steps) in self.enabled.iter().enumerate() {
            for step in steps {
                let Origin::Action(id) = step.origin else { continue };
                let subject = Subject::Action(id.index());
                let strength = fairness.of([subject]);
                let is_owed = match strength {
                    Strength::Strong => true,
                    Strength::Weak => {
                        self.enabled.iter().all(|steps| steps.iter().any(|other| is_alike(step, other)))
                    }
                    Strength::Unfair | Strength::Progress => false,
                };
                if !is_owed || self.taken.iter().any(|taken| is_alike(step, taken)) {
                    continue;
                }

                let can_divide = fairness.union_of(subject).is_none()
                    && protocol.cases(id).all(|case| protocol.obstacle_to_each(case).is_none());
                let fires = self.taken.iter().any(|taken| taken.origin == step.origin);
                if can_divide && fires {
                    // `--fairness` may have changed the strength, but a second declaration must agree with the first.
                    let declared = protocol.fairness.named.get(&subject).map_or(strength, |it| it.strength);
                    let remedy = match each_item(protocol, id) {
                        Some(item) => format!("declare `{} each {item};`", declaration(declared)),
                        None => "write the transition as an action, and declare that with `each`".to_owned(),
                    };
                    return Some(format!(
                        "the cycle never fires `{}`: it is fair only because `{}` fires with other values; to be \
                         fair to each value, {remedy}",
                        self.name(at, step),
                        protocol.actions[id].name
                    ));
                }
            }
        }
        None
    }

    fn name(&self, at: usize, step: &Step) -> String {
        self.instance.step_name(self.states[at], step)
    }

    fn involves(&self, step: &Step, component: ComponentId) -> bool {
        step.components(self.instance).contains(&component)
            || step.moves.iter().any(|(participant, _)| participant.component == component)
    }

    /// Names a partner whose state blocks an interaction for which `waiting` is ready when the cycle begins.
    fn blocked(&self, id: InteractionId, waiting: ComponentId) -> Option<String> {
        let instance = self.instance;
        let participants = &instance.interactions[id].participants;
        let participant = participants.iter().find(|participant| participant.component == waiting)?;
        let marking = instance.marking(self.states[0]);
        let is_ready = |Participant { component, port }: &Participant| {
            let mut transitions = instance.protocol.transitions_on(instance.type_of(*component), *port);
            transitions.any(|(_, transition)| transition.arrow.from.contains(&marking[*component]))
        };
        if !is_ready(participant) {
            return None;
        }
        let blocker = participants.iter().find(|partner| !is_ready(partner))?.component;
        Some(format!(
            "the cycle is fair: `{}` is never enabled, for example before step {}, where {} is in `{}`",
            instance.origin_name(None, Origin::Interaction(id), &[]),
            self.from + 1,
            instance.net.components()[blocker].name,
            instance.protocol.architecture.types[instance.type_of(blocker)].states[marking[blocker]].name
        ))
    }
}

/// Returns an item that names the action `id` after `each`.
///
/// A transition is named by its type and one source state. That also names every other transition between these states,
/// so there is no item unless the declaration would be valid for all of them.
fn each_item(protocol: &Protocol, id: ActionId) -> Option<String> {
    let action = &protocol.actions[id];
    let Some(Arrow { owner, from: sources, to, .. }) = &action.arrow else {
        return Some(action.name.clone());
    };

    let fairness = &protocol.fairness;
    let subject = |id: ActionId| Subject::Action(id.index());
    let allows_each = |other: ActionId| {
        // The first parameter is `self`.
        protocol.written_parameters(other).len() > 1
            && protocol.obstacle_to_each(other).is_none()
            && fairness.union_of(subject(other)).is_none()
            && fairness.of([subject(other)]) == fairness.of([subject(id)])
    };

    let ty = &protocol.architecture.types[*owner];
    for from in sources {
        let is_named = |arrow: &Arrow| arrow.owner == *owner && arrow.to == *to && arrow.from.contains(from);
        let mut named =
            protocol.actions.enumerate().filter(|(_, it)| it.arrow.as_ref().is_some_and(is_named));
        if named.all(|(other, _)| allows_each(other)) {
            return Some(format!("{}.{} -> {}", ty.name, ty.states[*from].name, ty.states[(*to)?].name));
        }
    }
    None
}
