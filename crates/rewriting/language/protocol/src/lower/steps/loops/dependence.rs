//! Finds a read in a loop that would have another result if the iterations ran in order.

use std::ptr;

use paramcheck_text::diagnostic::Diagnostic;

use super::Order;
use crate::codes;
use crate::lower::steps::forwarding::different_pairs;
use crate::lower::values::expression::Lowering;
use crate::lower::values::sequences::unchecked_position;
use crate::model::{Arithmetic, Expr, ExprKind, FLAG, Local, LocalId, Place, Protocol, Statement};

/// A loop over one name.
pub(super) struct Loop<'a> {
    pub(super) protocol: &'a Protocol,
    pub(super) name: &'a Local,
    pub(super) order: Order,
    /// The condition for a value to get an iteration, if some values are skipped.
    pub(super) is_included: Option<&'a Expr>,
    pub(super) body: &'a [Statement],
    /// The [time](Place::time) at which the body begins. An earlier read belongs to a `let` or to the binder.
    pub(super) start: usize,
}

/// An index of the form `name + constant`, or a constant.
#[derive(Clone, Copy)]
struct Offset {
    name: Option<LocalId>,
    constant: i64,
}

/// The use of a place in the body.
struct Access<'a> {
    place: &'a Place,
    /// The conditions around it, each with its value there.
    branches: Vec<(&'a Expr, bool)>,
    /// Whether it is a read whose value an `assert` tests.
    is_asserted: bool,
}

/// The accesses of a body.
#[derive(Default)]
struct Accesses<'a> {
    writes: Vec<Access<'a>>,
    reads: Vec<Access<'a>>,
}

impl<'a> Accesses<'a> {
    fn add(&mut self, block: &'a [Statement], branches: &[(&'a Expr, bool)]) {
        for (position, statement) in block.iter().enumerate() {
            let is_asserted = is_asserted(statement, &block[position + 1..]);
            for expression in statement.expressions() {
                expression.visit(&mut |part| {
                    if let ExprKind::Read(place) = &part.kind {
                        self.reads.push(Access { place, branches: branches.to_vec(), is_asserted });
                    }
                });
            }

            match statement {
                Statement::Assign { place, .. } => {
                    self.writes.push(Access { place, branches: branches.to_vec(), is_asserted })
                }
                Statement::If(condition, then, otherwise) => {
                    self.add(then, &[branches, &[(condition, true)]].concat());
                    self.add(otherwise, &[branches, &[(condition, false)]].concat());
                }
                Statement::For(_, body) => self.add(body, branches),
                Statement::Let(..) | Statement::Fail(..) => {}
            }
        }
    }
}

/// Whether `statement` is an `assert`, or binds a name that one among the `later` statements uses.
fn is_asserted(statement: &Statement, later: &[Statement]) -> bool {
    let Statement::Let(name, _) = statement else { return assertion(statement).is_some() };

    let mut is_used = false;
    Statement::visit(later, &mut |other| {
        is_used |=
            assertion(other).is_some_and(|condition| condition.contains(&|part| part.is_local(name.id)));
    });
    is_used
}

/// Returns the condition of an `assert`.
fn assertion(statement: &Statement) -> Option<&Expr> {
    let Statement::If(condition, then, otherwise) = statement else { return None };
    matches!((&then[..], &otherwise[..]), ([], [Statement::Fail(..)])).then_some(condition)
}

impl Access<'_> {
    /// Whether one iteration can make this access, and then the `other` one.
    fn precedes(&self, other: &Access<'_>) -> bool {
        let mut common = self.branches.iter().zip(&other.branches);
        let are_exclusive = common.any(|(ours, theirs)| ptr::eq(ours.0, theirs.0) && ours.1 != theirs.1);
        self.place.time < other.place.time && !are_exclusive
    }
}

impl Loop<'_> {
    /// Checks that no iteration may read a place that an earlier one assigns.
    ///
    /// If the values have no order, a read before the assignment is intended: it sees the state before the loop, as in a
    /// synchronous round. A read after it sees only the assignment of its own iteration, and so a state that no run has.
    /// An `assert` is suspect in either position, since it may pass although it fails in every order.
    pub(super) fn check_reads(&self) -> Lowering<()> {
        let mut accesses = Accesses::default();
        accesses.add(self.body, &[]);
        accesses.reads.retain(|read| read.place.time >= self.start);

        let is_ordered = self.is_ordered();
        for read in &accesses.reads {
            for written in &accesses.writes {
                if (is_ordered || read.is_asserted || written.precedes(read))
                    && self.may_overlap(written.place, read.place)
                    && !self.skips(written, read.place)
                {
                    return Err(self.error(written.place, read));
                }
            }
        }
        Ok(())
    }

    /// Whether a condition keeps all iterations from assigning the place of `read`, as `j != p` does for `p.x`.
    fn skips(&self, written: &Access<'_>, read: &Place) -> bool {
        let mut different = self.is_included.map_or_else(Vec::new, |test| different_pairs(test, true));
        for &(condition, value) in &written.branches {
            different.extend(different_pairs(condition, value));
        }

        for (assigned, operand) in written.place.operands().zip(read.operands()) {
            // The names from outside the loop have the same value in all iterations.
            if let ExprKind::Local(outer) = operand.kind
                && outer < self.name.id
                && assigned.is_local(self.name.id)
            {
                let has = |sides: &[Expr; 2], name| sides.iter().any(|side| side.is_local(name));
                if different.iter().any(|sides| has(sides, outer) && has(sides, self.name.id)) {
                    return true;
                }
            }
        }
        false
    }

    fn is_ordered(&self) -> bool {
        self.order != Order::None
    }

    /// Whether `written` in one iteration may be the same place as `read` in a later one.
    fn may_overlap(&self, written: &Place, read: &Place) -> bool {
        written.variable == read.variable
            && written
                .operands()
                .zip(read.operands())
                .all(|(earlier, later)| self.may_be_equal(earlier, later))
    }

    fn may_be_equal(&self, earlier: &Expr, later: &Expr) -> bool {
        let (Some(earlier), Some(later)) = (self.offset(earlier), self.offset(later)) else { return true };
        let own = Some(self.name.id);
        let distance = later.constant.saturating_sub(earlier.constant);

        if earlier.name == own && later.name == own {
            distance < 0 || distance > 0 && !self.is_ordered()
        } else if earlier.name == own && later.name.is_none() && self.is_ordered() {
            self.name.ty.ends().is_none_or(|[first, last]| (first..last).contains(&distance))
        } else if earlier.name == later.name && earlier.name < own {
            // Both are constants, or use the same name from outside the loop.
            distance == 0
        } else {
            true
        }
    }

    fn offset(&self, index: &Expr) -> Option<Offset> {
        match &unchecked_position(self.protocol, index).unwrap_or(index).kind {
            ExprKind::Constant(constant) => Some(Offset { name: None, constant: *constant }),
            ExprKind::Local(name) => Some(Offset { name: Some(*name), constant: 0 }),
            ExprKind::Value(number) => self.offset(number),
            ExprKind::Arithmetic(operator, both) => {
                let left = self.offset(&both[0])?;
                let right = self.offset(&both[1])?;
                let name = match (left.name, operator, right.name) {
                    (name, Arithmetic::Add | Arithmetic::Subtract, None) | (None, Arithmetic::Add, name) => {
                        name
                    }
                    _ => return None,
                };
                Some(Offset { name, constant: operator.apply(left.constant, right.constant)? })
            }
            _ => None,
        }
    }

    fn error(&self, written: &Place, access: &Access<'_>) -> Diagnostic {
        let read = access.place;
        let name = self.protocol.variables[read.variable].name.replace("[]", "").replace(FLAG, "");
        let (iteration, help) = match self.is_ordered() {
            true => (
                "an earlier",
                "only a loop over a constant range runs in order; name the old value with `let` above the loop, use `sum`, \
                or take one step for each element",
            ),
            false if access.is_asserted => {
                ("another", "the iterations have no order; move the `assert` before or after the loop")
            }
            false => (
                "another",
                "the iterations have no order; read it after the loop, or above the assignment for the old value",
            ),
        };

        let message = format!("this loop reads `{name}`, which {iteration} iteration may assign");
        Diagnostic::new(&codes::SHARED_BY_ROUNDS, message, read.span, "read here")
            .label(written.span, "assigned here")
            .help(help)
    }
}
