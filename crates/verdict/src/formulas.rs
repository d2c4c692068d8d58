//! The engine that decides WSkS formulas with MONA.

use std::time::Instant;

use paramcheck_wsks::engine::Wsks;
use paramcheck_wsks::mona::Means;

use super::rewriting::{InternalBug, Question};
use super::scout::Explorer;
use super::{EngineName, EngineRun, MonaSetup, Status};

impl Question<'_, '_> {
    /// Decides the error condition with MONA.
    pub(super) fn mona(&self, setup: &MonaSetup) -> Result<(Status, EngineRun), InternalBug> {
        let Question { system, error, options, .. } = *self;
        let start = Instant::now();
        let means =
            Means { worker: setup.worker.clone(), budget: options.budget.clone(), memory: setup.memory };
        let mut explorer = Explorer::new(system, error, options.threads, &options.budget);
        let mut engine = Wsks::new(system, &means);
        let outcome = engine.decide(error, &options.invariants, &mut explorer);
        let queries = engine.into_queries();
        let outcome = outcome.map_err(|reason| InternalBug::Model { error: error.name.clone(), reason })?;
        let status = self.settle(EngineName::Mona, outcome, explorer, |()| Ok(Ok(None)))?;
        let run = EngineRun::new(EngineName::Mona, &status, start.elapsed(), queries);
        Ok((status, run))
    }
}
