//! Tells the user about other values of the model's large numbers with which a property is violated. Such a counterexample
//! is short, and usually shows the same bug. But it is no verdict about the model.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Progress};
use paramcheck_interface::{Advice, CheckResult, Settings};
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_strategy::Tuning;
use paramcheck_rewriting_strategy::schedule::{method_names, solve};
use paramcheck_rewriting_strategy::task::{Decision, Task};
use paramcheck_rewriting_strategy::views::{Problem, Storage};
use paramcheck_rewriting_syntax::ast::Item;
use paramcheck_text::source::SourceFile;

use crate::model::{RewritingModel, words};

/// The methods that confirm a counterexample with other constants.
const SEARCHES: [&str; 2] = ["search", "clocks"];

/// Adds the advice about the [numbers that violate](Task::violating_numbers) a task, if there are any.
pub(super) fn add(
    model: &RewritingModel,
    tuning: &Tuning,
    task: &Task<'_>,
    result: &mut CheckResult,
    budget: &Budget,
) {
    let numbers = &task.violating_numbers;
    if numbers.iter().all(|(number, value)| number == value) {
        return;
    }

    let mut constants = BTreeMap::new();
    for item in &model.syntax.items {
        if let Item::Constant(constant) = item
            && let Some(number) = model.protocol.constants().get(&constant.name.text)
            && let Some(value) = numbers.get(&number)
        {
            constants.insert(constant.name.text.clone(), *value);
        }
    }

    // The command line cannot change a number without a name. And it also changes the types, unlike a parameter.
    if constants.is_empty() || is_violated(model, tuning, task, &constants, budget) != Some(true) {
        let changes = numbers.iter().map(|(number, value)| format!("{value} in place of {number}"));
        let changes = words::listed(&changes.collect_vec());
        result.remarks.push(format!("the property is violated if the expressions have {changes}"));
        return;
    }

    let settings = constants.iter().map(|(name, value)| format!("{name}={value}")).collect_vec();
    let text = format!(
        "the property is violated with {}, and may be with the model's values too; to see the trace:",
        words::listed(&settings)
    );
    let mut command = vec!["check".to_owned()];
    command.extend(settings);
    command.extend(["--property".to_owned(), model.request(task.property)]);

    // The other hints ask for a proof, which is unlikely to exist.
    result.advice = vec![Advice { text, command }];
}

/// Whether a search finds a counterexample with these `constants`. Returns `None` if they make the model invalid.
fn is_violated(
    model: &RewritingModel,
    tuning: &Tuning,
    task: &Task<'_>,
    constants: &BTreeMap<String, i64>,
    budget: &Budget,
) -> Option<bool> {
    let mut parameters = model.core.settings.parameters.clone();
    parameters.extend(constants.clone());
    let constants = Constants::of(&model.syntax, &parameters).ok()?;
    let settings = Settings { parameters, ..model.core.settings.clone() };

    let source = model.core.source.clone();
    let mut changed = RewritingModel::load(source, &model.syntax, &constants, &settings, model.dialect).0?;
    if changed.find(&task.property.name).is_none() {
        changed.add_defined(&SourceFile::new("PROPERTY", model.request(task.property)), None);
    }
    let id = changed.find(&task.property.name)?;

    // The verdict of this search is not the user's.
    let budget = &Budget { progress: Progress::default(), ..budget.clone() };
    let mut skipped = method_names();
    skipped.retain(|name| !SEARCHES.contains(&name.as_str()));
    let tuning = Tuning { skipped, uses_all_time: false, ..tuning.clone() };
    let storage = Storage::default();
    let problem = Problem::new(changed.subject(), &tuning, &storage);
    let tasks = solve(&problem, &[id], None, budget, &mut |_, _| {}).ok()?;
    Some(matches!(tasks[0].decision, Some(Ok(Decision::Violated(_)))))
}
