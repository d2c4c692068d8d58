//! Changes the numbers of instances in a system, as `Client=3` does on the command line.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::syntax::ast::{Expr, ExprKind, File, ItemKind, Word};
use crate::syntax::codes::meaning::{BAD_COUNT, SKIPPED};
use crate::syntax::lower::{Lowered, MAX_INSTANCES, lower};
use crate::syntax::model::{AgentId, InstanceId, System};
use crate::syntax::parser::{Options, parse};

/// The instances that replace those of a file. The default keeps them all.
#[derive(Clone, Debug, Default)]
pub(crate) struct Roster {
    /// The names of the copies of each declared instance, starting with its own.
    copies: BTreeMap<String, Vec<String>>,
    /// The SPECs that name a removed instance, by number.
    pub(crate) skipped: BTreeMap<usize, SkippedSpec>,
}

/// A SPEC that names a removed instance.
#[derive(Clone, Debug)]
pub(crate) struct SkippedSpec {
    /// The formula as written.
    pub(crate) text: String,
    /// The position of the instance's name in it.
    pub(crate) name: Span,
}

impl Roster {
    /// Creates the roster with these `counts`, for the system that `text` declares. A count for an instance
    /// is its number of copies. A count for an agent type removes its last instances, or copies the last one.
    ///
    /// # Errors
    /// A name is unknown or ambiguous, or a count is out of range.
    pub(crate) fn new(
        text: &str,
        options: Options,
        system: &System,
        counts: &BTreeMap<String, i64>,
    ) -> Result<Self, Diagnostic> {
        let counts = copies(system, counts)?;
        let mut taken: BTreeSet<String> = words(text).map(str::to_owned).collect();
        let mut roster = Roster::default();
        for (instance, &count) in system.instances.iter().zip(counts.iter()) {
            let stem = stem(&instance.name);
            let fresh =
                (2..).map(|number| format!("{stem}{number}")).filter(|name| taken.insert(name.clone()));
            roster.copies.insert(
                instance.name.clone(),
                [instance.name.clone()].into_iter().chain(fresh).take(count).collect(),
            );
        }
        for (number, formula) in (1..).zip(parse(text, options).file.specs()) {
            if let Some((_, span)) = mentions(system, formula).into_iter().find(|(id, _)| counts[*id] == 0) {
                let text = text[formula.span.start..formula.span.end].split_whitespace().join(" ");
                roster.skipped.insert(number, SkippedSpec { text, name: span });
            }
        }
        Ok(roster)
    }

    /// Returns the names of the instances that replace a declared one.
    pub(crate) fn copies(&self, name: &str) -> Vec<String> {
        self.copies.get(name).cloned().unwrap_or_else(|| vec![name.to_owned()])
    }

    /// Replaces the instances of `file`, and removes the SPECs that name a removed instance.
    pub(crate) fn apply(&self, file: &mut File) {
        let mut number = 0;
        file.items.retain_mut(|item| match &mut item.kind {
            ItemKind::System(instances) => {
                for mut instance in std::mem::take(instances) {
                    for name in self.copies(&instance.name.text) {
                        instance.name.text = name;
                        instances.push(instance.clone());
                    }
                }
                true
            }
            ItemKind::Spec(_) => {
                number += 1;
                !self.skipped.contains_key(&number)
            }
            _ => true,
        });
    }

    /// Like [`crate::syntax::load`], with these instances. `text` may have more SPECs at its end. All SPECs keep
    /// their numbers.
    pub(crate) fn load(&self, text: &str, options: Options) -> Lowered {
        let mut parsed = parse(text, options);
        if parsed.diagnostics.iter().any(Diagnostic::is_error) {
            return Lowered { system: None, diagnostics: parsed.diagnostics };
        }
        self.apply(&mut parsed.file);
        let mut lowered = lower(&parsed.file, text, options.as_rcheck);
        lowered.diagnostics.splice(0..0, parsed.diagnostics);
        let numbers = (1..).filter(|number| !self.skipped.contains_key(number));
        for (spec, number) in lowered.system.iter_mut().flat_map(|system| &mut system.specs).zip(numbers) {
            spec.number = number;
        }
        if let Some(&SkippedSpec { name: span, .. }) = self.skipped.values().next() {
            let message = format!(
                "skipping SPEC {}, because an instance has been removed",
                self.skipped.keys().join(", ")
            );
            let warning = Diagnostic::new(&SKIPPED, message, span, "not in this system");
            lowered.diagnostics.push(warning.help("use more instances, or quantify over the agent type"));
        }
        lowered
    }
}

/// Returns a word of `formula` that may become the name of a copy of `instance`, which `text` declares.
pub(crate) fn name_of_copy<'a>(formula: &'a str, text: &str, instance: &str) -> Option<&'a str> {
    let is_numbered = |word: &&str| {
        word.strip_prefix(stem(instance)).is_some_and(|suffix| matches!(suffix.parse::<usize>(), Ok(2..)))
    };
    words(formula).filter(is_numbered).find(|word| !words(text).contains(word))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|letter: char| !letter.is_alphanumeric() && letter != '_')
}

/// Returns the part of an instance's name that its copies share.
fn stem(name: &str) -> &str {
    name.trim_end_matches(|letter: char| letter.is_ascii_digit())
}

/// Returns the number of copies of each instance.
fn copies(
    system: &System,
    counts: &BTreeMap<String, i64>,
) -> Result<IndexVec<InstanceId, usize>, Diagnostic> {
    let mut given = BTreeMap::new();
    for (name, &count) in counts {
        let count =
            usize::try_from(count).ok().filter(|count| *count <= MAX_INSTANCES).ok_or_else(out_of_range)?;
        let instances = instances_named(system, name)?;
        for (position, &id) in instances.iter().enumerate() {
            let left = count.saturating_sub(position);
            if given.insert(id, if position + 1 == instances.len() { left } else { left.min(1) }).is_some() {
                let message = format!("the number of `{}` is given twice", system.instances[id].name);
                return Err(bad_count(
                    message,
                    "give numbers either to an agent type or to its instances".to_owned(),
                ));
            }
        }
    }
    let copies: IndexVec<_, _> =
        system.instances.indices().map(|id| given.get(&id).copied().unwrap_or(1)).collect();

    // Without that instance, the word would silently get its built-in meaning.
    if instance_named(system, "sender").is_some_and(|id| copies[id] == 0) {
        return Err(bad_count(
            "an instance named `sender` cannot be removed".to_owned(),
            "rename the instance".to_owned(),
        ));
    }
    if (1..=MAX_INSTANCES).contains(&copies.iter().sum()) { Ok(copies) } else { Err(out_of_range()) }
}

/// Returns the instance with this name, or all instances of the agent type, which must form one group.
fn instances_named(system: &System, name: &str) -> Result<Vec<InstanceId>, Diagnostic> {
    if let Some(id) = instance_named(system, name) {
        return Ok(vec![id]);
    }
    groups(system, agent_named(system, name)?).into_iter().exactly_one().map_err(|groups| {
        let example = groups.take(2).map(|group| format!("{}=2", system.instances[group[0]].name)).join(" ");
        let message = format!("the instances of `{name}` have different initial conditions");
        bad_count(message, format!("give the number of copies of each instance, as in `{example}`"))
    })
}

/// Returns the agent type with this name.
///
/// # Errors
/// No instance has such a type.
pub(crate) fn agent_named(system: &System, name: &str) -> Result<AgentId, Diagnostic> {
    let used = system.instances.iter().map(|instance| instance.agent).unique();
    used.clone().find(|agent| system.agents[*agent].name == name).ok_or_else(|| {
        let known = used.map(|agent| &system.agents[agent].name).join(", ");
        bad_count(
            format!("the system has no agents of type `{name}`"),
            format!("the agent types are {known}"),
        )
    })
}

/// Returns the instance with this name.
pub(crate) fn instance_named(system: &System, name: &str) -> Option<InstanceId> {
    system.instances.iter().position(|instance| instance.name == name).map(InstanceId::new)
}

fn out_of_range() -> Diagnostic {
    bad_count(
        "the number of instances is out of range".to_owned(),
        format!("a system has 1 to {MAX_INSTANCES} instances"),
    )
}

fn bad_count(message: String, help: String) -> Diagnostic {
    Diagnostic { code: &BAD_COUNT, message, labels: Vec::new(), help: Some(help) }
}

/// Partitions the instances of an agent type into *groups* that have the same initial condition.
pub fn groups(system: &System, agent: AgentId) -> Vec<Vec<InstanceId>> {
    let mut groups: Vec<Vec<InstanceId>> = Vec::new();
    for (id, instance) in system.instances.enumerate().filter(|(_, instance)| instance.agent == agent) {
        match groups.iter_mut().find(|group| system.instances[group[0]].init == instance.init) {
            Some(group) => group.push(id),
            None => groups.push(vec![id]),
        }
    }
    groups
}

/// Returns the instances that an expression names, each with its first occurrence, in source order. No other
/// name can hide that of an instance. Each use of `sender` counts as naming an instance of that name.
pub(crate) fn mentions(system: &System, expr: &Expr) -> Vec<(InstanceId, Span)> {
    let mut names = Vec::new();
    let mut open = vec![expr];
    while let Some(expr) = open.pop() {
        match &expr.kind {
            ExprKind::Name(name) => names.push((name.as_str(), expr.span)),
            ExprKind::Word(Word::Sender) => names.push(("sender", expr.span)),
            ExprKind::Qualified(owner, _) | ExprKind::Location(owner) => {
                names.push((owner.text.as_str(), owner.span))
            }
            _ => expr.children(&mut |child| open.push(child)),
        }
    }
    let first = names.into_iter().rev().unique_by(|(name, _)| *name);
    first.filter_map(|(name, span)| Some((instance_named(system, name)?, span))).collect()
}
