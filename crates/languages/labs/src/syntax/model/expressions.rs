//! Iterates over the expressions in statements and properties, and finds calls of external C functions,
//! `$f(…)`.

use paramcheck_text::source::Span;

use super::{Action, Expr, Modality, Property, Statement, System, Target, Within};

impl System {
    /// Returns the name of an external C function that the system calls, with the span of the calling guard,
    /// action or property. Link predicates and assumptions have no span.
    pub(crate) fn foreign(&self) -> Option<(&str, Option<Span>)> {
        let guards = self.guards.iter().map(|guard| (guard.span, in_expr(&guard.condition)));
        let actions = self.actions.iter().map(|action| (action.span, in_action(action)));
        let properties = self.properties.iter().map(|property| (property.span, property.foreign()));
        let placed = guards.chain(actions).chain(properties);
        let placed = placed.filter_map(|(span, found)| Some((found?, Some(span))));
        let links = self.stigmergies.iter().map(|stigmergy| &stigmergy.link);
        let assumptions = self.assumptions.iter().map(|assumption| &assumption.formula);
        let others = links.chain(assumptions).filter_map(|expr| Some((in_expr(expr)?, None)));
        placed.chain(others).next()
    }
}

impl Property {
    /// Returns the name of an external C function that the property calls, if any.
    pub(crate) fn foreign(&self) -> Option<&str> {
        match &self.modality {
            // Search the conditions, not the atoms: a condition under a quantifier over no agents yields no
            // atom.
            Modality::Ltl(temporal) => temporal.conditions.iter().find_map(in_expr),
            _ => self.formulas().find_map(in_expr),
        }
    }

    /// Returns the formula, followed by the conditions of the modality.
    pub(crate) fn formulas(&self) -> impl Iterator<Item = &Expr> {
        let conditions = match &self.modality {
            Modality::Scope { opens, closes, within, .. } => {
                [opens, closes].into_iter().chain(within.first()).collect()
            }
            Modality::Ltl(temporal) => temporal.atoms().map(|(condition, _)| condition).collect(),
            _ => Vec::new(),
        };
        std::iter::once(&self.formula).chain(conditions)
    }
}

impl Within {
    /// Returns the left operand of `precedes`.
    pub fn first(&self) -> Option<&Expr> {
        if let Within::Precedes(first) = self { Some(first) } else { None }
    }
}

impl Statement {
    /// Returns the statement's indices, values and conditions, in evaluation order.
    pub(crate) fn expressions(&self) -> Vec<&Expr> {
        match self {
            Statement::Assign(all) => {
                all.iter().flat_map(|(to, value)| to.indices().iter().chain([value])).collect()
            }
            Statement::Pick { condition, .. } => condition.iter().collect(),
        }
    }
}

impl Target {
    /// Returns the array indices. A scalar has none.
    pub fn indices(&self) -> &[Expr] {
        match self {
            Target::Environment(_, indices) | Target::Own(_, indices) => indices,
            Target::Local(_) => &[],
        }
    }
}

fn in_action(action: &Action) -> Option<&str> {
    action.statements.iter().flat_map(Statement::expressions).find_map(in_expr)
}

fn in_expr(expr: &Expr) -> Option<&str> {
    match expr {
        Expr::Foreign(name, _) => Some(name),
        expr => expr.parts().into_iter().find_map(in_expr),
    }
}
