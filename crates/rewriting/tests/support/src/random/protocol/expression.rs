//! Generates expressions and blocks. Every result can be used as an operand without further parentheses, except that
//! [`Generator::condition`] may return a comparison.

use itertools::Itertools;

use super::spelling::{Spelling, map_words};
use super::{Definition, FINITE_TYPES, Generator, Topology, Type, Variable, indexed};

/// An operand that is never `none`: a bound name, or a reference that has been tested.
#[derive(Clone)]
pub(super) struct Local {
    pub(super) name: String,
    pub(super) ty: Type,
}

/// The position in an item.
#[derive(Default)]
pub(super) struct Scope {
    /// The component type of a transition.
    pub(super) owner: Option<usize>,
    pub(super) is_port: bool,
    pub(super) is_property: bool,
    pub(super) is_definition: bool,
    pub(super) locals: Vec<Local>,
    /// The number of enclosing quantifiers and loops.
    pub(super) quantifiers: usize,
    /// The variables of the enclosing loops.
    pub(super) loops: Vec<Local>,
    /// The places that the block has assigned.
    pub(super) written: Vec<String>,
}

/// Whether a value may be `none`.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Absence {
    Allowed,
    /// It would be a fault, so only a risky model allows it.
    Faulty,
}

impl Generator {
    pub(super) fn bind(&mut self, ty: Type) -> Local {
        let local = Local { name: self.name("x"), ty };
        self.scope.locals.push(local.clone());
        local
    }

    /// Calls `attempt` until it succeeds, but only a few times.
    fn retry<T>(&mut self, mut attempt: impl FnMut(&mut Self) -> Option<T>) -> Option<T> {
        (0..6).find_map(|_| attempt(self))
    }

    fn one_of<T: Clone>(&mut self, items: &[T]) -> Option<T> {
        (!items.is_empty()).then(|| self.random.pick(items).clone())
    }

    fn takes_risk(&mut self) -> bool {
        self.is_risky && self.random.chance(50)
    }

    /// A variable that satisfies `test`, and that the current item may use.
    fn variable(&mut self, test: impl Fn(&Variable) -> bool) -> Option<Variable> {
        let is_visible = |variable: &&Variable| !self.scope.is_port || variable.owner == self.scope.owner;
        self.one_of(&self.variables.iter().filter(is_visible).filter(|it| test(it)).cloned().collect_vec())
    }

    /// An element of `variable`, in which each of `forced` is the owner or an index.
    fn place(&mut self, variable: &Variable, forced: &[Local], depth: usize) -> Option<String> {
        let mut forced = forced.to_vec();
        let mut operands = Vec::new();
        if variable.owner.is_some() && self.scope.is_port {
            operands.push("self".to_owned());
        }
        let types = variable.owner.map(Type::Component).into_iter().chain(variable.indices.iter().copied());
        for ty in types.skip(operands.len()) {
            operands.push(match forced.iter().position(|local| local.ty == ty) {
                Some(position) => forced.remove(position).name,
                None if depth > 0 && self.random.chance(40) => self.value(ty, Absence::Faulty, depth - 1)?,
                None => self.simple(ty)?,
            });
        }
        let owner = variable.owner.map(|_| operands.remove(0)).filter(|owner| owner != "self");
        let prefix = owner.map(|owner| owner + ".").unwrap_or_default();
        forced.is_empty().then(|| prefix + &indexed(&variable.name, operands))
    }

    fn read(&mut self, variable: &Variable, depth: usize) -> Option<String> {
        self.place(variable, &[], depth).filter(|place| !self.scope.written.contains(place))
    }

    /// A local name or a constant.
    pub(super) fn simple(&mut self, ty: Type) -> Option<String> {
        let locals = self.scope.locals.iter().filter(|local| local.ty == ty).map(|local| local.name.clone());
        let local = self.one_of(&locals.collect_vec());
        let constant = self.one_of(ty.constants()).map(str::to_owned);
        if self.random.chance(75) { local.or(constant) } else { constant.or(local) }
    }

    fn value(&mut self, ty: Type, absence: Absence, depth: usize) -> Option<String> {
        let is_optional = absence == Absence::Allowed || self.takes_risk();
        // Enumerations and ranges overlap, so a value of one may be outside the other.
        let read_type = match ty {
            Type::Light if self.takes_risk() => Type::Color,
            Type::Small if self.takes_risk() => Type::Signed,
            _ => ty,
        };
        self.retry(|own| match own.random.below(12) {
            0..=3 => {
                let variable = own.variable(|it| it.ty == read_type && (is_optional || !it.is_optional))?;
                own.read(&variable, depth)
            }
            4 if depth > 0 => {
                let then = own.value(ty, Absence::Faulty, 0)?;
                let otherwise = own.value(ty, absence, 0)?;
                Some(format!("(if {} then {then} else {otherwise})", own.condition(depth - 1)))
            }
            4..=7 if ty == Type::Bool && depth > 0 => Some(format!("({})", own.condition(depth - 1))),
            4..=8 if matches!(ty, Type::Small | Type::Signed) && depth > 0 => own.arithmetic(ty, depth - 1),
            5 if absence == Absence::Allowed => Some("none".to_owned()),
            _ => own.simple(ty),
        })
    }

    fn arithmetic(&mut self, ty: Type, depth: usize) -> Option<String> {
        let variable = self.variable(|it| matches!(it.ty, Type::Small | Type::Signed))?;
        let left = self.read(&variable, depth)?;
        let right =
            if self.random.chance(50) { "1".to_owned() } else { self.value(ty, Absence::Faulty, depth)? };
        let result = format!("({left} {} {right})", self.random.pick(&["+", "+", "-", "*", "- -"]));
        Some(match ty {
            _ if self.takes_risk() => result,
            Type::Small => format!("({result} % 3)"),
            _ => format!("({result} % (TOP + 1) - 1)"),
        })
    }

    /// A component of any type.
    fn reference(&mut self, absence: Absence) -> Option<String> {
        let kind = self.kind();
        self.value(Type::Component(kind), absence, 0).filter(|value| value != "none")
    }

    pub(super) fn condition(&mut self, depth: usize) -> String {
        let Some(inner) = depth.checked_sub(1) else {
            return self.retry(|own| own.atom(1)).unwrap_or_else(|| "true".to_owned());
        };
        match self.random.below(12) {
            0 => format!("(!{})", self.condition(inner)),
            1..=4 => {
                let operator = self.random.pick(&["&", "|", "|", "=>", "<=>"]);
                format!("({} {operator} {})", self.condition(inner), self.condition(inner))
            }
            5..=7 if self.may_quantify() => self.quantified(inner),
            8 => self
                .tested(|own, test| format!("({test} & {})", own.condition(inner)))
                .unwrap_or_else(|| self.condition(inner)),
            _ => self.retry(|own| own.atom(depth)).unwrap_or_else(|| self.condition(inner)),
        }
    }

    fn may_quantify(&self) -> bool {
        self.scope.quantifiers < if self.is_relational { 2 } else { 1 }
    }

    /// Calls `inside` with a test that an optional variable is not `none`, and with that variable in scope.
    fn tested(&mut self, inside: impl FnOnce(&mut Self, String) -> String) -> Option<String> {
        let variable = self.variable(|it| it.is_optional)?;
        let name = self.read(&variable, 0)?;
        if !self.scope.loops.is_empty() {
            return None;
        }
        let count = self.scope.locals.len();
        self.scope.locals.push(Local { name: name.clone(), ty: variable.ty });
        let text = inside(self, format!("{name} != none"));
        self.scope.locals.truncate(count);
        Some(text)
    }

    /// Calls `inside` with a binder such as `x1 in other A`, and with its name in scope.
    pub(super) fn binding<T>(&mut self, ty: Type, inside: impl FnOnce(&mut Self, String, Local) -> T) -> T {
        let count = self.scope.locals.len();
        let local = self.bind(ty);
        let other = if matches!(ty, Type::Component(_)) && self.random.chance(40) { "other " } else { "" };
        self.scope.quantifiers += 1;
        let result = inside(self, format!("{} in {other}{}", local.name, ty.name()), local);
        self.scope.quantifiers -= 1;
        self.scope.locals.truncate(count);
        result
    }

    pub(super) fn quantified(&mut self, depth: usize) -> String {
        let is_finite = self.scope.is_port || self.random.chance(15);
        let ty = if is_finite { *self.random.pick(&FINITE_TYPES) } else { Type::Component(self.kind()) };
        let quantifier = self.random.pick(&["forall", "exists"]);
        self.binding(ty, |own, binder, local| {
            let body = own.condition(depth);
            own.quantify(quantifier, &binder, &local, &body)
        })
    }

    /// A condition on the states of the other components.
    pub(super) fn about_others(&mut self) -> String {
        let quantifier = self.random.pick(&["forall", "exists"]);
        self.binding(Type::Component(0), |own, _, local| {
            let body = format!("{}.state == {}", local.name, own.state(0));
            own.quantify(quantifier, &format!("{} in other A", local.name), &local, &body)
        })
    }

    /// Writes a quantifier. Where a definition is inlined, `other` is spelled out, because more names are in scope.
    fn quantify(&self, quantifier: &str, binder: &str, local: &Local, body: &str) -> String {
        let written = format!("({quantifier} {binder}: {body})");
        if !self.scope.is_definition || !binder.contains("other ") {
            return written;
        }
        let is_bound =
            |name: &str| name.strip_prefix('x').is_some_and(|number| number.parse::<u32>().is_ok());
        let outer = self
            .scope
            .locals
            .iter()
            .filter(|outer| outer.ty == local.ty && outer.name != local.name && is_bound(&outer.name));
        let differs = outer.map(|outer| format!(" & {} != {}", local.name, outer.name)).join("");
        let connective = if quantifier == "forall" { "=>" } else { "&" };
        Spelling::Inlined.either(
            &written,
            &format!(
                "({quantifier} {}: (true{differs}) {connective} ({body}))",
                binder.replace("other ", "")
            ),
        )
    }

    /// A condition without connectives.
    fn atom(&mut self, depth: usize) -> Option<String> {
        if self.uses_notation() {
            return self.notation_atom();
        }
        let kind = self.kind();
        match self.random.below(14) {
            0..=2 if self.states[kind] > 0 && !self.scope.is_port => {
                let owner = self.value(Type::Component(kind), Absence::Faulty, 0)?;
                let test =
                    format!("{owner}.state {} {}", self.random.pick(&["==", "==", "!="]), self.state(kind));
                (!self.scope.written.contains(&format!("{owner}.state"))).then_some(test)
            }
            3..=4 if !self.scope.is_port => self.relation(),
            5 if !self.scope.is_port && self.scope.written.is_empty() => self.call(),
            6 if self.scope.is_property && self.states[kind] > 0 => Some(match self.random.below(4) {
                0 => "deadlock".to_owned(),
                1 => format!("#{} + #{} == TOP", self.state(kind), self.state(kind)),
                _ => format!("#{} >= {}", self.state(kind), 1 + self.random.below(2)),
            }),
            _ => self.comparison(depth),
        }
    }

    /// A use of a definition.
    pub(super) fn call(&mut self) -> Option<String> {
        let Definition { name, parameter, body } = self.one_of(&self.definitions.clone())?;
        let Some(parameter) = parameter else {
            return Some(Spelling::Inlined.either(&name, &format!("({body})")));
        };
        let argument = self.value(parameter.ty, Absence::Faulty, 0)?;
        let inlined =
            map_words(&body, |word| if word == parameter.name { &argument } else { word }.to_owned());
        Some(Spelling::Inlined.either(&format!("{name}({argument})"), &format!("({inlined})")))
    }

    fn comparison(&mut self, depth: usize) -> Option<String> {
        let variable = self.variable(|_| true)?;
        let ty = variable.ty;
        let left = self.read(&variable, depth)?;
        let operators: &[&str] = match ty {
            Type::Bool if self.random.chance(80) => {
                return Some(format!("{}{left}", self.random.pick(&["", "!"])));
            }
            Type::Color if self.random.chance(30) => return Some(format!("{left} in {{red, blue}}")),
            Type::Small | Type::Signed | Type::Id => &["==", "!=", "<", "<=", ">", ">="],
            _ => &["==", "!="],
        };
        let absence = if variable.is_optional { Absence::Allowed } else { Absence::Faulty };
        let right = self.value(ty, absence, depth - 1).filter(|right| *right != left)?;
        Some(format!("{left} {} {right}", self.random.pick(operators)))
    }

    fn relation(&mut self) -> Option<String> {
        if !self.is_relational {
            // The only relation of the finite fragment is a region about the first parameter.
            let first = self.scope.locals.first()?.clone();
            let last = self.scope.locals.last()?.clone();
            let is_region = self.scope.quantifiers > 0 && first.name != last.name && first.ty == last.ty;
            let is_region = is_region && matches!(first.ty, Type::Component(_));
            return is_region.then(|| {
                format!("{} {} of {}", last.name, self.random.pick(&["left", "right"]), first.name)
            });
        }
        let x = self.reference(Absence::Allowed)?;
        let y = self.reference(Absence::Allowed)?;
        let has_edges = self.topology != Topology::Clique;
        (x != y).then(|| match self.random.below(8) {
            0..=1 if has_edges => format!("edge({x}, {y})"),
            2..=3 if has_edges => format!("edge+({x}, {y})"),
            4..=5 if self.topology == Topology::Clusters => format!("{x} within Cluster {y}"),
            _ => format!("{x} {} {y}", self.random.pick(&["left of", "right of", "above", "below"])),
        })
    }

    pub(super) fn block(&mut self, depth: usize) -> String {
        let count = self.scope.locals.len();
        let length = 1 + self.random.below(depth + 1);
        let statements = (0..length).filter_map(|_| self.retry(|own| own.statement(depth))).join(" ");
        self.scope.locals.truncate(count);
        format!("{{ {statements} }}")
    }

    fn statement(&mut self, depth: usize) -> Option<String> {
        if self.uses_notation() {
            return self.notation_statement();
        }

        match self.random.below(14) {
            0..=1 if depth > 0 => {
                let condition = self.condition(1);
                let then = self.block(depth - 1);
                let otherwise = match self.random.below(5) {
                    0..=1 => format!(" else {}", self.block(depth - 1)),
                    2 => format!(" else if {} {}", self.condition(0), self.block(0)),
                    _ => String::new(),
                };
                Some(format!("if {condition} {then}{otherwise}"))
            }

            2..=4 if depth > 0 && self.may_quantify() => {
                let variable = self.variable(|_| true)?;
                let owner = if self.scope.is_port { None } else { variable.owner.map(Type::Component) };
                let ty = self.one_of(&owner.into_iter().chain(variable.indices).collect_vec())?;
                Some(self.binding(ty, |own, binder, local| {
                    own.scope.loops.push(local);
                    let body = own.block(depth - 1);
                    own.scope.loops.pop();
                    format!("for {binder} {body}")
                }))
            }

            5 => {
                let ty = self.variable(|_| true)?.ty;
                let value = self.value(ty, Absence::Faulty, 1)?;
                let assignment = format!("let {} = {value};", self.bind(ty).name);
                Some(assignment + " " + &self.retry(Self::assignment).unwrap_or_default())
            }

            6 if depth > 0 => self.tested(|own, test| format!("if {test} {}", own.block(0))),
            7 if !self.scope.is_port => {
                let kind = self.kind();
                let owner = match &self.scope.loops[..] {
                    [] => self.value(Type::Component(kind), Absence::Faulty, 0)?,
                    [local] if local.ty == Type::Component(kind) => local.name.clone(),
                    _ => return None,
                };
                (self.states[kind] > 0 && owner != "self").then(|| {
                    self.scope.written.push(format!("{owner}.state"));
                    format!("{owner}.state := {};", self.state(kind))
                })
            }

            _ => self.assignment(),
        }
    }

    fn assignment(&mut self) -> Option<String> {
        let variable = self.variable(|_| true)?;
        let place = self.place(&variable, &self.scope.loops.clone(), 1)?;
        let absence = if variable.is_optional { Absence::Allowed } else { Absence::Faulty };
        let percent = if variable.ty.constants().is_empty() { 25 } else { 8 };
        // A step that chooses many references or values has too many outcomes.
        let max_loops = usize::from(!variable.ty.constants().is_empty());
        let is_narrow =
            self.scope.loops.len() <= max_loops && (max_loops > 0 || self.scope.written.len() < 2);
        let value = match self.random.chance(percent) && is_narrow {
            true => "any".to_owned(),
            false => self.value(variable.ty, absence, 2).filter(|value| *value != place)?,
        };
        self.scope.written.push(place.clone());
        Some(format!("{place} := {value};"))
    }
}
