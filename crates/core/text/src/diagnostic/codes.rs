//! The diagnostic codes that belong to no language, and the macro with which each language declares its own.
//!
//! Codes are never reused. Their titles and explanations are in the crate `driver`, so that editing one recompiles
//! no language.

/// Declares diagnostic codes by name and id, and `ALL`, the list of them.
#[macro_export]
macro_rules! codes {
    ($($name:ident = $id:literal;)*) => {
        $(
            #[doc = concat!("The diagnostic that `paramcheck explain ", $id, "` describes.")]
            pub static $name: $crate::diagnostic::CodeInfo = $crate::diagnostic::CodeInfo::new($id);
        )*
        /// The codes of this module, in ascending order.
        pub const ALL: &[$crate::diagnostic::Code] = &[$(&$name),*];
    };
}

/// Errors about the command line and about files (`E00..`).
pub mod input {
    codes! {
        UNREADABLE = "E0001";
        NOT_UTF8 = "E0002";
        TOO_LARGE = "E0003";
        NO_SUCH_ERROR = "E0004";
        UNWRITABLE = "E0005";
        BUG = "E0006";
        NO_FORMULA = "E0007";
        NO_SUCH_TREE = "E0008";
        UNDRAWABLE = "E0009";
        BAD_MARKING = "E0010";
        BAD_TRACE = "E0012";
        NO_INSTANCE = "E0013";
        NOT_WRITABLE = "E0014";
        BAD_CERTIFICATE = "E0015";
        BAD_EXPECTATIONS = "E0019";
        NO_COMPONENT = "E0020";
        UNSUPPORTED = "E0021";
        INVALID_VALUE = "E0022";
    }
}

/// Errors about the command line and about files (`E05..`).
pub mod calls {
    codes! {
        OTHER_KIND_OF_FILE = "E0502";
        TOO_LARGE = "E0504";
        MISSING_BACKEND = "E0507";
    }
}

/// Warnings about LTL formulas (`W13..`).
pub mod temporal {
    codes! {
        ONLY_INITIAL_STATE = "W1301";
    }
}

/// Syntax errors in graph files. Rewriting systems use the same code.
pub mod syntax {
    codes! {
        UNEXPECTED = "E0110";
    }
}
