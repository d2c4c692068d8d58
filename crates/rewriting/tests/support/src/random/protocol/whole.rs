//! Generates the parts of a model that only [`Fragment::Whole`](super::Fragment::Whole) has.

use itertools::Itertools;

use super::expression::Scope;
use super::{Generator, Limit, Spelling, Topology, Type};

impl Generator {
    /// Returns the items that follow the actions and the safety properties.
    pub(super) fn remaining_items(&mut self) -> Vec<String> {
        let mut items = Vec::new();
        if self.has_union {
            items.push(self.action_of(&[0]));
            items.push(self.action_of(&[0, 0]));
        }
        items.extend(self.fairness());
        items.extend((0..2).map(|number| format!("live l{number} = {};", self.liveness())));
        items.push(format!("error e0 = {};", self.error_condition()));
        let other = self.error_condition();
        items.push(match self.random.below(3) {
            0 => format!("error e1 = !e0 & {other};"),
            1 => format!("error e1 = (e0 & deadlock) | {other};"),
            _ => format!("lemma e1 = (exists y in A: y.state == a1) => !{other};"),
        });
        items.extend(self.named_invariant());
        if self.random.chance(25) {
            items.push(self.beyond_a_limit());
        }
        items
    }

    /// Returns the definition `always0`, and the invariant `i0` that it holds.
    fn named_invariant(&mut self) -> [String; 2] {
        self.scope = Scope { is_property: true, quantifiers: 1, ..Scope::default() };
        let names = (0..2).map(|_| self.bind(Type::Component(0)).name).join(", ");
        let mut body = self.call().unwrap_or_else(|| self.condition(1));
        let mut items = String::new();
        if self.is_risky {
            items = format!("var risk: A? = {};\n", self.random.pick(&["none", "any"]));
            body = format!("risk.state == {} | ({body}) | {}", self.state(0), self.random.chance(50));
        }
        [format!("{items}def always0 = forall {names} in A: {body};"), "invariant i0 = always0;".to_owned()]
    }

    /// Returns the template of the parameters of an action, which are in scope, in two random orders.
    pub(super) fn permutable(&mut self, mut parameters: Vec<String>) -> String {
        let first = self.scope.locals.iter().position(|local| matches!(local.ty, Type::Component(_)));
        let first = if self.has_union { first.map(|position| parameters[position].clone()) } else { None };
        if self.random.chance(40) {
            let ty = *self.random.pick(&[Type::Bool, Type::Small]);
            parameters.push(self.parameter(ty));
        }
        let [original, permuted] = [(); 2].map(|()| {
            parameters.sort_by_cached_key(|_| self.random.below(100));
            if let Some(first) = &first {
                let wanted = parameters.iter().position(|parameter| parameter.ends_with(['A', 'B'])).unwrap();
                let actual = parameters.iter().position(|parameter| parameter == first).unwrap();
                parameters.swap(wanted, actual);
            }
            parameters.join(", ")
        });
        Spelling::Permuted.either(&original, &permuted)
    }

    fn fairness(&mut self) -> Vec<String> {
        let (united, single): (Vec<_>, Vec<_>) =
            self.actions.clone().into_iter().partition(|(_, first)| self.has_union && *first == Some(0));
        let mut items = Vec::new();
        if self.has_union {
            items.push(format!(
                "fair {} {};",
                self.random.pick(&["weak", "strong"]),
                united.iter().map(|(name, _)| name).join(" | ")
            ));
        }
        let mut subjects = single.into_iter().map(|(name, _)| name).collect_vec();
        let transitions: &[&str] = match self.has_ports {
            true => &["give", "A.take", "each give", "each take"],
            false => &["A ->", "a0 -> a1"],
        };
        subjects.push((*self.random.pick(transitions)).to_owned());
        for subject in subjects {
            let strengths =
                &["unfair", "fair weak", "fair strong"][usize::from(subject.starts_with("each"))..];
            if self.random.chance(40) {
                items.push(format!("{} {subject};", self.random.pick(strengths)));
            }
        }
        if self.random.chance(80) {
            items.push(format!(
                "fair {} {};",
                self.random.pick(&["weak", "strong"]),
                self.random.pick(&["*", "*", "each *"])
            ));
        }
        items
    }

    fn liveness(&mut self) -> String {
        self.scope = Scope { is_property: true, ..Scope::default() };
        let [from, to] = *self.random.pick(&[["a0", "a1"], ["a1", "A.a0"], ["A.*", "a1"]]);
        match self.random.below(16) {
            0 => "terminates".to_owned(),
            1..=2 => format!("{from} ~> {to}"),
            3 => format!("{from} ~> some {to}"),
            4..=8 => {
                let forms = [
                    "always eventually",
                    "always eventually some",
                    "true ~> some",
                    "eventually some",
                    "possible",
                    "possible some",
                ];
                format!("{} {to}", self.random.pick(&forms))
            }
            9..=11 => format!("{} ~> {}", self.quantified(0), self.quantified(0)),
            _ => {
                let name = self.bind(Type::Component(0)).name;
                format!("forall {name} in A: ({}) ~> ({})", self.condition(0), self.condition(1))
            }
        }
    }

    /// Returns an operand in the grammar of counts, arrangements and `wsks` formulas.
    fn error_condition(&mut self) -> String {
        let first = self.state(0);
        let second = self.state(0);

        match self.random.below(8) {
            0 => format!(
                "(#{first} + #A.{second} {} {})",
                self.random.pick(&[">=", ">", "==", "!=", "<", "<="]),
                self.random.pick(&[1, 2, 3, 9])
            ),

            1..=4 => {
                let mut relations = vec!["left of", "right of", "above", "below", "meets", "meets", "meets"];
                if self.topology != Topology::Clique {
                    relations.push("edge+");
                }
                if self.topology == Topology::Clusters {
                    relations.push("within Cluster");
                }
                format!("(some {first} {} some {second})", self.random.pick(&relations))
            }

            _ => {
                let mut atoms = vec![
                    "u next w",
                    "u next w in a1",
                    "u first in A",
                    "w last in a0",
                    "u meets w",
                    "u != w",
                    "true",
                    "a1 sub a0",
                    "(ex2 X: u in X & w notin X)",
                ];
                if self.has_ports {
                    atoms.push("u.give meets w");
                }
                if self.topology == Topology::Clusters {
                    atoms.push("w in Cluster");
                }

                let [quantifier, connective, sign, atom] =
                    [&["ex1", "all1"][..], &["&", "|", "=>", "<=>"], &["", "!"], &atoms]
                        .map(|words| *self.random.pick(words));
                format!(
                    "wsks {{ ex1 u: u in {first} & ({quantifier} w: w in {second} {connective} {sign}({atom})) }}"
                )
            }
        }
    }

    /// Returns rules with regions, patterns, and a link with up to five parameters.
    pub(super) fn rules(&mut self) -> String {
        let head = self.part(self.states.len() - 1);
        let node = self.part(0);
        let mut interaction = |choices: &[&str]| match self.has_ports {
            true => format!(" + {}", self.random.pick(choices)),
            false => String::new(),
        };
        let below = interaction(&[
            "give(y) all take in Members",
            "take(y) some give in Members(x)",
            "all give in Members",
        ]);
        let around = interaction(&[
            "give(y) all take within Cluster",
            "take(y) some give right of y",
            "some give some take",
            "give(y) take(x)",
        ]);
        let names = &["g", "h", "i", "j", "k"][..*self.random.pick(&[3, 5, 5])];
        let atoms = names.iter().map(|name| format!("A({name})")).join(", ");
        let names = names.join(", ");
        let pattern = self.random.pick(&["", "forbid <a1(g) A.a1(h)>", "forbid near <a1(g) a0(i) + a1(h)>"]);
        self.topology = Topology::Clusters;
        format!(
            "link edge(x, y);\nlink group({names});\nsystem System;\n\
             System() <- (Cluster()) | (Cluster(), System());\n\
             Cluster() <- new x . ({node}(x)) | new x . ({head}(x), Members(x))\n  \
             | new {names} . <group({names})> {pattern} ({atoms});\n\
             Members(x) <- new y . <edge(x, y){around}> ({node}(y))\n  \
             | new y . <edge(y, x){below}> ({node}(y), Members(x));"
        )
    }

    /// Returns items that exceed a limit of the theory or the expansion. Only the cheap limits are drawn at random.
    fn beyond_a_limit(&mut self) -> String {
        let cheap = [
            Limit::Values,
            Limit::Values,
            Limit::Arity,
            Limit::Cells,
            Limit::Assignments,
            Limit::Lets,
            Limit::Unrolling,
            Limit::Picked,
            Limit::ControlStates,
        ];
        match cheap[self.random.below(cheap.len())] {
            Limit::Values => Limit::Values.items(*self.random.pick(&[63, 64, 1_500])),
            limit => limit.items(limit.beyond()),
        }
    }
}
