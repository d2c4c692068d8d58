//! A SAT solver with the gates of a circuit that it has needed so far.

use paramcheck_base::limits::Stop;
use paramcheck_rewriting_clauses::effort::Effort;
use paramcheck_rewriting_clauses::sat::{Lit, Sat};
use rustc_hash::FxHashMap;

use super::Encoding;
use super::circuit::{Cases, Circuit, Wire};
use crate::model::types::Value;

/// One incremental problem about one [`Encoding`].
#[derive(Default)]
pub(crate) struct Query {
    pub(crate) sat: Sat,
    /// The variable of each gate that is loaded.
    loaded: FxHashMap<usize, Lit>,
    /// The value of each gate in the last model, as far as it has been needed.
    values: FxHashMap<usize, bool>,
    /// The number of gates that were evaluated since the work was counted.
    evaluated: usize,
}

impl Query {
    /// Requires a condition, or only that it holds if a `selector` does.
    pub(crate) fn require(&mut self, encoding: &Encoding, condition: Wire, selector: Option<Lit>) {
        let holds = self.load(&encoding.circuit, condition);
        self.sat.add(selector.map(|selector| !selector).into_iter().chain([holds]));
    }

    /// Returns whether the conditions can hold with some `selectors`, or `None` after this many `conflicts`.
    pub(crate) fn solve(
        &mut self,
        selectors: &[Lit],
        conflicts: usize,
        effort: &Effort,
    ) -> Result<Option<bool>, Stop> {
        effort.count(2 * std::mem::take(&mut self.evaluated));
        let result = self.sat.solve(selectors, conflicts, effort)?;
        self.values.clear();
        Ok(result)
    }

    /// The gates form long chains, so neither this nor the evaluation recurses.
    fn load(&mut self, circuit: &Circuit, wire: Wire) -> Lit {
        let mut open = vec![wire.gate()];
        while let Some(&gate) = open.last() {
            let operands = circuit.gates[gate];
            if self.loaded.contains_key(&gate) {
                open.pop();
            } else if let Some(missing) =
                operands.iter().flatten().find(|it| !self.loaded.contains_key(&it.gate()))
            {
                open.push(missing.gate());
            } else {
                let own = self.sat.fresh(false);
                self.loaded.insert(gate, own);
                if let Some(operands) = operands {
                    let [left, right] = operands.map(|operand| self.literal(operand));
                    self.sat.add([!own, left]);
                    self.sat.add([!own, right]);
                    self.sat.add([own, !left, !right]);
                } else if gate == 0 {
                    self.sat.add([!own]);
                }
            }
        }
        self.literal(wire)
    }

    fn literal(&self, wire: Wire) -> Lit {
        let own = self.loaded[&wire.gate()];
        if wire.is_negated() { !own } else { own }
    }

    /// Whether a condition holds in the last model. An input that the solver did not have then is false.
    pub(crate) fn holds(&mut self, encoding: &Encoding, condition: Wire) -> bool {
        let mut open = Vec::new();
        let mut gate = condition.gate();
        loop {
            self.evaluated += 1;
            match self.evaluate(&encoding.circuit, gate) {
                Err(missing) => open.push(std::mem::replace(&mut gate, missing)),
                Ok(value) => {
                    self.values.insert(gate, value);
                    let Some(next) = open.pop() else { return value != condition.is_negated() };
                    gate = next;
                }
            }
        }
    }

    /// Returns the value of a gate, or else an operand that must be evaluated first.
    fn evaluate(&self, circuit: &Circuit, gate: usize) -> Result<bool, usize> {
        let Some(operands) = circuit.gates[gate] else {
            return Ok(self.loaded.get(&gate).is_some_and(|input| self.sat.holds(*input)));
        };
        for operand in operands {
            if *self.values.get(&operand.gate()).ok_or(operand.gate())? == operand.is_negated() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Returns the value of `cases` in the last model.
    pub(super) fn value(&mut self, encoding: &Encoding, cases: &Cases) -> Value {
        cases.iter().rfind(|(_, applies)| self.holds(encoding, *applies)).map_or(0, |(value, _)| *value)
    }
}
