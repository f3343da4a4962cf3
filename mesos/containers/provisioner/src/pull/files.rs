//! Access to the files of a local image, stored in an archive or a directory.

use std::collections::HashMap;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Component, Path, PathBuf};

use mesos_images::manifest::{DOCUMENT_BYTES_MAX, ManifestError};
use tar::{Archive, EntryType};

use super::sanitize;

/// Maximum number of entries in an image archive, which needs only a few per layer.
const ENTRIES_MAX: usize = 10_000;

/// An error reading a local image.
#[derive(Debug, thiserror::Error)]
pub(super) enum LocalError {
    #[error("image not found: neither {} nor {}/index.json exists", archive.display(), layout.display())]
    NotFound { archive: PathBuf, layout: PathBuf },
    #[error("{}", path.display())]
    Metadata { path: PathBuf, source: io::Error },
    #[error("failed to read tar archive {}", path.display())]
    Archive { path: PathBuf, source: io::Error },
    #[error("failed to read '{}'", sanitize(name))]
    Document { name: String, source: io::Error },
    #[error("failed to read a layer")]
    Layer(#[source] io::Error),
    #[error(transparent)]
    Manifest(#[from] ManifestError),
    /// The image is malformed or exceeds a limit.
    #[error("{0}")]
    Invalid(String),
}

/// A byte range of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Section {
    path: PathBuf,
    offset: u64,
    length: u64,
}

impl Section {
    pub(super) fn whole(path: PathBuf) -> Result<Self, LocalError> {
        let metadata =
            path.metadata().map_err(|source| LocalError::Metadata { path: path.clone(), source })?;
        Ok(Self { path, offset: 0, length: metadata.len() })
    }

    pub(super) fn open(&self) -> io::Result<impl Read + use<>> {
        let mut file = File::open(&self.path)?;
        file.seek(SeekFrom::Start(self.offset))?;
        Ok(file.take(self.length))
    }

    /// Deletes a downloaded archive to free space once its layer is unpacked.
    pub(super) fn discard_if_downloaded(&self, staging: &Path) {
        if self.path.starts_with(staging) {
            // If this fails, the file is removed with the staging directory.
            let _ = std::fs::remove_file(&self.path);
        }
    }
}

/// The files of an image, accessed by name.
pub(super) enum Files {
    Archive { path: PathBuf, entries: HashMap<String, EntryLocation> },
    Directory(PathBuf),
}

/// The location of an entry's content in an archive.
pub(super) enum EntryLocation {
    Range {
        offset: u64,
        length: u64,
    },
    /// A link to another entry.
    Link(String),
}

impl Files {
    /// Indexes the entries of an archive.
    pub(super) fn archive(path: &Path) -> Result<Self, LocalError> {
        let failed = |source| LocalError::Archive { path: path.to_owned(), source };
        let mut archive = Archive::new(File::open(path).map_err(failed)?);
        let mut entries = HashMap::new();
        for entry in archive.entries_with_seek().map_err(failed)? {
            let entry = entry.map_err(failed)?;
            let name = normalize(&String::from_utf8_lossy(&entry.path_bytes()));
            let place = match entry.header().entry_type() {
                EntryType::Regular | EntryType::Continuous => {
                    EntryLocation::Range { offset: entry.raw_file_position(), length: entry.size() }
                }
                EntryType::Symlink | EntryType::Link => {
                    let target =
                        entry.link_name_bytes().map(|target| String::from_utf8_lossy(&target).into_owned());
                    let target = target.unwrap_or_default();
                    // Older versions of `docker save` link duplicate layers to "../<id>/layer.tar".
                    let directory = name.rsplit_once('/').map_or("", |(directory, _)| directory);
                    let hard = entry.header().entry_type() == EntryType::Link;
                    EntryLocation::Link(normalize(&if hard {
                        target
                    } else {
                        format!("{directory}/{target}")
                    }))
                }
                _ => continue,
            };
            if entries.len() == ENTRIES_MAX {
                return Err(LocalError::Invalid(format!(
                    "{} is not an image archive: it has more than {ENTRIES_MAX} files",
                    path.display()
                )));
            }
            entries.insert(name, place);
        }
        Ok(Files::Archive { path: path.to_owned(), entries })
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.section(name).is_ok()
    }

    /// Returns the location of a file's content.
    pub(super) fn section(&self, name: &str) -> Result<Section, LocalError> {
        match self {
            Files::Directory(directory) => Section::whole(below(directory, name)?),
            Files::Archive { path, entries } => {
                let mut name = normalize(name);
                // Follow at most one link.
                for _ in 0..2 {
                    match entries.get(&name) {
                        Some(EntryLocation::Range { offset, length }) => {
                            return Ok(Section { path: path.clone(), offset: *offset, length: *length });
                        }
                        Some(EntryLocation::Link(other)) => name = other.clone(),
                        None => break,
                    }
                }
                Err(LocalError::Invalid(format!("{} does not contain '{}'", path.display(), sanitize(&name))))
            }
        }
    }

    /// Reads a metadata document, up to the size limit.
    pub(super) fn read(&self, name: &str) -> Result<Vec<u8>, LocalError> {
        let section = self.section(name)?;
        if section.length > DOCUMENT_BYTES_MAX {
            return Err(LocalError::Invalid(format!(
                "'{}' exceeds the limit of {DOCUMENT_BYTES_MAX} bytes",
                sanitize(name)
            )));
        }
        let mut bytes = Vec::new();
        let read = section.open().and_then(|mut file| file.read_to_end(&mut bytes));
        read.map_err(|source| LocalError::Document { name: name.to_owned(), source })?;
        Ok(bytes)
    }
}

/// Joins a path from an image document to `directory`, rejecting paths that would escape it.
fn below(directory: &Path, name: &str) -> Result<PathBuf, LocalError> {
    let relative = Path::new(name);
    match relative.components().all(|part| matches!(part, Component::Normal(_) | Component::CurDir)) {
        true => Ok(directory.join(relative)),
        false => Err(LocalError::Invalid(format!("path '{}' points outside the image", sanitize(name)))),
    }
}

/// Normalizes a name by resolving `.` and `..`.
fn normalize(name: &str) -> String {
    let mut parts: Vec<&str> = Vec::new();
    for part in name.split('/') {
        match part {
            "" | "." => {}
            ".." => drop(parts.pop()),
            part => parts.push(part),
        }
    }
    parts.join("/")
}
