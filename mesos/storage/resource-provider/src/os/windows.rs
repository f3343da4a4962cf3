//! Windows, whose agent accepts only external providers: plugins need Unix sockets.

use std::fs::File;
use std::io::{self, Seek, Write};
use std::path::Path;

pub(crate) fn directory_owner(_: &Path) -> Option<u32> {
    None
}

pub(crate) fn write_at(mut file: &File, bytes: &[u8], offset: u64) -> io::Result<()> {
    file.seek(io::SeekFrom::Start(offset))?;
    file.write_all(bytes)
}

pub(crate) async fn remove_stale(_socket: &Path) {}
