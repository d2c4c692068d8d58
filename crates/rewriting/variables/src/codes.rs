//! The diagnostic codes of rewriting systems with variables (`E11..`, `W11..`).

paramcheck_text::codes! {
    UNKNOWN_NAME = "E1101";
    HIDDEN_NAME = "E1102";
    WRONG_TYPE = "E1103";
    BAD_INITIAL_VALUE = "E1104";
    NOT_OPTIONAL = "E1105";
    NEVER_IN_RANGE = "E1106";
    READ_AFTER_WRITE = "E1107";
    SHARED_BY_ROUNDS = "E1108";
    NOT_ASSIGNABLE = "E1109";
    NO_SUCH_OPERATION = "E1110";
    INFINITE_TYPE = "E1111";
    PORT_NOT_LOCAL = "E1112";
    LINK_NEVER_HOLDS = "E1113";
    RECURSIVE = "E1114";
    NO_INITIAL_STATE = "E1115";
    MISPLACED = "E1116";
    SWALLOWED = "W1101";
    NEVER_READ = "W1102";
    NEVER_ASSIGNED = "W1103";
    NEVER_FIRED = "W1104";
}
