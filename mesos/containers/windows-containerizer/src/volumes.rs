//! Volumes, which appear in the sandbox as links.

use std::collections::BTreeSet;
use std::path::{Component, Path, PathBuf};
use std::{fs, io};

use mesos_api::v1;
use mesos_api::v1::volume::Mode;
use mesos_api::v1::volume::source::sandbox_path::Type;
use mesos_containerizer_api::{ContainerError, Volume};
use stout::path::Style;

/// Converts a volume of a `ContainerInfo`, whose source must be in the container's sandbox or its parent's.
pub(crate) fn resolve(volume: &v1::Volume, sandbox: &Path, parent: Option<&Path>) -> Result<Volume, String> {
    let failed = |problem: &str| format!("volume '{}': {problem}", volume.container_path);
    let source = volume.source.as_ref().and_then(|source| source.sandbox_path.as_ref());
    let source = source.ok_or_else(|| failed("only SANDBOX_PATH volumes are supported on Windows"))?;
    if volume.mode() == Mode::Ro {
        return Err(failed("read-only volumes are not supported on Windows"));
    }
    let root = match (source.r#type(), parent) {
        (Type::Self_, _) => sandbox,
        (Type::Parent, Some(parent)) => parent,
        _ => return Err(failed("the source must have type SELF, or PARENT in a nested container")),
    };
    let directory = below(root, Path::new(&source.path)).map_err(|error| failed(&error.to_string()))?;
    Ok(Volume { path: volume.container_path.clone().into(), directory })
}

fn below(root: &Path, relative: &Path) -> io::Result<PathBuf> {
    let mut names = relative.components().filter(|component| *component != Component::CurDir);
    names.try_fold(root.to_owned(), |path, name| match name.as_os_str().to_str() {
        Some(name) if Style::Windows.is_valid_name(name) => Ok(path.join(name)),
        _ => Err(io::Error::other(format!(
            "'{}' must be a relative path within the sandbox",
            relative.display()
        ))),
    })
}

/// Changes the links in a sandbox. Idempotent and blocking.
pub(crate) fn change(
    sandbox: &Path,
    current: &BTreeSet<Volume>,
    wanted: &BTreeSet<Volume>,
) -> Result<(), ContainerError> {
    for volume in current.difference(wanted) {
        unlink(sandbox, volume).map_err(ContainerError::file("unlink the volume", &volume.path))?;
    }
    for volume in wanted.difference(current) {
        link(sandbox, volume).map_err(ContainerError::file("link the volume", &volume.path))?;
    }
    Ok(())
}

fn unlink(sandbox: &Path, volume: &Volume) -> io::Result<()> {
    let path = below(sandbox, &volume.path)?;
    if path.is_symlink() { stout::fs::remove_file(path) } else { Ok(()) }
}

fn link(sandbox: &Path, volume: &Volume) -> io::Result<()> {
    unlink(sandbox, volume)?;
    let path = below(sandbox, &volume.path)?;
    if !volume.directory.exists() {
        fs::create_dir_all(&volume.directory)?;
    }
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    mesos_os::symlink(&volume.directory, &path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_stay_in_the_sandbox() {
        let join = |path| below(Path::new(r"C:\s"), Path::new(path)).ok();
        assert_eq!(join("./a/b"), Some(r"C:\s\a\b".into()));
        for path in [r"..\a", r"\a", r"C:\a", "C:a", r"\\host\share", "a:stream", "nul", r"a\.. \b"] {
            assert_eq!(join(path), None, "{path}");
        }
    }
}
