//! The table of all diagnostic codes, with their severities and titles. Codes are never reused.
//!
//! The explanation of each code is in `codes/CODE.md`, next to `src`. It has a paragraph or two, followed by
//! a small example under `Wrong:` and its correction under `Right:`. Tests load the examples that are models:
//! the wrong example must produce exactly this code, and the right example no diagnostic.

use super::Code;

/// Declares diagnostic codes, each with its name, severity, id and title, and a list of them.
macro_rules! kinds {
    ($list:ident: $($name:ident = $severity:ident $id:literal $title:literal;)*) => {
        $(
            #[doc = concat!($id, ": ", $title, ".")]
            pub static $name: CodeInfo = CodeInfo {
                id: $id,
                severity: Severity::$severity,
                title: $title,
                explanation: include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/codes/", $id, ".md")),
            };
        )*
        /// The codes of this module, in ascending order.
        pub const $list: &[Code] = &[$(&$name),*];
    };
}

/// Errors about the command line and about files (`E00..`).
pub mod input {
    use crate::diagnostic::{Code, CodeInfo, Severity};

    kinds! { ALL:
        UNREADABLE = Error "E0001" "cannot read the input file";
        NOT_UTF8 = Error "E0002" "input is not valid UTF-8";
        TOO_LARGE = Error "E0003" "input is too large";
        NO_SUCH_ERROR = Error "E0004" "unknown property";
        UNWRITABLE = Error "E0005" "cannot write the output file";
        BUG = Error "E0006" "internal error";
        NO_FORMULA = Error "E0007" "property cannot be written as a WSkS formula";
        NO_SUCH_TREE = Error "E0008" "invalid rewriting tree";
        UNDRAWABLE = Error "E0009" "picture is too large";
        BAD_MARKING = Error "E0010" "invalid state of an instance";
        BAD_TRACE = Error "E0012" "invalid trace";
        NO_INSTANCE = Error "E0013" "no such instance";
        NOT_WRITABLE = Error "E0014" "cannot export to this format";
        BAD_CERTIFICATE = Error "E0015" "invalid certificate file";
        BAD_EXPECTATIONS = Error "E0019" "invalid `expected.toml`";
        NO_COMPONENT = Error "E0020" "unknown component";
        UNSUPPORTED = Error "E0021" "feature not supported for this language";
        INVALID_VALUE = Error "E0022" "invalid value for a setting or option";
    }
}

/// Syntax errors in rewriting systems (`E01..`). The parser gives no warnings: the grammar is unambiguous,
/// and likely mistakes become apparent only during lowering.
pub mod syntax {
    use crate::diagnostic::{Code, CodeInfo, Severity};

    kinds! { ALL:
        UNREADABLE = Error "E0101" "invalid characters";
        UNTERMINATED_COMMENT = Error "E0102" "unterminated comment";
        UNTERMINATED_BLOCK = Error "E0103" "unterminated `wsks` formula";
        BAD_NUMBER = Error "E0104" "name starts with a digit";
        NUMBER_TOO_LARGE = Error "E0105" "number is too large";
        RESERVED_WORD = Error "E0106" "reserved word used as a name";
        NESTED_TOO_DEEP = Error "E0107" "formula is nested too deeply";
        TOO_MANY = Error "E0108" "too many errors";
        UNEXPECTED = Error "E0110" "unexpected token";
        MISSING_SEMICOLON = Error "E0111" "missing `;`";
        UNCLOSED_BRACKET = Error "E0112" "unclosed bracket";
        UNMATCHED_BRACKET = Error "E0113" "unmatched closing bracket";
        MISSING_COMMA = Error "E0114" "missing `,`";
        WRONG_ARROW = Error "E0115" "rule without `<-`";
        MISSING_DOT = Error "E0116" "missing `.` after `new`";
        MALFORMED_TRANSITION = Error "E0117" "malformed transition";
        NO_ATOMS = Error "E0118" "rule without atoms";
        BARE_ATOMS = Error "E0119" "atoms without parentheses";
        BODY_ORDER = Error "E0120" "parts of a rule are out of order";
        WRONG_SEPARATOR = Error "E0121" "wrong separator between ports or interactions";
        WRONG_COMPARISON = Error "E0122" "malformed comparison";
        WRONG_CONNECTIVE = Error "E0123" "wrong spelling of a connective";
        UNKNOWN_ITEM = Error "E0124" "unknown kind of declaration";
        UNCOUNTED_STATE = Error "E0125" "count without `#`";
        MISSING_COLON = Error "E0126" "missing `:` after a quantifier";
        WRONG_QUANTIFIER = Error "E0127" "unknown quantifier";
        MALFORMED_CONDITION = Error "E0128" "malformed condition in a `wsks` formula";
        MIXED_ARROWS = Error "E0129" "ambiguous arrows";
        OTHER_LANGUAGE = Error "E0130" "file is not a rewriting system";
        MALFORMED_QUANTIFIED = Error "E0131" "malformed `all` or `some`";
        MALFORMED_RELATION = Error "E0132" "malformed relation between components";
        MALFORMED_LIVE = Error "E0133" "malformed liveness property";
        MALFORMED_FAIRNESS = Error "E0134" "malformed `fair` or `unfair`";
        WRONG_EQUALS = Error "E0135" "`=` instead of `:=` or `==`";
    }
}

/// Semantic errors and warnings in rewriting systems (`E02..`, `W02..`).
pub mod model {
    /// Errors that make a model invalid.
    pub mod errors {
        use crate::diagnostic::{Code, CodeInfo, Severity};

        kinds! { ALL:
            DUPLICATE_DEFINITION = Error "E0201" "name is defined twice";
            UNKNOWN_ATOM = Error "E0202" "unknown component type or predicate";
            UNKNOWN_PORT = Error "E0203" "unknown port";
            UNKNOWN_STATE = Error "E0204" "unknown state";
            UNKNOWN_ERROR = Error "E0205" "unknown error condition";
            RESERVED_NAME = Error "E0206" "reserved name for an error condition";
            PORT_AND_LINK = Error "E0207" "name is both a port and a link";
            NO_STATES = Error "E0208" "component type has no states";
            NO_INITIAL_STATE = Error "E0209" "component has no initial state";
            INITIAL_OF_PREDICATE = Error "E0210" "initial states given for a predicate";
            ARITY = Error "E0211" "wrong number of arguments";
            UNBOUND_VARIABLE = Error "E0212" "unbound variable";
            BOUND_TWICE = Error "E0213" "variable is bound twice";
            REPEATED_VARIABLE = Error "E0214" "repeated variable";
            NOT_CREATED = Error "E0215" "no component is created for a variable";
            CREATED_TWICE = Error "E0216" "two components are created for one variable";
            MIXED_OWNERSHIP = Error "E0217" "parameter is created in some rules but not in others";
            PORT_OF_OTHER_TYPE = Error "E0218" "component does not have this port";
            STATE_OF_OTHER_TYPE = Error "E0219" "component does not have this state";
            LINK_IN_INTERACTION = Error "E0220" "link inside an interaction";
            CYCLIC_LINK = Error "E0221" "recursive link";
            CYCLIC_ERROR = Error "E0222" "recursive error condition";
            NOTHING_TO_VERIFY = Error "E0223" "model has no rules";
            SYSTEM_WITH_PARAMETERS = Error "E0224" "system predicate has parameters";
            SYSTEM_TWICE = Error "E0225" "more than one `system` declaration";
            UNKNOWN_SYSTEM = Error "E0226" "unknown system predicate";
            NO_FINITE_TREE = Error "E0227" "system has no finite instance";
            TOO_LARGE = Error "E0229" "model is too large after expansion";
            QUALIFIED_PORT = Error "E0230" "port qualified by a component type";
            WRONG_ORDER = Error "E0231" "component used as a set, or set used as a component";
            AMBIGUOUS_SET = Error "E0232" "name is both a state and a component type";
            NO_SUCH_ATOM = Error "E0233" "`in` does not name a predicate atom of the rule";
            CREATED_ELSEWHERE = Error "E0234" "`left of` or `right of` a component that the rule does not create";
            NOT_WITHIN = Error "E0235" "`within` names a predicate that does not always enclose the rule";
            COVERED_TWICE = Error "E0236" "two `all` participants overlap";
            QUANTIFIED_PATTERN = Error "E0237" "`all` or `some` in a `forbid` pattern";
            NO_PREDICATE = Error "E0238" "`within` in an error condition does not name a predicate";
            ORDER_IGNORED = Error "E0239" "property depends on an order that the model ignores";
            FAIRNESS_TWICE = Error "E0240" "conflicting fairness declarations";
            NO_INTERNAL_TRANSITION = Error "E0241" "unknown internal transition";
            NEVER_SERVED = Error "E0242" "component type appears only on the left of `~>`";
            BAD_SHAPE = Error "E0243" "invalid shape";
            NOT_CONSTANT = Error "E0244" "value is not a constant";
            BAD_ACTION = Error "E0245" "`each` or `|` does not apply";
        }
    }

    /// Warnings about valid models that may not mean what their authors intended.
    pub mod warnings {
        use crate::diagnostic::{Code, CodeInfo, Severity};

        kinds! { ALL:
            DUPLICATE_RULE = Warning "W0201" "duplicate rule";
            DUPLICATE_INTERACTION = Warning "W0202" "duplicate interaction or pattern";
            DUPLICATE_TRANSITION = Warning "W0203" "duplicate transition";
            UNREACHABLE_PREDICATE = Warning "W0204" "unreachable predicate";
            TYPE_NEVER_CREATED = Warning "W0205" "component type is never instantiated";
            PORT_NEVER_USED = Warning "W0206" "unused port";
            LINK_NEVER_USED = Warning "W0207" "unused link";
            NEVER_FINAL = Warning "W0208" "component type has no final states";
            UNUSED_PARAMETER = Warning "W0209" "unused parameter";
            CONSTANT_COMPARISON = Warning "W0210" "comparison is always true or always false";
            REPEATED_STATE = Warning "W0211" "state is listed twice";
            UNUSED_VARIABLE = Warning "W0212" "unused quantified variable";
            HIDDEN_NAME = Warning "W0213" "quantified variable shadows another name";
            EXCLUDED = Warning "W0214" "contradictory conditions";
            NEVER_ENTERED = Warning "W0215" "state is never entered";
            NEVER_FIRES = Warning "W0216" "port can never fire";
            EMPTY_REGION = Warning "W0217" "`all` or `some` covers no component";
            EMPTY_RELATION = Warning "W0218" "relation or predicate holds for no component";
            VACUOUS_LEADS_TO = Warning "W0219" "states on the left of `~>` are never entered";
            SERVED_AT_ONCE = Warning "W0220" "state appears on both sides of `~>`";
            FAIRNESS_UNUSED = Warning "W0221" "fairness without a liveness property";
        }
    }
}

/// Processes and choreographies (`E03..` to `E05..`, `W04..`). Tests load an example as a choreography if it
/// contains `@`, and otherwise as CCS.
pub mod process {
    /// Syntax errors (`E03..`).
    pub mod syntax {
        use crate::diagnostic::{Code, CodeInfo, Severity};

        kinds! { ALL:
            UNREADABLE = Error "E0301" "invalid characters in a process file";
            UNTERMINATED_COMMENT = Error "E0302" "unterminated comment in a process file";
            BAD_NUMBER = Error "E0303" "name starts with a digit in a process file";
            BAD_COPIES = Error "E0304" "invalid number of copies";
            RESERVED_WORD = Error "E0305" "reserved word used as a name in a process file";
            NESTED_TOO_DEEP = Error "E0306" "process or formula is nested too deeply";
            TOO_MANY = Error "E0307" "too many errors in a process file";
            UNEXPECTED = Error "E0308" "unexpected token in a process file";
            MISSING_SEMICOLON = Error "E0309" "missing `;` in a process file";
            UNCLOSED_BRACKET = Error "E0310" "unclosed bracket in a process file";
            UNMATCHED_BRACKET = Error "E0311" "unmatched closing bracket in a process file";
            MISSING_COMMA = Error "E0312" "missing comma in a process file";
            BARE_ACTION = Error "E0313" "action without a continuation";
            MIXED_PARALLEL = Error "E0314" "mixed parallel operators";
            WRONG_CASE = Error "E0315" "name starts with the wrong case";
            WRONG_OPERATOR = Error "E0316" "wrong spelling of an operator in a process file";
            OTHER_LANGUAGE = Error "E0317" "construct from another language";
            MISPLACED_ACTION = Error "E0318" "misplaced co-action or `tau`";
            MALFORMED_CHECK = Error "E0319" "malformed `check`";
            AMBIGUOUS_ARROWS = Error "E0320" "ambiguous arrows in a process file";
        }
    }

    /// Semantic errors and warnings (`E04..`, `W04..`).
    pub mod meaning {
        use crate::diagnostic::{Code, CodeInfo, Severity};

        kinds! { ALL:
            DUPLICATE_DEFINITION = Error "E0401" "process or property is defined twice";
            UNKNOWN_CONSTANT = Error "E0402" "unknown process";
            NO_SYSTEM = Error "E0403" "missing `system`";
            SECOND_SYSTEM = Error "E0404" "more than one `system`";
            UNKNOWN_ACTION = Error "E0405" "unknown action in a property";
            UNGUARDED_RECURSION = Error "E0406" "unguarded recursion";
            RECURSION_THROUGH_PARALLEL = Error "E0407" "recursion through a parallel composition";
            RECURSION_LEFT_OF_SEQUENCE = Error "E0408" "recursion on the left of `;`";
            RECURSION_UNDER_OPERATOR = Error "E0409" "recursion under a restriction or relabeling";
            RECURSION_IN_CHOREOGRAPHY = Error "E0410" "recursion in a choreography";
            SELF_COMMUNICATION = Error "E0411" "peer communicates with itself";
            RENAMED_TWICE = Error "E0412" "action is relabeled twice";
            TOO_MANY_PEERS = Error "E0413" "too many peers";
            NO_PEER = Error "E0414" "choreography has no peers";
            UNUSED_CONSTANT = Warning "W0401" "unused process";
            IDLE_OPERATOR = Warning "W0402" "operator names an action that never occurs";
            RESTRICTED_ACTION = Warning "W0403" "property refers to a restricted action";
            CONSTANT_FORMULA = Warning "W0404" "constant subformula in a property";
        }
    }

    /// Errors about the command line and about files (`E05..`).
    pub mod calls {
        use crate::diagnostic::{Code, CodeInfo, Severity};

        kinds! { ALL:
            OTHER_KIND_OF_FILE = Error "E0502" "file is not a model";
            TOO_LARGE = Error "E0504" "too many states or transition triples";
            MISSING_BACKEND = Error "E0507" "external verifier not found";
            NOT_IN_THE_PAPER = Error "E0508" "construct not covered by the paper's translation";
        }
    }
}

/// LAbS (`E06..`, `E07..`, `W07..`).
pub mod labs {
    /// Syntax errors (`E06..`). The parser gives no warnings.
    pub mod syntax {
        use crate::diagnostic::{Code, CodeInfo, Severity};

        kinds! { ALL:
            UNREADABLE = Error "E0601" "invalid characters in LAbS";
            BAD_NUMBER = Error "E0602" "name starts with a digit in LAbS";
            NUMBER_TOO_LARGE = Error "E0603" "number is too large in LAbS";
            RESERVED_WORD = Error "E0604" "reserved word used as a name in LAbS";
            NESTED_TOO_DEEP = Error "E0605" "process or expression is nested too deeply in LAbS";
            TOO_MANY = Error "E0606" "too many errors in LAbS";
            UNEXPECTED = Error "E0607" "unexpected token in LAbS";
            UNCLOSED_BRACKET = Error "E0608" "unclosed bracket in LAbS";
            UNMATCHED_BRACKET = Error "E0609" "unmatched closing bracket in LAbS";
            MISSING_COMMA = Error "E0610" "missing comma in LAbS";
            MISSING_SEPARATOR = Error "E0611" "missing `;` in LAbS";
            WRONG_SEPARATOR = Error "E0612" "comma instead of semicolon, or vice versa";
            EXTRA_SEPARATOR = Error "E0613" "extra separator";
            WRONG_NAME = Error "E0614" "name has the wrong form";
            WRONG_OPERATOR = Error "E0615" "wrong spelling of an operator in LAbS";
            CHAINED_COMPARISON = Error "E0616" "chained comparison in LAbS";
            NOT_BEFORE_COMPARISON = Error "E0617" "`!` before a comparison";
            BARE_CONDITION = Error "E0618" "condition needs parentheses";
            OUTSIDE_BLOCK = Error "E0619" "`:=` or `pick` outside a block";
            WRONG_ARROW = Error "E0620" "assignment without an arrow";
            MISSING_ARROW = Error "E0621" "guard without `->`";
            NO_ASSIGNMENT = Error "E0622" "block contains a statement that is not an assignment";
            WRONG_DEFINING_SIGN = Error "E0623" "`:` instead of `=`, or vice versa";
            WRONG_AGENT = Error "E0624" "invalid agent after `of`";
            MALFORMED_QUANTIFIER = Error "E0625" "malformed or misplaced quantifier in LAbS";
            MALFORMED_PROPERTY = Error "E0626" "malformed property in LAbS";
            UNKNOWN_PART = Error "E0627" "unknown section or field in LAbS";
            PART_TWICE = Error "E0628" "field of a section is given twice";
            AMBIGUOUS_ARROWS = Error "E0629" "ambiguous arrows in LAbS";
        }
    }

    /// Semantic errors and warnings (`E07..`, `W07..`).
    pub mod meaning {
        use crate::diagnostic::{Code, CodeInfo, Severity};

        kinds! { ALL:
            DUPLICATE = Error "E0701" "name is defined twice in LAbS";
            UNKNOWN_KIND = Error "E0702" "unknown agent type in LAbS";
            UNKNOWN_STIGMERGY = Error "E0703" "unknown stigmergy";
            UNKNOWN_PROCESS = Error "E0704" "unknown process in LAbS";
            UNKNOWN_VARIABLE = Error "E0705" "unknown variable in LAbS";
            UNLISTED_STIGMERGY = Error "E0706" "variable of a stigmergy that the agent type does not list";
            WRONG_ARROW = Error "E0707" "wrong assignment arrow for the variable";
            ASSIGNED_TWICE = Error "E0708" "variable is assigned twice in one assignment";
            WRONG_NUMBER = Error "E0709" "different numbers of variables and values";
            UNSET_LOCAL = Error "E0710" "local variable is read before it is assigned";
            NO_BEHAVIOR = Error "E0711" "agent type has no `Behavior`";
            UNGUARDED_CALL = Error "E0712" "unguarded recursion in LAbS";
            UNBOUNDED_RECURSION = Error "E0713" "recursion outside tail position in LAbS";
            MISSING_PARAMETER = Error "E0714" "parameter has no value";
            UNKNOWN_PARAMETER = Error "E0715" "unknown parameter";
            UNKNOWN_AGENT = Error "E0716" "unbound agent variable";
            MISSING_OF = Error "E0717" "variable without `of`";
            BAD_EXTENT = Error "E0718" "invalid array size or number of indices";
            NO_INITIAL_STATE = Error "E0719" "no initial state in LAbS";
            NOT_CONSTANT = Error "E0720" "expression is not constant";
            NO_INITIAL_VALUE = Error "E0721" "empty range of initial values";
            NO_AGENTS = Error "E0722" "system has no agents";
            MISPLACED = Error "E0723" "expression is not allowed here";
            TOO_LARGE = Error "E0724" "system is too large in LAbS";
            NO_LINK = Error "E0725" "stigmergy has no link";
            OUT_OF_RANGE = Error "E0726" "initial value is out of range";
            SWALLOWED = Warning "W0701" "guard extends further than it appears to";
            WIDE_OF = Warning "W0702" "`of` extends further than it appears to";
            EMPTY_KIND = Warning "W0703" "quantifier over a type that has no agents";
            LACKING_LINK = Warning "W0704" "link reads a variable that an agent type does not have";
        }
    }
}

/// R-CHECK (`E09..`, `E10..`, `W10..`).
pub mod rcheck {
    /// Syntax errors (`E09..`). The parser gives no warnings.
    pub mod syntax {
        use crate::diagnostic::{Code, CodeInfo, Severity};

        kinds! { ALL:
            UNREADABLE = Error "E0901" "invalid characters in R-CHECK";
            UNTERMINATED_COMMENT = Error "E0902" "unterminated comment in R-CHECK";
            BAD_NUMBER = Error "E0903" "name starts with a digit in R-CHECK";
            NUMBER_TOO_LARGE = Error "E0904" "number is too large in R-CHECK";
            RESERVED_WORD = Error "E0905" "reserved word used as a name in R-CHECK";
            NESTED_TOO_DEEP = Error "E0906" "formula or process is nested too deeply in R-CHECK";
            TOO_MANY = Error "E0907" "too many errors in R-CHECK";
            UNEXPECTED = Error "E0908" "unexpected token in R-CHECK";
            UNCLOSED_BRACKET = Error "E0909" "unclosed bracket in R-CHECK";
            MISSING_COMMA = Error "E0910" "missing comma in R-CHECK";
            OTHER_SYNTAX = Error "E0911" "construct from the other R-CHECK syntax";
            CHAINED_COMPARISON = Error "E0912" "chained comparison in R-CHECK";
            UNKNOWN_PART = Error "E0913" "unknown kind of declaration in R-CHECK";
            WRONG_SIGN = Error "E0914" "wrong operator in R-CHECK";
            PART_TWICE = Error "E0915" "section of an agent is repeated or missing";
            MALFORMED_QUANTIFIER = Error "E0916" "malformed quantifier in R-CHECK";
        }
    }

    /// Semantic errors and warnings (`E10..`, `W10..`).
    pub mod meaning {
        use crate::diagnostic::{Code, CodeInfo, Severity};

        kinds! { ALL:
            DUPLICATE = Error "E1001" "name is defined twice in R-CHECK";
            UNKNOWN_NAME = Error "E1002" "unknown name in R-CHECK";
            UNKNOWN_TYPE = Error "E1003" "unknown type in R-CHECK";
            UNKNOWN_AGENT = Error "E1004" "unknown agent in R-CHECK";
            UNKNOWN_GUARD = Error "E1005" "unknown guard in R-CHECK";
            UNKNOWN_FIELD = Error "E1006" "instance has no such variable or label";
            WRONG_TYPE = Error "E1007" "mismatched types";
            NOT_A_CHANNEL = Error "E1008" "command on a value that is not a channel";
            MISPLACED_OPERATOR = Error "E1009" "misplaced temporal operator or observation";
            MISPLACED_NAME = Error "E1010" "name is not available here";
            MISSING_RELABEL = Error "E1011" "agent does not relabel a property variable";
            UNBOUNDED_INT = Error "E1012" "infinitely many initial values";
            WRONG_NUMBER = Error "E1013" "wrong number of arguments for a guard";
            CYCLIC_GUARD = Error "E1014" "recursive guard";
            ASSIGNED_TWICE = Error "E1015" "variable is assigned twice in one command";
            NOT_SENT = Error "E1016" "send guard reads a message variable that is not sent";
            EMPTY_RANGE = Error "E1017" "empty range";
            NO_SYSTEM = Error "E1018" "missing or repeated `system`";
            INT_PROPERTY = Error "E1019" "property variable has infinitely many values";
            TOO_LARGE = Error "E1020" "system is too large in R-CHECK";
            NO_START = Error "E1021" "no initial state, or too many, in R-CHECK";
            PARSED_DIFFERENTLY = Warning "W1001" "the published R-CHECK tool parses this differently";
            UNREACHABLE = Warning "W1002" "unreachable command";
            NO_INITIAL_STATE = Warning "W1003" "instance has no initial state";
            TOOL_REJECTS = Warning "W1004" "the published R-CHECK tool would reject this";
            OTHER_SEMANTICS = Warning "W1005" "the published R-CHECK engine gives a different verdict";
            NONSTANDARD_PRECEDENCE = Warning "W1008" "standard LTL parses this property differently";
        }
    }
}

/// Rewriting systems with variables (`E11..`, `W11..`), and Cubicle files (`E12..`).
pub mod protocol {
    use crate::diagnostic::{Code, CodeInfo, Severity};

    kinds! { ALL:
        UNKNOWN_NAME = Error "E1101" "unknown variable, value or type";
        HIDDEN_NAME = Error "E1102" "name hides another name";
        WRONG_TYPE = Error "E1103" "mismatched types in an expression";
        BAD_INITIAL_VALUE = Error "E1104" "missing or invalid initial value";
        NOT_OPTIONAL = Error "E1105" "`none` for a variable without `?`";
        NEVER_IN_RANGE = Error "E1106" "value is never in its range";
        READ_AFTER_WRITE = Error "E1107" "variable is read after it is assigned";
        SHARED_BY_ROUNDS = Error "E1108" "every round of a loop assigns the same variable";
        NOT_ASSIGNABLE = Error "E1109" "invalid target of an assignment";
        NO_SUCH_OPERATION = Error "E1110" "type does not have this operation";
        INFINITE_TYPE = Error "E1111" "quantifier, loop or index over an infinite type";
        PORT_NOT_LOCAL = Error "E1112" "transition with a port uses data of other components";
        LINK_NEVER_HOLDS = Error "E1113" "link does not occur in any rule";
        RECURSIVE = Error "E1114" "recursive `def` or `type`";
        NO_INITIAL_STATE = Error "E1115" "no initial state satisfies `init`";
        MISPLACED = Error "E1116" "operand is not allowed here";
        CUBICLE_SYNTAX = Error "E1201" "invalid Cubicle file";
        CUBICLE_UNSUPPORTED = Error "E1202" "unsupported Cubicle construct";
        SWALLOWED = Warning "W1101" "quantifier extends further than it appears to";
        NEVER_READ = Warning "W1102" "variable is never read";
        NEVER_ASSIGNED = Warning "W1103" "variable is never assigned";
        NEVER_FIRED = Warning "W1104" "action never fires";
        NAMED_INVARIANT = Warning "W1105" "name of an invariant denotes its violation";
    }
}

/// Returns all codes in the order of this table, in which the errors of each language precede its warnings.
pub fn all() -> impl Iterator<Item = Code> {
    let model = model::errors::ALL.iter().chain(model::warnings::ALL);
    let process = process::syntax::ALL.iter().chain(process::meaning::ALL).chain(process::calls::ALL);
    let labs = labs::syntax::ALL.iter().chain(labs::meaning::ALL);
    let rcheck = rcheck::syntax::ALL.iter().chain(rcheck::meaning::ALL);
    let one_size = process.chain(labs).chain(rcheck);
    input::ALL.iter().chain(syntax::ALL).chain(model).chain(one_size).chain(protocol::ALL).copied()
}

/// Returns the code with this id, ignoring case.
pub fn find(id: &str) -> Option<Code> {
    all().find(|code| code.id.eq_ignore_ascii_case(id))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    #[test]
    fn every_explanation_belongs_to_one_code() {
        let folder = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/codes")).unwrap();
        let files: BTreeSet<String> =
            folder.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
        assert_eq!(files, super::all().map(|code| format!("{}.md", code.id)).collect());
        assert_eq!(files.len(), super::all().count());
    }
}
