//! The proof obligations of a liveness property, in SMT-LIB.

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, PropertyId};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_ranking::explain;
use paramcheck_rewriting_search::fairness::granted;

use super::prover::{NoRanking, RankingProver};
use crate::task::Target;
use crate::views::Problem;

impl Problem<'_> {
    /// Searches for a proof of a liveness property by rankings, and returns the obligations of the best argument in
    /// SMT-LIB. Liveness lemmas are not used. The inner error is a clause that says why there is no argument.
    ///
    /// # Errors
    /// The checker rejects a proof.
    pub fn ranking_obligations(
        &self,
        id: PropertyId,
        budget: &Budget,
    ) -> Result<Result<String, String>, Bug> {
        let target = Target::new(self.subject, id);
        let is_pattern = matches!(target.goal, Goal::Temporal(temporal) if temporal.goal().is_some());
        let Some(Ok(guide)) = is_pattern.then(|| self.with_sets(target)) else {
            return Ok(Err("rankings do not apply to it".to_owned()));
        };

        let fairness = granted(self.subject.fairness, &self.subject.protocol.fairness);
        let may_drop = target.live_goal().is_possibility() && !self.subject.protocol.actions.is_empty();
        let script = |monitor| {
            if may_drop
                && let Some(script) = RankingProver::draining(monitor, 0).proved_script(&fairness, budget)?
            {
                return Ok(script);
            }
            RankingProver::new(monitor, 0).script(&fairness, budget)
        };

        let mut scripts = Vec::new();
        for monitor in &guide.monitors {
            match script(monitor) {
                Ok(script) => scripts.push(script),
                Err(NoRanking::Gap(gap)) => return Ok(Err(explain::gap::summary(monitor, &gap))),
                Err(NoRanking::Bug(bug)) => return Err(bug),
            }
        }
        Ok(Ok(scripts.join("\n")))
    }
}
