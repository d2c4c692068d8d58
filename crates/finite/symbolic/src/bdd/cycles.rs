//! Finds a maximal run that stays within a set of states: one that gets stuck, or a weakly fair lasso.
//!
//! The states that have an infinite fair run are a greatest fixpoint (Emerson and Lei, 1986). A lasso goes through them
//! in rounds, in each of which every agent acts or is disabled, until it can return to the start of an earlier round.

use itertools::Itertools;
use paramcheck_base::limits::Stop;

use super::diagrams::{Direction, Node, Relation};
use super::space::Space;
use super::trace::Path;
use crate::Run;
use crate::circuit::Step;

/// An agent that must be treated fairly.
pub(super) struct Agent {
    id: u32,
    relations: Vec<Relation>,
    /// The settled states in which it has no step.
    disabled: Node,
}

impl<'m, 'id: 'm> Space<'m, 'id> {
    /// Returns the agents that have steps.
    pub(super) fn agents(&mut self) -> Result<Vec<Agent>, Stop> {
        let owners = self.circuit.steps.iter().flat_map(|step| step.agents.iter().map(move |id| (*id, step)));
        let mut agents = Vec::new();
        for (id, steps) in owners.into_group_map().into_iter().sorted_by_key(|(id, _)| *id) {
            let mut agent = Agent { id, relations: Vec::new(), disabled: self.of(self.circuit.settled)? };
            for step in steps {
                let guard = self.of(step.guard)?;
                agent.disabled = self.diagrams.without(agent.disabled, guard)?;
                agent.relations.push(self.relation(step)?);
            }
            agents.push(agent);
        }
        Ok(agents)
    }

    /// Returns a run from `initial` that stays `within` some states until it is stuck, or forever and fairly.
    pub(super) fn maximal_run(
        &mut self,
        initial: Node,
        within: Node,
        agents: &[Agent],
    ) -> Result<Option<Run>, Stop> {
        let initial = self.diagrams.and(initial, within)?;
        let mut endless = self.saturate(initial, within, Direction::Forward)?;
        let settled = self.filter(endless, self.circuit.settled)?;
        let stuck = self.filter(settled, self.circuit.is_stuck)?;
        if stuck != Node::FALSE {
            return Ok(Some(self.trace(initial, within, stuck)?.run(self.circuit)));
        }
        let relations = self.relations();
        let mut before = Node::FALSE;
        while endless != before {
            (before, endless) = (endless, self.neighbors(endless, &relations, endless, Direction::Backward)?);
            for agent in agents {
                let served = self.serving(agent, endless)?;
                endless = self.saturate(served, endless, Direction::Backward)?;
            }
        }
        let initial = self.diagrams.and(initial, endless)?;
        (initial != Node::FALSE).then(|| self.lasso(initial, endless, agents)).transpose()
    }

    /// Returns the states of `set` in which `agent` is disabled or has a step that stays in `set`.
    fn serving(&mut self, agent: &Agent, set: Node) -> Result<Node, Stop> {
        let acting = self.neighbors(set, &agent.relations, set, Direction::Backward)?;
        let disabled = self.diagrams.and(set, agent.disabled)?;
        self.diagrams.or(acting, disabled)
    }

    /// Returns a fair lasso from `initial` through `endless`, the fixpoint of [`Space::maximal_run`].
    fn lasso(&mut self, initial: Node, endless: Node, agents: &[Agent]) -> Result<Run, Stop> {
        let first = self.pick(initial)?;
        let relations = self.relations();
        let mut path = Path { last: first.clone(), first, triples: Vec::new(), is_shortest: false };
        // The first state of each round, and the number of triples before it.
        let mut rounds = Vec::new();
        let mut starts = Node::FALSE;

        loop {
            let only = self.singleton(&path.last)?;
            let length = path.triples.len();
            rounds.push((path.last.clone(), length));
            starts = self.diagrams.or(starts, only)?;

            for agent in agents {
                let served = self.serving(agent, endless)?;
                self.extend(&mut path, endless, served)?;
                self.advance(&mut path, &agent.relations, endless, |step| step.agents.contains(&agent.id))?;
            }
            if path.triples.len() == length {
                self.advance(&mut path, &relations, endless, |_| true)?;
            }

            // A saturation after every round would be too expensive for a long prefix.
            let mut ahead = self.singleton(&path.last)?;
            if rounds.len().is_power_of_two() {
                ahead = self.saturate(ahead, endless, Direction::Forward)?;
            }
            let again = self.diagrams.and(ahead, starts)?;

            if again != Node::FALSE {
                self.extend(&mut path, endless, again)?;
                let Some((_, start)) = rounds.iter().find(|(state, _)| *state == path.last) else {
                    unreachable!("the path ends at the start of a round")
                };
                let is_visible = |id: &&_| self.circuit.steps[**id].is_visible;
                let prefix = path.triples[..*start].iter().filter(is_visible).count();
                let mut run = path.run(self.circuit);
                run.path.loop_start = Some(prefix);
                return Ok(run);
            }
        }
    }

    /// Continues `path` to `goal`, `within` some states.
    fn extend(&mut self, path: &mut Path, within: Node, goal: Node) -> Result<(), Stop> {
        let from = self.singleton(&path.last)?;
        let more = self.trace(from, within, goal)?;
        path.triples.extend(more.triples);
        path.last = more.last;
        Ok(())
    }

    /// Continues `path` by one of the steps that make up `relations`, if one stays `within` some states.
    fn advance(
        &mut self,
        path: &mut Path,
        relations: &[Relation],
        within: Node,
        is_among: impl Fn(&Step) -> bool,
    ) -> Result<(), Stop> {
        let from = self.singleton(&path.last)?;
        let successors = self.neighbors(from, relations, within, Direction::Forward)?;
        if successors != Node::FALSE {
            let target = self.pick(successors)?;
            path.triples.push(self.triple(&path.last, &target, is_among));
            path.last = target;
        }
        Ok(())
    }
}
