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

    fn entries(directory: &Path) -> impl Iterator<Item = PathBuf> + use<> {
        std::fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path())
    }

    /// Returns the directories of Cargo's compiled files, `build/PACKAGE/HASH/out`.
    fn output_directories() -> Vec<PathBuf> {
        let test = std::env::current_exe().unwrap();
        let build = test.ancestors().find(|directory| directory.ends_with("build")).unwrap();
        entries(build).flat_map(|package| entries(&package)).map(|unit| unit.join("out")).collect()
    }

    /// Returns the newest libprocess rlib: the one that this test was linked with, or a later build.
    fn libprocess(directories: &[PathBuf]) -> Option<PathBuf> {
        let files = directories.iter().flat_map(|directory| entries(directory));
        let is_libprocess = |path: &PathBuf| {
            let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
            name.starts_with("liblibprocess-") && name.ends_with(".rlib")
        };
        files.filter(is_libprocess).max_by_key(|path| path.metadata().and_then(|it| it.modified()).ok())
    }

    #[test]
    fn readme_example_compiles_with_only_libprocess() {
        let directories = output_directories();
        let libprocess = libprocess(&directories).expect("libprocess was built for this test");
        let scratch = tempfile::tempdir().unwrap();
        let source = scratch.path().join("program.rs");
        std::fs::write(&source, first_example()).unwrap();
        let rustc = std::env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
        let compiled = Command::new(rustc)
            .args(["--edition=2024", "--emit=metadata", "-Dwarnings", "--out-dir"])
            .arg(scratch.path())
            .arg(&source)
            // Resolves the dependencies of libprocess without making them available to the example.
            .args(directories.iter().map(|directory| format!("-Ldependency={}", directory.display())))
            .arg(format!("--extern=libprocess={}", libprocess.display()))
            .output()
            .unwrap();
        assert!(compiled.status.success(), "{}", String::from_utf8_lossy(&compiled.stderr));
    }
}
