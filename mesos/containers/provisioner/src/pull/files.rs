//! Access to the files of a local image, stored in an archive or a directory.

use std::collections::HashMap;
use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};

use mesos_images::manifest::DOCUMENT_BYTES_MAX;
use tar::{Archive, EntryType};

/// Maximum number of entries in an image archive, which needs only a few per layer.
const ENTRIES_MAX: usize = 10_000;

/// A byte range of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Section {
    path: PathBuf,
    offset: u64,
    length: u64,
}

impl Section {
    pub(super) fn whole(path: PathBuf) -> Result<Self, String> {
        let length = path.metadata().map_err(|error| format!("{}: {error}", path.display()))?.len();
        Ok(Self { path, offset: 0, length })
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
    pub(super) fn archive(path: &Path) -> Result<Self, String> {
        let failed = |error: io::Error| format!("failed to read tar archive {}: {error}", path.display());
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
                return Err(format!(
                    "{} is not an image archive: it has more than {ENTRIES_MAX} files",
                    path.display()
                ));
            }
            entries.insert(name, place);
        }
        Ok(Files::Archive { path: path.to_owned(), entries })
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.section(name).is_ok()
    }

    /// Returns the location of a file's content.
    pub(super) fn section(&self, name: &str) -> Result<Section, String> {
        match self {
            Files::Directory(directory) => Section::whole(super::below(directory, name)?),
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
                Err(format!("{} does not contain '{}'", path.display(), super::sanitize(&name)))
            }
        }
    }

    /// Reads a metadata document, up to the size limit.
    pub(super) fn read(&self, name: &str) -> Result<Vec<u8>, String> {
        let section = self.section(name)?;
        if section.length > DOCUMENT_BYTES_MAX {
            return Err(format!(
                "'{}' exceeds the limit of {DOCUMENT_BYTES_MAX} bytes",
                super::sanitize(name)
            ));
        }
        let mut bytes = Vec::new();
        let read = section.open().and_then(|mut file| file.read_to_end(&mut bytes));
        read.map_err(|error| format!("failed to read '{}': {error}", super::sanitize(name)))?;
        Ok(bytes)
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
