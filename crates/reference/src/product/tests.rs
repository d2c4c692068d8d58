use paramcheck_text::index::Idx;

use super::*;
use crate::lts::Transition;

#[test]
fn a_missing_or_additional_step_is_rejected() {
    let (label, mut once) = (LabelId::new(1), Lts::default());
    once.push(false, [Transition::new(label, 1)]);
    once.push(false, []);
    let together =
        [Vector { parts: [0, 1].map(|component| Part { component, label }).into(), result: label }];
    let accepts = |targets: &[u32]| {
        let mut product = Lts::default();
        product.push(false, targets.iter().map(|target| Transition::new(label, *target)));
        let tuple = &|state| vec![state % 2, state / 2];
        has_steps(&product, 0..1, tuple, &[&once, &once], &together, &Budget::unlimited()).unwrap()
    };
    assert_eq!([&[3][..], &[], &[1], &[1, 3]].map(accepts), [true, false, false, false]);
}
