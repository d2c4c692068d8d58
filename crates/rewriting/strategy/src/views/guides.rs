//! The views of a problem that hints, liveness lemmas and orders from history extend.

use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::data::document::{Extension, Side};
use paramcheck_rewriting_protocol::lower::lower_safety;
use paramcheck_rewriting_protocol::lower::steps::hints::hinted_set;
use paramcheck_rewriting_protocol::lower::steps::history::{unrecorded, with_definitions};
use paramcheck_rewriting_protocol::model::hints::Hints;
use paramcheck_rewriting_protocol::model::{Protocol, SafetyKind, is_same};
use paramcheck_rewriting_protocol::property::{Goal, Temporal};
use paramcheck_rewriting_ranking::Gap;
use paramcheck_rewriting_ranking::orders::{Order, propose};
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_syntax::parser::parse_safety;
use paramcheck_rewriting_translation::monitor::Monitor;

use super::{Problem, TheoryView};
use crate::facts::{Draft, Fact};
use crate::task::{Obstacle, Target, Task};
use crate::turn::{Ending, require};
use crate::work::{SAMPLES, metered};

/// The model with the additions for one attempt at a liveness property, or at some safety properties.
pub(crate) struct Guide {
    /// The additions that a certificate lists.
    pub(crate) extension: Extension,
    /// The extended protocol, with its hinted sets and the conjectured invariants.
    pub(crate) protocol: Protocol,
    /// The monitors, if the property is a liveness property.
    pub(crate) monitors: Vec<Monitor>,
    /// The fairness that the liveness lemmas need.
    pub(crate) strength: Strength,
    /// The order that the search has added, if any.
    pub(crate) order: Option<Order>,
    /// Whether the user has written all additions, so that an unknown result can refer to them.
    pub(crate) is_written: bool,
}

/// The additions to the model for some safety properties.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Additions {
    /// The properties, whose hints are added.
    wanted: Vec<PropertyId>,
    /// Whether an order from history is added too. There is then one model for each order.
    has_order: bool,
}

fn declined(reason: String) -> Ending {
    Ending::Declined(Some(Obstacle::NoMonitor(reason)))
}

impl Guide {
    /// Returns the lines that make the additions part of the model, given the name of the property. They state only
    /// those conjectures whose names are among the `proved` ones.
    pub(crate) fn lines(&self, property: &str, proved: &[String]) -> Vec<String> {
        let mut lines = Vec::new();
        if let Some(Order { name, definition, lemmas }) = &self.order {
            lines.push(definition.clone());
            for (lemma, number) in lemmas.iter().zip(1..) {
                let name = format!("{name}_{number}");
                if proved.contains(&name) {
                    lines.push(format!("invariant {name} = {lemma};"));
                }
            }
        }

        let sets = self.protocol.hinted_sets.iter().map(|set| set.name.as_str());
        let lemmas = self.extension.lemmas.iter().map(|lemma| lemma.property.as_str());
        let names = sets.chain(lemmas).chain(self.extension.induction.map(|_| property)).join(", ");
        if !names.is_empty() {
            lines.push(format!("// at the end of `{property}`: by {names}"));
        }
        lines
    }
}

impl<'s> Problem<'s> {
    /// Returns the hints of a property, or else those of one with the same error condition. That is how the built-in
    /// `deadlock` gets hints, which also serve `local_deadlock`.
    pub(crate) fn hints(&self, id: PropertyId) -> Option<&'s Hints> {
        let Subject { protocol, properties, goals, .. } = self.subject;
        let mut names = vec![&properties[id.index()].name];
        let error = match &goals[id.index()] {
            _ if protocol.hints.is_empty() => None,
            Goal::Safety(violation) => violation.condition().cloned(),
            Goal::Temporal(Temporal::LocalDeadlock(_)) => Some(protocol.deadlock()),
            Goal::Temporal(_) => None,
        };
        if let Some(error) = &error {
            let repeated = protocol.properties.iter().filter(|other| is_same(&other.error, error, &[]));
            names.extend(repeated.map(|other| &other.name));
        }
        names.into_iter().find_map(|name| protocol.hints.get(name))
    }

    /// Returns the other liveness properties that a property names after `by`.
    pub(crate) fn lemmas(&self, id: PropertyId) -> Vec<PropertyId> {
        let Some(hints) = self.hints(id) else { return Vec::new() };
        let named =
            self.subject.properties.iter().positions(|property| hints.lemmas.contains(&property.name));
        named.map(PropertyId::new).filter(|lemma| *lemma != id).collect()
    }

    /// Returns the number of the properties that a property relies on, including itself and the lemmas of its lemmas.
    pub(crate) fn count_lemmas(&self, id: PropertyId) -> usize {
        reachable([id], |id| self.lemmas(id).into_iter()).len()
    }

    /// Returns the model with the sets that a property names.
    pub(crate) fn with_sets(&self, target: Target<'_>) -> Result<&'s Guide, Ending> {
        self.translations(target.id).with_sets.get(|| self.guide(target, Extension::default(), None))
    }

    /// Like [`Problem::with_sets`], but also with its liveness lemmas. An induction has one view for each direction.
    pub(crate) fn with_lemmas(
        &self,
        target: Target<'_>,
        draft: &mut Draft<'_>,
    ) -> Result<&'s [Guide], Ending> {
        let Some(hints) = self.hints(target.id).filter(|hints| !hints.lemmas.is_empty()) else {
            return self.with_induction(draft.task(target.id));
        };

        let mut extension = Extension::default();
        let mut strength = Strength::Progress;
        for id in self.lemmas(target.id) {
            let Some(proved) = draft.established(id) else {
                let open = self.lemmas(target.id).into_iter().filter(|id| draft.established(*id).is_none());
                draft.note(target.id, Obstacle::OpenLemma(open.collect()));
                return Err(Ending::Postponed);
            };
            extension.lemmas.push(proved.lemma.clone());
            strength = strength.max(proved.strength);
        }
        draft.add(Fact::LemmasProved(target.id));

        let has_induction = hints.lemmas.contains(&target.property.name);
        let sides = if has_induction { &[Some(Side::Right), Some(Side::Left)][..] } else { &[None] };
        let guides = self.translations(target.id).with_lemmas.get(|| {
            let mut guides = Vec::new();
            for &induction in sides {
                let guide = self.guide(target, Extension { induction, ..extension.clone() }, None)?;
                guides.push(Guide { strength, ..guide });
            }
            Ok(guides)
        });
        Ok(guides?)
    }

    /// Makes a property of linked components its own lemma, once the samples have suggested no argument without that.
    fn with_induction(&self, task: &Task<'_>) -> Result<&'s [Guide], Ending> {
        let protocol = self.subject.protocol;
        require(!protocol.architecture.links.is_empty() && !protocol.actions.is_empty())?;
        let has_cycle = |obstacle: &Obstacle| matches!(obstacle, Obstacle::Ranking(_, gap) if matches!(**gap, Gap::Cycle(..)));
        if !task.obstacles.iter().any(has_cycle) {
            return Err(Ending::Postponed);
        }

        let guides = self.translations(task.id).with_lemmas.get(|| {
            let mut guides = Vec::new();
            for side in [Side::Right, Side::Left] {
                let guide = self.guide(
                    task.target(),
                    Extension { induction: Some(side), ..Extension::default() },
                    None,
                );
                guides.extend(guide.map(|guide| Guide { is_written: false, ..guide }));
            }
            Ok(guides)
        });
        Ok(guides?)
    }

    /// Like [`Problem::with_sets`], but with one view for each order from history that the samples suggest.
    pub(crate) fn with_orders(&self, target: Target<'_>, budget: &Budget) -> Result<&'s [Guide], Ending> {
        let orders = self.orders(budget)?;
        let guides = self.translations(target.id).with_orders.get(|| {
            Ok(orders
                .iter()
                .flat_map(|order| self.guide(target, Extension::default(), Some(order)))
                .collect())
        });
        Ok(guides?)
    }

    /// Returns the theory with the sets that some of the `wanted` safety properties name, if they name any.
    pub(crate) fn theories_with_sets(
        &self,
        wanted: &[PropertyId],
        budget: &Budget,
    ) -> Result<&[TheoryView<'s>], Ending> {
        let hinted = wanted.iter().copied().filter(|id| self.hints(*id).is_some()).collect_vec();
        if hinted.is_empty() {
            return Ok(&[]);
        }
        self.guided_theories(Additions { wanted: hinted, has_order: false }, budget)
    }

    /// Like [`Problem::theories_with_sets`], but with one theory for each order from history that the samples suggest.
    pub(crate) fn theories_with_orders(
        &self,
        wanted: &[PropertyId],
        budget: &Budget,
    ) -> Result<&[TheoryView<'s>], Ending> {
        self.guided_theories(Additions { wanted: wanted.to_vec(), has_order: true }, budget)
    }

    fn guided_theories(&self, additions: Additions, budget: &Budget) -> Result<&[TheoryView<'s>], Ending> {
        if let Some(known) = self.guided_theories.get(&additions) {
            return Ok(known);
        }

        let orders =
            if additions.has_order { self.orders(budget)?.iter().map(Some).collect() } else { vec![None] };
        let guides =
            orders.into_iter().flat_map(|order| self.extend(&additions.wanted, Extension::default(), order));
        let guides = self.storage.safety_guides.insert(additions.clone(), guides.collect());
        let views = TheoryView::of_guides(self.subject, guides, &additions.wanted, budget)?;
        Ok(self.guided_theories.insert(additions, views))
    }

    fn orders(&self, budget: &Budget) -> Result<&'s Vec<Order>, Ending> {
        self.storage
            .orders
            .get(|| Ok(metered(budget, SAMPLES, |budget| propose(self.subject.protocol, budget))?))
    }

    /// Returns the model with the sets that the properties `ids` name, and with an `order`. It has no monitors.
    fn extend(
        &self,
        ids: &[PropertyId],
        mut extension: Extension,
        order: Option<&Order>,
    ) -> Result<Guide, Ending> {
        let original = self.subject.protocol;
        let hints = ids.iter().filter_map(|id| self.hints(*id));
        let mut sets = hints.flat_map(|hints| &hints.sets).unique().collect_vec();
        if sets.iter().any(|name| hinted_set(original, name).is_none()) {
            extension.definitions = unrecorded(original);
        }
        sets.extend(order.map(|order| &order.name));
        extension.definitions.extend(order.map(|order| order.definition.clone()));

        let mut protocol = with_definitions(original, &extension.definitions).map_err(declined)?;
        protocol.hinted_sets = sets.into_iter().filter_map(|name| hinted_set(&protocol, name)).collect();
        if let Some(Order { name, lemmas, .. }) = order {
            for (lemma, number) in lemmas.iter().zip(1..) {
                let (written, _) = parse_safety(&format!("{name}_{number} = {lemma}"), SafetyKind::Invariant);
                let lowered = written.and_then(|written| lower_safety(&protocol, &written).ok());
                protocol.properties.extend(lowered.map(|(invariant, _)| invariant));
            }
        }
        Ok(Guide {
            extension,
            protocol,
            monitors: Vec::new(),
            strength: Strength::Progress,
            order: order.cloned(),
            is_written: order.is_none(),
        })
    }

    /// Like [`Problem::extend`], with the monitors of a liveness property.
    fn guide(
        &self,
        target: Target<'_>,
        extension: Extension,
        order: Option<&Order>,
    ) -> Result<Guide, Ending> {
        let mut guide = self.extend(&[target.id], extension, order)?;

        // The checker builds the monitors. No obligation depends on the two lists that the search adds to them.
        let names = self.subject.properties.iter().map(|property| property.name.as_str());
        let properties = &names.zip_eq(self.subject.goals).collect_vec();
        let checker = paramcheck_rewriting_certificate::Subject {
            protocol: self.subject.protocol,
            properties,
            fairness: None,
            source: None,
        };
        guide.monitors = match checker.monitors(&target.property.name, target.live_goal(), &guide.extension) {
            Ok(monitors) => monitors,
            Err(Rejection::Ranking(reason)) => return Err(declined(reason)),
            Err(other) => return Err(declined(other.to_string())),
        };

        for monitor in &mut guide.monitors {
            monitor.protocol.hinted_sets.clone_from(&guide.protocol.hinted_sets);
            monitor.protocol.properties.clone_from(&guide.protocol.properties);
        }
        Ok(guide)
    }
}
