//! The executable for [`paramcheck_rewriting_certificate::program`].

use std::process::ExitCode;

fn main() -> ExitCode {
    paramcheck_rewriting_certificate::program::main()
}
