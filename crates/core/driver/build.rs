//! Rebuilds the crate when an explanation is added to `codes`, which is embedded as a folder.

fn main() {
    println!("cargo:rerun-if-changed=codes");
}
