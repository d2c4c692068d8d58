//! First-order formulas in negation normal form, and the updates of fields.

use std::sync::Arc;

use smallvec::SmallVec;

use crate::theory::{FieldId, SortId};

/// A logical variable. It denotes an *element*: a component, or a value of an opaque or ordered type.
///
/// Each source of names has a namespace of its own, so that a binder of one cannot capture a name of another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Name {
    /// In an [`Update`], the argument of its field at this position.
    Argument(u32),
    /// A parameter of a step, or a name that a formula of the theory binds.
    Local(u32),
    /// The element of a cube, or of a case of a proof, at this position.
    Element(u32),
    /// A name that the definition of a witness variable binds, or a split on a reference.
    Witness(u32),
    /// A constant of a refutation: a parameter of its step, or a witness that it has named.
    Constant(u32),
}

impl Name {
    /// Returns the name with this number in a namespace, which is a variant of [`Name`].
    #[must_use]
    pub fn numbered(namespace: fn(u32) -> Name, number: usize) -> Name {
        namespace(u32::try_from(number).expect("2^32 names do not fit in memory"))
    }

    /// Returns the name that an [`Update`] uses for the argument of its field at this position.
    #[must_use]
    pub fn argument(position: usize) -> Name {
        Name::numbered(Name::Argument, position)
    }
}

/// A set of values of a field. Bit `i` stands for the `i`-th value of a finite range.
pub type Mask = u64;

/// The value `false` of a Boolean field.
pub const FALSE: Mask = 1;

/// The value `true` of a Boolean field.
pub const TRUE: Mask = 2;

/// The value `none` of a reference.
pub const NONE: Mask = 1;

/// A field with its arguments.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Atom {
    /// The field.
    pub field: FieldId,
    /// The arguments.
    pub arguments: SmallVec<[Name; 4]>,
}

/// A set of values, or its complement.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Values {
    /// The listed values of a finite range, or [`NONE`].
    pub mask: Mask,
    /// The listed elements. Only a reference has some.
    pub names: SmallVec<[Name; 2]>,
    /// Whether the set consists of the values that are not listed.
    pub is_complement: bool,
}

/// A formula in negation normal form.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Formula {
    /// A conjunction. Build it with [`Formula::all`].
    And(Arc<[Formula]>),
    /// A disjunction. Build it with [`Formula::any`].
    Or(Arc<[Formula]>),
    /// The value of the atom is in the set.
    Test(Atom, Values),
    /// The names denote the same element (`true`), or different ones (`false`).
    Same(Name, Name, bool),
    /// The reference is not `none`, and the body holds with the name bound to its target.
    Target(Name, Atom, Arc<Formula>),
    /// Some element of the sort satisfies the body.
    Exists(Name, SortId, Arc<Formula>),
    /// Every element of the sort satisfies the body.
    Forall(Name, SortId, Arc<Formula>),
}

/// The possible values of a field after a step, in terms of the state before it. The arguments of the field are
/// named by [`Name::Argument`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Update {
    /// The value before the step.
    Keep,
    /// Any value.
    Any,
    /// One value of a finite range, or [`NONE`].
    Constant(Mask),
    /// An element.
    Element(Name),
    /// The value of a reference.
    Copy(Atom),
    /// A function of a finite field. The table has the result for each of its values, or 0 for a runtime error.
    Table(Atom, Vec<Mask>),
    /// The values of any of these updates.
    Choice(Vec<Update>),
    /// The values of the update if the condition holds, and otherwise none.
    If(Formula, Box<Update>),
    /// The values of the update with the name bound to the target of a reference; none if there is no target.
    Target(Name, Atom, Box<Update>),
}

impl Atom {
    /// Applies `field` to `arguments`.
    pub fn new(field: FieldId, arguments: impl IntoIterator<Item = Name>) -> Atom {
        Atom { field, arguments: arguments.into_iter().collect() }
    }

    /// Returns the formula that the value is in `mask`.
    pub fn within(&self, mask: Mask) -> Formula {
        Formula::Test(self.clone(), Values { mask, names: SmallVec::new(), is_complement: false })
    }

    /// Returns the formula that the reference points to `target`.
    pub fn points_to(&self, target: Name) -> Formula {
        let names = SmallVec::from_slice(&[target]);
        Formula::Test(self.clone(), Values { mask: 0, names, is_complement: false })
    }

    /// Returns the actual argument for a [`Name::Argument`], and any other name unchanged.
    #[must_use]
    pub fn actual(&self, name: Name) -> Name {
        if let Name::Argument(position) = name { self.arguments[position as usize] } else { name }
    }

    /// Substitutes the arguments.
    #[must_use]
    pub fn renamed(&self, rename: &impl Fn(Name) -> Name) -> Atom {
        Atom::new(self.field, self.arguments.iter().copied().map(rename))
    }
}

impl Update {
    /// Returns the update and the updates inside it.
    pub fn parts(&self) -> impl Iterator<Item = &Update> {
        let mut open = vec![self];
        std::iter::from_fn(move || {
            let next = open.pop()?;
            match next {
                Update::Choice(choices) => open.extend(choices),
                Update::If(_, inner) | Update::Target(.., inner) => open.push(inner),
                _ => {}
            }
            Some(next)
        })
    }
}

impl Values {
    /// Returns the mask of a set without elements.
    pub fn bits(&self) -> Mask {
        if self.is_complement { !self.mask } else { self.mask }
    }
}

impl Formula {
    /// Returns `true` or `false`.
    pub fn constant(truth: bool) -> Formula {
        if truth { Formula::And(Arc::default()) } else { Formula::Or(Arc::default()) }
    }

    /// Whether the formula is literally this constant.
    pub fn is(&self, truth: bool) -> bool {
        matches!((self, truth), (Formula::And(parts), true) | (Formula::Or(parts), false) if parts.is_empty())
    }

    /// Returns the conjunction of `parts`.
    pub fn all(parts: impl IntoIterator<Item = Formula>) -> Formula {
        Formula::junction(true, parts)
    }

    /// Returns the disjunction of `parts`.
    pub fn any(parts: impl IntoIterator<Item = Formula>) -> Formula {
        Formula::junction(false, parts)
    }

    /// Returns the conjunction (`is_all`) or the disjunction of `parts`. It is flat, its literals come first, and
    /// adjacent tests of one atom are merged.
    pub fn junction(is_all: bool, parts: impl IntoIterator<Item = Formula>) -> Formula {
        let mut flat = Vec::new();
        for part in parts {
            match (part, is_all) {
                (part, _) if part.is(!is_all) => return part,
                (Formula::And(inner), true) | (Formula::Or(inner), false) => flat.extend_from_slice(&inner),
                (part, _) => flat.push(part),
            }
        }

        flat.sort_by_key(|part| match part {
            Formula::Same(..) => (0, None),
            Formula::Test(atom, _) => (1, Some((atom.field, atom.arguments.clone()))),
            _ => (2, None),
        });
        flat.dedup_by(|second, first| match (&mut *first, second) {
            (Formula::Test(atom, left), Formula::Test(other, right))
                if atom == other && left.names.is_empty() && right.names.is_empty() =>
            {
                let bits = if is_all { left.bits() & right.bits() } else { left.bits() | right.bits() };
                // A set that includes the elements of a reference must remain a complement.
                *first = if bits >> 63 == 1 { atom.within(!bits).negated() } else { atom.within(bits) };
                true
            }
            _ => false,
        });

        match flat {
            mut parts if parts.len() == 1 => parts.swap_remove(0),
            parts if is_all => Formula::And(parts.into()),
            parts => Formula::Or(parts.into()),
        }
    }

    /// Returns the formula that the names are equal, or that they are different.
    pub fn same(left: Name, right: Name, is_equal: bool) -> Formula {
        if left == right { Formula::constant(is_equal) } else { Formula::Same(left, right, is_equal) }
    }

    /// Builds a [`Formula::Target`].
    pub fn target(name: Name, atom: Atom, body: Formula) -> Formula {
        match body {
            _ if body.is(false) => body,
            _ if body.is(true) => atom.within(NONE).negated(),
            _ => Formula::Target(name, atom, Arc::new(body)),
        }
    }

    /// Builds a [`Formula::Exists`].
    pub fn exists(name: Name, sort: SortId, body: Formula) -> Formula {
        if body.is(false) { body } else { Formula::Exists(name, sort, Arc::new(body)) }
    }

    /// Builds a [`Formula::Forall`].
    pub fn forall(name: Name, sort: SortId, body: Formula) -> Formula {
        if body.is(true) { body } else { Formula::Forall(name, sort, Arc::new(body)) }
    }

    /// Returns the negation if `is_negated`, and otherwise the formula.
    #[must_use]
    pub fn negated_if(self, is_negated: bool) -> Formula {
        if is_negated { self.negated() } else { self }
    }

    /// Returns the negation.
    #[must_use]
    pub fn negated(&self) -> Formula {
        match self {
            Formula::And(parts) => Formula::any(parts.iter().map(Formula::negated)),
            Formula::Or(parts) => Formula::all(parts.iter().map(Formula::negated)),
            Formula::Test(atom, values) => {
                Formula::Test(atom.clone(), Values { is_complement: !values.is_complement, ..values.clone() })
            }
            Formula::Same(left, right, is_equal) => Formula::Same(*left, *right, !is_equal),
            Formula::Target(name, atom, body) => {
                Formula::any([atom.within(NONE), Formula::target(*name, atom.clone(), body.negated())])
            }
            Formula::Exists(name, sort, body) => Formula::forall(*name, *sort, body.negated()),
            Formula::Forall(name, sort, body) => Formula::exists(*name, *sort, body.negated()),
        }
    }

    /// Replaces each [`Formula::Test`] and [`Formula::Same`].
    #[must_use]
    pub fn map_literals(&self, map: &impl Fn(&Formula) -> Formula) -> Formula {
        match self {
            Formula::And(parts) => Formula::all(parts.iter().map(|part| part.map_literals(map))),
            Formula::Or(parts) => Formula::any(parts.iter().map(|part| part.map_literals(map))),
            Formula::Test(..) | Formula::Same(..) => map(self),
            Formula::Target(name, atom, body) => Formula::target(*name, atom.clone(), body.map_literals(map)),
            Formula::Exists(name, sort, body) => Formula::exists(*name, *sort, body.map_literals(map)),
            Formula::Forall(name, sort, body) => Formula::forall(*name, *sort, body.map_literals(map)),
        }
    }

    /// Substitutes the free names.
    ///
    /// # Panics
    /// A binder would capture a substituted name.
    #[must_use]
    pub fn renamed(&self, rename: &dyn Fn(Name) -> Name) -> Formula {
        match self {
            Formula::And(parts) => Formula::all(parts.iter().map(|part| part.renamed(rename))),
            Formula::Or(parts) => Formula::any(parts.iter().map(|part| part.renamed(rename))),
            Formula::Test(atom, values) => {
                let names = values.names.iter().copied().map(rename).collect();
                Formula::Test(atom.renamed(&rename), Values { names, ..*values })
            }
            Formula::Same(left, right, is_equal) => Formula::same(rename(*left), rename(*right), *is_equal),
            Formula::Target(name, atom, body) => {
                Formula::target(*name, atom.renamed(&rename), body.renamed_under(*name, rename))
            }
            Formula::Exists(name, sort, body) => {
                Formula::exists(*name, *sort, body.renamed_under(*name, rename))
            }
            Formula::Forall(name, sort, body) => {
                Formula::forall(*name, *sort, body.renamed_under(*name, rename))
            }
        }
    }

    /// Like [`Formula::renamed`], for the body of a binder of `bound`.
    fn renamed_under(&self, bound: Name, rename: &dyn Fn(Name) -> Name) -> Formula {
        self.renamed(&|name| {
            if name == bound {
                return name;
            }
            let image = rename(name);
            assert_ne!(image, bound, "a binder captures the substitute for {name:?}");
            image
        })
    }

    /// Returns the direct subformulas.
    pub fn parts(&self) -> &[Formula] {
        match self {
            Formula::And(parts) | Formula::Or(parts) => parts,
            Formula::Test(..) | Formula::Same(..) => &[],
            Formula::Target(.., body) | Formula::Exists(.., body) | Formula::Forall(.., body) => {
                std::slice::from_ref(body)
            }
        }
    }

    /// Returns the formula and its subformulas, in preorder.
    pub fn subformulas(&self) -> impl Iterator<Item = &Formula> {
        let mut open = vec![self];
        std::iter::from_fn(move || {
            let next = open.pop()?;
            open.extend(next.parts().iter().rev());
            Some(next)
        })
    }

    /// Returns the atoms, with repetitions.
    pub fn atoms(&self) -> impl Iterator<Item = &Atom> {
        self.subformulas().filter_map(|part| match part {
            Formula::Test(atom, _) | Formula::Target(_, atom, _) => Some(atom),
            _ => None,
        })
    }
}
