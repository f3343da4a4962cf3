//! A streaming reader of tar archives. It accepts what GNU tar or Go's `archive/tar` accepts.

use std::fs::File;
use std::io::{self, Read, Seek, SeekFrom, Take, Write};
use std::time::{Duration, SystemTime};

use crate::header::{self, BLOCK_SIZE, Header, until_nul};
use crate::invalid;
use crate::pax::{Records, offset_from_epoch};
use crate::sparse::{Layout, invalid_map};

/// The maximum total size of the extended headers of one entry.
const METADATA_SIZE_MAX: u64 = 4 << 20;

const COPY_BUFFER_SIZE: usize = 64 * 1024;

/// The type of an entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EntryKind {
    /// A regular file, which may be sparse. As POSIX requires, this includes unknown types.
    File,
    /// A directory.
    Directory,
    /// A symbolic link.
    Symlink,
    /// A hard link.
    HardLink,
    /// A named pipe.
    Fifo,
    /// A character or block device.
    Device,
}

/// The metadata of an entry, with its extended headers applied. Paths are not validated.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// The type.
    pub kind: EntryKind,
    /// The path in the archive.
    pub path: Vec<u8>,
    /// The target of a link.
    pub link_target: Vec<u8>,
    /// The permissions, with the setuid, setgid and sticky bits.
    pub mode: u32,
    /// The owner.
    pub uid: u64,
    /// The group.
    pub gid: u64,
    /// The modification time.
    pub modified: SystemTime,
    /// The size of the content, including holes. Callers apply their limits to it before they go on reading.
    pub size: u64,
    /// The names and values of the extended attributes.
    pub extended_attributes: Vec<(String, Vec<u8>)>,
}

/// An error copying the content of an entry.
#[derive(Debug)]
pub enum CopyError {
    /// The archive is corrupt or truncated.
    Read(io::Error),
    /// The file could not be written.
    Write(io::Error),
}

/// A reader of the entries of a tar archive.
#[derive(Debug)]
pub struct TarReader<R> {
    /// Limited to the unread content of the current entry.
    input: Take<R>,
    /// The number of bytes between the current entry's content and the next header.
    padding: u64,
    layout: Layout,
    buffer: Vec<u8>,
}

/// The extended headers that precede an entry.
#[derive(Default)]
struct Extensions {
    records: Records,
    path: Option<Vec<u8>>,
    link_target: Option<Vec<u8>>,
}

impl<R: Read> TarReader<R> {
    /// Creates a reader of uncompressed `input`.
    pub fn new(input: R) -> Self {
        Self {
            input: input.take(0),
            padding: 0,
            layout: Layout::default(),
            buffer: vec![0; COPY_BUFFER_SIZE],
        }
    }

    /// Skips the rest of the current entry and returns the next one, or `None` at the end of the archive.
    /// The last entry needs no padding, and the archive no end marker.
    ///
    /// # Errors
    ///
    /// Fails if the archive is corrupt or truncated.
    pub fn next_entry(&mut self) -> io::Result<Option<Entry>> {
        let (mut extensions, mut metadata_size) = (Extensions::default(), 0_u64);
        while let Some(header) = self.next_header()? {
            let flag = header.type_flag();
            if !b"xXLKgV".contains(&flag) {
                return self.begin_entry(&header, extensions).map(Some);
            }
            let size = header.unsigned(header::SIZE)?;
            metadata_size = metadata_size.saturating_add(size).saturating_add(BLOCK_SIZE as u64);
            if metadata_size > METADATA_SIZE_MAX {
                return Err(invalid(format!("an entry's headers exceed {METADATA_SIZE_MAX} bytes")));
            }
            self.begin_content(size);
            let mut text = Vec::new();
            self.input.read_to_end(&mut text)?;
            match flag {
                b'x' | b'X' => extensions.records.parse(&text)?,
                b'L' => extensions.path = Some(until_nul(&text).to_vec()),
                b'K' => extensions.link_target = Some(until_nul(&text).to_vec()),
                // A global header or a volume label.
                _ => {}
            }
        }
        Ok(None)
    }

    /// Writes the content of the current entry to an empty file. Holes stay holes.
    ///
    /// # Errors
    ///
    /// Fails if the archive cannot be read or the file cannot be written.
    pub fn copy_to(&mut self, file: &mut File) -> Result<(), CopyError> {
        let (layout, mut position) = (std::mem::take(&mut self.layout), 0);
        for segment in layout.segments.into_iter().filter(|segment| !segment.is_empty()) {
            if segment.start != position {
                position = file.seek(SeekFrom::Start(segment.start)).map_err(CopyError::Write)?;
            }
            while position < segment.end {
                let length = (segment.end - position).min(COPY_BUFFER_SIZE as u64);
                let part = self.buffer.get_mut(..length as usize).unwrap_or_default();
                self.input.read_exact(part).map_err(|error| CopyError::Read(describe_eof(error)))?;
                file.write_all(part).map_err(CopyError::Write)?;
                position += length;
            }
        }
        if position != layout.size {
            file.set_len(layout.size).map_err(CopyError::Write)?;
        }
        Ok(())
    }

    /// Returns the input, positioned after the last header that was read.
    pub fn into_inner(self) -> R {
        self.input.into_inner()
    }

    fn next_header(&mut self) -> io::Result<Option<Header>> {
        io::copy(&mut self.input, &mut io::sink())?;
        if self.input.limit() > 0 {
            return Err(truncated());
        }
        self.input.set_limit(std::mem::take(&mut self.padding));
        io::copy(&mut self.input, &mut io::sink())?;
        self.input.set_limit(0);
        let mut block = Vec::with_capacity(BLOCK_SIZE);
        self.input.get_mut().take(BLOCK_SIZE as u64).read_to_end(&mut block)?;
        if block.iter().all(|byte| *byte == 0) {
            return Ok(None);
        }
        let header = Header(block.try_into().map_err(|_| truncated())?);
        match header.has_valid_checksum() {
            true => Ok(Some(header)),
            false => Err(invalid("a header has the wrong checksum, or the file is not a tar archive")),
        }
    }

    fn begin_content(&mut self, size: u64) {
        self.input.set_limit(size);
        self.padding = size.wrapping_neg() % BLOCK_SIZE as u64;
    }

    fn begin_entry(&mut self, header: &Header, extensions: Extensions) -> io::Result<Entry> {
        let Extensions { records, path, link_target } = extensions;
        let text = |key| records.get(key).map(<[u8]>::to_vec);
        let number = |key, field| records.number(key)?.map_or_else(|| header.unsigned(field), Ok);
        let path = text("GNU.sparse.name").or_else(|| text("path")).or(path).unwrap_or_else(|| header.path());
        let flag = header.type_flag();
        let kind = match flag {
            b'1' => EntryKind::HardLink,
            b'2' => EntryKind::Symlink,
            b'3' | b'4' => EntryKind::Device,
            // GNU tar lists the names in a directory of an incremental archive as its content.
            b'5' | b'D' => EntryKind::Directory,
            b'6' => EntryKind::Fifo,
            b'M' => return Err(invalid("the archive continues a file from another volume")),
            // The V7 format has no type for directories.
            _ if path.ends_with(b"/") => EntryKind::Directory,
            _ => EntryKind::File,
        };
        // These types have no content, whatever their size field says.
        let stored = if (b'1'..=b'6').contains(&flag) { 0 } else { number("size", header::SIZE)? };
        self.begin_content(stored);
        self.layout = match flag {
            b'S' => Layout::gnu(header, self.input.get_mut()).map_err(describe_eof)?,
            _ => {
                Layout::pax(&records, &mut self.input).map_err(describe_eof)?.unwrap_or(Layout::dense(stored))
            }
        };
        if self.layout.stored() != self.input.limit() {
            return Err(invalid_map());
        }
        let modified = match records.time("mtime")? {
            Some(time) => Some(time),
            None => {
                let seconds = header.signed(header::MODIFIED)?;
                offset_from_epoch(seconds < 0, Duration::from_secs(seconds.unsigned_abs()))
            }
        };
        let attribute = |(key, value): (&str, &[u8])| {
            Some((key.strip_prefix("SCHILY.xattr.")?.to_owned(), value.to_vec()))
        };
        Ok(Entry {
            kind,
            path,
            link_target: text("linkpath").or(link_target).unwrap_or_else(|| header.link_target()),
            mode: (header.signed(header::MODE)? & 0o7777) as u32,
            uid: number("uid", header::UID)?,
            gid: number("gid", header::GID)?,
            modified: modified.unwrap_or(SystemTime::UNIX_EPOCH),
            size: self.layout.size,
            extended_attributes: records.iter().filter_map(attribute).collect(),
        })
    }
}

fn truncated() -> io::Error {
    invalid("the archive is truncated")
}

fn describe_eof(error: io::Error) -> io::Error {
    if error.kind() == io::ErrorKind::UnexpectedEof { truncated() } else { error }
}
