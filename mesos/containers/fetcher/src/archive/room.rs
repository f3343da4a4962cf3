//! Stops an extraction before it fills a file system.

use std::io::{self, Read};
use std::path::Path;

use mesos_os::Disk;

/// How much of the archive is read between two looks at the free space.
const CHECK_INTERVAL_BYTES: usize = 256 << 10;
const MARGIN_BYTES_MAX: u64 = 1 << 30;

/// The content of an archive, which fails when the directory's file system is nearly full.
pub(super) struct WhileRoom<'a, R> {
    content: R,
    directory: &'a Path,
    measure: fn(&Path) -> io::Result<Disk>,
    unchecked_bytes: usize,
    is_out_of_room: bool,
}

impl<'a, R> WhileRoom<'a, R> {
    pub(super) fn new(content: R, directory: &'a Path) -> Self {
        Self { content, directory, measure: mesos_os::disk, unchecked_bytes: 0, is_out_of_room: false }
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
            let space = (self.measure)(self.directory)?;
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

#[cfg(test)]
mod tests {
    use super::*;

    const GIB: u64 = 1 << 30;
    const ARCHIVE_BYTES: u64 = 4 << 20;

    /// Returns how much of an archive is read, and whether the reader has run out of room.
    fn read(measure: fn(&Path) -> io::Result<Disk>) -> (usize, bool) {
        let archive = io::repeat(0).take(ARCHIVE_BYTES);
        let mut content = WhileRoom { measure, ..WhileRoom::new(archive, Path::new("")) };
        let mut count = 0;
        while let Ok(length @ 1..) = content.read(&mut [0; 4096]) {
            count += length;
        }
        (count, content.is_out_of_room())
    }

    #[test]
    fn archive_is_read_whole_while_the_reserve_is_free() {
        let outcome = read(|_| Ok(Disk { total: 100 * GIB, free: 6 * GIB, ..Disk::default() }));
        assert_eq!(outcome, (ARCHIVE_BYTES as usize, false));
    }

    #[test]
    fn reading_stops_at_the_first_check_below_the_reserve() {
        let outcome = read(|_| Ok(Disk { total: 100 * GIB, free: 6 * GIB - 1, ..Disk::default() }));
        assert_eq!(outcome, (CHECK_INTERVAL_BYTES, true));
    }
}
