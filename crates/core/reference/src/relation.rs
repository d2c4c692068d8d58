//! The behavioral equivalences and preorders (van Glabbeek, *The Linear Time–Branching Time Spectrum II*, 1993).

/// A behavioral equivalence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Equivalence {
    /// Strong bisimilarity.
    Strong,
    /// Divergence-preserving branching bisimilarity.
    Divbranching,
    /// Branching bisimilarity.
    Branching,
    /// Weak bisimilarity, or observation equivalence.
    Weak,
    /// Equality of the traces, in which `tau` is an action.
    Trace,
    /// Equality of the traces without `tau`.
    WeakTrace,
}

impl Equivalence {
    /// All equivalences.
    pub const ALL: [Self; 6] =
        [Self::Strong, Self::Divbranching, Self::Branching, Self::Weak, Self::Trace, Self::WeakTrace];

    /// Returns the name in models and on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Strong => "strong",
            Self::Divbranching => "divbranching",
            Self::Branching => "branching",
            Self::Weak => "weak",
            Self::Trace => "trace",
            Self::WeakTrace => "weak_trace",
        }
    }

    /// Returns the equivalence with this name. A hyphen may replace the underscore.
    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|relation| relation.name() == name.replace('-', "_"))
    }

    /// Whether it compares sets of traces, and so has an inclusion.
    pub fn is_linear(self) -> bool {
        matches!(self, Self::Trace | Self::WeakTrace)
    }
}

/// A relation between two systems.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Relation {
    /// The equivalence, or the kernel of the preorder.
    pub equivalence: Equivalence,
    /// Whether the traces of the first system need only be included in those of the second.
    pub is_inclusion: bool,
}

/// The operator in a model: `~`, `~~`, `~[branching]` or `<=[trace]`.
impl std::fmt::Display for Relation {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.equivalence {
            Equivalence::Strong => formatter.write_str("~"),
            Equivalence::Weak => formatter.write_str("~~"),
            other => write!(formatter, "{}[{}]", if self.is_inclusion { "<=" } else { "~" }, other.name()),
        }
    }
}
