//! The search of one instance by novelty, which is kept from one turn to the next.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Phase};
use paramcheck_explicit::novelty::NoveltySearch;
use paramcheck_explicit::result::{Limits, Traversal};
use paramcheck_interface::{Options, PropertyId, Unknown};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_successors::nets::system::search::Reduction;
use paramcheck_rewriting_unfolding::net::Net;
use self_cell::self_cell;

use super::{Observations, Sweep};
use crate::encoded::{Encoded, Violated, Wanted, search_limits};
use crate::safety::Searched;
use crate::subject::{Invalid, Subject};

/// The data that an encoding borrows.
struct Sources<'s> {
    subject: Subject<'s>,
    net: Net,
}

self_cell!(
    struct OwnedEncoding<'s> {
        owner: Sources<'s>,
        #[not_covariant]
        dependent: Encoded,
    }
);

/// The search of one instance for some safety properties.
pub struct KeptSearch<'s> {
    encoding: OwnedEncoding<'s>,
    options: Options<'s>,
    /// The properties, in the order of the results.
    pub properties: Vec<PropertyId>,
    progress: NoveltySearch,
}

impl<'s> KeptSearch<'s> {
    /// Encodes the instance of `net`. The inner error is the limit that prevented it.
    ///
    /// # Errors
    /// An `init` condition has a runtime error.
    pub fn new(
        sweep: Sweep<'s>,
        net: Net,
        properties: Vec<PropertyId>,
        seen: &mut Observations,
        budget: &Budget,
    ) -> Result<Result<Self, Unknown>, Invalid> {
        let subject = sweep.subject;
        let options = Options { is_by_novelty: true, reduction: None, ..sweep.options };
        let goals: Vec<_> = properties.iter().map(|id| &subject.goals[id.index()]).collect();
        let limits = &search_limits(&options, &net, budget);

        let encoding = OwnedEncoding::try_new(Sources { subject, net }, |Sources { subject, net }| {
            match subject.encode_for_search(net, &goals, &options, seen, limits) {
                Ok(Ok(encoded)) => Ok(encoded),
                Ok(Err(limit)) => Err(Ok(limit)),
                Err(invalid) => Err(Err(invalid)),
            }
        });
        let encoding = match encoding {
            Ok(encoding) => encoding,
            Err(limit) => return limit.map(Err),
        };

        encoding.with_dependent(|_, encoded| seen.starts.record(subject.protocol, encoded));
        Ok(Ok(KeptSearch { encoding, options, properties, progress: NoveltySearch::new(options.seed) }))
    }

    /// Goes on until each property is decided in this instance, or a limit is reached.
    pub fn resume(&mut self, seen: &mut Observations, budget: &Budget) -> Searched<Violated> {
        let KeptSearch { encoding, options, properties, progress } = self;
        budget.progress.enter(Phase::Exploring);
        encoding.with_dependent_mut(|Sources { subject, net }, encoded| {
            let mut wanted = Vec::new();
            for id in &*properties {
                let Goal::Safety(violation) = &subject.goals[id.index()] else {
                    unreachable!("the search is for safety properties")
                };
                wanted.push(Wanted { property: &subject.properties[id.index()], violation });
            }

            encoded.charge_to(budget);
            let limits =
                Limits { traversal: Traversal::Resumed(progress), ..search_limits(options, net, budget) };
            let searched = encoded.search(&wanted, Reduction::None, &limits);

            seen.record_enabled(encoded);
            if searched.faulty > 0 {
                seen.faulty.get_or_insert_with(|| net.tree().clone());
            }
            searched
        })
    }

    /// Returns the memory of its states.
    pub fn bytes(&self) -> usize {
        let tables = self.encoding.with_dependent(|_, encoded| match encoded.system() {
            Some((instance, _)) if instance.is_interned() => instance.table_bytes(),
            _ => 0,
        });
        tables + self.progress.bytes()
    }
}
