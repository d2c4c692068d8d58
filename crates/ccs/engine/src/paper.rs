//! The paper's original encoding (Tables 5 and 6, Algorithm 1), annotated with its defects.
//!
//! These triples are for display only; `docs/reference/backends.md` describes the encoding used for
//! verification. As in the paper, every occurrence of a term has its own ids. The tables cover neither loops
//! nor a choice with a parallel operand, so such models are rejected.

mod required;

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use paramcheck_ccs_model::model::{
    ConstantId, LabelId, RelabelingId, RestrictionId, Synchronization, SynchronizationId, System, Term,
    TermId,
};
use paramcheck_ccs_model::{Language, show};
use paramcheck_emulation::table::{Row, Section, write};
use paramcheck_emulation::triple::{Action, CounterId, NotEncoded, OfferId, counter_name};
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;

use super::agents::combined;
use super::joint::{Draft, Operators};
use crate::work::Work;

/// The maximum nesting depth of terms, not counting chains of prefixes.
const MAX_DEPTH: usize = 200;

/// The maximum number of triples to print.
const MAX_ROWS: usize = 20_000;

/// The longest name of an id.
const MAX_NAME_LENGTH: usize = 24;

/// The reason why the original encoding cannot be printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotPrinted {
    /// The encoding exceeded a limit.
    #[error(transparent)]
    NotEncoded(#[from] NotEncoded),
    /// Table 6 gives a choice a disjunction of exit conditions, each on one counter.
    #[error("Table 6 has no exit condition for a choice with a parallel operand")]
    ChoiceOfParallels,
    /// The tables do not cover `*(P)`.
    #[error("Table 5 has no loops")]
    Loop,
    /// Terms are nested too deeply.
    #[error("terms are nested more than {MAX_DEPTH} deep")]
    Deep,
    /// There are too many triples.
    #[error("there are more than {MAX_ROWS} triples")]
    Many,
}

/// An exit condition: for each counter, the ids from which one is chosen.
type Exit = BTreeMap<CounterId, BTreeSet<OfferId>>;

/// An exit condition with its defects.
#[derive(Clone, Debug)]
struct Printed {
    exit: Exit,
    /// The offers of a correct exit condition.
    required: Exit,
    remarks: BTreeSet<&'static str>,
}

/// The remark for a join, which does not require its composition to be running and so can fire again.
const UNGUARDED: &str = "ignores the parent: it can fire again and repeat the continuation";
/// The remark for an exit that chooses an id before it is known which can proceed.
const EARLY: &str = "chooses too early";
/// The remark for an exit that does not enable the continuation. ◁[0] is pc = 0 regardless of the inherited
/// exit condition, and ◁[P; Q] is ◁[P] even if P has terminated. A constant also keeps the continuation of
/// its first occurrence.
const LOST: &str = "the continuation is lost";

paramcheck_text::define_index! {
    /// An occurrence of a term.
    pub(crate) struct OccurrenceId;
}

/// The id that a counter offers once it has terminated.
const TERMINATED: OfferId = OfferId(0);

/// The owner of a counter.
struct Owner {
    agent: u32,
    /// Whether the counter belongs to an operand within the agent.
    is_operand: bool,
}

enum Occurrence {
    Nil,
    Constant(ConstantId),
    Act(LabelId, OfferId),
    Sequence(OccurrenceId, OccurrenceId),
    Choice(Vec<OccurrenceId>),
    Parallel(SynchronizationId, OfferId, Vec<(OccurrenceId, CounterId)>),
    Restrict(OccurrenceId, RestrictionId),
    Relabel(OccurrenceId, RelabelingId),
}

/// Prints the paper's original encoding as a table.
///
/// # Errors
/// The encoding is undefined for this system, or too large.
pub fn printed(system: &System, budget: &Budget) -> Result<String, NotPrinted> {
    let mut work = Work::new(budget);
    let operators = Operators::new(system);
    let mut encoder = Encoder {
        system,
        operators: &operators,
        occurrences: IndexVec::new(),
        is_nothing: IndexVec::new(),
        nothing: required::nothing(system),
        ids: Vec::new(),
        counters: IndexVec::new(),
        bodies: BTreeMap::new(),
        encoded: BTreeMap::new(),
        agent: 0,
        drops_joins: false,
    };
    let mut agents: Vec<TermId> = Vec::new();
    let drafts = combined(system, &operators, &mut work, |term, work| {
        encoder.agent = agents.len() as u32;
        agents.push(term);
        encoder.agent(term, work)
    })?;
    if drafts.len() > MAX_ROWS {
        return Err(NotPrinted::Many);
    }
    Ok(encoder.table(&agents, &drafts))
}

struct Encoder<'a> {
    system: &'a System,
    operators: &'a Operators<'a>,
    occurrences: IndexVec<OccurrenceId, Occurrence>,
    /// Whether each occurrence has terminated without a join.
    is_nothing: IndexVec<OccurrenceId, bool>,
    /// Whether each term has terminated without a join.
    nothing: IndexVec<TermId, bool>,
    /// The ids from 1 on: the counter of each, and the term that begins there (`None` for a start).
    ids: Vec<(CounterId, Option<TermId>)>,
    counters: IndexVec<CounterId, Owner>,
    /// The body of each constant under each counter.
    bodies: BTreeMap<(ConstantId, CounterId), OccurrenceId>,
    /// The constants that have been translated, each with its continuation.
    encoded: BTreeMap<(ConstantId, CounterId), Exit>,
    agent: u32,
    drops_joins: bool,
}

impl Encoder<'_> {
    fn id(&mut self, counter: CounterId, term: Option<TermId>) -> Result<OfferId, NotPrinted> {
        self.ids.push((counter, term));
        if self.ids.len() > MAX_ROWS { Err(NotPrinted::Many) } else { Ok(OfferId(self.ids.len() as u32)) }
    }

    fn push(&mut self, occurrence: Occurrence) -> OccurrenceId {
        self.is_nothing.push(false);
        self.occurrences.push(occurrence)
    }

    /// Definition 3.3.
    fn agent(&mut self, term: TermId, work: &mut Work<'_>) -> Result<Vec<Draft<Printed>>, NotPrinted> {
        let counter = self.counters.push(Owner { agent: self.agent, is_operand: false });
        let whole = self.occurrence(term, counter, 0, work)?;
        let mut triples = Vec::new();
        self.triples(whole, counter, &ended(counter), 0, &mut triples, work)?;
        let start = self.id(counter, None)?;
        let exit = self.going_to(whole, counter, &ended(counter).required, work)?;
        triples.insert(0, self.draft(vec![(counter, start)], Action::Start, &exit));
        Ok(triples)
    }

    fn draft(&self, entry: Vec<(CounterId, OfferId)>, action: Action, exit: &Printed) -> Draft<Printed> {
        let mut exit = exit.clone();
        // In a choreography the choice is internal, so choosing early is correct.
        if self.system.language == Language::Ccs && exit.exit.values().any(|ids| ids.len() > 1) {
            exit.remarks.insert(EARLY);
        }
        Draft { entry, action, exit: vec![exit], agents: vec![self.agent], via: None, parts: Vec::new() }
    }

    /// Gives every occurrence its ids and counters. Recursion is bounded by `depth`.
    fn occurrence(
        &mut self,
        term: TermId,
        counter: CounterId,
        depth: usize,
        work: &mut Work<'_>,
    ) -> Result<OccurrenceId, NotPrinted> {
        work.step()?;
        if depth > MAX_DEPTH {
            return Err(NotPrinted::Deep);
        }
        let system = self.system;
        // Treat `a.P` as `a; P`. A loop avoids recursion along a chain of prefixes.
        let mut prefixes = Vec::new();
        let mut at = term;
        while let Term::Prefix(label, rest) = &system.terms[at] {
            let id = self.id(counter, Some(at))?;
            prefixes.push(self.push(Occurrence::Act(*label, id)));
            at = *rest;
        }
        let below = depth + 1;
        let last = match &system.terms[at] {
            Term::Nil | Term::Prefix(..) => Occurrence::Nil,
            Term::Constant(constant) => Occurrence::Constant(*constant),
            Term::Sequence(first, second) => Occurrence::Sequence(
                self.occurrence(*first, counter, below, work)?,
                self.occurrence(*second, counter, below, work)?,
            ),
            Term::Choice(parts) | Term::InternalChoice(parts) => {
                let parts = parts.iter().map(|part| self.occurrence(*part, counter, below, work));
                Occurrence::Choice(parts.collect::<Result<_, _>>()?)
            }
            Term::Loop(_) => return Err(NotPrinted::Loop),
            Term::Restrict(inside, set) => {
                Occurrence::Restrict(self.occurrence(*inside, counter, below, work)?, *set)
            }
            Term::Relabel(inside, map) => {
                Occurrence::Relabel(self.occurrence(*inside, counter, below, work)?, *map)
            }
            Term::Parallel(synchronization, parts) => {
                let id = self.id(counter, Some(at))?;
                let mut operands = Vec::with_capacity(parts.len());
                for part in parts {
                    let own = self.counters.push(Owner { agent: self.agent, is_operand: true });
                    operands.push((self.occurrence(*part, own, below, work)?, own));
                }
                Occurrence::Parallel(*synchronization, id, operands)
            }
        };
        let last = self.push(last);
        self.is_nothing[last] = self.nothing[at];
        let prefixed = |rest, act| self.push(Occurrence::Sequence(act, rest));
        Ok(prefixes.into_iter().rev().fold(last, prefixed))
    }

    /// The body of a constant under a counter.
    fn body(
        &mut self,
        constant: ConstantId,
        counter: CounterId,
        work: &mut Work<'_>,
    ) -> Result<OccurrenceId, NotPrinted> {
        if let Some(known) = self.bodies.get(&(constant, counter)) {
            return Ok(*known);
        }
        let body = self.occurrence(self.system.constants[constant].body, counter, 0, work)?;
        self.bodies.insert((constant, counter), body);
        Ok(body)
    }

    /// Table 6.
    fn enabler(
        &mut self,
        whole: OccurrenceId,
        counter: CounterId,
        work: &mut Work<'_>,
    ) -> Result<Exit, NotPrinted> {
        let mut exit = Exit::new();
        // The occurrences to visit, each with a flag for being inside a choice.
        let mut todo: Vec<(OccurrenceId, CounterId, bool)> = vec![(whole, counter, false)];
        while let Some((next, counter, is_alternative)) = todo.pop() {
            work.step()?;
            let offered = match &self.occurrences[next] {
                Occurrence::Nil => TERMINATED,
                Occurrence::Act(_, id) => *id,
                Occurrence::Parallel(..) if is_alternative => return Err(NotPrinted::ChoiceOfParallels),
                Occurrence::Parallel(_, id, operands) => {
                    todo.extend(operands.iter().map(|(operand, own)| (*operand, *own, false)));
                    *id
                }
                Occurrence::Constant(constant) => {
                    let body = self.body(*constant, counter, work)?;
                    todo.push((body, counter, is_alternative));
                    continue;
                }
                Occurrence::Sequence(first, _)
                | Occurrence::Restrict(first, _)
                | Occurrence::Relabel(first, _) => {
                    todo.push((*first, counter, is_alternative));
                    continue;
                }
                Occurrence::Choice(parts) => {
                    todo.extend(parts.iter().map(|part| (*part, counter, true)));
                    continue;
                }
            };
            exit.entry(counter).or_default().insert(offered);
        }
        Ok(exit)
    }

    /// Table 5. Recursion is bounded by the depth of occurrences, and by `depth` for constants.
    fn triples(
        &mut self,
        whole: OccurrenceId,
        counter: CounterId,
        exit: &Printed,
        depth: usize,
        made: &mut Vec<Draft<Printed>>,
        work: &mut Work<'_>,
    ) -> Result<(), NotPrinted> {
        if depth > MAX_DEPTH {
            return Err(NotPrinted::Deep);
        }
        let mut whole = whole;
        while let Occurrence::Sequence(first, second) = self.occurrences[whole] {
            work.step()?;
            let between = self.going_to(second, counter, &exit.required, work)?;
            self.triples(first, counter, &between, depth + 1, made, work)?;
            whole = second;
        }
        let below = depth + 1;
        match &self.occurrences[whole] {
            Occurrence::Nil | Occurrence::Sequence(..) => {}
            Occurrence::Act(label, id) => {
                work.triple()?;
                made.push(self.draft(vec![(counter, *id)], Action::Step(*label), exit));
            }
            Occurrence::Constant(constant) => {
                let constant = *constant;
                if let Entry::Vacant(vacant) = self.encoded.entry((constant, counter)) {
                    vacant.insert(exit.required.clone());
                    let body = self.body(constant, counter, work)?;
                    self.triples(body, counter, exit, below, made, work)?;
                }
            }
            Occurrence::Choice(parts) => {
                for part in parts.clone() {
                    self.triples(part, counter, exit, below, made, work)?;
                }
            }
            Occurrence::Restrict(inside, set) => {
                let inside = *inside;
                let set = *set;
                let mut own = Vec::new();
                self.triples(inside, counter, exit, below, &mut own, work)?;
                self.operators.restrict(set, &mut own);
                made.append(&mut own);
            }
            Occurrence::Relabel(inside, map) => {
                let inside = *inside;
                let map = *map;
                let mut own = Vec::new();
                self.triples(inside, counter, exit, below, &mut own, work)?;
                self.operators.relabel(map, &mut own);
                made.append(&mut own);
            }
            Occurrence::Parallel(synchronization, _, operands) => {
                let synchronization = *synchronization;
                let operands = operands.clone();
                let is_hoare =
                    matches!(self.system.synchronizations[synchronization], Synchronization::Hoare(_));
                let mut of_operands = Vec::with_capacity(operands.len());
                for (operand, own) in &operands {
                    let mut triples = Vec::new();
                    self.triples(*operand, *own, &ended(*own), below, &mut triples, work)?;
                    let count = triples.len();
                    triples.retain(|triple| !is_hoare || triple.action != Action::Join);
                    self.drops_joins |= triples.len() < count;
                    of_operands.push(triples);
                }
                made.extend(self.operators.parallel(synchronization, of_operands, work)?);
                let entry = operands.iter().map(|(_, own)| (*own, TERMINATED)).collect();
                let mut exit = exit.clone();
                exit.remarks.insert(UNGUARDED);
                made.push(self.draft(entry, Action::Join, &exit));
            }
        }
        Ok(())
    }

    fn table(&self, agents: &[TermId], drafts: &[Draft<Printed>]) -> String {
        let names = show::agents(self.system, agents);
        let mut numbers = vec![0; names.len()];
        let counters: Vec<String> = self
            .counters
            .iter()
            .map(|Owner { agent, is_operand }| {
                let agent = *agent as usize;
                if !is_operand {
                    return names[agent].clone();
                }
                numbers[agent] += 1;
                counter_name(&names[agent], numbers[agent])
            })
            .collect();
        let mut sections: Vec<Section> =
            names.into_iter().map(|title| Section { title, rows: Vec::new() }).collect();
        sections.push(Section { title: "together".to_owned(), rows: Vec::new() });
        for draft in drafts {
            let section = match draft.agents.as_slice() {
                [only] => *only as usize,
                _ => agents.len(),
            };
            sections[section].rows.push(self.row(draft));
        }
        let mut text = format!(
            "{} {} as the paper prints them (Tables 5 and 6, Algorithm 1), not as paramcheck uses them; remarks show \
             their defects\n\
             here a list means one of these ids, chosen on exit; an entry k requires that the counter is k; 0: terminated; \
             λ has priority\n",
            drafts.len(),
            if drafts.len() == 1 { "triple" } else { "triples" },
        );
        if self.drops_joins {
            text.push_str("Algorithm 1 drops the joins of operands of `|[…]|`: they never end\n");
        }
        let counters: Vec<&str> = counters.iter().map(String::as_str).collect();
        text.push_str(&write(&counters, &sections));
        text.push_str("\nids\n");
        let mut ids: Vec<(CounterId, usize, Option<TermId>)> =
            self.ids.iter().zip(1..).map(|((counter, term), id)| (*counter, id, *term)).collect();
        ids.sort_unstable();
        for (counter, id, term) in ids {
            let name = term
                .map_or_else(|| "start".to_owned(), |term| show::term(self.system, term, MAX_NAME_LENGTH));
            let _ = writeln!(text, "  pc{} = {id}  {name}", counter.index());
        }
        text
    }

    fn row(&self, draft: &Draft<Printed>) -> Row {
        let mut exit = Exit::new();
        let mut remarks: BTreeSet<&str> = BTreeSet::new();
        for part in &draft.exit {
            remarks.extend(&part.remarks);
            for (counter, ids) in &part.exit {
                exit.entry(*counter).or_default().extend(ids);
            }
        }
        let label = |label| show::label(self.system, label);
        let action = match (draft.action, draft.via) {
            (Action::Start, _) => "λ start".to_owned(),
            (Action::Join, _) => "λ join".to_owned(),
            (Action::Step(own), Some(via)) => format!("{} ({})", label(own), label(via)),
            (Action::Step(own), None) => label(own),
        };
        let entry = draft.entry.iter().map(|(counter, id)| (counter.index(), id.0.to_string()));
        let exit = exit
            .into_iter()
            .map(|(counter, ids)| (counter.index(), itertools::join(ids.iter().map(|id| id.0), ",")));
        Row {
            entry: entry.collect(),
            guard: String::new(),
            action,
            exit: exit.collect(),
            note: remarks.into_iter().collect::<Vec<_>>().join(", "),
        }
    }
}

/// Returns the exit condition ◁ of a terminated agent or operand.
fn ended(counter: CounterId) -> Printed {
    let exit = Exit::from([(counter, BTreeSet::from([TERMINATED]))]);
    Printed { required: exit.clone(), exit, remarks: BTreeSet::new() }
}
