//! The on-disk layout of volume state records and mount points.

use std::collections::BTreeSet;
use std::error::Error;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::{fs, io};

use mesos_api::csi::state::VolumeState;
use mesos_storage::volume::Volume;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use tracing::warn;

/// The characters that are percent-encoded in directory names.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.').remove(b'~');

/// The length limit for a file name. A longer encoded ID is split into nested directories.
const NAME_BYTES_MAX: usize = 255;

/// The suffix of a directory whose name is only the beginning of an encoded ID. No encoded ID contains it.
const CONTINUED: char = '+';

/// An error from working with the records and mount points of volumes.
#[derive(Debug, thiserror::Error)]
pub(super) enum DiskError {
    #[error("failed to {action} '{}'", path.display())]
    Io { action: &'static str, path: PathBuf, source: io::Error },
    #[error("failed to write the state of volume '{id}' to '{}'", path.display())]
    WriteState { id: String, path: PathBuf, source: io::Error },
    #[error("failed to remove the state of volume '{id}'")]
    RemoveState { id: String, source: io::Error },
    #[error("failed to remove mount point '{}' left by the plugin", path.display())]
    RemoveMountPoint { path: PathBuf, source: io::Error },
    #[error("failed to move '{}' aside", path.display())]
    MoveAside { path: PathBuf, source: io::Error },
    #[error("the plugin reports that the volume is published, but {problem}")]
    NotMounted { problem: String },
    #[error(transparent)]
    Wipe(io::Error),
}

/// The volumes that have a directory for their record.
#[derive(Debug, Default, PartialEq)]
pub(super) struct Records {
    pub(super) intact: Vec<(String, Volume)>,
    /// The IDs of those whose record is missing or unreadable.
    pub(super) lost: BTreeSet<String>,
}

/// The paths of a plugin's volume records and mount points, under `csi/TYPE/NAME` in the agent's work
/// directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Layout {
    root: PathBuf,
    mounts: PathBuf,
}

impl Layout {
    /// Creates a layout under `root`.
    pub fn new(root: impl Into<PathBuf>) -> Self {
        let root = root.into();
        Self { mounts: root.join("mounts"), root }
    }

    /// Returns this layout with the target paths under another directory.
    #[must_use]
    pub fn with_mounts(self, mounts: impl Into<PathBuf>) -> Self {
        Self { mounts: mounts.into(), ..self }
    }

    /// Returns the root directory.
    #[must_use]
    pub fn root(&self) -> &Path {
        &self.root
    }

    /// Returns the parent directory of all target paths. The plugin must be able to mount under it.
    #[must_use]
    pub fn mounts(&self) -> PathBuf {
        self.mounts.clone()
    }

    /// Returns the target path of a volume.
    #[must_use]
    pub fn target(&self, id: &str) -> PathBuf {
        self.mounts.join(Self::directory_of(id))
    }

    /// Returns the parent directory of all staging paths. The plugin must be able to mount under it.
    #[must_use]
    pub fn stages(&self) -> PathBuf {
        self.root.join("staging")
    }

    /// Returns the staging path of a volume.
    #[must_use]
    pub fn staging(&self, id: &str) -> PathBuf {
        self.stages().join(Self::directory_of(id))
    }

    /// Returns the relative path that stands for a volume ID. It cannot escape its parent.
    #[must_use]
    pub fn directory_of(id: &str) -> PathBuf {
        let encoded = encode(id);
        let (mut path, mut rest) = (PathBuf::new(), encoded.as_str());
        while rest.len() > NAME_BYTES_MAX {
            // Leave enough that the last part is never `.` or `..`. An encoded ID is ASCII.
            let (part, after) = rest.split_at(NAME_BYTES_MAX / 2);
            path.push(format!("{part}{CONTINUED}"));
            rest = after;
        }
        path.join(rest)
    }

    fn record(&self, id: &str) -> PathBuf {
        self.root.join("volumes").join(Self::directory_of(id)).join("volume.state")
    }

    /// Returns the file that records which of a volume's paths were mount points when it was published.
    pub(super) fn mount_record(&self, id: &str) -> PathBuf {
        self.record(id).with_file_name("volume.mounts")
    }

    /// Returns the directory for files that were written to a volume's path while nothing was mounted there.
    pub(super) fn lost_and_found(&self, id: &str) -> PathBuf {
        self.root.join("lost+found").join(Self::directory_of(id))
    }

    pub(super) fn write(&self, id: &str, record: &VolumeState) -> Result<(), DiskError> {
        let path = self.record(id);
        let bytes = mesos_api::protobuf::encode(record);
        stout::fs::create_dir_durable(path.parent().unwrap_or(&path))
            .and_then(|()| stout::fs::write_atomic(&path, &bytes))
            .map_err(|source| DiskError::WriteState { id: id.to_owned(), path, source })
    }

    pub(super) fn forget(&self, id: &str) -> Result<(), DiskError> {
        let path = self.record(id);
        let directory = path.parent().unwrap_or(&path);
        stout::fs::remove_dir(directory)
            .map_err(|source| DiskError::RemoveState { id: id.to_owned(), source })
    }

    /// Returns whether any volume has been published and not deleted since. This function blocks.
    #[must_use]
    pub fn has_records(&self) -> bool {
        encoded_ids(&self.root.join("volumes")).is_ok_and(|ids| !ids.is_empty())
    }

    /// Reads all volume records.
    pub(super) fn read(&self, boot_id: &str) -> Result<Records, DiskError> {
        let directory = self.root.join("volumes");
        let to_error = |source| DiskError::Io { action: "read", path: directory.clone(), source };
        let mut records = Records::default();
        for name in encoded_ids(&directory).map_err(to_error)? {
            let Ok(id) = percent_decode_str(&name).decode_utf8().map(|id| id.into_owned()) else { continue };
            let path = self.record(&id);
            match read_record(&path, boot_id) {
                Ok(volume) => records.intact.push((id, volume)),
                Err(error) => {
                    warn!(path = %path.display(), %error, "the state of a volume is lost; its steps will be repeated");
                    records.lost.insert(id);
                }
            }
        }
        Ok(records)
    }
}

fn read_record(path: &Path, boot_id: &str) -> Result<Volume, Box<dyn Error>> {
    Ok(Volume::recover(mesos_api::protobuf::decode(&fs::read(path)?)?, boot_id)?)
}

/// Returns the encoded IDs of the volumes that have a directory under this one.
fn encoded_ids(directory: &Path) -> io::Result<Vec<String>> {
    let entries = match fs::read_dir(directory) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries?,
    };
    let mut ids = Vec::new();
    for entry in entries {
        let Ok(name) = entry?.file_name().into_string() else { continue };
        match name.strip_suffix(CONTINUED) {
            Some(start) => {
                ids.extend(encoded_ids(&directory.join(&name))?.iter().map(|rest| format!("{start}{rest}")))
            }
            None => ids.push(name),
        }
    }
    Ok(ids)
}

/// Encodes a volume ID as a directory name that cannot escape its parent.
fn encode(id: &str) -> String {
    let encoded = utf8_percent_encode(id, ENCODED).to_string();
    if encoded.bytes().all(|byte| byte == b'.') { encoded.replace('.', "%2E") } else { encoded }
}

pub(super) fn create_directory(path: &Path) -> Result<(), DiskError> {
    fs::create_dir_all(path).map_err(|source| DiskError::Io {
        action: "create",
        path: path.to_owned(),
        source,
    })
}

/// Removes a leftover mount point. A directory that is not empty is left in place and reported as an error.
pub(super) fn remove_empty(path: &Path) -> Result<(), DiskError> {
    match fs::remove_dir(path) {
        Err(source) if !matches!(source.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            Err(DiskError::RemoveMountPoint { path: path.to_owned(), source })
        }
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encoded_id_cannot_escape_the_directory() {
        let rows = [
            ("vol-1_a.b~c", "vol-1_a.b~c"),
            ("..", "%2E%2E"),
            (".", "%2E"),
            ("../../etc", "..%2F..%2Fetc"),
            ("a b%", "a%20b%25"),
        ];
        for (id, name) in rows {
            assert_eq!(encode(id), name);
            assert_eq!(percent_decode_str(name).decode_utf8().unwrap(), id);
        }
    }

    #[test]
    fn id_that_is_too_long_for_a_file_name_is_stored() {
        let directory = tempfile::tempdir().unwrap();
        let (layout, id) = (Layout::new(directory.path()), "/".repeat(256));
        let volume = Volume::created(Default::default(), Default::default(), Default::default());
        layout.write(&id, volume.record()).unwrap();
        assert_eq!(layout.read("boot").unwrap().intact, [(id, volume)]);
        assert_eq!(Layout::directory_of(&"a".repeat(255)).components().count(), 1);
    }

    #[test]
    fn records_can_be_read_back_and_removed() {
        let directory = tempfile::tempdir().unwrap();
        let layout = Layout::new(directory.path());
        assert_eq!(layout.read("boot").unwrap(), Records::default());
        let volume = Volume::created(Default::default(), Default::default(), Default::default());
        layout.write("a/b", volume.record()).unwrap();
        assert_eq!(layout.read("boot").unwrap().intact, [("a/b".to_owned(), volume)]);
        layout.write("bad", &VolumeState::default()).unwrap();
        let records = layout.read("boot").unwrap();
        assert_eq!(records.intact.len(), 1);
        assert_eq!(Vec::from_iter(records.lost), ["bad"]);
        layout.forget("bad").unwrap();
        layout.forget("a/b").unwrap();
        assert_eq!(layout.read("boot").unwrap(), Records::default());
    }
}
