//! Compiles MONA and the shim, and generates the bindings.
//!
//! The source is the unpacked tree in `vendor-src` (see `vendor`) or in `$MONA_SRC`. This script never
//! fetches anything.

use std::path::{Path, PathBuf};

/// The parts of MONA that the engine needs. Printing, import, export and the front end are omitted.
const FILES: &[&str] = &[
    "BDD/bdd_cache.c",
    "BDD/bdd_double.c",
    "BDD/bdd_manager.c",
    "BDD/hash.c",
    "DFA/basic.c",
    "DFA/dfa.c",
    "DFA/makebasic.c",
    "DFA/minimize.c",
    "DFA/product.c",
    "DFA/project.c",
    "DFA/quotient.c",
    "GTA/basic.c",
    "GTA/copy.c",
    "GTA/dyn.c",
    "GTA/gta.c",
    "GTA/makebasic.c",
    "GTA/minimize.c",
    "GTA/negation.c",
    "GTA/pairhash.c",
    "GTA/product.c",
    "GTA/project.c",
    "GTA/projset.c",
    "GTA/reachable.c",
    "GTA/replace_indices.c",
    "GTA/restrict.c",
    "GTA/subsets.c",
    "Mem/mem.c",
];

/// Compiled separately, so that its calls that grow a table go through the shim, which checks the node limit.
const DIAGRAMS: &str = "BDD/bdd.c";

fn main() {
    println!("cargo:rerun-if-changed=build.rs");
    println!("cargo:rerun-if-env-changed=MONA_SRC");
    println!("cargo:rerun-if-changed=shim.c");
    println!("cargo:rerun-if-changed=shim.h");
    let source = source();
    for file in FILES.iter().chain([&DIAGRAMS]) {
        println!("cargo:rerun-if-changed={}", source.join(file).display());
    }

    let diagrams = compiler(&source)
        .define("double_table_sequential", "pc_double_table_sequential")
        .define("double_table_and_cache_hashed", "pc_double_table_and_cache_hashed")
        .file(source.join(DIAGRAMS))
        .compile_intermediates();
    compiler(&source)
        .files(FILES.iter().map(|file| source.join(file)))
        .file("shim.c")
        .objects(diagrams)
        .compile("paramcheck_mona");

    let bindings = bindgen::Builder::default()
        .header("shim.h")
        .allowlist_item("(pc|PC)_.*")
        .layout_tests(false)
        .generate_comments(false)
        .generate();
    let out = PathBuf::from(std::env::var_os("OUT_DIR").unwrap_or_default()).join("mona_bindings.rs");
    match bindings {
        Err(error) => fail(&format!("bindgen cannot read mona/shim.h: {error}")),
        Ok(bindings) => {
            if let Err(error) = bindings.write_to_file(&out) {
                fail(&format!("cannot write {}: {error}", out.display()));
            }
        }
    }
}

fn compiler(source: &Path) -> cc::Build {
    let mut build = cc::Build::new();
    build
        .include(source)
        .include(source.join("BDD"))
        // MONA's inline functions rely on the semantics before C99.
        .std("gnu89")
        .flag_if_supported("-fno-strict-aliasing")
        .warnings(false)
        // Optimize in debug builds too, or the tests become very slow.
        .opt_level(2);
    build
}

/// The path of MONA's source tree. Fails the build if it is missing.
fn source() -> PathBuf {
    let (source, named) = match std::env::var_os("MONA_SRC") {
        Some(named) if !named.is_empty() => (PathBuf::from(named), true),
        _ => (PathBuf::from("vendor-src"), false),
    };
    if let Some(missing) = FILES.iter().find(|file| !source.join(file).is_file()) {
        fail(&if named {
            format!("MONA_SRC={} is not a MONA source tree: {missing} is missing", source.display())
        } else {
            "the source of MONA is missing. Run mona/vendor, or set MONA_SRC to an unpacked tree, \
             or build without the feature mona"
                .to_owned()
        });
    }
    source
}

fn fail(message: &str) -> ! {
    println!("cargo::error={message}");
    std::process::exit(1)
}
