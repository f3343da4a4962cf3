//! Checks the Cargo features of libprocess and its dependency count without them.

use std::collections::BTreeSet;
use std::process::Command;

use crate::workspace::{read, root};

/// Returns the features of libprocess, excluding `default`.
pub fn names() -> Vec<String> {
    let manifest = read("libprocess/Cargo.toml");
    let section = manifest.lines().skip_while(|line| *line != "[features]").skip(1);
    let entries = section.take_while(|line| !line.starts_with('['));
    let names = entries.filter_map(|line| line.split_once(" = [")).map(|(name, _)| name.to_owned());
    names.filter(|name| name != "default").collect()
}

/// Returns the crates needed to build libprocess without default features, each with its enabled features.
/// They include libprocess itself and build dependencies.
///
/// # Errors
///
/// Returns an error message if `cargo tree` cannot be run or fails.
pub fn minimal_crates() -> Result<BTreeSet<String>, String> {
    let cargo = std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let output = Command::new(cargo)
        .args(["tree", "--locked", "-p", "libprocess", "--no-default-features"])
        .args(["-e", "normal,build", "--prefix", "none", "--format", "{p} {f}"])
        .current_dir(root())
        .output()
        .map_err(|error| format!("failed to run cargo: {error}"))?;
    if !output.status.success() {
        return Err(String::from_utf8_lossy(&output.stderr).into_owned());
    }
    let lines = String::from_utf8_lossy(&output.stdout);
    // `cargo tree` marks repeated packages with `(*)`.
    Ok(lines.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn minimal_build_needs_at_most_31_crates() {
        let crates = minimal_crates().unwrap();
        assert!(crates.iter().any(|name| name.starts_with("libprocess ")), "{crates:?}");
        assert!(crates.len() <= 31, "{} crates: {crates:#?}", crates.len());
    }

    /// Cargo would enable these features for the whole program, and they change how its JSON or logs behave.
    #[test]
    fn minimal_build_enables_no_feature_that_changes_a_program() {
        for line in minimal_crates().unwrap() {
            for feature in ["preserve_order", "arbitrary_precision", "max_level", "tracing-log"] {
                assert!(!line.contains(feature), "{line}");
            }
        }
    }

    #[test]
    fn each_feature_has_its_documented_default_and_is_checked_alone() {
        let manifest = read("libprocess/Cargo.toml");
        let default = manifest.lines().find(|line| line.starts_with("default = ")).unwrap();
        let checked = read(".ci/features");
        let checked = checked.lines().find(|line| line.starts_with("for features in")).unwrap();
        let names = names();
        assert!(!names.is_empty());
        for name in names {
            assert_eq!(default.contains(&format!("\"{name}\"")), name != "prost", "{name}");
            for page in ["libprocess/src/lib.rs", "libprocess/README.md"] {
                assert!(read(page).contains(&format!("| `{name}`")), "{page} has no row for {name}");
            }
            assert!(
                checked.split([' ', ';']).any(|word| word == name),
                ".ci/features does not check {name} alone"
            );
        }
    }
}
