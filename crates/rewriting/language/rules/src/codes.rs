//! The diagnostic codes of lowering and its lints (`E02..`, `W02..`).

/// Errors that make a model invalid.
pub mod errors {
    paramcheck_text::codes! {
        DUPLICATE_DEFINITION = "E0201";
        UNKNOWN_ATOM = "E0202";
        UNKNOWN_PORT = "E0203";
        UNKNOWN_STATE = "E0204";
        RESERVED_NAME = "E0206";
        PORT_AND_LINK = "E0207";
        NO_STATES = "E0208";
        NO_INITIAL_STATE = "E0209";
        INITIAL_OF_PREDICATE = "E0210";
        ARITY = "E0211";
        UNBOUND_VARIABLE = "E0212";
        BOUND_TWICE = "E0213";
        REPEATED_VARIABLE = "E0214";
        NOT_CREATED = "E0215";
        CREATED_TWICE = "E0216";
        MIXED_OWNERSHIP = "E0217";
        PORT_OF_OTHER_TYPE = "E0218";
        STATE_OF_OTHER_TYPE = "E0219";
        LINK_IN_INTERACTION = "E0220";
        CYCLIC_LINK = "E0221";
        NOTHING_TO_VERIFY = "E0223";
        SYSTEM_WITH_PARAMETERS = "E0224";
        SYSTEM_TWICE = "E0225";
        UNKNOWN_SYSTEM = "E0226";
        NO_FINITE_TREE = "E0227";
        TOO_LARGE = "E0229";
        QUALIFIED_PORT = "E0230";
        WRONG_ORDER = "E0231";
        NO_SUCH_ATOM = "E0233";
        CREATED_ELSEWHERE = "E0234";
        NOT_WITHIN = "E0235";
        COVERED_TWICE = "E0236";
        QUANTIFIED_PATTERN = "E0237";
        NO_PREDICATE = "E0238";
        FAIRNESS_TWICE = "E0240";
        NO_INTERNAL_TRANSITION = "E0241";
        NEVER_SERVED = "E0242";
        BAD_SHAPE = "E0243";
        NOT_CONSTANT = "E0244";
        BAD_ACTION = "E0245";
    }
}

/// Warnings about valid models that may not mean what their authors intended.
pub mod warnings {
    paramcheck_text::codes! {
        DUPLICATE_INTERACTION = "W0202";
        DUPLICATE_TRANSITION = "W0203";
        UNREACHABLE_PREDICATE = "W0204";
        TYPE_NEVER_CREATED = "W0205";
        PORT_NEVER_USED = "W0206";
        LINK_NEVER_USED = "W0207";
        UNUSED_PARAMETER = "W0209";
        REPEATED_STATE = "W0211";
        UNUSED_VARIABLE = "W0212";
        HIDDEN_NAME = "W0213";
        NEVER_ENTERED = "W0215";
        NEVER_FIRES = "W0216";
        EMPTY_REGION = "W0217";
        EMPTY_RELATION = "W0218";
        VACUOUS_LEADS_TO = "W0219";
        SERVED_AT_ONCE = "W0220";
        FAIRNESS_UNUSED = "W0221";
    }
}
