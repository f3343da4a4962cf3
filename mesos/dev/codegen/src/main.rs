//! Generates the `generated` directories of `mesos-api` and `mesos-modules` from their `.proto` files.
//!
//! The output is committed, so that users do not compile the generators. After changing a `.proto` file or a
//! generator, run `cargo run -p mesos-codegen`.

#![forbid(unsafe_code)]

mod api;
mod modules;

use std::collections::BTreeMap;
use std::error::Error;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::{fs, io};

/// Reads the `.proto` files of the package in the first directory, and writes to the second.
type Generator = fn(&Path, &Path) -> Result<(), Box<dyn Error>>;

/// The contents of a directory's files, by name.
type Files = BTreeMap<OsString, Vec<u8>>;

/// Returns the directory and the generator of each package.
fn packages() -> [(PathBuf, Generator); 2] {
    let mesos = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    [(mesos.join("api"), api::generate), (mesos.join("common/modules"), modules::generate)]
}

fn read_files(directory: &Path) -> io::Result<Files> {
    let mut files = Files::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        files.insert(entry.file_name(), fs::read(entry.path())?);
    }
    Ok(files)
}

fn generate(package: &Path, generator: Generator) -> Result<Files, Box<dyn Error>> {
    let scratch = tempfile::tempdir()?;
    generator(package, scratch.path())?;
    Ok(read_files(scratch.path())?)
}

/// Makes `files` the contents of a directory. Unchanged files keep their time, which avoids a rebuild.
fn update(directory: &Path, files: &Files) -> io::Result<()> {
    fs::create_dir_all(directory)?;
    let existing = read_files(directory)?;
    for name in existing.keys().filter(|name| !files.contains_key(*name)) {
        fs::remove_file(directory.join(name))?;
    }
    for (name, contents) in files {
        if existing.get(name) != Some(contents) {
            fs::write(directory.join(name), contents)?;
        }
    }
    Ok(())
}

fn main() -> Result<(), Box<dyn Error>> {
    for (package, generator) in packages() {
        update(&package.join("generated"), &generate(&package, generator)?)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn committed_code_is_up_to_date() {
        for (package, generator) in packages() {
            let expected = generate(&package, generator).unwrap();
            let committed = read_files(&package.join("generated")).unwrap();
            for name in expected.keys().chain(committed.keys()) {
                assert!(
                    expected.get(name) == committed.get(name),
                    "{name:?} of {} is out of date; run `cargo run -p mesos-codegen`",
                    package.display()
                );
            }
        }
    }
}
