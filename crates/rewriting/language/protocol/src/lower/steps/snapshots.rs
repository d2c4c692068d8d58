//! Lowers a `let` whose value is an array or a row of one, as in `let old = grid[i];`.
//!
//! Nothing is copied. `old[j]` reads `grid[i, j]` at the [time](Place::time) of the `let`.

use paramcheck_base::comparison::Comparison;
use paramcheck_text::reading::Ident;

use crate::lower::encoding::beyond::may_fault;
use crate::lower::values::expression::{Lowering, Origin, Scope};
use crate::model::{Domain, Expr, Place, Statement, Type, build};

/// The runtime error of a snapshot.
const NO_ROW: &str = "a reference is none, or an index is outside its type";

impl Scope<'_> {
    /// Binds `name` to the current elements of an [array](Scope::array). Returns the statements that evaluate its operands.
    pub(super) fn snapshot(&mut self, name: &Ident, array: Place) -> Lowering<Vec<Statement>> {
        let protocol = self.protocol;
        let variable = &protocol.variables[array.variable];
        let owner = variable.owner.map(|owner| Type::from(Domain::Component(owner)));

        let mut tests = Vec::new();
        for (operand, ty) in array.operands().zip(owner.iter().chain(&variable.indices)) {
            if protocol.may_be_outside(operand, ty, &self.signed) {
                tests.extend(self.is_of_type(operand, ty)?);
            } else if may_fault(protocol, operand, &self.signed) {
                tests.push(Expr::compare(operand.clone(), Comparison::Equal, operand.clone(), operand.span));
            }
        }
        let mut statements = Vec::new();
        if !tests.is_empty() {
            let fail = vec![Statement::Fail(array.span, NO_ROW)];
            statements.push(Statement::If(Expr::all(tests, array.span), Vec::new(), fail));
        }

        self.bind_value(name, build::truth(false).into(), Origin::Let)?;
        self.bindings.last_mut().expect("the name has been bound").array = Some(array);

        // The time tells the elements of the snapshot from those of the array, which can be assigned.
        self.assigned.push(None);
        Ok(statements)
    }
}
