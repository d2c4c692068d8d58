//! Lists the files of the repository.

use std::fs;
use std::path::{MAIN_SEPARATOR, Path};

use paramcheck_test_support::root;

/// The path of a file below the root, with `/` between folders on every system.
pub(crate) fn project_name(path: &Path) -> String {
    path.strip_prefix(root()).unwrap().to_str().unwrap().replace(MAIN_SEPARATOR, "/")
}

/// The files of the project by their path below the root, without build products and fetched sources.
pub(crate) fn project_files() -> Vec<String> {
    const IGNORED: [&str; 4] = ["target", "node_modules", "dist", "out"];
    let mut files = Vec::new();
    let mut folders = vec![root().to_owned()];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).unwrap().map(Result::unwrap) {
            let path = entry.path();
            let name = entry.file_name().into_string().unwrap();
            if !path.is_dir() {
                files.push(project_name(&path));
            } else if !name.starts_with('.') && !name.starts_with("vendor-src") && !IGNORED.contains(&&*name)
            {
                folders.push(path);
            }
        }
    }
    files.sort();
    files
}
