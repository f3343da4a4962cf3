//! Private files, with their paths in errors.

use std::fs::File;
use std::io::{self, Error};
use std::path::Path;

use mesos_auth::Bundle;
pub(crate) use mesos_auth::json::read as read_json;
use serde::Serialize;
use serde::de::DeserializeOwned;

const FILE_BYTES_MAX: u64 = 64 << 20;

fn failed(action: &str, path: &Path) -> impl FnOnce(Error) -> Error {
    move |error| Error::new(error.kind(), format!("failed to {action} {}: {error}", path.display()))
}

pub(crate) fn create_directory(path: &Path) -> io::Result<()> {
    std::fs::create_dir_all(path).and_then(|()| mesos_os::make_private(path)).map_err(failed("create", path))
}

pub(crate) fn read(path: &Path) -> io::Result<String> {
    stout::fs::read_text(path, FILE_BYTES_MAX)
}

/// Replaces a file atomically, unless it already has these contents.
pub(crate) fn write(path: &Path, contents: impl AsRef<[u8]>) -> io::Result<()> {
    if std::fs::read(path).is_ok_and(|old| old == contents.as_ref()) {
        return Ok(());
    }
    stout::fs::write_atomic(path, contents.as_ref())
}

pub(crate) fn write_json(path: &Path, value: &impl Serialize) -> io::Result<()> {
    write(path, serde_json::to_string_pretty(value)? + "\n")
}

/// Writes the files that every member has.
pub(crate) fn write_trust(directory: &Path, authorities: &str, revoked: &[String]) -> io::Result<()> {
    write(&directory.join(Bundle::CA), authorities)?;
    write(
        &directory.join(Bundle::REVOKED),
        String::from_iter(revoked.iter().flat_map(|serial| [serial, "\n"])),
    )
}

/// Reads a file that a directory of an earlier release lacks.
pub(crate) fn read_json_or_default<T: DeserializeOwned + Default>(path: &Path) -> io::Result<T> {
    if path.exists() { read_json(path) } else { Ok(T::default()) }
}

/// Waits until no other process holds the file, which is created if necessary. In a read-only directory that lacks
/// it, `fallback` is locked instead.
pub(crate) fn lock(path: &Path, fallback: &Path) -> io::Result<File> {
    let locked = || {
        let file = match File::options().write(true).create(true).truncate(false).open(path) {
            Ok(file) => mesos_os::set_mode(path, 0o600).map(|()| file)?,
            Err(error) if is_read_only(&error) => File::open(if path.exists() { path } else { fallback })?,
            Err(error) => return Err(error),
        };
        file.lock().map(|()| file)
    };
    locked().map_err(failed("lock", path))
}

fn is_read_only(error: &Error) -> bool {
    matches!(error.kind(), io::ErrorKind::ReadOnlyFilesystem | io::ErrorKind::PermissionDenied)
}

#[cfg(all(test, unix))]
mod tests {
    use crate::authority::{Authority, LOCK};

    /// Root ignores the modes, so only a normal user exercises the fallback.
    #[test]
    fn read_only_directory_opens_with_and_without_its_lock_file() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path();
        let fingerprint = Authority::create(path).unwrap().fingerprint().unwrap();
        let open_read_only = || {
            mesos_os::set_mode(path, 0o500).unwrap();
            let opened = Authority::open(path);
            mesos_os::set_mode(path, 0o700).unwrap();
            opened.unwrap().fingerprint().unwrap()
        };
        mesos_os::set_mode(&path.join(LOCK), 0o400).unwrap();
        assert_eq!(open_read_only(), fingerprint);
        std::fs::remove_file(path.join(LOCK)).unwrap();
        assert_eq!(open_read_only(), fingerprint);
    }
}
