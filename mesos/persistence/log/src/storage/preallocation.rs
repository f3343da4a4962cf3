//! Preallocation of zeros after the records of a segment.
//!
//! Syncing a file that has grown also requires a write to the file system's journal. For a small batch, that
//! takes up to half of the time, so the file is extended once for many batches.

use std::io::{self, ErrorKind};

use libprocess::disk::Disk;

/// Larger batches get no preallocation, which would cause all their bytes to be written twice.
const SMALL_BYTES: usize = 32 << 10;
/// Maximum size of one preallocation.
const AHEAD_BYTES: u64 = 256 << 10;
/// Preallocated space ends on a page boundary.
const PAGE_BYTES: u64 = 4 << 10;
/// Size limit of each write of zeros. Linux caches larger writes in larger units, which makes later small
/// writes into them expensive.
const CHUNK_BYTES: u64 = 16 << 10;
static ZEROS: [u8; CHUNK_BYTES as usize] = [0; CHUNK_BYTES as usize];

/// The preallocated space in the last segment.
#[derive(Default)]
pub(super) struct Preallocation {
    /// The file's length.
    pub(super) end: u64,
    /// Size of the next preallocation: the bytes written in small batches since the last large one. This
    /// keeps a small log small, and stops the short records between large entries from preallocating space
    /// that those entries would overrun.
    ahead: u64,
}

impl Preallocation {
    /// Writes a batch after the last record. If that exhausts the preallocated space, preallocates more, up
    /// to `limit`.
    pub(super) fn write(
        &mut self,
        disk: &dyn Disk,
        file: &str,
        offset: u64,
        batch: &[u8],
        limit: u64,
    ) -> io::Result<()> {
        disk.write_at(file, offset, batch)?;
        let length = batch.len() as u64;
        self.ahead = if batch.len() > SMALL_BYTES { 0 } else { AHEAD_BYTES.min(self.ahead + length) };
        if offset + length <= self.end {
            return Ok(());
        }
        self.end = offset + length;
        let wanted = limit.min((self.end + self.ahead) / PAGE_BYTES * PAGE_BYTES);
        while self.end < wanted {
            let chunk = (CHUNK_BYTES - self.end % CHUNK_BYTES).min(wanted - self.end);
            match disk.write_at(file, self.end, &ZEROS[..chunk as usize]) {
                Ok(()) => self.end += chunk,
                // The batch itself was written, and preallocation is optional.
                Err(error) if is_full(&error) => break,
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }
}

fn is_full(error: &io::Error) -> bool {
    stout::fs::reserve::is_full(error) || error.kind() == ErrorKind::FileTooLarge
}

#[cfg(test)]
mod tests {
    use std::ops::Range;
    use std::sync::Mutex;

    use super::*;

    /// A disk of limited size that records where zeros are written.
    struct RecordingDisk {
        size: u64,
        zeros: Mutex<Vec<Range<u64>>>,
    }

    impl Disk for RecordingDisk {
        fn write_at(&self, _: &str, offset: u64, contents: &[u8]) -> io::Result<()> {
            let end = offset + contents.len() as u64;
            if end > self.size {
                return Err(ErrorKind::StorageFull.into());
            }
            self.zeros.lock().unwrap().extend((contents[0] == 0).then_some(offset..end));
            Ok(())
        }
        fn read(&self, _: &str) -> io::Result<Vec<u8>> {
            unreachable!()
        }
        fn write(&self, _: &str, _: &[u8]) -> io::Result<()> {
            unreachable!()
        }
        fn append(&self, _: &str, _: &[u8]) -> io::Result<()> {
            unreachable!()
        }
        fn sync(&self, _: &str) -> io::Result<()> {
            unreachable!()
        }
        fn rename(&self, _: &str, _: &str) -> io::Result<()> {
            unreachable!()
        }
        fn remove(&self, _: &str) -> io::Result<()> {
            unreachable!()
        }
        fn sync_dir(&self, _: &str) -> io::Result<()> {
            unreachable!()
        }
        fn list(&self, _: &str) -> io::Result<Vec<String>> {
            unreachable!()
        }
    }

    /// Writes batches of the given lengths. Returns how often the file grew, and the ranges of zeros written.
    fn write(size: u64, batches: &[usize]) -> io::Result<(usize, Vec<Range<u64>>)> {
        let disk = RecordingDisk { size, zeros: Mutex::default() };
        let (mut preallocation, mut offset, mut grown) = (Preallocation::default(), 0, 0);
        for &length in batches {
            let before = preallocation.end;
            preallocation.write(&disk, "file", offset, &vec![1; length], u64::MAX)?;
            offset += length as u64;
            grown += usize::from(preallocation.end > before);
            assert!(preallocation.end <= offset + offset.min(AHEAD_BYTES));
        }
        Ok((grown, disk.zeros.into_inner().unwrap()))
    }

    #[test]
    fn small_batches_rarely_grow_the_file() {
        for length in [150, 10_000] {
            let (grown, zeros) = write(u64::MAX, &[length; 1000]).unwrap();
            assert!(grown < 50, "{grown} times");
            assert!(zeros.iter().all(|chunk| chunk.end - chunk.start <= CHUNK_BYTES));
        }
    }

    #[test]
    fn large_batches_and_records_between_them_get_no_preallocation() {
        assert!(write(u64::MAX, &[1 << 20, 29].repeat(10)).unwrap().1.is_empty());
    }

    #[test]
    fn disk_is_full_only_when_a_batch_does_not_fit() {
        write(100_000, &[1000; 100]).unwrap();
        assert!(write(100_000, &[1000; 101]).is_err());
    }
}
