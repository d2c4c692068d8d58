//! Finds other values of the model's large numbers with which a property is violated.
//!
//! With `const LIMIT = 1000000`, a counterexample may need a million steps. The strategy may have found a short one
//! with 2 in place of that number. It usually shows the same bug, but is no verdict about the model. This module checks
//! that `LIMIT=2` on the command line gives it too.

use std::collections::BTreeMap;

use paramcheck_base::limits::Budget;
use paramcheck_interface::Settings;
use paramcheck_rewriting_rules::lower::Constants;
use paramcheck_rewriting_strategy::Tuning;
use paramcheck_rewriting_strategy::table::{MethodId, method_names};
use paramcheck_rewriting_strategy::task::Task;
use paramcheck_rewriting_syntax::ast::Item;
use paramcheck_text::source::SourceFile;

use crate::further::{self, Answer, Methods};
use crate::model::RewritingModel;

/// The methods that confirm a counterexample with other constants.
const SEARCHES: [MethodId; 3] = [MethodId::Search, MethodId::Novelty, MethodId::Clocks];

/// The values with which a property is violated.
pub(crate) enum OtherNumbers<'a> {
    /// The values of some constants, by name. The command line can set them.
    Constants(BTreeMap<String, i64>),
    /// A value for each of some numbers in the expressions.
    Literals(&'a BTreeMap<i64, i64>),
}

/// Examines the [numbers that violate](Task::violating_numbers) a task, if there are any.
pub(super) fn find<'a>(
    model: &RewritingModel,
    tuning: &Tuning,
    task: &'a Task<'_>,
    budget: &Budget,
) -> Option<OtherNumbers<'a>> {
    let numbers = &task.violating_numbers;
    if numbers.iter().all(|(number, value)| number == value) {
        return None;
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
        return Some(OtherNumbers::Literals(numbers));
    }
    Some(OtherNumbers::Constants(constants))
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

    let mut skipped = method_names();
    skipped.retain(|name| SEARCHES.iter().all(|search| !search.row().names.contains(&name.as_str())));
    let methods = Methods::Bare(Box::new(Tuning { skipped, uses_all_time: false, ..tuning.clone() }));
    let findings = further::check(&changed, &[id], methods, budget).ok()?;
    Some(findings[0].answer == Answer::Violated)
}
