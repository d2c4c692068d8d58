//! Compares pre-images and covers of random cubes with an enumeration of states by the reference semantics.

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_rewriting_logic::formula::NONE;
use paramcheck_rewriting_logic::theory::{FieldId, SortId, Theory};
use paramcheck_rewriting_protocol::instance::{Instance, State, component, signature};
use paramcheck_rewriting_protocol::lower::load;
use paramcheck_rewriting_protocol::model::VariableId;
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_translation::theory::Translation;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_rewriting_unfolding::unfold::unfold;

use crate::cover::{ClauseId, Cover};
use crate::cube::{Cube, Element, Literal, OTHER, Pattern, target};
use crate::effort::Effort;
use crate::preimage::Expander;

/// The number of components of the enumerated instance.
const SIZE: usize = 3;

/// A theory, with all states of one instance.
struct World<'a> {
    theory: &'a Theory,
    interpreter: Interpreter<'a>,
    variables: IndexVec<FieldId, Option<VariableId>>,
    states: Vec<State>,
}

/// Runs `test` on a model whose variables all start as `any`.
fn with_world(items: &str, test: impl FnOnce(&World<'_>)) {
    let budget = &Budget::unlimited();
    let loaded = load(&format!("system many P; {items}"));
    let protocol = loaded.protocol.unwrap_or_else(|| panic!("{items}: {:?}", loaded.diagnostics));
    let theory = &Translation::new(&protocol, budget).unwrap().theory;

    let mut variables = IndexVec::new();
    for field in theory.fields.iter() {
        let name = field.name.trim_start_matches("P.");
        variables.push(protocol.variables.indices().find(|id| protocol.variables[*id].name == name));
    }
    assert_eq!(variables.iter().flatten().count(), protocol.variables.len());

    let net = unfold(&protocol.architecture, &trees(&protocol.architecture, SIZE).next().unwrap());
    let instance = Instance::new(&protocol, &net, &signature(&protocol, []), budget).unwrap();
    let values = instance.slots.indices().map(|slot| instance.values(instance.slot_type(slot)).collect_vec());
    let states = values.multi_cartesian_product().map(State::from_iter).collect();
    test(&World { theory, interpreter: Interpreter::new(&instance, budget), variables, states });
}

impl World<'_> {
    fn random_cube(&self, width: usize, literals: usize, random: &mut Random) -> Cube {
        let mut cube = Cube { sorts: vec![SortId::new(0); width].into(), literals: Vec::new() };
        let fields = self.theory.fields.indices();
        let fields = fields.filter(|field| self.variables[*field].is_some() || *field == self.theory.left);
        let places = fields.flat_map(|field| cube.places(self.theory, field)).collect_vec();

        for _ in 0..literals {
            let place = *random.choose(&places).unwrap();
            let literal = Literal { place, mask: *random.choose(&cube.values(self.theory, place)).unwrap() };
            cube.restrict(self.theory, if random.below(2) == 0 { literal } else { literal.negated() });
        }
        cube
    }

    /// Whether `state` satisfies the literals of `cube`, if its element `i` is the component `map[i]`.
    fn satisfies(&self, state: &State, cube: &Cube, map: &[usize]) -> bool {
        cube.literals.iter().all(|Literal { place, mask }| {
            let mut arguments = place.arguments().map(|element| map[usize::from(element)]);
            if place.field() == self.theory.left {
                return mask >> u8::from(arguments.is_sorted()) & 1 != 0;
            }

            let variable = self.variables[place.field()].unwrap();
            let owner = arguments.next().map(ComponentId::new);
            let value = state[self.interpreter.instance.slot(variable, owner, &[]).unwrap()];
            if !place.is_reference() {
                return mask >> value & 1 != 0;
            }

            let Some(referenced) = component(value) else { return mask & NONE != 0 };
            let element = map.iter().position(|own| *own == referenced.index());
            mask & element.map_or(OTHER, |element| target(element as Element)) != 0
        })
    }

    /// Whether some distinct `components` of `state` satisfy `cube`.
    fn contains(&self, cube: &Cube, state: &State, components: impl Iterator<Item = usize>) -> bool {
        components.permutations(cube.sorts.len()).any(|map| self.satisfies(state, cube, &map))
    }

    /// For each way in which a state satisfies `cube`, whether the same components satisfy one of the `clauses`.
    fn coverage(&self, cube: &Cube, clauses: &[&Cube]) -> Vec<bool> {
        let mut coverage = Vec::new();
        for map in (0..SIZE).permutations(cube.sorts.len()) {
            for state in self.states.iter().filter(|state| self.satisfies(state, cube, &map)) {
                coverage.push(clauses.iter().any(|clause| self.contains(clause, state, map.iter().copied())));
            }
        }
        coverage
    }
}

#[test]
fn a_preimage_has_every_predecessor_and_without_universal_guards_no_other_state() {
    let variables = "component P { var n: 0..2 = any; var peer: P = any; } var owner: P? = any;";
    for action in [
        "(p: P) when p.n < 2 { p.n += 1; owner := p; }",
        "(p, q: P) when p left of q { let old = p.n; p.n := q.n; q.n := old; }",
        "(p, q: P) { p.n := 1; q.n := 2; p.peer := q.peer; }",
        "(p: P) when owner != none { owner.n := p.peer.n; owner := none; }",
        "(p: P) when p.n == 0 { p.peer := any; p.n := any; }",
        "(p: P) { for j in other P { if j.peer == p { j.n := 0; } } }",
        "(p: P) when exists j in other P: j.n == p.n { owner := p.peer; }",
        "(p: P) when forall j in other P: j.n != 2 { p.n := 2; }",
    ] {
        with_world(&format!("{variables} action step{action}"), |world| {
            let random = &mut Random::new(1);
            let predecessors: usize = (0..40).map(|_| compare_preimage(world, action, random)).sum();
            assert!(predecessors >= 10, "{action}: {predecessors}");
        });
    }
}

/// Tests the pre-image of a random cube on random states outside it. Returns the number of predecessors among them.
fn compare_preimage(world: &World<'_>, action: &str, random: &mut Random) -> usize {
    let cube = world.random_cube(1 + random.below(2) as usize, 3, random);
    let expander = Expander { theory: world.theory, effort: &Effort::new(&Budget::unlimited()) };
    let regions = world
        .theory
        .steps
        .iter()
        .flat_map(|step| expander.preimage(&cube, &cube.export().body(), step).unwrap())
        .collect_vec();

    let mut predecessors = 0;
    for _ in 0..60 {
        let state = random.choose(&world.states).unwrap();
        if world.contains(&cube, state, 0..SIZE) {
            continue;
        }

        let steps = world.interpreter.steps(state, &world.interpreter.known(state)).unwrap();
        let is_predecessor =
            steps.into_iter().any(|step| world.contains(&cube, &step.target.unwrap(), 0..SIZE));
        let is_listed = regions.iter().any(|(_, region)| world.contains(&region.cube, state, 0..SIZE));
        if is_predecessor || !action.contains("forall") {
            assert_eq!(is_listed, is_predecessor, "{action}: {cube:?}, {state:?}");
        }
        predecessors += usize::from(is_predecessor);
    }
    predecessors
}

/// With references, the cubes leave out one component, which can be the target "any other".
#[test]
fn a_cover_contains_every_state_of_its_cube_and_an_escape_has_states_outside_all_clauses() {
    for (items, width) in [
        ("component P { var n: 0..2 = any; }", SIZE),
        ("component P { var peer: P? = any; } var on: bool = any;", SIZE - 1),
    ] {
        with_world(items, |world| {
            let random = &mut Random::new(1);
            let sizes = (0..300).map(|_| compare_cover(world, width, random).min(2)).counts();
            assert!((0..=2).all(|size| sizes.get(&size) >= Some(&10)), "{items}: {sizes:?}");
        });
    }
}

/// Tests the cover of a random cube by random clauses. Returns the number of clauses in it, or 0 for an escape.
fn compare_cover(world: &World<'_>, width: usize, random: &mut Random) -> usize {
    let theory = world.theory;
    let effort = &Effort::new(&Budget::unlimited());
    let cube = world.random_cube(width, 2, random);
    let clauses: IndexVec<ClauseId, Cube> =
        (0..5).map(|_| world.random_cube(width - random.below(2) as usize, 3, random)).collect();
    let patterns = clauses.enumerate().map(|(id, clause)| (id, Pattern::new(theory, clause))).collect_vec();

    let cover = Cover::new(theory, effort, &cube, patterns.iter().map(|(id, pattern)| (*id, pattern)));
    match cover.solve(theory, effort, &cube).unwrap() {
        Ok(needed) => {
            let needed = needed.iter().unique().map(|id| &clauses[*id]).collect_vec();
            assert!(!world.coverage(&cube, &needed).contains(&false), "{cube:?}, {needed:?}");
            needed.len()
        }
        Err(escape) => {
            assert!(cube.literals.iter().all(|literal| escape.cube.decides(*literal) == Some(true)));
            let coverage = world.coverage(&escape.cube, &clauses.iter().collect_vec());
            assert!(!coverage.is_empty() && !coverage.contains(&true), "{cube:?}, {clauses:?}");
            0
        }
    }
}
