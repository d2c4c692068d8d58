//! The views of a problem that hints, liveness lemmas and orders from history extend.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::data::document::{Extension, ProvedLemma, Side};
use paramcheck_rewriting_protocol::lower::lower_safety;
use paramcheck_rewriting_protocol::lower::steps::hints::hinted_set;
use paramcheck_rewriting_protocol::lower::steps::history::{unrecorded, with_definitions};
use paramcheck_rewriting_protocol::model::hints::Hints;
use paramcheck_rewriting_protocol::model::{Protocol, SafetyKind, is_same};
use paramcheck_rewriting_protocol::property::{Goal, Temporal, Violation};
use paramcheck_rewriting_ranking::Gap;
use paramcheck_rewriting_ranking::orders::{Order, propose};
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_syntax::parser::parse_safety;
use paramcheck_rewriting_translation::monitor::Monitor;

use super::{Problem, TheoryView};
use crate::task::{Decision, Ending, Obstacle, Proof, Task, require};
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

/// The proof of a lemma, with the fairness that it needs.
pub(super) struct Established {
    lemma: ProvedLemma,
    strength: Strength,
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

    /// Makes the proof of a task available as a lemma, if it has one that another property may ask for.
    pub(crate) fn establish(&self, task: &Task<'_>) {
        let property = task.property.name.clone();
        if task.decision.is_some() {
            self.note_decided(&property);
        }

        let is_named = self.subject.protocol.hints.values().any(|hints| hints.lemmas.contains(&property));
        if (is_named || matches!(task.goal, Goal::Safety(_)))
            && let Some(Ok(Decision::Proved(proof))) = &task.decision
            && !matches!(**proof, Proof::Generalized { .. })
            && let Some(certificate) = proof.certificate()
        {
            let strength = proof.strength().unwrap_or(Strength::Progress);
            let lemma = ProvedLemma { property, proof: certificate };
            self.established.borrow_mut().insert(task.id, Established { lemma, strength });
        }
    }

    /// Returns a safety property with its certificate, if it has one by now.
    pub(crate) fn proved_lemma(&self, id: PropertyId) -> Option<(&'s Violation, ProvedLemma)> {
        let Goal::Safety(violation) = &self.subject.goals[id.index()] else { return None };
        Some((violation, self.established.borrow().get(&id)?.lemma.clone()))
    }

    /// Returns the model with the sets that a property names.
    pub(crate) fn with_sets(&self, task: &Task<'_>) -> Result<&'s Guide, Ending> {
        self.translations(task.id).with_sets.get(|| self.guide(task, Extension::default(), None))
    }

    /// Like [`Problem::with_sets`], but also with its liveness lemmas. An induction has one view for each direction.
    pub(crate) fn with_lemmas(&self, task: &mut Task<'_>) -> Result<&'s [Guide], Ending> {
        let Some(hints) = self.hints(task.id).filter(|hints| !hints.lemmas.is_empty()) else {
            return self.with_induction(task);
        };

        let established = self.established.borrow();
        let mut extension = Extension::default();
        let mut strength = Strength::Progress;
        task.obstacles.retain(|obstacle| !matches!(obstacle, Obstacle::OpenLemma(_)));
        for id in self.lemmas(task.id) {
            let Some(proved) = established.get(&id) else {
                task.note(Obstacle::OpenLemma(self.subject.properties[id.index()].name.clone()));
                return Err(Ending::Postponed);
            };
            extension.lemmas.push(proved.lemma.clone());
            strength = strength.max(proved.strength);
        }

        let has_induction = hints.lemmas.contains(&task.property.name);
        let sides = if has_induction { &[Some(Side::Right), Some(Side::Left)][..] } else { &[None] };
        let guides = self.translations(task.id).with_lemmas.get(|| {
            let mut guides = Vec::new();
            for &induction in sides {
                let guide = self.guide(task, Extension { induction, ..extension.clone() }, None)?;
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
                let guide =
                    self.guide(task, Extension { induction: Some(side), ..Extension::default() }, None);
                guides.extend(guide.map(|guide| Guide { is_written: false, ..guide }));
            }
            Ok(guides)
        });
        Ok(guides?)
    }

    /// Like [`Problem::with_sets`], but with one view for each order from history that the samples suggest.
    pub(crate) fn with_orders(&self, task: &Task<'_>, budget: &Budget) -> Result<&'s [Guide], Ending> {
        let orders = self.orders(budget)?;
        let guides = self.translations(task.id).with_orders.get(|| {
            Ok(orders.iter().flat_map(|order| self.guide(task, Extension::default(), Some(order))).collect())
        });
        Ok(guides?)
    }

    /// Returns the theory with the sets that some of the `wanted` safety properties name, if they name any. The first call
    /// determines the properties.
    pub(crate) fn theories_with_sets(
        &self,
        wanted: &[PropertyId],
        budget: &Budget,
    ) -> Result<&[TheoryView<'s>], Ending> {
        let hinted = wanted.iter().copied().filter(|id| self.hints(*id).is_some()).collect_vec();
        let guides = self.storage.safety_with_sets.get_or_init(|| {
            let guide = (!hinted.is_empty()).then(|| self.extend(&hinted, Extension::default(), None));
            guide.into_iter().flatten().collect()
        });
        Ok(self.theories_with_sets.get(|| TheoryView::of_guides(self.subject, guides, &hinted, budget))?)
    }

    /// Like [`Problem::theories_with_sets`], but with one theory for each order from history that the samples suggest.
    pub(crate) fn theories_with_orders(
        &self,
        wanted: &[PropertyId],
        budget: &Budget,
    ) -> Result<&[TheoryView<'s>], Ending> {
        let orders = self.orders(budget)?;
        let guides = self.storage.safety_with_orders.get_or_init(|| {
            orders.iter().flat_map(|order| self.extend(wanted, Extension::default(), Some(order))).collect()
        });
        Ok(self.theories_with_orders.get(|| TheoryView::of_guides(self.subject, guides, wanted, budget))?)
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
    fn guide(&self, task: &Task<'_>, extension: Extension, order: Option<&Order>) -> Result<Guide, Ending> {
        let mut guide = self.extend(&[task.id], extension, order)?;

        // The checker builds the monitors. No obligation depends on the two lists that the search adds to them.
        let names = self.subject.properties.iter().map(|property| property.name.as_str());
        let properties = &names.zip_eq(self.subject.goals).collect_vec();
        let checker = paramcheck_rewriting_certificate::Subject {
            protocol: self.subject.protocol,
            properties,
            fairness: None,
            source: None,
        };
        guide.monitors = match checker.monitors(&task.property.name, task.live_goal(), &guide.extension) {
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
