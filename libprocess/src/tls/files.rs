//! Change detection for certificate and key files.

use std::path::Path;
use std::time::SystemTime;

use super::Settings;

/// The metadata of the files named in the settings.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Stamps([Option<Stamp>; 5]);

/// A file's modification time, size and inode. The inode changes when the file is replaced.
#[derive(Debug, PartialEq, Eq)]
struct Stamp {
    modified: Option<SystemTime>,
    length: u64,
    #[cfg(unix)]
    inode: u64,
}

impl Stamps {
    pub(super) fn of(settings: &Settings) -> Self {
        let Settings { key_file, cert_file, ca_file, ca_dir, revoked_file, .. } = settings;
        Self([key_file, cert_file, ca_file, ca_dir, revoked_file].map(|path| path.as_deref().and_then(stamp)))
    }
}

/// Follows symbolic links, which are used to swap certificates atomically.
fn stamp(path: &Path) -> Option<Stamp> {
    let metadata = std::fs::metadata(path).ok()?;
    Some(Stamp {
        modified: metadata.modified().ok(),
        length: metadata.len(),
        #[cfg(unix)]
        inode: std::os::unix::fs::MetadataExt::ino(&metadata),
    })
}
