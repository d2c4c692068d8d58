//! The values of formulas on prefixes and on words.

use paramcheck_base::random::Random;
use paramcheck_temporal::evaluate::{Prefix, Word};
use paramcheck_test_support::models::formulas;

#[test]
fn no_continuation_changes_the_value_of_a_prefix() {
    let mut decided = 0;
    let mut open = 0;
    for seed in 0..5000 {
        let mut random = Random::new(seed);
        let formula = formulas::formula(&mut random, 1 + seed % 4);
        let known = 1 + random.below(4) as usize;
        let mut letter = |mask: u64| vec![random.number() & mask];
        let letters: Vec<Vec<u64>> = (0..known).map(|_| letter(0b11_1111)).collect();
        let step_atoms = vec![0b1_0100];
        let prefix = Prefix { letters: letters.clone(), step_atoms };
        let Some(value) = prefix.value(&formula) else {
            open += 1;
            continue;
        };
        decided += 1;
        for rest in 0..6 {
            let mut letters = letters.clone();
            // The step at the last position is unknown.
            letters[known - 1][0] ^= letter(0b1_0100)[0];
            letters.extend((0..rest).map(|_| letter(0b11_1111)));
            let is_step = vec![true; letters.len()];
            let word = Word { back: letters.len() - 1 - rest / 2, letters, is_step };
            assert_eq!(word.satisfies(&formula), value, "seed {seed}: {formula:?} on {word:?}");
        }
    }
    assert!(decided > 500 && open > 500, "{decided} {open}");
}
