//! The expressions in statements and properties, and the functions of a C program, `$f(…)`, that they call.

use super::{Action, Expr, Modality, Property, Statement, System, Target, Within};
use paramcheck_text::source::Span;

impl System {
    /// A function of a C program that is called, and the place of the guard, action or property that does; a
    /// link and an assumption have none.
    pub fn foreign(&self) -> Option<(&str, Option<Span>)> {
        let guards = self.guards.iter().map(|guard| (guard.span, in_expr(&guard.condition)));
        let actions = self.actions.iter().map(|action| (action.span, in_action(action)));
        let properties = self.properties.iter().map(|property| (property.span, property.foreign()));
        let placed = guards.chain(actions).chain(properties);
        let placed = placed.filter_map(|(span, found)| Some((found?, Some(span))));
        let links = self.stigmergies.iter().map(|one| &one.link);
        let assumptions = self.assumptions.iter().map(|one| &one.formula);
        let others = links.chain(assumptions).filter_map(|expr| Some((in_expr(expr)?, None)));
        placed.chain(others).next()
    }
}

impl Property {
    /// A function of a C program that is called.
    pub fn foreign(&self) -> Option<&str> {
        match &self.modality {
            // A condition under a quantifier without agents is not an atom.
            Modality::Ltl(temporal) => temporal.conditions.iter().find_map(in_expr),
            _ => self.formulas().find_map(in_expr),
        }
    }

    /// Its formula, and then the conditions of its modality.
    pub fn formulas(&self) -> impl Iterator<Item = &Expr> {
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
    /// The first condition of `precedes`.
    pub fn first(&self) -> Option<&Expr> {
        if let Within::Precedes(first) = self { Some(first) } else { None }
    }
}

impl Statement {
    /// Its indices, values and conditions, in the order of evaluation.
    pub fn expressions(&self) -> Vec<&Expr> {
        match self {
            Statement::Assign(all) => {
                all.iter().flat_map(|(to, value)| to.indices().iter().chain([value])).collect()
            }
            Statement::Pick { condition, .. } => condition.iter().collect(),
        }
    }
}

impl Target {
    /// Its indices, if it is an element of an array.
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
