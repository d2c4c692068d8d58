use super::*;
use crate::lts::Transition;

#[test]
fn a_missing_or_additional_step_is_rejected() {
    let label = LabelId::new(1);
    let mut once = Lts::default();
    once.push(false, [Transition::new(label, 1)]);
    once.push(false, []);
    let together =
        [Vector { parts: [0, 1].map(|component| Part { component, label }).into(), result: label }];
    let accepts = |targets: &[u32]| {
        let mut product = Lts::default();
        product.push(false, targets.iter().map(|target| Transition::new(label, *target)));
        let tuple = &|state| vec![state % 2, state / 2];
        has_steps(&product, tuple, &[&once, &once], &together, &Budget::unlimited()).unwrap()
    };
    assert_eq!([&[3][..], &[], &[1], &[1, 3]].map(accepts), [true, false, false, false]);
}

#[test]
fn a_wrong_step_is_found_in_any_state_of_many_components() {
    const STATES: u32 = 1_000;
    let label = LabelId::new(1);
    let cycle = |wrong| {
        let mut lts = Lts::default();
        for state in 0..STATES {
            lts.push(false, [Transition::new(label, (state + 1 + u32::from(Some(state) == wrong)) % STATES)]);
        }
        lts
    };
    let together =
        [Vector { parts: [0, 1, 2].map(|component| Part { component, label }).into(), result: label }];
    let accepts = |wrong| {
        has_steps(&cycle(wrong), &|state| vec![state; 3], &[&cycle(None); 3], &together, &Budget::unlimited())
    };
    assert_eq!(accepts(None), Ok(true));
    assert!((0..STATES).step_by(37).all(|state| accepts(Some(state)) == Ok(false)));
}
