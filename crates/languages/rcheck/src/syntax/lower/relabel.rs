//! Checks that each agent relabels (defines) every property variable through which other instances address
//! the agent.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;
use rustc_hash::FxHashSet;

use super::context::Context;
use super::names::Names;
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{Action, AgentId, PropertyId, System};

/// Reports each agent that can be addressed but does not relabel a property variable mentioned in another
/// instance's send guard or `GET@`.
pub(super) fn check(context: &mut Context<'_>, names: &Names<'_>, system: &System) {
    let count = |agent| system.instances.iter().filter(|instance| instance.agent == agent).count();
    let counts: Vec<(AgentId, usize)> = system.agents.indices().map(|agent| (agent, count(agent))).collect();
    let mut reported: FxHashSet<(AgentId, PropertyId)> = FxHashSet::default();
    for (sender, _) in counts.iter().filter(|(_, count)| *count > 0) {
        for command in &system.agents[*sender].commands {
            let (Action::Send { to: condition, .. } | Action::GetBy(condition)) = &command.action else {
                continue;
            };
            let is_get = matches!(command.action, Action::GetBy(_));
            let mentioned = condition.properties();
            for (addressee, count) in &counts {
                let agent = &system.agents[*addressee];
                let supplies =
                    agent.commands.iter().any(|command| matches!(command.action, Action::Supply { .. }));
                if *count <= usize::from(sender == addressee) || is_get && !supplies {
                    continue;
                }
                for id in &mentioned {
                    let is_relabeled = agent.relabels.get(*id).is_some_and(Option::is_some);
                    if !is_relabeled && reported.insert((*addressee, *id)) {
                        missing_relabel(context, names, system, *addressee, *id, command.span);
                    }
                }
            }
        }
    }
}

fn missing_relabel(
    context: &mut Context<'_>,
    names: &Names<'_>,
    system: &System,
    agent: AgentId,
    id: PropertyId,
    mention: Span,
) {
    let variable = system.properties.get(id).map_or("", |property| property.name.as_str());
    let tree = names.agents[agent].tree;
    let message = format!("`{}` does not relabel `{variable}`", tree.name.text);
    let what = format!("this command tests `{variable}` on all other instances");
    context.report(
        Diagnostic::new(&codes::MISSING_RELABEL, message, tree.name.span, "")
            .label(mention, what)
            .help(format!("give it a value: `relabel: {variable} <- …`")),
    );
}
