//! The identifiers in the output. Names in a model contain no `$`, so names built with it cannot clash or be
//! reserved.

use paramcheck_base::index::IndexVec;

use crate::syntax::model::{InstanceId, LocalId, System};

/// The identifiers for one system.
pub(super) struct Names {
    /// The name of each instance, with the names of its locals.
    instances: IndexVec<InstanceId, (String, IndexVec<LocalId, String>)>,
}

impl Names {
    /// The condition that some step is enabled.
    pub(super) const PROGRESS: &'static str = "progress$";
    /// The condition that a step exceeds a range.
    pub(super) const FAULT: &'static str = "fault$";
    /// The input that selects the step.
    pub(super) const STEP: &'static str = "step$";

    pub(super) fn new(system: &System) -> Names {
        let instances = system.instances.enumerate().map(|(id, instance)| {
            let locals = system.agent_of(id).locals.iter().map(|local| plain(&local.name)).collect();
            (plain(&instance.name), locals)
        });
        Names { instances: instances.collect() }
    }

    fn instance(&self, id: InstanceId) -> &str {
        &self.instances[id].0
    }

    pub(super) fn local(&self, id: InstanceId, local: LocalId) -> String {
        let (instance, locals) = &self.instances[id];
        format!("{instance}${}", locals[local])
    }

    pub(super) fn location(&self, id: InstanceId) -> String {
        format!("{}$", self.instance(id))
    }

    /// Names the bit that records whether the last step executed a command.
    pub(super) fn label(&self, id: InstanceId, command: usize) -> String {
        format!("{}$$did{command}", self.instance(id))
    }

    /// Names the bit that records whether the last step satisfies an observation.
    pub(super) fn observation(&self, spec: usize, observation: usize) -> String {
        format!("o${}${observation}", spec + 1)
    }

    /// Names the definition `what` of a command that sends or supplies.
    pub(super) fn of_command(&self, id: InstanceId, command: usize, what: &str) -> String {
        format!("{}$${what}{command}", self.instance(id))
    }

    /// Names the definition `what` of such a command and another instance.
    pub(super) fn of_pair(&self, id: InstanceId, command: usize, other: InstanceId, what: &str) -> String {
        format!("{}$${what}{command}${}", self.instance(id), self.instance(other))
    }

    /// Names the property at a position.
    pub(super) fn spec(spec: usize) -> String {
        format!("spec_{}", spec + 1)
    }
}

/// Escapes the characters that NuSMV does not accept in a name.
fn plain(name: &str) -> String {
    name.chars()
        .map(|letter| match letter {
            '_' => letter.to_string(),
            letter if letter.is_ascii_alphanumeric() => letter.to_string(),
            letter => format!("#{:x}", u32::from(letter)),
        })
        .collect()
}
