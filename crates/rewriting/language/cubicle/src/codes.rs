//! The diagnostic codes of Cubicle files (`E12..`).

paramcheck_text::codes! {
    CUBICLE_SYNTAX = "E1201";
    CUBICLE_UNSUPPORTED = "E1202";
}
