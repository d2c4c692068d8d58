//! Verifier-specific declarations: nondeterministic values, assumptions and errors.

use std::fmt::Write as _;

use indoc::{formatdoc, indoc};

use super::{Mode, Shape, Target, Verifier, Writer};

impl Verifier {
    fn name(self) -> &'static str {
        match self {
            Verifier::Esbmc => "ESBMC",
            Verifier::Cbmc => "CBMC",
            Verifier::CpaChecker => "CPAchecker",
            Verifier::Symbiotic => "Symbiotic",
        }
    }

    /// Returns the command lines for reachability and for termination.
    fn calls(self) -> [&'static str; 2] {
        match self {
            Verifier::Esbmc => {
                ["esbmc FILE --boolector --unwind 20 --no-unwinding-assertions", "esbmc FILE --termination"]
            }
            Verifier::Cbmc => {
                ["cbmc FILE --unwind 20 --no-standard-checks --trace", "(CBMC does not prove termination)"]
            }
            Verifier::CpaChecker => [
                "cpachecker --svcomp26 --spec unreach-call.prp FILE",
                "cpachecker --svcomp26 --spec termination.prp FILE",
            ],
            Verifier::Symbiotic => {
                ["symbiotic --prp=unreach-call.prp FILE", "symbiotic --prp=termination.prp FILE"]
            }
        }
    }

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
    /// Explains how to run the program and interpret the result.
    pub(super) fn usage(&self) -> String {
        let name = &self.program.query.name;
        let what = match (self.mode, self.options.shape) {
            (Mode::Standalone, _) => {
                return indoc! {"
                    Runs one random schedule and prints it:
                      gcc -std=c11 -Wall -Wextra -Wpedantic FILE -o prog
                      ./prog [SEED [STEPS]]
                    Exits with 1 if the property is violated, and with 0 otherwise.
                "}
                .to_owned();
            }
            _ if self.invariant.is_some() => {
                format!(
                    "If no error is reachable, the listed states are an inductive invariant, and {name} holds."
                )
            }
            (_, Shape::Base(steps)) => {
                format!("An error is reachable if and only if {name} is violated within {steps} steps.")
            }
            (_, Shape::Step(steps)) => format!(
                "If no error is reached here or in the base case of {steps} steps from the initial \
                 state, {name} holds."
            ),
            (Mode::Termination, Shape::Loop) => {
                format!("The program always terminates if and only if {name} holds.")
            }
            (_, Shape::Loop) => format!("An error is reachable if and only if {name} is violated."),
        };

        let Target::Verifier(verifier) = self.options.target else { return what };
        let [reach, end] = verifier.calls();
        let call = match (self.mode, self.options.shape, verifier) {
            (Mode::Termination, _, _) => end,
            (_, Shape::Base(_) | Shape::Step(_), Verifier::Esbmc) => "esbmc FILE --boolector",
            _ => reach,
        };
        let tested = if matches!(verifier, Verifier::Esbmc | Verifier::Cbmc) { "" } else { " (untested)" };
        formatdoc! {"
            {what}
            For {}{tested}:
              {call}
        ", verifier.name()}
    }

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
