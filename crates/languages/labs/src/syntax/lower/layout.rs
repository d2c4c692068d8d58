//! The first phase of lowering. It evaluates parameters, numbers the agents, assigns cells to variables and
//! tuples, and computes the initial values of the cells.

use std::collections::BTreeMap;

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use super::constant::constant;
use super::names::{duplicates, unknown};
use super::{MAX_AGENTS, MAX_CELLS, Work};
use crate::syntax::Parameters;
use crate::syntax::ast::{self, AgentSection, File, Section, StigmergySection, SystemSection};
use crate::syntax::codes::meaning as codes;
use crate::syntax::model::{
    DefinitionId, Expr, Initial, Kind, KindId, Name, NameId, Place, Stigmergy, StigmergyId, System, Tuple,
    TupleId, Variable,
};

/// The maximum size of an array dimension.
const MAX_ELEMENTS: i64 = 100_000;

/// The words of memory needed to record the layout of one name in one agent type.
const PLACE_WORDS: usize = 6;

/// The sections of a file, grouped by keyword.
struct Sections<'a> {
    system: &'a SystemSection,
    stigmergies: Vec<&'a StigmergySection>,
    /// The `agent` sections, in alphabetical order.
    agents: Vec<&'a AgentSection>,
}

/// Builds a system that lacks only its processes and formulas. Returns `None` if errors prevent the layout.
pub(super) fn layout(
    file: &File,
    parameters: &Parameters,
    diagnostics: &mut Vec<Diagnostic>,
) -> Option<System> {
    let sections = sections(file, diagnostics)?;
    let system = System {
        parameters: self::parameters(sections.system, parameters, diagnostics),
        ..System::default()
    };
    if diagnostics.iter().any(Diagnostic::is_error) {
        return None;
    }
    let mut layout = Layout { system, diagnostics, names: BTreeMap::new(), work: Work::default() };
    layout.environment(sections.system);
    layout.stigmergies(&sections.stigmergies);
    layout.kinds(&sections)?;
    layout.initial(&sections)?;
    Some(layout.system)
}

fn sections<'a>(file: &'a File, diagnostics: &mut Vec<Diagnostic>) -> Option<Sections<'a>> {
    let mut system: Option<&SystemSection> = None;
    let mut stigmergies = Vec::new();
    let mut agents = Vec::new();
    for section in &file.sections {
        match section {
            Section::System(section) => match system {
                None => system = Some(section),
                Some(first) => diagnostics.push(
                    Diagnostic::new(
                        &codes::DUPLICATE,
                        "duplicate `system` section",
                        head(section.span),
                        "repeated here",
                    )
                    .label(head(first.span), "first occurrence here"),
                ),
            },
            Section::Stigmergy(section) => stigmergies.push(section),
            Section::Agent(section) => agents.push(section),
            Section::Assume(_) | Section::Check(_) => {}
        }
    }
    duplicates("stigmergy", stigmergies.iter().map(|section| &section.name), diagnostics);
    duplicates("agent type", agents.iter().map(|section| &section.name), diagnostics);
    agents.sort_by(|first, other| first.name.text.cmp(&other.name.text));
    let Some(system) = system else {
        let message = "missing `system` section";
        diagnostics.push(
            Diagnostic::new(&codes::NO_AGENTS, message, Span::new(0, 0), "")
                .help("add one that creates the agents: `system { spawn = Kind: 3 }`"),
        );
        return None;
    };
    Some(Sections { system, stigmergies, agents })
}

/// Returns the span of the keyword of a `system` section.
fn head(span: Span) -> Span {
    Span::new(span.start, span.start.saturating_add("system".len()).min(span.end))
}

/// Pairs each declared parameter with its value, and reports missing and unknown parameters.
fn parameters(
    section: &SystemSection,
    given: &Parameters,
    diagnostics: &mut Vec<Diagnostic>,
) -> Vec<(String, i64)> {
    duplicates("parameter", &section.externs, diagnostics);
    let mut values: Vec<(String, i64)> = Vec::new();
    for name in &section.externs {
        let bare = name.text.strip_prefix('_').unwrap_or(&name.text);
        match given.get(bare) {
            Some(value) => values.push((bare.to_owned(), *value)),
            None => diagnostics.push(
                Diagnostic::new(
                    &codes::MISSING_PARAMETER,
                    format!("missing value for parameter `{}`", name.text),
                    name.span,
                    "",
                )
                .help(format!("pass a value after the file name: `{bare}=3`")),
            ),
        }
    }
    let known = section.externs.iter().map(|ident| ident.text.strip_prefix('_').unwrap_or(&ident.text));
    for name in given.keys().filter(|name| !known.clone().any(|known| known == name.as_str())) {
        let span = section.externs.first().map_or(head(section.span), |ident| ident.span);
        let ident = paramcheck_text::reading::Ident { text: name.clone(), span };
        diagnostics.push(unknown(&codes::UNKNOWN_PARAMETER, "parameter", &ident, known.clone()));
    }
    values
}

struct Layout<'d> {
    system: System,
    diagnostics: &'d mut Vec<Diagnostic>,
    names: BTreeMap<String, NameId>,
    work: Work,
}

impl Layout<'_> {
    fn constant(&mut self, expr: &ast::Expr, id: Option<usize>) -> Option<i64> {
        // A short literal costs nothing beyond its cell.
        self.work.spend(expr.span.end.saturating_sub(expr.span.start) / 8, expr.span, self.diagnostics)?;
        constant(expr, &self.system.parameters, id)
            .map_err(|diagnostic| self.diagnostics.push(*diagnostic))
            .ok()
    }

    fn extents(&mut self, variable: &ast::Variable) -> Vec<usize> {
        let extents = variable.extents.iter().map(|expr| {
            let extent = self.constant(expr, None)?;
            if !(1..=MAX_ELEMENTS).contains(&extent) {
                let message = format!("invalid array size {extent}");
                self.diagnostics.push(
                    Diagnostic::new(&codes::BAD_EXTENT, message, expr.span, "")
                        .help(format!("the size must be between 1 and {MAX_ELEMENTS}")),
                );
                return None;
            }
            usize::try_from(extent).ok()
        });
        // The error has been reported. Use size 1, so that the layout can continue.
        extents.map(|extent| extent.unwrap_or(1)).collect()
    }

    fn environment(&mut self, section: &SystemSection) {
        duplicates(
            "variable",
            section.environment.iter().map(|declaration| &declaration.variable.name),
            self.diagnostics,
        );
        let mut offset: usize = 0;
        for declaration in &section.environment {
            let extents = self.extents(&declaration.variable);
            let variable = Variable { name: declaration.variable.name.text.clone(), offset, extents };
            offset = offset.saturating_add(variable.size());
            self.system.environment.push(variable);
        }
    }

    fn stigmergies(&mut self, sections: &[&StigmergySection]) {
        let all = sections.iter().flat_map(|section| &section.tuples).flat_map(|tuple| &tuple.variables);
        duplicates("variable", all.map(|variable| &variable.name), self.diagnostics);
        for section in sections {
            let stigmergy = self
                .system
                .stigmergies
                .push(Stigmergy { name: section.name.text.clone(), link: Expr::Number(1) });
            for tuple in &section.tuples {
                if tuple.variables.len() != tuple.initials.len() {
                    let variables = tuple.variables.len();
                    let values = tuple.initials.len();
                    let message =
                        format!("wrong number of initial values: expected {variables}, found {values}");
                    let span = tuple.variables.first().map_or(section.span, |variable| variable.name.span);
                    let last = tuple.variables.last().map_or(span, |variable| variable.name.span);
                    self.diagnostics.push(
                        Diagnostic::new(&codes::WRONG_NUMBER, message, span.to(last), "")
                            .help("give one initial value for each variable of the tuple: `a, b: 0, 0`"),
                    );
                }
                let variables =
                    tuple.variables.iter().map(|variable| self.name(&variable.name.text)).collect();
                self.system.tuples.push(Tuple { stigmergy, variables });
            }
        }
    }

    /// Returns the ID of a variable name, adding the name if it is new.
    fn name(&mut self, text: &str) -> NameId {
        let names = &mut self.system.names;
        let new = || names.push(Name { text: text.to_owned(), places: IndexVec::new() });
        *self.names.entry(text.to_owned()).or_insert_with(new)
    }

    fn kinds(&mut self, sections: &Sections) -> Option<()> {
        let counts = self.counts(sections);
        let mut first = 0;
        for section in &sections.agents {
            let count = counts.get(section.name.text.as_str()).copied().unwrap_or(0);
            let stigmergies = self.listed(section, sections);
            let kind = Kind {
                name: section.name.text.clone(),
                agents: first..first + count,
                variables: Vec::new(),
                cells: 0,
                stigmergies,
                behavior: DefinitionId::new(0),
            };
            first += count;
            let kind = self.system.kinds.push(kind);
            // Every name has an entry for every agent type.
            let System { names, environment, stigmergies, .. } = &self.system;
            let places = names.len() + section.interface.len() * (kind.index() + 1);
            let work = places * PLACE_WORDS + environment.len() + stigmergies.len();
            self.work.spend(work, section.name.span, self.diagnostics)?;
            self.variables(kind, section, sections);
        }
        let mut cell: usize =
            self.system.environment.iter().map(Variable::size).fold(0, usize::saturating_add);
        let system = &mut self.system;
        for (id, kind) in system.kinds.enumerate() {
            for _ in kind.agents.clone() {
                system.agents.push(id);
                system.first_cells.push(cell);
                cell = cell.saturating_add(kind.cells);
            }
        }
        let agents = self.system.agents.len();
        let cells = cell;
        if agents == 0 && !self.diagnostics.iter().any(Diagnostic::is_error) {
            self.diagnostics.push(
                Diagnostic::new(
                    &codes::NO_AGENTS,
                    "the system has no agents",
                    head(sections.system.span),
                    "",
                )
                .help("create agents with `spawn = Kind: 3`"),
            );
        }
        if cells > MAX_CELLS {
            let message = format!("the system is too large: {agents} agents with {cells} values in total");
            self.diagnostics.push(
                Diagnostic::new(&codes::TOO_LARGE, message, head(sections.system.span), "")
                    .help(format!("the limit is {MAX_CELLS} values")),
            );
            return None;
        }
        Some(())
    }

    /// Evaluates the number of agents of each type.
    fn counts<'a>(&mut self, sections: &Sections<'a>) -> BTreeMap<&'a str, usize> {
        duplicates(
            "the number of agents of type",
            sections.system.spawn.iter().map(|spawn| &spawn.kind),
            self.diagnostics,
        );
        let mut counts = BTreeMap::new();
        let mut agents: usize = 0;
        for spawn in &sections.system.spawn {
            if !sections.agents.iter().any(|agent| agent.name.text == spawn.kind.text) {
                let known = sections.agents.iter().map(|agent| agent.name.text.as_str());
                self.diagnostics.push(unknown(&codes::UNKNOWN_KIND, "agent type", &spawn.kind, known));
                continue;
            }
            let Some(count) = self.constant(&spawn.count, None) else { continue };
            let size = usize::try_from(count).ok().filter(|size| agents + size <= MAX_AGENTS);
            match size {
                Some(size) => {
                    agents += size;
                    counts.insert(spawn.kind.text.as_str(), size);
                }
                None => self.diagnostics.push(
                    Diagnostic::new(
                        &codes::TOO_LARGE,
                        format!("cannot create {count} agents of type `{}`", spawn.kind.text),
                        spawn.count.span,
                        "",
                    )
                    .help(format!(
                        "the number must not be negative, and the total must not exceed {MAX_AGENTS}"
                    )),
                ),
            }
        }
        counts
    }

    /// Resolves the stigmergies that an agent type lists.
    fn listed(&mut self, section: &AgentSection, sections: &Sections) -> Vec<StigmergyId> {
        duplicates("stigmergy", &section.stigmergies, self.diagnostics);
        let mut listed = Vec::new();
        for name in &section.stigmergies {
            match self.system.stigmergies.enumerate().find(|(_, stigmergy)| stigmergy.name == name.text) {
                Some((id, _)) => listed.push(id),
                None => {
                    let known = sections.stigmergies.iter().map(|stigmergy| stigmergy.name.text.as_str());
                    self.diagnostics.push(unknown(&codes::UNKNOWN_STIGMERGY, "stigmergy", name, known));
                }
            }
        }
        listed
    }

    /// Lays out the attributes of an agent type and its copies of stigmergic variables.
    fn variables(&mut self, kind: KindId, section: &AgentSection, sections: &Sections) {
        let mut all: Vec<(&ast::Variable, Option<TupleId>)> =
            section.interface.iter().map(|declaration| (&declaration.variable, None)).collect();
        for (id, tuple) in self.held(kind, sections) {
            all.extend(tuple.variables.iter().map(|variable| (variable, Some(id))));
        }
        let environment = sections.system.environment.iter().map(|declaration| &declaration.variable.name);
        let attributes = all.iter().map(|(variable, _)| &variable.name);
        duplicates("variable", environment.chain(attributes), self.diagnostics);
        let mut offset: usize = 0;
        for (variable, tuple) in all {
            let extents = self.extents(variable);
            let place = Place { offset, extents: extents.clone(), tuple };
            let name = self.name(&variable.name.text);
            let places = &mut self.system.names[name].places;
            while places.len() <= kind.index() {
                places.push(None);
            }
            if places[kind].is_none() {
                places[kind] = Some(place.clone());
            }
            let laid_out = Variable { name: variable.name.text.clone(), offset, extents };
            offset = offset.saturating_add(laid_out.size());
            self.system.kinds[kind].variables.push(laid_out);
        }
        self.system.kinds[kind].cells = offset;
    }

    /// Computes the initial values of all cells, and gives every name an entry for every agent type.
    fn initial(&mut self, sections: &Sections) -> Option<()> {
        let kinds = self.system.kinds.len();
        for name in self.system.names.iter_mut() {
            while name.places.len() < kinds {
                name.places.push(None);
            }
        }
        if self.diagnostics.iter().any(Diagnostic::is_error) {
            return None;
        }
        for declaration in &sections.system.environment {
            self.add_initial(&declaration.variable, &declaration.initial, None);
        }
        for (kind, section) in self.system.kinds.indices().zip(&sections.agents) {
            let held = self.held(kind, sections);
            for agent in self.system.agents_of(kind) {
                if self.work.is_spent() {
                    return None;
                }
                let interface =
                    section.interface.iter().map(|declaration| (&declaration.variable, &declaration.initial));
                let copies = held.iter().flat_map(|(_, tuple)| tuple.variables.iter().zip(&tuple.initials));
                for (variable, initial) in interface.chain(copies) {
                    self.add_initial(variable, initial, Some(agent.index()));
                }
            }
        }
        Some(())
    }

    /// Returns the tuples that agents of type `kind` have copies of.
    fn held<'a>(&self, kind: KindId, sections: &Sections<'a>) -> Vec<(TupleId, &'a ast::Tuple)> {
        let System { tuples, kinds, .. } = &self.system;
        let all = tuples.indices().zip(sections.stigmergies.iter().flat_map(|section| &section.tuples));
        all.filter(|(id, _)| kinds[kind].stigmergies.contains(&tuples[*id].stigmergy)).collect()
    }

    /// Appends the initial values of the cells of one variable.
    fn add_initial(&mut self, variable: &ast::Variable, initial: &ast::Initial, id: Option<usize>) {
        let size = self.extents(variable).iter().product();
        let values = match initial {
            ast::Initial::Undefined(_) => Some(Initial::Undefined),
            ast::Initial::Value(expr) => self.constant(expr, id).map(|value| Initial::OneOf(vec![value])),
            ast::Initial::OneOf(exprs) => {
                let work = exprs.len().saturating_mul(size);
                if exprs
                    .first()
                    .is_some_and(|first| self.work.spend(work, first.span, self.diagnostics).is_none())
                {
                    return;
                }
                let values: Option<Vec<i64>> = exprs.iter().map(|expr| self.constant(expr, id)).collect();
                values.map(|mut values| {
                    values.sort_unstable();
                    values.dedup();
                    Initial::OneOf(values)
                })
            }
            ast::Initial::Range(low, high) => {
                let span = low.span.to(high.span);
                let low = self.constant(low, id);
                let high = self.constant(high, id);
                low.zip(high).and_then(|(low, high)| {
                    if low < high {
                        return Some(Initial::Range(low, high));
                    }
                    let message =
                        format!("the range `{low}..{high}` is empty, because it excludes its upper bound");
                    self.diagnostics.push(Diagnostic::new(&codes::NO_INITIAL_VALUE, message, span, ""));
                    None
                })
            }
        };
        let values = values.unwrap_or(Initial::Undefined);
        self.system.initial.extend(std::iter::repeat_n(values, size));
    }
}
