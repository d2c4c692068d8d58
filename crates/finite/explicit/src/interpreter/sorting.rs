//! Symmetry reduction for agents that nothing refers to: a state is bisimilar to the one in which the members of each class
//! are sorted (Ip and Dill, *Better verification through symmetry*, FMSD 9, 1996).

use std::ops::Range;

use paramcheck_base::index::Idx;
use paramcheck_program::command::{Member, Symmetry};

use crate::pack::{FieldId, Layout};

/// The classes that a search keeps sorted.
#[derive(Default)]
pub(super) struct Sorting {
    classes: Symmetry,
}

fn fields(member: &Member) -> Range<FieldId> {
    FieldId::new(member.slots.start)..FieldId::new(member.slots.end)
}

impl Sorting {
    /// Keeps the classes whose members fit into a key.
    pub(super) fn new(layout: &Layout, symmetry: &Symmetry) -> Self {
        let mut classes = symmetry.clone();
        classes.retain(|class| class.len() > 1 && layout.width(fields(&class[0])) <= u128::BITS);
        Sorting { classes }
    }

    /// Sorts the members of each class in a state. `keys` is a buffer.
    #[inline]
    pub(super) fn sort(&self, layout: &Layout, state: &mut [u64], keys: &mut Vec<u128>) {
        for class in &self.classes {
            keys.clear();
            keys.extend(class.iter().map(|member| layout.codes(state, fields(member))));
            if !keys.is_sorted() {
                keys.sort();
                for (member, key) in class.iter().zip(keys.iter()) {
                    layout.set_codes(state, fields(member), *key);
                }
            }
        }
    }

    /// Marks the commands of the members that equal their predecessors. Their steps lead to the same sorted states.
    #[inline]
    pub(super) fn mark_repeats(&self, layout: &Layout, state: &[u64], repeats: &mut [bool]) {
        for class in &self.classes {
            let mut previous = None;
            for member in class {
                let key = Some(layout.codes(state, fields(member)));
                repeats[member.commands.clone()].fill(key == previous);
                previous = key;
            }
        }
    }
}
