//! Tests of packing, and of conditions against their definition.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::pack::{Condition, Cubes, FieldId, Layout, Value};
use paramcheck_explicit::system::{State, Wide};
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_test_support::random::Random;

use crate::nets::system::petri::MarkingLayout;
use crate::nets::tests::counters;

/// A pseudorandom number generator.
fn numbers() -> impl FnMut(usize) -> usize {
    let mut random = Random::new(1);
    move |bound| random.below(bound)
}

const NETS: [&[usize]; 5] =
    [&[1], &[2, 3, 1, 5], &[70_000, 2, 4, 1, 9], &[300; 12], &[1, 1, 64, 65, 2, 2, 2, 33, 17, 3, 1000, 1, 7]];

#[test]
fn markings_are_packed_and_unpacked_and_keep_their_order() {
    let mut number = numbers();
    for states in NETS {
        let net = counters(states);
        let layout = Layout::of_net(&net);
        let mut last: Option<(Marking, Wide)> = None;
        for _ in 0..200 {
            let marking: Marking = states.iter().map(|&count| StateId::new(number(count))).collect();
            let packed: Wide = layout.pack(&marking);
            assert_eq!(layout.unpack(&packed), marking);
            for (component, &state) in marking.enumerate() {
                assert_eq!(layout.state_of(&packed, component), state);
            }
            if let Some((other, other_packed)) = last {
                let one = other.as_slice();
                let two = marking.as_slice();
                assert_eq!(one.cmp(two), other_packed.cmp(&packed));
                let mut changed = packed.clone();
                let mut differences = Vec::new();
                for (component, &state) in other.enumerate() {
                    layout.set(&mut changed, component, state);
                    differences.push(layout.difference(component, marking[component], state));
                }
                assert_eq!(changed, other_packed);
                assert_eq!(packed.changed(&Wide::delta(&differences)), other_packed);
            }
            last = Some((marking, packed));
        }
    }
}

#[test]
fn conditions_match_their_definition() {
    let mut number = numbers();
    for states in NETS {
        let net = counters(states);
        let layout = Layout::of_net(&net);
        let conditions: Vec<Condition> = (0..150)
            .map(|_| {
                let mut condition = Vec::new();
                for (component, &count) in states.iter().enumerate() {
                    if number(3) == 0 {
                        let several = if count <= 64 { 1 + number(3) } else { 1 };
                        let list = (0..several).map(|_| Value::new(number(count.min(3)))).collect();
                        condition.push((FieldId::new(component), list));
                    }
                }
                condition
            })
            .collect();
        let cubes = Cubes::new(&layout, &conditions, &Budget::unlimited()).unwrap();
        // Several states are distinguished only where they are few.
        let is_coarse = |(field, list): &(FieldId, Vec<Value>)| states[field.index()] > 64 && list.len() != 1;
        assert_eq!(cubes.is_none(), conditions.iter().flatten().any(is_coarse));
        let cubes = cubes.unwrap();
        for _ in 0..200 {
            let marking: Marking = states.iter().map(|&count| StateId::new(number(count.min(3)))).collect();
            let packed: Wide = layout.pack(&marking);
            let mut holding = Vec::new();
            cubes.holding(&packed, |condition| holding.push(condition));
            let is_met = |condition: &Condition| {
                condition.iter().all(|(field, list)| {
                    list.contains(&Value::new(marking[ComponentId::new(field.index())].index()))
                })
            };
            let expected: Vec<usize> =
                (0..conditions.len()).filter(|&number| is_met(&conditions[number])).collect();
            assert_eq!(holding, expected);
            assert_eq!(cubes.any_holds(&packed), !expected.is_empty());
        }
    }
    let wide = counters(&[100]);
    let several = vec![vec![(FieldId::new(0), vec![Value::new(1), Value::new(2)])]];
    let cubes = |budget| Cubes::new(&Layout::of_net(&wide), &several, &budget);
    assert!(cubes(Budget::unlimited()).unwrap().is_none());
}
