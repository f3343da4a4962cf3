//! Stops an extraction before it fills a file system.

use std::io::{self, Read};
use std::path::Path;

/// How much of the archive is read between two looks at the free space.
const CHECK_INTERVAL_BYTES: usize = 256 << 10;
const MARGIN_BYTES_MAX: u64 = 1 << 30;

/// The content of an archive, which fails when the directory's file system is nearly full.
pub(super) struct WhileRoom<'a, R> {
    content: R,
    directory: &'a Path,
    unchecked_bytes: usize,
    is_out_of_room: bool,
}

impl<'a, R> WhileRoom<'a, R> {
    pub(super) fn new(content: R, directory: &'a Path) -> Self {
        Self { content, directory, unchecked_bytes: 0, is_out_of_room: false }
    }

    pub(super) fn is_out_of_room(&self) -> bool {
        self.is_out_of_room
    }
}

/// Returns the space to leave free: the 5% that only root can usually use, and a margin for other writers.
fn reserve(total: u64) -> u64 {
    total / 20 + (total / 20).min(MARGIN_BYTES_MAX)
}

impl<R: Read> Read for WhileRoom<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.unchecked_bytes >= CHECK_INTERVAL_BYTES {
            let space = mesos_os::disk(self.directory)?;
            if space.free < reserve(space.total) {
                self.is_out_of_room = true;
                return Err(io::ErrorKind::StorageFull.into());
            }
            self.unchecked_bytes = 0;
        }
        let count = self.content.read(buffer)?;
        self.unchecked_bytes += count;
        Ok(count)
    }
}
