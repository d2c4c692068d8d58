//! Random temporal formulas.

use paramcheck_base::random::Random;
use paramcheck_temporal::formula::{Atom, Binary, Formula, Modality, Unary};
use paramcheck_temporal::system::Kind;

/// The atoms of all random systems.
pub const ATOMS: [Kind; 6] = [Kind::State, Kind::State, Kind::Step, Kind::Last, Kind::Step, Kind::State];

/// Generates a random formula over [`ATOMS`].
pub fn formula(random: &mut Random, depth: u64) -> Formula<Atom> {
    let atom = |random: &mut Random| Formula::Atom(Atom(random.below(ATOMS.len() as u64) as u32));
    if depth == 0 || random.below(6) == 0 {
        return match random.below(12) {
            0 => Formula::True,
            1 => Formula::False,
            _ => atom(random),
        };
    }
    let part = |random: &mut Random| formula(random, depth - 1);
    let inner = |random: &mut Random| Box::new(formula(random, depth - 1));
    match random.below(12) {
        0 => part(random).negated(),
        1 => Formula::And((0..2 + random.below(2)).map(|_| part(random)).collect()),
        2 => Formula::Or((0..2 + random.below(2)).map(|_| part(random)).collect()),
        3 => Formula::Implies(inner(random), inner(random)),
        4 => Formula::Iff(inner(random), inner(random)),
        5 => Formula::Unary(Unary::Next, inner(random)),
        6 | 7 => Formula::Unary(Unary::Finally, inner(random)),
        8 | 9 => Formula::Unary(Unary::Globally, inner(random)),
        10 => {
            let operators = [Binary::Until, Binary::Release, Binary::WeakUntil];
            let operator = operators[random.below(3) as usize];
            Formula::Binary(operator, inner(random), inner(random))
        }
        _ => {
            let modality = if random.below(2) == 0 { Modality::Diamond } else { Modality::Box };
            let observation = Atom([2, 4][random.below(2) as usize]);
            Formula::Observation(modality, observation, inner(random))
        }
    }
}
