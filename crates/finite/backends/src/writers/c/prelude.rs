//! Verifier-specific declarations: nondeterministic values, assumptions and errors.

use std::fmt::Write as _;

use indoc::indoc;

use super::{Mode, Target, Verifier, Writer};

impl Verifier {
    /// Returns the function that yields a nondeterministic value of a type.
    fn any(self, kind: &str) -> String {
        let short = match kind {
            "unsigned" => "uint",
            "unsigned char" => "uchar",
            "unsigned short" => "ushort",
            "long long" => "longlong",
            other => other,
        };
        match self {
            Verifier::Cbmc => format!("nondet_{short}"),
            _ => format!("__VERIFIER_nondet_{short}"),
        }
    }
}

impl Writer<'_> {
    pub(super) fn prelude(&self, text: &mut String) {
        let Target::Verifier(verifier) = self.options.target else {
            text.push_str("#include <stdio.h>\n#include <stdlib.h>\n\n");
            self.random(text);
            return;
        };

        let mut kinds = vec!["unsigned"];
        if self.is_step() || self.invariant.is_some() {
            kinds.extend(self.places().iter().chain(&self.memory()).map(|cell| cell.kind));
        }
        if self.mode == Mode::Termination && self.program.structure.fault.is_some() {
            kinds.push("long long");
        }
        kinds.sort_unstable();
        kinds.dedup();
        for kind in kinds {
            let _ = writeln!(text, "extern {kind} {}(void);", verifier.any(kind));
        }

        if self.mode == Mode::Termination {
            return;
        }

        let (assume, error) = match verifier {
            Verifier::Esbmc => (
                indoc! {"
                    extern void __VERIFIER_assume(int);

                    static void assume(int holds)
                    {
                        __VERIFIER_assume(holds);
                    }
                "},
                indoc! {"
                    void __ESBMC_assert(_Bool, const char *);

                    void reach_error(void)
                    {
                        __ESBMC_assert(0, \"reach_error\");
                    }
                "},
            ),
            Verifier::Cbmc => (
                indoc! {"
                    static void assume(int holds)
                    {
                        __CPROVER_assume(holds);
                    }
                "},
                indoc! {"
                    void reach_error(void)
                    {
                        __CPROVER_assert(0, \"reach_error\");
                    }
                "},
            ),
            Verifier::CpaChecker | Verifier::Symbiotic => (
                indoc! {"
                    extern void abort(void);

                    static void assume(int holds)
                    {
                        if (!holds) {
                            abort();
                        }
                    }
                "},
                indoc! {"
                    extern void __assert_fail(const char *, const char *, unsigned int, const char *)
                        __attribute__((__nothrow__, __leaf__)) __attribute__((__noreturn__));

                    void reach_error(void)
                    {
                        __assert_fail(\"0\", \"program.c\", 1, \"reach_error\");
                    }
                "},
            ),
        };
        let _ = write!(text, "{assume}\n{error}");
    }

    /// Returns an expression for a nondeterministic value of a type.
    pub(super) fn any(&self, kind: &str) -> String {
        match self.options.target {
            Target::Verifier(verifier) => format!("{}()", verifier.any(kind)),
            Target::Standalone => "random_number()".to_owned(),
        }
    }

    /// Returns `assume(…);`, or nothing if this mode uses no assumptions.
    pub(super) fn assume(&self, what: &str) -> String {
        match self.mode {
            Mode::Never | Mode::Lasso => format!("    assume({what});\n"),
            Mode::Standalone | Mode::Termination => String::new(),
        }
    }
}
