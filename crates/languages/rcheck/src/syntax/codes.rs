//! The diagnostic codes of R-CHECK (`E09..`, `E10..`, `W10..`).

/// Syntax errors (`E09..`). The parser gives no warnings.
pub mod syntax {
    paramcheck_text::codes! {
        UNREADABLE = "E0901";
        UNTERMINATED_COMMENT = "E0902";
        BAD_NUMBER = "E0903";
        NUMBER_TOO_LARGE = "E0904";
        RESERVED_WORD = "E0905";
        NESTED_TOO_DEEP = "E0906";
        TOO_MANY = "E0907";
        UNEXPECTED = "E0908";
        UNCLOSED_BRACKET = "E0909";
        MISSING_COMMA = "E0910";
        OTHER_SYNTAX = "E0911";
        CHAINED_COMPARISON = "E0912";
        UNKNOWN_PART = "E0913";
        WRONG_SIGN = "E0914";
        PART_TWICE = "E0915";
        MALFORMED_QUANTIFIER = "E0916";
    }
}

/// Semantic errors and warnings (`E10..`, `W10..`).
pub mod meaning {
    paramcheck_text::codes! {
        DUPLICATE = "E1001";
        UNKNOWN_NAME = "E1002";
        UNKNOWN_TYPE = "E1003";
        UNKNOWN_AGENT = "E1004";
        UNKNOWN_GUARD = "E1005";
        UNKNOWN_FIELD = "E1006";
        WRONG_TYPE = "E1007";
        NOT_A_CHANNEL = "E1008";
        MISPLACED_OPERATOR = "E1009";
        MISPLACED_NAME = "E1010";
        MISSING_RELABEL = "E1011";
        UNBOUNDED_INT = "E1012";
        WRONG_NUMBER = "E1013";
        CYCLIC_GUARD = "E1014";
        ASSIGNED_TWICE = "E1015";
        NOT_SENT = "E1016";
        EMPTY_RANGE = "E1017";
        NO_SYSTEM = "E1018";
        INT_PROPERTY = "E1019";
        TOO_LARGE = "E1020";
        NO_START = "E1021";
        BAD_COUNT = "E1022";
        NOT_REPLICABLE = "E1023";
        PARSED_DIFFERENTLY = "W1001";
        UNREACHABLE = "W1002";
        NO_INITIAL_STATE = "W1003";
        OTHER_SEMANTICS = "W1005";
        NONSTANDARD_PRECEDENCE = "W1008";
        SKIPPED = "W1009";
    }
}
