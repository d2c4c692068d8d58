//! The systems of fixed sizes in a family. *Sizes* are the numbers of members of the groups, in their order.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_driver::parse_parameter;
use paramcheck_interface::{Bug, Extent, Failure, Model, Property, PropertyId};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::SourceFile;

use super::{Agents, find};
use crate::language::model::RcheckModel;
use crate::replication::{Unit, UnitId};
use crate::runs::Goal;
use crate::syntax::codes::meaning::TOO_LARGE;
use crate::syntax::model::InstanceId;
use crate::syntax::parser;
use crate::syntax::roster::{Roster, instance_named};

/// One system of a family.
pub(super) struct Fixed {
    /// The model. It lacks the properties that name a removed instance.
    pub(super) model: RcheckModel,
    /// The unit of each instance.
    pub(super) units: Vec<UnitId>,
}

impl Fixed {
    /// Returns the number of instances of a unit.
    pub(super) fn size(&self, unit: UnitId) -> usize {
        self.units.iter().filter(|other| **other == unit).count()
    }

    /// Returns the meaning of a property of the family in this system.
    pub(super) fn goal(&self, property: &Property) -> Result<Goal, Bug> {
        Ok(self.model.goals[find(&self.model, &property.name)?])
    }
}

impl Agents {
    /// Like [`Agents::named`], but returns instances of `fixed`.
    pub(super) fn named_in(&self, id: PropertyId, fixed: &Fixed) -> Vec<InstanceId> {
        let names = self.named(id).into_iter().map(|id| &self.base.system.instances[id].name);
        names.filter_map(|name| instance_named(&fixed.model.system, name)).collect()
    }

    /// Returns the instances of `fixed` unit by unit. In a group, those that a property names come first.
    pub(super) fn by_role(&self, id: PropertyId, fixed: &Fixed) -> impl Iterator<Item = InstanceId> + use<> {
        let named = self.named_in(id, fixed);
        fixed
            .model
            .system
            .instances
            .indices()
            .sorted_by_key(|id| (fixed.units[id.index()], !named.contains(id)))
    }

    /// Returns the smallest sizes to which a property applies.
    pub(super) fn smallest(&self, id: PropertyId) -> Vec<usize> {
        let named = self.named(id);
        self.groups()
            .map(|(_, group)| group.instances.iter().filter(|id| named.contains(id)).count().max(1))
            .collect()
    }

    /// Returns all sizes with `total` members to which a property applies.
    pub(super) fn distributions(
        &self,
        id: PropertyId,
        total: usize,
    ) -> impl Iterator<Item = Vec<usize>> + use<> {
        let smallest = self.smallest(id);
        let groups = smallest.len();
        let extra = total.checked_sub(smallest.iter().sum());
        extra.into_iter().flat_map(move |extra| (0..groups).combinations_with_replacement(extra)).map(
            move |enlarged| {
                let mut sizes = smallest.clone();
                enlarged.into_iter().for_each(|group| sizes[group] += 1);
                sizes
            },
        )
    }

    /// Describes a total number of members, as in `3 Client`.
    pub(super) fn describe_total(&self, total: usize) -> String {
        match self.base.settings.replicated.iter().exactly_one() {
            Ok(agent) => format!("{total} {agent}"),
            Err(_) => format!("{total} replicated agents"),
        }
    }

    /// Returns the system with these sizes. It keeps the `named` instances.
    pub(super) fn with_sizes(&self, sizes: &[usize], named: &[InstanceId]) -> Result<Fixed, Failure> {
        let mut counts =
            self.groups().zip_eq(sizes).flat_map(|((_, group), size)| self.counts(group, *size, named));
        self.with_name(&counts.join(","))
    }

    /// Returns the counts that give a group this size, such as `User=3`, or `ann=0` and `bob=1`.
    fn counts(&self, group: &Unit, size: usize, named: &[InstanceId]) -> Vec<String> {
        let system = &self.base.system;
        if self.is_whole_type(group) && !group.instances.iter().skip(size).any(|id| named.contains(id)) {
            return vec![format!("{}={size}", system.agent_of(group.instances[0]).name)];
        }
        let preferred = group.instances.iter().sorted_by_key(|id| !named.contains(id));
        let kept = preferred.chain(group.instances.last().into_iter().cycle()).take(size).collect_vec();
        let count = |id| kept.iter().filter(|kept| **kept == id).count();
        group.instances.iter().map(|id| format!("{}={}", system.instances[*id].name, count(id))).collect()
    }

    /// Returns the system that a trace names by its counts, as in `Client=3,Server=2`.
    pub(super) fn with_name(&self, name: &str) -> Result<Fixed, Failure> {
        let RcheckModel { source, settings, .. } = &self.base;
        let invalid = || {
            Failure::invalid(
                format!("the model has no instance `{name}`"),
                "give the number of each replicated type, as in `Client=3,Server=2`",
            )
        };

        let mut counts = BTreeMap::new();
        for assignment in name.split(',') {
            let (counted, values) = parse_parameter(assignment).ok_or_else(invalid)?;
            let mut replicated = self.groups().flat_map(|(_, group)| &group.instances);
            if !settings.replicated.contains(&counted)
                && !replicated.any(|id| self.base.system.instances[*id].name == counted)
            {
                return Err(invalid());
            }
            counts.insert(counted, values.exactly_one().map_err(|_| invalid())?);
        }

        counts.extend(settings.parameters.clone());
        let roster = Roster::new(&source.text, parser::Options::default(), &self.declared, &counts)?;
        let lowered = roster.load(&source.text, parser::Options::default());
        let Some(system) = lowered.system else {
            let error = lowered.diagnostics.into_iter().find(|diagnostic| diagnostic.is_error());
            return Err(error.ok_or_else(|| Bug::new("loading failed without a diagnostic"))?.into());
        };
        let mut model = RcheckModel::new(source.clone(), system, roster, settings);

        for property in self.defined.keys().map(|id| self.property(*id)) {
            let defined = model.define(
                &SourceFile::new("property", format!("{} = {}", property.name, property.formula)),
                Some(property.kind),
            );
            if let Some(error) = defined.diagnostics.into_iter().find(|error| error.code == &TOO_LARGE) {
                return Err(Diagnostic { labels: Vec::new(), ..error }.into());
            }
        }

        let mut fixed = Fixed { units: self.units_of(&model.roster), model };
        let sizes = self.groups().map(|(id, _)| fixed.size(id)).collect_vec();
        if sizes.contains(&0) {
            return Err(invalid());
        }

        let components = self
            .groups()
            .zip(&sizes)
            .map(|((_, group), size)| format!("{size} {}", self.describe(group)))
            .join(" and ");
        fixed.model.extent =
            Extent::Instance { instance: name.to_owned(), size: sizes.iter().sum(), components };
        Ok(fixed)
    }

    /// Returns the unit of each instance of `roster`. Copies directly follow their originals.
    fn units_of(&self, roster: &Roster) -> Vec<UnitId> {
        let mut units = Vec::new();
        for (id, unit) in self.replicated.units() {
            for &instance in &unit.instances {
                let copies = if unit.is_group {
                    roster.copies(&self.base.system.instances[instance].name).len()
                } else {
                    1
                };
                units.extend(std::iter::repeat_n((instance, id), copies));
            }
        }
        units.into_iter().sorted().map(|(_, unit)| unit).collect()
    }
}
