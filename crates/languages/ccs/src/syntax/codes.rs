//! The diagnostic codes of processes and choreographies (`E03..` to `E05..`, `W04..`). Tests load an example as a choreography if it
//! contains `@`, and otherwise as CCS.

/// Syntax errors (`E03..`).
pub mod syntax {
    paramcheck_text::codes! {
        UNREADABLE = "E0301";
        UNTERMINATED_COMMENT = "E0302";
        BAD_NUMBER = "E0303";
        BAD_COPIES = "E0304";
        RESERVED_WORD = "E0305";
        NESTED_TOO_DEEP = "E0306";
        TOO_MANY = "E0307";
        UNEXPECTED = "E0308";
        MISSING_SEMICOLON = "E0309";
        UNCLOSED_BRACKET = "E0310";
        UNMATCHED_BRACKET = "E0311";
        MISSING_COMMA = "E0312";
        BARE_ACTION = "E0313";
        MIXED_PARALLEL = "E0314";
        WRONG_CASE = "E0315";
        WRONG_OPERATOR = "E0316";
        OTHER_LANGUAGE = "E0317";
        MISPLACED_ACTION = "E0318";
        MALFORMED_CHECK = "E0319";
        AMBIGUOUS_ARROWS = "E0320";
        AMBIGUOUS_PROCESS = "E0321";
    }
}

/// Semantic errors and warnings (`E04..`, `W04..`).
pub mod meaning {
    paramcheck_text::codes! {
        DUPLICATE_DEFINITION = "E0401";
        UNKNOWN_CONSTANT = "E0402";
        NO_SYSTEM = "E0403";
        SECOND_SYSTEM = "E0404";
        UNKNOWN_ACTION = "E0405";
        UNGUARDED_RECURSION = "E0406";
        RECURSION_THROUGH_PARALLEL = "E0407";
        RECURSION_LEFT_OF_SEQUENCE = "E0408";
        RECURSION_UNDER_OPERATOR = "E0409";
        RECURSION_IN_CHOREOGRAPHY = "E0410";
        SELF_COMMUNICATION = "E0411";
        RENAMED_TWICE = "E0412";
        TOO_MANY_PEERS = "E0413";
        NO_PEER = "E0414";
        UNUSED_CONSTANT = "W0401";
        IDLE_OPERATOR = "W0402";
        RESTRICTED_ACTION = "W0403";
        CONSTANT_FORMULA = "W0404";
        SKIPPED_COMMAND = "W0405";
        GUESSED_PRECEDENCE = "W0406";
        ABSENT_ACTION = "W0407";
    }
}
