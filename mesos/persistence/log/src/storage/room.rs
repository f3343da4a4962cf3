//! Zeros ahead of the records of a segment.
//!
//! To sync a file that has grown takes a write to the journal of the file system, too. For a small batch that is up to
//! half of the time, so the file grows once for many of them.

use std::io::{self, ErrorKind};

use libprocess::disk::Disk;

/// A larger batch gets no zeros, with which all its bytes would be written twice.
const SMALL_BYTES: usize = 32 << 10;
/// So much room is made at a time, at most.
const AHEAD_BYTES: u64 = 256 << 10;
/// Room ends where a page does.
const PAGE_BYTES: u64 = 4 << 10;
/// Linux caches a larger write in larger units, and each small write into those is dear.
const PIECE_BYTES: u64 = 16 << 10;
static ZEROS: [u8; PIECE_BYTES as usize] = [0; PIECE_BYTES as usize];

/// The room in the last segment.
#[derive(Default)]
pub(super) struct Room {
    /// Where the file ends.
    pub(super) end: u64,
    /// How much to make next: as much as small batches have taken since the last large one. So a small log stays
    /// small, and the notes between large entries make no room that those would only run over.
    ahead: u64,
}

impl Room {
    /// Writes a batch behind the last record. If that uses up the room, makes more, but not beyond `limit`.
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
            let piece = (PIECE_BYTES - self.end % PIECE_BYTES).min(wanted - self.end);
            match disk.write_at(file, self.end, &ZEROS[..piece as usize]) {
                Ok(()) => self.end += piece,
                // The batch has fitted, and needs no more.
                Err(error) if is_full(&error) => break,
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }
}

fn is_full(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::StorageFull | ErrorKind::QuotaExceeded | ErrorKind::FileTooLarge)
}

#[cfg(test)]
mod tests {
    use std::ops::Range;
    use std::sync::Mutex;

    use super::*;

    /// Notes where it is written to, and is full at some point.
    struct Tape {
        size: u64,
        zeros: Mutex<Vec<Range<u64>>>,
    }

    impl Disk for Tape {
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

    /// How often batches of these lengths make the file grow, and the zeros that are written.
    fn write(size: u64, batches: &[usize]) -> io::Result<(usize, Vec<Range<u64>>)> {
        let tape = Tape { size, zeros: Mutex::default() };
        let (mut room, mut offset, mut grown) = (Room::default(), 0, 0);
        for &length in batches {
            let before = room.end;
            room.write(&tape, "file", offset, &vec![1; length], u64::MAX)?;
            offset += length as u64;
            grown += usize::from(room.end > before);
            assert!(room.end <= offset + offset.min(AHEAD_BYTES));
        }
        Ok((grown, tape.zeros.into_inner().unwrap()))
    }

    #[test]
    fn small_batches_seldom_make_the_file_grow() {
        for length in [150, 10_000] {
            let (grown, zeros) = write(u64::MAX, &[length; 1000]).unwrap();
            assert!(grown < 50, "{grown} times");
            assert!(zeros.iter().all(|piece| piece.end - piece.start <= PIECE_BYTES));
        }
    }

    #[test]
    fn large_batches_and_the_notes_between_them_get_no_zeros() {
        assert!(write(u64::MAX, &[1 << 20, 29].repeat(10)).unwrap().1.is_empty());
    }

    #[test]
    fn disk_is_full_only_when_a_batch_does_not_fit() {
        write(100_000, &[1000; 100]).unwrap();
        assert!(write(100_000, &[1000; 101]).is_err());
    }
}
