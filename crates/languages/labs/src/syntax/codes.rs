//! The diagnostic codes of LAbS (`E06..`, `E07..`, `W07..`).

/// Syntax errors (`E06..`). The parser gives no warnings.
pub mod syntax {
    paramcheck_text::codes! {
        UNREADABLE = "E0601";
        BAD_NUMBER = "E0602";
        NUMBER_TOO_LARGE = "E0603";
        RESERVED_WORD = "E0604";
        NESTED_TOO_DEEP = "E0605";
        TOO_MANY = "E0606";
        UNEXPECTED = "E0607";
        UNCLOSED_BRACKET = "E0608";
        UNMATCHED_BRACKET = "E0609";
        MISSING_COMMA = "E0610";
        MISSING_SEPARATOR = "E0611";
        WRONG_SEPARATOR = "E0612";
        EXTRA_SEPARATOR = "E0613";
        WRONG_NAME = "E0614";
        WRONG_OPERATOR = "E0615";
        CHAINED_COMPARISON = "E0616";
        NOT_BEFORE_COMPARISON = "E0617";
        BARE_CONDITION = "E0618";
        OUTSIDE_BLOCK = "E0619";
        WRONG_ARROW = "E0620";
        MISSING_ARROW = "E0621";
        NO_ASSIGNMENT = "E0622";
        WRONG_DEFINING_SIGN = "E0623";
        WRONG_AGENT = "E0624";
        MALFORMED_QUANTIFIER = "E0625";
        MALFORMED_PROPERTY = "E0626";
        UNKNOWN_PART = "E0627";
        PART_TWICE = "E0628";
        AMBIGUOUS_ARROWS = "E0629";
    }
}

/// Semantic errors and warnings (`E07..`, `W07..`).
pub mod meaning {
    paramcheck_text::codes! {
        DUPLICATE = "E0701";
        UNKNOWN_KIND = "E0702";
        UNKNOWN_STIGMERGY = "E0703";
        UNKNOWN_PROCESS = "E0704";
        UNKNOWN_VARIABLE = "E0705";
        UNLISTED_STIGMERGY = "E0706";
        WRONG_ARROW = "E0707";
        ASSIGNED_TWICE = "E0708";
        WRONG_NUMBER = "E0709";
        UNSET_LOCAL = "E0710";
        NO_BEHAVIOR = "E0711";
        UNGUARDED_CALL = "E0712";
        UNBOUNDED_RECURSION = "E0713";
        MISSING_PARAMETER = "E0714";
        UNKNOWN_PARAMETER = "E0715";
        UNKNOWN_AGENT = "E0716";
        MISSING_OF = "E0717";
        BAD_EXTENT = "E0718";
        NO_INITIAL_STATE = "E0719";
        NOT_CONSTANT = "E0720";
        NO_INITIAL_VALUE = "E0721";
        NO_AGENTS = "E0722";
        MISPLACED = "E0723";
        TOO_LARGE = "E0724";
        NO_LINK = "E0725";
        OUT_OF_RANGE = "E0726";
        SWALLOWED = "W0701";
        WIDE_OF = "W0702";
        EMPTY_KIND = "W0703";
        LACKING_LINK = "W0704";
        ALWAYS_UNDEFINED = "W0705";
    }
}
