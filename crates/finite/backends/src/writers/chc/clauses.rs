//! The three clauses: initial states, step and error.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use indoc::writedoc;
use paramcheck_base::index::Idx;
use paramcheck_program::notation::Notation;
use paramcheck_program::query::Demand;
use paramcheck_program::triple::{Triple, TripleId};
use paramcheck_reference::Schedule;

use super::cell::{Cell, functions, integer};
use super::expression::DIVISION;
use super::{NotWritable, Options, Writer, all_of, any_of};
use crate::writers::condition::data_guard;

/// The triples that change a cell, by number, each with the new value.
type Changes = Vec<(usize, Vec<String>)>;

impl Writer<'_> {
    pub(super) fn text(&self, options: Options) -> Result<String, NotWritable> {
        let mut text = self.heading();
        if options.with_proof {
            text.push_str("\n(set-option :produce-proofs true)");
        }
        text.push_str("\n(set-logic HORN)\n");
        if !self.program.structure.variables.is_empty() {
            text.push_str(DIVISION);
        }
        let cells = self.cells();
        text.push_str(&functions(cells.iter().copied(), &self.choice));
        let sorts = cells.iter().flat_map(|cell| {
            let (names, sort) = cell.variables();
            names.into_iter().map(move |_| sort)
        });
        let _ = writeln!(text, "(declare-fun reach ({}) Bool)", itertools::join(sorts, " "));
        text.push_str("\n; initial states\n");
        self.initial(&cells, &mut text);
        text.push_str("\n; a step\n");
        self.step(&cells, &mut text)?;
        self.budget.check()?;
        text.push_str("\n; an error\n");
        self.error(&cells, &mut text)?;
        text.push_str("\n(check-sat)\n");
        if options.with_proof {
            text.push_str("(get-proof)\n");
        }
        Ok(text)
    }

    /// `(reach …)` of some cells.
    fn reach<'c>(cells: impl IntoIterator<Item = &'c Cell>) -> String {
        let names = cells.into_iter().flat_map(|cell| cell.variables().0);
        let names = itertools::join(names, " ");
        // If every counter has a single location, `reach` has no arguments, and SMT-LIB forbids the
        // parentheses.
        if names.is_empty() { "reach".to_owned() } else { format!("(reach {names})") }
    }

    /// Writes the clause that `body` implies `head`, for all values of some cells.
    fn clause<'c>(cells: impl IntoIterator<Item = &'c Cell>, body: &str, head: &str, text: &mut String) {
        let bound = cells.into_iter().flat_map(|cell| {
            let (names, sort) = cell.variables();
            names.into_iter().map(move |name| format!("({name} {sort})"))
        });
        let bound = itertools::join(bound, " ");
        let _ = if bound.is_empty() {
            writedoc! {text, "
                (assert (=>
                  {body}
                  {head}))
            "}
        } else {
            writedoc! {text, "
                (assert (forall ({bound}) (=>
                  {body}
                  {head})))
            "}
        };
    }

    fn initial(&self, cells: &[&Cell], text: &mut String) {
        let structure = self.program.structure;
        let mut parts = Vec::new();
        for (id, counter) in structure.counters.enumerate() {
            parts.push(self.counter(id).is_only(counter.initial.index()));
        }
        for (id, variable) in structure.variables.enumerate() {
            let name = self.variable(id).name();
            let intervals = variable.initial.intervals().iter();
            let ranges =
                intervals.map(|&(low, high)| format!("(<= {} {name} {})", integer(low), integer(high)));
            parts.push(any_of(&ranges.collect::<Vec<_>>()));
        }
        parts.extend(structure.assumption.iter().map(|assumption| self.condition(assumption)));
        parts.extend(self.agent.iter().chain(&self.did).map(|cell| cell.is_only(0)));
        if let Some((flag, copies)) = &self.saved {
            parts.push(flag.is_only(0));
            // The copies are unused until a state is saved, and fixing their values saves the solver work.
            parts.extend(copies.iter().map(|cell| cell.is_only(0)));
        }
        parts.extend(self.flags.iter().flatten().chain(&self.has_held).map(|cell| cell.is_only(0)));
        Self::clause(cells.iter().copied(), &all_of(&parts), &Self::reach(cells.iter().copied()), text);
    }

    /// Opens the `let` bindings for the enabled triples and derived conditions. Returns the number of
    /// parentheses to close.
    fn definitions(&self, inner: &mut String) -> Result<usize, NotWritable> {
        let structure = self.program.structure;
        for (id, definition) in structure.definitions.enumerate() {
            let _ = write!(inner, "(let ((def{} {}))\n  ", id.index(), self.meaning(&definition.value));
        }

        let mut may = Vec::new();
        for (id, triple) in structure.triples.enumerate() {
            self.budget.check()?;
            may.push(format!("({} {})", Self::may(id), all_of(&self.entry(triple))));
        }

        let all =
            |triples: &mut dyn Iterator<Item = TripleId>| any_of(&triples.map(Self::may).collect::<Vec<_>>());
        let mut second = vec![
            format!("(settled (not {}))", all(&mut structure.silent().map(|(id, _)| id))),
            format!("(stuck (not {}))", all(&mut structure.steps().map(|(id, _)| id))),
        ];
        if self.agent.is_some() || !self.flags.is_empty() {
            second.extend(structure.steps_by_agent().iter().enumerate().map(|(agent, steps)| {
                let conditions: Vec<String> = steps.iter().copied().map(Self::may).collect();
                format!("(able{agent} {})", any_of(&conditions))
            }));
        }

        let mut depth = 1 + structure.definitions.len();
        if !may.is_empty() {
            let _ = write!(inner, "(let ({})\n  ", may.join("\n    "));
            depth += 1;
        }
        let _ = write!(inner, "(let ({})\n  ", second.join("\n    "));

        if let Some(agent) = &self.agent {
            let turns = (0..structure.agents.len())
                .map(|number| all_of(&[agent.is(number), format!("able{number}")]));
            let turns = any_of(&turns.collect::<Vec<_>>());
            let some_agent = any_of(
                &(0..structure.agents.len()).map(|number| format!("able{number}")).collect::<Vec<_>>(),
            );
            let _ = write!(inner, "(let ((on_turn {turns}) (some_agent {some_agent}))\n  ");
            depth += 1;
        }
        Ok(depth)
    }

    /// The conjuncts that enable a triple, regardless of the turn.
    fn entry(&self, triple: &Triple) -> Vec<String> {
        let offered = |&(counter, offer): &_| self.counter(counter).is_in(&self.offers.of(counter, offer));
        let data = data_guard(self, self.program.structure, triple, |value, _, variable| {
            vec![format!("(<= {} {value} {})", integer(variable.least), integer(variable.greatest))]
        });
        triple.entry.iter().map(offered).chain(data).collect()
    }

    /// Returns the negated goal of an "eventually", or `None` for other properties.
    fn avoids(&self) -> Result<Option<String>, NotWritable> {
        match &self.program.query.demand {
            Demand::Never(_) | Demand::Recoverable { .. } => Ok(None),
            Demand::Eventually(condition) => Ok(Some(format!("(not {})", self.holds(condition)?))),
        }
    }

    fn step(&self, cells: &[&Cell], text: &mut String) -> Result<(), NotWritable> {
        let structure = self.program.structure;
        let mut parts = vec![Self::reach(cells.iter().copied())];
        parts.extend(self.invariants(cells));
        let mut body = String::new();
        let depth = self.definitions(&mut body)?;

        let mut steps = Vec::new();
        let mut enabled = Vec::new();
        for (id, triple) in structure.triples.enumerate() {
            let chosen = self.choice.is(id.index());
            if triple.label().is_some() {
                steps.push(all_of(&[chosen, self.may_now(id)]));
            } else {
                enabled.push(all_of(&[chosen, Self::may(id)]));
            }
        }

        let save = Cell::boolean("save");
        let mut step = vec!["settled".to_owned(), any_of(&steps)];
        if self.has_held.is_none() {
            step.extend(self.avoids()?);
        }
        enabled.push("stepping".to_owned());
        if self.agent.is_some() {
            let pass = self.choice.is(structure.triples.len());
            enabled.push(all_of(&[
                pass,
                "settled".to_owned(),
                "some_agent".to_owned(),
                "(not on_turn)".to_owned(),
            ]));
        }

        let mut moves = Vec::new();
        let mut values = self.next_values(&save, &mut moves);
        if let (Some(flag), Some(avoids)) = (&self.has_held, self.avoids()?) {
            values.push(vec![format!("(or {} (and stepping (not {avoids})))", flag.name())]);
        }
        let outcomes = self.add_cases(&mut values);
        let _ = write!(
            body,
            "(let ({})\n  ",
            [vec![format!("(stepping {})", all_of(&step))], moves].concat().join("\n    ")
        );

        let mut inner = vec![any_of(&enabled)];
        // At most one rather than exactly one, which makes Z3 4.8.12 diverge on some very small systems.
        inner.extend(self.choice.is_at_most_one());
        let next: Vec<Cell> = cells.iter().map(|cell| cell.next()).collect();
        if let Some((flag, _)) = &self.saved {
            inner.push(format!("(=> save (and stepping {}))", flag.is(0)));
        }
        for (after, values) in next.iter().zip(values) {
            for (name, value) in after.variables().0.iter().zip(values) {
                inner.push(format!("(= {name} {value})"));
            }
        }
        let _ = write!(body, "(and {})){}", inner.join("\n    "), ")".repeat(depth));
        parts.push(body);

        let saves = self.saved.is_some().then_some(&save);
        let bound = cells.iter().copied().chain([&self.choice]).chain(saves).chain(&outcomes).chain(&next);
        Self::clause(bound, &all_of(&parts), &Self::reach(&next), text);
        Ok(())
    }

    /// Returns the invariants that the step clause assumes and the error clause proves: one-hot constraints
    /// and the values of variables.
    fn invariants(&self, cells: &[&Cell]) -> Vec<String> {
        let of_variables =
            self.program.structure.invariants.iter().map(|invariant| self.condition(invariant));
        cells.iter().filter_map(|cell| cell.is_one()).chain(of_variables).collect()
    }

    /// Collects the changes to each counter and variable.
    fn changes(&self) -> Vec<Changes> {
        let structure = self.program.structure;
        let mut changes: Vec<Changes> = vec![Vec::new(); self.places.len()];
        for (id, triple) in structure.triples.enumerate() {
            for (counter, location) in &triple.exit {
                let value = self.counter(*counter).literal(location.index() as i64);
                changes[counter.index()].push((id.index(), value));
            }
            for assignment in &triple.assignments {
                let position = structure.counters.len() + assignment.variable.index();
                changes[position].push((id.index(), vec![self.number(&assignment.value)]));
            }
        }
        changes
    }

    /// Returns the values of each cell's variables after a step, in the order of [`Writer::cells`]. Adds the
    /// required bindings to `moves`.
    fn next_values(&self, save: &Cell, moves: &mut Vec<String>) -> Vec<Vec<String>> {
        let mut values: Vec<Vec<String>> = Vec::new();
        for (place, changes) in self.places.iter().zip(self.changes()) {
            values.push(self.changed(place, changes, moves));
        }
        values.extend(self.agent.iter().map(|agent| self.next_turn(agent)));

        if let Some(did) = &self.did {
            let number = |triple: &Triple| triple.label().map_or(0, |label| label.index() as i64 + 1);
            let steps = self.program.structure.steps();
            let changes = steps.map(|(id, triple)| (id.index(), did.literal(number(triple)))).collect();
            values.push(self.changed(did, changes, moves));
        }

        if let Some((_, copies)) = &self.saved {
            values.push(vec!["(or is_saved save)".to_owned()]);
            for (copy, origin) in copies.iter().zip(self.places.iter().chain(&self.agent)) {
                let names = copy.variables().0.into_iter().zip(origin.variables().0);
                values.push(names.map(|(saved, origin)| format!("(ite save {origin} {saved})")).collect());
            }
        }

        let acts = self.program.structure.steps_by_agent();
        for (agent, ([acted, other], acts)) in self.flags.iter().zip(acts).enumerate() {
            let acts: Vec<String> = acts.iter().map(|id| self.choice.is(id.index())).collect();
            let news = match self.program.schedule {
                Schedule::WeaklyFair => format!("(and stepping (not able{agent}))"),
                _ => format!("(and stepping able{agent})"),
            };
            values.push(vec![Self::next_flag(acted, &any_of(&acts), save)]);
            values.push(vec![Self::next_flag(other, &news, save)]);
        }
        values
    }

    /// Adds location-dependent moves to the next `values` of counters. Returns the free Booleans that select
    /// an outcome.
    fn add_cases(&self, values: &mut [Vec<String>]) -> Vec<Cell> {
        let mut free = BTreeSet::new();
        for (counter, of_counter) in self.program.structure.cases_by_counter().enumerate() {
            let cell = self.counter(counter);
            let mut cases = Vec::new();
            for ((from, to), triples) in of_counter {
                let ids: Vec<usize> = triples.iter().map(|id| id.index()).collect();
                for (number, to) in to.iter().enumerate() {
                    let mut parts = vec![self.chosen(&ids), cell.is(from.index())];
                    let outcome = (number > 0).then(|| format!("outcome_{}_{number}", counter.index()));
                    parts.extend(outcome.clone());
                    free.extend(outcome);
                    cases.push((all_of(&parts), cell.literal(to.index() as i64)));
                }
            }
            values[counter.index()] = by_case(cases, std::mem::take(&mut values[counter.index()]));
        }
        free.iter().map(|name| Cell::boolean(name)).collect()
    }

    /// Returns the condition that one of these triples is chosen.
    fn chosen<'i>(&self, ids: impl IntoIterator<Item = &'i usize>) -> String {
        any_of(&ids.into_iter().map(|id| self.choice.is(*id)).collect::<Vec<_>>())
    }

    /// Returns the values of a cell's variables after the chosen step. Adds the required bindings to `moves`.
    fn changed(&self, cell: &Cell, changes: Changes, moves: &mut Vec<String>) -> Vec<String> {
        if changes.is_empty() {
            return cell.variables().0;
        }
        if cell.is_one().is_some() {
            // A shared binding keeps the text linear in the number of changes.
            let name = format!("moves_{}", cell.name());
            moves.push(format!("({name} {})", self.chosen(changes.iter().map(|(id, _)| id))));
            let mut entering: Vec<Vec<usize>> = vec![Vec::new(); cell.variables().0.len()];
            for (id, value) in &changes {
                if let Some(number) = value.iter().position(|is_there| is_there == "true") {
                    entering[number].push(*id);
                }
            }
            let next = |(ids, otherwise): (&Vec<usize>, String)| {
                format!("(ite {name} {} {otherwise})", self.chosen(ids))
            };
            return entering.iter().zip(cell.variables().0).map(next).collect();
        }
        // Group the triples by the new value.
        let mut by_value: BTreeMap<Vec<String>, Vec<usize>> = BTreeMap::new();
        for (id, value) in changes {
            by_value.entry(value).or_default().push(id);
        }
        let cases = by_value.into_iter().map(|(value, ids)| (self.chosen(&ids), value));
        by_case(cases.collect(), cell.variables().0)
    }

    /// Returns the next turn. Both a step and a pass advance it by one.
    fn next_turn(&self, agent: &Cell) -> Vec<String> {
        let structure = self.program.structure;
        let agents = structure.agents.len();
        let mut ids: Vec<usize> =
            structure.steps().filter(|(_, triple)| self.has_turn(triple)).map(|(id, _)| id.index()).collect();
        ids.push(structure.triples.len());
        let chosen = self.chosen(&ids);
        let cases = (0..agents.saturating_sub(1)).map(|now| (agent.is(now), agent.literal(now as i64 + 1)));
        let next = by_case(cases.collect(), agent.literal(0));
        by_case(vec![(chosen, next)], agent.variables().0)
    }

    /// Returns the next value of a fairness flag, which `news` sets and saving the state resets.
    fn next_flag(flag: &Cell, news: &str, save: &Cell) -> String {
        format!("(or (and {} (not {})) {news})", flag.name(), save.name())
    }

    fn error(&self, cells: &[&Cell], text: &mut String) -> Result<(), NotWritable> {
        let mut parts = vec![Self::reach(cells.iter().copied())];
        let mut body = String::new();
        let depth = self.definitions(&mut body)?;

        let mut inner = vec!["settled".to_owned()];
        if self.agent.is_some() {
            inner.push("(or on_turn (not some_agent))".to_owned());
        }
        match (self.avoids()?, &self.saved) {
            (Some(avoids), Some((flag, copies))) => {
                inner.push(avoids);
                inner.extend(self.has_held.iter().map(|flag| flag.is(0)));
                let mut lasso = vec![flag.is(1)];
                let places = self.places.iter().chain(&self.agent);
                lasso.extend(places.zip(copies).map(|(place, copy)| place.equals(copy)));
                let wanted = usize::from(self.program.schedule == Schedule::WeaklyFair);
                lasso
                    .extend(self.flags.iter().map(|[acted, other]| any_of(&[acted.is(1), other.is(wanted)])));
                inner.push(any_of(&["stuck".to_owned(), all_of(&lasso)]));
            }
            _ => inner.push(self.holds(self.program.query.demand.condition())?),
        }
        let mut errors = vec![all_of(&inner)];
        if let Some(fault) = &self.program.structure.fault {
            errors.push(all_of(&["settled".to_owned(), self.condition(fault)]));
        }
        let _ = write!(body, "{}{}", any_of(&errors), ")".repeat(depth));

        // The invariants are proved together with the property. Nothing is trusted, and Spacer is much faster
        // than with a clause per invariant.
        let ones = self.invariants(cells);
        let is_broken = (!ones.is_empty()).then(|| format!("(not {})", all_of(&ones)));
        parts.push(any_of(&[body].into_iter().chain(is_broken).collect::<Vec<_>>()));

        Self::clause(cells.iter().copied(), &all_of(&parts), "false", text);
        Ok(())
    }
}

/// Selects the values of the last case that holds, or else `otherwise`. The text is built from the outside in
/// to avoid copying.
fn by_case(cases: Vec<(String, Vec<String>)>, otherwise: Vec<String>) -> Vec<String> {
    let nested = |(position, otherwise): (usize, String)| {
        let mut text = String::new();
        for (is_so, values) in cases.iter().rev() {
            let _ = write!(text, "(ite {is_so} {} ", values[position]);
        }
        text + &otherwise + &")".repeat(cases.len())
    };
    otherwise.into_iter().enumerate().map(nested).collect()
}
