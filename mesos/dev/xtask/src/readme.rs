//! Checks the first example in the libprocess README.

use crate::workspace::read;

/// Returns the first Rust code block in the libprocess README.
///
/// # Panics
///
/// Panics if the README has none.
pub fn first_example() -> String {
    let page = read("libprocess/README.md");
    let (_, rest) = page.split_once("```rust\n").expect("the README has a Rust code block");
    let (program, _) = rest.split_once("```\n").expect("the code block is closed");
    program.to_owned()
}

#[cfg(test)]
mod tests {
    use std::path::{Path, PathBuf};
    use std::process::Command;

    use super::*;

    #[test]
    fn guide_contains_the_readme_example() {
        let lines = first_example()
            .lines()
            .map(|line| format!("//! {line}").trim_end().to_owned() + "\n")
            .collect::<String>();
        assert!(read("libprocess/src/guide.rs").contains(&lines), "the guide is missing:\n{lines}");
    }

    /// Returns the newest libprocess rlib in `directory`: the one that this test was linked with, or a later
    /// build.
    fn libprocess(directory: &Path) -> Option<PathBuf> {
        let entries = std::fs::read_dir(directory).ok()?.flatten().map(|entry| entry.path());
        let is_libprocess = |path: &PathBuf| {
            let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
            name.starts_with("liblibprocess-") && name.ends_with(".rlib")
        };
        entries.filter(is_libprocess).max_by_key(|path| path.metadata().and_then(|it| it.modified()).ok())
    }

    #[test]
    fn readme_example_compiles_with_only_libprocess() {
        let test = std::env::current_exe().unwrap();
        let directory = test.parent().unwrap();
        let libprocess = libprocess(directory).expect("libprocess was built for this test");
        let scratch = tempfile::tempdir().unwrap();
        let source = scratch.path().join("program.rs");
        std::fs::write(&source, first_example()).unwrap();
        let rustc = std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
        let compiled = Command::new(rustc)
            .args(["--edition=2024", "--emit=metadata", "-Dwarnings", "--out-dir"])
            .arg(scratch.path())
            .arg(&source)
            // Resolves the dependencies of libprocess without making them available to the example.
            .arg(format!("-Ldependency={}", directory.display()))
            .arg(format!("--extern=libprocess={}", libprocess.display()))
            .output()
            .unwrap();
        assert!(compiled.status.success(), "{}", String::from_utf8_lossy(&compiled.stderr));
    }
}
