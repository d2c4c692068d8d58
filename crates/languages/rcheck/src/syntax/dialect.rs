//! The semantics of the published engine (`--as-rcheck`), where it differs from the article's.
//!
//! - The label of a send is true where the send is enabled. The label of a `SUPPLY` is true after its step.
//! - An observation is false for a message that lacks any field the observation mentions.
//! - A command that would send or assign a value outside its variable's range is disabled.
//!
//! [`translate`] implements the first two differences by rewriting properties. The third changes the
//! transition relation, so every engine reads [`System::as_rcheck`]. Source: the tests of the engine in the
//! repository dSynMa/recipe.

use std::collections::BTreeSet;

use paramcheck_text::diagnostic::Diagnostic;

use crate::semantics::step::Fault;
use crate::syntax::codes::meaning::OTHER_SEMANTICS;
use crate::syntax::model::{
    Action, Comparison, MessageAtom, MessageId, Moment, Observation, Proposition, Spec, StateAtom, System,
    Term,
};

/// A property as the published engine interprets it.
#[derive(Clone, Debug)]
pub(crate) struct Translation {
    /// The property, rewritten to have the engine's meaning.
    pub spec: Spec,
    /// One phrase for each difference that affects the property. If there is none, `spec` is unchanged.
    pub differences: BTreeSet<String>,
}

impl Translation {
    /// Builds the warning that the engine's verdict differs from ours or, unless `is_certain`, that it may
    /// differ.
    pub(crate) fn warning(&self, is_certain: bool) -> Diagnostic {
        let has = if is_certain { "has" } else { "may have" };
        let message = format!("{} {has} a different verdict in the published engine", self.spec.name());
        let differences: Vec<&str> = self.differences.iter().map(String::as_str).collect();
        let help = format!("in that engine, {}; use `--as-rcheck` to follow it", differences.join(", and "));
        Diagnostic::new(&OTHER_SEMANTICS, message, self.spec.span, "").help(help)
    }
}

/// Returns a warning if the published engine does not treat `fault` as a runtime error.
pub(crate) fn fault_warning(fault: &Fault) -> Option<Diagnostic> {
    let message = "the published engine disables this command when a value is out of range";
    let warning = Diagnostic::new(&OTHER_SEMANTICS, message, fault.span, fault.message.clone());
    fault
        .is_out_of_range
        .then(|| warning.help("guard the command, or use `--as-rcheck` to follow that engine"))
}

/// Switches `system` to the published engine's semantics.
pub(crate) fn published(system: System) -> System {
    let specs = system.specs.iter().map(|spec| translate(&system, spec).spec).collect();
    System { as_rcheck: true, specs, ..system }
}

/// Translates a property of a system that has the default semantics.
pub(crate) fn translate(system: &System, spec: &Spec) -> Translation {
    let mut translator = Translator { system, differences: BTreeSet::new() };
    let mut spec = spec.clone();
    spec.formula = spec.formula.map(|atom| {
        let mut atom = atom.clone();
        if let Proposition::State(term) = &mut atom {
            translator.condition(term);
        }
        atom
    });
    for observation in &mut spec.observations {
        translator.observation(observation);
    }
    Translation { spec, differences: translator.differences }
}

/// Rewrites conditions and observations. The height of the formula bounds the recursion.
struct Translator<'a> {
    system: &'a System,
    differences: BTreeSet<String>,
}

impl Translator<'_> {
    fn condition(&mut self, term: &mut Term<StateAtom>) {
        if let Term::Atom(StateAtom::Label(instance, position, moment @ Moment::Before)) = term
            && let Some(command) = self.system.agent_of(*instance).commands.get(*position)
        {
            let (theirs, meaning) = match command.action {
                Action::Send { .. } => (Moment::Enabled, "is true whenever the send is enabled"),
                _ => (Moment::After, "is true after its step"),
            };
            *moment = theirs;
            let label = command.label.as_deref().unwrap_or_default();
            self.differences.insert(format!("the label `{label}` {meaning}"));
        }
        for operand in term.operands_mut() {
            self.condition(operand);
        }
    }

    /// Makes the observation require each field that it mentions.
    fn observation(&mut self, observation: &mut Observation) {
        let mut fields = BTreeSet::new();
        observation.atoms(&mut |atom| {
            if let MessageAtom::Message(field) = atom {
                fields.insert(field);
            }
        });
        fields.retain(|field| truth_without(observation, *field) != Some(false) && self.may_lack(*field));
        if fields.is_empty() {
            return;
        }
        for field in fields.iter().filter_map(|field| self.system.messages.get(*field)) {
            self.differences
                .insert(format!("an observation of `{}` is false if a message lacks it", field.name));
        }
        // An atom about a missing field is false, so `f = f` tests whether the message has `f`.
        let present = fields.into_iter().map(|field| {
            let value = Box::new(Term::Atom(MessageAtom::Message(field)));
            Observation::Atom(Term::Compare(Comparison::Equal, value.clone(), value))
        });
        *observation = Observation::All(present.chain([observation.clone()]).collect());
    }

    /// Whether some command sends a message without this field.
    fn may_lack(&self, field: MessageId) -> bool {
        let mut commands = self.system.agents.iter().flat_map(|agent| &agent.commands);
        commands.any(|command| command.action.produces() && command.data.iter().all(|(to, _)| *to != field))
    }
}

/// Returns the truth value of `observation` on every message that lacks `field`, if the missing field
/// determines it.
fn truth_without(observation: &Observation, field: MessageId) -> Option<bool> {
    let of = |part: &Observation| truth_without(part, field);
    let joined = |parts: &[Observation], decisive: bool| {
        let truths: Vec<Option<bool>> = parts.iter().map(of).collect();
        match truths.contains(&Some(decisive)) {
            true => Some(decisive),
            false => (!truths.contains(&None)).then_some(!decisive),
        }
    };
    match observation {
        Observation::Truth(truth) => Some(*truth),
        Observation::Not(inner) => of(inner).map(|truth| !truth),
        Observation::All(parts) => joined(parts, false),
        Observation::Any(parts) => joined(parts, true),
        Observation::Iff(left, right) => Some(of(left)? == of(right)?),
        Observation::Atom(term) => {
            let mut mentions = false;
            term.atoms(&mut |atom| mentions |= atom == MessageAtom::Message(field));
            mentions.then_some(false)
        }
        // The send guard may be unsatisfiable, in which case `forall` is true and `exists` is false.
        Observation::Addressed { is_universal, body } => of(body).filter(|truth| truth == is_universal),
    }
}
