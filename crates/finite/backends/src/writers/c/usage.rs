//! The part of a C program's header that gives the command to run, and the meaning of its result.
//!
//! The loop of a program has no bound. So a command must not report success merely because it has stopped unwinding.

use indoc::{formatdoc, indoc};

use super::{Mode, Shape, Target, Verifier, Writer};

const STANDALONE: &str = indoc! {"
    Runs one random schedule of at most STEPS steps (100 by default) and prints it:
      gcc -std=c11 -Wall -Wextra -Wpedantic FILE -o prog
      ./prog [SEED [STEPS]]
    Exits with 1 if that run violates the property or has a runtime error.
    Exit code 0 is no proof: it says nothing about other runs or later steps.
"};

impl Verifier {
    fn name(self) -> &'static str {
        match self {
            Verifier::Esbmc => "ESBMC",
            Verifier::Cbmc => "CBMC",
            Verifier::CpaChecker => "CPAchecker (untested)",
            Verifier::Symbiotic => "Symbiotic (untested)",
        }
    }

    /// Returns the command that searches an unbounded loop for an error, and the meaning of its result.
    fn reachability(self) -> &'static str {
        match self {
            Verifier::Esbmc => indoc! {"
                esbmc FILE --boolector --incremental-bmc --max-k-step 100
                VERIFICATION SUCCESSFUL is a proof for this system, but needs every run to end within 100 steps.
                VERIFICATION UNKNOWN means only that there is no counterexample of that length.
                `paramcheck --engine esbmc` can also prove a system with longer or infinite runs.
            "},
            Verifier::Cbmc => indoc! {"
                cbmc FILE --incremental-loop main.0 --no-standard-checks --trace
                VERIFICATION SUCCESSFUL is a proof for this system. If there is an infinite run and no
                counterexample, CBMC never stops; `paramcheck --engine cbmc` can prove such a system.
                With --unwind or --unwind-max, VERIFICATION SUCCESSFUL is no proof.
            "},
            Verifier::CpaChecker => indoc! {"
                cpachecker --svcomp26 --spec unreach-call.prp FILE
                The result TRUE is a proof for this system.
            "},
            Verifier::Symbiotic => indoc! {"
                symbiotic --prp=unreach-call.prp FILE
                The result `true` is a proof for this system.
            "},
        }
    }

    /// Like [`Verifier::reachability`], for termination.
    fn termination(self) -> &'static str {
        match self {
            Verifier::Esbmc => indoc! {"
                esbmc FILE --termination
                VERIFICATION SUCCESSFUL is a proof for this system. A violation may give no verdict:
                to find a counterexample, export the property with `--as c-lasso`.
            "},
            Verifier::Cbmc => "(CBMC does not prove termination; export the property with `--as c-lasso`)\n",
            Verifier::CpaChecker => indoc! {"
                cpachecker --svcomp26 --spec termination.prp FILE
                The result TRUE is a proof for this system.
            "},
            Verifier::Symbiotic => indoc! {"
                symbiotic --prp=termination.prp FILE
                The result `true` is a proof for this system.
            "},
        }
    }

    /// Returns the command for the programs of a back end, whose loops are bounded.
    fn bounded(self) -> &'static str {
        match self {
            Verifier::Esbmc => "esbmc FILE --boolector\n",
            Verifier::Cbmc => "cbmc FILE --unwind 20 --no-standard-checks --trace\n",
            Verifier::CpaChecker | Verifier::Symbiotic => self.reachability(),
        }
    }
}

impl Writer<'_> {
    /// Explains how to run the program and interpret the result.
    pub(super) fn usage(&self) -> String {
        let Target::Verifier(verifier) = self.options.target else { return STANDALONE.to_owned() };
        let command = match (self.mode, self.options.shape) {
            (Mode::Termination, _) => verifier.termination(),
            (_, Shape::Loop) => verifier.reachability(),
            (_, Shape::Base(_) | Shape::Step(_)) => verifier.bounded(),
        };
        formatdoc! {"
            {}
            For {}:
              {command}", self.claim(), verifier.name()}
    }

    /// Relates the behavior of the program to the property.
    fn claim(&self) -> String {
        let name = &self.program.query.name;
        match (self.mode, self.options.shape) {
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
        }
    }
}
